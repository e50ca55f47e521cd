/* disk_space.h - whether a disk can take more data. */
#ifndef ST_DISK_ROOM_H
#define ST_DISK_ROOM_H

#include <stdbool.h>
#include <stdint.h>

/* A failed write gives its blocks back. So a disk on which syncs fail may have this much room. Bytes. */
#define ST_DISK_NEARLY_FULL (256 * 1024ULL)
/* A disk that hovers around its limit is one event, until it has this much room. */
#define ST_DISK_RECOVERED (4 * ST_DISK_NEARLY_FULL)

/* Whether the file system of this path has no block or no inode left for this user. False if it
 * cannot tell. */
bool st_disk_is_full(const char *path);
/* The same if only so many bytes are left, or the inodes that go with them. */
bool st_disk_has_at_most(const char *path, uint64_t bytes);

#endif
