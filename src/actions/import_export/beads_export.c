/* beads_export.c - all tasks of a workspace, as issues that the tracker beads accepts (beads.h). */
#include "actions/import_export/beads.h"
#include "actions/import_export/export.h"
#include "actions/output/escapes_and_times.h"
#include "base/util/text_scan.h"
#include "engine/markdown/plan_text.h"
#include "engine/markdown/queue_names.h"
#include "engine/merge/task_merge.h"

#include <stdlib.h>

/* beads refuses a longer title. Bytes. */
#define BEADS_TITLE_SIZE_MAX 500

/* What the export must know of a task before it writes any. */
struct known_task {
    const char *id, *key, *parent;
    const char *state; /* as it is stored; "open" if it is not */
    bool group;
    uint64_t state_ms, changed_ms, imported_ms;
};

enum { BY_ID, BY_KEY };

struct beads_export {
    struct known_task *tasks, *current;
    const json_t *derived; /* of the current task; or NULL */
    size_t count, cap;
    struct st_map numbers; /* the index of a task plus one */
    struct st_arena texts;
    bool no_memory;
    FILE *out;
    struct export_counts *counts;
};

/* --- the first pass --------------------------------------------------------------------------- */

static const char *keep(struct beads_export *x, const char *text)
{
    const char *copy = st_arena_text(&x->texts, st_str_of(text));
    x->no_memory |= copy == NULL;
    return copy != NULL ? copy : "";
}

static int collect_task(void *arg, const strata_task *t)
{
    struct beads_export *x = arg;
    if (!st_grow(&x->tasks, &x->cap, x->count + 1, sizeof *x->tasks))
        return STRATA_NO_MEMORY;
    struct known_task *k = &x->tasks[x->count++];
    *k = (struct known_task){.id = keep(x, t->id),
                             .key = keep(x, t->key),
                             .parent = keep(x, t->parent),
                             .state = "open",
                             .group = t->group,
                             .state_ms = t->created_ms};
    *st_map_at(&x->numbers, BY_ID, st_str_of(k->id)) = x->count;
    if (k->key[0] != '\0')
        *st_map_at(&x->numbers, BY_KEY, st_str_of(k->key)) = x->count;
    return x->numbers.failed ? STRATA_NO_MEMORY : 0;
}

static int collect_field(void *arg, const strata_attribute *a)
{
    struct beads_export *x = arg;
    struct known_task *k = x->current;
    if (strcmp(a->attribute, ST_IMPORT_BASE_FIELD) == 0)
        return 0; /* it is no part of the issue */

    for (size_t i = 0; i < a->count; i++)
        if (a->items[i].time_ms > k->changed_ms)
            k->changed_ms = a->items[i].time_ms;
    if (a->shown != NULL && strcmp(a->attribute, "beads") == 0)
        k->imported_ms = a->shown->time_ms;
    if (a->shown != NULL && a->shown->value_size > 0 && strcmp(a->attribute, "state") == 0) {
        k->state = keep(x, a->shown->value);
        k->state_ms = a->shown->time_ms;
    }
    return 0;
}

static int collect_fields(struct beads_export *x, strata *s, struct known_task *k)
{
    char entity[STRATA_TASK_SIZE + 1];
    strata_fact_query query = {.size = sizeof query, .entity = entity, .with_absent = true};
    (void)snprintf(entity, sizeof entity, "#%s", k->id);
    x->current = k;
    return strata_fact_each(s, &query, collect_field, x);
}

static struct known_task *find(const struct beads_export *x, size_t by, const char *name)
{
    size_t number = st_map_get(&x->numbers, by, st_str_of(name));
    return number != 0 ? &x->tasks[number - 1] : NULL;
}

