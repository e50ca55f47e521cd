/*
 * log_epoch.c - begins a new epoch when the log may have lost records, or may continue
 * elsewhere.
 *
 * The steps, under the append lock: flush and freeze the old log, settle its tail, write the new
 * epoch's first record, replace the identity, set up the page. So a crash leaves either the old
 * epoch, frozen, or the complete new one. If a process finds a page that is frozen or does not
 * match the identity, it repeats all steps. That may leave an unused directory with one record.
 */
#include "store/log/log_internal.h"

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

/* What the page says about the old log. */
struct end {
    uint64_t watermark; /* up to here it was on disk */
    bool cut;           /* records above the watermark do not count */
    bool copied;        /* the state was copied or restored, so the page is ignored */
};

struct settled {
    struct st_tail tail;      /* of the old log */
    struct st_vector context; /* all that this replica has: the old log's context and itself */
};

/* The segment of writer w that holds `counter`, or would; 0 when there is none. */
static enum st_code segment_of(struct st_log *log, struct st_writer w, uint64_t counter,
                               uint64_t *segment)
{
    char path[ST_PATH_SIZE];
    enum st_code code = st_writer_path(&log->fault, path, log->dir, w);
    if (code != ST_OK)
        return code;
    return st_segment_find(log->env, path, counter, segment, &log->fault);
}

static enum st_code damaged(struct st_log *log, struct st_writer w, const struct st_tail *tail,
                            uint64_t watermark)
{
    char path[ST_PATH_SIZE];
    enum st_code code = st_segment_path(&log->fault, path, log->dir, w, tail->segment);
    if (code != ST_OK)
        return code;
    st_fail(&log->fault, ST_DAMAGED,
            "%s is damaged at byte %" PRIu64 ": record %" PRIu64 " cannot be read, though %" PRIu64
            " records were on disk",
            path, tail->offset, tail->counter + 1, watermark);
    return st_hint(
        &log->fault,
        "nothing was changed; run `strata doctor`, and restore the file from a backup or "
        "another copy, or let `strata doctor --fix` move the damage aside");
}

/* Scans one segment of the old log, cuts what is broken, flushes what stays. *more: the next
 * segment follows without a gap. */
static enum st_code settle_segment(struct st_log *log, struct st_writer w, const struct end *end,
                                   struct st_tail *tail, bool *more)
{
    uint64_t watermark = end->watermark;
    const struct st_env *env = log->env;
    char path[ST_PATH_SIZE];
    *more = false;
    enum st_code code = st_segment_path(&log->fault, path, log->dir, w, tail->segment);
    if (code != ST_OK)
        return code;
    int fd = env->open(env->ctx, path, ST_OPEN_WRITE);
    if (fd == -ENOENT)
        return ST_OK;
    if (fd < 0)
        return st_fail_system(&log->fault, fd, "cannot open %s", path);
    bool broken;
    /* A frozen log ends at its watermark: what the page cache shows behind that may be lost on
     * disk. */
    struct st_tail scan = *tail;
    code = st_tail_scan(log, fd, w, &scan, end->cut ? watermark : UINT64_MAX, &broken);
    if (code == ST_OK && scan.counter < watermark && broken && !log->repairing)
        code = damaged(log, w, &scan, watermark);
    if (code == ST_OK && (scan.counter >= watermark || log->repairing))
        code = st_tail_cut(log, fd, &scan);
    /* What looks like another boot may be this one, seen from a sandbox. */
    if (code == ST_OK && !end->copied && scan.counter > watermark)
        code = st_write_again(log, fd, &scan, watermark);
    if (code == ST_OK) {
        int r = env->fdatasync(env->ctx, fd);
        if (r < 0)
            code = st_fail_system(&log->fault, r, "cannot flush %s", path);
    }
    env->close(env->ctx, fd);
    if (code == ST_OK) {
        *more = !broken && scan.counter > tail->counter;
        *tail = scan;
    }
    return code;
}

/*
 * Ends the old epoch for every process: flushes it if possible, then freezes the watermark. A
 * page from before a reboot only shows what was on disk. A copied page does not even show that.
 */
static enum st_code freeze(struct st_log *log, bool copied, struct end *end)
{
    *end = (struct end){.copied = copied};
    if (!st_page_of_epoch(log) || copied)
        return ST_OK;
    bool running = st_page_valid(log);
    if (running && !st_page_frozen(log->page)) {
        enum st_code code = st_flush_all(log);
        if (code != ST_OK && code != ST_OUTCOME_UNKNOWN)
            return code;
    }
    st_page_freeze(log, log->identity.epoch);
    st_point(log, "epoch.frozen");
    end->watermark = st_page_durable(log->page);
    end->cut = running;
    return ST_OK;
}

