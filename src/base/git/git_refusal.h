/*
 * git_refusal.h - the note that a remote refuses this replica, for sync and the ledger alike.
 *
 * <state>/sync/refused-<remote> has "<since, ms> <answer> <1 if of a push> <message>". Any fetch that
 * succeeds ends the refusal of a fetch. That of a push ends only when the remote has taken all records.
 *
 * Strata itself may refuse to push the ledger there. Then the answer is ST_GIT_ACCEPTED, and a second line
 * has the advice.
 */
#ifndef ST_GIT_REFUSAL_H
#define ST_GIT_REFUSAL_H

#include "base/git/git_answer.h"
#include "base/os/fault.h"

#include <stdint.h>

enum st_git_request { ST_GIT_A_FETCH, ST_GIT_A_PUSH };

struct st_git_refusal {
    uint64_t since_ms; /* on the wall clock; 0: the remote refuses nothing */
    enum st_git_answer answer;
    enum st_git_request request;
    char message[ST_FAULT_TEXT_SIZE], advice[ST_FAULT_TEXT_SIZE];
};

static inline bool st_git_refusal_is_own(const struct st_git_refusal *refusal)
{
    return refusal->since_ms != 0 && refusal->answer == ST_GIT_ACCEPTED;
}

struct st_git_refusal st_git_refusal_read(const char *state_dir, const char *remote);
void st_git_refusal_note(const char *state_dir, const char *remote, enum st_git_request request,
                         enum st_git_answer answer, const char *message);
/* Returns the fault's code. */
enum st_code st_git_refusal_note_own(const char *state_dir, const char *remote,
                                     const struct st_fault *why);
/* After a request of this kind has succeeded. */
void st_git_refusal_end(const char *state_dir, const char *remote, enum st_git_request request);

/* The way out of a refusal, as a static hint. */
const char *st_git_refusal_advice(enum st_git_answer answer, const char *remote,
                                  const char *message);

#endif
