/*
 * http_access.c - which requests the server answers.
 *
 * A browser sends a cookie to every port of a host, so also to an agent's development server.
 * That is why the cookie has only the half of the key that allows reading. The page keeps the other
 * half in its own storage, which is bound to the port, and adds it to actions.
 */
#include "frontends/serve/serve.h"

#include <stdio.h>

/* Browsers keep a cookie for 400 days at most. */
#define COOKIE_SECONDS (400 * 24 * 60 * 60)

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
    const char *given =
        st_take_text(&header, "Bearer ")
            ? header.p
            : MHD_lookup_connection_value(r->connection, MHD_COOKIE_KIND, r->server->cookie);
    if (page_key_matches(given, key, PAGE_KEY_SIZE))
        return SERVE_PERSON;
    if (!page_key_matches(given, key, PAGE_KEY_HALF))
        return SERVE_STRANGER;
    const char *proof = serve_header(r, "Strata-Proof");
    return page_key_matches(proof, key + PAGE_KEY_HALF, PAGE_KEY_HALF) ? SERVE_PERSON
                                                                       : SERVE_READER;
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

enum MHD_Result serve_sign_in(const struct serve_request *r, const char *key)
{
    char cookie[256], location[128] = "/"; /* after a wrong key, the page says what to do */
    struct MHD_Response *response =
        MHD_create_response_from_buffer(0, NULL, MHD_RESPMEM_PERSISTENT);
    if (response == NULL)
        return MHD_NO;
    if (page_key_matches(key, r->server->link.key, PAGE_KEY_SIZE)) {
        (void)snprintf(cookie, sizeof cookie,
                       "%s=%.*s; Max-Age=%d; Path=/; HttpOnly; SameSite=Strict", r->server->cookie,
                       PAGE_KEY_HALF, key, COOKIE_SECONDS);
        (void)snprintf(location, sizeof location, "/#proof=%s", key + PAGE_KEY_HALF);
        (void)MHD_add_response_header(response, "Set-Cookie", cookie);
    }
    (void)MHD_add_response_header(response, "Location", location);
    return serve_send(r, MHD_HTTP_SEE_OTHER, "text/plain", response);
}
