/*
 * log_swapped.c - checks that the state is still the one that was opened.
 *
 * A person may remove the state, or swap it for a copy, while a process runs. The path then no
 * longer leads to the files that this process has open. It would read old data, and acknowledge
 * writes that no other process sees. The page shows this: while it is mapped, no other file can
 * have its inode.
 */
#include "engine/store/log/log_internal.h"

#include <errno.h>

enum st_code st_log_replaced(struct st_log *log)
{
    st_fail(&log->fault, ST_UNAVAILABLE,
            "the state directory %s was removed or replaced; nothing was recorded", log->dir);
    return st_hint(&log->fault, "run the command again to open the current one");
}

enum st_code st_log_present(struct st_log *log, uint64_t after_ns)
{
    const struct st_env *env = log->env;
    struct st_file_info info;
    uint64_t now = env->boot_ns(env->ctx);
    if (log->page == NULL || now - log->looked_ns < after_ns)
        return ST_OK;
    struct st_pathname path = st_path_in(log->dir, "page");
    int r = env->look(env->ctx, path.text, &info);
    if (r < 0 && r != -ENOENT && r != -ENOTDIR)
        return st_fail_system(&log->fault, r, "cannot access %s", path.text);
    if (r < 0 || info.inode != log->page_inode)
        return st_log_replaced(log);
    log->looked_ns = now;
    return ST_OK;
}

/* The new page appears at its full size. If it were shorter, each starting process would fill it with
 * zeros, without a lock, and a slow one would erase a page that is already in use. */
enum st_code st_log_disown(struct st_log *log)
{
    static const struct st_page empty;
    st_atomic_store(&log->page->magic, 0u);
    enum st_code code = st_log_replace(log, "page", (const char *)&empty, sizeof empty);
    st_point(log, "page.replaced");
    return code == ST_OK ? st_log_replaced(log) : code;
}
