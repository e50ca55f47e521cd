/* worktree_setup.c - see worktree_setup.h. */
#include "runner/worktrees/worktree_setup.h"

#include "base/util/alloc.h"
#include "base/util/text_scan.h"

#include <errno.h>
#include <inttypes.h>

#define STAMP_SIZE 17

#define GITLINK_MODE "160000"

void tree_before_checkout(const char *tree, bool is_full)
{
    if (is_full)
        (void)st_file_remove(st_git_own_file(tree, "info/sparse-checkout").text);

    /* git-crypt looks for its key in the tree's own directory, but has put it into the shared one. */
    if (st_is_directory(st_git_own_file(tree, "../../git-crypt").text))
        (void)st_link_make(st_git_own_file(tree, "git-crypt").text, "../../git-crypt");
}

/* --- when the set-up is due ------------------------------------------------------------------- */

static bool add_listed_files(const struct tree_preparation *p, struct st_buf *inputs)
{
    struct st_pathname dir = tree_start_dir(p->tree, p->rules);
    for (struct st_str rest = st_str_of(p->rules->setup_when); rest.n > 0;) {
        char pattern[ST_PATH_SIZE];
        struct st_str line = st_take_until(&rest, '\n');
        (void)snprintf(pattern, sizeof pattern, "%.*s", (int)line.n, line.p);

        /* A pattern that matches nothing is probably misspelt. To skip the set-up would be a guess. */
        if (!st_git_do(tree_git_in(p->caller, dir.text), "--no-literal-pathspecs", "ls-files", "-z",
                       "--stage", "--", pattern) ||
            p->caller->out.n == 0)
            return false;
        st_buf_add_str(inputs, st_buf_str(&p->caller->out));
    }
    return true;
}

/* Only a set-up checks submodules out, so a new commit of one always needs it. */
static bool add_submodules(const struct tree_preparation *p, struct st_buf *inputs)
{
    if (!st_exists(st_path_in(p->tree, ".gitmodules").text))
        return true;
    if (!st_git_do(tree_git_in(p->caller, p->tree), "ls-files", "-z", "--stage"))
        return false;

    for (struct st_str rest = st_buf_str(&p->caller->out); rest.n > 0;) {
        struct st_str entry = st_take_until(&rest, '\0');
        if (st_take_text(&entry, GITLINK_MODE))
            st_buf_add_str(inputs, entry);
    }
    return true;
}

/* "": nothing tells that an earlier set-up is still good. */
static void make_stamp(const struct tree_preparation *p, char stamp[STAMP_SIZE])
{
    ST_AUTO(st_buf_release) struct st_buf inputs = {.alloc = st_alloc_libc()};
    st_buf_printf(&inputs, "%s\n%s\n", p->rules->setup, p->rules->folder);
    stamp[0] = '\0';

    bool has_list = p->rules->setup_when[0] != '\0' && add_listed_files(p, &inputs) &&
                    add_submodules(p, &inputs);
    if (!has_list && p->version == NULL)
        return;
    if (!has_list)
        st_buf_add_text(&inputs, p->version);

    out_need_memory(!inputs.failed);
    (void)snprintf(stamp, STAMP_SIZE, "%016" PRIx64, st_checksum(inputs.p, inputs.n));
}

static bool is_due(const struct tree_preparation *p, char stamp[STAMP_SIZE])
{
    if (p->rules->setup[0] == '\0')
        return false;

    char last[STAMP_SIZE];
    make_stamp(p, stamp);
    (void)st_file_head(st_git_own_file(p->tree, TREE_SETUP_FILE).text, last, sizeof last);
    return stamp[0] == '\0' || strcmp(stamp, last) != 0;
}

bool tree_setup_is_due(const struct tree_preparation *p)
{
    char stamp[STAMP_SIZE];
    return is_due(p, stamp);
}

bool tree_has_had_setup(const char *tree)
{
    return st_exists(st_git_own_file(tree, TREE_SETUP_FILE).text);
}

static bool store_stamp(const char *tree, const char *stamp)
{
    return st_git_own_file_write(tree, TREE_SETUP_FILE, st_str_of(stamp));
}

bool tree_setup_forget(const char *tree)
{
    return !tree_has_had_setup(tree) || store_stamp(tree, "");
}

static enum tree_prepared fail_at_stamp(const struct tree_preparation *p)
{
    tree_call_fail(p->caller, "cannot write %s: %s", st_git_own_file(p->tree, TREE_SETUP_FILE).text,
                   strerror(errno));
    return TREE_TROUBLE;
}

/* --- preparing -------------------------------------------------------------------------------- */

static bool run_setup(const struct tree_preparation *p)
{
    struct st_pathname dir = tree_start_dir(p->tree, p->rules);
    if (p->run_setup != NULL)
        return p->run_setup(p->arg, dir.text) || tree_call_fail(p->caller, "see its output");
    if (!st_is_directory(dir.text))
        return tree_call_fail(p->caller, "there is no folder %s", p->rules->folder);

    const char *const shell[] = {"/bin/sh", "-c", p->rules->setup, NULL};
    return tree_call(p->caller, dir.text, shell) == 0;
}

/* A reset would also end an open merge. The other command leaves that, and its conflicts, alone. */
static bool restore_committed_files(const struct tree_preparation *p)
{
    if (st_exists(st_git_own_file(p->tree, "MERGE_HEAD").text))
        return st_git_do(tree_git_in(p->caller, p->tree), "checkout-index", "--all", "--force");
    return st_git_do(tree_git_in(p->caller, p->tree), "reset", "--quiet", "--hard");
}

enum tree_prepared tree_prepare(const struct tree_preparation *p)
{
    ST_AUTO(st_buf_release) struct st_buf conflicts = st_buf_new();
    bool has_written = false;
    if (!tree_align_members(p->caller, p->root, p->tree, ST_OUTER_LEADS))
        return TREE_TROUBLE;
    if (!tree_conflicts_save(p, &conflicts) || !tree_copy_included(p, &has_written))
        return TREE_TROUBLE;

    /* The setup may read or extend an included file, and a new task must get what a new worktree would have. */
    if (has_written && p->is_reused && !tree_setup_forget(p->tree))
        return fail_at_stamp(p);
    if (p->gets_hooks && !tree_copy_hooks(p, &has_written))
        return TREE_TROUBLE;

    char stamp[STAMP_SIZE] = "";
    bool sets_up = is_due(p, stamp);
    if (!sets_up && !has_written) {
        st_buf_reset(&p->caller->out);
        return TREE_PREPARED;
    }

    char failure[TREE_ERROR_SIZE] = "";
    if (sets_up && !store_stamp(p->tree, ""))
        return fail_at_stamp(p);
    if (sets_up && !run_setup(p))
        memcpy(failure, p->caller->error, sizeof failure);

    if (!restore_committed_files(p) || !tree_conflicts_restore(p, st_buf_str(&conflicts)) ||
        !st_git_do(tree_git_in(p->caller, p->tree), "ls-files", "-z", "--others",
                   "--exclude-standard"))
        return TREE_TROUBLE;

    if (failure[0] != '\0') {
        tree_call_fail(p->caller, TREE_SETUP_FAILURE ": %s", failure);
        return TREE_SETUP_FAILED;
    }

    /* Without the stamp, the setup only runs once more. */
    if (sets_up)
        (void)store_stamp(p->tree, stamp);
    return TREE_PREPARED;
}
