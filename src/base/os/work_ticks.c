/* work_ticks.c - see work_ticks.h. */
#include "base/os/work_ticks.h"

#include <stddef.h>

static void (*listener)(void *arg);
static void *listener_arg;

void st_work_ticks_listen(void (*listen)(void *arg), void *arg)
{
    listener = listen;
    listener_arg = arg;
}

void st_work_tick(void)
{
    if (listener != NULL)
        listener(listener_arg);
}
