/* trial_worktree.c - tries the set-up, the check and the hooks in a fresh work tree. */
#include "runner/scheduler/trial.h"

#include "actions/output/commit_message.h"
#include "base/os/file_replace.h"
#include "base/util/alloc.h"
#include "base/util/text_scan.h"
#include "runner/host/retrying.h"
#include "runner/merge_queue/lander.h"
#include "runner/scheduler/preflight.h"
#include "runner/worktrees/failing_target.h"

#include <inttypes.h>
#include <stdlib.h>

/* As for the set-up of a task's tree. */
#define SETUP_MS_MAX (30ull * 60 * 1000)
/* Room for many more marks than a trial has rules. Beyond it, the file begins anew. Bytes. */
#define PASSED_SIZE_MAX 4096
/* A hook is a short script, or a program that its beginning tells apart. Bytes. */
#define HOOK_SIZE_MAX 65536

static const char *const commit_hook_names[] = {"pre-commit", "prepare-commit-msg", "commit-msg",
                                                "post-commit", NULL};

struct trial_tree {
    struct trial *trial;
    struct host *h;
    struct own_tree *tree;
    const struct tree_rules *rules;
    struct tree_preparation preparation;
    struct tree_environment environment;
    char commit[ST_OBJECT_ID_SIZE]; /* if it runs in the worktree of the checks; else "" */
};

/* The folder in which Git looks for hooks, from this work tree. */
static const char *hooks_folder(struct trial_tree *t, const char *dir)
{
    struct tree_caller *caller = &t->tree->caller;
    if (!st_git_do(tree_git_in(caller, dir), "rev-parse", "--path-format=absolute", "--git-path",
                   "hooks"))
        return "/dev/null";
    return host_format(t->h, "%.*s", (int)strcspn(caller->out.p, "\n"), caller->out.p);
}

/* --- what has passed -------------------------------------------------------------------------- */

static void add_included(struct trial_tree *t, struct st_buf *inputs)
{
    for (struct st_str rest = t->preparation.included; rest.n > 0;) {
        struct st_pathname file =
            st_path_in(t->trial->trees.root, "%s", st_take_until(&rest, '\0').p);
        struct st_file_stamp stamp = st_file_stamp_follow(file.text);
        st_buf_printf(inputs, "%s %" PRIu64 " %" PRId64 "\n", file.text, stamp.size,
                      stamp.mtime_ns);
    }
}

/* A set-up may write the same hooks again, so their times tell nothing. */
static void add_hooks(struct trial_tree *t, struct st_buf *inputs)
{
    const char *root = t->trial->trees.root;
    const char *folder = hooks_folder(t, root);
    for (const char *const *name = commit_hook_names; *name != NULL; name++) {
        struct st_pathname hook = st_path_in(folder, "%s", *name);
        size_t size = 0;
        char *text =
            st_is_executable(hook.text) ? st_file_read(hook.text, HOOK_SIZE_MAX, &size) : NULL;
        if (text != NULL)
            st_buf_printf(inputs, "%s %" PRIx64 "\n", hook.text, st_checksum(text, size));
        free(text);
    }

    if (st_git_do(tree_git_in(&t->tree->caller, root), "config", "--get-regexp", "^hook\\."))
        st_buf_add_str(inputs, st_buf_str(&t->tree->caller.out));
}

/* Of all that a fresh tree gets, and all that runs there. NULL: Git has failed. */
static const char *mark_of(struct trial_tree *t)
{
    const char *files = host_format(t->h, "%s^{tree}", t->tree->start);
    if (!st_git_do(tree_git_in(&t->tree->caller, t->trial->trees.root), "rev-parse", files))
        return NULL;

    ST_AUTO(st_buf_release) struct st_buf inputs = st_buf_new();
    st_buf_printf(&inputs, "%s%" PRIx64 " %" PRIu64 "\n%s\n", t->tree->caller.out.p,
                  tree_rules_mark(t->rules), t->rules->rule.check_timeout_ms, t->rules->message);
    add_included(t, &inputs);
    add_hooks(t, &inputs);

    out_need_memory(!inputs.failed);
    return host_format(t->h, "%016" PRIx64, st_checksum(inputs.p, inputs.n));
}

