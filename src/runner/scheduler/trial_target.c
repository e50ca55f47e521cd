/* trial_target.c - whether the target could be moved, and whether Git can handle its files here. */
#include "runner/scheduler/trial.h"

#include "actions/output/run_branch_rules.h"
#include "api/commits/git_run_branch.h"
#include "api/internal/remote_ledger.h"
#include "base/git/git_branch_names.h"
#include "base/util/text_scan.h"
#include "runner/host/child.h"
#include "runner/merge_queue/forge_scripts.h"
#include "runner/scheduler/merged_target.h"
#include "runner/scheduler/preflight.h"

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

static bool ask_remote(struct tree_caller *caller, const char *root, const char *const *args)
{
    return st_git_do_call(tree_git_in(caller, root),
                          (struct st_git_call){.args = args, .network = true});
}

static bool takes_push(struct tree_caller *caller, const char *root, const char *remote,
                       const char *refspec)
{
    bool is_taken = ask_remote(caller, root,
                               ST_GIT_ARGS("push", "--dry-run", "--porcelain", "--no-verify",
                                           "--no-follow-tags", "--recurse-submodules=no", "--",
                                           remote, refspec));

    /* If the branch has moved since our fetch, Git rejects the commit. But the remote has let us in. */
    return is_taken || strstr(caller->out.p, "\t[rejected]") != NULL;
}

/* `name` is "REMOTE/BRANCH". False also if the remote does not answer. */
static bool is_gone(struct trial *t, const struct own_tree *tree, const char *name)
{
    const char *remote = tree->place.remote;
    size_t remote_size = strlen(remote);
    if (strncmp(name, remote, remote_size) != 0 || name[remote_size] != '/')
        return false;

    const char *branch = host_format(t->h, LOCAL_PREFIX "%s", name + remote_size + 1);
    uint64_t until_ms = st_clock_ms(ST_CLOCK_AWAKE) + REMOTE_MS_MAX;
    ST_AUTO(tree_caller_release)
    struct tree_caller caller = {.goes_on = is_in_time, .arg = &until_ms};
    bool is_listed = ask_remote(&caller, t->trees.root,
                                ST_GIT_ARGS("ls-remote", "--heads", "--", remote, branch));
    return is_listed && caller.out.n == 0;
}

/* A push would create a branch that is gone, and this clone still has its copy. So only the remote tells.
 * A night's branch may be missing, because the run makes it from its source. */
static struct trial_point after_taken_push(struct trial *t, const struct own_tree *tree)
{
    struct host *h = t->h;
    const struct tree_rules *rules = &t->rule->parts;
    bool is_night = rules->from[0] != '\0';
    const char *needed = is_night ? rules->from : tree->target;

    struct trial_point point = {.name = "target"};
    if (is_gone(t, tree, needed)) {
        point.result = TRIAL_FAILED;
        point.text = host_format(h, "%s is no longer on the remote", needed);
        point.remedy = host_format(h, "if it was renamed, set its new name: strata rules %s BRANCH",
                                   is_night ? "--from" : "--land");
    } else if (rules->via[0] != '\0') {
        point.text = host_format(
            h,
            "%s accepts a dry-run push of a task's branch; the login to the forge was not tested",
            tree->place.remote);
    } else {
        point.text = host_format(
            h, "%s accepts a dry-run push; only a real push shows whether the branch is protected",
            tree->target);
    }
    return point;
}

static struct trial_point try_remote(struct trial *t, const struct own_tree *tree)
{
    struct host *h = t->h;
    const char *root = t->trees.root;
    const char *remote = tree->place.remote;
    bool has_requests = t->rule->parts.via[0] != '\0';
    const char *branch = tree->place.branch;
    if (has_requests) /* this stands for their branches, and is never made */
        branch = host_format(h, LOCAL_PREFIX "%strial", st_git_branch_prefix(root, remote));
    const char *refspec = host_format(h, "%s:%s", tree->start, branch);

    uint64_t until_ms = st_clock_ms(ST_CLOCK_AWAKE) + REMOTE_MS_MAX;
    ST_AUTO(tree_caller_release)
    struct tree_caller caller = {.goes_on = is_in_time, .arg = &until_ms};
    bool is_taken = takes_push(&caller, root, remote, refspec);
    bool is_reached =
        is_taken ||
        ask_remote(&caller, root, ST_GIT_ARGS("ls-remote", "--heads", "--", remote, branch));

    /* The network may have been away only for the first push. */
    if (is_reached && !is_taken)
        is_taken = takes_push(&caller, root, remote, refspec);

    if (is_taken)
        return after_taken_push(t, tree);

