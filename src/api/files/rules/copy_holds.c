/*
 * copy_holds.c - puts a new file on hold if it is a private file under another name, a copy of one, or an archive.
 *
 * The screen cannot read an archive, so the operator allows the archives of each folder. Even there, an archive is
 * held if it is named after a private file. A text that is shared already is never held.
 */
#include "api/files/rules/copy_holds.h"

#include "api/files/disk/replacing.h"
#include "api/files/recording/new_secrets.h"
#include "api/files/rules/erased_paths.h"
#include "api/files/rules/private_files.h"
#include "api/files/versions/known_lines.h"
#include "api/files/versions/presence.h"
#include "base/os/path_names.h"

#include <errno.h>
#include <stdio.h>

/* Unrelated files are often equal if they are shorter than this, as "{}\n" is. Bytes. */
#define COPY_SIZE_MIN 4
/* And they often begin alike, with a heading. Bytes. */
#define COMMON_START_SIZE 24

struct new_file {
    strata *s;
    const char *path;
    struct st_str text;
    struct st_file_identity identity;
    struct st_file_stamp stamp;
    bool is_archive;
    struct st_map original_names; /* of an archive; the scopes are their checksums */
};

/* --- what is shared already ------------------------------------------------------------------- */

static bool was_shared_as(strata *s, const char *path, struct st_str text)
{
    struct st_shared_past past;
    strata *records = st_files_records(s);
    return records != NULL && strlen(path) <= ST_FILE_PATH_MAX &&
           st_erased_cover(&s->files->erased, st_str_of(path)) == NULL &&
           st_shared_past_read(records, path, text, &past) == STRATA_OK &&
           (past.has_text || past.had_text);
}

/* Whether a shared file has the text now, or this path once had it. */
static bool is_shared(strata *s, const char *path, struct st_str text)
{
    size_t checksum = (size_t)st_checksum(text.p, text.n);
    return st_map_get(&s->files->privacy.known, checksum, ST_STR(ST_KNOWN_TEXT)) != 0 ||
           was_shared_as(s, path, text);
}

static int survey_once(strata *s)
{
    struct st_privacy *privacy = &s->files->privacy;
    if (privacy->is_surveyed)
        return STRATA_OK;

    const struct st_file_list *r = &s->files->registry;
    for (const struct st_file_entry *e = r->list; e < r->list + r->count; e++)
        if (e->kind == ST_ENTRY_FILE && !e->file.held)
            *st_map_at(&privacy->known, (size_t)e->content, ST_STR(ST_KNOWN_TEXT)) = 1;

    int code = st_private_files_survey(s, ST_SURVEY_ALL);
    privacy->is_surveyed = code == STRATA_OK;
    return code;
}

/* --- archives --------------------------------------------------------------------------------- */

/* "./" for the top, else "./DIR/". */
static struct st_pathname folder_of(const char *path)
{
    return st_path_in(".", "%.*s", (int)(strlen(path) - st_name_of_path(path).n), path);
}

/* It has a folder on each line. So an answer lasts even if all archives of the folder are deleted. */
static struct st_pathname allowed_folders_file(const strata *s)
{
    return st_path_in(s->log.dir, "views/archive-folders");
}

static bool shares_archive(strata *records, const char *folder)
{
    ST_AUTO(st_buf_release) struct st_buf paths = st_buf_new();
    if (records != NULL && st_lib_begin(records) == STRATA_OK)
        (void)st_lib_end_with(records,
                              st_tracked_paths_below(records, folder + strlen("./"), &paths));

    for (struct st_str rest = st_buf_str(&paths); rest.n > 0;) {
        const char *path = st_take_until(&rest, '\0').p;
        if (!st_name_is_archive(path) || strcmp(folder_of(path).text, folder) != 0)
            continue;
        ST_AUTO(st_tracked_end) struct st_tracked t = st_tracked_begin_unlisted(records, path);
        if (st_tracked_read(&t) == STRATA_OK && t.text.line_count > 0 && !st_tracked_is_deleted(&t))
            return true;
    }
    return false;
}

static bool is_in_allowed_folder(strata *s, const char *path)
{
    enum { UNKNOWN, SHARES_NONE, SHARES_ONE };
    struct st_pathname folder = folder_of(path);
    if (s->log.dir[0] != '\0' && st_file_has_line(allowed_folders_file(s).text, folder.text))
        return true;

    size_t key = (size_t)st_checksum(folder.text, strlen(folder.text));
    size_t *answer = st_map_at(&s->files->privacy.known, key, ST_STR(ST_KNOWN_FOLDER));
    if (*answer == UNKNOWN)
        *answer = shares_archive(st_files_records(s), folder.text) ? SHARES_ONE : SHARES_NONE;
    return *answer == SHARES_ONE;
}

