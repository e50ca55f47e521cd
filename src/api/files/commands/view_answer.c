/* view_answer.c - the operator's answer about what an edit of a view removes. See view_missing.c. */
#include "api/files/commands/view_answer.h"

#include "api/files/recording/appending.h"
#include "api/files/update/locking.h"
#include "api/files/views/view_missing.h"
#include "api/files/views/view_task_edits.h"
#include "api/files/views/views.h"
#include "engine/eventual/missing_lines.h"
#include "engine/markdown/view_renderings.h"

#include <stdio.h>

/* The lines of the rendering that name the view and the subject. */
#define HEAD_LINES 2

static int remove_lines(strata *s, const char *path, const struct st_rendering *lines)
{
    struct st_edits edits = {.base_known = true};
    ST_AUTO(st_file_ops_release) struct st_file_ops ops = {0};
    const char *name = st_arena_text(&ops.arena, st_rendering_line(lines, 0));
    const char *subject = st_arena_text(&ops.arena, st_rendering_line(lines, 1));
    size_t refused;
    edits.list = st_arena_take(&ops.arena, lines->line_count * sizeof *edits.list);
    if (name == NULL || subject == NULL || edits.list == NULL)
        return st_lib_no_memory(s);
    if (st_view_find(name) == NULL)
        return st_lib_fail(
            s, ST_VERSION,
            "the view %s needs a newer version of Strata; update Strata on this machine", name);
    for (size_t i = HEAD_LINES; i < lines->line_count; i++)
        edits.list[edits.count++] = (struct st_edit){
            .kind = ST_EDIT_REMOVED,
            .before = st_rendering_line(lines, i),
            .held = st_rendering_line(lines, i),
            .dots = lines->dots != NULL ? lines->dots + lines->lines[i].dot_first : NULL,
            .dot_count = lines->lines[i].dot_count,
        };
    int code = st_view_apply(s, st_view_find(name), subject, &edits, &ops);
    if (code == STRATA_OK)
        code = st_files_write(s, &ops);
    return code == STRATA_OK && ops.wish_count > 0 ? st_files_wishes(s, path, &ops, &refused)
                                                   : code;
}

int st_view_missing_settle(strata *s, const char *entity, const char *attribute,
                           struct st_str chosen)
{
    ST_AUTO(st_rendering_release) struct st_rendering lines = {0};
    char hash[ST_BLOCK_HASH_SIZE], path[ST_NAME_SIZE_MAX + 1];
    int end = 0;
    if (!st_text_starts(st_str_of(entity), ST_DOCUMENT_PREFIX) ||
        sscanf(attribute, "%*[^,], %16[0-9a-f]%n", hash, &end) != 1 ||
        strcmp(attribute + end, STRATA_MISSING_MARK) != 0 ||
        st_str_equal(chosen, ST_STR(ST_MISSING_KEEP)))
        return STRATA_OK;
    snprintf(path, sizeof path, "%s", entity + strlen(ST_DOCUMENT_PREFIX));
    if (!st_text_starts(chosen, ST_MISSING_REMOVE))
        return st_lib_fail(s, ST_INVALID,
                           "this pending item has two answers; choose one with --take");
    if (st_kept_load(st_view_missing_directory(s).text, ST_MISSING_KEY, hash, &lines) != ST_OK ||
        lines.line_count < HEAD_LINES) {
        st_lib_fail(s, ST_INVALID, "this replica does not have the lines that were missing from %s",
                    path);
        return st_lib_hint(s, "resolve it on the replica where the file was edited");
    }
    int code = st_files_begin(s);
    return code == STRATA_OK ? st_files_end(s, remove_lines(s, path, &lines)) : code;
}
