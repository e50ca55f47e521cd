/*
 * leader_duties.c - the leader's machine decides which machines are members.
 *
 * It ranks the machines, and wants the first 1, 3 or 5. An even number would survive no more
 * failures than one member fewer. Each round changes one thing. etcd orders the changes, and refuses
 * those that would cost the majority, so a deposed leader does no harm.
 */
#include "serve/cluster/cluster_service.h"

#define MEMBERS_MAX 5

enum rank { PREFERRED, LEADER, VOTER, SILENT_VOTER, LEARNER, CANDIDATE, UNFIT };

struct candidate {
    const char *name;
    const json_t *entry, *report;
    enum rank rank;
    bool member, voter, wanted;
};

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
    if (member == NULL)
        json_object_del(entry, "founder");
    else if (!has_address(member, entry) && voter)
        ask(v, "/v3/cluster/member/update",
            json_pack("{s:s,s:o}", "ID", id, "peerURLs", urls_of(entry)));
    else if (!has_address(member, entry)) /* before 3.5.31, an update would promote it */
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

static enum rank rank_of(const struct cluster_view *view, const struct candidate *c)
{
    bool able =
        cluster_flag(c->report, "able") && cluster_flag(c->report, "dialled") &&
        etcd_version_may_join(out_json_get(c->report, "etcd"), out_json_get(view->etcd, "version"));
    if (cluster_flag(c->entry, "leaving") || (!c->voter && !able))
        return UNFIT;
    if (c->voter && !cluster_flag(c->report, "running"))
        return SILENT_VOTER;
    if (cluster_text_is(view->roster, "preferred", c->name))
        return PREFERRED;
    if (c->voter)
        return c->entry == view->entry ? LEADER : VOTER;
    return c->member ? LEARNER : CANDIDATE;
}

/* Best first. Returns their count. */
static size_t rank_all(const struct cluster_view *view, struct candidate out[ROSTER_MACHINES_MAX])
{
    const char *name;
    json_t *entry;
    size_t count = 0, fit = 0;
    roster_foreach (view->roster, name, entry) {
        struct candidate c = {name, entry, json_object_get(view->reports, name),
                              .member = roster_has_member(entry),
                              .voter = cluster_flag(entry, "voter")};
        if (count == ROSTER_MACHINES_MAX)
            break;
        c.rank = rank_of(view, &c);
        fit += c.rank != UNFIT;
        size_t at = count++;
        for (; at > 0 && out[at - 1].rank > c.rank; at--)
            out[at] = out[at - 1];
        out[at] = c;
    }
    size_t wanted = fit >= MEMBERS_MAX ? MEMBERS_MAX : fit >= 3 ? 3 : 1;
    for (size_t i = 0; i < wanted && i < fit; i++)
        out[i].wanted = true;
    return count;
}

/* In the order of urgency. etcd adds no member while another one is down. */
enum duty { DROP_BROKEN, PROMOTE, ADD, HAND_OVER, DROP_SPARE, NO_DUTY };

static enum duty duty_for(const struct cluster_view *view, const struct candidate *c, bool first,
                          bool leader_stays)
{
    bool spare = c->member && !c->wanted;
    if (c->entry == view->entry)
        return NO_DUTY;
    if (member_has_lost_seat(c->entry, c->report) || (spare && !cluster_flag(c->report, "healthy")))
        return DROP_BROKEN;
    if (c->wanted && !c->voter)
        return c->member ? PROMOTE : ADD;
    if (first && c->wanted && cluster_flag(c->report, leader_stays ? "steady" : "healthy"))
        return HAND_OVER;
    return spare && leader_stays ? DROP_SPARE : NO_DUTY;
}

static bool carry_out(const struct cluster_service *v, enum duty duty, const json_t *entry)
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
    struct candidate all[ROSTER_MACHINES_MAX];
    if (!roster_agrees(v, view))
        return true;

    size_t count = rank_all(view, all);
    bool leader_stays = false;
    for (size_t i = 0; i < count; i++)
        leader_stays |= all[i].entry == view->entry && all[i].wanted;

    enum duty next = NO_DUTY;
    const json_t *subject = NULL;
    for (size_t i = 0; i < count; i++) {
        enum duty duty = duty_for(view, &all[i], i == 0, leader_stays);
        if (duty < next) {
            next = duty;
            subject = all[i].entry;
        }
    }

    /* Shortly after the start, a machine without a report may be well. So the leader waits. */
    bool all_reported = json_object_size(view->reports) == count;
    if (!view->informed && !all_reported)
        return false;
    return carry_out(v, next, subject);
}
