/* opencode_version.c - asks opencode for its version, and remembers the answer. */
#include "cli/work/opencode_version.h"

#include "store/system/alloc.h"
#include "store/system/env.h"
#include "store/system/process.h"

#include <stdlib.h>
#include <string.h>

/* The answer usually takes a second, but far longer on a busy machine. Milliseconds. */
#define ANSWER_MS 60000
#define STEP_MS   100

/* Version 1 prints "1.19.5", and version 2 prints "opencode v2.2.5". 0: no answer. */
static long ask_major_version(void)
{
    static const char *const argv[] = {"opencode", "--version", NULL};
    ST_AUTO(st_buf_release) struct st_buf out = {.alloc = st_alloc_libc()};
    struct st_process opencode = {
        .kind = ST_PROCESS_DETACHED, .argv = argv, .take = st_process_take_output, .arg = &out};
    if (!st_process_start(&opencode))
        return 0;

    uint64_t until_ms = st_clock_ms(ST_CLOCK_AWAKE) + ANSWER_MS;
    while (!st_process_ended(&opencode) && st_clock_ms(ST_CLOCK_AWAKE) < until_ms)
        st_process_step(&opencode, STEP_MS);
    st_process_stop(&opencode, true);
    st_process_finish(&opencode);

    st_buf_add_char(&out, '\0');
    if (out.failed || opencode.status != 0)
        return 0;
    return strtol(out.p + strcspn(out.p, "0123456789"), NULL, 10);
}

bool opencode_is_version_2(void)
{
    static long major;
    if (major == 0)
        major = ask_major_version();
    return major >= 2;
}
