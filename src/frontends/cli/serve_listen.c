/* serve_listen.c - see serve_listen.h. */
#include "frontends/cli/serve_listen.h"

#include "actions/machine/access_link.h"
#include "actions/machine/machine_files.h"
#include "base/os/file_replace.h"
#include "base/os/process.h"
#include "frontends/cli/coordination/cli_ledger.h"

#include <inttypes.h>
#include <stdlib.h>

#define PORT_DEFAULT 7420
/* A server first ends the waiting calls of its old address, which takes up to five seconds. */
#define ANSWER_MS_MAX 30000
#define LOOK_MS       50

const struct cli_option opt_listen = {"--listen", 0, "ADDRESS",
                                      "also serve agents at HOST or HOST:PORT; `off` ends that", 0};
const struct cli_option opt_certificate = {"--certificate", 0, "FILE",
                                           "TLS with your certificate chain, in PEM", 0};
const struct cli_option opt_certificate_key = {"--certificate-key", 0, "FILE",
                                               "its private key, in PEM, without a password", 0};
const struct cli_option opt_self_signed = {
    "--self-signed", 0, NULL, "TLS with a certificate of the server's own, which agents pin", 0};
const struct cli_option opt_plain_http = {
    "--plain-http", 0, NULL, "no TLS: a proxy or a private network protects the connection", 0};

/* --- the options ------------------------------------------------------------------------------ */

static bool is_loopback(const char *host)
{
    bool is_ipv4 = strspn(host, "0123456789.") == strlen(host);
    if (is_ipv4)
        return strncmp(host, "127.", strlen("127.")) == 0;
    return strcmp(host, "localhost") == 0 || strcmp(host, "::1") == 0;
}

/* Returns the host of "HOST", "HOST:PORT" or "[IPV6]:PORT". */
static const char *read_address(struct cli *c, uint64_t *port)
{
    struct st_str rest = st_str_of(cli_value(c, &opt_listen));
    struct st_str host;
    if (st_take_text(&rest, "[")) {
        host = st_take_until(&rest, ']');
        (void)st_take_text(&rest, ":");
    } else {
        host = st_take_until(&rest, ':');
    }

    *port = PORT_DEFAULT;
    bool has_valid_port = rest.n == 0 || (st_take_digits(&rest, UINT16_MAX, port) && rest.n == 0);
    if (host.n == 0 || !has_valid_port)
        cli_usage(c,
                  "--listen takes an address such as 0.0.0.0, 10.0.0.5:7420 or [::]:7420, not `%s`",
                  say_shown(cli_value(c, &opt_listen)).text);
    return cli_format(c, "%.*s", (int)host.n, host.p);
}

/* The server has another directory. It follows links itself, because a renewal moves them. */
static json_t *absolute_path(struct cli *c, const struct cli_option *option)
{
    const char *path = cli_value(c, option);
    char here[ST_PATH_SIZE];
    if (path == NULL)
        return json_null();
    if (path[0] != '/' && st_real_path(".", here))
        path = cli_format(c, "%s/%s", here, path);
    return cli_string(path);
}

json_t *listen_read_wish(struct cli *c)
{
    int choices = cli_given(c, &opt_certificate) + cli_given(c, &opt_self_signed) +
                  cli_given(c, &opt_plain_http);
    if (cli_given(c, &opt_certificate) != cli_given(c, &opt_certificate_key))
        cli_usage(c, "give --certificate and --certificate-key together");
    if (choices > 1)
        cli_usage(c, "give only one of --certificate, --self-signed and --plain-http");
    if (choices > 0 && !cli_given(c, &opt_listen))
        cli_usage(
            c, "--listen ADDRESS is missing; the dashboard itself stays on loopback, without TLS");
    if (!cli_given(c, &opt_listen))
        return NULL;

    cli_refuse_agents(c);
    if (strcmp(cli_value(c, &opt_listen), "off") == 0)
        return json_object();

    uint64_t port;
    const char *host = read_address(c, &port);
    if (choices == 0 && !is_loopback(host))
        cli_refuse(c, STRATA_USAGE,
                   "give --certificate and --certificate-key, or --self-signed; if a proxy or a "
                   "private network protects the connection, say so with --plain-http",
                   "listening beyond loopback needs TLS, to protect the access tokens");

    return json_pack("{s:o,s:I,s:b,s:o,s:o}", "host", cli_string(host), "port", (json_int_t)port,
                     "self_signed", cli_given(c, &opt_self_signed), "certificate",
                     absolute_path(c, &opt_certificate), "key",
                     absolute_path(c, &opt_certificate_key));
}

