/*
 * headless_result.c - see headless_result.h.
 *
 * A model may quote a message about a limit or an outage. So a cause counts only in a member that the client
 * fills in itself, and only if the run then fails. docs/reference/run-clients.md lists those
 * members.
 */
#include "runner/clients/headless_result.h"

#include "actions/output/escapes_and_times.h"
#include "base/util/alloc.h"
#include "runner/clients/client.h"

enum {
    HTTP_BAD_REQUEST = 400,
    HTTP_UNAUTHORIZED = 401,
    HTTP_PAYMENT_REQUIRED = 402,
    HTTP_FORBIDDEN = 403,
    HTTP_REQUEST_TIMEOUT = 408,
    HTTP_FIRST_SERVER_ERROR = 500,
    HTTP_LAST_SERVER_ERROR = 599,
};

/* An exit status is one byte. That of an HTTP status from 400 to 511 is less by this. */
#define HTTP_STATUS_BEYOND_BYTE 256

/* Anthropic and Google report these with the status of a bad request, or of a usage limit. */
static enum job_cause cause_in_message(const char *message)
{
    static const struct {
        const char *words;
        enum job_cause cause;
    } known[] = {{"Your credit balance is too low", CAUSE_CREDIT},
                 {"You have reached your specified API usage limits", CAUSE_CREDIT},
                 {"Your prepayment credits are depleted", CAUSE_CREDIT},
                 {"has exceeded its monthly spending cap", CAUSE_CREDIT},
                 {"API key not valid", CAUSE_LOGIN}};
    for (size_t i = 0; i < sizeof known / sizeof *known; i++)
        if (strstr(message, known[i].words) != NULL)
            return known[i].cause;
    return CAUSE_NONE;
}

enum job_cause headless_cause_of_status(json_int_t status, const char *message)
{
    enum job_cause named = cause_in_message(message);
    switch (status) {
    case HTTP_BAD_REQUEST:
        return named;
    case HTTP_TOO_MANY_REQUESTS:
        return named != CAUSE_NONE ? named : CAUSE_USAGE_LIMIT;
    case HTTP_UNAUTHORIZED:
    case HTTP_FORBIDDEN:
        return CAUSE_LOGIN;
    case HTTP_PAYMENT_REQUIRED:
        return CAUSE_CREDIT;
    case HTTP_REQUEST_TIMEOUT:
        return CAUSE_SERVICE;
    default:
        break;
    }

    bool is_of_server = status >= HTTP_FIRST_SERVER_ERROR && status <= HTTP_LAST_SERVER_ERROR;
    return is_of_server ? CAUSE_SERVICE : CAUSE_NONE;
}

enum job_cause headless_cause_of_words(const struct headless_words_of_cause *list,
                                       const char *message)
{
    for (; list->beginning != NULL; list++)
        if (strncmp(message, list->beginning, strlen(list->beginning)) == 0)
            return list->cause;
    return CAUSE_NONE;
}

void headless_result_extend_answer(struct headless_result *r, const json_t *text)
{
    /* One byte more than a result holds, so that the library says that it has cut it. */
    size_t room = r->answer_size_max + 1 - r->answer.n;
    size_t size = json_string_length(text);
    st_buf_add(&r->answer, json_string_value(text), size < room ? size : room);
    r->has_answer = true;
}

void headless_result_set_answer(struct headless_result *r, const json_t *text)
{
    st_buf_reset(&r->answer);
    headless_result_extend_answer(r, text);
}

void headless_result_fail(struct headless_result *r, const char *why, enum job_cause cause)
{
    r->has_answer = true;
    r->failed = true;
    r->cause = cause;
    (void)out_clean(why, r->error, sizeof r->error);
}

void headless_result_retry(struct headless_result *r, enum job_cause cause)
{
    if (r->first_retry_ms == 0)
        r->first_retry_ms = r->now_ms;

    bool is_long = r->now_ms >= r->first_retry_ms + HEADLESS_BEGIN_MS_MAX;
    r->retrying = cause;
    r->cannot_begin = cause != CAUSE_NONE && is_long && !r->has_stepped;
}

void headless_result_succeed(struct headless_result *r)
{
    r->has_answer = true;
    r->is_finished = true;
    r->turn = HEADLESS_TURN_ENDED;
    r->failed = false;
    r->cause = CAUSE_NONE;
    r->error[0] = '\0';
}

void headless_read_progress(struct headless_result *r, const json_t *event)
{
    (void)event;
    r->turn = HEADLESS_IN_TURN;
}

static bool matches(const struct headless_event *known, const json_t *event)
{
    if (!out_json_has(event, "type", known->type))
        return false;

    for (size_t i = 0; i < HEADLESS_MEMBERS_MAX && known->members[i] != NULL; i++)
        if (json_object_get(event, known->members[i]) == NULL)
            return false;
    return true;
}

/* A client may print the events of another one. So only the first row that knows an event reads it. */
static void read_event(void *arg, json_t *event)
{
    struct headless_result *r = arg;
    r->retrying = CAUSE_NONE;
    r->cannot_begin = false;
    r->was_finished = r->is_finished;
    r->is_finished = false;

    /* A result may lack the members by which a row knows it. It still is a result. */
    if (out_json_has(event, "type", "result") || out_json_has(event, "type", "turn.completed"))
        r->turn = HEADLESS_TURN_ENDED;

    for (size_t i = 0; clients[i] != NULL; i++) {
        const struct headless_event *known = clients[i]->events;
        for (; known != NULL && known->type != NULL; known++) {
            if (matches(known, event)) {
                r->has_own_events |= clients[i] == r->started;
                known->read(r, event);
                return;
            }
        }
    }
}

void headless_result_begin(struct headless_result *r)
{
    *r = (struct headless_result){.answer = {.alloc = st_alloc_libc()},
                                  .answer_size_max = STRATA_VALUE_SIZE_MAX};
    json_events_begin(&r->events);
}

void headless_result_add(struct headless_result *r, struct st_str bytes, uint64_t now_ms)
{
    r->now_ms = now_ms;
    json_events_add(&r->events, bytes, read_event, r);
}

/* A user's script may pass on only some events of its client. So a missing result counts only for a
 * client that Strata has started itself. */
static void fail_if_unfinished(struct headless_result *r)
{
    if (r->turn == HEADLESS_AT_TOOL_CALL)
        headless_result_fail(r, "the client stopped at a tool call, before it had finished",
                             CAUSE_NONE);
    else if (r->turn == HEADLESS_IN_TURN && r->has_own_events)
        headless_result_fail(r, "the client exited before it had finished", CAUSE_NONE);
}

void headless_result_end(struct headless_result *r, int exit_status)
{
    json_events_end(&r->events, read_event, r);
    r->has_ended = true;

    if (r->failed && r->exits_with_http_status && r->cause == CAUSE_NONE)
        r->cause = headless_cause_of_status(exit_status + HTTP_STATUS_BEYOND_BYTE, r->error);

    if (exit_status == 0 && !r->failed)
        fail_if_unfinished(r);

    bool is_plausible =
        r->limit_ends_ms > r->now_ms && r->limit_ends_ms - r->now_ms <= HEADLESS_LIMIT_MS_MAX;
    if (r->cause != CAUSE_USAGE_LIMIT || !is_plausible)
        r->limit_ends_ms = 0;
}

void headless_result_release(struct headless_result *r)
{
    st_buf_release(&r->answer);
}
