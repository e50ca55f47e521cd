/*
 * index.h - the index: what the log means, kept in SQLite so that a command need not read the
 * log. A cache: it can be thrown away at any time and is rebuilt from the log.
 *
 * The table kv(k, v) has the rows of engine/core/state.h. A varint stands before each value: the key's
 * newest history entry, or 0. The index's own rows are neighbours, so a commit writes few pages:
 *   ~h NUMBER   a chunk of the history: every operation, in the order in which it was applied
 *   ~l          struct st_layer_records
 *   ~p          struct st_position, without the varint
 *   ~s, ~z      the stored bytes of each tracked file (index_file_sizes.c)
 *   ~v WRITER   its number
 *   ~w NUMBER   a writer that the history names by this number, and how far its log was read
 *
 * The replica's own log is the order of everything: applying it means reading it from the
 * position on, and at a "seen" operation applying the named records of other writers first. So
 * what a reader is shown is at every moment exactly the context of the next append.
 *
 * The position holds the counter and checksum of the last applied record of the own log. If the
 * log does not continue from there (a lost tail, another log, an index from elsewhere), the
 * index is emptied and rebuilt.
 *
 * Writing to the index (checkpoints included) happens under the index lock. A reader that cannot
 * have it, because another process is indexing or stopped, or because the state is read-only,
 * applies what is missing in memory, for itself. Where the file cannot be used at all, the whole
 * index is in memory, until the file can be used again.
 */
#ifndef ST_INDEX_H
#define ST_INDEX_H

#include "engine/core/state.h"
#include "engine/store/log/log.h"

/* How long a reader waits for the index lock before it works alone. Milliseconds: a
 * batch of ST_INDEX_BATCH records takes about this long. */
#define ST_INDEX_WAIT_MS 500

/* A process that could not use the file tries again after this time. A try opens a database, and
 * writes what the file lacks. */
#define ST_INDEX_RETRY_MS 5000

/* Records applied in one transaction: bounds memory and the time the lock is held. */
#define ST_INDEX_BATCH 50000
/* A transaction also ends when it has changed this many rows (a record can have 1,024 operations):
 * some 120 MB of memory. */
#define ST_INDEX_ROWS_MAX 250000

struct st_index;

/* A second state machine over the same log. It gets every record after engine/core/state.c has applied it.
 * It keeps its rows under its own keys, in the same store and transaction. */
struct st_machine {
    /* `number` is that of the record's first history entry. */
    enum st_code (*apply)(void *ctx, const struct st_kv *kv, const struct st_record *r,
                          uint64_t number);
    void *ctx;
};

/* Opens (creates, if need be) the index of an open log. ST_OK also when only a private one in
 * memory is available. The log is borrowed for the life of the index. */
enum st_code st_index_open(struct st_index **out, struct st_log *log, struct st_fault *fault);
/* The name of the SQLite VFS that can open the file (index_mask.c). */
const char *st_index_vfs(void);
/* The machine is copied; its ctx is borrowed for the life of the index. */
void st_index_set_machine(struct st_index *x, struct st_machine machine);
void st_index_close(struct st_index *x);

/* Begins a consistent read that includes everything appended before the call. The functions
 * below are valid between begin and end. */
enum st_code st_index_begin(struct st_index *x);
/* The same as st_index_begin() without ever waiting for, or taking, the index lock: for a decision
 * under the append lock. What is missing is applied in memory. */
enum st_code st_index_begin_alone(struct st_index *x);
void st_index_end(struct st_index *x);
/* Applies what the log has now, under the index lock; no read is begun. ST_UNAVAILABLE: the lock
 * stayed taken for wait_ms. */
enum st_code st_index_catch_up(struct st_index *x, uint64_t wait_ms);
/* The last applied record of this copy's log. Within a read. */
struct st_dot st_index_applied(const struct st_index *x);
/* Gives the log the context of the state, so that the log need not read it. Within a read. */
enum st_code st_index_tell_context(struct st_index *x);
/* Moves to an index in memory for good. For a caller that must write when the file is not
 * writable. */
[[nodiscard]] enum st_code st_index_leave_file(struct st_index *x);
/* Moves to an empty, private temporary file for good. So a log of any size can be applied again in
 * bounded memory. */
enum st_code st_index_anew(struct st_index *x);
const struct st_fault *st_index_fault(const struct st_index *x);
/* For a failure within a read that was not the index's own. */
void st_index_set_fault(struct st_index *x, const struct st_fault *fault);

/* Throws everything away and applies the whole log again (takes the index lock). */
enum st_code st_index_rebuild(struct st_index *x);

