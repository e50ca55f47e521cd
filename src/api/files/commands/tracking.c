/* tracking.c - tracks and untracks files: by name, by pattern, or with their directory. */
#include "api/files/commands/tracking.h"

#include "api/files/clients/folder_signs.h"
#include "api/files/clients/long_indexes.h"
#include "api/files/clients/own_memory.h"
#include "api/files/commands/memory_tracking.h"
#include "api/files/commands/new_owners.h"
#include "api/files/git/activity.h"
#include "api/files/git/directory_questions.h"
#include "api/files/git/encrypted_paths.h"
#include "api/files/git/staging.h"
#include "api/files/list/entry_state.h"
#include "api/files/list/followed_links.h"
#include "api/files/list/linked_worktree.h"
#include "api/files/recording/presence_write.h"
#include "api/files/recording/writers.h"
#include "api/files/removals/removal_review.h"
#include "api/files/rules/candidates.h"
#include "api/files/rules/erased_paths.h"
#include "api/files/rules/exceptions.h"
#include "api/files/rules/file_facts.h"
#include "api/files/rules/home_leaks.h"
#include "api/files/rules/ignore_rules.h"
#include "api/files/rules/ignored_shared.h"
#include "api/files/rules/new_entries.h"
#include "api/files/rules/scan.h"
#include "api/files/rules/unreceived.h"
#include "api/files/saves/arrivals.h"
#include "api/files/saves/drafts.h"
#include "api/files/saves/file_update.h"
#include "api/files/update/files_update.h"
#include "api/files/update/locking.h"
#include "api/files/versions/presence.h"
#include "api/files/views/views.h"
#include "base/os/path_names.h"
#include "engine/strong/rules/glob.h"

#include <errno.h>
#include <stdio.h>

/* --- finding ---------------------------------------------------------------------------------- */

static int not_tracked(strata *s, const char *path)
{
    st_lib_fail(s, ST_NOT_FOUND, "%s is not tracked", path);
    st_lib_hint_format(s, "`strata track %s` tracks it; `strata track` lists what is tracked",
                       st_lib_shell_word(s, path));
    return ST_NOT_FOUND;
}

/* Sets `scope` and `is_whole`. */
static int judge_one(strata *s, struct st_path_candidate *candidate)
{
    ST_AUTO(st_path_candidates_release) struct st_path_candidates one = {0};
    st_path_candidates_add(&one, *candidate);
    int code = st_path_candidates_judge(s, &one);
    candidate->scope = code == STRATA_OK ? one.list[0].scope : ST_SCOPE_NONE;
    candidate->is_whole = code == STRATA_OK && one.list[0].is_whole;
    candidate->skipped = code == STRATA_OK ? one.list[0].skipped : NULL;
    return code;
}

/* The scope that the rules give to a path. */
static int scope_of(strata *s, const char *path, enum st_scope *scope)
{
    struct st_path_candidate candidate = {.path = path};
    int code = judge_one(s, &candidate);
    *scope = candidate.scope;
    return code;
}

bool st_directory_shares(strata *s, const char *path)
{
    if (st_files_list(s) != STRATA_OK)
        return false;

    enum st_scope scope;
    const struct st_file_entry *e = st_files_entry(s, path);
    if (e != NULL)
        return e->scope == ST_SCOPE_DIRECTORY;
    return scope_of(s, path, &scope) == STRATA_OK && scope == ST_SCOPE_DIRECTORY;
}

static bool shares_names(enum st_scope scope)
{
    return scope == ST_SCOPE_PATTERN || scope == ST_SCOPE_DIRECTORY;
}

int st_tracked_entry(strata *s, const char *given, struct st_file_entry **e)
{
    char path[ST_PATH_SIZE];
    struct st_path_candidate unlisted = {.path = path, .scope = ST_SCOPE_NONE};
    int code = st_files_relative_any(s, given, path);
    *e = code == STRATA_OK ? st_files_entry(s, path) : NULL;
    if (code == STRATA_OK && *e == NULL && !st_path_is_directory(path))
        code = judge_one(s, &unlisted);
    if (code != STRATA_OK)
        return code;

    if (shares_names(unlisted.scope)) {
        *e = st_path_candidate_track(s, &unlisted);
        return *e != NULL ? STRATA_OK : s->error.code;
    }
    return *e != NULL && (*e)->kind == ST_ENTRY_FILE ? STRATA_OK : not_tracked(s, path);
}

