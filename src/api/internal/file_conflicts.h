/* file_conflicts.h - what Strata's own programs show of a conflict in a file, beyond strata.h. */
#ifndef ST_FILE_CONFLICTS_H
#define ST_FILE_CONFLICTS_H

#include "strata.h"

/* Each text is without its last newline, and empty if it is not known. */
struct st_conflict_background {
    const char *original; /* what both sides have changed */
    const char *context;  /* the headings, items or keys above it, the outermost first */
};

/* For a visitor of strata_pending_each(), and lent as long as `p`. Any other item has empty texts. */
int st_file_conflict_background(strata *s, const strata_pending *p,
                                struct st_conflict_background *out);

#endif
