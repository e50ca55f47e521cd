/*
 * agents_calls.c - POST /v1/ACTION: runs the action with the arguments in the body.
 *
 * The content type chooses between two forms: plain JSON with the envelope of --json as its answer, and
 * the words of a command line (actions/dispatch/call_wire.h).
 *
 * A call that waits is a series of tries, none of which sleeps. The last try gives the answer.
 */
#include "frontends/serve/agents/agents_internal.h"

#include "actions/dispatch/call_wire.h"
#include "frontends/serve/agents/agents_retries.h"

struct posted_call {
    struct agents_request *request;
    const struct action *action;
    json_t *arguments;
    bool is_typed; /* it comes from a command line */

    uint64_t waited_ms;
    bool wrote;       /* an earlier try has recorded something: the end of `done --next` */
    uint64_t left_ms; /* of its wait; 0: `answer` is final */
    struct agents_answer answer;
    struct repeat_guard guard;
};

/* --- one try ---------------------------------------------------------------------------------- */

static void append(json_t *array, json_t *item)
{
    out_need_memory(json_array_append_new(array, item) == 0);
}

static json_t *text_json(const char *text)
{
    return out_json_text(text, strlen(text));
}

static json_t *run_typed(struct posted_call *posted, struct action_call *call)
{
    json_t *answer = call_wire_run(call, posted->arguments);
    for (const char *notice = strata_next_notice(call->s); notice != NULL;
         notice = strata_next_notice(call->s))
        append(json_object_get(answer, "parts"),
               json_pack("{s:o,s:b}", "note", text_json(notice), "notice", true));
    return answer;
}

static json_t *notes_json(struct action_call *call)
{
    json_t *notes = json_array();
    for (const struct action_note *note = call->notes; note != NULL; note = note->next)
        append(notes, text_json(note->text));
    for (const char *notice = strata_next_notice(call->s); notice != NULL;
         notice = strata_next_notice(call->s))
        append(notes, text_json(notice));
    return notes;
}

/* The caller has no second step. So a message counts as read as soon as it is in the answer. */
static json_t *run_plain(struct action_call *call)
{
    int code = action_run(call);
    while (code == STRATA_OK && call->after_delivery != NULL)
        code = action_delivered(call);

    json_t *answer = code == STRATA_OK
                         ? json_pack("{s:i,s:O}", "schema_version", 1, "data", call->result)
                         : agents_error_json(&call->error);
    if (code == STRATA_OK && call->status != 0)
        answer = out_json_set(answer, "status", json_integer(call->status));

    json_auto_t *notes = notes_json(call);
    if (json_array_size(notes) > 0)
        answer = out_json_set(answer, "notes", json_incref(notes));
    return answer;
}

/* Every action of this route runs here. The call has its arguments and its handle. */
static void run_and_answer(struct posted_call *posted, struct action_call *call)
{
    json_auto_t *answer = posted->is_typed ? run_typed(posted, call) : run_plain(call);
    out_need_memory(answer != NULL);

    unsigned status = posted->is_typed ? MHD_HTTP_OK : agents_status_of(call->error.code);
    agents_answer_json(&posted->answer, status, answer);
    if (posted->is_typed)
        posted->answer.type = CALL_WIRE_TYPE;

    posted->wrote = call->wrote;
    posted->left_ms = call->error.code == STRATA_TIMEOUT ? call->awaited.left_ms : 0;
}

/* A refusal says that nothing was recorded. So a call that has written keeps its own answer. */
static void begin_wait(struct posted_call *posted, const struct action_awaited *awaited)
{
    ST_AUTO(agents_answer_release) struct agents_answer unused = agents_answer_new();
    if (!agents_wait_begin(posted->request, awaited, posted->wrote ? &unused : &posted->answer))
        posted->left_ms = 0;
}

