/* staging.c - keeps Git's index in step with the shared files. */
#include "api/files/git/staging.h"

#include "api/files/disk/replacing.h"
#include "api/files/git/directory_questions.h"
#include "api/files/git/head_files.h"
#include "api/files/git/texts.h"
#include "api/files/git/users_git.h"
#include "api/files/list/followed_links.h"
#include "api/files/versions/presence.h"
#include "base/git/git_import.h"
#include "base/os/path_names.h"

/* Git unpacks a pack with fewer objects than this (transfer.unpackLimit). */
#define PACKED_FILES_MIN 100

/* A list of changes for the index has one of these in front of each path, and a NUL behind it. */
#define TO_ADD    "+"
#define TO_REMOVE "-"

static void add_change(struct st_buf *changes, const char *kind, const struct st_file_entry *e)
{
    st_buf_add_text(changes, kind);
    st_buf_add_item(changes, st_str_of(e->path));
}

/* Where records travel with commits, that is for `git pull`. In a job, it is for `git clean`. */
static bool stages_shared_files(const strata *s)
{
    return st_log_is_ephemeral(&s->log) || st_exists(st_path_in(s->log.dir, "git-records").text);
}

/* Claude Code's home may have a public origin, so the next commit must not take other machines' files. */
bool st_git_stages_new_files(strata *s)
{
    return stages_shared_files(s) && !st_files_have_links(s);
}

static int run_update_index(strata *s, const char *option, const struct st_buf *paths)
{
    if (paths->failed)
        return st_lib_no_memory(s);
    if (paths->n == 0)
        return STRATA_OK;

    st_git_await_index(s);
    const char *const args[] = {"update-index", "--add",   option, "--replace",
                                "-z",           "--stdin", NULL};
    return st_files_run_git(s, &(struct st_git_call){args, .input = st_buf_str(paths)});
}

/* Gives the index these files as they are on disk, also if they are missing. */
static int update_index(strata *s, const struct st_buf *paths)
{
    return run_update_index(s, "--remove", paths);
}

/* Whether the records have deleted the file, or have the text that is on disk. */
static bool is_decided(strata *s, const char *path)
{
    const struct st_file_entry *e = st_files_entry(s, path);
    if (e != NULL) {
        bool has_shared_text = e->problem == ST_PROBLEM_NONE || e->problem == ST_PROBLEM_RETURNED ||
                               e->problem == ST_PROBLEM_GUESSED;
        return e->scope == ST_SCOPE_DIRECTORY && has_shared_text;
    }

    struct st_file_stamp stamp;
    ST_AUTO(st_tracked_end) struct st_tracked t = st_tracked_begin_unlisted(s, path);
    return st_files_stamp(s, path, &stamp) == ST_TYPE_MISSING && st_tracked_read(&t) == STRATA_OK &&
           st_tracked_is_deleted(&t);
}

/* To Git, what Strata writes or deletes is a local change. If a pull has the other of the two, Git
 * runs no merge driver, and the unmerged file blocks each later pull. */
static void settle_autostash(struct st_git_activity *a)
{
    ST_AUTO(st_buf_release) struct st_buf decided = st_buf_new();
    struct st_index_file file;
    for (struct st_str rest = st_git_staged_files(a); st_index_file_take(&rest, &file);)
        if (file.is_unmerged && is_decided(a->s, file.path.p))
            st_buf_add_item(&decided, file.path);

    if (decided.n > 0 && !st_git_is_merging(a) && update_index(a->s, &decided) != STRATA_OK)
        st_lib_notice(a->s, "check `git status` for unmerged files: %s", a->s->error.message);
}

/* After `git reset`, an uncommitted file would block a pull, and `git clean` would look like `rm`. But if HEAD
 * has had the file, the user is taking it out of Git. */
static void note_unstaged(struct st_git_activity *a)
{
    struct st_file_list *r = &a->s->files->registry;
    for (struct st_file_entry *e = r->list; e < r->list + r->count; e++) {
        bool is_shown = e->kind == ST_ENTRY_FILE && e->content != 0 && !e->file.held;
        if (!is_shown || e->is_new || st_git_staged(a, e->path).blob.n > 0)
            continue;
        e->is_new = st_git_last_staged(a, e->path).blob.n > 0 &&
                    !st_git_commit_has(a, a->last.head, e->path);
    }
}

