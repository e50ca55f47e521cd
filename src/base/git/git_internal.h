/* git_internal.h - the steps of one call, which the runner shares with the readers of objects. */
#ifndef ST_GIT_INTERNAL_H
#define ST_GIT_INTERNAL_H

#include "base/git/git.h"
#include "base/git/git_ssh.h"
#include "base/os/process.h"
#include "base/util/arena.h"

/* Git then flushes objects, and after them their reference. */
#define ST_GIT_FLUSHING "core.fsync=committed,reference"

struct st_git_running {
    struct st_git *git;
    struct st_git_call *call;
    enum st_code code; /* after a failure, further output is dropped */
    struct st_buf *err;
    struct st_ssh_session *ssh; /* NULL: the call shares no connection */
    const char *const *for_ssh; /* variables; may be NULL */
    size_t enough;              /* see st_git_serve() */
    uint64_t shown_ms;          /* when the progress was shown last, on ST_CLOCK_AWAKE */
    uint64_t moved_ms;          /* when the wait began, or Git last reported that data moves */
};

const char *st_git_call_name(const struct st_git_call *call);
bool st_git_call_is(const struct st_git_call *call, const char *name);
/* Of a call over the network. NULL: it names none. */
const char *st_git_call_remote(const struct st_git_call *call);
enum st_code st_git_start(struct st_process *process, struct st_git_running *running);
/* Runs until Git ends, its output is refused or has `enough` bytes (0: never), or the time is over. */
void st_git_serve(struct st_process *process, struct st_git_running *running, size_t enough);
/* Puts the last lines of standard error into the call's message, as one line. */
void st_git_keep_message(struct st_git_running *running);

/* The call's arguments. If it is a push whose receiver runs here, they make that flush, and `repository` gets its
 * path for st_git_flush_refs(). Otherwise that is empty. NULL: out of memory. */
const char *const *st_git_flushing_args(const struct st_git *g, const struct st_git_call *call,
                                        struct st_arena *memory, char repository[ST_PATH_SIZE]);
void st_git_flush_refs(const char *repository);

/* --- git_command.c ---------------------------------------------------------------------------- */

/* The lists live in the arena. NULL: out of memory. `for_ssh` may be NULL. */
const char **st_git_arguments(const struct st_git *g, const struct st_git_call *call,
                              struct st_arena *memory);
const char **st_git_variables(const struct st_git *g, const struct st_git_call *call,
                              const char *const *for_ssh, struct st_arena *memory);
/* Puts the option before the "--", which `args` must have. */
const char *const *st_git_with_option(const char *const *args, const char *option,
                                      struct st_arena *memory);

#endif
