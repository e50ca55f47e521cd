/* memory_first_start.c - the file of the reference memory server, imported once. */
#include "base/os/file_io.h"
#include "base/os/utf8_snprintf.h"
#include "frontends/mcp/memory_service.h"

#include <errno.h>
#include <limits.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

__attribute__((format(printf, 3, 4))) static int fail(strata_error *error, int code,
                                                      const char *format, ...)
{
    va_list args;
    va_start(args, format);
    st_vformat_whole(error->message, sizeof error->message, format, args);
    va_end(args);
    error->code = code;
    error->hint[0] = '\0';
    return code;
}

static int write_import(strata *s, struct import *im, strata_error *error)
{
    struct import_plan plan;
    int code = import_look(&plan, im, s);
    struct import_writer writer = {.plan = &plan, .s = s};
    if (code == STRATA_OK)
        code = import_write(&writer);
    import_plan_release(&plan);
    if (code != STRATA_OK)
        *error = *strata_last_error(s);
    error->code = code;
    return code;
}

/* A broken line must not take all other memories away. But if nothing else is there, the file is
 * probably the wrong one, and must not count as imported. */
static int import_bytes(strata *s, const char *file, struct st_str bytes, strata_error *error)
{
    ST_AUTO(import_release) struct import im = {.skip_broken = true};
    int code = import_parse(&im, IMPORT_MEMORY, bytes.p, bytes.n);
    if (code != STRATA_OK)
        return fail(error, code, "%s: %s; nothing was imported", file, im.error);
    if (im.count == 0 && im.broken_count > 0)
        return fail(error, STRATA_INVALID, "%s, line %zu: %s; nothing was imported", file,
                    im.unread[0].from, im.unread[0].why);
    for (size_t i = 0; i < im.unread_count && i < TASK_UNREAD_MAX; i++)
        fprintf(stderr, "strata: %s, line %zu was not read: %s\n", file, im.unread[i].from,
                im.unread[i].why);
    if (im.broken_count > 0)
        fprintf(stderr,
                "strata: broken lines: %zu; `strata import` reads them once they are right\n",
                im.broken_count);
    return write_import(s, &im, error);
}

static int import_file(strata *s, const char *file, strata_error *error)
{
    char *bytes;
    size_t n = 0;
    struct import im = {.count = 0};
    if (st_is_irregular(file)) /* a pipe would block the server */
        return fail(error, STRATA_INVALID, "%s: not a file", file);
    int code = import_read(&im, file, &bytes, &n);
    code = code == STRATA_OK ? import_bytes(s, file, (struct st_str){bytes, n}, error)
                             : fail(error, code, "%s: %s", file, im.error);
    free(bytes);
    return code;
}

/*
 * <state>/memory-files has the path of each, one a line. It is locked while a file is imported, so
 * that of servers that start together one does it and the others wait, and none serves before it is
 * done.
 */
int memory_import(strata *s, const char *file, strata_error *error)
{
    char path[PATH_MAX], list[PATH_MAX];
    /* A name with a newline in it cannot be stored in the list. */
    if (!st_real_path(file, path) || strchr(path, '\n') != NULL)
        return errno == ENOENT ? STRATA_OK
                               : fail(error, STRATA_IO, "%s: %s", file, strerror(errno));
    (void)snprintf(list, sizeof list, "%s/memory-files", strata_state_dir(s));
    int lock = st_file_lock(list);
    if (lock < 0)
        return fail(error, STRATA_IO, "%s: %s", list, strerror(errno));
    int code = st_file_has_line(list, path) ? STRATA_OK : import_file(s, path, error);
    if (code == STRATA_OK && !st_file_has_line(list, path) &&
        !st_file_print(list, ST_FILE_APPEND | ST_FILE_FLUSH, "%s\n", path))
        code = fail(error, STRATA_IO, "cannot write the list of imported files");
    st_fd_close(&lock);
    return code;
}
