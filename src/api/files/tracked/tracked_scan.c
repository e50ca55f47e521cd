/*
 * tracked_scan.c - finds new files on disk.
 *
 * A new name changes the times of its directory. So each directory that a rule reaches has an entry,
 * and only one whose time has changed is read.
 */
#include "api/files/tracked/tracked_rules.h"

#include "api/files/tracked/tracked_differences.h"
#include "api/files/tracked/tracked_skipped_names.h"

#include <errno.h>
#include <stdio.h>

/* As `looked_ns`: the next update has to read the directory again. */
#define SCAN_AGAIN (-1)

static bool is_scanned(const struct st_file_entry *e)
{
    bool is_folder = e->kind == ST_ENTRY_FOLDER || e->kind == ST_ENTRY_RULE;
    return is_folder && e->scope != ST_SCOPE_NONE && !e->is_dropped;
}

/* 0: it is no directory. */
static int64_t changed_ns(strata *s, const struct st_file_entry *e)
{
    struct st_pathname folder = st_folder_of(e);
    size_t size = strlen(folder.text);
    if (size > 0)
        folder.text[size - 1] = '\0'; /* with its slash, a link would be followed */

    struct st_file_stamp stamp;
    enum st_file_type type = st_files_stamp(s, size > 0 ? folder.text : ".", &stamp);
    return type == ST_TYPE_DIRECTORY ? stamp.ctime_ns : 0;
}

bool st_folder_changed(strata *s, const struct st_file_entry *e)
{
    return is_scanned(e) && changed_ns(s, e) != e->looked_ns;
}

/* --- reading one directory -------------------------------------------------------------------- */

struct folder_reading {
    strata *s;
    struct st_pathname folder;
    size_t index; /* of its entry */
    struct st_path_candidates *found;
};

static int add_name(void *arg, const char *name)
{
    struct folder_reading *reading = arg;
    char path[2 * ST_PATH_SIZE];
    int size = snprintf(path, sizeof path, "%s%s", reading->folder.text, name);
    struct st_file_stamp stamp;
    if (st_files_stamp(reading->s, path, &stamp) == ST_TYPE_DIRECTORY)
        memcpy(path + size, "/", sizeof "/");
    if (st_files_entry(reading->s, path) == NULL)
        st_path_candidates_add(reading->found,
                               (struct st_path_candidate){path, .source = reading->index});
    return 0;
}

/* Adds the names that have no entry. */
static int read_folder(strata *s, size_t index, struct st_path_candidates *found)
{
    struct folder_reading reading = {s, st_folder_of(&s->files->registry.list[index]), index,
                                     found};
    char path[ST_PATH_SIZE];
    int code = st_files_path(s, reading.folder.text, path);
    if (code != STRATA_OK)
        return code;

    int result = s->log.env->list(s->log.env->ctx, path, add_name, &reading);
    bool is_read = result == 0 || result == -ENOENT || result == -ENOTDIR;
    return is_read ? STRATA_OK : st_lib_fail_system(s, result, "read", path);
}

static bool is_file_or_directory(strata *s, const char *path)
{
    struct st_file_stamp stamp;
    enum st_file_type type = st_files_stamp(s, path, &stamp);
    return type == ST_TYPE_FILE || type == ST_TYPE_DIRECTORY;
}

/* --- tracking what is new --------------------------------------------------------------------- */

void st_folders_look_again(strata *s, const char *directory)
{
    struct st_file_list *r = &s->files->registry;
    for (struct st_file_entry *e = r->list; e < r->list + r->count; e++)
        if (is_scanned(e) && st_path_is_within(e->path, directory))
            e->looked_ns = SCAN_AGAIN;
    r->counter = r->cursor = 0;
    s->files->changed = s->files->changed_tracked = true;
}

/* A folder that is new here may have been skipped when its files arrived. */
static bool has_unlisted_records(strata *s, const char *folder)
{
    ST_AUTO(st_buf_release) struct st_buf paths = st_buf_new();
    bool reads_all_records = s->files->registry.cursor == 0;
    if (reads_all_records || st_lib_begin(s) != STRATA_OK)
        return false;

    (void)st_lib_end_with(s, st_tracked_paths_below(s, folder, &paths));
    for (struct st_str rest = st_buf_str(&paths); rest.n > 0;)
        if (st_files_entry(s, st_take_until(&rest, '\0').p) == NULL)
            return true;
    return false;
}

