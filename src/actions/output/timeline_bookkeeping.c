/* timeline_bookkeeping.c - see timeline_bookkeeping.h. */
#include "actions/output/timeline_bookkeeping.h"

#include "base/util/text_scan.h"
#include "engine/core/own_entities.h"
#include "engine/core/stored_phrases.h"
#include "engine/eventual/merge_items.h"

/* Each of Strata's messages repeats what an entry of its task says. The task's name stands between the two texts. */
static const struct {
    const char *before, *after;
} notices[] = {
    {ST_PHRASE_TASK, " " ST_PHRASE_NOT_LANDED},
    {ST_PHRASE_COMMENT, ": "},
    {ST_PHRASE_REJECTION, ": "},
    {ST_PHRASE_TAKEOVER, ". "},
    {ST_PHRASE_HANDOVER, " over to you"},
};

static bool is_notice(const char *message)
{
    for (size_t i = 0; i < sizeof notices / sizeof *notices; i++) {
        if (!st_text_starts(st_str_of(message), notices[i].before))
            continue;

        const char *task = message + strlen(notices[i].before);
        const char *rest = task + strcspn(task, " :.");
        if (strspn(task, "0123456789") > 0 && st_text_starts(st_str_of(rest), notices[i].after))
            return true;
    }
    return false;
}

bool out_event_is_automatic(const strata_event *e)
{
    /* A save carries the open conflicts of its file, whoever its author is. */
    if (strata_entity_kind(e->entity) == STRATA_ENTITY_DOCUMENT)
        return strstr(e->attribute, STRATA_MERGE_MARK) != NULL &&
               !st_text_starts(st_str_of(e->value), "settled ");
    if (strcmp(e->attribute, "message") == 0)
        return is_notice(e->value);

    /* A job of a run stores its limit of attempts in each task that has none. */
    return strcmp(e->attribute, "attempts") == 0 && e->first && strstr(e->agent, "-job-") != NULL;
}

/* The key is "work-TASK-RUN". The operation is "committed" also after a crash. */
bool out_entry_books_attempt(const json_t *entry)
{
    struct st_str key = st_str_of(out_json_get(entry, "key"));
    if (!out_json_has(entry, "kind", "operation") || !st_take_text(&key, "work-"))
        return false;

    const char *run = strrchr(key.p, '-');
    bool names_task = strspn(key.p, "0123456789") > 0;
    bool names_run = run != NULL && run[1 + strspn(run + 1, "0123456789abcdef")] == '\0';
    bool is_usual = out_json_has(entry, "action", "proposed") ||
                    out_json_has(entry, "action", "started") ||
                    out_json_has(entry, "action", "committed");
    return names_task && names_run && is_usual;
}

bool out_entity_is_own_data(const char *entity)
{
    static const char *const starts[] = {
        ST_LAYOUT_ENTITY,   ST_LINES_ENTITY,       ST_PLANS_ENTITY,   ST_DELETIONS_ENTITY,
        ST_APPENDED_ENTITY, ST_REPLICAS_ENTITY,    ST_RETIRED_ENTITY, ST_SCHEDULE_ENTITY,
        ST_REMARKS_ENTITY,  ST_COST_COUNTER_PREFIX};
    for (size_t i = 0; i < sizeof starts / sizeof *starts; i++)
        if (st_text_starts(st_str_of(entity), starts[i]))
            return true;
    return false;
}

static bool is_own_fact(const json_t *entry)
{
    bool is_pause = out_json_has(entry, "action", "paused") ||
                    out_json_has(entry, "action", "stopped") ||
                    out_json_has(entry, "action", "resumed");
    return !is_pause && st_own_entity(st_str_of(out_json_get(entry, "entity"))) != NULL;
}

bool out_entry_is_internal(const json_t *entry, bool is_automatic)
{
    if (out_json_has(entry, "kind", "message"))
        return is_automatic || out_json_has(entry, "action", "read");
    if (out_json_has(entry, "kind", "task"))
        return is_automatic && out_json_has(entry, "action", "changed");
    if (out_json_has(entry, "kind", "fact"))
        return is_own_fact(entry);
    if (out_json_has(entry, "kind", "file"))
        return out_json_has(entry, "agent", ST_REPAIR_AGENT) || is_automatic;
    if (out_json_has(entry, "kind", "copy"))
        return out_json_has(entry, "action", "updated");
    return out_json_has(entry, "kind", "lock") || out_json_has(entry, "kind", "reservation") ||
           out_entry_books_attempt(entry);
}
