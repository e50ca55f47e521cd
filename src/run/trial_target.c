/* trial_target.c - whether the target could be moved, and whether Git can handle its files here. */
#include "run/trial.h"

#include "landing/forge_scripts.h"
#include "run/preflight.h"

#include <stdlib.h>

/* A remote that is silent for this long counts as unreachable. */
#define REMOTE_MS_MAX 60000

#define LOCAL_PREFIX "refs/heads/"
#define CRYPT_FILTER "git-crypt"

/* The first line of the last call's output; see host_format(). */
static const char *first_line(struct trial *t, const struct own_tree *tree)
{
    const char *out = tree->caller.out.p;
    return host_format(t->h, "%.*s", (int)strcspn(out, "\n"), out);
}

/* --- a remote's branch ------------------------------------------------------------------------ */

static bool is_in_time(void *until_ms)
{
    return !trial_is_interrupted() && st_clock_ms(ST_CLOCK_AWAKE) < *(const uint64_t *)until_ms;
}

static bool takes_push(struct tree_caller *caller, const char *root, const char *remote,
                       const char *refspec)
{
    int status =
        tree_git(caller, root, "push", "--dry-run", "--porcelain", "--no-verify",
                 "--no-follow-tags", "--recurse-submodules=no", "--", remote, refspec, NULL);

    /* If the branch has moved since our fetch, Git rejects the commit. But the remote has let us in. */
    return status == 0 || strstr(caller->out.p, "\t[rejected]") != NULL;
}

static struct trial_point try_remote(struct trial *t, const struct own_tree *tree)
{
    struct host *h = t->h;
    const char *root = t->trees.root;
    const char *slash = strchr(tree->target, '/');
    const char *remote = host_format(h, "%.*s", (int)(slash - tree->target), tree->target);
    const char *branch = host_format(h, LOCAL_PREFIX "%s", slash + 1);
    const char *refspec = host_format(h, "%s:%s", tree->start, branch);

    uint64_t until_ms = st_clock_ms(ST_CLOCK_AWAKE) + REMOTE_MS_MAX;
    ST_AUTO(tree_caller_release)
    struct tree_caller caller = {.goes_on = is_in_time, .arg = &until_ms};
    bool is_taken = takes_push(&caller, root, remote, refspec);
    bool is_reached =
        is_taken || tree_git(&caller, root, "ls-remote", "--", remote, branch, NULL) == 0;

    /* The network may have been away only for the first push. */
    if (is_reached && !is_taken)
        is_taken = takes_push(&caller, root, remote, refspec);

    struct trial_point point = {.name = "target"};
    if (is_taken) {
        point.text =
            host_format(h,
                        "%s takes a push, as far as Git can tell: a protected branch shows "
                        "only at a real one",
                        tree->target);
        return point;
    }

    point.output = trial_last_lines(t, st_str_of(caller.error));
    if (is_reached && is_in_time(&until_ms)) {
        point.result = TRIAL_HOPELESS;
        point.text = host_format(h, "%s can be fetched, but refuses a push", tree->target);
        point.remedy = "get the right to push without a prompt, or land on a local branch: strata "
                       "rules --land BRANCH";
    } else {
        point.result = TRIAL_WARNING;
        point.text = host_format(h, "%s cannot be reached now", remote);
        point.remedy = "agents can work, but nothing lands until it is back";
    }
    return point;
}

/* To ask the command would open a pull request. So only a missing token shows, and no wrong one. */
static void try_forge(struct trial *t)
{
    const char *token = getenv(ST_GITEA_TOKEN);
    bool has_token = token != NULL && token[0] != '\0';
    if (strcmp(t->rule->parts.via, ST_VIA_GITEA) == 0 && !has_token)
        trial_tell(
            t, (struct trial_point){
                   .name = "target",
                   .result = TRIAL_FAILED,
                   .text = "no pull request can be opened: " ST_GITEA_TOKEN " is not set",
                   .remedy = "give it a token that may write to repositories, and read issues"});
}

/* --- a local branch --------------------------------------------------------------------------- */

/* The path of one of Git's own files, as the work tree `dir` sees it. "": Git has failed. */
static const char *git_path(struct trial *t, struct own_tree *tree, const char *dir,
                            const char *name)
{
    int status = tree_git(&tree->caller, dir, "rev-parse", "--path-format=absolute", "--git-path",
                          name, NULL);
    return status == 0 ? first_line(t, tree) : "";
}

static void fail_at_lock(struct trial *t, const char *lock, struct trial_point *point)
{
    if (!st_exists(lock))
        return;

    point->result = TRIAL_FAILED;
    point->text = host_format(t->h, "%s cannot be moved while Git's lock %s exists",
                              t->rule->parts.rule.target, lock);
    point->remedy = "let the Git that holds it end; if none runs, a person removes the file";
}

