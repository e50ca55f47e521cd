/*
 * worktree_copy.c - copies files that Git does not have from the person's tree into another one.
 *
 * .worktreeinclude is read as Claude Code and other tools read it: patterns like those of .gitignore. A
 * file is copied if it matches one, and Git ignores it.
 */
#include "runner/worktrees/worktree_setup.h"

#include "base/os/file_replace.h"
#include "base/util/alloc.h"
#include "base/util/text_scan.h"

#include <errno.h>

/* Names for one call of cp: far below the limit of any system for arguments. */
#define BATCH_MAX 64
/* A message has room for about this many names. */
#define NAMED_MAX 8

struct batch {
    struct st_pathname dir; /* in the new tree */
    const char *argv[BATCH_MAX + 5];
    size_t count;
};

static bool copy_batch(const struct tree_preparation *p, struct batch *b)
{
    if (b->count == 0)
        return true;

    b->argv[0] = "cp";
    b->argv[1] = "-pPR";
    b->argv[2] = "--";
    b->argv[3 + b->count] = b->dir.text;
    b->argv[4 + b->count] = NULL;
    b->count = 0;
    if (!st_directory_make_above(st_path_in(b->dir.text, "file").text, 0777))
        return tree_call_fail(p->caller, "cannot make %s: %s", b->dir.text, strerror(errno));
    return tree_call(p->caller, p->root, b->argv) == 0;
}

/* A copy keeps its time, so a tree that is used again gets only what has changed. */
static bool has_copy(const struct tree_preparation *p, const char *name)
{
    struct st_file_stamp ours = st_file_stamp_follow(st_path_in(p->root, "%s", name).text);
    struct st_file_stamp copy = st_file_stamp_follow(st_path_in(p->tree, "%s", name).text);
    return copy.inode != 0 && copy.size == ours.size && copy.mtime_ns == ours.mtime_ns;
}

/* A commit may have put a symbolic link where a folder was. The copy would then leave the tree. */
static bool leads_through_link(const struct tree_preparation *p, const char *name)
{
    for (const char *slash = strchr(name, '/'); slash != NULL; slash = strchr(slash + 1, '/'))
        if (st_is_link(st_path_in(p->tree, "%.*s", (int)(slash - name), name).text))
            return true;
    return false;
}

/* Each name ends with a NUL. Git sorts them, so most files of a directory share a call. */
static bool copy_listed(const struct tree_preparation *p, struct st_str names, bool *copied)
{
    struct batch b = {.count = 0};
    while (names.n > 0) {
        struct st_str name = st_take_until(&names, '\0');
        bool is_repository = name.n == 0 || name.p[name.n - 1] == '/';
        if (is_repository || has_copy(p, name.p) || leads_through_link(p, name.p))
            continue;

        const char *slash = strrchr(name.p, '/');
        int dir_size = slash != NULL ? (int)(slash - name.p) : 0;
        struct st_pathname dir = st_path_in(p->tree, "%.*s", dir_size, name.p);
        bool fits = b.count < BATCH_MAX && strcmp(dir.text, b.dir.text) == 0;
        if (!fits && !copy_batch(p, &b))
            return false;

        /* cp would write through a link, and cannot replace a file that is read-only. */
        (void)st_file_remove(st_path_in(p->tree, "%s", name.p).text);
        b.dir = dir;
        b.argv[3 + b.count++] = name.p;
        *copied = true;
    }
    return copy_batch(p, &b);
}

/* The patterns of the file in `folder` are relative to that folder. */
static bool list_included_of(const struct tree_preparation *p, const char *folder,
                             struct st_buf *included)
{
    struct st_pathname dir = st_path_in(p->root, "%s", folder);
    if (!st_is_file(st_path_in(dir.text, TREE_INCLUDE_FILE).text))
        return true;

    const char *patterns = folder[0] != '\0' ? "--exclude-per-directory=" TREE_INCLUDE_FILE
                                             : "--exclude-from=" TREE_INCLUDE_FILE;
    if (!st_git_do(tree_git_in(p->caller, dir.text), "ls-files", "-z", "--full-name", "--others",
                   "--ignored", patterns))
        return false;

    ST_AUTO(st_buf_release) struct st_buf names = {.alloc = st_alloc_libc()};
    st_buf_add_str(&names, st_buf_str(&p->caller->out));
    out_need_memory(!names.failed);

    p->caller->input = st_buf_str(&names);
    if (!st_git_do(tree_git_in(p->caller, p->root), "--no-literal-pathspecs", "check-ignore", "-z",
                   "--stdin"))
        return p->caller->runner.status == 1; /* none is ignored */

