/* locks.h - layer 3: locks and reservations. Include it through strata.h. */
#ifndef STRATA_LOCKS_H
#define STRATA_LOCKS_H

/* --- locks ------------------------------------------------------------------------------------ */

typedef struct strata_lock {
    const char *name, *holder; /* lent */
    uint64_t token;            /* grows with every grant of anything */
    bool held;
    uint64_t left_ms; /* until it lapses, by this machine's clock */
    uint64_t since_ms;
} strata_lock;

/* STRATA_TIMEOUT: timed out after wait_ms; *out names the holder.
 * run: 0, or from strata_run_begin(). With a run, the lock also ends when all processes that
 * have its descriptor are dead. */
int strata_lock_acquire(strata *s, const char *name, uint64_t ttl_ms, uint64_t wait_ms,
                        uint64_t run, strata_lock *out);
/* STRATA_CONFLICT: the token is not the current one; the lock is lost. */
int strata_lock_renew(strata *s, const char *name, uint64_t token, uint64_t ttl_ms);
int strata_lock_release(strata *s, const char *name, uint64_t token);
int strata_lock_each(strata *s, int (*visit)(void *arg, const strata_lock *l), void *arg);
/* STRATA_CONFLICT: the lock is not held with this token. STRATA_OK is only advice, because the
 * lock may be lost right afterwards. */
int strata_fence(strata *s, const char *name, uint64_t token);

/* --- reservations of paths -------------------------------------------------------------------- */

typedef struct strata_reservation {
    const char *pattern, *holder, *reason; /* lent */
    const char *tree;                      /* which work tree: an id */
    bool here;                             /* of the work tree that was asked for */
    bool shared;
    uint64_t token, left_ms, since_ms;
} strata_reservation;

#define STRATA_PATH_SIZE 4096 /* PATH_MAX, with the NUL byte */

/* Finds the root of the work tree of dir (NULL: the current directory). The root has .git or
 * .strata; if there is none, it is dir itself. False: dir does not exist. */
bool strata_work_tree(const char *dir, char tree[STRATA_PATH_SIZE]);

/* The same for a file, which need not be there, and its path from that root. */
bool strata_work_tree_of(const char *file, char tree[STRATA_PATH_SIZE],
                         char path[STRATA_PATH_SIZE]);

/* Turns a path, absolute or relative to dir (NULL: the current directory), into one from the root of
 * dir's work tree. It need not exist. A directory ends with a slash, and the root is "".
 * With `pattern`, the result is a pattern, which for a directory covers its contents.
 * STRATA_INVALID: the path is outside of the work tree. */
int strata_reserve_resolve(strata *s, const char *dir, const char *given, bool pattern,
                           char out[STRATA_PATH_SIZE]);

typedef struct strata_reserve_request {
    size_t size;
    const char *tree;    /* path of the work tree's root; its files are not those of another */
    const char *pattern; /* relative to the root; see docs/concepts/locks.md */
    const char *reason;  /* may be NULL */
    bool shared;
    uint64_t ttl_ms; /* at most 30 days */
} strata_reserve_request;

/* Reserves the paths for the handle's agent. A repeat renews the term.
 * STRATA_TIMEOUT: another agent has some of them in this work tree; the message names it. */
int strata_reserve(strata *s, const strata_reserve_request *request, uint64_t *token);
/* The same for all of these patterns or none, in place of the request's. Sets a token for each. */
int strata_reserve_all(strata *s, const strata_reserve_request *request,
                       const char *const *patterns, size_t count, uint64_t *tokens);
/* STRATA_CONFLICT: there is none with this token, unless strata_holdings_release() ended it.
 * Token 0 releases the agent's own reservations of the pattern, and those below it. If there are
 * none: STRATA_CONFLICT if another reservation overlaps it, else STRATA_NOT_FOUND. */
int strata_reserve_release(strata *s, const char *tree, const char *pattern, uint64_t token);
/* Visits all reservations, those that cover `path`, or those that overlap `pattern`. If the client
 * of a holder has ended, its reservations no longer count. */
int strata_reserve_each(strata *s, const char *tree, const char *path, const char *pattern,
                        int (*visit)(void *arg, const strata_reservation *r), void *arg);

/* --- all that an agent holds ------------------------------------------------------------------ */

enum { STRATA_HOLDS_PATHS = 1, STRATA_HOLDS_LOCKS = 2 };

typedef struct strata_holding {
    unsigned kind;             /* one of STRATA_HOLDS_... */
    const char *name, *holder; /* lent; the name of a reservation is its pattern */
    bool running;              /* a lock that ends with its command */
    uint64_t token, since_ms;
} strata_holding;

/* Visits what an agent (NULL: any) holds in all work trees. kinds: a sum of STRATA_HOLDS_...
 * This includes what an agent has left whose client has ended. */
int strata_holding_each(strata *s, const char *agent, unsigned kinds,
                        int (*visit)(void *arg, const strata_holding *h), void *arg);
/* Releases and counts them, except for `running` locks. If there are none, it writes nothing and
 * does not wait for the disk. */
int strata_holdings_release(strata *s, const char *agent, unsigned kinds, size_t *count);

#endif