static int track_found(strata *s, const struct st_path_candidate *c)
{
    bool is_special = c->scope != ST_SCOPE_NONE && !is_file_or_directory(s, c->path);
    if (c->is_left_out || is_special)
        st_left_out_note(s, c->path);
    if (c->scope == ST_SCOPE_NONE || is_special || st_files_entry(s, c->path) != NULL)
        return STRATA_OK;

    if (strlen(c->path) > ST_FILE_PATH_MAX)
        return st_lib_fail(s, ST_LIMIT, "the path '%.120s...' is over %d bytes; shorten it",
                           c->path, ST_FILE_PATH_MAX);
    if (st_name_check(st_str_of(c->path)) != ST_OK)
        return st_lib_fail(s, ST_INVALID,
                           "the path '%.120s' has control characters, invalid UTF-8, or a space at "
                           "an end; rename it",
                           c->path);
    if (st_path_is_directory(c->path) && has_unlisted_records(s, c->path))
        st_folders_look_again(s, c->path);
    return st_path_candidate_track(s, c) != NULL ? STRATA_OK : s->error.code;
}

static void note_failure(strata *s, size_t index)
{
    struct st_file_entry *e = &s->files->registry.list[index];
    e->looked_ns = SCAN_AGAIN;
    e->has_news = false;
    st_entry_set_problem(s, e, ST_PROBLEM_FOLDER, s->error.message);
}

/* Sets `has_news` of the entry, which stays unless a step of its scan fails. */
static void begin_scan(strata *s, size_t index, struct st_path_candidates *found)
{
    struct st_file_entry *e = &s->files->registry.list[index];
    int64_t ns = changed_ns(s, e);

    /* What a sign has kept out is taken once the sign is gone. */
    uint16_t signs = st_folder_signs(s, e);
    if ((e->signs & ~signs) != 0)
        st_folders_look_again(s, e->path);
    e->signs = signs;

    bool is_settled = ns + ST_STAMP_GRAIN_NS < st_clock_ns(ST_CLOCK_WALL);
    e->looked_ns = is_settled ? ns : SCAN_AGAIN;
    e->has_news = true;
    e->is_dropped = ns == 0 && e->kind == ST_ENTRY_FOLDER;
    st_files_changed(s, e);
    s->files->left_out_may_differ = true;

    if (ns != 0 && read_folder(s, index, found) != STRATA_OK)
        note_failure(s, index);
}

/* Scans the entries from `first` on. New folders go to the end of the list, for the next call. So Git
 * is asked once for each level, not for each folder. */
static int scan_level(strata *s, size_t first, bool all)
{
    ST_AUTO(st_path_candidates_release) struct st_path_candidates found = {0};
    struct st_file_list *r = &s->files->registry;
    size_t end = r->count;
    for (size_t i = first; i < end; i++)
        if (is_scanned(&r->list[i]) && (all || st_folder_changed(s, &r->list[i])))
            begin_scan(s, i, &found);

    int code = st_path_candidates_judge(s, &found);
    for (size_t i = 0; code == STRATA_OK && i < found.count; i++)
        if (track_found(s, &found.list[i]) != STRATA_OK)
            note_failure(s, found.list[i].source);

    for (size_t i = first; i < end; i++) {
        if (!is_scanned(&r->list[i]) || !r->list[i].has_news)
            continue;
        if (code == STRATA_OK)
            st_entry_set_problem(s, &r->list[i], ST_PROBLEM_NONE, "");
        else
            note_failure(s, i);
    }
    return code;
}

int st_folders_scan(strata *s, bool all)
{
    int code = STRATA_OK;
    for (size_t first = 0; code == STRATA_OK && first < s->files->registry.count;) {
        size_t end = s->files->registry.count;
        code = scan_level(s, first, all);
        first = end;
    }
    return code;
}

/* --- naming what is skipped ------------------------------------------------------------------- */

