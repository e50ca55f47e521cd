/* portable_arguments.h - a command's arguments, as they are the same on machines whose folders differ. */
#ifndef ST_CLI_PORTABLE_ARGUMENTS_H
#define ST_CLI_PORTABLE_ARGUMENTS_H

#include "base/pure/buffer.h"

/* Appends the argument and a NUL. Wherever an absolute path in it passes the top of the worktree of `dir`, or else
 * the home, a mark replaces the path up to there. `dir` NULL: there is no worktree. */
void portable_argument_add(struct st_buf *out, const char *argument, const char *dir);

#endif
