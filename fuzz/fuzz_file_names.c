/* fuzz_file_names.c - any bytes as a path for the verdict, and as the text of a .gitignore. */
#include "base/util/text_scan.h"
#include "engine/privacy/file_verdict.h"
#include "engine/privacy/ignore_lines.h"

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t n);

static unsigned everything_exists(void *arg, struct st_str path, unsigned wanted)
{
    (void)arg;
    (void)path;
    return wanted & ST_EXISTS_HERE;
}

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t n)
{
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    ST_AUTO(st_buf_release) struct st_buf lines = st_buf_new(), again = st_buf_new();
    st_buf_add(&text, bytes, n < 300 ? n : 300);
    struct st_file_question question = {ST_TAKEN_BY_WHOLE_DIRECTORY, st_buf_text(&text),
                                        .look_up = everything_exists};
    struct st_file_verdict verdict = st_file_verdict(&question);
    ST_ASSERT((verdict.sharing == ST_SHARE) == (verdict.reason == NULL));
    ST_ASSERT(st_buf_text(&text)[0] != '.' || verdict.is_private);

    /* Each line stays within its folder, and is a rule at the top too. */
    st_ignore_lines_add(ST_STR("sub/"), (struct st_str){(const char *)bytes, n}, &lines);
    for (struct st_str rest = st_buf_str(&lines); rest.n > 0;) {
        struct st_str line = st_take_until(&rest, '\n');
        ST_ASSERT(st_text_starts(line, "/sub/") || st_text_starts(line, "!/sub/"));
    }
    st_ignore_lines_add(ST_STR(""), st_buf_str(&lines), &again);
    ST_ASSERT(n > 4000 || st_line_count(st_buf_str(&again)) == st_line_count(st_buf_str(&lines)));
    return 0;
}
