/* cmd_budget_show.c - the spends of a budget as a table, as CSV (RFC 4180) or as JSON. */
#include "cli/ledger/cli_ledger.h"
#include "formats/csv_formula.h"
#include "output/budget_output.h"

#include <inttypes.h>

static const struct cli_option opt_csv = {"--csv", 0, NULL, "print CSV, for a spreadsheet", 0};
static const struct cli_option opt_spends_since = {"--since", 0, "TIME", "from this day or time on",
                                                   0};
static const struct cli_option opt_spends_until = {"--until", 0, "TIME",
                                                   "up to and including this day or time", 0};
static const struct cli_option opt_all_periods = {"--all", 0, NULL, "of all periods", 0};

#define TABLE_ROW "%-10.10s  %-14s  %-6s  %-9s  %12s  %12s  %s"

struct statement {
    struct cli *c;
    uint64_t since_ms, until_ms, spent, set_aside;
    char unit[STRATA_NAME_SIZE_MAX + 1];
    bool current; /* only the current period is wanted */
};

static int take_period(void *arg, const strata_budget *b)
{
    struct statement *t = arg;
    if (t->current)
        t->since_ms = b->since_ms;
    return 1;
}

/* Agents choose keys, and a spreadsheet would run one that looks like a formula. Scripts rely
 * on the guard before every sign in this table, also before plain text. */
static void put_cell(const char *text)
{
    bool guard = strspn(text, "=+-@") > 0 || csv_is_formula(st_str_of(text));
    (void)fputs(guard ? ",\"'" : ",\"", stdout);
    for (; *text != '\0'; text++)
        (void)printf("%s%c", *text == '"' ? "\"" : "", *text);
    (void)putchar('"');
}

static void put_csv(const strata_spend *x, const char *key)
{
    struct say_words stamp = say_stamp(x->time_ms);
    (void)printf("%" PRIu64 ",%.10s,%.8s", x->number, stamp.text, stamp.text + 11);
    put_cell(x->budget);
    put_cell(x->agent);
    put_cell(x->task);
    put_cell(key);
    (void)printf(",%s,%s,%s", out_spend_states[x->state], strata_amount_text(x->spent).text,
                 strata_amount_text(x->set_aside).text);
    put_cell(x->unit);
    (void)fputs("\r\n", stdout);
}

static int put_spend(void *arg, const strata_spend *x)
{
    struct statement *t = arg;
    const char *key = x->key[0] != '\0' ? x->key : "(missing from the ledger)";
    if (x->time_ms < t->since_ms || (t->until_ms != 0 && x->time_ms > t->until_ms))
        return 0;
    t->spent += x->spent;
    t->set_aside += x->set_aside;
    (void)snprintf(t->unit, sizeof t->unit, "%s", x->unit);
    if (t->c->json)
        return cli_append(t->c->list, out_json_spend(x));
    if (cli_given(t->c, &opt_csv))
        put_csv(x, key);
    else
        cli_line(TABLE_ROW, say_stamp(x->time_ms).text, x->agent, x->task,
                 out_spend_states[x->state], strata_amount_text(x->spent).text,
                 strata_amount_text(x->set_aside).text, key);
    return 0;
}

static int cmd_budget_show(struct cli *c)
{
    struct statement t = {c, cli_time(c, &opt_spends_since, false),
                          .until_ms = cli_time(c, &opt_spends_until, true)};
    bool csv = cli_given(c, &opt_csv);
    t.current = !cli_given(c, &opt_all_periods) && !cli_given(c, &opt_spends_since) &&
                !cli_given(c, &opt_spends_until);
    if (csv && c->json)
        cli_usage(c, "choose --csv or --json");
    int status = cli_open(c) != 0 ? c->status : cli_known_here(c, false);
    if (status != 0)
        return status;
    int code = strata_budget_each(c->s, c->args[0], take_period, &t);
    if (code != STRATA_OK)
        return cli_fail(c, code);
    if (csv)
        (void)fputs("number,date,time_utc,budget,agent,task,key,state,spent,set_aside,unit\r\n",
                    stdout);
    else if (!c->json)
        cli_line(TABLE_ROW, "date", "agent", "task", "state", "spent", "set aside", "key");
    code = strata_spend_each(c->s, c->args[0], put_spend, &t);
    if (code != STRATA_OK)
        return cli_fail(c, code);
    if (c->json)
        return cli_pack(c, "{s:O,s:o,s:o}", "spends", c->list, "spent", out_json_amount(t.spent),
                        "set_aside", out_json_amount(t.set_aside));
    if (!csv)
        cli_line(TABLE_ROW, "total", "", "", "", strata_amount_text(t.spent).text,
                 strata_amount_text(t.set_aside).text, t.unit);
    return 0;
}

/* clang-format off */
const struct cli_command cli_budget_show_commands[] = {
    {"budget show", "BUDGET", 1, 1,
     {&opt_csv, &opt_spends_since, &opt_spends_until, &opt_all_periods},
     "show which agent spent what, and for which task",
     "By default it lists the current period. Its sums are then those of `strata budget`. Dates "
     "are in UTC.",
     {{"strata budget show ads", "this period"},
      {"strata budget show ads --csv --since 2026-11-01 --until 2026-11-30", "for the books"}},
     cmd_budget_show, CLI_READS},
    {0},
};
/* clang-format on */
