/* slow_disk.c - linked into the program with --wrap=fdatasync: while the file STRATA_SLOW_DISK exists, a
 * flush does not end. It writes a line into that file when it begins to wait. */
#include <fcntl.h>
#include <stdlib.h>
#include <unistd.h>

int __real_fdatasync(int fd);
int __wrap_fdatasync(int fd);

int __wrap_fdatasync(int fd)
{
    const char *path = getenv("STRATA_SLOW_DISK");
    int file = path != NULL ? open(path, O_WRONLY | O_CLOEXEC) : -1;
    if (file >= 0) {
        (void)!write(file, "\n", 1);
        close(file);
        while (access(path, F_OK) == 0)
            usleep(10000);
    }
    return __real_fdatasync(fd);
}
