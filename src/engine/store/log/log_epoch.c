/*
 * log_epoch.c - begins a new epoch when the log may have lost records, or may continue
 * elsewhere.
 *
 * The steps, under the append lock: flush and freeze the old log, settle its tail, write the new
 * epoch's first record, replace the identity, set up the page. So a crash leaves either the old
 * epoch, frozen, or the complete new one. If a process finds a page that is frozen or does not
 * match the identity, it repeats all steps. That may leave an unused directory with one record.
 */
#include "base/os/trace.h"
#include "engine/store/log/log_epoch_folding.h"
#include "engine/store/log/log_internal.h"
#include "engine/store/log/snapshot_file.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

enum st_code st_random_id(struct st_log *log, uint64_t *out)
{
    do {
        int r = log->env->random(log->env->ctx, out, sizeof *out);
        if (r < 0)
            return st_fail_system(&log->fault, r, "cannot get random numbers");
    } while (*out == 0);
    return ST_OK;
}

enum st_code st_epoch_advance(struct st_log *log, uint64_t *epoch)
{
    uint64_t random = 0;
    enum st_code code = st_random_id(log, &random);
    *epoch = (st_epoch_ordinal(*epoch) + 1) << 48 | (random & 0xffffffffffffu);
    return code;
}

struct old_epoch {
    bool copied;        /* the state was copied or restored, so the page is ignored */
    uint64_t watermark; /* the page says that it was on disk up to here */
    bool cut;           /* records above the watermark do not count */
    struct st_tail tail;
    struct st_vector context; /* all that this replica has: the old log's context and itself */
};

static enum st_code damaged(struct st_log *log, const struct st_tail *tail)
{
    st_fail(&log->fault, ST_DAMAGED,
            "%s is damaged at byte %" PRIu64 ": record %" PRIu64 " was on disk, and cannot be read",
            st_segment_file(log->dir, st_log_writer(log), tail->segment).text, tail->offset,
            tail->counter + 1);
    return st_hint(&log->fault, ST_HINT_DAMAGE);
}

/* Scans one segment of the old log, cuts what is broken, flushes what stays. */
static enum st_code settle_segment(struct st_log *log, const struct old_epoch *old,
                                   struct st_tail *tail, bool *broken)
{
    const struct st_env *env = log->env;
    struct st_writer w = st_log_writer(log);
    struct st_file_info info;
    if (env->look(env->ctx, st_segment_file(log->dir, w, tail->segment).text, &info) == -ENOENT)
        return ST_OK;
    st_segment_close(log); /* an old descriptor would report a failed flush again */
    enum st_code code = st_segment_open(log, w, tail->segment, 0);
    /* A frozen log ends at its watermark: what the page cache shows behind that may be lost on
     * disk. */
    if (code == ST_OK)
        code = st_tail_scan(log, tail, old->cut ? old->watermark : UINT64_MAX, broken);
    /* Without its page, the state counts as a copy, and a repair looks at all of its lines. */
    if (code == ST_OK && *broken && !old->cut && !log->repairing &&
        tail->counter >= old->watermark && st_tail_was_edited(log, tail, old->copied))
        return old->copied ? damaged(log, tail) : st_log_disown(log);
    if (code == ST_OK && (tail->counter >= old->watermark || log->repairing))
        code = st_tail_cut(log, tail);
    else if (code == ST_OK && *broken)
        code = damaged(log, tail);
    /* What looks like another boot may be this one, seen from a sandbox. */
    if (code == ST_OK && !old->copied && tail->counter > old->watermark)
        code = st_write_again(log, tail, old->watermark);
    return code == ST_OK ? st_segment_flush(log) : code;
}

/* Ends the old epoch for every process: flushes it if possible, then freezes the watermark. A
 * page from before a reboot only shows what was on disk. */
static enum st_code freeze(struct st_log *log, struct old_epoch *old)
{
    if (!st_page_of_epoch(log))
        return ST_OK;
    old->cut = st_page_valid(log);
    if (old->cut && !st_page_frozen(log->page)) {
        enum st_code code = st_flush_all(log);
        if (code != ST_OK && code != ST_OUTCOME_UNKNOWN)
            return code;
    }
    st_page_freeze(log, log->identity.epoch);
    st_point(log, "epoch.frozen");
    old->watermark = st_page_durable(log->page);
    return ST_OK;
}

/* The program that copied the state may not have flushed it. */
static enum st_code flush_copied(struct st_log *log, struct st_writer w, void *arg)
{
    (void)arg;
    return st_writer_flush(log, w);
}

