/*
 * git_engine.h - the Git engine (engine.h): a ref on a remote orders the entries, and the log of the file
 * engine is this replica's copy of them. docs/internals/git-ledger-design.md explains it.
 *
 * The processes of a machine take turns under one lock (git_turn.c). Only a turn speaks to the remote,
 * appends to the copy, or stores the cursor. Within a turn, ST_CONFLICT means: take another one.
 */
#ifndef ST_GIT_ENGINE_H
#define ST_GIT_ENGINE_H

#include "base/git/git.h"
#include "base/git/git_refusal.h"
#include "base/util/text_scan.h"
#include "engine/store/log/lanes.h"
#include "engine/strong/ledger/file_engine.h"
#include "engine/strong/ledger/git_batch.h"
#include "engine/strong/ledger/git_ledger.h"
#include "engine/strong/ledger/git_pace.h"
#include "engine/strong/ledger/git_peers.h"
#include "engine/strong/ledger/shared_settings.h"

/* No entry is added to a batch of this size. Bytes. */
#define ST_GIT_BATCH_SIZE ((size_t)4 * 1024 * 1024)

/* The ends of what this replica's last sync has left on the remote. */
#define ST_GIT_SYNCED_FILE "synced"
/* The commit with the last seal. The ledger's next home does not have it. */
#define ST_GIT_SEALED_FILE "sealed"

/* What the machine has read. It is only a cache: without it, a turn reads the whole ref again. */
struct st_git_cursor {
    char tip[ST_OBJECT_ID_SIZE]; /* "": the remote has no such ref */
    struct st_git_header header; /* of the tip */
    bool has_forked;             /* the copy is no prefix of the tip's ledger */
    bool owes_sync;              /* a batch has named records that no parcel has brought */
    char
        unpacked[ST_OBJECT_ID_SIZE]; /* if so, the parcels after this commit may have needed them */
    uint64_t generation_min; /* the earlier ones were stopped, whatever the ref says later */
    uint64_t clock;          /* of the times below */
    struct st_git_contact contact;
    struct st_git_peers peers;
    struct st_git_jobs jobs;
    struct st_git_history history;
};

/* What the machine knows about races for the ref. Times are on ST_CLOCK_AWAKE; 0: never. */
struct st_git_rivals {
    uint64_t clock;
    struct st_git_pace pace;
    uint64_t fetched_ms;
    uint64_t worked_ms; /* when a push last won or lost a race, so the remote worked */
    char lost_tip[ST_OBJECT_ID_SIZE]; /* that the last lost push expected */
    char signal[ST_OBJECT_ID_SIZE];   /* the last one that was fetched */
};

enum st_git_sync_need { ST_GIT_NEEDS_NO_SYNC, ST_GIT_NEEDS_TO_RECEIVE, ST_GIT_NEEDS_TO_SEND };

struct st_git_engine {
    struct st_order_engine engine;
    struct st_file *file;
    struct st_fault *fault;
    struct st_shared_settings settings;
    struct st_machine_numbers numbers;
    struct st_git git;
    struct st_git_cursor cursor;
    struct st_buf ends; /* of the tip; stored with the cursor */
    struct st_git_rivals rivals;

    /* The copy, as of st_git_copy_read(). */
    struct st_chain end;
    struct st_head head;
    struct st_mark tail;

    /* Of this handle. */
    bool has_turn;
    bool is_visiting, is_forcing; /* a move is at the old home, or makes a new one by force */
    char pin[ST_PATH_SIZE];       /* of the address that was checked last */
    uint64_t reached_ns;          /* when the remote last answered it */
    uint64_t gave_up_ns;          /* when it last gave up on the remote, and why: */
    struct st_fault outage;
    uint64_t written_count; /* records, by an ephemeral clone */
    struct st_dot last_written;
    const struct st_git_sync_loan *loan; /* see git_with_sync.h; may be NULL */

