/*
 * task_worktree_ready.c - lists what the preparation has put into a task's tree; see task_worktree.h.
 *
 * That is not the agent's work, also if Git ignores it now and no longer does after the task. But what
 * an earlier agent has left in an ignored place is work: its successor may mend .gitignore to commit it.
 */
#include "runner/worktrees/task_worktree.h"

#include "api/commits/git_included.h"
#include "base/git/git_changes.h"
#include "base/os/file_replace.h"
#include "base/util/text_scan.h"
#include "runner/worktrees/worktree_pool.h"

#include <inttypes.h>
#include <stdlib.h>

#define INCLUDED_MARK "!"

/* Appends what Git ignores in the tree, each entry with a NUL behind it. */
static bool list_ignored(struct own_tree *t, struct st_buf *entries)
{
    if (t->is_reused)
        return tree_pool_list_ignored(t, entries);

    struct st_git *git = task_git(t);
    struct st_git_changes_query query = {.with_ignored = true};
    ST_AUTO(st_git_changes_release) struct st_git_changes changes = {0};
    if (st_git_changes_read(git, &query, &changes) != ST_OK)
        return tree_git_failed(&t->caller);

    for (struct st_git_change change; st_git_changes_next(&changes, &change);)
        if (change.staged == '!')
            st_buf_add(entries, change.path, strlen(change.path) + 1);
    out_need_memory(!entries->failed);
    return true;
}

bool task_tree_read_earlier(struct own_tree *t, struct earlier_files *earlier)
{
    ST_AUTO(st_buf_release) struct st_buf ignored = st_buf_new();
    ST_AUTO(st_tree_state_release) struct st_tree_state state = {0};
    if (!list_ignored(t, &ignored) || !task_tree_read_state(t, &state))
        return false;

    earlier->of_agents = tree_name_set(st_buf_str(&ignored));
    earlier->included = tree_name_set(ST_STR(""));

    for (struct st_str rest = st_tree_state_text(&state, ST_TREE_READY); rest.n > 0;) {
        struct st_str entry = st_take_until(&rest, '\0');
        if (st_take_text(&entry, INCLUDED_MARK))
            tree_name_set_add(earlier->included, entry.p);
        (void)json_object_del(earlier->of_agents, entry.p);
    }
    return true;
}

void earlier_files_release(struct earlier_files *earlier)
{
    json_decref(earlier->of_agents);
    json_decref(earlier->included);
}

static bool add_ignored(struct own_tree *t, const struct earlier_files *earlier,
                        struct st_buf *list)
{
    ST_AUTO(st_buf_release) struct st_buf ignored = st_buf_new();
    if (!list_ignored(t, &ignored))
        return false;

    for (struct st_str rest = st_buf_str(&ignored); rest.n > 0;) {
        struct st_str entry = st_take_until(&rest, '\0');
        if (json_object_get(earlier->of_agents, entry.p) == NULL)
            st_buf_add(list, entry.p, entry.n + 1);
    }
    return true;
}

/* --- the folders that the setup creates ------------------------------------------------------- */

static void remove_with_folders(json_t *names, const char *path)
{
    (void)json_object_del(names, path);
    for (const char *slash = strchr(path, '/'); slash != NULL; slash = strchr(slash + 1, '/'))
        (void)json_object_deln(names, path, (size_t)(slash - path) + 1);
}

bool task_tree_list_untracked(struct own_tree *t, struct st_buf *entries)
{
    return t->rules->setup[0] == '\0' ||
           st_git_read(task_git(t), entries, "ls-files", "-z", "--others", "--directory") ||
           tree_git_failed(&t->caller);
}

bool task_tree_add_setup_folders(struct own_tree *t, struct st_str before, struct st_buf *included)
{
    ST_AUTO(st_buf_release) struct st_buf after = st_buf_new();
    if (!task_tree_list_untracked(t, &after))
        return false;

    /* A folder that was made for an included file is not the setup's. */
    json_auto_t *created = tree_name_set(st_buf_str(&after));
    for (struct st_str rest = st_buf_str(included); rest.n > 0;)
        remove_with_folders(created, st_take_until(&rest, '\0').p);
    while (before.n > 0)
        remove_with_folders(created, st_take_until(&before, '\0').p);

    for (void *at = json_object_iter(created); at != NULL;
         at = json_object_iter_next(created, at)) {
        const char *name = json_object_iter_key(at);
        if (out_ends_with(name, "/"))
            st_buf_add(included, name, strlen(name) + 1);
    }
    out_need_memory(!included->failed);
    return true;
}

void task_tree_setup_folders(const struct own_tree *t, struct st_buf *lines)
{
    ST_AUTO(st_tree_state_release) struct st_tree_state state = task_tree_state(t);
    struct st_str rest = st_tree_state_text(&state, ST_TREE_READY);
    json_auto_t *entries = tree_name_set(rest);
    while (rest.n > 0) {
        struct st_str entry = st_take_until(&rest, '\0');
        bool is_created = st_take_text(&entry, INCLUDED_MARK) && out_ends_with(entry.p, "/");
        if (is_created && json_object_get(entries, entry.p) == NULL)
            st_buf_printf(lines, "%s\n", entry.p);
    }
    out_need_memory(!lines->failed);
}

/* --- the list --------------------------------------------------------------------------------- */

/* The person's branch may ignore a file that the target has. Then the tree has the target's. */
static bool add_included(struct own_tree *t, const struct earlier_files *earlier,
                         struct st_str included, struct st_buf *list)
{
    json_auto_t *names = tree_name_set(included);
    if (earlier->included != NULL)
        out_need_memory(json_object_update(names, earlier->included) == 0);
    if (json_object_size(names) == 0)
        return true;

    if (!st_git_do(task_git(t), "ls-tree", "-rz", "--name-only", t->start))
        return false;
    for (struct st_str rest = st_buf_str(&t->caller.out); rest.n > 0;)
        remove_with_folders(names, st_take_until(&rest, '\0').p);

    for (void *at = json_object_iter(names); at != NULL; at = json_object_iter_next(names, at)) {
        st_buf_printf(list, INCLUDED_MARK "%s", json_object_iter_key(at));
        st_buf_add_char(list, '\0');
    }
    return true;
}

struct st_pathname task_tree_check_output_file(strata *s, const struct tree_rules *rules)
{
    return st_path_in(strata_state_dir(s), "work/output-%016" PRIx64, tree_rules_mark(rules));
}

static void add_check_output(const struct own_tree *t, struct st_buf *list)
{
    size_t size = 0;
    char *text =
        st_file_read(task_tree_check_output_file(t->s, t->rules).text, ST_FILE_SIZE_MAX, &size);
    for (struct st_str rest = {text, text != NULL ? size : 0}; rest.n > 0;) {
        st_buf_add_text(list, ST_TREE_OF_CHECK);
        st_buf_add_item(list, st_take_until(&rest, '\0'));
    }
    free(text);
}

bool task_tree_write_ready(struct own_tree *t, const struct earlier_files *earlier,
                           struct st_str included)
{
    ST_AUTO(st_buf_release) struct st_buf list = st_buf_new();
    st_buf_add_str(&list, st_buf_str(&t->caller.out));
    if (!add_ignored(t, earlier, &list) || !add_included(t, earlier, included, &list))
        return false;

    st_git_list_private_lines(t->trees->folder, included, &list);
    add_check_output(t, &list);
    out_need_memory(!list.failed);
    return task_tree_set(t, ST_TREE_READY, st_buf_str(&list));
}
