/*
 * front_sharing.h - which files reach other replicas, for Strata's own programs. It is not installed.
 * An `int` is a code of strata.h.
 */
#ifndef ST_FRONT_SHARING_H
#define ST_FRONT_SHARING_H

#include "strata.h"

enum st_reach {
    ST_REACH_SHARED, /* the records carry it: it is a tracked file, a view, or a shared deletion */
    ST_REACH_LEFT_OUT,  /* it stays here for its type, size or encoding, or it is on hold */
    ST_REACH_PRIVATE,   /* it is meant to stay: excluded, ignored, a credential, a dot file, .. */
    ST_REACH_UNTRACKED, /* nothing that is tracked here covers it, so only Git can carry it */
};

struct st_path_reach {
    enum st_reach reach;
    const char *reason; /* why it stays, such as "other file type"; otherwise "". Static. */
};

/* Whether this file, as the last update found it, reaches the replicas that track it. `path` is below
 * the top of the worktree, and need not exist. May run Git, and changes nothing. */
int st_path_reach(strata *s, const char *path, struct st_path_reach *out);

#endif
