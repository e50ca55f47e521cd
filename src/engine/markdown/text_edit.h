/*
 * text_edit.h - turns an author's changes to a text into operations on its lines (engine/eventual/tracked_text.h).
 *
 * Lines that the text lost are taken out, new ones are added where they stand. Between two lines
 * that are still there, new lines come in front of those that were taken out: a changed line stands
 * where it stood.
 */
#ifndef ST_TEXT_EDIT_H
#define ST_TEXT_EDIT_H

#include "engine/eventual/tracked_text.h"
#include "engine/markdown/view.h"

/* A longer piece of new text is added as several runs: each edit of a line writes its run's row
 * anew. Bytes. */
#define ST_RUN_SIZE 8192

/*
 * Appends the operations that turn the document into `text`. `found`: the text comes from a file or
 * a commit, and other copies may find it, too. ST_OK, ST_NO_MEMORY, ST_LIMIT: a line is too long.
 */
enum st_code st_edit_find(const struct st_document *base, struct st_str entity, struct st_str text,
                          bool found, struct st_file_ops *out);
/* The same for a save of JSON or YAML, whose merge goes by keys and not by the names of lines. If it has
 * thousands of changes, it also writes unchanged lines anew: see st_compared_join_changes(). */
enum st_code st_edit_find_in_data(const struct st_document *base, struct st_str entity,
                                  struct st_str text, struct st_file_ops *out);
/* The same for the merge edits of a save (save_header.h). `merge` is a hash of its parents. New runs are named after
 * that, so they have the same names on each replica, and before they are recorded. */
enum st_code st_edit_find_for_merge(const struct st_document *base, struct st_str entity,
                                    struct st_str text, uint64_t merge, struct st_file_ops *out);
/* Applies those to the text that they were found for. */
enum st_code st_edit_apply_merge(struct st_document *d, const struct st_file_ops *ops);
/* A line of JSON gains or loses its comma when its neighbour changes. */
struct st_str st_line_without_comma(struct st_str line);

/* Adds to the base, an earlier text, the later lines that `text` has too. So an author who got
 * lines from elsewhere, mostly through Git, does not add them again. With `whole`, adds only runs
 * that `text` has completely. */
enum st_code st_edit_complete(struct st_document *base, const struct st_document *now,
                              struct st_str text, bool whole);

#endif
