/*
 * kv_work.h - one piece of work on the store, such as applying one operation.
 *
 * The work keeps its first error, also a lack of memory. After an error, reads find nothing and
 * writes do nothing, so a caller checks once, at the end. The end also frees all memory that came
 * from `alloc`. A work must not be moved.
 */
#ifndef ST_CORE_KV_WORK_H
#define ST_CORE_KV_WORK_H

#include "engine/core/state_rows.h"

/* The head of each allocation. The heads form a ring. */
struct st_work_block {
    struct st_work_block *previous, *next;
};

struct st_work {
    const struct st_kv *kv;
    enum st_code code;
    struct st_buf key, value; /* of the next access to the store */
    struct st_buf row;        /* scratch, for a row that is needed only briefly */
    struct st_buf later;      /* a list of rows, with names that the work has yet to look at */
    struct st_alloc alloc;
    const struct st_alloc *heap; /* supplies `alloc` */
    struct st_work_block blocks;
};

void st_work_begin(struct st_work *w, const struct st_kv *kv, const struct st_alloc *heap);
enum st_code st_work_end(struct st_work *w);

/* Notes the result of a step. Returns whether the work is still without an error. */
static inline bool st_work_note(struct st_work *w, enum st_code code)
{
    if (w->code == ST_OK)
        w->code = code;
    return w->code == ST_OK;
}

/* The same for a check of a row: false means ST_DAMAGED. */
static inline bool st_work_expect(struct st_work *w, bool intact)
{
    return st_work_note(w, intact ? ST_OK : ST_DAMAGED);
}

/* NULL when out of memory. */
void *st_work_array(struct st_work *w, size_t count, size_t size);

/* Each empties its buffer, and returns it to be filled. The functions below use this key. */
struct st_buf *st_work_key(struct st_work *w);
struct st_buf *st_work_value(struct st_work *w);

/* Copies the row. False if there is none. */
bool st_work_get(struct st_work *w, struct st_buf *copy);
void st_work_put(struct st_work *w);
/* Puts a row with an empty value, or deletes the row. */
void st_work_mark(struct st_work *w, bool present);
/* Copies all rows that begin with the key, for st_row_list_take(). */
struct st_str st_work_list(struct st_work *w);
/* Deletes all rows that begin with the key. */
void st_work_delete_all(struct st_work *w);

/* A list of rows in an st_buf. The first function is a visitor for scan(). */
enum st_code st_row_list_add(void *list, struct st_str key, struct st_str value);
bool st_row_list_take(struct st_str *list, struct st_str *key, struct st_str *value);

#endif
