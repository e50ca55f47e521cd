/*
 * etcd_engine.h - the etcd engine (engine.h): etcd orders the entries, and the log of the file engine
 * is this machine's copy of them. docs/internals/cluster-design.md explains it; etcd_values.h has
 * the keys.
 *
 * The processes of a machine share the file strong/queue (struct st_etcd_queue), and change it under
 * the log's append lock. No process holds that lock during a request. The file is only a cache: a
 * machine that lost it finds its place in etcd again, by the position and head of its copy.
 */
#ifndef ST_ETCD_ENGINE_H
#define ST_ETCD_ENGINE_H

#include "engine/strong/ledger/etcd_client.h"
#include "engine/strong/ledger/etcd_values.h"
#include "engine/strong/ledger/file_engine.h"
#include "engine/strong/ledger/ledger_internal.h"
#include "engine/strong/ledger/rewrite.h"
#include "engine/strong/ledger/shared_settings.h"

/* etcd reads the whole segment for each request, so a segment ends at either limit. */
#define ST_ETCD_SEGMENT_BATCHES 64
#define ST_ETCD_SEGMENT_SIZE    (256u * 1024)
/* No entry is added to a batch or an archive of this size. With one more entry, it stays below the
 * 1.5 MiB that etcd accepts. Bytes. */
#define ST_ETCD_VALUE_SIZE (512u * 1024)
/* Entries that can be under way on one machine. Further processes wait for a free slot. */
#define ST_ETCD_SLOTS 256
/* With more machines than these, none counts as gone. */
#define ST_ETCD_MACHINES_MAX 256
/* An election ends within about a second. A machine without a leader for this long is cut off. */
#define ST_ETCD_PATIENCE_MS 3000
#define ST_ETCD_RETRY_MS    20
/* A machine is gone this long after its last announcement. A restart takes less. */
#define ST_ETCD_PRESENCE_S 60

#define st_shared_load(p)         __atomic_load_n((p), __ATOMIC_SEQ_CST)
#define st_shared_store(p, value) __atomic_store_n((p), (value), __ATOMIC_SEQ_CST)

enum { ST_GUARD_OPEN, ST_GUARD_SEALED, ST_GUARD_STOPPED };
struct st_etcd_guard {
    uint64_t level, state;
};

/* The start of a segment, and the ledger before it. */
struct st_etcd_boundary {
    uint64_t segment;
    struct st_chain chain;
};

struct st_etcd_floor {
    uint64_t level;
    uint64_t edition; /* names the archives that lead here */
    uint64_t base;    /* the position of the rows that they begin with; 0: they have all entries */
    struct st_etcd_boundary at;
};

/* How far a machine has read. If etcd lacks its anchor, only `start` and `chain` remain. */
struct st_etcd_cursor {
    uint64_t search; /* random; the same since the machine last searched for its place; 0: lost */
    struct st_etcd_boundary start;
    struct st_etcd_guard guard;
    uint64_t anchor, revision; /* the last key that was read: its name in the segment */
    uint64_t batches, size;    /* of the segment so far */
    uint64_t next_name;        /* of this machine's next batch; changes when that batch is read */
    struct st_chain chain;
    uint64_t tail; /* if the log's last record has this checksum, the copy ends at `chain` */
};

/* The sender passes on the results of a short entry, so that its process need not read the index. */
#define ST_SLOT_RESULTS 4
struct st_etcd_answer {
    struct st_mark mark;
    struct st_ledger_result results[ST_SLOT_RESULTS];
    uint64_t checksum; /* it is written without the lock */
};

static inline uint64_t st_etcd_answer_checksum(const struct st_etcd_answer *a)
{
    return st_checksum(a, offsetof(struct st_etcd_answer, checksum));
}

