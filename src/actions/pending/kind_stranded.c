/*
 * kind_stranded.c - the pending item of a ready task that nobody can take. It is for an agent that works
 * only on replicas without the ledger, and there an agent takes only tasks for AGENT@REPLICA. Or it is
 * for a replica that nobody knows. Or the lease of its last attempt has expired.
 */
#include "actions/output/escapes_and_times.h"
#include "actions/pending/cases_internal.h"
#include "api/internal/attention.h"
#include "api/internal/front_agents.h"
#include "base/util/text_scan.h"

#include <sys/param.h>

/* Gives `replicas_of` the replicas on which the assignee's agent works, or null if it can take a task. */
static int look_up_assignee(strata *s, json_t *replicas_of, const char *assignee)
{
    if (json_object_get(replicas_of, assignee) != NULL)
        return STRATA_OK;

    const char *at = strchr(assignee, '@');
    bool is_stranded = at != NULL && !st_replica_is_known(s, at + 1);
    bool needs_coordinator =
        at == NULL && st_claims_are_on_one_replica(s) && strata_coordinator_here(s) == STRATA_OK;
    struct st_agent_places places = {0};
    int code = STRATA_OK;
    char agent[STRATA_AGENT_SIZE_MAX + 1];
    (void)snprintf(agent, sizeof agent, "%.*s", (int)strcspn(assignee, "@"), assignee);
    if (is_stranded || needs_coordinator)
        code = st_agent_places_find(s, agent, &places);
    is_stranded |= !places.is_here && places.other_count > 0;

    json_t *replicas = is_stranded ? json_array() : json_null();
    for (size_t i = 0; is_stranded && i < places.other_count; i++)
        replicas = out_json_append(replicas, json_string(places.others[i]));
    return json_object_set_new(replicas_of, assignee, replicas) == 0 ? code : STRATA_NO_MEMORY;
}

static int add_if_stranded(struct case_search *all, json_t *replicas_of, const char *id)
{
    strata_task t;
    int code = strata_task_get(all->s, id, &t);
    if (code != STRATA_OK || t.agent[0] == '\0')
        return code;

    /* The next call of the library ends the loan of the task's texts. */
    json_auto_t *task = json_pack("{s:s,s:s}", "title", t.title, "agent", t.agent);
    if (task == NULL)
        return STRATA_NO_MEMORY;

    const char *agent = out_json_get(task, "agent");
    code = look_up_assignee(all->s, replicas_of, agent);
    json_t *replicas = json_object_get(replicas_of, agent);
    if (code != STRATA_OK || !json_is_array(replicas))
        return code;

    const char *title = out_json_get(task, "title");
    json_t *summary = NULL;
    if (strchr(agent, '@') != NULL)
        summary =
            out_json_line("task %s is for %s, but that replica is unknown: %s", id, agent, title);
    else
        summary = out_json_line("task %s is for %s, who cannot claim it on %s: %s", id, agent,
                                json_string_value(json_array_get(replicas, 0)), title);

    return case_add(all, CASE_STRANDED, NULL, id, t.created_ms, summary,
                    json_pack("{s:s,s:O}", "agent", agent, "replicas", replicas));
}

static int add_lapsed(void *arg, const struct st_lapsed_attempt *a)
{
    struct case_search *all = arg;
    const strata_task *t = a->task;
    json_auto_t *id = case_id_json(CASE_STRANDED, t->id, a->position);
    int code =
        case_add(all, CASE_STRANDED, json_string_value(id), t->id, a->claimed_ms,
                 out_json_line("task %s has no attempt left, and the lease of %s has expired: %s",
                               t->id, a->holder, t->title),
                 json_pack("{s:s,s:[],s:I}", "agent", a->holder, "replicas", "attempts",
                           (json_int_t)t->retries + 1));

    /* An agent without hooks may just be slow. The ledger keeps no time of a lapse, so its last sign counts. */
    uint64_t heard_ms = strata_agent_presence(all->s, a->holder).since_ms;
    if (code == STRATA_OK && out_now_ms() < MAX(heard_ms, a->claimed_ms) + CASE_PATIENCE_MS)
        case_can_wait(case_last(all));
    return code;
}

int stranded_cases_find(struct case_search *all)
{
    /* The search lists every ready task, which `status` need not do in a workspace that is not shared. */
    bool has_peers = st_replica_is_known(all->s, NULL);
    if (!has_peers && !strata_ledger_is_shared(all->s))
        return STRATA_OK;

    ST_AUTO(st_buf_release) struct st_buf ready = st_buf_new(), assigned = st_buf_new();
    int code = st_ready_tasks_list(all->s, &ready, &assigned);
    if (code == STRATA_OK)
        code = st_lapsed_attempt_each(all->s, st_buf_str(&ready), add_lapsed, all);

    json_auto_t *replicas_of = json_object();
    for (struct st_str rest = st_buf_str(&assigned);
         has_peers && code == STRATA_OK && rest.n > 0;) {
        const char *entity = st_take_until(&rest, '\0').p;
        code = add_if_stranded(all, replicas_of, entity + 1);
    }
    return code;
}

static void offer_replica(struct found_case *c, const char *replica)
{
    char name[32], address[2 * STRATA_AGENT_SIZE_MAX + 2], label[sizeof address + 16];
    (void)snprintf(name, sizeof name, "assign-%zu", json_array_size(c->answers) + 1);
    const char *assignee = out_json_get(c->evidence, "agent");
    (void)snprintf(address, sizeof address, "%.*s@%s", (int)strcspn(assignee, "@"), assignee,
                   replica);
    (void)snprintf(label, sizeof label, "Give it to %s", address);
    struct case_call call = {{"assign"}, .options = {address}};
    case_offer(c, (struct case_answer[]){{name, label, .call = call}, {0}});
}

static int describe_lapsed(struct found_case *c, json_int_t attempts)
{
    char more[24];
    (void)snprintf(more, sizeof more, "%lld", (long long)attempts + 1);
    struct case_call retry = {{"update"}, {"--attempts", more}, .unguarded = true};
    case_offer(c, (struct case_answer[]){{"retry", "Allow another attempt", .call = retry},
                                         {"cancel", "Cancel", .call.command = {"cancel"}},
                                         {0}});
    case_say_meanwhile(c, "That agent can still finish it. It fails when it is claimed again.");
    return STRATA_OK;
}

int stranded_case_describe(strata *s, struct found_case *c)
{
    static const struct case_answer others[] = {
        {"unassign", "Let any agent take it", .call = {{"assign"}, .options = {""}}},
        {0},
    };
    (void)s;
    json_int_t attempts = json_integer_value(json_object_get(c->evidence, "attempts"));
    if (attempts > 0)
        return describe_lapsed(c, attempts);

    const json_t *replicas = json_object_get(c->evidence, "replicas");
    for (size_t i = 0; i < json_array_size(replicas); i++)
        offer_replica(c, json_string_value(json_array_get(replicas, i)));

    case_offer(c, others);
    if (strchr(out_json_get(c->evidence, "agent"), '@') != NULL)
        case_say_meanwhile(c, "It waits until a replica with that name has joined.");
    else
        case_say_meanwhile(c, "It waits until that agent works on the coordinator.");
    return STRATA_OK;
}
