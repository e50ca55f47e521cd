/* fact_history.c - the action `history`. */
#include "actions/facts/fact_params.h"

#include "actions/output/event_text.h"
#include "actions/output/file_changes.h"
#include "engine/core/record.h"

static int list_write(void *arg, const strata_event *event)
{
    struct action_call *call = arg;
    if (!action_list_next(call))
        return 1;

    if (call->out == NULL) {
        json_t *entry = out_json_event(event);
        return action_list_append(call,
                                  out_json_set(entry, "current", json_boolean(event->current)));
    }

    out_put_event(call->out, event);
    say_line(call->out, " (%s%s)", say_origin(event->agent, event->replica, event->time_ms).text,
             event->current ? ", current" : "");
    return 0;
}

static int list_writes(struct action_call *call, const char *entity)
{
    const char *attribute = action_text(call, &param_attribute_or_all);
    int code =
        strata_history(call->s, entity, attribute, action_list_limit(call), list_write, call);
    return code == STRATA_NOT_FOUND ? STRATA_OK : code;
}

static int list_file_writes(void *call, const struct st_shared_file *file)
{
    return list_writes(call, action_format(call, ST_DOCUMENT_PREFIX "%s", file->path));
}

/* A program gets the events that it would get for file:PATH. */
static int list_file(struct action_call *call, const char *given)
{
    if (call->out == NULL)
        return st_shared_file_each(call->s, given, list_file_writes, call);

    json_auto_t *changes = json_array();
    struct out_changes_query query = {.given = given, .limit = action_limit(call)};
    int code = out_file_versions(call->s, &query, changes, &call->more);
    out_put_file_changes(call->s, call->out, changes);
    call->listed = json_array_size(changes);
    return code;
}

static int history(struct action_call *call)
{
    const char *entity = action_text(call, &param_entity);
    int code = list_writes(call, entity);

    /* An access token is checked against the entity's name, and its holder has no directory here. */
    bool may_be_file = code == STRATA_OK && call->listed == 0 && call->caller.secret == NULL &&
                       !action_given(call, &param_attribute_or_all);
    if (may_be_file && st_path_has_history(call->s, entity))
        code = list_file(call, entity);

    bool is_view = may_be_file && code == STRATA_NOT_FOUND;
    if (code != STRATA_OK && !is_view)
        return code;

    if (call->out == NULL)
        return action_pack(call, "{s:o,s:b}", "events", action_list_json(call), "more", call->more);

    if (call->more)
        action_note(call, "there is more; --limit N prints more, --limit 0 all");
    else if (is_view)
        action_note(call, "%s; %s", strata_last_error(call->s)->message,
                    strata_last_error(call->s)->hint);
    else if (call->listed == 0)
        action_note(call, "no writes are recorded for that");
    return STRATA_OK;
}

const struct action history_actions[] = {
    {
        .name = "history",
        .params = {&param_entity, &param_attribute_or_all, &param_limit},
        .offered = TO_CLI | TO_PAGE | TO_HTTP,
        .reads = true,
        .run = history,
        .summary = "list the writes to an entity, an attribute or a shared file, newest first",
        .examples = {{"strata history api port", "one attribute"},
                     {"strata history api", "one entity"},
                     {"strata history plan.md", "the versions of a file, as diffs"}},
    },
    {0},
};