/* The marks only save work. So a failure to write is harmless, and so is the loss of other marks. */
static void note_result(const char *path, const char *mark, bool has_passed)
{
    char marks[PASSED_SIZE_MAX];
    bool is_full = st_file_head(path, marks, sizeof marks) >= PASSED_SIZE_MAX - 1;
    bool is_noted = st_file_has_line(path, mark);

    if (has_passed && !is_noted)
        (void)st_file_print(path, is_full ? ST_FILE_OVERWRITE : ST_FILE_APPEND, "%s\n", mark);
    else if (!has_passed && is_noted)
        (void)st_file_remove(path);
}

/* --- the tree --------------------------------------------------------------------------------- */

static void remove_tree(struct own_tree *tree)
{
    /* It has to go also after a signal. */
    bool (*goes_on)(void *arg) = tree->caller.goes_on;
    tree->caller.goes_on = NULL;
    st_git_start_over(&tree->caller.runner);

    char branch[sizeof tree->branch + 16];
    (void)snprintf(branch, sizeof branch, "refs/heads/%s", tree->branch);
    (void)st_git_do(tree_git_in(&tree->caller, tree->trees->root), "update-ref", "-d", branch);
    st_tree_remove(tree->path.text);
    task_tree_forget_if_gone(tree);
    tree->caller.goes_on = goes_on;
}

/* A worker waits for room on the disk and then tries again, so a full disk need not stop the run. */
static enum trial_result result_of_unprepared(const char *output)
{
    return output != NULL && host_says_disk_full(output) ? TRIAL_FAILED : TRIAL_UNPREPARED;
}

static void tell_of_trouble(struct trial_tree *t)
{
    struct trial_point point = {
        .name = "tree",
        .result = result_of_unprepared(t->tree->caller.error),
        .text = host_format(t->h, "a worktree of %s cannot be created", t->tree->target),
        .output = trial_last_lines(t->trial, st_str_of(t->tree->caller.error)),
        .remedy = "remove the cause; each task needs a worktree"};
    trial_tell(t->trial, point);
}

/* --- the set-up and the check ----------------------------------------------------------------- */

static const char *with_wrapper_hint(struct trial_tree *t, const char *remedy)
{
    if (!t->rules->confines)
        return remedy;

    return host_format(
        t->h,
        "%s. It runs in the sandbox, which hides your home directory, also behind a symlink: allow "
        "what it needs with " SANDBOX_REMEDIES,
        remedy);
}

static const char *with_hints(struct trial_tree *t, const char *remedy)
{
    remedy = with_wrapper_hint(t, remedy);
    const char *folder = run_current_folder(t->h, t->trial->trees.folder);
    if (folder[0] == '\0' || t->rules->folder[0] != '\0')
        return remedy;

    ST_AUTO(st_buf_release) struct st_buf word = {.alloc = st_alloc_libc()};
    out_add_shell_word(&word, folder);
    out_need_memory(!word.failed);
    return host_format(t->h,
                       "commands start at the repository's root; if the project is in this folder: "
                       "`strata rules --folder %.*s`. Otherwise: %s",
                       (int)word.n, word.p, remedy);
}

/* NULL: nothing was taken out of the environment. */
static const char *remedy_of_environment(struct trial_tree *t)
{
    const char *names = tree_own_variables(t->h, &t->trial->trees);
    if (names == NULL)
        return NULL;

    return host_format(t->h,
                       "paths into your own worktree were removed from %s. Let the setup install "
                       "the tools, and call them by their relative path, such as .venv/bin/pytest",
                       names);
}

/* The set-up has one limit in a task's tree, and the check's before a check. */
static uint64_t limit_of_setup(const strata_landing_rule *rule)
{
    bool is_check_shorter = rule->checks && rule->check_timeout_ms < SETUP_MS_MAX;
    return is_check_shorter ? rule->check_timeout_ms : SETUP_MS_MAX;
}

