/* worker_budget.c - see worker_budget.h. */
#include "runner/scheduler/worker_budget.h"

#include "base/util/text_scan.h"
#include "engine/core/own_entities.h"
#include "runner/clients/client.h"
#include "runner/scheduler/conversation_costs.h"

#include <errno.h>
#include <inttypes.h>
#include <sys/param.h>

/* Only the latest attempts count, so that one costly task does not hold back all later runs. */
#define RECALLED_MAX 10
/* So many attempts without a cost use up the default budget. */
#define UNCOUNTED_ATTEMPTS_MAX 100

struct work_budget work_budget_of(struct host *h, const struct budget_settings *settings)
{
    return (struct work_budget){.h = h,
                                .name = settings->name,
                                .client = settings->client,
                                .command = settings->command,
                                .amount = settings->up_to,
                                .amount_is_fixed = settings->up_to != 0,
                                .rate = settings->rate};
}

struct work_budget work_budget_of_attempts(struct host *h, const struct budget_settings *settings)
{
    struct work_budget b = work_budget_of(h, settings);
    b.awaits_recall = !b.amount_is_fixed;
    return b;
}

static bool gets_share(const struct work_budget *b)
{
    bool can_stop = b->client != NULL && b->client->limit_option != NULL;
    return can_stop && b->name != NULL && b->measure == COST_DOLLARS;
}

struct recent_costs {
    uint64_t ring[RECALLED_MAX];
    char keys[RECALLED_MAX][STRATA_NAME_SIZE_MAX + 1];
    size_t count;
    bool has_shares;
};

static int note_cost(void *arg, const strata_spend *spend)
{
    struct recent_costs *recent = arg;
    bool is_attempt =
        st_text_starts(st_str_of(spend->key), WORK_KEY_PREFIX) && spend->task[0] != '\0';
    bool was_cut_short = recent->has_shares && spend->asked > 0 && spend->spent >= spend->asked;
    if (!is_attempt || spend->spent == 0 || was_cut_short)
        return 0;

    size_t at = recent->count++ % RECALLED_MAX;
    recent->ring[at] = spend->spent;
    (void)snprintf(recent->keys[at], sizeof recent->keys[at], "%s", spend->key);
    return 0;
}

/* It names the amount, so it no longer matches once an operator has corrected that. */
static const char *result_of_guess(struct host *h, uint64_t cost)
{
    return host_format(h, "its cost is an estimate of %s", strata_amount_text(cost).text);
}

/* A guess errs on the high side. As the estimate, it would keep later attempts from what is left. */
static bool is_guess(struct host *h, const char *key, uint64_t cost)
{
    strata_operation op;
    return strata_op_get(h->s, key, &op) == STRATA_OK &&
           st_str_equal((struct st_str){op.result, op.result_size},
                        st_str_of(result_of_guess(h, cost)));
}

/* With an estimate above the limit, or one that needs an approval, no attempt could ever correct it. */
static int recall_costs(struct work_budget *b)
{
    struct recent_costs recent = {.has_shares = gets_share(b)};
    int code = strata_spend_each(b->h->s, b->name, note_cost, &recent);
    if (code != STRATA_OK)
        return code;

    uint64_t highest = 0;
    for (size_t i = 0; i < RECALLED_MAX; i++)
        if (recent.ring[i] > highest && !is_guess(b->h, recent.keys[i], recent.ring[i]))
            highest = recent.ring[i];

    uint64_t possible = MIN(b->limit, b->ask_above);
    uint64_t estimate = MIN(highest, possible);
    b->amount = MAX(b->amount, estimate);
    b->awaits_recall = false;
    return STRATA_OK;
}

enum cost_measure work_measure_of(const char *unit)
{
    static const struct {
        const char *unit;
        enum cost_measure measure;
    } units[] = {{"USD", COST_DOLLARS},
                 {"$", COST_DOLLARS},
                 {"dollars", COST_DOLLARS},
                 {"tokens", COST_TOKENS},
                 {"requests", COST_REQUESTS}};
    for (size_t i = 0; i < sizeof units / sizeof *units; i++)
        if (strcasecmp(unit, units[i].unit) == 0)
            return units[i].measure;
    return COST_STATED;
}

