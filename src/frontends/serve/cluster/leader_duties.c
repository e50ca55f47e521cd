/*
 * leader_duties.c - the leader's machine decides which machines are members.
 *
 * Each round changes one thing, which member_choice.h chooses. etcd orders the changes.
 */
#include "frontends/serve/cluster/cluster_service.h"

#include "frontends/serve/cluster/member_choice.h"

/* A member that needs longer to answer counts as silent for this round. */
#define PROBE_MS 2000

/* Takes the request. If it fails, a later round repeats it. */
static bool ask(const struct cluster_service *v, const char *path, json_t *request)
{
    struct st_fault fault;
    json_decref(cluster_ask_etcd(v->s, path, request, &fault));
    return true;
}

static json_t *urls_of(const json_t *entry)
{
    return json_pack("[s+]", "https://", roster_endpoint(entry, PORT_OF_MEMBERS).text);
}

/* --- copying etcd's members into the roster --------------------------------------------------- */

static bool has_address(const json_t *member, const json_t *entry)
{
    json_auto_t *urls = urls_of(entry);
    return json_equal(urls, json_object_get(member, "peerURLs"));
}

/* etcd refuses a URL that another member still has, so members that have swapped their addresses
 * would wait for each other. A zero before the port makes another URL for the same place. */
static json_t *parking_urls_of(const json_t *entry)
{
    struct cluster_text endpoint = roster_endpoint(entry, PORT_OF_MEMBERS);
    char *colon = strrchr(endpoint.text, ':');
    *colon = '\0';
    return json_pack("[s+++]", "https://", endpoint.text, ":0", colon + 1);
}

static bool is_parked(const json_t *member, const json_t *entry)
{
    json_auto_t *urls = parking_urls_of(entry);
    return json_equal(urls, json_object_get(member, "peerURLs"));
}

/* Takes the URLs. */
static bool set_urls(const struct cluster_service *v, const json_t *member, json_t *urls)
{
    struct st_fault fault;
    json_t *request = json_pack("{s:s,s:o}", "ID", out_json_get(member, "ID"), "peerURLs", urls);
    json_auto_t *answer = cluster_ask_etcd(v->s, "/v3/cluster/member/update", request, &fault);
    return answer != NULL;
}

static void move_member(const struct cluster_service *v, const json_t *member, const json_t *entry)
{
    if (!set_urls(v, member, urls_of(entry)) && !is_parked(member, entry))
        (void)set_urls(v, member, parking_urls_of(entry));
}

/* Takes the entry's member out of the list. NULL: it has none. */
static json_t *take_member(json_t *members, const json_t *entry)
{
    uint64_t id = cluster_number(entry, "member");
    for (size_t i = 0; i < json_array_size(members); i++) {
        json_t *member = json_array_get(members, i);
        if (id != 0 ? cluster_number(member, "ID") == id
                    : cluster_flag(entry, "founder") ||
                          (cluster_flag(member, "isLearner") && has_address(member, entry))) {
            json_incref(member);
            json_array_remove(members, i);
            return member;
        }
    }
    return NULL;
}

static void copy_member(const struct cluster_service *v, json_t *entry, const json_t *member)
{
    const char *id = out_json_get(member, "ID");
    bool voter = member != NULL && !cluster_flag(member, "isLearner");
    json_object_update_new(entry, json_pack("{s:s,s:b}", "member", id, "voter", voter));
    if (member == NULL) {
        json_object_del(entry, "founder");
        json_object_del(entry, "member_url");
        json_object_del(entry, "member_at");
        return;
    }

    json_object_set(entry, "member_url", json_array_get(json_object_get(member, "peerURLs"), 0));
    if (has_address(member, entry) || is_parked(member, entry))
        json_object_set(entry, "member_at", json_object_get(entry, "address"));
    if (has_address(member, entry))
        return;
    if (voter)
        move_member(v, member, entry);
    else /* before 3.5.31, an update would promote it */
        ask(v, "/v3/cluster/member/remove", json_pack("{s:s}", "ID", id));
}

