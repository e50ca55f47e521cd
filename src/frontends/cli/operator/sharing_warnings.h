/* sharing_warnings.h - what is wrong with sharing, but is no pending item. It needs no network. */
#ifndef ST_CLI_SHARING_WARNINGS_H
#define ST_CLI_SHARING_WARNINGS_H

#include "frontends/cli/common/cli.h"

/* Whether `strata share` has set this folder up for lasting sync. */
bool is_shared_folder(struct cli *c);
/* A new array of {"kind", "text"}; NULL: there are none. `with_left_out` also names files that stay here. */
json_t *sharing_warnings(struct cli *c, bool with_left_out);
/* If this replica is blocked, its state has the error of a failing service. So that warning is left out. */
void sharing_warnings_put(const char *before, const json_t *warnings, const json_t *replicas);

#endif
