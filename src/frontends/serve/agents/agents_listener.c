/*
 * agents_listener.c - the socket of `strata serve --listen`. It has only the routes for agents, so the
 * page and its key stay on loopback. actions/machine/access_link.h describes how a person's wish arrives here.
 */
#include "frontends/serve/agents/agents_internal.h"

#include "actions/machine/access_link.h"
#include "actions/machine/machine_files.h"
#include "base/os/file_replace.h"
#include "base/os/network_listener.h"
#include "base/os/service_calls.h"
#include "frontends/serve/agents/agents_tls.h"

#include <errno.h>
#include <stdlib.h>

#define LOOK_MS 500
/* After a boot, the address may not be there yet. */
#define RETRY_MS 5000
/* A stranger's connection takes a thread for no longer than this without sending. */
#define IDLE_SECONDS 30u

struct agents_listener {
    struct agents_server *server; /* NULL: a trial */
    const char *dir;
    json_t *wish;       /* that was tried last */
    uint64_t failed_ms; /* 0: it has not failed */
    struct MHD_Daemon *daemon;
    struct agents_tls tls;
};

/* --- one wish --------------------------------------------------------------------------------- */

/* The address under which other machines reach this one, as far as it can tell. */
static const char *public_host(const char *host, char found[ST_ADDRESS_SIZE])
{
    bool is_any = strcmp(host, "0.0.0.0") == 0 || strcmp(host, "::") == 0;
    if (!is_any)
        return host;
    return st_address_first(found) ? found : "127.0.0.1";
}

static enum st_code load_certificate(struct agents_listener *l, const char *host, json_t *answer,
                                     struct st_fault *fault)
{
    struct st_pathname own_certificate = st_path_in(l->dir, "agents.crt");
    struct st_pathname own_key = st_path_in(l->dir, "agents.key");
    const char *certificate = out_json_get(l->wish, "certificate");
    const char *key = out_json_get(l->wish, "key");

    enum st_code code = ST_OK;
    if (json_is_true(json_object_get(l->wish, "self_signed"))) {
        certificate = own_certificate.text;
        key = own_key.text;
        code = agents_tls_make(certificate, key, host, fault);
    }
    if (code != ST_OK || certificate[0] == '\0')
        return code;

    code = agents_tls_read(certificate, key, &l->tls, fault);
    if (code != ST_OK)
        return code;

    (void)json_object_set_new(answer, "pin", json_string(l->tls.pin));
    (void)json_object_set_new(answer, "certificate",
                              out_json_text(certificate, strlen(certificate)));
    return ST_OK;
}

/* Takes the socket. */
static struct MHD_Daemon *start_daemon(struct agents_listener *l, int fd)
{
    bool has_tls = l->tls.certificate != NULL;
    struct MHD_OptionItem options[] = {
        {MHD_OPTION_LISTEN_SOCKET, fd, NULL},
        {MHD_OPTION_CONNECTION_LIMIT, AGENTS_CONNECTIONS_MAX, NULL},
        {MHD_OPTION_CONNECTION_TIMEOUT, IDLE_SECONDS, NULL},
        {MHD_OPTION_THREAD_STACK_SIZE, 1 << 20, NULL}, /* the default of musl is too small */
        {MHD_OPTION_NOTIFY_COMPLETED, (intptr_t)agents_on_completed, NULL},
        /* Without TLS, the list ends here. */
        {has_tls ? MHD_OPTION_HTTPS_MEM_CERT : MHD_OPTION_END, 0, l->tls.certificate},
        {MHD_OPTION_HTTPS_MEM_KEY, 0, l->tls.key},
        {MHD_OPTION_HTTPS_PRIORITIES, 0, "NORMAL:-VERS-TLS1.0:-VERS-TLS1.1"},
        {MHD_OPTION_END, 0, NULL},
    };

    unsigned flags = MHD_USE_POLL_INTERNAL_THREAD | MHD_USE_THREAD_PER_CONNECTION | MHD_USE_ITC;
    if (has_tls)
        flags |= MHD_USE_TLS;
    return MHD_start_daemon(flags, 0, NULL, NULL, agents_on_request, l->server, MHD_OPTION_ARRAY,
                            options, MHD_OPTION_END);
}

/* If a wish leaves the port open, it keeps the one that it got first. */
static uint16_t port_of(const struct agents_listener *l)
{
    json_auto_t *earlier = cluster_read(st_path_in(l->dir, ACCESS_ANSWER_FILE).text);
    bool has_port = cluster_text_is(earlier, "id", out_json_get(l->wish, "id")) &&
                    cluster_number(earlier, "port") != 0;
    return (uint16_t)cluster_number(has_port ? earlier : l->wish, "port");
}

