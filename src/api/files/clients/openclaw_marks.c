/* openclaw_marks.c - see openclaw_marks.h. */
#include "api/files/clients/openclaw_marks.h"

#include <nettle/base16.h>
#include <nettle/sha2.h>
#include <nettle/version.h>
#include <sqlite3.h>
#include <stdlib.h>

#define DATABASE "state/openclaw.sqlite"
/* The Gateway holds its lock for milliseconds. */
#define BUSY_WAIT_MS 2000
#define SHA256_SIZE  64
/* The state directory within OpenClaw's own container. */
#define CONTAINER_STATE "/home/node/.openclaw"
/* No agent writes a larger memory file. Bytes. */
#define HASHED_SIZE_MAX ((size_t)16 << 20)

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

/* OpenClaw's state directory, or "". A service has no environment, so the first place needs none. */
static struct st_pathname state_at(const strata *s, const struct st_memory_path *file, int place)
{
    const char *named = getenv("OPENCLAW_STATE_DIR"), *home = getenv("HOME");
    if (place == BESIDE_WORKSPACE)
        return st_path_in(workspace_of(s, file).text, "..");
    if (place == IN_NAMED_STATE && named != NULL)
        return st_path_in(named, ".");
    if (place == IN_USUAL_STATE && home != NULL)
        return st_path_in(home, ".openclaw");
    return (struct st_pathname){""};
}

/* "": there is none at that place. */
static struct st_pathname database_at(const strata *s, const struct st_memory_path *file, int place)
{
    struct st_pathname state = state_at(s, file, place), path = st_path_in(state.text, DATABASE);
    return state.text[0] != '\0' && st_exists(path.text) ? path : (struct st_pathname){""};
}

bool st_openclaw_is_near(const strata *s, const struct st_memory_path *file)
{
    for (int place = 0; place < DATABASE_PLACES; place++)
        if (database_at(s, file, place).text[0] != '\0')
            return true;
    return false;
}

/* --- the keys of a workspace ------------------------------------------------------------------ */

static void sha256_in_hex(struct st_str text, char out[SHA256_SIZE + 1])
{
    struct sha256_ctx context;
    uint8_t digest[SHA256_DIGEST_SIZE];
    sha256_init(&context);
    sha256_update(&context, text.n, (const uint8_t *)text.p);
#if NETTLE_VERSION_MAJOR >= 4
    sha256_digest(&context, digest);
#else
    sha256_digest(&context, sizeof digest, digest);
#endif
    base16_encode_update(out, sizeof digest, digest);
    out[SHA256_SIZE] = '\0';
}

/* OpenClaw keys a mark by the SHA-256 of the path that it sees, and that differs in a container. */
struct workspace_keys {
    char on_host[SHA256_SIZE + 1];
    char in_container[SHA256_SIZE + 1]; /* "": it is not mounted in the usual way */
};

static bool has_soul(const char *workspace)
{
    return st_exists(st_path_in(workspace, "SOUL.md").text);
}

/* The usual container mounts the state with the workspaces in it. It may mount another folder over the main one. */
static bool find_keys(const strata *s, const struct st_memory_path *file, int place,
                      struct workspace_keys *out)
{
    char real[ST_PATH_SIZE];
    if (!st_real_path(workspace_of(s, file).text, real))
        return false;
    sha256_in_hex(st_str_of(real), out->on_host);

    struct st_pathname usual = st_path_in(state_at(s, file, place).text, "workspace");
    const char *name = NULL;
    if (place == BESIDE_WORKSPACE)
        name = last_part_with(real, "");
    else if (has_soul(real) && st_exists(usual.text) && !has_soul(usual.text))
        name = "workspace";
    if (name != NULL)
        sha256_in_hex(st_str_of(st_path_in(CONTAINER_STATE, "%s", name).text), out->in_container);
    return true;
}

/* --- the marks -------------------------------------------------------------------------------- */

static const char marks_of_name[] =
    "SELECT entry_key, json_extract(value_json, '$.originClass'), "
    "json_extract(value_json, '$.fileHash') FROM plugin_state_entries "
    "WHERE plugin_id = 'core:memory-artifact-provenance' AND namespace = 'workspace-files' "
    "AND json_extract(value_json, '$.relativePath') = ?";
enum { KEY_COLUMN, ORIGIN_COLUMN, HASH_COLUMN };

static struct st_str text_in_column(sqlite3_stmt *row, int column)
{
    return st_str_of((const char *)sqlite3_column_text(row, column));
}

static bool has_key(struct st_str entry, const struct workspace_keys *keys)
{
    return st_text_starts(entry, keys->on_host) ||
           (keys->in_container[0] != '\0' && st_text_starts(entry, keys->in_container));
}

