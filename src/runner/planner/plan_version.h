/*
 * plan_version.h - whether a clone's plan file lacks the version that the tasks were last made from.
 *
 * Tasks reach a clone with each fetch, but the file only with a pull. Planning the old file would undo the newer
 * plan. A user may also go back to an earlier text on purpose, and Git's history tells the two apart.
 */
#ifndef ST_PLAN_VERSION_H
#define ST_PLAN_VERSION_H

#include "runner/host/host.h"

enum plan_version {
    PLAN_VERSION_CURRENT, /* it is that version, or follows it */
    PLAN_VERSION_BEHIND,
    PLAN_VERSION_UNRELATED, /* another replica had a version that no commit here has */
};

struct plan_version_verdict {
    enum plan_version is;
    const char *text, *remedy; /* see host_format(); NULL if it is current */
    bool is_of_other_replica;  /* the version that the tasks were made from */
    bool is_in_git;            /* a commit has the file */
};

/* The name that the tasks of this file have now: its own, unless the plan has moved. `former` is the name of the plan
 * that the file would take over, or NULL. It ends all loans of the handle. */
const char *plan_current_name(struct host *h, const char *file, const char *former);
/* `digest` is that of the text at hand. It may fetch a branch, and ends all loans of the handle. */
struct plan_version_verdict plan_version_judge(struct host *h, const char *file, const char *former,
                                               const char *digest);

#endif