static enum st_code move_aside(struct st_log *log, const char *path, const void *arg)
{
    const struct st_dot *last = arg;
    const char *name = strrchr(path, '/') + 1;
    if (strtoull(name, NULL, 10) <= last->counter)
        return ST_OK;
    struct st_pathname to =
        st_path_in(log->dir, "quarantine/%016" PRIx64 "-%.40s", last->writer.epoch, name);
    return st_io(log, log->env->rename(log->env->ctx, path, to.text), "move aside", path);
}

enum st_code st_segments_aside(struct st_log *log, struct st_writer w, uint64_t counter)
{
    struct st_dot last = {w, counter};
    return st_dir_change(log, st_writer_dir(log->dir, w).text, move_aside, &last);
}

/*
 * Gives the old log its final form. Verifies the records from the stored watermark on, moves
 * broken ones to quarantine, and flushes the rest.
 */
static enum st_code settle(struct st_log *log, struct old_epoch *old)
{
    struct st_writer w = st_log_writer(log);
    uint64_t first = st_vector_get(&old->context, w) + 1, segment = 0;
    if (old->watermark > first && !log->repairing)
        first = old->watermark;
    enum st_code code =
        st_segment_find(log->env, st_writer_dir(log->dir, w).text, first, &segment, &log->fault);
    old->tail = st_tail_before(segment);
    for (bool broken = false; code == ST_OK && segment > 0 && !broken;) {
        struct st_tail next = st_tail_before(old->tail.counter + 1);
        next.checksum = old->tail.checksum;
        code = settle_segment(log, old, &next, &broken);
        bool continues = next.counter > old->tail.counter;
        if (code == ST_OK && continues && old->copied && !log->repairing)
            code = st_segment_may_stay(log, &old->context, &old->tail, &next, &continues);
        if (!continues)
            break;
        old->tail = next;
    }
    uint64_t last = old->tail.counter;
    if (code == ST_OK && last < old->watermark && !log->repairing)
        return damaged(log, &old->tail);
    if (code == ST_OK && old->copied)
        st_tail_note_missing(log, last);
    /* A restore leaves the segments that are newer than its backup. */
    if (code == ST_OK && (last < old->watermark || old->copied))
        code = st_segments_aside(log, w, last);
    if (code != ST_OK || last == 0)
        return code;
    code = st_context_read(log, w, NULL, &old->tail, &old->context);
    if (code == ST_OK && !st_vector_raise(&old->context, w, last))
        code = st_fail(&log->fault, ST_NO_MEMORY, "out of memory");
    return code;
}

/* Writes and flushes the new epoch's first record, unless the context is empty. */
static enum st_code first_record(struct st_log *log, struct st_writer w,
                                 const struct old_epoch *old, struct st_tail *tail)
{
    *tail = (struct st_tail){0};
    enum st_code code = st_writer_create(log, w);
    if (code != ST_OK || old->context.count == 0)
        return code;
    *tail = (struct st_tail){.segment = 1,
                             .time_ms = old->tail.time_ms,
                             .time_logical = old->tail.time_logical,
                             .number = old->tail.number};
    code = st_segment_open(log, w, 1, ST_OPEN_CREATE | ST_OPEN_EXCLUSIVE);
    if (code == ST_OK)
        code = st_context_write(log, &old->context, tail);
    return code == ST_OK ? st_segment_flush(log) : code;
}

void st_suffix_renew(struct st_identity *id)
{
    snprintf(id->number_suffix, sizeof id->number_suffix, "%s-%06" PRIx64, id->name,
             id->epoch & 0xffffffu);
}

/* Whether other copies may make, or know, numbers that this log would give out next. */
static bool suffix_is_due(const char *reason)
{
    static const char *const reasons[] = {"join", "copy", "doubt", "repair"};
    for (size_t i = 0; i < sizeof reasons / sizeof *reasons; i++)
        if (strcmp(reason, reasons[i]) == 0)
            return true;
    return false;
}

enum st_code st_epochs_used_up(struct st_log *log)
{
    log->epochs_used_up = true;
    return st_folds_refuse(log, ST_READ_ONLY, "nothing was recorded");
}

