/*
 * task_fields.h - the table of all attributes that Strata gives to tasks and messages.
 *
 * Writing, JSON, the phrases of events, views and redaction read a field's properties from its row.
 * strata_limits.h explains the columns. A C program lists the rows with strata_task_field_at(), writes a
 * field through the member `values` of a new task or a change, and reads it with strata_task_value().
 *
 * A *plain* field is only stored and shown. To add one:
 * 1. Append its row to the table, with the flags WRITABLE | PLAIN. Now `add`, `update` and the MCP tool
 *    `add` take it, and `show`, the timeline and JSON have it. With LARGE, listings leave it out. The name
 *    of a duration ends with `_ms`. If `min` is above 0, writing 0 removes the value.
 * 2. For the dashboard, add it to types.d.ts and task_sheet.js in frontends/serve/dashboard/.
 * 3. List it in docs/reference/json.md, add a test of it, and run `make manual`.
 *
 * A field that decides whether a task is ready also needs a constant below, the flag IN_SUMMARY, and its
 * meaning in task_apply.c.
 */
#ifndef ST_CORE_TASK_FIELDS_H
#define ST_CORE_TASK_FIELDS_H

#include "base/pure/buffer.h"
#include "strata_limits.h"

/* A flag beside the public ones: the summary of a task depends on the field (task_apply.c). Such a
 * row needs a constant. */
#define ST_TASK_FIELD_IN_SUMMARY (1 << 30)
/* Another one: the field helps to choose among tasks with one key (task_same_key.h). */
#define ST_TASK_FIELD_OF_TWINS (1 << 29)

/* The rows that code refers to. Other rows follow them, and need no constant. A record writes its
 * fields in this order, so a timeline names them in this order too. */
enum st_field_id {
    ST_TASK_FIELD_TITLE,
    ST_TASK_FIELD_CHANNEL,
    ST_TASK_FIELD_AGENT,
    ST_TASK_FIELD_KEY,
    ST_TASK_FIELD_STATE,
    ST_TASK_FIELD_RESULT,
    ST_TASK_FIELD_REASON,
    ST_TASK_FIELD_CHECKPOINT,
    ST_TASK_FIELD_PRIORITY,
    ST_TASK_FIELD_NOT_BEFORE,
    ST_TASK_FIELD_DATA,
    ST_TASK_FIELD_GROUP,
    ST_TASK_FIELD_REVIEW,
    ST_TASK_FIELD_TERM_MS,
    ST_TASK_FIELD_TIMEOUT_MS,
    ST_TASK_FIELD_ATTEMPTS,
    ST_TASK_FIELD_AT_ONCE,
    ST_TASK_FIELD_DEPENDS,
    ST_TASK_FIELD_PARENT,
    ST_TASK_FIELD_RETRIES,
    ST_TASK_FIELD_REPORTED,
    ST_TASK_FIELD_BEADS,
    ST_TASK_FIELD_COMPLETE,
    ST_TASK_FIELD_ATTEMPT,
    ST_TASK_FIELD_SUBMITTED,
    ST_TASK_FIELD_PLACE,
    ST_TASK_FIELD_MESSAGE,
    ST_TASK_FIELD_TO,
    ST_TASK_FIELD_ACKNOWLEDGED,
    ST_TASK_FIELDS_WITH_CONSTANT,

    /* No summary depends on these. So they are not counted above, where each row takes a bit. */
    ST_TASK_FIELD_EVERY = ST_TASK_FIELDS_WITH_CONSTANT,
    ST_TASK_FIELD_TZ,
    ST_TASK_FIELD_LATE_MS,
    ST_TASK_FIELD_RULE,

    /* The most rows that the table may have. It also stands for "no field". */
    ST_TASK_FIELDS_MAX = 72,
};

extern const strata_task_field st_task_fields[];
extern const size_t st_task_field_count;

/* The row of an attribute, or ST_TASK_FIELDS_MAX. */
enum st_field_id st_task_field_of(struct st_str attribute);
/* Whether the attribute is a field that has this flag. */
bool st_task_field_has(struct st_str attribute, unsigned flag);

#endif
