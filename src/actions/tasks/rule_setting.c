/* rule_setting.c - the action `rules`: reviews, terms and limits, and the rules of landing. */
#include "actions/output/commit_message.h"
#include "actions/output/landing_output.h"
#include "actions/tasks/field_params.h"
#include "actions/tasks/landing_setting.h"
#include "actions/tasks/once_tool_setting.h"
#include "actions/tasks/pull_request_setting.h"
#include "actions/tasks/rules_file.h"
#include "actions/tasks/task_answers.h"

static int check_call(struct action_call *call, size_t other_rules)
{
    bool for_task = action_given(call, &param_ruled_task);
    if (for_task && (other_rules > 0 || !landing_is_changed(call)))
        return action_usage(call, "--task goes with the landing rules, such as --land and --check; "
                                  "`strata update N` sets the other rules of a task");

    bool saves = action_given(call, &param_save_rules);
    bool uses_file = saves || action_given(call, &param_approve_rules);
    if (uses_file && (for_task || action_given(call, &param_task_channel)))
        return action_usage(call, ST_RULES_FILE " has only the rules of the whole workspace");

    if ((landing_is_changed(call) || saves) && call->caller.person == NULL) {
        const char *why = call->caller.why_no_person != NULL ? call->caller.why_no_person : "";
        return action_refuse(
            call, STRATA_DENIED,
            "nothing was changed; `strata rules` shows them. An operator is a human, not an agent "
            "or script: if you are that human, run it yourself at a terminal",
            "changing the landing rules needs an operator%s", why);
    }
    return STRATA_OK;
}

/* --- listing ---------------------------------------------------------------------------------- */

static int visit_rules(void *arg, const char *channel, const strata_rules *rules)
{
    struct action_call *call = arg;
    if (!action_list_next(call))
        return 1;

    if (call->out == NULL) {
        json_t *name = out_json_text(channel, strlen(channel));
        return action_list_append(call, out_json_set(out_json_rules(rules), "channel", name));
    }

    const char *label = "workspace  ";
    if (channel[0] != '\0')
        label = action_format(call, "channel %s  ", say_name(channel).text);
    if (!call->caller.quiet)
        (void)out_put_rules(call->out, label, rules);
    return 0;
}

/* A channel has one entry, so its rule of landing joins its other rules. */
static int add_to_entry(struct action_call *call, const char *channel, const char *task,
                        const char *key, json_t *value)
{
    json_auto_t *entries = action_list_json(call);
    for (size_t i = 0; task[0] == '\0' && i < json_array_size(entries); i++) {
        json_t *entry = json_array_get(entries, i);
        bool of_channel = json_object_get(entry, "task") == NULL;
        if (of_channel && strcmp(out_json_get(entry, "channel"), channel) == 0)
            return json_object_set(entry, key, value) == 0 ? 0 : STRATA_NO_MEMORY;
    }

    json_t *entry = out_json_rules(&(strata_rules){0});
    entry = out_json_set(entry, "channel", out_json_text(channel, strlen(channel)));
    if (task[0] != '\0')
        entry = out_json_set(entry, "task", out_json_task_name(task));
    return action_list_append(call, out_json_set(entry, key, json_incref(value)));
}

static int visit_landing(void *arg, const char *channel, const char *task,
                         const strata_landing_settings *rule)
{
    struct action_call *call = arg;
    if (!action_list_next(call))
        return 1;

    json_auto_t *landing = out_json_landing_settings(rule);
    if (call->out == NULL)
        return add_to_entry(call, channel, task, "landing", landing);

    const char *label = "workspace  ";
    if (channel[0] != '\0')
        label = action_format(call, "channel %s  ", say_name(channel).text);
    if (task[0] != '\0')
        label = action_format(call, "task %s  ", task);
    if (!call->caller.quiet) {
        out_put_landing_rule(call->out, label, landing);
        out_put_landing_sources(call->out, landing);
    }
    return 0;
}

static int list_file(struct action_call *call)
{
    json_auto_t *file = NULL;
    int code = rules_file_describe(call, &file);
    if (file == NULL || call->out != NULL)
        return code;
    return add_to_entry(call, "", "", "file", file);
}

/* --- the action ------------------------------------------------------------------------------- */

