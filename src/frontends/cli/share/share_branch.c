/*
 * share_branch.c - gives the machines that share a folder one Git history.
 *
 * Git refuses to merge branches without a common commit. So a branch without commits starts from the
 * remote's, as a clone does. If the remote has none, it starts from an empty commit that is the same on
 * all machines.
 *
 * Commits also carry files that Strata keeps on one machine. A missing one is checked out, as in a clone. If such a file
 * still differs from the remote's commit, the next `git commit -a` would overwrite or delete the other machines' copies.
 * Then the branch stays as it is.
 */
#include "frontends/cli/share/share.h"

#include "api/internal/absent_files.h"
#include "api/internal/file_history.h"
#include "api/internal/front_sharing.h"
#include "api/internal/ledger_home.h"
#include "base/util/text_scan.h"
#include "frontends/cli/common/git_call.h"

#define ROOT_AUTHOR "Strata <strata@localhost> 946684800 +0000"

const char *share_local_branch(struct share *sh)
{
    if (!share_has_repository(sh))
        return NULL;

    struct st_str ref = ST_STR("");
    const char *line = cli_git_line(sh->c, ST_GIT_ARGS("symbolic-ref", "--quiet", "HEAD"));
    if (line != NULL)
        ref = st_str_of(line);
    return st_take_text(&ref, "refs/heads/") ? ref.p : NULL;
}

static const char *tracking_ref(struct share *sh)
{
    return cli_format(sh->c, "refs/remotes/%s/%s", sh->remote.name, sh->remote.branch);
}

static bool fetch_branch(struct share *sh, struct st_git *git, const char *from)
{
    const char *spec = cli_format(sh->c, "+refs/heads/%s:%s", sh->remote.branch, tracking_ref(sh));
    git->network_ms = sh->c->wait_ms;
    struct st_git_call call = {.args = ST_GIT_ARGS(ST_GIT_FETCH, ST_GIT_METERED, "--", from, spec),
                               .network = true};
    sync_progress_show(&sh->progress, "fetching the branch");
    return st_git_must(git, &call) == ST_OK;
}

/* Computes the id of the empty commit. Only with `writes` does the repository get it. */
static bool make_root(struct share *sh, struct st_git *git, bool writes, char id[ST_OBJECT_ID_SIZE])
{
    const char *option = writes ? "-w" : "--no-filters";
    char tree[ST_OBJECT_ID_SIZE];
    struct st_git_call call = {.args = ST_GIT_ARGS("hash-object", option, "-t", "tree", "--stdin")};
    if (st_git_make(git, call, tree) != ST_OK)
        return false;

    const char *commit = cli_format(sh->c,
                                    "tree %s\nauthor " ROOT_AUTHOR "\ncommitter " ROOT_AUTHOR
                                    "\n\nBegin the shared folder\n",
                                    tree);
    call.args = ST_GIT_ARGS("hash-object", option, "-t", "commit", "--stdin");
    call.input = st_str_of(commit);
    return st_git_make(git, call, id) == ST_OK;
}

/* --- looking ---------------------------------------------------------------------------------- */

/* The folder's repository must not change yet, so the branch is fetched into the temporary one. */
static bool is_unrelated(struct share *sh)
{
    char base[ST_OBJECT_ID_SIZE];
    if (st_git_merge_base(cli_git(sh->c), "HEAD", tracking_ref(sh), base))
        return false;

    /* A shallow clone lacks the first commits. */
    const char *answer = cli_git_line(sh->c, ST_GIT_ARGS("rev-parse", "--is-shallow-repository"));
    if (answer != NULL && strcmp(answer, "true") == 0)
        return false;

    ST_AUTO(st_buf_release) struct st_buf roots = st_buf_new();
    struct st_fault fault;
    struct st_git temp;
    st_git_init_at(&temp, ST_GIT_FOR_RECORDS, sh->temp.text, &fault);
    if (!fetch_branch(sh, &temp, sh->remote.url) ||
        !st_git_read(&temp, &roots, "rev-list", "--max-parents=0", tracking_ref(sh)))
        return false;

    for (struct st_str rest = st_buf_str(&roots), line; st_line_next(&rest, &line);)
        if (st_git_is_ancestor(cli_git(sh->c), cli_format(sh->c, "%.*s", (int)line.n, line.p),
                               "HEAD"))
            return false;
    return true;
}