static const char *remedy_of_setup(struct trial_tree *t, const struct trial_point *point)
{
    if (point->duration_ms >= SETUP_MS_MAX)
        return "make it faster; the time limit for a task's setup cannot be raised";
    if (point->duration_ms >= limit_of_setup(&t->rules->rule))
        return "it has the check's time limit, so raise that: strata rules --check-timeout "
               "DURATION";

    const char *remedy = "fix the cause, or change the command: `strata rules --setup COMMAND`. If "
                         "it needs an ignored file of yours, name that in .worktreeinclude";
    const char *removed = remedy_of_environment(t);
    if (removed != NULL)
        remedy = host_format(t->h, "%s. Also, %s", remedy, removed);
    return with_hints(t, remedy);
}

static bool try_setup(void *arg, const char *dir)
{
    struct trial_tree *t = arg;
    struct trial_command setup = {.name = "the setup",
                                  .line = t->rules->setup,
                                  .is_setup = true,
                                  .dir = dir,
                                  .environment = t->environment.list,
                                  .timeout_ms = limit_of_setup(&t->rules->rule)};
    struct trial_point point = trial_command_run(t->trial, &setup);

    point.name = "setup";
    if (point.result != TRIAL_OK) {
        point.result = result_of_unprepared(point.output);
        point.remedy = remedy_of_setup(t, &point);
    }
    trial_tell(t->trial, point);
    return point.result == TRIAL_OK;
}

static const char *remedy_of_check(struct trial_tree *t, const struct trial_point *point)
{
    if (point->duration_ms >= t->rules->rule.check_timeout_ms)
        return "give it more time: strata rules --check-timeout DURATION";

    const char *remedy = "commit a fix. If the check passes in your own worktree, add what it "
                         "needs to the setup, or to .worktreeinclude";
    if (t->rules->setup[0] == '\0')
        remedy = "a fresh worktree has only committed files. Install packages with `strata rules "
                 "--setup COMMAND`, and name files such as .env in .worktreeinclude";

    const char *removed = remedy_of_environment(t);
    if (removed != NULL)
        remedy = host_format(t->h, "%s. Otherwise, %s", removed, remedy);
    return with_hints(t, remedy);
}

/* What the failed run has left must not make the next one pass. Ignored files stay, as for the lander. */
static bool clean_tree(struct trial_tree *t)
{
    struct tree_caller *caller = &t->tree->caller;
    const char *path = t->tree->path.text;
    return st_git_do(tree_git_in(caller, path), "reset", "-q", "--hard") &&
           st_git_do(tree_git_in(caller, path), "clean", "-qfd");
}

static struct trial_point check_with_repeats(struct trial_tree *t,
                                             const struct trial_command *check)
{
    struct trial_point point = trial_command_run(t->trial, check);
    for (unsigned left = t->rules->check_retries; left > 0 && point.result != TRIAL_OK; left--) {
        if (trial_is_interrupted() || !clean_tree(t))
            break;

        struct trial_point repeat = trial_command_run(t->trial, check);
        if (repeat.result == TRIAL_OK) {
            point.result = TRIAL_WARNING;
            point.text = "the check is flaky: it failed, and passed on a retry";
            point.remedy = "work still lands, but each retry costs time";
            break;
        }
        point = repeat;
    }
    return point;
}

/* Each name has a NUL behind it. Lent until the next call of Git. `option` may be NULL. */
static struct st_str untracked_files(struct trial_tree *t, const char *option)
{
    struct tree_caller *caller = &t->tree->caller;
    bool is_listed = st_git_do(tree_git_in(caller, t->tree->path.text), "ls-files", "-z",
                               "--others", "--exclude-standard", option);
    return is_listed ? st_buf_str(&caller->out) : ST_STR("");
}

static bool has_file_or_folder(const json_t *names, const char *path)
{
    for (const char *slash = strchr(path, '/'); slash != NULL; slash = strchr(slash + 1, '/'))
        if (json_object_getn(names, path, (size_t)(slash - path) + 1) != NULL)
            return true;
    return json_object_get(names, path) != NULL;
}

