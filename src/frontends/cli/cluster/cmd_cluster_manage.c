/* cmd_cluster_manage.c - cluster status, prefer, leave, end. */
#include "frontends/cli/cluster/cli_cluster.h"

#include "actions/machine/etcd_program.h"
#include "frontends/cli/cluster/cluster_keys.h"
#include "frontends/cli/coordination/cli_ledger.h"

static const struct cli_option opt_leave_alone = {"--force", 0, NULL,
                                                  "leave without telling the cluster", 0};

static int cmd_cluster_status(struct cli *c)
{
    return cli_show_cluster(c, NULL);
}

static int open_machine(struct cli *c, struct machine *m)
{
    return cli_open_machine(c, m, cli_service_runs, "the service");
}

static int change_roster(struct cli *c, const struct machine *m, roster_edit *edit,
                         const char *name)
{
    struct st_fault fault;
    json_auto_t *roster = roster_change(c->s, m, edit, name, c->wait_ms, &fault);
    if (roster == NULL && fault.code == ST_UNAVAILABLE)
        st_hint(&fault, "this needs a quorum; see `strata cluster status` and `strata help %s`",
                c->command->name);
    return roster != NULL ? 0 : cli_refuse_for(c, &fault);
}

static enum st_code need_machine(const json_t *roster, const char *name, struct st_fault *fault)
{
    if (roster_entry(roster, name) != NULL)
        return ST_OK;
    st_fail(fault, ST_NOT_FOUND, "the cluster has no machine %s", say_shown(name).text);
    return st_hint(fault, "see `strata cluster status`");
}

/* --- prefer ----------------------------------------------------------------------------------- */

static enum st_code set_preferred(json_t *roster, const void *name, struct st_fault *fault)
{
    json_object_set_new(roster, "preferred", json_string(name));
    json_object_del(roster_entry(roster, name), "leaving");
    return need_machine(roster, name, fault);
}

static bool is_preferred(const json_t *file, const char *name)
{
    return cluster_text_is(json_object_get(file, "roster"), "preferred", name);
}

/* Why a guest cannot become a member. NULL: nothing is known against it. */
static const char *obstacle_of(struct cli *c, const json_t *file, const char *name)
{
    const json_t *entry = roster_entry(json_object_get(file, "roster"), name);
    const json_t *report = json_object_get(json_object_get(file, "reports"), name);
    const char *its_etcd = out_json_get(report, "etcd"), *our_etcd = out_json_get(file, "etcd");
    if (report == NULL || roster_has_member(entry))
        return NULL;
    if (!cluster_text_is(report, "problem", ""))
        return cli_format(c, "there, %s", out_json_get(report, "problem"));
    if (!cluster_flag(report, "able"))
        return "it joined with --guest; to change that, let it leave and join again";
    if (our_etcd[0] != '\0' && !etcd_version_may_join(its_etcd, our_etcd))
        return cli_format(c, "it has etcd %s, and the members have %s", its_etcd, our_etcd);
    return NULL;
}

/* A guest behind NAT calls the others, but they cannot call it. */
static bool takes_calls(const json_t *file, const char *name)
{
    const json_t *report = json_object_get(json_object_get(file, "reports"), name);
    return report == NULL || cluster_flag(report, "dialled") ||
           roster_has_member(roster_entry(json_object_get(file, "roster"), name)) ||
           cluster_text_is(json_object_get(file, "overview"), "name", name);
}

/* A machine that has just joined needs a moment to be heard. */
static bool is_known(const json_t *file, const char *name)
{
    return json_object_get(json_object_get(file, "reports"), name) != NULL ||
           cluster_flag(file, "informed");
}

/* A machine that is off may be able to lead, so it passes with a note. */
static int check_can_lead(struct cli *c, const struct machine *m, const char *name)
{
    if (cli_await_service(c, m, is_known, name, "the service") != 0)
        return c->status;
    json_auto_t *file = cluster_read(cluster_file(m->state_dir, "status.json").text);
    const char *obstacle = obstacle_of(c, file, name);
    if (obstacle != NULL)
        return cli_refuse(c, STRATA_CONFLICT, obstacle, "%s cannot lead", name);

    bool is_listed = roster_entry(json_object_get(file, "roster"), name) != NULL;
    if (is_listed && json_object_get(json_object_get(file, "reports"), name) == NULL)
        cli_note(c, "%s is unreachable; when it returns, `strata cluster status` shows if it leads",
                 name);
    const char *what = cli_format(c, "%s to accept a connection; without that, it cannot lead",
                                  say_shown(name).text);
    return cli_await_service(c, m, takes_calls, name, what);
}

