/* undo_replacements.h - undoes a search and replace in a line of a log. The checksum tells if it did. */
#ifndef ST_UNDO_REPLACEMENTS_H
#define ST_UNDO_REPLACEMENTS_H

#include "base/pure/buffer.h"

/* A person renames a few names, paths or addresses at a time. */
#define ST_REPLACEMENTS_MAX     16
#define ST_REPLACEMENT_SIZE_MAX 255

struct st_replacements {
    struct st_replacement {
        char was[ST_REPLACEMENT_SIZE_MAX + 1], is[ST_REPLACEMENT_SIZE_MAX + 1];
    } list[ST_REPLACEMENTS_MAX];
    size_t count, wrong_guesses;
};

/* False: `is` is empty, or a limit is reached. */
bool st_replacements_add(struct st_replacements *r, struct st_str was, struct st_str is);
/* Adds the shortest replacement of words that turns the one text into the other, if there is one. */
void st_replacements_learn(struct st_replacements *r, struct st_str was, struct st_str is);
/* If the line has another word where our format has `set`, `count` or the like, adds that replacement. */
void st_replacements_guess(struct st_replacements *r, struct st_str line, struct st_buf *scratch);
/* Sets `out` to the line as it was written, with its newline. False: no try fits the checksum. */
bool st_replacements_undo(const struct st_replacements *r, struct st_str line, struct st_buf *out);
/* The same at every place, for a text that has no checksum. */
void st_replacements_undo_all(const struct st_replacements *r, struct st_str text,
                              struct st_buf *out);

/* Whether a line, with its newline, ends with its own checksum. */
bool st_line_is_sealed(struct st_str line);

#endif
