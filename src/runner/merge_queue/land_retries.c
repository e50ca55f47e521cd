/* land_retries.c - see land_retries.h. */
#include "runner/merge_queue/land_retries.h"

/* No work makes a machine sleep. But it can fill a disk, and only a new check of the target tells. */
static bool after_upset(struct land_repeats *r, enum land_upset upset)
{
    r->verdict = upset == LAND_SLEPT ? LAND_CHECK_BROKEN : LAND_CHECK_MISSING;
    r->upsets++;
    return r->upsets <= LAND_UPSETS_MAX;
}

bool land_repeats_next(struct land_repeats *r, enum land_verdict verdict, enum land_upset upset)
{
    r->verdict = verdict;
    r->is_flaky = verdict == LAND_CHECK_PASSED && r->has_failed;
    if (verdict == LAND_CHECK_PASSED || verdict == LAND_CHECK_STOPPED)
        return false;
    if (upset != LAND_NOT_UPSET)
        return after_upset(r, upset);
    if (verdict == LAND_CHECK_BROKEN || r->retries == 0)
        return false;

    r->retries--;
    r->has_failed = true;
    return true;
}
