/*
 * git.h - the one module that speaks to Git, and its runner. No other code starts the program.
 *
 *   git.h             runs it, with or without hooks, and reads objects
 *   git_answer.h      what a host has answered; git_refusal.h keeps a refusal
 *   git_url.h         a URL without its login
 *   git_remote.h      what the configuration says about a remote, and about a commit's people
 *   git_listing.h     which refs a remote has, at little cost
 *   git_ssh.h         one SSH connection for many calls
 *   git_maintenance.h when Git may pack the clone
 *   git_repair.h      refs whose objects are gone
 *   git_layout.h      where a work tree's and a repository's own files are
 *   git_tree.h        which commits a work tree has
 *   git_changes.h     what is uncommitted
 *   git_target.h      what a target such as "origin/main" means
 *   git_run_branch.h       a target that reaches another branch by a pull request
 *   git_work.h        which commits are a task's work
 *   git_reflog.h      which commits were made in a work tree
 *   git_included.h    which files a task must not commit
 *   git_markers.h     whether a commit has the markers of a conflict
 *
 * A *command* succeeds or fails. A *question* returns yes or no. If Git fails to answer one, the runner
 * keeps that failure, as a stream does for ferror(), and each later call fails with it. So Git changes
 * nothing because of a false "no". Before it acts in another way, the owner calls st_git_answered().
 *
 * Each call is one process. Only the processes that read objects stay, so that their number does not
 * grow with the number of copies.
 *
 * Every call has a time-out, which ends the process and all that it started. Git gets its own session,
 * and can neither ask on the terminal nor erase a credential. If we die, Git gets a signal, and removes its locks.
 * We may run inside a Git hook, so the variables that name a repository are removed from Git's environment.
 */
#ifndef ST_GIT_H
#define ST_GIT_H

#include "base/git/git_answer.h"
#include "base/os/file_io.h"

/* The first arguments of a fetch of records. It uses no filter: a partial clone would fetch each
 * blob later, over its own connection. Git's maintenance is left to git_maintenance.h. */
#define ST_GIT_FETCH                                                                               \
    "fetch", "--quiet", "--no-tags", "--no-write-fetch-head", "--no-recurse-submodules",           \
        "--no-filter", "--no-auto-gc", "--refmap="

/* The same for a push. */
#define ST_GIT_PUSH                                                                                \
    "push", "--porcelain", "--no-verify", "--no-follow-tags", "--no-signed",                       \
        "--recurse-submodules=no"

/* Add these to either if the transfer may be large. Git then reports how far it is. */
#define ST_GIT_METERED "--no-quiet", "--progress"

/* A hash in hex: 40 digits with SHA-1, 64 with SHA-256. */
#define ST_OBJECT_ID_SIZE 65

/* A local call reads and writes some megabytes; far above that on a busy disk. Milliseconds. */
#define ST_GIT_WAIT_MS 60000
/* The default limit of a network call. It is there to end the wait for a dead line, so it
 * starts again whenever Git reports progress. Milliseconds. */
#define ST_GIT_NETWORK_WAIT_MS 600000

/* What a call may print: far more than any list of references or any tracked file. Bytes. */
#define ST_GIT_OUTPUT_MAX (64u * 1024 * 1024)

/* What is kept of standard error: the end, where git says what went wrong. Bytes. */
#define ST_GIT_MESSAGE_SIZE 400

/* While data moves, `show` gets "STEP: AMOUNT so far", in at most so many bytes. */
#define ST_PROGRESS_SIZE 96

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

enum st_git_manner {
    /* For Strata's own records and references. No hook runs, only a program that was set up for Git
     * supplies a password, and Git flushes objects before their reference. */
    ST_GIT_FOR_RECORDS,
    /* For landing. The same, but SSH_ASKPASS may supply a password too, and no preference of the user
     * changes the result. */
    ST_GIT_FOR_LANDING,
    /* As the person would run it: with their hooks, their settings and their language. */
    ST_GIT_AS_PERSON,
};

struct st_git_call;
struct st_git_remote;

