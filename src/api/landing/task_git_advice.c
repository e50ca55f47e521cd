/* task_git_advice.c - see task_git_advice.h. */
#include "api/landing/task_git_advice.h"

#include "api/commits/git_target.h"
#include "api/commits/git_tree.h"
#include "api/commits/git_work.h"
#include "api/landing/landing_state.h"
#include "base/git/git_members.h"
#include "base/pure/shell_quoting.h"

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
    return st_git_merge_base(&t->git, commit, revision, base) && strcmp(base, commit) != 0;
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
    return st_git_line(&t->git, args, base, ST_OBJECT_ID_SIZE) == ST_OK ||
           st_git_no_answer(&t->git, parent);
}

static const char *diff_command(strata *s, struct st_git_tree *t, const char *entity,
                                const char *target, const strata_task_details *d)
{
    ST_AUTO(st_buf_release) struct st_buf command = st_buf_new();
    const strata_commit *missing = own_missing(d);
    if (missing != NULL && !missing->fetched) {
        /* A plain fetch brings no pins. */
        struct st_git_target place;
        (void)st_git_target_find(&t->git, target, &place);
        if (place.remote[0] != '\0')
            st_buf_printf(&command, "strata diff %s", entity + 1);
        else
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

/* --- the target ------------------------------------------------------------------------------- */

enum st_code st_task_read_target(strata *s, const char *entity, strata_landing_rule *out)
{
    *out = (strata_landing_rule){.target = "", .method = ""};
    if (!st_landing_is_used(s))
        return ST_OK;

    struct st_landing_rule rule;
    enum st_code code = st_landing_rule_read(s, entity, &rule);
    return code == ST_OK && rule.lands ? st_landing_rule_lend(s, &rule, out) : code;
}

static const char *option_for_alike(struct st_git_tree *t, const char *target)
{
    ST_AUTO(st_buf_release) struct st_buf alike = st_buf_new();
    if (st_git_alike_commits(&t->git, target, "HEAD", &alike) != ST_OK)
        st_git_no_answer(&t->git, target, "HEAD");
    return alike.n > 0 ? " " ST_GIT_KEEP_ALIKE : "";
}

/* Strata writes tracked files into the tree. Without --autostash, they would stop Git. */
static const char *update_command(strata *s, struct st_git_tree *t, const strata_landing_rule *rule)
{
    ST_AUTO(st_buf_release) struct st_buf command = st_buf_new();
    const char *target = rule->target;

    /* Only a fetch can tell whether a remote's branch has moved. */
    struct st_git_target place;
    (void)st_git_target_find(&t->git, target, &place);
    if (place.remote[0] != '\0') {
        st_buf_printf(&command, "git fetch %s && ", st_lib_shell_word(s, place.remote));
    } else if (st_git_is_ancestor(&t->git, target, "HEAD")) {
        return "";
    }

    /* To apply commits that are not the agent's work would conflict, or bring back what was removed. */
    struct st_git_work work;
    struct st_git_work_query query = {
        .common_dir = t->common, .commit = "HEAD", .tip = place.ref, .ref = place.ref};
    bool leaves_out = st_git_work_find(&t->git, &query, &work) == ST_OK && work.left_out_count > 0;

    const char *word = st_lib_shell_word(s, target);
    if (leaves_out)
        st_buf_printf(&command, "git rebase --autostash --onto %s %.12s", word, work.left_out[0]);
    else if (strcmp(rule->method, "merge") == 0)
        st_buf_printf(&command, "git merge --autostash --no-edit %s", word);
    else
        st_buf_printf(&command, "git rebase --autostash %s%s", word,
                      option_for_alike(t, place.ref));
    return kept_command(s, &command);
}

/* The merge queue would leave such a commit out again, so a merge does not help. */
static bool has_left_target(strata *s, struct st_git_tree *t, const char *target,
                            const strata_commit *commit)
{
    struct st_git_target place;
    (void)st_git_target_find(&t->git, target, &place);

    ST_AUTO(st_buf_release) struct st_buf former = st_buf_new();
    struct st_git_work_query query = {.common_dir = t->common, .tip = place.ref, .ref = place.ref};
    if (st_git_former_commits(&t->git, &query, &former) != ST_OK)
        return st_git_no_answer(&t->git, place.ref);
    if (strstr(st_buf_text(&former), commit->id) == NULL)
        return false;

    st_lib_notice(s,
                  "the commit of task %s was rewritten or taken off %.60s, so its code may be "
                  "missing; see: strata diff %s",
                  commit->task, target, commit->task);
    return true;
}

static bool is_of_other_repository(struct st_git_tree *t, const char *target,
                                   const strata_commit *commit)
{
    char base[ST_OBJECT_ID_SIZE];
    return st_git_has_commit(&t->git, target) &&
           !st_git_merge_base(&t->git, commit->id, target, base);
}

/* An agent must not merge what comes with the target, nor the work that it reviews. Nobody goes on with
 * work that waits to land or was cancelled, and a merge of it into the target would pass no check. */
static void drop_needless_merges(strata *s, struct st_git_tree *t, const char *target,
                                 strata_task_details *d)
{
    strata_commit *list = (strata_commit *)(uintptr_t)d->missing; /* st_task_commits() made it */
    bool needs_none = d->task.in_review || strata_task_is_landing(&d->task) ||
                      strata_task_stage(&d->task) == STRATA_STAGE_CANCELLED;
    size_t kept = 0;
    for (size_t i = 0; i < d->missing_count && !needs_none; i++) {
        bool is_own = strcmp(list[i].id, d->commit) == 0;
        bool is_lacking =
            list[i].fetched ? !st_git_is_ancestor(&t->git, list[i].id, target) : is_own;
        if (is_lacking && !is_own && is_of_other_repository(t, target, &list[i]))
            continue;

        bool is_for_landed = !is_own || d->task.finished;
        if (is_lacking && !(is_for_landed && has_left_target(s, t, target, &list[i])))
            list[kept++] = list[i];
    }
    d->missing_count = kept;
}

void st_task_advise_git(strata *s, const char *entity, const strata_landing_rule *rule,
                        strata_task_details *d)
{
    bool is_handed_in = d->task.finished || d->task.in_review || strata_task_is_landing(&d->task);
    bool has_target = rule->target[0] != '\0';
    bool needs_diff = d->task.in_review && d->commit[0] != '\0';
    bool needs_changes = !is_handed_in && d->uncommitted[0] != '\0';

    /* No command of Git works on several repositories, and `run` updates their worktrees itself. */
    if (st_target_has_members(rule->target)) {
        ST_AUTO(st_buf_release) struct st_buf command = st_buf_new();
        st_buf_printf(&command, "strata diff %s", entity + 1);
        d->diff_command = needs_diff ? kept_command(s, &command) : "";
        d->missing_count = 0;
        return;
    }

    struct st_git_tree t;
    if (!(needs_diff || needs_changes || has_target) || !st_git_tree_open(s->dir, &t))
        return;

    if (needs_diff)
        d->diff_command = diff_command(s, &t, entity, rule->target, d);
    if (has_target)
        drop_needless_merges(s, &t, rule->target, d);
    if (has_target && !is_handed_in)
        d->update_command = update_command(s, &t, rule);
    if (needs_changes)
        d->bring_command = bring_command(s, &t, d);

    /* A command that rests on a false "no" could drop commits, or bring removed ones back. */
    if (st_git_answered(&t.git) != ST_OK) {
        d->diff_command = d->update_command = d->bring_command = "";
        d->missing_count = 0;
        st_lib_notice(s, "cannot tell which commits this worktree needs: %.160s", t.fault.message);
    }
}

/* --- a work tree of one's own ----------------------------------------------------------------- */

static int note_target(void *found, const char *channel, const char *task,
                       const strata_landing_rule *rule)
{
    (void)channel;
    (void)task;
    if (rule->lands)
        *(bool *)found = true;
    return rule->lands;
}

static bool another_works_in(strata *s, const char *root)
{
    for (size_t i = 0; i < s->held.count; i++) {
        const char *holder = s->held.list[i].holder;
        char dir[ST_PATH_SIZE];
        char tree[STRATA_PATH_SIZE];
        if (strcmp(holder, s->agent) != 0 && st_leases_directory(s, holder, dir) &&
            strata_work_tree(dir, tree) && st_is_same_file(tree, root))
            return true;
    }
    return false;
}

int strata_agent_workplace(strata *s)
{
    ST_ENTER_OR(s, STRATA_WORKPLACE_PLAIN);
    bool lands = false;
    struct st_git_tree t;
    (void)strata_landing_rule_each(s, note_target, &lands);
    if (!lands || !st_git_tree_open(s->dir, &t))
        return STRATA_WORKPLACE_PLAIN;

    bool is_main_tree = st_is_same_file(t.git.dir, t.common);
    if (is_main_tree || st_task_held(s) != STRATA_OK || another_works_in(s, t.root))
        return STRATA_WORKPLACE_SHARED;
    return STRATA_WORKPLACE_OWN;
}
