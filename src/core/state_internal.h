/*
 * state_internal.h - what the files of the state share: lists of items, the encoding of rows, and
 * the entry point of each kind of operation.
 */
#ifndef ST_CORE_STATE_INTERNAL_H
#define ST_CORE_STATE_INTERNAL_H

#include "core/state_rows.h"

/* Sums of one writer stay within +-ST_SUM_MAX; so does a total. */
#define ST_SUM_MAX (INT64_C(1) << 62)

/* A list of items in a borrowed array: the scratch of a state or of a reader. */
struct st_items {
    struct st_item **p;
    size_t *cap;
    size_t n;
    const struct st_alloc *alloc;
};

/* Appends. ST_OK or ST_NO_MEMORY. */
enum st_code st_items_push(struct st_items *list, const struct st_item *item);

/* The order of items within a row: by dot, then operation. */
int st_item_compare(const struct st_item *a, const struct st_item *b);
/* Later is greater: time, dot, operation. */
int st_item_compare_time(const struct st_item *a, const struct st_item *b);

bool st_attribute_is_time(struct st_str attribute);
/* The rule of state.h over register items and the number of members. */
bool st_pending(const struct st_item *items, size_t count, uint64_t members, bool times);

/* Like st_attribute_read(), but the value of a tracked file's text is the number of its edits. */
enum st_code st_rows_read(const struct st_kv *kv, struct st_str entity, struct st_str attribute,
                          struct st_read_scratch *scratch, struct st_attribute *out);

/* --- encoding of rows; state_rows.c has the formats ------------------------------------------- */

/* Some rows begin with a visible part, which is the same on all copies that applied the same
 * records. The rest is local. Pass the result of st_row_begin() to st_row_end_visible(). */
size_t st_row_begin(struct st_buf *out);
void st_row_end_visible(struct st_buf *out, size_t start);
bool st_row_split(struct st_str row, struct st_str *visible, struct st_str *local);

/* Appends the register items of a row to the list; strings are lent by the row. */
enum st_code st_register_decode(struct st_str row, struct st_items *list, uint64_t *members);
/* Only the number of members; decoding may still find damage. */
bool st_register_members(struct st_str row, uint64_t *members);
void st_register_encode(struct st_buf *out, const struct st_item *items, size_t count,
                        uint64_t members);
/* Splits the tail (kind, value) of a member row's key, after E 0 A 0. */
bool st_member_split(struct st_str tail, enum st_value_kind *kind, struct st_str *value);
/* Appends the live adds of one member; kind and value come from the key. */
enum st_code st_member_decode(struct st_str row, enum st_value_kind kind, struct st_str value,
                              struct st_items *list);
void st_member_encode(struct st_buf *out, const struct st_item *items, size_t count);

void st_status_encode(struct st_buf *out, const struct st_record *r, struct st_str status);
/* The value of one 'u' row. */
void st_unseen_encode(struct st_buf *out, const struct st_unseen_row *row);

void st_sum_encode(struct st_buf *out, int64_t sum);
bool st_sum_decode(struct st_str row, int64_t *sum);

/* --- applying --------------------------------------------------------------------------------- */

/* One operation of a record, on its way into the store. */
struct st_change {
    struct st_state *s;
    const struct st_record *r;
    const struct st_op *op;
    uint32_t index;               /* of op within r */
    const struct st_vector *seen; /* of r's writer, r's own included */
};

/* Whether the writer knew the record d when it wrote this record. */
bool st_change_knows(const struct st_change *c, struct st_dot d);

/* set, unset, add, remove. */
enum st_code st_attribute_apply(const struct st_change *c);

/* edit. */
enum st_code st_document_edit(const struct st_change *c);
/* The attributes that had the text of a tracked file in version 0.1.0, and what operations on them
 * mean. */
bool st_document_is_old(const struct st_op *op);
enum st_code st_document_old(const struct st_change *c);

/* version. */
enum st_code st_version_apply(const struct st_change *c);

/* Keep the rows of task.h up to date. Call them before and after each operation on an attribute,
 * and at the end of a record. */
enum st_code st_task_before(const struct st_change *c);
enum st_code st_task_after(const struct st_change *c);
enum st_code st_task_close(struct st_state *s);
void st_task_site_init(struct st_task_site *t, const struct st_alloc *alloc);
void st_task_site_release(struct st_task_site *t);

enum st_code st_kv_touch(const struct st_change *c, struct st_str key);

#endif
