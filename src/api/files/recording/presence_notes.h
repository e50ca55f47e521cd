/* presence_notes.h - see presence_notes.c. */
#ifndef ST_PRESENCE_NOTES_H
#define ST_PRESENCE_NOTES_H

#include "api/files/versions/tracked.h"

/* Collects the member of the presence that names the collected edit. */
void st_tracked_note_edit(struct st_tracked *t, const char *kind);
/* Collects the removal of such a member, if it names the latest edit. */
void st_tracked_drop_own_note(struct st_tracked *t, const char *kind);
/* Records the operator's answer to the pending item of a join. Needs t->text. */
int st_tracked_answer_join(struct st_tracked *t, bool with_lines);
/* Closes the pending item of a join once both answers would give the same lines. */
[[nodiscard]] int st_tracked_settle_joins(struct st_tracked *t);

#endif
