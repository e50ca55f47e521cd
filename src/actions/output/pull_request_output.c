/* pull_request_output.c - see pull_request_output.h. */
#include "actions/output/pull_request_output.h"

#include "actions/output/task_output.h"
#include "api/internal/merge_queue.h"
#include "api/internal/pull_requests.h"

bool out_request_rests(const struct st_landing_request *request)
{
    int state = request->state;
    bool is_case = state == ST_PULL_REQUEST_CLOSED || state == ST_PULL_REQUEST_UNCONFIRMED;
    return request->is_current &&
           (is_case || state == ST_PULL_REQUEST_QUEUED || state == ST_PULL_REQUEST_WAITING);
}

json_t *out_request_progress(const struct st_landing_request *request)
{
    switch (request->state) {
    case ST_PULL_REQUEST_QUEUED:
        return json_string("waits until fewer pull requests are open");
    case ST_PULL_REQUEST_CLOSED:
        return out_json_line("its pull request %s was closed; see `strata pending`",
                             request->address);
    case ST_PULL_REQUEST_UNCONFIRMED:
        return out_json_line("its pull request %s is reported as merged, but %s lacks its change; "
                             "see `strata pending`",
                             request->address, request->target);
    default:
        return out_json_line("waits for its pull request %s", request->address);
    }
}

json_t *out_json_request(const struct st_landing_request *request)
{
    return json_pack("{s:s,s:o,s:o,s:o}", "state", st_landing_request_word(request->state),
                     "address", out_json_text_or_null(request->address), "branch",
                     out_json_text_or_null(request->branch), "commit",
                     out_json_text_or_null(request->commit));
}

struct request_listing {
    strata *s;
    json_t *list;
};

static int add_if_open(void *arg, const struct st_landing_request *request)
{
    const struct request_listing *listing = arg;
    if (request->address[0] == '\0' || request->state > ST_PULL_REQUEST_CHANGES)
        return STRATA_OK;

    /* No lander asks about that of a finished task, so it may be closed by now. */
    strata_task task;
    int code = strata_task_get(listing->s, request->task, &task);
    if (code != STRATA_OK || task.finished)
        return code;

    json_t *entry = out_json_set(out_json_request(request), "seq", out_json_task_name(task.id));
    entry = out_json_set(entry, "title", out_json_text(task.title, strlen(task.title)));
    return json_array_append_new(listing->list, entry) == 0 ? STRATA_OK : STRATA_NO_MEMORY;
}

int out_requests_open(strata *s, json_t **list)
{
    *list = json_array();
    return st_landing_request_each(s, add_if_open, &(struct request_listing){s, *list});
}

bool out_halt_is_for_forge(const struct st_landing_halt *halt)
{
    return halt->kind == ST_HOLD_CANNOT &&
           strncmp(halt->text, OUT_VIA_FAILS, strlen(OUT_VIA_FAILS)) == 0;
}
