/* codex.c - Codex. It has no command for some of its settings, so Strata asks its app server. */
#include "runner/clients/client.h"

#include "base/os/file_io.h"
#include "base/os/process.h"
#include "base/util/alloc.h"
#include "runner/clients/hook_guard.h"
#include "runner/clients/usage_limit_times.h"

#include <stdlib.h>

#define REQUEST_ID 2

/* --- settings --------------------------------------------------------------------------------- */

static json_t *find_reply(struct st_str rest)
{
    while (rest.n > 0) {
        struct st_str line = st_take_until(&rest, '\n');
        json_t *message = json_loadb(line.p, line.n, 0, NULL);
        if (json_integer_value(json_object_get(message, "id")) == REQUEST_ID)
            return message;
        json_decref(message);
    }
    return NULL;
}

static bool lacks_reply(void *output)
{
    json_auto_t *reply = find_reply(st_buf_str(output));
    return reply == NULL;
}

/* One request to `codex app-server`. Takes `params`. The caller owns the result; NULL: none. */
static json_t *ask_codex(const struct client_place *at, const char *method, json_t *params)
{
    static const char *const argv[] = {"codex", "app-server", NULL};
    ST_AUTO(st_buf_release) struct st_buf in = {.alloc = st_alloc_libc()};
    ST_AUTO(st_buf_release) struct st_buf out = {.alloc = st_alloc_libc()};
    json_t *request =
        json_pack("{s:i,s:s,s:o}", "id", REQUEST_ID, "method", method, "params", params);
    st_buf_add_text(&in, "{\"id\":1,\"method\":\"initialize\",\"params\":{\"clientInfo\":{\"name\":"
                         "\"strata\",\"version\":\"" STRATA_VERSION
                         "\"}}}\n{\"method\":\"initialized\"}\n");
    (void)json_dump_callback(request, out_json_dump_piece, &in, JSON_COMPACT);
    st_buf_add_char(&in, '\n');
    json_decref(request);
    struct st_process codex = {.kind = ST_PROCESS_DETACHED,
                               .argv = argv,
                               .dir = at->tree,
                               .input = st_buf_str(&in),
                               .keep_input = true,
                               .take = st_process_take_output,
                               .arg = &out};
    struct st_process_deadline deadline = {
        .clock = ST_CLOCK_AWAKE, .limit_ms = CLIENT_CALL_MS, .goes_on = lacks_reply, .arg = &out};
    if (!st_process_start(&codex))
        return NULL;
    (void)st_process_finish_by(&codex, &deadline);

    json_t *reply = find_reply(st_buf_str(&out));
    json_t *result = json_incref(json_object_get(reply, "result"));
    json_decref(reply);
    return result;
}

static bool is_written_by(const struct client_place *at, const struct client_part *part,
                          const char *command)
{
    json_auto_t *value = json_string(command);
    char *quoted = json_dumps(value, JSON_ENCODE_ANY);
    const char *written = hook_guard_text(at, part->files[0].text);
    bool found =
        quoted != NULL && strstr(written, client_format(at, "\"command\":%s", quoted)) != NULL;
    free(quoted);
    return found;
}

/* Strata's hooks as Codex lists them. Only the very commands that Strata wrote count. The caller
 * owns the result. */
static json_t *our_hooks(const struct client_place *at, const struct client_part *part)
{
    json_t *all = NULL, *hook, *ours = json_array();
    const char *command, *path;
    json_auto_t *listing = ask_codex(at, "hooks/list", json_object());
    (void)json_unpack(listing, "{s:[{s:o}]}", "data", "hooks", &all);
    for (size_t i = 0; (hook = json_array_get(all, i)) != NULL; i++)
        if (json_unpack(hook, "{s:s,s:s}", "command", &command, "sourcePath", &path) == 0 &&
            st_is_same_file(path, client_expand(at, part->files[0].path)) &&
            is_written_by(at, part, command))
            (void)json_array_append(ours, hook);
    return ours;
}

