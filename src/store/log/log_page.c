/* log_page.c - the page that all processes of this copy share: tail, watermark, holders of locks. */
#include "store/log/log_internal.h"

#include <stdio.h>

bool st_page_of_epoch(const struct st_log *log)
{
    const struct st_page *page = log->page;
    return page != NULL && st_atomic_load(&page->magic) == ST_PAGE_MAGIC &&
           page->version == ST_PAGE_VERSION && page->epoch == log->identity.epoch;
}

bool st_page_valid(const struct st_log *log)
{
    return st_page_of_epoch(log) && memcmp(log->page->boot_id, log->boot_id, 16) == 0;
}

void st_page_tail(const struct st_page *page, struct st_tail *out)
{
    /* The slot of an even count is not written before the count is odd, and the other way
     * round: an unchanged count means an unchanged slot. */
    uint32_t before;
    do {
        before = st_atomic_load(&page->tail_changes);
        memcpy(out, &page->tail[before % 2], sizeof *out);
        __atomic_thread_fence(__ATOMIC_SEQ_CST);
    } while (st_atomic_load(&page->tail_changes) != before);
}

void st_page_set_tail(struct st_page *page, const struct st_tail *tail)
{
    uint32_t changes = st_atomic_load(&page->tail_changes);
    memcpy(&page->tail[(changes + 1) % 2], tail, sizeof *tail);
    st_atomic_store(&page->tail_changes, changes + 1);
    st_atomic_add(&page->changes, 1u);
}

bool st_page_can_store(const struct st_log *log)
{
    return !log->copies_on_write ||
           log->env->map_prepare(log->env->ctx, log->page, sizeof *log->page) == 0;
}

enum st_code st_log_no_space(struct st_log *log)
{
    st_fail(&log->fault, ST_NO_SPACE, "no space left on the disk of %s", log->dir);
    return st_hint(&log->fault, "free some disk space and %s again", log->full ? "start" : "try");
}

enum st_code st_page_map(struct st_log *log)
{
    const struct st_env *env = log->env;
    char path[ST_PATH_SIZE];
    enum st_code code = st_path(&log->fault, path, log->dir, "page", NULL);
    if (code != ST_OK)
        return code;
    int fd =
        env->open(env->ctx, path, log->read_only ? ST_OPEN_READ : ST_OPEN_WRITE | ST_OPEN_CREATE);
    if (fd < 0)
        return log->read_only ? ST_OK : st_fail_system(&log->fault, fd, "cannot open %s", path);
    struct st_file_info info;
    int r = env->fstat(env->ctx, fd, &info);
    /* Touching a mapping behind the end of the file would kill the process. */
    if (r >= 0 && info.size < sizeof(struct st_page)) {
        if (log->read_only) {
            env->close(env->ctx, fd);
            return ST_OK;
        }
        /* Write the bytes: on a full disk, a store into a hole also kills the process. */
        static const struct st_page empty;
        r = st_write_all(env, fd, (const char *)&empty + info.size, sizeof empty - info.size,
                         info.size);
    }
    void *p = NULL;
    if (r >= 0)
        r = env->map(env->ctx, fd, sizeof(struct st_page), !log->read_only, &p);
    env->close(env->ctx, fd);
    if (r < 0)
        return log->read_only ? ST_OK : st_fail_system(&log->fault, r, "cannot map %s", path);
    log->page = p;
    log->copies_on_write = r == ST_MAP_COPIES;
    log->page_inode = info.inode;
    log->looked_ns = env->boot_ns(env->ctx);
    return ST_OK;
}

/* While magic is 0, no process trusts the page. A process that still waits for a record of the
 * old epoch finds that epoch's end in previous_*. */
void st_page_begin(struct st_log *log, const struct st_tail *tail)
{
    struct st_page *page = log->page;
    bool has_previous = st_atomic_load(&page->magic) == ST_PAGE_MAGIC &&
                        page->version == ST_PAGE_VERSION &&
                        memcmp(page->boot_id, log->boot_id, 16) == 0;
    uint64_t previous = has_previous ? page->epoch : 0,
             end = has_previous ? st_page_durable(page) : 0;
    st_atomic_store(&page->magic, 0u);
    st_point(log, "epoch.page");
    page->version = ST_PAGE_VERSION;
    st_atomic_store(&page->durable, (uint64_t)0);
    st_atomic_store(&page->flushing, (uint64_t)0);
    page->previous_epoch = previous;
    page->previous_durable = end;
    memcpy(page->boot_id, log->boot_id, 16);
    st_atomic_store(&page->boot_time, st_boot_time(log));
    st_atomic_store(&page->epoch, log->identity.epoch);
    st_page_set_tail(page, tail);
    st_atomic_store(&page->durable, st_mark(log->identity.epoch, tail->counter));
    st_atomic_store(&page->magic, ST_PAGE_MAGIC);
    st_atomic_add(&page->wake, 1u);
    log->env->futex_wake_all(log->env->ctx, &page->wake);
}

uint64_t st_log_moves(const struct st_env *env, const char *dir)
{
    char path[ST_PATH_SIZE];
    struct st_page page;
    if (snprintf(path, sizeof path, "%s/page", dir) >= (int)sizeof path)
        return 0;
    int fd = env->open(env->ctx, path, ST_OPEN_READ);
    ssize_t n = fd >= 0 ? env->pread(env->ctx, fd, &page, sizeof page, 0) : -1;
    if (fd >= 0)
        env->close(env->ctx, fd);
    if (n != (ssize_t)sizeof page)
        return 0;
    const uint64_t moves[] = {page.epoch, page.tail_changes};
    return st_checksum(moves, sizeof moves) | 1;
}
