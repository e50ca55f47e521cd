/*
 * outline.h - what each line of a text belongs to. Pure, except for
 * memory. Texts are borrowed, and each line ends with \n.
 *
 * A *piece* is a line that is not empty, or a whole code block. Its *head* is the piece that gives it
 * its meaning: the less indented line above it, else the first line of its paragraph, else its
 * heading. Headings and paragraphs exist only in prose.
 */
#ifndef ST_OUTLINE_H
#define ST_OUTLINE_H

#include "base/util/text_scan.h"

/* Ranks 1 to 6 are headings. Each column of indentation adds one to ST_OUTLINE_LINE. */
enum { ST_OUTLINE_TITLE = 1, ST_OUTLINE_PARAGRAPH = 7, ST_OUTLINE_LINE };

struct st_outline_piece {
    struct st_str text;   /* without the last line ending */
    struct st_str source; /* with it, and with the empty lines in front */
    size_t line;          /* where the text begins, from 0 */
    size_t rank;          /* greater than that of its head; of a heading: its level */
    const struct st_outline_piece *head, *heading; /* NULL: none */
    /* A hash of its text and those of its heads. A title is often changed, and says little about the
     * sections below it. So their ids leave it out. */
    uint64_t id;
};

struct st_outline {
    struct st_outline_piece *list; /* NULL: out of memory */
    size_t count;
    struct st_str end; /* the empty lines after the last piece */
};

struct st_outline st_outline_of(struct st_str text, bool is_prose);
void st_outline_release(struct st_outline *o);
/* The head that counts for the id; NULL: none. */
const struct st_outline_piece *st_outline_context(const struct st_outline_piece *p);
/* The head that `p` would have if it followed `previous`. Both that and the result may be NULL. */
const struct st_outline_piece *st_outline_head_after(const struct st_outline_piece *previous,
                                                     const struct st_outline_piece *p);

/* 0.7.0 lists the lines that its merge has put under another heading. An *excerpt* is such lines below
 * their headings. */
/* Appends the text, with the lines of the excerpt `from` moved below the headings of the excerpt `to`.
 * Lines that are no longer there stay away. Check out->failed. */
void st_outline_move(struct st_str text, struct st_str from, struct st_str to, struct st_buf *out);

#endif
