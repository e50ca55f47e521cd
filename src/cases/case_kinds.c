/*
 * case_kinds.c - for each kind of case: how to find it, what it holds up, its evidence and its
 * answers. A visitor may not call the handle, so some kinds are first collected and then read.
 */
#include "cases/cases_internal.h"
#include "cases/kind_recovery.h"
#include "core/missing_lines.h"
#include "output/evidence.h"
#include "output/task_output.h"

#include <inttypes.h>

static void say_meanwhile(struct out_case *c, const char *text)
{
    out_case_set(c, c->json, "meanwhile", json_string(text));
}

static int note_event(void *arg, const strata_event *e)
{
    *(json_t **)arg = out_json_event(e);
    return 1;
}

/* Unlike strata_fact_get(), this does not count as a read by the agent. */
static int last_write(strata *s, const char *entity, const char *attribute, json_t **event)
{
    int code = strata_history(s, entity, attribute, 1, note_event, (void *)event);
    return code == STRATA_NOT_FOUND ? STRATA_OK : code;
}

/* --- conflicts, overlaps and removals --------------------------------------------------------- */

json_t *out_json_pending(const strata_pending *p)
{
    json_t *items = json_array();
    for (size_t i = 0; i < p->count; i++) {
        json_t *item = out_json_item(&p->items[i]);
        if (p->kind == STRATA_PENDING_CONFLICT)
            item = out_json_set(item, "number", json_integer((json_int_t)i + 1));
        items = out_json_append(items, item);
    }
    return json_pack("{s:s,s:s,s:s,s:s,s:o}", "id", p->id, "kind",
                     p->kind == STRATA_PENDING_CONFLICT ? "conflict" : "unseen", "entity",
                     p->entity, "attribute", p->attribute, "items", items);
}

static json_t *conflict_evidence(const strata_pending *p)
{
    char exact[sizeof p->id];
    strata_pending_exact_id(p, exact);
    return out_json_set(out_json_pending(p), "exact_id", json_string(exact));
}

static int add_conflict(void *arg, const strata_pending *p)
{
    struct out_cases *all = arg;
    json_t *evidence = all->query->brief ? json_null() : conflict_evidence(p);
    uint64_t since_ms = 0;
    for (size_t i = 0; i < p->count; i++)
        if (p->items[i].time_ms > since_ms)
            since_ms = p->items[i].time_ms;
    if (strata_entity_kind(p->entity) != STRATA_ENTITY_DOCUMENT)
        return out_cases_add(all, OUT_CONFLICT, p->id, p->entity, since_ms,
                             out_json_line("%s %s was written in %zu places at once", p->entity,
                                           p->attribute, p->count),
                             evidence);
    const char *path = strchr(p->entity, ':') + 1;
    if (out_ends_with(p->attribute, STRATA_MISSING_MARK))
        return out_cases_add(all, OUT_REMOVAL, p->id, path, since_ms,
                             out_json_line("%.*s went missing from %s: remove them, or keep them?",
                                           (int)strcspn(p->attribute, ","), p->attribute, path),
                             evidence);
    return out_cases_add(all, OUT_OVERLAP, p->id, path, since_ms,
                         out_json_line("%s: %s was changed in %zu places at once", path,
                                       out_ends_with(p->attribute, STRATA_MERGE_MARK)
                                           ? p->attribute
                                           : "the same text",
                                       p->count),
                         evidence);
}

static void offer_item(struct out_case *c, const json_t *item, size_t number)
{
    const char *value = out_json_get(item, "value");
    char name[32], label[256];
    (void)snprintf(label, sizeof label, "%zu) %s on %s", number,
                   out_holder(out_json_get(item, "agent")), out_json_get(item, "replica"));

    struct st_str lines = st_str_of(value);
    bool removes = st_take_text(&lines, ST_MISSING_REMOVE);
    if (c->kind != OUT_REMOVAL)
        out_case_show(c, label, value[0] != '\0' ? value : "(nothing)");
    else if (removes)
        out_case_show(c, "missing", lines.p + strspn(lines.p, ": "));

    (void)snprintf(name, sizeof name, "take-%zu", number);
    (void)snprintf(label, sizeof label, "Take %zu", number);
    const char *removal = removes ? "Remove them" : "Keep them";
    out_case_offer(c, (struct out_answer[]){
                          {name, c->kind == OUT_REMOVAL ? removal : label,
                           .call = {{"resolve"}, .options = {"--take", name + strlen("take-")}}},
                          {0}});
}

