/*
 * agents_authentication.c - decides from the headers whether a request may go on.
 *
 * Each request looks its secret up in the state, so a revocation counts at once. The gate has a handle
 * of its own, so it refuses quickly even if all workers are busy.
 */
#include "frontends/serve/agents/agents_internal.h"

#include <inttypes.h>
#include <stdlib.h>

#define US_PER_SECOND UINT64_C(1000000)

static const char ask_for_secret[] =
    "an operator can create an access token with `strata access grant`";

/* --- the secret ------------------------------------------------------------------------------- */

static bool refuse_secret(struct agents_answer *refusal, const char *why)
{
    return agents_refuse(refusal, MHD_HTTP_UNAUTHORIZED, STRATA_DENIED, ask_for_secret, "%s", why);
}

/* The library's message has paths of the server, so the caller gets only the code. */
bool agents_refuse_for_state(struct agents_answer *refusal, int code)
{
    return agents_refuse(
        refusal, MHD_HTTP_SERVICE_UNAVAILABLE, STRATA_UNAVAILABLE,
        "try again; if it keeps failing, an operator should run `strata doctor` on the server",
        "the server cannot read its workspace (%s)", strata_code_name(code));
}

bool agents_check_secret(struct agents_request *r, strata *s, struct agents_answer *refusal)
{
    struct st_secret found;
    int code = st_secret_find(s, r->secret.hash, &found);
    if (code == STRATA_NOT_FOUND)
        return refuse_secret(refusal, "the access token is wrong");
    if (code != STRATA_OK)
        return agents_refuse_for_state(refusal, code);

    enum st_secret_state state = st_secret_state(&found, out_now_ms());
    if (state == ST_SECRET_REVOKED)
        return refuse_secret(refusal, "the access token was revoked");
    if (state == ST_SECRET_EXPIRED)
        return refuse_secret(refusal, "the access token has expired");

    /* A secret never changes, and the watcher reads that of a waiting call. */
    if (r->account == NULL)
        r->secret = found;
    return true;
}

static bool authenticate(struct agents_request *r, struct agents_answer *refusal)
{
    struct st_str secret = agents_bearer(agents_header(r, "Authorization"));
    if (secret.n == 0)
        return refuse_secret(refusal, "the header `Authorization: Bearer TOKEN` is missing");
    if (!agents_hash_secret(secret, r->secret.hash))
        return refuse_secret(refusal, "the server cannot compute a hash");

    struct agents_server *server = r->server;
    strata_error error;
    bool is_valid;

    st_monitor_enter(&server->gate);
    if (agents_handle_open(&server->gate_handle, server->state_dir, &error))
        is_valid = agents_check_secret(r, server->gate_handle.s, refusal);
    else
        is_valid = agents_refuse_for_state(refusal, error.code);
    st_monitor_leave(&server->gate);
    return is_valid;
}

/* --- its limits ------------------------------------------------------------------------------- */

struct agents_account *agents_account_of(struct agents_server *server, const char *hash)
{
    for (struct agents_account *account = server->accounts; account != NULL;
         account = account->next)
        if (strcmp(account->hash, hash) == 0)
            return account;

    struct agents_account *account = calloc(1, sizeof *account);
    if (account == NULL)
        return NULL;

    memcpy(account->hash, hash, sizeof account->hash);
    account->next = server->accounts;
    server->accounts = account;
    st_monitor_wake_all(&server->books);
    return account;
}

/* Each request books its share of a second. The bookings may run ahead of the clock by a burst. */
static bool book_rate(struct agents_account *account, uint64_t requests_per_second)
{
    uint64_t now_us = st_clock_ms(ST_CLOCK_BOOT) * 1000;
    if (account->booked_us < now_us)
        account->booked_us = now_us;
    if (account->booked_us >= now_us + AGENTS_BURST_SECONDS * US_PER_SECOND)
        return false;

    account->booked_us += US_PER_SECOND / requests_per_second;
    return true;
}

