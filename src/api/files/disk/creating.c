/* creating.c - see creating.h. */
#include "api/files/disk/creating.h"

#include "api/files/disk/replacing.h"

static struct st_pathname journal_of(const strata *s)
{
    return st_path_in(s->files->home, "creating");
}

static void remove_beside(strata *s, const char *path)
{
    char beside[ST_PATH_SIZE];
    if (st_replace_beside(path, beside))
        s->log.env->unlink(s->log.env->ctx, beside);
}

bool st_creating_begin(strata *s, struct st_str paths)
{
    const struct st_env *env = s->log.env;
    struct st_fault ignored;
    return st_file_put(env, journal_of(s).text, paths, true, &ignored) == ST_OK &&
           env->sync_directory(env->ctx, s->files->home) == 0;
}

void st_creating_end(strata *s)
{
    s->log.env->unlink(s->log.env->ctx, journal_of(s).text);
}

void st_creating_recover(strata *s)
{
    ST_AUTO(st_buf_release) struct st_buf paths = st_buf_new();
    struct st_fault ignored;
    if (st_file_get(journal_of(s).text, ST_FILE_SIZE_MAX, &paths, NULL, &ignored) != ST_OK)
        return;

    for (struct st_str rest = st_buf_str(&paths); rest.n > 0;) {
        char path[ST_PATH_SIZE];
        if (st_files_path(s, st_take_until(&rest, '\0').p, path) == STRATA_OK)
            remove_beside(s, path);
    }
    st_creating_end(s);
}

bool st_creating_prepare(struct st_tracked *t, struct st_str text, struct st_buf *unflushed)
{
    char beside[ST_PATH_SIZE];
    struct st_file_stamp stamp;
    struct st_fault ignored;
    if (!st_replace_beside(t->path, beside) ||
        st_replace_write(t->s->log.env, t->path, text, t->is_owner_only, &stamp, &ignored) != ST_OK)
        return false;

    t->prepared = stamp;
    st_buf_add_item(unflushed, st_str_of(beside));
    return true;
}

void st_creating_discard(struct st_tracked *t)
{
    if (t->prepared.inode != 0)
        remove_beside(t->s, t->path);
    t->prepared = (struct st_file_stamp){0};
}

bool st_creating_finish(struct st_tracked *t, struct st_str text)
{
    struct st_file_stamp prepared = t->prepared;
    char beside[ST_PATH_SIZE];
    bool is_ready = st_replace_beside(t->path, beside) && st_files_flush(t->s) == STRATA_OK;
    bool is_old = prepared.mtime_ns + ST_STAMP_GRAIN_NS < st_clock_ns(ST_CLOCK_WALL);
    if (!is_ready || st_replace_create(t->s->log.env, beside, t->path) < 0) {
        st_creating_discard(t);
        return false;
    }

    t->prepared = (struct st_file_stamp){0};
    st_files_note_replaced(t->s, t->e, t->path, prepared.inode, text);

    /* Any write since the file has its name gives it a later time. So the next update need not read it. */
    struct st_file_entry *e = t->e;
    if (is_old && e->looked_ns != 0 && e->stamp.mtime_ns == prepared.mtime_ns)
        e->looked_ns = e->stamp.ctime_ns + ST_STAMP_GRAIN_NS + 1;
    return true;
}
