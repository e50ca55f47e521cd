/* claude.c - Claude Code. It gets Strata as a plugin, which one work tree installs. */
#include "runner/clients/client.h"

#include "base/os/env.h"
#include "base/os/file_io.h"

#include <stdlib.h>
#include <sys/param.h>

/* --- settings --------------------------------------------------------------------------------- */

/* Claude Code trusts a folder if a person has trusted it or one above it. */
static const char *check_trust(const struct client_place *at, const struct client_part *part)
{
    (void)part;
    char *text = st_file_read(client_expand(at, "<claude>/.claude.json"), SIZE_MAX, NULL);
    char *dir = client_format(at, "%s/", at->tree);
    json_t *settings = json_loads(text, JSON_ALLOW_NUL, NULL);
    int trusted = 0;
    while (!trusted) {
        char *slash = strrchr(dir, '/');
        if (slash == NULL)
            break;

        *slash = '\0';
        (void)json_unpack(settings, "{s:{s:{s:b}}}", "projects", dir, "hasTrustDialogAccepted",
                          &trusted);
    }
    json_decref(settings);
    free(text);
    return trusted
               ? NULL
               : "start `claude` in this folder, and answer Yes when it asks whether you trust it";
}

static const char manifest[] = "{\"name\":\"strata\",\"version\":\"" STRATA_VERSION
                               "\",\"description\":\"Shared memory, tasks "
                               "and once-only actions of the agents on one workspace\","
                               "\"author\":{\"name\":\"strata\"}}\n";
static const char marketplace[] = "{\"name\":\"<market>\",\"description\":\"Strata of one "
                                  "workspace\",\"owner\":{\"name\":\"strata\"},"
                                  "\"plugins\":[{\"name\":\"strata\",\"source\":\"./\"}]}\n";

/* clang-format off */
static const char hooks[] = CLIENT_USUAL_HOOKS("", ",\"async\":true,\"asyncRewake\":true", CLIENT_LONG_HOOK_S, 10,
    CLIENT_ON("PostToolUseFailure", CLIENT_HOOK("post-tool", CLIENT_LONG_HOOK_S, "")) ",");

#define MAY(command) ",\"Bash(strata " command ":*)\""

/* Not `strata:*`: through lock, once and work, that would allow every program. */
static const char permissions[] = "{\"permissions\":{\"allow\":[\"mcp__plugin_strata_strata\""
    MAY("prime") MAY("whoami") MAY("help") MAY("status") MAY("list") MAY("ready") MAY("show")
    MAY("add") MAY("next") MAY("claim") MAY("checkpoint") MAY("done") MAY("fail") MAY("release")
    MAY("comment") MAY("wait") MAY("inbox") MAY("send") MAY("reply") MAY("fact") MAY("search")
    MAY("reserve") MAY("agent") MAY("blocked") MAY("accept") MAY("reject") "]}}";

static const struct client_file plugin_files[] = {
    {.path = "<plugin>/.claude-plugin/plugin.json", .text = manifest},
    {.path = "<plugin>/.claude-plugin/marketplace.json", .text = marketplace},
    {.path = "<plugin>/hooks/hooks.json", .text = hooks},
    {0},
};

static const struct client_part parts[] = {
    {"claude", "claude", .local = true, .plugin_hooks = "<plugin>/hooks/hooks.json",
     .add = {"claude plugin marketplace add --scope local <plugin>",
             "claude plugin install --scope local strata@<market>"},
     .remove = {"claude plugin uninstall --scope local strata@<market>",
                "claude plugin marketplace remove --scope local <market>"},
     .probe = "claude mcp list", .live = "Connected", .check = check_trust},
    {"claude-rules", "claude", .local = true,
     .purpose = "let Claude Code use Strata's tools and everyday commands without asking",
     .files = {{"<tree>/.claude/settings.local.json", permissions, .merged = true}}},
    {0},
};
/* clang-format on */

/* --- hooks ------------------------------------------------------------------------------------ */

static enum transcript_says read_transcript(const json_t *entry, const char *call)
{
    const json_t *content = json_object_get(json_object_get(entry, "message"), "content");
    bool is_result = json_array_size(content) == 1 &&
                     strcmp(out_json_get(json_array_get(content, 0), "tool_use_id"), call) == 0;
    if (!is_result)
        return SAYS_NOTHING;

    /* The text of the result cannot tell a denial from an interruption of the running call. */
    const char *decision = out_json_get(json_object_get(entry, "permissionDecision"), "decision");
    return strcmp(decision, "reject") == 0 ? SAYS_DENIED : SAYS_ENDED;
}

/* --- the headless command --------------------------------------------------------------------- */

