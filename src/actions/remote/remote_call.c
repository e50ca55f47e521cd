/* remote_call.c - see remote_call.h. */
#include "actions/remote/remote_call.h"

#include "actions/remote/remote_post.h"
#include "base/os/http_response.h"
#include "base/os/trace.h"
#include "base/os/utf8_snprintf.h"
#include "base/util/alloc.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdlib.h>

/* How long the first attempt waits for an answer, beyond the action's own wait. It doubles whenever
 * it has run out, so that a slow server can still answer. */
#define ANSWER_MS 5000
/* How long a brief request is repeated. */
#define BRIEF_RETRY_MS 2000
/* Pauses between attempts double from the first to the second. */
#define PAUSE_MS_MIN 20
#define PAUSE_MS_MAX 1000
/* Shorter trouble is not worth a word. */
#define DELAY_TOLD_MS 5000

#define HEADER_SIZE 600

enum {
    HTTP_REDIRECTION = 300,
    HTTP_TOO_MANY_REQUESTS = 429,
    HTTP_SERVER_ERROR = 500,
    HTTP_UNAVAILABLE = 503
};

static struct {
    struct remote_settings settings;
    struct remote_caller caller;
    const volatile sig_atomic_t *gives_up;
} server;

int remote_open(const struct remote_caller *caller, strata_error *why)
{
    server.caller = *caller;
    return remote_settings_read(&server.settings, why);
}

void remote_give_up_when(const volatile sig_atomic_t *flag)
{
    server.gives_up = flag;
}

/* All attempts of one call. */
struct remote_attempts {
    const struct remote_request *request;
    struct remote_post post;
    char route[64];
    char authorization[HEADER_SIZE], agent[HEADER_SIZE], id[HEADER_SIZE];
    uint64_t random[2];

    enum remote_fate fate; /* of the last attempt */
    json_t *reply;         /* of the last attempt; NULL: it was no JSON */
    bool may_have_run;     /* in an attempt whose answer is lost */
};

/* --- the request ------------------------------------------------------------------------------ */

static void set_route(struct remote_attempts *a)
{
    (void)snprintf(a->route, sizeof a->route, "/v1/%s", a->request->action);
    for (char *p = a->route; *p != '\0'; p++)
        if (*p == ' ')
            *p = '/';
    a->post.route = a->route;
}

static void set_id(struct remote_attempts *a)
{
    (void)snprintf(a->id, sizeof a->id, "Idempotency-Key: %016" PRIx64 "%016" PRIx64, a->random[0],
                   a->random[1]);
}

static void set_headers(struct remote_attempts *a)
{
    (void)snprintf(a->authorization, sizeof a->authorization, "Authorization: Bearer %s",
                   server.settings.secret);
    (void)snprintf(a->agent, sizeof a->agent, "Strata-Agent: %s", server.caller.agent);
    set_id(a);

    a->post.headers[0] = "Content-Type: " CALL_WIRE_TYPE;
    a->post.headers[1] = a->authorization;
    a->post.headers[2] = a->agent;
    a->post.headers[3] = a->request->only_reads ? NULL : a->id;
}

/* --- one attempt ------------------------------------------------------------------------------ */

static bool is_refusal(const json_t *reply)
{
    struct action_error error;
    return call_wire_read_error(reply, &error) != STRATA_OK;
}

/* True: a repeat would change nothing. */
static bool judge_reply(struct remote_attempts *a)
{
    struct remote_post *post = &a->post;
    a->reply = json_loadb(post->answer.p, post->answer.n, JSON_ALLOW_NUL, NULL);
    if (call_wire_is_answer(a->reply))
        return true;

    if (is_refusal(a->reply))
        (void)snprintf(post->why, sizeof post->why, "%s",
                       out_json_get(json_object_get(a->reply, "error"), "message"));
    else
        (void)snprintf(post->why, sizeof post->why,
                       "the answer has the HTTP status %" PRIu64 ", and is not Strata's",
                       post->status);

    /* A proxy may fail, or cut the answer, after it has passed the request on. But if the server
     * asks for patience, this attempt has run nothing. */
    bool is_put_off = post->status == HTTP_TOO_MANY_REQUESTS ||
                      (post->status == HTTP_UNAVAILABLE && is_refusal(a->reply));
    bool has_failed = post->status >= HTTP_SERVER_ERROR || post->status < HTTP_REDIRECTION;
    if (has_failed && !is_put_off)
        a->may_have_run = true;
    return !is_put_off && !has_failed;
}

/* True: a repeat would change nothing. */
static bool attempt(struct remote_attempts *a)
{
    const struct remote_settings *settings = &server.settings;
    bool needs_carrier = settings->has_tls || (settings->has_proxy && !settings->is_loopback);
    json_decref(a->reply);
    a->reply = NULL;
    a->fate = needs_carrier ? remote_post_by_carrier(&a->post) : remote_post_directly(&a->post);

    if (a->fate == REMOTE_ANSWERED)
        return judge_reply(a);
    if (a->fate == REMOTE_LOST || a->fate == REMOTE_TOO_LONG)
        a->may_have_run = true;
    return a->fate != REMOTE_LOST && a->fate != REMOTE_NOT_SENT;
}

/* --- repeating -------------------------------------------------------------------------------- */

