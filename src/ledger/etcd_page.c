/* etcd_page.c - the file strong/queue, which the processes of a machine share. See etcd_engine.h. */
#include "ledger/etcd_engine.h"

#include <errno.h>

static const struct st_etcd_page empty_page;

/* The file is never flushed. After a boot, or in a copy, its parts may be of different times. */
static uint64_t owner_of(const struct st_etcd *e)
{
    const struct st_identity *id = &e->file->log.identity;
    const uint64_t parts[] = {sizeof empty_page, e->settings.cluster, id->page_inode,
                              id->page_birth_ns, st_checksum(id->boot_id, sizeof id->boot_id)};
    return st_checksum(parts, sizeof parts) | 1;
}

/* To `create` needs the lock. Returns 0 or a negative errno value. */
static int page_map(struct st_etcd *e, bool create)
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
    if (r >= 0 && info.size < sizeof empty_page)
        r = create ? st_write_all(env, fd, &empty_page, sizeof empty_page, 0) : -ENOENT;
    if (r >= 0)
        r = env->map(env->ctx, fd, sizeof empty_page, !log->read_only, &p);
    if (r < 0) {
        env->close(env->ctx, fd);
        return r;
    }
    e->page = p;
    e->page_fd = fd;
    e->page_copies = r == ST_MAP_COPIES;
    return 0;
}

void st_etcd_page_map(struct st_etcd *e)
{
    if (e->page == NULL)
        (void)page_map(e, false);
}

void st_etcd_page_unmap(struct st_etcd *e)
{
    const struct st_env *env = e->file->log.env;
    if (e->page == NULL)
        return;
    env->unmap(env->ctx, e->page, sizeof *e->page);
    env->close(env->ctx, e->page_fd);
    e->page = NULL;
}

enum st_code st_etcd_page_purge(struct st_file *f)
{
    const struct st_env *env = f->log.env;
    struct st_pathname path = st_path_in(f->log.dir, "queue");
    struct st_file_info info;
    if (env->look(env->ctx, path.text, &info) < 0 || info.size <= sizeof empty_page)
        return ST_OK;
    int fd = env->open(env->ctx, path.text, ST_OPEN_WRITE);
    int r = fd < 0 ? fd : env->ftruncate(env->ctx, fd, sizeof empty_page);
    if (fd >= 0)
        env->close(env->ctx, fd);
    return r < 0 ? st_fail_system(&f->order.fault, r, "cannot write %s", path.text) : ST_OK;
}

const struct st_etcd_page *st_etcd_page(const struct st_etcd *e)
{
    bool valid = e->page != NULL && st_shared_load(&e->page->owner) == owner_of(e);
    return valid ? e->page : &empty_page;
}

bool st_etcd_page_writable(const struct st_etcd *e)
{
    const struct st_log *log = &e->file->log;
    return e->page != NULL && !log->read_only &&
           (!e->page_copies || log->env->map_prepare(log->env->ctx, e->page, sizeof *e->page) == 0);
}

/* Each move begins an epoch of the log. */
static bool has_moved(struct st_etcd *e)
{
    struct st_file *f = e->file;
    struct st_etcd_settings now;
    return f->log.identity.epoch != f->chosen_epoch &&
           (st_etcd_settings_read(f->log.env, f->state_dir, &now, e->fault) != ST_OK ||
            now.cluster != e->settings.cluster || now.phase == ST_PHASE_MOVING);
}

static enum st_code page_prepare(struct st_etcd *e)
{
    const struct st_log *log = &e->file->log;
    int r = e->page == NULL ? page_map(e, true) : 0;
    if (r < 0 || !st_etcd_page_writable(e))
        return st_fail_system(e->fault, r < 0 ? r : -ENOSPC, "cannot write %s/queue", log->dir);
    if (e->page->retired || has_moved(e))
        return st_file_moved(e->file);
    if (e->page->owner != owner_of(e)) {
        memset(e->page, 0, sizeof *e->page);
        log->env->ftruncate(log->env->ctx, e->page_fd, sizeof *e->page);
        st_shared_store(&e->page->owner, owner_of(e));
    }
    return ST_OK;
}

enum st_code st_etcd_lock(struct st_etcd *e)
{
    if (st_log_lock(&e->file->log) != ST_OK)
        return st_file_log_fault(e->file);
    enum st_code code = page_prepare(e);
    if (code != ST_OK)
        st_etcd_unlock(e);
    return code;
}

enum st_code st_etcd_lock_slots(struct st_etcd *e)
{
    struct st_log *log = &e->file->log;
    if (st_log_take(log, ST_LOCK_APPEND, log->wait_ms) != ST_OK)
        return st_file_log_fault(e->file);
    if (log->page->epoch == e->file->chosen_epoch && st_etcd_page(e) == e->page &&
        !e->page->retired && st_etcd_page_writable(e))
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
    if (!st_etcd_page_writable(e))
        return;
    __atomic_add_fetch(&e->page->wake, 1u, __ATOMIC_SEQ_CST);
    env->futex_wake_all(env->ctx, &e->page->wake);
}

struct st_etcd_cursor st_etcd_cursor(const struct st_etcd *e)
{
    const struct st_etcd_page *page = st_etcd_page(e);
    for (;;) {
        uint32_t before = st_shared_load(&page->changes);
        struct st_etcd_cursor c = page->cursors[before % 2];
        __atomic_thread_fence(__ATOMIC_SEQ_CST);
        if (st_shared_load(&page->changes) == before)
            return c;
    }
}

void st_etcd_cursor_store(struct st_etcd *e, const struct st_etcd_cursor *c)
{
    uint32_t next = e->page->changes + 1;
    e->page->cursors[next % 2] = *c;
    st_shared_store(&e->page->changes, next);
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
    struct st_etcd_slot *slot = &e->page->slots[ticket % ST_ETCD_SLOTS];
    return ticket != 0 && st_shared_load(&slot->ticket) == ticket ? slot : NULL;
}

uint64_t st_etcd_random(const struct st_etcd *e)
{
    const struct st_env *env = e->file->log.env;
    uint64_t number = (uint64_t)st_clock_ns(ST_CLOCK_WALL) << 8; /* if the call fails */
    env->random(env->ctx, &number, sizeof number);
    return number | UINT64_C(1) << 63;
}
