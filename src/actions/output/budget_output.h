/* budget_output.h - budgets and spends as text and JSON. Amounts are strings, so that they stay exact. */
#ifndef ST_OUTPUT_BUDGET_OUTPUT_H
#define ST_OUTPUT_BUDGET_OUTPUT_H

#include "actions/output/json.h"
#include "engine/core/own_entities.h"

extern const char *const out_spend_states[]; /* by STRATA_SPEND_... */

static inline bool out_budget_is_whole(const strata_budget *b)
{
    return b->agents[0] == '\0' && b->tasks[0] == '\0';
}

static inline bool out_budget_warns(const strata_budget *b)
{
    return b->frozen ? out_budget_is_whole(b) : b->low;
}

json_t *out_json_amount(uint64_t amount);
/* Its member `text` says the same in one line. */
json_t *out_json_budget(const strata_budget *b);
json_t *out_json_spend(const strata_spend *x);

#endif
