/* pull_requests.h - the last pull request of each task. */
#ifndef ST_PULL_REQUESTS_H
#define ST_PULL_REQUESTS_H

#include "strata.h"

enum {
    ST_PULL_REQUEST_NONE,        /* the task has none, or has given its last one up */
    ST_PULL_REQUEST_QUEUED,      /* it gets one when fewer are open */
    ST_PULL_REQUEST_PUSHED,      /* the forge has not answered since the push or the hand-in */
    ST_PULL_REQUEST_WAITING,     /* for the forge */
    ST_PULL_REQUEST_CHANGES,     /* the task goes back for them */
    ST_PULL_REQUEST_CLOSED,      /* a case */
    ST_PULL_REQUEST_UNCONFIRMED, /* a case: the forge says "merged", but the target lacks the change */
    ST_PULL_REQUEST_MERGED,
};

#define ST_PULL_REQUEST_ADDRESS_SIZE 512

/* The last pull request of a task. Texts are "" when there is nothing. */
struct st_landing_request {
    char task[STRATA_TASK_SIZE];
    int state;
    uint64_t token;   /* of the hand-in for which the state holds */
    uint64_t retired; /* how many branches the task has used up; each has had one pull request */
    bool is_answered; /* the task has gone back once for `commit` */
    char target[STRATA_NAME_SIZE_MAX + 1], branch[STRATA_NAME_SIZE_MAX + 1];
    char address[ST_PULL_REQUEST_ADDRESS_SIZE];
    /* Full ids. The branch is at `commit`, which has the task's commit `work` on top of the target's
     * `base`. `own` is the same without what people have pushed to the branch. */
    char work[65], base[65], own[65], commit[65];
    /* Only when it is read. */
    bool is_current; /* the task is landing with this token, and its rule asks for pull requests */
    uint64_t since_ms;
};

/* Such as "waiting". Static. */
const char *st_landing_request_word(int state);
/* A task that never had one gets ST_PULL_REQUEST_NONE. */
int st_landing_request_get(strata *s, const char *id, struct st_landing_request *out);
/* A repeat writes nothing. STRATA_CONFLICT: the task is not landing with request->token. */
[[nodiscard]] int st_landing_request_set(strata *s, const struct st_landing_request *request);
/* Visits those that are neither NONE nor MERGED, whatever has become of their tasks. `visit` may call
 * the library. */
int st_landing_request_each(strata *s,
                            int (*visit)(void *arg, const struct st_landing_request *request),
                            void *arg);
/* A pull request with earlier work of the task has landed, as the commits from `base` to `result`. They
 * become a part of its change, and it goes on landing. STRATA_CONFLICT: as for st_landing_record(). */
[[nodiscard]] int st_landing_record_part(strata *s, const char *id, uint64_t token,
                                         const char *base, const char *result);
/* A person's answer to its case: the task gets a new pull request. STRATA_CONFLICT: it has no such case. */
int st_landing_request_renew(strata *s, const char *id);

#endif
