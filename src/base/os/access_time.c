/* access_time.c - see access_time.h. */
#include "base/os/access_time.h"

#include "base/os/os_internal.h"

#include <fcntl.h>
#include <unistd.h>

#if defined(O_NOATIME) && !defined(ST_PORTABLE)
#define UNNOTICED O_NOATIME
#else
#define UNNOTICED 0
#endif
#define READING (O_RDONLY | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK | O_NOCTTY)

int st_open_unnoticed(const char *path, int flags)
{
    int fd = open(path, flags | UNNOTICED);
    bool is_of_other_user = fd < 0 && errno == EPERM;
    return is_of_other_user ? open(path, flags) : fd;
}

bool st_fd_is_sealed(int fd, uint64_t inode, int64_t seal_s)
{
    struct stat st;
    return fstat(fd, &st) == 0 && st.st_ino == inode && st.st_atime == seal_s &&
           st_os_records_copies(fd);
}

int64_t st_file_seal(const char *path)
{
    struct stat st;
    ST_AUTO(st_fd_close) int fd = open(path, READING);
    if (UNNOTICED == 0 || fd < 0 || !st_os_records_copies(fd) || fstat(fd, &st) < 0)
        return 0;

    char byte;
    struct timespec times[] = {{.tv_sec = st.st_mtim.tv_sec - 1}, {.tv_nsec = UTIME_OMIT}};
    int64_t seal_s = times[0].tv_sec;
    if (futimens(fd, times) < 0 || read(fd, &byte, 1) != 1)
        return 0;

    bool records_reads = !st_fd_is_sealed(fd, st.st_ino, seal_s);
    return records_reads && futimens(fd, times) == 0 ? seal_s : 0;
}

int st_open_sealed(const char *path, uint64_t inode, int64_t seal_s)
{
    int fd = seal_s != 0 ? open(path, READING) : -1;
    if (fd >= 0 && !st_fd_is_sealed(fd, inode, seal_s))
        st_fd_close(&fd);
    return fd;
}
