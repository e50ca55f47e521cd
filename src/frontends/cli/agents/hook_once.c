/*
 * hook_once.c - the hooks' side of listed tools: reads what the client says about a call, and has an
 * action begin or end its operation (actions/agents/tool_begin.c, tool_notes.c), here or on a server.
 */
#include "frontends/cli/agents/hook.h"

#include "actions/agents/tool_keys.h"
#include "base/os/env.h"
#include "base/util/text_scan.h"

#include <inttypes.h>
#include <stdlib.h>

/* Of an error, as the model reads it. Bytes. */
#define ERROR_SHOWN_MAX 400
/* Of a tool's answer or error, as the ledger keeps it. Bytes. */
#define ANSWER_KEPT_MAX 16384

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

    if (h->dialect->own_argument != NULL)
        (void)json_object_del(arguments, h->dialect->own_argument);

    char *spelled = tool_arguments_spelled(arguments);
    const char *text = cli_format(h->c, "%s", spelled);
    free(spelled);
    return text;
}

/* Some clients give a call no id. */
static const char *note_name(struct hook *h)
{
    const char *call = hook_text(h->input, "tool_use_id");
    if (call == NULL)
        call = cli_format(h->c, "%s %s", h->tool_name, arguments_text(h));
    return cli_format(h->c, "%016" PRIx64, st_checksum(call, strlen(call)));
}

/* --- what the client says --------------------------------------------------------------------- */

static bool transcript_denies(const struct hook *h, const json_t *note)
{
    const char *call = hook_text(note, "call");
    const char *path = hook_text(note, "transcript");
    if (call == NULL || path == NULL)
        return false;

    return hook_transcript_denies(h->dialect, path, call, h->began_ms);
}

static const json_t *response_of(const struct hook *h)
{
    return hook_member(h, h->dialect->response_key, "tool_response");
}

static bool was_denied(const struct hook *h)
{
    if (h->dialect->outcome_of != NULL)
        return h->dialect->outcome_of(response_of(h)) == TOOL_DENIED;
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
    if (h->dialect->outcome_of != NULL && h->dialect->outcome_of(response) != TOOL_DONE)
        return true;

    return is_set(h->input, "error") || is_set(response, "error") || is_set(response, "isError") ||
           is_set(response, "interrupted");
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

/* --- ending operations ------------------------------------------------------------------------ */

void hook_once_tell_loss(struct hook *h, const char *why)
{
    (void)fprintf(h->say, "Strata: the outcome of this call of %s is not recorded: ",
                  out_excerpt(h->tool_name).text);
    out_put_quoted(h->say, why, ERROR_SHOWN_MAX);
    (void)fputs(
        ". Do not call it again. If it stays unrecorded, an operator is asked whether it had "
        "its effect, so say in your answer what the tool has reported.\n",
        h->say);
}

/* False: the call was certainly not open. */
static bool end_call(struct hook *h, const char *note, const char *outcome, const char *answer)
{
    struct remote_request step = session_step(h, "hook end");
    step_text(&step, "note", note);
    step_text(&step, "outcome", outcome);
    step_bytes(&step, "answer", st_text_cut(st_str_of(answer), ANSWER_KEPT_MAX));
    if (hook_run_step(h, &step) != STRATA_OK && strcmp(outcome, "done") == 0)
        hook_once_tell_loss(h, step_error()->message);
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
                    "despite the error. An operator has been asked. Do not call it again, and do "
                    "not use another way. Go on with the rest of your work.\n",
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
    /* Without an answer, the result of such a tool may be lost. The agent has to learn that. */
    if (look(h, h->tool_name) != STRATA_OK)
        return h->tool == TOOL_OTHER && !is_set(h->input, "error");
    return look_says_listed();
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
                  "An operator %s ruled that this tool must not run twice, and Strata cannot check "
                  "that now: ",
                  remote_is_used() ? "may have" : "has");
    out_put_quoted(h->say, why, ERROR_SHOWN_MAX);
    (void)fputs(
        ". Do not use another way. Try the same call later; if it still fails, tell an operator.\n",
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