void st_git_repair_index(struct st_git_activity *a)
{
    if (!stages_shared_files(a->s) || a->last.since_s == 0 ||
        a->now.stamps.index == a->last.stamps.index)
        return;
    settle_autostash(a);
    note_unstaged(a);
}

/* `git update-index` writes and flushes an object file for each content that Git lacks. Packs
 * take a tenth of that time. A failure here only loses that saving. */
static void pack_contents(strata *s, struct st_str paths)
{
    ST_AUTO(st_buf_release) struct st_buf file = st_buf_new(), stream = st_buf_new();
    const char *const args[] = {"fast-import", "--quiet", "--depth=0", NULL};
    /* Git sets up zlib for each blob. Without this, glibc gives that memory back to the system each time. */
    const char *const environment[] = {"MALLOC_TOP_PAD_=1048576", NULL};
    uint64_t total_size = 0;
    while (paths.n > 0) {
        struct st_pathname path = st_path_in(s->files->root, "%s", st_take_until(&paths, '\0').p);
        if (st_files_read(s, path.text, &file, NULL) == STRATA_OK) {
            st_buf_printf(&stream, "blob\ndata %zu\n", file.n);
            st_buf_add_str(&stream, st_buf_str(&file));
            total_size += file.n;
        }
        if (paths.n > 0 && stream.n < st_git_import_size(total_size))
            continue;

        struct st_git_call call = {args, environment, .input = st_buf_str(&stream)};
        if (stream.failed || st_files_run_git(s, &call) != STRATA_OK)
            return;
        st_buf_reset(&stream);
    }
}

/* `git pull` refuses to overwrite an untracked file, even with the same text. But its autostash
 * carries a staged one along, and the merge driver then joins the two. */
static int stage(strata *s, const struct st_map *paths)
{
    ST_AUTO(st_buf_release) struct st_buf untracked = st_buf_new(), wanted = st_buf_new();
    const char *const list[] = {"ls-files", "--others", "--exclude-standard", "-z", NULL};
    int code = st_files_run_git(s, &(struct st_git_call){list, .out = &untracked});
    size_t count = 0;
    for (struct st_str rest = st_buf_str(&untracked); code == STRATA_OK && rest.n > 0;) {
        struct st_str path = st_take_until(&rest, '\0');
        if (st_map_get(paths, 0, path) == 0)
            continue;
        st_buf_add(&wanted, path.p, path.n + 1);
        count++;
    }
    if (count >= PACKED_FILES_MIN && !wanted.failed)
        pack_contents(s, st_buf_str(&wanted));
    return code == STRATA_OK ? update_index(s, &wanted) : code;
}

/* An autostash would bring back a file that is staged and missing. Behind a link, Git removes it only by force. */
static void stage_deletions(strata *s, struct st_str candidates)
{
    ST_AUTO(st_buf_release) struct st_buf paths = st_buf_new();
    while (candidates.n > 0) {
        struct st_str path = st_take_until(&candidates, '\0');
        struct st_file_stamp stamp;
        if (st_take_text(&path, TO_REMOVE) && !st_path_is_linked(s, path.p) &&
            st_files_stamp(s, path.p, &stamp) == ST_TYPE_MISSING)
            st_buf_add_item(&paths, path);
    }
    if (run_update_index(s, "--force-remove", &paths) != STRATA_OK)
        st_lib_notice(s,
                      "run `git add` for the deleted files, or `git pull` may bring them back: %s",
                      s->error.message);
}

static void stage_additions(strata *s, struct st_str candidates)
{
    struct st_map paths = {0};
    while (candidates.n > 0) {
        struct st_str path = st_take_until(&candidates, '\0');
        const struct st_file_entry *e =
            st_take_text(&path, TO_ADD) ? st_files_entry(s, path.p) : NULL;
        bool is_shared = e != NULL && !e->is_dropped && e->problem != ST_PROBLEM_SECRET;
        if (is_shared && (e->content != 0 || e->kind == ST_ENTRY_VIEW))
            *st_map_at(&paths, 0, st_str_of(e->path)) = 1;
    }

    bool is_wanted = paths.count > 0 && st_git_stages_new_files(s);
    if (is_wanted && stage(s, &paths) != STRATA_OK)
        st_lib_notice(s, "run `git add` for the new shared files, or they may block `git pull`: %s",
                      s->error.message);
    (void)st_map_release(&paths);
}