/* All pointers are borrowed, and lists end with NULL. */
struct st_git {
    const struct st_alloc *alloc;
    char dir[ST_PATH_SIZE]; /* Git's directory; "": Git finds it from the directory of the call */
    char cwd[ST_PATH_SIZE]; /* where a call runs, unless it names a directory */
    enum st_git_manner manner;
    const char *const *settings;    /* further "KEY=VALUE" for each call; may be NULL */
    const char *const *environment; /* to add for each call; may be NULL */
    int inherit_fd;                 /* if above 0, a local call keeps it open until it has ended */
    bool uses_no_ssh; /* the owner knows that of its remote, which saves a process for each call */
    bool avoids_user_socket; /* of SSH, even with the user's usual keys */

    uint64_t local_ms;   /* for one call; 0: ST_GIT_WAIT_MS */
    uint64_t network_ms; /* for one call; 0: ST_GIT_NETWORK_WAIT_MS */
    uint64_t until_ms;   /* for all calls over the network, see st_git_limit(); 0: no limit */
    size_t output_max;   /* 0: ST_GIT_OUTPUT_MAX */
    /* Called often while a call lasts. False ends the call. May be NULL. */
    bool (*goes_on)(void *arg);
    void *arg;

    /* Only for st_git_do(). Each may be 0. */
    struct st_str input;
    struct st_buf *out; /* is replaced by the output */
    bool outlives_us;   /* Git goes on to its end if we die */
    void (*explain)(void *owner, const struct st_git_call *call); /* after a failure */
    void *owner;

    int status;                 /* the exit code of the last call; -1: it did not end by itself */
    bool lacks_remote_ref;      /* that is why the last call has failed */
    enum st_git_answer answer;  /* to the last call over the network */
    struct st_fault unanswered; /* the first question that has failed; ST_OK: none */
    struct st_fault *fault;     /* where errors go */
    struct st_git_reader *objects, *sizes; /* NULL: not running; see git_objects.c */
    struct st_progress progress;           /* shown again while a call lasts */
};

struct st_git_call {
    const char *const *args;        /* what follows `git`; ends with NULL */
    const char *const *environment; /* NAME=VALUE to add; ends with NULL; NULL: nothing */
    const char *dir;                /* NULL: g->cwd */
    const char *script;  /* if set, sh runs this with `args`; its `git` has the same settings */
    const char *name;    /* for messages; NULL: Git's command */
    struct st_str input; /* standard input */
    struct st_buf *out;  /* standard output is appended to it; NULL: thrown away */
    struct st_buf *err;  /* the same of standard error, of which `message` has the end */
    struct st_buf
        *packets;    /* if set, it gets those that Git traces on standard error, one on each line */
    bool network;    /* the remote follows "--" in `args` */
    bool may_say_no; /* exit code 1 is no failure */
    const struct st_git_remote
        *remote; /* of a push, if the caller has read it; that saves a process */
    /* out */
    int status;                        /* of the exit; 128 + signal */
    char message[ST_GIT_MESSAGE_SIZE]; /* of standard error, on one line */
};

/* The exit code of Git for an option that it does not know. */
#define ST_GIT_UNKNOWN_OPTION 129

/* Git has no exit status for a reference that the remote lacks. It says this, and then the name. */
#define ST_GIT_NO_REMOTE_REF "couldn't find remote ref "

/* Whether Git's output has one of the phrases. The list ends with NULL. */
bool st_git_mentions(const char *output, const char *const *signs);

/* The variables that would lead Git to another repository, as a list that removes them. */
extern const char *const st_git_foreign_variables[];
/* The variables for commits if Git knows no name. The first is the author's name. */
extern const char *const st_git_fallback_identity[];

/* For records. `dir` is the repository's common directory, or a work tree's own. */
enum st_code st_git_init(struct st_git *g, const struct st_alloc *alloc, const char *dir,
                         struct st_fault *fault);
/* For the repository that Git finds from `cwd`. */
void st_git_init_at(struct st_git *g, enum st_git_manner manner, const char *cwd,
                    struct st_fault *fault);

/* From now on, all calls over the network together have that long. */
void st_git_limit(struct st_git *g, uint64_t total_ms);

/* ST_OK when the process has ended by itself, with whatever status; `out` and `err` then have a NUL
 * behind their bytes. ST_UNAVAILABLE: git could not be started; ST_TIMEOUT; ST_LIMIT: it printed
 * too much; ST_INTERRUPTED: g->goes_on() has ended it. */
[[nodiscard]] enum st_code st_git_run(struct st_git *g, struct st_git_call *call);
/* The same; a status other than 0 is ST_UNAVAILABLE for calls over the network, else ST_IO or
 * ST_NO_SPACE, with what git said. */
