/* git_call.h - for the commands that change a clone's configuration: running git, and being run by
 * it. */
#ifndef ST_CLI_GIT_CALL_H
#define ST_CLI_GIT_CALL_H

#include "frontends/cli/common/cli.h"

/* Runs git in cli_dir(). Returns the first line of its output (see cli_format()), or NULL if it
 * fails. The arguments end with NULL. */
const char *git_call(struct cli *c, ...) __attribute__((sentinel));

/* The path of this program, quoted for Git's shell. NULL: it cannot be quoted. */
const char *git_program(struct cli *c);

#endif