static void describe_conflict(struct out_case *c)
{
    static const struct out_answer another[] = {
        {"value",
         "Write another",
         {{"resolve"}, .options = {"--value", "TEXT"}},
         "What should it be?",
         .reads_files = true},
        {0},
    };
    const json_t *items = json_object_get(c->evidence, "items");
    for (size_t i = 0; i < json_array_size(items); i++)
        offer_item(c, json_array_get(items, i), i + 1);
    if (c->kind != OUT_REMOVAL)
        out_case_offer(c, another);
    say_meanwhile(c, c->kind == OUT_CONFLICT  ? "Agents read one of the values, with a warning."
                     : c->kind == OUT_OVERLAP ? "The file stays as it is now."
                                              : "Strata keeps them.");
}

/* --- operations ------------------------------------------------------------------------------- */

#define HOW_KNOWN "How do you know?"
static const struct out_answer doubt_answers[] = {
    {"committed",
     "It happened",
     {{"op", "settle"}, .options = {"--outcome", "committed", "--evidence", "TEXT"}},
     .input = HOW_KNOWN},
    {"failed",
     "It did not",
     {{"op", "settle"}, .options = {"--outcome", "failed", "--evidence", "TEXT"}},
     .input = HOW_KNOWN},
    {"retry",
     "It did not; run it again",
     {{"op", "settle"}, .options = {"--outcome", "retry", "--evidence", "TEXT"}},
     .input = HOW_KNOWN},
    {0},
};
static const struct out_answer approval_answers[] = {
    {"approve",
     "Approve",
     {{"op", "approve"}, .options = {0}},
     .undo = {{"op", "reject"}, .options = {"--reason", "approval withdrawn"}}},
    {"reject", "Reject", {{"op", "reject"}, .options = {"--reason", "TEXT"}}, .input = "Why?"},
    {0},
};

static int add_operation(void *all, const strata_operation *o)
{
    bool doubt = o->state == STRATA_OP_IN_DOUBT;
    if (!doubt && (!o->needs_approval || o->approved))
        return STRATA_OK;
    return out_cases_add(
        all, doubt ? OUT_DOUBT : OUT_APPROVAL, NULL, o->key,
        o->started_ms > o->proposed_ms ? o->started_ms : o->proposed_ms,
        out_json_line("operation %s %s", o->key,
                      doubt ? "is in doubt: did it happen?" : "waits for approval"),
        json_pack("{s:o}", "operation", out_json_operation(o)));
}

static int find_operations(struct out_cases *all, int state)
{
    int code = strata_op_each(all->s, state, NULL, 0, add_operation, all);
    return code == STRATA_UNAVAILABLE ? STRATA_OK : code; /* a copy without a ledger */
}

static int show_output(strata *s, struct out_case *c, int kind)
{
    int code = out_add_output(s, kind, c->subject, c->evidence);
    out_case_show(c, "output", out_json_get(c->evidence, "output"));
    return code;
}

static int describe_operation(strata *s, struct out_case *c)
{
    const json_t *o = json_object_get(c->evidence, "operation");
    const char *command = out_json_get(o, "command");
    out_case_show(c, "command", command[0] != '\0' ? command : "(not recorded)");
    out_case_show(c, "directory", out_json_get(o, "directory"));
    out_case_show(c, "asked by", out_json_get(o, "asked_by"));
    if (json_is_true(json_object_get(o, "alive")))
        out_case_show(c, "note", "one of its processes still runs; end that first");
    out_case_offer(c, c->kind == OUT_DOUBT ? doubt_answers : approval_answers);
    say_meanwhile(c, c->kind == OUT_DOUBT ? "Its callers get no result." : "It does not run.");
    return show_output(s, c, STRATA_OUTPUT_OPERATION);
}

/* --- tasks ------------------------------------------------------------------------------------ */

