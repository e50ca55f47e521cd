/*
 * call_marks.h - the latest tool calls of agents that may have written in this worktree.
 *
 * The hooks of a shell command do not learn which files it writes. So they note when it ran, and any process that
 * records a save compares the file's time with that. An edit of a queue has no other mark, so it gets one too.
 *
 * <home>/marks/calls is an array of struct call_mark in native byte order. Writers lock it, and never flush it.
 */
#ifndef ST_CALL_MARKS_H
#define ST_CALL_MARKS_H

#include "api/files/list/worktree.h"

/* Counts the agents whose calls could save `path` at that time, up to 2. Copies the name of the first. */
int st_call_marks_find(strata *s, const char *path, uint64_t saved_ms,
                       char agent[ST_AGENT_SIZE_MAX + 1]);

#endif
