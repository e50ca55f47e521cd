/* spending.h - what an operation with an amount adds to strata_op_begin(). */
#ifndef ST_SPENDING_H
#define ST_SPENDING_H

#include "api/coordination/ledger_access.h"
#include "engine/strong/rules/budget.h"

int st_budget_unknown(strata *s, const char *name);

/* The `set-aside` of a request, without its parameters. It borrows the texts. */
struct st_command st_spend_command(strata *s, const strata_op_request *r, const char *task);
/* Reads the budget. Fails, with the reason, if the ledger would now refuse that command. */
int st_spend_check(strata *s, struct st_command c, struct st_budget *out);
/* The error after the ledger has refused it. */
int st_spend_refused(strata *s, struct st_command c, enum st_verdict verdict);

#endif
