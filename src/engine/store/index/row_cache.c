/* row_cache.c - see row_cache.h. */
#include "engine/store/index/row_cache.h"

#define XXH_INLINE_ALL
#include <xxhash.h>

/* Finds, on each level, the link to the first row that is not before `key`. */
static struct st_row *seek(struct st_rows *rows, struct st_str key, struct st_row **links[])
{
    struct st_row **next = rows->first;
    for (int level = ST_ROW_LEVELS - 1; level >= 0; level--) {
        while (next[level] != NULL && st_str_compare(next[level]->key, key) < 0)
            next = next[level]->next;
        links[level] = &next[level];
    }
    return next[0];
}

struct st_row *st_rows_from(struct st_rows *rows, struct st_str key)
{
    struct st_row **links[ST_ROW_LEVELS];
    return seek(rows, key, links);
}

static void *take(struct st_rows *rows, size_t size)
{
    rows->size += size;
    return st_arena_take(&rows->arena, size);
}

static struct st_row *insert(struct st_rows *rows, struct st_str key, struct st_row **links[])
{
    size_t levels = 1;
    for (uint64_t dice = XXH3_64bits(key.p, key.n); dice % 4 == 0 && levels < ST_ROW_LEVELS;
         dice /= 4)
        levels++;
    struct st_row *row = take(rows, sizeof *row + levels * sizeof(void *) + key.n);
    if (row == NULL)
        return NULL;
    *row = (struct st_row){.key = {memcpy(row->next + levels, key.p, key.n), key.n}};
    for (size_t level = 0; level < levels; level++) {
        row->next[level] = *links[level];
        *links[level] = row;
    }
    rows->count++;
    return row;
}

struct st_row *st_rows_get(struct st_rows *rows, struct st_str key)
{
    /* An operation gets, puts and touches the same row in succession. */
    if (rows->last_used == NULL || !st_str_equal(rows->last_used->key, key)) {
        struct st_row **links[ST_ROW_LEVELS], *row = seek(rows, key, links);
        rows->last_used =
            row != NULL && st_str_equal(row->key, key) ? row : insert(rows, key, links);
    }
    return rows->last_used;
}

bool st_row_set(struct st_rows *rows, struct st_row *row, struct st_str value)
{
    if (value.n > row->cap) {
        size_t cap = value.n + row->cap / 2;
        ST_ASSERT(cap <= UINT32_MAX);
        char *larger = take(rows, cap);
        if (larger == NULL)
            return false;
        row->value = larger;
        row->cap = (uint32_t)cap;
    }
    if (value.n > 0)
        memmove(row->value, value.p, value.n);
    row->size = (uint32_t)value.n;
    row->exists = true;
    return true;
}

void st_rows_free(struct st_rows *rows)
{
    st_arena_reset(&rows->arena);
    *rows = (struct st_rows){.count = 0};
}