static void trust_hooks(const struct client_place *at, const struct client_part *part)
{
    json_auto_t *hooks = our_hooks(at, part);
    json_t *hook, *state = json_object();
    const char *key, *hash;
    for (size_t i = 0; (hook = json_array_get(hooks, i)) != NULL; i++)
        if (json_unpack(hook, "{s:s,s:s}", "key", &key, "currentHash", &hash) == 0)
            (void)json_object_set_new(state, key, json_pack("{s:s}", "trusted_hash", hash));
    if (json_object_size(state) > 0)
        json_decref(ask_codex(at, "config/batchWrite",
                              json_pack("{s:[{s:s,s:s,s:O}]}", "edits", "keyPath", "hooks.state",
                                        "mergeStrategy", "upsert", "value", state)));
    json_decref(state);
}

static const char *check_hooks(const struct client_place *at, const struct client_part *part)
{
    json_auto_t *hooks = our_hooks(at, part);
    json_t *hook;
    const char *trust;
    int enabled;
    for (size_t i = 0; (hook = json_array_get(hooks, i)) != NULL; i++)
        if (json_unpack(hook, "{s:s,s:b}", "trustStatus", &trust, "enabled", &enabled) != 0 ||
            !enabled || strcmp(trust, "trusted") != 0)
            return "Codex skips Strata's hooks: start `codex`, and trust them under /hooks";
    return json_array_size(hooks) > 0
               ? NULL
               : "Codex does not list Strata's hooks: start `codex`, and look at /hooks";
}

/* The variables that Codex has to pass to Strata's server, or NULL if none is missing or Codex has
 * no such server. Those that the person has listed stay. The caller owns the result. */
static json_t *completed_variables(const struct client_place *at)
{
    static const char *const needed[] = {"STRATA_AGENT", "STRATA_STATE_DIR"};
    json_t *server = NULL;
    json_auto_t *settings = ask_codex(at, "config/read", json_object());
    if (json_unpack(settings, "{s:{s:{s:o}}}", "config", "mcp_servers", "strata", &server) != 0)
        return NULL;

    json_t *listed = json_object_get(server, "env_vars");
    json_auto_t *all = json_array();
    (void)json_array_extend(all, listed);
    for (size_t i = 0; i < sizeof needed / sizeof *needed; i++) {
        json_auto_t *name = json_string(needed[i]);
        bool is_listed = false;
        for (size_t k = 0; k < json_array_size(listed); k++)
            is_listed |= json_equal(json_array_get(listed, k), name) != 0;
        if (!is_listed)
            (void)json_array_append(all, name);
    }
    return json_array_size(all) > json_array_size(listed) ? json_incref(all) : NULL;
}

/* Codex gives a server only the variables that its settings name. */
static void pass_variables(const struct client_place *at, const struct client_part *part)
{
    (void)part;
    json_auto_t *variables = completed_variables(at);
    if (variables != NULL)
        json_decref(ask_codex(at, "config/batchWrite",
                              json_pack("{s:[{s:s,s:s,s:O}]}", "edits", "keyPath",
                                        "mcp_servers.strata.env_vars", "mergeStrategy", "replace",
                                        "value", variables)));
}

static const char *check_variables(const struct client_place *at, const struct client_part *part)
{
    (void)part;
    json_auto_t *variables = completed_variables(at);
    if (variables == NULL)
        return NULL;

    return "Codex hides STRATA_AGENT and STRATA_STATE_DIR from Strata's tools; "
           "`strata init --agents` adds them to env_vars in its config.toml";
}

static const char manifest[] =
    "{\"name\":\"strata\",\"version\":\"" STRATA_VERSION
    "\",\"description\":\"Shared memory, tasks "
    "and once-only actions of the agents on one workspace\",\"skills\":\"./skills/\","
    "\"mcpServers\":\"./.mcp.json\",\"hooks\":{}}\n"; /* else Codex runs Claude Code's hooks too */

/* clang-format off */
static const char hook_settings[] = CLIENT_USUAL_HOOKS(" --client codex", ",\"async\":true", CLIENT_HOOK_S, 3, "");

static const struct client_file plugin_files[] = {
    {.path = "<plugin>/.codex-plugin/plugin.json", .text = manifest},
    {0},
};

