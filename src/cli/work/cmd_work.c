/*
 * cmd_work.c - `work -- COMMAND`: a worker loop for commands in any language.
 *
 * Each task is claimed for a short term, which is renewed while the command lives, and with the
 * worker's run file, which the command inherits: when both have died, the task is free at once;
 * when the worker is stopped, as soon as the term has passed. A command whose worker died, or whose
 * term could not be renewed, is ended before the term is (watchdog.h).
 */
#include "cli/base/child.h"
#include "cli/work/work_budget.h"
#include "cli/work/work_directory.h"
#include "cli/work/work_patience.h"
#include "cli/work/work_tally.h"
#include "output/budget_output.h"
#include "output/task_output.h"
#include "store/system/file_replace.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

static const struct cli_option opt_tasks_max = {"--limit", 'n', "N", "stop after N attempts", 0};
static const struct cli_option opt_assigned = {
    "--assigned", 0, NULL,
    "if this copy does not decide, wait for tasks that are assigned to you here", 0};

#define TERM_MS_DEFAULT 30000
/* How long one look for work waits before signals are looked at. */
#define WAIT_STEP_MS 1000
/* How soon the worker notices that its task was cancelled, or has timed out. */
#define CHECK_MS 500

struct worker {
    struct cli *c;
    uint64_t run;
    int run_fd;
    const char *checkpoint;      /* path of the file */
    struct st_file_stamp stored; /* of that file, when it was stored last */
    strata_task_taken task;
    struct child_term term; /* of the task's claim; an assigned task has no token and no term */
    uint64_t renewed_ms;
    bool retries;       /* a failure gives the task back */
    struct child child; /* the command */
    strata_error why;   /* if child.stop is set */
    struct work_tally tally;
    uint64_t spends;
    struct work_budget budget;
};

/* --- checkpoints ------------------------------------------------------------------------------ */

/* Stores what the command has written since the last look. False: the disk is full, so try again. */
static bool store_checkpoint(struct worker *w)
{
    struct st_file_stamp now = st_file_stamp_follow(w->checkpoint);
    if (now.inode == 0 || (now.size == w->stored.size && now.mtime_ns == w->stored.mtime_ns))
        return true;
    size_t n;
    char *text = st_file_read(w->checkpoint, STRATA_VALUE_SIZE_MAX + 1, &n);
    if (text == NULL)
        return true;
    uint64_t asked_ms = st_clock_ms(ST_CLOCK_BOOT);
    int code = strata_task_checkpoint(w->c->s, w->task.id, w->task.token, text, n, w->term.ms);
    free(text);
    if (code == STRATA_NO_SPACE)
        return false;

    if (w->task.token != 0)
        child_term_renewed(&w->term, code, asked_ms);
    if (code != STRATA_OK && code != STRATA_CONFLICT)
        cli_warn(w->c, "the checkpoint of %s was not kept: %s", w->task.id,
                 strata_last_error(w->c->s)->message);
    w->stored = st_file_stamp_follow(w->checkpoint);
    return true;
}

/* --- the budget ------------------------------------------------------------------------------- */

/* The ledger does not record a refusal. So this fact lets `pending` tell why the work has stopped. */
static int stop_for_budget(struct worker *w, const strata_error *why)
{
    strata_decimal amount = strata_amount_text(w->budget.amount);
    strata_op wanted = {STRATA_SET, OUT_BUDGETS_WANTED, w->budget.name, amount.text,
                        .value_size = STRATA_NUL};
    if (why->code == STRATA_DENIED && w->budget.amount > 0)
        (void)strata_write(w->c->s, &wanted, 1, 0, NULL, NULL);
    return cli_fail_with(w->c, why->code, why);
}

static int check_budget(struct worker *w)
{
    uint64_t since_ms = st_clock_ms(ST_CLOCK_AWAKE);
    int code;
    do
        code = work_budget_check(&w->budget, NULL);
    while (work_try_again(w->c, code, since_ms, cli_ms(w->c, &opt_wait, UINT64_MAX)));
    strata_error why = *strata_last_error(w->c->s);
    if (code != STRATA_OK)
        return code == STRATA_DENIED ? stop_for_budget(w, &why) : cli_fail(w->c, code);
    if (w->budget.amount <= w->budget.ask_above)
        return 0;
    return cli_error(w->c, STRATA_DENIED,
                     "a worker cannot wait for approvals; use a lower --up-to, or another budget",
                     "a task may cost %s, but a person approves above %s",
                     strata_amount_text(w->budget.amount).text,
                     strata_amount_text(w->budget.ask_above).text);
}

