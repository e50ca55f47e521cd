/*
 * append_line.c - appends one line to a file. For a tracked file, see tracked_append.c.
 */
#include "lib/files/files.h"

#include "markdown/line_merge.h"
#include "store/log/log.h"

#include <errno.h>
#include <stdio.h>

/* One write(2) at the end, flushed. *again: the file was replaced meanwhile. */
static enum st_code append_once(strata *s, const char *path, struct st_str text, bool *again,
                                struct st_fault *fault)
{
    struct st_appending file;
    struct st_buf line = {.alloc = st_alloc_libc()};
    if (!st_appending_open(&file, path, true))
        return st_fail_system(fault, -errno, "cannot open %s", path);
    st_line_append(&line, file.last, text);
    st_point(&s->log, "append.opened");
    enum st_code code = ST_OK;
    if (line.failed)
        code = st_fail(fault, ST_NO_MEMORY, "out of memory");
    else if (!st_appending_write(&file, path, st_buf_str(&line)))
        code = st_fail_system(fault, -errno, "cannot append to %s", path);
    *again = file.replaced;
    st_fd_close(&file.fd);
    st_buf_release(&line);
    return code;
}

static int append_plain(strata *s, const char *relative, const char *path, struct st_str line)
{
    struct st_fault fault;
    bool again = true;
    for (int i = 0; again && i < ST_FILES_TRIES; i++)
        if (append_once(s, path, line, &again, &fault) != ST_OK)
            return st_lib_fault(s, &fault);
    s->files->recorded = true;
    if (!again)
        return STRATA_OK;
    return st_lib_fail(s, ST_OUTCOME_UNKNOWN,
                       "%s was replaced by another process each time: the line may not be in it",
                       relative);
}

int strata_append(strata *s, const char *given, const char *text, size_t size)
{
    char relative[ST_PATH_SIZE], path[ST_PATH_SIZE];
    struct st_str line = {text, size == STRATA_NUL ? strlen(text) : size};
    if (line.n > ST_VALUE_SIZE_MAX)
        return st_lib_fail(s, ST_LIMIT, "the text is %zu bytes long; the limit is %d", line.n,
                           ST_VALUE_SIZE_MAX);
    int code = st_files_begin_in_turn(s);
    if (code != STRATA_OK)
        return code;
    code = st_files_relative(s, given, relative);
    if (code == STRATA_OK)
        code = st_files_path(s, relative, path);
    struct st_file_entry *e = code == STRATA_OK ? st_files_entry(s, relative) : NULL;
    if (code == STRATA_OK && e != NULL && e->kind == ST_ENTRY_FILE)
        code = st_document_append(s, e, line);
    else if (code == STRATA_OK)
        code = append_plain(s, relative, path, line);
    return st_files_end(s, code);
}