    /* Of this turn. */
    const struct st_git_fetched *fetched; /* it stands in for the turn's fetch; may be NULL */
    bool has_unusable_parcel;             /* since the last st_git_records_unpack_all() began */
    struct st_git_remote remote;          /* see st_git_remote_load() */
    char remote_name[sizeof((struct st_shared_settings *)0)->remote];

    /* What a turn leaves for the time after it. */
    bool request_failed, got_records, has_fetched;
    enum st_git_sync_need needs;
    unsigned sync_count;       /* for the current goal */
    struct st_buf synced_ends; /* of the tip before the last of these syncs */
};

static inline struct st_ledger *st_git_ledger(const struct st_git_engine *g)
{
    return g->file->order.machine.ctx;
}

static inline uint64_t st_git_now_ns(const struct st_git_engine *g)
{
    return g->file->log.env->boot_ns(g->file->log.env->ctx);
}

/* A forced generation starts the outbox's numbers anew, so they tell which one that was. */
static inline uint64_t st_git_last_recovery(const struct st_git_engine *g)
{
    return g->head.copies >> ST_TOKEN_NUMBER_BITS;
}

static inline struct st_pathname st_git_path(const struct st_git_engine *g, const char *name)
{
    return st_path_in(g->file->state_dir, ST_GIT_LEDGER_DIR "/%s", name);
}

static inline bool st_git_is_ephemeral(const struct st_git_engine *g)
{
    return st_log_is_ephemeral(g->file->records);
}

/* --- git_engine.c ------------------------------------------------------------------------------ */

/* Sets f->git, but not the handle's engine. */
enum st_code st_git_engine_open(struct st_file *f, const struct st_shared_settings *settings);
void st_git_engine_close(struct st_git_engine *g);
/* Whether the ledger is open, and the copy ends at the cursor's tip. If so, it has read the copy. */
bool st_git_is_at_tip(struct st_git_engine *g);
/* Whether a turn may push on the cursor's tip without a fetch. If so, it has read the copy. */
bool st_git_may_skip_fetch(struct st_git_engine *g);

/* --- git_cursor.c ------------------------------------------------------------------------------ */

void st_git_cursor_load(struct st_git_engine *g);
[[nodiscard]] enum st_code st_git_cursor_store(struct st_git_engine *g);

/* --- git_ref.c: all calls of Git --------------------------------------------------------------- */

/* Notes that the last call was refused with these words, and fails with the way out. */
enum st_code st_ledger_ref_refused(struct st_git_engine *g, const char *remote,
                                   enum st_git_request request, const char *words);
/* Sets g->remote, which a turn reads only once for a name. */
enum st_code st_git_remote_load(struct st_git_engine *g, const char *name);
bool st_git_may_use_fetched(const struct st_git_engine *g);
/* Uses g->fetched if it may, and otherwise clears that. */
enum st_code st_ledger_ref_fetch(struct st_git_engine *g, char tip[ST_OBJECT_ID_SIZE]);
/* After a snapshot that a sync has fetched: lets go of the commits that it has replaced. */
void st_ledger_ref_keep_only(struct st_git_engine *g, const char *tip);
/* The commits after `known` ("": all) up to the tip, oldest first, one on each line. */
enum st_code st_ledger_ref_list(struct st_git_engine *g, const char *known, const char *tip,
                                struct st_buf *out);
/* Whether such a list continues an earlier commit than the cursor's tip. */
bool st_ledger_ref_branches_off(struct st_git_engine *g, struct st_str commits);
/* Lends the batch until the next call. */
enum st_code st_ledger_ref_read(struct st_git_engine *g, struct st_str commit,
                                struct st_git_batch *out);
/* Whether the tip's snapshot has replaced that commit, or too many commits to tell. */
enum st_code st_ledger_ref_has_replaced(struct st_git_engine *g, const char *tip,
                                        const char *commit, bool *out);

