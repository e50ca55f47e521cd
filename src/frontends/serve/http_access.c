/*
 * http_access.c - which requests the server answers.
 *
 * A browser sends a cookie to every port of a host, so also to an agent's development server.
 * That is why the page keeps the key in its own storage, which is bound to the port, and adds it to
 * each request. The first half of the key allows only reading.
 */
#include "frontends/serve/serve.h"

#include <stdio.h>

/* Any port is fine: `ssh -L` may use another one. */
static bool is_loopback(const char *host)
{
    struct st_str rest = st_str_of(host);
    uint64_t port;
    if (!st_take_text(&rest, "127.0.0.1") && !st_take_text(&rest, "localhost") &&
        !st_take_text(&rest, "[::1]"))
        return false;
    return rest.n == 0 ||
           (st_take_text(&rest, ":") && st_take_digits(&rest, UINT16_MAX, &port) && rest.n == 0);
}

bool serve_is_local(const struct serve_request *r)
{
    const char *host = serve_header(r, "Host"), *site = serve_header(r, "Sec-Fetch-Site");
    struct st_str origin = st_str_of(serve_header(r, "Origin"));
    if (!is_loopback(host))
        return false;
    if (origin.p != NULL && !(st_take_text(&origin, "http://") && strcmp(origin.p, host) == 0))
        return false;
    /* Another site may link to the page, which has no data in it. */
    return site == NULL || strcmp(site, "same-origin") == 0 || strcmp(site, "none") == 0 ||
           strcmp(r->path, "/") == 0;
}

enum serve_access serve_access_of(const struct serve_request *r)
{
    const char *key = r->server->link.key;
    struct st_str header = st_str_of(serve_header(r, "Authorization"));
    const char *given = st_take_text(&header, "Bearer ") ? header.p : NULL;
    if (page_key_matches(given, key, PAGE_KEY_SIZE))
        return SERVE_PERSON;
    return page_key_matches(given, key, PAGE_KEY_HALF) ? SERVE_READER : SERVE_STRANGER;
}

/* Each request books its share of a second. The bookings may run ahead of the clock by a burst. */
bool serve_admit(struct serve *server, enum serve_access access)
{
    const uint64_t share_ms = 1000 / SERVE_REQUESTS_PER_SECOND, now = st_clock_ms(ST_CLOCK_BOOT);
    uint64_t booked = server->booked_ms[access];
    while (booked < now + SERVE_REQUESTS_BURST * share_ms)
        if (atomic_compare_exchange_weak(&server->booked_ms[access], &booked,
                                         (booked > now ? booked : now) + share_ms))
            return true;
    return false;
}

enum MHD_Result serve_sign_in(const struct serve_request *r)
{
    const char *name = r->server->key_name, *key = r->server->link.key;
    char location[128] = "/"; /* after a wrong key, the page says what to do */
    struct MHD_Response *response =
        MHD_create_response_from_buffer(0, NULL, MHD_RESPMEM_PERSISTENT);
    if (response == NULL)
        return MHD_NO;

    if (page_key_matches(serve_parameter(r, "key"), key, PAGE_KEY_SIZE))
        (void)snprintf(location, sizeof location, "/#%s=%s", name, key);
    (void)MHD_add_response_header(response, "Location", location);
    return serve_send(r, MHD_HTTP_SEE_OTHER, "text/plain", response);
}
