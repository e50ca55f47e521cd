/* landing_exceptions.h - work that an operator has to look at: it went past the merge queue, or touches guarded files. */
#ifndef ST_LANDING_EXCEPTIONS_H
#define ST_LANDING_EXCEPTIONS_H

#include "strata.h"

/* --- agents that have moved a target --------------------------------------------------------- */

enum {
    ST_BYPASS_UNCHECKED, /* the check could not run */
    ST_BYPASS_PASSES,
    ST_BYPASS_FAILS,
    ST_BYPASS_NO_CHECK, /* the rule has none */
};

/* A line of `commits` may begin with one of these. The first: the commit was made in a work tree that was
 * added while the agent ran. The second: the target has lost it meanwhile. Both may be a person's doing. */
#define ST_BYPASS_UNSURE "?"
#define ST_BYPASS_LOST   "-"

/* Commits that the agent of a task has put on the target, without a lander. */
struct st_landing_bypass {
    const char *task, *agent, *target;
    const char *commits; /* a line "HASH SUBJECT" for each, the newest first */
    const char *commit;  /* of the target, when this was noticed */
    int check;           /* on that commit */
    const char *output;  /* its end; NULL or "": none */
    uint64_t since_ms;   /* only when it is read */
};

/* Opens the one such case of this task in `pending`, or adds the commits to it. */
int st_landing_bypass_open(strata *s, const struct st_landing_bypass *bypass);
/* The caller must have made sure that a person asks for this. */
[[nodiscard]] int st_landing_bypass_close(strata *s, const char *id, bool *was_open);
int st_landing_bypass_each(strata *s,
                           int (*visit)(void *arg, const struct st_landing_bypass *bypass),
                           void *arg);

/* --- work that touches guarded files --------------------------------------------------------- */

/* Such a task stays landing, and landers pass over it until a person answers. Strings that are read
 * are lent. */
struct st_landing_guarded {
    const char *task;
    uint64_t token;
    const char *content; /* a Git hash of the paths, modes and contents of these files */
    const char *files;   /* one line */
    const char *diff;
    uint64_t since_ms; /* only when it is read */
};

/* Opens the task's case in `pending`, unless a person has allowed that content.
 * STRATA_CONFLICT: the task is not landing with this token. */
int st_landing_guarded_open(strata *s, const struct st_landing_guarded *work);
int st_landing_guarded_is_allowed(strata *s, const char *id, const char *content, bool *out);
int st_landing_guarded_each(strata *s,
                            int (*visit)(void *arg, const struct st_landing_guarded *work),
                            void *arg);
/* The caller must have made sure that a person asks for this. `text` becomes a comment. A no needs
 * one, and opens the task again without using an attempt. STRATA_CONFLICT: it has no such case. */
int st_landing_guarded_answer(strata *s, const char *id, bool allows, const char *person,
                              const char *text);

#endif
