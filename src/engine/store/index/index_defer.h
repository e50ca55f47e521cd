/* index_defer.h - several records in one commit, for a process that appends them one by one. */
#ifndef ST_INDEX_DEFER_H
#define ST_INDEX_DEFER_H

#include "engine/store/index/index.h"

/* Bounds what another process has to apply again, to about the cost of one commit. */
#define ST_INDEX_DEFERRED_MAX 32

/* If the handle lacks only the log's last record, applies it in memory, and keeps the rows for later
 * reads. The next commit of any process includes the record. False: it was not deferred. */
bool st_index_defer(struct st_index *x);

#endif