struct st_git_push {
    bool is_snapshot;     /* its first commit has no parent */
    bool is_signal;       /* the same, and it replaces no tip */
    struct st_buf script; /* for `git fast-import` */
    char commit[ST_OBJECT_ID_SIZE];
    bool may_have_arrived;
    bool has_all_records; /* so its success ends a refusal */
};
void st_git_push_release(struct st_git_push *push);
void st_git_push_add(struct st_git_engine *g, struct st_git_push *push,
                     const struct st_git_batch *batch);
/* Makes the script print its last commit. */
void st_git_push_finish(struct st_git_push *push);
/* The option of a push that replaces the cursor's tip, and no other. */
void st_git_lease_format(const struct st_git_engine *g, char out[ST_GIT_LEASE_SIZE]);
/* Sets push->commit. */
enum st_code st_ledger_ref_make(struct st_git_engine *g, struct st_git_push *push);
/* Replaces the cursor's tip, and no other. */
enum st_code st_ledger_ref_swap(struct st_git_engine *g, struct st_git_push *push);

/* The signal that the last fetch has brought. False: none. */
bool st_ledger_ref_signal(struct st_git_engine *g, char commit[ST_OBJECT_ID_SIZE]);
/* Replaces any earlier signal. A failure does not count against the remote. */
[[nodiscard]] enum st_code st_ledger_ref_send_signal(struct st_git_engine *g,
                                                     const struct st_git_batch *batch);

/* --- git_home.c -------------------------------------------------------------------------------- */

/* Fails unless this replica may push the ledger to the remote's present URL. */
enum st_code st_git_consent_check(struct st_git_engine *g);
/* Fails unless the remote is the home that the copy names. Under a new address, it pushes a marker. */
enum st_code st_git_home_check(struct st_git_engine *g);
/* Pushes the commit to a ref that nobody reads. With the commit "", it deletes that marker. */
[[nodiscard]] enum st_code st_git_marker_push(struct st_git_engine *g, const char *remote,
                                              const char *commit, const char *marker);
/* The error for st_git_is_moving(). */
enum st_code st_git_moving(struct st_git_engine *g);

/* --- git_receive.c ----------------------------------------------------------------------------- */

enum st_code st_git_copy_read(struct st_git_engine *g);
/* Fetches, and brings the copy, the records and the cursor up to the tip. Neither a fork nor the need for a sync is an error here. */
[[nodiscard]] enum st_code st_git_receive(struct st_git_engine *g);
/* The same for the batch that this turn has just pushed. */
[[nodiscard]] enum st_code st_git_receive_own(struct st_git_engine *g,
                                              const struct st_git_push *push,
                                              const struct st_git_batch *batch, uint64_t asked_ns);
/* Before the cursor's tip is given up: puts its ledger in quarantine, and the records that are not here. */
enum st_code st_git_quarantine_ref(struct st_git_engine *g);

/* --- git_send.c -------------------------------------------------------------------------------- */

struct st_git_batch st_git_empty_batch(struct st_git_engine *g, struct st_chain at);
/* Fails unless the remote has consent, and is the ledger's home. */
enum st_code st_git_push_check(struct st_git_engine *g);
/* Pushes the waiting entries. If there are none, it pushes only with `always`. */
[[nodiscard]] enum st_code st_git_send_waiting(struct st_git_engine *g, bool always);
[[nodiscard]] enum st_code st_git_send_stop(struct st_git_engine *g);
[[nodiscard]] enum st_code st_git_send_seal(struct st_git_engine *g, const struct st_command *seal);
/* Replaces the ref by the copy. `generation` is NULL, or the command of one more entry. */
[[nodiscard]] enum st_code st_git_send_snapshot(struct st_git_engine *g,
                                                const struct st_command *generation);
/* Whether that remote would accept a snapshot. Leaves no ref there. */
[[nodiscard]] enum st_code st_git_send_trial(struct st_git_engine *g, const char *remote);

