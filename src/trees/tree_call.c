/* tree_call.c - see tree_call.h. */
#include "trees/tree_call.h"

#include "store/system/alloc.h"
#include "store/system/process.h"

#include <errno.h>
#include <stdarg.h>

#define LOOK_MS      100
#define LOCK_LOOK_MS 5
/* Enough to install the packages of a large project. */
#define CALL_MS_MAX (30ull * 60 * 1000)
/* Of a failed program's words, the end has the reason. Bytes. */
#define WORDS_KEPT   600
#define GIT_ARGS_MAX 256

/* We may have been started from a hook of another repository, or with --dir. */
static const char *const elsewhere[] = {
    "GIT_DIR", "GIT_WORK_TREE", "GIT_INDEX_FILE", "GIT_COMMON_DIR", "GIT_PREFIX", "STRATA_DIR",
    NULL};

bool tree_call_fail(struct tree_caller *caller, const char *format, ...)
{
    va_list args;
    va_start(args, format);
    (void)vsnprintf(caller->error, sizeof caller->error, format, args);
    va_end(args);
    return false;
}

static bool goes_on(const struct tree_caller *caller)
{
    return caller->goes_on == NULL || caller->goes_on(caller->arg);
}

/* False: it had to be stopped. */
static bool await_end(struct tree_caller *caller, struct st_process *p)
{
    uint64_t since_ms = st_clock_ms(ST_CLOCK_AWAKE);
    uint64_t stopped_ms = 0;
    while (!st_process_ended(p)) {
        st_process_step(p, LOOK_MS);

        uint64_t now_ms = st_clock_ms(ST_CLOCK_AWAKE);
        if (stopped_ms == 0 && (!goes_on(caller) || now_ms - since_ms >= CALL_MS_MAX)) {
            stopped_ms = now_ms;
            st_process_stop(p, false);
        } else if (stopped_ms != 0 && now_ms - stopped_ms >= ST_COMMAND_GRACE_MS) {
            st_process_stop(p, true);
        }
    }
    st_process_finish(p);
    return stopped_ms == 0;
}

static void note_failure(struct tree_caller *caller, int status, struct st_str words)
{
    while (words.n > 0 && words.p[words.n - 1] == '\n')
        words.n--;
    if (words.n > WORDS_KEPT)
        st_take_front(&words, words.n - WORDS_KEPT);

    if (words.n > 0)
        tree_call_fail(caller, "%.*s", (int)words.n, words.p);
    else
        tree_call_fail(caller, "exit status %d", status);
}

int tree_call(struct tree_caller *caller, const char *dir, const char *const *argv)
{
    struct st_buf streams[2] = {{.alloc = st_alloc_libc()}, {.alloc = st_alloc_libc()}};
    struct st_process p = {.kind = ST_PROCESS_DETACHED,
                           .argv = argv,
                           .environment = {elsewhere, caller->environment},
                           .dir = dir,
                           .input = caller->input,
                           .inherit_fd = caller->inherit_fd,
                           .take = st_process_take_both,
                           .arg = streams};
    int status = -1;
    if (!st_process_start(&p))
        tree_call_fail(caller, "cannot run %s: %s", argv[0], strerror(errno));
    else if (!await_end(caller, &p))
        tree_call_fail(caller, "%s was stopped before its end", argv[0]);
    else
        status = p.status;

    if (status > 0)
        note_failure(caller, status, st_buf_str(&streams[streams[1].n > 0]));

    st_buf_add_char(&streams[0], '\0');
    out_need_memory(!streams[0].failed);
    streams[0].n--;
    st_buf_release(&streams[1]);
    tree_caller_release(caller);
    caller->out = streams[0];
    caller->input = (struct st_str){0};
    return status;
}

int tree_git(struct tree_caller *caller, const char *dir, ...)
{
    /* Upkeep in the background would outlive the run, and lock references that other jobs need. */
    const char *argv[GIT_ARGS_MAX] = {"git", "-c", "gc.auto=0", "-c", "maintenance.auto=false"};
    size_t count = 5;
    for (const char *const *option = caller->git_options; option != NULL && *option != NULL;
         option++) {
        ST_ASSERT(count < GIT_ARGS_MAX);
        argv[count++] = *option;
    }

    va_list args;
    va_start(args, dir);
    do {
        ST_ASSERT(count < GIT_ARGS_MAX);
        argv[count] = va_arg(args, const char *);
    } while (argv[count++] != NULL);
    va_end(args);
    return tree_call(caller, dir, argv);
}

struct st_pathname tree_git_file(const char *tree, const char *name)
{
    char line[ST_PATH_SIZE];
    (void)st_file_head(st_path_in(tree, ".git").text, line, sizeof line);
    line[strcspn(line, "\n")] = '\0';

    struct st_str dir = st_str_of(line);
    (void)st_take_text(&dir, "gitdir: ");
    if (dir.p[0] == '/')
        return st_path_in(dir.p, "%s", name);
    return st_path_in(tree, "%s/%s", dir.p, name);
}

int tree_call_lock(struct tree_caller *caller, const char *path, bool waits)
{
    const struct st_env *env = st_env_posix();
    int fd = env->open(env->ctx, path, ST_OPEN_WRITE | ST_OPEN_CREATE);
    if (fd < 0) {
        tree_call_fail(caller, "cannot write %s: %s", path, strerror(-fd));
        return -1;
    }

    while (env->lock_try(env->ctx, fd) < 0) {
        if (!waits || !goes_on(caller)) {
            tree_call_fail(caller, "another process holds %s", path);
            st_fd_close(&fd);
            return -1;
        }
        st_sleep_ms(LOCK_LOOK_MS);
    }
    return fd;
}

void tree_caller_release(struct tree_caller *caller)
{
    if (caller->out.alloc != NULL)
        st_buf_release(&caller->out);
}
