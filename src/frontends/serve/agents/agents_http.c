/* agents_http.c - the life of an agent's request: the gate, the body, and the route that answers. */
#include "frontends/serve/agents/agents_internal.h"

#include "actions/machine/access_link.h"
#include "actions/table.h"
#include "base/os/network_listener.h"
#include "frontends/mcp/remote_session.h"

#include <stdlib.h>

struct agents_route {
    const char *path; /* with a slash at its end: and all below it */
    enum MHD_Result (*answer)(struct agents_request *r);
};

static const struct agents_route routes[] = {
    {AGENTS_ACTIONS_PATH, agents_call_action},
    {"/mcp", agents_call_mcp},
};

static const struct agents_route *route_of(const char *path)
{
    for (size_t i = 0; i < sizeof routes / sizeof routes[0]; i++) {
        size_t size = strlen(routes[i].path);
        if (strncmp(path, routes[i].path, size) == 0 &&
            (path[size] == '\0' || path[size - 1] == '/'))
            return &routes[i];
    }
    return NULL;
}

bool agents_have_route(const char *path)
{
    return route_of(path) != NULL;
}

/* Sets r->route or r->refusal. */
static enum MHD_Result check_headers(struct agents_request *r)
{
    const struct agents_route *route = route_of(r->path);
    if (route == NULL)
        agents_refuse(
            &r->refusal, MHD_HTTP_NOT_FOUND, STRATA_NOT_FOUND,
            "docs/reference/access.md lists the routes; the dashboard is served only on loopback",
            "there is no such URL path");
    else if (agents_admit(r, &r->refusal))
        r->route = route;

    /* An answer before the body closes the connection, and a client that still sends may miss it. So
     * a refusal waits for a body, unless that is too large. */
    bool is_too_large = agents_announced_size(r) > AGENTS_BODY_SIZE_MAX;
    return is_too_large ? agents_send(r, &r->refusal) : MHD_YES;
}

/* The body of a refused request is not kept. A body in chunks shows its size only here. */
static enum MHD_Result take_piece(struct agents_request *r, const char *piece, size_t size)
{
    r->received_size += size;
    if (r->route != NULL && r->received_size > AGENTS_BODY_SIZE_MAX) {
        r->route = NULL;
        agents_refuse_size(&r->refusal);
    }

    if (r->route != NULL)
        st_buf_add(&r->body, piece, size);
    return r->body.failed || r->received_size > 2 * AGENTS_BODY_SIZE_MAX ? MHD_NO : MHD_YES;
}

/* The library calls this for the headers, for each piece of the body, and at the end. */
enum MHD_Result agents_on_request(void *server, struct MHD_Connection *connection, const char *path,
                                  const char *method, const char *version, const char *piece,
                                  size_t *size, void **request)
{
    (void)version;
    struct agents_request *r = *request;
    if (r == NULL) {
        r = malloc(sizeof *r);
        if (r == NULL)
            return MHD_NO;

        *r = (struct agents_request){
            .server = server,
            .connection = connection,
            .method = method,
            .path = path,
            .body = st_buf_new(),
            .refusal = agents_answer_new(),
        };
        *request = r;
        return check_headers(r);
    }

    if (*size == 0)
        return r->route != NULL ? r->route->answer(r) : agents_send(r, &r->refusal);

    size_t piece_size = *size;
    *size = 0;
    return take_piece(r, piece, piece_size);
}

void agents_on_completed(void *unused, struct MHD_Connection *connection, void **request,
                         enum MHD_RequestTerminationCode why)
{
    (void)unused, (void)connection, (void)why;
    struct agents_request *r = *request;
    if (r == NULL)
        return;

    agents_wait_end(r);
    agents_dismiss(r);
    st_buf_release(&r->body);
    agents_answer_release(&r->refusal);
    free(r);
    *request = NULL;
}

/* Some tables of parameters are built at their first use, which two threads must not share. */
static void build_parameters(void)
{
    const struct param *params[ACTION_PARAMS_MAX];
    for (struct action_cursor at = {0}; action_next(&at);)
        (void)action_params(at.action, params);
}

struct agents_server *agents_start(const char *state_dir, struct request_ids *request_ids)
{
    static struct agents_server server;
    server.state_dir = state_dir;
    server.request_ids = request_ids;
    st_monitor_init(&server.gate);
    st_monitor_init(&server.books);
    st_monitor_init(&server.pool);
    st_monitor_init(&server.room);
    build_parameters();
    mcp_remote_prepare();
    st_allow_descriptors(AGENTS_DESCRIPTORS);

    return st_thread_start(&(struct st_thread){0}, agents_watch, &server) ? &server : NULL;
}

bool agents_main(int argc, char **argv, int *status)
{
    *status = 0;
    if (argc == 3 && strcmp(argv[1], ACCESS_TRY_LISTENING) == 0) {
        agents_try_listening(argv[2]);
        return true;
    }
    if (argc != 2 || strcmp(argv[1], ACCESS_NEW_SECRET) != 0)
        return false;

    if (!agents_print_new_secret())
        *status = strata_code_exit(STRATA_IO);
    return true;
}
