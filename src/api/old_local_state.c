/*
 * old_local_state.c - see api/internal/old_local_state.h.
 *
 * Each step writes the new form durably before it removes the old one, and may run twice, also in two processes at
 * once. The mark comes last, so the next command repeats whatever has failed or was killed. A sandbox may hide the
 * user's directory, so that has a mark of its own.
 */
#include "api/internal/old_local_state.h"

#include "api/commits/worktree_state.h"
#include "api/files/disk/writer_marks.h"
#include "api/handle/handle.h"
#include "api/internal/home_repository.h"
#include "base/git/git.h"
#include "base/os/file_mode.h"
#include "base/os/file_replace.h"
#include "base/os/this_process.h"
#include "base/util/text_scan.h"
#include "engine/sync/sync.h"

#include <errno.h>
#include <fnmatch.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/param.h>

struct migration {
    const char *root;      /* the state directory, or the user's */
    struct st_fault fault; /* of the last step that has failed */
    bool checks_again, has_runs, endangers_work;
};

/* False: it is not done. */
typedef bool migration_step(struct migration *m, const char *path);

static struct st_pathname beside(const char *start, const char *ending)
{
    struct st_pathname path;
    (void)snprintf(path.text, sizeof path.text, "%.4000s%s", start, ending);
    return path;
}

static bool remove_file(const char *path)
{
    return st_file_remove(path) || errno == ENOENT;
}

/* --- finding ---------------------------------------------------------------------------------- */

struct old_file_search {
    struct migration *m;
    const char *dir, *pattern; /* of the names in `dir`, and after a slash of those below */
    migration_step *step;
    bool is_done;
};

static bool for_each(struct migration *m, const char *dir, const char *pattern,
                     migration_step *step);

static int visit_name(void *arg, const char *name)
{
    struct old_file_search *search = arg;
    size_t size = strcspn(search->pattern, "/");
    char wanted[64];
    (void)snprintf(wanted, sizeof wanted, "%.*s", (int)size, search->pattern);
    if (fnmatch(wanted, name, FNM_PERIOD) != 0)
        return 0;

    struct st_pathname path = st_path_in(search->dir, "%s", name);
    if (search->pattern[size] == '/')
        search->is_done &= for_each(search->m, path.text, search->pattern + size + 1, search->step);
    else
        search->is_done &= search->step(search->m, path.text);
    return 0;
}

static bool for_each(struct migration *m, const char *dir, const char *pattern,
                     migration_step *step)
{
    struct old_file_search search = {m, dir, pattern, step, .is_done = true};
    int error = st_env_posix()->list(NULL, dir, visit_name, &search);
    return search.is_done && (error == 0 || error == -ENOENT || error == -ENOTDIR);
}

/* --- the state directory ---------------------------------------------------------------------- */

/* Up to 0.7.0, the notes of a sync had whole URLs. */
static bool remove_spare_logins(struct migration *m, const char *path)
{
    (void)path;
    const struct st_env *env = st_env_posix();
    struct st_pathname lock_file = st_path_in(m->root, "sync.lock");
    ST_AUTO(st_fd_close) int lock = -1;
    lock = env->open(env->ctx, lock_file.text, ST_OPEN_WRITE | ST_OPEN_CREATE);
    return lock >= 0 && env->lock_try(env->ctx, lock) >= 0 &&
           st_sync_remove_logins(env, m->root, ST_SYNC_SPARE_LOGINS);
}

static bool note_run(struct migration *m, const char *path)
{
    (void)path;
    m->has_runs = true;
    return true;
}

/* 0.6.0 kept "BEGAN_MS ENDED_MS" of its last run. Without an end, the run may have lasted until now, and an empty
 * record says just that (actions/output/run_records.h). */
static bool convert_last_run(struct migration *m, const char *path)
{
    char text[64];
    if (st_file_head(path, text, sizeof text) < 0 || !for_each(m, m->root, "runs/*[0-9]", note_run))
        return false;

    struct st_str rest = st_str_of(text);
    uint64_t began_ms, ended_ms;
    bool is_whole = st_take_digits(&rest, STRATA_NUMBER_MAX, &began_ms) &&
                    st_take_text(&rest, " ") && st_take_digits(&rest, STRATA_NUMBER_MAX, &ended_ms);
    if (!is_whole || m->has_runs)
        return remove_file(path);

    char end[128] = "";
    if (ended_ms != 0)
        (void)snprintf(end, sizeof end,
                       "%" PRIu64 " worked last unknown\nof a cause that was not recorded\n\n\n",
                       ended_ms);

    struct st_pathname record = st_path_in(m->root, "runs/%" PRIu64, began_ms);
    return st_directory_make_above(record.text, 0777) &&
           st_file_put_shared(st_env_posix(), record.text, st_str_of(end), true, &m->fault) ==
               ST_OK &&
           remove_file(path);
}