static enum share_history find_history(struct share *sh)
{
    if (!share_has_repository(sh))
        return SHARE_HISTORY_UNBORN;

    struct st_git *git = cli_git(sh->c);
    bool pulls_elsewhere = strcmp(sh->remote.name, "origin") != 0 &&
                           st_git_ask(git, NULL, "config", "--get", "remote.origin.url");
    if (pulls_elsewhere || share_local_branch(sh) == NULL)
        return SHARE_HISTORY_FITS;

    char head[ST_OBJECT_ID_SIZE], root[ST_OBJECT_ID_SIZE];
    if (!st_git_resolve(git, "HEAD", head))
        return st_git_answered(git) == ST_OK ? SHARE_HISTORY_UNBORN : SHARE_HISTORY_FITS;

    bool is_at_root = make_root(sh, git, false, root) && strcmp(head, root) == 0;
    if (sh->remote.branch == NULL)
        return st_git_is_ancestor(git, root, "HEAD") ? SHARE_HISTORY_FITS : SHARE_HISTORY_UNPUSHED;

    /* Since the last run, another machine may have pushed its own history, or another branch. */
    bool has_other_name = strcmp(share_local_branch(sh), sh->remote.branch) != 0;
    if (is_at_root && has_other_name)
        return SHARE_HISTORY_UNBORN;
    if (!is_unrelated(sh))
        return SHARE_HISTORY_FITS;
    return is_at_root ? SHARE_HISTORY_UNBORN : SHARE_HISTORY_UNRELATED;
}

/* Only the attributes on this disk keep a file local, and a folder that is no clone may lack those of the branch. */
static void warn_of_encryption(struct share *sh)
{
    ST_AUTO(st_buf_release) struct st_buf found = st_buf_new();
    struct st_fault fault;
    struct st_git temp;
    st_git_init_at(&temp, ST_GIT_FOR_RECORDS, sh->temp.text, &fault);
    if (fetch_branch(sh, &temp, sh->remote.url))
        (void)st_git_ask(&temp, &found, "grep", "-z", "--text", "--no-color", "--no-line-number",
                         "--no-column", "filter=", tracking_ref(sh), "--",
                         ":(glob)**/.gitattributes");

    for (struct st_str rest = st_buf_str(&found); rest.n > 0;) {
        (void)st_take_until(&rest, ':');
        const char *file = st_take_until(&rest, '\0').p;
        struct st_str line = st_take_until(&rest, '\n');
        const char *rule = cli_format(sh->c, "%.*s", (int)line.n, line.p);
        bool encrypts = rule[0] != '#' && st_names_encryption(st_str_of(strstr(rule, "filter=")));
        if (encrypts && !st_file_has_line(share_path_of(sh, file), rule))
            (void)cli_append(
                sh->warnings,
                out_json_line("the remote's branch encrypts files (%s), but this machine would "
                              "send them in plain text; to keep them local, first copy its %s here",
                              rule, file));
    }
}

void share_branch_look(struct share *sh)
{
    sh->history = find_history(sh);
    if (sh->history != SHARE_HISTORY_FITS && sh->remote.branch != NULL)
        warn_of_encryption(sh);
}

void share_branch_warn(struct share *sh)
{
    const char *remote = sh->remote.name;
    if (sh->history == SHARE_HISTORY_UNRELATED) {
        const char *const *args = ST_GIT_ARGS("pull", "--no-rebase", "--allow-unrelated-histories",
                                              remote, sh->remote.branch);
        cli_warn(sh->c,
                 "`git pull` will fail, because your commits are unrelated to those on %s; to "
                 "merge them, commit and run `git %s`",
                 remote, cli_shell_line(sh->c, args));
    }
    if (sh->history == SHARE_HISTORY_UNPUSHED && sh->files != NULL)
        cli_note(sh->c,
                 "your commits are not on %s, and sharing does not need them there; they may have "
                 "secrets, or files that stay on this machine",
                 remote);
}

