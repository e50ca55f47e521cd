/* git_call.h - for the commands that change a clone's configuration: running git, and being run by
 * it. */
#ifndef ST_CLI_GIT_CALL_H
#define ST_CLI_GIT_CALL_H

#include <limits.h>
#include <stdbool.h>
#include <stddef.h>

/* Runs `git -C DIR ARGUMENTS`; the first line of its output goes to out. Its exit status, -1 when
 * it cannot be run. */
int git_call(const char *dir, const char *const arguments[], char *out, size_t size);

/* The path of this program, which Git's shell can be given in single quotes. False: it cannot. */
bool git_program(char out[PATH_MAX]);

#endif
