/*
 * task_tree_include.c - .worktreeinclude, as Claude Code and other tools read it: patterns like those of
 * .gitignore. A file is copied if it matches one, and Git ignores it.
 */
#include "cli/work/task_tree.h"

#include "store/system/alloc.h"

#include <errno.h>

#define INCLUDE_FILE ".worktreeinclude"
/* Names for one call of cp: far below the limit of any system for arguments. */
#define BATCH_MAX 64

struct batch {
    struct st_pathname dir; /* in the task's tree */
    const char *argv[BATCH_MAX + 5];
    size_t count;
};

static bool copy_batch(struct own_tree *t, struct batch *b)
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
        return tree_call_fail(&t->caller, "cannot make %s: %s", b->dir.text, strerror(errno));
    return tree_call(&t->caller, t->trees->root, b->argv) == 0;
}

/* Each name ends with a NUL. Git sorts them, so most files of a directory share a call. */
static bool copy_all(struct own_tree *t, struct st_str names)
{
    struct batch b = {.count = 0};
    while (names.n > 0) {
        struct st_str name = st_take_until(&names, '\0');
        const char *slash = strrchr(name.p, '/');
        bool is_repository = name.n == 0 || name.p[name.n - 1] == '/';
        if (is_repository)
            continue;

        int dir_size = slash != NULL ? (int)(slash - name.p) : 0;
        struct st_pathname dir = st_path_in(t->path.text, "%.*s", dir_size, name.p);
        bool fits = b.count < BATCH_MAX && strcmp(dir.text, b.dir.text) == 0;
        if (!fits && !copy_batch(t, &b))
            return false;

        b.dir = dir;
        b.argv[3 + b.count++] = name.p;
    }
    return copy_batch(t, &b);
}

static void take_output(struct own_tree *t, struct st_buf *out)
{
    st_buf_reset(out);
    st_buf_add_str(out, st_buf_str(&t->caller.out));
    out_need_memory(!out->failed);
}

bool task_tree_include(struct own_tree *t)
{
    const char *root = t->trees->root;
    if (!st_is_file(st_path_in(root, INCLUDE_FILE).text))
        return true;

    ST_AUTO(st_buf_release) struct st_buf names = {.alloc = st_alloc_libc()};
    if (tree_git(&t->caller, root, "ls-files", "-z", "--others", "--ignored",
                 "--exclude-from=" INCLUDE_FILE, NULL) != 0)
        return false;
    take_output(t, &names);

    t->caller.input = st_buf_str(&names);
    int status = tree_git(&t->caller, root, "check-ignore", "-z", "--stdin", NULL);
    if (status != 0)
        return status == 1; /* none is ignored */

    take_output(t, &names);
    return copy_all(t, st_buf_str(&names));
}
