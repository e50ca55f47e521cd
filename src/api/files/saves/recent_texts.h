/* recent_texts.h - see recent_texts.c. */
#ifndef ST_RECENT_TEXTS_H
#define ST_RECENT_TEXTS_H

#include "api/files/decision/observation.h"

/* Sets f->nearest, f->seen_edits and the facts about a new note. Needs the saved and the shown text. */
int st_tracked_find_nearest(struct st_tracked *t, struct st_observation *seen,
                            struct st_file_facts *f);

#endif
