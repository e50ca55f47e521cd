/*
 * leftovers.h - what Strata has left outside a workspace's state directory, for `uninit` and `clean`.
 *
 * Each thing is judged right before it goes, under its lock. In doubt, it stays.
 *
 * The rules and the lander's notes tell which commits have landed. So they stay while any work does.
 */
#ifndef ST_RUN_LEFTOVERS_H
#define ST_RUN_LEFTOVERS_H

#include "runner/worktrees/task_worktree.h"

enum leftover_state {
    LEFTOVER_SPARE, /* it holds no work, and may go */
    LEFTOVER_REMOVED,
    LEFTOVER_HOLDS_WORK,
    LEFTOVER_IN_USE,
    LEFTOVER_STAYS, /* for another reason */
};

/* The strings live until the program ends. */
struct leftover {
    const char *name; /* a path, or a full name of a reference */
    const char *what;
    enum leftover_state state;
    const char *why; /* it stays; else "" */
};

typedef void leftover_visit(void *arg, const struct leftover *thing);

/* Visits each thing. With `removes`, it first removes the thing if that is spare. */
void leftovers_each(struct host *h, bool removes, leftover_visit *visit, void *arg);

struct cleaning_request {
    bool removes;
    bool takes_failed;      /* the things of failed tasks count as spare, even if they hold work */
    const json_t *given_up; /* so do those whose names are its keys; may be NULL */
};
#define LEFTOVER_OF_FAILED_TASK "the task has failed; --failed removes it"

/* The same for the things of finished tasks. Here, LEFTOVER_STAYS means a failure. Returns a code of strata.h. */
int leftovers_of_tasks(struct host *h, struct cleaning_request request, leftover_visit *visit,
                       void *arg);

/* --- for leftovers*.c ------------------------------------------------------------------------- */

struct leftover_walk {
    struct host *h;
    bool removes;
    leftover_visit *visit;
    void *arg;
    struct task_trees trees;
    char common[ST_PATH_SIZE]; /* Git's directory; "": there is none */
    json_t *locks;             /* the descriptors of those that the walk holds */
    bool is_busy;              /* a run, a worker or a lander is alive */
    bool has_kept;             /* a tree or a branch stays */
};

#define BRANCHES_OF_TASKS ST_GIT_OWN_BRANCHES("task-"), ST_GIT_OWN_BRANCHES("left-")
#define LEFTOVER_BUSY     "`strata run` or `strata land` is running"

void leftover_tell(struct leftover_walk *w, const char *name, const char *what,
                   enum leftover_state state, const char *why);
/* For a thing that was spare. `is_gone` counts only if the walk removes. */
void leftover_tell_spare(struct leftover_walk *w, const char *name, const char *what, bool is_gone);
/* False: a merge queue is at work. If the walk removes, the guards stay in w->locks. */
bool leftover_take_guards(struct leftover_walk *w);
void leftover_unlock(const json_t *locks);

/* leftovers_git.c */
json_t *leftover_targets(struct leftover_walk *w); /* as the keys of a new object */
bool leftover_is_on_a_target(struct leftover_walk *w, json_t *targets, const char *ref,
                             const char *commit);
void leftover_task_trees(struct leftover_walk *w);
void leftover_references(struct leftover_walk *w);
void leftover_check_trees(struct leftover_walk *w);
/* The check worktrees and the idle pool from before the project moved. */
void leftover_former_places(struct leftover_walk *w);
/* Makes Git forget the trees that are gone. Call it before the notes go, which name them. */
void leftover_forget_trees(struct leftover_walk *w);

#endif
