/* file_mode.c - see file_mode.h. */
#include "base/os/file_mode.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

bool st_file_has_executable_bit(const char *path)
{
    struct stat st;
    return lstat(path, &st) == 0 && S_ISREG(st.st_mode) && (st.st_mode & S_IXUSR) != 0;
}

void st_file_set_executable_bit(const char *path, bool is_executable)
{
    int fd = open(path, O_RDONLY | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK | O_NOCTTY);
    if (fd < 0)
        return;

    struct stat st;
    if (fstat(fd, &st) == 0 && S_ISREG(st.st_mode)) {
        mode_t plain = st.st_mode & 0666;
        mode_t for_readers = (plain & 0444) >> 2;
        (void)fchmod(fd, is_executable ? plain | for_readers : plain);
    }
    close(fd);
}

bool st_file_is_owner_only(const char *path)
{
    struct stat st;
    return lstat(path, &st) == 0 && (st.st_mode & (S_IRGRP | S_IROTH)) == 0;
}

void st_file_make_owner_only(const char *path)
{
    struct stat st;
    if (lstat(path, &st) == 0 && (st.st_mode & 077) != 0)
        (void)fchmodat(AT_FDCWD, path, st.st_mode & 0700, AT_SYMLINK_NOFOLLOW);
}

void st_file_set_mtime(const char *path, int64_t time_ns)
{
    const struct timespec times[] = {
        {.tv_nsec = UTIME_OMIT},
        {.tv_sec = time_ns / 1000000000, .tv_nsec = time_ns % 1000000000},
    };
    (void)utimensat(AT_FDCWD, path, times, AT_SYMLINK_NOFOLLOW);
}

bool st_file_has_other_names(const char *path)
{
    struct stat st;
    return lstat(path, &st) == 0 && S_ISREG(st.st_mode) && st.st_nlink > 1;
}