enum { ST_SLOT_WAITING, ST_SLOT_ORDERED, ST_SLOT_LOST };
struct st_etcd_slot {
    uint64_t ticket; /* 0: free */
    uint32_t state;
    uint32_t sent;           /* requests that may have ordered it */
    uint64_t size, checksum; /* of its text behind the queue; size 0: only its process has it */
    uint64_t clock, until_ms;
    struct st_mark mark; /* epoch 0: the number is the entry's position */
    uint64_t count;      /* of its commands */
    struct st_etcd_answer answer;
};

/* What the service last saw of the machines. */
struct st_etcd_sample {
    uint64_t clock, boot_ms;
    uint64_t revisions[2]; /* of this sample and the one before */
    uint64_t median_ms;    /* of their wall clocks; 0: not known */
    uint64_t count, machines[ST_ETCD_MACHINES_MAX];
};

/* Releases share this file. One that changes the layout must use another name for it. */
struct st_etcd_queue {
    uint64_t owner;   /* a checksum of layout, cluster, boot and directory */
    uint32_t wake;    /* futex word */
    uint32_t changes; /* cursors[changes % 2] is current, so that a kill leaves a whole one */
    struct st_etcd_cursor cursors[2];
    uint64_t sender;              /* a ticket; only saves requests, for two may send at once */
    uint64_t cut_off_ms, slow_ms; /* when a long wait, and a brief one, last failed */
    uint64_t level;               /* one that a program here did not know */
    uint32_t crowd;               /* entries under way when the last batch was answered */
    bool quiet;                   /* nothing else came between this machine's last two batches */
    bool lingering;               /* the sender has not gathered yet */
    bool behind;                  /* read before the next batch is sent */
    bool full, stopped;           /* what etcd said last */
    bool retired;                 /* this copy was moved to quarantine */
    struct st_etcd_slot slots[ST_ETCD_SLOTS];
    struct st_etcd_sample sample;
    struct st_etcd_boundary ripening; /* upkeep archives up to here, when that is old enough */
    uint64_t ripening_ms;
};

enum st_etcd_wait {
    ST_ETCD_WAIT_BRIEF,
    ST_ETCD_WAIT_USUAL,   /* brief if the machine is cut off */
    ST_ETCD_WAIT_PATIENT, /* for the service and for moves */
};

struct st_etcd {
    struct st_order_engine engine; /* the file engine's, with some functions replaced */
    struct st_file *file;
    struct st_fault *fault;
    struct st_shared_settings settings;
    uint64_t machine;
    bool copied;    /* this directory is a copy of a machine's */
    bool moves;     /* this handle moves the ledger, and appends to the copy alone */
    bool compacted; /* etcd has dropped the revision of the last read */
    struct st_etcd_client client;
    struct st_etcd_queue *queue; /* NULL: not mapped */
    int queue_fd;
    bool queue_copies;
    enum st_etcd_wait wait;
    uint64_t since_ms, until_ms;
    struct st_buf line, value, tickets;
    struct st_etcd_answer answer; /* from the last slot */
    uint32_t sent_changes;        /* queue->changes after this handle last sent */
    unsigned busy_rounds;         /* of the watch, in a row */
};

/* --- etcd_engine.c ---------------------------------------------------------------------------- */

/* Gives the handle its struct st_etcd, unless it has one. */
enum st_code st_etcd_open(struct st_file *f);
void st_etcd_close(struct st_etcd *e);
/* ST_OK if this machine may use the ledger in etcd. Sends no request. */
enum st_code st_etcd_usable(struct st_etcd *e);
void st_etcd_place(uint64_t cluster, char out[ST_PLACE_SIZE]);

static inline struct st_ledger *st_etcd_ledger(const struct st_etcd *e)
{
    return e->file->order.machine.ctx;
}

/* --- etcd_queue.c ----------------------------------------------------------------------------- */

void st_etcd_queue_map(struct st_etcd *e);
void st_etcd_queue_unmap(struct st_etcd *e);
/* Removes the texts behind the queue, for a killed process leaves its own there. A living one then
 * sends its entry itself. Needs no lock, and no cluster. */
