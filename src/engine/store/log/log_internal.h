/* log_internal.h - shared by the files that implement log.h. */
#ifndef ST_LOG_INTERNAL_H
#define ST_LOG_INTERNAL_H

#include "engine/store/log/log.h"

#define st_atomic_load(p)         __atomic_load_n((p), __ATOMIC_SEQ_CST)
#define st_atomic_store(p, value) __atomic_store_n((p), (value), __ATOMIC_SEQ_CST)
#define st_atomic_add(p, value)   __atomic_add_fetch((p), (value), __ATOMIC_SEQ_CST)
/* Stores the value if *p equals *expected. Otherwise copies *p to *expected, and is false. */
#define st_atomic_replace(p, expected, value)                                                      \
    __atomic_compare_exchange_n((p), (expected), (value), false, __ATOMIC_SEQ_CST, __ATOMIC_SEQ_CST)

#define ST_PAGE_MAGIC   0x53545031u /* "STP1" */
#define ST_PAGE_VERSION 2u

/* If a flush shows no progress for this long, its process may be stopped, and another one
 * repeats it. Far above a flush on a busy disk, far below the default wait. Nanoseconds. */
#define ST_FLUSH_STALL_NS 1000000000ull

/* The longest sleep of a waiting process. It loses this much time if the flusher is killed
 * before the wake-up. Nanoseconds. */
#define ST_SLEEP_NS_MAX 20000000ull

#define ST_HINT_DAMAGE                                                                             \
    "the log was changed outside Strata; run `strata doctor`, then `strata doctor --fix`"

/* Opens a log without verifying it, and takes the receive lock and the append lock. */
enum st_code st_log_open_locked(struct st_log *log, const struct st_env *env,
                                const struct st_alloc *alloc, const char *dir, const char *what);

/* --- log_files.c ------------------------------------------------------------------------------- */

/* ST_LIMIT: the paths of this state's segments would be too long. */
enum st_code st_state_path_check(struct st_fault *f, const char *dir);
struct st_pathname st_writer_dir(const char *state_dir, struct st_writer w);
struct st_pathname st_segment_file(const char *state_dir, struct st_writer w, uint64_t segment);
/* If the result of a system call is negative, fails with "cannot <verb> <path>". */
enum st_code st_io(struct st_log *log, int result, const char *verb, const char *path);

[[nodiscard]] enum st_code st_dir_create(struct st_log *log,
                                         const char *dir); /* unless it exists */
[[nodiscard]] enum st_code st_dir_flush(struct st_log *log, const char *dir);
/* If the directory exists, acts on each of its files, and then flushes it. */
typedef enum st_code st_file_action(struct st_log *log, const char *path, const void *arg);
enum st_code st_dir_change(struct st_log *log, const char *dir, st_file_action *act,
                           const void *arg);
[[nodiscard]] enum st_code st_writer_create(struct st_log *log,
                                            struct st_writer w); /* its directory, durably */
[[nodiscard]] enum st_code st_writer_flush(struct st_log *log,
                                           struct st_writer w); /* all its segments */

/* A handle has one segment open for writing, as log->fd. The functions below work on it. `flags` are
 * added to ST_OPEN_WRITE. */
enum st_code st_segment_open(struct st_log *log, struct st_writer w, uint64_t segment, int flags);
enum st_code st_segment_io(struct st_log *log, int result, const char *verb); /* like st_io() */
[[nodiscard]] enum st_code st_segment_write(struct st_log *log, struct st_str bytes,
                                            uint64_t offset);
[[nodiscard]] enum st_code st_segment_flush(struct st_log *log);
void st_segment_close(struct st_log *log);

/* --- log_identity.c ---------------------------------------------------------------------------- */

/* Reads the identity of any state. Sets *out only on success. */
enum st_code st_identity_read(struct st_log *log, const char *dir, struct st_identity *out);
/* Reads this state's into log->identity. */
enum st_code st_identity_load(struct st_log *log);
/* These two need the append lock. If a text tool changed digits of the writer, the first takes them
 * from the name of its directory; a new epoch would otherwise begin without any record. */
