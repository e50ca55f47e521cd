/* snapshot_repair.c - verifies the snapshots, and restores one from its compressed copy. */
#include "engine/store/archive/archive_internal.h"

#include <stdlib.h>

/* A compressed copy shows a snapshot that was deleted. It comes first, so only the oldest one does. */
static int note_oldest(void *arg, const char *name)
{
    uint64_t *oldest = arg;
    char *end;
    uint64_t generation = strtoull(name, &end, 10);
    if (end - name == 16 && generation < *oldest)
        *oldest = generation;
    return 0;
}

static enum st_code check_spare(struct st_log *log, uint64_t generation, bool fix,
                                struct st_snapshot_check *out)
{
    struct st_pathname spare = st_spare_path(log->dir, generation);
    struct st_file_info info;
    bool is_there = log->env->look(log->env->ctx, spare.text, &info) == 0 && info.size > 0;
    if (is_there || st_snapshot_is_outdated(log, generation))
        return ST_OK;

    out->lost_spare = spare;
    if (!fix)
        return ST_OK;
    return st_gzip_file(log, st_snapshot_path(log->dir, generation).text, spare.text);
}

static enum st_code check_one(struct st_log *log, uint64_t generation, bool fix,
                              struct st_snapshot_check *out)
{
    ST_AUTO(st_buf_release) struct st_buf text = {.alloc = log->alloc};
    struct st_pathname path = st_snapshot_path(log->dir, generation);
    enum st_code code = generation > 0 ? st_snapshot_each(log, path.text, NULL, NULL) : ST_OK;
    if (code == ST_OK && generation > 0)
        return check_spare(log, generation, fix, out);
    if (code != ST_DAMAGED && (code != ST_UNAVAILABLE || st_snapshot_is_outdated(log, generation)))
        return code == ST_UNAVAILABLE ? ST_OK : code;
    out->damaged = path;
    if (!fix)
        return ST_OK;
    code = st_gunzip(log, st_spare_path(log->dir, generation).text, &text);
    if (code == ST_OK)
        code = st_put_durably(log, path.text, st_buf_str(&text));
    out->repaired = code == ST_OK;
    return code == ST_DAMAGED ? ST_OK : code;
}

enum st_code st_snapshots_check(const struct st_env *env, const char *dir, bool fix,
                                struct st_snapshot_check *out, struct st_fault *fault)
{
    struct st_log log;
    uint64_t oldest = UINT64_MAX, at = UINT64_MAX;
    *out = (struct st_snapshot_check){0};
    (void)env->list(env->ctx, st_path_in(dir, ST_SNAPSHOT_DIR).text, note_oldest, &oldest);
    if (oldest == UINT64_MAX)
        return ST_OK;
    enum st_code code = fix ? st_log_open_locked(&log, env, st_alloc_libc(), dir, "strata doctor")
                            : st_log_open(&log, env, st_alloc_libc(), dir, true, "strata doctor");
    while (code == ST_OK && log.identity.allows_snapshots && at > oldest) {
        if (!st_snapshot_find(env, dir, at - 1, &at))
            at = oldest;
        code = check_one(&log, at, fix, out);
    }
    *fault = log.fault;
    st_log_close(&log);
    return code;
}
