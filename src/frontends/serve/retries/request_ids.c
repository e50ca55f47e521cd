/* request_ids.c - the table of requests and their answers; see request_ids.h. */
#include "frontends/serve/retries/request_ids.h"

#include "base/os/env.h"
#include "base/os/file_io.h"

#include <sqlite3.h>
#include <stdio.h>

#define TABLE_FILE "requests.db"
/* A repeat usually finds its first request about to end. One that waits for a task takes longer. */
#define IN_PROGRESS_WAIT_MS 2000
#define PRUNE_EVERY_MS      60000

/* In place of a status of HTTP. */
#define NO_ANSWER 0

/* A row is named by the hash of the caller's access token (`secret`) and the request's id. The
 * fingerprint hashes all that the request asks for, to notice another request with that id. Its
 * writes come after `cursor` in the log, and `position` in the ledger.
 *
 * The file is a gigabyte at most. FULL makes SQLite flush the new files' names. */
static const char schema[] =
    "PRAGMA locking_mode=EXCLUSIVE; PRAGMA journal_mode=WAL; PRAGMA synchronous=FULL;"
    "PRAGMA secure_delete=ON; PRAGMA max_page_count=262144;"
    "CREATE TABLE IF NOT EXISTS requests (secret TEXT, id TEXT, fingerprint INTEGER, tag INTEGER,"
    "  cursor INTEGER, position INTEGER, time_ms INTEGER, status INTEGER, body BLOB,"
    "  UNIQUE (secret, id));"
    "CREATE INDEX IF NOT EXISTS by_time ON requests (time_ms);"
    "PRAGMA user_version=1; PRAGMA synchronous=NORMAL";

/* --- the table; all of this runs within the monitor ------------------------------------------- */

static struct st_pathname table_path(const struct request_ids *ids, const char *ending)
{
    return st_path_in(ids->state_dir, TABLE_FILE "%s", ending);
}

static void finalize(sqlite3_stmt **statement)
{
    sqlite3_finalize(*statement);
}

/* No new id can be told from a lost one. To refuse them all would stop every remote agent for an hour. */
static void tell_of_lost_rows(const struct request_ids *ids)
{
    ST_AUTO(finalize) sqlite3_stmt *row = NULL;
    sqlite3_prepare_v2(ids->db, "SELECT max(time_ms) FROM requests", -1, &row, NULL);

    uint64_t newest_ms = 0;
    if (sqlite3_step(row) == SQLITE_ROW)
        newest_ms = (uint64_t)sqlite3_column_int64(row, 0);
    if (!st_request_seal_check(ids->state_dir, newest_ms))
        (void)fputs("strata: " ST_REQUESTS_LOST_TEXT "\n", stderr);
}

static void close_table(struct request_ids *ids)
{
    sqlite3_close(ids->db);
    ids->db = NULL;
}

static bool open_table(struct request_ids *ids)
{
    if (ids->db != NULL)
        return true;

    /* SQLite would create it closed to a group that shares the workspace. */
    struct st_pathname path = table_path(ids, "");
    st_file_create(path.text);

    int flags = SQLITE_OPEN_READWRITE | SQLITE_OPEN_NOMUTEX;
    if (sqlite3_open_v2(path.text, &ids->db, flags, NULL) == SQLITE_OK &&
        sqlite3_exec(ids->db, schema, NULL, NULL, NULL) == SQLITE_OK) {
        tell_of_lost_rows(ids);
        return true;
    }

    close_table(ids);
    return false;
}

/* Binds ?1 and ?2 to the request's key. NULL if it fails; SQLite refuses each call on that. */
static sqlite3_stmt *prepare(struct request_ids *ids, const struct request_id *request,
                             const char *sql)
{
    sqlite3_stmt *statement = NULL;
    sqlite3_prepare_v2(ids->db, sql, -1, &statement, NULL);
    sqlite3_bind_text(statement, 1, request->secret_hash, -1, SQLITE_STATIC);
    sqlite3_bind_text(statement, 2, request->id, -1, SQLITE_STATIC);
    return statement;
}

