/* cmd_work.c - `work` and `run`: a command for each task, by one worker or by the jobs of a leader. */
#include "actions/output/task_output.h"
#include "api/internal/composed_rule.h"
#include "api/internal/remote_ledger.h"
#include "frontends/cli/common/remote_open.h"
#include "frontends/cli/coordination/cli_ledger.h"
#include "frontends/cli/run/run_branch_start.h"
#include "frontends/cli/run/run_budget.h"
#include "frontends/cli/run/run_chosen_tasks.h"
#include "frontends/cli/run/run_earlier_rules.h"
#include "frontends/cli/run/run_proposal.h"
#include "frontends/cli/run/run_rules_file.h"
#include "frontends/cli/run/run_screen.h"
#include "frontends/cli/run/run_try.h"
#include "frontends/cli/run/work_options.h"
#include "runner/host/child.h"
#include "runner/planner/plan_edits.h"
#include "runner/scheduler/preflight.h"

/* These need a leader, work trees, or files in the state. */
static void refuse_for_server(struct cli *c)
{
    static const struct cli_option *const options[] = {&opt_work_jobs,
                                                       &opt_work_dry_run,
                                                       &opt_work_setup,
                                                       &opt_work_trees,
                                                       &opt_work_not_now,
                                                       &opt_work_land,
                                                       &opt_work_reviews,
                                                       &opt_work_budget,
                                                       &opt_work_assigned,
                                                       &opt_work_link,
                                                       NULL};
    for (const struct cli_option *const *option = options; *option != NULL; option++)
        if (cli_given(c, *option))
            (void)cli_needs_state(c, cli_format(c, "work %s", (*option)->name));
}

static int note_task(void *has_task, const strata_task *t)
{
    (void)t;
    *(bool *)has_task = true;
    return 0;
}

/* With a misspelt channel, the whole night would run on the dearer model. */
static void warn_of_unused_models(struct cli *c, const struct work_settings *settings)
{
    for (size_t i = 0; i < settings->model_count; i++) {
        const char *pair = settings->models[i];
        const char *channel = cli_format(c, "%.*s", (int)strcspn(pair, "="), pair);
        strata_task_query query = {
            .size = sizeof query, .view = STRATA_TASKS_ALL, .channel = channel, .limit = 1};

        bool has_task = false;
        (void)strata_task_each(c->s, &query, note_task, &has_task);
        if (!has_task)
            cli_warn(c, "--model-for names the channel `%s`, but no task is in it",
                     say_shown(channel).text);
    }
}

static int only_try(struct cli *c, struct work_settings *settings)
{
    if (cli_open(c) != 0)
        return c->status;

    cli_refresh_ledger(c);
    warn_of_unused_models(c, settings);
    plan_warn_of_edits(cli_host(c));

    ST_AUTO(st_run_approval_end) struct st_run_approval approval = {0};
    struct trial_point of_file;
    int status = run_settle_rules_file(c, &approval, &of_file);
    if (status == 0)
        status = run_find_chosen_tasks(c, settings);
    if (status == 0 && of_file.result != TRIAL_HOPELESS)
        status = run_offer_earlier_rules(c);
    if (status == 0)
        status = run_offer_new_target(c);
    if (status == 0 && of_file.text == NULL)
        status = run_propose_rule(c, settings);
    if (status == 0)
        status = run_budget_choose(c, settings);
    if (status != 0)
        return status;

    int code = st_composed_follow_rule(c->s);
    return code == STRATA_OK ? run_try(c, settings, &of_file) : cli_fail(c, code);
}

static json_t *json_list(char *const *words)
{
    json_t *list = json_array();
    for (; *words != NULL; words++)
        list = out_json_append(list, cli_string(*words));
    return list;
}