static int rules(struct action_call *call)
{
    struct field_values values;
    int code = field_values_read(call, STRATA_FIELD_RULE, &values);
    if (code == STRATA_OK)
        code = once_tool_change(call);
    if (code == STRATA_OK)
        code = check_call(call, values.count);
    if (code == STRATA_OK && action_given(call, &param_approve_rules))
        code = rules_file_approve(call);
    if (code == STRATA_OK && action_given(call, &param_save_rules))
        code = rules_file_check_save(call);
    if (code == STRATA_OK && landing_is_changed(call))
        code = landing_change(call);
    if (code == STRATA_OK && action_given(call, &param_save_rules))
        code = rules_file_save(call);
    if (code != STRATA_OK)
        return code;

    const char *channel = action_text(call, &param_task_channel);
    code = strata_rules_write(call->s, channel, values.items, values.count);
    if (code != STRATA_OK)
        return code;

    code = strata_rules_each(call->s, visit_rules, call);
    if (code == STRATA_OK)
        code = strata_landing_settings_each(call->s, visit_landing, call);
    if (code == STRATA_OK)
        code = once_tool_list(call);
    if (code == STRATA_OK)
        code = list_file(call);
    if (code != STRATA_OK && (values.count > 0 || call->wrote))
        return action_fail_after_write(call);
    return action_listed(call, code, NULL, "no rules are set; see `strata help rules`");
}

const struct action rule_actions[] = {
    {
        .name = "rules",
        .params = {&param_task_channel,
                   &param_target,
                   &param_check,
                   &param_check_timeout,
                   &param_check_retries,
                   &param_check_jobs,
                   &param_method,
                   &param_setup,
                   &param_setup_when,
                   &param_reuse_trees,
                   &param_no_reuse_trees,
                   &param_folder,
                   &param_commit_message,
                   &param_confine,
                   &param_no_confine,
                   &param_confine_with,
                   &param_confine_read,
                   &param_confine_write,
                   &param_confine_env,
                   &param_guard,
                   &param_guard_existing,
                   &param_hold_added,
                   &param_no_hold_added,
                   &param_from_branch,
                   &param_via,
                   &param_auto_merge,
                   &param_no_auto_merge,
                   &param_open_requests,
                   &param_ruled_task,
                   &param_save_rules,
                   &param_approve_rules,
                   &param_once_tool,
                   &param_tool_key_from,
                   &param_tool_only_with_key,
                   &param_tool_approval,
                   &param_tool_window,
                   &param_tool_report,
                   &param_tool_lift},
        .more_params = field_params_of_rules,
        .offered = TO_CLI,
        .who = WHO_DEPENDS,
        .run = rules,
        .summary = "show or set reviews, landing, leases and limits for all tasks, or for a "
                   "channel",
        .details =
            "A task follows its own rules, then those of its groups, its channel and the "
            "workspace. Every limit of --at-once applies. 0 removes a rule.\n\n"
            "With --land or --check, finished work is landing until `strata land` has checked it "
            "and moved the branch. Only an operator at a terminal sets or removes these rules. "
            "What you type stays on this machine, unless you share it with --save. "
            "The value `none` exempts a channel or a task from what it would inherit.\n\n"
            "A new worktree has only committed files, and the ignored ones that .worktreeinclude "
            "names. --setup installs the rest. It runs again before each check, and when a retry "
            "has merged the target branch. The placeholders of --message are " COMMIT_MESSAGE_PARTS
            ": the subject is the title as commitlint wants it, and the summary is the agent's "
            "result. These rules stay on this machine too.\n\n--confine sandboxes the client, the "
            "setup, the commit hooks and the check. They do not see your keys and logins, but the "
            "network stays open. Without this rule, a named client gets the same sandbox, but may "
            "run only a few commands. A repeated option, such as --guard, replaces its whole list. "
            "These rules also stay on this machine.\n\nFor a protected branch, --from collects a "
            "run's work for one pull request, and --via opens one for each task. The forge then "
            "decides what is merged. These rules also stay on this machine.\n\n--save writes the "
            "workspace's rules that stay on this machine to " ST_RULES_FILE
            ", for you to commit. On another machine, the file does nothing until an operator "
            "approves that exact content, with --approve or when `strata run` asks. After a "
            "change, the approved rules hold until the next approval. A rule that you set with "
            "an option overrides the file, and 0 goes back to it.\n\n"
            "With --once-tool, the hooks of `strata init --agents` refuse a second call of that "
            "tool for the same task. If only the arguments of --key-from are the same, `strata "
            "pending` asks you. Only an operator at a terminal sets or lifts such a rule, and it "
            "reaches all replicas. Setting it again replaces the whole rule.",
        .examples = {{"strata rules", "show them"},
                     {"strata rules --review --term 30m", "for the whole workspace"},
                     {"strata rules --channel deploy --at-once 1", "one deployment at a time"},
                     {"strata rules --land main --setup \"npm ci\" --check \"npm test\"",
                      "done means checked, and on main"},
                     {"strata rules --once-tool mcp__mail__send --key-from to",
                      "one mail for each task and receiver"}},
    },
    {0},
};