struct found_mark {
    enum st_trust_mark mark;
    bool is_by_text;
};

/* A container may use any other path. Then a mark that was made for this very text is the file's.
 * `trusted` and `distrusted` have the hashes of the texts that OpenClaw has marked under other paths. */
static void mark_by_text(const strata *s, const struct st_memory_path *file, const char *trusted,
                         const char *distrusted, struct found_mark *out)
{
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    struct st_fault ignored;
    struct st_pathname path = st_path_in(workspace_of(s, file).text, "%s", file->name);
    if (st_file_get(path.text, HASHED_SIZE_MAX, &text, NULL, &ignored) != ST_OK || text.n == 0)
        return;

    char hash[SHA256_SIZE + 1];
    sha256_in_hex(st_buf_str(&text), hash);
    if (strstr(distrusted, hash) != NULL)
        out->mark = ST_TRUST_DENIED;
    else if (strstr(trusted, hash) != NULL)
        out->mark = ST_TRUST_GIVEN;
    out->is_by_text = out->mark != ST_TRUST_UNMARKED;
}

/* Each agent of the Gateway may have a file with this name. */
static bool read_rows(const strata *s, const struct st_memory_path *file, int place,
                      sqlite3_stmt *rows, struct found_mark *out)
{
    struct workspace_keys keys = {"", ""};
    int step = sqlite3_step(rows);
    if (step == SQLITE_ROW && !find_keys(s, file, place, &keys))
        return false;

    ST_AUTO(st_buf_release) struct st_buf trusted = st_buf_new(), distrusted = st_buf_new();
    for (; step == SQLITE_ROW; step = sqlite3_step(rows)) {
        bool is_trusted = st_str_equal(text_in_column(rows, ORIGIN_COLUMN), ST_STR("agent"));
        if (has_key(text_in_column(rows, KEY_COLUMN), &keys))
            out->mark =
                is_trusted && out->mark != ST_TRUST_DENIED ? ST_TRUST_GIVEN : ST_TRUST_DENIED;
        else
            st_buf_add_str(is_trusted ? &trusted : &distrusted, text_in_column(rows, HASH_COLUMN));
    }
    if (step != SQLITE_DONE || trusted.failed || distrusted.failed)
        return false;
    if (out->mark == ST_TRUST_UNMARKED && trusted.n + distrusted.n > 0)
        mark_by_text(s, file, st_buf_text(&trusted), st_buf_text(&distrusted), out);
    return true;
}

static bool read_database(const strata *s, const struct st_memory_path *file, int place,
                          struct found_mark *out)
{
    sqlite3 *db = NULL;
    sqlite3_stmt *rows = NULL;
    bool is_read = false;
    if (sqlite3_open_v2(database_at(s, file, place).text, &db, SQLITE_OPEN_READONLY, NULL) ==
        SQLITE_OK) {
        sqlite3_busy_timeout(db, BUSY_WAIT_MS);
        if (sqlite3_prepare_v2(db, marks_of_name, -1, &rows, NULL) != SQLITE_OK)
            is_read = strstr(sqlite3_errmsg(db), "no such table") != NULL; /* it has no marks yet */
        else if (sqlite3_bind_text(rows, 1, file->name, -1, SQLITE_STATIC) == SQLITE_OK)
            is_read = read_rows(s, file, place, rows, out);
    }
    sqlite3_finalize(rows);
    sqlite3_close(db);
    return is_read;
}

static int find_mark(strata *s, const struct st_memory_path *file, struct found_mark *out)
{
    *out = (struct found_mark){.mark = ST_TRUST_UNMARKED};
    for (int place = 0; place < DATABASE_PLACES && out->mark == ST_TRUST_UNMARKED; place++) {
        struct st_pathname path = database_at(s, file, place);
        if (path.text[0] == '\0' || read_database(s, file, place, out))
            continue;

        /* A sandbox may close the database to an agent of another client, in a folder of its own. */
        if (place == BESIDE_WORKSPACE || has_soul(workspace_of(s, file).text))
            return st_lib_fail(
                s, ST_UNAVAILABLE,
                "cannot read in %.300s whether OpenClaw trusts the file, so it is not "
                "shared yet",
                path.text);
    }
    return STRATA_OK;
}

int st_openclaw_mark(strata *s, const struct st_memory_path *file, enum st_trust_mark *out)
{
    struct found_mark found;
    int code = find_mark(s, file, &found);
    *out = found.mark;
    return code;
}

bool st_openclaw_distrusts_by_text(strata *s, const struct st_memory_path *file)
{
    struct found_mark found;
    return find_mark(s, file, &found) == STRATA_OK && found.mark == ST_TRUST_DENIED &&
           found.is_by_text;
}
