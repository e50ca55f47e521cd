/*
 * export_all.c - all data of a workspace as JSON Lines (docs/reference/import-export.md).
 *
 * Each line is the object that a command's --json gives for that thing, with its "type" in front. A visitor
 * may not call the library. So where a line needs a second call, the names are collected first.
 */
#include "actions/import_export/export.h"

#include "actions/output/budget_output.h"
#include "actions/output/escapes_and_times.h"
#include "actions/output/evidence.h"
#include "actions/output/task_output.h"
#include "api/internal/front_sharing.h"
#include "base/util/text_scan.h"
#include "engine/core/own_entities.h"
#include "engine/core/record.h"

#define FORMAT_VERSION 1

struct full_export {
    strata *s;
    FILE *out;
    struct export_counts *counts;
    json_t *files;   /* their entities, as keys */
    json_t *message; /* the task or message whose attributes are being read */
    char entity[STRATA_NAME_SIZE_MAX + 1];
};

/* Takes the object. */
static int put(struct full_export *x, const char *type, json_t *object)
{
    json_t *line = json_pack("{s:s}", "type", type);
    if (json_object_update_new(line, object) != 0)
        json_decrefp(&line);
    return export_line(x->out, x->counts, line);
}

static int note_name(json_t *names, const char *name)
{
    return json_object_set_new(names, name, json_true()) == 0 ? STRATA_OK : STRATA_NO_MEMORY;
}

static int put_workspace(struct full_export *x)
{
    strata_status status;
    int code = strata_status_get(x->s, &status);
    if (code != STRATA_OK)
        return code;
    return put(x, "workspace",
               json_pack("{s:i,s:s,s:s,s:s,s:s,s:o}", "format", FORMAT_VERSION, "workspace",
                         status.workspace, "replica", status.replica, "name", status.name,
                         "version", strata_version(), "time", out_json_time(out_now_ms())));
}

/* --- facts and messages ----------------------------------------------------------------------- */

static int end_message(struct full_export *x)
{
    json_auto_t *message = x->message;
    x->message = NULL;
    return json_object_get(message, "text") != NULL ? put(x, "message", json_incref(message))
                                                    : STRATA_OK;
}

static json_t *add_to_message(json_t *message, const char *attribute, const strata_item *item)
{
    static const char *const texts[] = {"to", "data", NULL};
    static const char *const flags[] = {"question", "acknowledged", NULL};
    if (st_text_is_one_of(st_str_of(attribute), texts))
        return out_json_set(message, attribute, out_json_text(item->value, item->value_size));
    if (st_text_is_one_of(st_str_of(attribute), flags))
        return out_json_set(message, attribute, json_true());
    if (strcmp(attribute, "answers") == 0)
        return out_json_set(message, attribute, out_json_task_name(item->value));
    if (strcmp(attribute, "message") != 0)
        return message;

    message = out_json_set(message, "from", json_string(item->agent));
    message = out_json_set(message, "time", out_json_time(item->time_ms));
    return out_json_set(message, "text", out_json_text(item->value, item->value_size));
}

static int visit_numbered(struct full_export *x, const strata_attribute *a)
{
    if (strcmp(x->entity, a->entity) != 0) {
        int code = end_message(x);
        if (code != STRATA_OK)
            return code;

        (void)snprintf(x->entity, sizeof x->entity, "%s", a->entity);
        x->message = json_pack("{s:o,s:n,s:b,s:n,s:b}", "seq", out_json_task_name(a->entity),
                               "data", "question", false, "answers", "acknowledged", false);
    }
    if (a->present && a->shown != NULL)
        x->message = add_to_message(x->message, a->attribute, a->shown);
    return x->message != NULL ? STRATA_OK : STRATA_NO_MEMORY;
}

static bool is_file(const char *entity)
{
    return !st_entity_is_file_data(entity) && !out_ends_with(entity, "/");
}

static int visit_attribute(void *arg, const strata_attribute *a)
{
    struct full_export *x = arg;
    const struct st_own_entity *own = st_own_entity(st_str_of(a->entity));
    int kind = strata_entity_kind(a->entity);
    if (kind == STRATA_ENTITY_NUMBERED)
        return visit_numbered(x, a);
    if (kind != STRATA_ENTITY_FACT)
        return is_file(a->entity) ? note_name(x->files, a->entity) : STRATA_OK;

    bool is_wanted = (a->present || a->pending) && (own == NULL || own->exported);
    return is_wanted ? put(x, "fact", out_json_attribute(a)) : STRATA_OK;
}

static int visit_counter(void *x, const char *name, int64_t total)
{
    return put(x, "counter", json_pack("{s:s,s:I}", "name", name, "total", (json_int_t)total));
}

static int put_facts_and_messages(struct full_export *x)
{
    /* An empty file has only an absent attribute. */
    const strata_fact_query all = {.size = sizeof all, .with_absent = true};
    int code = strata_fact_each(x->s, &all, visit_attribute, x);
    if (code == STRATA_OK)
        code = end_message(x);
    json_decrefp(&x->message);
    return code == STRATA_OK ? strata_counter_each(x->s, NULL, visit_counter, x) : code;
}

/* --- tasks and files -------------------------------------------------------------------------- */

static int note_task(void *ids, const strata_task *t)
{
    return note_name(ids, t->id);
}