static enum st_code fulfil(struct agents_listener *l, json_t *answer, struct st_fault *fault)
{
    const char *host = out_json_get(l->wish, "host");
    char found[ST_ADDRESS_SIZE];
    const char *shown = public_host(host, found);
    enum st_code code = load_certificate(l, shown, answer, fault);
    if (code != ST_OK)
        return code;

    uint16_t port = port_of(l);
    int fd = st_listen_at(host, &port);
    if (fd < 0)
        return st_fail(fault, ST_UNAVAILABLE, "cannot listen on port %u of %.200s: %s", port, host,
                       strerror(errno));

    if (l->server == NULL) {
        st_fd_close(&fd);
    } else {
        l->daemon = start_daemon(l, fd);
        if (l->daemon == NULL)
            return st_fail(fault, ST_UNAVAILABLE, "libmicrohttpd cannot serve on port %u", port);
    }

    const char *scheme = l->tls.certificate != NULL ? "https" : "http";
    bool is_ipv6 = strchr(shown, ':') != NULL;
    json_t *url = json_sprintf(is_ipv6 ? "%s://[%s]:%u" : "%s://%s:%u", scheme, shown, port);
    (void)json_object_set_new(answer, "url", url);
    (void)json_object_set_new(answer, "port", json_integer(port));
    return ST_OK;
}

static void write_answer(const struct agents_listener *l, const json_t *answer)
{
    struct st_fault fault;
    struct st_pathname path = st_path_in(l->dir, ACCESS_ANSWER_FILE);
    char *text = json_dumps(answer, JSON_COMPACT);
    if (text != NULL)
        (void)st_file_put(st_env_posix(), path.text, st_str_of(text), false, &fault);
    free(text);
}

/* Ends the old socket first, because the new one may have its port. */
static void try_wish(struct agents_listener *l)
{
    if (l->daemon != NULL)
        MHD_stop_daemon(l->daemon);
    l->daemon = NULL;
    agents_tls_release(&l->tls);
    if (l->wish == NULL)
        return;

    struct st_fault fault;
    json_auto_t *answer = json_pack("{s:s}", "id", out_json_get(l->wish, "id"));
    bool is_off = json_object_get(l->wish, "host") == NULL;
    if (is_off || fulfil(l, answer, &fault) == ST_OK) {
        l->failed_ms = 0;
    } else {
        if (l->server != NULL && l->failed_ms == 0)
            (void)fprintf(stderr, "strata: --listen: %s\n", fault.message);
        l->failed_ms = st_clock_ms(ST_CLOCK_BOOT);
        (void)json_object_set_new(answer, "error",
                                  out_json_text(fault.message, strlen(fault.message)));
    }
    write_answer(l, answer);
}

/* --- following the file ----------------------------------------------------------------------- */

static void look_at_wish(struct agents_listener *l)
{
    /* If descriptors run out, the file cannot be read. That must not end the socket. */
    struct st_pathname path = st_path_in(l->dir, ACCESS_WISH_FILE);
    json_auto_t *wish = cluster_read(path.text);
    if (wish == NULL && st_exists(path.text))
        return;

    bool is_new = strcmp(out_json_get(wish, "id"), out_json_get(l->wish, "id")) != 0;
    if (is_new) {
        json_decref(l->wish);
        l->wish = json_incref(wish);
        l->failed_ms = 0;
    }

    bool is_due = l->failed_ms != 0 && st_clock_ms(ST_CLOCK_BOOT) - l->failed_ms >= RETRY_MS;
    if (is_new || is_due)
        try_wish(l);
}

static void *follow_wishes(void *listener)
{
    for (;;) {
        st_sleep_ms(LOOK_MS);
        look_at_wish(listener);
    }
    return NULL;
}

bool agents_listen(struct agents_server *server, const char *dir)
{
    static struct agents_listener listener;
    listener = (struct agents_listener){.server = server, .dir = dir};
    look_at_wish(&listener);
    return st_thread_start(&(struct st_thread){0}, follow_wishes, &listener);
}

void agents_try_listening(const char *dir)
{
    struct agents_listener trial = {.dir = dir};
    look_at_wish(&trial);
    agents_tls_release(&trial.tls);
    json_decref(trial.wish);
}
