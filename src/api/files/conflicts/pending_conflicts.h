/* pending_conflicts.h - see pending_conflicts.c. */
#ifndef ST_PENDING_CONFLICTS_H
#define ST_PENDING_CONFLICTS_H

#include "api/files/versions/tracked.h"
#include "api/internal/file_conflicts.h"

/* Not within a read. If the file cannot be read, the update of the files says so. */
bool st_file_has_conflict(strata *s, const char *path);

/* Within a read. */

/* Whether the functions below are in charge of a pending row. */
bool st_is_file_conflict(struct st_str entity, struct st_str attribute);

struct st_conflict_key {
    struct st_str text; /* as that of a pending row */
    size_t position;    /* see st_conflict_position(); 0 unless the keys follow the text */
};

/* All zero: empty. */
struct st_conflict_keys {
    bool follow_text;             /* set by the caller; it costs a reading of the files */
    struct st_conflict_key *list; /* sorted by file, position and text */
    size_t count, cap;
    size_t row_count; /* of the rows that they stand for */
    struct st_arena arena;
    struct st_tracked file; /* of the conflict that was presented last */
    struct st_map places;   /* from an id to an index of that file's conflicts, plus one */
};

/* Lists the open conflicts of all files. Call it first in a read, which may see newer records afterwards. */
enum st_code st_conflict_keys_read(strata *s, struct st_conflict_keys *out);
void st_conflict_keys_release(struct st_conflict_keys *keys);
/* Likewise: how many items strata_pending_each() lists as conflicts, of files or not. */
enum st_code st_conflicts_count(strata *s, uint64_t *count);
/* Completes an entry that has its entity; lent. All calls with the same `keys` belong to one read.
 * ST_NOT_FOUND: the conflict is not open. */
enum st_code st_file_conflict_present(strata *s, struct st_conflict_keys *keys,
                                      struct st_str attribute, struct st_pending_entry *entry);

#endif