/* Agents run the check too. Only here, where no agent has worked, can its output be told from their work. */
static void note_check_output(struct trial_tree *t, const json_t *before)
{
    ST_AUTO(st_buf_release) struct st_buf created = st_buf_new();
    size_t count = 0;
    for (struct st_str rest = untracked_files(t, NULL); rest.n > 0;) {
        struct st_str path = st_take_until(&rest, '\0');
        if (has_file_or_folder(before, path.p))
            continue;

        st_buf_add(&created, path.p, path.n + 1);
        count++;
    }
    out_need_memory(!created.failed);

    struct st_pathname list = task_tree_check_output_file(t->h->s, t->rules);
    if (count == 0) {
        (void)st_file_remove(list.text);
        return;
    }
    if (st_directory_make_above(list.text, 0777))
        (void)st_file_write(list.text, ST_FILE_OVERWRITE, st_buf_str(&created));

    const char *text =
        host_format(t->h, "the check creates %s that Git does not ignore, such as %s",
                    say_count(count, "file", "files").text, say_shown(created.p).text);
    const char *remedy = "add the output to .gitignore. Strata leaves these files out, but an "
                         "agent's `git add` does not";
    trial_tell(t->trial,
               (struct trial_point){
                   .name = "output", .result = TRIAL_WARNING, .text = text, .remedy = remedy});
}

static void try_check(struct trial_tree *t, const char *dir)
{
    struct trial_command check = {.name = "the check",
                                  .line = t->rules->rule.check,
                                  .dir = dir,
                                  .environment = t->environment.list,
                                  .timeout_ms = t->rules->rule.check_timeout_ms};
    json_auto_t *before = tree_name_set(untracked_files(t, "--directory"));
    struct trial_point point = check_with_repeats(t, &check);
    if (!trial_is_interrupted())
        failing_target_note(t->h, t->rules, t->tree->start,
                            point.result == TRIAL_FAILED ? point.output : NULL);

    point.name = "check";
    if (point.result != TRIAL_OK && point.remedy == NULL)
        point.remedy = remedy_of_check(t, &point);
    trial_tell(t->trial, point);
    if (point.result == TRIAL_OK)
        note_check_output(t, before);
}

/* --- the hooks -------------------------------------------------------------------------------- */

/* Lists of names, such as "pre-commit, commit-msg". */
struct commit_hooks {
    const char *running, *missing;
};

/* Since Git 2.54, the configuration can define hooks. An older Git lacks this command. */
static bool has_hook(struct trial_tree *t, const char *dir, const char *folder, const char *name)
{
    if (st_is_executable(st_path_in(folder, "%s", name).text))
        return true;

    struct tree_caller *caller = &t->tree->caller;
    return st_git_do(tree_git_in(caller, dir), "hook", "list", name) && caller->out.n > 0;
}

static struct commit_hooks find_hooks(struct trial_tree *t, const char *tree, const char *root)
{
    const char *tree_folder = hooks_folder(t, tree);
    const char *root_folder = hooks_folder(t, root);

    struct commit_hooks hooks = {"", ""};
    for (const char *const *name = commit_hook_names; *name != NULL; name++) {
        bool runs = has_hook(t, tree, tree_folder, *name);
        if (!runs && !has_hook(t, root, root_folder, *name))
            continue;

        const char **list = runs ? &hooks.running : &hooks.missing;
        *list = host_format(t->h, "%s%s%s", *list, (*list)[0] != '\0' ? ", " : "", *name);
    }
    return hooks;
}

struct hook_search {
    const char *folder;
    const char *trees; /* the end of their directory's path, which no symbolic link changes */
    struct st_pathname found;
};

static int names_trees(void *arg, const char *name)
{
    struct hook_search *search = arg;
    search->found = st_path_in(search->folder, "%s", name);

    char target[ST_PATH_SIZE];
    if (st_link_read(search->found.text, target) && strstr(target, search->trees) != NULL)
        return 1;
    if (!st_is_file(search->found.text))
        return 0;

    char *text = st_file_read(search->found.text, HOOK_SIZE_MAX, NULL);
    bool is_named = text != NULL && strstr(text, search->trees) != NULL;
    free(text);
    return is_named;
}

/* All work trees share their hooks. So one that a set-up installs with a full path, as `pre-commit
 * install` does, makes the person's own commits depend on a tree of ours. */
