/* gemini.c - Gemini CLI. Strata's server and hooks are entries in the person's settings. */
#include "runner/clients/client.h"

#include "base/os/file_io.h"
#include "runner/clients/usage_limit_times.h"

#include <stdlib.h>

/* Of the person's settings. Bytes. */
#define SETTINGS_SIZE_MAX (16 * 1024 * 1024)

/* --- settings --------------------------------------------------------------------------------- */

/* In GitHub Actions, Gemini gives hooks, servers and commands only the variables that its settings
 * allow. Without these, a hook finds no workspace, and guards no tool. */
#define ALLOWED_VARIABLES                                                                          \
    "[\"STRATA_AGENT\",\"STRATA_INCARNATION\",\"STRATA_DIR\",\"STRATA_STATE_DIR\",\"STRATA_"       \
    "TRACE\","                                                                                     \
    "\"STRATA_URL\",\"STRATA_SECRET\",\"STRATA_PIN\",\"STRATA_CERT\",\"STRATA_RETRY_FOR\","        \
    "\"STRATA_TASK\",\"STRATA_TASK_KEY\",\"STRATA_TASK_TITLE\",\"STRATA_LAST_RESULT\","            \
    "\"STRATA_CHECKPOINT\",\"STRATA_FENCE\",\"STRATA_REVIEW\",\"STRATA_AMOUNT\",\"STRATA_OP_"      \
    "KEY\","                                                                                       \
    "\"STRATA_ROOT\",\"STRATA_SLOT\"]"

/* The file is not parsed, because it may have comments. */
static const char *check_variables(const struct client_place *at, const struct client_part *part)
{
    const char *path = client_expand(at, part->files[0].path);
    char *text = st_file_read(path, SETTINGS_SIZE_MAX, NULL);
    bool is_hidden = text != NULL && strstr(text, "\"STRATA_URL\"") == NULL;
    free(text);
    if (!is_hidden)
        return NULL;

    return client_format(at,
                         "in GitHub Actions, Gemini hides Strata's environment variables from its "
                         "hooks; `strata init --agents` allows them in %s",
                         path);
}

/* clang-format off */
static const char variables[] =
    "{\"security\":{\"environmentVariableRedaction\":{\"allowed\":" ALLOWED_VARIABLES "}}}";

static const char settings[] = "{" CLIENT_SERVERS ",\"hooks\":{"
    CLIENT_ON("SessionStart", CLIENT_HOOK("session-start --client gemini", 10000, "")) ","
    CLIENT_ON("BeforeTool", CLIENT_HOOK("pre-tool --client gemini", 10000, "")) ","
    CLIENT_ON("AfterTool", CLIENT_HOOK("post-tool --client gemini", 10000, "")) ","
    CLIENT_ON("AfterAgent", CLIENT_HOOK("stop --client gemini", 10000, "")) ","
    CLIENT_ON("SessionEnd", CLIENT_HOOK("session-end --client gemini", 10000, "")) "}}";

static const struct client_part parts[] = {
    {"gemini", "gemini", .purpose = "let Gemini run Strata's server and hooks",
     .files = {{"<gemini>/.gemini/settings.json", settings, .merged = true},
               {"<gemini>/.gemini/settings.json", variables, .merged = true, .renewed = true}},
     .probe = "gemini mcp list", .live = "Connected", .asks_trust = true, .check = check_variables},
    {0},
};
/* clang-format on */

/* --- the headless command --------------------------------------------------------------------- */

static void add_options(struct headless_words *argv, const struct headless_request *request)
{
    if (!headless_passes(request, "-o"))
        headless_add_default(argv, request, "--output-format", "stream-json");
    if (!request->review && !headless_passes(request, "--yolo") && !headless_passes(request, "-y"))
        headless_add_default(argv, request, "--approval-mode", "auto_edit");

    /* A list of commands would deny all others, also with --yolo. */
    if (request->is_confined && headless_passes(request, "--yolo"))
        return;
    headless_allow_commands(argv, request, client_gemini.permission);
}

/* --- events: `--output-format stream-json` or `json` ------------------------------------------ */

static void read_message(struct headless_result *r, const json_t *event)
{
    if (out_json_has(event, "role", "assistant"))
        headless_result_extend_answer(r, json_object_get(event, "content"));
}

/* What the model says before a tool call is not its answer. */
static void read_tool(struct headless_result *r, const json_t *event)
{
    st_buf_reset(&r->answer);

    const char *command = out_json_get(json_object_get(event, "parameters"), "command");
    headless_denials_note_call(&r->denials, out_json_get(event, "tool_id"), command);
}

static void read_tool_error(struct headless_result *r, const json_t *event)
{
    if (out_json_has(json_object_get(event, "error"), "type", "policy_violation"))
        headless_denials_add_call(&r->denials, &client_gemini, out_json_get(event, "tool_id"));
}

