/* fuzz_letter.c - any bytes as a letter of another machine, with its parcel. If they parse, their
 * own spelling parses to the same. */
#include "api/cluster/exchange_message.h"
#include "base/util/text_scan.h"
#include "engine/store/log/parcel_internal.h"

#include <stdlib.h>

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t n);

static void walk_parcel(struct st_str parcel)
{
    struct st_walk walk = {0};
    while (st_parcel_next(&walk, &parcel, ST_DECODE_HEAD))
        ST_ASSERT(walk.tail.segment > 0 && walk.tail.segment <= walk.tail.counter);
}

static bool respell(struct st_str text, struct st_buf *out)
{
    struct st_letter letter;
    bool parsed = st_letter_parse(text, &letter) == ST_OK;
    if (parsed) {
        st_letter_format(&letter, out);
        walk_parcel(letter.parcel);
    }
    free(letter.ends.list);
    return parsed;
}

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t n)
{
    ST_AUTO(st_buf_release) struct st_buf once = st_buf_new(), twice = st_buf_new();
    if (respell((struct st_str){(const char *)bytes, n}, &once))
        ST_ASSERT(respell(st_buf_str(&once), &twice) &&
                  st_str_equal(st_buf_str(&once), st_buf_str(&twice)));
    return 0;
}
