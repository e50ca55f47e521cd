/* kv_work.c - access to the store: single calls (state_rows.h), and pieces of work (kv_work.h). */
#include "engine/core/kv_work.h"

enum st_code st_kv_get(const struct st_kv *kv, const struct st_buf *key, struct st_buf *copy,
                       bool *found)
{
    struct st_str value;
    enum st_code code = key->failed ? ST_NO_MEMORY : kv->get(kv->ctx, st_buf_str(key), &value);
    *found = code == ST_OK;
    if (code != ST_OK)
        return code == ST_NOT_FOUND ? ST_OK : code;
    st_buf_reset(copy);
    st_buf_add_str(copy, value);
    return copy->failed ? ST_NO_MEMORY : ST_OK;
}

enum st_code st_kv_put(const struct st_kv *kv, const struct st_buf *key, const struct st_buf *value)
{
    if (key->failed || value->failed)
        return ST_NO_MEMORY;
    return kv->put(kv->ctx, st_buf_str(key), st_buf_str(value));
}

enum st_code st_kv_mark(const struct st_kv *kv, const struct st_buf *key, bool present)
{
    if (key->failed)
        return ST_NO_MEMORY;
    return present ? kv->put(kv->ctx, st_buf_str(key), ST_STR(""))
                   : kv->del(kv->ctx, st_buf_str(key));
}

enum st_code st_kv_each(const struct st_kv *kv, const struct st_buf *prefix,
                        enum st_code (*visit)(void *arg, struct st_str key, struct st_str value),
                        void *arg)
{
    if (prefix->failed)
        return ST_NO_MEMORY;
    return kv->scan(kv->ctx, st_buf_str(prefix), (struct st_str){NULL, 0}, visit, arg);
}

enum st_code st_row_list_add(void *list, struct st_str key, struct st_str value)
{
    struct st_buf *out = list;
    st_row_add_bytes(out, key);
    st_row_add_bytes(out, value);
    return out->failed ? ST_NO_MEMORY : ST_OK;
}

bool st_row_list_take(struct st_str *list, struct st_str *key, struct st_str *value)
{
    if (list->n == 0)
        return false;
    ST_ASSERT(st_row_take_bytes(list, key) && st_row_take_bytes(list, value));
    return true;
}

/* --- memory and errors of a work -------------------------------------------------------------- */

static void *resize(void *ctx, void *p, size_t size)
{
    struct st_work *w = ctx;
    struct st_work_block *block = p != NULL ? (struct st_work_block *)p - 1 : NULL;
    struct st_work_block place =
        p != NULL ? *block : (struct st_work_block){&w->blocks, w->blocks.next};
    if (size == 0) {
        place.previous->next = place.next;
        place.next->previous = place.previous;
        st_alloc_free(w->heap, block);
        return NULL;
    }
    block = w->heap->resize(w->heap->ctx, block, sizeof *block + size);
    if (block == NULL) {
        st_work_note(w, ST_NO_MEMORY);
        return NULL;
    }
    *block = place;
    place.previous->next = place.next->previous = block;
    return block + 1;
}

void st_work_begin(struct st_work *w, const struct st_kv *kv, const struct st_alloc *heap)
{
    *w = (struct st_work){.kv = kv, .alloc = {resize, w}, .heap = heap};
    w->blocks.previous = w->blocks.next = &w->blocks;
    w->key = w->value = w->row = w->later = (struct st_buf){.alloc = &w->alloc};
}

enum st_code st_work_end(struct st_work *w)
{
    while (w->blocks.next != &w->blocks)
        resize(w, w->blocks.next + 1, 0);
    return w->code;
}

void *st_work_array(struct st_work *w, size_t count, size_t size)
{
    return resize(w, NULL, count > 0 ? count * size : 1);
}

/* --- rows of a work --------------------------------------------------------------------------- */

struct st_buf *st_work_key(struct st_work *w)
{
    st_buf_reset(&w->key);
    return &w->key;
}

struct st_buf *st_work_value(struct st_work *w)
{
    st_buf_reset(&w->value);
    return &w->value;
}

bool st_work_get(struct st_work *w, struct st_buf *copy)
{
    bool found = false;
    if (w->code == ST_OK)
        w->code = st_kv_get(w->kv, &w->key, copy, &found);
    return w->code == ST_OK && found;
}

void st_work_put(struct st_work *w)
{
    if (w->code == ST_OK)
        w->code = st_kv_put(w->kv, &w->key, &w->value);
}

void st_work_mark(struct st_work *w, bool present)
{
    if (w->code == ST_OK)
        w->code = st_kv_mark(w->kv, &w->key, present);
}

struct st_str st_work_list(struct st_work *w)
{
    struct st_buf list = {.alloc = &w->alloc};
    if (w->code == ST_OK)
        w->code = st_kv_each(w->kv, &w->key, st_row_list_add, &list);
    return w->code == ST_OK ? st_buf_str(&list) : ST_STR("");
}

void st_work_delete_all(struct st_work *w)
{
    struct st_str rows = st_work_list(w), key, value;
    while (w->code == ST_OK && st_row_list_take(&rows, &key, &value))
        w->code = w->kv->del(w->kv->ctx, key);
}
