/* agents_repeats.c - what a repeated request gets; see agents_repeats.h. */
#include "serve/agents/agents_repeats.h"

#include "actions/base/call_wire.h"
#include "serve/agents/agents_internal.h"
#include "store/system/file_io.h"

/* The ledger refuses the second of two such calls, or takes it for the first. So if one succeeds
 * after an interruption, its answer is right, whatever the interrupted one did. */
static const char *const self_guarding_actions[] = {
    "claim",      "done",         "fail",        "release",    "op start",
    "op renew",   "op report",    "op refuse",   "op abandon", "lock acquire",
    "lock renew", "lock release", "acknowledge", "beat",
};

static bool is_given(const struct action_call *call, const char *name)
{
    for (size_t i = 0; i < call->param_count; i++)
        if (strcmp(call->params[i]->name, name) == 0)
            return action_given(call, call->params[i]);
    return false;
}

static bool guards_itself(const struct action_call *call)
{
    if (action_only_reads(call))
        return true;
    if (action_is(call, "add"))
        return is_given(call, "key");

    /* Like `next`, `done --next` may give the agent a further task at each call. */
    for (size_t i = 0; i < sizeof self_guarding_actions / sizeof self_guarding_actions[0]; i++)
        if (action_is(call, self_guarding_actions[i]))
            return !is_given(call, "next");
    return false;
}

/* --- answers ---------------------------------------------------------------------------------- */

/* Returns false. */
static bool answer_unknown(struct agents_answer *answer, unsigned status, const char *message,
                           const char *hint)
{
    struct action_error error = {.code = STRATA_OUTCOME_UNKNOWN,
                                 .recorded = STRATA_RECORDED_UNKNOWN};
    (void)snprintf(error.message, sizeof error.message, "%s", message);
    (void)snprintf(error.hint, sizeof error.hint, "%s", hint);

    json_auto_t *envelope = agents_error_json(&error);
    agents_answer_json(answer, status, envelope);
    return false;
}

/* Clients repeat a request after a status of 5xx, and no repeat will learn more. */
static bool answer_interrupted(struct agents_answer *answer)
{
    return answer_unknown(answer, MHD_HTTP_CONFLICT,
                          "the server stopped while it carried out this request",
                          "it may have been recorded; look before you send it anew");
}

static bool refuse_for_table(struct agents_answer *answer)
{
    return answer_unknown(answer, MHD_HTTP_SERVICE_UNAVAILABLE,
                          "the server cannot use its table of request ids",
                          "repeat the request with the same id; the server's disk may be full");
}

/* --- the steps -------------------------------------------------------------------------------- */

static uint64_t fingerprint_of(const struct agents_request *r)
{
    const uint64_t parts[] = {
        st_checksum(r->path, strlen(r->path)),
        st_checksum(r->agent, strlen(r->agent)),
        r->body.n > 0 ? st_checksum(r->body.p, r->body.n) : 0,
        agents_is_typed(r),
    };
    return st_checksum(parts, sizeof parts);
}

bool repeat_guard_begin(struct repeat_guard *guard, const struct agents_request *r,
                        struct agents_answer *answer)
{
    if (r->id == NULL || r->secret.read_only)
        return true;

    guard->ids = &r->server->request_ids;
    guard->request = (struct request_id){
        .secret_hash = r->secret.hash, .id = r->id, .fingerprint = fingerprint_of(r)};

    switch (request_id_begin(guard->ids, &guard->request, &answer->status, &answer->body)) {
    case REQUEST_IS_NEW:
        return true;
    case REQUEST_WAS_INTERRUPTED:
        guard->was_interrupted = true;
        return true;
    case REQUEST_IS_ANSWERED:
        if (agents_is_typed(r) && answer->status == MHD_HTTP_OK)
            answer->type = CALL_WIRE_TYPE;
        return false;
    case REQUEST_IS_IN_PROGRESS:
        return answer_unknown(answer, MHD_HTTP_SERVICE_UNAVAILABLE,
                              "the first request with this id is still in progress",
                              "repeat the request with the same id to get its answer");
    case REQUEST_IS_ANOTHER:
        return agents_refuse(answer, MHD_HTTP_BAD_REQUEST, STRATA_USAGE,
                             "give each request its own Idempotency-Key, and repeat it unchanged",
                             "another request has used this id");
    default:
        return refuse_for_table(answer);
    }
}

bool repeat_guard_before(struct repeat_guard *guard, const struct action_call *call,
                         struct agents_answer *answer)
{
    if (guard->ids == NULL)
        return true;
    if (guard->was_interrupted)
        return guards_itself(call) || answer_interrupted(answer);
    return request_id_mark(guard->ids, &guard->request, true) || refuse_for_table(answer);
}

bool repeat_guard_after(struct repeat_guard *guard, const struct action_call *call,
                        struct agents_answer *answer)
{
    if (guard->ids == NULL)
        return true;

    /* After an interruption, a refusal may be due to what the interrupted call has written. */
    bool succeeded = call->error.code == STRATA_OK;
    if (guard->was_interrupted && (!succeeded || call->status != 0))
        return answer_interrupted(answer);

    guard->may_have_written |=
        succeeded || call->wrote || call->error.recorded != STRATA_RECORDED_NOTHING;

    /* A call may wait for hours. If the server stops meanwhile, a repeat can begin anew. */
    if (!guard->may_have_written)
        (void)request_id_mark(guard->ids, &guard->request, false);
    return true;
}

/* A limit or a failure of the server passes. */
static bool invites_repeat(const struct agents_answer *answer)
{
    return answer->status == MHD_HTTP_TOO_MANY_REQUESTS ||
           answer->status >= MHD_HTTP_INTERNAL_SERVER_ERROR;
}

void repeat_guard_end(struct repeat_guard *guard, const struct agents_answer *answer)
{
    if (guard->ids == NULL)
        return;

    bool has_answer = answer != NULL && !answer->body.failed;
    if (has_answer && (guard->may_have_written || !invites_repeat(answer)))
        request_id_answer(guard->ids, &guard->request, answer->status, st_buf_str(&answer->body));
    request_id_end(guard->ids, &guard->request);
}
