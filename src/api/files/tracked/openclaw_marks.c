/* openclaw_marks.c - see openclaw_marks.h. */
#include "api/files/tracked/openclaw_marks.h"

#include "base/os/process.h"

#include <inttypes.h>
#include <sqlite3.h>
#include <stdlib.h>

#define DATABASE "state/openclaw.sqlite"
/* The Gateway holds its lock for milliseconds. */
#define BUSY_WAIT_MS 2000
#define SHA256_SIZE  64

/* --- paths ------------------------------------------------------------------------------------ */

/* The last place where a part of the path begins with `name`. NULL: there is none. */
static const char *last_part_with(const char *path, const char *name)
{
    const char *found = NULL;
    for (const char *part = path; part != NULL; part = strchr(part, '/')) {
        part += part[0] == '/';
        if (st_text_starts(st_str_of(part), name))
            found = part;
    }
    return found;
}

/* MEMORY.md, USER.md, or a person's users/NAME/USER.md. */
static const char *curated_name(const char *path)
{
    static const char *const names[] = {"MEMORY.md", "memory.md", "USER.md", NULL};
    const char *name = last_part_with(path, "");
    if (!st_text_is_one_of(st_str_of(name), names))
        return NULL;

    const char *users = last_part_with(path, "users/");
    bool is_personal = users != NULL && strchr(users + strlen("users/"), '/') == name - 1;
    return is_personal && strcmp(name, "USER.md") == 0 ? users : name;
}

static const char *note_name(const char *path)
{
    const char *inner = strstr(path, "/memory/");
    if (st_text_starts(st_str_of(path), "memory/"))
        return path;
    return inner != NULL ? inner + 1 : NULL;
}

bool st_memory_path_parse(const char *path, struct st_memory_path *out)
{
    size_t size = strlen(path);
    if (size < strlen(".md") || strcmp(path + size - strlen(".md"), ".md") != 0)
        return false;

    const char *note = note_name(path);
    const char *name = note != NULL ? note : curated_name(path);
    if (name == NULL)
        return false;
    *out = (struct st_memory_path){{path, (size_t)(name - path)}, name, note == NULL};
    return true;
}

static struct st_pathname workspace_of(const strata *s, const struct st_memory_path *file)
{
    return st_path_in(s->files->root, "%.*s", (int)file->folder.n, file->folder.p);
}

enum { BESIDE_WORKSPACE, IN_NAMED_STATE, IN_USUAL_STATE, DATABASE_PLACES };

/* "": there is none at that place. A service has no environment, so the first place needs none. */
static struct st_pathname database_at(const strata *s, const struct st_memory_path *file, int place)
{
    const char *named = getenv("OPENCLAW_STATE_DIR"), *home = getenv("HOME");
    struct st_pathname path = {""};
    if (place == BESIDE_WORKSPACE)
        path = st_path_in(workspace_of(s, file).text, "../" DATABASE);
    else if (place == IN_NAMED_STATE && named != NULL)
        path = st_path_in(named, DATABASE);
    else if (place == IN_USUAL_STATE && home != NULL)
        path = st_path_in(home, ".openclaw/" DATABASE);
    return st_exists(path.text) ? path : (struct st_pathname){""};
}

bool st_openclaw_is_near(const strata *s, const struct st_memory_path *file)
{
    for (int place = 0; place < DATABASE_PLACES; place++)
        if (database_at(s, file, place).text[0] != '\0')
            return true;
    return false;
}

/* --- the key of a workspace ------------------------------------------------------------------- */

static bool run_sha256(const char *text, char out[SHA256_SIZE + 1])
{
    ST_AUTO(st_buf_release) struct st_buf printed = st_buf_new();
    struct st_process p = {
        .kind = ST_PROCESS_DETACHED,
        .argv = (const char *[]){"/bin/sh", "-c", "PATH=$PATH:/usr/bin; sha256sum || shasum -a 256",
                                 NULL},
        .input = st_str_of(text),
        .take = st_process_take_output,
        .arg = &printed};
    if (st_process_run(&p) != 0 || printed.n < SHA256_SIZE)
        return false;

    memcpy(out, printed.p, SHA256_SIZE);
    out[SHA256_SIZE] = '\0';
    return true;
}

