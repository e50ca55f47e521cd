/*
 * spots.h - finds the lines of an open conflict in a text that has changed since, and edits them.
 * Pure, except for memory. Each line of a text ends with \n.
 */
#ifndef ST_SPOTS_H
#define ST_SPOTS_H

#include "engine/entries/entries.h"

/* Whole lines of a text, by their bytes. */
struct st_spot {
    size_t start, end;
};

struct st_str st_spot_text(struct st_str text, struct st_spot spot);
bool st_spots_overlap(struct st_spot a, struct st_spot b);

#define ST_BEFORE_LINE_COUNT 4
/* A few lines in front of a place. They tell its lines from equal ones elsewhere. */
struct st_str st_lines_before(struct st_str text, size_t start);
/* Where the text has these lines. If it has them several times, `before` chooses. Empty: nowhere. */
struct st_spot st_spot_find(struct st_str text, struct st_str lines, struct st_str before);
/* How often the text has these lines. */
size_t st_lines_count(struct st_str text, struct st_str lines);
/* The place behind `before`. False: the text has none of those lines. */
bool st_spot_behind(struct st_str text, struct st_str before, struct st_spot *out);

/* The first line behind a spot that is not blank; empty: none. */
struct st_str st_line_behind(struct st_str text, struct st_spot spot);
/* The spot with all that is below its entries. Sets *failed if memory runs out. */
struct st_spot st_spot_with_children(enum st_format format, struct st_str text, struct st_spot spot,
                                     bool *failed);

/* Whether two texts begin with the same word, as two states of a status line do. */
bool st_lines_begin_alike(struct st_str a, struct st_str b);
/* Turns spots of `old` into those that have their place in `new`. False: out of memory. */
bool st_spots_follow(struct st_str old, struct st_str new, struct st_spot *spots, size_t count);

/* Replaces a spot. If `lines` is empty, the separator or blank line of that entry goes too. */
void st_spot_replace(struct st_buf *text, struct st_spot spot, struct st_str lines);

#endif