static int take_settings(void *arg, const strata_budget *budget)
{
    struct work_budget *b = arg;
    b->measure = b->rate != 0 ? COST_DOLLARS : work_measure_of(budget->unit);
    b->ask_above = budget->ask_above;
    b->limit = budget->limit;
    (void)snprintf(b->unit, sizeof b->unit, "%s", budget->unit);
    return 1;
}

int work_budget_check(struct work_budget *b, const char *task)
{
    if (b->name == NULL)
        return STRATA_OK;
    int code = strata_budget_each(b->h->s, b->name, take_settings, b);
    if (code == STRATA_OK && b->awaits_recall)
        code = recall_costs(b);

    /* The estimate is that of a task. A review needs less, and finished work waits for it. */
    uint64_t needed = b->amount;
    if (code == STRATA_OK && b->is_for_review && gets_share(b) && !b->amount_is_fixed) {
        code = st_budget_check(b->h->s, b->name, 0, task, &b->left);
        needed = MIN(needed, b->left.unspent);
    }
    return code == STRATA_OK ? st_budget_check(b->h->s, b->name, needed, task, &b->left) : code;
}

/* amount * factor / divisor, rounded down, but at least 1. */
static uint64_t scaled(uint64_t amount, uint64_t factor, uint64_t divisor)
{
    ST_ASSERT(divisor > 0);
    long double exact = (long double)amount * factor / divisor;
    return exact < STRATA_AMOUNT_MAX ? MAX((uint64_t)exact, 1) : STRATA_AMOUNT_MAX;
}

/* A stop costs the agent its context. So the share is at least the estimate, and doubles after a stop. */
static uint64_t fair_share(const struct work_budget *b, uint64_t share_count)
{
    ST_ASSERT(share_count > 0 && !b->amount_is_fixed);
    uint64_t needed = MAX(b->amount, 2 * MIN(b->stopped_cost, STRATA_AMOUNT_MAX));
    uint64_t wanted = MAX(b->left.unspent / share_count, needed);
    uint64_t possible = MIN(b->left.free, b->ask_above);
    return MAX(MIN(wanted, possible), 1);
}

void work_budget_divide(struct work_budget *b, const char *const *arguments, uint64_t share_count)
{
    b->share = b->dollars_max = 0;
    if (!gets_share(b))
        return;

    uint64_t rate = b->rate != 0 ? b->rate : STRATA_AMOUNT_ONE;
    b->share = b->amount_is_fixed ? b->amount : fair_share(b, share_count);
    uint64_t dollars = scaled(b->share, STRATA_AMOUNT_ONE, rate);
    uint64_t own_limit = headless_own_limit(b->client, arguments);
    if (dollars < own_limit)
        b->dollars_max = dollars;
    else if (!b->amount_is_fixed)
        b->share = scaled(own_limit, rate, STRATA_AMOUNT_ONE);
}

int work_budget_begin(struct work_budget *b, const char *task, uint64_t run)
{
    /* The arguments may have a secret, so the ledger gets only the program. */
    strata_op_request r = {.size = sizeof r,
                           .key = b->key,
                           .command = b->command,
                           .task = task,
                           .budget = b->name,
                           .amount = b->share != 0 ? b->share : b->amount,
                           .up_to = true};
    b->costs.conversation_count = 0; /* a command that does not run has none */
    b->is_assumed = false;
    b->grant = (strata_op_answer){.answer = STRATA_OP_RUN};
    if (b->name == NULL)
        return STRATA_OK;
    (void)snprintf(b->key, sizeof b->key, WORK_KEY_PREFIX "%s-%" PRIx64,
                   task != NULL ? task : "plan", run);
    return strata_op_begin(b->h->s, &r, &b->grant);
}

uint64_t work_budget_cost(struct work_budget *b)
{
    enum cost_measure m = b->costs.found[COST_STATED] ? COST_STATED : b->measure;
    uint64_t product;
    if (!b->costs.found[m])
        return STRATA_AMOUNT_NONE;

    conversation_costs_recall(strata_state_dir(b->h->s), &b->costs);
    uint64_t sum = agent_costs_sum(&b->costs, m);
    if (m != COST_DOLLARS || b->rate == 0)
        return sum;
    if (__builtin_mul_overflow(sum, b->rate, &product))
        return STRATA_AMOUNT_NONE;
    return product / STRATA_AMOUNT_ONE + (product % STRATA_AMOUNT_ONE != 0);
}

