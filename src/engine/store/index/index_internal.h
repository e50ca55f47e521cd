/* index_internal.h - shared by the files of the index. */
#ifndef ST_INDEX_INTERNAL_H
#define ST_INDEX_INTERNAL_H

#include "engine/store/index/index.h"
#include "engine/store/index/row_cache.h"
#include "engine/store/log/snapshot_file.h"

#include <sqlite3.h>

/* What the index has applied, in native byte order. An index from a machine of the other order does
 * not match the log, and is rebuilt. */
struct st_position {
    struct st_dot last; /* the last applied record of this copy's log */
    uint64_t checksum;  /* of that record */
    struct st_index_totals totals;
    uint64_t searchable;          /* the text index has the history up to this entry, */
    uint64_t gap_after, gap_last; /* except for the entries of this gap */
    uint64_t generation;          /* changes with every commit */
};

/* A writer whose log this process reads. */
struct st_index_writer {
    uint32_t no; /* its name in the history */
    struct st_writer_place {
        struct st_writer writer;
        uint64_t segment, offset; /* where its next record starts */
    } place;
    struct st_log_reader reader;
    bool reader_open;
};

/* Reads the records that history entries name. */
struct st_entry_reader {
    struct st_snapshot_reader snapshot;
    struct st_log_reader log;
    bool is_log_open;
    struct st_record_scratch scratch;
    struct st_record record; /* the last one from a log; where it is: */
    uint64_t segment, offset;
    struct st_str line;
};

/* More than the files of the index have statements. */
#define ST_STATEMENTS_MAX 32

struct st_database {
    sqlite3 *db;
    const char *texts[ST_STATEMENTS_MAX]; /* of the prepared statements; then NULL */
    sqlite3_stmt *statements[ST_STATEMENTS_MAX];
    bool private; /* in memory or in a temporary file */
    bool corrupt; /* SQLite found the file damaged */
};

struct st_index {
    struct st_log *log; /* borrowed */
    const struct st_alloc *alloc;
    struct st_database sql;
    bool left;           /* the database stays private, see st_index_leave_file() */
    uint64_t private_ns; /* boot_ns of the last try to use the file */
    bool writing;        /* a write transaction is open */
    bool changed;        /* and has something to commit */
    bool reading;        /* a read transaction is open */
    bool behind;         /* rows in memory are ahead of the database */
    unsigned deferred;   /* records that stay in memory until the next commit (index_defer.h) */
    bool loaded;         /* position is of the open transaction */
    int wal_pages;       /* in the WAL after the last commit */
    struct st_position position;
    struct st_rows rows;
    struct st_kv kv;
    struct st_machine machine; /* apply NULL: none */
    struct st_state state;
    bool state_loaded;
    struct st_index_writer *writers; /* only those that were needed */
    size_t writer_count, writer_cap;
    uint64_t *previous; /* st_index_entry.previous for each operation of the record being applied */
    size_t previous_cap;
    struct st_record_scratch scratch;
    /* Loading a row must not end the loan of st_index_record(), so parts have their own reader. */
    struct st_entry_reader reader, part_reader;
    struct st_buf value; /* a row that is being put together */
    struct st_fault fault;
};

static inline enum st_code st_index_no_memory(struct st_index *x)
{
    st_fail(&x->fault, ST_NO_MEMORY, "out of memory for the index");
    return ST_NO_MEMORY;
}

/* The key of one of the index's own rows; see index.h. */
#define ST_OWN_KEY_SIZE 10
static inline struct st_str st_own_key(char key[ST_OWN_KEY_SIZE], char kind, uint64_t number)
{
    key[0] = '~';
    key[1] = kind;
    st_put_u64(key + 2, number);
    return (struct st_str){key, ST_OWN_KEY_SIZE};
}

/* index_sql.c */
enum st_code st_sql_fail(struct st_index *x, const char *doing);
enum st_code st_sql_run(struct st_index *x, const char *script, const char *doing);
/*
 * Runs a statement, which is a string literal and is prepared once. `types` has a letter for each
 * parameter: b (blob) and t (text) take a struct st_str, i takes a uint64_t. With `out`, it stops at
 * the first row, or returns ST_NOT_FOUND; the caller then resets *out.
 */
enum st_code st_sql_query(struct st_index *x, sqlite3_stmt **out, const char *text,
                          const char *types, ...);
/* ST_NOT_FOUND: there is no further row. */
enum st_code st_sql_next(struct st_index *x, sqlite3_stmt *s);
struct st_str st_sql_column(sqlite3_stmt *s, int column);
void st_sql_close(struct st_database *sql);