static int cmd_cluster_prefer(struct cli *c)
{
    ST_AUTO(machine_release) struct machine m = {0};
    const char *name = c->args[0];
    if (open_machine(c, &m) == 0 && machine_uses_existing_etcd(&m))
        cli_refuse(c, STRATA_INVALID,
                   "`strata cluster prefer` applies only to a cluster that runs its own etcd",
                   "this cluster uses an existing etcd, so none of its machines leads");
    if (c->status != 0 || check_can_lead(c, &m, name) != 0 ||
        change_roster(c, &m, set_preferred, name) != 0 ||
        cli_await_service(c, &m, is_preferred, name, "the service") != 0)
        return c->status;
    return cli_show_cluster(c, cli_format(c, "%s leads whenever it is a healthy member", name));
}

/* --- leave ------------------------------------------------------------------------------------ */

static enum st_code set_leaving(json_t *roster, const void *name, struct st_fault *fault)
{
    json_object_set_new(roster_entry(roster, name), "leaving", json_true());
    return need_machine(roster, name, fault);
}

static enum st_code remove_entry(json_t *roster, const void *name, struct st_fault *fault)
{
    (void)fault;
    json_object_del(json_object_get(roster, "machines"), name);
    if (cluster_text_is(roster, "preferred", name))
        json_object_del(roster, "preferred");
    return ST_OK;
}

/* Its vote and its records. */
static bool has_handed_over(const json_t *file, const char *leaver)
{
    const json_t *entry = roster_entry(json_object_get(file, "roster"), leaver);
    const char *name;
    json_t *report;
    if (entry != NULL && (!cluster_flag(entry, "leaving") || roster_has_member(entry)))
        return false;
    json_object_foreach(json_object_get(file, "reports"), name, report)
    {
        if (strcmp(name, leaver) != 0 && !cluster_flag(report, "receiving"))
            return true;
    }
    return false;
}

static bool can_do_without(const struct machine *m, const char *leaver)
{
    json_auto_t *file = cluster_read(cluster_file(m->state_dir, "status.json").text);
    const char *name;
    json_t *entry;
    roster_foreach (json_object_get(file, "roster"), name, entry) {
        const json_t *report = json_object_get(json_object_get(file, "reports"), name);
        if (strcmp(name, leaver) != 0 && roster_has_joined(entry) &&
            (machine_uses_existing_etcd(m) || cluster_flag(entry, "voter") ||
             cluster_flag(report, "able")))
            return true;
    }
    return false;
}

static int become_plain_copy(struct cli *c, const struct machine *m)
{
    int code = st_cluster_detach(c->s);
    if (code != STRATA_OK)
        return cli_fail(c, code);
    former_cluster_remember(m);
    machine_forget(m);
    return c->json
               ? cli_pack(c, "{s:s}", "left", m->name)
               : cli_done(
                     c, NULL,
                     "this machine has left the cluster; it keeps its records, and cannot claim");
}

static bool is_voter(const struct machine *m)
{
    json_auto_t *roster =
        m->config != NULL ? cluster_read(machine_file(m, "roster.json").text) : NULL;
    return cluster_flag(roster_entry(roster, m->name), "voter");
}

static int leave_alone(struct cli *c)
{
    ST_AUTO(machine_release) struct machine m = {0};
    struct st_fault fault;
    if (c->arg_count > 0)
        cli_usage(c, "--force is only for this machine; omit NAME");
    if (cli_begin_cluster_change(c) != 0)
        return c->status;
    if (machine_open(strata_state_dir(c->s), &m, &fault) == ST_NOT_FOUND)
        return cli_refuse_for(c, &fault);
    if (is_voter(&m) && !cli_service_holds_lock(m.state_dir))
        return cli_error(
            c, STRATA_CONFLICT, "run `strata cluster start` first",
            "this member's service is not running, so the cluster may still need its data");
    json_auto_t *overview = cli_cluster_overview(c);
    if (cluster_flag(overview, "available"))
        return cli_error(c, STRATA_CONFLICT, "omit --force",
                         "the cluster works, and may need this machine");
    if (m.config != NULL)
        cli_note(c,
                 "if the cluster still counts on this machine, run `strata cluster leave %s` there",
                 m.name);
    return become_plain_copy(c, &m);
}

/* Returns whether there was one, and no machine has used it. */
static bool withdraw_invitation(const struct machine *m, const char *name)
{
    bool removed = cluster_name_valid(name) && st_file_remove(machine_invitation(m, name).text);
    json_auto_t *roster = cluster_read(machine_file(m, "roster.json").text);
    return removed && roster_entry(roster, name) == NULL;
}