static const struct client_part parts[] = {
    {"codex", "codex",
     .add = {"codex mcp add strata -- strata mcp"}, .remove = {"codex mcp remove strata"},
     .probe = "codex mcp list", .live = " enabled",
     .finish = pass_variables, .check = check_variables},
    {"codex-hooks", "codex", .purpose = "let Codex run and trust Strata's hooks",
     .files = {{"<codex>/hooks.json", hook_settings, .merged = true}},
     .finish = trust_hooks, .check = check_hooks},
    {0},
};
/* clang-format on */

/* --- hooks ------------------------------------------------------------------------------------ */

static struct client_command wake_command(const char *thread, const char *text)
{
    return (struct client_command){{"codex", "queue", "--thread", thread, "--message", text}};
}

/* Codex has no code for a denial. Its other errors may come after the server has got the call. */
static enum transcript_says read_transcript(const json_t *entry, const char *call)
{
    static const char *const denials[] = {
        "MCP tool call cancelled: interactive approval is unavailable in exec mode",
        "MCP tool call requires approval, but approval policy is never",
        "MCP tool call blocked by app configuration",
        "user rejected MCP tool call",
    };
    const json_t *event = json_object_get(entry, "payload");
    const json_t *item = json_object_get(event, "item");
    if (!out_json_has(event, "type", "item_completed") || !out_json_has(item, "id", call))
        return SAYS_NOTHING;

    for (size_t i = 0; i < sizeof denials / sizeof *denials; i++)
        if (out_json_has(json_object_get(item, "error"), "message", denials[i]))
            return SAYS_DENIED;
    return SAYS_ENDED;
}

/* --- the headless command --------------------------------------------------------------------- */

/* Codex has a sandbox instead of permissions. It keeps Git's directory read-only, so `run` commits. */
static void add_options(struct headless_words *argv, const struct headless_request *request)
{
    headless_add(argv, "exec");
    headless_add_default(argv, request, "--json", NULL);
    headless_add_default(argv, request, "--skip-git-repo-check", NULL);

    bool chooses_sandbox = headless_passes(request, "-s") ||
                           headless_passes(request, "--approve-for-me") ||
                           headless_passes(request, "--yolo") ||
                           headless_passes(request, "--dangerously-bypass-approvals-and-sandbox");
    if (!chooses_sandbox)
        headless_add_default(argv, request, "--sandbox", "workspace-write");

    /* A login shell resets the PATH, and the profile that would restore it is hidden. */
    if (request->in_default_sandbox)
        headless_add(argv, "--config=allow_login_shell=false");
    headless_add(argv, "--add-dir");
    headless_add(argv, request->state_dir);
}

/* A command that the person's rules allow runs outside the sandbox, and so does Strata's server.
 * Codex refuses a server without a command, even one that is switched off. */
static void add_reading_options(struct headless_words *argv, const struct headless_request *request)
{
    headless_add(argv, "exec");
    headless_add_default(argv, request, "--json", NULL);
    headless_add_default(argv, request, "--skip-git-repo-check", NULL);
    headless_add_default(argv, request, "--ignore-rules", NULL);
    headless_add(argv, "--sandbox=read-only");
    headless_add(argv, "--config=mcp_servers.strata.command=\"strata\"");
    headless_add(argv, "--config=mcp_servers.strata.enabled=false");
}

/* --- events: `exec --json` -------------------------------------------------------------------- */

/* Codex has no code for an error. But it writes the beginning of this message itself. */
static enum job_cause cause_of(const char *message)
{
    static const struct headless_words_of_cause known[] = {
        {"You've hit your usage limit", CAUSE_USAGE_LIMIT},
        {"You\xe2\x80\x99ve hit your usage limit", CAUSE_USAGE_LIMIT},
        {"Selected model is at capacity", CAUSE_SERVICE},
        {"We're currently experiencing high demand", CAUSE_SERVICE},
        {"We\xe2\x80\x99re currently experiencing high demand", CAUSE_SERVICE},
        {"stream disconnected before completion: error sending request", CAUSE_SERVICE},
        {"stream disconnected before completion: stream closed", CAUSE_SERVICE},
        {"stream disconnected before completion: idle timeout", CAUSE_SERVICE},
        {"Connection failed: ", CAUSE_SERVICE},
        {"Your access token could not be refreshed", CAUSE_LOGIN},
        {"Missing environment variable: ", CAUSE_LOGIN},
        {"Quota exceeded", CAUSE_CREDIT},
        {"Your workspace is out of credits", CAUSE_CREDIT},
        {"You hit your spend cap", CAUSE_CREDIT},
        {0}};

