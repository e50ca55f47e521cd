/*
 * fresh_verdict.h - when a target branch needs a fresh check, and what follows from its result, as pure functions.
 *
 * A failure is a fact about one commit. It stands until a later fresh check passes, whatever an operator answers.
 * The task that offers a fix only follows it. leader_fresh_check.c finds the facts, and carries the orders out.
 */
#ifndef ST_FRESH_VERDICT_H
#define ST_FRESH_VERDICT_H

#include <stdbool.h>

struct fresh_facts {
    bool has_warm_work; /* a task has landed after a check in a reused worktree */
    bool has_failure, has_moved_since;
    bool may_be_behind; /* this clone's branch may be older than the commit that has failed */
    bool has_fix_task;  /* that is neither done nor cancelled */
};

struct fresh_orders {
    bool records_failure, offers_fix, discards_worktrees;
};

bool fresh_check_is_due(struct fresh_facts facts);
/* `result` is ST_BYPASS_PASSES or its like. */
struct fresh_orders fresh_check_decide(struct fresh_facts facts, int result);

#endif
