/*
 * git_with_sync.h - lets the ledger use the fetch and the push of a sync, instead of requests of its own.
 *
 * Both are only attempts to save a request. They never wait long and never retry. Whatever they leave
 * undone, st_git_ledger_exchange() does afterwards, and that also reports the reason.
 */
#ifndef ST_GIT_WITH_SYNC_H
#define ST_GIT_WITH_SYNC_H

#include "engine/strong/ledger/git_ledger.h"

/* The tip up to which this machine has read the ledger. "": none. */
void st_git_ledger_known_tip(struct st_ledger *s, char out[ST_OBJECT_ID_SIZE]);
/* Receives the entries and records up to the fetched tip. It reads objects through the process of `git`.
 * ST_CONFLICT: that needs a request of its own. */
[[nodiscard]] enum st_code st_git_ledger_receive(struct st_ledger *s,
                                                 const struct st_git_fetched *fetched,
                                                 struct st_git *git);

/* What a sync has read of the remote. The next write of an ephemeral clone uses that instead of reading it
 * again. All are borrowed. */
struct st_git_sync_loan {
    const struct st_git_fetched *fetched;
    const struct st_git_remote *remote;
    struct st_git *git; /* with the process that reads objects */
};
/* Borrows the loan until that write, or the next call. NULL: there is none. */
void st_git_ledger_lend(struct st_ledger *s, const struct st_git_sync_loan *loan);

/* A batch that goes with the push of a sync. It has only records, so no entry depends on its fate. */
struct st_git_joint_push {
    /* In. All are borrowed. */
    struct st_ledger *ledger;
    const struct st_vector *published; /* the records that the replica's own ref will have */

    /* Out. The caller runs the script, which prints the commit as its last line. */
    struct st_buf script; /* for `git fast-import`, without `done` */
    char commit[ST_OBJECT_ID_SIZE];
    char lease[ST_GIT_LEASE_SIZE]; /* the option that makes the push a compare-and-swap */
    const char *pin;               /* a setting that holds the push to the approved URL, or "" */
    bool must_be_atomic; /* the batch names records that only the replica's own ref supplies */
    bool was_late;       /* the turn has ended with its time used up */

    struct st_git_joint_turn *turn; /* NULL: it has not begun, or has ended */
};

/* Begins a turn, if the ledger lacks records and can be pushed. Otherwise push->turn stays NULL.
 * Until the turn ends, `git` has the ledger's deadline. */
void st_git_joint_push_begin(struct st_git_joint_push *push, struct st_git *git,
                             const struct st_git_remote *remote);
/* Ends the turn, if there is one. `answer` is the host's for the ledger's ref; ST_GIT_UNREACHED if the batch
 * was not pushed. */
void st_git_joint_push_end(struct st_git_joint_push *push, enum st_git_answer answer);

#endif