int st_folders_each_skipped(strata *s, st_track_remark_visit *visit, void *arg)
{
    ST_AUTO(st_path_candidates_release) struct st_path_candidates found = {0};
    const struct st_file_list *r = &s->files->registry;
    for (size_t i = 0; i < r->count; i++)
        if (is_scanned(&r->list[i]))
            (void)read_folder(s, i, &found); /* the scan has made a failure a pending item */

    int code = st_path_candidates_judge(s, &found);
    for (size_t i = 0; code == STRATA_OK && i < found.count; i++) {
        const struct st_path_candidate *c = &found.list[i];
        bool is_taken = c->scope != ST_SCOPE_NONE;
        bool is_covered = is_taken || c->skipped != NULL;
        if (!is_covered || strcmp(c->path, ".git/") == 0 || strcmp(c->path, ".strata/") == 0)
            continue;

        bool is_special = !is_file_or_directory(s, c->path);
        if (is_special || !is_taken)
            visit(arg, &(struct st_remark){.kind = ST_REMARK_SKIPPED,
                                           .path = c->path,
                                           .detail = is_special ? ST_SKIP_LINK : c->skipped});
    }
    return code;
}

int st_folders_list_new(strata *s, struct st_buf *out)
{
    ST_AUTO(st_path_candidates_release) struct st_path_candidates found = {0};
    const struct st_file_list *r = &s->files->registry;
    for (size_t i = 0; i < r->count; i++)
        if (st_folder_changed(s, &r->list[i]))
            (void)read_folder(s, i, &found);

    int code = st_path_candidates_judge(s, &found);
    for (size_t i = 0; code == STRATA_OK && i < found.count; i++) {
        const struct st_path_candidate *c = &found.list[i];
        struct st_str path = st_str_of(c->path);
        bool is_shareable = path.n <= ST_FILE_PATH_MAX && st_name_check(path) == ST_OK;
        if (c->scope != ST_SCOPE_NONE && is_shareable && is_file_or_directory(s, c->path))
            st_buf_add(out, path.p, path.n + 1);
    }
    return code;
}

int st_folders_each_misnamed(strata *s, st_track_remark_visit *visit, void *arg)
{
    ST_AUTO(st_path_candidates_release) struct st_path_candidates found = {0};
    const struct st_file_list *r = &s->files->registry;
    for (size_t i = 0; i < r->count; i++)
        if (is_scanned(&r->list[i]) && r->list[i].problem == ST_PROBLEM_FOLDER)
            (void)read_folder(s, i, &found);

    int code = st_path_candidates_judge(s, &found);
    for (size_t i = 0; code == STRATA_OK && i < found.count; i++) {
        const struct st_path_candidate *c = &found.list[i];
        bool is_long = strlen(c->path) > ST_FILE_PATH_MAX;
        const char *reason = is_long ? "the path is too long" : "the name cannot be shared";
        if (c->scope != ST_SCOPE_NONE && (is_long || st_name_check(st_str_of(c->path)) != ST_OK))
            visit(arg, &(struct st_remark){ST_REMARK_SKIPPED, c->path, reason, NULL});
    }
    return code;
}

/* Only then do the other replicas know the folder's name. */
static bool has_paused_file(strata *s, const char *folder)
{
    const struct st_file_list *r = &s->files->registry;
    for (const struct st_file_entry *e = r->list; e < r->list + r->count; e++)
        if (e->kind == ST_ENTRY_FILE && e->content != 0 && !e->is_dropped &&
            st_path_is_within(e->path, folder) && st_entry_is_paused(s, e))
            return true;
    return false;
}

void st_folders_each_paused(strata *s, st_track_remark_visit *visit, void *arg)
{
    const struct st_file_list *r = &s->files->registry;
    for (const struct st_file_entry *e = r->list; e < r->list + r->count; e++) {
        bool has_signs = e->kind == ST_ENTRY_FOLDER && !e->is_dropped && e->signs != 0;
        const char *reason = has_signs ? st_nested_reason(s, e->path) : NULL;
        if (reason != NULL && has_paused_file(s, e->path))
            visit(arg, &(struct st_remark){ST_REMARK_SKIPPED, e->path, reason, NULL});
    }
}
