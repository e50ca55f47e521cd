/* fresh_verdict.c - see fresh_verdict.h. */
#include "runner/scheduler/fresh_verdict.h"

#include "api/internal/landing_exceptions.h"
#include "strata.h"

/* The fix may be outside Git, as with a missing tool. So even the same commit is checked again, unless an operator
 * has declined to have it fixed. */
bool fresh_check_is_due(struct fresh_facts facts)
{
    if (facts.has_failure && facts.has_fix_task)
        return !facts.may_be_behind;
    return facts.has_warm_work || facts.has_moved_since;
}

/* Another clone may have found the failure. Then ours still has its old builds at the pass. */
struct fresh_orders fresh_check_decide(struct fresh_facts facts, int result)
{
    bool fails = result == ST_BYPASS_FAILS;
    return (struct fresh_orders){.records_failure = fails,
                                 .offers_fix = fails && !facts.has_fix_task,
                                 .discards_worktrees = fails || facts.has_failure};
}
