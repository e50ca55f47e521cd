/*
 * copy_holds.c - puts a save on hold if it is a private file under another name, a copy of one, or a new archive.
 *
 * The screen cannot read an archive, so the operator allows each series of archives, or a folder. Even then, an archive is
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
#include <sys/param.h>

/* Unrelated files are often equal if they are shorter than this, as "{}\n" is. Bytes. */
#define COPY_SIZE_MIN 4
/* A shorter text may be a line of a log, or the headings of an empty note. Bytes. */
#define QUOTE_SIZE 128
/* Lines are compared in this much of a text, from its first change on. Bytes. */
#define COMPARED_SIZE (256 * 1024)
/* A prime, so that all bits of a key count. */
#define FILTER_SIZE 32749

struct screened_file {
    strata *s;
    const char *path;
    struct st_str text;
    struct st_str shared; /* empty: the file is new, or is the empty one that `cp` creates first */
    struct st_map added_lines;
    bool may_have_key[FILTER_SIZE]; /* rules out most private files faster than the map does */
    struct st_sketch sketch;        /* empty, unless most of the text is new */
    struct st_file_identity identity;
    struct st_file_stamp stamp;
    bool is_archive;
    struct st_map original_names; /* of an archive; the scopes are their checksums */
};

/* --- what is shared already ------------------------------------------------------------------- */

/* Whether this is the first such call since the lock was taken. */
static bool is_first(strata *s, const char *step, uint64_t subject)
{
    return ++*st_map_at(&s->files->privacy.known, (size_t)subject, st_str_of(step)) == 1;
}

static bool may_have_records(strata *s, const char *path)
{
    return st_files_records(s) != NULL && strlen(path) <= ST_FILE_PATH_MAX &&
           st_erased_cover(&s->files->erased, st_str_of(path)) == NULL;
}

static bool was_shared_as(strata *s, const char *path, struct st_str text)
{
    struct st_shared_past past;
    return may_have_records(s, path) &&
           st_shared_past_read(st_files_records(s), path, text, &past) == STRATA_OK &&
           (past.has_text || past.had_text);
}

static void add_shared_lines(strata *s, const char *path)
{
    if (!is_first(s, "lines", st_checksum(path, strlen(path))) || !may_have_records(s, path))
        return;

    ST_AUTO(st_tracked_end)
    struct st_tracked t = st_tracked_begin_unlisted(st_files_records(s), path);
    bool is_read = st_tracked_read(&t) == STRATA_OK && st_tracked_read_history(&t) == STRATA_OK;
    for (size_t i = 0; is_read && i < t.text.run_count; i++)
        st_line_set_mark(&s->files->privacy.known, t.text.runs[i].text, true);
}

/* The lines that this path and all small shared files have or had. That is slow, so only a suspect asks. */
static const struct st_map *shared_lines(strata *s, const char *path)
{
    const struct st_file_list *r = &s->files->registry;
    if (is_first(s, "all lines", 0))
        for (const struct st_file_entry *e = r->list; e < r->list + r->count; e++)
            if (e->kind == ST_ENTRY_FILE && e->stamp.size <= COMPARED_SIZE)
                add_shared_lines(s, e->path);
    add_shared_lines(s, path);
    return &s->files->privacy.known;
}

static bool is_shared(strata *s, const char *path, struct st_str text)
{
    size_t checksum = (size_t)st_checksum(text.p, text.n);
    bool has_lines = memchr(text.p, '\0', text.n) == NULL;
    return st_map_get(&s->files->privacy.known, checksum, ST_STR(ST_KNOWN_TEXT)) != 0 ||
           was_shared_as(s, path, text) ||
           (has_lines && st_line_set_covers(shared_lines(s, path), text));
}

static int survey_once(strata *s, enum st_survey_depth depth)
{
    struct st_privacy *privacy = &s->files->privacy;
    if (privacy->is_surveyed || st_map_get(&privacy->known, depth, ST_STR("survey")) != 0)
        return STRATA_OK;

    const struct st_file_list *r = &s->files->registry;
    for (const struct st_file_entry *e = r->list; e < r->list + r->count; e++)
        if (e->kind == ST_ENTRY_FILE && !e->file.held)
            *st_map_at(&privacy->known, (size_t)e->content, ST_STR(ST_KNOWN_TEXT)) = 1;

    int code = st_private_files_survey(s, depth);
    *st_map_at(&privacy->known, depth, ST_STR("survey")) = code == STRATA_OK;
    privacy->is_surveyed = code == STRATA_OK && depth == ST_SURVEY_ALL;
    return code;
}

