/* budget_limits.c - setting and listing budgets, and settling the cost of a spend. */
#include "actions/coordination/ledger_actions.h"
#include "actions/coordination/parse_amounts.h"

#include "actions/output/budget_output.h"
#include "actions/pending/cases.h"

static const struct param param_budget = {
    .name = "budget",
    .placeholder = "BUDGET",
    .type = PARAM_WORD,
    .traits = PARAM_REQUIRED,
};
static const struct param param_listed_budget = {
    .name = "budget",
    .placeholder = "BUDGET",
    .type = PARAM_WORD,
};
static const struct param param_amount = {
    .name = "amount",
    .placeholder = "AMOUNT",
    .type = PARAM_WORD,
    .traits = PARAM_REQUIRED,
};
static const struct param param_unit = {
    .name = "unit",
    .placeholder = "UNIT",
    .type = PARAM_WORD,
};
/* In the order of STRATA_PER_TOTAL and the periods after it. */
static const struct param param_per = {
    .name = "per",
    .option = "--per",
    .placeholder = "total|day|week|month|year",
    .help = "the period after which the amount is renewed, in UTC",
    .type = PARAM_CHOICE,
};
static const struct param param_ask_above = {
    .name = "ask_above",
    .option = "--ask-above",
    .placeholder = "AMOUNT",
    .help = "larger spends need an operator's approval; or `never`",
    .type = PARAM_WORD,
};
static const struct param param_of_agents = {
    .name = "agents",
    .option = "--agent",
    .placeholder = "PATTERN",
    .help = "the limit for the agents that match",
    .type = PARAM_WORD,
};
static const struct param param_of_tasks = {
    .name = "tasks",
    .option = "--task",
    .placeholder = "PATTERN",
    .help = "the limit for the tasks that match",
    .type = PARAM_WORD,
};
static const struct param param_each = {
    .name = "each",
    .option = "--each",
    .help = "for each agent or task, not for all of them together",
    .type = PARAM_FLAG,
};
static const struct param param_reset_time = {
    .name = "reset_time",
    .option = "--reset-time",
    .help = "after a wrong clock: date the spends from the future now",
    .type = PARAM_FLAG,
};
static const struct param param_lost = {
    .name = "lost",
    .option = "--lost",
    .placeholder = "AMOUNT",
    .help = "what was spent in this period, but is missing from the list",
    .type = PARAM_WORD,
};
static const struct param param_cost = {
    .name = "cost",
    .placeholder = "COST",
    .type = PARAM_WORD,
};
static const struct param param_cost_option = {
    .name = "cost_option",
    .option = "--cost",
    .placeholder = "AMOUNT",
    .help = "the cost, in place of the argument",
    .type = PARAM_WORD,
};

/* Only the ledger knows whether a change allows more, and so needs a person. *person is NULL if an
 * agent or a script calls. Returns a code. */
static int find_person(struct action_call *call, const char **person)
{
    *person = call->caller.person != NULL ? action_need_person(call) : NULL;
    return call->error.code;
}

/* --- listing ---------------------------------------------------------------------------------- */

static int visit_budget(void *arg, const strata_budget *budget)
{
    struct action_call *call = arg;
    if (out_budget_is_whole(budget) && budget->since_ms > out_now_ms())
        action_warn(call,
                    "the period of %s lies in the future; if an earlier clock was wrong, an "
                    "operator can run `strata budget set %s %s --reset-time`",
                    budget->name, budget->name, strata_amount_text(budget->limit).text);

    if (!action_list_next(call))
        return 1;
    if (call->out == NULL)
        return action_list_append(call, out_json_budget(budget));

    bool is_quiet_write = call->caller.quiet && call->wrote;
    json_auto_t *described = out_json_budget(budget);
    if (!is_quiet_write)
        say_line(call->out, "%s", out_json_get(described, "text"));
    return 0;
}

static int budget_list(struct action_call *call)
{
    const char *name = action_text(call, &param_listed_budget);
    int code = ledger_accept_known(call);
    if (code == STRATA_OK)
        code = strata_budget_each(call->s, name, visit_budget, call);
    return action_listed(call, code, "budgets",
                         "no budgets; for example: strata budget set ads 500 EUR --per month");
}

/* `code` is that of the change. The answer lists the limits of the budget as they are now. */
static int answer_changed(struct action_call *call, int code)
{
    if (code != STRATA_OK)
        return code;

    call->wrote = true;
    code = strata_budget_each(call->s, action_text(call, &param_budget), visit_budget, call);
    if (code != STRATA_OK)
        return action_fail_after_write(call);
    return action_listed(call, STRATA_OK, "budgets",
                         "the budget is removed; `strata budget show` still lists its spends");
}