enum st_code st_identity_load_checked(struct st_log *log);
/* If the identity is damaged, and reads without the replacements, stores it so. */
struct st_replacements;
[[nodiscard]] enum st_code st_identity_undo(struct st_log *log,
                                            const struct st_replacements *replacements);
[[nodiscard]] enum st_code st_identity_store(struct st_log *log, const struct st_identity *id);
/* Fills in the fingerprint, which distinguishes a state directory from its copies. */
enum st_code st_fingerprint(struct st_log *log, struct st_identity *id);
/* Writes the file `volume`, where the file system has no id that survives another order of disks. */
[[nodiscard]] enum st_code st_volume_store(struct st_log *log);
bool st_fingerprint_same(const struct st_identity *a, const struct st_identity *b);

/* --- log_swapped.c ---------------------------------------------------------------------------- */

/* The time between two checks, as each costs a system call. */
#define ST_LOOK_NS UINT64_C(100000000)
/* Returns the error of st_log_present(). */
enum st_code st_log_replaced(struct st_log *log);
/* Replaces the page, and so changes the fingerprint. The append lock is held. The next process
 * that opens the state finds a copy. Every open handle gets ST_UNAVAILABLE, this one too. */
enum st_code st_log_disown(struct st_log *log);

/* --- log_restored.c ------------------------------------------------------------------------------ */

/* The log is on disk up to this mark. If this fails, the witness stays behind until the next flush. */
void st_witness_advance(struct st_log *log, uint64_t mark);
/* Whether the state was restored over itself. Without the append lock, true is only a suspicion. */
enum st_code st_witness_check(struct st_log *log, bool *restored);
/* If a backup was put over a later state, the backup's log was on disk up to *counter. Otherwise
 * *counter is UINT64_MAX. Call it before the new epoch's first flush. */
enum st_code st_witness_of_backup(struct st_log *log, uint64_t *counter);

/* --- log_boot.c --------------------------------------------------------------------------------- */

/* When the kernel started, as the page keeps it; 0: not known. */
uint32_t st_boot_time(const struct st_log *log);
/* If the page is of the running kernel, log->boot_id becomes the id that the page has for it. */
void st_boot_recognize(struct st_log *log);
/* The append lock is held for these three. They mark a new epoch as unused, ask whether it still is, and end
 * that before an append. */
void st_unused_mark(struct st_log *log);
bool st_unused(struct st_log *log, const struct st_tail *tail);
enum st_code st_unused_end(struct st_log *log, const struct st_tail *tail);

/* --- log_shared_memory.c -------------------------------------------------------------------------------- */

/* Maps the page, and creates it if needed. If a read-only handle cannot, it works without one. */
enum st_code st_page_map(struct st_log *log);
/* Whether the disk has room, now, for a store into the page. Where the file system copies on write (btrfs; XFS
 * after a reflink), the first store after each write-back needs a new block, and raises SIGBUS if there is none. */
bool st_page_can_store(const struct st_log *log);
/* Returns ST_NO_SPACE, with advice. */
enum st_code st_log_no_space(struct st_log *log);
/* The append lock is held: the page describes log->identity from now on, which ends at *tail. */
void st_page_begin(struct st_log *log, const struct st_tail *tail);
/* Whether the page describes log->identity. A valid page is also of this boot. */
bool st_page_of_epoch(const struct st_log *log);
bool st_page_valid(const struct st_log *log);
struct st_tail st_page_tail(const struct st_page *page);
void st_page_set_tail(struct st_page *page, const struct st_tail *tail);

#define ST_MARK_FROZEN  (UINT64_C(1) << 47)
#define ST_MARK_COUNTER (ST_MARK_FROZEN - 1)

static inline uint64_t st_mark(uint64_t epoch, uint64_t counter)
{
    return st_epoch_ordinal(epoch) << 48 | (counter & ST_MARK_COUNTER);
}

static inline uint64_t st_page_durable(const struct st_page *page)
{
    return st_atomic_load(&page->durable) & ST_MARK_COUNTER;
}

static inline bool st_page_frozen(const struct st_page *page)
{
    return (st_atomic_load(&page->durable) & ST_MARK_FROZEN) != 0;
}

void st_page_wake(struct st_log *log);
/* Freezes the watermark, if it is of this epoch, and wakes all that wait. */
void st_page_freeze(struct st_log *log, uint64_t epoch);

