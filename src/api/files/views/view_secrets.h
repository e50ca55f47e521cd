/*
 * view_secrets.h - holds the edit of a view that has a new secret, in a directory with `--all`.
 *
 * A view also shows what commands have recorded, and a secret among that has left already. So the entry
 * lists the checksums of the secrets that its file had when it was last accepted or written.
 */
#ifndef ST_VIEW_SECRETS_H
#define ST_VIEW_SECRETS_H

#include "api/files/files.h"

/* Refuses a text with a secret that is not listed, and sets the entry's problem in either case. */
int st_view_screen(strata *s, struct st_file_entry *e, struct st_str text);
/* Replaces the list by the secrets of these two texts. */
void st_view_note_secrets(strata *s, struct st_file_entry *e, struct st_str read,
                          struct st_str written);

#endif
