/* preflight.c - see preflight.h. */
#include "runner/scheduler/preflight.h"
#include "actions/output/landing_output.h"
#include "actions/output/plan_files.h"
#include "api/internal/composed_rule.h"
#include "api/internal/remote_ledger.h"
#include "api/internal/run_sharing.h"
#include "api/internal/uncommitted_work.h"

bool run_target_exists(struct own_tree *t, bool fetches)
{
    return task_tree_find_target(t, fetches) && st_git_has_commit(task_root_git(t), t->start);
}

const char *run_why_no_target(struct host *h, struct own_tree *t)
{
    struct st_git *git = task_root_git(t);
    if (!st_exists(st_path_in(t->trees->root, ".git").text))
        return host_format(
            h, "nothing can land on %s, because the workspace's folder %s is no Git repository",
            t->target, t->trees->root);
    if (st_git_answered(git) != ST_OK)
        return host_format(h, "%s cannot be read: %s", t->target, git->fault->message);
    return host_format(h, "the target branch %s does not exist", t->target);
}

const char *run_current_folder(struct host *h, const char *root)
{
    char top[ST_PATH_SIZE], here[ST_PATH_SIZE];
    if (!st_real_path(root, top) || !st_real_path(host_dir(h), here))
        return "";

    struct st_str folder = st_str_of(here);
    bool is_below = st_take_text(&folder, top) && st_take_text(&folder, "/");
    return is_below ? host_format(h, "%s", folder.p) : "";
}

/* The first is read from the person's tree, so it works without a commit. The second has a person's own
 * settings for Claude Code, which `init --agents` writes. It is not meant for a commit. */
static bool needs_no_commit(const char *path)
{
    static const char *const names[] = {"/" TREE_INCLUDE_FILE, "/.claude/settings.local.json"};
    for (size_t i = 0; i < sizeof names / sizeof *names; i++)
        if (strcmp(path, names[i] + 1) == 0 || out_ends_with(path, names[i]))
            return true;
    return false;
}

/* `names` is "a, b and 3 more". */
static const char *without_personal_files(struct host *h, const char *root, const char *names)
{
    const char *kept = "";
    for (struct st_str rest = st_str_of(names); rest.n > 0;) {
        struct st_str name = st_take_until(&rest, ',');
        const char *text = host_format(h, "%.*s", (int)name.n, name.p);
        const char *bare = text + (text[0] == ' ');
        /* The tasks of a plan have its text, so agents do not need its file. */
        if (needs_no_commit(bare) || plan_file_state(h->s, root, bare).is_unchanged)
            continue;

        kept = kept[0] != '\0' ? host_format(h, "%s,%s", kept, text) : bare;
    }
    return kept;
}

static struct unseen_work unseen_in_members(struct host *h, struct own_tree *t)
{
    struct unseen_work unseen = {0};
    struct st_composition composition;
    if (!st_composed_read(t->trees->root, &composition))
        return unseen;

    json_auto_t *ahead = json_object(), *edited = json_object();
    ST_EACH_MEMBER (m, &composition.members) {
        struct st_pathname dir = st_path_in(composition.folder, "%s", m->name);
        if (st_git_is_unmerged(tree_git_in(&t->caller, dir.text), "HEAD", m->tip))
            tree_name_set_add(ahead, m->name);
        if (st_git_do(tree_git_in(&t->caller, dir.text), "--no-optional-locks", "status",
                      "--porcelain") &&
            t->caller.out.n > 0)
            tree_name_set_add(edited, m->name);
    }

    if (json_object_size(ahead) > 0)
        unseen.commits =
            host_format(h, "agents start from %s, which lacks commits of your branch in %s",
                        t->target, tree_name_set_text(h, ahead));
    if (json_object_size(edited) > 0)
        unseen.files = host_format(h, "agents do not see what you have not committed in %s",
                                   tree_name_set_text(h, edited));
    return unseen;
}

struct unseen_work run_unseen_work(struct host *h, struct own_tree *t)
{
    struct unseen_work unseen = {0};
    const char *root = t->trees->root;
    if (t->place.is_composed)
        return unseen_in_members(h, t);
    if (st_git_is_unmerged(tree_git_in(&t->caller, root), "HEAD", t->start))
        unseen.commits =
            host_format(h, "agents start from %s, which lacks commits of your branch", t->target);

    const char *names;
    if (st_uncommitted_files(h->s, &names) != STRATA_OK)
        return unseen;

    names = without_personal_files(h, root, host_format(h, "%s", names));
    if (names[0] != '\0')
        unseen.files = host_format(h,
                                   "agents do not see what you have not committed, and a task that "
                                   "changes such a file cannot land: %s",
                                   names);
    return unseen;
}

static void name_unseen_work(struct host *h, struct own_tree *t)
{
    struct unseen_work unseen = run_unseen_work(h, t);
    if (unseen.commits != NULL)
        host_note(h, "%s", unseen.commits);
    if (unseen.files != NULL)
        host_note(h, "%s", unseen.files);
}

/* The paths that the command prints. NULL: Git has failed. */
static json_t *listed_by_git(const char *root, const char *const *args)
{
    ST_AUTO(tree_caller_release) struct tree_caller caller = {0};
    bool is_listed = st_git_do_call(tree_git_in(&caller, root), (struct st_git_call){.args = args});
    return is_listed ? tree_name_set(st_buf_str(&caller.out)) : NULL;
}

