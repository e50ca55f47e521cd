/* cluster_advice.c - what is wrong with the cluster, and what a person does about it. Worst first. */
#include "frontends/serve/cluster/cluster_service.h"

#include "frontends/serve/cluster/known_keys.h"

#include "base/os/service_calls.h"

#include <inttypes.h>

#define FULL_PERCENT 80
/* More than a busy machine is behind for a moment. Entries. */
#define LAG_MAX 1000

#define say(advice, ...) json_array_append_new(advice, out_json_line(__VA_ARGS__))
#define RECOVER          "see `strata help cluster recover`"
#define OTHER_CAUSES                                                                               \
    "If the cluster was recovered elsewhere, join it again; if it was ended, run `strata cluster " \
    "leave --force`."

struct head_count {
    size_t machines, voters, voters_up, voters_leaving;
    const char *absent_voter; /* NULL: all report */
};

static struct head_count count_heads(const struct cluster_view *view)
{
    struct head_count n = {0};
    const char *name;
    json_t *entry;
    roster_foreach (view->roster, name, entry) {
        const json_t *report = json_object_get(view->reports, name);
        n.machines += roster_has_joined(entry);
        n.voters += cluster_flag(entry, "voter");
        if (cluster_flag(entry, "voter") && report == NULL)
            n.absent_voter = name;
        n.voters_leaving += cluster_flag(entry, "voter") && cluster_flag(entry, "leaving");
        n.voters_up += cluster_flag(entry, "voter") && report != NULL &&
                       !member_has_lost_seat(entry, report) &&
                       cluster_text_is(report, "problem", "");
    }
    return n;
}

static void explain_outage(json_t *advice, const struct machine *m, const struct cluster_view *view,
                           struct head_count n)
{
    struct cluster_text trouble = forwarder_trouble();
    if (view->ledger.state == ST_CLUSTER_STOPPED)
        say(advice, "etcd has lost or changed entries, so the ledger has stopped; " RECOVER);
    else if (view->ledger.state == ST_CLUSTER_NEWER)
        say(advice, "the cluster needs a newer Strata; update this machine");
    else if (view->ledger.state == ST_CLUSTER_ENDED ||
             (view->ledger.state == ST_CLUSTER_NONE && st_exists(machine_file(m, "ending").text)))
        say(advice, "the cluster has ended; if `strata cluster end` was interrupted here, run it "
                    "again, and otherwise `strata cluster leave --force`");
    else if (n.voters == 1 && n.absent_voter != NULL)
        say(advice,
            "%s is the only voting member, and is unreachable; claims work again when it is on and "
            "runs `strata cluster start`. " OTHER_CAUSES " If it is lost for good, " RECOVER,
            n.absent_voter);
    else if (n.voters > 0 && n.voters_up <= n.voters / 2)
        say(advice,
            "no quorum: %zu of %zu members can vote; bring the others back. " OTHER_CAUSES
            " If the others are lost for good, " RECOVER,
            n.voters_up, n.voters);
    else if (view->etcd == NULL)
        say(advice, "%s; if this lasts, check the address and the firewall",
            trouble.text[0] != '\0' ? trouble.text : view->why.message);
    else if (view->ledger.state != ST_CLUSTER_OPEN)
        say(advice,
            "the ledger has not been moved into the cluster yet; if `strata cluster %s` was "
            "interrupted, run it again",
            cluster_flag(m->config, "recovered") ? "recover" : "start");
    else if (cluster_number(view->etcd, "leader") == 0)
        say(advice, "the members have no leader; if this lasts, check that they reach all three "
                    "ports of each other");
    else if (view->following.code != ST_OK)
        say(advice, "this machine has not caught up with the ledger: %s", view->following.message);
}

/* An address behind NAT is not local either, so this is said only while a member is missing. */
static void explain_addresses(json_t *advice, const struct cluster_service *v)
{
    unsigned char ip[16];
    const char *given = out_json_get(v->machine.config, "address");
    if (st_address_bytes(given, ip) > 0 && !st_address_is_local(given))
        say(advice,
            "this machine was given the address %s, and does not have it; if it has changed, run "
            "`strata cluster start --address NEW`",
            given);
    else if (v->listens_at == NULL)
        say(advice,
            "if addresses have changed, the machines look for each other by their host names; if "
            "that fails, run `strata cluster start --find HOST` with the new address of a member");
}

static void judge_room(json_t *advice, const struct cluster_service *v,
                       const struct cluster_view *view)
{
    uint64_t quota = member_quota(v);
    bool full = cluster_flag(json_object_get(view->reports, v->machine.name), "full");
    if (!full && (quota == 0 || cluster_number(view->etcd, "dbSize") * 100 < quota * FULL_PERCENT))
        return;
    const char *state = full ? "full" : "almost full";
    if (machine_uses_existing_etcd(&v->machine))
        say(advice, "etcd is %s; compact it, or raise its --quota-backend-bytes", state);
    else
        say(advice,
            "the ledger is %s; run `strata cluster start --quota %" PRIu64
            "` on each member in turn",
            state, 2 * quota / 1000000);
}