    st_buf_add_str(included, st_buf_str(&p->caller->out));
    out_need_memory(!included->failed);
    return true;
}

/* The files of a member's repository, as if that were the project. */
struct member_files {
    struct st_pathname root, tree;
    struct tree_preparation preparation;
};

static const struct tree_preparation *narrow(struct member_files *files,
                                             const struct tree_preparation *p, const char *folder,
                                             const struct st_member *m)
{
    files->root = st_path_in(folder, "%s", m->name);
    files->tree = st_path_in(p->tree != NULL ? p->tree : "", "%s", m->name);
    files->preparation = *p;
    files->preparation.root = files->root.text;
    files->preparation.tree = files->tree.text;
    return &files->preparation;
}

static bool list_included_of_members(const struct tree_preparation *p,
                                     const struct st_composition *composition, struct st_buf *names)
{
    ST_EACH_MEMBER (m, &composition->members) {
        struct member_files files;
        ST_AUTO(st_buf_release) struct st_buf own = st_buf_new();
        if (!list_included_of(narrow(&files, p, composition->folder, m), "", &own))
            return false;

        for (struct st_str rest = st_buf_str(&own); rest.n > 0;)
            st_buf_printf(names, "%s/%s%c", m->name, st_take_until(&rest, '\0').p, '\0');
    }
    return true;
}

bool tree_list_included(const struct tree_preparation *p, struct st_buf *names)
{
    struct st_composition composition;
    if (st_composed_read(p->root, &composition))
        return list_included_of_members(p, &composition, names);

    const char *folder = p->rules->folder;
    return list_included_of(p, "", names) &&
           (folder[0] == '\0' || list_included_of(p, folder, names));
}

void tree_name_set_add(json_t *set, const char *name)
{
    out_need_memory(json_object_set_new_nocheck(set, name, json_true()) == 0);
}

const char *tree_name_set_text(struct host *h, json_t *set)
{
    const char *text = "";
    void *at = json_object_iter(set);
    for (size_t i = 0; at != NULL && i < NAMED_MAX; i++) {
        text = host_format(h, "%s%s%s", text, i > 0 ? ", " : "", json_object_iter_key(at));
        at = json_object_iter_next(set, at);
    }
    if (at == NULL)
        return text;
    return host_format(h, "%s and %zu more", text, json_object_size(set) - NAMED_MAX);
}

json_t *tree_name_set(struct st_str names)
{
    json_t *set = json_object();
    out_need_memory(set != NULL);
    while (names.n > 0)
        tree_name_set_add(set, st_take_until(&names, '\0').p);
    return set;
}

bool tree_copy_included(const struct tree_preparation *p, bool *copied)
{
    struct st_composition composition;
    struct tree_preparation from_user = *p;
    if (st_composed_read(p->root, &composition))
        from_user.root = composition.folder;
    return copy_listed(&from_user, p->included, copied);
}

/* Git looks for a relative core.hooksPath in each work tree. husky names a folder that Git ignores, so a
 * new tree would run no hook, and Git would not say so. */
static bool copy_hooks(const struct tree_preparation *p, bool *copied)
{
    if (!st_git_do(tree_git_in(p->caller, p->root), "config", "--type=path", "core.hooksPath"))
        return p->caller->runner.status == 1; /* it is not set */

    char folder[ST_PATH_SIZE];
    const char *value = p->caller->out.p;
    (void)snprintf(folder, sizeof folder, "%.*s", (int)strcspn(value, "\n"), value);
    bool is_in_tree = folder[0] != '\0' && folder[0] != '/' && strstr(folder, "..") == NULL;
    if (!is_in_tree || strcmp(folder, ".") == 0)
        return true;

    if (!st_git_do(tree_git_in(p->caller, p->root), "--literal-pathspecs", "ls-files", "-z",
                   "--others", "--", folder))
        return false;

    ST_AUTO(st_buf_release) struct st_buf names = {.alloc = st_alloc_libc()};
    st_buf_add_str(&names, st_buf_str(&p->caller->out));
    out_need_memory(!names.failed);
    return copy_listed(p, st_buf_str(&names), copied);
}

bool tree_copy_hooks(const struct tree_preparation *p, bool *copied)
{
    struct st_composition composition;
    if (!st_composed_read(p->root, &composition))
        return copy_hooks(p, copied);

    ST_EACH_MEMBER (m, &composition.members) {
        struct member_files files;
        if (!copy_hooks(narrow(&files, p, composition.folder, m), copied))
            return false;
    }
    return true;
}
