/*
 * activity.h - what Git has done in a worktree since the stored position (docs/internals/git-design.md).
 *
 * One activity serves all files while the process has the worktree's lock, and lends its answers for that time.
 * If Git fails, later answers are empty. So call st_git_activity_check() before you act on one.
 */
#ifndef ST_GIT_ACTIVITY_H
#define ST_GIT_ACTIVITY_H

#include "api/files/git/git_listings.h"
#include "api/files/git/position.h"

enum st_change_state {
    ST_CHANGE_OPEN,
    ST_CHANGE_COVERED, /* the records have it */
    ST_CHANGE_ON_DISK, /* a writer has made it here, and the update of the file records it */
    ST_CHANGE_REFUSED, /* its text must not be shared */
};

/* A change of a commit that is new here. */
struct st_new_change {
    struct st_commit_change is;
    const struct st_head_move *made_by;    /* NULL: it was made elsewhere, or earlier */
    struct st_new_change *next, *previous; /* of the same file; parents come first */
    unsigned repeat_count;                 /* see change_copies.h */
    bool is_on_usual_branch;
    enum st_change_state state;
    bool has_known_commit; /* that commit, or the one that it is a copy of, has receipts */
    bool is_amended;       /* that one has made another change of the same text */
    bool needs_receipt;    /* see commit_receipts.h */
};

/* The output of a Git command, with the offset of each path's item plus one. */
struct st_git_listing {
    bool is_read;
    struct st_buf text;
    struct st_map offsets;
};

struct st_git_activity {
    strata *s;
    struct st_git git;
    struct st_fault fault;
    struct st_git_position last, now;
    int64_t write_mark_ns; /* st_git_write_mark_ns() at the time of `now` */
    bool has_acted;
    bool is_on_other_branch; /* than the usual one; set only if HEAD has moved */
    bool looks_back;         /* see st_git_activity_look_back() */
    bool has_receipts;       /* st_commit_receipts_read() has run */
    /* `now` can be stored once an update has visited all files, unless some of them need another try. */
    bool has_visited_all, has_files_left;
    /* The upstream of the usual branch; only if HEAD is elsewhere, or in a merge. */
    char upstream[ST_OBJECT_ID_SIZE];
    /* In a merge: the last imported commit that the upstream has. */
    char fork_point[ST_OBJECT_ID_SIZE];
    /* In a job: the last commit of HEAD that the remote's default branch has; "": the clone lacks it. */
    char merged[ST_OBJECT_ID_SIZE];
    bool knows_merged, may_be_on_default_branch, is_first_to_share;
    bool knows_stash;
    int64_t stashed_ns;

    struct st_head_move *moves; /* the oldest comes first */
    size_t move_count, move_cap;
    struct st_new_change *changes;
    size_t change_count, change_cap;
    struct st_map first_changes; /* of each path: the index plus one */

    struct st_buf reflog, log;
    struct st_git_listing index, last_index, written_index, filtered;
    struct st_git_listing deleted; /* see st_git_observe_deleted() */
};

/* Starts Git only if it has acted. In the merge driver, the new commits include those of the upstream branch
 * and of the merged one. */
int st_git_activity(strata *s, struct st_git_activity **out);
int st_git_activity_check(struct st_git_activity *a);
void st_git_activity_close(strata *s);
/* Whether Git is at work, or has acted since the activity was read. A text that was read meanwhile may be Git's. */
bool st_git_activity_is_outdated(const strata *s);
/* Whether a merge, rebase, cherry-pick or revert waits to be continued. */
bool st_git_is_merging(struct st_git_activity *a);
/* Whether there is a stash from after the last update. With a reftable, one of the same second is missed. */
bool st_git_has_stashed(struct st_git_activity *a);
/* The same for any time, and that one counts too. */
bool st_git_may_have_stashed(struct st_git_activity *a, int64_t since_ns);
bool st_git_has_ref(struct st_git_activity *a, const char *name);
/* A job often has no branch at all. So for "", it finds the remote's default branch. */
bool st_git_find_upstream(struct st_git_activity *a, const char *branch,
                          char id[ST_OBJECT_ID_SIZE]);
/* For files that are tracked from now on: the recent commits of the remote's default branch count as new. */
void st_git_activity_look_back(strata *s);
/* Makes the present branch the usual one. */
void st_git_activity_adopt_branch(struct st_git_activity *a);

/* An index into a->moves. A command may have updated this file alone, after some of the moves. */
size_t st_git_first_new_move(const struct st_git_activity *a, const struct st_file_entry *e);
/* The first new change of the file; NULL. */
struct st_new_change *st_git_changes_of(const struct st_git_activity *a, const char *path);
/* Whether the file has a new change, or Git may have written it. Then its content alone proves nothing. */
bool st_git_may_concern(strata *s, const struct st_file_entry *e);

/* Runs a command, which ends with "--", for the paths that the worktree tracks. */
bool st_git_list_tracked(struct st_git_activity *a, struct st_git_call call);

#endif
