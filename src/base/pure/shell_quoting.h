/* shell_quoting.h - a text as one word of a shell command. */
#ifndef ST_SHELL_WORD_H
#define ST_SHELL_WORD_H

#include "base/pure/buffer.h"

/* Adds quotes only if the word needs them. */
void st_buf_add_shell_word(struct st_buf *out, const char *word);

#endif
