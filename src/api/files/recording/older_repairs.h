/* older_repairs.h - see older_repairs.c. */
#ifndef ST_OLDER_REPAIRS_H
#define ST_OLDER_REPAIRS_H

#include "api/files/versions/tracked.h"

/* Records that merge, if one of its heads is such a save. Needs t->text, and may read it anew. Outside a read. */
[[nodiscard]] int st_older_merge_record(struct st_tracked *t);

#endif
