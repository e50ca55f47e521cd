/* index_purge.h - leaves nothing in the index's files that the log no longer has. */
#ifndef ST_INDEX_PURGE_H
#define ST_INDEX_PURGE_H

#include "engine/store/index/index.h"

/* Applies the log again after lines have changed in place. Each event keeps its cursor, and other
 * processes use the old rows until the new ones are complete. The receive lock is held. */
enum st_code st_index_read_again(struct st_index *x);

/* Gives back the free pages, empties the WAL, and removes the indexes of other
 * releases. ST_UNAVAILABLE: a process still reads the old pages. */
enum st_code st_index_purge(struct st_index *x);

#endif
