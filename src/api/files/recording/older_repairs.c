/* older_repairs.c - records the merge of a save from before 0.9.0, because an archive drops the context
 * that it needs. See older_releases/repairs.h. */
#include "api/files/recording/older_repairs.h"

#include "api/files/recording/gate.h"
#include "api/files/versions/conflict_items.h"
#include "api/files/versions/older_releases/crdt_conflicts.h"
#include "api/files/versions/save_write.h"
#include "base/os/trace.h"

static enum st_code collect_repair(struct st_tracked *t)
{
    bool changes_crdt = t->merge.lines.count > 0;
    enum st_code code = changes_crdt ? ST_OK : st_crdt_conflicts_find(t, &changes_crdt);
    if (code == ST_OK)
        code = st_items_store(t);

    bool is_needed = changes_crdt || t->ops.count > 0;
    return code == ST_OK && is_needed ? st_tracked_frame_save(t) : code;
}

int st_older_merge_record(struct st_tracked *t)
{
    bool is_due = t->merge.has_merged && !t->merge.is_recorded && !t->is_deleted;
    if (!is_due || !t->merge.has_older_head || t->merge.is_full || st_tracked_is_current(t))
        return STRATA_OK;

    int code = st_lib_begin(t->s);
    if (code != STRATA_OK)
        return code;

    const char *author = t->author;
    t->author = ST_REPAIR_AGENT;
    code = st_lib_end_with(t->s, collect_repair(t));
    t->author = author;
    if (code == STRATA_OK && st_tracked_has_changes(t)) {
        ST_TRACE("merge: %s: recording the merge of a save without parents", st_tracked_name(t));
        code = st_tracked_write_complete(t);
    }
    return code == STRATA_OK ? st_tracked_read(t) : code;
}
