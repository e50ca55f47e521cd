/* clean_merge.h - merges code, but only where Git would find no conflict. Pure, except for memory. */
#ifndef ST_CLEAN_MERGE_H
#define ST_CLEAN_MERGE_H

#include "engine/entries/text_merge.h"

/* Appends the merge of the texts, whose lines all end with \n. False: it is not clean, and `out` means
 * nothing. Check `out->failed`. */
bool st_merge_cleanly(const struct st_str texts[ST_TEXT_COUNT], struct st_buf *out);

#endif
