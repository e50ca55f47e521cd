/* arrived_work.c - see arrived_work.h. */
#include "api/arrived_work.h"

#include "api/commits/git_tree.h"
#include "api/handle/handle.h"
#include "api/internal/front_sharing.h"
#include "api/internal/ledger_home.h"
#include "base/os/trace.h"

#include <stdio.h>

/* A job's HEAD is often detached, so it has no branch to compare. */
static bool is_of_other_branch(const struct st_git_tree *t, const strata_commit *commit)
{
    bool both_are_named = t->branch[0] != '\0' && commit->branch[0] != '\0';
    return both_are_named && strcmp(t->branch, commit->branch) != 0;
}

static bool has_deletion(strata *s, const char *path)
{
    struct st_shared_past past;
    return st_shared_past_get(s, path, "", 0, &past) == STRATA_OK && past.is_deleted;
}

static bool has_text(strata *s, struct st_git_tree *t, const strata_commit *commit,
                     const char *path)
{
    char name[ST_OBJECT_ID_SIZE + ST_PATH_SIZE];
    (void)snprintf(name, sizeof name, "%s:%s", commit->id, path);
    struct st_str text;
    struct st_shared_past past;
    if (st_git_object_read(&t->git, name, ST_GIT_OUTPUT_MAX, &text) != ST_OK ||
        st_shared_past_get(s, path, text.p, text.n, &past) != STRATA_OK)
        return false;

    /* A shared folder may commit a merged text, which no writer has saved. */
    bool may_be_merged = past.had_all_lines && !is_of_other_branch(t, commit);
    return past.has_text || past.had_text || may_be_merged;
}

static bool has_change(strata *s, struct st_git_tree *t, const strata_commit *commit,
                       const char *path, bool is_deletion)
{
    if (strcmp(path, ST_LEDGER_FILE) == 0) /* each machine writes its own */
        return true;

    struct st_path_reach reach;
    if (st_path_reach(s, path, &reach) != STRATA_OK || reach.reach != ST_REACH_SHARED)
        return false;
    if (is_deletion)
        return has_deletion(s, path);
    return st_path_is_shared_view(s, path) || has_text(s, t, commit, path);
}

static bool has_arrived(strata *s, struct st_git_tree *t, const strata_commit *commit)
{
    /* Records come before commits, so this is the usual case in a shared folder. */
    if (!commit->fetched)
        return st_path_is_in_whole_directory(s, "./") && !is_of_other_branch(t, commit);

    char base[ST_OBJECT_ID_SIZE];
    ST_AUTO(st_buf_release) struct st_buf changes = st_buf_new();
    if (!st_git_merge_base(&t->git, "HEAD", commit->id, base) ||
        !st_git_read(&t->git, &changes, "diff-tree", "-r", "-z", "--name-status", base, commit->id))
        return false;

    for (struct st_str rest = st_buf_str(&changes); rest.n > 0;) {
        bool is_deletion = st_str_equal(st_take_until(&rest, '\0'), ST_STR("D"));
        const char *path = st_take_until(&rest, '\0').p;
        if (!has_change(s, t, commit, path, is_deletion)) {
            ST_TRACE("task %s: the shared files lack its change of %s", commit->task, path);
            return false;
        }
    }
    return true;
}

static int end_at_first(void *arg, const strata_tracked *file)
{
    (void)arg;
    (void)file;
    return STRATA_EXISTS;
}

/* False: the worktree shares no file, or Git's paths begin at another top. */
static bool open_sharing_tree(strata *s, struct st_git_tree *t)
{
    char top[STRATA_PATH_SIZE];
    return strata_file_each(s, end_at_first, NULL) == STRATA_EXISTS &&
           st_git_tree_open(s->dir, t) && strata_work_tree(s->dir, top) &&
           st_is_same_file(top, t->root);
}

static void drop_arrived(strata *s, strata_task_details *d)
{
    struct st_git_tree t;
    if (!open_sharing_tree(s, &t))
        return;

    st_git_tree_read_head(&t);
    strata_commit *list = (strata_commit *)(uintptr_t)d->missing; /* st_task_commits() made it */
    size_t kept = 0;
    for (size_t i = 0; i < d->missing_count; i++)
        if (!has_arrived(s, &t, &list[i]))
            list[kept++] = list[i];
    d->missing_count = kept;
    st_git_release(&t.git);
}

void st_arrived_work_drop(strata *s, strata_task_details *d)
{
    /* The description borrows from the arena, which each read empties. */
    struct st_arena borrowed = s->arena;
    s->arena = (struct st_arena){0};
    drop_arrived(s, d);
    st_arena_reset(&s->arena);
    s->arena = borrowed;
}
