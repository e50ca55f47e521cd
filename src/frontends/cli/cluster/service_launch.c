/* service_launch.c - starting the service in the background, and waiting for it. */
#include "frontends/cli/cluster/cli_cluster.h"

#include "actions/machine/service_unit.h"
#include "api/internal/remote_ledger.h"
#include "base/os/listener.h"
#include "base/os/process.h"
#include "frontends/cli/coordination/cli_ledger.h"

/* Unless --wait says otherwise. etcd allows one change of members in five seconds. */
#define AWAIT_MS 30000
#define LOOK_MS  25
/* A server that was about to end may have turned the last launch away. */
#define RELAUNCH_MS 3000
/* The service must not keep the caller's pipes and locks open. Callers use numbers below this. */
#define INHERITED_FD_MAX 1024

const char *cli_find_server(struct cli *c, const char *program)
{
    int dir_size = (int)(strrchr(program, '/') - program);
    const char *path = cli_format(c, "%.*s/strata-serve", dir_size, program);
    if (st_is_executable(path))
        return path;

    cli_refuse(c, STRATA_NOT_FOUND,
               "docs/reference/systems.md says what its build needs; `strata top` works without it",
               "the program strata-serve is not installed beside %s", program);
    return NULL;
}

const char *cli_find_cluster_server(struct cli *c)
{
    char program[ST_PATH_SIZE];
    if (!st_program_path(program))
        cli_refuse(c, STRATA_IO, NULL, "cannot find the path of the running strata program");
    const char *server = c->status == 0 ? cli_find_server(c, program) : NULL;
    struct st_process check = {.argv = (const char *[]){server, CLUSTER_CHECK, NULL}};
    if (server == NULL || st_process_run(&check) == 0)
        return server;
    cli_refuse(
        c, STRATA_NOT_FOUND,
        "install a release of Strata; or install GnuTLS, libcurl and libmicrohttpd (Debian: "
        "libgnutls28-dev libcurl4-openssl-dev libmicrohttpd-dev), and build Strata from source",
        "this build of strata-serve has no TLS, and cannot run a cluster");
    return NULL;
}

int cli_refuse_for(struct cli *c, const struct st_fault *fault)
{
    return cli_refuse(c, fault->code, fault->hint[0] != '\0' ? fault->hint : NULL, "%s",
                      fault->message);
}

/* The lock ends with this process. */
int cli_begin_cluster_change(struct cli *c)
{
    cli_refuse_agents(c);
    if (cli_open(c) != 0)
        return c->status;
    if (st_remote_ledger_name(c->s) != NULL)
        return cli_refuse(c, STRATA_CONFLICT,
                          "first bring it to this replica: strata coordinator move --from-remote",
                          "the ledger is on %s, not in a cluster", st_remote_ledger_name(c->s));
    struct st_pathname lock = st_path_in(strata_state_dir(c->s), "cluster.lock");
    if (st_file_lock(lock.text) < 0)
        c->status = cli_cannot_write(c, lock.text);
    return c->status;
}

struct serve_line {
    char program[ST_PATH_SIZE], tree[STRATA_PATH_SIZE];
    const char *argv[7];
};

static bool make_serve_line(const struct cli *c, const struct machine *m, struct serve_line *out)
{
    *out = (struct serve_line){
        .argv = {out->program, "serve", "--dir", out->tree, "--state-dir", m->state_dir}};
    return st_program_lasting_path(out->program) && strata_work_tree(c->dir, out->tree);
}

/* Only a person at a terminal is asked, and Enter agrees. */
static bool ask_for_unit(const struct cli *c, const char *path)
{
    char answer[16];
    if (c->json || c->quiet || !st_is_terminal(stdin) || !st_is_terminal(stderr))
        return false;
    (void)fprintf(stderr, "Start the service again after each reboot? This writes %s. [Y/n] ",
                  path);
    (void)fflush(stderr);
    return fgets(answer, sizeof answer, stdin) != NULL && strchr("\nyY", answer[0]) != NULL;
}

void cli_offer_unit(struct cli *c, const struct machine *m)
{
    struct serve_line line;
    struct st_fault fault;
    struct st_pathname path = service_unit_path(UNIT_CLUSTER, m->state_dir);
    if (!make_serve_line(c, m, &line) || (!cli_given(c, &opt_unit) && st_exists(path.text)))
        return;
    if (!cli_given(c, &opt_unit) && !ask_for_unit(c, path.text)) {
        cli_note(c, "the service does not return after a reboot; `strata cluster start --unit` "
                    "changes that");
    } else if (service_unit_add(UNIT_CLUSTER, m->state_dir, line.argv, &fault) != ST_OK) {
        cli_warn(c, "%s; after a reboot, run `strata cluster start`", fault.message);
    } else {
        const char *advice = service_unit_prepare_boot(UNIT_CLUSTER, m->state_dir);
        cli_note(c, "enabled %s; %s", path.text, advice);
    }
}

