/* metrics.c - /health, and /metrics in the text format of Prometheus. They need no key, so they show
 * only numbers and the names of replicas. */
#include "frontends/serve/serve.h"

#include "actions/output/json.h"

#define STATS_OPTION "--stats"

/* By the convention of Prometheus, the name tells the type. */
static void add_head(struct st_buf *out, const char *name, const char *help)
{
    const char *type = strstr(name, "_total") != NULL ? "counter" : "gauge";
    st_buf_printf(out, "# HELP strata_%s %s\n# TYPE strata_%s %s\n", name, help, name, type);
}

static void add_gauge(struct st_buf *out, const char *name, const char *help, json_int_t value)
{
    add_head(out, name, help);
    st_buf_printf(out, "strata_%s %lld\n", name, value);
}

/* One line for each member of `counts`. Strata chooses their names, so none needs escaping. */
static void add_counts(struct st_buf *out, const char *name, const char *label, const char *help,
                       json_t *counts)
{
    add_head(out, name, help);
    for (void *at = json_object_iter(counts); at != NULL; at = json_object_iter_next(counts, at))
        if (strcmp(json_object_iter_key(at), "total") != 0)
            st_buf_printf(out, "strata_%s{%s=\"%s\"} %lld\n", name, label, json_object_iter_key(at),
                          json_integer_value(json_object_iter_value(at)));
}

static json_t *count_states(const json_t *agents)
{
    json_t *counts = json_pack("{s:i,s:i,s:i}", "alive", 0, "silent", 0, "gone", 0);
    for (size_t i = 0; i < json_array_size(agents); i++) {
        const json_t *state = json_object_get(json_array_get(agents, i), "state");
        json_t *count = json_object_get(counts, json_string_value(state));
        (void)json_integer_set(count, json_integer_value(count) + 1);
    }
    return counts;
}

static json_int_t number_of(const json_t *object, const char *key)
{
    const json_t *value = json_object_get(object, key);
    return json_is_true(value) ? 1 : json_integer_value(value);
}

/* Opens a sample about a replica or machine. The caller may add labels, and closes the brace. */
static void begin_named(struct st_buf *out, const char *metric, const json_t *subject)
{
    st_buf_printf(out, "strata_%s{name=\"", metric);
    for (const char *at = out_json_get(subject, "name"); *at != '\0'; at++) {
        bool needs_escape = strchr("\"\\\n", *at) != NULL;
        st_buf_add(out, needs_escape ? "_" : at, 1);
    }
    st_buf_add_char(out, '"');
}

static void add_replication(struct st_buf *out, const json_t *status)
{
    /* A remote's address may have a password in it, so it is no label. */
    const json_t *remotes = json_object_get(status, "unsent");
    json_int_t unsent = 0;
    for (size_t i = 0; i < json_array_size(remotes); i++) {
        json_int_t records = number_of(json_array_get(remotes, i), "records");
        if (records > unsent)
            unsent = records;
    }
    add_gauge(out, "unsent_records", "Own records that a Git remote lacks.", unsent);

    const json_t *syncs = json_object_get(json_object_get(status, "stats"), "syncs");
    if (json_array_size(syncs) > 0)
        add_head(out, "sync_age_seconds", "Time since a replica's last known sync.");
    for (size_t i = 0; i < json_array_size(syncs); i++) {
        const json_t *sync = json_array_get(syncs, i);
        begin_named(out, "sync_age_seconds", sync);
        st_buf_printf(out, ",replica=\"%s\",self=\"%s\"} %lld\n", out_json_get(sync, "id"),
                      number_of(sync, "self") != 0 ? "true" : "false",
                      number_of(sync, "age_ms") / 1000);
    }
}

static void begin_replica(struct st_buf *out, const char *metric, const json_t *replica)
{
    begin_named(out, metric, replica);
    st_buf_printf(out, ",replica=\"%s\"", out_json_get(replica, "id"));
}

static void add_replica_states(struct st_buf *out, const json_t *states)
{
    if (states == NULL)
        return;

    add_head(out, "replica_up_to_date", "Whether a replica has confirmed every change.");
    for (size_t i = 0; i < json_array_size(states); i++) {
        const json_t *replica = json_array_get(states, i);
        const char *condition = out_json_get(replica, "state");
        if (strcmp(condition, "left") == 0 && number_of(replica, "self") == 0)
            continue; /* its alert would never end */
        begin_replica(out, "replica_up_to_date", replica);
        st_buf_printf(out, "} %d\n", strcmp(condition, "up_to_date") == 0);
    }

    add_head(out, "replica_behind_changes", "Changes that it has not confirmed, or not sent.");
    for (size_t i = 0; i < json_array_size(states); i++) {
        const json_t *replica = json_array_get(states, i);
        const char *list = number_of(replica, "self") != 0 ? "unsent" : "lacks";
        begin_replica(out, "replica_behind_changes", replica);
        st_buf_printf(out, "} %lld\n", number_of(json_object_get(replica, list), "count"));
    }
}

