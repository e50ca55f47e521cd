/*
 * forwarder.c - a local socket that leads to another machine's etcd. So commands need neither TLS
 * nor the keys. It passes all bytes on unchanged.
 *
 * Each new connection moves the turn to the next target, and an answer moves it back. So a command
 * that repeats a request on a new connection reaches another member.
 */
#include "frontends/serve/cluster/cluster_service.h"
#include "frontends/serve/cluster/recovery_news.h"

#include "base/os/service_calls.h"
#include "frontends/serve/peers/peer_trust.h"

#include <errno.h>
#include <gnutls/gnutls.h>
#include <stdatomic.h>

/* Each has a thread and two descriptors, of which a process may have 1,024. */
#define RELAYS_MAX 400
#define CONNECT_MS 2000
/* For a machine that sends no reports. */
#define CONNECT_SILENT_MS 300
#define RECORD_SIZE       16384

/* Unlike a closed connection, this tells the command that its request was not ordered. */
#define NO_MEMBER                                                                                  \
    "HTTP/1.1 503 x\r\nContent-Length: 35\r\n\r\n{\"message\":\"etcdserver: no leader\"}"

static struct {
    int listener;
    gnutls_certificate_credentials_t credentials;
    const struct peer_keys *keys; /* NULL: an existing etcd, which has to prove its host name */
    atomic_size_t turn;
    atomic_uint idle_threads, threads;
    struct st_monitor monitor; /* guards the rest */
    json_t *targets;           /* [{host, port, tls, silent}] */
    struct cluster_text trouble;
} forwarder;

struct upstream {
    int fd;
    gnutls_session_t tls; /* NULL: plain */
    struct peer_identity proof;
};

static void upstream_close(struct upstream *u)
{
    gnutls_deinit(u->tls);
    st_fd_close(&u->fd);
}

static bool is_trusted(const struct upstream *u)
{
    return forwarder.keys == NULL || peer_identify(forwarder.keys, &u->proof).name[0] != '\0';
}

static int shake_hands(struct upstream *u, const char *host, int ms)
{
    unsigned char ip[16];
    int code = gnutls_init(&u->tls, GNUTLS_CLIENT | GNUTLS_NO_TICKETS | GNUTLS_FORCE_CLIENT_CERT);
    if (code == 0)
        code = gnutls_set_default_priority(u->tls);
    if (code == 0)
        code = gnutls_credentials_set(u->tls, GNUTLS_CRD_CERTIFICATE, forwarder.credentials);
    if (code == 0 && st_address_bytes(host, ip) == 0)
        code = gnutls_server_name_set(u->tls, GNUTLS_NAME_DNS, host, strlen(host));
    if (code != 0)
        return code;
    if (forwarder.keys == NULL)
        gnutls_session_set_verify_cert(u->tls, host, 0);
    gnutls_transport_set_int(u->tls, u->fd);
    gnutls_handshake_set_timeout(u->tls, (unsigned)ms);
    code = gnutls_handshake(u->tls);
    if (code != 0 || forwarder.keys == NULL)
        return code;

    u->proof = peer_proof_of(forwarder.keys, u->tls);
    return is_trusted(u) ? 0 : GNUTLS_E_CERTIFICATE_VERIFICATION_ERROR;
}

static bool upstream_open(struct upstream *u, const json_t *target)
{
    const char *host = out_json_get(target, "host");
    uint16_t port = (uint16_t)cluster_number(target, "port");
    int ms = cluster_flag(target, "silent") ? CONNECT_SILENT_MS : CONNECT_MS;
    struct cluster_text trouble = {""};
    u->fd = st_socket_connect(host, port, ms);
    int code = u->fd >= 0 && cluster_flag(target, "tls") ? shake_hands(u, host, ms) : 0;
    if (u->fd < 0 || code != 0)
        (void)snprintf(trouble.text, sizeof trouble.text, "cannot reach etcd at %.200s (%s)",
                       cluster_endpoint(host, port).text,
                       code != 0 ? gnutls_strerror(code) : "no connection");
    st_monitor_enter(&forwarder.monitor);
    forwarder.trouble = trouble;
    st_monitor_leave(&forwarder.monitor);
    return trouble.text[0] == '\0';
}

static bool pass_up(int client, const struct upstream *u)
{
    char bytes[RECORD_SIZE];
    ssize_t n = st_socket_receive(client, bytes, sizeof bytes);
    struct st_str rest = {bytes, n > 0 ? (size_t)n : 0};
    if (u->tls == NULL)
        return n > 0 && st_fd_write(u->fd, rest);
    while (rest.n > 0 && (n = gnutls_record_send(u->tls, rest.p, rest.n)) > 0)
        st_take_front(&rest, (size_t)n);
    return n > 0;
}

static bool pass_down(int client, const struct upstream *u, size_t turn)
{
    char bytes[RECORD_SIZE]; /* a whole record, so GnuTLS keeps nothing back */
    ssize_t n = u->tls != NULL ? gnutls_record_recv(u->tls, bytes, sizeof bytes)
                               : st_socket_receive(u->fd, bytes, sizeof bytes);
    if (n <= 0)
        return n == GNUTLS_E_AGAIN || n == GNUTLS_E_INTERRUPTED;
    struct st_str answer = {bytes, (size_t)n}, start = answer;
    if (st_take_text(&start, "HTTP/1.1 200"))
        forwarder.turn = turn;
    return st_fd_write(client, answer);
}

static json_t *current_targets(void)
{
    st_monitor_enter(&forwarder.monitor);
    json_t *targets = json_incref(forwarder.targets);
    st_monitor_leave(&forwarder.monitor);
    return targets;
}

