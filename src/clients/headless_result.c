/*
 * headless_result.c - see headless_result.h.
 *
 * A model may quote a message about a limit. So a limit counts only in a member that the client
 * fills in itself, and only if the run then fails. docs/run-clients.md lists those members.
 */
#include "clients/headless_result.h"

#include "clients/limit_times.h"
#include "output/json.h"
#include "output/text.h"
#include "store/system/alloc.h"

#define HTTP_TOO_MANY_REQUESTS 429

/* The longest limits are those of a month. A later time is a fault, and must not stop a fleet. */
#define LIMIT_MS_MAX (32ull * 24 * 3600 * 1000)

static bool is(const json_t *object, const char *key, const char *text)
{
    return strcmp(out_json_get(object, key), text) == 0;
}

static bool is_too_many_requests(const json_t *object, const char *key)
{
    return json_integer_value(json_object_get(object, key)) == HTTP_TOO_MANY_REQUESTS;
}

static void extend_answer(struct headless_result *r, const json_t *text)
{
    /* One byte more than a result holds, so that the library says that it has cut it. */
    size_t room = STRATA_VALUE_SIZE_MAX + 1 - r->answer.n;
    size_t size = json_string_length(text);
    st_buf_add(&r->answer, json_string_value(text), size < room ? size : room);
    r->has_answer = true;
}

static void set_answer(struct headless_result *r, const json_t *text)
{
    st_buf_reset(&r->answer);
    extend_answer(r, text);
}

static void fail(struct headless_result *r, const char *why, bool limited)
{
    r->has_answer = true;
    r->failed = true;
    r->limited = limited;
    (void)out_clean(why, r->error, sizeof r->error);
}

/* A client may recover from an error by itself. */
static void succeed(struct headless_result *r)
{
    r->has_answer = true;
    r->failed = false;
    r->limited = false;
    r->error[0] = '\0';
}

/* --- Claude Code: `--output-format stream-json` or `json` ------------------------------------- */

static void read_claude_limit(struct headless_result *r, const json_t *event)
{
    const json_t *info = json_object_get(event, "rate_limit_info");
    json_int_t seconds = json_integer_value(json_object_get(info, "resetsAt"));
    bool names_end = is(info, "status", "rejected") && seconds > 0 && seconds < INT64_MAX / 1000;
    r->limit_ends_ms = names_end ? (uint64_t)seconds * 1000 : 0;
}

static void read_claude_result(struct headless_result *r, const json_t *event)
{
    if (!json_is_true(json_object_get(event, "is_error"))) {
        succeed(r);
        set_answer(r, json_object_get(event, "result"));
        return;
    }

    const char *why = out_json_get(event, "result");
    if (why[0] == '\0')
        why = out_json_get(event, "subtype");
    fail(r, why, is_too_many_requests(event, "api_error_status"));
}

/* --- Codex: `exec --json` --------------------------------------------------------------------- */

/* Codex has no code for an error. But it writes the beginning of this message itself. */
static void read_codex_failure(struct headless_result *r, const json_t *event)
{
    static const char *const limits[] = {"You've hit your usage limit",
                                         "You\xe2\x80\x99ve hit your usage limit",
                                         "exceeded retry limit, last status: 429"};
    const char *message = out_json_get(json_object_get(event, "error"), "message");
    bool limited = false;
    for (size_t i = 0; i < sizeof limits / sizeof *limits; i++)
        limited |= strncmp(message, limits[i], strlen(limits[i])) == 0;
    fail(r, message, limited);

    const char *time = strstr(message, "ry again at ");
    if (time != NULL)
        r->limit_ends_ms = limit_time_local(time + strlen("ry again at "), r->now_ms);
}

static void read_codex_item(struct headless_result *r, const json_t *event)
{
    const json_t *item = json_object_get(event, "item");
    if (is(item, "type", "agent_message"))
        set_answer(r, json_object_get(item, "text"));
}

static void read_codex_success(struct headless_result *r, const json_t *event)
{
    (void)event;
    succeed(r);
}

/* --- Gemini CLI: `--output-format stream-json` or `json` -------------------------------------- */

static void read_gemini_message(struct headless_result *r, const json_t *event)
{
    if (is(event, "role", "assistant"))
        extend_answer(r, json_object_get(event, "content"));
}

/* What the model says before a tool call is not its answer. */
static void read_gemini_tool(struct headless_result *r, const json_t *event)
{
    (void)event;
    st_buf_reset(&r->answer);
}

static void read_gemini_result(struct headless_result *r, const json_t *event)
{
    if (is(event, "status", "success")) {
        succeed(r);
        return;
    }

    const json_t *error = json_object_get(event, "error");
    const char *message = out_json_get(error, "message");
    bool limited =
        is(error, "type", "TerminalQuotaError") || is(error, "type", "RetryableQuotaError");
    fail(r, message, limited);
    r->gemini_failed = true;

    const char *span = strstr(message, "reset after ");
    if (span != NULL)
        r->limit_ends_ms = r->now_ms + limit_time_span(span + strlen("reset after "));
}