enum st_code st_etcd_queue_purge(struct st_file *f);
/* The queue if it is valid, for a look without the lock; else an empty one. */
const struct st_etcd_queue *st_etcd_queue(const struct st_etcd *e);
/* Whether a single field may be stored without the lock. */
bool st_etcd_queue_writable(const struct st_etcd *e);
/* Takes the append lock, and makes e->queue valid. */
enum st_code st_etcd_lock(struct st_etcd *e);
/* The same for a change of the slots alone: it does not verify the log. */
enum st_code st_etcd_lock_slots(struct st_etcd *e);
void st_etcd_unlock(struct st_etcd *e);
void st_etcd_wake(struct st_etcd *e);
struct st_etcd_cursor st_etcd_cursor(const struct st_etcd *e);
/* These need the lock. */
void st_etcd_cursor_store(struct st_etcd *e, const struct st_etcd_cursor *c);
struct st_etcd_slot *st_etcd_slot(struct st_etcd *e, uint64_t ticket); /* or NULL */
void st_etcd_slot_ordered(struct st_etcd *e, uint64_t ticket, struct st_mark mark);
uint64_t st_etcd_random(const struct st_etcd *e); /* never 0 */

/* --- etcd_requests.c -------------------------------------------------------------------------- */

/* Sets the time limit of the requests that follow. */
void st_etcd_allow(struct st_etcd *e, enum st_etcd_wait wait);
bool st_etcd_cut_off(const struct st_etcd *e);
/* Notes that the majority has answered. */
void st_etcd_reached(struct st_etcd *e);
/* These set the fault. */
enum st_code st_etcd_unreachable(struct st_etcd *e);
enum st_code st_etcd_full(struct st_etcd *e);
enum st_code st_etcd_garbled(struct st_etcd *e);
/* Sends the client's body until the client has a reply. The request may arrive more than once. */
enum st_code st_etcd_ask(struct st_etcd *e, const char *path);
/* True, once, if a read has failed because a compaction overtook it. It needs a new barrier. */
bool st_etcd_overtaken(struct st_etcd *e);
/* Reads a range from one member, which need not have a leader. `end` "": one key. */
enum st_code st_etcd_glance(struct st_etcd *e, const char *key, const char *end);
/* Returns a revision that has everything that was ordered before the call. */
enum st_code st_etcd_barrier(struct st_etcd *e, uint64_t *revision);
/* Reads the floor behind a barrier. *changed is its revision, or 0 if there is no floor. Its tickets go
 * to e->tickets. */
enum st_code st_etcd_floor_read(struct st_etcd *e, struct st_etcd_floor *out, uint64_t *changed,
                                uint64_t *barrier);
/* Parts of a transaction: the cursor's segment is still the last one; the next one begins. */
void st_etcd_add_fence(struct st_etcd *e, const struct st_etcd_cursor *c);
void st_etcd_add_guard(struct st_etcd *e, uint64_t segment, struct st_etcd_guard guard);
/* Ends the cursor's segment. client.reply.succeeded is false if it had ended already. */
enum st_code st_etcd_segment_end(struct st_etcd *e, const struct st_etcd_cursor *c,
                                 struct st_etcd_guard next);

/* --- etcd_receive.c --------------------------------------------------------------------------- */

enum st_etcd_read {
    ST_ETCD_READ_MEMBER, /* what one member has */
    ST_ETCD_READ_LEADER, /* what etcd calls linearizable */
    ST_ETCD_READ_SURE,   /* behind a barrier */
};
/* Receives what this machine lacks. Fails unless the ledger is open. */
[[nodiscard]] enum st_code st_etcd_receive(struct st_etcd *e, enum st_etcd_read how);
/* Receives pairs, which must be all keys after `from` up to some point. */
[[nodiscard]] enum st_code st_etcd_receive_pairs(struct st_etcd *e,
                                                 const struct st_etcd_cursor *from,
                                                 const struct st_etcd_pair *pairs, size_t count);
