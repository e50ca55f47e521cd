/* machine_files.c - see machine_files.h. */
#include "actions/machine/machine_files.h"

#include "actions/machine/roster.h"
#include "actions/machine/service_unit.h"
#include "base/os/file_replace.h"
#include "base/os/this_process.h"

#include <errno.h>

struct st_pathname machine_file(const struct machine *m, const char *name)
{
    return st_path_in(m->private_dir.text, "%s", name);
}

struct st_pathname machine_invitation(const struct machine *m, const char *name)
{
    return st_path_in(m->private_dir.text, "invitation-%s.json", name);
}

struct st_pathname cluster_file(const char *state_dir, const char *name)
{
    return st_path_in(state_dir, ST_CLUSTER_DIR "/%s", name);
}

bool machine_is_named(const char *state_dir)
{
    return st_exists(cluster_file(state_dir, "machine").text);
}

static bool names_machine(const char *state_dir, const struct machine *m)
{
    char id[sizeof m->id];
    return st_file_head(cluster_file(state_dir, "machine").text, id, sizeof id) >= 0 &&
           strcmp(id, m->id) == 0;
}

static bool find_private_dir(struct machine *m)
{
    struct st_pathname base;
    uint64_t id;
    if (!st_user_state_dir(&base) || !st_parse_hex64(m->id, &id))
        return false;
    m->private_dir = st_path_in(base.text, "cluster/%s", m->id);
    return true;
}

enum st_code machine_open(const char *state_dir, struct machine *m, struct st_fault *fault)
{
    *m = (struct machine){.name = ""};
    if (!st_real_path(state_dir, m->state_dir) ||
        st_file_head(cluster_file(state_dir, "machine").text, m->id, sizeof m->id) < 0) {
        st_fail(fault, ST_NOT_FOUND, "this workspace is not in a cluster");
        return st_hint(fault, "see `strata help cluster start` and `strata help cluster join`");
    }
    json_auto_t *config =
        find_private_dir(m) ? cluster_read(machine_file(m, "config.json").text) : NULL;
    const char *original = out_json_get(config, "state_dir");
    if (config == NULL) {
        st_fail(fault, ST_CONFLICT,
                "the cluster's keys are not in your home directory: this workspace was copied, or "
                "was set up by another user or with another XDG_STATE_HOME");
    } else if (!st_is_same_file(original, state_dir) && names_machine(original, m)) {
        st_fail(fault, ST_CONFLICT, "this workspace was copied from %.300s, which is in a cluster",
                original);
    } else {
        m->config = json_incref(config);
        m->name = out_json_get(config, "name");
        return ST_OK;
    }
    return st_hint(fault, "an operator can join it under a new name (`strata cluster join`), or "
                          "take it out (`strata cluster leave --force`)");
}

enum st_code machine_create(const char *state_dir, const char *id, json_t *config,
                            struct machine *m, struct st_fault *fault)
{
    *m = (struct machine){.config = config, .name = out_json_get(config, "name")};
    (void)snprintf(m->id, sizeof m->id, "%s", id);
    if (!find_private_dir(m))
        return st_fail(fault, ST_IO,
                       "there is no directory for the cluster's keys: set HOME or XDG_STATE_HOME");
    if (!st_directory_make_above(machine_file(m, "config.json").text, 0700))
        return st_fail_system(fault, -errno, "cannot create %s", m->private_dir.text);
    if (!st_real_path(state_dir, m->state_dir) ||
        !st_directory_make(cluster_file(state_dir, "").text, 0700))
        return st_fail_system(fault, -errno, "cannot write in %s", state_dir);
    return ST_OK;
}

enum st_code machine_save(const struct machine *m, struct st_fault *fault)
{
    if (json_object_set_new(m->config, "state_dir", json_string(m->state_dir)) != 0)
        return st_fail(fault, ST_INVALID, "a cluster needs a workspace whose path is UTF-8");
    enum st_code code = cluster_write(machine_file(m, "config.json").text, m->config, true, fault);
    if (code != ST_OK)
        return code;
    return st_file_put_shared(st_env_posix(), cluster_file(m->state_dir, "machine").text,
                              st_str_of(m->id), true, fault);
}

