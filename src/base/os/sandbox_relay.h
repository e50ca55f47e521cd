/*
 * sandbox_relay.h - runs an attempt's calls of Git in one sandbox, because bubblewrap takes longer to start than Git.
 *
 * The *relay* is this program, started in the worktree's sandbox. For each call, st_process_start() still
 * forks. That child sends its standard streams and its command to the relay, and exits with the command's
 * exit code. If the child dies, the command is killed.
 *
 * Only that exit code comes out of the sandbox. If the relay cannot start, each call gets its own sandbox.
 */
#ifndef ST_SANDBOX_RELAY_H
#define ST_SANDBOX_RELAY_H

/* `strata sandbox-relay FD` must call st_relay_serve(). */
#define ST_RELAY_COMMAND "sandbox-relay"

/* Between these two, the first sandboxed worktree in which Git runs gets a relay. For one thread only. */
void st_relay_begin(void);
void st_relay_end(void);

/* Lends the socket of the worktree's relay. -1: it has none. */
int st_relay_of(const char *tree, const char *wrapper_file);
/* In place of exec, with the current directory and environment. */
_Noreturn void st_relay_run(int relay_fd, const char *const *argv);
_Noreturn void st_relay_serve(int fd);

#endif
