/*
 * fuzz_agents_request.c - any bytes as an agent's request. Its first six lines are the path and the
 * headers Authorization, Strata-Agent, Idempotency-Key, Origin and Host. The rest is the body, which
 * goes to the action both as plain JSON and as the words of a command line.
 */
/* The archive of the fuzz targets has nothing of the server. */
#include "frontends/serve/agents/agents_headers.c" // NOLINT(bugprone-suspicious-include)

#include "actions/dispatch/call_wire.h"
#include "frontends/serve/retries/request_ids.h"

#include <stdlib.h>

enum { PATH, AUTHORIZATION, AGENT, ID, ORIGIN, HOST, LINE_COUNT };

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t n);

static void read_headers(char *const lines[LINE_COUNT])
{
    struct st_str secret = agents_bearer(lines[AUTHORIZATION]);
    ST_ASSERT(memchr(secret.p, '\0', secret.n) == NULL);

    /* The name becomes that of a file in the state. */
    char agent[AGENTS_NAME_SIZE];
    if (agents_name_under("ci", lines[AGENT], agent)) {
        ST_ASSERT(strcmp(agent, "ci") == 0 || strncmp(agent, "ci.", strlen("ci.")) == 0);
        ST_ASSERT(strchr(agent, '/') == NULL);
    }

    if (request_id_is_valid(lines[ID]))
        ST_ASSERT(strlen(lines[ID]) <= REQUEST_ID_SIZE_MAX && strchr(lines[ID], ' ') == NULL);
    if (agents_origin_is_own(lines[ORIGIN], lines[HOST]))
        ST_ASSERT(lines[HOST][0] != '\0' && strstr(lines[ORIGIN], lines[HOST]) != NULL);
}

static void give_arguments(const struct action *action, const json_t *arguments,
                           void (*give)(struct action_call *call, const json_t *arguments))
{
    const struct action_caller caller = {.agent = "ci", .interface = OUT_TOOLS};
    ST_AUTO(action_release) struct action_call call;
    action_begin(&call, action, &caller);
    give(&call, arguments);

    bool passes = action_check(&call) == STRATA_OK;
    ST_ASSERT(call.caller.person == NULL);
    ST_ASSERT(passes ? action->who != WHO_PEOPLE : call.error.message[0] != '\0');
}

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t n)
{
    struct st_str rest = {n > 0 ? (const char *)bytes : "", n};
    char *lines[LINE_COUNT];
    for (size_t i = 0; i < LINE_COUNT; i++) {
        struct st_str line = st_take_until(&rest, '\n');
        lines[i] = strndup(line.p, line.n);
        ST_ASSERT(lines[i] != NULL);
    }
    read_headers(lines);

    json_error_t error;
    json_auto_t *arguments = agents_parse_body(rest, &error);
    const struct action *action = agents_action_of(lines[PATH]);
    if (action != NULL && arguments != NULL) {
        give_arguments(action, arguments, action_give_object);
        give_arguments(action, arguments, call_wire_give);
    }

    for (size_t i = 0; i < LINE_COUNT; i++)
        free(lines[i]);
    return 0;
}
