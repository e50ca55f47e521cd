/*
 * view_holds.h - views that are on hold in a directory with `--all`: for a new secret, or since their update is refused.
 *
 * A view also shows what commands have recorded, and a secret among that has left already. So the entry
 * lists the checksums of the secrets that its file had when it was last accepted or written.
 */
#ifndef ST_VIEW_HOLDS_H
#define ST_VIEW_HOLDS_H

#include "api/files/files.h"

/* Refuses a text with a secret that is not listed, and makes that the entry's problem until it is gone. */
int st_view_screen(strata *s, struct st_file_entry *e, struct st_str text);
/* Replaces the list by the secrets of these two texts. */
void st_view_note_secrets(strata *s, struct st_file_entry *e, struct st_str read,
                          struct st_str written);

/* Takes the result of an update. A view whose update is refused neither shows nor records any change, so the
 * operator and the other replicas must learn of it. */
void st_view_note_outcome(strata *s, struct st_file_entry *e, int code);

#endif
