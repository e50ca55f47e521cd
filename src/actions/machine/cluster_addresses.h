/* cluster_addresses.h - reading the addresses that people type or paste. */
#ifndef ST_MACHINE_CLUSTER_ADDRESSES_H
#define ST_MACHINE_CLUSTER_ADDRESSES_H

#include <jansson.h>
#include <stdbool.h>

#define INVITATION_SCHEME "strata://"

/* A name or an IP address of one machine. */
bool cluster_host_valid(const char *host);
/* http[s]://HOST[:PORT][/], as {host, port, tls}. NULL: it is not such a URL. */
json_t *cluster_url_parse(const char *url);
/* strata://NAME:SECRET@HOST:PORT/PIN, as {name, secret, host, port, pin}. Other text may surround it,
 * such as a greeting of the remote shell. NULL: the text has no whole invitation. */
json_t *cluster_invitation_parse(const char *text);

#endif
