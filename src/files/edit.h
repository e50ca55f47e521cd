/*
 * edit.h - what an author made of a text, as operations on its lines (core/document.h).
 *
 * Lines that the text lost are taken out, new ones are added where they stand. Between two lines that are still
 * there, new lines come in front of those that were taken out: a changed line stands where it stood.
 */
#ifndef ST_FILES_EDIT_H
#define ST_FILES_EDIT_H

#include "core/document.h"
#include "files/view.h"

/* A longer piece of new text is added as several runs: each edit of a line writes its run's row anew. Bytes. */
#define ST_RUN_SIZE 8192

/*
 * Appends the operations that make `text` of what the document is. `found`: the text comes from a file or a
 * commit, and other copies may find it, too. ST_OK, ST_NO_MEMORY, ST_LIMIT: a line is too long.
 */
enum st_code st_edit_find(const struct st_document *base, struct st_str entity, struct st_str text,
                          bool found, struct st_file_ops *out);
/* The same for a text that the copy `finder` found in a commit. New runs have that copy in their names. */
enum st_code st_edit_find_standins(const struct st_document *base, struct st_str entity,
                                   struct st_str text, uint64_t finder, struct st_file_ops *out);

/*
 * Adds to the base, a text of before, what came since and `text` has as well: so an author who had lines from
 * elsewhere, through Git mostly, does not add them again. `whole`: only runs of which nothing is missing.
 */
enum st_code st_edit_complete(struct st_document *base, const struct st_document *now,
                              struct st_str text, bool whole);

/*
 * Removes from the text what the base lacks, and the document has got since: a merge in Git puts such lines where it
 * likes, and keeps some that are gone by now. That is no edit.
 */
enum st_code st_edit_leave_out(const struct st_document *base, struct st_buf *text);

#endif
