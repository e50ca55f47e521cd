/* caller.c - see caller.h. */
#include "base/os/caller.h"

#include <pthread.h>

static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
static uint64_t depth;
static bool is_watching;

void st_forks_lock(void)
{
    pthread_mutex_lock(&mutex);
}

void st_forks_unlock(void)
{
    pthread_mutex_unlock(&mutex);
}

static void begin_child(void)
{
    depth++;
    st_forks_unlock();
}

/* A program's own constructors may open a handle, so this has the first priority. */
__attribute__((constructor(101))) static void begin_watching(void)
{
    is_watching = pthread_atfork(st_forks_lock, st_forks_unlock, begin_child) == 0;
}

bool st_forks_are_watched(void)
{
    return is_watching;
}

uint64_t st_fork_depth(void)
{
    return depth;
}

struct st_caller *st_this_caller(void)
{
    static _Thread_local struct st_caller caller;
    return &caller;
}
