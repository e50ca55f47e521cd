/*
 * displaced.c - keeps a replaced file that a program may still write to. late_writes.c records those writes.
 *
 * If a displaced file may still be open for writing, it gets a name in <home>/displaced:
 *   <inode>        the file itself
 *   <inode>.read   a line "<size> <mtime> <in place: 0 or 1>\t<path>", then the text as last recorded.
 *                  The time is 0 if the file had more than that.
 */
#include "api/files/disk/displaced.h"

#include "api/files/disk/replacing.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

/* If the system cannot tell whether a file is open, a writer may pause this long: an hour. */
#define PAUSE_NS_MAX (3600 * INT64_C(1000000000))
/* Each command looks at all displaced files. Those that were written in place count separately, so
 * that a busy view does not push them out. */
#define DISPLACED_MAX 16

struct survey {
    strata *s;
    struct st_buf found; /* of struct st_displaced */
};

struct st_pathname st_displaced_name(const strata *s, uint64_t inode, const char *ending)
{
    return st_path_in(s->files->home, "displaced/%" PRIu64 "%s", inode, ending);
}

bool st_displaced_note(strata *s, const char *path, const struct st_file_stamp *stamp,
                       struct st_str text, bool in_place)
{
    ST_AUTO(st_buf_release) struct st_buf note = st_buf_new();
    struct st_fault fault;
    char line[ST_PATH_SIZE + 64];
    snprintf(line, sizeof line, "%" PRIu64 " %" PRId64 " %d\t%s\n", stamp->size, stamp->mtime_ns,
             in_place, path);
    st_buf_add_str(&note, st_str_of(line));
    st_buf_add_str(&note, text);
    return !note.failed && st_file_put(s->log.env, st_displaced_name(s, stamp->inode, ".read").text,
                                       st_buf_str(&note), false, &fault) == ST_OK;
}

void st_displaced_forget(strata *s, uint64_t inode)
{
    (void)st_file_remove(st_displaced_name(s, inode, ".read").text);
    (void)st_file_remove(st_displaced_name(s, inode, "").text);
}

int st_displaced_read(strata *s, const char *path, const char *name, bool in_place,
                      const struct st_str *recorded, struct st_buf *text)
{
    const struct st_env *env = s->log.env;
    struct st_file_stamp stamp;
    enum st_writers writers = st_file_await_writers(env, name);
    int code = st_files_read(s, name, text, &stamp);
    if (code != STRATA_OK || writers == ST_WRITERS_NONE)
        return code;
    env->mkdir(env->ctx, st_path_in(s->files->home, "displaced").text);
    st_displaced_forget(s, stamp.inode);
    if (!st_file_link(name, st_displaced_name(s, stamp.inode, "").text))
        return STRATA_OK;

    const struct st_file_entry *e = st_files_entry(s, path);
    bool is_open = writers == ST_WRITERS_SOME;
    if (!is_open || e == NULL || e->kind != ST_ENTRY_FILE) {
        (void)st_displaced_note(s, path, &stamp, st_buf_str(text), in_place || is_open);
        return STRATA_OK;
    }

    stamp.mtime_ns = 0;
    while (recorded == NULL && text->n > 0 && text->p[text->n - 1] != '\n')
        st_buf_truncate(text, text->n - 1);
    struct st_str noted = recorded != NULL ? *recorded : st_buf_str(text);
    if (st_displaced_note(s, path, &stamp, noted, true) && recorded != NULL) {
        st_buf_reset(text);
        st_buf_add_str(text, noted);
    }
    return text->failed ? st_lib_no_memory(s) : STRATA_OK;
}

static bool read_note(const strata *s, struct st_displaced *d, struct st_file_stamp *was)
{
    char line[ST_PATH_SIZE], in_place = '0';
    (void)st_file_head(st_displaced_name(s, d->inode, ".read").text, line, sizeof line);
    int count = sscanf(line, "%" SCNu64 " %" SCNd64 " %c\t%4095[^\n]", &was->size, &was->mtime_ns,
                       &in_place, d->path);
    d->in_place = in_place == '1';
    return count == 4;
}

bool st_displaced_find(const strata *s, uint64_t inode, struct st_displaced *out)
{
    *out = (struct st_displaced){.inode = inode};
    return read_note(s, out, &(struct st_file_stamp){0});
}

static int look_at(void *arg, const char *name)
{
    struct survey *v = arg;
    char *end;
    struct st_displaced d = {.inode = strtoull(name, &end, 10)};
    if (*end != '\0')
        return 0;
    struct st_pathname file = st_displaced_name(v->s, d.inode, "");
    enum st_writers writers = st_file_writers(file.text); /* first: a writer may write and close */
    struct st_file_stamp was = {0}, is = st_file_stamp_follow(file.text);
    bool noted = read_note(v->s, &d, &was);
    bool idle = st_clock_ns(ST_CLOCK_WALL) - is.ctime_ns > PAUSE_NS_MAX;
    d.mtime_ns = is.mtime_ns;
    d.is_open = writers == ST_WRITERS_SOME;
    d.changed = noted && (is.size != was.size || is.mtime_ns != was.mtime_ns);
    d.in_place |= d.changed;
    d.over = !noted || is.inode != d.inode || writers == ST_WRITERS_NONE ||
             (writers == ST_WRITERS_UNKNOWN && idle);
    st_buf_add_str(&v->found, (struct st_str){(const char *)&d, sizeof d});
    return 0;
}

static int newest_first(const void *a, const void *b)
{
    const struct st_displaced *x = a, *y = b;
    return (x->mtime_ns < y->mtime_ns) - (x->mtime_ns > y->mtime_ns);
}

bool st_displaced_survey(strata *s, void (*act)(strata *s, const struct st_displaced *d))
{
    const struct st_env *env = s->log.env;
    struct survey v = {s, st_buf_new()};
    (void)env->list(env->ctx, st_path_in(s->files->home, "displaced").text, look_at, &v);
    struct st_displaced *all = (void *)v.found.p;
    size_t count = v.found.n / sizeof *all, kept[2] = {0, 0};
    bool due = false;
    if (count > 0)
        qsort(all, count, sizeof *all, newest_first);
    for (size_t i = 0; i < count; i++) {
        struct st_displaced *d = &all[i];
        d->over = d->over || (!d->is_open && ++kept[d->in_place] > DISPLACED_MAX);
        due = due || d->changed || d->over;
        if (act != NULL)
            act(s, d);
    }
    st_buf_release(&v.found);
    return due;
}

bool st_late_writes_due(strata *s)
{
    return st_displaced_survey(s, NULL);
}

void st_late_writes_each_unfinished(strata *s, st_unfinished_visit *visit, void *arg)
{
    const struct st_env *env = s->log.env;
    struct survey v = {s, st_buf_new()};
    (void)env->list(env->ctx, st_path_in(s->files->home, "displaced").text, look_at, &v);
    const struct st_displaced *all = (void *)v.found.p;
    for (size_t i = 0; i < v.found.n / sizeof *all; i++) {
        const struct st_file_entry *e = st_files_entry(s, all[i].path);
        if (all[i].is_open && all[i].changed && e != NULL && e->file.unfinished_ms == 0)
            visit(arg, e->path, (uint64_t)all[i].mtime_ns / ST_NS_PER_MS);
    }
    st_buf_release(&v.found);
}