static int put_tasks(struct full_export *x)
{
    json_auto_t *ids = json_object();
    const strata_task_query all = {.size = sizeof all, .view = STRATA_TASKS_ALL};
    int code = strata_task_each(x->s, &all, note_task, ids);
    if (code == STRATA_OK)
        code = strata_recurring_each(x->s, note_task, ids);

    for (void *at = json_object_iter(ids); at != NULL && code == STRATA_OK;
         at = json_object_iter_next(ids, at)) {
        strata_task_details details = {.size = sizeof details};
        code = strata_task_describe(x->s, json_object_iter_key(at), 0, &details);
        if (code == STRATA_OK)
            code = put(x, "task", out_json_task_details(&details));
    }
    return code;
}

static int put_file(struct full_export *x, const char *entity)
{
    ST_AUTO(st_buf_release) struct st_buf bytes = st_buf_new();
    struct st_stored_file file = {0};
    int code = st_stored_file_read(x->s, entity, &file, &bytes);
    if (code != STRATA_OK && code != STRATA_NOT_FOUND)
        return code;
    if (!file.was_created)
        return STRATA_OK;

    json_t *line = json_pack("{s:s,s:b,s:b}", "path", entity + strlen(ST_DOCUMENT_PREFIX),
                             "deleted", file.is_deleted, "executable", file.is_executable);
    if (code == STRATA_NOT_FOUND) /* the records lack the bytes of a binary file */
        return put(x, "file", line);

    const char *content = bytes.n > 0 ? bytes.p : "";
    json_t *text = memchr(content, '\0', bytes.n) == NULL ? json_stringn(content, bytes.n) : NULL;
    if (text != NULL)
        return put(x, "file", out_json_set(line, "text", text));
    return put(x, "file", out_json_set(line, "base64", out_json_base64(content, bytes.n)));
}

static int put_files(struct full_export *x)
{
    int code = STRATA_OK;
    for (void *at = json_object_iter(x->files); at != NULL && code == STRATA_OK;
         at = json_object_iter_next(x->files, at))
        code = put_file(x, json_object_iter_key(at));
    return code;
}

/* --- the ledger ------------------------------------------------------------------------------- */

static int note_operation(void *keys, const strata_operation *o)
{
    return note_name(keys, o->key);
}

static int put_operation(struct full_export *x, const char *key)
{
    strata_operation operation;
    int code = strata_op_get(x->s, key, &operation);
    if (code != STRATA_OK)
        return code;

    json_auto_t *line = out_json_operation(&operation);
    code = out_add_description(x->s, line);
    if (code == STRATA_OK)
        code = out_add_output(x->s, STRATA_OUTPUT_OPERATION, key, line);
    return code == STRATA_OK ? put(x, "operation", json_incref(line)) : code;
}

static int put_operations(struct full_export *x)
{
    json_auto_t *keys = json_object();
    int code = strata_op_each(x->s, STRATA_OP_UNKNOWN, NULL, 0, note_operation, keys);
    for (void *at = json_object_iter(keys); at != NULL && code == STRATA_OK;
         at = json_object_iter_next(keys, at))
        code = put_operation(x, json_object_iter_key(at));
    return code;
}

static int visit_budget(void *x, const strata_budget *b)
{
    return put(x, "budget", out_json_budget(b));
}

static int put_budgets(struct full_export *x)
{
    return strata_budget_each(x->s, NULL, visit_budget, x);
}

/* A budget that was removed still has its spends, and only the ledger's entries name it. */
struct ledger_reading {
    struct full_export *x;
    json_t *budgets;
};

static int note_budget(void *names, const strata_budget *b)
{
    return note_name(names, b->name);
}

static int visit_command(void *arg, const strata_command *command)
{
    const struct ledger_reading *reading = arg;
    int code = STRATA_OK;
    if (strcmp(command->command, "budget-set") == 0)
        code = note_name(reading->budgets, command->key);
    return code == STRATA_OK ? put(reading->x, "ledger", out_json_command(command)) : code;
}

static int visit_spend(void *x, const strata_spend *spend)
{
    return put(x, "spend", out_json_spend(spend));
}

static int put_entries_and_spends(struct full_export *x)
{
    json_auto_t *budgets = json_object();
    int code = strata_budget_each(x->s, NULL, note_budget, budgets);
    if (code == STRATA_OK)
        code = strata_commands(x->s, 0, 0, visit_command, &(struct ledger_reading){x, budgets});

    for (void *at = json_object_iter(budgets); at != NULL && code == STRATA_OK;
         at = json_object_iter_next(budgets, at)) {
        code = strata_spend_each(x->s, json_object_iter_key(at), visit_spend, x);
        if (code == STRATA_NOT_FOUND)
            code = STRATA_OK;
    }
    return code;
}

/* --- the whole -------------------------------------------------------------------------------- */

static int visit_event(void *x, const strata_event *e)
{
    return e->kind == STRATA_SEEN ? STRATA_OK : put(x, "event", out_json_event(e));
}

static int put_events(struct full_export *x)
{
    uint64_t next;
    return strata_events(x->s, 0, 0, &next, visit_event, x);
}

int export_all(strata *s, FILE *out, struct export_counts *counts)
{
    static int (*const parts[])(struct full_export * x) = {
        put_workspace, put_facts_and_messages, put_tasks, put_files, put_operations,
        put_budgets,   put_entries_and_spends, put_events};

    json_auto_t *files = json_object();
    struct full_export x = {.s = s, .out = out, .counts = counts, .files = files};
    int code = STRATA_OK;
    for (size_t i = 0; code == STRATA_OK && i < sizeof parts / sizeof *parts; i++)
        code = parts[i](&x);
    return code;
}