static struct st_file_entry *find_rule(strata *s, const char *path, bool is_exception)
{
    struct st_file_list *r = &s->files->registry;
    for (size_t i = 0; i < r->count; i++) {
        struct st_file_entry *e = &r->list[i];
        if (e->kind != ST_ENTRY_RULE || (e->scope == ST_SCOPE_NONE) != is_exception)
            continue;

        /* An exception is the same with and without its slash. */
        bool has_name = st_path_covers(s->files->root, e->path, path) &&
                        st_path_covers(s->files->root, path, e->path);
        if (is_exception ? has_name : strcmp(e->path, path) == 0)
            return e;
    }
    return NULL;
}

static bool remove_rule(strata *s, const char *path)
{
    struct st_file_entry *rule = find_rule(s, path, false);
    if (rule != NULL)
        st_file_list_remove(&s->files->registry, rule);
    s->files->changed_set |= rule != NULL;
    return rule != NULL;
}

/* Ends this replica's exception for a file or DIR/, and the kept ignore rule that spells it out. */
static int remove_exception(strata *s, const char *path, bool *is_removed)
{
    int code = st_erased_path_refuse(s, path);
    if (code != STRATA_OK)
        return code;

    code = st_kept_rule_remove(s, path, is_removed);
    return code == STRATA_OK ? st_exception_end(s, path, is_removed) : code;
}

static int set_rule(strata *s, const char *path, enum st_scope scope)
{
    struct st_file_entry *rule = find_rule(s, path, scope == ST_SCOPE_NONE);
    if (rule == NULL)
        rule = st_files_add(s, &(struct st_file_entry){.kind = ST_ENTRY_RULE, .path = path});
    if (rule == NULL)
        return s->error.code;

    rule->scope = scope;
    s->files->changed_set = true;
    return STRATA_OK;
}

/* A file of a tracked directory may have brackets in its name. */
static bool is_pattern(strata *s, const char *given)
{
    char path[ST_PATH_SIZE];
    if (strpbrk(given, "*?[") == NULL || st_path_is_directory(given))
        return false;
    if (st_files_relative_any(s, given, path) != STRATA_OK)
        return true;

    ST_AUTO(st_tracked_end) struct st_tracked t = st_tracked_begin_unlisted(s, path);
    bool has_records = st_tracked_look(&t) == STRATA_OK && st_tracked_was_created(&t);
    bool is_file = has_records || st_is_file(st_path_in(s->files->root, "%s", path).text) ||
                   st_files_entry(s, path) != NULL || find_rule(s, path, true) != NULL;
    return !is_file || find_rule(s, given, false) != NULL;
}

/* --- after a change of the rules -------------------------------------------------------------- */

/* The files of a pattern stay tracked without it, by their names. Those of a directory go with it. */
static int apply_scope(strata *s, struct st_file_entry *e, const struct st_path_candidate *verdict,
                       const char *untracked)
{
    enum st_scope scope = verdict->scope;
    if (e->kind == ST_ENTRY_FILE && scope != ST_SCOPE_NONE && e->is_whole != verdict->is_whole) {
        e->is_whole = verdict->is_whole;
        e->looked_ns = 0; /* its bytes and its mode now count differently */
    }

    if (e->kind == ST_ENTRY_VIEW)
        return shares_names(scope) ? st_document_announce_view(s, e->path, true, false) : STRATA_OK;

    if (scope != ST_SCOPE_NONE)
        e->file.is_named = e->file.holds_edits = false;
    if (e->file.is_named && !st_path_is_in_whole_directory(s, e->path))
        e->scope = ST_SCOPE_LOCAL;
    if (e->kind == ST_ENTRY_FOLDER)
        e->is_dropped = scope == ST_SCOPE_NONE && st_nested_reason(s, e->path) == NULL;
    else if (scope != ST_SCOPE_NONE)
        e->scope = scope;
    else if (e->scope != ST_SCOPE_LOCAL && !e->file.is_named &&
             st_path_covers(s->files->root, untracked, e->path))
        e->is_dropped = true;
    else if (e->scope == ST_SCOPE_PATTERN)
        e->scope = ST_SCOPE_LOCAL;
    return STRATA_OK;
}

/* Gives each entry its scope, and has the next update look for files on disk and in the records.
 * `untracked` is the path that has lost its rule, or "". */
