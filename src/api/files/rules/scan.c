/*
 * scan.c - finds new files on disk.
 *
 * A new name changes the times of its directory. So each directory that a rule reaches has an entry,
 * and only one whose time has changed is read. The time of its .gitignore counts as its own.
 */
#include "api/files/rules/scan.h"

#include "api/files/clients/folder_signs.h"
#include "api/files/list/entry_state.h"
#include "api/files/list/followed_links.h"
#include "api/files/recording/emptied_folders.h"
#include "api/files/rules/candidates.h"
#include "api/files/rules/claude_imports.h"
#include "api/files/rules/file_facts.h"
#include "api/files/rules/ignore_rules.h"
#include "api/files/rules/ignored_shared.h"
#include "api/files/rules/kept_from_git.h"
#include "api/files/rules/left_out.h"
#include "api/files/rules/new_folders.h"
#include "api/files/rules/private_files.h"
#include "api/files/rules/skill_links.h"
#include "api/files/rules/staying.h"
#include "api/files/versions/presence.h"
#include "base/os/path_names.h"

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

/* All 0 if the folder had none at its last scan. */
static struct st_file_stamp ignore_file_stamp(strata *s, const struct st_file_entry *e)
{
    struct st_file_stamp stamp = {0};
    if ((e->directory.signs & ST_HAS_IGNORE_FILE) == 0)
        return stamp;

    struct st_pathname path = st_path_in(".", "%s.gitignore", st_folder_of(e).text);
    return st_files_stamp(s, path.text, &stamp) == ST_TYPE_FILE ? stamp : (struct st_file_stamp){0};
}

static int64_t later_of(int64_t a, int64_t b)
{
    return a > b ? a : b;
}

/* An editor may take info/exclude away for a moment, so a missing one counts as unchanged. */
static uint64_t exclude_ns(strata *s, const struct st_file_entry *e)
{
    struct st_file_stamp stamp;
    bool is_known = e->kind == ST_ENTRY_RULE && e->is_whole &&
                    st_files_stamp(s, ".git/info/exclude", &stamp) == ST_TYPE_FILE;
    return is_known ? (uint64_t)stamp.ctime_ns : e->directory.exclude_ns;
}

bool st_folder_changed(strata *s, const struct st_file_entry *e)
{
    if (exclude_ns(s, e) != e->directory.exclude_ns)
        return true;
    return is_scanned(e) &&
           later_of(changed_ns(s, e), ignore_file_stamp(s, e).ctime_ns) != e->looked_ns;
}

/* --- nested repositories and the like --------------------------------------------------------- */

/* Whether a file or a rule within a skipped folder is tracked all the same. */
static bool has_tracked_part(const struct st_file_list *r, const char *folder)
{
    for (const struct st_file_entry *e = r->list; e < r->list + r->count; e++)
        if (e->kind != ST_ENTRY_FOLDER && e->scope != ST_SCOPE_NONE && !e->is_dropped &&
            st_text_starts(st_str_of(e->path), folder))
            return true;
    return false;
}

/* Removing its .git does not change the folder above. So a nested repository has an entry, although it is skipped. */
static void watch_if_nested(strata *s, const struct st_path_candidate *c)
{
    struct st_str path = st_str_of(c->path);
    bool can_be_listed = path.n <= ST_FILE_PATH_MAX && st_name_check(path) == ST_OK;
    if (!st_path_is_directory(c->path) || !can_be_listed || st_files_entry(s, c->path) != NULL)
        return;

    unsigned signs = st_foreign_signs(s, path, ST_NESTED_SIGNS);
    if (signs == 0 || signs == ST_IS_STATE ||
        strcmp(c->skipped, st_foreign_folder_reason(signs)) != 0)
        return;

    struct st_file_entry *e = st_path_candidate_track(s, c);
    if (e != NULL)
        e->directory.signs = (uint16_t)signs;
}

static bool is_only_watched(strata *s, const struct st_file_entry *e)
{
    return e->kind == ST_ENTRY_FOLDER && (e->directory.signs & ST_NESTED_SIGNS) != 0 &&
           !has_tracked_part(&s->files->registry, e->path);
}

