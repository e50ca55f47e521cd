/* worker_spend.c - what a worker does when its budget grants a run, or refuses one. */
#include "actions/output/budget_output.h"
#include "actions/output/summaries/report.h"
#include "runner/clients/client.h"
#include "runner/host/retrying.h"
#include "runner/scheduler/leader_process.h"
#include "runner/scheduler/worker.h"

#include <sys/param.h>

/* A round is lost only if another job sets money aside at the same moment. */
#define SHARE_ROUNDS_MAX 4

static int copy_budget(void *copy, const strata_budget *budget)
{
    *(strata_budget *)copy = *budget;
    return 1;
}

/* Whether the run counts against its client's default budget. The strings of `out` are not valid. */
static bool read_default_budget(struct worker *w, strata_budget *out)
{
    const struct client *client = w->settings->client;
    if (client == NULL)
        return false;

    const char *name = host_format(w->h, RUN_BUDGET_PREFIX "%s", client->name);
    return strcmp(w->budget.name, name) == 0 &&
           strata_budget_each(w->h->s, name, copy_budget, out) == STRATA_OK;
}

/* The ledger does not record a refusal. So this fact lets `pending` tell why the work has stopped. */
static int stop_for_budget(struct worker *w, const strata_error *why)
{
    strata_decimal amount = strata_amount_text(w->budget.amount);
    strata_op wanted = {STRATA_SET, ST_BUDGET_WANTED_ENTITY, w->budget.name, amount.text,
                        .value_size = STRATA_NUL};
    if (why->code == STRATA_DENIED && w->budget.amount > 0)
        (void)strata_write(w->h->s, &wanted, 1, 0, NULL, NULL);

    /* The library's hint is for an agent that wants to pay, but an operator reads this one. */
    strata_error shown = *why;
    strata_budget budget = {0};
    bool is_used_up = read_default_budget(w, &budget) && budget.left < MAX(w->budget.amount, 1);
    if (is_used_up && !budget.frozen && !budget.wrong_clock)
        (void)snprintf(
            shown.hint, sizeof shown.hint,
            "to continue now, raise the limit and run again: strata budget set %s AMOUNT",
            w->budget.name);

    int status = host_fail_with(w->h, shown.code, &shown);
    w->h->last_failure.is_budget = true;
    return status;
}

int work_check_budget(struct worker *w)
{
    uint64_t since_ms = st_clock_ms(ST_CLOCK_AWAKE);
    int code;
    do
        code = work_budget_check(&w->budget, NULL);
    while (host_try_again(w->h, code, since_ms, w->settings->patience_ms));
    strata_error why = *reach_last_error(w->h->s);
    if (code != STRATA_OK)
        return code == STRATA_DENIED ? stop_for_budget(w, &why) : host_fail(w->h, code);
    if (w->budget.amount <= w->budget.ask_above)
        return 0;
    return host_error(w->h, STRATA_DENIED,
                      "a worker cannot wait for approvals; use a lower --up-to, or another budget",
                      "a task may cost %s, but a spend above %s needs an operator's approval",
                      strata_amount_text(w->budget.amount).text,
                      strata_amount_text(w->budget.ask_above).text);
}

/* Each run has a new key. If such keys start in doubt, no answer to one of them helps the worker. */
int work_check_new_keys(struct worker *w)
{
    strata_coordinator k;
    if (w->budget.name == NULL || strata_coordinator_get(w->h->s, &k) != STRATA_OK || !k.doubt)
        return 0;
    return host_error(
        w->h, STRATA_DENIED,
        "an operator can end this with `strata coordinator clear`; see: strata pending",
        "after a forced coordinator move or a restore, each new spend is in doubt");
}

/* Nothing was set aside for the task. If only its own limit is in the way, it fails. */
static int pass_over(struct worker *w, int code)
{
    strata *s = w->h->s;
    strata_error why = *strata_last_error(s);
    strata_task_end end = {.size = sizeof end,
                           .id = w->attempt.task.id,
                           .token = w->attempt.task.token,
                           .state = "failed",
                           .text = why.message,
                           .text_size = STRATA_NUL};
    if (code == STRATA_DENIED && !w->attempt.is_review &&
        work_budget_check(&w->budget, w->attempt.task.id) == STRATA_DENIED &&
        work_budget_check(&w->budget, NULL) == STRATA_OK) {
        work_count(w, WORK_FAILED);
        work_show(w, RUN_FAILED, why.message);
        do
            code = strata_task_finish(s, &end, NULL);
        while (host_try_again(w->h, code, 0, 0));
        return code == STRATA_OK || code == STRATA_CONFLICT ? 0 : host_fail(w->h, code);
    }
    work_give_back(w, "its cost could not be set aside");
    if (code == STRATA_DENIED && (w->shares_budget || work_budget_is_in_use(w))) {
        w->attempt.report.outcome =
            (struct job_outcome){.news = JOB_NOTHING, .awaits_budget = true};
        return 0;
    }
    if (code == STRATA_OK)
        return host_error(w->h, STRATA_DENIED, "see: strata pending",
                          "the spend %s waits for an operator", w->budget.key);
    if (code == STRATA_DENIED)
        return stop_for_budget(w, &why);
    return code == STRATA_TIMEOUT ? 0 : host_fail_with(w->h, code, &why);
}

