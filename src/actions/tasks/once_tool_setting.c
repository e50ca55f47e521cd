/* once_tool_setting.c - see once_tool_setting.h. */
#include "actions/tasks/once_tool_setting.h"

#include "actions/tasks/task_answers.h"
#include "engine/core/once_tool_mark.h"

const struct param param_once_tool = {
    .name = "once_tool",
    .option = "--once-tool",
    .placeholder = "TOOL",
    .help = "agents' calls of this tool must not run twice; * stands for any text",
    .type = PARAM_WORD,
};
const struct param param_tool_key_from = {
    .name = "key_from",
    .option = "--key-from",
    .placeholder = "NAME[,NAME]",
    .help = "the arguments that tell its calls apart; default: all",
    .type = PARAM_WORD,
    .traits = PARAM_LIST,
};
const struct param param_tool_only_with_key = {
    .name = "only_with_key",
    .option = "--only-with-key",
    .help = "do not guard a call that lacks an argument of --key-from",
    .type = PARAM_FLAG,
};
const struct param param_tool_approval = {
    .name = "needs_approval",
    .option = "--needs-approval",
    .help = "each call needs an operator's approval",
    .type = PARAM_FLAG,
};
const struct param param_tool_window = {
    .name = "window_ms",
    .option = "--window",
    .placeholder = "DURATION",
    .help = "without a task, a repeat is refused for this long; default: 1h",
    .type = PARAM_DURATION,
    .min = 1000,
};
const struct param param_tool_report = {
    .name = "report_within_ms",
    .option = "--report-within",
    .placeholder = "DURATION",
    .help = "a call without a result is in doubt after this time; default: 5m",
    .type = PARAM_DURATION,
    .min = 1000,
};
const struct param param_tool_lift = {
    .name = "lift",
    .option = "--lift",
    .help = "remove the rule for that tool",
    .type = PARAM_FLAG,
};

/* --- setting ---------------------------------------------------------------------------------- */

static bool describes_rule(const struct param *param)
{
    return param == &param_tool_key_from || param == &param_tool_only_with_key ||
           param == &param_tool_approval || param == &param_tool_window ||
           param == &param_tool_report;
}

static int check_options(struct action_call *call)
{
    bool names_tool = action_given(call, &param_once_tool);
    bool lifts = action_given(call, &param_tool_lift);

    for (size_t i = 0; i < call->param_count; i++) {
        const struct param *param = call->params[i];
        if (!call->values[i].given || param == &param_once_tool)
            continue;

        bool is_for_tool = describes_rule(param) || param == &param_tool_lift;
        if (is_for_tool && !names_tool)
            return action_usage(call, "%s goes with --once-tool", action_label(call, param));
        if (!is_for_tool && names_tool)
            return action_usage(call, "--once-tool is for the whole workspace; give %s separately",
                                action_label(call, param));
        if (lifts && describes_rule(param))
            return action_usage(call, "--lift removes the whole rule, so leave out %s",
                                action_label(call, param));
    }

    if (action_given(call, &param_tool_only_with_key) && !action_given(call, &param_tool_key_from))
        return action_usage(call, "--only-with-key needs --key-from");
    return STRATA_OK;
}

static const char *key_from_of(struct action_call *call)
{
    const char *const *names = action_list(call, &param_tool_key_from);
    const char *joined = "";
    for (size_t i = 0; i < action_value(call, &param_tool_key_from)->count; i++)
        joined = action_format(call, "%s%s%s", joined, i > 0 ? "," : "", names[i]);
    if (action_given(call, &param_tool_only_with_key))
        joined = action_format(call, "%s" ST_ONLY_WITH_KEY_MARK, joined);
    return joined;
}

int once_tool_change(struct action_call *call)
{
    int code = check_options(call);
    if (code != STRATA_OK || !action_given(call, &param_once_tool))
        return code;

    if (call->caller.person == NULL) {
        const char *why = call->caller.why_no_person != NULL ? call->caller.why_no_person : "";
        return action_refuse(
            call, STRATA_DENIED,
            "nothing was changed; `strata rules` shows them. An operator is a human, not an agent "
            "or script: if you are that human, run it yourself at a terminal",
            "changing the rules for once-only tools needs an operator%s", why);
    }

    strata_once_tool rule = {
        .size = sizeof rule,
        .tool = action_text(call, &param_once_tool),
        .key_from = key_from_of(call),
        .needs_approval = action_given(call, &param_tool_approval),
        .window_ms = action_number(call, &param_tool_window, 0),
        .report_ms = action_number(call, &param_tool_report, 0),
    };
    if (action_given(call, &param_tool_lift))
        code = strata_once_tool_lift(call->s, rule.tool);
    else
        code = strata_once_tool_set(call->s, &rule);

    call->wrote = code == STRATA_OK;
    return code;
}

/* --- listing ---------------------------------------------------------------------------------- */

static json_t *rule_json(const strata_once_tool *rule)
{
    struct st_str rest = st_str_of(rule->key_from);
    json_t *only_with_key = st_take_only_with_key(&rest) ? json_true() : NULL;
    json_t *names = json_array();
    while (rest.n > 0) {
        struct st_str name = st_take_until(&rest, ',');
        (void)json_array_append_new(names, out_json_text(name.p, name.n));
    }

    return json_pack("{s:s,s:o,s:b,s:I,s:I,s:o*}", "tool", rule->tool, "key_from", names,
                     "needs_approval", rule->needs_approval, "window_ms",
                     (json_int_t)rule->window_ms, "report_within_ms", (json_int_t)rule->report_ms,
                     "only_with_key", only_with_key);
}

/* These are rules of the workspace, so they join its entry. */
static int add_rule_json(struct action_call *call, const strata_once_tool *rule)
{
    json_auto_t *entries = action_list_json(call);
    json_t *workspace = NULL;
    for (size_t i = 0; i < json_array_size(entries); i++) {
        json_t *entry = json_array_get(entries, i);
        if (json_object_get(entry, "task") == NULL && out_json_get(entry, "channel")[0] == '\0')
            workspace = entry;
    }

    if (workspace == NULL) {
        workspace = out_json_set(out_json_rules(&(strata_rules){0}), "channel", json_string(""));
        if (action_list_append(call, workspace) != 0)
            return STRATA_NO_MEMORY;
    }
    if (json_object_get(workspace, "once_tools") == NULL)
        (void)json_object_set_new(workspace, "once_tools", json_array());

    json_t *tools = json_object_get(workspace, "once_tools");
    return json_array_append_new(tools, rule_json(rule)) == 0 ? 0 : STRATA_NO_MEMORY;
}

static int visit_rule(void *arg, const strata_once_tool *rule)
{
    struct action_call *call = arg;
    if (!action_list_next(call))
        return 1;
    if (call->out == NULL)
        return add_rule_json(call, rule);

    struct st_str names = st_str_of(rule->key_from);
    const char *exemption = st_take_only_with_key(&names) ? "; calls without it pass" : "";
    const char *key = "all arguments";
    if (names.n > 0)
        key = action_format(call, "%.*s", (int)names.n, names.p);

    if (!call->caller.quiet)
        say_line(call->out,
                 "tool %s  key: task, %s%s%s; without a task, once in %s; in doubt "
                 "after %s without a result",
                 say_name(rule->tool).text, say_shown(key).text, exemption,
                 rule->needs_approval ? "; needs approval" : "", say_span(rule->window_ms).text,
                 say_span(rule->report_ms).text);
    return 0;
}

int once_tool_list(struct action_call *call)
{
    return strata_once_tool_each(call->s, visit_rule, call);
}
