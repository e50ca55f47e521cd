/*
 * agent_clients.c - which session of which client this process belongs to.
 *
 * The end of a client's process frees the agent's tasks. So a process counts as the client only if
 * it is an ancestor, the client names it or it runs the client's program, and it has not inherited
 * what the client sets for its commands. A wrapper or a sandbox never passes for the client.
 *
 * All else about a client is in clients/, which belongs to the program. These variables are here
 * because other programs call strata_session_find() too.
 */
#include "api/internal/taking_back.h"
#include "base/os/other_process.h"
#include "strata.h"

#include <stdlib.h>

/* Scripts, shells and sandboxes between a client and its command. */
#define ANCESTORS_MAX 32

/* The variables that each client sets. Strata's plugins set those that begin with STRATA_. */
static const struct client_variables {
    const char *client, *session, *sub, *process, *mark;
} known[] = {
    {"codex", .session = "CODEX_SESSION_ID", .sub = "CODEX_THREAD_ID", .mark = "CODEX_THREAD_ID"},
    {"claude", .session = "CLAUDE_CODE_SESSION_ID", .process = "CLAUDE_PID"},
    {"copilot", .session = "COPILOT_AGENT_SESSION_ID"},
    {"gemini", .mark = "GEMINI_CLI"},
    {"opencode", .session = "STRATA_OPENCODE_SESSION", .sub = "STRATA_OPENCODE_SUB",
     .process = "OPENCODE_PID"},
    {"opencode", .session = "OPENCODE_SESSION_ID", .process = "STRATA_OPENCODE_PID"}, /* 2.x */
    {"openclaw", .session = "STRATA_OPENCLAW_SESSION", .process = "STRATA_OPENCLAW_PID"},
    {"cursor", .session = "CURSOR_CONVERSATION_ID"},
};

bool st_is_client_name(struct st_str name)
{
    for (const struct client_variables *v = known; v < known + sizeof known / sizeof *known; v++)
        if (st_str_equal(name, st_str_of(v->client)))
            return true;
    return false;
}

static const char *value_of(const char *variable)
{
    const char *value = variable != NULL ? getenv(variable) : NULL;
    return value != NULL && value[0] != '\0' ? value : NULL;
}

/* The most telling variable of the client that is set, or NULL. */
static const char *mark_of(const struct client_variables *v)
{
    return value_of(v->process) != NULL   ? v->process
           : value_of(v->session) != NULL ? v->session
           : value_of(v->mark) != NULL    ? v->mark
                                          : NULL;
}

static bool is_client(const struct client_variables *v, uint32_t id)
{
    const char *named = value_of(v->process), *mark = mark_of(v);
    if (named != NULL ? strtoul(named, NULL, 10) != id : !st_process_runs_program(id, v->client))
        return false;
    return mark == NULL || !st_process_inherited(id, mark);
}

/* The client's process, or 0. *distance counts the processes in between. */
static uint32_t find_process(const struct client_variables *v, unsigned *distance)
{
    uint32_t id = st_env_posix()->process_id(NULL);
    for (*distance = 0; *distance < ANCESTORS_MAX && (id = st_process_parent(id)) != 0; ++*distance)
        if (is_client(v, id))
            return id;
    *distance = ANCESTORS_MAX;
    return 0;
}

bool strata_session_find(strata_session *session)
{
    const strata_session given = *session;
    unsigned nearest = ANCESTORS_MAX + 1, distance;
    /* If one client has started another, the variables of both are set. The nearer one counts. */
    for (const struct client_variables *v = known; v < known + sizeof known / sizeof *known; v++) {
        if (given.client != NULL ? strcmp(given.client, v->client) != 0 : mark_of(v) == NULL)
            continue;
        strata_session found = given;
        found.client = v->client;
        found.process = find_process(v, &distance);
        if (given.id == NULL) {
            found.sub = value_of(v->sub);
            found.id = value_of(v->session) != NULL ? value_of(v->session) : found.sub;
        }
        if ((found.id != NULL || found.process != 0) && distance < nearest) {
            *session = found;
            nearest = distance;
        }
    }
    return session->client != NULL && (session->id != NULL || session->process != 0);
}
