/*
 * log.h - one replica's append-only log, shared by all processes of a machine.
 * docs/internals/format.md describes the files of a state directory.
 *
 * Segments. A segment is valid if its lines are valid records (record.h) of the directory's
 * writer, the counters run from the file's name without gaps, and each record names the checksum
 * of the one before, across segments too. Its first record begins with a "seen" operation that
 * holds the writer's whole context, unless that is empty. So the last segment alone gives the
 * context of the tail.
 *
 * Appending. Under the append lock, a process verifies the tail, takes the next counter, and
 * writes once. The page has two slots for the tail, so a process that is killed during an update
 * leaves the old one. The record that ends at the tail's offset must have the tail's checksum,
 * and only room (struct st_room) may follow. Anything else means that a process died during its
 * write, or before it updated the page. Then whole valid records are kept, and everything from
 * the first break goes to quarantine. Readers never cut.
 *
 * Newer versions. A line that has a correct checksum and does not decode is no break: a newer
 * Strata wrote it. It stays where it is, and the call fails with ST_VERSION.
 *
 * Flushing. The watermark is the counter up to which all records are on disk. The holder of the
 * flush lock flushes for all processes that wrote before it; they sleep on a futex in the page.
 * `flushing` is set during every flush. If it is set and the lock is free, the flusher has died.
 * Its result is lost, and may have been an error that Linux reports only once. So the next
 * process verifies the records above the watermark, writes them again in place, and flushes
 * them.
 *
 * A failed flush freezes the watermark. Each process that waits for a later record gets
 * ST_OUTCOME_UNKNOWN. The next append begins a new epoch, which keeps the durable records; the
 * rest goes to quarantine. Any other epoch ends in the same way, after the watermark was raised
 * to the tail. No process can append to a frozen epoch.
 *
 * Epochs. A new epoch begins if the machine was restarted (log_boot.c), the state was copied or
 * restored (its fingerprint; log_restored.c), the page does not match the identity, the
 * watermark is frozen, or the caller asks for one. log_epoch.c has the steps.
 *
 * Numbers. The log numbers tasks and messages. The tail has the highest number that this replica
 * has made or received. A record takes the next ones under the append lock, and its header
 * carries the highest ("n"), which therefore survives a crash. So the append alone decides a
 * number, and no two processes get the same. The founding replica makes plain numbers, `#143`. A
 * replica that joins gets a suffix, `#143@pi-3f9a2c`, which the identity stores. An epoch gets a
 * new suffix if other copies may continue the same log (copy, doubt), or know more of it than is
 * left (repair). The 24 random bits keep copies with the same name apart.
 *
 * Locks are taken in the order receive, append, flush. Only a process that replaces the snapshot
 * takes the index lock after them.
 */
#ifndef ST_LOG_H
#define ST_LOG_H

#include "base/os/file_io.h"
#include "base/util/alloc.h"
#include "engine/core/record.h"

/* A segment is closed when it has reached this size. Small enough to be one Git blob and to be
 * scanned in some 10 ms when its context is needed; large enough that a million records are a
 * few dozen files. Bytes. */
#ifndef ST_SEGMENT_SIZE
#define ST_SEGMENT_SIZE (8u * 1024 * 1024)
#endif

/* How long to wait for a lock or a flush before giving up, by default. Longer than any flush
 * seen on a loaded disk, shorter than the patience of an agent's tool call. Milliseconds. */
#define ST_WAIT_MS_DEFAULT 10000

struct st_tail {
    uint64_t counter;  /* of the last record; 0: none yet */
    uint64_t segment;  /* first counter of its segment; 0: no segment yet */
    uint64_t offset;   /* end of the last record in that segment, bytes */
    uint64_t checksum; /* of the last record */
    uint64_t time_ms;
    uint64_t time_logical;
    uint64_t number; /* the highest known number of a task or message */
};

/* The file of the receive lock is intake.lock. */
enum st_lock_kind { ST_LOCK_APPEND, ST_LOCK_FLUSH, ST_LOCK_RECEIVE, ST_LOCK_INDEX, ST_LOCK_KINDS };

/* The process that holds a lock. The holder writes this, and only messages rely on it. */
struct st_holder {
    uint32_t process_id;
    char what[28];     /* NUL-terminated: program and agent */
    uint64_t since_ms; /* wall clock */
};