/* --- git_records.c ----------------------------------------------------------------------------- */

struct st_git_records {
    struct st_buf ends, parcel;
};
void st_git_records_release(struct st_git_records *records);
/* Packs what follows `ends`. If it asks for a sync instead, *out has those ends, and no parcel. */
enum st_code st_git_records_pack(struct st_git_engine *g, struct st_str ends,
                                 struct st_git_records *out);
/* The same for what follows the tip's ends. */
enum st_code st_git_records_pack_news(struct st_git_engine *g, struct st_git_records *out);
enum st_code st_git_records_unpack(struct st_git_engine *g, struct st_str parcel);
/* Unpacks the parcels of these commits, as few as possible. */
enum st_code st_git_records_unpack_all(struct st_git_engine *g, struct st_str commits);
/* What the tip's ends name. The caller releases it. */
struct st_vector st_git_records_sent(struct st_git_engine *g);
/* Replaces *ends by the tip's, raised to `records`. */
enum st_code st_git_records_name(struct st_git_engine *g, const struct st_vector *records,
                                 struct st_buf *ends);
/* Returns ST_CONFLICT. The sync follows the turn. */
enum st_code st_git_records_ask_for_sync(struct st_git_engine *g, enum st_git_sync_need need);
/* Passes on the result of a call on the records' log. */
/* Before a push that cannot go without records. ST_DENIED: the host withholds them. */
enum st_code st_git_records_check_readers(struct st_git_engine *g);
enum st_code st_git_records_fault(struct st_git_engine *g, enum st_code code);
/* Whether `ends` names records that are neither here nor in `excused`. */
bool st_git_records_lack(struct st_git_engine *g, struct st_str ends, struct st_str excused);
/* For a job, after a sync. Fails if it still lacks writes that the tip names. */
enum st_code st_git_records_check_job(struct st_git_engine *g);

/* --- git_queue.c ------------------------------------------------------------------------------- */

enum st_git_fate {
    ST_GIT_WAITING,
    ST_GIT_SENT,    /* in a push that is not settled */
    ST_GIT_BOUNCED, /* the same, but Git says that the remote has not taken it */
    /* The others are final. */
    ST_GIT_ORDERED,
    ST_GIT_OVERTAKEN,   /* its condition does not hold */
    ST_GIT_UNTRACEABLE, /* it was sent, and its position was archived before a turn looked */
};

/* The start of a file in the queue. The lines of its entries follow. They share one fate, and the first one
 * decides how they are sent. */
struct st_git_ticket {
    uint8_t fate; /* one byte, so that no read sees half a change */
    bool seals, renews, has_after;
    bool needs_free;  /* it asks for a lock or key that nobody had when it was queued */
    bool has_stalled; /* the host has not got through the records that were to go with it */
    struct st_mark after;
    uint64_t if_gone;
    char tip[ST_OBJECT_ID_SIZE]; /* that its push expects */
    struct st_chain chain;       /* after its last entry, if that push succeeds */
};

struct st_git_waiter {
    struct st_pathname path;
    int fd;
};
/* `later` has the lines of the entries that follow it. */
enum st_code st_git_queue_enter(struct st_git_engine *g, const struct st_entry *entry,
                                struct st_str later, struct st_git_waiter *out);
struct st_git_ticket st_git_queue_look(struct st_git_engine *g, const struct st_git_waiter *waiter);
/* No later push has the entry. Returns its last state. */
struct st_git_ticket st_git_queue_leave(struct st_git_engine *g, struct st_git_waiter *waiter);

/* The time for one request to the remote, unless its caller has less. */
#define ST_GIT_REQUEST_MS 20000

/* The kinds of entries, as bits. All but the last may go ahead of records that cannot be pushed. */
enum {
    ST_GIT_RENEWALS = 1,
    ST_GIT_CHECKPOINTS = 2,
    ST_GIT_REPORTS = 4,  /* of operations that have run */
    ST_GIT_RELEASES = 8, /* that name their records, so the next holder knows what it lacks */
    ST_GIT_OTHERS = 16,
    ST_GIT_ALL_KINDS = 31,
};

