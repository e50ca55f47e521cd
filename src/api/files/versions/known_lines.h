/* known_lines.h - see known_lines.c. */
#ifndef ST_KNOWN_LINES_H
#define ST_KNOWN_LINES_H

#include "api/files/versions/tracked.h"

/* As st_shared_past_get(), within the library. */
int st_shared_past_read(strata *s, const char *path, struct st_str bytes,
                        struct st_shared_past *out);

/* Whether the file ever had all of these lines. Reads its history. */
bool st_tracked_knows(struct st_tracked *t, struct st_str text);
/* Whether the edits after `since` (0: unknown) have made all the differences between the two texts, as if `to` were a merge that
 * only another replica has shown. Such a merge differs in several lines; a single one can be equal by chance. */
bool st_tracked_has_merged_change(struct st_tracked *t, struct st_str from, struct st_str to,
                                  uint64_t since);

/* Counts each line of `text` in the scope, as st_line_without_comma() gives it. The map borrows the text. */
void st_lines_tally(struct st_map *counts, size_t scope, struct st_str text);

/* The sums of lines, sorted. */
struct st_line_sums {
    uint64_t *list;
    size_t count;
};

/* How often the sum occurs, from the index *first on. */
size_t st_line_sums_count(const struct st_line_sums *s, uint64_t sum, size_t *first);
bool st_line_sums_have(const struct st_line_sums *s, struct st_str line);
/* All that the file ever had. */
bool st_line_sums_of_runs(const struct st_document *d, struct st_line_sums *out);
/* Appends the lines of `text` that are in `current`, or that no edit in the range has added. Returns
 * the number of the latter. An entry that loses all its lines loses a separator too. */
size_t st_text_without_removed_lines(const struct st_document *d, struct st_edit_range history,
                                     struct st_str current, struct st_str text, struct st_buf *out);

#endif
