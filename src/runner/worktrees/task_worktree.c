/* task_worktree.c - making and removing the work tree of a task; see task_worktree.h. */
#include "runner/worktrees/task_worktree.h"

#include "base/git/git_branch_names.h"
#include "base/util/text_scan.h"
#include "runner/worktrees/worktree_pool.h"

#include <errno.h>

/* With SHA-256, and the NUL. */
#define COMMIT_SIZE 65
/* The reflog tells which commits were made in a tree. Once it exists, Git keeps it up. */
#define WITH_REFLOG "-c", "core.logAllRefUpdates=true"

bool task_trees_own_file(const char *name)
{
    return strcmp(name, TREES_LIST_LOCK) == 0 || st_tree_state_owns_file(name) ||
           out_ends_with(name, ".lock") || out_ends_with(name, ST_CONFINED) ||
           out_ends_with(name, TREE_PASSED);
}

struct st_pathname task_tree_file(const struct own_tree *t, const char *ending)
{
    const char *dir = t->trees->dir.text;
    char pooled[ST_PATH_SIZE];
    bool is_pooled = strcmp(ending, ".lock") != 0 &&
                     st_link_read(st_path_in(dir, "%s", t->task).text, pooled) &&
                     strchr(pooled, '/') == NULL;
    return st_path_in(dir, "%s%s", is_pooled ? pooled : t->task, ending);
}

/* The last holder may have removed the file with the tree. Then a lock on it excludes no process,
 * even if another one has made a new file of that name. */
static bool is_removed(int lock_fd, const char *path)
{
    const struct st_env *env = st_env_posix();
    struct st_file_info info;
    return !st_exists(path) || (env->fstat(env->ctx, lock_fd, &info) == 0 && info.unlinked);
}

bool task_tree_lock(struct own_tree *t, bool waits)
{
    t->path = task_tree_file(t, "");
    st_git_task_branch(t->trees->root, t->task, t->branch, sizeof t->branch);
    if (!st_directory_make_above(t->path.text, 0700))
        return tree_call_fail(&t->caller, "cannot make %s: %s", t->trees->dir.text,
                              strerror(errno));

    struct st_pathname lock = task_tree_file(t, ".lock");
    do {
        if (t->is_locked)
            st_fd_close(&t->lock_fd);
        t->lock_fd = tree_call_lock(&t->caller, lock.text, waits);
        t->is_locked = t->lock_fd >= 0;
    } while (t->is_locked && is_removed(t->lock_fd, lock.text));

    /* The last holder may have joined or left the pool. */
    t->path = task_tree_file(t, "");
    return t->is_locked;
}

static void remove_side_files(const struct own_tree *t)
{
    st_tree_remove(task_tree_file(t, ST_CONFINED).text);
    st_tree_remove(task_tree_file(t, POOL_WARM).text);
}

void task_tree_release(struct own_tree *t)
{
    /* A tree that kept the target checked out would look like the person's to the lander. */
    bool was_used = t->is_locked && t->is_entered && task_tree_is_ready(t);
    if (was_used && task_tree_leave_other_branch(t))
        (void)task_tree_copy_target(t);

    bool is_gone = t->is_locked && !st_exists(t->path.text);
    if (is_gone)
        remove_side_files(t);

    /* The link into the pool and then the lock go last. While the lock is there, a later run finishes this. */
    if (is_gone && task_tree_forget_state(t)) {
        (void)st_file_remove(st_path_in(t->trees->dir.text, "%s", t->task).text);
        (void)st_file_remove(task_tree_file(t, ".lock").text);
    }

    if (t->is_locked)
        st_fd_close(&t->lock_fd);
    t->is_locked = false;
    tree_caller_release(&t->caller);
}

bool task_tree_is_ready(const struct own_tree *t)
{
    return st_exists(task_tree_file(t, "/.git").text) && task_tree_has(t, ST_TREE_READY);
}

bool task_tree_find_target(struct own_tree *t, bool fetches)
{
    struct st_git *git = task_root_git(t);
    if (st_git_target_find(git, t->target, &t->place) != ST_OK)
        return tree_git_failed(&t->caller);

    t->start = t->place.ref;
    if (t->place.is_composed && fetches && st_git_target_fetch(git, &t->place) != ST_OK)
        return tree_git_failed(&t->caller);
    if (t->place.remote[0] == '\0')
        return true;

    /* Without the network, an agent can still work on what this machine has. */
    if (fetches)
        (void)st_git_target_fetch(git, &t->place);
    if (st_git_has_commit(git, t->start) || task_tree_start_at_source(t, fetches))
        return true;
    if (st_git_answered(git) != ST_OK)
        return tree_git_failed(&t->caller);
    return tree_call_fail(&t->caller, "there is no branch %s", t->target);
}

