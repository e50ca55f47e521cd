/* landing_hand_in.h - the steps of handing work in, which a first and a second `done` share. */
#ifndef ST_LANDING_HAND_IN_H
#define ST_LANDING_HAND_IN_H

#include "api/commits/change_record.h"
#include "api/commits/git_target.h"
#include "api/commits/git_tree.h"
#include "api/commits/worktree_state.h"
#include "api/landing/landing_state.h"

/* The most operations that st_hand_in_ops() makes. */
#define ST_HAND_IN_OPS 7

struct hand_in {
    const char *entity;
    bool lands, no_code, was_handed_in, was_sent_back, has_key;
    bool is_revert; /* the commit undoes `entity`, and will be the work of a new task */
    uint64_t created_ms;
    char target[ST_NAME_SIZE_MAX + 1]; /* "": none, or this machine lacks it */
    struct st_git_target place;
    char earlier[ST_OBJECT_ID_SIZE]; /* the commit that was handed in before; "": none */
    struct st_bases bases;
    char bases_text[ST_BASES_SIZE]; /* for the operations */
    bool has_too_many_parts;
    bool as_one;
    char commit[ST_OBJECT_ID_SIZE + STRATA_NAME_SIZE_MAX + 1]; /* for the operations */
    char dir[STRATA_PATH_SIZE];
    bool in_git;
    struct st_git_tree tree;
};

/* Reads the rule of h->entity, and what was handed in before. */
int st_hand_in_read(strata *s, struct hand_in *h);
/* Opens the handle's work tree, if it is one of Git, and finds the target there. */
void st_hand_in_open(strata *s, struct hand_in *h);
/* Whether h->tree.head was handed in for another task, and is not this one's work too. */
bool st_hand_in_is_of_other_task(strata *s, struct hand_in *h);
/* Whether this commit, which was made at that time, was handed in for another task. */
bool st_hand_in_was_for_other(strata *s, const struct hand_in *h, const char *commit,
                              uint64_t made_ms);
/* Finds the commit, refuses it or pins it, and finds what it stands on. `revision` NULL: HEAD. */
int st_hand_in_take(strata *s, struct hand_in *h, const char *revision);
/* Returns `code`, unless Git has left a question about the work unanswered. */
int st_hand_in_if_answered(strata *s, struct hand_in *h, int code);
/* The operations that record the work; they borrow from `h`. Returns their number. */
size_t st_hand_in_ops(const strata *s, struct hand_in *h, struct st_op *ops);

/* If the state cannot be read, that is an unanswered question. The caller releases it. */
struct st_tree_state st_hand_in_tree_state(struct hand_in *h);
bool st_hand_in_is_own_tree_of_run(struct hand_in *h);

/* --- landing_bases.c -------------------------------------------------------------------------- */

/* Refuses work that undoes changes of the target by mistake; see api/commits/git_stale.h. */
int st_hand_in_refuse_stale_files(strata *s, struct hand_in *h, bool is_named);
/* Sets h->bases and h->as_one. */
void st_hand_in_find_bases(strata *s, struct hand_in *h);

/* --- landing_own_commits.c -------------------------------------------------------------------- */

/* Adds to h->bases the parts of the work that are `fork`, a commit of the target, or lie below it. */
void st_hand_in_note_parts_on_target(strata *s, struct hand_in *h, const char *fork,
                                     bool is_tree_of_run);
/* Whether a commit of the head that `earlier` lacks was made here for this task, and is no revert. */
bool st_hand_in_adds_own_commit(strata *s, struct hand_in *h, const char *earlier);
/* Whether the head came to this work tree from a person's branch. False also if Git cannot tell. */
bool st_hand_in_is_borrowed(struct hand_in *h);
/* For the task's tree of `run`: refuses if the agent has gone on without commits of the task's branch. */
int st_hand_in_refuse_work_on_branch(strata *s, struct hand_in *h);

/* Opens the repository in which work lands: that of the caller's directory, or the composed one. */
bool st_landing_tree_open(const strata *s, struct st_git_tree *t);

#endif
