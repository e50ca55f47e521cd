/*
 * cmd_cluster_start.c - cluster start, cluster recover. Both begin with new keys and an empty etcd,
 * and fill it from this machine's copy of the ledger. The same command completes an interrupted one.
 */
#include "frontends/cli/cluster/cli_cluster.h"

#include "actions/machine/etcd_program.h"
#include "base/util/alloc.h"
#include "frontends/cli/common/secret_review.h"
#include "frontends/cli/coordination/cli_ledger.h"

#include <inttypes.h>
#include <stdlib.h>

/* An outage that ends within this time was only an election. */
#define ELECTION_MS 3000

static void recall_preferred(struct cli *c, const struct machine *m, json_t *roster)
{
    struct cluster_text name = former_cluster_preferred(m->state_dir, m->name);
    if (name.text[0] == '\0')
        return;
    json_object_set_new(roster, "preferred", json_string(name.text));
    if (strcmp(name.text, m->name) != 0)
        cli_note(c, "%s is still the preferred leader, once it has joined", name.text);
}

/* Takes the config, and completes it. */
static int found(struct cli *c, json_t *config, const struct machine *old, struct machine *m)
{
    struct etcd_program etcd = {0};
    struct st_fault fault;
    strata_status status = {0};
    bool own_etcd = json_object_get(config, "existing") == NULL;
    m->config = config;
    if (own_etcd && !etcd_program_find(&etcd))
        return cli_refuse_for(c, &etcd.fault);
    int code = strata_status_get(c->s, &status);
    if (code != STRATA_OK)
        return c->status = cli_fail(c, code);
    json_object_update_missing_new(
        config, json_pack("{s:s,s:s}", "name", status.name, "workspace", status.workspace));
    json_object_set_new(config, "roster", json_string(cluster_random(8).text));
    json_object_del(config, "guest");
    json_object_del(config, "invited");
    cli_choose_port(config, old);
    if (machine_create(strata_state_dir(c->s), cluster_random(8).text, config, m, &fault) != ST_OK)
        return cli_refuse_for(c, &fault);
    json_auto_t *roster = json_pack("{s:i,s:{s:{s:s,s:b,s:b}}}", "version", 0, "machines", m->name,
                                    "id", m->id, "founder", own_etcd, "voter", own_etcd);
    if (own_etcd && !cluster_flag(config, "recovered"))
        recall_preferred(c, m, roster);
    json_object_set_new(roster, "pinned", json_true());
    if (cluster_write(machine_file(m, "roster.json").text, roster, true, &fault) != ST_OK ||
        recovery_carry_over(old, m, &fault) != ST_OK || machine_save(m, &fault) != ST_OK)
        return cli_refuse_for(c, &fault);
    return 0;
}

static struct st_cluster_ledger ledger_of(struct cli *c)
{
    struct st_cluster_ledger ledger = {0};
    int code = st_cluster_ledger(c->s, &ledger);
    if (code != STRATA_OK && c->status == 0)
        c->status = cli_fail(c, code);
    return ledger;
}

/* --- start ------------------------------------------------------------------------------------ */

/* The machine's files go, but its logs may be all that explains the failure. */
static void forget_but_logs(struct cli *c, const struct machine *m)
{
    static const char *const logs[] = {"etcd.log", "service.log"};
    for (size_t i = 0; i < sizeof logs / sizeof logs[0]; i++) {
        struct st_pathname kept = cluster_file(m->state_dir, logs[i]);
        size_t size = 0;
        char *text = st_file_read(machine_file(m, logs[i]).text, SIZE_MAX, &size);
        if (text != NULL && size > 0 &&
            st_file_write(kept.text, ST_FILE_OVERWRITE, (struct st_str){text, size}))
            cli_note(c, "kept the log as %s", kept.text);
        st_alloc_free(st_alloc_libc(), text);
    }
    machine_forget(m);
}

static int move_in(struct cli *c, const struct machine *m)
{
    if (cli_await_service(c, m, cli_etcd_answers, NULL, "etcd") != 0) {
        /* Once the ledger is sealed, only this cluster can continue it. */
        if (ledger_of(c).state == ST_CLUSTER_NONE && strata_coordinator_here(c->s) == STRATA_OK)
            forget_but_logs(c, m);
        return c->status;
    }
    const char *person = st_user_name();
    int code = st_cluster_move_in(c->s, cluster_number(m->config, "cluster"),
                                  person != NULL && cluster_name_valid(person) ? person : "person");
    if (code != STRATA_OK)
        return cli_fail(c, code);
    if (cli_await_service(c, m, cli_cluster_available, NULL, "the ledger") != 0)
        return c->status;
    return cli_show_cluster(c, "to add a machine, run `strata cluster invite NAME` here, or "
                               "`strata cluster join USER@HOST` there");
}