/* --- archives --------------------------------------------------------------------------------- */

/* "./" for the top, else "./DIR/". */
static struct st_pathname folder_of(const char *path)
{
    return st_path_in(".", "%.*s", (int)(strlen(path) - st_name_of_path(path).n), path);
}

/* Rotated logs, dated exports and releases differ only in their numbers. So their series is "./PATH", with "#" for
 * each number in the name. */
static struct st_pathname series_of(const char *path)
{
    struct st_pathname series = folder_of(path);
    size_t size = strlen(series.text);
    for (const char *at = st_name_of_path(path).p; *at != '\0' && size + 1 < sizeof series.text;) {
        size_t digit_count = strspn(at, "0123456789");
        series.text[size++] = digit_count > 0 ? '#' : *at;
        at += digit_count > 0 ? digit_count : 1;
    }
    series.text[size] = '\0';
    return series;
}

/* Each line has a series, or a folder and "**". So an answer outlasts the archives. */
static struct st_pathname allowed_folders_file(const strata *s)
{
    return st_path_in(s->log.dir, "views/archive-folders");
}

static bool shares_archive_like(strata *records, const char *new_path)
{
    struct st_pathname folder = folder_of(new_path), series = series_of(new_path);
    ST_AUTO(st_buf_release) struct st_buf paths = st_buf_new();
    if (records != NULL && st_lib_begin(records) == STRATA_OK)
        (void)st_lib_end_with(records,
                              st_tracked_paths_below(records, folder.text + strlen("./"), &paths));

    for (struct st_str rest = st_buf_str(&paths); rest.n > 0;) {
        const char *path = st_take_until(&rest, '\0').p;
        if (!st_name_is_archive(path) || strcmp(series_of(path).text, series.text) != 0)
            continue;
        ST_AUTO(st_tracked_end) struct st_tracked t = st_tracked_begin_unlisted(records, path);
        if (st_tracked_read(&t) == STRATA_OK && t.text.line_count > 0 && !st_tracked_is_deleted(&t))
            return true;
    }
    return false;
}