/* Why a reachable machine does not vote. */
static void judge_member(json_t *advice, const struct cluster_view *view, const char *name,
                         bool needed)
{
    const json_t *entry = roster_entry(view->roster, name),
                 *report = json_object_get(view->reports, name);
    const char *etcd = out_json_get(report, "etcd"), *ours = out_json_get(view->etcd, "version");
    bool preferred = cluster_text_is(view->roster, "preferred", name),
         guest = !roster_has_member(entry);
    if (guest && !needed && !preferred)
        return;
    if (member_has_lost_seat(entry, report))
        say(advice,
            "the data of %s was copied, restored or lost, so it does not vote; a quorum of the "
            "members gives it new data",
            name);
    else if (!cluster_text_is(report, "problem", ""))
        say(advice, "on %s, %s", name, out_json_get(report, "problem"));
    else if (cluster_flag(entry, "voter") && cluster_flag(report, "stalled") && view->available)
        say(advice,
            "the etcd of %s is not participating; check its disk, and that all three ports are "
            "open",
            name);
    else if (guest && !cluster_flag(report, "able") && preferred)
        say(advice, "%s joined with --guest, so it cannot lead", name);
    else if (!guest || !cluster_flag(report, "able"))
        return;
    else if (entry != view->entry && !cluster_flag(report, "dialled") && view->informed)
        say(advice, "%s cannot be a member until it accepts connections at %s", name,
            roster_endpoint(entry, PORT_OF_SERVICE).text);
    else if (view->etcd != NULL && !etcd_version_may_join(etcd, ours))
        say(advice, "%s cannot be a member: it has etcd %s, and the members have %s", name, etcd,
            ours);
}

static void judge_machine(json_t *advice, const struct cluster_service *v,
                          const struct cluster_view *view, const char *name)
{
    const json_t *entry = roster_entry(view->roster, name),
                 *report = json_object_get(view->reports, name);
    struct exchange_peer_state peer;
    if (cluster_flag(entry, "leaving"))
        say(advice, "%s is leaving; if that was interrupted, run the command again%s", name,
            cluster_flag(entry, "voter") ? "; `strata cluster prefer` can keep it" : "");
    else if (!roster_has_joined(entry) && entry != view->entry)
        say(advice,
            "%s has begun to join; if that failed, retry it, or run `strata cluster leave %s`",
            name, name);
    if (report == NULL) {
        if (cluster_flag(entry, "voter") && view->available && view->informed)
            say(advice,
                "%s is unreachable; run `strata cluster start` there. If it is gone for good, see "
                "`strata help cluster leave`",
                name);
        return;
    }
    if (cluster_number(report, "lag") > LAG_MAX)
        say(advice, "%s lags; if this lasts, check its disk and its network", name);
    if (cluster_flag(report, "clock_differs"))
        say(advice,
            "the clocks of %s and this machine differ, which can stop keyed operations; set the "
            "wrong one",
            name);
    if (exchange_peer_state(v->exchange, name, &peer) && peer.connected && peer.problem[0] != '\0')
        say(advice, "records of %s: %s", name, peer.problem);
    if (!cluster_text_is(report, "version", strata_version()))
        say(advice, "%s runs Strata %s, this machine %s; update the older one", name,
            out_json_get(report, "version"), strata_version());
}

json_t *cluster_advice(const struct cluster_service *v, const struct cluster_view *view)
{
    json_t *advice = json_array(), *entry;
    const char *name;
    struct head_count n = count_heads(view);
    judge_room(advice, v, view);
    if (!view->available)
        explain_outage(advice, &v->machine, view, n);
    else if (view->upkeep.code != ST_OK && view->upkeep.code != ST_UNAVAILABLE)
        say(advice, "%s", view->upkeep.message);
    if (!view->available && view->informed && n.absent_voter != NULL)
        explain_addresses(advice, v);
    roster_foreach (view->roster, name, entry) {
        if (json_object_get(view->reports, name) != NULL)
            judge_member(advice, view, name,
                         n.voters_leaving > 0 || (n.voters < 3 && n.machines >= 3));
        judge_machine(advice, v, view, name);
    }
    if (view->available && view->leader != NULL && n.voters == 1 && n.machines == 2)
        say(advice,
            "%s is the only voting member, so it must be on for claims, locks and `once`; the "
            "other machine may be off. A third machine with etcd gives failover: then any one may "
            "be off",
            view->leader);
    keys_advise(advice, v, view);
    return advice;
}
