/* agents_retries.h - lets a call with a request id run once, however often it arrives. */
#ifndef SERVE_AGENTS_REPEATS_H
#define SERVE_AGENTS_REPEATS_H

#include "frontends/serve/agents/agents_request.h"
#include "frontends/serve/retries/request_ids.h"

/* All zero: the request has no id, and the functions below let it run. */
struct repeat_guard {
    struct request_ids *ids;
    struct request_id request;
    bool resumes;          /* an earlier arrival has written, or that is not known yet */
    bool is_settled;       /* st_service_settle_writes() */
    bool may_have_written; /* in this arrival */
};

/* False: the call must not run, and *answer is final. Otherwise call repeat_guard_end() later. */
bool repeat_guard_begin(struct repeat_guard *guard, const struct agents_request *r,
                        struct agents_answer *answer);
/* Before each try, when the call has its arguments and its handle. False: as above. */
bool repeat_guard_before(struct repeat_guard *guard, const struct action_call *call,
                         struct agents_answer *answer);
/* After each try that has run. False: it has replaced *answer, which is final. */
bool repeat_guard_after(struct repeat_guard *guard, const struct action_call *call,
                        struct agents_answer *answer);
/* Before the answer is sent. NULL: the caller is gone, and the call has none. */
void repeat_guard_end(struct repeat_guard *guard, const struct agents_answer *answer);

#endif