/* --- log_epoch.c ------------------------------------------------------------------------------- */

/* Never gives 0. */
enum st_code st_random_id(struct st_log *log, uint64_t *out);
/* Replaces *epoch by a successor. */
enum st_code st_epoch_advance(struct st_log *log, uint64_t *epoch);
/* Why a new epoch is due, or NULL. */
enum st_code st_epoch_due(struct st_log *log, const char **reason);
/* The append lock is held: reloads the identity, begins a new epoch when one is due. */
enum st_code st_epoch_check(struct st_log *log);
[[nodiscard]] enum st_code st_epoch_begin(struct st_log *log, const char *reason);
/* ST_READ_ONLY: no further epoch can begin. */
enum st_code st_epochs_used_up(struct st_log *log);
/* Gives the epoch its own suffix, so that its numbers differ from all earlier ones. */
void st_suffix_renew(struct st_identity *id);
/* Moves whole segments that begin behind `counter` to quarantine. */
enum st_code st_segments_aside(struct st_log *log, struct st_writer w, uint64_t counter);

/* --- fork_repair.c ------------------------------------------------------------------------------------ */

/* Finishes a repair whose process has died (fork_repair.h). The append lock is held. */
enum st_code st_fork_resume(struct st_log *log, bool *resumed);

/* --- edited_tail.c ------------------------------------------------------------------------------ */

/* Whether the break after *tail, in the open segment, is another program's edit. */
bool st_tail_was_edited(struct st_log *log, const struct st_tail *tail, bool copied);
/* If durable records after `last` were deleted in place, leaves a note in quarantine. */
void st_tail_note_missing(struct st_log *log, uint64_t last);

/* --- log_tail.c --------------------------------------------------------------------------------- */

/* Opens the file of a lock, unless it is open. */
enum st_code st_lock_open(struct st_log *log, enum st_lock_kind kind);
/* ST_READ_ONLY, and what an agent in a sandbox can do. */
enum st_code st_log_refuse(struct st_log *log);

/* Moves *tail past this record, which ends at `offset` in the same segment. */
static inline void st_tail_after(struct st_tail *tail, const struct st_record *head,
                                 uint64_t offset)
{
    *tail = (struct st_tail){.counter = head->dot.counter,
                             .segment = tail->segment,
                             .offset = offset,
                             .checksum = head->checksum,
                             .time_ms = head->time.ms,
                             .time_logical = head->time.logical,
                             .number = head->number};
}

/* The place before a segment's first record. Its checksum is 0: not known. */
static inline struct st_tail st_tail_before(uint64_t segment)
{
    return (struct st_tail){.segment = segment, .counter = segment > 0 ? segment - 1 : 0};
}

/* Verifies the open segment from *tail up to counter `last` or its end, and moves *tail past the last
 * valid record. Sets *broken if anything except room follows. ST_VERSION: a newer Strata wrote a
 * record, and the caller must not cut it. */
enum st_code st_tail_scan(struct st_log *log, struct st_tail *tail, uint64_t last, bool *broken);
/* Cuts the open segment at *tail. First copies the rest, except for room, durably to quarantine. */
[[nodiscard]] enum st_code st_tail_cut(struct st_log *log, const struct st_tail *tail);
/* Keeps the whole records that a dead process left behind *tail, and cuts what is broken. */
enum st_code st_tail_recover(struct st_log *log, struct st_tail *tail);
/* The last whole record of the current epoch, without the page. */
enum st_code st_tail_from_files(struct st_log *log, struct st_tail *out);

/* --- log_append.c ----------------------------------------------------------------------------- */

/* Says why a vector could not grow to at most `count` writers. */
enum st_code st_log_vector_fail(struct st_log *log, size_t count);
/* Opens the next record's segment, and sets *tail. The append lock is held. */
enum st_code st_segment_ready(struct st_log *log, struct st_tail *tail);
enum st_code st_cannot_append(struct st_log *log, int negative_errno);
/* Gives the record's new tasks and messages the numbers after `highest`. */
enum st_code st_numbers_take(struct st_log *log, struct st_record *r, uint64_t highest,
                             const char *suffix);
