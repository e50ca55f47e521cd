/*
 * sync.h - exchange with other copies of the workspace through a Git repository.
 *
 * Each replica publishes its own log as a commit on a reference of its own, refs/strata/<replica>
 * (catalog.h has the layout). It never pushes to that of another replica, or by force; what
 * others published is fetched to refs/strata-remote/<remote>/<replica>. Work tree, index and
 * branches are not touched, and git's own keeping of references and objects is what makes clones,
 * mirrors and `git gc` harmless. One round, in this order:
 *
 *   st_sync_begin     one at a time in a clone (sync.lock)
 *   st_sync_look      one fetch of all of Strata's refs, also of the ledger's
 *   st_sync_collect   check what is new, and lay its logs out in <state>/sync/in like a state
 *   (receive)         engine/store/log/log_receive.h receives from there
 *   st_sync_taken     remember it
 *   st_sync_send      one commit on our own reference here, and one push, which takes the ledger's
 *                     ref along (git_with_sync.h); a large backlog goes in steps
 *                     ST_CONFLICT: another copy pushed meanwhile; begin again with st_sync_look
 *   st_sync_retire    delete the references that are no longer needed
 *   st_sync_end
 *
 * A person's `git fetch` may bring the same references. Then the round has no remote to ask:
 * st_sync_look_fetched() takes the place of st_sync_look(), and nothing is published. It has a lock
 * and a place of its own, so that it does not wait for a sync whose remote is slow.
 *
 * A process may die between any two steps and inside of each: what git has then is unreferenced, or
 * is published again; what lies in <state>/sync is thrown away by the next sync.
 *
 * The log is the truth, the reference a publication of it. So our reference on a remote only ever
 * grows. If the remote has one that ours does not descend from (a copy of this clone goes on
 * elsewhere, or ours was lost or restored), the next commit is made on top of that. The records
 * themselves show whether a publication is ahead of our log, or differs from it. Receiving them
 * then begins a new epoch. Commits are no proof: two copies that know of each other push the same
 * reference by turns, and need no new epoch each time.
 *
 * Generations. After an archive or a redaction, the replica *renews* its reference: it publishes its
 * snapshot and the rest of its log in a commit without parents, on refs/strata/<replica>-<generation>.
 * The newest generation is complete by itself. The earlier ones stay for a while, so that a copy that
 * is behind gets the records with their history. "Our own reference" means the newest.
 *
 * Only durable records travel: up to the watermark, which is raised to the tail first.
 */
#ifndef ST_SYNC_SYNC_H
#define ST_SYNC_SYNC_H

#include "engine/strong/ledger/git_with_sync.h"
#include "engine/sync/catalog.h"
#include "engine/sync/service_heartbeats.h"

/* References that a remote may have. Each has a writer, or is an earlier generation. */
#define ST_SYNC_REFS_MAX ST_WRITERS_MAX

/* Addresses of remotes, and names of remotes. Bytes with the NUL. */
#define ST_REMOTE_SIZE 2048

/* How often one sync tries, if a copy of this clone keeps pushing our reference first. */
#define ST_SYNC_ATTEMPTS 5

/* Small pieces are put together when there are this many of them in a row: a listing of a segment
 * stays within some hundred lines, however often it is synced. */
#define ST_PIECES_RUN 16
/* The limits of a small piece. With two, no byte is stored more than a few times. Bytes. */
#define ST_PIECE_SMALL  (4u * 1024)
#define ST_PIECE_MEDIUM (64u * 1024)

/* Why a reference was refused. */
struct st_refusal {
    char ref[ST_REMOTE_SIZE];
    char why[ST_FAULT_TEXT_SIZE];
};

/* A reference of the remote. */
struct st_remote_ref {
    uint64_t replica, generation;
    char id[ST_OBJECT_ID_SIZE];      /* as the remote listed it; "": we have deleted it */
    char fetched[ST_OBJECT_ID_SIZE]; /* as it is here; "": not here */
    bool own;                        /* of our replica, and of its newest generation */
    bool taken;                      /* all that it has was received before */
    bool refused;
    bool ledger; /* it has the ledger */
    struct st_manifest manifest;
    struct st_catalog catalog; /* empty if it was received before */
};