/* Each run has a new key. If such keys start in doubt, no answer to one of them helps the worker. */
static int check_new_keys(struct worker *w)
{
    strata_coordinator k;
    if (w->budget.name == NULL || strata_coordinator_get(w->c->s, &k) != STRATA_OK || !k.doubt)
        return 0;
    return cli_error(w->c, STRATA_DENIED,
                     "a person ends that with `strata coordinator clear`; see: strata pending",
                     "after a forced move or a restore, each new spend is in doubt");
}

/* Nothing was set aside for the task. If only its own limit is in the way, it fails. */
static int pass_over(struct worker *w, int code)
{
    strata *s = w->c->s;
    strata_error why = *strata_last_error(s);
    strata_task_end end = {.size = sizeof end,
                           .id = w->task.id,
                           .token = w->task.token,
                           .state = "failed",
                           .text = why.message,
                           .text_size = STRATA_NUL};
    if (code == STRATA_DENIED && work_budget_check(&w->budget, w->task.id) == STRATA_DENIED &&
        work_budget_check(&w->budget, NULL) == STRATA_OK) {
        work_tally_add(&w->tally, w->task.id, WORK_FAILED);
        code = strata_task_finish(s, &end, NULL);
        return code == STRATA_OK || code == STRATA_CONFLICT ? 0 : cli_fail(w->c, code);
    }
    (void)strata_task_release(s, w->task.id, w->task.token);
    if (code == STRATA_OK)
        return cli_error(w->c, STRATA_DENIED, "see: strata pending",
                         "the spend %s waits for a person", w->budget.key);
    if (code == STRATA_DENIED)
        return stop_for_budget(w, &why);
    return code == STRATA_TIMEOUT ? 0 : cli_fail_with(w->c, code, &why);
}

/* Without a cost and without --up-to, the worker would never reach the limit. So it stops. */
static int end_spend(struct worker *w, uint64_t cost, bool succeeded)
{
    uint64_t since_ms = st_clock_ms(ST_CLOCK_AWAKE);
    int code;
    do
        code = work_budget_end(&w->budget, cost);
    while (work_try_again(w->c, code, since_ms, WORK_PATIENCE_MS));
    if (code != STRATA_OK)
        return cli_fail(w->c, code);
    if (w->budget.name == NULL || cost != STRATA_AMOUNT_NONE)
        return 0;
    cli_warn(w->c,
             "task %s printed no cost in the unit of the budget; to record it: strata spend settle "
             "%s COST",
             w->task.id, w->budget.key);
    if (cli_given(w->c, &opt_work_up_to) || (!succeeded && w->budget.amount > 0))
        return 0;
    return cli_error(
        w->c, STRATA_USAGE,
        w->budget.costs.found[COST_DOLLARS]
            ? "it printed US dollars: say with --rate what a dollar is in the budget's unit"
            : "let the agent print JSON; see: strata help work",
        "the worker stops, because it cannot count its costs");
}

/* --- one task --------------------------------------------------------------------------------- */

/* A command may hand in its task itself. It can then go on until the next renewal. */
static bool is_called_off(struct worker *w)
{
    strata_task t;
    if (strata_task_check(w->c->s, w->task.id, w->task.token) != STRATA_CONFLICT)
        return false;
    w->why = *strata_last_error(w->c->s);
    return strata_task_get(w->c->s, w->task.id, &t) != STRATA_OK ||
           (strcmp(t.state, "done") != 0 && strcmp(t.state, "review") != 0);
}

static void tick(void *arg)
{
    struct worker *w = arg;
    uint64_t now_ms = st_clock_ms(ST_CLOCK_BOOT);
    w->child.stop = (w->task.token == 0 || now_ms < w->term.until_ms) && is_called_off(w);
    if (w->child.stop || now_ms - w->renewed_ms < w->term.ms / 6)
        return;
    w->renewed_ms = now_ms;
    (void)store_checkpoint(w);
    if (w->task.token == 0 || w->term.lost)
        return;
    uint64_t asked_ms = st_clock_ms(ST_CLOCK_BOOT);
    int code = strata_task_renew(w->c->s, w->task.id, w->task.token, w->term.ms);
    child_term_renewed(&w->term, code, asked_ms);
}

/* The task as JSON, as the command's standard input. */
static int give_input(struct worker *w, const strata_task_details *d)
{
    json_t *o = out_json_task_details(d);
    char *text = o != NULL ? json_dumps(o, JSON_COMPACT | JSON_PRESERVE_ORDER) : NULL;
    json_decref(o);
    bool bad;
    do
        bad = text == NULL || !st_input_replace(text);
    while (bad && work_wait_for_room(w->c));
    free(text);
    return bad ? cli_error(w->c, STRATA_IO, NULL, "cannot give the task to the command: %s",
                           strerror(errno))
               : 0;
}