static void name_captured_hook(struct trial_tree *t)
{
    const struct st_env *env = st_env_posix();
    const char *folder = hooks_folder(t, t->trial->trees.root);
    struct hook_search search = {.folder = folder, .trees = strrchr(t->trial->trees.dir.text, '/')};

    const char *captured = "core.hooksPath";
    if (strstr(folder, search.trees) == NULL) {
        if (env->list(env->ctx, folder, names_trees, &search) <= 0)
            return;
        captured = search.found.text;
    }

    struct trial_point point = {
        .name = "hooks",
        .result = TRIAL_WARNING,
        .text = host_format(t->h,
                            "%s points into one of Strata's worktrees, which will be removed; your "
                            "own commits may then fail",
                            captured),
        .remedy = "do not install hooks in the setup, and reinstall them from your own worktree"};
    trial_tell(t->trial, point);
}

static const char *message_of(struct trial_tree *t)
{
    const struct trial_rule *rule = t->trial->rule;
    ST_AUTO(st_buf_release) struct st_buf message = {.alloc = st_alloc_libc()};
    if (rule->task != NULL)
        commit_message_write(t->rules->message, rule->task, rule->title, &message);
    else
        commit_message_write(t->rules->message, "1", "Add the first feature", &message);

    out_need_memory(!message.failed);
    return host_format(t->h, "%s", message.p);
}

static bool commit(struct trial_tree *t, const char *path, const char *message)
{
    struct tree_caller *caller = &t->tree->caller;

    /* If Git knows no name, a job has one of its own too. */
    if (!st_git_do(tree_git_in(caller, path), "var", "GIT_COMMITTER_IDENT"))
        tree_environment_add_identity(&t->environment, NULL);

    caller->input = st_str_of(message);
    return st_git_do(tree_git_in(caller, path), "commit", "--quiet", "--allow-empty",
                     "--cleanup=whitespace", "--file=-");
}

/* `where` begins the text of each point. */
static void try_hooks_in(struct trial_tree *t, const char *tree, const char *root,
                         const char *where)
{
    struct host *h = t->h;
    struct commit_hooks hooks = find_hooks(t, tree, root);
    if (hooks.missing[0] != '\0') {
        struct trial_point lack = {
            .name = "hooks",
            .result = TRIAL_WARNING,
            .text = host_format(h, "%shooks of your worktree will not run in a task's worktree: %s",
                                where, hooks.missing),
            .remedy = "commit them, or let the setup install them"};
        trial_tell(t->trial, lack);
    }

    const char *message = message_of(t);
    struct say_words subject = say_cut(message, strcspn(message, "\n"), SAY_CUT_MAX);
    struct trial_point point = {.name = "hooks"};
    if (commit(t, tree, message)) {
        const char *running = hooks.running[0] != '\0' ? hooks.running : "no hook";
        point.text = host_format(h, "%s%s will run; Git accepts the message \"%s\"", where, running,
                                 subject.text);
    } else {
        point.result = TRIAL_FAILED;
        point.text = host_format(h, "%sa commit with the message \"%s\" fails in a fresh worktree",
                                 where, subject.text);
        point.output = trial_last_lines(t->trial, st_str_of(t->tree->caller.error));
        point.remedy = with_wrapper_hint(
            t, "if a hook refuses the message: `strata rules --message 'feat: {{subject}}'`. "
               "If it lacks a tool: `strata rules --setup COMMAND`");
    }
    trial_tell(t->trial, point);
}

static void try_hooks(struct trial_tree *t)
{
    const char *tree = t->tree->path.text;
    struct st_composition composition;
    if (!st_composed_read(t->trial->trees.root, &composition)) {
        try_hooks_in(t, tree, t->trial->trees.root, "");
        return;
    }

    ST_EACH_MEMBER (m, &composition.members)
        try_hooks_in(t, st_path_in(tree, "%s", m->name).text,
                     st_path_in(composition.folder, "%s", m->name).text,
                     host_format(t->h, "in %s, ", m->name));
}

/* --- all of them ------------------------------------------------------------------------------ */

