/*
 * task_worktree_omitted.c - names the files that a task's commit leaves out; see task_worktree.h.
 *
 * They are usually build output. But they may be the agent's work, and they go with the worktree.
 */
#include "runner/worktrees/task_worktree.h"

#include "actions/output/remarks.h"
#include "api/internal/uncommitted_work.h"
#include "base/os/file_replace.h"
#include "base/util/text_scan.h"
#include "engine/privacy/work_names.h"

/* The keys of `entries` are files, and folders with a slash at their end. */
static bool is_listed(const json_t *entries, const char *path)
{
    for (const char *slash = strchr(path, '/'); slash != NULL; slash = strchr(slash + 1, '/'))
        if (json_object_getn(entries, path, (size_t)(slash - path) + 1) != NULL)
            return true;
    return json_object_get(entries, path) != NULL;
}

static json_t *setup_folders(const struct own_tree *t)
{
    ST_AUTO(st_buf_release) struct st_buf lines = st_buf_new();
    task_tree_setup_folders(t, &lines);

    json_t *folders = tree_name_set(ST_STR(""));
    for (struct st_str rest = st_buf_str(&lines), line; st_line_next(&rest, &line);)
        tree_name_set_add(folders, host_format(t->h, "%.*s", (int)line.n, line.p));
    return folders;
}

static json_t *inherited_entries(const struct own_tree *t)
{
    ST_AUTO(st_tree_state_release) struct st_tree_state state = task_tree_state(t);
    json_t *entries = tree_name_set(ST_STR(""));
    for (struct st_str rest = st_tree_state_text(&state, ST_TREE_READY); rest.n > 0;) {
        struct st_str entry = st_take_until(&rest, '\0');
        if (st_take_text(&entry, ST_TREE_INHERITED))
            tree_name_set_add(entries, entry.p);
    }
    return entries;
}

struct omission {
    const char *kind, *reason;
    const json_t *entries;
    int64_t since_ns; /* older files do not count */
};

static void tell(struct own_tree *t, const char *kind, const char *files, const char *reason)
{
    char text[ST_PATH_SIZE];
    out_clean(host_format(t->h, "leaves out %s, %s", files, reason), text, sizeof text);
    host_warn(t->h, "task %s %s", t->task, text);
    remark_write(t->s, t->task, kind, text);
}

static void name_files(struct own_tree *t, const struct omission *o)
{
    ST_AUTO(st_buf_release) struct st_buf others = st_buf_new();
    if (json_object_size(o->entries) == 0 ||
        !st_git_read(task_git(t), &others, "ls-files", "-z", "--others", "--exclude-standard"))
        return;

    const char *first = NULL;
    size_t count = 0;
    for (struct st_str rest = st_buf_str(&others); rest.n > 0;) {
        const char *path = st_take_until(&rest, '\0').p;
        struct st_pathname file = st_path_in(t->path.text, "%s", path);
        if (!is_listed(o->entries, path) || !st_file_has_changed_since(file.text, o->since_ns))
            continue;

        if (count == 0)
            first = path;
        count++;
    }
    if (count == 0)
        return;

    const char *more = count > 1 ? host_format(t->h, " and %zu more", count - 1) : "";
    tell(t, o->kind, host_format(t->h, "%.200s%s", first, more), o->reason);
}

void task_tree_name_ignored_sources(struct own_tree *t, bool is_submitted)
{
    /* The hand-in has looked already, and a scan of a large worktree takes time. */
    if (is_submitted && !st_exists(st_git_own_file(t->path.text, ST_IGNORED_SOURCES_TOLD).text))
        return;

    const char *names = task_tree_ignored_sources(t);
    if (names[0] != '\0')
        tell(t, "ignored", names, "which Git ignores");
}

/* We run outside the sandbox, so a link of the agent's could lead us to a hidden file. */
static bool lies_in_worktree(const struct own_tree *t, const char *path)
{
    char top[ST_PATH_SIZE], real[ST_PATH_SIZE];
    return st_real_path(t->path.text, top) &&
           st_real_path(st_path_in(top, "%s", path).text, real) &&
           strcmp(real, st_path_in(top, "%s", path).text) == 0;
}

/* Tests change databases, so only a text counts. A shared file has reached the user's checkout by now. */
static bool read_edit(const struct own_tree *t, const char *path, int64_t ready_ns,
                      struct st_buf *text)
{
    struct st_fault fault;
    struct st_pathname file = st_path_in(t->path.text, "%s", path);
    bool is_edited = !st_path_is_of_tool(path) && st_file_has_changed_since(file.text, ready_ns);
    if (!is_edited || !lies_in_worktree(t, path) ||
        st_file_get(file.text, ST_FILE_SIZE_MAX, text, NULL, &fault) != ST_OK)
        return false;

    ST_AUTO(st_buf_release) struct st_buf original = st_buf_new();
    (void)st_file_get(st_path_in(t->trees->folder, "%s", path).text, ST_FILE_SIZE_MAX, &original,
                      NULL, &fault);
    return strlen(st_buf_text(text)) == text->n &&
           !st_str_equal(st_buf_str(text), st_buf_str(&original));
}

/* Included files may have secrets, so their edits go to a folder, and not to a branch. */
static void keep_included_edits(struct own_tree *t)
{
    ST_AUTO(st_tree_state_release) struct st_tree_state state = task_tree_state(t);
    struct st_pathname folder =
        st_git_own_file(t->trees->root, host_format(t->h, "strata-edited/%s", t->task));
    json_auto_t *kept = tree_name_set(ST_STR(""));
    for (struct st_str rest = st_tree_state_text(&state, ST_TREE_READY); rest.n > 0;) {
        ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
        struct st_str path = st_take_until(&rest, '\0');
        if (!st_take_text(&path, "!") ||
            !read_edit(t, path.p, state.parts[ST_TREE_READY].set_ns, &text))
            continue;

        struct st_pathname copy = st_path_in(folder.text, "%s", path.p);
        if (st_directory_make_above(copy.text, 0700) &&
            st_file_write(copy.text, ST_FILE_OVERWRITE, st_buf_str(&text)))
            tree_name_set_add(kept, path.p);
        else
            host_warn(t->h, "cannot keep the edit of task %s as %s", t->task, copy.text);
    }
    if (json_object_size(kept) > 0)
        tell(t, "included", host_format(t->h, "its edits of %s", tree_name_set_text(t->h, kept)),
             host_format(t->h, "because included files never land; they are kept in %s",
                         folder.text));
}

void task_tree_name_setup_output(struct own_tree *t)
{
    keep_included_edits(t);

    json_auto_t *folders = setup_folders(t);
    struct omission of_setup = {
        .kind = "setup_output",
        .reason = "because the setup created that directory. Such files land if the agent commits "
                  "them; if they are build output, let Git ignore them",
        .entries = folders,
        .since_ns = task_tree_set_ns(t, ST_TREE_READY)};
    name_files(t, &of_setup);
}

void task_tree_name_inherited(struct own_tree *t)
{
    json_auto_t *inherited = inherited_entries(t);
    struct omission of_earlier_task = {
        .kind = "inherited",
        .reason = "which an earlier task left in the worktree, and Git no longer ignores",
        .entries = inherited};
    name_files(t, &of_earlier_task);
}
