/* track_remarks.h - what `track` says about the files that it skips, and those that agents obey. */
#ifndef ST_CLI_TRACK_REMARKS_H
#define ST_CLI_TRACK_REMARKS_H

#include "frontends/cli/common/cli.h"

/* Prints c->list as "files" under --json, with the remarks that there are. Otherwise prints the
 * remarks as notes. Returns the exit code. */
int track_answer(struct cli *c);

#endif
