/*
 * log_tail.c - the locks, and the tail rule: each process that takes the append lock verifies
 * the tail, and moves everything from the first break to quarantine.
 */
#include "engine/store/log/log_internal.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>

/* --- locks ------------------------------------------------------------------------------------ */

static const char *const lock_names[ST_LOCK_KINDS] = {"append", "flush", "intake", "index"};

enum st_code st_lock_open(struct st_log *log, enum st_lock_kind kind)
{
    if (log->lock_fds[kind] >= 0)
        return ST_OK;
    struct st_pathname path = st_path_in(log->dir, "%s.lock", lock_names[kind]);
    log->lock_fds[kind] = log->env->open(log->env->ctx, path.text, ST_OPEN_WRITE | ST_OPEN_CREATE);
    return st_io(log, log->lock_fds[kind], "open", path.text);
}

static enum st_code lock_timeout(struct st_log *log, enum st_lock_kind kind, uint64_t wait_ms)
{
    const struct st_env *env = log->env;
    if (log->page->holders[kind].process_id == 0) {
        st_fail(&log->fault, ST_UNAVAILABLE,
                "waiting for the %s lock of %s timed out after %" PRIu64 " ms", lock_names[kind],
                log->dir, wait_ms);
        return st_hint(&log->fault,
                       "nothing was recorded; try again; if that fails, find the process that has "
                       "the file open: fuser %s/%s.lock",
                       log->dir, lock_names[kind]);
    }
    struct st_holder h = log->page->holders[kind];
    h.what[sizeof h.what - 1] = '\0';
    uint64_t now = env->wall_ms(env->ctx);
    uint64_t held_ms = now > h.since_ms ? now - h.since_ms : 0;
    st_fail(&log->fault, ST_UNAVAILABLE,
            "the %s lock is held by process %" PRIu32 " (%s) for %" PRIu64 ".%" PRIu64 " s",
            lock_names[kind], h.process_id, h.what, held_ms / 1000, held_ms % 1000 / 100);
    return st_hint(&log->fault, "nothing was recorded; try again; if that fails, check whether "
                                "that process is stopped");
}

enum st_code st_log_refuse(struct st_log *log)
{
    if (log->refusal != NULL) {
        log->fault = *log->refusal;
        return log->fault.code;
    }
    if (log->epochs_used_up)
        return st_epochs_used_up(log);
    if (log->damaged) {
        st_fail(&log->fault, ST_DAMAGED, "the log in %s is damaged; nothing was recorded",
                log->dir);
        return st_hint(&log->fault, ST_HINT_DAMAGE);
    }
    if (log->full)
        return st_log_no_space(log);
    st_fail(&log->fault, ST_READ_ONLY, "the state directory %s is read-only here", log->dir);
    return st_hint(&log->fault,
                   "nothing was recorded; use the MCP tools of this session, or "
                   "ask the operator to open %s for writing",
                   log->dir);
}

enum st_code st_log_take(struct st_log *log, enum st_lock_kind kind, uint64_t wait_ms)
{
    const struct st_env *env = log->env;
    ST_ASSERT(!log->locked[kind]);
    ST_ASSERT(kind != ST_LOCK_RECEIVE || !log->locked[ST_LOCK_APPEND]); /* the order of locks */
    if (log->read_only)
        return st_log_refuse(log);
    if (st_lock_open(log, kind) != ST_OK)
        return log->fault.code;
    int r = st_lock_await(env, log->lock_fds[kind], wait_ms);
    if (r == -EWOULDBLOCK)
        return lock_timeout(log, kind, wait_ms);
    if (r < 0)
        return st_fail_system(&log->fault, r, "cannot lock %s", log->dir);
    if (!st_page_can_store(log)) {
        env->unlock(env->ctx, log->lock_fds[kind]);
        return st_log_no_space(log);
    }
    log->locked[kind] = true;
    struct st_holder *h = &log->page->holders[kind];
    h->process_id = log->process_id;
    memcpy(h->what, log->what, sizeof h->what);
    h->since_ms = env->wall_ms(env->ctx);
    return ST_OK;
}