bool task_tree_find_git_dir(const struct own_tree *t, char dir[ST_PATH_SIZE])
{
    struct st_pathname dot_git = task_tree_file(t, "/.git");
    if (st_is_link(dot_git.text) || !st_git_own_dir(t->path.text, dir))
        return false;
    if (task_tree_is_confined(t))
        return st_is_directory(dot_git.text);

    char named[ST_PATH_SIZE];
    (void)st_file_head(st_path_in(dir, "gitdir").text, named, sizeof named);
    named[strcspn(named, "\n")] = '\0';
    struct st_pathname back = st_path_in(named[0] == '/' ? "" : dir, "%s", named);
    return st_is_file(dot_git.text) && st_is_same_file(back.text, dot_git.text) &&
           st_real_path(st_path_in(dir, ".").text, dir);
}

int task_tree_lock_list(struct own_tree *t)
{
    return tree_call_lock(&t->caller, st_path_in(t->trees->dir.text, TREES_LIST_LOCK).text, true);
}

/* Two --force take over the entry of a tree that a killed process left half made. */
static bool add_empty(struct own_tree *t, bool has_branch, const char *start)
{
    ST_AUTO(st_fd_close) int list = task_tree_lock_list(t);
    if (list < 0)
        return false;
    if (has_branch)
        return st_git_do(task_root_git(t), WITH_REFLOG, "worktree", "add", "-qff", "--no-checkout",
                         t->path.text, t->branch);
    return st_git_do(task_root_git(t), WITH_REFLOG, "worktree", "add", "-qff", "--no-checkout",
                     "--no-track", "-b", t->branch, t->path.text, start);
}

static void clear_place(struct own_tree *t)
{
    st_tree_remove(t->path.text);
    (void)st_file_remove(task_tree_file(t, ST_CONFINED).text);
}

static bool make_empty(struct own_tree *t, bool has_branch, const char *start)
{
    if (t->rules->confines)
        return task_tree_make_confined(t, start, false);

    clear_place(t);
    if (!add_empty(t, has_branch, start))
        return false;

    tree_before_checkout(t->path.text, t->is_full);
    return true;
}

bool task_tree_make(struct own_tree *t, const char *commit)
{
    /* The reflog goes with the old tree. */
    if (task_tree_is_ready(t) && !task_tree_name_left_work(t, ""))
        return false;

    char branch[sizeof t->branch + 16];
    (void)snprintf(branch, sizeof branch, "refs/heads/%s", t->branch);
    bool has_branch = st_git_has_commit(task_root_git(t), branch);
    bool has_commit = commit[0] != '\0' && st_git_has_commit(task_root_git(t), commit);
    if (st_git_answered(task_root_git(t)) != ST_OK)
        return tree_git_failed(&t->caller);

    const char *start = has_commit ? commit : t->start;
    t->is_from_target = !has_branch && start == t->start;

    if (!task_tree_unset(t, ST_TREE_READY) ||
        !make_empty(t, has_branch, has_branch ? branch : start))
        return false;

    tree_pool_unpack(t);
    if (!t->is_reused)
        return st_git_do(task_git(t), "checkout", "--quiet", "--force");

    /* The idle files are used up, so a second try starts afresh. */
    return tree_pool_check_out(t) || task_tree_make(t, commit);
}

static bool add_empty_detached(struct own_tree *t, const char *commit)
{
    ST_AUTO(st_fd_close) int list = task_tree_lock_list(t);
    return list >= 0 && st_git_do(task_root_git(t), "worktree", "add", "-qff", "--no-checkout",
                                  "--detach", t->path.text, commit);
}

bool task_tree_make_detached(struct own_tree *t, const char *commit)
{
    if (t->rules->confines)
        return task_tree_make_confined(t, commit, true) &&
               st_git_do(task_git(t), "checkout", "--quiet", "--force");

    clear_place(t);
    if (!add_empty_detached(t, commit))
        return false;

    tree_before_checkout(t->path.text, true);
    return st_git_do(task_git(t), "checkout", "--quiet", "--force");
}

