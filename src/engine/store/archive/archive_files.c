/* archive_files.c - lists, writes and deletes archives. */
#include "engine/store/archive/archive_files.h"

#include "engine/store/archive/gzip.h"
#include "engine/store/log/log_internal.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>

struct st_pathname st_archive_path(const struct st_log *log, struct st_event_range r)
{
    return st_path_in(log->dir,
                      ST_ARCHIVE_DIR "/%016" PRIx64 "-%012" PRIu64 "-%012" PRIu64 "-%" PRIu64
                                     "-%" PRIu64 ".jsonl.gz",
                      log->identity.replica, r.first, r.last, r.first_ms, r.last_ms);
}

/* --- listing ---------------------------------------------------------------------------------- */

struct archive_listing {
    const struct st_log *log;
    uint64_t last;
    struct st_archives *out;
};

static int add_archive(void *arg, const char *name)
{
    const struct archive_listing *l = arg;
    struct st_str rest = st_str_of(name);
    uint64_t n[4] = {0};
    for (size_t i = 0; i < 4; i++) {
        (void)st_take_until(&rest, '-');
        (void)st_take_digits(&rest, UINT64_MAX / 16, &n[i]);
    }
    struct st_event_range r = {n[0], n[1], n[2], n[3]};
    if (r.first == 0 || r.first > r.last || r.last > l->last ||
        strcmp(strrchr(st_archive_path(l->log, r).text, '/') + 1, name) != 0)
        return 0;
    if (!st_grow(&l->out->list, &l->out->cap, l->out->count + 1, sizeof r))
        return -ENOMEM;
    l->out->list[l->out->count++] = r;
    return 0;
}

static int compare_ranges(const void *a, const void *b)
{
    const struct st_event_range *x = a, *y = b;
    return (x->first > y->first) - (x->first < y->first);
}

enum st_code st_archives_list(struct st_log *log, uint64_t last, struct st_archives *out)
{
    struct st_pathname dir = st_path_in(log->dir, ST_ARCHIVE_DIR);
    out->count = 0;
    int r = log->env->list(log->env->ctx, dir.text, add_archive,
                           &(struct archive_listing){log, last, out});
    if (out->count > 1)
        qsort(out->list, out->count, sizeof *out->list, compare_ranges);
    return r == -ENOENT ? ST_OK : st_io(log, r, "list", dir.text);
}

void st_archives_release(struct st_archives *a)
{
    free(a->list);
    *a = (struct st_archives){0};
}

bool st_archives_gap(const struct st_archives *a, size_t i, struct st_index_base base,
                     struct st_event_range *out)
{
    struct st_event_range before = {0}, after = {base.events + 1, .first_ms = base.until_ms};
    if (i > 0)
        before = a->list[i - 1];
    if (i < a->count)
        after = a->list[i];
    *out =
        (struct st_event_range){before.last + 1, after.first - 1, before.last_ms, after.first_ms};
    return out->first <= out->last;
}

/* --- writing ---------------------------------------------------------------------------------- */

struct archive_packing {
    struct st_log *log;
    struct st_buf lines;
    struct st_event_range range;
};

static enum st_code pack(struct archive_packing *k)
{
    struct st_str lines = st_buf_str(&k->lines);
    if (k->lines.failed)
        return st_fail(&k->log->fault, ST_NO_MEMORY, "out of memory");
    if (lines.n == 0)
        return ST_OK;
    enum st_code code = st_gzip_text(k->log, lines, st_archive_path(k->log, k->range).text);
    st_buf_reset(&k->lines);
    return code;
}

static enum st_code add_line(void *arg, const struct st_record *r, struct st_str line)
{
    struct archive_packing *k = arg;
    if (k->lines.n == 0)
        k->range = (struct st_event_range){r->previous, .first_ms = r->time.ms};
    k->range.last = r->previous + st_event_count(r) - 1;
    k->range.last_ms = r->time.ms;
    st_buf_add_str(&k->lines, line);
    return k->lines.n >= ST_ARCHIVE_SIZE ? pack(k) : ST_OK;
}

enum st_code st_archives_write(struct st_log *log, struct st_index *from, uint64_t after)
{
    struct archive_packing k = {log, .lines.alloc = log->alloc};
    enum st_code code = st_dir_create(log, st_path_in(log->dir, ST_ARCHIVE_DIR).text);
    if (code == ST_OK)
        code = st_dir_flush(log, log->dir);
    if (code == ST_OK)
        code = st_index_each_record(from, after, add_line, &k);
    if (code == ST_OK)
        code = pack(&k);
    st_buf_release(&k.lines);
    return code;
}

enum st_code st_archives_drop(struct st_log *log, uint64_t until_ms, uint64_t *count)
{
    ST_AUTO(st_archives_release) struct st_archives all = {0};
    enum st_code code = st_archives_list(log, UINT64_MAX, &all);
    *count = 0;
    for (size_t i = 0; i < all.count && !st_log_is_young(log, all.list[i].last_ms, until_ms); i++)
        if (all.list[i].last_ms <= until_ms)
            *count = i + 1;
    for (size_t i = 0; code == ST_OK && i < *count; i++) {
        struct st_pathname path = st_archive_path(log, all.list[i]);
        code = st_io(log, log->env->unlink(log->env->ctx, path.text), "remove", path.text);
    }
    return code;
}