/* Makes *id the identity of the next epoch, and writes its first record. */
static enum st_code epoch_next(struct st_log *log, const char *reason, struct old_epoch *old,
                               struct st_identity *id, struct st_tail *tail)
{
    st_folds_expand_readable(log, &old->context);
    bool has_last_ordinal = st_epoch_ordinal(id->epoch) == UINT16_MAX;
    if (old->context.count >= ST_FOLDED_EPOCHS_MAX || has_last_ordinal)
        return st_epochs_used_up(log);
    enum st_code code = st_epoch_advance(log, &id->epoch);
    if (code == ST_OK)
        code = st_fingerprint(log, id);
    if (code == ST_OK)
        code = st_folds_shorten(log, id, &old->context);
    if (code != ST_OK)
        return code;
    snprintf(id->reason, sizeof id->reason, "%s", reason);
    if (suffix_is_due(reason))
        st_suffix_renew(id);
    return first_record(log, (struct st_writer){id->replica, id->epoch}, old, tail);
}

/* The copy keeps what its snapshot covers, whatever is left of the log. */
static enum st_code join_snapshot(struct st_log *log, struct st_vector *context)
{
    ST_AUTO(st_snapshot_release) struct st_snapshot s = {0};
    enum st_code code = st_snapshot_oldest(log, &s);
    if (code == ST_OK && !st_vector_join(context, &s.head.covers))
        code = st_fail(&log->fault, ST_NO_MEMORY, "out of memory");
    return code;
}

static enum st_code epoch_end(struct st_log *log, struct old_epoch *old)
{
    enum st_code code =
        old->copied ? st_writers_each(log, log->dir, flush_copied, NULL) : freeze(log, old);
    if (code == ST_OK)
        code = join_snapshot(log, &old->context);
    if (code == ST_OK)
        code = settle(log, old);
    /* Records that a failed flush lost may have been read, and their numbers with them. */
    uint64_t number = st_page_valid(log) ? st_page_tail(log->page).number : 0;
    if (number > old->tail.number)
        old->tail.number = number;
    return code;
}

static const char *explain(const char *reason)
{
    static const struct {
        const char *reason, *words;
    } rows[] = {
        {"init", "the log is new"},
        {"join", "this replica joins a workspace"},
        {"boot", "the machine has restarted"},
        {"copy", "the state was copied or restored"},
        {"dead", "a flush failed, or a process died while it began an epoch"},
        {"doubt", "the log may have lost records, or may go on elsewhere"},
        {"repair", "the log was repaired"},
        {"upgrade", "the state gets a newer format"},
    };
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++)
        if (strcmp(reason, rows[i].reason) == 0)
            return rows[i].words;
    return "the caller asked for it";
}

static void trace_epoch(const struct st_log *log, uint64_t epoch, const char *reason)
{
    if (epoch == log->identity.epoch)
        ST_TRACE("epoch: %016" PRIx64 " goes on after a restart, as it is unused; in %s", epoch,
                 log->dir);
    else
        ST_TRACE("epoch: %016" PRIx64 " begins (%s: %s) in %s", epoch, reason, explain(reason),
                 log->dir);
}

enum st_code st_epoch_begin(struct st_log *log, const char *reason)
{
    ST_ASSERT(log->locked[ST_LOCK_APPEND] && log->page != NULL);
    bool resumed = false, copied = strcmp(reason, "copy") == 0,
         booted = strcmp(reason, "boot") == 0;
    enum st_code code = st_fork_resume(log, &resumed);
    /* A copy of a state that is in the middle of it comes to the same new epoch as the state. */
    if (code != ST_OK || (resumed && !copied))
        return code;
    struct st_identity id = log->identity;
    struct old_epoch old = {.copied = copied, .context.alloc = log->alloc};
    st_point(log, "epoch.begin");
    if (id.epoch != 0)
        code = epoch_end(log, &old);
    struct st_tail tail = old.tail;
    if (code == ST_OK && !(booted && st_unused(log, &tail)))
        code = epoch_next(log, reason, &old, &id, &tail);
    st_vector_release(&old.context);
    st_point(log, "epoch.recorded");
    memcpy(id.boot_id, log->boot_id, 16);
    if (code == ST_OK)
        code = st_identity_store(log, &id);
    if (code == ST_OK)
        code = st_volume_store(log);
    st_point(log, "epoch.stored");
    st_segment_close(log);
    if (code == ST_NO_SPACE && id.epoch != log->identity.epoch && tail.counter == 0) {
        /* Otherwise each attempt on a full disk would leave a directory. */
        struct st_writer w = {id.replica, id.epoch};
        log->env->unlink(log->env->ctx, st_segment_file(log->dir, w, 1).text);
        log->env->rmdir(log->env->ctx, st_writer_dir(log->dir, w).text);
    }
    if (code != ST_OK)
        return code;
    trace_epoch(log, id.epoch, reason);
    log->identity = id;
    if (booted)
        st_unused_mark(log);
    st_witness_advance(log, st_mark(id.epoch, tail.counter));
    st_page_begin(log, &tail);
    log->began_epoch = true;
    return ST_OK;
}

