/* search_output.h - a match of a search, as text and as JSON. */
#ifndef ST_OUTPUT_SEARCH_OUTPUT_H
#define ST_OUTPUT_SEARCH_OUTPUT_H

#include "strata.h"

#include <jansson.h>
#include <stdio.h>

/* Partial matches in an answer unless more are asked for: later ones rarely help. */
#define OUT_PARTIAL_MATCHES 10

/* A short value whole. Of a tracked file or a long value, the lines that have the words. */
void out_put_match(FILE *f, uint64_t now_ms, const strata_match *match);
/* The attribute with "partial"; for a tracked file also with "lines" and "more_lines". A new
 * reference; NULL: out of memory. */
json_t *out_json_match(const strata_match *match);

#endif
