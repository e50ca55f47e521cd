/*
 * many_epochs.c - many_epochs COUNT DIRECTORY...: begins so many epochs in each log, as restarts of
 * the machine do. Each has the record with its context, which names all earlier ones.
 */
#include "base/os/env.h"
#include "base/util/alloc.h"
#include "engine/store/log/log.h"

#include <stdio.h>
#include <stdlib.h>

static bool renew(const char *dir, unsigned long count)
{
    struct st_log log;
    enum st_code code = st_log_open(&log, st_env_posix(), st_alloc_libc(), dir, false, "restarts");
    for (unsigned long i = 0; i < count && code == ST_OK; i++)
        code = st_log_renew(&log, "dead");

    if (code != ST_OK)
        (void)fprintf(stderr, "%s: %s\n", dir, log.fault.message);
    st_log_close(&log);
    return code == ST_OK;
}

int main(int argc, char **argv)
{
    for (int i = 2; i < argc; i++)
        if (!renew(argv[i], strtoul(argv[1], NULL, 10)))
            return 1;
    return 0;
}
