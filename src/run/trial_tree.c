/* trial_tree.c - tries the set-up, the check and the hooks in a fresh work tree. */
#include "run/trial.h"

#include "output/commit_message.h"
#include "run/preflight.h"
#include "store/system/alloc.h"

#include <inttypes.h>

/* As for the set-up of a task's tree. */
#define SETUP_MS_MAX (30ull * 60 * 1000)
/* Room for many more marks than a trial has rules. Beyond it, the file begins anew. Bytes. */
#define PASSED_SIZE_MAX 4096

struct trial_tree {
    struct trial *trial;
    struct host *h;
    struct own_tree *tree;
    const struct tree_rules *rules;
    struct tree_environment environment;
};

/* --- what has passed -------------------------------------------------------------------------- */

/* NULL: Git has failed. */
static const char *mark_of(struct trial_tree *t)
{
    const char *files = host_format(t->h, "%s^{tree}", t->tree->start);
    if (tree_git(&t->tree->caller, t->trial->trees.root, "rev-parse", files, NULL) != 0)
        return NULL;

    const char *inputs = host_format(t->h, "%s%" PRIx64 "\n%s", t->tree->caller.out.p,
                                     tree_rules_mark(t->rules), t->rules->message);
    return host_format(t->h, "%016" PRIx64, st_checksum(inputs, strlen(inputs)));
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

    st_tree_remove(tree->path.text);
    task_tree_forget_if_gone(tree);
    tree->caller.goes_on = goes_on;
}

/* Git fails if it reads its list of work trees while another process changes that. */
static bool add_empty_tree(struct own_tree *tree)
{
    struct st_pathname list_lock = st_path_in(tree->trees->dir.text, "list-lock");
    ST_AUTO(st_fd_close) int list = tree_call_lock(&tree->caller, list_lock.text, true);
    return list >= 0 &&
           tree_git(&tree->caller, tree->trees->root, "worktree", "add", "-qff", "--no-checkout",
                    "--detach", tree->path.text, tree->start, NULL) == 0;
}

static bool check_out(struct own_tree *tree)
{
    if (!add_empty_tree(tree))
        return false;

    tree_before_checkout(tree->path.text, true);
    return tree_git(&tree->caller, tree->path.text, "checkout", "--quiet", "--force", NULL) == 0;
}

static void tell_of_trouble(struct trial_tree *t)
{
    struct trial_point point = {
        .name = "tree",
        .result = TRIAL_FAILED,
        .text = host_format(t->h, "a work tree of %s cannot be made", t->tree->target),
        .output = trial_last_lines(t->trial, st_str_of(t->tree->caller.error)),
        .remedy = "remove the cause; each task needs such a tree"};
    trial_tell(t->trial, point);
}

/* --- the set-up and the check ----------------------------------------------------------------- */

static const char *with_folder_hint(struct trial_tree *t, const char *remedy)
{
    const char *folder = run_current_folder(t->h, t->trial->trees.root);
    if (folder[0] == '\0' || t->rules->folder[0] != '\0')
        return remedy;

    ST_AUTO(st_buf_release) struct st_buf word = {.alloc = st_alloc_libc()};
    out_add_shell_word(&word, folder);
    out_need_memory(!word.failed);
    return host_format(t->h,
                       "commands start at the top; if the project is in this folder: "
                       "`strata rules --folder %.*s`. Otherwise: %s",
                       (int)word.n, word.p, remedy);
}

static bool try_setup(void *arg, const char *dir)
{
    struct trial_tree *t = arg;
    struct trial_command setup = {.name = "the set-up",
                                  .line = t->rules->setup,
                                  .dir = dir,
                                  .environment = t->environment.list,
                                  .timeout_ms = SETUP_MS_MAX};
    struct trial_point point = trial_command_run(t->trial, &setup);

    point.name = "setup";
    if (point.result != TRIAL_OK)
        point.remedy = with_folder_hint(t, "a fresh tree has only committed files. Name ignored "
                                           "ones in .worktreeinclude, or change the set-up");
    trial_tell(t->trial, point);
    return point.result == TRIAL_OK;
}

static const char *remedy_of_check(struct trial_tree *t, const struct trial_point *point)
{
    if (point->duration_ms >= t->rules->rule.check_timeout_ms)
        return "give it more time: strata rules --check-timeout DURATION";
    if (t->rules->setup[0] != '\0')
        return with_folder_hint(t,
                                "commit a fix. If the check passes in your own tree, add what it "
                                "needs to the set-up, or to .worktreeinclude");

    return with_folder_hint(t, "a fresh tree has only committed files. Install packages with "
                               "`strata rules --setup COMMAND`, and name files such as .env in "
                               ".worktreeinclude");
}

static void try_check(struct trial_tree *t, const char *dir)
{
    struct trial_command check = {.name = "the check",
                                  .line = t->rules->rule.check,
                                  .dir = dir,
                                  .environment = t->environment.list,
                                  .timeout_ms = t->rules->rule.check_timeout_ms};
    struct trial_point point = trial_command_run(t->trial, &check);

    point.name = "check";
    if (point.result != TRIAL_OK)
        point.remedy = remedy_of_check(t, &point);
    trial_tell(t->trial, point);
}

/* --- the hooks -------------------------------------------------------------------------------- */

/* The folder in which Git looks for hooks, from this work tree. */
static const char *hooks_folder(struct trial_tree *t, const char *dir)
{
    struct tree_caller *caller = &t->tree->caller;
    if (tree_git(caller, dir, "rev-parse", "--path-format=absolute", "--git-path", "hooks", NULL) !=
        0)
        return "/dev/null";
    return host_format(t->h, "%.*s", (int)strcspn(caller->out.p, "\n"), caller->out.p);
}