/* --- set, remove ------------------------------------------------------------------------------ */

/* Completes the change with the limit that it is about, and records it. */
static int change_limit(struct action_call *call, strata_budget_change *change)
{
    change->size = sizeof *change;
    change->budget = action_text(call, &param_budget);
    change->agents = action_text(call, &param_of_agents);
    change->tasks = action_text(call, &param_of_tasks);
    if (change->tasks != NULL && change->tasks[0] == '#')
        change->tasks++;

    if (strcmp(change->budget, "settle") == 0)
        return action_usage(call, "`strata spend settle` is a command; choose another name");

    int code = find_person(call, &change->person);
    if (code != STRATA_OK)
        return code;
    return answer_changed(call, strata_budget_set(call->s, change));
}

static int read_ask_above(struct action_call *call, strata_budget_change *change)
{
    const char *text = action_text(call, &param_ask_above);
    if (text == NULL)
        return STRATA_OK;

    change->sets_ask_above = true;
    if (strcmp(text, "never") != 0)
        return ledger_read_amount(call, &param_ask_above, &change->ask_above);

    change->ask_above = STRATA_AMOUNT_NONE;
    return STRATA_OK;
}

static int budget_set(struct action_call *call)
{
    strata_budget_change change = {
        .each = action_given(call, &param_each),
        .unit = action_text(call, &param_unit),
        .resets_time = action_given(call, &param_reset_time),
    };
    if (action_given(call, &param_per))
        change.per = STRATA_PER_TOTAL + (int)action_number(call, &param_per, 0);

    int code = ledger_read_amount(call, &param_amount, &change.amount);
    if (code == STRATA_OK)
        code = read_ask_above(call, &change);
    if (code != STRATA_OK)
        return code;

    const char *amount = action_text(call, &param_amount);
    if (change.unit != NULL && typed_unit_is_number(amount, change.unit))
        return action_usage(call,
                            "`%s %s` is not an amount and a unit; write the amount without spaces, "
                            "like 1000 or 12.50",
                            say_shown(amount).text, say_shown(change.unit).text);
    return change_limit(call, &change);
}

static int budget_remove(struct action_call *call)
{
    strata_budget_change change = {.amount = STRATA_AMOUNT_NONE};
    return change_limit(call, &change);
}

/* --- confirm, ack ----------------------------------------------------------------------------- */

static int budget_confirm(struct action_call *call)
{
    if (!action_given(call, &param_lost))
        return action_usage(
            call,
            "--lost AMOUNT is required: the spending that the ledger lacks, or 0 if there is none");

    uint64_t lost;
    int code = ledger_read_amount(call, &param_lost, &lost);
    if (code != STRATA_OK)
        return code;

    code = strata_budget_confirm(call->s, action_text(call, &param_budget), lost,
                                 action_need_person(call));
    return answer_changed(call, code);
}

/* The budget stays as it is. For each of its warnings, a fact keeps the case out of `pending`. */
static int budget_ack(struct action_call *call)
{
    json_auto_t *waiting = NULL;
    struct case_query query = {.kinds = 1U << CASE_BUDGET, .brief = true};
    int code = cases_list(call->s, &query, &waiting);
    if (code != STRATA_OK)
        return code;

    const char *budget = action_text(call, &param_budget);
    const char *person = action_need_person(call);
    const json_t *cases = json_object_get(waiting, "cases");
    size_t count = 0;
    for (size_t i = 0; i < json_array_size(cases); i++) {
        const json_t *warning = json_array_get(cases, i);
        if (strcmp(out_json_get(warning, "subject"), budget) != 0)
            continue;

        strata_op seen = {STRATA_SET, ST_BUDGET_WARNINGS_ENTITY, out_json_get(warning, "id"),
                          person, .value_size = STRATA_NUL};
        code = strata_write(call->s, &seen, 1, 0, NULL, NULL);
        if (code != STRATA_OK)
            return action_fail_midway(call, code, count);
        count++;
    }

    if (count == 0) {
        action_refuse(call, STRATA_NOT_FOUND, "see: strata pending",
                      "budget %s has no warning to acknowledge", say_shown(budget).text);
        return action_recommend(call, "pending");
    }
    return answer_changed(call, STRATA_OK);
}

/* --- spend settle ----------------------------------------------------------------------------- */

static int answer_settled(void *arg, const strata_spend *spend)
{
    struct action_call *call = arg;
    if (spend->spent + spend->set_aside > spend->asked)
        action_warn(
            call,
            "that is more than the %s %s that were set aside; budget %s may be over its limit",
            strata_amount_text(spend->asked).text, spend->unit, spend->budget);
    action_show_notes(call);

    if (call->out == NULL)
        return action_result(call, out_json_spend(spend));

    if (spend->state == STRATA_SPEND_SPENT)
        action_say_done(call, NULL, "%s: %s %s of budget %s spent", say_name(spend->key).text,
                        strata_amount_text(spend->spent).text, spend->unit, spend->budget);
    else
        action_note(call, "the cost counts once the operation is committed");
    return 0;
}

