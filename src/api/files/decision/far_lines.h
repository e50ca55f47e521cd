/*
 * far_lines.h - the lines of a large file that are far from each difference between three texts. Pure.
 *
 * Such a line tells nothing about a save, so nearest_text.c skips it. If two lines are appended to a log of a
 * million lines, it compares only the first and the last few hundred.
 */
#ifndef ST_FAR_LINES_H
#define ST_FAR_LINES_H

#include "api/files/decision/nearest_text.h"

struct st_far_lines {
    bool *in_older, *in_newer, *in_save; /* for each line; NULL: none is far */
    size_t old_count;                    /* all three texts have so many of them */
    size_t added_count;                  /* only the newer text and the save have so many */
};

/* Release *out in any case. False: out of memory. */
bool st_far_lines_find(const struct st_nearest_texts *texts, struct st_far_lines *out);
void st_far_lines_release(struct st_far_lines *far);

#endif
