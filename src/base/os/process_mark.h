/*
 * process_mark.h - finds the descendants of a command, even those in another session.
 *
 * The command gets a random number, its *mark*, between fork and exec. Any other process can have that
 * mark only by inheriting it. So a signal to the marked processes reaches nothing else.
 *
 * On Linux, the mark is the soft limit RLIMIT_LOCKS, which the kernel has ignored since 2.4.25; see
 * getrlimit(2). It survives `env -i`, and servers that overwrite their environment with a title.
 * macOS does not show another process's limits, so there it is an environment variable.
 */
#ifndef ST_PROCESS_MARK_H
#define ST_PROCESS_MARK_H

#include <stdbool.h>
#include <stdint.h>
#include <sys/types.h>

/* Replaces an inherited mark, for a process that must outlive the command that has started it. */
#define ST_MARK_NONE         UINT64_MAX
#define ST_MARK_SETTING_SIZE 48

/* 0 if the system has no random numbers. */
uint64_t st_mark_new(void);
/* A new process needs both: NAME=VALUE for its environment (NULL: none), and a call after the fork. */
const char *st_mark_setting(uint64_t mark, char out[ST_MARK_SETTING_SIZE]);
void st_mark_take(uint64_t mark);

/* These find no process for 0 and ST_MARK_NONE. */
bool st_marked_live(uint64_t mark);
/* Sends SIGTERM, except to the process group that has had one. */
void st_marked_ask_to_end(uint64_t mark, pid_t asked_group);
void st_marked_kill(uint64_t mark);

#endif
