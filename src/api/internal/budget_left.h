/* budget_left.h - how much of a budget one agent can use for one task. */
#ifndef ST_BUDGET_LEFT_H
#define ST_BUDGET_LEFT_H

#include "strata.h"

/* The least of all limits that apply. */
struct st_budget_left {
    uint64_t free;
    uint64_t unspent; /* with what is set aside; only of the limits that it shares with others */
};

/* strata_budget_check(), which also fills `left` if it succeeds. */
int st_budget_check(strata *s, const char *budget, uint64_t amount, const char *task,
                    struct st_budget_left *left);

#endif
