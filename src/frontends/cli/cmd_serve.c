/*
 * cmd_serve.c - `strata serve`: takes the lock and the port, prints the link, and then becomes the
 * program strata-serve. So only that program links a library for HTTP.
 */
#include "actions/machine/dashboard_link.h"
#include "base/os/file_replace.h"
#include "base/os/listener.h"
#include "base/os/process.h"
#include "frontends/cli/cluster/cli_cluster.h"
#include "frontends/cli/coordination/cli_ledger.h"
#include "frontends/cli/serve_listen.h"

#include <ctype.h>
#include <errno.h>

static const struct cli_option opt_port = {
    "--port", 0, "N", "listen on this port (0: any); default: the last one, at first 7420", 0};
static const struct cli_option opt_open_page = {"--open", 0, NULL,
                                                "open the dashboard in a browser", 0};
static const struct cli_option opt_new_key = {"--new-key", 0, NULL,
                                              "make a new key; the old link stops working", 0};

#define FIRST_PORT 7420

static void open_browser(struct cli *c, const struct page_link *link, const char *url)
{
    static const char script[] = "opener=$(command -v xdg-open || command -v open) || exit 1\n"
                                 "\"$opener\" \"$0\" </dev/null >/dev/null 2>&1 &";
    struct st_pathname file = st_path_in(link->dir.text, "open.html");
    struct st_process opener = {.kind = ST_PROCESS_DETACHED,
                                .argv = (const char *[]){"sh", "-c", script, file.text, NULL}};
    if (!st_file_print(file.text, ST_FILE_OVERWRITE,
                       "<!doctype html><meta http-equiv=refresh content=\"0; url=%s\">\n", url) ||
        st_process_run(&opener) != 0)
        cli_warn(c, "cannot start a browser; open the link yourself");
}

/* `listening`: the server's answer to --listen, or NULL. */
static int show_link(struct cli *c, const struct page_link *link, bool started,
                     const json_t *listening)
{
    bool person = cli_is_person();
    const char *url = cli_format(c, "http://127.0.0.1:%u/%s%s", link->port, person ? "?key=" : "",
                                 person ? link->key : "");
    if (c->json)
        (void)cli_pack(c, "{s:s,s:i,s:b,s:o*}", "url", url, "port", link->port, "started", started,
                       "agents", listening != NULL ? listen_json(listening) : NULL);
    else
        cli_line("%s", url);
    cli_note(c, started ? "the dashboard is served until you press Ctrl-C"
                        : "the server is already running");
    if (!person)
        cli_note(c, "this link lacks the access key; an operator gets the full link from `strata "
                    "serve` at a terminal");
    if (listening != NULL && !c->json)
        listen_show(c, listening);
    if (cli_given(c, &opt_open_page))
        open_browser(c, link, url);
    (void)cli_flush(c);
    return 0;
}

/* Returns the socket, or -1. If the usual port is taken, uses a free one. */
static int take_port(struct cli *c, uint16_t *port)
{
    int fd = st_listen_loopback(port);
    if (fd < 0 && !cli_given(c, &opt_port)) {
        *port = 0;
        fd = st_listen_loopback(port);
    }
    if (fd < 0)
        cli_refuse(c, STRATA_UNAVAILABLE, "--port 0 picks a free port",
                   "cannot listen on port %u: %s", *port, strerror(errno));
    return fd;
}

/* Writes nothing if nothing is new, so that the server restarts on a full disk. */
static int save_link(struct cli *c, struct page_link *link, uint16_t port)
{
    const struct st_env *env = st_env_posix();
    unsigned char random[PAGE_KEY_SIZE / 2];
    struct st_fault fault;
    bool new_key = link->key[0] == '\0' || cli_given(c, &opt_new_key);
    if (!new_key && port == link->port)
        return 0;
    if (new_key && env->random(env->ctx, random, sizeof random) < 0)
        return cli_refuse(c, STRATA_IO, NULL, "the system has no random numbers for a key");
    for (size_t i = 0; new_key && i < sizeof random; i++)
        (void)snprintf(link->key + 2 * i, 3, "%02x", random[i]);
    link->port = port;
    struct st_str line = st_str_of(cli_format(c, "%u %s\n", port, link->key));
    enum st_code code =
        st_file_put(env, st_path_in(link->dir.text, "link").text, line, true, &fault);
    return code == ST_OK ? 0 : cli_refuse(c, code, NULL, "%s", fault.message);
}

/* Records carry this name, so it has to be valid for an agent. */
static const char *person_name(struct cli *c)
{
    const char *given = cli_given(c, &opt_by) ? cli_value(c, &opt_by) : st_user_name();
    char *name = cli_format(c, "%.*s", STRATA_AGENT_SIZE_MAX,
                            given != NULL && given[0] != '\0' ? given : "person");
    for (char *p = name; *p != '\0'; p++)
        if (!isalnum((unsigned char)*p) && (p == name || strchr(".-", *p) == NULL))
            *p = '_';
    return name;
}

