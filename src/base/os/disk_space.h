/* disk_space.h - whether a disk can take more data. */
#ifndef ST_DISK_ROOM_H
#define ST_DISK_ROOM_H

#include <stdbool.h>

/* Whether the file system of this path has no block or no inode left for this user. False if it
 * cannot tell. */
bool st_disk_is_full(const char *path);

#endif
