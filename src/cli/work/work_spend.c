/* work_spend.c - what a worker does when its budget grants a run, or refuses one. */
#include "cli/work/worker.h"
#include "host/retrying.h"
#include "output/budget_output.h"

/* The ledger does not record a refusal. So this fact lets `pending` tell why the work has stopped. */
static int stop_for_budget(struct worker *w, const strata_error *why)
{
    strata_decimal amount = strata_amount_text(w->budget.amount);
    strata_op wanted = {STRATA_SET, ST_BUDGET_WANTED_ENTITY, w->budget.name, amount.text,
                        .value_size = STRATA_NUL};
    if (why->code == STRATA_DENIED && w->budget.amount > 0)
        (void)strata_write(w->c->s, &wanted, 1, 0, NULL, NULL);
    return cli_fail_with(w->c, why->code, why);
}

int work_check_budget(struct worker *w)
{
    uint64_t since_ms = st_clock_ms(ST_CLOCK_AWAKE);
    int code;
    do
        code = work_budget_check(&w->budget, NULL);
    while (host_try_again(cli_host(w->c), code, since_ms, cli_ms(w->c, &opt_wait, UINT64_MAX)));
    strata_error why = *reach_last_error(w->c->s);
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
int work_check_new_keys(struct worker *w)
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
                           .id = w->attempt.task.id,
                           .token = w->attempt.task.token,
                           .state = "failed",
                           .text = why.message,
                           .text_size = STRATA_NUL};
    if (code == STRATA_DENIED && !w->attempt.is_review &&
        work_budget_check(&w->budget, w->attempt.task.id) == STRATA_DENIED &&
        work_budget_check(&w->budget, NULL) == STRATA_OK) {
        work_tally_add(&w->tally, w->attempt.task.id, WORK_FAILED);
        work_show(w, RUN_FAILED, why.message);
        code = strata_task_finish(s, &end, NULL);
        return code == STRATA_OK || code == STRATA_CONFLICT ? 0 : cli_fail(w->c, code);
    }
    work_give_back(w, "its cost could not be set aside");
    if (code == STRATA_DENIED && w->shares_budget) {
        w->attempt.report.news = JOB_NOTHING;
        return 0;
    }
    if (code == STRATA_OK)
        return cli_error(w->c, STRATA_DENIED, "see: strata pending",
                         "the spend %s waits for a person", w->budget.key);
    if (code == STRATA_DENIED)
        return stop_for_budget(w, &why);
    return code == STRATA_TIMEOUT ? 0 : cli_fail_with(w->c, code, &why);
}

int work_spend_begin(struct worker *w, bool *granted)
{
    int code = work_budget_begin(&w->budget, w->attempt.task.id, w->run + w->spends++);
    *granted = code == STRATA_OK && w->budget.grant.answer == STRATA_OP_RUN;
    if (code == STRATA_NO_SPACE && host_try_again(cli_host(w->c), code, 0, 0)) {
        work_give_back(w, "the disk was full");
        return 0;
    }
    return *granted ? 0 : pass_over(w, code);
}

/* Without a cost and without --up-to, the worker would never reach the limit. So it stops. */
int work_spend_end(struct worker *w, uint64_t cost, bool succeeded)
{
    uint64_t since_ms = st_clock_ms(ST_CLOCK_AWAKE);
    int code;
    do
        code = work_budget_end(&w->budget, cost);
    while (host_try_again(cli_host(w->c), code, since_ms, HOST_PATIENCE_MS));
    if (code != STRATA_OK)
        return cli_fail(w->c, code);
    if (w->budget.name == NULL || cost != STRATA_AMOUNT_NONE)
        return 0;
    cli_warn(w->c,
             "task %s printed no cost in the unit of the budget; to record it: strata spend settle "
             "%s COST",
             w->attempt.task.id, w->budget.key);

    /* One crash must not end a night. If all runs fail, the leader stops them. */
    bool may_have_crashed = !succeeded && (w->budget.amount > 0 || w->settings->knows_not_now);
    if (cli_given(w->c, &opt_work_up_to) || may_have_crashed)
        return 0;
    return cli_error(
        w->c, STRATA_USAGE,
        w->budget.costs.found[COST_DOLLARS]
            ? "it printed US dollars: say with --rate what a dollar is in the budget's unit"
            : "let the agent print JSON; see: strata help work",
        "the worker stops, because it cannot count its costs");
}