/* `rm -r` may remove .git first. So such a folder counts as a new one, which has to become quiet. */
static void forget_no_longer_nested(strata *s)
{
    struct st_file_list *r = &s->files->registry;
    for (struct st_file_entry *e = r->list; e < r->list + r->count; e++) {
        bool may_differ = (e->directory.signs & ST_NESTED_SIGNS) != 0 && st_folder_changed(s, e);
        if (!may_differ || !is_only_watched(s, e) || st_nested_reason(s, e->path) != NULL)
            continue;

        e->is_dropped = true;
        for (struct st_file_entry *above = r->list; above < r->list + r->count; above++)
            if (is_scanned(above) && st_text_starts(st_str_of(e->path), st_folder_of(above).text))
                above->looked_ns = SCAN_AGAIN;
    }
}

/* --- reading one directory -------------------------------------------------------------------- */

struct folder_reading {
    strata *s;
    const char *folder;
    size_t index; /* of its entry */
    struct st_path_candidates *found;
};

/* It has an entry even without its target, because the target's return changes no other folder. */
static bool is_followed_link(strata *s, const char *path)
{
    return st_path_is_link_name(s, st_str_of(path)) && st_followed_target(s, path) != NULL;
}

static int add_name(void *arg, const char *name)
{
    struct folder_reading *reading = arg;
    char path[2 * ST_PATH_SIZE];
    int size = snprintf(path, sizeof path, "%s%s", reading->folder, name);
    struct st_file_stamp stamp;
    enum st_file_type type = st_files_stamp(reading->s, path, &stamp);
    if (type == ST_TYPE_MISSING && is_followed_link(reading->s, path))
        type = ST_TYPE_DIRECTORY;
    if (type == ST_TYPE_DIRECTORY)
        memcpy(path + size, "/", sizeof "/");

    bool is_skill_link = type == ST_TYPE_LINK && st_path_is_skill_link(reading->s, path);
    if (is_skill_link || st_files_entry(reading->s, path) != NULL)
        return 0;

    /* A rule takes only paths that begin with its folder, so that part must keep its spelling. */
    struct st_pathname composed = st_path_composed(reading->s->files->root, path);
    bool keeps_folder = st_text_starts(st_str_of(composed.text), reading->folder);
    struct st_path_candidate found = {keeps_folder ? composed.text : path,
                                      .source = reading->index};
    found.is_special = type != ST_TYPE_FILE && type != ST_TYPE_DIRECTORY;
    st_path_candidates_add(reading->found, found);
    return 0;
}

/* Adds the names that have no entry. */
static int read_names(strata *s, const char *folder, size_t index, struct st_path_candidates *found)
{
    struct folder_reading reading = {s, folder, index, found};
    char path[ST_PATH_SIZE];
    int code = st_files_path(s, folder, path);
    if (code != STRATA_OK)
        return code;

    int result = s->log.env->list(s->log.env->ctx, path, add_name, &reading);
    bool is_read = result == 0 || result == -ENOENT || result == -ENOTDIR;
    return is_read ? STRATA_OK : st_lib_fail_system(s, result, "read", path);
}

static int read_folder(strata *s, size_t index, struct st_path_candidates *found)
{
    const struct st_file_entry *e = &s->files->registry.list[index];
    if (!is_only_watched(s, e))
        return read_names(s, st_folder_of(e).text, index, found);

    st_path_candidates_add(found, (struct st_path_candidate){e->path, .source = index});
    return STRATA_OK;
}

/* --- tracking what is new --------------------------------------------------------------------- */

