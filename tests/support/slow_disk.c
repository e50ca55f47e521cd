/* slow_disk.c - linked into the program with --wrap=fdatasync: while the file STRATA_SLOW_DISK exists, a
 * flush does not end. It writes a line into that file when it begins to wait. */
#include <fcntl.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

int __real_fdatasync(int fd); /* NOLINT(bugprone-reserved-identifier) */
int __wrap_fdatasync(int fd); /* NOLINT(bugprone-reserved-identifier) */

/* If SQLite is linked statically, its flushes come here too. */
static bool is_of_sqlite(int fd)
{
    char link[32], path[4096] = "";
    struct stat st;
    snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
    return (fstat(fd, &st) == 0 && S_ISDIR(st.st_mode)) ||
           (readlink(link, path, sizeof path - 1) > 0 && strstr(path, "/index-") != NULL);
}

int __wrap_fdatasync(int fd)
{
    const char *path = getenv("STRATA_SLOW_DISK");
    int file = path != NULL && !is_of_sqlite(fd) ? open(path, O_WRONLY | O_CLOEXEC) : -1;
    if (file >= 0) {
        (void)!write(file, "\n", 1);
        close(file);
        while (access(path, F_OK) == 0)
            usleep(10000);
    }
    return __real_fdatasync(fd);
}
