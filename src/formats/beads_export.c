/* beads_export.c - all tasks of a workspace, as the tracker beads keeps them (beads.c). */
#include "formats/export.h"
#include "formats/task_items.h"

struct beads_export {
    json_t *key_of_id, *keys; /* objects, as a map and a set */
    FILE *out;
    struct export_counts *counts;
};

static const char *key_of(void *arg, const char *id)
{
    const struct beads_export *x = arg;
    const char *key = json_string_value(json_object_get(x->key_of_id, id));
    return key != NULL ? key : id; /* not here: what waits for it has at least its name */
}

static bool is_known(void *arg, const char *key)
{
    const struct beads_export *x = arg;
    return json_object_get(x->keys, key) != NULL;
}

static int collect_key(void *arg, const strata_task *t)
{
    struct beads_export *x = arg;
    json_t *key = t->key[0] != '\0' ? json_string(t->key) : json_sprintf("strata-%s", t->id);
    bool kept = json_object_set_new(x->key_of_id, t->id, key) == 0 &&
                json_object_set_new(x->keys, json_string_value(key), json_true()) == 0;
    return kept ? 0 : STRATA_NO_MEMORY;
}

static int put_task(void *arg, const strata_task *t)
{
    struct beads_export *x = arg;
    const struct task_names names = {key_of, is_known, x};
    return export_line(x->out, x->counts, task_beads_object(t, &names));
}

int export_beads(strata *s, FILE *out, struct export_counts *counts)
{
    struct beads_export x = {json_object(), json_object(), out, counts};
    strata_task_query q = {.size = sizeof q, .view = STRATA_TASKS_ALL};
    int code = strata_task_each(s, &q, collect_key, &x);
    if (code == STRATA_OK)
        code = strata_task_each(s, &q, put_task, &x);
    json_decref(x.key_of_id);
    json_decref(x.keys);
    return code;
}
