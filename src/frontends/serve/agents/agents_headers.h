/* agents_headers.h - reads the texts of a request that a stranger controls. It does no I/O. */
#ifndef SERVE_AGENTS_HEADERS_H
#define SERVE_AGENTS_HEADERS_H

#include "actions/dispatch/action.h"

#define AGENTS_ACTIONS_PATH "/v1/"
#define AGENTS_NAME_SIZE    (STRATA_AGENT_SIZE_MAX + 1)

/* A header that is missing is NULL. */

/* Whether the request comes from no web page, or from a page of this very server on loopback. */
bool agents_origin_is_own(const char *origin, const char *host);
/* The secret of an Authorization header; empty if it has none. */
struct st_str agents_bearer(const char *authorization);
/* Puts the name that an agent gives under the name of its secret: "job-7" becomes "ci.job-7". A name
 * that is under it already stays. False: the result is no valid name. */
bool agents_name_under(const char *secret_name, const char *given, char out[AGENTS_NAME_SIZE]);
/* The action of "/v1/fact/set", also one that no secret allows. NULL: there is none. */
const struct action *agents_action_of(const char *path);
/* The body as an object; an empty body counts as {}. NULL: see *error. */
json_t *agents_parse_body(struct st_str body, json_error_t *error);

#endif
