/* cmd_land.c - `land`: checks the tasks that wait to land, and moves their target. */
#include "actions/output/landing_output.h"
#include "actions/output/pull_request_output.h"
#include "api/internal/composed_rule.h"
#include "api/internal/merge_queue.h"
#include "api/internal/remote_ledger.h"
#include "base/os/process_link.h"
#include "base/os/process_sandbox.h"
#include "frontends/cli/common/cli.h"
#include "frontends/cli/common/git_driver_setup.h"
#include "frontends/cli/run/run_branch_start.h"
#include "runner/host/retrying.h"
#include "runner/merge_queue/landing.h"
#include "runner/scheduler/job_process.h"
#include "runner/scheduler/unused_worktrees.h"
#include "runner/worktrees/worktree_setup.h"

#include <stdlib.h>

static const struct cli_option opt_follow = {"--follow", 'f', NULL,
                                             "keep running, and land each task as it comes", 0};

static const struct cli_option opt_of_run = {"--of-run", 0, NULL, "this merge queue serves a run",
                                             CLI_OPTION_HIDDEN};
static const struct cli_option opt_run_setup = {"--run-setup", 0, "COMMAND",
                                                "the value of `run --setup`", CLI_OPTION_HIDDEN};
static const struct cli_option opt_ahead = {
    "--ahead", 0, "ORDER", "run one speculative check for the merge queue", CLI_OPTION_HIDDEN};
static const struct cli_option opt_run_link = {"--run-link", 0, "N", "the run gives turns",
                                               CLI_OPTION_HIDDEN};
static const struct cli_option opt_tidy = {"--tidy", 0, "JOBS:TASK",
                                           "remove one worktree for a run", CLI_OPTION_HIDDEN};

struct land_output {
    struct cli *c;
    json_t *events; /* for the summary of --json */
};

static void print_event(void *arg, const struct landing_event *event)
{
    struct land_output *output = arg;
    struct cli *c = output->c;
    bool is_for_run = cli_given(c, &opt_of_run);

    if (c->json && cli_given(c, &opt_follow))
        (void)cli_json_line(c, landing_event_to_json(event, is_for_run));
    else if (c->json)
        (void)cli_append(output->events, landing_event_to_json(event, is_for_run));
    else if (!c->quiet && event->task != NULL)
        cli_line("%s: %s", event->task, event->text);
    else if (!c->quiet)
        cli_line("%s", event->text);
    (void)cli_flush(c);
}

static bool set_up_merge_driver(void *arg, const char *common)
{
    struct land_output *output = arg;
    return git_driver_for_landing(output->c, common);
}

static void command_ahead(void *arg, const char *order, const char *argv[LANDING_WORDS_MAX])
{
    struct land_output *output = arg;
    struct cli *c = output->c;
    size_t count = run_own_command(cli_host(c), "land", argv);
    argv[count++] = opt_ahead.name;
    argv[count++] = order;

    if (cli_given(c, &opt_run_setup)) {
        argv[count++] = opt_run_setup.name;
        argv[count] = cli_value(c, &opt_run_setup);
    }
}

static int note_forge_halt(void *is_failing, const struct st_landing_halt *halt)
{
    *(bool *)is_failing |= out_halt_is_for_forge(halt);
    return STRATA_OK;
}

static bool is_forge_failing(struct cli *c)
{
    bool is_failing = false;
    (void)st_landing_hold_each(c->s, note_forge_halt, &is_failing);
    return is_failing;
}

static const char *name_trouble(struct cli *c)
{
    char task[STRATA_NAME_SIZE_MAX + 1];
    if (st_composed_find_move(c->s, task))
        return cli_format(c, "task %s has landed in only some of its repositories", task);
    return is_forge_failing(c) ? OUT_VIA_FAILS " fails" : "the check cannot run, or Git fails";
}