static bool refuse_for_now(const struct agents_request *r, struct agents_answer *refusal,
                           uint64_t limit, const char *what)
{
    return agents_refuse(refusal, MHD_HTTP_TOO_MANY_REQUESTS, STRATA_LIMIT, "try again in a second",
                         "the access token %s allows %" PRIu64 " %s", r->secret.name, limit, what);
}

/* Within the monitor `books`. A request cannot tell in advance whether it will wait. */
static bool book(struct agents_request *r, size_t size, struct agents_answer *refusal)
{
    struct agents_account *account = agents_account_of(r->server, r->secret.hash);
    if (account == NULL)
        return agents_refuse_for_state(refusal, STRATA_NO_MEMORY);

    uint64_t requests_max = r->secret.waiting_max + AGENTS_BUSY_MAX;
    if (account->request_count >= requests_max)
        return refuse_for_now(r, refusal, requests_max, "requests in parallel");
    if (account->bodies_size + size > AGENTS_BODIES_SIZE_MAX)
        return refuse_for_now(r, refusal, AGENTS_BODIES_SIZE_MAX, "bytes of requests in parallel");
    if (!book_rate(account, r->secret.requests_per_second))
        return refuse_for_now(r, refusal, r->secret.requests_per_second, "requests a second");

    account->request_count++;
    account->bodies_size += size;
    r->account = account;
    r->booked_size = size;
    return true;
}

/* The library has checked the syntax of the length. A body in chunks may have any size. */
uint64_t agents_announced_size(const struct agents_request *r)
{
    if (agents_header(r, "Transfer-Encoding") != NULL)
        return AGENTS_BODY_SIZE_MAX;

    const char *length = agents_header(r, "Content-Length");
    return length != NULL ? strtoull(length, NULL, 10) : 0;
}

bool agents_refuse_size(struct agents_answer *refusal)
{
    return agents_refuse(refusal, MHD_HTTP_CONTENT_TOO_LARGE, STRATA_LIMIT, NULL,
                         "the request is larger than the limit of %zu bytes", AGENTS_BODY_SIZE_MAX);
}

static bool keep_to_limits(struct agents_request *r, struct agents_answer *refusal)
{
    uint64_t size = agents_announced_size(r);
    if (size > AGENTS_BODY_SIZE_MAX)
        return agents_refuse_size(refusal);

    st_monitor_enter(&r->server->books);
    bool fits = book(r, (size_t)size, refusal);
    st_monitor_leave(&r->server->books);
    return fits;
}

void agents_dismiss(struct agents_request *r)
{
    if (r->account == NULL)
        return;

    st_monitor_enter(&r->server->books);
    r->account->request_count--;
    r->account->bodies_size -= r->booked_size;
    st_monitor_leave(&r->server->books);
    r->account = NULL;
}

/* --- the whole request ------------------------------------------------------------------------ */

static bool read_names(struct agents_request *r, struct agents_answer *refusal)
{
    const char *given = agents_header(r, "Strata-Agent");
    if (!agents_name_under(r->secret.name, given, r->agent))
        return agents_refuse(refusal, MHD_HTTP_BAD_REQUEST, STRATA_INVALID,
                             "letters, digits, dot, underscore and dash",
                             "`%s.%s` is not a valid agent name of at most %d bytes",
                             r->secret.name, say_shown(given).text, STRATA_AGENT_SIZE_MAX);

    r->id = agents_header(r, "Idempotency-Key");
    if (r->id != NULL && !request_id_is_valid(r->id))
        return agents_refuse(refusal, MHD_HTTP_BAD_REQUEST, STRATA_INVALID, "a UUID will do",
                             "an Idempotency-Key has 1 to %d visible characters of ASCII",
                             REQUEST_ID_SIZE_MAX);
    return true;
}

bool agents_admit(struct agents_request *r, struct agents_answer *refusal)
{
    if (!agents_origin_is_own(agents_header(r, "Origin"), agents_header(r, "Host")))
        return agents_refuse(refusal, MHD_HTTP_FORBIDDEN, STRATA_DENIED, NULL,
                             "a web page of another origin may not call this server");

    return authenticate(r, refusal) && keep_to_limits(r, refusal) && read_names(r, refusal);
}