/* `strata backup` takes any name. It writes gzip's format, and lists the path in the state directory. */
static bool is_own_backup(strata *s, const char *path, struct st_str text)
{
    ST_AUTO(st_buf_release) struct st_buf list = st_buf_new();
    struct st_fault ignored;
    if (s->log.dir[0] == '\0' || !st_text_starts(text, "\x1f\x8b"))
        return false;

    (void)st_file_get(st_path_in(s->log.dir, "backups").text, ST_FILE_SIZE_MAX, &list, NULL,
                      &ignored);
    return strstr(st_buf_text(&list), st_path_in(s->files->root, "%s\n", path).text) != NULL;
}

static void add_original_name(void *names, struct st_original_name original)
{
    ST_AUTO(st_buf_release) struct st_buf name = st_buf_new();
    st_buf_add_str(&name, original.stem);
    if (!original.is_packed_folder)
        st_buf_add_str(&name, original.extension);
    *st_map_at(names, (size_t)st_checksum(name.p, name.n), ST_STR("")) = 1;
}

/* Whether the archive is named after any part of the path. */
static bool is_named_after(const struct new_file *file, struct st_str path)
{
    while (path.n > 0) {
        struct st_str name = st_take_until(&path, '/');
        if (st_map_get(&file->original_names, (size_t)st_checksum(name.p, name.n), ST_STR("")) != 0)
            return true;
    }
    return false;
}

static bool is_backup_of(const struct new_file *file, const struct st_fingerprint *p)
{
    if (p->kind != ST_PRIVATE_HELD_SECRET) {
        bool is_private_itself = p->is_root || (p->kind != ST_PRIVATE_IGNORED && !p->is_folder);
        return is_private_itself && is_named_after(file, st_name_of_path(p->path)) &&
               !st_name_is_archive(p->path);
    }

    /* Rotating a log ends its hold. gzip gives the archive the log's time, and else it is at least born before. */
    uint64_t made_ns = (uint64_t)file->stamp.mtime_ns;
    if (file->identity.birth_ns != 0 && file->identity.birth_ns < made_ns)
        made_ns = file->identity.birth_ns;
    bool was_held_then = p->hold_ended_ns == 0 || made_ns <= p->hold_ended_ns;
    return was_held_then && is_named_after(file, st_str_of(p->path));
}

/* A file that this very update puts on hold has no fingerprint yet. */
static const char *find_newly_held(const struct new_file *file)
{
    strata *s = file->s;
    const struct st_file_list *r = &s->files->registry;
    for (const struct st_file_entry *e = r->list; e < r->list + r->count; e++) {
        struct st_file_stamp stamp;
        if (e->kind != ST_ENTRY_FILE || !is_named_after(file, st_str_of(e->path)) ||
            st_name_is_archive(e->path) || st_files_stamp(s, e->path, &stamp) != ST_TYPE_FILE)
            continue;
        if (st_refusal_is_hold(e->refusal))
            return e->path;
        if (s->files->preview != NULL || st_entry_unchanged(e, &stamp))
            continue;

        ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
        struct st_found_secret secret;
        (void)st_files_read(s, st_path_in(s->files->root, "%s", e->path).text, &text, NULL);
        if (st_new_secret_find(s, (struct st_outgoing_text){e->path, .text = st_buf_str(&text)},
                               &secret))
            return e->path;
    }
    return NULL;
}

static const char *find_packed(struct new_file *file)
{
    st_name_each_original(st_name_of_path(file->path), add_original_name, &file->original_names);
    const struct st_fingerprint *p = st_fingerprint_next(file->s, NULL);
    while (p != NULL && (p->kind == ST_PRIVATE_MAIN_TREE || !is_backup_of(file, p)))
        p = st_fingerprint_next(file->s, p);

    const char *original = p != NULL ? p->path : find_newly_held(file);
    return st_map_release(&file->original_names) ? original : file->path;
}

/* --- copies and new names --------------------------------------------------------------------- */

static bool has_text_of(const struct new_file *file, const struct st_fingerprint *p)
{
    size_t size_min = p->size == file->text.n ? COPY_SIZE_MIN : COMMON_START_SIZE;
    if (p->size < size_min || !st_fingerprint_starts(p, file->text))
        return false;

    /* Builds and editors copy ordinary files to ignored names. Then the older file is the original. */
    bool is_older =
        file->stamp.ctime_ns != 0 && (uint64_t)file->stamp.ctime_ns < p->identity.birth_ns;
    if (is_older && p->kind == ST_PRIVATE_IGNORED)
        return false;
    return !is_shared(file->s, p->path, (struct st_str){file->text.p, p->size});
}

static bool is_copy_of(const struct new_file *file, const struct st_fingerprint *p)
{
    /* Another file may take the place of a held one, so there only the inode counts. */
    struct st_file_identity identity = file->identity;
    if (p->kind > ST_PRIVATE_IGNORED)
        identity.place_key = 0;
    bool is_renamed = st_file_identity_matches(identity, p->identity) &&
                      !was_shared_as(file->s, p->path, file->text);
    if (!is_renamed && !has_text_of(file, p))
        return false;

    /* The answer for a folder covers its held archives, also after they are renamed. */
    if (p->kind == ST_PRIVATE_HELD_ARCHIVE && file->is_archive)
        return is_in_allowed_folder(file->s, file->path) && !is_in_allowed_folder(file->s, p->path);
    return true;
}

