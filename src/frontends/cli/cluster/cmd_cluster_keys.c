/* cmd_cluster_keys.c - cluster pin-keys, and what `cluster leave` says about locking out. */
#include "frontends/cli/cluster/cluster_keys.h"

static bool has_settled_keys(const json_t *file)
{
    return cluster_flag(file, "keys_settled");
}

/* --- after leave ------------------------------------------------------------------------------ */

static bool is_locked_out(const json_t *file, const char *name)
{
    return roster_entry(json_object_get(file, "roster"), name) == NULL && has_settled_keys(file);
}

bool cli_warn_of_remaining_access(struct cli *c, const struct machine *m, const char *name)
{
    json_auto_t *roster = cluster_read(machine_file(m, "roster.json").text);
    bool shares_key = roster != NULL && !roster_is_pinned(roster);
    if (shares_key)
        cli_warn(c,
                 "%s is not locked out: a copy of its files has the key that the machines share. "
                 "Update all machines, then run `strata cluster pin-keys` on one of them",
                 name);
    if (machine_uses_existing_etcd(m))
        cli_warn(
            c,
            "Strata cannot lock %s out of an existing etcd: with a copy of its files, it can "
            "still read results, start operations, and put itself back on the list of machines. "
            "Change etcd's password or certificates, and give each machine the new ones with "
            "`strata cluster start --url`",
            name);
    return shares_key || machine_uses_existing_etcd(m);
}

/* The machines that could not confirm the new list. */
static json_t *name_unaware(struct cli *c, const struct machine *m, const char *leaver)
{
    json_auto_t *file = cluster_read(cluster_file(m->state_dir, "status.json").text);
    json_t *unaware = json_array(), *entry;
    const char *name;
    roster_foreach (json_object_get(file, "roster"), name, entry) {
        const json_t *report = json_object_get(json_object_get(file, "reports"), name);
        if (report != NULL || !roster_has_joined(entry))
            continue;
        cli_warn(c, "%s is unreachable, and trusts %s until it hears from another machine", name,
                 leaver);
        json_array_append_new(unaware, json_string(name));
    }
    return unaware;
}

int cli_finish_removal(struct cli *c, const struct machine *m, const char *name)
{
    if (cli_await_service(c, m, is_locked_out, name,
                          "the machines to lock it out; they keep trying") != 0)
        return c->status;

    bool locked_out = !cli_warn_of_remaining_access(c, m, name);
    json_auto_t *unaware = name_unaware(c, m, name);
    if (c->json)
        return cli_pack(c, "{s:s,s:b,s:O}", "left", name, "locked_out", locked_out, "unaware",
                        unaware);
    if (!locked_out)
        return cli_done(c, NULL, "%s has left the cluster", name);
    return cli_done(c, NULL, "%s has left the cluster, and is locked out%s", name,
                    json_array_size(unaware) > 0 ? " of the reachable machines" : "");
}

/* --- pin-keys --------------------------------------------------------------------------------- */

static enum st_code set_pinned(json_t *roster, const void *arg, struct st_fault *fault)
{
    const char *name;
    json_t *entry;
    (void)arg;
    roster_foreach (roster, name, entry) {
        if (roster_has_key(entry))
            continue;
        st_fail(fault, ST_CONFLICT, "the cluster does not know the key of %s yet", name);
        return st_hint(fault,
                       "update Strata there, and let it reach the cluster; or see `strata help "
                       "cluster leave`, and invite it again later");
    }
    json_object_set_new(roster, "pinned", json_true());
    return ST_OK;
}

/* All services start again, so an early status would lack some machines. */
static bool works_with_pins(const json_t *file, const char *name)
{
    return roster_is_pinned(json_object_get(file, "roster")) && has_settled_keys(file) &&
           cli_cluster_available(file, name);
}

static int cmd_cluster_pin_keys(struct cli *c)
{
    ST_AUTO(machine_release) struct machine m = {0};
    struct st_fault fault;
    if (cli_open_machine(c, &m, cli_cluster_available, "the cluster") != 0)
        return c->status;

    json_auto_t *roster = roster_change(c->s, &m, set_pinned, NULL, c->wait_ms, &fault);
    if (roster == NULL)
        return cli_refuse_for(c, &fault);
    if (cli_await_service(c, &m, works_with_pins, NULL, "the machines; they keep trying") != 0)
        return c->status;
    return cli_show_cluster(c, "these machines now trust only each other's keys; if one of them "
                               "is not yours, see `strata help cluster leave`");
}

/* clang-format off */
const struct cli_command cli_cluster_keys_commands[] = {
    {"cluster pin-keys", "", 0, 0, {NULL}, "give each machine its own key, if all share one",
     "If all machines share one key, `cluster leave` cannot lock one out. After this command, each "
     "has only its own, and trusts only those of the machines on the list. That also locks out the "
     "machines that have left before. `cluster start` makes a cluster that needs no such step.\n\n"
     "Run this once, on any machine. The services "
     "restart, so claims pause for some seconds. A machine that is off follows when it returns; if "
     "it cannot, it needs a new invitation.",
     {{"strata cluster pin-keys", "on any machine of the cluster"}}, cmd_cluster_pin_keys, 0},
    {0},
};
/* clang-format on */
