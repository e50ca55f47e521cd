/*
 * version_rows.h - which version of Strata writes for a replica.
 *
 * The operation is {"op":"version","v":VERSION}. A replica's latest operation counts: by epoch, then by
 * counter. Version 0.1.0 does not write it.
 *
 * Once the workspace has format 5, the operation also names that. An earlier release cannot decode such a line.
 * So it receives neither that record, nor any record that has it in its context.
 *
 * Row: 'v' replica (8 bytes) -> epoch, counter (8 bytes each), version.
 */
#ifndef ST_VERSION_ROWS_H
#define ST_VERSION_ROWS_H

#include "engine/core/state.h"

/* The version of a replica that has recorded none. */
#define ST_VERSION_FIRST "0.1.0"

/* The version of a replica, lent until the next call on the store. */
enum st_code st_version_read(const struct st_kv *kv, uint64_t replica, struct st_str *version);

/* Whether `a` is older than `b`. Compares the numbers one by one, and ignores any suffix. */
bool st_version_is_older(struct st_str a, struct st_str b);

#endif
