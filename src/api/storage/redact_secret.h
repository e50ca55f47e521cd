/* redact_secret.h - which lines of a value are secrets, and how programs spell a secret. */
#ifndef ST_REDACT_SECRET_H
#define ST_REDACT_SECRET_H

#include "base/pure/buffer.h"

/* --- redact_public_lines.c -------------------------------------------------------------------- */

/* Follows the blocks of a PEM or PGP file from line to line. */
struct st_key_reader {
    bool has_private_block;
    enum { ST_BLOCK_NONE, ST_BLOCK_PUBLIC, ST_BLOCK_SECRET, ST_BLOCK_OPENSSH } block;
    size_t digits; /* of base64, in the block so far */
};

struct st_key_reader st_key_reader_begin(struct st_str value);
/* Whether other files have this line too, so that it is no secret by itself. Call it for each line of
 * the value in turn, without the spaces around it. */
bool st_line_is_public(struct st_key_reader *r, struct st_str line);

/* --- redact_spellings.c ----------------------------------------------------------------------- */

/* Appends the text and its spellings, with a NUL after each. Some may be equal. With `nested`, also
 * those that two programs make in turn, as for a shell command inside of JSON. */
void st_spellings_add(struct st_str text, bool nested, struct st_buf *out);

#endif