/* After a failed attempt, the rules of the task decide whether it gets another one. */
static enum work_outcome outcome_of(struct worker *w, bool done)
{
    strata_task t;
    if (done)
        return WORK_DONE;
    bool given_back =
        w->retries && strata_task_get(w->c->s, w->task.id, &t) == STRATA_OK && !t.finished;
    return given_back ? WORK_GIVEN_BACK : WORK_FAILED;
}

/* Reports the end. What the command printed is the result. */
static int finish(struct worker *w, struct child *child)
{
    char reason[64];
    bool accepted, done = child->process.status == 0 && !child->timed_out;
    strata_task_end end = {.size = sizeof(end),
                           .id = w->task.id,
                           .token = w->task.token,
                           .retry_in_ms = cli_ms(w->c, &opt_retry_in, 0),
                           .state = done         ? "done"
                                    : w->retries ? "retry"
                                                 : "failed"};
    (void)snprintf(reason, sizeof(reason),
                   child->process.signal != 0 ? "ended by signal %d" : "exit status %d",
                   child->process.signal != 0 ? child->process.signal : child->process.status);
    if (child->timed_out)
        strcpy(reason, "timed out");
    end.text = done ? child->out.p : reason;
    end.text_size = done ? child->out.n : strlen(reason);
    while (done && end.text_size > 0 && end.text[end.text_size - 1] == '\n')
        end.text_size--;
    uint64_t since_ms = st_clock_ms(ST_CLOCK_AWAKE);
    int code;
    do
        code = strata_task_finish(w->c->s, &end, &accepted);
    while (work_try_again(w->c, code, since_ms, WORK_PATIENCE_MS));
    strata_error why = *strata_last_error(w->c->s);
    cli_notices(w->c);
    work_tally_add(&w->tally, w->task.id, outcome_of(w, done));
    if (code == STRATA_CONFLICT) {
        cli_warn(w->c, "%s", why.message);
        return 0;
    }
    return code == STRATA_OK ? 0 : cli_fail_with(w->c, code, &why);
}

/* Finishes the task, or gives it back, after its command has ended. */
static int conclude(struct worker *w, struct child *child)
{
    const struct st_process *p = &child->process;
    if (child->stop) {
        cli_warn(w->c, "%s; the command was stopped", w->why.message);
        work_tally_add(&w->tally, w->task.id, WORK_FAILED);
        return 0;
    }
    bool keeps_task = p->error == 0 && !w->term.lost;
    while (keeps_task && !store_checkpoint(w) && work_try_again(w->c, STRATA_NO_SPACE, 0, 0))
        continue;
    if (p->error == 0 && w->term.lost) {
        cli_warn(w->c, "%s was lost: its claim could not be renewed in time; the command was ended",
                 w->task.id);
        return 0;
    }
    if (p->error == 0 && (work_end_asked == 0 || p->status == 0))
        return finish(w, child);
    (void)strata_task_release(w->c->s, w->task.id, w->task.token);
    return child_refuse(w->c, p->argv[0], p->error);
}

static int run_child(struct worker *w)
{
    w->child.output = strata_output_begin(w->c->s, STRATA_OUTPUT_TASK, w->task.id);
    agent_costs_begin(&w->budget.costs);
    bool succeeded = child_run(w->c, &w->child);
    agent_costs_end(&w->budget.costs);
    if (w->child.process.forwarded != 0)
        work_end_asked = w->child.process.forwarded;
    work_watch_signals();
    strata_output_end(w->child.output, succeeded && !w->child.stop);
    /* The cost comes first, because the end of the task lets other workers start. */
    uint64_t cost = w->child.process.error != 0 ? 0 : work_budget_cost(&w->budget);
    (void)work_budget_end(&w->budget, cost);
    int status = conclude(w, &w->child);
    child_release(&w->child);
    w->child = (struct child){0};
    return status != 0 ? status : end_spend(w, cost, succeeded);
}

