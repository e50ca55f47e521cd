/*
 * log_boot.c - whether the machine was restarted, and whether that needs a new epoch.
 *
 * A restart loses the records that were not flushed, and their counters must not be given out again.
 * Two cases lose nothing, and need no new epoch:
 *   - A container has a boot id of its own, and a sandbox may have none, but both share the kernel and
 *     its cache with the host. The time at which the kernel started shows that.
 *   - No process has appended to the epoch. The file `unused` shows that: it is removed, durably,
 *     before the first append.
 */
#include "engine/store/log/log_internal.h"

#include "base/os/hidden_boot.h"

#include <errno.h>

/* Two readings of one boot time differ by far less; two boots differ by far more. */
#define TICK_US 64

uint32_t st_boot_time(const struct st_log *log)
{
    return (uint32_t)(log->env->boot_time_us(log->env->ctx) / TICK_US);
}

void st_boot_recognize(struct st_log *log)
{
    struct st_page *page = log->page;
    if (page == NULL || st_atomic_load(&page->magic) != ST_PAGE_MAGIC)
        return;
    uint32_t ours = st_boot_time(log), distance = ours - st_atomic_load(&page->boot_time);
    if (ours != 0 && (distance <= 1 || distance == UINT32_MAX)) {
        memcpy(log->boot_id, page->boot_id, sizeof log->boot_id);
        st_hidden_boot_learn(log->boot_id);
    } else if (!log->read_only && st_page_valid(log) && st_page_can_store(log)) {
        st_atomic_store(&page->boot_time, ours); /* the clock was set */
    }
}

/* Whether a restart began the epoch, and it has at most the record with its context. */
static bool is_fresh(const struct st_log *log, const struct st_tail *tail)
{
    return tail->counter <= 1 && strcmp(log->identity.reason, "boot") == 0;
}

void st_unused_mark(struct st_log *log)
{
    const struct st_env *env = log->env;
    int fd =
        env->open(env->ctx, st_path_in(log->dir, "unused").text, ST_OPEN_WRITE | ST_OPEN_CREATE);
    if (fd >= 0)
        env->close(env->ctx, fd);
}

bool st_unused(struct st_log *log, const struct st_tail *tail)
{
    struct st_file_info info;
    return is_fresh(log, tail) &&
           log->env->look(log->env->ctx, st_path_in(log->dir, "unused").text, &info) >= 0;
}

enum st_code st_unused_end(struct st_log *log, const struct st_tail *tail)
{
    const struct st_env *env = log->env;
    if (!is_fresh(log, tail))
        return ST_OK;
    int r = env->unlink(env->ctx, st_path_in(log->dir, "unused").text);
    if (r >= 0 || r == -ENOENT)
        r = env->sync_directory(env->ctx, log->dir);
    return r < 0 ? st_cannot_append(log, r) : ST_OK;
}