/* Lists of names, such as "pre-commit, commit-msg". */
struct commit_hooks {
    const char *running, *missing;
};

static struct commit_hooks find_hooks(struct trial_tree *t)
{
    static const char *const names[] = {"pre-commit", "prepare-commit-msg", "commit-msg",
                                        "post-commit"};
    const char *ours = hooks_folder(t, t->tree->path.text);
    const char *persons = hooks_folder(t, t->trial->trees.root);

    struct commit_hooks hooks = {"", ""};
    for (size_t i = 0; i < sizeof names / sizeof *names; i++) {
        bool runs = st_is_executable(st_path_in(ours, "%s", names[i]).text);
        if (!runs && !st_is_executable(st_path_in(persons, "%s", names[i]).text))
            continue;

        const char **list = runs ? &hooks.running : &hooks.missing;
        *list = host_format(t->h, "%s%s%s", *list, (*list)[0] != '\0' ? ", " : "", names[i]);
    }
    return hooks;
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

static bool commit(struct trial_tree *t, const char *message)
{
    struct tree_caller *caller = &t->tree->caller;
    const char *path = t->tree->path.text;

    /* If Git knows no name, a job has one of its own too. */
    if (tree_git(caller, path, "var", "GIT_COMMITTER_IDENT", NULL) != 0) {
        tree_environment_add(&t->environment, "GIT_AUTHOR_NAME=Strata");
        tree_environment_add(&t->environment, "GIT_AUTHOR_EMAIL=strata@localhost");
        tree_environment_add(&t->environment, "GIT_COMMITTER_NAME=Strata");
        tree_environment_add(&t->environment, "GIT_COMMITTER_EMAIL=strata@localhost");
    }

    caller->input = st_str_of(message);
    return tree_git(caller, path, "commit", "--quiet", "--allow-empty", "--cleanup=whitespace",
                    "--file=-", NULL) == 0;
}

static void try_hooks(struct trial_tree *t)
{
    struct host *h = t->h;
    struct commit_hooks hooks = find_hooks(t);
    if (hooks.missing[0] != '\0') {
        struct trial_point lack = {
            .name = "hooks",
            .result = TRIAL_WARNING,
            .text =
                host_format(h, "hooks of your tree will not run in a task's: %s", hooks.missing),
            .remedy = "commit them, or let the set-up install them"};
        trial_tell(t->trial, lack);
    }

    const char *message = message_of(t);
    struct say_words subject = say_cut(message, strcspn(message, "\n"), SAY_CUT_MAX);
    struct trial_point point = {.name = "hooks"};
    if (commit(t, message)) {
        const char *running = hooks.running[0] != '\0' ? hooks.running : "no hook";
        point.text =
            host_format(h, "%s will run; Git accepts the message \"%s\"", running, subject.text);
    } else {
        point.result = TRIAL_FAILED;
        point.text = host_format(h, "a commit with the message \"%s\" fails in a fresh work tree",
                                 subject.text);
        point.output = trial_last_lines(t->trial, st_str_of(t->tree->caller.error));
        point.remedy =
            "if a hook refuses the message: `strata rules --message 'feat: {{subject}}'`. "
            "If it lacks a tool: `strata rules --setup COMMAND`";
    }
    trial_tell(t->trial, point);
}

/* --- all of them ------------------------------------------------------------------------------ */

static void try_in_fresh_tree(struct trial_tree *t)
{
    struct own_tree *tree = t->tree;
    if (!check_out(tree)) {
        tell_of_trouble(t);
        return;
    }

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

    struct tree_preparation preparation = {.caller = &tree->caller,
                                           .root = t->trial->trees.root,
                                           .tree = tree->path.text,
                                           .rules = t->rules,
                                           .gets_hooks = true,
                                           .run_setup = try_setup,
                                           .arg = t};
    enum tree_prepared prepared = tree_prepare(&preparation);
    if (prepared == TREE_TROUBLE)
        tell_of_trouble(t);
    if (prepared != TREE_PREPARED)
        return;

    if (t->rules->rule.checks)
        try_check(t, dir.text);
    if (!trial_is_interrupted())
        try_hooks(t);
}

static void name_borrowing(struct trial_tree *t)
{
    const char *how = tree_borrowing(t->h, &t->trial->trees, t->rules);
    if (how == NULL || t->trial->has_named_borrowing)
        return;

    t->trial->has_named_borrowing = true;
    trial_tell(t->trial,
               (struct trial_point){.name = "setup", .result = TRIAL_WARNING, .text = how});
}

void trial_in_tree(struct trial *trial, struct own_tree *tree)
{
    struct trial_tree t = {
        .trial = trial, .h = trial->h, .tree = tree, .rules = &trial->rule->parts};
    name_borrowing(&t);
    if (!task_tree_find_target(tree, false) || !task_tree_lock(tree, true)) {
        tell_of_trouble(&t);
        return;
    }

    if (st_exists(tree->path.text))
        remove_tree(tree);

    const char *mark = mark_of(&t);
    struct st_pathname passed = task_tree_file(tree, ".passed");
    if (!trial->is_asked_for && mark != NULL && st_file_has_line(passed.text, mark))
        return;

    /* A check may rely on this variable, but must not act on a task that has not begun. */
    tree_environment_make(t.h, &trial->trees, t.rules, &t.environment);
    tree_environment_add(&t.environment, "STRATA_TASK=");
    tree->caller.environment = t.environment.list;

    size_t earlier_failures = trial->failures;
    try_in_fresh_tree(&t);
    if (mark != NULL && !trial_is_interrupted())
        note_result(passed.text, mark, trial->failures == earlier_failures);

    tree->caller.environment = NULL;
    tree_environment_release(&t.environment);
    tree_slot_release();
    remove_tree(tree);
}
