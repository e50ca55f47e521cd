/* run_lander.h - `strata land --follow` beside a leader's jobs. It starts when work first waits to land. */
#ifndef ST_CLI_RUN_LANDER_H
#define ST_CLI_RUN_LANDER_H

#include "cli/base/cli.h"
#include "store/system/process.h"
#include "trees/task_tree.h"

struct run_lander {
    struct cli *c;
    const struct task_trees *trees; /* NULL: tasks have none */
    const char *setup;              /* that of --setup; NULL: none */
    bool runs;
    struct st_process process;
    struct st_buf line; /* the part of an event that has come */
    json_t *landed;     /* the tasks whose trees are still to be removed */
    bool is_busy;       /* with a task */
    uint64_t news_ms;   /* its last event, or the last hand-in; on ST_CLOCK_AWAKE */
    unsigned deaths;    /* since its last event */
};

/* Starts it if that is needed. Returns whether work waits that it can still land without a person. */
bool run_lander_look(struct run_lander *l);
/* What to wait on; -1: nothing. */
int run_lander_fd(const struct run_lander *l);
/* Shows its events. */
void run_lander_read(struct run_lander *l);
/* Removes the tree of one task that has landed. False: there was none. */
bool run_lander_tidy(struct run_lander *l);
/* Notes all trees for run_lander_tidy(): other processes land, too. */
void run_lander_note_trees(struct run_lander *l);
/* Warns of each task that is done, although its tree has had to stay. */
void run_lander_name_kept_trees(struct run_lander *l);
void run_lander_stop(struct run_lander *l);
void run_lander_release(struct run_lander *l);

#endif
