/*
 * strata_limits.h - the limits of the C API, each with its reason. strata.h includes this file.
 */
#ifndef STRATA_LIMITS_H
#define STRATA_LIMITS_H

#include <stdint.h>

/* Names of entities, attributes and counters. The limit keeps listings readable and index keys
 * short. Bytes. */
#define STRATA_NAME_SIZE_MAX 255

/* Agent names become file names (slot, read marks) beside a suffix. Bytes. */
#define STRATA_AGENT_SIZE_MAX 64

/* Agent's current status: one line that a person reads in a list. Bytes. */
#define STRATA_STATUS_SIZE_MAX 1024

/* One value: a long paragraph or a small file. Larger texts belong in tracked files. Bytes. */
#define STRATA_VALUE_SIZE_MAX 65536

/* Operations of one record: a command touches a handful; a bulk import is cut into records
 * of at most this many, so that a reader can hold one in memory. */
#define STRATA_RECORD_OPS_MAX 1024

/* Numbers of tasks and messages, tokens and incarnations. Every JSON reader keeps them exact. */
#define STRATA_NUMBER_MAX ((UINT64_C(1) << 53) - 1)

/* The result of an operation. In base64 it takes a third of a record. `once` cuts longer output,
 * and says so. Bytes. */
#define STRATA_RESULT_SIZE_MAX (128 * 1024)

/* Dependencies of a new task: what one record can hold beside everything else. */
#define STRATA_AFTER_MAX 1000

/* One step of a counter, up or down. Every JSON reader keeps it exact. */
#define STRATA_DELTA_MAX ((INT64_C(1) << 53) - 1)

/* Unread messages of one agent: one record can acknowledge them all. */
#define STRATA_INBOX_MAX 1000

/* An amount of a budget counts millionths of a unit. With at most a million million units,
 * sums fit 64 bits. */
#define STRATA_AMOUNT_ONE UINT64_C(1000000)
#define STRATA_AMOUNT_MAX (UINT64_C(1000000000000) * STRATA_AMOUNT_ONE)

#endif
