/*
 * log_flush.c - the watermark: one process flushes for all.
 *
 * Linux reports a write-back error once to every descriptor that was open when it happened. So
 * the result of a flush is lost only if its process dies, and then `flushing` stays set. The
 * next process cannot know whether pages were dropped. It verifies the records in the page
 * cache, writes them again in place, and flushes them: a "rescue". That also works if the
 * flusher is stopped, because a rescue needs the append lock, not the flush lock.
 */
#include "engine/store/log/log_internal.h"

#include "engine/core/ephemeral.h"

#include <errno.h>
#include <inttypes.h>

enum verdict { VERDICT_WAIT, VERDICT_DURABLE, VERDICT_UNKNOWN };

static enum verdict verdict_of(const struct st_log *log, uint64_t epoch, uint64_t counter)
{
    const struct st_page *page = log->page;
    if (st_writer_is_lane((struct st_writer){log->identity.replica, epoch}))
        return VERDICT_DURABLE; /* the remote had it first */
    if (st_atomic_load(&page->magic) != ST_PAGE_MAGIC)
        return VERDICT_WAIT;
    if (st_atomic_load(&page->epoch) == epoch) {
        uint64_t mark = st_atomic_load(&page->durable);
        if (mark >> 48 != st_mark(epoch, 0) >> 48)
            return VERDICT_WAIT; /* a new epoch is beginning right now */
        if ((mark & ST_MARK_COUNTER) >= counter)
            return VERDICT_DURABLE;
        return (mark & ST_MARK_FROZEN) != 0 ? VERDICT_UNKNOWN : VERDICT_WAIT;
    }
    if (st_atomic_load(&page->previous_epoch) == epoch) {
        uint64_t end = st_atomic_load(&page->previous_durable);
        if (st_atomic_load(&page->previous_epoch) != epoch)
            return VERDICT_WAIT;
        return end >= counter ? VERDICT_DURABLE : VERDICT_UNKNOWN;
    }
    /* Two epochs have begun since, unless st_page_begin() is changing the fields right now. */
    return st_atomic_load(&page->magic) == ST_PAGE_MAGIC ? VERDICT_UNKNOWN : VERDICT_WAIT;
}

/* Raises the watermark, unless it is frozen or belongs to another epoch. */
static void publish(struct st_page *page, uint64_t epoch, uint64_t durable)
{
    uint64_t mark = st_mark(epoch, durable), old = st_atomic_load(&page->durable);
    /* Same epoch, not frozen, lower: all in one comparison of words. */
    while (old >> 47 == mark >> 47 && old < mark && !st_atomic_replace(&page->durable, &old, mark))
        ;
}

void st_page_wake(struct st_log *log)
{
    st_atomic_add(&log->page->wake, 1u);
    log->env->futex_wake_all(log->env->ctx, &log->page->wake);
}

void st_page_freeze(struct st_log *log, uint64_t epoch)
{
    struct st_page *page = log->page;
    uint64_t tag = st_mark(epoch, 0) >> 48, old = st_atomic_load(&page->durable);
    while (old >> 48 == tag && !st_atomic_replace(&page->durable, &old, old | ST_MARK_FROZEN))
        ;
    st_page_wake(log);
}

enum st_code st_flush_unknown(struct st_log *log)
{
    st_fail(&log->fault, ST_OUTCOME_UNKNOWN,
            "the disk failed to flush the log in %s: whether this write is kept is unknown",
            log->dir);
    return st_hint(&log->fault, "before you write it again, look for it in `strata log`; "
                                "check the disk");
}

/* Flushes log->fd, which holds this epoch's records from the watermark up to `target`. If a new
 * epoch begins meanwhile, the result has no effect. */
