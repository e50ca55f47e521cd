/* pull_request_notes.h - texts that the workspace keeps beside the record of a task's pull request. */
#ifndef ST_PULL_REQUEST_NOTES_H
#define ST_PULL_REQUEST_NOTES_H

#include "api/internal/pull_requests.h"
#include "base/pure/buffer.h"
#include "strata.h"

/* What the forge has for the operator: a headline, and then a quotation. */
#define ST_REQUEST_NOTICE "notice"
/* The last notice that the operator has dismissed. */
#define ST_REQUEST_DISMISSED "dismissed"
/* "WORK HEAD...": the earlier heads of the branch that had this commit of the task, the oldest first. */
#define ST_REQUEST_HEADS "heads"

/* `task` is that of the request's record. Replaces `out`, which ends with a NUL. Ends all loans of the handle. */
int st_request_note_get(strata *s, const char *kind, const char *task, struct st_buf *out);
/* "" removes it. A repeat writes nothing. */
[[nodiscard]] int st_request_note_set(strata *s, const char *kind, const char *task,
                                      const char *text);
/* The same as st_request_note_get() for the notice, but `out` is empty unless that awaits an answer. */
int st_request_open_notice(strata *s, const struct st_landing_request *request, struct st_buf *out);

#endif
