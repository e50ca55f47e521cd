/* budget_statement.c - the spends of a budget as a table, as CSV (RFC 4180) or as JSON. */
#include "actions/coordination/ledger_actions.h"

#include "actions/import_export/csv_formula.h"
#include "actions/output/budget_output.h"

#include <inttypes.h>

#define TABLE_ROW "%-10.10s  %-14s  %-6s  %-9s  %12s  %12s  %s"

static const struct param param_shown_budget = {
    .name = "budget",
    .placeholder = "BUDGET",
    .type = PARAM_WORD,
    .traits = PARAM_REQUIRED,
};
static const struct param param_csv = {
    .name = "csv",
    .option = "--csv",
    .help = "print CSV, for a spreadsheet",
    .type = PARAM_FLAG,
};
static const struct param param_spends_since = {
    .name = "since",
    .option = "--since",
    .placeholder = "TIME",
    .help = "from this day or time on",
    .type = PARAM_PAST,
};
static const struct param param_spends_until = {
    .name = "until",
    .option = "--until",
    .placeholder = "TIME",
    .help = "up to and including this day or time",
    .type = PARAM_PAST_END,
};
static const struct param param_all_periods = {
    .name = "all",
    .option = "--all",
    .help = "of all periods",
    .type = PARAM_FLAG,
};

struct budget_statement {
    struct action_call *call;
    uint64_t since_ms, until_ms;
    uint64_t spent, set_aside; /* the sums so far */
    char unit[STRATA_NAME_SIZE_MAX + 1];
};

/* --- the forms -------------------------------------------------------------------------------- */

/* Agents choose keys, and a spreadsheet would run one that looks like a formula. Scripts rely
 * on the guard before every sign in this table, also before plain text. */
static void put_cell(FILE *f, const char *text)
{
    (void)fputs(",\"", f);
    if (strspn(text, "=+-@") > 0 || csv_is_formula(st_str_of(text)))
        (void)fputc('\'', f);

    for (; *text != '\0'; text++) {
        if (*text == '"')
            (void)fputc('"', f);
        (void)fputc(*text, f);
    }
    (void)fputc('"', f);
}

static const char *key_of(const strata_spend *spend)
{
    return spend->key[0] != '\0' ? spend->key : "(missing from the ledger)";
}

static void put_csv_row(FILE *f, const strata_spend *spend)
{
    struct say_words stamp = say_stamp(spend->time_ms);
    const char *clock = stamp.text + strlen("2026-11-23T");
    (void)fprintf(f, "%" PRIu64 ",%.10s,%.8s", spend->number, stamp.text, clock);

    put_cell(f, spend->budget);
    put_cell(f, spend->agent);
    put_cell(f, spend->task);
    put_cell(f, key_of(spend));
    (void)fprintf(f, ",%s,%s,%s", out_spend_states[spend->state],
                  strata_amount_text(spend->spent).text, strata_amount_text(spend->set_aside).text);
    put_cell(f, spend->unit);
    (void)fputs("\r\n", f);
}

static void put_table_row(FILE *f, const strata_spend *spend)
{
    say_line(f, TABLE_ROW, say_stamp(spend->time_ms).text, spend->agent, spend->task,
             out_spend_states[spend->state], strata_amount_text(spend->spent).text,
             strata_amount_text(spend->set_aside).text, key_of(spend));
}

static void begin_statement(struct action_call *call)
{
    if (call->out == NULL)
        return;

    if (action_given(call, &param_csv))
        (void)fputs("number,date,time_utc,budget,agent,task,key,state,spent,set_aside,unit\r\n",
                    call->out);
    else
        say_line(call->out, TABLE_ROW, "date", "agent", "task", "state", "spent", "set aside",
                 "key");
}

static int end_statement(const struct budget_statement *statement)
{
    struct action_call *call = statement->call;
    if (call->out == NULL)
        return action_pack(call, "{s:o,s:o,s:o}", "spends", action_list_json(call), "spent",
                           out_json_amount(statement->spent), "set_aside",
                           out_json_amount(statement->set_aside));

    if (!action_given(call, &param_csv))
        say_line(call->out, TABLE_ROW, "total", "", "", "",
                 strata_amount_text(statement->spent).text,
                 strata_amount_text(statement->set_aside).text, statement->unit);
    return STRATA_OK;
}

/* --- the action ------------------------------------------------------------------------------- */

/* The first limit is that of the whole budget. Its period is the default. */
static int take_period(void *arg, const strata_budget *budget)
{
    struct budget_statement *statement = arg;
    const struct action_call *call = statement->call;
    bool period_is_chosen = action_given(call, &param_all_periods) ||
                            action_given(call, &param_spends_since) ||
                            action_given(call, &param_spends_until);
    if (!period_is_chosen)
        statement->since_ms = budget->since_ms;
    return 1;
}

static int visit_spend(void *arg, const strata_spend *spend)
{
    struct budget_statement *statement = arg;
    struct action_call *call = statement->call;
    if (spend->time_ms < statement->since_ms || spend->time_ms > statement->until_ms)
        return 0;

    statement->spent += spend->spent;
    statement->set_aside += spend->set_aside;
    (void)snprintf(statement->unit, sizeof statement->unit, "%s", spend->unit);

    if (call->out == NULL)
        return action_list_append(call, out_json_spend(spend));
    if (action_given(call, &param_csv))
        put_csv_row(call->out, spend);
    else
        put_table_row(call->out, spend);
    return 0;
}

static int budget_show(struct action_call *call)
{
    if (action_given(call, &param_csv) && call->out == NULL)
        return action_usage(call, "choose --csv or --json");

    const char *budget = action_text(call, &param_shown_budget);
    struct budget_statement statement = {
        .call = call,
        .since_ms = action_number(call, &param_spends_since, 0),
        .until_ms = action_number(call, &param_spends_until, UINT64_MAX),
    };
    int code = ledger_accept_known(call);
    if (code == STRATA_OK)
        code = strata_budget_each(call->s, budget, take_period, &statement);
    if (code != STRATA_OK)
        return code;

    begin_statement(call);
    code = strata_spend_each(call->s, budget, visit_spend, &statement);
    if (code != STRATA_OK)
        return code;
    return end_statement(&statement);
}

const struct action budget_statement_actions[] = {
    {
        .name = "budget show",
        .params = {&param_shown_budget, &param_csv, &param_spends_since, &param_spends_until,
                   &param_all_periods},
        .offered = TO_CLI,
        .reads = true,
        .run = budget_show,
        .summary = "show which agent spent what, and for which task",
        .details = "By default it lists the current period. Its sums are then those of `strata "
                   "budget`. Dates are in UTC.",
        .examples = {{"strata budget show ads", "this period"},
                     {"strata budget show ads --csv --since 2026-11-01 --until 2026-11-30",
                      "for the books"}},
    },
    {0},
};
