/*
 * opencode.c - opencode. Versions 1 and 2 are different programs with the same command. Both load
 * Strata's plugin (opencode_plugin.c), which calls the hooks.
 */
#include "runner/clients/client.h"

#include "base/os/env.h"
#include "base/os/process.h"
#include "base/util/alloc.h"
#include "runner/clients/plugin_scripts.h"

#include <stdlib.h>

/* --- the version ------------------------------------------------------------------------------ */

/* The answer usually takes a second, but far longer on a busy machine. Milliseconds. */
#define ANSWER_MS 60000

/* Version 1 prints "1.19.5", and version 2 prints "opencode v2.2.5". 0: no answer. */
static long ask_major_version(void)
{
    static const char *const argv[] = {"opencode", "--version", NULL};
    ST_AUTO(st_buf_release) struct st_buf out = {.alloc = st_alloc_libc()};
    struct st_process opencode = {
        .kind = ST_PROCESS_DETACHED, .argv = argv, .take = st_process_take_output, .arg = &out};
    if (!st_process_start(&opencode))
        return 0;

    struct st_process_deadline deadline = {.clock = ST_CLOCK_AWAKE, .limit_ms = ANSWER_MS};
    (void)st_process_finish_by(&opencode, &deadline);

    if (out.failed || opencode.status != 0)
        return 0;
    const char *version = st_buf_text(&out);
    return strtol(version + strcspn(version, "0123456789"), NULL, 10);
}

/* False if the `opencode` on the PATH does not say. */
static bool is_version_2(void)
{
    static long major;
    if (major == 0)
        major = ask_major_version();
    return major >= 2;
}

/* --- settings --------------------------------------------------------------------------------- */

/* clang-format off */
/* Version 2 answers while its service still loads the plugins. Version 1 waits for them. */
static const struct client_part parts[] = {
    {"opencode", "opencode", .purpose = "let opencode run Strata's plugin",
     .files = {{"<config>/opencode/plugin/strata.js", opencode_script, .renewed = true}},
     .probe = "opencode mcp list", .live = "connected", .loads_late = is_version_2},
    {0},
};
/* clang-format on */

/* --- the headless command --------------------------------------------------------------------- */

/* Unless its settings say otherwise, opencode asks for nothing within its directory. */
static void add_options(struct headless_words *argv, const struct headless_request *request)
{
    headless_add(argv, "run");
    headless_add_default(argv, request, "--format", "json");

    /* The shared service of version 2 would see neither the worker's name nor its end. */
    if (is_version_2() && !headless_passes(request, "--server"))
        headless_add_default(argv, request, "--standalone", NULL);
}

/* --- events: `run --format json` -------------------------------------------------------------- */

static void read_text(struct headless_result *r, const json_t *event)
{
    headless_result_set_answer(r, json_object_get(json_object_get(event, "part"), "text"));
}

static void read_step(struct headless_result *r, const json_t *event)
{
    const json_t *part = json_object_get(event, "part");
    bool calls_tool = out_json_has(part, "reason", "tool-calls");
    r->has_answer = true;
    r->turn = calls_tool ? HEADLESS_AT_TOOL_CALL : HEADLESS_TURN_ENDED;
    if (out_json_has(part, "reason", "stop"))
        headless_result_succeed(r);
}

static enum job_cause cause_of(const json_t *error)
{
    if (out_json_has(error, "name", "ProviderAuthError"))
        return CAUSE_LOGIN;

    const json_t *data = json_object_get(error, "data");
    json_int_t status = json_integer_value(json_object_get(data, "statusCode"));
    if (status != 0)
        return headless_cause_of_status(status, out_json_get(data, "message"));

    /* A connection that has failed has no status. */
    return json_is_true(json_object_get(data, "isRetryable")) ? CAUSE_SERVICE : CAUSE_NONE;
}

