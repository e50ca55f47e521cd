/* git_peers.c - see git_peers.h. */
#include "engine/strong/ledger/git_peers.h"

#include "engine/core/ephemeral.h"
#include "engine/strong/ledger/entry_lines.h"
#include "engine/strong/ledger/git_ledger.h"

#include <sys/param.h>

/* A batch has the time at which its push began, and a push may take this long. */
#define PUSH_MS 60000
/* A machine may have corrected its clock without pushing since. So old evidence does not count. */
#define EVIDENCE_MS (60ull * 60 * 1000)

void st_git_peers_note(struct st_git_peers *peers, struct st_git_peer peer)
{
    struct st_git_peer *oldest = peers->list;
    for (struct st_git_peer *p = peers->list; p < peers->list + ST_GIT_PEERS_MAX; p++) {
        if (p->machine == peer.machine) {
            *p = peer;
            return;
        }
        if (p->seen_ms < oldest->seen_ms)
            oldest = p;
    }

    peers->complete_ms = MAX(peers->complete_ms, oldest->seen_ms);
    *oldest = peer;
}

bool st_git_peers_is_gone(const struct st_git_peers *peers, uint64_t machine, uint64_t heard_ms)
{
    uint64_t sign_ms = peers->complete_ms;
    for (size_t i = 0; i < ST_GIT_PEERS_MAX; i++)
        if (peers->list[i].machine == machine)
            sign_ms = MAX(sign_ms, peers->list[i].seen_ms);
    return heard_ms >= sign_ms + ST_GIT_PRESENCE_MS;
}

uint64_t st_git_peers_count_since(const struct st_git_peers *peers, uint64_t since_ms)
{
    return st_git_peers_count_between(peers, 0, since_ms, UINT64_MAX);
}

uint64_t st_git_peers_count_between(const struct st_git_peers *peers, uint64_t own,
                                    uint64_t since_ms, uint64_t until_ms)
{
    uint64_t count = 0;
    for (const struct st_git_peer *p = peers->list; p < peers->list + ST_GIT_PEERS_MAX; p++)
        count += p->machine != own && p->absent_ms > since_ms && p->seen_ms <= until_ms;
    return count;
}

static int64_t skew_against(const struct st_git_peer *peer, uint64_t now_ms, uint64_t wall_ms)
{
    uint64_t earliest_ms = peer->wall_ms + (now_ms - peer->seen_ms);
    uint64_t latest_ms = peer->wall_ms + (now_ms - peer->absent_ms) + PUSH_MS;
    if (wall_ms + ST_CLOCK_ERROR_MS_MAX < earliest_ms)
        return (int64_t)(wall_ms - earliest_ms);
    if (peer->absent_ms != 0 && wall_ms > latest_ms + ST_CLOCK_ERROR_MS_MAX)
        return (int64_t)(wall_ms - latest_ms);
    return 0;
}

struct clock_votes {
    int agreeing, disagreeing;
    int64_t skew_ms;
};

int64_t st_git_peers_skew(const struct st_git_peers *peers, uint64_t now_ms, uint64_t wall_ms)
{
    struct clock_votes recent = {0}, undated = {0};
    for (const struct st_git_peer *p = peers->list; p < peers->list + ST_GIT_PEERS_MAX; p++) {
        if (p->wall_ms == 0 || now_ms - p->seen_ms > EVIDENCE_MS)
            continue;

        bool is_recent = p->absent_ms != 0 && p->seen_ms - p->absent_ms <= EVIDENCE_MS;
        struct clock_votes *votes = is_recent ? &recent : &undated;
        int64_t skew_ms = skew_against(p, now_ms, wall_ms);
        if (skew_ms != 0) {
            votes->disagreeing++;
            votes->skew_ms = skew_ms;
        } else {
            votes->agreeing++;
        }
    }
    if (recent.disagreeing > recent.agreeing)
        return recent.skew_ms;

    /* A batch that may be old may be from a clock that was wrong only then. So one alone shows nothing. */
    bool is_evident = undated.disagreeing > 1 &&
                      undated.disagreeing + recent.disagreeing > undated.agreeing + recent.agreeing;
    return is_evident ? undated.skew_ms : 0;
}

/* --- ephemeral machines ----------------------------------------------------------------------- */

static uint32_t next_second(uint64_t ms)
{
    return (uint32_t)MIN(ms / 1000 + 1, UINT32_MAX);
}

void st_git_jobs_note(struct st_git_jobs *jobs, struct st_git_peer batch, uint64_t position)
{
    struct st_git_job job = {(uint32_t)batch.machine, next_second(batch.wall_ms),
                             (uint32_t)position, next_second(batch.seen_ms)};
    struct st_git_job *oldest = jobs->list;
    for (struct st_git_job *j = jobs->list; j < jobs->list + ST_GIT_JOBS_MAX; j++) {
        if (j->machine == job.machine) {
            *j = job;
            return;
        }
        if (j->pushed_s < oldest->pushed_s)
            oldest = j;
    }

    jobs->complete_s = MAX(jobs->complete_s, oldest->pushed_s);
    *oldest = job;
}

struct st_git_job st_git_jobs_find(const struct st_git_jobs *jobs, uint64_t machine)
{
    for (size_t i = 0; i < ST_GIT_JOBS_MAX; i++)
        if (jobs->list[i].machine == (uint32_t)machine)
            return jobs->list[i];
    return (struct st_git_job){0};
}

void st_git_jobs_format(const struct st_git_jobs *jobs, struct st_buf *out)
{
    st_hex_numbers_add(out, &jobs->complete_s, sizeof jobs->complete_s);
    for (const struct st_git_job *j = jobs->list; j < jobs->list + ST_GIT_JOBS_MAX; j++) {
        const uint64_t numbers[] = {j->machine, j->pushed_s, j->position};
        if (j->pushed_s != 0)
            st_hex_numbers_add(out, numbers, sizeof numbers);
    }
}

void st_git_jobs_adopt(struct st_git_jobs *jobs, struct st_str text, uint64_t now_ms)
{
    uint64_t complete_s, numbers[3];
    if (!st_hex_numbers_take(&text, &complete_s, sizeof complete_s))
        return;

    struct st_git_jobs adopted = {.complete_s = complete_s};
    for (size_t i = 0; i < ST_GIT_JOBS_MAX && st_hex_numbers_take(&text, numbers, sizeof numbers);
         i++) {
        struct st_git_job job = {(uint32_t)numbers[0], (uint32_t)numbers[1], (uint32_t)numbers[2],
                                 next_second(now_ms)};
        struct st_git_job known = st_git_jobs_find(jobs, job.machine);
        bool has_pushed = known.pushed_s != job.pushed_s || known.position != job.position;
        adopted.list[i] = has_pushed ? job : known;
    }
    *jobs = adopted;
}

bool st_git_jobs_is_gone(const struct st_git_jobs *jobs, uint64_t machine, uint64_t heard_wall_ms)
{
    uint64_t sign_s = MAX(jobs->complete_s, st_git_jobs_find(jobs, machine).pushed_s);
    return heard_wall_ms >= sign_s * 1000 + ST_GIT_PRESENCE_MS + ST_EPHEMERAL_MARGIN_MS;
}
