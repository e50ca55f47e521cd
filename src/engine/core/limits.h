/*
 * limits.h - every bound of the records and of what they may carry, with its reason.
 * Beyond a bound there is a named error, and a test.
 */
#ifndef ST_CORE_LIMITS_H
#define ST_CORE_LIMITS_H

#include "strata_limits.h"

/* The public limits, under their internal names. */
#define ST_NAME_SIZE_MAX   STRATA_NAME_SIZE_MAX
#define ST_AGENT_SIZE_MAX  STRATA_AGENT_SIZE_MAX
#define ST_STATUS_SIZE_MAX STRATA_STATUS_SIZE_MAX
#define ST_VALUE_SIZE_MAX  STRATA_VALUE_SIZE_MAX
#define ST_RECORD_OPS_MAX  STRATA_RECORD_OPS_MAX
#define ST_NUMBER_MAX      STRATA_NUMBER_MAX
#define ST_RESULT_SIZE_MAX STRATA_RESULT_SIZE_MAX

/* What follows the @ of a number that was not made on the founding replica: the replica's name, a
 * dash, and 6 hex digits. Bytes. */
#define ST_SUFFIX_SIZE_MAX (ST_AGENT_SIZE_MAX + 7)

/* The lines that one edit adds to a tracked file, and so the longest line of such a file. A record
 * holds them even if every byte is escaped as two. Bytes. */
#define ST_EDIT_SIZE_MAX (240 * 1024)

/* One record line with its newline. Holds one value of the maximum size even when every
 * byte of it is escaped as \u00XX (6 bytes each), with room for the rest. Bytes. */
#define ST_LINE_SIZE_MAX (512 * 1024)

/* Entries of one "seen" operation. Folds (logical_clocks.h) keep a context below that. */
#define ST_SEEN_MAX 4096

/* Writers that a workspace with folds can have. The head of a snapshot has a line for each, and must
 * fit one blob of 32 MB. A letter between machines has one too, and must fit 16 MB. */
#ifndef ST_FOLDED_EPOCHS_MAX /* a test has fewer */
#define ST_FOLDED_EPOCHS_MAX 100000
#endif

/* Entries of a vector in memory. Copies that do not know of each other may all use the last epochs. */
#define ST_WRITERS_MAX (128 * 1024)

/* Concurrent values that one register may hold: one per replica that wrote without having
 * seen the others. Beyond this a workspace is broken, and the record is refused. */
#define ST_SIBLINGS_MAX 4096

/* Records that one operation can say it replaces: what a register may hold. */
#define ST_AT_MAX ST_SIBLINGS_MAX

/* Nesting of the JSON inside an operation that this version does not know. */
#define ST_JSON_DEPTH_MAX 32

/* A time that is further ahead of the local clock is reported as suspect, and does not advance that
 * clock. Milliseconds: 5 minutes, far above any NTP error. */
#define ST_CLOCK_AHEAD_MS_MAX (5 * 60 * 1000)

/* A wall clock that says less than this (2026-01-01) is not set: Strata did not exist.
 * Milliseconds. */
#define ST_CLOCK_MS_MIN UINT64_C(1767225600000)

/* By the age of its last sign of life, an agent is alive up to the first limit, silent up to the
 * second, and then gone. An agent may think for minutes. Milliseconds. */
#define ST_ALIVE_MS  (2u * 60 * 1000)
#define ST_SILENT_MS (60u * 60 * 1000)

#endif
