/* disk_space.c - see disk_space.h. */
#include "base/os/disk_space.h"

#include <sys/statvfs.h>
#include <unistd.h>

bool st_disk_is_full(const char *path)
{
    struct statvfs disk;
    if (statvfs(path, &disk) != 0 || disk.f_blocks == 0)
        return false;

    /* Some file systems reserve room for root. Those that have no limit on files count none. */
    bool is_root = geteuid() == 0;
    bool has_blocks = (is_root ? disk.f_bfree : disk.f_bavail) > 0;
    bool has_inodes = disk.f_files == 0 || (is_root ? disk.f_ffree : disk.f_favail) > 0;
    return !has_blocks || !has_inodes;
}