static int become_server(struct cli *c, struct page_link *link, int lock, uint16_t port,
                         json_t *wish)
{
    char program[ST_PATH_SIZE], tree[STRATA_PATH_SIZE], state[ST_PATH_SIZE];
    if (!st_program_path(program) || !strata_work_tree(c->dir, tree) ||
        !st_real_path(strata_state_dir(c->s), state))
        return cli_error(c, STRATA_IO, NULL,
                         "cannot find the path of the running strata program, or of the worktree");
    const char *server = cli_find_server(c, program);
    if (server == NULL)
        return c->status;

    json_auto_t *listening = listen_prepare(c, link->dir.text, server, wish);
    bool agents_have_port = port != 0 && cluster_number(listening, "port") == port;
    if (agents_have_port && cli_given(c, &opt_port))
        cli_usage(c, "--port is the dashboard's port; give --listen another one");
    if (agents_have_port)
        port = 0;

    int listener = c->status == 0 ? take_port(c, &port) : -1;
    if (listener < 0 || save_link(c, link, port) != 0)
        return c->status;
    cli_notices(c);
    strata_close(c->s);
    c->s = NULL;
    (void)show_link(c, link, true, listening);
    if (st_fd_set_inherited(listener, true) && st_fd_set_inherited(lock, true))
        st_process_replace((const char *[]){server, program, tree, state, person_name(c),
                                            cli_format(c, "%d", listener),
                                            cli_format(c, "%d", lock), NULL});
    return cli_error(c, STRATA_IO, NULL, "cannot run %s: %s", server, strerror(errno));
}

static int cmd_serve(struct cli *c)
{
    const struct st_env *env = st_env_posix();
    struct page_link link;
    uint16_t port = (uint16_t)cli_number(c, "--port", cli_value(c, &opt_port), UINT16_MAX);
    json_auto_t *wish = listen_read_wish(c);
    if (cli_open(c) != 0)
        return c->status;
    bool known = page_link_read(strata_state_dir(c->s), &link);
    if (link.dir.text[0] == '\0')
        return cli_error(c, STRATA_IO, "set HOME or XDG_STATE_HOME",
                         "there is no directory to store the dashboard's key in");
    struct st_pathname path = st_path_in(link.dir.text, "lock");
    bool made = st_directory_make_above(path.text, 0700) && st_file_set_mode(link.dir.text, 0700);
    int lock = made ? env->open(env->ctx, path.text, ST_OPEN_WRITE | ST_OPEN_CREATE) : -1;
    if (lock < 0)
        return cli_cannot_write(c, path.text);
    if (!cli_given(c, &opt_port))
        port = known ? link.port : FIRST_PORT;
    if (env->lock_try(env->ctx, lock) == 0)
        return become_server(c, &link, lock, port, wish);
    if (!known)
        return cli_error(c, STRATA_TIMEOUT, "try again", "another server is starting");
    if (cli_given(c, &opt_new_key) || (port != 0 && port != link.port))
        return cli_error(c, STRATA_EXISTS, "to change its key or port, stop it first",
                         "the server is already running on port %u", link.port);
    if (cli_given(c, &opt_by))
        cli_warn(c, "the running server keeps its name; stop it first to use --by");

    json_auto_t *listening = listen_change(c, link.dir.text, wish);
    return c->status != 0 ? c->status : show_link(c, &link, false, listening);
}

/* clang-format off */
const struct cli_command cli_serve_commands[] = {
    {"serve", "", 0, 0,
     {&opt_open_page, &opt_port, &opt_by, &opt_new_key, &opt_listen, &opt_certificate,
      &opt_certificate_key, &opt_self_signed, &opt_plain_http},
     "serve the dashboard, where you watch the workspace and answer pending items",
     "Prints the dashboard's link, and serves it until you stop it. If the server already runs, "
     "only prints the link. Only an operator at a terminal gets the key in the link.\n\n"
     "The server listens on 127.0.0.1. From another machine, use `ssh -L 7420:127.0.0.1:7420 "
     "HOST`. It also offers /health, /metrics, /events and /api, and sends what `strata notify` "
     "asks for.\n\n"
     "Agents with an access token (`strata access grant`) can work through the same port. "
     "--listen opens a second one for other machines, without the dashboard. Beyond loopback, it "
     "needs --certificate, --self-signed or --plain-http. A server that runs already follows it, "
     "too.\n\n"
     "In a cluster, it also runs etcd and exchanges records; see `strata help cluster start`.",
     {{"strata serve --open", "start it, and open the dashboard"},
      {"strata serve --port 8000 --by ann", "on this port; answers carry the name ann"},
      {"strata serve --listen 0.0.0.0 --self-signed", "also for agents elsewhere; prints the pin"}},
     cmd_serve, CLI_READS | CLI_ENDLESS},
    {0},
};
/* clang-format on */
