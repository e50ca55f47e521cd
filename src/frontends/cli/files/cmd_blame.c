/* cmd_blame.c - blame: who wrote each line of a tracked file. */
#include "frontends/cli/common/cli.h"

static int visit_line(void *arg, const strata_line *line)
{
    struct cli *c = arg;
    if (!cli_list_next(c))
        return 1;
    if (c->json)
        return cli_append(c->list,
                          json_pack("{s:o,s:s,s:o}", "text", out_json_text(line->text, line->size),
                                    "agent", line->agent, "time", out_json_time(line->time_ms)));
    cli_put("%-12s %s %4zu  ", line->agent, say_stamp(line->time_ms).text, c->listed);
    out_put_text(stdout, line->text, line->size, 0);
    (void)putchar('\n');
    return 0;
}

static int cmd_blame(struct cli *c)
{
    uint64_t as_of_ms = cli_time(c, &opt_as_of, true);
    if (cli_open(c) != 0)
        return c->status;
    int code = strata_file_lines(c->s, c->args[0], as_of_ms, visit_line, c);
    if (code == STRATA_NOT_FOUND && as_of_ms == 0)
        return cli_error(c, code,
                         "`strata track` lists the files; for a fact, use `strata history ENTITY`",
                         "%s", strata_last_error(c->s)->message);
    if (code == STRATA_OK && c->json)
        return cli_pack(c, "{s:O,s:b}", "lines", c->list, "more", c->more);
    if (c->more)
        cli_note(c, "there are more lines; --limit 0 shows all");
    return cli_listed(c, code, NULL, "the file is empty");
}

/* clang-format off */
const struct cli_command cli_blame_commands[] = {
    {"blame", "FILE", 1, 1, {&opt_as_of, &opt_limit},
     "show the author and time of each line of a tracked file", NULL,
     {{"strata blame MEMORY.md --limit 0", "all lines"},
      {"strata blame MEMORY.md --as-of 2h", "the text of two hours ago"}},
     cmd_blame, CLI_READS | CLI_PAGE_READS},
    {0},
};
/* clang-format on */
