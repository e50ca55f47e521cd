/* agent_costs.h - reads from a headless agent's standard output what its run has cost. */
#ifndef ST_AGENT_COSTS_H
#define ST_AGENT_COSTS_H

#include "core/base.h"

/* COST_STATED is in the budget's own unit: a line {"strata_cost": "1.25"}. */
enum cost_measure { COST_STATED, COST_DOLLARS, COST_TOKENS, COST_REQUESTS, COST_MEASURES };

struct agent_costs {
    bool found[COST_MEASURES];
    uint64_t sums[COST_MEASURES]; /* amounts, each rounded up */
    /* private */
    struct st_buf text; /* the current line; before it, those of an indented JSON value */
    size_t line;        /* where the current line begins */
};

void agent_costs_begin(struct agent_costs *a);
void agent_costs_add(struct agent_costs *a, struct st_str bytes);
/* Reads the last line, and frees the memory. */
void agent_costs_end(struct agent_costs *a);

#endif
