/* user_file.c - see user_file.h. */
#include "cli/base/user_file.h"

#include "store/system/alloc.h"
#include "store/system/file_replace.h"

#include <errno.h>

char *user_file_read(const char *path)
{
    struct st_buf text = {.alloc = st_alloc_libc()};
    struct st_fault fault;
    enum st_code code = st_file_get(path, USER_FILE_SIZE_MAX, &text, NULL, &fault);
    if (code == ST_NOT_FOUND)
        return errno == ENOENT ? strdup("") : NULL;
    st_buf_add_char(&text, '\0');
    if (code == ST_OK && !text.failed && strlen(text.p) == text.n - 1)
        return text.p;
    int error = text.failed          ? ENOMEM
                : code == ST_OK      ? EINVAL
                : code == ST_LIMIT   ? EFBIG
                : code == ST_INVALID ? (st_is_link(path) ? ELOOP : EISDIR)
                                     : fault.system;
    st_buf_release(&text);
    errno = error;
    return NULL;
}

bool user_file_replace(const char *path, const char *text, size_t n)
{
    struct st_draft draft;
    return st_draft_write(&draft, path, (struct st_str){text, n}, true) && st_draft_commit(&draft);
}