static int print_preview(struct cli *c, const struct work_preview *preview)
{
    const struct headless_command *command = &preview->command;
    if (c->json)
        return cli_pack(c, "{s:o,s:o,s:o,s:o?}", "command", json_list(command->argv), "environment",
                        json_list(command->environment), "task", out_json_task_name(preview->task),
                        "input", preview->input != NULL ? cli_string(preview->input) : NULL);

    if (command->environment[0] != NULL)
        printf("env %s ", cli_shell_line(c, (const char *const *)command->environment));
    printf("%s\n", cli_shell_line(c, (const char *const *)command->argv));

    if (preview->input != NULL)
        printf("\n%s\n", preview->input);
    else
        cli_note(c, "no task is ready");
    return 0;
}

static int check_rules_file(struct cli *c, struct st_run_approval *approval)
{
    struct trial_point point;
    int status = run_settle_rules_file(c, approval, &point);
    if (status != 0 || point.text == NULL)
        return status;
    if (point.result == TRIAL_HOPELESS)
        return cli_error(c, STRATA_DENIED, point.remedy, "%s", point.text);

    cli_warn(c, "%s", point.text);
    cli_note(c, "%s", point.remedy);
    return 0;
}

static int only_preview(struct cli *c, struct work_settings *settings)
{
    if (cli_open(c) != 0)
        return c->status;

    cli_refresh_ledger(c);
    ST_AUTO(st_run_approval_end) struct st_run_approval approval = {0};
    int status = cli_given(c, &opt_work_rules_hash) ? check_rules_file(c, &approval) : 0;
    if (status == 0)
        status = run_find_chosen_tasks(c, settings);
    if (status == 0)
        status = run_budget_choose(c, settings);
    if (status == 0)
        status = run_preflight(cli_host(c), settings, true);
    if (status != 0)
        return status;

    warn_of_unused_models(c, settings);

    struct work_preview preview;
    status = work_preview_make(cli_host(c), settings, &preview);
    if (status != 0)
        return status;

    status = print_preview(c, &preview);
    headless_command_release(&preview.command);
    return status;
}

static bool may_start_agent(struct cli *c, const struct work_settings *settings)
{
    return settings->follows || run_may_get_work(cli_host(c), settings);
}

static int is_found(void *arg, const strata_budget *budget)
{
    (void)arg;
    (void)budget;
    return STRATA_OK;
}

/* People expect --budget to take an amount. So the hint shows how to give one a name. */
static int check_budget_exists(struct cli *c, const char *name)
{
    if (name == NULL || strata_budget_each(c->s, name, is_found, NULL) != STRATA_NOT_FOUND)
        return 0;

    const char *hint = "`strata budget` lists them, and `strata budget set` makes one";
    bool is_amount = name[strspn(name, "0123456789.")] == '\0';
    if (is_amount)
        hint = cli_format(c,
                          "--budget takes a name. Run `strata budget set llm %s USD`, and "
                          "pass: --budget llm",
                          name);
    return cli_refuse(c, STRATA_NOT_FOUND, hint, "there is no budget '%s'", say_shown(name).text);
}

static int prepare_to_lead(struct cli *c, struct work_settings *settings)
{
    int status = settings->is_run ? run_offer_earlier_rules(c) : 0;
    if (status == 0 && settings->has_trees)
        status = cli_start_nights(c, settings->setup, true);
    if (status == 0 && settings->is_run)
        plan_warn_of_edits(cli_host(c));
    if (status != 0)
        return status;

    bool expects_agents = settings->is_run && may_start_agent(c, settings);
    if (expects_agents) {
        warn_of_unused_models(c, settings);
        status = check_budget_exists(c, settings->budget.name);
    }
    if (status == 0 && expects_agents)
        status = run_offer_new_target(c);
    if (status == 0 && expects_agents)
        status = run_propose_rule(c, settings);

    /* Work that lands may make further tasks ready, so every run needs its budget. */
    if (status == 0)
        status = run_budget_choose(c, settings);
    if (status == 0)
        status = run_preflight(cli_host(c), settings, false);
    if (status == 0 && expects_agents)
        status = run_try_before_agents(c, settings);
    return status;
}