static enum st_code flush_to(struct st_log *log, uint64_t target)
{
    const struct st_env *env = log->env;
    struct st_page *page = log->page;
    uint64_t epoch = log->fd_writer.epoch, mark = st_mark(epoch, target);
    st_atomic_store(&page->flushing, mark);
    st_point(log, "flush.marked");
    int r = env->fdatasync(env->ctx, log->fd);
    st_point(log, "flush.done");
    if (r < 0) {
        st_page_freeze(log, epoch);
    } else {
        st_witness_advance(log, mark);
        publish(page, epoch, target);
    }
    st_point(log, "flush.published");
    st_atomic_replace(&page->flushing, &mark, (uint64_t)0); /* unless another flush has set it */
    return r < 0 ? st_flush_unknown(log) : ST_OK;
}

enum st_code st_write_again(struct st_log *log, const struct st_tail *tail, uint64_t durable)
{
    struct st_walk walk;
    enum st_code code = ST_OK;
    st_walk_segment(&walk, log, log->fd_writer, st_tail_before(tail->segment));
    while (code == ST_OK && st_walk_next(&walk, tail->counter, ST_DECODE_HEAD))
        if (walk.tail.counter > durable)
            code = st_segment_write(log, walk.line, walk.reader.line_offset);
    if (st_walk_close(&walk, code) == ST_OK)
        return ST_OK;
    st_fail(&log->fault, code == ST_NO_SPACE ? code : ST_IO,
            "cannot write the end of the log in %s again", log->dir);
    return st_hint(&log->fault, "check the disk and its free space");
}

/* Writes the records above the watermark again, in place, and flushes them. The caller holds the
 * append lock. It also holds the flush lock, unless the holder of that has stalled. */
static enum st_code rescue(struct st_log *log)
{
    ST_ASSERT(log->locked[ST_LOCK_APPEND]);
    struct st_tail tail = st_page_tail(log->page);
    uint64_t durable = st_page_durable(log->page);
    if (tail.segment == 0 || durable >= tail.counter || st_page_frozen(log->page)) {
        st_atomic_store(&log->page->flushing, (uint64_t)0);
        return ST_OK;
    }
    enum st_code code = st_segment_open(log, st_log_writer(log), tail.segment, 0);
    if (code != ST_OK)
        return code;
    if (st_write_again(log, &tail, durable) == ST_OK)
        return flush_to(log, tail.counter);
    /* The page cache has lost the records, so their outcome is unknown. */
    st_page_freeze(log, log->identity.epoch);
    return st_flush_unknown(log);
}

/* The flush lock is held. Sets *lost if a process died during its flush: a rescue is needed. */
static enum st_code flush_once(struct st_log *log, bool *lost)
{
    struct st_tail tail = st_page_tail(log->page);
    /* If the page still has our epoch, so has the tail: st_page_begin() sets the epoch first. */
    bool ours = st_page_valid(log);
    *lost = ours && st_atomic_load(&log->page->flushing) != 0;
    if (!ours || *lost || st_page_durable(log->page) >= tail.counter || st_page_frozen(log->page))
        return ST_OK;
    enum st_code code = st_segment_open(log, st_log_writer(log), tail.segment, 0);
    return code == ST_OK ? flush_to(log, tail.counter) : code;
}

static int flush_lock_try(struct st_log *log)
{
    return log->env->lock_try(log->env->ctx, log->lock_fds[ST_LOCK_FLUSH]);
}

static void flush_unlock(struct st_log *log)
{
    log->env->unlock(log->env->ctx, log->lock_fds[ST_LOCK_FLUSH]);
}

enum st_code st_flush_all(struct st_log *log)
{
    ST_ASSERT(log->locked[ST_LOCK_APPEND]);
    int r = st_lock_await(log->env, log->lock_fds[ST_LOCK_FLUSH], ST_FLUSH_STALL_NS / ST_NS_PER_MS);
    if (r < 0 && r != -EWOULDBLOCK)
        return st_fail_system(&log->fault, r, "cannot lock %s", log->dir);
    bool lost = true;
    enum st_code code = r >= 0 ? flush_once(log, &lost) : ST_OK;
    if (code == ST_OK && lost)
        code = rescue(log);
    if (r >= 0)
        flush_unlock(log);
    st_page_wake(log);
    if (code == ST_OK && st_page_durable(log->page) < st_page_tail(log->page).counter)
        code = st_flush_unknown(log);
    return code;
}

