/* pull_request_output.h - what people and programs read of the pull request of a task. */
#ifndef ST_OUTPUT_REQUEST_OUTPUT_H
#define ST_OUTPUT_REQUEST_OUTPUT_H

#include "actions/output/json.h"
#include "api/internal/merge_queue.h"
#include "api/internal/pull_requests.h"

/* The text of a halt begins so if the command of the rule `via` is its cause. */
#define OUT_VIA_FAILS "the command of --via"

bool out_halt_is_for_forge(const struct st_landing_halt *halt);

/* Whether only the forge or a person can bring its task further. */
bool out_request_rests(const struct st_landing_request *request);
/* What its task waits for, as a new string. */
json_t *out_request_progress(const struct st_landing_request *request);
/* A new object with "state", "address", "branch" and "commit". */
json_t *out_json_request(const struct st_landing_request *request);
/* Sets *list to a new array of such objects, with "seq" and "title" too: the pull requests that are
 * open, as far as Strata knows. */
int out_requests_open(strata *s, json_t **list);

#endif