/* Whether the page has the first layout, which had no task numbers. */
static bool page_is_older(const struct st_log *log)
{
    const struct st_page *page = log->page;
    return page != NULL && st_atomic_load(&page->magic) == ST_PAGE_MAGIC && page->version == 1 &&
           page->epoch == log->identity.epoch;
}

enum st_code st_epoch_due(struct st_log *log, const char **reason)
{
    struct st_identity now = {0};
    *reason = NULL;
    enum st_code code = st_fingerprint(log, &now);
    if (code != ST_OK)
        return code;
    st_boot_recognize(log);
    bool copied = !st_fingerprint_same(&log->identity, &now), restored = false;
    code = copied ? ST_OK : st_witness_check(log, &restored);
    if (code != ST_OK)
        return code;
    if (copied)
        *reason = "copy";
    else if (restored)
        *reason = "restored";
    else if (memcmp(log->identity.boot_id, log->boot_id, 16) != 0)
        *reason = "boot";
    else if (!st_page_valid(log))
        *reason = page_is_older(log) ? "upgrade" : "doubt";
    else if (st_page_frozen(log->page))
        *reason = "dead";
    return ST_OK;
}

enum st_code st_epoch_check(struct st_log *log)
{
    const char *reason = NULL;
    enum st_code code = st_log_present(log, 0);
    if (code == ST_OK)
        code = st_identity_load_checked(log);
    if (code == ST_OK)
        code = st_epoch_due(log, &reason);
    if (code != ST_OK || reason == NULL)
        return code;
    return strcmp(reason, "restored") == 0 ? st_log_disown(log) : st_epoch_begin(log, reason);
}

enum st_code st_log_renew(struct st_log *log, const char *reason)
{
    enum st_code code = st_log_lock(log);
    if (code != ST_OK)
        return code;
    code = st_epoch_begin(log, reason);
    st_log_unlock(log);
    return code;
}

enum st_code st_log_allow_snapshots(struct st_log *log)
{
    enum st_code code = st_log_lock(log);
    if (code == ST_OK && !log->identity.allows_snapshots) {
        /* A restore of an earlier backup leaves the later snapshots, which no longer count. */
        struct st_pathname from = st_path_in(log->dir, ST_SNAPSHOT_DIR);
        struct st_pathname to =
            st_path_in(log->dir, "quarantine/.%016" PRIx64 "-snapshot", log->identity.epoch);
        int r = log->env->rename(log->env->ctx, from.text, to.text);
        log->identity.allows_snapshots = true;
        code = r >= 0 || r == -ENOENT ? st_epoch_begin(log, "upgrade")
                                      : st_io(log, r, "move aside", from.text);
        log->identity.allows_snapshots = code == ST_OK;
        log->began_epoch = false; /* it needs no notice */
    }
    st_log_unlock(log);
    return code;
}

static enum st_code raise_locked(struct st_log *log, uint32_t number)
{
    log->identity.format = number;

    /* Each replica that joins comes here while it is empty, and need not spend an epoch on that. */
    if (st_page_tail(log->page).counter == 0)
        return st_identity_store(log, &log->identity);

    bool had_notice = log->began_epoch;
    enum st_code code = st_epoch_begin(log, "upgrade");
    log->began_epoch = had_notice;
    return code;
}

enum st_code st_log_raise_format(struct st_log *log, uint32_t number)
{
    if (log->identity.format >= number)
        return ST_OK;

    enum st_code code = st_log_lock(log);
    uint32_t before = log->identity.format; /* another process may have raised it meanwhile */
    if (code == ST_OK && before < number) {
        code = raise_locked(log, number);
        if (code != ST_OK)
            log->identity.format = before;
    }
    st_log_unlock(log);
    return code;
}

enum st_code st_log_set_workspace(struct st_log *log, uint64_t workspace)
{
    enum st_code code = st_log_lock(log);
    if (code != ST_OK)
        return code;
    struct st_identity id = log->identity;
    id.workspace = workspace;
    if (id.format > ST_FORMAT_OLDEST_WRITTEN)
        id.format = ST_FORMAT_OLDEST_WRITTEN;
    st_suffix_renew(&id);
    code = st_identity_store(log, &id);
    if (code == ST_OK)
        log->identity = id;
    st_log_unlock(log);
    return code;
}