/* For a waiting process that sees no progress. Takes the append lock, then flushes, or finishes
 * a change of epoch that another process began. */
static enum st_code help(struct st_log *log)
{
    enum st_code code = st_log_take(log, ST_LOCK_APPEND, log->wait_ms);
    if (code != ST_OK)
        return code;
    if (st_page_valid(log) && !st_page_frozen(log->page))
        code = st_flush_all(log);
    else
        code = st_epoch_check(log);
    st_log_drop(log, ST_LOCK_APPEND);
    return code;
}

static enum st_code not_in_time(struct st_log *log)
{
    st_fail(&log->fault, ST_OUTCOME_UNKNOWN,
            "the write is in the log, but it was not flushed within %" PRIu64 " ms", log->wait_ms);
    return st_hint(&log->fault,
                   "do not write it again: `strata log` shows it; check whether the disk or the "
                   "process that flushes hangs");
}

/* An error here does not say whether the record is on disk. The verdict or the timeout answers
 * that. */
static bool flush_try(struct st_log *log, bool stalled)
{
    bool lost = stalled || !st_page_valid(log);
    if (!lost && flush_lock_try(log) >= 0) {
        enum st_code code = flush_once(log, &lost);
        flush_unlock(log);
        if (code == ST_OK && !lost) {
            st_page_wake(log);
            return true;
        }
    }
    return lost && help(log) == ST_OK;
}

bool st_log_durable(const struct st_log *log, uint64_t epoch, uint64_t counter)
{
    return log->page != NULL && verdict_of(log, epoch, counter) == VERDICT_DURABLE;
}

/* A read-only handle cannot flush, so it waits for another process. Without a page of this boot,
 * all readable records came from the disk. */
static enum st_code wait_reading(struct st_log *log, uint64_t epoch, uint64_t counter)
{
    const struct st_env *env = log->env;
    uint64_t start = env->boot_ns(env->ctx);
    while (st_page_valid(log) && log->identity.epoch == epoch &&
           st_page_durable(log->page) < counter) {
        if (env->boot_ns(env->ctx) - start >= log->wait_ms * ST_NS_PER_MS) {
            st_fail(&log->fault, ST_TIMEOUT, "the log in %s was not flushed within %llu ms",
                    log->dir, (unsigned long long)log->wait_ms);
            return st_hint(&log->fault,
                           "check whether the disk hangs, or allow more time with --wait");
        }
        env->sleep_ns(env->ctx, ST_NS_PER_MS);
    }
    return ST_OK;
}

enum st_code st_log_wait_durable(struct st_log *log, uint64_t epoch, uint64_t counter)
{
    if (log->read_only)
        return wait_reading(log, epoch, counter);
    ST_ASSERT(!log->locked[ST_LOCK_APPEND] && log->page != NULL);
    const struct st_env *env = log->env;
    uint64_t start = env->boot_ns(env->ctx), moved = start, watermark = 0;
    for (;;) {
        uint32_t wake = st_atomic_load(&log->page->wake);
        enum verdict verdict = verdict_of(log, epoch, counter);
        if (verdict != VERDICT_WAIT)
            return verdict == VERDICT_DURABLE ? ST_OK : st_flush_unknown(log);
        uint64_t now = env->boot_ns(env->ctx), durable = st_page_durable(log->page);
        if (now - start >= log->wait_ms * ST_NS_PER_MS)
            return not_in_time(log);
        bool stalled = durable == watermark && now - moved >= ST_FLUSH_STALL_NS;
        if (stalled || durable != watermark)
            moved = now;
        watermark = durable;
        if (flush_try(log, stalled))
            continue;
        /* A flush may have woken this process without covering its record. Usually the same flusher
         * soon covers it, but that process may have ended. So sleep only briefly if no flush is
         * under way. */
        bool flushing = st_atomic_load(&log->page->flushing) != 0;
        env->futex_wait(env->ctx, &log->page->wake, wake,
                        flushing ? ST_SLEEP_NS_MAX : ST_SLEEP_NS_MAX / 20);
    }
}