static void add_options(struct headless_words *argv, const struct headless_request *request)
{
    headless_add(argv, "-p");
    headless_add_default(argv, request, "--output-format", "stream-json");
    headless_add_default(argv, request, "--verbose", NULL);
    if (!request->review && !headless_passes(request, "--dangerously-skip-permissions"))
        headless_add_default(argv, request, "--permission-mode", "acceptEdits");

    /* An agent may not run `strata once`, so it needs the tools for that. None of them starts a program.
     * The server has the first name in the plugin, and the second if a person has added it. */
    headless_add(argv, "--allowedTools=mcp__plugin_strata_strata");
    headless_add(argv, "--allowedTools=mcp__strata");
    headless_allow_commands(argv, request, client_claude.permission);
}

/* The person's settings may allow any tool. So it gets no tool that writes, and no MCP server. */
static void add_reading_options(struct headless_words *argv, const struct headless_request *request)
{
    headless_add(argv, "-p");
    headless_add_default(argv, request, "--output-format", "stream-json");
    headless_add_default(argv, request, "--verbose", NULL);
    headless_add(argv, "--tools=Read,Grep,Glob");
    headless_add(argv, "--strict-mcp-config");
}

/* --- events: `--output-format stream-json` or `json` ------------------------------------------ */

/* News of hooks, limits and background commands may follow the result. Only "init" begins another turn. */
static void read_notice(struct headless_result *r, const json_t *event)
{
    if (out_json_has(event, "subtype", "init"))
        r->turn = HEADLESS_IN_TURN;
    else
        r->is_finished = r->was_finished;
}

static void read_limit(struct headless_result *r, const json_t *event)
{
    read_notice(r, event);
    const json_t *info = json_object_get(event, "rate_limit_info");
    json_int_t seconds = json_integer_value(json_object_get(info, "resetsAt"));
    bool names_end =
        out_json_has(info, "status", "rejected") && seconds > 0 && seconds < INT64_MAX / 1000;
    r->limit_ends_ms = names_end ? (uint64_t)seconds * 1000 : 0;
}

/* Before a result that reports an error of the service, Claude Code prints a message with a code for it.
 * Only that tells of a missing login, or of a connection that has failed. */
static void read_message(struct headless_result *r, const json_t *event)
{
    static const struct headless_words_of_cause codes[] = {{"authentication_failed", CAUSE_LOGIN},
                                                           {"billing_error", CAUSE_CREDIT},
                                                           {"server_error", CAUSE_SERVICE},
                                                           {0}};
    bool is_of_sub_agent = json_is_string(json_object_get(event, "parent_tool_use_id"));
    r->has_stepped |= out_json_get(event, "error")[0] == '\0';
    if (is_of_sub_agent)
        return;

    r->turn = HEADLESS_IN_TURN;
    r->announced = headless_cause_of_words(codes, out_json_get(event, "error"));
}

/* Without a status, the service has not answered. */
static void read_retry(struct headless_result *r, const json_t *event)
{
    json_int_t status = json_integer_value(json_object_get(event, "error_status"));
    if (out_json_has(event, "subtype", "api_retry"))
        headless_result_retry(r,
                              status != 0 ? headless_cause_of_status(status, "") : CAUSE_SERVICE);
}

static enum job_cause cause_of(const struct headless_result *r, const json_t *event)
{
    if (r->announced != CAUSE_NONE)
        return r->announced;
    if (out_json_has(event, "api_error", "connection_failed"))
        return CAUSE_SERVICE;

    /* With `--output-format json`, there is only the result. */
    const char *message = out_json_get(event, "result");
    json_int_t status = json_integer_value(json_object_get(event, "api_error_status"));
    if (status != 0 && strcmp(message, "Credit balance is too low") == 0)
        return CAUSE_CREDIT;
    return headless_cause_of_status(status, message);
}

static void read_denials(struct headless_result *r, const json_t *denials)
{
    for (size_t i = 0; i < json_array_size(denials); i++) {
        const json_t *denial = json_array_get(denials, i);
        const char *command = out_json_get(json_object_get(denial, "tool_input"), "command");
        if (out_json_has(denial, "tool_name", "Bash"))
            headless_denials_add(&r->denials, &client_claude, command);
    }
}

/* With --json-schema, the model gives its answer through a tool call. So that call may be its last step. */
static bool has_stopped_at_call(const json_t *result)
{
    bool has_answered = json_is_object(json_object_get(result, "structured_output"));
    return out_json_has(result, "stop_reason", "tool_use") && !has_answered;
}

static void read_result(struct headless_result *r, const json_t *event)
{
    read_denials(r, json_object_get(event, "permission_denials"));
    r->is_at_spending_limit = out_json_has(event, "subtype", "error_max_budget_usd");
    if (!json_is_true(json_object_get(event, "is_error"))) {
        headless_result_succeed(r);
        headless_result_set_answer(r, json_object_get(event, "result"));
        if (has_stopped_at_call(event))
            r->turn = HEADLESS_AT_TOOL_CALL;
        return;
    }

    const char *why = out_json_get(event, "result");
    if (why[0] == '\0')
        why = out_json_get(event, "subtype");
    headless_result_fail(r, why, cause_of(r, event));
    r->is_finished = true;
}