static int cmd_work(struct cli *c)
{
    if (remote_is_used())
        refuse_for_server(c);
    if (cli_given(c, &opt_work_rules_hash))
        cli_refuse_agents(c);

    struct work_settings settings = work_settings_of(c);
    struct run_screen screen = {.c = c, .settings = &settings};
    settings.display = run_display_on(&screen);
    if (!cli_given(c, &opt_work_link))
        sandbox_choose_default(settings.client);

    if (cli_given(c, &opt_work_try))
        return only_try(c, &settings);
    if (cli_given(c, &opt_work_dry_run))
        return only_preview(c, &settings);

    cli_refuse_program(c, settings.program, child_check(cli_host(c), settings.program));
    if (cli_open_with_room(c) != 0)
        return c->status;

    ST_AUTO(st_run_approval_end) struct st_run_approval approval = {0};
    if (cli_given(c, &opt_work_link))
        st_run_approval_share(c->s, &approval);

    if (!cli_given(c, &opt_term))
        settings.term_ms = st_lease_default_ms(c->s, settings.term_ms);

    bool leads = settings.has_leader && !cli_given(c, &opt_work_link);
    if (leads)
        cli_refresh_ledger(c);

    int status = run_find_chosen_tasks(c, &settings);
    if (status != 0)
        return status;
    if (!leads)
        return work_until_end(cli_host(c), &settings);

    status = settings.is_run ? check_rules_file(c, &approval) : 0;
    if (status == 0)
        status = prepare_to_lead(c, &settings);
    return status != 0 ? status : run_lead(cli_host(c), &settings, work_leader_name(c, &settings));
}

#define SHARED_OPTIONS                                                                             \
    &opt_work_jobs, &opt_work_channel, &opt_work_follow, &opt_work_dry_run, &opt_work_setup,       \
        &opt_work_template, &opt_work_attempts, &opt_retry_in, &opt_work_silence, &opt_term,       \
        &opt_work_limit, &opt_work_budget, &opt_work_up_to, &opt_work_rate, &opt_work_assigned,    \
        &opt_work_link