static const struct out_answer failed_answers[] = {
    {"retry",
     "Try again",
     {{"reopen"}, .options = {0}},
     .undo = {{"fail"}, .options = {"--reason", "retry withdrawn"}}},
    {"give",
     "Give to another agent",
     {{"reopen"}, .options = {"--for", "NAME"}},
     .input = "Which agent?"},
    {"cancel", "Cancel", {{"cancel"}, .options = {0}}, .undo = {{"reopen"}, .options = {0}}},
    {0},
};
static const struct out_answer review_answers[] = {
    {"accept", "Accept", {{"accept"}, .options = {0}}, .undo = {{"reopen"}, .options = {0}}},
    {"reject",
     "Send back",
     {{"reject"}, .options = {"--reason", "TEXT"}},
     .input = "What has to change?",
     .reads_files = true},
    {0},
};

static int note_task(void *titles, const char *id, const char *title)
{
    if (json_object_get(titles, id) != NULL)
        return STRATA_OK;
    json_t *text = title != NULL ? json_string(out_excerpt(title).text) : json_null();
    return json_object_set_new(titles, id, text) == 0 ? STRATA_OK : STRATA_NO_MEMORY;
}

static int note_title(void *titles, const strata_task *t)
{
    return note_task(titles, t->id, t->title);
}

static int add_task(struct out_cases *all, enum out_case_kind kind, const char *id,
                    const char *title)
{
    char entity[STRATA_TASK_SIZE + 1];
    json_auto_t *event = NULL;
    (void)snprintf(entity, sizeof entity, "#%s", id);
    int code = last_write(all->s, entity, "state", &event);
    if (code != STRATA_OK)
        return code;
    return out_cases_add(all, kind, NULL, id, out_json_get_ms(event, "time"),
                         out_json_line("task %s %s: %s", id,
                                       kind == OUT_FAILED ? "failed" : "waits for a review", title),
                         json_pack("{s:s}", "agent", out_json_get(event, "agent")));
}

static int find_tasks(struct out_cases *all, enum out_case_kind kind, int view)
{
    json_auto_t *titles = json_object();
    strata_task_query q = {.size = sizeof q, .view = view};
    int code = strata_task_each(all->s, &q, note_title, titles);
    for (void *at = json_object_iter(titles); at != NULL && code == STRATA_OK;
         at = json_object_iter_next(titles, at))
        code = add_task(all, kind, json_object_iter_key(at),
                        json_string_value(json_object_iter_value(at)));
    return code;
}

static int describe_task(strata *s, struct out_case *c)
{
    strata_task_details d = {.size = sizeof d};
    bool failed = c->kind == OUT_FAILED;
    char attempts[24];
    int code = strata_task_describe(s, c->subject, 0, &d);
    if (code != STRATA_OK)
        return code;
    (void)snprintf(attempts, sizeof attempts, "%" PRIu64, d.task.retries + 1);
    out_case_set(c, c->evidence, "task", out_json_task_details(&d));
    out_case_show(c, "agent", out_json_get(c->evidence, "agent"));
    out_case_show(c, failed ? "reason" : "result", failed ? d.task.reason : d.task.result);
    out_case_show(c, "attempts", d.task.retries > 0 ? attempts : "");
    out_case_show(c, "checkpoint", failed ? d.task.checkpoint : "");
    out_case_show(c, "commit", d.commit);
    out_case_show(c, "branch", d.branch);
    out_case_offer(c, failed ? failed_answers : review_answers);
    say_meanwhile(c, failed ? "No agent tries it again." : "It does not count as done.");
    return show_output(s, c, STRATA_OUTPUT_TASK);
}

/* --- silent holders --------------------------------------------------------------------------- */

static const struct out_answer silent_answers[] = {
    {"release", "Release its work", .call = {{"free"}, .options = {0}}},
    {"wait", "Keep waiting", .call = {{"agent", "await"}, .options = {0}}},
    {0},
};

/* Takes the thing. */
static int note_held(json_t *holders, const char *agent, const char *list, json_t *thing)
{
    if (json_object_get(holders, agent) == NULL)
        (void)json_object_set_new(
            holders, agent,
            json_pack("{s:s,s:[],s:[],s:[]}", "agent", agent, "tasks", "locks", "reservations"));
    json_t *things = json_object_get(json_object_get(holders, agent), list);
    return json_array_append_new(things, thing) == 0 ? STRATA_OK : STRATA_NO_MEMORY;
}

