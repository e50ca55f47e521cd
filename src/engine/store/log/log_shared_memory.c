/* log_shared_memory.c - the page that all processes of this copy share: tail, watermark, holders of locks. */
#include "engine/store/log/log_internal.h"

#include <errno.h>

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

struct st_tail st_page_tail(const struct st_page *page)
{
    /* The slot of an even count is not written before the count is odd, and the other way
     * round: an unchanged count means an unchanged slot. */
    for (;;) {
        uint32_t before = st_atomic_load(&page->tail_changes);
        struct st_tail tail = page->tail[before % 2];
        __atomic_thread_fence(__ATOMIC_SEQ_CST);
        if (st_atomic_load(&page->tail_changes) == before)
            return tail;
    }
}

void st_page_set_tail(struct st_page *page, const struct st_tail *tail)
{
    uint32_t changes = st_atomic_load(&page->tail_changes);
    memcpy(&page->tail[(changes + 1) % 2], tail, sizeof *tail);
    st_atomic_store(&page->tail_changes, changes + 1);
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

/* Returns the result of map(), or a negative errno value. */
static int map_file(struct st_log *log, int fd)
{
    static const struct st_page empty;
    const struct st_env *env = log->env;
    struct st_file_info info = {0};
    void *p = NULL;
    int r = env->fstat(env->ctx, fd, &info);
    /* Touching a mapping behind the end of the file would kill the process. Write the bytes: on a
     * full disk, a store into a hole also kills it. */
    if (r >= 0 && info.size < sizeof empty) {
        const char *rest = (const char *)&empty + info.size;
        r = log->read_only ? -EROFS
                           : st_write_all(env, fd, rest, sizeof empty - info.size, info.size);
    }
    if (r >= 0)
        r = env->map(env->ctx, fd, sizeof empty, !log->read_only, &p);
    log->page = p;
    log->copies_on_write = r == ST_MAP_COPIES;
    log->page_inode = info.inode;
    log->looked_ns = env->boot_ns(env->ctx);
    return r;
}

enum st_code st_page_map(struct st_log *log)
{
    const struct st_env *env = log->env;
    if (log->page != NULL)
        env->unmap(env->ctx, log->page, sizeof *log->page);
    log->page = NULL;
    struct st_pathname path = st_path_in(log->dir, "page");
    int flags = log->read_only ? ST_OPEN_READ : ST_OPEN_WRITE | ST_OPEN_CREATE;
    int fd = env->open(env->ctx, path.text, flags);
    if (fd < 0)
        return log->read_only ? ST_OK : st_io(log, fd, "open", path.text);
    int r = map_file(log, fd);
    env->close(env->ctx, fd);
    return log->read_only ? ST_OK : st_io(log, r, "map", path.text);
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
    page->closing = 0;
    page->previous_epoch = previous;
    page->previous_durable = end;
    memcpy(page->boot_id, log->boot_id, 16);
    st_atomic_store(&page->boot_time, st_boot_time(log));
    st_atomic_store(&page->epoch, log->identity.epoch);
    st_page_set_tail(page, tail);
    st_atomic_store(&page->durable, st_mark(log->identity.epoch, tail->counter));
    st_atomic_store(&page->magic, ST_PAGE_MAGIC);
    st_page_wake(log);
}

uint64_t st_log_moves(const struct st_env *env, const char *dir)
{
    struct st_page page;
    if (st_read_start(env, st_path_in(dir, "page").text, &page, sizeof page) != (int)sizeof page)
        return 0;
    const uint64_t moves[] = {page.epoch, page.tail_changes};
    return st_checksum(moves, sizeof moves) | 1;
}