static int apply_rules(strata *s, const char *untracked)
{
    ST_AUTO(st_path_candidates_release) struct st_path_candidates listed = {0};
    struct st_file_list *r = &s->files->registry;
    for (size_t i = 0; i < r->count; i++) {
        struct st_file_entry *e = &r->list[i];
        if ((e->kind == ST_ENTRY_RULE && !st_entry_is_exception(e)) || e->kind == ST_ENTRY_FOLDER)
            e->looked_ns = 0;
        if (e->kind != ST_ENTRY_RULE)
            st_path_candidates_add(&listed, (struct st_path_candidate){e->path, .source = i});
    }
    r->counter = r->cursor = 0;
    st_ignored_names_forget(s);
    s->files->changed_set = s->files->left_out_may_differ = true;

    int code = st_path_candidates_judge(s, &listed);
    for (size_t i = 0; code == STRATA_OK && i < listed.count; i++)
        code = apply_scope(s, &r->list[listed.list[i].source], &listed.list[i], untracked);
    return code;
}

/* Tracks what the rules take now. */
static int adopt_files(strata *s)
{
    int code = apply_rules(s, "");
    s->files->is_adopting = true;
    if (code == STRATA_OK)
        st_files_update_locked(s, 0);
    return code;
}

int st_tracked_yield_to_view(strata *s, const char *path)
{
    struct st_file_entry *e = st_files_entry(s, path);
    enum st_scope scope;
    if (e != NULL && e->kind == ST_ENTRY_FILE && shares_names(e->scope))
        e->is_dropped = true;

    /* The announcement ends the records of a joiner's first text, which `revert --by` must leave. */
    bool has_joined = s->files->recorded && st_path_is_shared_view(s, path);
    int code = scope_of(s, path, &scope);
    if (code == STRATA_OK && (shares_names(scope) || has_joined))
        code = st_document_announce_view(s, path, true, has_joined);
    return st_lib_after_write(s, code, "the view is added",
                              "other replicas are not told; remove it, and add it again");
}

int st_tracked_follow_view(strata *s, const char *path)
{
    enum st_scope scope;
    if (st_files_entry(s, path) != NULL)
        return STRATA_OK;
    int code = scope_of(s, path, &scope);
    if (code == STRATA_OK && !shares_names(scope))
        return STRATA_OK;
    if (code == STRATA_OK)
        code = st_document_announce_view(s, path, false, false);
    if (code == STRATA_OK)
        code = apply_rules(s, "");
    return st_lib_after_write(s, code, "the view is removed",
                              "`strata track FILE` shares its file again");
}

/* --- patterns and directories ----------------------------------------------------------------- */

/* A job's checkout may have commits that no replica has pulled yet. */
static void look_back_in_job(strata *s)
{
    if (st_log_is_ephemeral(&s->log))
        st_git_activity_look_back(s);
}

static int track_pattern(strata *s, const char *pattern)
{
    if (st_glob_check(st_str_of(pattern)) != ST_OK)
        return st_lib_fail(s, ST_INVALID,
                           "'%.80s': a pattern is a path from the top of the worktree, with * ? or "
                           "[..] in its names, and ** for any directories",
                           pattern);
    int code = set_rule(s, pattern, ST_SCOPE_PATTERN);
    if (code != STRATA_OK)
        return code;

    look_back_in_job(s);
    return adopt_files(s);
}

/* A tracked directory or a link further down may have an item of its own. */
static bool is_in_item(strata *s, const struct st_file_entry *e, const char *directory,
                       enum st_file_problem problem)
{
    return e->problem == problem && st_path_is_within(directory, st_entry_item_folder(s, e).text);
}

static bool is_missing(const struct st_file_entry *e)
{
    return e->content == 0 && e->file.unfinished_ms == 0 && !st_entry_is_unshared(e);
}

static bool awaits_answer(strata *s, const struct st_file_entry *e, const char *directory,
                          enum st_file_problem only)
{
    if (e->kind != ST_ENTRY_FILE || e->scope != ST_SCOPE_DIRECTORY || e->is_dropped ||
        e->refusal != ST_REFUSAL_NONE || !(is_missing(e) || e->file.held) ||
        !st_path_is_within(e->path, directory))
        return false;
    return only == ST_PROBLEM_NONE || is_in_item(s, e, directory, only);
}

