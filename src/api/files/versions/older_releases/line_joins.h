/* line_joins.h - see line_joins.c. */
#ifndef ST_LINE_JOINS_H
#define ST_LINE_JOINS_H

#include "api/files/versions/saves.h"

/* Appends the edits that leave in h->lines only the first text that is most like `text`. Then nothing is left to join. */
void st_older_keep_one_first_text(struct st_saves *h, struct st_str text, struct st_file_ops *out);
/* Whether it is the repair of a release up to 0.6.0, which joins first texts by lines, and does not say so. */
bool st_older_save_is_join(struct st_saves *h, const struct st_save *save);

#endif
