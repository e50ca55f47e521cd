/*
 * cluster_status.c - what this machine reports to the others, and the file status.json. Commands
 * print its "overview", and wait for its other members.
 */
#include "frontends/serve/cluster/cluster_service.h"

#include "base/os/other_process.h"
#include "frontends/serve/cluster/known_keys.h"
#include "frontends/serve/cluster/recovery_news.h"

#include <inttypes.h>

struct exchange_sum {
    bool received;  /* all that some other machine has */
    bool receiving; /* a connected machine has more */
};

static struct exchange_sum sum_up_exchange(const struct cluster_service *v, const json_t *roster)
{
    struct exchange_sum sum = {0};
    struct exchange_peer_state peer;
    const char *name;
    json_t *entry;
    roster_foreach (roster, name, entry) {
        if (strcmp(name, v->machine.name) != 0 && exchange_peer_state(v->exchange, name, &peer) &&
            peer.connected) {
            sum.received |= peer.current;
            sum.receiving |= !peer.current;
        }
    }
    return sum;
}

/* The reports are older than our position, so a machine that keeps up has no lag. */
static uint64_t lag_of(const struct cluster_view *view)
{
    uint64_t highest = view->ledger.position;
    const char *name;
    json_t *report;
    json_object_foreach(view->reports, name, report)
    {
        if (cluster_number(report, "position") > highest)
            highest = cluster_number(report, "position");
    }
    return highest - view->ledger.position;
}

static json_t *member_problem(const struct cluster_service *v)
{
    const struct local_member *m = &v->member;
    if (machine_uses_existing_etcd(&v->machine) || cluster_flag(v->machine.config, "guest"))
        return NULL;
    if (!m->installed)
        return out_json_line("%s; %s", m->program.fault.message, m->program.fault.hint);
    return member_keeps_failing(m) ? out_json_line("%s", m->failure.message) : NULL;
}

static bool has_space_alarm(const json_t *etcd)
{
    const json_t *errors = json_object_get(etcd, "errors");
    for (size_t i = 0; i < json_array_size(errors); i++) {
        const char *error = json_string_value(json_array_get(errors, i));
        if (error != NULL && strstr(error, "NOSPACE") != NULL)
            return true;
    }
    return false;
}

json_t *cluster_make_report(const struct cluster_service *v, const struct cluster_view *view)
{
    const struct local_member *m = &v->member;
    const struct {
        const char *name;
        bool value;
    } flags[] = {
        {"available", view->available},
        {"stopped", view->ledger.state == ST_CLUSTER_STOPPED || view->following.code == ST_DAMAGED},
        {"full", has_space_alarm(view->etcd)},
        {"receiving", sum_up_exchange(v, view->roster).receiving},
        {"has_etcd",
         etcd_version_is_safe(m->program.version) || machine_uses_existing_etcd(&v->machine)},
        {"able", member_is_able(v)},
        {"running", m->running},
        {"healthy", view->healthy && m->running},
        {"stalled", m->running && cluster_now_ms() - m->sound_ms >= SILENCE_MS},
        {"steady", member_is_steady(m)},
        {"outdated", member_is_outdated(m)},
    };
    json_t *report = json_pack(
        "{s:s,s:s,s:s,s:s,s:I,s:I,s:o,s:o*}", "id", v->machine.id, "run", v->run.text, "version",
        strata_version(), "etcd", m->data_version[0] != '\0' ? m->data_version : m->program.version,
        "position", (json_int_t)view->ledger.position, "lag", (json_int_t)lag_of(view), "lost_seat",
        json_sprintf("%" PRIu64, m->lost_seat), "problem", member_problem(v));
    report = out_json_set(report, "address", json_string(v->address.text));
    report = out_json_set(report, "port", json_incref(json_object_get(v->machine.config, "port")));
    for (size_t i = 0; i < sizeof flags / sizeof flags[0]; i++)
        report = out_json_set(report, flags[i].name, json_boolean(flags[i].value));
    return out_json_set(report, "keys", keys_report(v, view->roster));
}