void st_git_stage_anew(strata *s)
{
    ST_AUTO(st_buf_release) struct st_buf paths = st_buf_new();
    struct st_git_activity *a;
    if (!stages_shared_files(s) || st_git_activity(s, &a) != STRATA_OK)
        return;

    const struct st_file_list *r = &s->files->registry;
    for (const struct st_file_entry *e = r->list; e < r->list + r->count; e++) {
        bool is_shared = e->kind == ST_ENTRY_FILE && e->scope != ST_SCOPE_LOCAL &&
                         e->content != 0 && !e->file.held && !st_entry_is_unshared(e);
        if (is_shared && st_git_staged(a, e->path).blob.n > 0 &&
            !st_git_commit_has(a, a->now.head, e->path))
            st_buf_add_item(&paths, st_str_of(e->path));
    }
    if (st_git_activity_check(a) != STRATA_OK || update_index(s, &paths) != STRATA_OK)
        st_lib_notice(s, "Git's index may still have old versions; run `git add -u`: %s",
                      s->error.message);
}

/* `git restore` writes the staged text. If that were outdated, the file would be put on hold, and no operator answers in a job. */
static void stage_again(strata *s)
{
    ST_AUTO(st_buf_release) struct st_buf paths = st_buf_new();
    const struct st_file_list *r = &s->files->registry;
    for (size_t i = 0; i < r->count; i++) {
        const struct st_file_entry *e = &r->list[i];
        struct st_str committed;
        bool is_shared = e->kind == ST_ENTRY_FILE && e->scope == ST_SCOPE_DIRECTORY &&
                         e->problem == ST_PROBLEM_NONE && !e->is_dropped;
        bool is_due = is_shared && e->file.may_be_unstaged && !e->is_new && !e->file.is_named;
        if (is_due && st_git_head_file(s, e->path, &committed) == STRATA_NOT_FOUND)
            st_buf_add_item(&paths, st_str_of(e->path));
    }
    st_git_head_close(s);
    if (update_index(s, &paths) != STRATA_OK)
        st_lib_notice(s, "run `git add` for the shared files before you clean: %s",
                      s->error.message);
}

/* Whether Strata stages the file when it is new. */
static bool is_of_rule(const struct st_file_entry *e)
{
    return e->scope != ST_SCOPE_LOCAL && !e->file.is_named;
}

static bool is_covered(const struct st_map *paths, struct st_str path)
{
    while (path.n > 0 && st_map_get(paths, 0, path) == 0)
        (void)st_take_last(&path, '/');
    return path.n > 0;
}

/* Takes only files that HEAD lacks, because removing another would stage its deletion. Releases the map. */
static void unstage_added(strata *s, struct st_map *paths)
{
    ST_AUTO(st_buf_release) struct st_buf added = st_buf_new(), ours = st_buf_new();
    const char *const list[] = {
        "diff", "--cached", "--name-only", "--no-renames", "--diff-filter=A", "-z", NULL};
    int code = STRATA_OK;
    if (paths->count > 0)
        code = st_files_run_git(s, &(struct st_git_call){list, .out = &added});

    for (struct st_str rest = st_buf_str(&added); rest.n > 0;) {
        struct st_str path = st_take_until(&rest, '\0');
        if (is_covered(paths, path))
            st_buf_add_item(&ours, path);
    }
    if (code != STRATA_OK || run_update_index(s, "--force-remove", &ours) != STRATA_OK)
        st_lib_notice(s, "check `git status` for staged files that must stay local: %s",
                      s->error.message);
    (void)st_map_release(paths);
}

/* Undoes what Strata has staged. */
static void unstage(strata *s, struct st_map *paths)
{
    if (paths->count > 0 && st_git_stages_new_files(s))
        unstage_added(s, paths);
    else
        (void)st_map_release(paths);
}

void st_git_unstage_covered(strata *s, struct st_str names)
{
    struct st_map paths = {0};
    while (names.n > 0)
        *st_map_at(&paths, 0, st_take_until(&names, '\0')) = 1;
    unstage_added(s, &paths);
}

