/* line_sources.h - where the originals of changed log lines may still be (changed_lines.h). */
#ifndef ST_LINE_SOURCES_H
#define ST_LINE_SOURCES_H

#include "engine/store/log/changed_lines.h"
#include "engine/sync/catalog.h"

struct st_line_sources {
    char state[ST_PATH_SIZE];
    char other[ST_PATH_SIZE];      /* the state of another copy; "": none */
    char repository[ST_PATH_SIZE]; /* "": none */
    bool ledger;                   /* the lines of the ledger are wanted now */
    struct st_replacements replacements;
    bool listed;
    struct st_catalog published; /* by all copies, once `listed`; the caller releases it */
};

/* Another copy, Git, and the index. Their argument points to a struct st_line_sources. A source
 * that fails has no lines. */
extern st_line_source *const st_all_line_sources[];
/* One line without a checksum for each value that the index has from a lost record. */
st_line_source st_line_remains;

/* The directory of the log that is wanted now, in this state. */
struct st_pathname st_line_sources_log(const struct st_line_sources *from, const char *state);

#endif