    struct st_str rest = st_str_of(message);
    bool names_status = st_take_text(&rest, "unexpected status ") ||
                        st_take_text(&rest, "exceeded retry limit, last status: ");
    uint64_t status;
    if (names_status && st_take_digits(&rest, 999, &status))
        return headless_cause_of_status((json_int_t)status, message);
    return headless_cause_of_words(known, message);
}

static const char *message_of_failure(const json_t *event)
{
    return out_json_get(json_object_get(event, "error"), "message");
}

static void read_failure(struct headless_result *r, const json_t *event)
{
    const char *message = message_of_failure(event);
    headless_result_fail(r, message, cause_of(message));

    const char *time = strstr(message, "ry again at ");
    if (time != NULL)
        r->limit_ends_ms = limit_time_local(time + strlen("ry again at "), r->now_ms);
}

static void read_item(struct headless_result *r, const json_t *event)
{
    const json_t *item = json_object_get(event, "item");
    r->has_stepped |= !out_json_has(item, "type", "error");
    if (out_json_has(item, "type", "agent_message"))
        headless_result_set_answer(r, json_object_get(item, "text"));
}

/* Without any connection, Codex tries for ever. */
static void read_retry(struct headless_result *r, const json_t *event)
{
    static const struct headless_words_of_cause known[] = {{"Reconnecting... ", CAUSE_SERVICE},
                                                           {0}};
    headless_result_retry(r, headless_cause_of_words(known, out_json_get(event, "message")));
}

static void read_success(struct headless_result *r, const json_t *event)
{
    (void)event;
    headless_result_succeed(r);
}

static const struct headless_event events[] = {
    {"thread.started", {"thread_id"}, headless_read_progress},
    {"turn.started", {0}, headless_read_progress},
    {"item.started", {"item"}, headless_read_progress},
    {"item.completed", {"item"}, read_item},
    {"turn.completed", {"usage"}, read_success},
    {"turn.failed", {"error"}, read_failure},
    {"error", {"message"}, read_retry},
    {0},
};

/* --- the transcript --------------------------------------------------------------------------- */

static void tell_start(struct transcript *t, const json_t *item)
{
    if (out_json_has(item, "type", "command_execution"))
        transcript_tell_call(t, "shell", json_object_get(item, "command"));
    else if (out_json_has(item, "type", "mcp_tool_call"))
        transcript_tell_call(t, out_json_get(item, "tool"), json_object_get(item, "arguments"));
}

/* An item has only the members of its own type, and a missing text is no step. */
static void tell_end(struct transcript *t, const json_t *item)
{
    if (out_json_has(item, "type", "agent_message"))
        transcript_tell(t, STEP_SAYS, json_object_get(item, "text"));
    if (out_json_has(item, "type", "web_search"))
        transcript_tell_call(t, "search", item);

    const json_t *changes = json_object_get(item, "changes");
    for (size_t i = 0; i < json_array_size(changes); i++)
        transcript_tell_call(t, out_json_get(json_array_get(changes, i), "kind"),
                             json_array_get(changes, i));

    transcript_tell(t, STEP_RESULT, json_object_get(item, "aggregated_output"));
    transcript_tell(t, STEP_RESULT, json_object_get(json_object_get(item, "result"), "content"));
    transcript_tell(t, STEP_RESULT, json_object_get(json_object_get(item, "error"), "message"));
    transcript_tell(t, STEP_ERROR, json_object_get(item, "message"));
}

