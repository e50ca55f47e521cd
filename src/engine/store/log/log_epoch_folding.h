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
 * The identity allows folds before a record names one, so older releases never read such a context.
 *
 * Contexts that come from st_context_read() or from a record are *short*. Those from
 * st_log_context() are *expanded*: they list the folds, and also all that these name.
 */
#ifndef ST_STORE_LOG_LOG_FOLDS_H
#define ST_STORE_LOG_LOG_FOLDS_H

#include "engine/store/log/log.h"

/* How many epochs all copies of a workspace can have together. */
size_t st_epochs_max(bool folds);
/* Fails with `code`, because that limit is reached. `outcome` begins the hint. */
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
/* The same. If *v is still long, and `id` allows it, replaces most of it by new folds. The append lock
 * is held. This may close the open segment. */
enum st_code st_folds_shorten(struct st_log *log, const struct st_identity *id,
                              struct st_vector *v);

/* Sets identity.folds. If that is new, an epoch begins, so running processes notice it. */
enum st_code st_folds_allow(struct st_log *log);
/* Prepares a copy that has `context` to name `news`, both expanded. If they bring a fold, this allows
 * folds. ST_LIMIT: they bring too many epochs. */
enum st_code st_folds_admit(struct st_log *log, const struct st_vector *context,
                            const struct st_vector *news);

/* If the log in `dir` allows no folds, and may have more than `least` epochs, counts them. Otherwise
 * returns 0. For the ledger, which has one replica and no snapshot. */
size_t st_epochs_without_folds(struct st_log *log, const char *dir, size_t least);

/* Opens the log in `dir`, and allows folds there, also if it has no free epoch. */
enum st_code st_log_fold(const struct st_env *env, const struct st_alloc *alloc, const char *dir,
                         const char *what, struct st_fault *fault);

#endif