/* The list is read after the roster, so an older list never overwrites a newer one. */
static bool roster_agrees(struct cluster_service *v, const struct cluster_view *view)
{
    struct st_fault fault;
    const char *name;
    json_t *entry;
    json_auto_t *roster = roster_fetch(v->s, &v->machine, &fault);
    json_auto_t *list = cluster_ask_etcd(v->s, "/v3/cluster/member/list",
                                         json_pack("{s:b}", "linearizable", true), &fault);
    json_t *members = json_object_get(list, "members");
    if (json_array_size(members) == 0 || !json_equal(roster, view->roster))
        return false;
    roster_foreach (roster, name, entry) {
        json_auto_t *member = take_member(members, entry);
        copy_member(v, entry, member);
    }
    if (!json_equal(roster, view->roster)) {
        if (roster_replace(v->s, &v->machine, roster, &fault) == ST_OK)
            reports_learn_roster(v, json_incref(roster));
        return false;
    }
    if (json_array_size(members) > 0) /* of no machine */
        ask(v, "/v3/cluster/member/remove",
            json_pack("{s:s}", "ID", out_json_get(json_array_get(members, 0), "ID")));
    return json_array_size(members) == 0;
}

/* --- choosing --------------------------------------------------------------------------------- */

static struct candidate candidate_of(const struct cluster_view *view, const char *name)
{
    const json_t *entry = roster_entry(view->roster, name);
    const json_t *report = json_object_get(view->reports, name);
    bool version_fits =
        etcd_version_may_join(out_json_get(report, "etcd"), out_json_get(view->etcd, "version"));
    return (struct candidate){
        .leads = entry == view->entry,
        .member = roster_has_member(entry),
        .voter = cluster_flag(entry, "voter"),
        .leaving = cluster_flag(entry, "leaving"),
        .preferred = cluster_text_is(view->roster, "preferred", name),
        .able = cluster_flag(report, "able") && cluster_flag(report, "dialled") && version_fits,
        .running = cluster_flag(report, "running"),
        .steady = cluster_flag(report, "steady"),
        .lost_seat = member_has_lost_seat(entry, report),
    };
}

struct roll_call {
    const struct cluster_service *service;
    const json_t *own_status; /* of our etcd, from the start of this round */
    const json_t *entries[ROSTER_MACHINES_MAX];
};

/* A member that has just lost touch still names its leader. But it lacks the last entries. */
static bool follows_us(void *arg, size_t index)
{
    const struct roll_call *call = arg;
    const json_t *entry = call->entries[index];
    struct st_fault fault;
    json_auto_t *request = json_object();
    struct peer_client *client = peer_client_new(&call->service->keys);
    json_auto_t *status = reports_post(client, roster_endpoint(entry, PORT_OF_CLIENTS).text,
                                       "/v3/maintenance/status", request, PROBE_MS, &fault);
    peer_client_free(client);

    uint64_t answered = cluster_number(json_object_get(status, "header"), "member_id");
    return answered == cluster_number(entry, "member") &&
           cluster_number(status, "leader") == cluster_number(call->own_status, "leader") &&
           cluster_number(status, "raftIndex") >= cluster_number(call->own_status, "raftIndex");
}

static bool carry_out(const struct cluster_service *v, enum member_duty duty, const json_t *entry)
{
    const char *id = out_json_get(entry, "member");
    switch (duty) {
    case ADD:
        return ask(v, "/v3/cluster/member/add",
                   json_pack("{s:o,s:b}", "peerURLs", urls_of(entry), "isLearner", true));
    case PROMOTE: /* refused until it has caught up */
        return ask(v, "/v3/cluster/member/promote", json_pack("{s:s}", "ID", id));
    case HAND_OVER:
        return ask(v, "/v3/maintenance/transfer-leadership", json_pack("{s:s}", "targetID", id));
    case DROP_BROKEN:
    case DROP_SPARE:
        return ask(v, "/v3/cluster/member/remove", json_pack("{s:s}", "ID", id));
    default:
        return false;
    }
}

bool leader_step(struct cluster_service *v, const struct cluster_view *view)
{
    if (!roster_agrees(v, view))
        return true;

    struct candidate all[ROSTER_MACHINES_MAX];
    struct roll_call call = {.service = v, .own_status = view->etcd};
    size_t count = 0;
    const char *name;
    json_t *entry;
    roster_foreach (view->roster, name, entry) {
        if (count == ROSTER_MACHINES_MAX)
            break;
        call.entries[count] = entry;
        all[count++] = candidate_of(view, name);
    }

    /* Shortly after the start, a machine without a report may be well. So the leader waits. */
    bool all_reported = json_object_size(view->reports) == count;
    if (!view->informed && !all_reported)
        return false;

    struct member_choice choice = member_choose(all, count, follows_us, &call);
    return carry_out(v, choice.duty, call.entries[choice.index]);
}