static void look_at_checkout(struct trial *t, struct own_tree *tree, const char *path,
                             bool has_branch, struct trial_point *point)
{
    if (tree_git(&tree->caller, path, "rev-parse", "--absolute-git-dir", NULL) != 0)
        return;

    const char *git_dir = first_line(t, tree);
    if (st_git_is_amid_change(git_dir, tree->start, has_branch)) {
        point->result = TRIAL_FAILED;
        point->text =
            host_format(t->h, "a merge or rebase of %s is not finished in %s", tree->target, path);
        point->remedy = "finish it; until then, nothing lands";
    } else if (has_branch) {
        fail_at_lock(t, st_path_in(git_dir, "index.lock").text, point);
    }
}

static struct trial_point try_local(struct trial *t, struct own_tree *tree)
{
    struct host *h = t->h;
    struct trial_point point = {.name = "target",
                                .text = host_format(h, "%s can be moved", tree->target)};
    fail_at_lock(t, git_path(t, tree, t->trees.root, host_format(h, "%s.lock", tree->start)),
                 &point);
    if (tree_git(&tree->caller, t->trees.root, "worktree", "list", "--porcelain", NULL) != 0)
        return point;

    const char *on_branch = host_format(h, "branch %s", tree->start);
    const char *path = "";
    for (char *lines = host_format(h, "%s", tree->caller.out.p); lines != NULL;) {
        const char *line = strsep(&lines, "\n");
        if (strncmp(line, "worktree ", strlen("worktree ")) == 0)
            path = line + strlen("worktree ");

        bool has_branch = strcmp(line, on_branch) == 0;
        if (has_branch || strcmp(line, "detached") == 0)
            look_at_checkout(t, tree, path, has_branch, &point);
    }
    return point;
}

static void name_unseen_work(struct trial *t, struct own_tree *tree)
{
    struct unseen_work unseen = run_unseen_work(t->h, tree);
    struct trial_point point = {.name = "target", .result = TRIAL_WARNING};
    if (unseen.commits != NULL) {
        point.text = unseen.commits;
        point.remedy = "if agents need them, bring them onto the target";
        trial_tell(t, point);
    }
    if (unseen.files != NULL) {
        point.text = unseen.files;
        point.remedy = "commit them";
        trial_tell(t, point);
    }
}

/* --- files that pass through a filter --------------------------------------------------------- */

/* The lines of the target's attributes that name a filter with this beginning; see host_format(). */
static char *lines_with_filter(struct trial *t, struct own_tree *tree, const char *name)
{
    const char *pattern =
        host_format(t->h, "^[[:space:]]*[^#[:space:]].*[[:space:]]filter=%s", name);
    int status = tree_git(&tree->caller, t->trees.root, "grep", "-hE", "--no-color", pattern,
                          tree->start, "--", ":(glob)**/.gitattributes", NULL);
    return host_format(t->h, "%s", status == 0 ? tree->caller.out.p : "");
}

/* The filter git-crypt has the key `default`, and git-crypt-NAME has the key NAME. */
static bool lacks_key(struct trial *t, struct own_tree *tree)
{
    const char *at = strstr(lines_with_filter(t, tree, CRYPT_FILTER), "filter=" CRYPT_FILTER);
    for (; at != NULL; at = strstr(at, "filter=" CRYPT_FILTER)) {
        at += strlen("filter=" CRYPT_FILTER);
        const char *name = "default";
        if (at[0] == '-')
            name = host_format(t->h, "%.*s", (int)strcspn(at + 1, " \t\r\n"), at + 1);

        const char *key = host_format(t->h, "git-crypt/keys/%s", name);
        if (!st_exists(git_path(t, tree, t->trees.root, key)))
            return true;
    }
    return false;
}

static bool try_filters(struct trial *t, struct own_tree *tree)
{
    struct host *h = t->h;
    struct trial_point point = {.name = "files"};
    if (lacks_key(t, tree)) {
        point.result = TRIAL_HOPELESS;
        point.text = host_format(
            h, "%s has files of git-crypt, but this repository lacks their key", tree->target);
        point.remedy = "run `git-crypt unlock`; without the key, agents would read encrypted "
                       "files, and commit secrets as plain text";
        trial_tell(t, point);
        return false;
    }

    bool uses_lfs = lines_with_filter(t, tree, "lfs([[:space:]]|$)")[0] != '\0';
    if (uses_lfs && tree_git(&tree->caller, t->trees.root, "lfs", "version", NULL) != 0) {
        point.result = TRIAL_WARNING;
        point.text =
            host_format(h, "%s has files of Git LFS, which is not installed", tree->target);
        point.remedy = "install Git LFS, and run `git lfs install`; until then, agents see only "
                       "pointers to those files";
        trial_tell(t, point);
    }
    return true;
}

bool trial_of_target(struct trial *t, struct own_tree *tree)
{
    if (!run_target_exists(tree)) {
        trial_tell(t, (struct trial_point){.name = "target",
                                           .result = TRIAL_FAILED,
                                           .text = host_format(t->h, RUN_NO_TARGET, tree->target),
                                           .remedy = RUN_NO_TARGET_HINT});
        return false;
    }

    bool is_local = strncmp(tree->start, LOCAL_PREFIX, strlen(LOCAL_PREFIX)) == 0;
    trial_tell(t, is_local ? try_local(t, tree) : try_remote(t, tree));
    try_forge(t);
    if (t->is_asked_for)
        name_unseen_work(t, tree);
    return try_filters(t, tree);
}