/* --- asking the server ------------------------------------------------------------------------ */

static bool write_wish(struct cli *c, const char *dir, json_t *wish, bool lasting)
{
    const struct st_env *env = st_env_posix();
    uint64_t id = out_now_ms();
    (void)env->random(env->ctx, &id, sizeof id);
    (void)json_object_set_new(wish, "id", json_sprintf("%016" PRIx64, id));
    (void)json_object_set_new(wish, "lasting", json_boolean(lasting));

    struct st_fault fault;
    char *text = json_dumps(wish, JSON_COMPACT);
    out_need_memory(text != NULL);
    enum st_code code =
        st_file_put(env, st_path_in(dir, ACCESS_WISH_FILE).text, st_str_of(text), true, &fault);
    free(text);
    if (code != ST_OK)
        cli_refuse(c, code, NULL, "%s", fault.message);
    return code == ST_OK;
}

/* NULL: the server has not answered this wish. */
static json_t *read_answer(const char *dir, const json_t *wish)
{
    json_auto_t *answer = cluster_read(st_path_in(dir, ACCESS_ANSWER_FILE).text);
    return cluster_text_is(answer, "id", out_json_get(wish, "id")) ? json_incref(answer) : NULL;
}

/* Takes the answer. A wish that has failed is removed, so that it cannot come true later. */
static json_t *accept_answer(struct cli *c, const char *dir, json_t *answer)
{
    if (answer == NULL)
        cli_refuse(c, STRATA_UNAVAILABLE,
                   "strata-serve must have the same version as strata, and be built with GnuTLS",
                   "the server does not answer to --listen");
    else if (json_object_get(answer, "error") != NULL)
        cli_refuse(c, STRATA_UNAVAILABLE, "no other machine is served now; see: strata help serve",
                   "%s", out_json_get(answer, "error"));
    else
        return answer;

    json_decref(answer);
    (void)st_file_remove(st_path_in(dir, ACCESS_WISH_FILE).text);
    return NULL;
}

/* The service of a cluster restarts without a person. So it keeps what a person has told it. */
static void end_earlier_wish(struct cli *c, const char *dir)
{
    struct st_pathname path = st_path_in(dir, ACCESS_WISH_FILE);
    json_auto_t *earlier = cluster_read(path.text);
    bool stays = json_is_true(json_object_get(earlier, "lasting")) && getenv(CLUSTER_ONLY) != NULL;
    if (earlier != NULL && !stays && !st_file_remove(path.text))
        c->status = cli_cannot_write(c, path.text);
}

json_t *listen_prepare(struct cli *c, const char *dir, const char *server, json_t *wish)
{
    if (wish == NULL) {
        end_earlier_wish(c, dir);
        return NULL;
    }
    if (!write_wish(c, dir, wish, false))
        return NULL;

    struct st_process trial = {.argv = (const char *[]){server, ACCESS_TRY_LISTENING, dir, NULL}};
    (void)st_process_run(&trial);
    return accept_answer(c, dir, read_answer(dir, wish));
}

json_t *listen_change(struct cli *c, const char *dir, json_t *wish)
{
    if (wish == NULL || !write_wish(c, dir, wish, machine_is_named(strata_state_dir(c->s))))
        return NULL;

    json_t *answer = NULL;
    for (uint64_t waited_ms = 0; answer == NULL && waited_ms < ANSWER_MS_MAX;
         waited_ms += LOOK_MS) {
        st_sleep_ms(LOOK_MS);
        answer = read_answer(dir, wish);
    }
    return accept_answer(c, dir, answer);
}

/* --- the answer ------------------------------------------------------------------------------- */

void listen_show(struct cli *c, const json_t *answer)
{
    const char *url = out_json_get(answer, "url");
    if (url[0] == '\0') {
        cli_note(c, "no other machine is served now");
        return;
    }

    cli_line("STRATA_URL=%s", url);
    if (cli_given(c, &opt_self_signed))
        cli_line("STRATA_PIN=%s", out_json_get(answer, "pin"));
    cli_note(c, "an agent also needs STRATA_SECRET, from `strata access grant NAME`");
    if (cli_given(c, &opt_self_signed))
        cli_note(c, "a client that cannot pin a public key can trust the file %s",
                 out_json_get(answer, "certificate"));
}

json_t *listen_json(const json_t *answer)
{
    return json_pack("{s:O?,s:O?,s:O?}", "url", json_object_get(answer, "url"), "pin",
                     json_object_get(answer, "pin"), "certificate",
                     json_object_get(answer, "certificate"));
}
