/* search_lines.h - where the terms of a search stand in a value. */
#ifndef ST_SEARCH_LINES_H
#define ST_SEARCH_LINES_H

#include "engine/store/index/text_words.h"
#include "strata.h"

/* Fills the lines of a match that has its attribute. The match borrows `lines`. */
enum st_code st_match_find_lines(strata_match *match, const struct st_terms *terms,
                                 strata_match_line lines[STRATA_MATCH_LINES_MAX]);

#endif