static const struct headless_event events[] = {
    {"rate_limit_event", {"rate_limit_info"}, read_limit},
    {"assistant", {"message", "session_id"}, read_message},
    {"assistant", {"message"}, headless_read_progress},
    {"system", {"subtype", "retry_delay_ms"}, read_retry},
    {"system", {"subtype"}, read_notice},
    {"result", {"is_error"}, read_result},
    {0},
};

/* --- the transcript --------------------------------------------------------------------------- */

static void tell_block(struct transcript *t, const json_t *block, bool is_of_model)
{
    if (is_of_model && out_json_has(block, "type", "text"))
        transcript_tell(t, STEP_SAYS, json_object_get(block, "text"));
    else if (out_json_has(block, "type", "tool_use"))
        transcript_tell_call(t, out_json_get(block, "name"), json_object_get(block, "input"));
    else if (out_json_has(block, "type", "tool_result"))
        transcript_tell(t, STEP_RESULT, json_object_get(block, "content"));
}

/* A result repeats the last message. But with `--output-format json`, it is the only event. */
static void tell_result(struct transcript *t, const json_t *event)
{
    const json_t *text = json_object_get(event, "result");
    if (json_is_true(json_object_get(event, "is_error")))
        transcript_tell(t, STEP_ERROR, text != NULL ? text : json_object_get(event, "subtype"));
    else if (t->steps->kind != STEP_SAYS)
        transcript_tell(t, STEP_SAYS, text);
}

static bool tell(struct transcript *t, const json_t *event)
{
    bool is_result = out_json_has(event, "type", "result") && json_event_holds(event, "is_error");
    bool is_of_session = json_event_holds(event, "session_id") && json_event_holds(event, "type") &&
                         !out_json_has(event, "type", "init"); /* that one is Gemini's */
    if (!is_result && !is_of_session)
        return false;

    transcript_name_conversation(t, out_json_get(event, "session_id"));
    if (is_result)
        tell_result(t, event);

    const json_t *blocks = json_object_get(json_object_get(event, "message"), "content");
    for (size_t i = 0; i < json_array_size(blocks); i++)
        tell_block(t, json_array_get(blocks, i), out_json_has(event, "type", "assistant"));
    return true;
}

/* --- costs ------------------------------------------------------------------------------------ */

static const struct cost_source costs[] = {
    {"result", COST_DOLLARS, {"total_cost_usd"}},
    {"", COST_DOLLARS, {"total_cost_usd"}},
    {"result", COST_TOKENS, {"usage", "input_tokens"}},
    {"result", COST_TOKENS, {"usage", "output_tokens"}},
    {"result", COST_TOKENS, {"usage", "cache_creation_input_tokens"}},
    {"result", COST_TOKENS, {"usage", "cache_read_input_tokens"}},
    {0},
};

/* `usage` covers one turn of the main agent. These include the sub-agents. */
static const char *const model_tokens[] = {"inputTokens", "outputTokens", "cacheReadInputTokens",
                                           "cacheCreationInputTokens"};

/* Dollars for a million tokens of input, and so millionths for one. Both err on the high side. */
#define SMALL_MODEL_PRICE 6
#define ANY_MODEL_PRICE   15
/* The other prices, in relation to that of input. */
#define OUTPUT_FACTOR      5
#define CACHE_WRITE_FACTOR 2
#define CACHE_READ_DIVISOR 10
#define BYTES_PER_TOKEN    3

static uint64_t tokens_of(const json_t *message, const char *kind)
{
    json_int_t count = json_integer_value(json_object_get(json_object_get(message, "usage"), kind));
    return (uint64_t)MIN(MAX(count, 0), INT32_MAX);
}

/* Each block of a step is an event, which repeats the usage that was known when the step began. That
 * lacks most of the output, so the block's size counts too. */
static void price_step(struct agent_costs *a, const json_t *message)
{
    size_t size = json_dumpb(json_object_get(message, "content"), NULL, 0, JSON_COMPACT);
    uint64_t tokens = size / BYTES_PER_TOKEN * OUTPUT_FACTOR;

    const char *id = out_json_get(message, "id");
    uint64_t step = st_checksum(id, strlen(id));
    if (id[0] == '\0' || step != a->streamed.last_step) {
        tokens += tokens_of(message, "input_tokens");
        tokens += tokens_of(message, "output_tokens") * OUTPUT_FACTOR;
        tokens += tokens_of(message, "cache_creation_input_tokens") * CACHE_WRITE_FACTOR;
        tokens += tokens_of(message, "cache_read_input_tokens") / CACHE_READ_DIVISOR;
    }
    a->streamed.last_step = step;

    const char *model = out_json_get(message, "model");
    bool is_small = strstr(model, "sonnet") != NULL || strstr(model, "haiku") != NULL;
    uint64_t dollars = tokens * (is_small ? SMALL_MODEL_PRICE : ANY_MODEL_PRICE);
    a->streamed.dollars = MIN(a->streamed.dollars + dollars, STRATA_AMOUNT_MAX);
}

