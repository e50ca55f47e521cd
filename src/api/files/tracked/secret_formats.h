/* secret_formats.h - finds access tokens of well-known formats, and private keys. Pure. */
#ifndef ST_SECRET_FORMATS_H
#define ST_SECRET_FORMATS_H

#include "base/pure/buffer.h"

struct st_found_secret {
    const char *kind;   /* such as "a GitHub token"; static */
    struct st_str text; /* points into the bytes */
};

/* Takes the next secret off *rest, with all that precedes it. False: there is none. */
bool st_secret_next(struct st_str *rest, struct st_found_secret *out);

#endif