[[nodiscard]] enum st_code st_git_must(struct st_git *g, struct st_git_call *call);
/* The same for a call that makes an object, and prints its id. */
[[nodiscard]] enum st_code st_git_make(struct st_git *g, struct st_git_call call,
                                       char id[ST_OBJECT_ID_SIZE]);

/* The one line (a hash, an address, ...) that a call prints. ST_NOT_FOUND: it said no, or printed
 * nothing that fits. Otherwise as st_git_must(). */
enum st_code st_git_line(struct st_git *g, const char *const *args, char *out, size_t size);

#define ST_GIT_ARGS(...) ((const char *const[]){__VA_ARGS__, NULL})

/* Commands. False: it has failed, and g->fault says why. The output of st_git_read() replaces `out`, which
 * may be NULL. */
#define st_git_do(g, ...)        st_git_do_call(g, (struct st_git_call){.args = ST_GIT_ARGS(__VA_ARGS__)})
#define st_git_read(g, out, ...) st_git_read_args(g, out, ST_GIT_ARGS(__VA_ARGS__))
[[nodiscard]] bool st_git_do_call(struct st_git *g, struct st_git_call call);
bool st_git_read_args(struct st_git *g, struct st_buf *out, const char *const *args);

/* A question for which exit code 0 means yes, and 1 no. */
#define st_git_ask(g, out, ...) st_git_ask_args(g, out, ST_GIT_ARGS(__VA_ARGS__))
bool st_git_ask_args(struct st_git *g, struct st_buf *out, const char *const *args);

/* Questions that say no if the repository lacks a revision. A full hash always resolves to itself. */
bool st_git_resolve(struct st_git *g, const char *revision, char id[ST_OBJECT_ID_SIZE]);
bool st_git_has_commit(struct st_git *g, const char *revision);
bool st_git_is_ancestor(struct st_git *g, const char *commit, const char *tip);
bool st_git_is_unmerged(struct st_git *g, const char *commit,
                        const char *tip); /* it is no ancestor */
bool st_git_merge_base(struct st_git *g, const char *one, const char *other,
                       char id[ST_OBJECT_ID_SIZE]);

/* Makes an unanswered question of the call that has just failed, and returns false. A working Git also
 * fails if it lacks one of the given commits (NULL: none), or with ST_NOT_FOUND or ST_LIMIT. That is a no. */
#define st_git_no_answer(g, ...) st_git_no_answer_about(g, ST_GIT_ARGS(__VA_ARGS__))
bool st_git_no_answer_about(struct st_git *g, const char *const *commits);

/* ST_OK: each "no" so far was Git's. Otherwise g->fault gets the first failure. */
enum st_code st_git_answered(struct st_git *g) __attribute__((warn_unused_result));

/* For an owner that has dropped all that it concluded from the answers. */
static inline void st_git_start_over(struct st_git *g)
{
    g->unanswered.code = ST_OK;
}

/* These two leave a process running until st_git_release(). `name` is an id, or an expression such as
 * ID^{tree}. ST_NOT_FOUND: Git lacks the object, or cannot read it. */
enum st_code st_git_object_size(struct st_git *g, const char *name, uint64_t *size);
/* Lends the content, with a NUL behind it, until the next call of either. ST_LIMIT: it is larger than `max`. */
enum st_code st_git_object_read(struct st_git *g, const char *name, size_t max, struct st_str *out);
void st_git_release(struct st_git *g);
/* Hands the running process to another runner of the same repository, which ends any of its own. */
void st_git_pass_on(struct st_git *from, struct st_git *to);

/* These two run Git in `dir` for a person: with their settings, and without a limit of time or size. */

/* Git takes the place of this process, so it has the terminal. Returns only if that fails, with errno. */
void st_git_become(const char *dir, const char *const *args);
/* `take` gets the output as it comes; see struct st_process. Returns the exit status, or -1. */
int st_git_stream(const char *dir, const char *const *args,
                  void (*take)(void *arg, int stream, struct st_str bytes), void *arg);

/* A host may accept only its members' addresses. So Strata's commits have the user's, like any other. This
 * variable gives Git one if it has none. */
struct st_git_email {
    char variable[sizeof "EMAIL=" + 254]; /* RFC 5321, 4.5.3.1.3 */
};
struct st_git_email st_git_fallback_email(uint64_t replica);

/* Whether text is a hash in hex. */
bool st_object_id_valid(const char *text);

#endif
