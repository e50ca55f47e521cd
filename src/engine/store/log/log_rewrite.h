/*
 * log_rewrite.h - replaces all records of a log that has one writer: the ledger's.
 *
 * The new records go into the directory of the next epoch, while other processes append to the old
 * one. That epoch names no earlier one. So once the identity names it, the old records do not count,
 * and each index rebuilds itself. If the process dies, either the old log or the new one is whole.
 * The caller holds the receive lock throughout. All functions set log->fault.
 */
#ifndef ST_LOG_REWRITE_H
#define ST_LOG_REWRITE_H

#include "engine/store/log/log.h"

struct st_log_rewrite {
    struct st_log *log; /* borrowed */
    uint64_t old_epoch;
    struct st_writer writer;
    struct st_tail tail;
    struct st_buf lines; /* not written yet; they end at the tail */
};

enum st_code st_log_rewrite_begin(struct st_log_rewrite *r, struct st_log *log);
[[nodiscard]] enum st_code st_log_rewrite_add(struct st_log_rewrite *r, struct st_record *record);
/* Makes the records so far durable, so that the commit has little to do. */
[[nodiscard]] enum st_code st_log_rewrite_flush(struct st_log_rewrite *r);
/* The append lock is held, and there is a record. ST_UNAVAILABLE: another epoch began meanwhile. */
[[nodiscard]] enum st_code st_log_rewrite_commit(struct st_log_rewrite *r);
void st_log_rewrite_release(struct st_log_rewrite *r);

/* Removes the epochs that do not count: those before a rewrite, or that of an unfinished one. */
[[nodiscard]] enum st_code st_log_remove_unnamed(struct st_log *log);

#endif
