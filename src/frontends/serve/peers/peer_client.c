/* peer_client.c - sends requests to other machines. See peers.h. */
#include "frontends/serve/peers/peers.h"

#include "base/os/env.h"
#include "base/util/alloc.h"
#include "frontends/serve/peers/peer_trust.h"

#include <curl/curl.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>

/* For TCP and TLS together. After that, a new attempt is faster than the kernel's next one. */
#define CONNECT_MS 5000L
/* A wait does not count a suspend, so the client looks at the clock this often. */
#define LOOK_MS 1000
/* The kernel probes a silent connection, and so finds out that its other end has restarted. */
#define PROBE_SECONDS 10L

struct peer_client {
    struct peer_keys keys;
    CURL *easy;
    CURLM *multi; /* unlike curl_easy_perform(), another thread can wake it */
    struct curl_slist *headers;
    atomic_bool interrupted;
};

static size_t gather(char *bytes, size_t size, size_t count, void *arg)
{
    struct st_buf *answer = arg;
    st_buf_add(answer, bytes, size * count);
    return answer->failed || answer->n > PEER_BODY_SIZE_MAX ? 0 : size * count;
}

static bool set_own_keys(CURL *easy, const struct peer_keys *keys)
{
    return curl_easy_setopt(easy, CURLOPT_SSLCERT, keys->certificate) == CURLE_OK &&
           curl_easy_setopt(easy, CURLOPT_SSLKEY, keys->key) == CURLE_OK;
}

/* Both NULL: any server. libcurl reuses a connection only if it was made under the same terms. */
static bool require_of_server(CURL *easy, const char *pins, const char *authority)
{
    long verifies = authority != NULL;
    return curl_easy_setopt(easy, CURLOPT_PINNEDPUBLICKEY, pins) == CURLE_OK &&
           curl_easy_setopt(easy, CURLOPT_CAINFO, authority) == CURLE_OK &&
           curl_easy_setopt(easy, CURLOPT_SSL_VERIFYPEER, verifies) == CURLE_OK;
}

/* The others may have dropped a shared authority, so it counts only while a pin is missing. */
static bool follow_trust(struct peer_client *c)
{
    const struct peer_keys *keys = &c->keys;
    if (keys->anonymous || keys->pin != NULL)
        return require_of_server(c->easy, keys->pin, NULL);

    ST_AUTO(st_buf_release) struct st_buf pins = {.alloc = st_alloc_libc()};
    bool knows_all = keys->trust != NULL && peer_trust_add_pins(keys->trust, &pins);
    if (keys->authority != NULL && !knows_all)
        return require_of_server(c->easy, NULL, keys->authority);

    return !pins.failed && pins.n > 0 && require_of_server(c->easy, pins.p, NULL);
}

struct peer_client *peer_client_new(const struct peer_keys *keys)
{
    struct peer_client *c = calloc(1, sizeof *c);
    if (c == NULL)
        return NULL;
    c->keys = *keys;
    c->easy = curl_easy_init();
    c->multi = curl_multi_init();
    c->headers = curl_slist_append(NULL, "Expect:");
    if (c->easy == NULL || c->multi == NULL || c->headers == NULL || !set_own_keys(c->easy, keys)) {
        peer_client_free(c);
        return NULL;
    }
    curl_easy_setopt(c->easy, CURLOPT_CAPATH, NULL); /* the system's authorities do not count */
    curl_easy_setopt(c->easy, CURLOPT_SSL_VERIFYHOST, 0L);
    curl_easy_setopt(c->easy, CURLOPT_PROXY, "");
    curl_easy_setopt(c->easy, CURLOPT_NOSIGNAL, 1L);
    curl_easy_setopt(c->easy, CURLOPT_HTTP_VERSION, (long)CURL_HTTP_VERSION_1_1);
    curl_easy_setopt(c->easy, CURLOPT_HTTPHEADER, c->headers);
    curl_easy_setopt(c->easy, CURLOPT_CONNECTTIMEOUT_MS, CONNECT_MS);
    curl_easy_setopt(c->easy, CURLOPT_DNS_CACHE_TIMEOUT, 0L);
    curl_easy_setopt(c->easy, CURLOPT_TCP_KEEPALIVE, 1L);
    curl_easy_setopt(c->easy, CURLOPT_TCP_KEEPIDLE, PROBE_SECONDS);
    curl_easy_setopt(c->easy, CURLOPT_TCP_KEEPINTVL, PROBE_SECONDS);
    curl_easy_setopt(c->easy, CURLOPT_WRITEFUNCTION, gather);
    return c;
}

