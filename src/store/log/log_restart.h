/*
 * log_restart.h - replaces all records of a log that has one writer: the ledger's.
 *
 * The new records go into the directory of the next epoch, while other processes append to the old
 * one. That epoch names no earlier one. So once the identity names it, the old records do not count,
 * and each index rebuilds itself. If the process dies, either the old log or the new one is whole.
 * The caller holds the receive lock throughout. All functions set log->fault.
 */
#ifndef ST_LOG_RESTART_H
#define ST_LOG_RESTART_H

#include "store/log/log.h"

struct st_restart {
    struct st_log *log; /* borrowed */
    uint64_t old_epoch;
    struct st_writer writer;
    struct st_tail tail;
    struct st_buf lines; /* not written yet; they end at the tail */
};

enum st_code st_restart_begin(struct st_restart *r, struct st_log *log);
enum st_code st_restart_add(struct st_restart *r, struct st_record *record);
/* Makes the records so far durable, so that the commit has little to do. */
enum st_code st_restart_flush(struct st_restart *r);
/* The append lock is held, and there is a record. ST_UNAVAILABLE: another epoch began meanwhile. */
enum st_code st_restart_commit(struct st_restart *r);
void st_restart_release(struct st_restart *r);

/* Removes the epochs that do not count: those before a restart, or that of an unfinished one. */
enum st_code st_log_remove_unnamed(struct st_log *log);

#endif