static int start_first(struct cli *c, json_t *settings, struct machine *m)
{
    if (cli_given(c, &opt_find))
        return cli_refuse(c, STRATA_NOT_FOUND, "see `strata help cluster join`",
                          "--find looks for the other machines, but this one is not in a cluster");
    if (ledger_of(c).state != ST_CLUSTER_NONE || strata_coordinator_here(c->s) != STRATA_OK)
        return cli_refuse(
            c, STRATA_UNAVAILABLE,
            "start the cluster on the coordinator, and join it from here; see `strata coordinator "
            "show`",
            "this replica is not the coordinator, so it cannot move the ledger into a cluster");
    c->status = cli_review_secrets(c, c->dir, true);
    if (c->status != 0)
        return c->status;

    json_object_set_new(settings, "cluster",
                        json_sprintf("%llu", strtoull(cluster_random(8).text, NULL, 16) | 1));
    cli_recall_port(c, settings);
    return found(c, json_incref(settings), &(struct machine){0}, m);
}

static int change_settings(struct cli *c, json_t *settings, struct machine *m)
{
    struct st_fault fault;
    if (cli_given(c, &opt_machine_name) && !cluster_text_is(settings, "name", m->name))
        return cli_refuse(c, STRATA_EXISTS, "to rename it, leave and join again",
                          "this machine is in a cluster already, as %s", m->name);
    if (cli_given(c, &opt_etcd_url) && !machine_uses_existing_etcd(m))
        return cli_refuse(c, STRATA_EXISTS, "see `strata help cluster end`",
                          "this cluster runs its own etcd, so --url does not apply to it");
    json_object_del(settings, "name");
    if (json_object_size(settings) == 0)
        return 0;
    json_object_update(m->config, settings);
    json_object_set_new(m->config, "edition",
                        json_integer((json_int_t)cluster_number(m->config, "edition") + 1));
    return machine_save(m, &fault) == ST_OK ? 0 : cli_refuse_for(c, &fault);
}

static int cmd_cluster_start(struct cli *c)
{
    ST_AUTO(machine_release) struct machine m = {0};
    struct st_fault fault;
    json_auto_t *settings = cli_cluster_settings(c);
    if (cli_begin_cluster_change(c) != 0 || cli_find_cluster_server(c) == NULL)
        return c->status;
    enum st_code code = machine_open(strata_state_dir(c->s), &m, &fault);
    if (code == ST_CONFLICT)
        return cli_refuse_for(c, &fault);
    if ((code == ST_OK ? change_settings : start_first)(c, settings, &m) != 0)
        return c->status;
    cli_offer_unit(c, &m);
    enum st_cluster_ledger_state state = ledger_of(c).state;
    if (c->status != 0)
        return c->status;
    /* A plain move must not complete a recovery: it would put nothing in doubt. */
    if (!cluster_flag(m.config, "invited") && !cluster_flag(m.config, "recovered") &&
        (state == ST_CLUSTER_NONE || state == ST_CLUSTER_MOVING))
        return move_in(c, &m);
    if (cli_await_service(c, &m, cli_service_runs, NULL, "the service") != 0)
        return c->status;
    if (cli_given(c, &opt_find) &&
        cli_await_service(c, &m, cli_cluster_available, NULL, "a quorum; the search goes on") != 0)
        return c->status;
    return cli_show_cluster(c, NULL);
}

/* --- recover ---------------------------------------------------------------------------------- */

static bool has_verdict(const json_t *file, const char *name)
{
    return cli_service_runs(file, name) || !cluster_text_is(file, "failure", "");
}

/* Whether the other members that are on could decide again without this machine. */
static bool majority_is_left(const json_t *file)
{
    const char *self = out_json_get(json_object_get(file, "overview"), "name"), *name;
    size_t voters = 0, left = 0;
    json_t *entry;
    roster_foreach (json_object_get(file, "roster"), name, entry) {
        const json_t *report = json_object_get(json_object_get(file, "reports"), name);
        if (!cluster_flag(entry, "voter"))
            continue;
        voters++;
        left += report != NULL && strcmp(name, self) != 0 && !cluster_flag(report, "stopped") &&
                cluster_number(report, "lost_seat") == 0;
    }
    return left > voters / 2;
}

/* A recovery beside a working majority would make two clusters that both decide. */
static int check_reports(struct cli *c, const struct machine *old, uint64_t position)
{
    json_auto_t *file = cluster_read(cluster_file(old->state_dir, "status.json").text);
    const char *name;
    json_t *report;
    if (!cluster_text_is(file, "failure", "") && !cluster_flag(file, "damaged"))
        return cli_refuse(
            c, STRATA_UNAVAILABLE, out_json_get(file, "failure"),
            "the service fails here, so the cluster may still work; nothing was changed");
    if (!cluster_text_is(file, "successor", ""))
        return cli_refuse(c, STRATA_CONFLICT, "nothing was changed; see `strata help cluster join`",
                          "%s is in a recovered cluster already, so join that one",
                          out_json_get(file, "successor"));
    json_object_foreach(json_object_get(file, "reports"), name, report)
    {
        if (cluster_flag(report, "available"))
            return cli_refuse(c, STRATA_CONFLICT,
                              "nothing was changed; see `strata cluster status`",
                              "the cluster still works for %s, so it needs no recovery", name);
        if (cluster_number(report, "position") > position && cluster_flag(report, "has_etcd"))
            return cli_refuse(c, STRATA_CONFLICT, "nothing was changed; recover there",
                              "%s has more ledger entries than this machine", name);
    }
    if (majority_is_left(file))
        return cli_refuse(
            c, STRATA_CONFLICT,
            "nothing was changed; see `strata cluster status`; if they cannot be repaired, "
            "first run `strata cluster leave --force` on them",
            "a quorum of the members is still running, and could resume the old cluster");
    return 0;
}

