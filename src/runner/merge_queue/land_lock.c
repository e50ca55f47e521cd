/*
 * land_lock.c - the right to land on a target.
 *
 * The lock in the ledger keeps the landers of all machines apart. It ends with the lander and its
 * check, or when its term is over. A lander that was only delayed may then still use the scratch tree.
 * So that tree has a guard of its own, which no time ends.
 */
#include "runner/merge_queue/lander.h"

#include "api/internal/remote_ledger.h"
#include "base/os/trace.h"
#include "engine/core/own_entities.h"
#include "engine/core/stored_phrases.h"

#include <inttypes.h>
#include <stdlib.h>

/* If a machine fails, the others can land after this time. */
#define TERM_MS 30000
/* A script may hold the lock to keep landers off for a moment. After this time, a person is told. */
#define OTHER_HOLD_MS_MAX (2ull * 60 * 1000)

enum land_outcome land_failed(struct lander *l)
{
    l->error = *strata_last_error(l->host->s);
    return LAND_FAILED;
}

static uint64_t term_ms(const struct lander *l)
{
    return st_lease_default_ms(l->host->s, TERM_MS);
}

static const char *lock_name(struct lander *l, const char *target)
{
    return land_format(&l->git, ST_LAND_LOCK_PREFIX "%s", target[0] != '\0' ? target : "check");
}

static bool take_guard(struct lander *l, const char *target, enum land_outcome *why)
{
    if (l->git.common == NULL)
        return true;

    enum land_guard guard =
        land_scratch_enter(&l->git, l->trees.dir.text, target, &l->turn.scratch);
    *why = guard == LAND_GUARD_BUSY ? LAND_BUSY : LAND_TROUBLE;
    return guard == LAND_GUARD_HELD;
}

/* Another lander gives the lock back by itself, so it is worth the wait. But no lander takes a longer
 * term than ours. And one on this machine would hold the guard, which we have. */
static enum land_outcome why_held(struct lander *l, const strata_lock *lock)
{
    bool rules_out_landers = l->git.common != NULL && !strata_ledger_is_shared(l->host->s);
    bool is_no_lander = lock->left_ms > term_ms(l) || rules_out_landers;
    bool is_long = st_clock_ms(ST_CLOCK_WALL) > lock->since_ms + OTHER_HOLD_MS_MAX;
    if (!lock->held || !is_no_lander || !is_long)
        return LAND_BUSY;

    (void)land_trouble(&l->git,
                       "%s" ST_PHRASE_HOLDS_LOCK
                       "%s, and is not running the merge queue; if that is a mistake, an operator "
                       "can release it: see `strata help unlock`",
                       out_holder(lock->holder), lock->name);
    return LAND_TROUBLE;
}

bool land_turn_take(struct lander *l, const char *target, enum land_outcome *why)
{
    struct land_turn *turn = &l->turn;
    land_turn_keep(l);
    if (turn->target != NULL && strcmp(turn->target, target) == 0 && !turn->term.lost)
        return true;

    land_turn_end(l);
    if (!take_guard(l, target, why))
        return false;

    strata_lock lock = {0};
    int code = strata_lock_acquire(l->host->s, lock_name(l, target), term_ms(l), 0, l->run, &lock);
    if (code != STRATA_OK) {
        *why = code == STRATA_TIMEOUT ? why_held(l, &lock) : land_failed(l);
        land_scratch_leave(&l->git);
        return false;
    }

    turn->target = strdup(target);
    out_need_memory(turn->target != NULL);
    turn->token = lock.token;
    turn->term = child_term_begin(term_ms(l), lock.left_ms);
    turn->renewed_ms = st_clock_ms(ST_CLOCK_BOOT);
    ST_TRACE("land: has the lock, with token %" PRIu64, lock.token);
    land_point("land:locked");
    return true;
}

void land_turn_keep(void *lander)
{
    struct lander *l = lander;
    struct land_turn *turn = &l->turn;
    uint64_t now_ms = st_clock_ms(ST_CLOCK_BOOT);
    if (turn->target == NULL || turn->term.lost ||
        now_ms < st_lease_renewal_ms(l->host->s, turn->term.ms, turn->renewed_ms))
        return;

    turn->renewed_ms = now_ms;
    int code =
        strata_lock_renew(l->host->s, lock_name(l, turn->target), turn->token, turn->term.ms);
    child_term_renewed(&turn->term, code, now_ms);
}

bool land_turn_confirm(struct lander *l)
{
    struct land_turn *turn = &l->turn;
    if (strata_fence(l->host->s, lock_name(l, turn->target), turn->token) != STRATA_OK)
        turn->term.lost = true;

    if (turn->term.lost)
        ST_TRACE("land: has lost the lock with token %" PRIu64, turn->token);
    return !turn->term.lost;
}

void land_turn_end(struct lander *l)
{
    struct land_turn *turn = &l->turn;
    land_ahead_end(l);
    if (turn->target != NULL)
        (void)strata_lock_release(l->host->s, lock_name(l, turn->target), turn->token);

    free(turn->target);
    turn->target = NULL;
    land_scratch_leave(&l->git);
}