void machine_forget(const struct machine *m)
{
    if (names_machine(m->state_dir, m)) {
        (void)st_file_remove(cluster_file(m->state_dir, "machine").text);
        (void)st_file_remove(cluster_file(m->state_dir, ST_CLUSTER_TOKEN_FILE).text);
        service_unit_remove(UNIT_CLUSTER, m->state_dir);
    }
    if (m->config == NULL || m->private_dir.text[0] == '\0')
        return;
    /* Under its new name, a service that still runs cannot add files to it. */
    const struct st_env *env = st_env_posix();
    char gone[sizeof m->private_dir.text + 8];
    (void)snprintf(gone, sizeof gone, "%s.gone", m->private_dir.text);
    st_tree_remove(env->rename(env->ctx, m->private_dir.text, gone) == 0 ? gone
                                                                         : m->private_dir.text);
}

void machine_release(struct machine *m)
{
    json_decref(m->config);
    m->config = NULL;
}

bool machine_uses_existing_etcd(const struct machine *m)
{
    return json_object_get(m->config, "existing") != NULL;
}

/* --- the former cluster ----------------------------------------------------------------------- */

/* {"name": of this machine, "port": 7421, "preferred": NAME}. Agents can write it, so readers check it. */
#define FORMER_FILE "former.json"

void former_cluster_remember(const struct machine *m)
{
    if (m->config == NULL)
        return;
    struct st_fault fault;
    json_auto_t *roster = cluster_read(machine_file(m, "roster.json").text);
    json_auto_t *former =
        json_pack("{s:s,s:O*,s:O*}", "name", m->name, "port", json_object_get(m->config, "port"),
                  "preferred", json_object_get(roster, "preferred"));
    (void)cluster_write(cluster_file(m->state_dir, FORMER_FILE).text, former, true, &fault);
}

uint64_t former_cluster_port(const char *state_dir)
{
    json_auto_t *former = cluster_read(cluster_file(state_dir, FORMER_FILE).text);
    uint64_t port = cluster_number(former, "port");
    return port <= UINT16_MAX - PORT_OF_MEMBERS ? port : 0;
}

struct cluster_text former_cluster_preferred(const char *state_dir, const char *own_name)
{
    json_auto_t *former = cluster_read(cluster_file(state_dir, FORMER_FILE).text);
    const char *name = out_json_get(former, "preferred");
    struct cluster_text out = {""};
    if (cluster_name_valid(name))
        (void)snprintf(out.text, sizeof out.text, "%s",
                       cluster_text_is(former, "name", name) ? own_name : name);
    return out;
}

/* --- for the news of a recovery --------------------------------------------------------------- */

struct cluster_text recovery_secret(const struct machine *m)
{
    struct cluster_text secret;
    if (st_file_head(machine_file(m, RECOVERY_SECRET_FILE).text, secret.text, sizeof secret.text) <
        0)
        secret.text[0] = '\0';
    return secret;
}

static void leave_behind(const struct machine *old, json_t *left)
{
    json_t *secrets = json_object_get(left, "secrets"), *entry;
    struct cluster_text secret = recovery_secret(old);
    if (secret.text[0] != '\0')
        json_array_insert_new(secrets, 0, json_string(secret.text));
    json_array_remove(secrets, RECOVERY_SECRETS_MAX);

    json_auto_t *roster = cluster_read(machine_file(old, "roster.json").text);
    const char *name;
    roster_foreach (roster, name, entry) {
        if (roster_has_joined(entry) && strcmp(name, old->name) != 0)
            json_object_set(json_object_get(left, "machines"), name, entry);
    }
}

enum st_code recovery_carry_over(const struct machine *old, const struct machine *m,
                                 struct st_fault *fault)
{
    /* A recovery keeps the cluster's number, and begins another roster. */
    uint64_t cluster = cluster_number(m->config, "cluster");
    if (old->config == NULL || cluster_number(old->config, "cluster") != cluster)
        return ST_OK;

    /* The old machines reach the recovered ledger in the same etcd, so there is no second one. */
    if (machine_uses_existing_etcd(m))
        return ST_OK;

    json_auto_t *left = json_pack("{s:[],s:{}}", "secrets", "machines");
    json_auto_t *earlier = cluster_read(machine_file(old, RECOVERY_LEFT_FILE).text);
    json_object_update_existing(left, earlier);
    if (!cluster_text_is(old->config, "roster", out_json_get(m->config, "roster")))
        leave_behind(old, left);
    return cluster_write(machine_file(m, RECOVERY_LEFT_FILE).text, left, true, fault);
}