void share_branch_advise(struct share *sh)
{
    bool is_unchanged =
        st_git_ask(cli_git(sh->c), NULL, "diff", "--quiet", "HEAD", "--", ST_LEDGER_FILE);
    if (is_unchanged || sh->history == SHARE_HISTORY_UNBORN || share_local_branch(sh) == NULL)
        return;

    /* The preview has not shown what the user's commits contain. So only the empty one may be pushed. */
    char root[ST_OBJECT_ID_SIZE];
    bool is_empty = make_root(sh, cli_git(sh->c), false, root) &&
                    st_git_is_ancestor(cli_git(sh->c), "HEAD", root);
    bool is_begun_here = sh->history == SHARE_HISTORY_FITS && sh->remote.branch == NULL &&
                         strcmp(sh->remote.name, "origin") == 0;
    cli_line("  commit this, here only:         git commit -m 'Set up Strata' " ST_LEDGER_FILE "%s",
             is_begun_here && is_empty ? " && git push" : "");
}

/* --- beginning -------------------------------------------------------------------------------- */

/* The commit wins for each path that it has, because its entries come last. Strata may have staged an older
 * text when this machine joined, and the next commit would bring that back. Other paths stay staged. */
static bool fill_index(struct st_git *git, const char *commit)
{
    ST_AUTO(st_buf_release) struct st_buf entries = st_buf_new();
    ST_AUTO(st_buf_release) struct st_buf committed = st_buf_new();
    if (!st_git_read(git, &entries, "ls-files", "--stage", "-z") ||
        !st_git_read(git, &committed, "ls-tree", "-r", "-z", commit))
        return false;

    st_buf_add_str(&entries, st_buf_str(&committed));
    out_need_memory(!entries.failed);
    struct st_git_call call = {.args = ST_GIT_ARGS("update-index", "-z", "--index-info"),
                               .input = st_buf_str(&entries)};
    return st_git_must(git, &call) == ST_OK;
}

static bool is_shared(struct share *sh, const char *path)
{
    struct st_path_reach reach;
    int code = st_path_reach(sh->s, path, &reach);
    return code == STRATA_OK && reach.reach == ST_REACH_SHARED;
}

/* The name of a missing file does not tell whether it is shared: it may be a link, or too large. Its history does. */
static bool is_wanted_from_commit(struct share *sh, const char *path)
{
    bool is_shared_deletion =
        is_shared(sh, path) && st_path_has_history(sh->s, share_path_of(sh, path));
    return !is_shared_deletion && !share_exceptions_cover(sh, path) &&
           strcmp(path, ST_LEDGER_FILE) != 0;
}

/* Git overwrites nothing here. What it cannot write is an obstacle afterwards, so a failure needs no report. */
static void check_out_missing(struct share *sh, struct st_git *git)
{
    ST_AUTO(st_buf_release) struct st_buf missing = st_buf_new(), wanted = st_buf_new();
    (void)st_git_read(git, &missing, "ls-files", "--deleted", "-z");
    for (struct st_str rest = st_buf_str(&missing); rest.n > 0;) {
        struct st_str path = st_take_until(&rest, '\0');
        if (is_wanted_from_commit(sh, path.p))
            st_buf_add_item(&wanted, path);
    }

    struct st_git_call call = {.args = ST_GIT_ARGS("checkout-index", "-z", "--stdin"),
                               .input = st_buf_str(&wanted)};
    (void)st_git_must(git, &call);
}

/* Appends the files of the commit that are not shared, and differ or stay missing here, each with a NUL. */
static bool find_obstacles(struct share *sh, struct st_git *git, struct st_buf *paths)
{
    ST_AUTO(st_buf_release) struct st_buf listing = st_buf_new();
    const char *index = cli_format(sh->c, "%s-index", share_file(sh->c));
    const char *const environment[] = {cli_format(sh->c, "GIT_INDEX_FILE=%s", index), NULL};
    git->environment = environment;
    bool good = st_git_do(git, "read-tree", tracking_ref(sh));
    if (good &&
        !sh->has_clients) /* their settings stay on each machine, and a commit may have some */
        check_out_missing(sh, git);
    good = good && st_git_read(git, &listing, "ls-files", "--modified", "-z");
    git->environment = NULL;
    (void)st_file_remove(index);

    for (struct st_str rest = st_buf_str(&listing); good && rest.n > 0;) {
        struct st_str path = st_take_until(&rest, '\0');
        if (!st_str_equal(path, ST_STR(ST_LEDGER_FILE)) && !is_shared(sh, path.p))
            st_buf_add(paths, path.p, path.n + 1);
    }
    out_need_memory(!paths->failed);
    return good;
}

