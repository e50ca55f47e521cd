/*
 * child.h - running a command and keeping its output.
 *
 * The child gets a process group of its own, standard input only if that is no terminal, and one
 * descriptor that stays open in all its descendants. Its output is passed on, and its beginning
 * kept. With a term it has a watchdog (store/system/watchdog.h).
 */
#ifndef ST_CLI_CHILD_H
#define ST_CLI_CHILD_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* Of standard output, and of standard error, for `once`. Bytes: together they fit one result. */
#define CHILD_KEEP_ONCE (63u * 1024)

struct child {
    /* in */
    char **argv;                    /* borrowed; ends with NULL */
    const char *const *environment; /* NAME=VALUE to add; ends with NULL */
    const char *dir;                /* where it runs; NULL: here */
    int inherit_fd;                 /* stays open in the child; -1: none */
    uint64_t timeout_ms;            /* 0: none */
    /* called about every tick_ms while the child runs; 0: never. Non-zero ends the child. */
    int (*tick)(void *arg);
    void *tick_arg;
    uint64_t tick_ms;
    /* The command must not outlive a term: *until_ms (borrowed) is child_term_end() of it, and is
     * looked at after every tick. NULL: there is none. */
    const uint64_t *until_ms;
    uint64_t term_ms;
    bool silent; /* with keep: do not pass it on */
    /* Bytes to keep of standard output, and of standard error; 0: both go straight through. */
    size_t keep;
    /* out */
    bool started;  /* the program was executed; else `error` tells why not */
    int error;     /* errno of a failed execution */
    int status;    /* exit status, 128 + signal when it was killed */
    int signal;    /* that killed it; 0: it ended by itself */
    int forwarded; /* a signal to end that was passed on to it; 0: none */
    bool timed_out, ended_by_tick;
    char *out, *err; /* owned by the struct; NULL: nothing */
    size_t out_size, err_size;
    bool cut;         /* more was printed than kept */
    int output_error; /* errno: some of its standard output could not be passed on */
};

/* When to ask a command to stop: a tenth of the term before its end. The term counts from the
 * request. Most of that tenth is the grace period. Milliseconds on ST_CLOCK_BOOT. */
uint64_t child_term_end(uint64_t asked_ms, uint64_t term_ms);

/* Whether `program` can be executed (looks along PATH). 0 or an errno value. */
int child_check(const char *program);
/* Runs it to its end. False: it could not be started at all (out of processes, ...). */
bool child_run(struct child *c);
void child_release(struct child *c);

/* Commands that wrap another pass its status on; they add this to their own statuses. */
#define CHILD_WRAPPED 110
static inline int child_wrapped(int status)
{
    return status == 0 ? 0 : CHILD_WRAPPED + status;
}

#endif