/* Mostly only the exit status tells the cause. But a connection that has failed has no HTTP status. */
static enum job_cause cause_of(const json_t *error)
{
    static const struct headless_words_of_cause known[] = {
        {"[API Error: exception TypeError: fetch failed", CAUSE_SERVICE}, {0}};
    const char *message = out_json_get(error, "message");
    bool is_of_quota = out_json_has(error, "type", "TerminalQuotaError") ||
                       out_json_has(error, "type", "RetryableQuotaError");
    if (is_of_quota)
        return headless_cause_of_status(HTTP_TOO_MANY_REQUESTS, message);
    return headless_cause_of_words(known, message);
}

static void read_result(struct headless_result *r, const json_t *event)
{
    if (out_json_has(event, "status", "success")) {
        headless_result_succeed(r);
        return;
    }

    const json_t *error = json_object_get(event, "error");
    const char *message = out_json_get(error, "message");
    headless_result_fail(r, message, cause_of(error));
    r->exits_with_http_status = true;

    const char *span = strstr(message, "reset after ");
    if (span != NULL)
        r->limit_ends_ms = r->now_ms + limit_time_span(span + strlen("reset after "));
}

static void read_response(struct headless_result *r, const json_t *event)
{
    headless_result_set_answer(r, json_object_get(event, "response"));
    r->turn = HEADLESS_TURN_ENDED;
}

static const struct headless_event events[] = {
    {"init", {"session_id"}, headless_read_progress},
    {"message", {"role", "delta"}, read_message},
    {"tool_use", {"tool_name"}, read_tool},
    {"tool_result", {"tool_id", "error"}, read_tool_error},
    {"result", {"status", "stats"}, read_result},
    {"", {"response", "stats"}, read_response},
    {0},
};

/* --- the transcript --------------------------------------------------------------------------- */

static bool tell(struct transcript *t, const json_t *event)
{
    bool begins = out_json_has(event, "type", "init") && json_event_holds(event, "session_id");
    bool goes_on = t->client == &client_gemini && json_event_holds(event, "timestamp");
    if (!begins && !goes_on)
        return false;

    transcript_name_conversation(t, out_json_get(event, "session_id"));
    const json_t *error = json_object_get(json_object_get(event, "error"), "message");
    const json_t *output = json_object_get(event, "output");
    if (out_json_has(event, "role", "assistant"))
        transcript_tell_piece(t, json_object_get(event, "content"));
    else if (out_json_has(event, "type", "tool_use"))
        transcript_tell_call(t, out_json_get(event, "tool_name"),
                             json_object_get(event, "parameters"));
    else if (out_json_has(event, "type", "tool_result"))
        transcript_tell(t, STEP_RESULT, error != NULL ? error : output);
    else if (out_json_has(event, "type", "error"))
        transcript_tell(t, STEP_ERROR, json_object_get(event, "message"));
    else
        transcript_tell(t, STEP_ERROR, error);
    return true;
}

/* --- costs ------------------------------------------------------------------------------------ */

static const struct cost_source costs[] = {
    {"", COST_TOKENS, {"stats", "models", "*", "tokens", "total"}},
    {"result", COST_TOKENS, {"stats", "total_tokens"}},
    {0},
};

/* --- the row ---------------------------------------------------------------------------------- */

/* clang-format off */
const struct client client_gemini = {
    .name = "gemini",
    .agent_variables = {"GEMINI_CLI"},
    .directory = {"GEMINI_CLI_HOME", ""},
    .parts = parts,
    .hooks = {
        .tools = {[TOOL_READS] = "read_file",
                  [TOOL_EDITS] = "write_file replace",
                  [TOOL_SHELL] = "run_shell_command",
                  [TOOL_ASKS] = "ask_user"},
        .own_argument = "wait_for_previous", /* it orders the calls */
        .takes_no_text_before_call = true,
    },
    .sandbox_options = "--sandbox --no-sandbox",
    .add_options = add_options,
    .account = {
        .variables = "GEMINI_CLI_HOME GEMINI_API_KEY GOOGLE_API_KEY GOOGLE_CLOUD_PROJECT",
        .file = ".gemini/google_accounts.json",
        .members = "active",
    },
    .confined = {
        .option = "--yolo",
        .rivals = "-y --approval-mode",
        .folder = "$GEMINI_CLI_HOME/.gemini",
        .scratch = "history projects.json* state.json",
        .reads = "~/.agents $GEMINI_CLI_SYSTEM_SETTINGS_PATH $GEMINI_CLI_SYSTEM_DEFAULTS_PATH $GEMINI_SYSTEM_MD",
        .project_settings = ".gemini/settings.json",
        .google = "GOOGLE_GENAI_USE_VERTEXAI selectedType:vertex-ai",
        .writes = "$GEMINI_CLI_HOME/.gemini/oauth_creds.json $GEMINI_CLI_HOME/.gemini/tmp/ "
            "$GEMINI_CLI_HOME/.gemini/google_accounts.json $GEMINI_CLI_HOME/.gemini/gemini-credentials.json",
        .variables = "GEMINI_* GOOGLE_API_KEY GOOGLE_CLOUD_* GOOGLE_GENAI_* GOOGLE_GEMINI_*",
    },
    .permission = {.before = "--allowed-tools=run_shell_command(", .after_prefix = ")", .after_exact = ")"},
    .events = events,
    .tell = tell,
    .resume = "gemini --resume ",
    .costs = costs,
};
/* clang-format on */