    struct trial_point point = {.name = "target"};
    point.output = trial_last_lines(t, st_str_of(caller.error));
    if (is_reached && is_in_time(&until_ms)) {
        point.result = TRIAL_HOPELESS;
        point.text = host_format(h, "%s can be fetched, but refuses a push",
                                 has_requests ? remote : tree->target);
        point.remedy = "get permission to push without a prompt, or land on a local branch: strata "
                       "rules --land BRANCH";
    } else {
        point.result = TRIAL_WARNING;
        point.text = host_format(h, "%s cannot be reached now", remote);

        const char *of_ledger = st_remote_ledger_name(h->s);
        bool has_ledger = of_ledger != NULL && strcmp(of_ledger, remote) == 0;
        point.remedy = has_ledger ? "it has the ledger, so no task starts or lands until it is back"
                                  : "agents can work, but nothing lands until it is back";
    }
    return point;
}

/* --- pull requests ---------------------------------------------------------------------------- */

static void fail_at_forge(struct trial *t, const char *cause, const char *remedy)
{
    const char *text = host_format(t->h, "no pull request can be opened: %s", cause);
    trial_tell(t, (struct trial_point){
                      .name = "target", .result = TRIAL_FAILED, .text = text, .remedy = remedy});
}

static void need_program(struct trial *t, const char *program)
{
    if (child_check(t->h, program) != 0)
        fail_at_forge(t, host_format(t->h, "the program %s is missing", program),
                      "install it, or add its directory to PATH");
}

/* To ask the command would open a pull request. So only a missing token shows, and no wrong one. */
static void try_forge(struct trial *t)
{
    const char *via = t->rule->parts.via;
    if (strcmp(via, ST_VIA_GITHUB) == 0)
        need_program(t, "gh");
    if (strcmp(via, ST_VIA_GITEA) != 0)
        return;

    need_program(t, "curl");
    need_program(t, "jq");

    const char *token = getenv(ST_GITEA_TOKEN);
    if (token == NULL || token[0] == '\0')
        fail_at_forge(t, ST_GITEA_TOKEN " is not set",
                      "give it a token that may write to repositories, and read issues");
}

static void name_if_unmerged(struct trial *t, struct own_tree *tree, const char *name)
{
    const char *from = t->rule->parts.from;
    const char *source = from[0] != '\0' ? from : tree->target;
    struct st_git *git = tree_git_in(&tree->caller, t->trees.root);
    struct st_git_night night;
    struct st_git_night_state state;
    if (st_git_night_find(git, name, source, &night) != ST_OK ||
        st_git_night_compare(git, night.target.ref, night.source.ref, &state) != ST_OK ||
        !state.has_news || is_gone(t, tree, name))
        return;

    const char *text = host_format(
        t->h, "tasks are done on %s, but %s lacks their work, so agents will not see it", name,
        source);
    trial_tell(t, (struct trial_point){.name = "target",
                                       .result = TRIAL_WARNING,
                                       .text = text,
                                       .remedy = "merge the pull request of that branch first. If "
                                                 "its work is not wanted, delete the branch"});
}

/* Once no rule names a night's branch, the report no longer tells that it needs a pull request. But the
 * tasks after its tasks are ready. */
static void name_left_nights(struct trial *t, struct own_tree *tree)
{
    json_auto_t *ruled = NULL;
    ST_AUTO(st_buf_release) struct st_buf names = st_buf_new();
    struct st_git *git = tree_git_in(&tree->caller, t->trees.root);
    if (out_night_rules(t->h->s, &ruled) != STRATA_OK || st_git_night_names(git, &names) != ST_OK)
        return;

    for (struct st_str rest = st_buf_str(&names); rest.n > 0;) {
        struct st_str line = st_take_until(&rest, '\n');
        const char *name = host_format(t->h, "%.*s", (int)line.n, line.p);
        if (json_object_get(ruled, name) == NULL)
            name_if_unmerged(t, tree, name);
    }
}

/* --- a local branch --------------------------------------------------------------------------- */

/* The path of one of Git's own files, as the work tree `dir` sees it. "": Git has failed. */
static const char *git_path(struct trial *t, struct own_tree *tree, const char *dir,
                            const char *name)
{
    bool is_found = st_git_do(tree_git_in(&tree->caller, dir), "rev-parse",
                              "--path-format=absolute", "--git-path", name);
    return is_found ? first_line(t, tree) : "";
}

static void fail_at_lock(struct trial *t, const char *lock, struct trial_point *point)
{
    if (!st_exists(lock))
        return;

    point->result = TRIAL_FAILED;
    point->text = host_format(t->h, "%s cannot be moved while Git's lock %s exists",
                              t->rule->parts.rule.target, lock);
    point->remedy =
        "let the Git that holds it end; if none runs, ask an operator to remove the file";
}

