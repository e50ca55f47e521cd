/* removal_answer.c - lists the reported removals as pending items, and carries out their answers. */
#include "api/files/recording/appending.h"
#include "api/files/removals/removal_review.h"
#include "api/files/removals/removal_undo.h"
#include "api/files/update/locking.h"
#include "api/internal/front_files.h"

int st_removed_file_each(strata *s, bool meant,
                         int (*visit)(void *arg, const struct st_removed_file *file), void *arg)
{
    ST_AUTO(st_removals_release) struct st_removals open = {0};
    int code = meant ? st_removals_read_meant(s, &open) : st_removals_read(s, &open);
    if (code != STRATA_OK || open.count == 0)
        return code;

    code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;

    int result = 0;
    for (const struct st_file_removal *r = open.list; result == 0 && r < open.list + open.count;
         r++) {
        struct st_removed_file file = {.key = r->key,
                                       .path = r->path,
                                       .is_link = r->is_link,
                                       .is_deleted = r->deleted_ms != 0 || r->is_link,
                                       .line_count = r->line_count,
                                       .agent = r->agent,
                                       .replica = st_lib_replica_name(s, r->replica),
                                       .time_ms = r->reported_ms};
        result = visit(arg, &file);
    }
    return st_lib_end_visit(s, ST_OK, result);
}

/* The item closes last, so it stays open if a file cannot be restored. */
static int answer(strata *s, const char *key, bool restore, size_t *count)
{
    ST_AUTO(st_removals_release) struct st_removals open = {0};
    ST_AUTO(st_file_ops_release) struct st_file_ops closing = {0};
    int code = st_removals_read(s, &open);
    if (code == STRATA_OK)
        code = st_removals_read_meant(s, &open);
    for (size_t i = 0; code == STRATA_OK && i < open.count; i++) {
        if (strcmp(open.list[i].key, key) != 0)
            continue;
        if (restore)
            code = st_removal_undo(s, &open.list[i]);
        if (code == STRATA_OK && !st_removal_close(&closing, &open.list[i], s->agent))
            code = st_lib_no_memory(s);
    }
    if (code != STRATA_OK)
        return code;

    *count = closing.count;
    if (*count == 0)
        return STRATA_OK;
    if (!restore && !st_removals_note_decision(&closing, s->agent))
        return st_lib_no_memory(s);
    return st_files_write(s, &closing);
}

int st_removal_answer(strata *s, const char *key, bool restore, size_t *count)
{
    ST_ENTER(s);
    *count = 0;
    int code = strata_files_update(s, 0, NULL);
    if (code == STRATA_OK)
        code = st_files_begin(s);
    if (code != STRATA_OK)
        return code;

    st_removals_are_ordered(s);
    code = st_files_end(s, answer(s, key, restore, count));
    return code == STRATA_OK ? strata_files_update(s, 0, NULL) : code;
}
