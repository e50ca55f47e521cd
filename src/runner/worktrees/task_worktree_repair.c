/*
 * task_worktree_repair.c - reconnects a worktree that has lost its repository; see task_worktree.h.
 *
 * The project may have been moved or cloned anew, or the worktree's .git removed. The files may be the only
 * copy of the work, so no step here changes them. For the links, see gitrepository-layout(5).
 */
#include "runner/worktrees/task_worktree.h"

#include "api/commits/git_tree.h"
#include "base/git/git_branch_names.h"
#include "base/os/file_replace.h"
#include "base/util/text_scan.h"
#include "runner/worktrees/worktree_pool.h"

#include <errno.h>
#include <inttypes.h>

/* Where the files wait while their worktree is made again. */
#define PARKED "-files"

bool task_tree_is_cut_off(const struct own_tree *t)
{
    return st_exists(t->path.text) && !st_git_is_connected(t->path.text) &&
           task_tree_has(t, ST_TREE_READY);
}

/* --- with Git's entry ------------------------------------------------------------------------- */

/* Finds the directory in which this repository keeps the HEAD and the index of a worktree. */
static bool find_entry(const char *root, const char *tree, struct st_pathname *entry)
{
    struct st_git_tree repository;
    if (st_tree_is_confined(tree) || !st_git_tree_open(root, &repository))
        return false;

    json_auto_t *names = tree_names_in(st_path_in(repository.common, "worktrees").text);
    for (size_t i = 0; i < json_array_size(names); i++) {
        char named[ST_PATH_SIZE];
        *entry = st_path_in(repository.common, "worktrees/%s",
                            json_string_value(json_array_get(names, i)));
        (void)st_file_head(st_path_in(entry->text, "gitdir").text, named, sizeof named);

        const char *from = named[0] == '/' ? "" : entry->text;
        if (st_path_cut_name(named) && st_is_same_file(st_path_in(from, "%s", named).text, tree))
            return true;
    }
    return false;
}

static void relink(struct own_tree *t)
{
    struct st_pathname entry;
    if (task_tree_is_cut_off(t) && find_entry(t->trees->root, t->path.text, &entry))
        st_git_link_worktree(t->path.text, entry.text);
}

/* --- without it ------------------------------------------------------------------------------- */

/* On any other commit than their own, the files would revert the work of others. A review notes a base that
 * it has not merged. */
static bool find_base(struct own_tree *t, char base[ST_OBJECT_ID_SIZE])
{
    if (st_git_resolve(task_root_git(t), host_format(t->h, "refs/heads/%s", t->branch), base))
        return true;

    ST_AUTO(st_tree_state_release) struct st_tree_state state = task_tree_state(t);
    struct st_str last = st_text_last_lines(st_tree_state_text(&state, ST_TREE_BASES), 1);
    (void)snprintf(base, ST_OBJECT_ID_SIZE, "%.*s", (int)last.n, last.p);
    return !state.parts[ST_TREE_REVIEWED].is_set && st_object_id_valid(base) &&
           st_git_has_commit(task_root_git(t), base);
}

static bool move(struct own_tree *t, const char *ending, const char *new_ending)
{
    struct st_pathname from = task_tree_file(t, ending);
    return st_file_rename(from.text, task_tree_file(t, new_ending).text) ||
           tree_call_fail(&t->caller, "cannot move %s: %s", from.text, strerror(errno));
}

static bool give_up(struct own_tree *t)
{
    const char *kept = host_format(t->h, PARKED "-%" PRIu64, st_clock_ms(ST_CLOCK_WALL));
    if (st_git_answered(task_root_git(t)) != ST_OK || !move(t, PARKED, kept))
        return false;

    (void)task_tree_name_place(
        t, host_format(t->h,
                       "task %s gets a new worktree, because this repository lacks the commit "
                       "of its old one; those files are in %s",
                       t->task, task_tree_file(t, kept).text));
    return true;
}

static bool copy_part(struct own_tree *t, enum st_tree_part from, enum st_tree_part to)
{
    ST_AUTO(st_tree_state_release) struct st_tree_state state = {0};
    if (!task_tree_begin_change(t, &state))
        return false;

    st_tree_state_copy(&state, to, &state.parts[from]);
    return task_tree_end_change(t, &state);
}

/* The parked files get the .git of a new worktree. They move last, so this can be repeated after a kill. */
static bool rebuild(struct own_tree *t)
{
    char base[ST_OBJECT_ID_SIZE];
    if (!task_tree_unset(t, ST_TREE_READY) || !task_tree_find_target(t, true))
        return false;
    if (!find_base(t, base))
        return give_up(t);
    if (!task_tree_make(t, base))
        return false;

    st_tree_remove(task_tree_file(t, PARKED "/.git").text);
    if (!move(t, "/.git", PARKED "/.git"))
        return false;

    st_tree_remove(t->path.text);
    return copy_part(t, ST_TREE_PARKED, ST_TREE_READY) && move(t, PARKED, "");
}

bool task_tree_repair(struct own_tree *t)
{
    ST_AUTO(st_tree_state_release) struct st_tree_state state = {0};
    if (!task_tree_read_state(t, &state))
        return false;

    relink(t);
    if (task_tree_is_cut_off(t) &&
        !(copy_part(t, ST_TREE_READY, ST_TREE_PARKED) && move(t, "", PARKED)))
        return false;
    if (!st_exists(task_tree_file(t, PARKED).text))
        return true;
    return rebuild(t) && task_tree_unset(t, ST_TREE_PARKED);
}

