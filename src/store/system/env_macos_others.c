/* env_macos_others.c - other_process.h on macOS, from sysctl(3). This file has never run. */
#include "store/system/other_process.h"

#ifdef __APPLE__
#include <stdlib.h>
#include <sys/sysctl.h>

/* ARG_MAX. With less room, KERN_PROCARGS2 does not give the start of the arguments. */
#define ARGUMENTS_SIZE (1024 * 1024)

bool st_process_facts(uint32_t id, struct st_process_facts *out)
{
    int name[] = {CTL_KERN, KERN_PROC, KERN_PROC_PID, (int)id};
    struct kinfo_proc info;
    size_t size = sizeof info;
    if (sysctl(name, 4, &info, &size, NULL, 0) != 0 || size != sizeof info)
        return false;
    out->parent = (uint32_t)info.kp_eproc.e_ppid;
    out->start = (uint64_t)info.kp_proc.p_starttime.tv_sec * 1000000 +
                 (uint64_t)info.kp_proc.p_starttime.tv_usec;
    out->zombie = info.kp_proc.p_stat == SZOMB;
    return true;
}

uint64_t st_process_place(void)
{
    return st_env_posix()->clock_id(NULL);
}

/* The answer has the count of arguments, the program's path, some NULs, and the arguments. */
size_t st_process_arguments(uint32_t id, char *out, size_t size)
{
    int name[] = {CTL_KERN, KERN_PROCARGS2, (int)id};
    size_t end = ARGUMENTS_SIZE, at = sizeof(int), n = 0;
    char *all = malloc(end);
    if (all != NULL && sysctl(name, 3, all, &end, NULL, 0) == 0 && end > at) {
        at += strnlen(all + at, end - at);
        while (at < end && all[at] == '\0')
            at++;
        n = end - at < size ? end - at : size;
        memcpy(out, all + at, n);
    }
    free(all);
    return n;
}

/* A sandbox of macOS has no processes and no ids of its own. */
bool st_process_inherited(uint32_t id, const char *variable)
{
    (void)id;
    (void)variable;
    return false;
}
#endif
