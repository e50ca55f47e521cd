/* threads.h - threads, for the service. The program `strata` has none. */
#ifndef ST_THREADS_H
#define ST_THREADS_H

#include <pthread.h>
#include <stdbool.h>
#include <stdint.h>

/* The library keeps paths on the stack, and the defaults of musl and macOS are small. Bytes. */
#define ST_THREAD_STACK_SIZE ((size_t)4 * 1024 * 1024)

/* All zero: not started. */
struct st_thread {
    pthread_t id;
    bool started;
};

/* The thread receives no signal from outside the process. */
bool st_thread_start(struct st_thread *t, void *(*run)(void *arg), void *arg);
/* Waits for its end, if it was started. */
void st_thread_join(struct st_thread *t);

/* A mutex, and a way to wait for a change of what it guards. */
struct st_monitor {
    pthread_mutex_t mutex;
    pthread_cond_t changed;
};

void st_monitor_init(struct st_monitor *m);
void st_monitor_enter(struct st_monitor *m);
void st_monitor_leave(struct st_monitor *m);
/* Leaves the monitor while it waits. It may return early. The wall clock has no effect on it. */
void st_monitor_wait(struct st_monitor *m, uint64_t ms);
void st_monitor_wake_one(struct st_monitor *m);
void st_monitor_wake_all(struct st_monitor *m);

#endif
