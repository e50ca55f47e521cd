/*
 * task_worktree_conflicts.c - whether an agent has decided each path of a conflict; see task_worktree.h.
 *
 * An agent may not be allowed to run `git add`, so we also look at the files. In a text, Git leaves
 * markers. For a binary, deleted or renamed file, it leaves one side's version as it is. That counts as a
 * decision only if the agent has written, removed or staged the file since.
 */
#include "runner/worktrees/task_worktree.h"

#include "base/os/file_replace.h"
#include "base/util/alloc.h"

#include <errno.h>
#include <stdlib.h>

/* A file that cannot be read may have markers. */
static bool has_no_markers(struct own_tree *t, const char *path)
{
    struct st_pathname file = st_path_in(t->path.text, "%s", path);
    if (!st_is_file(file.text))
        return true;

    char *text = st_file_read(file.text, ST_FILE_SIZE_MAX, NULL);
    if (text == NULL)
        return tree_call_fail(&t->caller, "cannot read %s: %s", path, strerror(errno));

    bool is_found = strncmp(text, "<<<<<<< ", 8) == 0 || strstr(text, "\n<<<<<<< ") != NULL;
    free(text);
    return !is_found || tree_call_fail(&t->caller, "%s still has conflict markers", path);
}

/* Git writes this file after the conflicts. Without it, no time tells what the agent has written. */
static bool is_written_since_conflict(const struct own_tree *t, const char *file)
{
    int64_t conflict_ns = st_file_mtime_ns(st_git_own_file(t->path.text, "MERGE_MSG").text);
    return conflict_ns != 0 && st_file_mtime_ns(file) > conflict_ns;
}

static bool is_as_git_left_it(struct own_tree *t, const char *path, struct st_str side)
{
    struct st_pathname file = st_path_in(t->path.text, "%s", path);
    if (st_is_link(file.text) || st_is_directory(file.text))
        return true;
    if (!st_exists(file.text) || is_written_since_conflict(t, file.text))
        return false;

    return !st_git_do(task_git(t), "hash-object", "--", path) ||
           strncmp(t->caller.out.p, side.p, side.n) == 0;
}

/* Git lists the paths that are in conflict, and with the tag U those that were until the agent staged them. */
static bool are_decided_in(struct own_tree *t, const struct st_member *m, bool only_markers)
{
    if (!st_git_do(task_member_git(t, m), "ls-files", "-z", "-t", "--unmerged", "--resolve-undo"))
        return false;

    ST_AUTO(st_buf_release) struct st_buf entries = {.alloc = st_alloc_libc()};
    st_buf_add_str(&entries, st_buf_str(&t->caller.out));
    out_need_memory(!entries.failed);

    /* Each side has an entry: "TAG MODE OBJECT STAGE", a tab and the path. */
    for (struct st_str rest = st_buf_str(&entries); rest.n > 0;) {
        struct st_str entry = st_take_until(&rest, '\0');
        struct st_str head = st_take_until(&entry, '\t');
        bool is_staged = st_str_equal(st_take_until(&head, ' '), ST_STR("U"));
        (void)st_take_until(&head, ' ');
        struct st_str side = st_take_until(&head, ' ');
        const char *path = m != NULL ? host_format(t->h, "%s/%s", m->name, entry.p) : entry.p;

        if (!has_no_markers(t, path))
            return false;
        if (!only_markers && !is_staged && is_as_git_left_it(t, path, side))
            return tree_call_fail(&t->caller,
                                  "the conflict in %s is not resolved: write or remove that file, "
                                  "or keep it as it is with `git add`",
                                  path);
    }
    return true;
}

/* The outer index of several repositories does not learn what an agent stages in them. */
bool task_tree_conflicts_are_decided(struct own_tree *t)
{
    struct st_members members = {0};
    bool has_members = task_tree_members(t, &members);
    ST_EACH_MEMBER (m, &members)
        if (!are_decided_in(t, m, false))
            return false;
    return are_decided_in(t, NULL, has_members);
}
