/* etcd_queue.c - the file strong/queue, which the processes of a machine share. See etcd_engine.h. */
#include "engine/strong/ledger/etcd_engine.h"

#include <errno.h>

/* Never written. As a constant, its zeros would take 60 kB of the program file. */
static struct st_etcd_queue empty_queue;

/* The file is never flushed. After a boot, or in a copy, its parts may be of different times. */
static uint64_t owner_of(const struct st_etcd *e)
{
    const struct st_identity *id = &e->file->log.identity;
    const uint64_t parts[] = {sizeof empty_queue, e->settings.cluster, id->page_inode,
                              id->page_birth_ns, st_checksum(id->boot_id, sizeof id->boot_id)};
    return st_checksum(parts, sizeof parts) | 1;
}

/* To `create` needs the lock. Returns 0 or a negative errno value. */
static int queue_map(struct st_etcd *e, bool create)
{
    const struct st_log *log = &e->file->log;
    const struct st_env *env = log->env;
    struct st_file_info info;
    void *p = NULL;
    int flags = log->read_only ? ST_OPEN_READ : ST_OPEN_WRITE | (create ? ST_OPEN_CREATE : 0);
    int fd = env->open(env->ctx, st_path_in(log->dir, "queue").text, flags);
    if (fd < 0)
        return fd;
    int r = env->fstat(env->ctx, fd, &info);
    if (r >= 0 && info.size < sizeof empty_queue)
        r = create ? st_write_all(env, fd, &empty_queue, sizeof empty_queue, 0) : -ENOENT;
    if (r >= 0)
        r = env->map(env->ctx, fd, sizeof empty_queue, !log->read_only, &p);
    if (r < 0) {
        env->close(env->ctx, fd);
        return r;
    }
    e->queue = p;
    e->queue_fd = fd;
    e->queue_copies = r == ST_MAP_COPIES;
    return 0;
}

void st_etcd_queue_map(struct st_etcd *e)
{
    if (e->queue == NULL)
        (void)queue_map(e, false);
}

void st_etcd_queue_unmap(struct st_etcd *e)
{
    const struct st_env *env = e->file->log.env;
    if (e->queue == NULL)
        return;
    env->unmap(env->ctx, e->queue, sizeof *e->queue);
    env->close(env->ctx, e->queue_fd);
    e->queue = NULL;
}

enum st_code st_etcd_queue_purge(struct st_file *f)
{
    const struct st_env *env = f->log.env;
    struct st_pathname path = st_path_in(f->log.dir, "queue");
    struct st_file_info info;
    if (env->look(env->ctx, path.text, &info) < 0 || info.size <= sizeof empty_queue)
        return ST_OK;
    int fd = env->open(env->ctx, path.text, ST_OPEN_WRITE);
    int r = fd < 0 ? fd : env->ftruncate(env->ctx, fd, sizeof empty_queue);
    if (fd >= 0)
        env->close(env->ctx, fd);
    return r < 0 ? st_fail_system(&f->order.fault, r, "cannot write %s", path.text) : ST_OK;
}

const struct st_etcd_queue *st_etcd_queue(const struct st_etcd *e)
{
    bool valid = e->queue != NULL && st_shared_load(&e->queue->owner) == owner_of(e);
    return valid ? e->queue : &empty_queue;
}

bool st_etcd_queue_writable(const struct st_etcd *e)
{
    const struct st_log *log = &e->file->log;
    return e->queue != NULL && !log->read_only &&
           (!e->queue_copies ||
            log->env->map_prepare(log->env->ctx, e->queue, sizeof *e->queue) == 0);
}

/* Each move begins an epoch of the log. */
static bool has_moved(struct st_etcd *e)
{
    struct st_file *f = e->file;
    struct st_shared_settings now;
    return f->log.identity.epoch != f->chosen_epoch &&
           (st_shared_settings_read(f->log.env, f->state_dir, &now, e->fault) != ST_OK ||
            now.cluster != e->settings.cluster || now.phase == ST_PHASE_MOVING);
}

