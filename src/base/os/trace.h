/*
 * trace.h - the decisions of a process, one line each, for the person who has set STRATA_TRACE.
 *
 * People paste a trace into reports of bugs. So a line may have names of agents, IDs of tasks,
 * numbers and the keys that the caller gave. It never has a value, a title, a result, a reason that
 * a user wrote, or the address of a remote.
 *
 * A line begins with its subject: "next: ...". Tests assert on the words (tests/frontends/cli/trace.bats).
 */
#ifndef ST_TRACE_H
#define ST_TRACE_H

#include <stdbool.h>

/* The first call reads the environment. */
bool st_trace_is_on(void);

/* Keeps errno. Escapes all bytes but printable ASCII, and cuts a long line. */
void st_trace_line(const char *format, ...) __attribute__((cold, format(printf, 1, 2)));

/* If the trace is off, the arguments are not evaluated. */
#define ST_TRACE(...) (st_trace_is_on() ? st_trace_line(__VA_ARGS__) : (void)0)

#endif
