/* cmd_budget.h - what `spend` and `work` share with the commands of budgets. */
#ifndef ST_CMD_BUDGET_H
#define ST_CMD_BUDGET_H

#include "cli/ledger/cli_ledger.h"

/* An exact decimal; 0 if the text is NULL. */
uint64_t cli_amount(struct cli *c, const char *text);

#endif
