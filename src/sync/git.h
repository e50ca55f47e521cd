/*
 * git.h - runs the `git` program. Each call is one process, started without a shell. Only the
 * processes that read objects stay, so that their number does not grow with the number of copies.
 *
 * Every call has a time-out, which ends the process and all that it started. Git gets its own
 * session, and cannot ask questions on the terminal or in a window. If we die, Git gets a signal,
 * and removes its locks. We may run inside a Git hook, so the variables that name a repository are
 * removed from Git's environment. The clone's hooks do not run.
 */
#ifndef ST_SYNC_GIT_H
#define ST_SYNC_GIT_H

#include "store/log/log.h"

/* The first arguments of a fetch of records. It uses no filter: a partial clone would fetch each
 * blob later, over its own connection. */
#define ST_GIT_FETCH                                                                               \
    "fetch", "--quiet", "--no-tags", "--no-write-fetch-head", "--no-recurse-submodules",           \
        "--no-filter", "--refmap="

/* A hash in hex: 40 digits with SHA-1, 64 with SHA-256. */
#define ST_OBJECT_ID_SIZE 65

/* A local call reads and writes some megabytes; far above that on a busy disk. Milliseconds. */
#define ST_GIT_WAIT_MS 60000
/* The default limit of a network call: enough for gigabytes over a slow line, yet it ends the wait
 * for a dead one. Milliseconds. */
#define ST_GIT_NETWORK_WAIT_MS 600000

/* What a call may print: far more than any list of references or any tracked file. Bytes. */
#define ST_GIT_OUTPUT_MAX (64u * 1024 * 1024)

/* What is kept of standard error: the end, where git says what went wrong. Bytes. */
#define ST_GIT_MESSAGE_SIZE 400

struct st_progress {
    void (*show)(void *arg, const char *step); /* may be NULL */
    void *arg;
    const char *step; /* the current one; NULL: none yet */
};

static inline void st_progress_show(const struct st_progress *p)
{
    if (p->show != NULL && p->step != NULL)
        p->show(p->arg, p->step);
}

struct st_git {
    const struct st_alloc *alloc;           /* borrowed */
    char dir[ST_PATH_SIZE];                 /* the repository that all work trees share */
    char cwd[ST_PATH_SIZE];                 /* what relative addresses of remotes refer to */
    uint64_t network_ms;                    /* for one call; 0: ST_GIT_NETWORK_WAIT_MS */
    uint64_t until_ms;                      /* for all of them, see st_git_limit(); 0: no limit */
    struct st_fault *fault;                 /* borrowed: where errors go */
    struct st_git_reader *sizes, *contents; /* NULL: not running */
    struct st_progress progress;            /* shown again while a call lasts */
};

struct st_git_call {
    const char *const *args;        /* what follows `git`; ends with NULL */
    const char *const *environment; /* NAME=VALUE to add; ends with NULL; NULL: nothing */
    struct st_str input;            /* standard input */
    struct st_buf *out;             /* standard output is appended to it; NULL: thrown away */
    struct st_buf *err;             /* the same of standard error, of which `message` has the end */
    bool network;
    /* out */
    int status;                        /* of the exit; 128 + signal */
    char message[ST_GIT_MESSAGE_SIZE]; /* of standard error, on one line */
};

/* `dir` is the repository's common directory. */
enum st_code st_git_init(struct st_git *g, const struct st_alloc *alloc, const char *dir,
                         struct st_fault *fault);

/* From now on, all calls over the network together have that long. */
void st_git_limit(struct st_git *g, uint64_t total_ms);

/* ST_OK when the process has ended by itself, with whatever status; `out` and `err` then have a NUL
 * behind their bytes. ST_UNAVAILABLE: git could not be started; ST_TIMEOUT; ST_LIMIT: it printed
 * too much. */
enum st_code st_git_run(struct st_git *g, struct st_git_call *call);
/* The same; a status other than 0 is ST_UNAVAILABLE for calls over the network, else ST_IO or
 * ST_NO_SPACE, with what git said. */
enum st_code st_git_must(struct st_git *g, struct st_git_call *call);
/* The same for a call that makes an object, and prints its id. */
enum st_code st_git_make(struct st_git *g, struct st_git_call call, char id[ST_OBJECT_ID_SIZE]);

/* The one line (a hash, an address, ...) that a call prints. ST_NOT_FOUND: it failed, or printed
 * nothing. */
enum st_code st_git_line(struct st_git *g, const char *const *args, char *out, size_t size);

/* These two leave a process running until st_git_release(). `name` is an id, or an expression such as
 * ID^{tree}. ST_NOT_FOUND: Git lacks the object, or cannot read it. */
enum st_code st_git_object_size(struct st_git *g, const char *name, uint64_t *size);
/* Lends the content, with a NUL behind it, until the next read. ST_LIMIT: it is larger than `max`. */
enum st_code st_git_object_read(struct st_git *g, const char *name, size_t max, struct st_str *out);
void st_git_release(struct st_git *g);

/* Whether text is a hash in hex. */
bool st_object_id_valid(const char *text);

#endif
