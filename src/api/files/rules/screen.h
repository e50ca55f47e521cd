/* screen.h - see screen.c. */
#ifndef ST_SCREEN_H
#define ST_SCREEN_H

#include "api/files/versions/tracked.h"

/* Each refusal is an error. */

/* Whether the file is JSON that may be stored as a pointer. */
bool st_entry_may_be_long_json(const struct st_file_entry *e);
/* Refuses a text with a new secret. Sets t->refusal, or else t->is_screened. `shared` is the text
 * that it was made from. A whole text tells more than its changed lines do, such as the first line
 * of a private key. */
int st_tracked_screen_secrets(struct st_tracked *t, struct st_str text, struct st_str shared);
/* The same for all reasons why a file's bytes must not be recorded. Needs t->text. */
int st_tracked_screen(struct st_tracked *t, struct st_str file);
/* The same for a file that has passed before. */
int st_tracked_screen_unchanged(struct st_tracked *t);
/* Refuses to follow a binary text, unless the file is tracked with `--all`. Needs t->text. */
int st_tracked_screen_shared(struct st_tracked *t);

#endif