/* In an ephemeral clone, this records the deletions with one push. Each file then finds its own recorded. */
static int push_deletions(strata *s, const char *directory, enum st_file_problem only)
{
    if (!st_files_draft_begin(s))
        return STRATA_OK;

    struct st_file_list *r = &s->files->registry;
    int code = STRATA_OK;
    for (struct st_file_entry *e = r->list; code == STRATA_OK && e < r->list + r->count; e++) {
        if (!is_missing(e) || !awaits_answer(s, e, directory, only))
            continue;
        ST_AUTO(st_tracked_end) struct st_tracked t = st_tracked_begin(s, e);
        code = st_tracked_read(&t);
        if (code == STRATA_OK)
            code = st_tracked_delete(&t);
    }
    uint64_t last_draft = st_files_draft_end(s);
    return code == STRATA_OK ? st_files_push_drafts(s, last_draft) : code;
}

/* Answers for the files of a directory that are missing, or on hold: all, or `only` those with one
 * problem. With `take`, what is on disk counts. Otherwise the shared state does. */
static int settle_directory(strata *s, const char *directory, enum st_file_problem only, bool take)
{
    struct st_file_list *r = &s->files->registry;
    int code = take ? push_deletions(s, directory, only) : STRATA_OK;
    for (size_t i = 0; code == STRATA_OK && i < r->count; i++) {
        struct st_file_entry *e = &r->list[i];
        if (!awaits_answer(s, e, directory, only))
            continue;

        /* Nobody has been asked yet about a file that this very call has put on hold. */
        if (!take && !(e->is_new && e->file.held))
            code = st_document_update(s, e, ST_VIEW_DIRTY | ST_VIEW_FORCE);
        else if (take)
            code = is_missing(e) ? st_document_delete(s, e) : st_document_take(s, e);
    }
    return code;
}

static int find_directory(strata *s, const char *given, char path[ST_PATH_SIZE])
{
    int code = st_files_relative_any(s, given, path);
    if (code == STRATA_OK && !st_path_is_directory(path))
        return st_lib_fail(s, ST_INVALID, "'%.200s' is not a directory", given);
    return code;
}

static void make_whole(strata *s, struct st_file_entry *rule)
{
    rule->is_whole = true;
    struct st_pathname folder = st_path_in(s->files->root, "%s", st_folder_of(rule).text);
    rule->directory.home = st_client_home_at(folder.text, rule->directory.home);
}

/* Pending items are answered with `track DIR/`, so that never takes `--all` back. */
static int track_directory(strata *s, const char *given, bool is_whole)
{
    char path[ST_PATH_SIZE];
    if (st_files_is_tree_of_task(s)) {
        st_lib_fail(s, ST_DENIED,
                    "a task's worktree cannot track a directory: its changes are "
                    "shared when the task has landed");
        return st_lib_hint(s, "track the directory in the main worktree");
    }
    int code = find_directory(s, given, path);
    if (code != STRATA_OK)
        return code;

    bool was_excepted;
    st_lib_withdraw_notices(s, path, " stays on this machine");
    code = remove_exception(s, path, &was_excepted);
    const struct st_file_entry *rule = find_rule(s, path, false);
    bool is_repeated = rule != NULL && (rule->is_whole || !is_whole);
    if (code == STRATA_OK && is_repeated)
        code = st_former_rules_remove(s);
    if (code == STRATA_OK)
        code = set_rule(s, path, ST_SCOPE_DIRECTORY);
    if (code == STRATA_OK && is_whole)
        make_whole(s, find_rule(s, path, false));
    if (code == STRATA_OK && !is_repeated) {
        st_job_allow_rebase(s);
        st_git_activity_look_back(s);
    }

    if (code == STRATA_OK)
        code = st_ignored_shared_review(s, path);
    if (code == STRATA_OK)
        code = adopt_files(s);
    if (code == STRATA_OK)
        code = settle_directory(s, path, ST_PROBLEM_NONE, false);
    if (code == STRATA_OK)
        code = st_files_name_git_user(s);
    if (code == STRATA_OK && !st_is_directory(st_path_in(s->files->root, "%s", path).text))
        st_lib_notice(s, "there is no directory %s yet; it is created with its first received file",
                      path);
    return code;
}

/* --- single files ----------------------------------------------------------------------------- */