/* The import of another workspace's export leaves keys of the same form. */
static void make_key(struct beads_export *x, struct known_task *k)
{
    ST_AUTO(st_buf_release) struct st_buf made = st_buf_new();
    st_buf_printf(&made, BEADS_MADE_PREFIX "%s", k->id);
    while (!made.failed && find(x, BY_KEY, made.p) != NULL)
        st_buf_printf(&made, BEADS_MADE_ENDING);

    x->no_memory |= made.failed;
    k->key = keep(x, made.failed ? "" : made.p);
    *st_map_at(&x->numbers, BY_KEY, st_str_of(k->key)) = (size_t)(k - x->tasks) + 1;
    x->no_memory |= x->numbers.failed;
}

/* --- fields ----------------------------------------------------------------------------------- */

static void put(struct beads_export *x, json_t *o, const char *key, json_t *value)
{
    x->no_memory |= json_object_set_new(o, key, value) != 0;
}

static void put_time(struct beads_export *x, json_t *o, const char *key, uint64_t ms)
{
    char stamp[OUT_STAMP_SIZE];
    out_stamp(ms, stamp);
    put(x, o, key, json_string(stamp));
}

/* Leaves a null or an empty text as it came. */
static void remove_text(json_t *o, const char *key)
{
    if (out_json_get(o, key)[0] != '\0')
        (void)json_object_del(o, key);
}

static void put_texts(struct beads_export *x, json_t *o, const strata_task *t)
{
    size_t size = BEADS_TITLE_SIZE_MAX;
    if (t->data_size > 0)
        put(x, o, "description", json_stringn(t->data, t->data_size));
    if (strlen(t->title) <= size)
        return;
    size = st_text_cut(st_str_of(t->title), size).n;
    put(x, o, "title", json_stringn(t->title, size));
    put(x, o, "description",
        json_sprintf("%s%s%s", t->title, t->data_size > 0 ? "\n\n" : "", t->data));
}

static void put_defer_until(struct beads_export *x, json_t *o, const strata_task *t)
{
    uint64_t was = 0, derived = 0;
    bool strict, taken = json_object_del(o, BEADS_TIME_TAKEN) == 0;
    (void)beads_time(out_json_get(o, "defer_until"), &was, &strict);
    if (beads_time(out_json_get(x->derived, "not_before"), &derived, &strict) &&
        derived == t->not_before_ms)
        return;

    if (t->not_before_ms != was && t->not_before_ms != 0)
        put_time(x, o, "defer_until", t->not_before_ms);
    else if (t->not_before_ms != was && taken)
        remove_text(o, "defer_until");
}

static void put_new_status(struct beads_export *x, json_t *o, const char *state)
{
    json_t *labels = json_object_get(o, "labels");
    put(x, o, "status", json_string(beads_status_for(state)));
    for (size_t i = json_array_size(labels); i-- > 0;)
        if (st_text_starts(st_str_of(json_string_value(json_array_get(labels, i))),
                           BEADS_STATE_LABEL))
            (void)json_array_remove(labels, i);
    if (strcmp(beads_state_of(o, x->current->group), state) == 0)
        return;
    if (!json_is_array(labels))
        put(x, o, "labels", json_array());
    x->no_memory |= json_array_append_new(json_object_get(o, "labels"),
                                          json_sprintf(BEADS_STATE_LABEL "%s", state)) != 0;
}

static void put_end(struct beads_export *x, json_t *o, const strata_task *t)
{
    static const char *const of_old_end[] = {"closed_at",  "close_reason", "closed_by_session",
                                             "deleted_at", "deleted_by",   "delete_reason"};
    for (size_t i = 0; i < sizeof of_old_end / sizeof *of_old_end; i++)
        remove_text(o, of_old_end[i]);
    /* A result stays out: beads would take a word such as "error" in it for a failure. */
    if (t->finished && strata_task_stage(t) != STRATA_STAGE_DONE)
        put(x, o, "close_reason",
            json_sprintf("%s%s%s", t->state, t->reason[0] != '\0' ? ": " : "", t->reason));
}