void st_log_drop(struct st_log *log, enum st_lock_kind kind)
{
    if (!log->locked[kind])
        return;
    if (log->page != NULL && st_page_can_store(log))
        log->page->holders[kind].process_id = 0;
    log->env->unlock(log->env->ctx, log->lock_fds[kind]);
    log->locked[kind] = false;
}

/* --- the tail --------------------------------------------------------------------------------- */

enum st_code st_tail_scan(struct st_log *log, struct st_tail *tail, uint64_t last, bool *broken)
{
    struct st_walk walk;
    st_walk_segment(&walk, log, log->fd_writer, *tail);
    while (st_walk_next(&walk, last, ST_DECODE_WHOLE))
        *tail = walk.tail;
    struct st_room room = st_room_find(log->env, log->fd, tail->offset);
    *broken = room.begin > tail->offset;
    return st_walk_close_at_break(&walk, st_segment_io(log, room.error, "read"));
}

/* Copies the bytes between the tail and `end` to a new file in quarantine, durably. */
static enum st_code quarantine(struct st_log *log, const struct st_tail *tail, uint64_t end)
{
    const struct st_env *env = log->env;
    char name[96], buf[4096];
    uint64_t unique = 0;
    enum st_code code = st_random_id(log, &unique);
    snprintf(name, sizeof name, "%016" PRIu64 "-%" PRIu64 "-%08" PRIx32 ".tail", tail->segment,
             tail->offset, (uint32_t)unique);
    if (code == ST_OK)
        code = st_path(&log->fault, log->quarantine_path, log->dir, "quarantine", name);
    if (code != ST_OK)
        return code;
    int to = env->open(env->ctx, log->quarantine_path, ST_OPEN_WRITE | ST_OPEN_CREATE), r = 0;
    if (to < 0)
        return st_io(log, to, "create", log->quarantine_path);
    ssize_t n = 1;
    for (uint64_t at = tail->offset; at < end && r >= 0 && n > 0; at += (uint64_t)n) {
        n = env->pread(env->ctx, log->fd, buf, end - at < sizeof buf ? end - at : sizeof buf, at);
        r = n > 0 ? st_write_all(env, to, buf, (size_t)n, at - tail->offset) : (int)n;
    }
    if (r >= 0)
        r = env->fdatasync(env->ctx, to);
    env->close(env->ctx, to);
    if (r >= 0)
        r = env->sync_directory(env->ctx, st_path_in(log->dir, "quarantine").text);
    st_point(log, "quarantine.copied");
    return st_io(log, r, "write", log->quarantine_path);
}

enum st_code st_tail_cut(struct st_log *log, const struct st_tail *tail)
{
    struct st_room room = st_room_find(log->env, log->fd, tail->offset);
    enum st_code code = st_segment_io(log, room.error, "read");
    if (code == ST_OK && room.begin > tail->offset)
        code = quarantine(log, tail, room.begin);
    if (code == ST_OK && room.end > tail->offset)
        code = st_segment_io(log, log->env->ftruncate(log->env->ctx, log->fd, tail->offset), "cut");
    if (code == ST_OK)
        log->quarantined_size += room.begin - tail->offset;
    return code;
}

enum st_code st_tail_recover(struct st_log *log, struct st_tail *tail)
{
    bool broken;
    enum st_code code = st_tail_scan(log, tail, UINT64_MAX, &broken);
    return code == ST_OK && broken ? st_tail_cut(log, tail) : code;
}

/*
 * The tail differs from the page. If a flush was under way or failed, the kernel may have
 * dropped pages that it could not write, and the log continues after the durable records.
 * Otherwise another program has changed the file.
 */
static enum st_code tail_lost(struct st_log *log, const struct st_tail *tail, const char *how)
{
    if (st_atomic_load(&log->page->flushing) != 0 && st_page_durable(log->page) < tail->counter) {
        st_page_freeze(log, log->identity.epoch);
        return st_epoch_begin(log, "dead");
    }
    st_fail(&log->fault, ST_DAMAGED, "%s %s at byte %" PRIu64 "; nothing was recorded",
            st_segment_file(log->dir, st_log_writer(log), tail->segment).text, how, tail->offset);
    return st_hint(&log->fault, ST_HINT_DAMAGE);
}