static int check_loss(struct cli *c, const struct machine *old, uint64_t position)
{
    if (cli_await_service(c, old, has_verdict, NULL, "the service") != 0 ||
        check_reports(c, old, position) != 0)
        return c->status;
    st_sleep_ms(ELECTION_MS);
    return check_reports(c, old, position);
}

static bool service_has_keys(struct cli *c)
{
    json_auto_t *overview = cli_cluster_overview(c);
    return json_array_size(json_object_get(overview, "machines")) > 0;
}

static int cmd_cluster_recover(struct cli *c)
{
    ST_AUTO(machine_release) struct machine old = {0}, m = {0};
    struct st_fault fault;
    const char *person = cli_need_person(c, "cluster status");
    const char *reason = cli_need_option(c, &opt_reason, "--reason TEXT");
    json_auto_t *config = cli_cluster_settings(c);
    if (cli_begin_cluster_change(c) != 0 || cli_find_cluster_server(c) == NULL)
        return c->status;
    struct st_cluster_ledger ledger = ledger_of(c);
    if (ledger.state == ST_CLUSTER_NONE)
        return cli_refuse(c, STRATA_NOT_FOUND, "see `strata help coordinator move`",
                          "this workspace is not in a cluster");
    if (machine_open(strata_state_dir(c->s), &old, &fault) == ST_OK)
        check_loss(c, &old, ledger.position);
    else if (service_has_keys(c))
        cli_refuse(c, STRATA_CONFLICT,
                   "nothing was changed; use the service's user and environment", "%s",
                   fault.message);
    if (c->status != 0)
        return c->status;
    json_object_set_new(config, "recovered", json_true());
    json_object_update_missing(config, old.config);
    json_object_set_new(config, "cluster", json_sprintf("%" PRIu64, ledger.cluster));
    if (found(c, json_incref(config), &old, &m) != 0)
        return c->status;
    machine_forget(&old);
    if (cli_await_service(c, &m, cli_etcd_answers, NULL, "etcd") != 0)
        return c->status;
    int code = st_cluster_force(c->s, person, reason);
    if (code != STRATA_OK)
        return cli_fail(c, code);
    if (cli_await_service(c, &m, cli_cluster_available, NULL, "the ledger") != 0)
        return c->status;
    return cli_show_cluster(
        c, "let each other machine join again; then answer `strata pending`, which "
           "lets new keys run and workers go on");
}

/* clang-format off */
const struct cli_command cli_cluster_start_commands[] = {
    {"cluster start", "", 0, 0,
     {&opt_machine_name, &opt_address, &opt_cluster_port, &opt_find,
      &opt_unit, &opt_quota, &opt_etcd_url,
      &opt_etcd_authority, &opt_etcd_certificate, &opt_etcd_key, &opt_etcd_login},
     "begin a cluster here, for many machines or fast claims",
     "For a few machines, `strata share` is enough, and needs no etcd.\n\n"
     "Makes the certificates, starts `strata serve` and etcd in the background, and moves the "
     "ledger into etcd. Run it on the coordinator. Other machines then use `strata cluster "
     "join`.\n\n"
     "It needs etcd " ETCD_VERSION_MIN " or newer, on PATH or in STRATA_ETCD. At a terminal, it "
     "offers a unit that starts the service after a reboot.\n\n"
     "If this machine is in a cluster already, this starts its service and applies the options.",
     {{"strata cluster start", "on the first machine"},
      {"strata cluster start --address box.lan --unit", "with a lasting address, and a unit"},
      {"strata cluster start --find 192.168.1.23", "if the machines have lost each other"},
      {"strata cluster start --url https://etcd.lan:2379 --cacert ca.pem", "on an existing etcd"}},
     cmd_cluster_start, 0},
    {"cluster recover", "", 0, 0, {&opt_reason, &opt_by, &opt_address, &opt_cluster_port},
     "continue alone after most members are lost for good (operators only)",
     "First make sure that the lost members are off. If they return, they stop accepting ledger "
     "writes as soon as they reach a machine of the recovered cluster. Until then, two clusters "
     "may be active, and an operation can run twice.\n\n"
     "This machine becomes the only member, with new certificates and its own copy of the ledger. "
     "That copy may lack the last entries. So unfinished operations and unknown keys are in doubt, "
     "and workers pause. Let every other machine join again, and then answer `strata pending`.",
     {{"strata cluster recover --reason \"the office was flooded\"", "on one survivor"}},
     cmd_cluster_recover, 0},
    {0},
};
/* clang-format on */
