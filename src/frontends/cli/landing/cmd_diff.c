/*
 * cmd_diff.c - `diff`: the change of a task, or all that the last run has landed.
 *
 * Git takes the place of this process, so the person gets their own pager and colours, and no diff passes
 * through our memory. But Git prints the bytes of a file as they are, and an agent wrote those. So at a
 * terminal we read the diff once before. If it could steer the terminal, we print it ourselves, spelled out.
 */
#include "actions/facts/take_back.h"
#include "actions/output/authors.h"
#include "actions/output/range_output.h"
#include "actions/output/summaries/report.h"
#include "actions/output/tones.h"
#include "api/commits/composed.h"
#include "api/commits/git_span.h"
#include "api/commits/git_tree.h"
#include "api/commits/git_work.h"
#include "api/commits/worktree_state.h"
#include "api/internal/composed_rule.h"
#include "api/internal/file_history.h"
#include "api/internal/work_elsewhere.h"
#include "base/git/git_layout.h"
#include "base/os/file_replace.h"
#include "base/os/this_process.h"
#include "base/util/alloc.h"
#include "frontends/cli/common/cli.h"
#include "frontends/cli/files/shared_files.h"
#include "runner/worktrees/task_worktree.h"

#include <errno.h>
#include <stdlib.h>

/* The longest character of UTF-8. */
#define CHARACTER_SIZE_MAX 4
/* Of Git's command, beside the spans and the person's arguments. */
#define OWN_WORDS_MAX 26
/* JSON may need six bytes for one, and an answer of the page's server has at most 16 MiB. */
#define TEXT_SIZE_MAX 2500000
/* Somebody waits for the diff, so a silent remote gets no longer than this. */
#define FETCH_MS_MAX 60000

static const struct cli_option opt_stat = {"--stat", 0, NULL,
                                           "only the files, and how much each has changed", 0};
static const struct cli_option opt_with_text = {"--with-text", 0, NULL,
                                                "with --json: add the first 2.5 MB of the diff", 0};
static const struct cli_option opt_diff_since = {
    "--since", 0, "T", "compare shared files with their text at this time (1d, 2026-11-23)", 0};

static const struct cli_option opt_diff_by = {"--by", 0, "NAME", OUT_BY_HELP, 0};
static const struct cli_option opt_diff_until = {"--until", 0, "T", "only up to this time", 0};

struct shown_spans {
    struct cli *c;
    struct st_git git;
    struct st_fault fault;
    strata_span *list;
    size_t count, capacity;
};

/* A span that begins where the last one ends only makes that longer. */
static void add_spans(struct shown_spans *spans, const strata_range *range)
{
    for (const strata_span *span = range->spans; span < range->spans + range->span_count; span++) {
        strata_span *last = spans->count > 0 ? &spans->list[spans->count - 1] : NULL;
        if (last != NULL && strcmp(last->to, span->from) == 0) {
            memcpy(last->to, span->to, sizeof last->to);
            last->files = last->added = last->removed = 0;
            continue;
        }

        out_need_memory(st_grow(&spans->list, &spans->capacity, spans->count + 1, sizeof *span));
        spans->list[spans->count++] = *span;
    }
}

/* --- which spans ------------------------------------------------------------------------------ */

/* Commits that the operator has taken off the target are still below the work, but are not the task's. */
static void skip_removed_commits(struct own_tree *tree, const char *target, strata_span *span)
{
    struct st_git_tree t;
    if (!st_git_tree_open(tree->path.text, &t))
        return;

    ST_AUTO(st_tree_state_release) struct st_tree_state state = task_tree_state(tree);
    const char *bases = st_tree_state_text(&state, ST_TREE_BASES).p;
    struct st_git_work_query query = {
        .common_dir = t.common, .commit = span->to, .tip = target, .ref = target, .bases = bases};
    struct st_git_work work;
    bool has_start = st_git_work_find(&t.git, &query, &work) == ST_OK && work.start[0] != '\0';
    if (has_start && st_git_is_ancestor(&t.git, span->from, work.start))
        memcpy(span->from, work.start, sizeof span->from);
}

/* Takes what a run would commit, so nothing of the setup. While an agent works, or if a run would refuse
 * the work, it takes all files. */
