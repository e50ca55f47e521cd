/*
 * log_epoch_folding.h - keeps contexts short, however many epochs a workspace has had.
 *
 * Each epoch and each segment begins with its whole context. If that listed every writer, it would
 * outgrow its line, and the logs would grow with the square of the epochs. So a copy writes a long
 * list once, as a fold (engine/core/logical_clocks.h), and later contexts name the fold in its place. A fold is an
 * ordinary record of this replica, and travels like one. No record changes, and no context changes
 * its meaning. So any copies may fold at any time, without agreement.
 *
 * A fold is on disk before a record names it. If a process dies between the two, the fold is unused.
 *
 * Contexts that come from st_context_read() or from a record are *short*. Those from
 * st_log_context() are *expanded*: they list the folds, and also all that these name.
 */
#ifndef ST_STORE_LOG_LOG_FOLDS_H
#define ST_STORE_LOG_LOG_FOLDS_H

#include "engine/store/log/log.h"

/* Fails with `code`, because ST_FOLDED_EPOCHS_MAX is reached. `outcome` begins the hint. */
enum st_code st_folds_refuse(struct st_log *log, enum st_code code, const char *outcome);

/* Adds all that the folds in *v name. ST_DAMAGED: neither a log nor a snapshot has one of them. */
enum st_code st_folds_expand(struct st_log *log, struct st_vector *v);
/* The same, but skips the folds that cannot be read. */
void st_folds_expand_readable(struct st_log *log, struct st_vector *v);

/* Joins the expanded context of any writer's record into *v. Reads its segment up to the record. */
enum st_code st_folds_context_of(struct st_log *log, struct st_dot dot, uint64_t segment,
                                 struct st_vector *v);
/* The same without the segment. ST_NOT_FOUND: the record is archived. */
enum st_code st_folds_context_of_record(struct st_log *log, struct st_dot dot, struct st_vector *v);

/* Removes the entries that the folds in *v name. `own` is going to write *v. */
void st_folds_drop_implied(struct st_log *log, struct st_writer own, struct st_vector *v);
/* The same. If *v is still long, replaces most of it by new folds. The append lock
 * is held. This may close the open segment. */
enum st_code st_folds_shorten(struct st_log *log, const struct st_identity *id,
                              struct st_vector *v);

/* Whether a replica that has `context` can name `news`, both expanded. ST_LIMIT: they bring too many epochs. */
enum st_code st_folds_admit(struct st_log *log, const struct st_vector *context,
                            const struct st_vector *news);

#endif