/* A file that was always empty has no records. If it was tracked before, creates it again. */
static int track_empty(strata *s, const char *relative, bool added)
{
    char path[ST_PATH_SIZE];
    struct st_appending file;
    int code = st_files_path(s, relative, path);
    if (code != STRATA_OK || st_is_file(path))
        return code;
    if (added)
        return st_lib_fail(s, ST_NOT_FOUND, "there is no file %s", relative);
    if (!st_appending_open(&file, path, true))
        return st_lib_fail_system(s, -errno, "create", path);
    st_fd_close(&file.fd);
    return STRATA_OK;
}

int st_file_create_empty(strata *s, const char *path)
{
    struct st_file_stamp stamp;
    int code = st_files_list(s);
    if (code != STRATA_OK || st_files_stamp(s, path, &stamp) != ST_TYPE_MISSING)
        return code;

    code = st_files_make_parents(s, path);
    return code == STRATA_OK ? track_empty(s, path, false) : code;
}

static int refuse_directory(strata *s, const char *given)
{
    st_lib_fail(s, ST_INVALID, "'%.200s' is not a regular file", given);
    return st_lib_hint_format(s, "to name a directory, end it with a slash: %s/",
                              st_lib_shell_word(s, given));
}

static int find_file(strata *s, const char *given, char path[ST_PATH_SIZE])
{
    if (st_path_on_disk(s->dir, given) == ST_DISK_DIRECTORY)
        return refuse_directory(s, given);
    return st_files_relative_any(s, given, path);
}

/* A directory may have taken a client's own file earlier (home_leaks.c). Naming it is the choice to share it. */
static void choose_if_of_client(strata *s, struct st_file_entry *e)
{
    struct st_path_candidate file = {.path = e->path};
    if (e->file.is_named || judge_one(s, &file) != STRATA_OK || file.skipped == NULL)
        return;
    if (strstr(file.skipped, ST_OF_THIS_MACHINE) != NULL || st_entry_is_of_client(s, e))
        e->scope = ST_SCOPE_LOCAL;
}

/* For a view, this can only be the answer to its pending item. */
static int track_view(strata *s, struct st_file_entry *e)
{
    if (e->file.guessed_ms == 0) {
        st_lib_fail(s, ST_EXISTS, "%s contains a view, so it cannot also be tracked", e->path);
        return st_lib_hint(
            s, "a view is a block that Strata keeps up to date; `strata view list` shows them");
    }

    st_entry_answer_guess(s, e);
    return STRATA_OK;
}

static int track_file(strata *s, const char *given)
{
    char path[ST_PATH_SIZE];
    bool was_excepted = false, was_ignored;
    int code = find_file(s, given, path);
    if (code == STRATA_OK)
        code = st_ignored_shared_keep(s, path, &was_ignored);
    if (code == STRATA_OK)
        code = remove_exception(s, path, &was_excepted);
    if (code != STRATA_OK)
        return code;

    st_long_index_forget(s, path);

    struct st_file_entry *e = st_files_entry(s, path);
    if (e != NULL && e->kind != ST_ENTRY_FILE)
        return track_view(s, e);

    bool added = e == NULL, is_taken_whole = false, is_restored;
    struct st_path_candidate file = {.path = path};
    if (added && judge_one(s, &file) == STRATA_OK) {
        file.scope = shares_names(file.scope) ? file.scope : ST_SCOPE_LOCAL;
        is_taken_whole = file.is_whole;
        file.is_whole = st_path_is_in_whole_directory(s, path);
        e = st_path_candidate_track(s, &file);
    }
    if (e == NULL)
        return s->error.code;

    if (!added)
        choose_if_of_client(s, e);
    else
        look_back_in_job(s);
    if (e->scope != ST_SCOPE_LOCAL && !e->file.is_named && st_git_encrypts(s, path))
        e->scope = ST_SCOPE_LOCAL; /* naming it is the choice to share its plain text */
    st_plain_text_allow(s, e->path);
    if (e->content == 0 && st_path_is_in_whole_directory(s, path))
        st_unreceived_look_again(s);

    st_entry_answer_guess(s, e);
    e->file.holds_edits = false;

    /* The scan at the start of this command may just have found the file. */
    st_lib_withdraw_notices(s, path, " stays on this machine");
    s->files->is_adopting = true;
    code = st_document_keep(s, e, &is_restored);
    if (code == STRATA_OK)
        code = st_document_update(s, e, ST_VIEW_DIRTY | ST_VIEW_FORCE);
    if (st_refusal_is_of_memory(e->refusal))
        return STRATA_OK;
    if (code == STRATA_OK && e->content == 0)
        code =
            st_files_relative(s, given, path); /* no replica has it, so its directory must exist */
    if (code == STRATA_OK && e->content == 0)
        code = track_empty(s, path, added);
    if (code != STRATA_OK && added && !is_taken_whole && !st_refusal_is_hold(e->refusal))
        st_file_list_remove(&s->files->registry, e);

    /* The exception was for a file or folder that does not exist here yet. */
    return code == STRATA_NOT_FOUND && was_excepted ? adopt_files(s) : code;
}

