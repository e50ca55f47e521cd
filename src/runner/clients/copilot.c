/* copilot.c - Copilot CLI. Its hooks have their own names for input and answer. */
#include "runner/clients/client.h"

/* --- settings --------------------------------------------------------------------------------- */

/* clang-format off */
#define CALL(event, hook)                                                                          \
    "\"" event "\":[{\"type\":\"command\",\"bash\":\"strata hook " hook " --client copilot\"}]"

static const char hooks[] = "{\"version\":1,\"hooks\":{"
    CALL("sessionStart", "session-start") ","
    CALL("subagentStart", "session-start") ","
    CALL("preToolUse", "pre-tool") ","
    CALL("postToolUse", "post-tool") ","
    CALL("postToolUseFailure", "post-tool") ","
    CALL("agentStop", "stop") ","
    CALL("sessionEnd", "session-end") "}}\n";

static const struct client_part parts[] = {
    {"copilot", "copilot", .purpose = "let Copilot run Strata's hooks",
     .files = {{"<copilot>/hooks/strata.json", hooks, .merged = false}},
     .add = {"copilot mcp add strata -- strata mcp"}, .remove = {"copilot mcp remove strata"},
     .probe = "copilot mcp list", .live = "local"},
    {0},
};
/* clang-format on */

/* --- hooks ------------------------------------------------------------------------------------ */

static json_t *make_answer(const char *text, json_t *arguments)
{
    return json_pack("{s:s*,s:O*}", "additionalContext", text, "modifiedArgs", arguments);
}

static enum tool_outcome outcome_of(const json_t *response)
{
    const char *type = out_json_get(response, "resultType");
    if (strcmp(type, "denied") == 0)
        return TOOL_DENIED;

    bool is_good = type[0] == '\0' || strcmp(type, "success") == 0;
    return is_good ? TOOL_DONE : TOOL_FAILED;
}

/* --- the headless command --------------------------------------------------------------------- */

/* Except for Git, a permission of Copilot allows a program with any arguments. That is too wide
 * for `strata`. So it gets Strata's MCP tools instead, which start no program. */
static void add_options(struct headless_words *argv, const struct headless_request *request)
{
    headless_add_default(argv, request, "--output-format", "json");
    headless_add_default(argv, request, "--no-ask-user", NULL);
    if (!request->review)
        headless_add(argv, "--allow-tool=write");
    headless_add(argv, "--allow-tool=strata");
    headless_allow_git(argv, request, client_copilot.permission);
    headless_allow_testing(argv, request, client_copilot.permission);
}

static void add_reading_options(struct headless_words *argv, const struct headless_request *request)
{
    headless_add_default(argv, request, "--output-format", "json");
    headless_add_default(argv, request, "--no-ask-user", NULL);
    headless_add(argv, "--available-tools=view,grep,glob");
}

/* --- events: `--output-format json` ----------------------------------------------------------- */

static void read_message(struct headless_result *r, const json_t *event)
{
    const json_t *data = json_object_get(event, "data");
    bool is_of_sub_agent = json_is_string(json_object_get(event, "agentId")) ||
                           json_is_string(json_object_get(data, "parentToolCallId"));
    if (!is_of_sub_agent)
        headless_result_set_answer(r, json_object_get(data, "content"));
}

static void read_call(struct headless_result *r, const json_t *event)
{
    const json_t *data = json_object_get(event, "data");
    const char *command = out_json_get(json_object_get(data, "arguments"), "command");
    if (out_json_has(data, "toolName", "bash"))
        headless_denials_note_call(&r->denials, out_json_get(data, "toolCallId"), command);
}

static void read_end_of_call(struct headless_result *r, const json_t *event)
{
    const json_t *data = json_object_get(event, "data");
    if (out_json_has(json_object_get(data, "error"), "code", "denied"))
        headless_denials_add_call(&r->denials, &client_copilot, out_json_get(data, "toolCallId"));
}

static enum job_cause cause_of(const json_t *error)
{
    static const struct headless_words_of_cause without_status[] = {
        {"Could not connect to ", CAUSE_SERVICE},
        {"Failed to get response from the AI model; retried ", CAUSE_SERVICE},
        {0}};
    if (out_json_has(error, "errorType", "rate_limit") || out_json_has(error, "errorType", "quota"))
        return CAUSE_USAGE_LIMIT;
    if (out_json_has(error, "errorType", "authentication"))
        return CAUSE_LOGIN;

