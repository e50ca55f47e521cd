/* archive_tidy.c - removes the files that a snapshot has replaced, and those of an interrupted run. */
#include "engine/store/archive/archive_internal.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>

static enum st_code remove_file(struct st_log *log, const char *path)
{
    int r = log->env->unlink(log->env->ctx, path);
    return r == -ENOENT ? ST_OK : st_io(log, r, "remove", path);
}

static uint64_t number_of(const char *path)
{
    return strtoull(strrchr(path, '/') + 1, NULL, 10);
}

/* --- what never counted ----------------------------------------------------------------------- */

static enum st_code remove_half_archive(struct st_log *log, const char *path, const void *arg)
{
    (void)arg;
    return strstr(strrchr(path, '/'), ".jsonl.gz.new") != NULL ? remove_file(log, path) : ST_OK;
}

/* If a backup was restored over the state, a later snapshot may have the only form of some records. */
static enum st_code remove_later(struct st_log *log, const char *path, const void *arg)
{
    const struct st_snapshot *current = arg;
    const char *name = strrchr(path, '/') + 1;
    bool later = number_of(path) > current->generation;
    if (strstr(name, ".new") != NULL || (later && strstr(name, ".gz") != NULL))
        return remove_file(log, path);
    struct st_pathname to = st_path_in(log->dir, "quarantine/.%016" PRIx64 "-snapshot-%.40s",
                                       log->identity.epoch, name);
    return later ? st_io(log, log->env->rename(log->env->ctx, path, to.text), "move aside", path)
                 : ST_OK;
}

static enum st_code set_unused(struct st_log *log, const char *path)
{
    struct st_pathname to =
        st_path_in(log->dir, ST_ARCHIVE_DIR "/unused-%s", strrchr(path, '/') + 1);
    return st_io(log, log->env->rename(log->env->ctx, path, to.text), "move aside", path);
}

enum st_code st_tidy_unfinished(struct st_log *log, const struct st_snapshot *current)
{
    ST_AUTO(st_archives_release) struct st_archives all = {0};
    enum st_code code =
        st_dir_change(log, st_path_in(log->dir, ST_SNAPSHOT_DIR).text, remove_later, current);
    if (code == ST_OK)
        code = st_archives_list(log, UINT64_MAX, &all);
    for (size_t i = 0; code == ST_OK && i < all.count; i++)
        if (all.list[i].last > current->head.events)
            code = set_unused(log, st_archive_path(log, all.list[i]).text);
    if (code != ST_OK)
        return code;
    return st_dir_change(log, st_path_in(log->dir, ST_ARCHIVE_DIR).text, remove_half_archive, NULL);
}

/* --- what the snapshot covers ----------------------------------------------------------------- */

struct tidying {
    struct st_snapshot current;
    uint64_t until_ms;
    struct st_dot open; /* this copy's open segment */
    uint64_t removed;
};

static enum st_code remove_earlier(struct st_log *log, const char *path, const void *arg)
{
    const struct st_snapshot *current = arg;
    return number_of(path) < current->generation ? remove_file(log, path) : ST_OK;
}

static int note_first(void *arg, const char *name)
{
    uint64_t *first = arg, number = strtoull(name, NULL, 10);
    if (strlen(name) == 22 && strcmp(name + 16, ".jsonl") == 0 && number < *first)
        *first = number;
    return 0;
}

/* The oldest segment goes first, so the others stay a log without gaps. */
static enum st_code tidy_writer(struct st_log *log, struct st_writer w, void *arg)
{
    struct tidying *t = arg;
    struct st_pathname dir = st_writer_dir(log->dir, w);
    uint64_t covered = st_vector_get(&t->current.head.covers, w), start;
    enum st_code code = st_log_start_after(log, &t->current, w, &start);
    struct st_dot first = {w, 0};
    while (code == ST_OK && covered > 0) {
        /* A lane has thousands of segments, so the directory is listed only where they have a gap. */
        struct st_record last;
        struct st_file_info info;
        struct st_pathname next = st_segment_file(log->dir, w, first.counter);
        if (log->env->look(log->env->ctx, next.text, &info) < 0) {
            first.counter = UINT64_MAX;
            (void)log->env->list(log->env->ctx, dir.text, note_first, &first.counter);
        }
        if (first.counter == UINT64_MAX)
            log->env->rmdir(log->env->ctx, dir.text);
        if (st_dot_compare(first, t->open) == 0 || !st_segment_last(log, w, first.counter, &last))
            break;
        if (last.dot.counter > covered ||
            (first.counter >= start &&
             (t->until_ms == 0 || st_log_is_young(log, last.time.ms, t->until_ms))))
            break;
        code = remove_file(log, st_segment_file(log->dir, w, first.counter).text);
        first.counter = last.dot.counter + 1;
        t->removed++;
        st_point(log, "archive.removed");
    }
    return code;
}

enum st_code st_tidy_covered(struct st_archiving *n, uint64_t until_ms, struct st_archived *out)
{
    struct st_log *log = n->log;
    struct tidying t = {.until_ms = until_ms};
    struct st_pathname dir = st_path_in(log->dir, ST_SNAPSHOT_DIR);
    struct st_tail tail = {0};
    st_point(log, "archive.installed");
    out->postponed = !st_index_await_readers(n->shared);
    if (out->postponed)
        return ST_OK;
    enum st_code code = st_log_tail(log, &tail);
    t.open = (struct st_dot){st_log_writer(log), tail.segment};
    if (code == ST_OK)
        code = st_snapshot_current(log, &t.current);
    if (code == ST_OK) /* the process that renamed it may have died before its flush */
        code = st_dir_flush(log, dir.text);
    if (code == ST_OK)
        code = st_dir_change(log, dir.text, remove_earlier, &t.current);
    if (code == ST_OK)
        code = st_writers_each(log, log->dir, tidy_writer, &t);
    out->segments = t.removed;
    st_snapshot_release(&t.current);
    return code;
}
