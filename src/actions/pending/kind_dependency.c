/* kind_dependency.c - the pending items of dependencies that fit no task or several
 * (engine/markdown/queue_names.h). */
#include "actions/pending/cases_internal.h"
#include "api/internal/attention.h"
#include "engine/markdown/queue_names.h"
#include "engine/markdown/queue_rows.h"

/* --- finding ---------------------------------------------------------------------------------- */

static int note_entries(void *entries, const strata_attribute *a)
{
    for (size_t i = 0; i < a->count; i++) {
        const strata_item *item = &a->items[i];
        if (json_object_set_new(entries, item->value, json_integer((json_int_t)item->time_ms)) != 0)
            return STRATA_NO_MEMORY;
    }
    return STRATA_OK;
}

/* Gives the object a member for each entry, with its time. */
static int read_entries(strata *s, json_t *entries)
{
    strata_fact_query query = {
        .size = sizeof query, .entity = ST_LINES_ENTITY, .attribute = ST_UNCLEAR_ATTRIBUTE};
    return strata_fact_each(s, &query, note_entries, entries);
}

/* A cancelled task frees its dependents, unless its line was deleted. */
static bool is_deleted(strata *s, const char *name)
{
    strata_task t;
    return strata_task_get(s, name, &t) == STRATA_OK &&
           strata_task_stage(&t) == STRATA_STAGE_CANCELLED;
}

bool dependency_any_unclear(strata *s)
{
    json_auto_t *entries = json_object();
    return read_entries(s, entries) == STRATA_OK && json_object_size(entries) > 0;
}

/* The fits that the task still depends on, as a new array. */
static json_t *linked_fits(const strata_task *t, struct st_str fits)
{
    json_t *linked = json_array();
    for (size_t i = 0; i < t->depends_count; i++)
        if (st_queue_lists(fits, st_str_of(t->depends[i])))
            linked = out_json_append(linked, json_string(t->depends[i]));
    return linked;
}

/* The times at which the entries for this task and name were written, as an array in `writes`. */
static json_t *times_of(json_t *writes, struct st_unclear u)
{
    json_auto_t *key = json_sprintf("%.*s %.*s", (int)u.task.n, u.task.p, (int)u.name.n, u.name.p);
    if (json_object_get(writes, json_string_value(key)) == NULL)
        (void)json_object_set_new(writes, json_string_value(key), json_array());
    return json_object_get(writes, json_string_value(key));
}

static int note_write(void *writes, const strata_event *e)
{
    if (e->kind == STRATA_ADD)
        (void)json_array_append_new(times_of(writes, st_unclear_parse(st_str_of(e->value))),
                                    json_integer((json_int_t)e->time_ms));
    return STRATA_OK;
}

/* Each replica writes an entry again when a further task fits. So the first write dates the item. */
static int date_items(struct case_search *all, size_t first)
{
    json_auto_t *writes = json_object();
    int code = st_recent_history(all->s, ST_LINES_ENTITY, ST_UNCLEAR_ATTRIBUTE, note_write, writes);
    for (struct found_case *c = all->list + first; c < all->list + all->count; c++) {
        struct st_unclear u = {.task = st_str_of(c->subject),
                               .name = st_str_of(out_json_get(c->evidence, "name"))};
        const json_t *times = times_of(writes, u);
        for (size_t i = 0; i < json_array_size(times); i++)
            case_add_write(c, (uint64_t)json_integer_value(json_array_get(times, i)));
    }
    return code;
}

