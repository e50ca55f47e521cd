/*
 * tool_notes.h - the calls of listed tools that have begun, and have not reported their end.
 *
 * Two processes begin and end an operation, and the agent's task may change in between. So a note
 * <state>/tool-calls/SESSION/CALL, named by hashes, has the key and the token. A lost note costs no
 * safety: the operation is in doubt when its term is over.
 */
#ifndef ST_ACTIONS_TOOL_NOTES_H
#define ST_ACTIONS_TOOL_NOTES_H

#include "actions/dispatch/action.h"

/* Any text that tells the session from others. */
extern const struct param param_hook_session;
/* The hash that names a call within its session: 16 hex digits. */
extern const struct param param_hook_note;
extern const struct param param_hook_tool;

/* Writes the note that the two parameters name. False: it could not be written. */
[[nodiscard]] bool tool_note_write(struct action_call *call, const json_t *note);

#endif
