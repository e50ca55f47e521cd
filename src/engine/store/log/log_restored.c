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
#include "engine/store/log/log_internal.h"

#include <errno.h>
#include <inttypes.h>

#define NAME_LENGTH (3 * 16 + 2)

struct witness_search {
    struct st_log *log;
    bool tidy;     /* remove the witnesses of other pages */
    bool replaced; /* a witness is not the file that got its name */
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

static struct st_pathname path_of(const struct st_log *log, struct st_witness w)
{
    return st_path_in(log->dir, "witness/%016" PRIx64 "-%016" PRIx64 "-%016" PRIx64, w.mark, w.page,
                      w.self);
}

static bool name_parse(const char *name, struct st_witness *w)
{
    return strlen(name) == NAME_LENGTH && st_parse_hex64(name, &w->mark) &&
           st_parse_hex64(name + 17, &w->page) && st_parse_hex64(name + 34, &w->self);
}

static int visit(void *arg, const char *name)
{
    struct witness_search *s = arg;
    const struct st_env *env = s->log->env;
    struct st_file_info info;
    struct st_witness w;
    if (!name_parse(name, &w))
        return 0;
    if (w.page != page_hash(s->log)) {
        if (s->tidy)
            env->unlink(env->ctx, path_of(s->log, w).text);
        return 0;
    }
    if (w.mark >= s->log->witness.mark)
        s->log->witness = w;
    if (!s->tidy && env->look(env->ctx, path_of(s->log, w).text, &info) >= 0 &&
        file_hash(info.inode, info.birth_ns) != w.self)
        s->replaced = true;
    return 0;
}

/* Sets log->witness to the latest one. Returns 0, or a negative errno value. */
static int search(struct witness_search *s)
{
    const struct st_env *env = s->log->env;
    struct st_pathname dir = st_path_in(s->log->dir, "witness");
    s->log->witness = (struct st_witness){0};
    int r = env->list(env->ctx, dir.text, visit, s);
    return r == -ENOENT && s->tidy ? env->mkdir(env->ctx, dir.text) : r;
}

static bool move(struct st_log *log, struct st_witness from, uint64_t mark, uint64_t self)
{
    struct st_witness to = {mark, page_hash(log), self};
    return log->env->rename(log->env->ctx, path_of(log, from).text, path_of(log, to).text) >= 0;
}

static void create(struct st_log *log, uint64_t mark)
{
    const struct st_env *env = log->env;
    struct st_file_info info;
    /* It has a name of its own, and of no page, until its inode is known. */
    struct st_witness w = {.mark = mark, .self = log->process_id};
    int fd = env->open(env->ctx, path_of(log, w).text, ST_OPEN_WRITE | ST_OPEN_CREATE);
    if (fd < 0)
        return;
    env->close(env->ctx, fd);
    if (env->look(env->ctx, path_of(log, w).text, &info) >= 0)
        move(log, w, mark, file_hash(info.inode, info.birth_ns));
}

void st_witness_advance(struct st_log *log, uint64_t mark)
{
    const struct st_witness *w = &log->witness;
    /* Usually it still has the name that it had at the append. */
    if (w->page == page_hash(log) && w->mark < mark && move(log, *w, mark, w->self))
        return;
    if (search(&(struct witness_search){.log = log, .tidy = true}) < 0 || w->mark >= mark)
        return;
    if (w->page == 0)
        create(log, mark);
    else
        move(log, *w, mark, w->self);
}

enum st_code st_witness_check(struct st_log *log, bool *restored)
{
    struct witness_search s = {.log = log};
    struct st_tail tail = {0};
    *restored = false;
    int r = search(&s);
    if (r < 0 && r != -ENOENT)
        return st_fail_system(&log->fault, r, "cannot list %s/witness", log->dir);
    *restored = s.replaced;
    if (st_page_of_epoch(log))
        tail = st_page_tail(log->page);
    if (*restored || log->witness.mark <= st_mark(log->identity.epoch, tail.counter))
        return ST_OK;
    /* After a power failure the page may be behind the files. */
    enum st_code code = st_tail_from_files(log, &tail);
    *restored = code == ST_OK && log->witness.mark > st_mark(log->identity.epoch, tail.counter);
    return code;
}

struct highest_marks {
    uint64_t first, second;
};

static int note_mark(void *arg, const char *name)
{
    struct highest_marks *m = arg;
    struct st_witness w;
    if (!name_parse(name, &w))
        return 0;
    if (w.mark > m->first)
        *m = (struct highest_marks){w.mark, m->first};
    else if (w.mark > m->second)
        m->second = w.mark;
    return 0;
}

enum st_code st_witness_of_backup(struct st_log *log, uint64_t *counter)
{
    struct highest_marks m = {0};
    struct st_pathname dir = st_path_in(log->dir, "witness");
    int r = log->env->list(log->env->ctx, dir.text, note_mark, &m);
    *counter = m.second & ST_MARK_COUNTER;
    if (m.second != st_mark(log->identity.epoch, *counter))
        *counter = UINT64_MAX;
    return r == -ENOENT ? ST_OK : st_io(log, r, "list", dir.text);
}
