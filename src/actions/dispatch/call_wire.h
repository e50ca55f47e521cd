/*
 * call_wire.h - a call of an action from a command line on another machine, and its answer.
 *
 * The request has the words as a person typed them, so the server checks them as a local call does.
 * The answer has what a local call prints, in its order:
 *
 *   {"words": [["task", "57"], ["data", {"base64": "/w=="}]],
 *    "text": true, "script": false, "quiet": false, "terminal": false, "task": "57"}
 *
 *   {"parts": [{"text": "..."}, {"note": "..."}, {"warning": "..."}, {"result": {...}}],
 *    "status": 0, "agent": "ci.job-1", "acknowledge": ["4"],
 *    "error": {"code": "timeout", "message": "...", "hint": "...", "recorded": false,
 *              "action": "wait", "details": "..."}}
 *
 * Words and texts may be any bytes. Those that are no plain UTF-8 travel as base64. Both sides
 * ignore members that they do not know.
 *
 * A message must not count as read before its reader has printed it. So the server only lists such
 * messages under "acknowledge", and the reader then calls the action of that name.
 */
#ifndef ST_ACTIONS_CALL_WIRE_H
#define ST_ACTIONS_CALL_WIRE_H

#include "actions/dispatch/action.h"

/* The content type of both. An answer has the HTTP status 200, also if it has an error. */
#define CALL_WIRE_TYPE "application/vnd.strata.call+json"

/* A new reference; never NULL. */
json_t *call_wire_bytes(struct st_str bytes);
/* Copies the bytes into `memory`, with a NUL behind them. False: the value is no such text. */
bool call_wire_read_bytes(const json_t *value, struct st_arena *memory, struct st_str *out);

/* --- for the caller --------------------------------------------------------------------------- */

/* A request without words. Without `wants_text`, its answer has a result instead. */
json_t *call_wire_request(const struct action_caller *caller, bool wants_text);
/* `name` is that of a parameter. A flag has the word "". */
void call_wire_add_word(json_t *request, const char *name, struct st_str word);

bool call_wire_is_answer(const json_t *answer);
/* Also reads the envelope of --json. The error borrows from the answer. Returns its code, or
 * STRATA_OK if there is none. */
int call_wire_read_error(const json_t *answer, struct action_error *out);
/* Borrowed. NULL: there is none. */
json_t *call_wire_result(const json_t *answer);

/* --- for the server --------------------------------------------------------------------------- */

/* After action_begin(), in place of action_give_object(). Borrows the request for as long as the
 * call lives. It does not change who the caller is. An error is in call->error. */
void call_wire_give(struct action_call *call, const json_t *request);
/* In place of action_run() and action_delivered(). Returns the answer, a new reference. If
 * call->error has an error already, nothing runs, and the answer has that error. */
json_t *call_wire_run(struct action_call *call, const json_t *request);

/* --- for actions ------------------------------------------------------------------------------ */

/* For a step of `after_delivery`: marks messages as read, or leaves that to a caller on another
 * machine. Returns a code. */
int call_wire_acknowledge(struct action_call *call, const char *const *ids, size_t count);

/* The error code with this name, as strata_code_name() gives it. */
int call_wire_code_named(const char *name, int otherwise);

#endif
