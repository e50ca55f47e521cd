/* import_merge.h - the import that `strata import` and `strata plan` use: a three-way merge of the file as it
 * was, the file as it is, and what users have changed in the tasks. See engine/merge/task_merge.h. */
#ifndef ST_IMPORT_MERGE_H
#define ST_IMPORT_MERGE_H

#include "engine/merge/task_merge.h"
#include "strata.h"

enum st_import_place {
    ST_IN_FILE,
    ST_LEFT_FILE,    /* it came from this plan, which no longer has it */
    ST_OUTSIDE_FILE, /* it only waits for a task of this plan */
};

/* What an import does with one task, or would do. All is lent for the call. */
struct st_import_report {
    enum st_import_place place;
    size_t index; /* of the item, with ST_IN_FILE */
    enum strata_import_effect effect;
    const char *id; /* "143"; "" for a new task in a dry run */
    const char *key;
    const char *unknown; /* the first dependency that names no task; NULL: none */

    /* The task afterwards. */
    const char *title;
    const char *state;       /* "open", or the stored word */
    enum strata_stage stage; /* it ignores what the task's groups wait for */
    int priority;
    const char *agent, *channel, *not_before; /* NULL: none */
    const char *parent;                       /* named as the dependencies are; NULL: none */
    const char *const *depends;               /* keys of items, or else entities such as "#57" */
    size_t depends_count;
    bool has_own_depends; /* they differ from the item's */

    /* Sets of ST_MERGE_BIT(); for the last three, see struct st_task_merge. */
    unsigned changed, overwritten, kept, withheld;
    enum strata_stage stage_before; /* of a task that exists */
    bool was_edited;                /* a user has changed its title or text */
    bool stays_finished;            /* though the file has it as unfinished */
    const char *inherits_from;      /* the first task whose lines it takes over; or NULL */
    bool inherits_hold;
    const char
        *hold_reason; /* why it waits for an operator to decide on the file's change; or NULL */
    /* A task that was on hold, running or done, and whose work this one may be; or NULL. */
    const char *may_repeat;
    enum strata_stage repeated_stage;
    const char *removed_dependency; /* the first unfinished one that the file removes; or NULL */
    bool has_heirs;                 /* other tasks take over lines of it */
    const char
        *dropped_dependency; /* the first task that it cannot wait for without a cycle; or NULL */
    const char *lost_dependency; /* the first that is cancelled now, and has no heir; or NULL */
};

/* All is borrowed. */
struct st_import_merge {
    /* The items are a proposal of `strata plan`. So they are the whole plan, whose other tasks are cancelled
     * unless they are running or done. */
    bool by_model;
    bool keeps_split;       /* see struct st_task_merge */
    struct st_str left_out; /* the lines of the plan that are in no task of the proposal */
    bool is_excerpt; /* the file need not have all tasks of its plan, so the others are not named */
    bool adds_order; /* an option has added dependencies; see st_task_base.has_added_order */
    bool overwrites; /* the file's values replace the task's, as in strata_task_import_plan() */
    bool is_new_plan;  /* the tasks that have the plan's name so far are of another plan */
    bool is_guessed;   /* but no user has said so, so their holds still count */
    bool is_same_plan; /* a user has said that they are not */
    bool is_distinct;  /* it is no copy of another file's plan, whatever its titles are */
    const char
        *former_name;   /* the plan's tasks have this name so far, and get the new one; or NULL */
    const char *digest; /* of plan->file; "": it is unknown; NULL: keep the stored one */
    const char *source; /* what the digest is stored for if there is no plan->file; or NULL */
    bool is_silent;     /* no notices, as for a dry run that comes before the write */

    /* Called for each item, in their order, and then for each other task that has to be named. It gets
     * plan->arg. */
    void (*report)(void *arg, const struct st_import_report *task);
};

/* As strata_task_import_plan(), but it ignores plan->tell and plan->keep_started. */
[[nodiscard]] int st_task_import_merging(strata *s, const strata_import_plan *plan,
                                         const struct st_import_merge *options,
                                         strata_task_imported *out);

#endif