static bool take_snapshot(struct own_tree *tree, struct st_git *git, char commit[ST_OBJECT_ID_SIZE])
{
    git->environment = st_git_fallback_identity;
    tree->caller.git = git;
    bool is_taken =
        task_tree_lock(tree, false) && task_tree_snapshot(tree, "Uncommitted work", commit);
    tree->caller.git = NULL;
    return is_taken || st_git_snapshot(git, commit) == ST_OK;
}

/* An agent that has failed, or still works, may have committed nothing. Its tree of `run` has the work.
 * Sets *unread to the path of a worktree that cannot be compared with the target. */
static bool read_tree_of_run(struct cli *c, const char *id, strata_range *range,
                             const char **unread)
{
    struct task_trees trees;
    strata_landing_rule rule;
    if (!task_trees_find(cli_host(c), &trees) ||
        strata_landing_rule_get(c->s, id, &rule) != STRATA_OK)
        return false;

    ST_AUTO(task_tree_release)
    struct own_tree tree = {.h = cli_host(c),
                            .s = c->s,
                            .trees = &trees,
                            .task = id,
                            .target = cli_format(c, "%s", rule.target)};
    task_trees_recover(tree.h, &trees);
    if (!task_tree_is_ready(&tree) || task_tree_is_outdated(&tree))
        return false;

    struct st_work_elsewhere newer;
    bool is_outdated = st_work_elsewhere_read(c->s, id, &newer) == STRATA_OK &&
                       newer.commit[0] != '\0' && !task_tree_has_adopted(&tree, newer.commit);
    if (is_outdated)
        return false;

    struct st_git git;
    struct st_fault fault;
    st_git_init_at(&git, ST_GIT_FOR_LANDING, task_tree_file(&tree, "").text, &fault);

    /* In a merge, the files have the target's changes too. */
    bool is_merging = st_exists(st_git_own_file(git.cwd, "MERGE_HEAD").text);
    struct st_git_target target;
    strata_span span = {0};
    *unread = cli_format(c, "%s", git.cwd);
    if (tree.target[0] == '\0' || st_git_target_find(&git, tree.target, &target) != ST_OK ||
        !st_git_merge_base(&git, is_merging ? "MERGE_HEAD" : "HEAD", target.ref, span.from) ||
        !take_snapshot(&tree, &git, span.to))
        return false;
    *unread = NULL;

    /* A confined tree has objects of its own. If they cannot be copied, the caller says what it lacks. */
    tree.path = task_tree_file(&tree, "");
    (void)task_tree_fetch_commit(&tree, span.to, NULL);

    skip_removed_commits(&tree, target.ref, &span);
    st_git_span_count(&git, &span);
    *range = (strata_range){.size = sizeof *range, .span_count = 1, .spans = {span}};
    return span.files > 0;
}

/* Another machine's commit is on the target if it has landed, and has a pin until then. */
static void fetch_if_missing(struct shown_spans *spans, const char *id)
{
    struct cli *c = spans->c;
    struct st_git *git = &spans->git;
    strata_task_details d = {.size = sizeof d};
    if (strata_task_describe(c->s, id, 0, &d) != STRATA_OK || d.commit[0] == '\0')
        return;

    const char *commit = cli_format(c, "%s", d.commit);
    strata_landing_rule rule;
    struct st_git_target target;
    if (strata_landing_rule_get(c->s, id, &rule) != STRATA_OK ||
        st_git_target_find(git, rule.target, &target) != ST_OK)
        return;
    if (target.remote[0] == '\0' || st_git_has_commit(git, commit))
        return;

    st_git_limit(git, FETCH_MS_MAX);
    (void)st_git_target_fetch(git, &target);
    if (!st_git_target_fetch_pin(git, &target, commit))
        cli_warn(c, "cannot fetch the commit %.12s from %s", commit, target.remote);
}

static int refuse_task(struct cli *c, const char *name, int code)
{
    strata_error error = *strata_last_error(c->s);
    if (!st_path_has_history(c->s, name))
        return cli_fail_with(c, code, &error);

    const char *const since[] = {"strata", "diff", name, "--since", "1d", NULL};
    return cli_error(c, code, cli_format(c, "for the last day: %s", cli_shell_line(c, since)),
                     "%s is no task, and a shared file needs --since TIME", say_shown(name).text);
}

