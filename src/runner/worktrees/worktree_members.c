/* worktree_members.c - the repositories inside a worktree of the composed one; see worktree_setup.h. */
#include "runner/worktrees/sandbox.h"

#include "base/git/git_layout.h"

struct member_making {
    struct tree_caller *caller;
    const char *folder, *tree;
};

static bool make_member(void *arg, const struct st_member *m)
{
    const struct member_making *making = arg;
    ST_AUTO(tree_caller_release) struct tree_caller caller = {0};
    struct st_pathname root = st_path_in(making->folder, "%s", m->name);
    struct st_pathname tree = st_path_in(making->tree, "%s", m->name);
    struct confinement c = {.caller = &caller, .root = root.text, .tree = tree.text};

    /* An agent may have put a link there, and no sandbox limits these writes. */
    bool is_made = st_is_link(tree.text) || st_is_link(st_path_in(tree.text, ".git").text)
                       ? tree_call_fail(&caller, "%s is a link", tree.text)
                       : tree_member_repository_make(&c, m, making->tree);
    if (!is_made)
        st_fail(&making->caller->fault, ST_IO, "%s", caller.error);
    return is_made;
}

bool tree_align_members(struct tree_caller *caller, const char *root, const char *tree,
                        enum st_leading leading)
{
    struct st_composition composition;
    if (!st_composed_read(root, &composition))
        return true;

    struct member_making making = {caller, composition.folder, tree};
    struct st_alignment alignment = {leading, make_member, &making};
    return st_composed_align(tree_git_in(caller, tree), alignment) == ST_OK ||
           tree_git_failed(caller);
}

bool tree_renew_members(struct tree_caller *caller, const char *root, const char *tree)
{
    struct st_composition composition;
    if (!st_composed_read(root, &composition))
        return true;

    ST_EACH_MEMBER (m, &composition.members) {
        struct st_pathname theirs = st_path_in(composition.folder, "%s", m->name);
        struct st_pathname ours = st_path_in(tree, "%s", m->name);
        struct st_pathname git = st_path_in(ours.text, ".git");
        struct confinement c = {.caller = caller, .root = theirs.text, .tree = ours.text};

        /* A check may have put a link there, and no sandbox limits this write. */
        bool is_own = st_is_directory(git.text) && !st_is_link(git.text) && !st_is_link(ours.text);
        if (is_own && !tree_member_references_renew(&c))
            return false;
    }
    return true;
}
