/* text_compare.h - pairs the lines that two texts have in common. Each line of a text ends with \n. */
#ifndef ST_TEXT_COMPARE_H
#define ST_TEXT_COMPARE_H

#include "engine/merge/line_merge.h"

/* One of two texts that are compared. It borrows the text. */
struct st_compared {
    struct st_str *lines;
    size_t count;
    size_t *other;  /* for each line: its match in the other text, or ST_NO_LINE */
    size_t *within; /* for each line: its index in its code block */
};

void st_compared_release(struct st_compared *s);

/* Fills two zeroed sides. Release them even after an error. If a pairing by lines would tear a code block, this compares by pieces. */
enum st_code st_compare_lines(struct st_str before, struct st_str after, struct st_compared *old,
                              struct st_compared *new);
/* Compares code blocks as a whole, so that no block gets lines of another. A changed block is
 * entirely new. */
enum st_code st_compare_pieces(struct st_str before, struct st_str after, struct st_compared *old,
                               struct st_compared *new);

/* Unpairs the lines that a rewritten entry shares with the old one by chance. */
void st_compared_keep_entries_whole(struct st_compared *old, struct st_compared *new);

/* Each change becomes an operation, and a run that later readers have to put in order. No author makes more
 * changes than this in one save, but a program that refreshes a list does so each time. */
#define ST_SEPARATE_CHANGES_MAX 2000
/* An operation and its rows cost more than writing so many bytes again. */
#define ST_JOINED_GAP_SIZE_MAX 1024

/* If there are over ST_SEPARATE_CHANGES_MAX changes, unpairs the lines between close ones, until the joined
 * change has about `size_max` bytes. */
void st_compared_join_changes(struct st_compared *old, struct st_compared *new, size_t size_max);

#endif