/* ST_OK if entries may follow this guard. */
enum st_code st_etcd_guard_check(struct st_etcd *e, struct st_etcd_guard guard);

/* Entries on their way from etcd to the copy. Between begin and end, the lock is held. */
struct st_etcd_arrival {
    struct st_etcd_cursor cursor;
    struct st_chain copy; /* where the copy ends */
    bool forked;          /* the copy does not fit; nothing more is added */
};
enum st_code st_etcd_arrival_begin(struct st_etcd *e, struct st_etcd_arrival *in);
enum st_code st_etcd_arrival_lines(struct st_etcd *e, struct st_etcd_arrival *in,
                                   struct st_str lines, uint64_t last_position);
enum st_code st_etcd_arrival_pairs(struct st_etcd *e, struct st_etcd_arrival *in,
                                   const struct st_etcd_pair *pairs, size_t count);
[[nodiscard]] enum st_code st_etcd_arrival_end(struct st_etcd *e, enum st_code code);
/* If the anchor is missing, its segment was archived, or etcd went back in time. */
bool st_etcd_has_anchor(const struct st_etcd_reply *reply, const struct st_etcd_cursor *c);
/* Asks for the keys from the cursor's anchor on, in ST_ETCD_READ_SEGMENTS segments. */
#define ST_ETCD_READ_SEGMENTS 4
enum st_code st_etcd_segments_ask(struct st_etcd *e, const struct st_etcd_cursor *c,
                                  enum st_etcd_read how, uint64_t revision);

/* --- etcd_search.c ---------------------------------------------------------------------------- */

/* Where the copy ends, and in which generation. */
enum st_code st_etcd_copy_read(struct st_etcd *e, struct st_chain *end, uint64_t *generation);
/* Finds the place of this machine's copy in etcd, receives the rest, and stores the cursor. */
enum st_code st_etcd_search(struct st_etcd *e);

/* --- etcd_append.c ---------------------------------------------------------------------------- */

[[nodiscard]] enum st_code st_etcd_append(struct st_etcd *e, const struct st_entry *entry,
                                          struct st_mark *mark);
/* Gives the ledger the level that this replica needs, unless it has that. */
enum st_code st_etcd_raise_level(struct st_etcd *e);
/* Begins a segment with this state and at least this level, and receives all before it. */
enum st_code st_etcd_turn(struct st_etcd *e, struct st_etcd_guard next);

/* --- etcd_archive.c --------------------------------------------------------------------------- */

/* Replaces the segments before `to` with archives, which it writes from this machine's copy. With
 * `anew`, or for a new generation, it also replaces the earlier archives. */
[[nodiscard]] enum st_code st_etcd_archive(struct st_etcd *e, struct st_etcd_boundary to,
                                           bool anew);
/* Receives the archives that the copy lacks. */
[[nodiscard]] enum st_code st_etcd_archives_receive(struct st_etcd *e,
                                                    const struct st_etcd_floor *floor,
                                                    uint64_t revision, struct st_etcd_arrival *in);

/* --- etcd_tickets.c --------------------------------------------------------------------------- */

/* Turns e->tickets, of a floor at the segment `first`, into those of a floor at `end`. */
enum st_code st_etcd_tickets_extend(struct st_etcd *e, uint64_t first, uint64_t end,
                                    uint64_t revision);
/* After a search, marks the slots that e->tickets names. An entry that may be among the earlier ones
 * is lost; the others count as not sent. Needs the lock, and the cursor from before the search. */
void st_etcd_tickets_settle(struct st_etcd *e, const struct st_etcd_floor *floor);

/* --- etcd_upkeep.c ---------------------------------------------------------------------------- */

/* Prepares patient requests. Sets *out if the ledger is in a cluster, even one that is not usable. */
enum st_code st_etcd_serve(struct st_ledger *s, struct st_etcd **out);
/* NULL if the sample is too old. */
const struct st_etcd_sample *st_etcd_sample(const struct st_etcd *e, uint64_t *age_ms);

#endif
