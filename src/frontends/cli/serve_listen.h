/* serve_listen.h - the option --listen of `strata serve`. access_link.h describes its files. */
#ifndef ST_CLI_SERVE_LISTEN_H
#define ST_CLI_SERVE_LISTEN_H

#include "frontends/cli/common/cli.h"

extern const struct cli_option opt_listen, opt_certificate, opt_certificate_key, opt_self_signed,
    opt_plain_http;

/* The wish that the options make; NULL without --listen. Sets c->status. */
json_t *listen_read_wish(struct cli *c);

/* Both return the server's answer as a new reference. NULL: there is no wish, or c->status is set. */

/* Before the program `server` starts. Without a wish, it ends the one of an earlier start. */
json_t *listen_prepare(struct cli *c, const char *dir, const char *server, json_t *wish);
/* For a server that runs. */
json_t *listen_change(struct cli *c, const char *dir, json_t *wish);

/* Tells a person what the agents need. */
void listen_show(struct cli *c, const json_t *answer);
/* The same for --json; a new reference. */
json_t *listen_json(const json_t *answer);

#endif
