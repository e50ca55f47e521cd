/*
 * taken_commits.h - which commits of a shared queue the replicas have dealt with, for adopted_pull.c.
 *
 * These are sets in ST_LAYOUT_ENTITY:
 *
 *   commit ID     "taken"; also "failed" if a job could not apply all of it, and "reported" once a machine has an item
 *   patch HASH    the taken commits with one author's time, which add and remove the same lines
 *   text HASH     "taken": a HEAD has had this text, and none of its commits was left to take
 *   revert ID     "taken"; the ID is that of the reverted commit, because a rebase changes the revert's own
 *   committers    a hash of each address with which a replica commits
 *   shared since  when each replica began to list its commits, in seconds; older commits do not count
 */
#ifndef ST_TAKEN_COMMITS_H
#define ST_TAKEN_COMMITS_H

#include "api/files/git/queue_commits.h"
#include "api/files/list/worktree.h"

/* A commit with the queue's text in its parent and in itself. All is borrowed. */
struct st_queue_change {
    const struct st_queue_commit *commit;
    struct st_str before, after;
};

struct st_commit_facts {
    bool is_taken;
    bool awaits_report; /* it has failed in a job, whose pending item ends with its clone */
    bool has_address_of_replica;
    bool is_since_sharing;
};

int st_commit_facts_read(strata *s, const struct st_queue_commit *commit,
                         struct st_commit_facts *out);
/* Whether a cherry-pick, a rebase or a squash has only copied what is taken already. */
int st_taken_has_original(strata *s, struct st_queue_history *h, struct st_queue_change change,
                          bool *out);

/* Sets *is_joining if another replica shares a queue already. */
int st_taken_add_replica(strata *s, uint64_t now_s, bool *is_joining);
int st_taken_add_committer(strata *s, struct st_str address);
int st_taken_add_commit(strata *s, struct st_queue_change change);
int st_taken_add_failure(strata *s, const struct st_queue_commit *commit);
int st_taken_add_report(strata *s, const struct st_queue_commit *commit);
int st_taken_add_text(strata *s, struct st_str text);
int st_taken_add_revert(strata *s, const char *reverted, bool *was_listed);

#endif
