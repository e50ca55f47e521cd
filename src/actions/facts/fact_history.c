/* fact_history.c - the action `history`. */
#include "actions/facts/fact_params.h"

#include "actions/output/event_text.h"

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

static int history(struct action_call *call)
{
    const char *entity = action_text(call, &param_entity);
    const char *attribute = action_text(call, &param_attribute_or_all);
    int code =
        strata_history(call->s, entity, attribute, action_list_limit(call), list_write, call);
    if (code != STRATA_OK && code != STRATA_NOT_FOUND)
        return code;

    if (call->out == NULL)
        return action_pack(call, "{s:o,s:b}", "events", action_list_json(call), "more", call->more);

    if (call->more)
        action_note(call, "there is more; --limit N prints more, --limit 0 all");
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
        .summary = "list the writes to an entity or an attribute, newest first",
        .examples = {{"strata history api port", "one attribute"},
                     {"strata history api", "one entity"}},
    },
    {0},
};
