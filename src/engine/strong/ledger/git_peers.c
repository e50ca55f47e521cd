/* git_peers.c - see git_peers.h. */
#include "engine/strong/ledger/git_peers.h"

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
    uint64_t count = 0;
    for (size_t i = 0; i < ST_GIT_PEERS_MAX; i++)
        count += peers->list[i].absent_ms > since_ms;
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

int64_t st_git_peers_skew(const struct st_git_peers *peers, uint64_t now_ms, uint64_t wall_ms)
{
    int agreeing = 0, disagreeing = 0;
    int64_t found_ms = 0;
    for (const struct st_git_peer *p = peers->list; p < peers->list + ST_GIT_PEERS_MAX; p++) {
        if (p->wall_ms == 0 || now_ms - p->seen_ms > EVIDENCE_MS)
            continue;

        int64_t skew_ms = skew_against(p, now_ms, wall_ms);
        if (skew_ms != 0) {
            disagreeing++;
            found_ms = skew_ms;
        } else if (p->absent_ms != 0) { /* a batch of unknown age fits any later clock */
            agreeing++;
        }
    }
    return disagreeing > agreeing ? found_ms : 0;
}