static bool is_allowed_archive(strata *s, const char *path)
{
    enum { UNKNOWN, SHARES_NONE, SHARES_ONE };
    struct st_pathname series = series_of(path);
    struct st_pathname list = allowed_folders_file(s);
    bool has_state = s->log.dir[0] != '\0';
    if (has_state && st_file_has_line(list.text, series.text))
        return true;
    for (int i = 0; has_state && path[i] != '\0'; i++)
        if (path[i] == '/' && st_file_has_line(list.text, st_path_in(".", "%.*s/**", i, path).text))
            return true;

    size_t key = (size_t)st_checksum(series.text, strlen(series.text));
    size_t *answer = st_map_at(&s->files->privacy.known, key, ST_STR(ST_KNOWN_SERIES));
    if (*answer == UNKNOWN)
        *answer = shares_archive_like(st_files_records(s), path) ? SHARES_ONE : SHARES_NONE;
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
static bool is_named_after(const struct screened_file *file, struct st_str path)
{
    while (path.n > 0) {
        struct st_str name = st_take_until(&path, '/');
        if (st_map_get(&file->original_names, (size_t)st_checksum(name.p, name.n), ST_STR("")) != 0)
            return true;
    }
    return false;
}

static bool is_backup_of(const struct screened_file *file, const struct st_fingerprint *p)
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
static const char *find_newly_held(const struct screened_file *file)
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

static const char *find_packed(struct screened_file *file)
{
    st_name_each_original(st_name_of_path(file->path), add_original_name, &file->original_names);
    const struct st_fingerprint *p = st_fingerprint_next(file->s, NULL);
    while (p != NULL && (p->kind >= ST_PRIVATE_MAIN_TREE || !is_backup_of(file, p)))
        p = st_fingerprint_next(file->s, p);

    const char *original = p != NULL ? p->path : find_newly_held(file);
    return st_map_release(&file->original_names) ? original : file->path;
}

/* --- copies and new names --------------------------------------------------------------------- */

static bool is_editor_backup(const char *backup, const char *path)
{
    struct st_str suffix = st_str_of(backup);
    return st_take_text(&suffix, path) &&
           st_name_is_one_of(suffix, "~ .~*~ .bak* .orig .old .tmp*");
}

/* Whether the private file was made from this one, as by a build or from a template. */
static bool is_source_of(const struct screened_file *file, const struct st_fingerprint *p)
{
    const struct st_file_stamp *stamp = &file->stamp;
    struct st_str name = st_name_of_path(file->path);
    bool has_same_name = st_str_equal(name, st_name_of_path(p->path));
    bool has_same_text = p->size == MIN(file->text.n, ST_FINGERPRINT_START_SIZE) &&
                         st_fingerprint_starts(p, file->text);
    bool is_older = stamp->ctime_ns != 0 && (uint64_t)stamp->ctime_ns < p->identity.birth_ns;

    /* A save by rename, or a move to another disk, makes a private file younger than its backup. */
    if (p->kind != ST_PRIVATE_IGNORED) {
        bool is_twin = has_same_text && !has_same_name;
        return is_older && (is_twin || st_name_is_one_of(name, "*example* *sample* *template*"));
    }

    /* A source that was edited after the last build is the younger one. */
    bool is_built = st_name_is_one_of(st_str_of(p->path), "dist/* */dist/* build/* */build/*");
    if (is_built && has_same_name && !has_same_text)
        return true;

    /* `cp` keeps the birth time of a file that it overwrites, and so does a rename. */
    if (file->shared.n > 0)
        return (has_same_name && !has_same_text) ||
               (stamp->ctime_ns != 0 && stamp->ctime_ns < p->ctime_ns);

    bool is_born_before =
        file->identity.birth_ns != 0 && file->identity.birth_ns < p->identity.birth_ns;
    bool may_be_renamed = stamp->ctime_ns != stamp->mtime_ns;
    return is_older || (is_born_before && !may_be_renamed);
}

static bool is_like(const struct screened_file *file, const struct st_fingerprint *p,
                    const struct st_map *ignored)
{
    bool may_be_like = false;
    for (size_t i = 0; i < ST_SKETCH_LINES; i++)
        may_be_like |= file->may_have_key[(size_t)p->sketch.keys[i] % FILTER_SIZE];
    if (!may_be_like)
        return false;
    return st_sketch_is_within(&p->sketch, &file->added_lines, ignored) ||
           st_sketch_is_part_of(&file->sketch, &p->sketch, ignored);
}

/* Notes quote logs and share headings, and neither makes them copies. */
static bool may_only_quote(const struct screened_file *file, const struct st_fingerprint *p)
{
    bool is_ordinary_edit =
        file->shared.n > 0 && file->sketch.keys[0] == 0 && p->sketch.keys[0] != 0;
    bool is_small_part = p->size < QUOTE_SIZE && p->size < file->text.n / 4;
    return is_small_part ||
           (is_ordinary_edit && p->kind == ST_PRIVATE_IGNORED && p->size != file->text.n);
}

/* A sketch misses short and binary texts, and one private line in a long template. So an equal start counts too. */
static bool has_text_of(const struct screened_file *file, const struct st_fingerprint *p)
{
    size_t size_min = p->size == file->text.n ? COPY_SIZE_MIN : ST_COMMON_SIZE;
    bool has_start = p->size >= size_min && st_fingerprint_starts(p, file->text) &&
                     !st_fingerprint_starts(p, file->shared);
    bool is_suspect = has_start || is_like(file, p, &(struct st_map){0});
    if (!is_suspect || may_only_quote(file, p) || is_source_of(file, p))
        return false;
    if (has_start)
        return !is_shared(file->s, p->path, (struct st_str){file->text.p, p->size});
    return is_like(file, p, shared_lines(file->s, p->path));
}

static bool is_copy_of(const struct screened_file *file, const struct st_fingerprint *p)
{
    if (p->kind == ST_PRIVATE_IGNORED && is_editor_backup(p->path, file->path))
        return false;

    /* A template is local only as a dot file, and a README often quotes it. */
    if (st_name_is_template(p->path) && st_text_starts(st_name_of_path(p->path), ".env"))
        return false;

    /* Another file may take the place of a held one, so there only the inode counts. */
    struct st_file_identity identity = file->identity;
    if (p->kind > ST_PRIVATE_IGNORED || file->shared.n > 0)
        identity.place_key = 0;
    bool is_renamed = st_file_identity_matches(identity, p->identity) &&
                      !was_shared_as(file->s, p->path, file->text);
    if (!is_renamed && !has_text_of(file, p))
        return false;

    /* An answer covers the held archives of its series or folder, also after they are renamed. */
    if (p->kind == ST_PRIVATE_HELD_ARCHIVE && file->is_archive)
        return is_allowed_archive(file->s, file->path) && !is_allowed_archive(file->s, p->path);
    return true;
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

static const char *find_original(struct screened_file *file)
{
    strata *s = file->s;
    const char *original = NULL;
    bool is_new = file->shared.n == 0;
    for (const struct st_fingerprint *p = st_fingerprint_next(s, NULL); p != NULL;
         p = st_fingerprint_next(s, p)) {
        /* Only `track` ends a rule. So if the file was private under this very name, the operator wants it shared. */
        bool is_own = st_path_same(s->files->root, p->path, file->path);
        if (is_own && is_new && p->kind <= ST_PRIVATE_IGNORED)
            return NULL;
        if (original == NULL && (is_new || !is_own) && is_copy_of(file, p))
            original = p->path;
    }
    if (original == NULL && is_new)
        original = find_renamed_folder(s, file->path);
    return original == NULL && file->is_archive ? find_packed(file) : original;
}

/* --- the verdict and the answer --------------------------------------------------------------- */

static struct st_str compared_part(struct st_str text, size_t start)
{
    return (struct st_str){text.p + start, MIN(text.n - start, COMPARED_SIZE)};
}

/* Finds what the save adds, and returns the survey that it is worth. An ordinary edit keeps most lines. */
static enum st_survey_depth read_change(struct screened_file *file)
{
    size_t start = 0;
    for (size_t i = 0;
         i < MIN(file->text.n, file->shared.n) && file->text.p[i] == file->shared.p[i]; i++)
        if (file->text.p[i] == '\n')
            start = i + 1;
    st_line_set_mark(&file->added_lines, compared_part(file->text, start), true);
    for (size_t i = 0; i < file->added_lines.count; i++)
        file->may_have_key[file->added_lines.list[i].scope % FILTER_SIZE] = true;
    st_line_set_mark(&file->added_lines, compared_part(file->shared, start), false);

    struct st_sketch sketch = st_sketch_of(compared_part(file->text, 0));
    bool is_extended = file->shared.n > 0 && start == file->shared.n;
    bool is_rewritten =
        !is_extended && st_sketch_is_within(&sketch, &file->added_lines, &(struct st_map){0});
    if (is_rewritten)
        file->sketch = sketch;
    if (file->shared.n == 0 || file->is_archive)
        return ST_SURVEY_ALL;
    return is_rewritten ? ST_SURVEY_KNOWN : ST_SURVEY_NONE;
}

int st_copy_screen(strata *s, const struct st_file_entry *e, struct st_str text,
                   struct st_str shared, enum st_file_refusal *refusal)
{
    bool could_leave = *refusal == ST_REFUSAL_NONE || *refusal == ST_REFUSAL_SECRET;
    if (!could_leave || text.n == 0 || e == s->files->privacy.allowed)
        return STRATA_OK;
    if (e->scope == ST_SCOPE_LOCAL && !st_path_is_of_whole(s, e->path))
        return STRATA_OK;

    struct screened_file file = {s, e->path, text, .shared = shared};
    file.is_archive = st_name_is_archive(e->path) || is_own_backup(s, e->path, text);
    (void)st_files_stamp(s, e->path, &file.stamp);

    /* A shared file does not become private by a hard link from a private place. */
    if (shared.n == 0 || file.stamp.inode != e->stamp.inode || e->refusal != ST_REFUSAL_NONE)
        file.identity = st_file_identity_of(s, s->files->root, st_str_of(e->path));

    int code = survey_once(s, read_change(&file));
    const char *original = code == STRATA_OK ? find_original(&file) : NULL;
    if (!st_map_release(&file.added_lines))
        return st_lib_no_memory(s);
    if (code != STRATA_OK)
        return code;

    /* An edit leaves most of a private text in a new copy, so it does not end the hold. */
    bool is_new_text = shared.n == 0 && !file.is_archive;
    bool stays_held = e->refusal == ST_REFUSAL_COPY && (original != NULL || is_new_text);
    bool is_copy = original != NULL || stays_held;
    bool is_unreadable =
        file.is_archive && *refusal == ST_REFUSAL_NONE && !is_allowed_archive(s, e->path);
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

int st_copy_allow(strata *s, const struct st_file_entry *e, const char *where)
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

    struct st_pathname list = allowed_folders_file(s), answer = series_of(e->path);
    if (first > 0 && where[first] == '/')
        answer = st_path_in(".", "%s**", where);
    bool is_news = e->refusal == ST_REFUSAL_ARCHIVE && !st_file_has_line(list.text, answer.text);
    if (is_news && !st_file_print(list.text, ST_FILE_APPEND, "%s\n", answer.text))
        return st_lib_fail_system(s, -errno, "write", list.text);
    return STRATA_OK;
}
