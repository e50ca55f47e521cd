/*
 * fuzz_merge_json.c - base, ours and theirs of a JSON merge, with a byte 0x1e between them. jansson is the judge: if it
 * reads both sides and finds no key twice, the same holds for the result, and for the result with each conflict decided
 * the other way. Without a conflict, the preferred side makes no difference.
 */
#include "engine/merge/json_merge.h"
#include "engine/merge/json_parts.h"
#include "engine/merge/json_scan.h"

#include <jansson.h>

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t n);

static bool is_strict(struct st_str text)
{
    json_t *value = json_loadb(text.p, text.n, JSON_DECODE_ANY | JSON_REJECT_DUPLICATES, NULL);
    bool is_read = value != NULL;
    json_decref(value);
    return is_read;
}

static void check_result(const struct st_buf *result, bool strictly)
{
    ST_ASSERT(st_json_valid(st_buf_str(result)));
    ST_ASSERT(!strictly || is_strict(st_buf_str(result)));
}

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t n)
{
    struct st_str b = {(const char *)bytes, n};
    struct st_str base = st_take_until(&b, 0x1e), a = st_take_until(&b, 0x1e);
    if (b.n == 0 || !st_json_valid(a) || !st_json_valid(b))
        return 0;

    ST_AUTO(st_buf_release)
    struct st_buf ours = st_buf_new(), theirs = st_buf_new(), conflicts = st_buf_new();
    bool strictly = is_strict(a) && is_strict(b);
    st_json_merge(base, a, b, ST_PREFER_A, &ours, &conflicts);
    st_json_merge(base, a, b, ST_PREFER_B, &theirs, &conflicts);
    check_result(&ours, strictly);
    check_result(&theirs, strictly);
    ST_ASSERT(conflicts.n > 0 || st_str_equal(st_buf_str(&ours), st_buf_str(&theirs)));

    for (struct st_str rest = st_buf_str(&conflicts), pointer; st_line_next(&rest, &pointer);) {
        ST_AUTO(st_buf_release) struct st_buf value = st_buf_new(), decided = st_buf_new();
        st_json_get(st_buf_str(&ours), pointer, &value);
        st_json_set(st_buf_str(&theirs), pointer, st_buf_str(&value), &decided);
        check_result(&decided, strictly);
    }
    return 0;
}
