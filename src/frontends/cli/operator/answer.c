/*
 * answer.c - `--case ID`: runs a command only while that case is open.
 *
 * Two answers can both be valid commands: a reopened task can still be cancelled. So answers take
 * turns, and each one checks its case first. A command without --case takes no turn.
 */
#include "actions/operator/case_option.h"
#include "actions/pending/cases.h"
#include "frontends/cli/operator/cli_operator.h"

const struct cli_option opt_case = {"--case", 0, "ID",
                                    "run only if this item of `strata pending` is still open", 0};

#define TURN_WAIT_MS 10000 /* the default of --wait */

/* An answer may be final, so it must not run as it was copied. */
static int check_placeholders(struct cli *c)
{
    for (const struct cli_given_option *g = c->given; g->option != NULL; g++)
        if (strcmp(g->value, "TEXT") == 0 || strcmp(g->value, "NAME") == 0)
            return cli_usage(c, "replace %s after %s with your answer", g->value, g->option->name);
    return 0;
}

static int check_case(struct cli *c, const char *id, int *turn)
{
    json_auto_t *open = NULL;
    int code = strata_answer_turn(c->s, c->wait_ms != 0 ? c->wait_ms : TURN_WAIT_MS, turn);
    if (code == STRATA_OK)
        code = cases_list(c->s, &(struct case_query){.id = id, .brief = true}, &open);
    if (code != STRATA_OK)
        return cli_fail(c, code);

    bool is_open = json_array_size(json_object_get(open, "cases")) > 0;
    if (!is_open)
        return cli_error(c, STRATA_CONFLICT, CASE_GONE_HINT, "%s",
                         case_gone_message(c->s, id).text);
    return check_placeholders(c);
}

int cli_take_turn(struct cli *c, int *turn)
{
    if (!cli_given(c, &opt_case))
        return 0;
    if (c->s != NULL)
        return check_case(c, cli_value(c, &opt_case), turn);
    strata_options options = cli_open_options(c);
    strata_error error;
    int code = strata_open(c->dir, &options, &c->s, &error);
    if (code != STRATA_OK)
        return cli_fail_with(c, code, &error);
    int status = check_case(c, cli_value(c, &opt_case), turn);
    cli_notices(c);
    strata_close(c->s); /* the command opens its own handle */
    c->s = NULL;
    return status;
}
