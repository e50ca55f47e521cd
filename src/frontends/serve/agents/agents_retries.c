/* agents_retries.c - what a repeated request gets; see agents_retries.h. */
#include "frontends/serve/agents/agents_retries.h"

#include "actions/dispatch/call_wire.h"
#include "base/os/file_io.h"
#include "frontends/serve/agents/agents_internal.h"

/* These begin by looking for their work. If an earlier arrival has done it, they cannot say what it was. */
static const char *const unresumable_actions[] = {
    "fact unset", "free", "hook begin", "hook end", "hook close",
};

static bool is_given(const struct action_call *call, const char *name)
{
    for (size_t i = 0; i < call->param_count; i++)
        if (strcmp(call->params[i]->name, name) == 0)
            return action_given(call, call->params[i]);
    return false;
}

static bool can_resume(const struct action_call *call)
{
    if (action_is(call, "unlock"))
        return is_given(call, "token");

    for (size_t i = 0; i < sizeof unresumable_actions / sizeof unresumable_actions[0]; i++)
        if (action_is(call, unresumable_actions[i]))
            return false;
    return !is_given(call, "start_now") && !is_given(call, "take_over");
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
                          "it may have been recorded; check before you send it again");
}

static bool refuse_for_now(struct agents_answer *answer)
{
    return answer_unknown(answer, MHD_HTTP_SERVICE_UNAVAILABLE,
                          "the server cannot look up yet what it had done for this request",
                          "retry the request with the same id");
}

static bool refuse_for_table(struct agents_answer *answer)
{
    return answer_unknown(answer, MHD_HTTP_SERVICE_UNAVAILABLE,
                          "the server cannot use its table of request ids",
                          "retry the request with the same id; the server's disk may be full");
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

    guard->ids = r->server->request_ids;
    guard->request = (struct request_id){
        .secret_hash = r->secret.hash,
        .id = r->id,
        .fingerprint = fingerprint_of(r),
        .tag = st_service_new_tag(),
    };

    switch (request_id_begin(guard->ids, &guard->request, &answer->status, &answer->body)) {
    case REQUEST_IS_NEW:
        return true;
    case REQUEST_WAS_INTERRUPTED:
        guard->resumes = true;
        return true;
    case REQUEST_IS_ANSWERED:
        if (agents_is_typed(r) && answer->status == MHD_HTTP_OK)
            answer->type = CALL_WIRE_TYPE;
        return false;
    case REQUEST_IS_IN_PROGRESS:
        return answer_unknown(answer, MHD_HTTP_SERVICE_UNAVAILABLE,
                              "the first request with this id is still in progress",
                              "retry the request with the same id to get its answer");
    case REQUEST_IS_ANOTHER:
        return agents_refuse(
            answer, MHD_HTTP_BAD_REQUEST, STRATA_USAGE,
            "give each request its own Idempotency-Key, and keep it unchanged in retries",
            "another request has used this id");
    default:
        return refuse_for_table(answer);
    }
}

/* A command's output goes into a file, and no tag tells whether it is there. */
static bool writes_without_tag(const struct action_call *call)
{
    return action_is(call, "work output") || action_is(call, "once output");
}

/* False: the action must not run again, and *answer says why. */
static bool resume(struct repeat_guard *guard, const struct action_call *call,
                   struct agents_answer *answer)
{
    if (writes_without_tag(call))
        return answer_interrupted(answer);

    guard->is_settled = guard->is_settled || st_service_settle_writes(call->s);
    if (!guard->is_settled)
        return refuse_for_now(answer);

    switch (st_service_request_resume(call->s, guard->request.since)) {
    case ST_WROTE_NOTHING:
        guard->resumes = false;
        return true;
    case ST_WROTE_SOME:
        return can_resume(call) || answer_interrupted(answer);
    case ST_WRITES_UNREADABLE:
        return refuse_for_now(answer);
    default:
        return answer_interrupted(answer);
    }
}

/* The search after a kill begins at `since`. So that moves on while a call waits and writes nothing. It
 * goes back if a power cut has shortened the log or the ledger. */
static void move_since(struct repeat_guard *guard, strata *s)
{
    struct st_write_ends *since = &guard->request.since;
    struct st_write_ends now = st_service_write_ends(s);
    bool has_writes = guard->resumes || guard->may_have_written;
    if (!has_writes || now.cursor < since->cursor)
        since->cursor = now.cursor;
    if (!has_writes || now.position < since->position)
        since->position = now.position;
}

static bool prepare_try(struct repeat_guard *guard, const struct action_call *call,
                        struct agents_answer *answer)
{
    if (guard->resumes && !resume(guard, call, answer))
        return false;

    move_since(guard, call->s);
    return request_id_note(guard->ids, &guard->request) || refuse_for_table(answer);
}

bool repeat_guard_before(struct repeat_guard *guard, const struct action_call *call,
                         struct agents_answer *answer)
{
    if (guard->ids == NULL || action_only_reads(call))
        return true;

    st_service_request_begin(call->s, guard->request.tag);
    if (prepare_try(guard, call, answer))
        return true;

    st_service_request_end(call->s);
    return false;
}

bool repeat_guard_after(struct repeat_guard *guard, const struct action_call *call,
                        struct agents_answer *answer)
{
    if (guard->ids == NULL)
        return true;
    st_service_request_end(call->s);

    /* A refusal may be due to what the earlier arrival has written, and would deny that write. */
    bool admits_write = call->error.code == STRATA_OK || call->wrote;
    if (guard->resumes && !admits_write)
        return answer_interrupted(answer);

    guard->may_have_written |= admits_write || call->error.recorded != STRATA_RECORDED_NOTHING;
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
