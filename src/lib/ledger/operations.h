/* operations.h - shared by the files that implement once-only operations. */
#ifndef ST_OPERATIONS_H
#define ST_OPERATIONS_H

#include "lib/ledger/ledger_access.h"

/* The fields of an operation that are needed after the read has ended. */
struct st_known_operation {
    enum st_operation_state state;
    uint64_t token, run;
    uint64_t parameters[2];
    bool alive;
    struct st_deadline deadline;
    enum st_operation_class class;
    bool needs_approval, approved;
};

/* Reads an operation into *out, lent by the arena, and into *known. If there is none, the state is
 * ST_OPERATION_NONE. */
int st_operation_look(strata *s, const char *key, strata_operation *out,
                      struct st_known_operation *known);
/* Copies an operation into the arena. `alive`: its executor lives. False: out of memory. */
bool st_operation_for_caller(strata *s, const struct st_operation *from, bool alive,
                             strata_operation *out);
/* Sets the error for a missing key: pruned, or unknown. Only the copy that decides can know that a
 * key is unknown. */
int st_operation_unknown(strata *s, const char *key);
/* Whether the operation was granted, and its executor is gone. */
bool st_operation_orphaned(const struct st_known_operation *known);
/* Records the lapse of a dead executor. If it had started, the operation is now in doubt. */
int st_operation_bury(strata *s, const char *key, const struct st_known_operation *known);

#endif
