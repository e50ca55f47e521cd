/* past_texts.h - see past_texts.c. */
#ifndef ST_PAST_TEXTS_H
#define ST_PAST_TEXTS_H

#include "api/files/versions/tracked.h"

/* A file at a past time. */
struct st_past_text {
    bool has_edits;
    struct st_document lines; /* of the saves that any replica had made by then */
    struct st_buf text;       /* the same, with concurrent saves merged */
};

/* Needs t->text. Release *out in any case. */
int st_tracked_read_past(struct st_tracked *t, uint64_t as_of_ms, struct st_past_text *out);
/* The same, but it reads t->text, and refuses a time before the first save. A time of 0 is now. */
int st_tracked_read_as_of(struct st_tracked *t, uint64_t as_of_ms, struct st_past_text *out);
int st_tracked_refuse_early_time(struct st_tracked *t);
int st_tracked_refuse_dropped(struct st_tracked *t);
void st_past_text_release(struct st_past_text *past);

#endif