static void try_commands(struct trial_tree *t)
{
    struct own_tree *tree = t->tree;
    struct st_pathname dir = tree_start_dir(tree->path.text, t->rules);
    if (!st_is_directory(dir.text)) {
        struct trial_point point = {
            .name = "tree",
            .result = TRIAL_FAILED,
            .text = host_format(t->h, "%s has no folder %s", tree->target, t->rules->folder),
            .remedy = "commit it, or name another: strata rules --folder DIR"};
        trial_tell(t->trial, point);
        return;
    }

    enum tree_prepared prepared = t->commit[0] != '\0'
                                      ? land_check_tree_prepare(&t->preparation, t->commit)
                                      : tree_prepare(&t->preparation);
    name_captured_hook(t);
    if (prepared == TREE_TROUBLE)
        tell_of_trouble(t);
    if (prepared != TREE_PREPARED)
        return;

    if (t->rules->rule.checks)
        try_check(t, dir.text);
    if (!trial_is_interrupted())
        try_hooks(t);
}

/* --- in the worktree of the checks ------------------------------------------------------------ */

/* A hook may ask for the branch, so the worktree is on one meanwhile. */
static void try_on_branch(struct trial_tree *t, struct lander *l, bool is_fresh)
{
    struct own_tree *tree = t->tree;
    const char *branch = host_format(t->h, "refs/heads/%s", tree->branch);
    bool is_shown = land_check_tree_show(l, &t->preparation, t->commit, is_fresh) ||
                    tree_call_fail(&tree->caller, "%s", l->git.trouble);
    if (!is_shown || !st_git_do(task_git(tree), "update-ref", branch, t->commit) ||
        !st_git_do(task_git(tree), "symbolic-ref", "HEAD", branch)) {
        tell_of_trouble(t);
        return;
    }

    try_commands(t);
    (void)st_git_do(land_git_in(&l->git, tree->path.text), "update-ref", "--no-deref", "HEAD",
                    t->commit);
}

/* A failure may come from what earlier checks have left. So it is not reported, and a fresh worktree decides. */
static bool passes_warm(struct trial_tree *t, struct lander *l)
{
    size_t earlier_failures = t->trial->failures;
    t->trial->hides_failures = true;
    try_on_branch(t, l, false);
    t->trial->hides_failures = false;

    bool has_passed = t->trial->failures == earlier_failures;
    t->trial->failures = earlier_failures;
    return has_passed;
}

/* Only a fresh worktree shows that the rules suffice. Once they have, a later run may start warm. */
static void try_with_guard(struct trial_tree *t, struct lander *l)
{
    const char *tree = t->tree->path.text;
    const char *mark = host_format(t->h, "%016" PRIx64, tree_rules_mark(t->rules));
    struct st_pathname proven = task_tree_file(t->tree, TREE_PASSED);
    bool may_be_warm =
        !t->trial->is_asked_for && st_exists(tree) && st_file_has_line(proven.text, mark);
    if (may_be_warm && passes_warm(t, l))
        return;

    size_t earlier_failures = t->trial->failures;
    try_on_branch(t, l, true);
    if (!trial_is_interrupted())
        note_result(proven.text, mark, t->trial->failures == earlier_failures);
}

/* No agent has worked there, and the first check finds the build. False: a merge queue is using it. */
static bool try_in_check_tree(struct trial_tree *t)
{
    struct own_tree *tree = t->tree;
    struct lander l = {.host = t->h, .trees = t->trial->trees, .rules = *t->rules};
    land_git_open(&l.git, t->h);
    land_git_begin(&l.git);
    bool is_ours = l.git.common != NULL &&
                   land_scratch_enter(&l.git, l.trees.dir.text, tree->target, &l.turn.scratch) ==
                       LAND_GUARD_HELD &&
                   st_git_resolve(task_root_git(tree), tree->start, t->commit);

    if (is_ours) {
        (void)snprintf(tree->path.text, sizeof tree->path.text, "%s", land_check_tree(&l));
        try_with_guard(t, &l);
        tree->path = task_tree_file(tree, "");
    }
    t->commit[0] = '\0';
    land_scratch_leave(&l.git);
    land_git_close(&l.git);
    return is_ours;
}

