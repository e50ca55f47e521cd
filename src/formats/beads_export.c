/* beads_export.c - all tasks of a workspace, as the tracker beads keeps them (beads.c). */
#include "formats/export.h"

struct beads_export {
    struct task_names names;
    FILE *out;
    struct export_counts *counts;
};

static int collect_key(void *arg, const strata_task *t)
{
    struct beads_export *x = arg;
    json_t *key = t->key[0] != '\0' ? json_string(t->key) : json_sprintf("strata-%s", t->id);
    bool kept = json_object_set_new(x->names.key_of_id, t->id, key) == 0 &&
                json_object_set_new(x->names.keys, json_string_value(key), json_true()) == 0;
    return kept ? 0 : STRATA_NO_MEMORY;
}

static int put_task(void *arg, const strata_task *t)
{
    struct beads_export *x = arg;
    return export_line(x->out, x->counts, task_beads_object(t, &x->names));
}

int export_beads(strata *s, FILE *out, struct export_counts *counts)
{
    struct beads_export x = {{json_object(), json_object()}, out, counts};
    strata_task_query q = {.size = sizeof q, .view = STRATA_TASKS_ALL};
    int code = strata_task_each(s, &q, collect_key, &x);
    if (code == STRATA_OK)
        code = strata_task_each(s, &q, put_task, &x);
    json_decref(x.names.key_of_id);
    json_decref(x.names.keys);
    return code;
}
