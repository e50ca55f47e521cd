/* index_purge.c - see index_purge.h. */
#include "engine/store/index/index_purge.h"

#include "engine/store/index/index_internal.h"
#include "engine/store/index/index_snapshot.h"

#include <stdlib.h>

enum st_code st_index_read_again(struct st_index *x)
{
    ST_AUTO(st_snapshot_release) struct st_snapshot snapshot = {0};
    struct st_index *next = NULL;
    struct st_record_order order = {0};
    enum st_code code = st_index_order(x, UINT64_MAX, &order);
    if (code == ST_OK)
        code = st_snapshot_current(x->log, &snapshot);
    if (code == ST_OK)
        code = st_index_of_snapshot(&next, x->log, snapshot.path.text, snapshot.generation);
    if (code == ST_OK)
        code = st_index_follow(next, &order);
    if (code == ST_OK)
        code = st_index_install(x, next);
    st_index_close(next);
    free(order.dots);
    if (code != ST_OK)
        x->fault = x->log->fault;
    return code;
}

/* A private index uses no file, so all are removed. */
static int remove_if_unused(void *arg, const char *name)
{
    struct st_index *x = arg;
    const struct st_env *env = x->log->env;
    const char *own = x->sql.private ? NULL : strrchr(sqlite3_db_filename(x->sql.db, "main"), '/');
    struct st_str rest = st_str_of(name);
    if ((own != NULL && st_take_text(&rest, own + 1)) || !st_take_text(&rest, "index") ||
        strstr(name, ".db") == NULL)
        return 0;
    return env->unlink(env->ctx, st_path_in(x->log->dir, "%s", name).text);
}

static enum st_code empty_wal(struct st_index *x)
{
    sqlite3_busy_timeout(x->sql.db, (int)x->log->wait_ms);
    int result = sqlite3_wal_checkpoint_v2(x->sql.db, NULL, SQLITE_CHECKPOINT_TRUNCATE, NULL, NULL);
    sqlite3_busy_timeout(x->sql.db, ST_INDEX_WAIT_MS);
    if (result != SQLITE_BUSY)
        return result == SQLITE_OK ? ST_OK : st_sql_fail(x, "write");
    st_fail(&x->fault, ST_UNAVAILABLE, "a process still reads the old index of %s", x->log->dir);
    return st_hint(&x->fault, "try again when it has ended; it may wait for a pager");
}

enum st_code st_index_purge(struct st_index *x)
{
    struct st_log *log = x->log;
    st_point(log, "purge.begin");
    enum st_code code = st_log_take(log, ST_LOCK_INDEX, log->wait_ms);
    if (code != ST_OK)
        x->fault = log->fault;
    if (code == ST_OK)
        code = st_sql_run(x, "VACUUM", "write");
    if (code == ST_OK)
        code = empty_wal(x);
    int r = code == ST_OK ? log->env->list(log->env->ctx, log->dir, remove_if_unused, x) : 0;
    st_log_drop(log, ST_LOCK_INDEX);
    return r < 0 ? st_fail_system(&x->fault, r, "cannot remove an index in %s", log->dir) : code;
}
