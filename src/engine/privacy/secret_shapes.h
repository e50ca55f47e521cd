/* secret_shapes.h - tells a secret from a placeholder or an identifier, by its characters and the words before it. Pure. */
#ifndef ST_SECRET_SHAPES_H
#define ST_SECRET_SHAPES_H

#include "base/pure/buffer.h"

/* Whether a value is a run of x, plain words or a well-known example. Low variety alone is no placeholder. */
bool st_value_is_placeholder(struct st_str value);
/* Whether a program, and no person, seems to have chosen the characters. */
bool st_value_is_random(struct st_str value);
/* Whether a value is random, and its prefix or the text before it says that it is a secret. */
bool st_value_is_secret(struct st_str before, struct st_str value);
/* The same for a password, which may be shorter, and may have any punctuation. */
bool st_value_is_password(struct st_str before, struct st_str value);
/* Whether the password of a URL is neither a placeholder nor a reference to a variable. */
bool st_url_password_is_real(struct st_str password);

#endif