/* --- after a move ----------------------------------------------------------------------------- */

/* The worktree still names the project's old place, from which the name of its folder was derived. If that
 * place still has a replica, we are in a copy, and the worktree is the original's. */
bool task_tree_is_of_former_place(struct host *h, const struct task_trees *old, const char *tree)
{
    char state[ST_PATH_SIZE];
    const char *former = state;
    if (!st_link_read(st_path_in(tree, ".git/strata").text, state)) {
        if (!st_git_own_dir(tree, state) || !st_path_cut_name(state) || !st_path_cut_name(state))
            return false;
        former = host_format(h, "%s/strata", state);
    }

    struct st_pathname dir;
    bool is_vacated = !st_exists(former) || st_is_same_file(former, strata_state_dir(h->s));
    return is_vacated && task_trees_dir_of(h->s, former, &dir) &&
           strcmp(dir.text, old->dir.text) == 0;
}

/* After `git worktree repair`, only Git's entry tells. A copy of the project has that entry too. */
static bool is_on_our_branch(struct own_tree *old, const char *tree, const char *entry)
{
    st_git_task_branch(old->trees->root, old->task, old->branch, sizeof old->branch);
    const char *branch = host_format(old->h, "refs/heads/%s", old->branch);
    bool is_of_original =
        st_git_is_connected(tree) && !st_is_same_file(st_git_own_file(tree, ".").text, entry);
    uint64_t made_ns = (uint64_t)task_tree_set_ns(old, ST_TREE_READY);
    return !is_of_original && st_git_is_on_branch(entry, branch) &&
           task_may_have_made(old->h, old->task, made_ns / ST_NS_PER_MS);
}

/* The worktree leaves the pool, whose paths are those of the old place. */
static bool copy_state(struct own_tree *t, struct own_tree *old)
{
    ST_AUTO(st_tree_state_release) struct st_tree_state former = {0};
    ST_AUTO(st_tree_state_release) struct st_tree_state state = {0};
    if (!task_tree_read_state(old, &former) || !task_tree_begin_change(t, &state))
        return false;

    for (enum st_tree_part part = 0; part < ST_TREE_PARTS; part++)
        st_tree_state_copy(&state, part, &former.parts[part]);
    st_tree_state_unset(&state, ST_TREE_POOLED);
    return task_tree_end_change(t, &state);
}

/* The state and the wrapper come first, so the worktree is never without them. */
static bool take_over(struct own_tree *t, struct own_tree *old)
{
    bool has_wrapper =
        st_file_link(task_tree_file(old, ST_CONFINED).text, task_tree_file(t, ST_CONFINED).text) ||
        errno == ENOENT || errno == EEXIST;
    if (!has_wrapper || !copy_state(t, old) || !st_file_rename(old->path.text, t->path.text))
        return false;

    host_note(t->h, "the project has moved, so the worktree of task %s is now %s", t->task,
              t->path.text);
    return true;
}

static void recover(const struct task_trees *trees, struct own_tree *old)
{
    struct st_pathname tree = task_tree_file(old, "");
    struct st_pathname entry;
    bool has_entry = find_entry(trees->root, tree.text, &entry);
    bool is_ours = task_tree_is_of_former_place(old->h, old->trees, tree.text) ||
                   (has_entry && is_on_our_branch(old, tree.text, entry.text));
    if (!is_ours)
        return;

    /* A check worktree would later tell whose pool this is, but there may be none. */
    if (!st_exists(st_path_in(old->trees->dir.text, ST_GIT_LANDERS_DIR).text))
        tree_pool_trim(old->s, old->trees, 0);

    struct own_tree t = {.h = old->h, .s = old->s, .trees = trees, .task = old->task};
    bool is_free =
        task_tree_lock(old, false) && task_tree_lock(&t, false) && !st_exists(t.path.text);
    if (!is_free || !take_over(&t, old)) {
        host_warn(t.h, "task %s has a worktree from before the project moved: %s", t.task,
                  tree.text);
    } else if (has_entry) {
        st_git_link_worktree(t.path.text, entry.text);
        (void)tree_setup_forget(t.path.text); /* its output may name the old path */
    }
    task_tree_release(&t);
    task_tree_release(old);
}

void task_trees_recover(struct host *h, const struct task_trees *trees)
{
    struct st_pathname all = trees->dir;
    (void)st_path_cut_name(all.text);
    json_auto_t *folders = tree_names_in(all.text);
    for (size_t i = 0; i < json_array_size(folders); i++) {
        struct task_trees other = *trees;
        other.dir = st_path_in(all.text, "%s", json_string_value(json_array_get(folders, i)));
        if (strcmp(other.dir.text, trees->dir.text) == 0)
            continue;

        json_auto_t *names = tree_names_in(other.dir.text);
        for (size_t k = 0; k < json_array_size(names); k++) {
            struct own_tree old = {.h = h,
                                   .s = h->s,
                                   .trees = &other,
                                   .task = json_string_value(json_array_get(names, k))};
            strata_task task;
            if (st_is_directory(task_tree_file(&old, "").text) &&
                task_tree_has(&old, ST_TREE_READY) &&
                strata_task_get(h->s, old.task, &task) == STRATA_OK)
                recover(trees, &old);
        }
    }
}