/* Only `track` ends a rule. So if the file was private under this very name, the operator wants it shared. */
static bool was_private_itself(const struct new_file *file, const struct st_fingerprint *p)
{
    return p->kind <= ST_PRIVATE_IGNORED && st_path_same(file->s->files->root, p->path, file->path);
}

static const char *find_renamed_folder(strata *s, const char *path)
{
    for (const char *end = strchr(path, '/'); end != NULL; end = strchr(end + 1, '/')) {
        struct st_pathname folder;
        snprintf(folder.text, sizeof folder.text, "%.*s", (int)(end - path), path);
        struct st_file_identity identity =
            st_file_identity_of(s, s->files->root, st_str_of(folder.text));
        for (const struct st_fingerprint *p = st_fingerprint_next(s, NULL); p != NULL;
             p = st_fingerprint_next(s, p))
            if (st_file_identity_matches(identity, p->identity) &&
                !st_path_same(s->files->root, p->path, folder.text))
                return p->path;
    }
    return NULL;
}

static const char *find_original(struct new_file *file)
{
    strata *s = file->s;
    const char *original = NULL;
    for (const struct st_fingerprint *p = st_fingerprint_next(s, NULL); p != NULL;
         p = st_fingerprint_next(s, p)) {
        if (was_private_itself(file, p))
            return NULL;
        if (original == NULL && is_copy_of(file, p))
            original = p->path;
    }
    if (original == NULL)
        original = find_renamed_folder(s, file->path);
    return original == NULL && file->is_archive ? find_packed(file) : original;
}

/* --- the verdict and the answer --------------------------------------------------------------- */

int st_new_file_screen(strata *s, const struct st_file_entry *e, struct st_str text,
                       enum st_file_refusal *refusal)
{
    bool could_leave = *refusal == ST_REFUSAL_NONE || *refusal == ST_REFUSAL_SECRET;
    if (!could_leave || text.n == 0 || e == s->files->privacy.allowed)
        return STRATA_OK;
    if (e->scope == ST_SCOPE_LOCAL && !st_path_is_screened(s, e->path))
        return STRATA_OK;
    int code = survey_once(s);
    if (code != STRATA_OK)
        return code;

    struct new_file file = {s, e->path, text,
                            .identity = st_file_identity_of(s, s->files->root, st_str_of(e->path))};
    file.is_archive = st_name_is_archive(e->path) || is_own_backup(s, e->path, text);
    (void)st_files_stamp(s, e->path, &file.stamp);
    const char *original = find_original(&file);

    /* An edit leaves most of a private text in its copy, so it does not end the hold. */
    bool stays_held = e->refusal == ST_REFUSAL_COPY && (original != NULL || !file.is_archive);
    bool is_copy = original != NULL || stays_held;
    bool is_unreadable =
        file.is_archive && *refusal == ST_REFUSAL_NONE && !is_in_allowed_folder(s, e->path);
    if ((!is_copy && !is_unreadable) || is_shared(s, e->path, text))
        return STRATA_OK;

    *refusal = is_copy ? ST_REFUSAL_COPY : ST_REFUSAL_ARCHIVE;
    if (stays_held)
        return st_lib_fail(s, ST_DENIED, "%s", e->reason);
    if (is_copy)
        return st_lib_fail(s, ST_DENIED,
                           "it seems to come from %s, which is private, so nothing was recorded",
                           original);
    return st_lib_fail(s, ST_DENIED,
                       "an archive cannot be screened for secrets, so nothing was recorded");
}

int st_new_file_allow(strata *s, const struct st_file_entry *e, const char *where)
{
    struct st_privacy *privacy = &s->files->privacy;
    privacy->allowed = e;

    /* The answer also covers the later files of a renamed folder within `where`. */
    size_t first = strcmp(where, "./") == 0 ? 0 : st_text_trim(st_str_of(where), "/").n;
    for (size_t size = first; size <= strlen(e->path); size++) {
        if (e->path[size] != '/' && e->path[size] != '\0')
            continue;
        uint64_t key =
            st_file_identity_of(s, s->files->root, (struct st_str){e->path, size}).inode_key;
        *st_map_at(&privacy->known, (size_t)key, ST_STR(ST_KNOWN_ALLOWED)) = key != 0;
    }

    struct st_pathname list = allowed_folders_file(s), folder = folder_of(e->path);
    bool allows_folder =
        e->refusal == ST_REFUSAL_ARCHIVE && !st_file_has_line(list.text, folder.text);
    if (allows_folder && !st_file_print(list.text, ST_FILE_APPEND, "%s\n", folder.text))
        return st_lib_fail_system(s, -errno, "write", list.text);
    return STRATA_OK;
}
