/*
 * kind_stranded.c - the pending item of a ready task that nobody can take. It is for an agent that works
 * only on replicas without the ledger, and there an agent takes only tasks for AGENT@REPLICA.
 */
#include "actions/pending/cases_internal.h"
#include "api/internal/front_agents.h"

static int note_assigned(void *tasks, const strata_task *t)
{
    if (t->agent[0] == '\0' || strchr(t->agent, '@') != NULL)
        return STRATA_OK;

    json_t *task = json_pack("{s:s,s:s,s:s,s:I}", "id", t->id, "title", t->title, "agent", t->agent,
                             "since_ms", (json_int_t)t->created_ms);
    return json_array_append_new(tasks, task) == 0 ? STRATA_OK : STRATA_NO_MEMORY;
}

/* Gives `replicas_of` an array for the agent, unless it has one. It is empty if the agent works here. */
static int look_up_agent(strata *s, json_t *replicas_of, const char *agent)
{
    if (json_object_get(replicas_of, agent) != NULL)
        return STRATA_OK;

    struct st_agent_places places;
    int code = st_agent_places_find(s, agent, &places);
    json_t *replicas = json_array();
    for (size_t i = 0; !places.is_here && i < places.other_count; i++)
        replicas = out_json_append(replicas, json_string(places.others[i]));
    return json_object_set_new(replicas_of, agent, replicas) == 0 ? code : STRATA_NO_MEMORY;
}

static int add_if_stranded(struct case_search *all, json_t *replicas_of, const json_t *task)
{
    const char *id = out_json_get(task, "id"), *agent = out_json_get(task, "agent");
    int code = look_up_agent(all->s, replicas_of, agent);
    json_t *replicas = json_object_get(replicas_of, agent);
    if (code != STRATA_OK || json_array_size(replicas) == 0)
        return code;

    uint64_t since_ms = (uint64_t)json_integer_value(json_object_get(task, "since_ms"));
    return case_add(all, CASE_STRANDED, NULL, id, since_ms,
                    out_json_line("task %s is for %s, who cannot claim it on %s: %s", id, agent,
                                  json_string_value(json_array_get(replicas, 0)),
                                  out_json_get(task, "title")),
                    json_pack("{s:s,s:O}", "agent", agent, "replicas", replicas));
}

int stranded_cases_find(struct case_search *all)
{
    if (!st_claims_are_on_one_replica(all->s) || strata_coordinator_here(all->s) != STRATA_OK)
        return STRATA_OK;

    json_auto_t *tasks = json_array();
    json_auto_t *replicas_of = json_object();
    strata_task_query ready = {.size = sizeof ready, .view = STRATA_TASKS_READY};
    int code = strata_task_each(all->s, &ready, note_assigned, tasks);
    for (size_t i = 0; code == STRATA_OK && i < json_array_size(tasks); i++)
        code = add_if_stranded(all, replicas_of, json_array_get(tasks, i));
    return code;
}

static void offer_replica(struct found_case *c, const char *replica)
{
    char name[32], address[2 * STRATA_AGENT_SIZE_MAX + 2], label[sizeof address + 16];
    (void)snprintf(name, sizeof name, "assign-%zu", json_array_size(c->answers) + 1);
    (void)snprintf(address, sizeof address, "%s@%s", out_json_get(c->evidence, "agent"), replica);
    (void)snprintf(label, sizeof label, "Give it to %s", address);
    struct case_call call = {{"assign"}, .options = {address}};
    case_offer(c, (struct case_answer[]){{name, label, .call = call}, {0}});
}

int stranded_case_describe(strata *s, struct found_case *c)
{
    static const struct case_answer others[] = {
        {"unassign", "Let any agent take it", .call = {{"assign"}, .options = {""}}},
        {0},
    };
    (void)s;
    const json_t *replicas = json_object_get(c->evidence, "replicas");
    for (size_t i = 0; i < json_array_size(replicas); i++)
        offer_replica(c, json_string_value(json_array_get(replicas, i)));

    case_offer(c, others);
    case_say_meanwhile(c, "It waits until that agent works on the coordinator.");
    return STRATA_OK;
}
