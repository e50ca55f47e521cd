/* parcel_internal.h - what log_receive.c needs to read a parcel. */
#ifndef ST_PARCEL_INTERNAL_H
#define ST_PARCEL_INTERNAL_H

#include "engine/store/log/log_internal.h"
#include "engine/store/log/parcel.h"

/* Like st_walk_next(), but takes the record off *rest. The walk may be opened for any writer. */
bool st_parcel_next(struct st_walk *walk, struct st_str *rest, enum st_decode decode);
/* Verifies the whole parcel. ST_CONFLICT: it has forked from the records in `context`. Sets
 * *own_found if it continues this copy's current log. */
enum st_code st_parcel_compare(struct st_log *log, struct st_str parcel,
                               const struct st_vector *context, bool *own_found);

#endif
