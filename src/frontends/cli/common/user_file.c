/* user_file.c - see user_file.h. */
#include "frontends/cli/common/user_file.h"

#include "base/os/file_replace.h"
#include "base/util/alloc.h"

#include <errno.h>

char *user_file_read(struct cli *c, const char *path)
{
    struct st_buf text = {.alloc = st_alloc_libc()};
    struct st_fault fault;
    enum st_code code = st_file_get(path, USER_FILE_SIZE_MAX, &text, NULL, &fault);
    if (code == ST_NOT_FOUND)
        return errno == ENOENT ? cli_format(c, "%s", "") : NULL;
    bool good = code == ST_OK && !text.failed && strlen(st_buf_text(&text)) == text.n;
    char *copy = good ? cli_format(c, "%s", st_buf_text(&text)) : NULL;
    int error = text.failed          ? ENOMEM
                : code == ST_OK      ? EINVAL
                : code == ST_LIMIT   ? EFBIG
                : code == ST_INVALID ? (st_is_link(path) ? ELOOP : EISDIR)
                                     : fault.system;
    st_buf_release(&text);
    errno = error;
    return copy;
}

bool user_file_replace(const char *path, const char *text)
{
    struct st_draft draft;
    return st_draft_write(&draft, path, st_str_of(text), true) && st_draft_commit(&draft);
}
