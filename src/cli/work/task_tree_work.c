/* task_tree_work.c - updating and committing the work in a task's tree; see task_tree.h. */
#include "cli/work/task_tree.h"

#include "cli/base/user_file.h"
#include "store/system/alloc.h"

#include <stdlib.h>

#define GIT(t, ...) tree_git(&(t)->caller, (t)->path.text, __VA_ARGS__, NULL)

/* A file that Git keeps for this tree, such as MERGE_HEAD. */
static struct st_pathname git_file(const struct own_tree *t, const char *name)
{
    char line[ST_PATH_SIZE];
    (void)st_file_head(task_tree_file(t, "/.git").text, line, sizeof line);
    line[strcspn(line, "\n")] = '\0';

    struct st_str dir = st_str_of(line);
    (void)st_take_text(&dir, "gitdir: ");
    if (dir.p[0] == '/')
        return st_path_in(dir.p, "%s", name);
    return st_path_in(t->path.text, "%s/%s", dir.p, name);
}

static bool is_rebasing(const struct own_tree *t)
{
    return st_exists(git_file(t, "rebase-merge").text) ||
           st_exists(git_file(t, "rebase-apply").text);
}

static bool is_merging(const struct own_tree *t)
{
    return st_exists(git_file(t, "MERGE_HEAD").text);
}

static int note_view(void *files, const strata_view *view)
{
    return json_object_set_new_nocheck(files, view->path, json_true()) == 0 ? 0 : STRATA_NO_MEMORY;
}

static int note_tracked(void *files, const strata_tracked *file)
{
    return json_object_set_new_nocheck(files, file->path, json_true()) == 0 ? 0 : STRATA_NO_MEMORY;
}

/* The files whose changes are not the agent's work, as the keys of an object: those that the set-up
 * left, and the views that Strata writes into every work tree. */
static json_t *foreign_files(const struct own_tree *t)
{
    json_t *files = json_object();
    size_t size = 0;
    char *text = st_file_read(task_tree_file(t, ".ready").text, USER_FILE_SIZE_MAX, &size);
    for (struct st_str rest = {text, text != NULL ? size : 0}; rest.n > 0;)
        (void)json_object_set_new_nocheck(files, st_take_until(&rest, '\0').p, json_true());
    free(text);

    (void)strata_view_each(t->s, note_view, files);
    return files;
}

/* *any: a file that is not foreign has changed. `unstaged` gets those that `git add` has yet to see, each
 * with a NUL behind it; it may be NULL. */
static bool read_changes(struct own_tree *t, const json_t *foreign, struct st_buf *unstaged,
                         bool *any)
{
    if (GIT(t, "status", "--porcelain", "-z", "--untracked-files=all", "--no-renames",
            "--ignore-submodules=dirty") != 0)
        return false;

    /* An entry is a letter for the index, one for the work tree, a space and the path. */
    *any = is_merging(t);
    for (struct st_str rest = st_buf_str(&t->caller.out); rest.n > 0;) {
        struct st_str entry = st_take_until(&rest, '\0');
        if (entry.n <= 3)
            continue;

        const char *path = entry.p + 3;
        bool is_in_conflict = entry.p[0] == 'U' || entry.p[1] == 'U';
        if (!is_in_conflict && json_object_get(foreign, path) != NULL)
            continue;

        /* Git lists each file, but does not look into another repository. */
        if (entry.p[entry.n - 1] == '/')
            return task_tree_refuse_nested(t, path);

        *any = true;
        if (entry.p[1] != ' ' && unstaged != NULL)
            st_buf_add(unstaged, path, strlen(path) + 1);
    }
    return true;
}

static bool is_unchanged(struct own_tree *t, const json_t *foreign)
{
    bool any = true;
    return read_changes(t, foreign, NULL, &any) && !any && !is_rebasing(t);
}

/* No commit of this repository can hold the edits in a submodule. */
static bool submodules_are_unedited(struct own_tree *t)
{
    if (!st_exists(task_tree_file(t, "/.gitmodules").text))
        return true;

    return GIT(t, "submodule", "--quiet", "foreach", "--recursive", "git diff --quiet HEAD") == 0 ||
           tree_call_fail(&t->caller,
                          "files in a submodule are edited, and such edits cannot land");
}

/* Strata keeps the text of a tracked file, and writes the lines of other agents into it. */
bool task_tree_is_clean(struct own_tree *t)
{
    json_auto_t *foreign = foreign_files(t);
    (void)strata_file_each(t->s, note_tracked, foreign);
    return is_unchanged(t, foreign) && submodules_are_unedited(t);
}

