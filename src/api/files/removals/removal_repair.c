/* removal_repair.c - closes the report of a removal whose lines are back, or have turned up elsewhere. */
#include "api/files/removals/removal_repair.h"

#include "api/files/recording/appending.h"
#include "api/files/removals/removal_undo.h"
#include "api/files/rules/skill_links.h"
#include "engine/eventual/merge_items.h"

#include <stdlib.h>

static bool has_file(strata *s, const struct st_file_removal *removal)
{
    const struct st_file_entry *e = st_files_entry(s, removal->path);
    return e != NULL && !e->is_dropped;
}

static int find_repaired(strata *s, const struct st_file_removal *removal, bool *is_repaired)
{
    *is_repaired = false;
    if (removal->is_link)
        return st_skill_links_beside(s, removal->path, &(size_t){0}, is_repaired);
    if (!has_file(s, removal))
        return STRATA_OK;

    ST_AUTO(st_removal_texts_release) struct st_removal_texts texts;
    int code = st_removal_texts_read(s, removal, &texts);
    *is_repaired = code == STRATA_OK && !texts.is_deleted && st_loss_is_repaired(texts.lines);
    return code == STRATA_NOT_FOUND ? STRATA_OK : code;
}

static bool is_moved_or_repaired(const struct st_removal_texts *texts, size_t count)
{
    for (size_t i = 0; i < count; i++)
        if (!st_loss_is_moved(texts[i].lines) && !st_loss_is_repaired(texts[i].lines))
            return false;
    return true;
}

/* Adds the files to `is_over` that were renamed, or all if the whole item was a move. */
static int find_moved(strata *s, enum st_removal_search search, const struct st_file_removal *list,
                      size_t count, bool *is_over)
{
    struct st_removal_texts *texts = calloc(count, sizeof *texts);
    if (texts == NULL)
        return st_lib_no_memory(s);

    int code = STRATA_OK;
    for (size_t i = 0; code == STRATA_OK && i < count; i++)
        if (!list[i].is_link)
            code = st_removal_texts_read(s, &list[i], &texts[i]);
    if (code == STRATA_OK)
        code = st_removals_search_files(s, search, texts, count);

    bool is_move = code == STRATA_OK && is_moved_or_repaired(texts, count);
    for (size_t i = 0; i < count; i++) {
        is_over[i] |= !list[i].is_link && (is_move || st_loss_is_renamed(texts[i].lines));
        st_removal_texts_release(&texts[i]);
    }
    free(texts);
    return code == STRATA_NOT_FOUND ? STRATA_OK : code;
}

/* A move may add its new files after it has removed the old ones. Only the replica that made it can
 * tell, and only for a while: the search may read every file. */
static bool may_be_moving(strata *s, const struct st_file_removal *latest)
{
    bool is_own = latest->replica == st_log_writer(&s->log).replica;
    bool is_recent = s->files->removals.locked_ms < latest->reported_ms + ST_REMOVAL_WINDOW_MS;
    return is_own && is_recent && s->files->recorded;
}

/* A new file removes the lines of the deleted one. Meanwhile another replica may have revived those, and closed
 * the report. Adding it again outlasts that. */
static bool renew_if_recreated(strata *s, const struct st_file_removal *removal,
                               struct st_file_ops *ops)
{
    const struct st_file_entry *e = st_files_entry(s, removal->path);
    bool is_recreated = removal->deleted_ms != 0 && e != NULL && e->file.cuts_unshown;
    return !is_recreated || st_removal_report(ops, removal, removal->key);
}

static int review_item(strata *s, const struct st_file_removal *list, size_t count,
                       struct st_file_ops *ops)
{
    bool *is_over = calloc(count, sizeof *is_over);
    if (is_over == NULL)
        return st_lib_no_memory(s);

    int code = STRATA_OK;
    size_t repaired_count = 0;
    for (size_t i = 0; code == STRATA_OK && i < count; i++) {
        code = find_repaired(s, &list[i], &is_over[i]);
        repaired_count += is_over[i];
    }

    bool may_have_moved = repaired_count > 0 || may_be_moving(s, &list[0]);
    enum st_removal_search search = repaired_count > 0 ? ST_SEARCH_ALL : ST_SEARCH_AGAIN;
    if (code == STRATA_OK && repaired_count < count && may_have_moved)
        code = find_moved(s, search, list, count, is_over);

    for (size_t i = 0; code == STRATA_OK && i < count; i++) {
        bool has_memory = is_over[i] ? st_removal_close(ops, &list[i], ST_REPAIR_AGENT)
                                     : renew_if_recreated(s, &list[i], ops);
        if (!has_memory)
            code = st_lib_no_memory(s);
    }
    free(is_over);
    return code;
}

int st_removals_close_repaired(strata *s)
{
    ST_AUTO(st_removals_release) struct st_removals open = {0};
    ST_AUTO(st_file_ops_release) struct st_file_ops ops = {0};
    int code = st_removals_read(s, &open);
    for (size_t first = 0, end; code == STRATA_OK && first < open.count; first = end) {
        end = st_removals_item_end(&open, first);
        code = review_item(s, &open.list[first], end - first, &ops);
    }
    return code == STRATA_OK && ops.count > 0 ? st_files_write(s, &ops) : code;
}