static bool store(struct request_ids *ids, const struct request_id *request, unsigned status,
                  struct st_str body)
{
    if (!open_table(ids))
        return false;

    ST_AUTO(finalize)
    sqlite3_stmt *statement = prepare(
        ids, request,
        "INSERT INTO requests VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9) ON CONFLICT (secret, id) "
        "DO UPDATE SET cursor = ?5, position = ?6, time_ms = ?7, status = ?8, body = ?9");
    sqlite3_bind_int64(statement, 3, (sqlite3_int64)request->fingerprint);
    sqlite3_bind_int64(statement, 4, (sqlite3_int64)request->tag);
    sqlite3_bind_int64(statement, 5, (sqlite3_int64)request->since.cursor);
    sqlite3_bind_int64(statement, 6, (sqlite3_int64)request->since.position);
    sqlite3_bind_int64(statement, 7, (sqlite3_int64)st_clock_ms(ST_CLOCK_WALL));
    sqlite3_bind_int(statement, 8, (int)status);
    sqlite3_bind_blob64(statement, 9, body.p, body.n, SQLITE_STATIC);
    return sqlite3_step(statement) == SQLITE_DONE;
}

static enum request_id_finding look_up(struct request_ids *ids, struct request_id *request,
                                       unsigned *status, struct st_buf *body)
{
    ST_AUTO(finalize)
    sqlite3_stmt *row = prepare(ids, request,
                                "SELECT fingerprint, tag, cursor, position, status, body "
                                "FROM requests WHERE secret = ?1 AND id = ?2");
    int result = sqlite3_step(row);
    if (result != SQLITE_ROW)
        return result == SQLITE_DONE ? REQUEST_IS_NEW : REQUEST_IDS_FAIL;
    if ((uint64_t)sqlite3_column_int64(row, 0) != request->fingerprint)
        return REQUEST_IS_ANOTHER;

    if (sqlite3_column_int(row, 4) == NO_ANSWER) {
        request->tag = (uint64_t)sqlite3_column_int64(row, 1);
        request->since.cursor = (uint64_t)sqlite3_column_int64(row, 2);
        request->since.position = (uint64_t)sqlite3_column_int64(row, 3);
        return REQUEST_WAS_INTERRUPTED;
    }

    *status = (unsigned)sqlite3_column_int(row, 4);
    const void *bytes = sqlite3_column_blob(row, 5);
    st_buf_add(body, bytes, (size_t)sqlite3_column_bytes(row, 5));
    return REQUEST_IS_ANSWERED;
}

/* --- requests in progress --------------------------------------------------------------------- */

static bool is_in_progress(const struct request_ids *ids, const struct request_id *request)
{
    for (const struct request_id *other = ids->in_progress; other != NULL; other = other->next)
        if (strcmp(other->id, request->id) == 0 &&
            strcmp(other->secret_hash, request->secret_hash) == 0)
            return true;
    return false;
}

static bool await_turn(struct request_ids *ids, const struct request_id *request)
{
    uint64_t until_ms = st_clock_ms(ST_CLOCK_BOOT) + IN_PROGRESS_WAIT_MS;
    while (is_in_progress(ids, request)) {
        uint64_t now_ms = st_clock_ms(ST_CLOCK_BOOT);
        if (now_ms >= until_ms)
            return false;
        st_monitor_wait(&ids->monitor, until_ms - now_ms);
    }
    return true;
}

static enum request_id_finding take(struct request_ids *ids, struct request_id *request,
                                    unsigned *status, struct st_buf *body)
{
    if (!await_turn(ids, request))
        return REQUEST_IS_IN_PROGRESS;
    if (!open_table(ids))
        return REQUEST_IDS_FAIL;

    enum request_id_finding finding = look_up(ids, request, status, body);
    if (finding == REQUEST_IS_NEW || finding == REQUEST_WAS_INTERRUPTED) {
        request->next = ids->in_progress;
        ids->in_progress = request;
    }
    return finding;
}