static int run_command(struct worker *w, const strata_task_details *d)
{
    char agent[128], id[128], title[4200], fence[64], file[ST_PATH_SIZE + 32];
    (void)snprintf(agent, sizeof(agent), "STRATA_AGENT=%s", w->c->agent);
    (void)snprintf(id, sizeof(id), "STRATA_TASK=%s", w->task.id);
    (void)snprintf(title, sizeof(title), "STRATA_TASK_TITLE=%.4096s", d->task.title);
    (void)snprintf(fence, sizeof(fence), "STRATA_FENCE=%" PRIu64, w->task.token);
    (void)snprintf(file, sizeof(file), "STRATA_CHECKPOINT=%s", w->checkpoint);
    char amount[64];
    (void)snprintf(amount, sizeof(amount), "STRATA_AMOUNT=%s",
                   strata_amount_text(w->budget.amount).text);
    const char *const environment[] = {
        agent, id, title, fence, file, cli_given(w->c, &opt_work_up_to) ? amount : NULL, NULL};
    w->child = (struct child){
        .process = {.argv = w->c->args, .environment = {environment}, .inherit_fd = w->run_fd},
        .term = w->task.token != 0 ? &w->term : NULL,
        .timeout_ms = w->task.token == 0 ? d->rules.timeout_ms : 0, /* a claim times out itself */
        .tick = tick,
        .tick_arg = w,
        .tick_ms = w->term.ms / 5 < CHECK_MS ? w->term.ms / 5 : CHECK_MS,
        .failure_stops = true,
        .keep = STRATA_VALUE_SIZE_MAX + 1,
        .costs = w->budget.name != NULL ? &w->budget.costs : NULL,
    };
    /* This ends the loan of the details. */
    int code = work_budget_begin(&w->budget, w->task.id, w->run + w->spends++);
    if (code == STRATA_NO_SPACE && work_try_again(w->c, code, 0, 0)) {
        (void)strata_task_release(w->c->s, w->task.id, w->task.token);
        return 0;
    }
    if (code != STRATA_OK || w->budget.grant.answer != STRATA_OP_RUN)
        return pass_over(w, code);
    return run_child(w);
}

static int do_task(struct worker *w)
{
    strata_task_details d = {.size = sizeof d};
    uint64_t since_ms = st_clock_ms(ST_CLOCK_AWAKE);
    int code;
    do
        code = strata_task_describe(w->c->s, w->task.id, STRATA_DETAILS_CODE, &d);
    while (work_try_again(w->c, code, since_ms, WORK_PATIENCE_MS));
    if (code != STRATA_OK)
        return cli_fail(w->c, code);
    for (size_t i = 0; i < d.missing_count; i++)
        cli_warn(w->c, "this work tree lacks the commit of task %s; see `strata show %s`",
                 d.missing[i].task, w->task.id);
    w->retries = cli_given(w->c, &opt_retry_in) || d.rules.attempts != 0;
    struct st_str checkpoint = {d.task.checkpoint, d.task.checkpoint_size};
    while (!st_file_write(w->checkpoint, ST_FILE_OVERWRITE, checkpoint) && work_wait_for_room(w->c))
        continue;
    w->stored = st_file_stamp_follow(w->checkpoint);
    int status = give_input(w, &d);
    if (status != 0)
        return status;

    if (w->task.token != 0 && st_clock_ms(ST_CLOCK_BOOT) >= w->term.until_ms) {
        cli_warn(w->c, "%s was lost: its term ended before the command could start", w->task.id);
        return 0;
    }
    return run_command(w, &d);
}

/* --- the loop --------------------------------------------------------------------------------- */

static bool another_copy_decides(struct worker *w, int code)
{
    return code == STRATA_UNAVAILABLE && strata_coordinator_here(w->c->s) == STRATA_UNAVAILABLE;
}

static int cannot_take(struct worker *w, int code)
{
    strata_error why = *strata_last_error(w->c->s);
    if (another_copy_decides(w, code))
        cli_note(w->c, "with --assigned, the worker waits here for tasks that are assigned to it");
    return cli_fail_with(w->c, code, &why);
}

/* STRATA_TIMEOUT: nothing was ready for as long as one is willing to wait. */
static int take(struct worker *w)
{
    strata_task_query query = {
        .size = sizeof query, .channel = cli_value(w->c, &opt_channel), .agent = w->c->agent};
    uint64_t since_ms = st_clock_ms(ST_CLOCK_AWAKE), wait_ms = cli_ms(w->c, &opt_wait, UINT64_MAX);
    for (uint64_t left = wait_ms;;) {
        uint64_t step = left < WAIT_STEP_MS ? left : WAIT_STEP_MS;
        int code = strata_task_next(w->c->s, &query, step, w->term.ms, w->run, NULL, &w->task);
        w->term = child_term_begin(w->term.ms, w->task.left_ms);
        w->renewed_ms = st_clock_ms(ST_CLOCK_BOOT);
        if (cli_given(w->c, &opt_assigned) && another_copy_decides(w, code)) {
            strata_agent_sign(w->c->s, "next");
            st_sleep_ms(step);
            code = STRATA_TIMEOUT;
        }
        if (code != STRATA_TIMEOUT && work_try_again(w->c, code, since_ms, wait_ms))
            continue;
        left -= step;
        if (code != STRATA_TIMEOUT || work_end_asked != 0 || left == 0)
            return code;
    }
}

