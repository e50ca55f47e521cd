/* access_link.h - what `strata access` and `strata serve` agree on with the program strata-serve. */
#ifndef ST_CLI_ACCESS_LINK_H
#define ST_CLI_ACCESS_LINK_H

/* With this argument, strata-serve prints a new secret, a space and its hash. */
#define ACCESS_NEW_SECRET "--new-secret"

#endif