/* The file must end where the page says, with the record that the page says. */
static enum st_code tail_verify(struct st_log *log)
{
    const struct st_env *env = log->env;
    struct st_tail tail = st_page_tail(log->page);
    if (tail.segment == 0)
        return ST_OK;
    enum st_code code = st_segment_open(log, st_log_writer(log), tail.segment, 0);
    if (code != ST_OK)
        return code;
    struct st_file_info info;
    int r = env->fstat(env->ctx, log->fd, &info);
    if (r < 0)
        return st_fail_system(&log->fault, r, "cannot access the log in %s", log->dir);
    if (info.unlinked)
        return st_log_replaced(log);
    if (info.size < tail.offset)
        return tail_lost(log, &tail, "was cut");
    char end[ST_SEAL_SIZE + 1]; /* and the first byte behind it */
    uint64_t checksum;
    ssize_t n = env->pread(env->ctx, log->fd, end, sizeof end, tail.offset - ST_SEAL_SIZE);
    if (n < 0)
        return st_fail_system(&log->fault, (int)n, "cannot read the log in %s", log->dir);
    if (n < (ssize_t)ST_SEAL_SIZE || !st_parse_hex64(end + ST_SEAL_SIZE - 19, &checksum) ||
        checksum != tail.checksum)
        return tail_lost(log, &tail, "was changed");
    if (n > (ssize_t)ST_SEAL_SIZE && end[ST_SEAL_SIZE] != '\n') {
        code = st_tail_recover(log, &tail);
        if (code == ST_OK)
            st_page_set_tail(log->page, &tail);
    }
    return code;
}

enum st_code st_log_lock(struct st_log *log)
{
    enum st_code code = st_log_take(log, ST_LOCK_APPEND, log->wait_ms);
    if (code != ST_OK)
        return code;
    st_point(log, "append.locked");
    bool restored = false;
    if (!st_page_valid(log) || st_page_frozen(log->page) ||
        st_witness_check(log, &restored) != ST_OK || restored)
        code = st_epoch_check(log);
    if (code == ST_OK)
        code = st_log_present(log, ST_LOOK_NS);
    if (code == ST_OK)
        code = tail_verify(log);
    if (code != ST_OK)
        st_log_drop(log, ST_LOCK_APPEND);
    else
        st_point(log, "append.verified");
    return code;
}

void st_log_unlock(struct st_log *log)
{
    st_log_drop(log, ST_LOCK_APPEND);
}

enum st_code st_tail_from_files(struct st_log *log, struct st_tail *out)
{
    struct st_walk walk;
    *out = (struct st_tail){0};
    st_walk_open(&walk, log, log->dir, (struct st_dot){st_log_writer(log), UINT64_MAX});
    uint64_t segment = walk.reader.segment;
    while (st_walk_next(&walk, UINT64_MAX, ST_DECODE_HEAD))
        *out = walk.tail;
    enum st_code code = st_walk_close_at_break(&walk, ST_OK);
    if (code != ST_OK || out->counter > 0 || segment == 1)
        return code;
    /* The process that began the last segment died before its first record was whole. */
    st_walk_open(&walk, log, log->dir, (struct st_dot){st_log_writer(log), segment - 1});
    while (st_walk_next(&walk, UINT64_MAX, ST_DECODE_HEAD))
        *out = walk.tail;
    return st_walk_close_at_break(&walk, ST_OK);
}

enum st_code st_log_tail(struct st_log *log, struct st_tail *out)
{
    enum st_code code = st_log_present(log, ST_LOOK_NS);
    do {
        if (code == ST_OK && !st_page_valid(log) && !log->read_only) {
            /* Another process began a new epoch. */
            code = st_log_lock(log);
            st_log_unlock(log);
        }
        if (code == ST_OK && !st_page_valid(log))
            code = st_identity_load(log);
        if (code != ST_OK)
            return code;
        if (!st_page_valid(log))
            return st_tail_from_files(log, out);
        *out = st_page_tail(log->page);
        /* If an epoch began meanwhile, the tail may belong to that one. */
    } while (!st_page_valid(log));
    return ST_OK;
}
