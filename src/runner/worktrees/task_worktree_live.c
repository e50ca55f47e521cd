/* task_worktree_live.c - the shared files that a task's worktree syncs, because Git lacks them; see task_worktree.h. */
#include "runner/worktrees/task_worktree.h"

#include "actions/output/remarks.h"
#include "api/internal/run_sharing.h"
#include "base/util/text_scan.h"

static void remark_on_edits(struct own_tree *t, struct st_str edits)
{
    json_auto_t *paths = tree_name_set(ST_STR(""));
    for (struct st_str path; st_line_next(&edits, &path);)
        tree_name_set_add(paths, host_format(t->h, "%.*s", (int)path.n, path.p));

    const char *text =
        host_format(t->h, "changed shared files without a check, since they are not committed: %s",
                    tree_name_set_text(t->h, paths));
    remark_write(t->s, t->task, "live", text);
}

/* NULL: the worktree has no live files, or cannot be opened. */
static strata *open_and_sync(struct own_tree *t)
{
    strata_options options = {.size = sizeof options, .state_dir = strata_state_dir(t->s)};
    strata_error error;
    strata *s;
    if (!st_files_are_tracked(t->s) || !task_tree_is_ready(t) ||
        strata_open(t->path.text, &options, &s, &error) != STRATA_OK)
        return NULL;

    (void)strata_files_update(s, 0, NULL); /* the next command there tries again */
    return s;
}

void task_tree_drop_committed_live_files(struct own_tree *t)
{
    ST_AUTO(st_buf_release) struct st_buf added = st_buf_new();
    strata *s = open_and_sync(t);
    if (s == NULL)
        return;

    (void)st_git_read(task_git(t), &added, "diff-tree", "-r", "-z", "--name-only",
                      "--diff-filter=A", "HEAD", t->start);
    for (struct st_str rest = st_buf_str(&added); rest.n > 0;) {
        const char *path = st_take_until(&rest, '\0').p;
        if (st_file_is_shared(s, path) && strata_untrack(s, path) == STRATA_OK)
            (void)st_git_do(task_git(t), "--literal-pathspecs", "clean", "-qf", "--", path);
    }
    strata_close(s);
}

bool task_tree_sync_live_files(struct own_tree *t)
{
    ST_AUTO(st_buf_release) struct st_buf edits = st_buf_new();
    strata *s = open_and_sync(t);
    if (s == NULL)
        return false;

    st_files_own_edits(s, &edits);
    strata_close(s);

    if (edits.n > 0)
        remark_on_edits(t, st_buf_str(&edits));
    return edits.n > 0;
}
