/* task_fields.h - layer 2: the fields of a task, by name. Include it through strata.h. */
#ifndef STRATA_TASK_FIELDS_H
#define STRATA_TASK_FIELDS_H

/* strata_limits.h has strata_task_field, with the types, flags and bounds of a field. */

/* The fields, from index 0 on; static. NULL: there are no more. */
const strata_task_field *strata_task_field_at(size_t index);
/* NULL: there is no such field. */
const strata_task_field *strata_task_field_named(const char *name);

/* A field to write. The text NULL keeps the field, and "" removes it. Both strings are borrowed. */
typedef struct strata_field_value {
    const char *name, *text;
} strata_field_value;

#endif