static int note_claim(void *holders, const strata_task *t)
{
    return note_held(
        holders, t->holder, "tasks",
        json_pack("{s:s,s:s,s:s}", "id", t->id, "title", t->title, "checkpoint", t->checkpoint));
}

static int note_holding(void *holders, const strata_holding *h)
{
    const char *list = h->kind == STRATA_HOLDS_LOCKS ? "locks" : "reservations";
    return h->running ? STRATA_OK : note_held(holders, h->holder, list, json_string(h->name));
}

int out_holders(strata *s, json_t **out)
{
    strata_task_query q = {.size = sizeof q, .view = STRATA_TASKS_CLAIMED};
    *out = json_object();
    int code = strata_task_each(s, &q, note_claim, *out);
    if (code == STRATA_OK)
        code = strata_holding_each(s, NULL, STRATA_HOLDS_PATHS | STRATA_HOLDS_LOCKS, note_holding,
                                   *out);
    return code == STRATA_UNAVAILABLE ? STRATA_OK : code;
}

static int add_if_silent(struct out_cases *all, const char *agent, json_t *held)
{
    strata_presence p = strata_agent_presence(all->s, agent);
    json_auto_t *awaited = NULL;
    if (p.state != STRATA_PRESENCE_SILENT && p.state != STRATA_PRESENCE_ENDED)
        return STRATA_OK;
    int code = last_write(all->s, ST_AWAITED_ENTITY, agent, &awaited);
    uint64_t until_ms = out_json_get_ms(awaited, "value");
    if (code != STRATA_OK || until_ms > out_now_ms())
        return code;
    return out_cases_add(
        all, OUT_SILENT, NULL, agent, until_ms > p.since_ms ? until_ms : p.since_ms,
        out_json_line("agent %s holds work: %s", agent, p.text), json_incref(held));
}

static int find_silent(struct out_cases *all)
{
    json_auto_t *holders = NULL;
    int code = out_holders(all->s, &holders);
    for (void *at = json_object_iter(holders); at != NULL && code == STRATA_OK;
         at = json_object_iter_next(holders, at))
        code = add_if_silent(all, json_object_iter_key(at), json_object_iter_value(at));
    return code;
}

static void show_names(struct out_case *c, const char *list, const char *label)
{
    const json_t *names = json_object_get(c->evidence, list);
    for (size_t i = 0; i < json_array_size(names); i++)
        out_case_show(c, label, json_string_value(json_array_get(names, i)));
}

static void describe_silent(struct out_case *c)
{
    const json_t *tasks = json_object_get(c->evidence, "tasks");
    for (size_t i = 0; i < json_array_size(tasks); i++) {
        const json_t *t = json_array_get(tasks, i);
        char label[STRATA_TASK_SIZE + 8];
        (void)snprintf(label, sizeof label, "task %s", out_json_get(t, "id"));
        out_case_show(c, label, out_json_get(t, "title"));
        out_case_show(c, "checkpoint", out_json_get(t, "checkpoint"));
    }
    show_names(c, "locks", "lock");
    show_names(c, "reservations", "reserved");
    out_case_offer(c, silent_answers);
    say_meanwhile(c, "Its work becomes free when the terms end.");
}

/* --- the three steps -------------------------------------------------------------------------- */

