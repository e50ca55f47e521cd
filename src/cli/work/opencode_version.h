/* opencode_version.h - opencode 1 and 2 are different programs with the same command. */
#ifndef ST_CLI_OPENCODE_VERSION_H
#define ST_CLI_OPENCODE_VERSION_H

#include <stdbool.h>

/* Whether the `opencode` on the PATH is version 2 or later. False if it does not say. */
bool opencode_is_version_2(void);

#endif