/* --- shares ----------------------------------------------------------------------------------- */

/* One for each task that may be worked on before this attempt ends. If they outnumber the jobs, one
 * share stays free, so that another run can start. */
static uint64_t count_shares(struct worker *w)
{
    uint64_t most = w->settings->jobs + 1;
    const struct work_settings of_all_tasks = {0};
    struct leader_outlook n = leader_outlook_read(w->h, &of_all_tasks, NULL, NULL);
    if (w->settings->follows || n.is_unread)
        return most;

    uint64_t landing = 0;
    (void)strata_landing_count(w->h->s, &landing);
    uint64_t active = MAX(n.ready + n.claimed + n.in_review, 1);
    bool may_free_others = active > 1 || landing > 0;
    uint64_t tasks = may_free_others ? active + n.waiting : active;
    return MIN(tasks, most);
}

int work_find_share(struct worker *w)
{
    const struct work_settings *settings = w->settings;
    if (settings->client == NULL || w->budget.name == NULL)
        return STRATA_OK;

    int code = work_budget_check(&w->budget, w->attempt.task.id);
    if (code == STRATA_OK)
        work_budget_divide(&w->budget, settings->arguments, count_shares(w));
    return code;
}

static int note_open_spend(void *tasks, const strata_spend *spend)
{
    if (spend->state == STRATA_SPEND_SET_ASIDE && spend->task[0] != '\0')
        (void)json_object_set_new(tasks, spend->task, json_true());
    return 0;
}

bool work_budget_is_in_use(struct worker *w)
{
    /* Only the leader of a run waits for other runs. */
    if (!w->settings->is_run)
        return false;

    json_auto_t *tasks = json_object();
    (void)strata_spend_each(w->h->s, w->budget.name, note_open_spend, tasks);

    /* The spend of a job that was killed stays open too, but its claim has ended. */
    for (void *at = json_object_iter(tasks); at != NULL; at = json_object_iter_next(tasks, at)) {
        const char *task = json_object_iter_key(at);
        strata_task t;
        bool is_running = strata_task_get(w->h->s, task, &t) == STRATA_OK &&
                          strata_task_stage(&t) == STRATA_STAGE_CLAIMED;
        if (is_running && strcmp(task, w->attempt.task.id) != 0)
            return true;
    }
    return false;
}

/* Another job may take its share between the two steps. Then the next round finds a smaller one. */
static int set_aside(struct worker *w)
{
    for (unsigned round = 1;; round++) {
        int code = work_find_share(w);
        if (code != STRATA_OK)
            return code;

        code = work_budget_begin(&w->budget, w->attempt.task.id, w->run + w->spends++);
        if (code != STRATA_DENIED || w->budget.share == 0 || round == SHARE_ROUNDS_MAX)
            return code;
    }
}

int work_spend_begin(struct worker *w, bool *granted)
{
    int code = set_aside(w);
    *granted = code == STRATA_OK && w->budget.grant.answer == STRATA_OP_RUN;
    if (host_try_again(w->h, code, 0, 0)) {
        work_give_back(w, "the disk was full");
        return 0;
    }
    return *granted ? 0 : pass_over(w, code);
}

/* --- the cost --------------------------------------------------------------------------------- */

static uint64_t cost_of_stopped(struct worker *w)
{
    struct work_budget *b = &w->budget;
    if (b->name != NULL)
        return work_budget_assume(b, host_format(w->h, "task %s", w->attempt.task.id));

    bool has_reported = false;
    for (enum cost_measure m = COST_DOLLARS; m < COST_MEASURES; m++)
        has_reported |= agent_costs_sum(&b->costs, m) > 0;
    if (w->settings->client != NULL && !has_reported)
        work_count_for_report(w->h, ST_STOPPED_COUNTER, 1);
    return STRATA_AMOUNT_NONE;
}

