/*
 * access_link.h - what `strata access` and `strata serve` agree on with the program strata-serve.
 *
 * A server may run already when a person gives --listen, as in a cluster. So the wish is a file in the
 * server's private directory (dashboard_link.h), and the server answers with another:
 *
 *   listen      {"id": "5f0c", "host": "0.0.0.0", "port": 7420, "lasting": false,
 *                "self_signed": false, "certificate": PATH, "key": PATH}      without "host": off
 *   listening   {"id": "5f0c", "port": 7420, "url": "https://...", "pin": "sha256//...",
 *                "certificate": PATH}                                         or "error": TEXT
 */
#ifndef ST_MACHINE_ACCESS_LINK_H
#define ST_MACHINE_ACCESS_LINK_H

/* With this argument, strata-serve prints a new secret, a space and its hash. */
#define ACCESS_NEW_SECRET "--new-secret"
/* With this argument and the directory, it tries the wish, writes its answer, and ends. */
#define ACCESS_TRY_LISTENING "--try-listening"

#define ACCESS_WISH_FILE   "listen"
#define ACCESS_ANSWER_FILE "listening"

#endif
