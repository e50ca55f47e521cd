/* worktree_call.h - runs Git or a set-up command for a work tree, while a claim or a lock is renewed. */
#ifndef ST_TREE_CALL_H
#define ST_TREE_CALL_H

#include "base/git/git.h"
#include "base/git/git_layout.h"
#include "runner/host/host.h"

#define TREE_ERROR_SIZE 4096

struct tree_caller {
    /* Called often while a program runs or a lock is awaited. False ends that. May be NULL.
     * It may call the library, so nothing that the library has lent outlives a program. */
    bool (*goes_on)(void *arg);
    void *arg;
    const char *const *environment; /* to add; may be NULL */
    const struct st_git *git; /* how to run Git; NULL: as the person would, with the fields above */
    struct st_str input;      /* of the next call only */
    uint64_t mark;        /* for tree_call(), which then kills what its program leaves; 0: none */
    struct st_git runner; /* see tree_git_in() */

    /* Of the last call. */
    struct st_buf out;           /* with a NUL behind it */
    struct st_fault fault;       /* see tree_git_in() */
    char error[TREE_ERROR_SIZE]; /* after a failure: the program, and the end of what it said */
};

/* Returns the exit status, or -1 if the program did not run to its end. The list ends with NULL. */
int tree_call(struct tree_caller *caller, const char *dir, const char *const *argv);

/* Lends the runner, until the next call of this. If st_git_do() fails, it sets caller->error. After any
 * other function has failed, call tree_git_failed(), which returns false. */
struct st_git *tree_git_in(struct tree_caller *caller, const char *dir);
bool tree_git_failed(struct tree_caller *caller);
/* Ends a piece of work, and starts the runner over. Returns `result`; but if a question is unanswered, it
 * returns false, and sets caller->error. */
bool tree_git_conclude(struct tree_caller *caller, bool result) __attribute__((warn_unused_result));

/* Sets caller->error, and returns false. */
bool tree_call_fail(struct tree_caller *caller, const char *format, ...) OUT_PRINTF(2);
/* Returns the descriptor that holds the lock of this file, or -1. */
int tree_call_lock(struct tree_caller *caller, const char *path, bool waits);
void tree_caller_release(struct tree_caller *caller);

#endif
