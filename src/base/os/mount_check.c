/* mount_check.c - see mount_check.h. */
#include "base/os/mount_check.h"

#include "base/os/file_io.h"
#include "base/os/os_internal.h"

#include <fcntl.h>
#include <libgen.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/file.h>
#include <sys/mman.h>
#include <unistd.h>

static bool lacks_locks_or_memory(const char *dir)
{
    char path[ST_PATH_SIZE + 16];
    snprintf(path, sizeof path, "%s/.strata-XXXXXX", dir);
    int fd = mkostemp(path, O_CLOEXEC);
    if (fd < 0)
        return false;
    void *p = mmap(NULL, 1, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
    bool lacks = p == MAP_FAILED || flock(fd, LOCK_EX | LOCK_NB) < 0;
    if (p != MAP_FAILED)
        munmap(p, 1);
    close(fd);
    unlink(path);
    return lacks;
}

enum st_mount st_mount_judge(const char *state, bool may_write, struct st_fault *why)
{
    char copy[ST_PATH_SIZE], name[64];
    snprintf(copy, sizeof copy, "%s", state);
    const char *dir = access(state, F_OK) == 0 ? state : dirname(copy);
    enum st_mount verdict = st_os_mount(dir, name, sizeof name);
    if (verdict == ST_MOUNT_FIT)
        return verdict;
    if (verdict == ST_MOUNT_UNFIT) {
        st_fail(why, ST_INVALID,
                "a network file system (%s) cannot hold the state directory: machines that share "
                "it lose each other's writes",
                name);
    } else if (may_write && lacks_locks_or_memory(dir)) {
        verdict = ST_MOUNT_UNFIT;
        st_fail(why, ST_INVALID,
                "this file system (%s) cannot hold the state directory: it lacks locks or shared "
                "memory",
                name);
    } else {
        st_fail(why, ST_OK,
                "the state directory is safe on this file system (%s) only if all processes use "
                "this one mount: a host or another machine that also uses it loses writes",
                name);
    }
    st_hint(why, "give each machine a state directory on a local disk (--state-dir or "
                 "STRATA_STATE_DIR), and exchange with `strata sync`");
    return verdict;
}
