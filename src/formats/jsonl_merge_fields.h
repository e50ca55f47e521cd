/* jsonl_merge_fields.h - merging one record by its fields; see jsonl_merge.h for the rules. */
#ifndef ST_JSONL_MERGE_FIELDS_H
#define ST_JSONL_MERGE_FIELDS_H

#include "formats/jsonl_merge.h"

/* Appends the merged record to out. base.p NULL: both sides added it. Visits what is listed. */
enum st_code st_jsonl_fields_merge(const struct st_str in[ST_JSONL_SIDES], struct st_str id,
                                   st_jsonl_visit *visit, void *arg, struct st_buf *out);
/* The names of the fields in which two records differ, as a JSON list, appended to out (nothing,
 * if they cannot be read); false: in `updated_at` and `content_hash` at the most. */
bool st_jsonl_fields_differ(struct st_str base, struct st_str changed, struct st_buf *out);
/* The same text for the same meaning, to be freed; NULL if it cannot be parsed (a number out of
 * range) or memory ran out. */
char *st_json_canonical(struct st_str text);
/* Whether both JSON texts mean the same: members in any order, white space, escapes. */
bool st_json_equal(struct st_str a, struct st_str b);

/* How often an element occurs in the merge, given its counts in base, ours and theirs. */
static inline size_t st_jsonl_times(size_t base, size_t ours, size_t theirs)
{
    return ours == base ? theirs : theirs == base ? ours : ours > theirs ? ours : theirs;
}

#endif
