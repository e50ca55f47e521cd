/* http_routes.c - the life of a request: the checks, the body, and the function that answers. */
#include "frontends/serve/serve.h"

#include "frontends/serve/agents/agents.h"
#include "frontends/serve/agents/agents_limits.h"

#include <stdlib.h>

static enum MHD_Result serve_page(const struct serve_request *r)
{
    bool is_root = strcmp(r->path, "/") == 0;
    if (is_root && serve_parameter(r, "key") != NULL)
        return serve_sign_in(r);
    for (const struct serve_file *f = serve_files; f->path != NULL; f++)
        if (strcmp(f->path, is_root ? "/index.html" : r->path) == 0)
            return serve_reply(r, MHD_HTTP_OK, f->type,
                               (struct st_str){(const char *)f->bytes, f->size});
    return serve_refuse(r, MHD_HTTP_NOT_FOUND, STRATA_NOT_FOUND, "there is no such URL path");
}

struct serve_route {
    const char *method;
    const char *path; /* with a slash at its end: and all below it */
    enum serve_access needs;
    enum MHD_Result (*answer)(const struct serve_request *r);
};

static const struct serve_route routes[] = {
    {"POST", "/api/run", SERVE_PERSON, serve_api_run},
    {"POST", "/api/read", SERVE_READER, serve_api_read},
    {"POST", "/api/markdown", SERVE_READER, serve_api_markdown},
    {"GET", "/api/", SERVE_READER, serve_api_get},
    {"GET", "/events", SERVE_READER, serve_events},
    {"GET", "/health", SERVE_STRANGER, serve_health},
    {"HEAD", "/health", SERVE_STRANGER, serve_health},
    {"GET", "/metrics", SERVE_STRANGER, serve_metrics},
    {"GET", "/", SERVE_STRANGER, serve_page},
    {"HEAD", "/", SERVE_STRANGER, serve_page},
};

static const struct serve_route *find_route(const char *method, const char *path)
{
    for (size_t i = 0; i < sizeof routes / sizeof routes[0]; i++) {
        size_t size = strlen(routes[i].path);
        if (strcmp(method, routes[i].method) == 0 && strncmp(path, routes[i].path, size) == 0 &&
            (path[size] == '\0' || path[size - 1] == '/'))
            return &routes[i];
    }
    return NULL;
}

/* Sets r->route, or refuses the request before its body is read. */
static enum MHD_Result check_request(struct serve_request *r, const char *method)
{
    const struct serve_route *route = find_route(method, r->path);
    const char *length = serve_header(r, "Content-Length");
    enum serve_access access = serve_access_of(r);
    if (!serve_is_local(r))
        return serve_refuse(
            r, MHD_HTTP_FORBIDDEN, STRATA_DENIED,
            "only the dashboard on this machine may call this URL; use `ssh -L` from elsewhere");
    if (!serve_admit(r->server, access))
        return serve_refuse(r, MHD_HTTP_TOO_MANY_REQUESTS, STRATA_LIMIT,
                            "too many requests; wait a second");
    if (route == NULL)
        return serve_refuse(r, MHD_HTTP_METHOD_NOT_ALLOWED, STRATA_USAGE,
                            "this URL does not accept this method");
    if (access < route->needs)
        return serve_refuse(r, MHD_HTTP_UNAUTHORIZED, STRATA_DENIED,
                            "the dashboard's key is missing or outdated: run `strata serve` in a "
                            "terminal, and open its link");
    if (length != NULL && strtoull(length, NULL, 10) > PAGE_REQUEST_SIZE_MAX)
        return serve_refuse(r, MHD_HTTP_CONTENT_TOO_LARGE, STRATA_LIMIT,
                            "the request is too large");
    r->route = route;
    return MHD_YES;
}

/* The library calls this for the headers, for each piece of the body, and at the end. */
static enum MHD_Result on_request(void *server, struct MHD_Connection *connection, const char *path,
                                  const char *method, const char *version, const char *piece,
                                  size_t *size, void **request)
{
    struct serve_request *r = *request;
    bool is_new = r == NULL;
    (void)version;
    if (is_new) {
        *request = r = malloc(sizeof *r);
        if (r == NULL)
            return MHD_NO;
        *r = (struct serve_request){server, connection, path, st_buf_new(), NULL, NULL};
    }

#ifdef HAVE_AGENTS
    if (agents_have_route(path))
        return agents_on_request(r->server->agents, connection, path, method, version, piece, size,
                                 &r->of_agent);
#endif
    if (is_new)
        return check_request(r, method);
    if (r->route == NULL || r->body.failed || r->body.n + *size > PAGE_REQUEST_SIZE_MAX)
        return MHD_NO;
    if (*size == 0)
        return r->route->answer(r);
    st_buf_add(&r->body, piece, *size);
    *size = 0;
    return MHD_YES;
}

static void on_completed(void *unused, struct MHD_Connection *connection, void **request,
                         enum MHD_RequestTerminationCode why)
{
    struct serve_request *r = *request;
    (void)unused, (void)connection, (void)why;
    if (r == NULL)
        return;

#ifdef HAVE_AGENTS
    agents_on_completed(unused, connection, &r->of_agent, why);
#endif
    st_buf_release(&r->body);
    free(r);
    *request = NULL;
}

bool serve_start(struct serve *server, int listener)
{
    struct MHD_OptionItem options[] = {
        {MHD_OPTION_LISTEN_SOCKET, listener, NULL},
        {MHD_OPTION_CONNECTION_LIMIT, AGENTS_CONNECTIONS_MAX, NULL},
        {MHD_OPTION_CONNECTION_TIMEOUT, SERVE_IDLE_SECONDS, NULL},
        {MHD_OPTION_THREAD_STACK_SIZE, 1 << 20, NULL}, /* the default of musl is too small */
        {MHD_OPTION_NOTIFY_COMPLETED, (intptr_t)on_completed, NULL},
        {MHD_OPTION_END, 0, NULL},
    };
    json_object_seed(0); /* before there are threads */
    request_ids_init(&server->request_ids, server->state_dir);
#ifdef HAVE_AGENTS
    server->agents = agents_start(server->state_dir, &server->request_ids);
    if (server->agents == NULL || !agents_listen(server->agents, server->link.dir.text))
        return false;
#endif
    return MHD_start_daemon(
               MHD_USE_AUTO_INTERNAL_THREAD | MHD_USE_THREAD_PER_CONNECTION | MHD_USE_ITC, 0, NULL,
               NULL, on_request, server, MHD_OPTION_ARRAY, options, MHD_OPTION_END) != NULL;
}