    const char *message = out_json_get(error, "message");
    json_int_t status = json_integer_value(json_object_get(error, "statusCode"));
    if (status != 0)
        return headless_cause_of_status(status, message);
    return headless_cause_of_words(without_status, message);
}

static void read_error(struct headless_result *r, const json_t *event)
{
    const json_t *data = json_object_get(event, "data");
    headless_result_fail(r, out_json_get(data, "message"), cause_of(data));
}

static void read_result(struct headless_result *r, const json_t *event)
{
    if (json_integer_value(json_object_get(event, "exitCode")) == 0)
        headless_result_succeed(r);
    else
        r->turn = HEADLESS_IN_TURN;
}

static const struct headless_event events[] = {
    {"user.message", {"data"}, headless_read_progress},
    {"assistant.turn_start", {"data"}, headless_read_progress},
    {"assistant.message", {"data"}, read_message},
    {"tool.execution_start", {"data"}, read_call},
    {"tool.execution_complete", {"data"}, read_end_of_call},
    {"session.error", {"data"}, read_error},
    {"result", {"exitCode", "sessionId"}, read_result},
    {0},
};

/* --- the transcript --------------------------------------------------------------------------- */

static bool tell(struct transcript *t, const json_t *event)
{
    const json_t *data = json_object_get(event, "data");
    bool is_step =
        data != NULL && json_event_holds(event, "id") && json_event_holds(event, "timestamp");
    bool is_result = json_event_holds(event, "exitCode") && json_event_holds(event, "sessionId");
    if (!is_step && !is_result)
        return false;

    if (is_result) {
        transcript_name_conversation(t, out_json_get(event, "sessionId"));
    } else if (out_json_has(event, "type", "assistant.message")) {
        transcript_tell(t, STEP_SAYS, json_object_get(data, "content"));
    } else if (out_json_has(event, "type", "tool.execution_start")) {
        transcript_tell_call(t, out_json_get(data, "toolName"), json_object_get(data, "arguments"));
    } else if (out_json_has(event, "type", "tool.execution_complete")) {
        transcript_tell(t, STEP_RESULT,
                        json_object_get(json_object_get(data, "result"), "content"));
        transcript_tell(t, STEP_RESULT, json_object_get(json_object_get(data, "error"), "message"));
    } else if (out_json_has(event, "type", "session.error")) {
        transcript_tell(t, STEP_ERROR, json_object_get(data, "message"));
    }
    return true;
}

/* --- costs ------------------------------------------------------------------------------------ */

static const struct cost_source costs[] = {
    {"result", COST_REQUESTS, {"usage", "premiumRequests"}},
    {0},
};

/* --- the row ---------------------------------------------------------------------------------- */

/* clang-format off */
const struct client client_copilot = {
    .name = "copilot",
    .agent_variables = {"COPILOT_AGENT_SESSION_ID"},
    .directory = {"COPILOT_HOME", "/.copilot"},
    .parts = parts,
    .hooks = {
        .tools = {[TOOL_READS] = "view",
                  [TOOL_EDITS] = "edit create apply_patch",
                  [TOOL_SHELL] = "bash",
                  [TOOL_ASKS] = "ask_user",
                  [TOOL_STRATA] = "strata-"},
        .tool_key = "toolName",
        .arguments_key = "toolArgs",
        .response_key = "toolResult",
        .foreign_plugin_variable = "COPILOT_PLUGIN_ROOT", /* it can load that of Claude Code */
        .timeout_s = 30, /* its default */
        .is_refused_by_answer = true,
        .shares_shell_with_sub_agents = true,
        .make_answer = make_answer,
        .outcome_of = outcome_of,
    },
    .sandbox_options = "--sandbox --no-sandbox",
    .add_options = add_options,
    .account.variables = "COPILOT_HOME COPILOT_GITHUB_TOKEN GH_TOKEN GITHUB_TOKEN COPILOT_PROVIDER_API_KEY",
    .add_reading_options = add_reading_options,
    .confined = {
        .option = "--allow-all",
        .rivals = "--yolo --allow-all-tools",
        .folder = "$COPILOT_HOME",
        .scratch = "*-state *-state.json pkg",
        .reads = "~/.agents",
        .writes = "$COPILOT_HOME/session-state/",
        .variables = "COPILOT_*",
    },
    .permission = {.before = "--allow-tool=shell(", .after_prefix = ":*)", .after_exact = ")",
                   .takes_only_programs = true},
    .events = events,
    .tell = tell,
    .resume = "copilot --resume=",
    .costs = costs,
};
/* clang-format on */
