/* disk_room.c - see disk_room.h. */
#include "store/system/disk_room.h"

#include <sys/statvfs.h>
#include <unistd.h>

bool st_disk_is_full(const char *path)
{
    struct statvfs disk;
    if (statvfs(path, &disk) != 0 || disk.f_blocks == 0)
        return false;

    /* Some file systems reserve blocks for root. */
    return geteuid() == 0 ? disk.f_bfree == 0 : disk.f_bavail == 0;
}