/* The status that the issue came with stays, if it still means what the task is. */
static void put_status(struct beads_export *x, json_t *o, const strata_task *t)
{
    const char *state = t->finished ? t->state : x->current->state;
    bool is_derived = strcmp(state, out_json_get(x->derived, "state")) == 0;
    if (is_derived || strcmp(beads_status_for(state), "open") == 0)
        state = strata_task_stage(t) == STRATA_STAGE_CLAIMED ? "in_progress" : "open";
    if (out_json_get(o, "status")[0] == '\0' || strcmp(beads_state_of(o, t->group), state) != 0) {
        put_new_status(x, o, state);
        put_end(x, o, t);
    } else if (t->finished && strcmp(out_json_get(o, "status"), state) == 0) {
        put_new_status(x, o, state); /* the file had one of our states */
    }
    if (!t->finished)
        remove_text(o, "closed_at");
    else if (strcmp(out_json_get(o, "status"), "closed") == 0 &&
             out_json_get(o, "closed_at")[0] == '\0')
        put_time(x, o, "closed_at", x->current->state_ms);
}

/* --- dependencies ----------------------------------------------------------------------------- */

static bool is_part_of(const struct beads_export *x, const struct known_task *k,
                       const struct known_task *group)
{
    for (int level = 0; level < BEADS_LEVELS_MAX; level++) {
        k = find(x, BY_ID, k->parent);
        if (k == NULL || !k->group)
            return false;
        if (k == group)
            return true;
    }
    return false;
}

/* Scopes of a map of the tasks that one task is linked to, by id. ID_LISTED has the ids of issues. */
enum { DEPENDS, LISTED, GATED, PARENT_LISTED, ID_LISTED };

/* Whether a dependency that the issue came with still holds. Notes what it stands for. */
static bool still_holds(const struct beads_export *x, struct st_map *linked, const char *type,
                        const struct known_task *on, bool first_parent)
{
    const struct known_task *k = x->current;
    struct st_str id = st_str_of(on->id);
    if (strcmp(type, "waits-for") == 0) {
        *st_map_at(linked, GATED, id) = 1;
        *st_map_at(linked, LISTED, id) = 1;
    }
    if (strcmp(type, "parent-child") == 0)
        *st_map_at(linked, PARENT_LISTED, id) = 1;
    if (!beads_is_blocking(type))
        return !first_parent || strcmp(k->parent, on->id) == 0;
    *st_map_at(linked, LISTED, id) = 1;
    const char *status = beads_status_for(on->state);
    bool is_pinned = strcmp(status, "pinned") == 0;
    bool needs_no_link = is_part_of(x, k, on) || is_part_of(x, on, k) || is_pinned;
    return st_map_get(linked, DEPENDS, id) != 0 || needs_no_link;
}

/* A task may not have arrived yet, or be known only by a name. */
static const char *issue_id_of(const struct beads_export *x, const char *id)
{
    const struct known_task *on = find(x, BY_ID, id);
    struct st_str name = st_str_of(id);
    st_take_text(&name, ST_MISSING_ID);
    return on != NULL ? on->key : name.p;
}

static void add_dependency(struct beads_export *x, json_t *list, const char *id, const char *type)
{
    json_t *one = json_pack("{s:s,s:s,s:s}", "issue_id", x->current->key, "depends_on_id",
                            issue_id_of(x, id), "type", type);
    x->no_memory |= json_array_append_new(list, one) != 0;
}