/*
 * A mark is one word, so that it changes as a whole:
 *   bits 63-48  ordinal of the epoch (its low 16 bits): a flusher that was stopped while a new
 *               epoch began cannot change the new epoch's marks
 *   bit 47      frozen: this watermark never rises again; a flush failed or the epoch is over
 *   bits 46-0   counter
 */
struct st_page {
    uint32_t magic;
    uint32_t version;
    uint64_t epoch;            /* the epoch that the fields below describe */
    uint64_t durable;          /* atomic mark: the watermark, up to which all is flushed */
    uint64_t flushing;         /* atomic mark: 0, or how far a flush is under way */
    uint32_t tail_changes;     /* atomic: counts changes; tail[tail_changes % 2] is current */
    uint32_t changes;          /* unused; it keeps the layout */
    uint64_t previous_epoch;   /* for processes that still wait for that epoch */
    uint64_t previous_durable; /* the counter up to which it was kept */
    uint8_t boot_id[16];
    /* the fields up to here share a 512-byte sector, so they reach the disk together */
    uint32_t wake;     /* atomic futex word: changes with every flush result */
    uint32_t sleepers; /* unused; it keeps the layout */
    struct st_tail tail[2];
    struct st_holder holders[ST_LOCK_KINDS];
    uint32_t closing;   /* the open segment takes no more records; only with allows_snapshots */
    uint32_t boot_time; /* atomic: when the kernel started (log_boot.c); 0: not known */
};

struct st_identity {
    uint64_t workspace; /* random, same in all replicas of one workspace */
    uint64_t replica;
    uint64_t epoch;
    uint8_t boot_id[16];
    /* Fingerprint of the directory `log` and of `page`. Only st_log_disown() replaces the page. */
    uint64_t inode, birth_ns, fs_id, page_inode, page_birth_ns;
    char name[64 + 1]; /* the replica's name for people, as an agent name */
    char reason[32];   /* for this epoch: init, join, boot, copy, dead, doubt, repair, upgrade */
    char number_suffix[ST_SUFFIX_SIZE_MAX + 1]; /* of numbers made here; "": the founding replica */
    /* Of the workspace, or 0 for the formats 1 to 4. A ledger's log always has 0. */
    uint32_t format;
    union {
        bool allows_snapshots; /* of records: they may be archived or redacted */
        bool is_shared_ledger; /* of a ledger: it is in a cluster, or on a Git remote */
    };
};

/* The context of a log of ours up to one of its tails. */
struct st_context {
    struct st_writer writer;
    struct st_tail at; /* counter 0: nothing is known */
    struct st_vector seen;
};

/* The parts of the name of a witness (log_restored.c). Page 0: there is none. */
struct st_witness {
    uint64_t mark, page, self;
};

struct st_log {
    const struct st_env *env;     /* borrowed */
    const struct st_alloc *alloc; /* borrowed */
    char dir[ST_PATH_SIZE];       /* state directory */
    bool read_only;
    bool epochs_used_up;            /* read-only because no further epoch can begin */
    bool full;                      /* read-only because the disk had no room when it was opened */
    bool damaged;                   /* read-only because a new epoch cannot begin before a repair */
    const struct st_fault *refusal; /* borrowed: another reason for being read-only, or NULL */
    struct st_identity identity;
    struct st_page *page; /* NULL when read-only and the page cannot be mapped */
    bool copies_on_write; /* the page's file system may: see st_page_can_store() */
    uint64_t page_inode;  /* of the file that is mapped */
    uint64_t looked_ns;   /* boot_ns of the last check that the path leads to it */
    int lock_fds[ST_LOCK_KINDS];
    bool locked[ST_LOCK_KINDS];
    char what[28];       /* for the holder entries */
    uint32_t process_id; /* of the process that opened the log */
    uint64_t wait_ms;
    uint8_t boot_id[16]; /* of the running system */
    int fd;              /* the open segment; negative: none */
    struct st_writer fd_writer;
    uint64_t fd_segment;
    struct st_witness witness; /* as last seen */
    struct st_buf line;        /* the record being written */
    struct st_buf names;       /* of its new numbers */
    struct st_context context; /* as last read, or as given by the caller */
    /* How much this handle has moved to quarantine, and where. The next command reports it once. */
    uint64_t quarantined_size;
    char quarantine_path[ST_PATH_SIZE];
    /* Borrowed, or NULL. The caller sets it; it is added to the record that names received
     * records. */
    const struct st_op *receive_op;
    /* The caller sets it, or leaves it NULL. See st_archive_receive(). */
    enum st_code (*receive_snapshot)(struct st_log *log, const char *dir, uint64_t *records);
    bool repairing;        /* damage below the watermark is moved aside, not refused */
    bool began_epoch;      /* this handle began a new epoch (identity.reason says why) */
    struct st_fault fault; /* details of the last error */
};

