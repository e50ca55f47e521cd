/* log_files.c - the files and directories of a state: their paths, and the open segment. */
#include "engine/store/log/log_internal.h"

#include "engine/store/log/lanes.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>

#define WRITER_NAME  "log/%016" PRIx64 "-%016" PRIx64
#define SEGMENT_NAME WRITER_NAME "/%016" PRIu64 ".jsonl"
/* What the path of a segment adds to that of the state, with the NUL. */
#define SEGMENT_NAME_SIZE 62

enum st_code st_state_path_check(struct st_fault *f, const char *dir)
{
    const size_t max = ST_PATH_SIZE - SEGMENT_NAME_SIZE;
    if (strlen(dir) > max) {
        st_fail(f, ST_LIMIT, "the path of the state directory is over %zu bytes: %.80s...", max,
                dir);
        return st_hint(
            f, "use a shorter path for the workspace, or for --state-dir or STRATA_STATE_DIR");
    }
    return ST_OK;
}

struct st_pathname st_writer_dir(const char *state_dir, struct st_writer w)
{
    return st_path_in(state_dir, WRITER_NAME, w.replica, w.epoch);
}

struct st_pathname st_segment_file(const char *state_dir, struct st_writer w, uint64_t segment)
{
    return st_path_in(state_dir, SEGMENT_NAME, w.replica, w.epoch, segment);
}

enum st_code st_writer_path(struct st_fault *f, char out[ST_PATH_SIZE], const char *state_dir,
                            struct st_writer w)
{
    snprintf(out, ST_PATH_SIZE, "%s/" WRITER_NAME, state_dir, w.replica, w.epoch);
    return st_state_path_check(f, state_dir);
}

enum st_code st_segment_path(struct st_fault *f, char out[ST_PATH_SIZE], const char *state_dir,
                             struct st_writer w, uint64_t segment)
{
    snprintf(out, ST_PATH_SIZE, "%s/" SEGMENT_NAME, state_dir, w.replica, w.epoch, segment);
    return st_state_path_check(f, state_dir);
}

enum st_code st_io(struct st_log *log, int result, const char *verb, const char *path)
{
    return result < 0 ? st_fail_system(&log->fault, result, "cannot %s %s", verb, path) : ST_OK;
}

/* --- directories ------------------------------------------------------------------------------ */

enum st_code st_dir_create(struct st_log *log, const char *dir)
{
    int r = log->env->mkdir(log->env->ctx, dir);
    return r == -EEXIST ? ST_OK : st_io(log, r, "create", dir);
}

/* An ephemeral clone has only copies, and a segment for each write of every job. So it flushes none. */
enum st_code st_dir_flush(struct st_log *log, const char *dir)
{
    if (st_log_is_ephemeral(log))
        return ST_OK;
    return st_io(log, log->env->sync_directory(log->env->ctx, dir), "flush", dir);
}

struct dir_change {
    struct st_log *log;
    const char *dir;
    st_file_action *act;
    const void *arg;
};

static int change_file(void *arg, const char *name)
{
    const struct dir_change *c = arg;
    return c->act(c->log, st_path_in(c->dir, "%s", name).text, c->arg) != ST_OK;
}

enum st_code st_dir_change(struct st_log *log, const char *dir, st_file_action *act,
                           const void *arg)
{
    int r =
        log->env->list(log->env->ctx, dir, change_file, &(struct dir_change){log, dir, act, arg});
    if (r < 0)
        return r == -ENOENT ? ST_OK : st_io(log, r, "list", dir);
    return r > 0 ? log->fault.code : st_dir_flush(log, dir);
}

enum st_code st_writer_create(struct st_log *log, struct st_writer w)
{
    enum st_code code = st_dir_create(log, st_writer_dir(log->dir, w).text);
    return code == ST_OK ? st_dir_flush(log, st_path_in(log->dir, "log").text) : code;
}

static enum st_code flush_file(struct st_log *log, const char *path, const void *arg)
{
    (void)arg;
    int fd = log->env->open(log->env->ctx, path, ST_OPEN_WRITE);
    if (fd < 0)
        return st_io(log, fd, "open", path);
    int r = log->env->fdatasync(log->env->ctx, fd);
    log->env->close(log->env->ctx, fd);
    return st_io(log, r, "flush", path);
}

enum st_code st_writer_flush(struct st_log *log, struct st_writer w)
{
    return st_dir_change(log, st_writer_dir(log->dir, w).text, flush_file, NULL);
}

/* --- the open segment ------------------------------------------------------------------------- */

void st_segment_close(struct st_log *log)
{
    if (log->fd >= 0)
        log->env->close(log->env->ctx, log->fd);
    log->fd = -1;
}

enum st_code st_segment_io(struct st_log *log, int result, const char *verb)
{
    return st_io(log, result, verb,
                 st_segment_file(log->dir, log->fd_writer, log->fd_segment).text);
}

enum st_code st_segment_open(struct st_log *log, struct st_writer w, uint64_t segment, int flags)
{
    const struct st_env *env = log->env;
    bool creates = (flags & ST_OPEN_CREATE) != 0;
    if (!creates && log->fd >= 0 && log->fd_segment == segment &&
        st_writer_compare(log->fd_writer, w) == 0)
        return ST_OK;
    st_segment_close(log);
    log->fd =
        env->open(env->ctx, st_segment_file(log->dir, w, segment).text, ST_OPEN_WRITE | flags);
    log->fd_writer = w;
    log->fd_segment = segment;
    /* If the state is replaced after this check, tail_verify() finds the file unlinked. */
    enum st_code code = st_log_present(log, 0);
    if (code == ST_OK && log->fd < 0)
        code = st_segment_io(log, log->fd, creates ? "create" : "open");
    /* Without a durable name, its records would not be durable. */
    if (code == ST_OK && creates)
        code = st_dir_flush(log, st_writer_dir(log->dir, w).text);
    if (code != ST_OK)
        st_segment_close(log);
    return code;
}

enum st_code st_segment_write(struct st_log *log, struct st_str bytes, uint64_t offset)
{
    return st_segment_io(log, st_write_all(log->env, log->fd, bytes.p, bytes.n, offset), "write");
}

enum st_code st_segment_flush(struct st_log *log)
{
    if (st_log_is_ephemeral(log)) /* see st_dir_flush() */
        return ST_OK;
    return st_segment_io(log, log->env->fdatasync(log->env->ctx, log->fd), "flush");
}
