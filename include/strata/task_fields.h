/* task_fields.h - layer 2: the fields of a task, by name. Include it through strata.h. */
#ifndef STRATA_TASK_FIELDS_H
#define STRATA_TASK_FIELDS_H

#include <stddef.h>
#include <stdint.h>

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

/* The fields, from index 0 on; static. NULL: there are no more. */
const strata_task_field *strata_task_field_at(size_t index);
/* NULL: there is no such field. */
const strata_task_field *strata_task_field_named(const char *name);

/* A field to write. The text NULL keeps the field, and "" removes it. Both strings are borrowed. */
typedef struct strata_field_value {
    const char *name, *text;
} strata_field_value;

#endif