/* --- the whole trial -------------------------------------------------------------------------- */

static void try_in_fresh_tree(struct trial_tree *t)
{
    if (task_tree_make(t->tree, ""))
        try_commands(t);
    else
        tell_of_trouble(t);
}

static void name_borrowing(struct trial_tree *t)
{
    const char *how = tree_borrowing(t->h, &t->trial->trees);
    if (how == NULL || t->trial->has_named_borrowing)
        return;

    t->trial->has_named_borrowing = true;
    trial_tell(t->trial,
               (struct trial_point){.name = "setup", .result = TRIAL_WARNING, .text = how});
}

static void name_missing_sandbox(struct trial_tree *t)
{
    if (!t->rules->wants_default_sandbox || t->rules->confines ||
        t->trial->has_named_missing_sandbox)
        return;

    struct trial_point point = {
        .name = "confine",
        .result = TRIAL_WARNING,
        .text = "the agents run without a sandbox, because bubblewrap is missing or cannot start",
        .remedy =
            "install it (see `strata help sandbox`), or accept this: strata rules --no-confine"};
    t->trial->has_named_missing_sandbox = true;
    trial_tell(t->trial, point);
}

/* Without its wrapper, no task can run, and `run` never goes on without. */
static bool try_wrapper(struct trial_tree *t)
{
    struct trial_point point = {
        .name = "confine",
        .text = host_format(t->h, "%s sandboxes commands in their worktree", t->rules->confine)};
    if (!tree_confine_try(&t->tree->caller, &t->trial->trees, t->rules)) {
        point.result = TRIAL_HOPELESS;
        point.text = host_format(t->h, "%s cannot sandbox commands", t->rules->confine);
        point.output = trial_last_lines(t->trial, st_str_of(t->tree->caller.error));
        point.remedy = TREE_CONFINE_HINT;
    }
    trial_tell(t->trial, point);
    if (point.result == TRIAL_OK && t->trial->is_asked_for)
        trial_of_sandboxed_client(t->trial);
    return point.result == TRIAL_OK;
}

void trial_in_tree(struct trial *trial, struct own_tree *tree)
{
    struct trial_tree t = {
        .trial = trial, .h = trial->h, .tree = tree, .rules = &trial->rule->parts};
    name_borrowing(&t);
    name_missing_sandbox(&t);
    if (t.rules->confines && !try_wrapper(&t))
        return;
    if (!task_tree_find_target(tree, false) || !task_tree_lock(tree, true)) {
        tell_of_trouble(&t);
        return;
    }

    /* A killed trial may have left its tree, or only its branch. */
    remove_tree(tree);

    t.preparation = (struct tree_preparation){.caller = &tree->caller,
                                              .root = trial->trees.root,
                                              .tree = tree->path.text,
                                              .rules = t.rules,
                                              .gets_hooks = true,
                                              .run_setup = try_setup,
                                              .arg = &t};
    ST_AUTO(st_buf_release) struct st_buf included = st_buf_new();
    if (!tree_list_included(&t.preparation, &included)) {
        tell_of_trouble(&t);
        return;
    }
    t.preparation.included = st_buf_str(&included);

    const char *mark = mark_of(&t);
    struct st_pathname passed = task_tree_file(tree, TREE_PASSED);
    if (!trial->is_asked_for && mark != NULL && st_file_has_line(passed.text, mark))
        return;

    /* A check may rely on this variable, but must not act on a task that has not begun. */
    tree_environment_make(t.h, &trial->trees, &t.environment);
    tree_environment_add(&t.environment, "STRATA_TASK=");
    tree->caller.environment = t.environment.list;

    size_t earlier_failures = trial->failures;
    if (!t.rules->reuses_trees || !try_in_check_tree(&t))
        try_in_fresh_tree(&t);
    if (mark != NULL && !trial_is_interrupted())
        note_result(passed.text, mark, trial->failures == earlier_failures);

    tree->caller.environment = NULL;
    tree_environment_release(&t.environment);
    tree_slot_release();
    remove_tree(tree);
}
