/*
 * ownership.c - a handle belongs to the process that opened it, and to one thread at a time.
 *
 * A child of fork() shares its parent's flock() locks, and two threads share those of their handle.
 * So the locks would not keep them apart, and they would overwrite each other's records.
 *
 * A refused call must not touch the handle. So its error is a constant, and its thread remembers it.
 */
#include "api/handle/handle.h"

#include "base/os/caller.h"

static const strata_error inherited = {
    STRATA_USAGE, "this handle was opened by another process, before a fork()",
    "nothing was recorded; close it, and call strata_open() in this process"};

static const strata_error busy = {
    STRATA_USAGE, "another thread is using this handle",
    "nothing was recorded; open one handle for each thread, or guard this one with a mutex"};

bool st_handle_is_inherited(const strata *s)
{
    return s->fork_depth != st_fork_depth();
}

struct st_handle_call st_handle_enter(const strata *handle)
{
    strata *s = (strata *)(uintptr_t)handle;
    if (s == NULL)
        return (struct st_handle_call){.is_refused = false};
    if (st_handle_is_inherited(s))
        return (struct st_handle_call){.is_refused = true};

    struct st_caller *self = st_this_caller();
    struct st_caller *inside = NULL;
    bool is_outermost = __atomic_compare_exchange_n(&s->caller, &inside, self, false,
                                                    __ATOMIC_ACQUIRE, __ATOMIC_RELAXED);
    if (!is_outermost && inside != self) {
        self->refused = s;
        return (struct st_handle_call){.is_refused = true};
    }

    if (self->refused == s)
        self->refused = NULL;
    return (struct st_handle_call){.taken = is_outermost ? s : NULL};
}

void st_handle_leave(const struct st_handle_call *call)
{
    if (call->taken != NULL)
        __atomic_store_n(&call->taken->caller, NULL, __ATOMIC_RELEASE);
}

const strata_error *st_handle_refusal(const strata *s)
{
    if (s == NULL)
        return NULL;
    if (st_handle_is_inherited(s))
        return &inherited;
    return st_this_caller()->refused == s ? &busy : NULL;
}
