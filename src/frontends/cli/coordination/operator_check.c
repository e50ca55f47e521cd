/* operator_check.c - plain commands that only a person may run. */
#include "frontends/cli/coordination/cli_ledger.h"

bool cli_is_person(void)
{
    return cli_agent_variable() == NULL && (st_is_terminal(stdin) || st_is_terminal(stderr));
}

void cli_refuse_agents(struct cli *c)
{
    const char *variable = cli_agent_variable();
    if (variable != NULL)
        cli_refuse(c, STRATA_DENIED,
                   "nothing was changed; ask an operator (a human, not an agent) to run it",
                   "this command needs an operator: %s indicates that an agent is calling",
                   variable);
}

const char *cli_need_person(struct cli *c, const char *listed_by)
{
    if (c->person != NULL)
        return c->person;

    const char *why_not = cli_why_no_person(c);
    if (why_not != NULL) {
        const char *hint =
            cli_format(c,
                       "nothing was changed; an operator finds it in `strata %s`. An operator is a "
                       "human at a terminal, not an agent or script",
                       listed_by);
        cli_refuse(c, STRATA_DENIED, hint, "this command needs an operator%s", why_not);
    }

    const char *name = cli_given(c, &opt_by) ? cli_value(c, &opt_by) : st_user_name();
    if (name == NULL)
        cli_usage(c, "give your name with --by NAME");
    return name;
}