/* Up to 0.6.0, seen-AGENT had a line "CONTENT:BASE\tPATH" for each file. A mark that is added twice counts once. */
static bool convert_marks(struct migration *m, const char *path)
{
    (void)m;
    const char *agent = strrchr(path, '/') + sizeof "seen-";
    struct st_pathname home = beside(path, "");
    (void)st_path_cut_name(home.text);

    char *text = st_file_read(path, ST_FILE_SIZE_MAX, NULL);
    bool is_done = text != NULL;
    for (char *rest = text; is_done && rest != NULL;) {
        char *file = strsep(&rest, "\n");
        const char *version = strsep(&file, "\t");
        if (file == NULL)
            continue;

        struct st_pathname marks = st_file_marks_path(home.text, file);
        is_done = st_directory_make_above(marks.text, 0777) &&
                  st_file_print(marks.text, ST_FILE_APPEND | ST_FILE_FLUSH, "\n%c %s 0 0 %s\n",
                                ST_MARK_SPENT, agent, version);
    }
    free(text);
    return is_done && remove_file(path);
}

/* --- Git's common directory ------------------------------------------------------------------- */

/* Before 0.6.0, the merge queue kept its scratch worktree there. Git refuses a worktree that is broken, but
 * forgets one that is gone. */
static bool remove_scratch_worktree(struct migration *m, const char *path)
{
    struct st_pathname common = st_path_in(m->root, "..");
    struct st_git git;
    st_git_init_at(&git, ST_GIT_FOR_RECORDS, common.text, &m->fault);
    if (st_git_do(&git, "worktree", "remove", "--force", "--force", path))
        return true;

    st_tree_remove(path);
    (void)st_git_do(&git, "worktree", "remove", "--force", "--force", path);
    return !st_exists(path);
}

/* Before 0.11.0, no list told a hook that the user has removed from a new one (frontends/cli/files/git_hooks.h).
 * 0.10.0 has created these three, and earlier releases only the first. So that one alone is no sign of a removal. */
static bool list_removed_hooks(struct migration *m, const char *common)
{
    static const char *const hooks[][2] = {{"pre-push", "--before-push"},
                                           {"reference-transaction", "name=git-fetch"},
                                           {"post-checkout", "strata-restored"}};
    struct st_pathname list = st_path_in(common, "strata-hooks");
    if (st_exists(list.text) || !st_exists(st_path_in(m->root, "git-records").text))
        return true;

    ST_AUTO(st_buf_release) struct st_buf lines = st_buf_new();
    st_buf_add_text(&lines, "stamp 0\n");
    bool has_only_first = true;
    for (size_t i = 0; i < sizeof hooks / sizeof *hooks; i++) {
        struct st_pathname hook = st_path_in(common, "hooks/%s", hooks[i][0]);
        char *script =
            st_is_file(hook.text) ? st_file_read(hook.text, ST_FILE_SIZE_MAX, NULL) : NULL;
        bool is_ours = script != NULL && strstr(script, hooks[i][1]) != NULL;
        free(script);
        has_only_first &= is_ours == (i == 0);
        if (!st_exists(hook.text))
            st_buf_printf(&lines, "file %s\n", hooks[i][0]);
    }
    return has_only_first ||
           (!lines.failed && st_file_put_shared(st_env_posix(), list.text, st_buf_str(&lines), true,
                                                &m->fault) == ST_OK);
}

/* --- the user's directory --------------------------------------------------------------------- */

/* Up to 0.11.0, a target branch was in NAME.target_via while a rule asked for pull requests. If NAME.target exists
 * too, that is the newer one. */
static bool rename_target(struct migration *m, const char *path)
{
    (void)m;
    struct st_pathname target;
    (void)snprintf(target.text, sizeof target.text, "%.*s", (int)(strlen(path) - strlen("_via")),
                   path);
    if (st_exists(target.text))
        return remove_file(path);

    return st_file_rename(path, target.text) && st_path_cut_name(target.text) &&
           st_env_posix()->sync_directory(NULL, target.text) == 0;
}

/* 0.7.0 had a file beside a task's worktree for each part of its state. */
static const char *const part_endings[ST_TREE_PARTS] = {
    [ST_TREE_READY] = ".ready",     [ST_TREE_PARKED] = "-files.ready",
    [ST_TREE_BASES] = ".bases",     [ST_TREE_COMMITTED] = ".committed",
    [ST_TREE_AS_ONE] = ".as-one",   [ST_TREE_STASHES] = ".stashes",
    [ST_TREE_WATCH] = ".watch",     [ST_TREE_REVIEWED] = ".reviewed",
    [ST_TREE_ADOPTED] = ".adopted", [ST_TREE_FRESH] = ".fresh",
    [ST_TREE_POOLED] = ".mark",
};