/* A remote's refs, as `git ls-remote` prints them. */
struct st_sync_listing {
    struct st_buf text;
    uint64_t asked_ns; /* on the boot clock */
};

struct st_sync {
    struct st_log *log; /* borrowed */
    /* The ledger; borrowed until st_sync_end(). NULL: the published ledger stays as it is. */
    struct st_log *ledger;
    struct st_published_head ledger_head; /* published even without the ledger */
    struct st_git git;
    struct st_fault fault;
    char dir[ST_PATH_SIZE]; /* <state>/sync */
    int lock_fd;
    struct st_progress watcher;   /* the caller's; git.progress passes each step on to it */
    char push_step[48];           /* names the size of a large push; else "" */
    bool here;                    /* only what was fetched before; no remote is asked */
    char address[ST_REMOTE_SIZE]; /* as passed to Git, so it may have a login */
    char remote[ST_REMOTE_SIZE];  /* the same without it, to show and to store */
    bool named;                   /* a remote of the clone's configuration, else an address */
    char space[ST_REMOTE_SIZE];   /* refs/strata-remote/<...>, with a slash at the end */
    struct st_git_remote config;  /* of the remote */
    /* If set, the next st_sync_look() fetches only if this shows something new. Borrowed. */
    const struct st_sync_listing *given_listing;
    /* what st_sync_look() found */
    bool has_fetched;
    struct st_remote_ref *refs; /* by replica, then by generation */
    size_t ref_count, ref_cap;
    struct st_service_heartbeat *heartbeats;
    size_t heartbeat_count, heartbeat_cap;
    bool leftovers;      /* the clone has references that later generations have replaced */
    uint64_t generation; /* of our own reference */
    struct st_git_fetched git_ledger; /* that the remote orders; the caller sets `known` */
    char own_ref[64];
    char local_value[ST_OBJECT_ID_SIZE]; /* our own reference here; "": none */
    char local[ST_OBJECT_ID_SIZE];       /* the same; "" also when its commit is not readable */
    char remote_own[ST_OBJECT_ID_SIZE];  /* our own reference on the remote */
    bool remote_ahead;                   /* ours does not descend from theirs */
    bool own_refused;                    /* theirs cannot be used, so ours cannot be sent */
    struct st_catalog base;              /* of what the next commit adds to */
    /* what st_sync_collect() found */
    struct st_remote_ref mine; /* our local publication; completes a rolled-back ledger */
    uint64_t kept_from;        /* as the last commit's manifest says */
    bool staged;
    uint64_t workspace; /* of what is staged */
    struct st_refusal *refusals;
    size_t refusal_count;
    /* how much st_sync_publish() may add */
    uint64_t push_size_max;         /* bytes */
    bool small_pieces;              /* the host has a low limit, so pieces are not joined */
    struct st_git_joint_push joint; /* the caller may set `ledger` and `published` */
    /* what it did */
    uint64_t blobs_size; /* of the blobs that it made; bytes */
    bool partial;        /* records are left for the next commit */
    bool renewed;
    char commit[ST_OBJECT_ID_SIZE];
    enum st_git_answer push_answer; /* to the last push */
    /* Whether a person has retired the copy whose last commit this is. Publishing needs it. */
    bool (*is_retired)(void *arg, const char *commit);
    void *retired_arg;
};

/* Takes the lock. `git_dir`: the clone's common directory. `here`: for st_sync_look_fetched(). On
 * failure nothing has to be ended. */
enum st_code st_sync_begin(struct st_sync *y, struct st_log *log, const char *git_dir, bool here,
                           struct st_fault *fault);
/* The same for a sync with a remote that shows its steps. */
enum st_code st_sync_begin_watched(struct st_sync *y, struct st_log *log, const char *git_dir,
                                   struct st_progress watcher, struct st_fault *fault);