static bool tell(struct transcript *t, const json_t *event)
{
    const json_t *item = json_object_get(event, "item");
    if (out_json_has(event, "type", "thread.started"))
        transcript_name_conversation(t, out_json_get(event, "thread_id"));
    else if (out_json_has(event, "type", "item.started"))
        tell_start(t, item);
    else if (out_json_has(event, "type", "item.completed"))
        tell_end(t, item);
    else if (out_json_has(event, "type", "turn.failed"))
        transcript_tell(t, STEP_ERROR, json_object_get(json_object_get(event, "error"), "message"));
    else if (out_json_has(event, "type", "error") && t->client == &client_codex)
        transcript_tell(t, STEP_ERROR, json_object_get(event, "message"));
    else
        return out_json_has(event, "type", "item.updated") ||
               out_json_has(event, "type", "turn.started") ||
               out_json_has(event, "type", "turn.completed");
    return true;
}

/* --- costs ------------------------------------------------------------------------------------ */

/* The input includes the cached tokens. */
static const struct cost_source costs[] = {
    {"turn.completed", COST_TOKENS, {"usage", "input_tokens"}},
    {"turn.completed", COST_TOKENS, {"usage", "output_tokens"}},
    {0},
};

/* Codex prints tokens only for a completed turn. One that its service has cut short is not free. */
static void estimate_tokens(struct agent_costs *a, json_t *event, struct event_costs *e)
{
    json_t *item = json_object_get(event, "item");
    bool is_item = out_json_has(event, "type", "item.completed");
    bool is_text =
        out_json_has(item, "type", "agent_message") || out_json_has(item, "type", "reasoning");
    if (is_item && !out_json_has(item, "type", "error"))
        agent_costs_note_output(a, json_dumpb(item, NULL, 0, JSON_COMPACT), !is_text);

    if (out_json_has(event, "type", "turn.completed"))
        agent_costs_forget_output(a);

    bool has_failed = out_json_has(event, "type", "turn.failed");
    if (has_failed && cause_of(message_of_failure(event)) != CAUSE_NONE)
        agent_costs_estimate(a, e);
}

/* Codex names the thread only at its start. */
static struct cost_conversation *read_totals(struct agent_costs *a, json_t *event,
                                             struct event_costs *e)
{
    estimate_tokens(a, event, e);
    if (out_json_has(event, "type", "thread.started"))
        agent_costs_name_current(a, out_json_get(event, "thread_id"));
    if (!out_json_has(event, "type", "turn.completed") || !e->found[COST_TOKENS])
        return NULL;

    struct cost_conversation *one = agent_costs_conversation(a, a->current);
    if (one != NULL)
        one->new_tokens_min = 1; /* a completed turn has called the model */
    return one;
}

/* --- the row ---------------------------------------------------------------------------------- */

/* clang-format off */
const struct client client_codex = {
    .name = "codex",
    .agent_variables = {"CODEX_SANDBOX", "CODEX_THREAD_ID"},
    .directory = {"CODEX_HOME", "/.codex"},
    .parts = parts,
    .plugin_files = plugin_files,
    .hooks = {
        .tools = {[TOOL_EDITS] = "apply_patch",
                  [TOOL_SHELL] = "Bash",
                  [TOOL_ASKS] = "request_user_input",
                  [TOOL_STRATA] = "mcp__strata__"},
        .names_caller_to_server = true,
        .read_transcript = read_transcript,
        .wake_command = wake_command,
    },
    .sandbox_options = "--sandbox",
    .add_options = add_options,
    .account = {
        .variables = "CODEX_HOME CODEX_API_KEY OPENAI_API_KEY OPENAI_BASE_URL",
        .file = "auth.json",
        .members = "tokens.account_id OPENAI_API_KEY",
    },
    .add_reading_options = add_reading_options,
    .confined = {
        .option = "--dangerously-bypass-approvals-and-sandbox",
        .rivals = "-s --sandbox --yolo --approve-for-me",
        .nests = true,
        .folder = "$CODEX_HOME",
        .scratch = "shell_snapshots archived_sessions worktrees version.json app-server*",
        .reads = "~/.agents",
        .project_settings = ".codex/config.toml .codex/hooks.json",
        .aws = "model_provider=amazon-bedrock",
        .writes = "$CODEX_HOME/auth.json $CODEX_HOME/sessions/",
        .variables = "OPENAI_* CODEX_*",
    },
    .events = events,
    .tell = tell,
    .resume = "codex resume ",
    .costs = costs,
    .read_totals = read_totals,
};
/* clang-format on */
