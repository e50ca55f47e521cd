/* remote_settings.c - see remote_settings.h. */
#include "actions/remote/remote_settings.h"

#include "actions/dispatch/parse_times.h"
#include "base/os/service_calls.h"
#include "base/os/this_process.h"

#include <inttypes.h>
#include <stdlib.h>

/* Long enough for a restart of the server. */
#define RETRY_MS_DEFAULT 60000
/* Well within the time for which the server remembers a request. */
#define RETRY_MS_MAX (10ull * 60 * 1000)
/* Several times the size of a secret or a pin. */
#define WORD_SIZE_MAX 512

#define PIN_PREFIX "sha256//"

static const char *variable(const char *name)
{
    const char *value = getenv(name);
    return value != NULL && value[0] != '\0' ? value : NULL;
}

bool remote_is_used(void)
{
    return variable("STRATA_URL") != NULL;
}

static int refuse(strata_error *why, const char *message, const char *hint)
{
    why->code = STRATA_USAGE;
    (void)snprintf(why->message, sizeof why->message, "%s", message);
    (void)snprintf(why->hint, sizeof why->hint, "%s", hint);
    return why->code;
}

/* Such a word cannot end a line of a request, or begin another. */
static bool is_one_word(const char *text, size_t size_max)
{
    for (const char *p = text; *p != '\0'; p++)
        if ((unsigned char)*p <= ' ' || (unsigned char)*p > '~')
            return false;
    return strlen(text) <= size_max;
}

static bool is_loopback(const char *host)
{
    static const unsigned char ipv6_loopback[16] = {[15] = 1};
    unsigned char address[16];
    size_t size = st_address_bytes(host, address);
    if (size == 4)
        return address[0] == 127;
    if (size == 16)
        return memcmp(address, ipv6_loopback, size) == 0;
    return strcmp(host, "localhost") == 0;
}

static bool read_authority(struct remote_settings *out)
{
    struct st_str rest = {out->authority, (size_t)(out->path - out->authority)};
    struct st_str host;
    if (st_take_text(&rest, "["))
        host = st_take_until(&rest, ']');
    else
        host = st_take_front(&rest, strcspn(rest.p, ":/"));

    uint64_t port = out->has_tls ? 443 : 80;
    if (st_take_text(&rest, ":") && !st_take_digits(&rest, UINT16_MAX, &port))
        return false;
    if (host.n == 0 || host.n >= sizeof out->host || rest.n > 0 || port == 0)
        return false;

    memcpy(out->host, host.p, host.n);
    out->port = (uint16_t)port;
    out->is_loopback = is_loopback(out->host);
    return true;
}

/* Messages show the URL. So it must have no part where people put a secret. */
static bool read_url(struct remote_settings *out, const char *url)
{
    if (url == NULL || !is_one_word(url, sizeof out->url - 1) || strpbrk(url, "@?#") != NULL)
        return false;

    size_t size = strlen(url);
    while (size > 0 && url[size - 1] == '/')
        size--;
    memcpy(out->url, url, size);

    struct st_str rest = st_str_of(out->url);
    out->has_tls = st_take_text(&rest, "https://");
    if (!out->has_tls && !st_take_text(&rest, "http://"))
        return false;

    out->authority = rest.p;
    out->path = rest.p + strcspn(rest.p, "/");
    return read_authority(out);
}

static int check_trust(const struct remote_settings *settings, strata_error *why)
{
    const char *pin = settings->pin;
    bool names_trust = pin != NULL || settings->certificate != NULL;
    if (names_trust && !settings->has_tls)
        return refuse(why, "STRATA_PIN and STRATA_CERT need a STRATA_URL with https://",
                      "nothing was sent");

    bool is_pin = pin != NULL && is_one_word(pin, WORD_SIZE_MAX) &&
                  strncmp(pin, PIN_PREFIX, strlen(PIN_PREFIX)) == 0;
    if (pin != NULL && !is_pin)
        return refuse(why, "STRATA_PIN is not a valid public key pin",
                      "a pin begins with " PIN_PREFIX "; the server prints it when it starts");
    if (settings->certificate != NULL && !st_exists(settings->certificate))
        return refuse(why, "the file in STRATA_CERT does not exist",
                      "give the path of the server's certificate, or of its issuer's, in PEM");
    return STRATA_OK;
}

int remote_settings_read(struct remote_settings *out, strata_error *why)
{
    *out = (struct remote_settings){
        .secret = variable("STRATA_SECRET"),
        .certificate = variable("STRATA_CERT"),
        .pin = variable("STRATA_PIN"),
        .retry_ms = RETRY_MS_DEFAULT,
    };
    if (!read_url(out, variable("STRATA_URL")))
        return refuse(why, "STRATA_URL is not the address of a server",
                      "write it as https://HOST:PORT; the access token belongs in STRATA_SECRET");

    out->has_proxy = variable("http_proxy") != NULL || variable("all_proxy") != NULL ||
                     variable("ALL_PROXY") != NULL;

    const char *grant = "an operator can create an access token with `strata access grant`, on the "
                        "server's machine";
    if (out->secret == NULL)
        return refuse(why, "STRATA_URL is set, but STRATA_SECRET is not", grant);
    if (!is_one_word(out->secret, WORD_SIZE_MAX))
        return refuse(why,
                      "STRATA_SECRET is not a valid access token: it has a space or a line break, "
                      "or is too long",
                      grant);

    const char *retry = variable("STRATA_RETRY_FOR");
    if (retry != NULL && (!typed_span_read(retry, &out->retry_ms) || out->retry_ms > RETRY_MS_MAX))
        return refuse(why, "STRATA_RETRY_FOR takes a duration from 0s to 10m", "");
    return check_trust(out, why);
}

/* Jobs often have the same directory. Containers differ in their host name, and machines that were
 * made from one image in their boot. */
void remote_job_name(const char *dir, char out[STRATA_AGENT_SIZE_MAX + 1])
{
    struct {
        uint8_t boot[16];
        char host[REMOTE_HOST_SIZE];
        char tree[STRATA_PATH_SIZE];
    } job = {0};
    const struct st_env *env = st_env_posix();
    (void)env->boot_id(env->ctx, job.boot);
    st_host_name(job.host, sizeof job.host);
    (void)strata_work_tree(dir, job.tree);

    uint64_t parts[] = {st_checksum(job.boot, sizeof job.boot),
                        st_checksum(job.host, strlen(job.host)),
                        st_checksum(job.tree, strlen(job.tree))};
    uint64_t hash = st_checksum(parts, sizeof parts);
    (void)snprintf(out, STRATA_AGENT_SIZE_MAX + 1, "job-%010" PRIx64, hash >> 24);
}
