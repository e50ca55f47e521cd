/* agents_http.c - the life of an agent's request: the gate, the body, and the route that answers. */
#include "serve/agents/agents_internal.h"

#include "actions/table.h"

#include <stdlib.h>

struct agents_route {
    const char *path; /* with a slash at its end: and all below it */
    enum MHD_Result (*answer)(struct agents_request *r);
};

static const struct agents_route routes[] = {
    {AGENTS_ACTIONS_PATH, agents_call_action},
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

/* Sets r->route, or refuses the request before its body is read. */
static enum MHD_Result check_headers(struct agents_request *r)
{
    ST_AUTO(agents_answer_release) struct agents_answer refusal = agents_answer_new();
    const struct agents_route *route = route_of(r->path);
    if (route == NULL)
        agents_refuse(&refusal, MHD_HTTP_NOT_FOUND, STRATA_NOT_FOUND,
                      "docs/access.md lists the routes; the page is served only on loopback",
                      "there is no such address");
    else if (agents_admit(r, &refusal))
        r->route = route;
    return r->route != NULL ? MHD_YES : agents_send(r, &refusal);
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
        };
        *request = r;
        return check_headers(r);
    }

    if (r->route == NULL || r->body.failed || r->body.n + *size > r->booked_size)
        return MHD_NO;
    if (*size == 0)
        return r->route->answer(r);

    st_buf_add(&r->body, piece, *size);
    *size = 0;
    return MHD_YES;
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

struct agents_server *agents_start(const char *state_dir)
{
    static struct agents_server server;
    server.state_dir = state_dir;
    st_monitor_init(&server.gate);
    st_monitor_init(&server.books);
    st_monitor_init(&server.pool);
    st_monitor_init(&server.room);
    build_parameters();

    return st_thread_start(&(struct st_thread){0}, agents_watch, &server) ? &server : NULL;
}