/* There may be hundreds, so the command reads them from a file. */
static int warn_of_obstacles(struct share *sh, struct st_str paths)
{
    struct cli *c = sh->c;
    ST_AUTO(st_buf_release) struct st_buf specs = st_buf_new();
    json_t *all = cli_array(c), *differing = cli_array(c);
    while (paths.n > 0) {
        const char *path = st_take_until(&paths, '\0').p;
        json_t *file = json_pack("{s:o}", "file", cli_string(path));
        if (st_exists(st_path_in(sh->root, "%s", path).text))
            (void)json_array_append(differing, file);
        (void)cli_append(all, file);
        st_buf_printf(&specs, ":(top,literal)%s%c", path, '\0');
    }

    const char *list = cli_format(c, "%s-obstacles", share_file(c));
    if (specs.failed || !st_file_write(list, ST_FILE_OVERWRITE, st_buf_str(&specs)))
        return cli_cannot_write(c, list);

    const char *const *args = ST_GIT_ARGS("checkout", tracking_ref(sh), "--pathspec-file-nul",
                                          "--pathspec-from-file", list);
    cli_warn(c,
             "sharing works, but commit nothing here yet: the remote's branch has %s, which Strata "
             "does not share",
             share_names_of(c, all));
    cli_warn(c, "get all of that with `git %s`; then run `strata share` again",
             cli_shell_line(c, args));
    if (json_array_size(differing) > 0)
        cli_warn(c,
                 "that overwrites your %s; to keep such a file, take it out of Git where it was "
                 "committed, and run `strata share` first",
                 share_names_of(c, differing));
    return 0;
}

/* The branch gets its commit last, because that tells a later run that the step is done. */
static bool begin_at(struct share *sh, struct st_git *git, const char *branch, const char *commit)
{
    struct cli *c = sh->c;
    const char *ref = cli_format(c, "refs/heads/%s", branch);
    return fill_index(git, commit) &&
           st_git_do(git, "config", cli_format(c, "branch.%s.remote", branch), sh->remote.name) &&
           st_git_do(git, "config", cli_format(c, "branch.%s.merge", branch), ref) &&
           st_git_do(git, "symbolic-ref", "HEAD", ref) && st_git_do(git, "update-ref", ref, commit);
}

/* A backup job may have committed since the preview, and the branch may exist beside an unborn HEAD. */
static bool has_commits(struct st_git *git, const char *revision, const char *root)
{
    char id[ST_OBJECT_ID_SIZE];
    return st_git_resolve(git, revision, id) && strcmp(id, root) != 0;
}

int share_branch_begin(struct share *sh)
{
    struct st_fault fault;
    struct st_git git;
    st_git_init_at(&git, ST_GIT_FOR_RECORDS, sh->root, &fault);
    const char *branch = sh->remote.branch != NULL ? sh->remote.branch : share_local_branch(sh);
    char root[ST_OBJECT_ID_SIZE];
    bool good = make_root(sh, &git, sh->remote.branch == NULL, root);
    if (good && sh->remote.branch != NULL)
        good = fetch_branch(sh, &git, sh->remote.name);

    bool is_unborn = good && branch != NULL && !has_commits(&git, "HEAD", root) &&
                     !has_commits(&git, cli_format(sh->c, "refs/heads/%s", branch), root);
    ST_AUTO(st_buf_release) struct st_buf obstacles = st_buf_new();
    if (is_unborn && sh->remote.branch != NULL)
        good = find_obstacles(sh, &git, &obstacles);
    if (obstacles.n > 0)
        return warn_of_obstacles(sh, st_buf_str(&obstacles));

    if (good && is_unborn)
        good = begin_at(sh, &git, branch, sh->remote.branch != NULL ? tracking_ref(sh) : root);
    if (!good)
        return cli_error(sh->c, fault.code, fault.hint, "%s", fault.message);

    if (!is_unborn)
        cli_warn(sh->c, "the branch has commits by now; run `strata share` again to check them");
    sh->history = SHARE_HISTORY_FITS;
    return 0;
}
