/* task_worktree_source.c - the tree of a task that merges the source into a night's branch; see task_worktree.h. */
#include "runner/worktrees/task_worktree.h"

#include "api/commits/git_run_branch.h"

bool task_tree_start_at_source(struct own_tree *t, bool fetches)
{
    if (t->rules == NULL || t->rules->from[0] == '\0')
        return false;

    struct st_git *git = task_root_git(t);
    struct st_git_night night;
    if (st_git_night_find(git, t->target, t->rules->from, &night) != ST_OK)
        return false;

    if (fetches)
        (void)st_git_target_fetch(git, &night.source);
    memcpy(t->place.ref, night.source.ref, sizeof t->place.ref);
    return st_git_has_commit(git, t->place.ref);
}

/* A confined tree has references of its own, and lacks the source's. So Git is asked in the person's. */
static bool find_stand_in(struct own_tree *t, char source[ST_OBJECT_ID_SIZE],
                          char stand_in[ST_OBJECT_ID_SIZE])
{
    struct st_git *git = task_root_git(t);
    struct st_git_night night;
    if (st_git_night_find(git, t->target, t->rules->from, &night) != ST_OK)
        return false;

    (void)st_git_target_fetch(git, &night.source);
    return st_git_resolve(git, night.source.ref, source) &&
           st_git_night_stand_in(git, t->start, source, stand_in) == ST_OK;
}

/* Whether an earlier attempt has merged a commit of the source that the target lacks. */
static bool has_merged(struct own_tree *t, const char *source)
{
    char merged[ST_OBJECT_ID_SIZE];
    return st_git_merge_base(task_git(t), "HEAD", source, merged) &&
           st_git_is_unmerged(task_git(t), merged, t->start);
}

void task_tree_merge_source(struct own_tree *t)
{
    struct st_git_work work;
    if (!task_tree_find_work(t, &work))
        return;

    /* A merge cannot leave out commits that a person has taken off the target, so it begins again. */
    task_tree_reset(t, work.stands_on_former ? t->start : "HEAD");
    bool has_target = st_git_do(task_git(t), "merge", "--quiet", "--no-edit", "--ff", t->start);

    char source[ST_OBJECT_ID_SIZE];
    char stand_in[ST_OBJECT_ID_SIZE];
    if (has_target && find_stand_in(t, source, stand_in) && !has_merged(t, source)) {
        char message[2 * ST_GIT_REF_SIZE + 16];
        (void)snprintf(message, sizeof message, "Merge %s into %s", t->rules->from, t->target);
        (void)st_git_do(task_git(t), "merge", "--quiet", "--no-edit", "--ff", "-m", message,
                        stand_in);
    }
    task_tree_follow_submodules(t);
}
