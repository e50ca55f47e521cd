/*
 * log_restored.c - recognises a state that was restored over itself.
 *
 * `cp` and `rsync --inplace` put old bytes into the files that are there, so the fingerprint stays the
 * same. But they cannot undo a rename. The witness is an empty file that each flush renames:
 *
 *   witness/<mark>-<page>-<self>
 *
 * `mark` says how far the log is on disk. `page` and `self` are hashes of the inode and birth time of
 * the page and of the witness. After a restore, either the witness is ahead of the log, or an older
 * name is back as another file. A witness of another page came with a copy, and says nothing.
 */
#include "store/log/log_internal.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>

#define NAME_LENGTH (3 * 16 + 2)

struct witness {
    uint64_t mark, page, self;
};

struct witness_search {
    struct st_log *log;
    bool tidy;             /* remove the witnesses of other pages */
    bool replaced;         /* a witness is not the file that got its name */
    struct witness latest; /* page 0: there is none */
};

static uint64_t file_hash(uint64_t inode, uint64_t birth_ns)
{
    const uint64_t both[] = {inode, birth_ns};
    return st_checksum(both, sizeof both) | 1;
}

static uint64_t page_hash(const struct st_log *log)
{
    return file_hash(log->identity.page_inode, log->identity.page_birth_ns);
}

/* If w is NULL, gives the path of the directory. */
static bool path_of(const struct st_log *log, const struct witness *w, char out[ST_PATH_SIZE])
{
    struct st_fault ignored;
    char name[NAME_LENGTH + 1];
    if (w != NULL)
        snprintf(name, sizeof name, "%016" PRIx64 "-%016" PRIx64 "-%016" PRIx64, w->mark, w->page,
                 w->self);
    return st_path(&ignored, out, log->dir, "witness", w != NULL ? name : NULL) == ST_OK;
}

static int visit(void *arg, const char *name)
{
    struct witness_search *s = arg;
    const struct st_env *env = s->log->env;
    struct st_file_info info;
    struct witness w;
    char path[ST_PATH_SIZE];
    if (strlen(name) != NAME_LENGTH || !st_parse_hex64(name, &w.mark) ||
        !st_parse_hex64(name + 17, &w.page) || !st_parse_hex64(name + 34, &w.self) ||
        !path_of(s->log, &w, path))
        return 0;
    if (w.page != page_hash(s->log)) {
        if (s->tidy)
            env->unlink(env->ctx, path);
        return 0;
    }
    if (w.mark >= s->latest.mark)
        s->latest = w;
    if (!s->tidy && env->look(env->ctx, path, &info) >= 0 &&
        file_hash(info.inode, info.birth_ns) != w.self)
        s->replaced = true;
    return 0;
}

/* 0, or a negative errno value. */
static int search(struct witness_search *s)
{
    const struct st_env *env = s->log->env;
    char dir[ST_PATH_SIZE];
    if (!path_of(s->log, NULL, dir))
        return -ENAMETOOLONG;
    int r = env->list(env->ctx, dir, visit, s);
    return r == -ENOENT && s->tidy ? env->mkdir(env->ctx, dir) : r;
}

static bool create(const struct st_env *env, const char *path, uint64_t *self)
{
    struct st_file_info info;
    int fd = env->open(env->ctx, path, ST_OPEN_WRITE | ST_OPEN_CREATE);
    if (fd < 0)
        return false;
    env->close(env->ctx, fd);
    if (env->look(env->ctx, path, &info) < 0)
        return false;
    *self = file_hash(info.inode, info.birth_ns);
    return true;
}

void st_witness_advance(struct st_log *log, uint64_t mark)
{
    struct witness_search s = {.log = log, .tidy = true};
    char from[ST_PATH_SIZE], to[ST_PATH_SIZE];
    if (search(&s) < 0 || s.latest.mark >= mark)
        return;
    struct witness next = {mark, page_hash(log), s.latest.self};
    bool is_new = s.latest.page == 0;
    if (is_new) /* a name of its own, and of no page, until its inode is known */
        s.latest = (struct witness){.mark = mark, .self = log->process_id};
    if (path_of(log, &s.latest, from) && (!is_new || create(log->env, from, &next.self)) &&
        path_of(log, &next, to))
        log->env->rename(log->env->ctx, from, to);
}

enum st_code st_witness_check(struct st_log *log, bool *restored)
{
    struct witness_search s = {.log = log};
    struct st_tail tail = {0};
    *restored = false;
#ifdef ST_DEFECT_RESTORE_UNSEEN
    return ST_OK;
#endif
    int r = search(&s);
    if (r < 0 && r != -ENOENT)
        return st_fail_system(&log->fault, r, "cannot list %s/witness", log->dir);
    *restored = s.replaced;
    if (st_page_of_epoch(log))
        st_page_tail(log->page, &tail);
    if (*restored || s.latest.mark <= st_mark(log->identity.epoch, tail.counter))
        return ST_OK;
    /* After a power failure the page may be behind the files. */
    enum st_code code = st_tail_from_files(log, &tail);
    *restored = code == ST_OK && s.latest.mark > st_mark(log->identity.epoch, tail.counter);
    return code;
}