/* The program that copied the state may not have flushed it. */
static enum st_code flush_copy(struct st_log *log)
{
    const struct st_env *env = log->env;
    struct st_writer *writers = NULL;
    size_t count = 0;
    enum st_code code = st_log_writers(env, log->alloc, log->dir, &writers, &count);
    if (code != ST_OK)
        return st_fail(&log->fault, code, "cannot list the logs in %s", log->dir);
    for (size_t i = 0; i < count && code == ST_OK; i++)
        code = st_writer_flush(log, writers[i]);
    if (writers != NULL)
        log->alloc->resize(log->alloc->ctx, writers, 0);
    return code;
}

struct aside {
    struct st_log *log;
    struct st_writer w;
    uint64_t counter;
    enum st_code code;
};

static int move_aside(void *arg, const char *name)
{
    struct aside *a = arg;
    char dir[ST_PATH_SIZE], from[ST_PATH_SIZE], to[ST_PATH_SIZE], aside[80];
    if (strtoull(name, NULL, 10) <= a->counter)
        return 0;
    snprintf(aside, sizeof aside, "%016" PRIx64 "-%.40s", a->w.epoch, name);
    a->code = st_writer_path(&a->log->fault, dir, a->log->dir, a->w);
    if (a->code == ST_OK)
        a->code = st_path(&a->log->fault, from, dir, name, NULL);
    if (a->code == ST_OK)
        a->code = st_path(&a->log->fault, to, a->log->dir, "quarantine", aside);
    int r = a->code == ST_OK ? a->log->env->rename(a->log->env->ctx, from, to) : 0;
    if (r < 0)
        a->code = st_fail_system(&a->log->fault, r, "cannot move %s aside", from);
    return a->code == ST_OK ? 0 : -EIO;
}

enum st_code st_segments_aside(struct st_log *log, struct st_writer w, uint64_t counter)
{
    struct aside a = {log, w, counter, ST_OK};
    char dir[ST_PATH_SIZE];
    enum st_code code = st_writer_path(&log->fault, dir, log->dir, w);
    if (code != ST_OK)
        return code;
    int r = log->env->list(log->env->ctx, dir, move_aside, &a);
    if (a.code != ST_OK)
        return a.code;
    if (r >= 0)
        r = log->env->sync_directory(log->env->ctx, dir);
    return r < 0 && r != -ENOENT ? st_fail_system(&log->fault, r, "cannot list %s", dir) : ST_OK;
}

/*
 * Gives the old log its final form. Verifies the records from the stored watermark on, moves
 * broken ones to quarantine, and flushes the rest.
 */
static enum st_code settle(struct st_log *log, struct st_writer w, const struct end *old_end,
                           struct settled *out)
{
    uint64_t watermark = old_end->watermark;
    uint64_t segment = 0;
    enum st_code code =
        segment_of(log, w, watermark > 0 && !log->repairing ? watermark : 1, &segment);
    if (code != ST_OK)
        return code;
    struct st_tail tail = {.segment = segment, .counter = segment > 0 ? segment - 1 : 0};
    bool more = segment > 0;
    while (code == ST_OK && more) {
        struct st_tail next = tail;
        if (tail.counter >= segment) {
            next.segment = tail.counter + 1;
            next.offset = 0;
        }
        uint64_t before = tail.counter;
        code = settle_segment(log, w, old_end, &next, &more);
        if (code == ST_OK && next.counter > before)
            tail = next;
    }
    if (code != ST_OK)
        return code;
    if (tail.counter < watermark && !log->repairing)
        return damaged(log, w, &tail, watermark);
    /* A restore leaves the segments that are newer than its backup. */
    if (tail.counter < watermark || old_end->copied)
        code = st_segments_aside(log, w, tail.counter);
    if (code != ST_OK)
        return code;
    out->tail = tail;
    if (tail.counter > 0) {
        code = st_context_read(log, w, NULL, &tail, &out->context);
        if (code == ST_OK && !st_vector_raise(&out->context, w, tail.counter))
            code = st_fail(&log->fault, ST_NO_MEMORY, "out of memory");
    }
    return code;
}

