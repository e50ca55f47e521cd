/* process.h - running a program, given as an array of arguments, and collecting what it prints. */
#ifndef ST_PROCESS_H
#define ST_PROCESS_H

#include "base/os/env.h"
#include "base/os/process_mark.h"
#include "base/os/watchdog.h"
#include "base/pure/buffer.h"

enum st_process_kind {
    /* Shares our process group and standard input. */
    ST_PROCESS_PLAIN,
    /* Has its own session, so it cannot ask on the terminal. Reads `input`. Gets SIGTERM if we die.
     * If it cannot be executed, its status is 127. */
    ST_PROCESS_DETACHED,
    /* A user's command. Has its own process group, and our standard input unless that is a
     * terminal. Gets the signals that ask us to end. Only one runs at a time. See also `joins_job`. */
    ST_PROCESS_COMMAND,
};

struct st_process {
    /* in; all borrowed, and lists end with NULL */
    enum st_process_kind kind;
    const char *const *argv;
    const char *const *environment[2]; /* NAME=VALUE sets; NAME and PREFIX* remove */
    const char *dir;                   /* NULL: here */
    struct st_str input;
    bool keep_input;  /* its input stays open after `input`, until st_process_finish() */
    bool kill_orphan; /* if we die, a detached process gets SIGKILL */
    int inherit_fd;   /* if above 0, it stays open in the program */
    /* A command is part of the caller's job instead (shell_job.h), and its descendants stand for its process
     * group. Where other processes cannot be seen, the start clears this. */
    bool joins_job;
    bool closes_other_files; /* it inherits only the standard streams; for a detached process */
    /* With one from st_mark_new(), all its descendants count as its process group. 0: it inherits ours. */
    uint64_t mark;
    /* Gets standard output (stream 1) and error (2) as they come. NULL: the program writes to
     * ours. */
    void (*take)(void *arg, int stream, struct st_str bytes);
    void *arg;
    /* With `take`: what its descendants print after its end goes to our streams, even after our own end. */
    bool relays_late_output;
    struct st_watchdog *watchdog; /* starts before the program does; NULL: none */
    /* out */
    int error;               /* errno, if the program could not be executed */
    int read_error;          /* errno, if a part of its output is lost */
    bool has_endless_output; /* with `relays_late_output`: `take` may not have got all of it */
    int status;              /* exit status, or 128 + signal */
    int signal;              /* that killed it; 0: none */
    int forwarded;           /* the last signal that it got through us; 0: none */
    /* private */
    pid_t id;
    bool ended;
    int silent_ms; /* how long the last steps have waited in vain */
    int fds[4];    /* our ends of its three streams, and st_os_process_fd(); -1: closed */
    struct st_descendants descendants; /* with `joins_job` */
    struct st_watchdog orphan_guard; /* ends a detached process if we die, unless the kernel does */
};

/* For `take`. The first appends standard output to a struct st_buf; the second, both streams to two. */
void st_process_take_output(void *buf, int stream, struct st_str bytes);
void st_process_take_both(void *bufs, int stream, struct st_str bytes);

/* The settings NAME=VALUE of this process. The list ends with NULL. */
const char *const *st_process_environment(void);

/* False with errno: there is no new process. In a confined tree, see process_sandbox.h. */
bool st_process_start(struct st_process *p);
/* Waits at most `ms` for input, output or the end of the process. Passes input and output on. */
void st_process_step(struct st_process *p, int ms);
/* For a caller that waits for several things: readable when a step has standard output to pass on. */
int st_process_output_fd(const struct st_process *p);
/* Stops reading its standard output, so that its next write meets a broken pipe. */
void st_process_close_output(struct st_process *p);
bool st_process_ended(struct st_process *p);
/* Asks its process group to end, or kills it. Not for ST_PROCESS_PLAIN. */
void st_process_stop(struct st_process *p, bool force);
/* Whether its process group still has a living member, even after its own end. */
bool st_process_group_lives(struct st_process *p);
/* Whether a signal that asks us to end has been passed on to the running command. */
bool st_process_was_asked_to_end(void);
/* Waits for its end and releases it. Does not wait for descendants that keep its streams open. */
void st_process_finish(struct st_process *p);

struct st_process_deadline {
    enum st_clock_kind clock;
    uint64_t limit_ms; /* from now; 0: none */
    uint64_t
        grace_ms; /* between asking the process to end and killing it; 0: it is killed at once */
    /* Called after each output, and at least every step_ms. False ends the wait. May be NULL. */
    bool (*goes_on)(void *arg);
    void *arg;
    int step_ms; /* 0: a tenth of a second */
};

enum st_process_awaited { ST_PROCESS_ENDED, ST_PROCESS_LATE, ST_PROCESS_CALLED_OFF };

/* Passes input and output on until the process ends or the wait does. The process may still run. */
enum st_process_awaited st_process_await(struct st_process *p, const struct st_process_deadline *d);
/* The same, but then ends a process that still runs, and finishes it. Not for ST_PROCESS_PLAIN. */
enum st_process_awaited st_process_finish_by(struct st_process *p,
                                             const struct st_process_deadline *d);
/* Asks the process to end, kills it after `grace_ms`, and finishes it. */
void st_process_end(struct st_process *p, uint64_t grace_ms);

/* Starts and finishes. Returns the status, or -1 if it could not run or its output is not whole. */
int st_process_run(struct st_process *p);
/* Runs a program in place of this one. Returns only if that fails, with errno. */
void st_process_replace(const char *const *argv);

#endif
