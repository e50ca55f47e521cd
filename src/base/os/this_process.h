/* this_process.h - the names, standard streams and signals of this process. */
#ifndef ST_THIS_PROCESS_H
#define ST_THIS_PROCESS_H

#include "base/os/file_io.h"

#include <stdio.h>

bool st_program_path(char out[ST_PATH_SIZE]); /* without symbolic links */
/* For configuration files: prefers a link on PATH. Homebrew removes the file itself at an update. */
bool st_program_lasting_path(char out[ST_PATH_SIZE]);
const char *st_user_name(void); /* lent; NULL: unknown */
bool st_is_of_other_user(const char *path);
/* $XDG_STATE_HOME/strata, or else ~/.local/state/strata. False: neither variable is an absolute path. */
bool st_user_state_dir(struct st_pathname *out);
/* /tmp/NAME-UID, whatever TMPDIR says. */
struct st_pathname st_user_temp_dir(const char *name);
/* Makes it if it is missing. False: it is no directory of ours that only we can enter. */
bool st_private_directory_make(const char *path);
void st_host_name(char *out, size_t size);
/* Also for the processes that this one starts. False with errno. */
bool st_environment_set(const char *name, const char *value);

/* Opens the standard streams that the caller left closed. */
void st_streams_open(void);
/* The absolute path of standard input, if that is a regular file with a name, and is still unread. Otherwise "". */
struct st_pathname st_input_path(void);
bool st_stream_has_file(int fd, const char *path);
bool st_stream_appends(int fd);
/* The file must exist. After an error, the stream stays as it is. */
void st_stream_append_to(int fd, const char *path);
/* Opens the file as standard input. False: it is missing, or a part of the old input has been read. */
bool st_input_reopen(const char *path);
/* Closes all descriptors but the standard streams. */
void st_close_other_files(void);
bool st_is_terminal(FILE *stream);
/* Whether standard input is a terminal that we may read. A job in the background would be stopped. */
bool st_is_in_foreground(void);
/* A stream that stands for a terminal: it hands what is written to `take`, line by line or, without
 * `buffered`, at once. `take` returns false with errno. Lives until the process ends. NULL: no
 * memory, or a third call. */
FILE *st_terminal_stream(bool (*take)(void *arg, struct st_str bytes), void *arg, bool buffered);
/* One read of standard input, past stdio. -1 with errno. */
ssize_t st_input_read(void *out, size_t size);
/* From now on, standard input is this line. False with errno. */
bool st_input_replace(const char *line);
/* A copy of standard input, which st_input_restore() takes and puts back. -1 with errno. */
int st_input_keep(void);
void st_input_restore(int kept);
/* Writes to standard output what fits without waiting. -1 with errno; EAGAIN: nothing fits. */
ssize_t st_output_try(const char *p, size_t n);

enum { ST_INPUT_READY = 1, ST_OUTPUT_GONE = 2 };
/* Waits for input if `reads`, for room if `writes`, or `ms` (-1: no limit). Returns the flags
 * above, or -1 after a signal. */
int st_streams_wait(bool reads, bool writes, int ms);

/* Sets the handler of SIGINT, SIGTERM and SIGHUP. NULL: they end the process. */
void st_on_end_signals(void (*handler)(int number));
/* The same, but if `nohup` has started this process, SIGHUP stays ignored. */
void st_on_end_signals_but_nohup(void (*handler)(int number));
/* From now on, these signals arrive only during st_streams_wait(). */
void st_defer_end_signals(void);
/* From now on, such a signal calls `prepare` in its handler, unless it is ignored. If that returns true, the
 * signal ends the process only after `grace_s`, or in st_end_as_asked(). */
void st_postpone_end(bool (*prepare)(void *arg), void *arg, unsigned grace_s);
/* Returns whether a signal has come. If not, the signals are as before, and `prepare` is not called any more. */
bool st_postpone_end_finish(void);
_Noreturn void st_end_as_asked(void);
/* Whether Ctrl-Z has to wait. Returns the earlier setting. */
bool st_defer_ctrl_z(bool defers);
/* Whether a write to a closed pipe ends the process, or only fails. */
void st_end_on_closed_pipe(bool ends);
/* If the parent has ignored SIGCHLD, the kernel drops the exit code of each child. This undoes that. */
void st_keep_exit_codes(void);

/* The function runs at a normal exit, but not after a signal or st_exit_now(). */
void st_at_exit(void (*function)(void));
/* Ends the process at once, and drops what stdio still holds. */
_Noreturn void st_exit_now(int status);

/*
 * The last resort against SIGBUS. The library asks for room before it stores into a mapped file,
 * but the disk can fill up between the two. The process then waits for room, and at last exits with
 * the status that `give_up` returns. To other processes it was stopped, then killed: the state
 * survives both at any point.
 */
void st_on_map_fault(int (*give_up)(void *arg), void *arg);

#endif