static int find_of_task(struct shown_spans *spans, const char *name)
{
    struct cli *c = spans->c;
    strata_task t;
    int code = strata_task_get(c->s, name, &t);
    if (code != STRATA_OK)
        return refuse_task(c, name, code);

    const char *id = cli_format(c, "%s", t.id);
    if (t.group)
        return cli_error(c, STRATA_NOT_FOUND,
                         cli_format(c, "`strata list --all --parent %s` lists its subtasks", id),
                         "%s is a group, so it has no change of its own", id);

    bool is_handed_in =
        t.in_review || strata_task_is_landing(&t) || strata_task_stage(&t) == STRATA_STAGE_DONE;
    fetch_if_missing(spans, id);

    strata_range range = {.size = sizeof range};
    const char *unread = NULL;
    if (is_handed_in || !read_tree_of_run(c, id, &range, &unread))
        code = strata_task_range(c->s, id, STRATA_RANGE_ASK_GIT, &range);
    if (code != STRATA_OK)
        return cli_fail(c, code);

    add_spans(spans, &range);
    if (spans->count > 0)
        return 0;
    if (unread != NULL)
        return cli_error(
            c, STRATA_NOT_FOUND,
            "after a rename or a move, run `strata rules --land BRANCH`; a sandboxed "
            "worktree is reconnected by its next attempt",
            "cannot compare the work of task %s with the target branch; its files are in %s", id,
            unread);
    return cli_error(c, STRATA_NOT_FOUND,
                     cli_format(c,
                                "`strata show %s` has its state; if another machine has its "
                                "work, run `strata diff` there",
                                id),
                     "this repository has no changes for task %s", id);
}

static int find_of_last_run(struct shown_spans *spans)
{
    struct cli *c = spans->c;
    struct run_record run, previous;
    if (!run_record_find(c->s, RUN_LATEST, &run))
        return cli_error(c, STRATA_NOT_FOUND, "name a task: strata diff N",
                         "there has been no `strata run` here");

    if (run.ending.is_idle && !c->json && run_record_find(c->s, RUN_LATEST_WORKED, &previous)) {
        cli_note(c, "the last run started no task, so this is the work of the previous run");
        run = previous;
    }

    json_auto_t *report = NULL;
    int code = report_make(c->s, report_period_of(&run), 0, &report);
    const json_t *tasks = json_object_get(json_object_get(report, "done"), "tasks");
    for (size_t i = 0; i < json_array_size(tasks) && code == STRATA_OK; i++) {
        const json_t *number = json_object_get(json_array_get(tasks, i), "seq");
        const char *id = json_string_value(number);
        if (id == NULL)
            id = cli_format(c, "%lld", (long long)json_integer_value(number));

        strata_range range = {.size = sizeof range};
        code = strata_task_range(c->s, id, 0, &range);
        if (code == STRATA_OK)
            add_spans(spans, &range);
    }
    return code == STRATA_OK ? 0 : cli_fail(c, code);
}

/* --- Git's command ---------------------------------------------------------------------------- */

/* The index of the argument that names the task; c->arg_count: none does. */
static size_t task_argument(const struct cli *c)
{
    /* Programs put `--` before any argument. With --json there are no paths, so the task may follow it. */
    size_t end = c->json ? c->arg_count : c->args_before_dashes;
    for (size_t i = 0; i < end; i++)
        if (c->args[i][0] != '-')
            return i;
    return c->arg_count;
}

/* `git diff` takes one span. For several, `git show` gets a commit for each. */
static int add_revisions(struct shown_spans *spans, const char **words, size_t *count)
{
    struct cli *c = spans->c;
    if (spans->count == 1) {
        words[(*count)++] = "diff";
        words[(*count)++] = spans->list[0].from;
        words[(*count)++] = spans->list[0].to;
        return 0;
    }

    words[(*count)++] = "show";
    words[(*count)++] = "--format=%s";
    for (const strata_span *span = spans->list; span < spans->list + spans->count; span++) {
        char commit[ST_OBJECT_ID_SIZE];
        const char *heading = cli_format(c, "Commits %.7s..%.7s", span->from, span->to);
        if (st_git_span_as_commit(&spans->git, span, heading, commit) != ST_OK)
            return cli_error(c, STRATA_IO,
                             "if another machine has landed it, run `git fetch` first", "%s",
                             spans->fault.message);
        words[(*count)++] = cli_format(c, "%s", commit);
    }
    return 0;
}

