/*
 * outline.h - what each line of a text belongs to, and the merges that need to know. Pure, except for
 * memory. Texts are borrowed, and each line ends with \n.
 *
 * A *piece* is a line that is not empty, or a whole code block. Its *head* is the piece that gives it
 * its meaning: the less indented line above it, else the first line of its paragraph, else its
 * heading. Headings and paragraphs exist only in prose.
 */
#ifndef ST_OUTLINE_H
#define ST_OUTLINE_H

#include "base/util/text_scan.h"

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
/* If one text has the first line of another's paragraph further down, an author wrote in front of it.
 * So neither first line names an entry, and both cease to be heads. False: out of memory. */
bool st_outline_align(struct st_outline *const *texts, size_t count);

/* Merges two texts. Their base may be empty. Two pieces are the same only if their heads are too, so
 * entries stay whole. Returns whether both sides changed or removed one piece. Check out->failed. */
bool st_outline_merge(struct st_str base, struct st_str a, struct st_str b, bool is_prose,
                      struct st_buf *out);
/* Whether both sides add an equal line of prose, but to different entries. A merge by lines would take
 * the two for one. */
bool st_outline_add_alike(struct st_str base, struct st_str a, struct st_str b);

/*
 * Finds the lines that a merge has put under a heading where no side has them. An *excerpt* is such
 * lines below their headings. `visit` gets it as written, and as merged, with the id of its first
 * piece. False: out of memory.
 */
typedef void st_misplaced_visit(void *arg, uint64_t id, struct st_str written,
                                struct st_str merged);
bool st_outline_misplaced(const struct st_str *sides, size_t count, struct st_str merged,
                          st_misplaced_visit *visit, void *arg);
/* Appends the text, with the lines of the excerpt `from` moved below the headings of the excerpt `to`.
 * Lines that are no longer there stay away. Check out->failed. */
void st_outline_move(struct st_str text, struct st_str from, struct st_str to, struct st_buf *out);

#endif
