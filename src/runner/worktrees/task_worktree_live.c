/* task_worktree_live.c - see task_worktree_live.h. */
#include "runner/worktrees/task_worktree_live.h"

#include "actions/output/remarks.h"
#include "api/internal/run_sharing.h"
#include "base/os/file_replace.h"
#include "base/util/text_scan.h"
#include "runner/worktrees/sandbox_settings.h"

#include <stdlib.h>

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

void task_tree_list_live_files(struct own_tree *t, const char *start, struct st_buf *lines)
{
    ST_AUTO(st_buf_release) struct st_buf paths = st_buf_new();
    strata *s = open_and_sync(t);
    if (s == NULL)
        return;

    st_files_list_live(s, &paths);
    strata_close(s);
    ST_AUTO(st_buf_release) struct st_buf removed = st_buf_new();
    if (paths.n > 0 && !st_git_read(task_git(t), &removed, "diff-tree", "-r", "-z", "--name-only",
                                    "--diff-filter=D", start, "HEAD"))
        st_git_no_answer(task_git(t), NULL);

    json_auto_t *taken_out = tree_name_set(st_buf_str(&removed));
    for (struct st_str rest = st_buf_str(&paths); rest.n > 0;) {
        struct st_str path = st_take_until(&rest, '\0');
        if (json_object_get(taken_out, path.p) == NULL)
            st_buf_add_line(lines, path);
    }
}

/* Returns whether there are any. `s` is the worktree's handle. */
static bool remark_on_deletions(struct own_tree *t, strata *s)
{
    ST_AUTO(st_buf_release) struct st_buf paths = st_buf_new();
    st_files_list_live(s, &paths);

    json_auto_t *deleted = tree_name_set(ST_STR(""));
    for (struct st_str rest = st_buf_str(&paths); rest.n > 0;) {
        const char *path = st_take_until(&rest, '\0').p;
        bool is_in_folder = st_exists(st_path_in(t->trees->folder, "%s", path).text);
        if (is_in_folder && !st_exists(st_path_in(t->path.text, "%s", path).text))
            tree_name_set_add(deleted, path);
    }
    if (json_object_size(deleted) == 0)
        return false;

    const char *text = host_format(t->h,
                                   "deleted or renamed shared files that are not committed. They "
                                   "stay until you delete them: %s",
                                   tree_name_set_text(t->h, deleted));
    remark_write(t->s, t->task, "live_kept", text);
    return true;
}

struct live_changes task_tree_sync_live_files(struct own_tree *t)
{
    ST_AUTO(st_buf_release) struct st_buf edits = st_buf_new();
    strata *s = open_and_sync(t);
    if (s == NULL)
        return (struct live_changes){0};

    st_files_own_edits(s, &edits);
    bool has_deletions = remark_on_deletions(t, s);
    strata_close(s);

    if (edits.n > 0)
        remark_on_edits(t, st_buf_str(&edits));
    return (struct live_changes){.has_edits = edits.n > 0, .has_deletions = has_deletions};
}

/* --- hiding them from the agent's Git --------------------------------------------------------- */

static bool put_file(const char *folder, const char *name, struct st_str text)
{
    struct st_fault fault;
    struct st_pathname file = st_path_in(folder, "%s", name);
    return st_file_put_shared(st_env_posix(), file.text, text, false, &fault) == ST_OK;
}

/* Git reads only one core.excludesFile, so ours has to repeat the user's. */
static bool copy_ignored_by_user(struct own_tree *t, const char *folder)
{
    ST_AUTO(st_buf_release) struct st_buf named = st_buf_new();
    struct st_pathname file = sandbox_expand(ST_STR("$XDG_CONFIG_HOME/git/ignore"));
    if (file.text[0] == '\0')
        file = sandbox_expand(ST_STR("~/.config/git/ignore"));
    if (st_git_ask(task_root_git(t), &named, "config", "-z", "--path", "core.excludesFile")) {
        const char *path = st_buf_text(&named);
        file = st_path_in(path[0] == '/' ? "" : t->trees->folder, "%s", path);
    }

    char *patterns = st_file_read(file.text, SIZE_MAX, NULL);
    bool is_copied = put_file(folder, ST_IGNORED_BY_USER, st_str_of(patterns));
    free(patterns);
    return is_copied;
}

/* A setting for one worktree needs an extension in the user's repository. A conditional include does not, and
 * it also spares the other repositories that the agent uses. NULL: a file cannot be written. */
static const char *write_git_settings(struct own_tree *t)
{
    char found[ST_PATH_SIZE], git_dir[ST_PATH_SIZE];
    if (!task_tree_find_git_dir(t, found) || !st_real_path(found, git_dir))
        return NULL;

    struct st_pathname home = st_path_in(git_dir, "strata-views");
    ST_AUTO(st_buf_release) struct st_buf config = st_buf_new(), pattern = st_buf_new();
    st_buf_add_text(&config, "[core]\nexcludesFile = ");
    confined_settings_quote(st_str_of(st_path_in(home.text, ST_IGNORED_BY_AGENT).text), &config);
    if (st_is_link(home.text) || !st_directory_make(home.text, 0777))
        return NULL;
    if (!copy_ignored_by_user(t, home.text) || !put_file(home.text, "config", st_buf_str(&config)))
        return NULL;

    /* Git ends the key at its first "=", and reads the directory as a glob. */
    for (const char *p = git_dir; *p != '\0'; p++)
        st_buf_add(&pattern, strchr("=*[\\", *p) != NULL ? "?" : p, 1);
    return host_format(t->h, "includeIf.gitdir:%s.path=%s/config", st_buf_text(&pattern),
                       home.text);
}

const char *task_tree_lend_live_files(struct own_tree *t)
{
    strata *s = open_and_sync(t);
    if (s == NULL)
        return NULL;

    const char *setting = write_git_settings(t);
    st_git_ignore_live_files(s);
    strata_close(s);
    return setting;
}