/* Creates the directories and the identity in an existing, empty state directory and begins the
 * first epoch. `identity` gives workspace (0: a new one), name, format, and "join" as reason when it is
 * another replica of an existing workspace; the rest is filled in. */
[[nodiscard]] enum st_code st_log_create(const struct st_env *env, const struct st_alloc *alloc,
                                         const char *dir, struct st_identity *identity,
                                         struct st_fault *fault);

/* Writes an identity beside a copied log (`dir` has `log`), so that it can be opened read-only. */
enum st_code st_log_describe(const struct st_env *env, const char *dir,
                             const struct st_identity *id, struct st_fault *fault);

/*
 * Opens the log of a state directory. Begins a new epoch when one is due. With read_only, or
 * when the directory cannot be written (then log->read_only is set), nothing is changed.
 * `what` is copied (cut to fit). ST_NO_WORKSPACE, ST_DAMAGED, ST_VERSION, ST_IO, ...
 */
enum st_code st_log_open(struct st_log *log, const struct st_env *env, const struct st_alloc *alloc,
                         const char *dir, bool read_only, const char *what);
void st_log_close(struct st_log *log);

/*
 * Repairs a log that st_log_open() or st_log_lock() reports as damaged. A new epoch keeps the
 * records before the damage, and the rest goes to quarantine. This copy can receive them again
 * from a copy that has them.
 */
[[nodiscard]] enum st_code st_log_repair(const struct st_env *env, const struct st_alloc *alloc,
                                         const char *dir, const char *what, struct st_fault *fault);

/* The current writer: what the next append writes as. */
struct st_writer st_log_writer(const struct st_log *log);

/* Takes the append lock, verifies the tail, begins a new epoch if one became due. */
enum st_code st_log_lock(struct st_log *log);
void st_log_unlock(struct st_log *log);
/* The tail is exact while the append lock is held; otherwise it may be a moment old. A read-only
 * handle without a page scans the files for it. */
enum st_code st_log_tail(struct st_log *log, struct st_tail *out);
/* ST_UNAVAILABLE: the state was removed or replaced. Skips the check if the last one was within
 * `after_ns`. */
enum st_code st_log_present(struct st_log *log, uint64_t after_ns);

/* Joins all that this replica has into *out: the tail and its context. Reads only the records
 * since the last call, or since st_log_tell_context(). */
enum st_code st_log_context(struct st_log *log, struct st_vector *out);
/* Supplies the context of the current epoch up to `at`. It is used while the log contains `at`. */
void st_log_tell_context(struct st_log *log, const struct st_tail *at,
                         const struct st_vector *seen);

/*
 * Appends one record; the append lock is held. In: ops, agent, incarnation, new_count, number (the
 * highest that this command has seen of others, or 0); out: dot, previous, time, number, checksum
 * are filled in, and in the operations the names of new numbers: the i-th is
 * number - new_count + i. These names are lent until the next append. `observed` is the latest
 * time this command has seen (zero: none).
 * Not durable yet. ST_NO_SPACE, ST_IO: nothing was recorded. ST_INVALID, ST_LIMIT: the record.
 */
[[nodiscard]] enum st_code st_log_append(struct st_log *log, struct st_record *r,
                                         struct st_hlc observed);

/* Waits until record `counter` of `epoch` is durable, and flushes if no other process does.
 * ST_OUTCOME_UNKNOWN: the flush failed or timed out. */
[[nodiscard]] enum st_code st_log_wait_durable(struct st_log *log, uint64_t epoch,
                                               uint64_t counter);

/* Whether the record is durable. Never waits. */
bool st_log_durable(const struct st_log *log, uint64_t epoch, uint64_t counter);

/* lock, append, unlock; with `flush`, waits until durable. */
[[nodiscard]] enum st_code st_log_write(struct st_log *log, struct st_record *r, bool flush);

/* Waits for the receive lock or the index lock. With 0 ms, it tries once. */
enum st_code st_log_take(struct st_log *log, enum st_lock_kind kind, uint64_t wait_ms);
void st_log_drop(struct st_log *log, enum st_lock_kind kind);