static void look_at_checkout(struct trial *t, struct own_tree *tree, const char *path,
                             bool has_branch, struct trial_point *point)
{
    if (!st_git_do(tree_git_in(&tree->caller, path), "rev-parse", "--absolute-git-dir"))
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
    if (!st_git_do(tree_git_in(&tree->caller, t->trees.root), "worktree", "list", "--porcelain"))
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
        point.remedy = "if agents need them, merge them into the target branch";
        trial_tell(t, point);
    }
    if (unseen.files != NULL) {
        point.text = unseen.files;
        point.remedy = "commit them";
        trial_tell(t, point);
    }
}

static void tell_of_gap(struct trial *t, enum trial_result result, const char *text)
{
    struct trial_point point = {
        .name = "files", .result = result, .text = text, .remedy = RUN_SHARED_FILES_HINT};
    if (text != NULL)
        trial_tell(t, point);
}

static bool try_shared_files(struct trial *t, const struct own_tree *tree)
{
    struct shared_gaps gaps = run_shared_gaps(t->h, t->trees.root, tree->target, tree->start);
    tell_of_gap(t, TRIAL_WARNING, gaps.others);
    tell_of_gap(t, TRIAL_WARNING, gaps.edits_of_code);
    tell_of_gap(t, TRIAL_HOPELESS, gaps.code);
    return gaps.code == NULL;
}

/* --- files that pass through a filter --------------------------------------------------------- */

/* The lines of the target's attributes that name a filter with this beginning; see host_format(). */
static char *lines_with_filter(struct trial *t, struct own_tree *tree, const char *name)
{
    const char *pattern =
        host_format(t->h, "^[[:space:]]*[^#[:space:]].*[[:space:]]filter=%s", name);
    bool has_any =
        st_git_ask(tree_git_in(&tree->caller, t->trees.root), &tree->caller.out, "grep", "-hE",
                   "--no-color", pattern, tree->start, "--", ":(glob)**/.gitattributes");
    return host_format(t->h, "%s", has_any ? tree->caller.out.p : "");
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
    if (uses_lfs && !st_git_do(tree_git_in(&tree->caller, t->trees.root), "lfs", "version")) {
        point.result = TRIAL_WARNING;
        point.text =
            host_format(h, "%s has files of Git LFS, which is not installed", tree->target);
        point.remedy = "install Git LFS, and run `git lfs install`; until then, agents see only "
                       "pointers to those files";
        trial_tell(t, point);
    }
    return true;
}

static void try_signing(struct trial *t, struct own_tree *tree)
{
    bool signs = st_git_do(task_root_git(tree), "config", "--bool", "commit.gpgSign") &&
                 strcmp(tree->caller.out.p, "true\n") == 0;
    const char *files = host_format(t->h, "%s^{tree}", tree->start);
    if (!signs || st_git_do(task_root_git(tree), "commit-tree", "--gpg-sign", "-m", "trial", files))
        return;

    trial_tell(
        t, (struct trial_point){
               .name = "signing",
               .result = TRIAL_WARNING,
               .text = "your key cannot sign now, so finished work would wait in the merge queue",
               .output = trial_last_lines(t, st_str_of(tree->caller.error)),
               .remedy = "unlock the key for as long as the run lasts"});
}

static bool is_finished_branch(struct trial *t, const struct own_tree *tree)
{
    const char *finding =
        t->rule->parts.from[0] == '\0' ? merged_target_find(t->h, tree->target) : NULL;
    if (finding == NULL)
        return false;

    trial_tell(t, (struct trial_point){
                      .name = "target",
                      .result = TRIAL_HOPELESS,
                      .text = host_format(t->h, "the target branch %s", finding),
                      .remedy = host_format(t->h,
                                            "choose another one: strata rules --land BRANCH. To "
                                            "keep it: git config --add " MERGED_TARGET_KEEP " %s",
                                            say_name(tree->target).text)});
    return true;
}

bool trial_of_target(struct trial *t, struct own_tree *tree)
{
    if (!run_target_exists(tree, true)) {
        trial_tell(t, (struct trial_point){.name = "target",
                                           .result = TRIAL_HOPELESS,
                                           .text = run_why_no_target(t->h, tree),
                                           .remedy = RUN_NO_TARGET_HINT});
        return false;
    }

    if (is_finished_branch(t, tree))
        return false;

    bool is_local = strncmp(tree->start, LOCAL_PREFIX, strlen(LOCAL_PREFIX)) == 0;
    trial_tell(t, is_local ? try_local(t, tree) : try_remote(t, tree));
    try_forge(t);
    try_signing(t, tree);
    if (!is_local)
        name_left_nights(t, tree);
    if (t->is_asked_for)
        name_unseen_work(t, tree);
    return try_shared_files(t, tree) && try_filters(t, tree);
}
