/*
 * access_time.h - tells whether any program has read a file since Strata wrote it.
 *
 * The file gets an access time from before its modification, as a *seal*. Any read replaces such a
 * time, also under `relatime`. Only Linux lets Strata itself read without that effect.
 */
#ifndef ST_ACCESS_TIME_H
#define ST_ACCESS_TIME_H

#include <stdbool.h>
#include <stdint.h>

/* As open(2). If the system allows it, reads leave the access time alone. */
int st_open_unnoticed(const char *path, int flags);
/* Returns the seal. 0: a read or a copy may leave no trace, so a seal would prove nothing. */
int64_t st_file_seal(const char *path);
bool st_fd_is_sealed(int fd, uint64_t inode, int64_t seal_s);
/* Returns a descriptor, or -1 unless the path leads to that inode with that seal. */
int st_open_sealed(const char *path, uint64_t inode, int64_t seal_s);

#endif
