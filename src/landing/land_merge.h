/* land_merge.h - makes the commit that would land, in the scratch work tree. */
#ifndef ST_LANDING_LAND_MERGE_H
#define ST_LANDING_LAND_MERGE_H

#include "landing/land_scratch.h"

enum land_method { LAND_BY_REBASE, LAND_BY_MERGE, LAND_BY_SQUASH };

enum land_merged {
    LAND_MERGED,         /* the scratch tree shows the result */
    LAND_MERGE_NEEDLESS, /* the base has the commit, or all its changes */
    LAND_MERGE_CONFLICT,
    LAND_MERGE_UNRELATED, /* the two have no common history */
    LAND_MERGE_TROUBLE,
};

struct land_merge {
    /* in */
    enum land_method method;
    const char *base, *base_tree, *commit;
    const char *task, *title, *template; /* for the message of a new commit */
    bool is_shared;                      /* other machines land on this target too */
    /* out; see land_format() */
    struct land_hash result,
        tree;                /* if the merge is needless, the result is a commit of the base */
    const char *conflicts;   /* the paths, one on each line */
    const char *landed_part; /* an ancestor of the commit that has landed under another hash */
    const char *notes;       /* what commits have become, as in land_notes.h */
    bool has_merges;         /* among the commits that are new to the base */
};

/* Sets m->result and returns 1 if the base has a result that was made from the commit. The repository
 * need not have the commit. 0: none is known. -1: Git has failed. It comes before land_merge(). */
int land_merge_find(struct land_git *g, const struct land_scratch *scratch, struct land_merge *m);
enum land_merged land_merge(struct land_git *g, const struct land_scratch *scratch,
                            struct land_merge *m);
/* Notes that the result is about to land. */
void land_merge_note(const struct land_scratch *scratch, const char *commit, const char *result);
bool land_merge_is_noted(struct land_git *g, const struct land_scratch *scratch, const char *commit,
                         const char *result);

/* 1: the history of `tip` has the commit. 0: it has not. -1: Git has failed. */
int land_history_has(struct land_git *g, const char *tip, const char *commit);

#endif