/* --- the API ---------------------------------------------------------------------------------- */

static int track_given(strata *s, const char *given)
{
    bool is_answer = false, is_kept_rule = false;
    int code = given[0] == '!' ? st_ignored_shared_keep(s, given + 1, &is_answer) : STRATA_OK;
    if (code == STRATA_OK && is_answer)
        return adopt_files(s);
    if (code == STRATA_OK && given[0] == '!')
        code = st_kept_rule_remove(s, given, &is_kept_rule);
    if (code != STRATA_OK)
        return code;

    if (is_kept_rule) {
        st_lib_notice(s, "the ignore rule %s no longer counts here", given + 1);
        return adopt_files(s);
    }
    if (given[0] == '!')
        st_lib_notice(s, "%s is no adopted ignore rule, so %s is taken as a name", given + 1,
                      given);
    if (st_path_is_directory(given))
        return track_directory(s, given, false);
    return is_pattern(s, given) ? track_pattern(s, given) : track_file(s, given);
}

static int track_checked(strata *s, const char *given, bool is_whole)
{
    bool has_ended_exception;
    int code = st_memory_track_check(s, given, &has_ended_exception);
    if (code != STRATA_OK)
        return code;
    if (has_ended_exception)
        return adopt_files(s);
    return is_whole ? track_directory(s, given, true) : track_given(s, given);
}

int strata_track(strata *s, const char *given)
{
    ST_ENTER(s);
    int code = st_files_begin(s);
    if (code != STRATA_OK)
        return code;

    return st_files_end(s, track_checked(s, given, false));
}

int st_track_whole(strata *s, const char *given)
{
    ST_ENTER(s);
    int code = st_files_begin(s);
    return code == STRATA_OK ? st_files_end(s, track_checked(s, given, true)) : code;
}

static int look_again(strata *s, bool is_adopting)
{
    int code = st_files_begin(s);
    if (code != STRATA_OK)
        return code;

    s->files->is_adopting = is_adopting;
    st_folders_look_again(s, "./");
    st_unreceived_look_again(s); /* a new link may let files arrive */
    st_files_update_locked(s, 0);
    return st_files_end(s, STRATA_OK);
}

int st_track_look_again(strata *s)
{
    ST_ENTER(s);
    return look_again(s, false);
}

int st_track_adopt_linked(strata *s)
{
    ST_ENTER(s);
    return look_again(s, true);
}

static int answer_directory(strata *s, const char *given, enum st_file_problem only, bool take)
{
    char path[ST_PATH_SIZE];
    enum st_scope scope = ST_SCOPE_DIRECTORY;
    int code = find_directory(s, given, path);
    if (code == STRATA_OK && find_rule(s, path, false) == NULL)
        code = scope_of(s, path, &scope);
    if (code != STRATA_OK)
        return code;
    if (scope != ST_SCOPE_DIRECTORY)
        return not_tracked(s, path);

    st_files_update_locked(s, 0);

    /* An answer about a subfolder, or about missing files, says nothing about the branch. */
    bool takes_all = take && only == ST_PROBLEM_NONE && find_rule(s, path, false) != NULL;
    if (takes_all && s->files->git != NULL)
        st_git_activity_adopt_branch(s->files->git);
    return settle_directory(s, path, only, take);
}

static int take_file(strata *s, const char *given)
{
    struct st_file_entry *e;
    struct st_file_stamp stamp;
    int code = st_tracked_entry(s, given, &e);
    if (code != STRATA_OK)
        return code;
    if (e->scope != ST_SCOPE_DIRECTORY || st_files_stamp(s, e->path, &stamp) != ST_TYPE_MISSING)
        return st_document_take(s, e);

    e->is_dropped = e->is_new;
    return e->is_new ? st_lib_fail(s, ST_NOT_FOUND, "there is no file %s", e->path)
                     : st_document_delete(s, e);
}

