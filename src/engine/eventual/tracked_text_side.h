/* tracked_text_side.h - measures of lines that several authors changed at the same time. */
#ifndef ST_TRACKED_TEXT_SIDE_H
#define ST_TRACKED_TEXT_SIDE_H

#include "engine/eventual/tracked_text.h"

/* How many lines the rivals took out in all, apart from empty ones. */
size_t st_case_cut_count(const struct st_document *d, const struct st_case *c);

#endif
