/*
 * row_cache.h - rows of the index in memory, in key order: a skip list. It knows nothing of the
 * database (index_rows.c). Rows and their bytes stay valid until st_rows_free() frees them all.
 */
#ifndef ST_ROW_CACHE_H
#define ST_ROW_CACHE_H

#include "base/util/arena.h"

/* A quarter of the rows of a level are on the next one too. That is enough for 16 million rows. */
#define ST_ROW_LEVELS 12

struct st_row {
    struct st_str key;
    char *value;
    uint32_t size, cap; /* of the value; a gigabyte at most: ST_SIBLINGS_MAX documents */
    bool loaded;        /* false: only the key is known */
    bool exists;
    bool dirty;
    uint64_t head;         /* the key's newest history entry */
    struct st_row *next[]; /* for each of its levels; next[0] is the row with the next key */
};

struct st_rows {
    struct st_row *first[ST_ROW_LEVELS];
    struct st_row *last_used;
    size_t count, dirty_count;
    size_t size;       /* of the arena */
    size_t parts_size; /* of the values that were read from records */
    struct st_arena arena;
};

static inline struct st_str st_row_value(const struct st_row *row)
{
    return (struct st_str){row->size > 0 ? row->value : "", row->size};
}

/* The first row whose key is not before `key`, or NULL. */
struct st_row *st_rows_from(struct st_rows *rows, struct st_str key);
/* The row of a key; a new one is not loaded. NULL: out of memory. */
struct st_row *st_rows_get(struct st_rows *rows, struct st_str key);
/* `value` may be lent from the row. False: out of memory, and the row is as it was. */
bool st_row_set(struct st_rows *rows, struct st_row *row, struct st_str value);
void st_rows_free(struct st_rows *rows);

#endif
