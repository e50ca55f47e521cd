/* git_peers.h - what the batches of other machines say about their presence and their wall clocks. Pure.
 * All times of peers but `wall_ms` are on this machine's boot clock. */
#ifndef ST_GIT_PEERS_H
#define ST_GIT_PEERS_H

#include "base/pure/buffer.h"

/* With more machines, a silent one only counts as gone later. */
#define ST_GIT_PEERS_MAX 64

/* The last batch of a machine. */
struct st_git_peer {
    uint64_t machine;
    uint64_t wall_ms;   /* 0: it does not count */
    uint64_t absent_ms; /* the remote did not have it yet; 0: unknown */
    uint64_t seen_ms;
};

struct st_git_peers {
    uint64_t complete_ms; /* the list reflects each batch that was seen after this */
    struct st_git_peer list[ST_GIT_PEERS_MAX];
};

void st_git_peers_note(struct st_git_peers *peers, struct st_git_peer peer);
/* `heard_ms`: all batches up to that time are known. */
bool st_git_peers_is_gone(const struct st_git_peers *peers, uint64_t machine, uint64_t heard_ms);
/* How many machines are known to have pushed after `since_ms`. */
uint64_t st_git_peers_count_since(const struct st_git_peers *peers, uint64_t since_ms);
/* How many other than `own` have pushed after `since_ms`, and last by `until_ms`. */
uint64_t st_git_peers_count_between(const struct st_git_peers *peers, uint64_t own,
                                    uint64_t since_ms, uint64_t until_ms);
/* How far `wall_ms` is ahead of most other machines at least. 0: no skew is evident. */
int64_t st_git_peers_skew(const struct st_git_peers *peers, uint64_t now_ms, uint64_t wall_ms);

/* With more ephemeral machines within 20 minutes, a dead one only counts as gone later. */
#define ST_GIT_JOBS_MAX 1024

/* The last batch of an ephemeral machine. */
struct st_git_job {
    uint32_t machine;  /* the low half */
    uint32_t pushed_s; /* on its wall clock, rounded up; 0: the machine is not listed */
    uint32_t position; /* of the ledger after the batch */
    uint32_t seen_s;   /* on this machine's boot clock; 0: before the boot */
};

struct st_git_jobs {
    uint64_t complete_s; /* the list reflects each batch after this, on the wall clock */
    struct st_git_job list[ST_GIT_JOBS_MAX];
};

void st_git_jobs_note(struct st_git_jobs *jobs, struct st_git_peer batch, uint64_t position);
struct st_git_job st_git_jobs_find(const struct st_git_jobs *jobs, uint64_t machine);
/* A snapshot drops the batches, so it carries the list: `complete_s`, and three numbers for each job. */
void st_git_jobs_format(const struct st_git_jobs *jobs, struct st_buf *out);
/* Replaces the list by that of a snapshot, unless the text has none. */
void st_git_jobs_adopt(struct st_git_jobs *jobs, struct st_str text, uint64_t now_ms);
/* `heard_wall_ms`: all batches up to that time are known. */
bool st_git_jobs_is_gone(const struct st_git_jobs *jobs, uint64_t machine, uint64_t heard_wall_ms);

#endif
