/* git_call.h - for the commands that change a clone's configuration: running git, and being run by
 * it. */
#ifndef ST_CLI_GIT_CALL_H
#define ST_CLI_GIT_CALL_H

#include "base/git/git.h"
#include "frontends/cli/common/cli.h"

/* A new runner for cli_dir(). It lives as long as the texts of cli_format(). */
struct st_git *cli_git(struct cli *c);

/* The first line that a command prints, as such a text. NULL: it has failed. */
const char *cli_git_line(struct cli *c, const char *const *args);

/* The path of this program, quoted for Git's shell. NULL: it cannot be quoted. */
const char *git_program(struct cli *c);

#endif