/* For a program, the person's settings must not change the form of a diff, nor start their programs. */
static void add_fixed_form(const char **words, size_t *count)
{
    static const char *const form[] = {
        "--no-color",      "--no-ext-diff",   "--no-textconv",     "--no-relative",
        "--src-prefix=a/", "--dst-prefix=b/", "--submodule=short", "--ignore-submodules=none",
        "-O/dev/null"};
    out_need_memory(st_environment_set("GIT_DIFF_OPTS", "")); /* it overrides even -U */
    memcpy(words + *count, form, sizeof form);
    *count += sizeof form / sizeof *form;
}

/* --binary would add a patch to a list such as that of --stat. Git's names for those are all long. */
static bool may_want_list(const struct cli *c)
{
    for (size_t i = 0; i < c->args_before_dashes; i++)
        if (strncmp(c->args[i], "--", 2) == 0)
            return true;
    return cli_given(c, &opt_stat);
}

/* Ends the command that has `count` words so far. */
static void add_arguments(const struct cli *c, bool is_plain, const char **words, size_t count)
{
    size_t task = task_argument(c);
    if (cli_given(c, &opt_stat))
        words[count++] = opt_stat.name;
    for (size_t i = 0; i < c->args_before_dashes; i++)
        if (i != task)
            words[count++] = c->args[i];

    if (is_plain) {
        words[count++] = "--no-color";
        words[count++] = "--no-ext-diff";
    }

    words[count++] = "--";
    for (size_t i = c->args_before_dashes; i < c->arg_count; i++)
        words[count++] = c->args[i];
    words[count] = NULL;
}

/* --- showing ---------------------------------------------------------------------------------- */

struct diff_scan {
    struct st_buf held; /* the end of the last piece, which may be half a character */
    bool has_controls;
};

static void scan_held(struct diff_scan *scan, size_t kept)
{
    size_t at = 0;
    while (at + kept < scan->held.n && !scan->has_controls) {
        const char *p = scan->held.p + at;
        size_t left = scan->held.n - at;
        char spelled[OUT_SPELLED_SIZE];
        size_t size;
        size_t used = out_spell(p, left, spelled, &size);

        bool is_space = p[0] == '\t' || p[0] == '\n' || (left > 1 && memcmp(p, "\r\n", 2) == 0);
        scan->has_controls = !is_space && size != used;
        at += used;
    }

    st_buf_drop_front(&scan->held, at);
}

static void scan_piece(void *arg, int stream, struct st_str bytes)
{
    struct diff_scan *scan = arg;
    if (stream != 1 || scan->has_controls)
        return;

    st_buf_add_str(&scan->held, bytes);
    out_need_memory(!scan->held.failed);
    scan_held(scan, CHARACTER_SIZE_MAX);
}

static bool has_controls(const char *dir, const char *const *words)
{
    struct diff_scan scan = {.held = {.alloc = st_alloc_libc()}};
    (void)st_git_stream(dir, words, scan_piece, &scan);
    scan_held(&scan, 0);
    st_buf_release(&scan.held);
    return scan.has_controls;
}

/* At a terminal, both streams spell out what they get. */
static void print_piece(void *arg, int stream, struct st_str bytes)
{
    (void)arg;
    (void)fwrite(bytes.p, 1, bytes.n, stream == 1 ? stdout : stderr);
}

/* Git takes paths as relative to its directory, but nobody is in the composed repository. So it gets the caller's
 * folder as its worktree. Returns the directory for Git. */
static const char *add_place(struct shown_spans *spans, const char **words, size_t *count)
{
    struct cli *c = spans->c;
    struct st_composition composition;
    char top[STRATA_PATH_SIZE];
    bool has_paths = c->args_before_dashes < c->arg_count;
    if (!has_paths || !st_composed_read(spans->git.cwd, &composition) ||
        !strata_work_tree(cli_dir(c), top))
        return spans->git.cwd;

    bool is_of_task = st_exists(st_git_own_file(top, ST_MEMBERS_FILE).text);
    words[(*count)++] = cli_format(c, "--git-dir=%s/.git", spans->git.cwd);
    words[(*count)++] = cli_format(c, "--work-tree=%s", is_of_task ? top : composition.folder);
    return cli_dir(c);
}