/* clang-format off */
const struct cli_command cli_work_commands[] = {
    {"work", "-- COMMAND [ARGUMENT ...]", 1, 4096,
     {SHARED_OPTIONS, &opt_work_trees, &opt_work_brief, &opt_work_not_now, &opt_work_land,
      &opt_work_reviews},
     "take tasks, and run a command for each",
     "The command gets the task as JSON on standard input. Its environment has STRATA_AGENT, "
     "STRATA_TASK, STRATA_TASK_TITLE, STRATA_TASK_KEY, STRATA_FENCE (the claim's fencing token) "
     "and, for a recurring task, STRATA_LAST_RESULT. STRATA_CHECKPOINT names a file with the "
     "last checkpoint. What the command writes there becomes the new checkpoint.\n\n"
     "If the command exits with 0, the task is done, and the output is its result. Any other "
     "exit code fails the task or, with --retry-in or attempts left, gives it back. `strata "
     "output TASK` shows what the command printed last.\n\n"
     "A task that is put on hold or gets an open dependency during its run is not done.\n\n"
     "If the task is cancelled, fails, times out or is taken over, the command's process group "
     "gets SIGTERM, and SIGKILL after 5 seconds.\n\n"
     "The worker renews the claim while the command runs, and the claim ends with the worker. If "
     "a renewal comes too late, the command is stopped. On SIGTERM, the worker forwards the "
     "signal and gives the task back.\n\n"
     "With --budget, the worker reads each task's cost from the JSON that a headless agent "
     "prints: USD, tokens or requests, by the budget's unit. Any command can print a line "
     "{\"strata_cost\": \"1.25\"}. If the next task does not fit, the worker exits with 114. "
     "Strata cannot stop a task at an amount: pass STRATA_AMOUNT, the value of --up-to, to the "
     "agent's own limit.\n\n"
     "With --wait, the worker exits when no task was ready for that long. Otherwise it keeps "
     "running. If the disk is full, the worker waits until there is room.\n\n"
     "If another replica has the ledger, the worker gets only tasks that are assigned to "
     "it here (`add --for AGENT@REPLICA`). If there is none, it exits with 116, unless you pass "
     "--assigned. It does not sync: new tasks arrive with `strata sync`.\n\n"
     "`strata run` is this command with --trees, --brief, --not-now, --land, --reviews, "
     "--attempts 3 and --silence 30m.",
     {{"strata work --agent coder -- ./solve.sh", "keep running"},
      {"strata work --wait 0s -- ./solve.sh", "exit when no task is ready"},
      {"strata work --budget llm --up-to 2 -- claude -p --output-format json", "within a budget"}},
     cmd_work, CLI_COLLECTS | CLI_WRAPS | CLI_AGENT | CLI_AWAITS_WORK},
    {"run", "CLIENT [ARGUMENT ...] | -- COMMAND [ARGUMENT ...]", 1, 4096,
     {SHARED_OPTIONS, &opt_work_task, &opt_work_try, &opt_work_model_for, &opt_work_rules_hash},
     "run agents unattended until the plan is finished",
     "CLIENT is one of " HEADLESS_NAMES ". It runs headless, once for each task, and may edit files, commit, run the check and use Strata's everyday commands. Further arguments reach the client; put -- before one that Strata has too. Any other command follows --. It gets a prompt in Markdown on standard input, and the environment that `strata help work` describes.\n\nWith a landing rule, each task gets its own worktree, based on the target branch. The ignored files that .worktreeinclude lists are copied into it, and --setup prepares it. What the agent leaves there is committed and landed. Without such a rule, the agent works in this directory; in a Git repository, several jobs share it only after `strata rules --land none`. Under a rule for reviews, another job reviews.\n\n--try starts no agent. It says whether the client, the budget, the target branch, the setup, the check and the repository's hooks would work, and exits with 0 or 1. Each run tries that before its first agent, but skips what has passed for the same files. At a terminal, in a repository without a landing rule, it first proposes one. If the project has a new or changed .strata.yaml, it shows that, and asks for approval.\n\nAn attempt fails if the agent exits with an error, is silent for too long, or changes nothing in its worktree. Exit code 75 or a usage limit uses no attempt: all jobs pause until the time that the client names, or for a while that begins at --retry-in (1m) and doubles. If three tasks fail quickly in a row, they get their attempts back, and the run stops with an item in `strata pending`.\n\nWithout --budget, the run counts against the budget named run-CLIENT, such as run-claude, if that exists. The proposal includes one. If the workspace has only other budgets in the client's unit, pass one of them, or --budget none. Claude Code stops itself at its share of the budget, and its task keeps its work and its attempt.\n\nThe first Ctrl-C lets the running jobs finish, and the second gives their tasks back. The same command continues later, also after a crash.\n\nThe run ends when only an operator can make progress, but waits through `strata pause`. It exits with 0 if all tasks are done, with 2 if it cannot start or count costs, with 4 at the limit of --budget, with 130 after a signal, and otherwise with 1.",
     {{"strata run claude --jobs 4 --budget llm", "four agents, within a budget"},
      {"strata run codex --setup 'npm ci' --model gpt-5", "prepare each worktree; choose a model"},
      {"strata run claude --try", "learn whether the run would work"},
      {"strata run claude --dry-run", "see the command and the first prompt"},
      {"strata run -- ./solve.sh", "any other command"}},
     cmd_work, CLI_COLLECTS | CLI_PASSES_ON | CLI_AWAITS_WORK},
    {0},
};
/* clang-format on */
