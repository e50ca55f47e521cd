/* caller.h - tells processes and threads apart, without a system call. */
#ifndef ST_CALLER_H
#define ST_CALLER_H

#include <stdbool.h>
#include <stdint.h>

/* False: memory was lacking at the start, so the next three do not notice a fork(). */
bool st_forks_are_watched(void);
/* It is constant in a process, and higher in each child of fork(). */
uint64_t st_fork_depth(void);
/* One lock for the process. fork() waits for it, so a child inherits whole what it guards. */
void st_forks_lock(void);
void st_forks_unlock(void);

/* Each thread has one, so its address identifies the thread. */
struct st_caller {
    const void *refused; /* the handle that has refused this thread's last call on it */
};
struct st_caller *st_this_caller(void);

#endif
