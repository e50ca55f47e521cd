/*
 * audit_landing.h - judges the tasks that are done under a rule of landing, against the repository.
 *
 * A task's record is a claim: "this commit landed on that target, and was checked". The audit takes
 * the claims from strata.h (audit_claims.c), the history from Git (audit_history.h), and compares the
 * two (audit_landing.c). It changes neither, and uses no network.
 */
#ifndef ST_AUDIT_LANDING_H
#define ST_AUDIT_LANDING_H

#include "base/git/git.h"
#include "base/util/alloc.h"
#include "base/util/arena.h"
#include "strata.h"

enum audit_verdict {
    /* Findings. */
    AUDIT_NEVER_THERE,
    AUDIT_TAKEN_OFF,
    AUDIT_REVERTED,
    AUDIT_UNCHECKED,
    AUDIT_NOT_LANDED,
    /* No findings. */
    AUDIT_UNVERIFIED,
    AUDIT_NO_CODE,
    AUDIT_WAIVED,
    AUDIT_RULE_LIFTED,
    AUDIT_ADDED_DONE,
    AUDIT_CHECK_ONLY,
    AUDIT_VERIFIED,
    AUDIT_VERDICTS,
    /* The task is not done, or was done without a rule. */
    AUDIT_NOT_JUDGED,
};

static inline bool audit_is_finding(enum audit_verdict verdict)
{
    return verdict < AUDIT_UNVERIFIED;
}

/* What the records say of a task, and the verdict. A text is "" if there is nothing. */
struct audit_claim {
    const char *id, *title, *channel, *parent;
    bool done;
    uint64_t done_ms;
    const char *state_record; /* the id of the record that wrote the state */
    bool is_added_done;       /* that record also wrote the title */
    bool is_undo;             /* its change is a revert, which later work may bring back */
    bool merges_source;       /* its commits are those of others, on a night's source */
    const char *landed, *target;
    const char *newer_target;     /* that its rule has got since; NULL: none */
    const char *commit, *checked; /* these and the next two are valid ids */
    const char *base, *result;    /* the last move of the target for this task */
    const char
        *undone_moves;   /* of an undo: a line "BASE RESULT" for each landing that it reverts */
    bool needs_check;    /* its rule has a check */
    bool check_is_newer; /* that check was set after the task was done */

    enum audit_verdict verdict;
    const char *why; /* of a finding, or of AUDIT_UNVERIFIED */
    const char *by;  /* the commit that has reverted it */
};

/* A commit that no landing has brought. */
struct audit_other_commit {
    const char *target, *id, *author, *subject;
};

/* Begin with all zero. All texts live until the release. */
struct audit_landing {
    struct audit_claim *claims; /* of all tasks, by number */
    size_t claim_count, claim_cap;
    struct audit_other_commit *others; /* for each target, the oldest first */
    size_t other_count, other_cap;
    const char **limits; /* what the audit cannot show, in sentences */
    size_t limit_count, limit_cap;

    struct st_arena texts;
    bool failed; /* out of memory */
};

/* Reads the claims, and gives the verdicts that need no Git. Returns a code of strata.h. */
int audit_claims_read(struct audit_landing *a, strata *s);
/* Gives the other verdicts. After an error, see git->fault. */
enum st_code audit_landing_judge(struct audit_landing *a, struct st_git *git);
void audit_landing_release(struct audit_landing *a);

/* A copy that lives until the release. If memory runs out, it is "", and `failed` is set. */
const char *audit_landing_keep(struct audit_landing *a, struct st_str text);

#endif
