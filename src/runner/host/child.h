/*
 * child.h - running a command and keeping its output.
 *
 * The child gets a process group of its own, standard input only if that is no terminal, and one
 * descriptor that stays open in all its descendants. Its output is passed on, and its beginning
 * kept. With a term it has a watchdog (base/os/watchdog.h). With process.joins_job, it shares our
 * process group and terminal.
 */
#ifndef ST_HOST_CHILD_H
#define ST_HOST_CHILD_H

#include "actions/remote/local_or_remote.h"
#include "base/os/process.h"
#include "runner/clients/agent_costs.h"
#include "runner/host/host.h"

/* The term of a lock or a claim, which the command must not outlive. Times are on ST_CLOCK_BOOT. */
struct child_term {
    uint64_t ms;
    uint64_t until_ms; /* when the command is asked to stop: a tenth of the term before its end */
    bool lost;
    bool is_unsure; /* this process was stopped, so the next tick comes at once, and has to renew */
};

struct child_term child_term_begin(uint64_t term_ms, uint64_t left_ms);
/* Takes the answer to a renewal. The term counts from the request. A renewal that fails can be
 * tried again while the term lasts; the watchdog ends the command in time anyway. */
void child_term_renewed(struct child_term *term, int code, uint64_t asked_ms);
uint64_t child_term_end_ms(const struct child_term *term);

struct child {
    /* in */
    struct st_process process; /* set argv, environment, dir and inherit_fd; it gets the status */
    uint64_t timeout_ms;       /* 0: none */
    struct child_term *term;   /* NULL: none */
    void (*tick)(void *arg);   /* called about every tick_ms while the child runs; may be NULL */
    /* With keep: gets the output as it comes, and tick_arg; may be NULL. */
    void (*see)(void *arg, int stream, struct st_str bytes);
    void *tick_arg;
    uint64_t tick_ms;
    bool stop;    /* tick() may set it: ends the process group */
    bool is_done; /* the same, but the ticks go on, and the child counts as having exited with 0 */
    bool failure_stops; /* if the child fails, ends the rest of its process group */
    bool success_stops; /* the same if it succeeds */
    bool silent;        /* with keep: do not pass it on */
    /* Bytes to keep of standard output, and of standard error; 0: both go straight through. */
    size_t keep;
    struct reach_output *output; /* with keep: gets both streams; may be NULL */
    struct agent_costs *costs;   /* with keep: gets all of standard output; may be NULL */
    /* out */
    bool timed_out;
    struct st_buf out, err;
    bool cut;         /* more was printed than kept */
    int output_error; /* errno: some of its standard output could not be passed on */
};

/* Whether `program` can be executed (looks along PATH). 0 or an errno value. */
int child_check(struct host *h, const char *program);
/* The path under which PATH has `program`; see host_format(). NULL with errno. */
const char *child_find(struct host *h, const char *program);
/* Runs it to its end. Returns whether it exited with 0 in time. If it could not be started,
 * process.error says why. */
bool child_run(struct host *h, struct child *child);
/* Afterwards: whether a stop, a time limit or a signal has ended it. */
bool child_was_stopped(const struct child *child);
void child_release(struct child *c);

#endif
