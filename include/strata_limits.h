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

/* --- what the fields of a task may hold; see strata/task_fields.h ----------------------------- */

/* Every value is a text. The type says which texts are valid. */
enum strata_field_type {
    STRATA_FIELD_TEXT,     /* up to 65,536 bytes */
    STRATA_FIELD_NAME,     /* one short line */
    STRATA_FIELD_AGENT,    /* "ann" or "ann@pi" */
    STRATA_FIELD_TASK,     /* "143" */
    STRATA_FIELD_NUMBER,   /* digits, from `min` to `max` */
    STRATA_FIELD_DURATION, /* the same, in milliseconds */
    STRATA_FIELD_TIME,     /* "2026-11-26T09:00:00Z"; a write also takes milliseconds since 1970 */
    STRATA_FIELD_FLAG,     /* "yes"; writing "no" removes it */
    STRATA_FIELD_YES_NO,   /* "yes" or "no"; without a value, something else decides */
};

enum {
    STRATA_FIELD_ON_ADD = 1 << 0,    /* strata_task_add() takes it by name */
    STRATA_FIELD_ON_UPDATE = 1 << 1, /* strata_task_update() does */
    STRATA_FIELD_RULE = 1 << 2,      /* strata_rules_write() does; writing "0" removes it */
    STRATA_FIELD_PLAIN = 1 << 3,     /* front ends know it only from this description */
    STRATA_FIELD_LARGE = 1 << 4,     /* the JSON of a listing leaves it out */
    STRATA_FIELD_LIST = 1 << 5,      /* it has members, and no single value */
    STRATA_FIELD_INTERNAL = 1 << 6,  /* Strata keeps it for itself; text for people leaves it out */
    STRATA_FIELD_IN_VIEWS = 1 << 7,  /* a line of a queue view can change it */
    STRATA_FIELD_ESSENTIAL = 1 << 8, /* Strata needs the exact value, so a redaction leaves it */
    STRATA_FIELD_OF_MESSAGE = 1 << 9, /* only a message has it */
};

/* Only the library makes these, so a later version may add members. */
typedef struct strata_task_field {
    const char *name; /* the attribute of the entity "#143" */
    enum strata_field_type type;
    unsigned flags;
    uint64_t min, max; /* of a number or a duration */
    const char *help;  /* one line; NULL if callers cannot write the field by name */
    /* How a timeline says that the field was set or removed; NULL: by its name. If `phrase` ends
     * with a space, the value follows. */
    const char *phrase, *phrase_removed;
} strata_task_field;

/* Where a task is in its life; see strata_task_stage(). Later versions may add stages. */
enum strata_stage {
    STRATA_STAGE_WAITING,  /* for its dependencies, its group or its parts */
    STRATA_STAGE_DEFERRED, /* its not_before has not come */
    STRATA_STAGE_READY,
    STRATA_STAGE_CLAIMED,
    STRATA_STAGE_DUPLICATE, /* a task with the same key stands for it */
    STRATA_STAGE_HELD,      /* by a word that someone chose, even one such as "ready" */
    STRATA_STAGE_ASKING,    /* a person has yet to answer its question */
    STRATA_STAGE_RECURRING, /* its schedule runs; if that is paused, the task is held */
    STRATA_STAGE_REVIEW,    /* its work has yet to be accepted */
    STRATA_STAGE_LANDING,   /* its work has yet to be checked or merged */
    STRATA_STAGE_DONE,
    STRATA_STAGE_FAILED,
    STRATA_STAGE_CANCELLED,
    STRATA_STAGE_UNKNOWN, /* another task depends on it, but it has not arrived */
};

enum strata_column {
    STRATA_COLUMN_WAITING, /* for another task, or for a time */
    STRATA_COLUMN_READY,
    STRATA_COLUMN_CLAIMED,
    STRATA_COLUMN_STOPPED, /* failed, in review, or held by another word */
    STRATA_COLUMN_CLOSED,  /* done or cancelled */
    STRATA_COLUMNS
};

#endif