static uint64_t retry_ms_of(const struct remote_request *request)
{
    uint64_t retry_ms = server.settings.retry_ms;
    if (request->is_brief && retry_ms > BRIEF_RETRY_MS)
        return BRIEF_RETRY_MS;
    return retry_ms + request->wait_ms;
}

static void tell_delay(const struct remote_attempts *a, uint64_t left_ms)
{
    char text[2 * REMOTE_URL_SIZE];
    (void)snprintf(text, sizeof text, "%s: %s; Strata tries again for %.40s", server.settings.url,
                   a->post.why, say_span(left_ms).text);
    if (server.caller.on_delay != NULL)
        server.caller.on_delay(server.caller.arg, text);
}

static void attempt_until_answer(struct remote_attempts *a)
{
    uint64_t start_ms = st_clock_ms(ST_CLOCK_BOOT);
    uint64_t until_ms = start_ms + retry_ms_of(a->request);
    uint64_t answer_ms = ANSWER_MS;
    uint64_t pause_ms = PAUSE_MS_MIN;
    bool has_told = false;

    for (uint64_t asked_ms = start_ms;;) {
        a->post.timeout_ms = a->request->wait_ms + answer_ms;
        if (attempt(a))
            return;
        ST_TRACE("remote: %s has no answer: %s", a->route, a->post.why);

        uint64_t now_ms = st_clock_ms(ST_CLOCK_BOOT);
        if (now_ms - asked_ms >= a->post.timeout_ms)
            answer_ms *= 2;
        if (!has_told && now_ms - start_ms >= DELAY_TOLD_MS && now_ms < until_ms) {
            tell_delay(a, until_ms - now_ms);
            has_told = true;
        }

        /* Many jobs lose their server at the same moment. They should not all return at once. */
        st_sleep_ms(pause_ms / 2 + a->random[0] % pause_ms / 2);
        pause_ms = 2 * pause_ms < PAUSE_MS_MAX ? 2 * pause_ms : PAUSE_MS_MAX;

        /* The server forgets an id some day. So the clock counts a suspension, and is read last. */
        asked_ms = st_clock_ms(ST_CLOCK_BOOT);
        if (asked_ms >= until_ms || (server.gives_up != NULL && *server.gives_up != 0))
            return;
    }
}

/* --- the answer ------------------------------------------------------------------------------- */

OUT_PRINTF(3) static json_t *failure(int code, const char *hint, const char *format, ...)
{
    char message[ACTION_MESSAGE_SIZE];
    va_list args;
    va_start(args, format);
    st_vformat_whole(message, sizeof message, format, args);
    va_end(args);

    json_t *recorded = code == STRATA_OUTCOME_UNKNOWN ? json_null() : json_false();
    json_t *answer = json_pack(
        "{s:[],s:{s:s,s:o,s:s,s:o}}", "parts", "error", "code", strata_code_name(code), "message",
        out_json_text(message, strlen(message)), "hint", hint, "recorded", recorded);
    out_need_memory(answer != NULL);
    return answer;
}

static json_t *answer_of(const struct remote_attempts *a)
{
    const char *url = server.settings.url;
    const char *why = a->fate == REMOTE_TOO_LONG ? "the answer is too long" : a->post.why;
    if (call_wire_is_answer(a->reply))
        return json_incref(a->reply);

    /* Even a clear refusal of the last attempt says nothing about an earlier one. */
    if (a->may_have_run && !a->request->only_reads)
        return failure(STRATA_OUTCOME_UNKNOWN, "check whether it took effect before you retry",
                       "it is unknown whether %s has recorded this: %s", url, why);
    if (is_refusal(a->reply))
        return json_incref(a->reply);

    switch (a->fate) {
    case REMOTE_UNTRUSTED:
        return failure(STRATA_DENIED,
                       "the access token was not sent; check STRATA_PIN or STRATA_CERT with the "
                       "server's operator",
                       "the TLS certificate of %s could not be verified: %s", url, why);
    case REMOTE_NO_CARRIER:
        return failure(STRATA_NOT_FOUND, "install curl",
                       "https:// and proxies need the program curl");
    case REMOTE_TOO_LONG:
        return failure(STRATA_LIMIT, "ask for less, for example with --limit",
                       "the answer is longer than the limit of %zu bytes",
                       ST_HTTP_RESPONSE_SIZE_MAX);
    default:
        return failure(STRATA_UNAVAILABLE,
                       "nothing was recorded; check STRATA_URL, or try again later",
                       "cannot reach the server at %s: %s", url, why);
    }
}

json_t *remote_call(const struct remote_request *request)
{
    struct remote_attempts a = {
        .request = request,
        .post = {.settings = &server.settings, .answer = {.alloc = st_alloc_libc()}},
    };
    const struct st_env *env = st_env_posix();
    if (env->random(env->ctx, a.random, sizeof a.random) < 0)
        return failure(STRATA_IO, "", "the system has no random numbers for the id of a request");

    char *body = json_dumps(request->body, JSON_COMPACT);
    out_need_memory(body != NULL);
    a.post.body = st_str_of(body);
    set_route(&a);
    set_headers(&a);

    attempt_until_answer(&a);
    json_t *answer = answer_of(&a);

    json_decref(a.reply);
    st_buf_release(&a.post.answer);
    free(body);
    return answer;
}
