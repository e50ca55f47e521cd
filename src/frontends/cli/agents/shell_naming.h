/* shell_naming.h - gives a sub-agent's name to the calls of strata in its shell command. */
#ifndef ST_CLI_SHELL_NAMING_H
#define ST_CLI_SHELL_NAMING_H

#include "base/pure/buffer.h"

/* Appends the shell text, with `--sub-agent NAME` behind the first word of each call of strata. */
void shell_name_agent(struct st_buf *out, const char *text, const char *agent);

#endif