static void read_error(struct headless_result *r, const json_t *event)
{
    const json_t *error = json_object_get(event, "error");
    const json_t *data = json_object_get(error, "data");
    headless_result_fail(r, out_json_get(data, "message"), cause_of(error));

    const json_t *headers = json_object_get(data, "responseHeaders");
    struct st_str after = st_str_of(out_json_get(headers, "retry-after"));
    uint64_t seconds;
    if (st_take_digits(&after, HEADLESS_LIMIT_MS_MAX / 1000, &seconds))
        r->limit_ends_ms = r->now_ms + seconds * 1000;
}

static const struct headless_event events[] = {
    {"step_start", {"part", "sessionID"}, headless_read_progress},
    {"tool_use", {"part", "sessionID"}, headless_read_progress},
    {"text", {"part", "sessionID"}, read_text},
    {"step_finish", {"part", "sessionID"}, read_step},
    {"error", {"error", "sessionID"}, read_error},
    {0},
};

/* --- the transcript --------------------------------------------------------------------------- */

/* opencode prints a call only when it has ended. */
static void tell_tool(struct transcript *t, const json_t *part)
{
    const json_t *state = json_object_get(part, "state");
    transcript_tell_call(t, out_json_get(part, "tool"), json_object_get(state, "input"));
    transcript_tell(t, STEP_RESULT, json_object_get(state, "output"));
    transcript_tell(t, STEP_RESULT, json_object_get(state, "error"));
}

static bool tell(struct transcript *t, const json_t *event)
{
    if (!json_event_holds(event, "sessionID") || !json_event_holds(event, "type"))
        return false;

    transcript_name_conversation(t, out_json_get(event, "sessionID"));
    const json_t *part = json_object_get(event, "part");
    const json_t *error = json_object_get(json_object_get(event, "error"), "data");
    if (out_json_has(event, "type", "text"))
        transcript_tell(t, STEP_SAYS, json_object_get(part, "text"));
    else if (out_json_has(event, "type", "tool_use"))
        tell_tool(t, part);
    else
        transcript_tell(t, STEP_ERROR, json_object_get(error, "message"));
    return true;
}

/* --- costs ------------------------------------------------------------------------------------ */

static const struct cost_source costs[] = {
    {"step_finish", COST_DOLLARS, {"part", "cost"}},
    {"step_finish", COST_TOKENS, {"part", "tokens", "input"}},
    {"step_finish", COST_TOKENS, {"part", "tokens", "output"}},
    {"step_finish", COST_TOKENS, {"part", "tokens", "reasoning"}},
    {"step_finish", COST_TOKENS, {"part", "tokens", "cache", "*"}},
    {0},
};

/* --- the row ---------------------------------------------------------------------------------- */

/* clang-format off */
const struct client client_opencode = {
    .name = "opencode",
    .agent_variables = {"OPENCODE_PID", "OPENCODE_SESSION_ID"},
    .parts = parts,
    .hooks = {
        .tools = {[TOOL_READS] = "read",
                  [TOOL_EDITS] = "edit write apply_patch",
                  [TOOL_SHELL] = "bash",
                  [TOOL_ASKS] = "question",
                  [TOOL_STRATA] = "strata_"},
        .timeout_s = CLIENT_LONG_HOOK_S, /* it waits for a plugin without a limit */
    },
    .add_options = add_options,
    .account.variables = "XDG_DATA_HOME OPENCODE_CONFIG ANTHROPIC_API_KEY OPENAI_API_KEY OPENROUTER_API_KEY",
    .confined = {
        .option = "--auto",
        .folder = "$XDG_CONFIG_HOME/opencode",
        .reads = "~/.agents $OPENCODE_CONFIG $OPENCODE_CONFIG_DIR",
        .project_settings = "opencode.json opencode.jsonc",
        .aws = "amazon-bedrock/",
        .google = "google-vertex/ google-vertex-anthropic/",
        .azure = "model:azure/",
        .writes = "$XDG_DATA_HOME/opencode/",
        .variables = "OPENCODE_* ANTHROPIC_* OPENAI_* OPENROUTER_* GEMINI_*",
    },
    .events = events,
    .tell = tell,
    .resume = "opencode --session ",
    .costs = costs,
};
/* clang-format on */
