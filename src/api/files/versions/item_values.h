/*
 * item_values.h - how a conflict in a tracked file is stored. Pure, except for memory.
 *
 * It is a conflict between the values of one attribute of file:PATH. So every release lists and
 * exchanges it, and a new conflict about the same entry supersedes the one before.
 *
 *   attribute   "json:POINTER (merge)", "lines:NAME (merge)" or "text-of-file:NAME (merge)"
 *   candidate   "TEXT\n-- kept|other REPLICA TIME_MS CHECKSUM AGENT", one for each version
 *   note        the original's lines behind "- " and the context's behind "@ ", then "-- note", or
 *               "-- note new" for two new entries
 *   settlement  "settled", and " CHECKSUM" for each candidate that was on offer, sorted
 *
 * TEXT is a JSON value or a whole text, or nothing for a removal. For "lines:", it has the answer's lines
 * behind "+ ", the file's behind "= " if they differ, the place's behind "@ ", and those in front behind
 * "^ ". A candidate's CHECKSUM is 0, unless TEXT is only the start of a long one, which a save has in full.
 * An outcome (conflicts.h) is one candidate that begins with "! left". 0.7.0 also writes "heading:HASH (merge)",
 * whose TEXT is an excerpt (engine/markdown/outline.h).
 *
 * Replicas that see the same merge write the same candidates, and these are listed once. A candidate
 * that a settlement names stays settled, however late it arrives.
 */
#ifndef ST_ITEM_VALUES_H
#define ST_ITEM_VALUES_H

#include "engine/core/state.h"
#include "engine/entries/conflicts.h"

bool st_is_merge_item(struct st_str entity, struct st_str attribute);
/* These append to `out`. */
void st_item_add_attribute(const struct st_conflict *c, struct st_buf *out);
void st_item_add_candidate(const struct st_conflict *c, const struct st_version *v,
                           struct st_buf *out);
void st_item_add_note(const struct st_conflict *c, struct st_buf *out);
/* The checksums of the candidates that a value is or settles, as numbers. */
void st_item_add_sums(struct st_str value, struct st_buf *sums);
/* The value that settles all those. */
void st_item_add_settlement(struct st_buf *all, struct st_buf *out);

/* The attribute's write of this value; NULL: none is live. */
const struct st_item *st_item_find(const struct st_attribute *a, struct st_str value);
bool st_item_is_candidate(struct st_str value);
/* Whether a settlement among the attribute's values names this candidate. */
bool st_item_is_settled(const struct st_attribute *a, struct st_str candidate);

/* Reads an item without its versions. */
struct st_conflict st_item_read(struct st_conflicts *all, struct st_str attribute);
/* Reads one of its values: a note into *c, or a candidate into *v. True: it was a candidate. */
bool st_item_read_value(struct st_conflicts *all, struct st_conflict *c, struct st_str value,
                        struct st_version *v);
/* A version as an operator sees it, and names it in an answer. */
struct st_str st_item_text_of(struct st_conflicts *all, const struct st_conflict *c,
                              const struct st_version *v);

#endif
