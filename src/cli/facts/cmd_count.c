/* cmd_count.c - `strata count`. It does not wait for the disk. */
#include "cli/base/cli.h"

#include <inttypes.h>

/* "+5", "-3". The sign has to be there: `count builds 5` could mean "set it to 5". */
static int64_t read_delta(struct cli *c, const char *text)
{
    if (text[0] != '+' && text[0] != '-') {
        cli_usage(c, "write +N or -N, not `%s`: a counter is changed, never set",
                  cli_shown(text).text);
        return 0;
    }
    int64_t n = (int64_t)cli_number(c, "N", text + 1, STRATA_DELTA_MAX);
    return text[0] == '+' ? n : -n;
}

static int visit_counter(void *arg, const char *name, int64_t total)
{
    json_t *totals = arg;
    if (totals != NULL)
        return json_object_set_new(totals, name, json_integer(total)) == 0 ? 0 : STRATA_NO_MEMORY;
    cli_line("%s = %" PRId64, cli_name(name).text, total);
    return ferror(stdout) ? 1 : 0;
}

static int list_counters(struct cli *c)
{
    json_t *totals = c->json ? json_object() : NULL;
    int code = strata_counter_each(c->s, NULL, visit_counter, totals);
    if (code != STRATA_OK && code != STRATA_NOT_FOUND) {
        json_decref(totals);
        return cli_fail(c, code);
    }
    return c->json ? cli_pack(c, "{s:o}", "counters", totals) : 0;
}

static int print_total(struct cli *c, int64_t total, const char *id)
{
    if (c->json)
        return cli_pack(c, "{s:s,s:I,s:s?}", "name", c->args[0], "total", (json_int_t)total, "id",
                        id);
    (void)printf("%lld\n", (long long)total);
    return 0;
}

static int cmd_count(struct cli *c)
{
    cli_name_check(c, "NAME", c->args[0]);
    int64_t value = c->arg_count > 1 ? read_delta(c, c->args[1]) : 0;
    if (cli_open(c) != 0)
        return c->status;
    if (c->arg_count == 0)
        return list_counters(c);
    if (c->arg_count > 1) {
        strata_op op = {.kind = STRATA_COUNT, .entity = c->args[0], .delta = value};
        strata_written written = {0};
        int code = strata_write(c->s, &op, 1, STRATA_ANSWER | STRATA_NO_FLUSH, NULL, &written);
        return code != STRATA_OK ? cli_fail(c, code) : print_total(c, written.total, written.id);
    }
    int code = strata_counter_get(c->s, c->args[0], &value);
    if (code == STRATA_NOT_FOUND)
        cli_note(c, "%s was never counted", c->args[0]);
    else if (code != STRATA_OK)
        return cli_fail(c, code);
    return print_total(c, value, NULL);
}

/* clang-format off */
const struct cli_command cli_count_commands[] = {
    {"count", "[NAME [+N|-N]]", 0, 2, {NULL},
     "read or change a counter",
     "Prints only the counter's value. The counts of all agents and copies add up, and a merge "
     "loses none. A power cut may lose the last seconds. Without NAME, it lists all counters.",
     {{"strata count builds +1", "count one more"},
      {"strata count builds", "how many"},
      {"strata count", "all counters"}},
     cmd_count, 0},
    {0},
};
/* clang-format on */
