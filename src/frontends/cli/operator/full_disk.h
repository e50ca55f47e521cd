/* full_disk.h - tells a person of a full disk, for which agents and checks wait. */
#ifndef ST_CLI_FULL_DISK_H
#define ST_CLI_FULL_DISK_H

#include "actions/output/print_lines.h"
#include "frontends/cli/common/cli.h"

/* One line about the disks of the state, the repository and the trees. "": each has room. */
struct say_words full_disk_text(struct cli *c);

#endif
