/* line_words.h - see line_words.c. */
#ifndef ST_LINE_WORDS_H
#define ST_LINE_WORDS_H

#include "base/pure/buffer.h"

/* Counts the lines with words that `other` lacks. False: out of memory. */
bool st_lines_count_lacking(struct st_str text, struct st_str other, size_t *count);

/* Takes the words of the next line that has any. */
bool st_line_words_next(struct st_str *rest, struct st_str *words);

#endif