static bool is_waived(struct own_tree *t)
{
    char entity[STRATA_TASK_SIZE + 1];
    strata_attribute landed;
    (void)snprintf(entity, sizeof entity, "#%s", t->task);
    return strata_fact_get(t->s, entity, "landed", 0, &landed) == STRATA_OK &&
           landed.shown != NULL && strcmp(landed.shown->value, "waived") == 0;
}

struct commit_history {
    size_t count;
    char *commit;
};

static int note_commit(void *arg, const strata_event *event)
{
    struct commit_history *history = arg;
    history->count++;
    if (history->count == 2 && event->value != NULL)
        (void)snprintf(history->commit, COMMIT_SIZE, "%.*s", (int)strcspn(event->value, " "),
                       event->value);
    return 0;
}

/* A rebase or a squash lands another commit than the one that was handed in, and the target may have had the
 * change from elsewhere. Either way, the lander's end has replaced the task's commit. */
static void trace_back(struct own_tree *t, char commit[COMMIT_SIZE])
{
    char entity[STRATA_TASK_SIZE + 1];
    strata_attribute landed;
    (void)snprintf(entity, sizeof entity, "#%s", t->task);
    bool is_on_target = strata_fact_get(t->s, entity, "landed", 0, &landed) == STRATA_OK &&
                        landed.shown != NULL &&
                        st_text_starts(st_str_of(landed.shown->value), "on ");
    if (commit[0] == '\0' || !is_on_target)
        return;

    struct commit_history history = {.commit = commit};
    (void)strata_history(t->s, entity, "commit", 2, note_commit, &history);
}

/* Whether nothing would be lost with this branch or commit. */
static bool has_landed(struct own_tree *t, const char *name, const char *handed_in)
{
    char id[ST_OBJECT_ID_SIZE];
    if (!st_git_resolve(task_root_git(t), name, id))
        return st_git_answered(task_root_git(t)) == ST_OK; /* there is no such branch */
    if (strcmp(id, handed_in) == 0)
        return true;

    if (t->target[0] == '\0' || !task_tree_find_target(t, false))
        return false;
    return st_git_is_ancestor(task_root_git(t), name, t->start);
}

/* Git does not see the edits of a file with assume-unchanged, whose letter is small, or with
 * skip-worktree. A sparse checkout sets the latter too, but on files that are not there. */
static bool hides_no_file(struct own_tree *t)
{
    if (!st_git_do(task_git(t), "ls-files", "-v", "-z"))
        return false;

    for (struct st_str rest = st_buf_str(&t->caller.out); rest.n > 2;) {
        const char *entry = st_take_until(&rest, '\0').p;
        bool is_hidden = entry[0] == 'S' || (entry[0] >= 'a' && entry[0] <= 'z');
        if (is_hidden && st_exists(st_path_in(t->path.text, "%s", entry + 2).text))
            return false;
    }
    return true;
}

static bool has_only_commits(struct own_tree *t)
{
    return task_tree_is_clean(t) && hides_no_file(t) && task_tree_holds_no_repository(t);
}

/* An agent may have made a branch of its own, and handed that in. */
static bool head_has_landed(struct own_tree *t, const char *handed_in)
{
    char head[COMMIT_SIZE];
    return st_git_resolve(task_git(t), "HEAD", head) && has_landed(t, head, handed_in);
}

static bool branch_has_landed(struct own_tree *t, const char *handed_in)
{
    return task_tree_fetch_branch(t) &&
           has_landed(t, st_path_in("refs/heads", "%s", t->branch).text, handed_in);
}

/* The tree of a task that has failed or is cancelled or waived goes only if the target has all of it.
 * So `handed_in` is "" for those. False: the task cannot be read. */
static bool read_handed_in(struct own_tree *t, char handed_in[COMMIT_SIZE], bool *is_finished)
{
    strata_task_details d = {.size = sizeof d};
    if (strata_task_describe(t->s, t->task, 0, &d) != STRATA_OK)
        return false;

    *is_finished = d.task.finished;
    bool is_done = strata_task_stage(&d.task) == STRATA_STAGE_DONE;
    (void)snprintf(handed_in, COMMIT_SIZE, "%s", is_done ? d.commit : "");
    if (is_waived(t))
        handed_in[0] = '\0';
    trace_back(t, handed_in);
    return true;
}

