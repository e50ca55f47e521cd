/*
 * hand_fix.h - names the commits that an operator's `done` submits.
 *
 * A commit brings all its ancestors that the target branch lacks, and an operator's checkout may have unrelated ones.
 */
#ifndef ST_ACTIONS_HAND_FIX_H
#define ST_ACTIONS_HAND_FIX_H

#include "actions/dispatch/action.h"

/* All texts live as long as the call. */
struct hand_fix {
    const char *target;
    const char *commits; /* "1a2b3c4 SUBJECT" on each line, indented, the newest first */
    size_t count;        /* 0: nothing would land, or `done` will refuse the work anyway */
    size_t new_count;    /* without those of the attempt that has failed */
    bool is_claimed;     /* then it is ordinary work, and may come from a script at a terminal */
};

/* Both return a code. The first ends what the library has lent. */
int hand_fix_read(struct action_call *call, const strata_task_end *end, struct hand_fix *fix);
/* At a terminal, asks if several commits are new, unless the task is claimed. */
int hand_fix_confirm(struct action_call *call, const struct hand_fix *fix);
/* After the work was accepted. */
void hand_fix_name(struct action_call *call, const struct hand_fix *fix);

#endif