int strata_file_take(strata *s, const char *given)
{
    ST_ENTER(s);
    int code = st_files_begin(s);
    if (code != STRATA_OK)
        return code;

    st_removals_are_ordered(s);
    code = st_path_is_directory(given) ? answer_directory(s, given, ST_PROBLEM_NONE, true)
                                       : take_file(s, given);
    return st_files_end(s, code);
}

int st_problem_answer(strata *s, const char *given, enum st_file_problem problem, bool take)
{
    int code = st_files_begin(s);
    if (code != STRATA_OK)
        return code;

    if (take)
        st_removals_are_ordered(s);
    return st_files_end(s, answer_directory(s, given, problem, take));
}

/* A rule may have taken them before Git began to ignore the directory. */
static bool has_files_of_rule(strata *s, const char *directory)
{
    const struct st_file_list *r = &s->files->registry;
    for (const struct st_file_entry *e = r->list; e < r->list + r->count; e++)
        if (e->kind == ST_ENTRY_FILE && e->scope == ST_SCOPE_DIRECTORY &&
            st_path_covers(s->files->root, directory, e->path))
            return true;
    return false;
}

/* A pending item gives the absolute path of its file, or of the link that is in the way of its files. The target of
 * such a link is not meant. False: the path is that of no such item. */
static bool find_unshared(strata *s, const char *given, char path[ST_PATH_SIZE])
{
    struct st_pathname linked;
    struct st_str name = st_str_of(given);
    if (st_linked_path_of(s, given, &linked))
        name = st_str_of(linked.text);
    else if (!st_take_text(&name, s->files->root) || !st_take_text(&name, "/") || name.n == 0)
        return false;

    const struct st_file_list *r = &s->files->registry;
    for (const struct st_file_entry *e = r->list; e < r->list + r->count; e++) {
        bool is_subject = e->problem == ST_PROBLEM_UNSHARED &&
                          (strcmp(e->path, name.p) == 0 ||
                           strcmp(st_link_in_way_of(s, e->path).text, name.p) == 0);
        if (is_subject)
            return snprintf(path, ST_PATH_SIZE, "%s", name.p) < ST_PATH_SIZE;
    }
    return false;
}

static int find_path_to_untrack(strata *s, const char *given, char path[ST_PATH_SIZE])
{
    if (find_unshared(s, given, path))
        return STRATA_OK;

    int code = st_memory_untrack_check(s, given);
    if (code != STRATA_OK)
        return code;
    return st_path_is_directory(given) ? find_directory(s, given, path) : find_file(s, given, path);
}

/* If a rule would take the path again, it gets an exception. */
static int untrack_path(strata *s, const char *given, bool always_except)
{
    char path[ST_PATH_SIZE];
    int code = find_path_to_untrack(s, given, path);
    if (code != STRATA_OK)
        return code;

    /* With links, projects/ and its folders stand for their memory. */
    char linked[ST_PATH_SIZE];
    bool may_be_memory = st_path_is_within(path, "projects/") && find_rule(s, path, false) == NULL;
    if (may_be_memory && st_given_path_is_linked(s, given, linked))
        strcpy(path, linked);

    enum st_scope scope;
    bool had_rule = remove_rule(s, path);
    code = scope_of(s, path, &scope);
    const struct st_file_entry *listed = st_files_entry(s, path);
    bool may_be_directory = listed == NULL || listed->kind == ST_ENTRY_FOLDER;
    bool has_leftovers = !had_rule && may_be_directory && has_files_of_rule(s, path);

    /* A whole directory would ask for a shared file again, even if it skips that name. */
    bool is_asked_for = st_path_is_in_whole_directory(s, path);
    if (is_asked_for)
        st_unreceived_look_again(s);

    bool was_named_in_exception = !may_be_directory && st_path_is_excepted(s, path);
    bool needs_exception = always_except || shares_names(scope) || has_leftovers || is_asked_for ||
                           was_named_in_exception;
    if (code == STRATA_OK && needs_exception)
        code = set_rule(s, path, ST_SCOPE_NONE);
    if (code != STRATA_OK)
        return code;

    struct st_file_entry *e = st_files_entry(s, path);
    if (e != NULL && needs_exception)
        st_lib_notice(s,
                      "later changes of %s stay local; what is recorded already still reaches the "
                      "other replicas, unless you remove it with `strata redact`",
                      path);

    /* The runner untracks a task's copy once a commit has the file, which makes nothing private. */
    bool is_for_replica = always_except || (needs_exception && !st_files_is_tree_of_task(s));
    if (is_for_replica && st_exception_store(s, find_rule(s, path, true)) != STRATA_OK)
        st_lib_notice(s, "other worktrees may still share %s: %s; run the command again", path,
                      s->error.message);
    if (e != NULL && e->kind == ST_ENTRY_FILE)
        e->is_dropped = s->files->left_out_may_differ = true;
    else
        code = had_rule || needs_exception ? apply_rules(s, path) : not_tracked(s, path);

    if (is_for_replica)
        st_git_unstage_excepted(s, path);
    return code;
}

