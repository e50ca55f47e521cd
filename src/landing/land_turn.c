/*
 * land_turn.c - the right to land on a target.
 *
 * The lock in the ledger keeps the landers of all machines apart. It ends with the lander and its
 * check, or when its term is over. A lander that was only delayed may then still use the scratch tree.
 * So that tree has a guard of its own, which no time ends.
 */
#include "landing/lander.h"

#include "store/system/trace.h"

#include <inttypes.h>
#include <stdlib.h>

/* If a machine fails, the others can land after this time. */
#define TERM_MS 30000

enum land_outcome land_failed(struct lander *l)
{
    l->error = *strata_last_error(l->host->s);
    return LAND_FAILED;
}

static const char *lock_name(struct lander *l, const char *target)
{
    return target[0] != '\0' ? land_format(&l->git, "land:%s", target) : "land:check";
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

bool land_turn_take(struct lander *l, const char *target, enum land_outcome *why)
{
    struct land_turn *turn = &l->turn;
    land_turn_keep(l);
    if (turn->target != NULL && strcmp(turn->target, target) == 0 && !turn->term.lost)
        return true;

    land_turn_end(l);
    if (!take_guard(l, target, why))
        return false;

    strata_lock lock;
    int code = strata_lock_acquire(l->host->s, lock_name(l, target), TERM_MS, 0, l->run, &lock);
    if (code != STRATA_OK) {
        *why = code == STRATA_TIMEOUT ? LAND_BUSY : land_failed(l);
        land_scratch_leave(&l->git);
        return false;
    }

    turn->target = strdup(target);
    out_need_memory(turn->target != NULL);
    turn->token = lock.token;
    turn->term = child_term_begin(TERM_MS, lock.left_ms);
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
    if (turn->target == NULL || turn->term.lost || now_ms - turn->renewed_ms < TERM_MS / 6)
        return;

    turn->renewed_ms = now_ms;
    int code = strata_lock_renew(l->host->s, lock_name(l, turn->target), turn->token, TERM_MS);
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
    if (turn->target != NULL)
        (void)strata_lock_release(l->host->s, lock_name(l, turn->target), turn->token);

    free(turn->target);
    turn->target = NULL;
    land_scratch_leave(&l->git);
}