/* Writes and flushes the new epoch's first record, unless the context is empty. */
static enum st_code first_record(struct st_log *log, const struct st_identity *id,
                                 const struct settled *old, struct st_tail *tail)
{
    const struct st_env *env = log->env;
    struct st_writer w = {id->replica, id->epoch};
    char path[ST_PATH_SIZE], parent[ST_PATH_SIZE];
    enum st_code code = st_writer_path(&log->fault, path, log->dir, w);
    if (code == ST_OK)
        code = st_path(&log->fault, parent, log->dir, "log", NULL);
    if (code != ST_OK)
        return code;
    int r = env->mkdir(env->ctx, path);
    if (r < 0)
        return st_fail_system(&log->fault, r, "cannot create %s", path);
    memset(tail, 0, sizeof *tail);
    if (old->context.count > 0) {
        code = st_segment_begin(log, w, &old->context, &old->tail, tail);
        if (code != ST_OK)
            return code;
    }
    r = env->sync_directory(env->ctx, parent);
    return r < 0 ? st_fail_system(&log->fault, r, "cannot flush %s", parent) : ST_OK;
}

void st_suffix_renew(struct st_identity *id)
{
    snprintf(id->number_suffix, sizeof id->number_suffix, "%s-%06" PRIx64, id->name,
             id->epoch & 0xffffffu);
}

/* Whether other copies may make, or know, numbers that this log would give out next. */
static bool suffix_is_due(const char *reason)
{
#ifdef ST_DEFECT_KEEP_SUFFIX
    (void)reason;
    return false;
#else
    static const char *const reasons[] = {"join", "copy", "doubt", "repair"};
    for (size_t i = 0; i < sizeof reasons / sizeof *reasons; i++)
        if (strcmp(reason, reasons[i]) == 0)
            return true;
    return false;
#endif
}

/* Records that a failed flush lost may have been read, and their numbers with them. */
static uint64_t page_number(const struct st_log *log)
{
    struct st_tail tail = {0};
    if (st_page_valid(log))
        st_page_tail(log->page, &tail);
    return tail.number;
}

#ifndef ST_EPOCHS_MAX /* a test has fewer */
#define ST_EPOCHS_MAX ST_WRITERS_MAX
#endif

enum st_code st_epochs_used_up(struct st_log *log)
{
    log->epochs_used_up = true;
    st_fail(
        &log->fault, ST_READ_ONLY,
        "this workspace was written to after %d restarts, which is the limit; it can still be read",
        ST_EPOCHS_MAX);
    return st_hint(&log->fault, "nothing was recorded; a person moves facts and tasks to a new "
                                "workspace with `strata export` and `strata import`");
}

/* Makes *id the identity of the next epoch, and writes its first record. */
static enum st_code epoch_next(struct st_log *log, const char *reason, const struct settled *old,
                               struct st_identity *id, struct st_tail *tail)
{
    uint64_t random;
    if (old->context.count >= ST_EPOCHS_MAX)
        return st_epochs_used_up(log);
    enum st_code code = st_random_id(log, &random);
    if (code == ST_OK)
        code = st_fingerprint(log, id);
    if (code != ST_OK)
        return code;
    id->epoch = (st_epoch_ordinal(id->epoch) + 1) << 48 | (random & 0xffffffffffffu);
    snprintf(id->reason, sizeof id->reason, "%s", reason);
    if (suffix_is_due(reason))
        st_suffix_renew(id);
    return first_record(log, id, old, tail);
}

static enum st_code epoch_end(struct st_log *log, bool copied, struct settled *old)
{
    struct end end;
    enum st_code code = copied ? flush_copy(log) : ST_OK;
    if (code == ST_OK)
        code = freeze(log, copied, &end);
    if (code == ST_OK)
        code = settle(log, st_log_writer(log), &end, old);
#ifndef ST_DEFECT_NUMBERS_FROM_DISK
    if (code == ST_OK && page_number(log) > old->tail.number)
        old->tail.number = page_number(log);
#endif
    return code;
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
    struct settled old = {0};
    st_vector_init(&old.context, log->alloc);
    st_point(log, "epoch.begin");
    if (id.epoch != 0)
        code = epoch_end(log, copied, &old);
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
    if (code != ST_OK)
        return code;
    st_segment_close(log);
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
        code = st_identity_load(log);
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

enum st_code st_log_set_workspace(struct st_log *log, uint64_t workspace)
{
    enum st_code code = st_log_lock(log);
    if (code != ST_OK)
        return code;
    struct st_identity id = log->identity;
    id.workspace = workspace;
    st_suffix_renew(&id);
    code = st_identity_store(log, &id);
    if (code == ST_OK)
        log->identity = id;
    st_log_unlock(log);
    return code;
}
