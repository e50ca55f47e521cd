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

/* `reason` says why the records leave the file out. NULL: only Git can carry it, and it is not committed. */
typedef void st_stranded_work_visit(void *arg, const char *path, const char *reason);
/* Visits the files that may be work on this task, and that the next agent will not get. */
int st_stranded_work_each(strata *s, const char *task, st_stranded_work_visit *visit, void *arg);
/* The handle's agent knows of those files. Where a directory is tracked, they count again only after a change. */
void st_stranded_work_told(strata *s);

#endif
