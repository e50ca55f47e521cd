/* index_purge.h - leaves nothing in the index's files except for its rows. */
#ifndef ST_INDEX_PURGE_H
#define ST_INDEX_PURGE_H

#include "store/index/index.h"

/* Gives back the free pages, empties the WAL, and removes the indexes of other
 * releases. ST_UNAVAILABLE: a process still reads the old pages. */
enum st_code st_index_purge(struct st_index *x);

#endif