static int show_spans(struct shown_spans *spans, const char **words)
{
    struct cli *c = spans->c;
    size_t count = 0;
    const char *dir = add_place(spans, words, &count);
    bool is_for_program = !cli_stdout_is_terminal();
    if (is_for_program) {
        words[count++] = "-c";
        words[count++] = "diff.context=3";
    } else if (!tones_are_wanted()) { /* Git does not know NO_COLOR */
        words[count++] = "-c";
        words[count++] = "color.diff=never";
    }

    int status = add_revisions(spans, words, &count);
    if (status != 0)
        return status;

    if (is_for_program)
        add_fixed_form(words, &count);
    if (is_for_program && !may_want_list(c))
        words[count++] = "--binary";

    add_arguments(c, true, words, count);
    if (!is_for_program && has_controls(dir, words)) {
        status = st_git_stream(dir, words, print_piece, NULL);
        (void)cli_flush(c);
        cli_note(c, "this diff has control characters, so they are spelled out, without a pager");
        return status >= 0 ? status : cli_exit(c, STRATA_IO);
    }

    cli_notices(c);
    strata_close(c->s);
    c->s = NULL;
    st_end_on_closed_pipe(true);

    add_arguments(c, false, words, count);
    st_git_become(dir, words);
    return cli_error(c, STRATA_UNAVAILABLE, "`strata diff` needs the program git",
                     "cannot start git: %s", strerror(errno));
}

/* --- for programs ----------------------------------------------------------------------------- */

struct diff_text {
    struct st_buf kept;
    bool is_cut;
};

static void keep_piece(void *arg, int stream, struct st_str bytes)
{
    struct diff_text *text = arg;
    if (stream != 1)
        return;

    size_t room = TEXT_SIZE_MAX - text->kept.n;
    if (bytes.n > room) {
        bytes.n = room;
        text->is_cut = true;
    }
    st_buf_add_str(&text->kept, bytes);
    out_need_memory(!text->kept.failed);
}

static int add_text(struct shown_spans *spans, const char **words, json_t *change)
{
    size_t count = 0;
    words[count++] = "-c";
    words[count++] = "core.quotePath=false";
    int status = spans->count > 0 ? add_revisions(spans, words, &count) : 0;
    if (status != 0)
        return status;
    add_fixed_form(words, &count);
    words[count++] = "--";
    words[count] = NULL;

    struct diff_text text = {.kept = {.alloc = st_alloc_libc()}};
    if (spans->count > 0 && st_git_stream(spans->git.cwd, words, keep_piece, &text) != 0)
        status = cli_error(spans->c, STRATA_IO, "`strata diff` without --json shows why",
                           "Git could not make the diff");

    json_auto_t *members =
        json_pack("{s:o,s:b}", "text", out_json_text(st_buf_text(&text.kept), text.kept.n), "cut",
                  text.is_cut);
    out_need_memory(json_object_update(change, members) == 0);
    st_buf_release(&text.kept);
    return status;
}

static int answer_in_json(struct shown_spans *spans, const char **words)
{
    struct cli *c = spans->c;
    json_auto_t *change = json_object();
    out_change_add(change, spans->list, spans->count);

    int status = cli_given(c, &opt_with_text) ? add_text(spans, words, change) : 0;
    return status == 0 ? cli_json(c, json_incref(change)) : status;
}

/* --- the command ------------------------------------------------------------------------------ */

static int answer(struct shown_spans *spans)
{
    struct cli *c = spans->c;
    for (size_t i = 0; i < spans->count; i++) {
        strata_span *span = &spans->list[i];
        bool has_both =
            st_git_read(&spans->git, NULL, "rev-list", "--no-walk", span->from, span->to) ||
            st_git_no_answer(&spans->git, span->from, span->to);
        if (st_git_answered(&spans->git) != ST_OK)
            return cli_error(c, STRATA_IO, NULL, "%s", spans->git.fault->message);
        if (!has_both)
            return cli_error(c, STRATA_NOT_FOUND,
                             "if another machine has them, run `git fetch` first; if the history "
                             "was rewritten, run `strata diff` on that machine",
                             "this repository lacks the commits %.12s..%.12s", span->from,
                             span->to);
        if (c->json && span->files == 0)
            st_git_span_count(&spans->git, span);
    }

    size_t word_count = OWN_WORDS_MAX + spans->count + c->arg_count;
    const char **words = st_arena_take(&c->texts, word_count * sizeof *words);
    out_need_memory(words != NULL);
    ST_ASSERT(words != NULL);

    if (c->json)
        return answer_in_json(spans, words);
    if (spans->count == 0) {
        cli_note(c, "the last run has landed nothing; `strata diff N` shows the work of a task");
        return 0;
    }
    return show_spans(spans, words);
}

