/* archive.c - replaces old records by a snapshot. See archive.h. */
#include "engine/store/archive/archive_internal.h"

#include <stdlib.h>

enum st_code st_archiving_begin(struct st_archiving *n)
{
    enum st_code code = st_snapshot_current(n->log, &n->old);
    n->packed = n->old.head.events;
    if (code == ST_OK)
        code = st_index_open(&n->shared, n->log, &n->log->fault);
    return code == ST_OK
               ? st_index_of_snapshot(&n->cut, n->log, n->old.path.text, n->old.generation)
               : code;
}

void st_archiving_end(struct st_archiving *n)
{
    st_index_close(n->next);
    st_index_close(n->cut);
    st_index_close(n->shared);
    st_snapshot_release(&n->old);
    free(n->order.dots);
}

enum st_code st_archiving_cut(struct st_archiving *n, uint64_t until_ms)
{
    enum st_code code = st_index_order(n->shared, until_ms, &n->order);
    return code == ST_OK ? st_index_follow(n->cut, &n->order) : code;
}

enum st_code st_archiving_prepare(struct st_archiving *n)
{
    struct st_log *log = n->log;
    enum st_code code = st_gzip_check(log);
    if (code == ST_OK)
        code = st_log_allow_snapshots(log);
    if (code == ST_OK)
        code = st_dir_create(log, st_path_in(log->dir, ST_SNAPSHOT_DIR).text);
    if (code == ST_OK)
        code = st_dir_flush(log, log->dir);
    if (code == ST_OK && n->old.generation == 0)
        code = st_put_durably(log, n->old.path.text, ST_STR(""));
    st_point(log, "archive.prepared");
    return code == ST_OK ? st_tidy_unfinished(log, &n->old) : code;
}

enum st_code st_archiving_pack(struct st_archiving *n)
{
    uint64_t after = n->packed;
    n->packed = st_index_cursor(n->cut);
    enum st_code code = st_archives_write(n->log, n->cut, after);
    st_point(n->log, "archive.packed");
    return code;
}

/* --- archiving -------------------------------------------------------------------------------- */

/* Each run writes a record with a context. That alone is no reason for another run. */
static enum st_code stop_at_content(void *arg, const struct st_record *r, struct st_str line)
{
    (void)arg, (void)line;
    return st_event_count(r) == 1 && r->ops[0].kind == ST_OP_SEEN ? ST_OK : ST_SCAN_STOP;
}

static enum st_code count_new(struct st_archiving *n, uint64_t *records)
{
    struct st_index_totals totals;
    enum st_code code = st_index_each_record(n->cut, n->packed, stop_at_content, NULL);
    if (code != ST_SCAN_STOP)
        return code;
    st_index_totals(n->cut, &totals);
    *records = totals.records;
    for (size_t i = 0; i < n->old.head.covers.count; i++)
        *records -= n->old.head.ends[i].dot.counter;
    return ST_OK;
}

/* Also flushes the log. A segment that has only its context stays open. */
static enum st_code close_segment(struct st_log *log)
{
    enum st_code code = st_log_lock(log);
    if (code != ST_OK)
        return code;
    struct st_tail tail = st_page_tail(log->page);
    code = tail.counter > tail.segment ? st_log_close_segment(log) : st_flush_all(log);
    st_log_unlock(log);
    return code;
}

static enum st_code make_snapshot(struct st_archiving *n, bool drop)
{
    enum st_code code = st_archiving_prepare(n);
    if (code == ST_OK)
        code = close_segment(n->log);
    if (code == ST_OK && !drop)
        code = st_archiving_pack(n);
    if (code == ST_OK && n->drops != NULL)
        code = st_archiving_erase(n);
    return code == ST_OK ? st_archiving_write(n) : code;
}

static enum st_code choose_drops(struct st_archiving *n, const struct st_archive_plan *plan)
{
    const struct st_state *cut;
    if (st_index_state(n->cut, &cut) != ST_OK)
        return st_fail(&n->log->fault, ST_NO_MEMORY, "out of memory");

    enum st_code code = plan->choose(plan->arg, &cut->applied);
    if (plan->drops->count > 0)
        n->drops = plan->drops;
    return code;
}

/* Without a new snapshot, this finishes the work of a process that died. */
static enum st_code renew_index(struct st_archiving *n)
{
    struct st_index *next = n->next != NULL ? n->next : n->cut;
    enum st_code code = st_index_order(n->shared, UINT64_MAX, &n->order);
    if (code != ST_OK || st_index_base(n->shared).generation == st_index_base(next).generation)
        return code;
    code = st_index_follow(next, &n->order);
    return code == ST_OK ? st_index_install(n->shared, next) : code;
}

static enum st_code archive_locked(struct st_log *log, const struct st_archive_plan *plan,
                                   struct st_archived *out)
{
    ST_AUTO(st_archiving_end) struct st_archiving n = {.log = log};
    enum st_code code = st_identity_refresh(log);
    if (code == ST_OK)
        code = st_archiving_begin(&n);
    if (code == ST_OK)
        code = st_archiving_cut(&n, plan->until_ms);
    if (code == ST_OK)
        code = count_new(&n, &out->records);
    if (code == ST_OK && plan->choose != NULL)
        code = choose_drops(&n, plan);
    if (code != ST_OK || plan->dry_run || out->records + n.old.generation == 0)
        return code;
    bool has_news = out->records > 0 || n.drops != NULL;
    code = has_news ? make_snapshot(&n, plan->drop) : close_segment(log);
    if (code == ST_OK)
        code = renew_index(&n);
    if (code == ST_OK)
        code = st_tidy_covered(&n, plan->until_ms, out);
    if (code == ST_OK && plan->drop)
        code = st_archives_drop(log, plan->until_ms, &out->archives);
    return code;
}

enum st_code st_archive(struct st_log *log, const struct st_archive_plan *plan,
                        struct st_archived *out)
{
    *out = (struct st_archived){0};
    enum st_code code = st_log_take(log, ST_LOCK_RECEIVE, log->wait_ms);
    if (code == ST_OK)
        code = archive_locked(log, plan, out);
    st_log_drop(log, ST_LOCK_RECEIVE);
    return code;
}
