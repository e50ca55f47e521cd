/* fuzz_claude_imports.c - any bytes as a CLAUDE.md. */
#include "engine/markdown/import_paths.h"

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t n);

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t n)
{
    ST_AUTO(st_buf_release) struct st_buf paths = st_buf_new(), code = st_buf_new();
    st_md_import_paths((struct st_str){(const char *)bytes, n}, &paths);
    ST_ASSERT(paths.n <= n);
    for (struct st_str rest = st_buf_str(&paths); rest.n > 0;) {
        struct st_str path = st_take_until(&rest, '\0');
        ST_ASSERT(path.n > 0 && strpbrk(path.p, "#\t\n") == NULL);
    }

    /* The text is too short to close this fence. */
    for (size_t i = 0; i < n + 3; i++)
        st_buf_add_char(&code, '~');
    st_buf_add_char(&code, '\n');
    st_buf_add(&code, bytes, n);
    st_buf_reset(&paths);
    st_md_import_paths(st_buf_str(&code), &paths);
    ST_ASSERT(paths.n == 0);
    return 0;
}