/* If a server runs already, the new one ends at once. */
static void launch(struct cli *c, const struct machine *m)
{
    struct serve_line line;
    struct st_pathname log = machine_file(m, "service.log");
    if (!make_serve_line(c, m, &line))
        return;
    for (int fd = 3; fd < INHERITED_FD_MAX; fd++)
        (void)st_fd_set_inherited(fd, false);
    const char *script =
        cli_format(c, "exec %s </dev/null >>\"$0\" 2>&1 &", cli_shell_line(c, line.argv));
    (void)st_process_run(
        &(struct st_process){.kind = ST_PROCESS_DETACHED,
                             .argv = (const char *[]){"/bin/sh", "-c", script, log.text, NULL},
                             .environment = {(const char *[]){CLUSTER_ONLY "=1", NULL}}});
}

/* NULL until a service runs with the current config. */
static json_t *read_status(const struct machine *m)
{
    json_auto_t *file = cluster_read(cluster_file(m->state_dir, "status.json").text);
    bool current = cluster_text_is(file, "id", m->id) &&
                   cluster_number(file, "edition") == cluster_number(m->config, "edition");
    return current && cli_service_holds_lock(m->state_dir) ? json_incref(file) : NULL;
}

static int give_up(struct cli *c, const struct machine *m, const json_t *file, const char *what)
{
    const json_t *advice = json_object_get(json_object_get(file, "overview"), "advice");
    if (file == NULL)
        return cli_refuse(c, STRATA_UNAVAILABLE,
                          cli_format(c,
                                     "if an older `strata serve` runs, stop it; otherwise see %s",
                                     machine_file(m, "service.log").text),
                          "the service does not start");
    return cli_refuse(c, STRATA_UNAVAILABLE, json_string_value(json_array_get(advice, 0)),
                      "timed out waiting for %s", what);
}

int cli_await_service(struct cli *c, const struct machine *m, cli_condition *holds,
                      const char *name, const char *what)
{
    uint64_t began_ms = st_clock_ms(ST_CLOCK_AWAKE), launch_ms = 0;
    for (;; st_sleep_ms(LOOK_MS)) {
        uint64_t waited_ms = st_clock_ms(ST_CLOCK_AWAKE) - began_ms;
        json_auto_t *file = read_status(m);
        if (file != NULL && holds(file, name))
            return 0;
        if (!cluster_text_is(file, "failure", ""))
            return cli_refuse(c, STRATA_UNAVAILABLE, NULL, "%s", out_json_get(file, "failure"));
        if (waited_ms >= (c->wait_ms != 0 ? c->wait_ms : AWAIT_MS))
            return give_up(c, m, file, what);
        if (waited_ms >= launch_ms && !cli_service_holds_lock(m->state_dir)) {
            if (launch_ms > 0 || !service_unit_start(UNIT_CLUSTER, m->state_dir))
                launch(c, m);
            launch_ms = waited_ms + RELAUNCH_MS;
        }
    }
}

int cli_open_machine(struct cli *c, struct machine *m, cli_condition *holds, const char *what)
{
    struct st_fault fault;
    if (cli_begin_cluster_change(c) != 0)
        return c->status;
    if (machine_open(strata_state_dir(c->s), m, &fault) != ST_OK)
        return cli_refuse_for(c, &fault);
    return cli_await_service(c, m, holds, NULL, what);
}

/* It has also had the time to hear from the other machines. */
bool cli_service_runs(const json_t *file, const char *name)
{
    return cluster_flag(file, "informed") || cli_cluster_available(file, name);
}

bool cli_etcd_answers(const json_t *file, const char *name)
{
    (void)name;
    return cluster_flag(file, "listed") && !cluster_text_is(file, "etcd", "");
}

/* Before the service has heard from a machine, it would show it as unreachable. */
bool cli_cluster_available(const json_t *file, const char *name)
{
    const json_t *overview = json_object_get(file, "overview");
    bool heard_all = json_object_size(json_object_get(file, "reports")) >=
                     json_array_size(json_object_get(overview, "machines"));
    return cli_etcd_answers(file, name) && cluster_flag(overview, "available") &&
           (heard_all || cluster_flag(file, "informed"));
}
