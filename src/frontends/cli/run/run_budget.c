/* run_budget.c - see run_budget.h. */
#include "frontends/cli/run/run_budget.h"

#include "base/util/text_scan.h"
#include "runner/clients/client.h"
#include "runner/scheduler/worker_budget.h"

/* The limit that `run` proposes, in the first of these units that the client reports. */
static const struct client_limit {
    enum cost_measure measure;
    const char *unit;
    uint64_t per_day;
} limits[] = {
    {COST_DOLLARS, "USD", 20}, {COST_TOKENS, "tokens", 20000000}, {COST_REQUESTS, "requests", 100}};

/* NULL: the client reports no cost. */
static const struct client_limit *limit_of(const struct client *client)
{
    for (size_t i = 0; i < sizeof limits / sizeof *limits; i++)
        if (headless_client_reports(client, limits[i].measure))
            return &limits[i];
    return NULL;
}

struct budget_search {
    const struct client_limit *limit;
    struct cli *c;
    const char *own; /* the name that the client's budget has; "" without a client */
    bool has_own;
    bool has_one_named_none;
    const char *other; /* NULL: there is none */
    json_t *in_unit;   /* the names of the budgets in the unit of `limit`; only during the search */
    const char *choices; /* the options for those that the user may have meant; NULL: none */
};

static int note_budget(void *arg, const strata_budget *budget)
{
    struct budget_search *search = arg;
    bool is_of_client = st_text_starts(st_str_of(budget->name), RUN_BUDGET_PREFIX);
    enum cost_measure measure = work_measure_of(budget->unit);
    bool is_in_unit = search->limit != NULL && measure == search->limit->measure;

    /* Money is the same for all clients, but one client's tokens are not those of another. */
    if (is_in_unit && (measure == COST_DOLLARS || !is_of_client))
        (void)json_object_set_new(search->in_unit, budget->name, json_true());
    search->has_one_named_none |= strcmp(budget->name, "none") == 0;

    bool tells_more = search->other == NULL || !is_of_client;
    if (strcmp(budget->name, search->own) == 0)
        search->has_own = true;
    else if (tells_more)
        search->other = cli_format(search->c, "%s", budget->name);
    return STRATA_OK;
}

struct budget_use {
    bool by_agents, by_commands;
};

static int note_use(void *arg, const strata_spend *spend)
{
    struct budget_use *use = arg;
    use->by_agents |= st_text_starts(st_str_of(spend->key), WORK_KEY_PREFIX);
    use->by_commands |= spend->key[0] != '\0' && !use->by_agents;
    return use->by_agents;
}

/* A budget that only `strata spend` has used is for something else, such as renting a GPU. */
static const char *budgets_for_agents(struct cli *c, json_t *names)
{
    const char *list = NULL;
    for (void *at = json_object_iter(names); at != NULL; at = json_object_iter_next(names, at)) {
        const char *name = json_object_iter_key(at);
        struct budget_use use = {0};
        (void)strata_spend_each(c->s, name, note_use, &use);
        if (use.by_commands && !use.by_agents)
            continue;

        list = cli_format(c, "%s--budget %s, ", list != NULL ? list : "", name);
    }
    return list;
}

static int find_budgets(struct cli *c, const struct client *client, struct budget_search *found)
{
    json_auto_t *in_unit = json_object();
    *found =
        (struct budget_search){.c = c, .limit = limit_of(client), .own = "", .in_unit = in_unit};
    if (client != NULL)
        found->own = cli_format(c, RUN_BUDGET_PREFIX "%s", client->name);

    int code = strata_budget_each(c->s, NULL, note_budget, found);
    if (!found->has_own)
        found->choices = budgets_for_agents(c, in_unit);
    found->in_unit = NULL;
    return code;
}

strata_budget_change run_budget_proposed(struct cli *c, const struct work_settings *settings)
{
    struct budget_search found;
    bool lacks_limit = settings->budget.name == NULL && !settings->budget.is_declined &&
                       find_budgets(c, settings->client, &found) == STRATA_OK && !found.has_own &&
                       found.choices == NULL;
    if (!lacks_limit || found.limit == NULL)
        return (strata_budget_change){0};

    return (strata_budget_change){.size = sizeof(strata_budget_change),
                                  .budget = found.own,
                                  .amount = found.limit->per_day * STRATA_AMOUNT_ONE,
                                  .unit = found.limit->unit,
                                  .per = STRATA_PER_DAY};
}

