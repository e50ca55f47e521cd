/*
 * append_line.c - appends one line to a file. For a tracked file, see line_append.c.
 */
#include "api/files/clients/own_memory.h"
#include "api/files/commands/appended_files.h"
#include "api/files/saves/file_update.h"
#include "api/files/saves/line_append.h"
#include "api/files/update/locking.h"
#include "api/files/views/views.h"
#include "engine/merge/line_merge.h"

#include <errno.h>

/* One write(2) at the end, flushed. Repeats it if another process replaced the file meanwhile. */
static int append_plain(strata *s, const char *relative, const char *path, struct st_str text)
{
    struct st_appending file = {.replaced = true};
    for (int i = 0; file.replaced && i < ST_FILES_TRIES; i++) {
        ST_AUTO(st_buf_release) struct st_buf line = st_buf_new();
        if (!st_appending_open(&file, path, true))
            return st_lib_fail_system(s, -errno, "open", path);
        st_line_append(&line, file.last, text);
        st_point(&s->log, "append.opened");
        int code = line.failed ? st_lib_no_memory(s) : STRATA_OK;
        if (code == STRATA_OK && !st_appending_write(&file, path, st_buf_str(&line)))
            code = st_lib_fail_system(s, -errno, "append to", path);
        st_fd_close(&file.fd);
        if (code != STRATA_OK)
            return code;
    }
    s->files->recorded = true;
    if (!file.replaced)
        return STRATA_OK;
    return st_lib_fail(s, ST_OUTCOME_UNKNOWN,
                       "%s was replaced by another process each time: the line may not be in it; "
                       "check the file before you append again",
                       relative);
}

/* A line with a secret, or for a file that is kept apart, must not be recorded first. So it becomes a
 * save like any other. */
static int append_and_hold(strata *s, struct st_file_entry *e, const char *path, struct st_str line)
{
    struct st_memory_path memory;
    bool is_memory = st_memory_path_parse(e->path, &memory);
    if (is_memory && st_openclaw_distrusts_by_text(s, &memory)) {
        st_lib_fail(s, ST_DENIED,
                    "OpenClaw distrusts %s, and after a change Strata would no longer know that",
                    e->path);
        return st_lib_hint(s, "nothing was changed; the agent can edit it with its own file tools");
    }

    int code = append_plain(s, e->path, path, line);
    bool is_refused = code == STRATA_OK && st_document_update(s, e, ST_VIEW_DIRTY) != STRATA_OK;
    if (is_refused && e->refusal != ST_REFUSAL_OWN_MEMORY)
        st_lib_notice(s, "%s: %s", e->path, s->error.message);
    else if (is_refused && is_memory && memory.is_curated)
        st_lib_notice(s,
                      "OpenClaw stops loading %s at its agent's next edit, because another program "
                      "has changed it; an agent should use its own file tools there",
                      e->path);
    return code;
}

int strata_append(strata *s, const char *given, const char *text, size_t size)
{
    ST_ENTER(s);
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
    bool is_tracked = e != NULL && e->kind == ST_ENTRY_FILE;
    bool is_held = is_tracked && st_refusal_is_of_memory(e->refusal);
    if (code == STRATA_OK && !is_tracked && !st_exists(path))
        s->files->begun_by_append = st_checksum(relative, strlen(relative));
    if (is_tracked && !is_held)
        code = st_document_append(s, e, line, &is_held);
    if (is_held)
        code = append_and_hold(s, e, path, line);
    else if (code == STRATA_OK && !is_tracked)
        code = append_plain(s, relative, path, line);
    if (code == STRATA_OK)
        st_appended_note(s, relative);
    return st_files_end(s, code);
}