static int spend_settle(struct action_call *call)
{
    bool as_option = action_given(call, &param_cost_option);
    if (as_option == action_given(call, &param_cost))
        return action_usage(call, "give the key and the cost: strata spend settle KEY COST");

    uint64_t cost;
    const char *person = NULL;
    int code = ledger_read_amount(call, as_option ? &param_cost_option : &param_cost, &cost);
    if (code == STRATA_OK)
        code = find_person(call, &person);
    if (code != STRATA_OK)
        return code;

    const char *key = action_text(call, &param_op_key);
    code = ledger_check_own_run(call, key, 0);
    if (code == STRATA_OK)
        code = strata_spend_settle(call->s, key, cost, person);
    if (code != STRATA_OK)
        return code;

    call->wrote = true;
    if (strata_spend_get(call->s, key, answer_settled, call) != STRATA_OK)
        return action_fail_after_write(call);
    return STRATA_OK;
}

const struct action budget_actions[] = {
    {
        .name = "budget",
        .params = {&param_listed_budget},
        .offered = TO_CLI | TO_PAGE | TO_HTTP,
        .reads = true,
        .run = budget_list,
        .summary = "list the budgets, and what is left of them",
        .details = "Only `strata spend` counts, and `run`, `work` and `plan` with a budget.",
        .examples = {{"strata budget", "all of them"}},
    },
    {
        .name = "budget set",
        .params = {&param_budget, &param_amount, &param_unit, &param_per, &param_ask_above,
                   &param_of_agents, &param_of_tasks, &param_each, &param_reset_time, &param_by},
        .offered = TO_CLI | TO_PAGE,
        .who = WHO_DEPENDS,
        .run = budget_set,
        .summary = "set a budget, or a limit within one",
        .details = "Any unit works. What you leave out stays as it is. Without --per, a new "
                   "budget or a limit for tasks is never renewed; a limit for agents has the "
                   "period of its budget.\n\n"
                   "Any caller can make a budget, or a stricter limit. Only an operator at a "
                   "terminal can raise a limit.",
        .examples = {{"strata budget set ads 500 EUR --per month --ask-above 100", "a budget"},
                     {"strata budget set ads 20 --agent 'claude-*' --per day",
                      "for these agents together"},
                     {"strata budget set ads 5 --task '*' --each", "for each task"}},
    },
    {
        .name = "budget remove",
        .params = {&param_budget, &param_of_agents, &param_of_tasks, &param_by},
        .offered = TO_CLI,
        .who = WHO_DEPENDS, /* the ledger refuses an agent, as for each change that allows more */
        .run = budget_remove,
        .summary = "remove a budget or one of its limits (operators only)",
        .details = "Its spends stay, and count again if the budget is set again.",
        .examples = {{"strata budget remove ads --agent 'claude-*'", "only this limit"}},
    },
    {
        .name = "budget confirm",
        .params = {&param_budget, &param_lost, &param_by},
        .offered = TO_CLI | TO_PAGE,
        .who = WHO_PEOPLE,
        .run = budget_confirm,
        .summary = "unfreeze a budget (operators only)",
        .details = "After a forced move or a restore, the ledger may lack its last spends. Compare "
                   "`strata budget show` with your bills, and state the difference.",
        .examples = {{"strata budget confirm ads --lost 37.50", "this much is missing"}},
    },
    {
        .name = "budget ack",
        .params = {&param_budget, &param_by},
        .offered = TO_CLI | TO_PAGE,
        .who = WHO_PEOPLE,
        .run = budget_ack,
        .summary = "take a budget's warning off `strata pending` (operators only)",
        .details = "Strata warns again when the budget is used up, and in the next period.",
        .examples = {{"strata budget ack ads", "the limit stays"}},
    },
    {
        .name = "spend settle",
        .params = {&param_op_key, &param_cost, &param_cost_option, &param_by},
        .offered = TO_CLI | TO_MCP | TO_PAGE | TO_HTTP,
        .who = WHO_DEPENDS,
        .run = spend_settle,
        .summary = "record what a spend really cost",
        .details = "The rest of its amount returns to the budget. The command of the spend may "
                   "call this itself, with $STRATA_OP_KEY. Only an operator can correct a cost.",
        .examples = {{"strata spend settle render-3 7.20", "after --up-to"}},
    },
    {0},
};