static int work(struct worker *w, uint64_t limit)
{
    struct work_directory directory;
    while (!work_directory_make(&directory, strata_state_dir(w->c->s)))
        if (!work_wait_for_room(w->c))
            return cli_cannot_write(w->c, strata_state_dir(w->c->s));
    w->checkpoint = cli_format(w->c, "%s/checkpoint", directory.path.text);
    int status = check_new_keys(w);
    (void)strata_beat(w->c->s, NULL);
    work_watch_signals();
    while (status == 0 && work_end_asked == 0 && (limit == 0 || w->tally.attempts < limit)) {
        status = check_budget(w);
        if (status != 0)
            break;
        int code = take(w);
        if (code == STRATA_TIMEOUT)
            break;
        status = code == STRATA_OK ? do_task(w) : cannot_take(w, code);
    }
    work_directory_remove(&directory);
    work_tally_end(&w->tally, w->c);
    return status;
}

static int cmd_work(struct cli *c)
{
    struct worker w = {.c = c, .run_fd = -1, .budget = work_budget_of(c)};
    w.term.ms = cli_ms(c, &opt_term, TERM_MS_DEFAULT);
    if (w.term.ms < 500)
        cli_usage(c, "--term is at least 500ms: a shorter one ends before its renewal");
    uint64_t limit = cli_number(c, "--limit", cli_value(c, &opt_tasks_max), 1000000000);
    child_refuse(c, c->args[0], child_check(c, c->args[0]));
    if (work_open(c) != 0)
        return c->status;

    int code;
    do
        code = strata_run_begin(c->s, &w.run, &w.run_fd);
    while (code == STRATA_NO_SPACE && work_try_again(c, code, 0, 0));
    int status =
        code == STRATA_OK || code == STRATA_UNAVAILABLE ? work(&w, limit) : cli_fail(c, code);
    if (w.run_fd >= 0)
        strata_run_end(c->s, w.run, w.run_fd);
    return status;
}

/* clang-format off */
const struct cli_command cli_work_commands[] = {
    {"work", "-- COMMAND [ARGUMENT ...]", 1, 4096,
     {&opt_channel, &opt_retry_in, &opt_term, &opt_tasks_max, &opt_work_budget, &opt_work_up_to,
      &opt_work_rate, &opt_assigned},
     "take tasks, and run a command for each",
     "The command gets the task as JSON on standard input. Its environment has STRATA_AGENT, "
     "STRATA_TASK, STRATA_TASK_TITLE and STRATA_FENCE (the claim's token). "
     "STRATA_CHECKPOINT names a file with "
     "the last checkpoint. What the command writes there becomes the new checkpoint.\n\n"
     "If the command exits with 0, the task is done, and the output is its result. Any other "
     "status fails the task or, with --retry-in or attempts left, gives it back. "
     "`strata output TASK` shows what the command printed last.\n\n"
     "If the task is cancelled, fails, times out or is taken over, the command's process group "
     "gets SIGTERM, and SIGKILL after 5 seconds.\n\n"
     "The worker renews the claim while the command runs, and the claim ends with the worker. If "
     "a renewal comes too late, the command is stopped. On SIGTERM, the worker forwards the "
     "signal and gives the task back.\n\n"
     "With --budget, the worker reads each task's cost from the JSON that a headless agent prints: "
     "USD, tokens or requests, by the budget's unit. Any command can print a line "
     "{\"strata_cost\": \"1.25\"}. If the next task does not fit, the worker exits with 114. "
     "Strata cannot stop a task at an amount: pass STRATA_AMOUNT, the value of --up-to, to the "
     "agent's own limit.\n\n"
     "With --wait, the worker exits when no task was ready for that long. Otherwise it keeps "
     "running. If the disk is full, the worker waits until there is room.\n\n"
     "On a copy that does not decide, the worker gets only tasks that are assigned to it there "
     "(`add --for AGENT@COPY`). If there is none, it exits with 116, unless you pass --assigned. It "
     "does not sync: new tasks arrive with `strata sync`.",
     {{"strata work --agent coder -- ./solve.sh", "keep running"},
      {"strata work --wait 0s -- ./solve.sh", "exit when no task is ready"},
      {"strata work --budget llm --up-to 2 -- claude -p --output-format json", "within a budget"}},
     cmd_work, CLI_WRAPS | CLI_AGENT},
    {0},
};
/* clang-format on */
