/* disk_space.c - see disk_space.h. */
#include "base/os/disk_space.h"

#include <sys/statvfs.h>
#include <unistd.h>

/* The default of ext4. */
#define BYTES_PER_INODE 16384

bool st_disk_has_at_most(const char *path, uint64_t bytes)
{
    struct statvfs disk;
    if (statvfs(path, &disk) != 0 || disk.f_blocks == 0)
        return false;

    /* Some file systems reserve room for root. Those that have no limit on files count none. */
    bool is_root = geteuid() == 0;
    bool has_blocks = (uint64_t)(is_root ? disk.f_bfree : disk.f_bavail) * disk.f_frsize > bytes;
    bool has_inodes =
        disk.f_files == 0 || (is_root ? disk.f_ffree : disk.f_favail) > bytes / BYTES_PER_INODE;
    return !has_blocks || !has_inodes;
}

bool st_disk_is_full(const char *path)
{
    return st_disk_has_at_most(path, 0);
}