int st_track_except(strata *s, const char *given)
{
    int code = st_files_begin(s);
    if (code != STRATA_OK)
        return code;

    s->files->has_added_exception = true;
    if (is_pattern(s, given) && st_path_on_disk(s->dir, given) == ST_DISK_NOTHING)
        code = st_lib_fail(s, ST_INVALID,
                           "'%.80s': --except takes a file or DIR/; put patterns in .gitignore",
                           given);
    else
        code = untrack_path(s, given, true);
    return st_files_end(s, code);
}

/* The answer to the question about an ignore rule. *is_answer: there was one. */
static int except_ignored(strata *s, const char *rule, bool *is_answer)
{
    ST_AUTO(st_buf_release) struct st_buf names = st_buf_new();
    int code = st_ignored_shared_list(s, rule, &names);
    *is_answer = names.n > 0;
    for (struct st_str rest = st_buf_str(&names); code == STRATA_OK && rest.n > 0;)
        code = untrack_path(s, st_path_in(s->files->root, "%s", st_take_until(&rest, '\0').p).text,
                            true);
    return code;
}

int strata_untrack(strata *s, const char *given)
{
    ST_ENTER(s);
    int code = st_files_begin(s);
    if (code != STRATA_OK)
        return code;

    bool is_answer;
    char path[ST_PATH_SIZE];
    code = except_ignored(s, given, &is_answer);
    if (code == STRATA_OK && !is_answer && st_files_have_links(s) &&
        st_files_relative_any(s, given, path) == STRATA_OK)
        code = st_new_owner_answer(s, path, false, &is_answer);
    if (code != STRATA_OK || is_answer)
        return st_files_end(s, code);

    bool may_be_pattern = is_pattern(s, given);
    if (may_be_pattern && remove_rule(s, given))
        code = apply_rules(s, "");
    else if (may_be_pattern && st_path_on_disk(s->dir, given) == ST_DISK_NOTHING)
        code = not_tracked(s, given);
    else
        code = untrack_path(s, given, false);
    return st_files_end(s, code);
}

int strata_file_each(strata *s, int (*visit)(void *arg, const strata_tracked *file), void *arg)
{
    ST_ENTER(s);
    if (!st_files_find(s))
        return STRATA_OK;
    int code = st_files_list(s), result = 0;
    for (size_t i = 0; code == STRATA_OK && result == 0 && i < s->files->registry.count; i++) {
        const struct st_file_entry *e = &s->files->registry.list[i];
        bool is_rule = e->kind == ST_ENTRY_RULE && e->scope != ST_SCOPE_NONE;
        bool is_file =
            e->kind == ST_ENTRY_FILE && !e->is_dropped && e->problem != ST_PROBLEM_LEFT_OUT;
        bool has_directory = e->scope == ST_SCOPE_DIRECTORY && !e->file.is_named;
        strata_tracked file = {e->path, is_rule, e->file.held, is_rule && has_directory,
                               is_file && has_directory};
        if (is_rule || is_file)
            result = visit(arg, &file);
    }
    return code == STRATA_OK && result < 0 ? result : code;
}

int st_shared_files_stage(strata *s)
{
    int code = st_files_begin(s);
    if (code != STRATA_OK)
        return code;

    struct st_file_list *r = &s->files->registry;
    for (size_t i = 0; i < r->count; i++)
        r->list[i].is_new = r->list[i].kind == ST_ENTRY_FILE;
    return st_files_end(s, STRATA_OK);
}