/* Whether any process is in a sync with a remote. */
bool st_sync_is_running(const struct st_log *log);
/* The first part of st_sync_end(). What the round has found stays readable. */
void st_sync_unlock(struct st_sync *y);
/* Takes the lock again. What was laid out before is gone. */
enum st_code st_sync_lock(struct st_sync *y);
void st_sync_end(struct st_sync *y);
/* Shows that a step begins. Borrows the text until the next step. */
void st_sync_say(struct st_sync *y, const char *step);

/* Selects the remote: a name in the clone, an address or a path. *url: where records would go,
 * without a login. ST_NOT_FOUND, ST_INVALID. */
[[nodiscard]] enum st_code st_sync_remote(struct st_sync *y, const char *remote,
                                          char url[ST_REMOTE_SIZE]);
/* Removes the locks that a killed git left on our references: in the clone, and at `url` if that is
 * the absolute path of a bare repository. */
void st_sync_clear_locks(struct st_sync *y, const char *url);

/*
 * What a person has agreed to. <state>/sync/remotes has lines of <remote> <tab> <address>, followed
 * by <tab> `ledger` if the ledger may go there too. If a remote's address changes, a person must
 * agree again. A login does not count, so a new access token needs no new consent.
 */
enum st_sync_consent { ST_SYNC_NOTHING, ST_SYNC_RECORDS, ST_SYNC_LEDGER };
/* The file `remotes` without logins, or NULL. The caller frees it. */
char *st_sync_read_consents(const char *state_dir);
enum st_code st_sync_agreed(struct st_sync *y, const char *url, enum st_sync_consent *out);
/* The address that the remote had when it got consent. "": it has none. */
void st_sync_agreed_address(const struct st_log *log, const char *remote, char out[ST_REMOTE_SIZE]);
[[nodiscard]] enum st_code st_sync_agree(struct st_sync *y, const char *url,
                                         enum st_sync_consent to);
/* Whether a push to the remote would reach only an address that may have the ledger. Needs no lock.
 * ST_UNAVAILABLE: it would reach several. */
enum st_code st_sync_may_push_ledger(const char *state_dir, const char *name,
                                     const struct st_git_remote *remote, bool *out,
                                     struct st_fault *fault);
/* The remotes of the file, newline after each, appended to *out. A URL that another line covers is left out. */
enum st_code st_sync_remotes(struct st_log *log, struct st_buf *out, struct st_fault *fault);
/* Removes logins from the files in <state>/sync. The caller has the lock, or a private copy. False: some may be left. */
enum st_sync_logins { ST_SYNC_SPARE_LOGINS, ST_SYNC_ALL_LOGINS };
[[nodiscard]] bool st_sync_remove_logins(const struct st_env *env, const char *state_dir,
                                         enum st_sync_logins which);
/* Whether the remote is a URL with another login than st_sync_agree() has stored. */
bool st_sync_has_new_login(const struct st_sync *y);

enum st_code st_sync_look(struct st_sync *y);
/* The same from a listing, for a dry run. */
enum st_code st_sync_look_without_fetch(struct st_sync *y);

/*
 * A mark stands for the state of the repository's references. It comes from the times of
 * directories, without Git. If it equals the saved mark, nothing new was fetched.
 */
struct st_fetched_mark {
    uint64_t value;
    uint64_t packed;     /* the part of it that stands for packed references */
    uint64_t changed_ns; /* when the last of the directories changed; ns since 1970 */
};
void st_fetched_mark(const struct st_env *env, const char *git_dir, struct st_fetched_mark *out);
bool st_fetched_is_known(const struct st_log *log, const struct st_fetched_mark *mark);
/* A sync moves references too. So this reads their files, and says whether they have only known commits. */
bool st_fetched_is_received(const struct st_log *log, const char *git_dir,
                            const struct st_fetched_mark *mark);