/* index_file.c */
enum st_code st_index_open_shared(struct st_index *x);
/* Removes the indexes of earlier releases. The index lock is held. */
void st_index_remove_old(struct st_index *x);
/* A database in memory instead. */
enum st_code st_index_open_private(struct st_index *x);
/*
 * SQLite found the file damaged: begins a new one, unless another process has done so meanwhile.
 * Processes that have the old one open go on with it until they find the damage.
 */
[[nodiscard]] enum st_code st_index_replace_corrupt(struct st_index *x);

/* index.c */
/* A write transaction. The end commits if `code` is ST_OK; it returns that, or its own failure.
 * ST_UNAVAILABLE: the index lock is taken. */
enum st_code st_index_write_begin(struct st_index *x, uint64_t wait_ms);
[[nodiscard]] enum st_code st_index_write_end(struct st_index *x, enum st_code code);
enum st_code st_index_position_load(struct st_index *x);
/* Forgets everything that is in memory. */
void st_index_forget(struct st_index *x);
/* Empties the tables; a write transaction is open. */
enum st_code st_index_clear(struct st_index *x);

/* index_rows.c */
void st_rows_init(struct st_index *x);
/* As the store's get(), but lent strings stay valid. */
enum st_code st_rows_value(struct st_index *x, struct st_str key, struct st_str *value);
/* Writes to the database, past the cache. */
[[nodiscard]] enum st_code st_rows_store(struct st_index *x, struct st_str key,
                                         struct st_str stored);
/* Writes the changed rows to the database, and empties the cache. */
[[nodiscard]] enum st_code st_rows_flush(struct st_index *x);
/* Adds the effect of the changed rows to `digest`. */
void st_rows_digest(const struct st_index *x, uint64_t digest[2]);

/* index_apply.c */
/* Whether the position is at the log's tail (ST_OK), behind it (ST_UNAVAILABLE), or not of this
 * log (ST_DAMAGED). */
enum st_code st_index_compare(struct st_index *x, const struct st_tail *tail);
/* Applies at most `limit` records towards the tail; *done when it is reached. ST_DAMAGED: the
 * index does not fit the log (`x->fault.message` empty) or the log is damaged. */
[[nodiscard]] enum st_code st_index_apply(struct st_index *x, const struct st_tail *tail,
                                          uint64_t limit, bool *done);
/* The first loads only what st_state_open() does, the second all writers. */
enum st_code st_index_state_open(struct st_index *x);
enum st_code st_index_state_load(struct st_index *x);
/* The writer that has this number in the history. */
enum st_code st_index_place(struct st_index *x, uint64_t no, struct st_writer_place *out);
/* Finds the writer in x->writers, or adds it there. A new writer gets the next number. */
enum st_code st_index_writer(struct st_index *x, struct st_writer w, size_t *slot);
/* Applies a writer's records up to `last`. None of them may have to wait. */
[[nodiscard]] enum st_code st_index_apply_until(struct st_index *x, struct st_dot last);
/* Bounds the memory of a long transaction. */
enum st_code st_index_spill(struct st_index *x);

/* index_snapshot.c */
/* Applies the current snapshot to an empty index. */
enum st_code st_index_load_snapshot(struct st_index *x);
/* Puts a reader at its writer's first record after the snapshot, and reads the writer's context. */
enum st_code st_index_resume(struct st_index *x, struct st_log_reader *r,
                             const struct st_writer_state *known);

/* index_history.c */
/* Call the first before a record is applied. The second then adds its entries. */
enum st_code st_history_prepare(struct st_index *x, const struct st_record *r);
enum st_code st_history_push(struct st_index *x, uint32_t writer_no, const struct st_record *r,
                             uint64_t segment, uint64_t offset);
/* As st_index_record(). The reader lends the record. */
enum st_code st_entry_read(struct st_index *x, struct st_entry_reader *from,
                           const struct st_index_entry *entry, struct st_record *out);

/* index_file_sizes.c */
enum st_code st_file_sizes_add(struct st_index *x, const struct st_record *r);

/* index_parts.c */
enum st_part_form { ST_PART_STORED, ST_PART_WHOLE };
bool st_key_is_part(struct st_str key);
enum st_code st_part_convert(struct st_index *x, struct st_row *row, enum st_part_form to);

/* index_shm.c */
/* From now on a full disk gives SQLITE_FULL, not SIGBUS. For a database that was just opened. */
void st_index_guard_shm(sqlite3 *db);

#endif
