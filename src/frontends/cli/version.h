/* version.h - strata --version. */
#ifndef ST_CLI_VERSION_H
#define ST_CLI_VERSION_H

#include "frontends/cli/common/cli.h"

/* With --json, it also lists what was built in. */
int cli_version(struct cli *c);

#endif
