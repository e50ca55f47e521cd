/*
 * task_worktree_pull_request.c - what people have pushed to the pull request of a task; see task_worktree.h.
 *
 * The forge's complaint may be about their commits, and new work has to fit them. But an agent may not
 * merge. So its tree gets them before it starts. They then stay in the tree's history, because only that
 * tells the lander that the work has them.
 */
#include "api/internal/pull_requests.h"
#include "base/git/git_branch_names.h"
#include "runner/worktrees/task_worktree.h"

#include <stdlib.h>

struct request_branch {
    struct st_landing_request record;
    char name[2 * ST_GIT_REF_SIZE]; /* with the remote's */
    char head[ST_OBJECT_ID_SIZE];
};

/* A confined tree has references of its own, so Git is asked in the person's. */
static bool find_branch(struct own_tree *t, bool fetches, struct request_branch *b)
{
    const struct st_landing_request *record = &b->record;
    if (t->rules->via[0] == '\0' || t->place.remote[0] == '\0' ||
        st_landing_request_get(t->s, t->task, &b->record) != STRATA_OK)
        return false;

    bool has_branch = record->state >= ST_PULL_REQUEST_PUSHED &&
                      record->state != ST_PULL_REQUEST_MERGED && record->own[0] != '\0';
    struct st_str name = st_str_of(record->branch);
    if (!has_branch || strcmp(record->target, t->target) != 0 || !st_git_take_own_branch(&name, ""))
        return false;

    struct st_git *git = task_root_git(t);
    struct st_git_target place;
    (void)snprintf(b->name, sizeof b->name, "%s/%s", t->place.remote, record->branch);
    if (st_git_target_find(git, b->name, &place) != ST_OK)
        return false;

    if (fetches)
        (void)st_git_target_fetch(git, &place);
    return st_git_resolve(git, place.ref, b->head);
}

/* The commits of the branch that are neither the lander's nor in `other`. 0 also if one is missing. */
static unsigned long count_others(struct own_tree *t, const struct request_branch *b,
                                  const char *other)
{
    if (st_git_do(task_git(t), "rev-list", "--count", b->head, "--not", b->record.own, t->start,
                  other, "--"))
        return strtoul(t->caller.out.p, NULL, 10);

    st_git_no_answer(task_git(t), b->head, b->record.own, t->start, other);
    return 0;
}

bool task_tree_has_commits_of_people(struct own_tree *t)
{
    struct request_branch b;
    return find_branch(t, false, &b) && count_others(t, &b, "HEAD") < count_others(t, &b, t->start);
}

bool task_tree_is_merging_request(struct own_tree *t)
{
    struct request_branch b;
    return find_branch(t, false, &b) &&
           count_others(t, &b, "MERGE_HEAD") < count_others(t, &b, t->start);
}

/* The branch may have the tree's work in other commits. Git would then see a conflict with each edit of
 * that work. After a forced push, it would restore what a reviewer has dropped. So this makes the merge,
 * with the branch's files. */
static bool make_merge(struct own_tree *t, const struct request_branch *b, const char *message,
                       char commit[ST_OBJECT_ID_SIZE])
{
    bool has_all_work = st_git_is_ancestor(task_git(t), "HEAD", b->record.work) &&
                        !st_git_is_ancestor(task_git(t), "HEAD", b->head);
    if (!has_all_work)
        return false;

    char files[ST_OBJECT_ID_SIZE + 8];
    (void)snprintf(files, sizeof files, "%s^{tree}", b->head);
    const char *const args[] = {"commit-tree", "--no-gpg-sign", "-m",  message, "-p", "HEAD",
                                "-p",          b->head,         files, NULL};
    struct st_git *git = task_git(t);
    return st_git_make(git, (struct st_git_call){.args = args}, commit) == ST_OK;
}

void task_tree_merge_request(struct own_tree *t)
{
    struct request_branch b;
    if (!find_branch(t, true, &b) || count_others(t, &b, "HEAD") == 0)
        return;

    char message[sizeof b.name + 8];
    char made[ST_OBJECT_ID_SIZE];
    (void)snprintf(message, sizeof message, "Merge %s", b.name);
    const char *other = make_merge(t, &b, message, made) ? made : b.head;

    /* Only Strata's own files have changed. */
    task_tree_reset(t, "HEAD");
    (void)st_git_do(task_git(t), "merge", "--quiet", "--no-edit", "--ff", "-m", message, other);
    task_tree_follow_submodules(t);
}