/* One sample for each machine whose `key` is known. */
static void add_machines(struct st_buf *out, const char *name, const char *help,
                         const json_t *machines, const char *key)
{
    add_head(out, name, help);
    for (size_t i = 0; i < json_array_size(machines); i++) {
        const json_t *machine = json_array_get(machines, i);
        if (json_is_null(json_object_get(machine, key)))
            continue;
        begin_named(out, name, machine);
        st_buf_printf(out, ",role=\"%s\"} %lld\n", out_json_get(machine, "role"),
                      number_of(machine, key));
    }
}

static void add_cluster(struct st_buf *out, const json_t *cluster)
{
    const json_t *machines = json_object_get(cluster, "machines");
    json_int_t members = 0, reachable = 0;
    for (size_t i = 0; i < json_array_size(machines); i++) {
        const json_t *machine = json_array_get(machines, i);
        if (strcmp(out_json_get(machine, "role"), "member") != 0)
            continue;
        members++;
        reachable += number_of(machine, "reachable");
    }

    add_gauge(out, "cluster_available", "Whether the ledger accepts writes.",
              number_of(cluster, "available"));
    add_gauge(out, "cluster_members", "Voting members.", members);
    add_gauge(out, "cluster_members_reachable", "Voting members that answer.", reachable);
    add_machines(out, "cluster_reachable", "Whether a machine answers.", machines, "reachable");
    add_machines(out, "cluster_lag_entries", "Ledger entries that a machine lacks.", machines,
                 "lag");

    const json_t *ledger = json_object_get(cluster, "ledger");
    json_int_t size = number_of(ledger, "bytes"), quota = number_of(ledger, "quota_bytes");
    if (size > 0)
        add_gauge(out, "cluster_ledger_bytes", "Size of etcd's database.", size);
    if (quota > 0)
        add_gauge(out, "cluster_quota_bytes", "Size at which etcd refuses writes.", quota);
}

enum MHD_Result serve_health(const struct serve_request *r)
{
    json_auto_t *health = serve_read(r->server, json_pack("[s]", "health"), SERVE_READS);
    if (health == NULL)
        return serve_refuse(r, MHD_HTTP_SERVICE_UNAVAILABLE, STRATA_UNAVAILABLE,
                            "this replica is not healthy; run `strata health` there");
    return serve_reply(r, MHD_HTTP_OK, "text/plain", ST_STR("healthy\n"));
}

enum MHD_Result serve_metrics(const struct serve_request *r)
{
    json_auto_t *status =
        serve_read(r->server, json_pack("[s,s]", "status", STATS_OPTION), SERVE_READS);
    json_auto_t *pending =
        serve_read(r->server, json_pack("[s,s]", "pending", "--limit=1"), SERVE_READS);
    json_auto_t *agents = serve_read(r->server, json_pack("[s,s]", "agent", "list"), SERVE_READS);
    if (status == NULL || pending == NULL || agents == NULL)
        return serve_refuse(r, MHD_HTTP_SERVICE_UNAVAILABLE, STRATA_UNAVAILABLE,
                            "cannot read the workspace; run `strata doctor` there");
    json_auto_t *states = count_states(json_object_get(agents, "agents"));
    ST_AUTO(st_buf_release) struct st_buf out = st_buf_new();
    add_counts(&out, "cases", "kind", "Pending items that wait for an operator.",
               json_object_get(pending, "counts"));
    add_counts(&out, "tasks", "state", "Tasks by state.", json_object_get(status, "tasks"));
    add_counts(&out, "agents", "state", "Agents by state.", states);
    add_gauge(&out, "records", "Records on this replica.", number_of(status, "records"));
    add_gauge(&out, "log_bytes", "Size of the logs.", number_of(status, "log_bytes"));
    add_gauge(&out, "quarantined_bytes", "Bytes that were cut from a log.",
              number_of(status, "quarantined_bytes"));
    add_counts(&out, "operations_total", "layer", "Writes of all replicas, by consistency layer.",
               json_object_get(json_object_get(status, "stats"), "operations"));
    add_replication(&out, status);
    add_replica_states(&out, json_object_get(status, "replica_states"));

    const json_t *cluster = json_object_get(status, "cluster");
    if (json_is_object(cluster))
        add_cluster(&out, cluster);
    return serve_reply(r, MHD_HTTP_OK, "text/plain; version=0.0.4; charset=utf-8",
                       st_buf_str(&out));
}
