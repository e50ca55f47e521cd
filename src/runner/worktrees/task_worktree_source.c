/* task_worktree_source.c - the tree of a task that merges the source into a night's branch; see task_worktree.h. */
#include "runner/worktrees/task_worktree.h"

#include "api/commits/git_run_branch.h"

#define GIT(t, ...) tree_git(&(t)->caller, (t)->path.text, __VA_ARGS__, NULL)

bool task_tree_start_at_source(struct own_tree *t, bool fetches)
{
    if (t->rules == NULL || t->rules->from[0] == '\0')
        return false;

    struct st_git git = tree_git_in(&t->caller, t->trees->root);
    struct st_git_night night;
    if (st_git_night_find(&git, t->target, t->rules->from, &night) != ST_OK)
        return false;

    if (fetches)
        (void)st_git_target_fetch(&git, &night.source);
    memcpy(t->place.ref, night.source.ref, sizeof t->place.ref);
    return st_git_ask(&git, NULL, "cat-file", "-e", t->place.ref, NULL) == 0;
}

/* A confined tree has references of its own, and lacks the source's. So Git is asked in the person's. */
static bool find_stand_in(struct own_tree *t, char source[ST_OBJECT_ID_SIZE],
                          char stand_in[ST_OBJECT_ID_SIZE])
{
    struct st_git git = tree_git_in(&t->caller, t->trees->root);
    struct st_git_night night;
    if (st_git_night_find(&git, t->target, t->rules->from, &night) != ST_OK)
        return false;

    (void)st_git_target_fetch(&git, &night.source);
    const char *const args[] = {"rev-parse", "--verify", night.source.ref, NULL};
    return st_git_line(&git, args, source, ST_OBJECT_ID_SIZE) == ST_OK &&
           st_git_night_stand_in(&git, t->start, source, stand_in) == ST_OK;
}

/* Whether an earlier attempt has merged a commit of the source that the target lacks. */
static bool has_merged(struct own_tree *t, const char *source)
{
    if (GIT(t, "merge-base", "HEAD", source) != 0)
        return false;

    char merged[ST_OBJECT_ID_SIZE];
    const char *line = t->caller.out.p;
    (void)snprintf(merged, sizeof merged, "%.*s", (int)strcspn(line, "\n"), line);
    return GIT(t, "merge-base", "--is-ancestor", merged, t->start) == 1;
}

void task_tree_merge_source(struct own_tree *t)
{
    struct st_git_work work;
    if (!task_tree_find_work(t, &work))
        return;

    /* A merge cannot leave out commits that a person has taken off the target, so it begins again. */
    (void)GIT(t, "reset", "--quiet", "--hard", work.stands_on_former ? t->start : "HEAD");
    bool has_target = GIT(t, "merge", "--quiet", "--no-edit", "--ff", t->start) == 0;

    char source[ST_OBJECT_ID_SIZE];
    char stand_in[ST_OBJECT_ID_SIZE];
    if (has_target && find_stand_in(t, source, stand_in) && !has_merged(t, source)) {
        char message[2 * ST_GIT_REF_SIZE + 16];
        (void)snprintf(message, sizeof message, "Merge %s into %s", t->rules->from, t->target);
        (void)GIT(t, "merge", "--quiet", "--no-edit", "--ff", "-m", message, stand_in);
    }
    task_tree_follow_submodules(t);
}