/* A task gets one item at a time, even if it has twins or several such dependencies. */
static int add_entry(struct case_search *all, const char *entry, uint64_t since_ms, json_t *listed)
{
    struct st_unclear u = st_unclear_parse(st_str_of(entry));
    if (st_queue_is_single(u.fits) || !st_queue_is_number(u.task))
        return STRATA_OK;

    char id[STRATA_TASK_SIZE];
    (void)snprintf(id, sizeof id, "%.*s", (int)u.task.n, u.task.p);
    const char *why_missing = is_deleted(all->s, u.name.p) ? "deleted" : "unknown";
    strata_task t;
    int code = strata_task_get(all->s, id, &t);
    if (code != STRATA_OK)
        return code == STRATA_NOT_FOUND ? STRATA_OK : code;

    json_auto_t *fits = linked_fits(&t, u.fits);
    bool is_missing = u.fits.n == 0;
    bool is_unclear = is_missing || json_array_size(fits) > 1;
    bool may_start = !t.finished && strata_task_stage(&t) != STRATA_STAGE_HELD;
    if (!is_unclear || !may_start || json_object_get(listed, t.id) != NULL)
        return STRATA_OK;

    (void)json_object_set_new(listed, t.id, json_true());
    return case_add(all, CASE_DEPENDENCY, NULL, t.id, since_ms,
                    out_json_line("task %s waits for %s, which is %s: %s", t.id, u.name.p,
                                  is_missing ? why_missing : "ambiguous", t.title),
                    json_pack("{s:s,s:O}", "name", u.name.p, "fits", fits));
}

int dependency_cases_find(struct case_search *all)
{
    if (!dependency_any_unclear(all->s))
        return STRATA_OK;

    /* Listing tasks first links those that have arrived, which changes the entries. */
    json_auto_t *unused = json_object();
    strata_task_query one = {.size = sizeof one, .view = STRATA_TASKS_BLOCKED, .limit = 1};
    int code = strata_task_each(all->s, &one, case_note_title, unused);

    json_auto_t *entries = json_object();
    json_auto_t *listed = json_object();
    size_t first = all->count;
    if (code == STRATA_OK)
        code = read_entries(all->s, entries);
    for (void *at = json_object_iter(entries); at != NULL && code == STRATA_OK;
         at = json_object_iter_next(entries, at)) {
        uint64_t since_ms = (uint64_t)json_integer_value(json_object_iter_value(at));
        code = add_entry(all, json_object_iter_key(at), since_ms, listed);
    }
    return code == STRATA_OK && all->count > first ? date_items(all, first) : code;
}

/* --- describing ------------------------------------------------------------------------------- */

int dependency_case_weigh(strata *s, struct found_case *c)
{
    return case_blocks_task(s, c, c->subject);
}

/* False: there is no such task. */
static bool show_task(strata *s, struct found_case *c, const char *id)
{
    strata_task t;
    if (strata_task_get(s, id, &t) != STRATA_OK)
        return false;

    char label[STRATA_TASK_SIZE + 8];
    (void)snprintf(label, sizeof label, "task %s", t.id);
    case_show(c, label, t.title);
    return true;
}

static void offer_removal(struct found_case *c, const char *on)
{
    char name[32], label[STRATA_NAME_SIZE_MAX + 32];
    (void)snprintf(name, sizeof name, "remove-%zu", json_array_size(c->answers) + 1);
    (void)snprintf(label, sizeof label, "Do not wait for %s", on);
    struct case_call call = {{"dep", "remove"}, .options = {on}};
    case_offer(c, (struct case_answer[]){{name, label, .call = call}, {0}});
}

static void describe_missing(strata *s, struct found_case *c)
{
    const char *name = out_json_get(c->evidence, "name");
    offer_removal(c, name);

    struct case_answer answer = {"link", "It means that task",
                                 .call = {{"dep", "add"}, .options = {name}}};
    if (is_deleted(s, name))
        answer = (struct case_answer){"reopen", "Reopen it", .call = {{"reopen"}, .subject = name}};
    if (strcmp(name, c->subject) != 0 && show_task(s, c, name))
        case_offer(c, (struct case_answer[]){answer, {0}});
    case_say_meanwhile(c, "It waits until a line with that number or key arrives, and is done.");
}

static void describe_ambiguous(strata *s, struct found_case *c, const json_t *fits)
{
    for (size_t i = 0; i < json_array_size(fits); i++) {
        const char *id = json_string_value(json_array_get(fits, i));
        (void)show_task(s, c, id);
        offer_removal(c, id);
    }
    case_say_meanwhile(c, "It waits for all of these tasks.");
}

int dependency_case_describe(strata *s, struct found_case *c)
{
    const json_t *fits = json_object_get(c->evidence, "fits");
    if (json_array_size(fits) == 0)
        describe_missing(s, c);
    else
        describe_ambiguous(s, c, fits);

    case_offer(c, (struct case_answer[]){{"cancel", "Cancel", .call.command = {"cancel"}}, {0}});
    return STRATA_OK;
}