/* SQLite would flush within the monitor, one request after the other. Here they share a flush. If a
 * checkpoint has taken the row out of the WAL meanwhile, SQLite has flushed it. */
static bool flush(const struct request_ids *ids)
{
    const struct st_env *env = st_env_posix();
    ST_AUTO(st_fd_close) int fd = env->open(env->ctx, table_path(ids, "-wal").text, ST_OPEN_WRITE);
    return fd >= 0 && env->fdatasync(env->ctx, fd) == 0;
}

/* The threads finish their flushes in any order. */
static void seal(struct request_ids *ids, uint64_t flushed_ms)
{
    st_monitor_enter(&ids->monitor);
    if (flushed_ms > ids->sealed_ms) {
        ids->sealed_ms = flushed_ms;
        st_request_seal_write(ids->state_dir, flushed_ms);
    }
    st_monitor_leave(&ids->monitor);
}

static bool is_in_use(const struct request_ids *ids)
{
    return st_exists(table_path(ids, "").text) || st_request_seal_is_recent(ids->state_dir);
}

/* --- the interface ---------------------------------------------------------------------------- */

void request_ids_init(struct request_ids *ids, const char *state_dir)
{
    *ids = (struct request_ids){.state_dir = state_dir};
    st_monitor_init(&ids->monitor);
}

void request_ids_prune(struct request_ids *ids)
{
    st_monitor_enter(&ids->monitor);
    uint64_t now_ms = st_clock_ms(ST_CLOCK_BOOT);
    bool is_due = ids->pruned_ms == 0 || now_ms - ids->pruned_ms >= PRUNE_EVERY_MS;
    if (is_due)
        ids->pruned_ms = now_ms;

    if (is_due && is_in_use(ids) && open_table(ids)) {
        char sql[80];
        (void)snprintf(sql, sizeof sql, "DELETE FROM requests WHERE time_ms < %lld",
                       (long long)st_clock_ms(ST_CLOCK_WALL) - REQUEST_ID_KEPT_MS);
        if (sqlite3_exec(ids->db, sql, NULL, NULL, NULL) == SQLITE_OK &&
            sqlite3_changes(ids->db) > 0)
            sqlite3_wal_checkpoint_v2(ids->db, NULL, SQLITE_CHECKPOINT_TRUNCATE, NULL, NULL);
    }
    st_monitor_leave(&ids->monitor);
}

enum request_id_finding request_id_begin(struct request_ids *ids, struct request_id *request,
                                         unsigned *status, struct st_buf *body)
{
    st_monitor_enter(&ids->monitor);
    enum request_id_finding finding = take(ids, request, status, body);
    st_monitor_leave(&ids->monitor);
    return finding;
}

bool request_id_note(struct request_ids *ids, const struct request_id *request)
{
    st_monitor_enter(&ids->monitor);
    uint64_t before_row_ms = st_clock_ms(ST_CLOCK_WALL);
    bool stored = store(ids, request, NO_ANSWER, ST_STR(""));
    st_monitor_leave(&ids->monitor);
    if (stored && flush(ids)) {
        seal(ids, before_row_ms);
        return true;
    }

    /* A restore may have replaced the directory. So the next request opens the table anew. */
    st_monitor_enter(&ids->monitor);
    close_table(ids);
    st_monitor_leave(&ids->monitor);
    return false;
}

void request_id_answer(struct request_ids *ids, const struct request_id *request, unsigned status,
                       struct st_str body)
{
    st_monitor_enter(&ids->monitor);
    (void)store(ids, request, status, body);
    st_monitor_leave(&ids->monitor);
}

void request_id_end(struct request_ids *ids, struct request_id *request)
{
    st_monitor_enter(&ids->monitor);
    struct request_id **link = &ids->in_progress;
    while (*link != request)
        link = &(*link)->next;
    *link = request->next;

    st_monitor_wake_all(&ids->monitor);
    st_monitor_leave(&ids->monitor);
}
