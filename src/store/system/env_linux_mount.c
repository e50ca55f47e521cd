/* env_linux_mount.c - see mount_check.h. */
#include "store/system/mount_check.h"

#include "store/system/file_io.h"

#include <fcntl.h>
#include <libgen.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/statfs.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#define FUSE_TYPE 0x65735546
#define NAME_SIZE 64

/* By f_type of statfs(2). Sandboxes also show disks of their own as 9p. */
static const struct kind {
    const char *name;
    uint32_t type;
    bool network;
} kinds[] = {
    {"NFS", 0x6969, true},         {"SMB", 0x517b, true},
    {"SMB", 0xff534d42, true},     {"SMB", 0xfe534d42, true},
    {"Ceph", 0x00c36400, true},    {"AFS", 0x5346414f, true},
    {"AFS", 0x6b414653, true},     {"Coda", 0x73757245, true},
    {"Lustre", 0x0bd00bd0, true},  {"GPFS", 0x47504653, true},
    {"GFS2", 0x01161970, true},    {"OCFS2", 0x7461636f, true},
    {"9p", 0x01021997, false},     {"vboxsf", 0x786f4256, false},
    {"prl_fs", 0x7c7c6673, false}, {"fakeowner", 0x6a656a63, false},
    {"FUSE", FUSE_TYPE, false},
};

static const struct kind *kind_of(const char *dir)
{
    struct statfs fs;
    if (statfs(dir, &fs) < 0)
        return NULL;
    for (size_t i = 0; i < sizeof kinds / sizeof kinds[0]; i++)
        if (kinds[i].type == (uint32_t)fs.f_type)
            return &kinds[i];
    return NULL;
}

/* All FUSE mounts have one f_type; the table of mounts names the program. Without it `name`
 * stays. */
static void fuse_name(const char *dir, char name[NAME_SIZE])
{
    struct stat st;
    FILE *f = stat(dir, &st) == 0 ? fopen("/proc/self/mountinfo", "re") : NULL;
    if (f == NULL)
        return;
    char device[32], *line = NULL;
    size_t size = 0;
    snprintf(device, sizeof device, " %u:%u /", major(st.st_dev), minor(st.st_dev));
    while (getline(&line, &size, f) > 0) {
        const char *type = strstr(line, " - ");
        if (type != NULL && strstr(line, device) != NULL)
            snprintf(name, NAME_SIZE, "%.*s", (int)strcspn(type + 3, " "), type + 3);
    }
    free(line);
    fclose(f);
}

static bool is_network_fuse(const char *name)
{
    static const char *const names[] = {"fuse.sshfs",   "fuse.rclone",    "fuse.s3fs",
                                        "fuse.gcsfuse", "fuse.glusterfs", "fuse.ceph-fuse",
                                        "fuse.juicefs", "fuse.gvfsd-fuse"};
    for (size_t i = 0; i < sizeof names / sizeof names[0]; i++)
        if (strcmp(name, names[i]) == 0)
            return true;
    return false;
}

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
    char copy[ST_PATH_SIZE], name[NAME_SIZE];
    snprintf(copy, sizeof copy, "%s", state);
    const char *dir = access(state, F_OK) == 0 ? state : dirname(copy);
    const struct kind *kind = kind_of(dir);
    if (kind == NULL)
        return ST_MOUNT_FIT;
    snprintf(name, sizeof name, "%s", kind->name);
    if (kind->type == FUSE_TYPE)
        fuse_name(dir, name);
    enum st_mount verdict = ST_MOUNT_UNFIT;
    if (kind->network || is_network_fuse(name)) {
        st_fail(why, ST_INVALID,
                "a network file system (%s) cannot hold the state: machines that share it lose "
                "each other's writes",
                name);
    } else if (may_write && lacks_locks_or_memory(dir)) {
        st_fail(why, ST_INVALID,
                "this file system (%s) cannot hold the state: it lacks locks or shared memory",
                name);
    } else {
        verdict = ST_MOUNT_UNSURE;
        st_fail(why, ST_OK,
                "the state is safe on this file system (%s) only if all processes use this one "
                "mount: a host or another machine that also uses it loses writes",
                name);
    }
    st_hint(why, "give each machine a state directory on a local disk (--state-dir or "
                 "STRATA_STATE_DIR), and exchange with `strata sync`");
    return verdict;
}
