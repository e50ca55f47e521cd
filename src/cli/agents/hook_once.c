/*
 * hook_once.c - the hooks' side of listed tools: reads what the client says about a call, and has an
 * action begin or end its operation (actions/agents/tool_begin.c, tool_notes.c), here or on a server.
 */
#include "cli/agents/hook.h"

#include "actions/agents/tool_keys.h"
#include "store/system/env.h"

#include <inttypes.h>
#include <stdlib.h>

/* Of an error, as the model reads it. Bytes. */
#define ERROR_SHOWN_MAX 400
/* Of a tool's answer or error, as the ledger keeps it. Bytes. */
#define ANSWER_KEPT_MAX 16384
/* In a longer transcript, no denial is looked for. Bytes. */
#define TRANSCRIPT_SIZE_MAX (256 * 1024 * 1024)
/* From the start of the hook. Claude Code writes its transcript in batches. */
#define TRANSCRIPT_WAIT_MS 500

/* --- naming a call ---------------------------------------------------------------------------- */

static struct remote_request session_step(struct hook *h, const char *action)
{
    const strata_session *session = &h->c->session;
    const char *id = session->id != NULL ? session->id : "";
    const char *sub = session->sub != NULL ? session->sub : "";

    struct remote_request step = step_of(action);
    step_text(&step, "session", cli_format(h->c, "%s %s %s", h->client, id, sub));
    return step;
}

static const char *arguments_text(struct hook *h)
{
    json_auto_t *arguments = h->arguments != NULL ? json_copy(h->arguments) : json_object();

    /* Gemini adds this one to every tool, to order its calls. */
    if (hook_is(h, "gemini"))
        (void)json_object_del(arguments, "wait_for_previous");

    char *spelled = tool_arguments_spelled(arguments);
    const char *text = cli_format(h->c, "%s", spelled);
    free(spelled);
    return text;
}

/* Gemini and Copilot give a call no id. */
static const char *note_name(struct hook *h)
{
    const char *call = hook_text(h->input, "tool_use_id");
    if (call == NULL)
        call = cli_format(h->c, "%s %s", h->tool_name, arguments_text(h));
    return cli_format(h->c, "%016" PRIx64, st_checksum(call, strlen(call)));
}

/* --- what the client says --------------------------------------------------------------------- */

enum transcript_says { SAYS_NOTHING, SAYS_DENIED, SAYS_ENDED };

static enum transcript_says line_says(const char *line, const char *call)
{
    json_auto_t *entry = json_loads(line, 0, NULL);
    const json_t *content = json_object_get(json_object_get(entry, "message"), "content");
    bool is_result = json_array_size(content) == 1 &&
                     strcmp(out_json_get(json_array_get(content, 0), "tool_use_id"), call) == 0;
    if (!is_result)
        return SAYS_NOTHING;

    /* The text of the result cannot tell a denial from an interruption of the running call. */
    const char *decision = out_json_get(json_object_get(entry, "permissionDecision"), "decision");
    return strcmp(decision, "reject") == 0 ? SAYS_DENIED : SAYS_ENDED;
}

static enum transcript_says transcript_says(const char *path, const char *call)
{
    char *text = st_file_read(path, TRANSCRIPT_SIZE_MAX, NULL);
    enum transcript_says says = SAYS_NOTHING;
    for (char *rest = text; says == SAYS_NOTHING && rest != NULL;) {
        const char *line = strsep(&rest, "\n");
        if (strstr(line, call) != NULL)
            says = line_says(line, call);
    }
    free(text);
    return says;
}

/* Claude Code runs no hook after it has denied a call, but its transcript tells, a little later. */
static bool transcript_denies(const struct hook *h, const json_t *note)
{
    const char *call = hook_text(note, "call");
    const char *path = hook_text(note, "transcript");
    if (!hook_is(h, "claude") || call == NULL || path == NULL)
        return false;

    enum transcript_says says = transcript_says(path, call);
    while (says == SAYS_NOTHING && st_clock_ms(ST_CLOCK_AWAKE) - h->began_ms < TRANSCRIPT_WAIT_MS) {
        st_sleep_ms(TRANSCRIPT_WAIT_MS / 5);
        says = transcript_says(path, call);
    }
    return says == SAYS_DENIED;
}

static const json_t *response_of(const struct hook *h)
{
    return json_object_get(h->input, hook_is(h, "copilot") ? "toolResult" : "tool_response");
}

static bool was_denied(const struct hook *h)
{
    if (hook_is(h, "copilot"))
        return strcmp(out_json_get(response_of(h), "resultType"), "denied") == 0;
    return json_is_true(json_object_get(h->input, "denied"));
}

static bool is_set(const json_t *object, const char *name)
{
    const json_t *value = json_object_get(object, name);
    return value != NULL && !json_is_null(value) && !json_is_false(value);
}

static bool has_failed(const struct hook *h)
{
    const json_t *response = response_of(h);
    const char *type = hook_is(h, "copilot") ? hook_text(response, "resultType") : NULL;
    return is_set(h->input, "error") || is_set(response, "error") || is_set(response, "isError") ||
           is_set(response, "interrupted") || (type != NULL && strcmp(type, "success") != 0);
}