static void put_dependencies(struct beads_export *x, json_t *o, const strata_task *t)
{
    json_t *had = json_object_get(o, "dependencies");
    json_auto_t *list = json_array();
    struct st_map linked = {0};
    for (size_t i = 0; i < t->depends_count; i++)
        *st_map_at(&linked, DEPENDS, st_str_of(t->depends[i])) = 1;
    for (size_t i = 0, parents = 0; i < json_array_size(had); i++) {
        json_t *one = json_array_get(had, i);
        const char *type = out_json_get(one, "type");
        const struct known_task *on = find(x, BY_KEY, out_json_get(one, "depends_on_id"));
        bool first_parent = strcmp(type, "parent-child") == 0 && parents++ == 0;
        if (on == NULL || strcmp(type, "conditional-blocks") == 0)
            *st_map_at(&linked, ID_LISTED, st_str_of(out_json_get(one, "depends_on_id"))) = 1;
        if (on == NULL || still_holds(x, &linked, type, on, first_parent))
            x->no_memory |= json_array_append(list, one) != 0;
    }
    for (size_t i = 0; i < t->depends_count; i++) {
        const struct known_task *on = find(x, BY_ID, t->depends[i]);
        const char *issue_id = issue_id_of(x, t->depends[i]);
        bool is_listed = st_map_get(&linked, LISTED, st_str_of(t->depends[i])) != 0 ||
                         st_map_get(&linked, ID_LISTED, st_str_of(issue_id)) != 0;
        bool is_gated = on != NULL && st_map_get(&linked, GATED, st_str_of(on->parent)) != 0;
        bool is_derived = json_object_get(json_object_get(x->derived, "depends"), issue_id) != NULL;
        if (!is_listed && !is_gated && !is_derived)
            add_dependency(x, list, t->depends[i], "blocks");
    }
    if (t->parent[0] != '\0' && st_map_get(&linked, PARENT_LISTED, st_str_of(t->parent)) == 0)
        add_dependency(x, list, t->parent, "parent-child");
    if (json_array_size(list) > 0 || json_is_array(had))
        put(x, o, "dependencies", json_incref(list));
    x->no_memory |= !st_map_release(&linked);
}

/* --- the second pass -------------------------------------------------------------------------- */

static int put_task(void *arg, const strata_task *t)
{
    struct beads_export *x = arg;
    const struct known_task *k = x->current = find(x, BY_ID, t->id);
    if (k == NULL) /* it was added after the export began */
        return 0;
    json_auto_t *rest = json_loadb(t->imported, t->imported_size, 0, NULL);
    json_t *o =
        json_pack("{s:s,s:s,s:i}", "id", k->key, "title", t->title, "priority", t->priority);
    x->no_memory |= json_is_object(rest) && json_object_update_missing(o, rest) != 0;
    x->derived = json_object_get(rest, BEADS_DERIVED);
    (void)json_object_del(o, BEADS_DERIVED);
    put_texts(x, o, t);
    if (strata_task_value(t, ST_IN_PLAN_FIELD)[0] != '\0')
        put(x, o, ST_IN_PLAN_EXPORTED, json_string(strata_task_value(t, ST_IN_PLAN_FIELD)));
    put_defer_until(x, o, t);
    put_status(x, o, t);
    put_dependencies(x, o, t);
    if (t->group || out_json_get(o, "issue_type")[0] == '\0')
        put(x, o, "issue_type", json_string(t->group ? "epic" : "task"));
    if (rest == NULL)
        put_time(x, o, "created_at", t->created_ms);
    /* beads takes the version of an issue that has the later time. */
    if (k->changed_ms > k->imported_ms)
        put_time(x, o, "updated_at", k->changed_ms);
    return export_line(x->out, x->counts, o);
}

int export_beads(strata *s, FILE *out, struct export_counts *counts)
{
    struct beads_export x = {.out = out, .counts = counts};
    strata_task_query q = {.size = sizeof q, .view = STRATA_TASKS_ALL};
    int code = strata_task_each(s, &q, collect_task, &x);
    for (size_t i = 0; i < x.count; i++)
        if (x.tasks[i].key[0] == '\0')
            make_key(&x, &x.tasks[i]);
    for (size_t i = 0; code == STRATA_OK && i < x.count; i++)
        code = collect_fields(&x, s, &x.tasks[i]);
    if (code == STRATA_OK)
        code = strata_task_each(s, &q, put_task, &x);
    free(x.tasks);
    st_map_release(&x.numbers);
    st_arena_reset(&x.texts);
    return x.no_memory ? STRATA_NO_MEMORY : code;
}
