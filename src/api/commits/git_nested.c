/* git_nested.c - see git_nested.h. */
#include "api/commits/git_nested.h"

#include "api/commits/worktree_state.h"
#include "base/git/git_changes.h"
#include "base/git/git_layout.h"
#include "base/os/file_replace.h"
#include "base/util/text_scan.h"
#include "engine/privacy/work_names.h"

#define ARGUMENTS_MAX 48

struct nested_search {
    struct st_git *git;
    size_t top_size; /* of the worktree's path, with a slash */
    int64_t ready_ns;
};

static enum st_code refuse(const struct nested_search *n, const char *dir, const char *work)
{
    return st_fail(n->git->fault, ST_CONFLICT,
                   "%.80s is a submodule or nested repository, and has %s. Only this worktree has "
                   "that work: push it, or remove it if it is not needed",
                   dir + n->top_size, work);
}

static enum st_code refuse_changes(const struct nested_search *n, const char *dir,
                                   bool is_submodule)
{
    ST_AUTO(st_git_changes_release) struct st_git_changes changes = {0};
    enum st_code code =
        st_git_changes_read(n->git, &(struct st_git_changes_query){.dir = dir}, &changes);
    for (struct st_git_change change; st_git_changes_next(&changes, &change);) {
        bool is_new = change.staged == '?';
        bool is_repository = change.path[strlen(change.path) - 1] == '/';
        if (is_new && (is_repository || st_path_is_of_tool(change.path)))
            continue;

        struct st_pathname file = st_path_in(dir, "%s", change.path);
        if ((is_submodule && !is_new) || st_file_has_changed_since(file.text, n->ready_ns))
            return refuse(n, dir, "uncommitted changes");
    }
    return code;
}

static enum st_code refuse_commits(const struct nested_search *n, const char *dir)
{
    /* On a detached HEAD, a stash leaves no trace in the log of HEAD. */
    struct st_pathname stashes = st_git_own_file(dir, "logs/refs/stash");
    bool has_stashed =
        st_exists(stashes.text) && st_file_has_changed_since(stashes.text, n->ready_ns);
    if (!has_stashed &&
        !st_file_has_changed_since(st_git_own_file(dir, "logs/HEAD").text, n->ready_ns))
        return ST_OK;

    /* The branches and the stash of a linked worktree outlive it. A shallow clone may have no remote branch,
     * but what it has fetched is then the last fetch, or a commit without parents. */
    bool is_linked = st_exists(st_git_own_file(dir, "commondir").text);
    bool is_shallow = st_exists(st_git_own_file(dir, "shallow").text);
    const char *const of_linked[] = {"rev-list",   "-1",        "HEAD", "--not",
                                     "--branches", "--remotes", "--",   NULL};
    const char *const of_other[] = {"rev-list",
                                    "-1",
                                    "--ignore-missing",
                                    is_shallow ? "--min-parents=1" : "--min-parents=0",
                                    "--exclude=refs/tags/*",
                                    "--all",
                                    "--not",
                                    "--remotes",
                                    "FETCH_HEAD",
                                    "--",
                                    NULL};
    ST_AUTO(st_buf_release) struct st_buf commit = st_buf_new();
    struct st_git_call call = {is_linked ? of_linked : of_other, .dir = dir, .out = &commit};
    enum st_code code = st_git_must(n->git, &call);
    return code == ST_OK && commit.n > 0 ? refuse(n, dir, "commits that its remote lacks") : code;
}

/* An entry is "? PATH" if it is untracked, and else "H MODE OBJECT STAGE", a tab and the path. Git does not
 * look into another repository, but lists it with a slash. */
static enum st_code list_entries(struct st_git *g, const char *dir, struct st_buf *out)
{
    const char *args[ARGUMENTS_MAX] = {"ls-files", "-zt", "--stage", "--others"};
    char patterns[] = ST_CACHE_FOLDERS " **/build/*";
    size_t count = 4;
    for (char *rest = patterns; rest != NULL;) {
        ST_ASSERT(count + 2 < ARGUMENTS_MAX);
        args[count++] = "-x";
        args[count++] = strsep(&rest, " ");
    }
    return st_git_must(g, &(struct st_git_call){args, .dir = dir, .out = out});
}

/* Tests make repositories in tmp/. But a clone from a server may have work for that server. */
static bool is_throwaway(const struct nested_search *n, const char *dir)
{
    struct st_git_call servers = {
        ST_GIT_ARGS("config", "--local", "--get-regexp", "^remote\\..*\\.url$", ":"), .dir = dir};
    struct st_pathname own = st_path_in(dir, ".git");
    return st_path_is_temporary(own.text + n->top_size) && st_is_directory(own.text) &&
           st_git_run(n->git, &servers) == ST_OK && servers.status == 1;
}

/* NOLINTNEXTLINE(misc-no-recursion): the size of a path bounds the depth. */
static enum st_code refuse_below(const struct nested_search *n, const char *parent)
{
    ST_AUTO(st_buf_release) struct st_buf entries = st_buf_new();
    enum st_code code = list_entries(n->git, parent, &entries);
    for (struct st_str rest = st_buf_str(&entries); rest.n > 0 && code == ST_OK;) {
        struct st_str path = st_take_until(&rest, '\0');
        bool is_submodule = st_take_text(&path, "H 160000 ");
        if (is_submodule)
            (void)st_take_until(&path, '\t');
        else if (!st_take_text(&path, "? ") || path.p[path.n - 1] != '/')
            continue;

        struct st_pathname dir = st_path_in(parent, "%.*s", (int)path.n - !is_submodule, path.p);
        if (!st_exists(st_path_in(dir.text, ".git").text)) {
            /* Git sees no file in a submodule that is not checked out. */
            if (st_file_has_changed_since(dir.text, n->ready_ns) &&
                st_tree_measure(dir.text, 0).count > 0)
                code = refuse(n, dir.text, "files, but is not checked out");
            continue;
        }

        if (!is_submodule && is_throwaway(n, dir.text))
            continue;

        code = refuse_changes(n, dir.text, is_submodule);
        if (code == ST_OK)
            code = refuse_commits(n, dir.text);
        if (code == ST_OK)
            code = refuse_below(n, dir.text);
    }
    return code;
}

enum st_code st_git_refuse_nested_work(struct st_git *g, const char *tree)
{
    ST_AUTO(st_tree_state_release) struct st_tree_state state = {0};
    if (st_tree_state_read(tree, &state, g->fault) != ST_OK)
        return g->fault->code;

    int64_t ready_ns = state.parts[ST_TREE_READY].set_ns;
    return refuse_below(&(struct nested_search){g, strlen(tree) + 1, ready_ns}, tree);
}
