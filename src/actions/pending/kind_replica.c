/* kind_replica.c - the pending item of a replica whose sync service has left a change unconfirmed for a day. */
#include "actions/output/replica_output.h"
#include "actions/pending/cases_internal.h"

static int add_overdue(void *all, const struct st_replica_state *r)
{
    json_t *replica = out_replica_json(r);
    json_t *title =
        out_json_line("replica %s has a sync service, but has not confirmed %s for a day", r->name,
                      out_changes_count(json_object_get(replica, "lacks")).text);
    return case_add(all, CASE_REPLICA, NULL, r->id, r->changes.oldest_ms, title,
                    json_pack("{s:o}", "replica", replica));
}

int replica_cases_find(struct case_search *all)
{
    return st_replicas_overdue_each(all->s, add_overdue, all);
}

int replica_case_describe(strata *s, struct found_case *c)
{
    (void)s;
    case_show(c, "state", out_replica_line(json_object_get(c->evidence, "replica")).text);
    case_show(c, "advice", "run `strata doctor` on that machine");

    char attribute[32];
    (void)snprintf(attribute, sizeof attribute, "%s" ST_REPLICA_MAY_BE_OFF, c->subject);
    struct case_call dismiss = {
        {"fact", "set"}, {ST_REPLICAS_ENTITY, attribute, "yes"}, .subject = "", .unguarded = true};
    case_offer(
        c,
        (struct case_answer[]){
            {"dismiss", "It may be off, like a laptop; do not ask again", .call = dismiss}, {0}});
    case_say_meanwhile(c, "Its agents work with old data. This item ends when it syncs.");
    return STRATA_OK;
}