/* Git skips an entry without the file `gitdir`, so that goes first. */
static void remove_git_entry(struct own_tree *t, const char *git_dir)
{
    ST_AUTO(st_fd_close) __attribute__((unused)) int list = task_tree_lock_list(t);
    (void)st_file_remove(st_path_in(git_dir, "gitdir").text);
    st_tree_remove(git_dir);
}

static bool remove_with_branch(struct own_tree *t, const char *handed_in, bool may_reuse)
{
    char branch[sizeof t->branch + 16];
    (void)snprintf(branch, sizeof branch, "refs/heads/%s", t->branch);
    if (task_tree_is_ready(t) && !task_tree_name_left_work(t, handed_in))
        return false;

    char git_dir[ST_PATH_SIZE];
    bool is_listed = !task_tree_is_confined(t);
    bool has_entry = is_listed && task_tree_find_git_dir(t, git_dir);
    bool is_reusable = may_reuse && task_tree_is_ready(t) && tree_pool_begin_packing(t);

    /* The directory and then the lock go last. While one is there, a later run finishes this. */
    if (!task_tree_forget_state(t) || !st_git_do(task_root_git(t), "update-ref", "-d", branch))
        return false;
    if (is_reusable)
        tree_pool_pack(t);

    /* New tasks wait for the lock of Git's list, so the files are deleted without it. */
    st_tree_remove(t->path.text);
    if (has_entry)
        remove_git_entry(t, git_dir);
    else if (is_listed)
        task_tree_forget_if_gone(t);
    return !st_exists(t->path.text);
}

bool task_tree_discard(struct own_tree *t)
{
    if (!st_git_do(task_root_git(t), "for-each-ref", "--format=%(worktreepath)%00",
                   st_path_in("refs/heads", "%s", t->branch).text))
        return false;

    const char *user = t->caller.out.p;
    if (st_exists(user) && !st_is_same_file(user, t->path.text))
        return tree_call_fail(&t->caller, "%s is checked out in %s; switch to another branch there",
                              t->branch, user);

    /* The task keeps its place in the pool. */
    ST_AUTO(st_tree_state_release) struct st_tree_state state = task_tree_state(t);
    if (!task_tree_forget_state(t) || !remove_with_branch(t, "", false))
        return false;

    remove_side_files(t);
    return !state.parts[ST_TREE_POOLED].is_set ||
           task_tree_set(t, ST_TREE_POOLED, st_tree_state_text(&state, ST_TREE_POOLED));
}

bool task_tree_remove_if_landed(struct own_tree *t)
{
    if (task_tree_is_cut_off(t))
        return false;

    char handed_in[COMMIT_SIZE];
    bool is_finished = false;
    if (!read_handed_in(t, handed_in, &is_finished) || !is_finished || task_tree_is_watched(t) ||
        !branch_has_landed(t, handed_in))
        return false;

    bool holds_work =
        task_tree_is_ready(t) && !(has_only_commits(t) && head_has_landed(t, handed_in));
    return !holds_work && remove_with_branch(t, handed_in, handed_in[0] != '\0');
}

/* No later run will make the tree again. So the files of one that is not ready count too. */
static const char *why_needed(struct own_tree *t, char handed_in[COMMIT_SIZE])
{
    bool is_finished = false;
    if (!read_handed_in(t, handed_in, &is_finished) || !st_exists(task_tree_file(t, "/.git").text))
        return "Strata cannot tell what it holds";
    if (!has_only_commits(t))
        return "it has uncommitted changes";
    if (!branch_has_landed(t, handed_in) || !head_has_landed(t, handed_in))
        return st_git_answered(task_git(t)) == ST_OK ? TREE_HAS_COMMITS
                                                     : "Git cannot tell what it holds";
    if (task_tree_is_watched(t))
        return "its job was killed, and no run has inspected it since";
    return NULL;
}

const char *task_tree_why_needed(struct own_tree *t)
{
    char handed_in[COMMIT_SIZE];
    return why_needed(t, handed_in);
}

bool task_tree_remove_if_spare(struct own_tree *t)
{
    char handed_in[COMMIT_SIZE];
    return why_needed(t, handed_in) == NULL && remove_with_branch(t, handed_in, false);
}

void task_tree_forget_if_gone(struct own_tree *t)
{
    if (st_exists(t->path.text))
        return;

    ST_AUTO(st_fd_close) __attribute__((unused)) int list = task_tree_lock_list(t);
    (void)st_git_do(task_root_git(t), "worktree", "remove", "-ff", t->path.text);
}
