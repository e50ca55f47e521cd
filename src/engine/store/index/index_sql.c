/* index_sql.c - runs the statements of the index, and turns SQLite's errors into ours. */
#include "engine/store/index/index_internal.h"

#include "base/os/work_ticks.h"

#include <stdarg.h>

static enum st_code code_of(int result)
{
    switch (result) {
    case SQLITE_FULL:
        return ST_NO_SPACE;
    case SQLITE_BUSY:
    case SQLITE_LOCKED:
        return ST_UNAVAILABLE;
    case SQLITE_CORRUPT:
    case SQLITE_NOTADB:
    case SQLITE_SCHEMA:
    case SQLITE_ERROR:
    case SQLITE_MISMATCH:
        return ST_DAMAGED;
    case SQLITE_NOMEM:
        return ST_NO_MEMORY;
    case SQLITE_READONLY:
    case SQLITE_CANTOPEN:
    case SQLITE_PERM:
        return ST_READ_ONLY;
    default:
        return ST_IO;
    }
}

enum st_code st_sql_fail(struct st_index *x, const char *doing)
{
    int result = sqlite3_errcode(x->sql.db);
    st_fail(&x->fault, code_of(result), "cannot %s the index: %s", doing,
            sqlite3_errmsg(x->sql.db));
    if (result == SQLITE_FULL)
        st_hint(&x->fault, "free some disk space; the log itself is not affected");
    if (result == SQLITE_CORRUPT || result == SQLITE_NOTADB) {
        x->sql.corrupt = true;
        st_hint(&x->fault, "nothing is lost: it is built again from the log; try again");
    }
    return code_of(result);
}

enum st_code st_sql_run(struct st_index *x, const char *script, const char *doing)
{
    return sqlite3_exec(x->sql.db, script, NULL, NULL, NULL) == SQLITE_OK ? ST_OK
                                                                          : st_sql_fail(x, doing);
}

/* NULL: SQLite has the error. */
static sqlite3_stmt *prepared(struct st_database *sql, const char *text)
{
    size_t i = 0;
    while (sql->texts[i] != NULL && sql->texts[i] != text)
        i++;
    ST_ASSERT(i + 1 < ST_STATEMENTS_MAX);
    sql->texts[i] = text;
    if (sql->statements[i] == NULL)
        sqlite3_prepare_v2(sql->db, text, -1, &sql->statements[i], NULL);
    sqlite3_reset(sql->statements[i]);
    return sql->statements[i];
}

static void bind_string(sqlite3_stmt *s, int i, char type, struct st_str value)
{
    const char *p = value.p != NULL ? value.p : "";
    if (type == 'b')
        sqlite3_bind_blob(s, i, p, (int)value.n, SQLITE_STATIC);
    else
        sqlite3_bind_text(s, i, p, (int)value.n, SQLITE_TRANSIENT);
}

enum st_code st_sql_query(struct st_index *x, sqlite3_stmt **out, const char *text,
                          const char *types, ...)
{
    sqlite3_stmt *s = prepared(&x->sql, text);
    if (out != NULL)
        *out = s;
    if (s == NULL)
        return st_sql_fail(x, "read");
    va_list args;
    va_start(args, types);
    for (int i = 0; types[i] != '\0'; i++) {
        if (types[i] == 'i')
            sqlite3_bind_int64(s, i + 1, (sqlite3_int64)va_arg(args, uint64_t));
        else
            bind_string(s, i + 1, types[i], va_arg(args, struct st_str));
    }
    va_end(args);
    enum st_code code = st_sql_next(x, s);
    if (out != NULL)
        return code;
    sqlite3_reset(s);
    return code == ST_NOT_FOUND ? ST_OK : code;
}

enum st_code st_sql_next(struct st_index *x, sqlite3_stmt *s)
{
    st_work_tick();
    int result = sqlite3_step(s);
    if (result != SQLITE_ROW && result != SQLITE_DONE)
        return st_sql_fail(x, sqlite3_stmt_readonly(s) ? "read" : "write");
    return result == SQLITE_ROW ? ST_OK : ST_NOT_FOUND;
}

struct st_str st_sql_column(sqlite3_stmt *s, int column)
{
    const char *p = sqlite3_column_blob(s, column);
    return (struct st_str){p, (size_t)sqlite3_column_bytes(s, column)};
}

void st_sql_close(struct st_database *sql)
{
    for (size_t i = 0; sql->texts[i] != NULL; i++)
        sqlite3_finalize(sql->statements[i]);
    sqlite3_close(sql->db);
    *sql = (struct st_database){.db = NULL};
}