static enum st_code queue_prepare(struct st_etcd *e)
{
    const struct st_log *log = &e->file->log;
    int r = e->queue == NULL ? queue_map(e, true) : 0;
    if (r < 0 || !st_etcd_queue_writable(e))
        return st_fail_system(e->fault, r < 0 ? r : -ENOSPC, "cannot write %s/queue", log->dir);
    if (e->queue->retired || has_moved(e))
        return st_file_moved(e->file);
    if (e->queue->owner != owner_of(e)) {
        memset(e->queue, 0, sizeof *e->queue);
        log->env->ftruncate(log->env->ctx, e->queue_fd, sizeof *e->queue);
        st_shared_store(&e->queue->owner, owner_of(e));
    }
    return ST_OK;
}

enum st_code st_etcd_lock(struct st_etcd *e)
{
    if (st_log_lock(&e->file->log) != ST_OK)
        return st_file_log_fault(e->file);
    enum st_code code = queue_prepare(e);
    if (code != ST_OK)
        st_etcd_unlock(e);
    return code;
}

enum st_code st_etcd_lock_slots(struct st_etcd *e)
{
    struct st_log *log = &e->file->log;
    if (st_log_take(log, ST_LOCK_APPEND, log->wait_ms) != ST_OK)
        return st_file_log_fault(e->file);
    if (log->page->epoch == e->file->chosen_epoch && st_etcd_queue(e) == e->queue &&
        !e->queue->retired && st_etcd_queue_writable(e))
        return ST_OK;
    st_etcd_unlock(e);
    return st_etcd_lock(e);
}

void st_etcd_unlock(struct st_etcd *e)
{
    st_log_unlock(&e->file->log);
}

void st_etcd_wake(struct st_etcd *e)
{
    const struct st_env *env = e->file->log.env;
    if (!st_etcd_queue_writable(e))
        return;
    __atomic_add_fetch(&e->queue->wake, 1u, __ATOMIC_SEQ_CST);
    env->futex_wake_all(env->ctx, &e->queue->wake);
}

struct st_etcd_cursor st_etcd_cursor(const struct st_etcd *e)
{
    const struct st_etcd_queue *queue = st_etcd_queue(e);
    for (;;) {
        uint32_t before = st_shared_load(&queue->changes);
        struct st_etcd_cursor c = queue->cursors[before % 2];
        __atomic_thread_fence(__ATOMIC_SEQ_CST);
        if (st_shared_load(&queue->changes) == before)
            return c;
    }
}

void st_etcd_cursor_store(struct st_etcd *e, const struct st_etcd_cursor *c)
{
    uint32_t next = e->queue->changes + 1;
    e->queue->cursors[next % 2] = *c;
    st_shared_store(&e->queue->changes, next);
}

void st_etcd_slot_ordered(struct st_etcd *e, uint64_t ticket, struct st_mark mark)
{
    struct st_etcd_slot *slot = st_etcd_slot(e, ticket);
    if (slot != NULL && slot->state != ST_SLOT_ORDERED) {
        slot->mark = mark;
        st_shared_store(&slot->state, ST_SLOT_ORDERED);
    }
}

/* A ticket ends with the number of its slot. */
struct st_etcd_slot *st_etcd_slot(struct st_etcd *e, uint64_t ticket)
{
    struct st_etcd_slot *slot = &e->queue->slots[ticket % ST_ETCD_SLOTS];
    return ticket != 0 && st_shared_load(&slot->ticket) == ticket ? slot : NULL;
}

uint64_t st_etcd_random(const struct st_etcd *e)
{
    const struct st_env *env = e->file->log.env;
    uint64_t number = (uint64_t)st_clock_ns(ST_CLOCK_WALL) << 8; /* if the call fails */
    env->random(env->ctx, &number, sizeof number);
    return number | UINT64_C(1) << 63;
}
