/*
 * row_cache.h - rows of the index in memory, found by key and listed in key order. The cache knows
 * nothing of the database (index_rows.c).
 *
 * All rows are freed at once. A pointer to a row is valid until the next st_rows_get(). Its bytes
 * are valid until st_rows_free().
 */
#ifndef ST_ROW_CACHE_H
#define ST_ROW_CACHE_H

#include "store/system/arena.h"

struct st_row {
    char *bytes;                        /* key, then value; in the arena */
    uint32_t key_size, value_size, cap; /* a gigabyte at most: ST_SIBLINGS_MAX documents */
    bool exists;                        /* in memory: false after a delete or for a known absence */
    bool stored;                        /* in the database, as far as is known */
    bool dirty;
    uint64_t head;
    uint64_t hash[2]; /* of the row as it is in the database; 0,0: not there or not visible */
    uint64_t key_hash;
};

#define ST_RUNS_MAX 64

struct st_rows {
    struct st_row *list;
    size_t count, list_cap;
    uint32_t *table; /* open addressing: the number of a row plus one; 0: free */
    size_t cap;      /* of the table: 0 or a power of two */
    size_t last;     /* the row used last */
    uint32_t *dirty; /* numbers of rows: sorted runs, then what came since */
    size_t dirty_count, dirty_cap;
    size_t runs[ST_RUNS_MAX], run_count; /* where each run ends; each is at least twice the next */
    struct st_arena arena;
};

static inline struct st_str st_row_key(const struct st_row *row)
{
    return (struct st_str){row->bytes, row->key_size};
}

static inline struct st_str st_row_value(const struct st_row *row)
{
    return (struct st_str){row->bytes + row->key_size, row->value_size};
}

/* The row of a key; *is_new: there was none, and it is empty now. NULL: out of memory. */
struct st_row *st_rows_get(struct st_rows *rows, struct st_str key, bool *is_new);
/* Removes the new row that st_rows_get() has just made. */
void st_rows_take_back(struct st_rows *rows);
/* `value` may be lent from the row. False: out of memory, and the row is as it was. */
bool st_row_set(struct st_rows *rows, struct st_row *row, struct st_str value);
/* Marks a row as different from the database. */
bool st_rows_mark(struct st_rows *rows, struct st_row *row);

/* Sorts rows->dirty, the changed rows, by key. */
bool st_rows_sort(struct st_rows *rows);
/* Marks all rows as unchanged. */
void st_rows_written(struct st_rows *rows);

/* The numbers of the changed rows whose keys start with `prefix` and come after `after`, in order.
 * The caller frees *list. The cost depends on the rows found, not on all changed rows, so a
 * transaction may scan for each record. */
bool st_rows_changed(struct st_rows *rows, struct st_str prefix, struct st_str after,
                     uint32_t **list, size_t *count);

/* Forgets all rows. */
void st_rows_free(struct st_rows *rows);

#endif
