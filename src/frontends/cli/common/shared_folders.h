/* shared_folders.h - the folders that this user shares on this machine, for a command that is outside them. */
#ifndef ST_CLI_SHARED_FOLDERS_H
#define ST_CLI_SHARED_FOLDERS_H

#include "frontends/cli/common/cli.h"

/* Registers those that releases before 0.11.0 have set up, as far as their units or the usual place reveal them. */
void shared_folders_discover(struct cli *c);
/* For `status` and `pending`: prints the same command for each folder but `used`, which may be NULL. */
void shared_folders_offer(struct cli *c, const char *used);

#endif
