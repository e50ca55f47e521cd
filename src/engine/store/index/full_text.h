/*
 * full_text.h - full text over the current state, with SQLite's FTS5. The table fts(entity,
 * attribute, value) has one row for each attribute, numbered by its newest history entry. A search
 * brings it up to date.
 */
#ifndef ST_FULL_TEXT_H
#define ST_FULL_TEXT_H

#include "engine/store/index/index.h"
#include "engine/store/index/text_words.h"

/* Entries indexed in one transaction. */
#define ST_SEARCH_BATCH 20000
/* A search that may answer early indexes so many batches first: about a second of work. */
#define ST_SEARCH_BATCHES 10

/* Ranking reads every match (a microsecond each). If more attributes match, or more are asked for,
 * the newest come first, unranked. So the cost of a search hardly grows with the workspace. */
#define ST_SEARCH_RANKED 1000

/* The most terms that a prefix expands to. Each has a match, so they fill a default page. */
#define ST_SEARCH_TERMS_MAX 64

/* Adds to the text index: `all` that it lacks, or ST_SEARCH_BATCHES. *percent: how much of the history
 * it has now. Begins and ends its own transactions. ST_UNAVAILABLE: the index lock is taken; what is
 * found may then be old. */
[[nodiscard]] enum st_code st_search_update(struct st_index *x, bool all, unsigned *percent);

/* Appends entity NUL attribute NUL to the empty *out for up to `limit` matches (0: all). Attributes
 * with all the words come first, ranked (but see above). Prefix matches follow. *more: a prefix had
 * too many terms to search for all; never set with a limit of 0 or above ST_SEARCH_RANKED. Within a
 * read. */
enum st_code st_search(struct st_index *x, const char *words, size_t limit, struct st_buf *out,
                       bool *more);

/* The same for attributes with any of the terms. Those with more terms, and rarer ones, come first.
 * With a limit of 0, too, it finds only the newest ST_SEARCH_RANKED for each term. */
enum st_code st_search_partial(struct st_index *x, const struct st_terms *terms, size_t limit,
                               struct st_buf *out);

/* Builds an FTS5 query in the empty *out. All words must occur. */
enum st_code st_search_whole(struct st_index *x, const char *words, bool prefix,
                             struct st_buf *out);
/* The same, but each word may be a prefix. *more: see above. */
enum st_code st_search_begun(struct st_index *x, const char *words, struct st_buf *out, bool *more);

#endif