static const char *gap_text(struct host *h, const char *target, const char *what, json_t *paths)
{
    if (json_object_size(paths) == 0)
        return NULL;
    return host_format(h, "%s lacks %s: %s", target, what, tree_name_set_text(h, paths));
}

#define DIFF_NAMES "diff", "-z", "--name-only", "--no-renames"

struct shared_gaps run_shared_gaps(struct host *h, const char *root, const char *target,
                                   const char *ref)
{
    if (!st_files_are_tracked(h->s))
        return (struct shared_gaps){0};

    /* No commit is due for a file that Git ignores, or that the target branch has deleted. */
    const char *news = host_format(h, "HEAD...%s", ref);
    json_auto_t *here = listed_by_git(root, ST_GIT_ARGS("ls-files", "-zco", "--exclude-standard"));
    json_auto_t *deleted =
        listed_by_git(root, ST_GIT_ARGS(DIFF_NAMES, "--diff-filter=D", news, "--"));
    json_auto_t *there = listed_by_git(root, ST_GIT_ARGS("ls-tree", "-rz", "--name-only", ref));
    json_auto_t *edited = listed_by_git(root, ST_GIT_ARGS(DIFF_NAMES, ref, "--"));
    if (there == NULL)
        return (struct shared_gaps){0};

    json_auto_t *code = json_object(), *others = json_object(), *edits = json_object();
    for (void *at = json_object_iter(here); at != NULL; at = json_object_iter_next(here, at)) {
        const char *path = json_object_iter_key(at);
        if (json_object_get(deleted, path) != NULL || !st_file_is_shared(h->s, path))
            continue;

        if (json_object_get(there, path) == NULL)
            tree_name_set_add(st_file_is_code(h->s, path) ? code : others, path);
        else if (json_object_get(edited, path) != NULL && st_file_is_code(h->s, path))
            tree_name_set_add(edits, path);
    }
    return (struct shared_gaps){
        .code = gap_text(h, target, "shared code, which agents would not see", code),
        .others =
            gap_text(h, target, "shared files, so agents' edits of them skip the check", others),
        .edits_of_code = gap_text(h, target, "this folder's version of shared code", edits)};
}

int run_need_shared_code(struct host *h, const char *root, const char *target, const char *ref)
{
    struct shared_gaps gaps = run_shared_gaps(h, root, target, ref);
    if (gaps.code == NULL)
        return 0;

    if (gaps.others != NULL)
        host_warn(h, "%s", gaps.others);
    return host_error(h, STRATA_INVALID, RUN_SHARED_FILES_HINT, "%s", gaps.code);
}

static void warn_of_local_target(struct host *h, const struct own_tree *t)
{
    const char *remote = st_remote_ledger_name(h->s);
    if (remote != NULL && t->place.remote[0] == '\0')
        host_warn(h,
                  "%s is a local branch, so other machines will see tasks as done without getting "
                  "their code; to share it: strata rules --land %s/%s",
                  t->target, remote, t->target);
}

static void warn_of_missing_code(struct host *h, const struct own_tree *t)
{
    const char *gap = run_shared_gaps(h, t->trees->root, t->target, t->start).code;
    if (gap != NULL)
        host_warn(h, "%s; " RUN_SHARED_FILES_HINT, gap);
}

int run_preflight(struct host *h, const struct work_settings *settings, bool is_dry_run)
{
    struct task_trees trees;
    strata_landing_rule rule;
    int code = settings->has_trees ? st_composed_follow_rule(h->s) : STRATA_OK;
    if (code != STRATA_OK)
        return host_fail(h, code);
    if (!settings->has_trees || !task_trees_find(h, &trees))
        return 0;

    task_trees_recover(h, &trees);
    if (strata_landing_rule_get(h->s, NULL, &rule) != STRATA_OK || !rule.lands || !rule.known)
        return 0;

    /* The rule's texts are lent only until the next call of the library. */
    const char *target = host_format(h, "%s", rule.target);

    ST_AUTO(tree_rules_release) struct tree_rules rules = {0};
    code = tree_rules_read(h->s, NULL, settings->setup, &rules);
    if (code != STRATA_OK)
        return host_fail(h, code);

    if (settings->setup != NULL && rules.setup_when[0] != '\0')
        host_warn(h, LANDING_SETUP_WHEN_STAYS ". To remove it: strata rules --setup-when 0");

    /* For `run`, its trial does this. */
    if (!settings->is_run)
        tree_warn_of_borrowing(h, &trees);

    struct own_tree t = {.s = h->s, .trees = &trees, .target = target, .rules = &rules};

    /* Without the target, each task would use up its attempts before any agent has started. */
    int status = 0;
    if (run_target_exists(&t, true)) {
        warn_of_local_target(h, &t);
        name_unseen_work(h, &t);
        if (is_dry_run)
            warn_of_missing_code(h, &t);
        else if (!settings->is_run)
            status = run_need_shared_code(h, trees.root, target, t.start);
    } else {
        status = host_error(h, STRATA_INVALID, RUN_NO_TARGET_HINT, "%s", run_why_no_target(h, &t));
    }

    tree_caller_release(&t.caller);
    return status;
}
