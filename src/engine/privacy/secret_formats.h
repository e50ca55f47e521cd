/* secret_formats.h - finds secrets by their prefix or their shape: keys, tokens, passwords and private keys. Pure. */
#ifndef ST_SECRET_FORMATS_H
#define ST_SECRET_FORMATS_H

#include "base/pure/buffer.h"

/* The kind of a value that only looks random. */
#define ST_SECRET_BY_SHAPE "a key, token or password"

struct st_found_secret {
    const char *kind;   /* such as "a GitHub token"; static */
    struct st_str text; /* the value, without the word that names it; points into the bytes */
    bool is_password;   /* only the word before it makes it a secret */
};

/* Takes the next secret off *rest, with all that precedes it. False: there is none. */
bool st_secret_next(struct st_str *rest, struct st_found_secret *out);
bool st_has_secret(struct st_str text);
/* Overwrites each secret with asterisks. The size, the lines and the encoding of the text stay. */
void st_secrets_mask(char *text, size_t size);

#endif
