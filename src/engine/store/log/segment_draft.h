/* segment_draft.h - puts one segment together from its file and other sources (changed_lines.h). */
#ifndef ST_SEGMENT_DRAFT_H
#define ST_SEGMENT_DRAFT_H

#include "base/util/arena.h"
#include "engine/store/log/changed_lines.h"

struct st_segment_draft {
    /* The caller sets these, and `writer` and `first` of `found`. A checksum of 0 is unknown. */
    struct st_replacements *replacements; /* the draft adds what it learns */
    uint64_t last;                        /* the last counter that it should have */
    uint64_t before, after;               /* the checksums of the records first - 1 and last */
    bool may_end_early;                   /* missing records at its end get no stand-in */
    bool end_unknown;                     /* and they are no damage either */

    struct st_changed_segment found;
    bool moves;         /* records will have other offsets than readers know */
    bool ends_early;    /* records are missing at its end */
    bool unread_at_end; /* its last line is no record */
    struct st_buf odd;  /* the lines of `found` */
    struct st_buf lost; /* and its lost counters */
    struct st_str rest; /* of the file, after record `last` */
    struct st_draft_slot *slots;
    size_t count;
    struct st_buf line;
    struct st_arena texts;
    struct st_record_scratch scratch;
    enum st_code code; /* the first error: ST_NO_MEMORY or ST_VERSION */
};

/* Borrows the bytes of the file until the release. */
void st_segment_draft_read(struct st_segment_draft *d, struct st_str file);
bool st_segment_draft_is_whole(const struct st_segment_draft *d);
/* Copies those lines of any text that the draft lacks. */
void st_segment_draft_offer(struct st_segment_draft *d, struct st_str text);
/* Appends its records, with stand-ins. Fills `found`, and sets `last` and `after` to its end. */
void st_segment_draft_write(struct st_segment_draft *d, struct st_buf *out);
void st_segment_draft_release(struct st_segment_draft *d);

#endif
