/*
 * task_draft.h - the fields that a call wants to write, before they become a record.
 *
 * A caller collects all values, checks them with st_draft_check(), and only then writes.
 */
#ifndef ST_TASK_DRAFT_H
#define ST_TASK_DRAFT_H

#include "api/tasks/tasks.h"

/* Begin with {.s = s}. The arrays have one entry for each row of the table of fields. */
struct st_task_draft {
    strata *s;
    struct st_str values[ST_TASK_FIELDS_MAX]; /* p NULL: keep the field; n 0: remove it */
    size_t end;                               /* the draft keeps all fields from this one on */
    bool by_name[ST_TASK_FIELDS_MAX];
    char room[ST_TASK_FIELDS_MAX][STRATA_TASK_SIZE]; /* for a value that the draft spells itself */
};

/* The text is borrowed. NULL keeps the field, and "" removes it. size may be STRATA_NUL. */
void st_draft_text(struct st_task_draft *d, enum st_field_id field, const char *text, size_t size);
void st_draft_number(struct st_task_draft *d, enum st_field_id field, uint64_t number);
/* STRATA_PRIORITY_NONE keeps the priority. */
void st_draft_priority(struct st_task_draft *d, int priority);
/* In task_rules.c. */
void st_draft_rules(struct st_task_draft *d, const strata_rules *change);
/* Refuses a field that is unknown, or lacks the flag `allowed`. */
int st_draft_by_name(struct st_task_draft *d, const strata_field_value *values, size_t count,
                     unsigned allowed);

/* Whether the draft sets or removes the field. */
static inline bool st_draft_has(const struct st_task_draft *d, enum st_field_id field)
{
    return d->values[field].p != NULL;
}
/* Whether it gives the field a value. */
static inline bool st_draft_sets(const struct st_task_draft *d, enum st_field_id field)
{
    return d->values[field].n > 0;
}

/* Whether it names a task that st_draft_find_tasks() has to find. */
bool st_draft_names_tasks(const struct st_task_draft *d);
/* Replaces each name of a task by its entity, "#143". Within a read. */
int st_draft_find_tasks(struct st_task_draft *d);
/* Checks each value against its type and bounds, and gives it the stored spelling. */
int st_draft_check(struct st_task_draft *d);
/* Refuses a limit on claims for a task that is no group. */
int st_draft_check_at_once(const struct st_task_draft *d, bool group);

/* Appends the operations for the fields from `first` up to, but without, `end`. entity NULL: the
 * record's first new number. The record needs room for one operation for each field. */
void st_draft_add_ops(const struct st_task_draft *d, const char *entity, size_t first, size_t end,
                      struct st_record *r);
/* Appends one operation. */
struct st_op *st_draft_add_op(strata *s, struct st_record *r, enum st_op_kind kind,
                              const char *entity, const char *attribute, struct st_str value);

#endif
