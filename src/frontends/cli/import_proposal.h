/* import_proposal.h - adds the tasks of a proposal, for both `strata plan` and `strata import`. */
#ifndef ST_CLI_IMPORT_PROPOSAL_H
#define ST_CLI_IMPORT_PROPOSAL_H

#include "frontends/cli/import_tasks.h"

/* As cli_import_tasks(). The tasks belong to the plan that the proposal names, and take the place of
 * those earlier tasks of it that have not begun. */
int cli_import_proposal(struct cli *c, struct cli_task_import request, struct import *im);

#endif