/* If a member falls silent, no packet ends the watches on it. */
static bool is_unchanged(const json_t *target)
{
    json_auto_t *targets = current_targets();
    for (size_t i = 0; i < json_array_size(targets); i++)
        if (json_equal(json_array_get(targets, i), target))
            return true;
    return false;
}

static void relay(int client)
{
    json_auto_t *targets = current_targets();
    size_t first = forwarder.turn++, count = json_array_size(targets);
    for (size_t turn = first; turn < first + count; turn++) {
        const json_t *target = json_array_get(targets, turn % count);
        ST_AUTO(upstream_close) struct upstream u = {.fd = -1};
        if (!upstream_open(&u, target))
            continue;
        for (bool open = true; open;) {
            unsigned ready = st_sockets_wait(client, u.fd, REPORT_MS);
            if (!is_trusted(&u))
                open = false;
            else if (ready == 0)
                open = is_unchanged(target);
            else
                open = ready == 1 ? pass_up(client, &u) : pass_down(client, &u, turn);
        }
        return;
    }
    char request[RECORD_SIZE];
    if (st_socket_receive(client, request, sizeof request) > 0)
        (void)st_fd_write(client, ST_STR(NO_MEMBER));
}

static bool add_thread(void);

static void *serve_connections(void *arg)
{
    for (;;) {
        int client = st_socket_accept(forwarder.listener);
        if (client < 0) {
            st_sleep_ms(CONNECT_SILENT_MS);
            continue;
        }
        if (--forwarder.idle_threads == 0)
            (void)add_thread();
        relay(client);
        st_fd_close(&client);
        forwarder.idle_threads++;
    }
    return arg;
}

static bool add_thread(void)
{
    forwarder.idle_threads++;
    if (forwarder.threads++ < RELAYS_MAX &&
        st_thread_start(&(struct st_thread){0}, serve_connections, NULL))
        return true;
    forwarder.idle_threads--;
    forwarder.threads--;
    return false;
}

static int load_keys(const char *authority, const char *certificate, const char *key)
{
    const char *const texts[] = {authority, certificate, key};
    gnutls_datum_t pem[3];
    for (size_t i = 0; i < 3; i++)
        pem[i] = (gnutls_datum_t){(unsigned char *)texts[i], (unsigned)strlen(texts[i])};
    int code = gnutls_certificate_allocate_credentials(&forwarder.credentials);
    if (code >= 0 && authority[0] != '\0')
        code = gnutls_certificate_set_x509_trust_mem(forwarder.credentials, &pem[0],
                                                     GNUTLS_X509_FMT_PEM);
    else if (code >= 0)
        (void)gnutls_certificate_set_x509_system_trust(forwarder.credentials);
    if (code >= 0 && key[0] != '\0')
        code = gnutls_certificate_set_x509_key_mem(forwarder.credentials, &pem[1], &pem[2],
                                                   GNUTLS_X509_FMT_PEM);
    return code;
}

static int load_own_keys(const struct peer_keys *keys)
{
    int code = gnutls_certificate_allocate_credentials(&forwarder.credentials);
    if (code >= 0 && keys->authority != NULL)
        code = gnutls_certificate_set_x509_trust_file(forwarder.credentials, keys->authority,
                                                      GNUTLS_X509_FMT_PEM);
    if (code >= 0)
        code = gnutls_certificate_set_x509_key_file(forwarder.credentials, keys->certificate,
                                                    keys->key, GNUTLS_X509_FMT_PEM);
    return code;
}

enum st_code forwarder_start(const struct cluster_service *v, struct st_fault *fault)
{
    const json_t *existing = json_object_get(v->machine.config, "existing");
    st_monitor_init(&forwarder.monitor);
    forwarder.keys = existing != NULL ? NULL : &v->keys;
    forwarder.targets = json_incref(json_object_get(existing, "targets"));
    forwarder_aim(v, &(struct cluster_view){.roster = v->roster});
    int code = existing != NULL
                   ? load_keys(out_json_get(existing, "authority"),
                               out_json_get(existing, "certificate"), out_json_get(existing, "key"))
                   : load_own_keys(&v->keys);
    if (code < 0)
        return st_fail(fault, ST_INVALID, "cannot use the certificates for etcd: %s",
                       gnutls_strerror(code));
    forwarder.listener = st_socket_listen_local(ST_CLUSTER_FORWARD_SOCKET);
    if (forwarder.listener < 0 || !add_thread())
        return st_fail_system(fault, -errno, "cannot make a socket in %s", v->machine.state_dir);
    return ST_OK;
}

void forwarder_aim(const struct cluster_service *v, const struct cluster_view *view)
{
    const char *name;
    json_t *entry;
    if (machine_uses_existing_etcd(&v->machine))
        return;
    json_t *targets = json_array();
    bool may_decide = recovery_successor(view->roster) == NULL;
    roster_foreach (view->roster, name, entry) {
        if (may_decide && cluster_flag(entry, "voter") && strcmp(name, v->machine.name) != 0)
            json_array_append_new(
                targets,
                json_pack("{s:s,s:I,s:b,s:b}", "host", out_json_get(entry, "address"), "port",
                          (json_int_t)cluster_number(entry, "port") + PORT_OF_CLIENTS, "tls", true,
                          "silent",
                          view->informed && json_object_get(view->reports, name) == NULL));
    }
    st_monitor_enter(&forwarder.monitor);
    json_decref(forwarder.targets);
    forwarder.targets = targets;
    st_monitor_leave(&forwarder.monitor);
}

struct cluster_text forwarder_trouble(void)
{
    st_monitor_enter(&forwarder.monitor);
    struct cluster_text trouble = forwarder.trouble;
    st_monitor_leave(&forwarder.monitor);
    return trouble;
}