/* The clients wrap a tool's text in several ways. Anything else is kept as JSON. */
static const char *answer_text(struct cli *c, const json_t *answer)
{
    static const char *const wrappers[] = {"content", "llmContent", "textResultForLlm", "text"};
    if (answer == NULL)
        return "";
    if (json_is_string(answer))
        return json_string_value(answer);
    if (json_array_size(answer) == 1)
        return answer_text(c, json_array_get(answer, 0));

    for (size_t i = 0; i < sizeof wrappers / sizeof *wrappers; i++)
        if (is_set(answer, wrappers[i]))
            return answer_text(c, json_object_get(answer, wrappers[i]));

    char *dumped = json_dumps(answer, JSON_COMPACT | JSON_ENCODE_ANY);
    const char *text = cli_format(c, "%s", dumped != NULL ? dumped : "");
    free(dumped);
    return text;
}

/* Cuts between two characters. */
static struct st_str kept_part(const char *text)
{
    size_t size = strnlen(text, ANSWER_KEPT_MAX);
    while (size > 0 && (text[size] & 0xC0) == 0x80)
        size--;
    return (struct st_str){text, size};
}

/* --- ending operations ------------------------------------------------------------------------ */

/* False: the call was certainly not open. */
static bool end_call(struct hook *h, const char *note, const char *outcome, const char *answer)
{
    struct remote_request step = session_step(h, "hook end");
    step_text(&step, "note", note);
    step_text(&step, "outcome", outcome);
    step_bytes(&step, "answer", kept_part(answer));
    (void)hook_run_step(h, &step);
    return !json_is_false(json_object_get(step_result(), "was_open"));
}

void hook_once_report(struct hook *h)
{
    if (h->tool_name == NULL)
        return;

    const json_t *error = is_set(h->input, "error") ? json_object_get(h->input, "error") : NULL;
    const char *answer = answer_text(h->c, error != NULL ? error : response_of(h));
    if (was_denied(h))
        (void)end_call(h, note_name(h), "denied", "");
    else if (!has_failed(h))
        (void)end_call(h, note_name(h), "done", answer);
    else if (end_call(h, note_name(h), "failed", answer))
        (void)fputs("Strata: this tool must not run twice, and the call may have had its effect "
                    "despite the error. A person has been asked. Do not call it again, and do not "
                    "use another way. Go on with the rest of your work.\n",
                    h->say);
}

/* The result says whether `tool` is listed, and has the open calls of the session. */
static int look(struct hook *h, const char *tool)
{
    struct remote_request step = session_step(h, "hook look");
    step_text(&step, "tool", tool);
    step.only_reads = true;
    return hook_run_step(h, &step);
}

static bool look_says_listed(void)
{
    return json_is_true(json_object_get(step_result(), "listed"));
}

bool hook_once_is_listed(struct hook *h)
{
    return look(h, h->tool_name) == STRATA_OK && look_says_listed();
}

/* After look(): ends the open calls that the client has denied without a hook. */
static void end_denied_calls(struct hook *h)
{
    json_auto_t *open = json_incref(json_object_get(step_result(), "open"));
    for (size_t i = 0; i < json_array_size(open); i++) {
        const json_t *note = json_array_get(open, i);
        if (transcript_denies(h, note))
            (void)end_call(h, out_json_get(note, "note"), "denied", "");
    }
}

void hook_once_close_all(struct hook *h)
{
    if (look(h, NULL) != STRATA_OK)
        return;

    end_denied_calls(h);
    struct remote_request step = session_step(h, "hook close");
    (void)hook_run_step(h, &step);
}

/* --- beginning -------------------------------------------------------------------------------- */

static void begin_refusal(struct hook *h)
{
    h->verdict = HOOK_REFUSES;
    (void)fprintf(h->say, "Strata: this call of %s was NOT made. ", out_excerpt(h->tool_name).text);
}

void hook_once_fail(struct hook *h, const char *why)
{
    begin_refusal(h);
    (void)fprintf(h->say,
                  "A person %s ruled that this tool must not run twice, and Strata cannot check "
                  "that now: ",
                  remote_is_used() ? "may have" : "has");
    out_put_quoted(h->say, why, ERROR_SHOWN_MAX);
    (void)fputs(". Do not use another way. Try the same call later; if it still fails, tell a "
                "person.\n",
                h->say);
}

static int begin(struct hook *h)
{
    struct remote_request step = session_step(h, "hook begin");
    step_text(&step, "tool", h->tool_name);
    step_text(&step, "arguments", arguments_text(h));
    step_text(&step, "note", note_name(h));
    step_text(&step, "parent", h->parent);
    step_text(&step, "occasion", hook_text(h->input, "occasion"));
    step_text(&step, "directory", hook_text(h->input, "cwd"));
    step_text(&step, "call", hook_text(h->input, "tool_use_id"));
    step_text(&step, "transcript", hook_text(h->input, "transcript_path"));
    return hook_run_step(h, &step);
}

void hook_once_begin(struct hook *h)
{
    int code = look(h, h->tool_name);
    if (code == STRATA_OK && !look_says_listed())
        return;

    if (code == STRATA_OK) {
        end_denied_calls(h);
        code = begin(h);
    }
    if (code != STRATA_OK) {
        hook_once_fail(h, step_error()->message);
    } else if (!json_is_true(json_object_get(step_result(), "passes"))) {
        begin_refusal(h);
        (void)fputs(out_json_get(step_result(), "refusal"), h->say);
    }
}
