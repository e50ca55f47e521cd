/* kind_silent.c - the case of an agent that has claims, locks or reservations, and has gone silent. */
#include "actions/output/escapes_and_times.h"
#include "actions/pending/cases_internal.h"
#include "api/internal/attention.h"
#include "api/internal/remote_ledger.h"

static const struct case_answer silent_answers[] = {
    {"release", "Release its work", .call = {{"free"}, .options = {0}}},
    {"wait", "Keep waiting", .call = {{"agent", "await"}, .options = {0}}},
    {0},
};

/* Takes the thing. */
static int note_owned(json_t *holders, const char *agent, const char *list, json_t *thing)
{
    if (json_object_get(holders, agent) == NULL)
        (void)json_object_set_new(
            holders, agent,
            json_pack("{s:s,s:[],s:[],s:[]}", "agent", agent, "tasks", "locks", "reservations"));
    json_t *things = json_object_get(json_object_get(holders, agent), list);
    return json_array_append_new(things, thing) == 0 ? STRATA_OK : STRATA_NO_MEMORY;
}

struct owner_listing {
    strata *s;
    bool only_here;
    json_t *holders;
};

static int note_claim(void *arg, const strata_task *t)
{
    const struct owner_listing *search = arg;
    if (search->only_here && !st_task_is_claimed_by(search->s, t, t->holder))
        return STRATA_OK;
    return note_owned(
        search->holders, t->holder, "tasks",
        json_pack("{s:s,s:s,s:s}", "id", t->id, "title", t->title, "checkpoint", t->checkpoint));
}

static int note_holding(void *holders, const strata_holding *h)
{
    const char *list = h->kind == STRATA_HOLDS_LOCKS ? "locks" : "reservations";
    return h->running ? STRATA_OK : note_owned(holders, h->holder, list, json_string(h->name));
}

static int find_holders(strata *s, bool only_here, json_t **out)
{
    strata_task_query q = {.size = sizeof q, .view = STRATA_TASKS_CLAIMED};
    unsigned kinds = STRATA_HOLDS_PATHS | STRATA_HOLDS_LOCKS | (only_here ? ST_HOLDS_ONLY_HERE : 0);
    *out = json_object();
    int code = strata_task_each(s, &q, note_claim, &(struct owner_listing){s, only_here, *out});
    if (code == STRATA_OK)
        code = strata_holding_each(s, NULL, kinds, note_holding, *out);
    return code == STRATA_UNAVAILABLE ? STRATA_OK : code;
}

int cases_holders(strata *s, json_t **out)
{
    return find_holders(s, false, out);
}

static int add_if_silent(struct case_search *all, const char *agent, json_t *owned)
{
    strata_presence p = strata_agent_presence(all->s, agent);
    json_auto_t *awaited = NULL;
    if (p.state != STRATA_PRESENCE_SILENT && p.state != STRATA_PRESENCE_ENDED)
        return STRATA_OK;
    int code = case_last_write(all->s, ST_AWAITED_ENTITY, agent, &awaited);
    uint64_t until_ms = out_json_get_ms(awaited, "value");
    if (code != STRATA_OK || until_ms > out_now_ms())
        return code;

    code =
        case_add(all, CASE_SILENT, NULL, agent, until_ms > p.since_ms ? until_ms : p.since_ms,
                 out_json_line("agent %s still has claims: %s", agent, p.text), json_incref(owned));
    if (code == STRATA_OK && st_agent_leases_end_within(all->s, agent, CASE_PATIENCE_MS))
        case_can_wait(case_last(all));
    return code;
}

int silent_cases_find(struct case_search *all)
{
    json_auto_t *holders = NULL;
    /* The silence of an agent here says nothing about its namesake on another machine. */
    int code = find_holders(all->s, st_names_are_local(all->s), &holders);
    for (void *at = json_object_iter(holders); at != NULL && code == STRATA_OK;
         at = json_object_iter_next(holders, at))
        code = add_if_silent(all, json_object_iter_key(at), json_object_iter_value(at));
    return code;
}

int silent_case_weigh(strata *s, struct found_case *c)
{
    const json_t *claimed = json_object_get(c->evidence, "tasks");
    int code = STRATA_OK;
    for (size_t i = 0; i < json_array_size(claimed) && code == STRATA_OK; i++)
        code = case_blocks_task(s, c, out_json_get(json_array_get(claimed, i), "id"));
    return code;
}

static void show_names(struct found_case *c, const char *list, const char *label)
{
    const json_t *names = json_object_get(c->evidence, list);
    for (size_t i = 0; i < json_array_size(names); i++)
        case_show(c, label, json_string_value(json_array_get(names, i)));
}

int silent_case_describe(strata *s, struct found_case *c)
{
    (void)s;
    const json_t *tasks = json_object_get(c->evidence, "tasks");
    for (size_t i = 0; i < json_array_size(tasks); i++) {
        const json_t *t = json_array_get(tasks, i);
        char label[STRATA_TASK_SIZE + 8];
        (void)snprintf(label, sizeof label, "task %s", out_json_get(t, "id"));
        case_show(c, label, out_json_get(t, "title"));
        case_show(c, "checkpoint", out_json_get(t, "checkpoint"));
    }
    show_names(c, "locks", "lock");
    show_names(c, "reservations", "reserved");
    case_offer(c, silent_answers);
    case_say_meanwhile(c, "Its work becomes free when its leases expire.");
    return STRATA_OK;
}
