/* tree_call.h - runs Git or a set-up command for a work tree, while a claim or a lock is renewed. */
#ifndef ST_TREE_CALL_H
#define ST_TREE_CALL_H

#include "host/host.h"

#define TREE_ERROR_SIZE 1024

struct tree_caller {
    /* Called often while a program runs or a lock is awaited. False ends that. May be NULL. */
    bool (*goes_on)(void *arg);
    void *arg;
    const char *const *environment; /* to add; may be NULL */
    const char *const *git_options; /* before Git's command; may be NULL */
    int inherit_fd;                 /* if above 0, it stays open in the program */
    struct st_str input;            /* of the next call only */
    /* Of the last call. */
    struct st_buf out;           /* with a NUL behind it */
    char error[TREE_ERROR_SIZE]; /* after a failure: the program, and the end of what it said */
};

/* Each returns the exit status, or -1 if the program did not run to its end. Lists end with NULL. */
int tree_call(struct tree_caller *caller, const char *dir, const char *const *argv);
int tree_git(struct tree_caller *caller, const char *dir, ...) __attribute__((sentinel));

/* A file that Git keeps for this further work tree, such as MERGE_HEAD. */
struct st_pathname tree_git_file(const char *tree, const char *name);

/* Sets caller->error, and returns false. */
bool tree_call_fail(struct tree_caller *caller, const char *format, ...) OUT_PRINTF(2);
/* Returns the descriptor that holds the lock of this file, or -1. */
int tree_call_lock(struct tree_caller *caller, const char *path, bool waits);
void tree_caller_release(struct tree_caller *caller);

#endif
