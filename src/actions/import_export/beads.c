/* beads.c - the statuses and times of the tracker beads. */
#include "actions/import_export/beads.h"

#include "base/pure/rfc3339.h"
#include "engine/causal/task.h"

#include <stdlib.h>

bool beads_is_blocking(const char *type)
{
    return strcmp(type, "blocks") == 0 || strcmp(type, "blocked-by") == 0;
}

const char *beads_status_for(const char *state)
{
    static const char *const statuses[][2] = {
        {"open", "open"},          {BEADS_IF_FAILED, "open"}, {"done", "closed"},
        {"failed", "closed"},      {"cancelled", "closed"},   {"in_progress", "in_progress"},
        {"review", "in_progress"}, {"deferred", "deferred"},  {"pinned", "pinned"},
        {"hooked", "hooked"}};
    for (size_t i = 0; i < sizeof statuses / sizeof *statuses; i++)
        if (strcmp(state, statuses[i][0]) == 0)
            return statuses[i][1];
    return "blocked";
}

const char *beads_state_of(const json_t *issue, bool is_group)
{
    const char *status = out_json_get(issue, "status");
    const json_t *labels = json_object_get(issue, "labels");
    for (size_t i = 0; i < json_array_size(labels); i++) {
        struct st_str label = st_str_of(json_string_value(json_array_get(labels, i)));
        /* If the status has changed in beads since, the label is out of date. */
        if (st_take_text(&label, BEADS_STATE_LABEL) && label.n > 0 &&
            strcmp(beads_status_for(label.p), status) == 0)
            return label.p;
    }
    bool timed = strcmp(status, "deferred") == 0 && out_json_get(issue, "defer_until")[0] != '\0';
    if (status[0] == '\0' || timed)
        return "open";
    if (strcmp(status, "closed") == 0)
        return "done";
    if (strcmp(status, "tombstone") == 0)
        return "cancelled";

    /* A state that holds a group holds its parts too. In beads, only "deferred" does that. */
    bool is_hold = st_task_state_of(st_str_of(status)) == ST_TASK_HELD;
    return is_group && is_hold && strcmp(status, "deferred") != 0 ? "open" : status;
}

/* A dump of beads' database has 1 for true. */
static bool has_flag(const json_t *issue, const char *name)
{
    const json_t *flag = json_object_get(issue, name);
    return json_is_true(flag) || json_integer_value(flag) != 0;
}

/* A kind without a flag is a type of issue. */
static const struct record_kind {
    const char *word, *flag;
} record_kinds[] = {
    {"agent", NULL},         {"gate", NULL},
    {"merge-request", NULL}, {"message", NULL},
    {"molecule", NULL},      {"rig", NULL},
    {"role", NULL},          {"ephemeral", "ephemeral"},
    {"ephemeral", "wisp"},   {"template", "is_template"},
    {"pinned", "pinned"},    {0},
};

const char *beads_kind_of_record(const json_t *issue)
{
    for (const struct record_kind *kind = record_kinds; kind->word != NULL; kind++) {
        bool fits = kind->flag != NULL ? has_flag(issue, kind->flag)
                                       : out_json_has(issue, "issue_type", kind->word);
        if (fits)
            return kind->word;
    }
    return NULL;
}

bool beads_is_kind_of_record(const char *word)
{
    for (const struct record_kind *kind = record_kinds; kind->word != NULL; kind++)
        if (strcmp(word, kind->word) == 0)
            return true;
    return false;
}

void beads_keep_rest(struct import *im, const json_t *rest, strata_task_item *item)
{
    char *text = json_dumps(rest, JSON_COMPACT | JSON_PRESERVE_ORDER);
    import_allocated(im, text != NULL);
    item->imported = import_keep(im, st_str_of(text));
    item->imported_size = strlen(item->imported);
    free(text);
}

/* --- times ------------------------------------------------------------------------------------ */

bool beads_time(const char *text, uint64_t *ms, bool *strict)
{
    struct st_rfc3339 t;
    if (!st_rfc3339_read(st_str_of(text), &t) || !st_rfc3339_is_in_range(&t, 23))
        return false;

    /* The reader of Go knows no small letters and no leap second. */
    bool has_usual_clock = t.separator == 'T' && t.has_seconds && t.second < 60;
    *strict = has_usual_clock && st_rfc3339_has_strict_zone(&t) && t.zone.p[0] != 'z';

    int64_t at = st_rfc3339_ms(&t);
    int64_t end = st_date_days((struct st_date){10000, 1, 1}) * 86400000 - 1;
    *ms = (uint64_t)(at < 0 ? 0 : at < end ? at : end);
    return true;
}
