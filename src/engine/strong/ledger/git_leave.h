/* git_leave.h - the first half of a move between repositories. git_move.c has the second. */
#ifndef ST_GIT_LEAVE_H
#define ST_GIT_LEAVE_H

#include "engine/strong/ledger/git_home.h"

struct st_git_destination {
    struct st_git_candidate candidate;
    struct st_git_header header; /* of its tip; all zeros without one */
    char place[ST_NAME_SIZE_MAX + 1];
};
/* Fills in the rest from candidate.remote. Receives nothing, and leaves the cursor. */
enum st_code st_git_destination_find(struct st_git_engine *g, struct st_git_destination *to);
enum st_code st_git_refuse_other_ledger(struct st_git_engine *g, const char *remote);

struct st_git_departure {
    struct st_git_ledger_move *move;
    struct st_git_destination to;
    char home[ST_PATH_SIZE]; /* that it leaves */
    bool is_refused;         /* the destination has entries that the ledger lacks */
    bool has_passed_trial, has_failed_trial;

    /* The old home has records that this replica lacks. The caller syncs with `way`, and tries again. */
    bool needs_sync, has_synced;
    char way[ST_PATH_SIZE];
};
/* A turn. Seals the ledger at its home, unless the destination is that home. */
[[nodiscard]] enum st_code st_git_leave_turn(struct st_git_engine *g, void *departure);

/* Whether it only comes with the consent to a new URL. */
static inline bool st_git_move_is_implied(const struct st_git_ledger_move *move)
{
    return move->kind == ST_GIT_MOVE_APPROVED || move->kind == ST_GIT_MOVE_FOLLOWS;
}

#endif
