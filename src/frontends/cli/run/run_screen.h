/* run_screen.h - what `run` shows: live lines at a terminal, else one line for each event.
 * `work` has only notes, and its sums. */
#ifndef ST_RUN_SCREEN_H
#define ST_RUN_SCREEN_H

#include "frontends/cli/common/cli.h"
#include "frontends/cli/run/work_summary.h"
#include "runner/scheduler/run.h"

/* More jobs would not leave room for the events on a usual terminal. */
#define RUN_JOBS_SHOWN 12

struct run_screen {
    struct cli *c;
    struct work_summary summary; /* of `work` */

    /* Of the leader of `run`. */
    const struct work_settings *settings;
    struct run_recorder recorder;
    bool live;
    /* private to run_live.c */
    uint64_t done_before, failed_before;
    json_t *costs_before; /* by counter or budget, its total when the run began */
    struct run_seen_claim {
        uint64_t token, since_ms;
    } claims[RUN_JOBS_SHOWN];
};

/* Set screen->c and screen->settings, and zero the rest. */
struct run_display run_display_on(struct run_screen *screen);

/* --- run_live.c, for run_screen.c ------------------------------------------------------------- */

void run_live_begin(strata *s, struct run_screen *screen);
/* Appends at most `rows` lines, which are safe for a terminal. Returns how many. */
size_t run_live_lines(strata *s, struct run_screen *screen, size_t rows, struct st_buf *out);

#endif
