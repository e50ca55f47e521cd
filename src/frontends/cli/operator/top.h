/* top.h - the state of `strata top`. top_keys.c changes it, and top_screen.c shows it. */
#ifndef ST_CLI_TOP_H
#define ST_CLI_TOP_H

#include "frontends/cli/operator/full_disk.h"

/* TOP_CASES also shows the first agents and tasks. */
enum top_view { TOP_CASES, TOP_AGENTS, TOP_TASKS, TOP_EVIDENCE, TOP_TIMELINE, TOP_HELP };

struct top {
    struct cli *c;
    json_t *waiting, *holders, *agents, *tasks, *timeline; /* as last read */
    json_t *pauses;
    json_t *waits;         /* of run_waits_json() */
    json_t *landing;       /* of out_landing_glance() */
    struct say_words disk; /* of full_disk_text() */
    uint64_t task_counts[STRATA_COLUMNS];
    char trouble[600]; /* why the last read failed */

    enum top_view view;
    size_t scroll;
    json_t *screen;    /* the rows as last drawn; NULL: unknown */
    json_t *open;      /* the case on the screen; it stays until the person leaves it */
    size_t open_index; /* where it is in the list, or was */
    json_t *settled;   /* once it is gone: how it was settled, as a line */
    size_t chosen;     /* its answer, from 1; 0: none */
    json_t *undo;      /* the arguments that undo the last answer */
    uint64_t answered_ms;
    struct st_buf typed, find;
    struct st_buf *typing; /* the one that gets the keys; NULL: keys are commands */
    bool pasting, ends;
    char message[600];
};

static inline uint64_t top_now_ms(void)
{
    return st_clock_ms(ST_CLOCK_BOOT);
}

/* Takes the value. */
static inline void top_replace(json_t **place, json_t *value)
{
    json_decref(*place);
    *place = value;
}

/* --- top_state.c ------------------------------------------------------------------------------ */

/* Reads the workspace. After an error, the earlier data stay. Returns a code of strata.h. */
int top_read(struct top *t);
void top_release(struct top *t);
void top_open_case(struct top *t, size_t index);
/* Lent; NULL: none is chosen, or it asks for no text. */
json_t *top_answer(const struct top *t);
json_t *top_input(const struct top *t);
/* The arguments of the chosen answer with what was typed, as a new array. */
json_t *top_arguments(const struct top *t);

/* --- top_keys.c, top_screen.c ----------------------------------------------------------------- */

/* Handles the key that begins with this byte. */
void top_key(struct top *t, int byte);
/* Also keeps t->scroll within its view. */
void top_draw(struct top *t);
/* The three sections once, as plain lines. */
void top_print(const struct top *t);

#endif
