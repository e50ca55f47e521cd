/*
 * worker_budget.h - `work --budget`: each run of the command is a spend, whose cost is in its output.
 * Without that option, the functions do nothing. Each `int` is a code of strata.h.
 *
 * If a client can stop itself, its spend sets a *share* of the budget aside, and the client gets that as its
 * limit. The ledger never sets aside more than is left, so that bounds the jobs of all runs together.
 */
#ifndef ST_RUN_WORKER_BUDGET_H
#define ST_RUN_WORKER_BUDGET_H

#include "api/internal/budget_left.h"
#include "runner/clients/agent_costs.h"
#include "runner/scheduler/run.h"

/* With a client's name behind it, the budget of a run without --budget. */
#define RUN_BUDGET_PREFIX "run-"
/* The keys of the spends of attempts and plans begin with this. */
#define WORK_KEY_PREFIX "work-"

struct work_budget {
    struct host *h;
    const char *name, *command;
    const struct client *client;
    uint64_t amount; /* to set aside: --up-to, or else the highest recent cost */
    bool amount_is_fixed;
    bool awaits_recall; /* the next check raises the amount to the cost of earlier attempts */
    uint64_t rate, ask_above, limit;
    char unit[STRATA_NAME_SIZE_MAX + 1];
    enum cost_measure measure;
    struct st_budget_left left; /* at the last check */
    uint64_t stopped_cost;      /* of the last run, if its share has stopped it */
    /* Of the current run. */
    bool is_for_review;   /* then a share may be the last of the budget, even below `amount` */
    uint64_t share;       /* set aside instead of `amount`; 0: the client cannot stop itself */
    uint64_t dollars_max; /* the share in dollars; 0: none, or the user's own limit is lower */
    char key[STRATA_NAME_SIZE_MAX + 1];
    strata_op_answer grant;
    struct agent_costs costs;
    bool is_assumed; /* the command was stopped before it reported a cost */
};

struct work_budget work_budget_of(struct host *h, const struct budget_settings *settings);
/* The same for attempts at tasks, whose estimate starts from the budget's earlier ones. */
struct work_budget work_budget_of_attempts(struct host *h, const struct budget_settings *settings);
/* What a budget with this unit counts. */
enum cost_measure work_measure_of(const char *unit);
/* Whether another run fits. `task` may be NULL. */
int work_budget_check(struct work_budget *b, const char *task);
/* After a check that has passed: sets the share, as one of so many that may be in use at the same time. */
void work_budget_divide(struct work_budget *b, const char *const *arguments, uint64_t share_count);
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
[[nodiscard]] int work_budget_end(struct work_budget *b, uint64_t cost);

#endif
