/* git_apply.c - see git_apply.h. */
#include "api/commits/git_apply.h"

#include "api/commits/change_record.h"
#include "api/commits/git_ticks.h"
#include "base/util/text_scan.h"

/* Git's exit code for an unknown option. */
#define EXIT_USAGE 129

/* A merge that follows no renames takes a moved file for a deleted one. These are Git's defaults. */
#define FIND_RENAMES "merge.renames=true"
#define RENAME_LIMIT "merge.renameLimit=7000"

/* Before 2.38, Git merges only with an index and a worktree. The worktree may be empty, so only the
 * changed files are written. The output and the exit code are those of `merge-tree`.
 * STRATA_DIR leads Strata's merge driver to the workspace. */
static const char merge_in_index[] =
    "GIT_DIR=$(git rev-parse --absolute-git-dir) && dir=$(mktemp -d) || exit 2\n"
    "trap 'rm -rf \"$dir\"' EXIT\n"
    "trap 'exit 2' TERM PIPE\n"
    "export GIT_DIR GIT_INDEX_FILE=\"$dir/index\" GIT_WORK_TREE=\"$dir/files\"\n"
    "export STRATA_DIR=\"${STRATA_DIR:-$PWD}\"\n"
    "plain() { git -c core.sparseCheckout=false -c core.splitIndex=false \"$@\"; }\n"
    "mkdir \"$dir/files\" && cd \"$dir/files\" && plain read-tree \"$1\" &&\n"
    "bases=$(git merge-base --all \"$1\" \"$2\") || exit 2\n"
    "plain -c " FIND_RENAMES " -c " RENAME_LIMIT " merge-recursive $bases -- \"$1\" \"$2\" >&2\n"
    "status=$?\n"
    "plain diff-index --cached -z --name-only --diff-filter=U \"$1\" -- >../conflicts &&\n"
    "plain update-index --force-remove -z --stdin <../conflicts &&\n"
    "tree=$(plain write-tree) && printf '%s\\0' \"$tree\" && cat ../conflicts || exit 2\n"
    "exit $status";

static enum st_applied failed(struct st_git *g)
{
    if (g->unanswered.code == ST_OK)
        g->unanswered = *g->fault;
    return ST_APPLIED_ERROR;
}

bool st_git_draft(struct st_git *g, const char *tree, const char *parent, const char *other_parent,
                  char commit[ST_OBJECT_ID_SIZE])
{
    const char *first = parent != NULL ? "-p" : NULL;
    const char *second = other_parent != NULL ? "-p" : NULL;
    struct st_git_call call = {.args = ST_GIT_ARGS("commit-tree", "--no-gpg-sign", "-m", "draft",
                                                   tree, first, parent, second, other_parent),
                               .environment = st_git_fallback_identity};
    return st_git_make(g, call, commit) == ST_OK || st_git_no_answer(g, NULL);
}

struct merge_sides {
    char base[ST_OBJECT_ID_SIZE], result[ST_OBJECT_ID_SIZE], onto[ST_OBJECT_ID_SIZE];
};

static bool read_trees(struct st_git *g, struct st_delta change, const char *onto,
                       struct merge_sides *trees)
{
    ST_AUTO(st_buf_release) struct st_buf names = st_buf_new();
    st_buf_printf(&names, "%s^{tree}\n%s^{tree}\n", onto, change.result);
    if (change.base != NULL)
        st_buf_printf(&names, "%s^{tree}\n", change.base);

    ST_AUTO(st_buf_release) struct st_buf ids = st_buf_new();
    struct st_git_call call = {.args = ST_GIT_ARGS("cat-file", "--batch-check=%(objectname)"),
                               .input = st_buf_str(&names),
                               .out = &ids};
    if (st_git_must(g, &call) != ST_OK)
        return false;

    struct st_str rest = st_buf_str(&ids);
    bool has_all = st_take_id(&rest, '\n', trees->onto) && st_take_id(&rest, '\n', trees->result) &&
                   (st_take_id(&rest, '\n', trees->base) || change.base == NULL);
    if (!has_all) {
        st_fail(g->fault, ST_IO, "cannot merge %.12s: this repository lacks a commit",
                change.result);
        st_hint(g->fault, "if another machine made that commit, run `git fetch`");
    }
    return has_all;
}

static enum st_applied merge_commits(struct st_git *g, const char *ours, const char *theirs,
                                     char tree[ST_OBJECT_ID_SIZE], struct st_buf *conflicts)
{
    ST_AUTO(st_buf_release) struct st_buf out = st_buf_new();
    const char *const sides[] = {ours, theirs, NULL};
    struct st_git_call call = {.name = "merge-tree",
                               .args = ST_GIT_ARGS("-c", FIND_RENAMES, "-c", RENAME_LIMIT,
                                                   "merge-tree", "--write-tree", "--name-only",
                                                   "--no-messages", "-z", ours, theirs),
                               .out = &out,
                               .may_say_no = true};
    enum st_code code = st_git_must(g, &call);
    if (call.status == EXIT_USAGE) {
        call.script = merge_in_index;
        call.args = sides;
        code = st_git_must(g, &call);
    }
    if (code != ST_OK)
        return failed(g);

    /* Git also exits with 1 after some errors. Then it prints no tree. */
    struct st_str rest = st_buf_str(&out);
    if (!st_take_id(&rest, '\0', tree)) {
        st_fail(g->fault, ST_IO, "git merge-tree failed: %s", call.message);
        return failed(g);
    }

    if (call.status == 0 || st_git_merge_ticks(g, ours, theirs, rest, tree))
        return ST_APPLIED_TREE;

    if (conflicts != NULL)
        st_buf_add_str(conflicts, rest);
    return ST_APPLIED_CONFLICT;
}

enum st_applied st_git_apply(struct st_git *g, struct st_delta change, const char *onto,
                             char tree[ST_OBJECT_ID_SIZE], struct st_buf *conflicts)
{
    struct merge_sides trees;
    if (!read_trees(g, change, onto, &trees))
        return failed(g);

    struct merge_sides drafts;
    enum st_applied applied = ST_APPLIED_TREE;
    if (strcmp(trees.result, trees.base) == 0 || strcmp(trees.result, trees.onto) == 0)
        memcpy(tree, trees.onto, ST_OBJECT_ID_SIZE);
    else if (strcmp(trees.base, trees.onto) == 0)
        memcpy(tree, trees.result, ST_OBJECT_ID_SIZE);
    else if (change.base == NULL)
        applied = merge_commits(g, onto, change.result, tree, conflicts);
    else if (st_git_draft(g, trees.base, NULL, NULL, drafts.base) &&
             st_git_draft(g, trees.onto, drafts.base, NULL, drafts.onto) &&
             st_git_draft(g, trees.result, drafts.base, NULL, drafts.result))
        applied = merge_commits(g, drafts.onto, drafts.result, tree, conflicts);
    else
        applied = failed(g);

    bool is_same = applied == ST_APPLIED_TREE && strcmp(tree, trees.onto) == 0;
    return is_same ? ST_APPLIED_SAME : applied;
}

enum st_applied st_git_try(struct st_git *g, struct st_delta change, const char *onto,
                           char tree[ST_OBJECT_ID_SIZE], struct st_buf *conflicts)
{
    static const char *const without_workspace[] = {"STRATA_DIR=/dev", "STRATA_STATE_DIR=/dev/null",
                                                    NULL};
    const char *const *environment = g->environment;
    g->environment = without_workspace;
    enum st_applied applied = st_git_apply(g, change, onto, tree, conflicts);
    g->environment = environment;
    return applied;
}