int out_cases_find(struct out_cases *all)
{
    int code = out_stop_cases_find(all);
    if (code == STRATA_OK && out_cases_want(all, OUT_FAILED))
        code = find_tasks(all, OUT_FAILED, STRATA_TASKS_FAILED);
    if (code == STRATA_OK && out_cases_want(all, OUT_REVIEW))
        code = find_tasks(all, OUT_REVIEW, STRATA_TASKS_IN_REVIEW);
    if (code == STRATA_OK && (out_cases_want(all, OUT_CONFLICT) ||
                              out_cases_want(all, OUT_OVERLAP) || out_cases_want(all, OUT_REMOVAL)))
        code = strata_pending_each(all->s, STRATA_PENDING_CONFLICT, 0, add_conflict, all);
    if (code == STRATA_OK && out_cases_want(all, OUT_DOUBT))
        code = find_operations(all, STRATA_OP_IN_DOUBT);
    if (code == STRATA_OK && out_cases_want(all, OUT_APPROVAL))
        code = find_operations(all, STRATA_OP_PROPOSED);
    if (code == STRATA_OK && out_cases_want(all, OUT_COMMAND))
        code = out_command_case_find(all);
    if (code == STRATA_OK && out_cases_want(all, OUT_CYCLE))
        code = out_cycle_cases_find(all);
    if (code == STRATA_OK && out_cases_want(all, OUT_KEY))
        code = out_key_cases_find(all);
    if (code == STRATA_OK && out_cases_want(all, OUT_QUARANTINE))
        code = out_quarantine_cases_find(all);
    if (code == STRATA_OK)
        code = out_request_cases_find(all);
    if (code == STRATA_OK)
        code = out_recurring_cases_find(all);
    if (code == STRATA_OK)
        code = out_landing_cases_find(all);
    if (code == STRATA_OK)
        code = out_budget_cases_find(all);
    return code == STRATA_OK && out_cases_want(all, OUT_SILENT) ? find_silent(all) : code;
}

/* Notes a task that cannot go on, and those that wait for it. */
static int hold_up(strata *s, struct out_case *c, const char *id)
{
    strata_task t;
    int code = id[0] != '\0' ? strata_task_get(s, id, &t) : STRATA_NOT_FOUND;
    if (code != STRATA_OK || (t.finished && strcmp(t.state, "failed") != 0))
        return code == STRATA_NOT_FOUND ? STRATA_OK : code;
    code = note_title(c->held_up, &t);
    return code == STRATA_OK
               ? strata_task_dependents(s, id, OUT_HELD_UP_NAMED, note_task, c->held_up)
               : code;
}

int out_case_weigh(strata *s, struct out_case *c)
{
    json_t *operation = json_object_get(c->evidence, "operation");
    const json_t *claimed = json_object_get(c->evidence, "tasks");
    c->held_up = json_object();
    if (c->kind == OUT_FAILED || c->kind == OUT_REVIEW || c->kind == OUT_QUESTION)
        return strata_task_dependents(s, c->subject, OUT_HELD_UP_NAMED, note_task, c->held_up);
    if (c->kind == OUT_KEY)
        return STRATA_OK;
    if (c->kind == OUT_LANDING)
        return out_landing_case_weigh(s, c);
    if (c->kind == OUT_CYCLE)
        return hold_up(s, c, c->subject);
    int code = operation != NULL ? out_add_description(s, operation) : STRATA_OK;
    if (code == STRATA_OK)
        code = hold_up(s, c, out_json_get(operation, "task"));
    for (size_t i = 0; i < json_array_size(claimed) && code == STRATA_OK; i++)
        code = hold_up(s, c, out_json_get(json_array_get(claimed, i), "id"));
    return code;
}

int out_case_describe(strata *s, struct out_case *c)
{
    c->answers = json_array();
    out_case_set(c, c->evidence, "shown", json_array());
    if (c->kind == OUT_DOUBT || c->kind == OUT_APPROVAL)
        return describe_operation(s, c);
    if (c->kind == OUT_FAILED || c->kind == OUT_REVIEW)
        return describe_task(s, c);
    if (c->kind == OUT_BUDGET || c->kind == OUT_COST)
        return out_budget_case_describe(s, c);
    if (c->kind == OUT_COMMAND)
        return out_command_case_describe(s, c);
    if (c->kind == OUT_CYCLE)
        return out_cycle_case_describe(s, c);
    if (c->kind == OUT_QUESTION || c->kind == OUT_STOPPED)
        return out_request_case_describe(s, c);
    if (c->kind == OUT_RECURRING)
        return out_recurring_case_describe(s, c);
    if (c->kind == OUT_LANDING || c->kind == OUT_UNLANDED)
        return out_landing_case_describe(s, c);
    if (c->kind == OUT_QUARANTINE)
        return out_quarantine_case_describe(s, c);
    if (out_case_is_stop(c))
        return out_stop_case_describe(s, c);
    if (c->kind == OUT_SILENT)
        describe_silent(c);
    else if (c->kind == OUT_KEY)
        out_key_case_describe(c);
    else
        describe_conflict(c);
    return STRATA_OK;
}
