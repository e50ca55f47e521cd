/*
 * open_files.c - finds out whether a program is writing a tracked file, or has locked it.
 *
 * If only the start of a file is saved, the entry has the size and the checksum of that part. Such a file can
 * still be replaced: the rest stays in the displaced file, where its writer finishes it (late_writes.c).
 */
#include "api/files/saves/open_files.h"

#include "api/files/disk/displaced.h"
#include "api/files/list/entry_state.h"

/* --- the lock of a client --------------------------------------------------------------------- */

static struct st_pathname lock_of(const struct st_tracked *t)
{
    return st_path_in(t->s->files->root, "%s.lock", t->e->path);
}

/* These are the locks of Hermes. Any other lock may be that of a script which runs Strata under it. */
bool st_tracked_has_client_lock(const struct st_tracked *t)
{
    struct st_pathname lock = lock_of(t);
    struct st_str name = st_str_of(strrchr(lock.text, '/') + 1);
    return st_name_is_one_of(name, "MEMORY.md.lock USER.md.lock") && st_is_file(lock.text);
}

int st_tracked_lock_for_client(struct st_tracked *t, uint64_t wait_ms, int *fd)
{
    const struct st_env *env = t->s->log.env;
    struct st_pathname lock = lock_of(t);
    int opened = st_tracked_has_client_lock(t) ? env->open(env->ctx, lock.text, ST_OPEN_READ) : -1;
    if (opened < 0)
        return STRATA_OK;
    *fd = opened;
    return st_files_lock(t->s, lock.text, fd, wait_ms);
}

static bool is_locked_by_client(struct st_tracked *t)
{
    ST_AUTO(st_fd_close) int lock = -1;
    uint64_t wait_ms = t->e->file.unfinished_ms == 0 ? ST_WRITER_WAIT_MS : 0;
    return st_tracked_lock_for_client(t, wait_ms, &lock) == STRATA_TIMEOUT;
}

/* --- writers ---------------------------------------------------------------------------------- */

/* A writer may have closed the file just after the read. Then the file has changed since. */
static bool was_open_when_read(const char *path, const struct st_file_stamp *read)
{
    enum st_writers writers = st_file_writers(path);
    if (writers != ST_WRITERS_NONE)
        return writers == ST_WRITERS_SOME;

    struct st_file_stamp now = st_file_stamp_follow(path);
    return now.inode == read->inode && (now.size != read->size || now.mtime_ns != read->mtime_ns);
}

/* A log may be renamed while it is open. Then the entry of its old name knows its last save. */
static const struct st_file_entry *entry_of_last_save(const struct st_tracked *t)
{
    const struct st_file_list *r = &t->s->files->registry;
    for (const struct st_file_entry *e = r->list; e < r->list + r->count; e++)
        if (e->content != 0 && e->stamp.inode == t->stamp.inode)
            return e;
    return t->e;
}

static bool find_saved_part(const struct st_tracked *t, enum st_file_request request,
                            struct st_str *bytes)
{
    struct st_open_file_facts file = {.path = t->e->path, .bytes = *bytes};
    const struct st_file_entry *last = entry_of_last_save(t);
    if (last->stamp.size <= bytes->n && st_checksum(bytes->p, last->stamp.size) == last->content)
        file.kept_size = last->stamp.size;
    file.is_last_chance = t->s->files->is_sync_of_job;
    file.was_empty = t->e->content == 0 || t->e->content == st_checksum("", 0);

    bool is_ordered = request == ST_REQUEST_TAKE || request == ST_REQUEST_ALLOW;
    file.unchanged_ns = is_ordered ? INT64_MAX : st_clock_ns(ST_CLOCK_WALL) - t->stamp.mtime_ns;
    return st_decide_saved_part(&file, bytes);
}

int st_writers_observe(struct st_tracked *t, struct st_observation *seen, struct st_file_facts *f)
{
    struct st_file_entry *e = t->e;
    struct st_str saved = st_buf_str(&seen->file);
    bool is_open = was_open_when_read(t->path, &seen->stamp);
    bool waits = is_open && !find_saved_part(t, f->request, &saved);
    bool has_rest = saved.n < seen->file.n;
    waits = waits || is_locked_by_client(t);
    if (!waits && has_rest) {
        int code = st_tracked_look(t);
        if (code != STRATA_OK)
            return code;

        bool has_news = t->now.edits > 0 && !e->file.held && !st_tracked_is_current(t);
        bool has_save =
            st_checksum(saved.p, saved.n) != e->content || f->request == ST_REQUEST_TAKE;
        waits = !has_news && !has_save;
    }

    int64_t written_ns = is_open ? seen->stamp.mtime_ns : seen->read_ns;
    uint64_t written_ms = (uint64_t)written_ns / ST_NS_PER_MS;
    if (waits) {
        f->disk = ST_DISK_UNFINISHED;
        e->file.awaits_adoption |= st_tracked_is_adopted(t);
        if (e->file.unfinished_ms == 0 || written_ms < e->file.unfinished_ms)
            st_entry_set_unfinished(t->s, e, written_ms);
        return STRATA_OK;
    }

    e->is_new |= e->file.unfinished_ms != 0 && e->content == 0; /* Git does not have it yet */
    st_entry_set_unfinished(t->s, e, has_rest ? written_ms : 0);
    seen->stamp.size = saved.n;
    st_buf_truncate(&seen->file, saved.n);
    return STRATA_OK;
}

/* --- telling ---------------------------------------------------------------------------------- */

void st_unfinished_file_each(strata *s, st_unfinished_visit *visit, void *arg)
{
    if (!st_files_find(s) || st_files_list(s) != STRATA_OK)
        return;

    const struct st_file_list *r = &s->files->registry;
    for (const struct st_file_entry *e = r->list; e < r->list + r->count; e++)
        if (e->file.unfinished_ms != 0)
            visit(arg, e->path, e->file.unfinished_ms);
    st_late_writes_each_unfinished(s, visit, arg);
}

static void tell(void *s, const char *path, uint64_t since_ms)
{
    (void)since_ms;
    st_lib_notice(
        s, "%s is still being written; its latest changes are not sent until the program closes it",
        path);
}

void st_unfinished_files_tell(strata *s)
{
    st_unfinished_file_each(s, tell, s);
}