/* Begins a new epoch for the caller's own reason ("doubt", ...); takes the append lock itself. */
enum st_code st_log_renew(struct st_log *log, const char *reason);

/* Each raises its field of the identity. If that is new, an epoch begins, so running processes notice it. */
enum st_code st_log_allow_snapshots(struct st_log *log);
[[nodiscard]] enum st_code st_log_raise_format(struct st_log *log, uint32_t number);
/* Begins a new segment now. The append lock is held, and snapshots are allowed. */
[[nodiscard]] enum st_code st_log_close_segment(struct st_log *log);

/* Lets an empty replica join another workspace. That may have an earlier format, so the replica begins
 * with the oldest that it can write. */
[[nodiscard]] enum st_code st_log_set_workspace(struct st_log *log, uint64_t workspace);

/* --- reading ---------------------------------------------------------------------------------- */

/* Reads the records of any one writer in order. Never changes anything. */
struct st_log_reader {
    const struct st_env *env;
    char dir[ST_PATH_SIZE]; /* of the writer: <state>/log/<replica>-<epoch> */
    struct st_writer writer;
    int fd;
    uint64_t segment, offset; /* where the next record starts */
    uint64_t counter;         /* of the last record returned; 0: none */
    uint64_t checksum;        /* of that record; 0 at the start */
    bool checksum_known;      /* false: the next record's predecessor is not compared */
    bool counter_known;       /* the same for its counter */
    bool one_segment;         /* stop at the end of the segment */
    /* Borrowed. If set, next() decodes whole records with it; otherwise only their heads. */
    struct st_record_scratch *scratch;
    struct st_buf buf;
    size_t start, step; /* where the next record starts in buf; the size of the next read */
    uint64_t line_segment, line_offset; /* where the record returned last starts */
    struct st_fault fault;
};

enum st_code st_log_reader_open(struct st_log_reader *r, const struct st_env *env,
                                const struct st_alloc *alloc, const char *state_dir,
                                struct st_writer writer);
void st_log_reader_close(struct st_log_reader *r);
/* Goes to a place got from tail, line_segment/line_offset or the index: the next record is
 * `counter` + 1, its predecessor's checksum is `checksum`. */
void st_log_reader_seek(struct st_log_reader *r, uint64_t segment, uint64_t offset,
                        uint64_t counter, uint64_t checksum);
/* Goes to the segment that holds `counter` and skips to it: next() returns it. */
enum st_code st_log_reader_find(struct st_log_reader *r, uint64_t counter);
/*
 * Lends the next line, verified (checksum, writer, counter, predecessor). ST_NOT_FOUND: no
 * further whole line. ST_VERSION: a newer Strata wrote the line. ST_DAMAGED: the line is no
 * valid record, and the fault names file and offset. At the tail, that can be an append in
 * progress, so callers stop at the tail or at a known counter.
 */
enum st_code st_log_reader_next(struct st_log_reader *r, struct st_str *line,
                                struct st_record *head);

/* The one line that starts at this place, checksum and writer verified; lent. */
enum st_code st_log_reader_at(struct st_log_reader *r, uint64_t segment, uint64_t offset,
                              struct st_str *line);

/* Every writer that has a directory in <state>/log, sorted. */
enum st_code st_log_writers(const struct st_env *env, const struct st_alloc *alloc,
                            const char *state_dir, struct st_writer **out, size_t *count);

/* --- files ----------------------------------------------------------------------------------- */

/* "<state>/log/<replica>-<epoch>". */
enum st_code st_writer_path(struct st_fault *f, char out[ST_PATH_SIZE], const char *state_dir,
                            struct st_writer w);
/* The path of one segment. */
enum st_code st_segment_path(struct st_fault *f, char out[ST_PATH_SIZE], const char *state_dir,
                             struct st_writer w, uint64_t segment);
/* Replaces a small file of the state directory, atomically and durably. */
[[nodiscard]] enum st_code st_log_replace(struct st_log *log, const char *name, const char *text,
                                          size_t n);
/* A number that changes with each record, without opening the log; 0: not known. */
uint64_t st_log_moves(const struct st_env *env, const char *dir);

/* See `point` in env.h. */
static inline void st_point(const struct st_log *log, const char *label)
{
    if (log->env->point != NULL)
        log->env->point(log->env->ctx, label);
}

#endif