/* A rebase keeps the history linear. But an agent can resolve a merge just by editing files. */
static void bring_in_target(struct own_tree *t)
{
    if (GIT(t, "merge-base", "--is-ancestor", t->start, "HEAD") == 0)
        return;

    (void)GIT(t, "reset", "--quiet", "--hard"); /* only views have changed */
    if (GIT(t, "rebase", "--quiet", t->start) == 0)
        return;

    (void)GIT(t, "rebase", "--abort");
    (void)GIT(t, "merge", "--quiet", "--no-edit", "--ff", t->start);
}

bool task_tree_update(struct own_tree *t, struct st_buf *conflicts)
{
    /* The processes of earlier attempts have ended, so these are the traces of a kill. */
    (void)st_file_remove(git_file(t, "index.lock").text);
    if (is_rebasing(t))
        (void)GIT(t, "rebase", "--abort");

    if (!task_tree_find_target(t, true))
        return false;

    /* An agent that was interrupted goes on exactly where it was. */
    json_auto_t *foreign = foreign_files(t);
    if (is_unchanged(t, foreign))
        bring_in_target(t);
    if (!is_merging(t))
        return true;

    if (GIT(t, "diff", "--name-only", "--diff-filter=U") != 0)
        return false;
    st_buf_add_str(conflicts, st_buf_str(&t->caller.out));
    return true;
}

/* An agent may not be allowed to run `git add`. So the markers tell whether a conflict is resolved. */
static bool conflicts_are_resolved(struct own_tree *t)
{
    if (GIT(t, "diff", "-z", "--name-only", "--diff-filter=U") != 0)
        return false;

    for (struct st_str rest = st_buf_str(&t->caller.out); rest.n > 0;) {
        const char *name = st_take_until(&rest, '\0').p;
        char *text =
            st_file_read(st_path_in(t->path.text, "%s", name).text, USER_FILE_SIZE_MAX, NULL);
        bool has_marker = text != NULL &&
                          (strncmp(text, "<<<<<<< ", 8) == 0 || strstr(text, "\n<<<<<<< ") != NULL);
        free(text);
        if (has_marker)
            return tree_call_fail(&t->caller, "%s still has the markers of a conflict", name);
    }
    return true;
}

static bool commit_changes(struct own_tree *t, const char *message)
{
    ST_AUTO(st_buf_release) struct st_buf added = {.alloc = st_alloc_libc()};
    bool any = false;
    json_auto_t *foreign = foreign_files(t);
    if (!read_changes(t, foreign, &added, &any))
        return false;
    if (!any)
        return true;
    if (is_merging(t) && !conflicts_are_resolved(t))
        return false;

    out_need_memory(!added.failed);
    t->caller.input = st_buf_str(&added);
    if (added.n > 0 &&
        GIT(t, "--literal-pathspecs", "add", "--pathspec-from-file=-", "--pathspec-file-nul") != 0)
        return false;

    t->caller.input = st_str_of(message);
    return GIT(t, "commit", "--quiet", "--allow-empty", "--cleanup=whitespace", "--file=-") == 0;
}

/* A rebase drops a merge, and would meet the conflict again that the merge has resolved. */
static bool flatten_merges(struct own_tree *t, const char *message)
{
    if (GIT(t, "rev-list", "--merges", "-1", "HEAD", "--not", t->start) != 0)
        return false;
    if (t->caller.out.n == 0)
        return true;

    char base[80];
    if (GIT(t, "merge-base", "HEAD", t->start) != 0)
        return false;
    (void)snprintf(base, sizeof base, "%.*s", (int)strcspn(t->caller.out.p, "\n"), t->caller.out.p);
    return GIT(t, "reset", "--quiet", "--soft", base) == 0 && commit_changes(t, message);
}

bool task_tree_commit(struct own_tree *t, const char *message, bool linear, bool *changed)
{
    if (is_rebasing(t))
        return tree_call_fail(&t->caller, "a rebase was left unfinished");
    if (!submodules_are_unedited(t))
        return false;
    if (!commit_changes(t, message) || (linear && !flatten_merges(t, message)))
        return false;

    char range[sizeof t->start + 8];
    (void)snprintf(range, sizeof range, "%s...HEAD", t->start);
    if (GIT(t, "diff", "--raw", "-z", "--no-renames", "--ignore-submodules=none", range) != 0)
        return false;

    *changed = t->caller.out.n > 0;
    return task_tree_check_links(t, st_buf_str(&t->caller.out));
}