/* If there is a record, it is newer than the parts. */
static enum st_code join_parts(const char *tree, struct st_fault *fault)
{
    ST_AUTO(st_tree_state_release) struct st_tree_state state = {0};
    enum st_code code = st_tree_state_begin(tree, &state, fault);
    if (st_file_stamp_follow(beside(tree, ST_TREE_STATE_FILE).text).size > 0)
        return ST_OK;

    for (enum st_tree_part part = 0; code == ST_OK && part < ST_TREE_PARTS; part++) {
        struct st_pathname path = beside(tree, part_endings[part]);
        struct st_tree_value value = {true, st_file_mtime_ns(path.text), st_buf_new()};
        code = st_file_get(path.text, ST_FILE_SIZE_MAX, &value.text, NULL, fault);
        if (code == ST_OK)
            st_tree_state_copy(&state, part, &value);
        else if (code == ST_NOT_FOUND || code == ST_INVALID)
            code = ST_OK;
        st_buf_release(&value.text);
    }
    return code == ST_OK ? st_tree_state_commit(tree, &state, fault) : code;
}

static bool convert_worktree_part(struct migration *m, const char *path)
{
    /* One ending ends with another, so the longest counts. */
    size_t size = strlen(path), ending_size = 0;
    for (enum st_tree_part part = 0; part < ST_TREE_PARTS; part++) {
        size_t n = strlen(part_endings[part]);
        if (n < size && strcmp(path + size - n, part_endings[part]) == 0)
            ending_size = MAX(ending_size, n);
    }
    if (ending_size == 0 || !st_is_file(path))
        return true;

    struct st_pathname tree = beside(path, "");
    tree.text[size - ending_size] = '\0';
    struct st_fault fault = {0};
    if (join_parts(tree.text, &fault) == ST_OK)
        return remove_file(path);

    bool is_read_only = fault.system == EACCES || fault.system == EPERM || fault.system == EROFS;
    if (!is_read_only) {
        m->fault = fault;
        m->endangers_work = true;
    }
    return false;
}

/* --- all of it -------------------------------------------------------------------------------- */

/* Up to 0.11.0, the umask decided who could read these files. */
static bool close_to_others(struct migration *m, const char *path)
{
    (void)m;
    st_group_restrict(st_path_in(path, ".").text, (struct st_group){0});
    return true;
}

static bool migrate_state(struct migration *m)
{
    bool must_close =
        !st_file_is_owner_only(st_path_in(m->root, ".").text) && st_find_group(m->root).bits == 0;
    if (must_close)
        (void)close_to_others(m, m->root);

    /* Without the setgid bit, the files that this version adds would lock the group out. */
    (void)st_group_closed(m->root, st_group_of_writers(m->root), true);

    bool is_done = for_each(m, m->root, "sync", remove_spare_logins);
    is_done &= for_each(m, m->root, "last-run", convert_last_run);
    is_done &= for_each(m, m->root, "views/seen-*", convert_marks);
    is_done &= for_each(m, m->root, "views/tree-*/seen-*", convert_marks);

    char common[ST_PATH_SIZE];
    if (!st_real_path(st_path_in(m->root, "..").text, common))
        return false;
    bool is_in_git = st_exists(st_path_in(common, "HEAD").text) &&
                     st_is_same_file(st_path_in(common, "strata").text, m->root);
    if (!is_in_git)
        return is_done;

    if (must_close) {
        (void)for_each(m, common, "worktrees/*/strata-views", close_to_others);
        st_repository_restrict_if_ours(st_path_in(common, "..").text);
    }
    is_done &= for_each(m, common, "worktrees/*/strata-views/seen-*", convert_marks);
    is_done &= for_each(m, common, "strata-landing/*/tree", remove_scratch_worktree);
    return list_removed_hooks(m, common) && is_done;
}

static bool migrate_user(struct migration *m)
{
    st_file_make_owner_only(m->root);
    bool is_done = for_each(m, m->root, "landing/*/*.target_via", rename_target);
    return for_each(m, m->root, "trees/*/*.*", convert_worktree_part) && is_done;
}

static void migrate_once(struct migration *m, bool (*migrate)(struct migration *m))
{
    struct st_pathname mark = st_path_in(m->root, ST_MIGRATED_FILE);
    if (m->checks_again)
        (void)st_file_remove(mark.text);
    if (!st_exists(mark.text) && st_is_directory(m->root) && migrate(m))
        st_file_create(mark.text);
}

enum st_code st_old_local_state_migrate(const char *state_dir, bool checks_again,
                                        struct st_fault *fault)
{
    struct migration m = {.root = state_dir, .checks_again = checks_again};
    migrate_once(&m, migrate_state);

    struct st_pathname user;
    m.root = user.text;
    if (st_user_state_dir(&user))
        migrate_once(&m, migrate_user);
    if (!m.endangers_work)
        return ST_OK;

    st_fail(fault, m.fault.code, "cannot convert the state of a kept worktree: %s",
            m.fault.message);
    return st_hint(fault, "nothing is lost; correct that, and run this command again");
}