void st_folders_look_again(strata *s, const char *directory)
{
    struct st_file_list *r = &s->files->registry;
    for (struct st_file_entry *e = r->list; e < r->list + r->count; e++)
        if (is_scanned(e) && st_path_is_within(e->path, directory))
            e->looked_ns = SCAN_AGAIN;
    r->counter = r->cursor = 0;
    st_ignored_names_forget(s);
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
    if (c->skipped != NULL)
        st_private_files_note(s, c->path, c->skipped);
    if (c->is_left_out)
        st_left_out_note(s, c->path);
    if (c->scope == ST_SCOPE_NONE || st_files_entry(s, c->path) != NULL)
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

static void note_skipped(strata *s, const struct st_path_candidate *c,
                         struct st_path_candidates *surprises)
{
    if (c->skipped == NULL || s->files->preview != NULL)
        return;

    watch_if_nested(s, c);
    if (st_staying_may_surprise(s, c))
        st_path_candidates_add(surprises, *c);
}

static void note_failure(strata *s, size_t index)
{
    struct st_file_entry *e = &s->files->registry.list[index];
    e->looked_ns = SCAN_AGAIN;
    e->has_news = false;
    st_entry_set_problem(s, e, ST_PROBLEM_FOLDER, s->error.message);
}

static uint16_t signs_of(strata *s, const struct st_file_entry *e)
{
    bool may_be_foreign = e->kind == ST_ENTRY_FOLDER && !is_followed_link(s, e->path);
    unsigned wanted = ST_HAS_IGNORE_FILE | ST_CLIENT_BITS | (may_be_foreign ? ST_FOREIGN_SIGNS : 0);
    if (st_path_is_in_whole_directory(s, e->path))
        wanted |= ST_CLIENT_SIGNS;
    return (uint16_t)st_signs_at(st_path_in(s->files->root, "%s", st_folder_of(e).text).text,
                                 wanted);
}

/* The service may lack the environment variable that names a home, so the rule keeps the answer. */
static void note_home(strata *s, struct st_file_entry *e)
{
    if (e->kind == ST_ENTRY_RULE && (e->directory.signs & ST_CLIENT_BITS) != 0)
        e->directory.home = st_client_home_by_place(
            st_path_in(s->files->root, "%s", st_folder_of(e).text).text, e->directory.home);
}

/* Sets `has_news` of the entry, which stays unless a step of its scan fails. */
static void begin_scan(strata *s, size_t index, struct st_path_candidates *found)
{
    struct st_file_entry *e = &s->files->registry.list[index];
    int64_t ns = changed_ns(s, e);

    /* What a sign has kept out is taken once the sign is gone. But a .gitignore may only be gone for a
     * moment, during a save or a checkout. */
    uint16_t signs = signs_of(s, e);
    unsigned lost = e->directory.signs & ~signs & ~ST_HAS_IGNORE_FILE;
    if ((signs & ST_CLIENT_BITS) != 0)
        lost &= ~(unsigned)ST_CLIENT_BITS; /* 0.9.0 gives the clients other numbers */
    if (lost != 0)
        st_folders_look_again(s, e->path);
    e->directory.signs = signs;
    note_home(s, e);

    int64_t latest_ns = later_of(ns, ignore_file_stamp(s, e).ctime_ns);
    bool is_settled = latest_ns + ST_STAMP_GRAIN_NS < st_clock_ns(ST_CLOCK_WALL);
    e->looked_ns = is_settled ? latest_ns : SCAN_AGAIN;
    e->has_news = true;
    e->is_dropped = ns == 0 && e->kind == ST_ENTRY_FOLDER && !is_followed_link(s, e->path);
    st_files_changed(s, e);
    s->files->left_out_may_differ = true;

    if (e->is_dropped && s->files->preview == NULL)
        (void)st_folder_record_gone(s, e->path); /* at worst, an empty folder stays elsewhere */
    if (ns != 0 && read_folder(s, index, found) != STRATA_OK)
        note_failure(s, index);
}

/* Scans the entries from `first` on. New folders go to the end of the list, for the next call. So Git
 * is asked once for each level, not for each folder. */
static int scan_level(strata *s, size_t first, unsigned flags, struct st_path_candidates *surprises)
{
    ST_AUTO(st_path_candidates_release) struct st_path_candidates found = {0};
    struct st_file_list *r = &s->files->registry;
    size_t end = r->count;
    bool all = (flags & STRATA_FILES_ALL) != 0;
    for (size_t i = first; i < end; i++)
        if (is_scanned(&r->list[i]) && (all || st_folder_changed(s, &r->list[i])))
            begin_scan(s, i, &found);

    /* The folders of later levels have waited with the one above them. */
    int code = st_path_candidates_judge(s, &found);
    st_kept_from_git_note(s, &found);
    if (code == STRATA_OK && first == 0)
        st_new_folders_defer(s, &found, (flags & ST_FILES_AWAIT_QUIET) != 0);
    for (size_t i = 0; code == STRATA_OK && i < found.count; i++) {
        if (track_found(s, &found.list[i]) != STRATA_OK)
            note_failure(s, found.list[i].source);
        note_skipped(s, &found.list[i], surprises);
    }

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

/* A file that was always refused has never left. So unlike a shared one, it follows a new ignore rule without a question. */
static int drop_ignored_refusals(strata *s)
{
    ST_AUTO(st_path_candidates_release) struct st_path_candidates refused = {0};
    struct st_file_list *r = &s->files->registry;
    for (size_t i = 0; i < r->count; i++)
        if (r->list[i].scope != ST_SCOPE_LOCAL && r->list[i].content == 0 &&
            st_entry_is_refused(&r->list[i]))
            st_path_candidates_add(&refused,
                                   (struct st_path_candidate){r->list[i].path, .source = i});

    int code = st_path_candidates_judge(s, &refused);
    for (size_t i = 0; code == STRATA_OK && i < refused.count; i++)
        if (refused.list[i].skipped != NULL && !refused.list[i].is_left_out)
            r->list[refused.list[i].source].is_dropped = s->files->left_out_may_differ = true;
    return code;
}

int st_folders_follow_ignore_rules(strata *s)
{
    struct st_file_list *r = &s->files->registry;
    bool has_exclude_changed = false;
    for (struct st_file_entry *e = r->list; e < r->list + r->count; e++) {
        uint64_t before_ns = e->directory.exclude_ns;
        e->directory.exclude_ns = exclude_ns(s, e);
        has_exclude_changed |= before_ns != e->directory.exclude_ns;
        if (before_ns != 0 && before_ns != e->directory.exclude_ns)
            st_folders_look_again(s, e->path);
    }

    s->files->changed_tracked |= has_exclude_changed;

    bool has_changed;
    int code = st_ignore_rules_update(s, &has_changed);
    if (has_changed)
        st_ignored_names_forget(s);
    if (code == STRATA_OK)
        code = st_ignored_shared_follow(s, has_changed || has_exclude_changed);
    if (code != STRATA_OK || !has_changed)
        return code;

    /* A lost line may keep files in any folder, and the operator is to hear of them now. */
    for (struct st_file_entry *e = r->list; e < r->list + r->count; e++)
        if (is_scanned(e)) {
            e->looked_ns = SCAN_AGAIN;
            st_files_changed(s, e);
        }
    return drop_ignored_refusals(s);
}

static size_t count_ignore_files(const struct st_file_list *r)
{
    size_t count = 0;
    for (size_t i = 0; i < r->count; i++)
        count += (r->list[i].directory.signs & ST_HAS_IGNORE_FILE) != 0;
    return count;
}

int st_folders_scan(strata *s, unsigned flags)
{
    ST_AUTO(st_path_candidates_release) struct st_path_candidates surprises = {0};
    const struct st_file_list *r = &s->files->registry;
    size_t ignore_file_count = count_ignore_files(r);
    int code = st_claude_imports_track(s);
    forget_no_longer_nested(s);
    for (size_t first = 0; code == STRATA_OK && first < r->count;) {
        size_t end = r->count;
        code = scan_level(s, first, flags, &surprises);
        first = end;
    }
    if (surprises.count > 0)
        st_staying_tell(s, &surprises);

    bool has_changed = false;
    if (code == STRATA_OK && count_ignore_files(r) > ignore_file_count)
        code = st_ignore_rules_update(s, &has_changed);
    if (code != STRATA_OK || !has_changed)
        return code;

    code = st_ignored_shared_follow(s, true);
    return code == STRATA_OK ? drop_ignored_refusals(s) : code;
}

/* --- naming what is skipped ------------------------------------------------------------------- */

static bool is_read_by_rule(const struct st_file_list *r, const char *folder)
{
    for (const struct st_file_entry *e = r->list; e < r->list + r->count; e++)
        if (e->kind == ST_ENTRY_RULE && is_scanned(e) && strcmp(st_folder_of(e).text, folder) == 0)
            return true;
    return false;
}

/* A folder with a tracked part is not skipped as a whole. So the names in it are listed instead. */
static int list_skipped(strata *s, struct st_path_candidates *found, struct st_path_candidates *out)
{
    ST_AUTO(st_path_candidates_release) struct st_path_candidates inner = {0};
    const struct st_file_list *r = &s->files->registry;
    int code = st_path_candidates_judge(s, found);
    for (size_t i = 0; code == STRATA_OK && i < found->count; i++) {
        const struct st_path_candidate *c = &found->list[i];
        if (c->skipped == NULL || strcmp(c->path, ".git/") == 0 || strcmp(c->path, ".strata/") == 0)
            continue;

        if (!st_path_is_directory(c->path) || !has_tracked_part(r, c->path))
            st_path_candidates_add(out, *c);
        else if (!is_read_by_rule(r, c->path))
            (void)read_names(s, c->path, c->source, &inner);
    }
    if (out->failed)
        return st_lib_no_memory(s);
    return code == STRATA_OK && inner.count > 0 ? list_skipped(s, &inner, out) : code;
}

int st_paths_list_skipped(strata *s, struct st_str paths, struct st_path_candidates *out)
{
    ST_AUTO(st_path_candidates_release) struct st_path_candidates found = {0};
    while (paths.n > 0) {
        const char *path = st_take_until(&paths, '\0').p;
        struct st_file_stamp stamp;
        bool is_tracked = !st_path_is_directory(path) && st_files_entry(s, path) != NULL;
        if (!is_tracked && st_files_stamp(s, path, &stamp) != ST_TYPE_MISSING)
            st_path_candidates_add(&found, (struct st_path_candidate){.path = path});
    }
    int code = list_skipped(s, &found, out);
    for (struct st_path_candidate *c = found.list; c < found.list + found.count; c++) {
        c->skipped = ST_SKIP_EARLIER;
        if (c->scope != ST_SCOPE_NONE && st_files_entry(s, c->path) == NULL)
            st_path_candidates_add(out, *c);
    }
    return code;
}

int st_folders_each_skipped(strata *s, st_track_remark_visit *visit, void *arg)
{
    ST_AUTO(st_path_candidates_release) struct st_path_candidates found = {0}, all = {0};
    const struct st_file_list *r = &s->files->registry;
    for (size_t i = 0; i < r->count; i++)
        if (is_scanned(&r->list[i]))
            (void)read_folder(s, i, &found); /* the scan has made a failure a pending item */

    int code = list_skipped(s, &found, &all);
    for (size_t i = 0; i < all.count; i++)
        visit(arg,
              &(struct st_remark){ST_REMARK_SKIPPED, all.list[i].path, all.list[i].skipped, NULL});
    return code;
}

/* Judges the names without an entry, in the folders that have changed, or else in the others. */
static int judge_names(strata *s, bool of_changed, struct st_path_candidates *found)
{
    const struct st_file_list *r = &s->files->registry;
    for (size_t i = 0; i < r->count; i++)
        if (is_scanned(&r->list[i]) && st_folder_changed(s, &r->list[i]) == of_changed)
            (void)read_folder(s, i, found);
    return st_path_candidates_judge(s, found);
}

void st_folders_note_skipped(strata *s)
{
    ST_AUTO(st_path_candidates_release) struct st_path_candidates all = {0}, surprises = {0};
    const struct st_file_list *r = &s->files->registry;
    for (struct st_file_entry *e = r->list; e < r->list + r->count; e++) {
        if (is_scanned(e))
            e->directory.signs |= signs_of(s, e) & ST_CLIENT_BITS;
        note_home(s, e);
    }

    (void)judge_names(s, false, &all); /* what is missed is noted when its folder changes */
    for (size_t i = 0; i < all.count; i++) {
        if (all.list[i].scope != ST_SCOPE_NONE)
            st_path_candidates_add(&surprises, all.list[i]);
        note_skipped(s, &all.list[i], &surprises);
    }
    st_staying_tell(s, &surprises);
}

int st_folders_list_new(strata *s, struct st_buf *out)
{
    ST_AUTO(st_path_candidates_release) struct st_path_candidates found = {0};
    int code = judge_names(s, true, &found);
    for (size_t i = 0; code == STRATA_OK && i < found.count; i++) {
        const struct st_path_candidate *c = &found.list[i];
        struct st_str path = st_str_of(c->path);
        bool is_shareable = path.n <= ST_FILE_PATH_MAX && st_name_check(path) == ST_OK;
        if (c->scope != ST_SCOPE_NONE && is_shareable)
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
        bool has_signs = e->kind == ST_ENTRY_FOLDER && !e->is_dropped &&
                         (e->directory.signs & ST_NESTED_SIGNS) != 0;
        const char *reason = has_signs ? st_nested_reason(s, e->path) : NULL;
        if (reason != NULL && has_paused_file(s, e->path))
            visit(arg, &(struct st_remark){ST_REMARK_SKIPPED, e->path, reason, NULL});
    }
}
