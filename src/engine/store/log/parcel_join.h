/* parcel_join.h - joins consecutive parcels into one, so that a single record names them all. */
#ifndef ST_PARCEL_JOIN_H
#define ST_PARCEL_JOIN_H

#include "engine/store/log/parcel.h"

/* Empty if it is all zeros. */
struct st_parcel_join {
    struct st_joined_run *runs; /* one for each writer, sorted */
    size_t count, cap;
    size_t size; /* of the parcels so far */
};
void st_parcel_join_release(struct st_parcel_join *join);

/* False, and nothing has changed: the parcel is damaged, does not continue the earlier ones, or is too much. */
bool st_parcel_join_add(struct st_parcel_join *join, struct st_log *log, struct st_str parcel);
/* Appends the joined parcel to *out, and empties *join. */
void st_parcel_join_take(struct st_parcel_join *join, struct st_buf *out);

#endif
