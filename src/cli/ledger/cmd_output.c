/* cmd_output.c - what the command of a task or operation printed last. */
#include "cli/ledger/cli_ledger.h"

void cli_put_output(struct st_str text)
{
    while (text.n > 0) {
        struct st_str line = st_take_until(&text, '\n');
        while (line.n > 0) {
            struct st_str column = st_take_until(&line, '\t');
            out_put_text(stdout, column.p, column.n, 0);
            (void)fputs(line.n > 0 ? "\t" : "", stdout);
        }
        (void)putchar('\n');
    }
}

static int print_output(struct cli *c, int kind, const char *name)
{
    strata_output o;
    if (c->json) {
        json_t *data = json_object();
        return cli_json_or_fail(c, out_add_output(c->s, kind, name, data), data);
    }
    int code = strata_output_read(c->s, kind, name, &o);
    if (code != STRATA_OK)
        return cli_fail(c, code);
    if (o.total == 0)
        cli_note(c, "this copy has no output of %s; it keeps what `strata %s` runs here", name,
                 kind == STRATA_OUTPUT_TASK ? "work" : "once");
    else if (o.total > o.size)
        cli_note(c, "these are the last %zu of %llu bytes", o.size, (unsigned long long)o.total);
    if (st_is_terminal(stdout))
        cli_put_output((struct st_str){o.text, o.size});
    else
        (void)fwrite(o.text, 1, o.size, stdout);
    return 0;
}

static int cmd_output(struct cli *c)
{
    strata_task t;
    int code = strata_task_get(c->s, c->args[0], &t);
    return code == STRATA_OK ? print_output(c, STRATA_OUTPUT_TASK, cli_format(c, "%s", t.id))
                             : cli_fail(c, code);
}

static int cmd_op_output(struct cli *c)
{
    strata_operation o;
    int code = strata_op_get(c->s, c->args[0], &o);
    return code == STRATA_OK ? print_output(c, STRATA_OUTPUT_OPERATION, c->args[0])
                             : cli_fail(c, code);
}

static const char details[] =
    "Prints the last 64 KB of standard output and standard error, together. This works while the "
    "command runs, and after a failure, a timeout or a kill. The output stays on the copy where "
    "the command ran. On a terminal, Strata spells out control characters.";

/* clang-format off */
const struct cli_command cli_output_commands[] = {
    {"output", "TASK", 1, 1, {NULL}, "show what `work` printed last for a task", details,
     {{"strata output 12 | tail", "why did it fail?"}}, cmd_output, CLI_READS | CLI_OPENS | CLI_PAGE_READS},
    {"op output", "KEY", 1, 1, {NULL}, "show what an operation printed last", details,
     {{"strata op output deploy-42", "how far did it get?"}}, cmd_op_output, CLI_READS | CLI_OPENS | CLI_PAGE_READS},
    {0},
};
/* clang-format on */
