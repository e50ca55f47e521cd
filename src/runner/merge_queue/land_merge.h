/* land_merge.h - makes the commit that would land, in the scratch work tree. */
#ifndef ST_LANDING_LAND_MERGE_H
#define ST_LANDING_LAND_MERGE_H

#include "api/commits/change_record.h"
#include "api/commits/git_apply.h"
#include "runner/merge_queue/land_scratch.h"

enum land_method { LAND_BY_REBASE, LAND_BY_MERGE, LAND_BY_SQUASH };

enum land_merged {
    LAND_MERGED,         /* the scratch tree shows the result */
    LAND_MERGE_NEEDLESS, /* the base has the commit, or all its changes */
    LAND_MERGE_EMPTY,    /* the task's own commits change nothing */
    LAND_MERGE_REMOVED,  /* the work was on the target, and has been taken off or reverted */
    LAND_MERGE_CONFLICT,
    LAND_MERGE_UNRELATED, /* the two have no common history */
    LAND_MERGE_TROUBLE,
};

struct land_merge {
    /* in */
    strata *s; /* to read what other tasks have landed */
    enum land_method method;
    const char *base, *base_tree, *commit;
    const char *ref; /* of the target, in this repository */
    const struct st_bases *bases;
    bool as_one;                         /* the target must not get the task's commits one by one */
    const char *task, *title, *template; /* for the message of a new commit */
    const char *message;                 /* if not NULL, that whole message */
    const char *earlier_base, *earlier_result; /* the record of an earlier hand-in; "": none */
    bool is_shared;                            /* other machines land on this target too */
    const char
        *source; /* of a merge task, which lands as it is; see land_run_branch.h. Else NULL */
    /* out; see land_format() */
    struct land_hash result,
        tree;                /* if the merge is needless, the result is a commit of the base */
    struct st_str conflicts; /* the paths, each with a NUL behind it */
    struct st_git_work work;
    bool skips_picks; /* see land_cherry_picks.h */
    /* Only if later tasks have removed some of the work: the base without them, which has all of it. */
    struct land_hash whole, whole_tree;
    struct land_hash stand_in; /* for the source; see st_git_night_stand_in() */
};

/* A question: whether the base has a result that was made from the commit. The repository
 * need not have the commit. A yes sets m->result. It comes before land_merge(). */
bool land_merge_find(struct land_git *g, struct land_merge *m);
enum land_merged land_merge(struct land_git *g, const struct land_scratch *scratch,
                            struct land_merge *m);
/* Whether `tip` has the change from the commit `from` to `to` (LAND_MERGE_NEEDLESS); see st_git_contains().
 * `from` NULL: the first parent. */
enum land_merged land_merge_confirm(struct land_git *g, const char *tip, const char *from,
                                    const char *to);
/* What it has found, as the answer to a question: trouble leaves that unanswered. */
bool land_is_present(struct land_git *g, enum land_merged found);

/* After Git has failed to merge in `tree`: LAND_MERGE_CONFLICT with m->conflicts, or LAND_MERGE_TROUBLE. */
enum land_merged land_merge_why_not(struct land_git *g, const char *tree, struct land_merge *m);
/* Notes that the result is about to land. */
[[nodiscard]] bool land_merge_note(struct land_git *g, const struct land_scratch *scratch,
                                   const char *commit, const char *result);
bool land_merge_is_noted(struct land_git *g, const struct land_scratch *scratch, const char *commit,
                         const char *result);

/* Other machines find the task's commit only in the history, or in this trailer; see git_work.h. */
bool land_add_trailer(struct land_git *g, const char *commit, struct st_str *message);

#endif