/* It is the SHA-256 of the real path. The library has no code for that, so a file keeps each result. */
static bool workspace_key(const strata *s, const struct st_memory_path *file,
                          char out[SHA256_SIZE + 1])
{
    char real[ST_PATH_SIZE];
    if (!st_real_path(workspace_of(s, file).text, real))
        return false;

    struct st_pathname kept =
        st_path_in(s->files->home, "openclaw-%016" PRIx64, st_checksum(real, strlen(real)));
    if (st_file_head(kept.text, out, SHA256_SIZE + 1) == SHA256_SIZE)
        return true;
    if (!run_sha256(real, out))
        return false;

    struct st_fault ignored;
    (void)st_file_put_shared(s->log.env, kept.text, st_str_of(out), true, &ignored);
    return true;
}

/* --- the marks -------------------------------------------------------------------------------- */

static const char marks_of_name[] =
    "SELECT entry_key, json_extract(value_json, '$.originClass') FROM plugin_state_entries "
    "WHERE plugin_id = 'core:memory-artifact-provenance' AND namespace = 'workspace-files' "
    "AND json_extract(value_json, '$.relativePath') = ?";

static struct st_str text_in_column(sqlite3_stmt *row, int column)
{
    return st_str_of((const char *)sqlite3_column_text(row, column));
}

/* Each agent of the Gateway may have a file with this name. */
static bool read_rows(const strata *s, const struct st_memory_path *file, sqlite3_stmt *rows,
                      enum st_trust_mark *out)
{
    char key[SHA256_SIZE + 1] = "";
    int step = sqlite3_step(rows);
    if (step == SQLITE_ROW && !workspace_key(s, file, key))
        return false;

    for (; step == SQLITE_ROW; step = sqlite3_step(rows)) {
        if (!st_text_starts(text_in_column(rows, 0), key))
            continue;
        bool is_trusted = st_str_equal(text_in_column(rows, 1), ST_STR("agent"));
        *out = is_trusted && *out != ST_TRUST_DENIED ? ST_TRUST_GIVEN : ST_TRUST_DENIED;
    }
    return step == SQLITE_DONE;
}

static bool read_database(const strata *s, const struct st_memory_path *file, const char *path,
                          enum st_trust_mark *out)
{
    sqlite3 *db = NULL;
    sqlite3_stmt *rows = NULL;
    bool is_read = false;
    if (sqlite3_open_v2(path, &db, SQLITE_OPEN_READONLY, NULL) == SQLITE_OK) {
        sqlite3_busy_timeout(db, BUSY_WAIT_MS);
        if (sqlite3_prepare_v2(db, marks_of_name, -1, &rows, NULL) != SQLITE_OK)
            is_read = strstr(sqlite3_errmsg(db), "no such table") != NULL; /* it has no marks yet */
        else if (sqlite3_bind_text(rows, 1, file->name, -1, SQLITE_STATIC) == SQLITE_OK)
            is_read = read_rows(s, file, rows, out);
    }
    sqlite3_finalize(rows);
    sqlite3_close(db);
    return is_read;
}

int st_openclaw_mark(strata *s, const struct st_memory_path *file, enum st_trust_mark *out)
{
    *out = ST_TRUST_UNMARKED;
    for (int place = 0; place < DATABASE_PLACES && *out == ST_TRUST_UNMARKED; place++) {
        struct st_pathname path = database_at(s, file, place);
        if (path.text[0] == '\0' || read_database(s, file, path.text, out))
            continue;

        /* A sandbox may close the database to an agent of another client, in a folder of its own. */
        bool has_soul = st_exists(st_path_in(workspace_of(s, file).text, "SOUL.md").text);
        if (place == BESIDE_WORKSPACE || has_soul)
            return st_lib_fail(
                s, ST_UNAVAILABLE,
                "cannot read in %.300s whether OpenClaw trusts the file, so it is not "
                "shared yet",
                path.text);
    }
    return STRATA_OK;
}
