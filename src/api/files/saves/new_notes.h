/* new_notes.h - see new_notes.c. */
#ifndef ST_NEW_NOTES_H
#define ST_NEW_NOTES_H

#include "api/files/decision/decision.h"
#include "api/files/saves/arrivals.h"

/* Sets f->note_edits and f->note_gone, which points into `gone`. Needs the saved and the shown text, and one change. */
int st_tracked_find_new_note(struct st_tracked *t, const struct st_arrivals *all,
                             struct st_buf *gone, struct st_file_facts *f);

#endif
