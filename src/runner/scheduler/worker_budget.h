/*
 * worker_budget.h - `work --budget`: each run of the command is a spend, whose cost is in its output.
 * Without that option, the functions do nothing. Each `int` is a code of strata.h.
 */
#ifndef ST_RUN_WORKER_BUDGET_H
#define ST_RUN_WORKER_BUDGET_H

#include "runner/clients/agent_costs.h"
#include "runner/scheduler/run.h"

/* With a client's name behind it, the budget of a run without --budget. */
#define RUN_BUDGET_PREFIX "run-"

struct work_budget {
    struct host *h;
    const char *name, *command;
    uint64_t amount; /* to set aside: --up-to, or else the highest recent cost */
    bool amount_is_fixed;
    bool awaits_recall; /* the next check raises the amount to the cost of earlier attempts */
    uint64_t rate, ask_above, limit;
    char unit[STRATA_NAME_SIZE_MAX + 1];
    enum cost_measure measure;
    /* Of the current run. */
    char key[STRATA_NAME_SIZE_MAX + 1];
    strata_op_answer grant;
    struct agent_costs costs;
    bool is_assumed; /* the command was stopped before it reported a cost */
};

struct work_budget work_budget_of(struct host *h, const struct budget_settings *settings);
/* The same for attempts at tasks, whose estimate starts from the budget's earlier ones. */
struct work_budget work_budget_of_attempts(struct host *h, const struct budget_settings *settings);
/* Whether another run fits. `task` may be NULL. */
int work_budget_check(struct work_budget *b, const char *task);
/* After STRATA_OK, the command may run if b->grant says so. `task` NULL: it plans. */
int work_budget_begin(struct work_budget *b, const char *task, uint64_t run);
/* The cost in b->costs, in the budget's unit, without what earlier runs of its conversations have
 * booked. STRATA_AMOUNT_NONE if there is none. */
uint64_t work_budget_cost(struct work_budget *b);
/* Whether that cost is in part a guess. */
bool work_budget_is_estimate(const struct work_budget *b);
/* A client adds up its cost at its end. So if it was stopped, a cost of 0 says nothing. */
bool work_cost_is_known(uint64_t cost, bool was_stopped);
/* The cost to book for a stopped command that has reported none; warns about `who`. It needs a budget. What --up-to
 * has set aside is an upper bound, and stays so: STRATA_AMOUNT_NONE. */
uint64_t work_budget_assume(struct work_budget *b, const char *who);
/* The estimate if no earlier cost is known. */
uint64_t work_budget_least_estimate(const struct work_budget *b);
/* Raises a counter that the report reads, also without a budget. */
void work_count_for_report(struct host *h, const char *counter, uint64_t amount);
/* Ends the spend. It can be repeated. */
int work_budget_end(struct work_budget *b, uint64_t cost);

#endif