/* Takes the tokens of all models. */
static struct cost_conversation *read_totals(struct agent_costs *a, json_t *event,
                                             struct event_costs *e)
{
    const json_t *message = json_object_get(event, "message");
    if (out_json_has(event, "type", "assistant") && json_event_holds(message, "usage"))
        price_step(a, message);
    if (!out_json_has(event, "type", "result") || !e->found[COST_DOLLARS])
        return NULL;

    uint64_t turn_tokens = e->amounts[COST_TOKENS];
    struct event_costs models = {0};
    for (size_t i = 0; i < sizeof model_tokens / sizeof *model_tokens; i++) {
        const char *const path[] = {"modelUsage", "*", model_tokens[i], NULL};
        agent_costs_read(&models, COST_TOKENS, event, path);
    }
    e->found[COST_TOKENS] |= models.found[COST_TOKENS];
    e->amounts[COST_TOKENS] = MAX(turn_tokens, models.amounts[COST_TOKENS]);

    struct cost_conversation *one = agent_costs_conversation(a, out_json_get(event, "session_id"));
    if (one != NULL)
        one->new_tokens_min = MAX(one->new_tokens_min, turn_tokens);
    return one;
}

/* --- the row ---------------------------------------------------------------------------------- */

/* clang-format off */
const struct client client_claude = {
    .name = "claude",
    .agent_variables = {"CLAUDECODE", "CLAUDE_CODE_ENTRYPOINT"},
    .directory = {"CLAUDE_CONFIG_DIR", ""},
    .parts = parts,
    .plugin_files = plugin_files,
    .hooks = {
        .tools = {[TOOL_READS] = "Read",
                  [TOOL_EDITS] = "Edit Write MultiEdit NotebookEdit",
                  [TOOL_SHELL] = "Bash",
                  [TOOL_ASKS] = "AskUserQuestion ExitPlanMode",
                  [TOOL_STRATA] = "mcp__plugin_strata_strata__ mcp__strata__"},
        .project_variable = "CLAUDE_PROJECT_DIR",
        .exports_variable = "CLAUDE_ENV_FILE",
        .starts_with_plain_text = true,
        .shares_shell_with_sub_agents = true,
        .read_transcript = read_transcript,
    },
    .add_options = add_options,
    .add_reading_options = add_reading_options,
    /* After its result, it would wait ten minutes for a server that its agent has left running. */
    .default_setting = "CLAUDE_CODE_DISABLE_BACKGROUND_TASKS=1",
    .limit_option = "--max-budget-usd",
    .account = {
        .variables = "CLAUDE_CONFIG_DIR CLAUDE_CODE_OAUTH_TOKEN ANTHROPIC_API_KEY ANTHROPIC_AUTH_TOKEN "
            "ANTHROPIC_BASE_URL CLAUDE_CODE_USE_BEDROCK CLAUDE_CODE_USE_VERTEX CLAUDE_CODE_USE_FOUNDRY "
            "AWS_PROFILE ANTHROPIC_VERTEX_PROJECT_ID",
        .file = ".claude.json",
        .members = "oauthAccount.accountUuid oauthAccount.organizationUuid",
    },
    .confined = {
        .option = "--dangerously-skip-permissions",
        .rivals = "--permission-mode",
        .setting = "IS_SANDBOX=1",
        .folder = "$CLAUDE_CONFIG_DIR",
        .scratch = "projects shell-snapshots session-env file-history todos tasks teams plans jobs debug "
            "statsig telemetry backups downloads daemon*",
        .reads = "~/.claude.json",
        .project_settings = ".claude/settings.json .claude/settings.local.json",
        .aws = "CLAUDE_CODE_USE_BEDROCK",
        .google = "CLAUDE_CODE_USE_VERTEX",
        .azure = "CLAUDE_CODE_USE_FOUNDRY",
        .writes = "$CLAUDE_CONFIG_DIR/.credentials.json $CLAUDE_CONFIG_DIR/projects/",
        .variables = "ANTHROPIC_* CLAUDE_*",
    },
    .permission = {.before = "--allowedTools=Bash(", .after_prefix = ":*)", .after_exact = ")"},
    .events = events,
    .tell = tell,
    .resume = "claude --resume ",
    .costs = costs,
    .read_totals = read_totals,
};
/* clang-format on */