/* Makes *r writer w's record after *tail, and encodes it into log->line. */
enum st_code st_line_encode(struct st_log *log, struct st_writer w, const struct st_tail *tail,
                            struct st_record *r);
/* Writes a record with this context to the open segment, and moves *tail. */
[[nodiscard]] enum st_code st_context_write(struct st_log *log, const struct st_vector *context,
                                            struct st_tail *tail);
/* Joins the context of writer w's log up to `tail` into *context. Reads the "seen" operations of
 * the tail's segment after `from`, or all of them if `from` is NULL. */
enum st_code st_context_read(struct st_log *log, struct st_writer w, const struct st_tail *from,
                             const struct st_tail *tail, struct st_vector *context);

/* --- leftover_segments.c ---------------------------------------------------------------------- */

/* For a copied state: whether the own segment from `before` to `end` stays in the log. `covered` is
 * what the oldest snapshot covers. */
enum st_code st_segment_may_stay(struct st_log *log, const struct st_vector *covered,
                                 const struct st_tail *before, const struct st_tail *end,
                                 bool *stays);

/* --- log_flush.c ------------------------------------------------------------------------------ */

/* The append lock is held: makes everything up to the tail durable. */
[[nodiscard]] enum st_code st_flush_all(struct st_log *log);

/* Writes the records of the open segment above `durable` again, in place. After a failed flush the kernel
 * may show pages that it will never write. */
[[nodiscard]] enum st_code st_write_again(struct st_log *log, const struct st_tail *tail,
                                          uint64_t durable);

/* Returns ST_OUTCOME_UNKNOWN for a failed flush, with advice. */
enum st_code st_flush_unknown(struct st_log *log);

/* --- log_read.c --------------------------------------------------------------------------------- */

/* Returns ST_VERSION, with the advice to update. */
enum st_code st_made_by_newer(struct st_fault *fault, const char *what, const char *path);

/* Decodes a line of this reader; with scratch NULL, only its head. Sets the reader's fault on failure. */
enum st_code st_log_reader_decode(struct st_log_reader *r, struct st_str line,
                                  struct st_record_scratch *scratch, struct st_record *out);

/* The segment in a writer's directory that holds `counter`, or would; 0 when there is none. */
enum st_code st_segment_find(const struct st_env *env, const char *dir, uint64_t counter,
                             uint64_t *segment, struct st_fault *fault);

/* A log of version 0.1.0 may have room behind the last record: empty lines, or zeros after a power failure. */
struct st_room {
    uint64_t begin, end;
    int error; /* 0, or a negative errno value */
};
/* The room at the end of a file, at `offset` or later. It may be empty. */
struct st_room st_room_find(const struct st_env *env, int fd, uint64_t offset);

/* A pass over one writer's records. It stops at its first error, which closing reports. */
struct st_walk {
    struct st_log *log;
    struct st_log_reader reader;
    struct st_record_scratch scratch;
    enum st_code code;
    struct st_str line;      /* the current one; lent */
    struct st_record record; /* lent */
    struct st_tail tail;     /* behind that record */
};
enum st_decode { ST_DECODE_HEAD, ST_DECODE_WHOLE };

/* Begins at record `first`. UINT64_MAX: at the last segment. */
void st_walk_open(struct st_walk *walk, struct st_log *log, const char *state_dir,
                  struct st_dot first);
/* Begins behind `from`, and stays in that segment. */
void st_walk_segment(struct st_walk *walk, struct st_log *log, struct st_writer w,
                     struct st_tail from);
/* False after record `last`, at the end of the log, and after an error. */
bool st_walk_next(struct st_walk *walk, uint64_t last, enum st_decode decode);
/* Returns the caller's `code` if that is an error, or else the walk's. A missing record is damage. */
enum st_code st_walk_close(struct st_walk *walk, enum st_code code);
/* The same, but a missing or damaged record only ends the log. */
enum st_code st_walk_close_at_break(struct st_walk *walk, enum st_code code);

/* Acts on each writer of a state, in order. */
typedef enum st_code st_writer_action(struct st_log *log, struct st_writer w, void *arg);
enum st_code st_writers_each(struct st_log *log, const char *state_dir, st_writer_action *act,
                             void *arg);

#endif
