/* worktree_call.c - see worktree_call.h. */
#include "runner/worktrees/worktree_call.h"

#include "base/os/process.h"
#include "base/os/utf8_snprintf.h"
#include "base/util/output_ends.h"
#include "base/util/text_scan.h"

#include <errno.h>
#include <stdarg.h>

#define LOCK_LOOK_MS 20
/* The holder may check out or remove a large worktree. */
#define LOCK_WAIT_MS (UINT64_C(60) * 60 * 1000)
/* Enough to install the packages of a large project. */
#define CALL_MS_MAX (30ull * 60 * 1000)
/* With the start, the end of a failed program's output has to fit into TREE_ERROR_SIZE. */
#define END_LINES_MAX 60
#define END_SIZE_MAX  2400

bool tree_call_fail(struct tree_caller *caller, const char *format, ...)
{
    va_list args;
    va_start(args, format);
    st_vformat_whole(caller->error, sizeof caller->error, format, args);
    va_end(args);
    return false;
}

static bool goes_on(const struct tree_caller *caller)
{
    return caller->goes_on == NULL || caller->goes_on(caller->arg);
}

static void note_failure(struct tree_caller *caller, int status, struct st_str words)
{
    ST_AUTO(st_buf_release) struct st_buf ends = st_buf_new();
    st_output_ends_add(&ends, words, END_LINES_MAX, END_SIZE_MAX);
    if (ends.n > 0)
        tree_call_fail(caller, "%s", st_buf_text(&ends));
    else
        tree_call_fail(caller, "exit code %d", status);
}

/* Takes both streams. Returns the status. */
static int conclude(struct tree_caller *caller, int status, struct st_buf streams[2])
{
    /* Some tools print the cause to standard output, and only a summary to the other stream. */
    if (status > 0) {
        st_buf_add_str(&streams[1], st_buf_str(&streams[0]));
        note_failure(caller, status, st_buf_str(&streams[1]));
    }

    out_need_memory(st_buf_allocate(&streams[0]));
    st_buf_release(&streams[1]);
    tree_caller_release(caller);
    caller->out = streams[0];
    caller->input = (struct st_str){0};
    return status;
}

int tree_call(struct tree_caller *caller, const char *dir, const char *const *argv)
{
    struct st_buf streams[2] = {{.alloc = st_alloc_libc()}, {.alloc = st_alloc_libc()}};
    struct st_process p = {.kind = ST_PROCESS_DETACHED,
                           .argv = argv,
                           .environment = {st_git_foreign_variables, caller->environment},
                           .dir = dir,
                           .input = caller->input,
                           .mark = caller->mark,
                           .take = st_process_take_both,
                           .arg = streams};
    struct st_process_deadline deadline = {.clock = ST_CLOCK_AWAKE,
                                           .limit_ms = CALL_MS_MAX,
                                           .grace_ms = ST_COMMAND_GRACE_MS,
                                           .goes_on = caller->goes_on,
                                           .arg = caller->arg};
    int status = -1;
    if (!st_process_start(&p))
        tree_call_fail(caller, "cannot run %s: %s", argv[0], strerror(errno));
    else if (st_process_finish_by(&p, &deadline) != ST_PROCESS_ENDED)
        tree_call_fail(caller, "%s was stopped before its end", argv[0]);
    else
        status = p.status;
    return conclude(caller, status, streams);
}

static void explain(void *caller, const struct st_git_call *call)
{
    out_need_memory(!call->out->failed);
    if (call->status < 0)
        tree_git_failed(caller);
    else
        note_failure(caller, call->status, st_buf_str(call->err->n > 0 ? call->err : call->out));
}

struct st_git *tree_git_in(struct tree_caller *caller, const char *dir)
{
    struct st_git git;
    if (caller->git != NULL) {
        git = *caller->git;
        git.fault = &caller->fault;
        git.outlives_us = false;
        (void)snprintf(git.cwd, sizeof git.cwd, "%s", dir);
    } else {
        st_git_init_at(&git, ST_GIT_AS_PERSON, dir, &caller->fault);
        git.environment = caller->environment;
        git.local_ms = git.network_ms = CALL_MS_MAX;
        git.output_max = SIZE_MAX;
        git.goes_on = caller->goes_on;
        git.arg = caller->arg;
    }

    git.input = caller->input;
    git.out = &caller->out;
    git.explain = explain;
    git.owner = caller;
    git.unanswered = caller->runner.unanswered;
    caller->input = (struct st_str){0};
    caller->out.alloc = st_alloc_libc();
    caller->runner = git;
    return &caller->runner;
}

bool tree_git_failed(struct tree_caller *caller)
{
    return tree_call_fail(caller, "%s", caller->fault.message);
}

bool tree_git_conclude(struct tree_caller *caller, bool result)
{
    bool is_answered = st_git_answered(&caller->runner) == ST_OK || tree_git_failed(caller);
    st_git_start_over(&caller->runner);
    return is_answered && result;
}

int tree_call_lock(struct tree_caller *caller, const char *path, bool waits)
{
    const struct st_env *env = st_env_posix();
    int fd = env->open(env->ctx, path, ST_OPEN_WRITE | ST_OPEN_CREATE);
    if (fd < 0) {
        tree_call_fail(caller, "cannot write %s: %s", path, strerror(-fd));
        return -1;
    }

    uint64_t until_ms = st_clock_ms(ST_CLOCK_AWAKE) + LOCK_WAIT_MS;
    while (st_lock_await(env, fd, waits ? LOCK_LOOK_MS : 0) < 0) {
        if (!waits || !goes_on(caller) || st_clock_ms(ST_CLOCK_AWAKE) >= until_ms) {
            tree_call_fail(caller, "another process holds %s", path);
            st_fd_close(&fd);
            return -1;
        }
    }
    return fd;
}

void tree_caller_release(struct tree_caller *caller)
{
    if (caller->out.alloc != NULL)
        st_buf_release(&caller->out);
}
