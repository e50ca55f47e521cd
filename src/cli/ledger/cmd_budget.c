/* cmd_budget.c - setting and listing budgets, and settling the cost of a spend. */
#include "cli/ledger/cmd_budget.h"

#include "cli/base/typed_numbers.h"
#include "output/budget_output.h"
#include "output/waiting.h"

static const struct cli_option opt_per = {"--per", 0, "total|day|week|month|year",
                                          "the period after which the amount is renewed, in UTC",
                                          0};
static const struct cli_option opt_ask_above = {
    "--ask-above", 0, "AMOUNT", "a person approves each larger spend; or `never`", 0};
static const struct cli_option opt_limit_agents = {"--agent", 0, "PATTERN",
                                                   "the limit for the agents that match", 0};
static const struct cli_option opt_limit_tasks = {"--task", 0, "PATTERN",
                                                  "the limit for the tasks that match", 0};
static const struct cli_option opt_each = {
    "--each", 0, NULL, "for each agent or task, not for all of them together", 0};
static const struct cli_option opt_reset_time = {
    "--reset-time", 0, NULL, "after a wrong clock: date the spends from the future now", 0};
static const struct cli_option opt_lost = {
    "--lost", 0, "AMOUNT", "what was spent in this period, but is missing from the list", 0};
static const struct cli_option opt_cost = {"--cost", 0, "AMOUNT",
                                           "the cost, in place of the argument", 0};

uint64_t cli_amount(struct cli *c, const char *text)
{
    uint64_t amount = 0;
    if (text != NULL && !strata_amount_parse(text, &amount))
        cli_usage(c,
                  "`%s` is not an amount; write it like 1200 or 12.50, with up to 12 digits before "
                  "the point and 6 after it",
                  say_shown(text).text);
    else if (text != NULL)
        cli_note_amount(c, text);
    return amount;
}

/* The ledger decides whether the command needs one. */
static const char *person_if_any(struct cli *c)
{
    return c->person != NULL || cli_is_person() ? cli_need_person(c) : NULL;
}

/* --- budgets ---------------------------------------------------------------------------------- */

static int add_budget(void *arg, const strata_budget *b)
{
    struct cli *c = arg;
    json_t *one = out_json_budget(b);
    if (cli_list_next(c) && !c->json && (!c->quiet || cli_has(c->command, CLI_READS)))
        cli_line("%s", out_json_get(one, "text"));
    if (out_budget_is_whole(b) && b->since_ms > out_now_ms())
        cli_warn(c,
                 "the period of %s lies in the future; if an earlier clock was wrong, a person "
                 "runs `strata budget set %s %s --reset-time`",
                 b->name, b->name, strata_amount_text(b->limit).text);
    return cli_append(c->list, one);
}

static int cmd_budget(struct cli *c)
{
    int status = cli_known_here(c, false);
    return status != 0
               ? status
               : cli_listed(c, strata_budget_each(c->s, c->args[0], add_budget, c), "budgets",
                            "no budgets; for example: strata budget set ads 500 EUR --per month");
}

static int changed(struct cli *c, int code)
{
    if (code != STRATA_OK)
        return cli_fail(c, code);
    if (strata_budget_each(c->s, c->args[0], add_budget, c) != STRATA_OK)
        return cli_recorded(c);
    return cli_listed(c, STRATA_OK, "budgets",
                      "the budget is removed; `strata budget show` still lists its spends");
}

/* set and remove */
static int cmd_budget_set(struct cli *c)
{
    const char *ask = cli_value(c, &opt_ask_above), *tasks = cli_value(c, &opt_limit_tasks);
    strata_budget_change x = {
        .size = sizeof x,
        .budget = c->args[0],
        .agents = cli_value(c, &opt_limit_agents),
        .tasks = tasks != NULL && tasks[0] == '#' ? tasks + 1 : tasks,
        .each = cli_given(c, &opt_each),
        .amount = c->arg_count > 1 ? cli_amount(c, c->args[1]) : STRATA_AMOUNT_NONE,
        .unit = c->arg_count > 2 ? c->args[2] : NULL,
        .per = STRATA_PER_TOTAL + cli_choice(c, &opt_per, -1),
        .sets_ask_above = ask != NULL,
        .ask_above =
            ask != NULL && strcmp(ask, "never") == 0 ? STRATA_AMOUNT_NONE : cli_amount(c, ask),
        .resets_time = cli_given(c, &opt_reset_time),
        .person = person_if_any(c),
    };
    cli_check_unit(c, c->args[1], x.unit);
    if (cli_given(c, &opt_per) && x.per == 0)
        cli_usage(c, "--per is day, week, month, year or total");
    if (strcmp(x.budget, "settle") == 0)
        cli_usage(c, "`strata spend settle` is a command; choose another name");
    return cli_open(c) != 0 ? c->status : changed(c, strata_budget_set(c->s, &x));
}

static int cmd_budget_confirm(struct cli *c)
{
    const char *person = cli_need_person(c);
    uint64_t lost =
        cli_amount(c, cli_need_option(c, &opt_lost, "--lost AMOUNT (0 if nothing is missing)"));
    return cli_open(c) != 0 ? c->status
                            : changed(c, strata_budget_confirm(c->s, c->args[0], lost, person));
}

