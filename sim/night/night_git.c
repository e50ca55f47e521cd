/*
 * night_git.c - the model of Git.
 *
 * The target's history is a straight line that only grows. So a commit is the set of the changes in it.
 * A merge notices only what was merged by hand. It misses what a lander has landed, as after a squash and
 * a later edit. So only the lander's record keeps a task from landing twice.
 */
#include "night.h"

static uint64_t change_of_task(unsigned task)
{
    return UINT64_C(1) << task;
}

static struct night_commit with_change(struct night_commit base, uint64_t change, bool is_flawed)
{
    base.changes |= change;
    if (is_flawed)
        base.flaws |= change;
    return base;
}

bool night_commit_is(struct night_commit a, struct night_commit b)
{
    return a.changes == b.changes && a.flaws == b.flaws;
}

bool night_commit_has_task(struct night_commit commit, unsigned task)
{
    return (commit.changes & change_of_task(task)) != 0;
}

bool night_commit_passes(struct night_commit commit)
{
    return commit.flaws == 0;
}

struct night_commit night_commit_with_work(struct night_commit base, unsigned task,
                                           enum night_work work)
{
    ST_ASSERT(work != WORK_IS_ABSENT);
    return with_change(base, change_of_task(task), work == WORK_IS_FLAWED);
}

bool night_target_contains(const struct night *n, struct night_commit commit)
{
    return (commit.changes & ~n->git.target.changes) == 0;
}

bool night_target_has_task(const struct night *n, unsigned task)
{
    return night_commit_has_task(n->git.target, task);
}

void night_merge_by_hand(struct night *n, unsigned task, enum night_work work)
{
    n->git.target = night_commit_with_work(n->git.target, task, work);
    n->git.merged_by_hand |= UINT32_C(1) << task;
}

void night_person_commit(struct night *n, bool is_flawed)
{
    ST_ASSERT(n->git.person_commits < NIGHT_PERSON_COMMITS_MAX);
    uint64_t change = UINT64_C(1) << (NIGHT_TASKS_MAX + n->git.person_commits++);
    n->git.target = with_change(n->git.target, change, is_flawed);
}

/* --- trees, as in runner/worktrees/task_worktree.c ----------------------------------------------------------- */

static void remove_part(struct night_tree *tree, enum night_tree_part part)
{
    tree->parts = (uint8_t)(tree->parts & ~(unsigned)part);
}

bool night_tree_lock(struct night_tree *tree)
{
    if (tree->is_locked)
        return false;

    tree->is_locked = true;
    tree->parts |= TREE_LOCK;
    return true;
}

void night_tree_unlock(struct night_tree *tree)
{
    ST_ASSERT(tree->is_locked);
    tree->is_locked = false;
    if ((tree->parts & TREE_DIRECTORY) == 0)
        remove_part(tree, TREE_LOCK);
}

bool night_tree_remove_part(struct night_tree *tree)
{
    ST_ASSERT(tree->is_locked);
    if ((tree->parts & TREE_DIRECTORY) != 0) {
        remove_part(tree, TREE_DIRECTORY);
        tree->work = WORK_IS_ABSENT;
    } else if ((tree->parts & TREE_ENTRY) != 0) {
        remove_part(tree, TREE_ENTRY);
    } else {
        night_tree_unlock(tree);
    }
    return !tree->is_locked;
}
