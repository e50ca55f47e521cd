/* earlier_texts.h - see earlier_texts.c. */
#ifndef ST_EARLIER_TEXTS_H
#define ST_EARLIER_TEXTS_H

#include "api/files/versions/tracked.h"

/* Whether the file had this text later than edit `after`: here, or lately on another replica.
 * False after an error. */
bool st_tracked_was_saved(struct st_tracked *t, struct st_str text, uint64_t after);

/* Reads the file's history, and finds the latest edit after which it had this text; 0: it never had. */
int st_tracked_find(struct st_tracked *t, struct st_str text, uint64_t *edits);

/* All zero: there is none, or an error. */
struct st_found_version {
    uint64_t edits; /* this replica has known it since so many */
    uint64_t time_ms, replica;
    bool is_import;
    bool is_merged_import; /* so no save has exactly the text of its commit */
};

/* The latest version for which st_tracked_was_saved() holds. */
struct st_found_version st_tracked_find_version(struct st_tracked *t, struct st_str text,
                                                uint64_t after);
struct st_found_version st_tracked_first_version(struct st_tracked *t);

/* Whether `to` lacks a line of `from` that is shared, and that no writer has ever removed. An import is no writer. */
bool st_tracked_lacks_removal(struct st_tracked *t, struct st_str from, struct st_str to);

#endif
