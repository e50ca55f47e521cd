/* cli_ledger.h - what the commands of the ledger share with each other and with later folders. */
#ifndef ST_CLI_LEDGER_H
#define ST_CLI_LEDGER_H

#include "frontends/cli/common/cli.h"

/* --- operator_check.c: for plain commands; an action says in its row who may call it ------------- */

/* Whether cli_need_person() would accept the caller. */
bool cli_is_person(void);
/* For commands that a person's script may run, too. */
void cli_refuse_agents(struct cli *c);
/* Refuses (exit 4) where the environment says that an agent is calling, or without a terminal; else
 * returns --by, or the user's name. `listed_by` is the command that shows a person the matter. */
const char *cli_need_person(struct cli *c, const char *listed_by);

/* --- cmd_log_ops.c ---------------------------------------------------------------------------- */

/* log --ops: the last `limit` entries, or, with since, the first after a position. */
int cli_log_ops(struct cli *c, size_t limit, bool since, uint64_t after);

#endif