/* The dry run of `revert`, so the two cannot differ. */
static int diff_selected(struct cli *c, struct st_take_back *request)
{
    ST_AUTO(action_release) struct action_call call = {.s = c->s};
    int code = take_back_run(&call, request);
    if (code != STRATA_OK)
        return call.error.code != STRATA_OK ? cli_fail_action(c, &call.error) : cli_fail(c, code);
    if (c->json)
        return cli_json(c, json_incref(call.result));

    cli_note(c, "`strata revert` with these options would take back this:");
 take_back_put(c->s, stdout, call.result, !cli_given(c, &opt_stat));
    return 0;
}

static int diff_shared_files(struct cli *c)
{
    struct st_take_back request = {cli_value(c, &opt_diff_by), cli_time(c, &opt_diff_since, false),
                                   cli_time(c, &opt_diff_until, true), c->args, .is_dry_run = true};
    if (!cli_given(c, &opt_diff_since))
        cli_usage(c, "--by and --until need --since TIME");
    for (size_t i = 0; i < c->args_before_dashes; i++)
        if (c->args[i][0] == '-')
            cli_usage(c, "with --since, `strata diff` takes no options for Git");
    if (cli_open(c) != 0)
        return c->status;
    if (request.by != NULL || request.until_ms != 0)
        return diff_selected(c, &request);
    return shared_files_diff(c, request.since_ms, cli_given(c, &opt_stat));
}

static int cmd_diff(struct cli *c)
{
    if (cli_given(c, &opt_diff_since) || cli_given(c, &opt_diff_by) ||
        cli_given(c, &opt_diff_until))
        return diff_shared_files(c);

    size_t task = task_argument(c);
    bool has_task = task < c->arg_count;
    if (c->json && c->arg_count > (size_t)has_task)
        cli_usage(c, "with --json, `strata diff` takes no options or paths for Git");
    for (size_t i = task + 1; i < c->args_before_dashes; i++)
        if (c->args[i][0] != '-')
            cli_usage(c, "`strata diff` takes one task; put `--` before paths, and write each "
                         "option of Git as one word");
    if (!c->json && cli_given(c, &opt_with_text))
        cli_usage(c, "--with-text needs --json");
    if (cli_open(c) != 0)
        return c->status;

    struct shown_spans spans = {.c = c};
    struct st_pathname composed;
    bool is_composed = st_composed_is_used(c->s, &composed);
    st_git_init_at(&spans.git, ST_GIT_FOR_LANDING, is_composed ? composed.text : cli_dir(c),
                   &spans.fault);

    int status = has_task ? find_of_task(&spans, c->args[task]) : find_of_last_run(&spans);
    if (status == 0)
        status = answer(&spans);
    free(spans.list);
    return status;
}

/* clang-format off */
const struct cli_command cli_diff_commands[] = {
    {"diff", "[TASK] [-- PATH...]", 0, CLI_REPEATS_MAX, {&opt_stat, &opt_with_text, &opt_diff_since, &opt_diff_by, &opt_diff_until},
     "show the change of a task, or all that the last run landed",
     "The task may have landed, wait to land, be in review, or have failed. If its work is not "
     "submitted yet, you see its worktree, including uncommitted files.\n\n"
     "At a terminal, this is Git's diff, with your pager and settings. A pipe gets a patch for "
     "`git apply`. Options that Strata does not know go to Git; write each as one word, such as "
     "-U10. If a diff has control characters, a terminal gets them spelled out, without a "
     "pager.\n\n"
     "With --json, it gives the ranges of commits, and the number of files and lines.\n\n"
     "With --since, the arguments are shared files or directories. Without one, it shows all, "
     "after a line for each author. With --by or --until, it shows what `strata revert` would take back.",
     {{"strata diff --stat", "the files that the last run has changed"},
      {"strata diff 7", "the change of task 7"},
      {"strata diff 7 -w -- src", "a part of it, with an option of Git"},
      {"strata diff plan.md --since 1d", "what any replica has changed in a shared file"},
      {"strata diff --by server --since noon", "what one machine has changed"}},
     cmd_diff, CLI_READS | CLI_PASSES_ALL | CLI_PAGE_READS},
    {0},
};
/* clang-format on */