static const char *remedy_with(struct cli *c, const char *choices)
{
    return cli_format(c, "pass %sor --budget none to spend without a limit", choices);
}

/* A preview spends nothing, and a trial lists this among its points. */
static int ask_for_choice(struct cli *c, struct work_settings *settings,
                          const struct budget_search *found)
{
    const char *lack = cli_format(
        c, "the workspace has a budget in %s, but this run would not use it", found->limit->unit);
    const char *remedy = remedy_with(c, found->choices);
    if (cli_given(c, &opt_work_try)) {
        settings->budget.lack = lack;
        settings->budget.remedy = remedy;
    } else if (cli_given(c, &opt_work_dry_run)) {
        cli_warn(c, "%s, and so would not start; %s", lack, remedy);
    } else {
        return cli_error(c, STRATA_USAGE, remedy, "%s", lack);
    }
    return 0;
}

/* For a command without --budget NAME. */
struct budget_choice {
    struct budget_search found;
    bool is_final;    /* nothing is left to ask, or to warn of */
    const char *name; /* NULL: no budget applies */
};

static int choose(struct cli *c, const struct client *client, bool is_declined,
                  struct budget_choice *out)
{
    /* Without the ledger, no task can be claimed either, and the command says so. */
    *out = (struct budget_choice){.is_final = true};
    int code = find_budgets(c, client, &out->found);
    if (code != STRATA_OK)
        return code == STRATA_UNAVAILABLE ? 0 : cli_fail(c, code);

    /* Whoever has a budget named "none" means it, and must not lose its limit. */
    out->is_final = is_declined;
    if (is_declined && out->found.has_one_named_none)
        out->name = "none";
    else if (!is_declined && out->found.has_own)
        out->name = out->found.own;
    return 0;
}

int run_budget_choose(struct cli *c, struct work_settings *settings)
{
    if (!settings->is_run || settings->budget.name != NULL)
        return 0;

    struct budget_choice choice;
    int status = choose(c, settings->client, settings->budget.is_declined, &choice);
    if (choice.name != NULL)
        work_set_budget(c, settings, choice.name);
    if (choice.is_final)
        return status;

    const struct budget_search found = choice.found;
    if (found.choices != NULL)
        return ask_for_choice(c, settings, &found);
    if (found.has_own)
        cli_note(c, "this run stops at the limit of the budget %s; see: strata budget", found.own);

    bool needs_budget = settings->budget.up_to != 0 || settings->budget.rate != 0;
    if (needs_budget && !found.has_own)
        return cli_usage(c, "--up-to and --rate are for --budget");
    if (found.other == NULL)
        return 0;

    bool is_of_client = st_text_starts(st_str_of(found.other), RUN_BUDGET_PREFIX);
    if (is_of_client && found.has_own)
        return 0;

    /* Another client's budget may have a unit that this client does not report. */
    const char *advice = cli_format(c, "to use it, pass: --budget %s", found.other);
    strata_budget_change own = run_budget_proposed(c, settings);
    if (is_of_client && own.budget != NULL)
        advice = cli_format(c, "to set one: strata budget set %s %s %s --per day", own.budget,
                            strata_amount_text(own.amount).text, own.unit);
    cli_warn(c, "this run ignores the budget %s%s; %s", found.other,
             found.has_own ? "" : ", and has no spending limit", advice);
    return 0;
}

int run_budget_choose_for_plan(struct cli *c, struct budget_settings *budget)
{
    if (budget->name != NULL)
        return 0;

    struct budget_choice choice;
    int status = choose(c, budget->client, budget->is_declined, &choice);
    budget->name = choice.name;
    if (choice.is_final)
        return status;

    const struct budget_search found = choice.found;
    if (found.choices != NULL)
        return cli_error(c, STRATA_USAGE, remedy_with(c, found.choices),
                         "the workspace has a budget in %s, but planning would not use it",
                         found.limit->unit);
    if (!found.has_own && found.other != NULL)
        cli_warn(c,
                 "planning ignores the budget %s, and has no spending limit; to use it, pass: "
                 "--budget %s",
                 found.other, found.other);
    return 0;
}