struct st_git_backlog {
    unsigned kinds;  /* of the entries that have no final fate */
    bool has_unsure; /* one of them is ST_GIT_SENT */
    bool has_waiting;
    bool has_stalled_release;
    bool has_open_push; /* it has failed, but it expects the current tip */
};
/* Settles the entries of pushes that can no longer succeed. */
enum st_code st_git_queue_settle(struct st_git_engine *g, struct st_git_backlog *out);
/* Marks the waiting entries of these kinds as sent, and adds them to `lines` and to the header. */
enum st_code st_git_queue_gather(struct st_git_engine *g, struct st_git_header *header,
                                 unsigned kinds, struct st_buf *lines);
void st_git_queue_bounce(struct st_git_engine *g);
/* Lets the waiting releases go without their records. It needs no turn. */
void st_git_queue_note_stall(struct st_git_engine *g);

/* --- git_rivals.c ------------------------------------------------------------------------------ */

struct st_git_turn {
    uint64_t began_ms;
    uint64_t wait_ms, limit_ms; /* of its request: the time for an answer, and when it gives up */
    bool has_fetched, has_won, has_lost;
    int lock_fd;       /* only after st_git_turn_enter() */
    bool was_deferred; /* the same */
};
void st_git_rivals_load(struct st_git_engine *g);
/* Whether the machine's last race was lost by a push that expected the cursor's tip. */
bool st_git_has_lost_on_tip(const struct st_git_engine *g);
/* Ends a turn: reads or sends a signal, sets the next pause, and stores that. Keeps the fault. */
void st_git_rivals_note(struct st_git_engine *g, const struct st_git_turn *turn);

/* --- git_turn.c -------------------------------------------------------------------------------- */

struct st_git_goal {
    /* Whether the turn of any process has reached the goal. NULL: a turn with ST_OK has. */
    bool (*is_reached)(struct st_git_engine *g, void *arg);
    /* Whether a push for the goal may have arrived. NULL: it has no such push. */
    bool (*is_unsettled)(struct st_git_engine *g, void *arg);
    enum st_code (*turn)(struct st_git_engine *g, void *arg);
    void *arg;
    uint64_t wait_ms;                     /* 0: as long as an entry may take */
    bool is_large;                        /* one request may take all of that time */
    bool yields;                          /* it can wait for the turns of other machines */
    bool may_go_alone;                    /* it is a release that names its records */
    uint64_t lease_ms;                    /* of the lease that it is for; 0: none */
    const struct st_git_fetched *fetched; /* for its first turn; may be NULL */
};
/* Takes turns until the goal is reached, or the time is up. */
enum st_code st_git_pursue(struct st_git_engine *g, struct st_git_goal goal);

/* One turn whose steps the caller takes itself, within the limits of `like` and the ledger's. False: another process has
 * the turn for more than a moment, or the ledger has left the remote. */
bool st_git_turn_enter(struct st_git_engine *g, const struct st_git *like, struct st_git_turn *out);
void st_git_turn_leave(struct st_git_engine *g, struct st_git_turn *turn);
/* A sync has begun after the cursor's tip was read. */
void st_git_note_sync(struct st_git_engine *g);

/* The usual start of a turn: receives, and fails unless entries can be ordered. */
enum st_code st_git_turn_begin(struct st_git_engine *g);
/* Whether the copy is sealed for a remote, and has not arrived there. */
bool st_git_is_moving(struct st_git_engine *g);
enum st_code st_git_stopped(struct st_git_engine *g);

/* --- git_move.c: see st_ledger_stop() and st_ledger_republish() -------------------------------- */

enum st_code st_git_stop(struct st_git_engine *g);
enum st_code st_git_republish(struct st_git_engine *g);

#endif
