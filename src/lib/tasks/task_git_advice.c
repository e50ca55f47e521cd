/* task_git_advice.c - see task_git_advice.h. */
#include "lib/tasks/task_git_advice.h"

#include "core/shell_word.h"
#include "lib/tasks/git_tree.h"

#include <inttypes.h>
#include <stdio.h>

/* An advice only saves time. So without memory there is none. */
static const char *kept_command(strata *s, const struct st_buf *command)
{
    const char *kept = command->failed ? NULL : st_arena_text(&s->arena, st_buf_str(command));
    return kept != NULL ? kept : "";
}

/* The task's own commit, if the work tree lacks it. */
static const strata_commit *own_missing(const strata_task_details *d)
{
    for (size_t i = 0; i < d->missing_count; i++)
        if (strcmp(d->missing[i].id, d->commit) == 0)
            return &d->missing[i];
    return NULL;
}

/* --- the diff of a review --------------------------------------------------------------------- */

/* The end of the work that the commit shares with a revision. False: it has nothing beyond that. */
static bool find_fork(struct st_git_tree *t, const char *commit, const char *revision,
                      char base[ST_OBJECT_ID_SIZE])
{
    const char *const args[] = {"merge-base", "--end-of-options", commit, revision, NULL};
    return st_git_line(&t->git, args, base, ST_OBJECT_ID_SIZE) == ST_OK &&
           strcmp(base, commit) != 0;
}

/* Agents that share a branch leave no fork. Then the work began when the task was claimed. */
static bool find_start(strata *s, struct st_git_tree *t, const char *entity, const char *commit,
                       char base[ST_OBJECT_ID_SIZE])
{
    strata_error kept = s->error;
    struct st_lease claim = {0};
    if (s->ledger != NULL)
        (void)st_lib_lease_read(s, ST_LEASE_CLAIM, entity, &claim);
    s->error = kept;

    char before[48];
    char parent[ST_OBJECT_ID_SIZE + 1];
    snprintf(before, sizeof before, "--min-age=%" PRIu64, claim.since_ms / 1000);
    snprintf(parent, sizeof parent, "%s^", commit);
    const char *const args[] = {"rev-list", "-1", "--first-parent", before, parent, "--", NULL};
    return st_git_line(&t->git, args, base, ST_OBJECT_ID_SIZE) == ST_OK;
}

static const char *diff_command(strata *s, struct st_git_tree *t, const char *entity,
                                const char *target, const strata_task_details *d)
{
    ST_AUTO(st_buf_release) struct st_buf command = st_buf_new();
    const strata_commit *missing = own_missing(d);
    if (missing != NULL && !missing->fetched) {
        st_buf_printf(&command, "git fetch --all && git diff HEAD...%.12s", d->commit);
        return kept_command(s, &command);
    }

    char base[ST_OBJECT_ID_SIZE];
    const char *trunk = target[0] != '\0' ? target : "main-worktree/HEAD";
    bool has_base = find_fork(t, d->commit, trunk, base) || find_fork(t, d->commit, "HEAD", base) ||
                    find_start(s, t, entity, d->commit, base);
    if (has_base)
        st_buf_printf(&command, "git diff %.12s %.12s", base, d->commit);
    else
        st_buf_printf(&command, "git show %.12s", d->commit);
    return kept_command(s, &command);
}

/* --- the work that an agent left -------------------------------------------------------------- */

/* A patch of all changes, also of new and binary files. The index is a scratch file, so that the
 * other work tree stays as it is. */
#define PRINT_CHANGES                                                                              \
    "export GIT_INDEX_FILE=\"$(mktemp -d)/index\" && git read-tree HEAD && git add -A && "         \
    "git diff-index -p --binary --cached HEAD"

static const char *bring_command(strata *s, const struct st_git_tree *t,
                                 const strata_task_details *d)
{
    if (st_is_same_file(d->left_tree, t->root))
        return "";

    /* The changes are based on the commits of the last holder. */
    ST_AUTO(st_buf_release) struct st_buf command = st_buf_new();
    if (own_missing(d) != NULL)
        st_buf_printf(&command, "git merge --no-edit %.12s && ", d->commit);

    st_buf_add_text(&command, "(cd ");
    st_buf_add_shell_word(&command, d->left_tree);
    st_buf_add_text(&command, " && " PRINT_CHANGES ") | git -C ");
    st_buf_add_shell_word(&command, t->root);
    st_buf_add_text(&command, " apply --3way");
    return kept_command(s, &command);
}

void st_task_advise_git(strata *s, const char *entity, strata_task_details *d)
{
    bool needs_diff = d->task.in_review && d->commit[0] != '\0';
    bool needs_changes = !d->task.in_review && d->uncommitted[0] != '\0';
    struct st_git_tree t;
    if (!(needs_diff || needs_changes) || !st_git_tree_open(s->dir, &t))
        return;

    if (needs_diff)
        d->diff_command = diff_command(s, &t, entity, "", d);
    if (needs_changes)
        d->bring_command = bring_command(s, &t, d);
}