/* Call it with a mark that was read before the references were. */
void st_fetched_keep(const struct st_log *log, const struct st_fetched_mark *mark);
/* Appends to *out one line for each fetched remote: refs/strata-remote/<remote>/. If nothing was
 * fetched, names one empty name space. */
enum st_code st_sync_spaces(struct st_sync *y, struct st_buf *out);
enum st_code st_sync_look_fetched(struct st_sync *y, const char *space);
/* References that cannot be used are refused one by one (y->refusals); ST_CONFLICT: the remote
 * carries another workspace and none of ours. */
enum st_code st_sync_collect(struct st_sync *y);
/* After the records are received. ST_CONFLICT: a ref has another version of a lane than the log. */
enum st_code st_sync_check_lanes(struct st_sync *y);
/* Where st_sync_collect() laid out what is new. */
enum st_code st_sync_stage(struct st_sync *y, char out[ST_PATH_SIZE]);
/* Lays out and verifies the whole ledger of a reference, as in a state directory. Replaces all that
 * was laid out before. ST_DAMAGED. */
[[nodiscard]] enum st_code st_sync_stage_ledger(struct st_sync *y, const struct st_remote_ref *ref,
                                                char state_dir[ST_PATH_SIZE]);
/* Receives the heartbeats of all accepted references. Skips unreadable ones: the next heartbeat
 * replaces them. */
void st_sync_take_board(struct st_sync *y);
enum st_code st_sync_taken(struct st_sync *y);
/* Reads what was published so far, for the counts of unsent.h without st_sync_collect(). */
enum st_code st_sync_base(struct st_sync *y);

struct st_sent {
    uint64_t records, entries;
    /* Each may be NULL, or is raised to the records that our reference on the remote had, and has. */
    struct st_vector *before, *after;
};
/* Adds to *out what the remote has gained, also if a later push fails. Without `ledger_allowed`, no
 * entry of the ledger goes there, not even one that was published for another remote. */
[[nodiscard]] enum st_code st_sync_send(struct st_sync *y, bool ledger_allowed,
                                        struct st_sent *out);

struct st_retired {
    size_t deleted;       /* of our earlier references on the remote */
    size_t awaited_count; /* copies for which one of them stays */
    uint64_t awaited;     /* the one of these that has been silent for longest */
    uint64_t awaited_ms;  /* when it last published */
};
/* After a push. Deletes our earlier references from the remote, once all copies have received a later
 * one. */
[[nodiscard]] enum st_code st_sync_retire(struct st_sync *y, struct st_retired *out);
/* Whether y->refs[index] is the newest reference of another copy. */
bool st_sync_is_newest_of_another(const struct st_sync *y, size_t index);

/*
 * Whether the remote has all that this replica wrote, according to <state>/sync/sent-<remote>. Does
 * not ask the remote. The tail is that of the log before st_sync_send().
 */
bool st_sync_is_sent(struct st_sync *y, const char *url);
void st_sync_keep_sent(struct st_sync *y, const char *url, const struct st_tail *tail);

/* The workspace that a clone belongs to already. */
struct st_found {
    uint64_t wanted;  /* in: if not 0, the search is for a remote with the ledger of that one */
    bool fetches_all; /* in: one fetch brings all refs, and only a remote with a ledger counts */
    bool has_ledger;
    uint64_t workspace; /* 0: none was found; with look_only: any other number if there is one */
    char remote[ST_REMOTE_SIZE];  /* where */
    char unreached[ST_PATH_SIZE]; /* a remote that could not be asked; "": all were */
    struct st_fault why_unreached;
};

bool st_sync_has_found(const struct st_found *found);

/*
 * Looks at the clone itself and then at its remotes (or only at `remote`, if that is not NULL).
 * With look_only nothing is fetched. ST_CONFLICT: one of them carries several workspaces.
 */
enum st_code st_sync_discover(const struct st_env *env, const struct st_alloc *alloc,
                              const char *git_dir, const char *remote, bool look_only,
                              uint64_t network_ms, struct st_progress progress,
                              struct st_found *out, struct st_fault *fault);

#endif
