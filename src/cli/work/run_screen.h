/* run_screen.h - what `strata run` shows: live lines at a terminal, else one line for each event. */
#ifndef ST_RUN_SCREEN_H
#define ST_RUN_SCREEN_H

#include "cli/base/cli.h"
#include "clients/agent_costs.h"

enum run_event_kind {
    RUN_STARTED,    /* a job began an attempt */
    RUN_REVIEWING,  /* a job began a review */
    RUN_HANDED_IN,  /* the work waits for its review or its landing */
    RUN_DONE,       /* without a landing */
    RUN_CHECKING,   /* the landing began */
    RUN_LANDED,     /* text: the commit */
    RUN_SENT_BACK,  /* by the check, a conflict or a review; text: why */
    RUN_RETRY,      /* the attempt failed, and another follows; text: why */
    RUN_FAILED,     /* for good; text: why */
    RUN_GIVEN_BACK, /* no attempt was used; text: why */
    RUN_WAITS,      /* for a person, or for another task; text: why */
    RUN_PAUSED,     /* text: why; until_ms */
    RUN_RESUMED,
    RUN_NOTE, /* text */
    RUN_EVENT_KINDS
};

/* Strings are borrowed, and may be NULL. */
struct run_event {
    enum run_event_kind kind;
    const char *task, *agent, *text;
    uint64_t until_ms; /* on the wall clock; 0: no time is known */
};

/* Prints the event, in text or JSON. Any process of the run may call it. */
void run_screen_event(struct cli *c, const struct run_event *event);
/* Records the cost of an attempt that no budget counts, so that the screens can show it. */
void run_screen_count_cost(struct cli *c, const struct agent_costs *costs);

/* More jobs would not leave room for the events on a usual terminal. */
#define RUN_JOBS_SHOWN 12

/* Only the process that leads the run calls these. They read the workspace through c->s. */
struct run_screen {
    uint64_t since_ms; /* on the wall clock */
    bool live;
    /* private to run_live.c */
    uint64_t done_before, failed_before;
    json_t *costs_before; /* by counter or budget, its total when the run began */
    struct run_seen_claim {
        uint64_t token, since_ms;
    } claims[RUN_JOBS_SHOWN];
};
void run_screen_begin(struct cli *c, struct run_screen *screen);
/* Call it after each event, and once a second while jobs run. Without a terminal it does nothing. */
void run_screen_draw(struct cli *c, struct run_screen *screen);
/* Prints the last screen. */
void run_screen_end(struct cli *c, struct run_screen *screen);

/* --- run_live.c, for run_screen.c ------------------------------------------------------------- */

void run_live_begin(strata *s, struct run_screen *screen);
/* Appends at most `rows` lines, which are safe for a terminal. Returns how many. */
size_t run_live_lines(strata *s, struct run_screen *screen, size_t rows, struct st_buf *out);

#endif