uint64_t work_spend_cost(struct worker *w)
{
    const struct child *child = &w->attempt.child;
    if (child->process.error != 0)
        return 0;

    uint64_t cost = work_budget_cost(&w->budget);
    bool was_stopped = child_was_stopped(child) || w->attempt.term.lost;

    /* Only a stop that costs something may be free of an attempt, or the task could start for ever. */
    bool has_used_share = w->attempt.result.is_at_spending_limit && w->budget.dollars_max != 0;
    w->budget.stopped_cost = has_used_share && cost != STRATA_AMOUNT_NONE ? cost : 0;
    if (work_cost_is_known(cost, was_stopped))
        return cost;

    bool is_not_now = w->settings->knows_not_now && work_is_not_now(w);
    bool has_only_waited = is_not_now && !w->attempt.result.has_stepped;
    if (has_only_waited)
        return 0;

    /* A usage limit or an outage in the middle of the work stops a client too. */
    return was_stopped || is_not_now ? cost_of_stopped(w) : STRATA_AMOUNT_NONE;
}

static void mark_estimate(struct worker *w, uint64_t cost)
{
    host_warn(w->h,
              "the client of task %s was stopped, and printed no cost, so %s tokens are an "
              "estimate; to correct it: strata spend settle %s COST",
              w->attempt.task.id, strata_amount_text(cost).text, w->budget.key);
    work_count_for_report(w->h, REPORT_ESTIMATE_COUNTER, cost);
}

/* A run with the default answers should finish, but not without a bound. So it goes on as with --up-to. */
static bool assume_cost(struct worker *w)
{
    strata_budget budget = {0};
    if (!read_default_budget(w, &budget))
        return false;

    uint64_t share = work_budget_least_estimate(&w->budget);
    if (w->budget.amount < share) {
        w->budget.amount = share;
        host_warn(w->h,
                  "each further attempt without a cost counts as %s of %s, but may cost more; "
                  "to choose the amount, pass --up-to",
                  strata_amount_text(share).text, strata_amount_text(budget.limit).text);
    }
    return true;
}

/* Without a cost and without --up-to, the worker would never reach the limit. So it stops. */
int work_spend_end(struct worker *w, uint64_t cost, bool succeeded)
{
    uint64_t since_ms = st_clock_ms(ST_CLOCK_AWAKE);
    int code;
    do
        code = work_budget_end(&w->budget, cost);
    while (host_try_again(w->h, code, since_ms, HOST_PATIENCE_MS));
    if (code != STRATA_OK)
        return host_fail(w->h, code);
    if (w->budget.name != NULL && work_budget_is_estimate(&w->budget))
        mark_estimate(w, cost);
    if (w->budget.name == NULL || cost != STRATA_AMOUNT_NONE)
        return 0;
    host_warn(
        w->h,
        "task %s printed no cost in the unit of the budget; to record it: strata spend settle "
        "%s COST",
        w->attempt.task.id, w->budget.key);

    /* One crash must not end a night. If all runs fail, the leader stops them. */
    bool may_have_crashed = !succeeded && (w->budget.amount > 0 || w->settings->knows_not_now);
    if (w->settings->budget.up_to != 0 || may_have_crashed || assume_cost(w))
        return 0;
    return host_error(
        w->h, STRATA_USAGE,
        w->budget.costs.found[COST_DOLLARS]
            ? "it printed US dollars: pass --rate to convert them to the budget's unit"
            : "let the agent print JSON; see: strata help work",
        "the worker stops, because it cannot count its costs");
}

void work_count_cost(struct worker *w)
{
    /* The most telling measure that the client has. */
    static const struct {
        enum cost_measure measure;
        const char *counter;
    } counters[] = {{COST_DOLLARS, ST_COST_COUNTER_PREFIX "USD"},
                    {COST_TOKENS, ST_COST_COUNTER_PREFIX "tokens"},
                    {COST_REQUESTS, ST_COST_COUNTER_PREFIX "requests"}};

    for (size_t i = 0; i < sizeof counters / sizeof *counters; i++) {
        uint64_t amount = agent_costs_sum(&w->budget.costs, counters[i].measure);
        if (amount == 0)
            continue;

        /* The screens show the end of a counter's name as the unit. So an estimate stays apart. */
        bool is_estimate = counters[i].measure == COST_TOKENS && w->budget.costs.is_estimate;
        const char *counter =
            is_estimate ? ST_COST_COUNTER_PREFIX "estimated-tokens" : counters[i].counter;
        work_count_for_report(w->h, counter, amount);
        return;
    }
}
