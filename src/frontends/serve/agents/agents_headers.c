/* agents_headers.c - see agents_headers.h. */
#include "frontends/serve/agents/agents_headers.h"

#include "actions/table.h"
#include "api/internal/service_access_tokens.h"
#include "engine/core/record.h"
#include "frontends/serve/agents/agents_limits.h"

#include <strings.h>

static bool names_loopback(struct st_str host)
{
    bool has_name = st_take_text(&host, "127.0.0.1") || st_take_text(&host, "localhost") ||
                    st_take_text(&host, "[::1]");
    return has_name && (host.n == 0 || host.p[0] == ':');
}

/* Anyone can let a name of their own point at this machine. So only loopback proves an origin. */
bool agents_origin_is_own(const char *origin, const char *host)
{
    if (origin == NULL)
        return true;

    struct st_str rest = st_str_of(origin);
    bool has_scheme = st_take_text(&rest, "http://") || st_take_text(&rest, "https://");
    return has_scheme && names_loopback(rest) && st_str_equal(rest, st_str_of(host));
}

/* The scheme has no case: RFC 9110, section 11.1. */
struct st_str agents_bearer(const char *authorization)
{
    static const char scheme[] = "Bearer ";
    if (authorization == NULL || strncasecmp(authorization, scheme, strlen(scheme)) != 0)
        return ST_STR("");

    const char *secret = authorization + strlen(scheme);
    secret += strspn(secret, " ");
    return (struct st_str){secret, strcspn(secret, " \t")};
}

bool agents_name_under(const char *secret_name, const char *given, char out[AGENTS_NAME_SIZE])
{
    int size;
    if (given == NULL || given[0] == '\0')
        size = snprintf(out, AGENTS_NAME_SIZE, "%s", secret_name);
    else if (st_secret_has_agent(secret_name, given))
        size = snprintf(out, AGENTS_NAME_SIZE, "%s", given);
    else
        size = snprintf(out, AGENTS_NAME_SIZE, "%s.%s", secret_name, given);
    return size < AGENTS_NAME_SIZE && st_agent_check(st_str_of(out)) == ST_OK;
}

static bool is_path_of(const char *path, const char *name)
{
    for (; *name != '\0'; name++, path++) {
        char wanted = *name == ' ' ? '/' : *name;
        if (*path != wanted)
            return false;
    }
    return *path == '\0';
}

const struct action *agents_action_of(const char *path)
{
    struct st_str rest = st_str_of(path);
    if (!st_take_text(&rest, AGENTS_ACTIONS_PATH))
        return NULL;

    for (struct action_cursor at = {0}; action_next(&at);)
        if (is_path_of(rest.p, at.action->name))
            return at.action;
    return NULL;
}

json_t *agents_parse_body(struct st_str body, json_error_t *error)
{
    if (body.n == 0)
        body = ST_STR("{}");

    json_t *value = json_loadb(body.p, body.n, JSON_REJECT_DUPLICATES | JSON_ALLOW_NUL, error);
    if (value == NULL || json_is_object(value))
        return value;

    json_decref(value);
    (void)snprintf(error->text, sizeof error->text, "it is an array");
    return NULL;
}