static int cmd_cluster_leave(struct cli *c)
{
    ST_AUTO(machine_release) struct machine m = {0};
    m.name = "";
    if (cli_given(c, &opt_leave_alone))
        return leave_alone(c);
    if (open_machine(c, &m) != 0)
        return c->status;
    const char *name = c->arg_count > 0 ? c->args[0] : m.name;
    if (withdraw_invitation(&m, name))
        return c->json ? cli_pack(c, "{s:s}", "left", name)
                       : cli_done(c, NULL, "the invitation for %s is withdrawn", name);
    if (!can_do_without(&m, name))
        return cli_error(c, STRATA_CONFLICT,
                         "add a machine that has etcd, or see `strata help cluster end`",
                         "no other machine can keep the ledger");
    if (change_roster(c, &m, set_leaving, name) != 0 ||
        cli_await_service(c, &m, has_handed_over, name, "the others to take over; try again") !=
            0 ||
        change_roster(c, &m, remove_entry, name) != 0)
        return c->status;
    if (strcmp(name, m.name) != 0)
        return cli_finish_removal(c, &m, name);
    (void)cli_warn_of_remaining_access(c, &m, name);
    return become_plain_copy(c, &m);
}

/* --- end -------------------------------------------------------------------------------------- */

static bool others_know_the_end(const json_t *file, const char *self)
{
    const char *name;
    json_t *report;
    json_object_foreach(json_object_get(file, "reports"), name, report)
    {
        if (strcmp(name, self) != 0 && cluster_flag(report, "available"))
            return false;
    }
    return true;
}

static int cmd_cluster_end(struct cli *c)
{
    ST_AUTO(machine_release) struct machine m = {0};
    const char *person = cli_need_person(c, "cluster status");
    if (open_machine(c, &m) != 0)
        return c->status;
    struct st_pathname ending = machine_file(&m, "ending");
    if (!st_file_write(ending.text, ST_FILE_FLUSH, ST_STR("")))
        return cli_cannot_write(c, ending.text);
    int code = st_cluster_move_out(c->s, person);
    if (code != STRATA_OK)
        return cli_fail(c, code);
    if (cli_await_service(c, &m, others_know_the_end, m.name, "the other machines; try again") != 0)
        return c->status;
    former_cluster_remember(&m);
    machine_forget(&m);
    cli_note(c, "on a machine that is off now, run `strata cluster leave --force` later");
    return c->json ? cli_pack(c, "{s:b}", "here", true)
                   : cli_done(c, NULL,
                              "the cluster has ended; this replica is the coordinator, and needs "
                              "no service");
}

/* clang-format off */
const struct cli_command cli_cluster_manage_commands[] = {
    {"cluster status", "", 0, 0, {NULL}, "show the machines, the leader, and what needs attention",
     "This shows what the service on this machine knows. It also answers without a network.",
     {{"strata cluster status", "for people"},
      {"strata cluster status --json", "for programs: .data.available, .data.leader, ..."}},
     cmd_cluster_status, CLI_READS | CLI_OPENS},
    {"cluster prefer", "NAME", 1, 1, {NULL}, "choose the machine that leads whenever it is healthy",
     "If it is a guest that has etcd, it takes the place of a member. So with two machines, this "
     "chooses the one that has to stay on. It refuses a guest that cannot become a member.",
     {{"strata cluster prefer box", "the machine that is always on"}}, cmd_cluster_prefer, 0},
    {"cluster leave", "[NAME]", 0, 1, {&opt_leave_alone},
     "take this machine, or another one, out of the cluster",
     "The other machines take over first. The machine keeps its records, and deletes its keys. If "
     "it is off, it does so when it returns. On the machine that invited NAME, this also "
     "withdraws the invitation.\n\n"
     "The machine is then locked out, also if it kept a copy of its files. For that, the members "
     "restart their etcd in turn. The command warns of what it cannot lock out: an existing etcd, "
     "and machines that share one key (see `strata cluster pin-keys`).",
     {{"strata cluster leave", "this machine"},
      {"strata cluster leave desk", "a machine that broke"},
      {"strata cluster leave --force", "this machine, if the cluster is gone"}},
     cmd_cluster_leave, 0},
    {"cluster end", "", 0, 0, {&opt_by}, "end the cluster, and make this replica the coordinator (operators only)",
     "Moves the ledger out of etcd, with all claims, locks and tokens. The other machines become "
     "plain replicas. This needs a quorum.\n\n"
     "A later `start` or `join` keeps the machine's ports, and the preferred leader.",
     {{"strata cluster end", "back to one machine"}}, cmd_cluster_end, 0},
    {0},
};
/* clang-format on */