/* The exit status says why the queue is not empty. */
static int say_what_is_left(struct cli *c, const struct landing_summary *summary)
{
    struct say_words left = say_count(summary->left_count, "task", "tasks");
    if (host_end_asked != 0)
        return cli_error(c, STRATA_INTERRUPTED, "run `strata land` again to continue",
                         "the merge queue was asked to stop");

    switch (summary->obstacle) {
    case LAND_DONE:
        if (summary->guarded_count == 0)
            return 0;
        return cli_error(c, STRATA_TIMEOUT,
                         "an operator must approve the changes; see: strata pending",
                         "%s cannot land yet because of guarded files", left.text);
    case LAND_REQUESTED:
    case LAND_FULL:
        return cli_error(c, STRATA_TIMEOUT, "`strata land` asks again, and --follow waits for them",
                         "%s cannot land yet because of pull requests%s", left.text,
                         summary->guarded_count > 0 ? " and guarded files" : "");
    case LAND_RED:
        return cli_error(
            c, STRATA_CONFLICT,
            "fix the target branch, or submit a task that does. If it passes in your own "
            "worktree, the check's worktree lacks something; see: strata pending",
            "%s cannot land: %s itself fails the check", left.text, summary->target);
    case LAND_EDITS:
        return cli_error(c, STRATA_TIMEOUT,
                         "commit or stash those edits; `strata land --wait 10m` waits for that",
                         "%s cannot land yet: uncommitted edits are in the way", left.text);
    case LAND_AWAY:
        return cli_error(c, STRATA_UNAVAILABLE, "see: strata pending",
                         "%s cannot land on %s: the remote cannot be fetched", left.text,
                         summary->target);
    case LAND_REFUSED:
        return cli_error(c, STRATA_UNAVAILABLE, "see: strata pending",
                         "%s cannot land: the remote refuses the push to %s", left.text,
                         summary->target);
    case LAND_UNKNOWN:
        return cli_error(c, STRATA_DENIED, TREE_RULE_LACKING_HINT,
                         "%s cannot land here: the target branch, the check or another landing "
                         "setting is not configured on this machine",
                         left.text);
    default:
        return cli_error(c, STRATA_UNAVAILABLE, "see: strata pending", "%s cannot land: %s",
                         left.text, name_trouble(c));
    }
}

static void list_requests(struct cli *c)
{
    json_auto_t *overview = NULL;
    if (out_landing_overview(c->s, &overview) != STRATA_OK)
        return;

    const json_t *queue = json_object_get(overview, "queue");
    for (size_t i = 0; i < json_array_size(queue); i++) {
        const json_t *entry = json_array_get(queue, i);
        const char *address = out_json_get(json_object_get(entry, "request"), "address");
        if (address[0] != '\0')
            cli_line("  %s  %s", out_json_get(entry, "id"), address);
    }
}

static int summarise(const struct land_output *output, const struct landing_summary *summary)
{
    struct cli *c = output->c;
    int status = 0;
    if (c->json)
        status = cli_pack(c, "{s:I,s:I,s:I,s:O}", "done", (json_int_t)summary->done_count,
                          "returned", (json_int_t)summary->returned_count, "left",
                          (json_int_t)summary->left_count, "events", output->events);
    else if (summary->event_count == 0 && summary->left_count == 0)
        cli_note(c, "the merge queue is empty");
    else if (!c->quiet)
        cli_line("%zu done, %zu sent back, %zu left", summary->done_count, summary->returned_count,
                 summary->left_count);

    if (!c->json && !c->quiet && summary->left_count > 0)
        list_requests(c);
    (void)cli_flush(c);
    return status != 0 ? status : say_what_is_left(c, summary);
}

static int read_run_link(struct cli *c)
{
    if (!cli_given(c, &opt_run_link))
        return -1;
    return st_link_adopt((int)cli_number(c, "--run-link", cli_value(c, &opt_run_link), INT32_MAX));
}

/* Tests cannot wait for a minute. A variable also reaches the lander of a run. */
static uint64_t read_ask_pause_ms(void)
{
    uint64_t ms = 0;
    struct st_str text = st_str_of(getenv("STRATA_ASK_PAUSE_MS"));
    return st_take_digits(&text, UINT32_MAX, &ms) ? ms : 0;
}

/* Only an open workspace tells whether the usual name needs a tag, and a handle keeps its name. */
static int open_as_lander(struct cli *c)
{
    if (cli_open_with_room(c) != 0 || !st_str_equal(st_str_of(c->agent), ST_STR(ST_LANDER_NAME)))
        return c->status;

    struct host_name_tag tag = host_name_tag(cli_host(c));
    if (tag.text[0] == '\0')
        return 0;

    strata_close(c->s);
    c->s = NULL;
    c->agent = cli_format(c, ST_LANDER_NAME "%s", tag.text);

    strata_options options = cli_open_options(c);
    strata_error error = {0};
    int code = strata_open(c->dir, &options, &c->s, &error);
    if (code != STRATA_OK)
        return cli_refuse(c, code, error.hint, "%s", error.message);

    st_lib_wait_is_for_work(c->s);
    return 0;
}

static bool is_not_asked_to_end(void *unused)
{
    (void)unused;
    return host_end_asked == 0;
}

