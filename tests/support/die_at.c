/*
 * die_at.c - linked into the program instead of its real environment: the process kills itself
 * (SIGKILL) when it comes to a labelled point for the n-th time, or runs a command there.
 *
 *   STRATA_DIE_AT=<label>[:<n>]   n: 1 if not given
 *   STRATA_THERE=<command>        instead of dying: runs the command with sh and goes on
 *   STRATA_POINTS=<file>          appends every label that is passed to the file
 */
#include "base/os/env.h"

#include <fcntl.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

const struct st_env *__real_st_env_posix(void);
const struct st_env *__wrap_st_env_posix(void);

static void note(const char *label)
{
    const char *path = getenv("STRATA_POINTS");
    int fd = path != NULL ? open(path, O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0666) : -1;
    if (fd < 0)
        return;
    if (write(fd, label, strlen(label)) < 0 || write(fd, "\n", 1) < 0)
        abort();
    close(fd);
}

static void at_point(void *ctx, const char *label)
{
    static unsigned long passed;
    (void)ctx;
    note(label);
    const char *wanted = getenv("STRATA_DIE_AT");
    size_t n = strlen(label);
    if (wanted == NULL || strncmp(wanted, label, n) != 0 || (wanted[n] != '\0' && wanted[n] != ':'))
        return;
    unsigned long which = wanted[n] == ':' ? strtoul(wanted + n + 1, NULL, 10) : 1;
    if (++passed != which)
        return;
    const char *command = getenv("STRATA_THERE");
    if (command == NULL)
        kill(getpid(), SIGKILL);
    else if (system(command) != 0)
        abort();
}

const struct st_env *__wrap_st_env_posix(void)
{
    static struct st_env env;
    if (env.open == NULL) {
        env = *__real_st_env_posix();
        env.point = at_point;
    }
    return &env;
}