static void try_call(void *arg, strata *s)
{
    struct posted_call *posted = arg;
    struct action_caller caller = agents_caller(posted->request);
    caller.is_script = true;
    caller.waited_ms = posted->waited_ms;

    ST_AUTO(action_release) struct action_call call;
    action_begin(&call, posted->action, &caller);
    call.s = s;
    call.wrote = posted->wrote;
    if (posted->is_typed)
        call_wire_give(&call, posted->arguments);
    else
        action_give_object(&call, posted->arguments);

    posted->left_ms = 0;
    if (!repeat_guard_before(&posted->guard, &call, &posted->answer))
        return;

    run_and_answer(posted, &call);
    if (!repeat_guard_after(&posted->guard, &call, &posted->answer))
        posted->left_ms = 0;

    if (posted->left_ms > 0)
        begin_wait(posted, &call.awaited);
    if (posted->answer.body.n > AGENTS_ANSWER_SIZE_MAX && action_only_reads(&call))
        agents_refuse(&posted->answer, MHD_HTTP_BAD_REQUEST, STRATA_LIMIT,
                      "ask for less, with a limit",
                      "the answer is larger than the limit of %zu bytes", AGENTS_ANSWER_SIZE_MAX);
}

/* --- the whole call --------------------------------------------------------------------------- */

/* False: the caller is gone. */
static bool try_until_final(struct posted_call *posted)
{
    struct agents_request *r = posted->request;
    uint64_t start_ms = st_clock_ms(ST_CLOCK_BOOT);

    for (;;) {
        ST_AUTO(agents_answer_release) struct agents_answer unused = agents_answer_new();
        bool has_run = agents_work(r, try_call, posted, posted->wrote ? &unused : &posted->answer);
        if (!has_run || posted->left_ms == 0)
            return true;

        enum agents_waking waking = agents_await(r, posted->left_ms);
        if (waking == AGENTS_CALLER_GONE)
            return false;

        bool is_last = waking == AGENTS_TRY_LAST;
        posted->waited_ms = is_last ? UINT64_MAX : st_clock_ms(ST_CLOCK_BOOT) - start_ms;
    }
}

/* The same, but a repeat gets the answer of its first arrival. */
static bool answer_once(struct posted_call *posted)
{
    if (!repeat_guard_begin(&posted->guard, posted->request, &posted->answer))
        return true;

    bool has_answer = try_until_final(posted);
    repeat_guard_end(&posted->guard, has_answer ? &posted->answer : NULL);
    return has_answer;
}

/* False: posted->answer has the refusal. */
static bool read_call(struct posted_call *posted)
{
    const struct agents_request *r = posted->request;
    if (strcmp(r->method, "POST") != 0)
        return agents_refuse(&posted->answer, MHD_HTTP_METHOD_NOT_ALLOWED, STRATA_USAGE, NULL,
                             "an action needs the method POST");

    posted->action = agents_action_of(r->path);
    if (posted->action == NULL)
        return agents_refuse(
            &posted->answer, MHD_HTTP_NOT_FOUND, STRATA_USAGE,
            "docs/reference/access.md lists the routes; the server runs Strata " STRATA_VERSION,
            "the server has no action %s", say_shown(r->path).text);
    if ((posted->action->offered & TO_HTTP) == 0)
        return agents_refuse(&posted->answer, MHD_HTTP_FORBIDDEN, STRATA_DENIED,
                             "run it on a machine that has the workspace",
                             "`%s` cannot be run with an access token", posted->action->name);

    json_error_t error;
    posted->arguments = agents_parse_body(st_buf_str(&r->body), &error);
    if (posted->arguments == NULL)
        return agents_refuse(&posted->answer, MHD_HTTP_BAD_REQUEST, STRATA_USAGE, NULL,
                             "the body is not a JSON object: %s", error.text);

    posted->is_typed = agents_is_typed(r);
    return true;
}

enum MHD_Result agents_call_action(struct agents_request *r)
{
    struct posted_call posted = {.request = r, .answer = agents_answer_new()};
    bool has_answer = !read_call(&posted) || answer_once(&posted);
    agents_wait_end(r);

    enum MHD_Result sent = has_answer ? agents_send(r, &posted.answer) : MHD_NO;
    json_decref(posted.arguments);
    agents_answer_release(&posted.answer);
    return sent;
}
