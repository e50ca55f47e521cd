/* inherited_grants.h - the locks and keys under which this process runs. Waiting for one of them would never end. */
#ifndef ST_INHERITED_GRANTS_H
#define ST_INHERITED_GRANTS_H

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* A command gets an environment variable with this name and the fencing token. Its value is the lock's name or the key. */
#define ST_INHERITED_GRANT "STRATA_HELD_"

#define ST_INHERITED_LOCK_ERROR "%s is held by an ancestor of this command, so waiting cannot help"
#define ST_INHERITED_LOCK_HINT  "the command runs under that lock already: leave out the inner one"

static inline bool st_grant_is_inherited(const char *name, uint64_t token)
{
    char variable[sizeof ST_INHERITED_GRANT + 20];
    (void)snprintf(variable, sizeof variable, ST_INHERITED_GRANT "%" PRIu64, token);
    const char *held = getenv(variable);
    return held != NULL && strcmp(held, name) == 0;
}

#endif