static void read_gemini_response(struct headless_result *r, const json_t *event)
{
    set_answer(r, json_object_get(event, "response"));
}

/* --- opencode: `run --format json` ------------------------------------------------------------ */

static void read_opencode_text(struct headless_result *r, const json_t *event)
{
    set_answer(r, json_object_get(json_object_get(event, "part"), "text"));
}

static void read_opencode_step(struct headless_result *r, const json_t *event)
{
    r->has_answer = true;
    if (is(json_object_get(event, "part"), "reason", "stop"))
        succeed(r);
}

static void read_opencode_error(struct headless_result *r, const json_t *event)
{
    const json_t *data = json_object_get(json_object_get(event, "error"), "data");
    fail(r, out_json_get(data, "message"), is_too_many_requests(data, "statusCode"));

    const json_t *headers = json_object_get(data, "responseHeaders");
    struct st_str after = st_str_of(out_json_get(headers, "retry-after"));
    uint64_t seconds;
    if (st_take_digits(&after, LIMIT_MS_MAX / 1000, &seconds))
        r->limit_ends_ms = r->now_ms + seconds * 1000;
}

/* --- Copilot CLI: `--output-format json` ------------------------------------------------------ */

static void read_copilot_message(struct headless_result *r, const json_t *event)
{
    const json_t *data = json_object_get(event, "data");
    bool is_of_sub_agent = json_is_string(json_object_get(event, "agentId")) ||
                           json_is_string(json_object_get(data, "parentToolCallId"));
    if (!is_of_sub_agent)
        set_answer(r, json_object_get(data, "content"));
}

static void read_copilot_error(struct headless_result *r, const json_t *event)
{
    const json_t *data = json_object_get(event, "data");
    bool limited = is(data, "errorType", "rate_limit") || is(data, "errorType", "quota");
    fail(r, out_json_get(data, "message"), limited);
}

static void read_copilot_result(struct headless_result *r, const json_t *event)
{
    if (json_integer_value(json_object_get(event, "exitCode")) == 0)
        succeed(r);
}

/* --- all clients ------------------------------------------------------------------------------ */

/* Clients share some types, and any command may print JSON. So an event needs its members too. */
static const struct client_event {
    const char *type; /* "": it has none */
    const char *members[2];
    void (*read)(struct headless_result *r, const json_t *event);
} client_events[] = {
    {"rate_limit_event", {"rate_limit_info"}, read_claude_limit},
    {"result", {"is_error"}, read_claude_result},
    {"item.completed", {"item"}, read_codex_item},
    {"turn.completed", {"usage"}, read_codex_success},
    {"turn.failed", {"error"}, read_codex_failure},
    {"message", {"role", "delta"}, read_gemini_message},
    {"tool_use", {"tool_name"}, read_gemini_tool},
    {"result", {"status", "stats"}, read_gemini_result},
    {"", {"response", "stats"}, read_gemini_response},
    {"text", {"part", "sessionID"}, read_opencode_text},
    {"step_finish", {"part", "sessionID"}, read_opencode_step},
    {"error", {"error", "sessionID"}, read_opencode_error},
    {"assistant.message", {"data"}, read_copilot_message},
    {"session.error", {"data"}, read_copilot_error},
    {"result", {"exitCode", "sessionId"}, read_copilot_result},
};

static void read_event(void *arg, json_t *event)
{
    for (size_t i = 0; i < sizeof client_events / sizeof *client_events; i++) {
        const struct client_event *known = &client_events[i];
        bool matches = is(event, "type", known->type);
        for (size_t m = 0; m < 2 && known->members[m] != NULL; m++)
            matches &= json_object_get(event, known->members[m]) != NULL;

        if (matches)
            known->read(arg, event);
    }
}

void headless_result_begin(struct headless_result *r)
{
    *r = (struct headless_result){.answer = {.alloc = st_alloc_libc()}};
    json_events_begin(&r->events);
}

void headless_result_add(struct headless_result *r, struct st_str bytes, uint64_t now_ms)
{
    r->now_ms = now_ms;
    json_events_add(&r->events, bytes, read_event, r);
}

void headless_result_end(struct headless_result *r, int exit_status)
{
    json_events_end(&r->events, read_event, r);

    /* Gemini exits with the HTTP status of its error, of which the system keeps one byte. */
    if (r->failed && r->gemini_failed && exit_status == HTTP_TOO_MANY_REQUESTS % 256)
        r->limited = true;

    bool is_plausible =
        r->limit_ends_ms > r->now_ms && r->limit_ends_ms - r->now_ms <= LIMIT_MS_MAX;
    if (!r->limited || !is_plausible)
        r->limit_ends_ms = 0;
}

void headless_result_release(struct headless_result *r)
{
    st_buf_release(&r->answer);
}
