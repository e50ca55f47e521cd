/*
 * tracked_base.h - one save of a tracked file, on its way to an edit.
 *
 * The edit is the difference from the *base*: the text that the writer had. A mark names that text
 * (tracked_base.c). Without one, it is the text that the file showed, less the lines that the writer
 * has probably not seen (tracked_guess.c). Whatever is not certain is listed in `pending --unseen`.
 */
#ifndef ST_TRACKED_BASE_H
#define ST_TRACKED_BASE_H

#include "api/files/tracked/tracked_read_marks.h"

/* A writer may have read the file so long before it saves. */
#define ST_RECENT_MS (10u * 60 * 1000)

struct st_new_save {
    struct st_tracked *t;
    struct st_str file;
    struct st_buf lines; /* the same without its form */
    unsigned form;
    uint64_t time_ms;

    struct st_shown shown; /* by the file before */
    bool is_shown_known;

    struct st_document base;
    struct st_buf json_base; /* if not empty: the text from which a merge by keys starts */
    unsigned base_form;
    bool has_marked_base;
    bool is_blind; /* the hooks know that the writer has never read the file */
    /* For each run of the base: whether its removal is listed. NULL: none is. */
    bool *doubted;
    const char *reason; /* to list the saved text; NULL: none */
};

/* --- tracked_base.c --------------------------------------------------------------------------- */

/* Sets t->writer, and the base, as far as marks tell them. */
int st_new_save_read_marks(struct st_new_save *save);
/* Adds to the base the later lines that the save has too, and takes out those that they replaced. */
int st_new_save_complete(const struct st_new_save *save, struct st_document *base);

/* --- tracked_guess.c -------------------------------------------------------------------------- */

/* The file now shows edits that came after its first `edits`, and that were not made in it. */
void st_tracked_note_arrival(struct st_tracked *t, uint64_t edits);
/* Takes the additions that the writer has probably not seen out of the base, and sets `doubted`. */
int st_new_save_guess(struct st_new_save *save);

#endif
