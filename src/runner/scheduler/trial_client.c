/* trial_client.c - whether the client can start, and whether its costs can be counted. */
#include "runner/scheduler/trial.h"

#include "runner/host/child.h"
#include "runner/scheduler/worker_budget.h"

void trial_of_client(struct trial *t)
{
    struct host *h = t->h;
    const char *program = t->settings->program;
    struct trial_point point = {.name = "client",
                                .text = host_format(h, "%s is installed", program)};

    int error = child_check(h, program);
    if (error != 0) {
        point.result = TRIAL_HOPELESS;
        point.text = host_format(h, "cannot run %s: %s", program, strerror(error));
        point.remedy = "install it, or add its directory to PATH";
    }
    trial_tell(t, point);
}

static const char *units_of(const struct client *client)
{
    if (headless_client_reports(client, COST_DOLLARS))
        return "USD or tokens";
    return headless_client_reports(client, COST_TOKENS) ? "tokens" : "requests";
}

struct unit_search {
    struct host *h;
    const char *unit;
};

static int note_unit(void *arg, const strata_budget *budget)
{
    struct unit_search *search = arg;
    search->unit = host_format(search->h, "%s", budget->unit);
    return STRATA_OK;
}

/* "llm, which is in USD". */
static const char *name_with_unit(struct host *h, const char *name)
{
    struct unit_search search = {h, ""};
    (void)strata_budget_each(h->s, name, note_unit, &search);
    if (search.unit[0] == '\0')
        return host_format(h, "%s, which has no unit", name);
    return host_format(h, "%s, which is in %s", name, search.unit);
}

static struct trial_point wrong_unit(struct trial *t, const struct work_budget *budget)
{
    struct host *h = t->h;
    const struct client *client = t->settings->client;
    struct trial_point point = {
        .name = "budget",
        .text =
            host_format(h, "%s reports its cost only in %s, so it cannot count against %s",
                        t->settings->program, units_of(client), name_with_unit(h, budget->name))};

    if (budget->amount_is_fixed) {
        point.result = TRIAL_WARNING;
        point.remedy = "each task keeps all of --up-to set aside, until `strata spend settle`";
        return point;
    }

    bool rate_helps = headless_client_reports(client, COST_DOLLARS);
    point.result = TRIAL_HOPELESS;
    point.remedy = host_format(h, "use a budget in %s, or %s", units_of(client),
                               rate_helps ? "say with --rate what a dollar is in the budget's unit"
                                          : "count a fixed amount for each task with --up-to");
    return point;
}

static struct trial_point fitting_unit(struct trial *t, const struct work_budget *budget)
{
    struct host *h = t->h;
    const char *program = t->settings->program;
    if (t->settings->client == NULL)
        return (struct trial_point){
            .name = "budget",
            .text = host_format(h, "%s has room; only a run shows whether %s prints its cost",
                                budget->name, program)};

    return (struct trial_point){
        .name = "budget",
        .text = host_format(h, "%s has room, and %s reports its unit", budget->name, program)};
}

void trial_of_budget(struct trial *t)
{
    struct host *h = t->h;
    struct work_budget budget = work_budget_of(h, &t->settings->budget);
    if (budget.name == NULL)
        return;

    struct trial_point failure = {
        .name = "budget", .result = TRIAL_FAILED, .remedy = "see: strata budget"};
    if (work_budget_check(&budget, NULL) != STRATA_OK) {
        failure.text = host_format(h, "%s", strata_last_error(h->s)->message);
    } else if (budget.amount > budget.ask_above) {
        failure.text = host_format(h, "a task may cost %s, but a person approves above %s",
                                   strata_amount_text(budget.amount).text,
                                   strata_amount_text(budget.ask_above).text);
        failure.remedy = "use a lower --up-to, or another budget";
    }

    /* In a run, the first job says this, and ends with the status that belongs to it. */
    if (failure.text != NULL) {
        if (t->is_asked_for)
            trial_tell(t, failure);
        return;
    }

    const struct client *client = t->settings->client;
    bool may_fit = client == NULL || headless_client_reports(client, budget.measure);
    trial_tell(t, may_fit ? fitting_unit(t, &budget) : wrong_unit(t, &budget));
}
