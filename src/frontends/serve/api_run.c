/*
 * api_run.c - POST /api/run: runs one action, at most once, and only on the state that the operator saw.
 *
 * The body has the words of a command, either alone or with that state:
 *
 *   {"command": ["cancel", "12"], "seen": {"read": ["show", "12"], "data": {"state": "ready"}}}
 *
 * The action runs only if the read still gives this data. Members that `data` leaves out may have changed, so
 * an agent's comment does not stop an edit of the title. The comparison comes just before the action, without
 * a lock: it protects against an outdated page, and the command's own checks decide a race.
 *
 * A repeat with the same Idempotency-Key gets the first answer, whatever has changed since.
 */
#include "frontends/serve/serve.h"

#include "base/os/file_io.h"

/* In the table of requests, this stands for an access token. No token has it as its hash. */
#define DASHBOARD_CALLER "dashboard"

/* --- the state that was seen ------------------------------------------------------------------ */

static bool still_has(const json_t *present, json_t *seen);

static bool still_has_members(const json_t *present, json_t *seen)
{
    for (void *at = json_object_iter(seen); at != NULL; at = json_object_iter_next(seen, at)) {
        const json_t *member = json_object_get(present, json_object_iter_key(at));
        if (!still_has(member != NULL ? member : json_null(), json_object_iter_value(at)))
            return false;
    }
    return json_is_object(present);
}

static bool still_has_items(const json_t *present, const json_t *seen)
{
    if (!json_is_array(present) || json_array_size(present) != json_array_size(seen))
        return false;

    for (size_t i = 0; i < json_array_size(seen); i++)
        if (!still_has(json_array_get(present, i), json_array_get(seen, i)))
            return false;
    return true;
}

static bool still_has(const json_t *present, json_t *seen)
{
    if (json_is_object(seen))
        return still_has_members(present, seen);
    if (json_is_array(seen))
        return still_has_items(present, seen);
    return json_equal(present, seen);
}

/* --- running ---------------------------------------------------------------------------------- */

struct action_request {
    json_t *command;
    json_t *read, *seen; /* NULL: the action depends on no state */
};

/* These append the answer, and return its HTTP status. */

static unsigned refuse(struct st_buf *answer, unsigned status, int code, const char *message)
{
    serve_add_error(answer, code, message);
    return status;
}

static unsigned run_if_unchanged(const struct serve *server, const struct action_request *action,
                                 struct st_buf *answer)
{
    if (action->read != NULL) {
        json_auto_t *present =
            serve_read(server, json_incref(action->read), SERVE_READS_FOR_ACTION);
        if (present == NULL)
            return refuse(answer, MHD_HTTP_SERVICE_UNAVAILABLE, STRATA_UNAVAILABLE,
                          "the present state cannot be read, so nothing was done");
        if (!still_has(present, action->seen))
            return refuse(answer, MHD_HTTP_CONFLICT, STRATA_CONFLICT,
                          "this has changed since you saw it, so nothing was done");
    }
    return serve_run(server, json_pack("[O]", action->command), SERVE_ACTS, answer);
}

static unsigned refuse_for_table(struct st_buf *answer)
{
    return refuse(answer, MHD_HTTP_SERVICE_UNAVAILABLE, STRATA_UNAVAILABLE,
                  "the server cannot use its table of requests, so nothing was done; "
                  "the disk may be full");
}

/* The request is on the disk before its action runs. So after a kill, a repeat does not run it again. */
static unsigned run_and_remember(struct serve *server, const struct request_id *id,
                                 const struct action_request *action, struct st_buf *answer)
{
    if (!request_id_note(&server->request_ids, id))
        return refuse_for_table(answer);

    unsigned status = run_if_unchanged(server, action, answer);
    if (!answer->failed)
        request_id_answer(&server->request_ids, id, status, st_buf_str(answer));
    return status;
}

static unsigned run_once(struct serve *server, const char *key, const struct action_request *action,
                         struct st_buf *answer)
{
    ST_AUTO(st_buf_release) struct st_buf words = st_buf_new();
    serve_add_json(&words, action->command);
    struct request_id id = {
        .secret_hash = DASHBOARD_CALLER, .id = key, .fingerprint = st_checksum(words.p, words.n)};

    unsigned status = 0;
    switch (request_id_begin(&server->request_ids, &id, &status, answer)) {
    case REQUEST_IS_NEW:
        status = run_and_remember(server, &id, action, answer);
        request_id_end(&server->request_ids, &id);
        return status;
    case REQUEST_WAS_INTERRUPTED:
        request_id_end(&server->request_ids, &id);
        return refuse(answer, MHD_HTTP_CONFLICT, STRATA_OUTCOME_UNKNOWN,
                      "the server stopped during this action; look whether it was done");
    case REQUEST_IS_ANSWERED:
        return status;
    case REQUEST_IS_IN_PROGRESS:
        return refuse(answer, MHD_HTTP_TOO_EARLY, STRATA_OUTCOME_UNKNOWN,
                      "this action is still running");
    case REQUEST_IS_ANOTHER:
        return refuse(answer, MHD_HTTP_BAD_REQUEST, STRATA_USAGE,
                      "another action has used this Idempotency-Key");
    default:
        return refuse_for_table(answer);
    }
}

/* --- the request ------------------------------------------------------------------------------ */

static bool read_request(json_t *body, struct action_request *action)
{
    *action = (struct action_request){.command = body};
    json_t *seen = json_null();
    if (json_is_object(body) &&
        json_unpack(body, "{s:o,s?o!}", "command", &action->command, "seen", &seen) != 0)
        return false;
    if (!json_is_null(seen) &&
        json_unpack(seen, "{s:o,s:o!}", "read", &action->read, "data", &action->seen) != 0)
        return false;

    bool has_valid_read = action->read == NULL || json_array_size(action->read) > 0;
    return json_array_size(action->command) > 0 && has_valid_read;
}

enum MHD_Result serve_api_run(const struct serve_request *r)
{
    json_auto_t *body = json_loadb(r->body.p, r->body.n, JSON_ALLOW_NUL, NULL);
    struct action_request action;
    if (!read_request(body, &action))
        return serve_refuse(r, MHD_HTTP_BAD_REQUEST, STRATA_USAGE,
                            "the body must be a JSON array with the words of a command, or an "
                            "object with `command` and `seen`");

    const char *key = serve_header(r, "Idempotency-Key");
    if (key != NULL && !request_id_is_valid(key))
        return serve_refuse(r, MHD_HTTP_BAD_REQUEST, STRATA_USAGE,
                            "an Idempotency-Key is a short word of ASCII, such as a UUID");

    ST_AUTO(st_buf_release) struct st_buf answer = st_buf_new();
    unsigned status = key != NULL ? run_once(r->server, key, &action, &answer)
                                  : run_if_unchanged(r->server, &action, &answer);
    return serve_reply_json(r, status, &answer);
}