void peer_client_free(struct peer_client *c)
{
    if (c == NULL)
        return;
    curl_easy_cleanup(c->easy);
    curl_multi_cleanup(c->multi);
    curl_slist_free_all(c->headers);
    free(c);
}

void peer_client_interrupt(struct peer_client *c)
{
    c->interrupted = true;
    curl_multi_wakeup(c->multi);
}

static curl_off_t bytes_moved(CURL *easy)
{
    curl_off_t sent = 0, received = 0;
    curl_easy_getinfo(easy, CURLINFO_SIZE_UPLOAD_T, &sent);
    curl_easy_getinfo(easy, CURLINFO_SIZE_DOWNLOAD_T, &received);
    return sent + received;
}

static CURLcode transfer(struct peer_client *c, uint64_t silence_ms)
{
    uint64_t until_ms = 0;
    curl_off_t moved = -1;
    int count;
    while (!atomic_exchange(&c->interrupted, false)) {
        if (curl_multi_perform(c->multi, &count) != CURLM_OK)
            return CURLE_OUT_OF_MEMORY;
        const CURLMsg *done = curl_multi_info_read(c->multi, &count);
        if (done != NULL)
            return done->data.result;
        uint64_t now_ms = st_clock_ms(ST_CLOCK_BOOT);
        if (moved != bytes_moved(c->easy))
            until_ms = now_ms + silence_ms;
        moved = bytes_moved(c->easy);
        if (now_ms >= until_ms)
            return CURLE_OPERATION_TIMEDOUT;
        uint64_t left_ms = until_ms - now_ms;
        curl_multi_poll(c->multi, NULL, 0, left_ms < LOOK_MS ? (int)left_ms : LOOK_MS, NULL);
    }
    return CURLE_ABORTED_BY_CALLBACK;
}

unsigned peer_post(struct peer_client *c, const char *address, const char *path, struct st_str body,
                   uint64_t silence_ms, struct st_buf *answer, struct st_fault *fault)
{
    char url[2 * PEER_ADDRESS_SIZE];
    long status = 0;
    (void)snprintf(url, sizeof url, "https://%s%s", address, path);
    st_buf_reset(answer);
    curl_easy_setopt(c->easy, CURLOPT_URL, url);
    curl_easy_setopt(c->easy, CURLOPT_POSTFIELDS, body.n > 0 ? body.p : "");
    curl_easy_setopt(c->easy, CURLOPT_POSTFIELDSIZE_LARGE, (curl_off_t)body.n);
    curl_easy_setopt(c->easy, CURLOPT_WRITEDATA, answer);
    bool added = follow_trust(c) && curl_multi_add_handle(c->multi, c->easy) == CURLM_OK;
    CURLcode code = added ? transfer(c, silence_ms) : CURLE_OUT_OF_MEMORY;
    curl_easy_getinfo(c->easy, CURLINFO_RESPONSE_CODE, &status);
    curl_multi_remove_handle(c->multi, c->easy);
    if (!st_buf_allocate(answer))
        code = CURLE_OUT_OF_MEMORY;
    if (code == CURLE_OK)
        return (unsigned)status;
    st_fail(fault, ST_UNAVAILABLE, "cannot reach %s: %s", address, curl_easy_strerror(code));
    return 0;
}