static int cmd_budget_ack(struct cli *c)
{
    json_auto_t *page = NULL;
    const char *person = cli_need_person(c);
    size_t count = 0;
    if (cli_open(c) != 0)
        return c->status;
    int code = out_waiting(
        c->s, &(struct out_waiting_query){.kinds = 1u << OUT_BUDGET, .brief = true}, &page);
    const json_t *cases = json_object_get(page, "cases");
    for (size_t i = 0; i < json_array_size(cases) && code == STRATA_OK; i++) {
        const json_t *one = json_array_get(cases, i);
        strata_op seen = {STRATA_SET, OUT_BUDGETS_SEEN, out_json_get(one, "id"), person,
                          .value_size = STRATA_NUL};
        if (strcmp(out_json_get(one, "subject"), c->args[0]) != 0)
            continue;
        code = strata_write(c->s, &seen, 1, 0, NULL, NULL);
        count++;
    }
    if (code == STRATA_OK && count == 0)
        return cli_error(c, STRATA_NOT_FOUND, "see: strata pending",
                         "no warning waits for budget %s", say_shown(c->args[0]).text);
    return changed(c, code);
}

/* --- settling --------------------------------------------------------------------------------- */

static int say_settled(void *arg, const strata_spend *x)
{
    struct cli *c = arg;
    if (x->spent + x->set_aside > x->asked)
        cli_warn(c,
                 "that is more than the %s %s that were set aside; budget %s may be over its limit",
                 strata_amount_text(x->asked).text, x->unit, x->budget);
    if (c->json)
        c->status = cli_json(c, out_json_spend(x));
    else if (x->state == STRATA_SPEND_SPENT)
        cli_done(c, NULL, "%s: %s %s of budget %s spent", say_name(x->key).text,
                 strata_amount_text(x->spent).text, x->unit, x->budget);
    else
        cli_note(c, "the cost counts once the operation is committed");
    return 0;
}

static int cmd_spend_settle(struct cli *c)
{
    if ((c->arg_count == 2) == cli_given(c, &opt_cost))
        return cli_usage(c, "give the key and the cost: strata spend settle KEY COST");
    uint64_t cost = cli_amount(c, c->arg_count == 2 ? c->args[1] : cli_value(c, &opt_cost));
    const char *person = person_if_any(c);
    if (cli_open(c) != 0)
        return c->status;
    int code = strata_spend_settle(c->s, c->args[0], cost, person);
    if (code != STRATA_OK)
        return cli_fail(c, code);
    return strata_spend_get(c->s, c->args[0], say_settled, c) == STRATA_OK ? c->status
                                                                           : cli_recorded(c);
}

/* clang-format off */
const struct cli_command cli_budget_commands[] = {
    {"budget", "[BUDGET]", 0, 1, {NULL}, "list the budgets, and what is left of them",
     "Only what passes through `strata spend` or `strata work --budget` counts.",
     {{"strata budget", "all of them"}}, cmd_budget, CLI_READS | CLI_OPENS | CLI_PAGE_READS},
    {"budget set", "BUDGET AMOUNT [UNIT]", 2, 3,
     {&opt_per, &opt_ask_above, &opt_limit_agents, &opt_limit_tasks, &opt_each, &opt_reset_time,
      &opt_by},
     "set a budget, or a limit within one",
     "Any unit works. What you leave out stays as it is. Without --per, a new budget or a limit "
     "for tasks is never renewed; a limit for agents has the period of its budget.\n\n"
     "Any caller can make a budget, or a stricter limit. To allow more takes a person at a "
     "terminal.",
     {{"strata budget set ads 500 EUR --per month --ask-above 100", "a budget"},
      {"strata budget set ads 20 --agent 'claude-*' --per day", "for these agents together"},
      {"strata budget set ads 5 --task '*' --each", "for each task"}},
     cmd_budget_set, CLI_PAGE_ACTS},
    {"budget remove", "BUDGET", 1, 1, {&opt_limit_agents, &opt_limit_tasks, &opt_by},
     "remove a budget or one of its limits (people only)",
     "Its spends stay, and count again if the budget is set again.",
     {{"strata budget remove ads --agent 'claude-*'", "only this limit"}}, cmd_budget_set, 0},
    {"budget confirm", "BUDGET", 1, 1, {&opt_lost, &opt_by},
     "let a frozen budget go on (people only)",
     "After a forced move or a restore, the ledger may lack its last spends. Compare `strata "
     "budget show` with your bills, and state the difference.",
     {{"strata budget confirm ads --lost 37.50", "this much is missing"}}, cmd_budget_confirm, CLI_PAGE_ACTS},
    {"budget ack", "BUDGET", 1, 1, {&opt_by},
     "take a budget's warning off `strata pending` (people only)",
     "Strata warns again when the budget is used up, and in the next period.",
     {{"strata budget ack ads", "the limit stays"}}, cmd_budget_ack, CLI_PAGE_ACTS},
    {"spend settle", "KEY [COST]", 1, 2, {&opt_cost, &opt_by}, "record what a spend really cost",
     "The rest of its amount returns to the budget. The command of the spend may call this "
     "itself, with $STRATA_OP_KEY. Only a person can correct a cost.",
     {{"strata spend settle render-3 7.20", "after --up-to"}}, cmd_spend_settle, CLI_PAGE_ACTS},
    {0},
};
/* clang-format on */
