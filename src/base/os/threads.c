/* threads.c - see threads.h. */
#include "base/os/threads.h"

#include <signal.h>
#include <time.h>

bool st_thread_start(struct st_thread *t, void *(*run)(void *arg), void *arg)
{
    pthread_attr_t attributes;
    sigset_t blocked, before;
    if (pthread_attr_init(&attributes) != 0)
        return false;
    pthread_attr_setstacksize(&attributes, ST_THREAD_STACK_SIZE);
    sigemptyset(&blocked);
    sigaddset(&blocked, SIGINT);
    sigaddset(&blocked, SIGTERM);
    sigaddset(&blocked, SIGHUP);
    sigaddset(&blocked, SIGCHLD);
    pthread_sigmask(SIG_BLOCK, &blocked, &before);
    t->started = pthread_create(&t->id, &attributes, run, arg) == 0;
    pthread_sigmask(SIG_SETMASK, &before, NULL);
    pthread_attr_destroy(&attributes);
    return t->started;
}

void st_thread_join(struct st_thread *t)
{
    if (t->started)
        (void)pthread_join(t->id, NULL);
    t->started = false;
}

void st_monitor_init(struct st_monitor *m)
{
    pthread_condattr_t attributes;
    pthread_condattr_init(&attributes);
#ifndef __APPLE__
    pthread_condattr_setclock(&attributes, CLOCK_MONOTONIC);
#endif
    pthread_mutex_init(&m->mutex, NULL);
    pthread_cond_init(&m->changed, &attributes);
    pthread_condattr_destroy(&attributes);
}

void st_monitor_enter(struct st_monitor *m)
{
    pthread_mutex_lock(&m->mutex);
}

void st_monitor_leave(struct st_monitor *m)
{
    pthread_mutex_unlock(&m->mutex);
}

static struct timespec later(struct timespec t, uint64_t ms)
{
    uint64_t ns = (uint64_t)t.tv_nsec + ms * 1000000;
    return (struct timespec){t.tv_sec + (time_t)(ns / 1000000000), (long)(ns % 1000000000)};
}

void st_monitor_wait(struct st_monitor *m, uint64_t ms)
{
    struct timespec until = {0};
#ifdef __APPLE__
    until = later(until, ms);
    pthread_cond_timedwait_relative_np(&m->changed, &m->mutex, &until);
#else
    clock_gettime(CLOCK_MONOTONIC, &until);
    until = later(until, ms);
    pthread_cond_timedwait(&m->changed, &m->mutex, &until);
#endif
}

void st_monitor_wake_one(struct st_monitor *m)
{
    pthread_cond_signal(&m->changed);
}

void st_monitor_wake_all(struct st_monitor *m)
{
    pthread_cond_broadcast(&m->changed);
}