/* The rows. Lent strings are valid until the next call on the index. A scan reads no record, so it
 * may give the parts of binary files with empty values (index_parts.c). */
const struct st_kv *st_index_kv(struct st_index *x);
/* The same, but get() keeps no row in memory. That is cheaper for one pass over many rows. */
struct st_kv st_index_kv_uncached(struct st_index *x);
/* The writers' states, loaded on demand. */
enum st_code st_index_state(struct st_index *x, const struct st_state **out);
/* After that: completes `seen` of one of them. */
enum st_code st_index_load_context(struct st_index *x, struct st_writer w);
/* As st_state_each_replica(). Unlike st_index_state(), it takes no time for each epoch. */
enum st_code st_index_each_replica(struct st_index *x, st_replica_visit *visit, void *arg);

/* The snapshot that the index begins with (index_snapshot.h). All 0 without one. */
struct st_index_base {
    uint64_t generation, events, until_ms;
    uint64_t entries; /* that its lines make */
};
struct st_index_base st_index_base(const struct st_index *x);

/* An event keeps its cursor for ever, but entries count from the snapshot's first line. */
static inline uint64_t st_cursor_of_entry(struct st_index_base base, uint64_t number)
{
    return number - base.entries + base.events;
}
static inline uint64_t st_entry_of_cursor(struct st_index_base base, uint64_t cursor)
{
    return cursor - base.events + base.entries;
}
/* The cursor of the last event. */
uint64_t st_index_cursor(const struct st_index *x);

/* How many operations are events. A version at the end is not one, because no agent did it. */
static inline size_t st_event_count(const struct st_record *r)
{
    return r->op_count - (r->op_count > 1 && r->ops[r->op_count - 1].kind == ST_OP_VERSION);
}

struct st_index_totals {
    struct st_index_base base;
    uint64_t entries; /* history entries */
    uint64_t records;
    uint64_t records_size; /* bytes of those that were read from a log, not from a snapshot */
    uint64_t attributes;   /* register rows: absent ones included */
    uint64_t pending;      /* 'p' rows */
    uint64_t unseen;       /* 'u' rows */
    uint64_t digest[2];
    uint64_t writers;
    bool behind;  /* this reader works alone: the index lock is taken */
    bool private; /* no index file: memory only */
};
void st_index_totals(struct st_index *x, struct st_index_totals *out);

/* The applied records, by layer. It lacks those of a snapshot. */
struct st_layer_records {
    uint64_t eventual, causal;
    uint64_t all;      /* also those that only say what a replica has received */
    uint64_t first_ms; /* the time of the first one */
};
enum st_code st_index_layers(struct st_index *x, struct st_layer_records *out);

/* The bytes that the snapshot and the logs have of a tracked file. */
struct st_file_size {
    uint64_t total;
    uint64_t last_parts; /* of the binary version that the last edit has added; 0: none */
};
/* Smaller files are not listed, so that most saves write one row less. */
#define ST_RANKED_SIZE_MIN 1000000
/* Appends the files with at least this total. The second function reads the list, which lends *entity. */
enum st_code st_index_large_files(struct st_index *x, uint64_t total_min, struct st_buf *list);
bool st_large_file_take(struct st_str *list, struct st_str *entity, struct st_file_size *size);

/* One operation in the order of application; numbers run from 1 without gaps. */
struct st_index_entry {
    uint64_t previous; /* the entry before it on the same attribute; 0: none */
    struct st_writer writer;
    uint32_t op;
    uint64_t segment, offset; /* where its record is; segment 0: in the snapshot */
    /* The attribute's entries after `before`, up to this one, have their times in this range. Only
     * an entry with a previous one has a span. */
    struct st_entry_span {
        uint64_t before, earliest_ms, latest_ms;
    } span;
};
enum st_code st_index_entry(struct st_index *x, uint64_t number, struct st_index_entry *out);
/* Goes back from entry *number to the attribute's newest entry that may have a time from `from_ms` to
 * `to_ms`. The attribute's first entry always may. Reads no record. */
enum st_code st_index_entry_seek(struct st_index *x, uint64_t *number, uint64_t from_ms,
                                 uint64_t to_ms);
/* The newest entry of a register key (st_key_register); 0: none. */
enum st_code st_index_head(struct st_index *x, struct st_str key, uint64_t *number);
/* The record of an entry, read from the log. Lent until the next call of this function. */
enum st_code st_index_record(struct st_index *x, const struct st_index_entry *entry,
                             struct st_record *out);

#endif