void st_git_unstage_excepted(strata *s, const char *exception)
{
    struct st_map paths = {0};
    const struct st_file_list *r = &s->files->registry;
    for (const struct st_file_entry *e = r->list; e < r->list + r->count; e++)
        if (e->is_dropped && is_of_rule(e) && st_path_covers(s->files->root, exception, e->path))
            *st_map_at(&paths, 0, st_str_of(e->path)) = 1;
    unstage(s, &paths);
}

/* The index has a text from before the hold, but `git commit -a` would replace that by the present one. */
static void follow_holds(strata *s, struct st_buf *to_stage)
{
    struct st_map held = {0};
    struct st_file_list *r = &s->files->registry;
    for (struct st_file_entry *e = r->list; e < r->list + r->count; e++) {
        if (!e->file.hold_has_changed || e->is_dropped)
            continue;

        e->file.hold_has_changed = false;
        bool is_queue = e->kind == ST_ENTRY_VIEW && st_path_is_in_whole_directory(s, e->path);
        if (!is_queue && !is_of_rule(e))
            continue;
        if (e->problem == ST_PROBLEM_NONE)
            add_change(to_stage, TO_ADD, e);
        else if (e->problem == ST_PROBLEM_SECRET && !e->is_new)
            *st_map_at(&held, 0, st_str_of(e->path)) = 1;
    }
    unstage(s, &held);
}

static struct st_pathname postponed_paths(const strata *s)
{
    return st_path_in(s->files->home, "git-unstaged");
}

bool st_git_staging_is_due(const strata *s)
{
    return st_files_has_tracked(s->files) && st_exists(postponed_paths(s).text);
}

/* Appends the files that this update has added or removed. */
static void take_changed_paths(strata *s, struct st_buf *out)
{
    /* A merge that has seen a local change fails if it then finds nothing to stash. */
    bool stages_deletions = s->files->caller != ST_CALLED_BY_MERGE;
    struct st_file_list *r = &s->files->registry;
    for (struct st_file_entry *e = r->list; e < r->list + r->count; e++) {
        bool was_on_disk = e->file.base[0] != '\0' || s->files->caller == ST_CALLED_AFTER_PULL;
        bool has_gone = e->is_dropped && e->scope == ST_SCOPE_DIRECTORY && was_on_disk;
        if (has_gone && stages_deletions)
            add_change(out, TO_REMOVE, e);
        if (e->is_new && is_of_rule(e))
            add_change(out, TO_ADD, e);
        e->is_new = e->file.may_be_unstaged = e->file.cuts_unshown = false;
    }
}

void st_git_stage_new_files(strata *s)
{
    if (st_log_is_ephemeral(&s->log))
        stage_again(s);

    /* Of the hooks of a running pull, only that of its fetch comes before Git has read the index. */
    ST_AUTO(st_buf_release) struct st_buf paths = st_buf_new();
    struct st_fault ignored;
    bool may_catch_up = s->files->caller == ST_CALLED_BY_FETCH || !st_git_is_pulling(s);
    bool is_due = st_git_staging_is_due(s);
    if (is_due)
        (void)st_file_get(postponed_paths(s).text, ST_GIT_OUTPUT_MAX, &paths, NULL, &ignored);
    size_t postponed_size = paths.n;
    follow_holds(s, &paths);
    take_changed_paths(s, &paths);
    if (paths.failed || (paths.n == 0 && !is_due) || !stages_shared_files(s))
        return;

    if (st_users_git_is_running(s)) {
        if (paths.n > postponed_size)
            (void)st_file_put(s->log.env, postponed_paths(s).text, st_buf_str(&paths), false,
                              &ignored);
        return;
    }

    struct st_str due = st_text_from(st_buf_str(&paths), may_catch_up ? 0 : postponed_size);
    stage_additions(s, due);
    stage_deletions(s, due);
    if (is_due && may_catch_up)
        (void)st_file_remove(postponed_paths(s).text);
}

/* If this fails, Git's error names the remedy. */
void st_job_allow_rebase(strata *s)
{
    if (!st_log_is_ephemeral(&s->log))
        return;

    struct st_git git;
    struct st_fault ignored;
    st_git_init_at(&git, ST_GIT_FOR_RECORDS, s->files->root, &ignored);
    if (!st_git_ask(&git, NULL, "config", "rebase.autoStash"))
        (void)st_git_do(&git, "config", "rebase.autoStash", "true");
}
