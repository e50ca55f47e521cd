/* work_elsewhere.h - what other machines have done for a task. Unless they share the ledger, that is nothing.
 * Both functions end all loans of the handle. */
#ifndef ST_WORK_ELSEWHERE_H
#define ST_WORK_ELSEWHERE_H

#include "base/git/git.h"
#include "strata.h"

struct st_work_elsewhere {
    /* The last commit that was handed in, if another machine did so, and it has not landed. Else "". */
    char commit[ST_OBJECT_ID_SIZE];
    /* Since the last hand-in, an attempt on another machine has ended without one. */
    bool has_unpushed;
};

int st_work_elsewhere_read(strata *s, const char *id, struct st_work_elsewhere *out);
/* Whether the task's review was accepted on this machine. */
bool st_work_was_accepted_here(strata *s, const char *id);

#endif
