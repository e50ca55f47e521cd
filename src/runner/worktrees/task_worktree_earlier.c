/* task_worktree_earlier.c - what earlier attempts have left in a task's tree; see task_worktree.h. */
#include "runner/worktrees/task_worktree.h"

#include "actions/output/commit_message.h"
#include "base/git/git_changes.h"
#include "base/util/text_scan.h"

/* Of each list. Git shows the agent the rest. */
#define FILES_NAMED_MAX 40

/* --- tasks that were done meanwhile ----------------------------------------------------------- */

/* A group, or a task without code, may stand for the code of others. So only a commit tells. */
static bool has_code_of(struct own_tree *t, const char *task)
{
    strata_task_details d = {.size = sizeof d};
    if (strata_task_describe(t->s, task, 0, &d) != STRATA_OK)
        return true;

    /* The claim is renewed while Git runs, and that ends the loan of `d`. */
    const char *needed = host_format(t->h, "%s", d.commit[0] != '\0' ? d.commit : t->start);
    if (st_git_is_ancestor(task_git(t), needed, "HEAD"))
        return true;

    return task_tree_is_merging(t) && st_git_is_ancestor(task_git(t), needed, "MERGE_HEAD");
}

bool task_tree_lacks_dependency(struct own_tree *t, char task[STRATA_TASK_SIZE])
{
    /* Reading another task ends the loan of this one. */
    strata_task own;
    for (size_t i = 0; strata_task_get(t->s, t->task, &own) == STRATA_OK; i++) {
        if (i >= own.depends_count)
            break;

        (void)snprintf(task, STRATA_TASK_SIZE, "%s", own.depends[i]);
        if (!has_code_of(t, task))
            return true;
    }
    return false;
}

static bool commit_unverified(struct own_tree *t, const char *message)
{
    struct st_members members;
    if (!task_tree_members(t, &members))
        return st_git_do(task_git(t), "commit", "--quiet", "--no-verify", "-m", message);

    /* A member with nothing staged fails, and the caller looks at what is left. */
    ST_EACH_MEMBER (m, &members)
        (void)st_git_do(task_member_git(t, m), "commit", "--quiet", "--no-verify", "-m", message);
    return true;
}

enum tree_edits task_tree_commit_edits(struct own_tree *t)
{
    strata_task own;
    if (strata_task_get(t->s, t->task, &own) != STRATA_OK)
        return TREE_EDITS_STAY;

    ST_AUTO(st_buf_release) struct st_buf message = st_buf_new();
    commit_message_write(t->rules->message, t->task, own.title, &message);
    out_need_memory(!message.failed);

    /* The work is unfinished, so its commit must not land by itself. */
    if (!task_tree_set(t, ST_TREE_AS_ONE, ST_STR("")))
        return TREE_EDITS_STAY;

    bool linear = strcmp(t->rules->rule.method, "rebase") == 0;
    bool changed;
    if (task_tree_commit(t, message.p, linear, &changed))
        return TREE_EDITS_COMMITTED;

    /* A hook may well refuse unfinished work. The files are staged by then. */
    bool is_committed =
        !task_tree_is_merging(t) && commit_unverified(t, message.p) && task_tree_is_committed(t);
    return is_committed ? TREE_EDITS_UNVERIFIED : TREE_EDITS_STAY;
}

bool task_tree_uncommit(struct own_tree *t)
{
    /* The hooks see all the work when the merge is committed as one. */
    if (task_tree_is_merging(t))
        return true;
    char base[ST_OBJECT_ID_SIZE];
    if (!st_git_merge_base(task_git(t), "HEAD", t->start, base))
        return tree_git_failed(&t->caller);
    return st_git_do(task_git(t), "reset", "--quiet", base);
}

/* --- naming the work -------------------------------------------------------------------------- */

/* `count`: of the files before this one. */
static void name_file(struct st_buf *out, size_t count, const char *heading, const char *path)
{
    if (count == 0)
        st_buf_printf(out, "%s\n", heading);
    if (count < FILES_NAMED_MAX)
        st_buf_printf(out, "  %s\n", path);
    if (count == FILES_NAMED_MAX)
        st_buf_add_text(out, "  and more\n");
}

static void name_committed(struct own_tree *t, struct st_buf *out)
{
    struct st_git_work work;
    if (!task_tree_find_work(t, &work))
        return;

    if (!st_git_do(task_git(t), "diff", "--name-only", "-z", "--no-renames", work.start, "HEAD",
                   "--"))
        return;

    struct st_str rest = st_buf_str(&t->caller.out);
    for (size_t count = 0; rest.n > 0; count++)
        name_file(out, count, "Changed, and committed:", st_take_until(&rest, '\0').p);
}

static void name_uncommitted(struct own_tree *t, struct st_buf *out)
{
    struct st_git *git = task_git(t);
    struct st_git_changes_query query = {.whole_folders = true};
    ST_AUTO(st_git_changes_release) struct st_git_changes changes = {0};
    if (st_git_changes_read(git, &query, &changes) != ST_OK)
        return;

    struct st_git_change change;
    for (size_t count = 0; st_git_changes_next(&changes, &change); count++)
        name_file(out, count, "Changed, and not committed:", change.path);
}

void task_tree_name_earlier_work(struct own_tree *t, struct st_buf *out)
{
    if (t->is_from_target)
        return;

    name_committed(t, out);

    /* In a merge, the changes are mostly the target's. */
    if (!task_tree_is_merging(t))
        name_uncommitted(t, out);
}
