/*
 * dependence.h - the pure rules for whether a file stops a command under a lock or key.
 *
 * A file's *streak* counts the last grants in a row during which it has changed. A lock's first grant stands for
 * all three, since the lock has no others to compare it with.
 */
#ifndef ST_DEPENDENCE_H
#define ST_DEPENDENCE_H

#include <stdbool.h>
#include <stdint.h>

#define ST_STREAK_FULL 3U
/* During a longer grant, such as that of a standby server, any file may change. */
#define ST_COUNTED_GRANT_MS (UINT64_C(10) * 60 * 1000)

/* A file's streak after a grant of this duration. */
unsigned st_streak_next(unsigned streak, bool is_first_grant, bool has_changed, uint64_t grant_ms);

enum st_dependence {
    ST_DEPENDS_NOT,
    ST_DEPENDS_BY_NAME,
    ST_DEPENDS_BY_INPUT,
    ST_DEPENDS_BY_STREAK, /* an operator can dismiss only this one */
};

struct st_dependence_facts {
    bool is_named, is_input;
    unsigned streak;
    bool is_dismissed;
    bool is_excepted;
};

enum st_dependence st_dependence_of(struct st_dependence_facts file);

/* Why a file may be outdated. Those that this machine can fix come first, but a missing edit may settle a conflict. */
enum st_outdated_cause {
    ST_OUTDATED_NOT,
    ST_OUTDATED_UNWRITTEN, /* the records have an edit that the file lacks */
    ST_OUTDATED_OWN_COPY,  /* this linked worktree does not follow it */
    ST_OUTDATED_OLD_INPUT, /* standard input is an earlier file of that name */
    ST_OUTDATED_STUCK,     /* another worktree could not record its change */
    ST_OUTDATED_UNSENT,    /* a release has gone without its records */
    ST_OUTDATED_IN_DOUBT,  /* a holder has died on another machine */
    ST_OUTDATED_ELSEWHERE, /* it never travels, and the lock belongs to another machine */
    ST_OUTDATED_CONFLICT,  /* it shows both sides of an open conflict */
    ST_OUTDATED_CAUSES
};

struct st_outdated_facts {
    enum st_dependence dependence;
    bool applies[ST_OUTDATED_CAUSES];
    bool is_ahead; /* this linked worktree has made the file's last change under a grant */
};

/* The cause for which the command must not start. */
enum st_outdated_cause st_outdated_verdict(const struct st_outdated_facts *file);

#endif
