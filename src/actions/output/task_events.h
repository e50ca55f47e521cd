/*
 * task_events.h - events of tasks and messages as what happened: "#12 done: it is up", one line for
 * what one command wrote of one task.
 */
#ifndef ST_OUTPUT_TASK_EVENTS_H
#define ST_OUTPUT_TASK_EVENTS_H

#include "base/pure/buffer.h"
#include "strata.h"

/* The line about one task, until an event of another command or task comes. */
struct task_events {
    char record[80], entity[STRATA_TASK_SIZE + 1]; /* empty: no line is open */
    strata_event last;                             /* its texts are not valid */
    char agent[80], replica[80];
    struct st_buf text; /* what happened; empty: nothing to tell */
    /* The same in two parts: one verb (NULL: none fits), and the rest. */
    const char *action;
    struct st_buf detail;
    bool is_message;
    char holder[80]; /* the agent that lost the task to this command */
};

bool task_events_is(const strata_event *e);
/* Whether the event continues the open line. */
bool task_events_same(const struct task_events *t, const strata_event *e);
/* Begins or goes on. False: out of memory. */
bool task_events_add(struct task_events *t, const strata_event *e);
void task_events_end(struct task_events *t);

#endif
