/* fuzz_headless_result.c - any bytes as a client's output, whose meaning does not depend on how it is
 * cut into pieces; as a model's words, which are never a limit; and as the time of a limit. */
#include "runner/clients/headless_result.h"
#include "runner/clients/usage_limit_times.h"

#include <stdlib.h>

#define NOW_MS 1798257471000u

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t n);

static struct headless_result result_of(struct st_str text, size_t piece)
{
    struct headless_result r;
    headless_result_begin(&r);
    while (text.n > 0)
        headless_result_add(&r, st_take_front(&text, text.n < piece ? text.n : piece), NOW_MS);
    headless_result_end(&r, 1);
    return r;
}

static void check_as_prose(struct st_str text)
{
    json_auto_t *event =
        json_pack("{s:s,s:b,s:s%}", "type", "result", "is_error", 1, "result", text.p, text.n);
    char *line = json_dumps(event, 0);
    if (line == NULL)
        return;

    struct headless_result r = result_of(st_str_of(line), SIZE_MAX);
    ST_ASSERT(r.failed && r.cause == CAUSE_NONE);
    headless_result_release(&r);
    free(line);
}

static void check_as_time(struct st_str text)
{
    char *copy = calloc(1, text.n + 1);
    ST_ASSERT(copy != NULL);
    if (text.n > 0)
        memcpy(copy, text.p, text.n);
    ST_ASSERT(limit_time_local(copy, NOW_MS) % 1000 == 0);
    (void)limit_time_span(copy);
    free(copy);
}

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t n)
{
    struct st_str text = {(const char *)bytes, n};
    struct headless_result whole = result_of(text, n);
    struct headless_result cut = result_of(text, 1 + n % 5);
    ST_ASSERT(st_str_equal(st_buf_str(&whole.answer), st_buf_str(&cut.answer)));
    ST_ASSERT(whole.cause == cut.cause && whole.limit_ends_ms == cut.limit_ends_ms);
    ST_ASSERT(whole.failed || whole.cause == CAUSE_NONE);
    ST_ASSERT(whole.limit_ends_ms == 0 ||
              (whole.cause == CAUSE_USAGE_LIMIT && whole.limit_ends_ms > NOW_MS));
    ST_ASSERT(st_utf8_valid(st_str_of(whole.error)));
    headless_result_release(&whole);
    headless_result_release(&cut);

    check_as_prose(text);
    check_as_time(text);
    return 0;
}