bool work_cost_is_known(uint64_t cost, bool was_stopped)
{
    bool is_placeholder = was_stopped && cost == 0;
    return cost != STRATA_AMOUNT_NONE && !is_placeholder;
}

void work_count_for_report(struct host *h, const char *counter, uint64_t amount)
{
    strata_op op = {
        .kind = STRATA_COUNT, .entity = counter, .delta = (int64_t)MIN(amount, STRATA_DELTA_MAX)};
    if (strata_write(h->s, &op, 1, STRATA_NO_FLUSH, NULL, NULL) != STRATA_OK)
        host_warn(h, "the report will lack a cost: %s", strata_last_error(h->s)->message);
}

uint64_t work_budget_least_estimate(const struct work_budget *b)
{
    return MAX(b->limit / UNCOUNTED_ATTEMPTS_MAX, 1);
}

/* What is not booked is handed out again. So a guess must cover the steps that the client has shown. */
static uint64_t guess_cost(const struct work_budget *b, uint64_t estimate)
{
    uint64_t rate = b->rate != 0 ? b->rate : STRATA_AMOUNT_ONE;
    if (b->measure == COST_DOLLARS)
        estimate = MAX(estimate, scaled(b->costs.streamed.dollars, rate, STRATA_AMOUNT_ONE));
    return b->share != 0 ? MIN(estimate, b->share) : estimate;
}

uint64_t work_budget_assume(struct work_budget *b, const char *who)
{
    struct host *h = b->h;
    work_count_for_report(h, ST_STOPPED_COUNTER, 1);
    if (b->amount_is_fixed)
        return STRATA_AMOUNT_NONE;

    /* A plan sets nothing aside, so it has not looked at the earlier attempts yet. */
    if (b->amount == 0 && recall_costs(b) != STRATA_OK)
        host_warn(h, "cannot read the earlier costs: %s", strata_last_error(h->s)->message);

    uint64_t estimate = guess_cost(b, b->amount > 0 ? b->amount : work_budget_least_estimate(b));
    b->is_assumed = true;
    work_count_for_report(h, host_format(h, ST_STOPPED_COST_COUNTER_PREFIX "%s", b->unit),
                          estimate);
    host_warn(h,
              "%s was stopped before it reported a cost, so an estimate of %s %s is booked; "
              "to correct it: strata spend settle %s COST",
              who, strata_amount_text(estimate).text, b->unit, b->key);
    return estimate;
}

bool work_budget_is_estimate(const struct work_budget *b)
{
    return b->costs.is_estimate && b->measure == COST_TOKENS && !b->costs.found[COST_STATED];
}

int work_budget_end(struct work_budget *b, uint64_t cost)
{
    if (b->grant.token == 0)
        return STRATA_OK;

    /* The rest of a stopped task may need much less, and so has to get what is left. */
    bool is_of_whole_attempt = cost != STRATA_AMOUNT_NONE && b->stopped_cost == 0 && !b->is_assumed;
    if (is_of_whole_attempt && cost > b->amount && !b->amount_is_fixed)
        b->amount = cost;

    /* A share may be all that is left. If it stayed set aside, one crash would end all runs. */
    if (cost == STRATA_AMOUNT_NONE && b->share != 0 && !b->amount_is_fixed) {
        cost = guess_cost(b, MAX(b->amount, work_budget_least_estimate(b)));
        b->is_assumed = true;
    }

    const char *result = work_budget_is_estimate(b) ? "its cost is an estimate" : NULL;
    if (b->is_assumed)
        result = result_of_guess(b->h, cost);

    int code = strata_spend_settle(b->h->s, b->key, cost, NULL);
    if (code == STRATA_OK || code == STRATA_DENIED) /* a person has stated the cost */
        code = strata_op_report(b->h->s, b->key, b->grant.token, result, st_str_of(result).n,
                                b->grant.executor);
    if (code == STRATA_OK || code == STRATA_CONFLICT)
        b->grant.token = 0;

    /* The totals come last, so that a crash cannot hide a cost from the next run. */
    bool is_booked = code == STRATA_OK && cost != STRATA_AMOUNT_NONE && !b->is_assumed;
    if (is_booked && !conversation_costs_store(strata_state_dir(b->h->s), &b->costs))
        host_warn(b->h, "cannot note the conversation's cost, so a resumed run counts it again: %s",
                  strerror(errno));
    return code;
}