static json_t *machines_of(const struct cluster_view *view)
{
    json_t *machines = json_array(), *entry;
    const char *name;
    roster_foreach (view->roster, name, entry) {
        const json_t *report = json_object_get(view->reports, name);
        const char *role = cluster_flag(entry, "voter") ? "member"
                           : roster_has_member(entry)   ? "learner"
                                                        : "guest";
        if (roster_has_joined(entry))
            json_array_append_new(
                machines,
                json_pack("{s:s,s:s,s:O,s:b,s:s,s:b,s:O?,s:O?,s:s,s:s}", "name", name, "address",
                          out_json_get(entry, "address"), "port", json_object_get(entry, "port"),
                          "self", entry == view->entry, "role", role, "reachable", report != NULL,
                          "position", json_object_get(report, "position"), "lag",
                          json_object_get(report, "lag"), "version",
                          out_json_get(report, "version"), "etcd", out_json_get(report, "etcd")));
    }
    return machines;
}

static json_t *if_known(uint64_t number)
{
    return number != 0 ? json_integer((json_int_t)number) : json_null();
}

static json_t *overview_of(const struct cluster_service *v, const struct cluster_view *view)
{
    uint32_t id = st_env_posix()->process_id(NULL);
    json_t *service = json_pack(
        "{s:b,s:o,s:o,s:o}", "running", true, "pid", if_known(st_process_parent(id)), "cluster_pid",
        if_known(id), "etcd_pid", if_known(v->member.running ? (uint64_t)v->member.process.id : 0));
    json_t *ledger = json_pack("{s:I,s:o,s:o}", "position", (json_int_t)view->ledger.position,
                               "bytes", if_known(cluster_number(view->etcd, "dbSize")),
                               "quota_bytes", if_known(member_quota(v)));
    return json_pack("{s:s,s:b,s:s?,s:O?,s:o,s:o,s:o,s:o}", "name", v->machine.name, "available",
                     view->available && !has_space_alarm(view->etcd), "leader", view->leader,
                     "preferred", json_object_get(view->roster, "preferred"), "service", service,
                     "ledger", ledger, "machines", machines_of(view), "advice",
                     recovery_advice(view, cluster_advice(v, view)));
}

/* By name, since when each machine is unreachable: milliseconds on the wall clock. The last file has
 * the earlier times, so a restart of this service begins no new outage. */
static json_t *down_since(const struct cluster_view *view)
{
    json_auto_t *last = NULL;
    json_t *times = json_object(), *entry;
    const char *name;
    roster_foreach (view->roster, name, entry) {
        if (!roster_has_joined(entry) || json_object_get(view->reports, name) != NULL)
            continue;
        if (last == NULL)
            last = cluster_read("status.json");

        uint64_t since_ms = cluster_number(json_object_get(last, "down_since"), name);
        if (since_ms == 0)
            since_ms = st_clock_ms(ST_CLOCK_WALL);
        json_object_set_new(times, name, json_integer((json_int_t)since_ms));
    }
    return times;
}

/* Takes the file. On a full disk, no status is better than an old one. */
static void write_if_new(const struct cluster_service *v, json_t *file)
{
    static json_t *written;
    struct st_fault fault;
    json_object_update_new(file, json_pack("{s:s,s:O*}", "id", v->machine.id, "edition",
                                           json_object_get(v->machine.config, "edition")));
    if ((!json_equal(file, written) || !st_exists("status.json")) &&
        cluster_write("status.json", file, false, &fault) != ST_OK)
        (void)st_file_remove("status.json");
    json_decref(written);
    written = file;
}

void cluster_write_status(const struct cluster_service *v, const struct cluster_view *view)
{
    json_t *file =
        json_pack("{s:o,s:O,s:O,s:s,s:s,s:b,s:b,s:b}", "overview", overview_of(v, view), "roster",
                  view->roster, "reports", view->reports, "pin", out_json_get(v->identity, "pin"),
                  "etcd", out_json_get(view->etcd, "version"), "listed", view->listed, "informed",
                  view->informed, "received", sum_up_exchange(v, view->roster).received);
    json_object_set_new(file, "keys_settled", json_boolean(keys_are_settled(v, view)));
    json_object_set_new(file, "down_since", down_since(view));
    json_object_update_new(file, recovery_status(view));
    write_if_new(v, file);
}

void cluster_write_failure(const struct cluster_service *v, const struct st_fault *fault)
{
    write_if_new(v, json_pack("{s:b,s:o}", "damaged", fault->code == ST_DAMAGED, "failure",
                              out_json_line("%s%s%s", fault->message,
                                            fault->hint[0] != '\0' ? "; " : "", fault->hint)));
}