static int tidy_for_run(struct cli *c)
{
    uint64_t jobs;
    struct st_str order = st_str_of(cli_value(c, &opt_tidy));
    if (!st_take_digits(&order, WORK_JOBS_MAX, &jobs) || !st_take_text(&order, ":"))
        return cli_error(c, STRATA_USAGE, NULL, "--tidy takes JOBS:TASK");

    struct task_trees trees;
    if (cli_open(c) != 0 || !task_trees_find(cli_host(c), &trees))
        return c->status;

    struct spare_trees spare = {.h = cli_host(c),
                                .trees = &trees,
                                .setup = cli_value(c, &opt_run_setup),
                                .goes_on = is_not_asked_to_end,
                                .jobs = (unsigned)jobs};
    host_watch_signals();
    spare_tree_remove(&spare, order.p);
    return 0;
}

static int cmd_land(struct cli *c)
{
    if (cli_given(c, &opt_tidy))
        return tidy_for_run(c);
    if (open_as_lander(c) != 0)
        return c->status;

    /* Such a worktree has a repository of its own, so work would land on the wrong branch. */
    char root[STRATA_PATH_SIZE];
    if (strata_work_tree(host_dir(cli_host(c)), root) && st_tree_is_confined(root))
        return cli_error(c, STRATA_DENIED, "run it in the project's directory",
                         "`strata land` cannot run in a sandboxed worktree");
    cli_refresh_ledger(c);

    bool is_on_its_own = !cli_given(c, &opt_of_run) && !cli_given(c, &opt_ahead);
    int code = is_on_its_own ? st_composed_follow_rule(c->s) : STRATA_OK;
    if (code != STRATA_OK)
        return cli_fail(c, code);

    int status = is_on_its_own ? cli_start_nights(c, NULL, false) : 0;
    if (status != 0)
        return status;

    struct land_output output = {.c = c, .events = cli_array(c)};
    struct landing_options options = {.follows = cli_given(c, &opt_follow),
                                      .wait_ms = cli_ms(c, &opt_wait, 0),
                                      .ask_pause_ms = read_ask_pause_ms(),
                                      .serves_run = cli_given(c, &opt_of_run),
                                      .run_setup = cli_value(c, &opt_run_setup),
                                      .order_ahead = cli_value(c, &opt_ahead),
                                      .run_link = read_run_link(c),
                                      .arg = &output,
                                      .command_ahead = command_ahead,
                                      .report = print_event,
                                      .set_up_merge_driver = set_up_merge_driver};

    struct landing_summary summary;
    status = landing_work(cli_host(c), &options, &summary);
    if (status == 0 && is_on_its_own && summary.done_count > 0)
        spare_trees_remove_landed(cli_host(c));

    bool has_summary = !options.follows && options.order_ahead == NULL;
    return status != 0 || !has_summary ? status : summarise(&output, &summary);
}

/* clang-format off */
const struct cli_command cli_land_commands[] = {
    {"land", "", 0, 0, {&opt_follow, &opt_ahead, &opt_of_run, &opt_run_setup, &opt_run_link, &opt_tidy},
     "run the merge queue: check finished tasks, and merge them",
     "Under `strata rules --land BRANCH` or `--check COMMAND`, a finished task waits for this "
     "command. It takes such tasks by priority, then the oldest first, until none is left. For "
     "each, it merges the work in a separate worktree, runs the setup and the check there, and "
     "advances the target branch. Then the task is done. `strata output TASK` shows the check's "
     "output, also while it runs.\n\n"
     "After a conflict or a failed check, the task goes back to its agent, and the queue goes on. "
     "If the target branch itself fails the check, only a task that fixes it can land. If the "
     "check cannot run or Git fails, Strata tries three times. Both problems then appear in "
     "`strata pending`.\n\n"
     "If the target branch is checked out, Strata updates that worktree. It never discards your "
     "edits: the task waits until they are out of the way.\n\n"
     "Under `rules --via`, the result goes to a pull request instead, and the task is done when "
     "the forge has merged that. This command asks the forge immediately; with --follow or --wait, "
     "it asks again about once a minute.\n\n"
     "It is safe to run several `land` processes, or to kill one: the next continues.\n\n"
     "The exit code is 0 if the queue is empty, even if tasks went back. Otherwise it is 3 if the "
     "target branch fails the check, 4 if this machine lacks the rule's target branch or check, 5 "
     "if edits are in the way or pull requests are open, and 6 if the check cannot run or Git "
     "fails. With --wait, it keeps retrying for that long. With --follow and --json, it prints one "
     "event on each line.",
     {{"strata land", "work the queue until it is empty"},
      {"strata land --follow", "keep running"},
      {"strata land --wait 10m", "wait for your edits to be committed, or for a fix of the target branch"}},
     cmd_land, CLI_COLLECTS | CLI_AWAITS_WORK},
    {0},
};
/* clang-format on */
