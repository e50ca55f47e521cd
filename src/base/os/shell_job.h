/*
 * shell_job.h - a command that stays in our process group, and so is part of the caller's job.
 *
 * The terminal and the shell treat it as they would without us: they let it read, and they signal, stop and
 * continue it. We outlive the signals that may end it, and pass on those that were sent to us alone.
 *
 * A signal does not say whether it was sent to a process or to its group. So an idle `cat` stays in the group as
 * a *witness*: a signal that has ended it has reached the command too. Only one such command runs at a time.
 */
#ifndef ST_SHELL_JOB_H
#define ST_SHELL_JOB_H

#include "base/os/descendants.h"

/* Call this before the program changes how it treats SIGPIPE or SIGCHLD. */
void st_job_note_signals(void);
/* In the command's process: treats those two as the caller did. */
void st_job_restore_signals(void);

/* Before the command can run. */
void st_job_begin(void);
/* Call it often while the command runs. */
void st_job_pass_signals(struct st_descendants *command);
/* Whether we were stopped and continued since the last call. */
bool st_job_has_resumed(void);
/* `fatal_signal` has killed the command; 0: none. Returns the last signal that has come; 0: none. */
int st_job_end(struct st_descendants *command, int fatal_signal);

/* A shell leaves a loop or a script after Ctrl-C only if its child dies of that signal. So if the command has
 * died of it, this process now does the same. */
void st_job_end_if_interrupted(void);

#endif
