/* jsonl_merge_fields.h - merging one record by its fields; see jsonl_merge.h for the rules. */
#ifndef ST_JSONL_MERGE_FIELDS_H
#define ST_JSONL_MERGE_FIELDS_H

#include "actions/import_export/jsonl_merge.h"
#include "base/util/arena.h"

/* Appends the merged record to out. base.p NULL: both sides added it. Visits what is listed.
 * If memory runs out, sets out->failed. */
void st_jsonl_fields_merge(const struct st_str in[ST_JSONL_SIDES], struct st_str id,
                           st_jsonl_visit *visit, void *arg, struct st_buf *out);
/* The names of the fields in which two records differ, as a JSON list, appended to out (nothing,
 * if they cannot be read); false: in `updated_at` and `content_hash` at the most. */
bool st_jsonl_fields_differ(struct st_str base, struct st_str changed, struct st_buf *out);
/* The same text for the same meaning, in the arena. Returns `text` if it cannot be parsed (a number
 * out of range) or memory ran out. */
struct st_str st_json_canonical(struct st_arena *arena, struct st_str text);
/* Whether both JSON texts mean the same: members in any order, white space, escapes. */
bool st_json_equal(struct st_str a, struct st_str b);

/* How often each side has an element or a line, and how many of these the merge has come to. */
struct st_jsonl_tally {
    uint32_t count[ST_JSONL_SIDES], passed[ST_JSONL_SIDES];
};

/* Whether the side's next occurrence belongs in the merge. Those of ours are preferred. */
bool st_jsonl_take(struct st_jsonl_tally *t, enum st_jsonl_side side);

#endif
