/*
 * preload.c - mishaps for the commands of the soaks, through LD_PRELOAD.
 *
 *   SOAK_CLOCK_S   seconds that are added to the wall clock
 *   SOAK_CLOCKS    a file with the `shifts` of a machine's clocks; they may change at any time
 *   SOAK_DISK      a directory: no file in it grows while the file <directory>.full exists
 *   SOAK_FLUSH_MS  each fsync() and fdatasync() takes so much longer
 *   SOAK_KILL_AT   a number n: the process gets SIGKILL before its n-th write; its children do not
 *   SOAK_SEED      a number that decides what getentropy() gives, and so the id of a new replica
 */
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <signal.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

static const volatile struct {
    int64_t wall_s, boot_s;
} none, *shifts = &none;

__attribute__((constructor)) static void map_clocks(void)
{
    const char *path = getenv("SOAK_CLOCKS");
    int fd = path != NULL ? open(path, O_RDONLY) : -1;
    if (fd < 0)
        return;
    shifts = mmap(NULL, sizeof *shifts, PROT_READ, MAP_SHARED, fd, 0);
    close(fd);
}

int clock_gettime(clockid_t id, struct timespec *t)
{
    const char *shift = getenv("SOAK_CLOCK_S");
    int result = (int)syscall(SYS_clock_gettime, id, t);
    if (result == 0 && (id == CLOCK_REALTIME || id == CLOCK_REALTIME_COARSE))
        t->tv_sec += shifts->wall_s + (shift != NULL ? atol(shift) : 0);
    if (result == 0 && id == CLOCK_BOOTTIME)
        t->tv_sec += shifts->boot_s;
    return result;
}

/* TLS libraries check the dates of certificates with this. */
time_t time(time_t *out)
{
    struct timespec t;
    clock_gettime(CLOCK_REALTIME, &t);
    if (out != NULL)
        *out = t.tv_sec;
    return t.tv_sec;
}

int getentropy(void *out, size_t size)
{
    const char *seed = getenv("SOAK_SEED");
    if (seed == NULL)
        return syscall(SYS_getrandom, out, size, 0) < 0 ? -1 : 0;

    static unsigned state;
    if (state == 0)
        state = (unsigned)atol(seed);
    for (size_t i = 0; i < size; i++)
        ((unsigned char *)out)[i] = (unsigned char)rand_r(&state);
    return 0;
}

/* Whether the file cannot have a size of `end`. Sets errno. */
static bool lacks_room(int fd, off_t end)
{
    const char *disk = getenv("SOAK_DISK");
    char mark[PATH_MAX], link[32], path[PATH_MAX] = "";
    struct stat st;
    if (disk == NULL)
        return false;
    int before = errno;
    snprintf(mark, sizeof mark, "%s.full", disk);
    snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
    bool lacks = access(mark, F_OK) == 0 && readlink(link, path, sizeof path - 1) > 0 &&
                 strncmp(path, disk, strlen(disk)) == 0 && fstat(fd, &st) == 0 && end > st.st_size;
    errno = lacks ? ENOSPC : before;
    return lacks;
}

static long writes_left;

__attribute__((constructor)) static void plan_kill(void)
{
    const char *count = getenv("SOAK_KILL_AT");
    if (count == NULL)
        return;
    writes_left = atol(count);
    unsetenv("SOAK_KILL_AT");
}

static void count_write(void)
{
    if (writes_left > 0 && --writes_left == 0)
        raise(SIGKILL);
}

ssize_t write(int fd, const void *p, size_t size)
{
    count_write();
    return lacks_room(fd, LONG_MAX) ? -1 : syscall(SYS_write, fd, p, size);
}

ssize_t pwrite(int fd, const void *p, size_t size, off_t at)
{
    count_write();
    return lacks_room(fd, at + (off_t)size) ? -1 : syscall(SYS_pwrite64, fd, p, size, at);
}

ssize_t pwrite64(int fd, const void *p, size_t size, off64_t at)
{
    return pwrite(fd, p, size, at);
}

static void delay_flush(void)
{
    const char *delay_ms = getenv("SOAK_FLUSH_MS");
    if (delay_ms != NULL)
        usleep((useconds_t)atol(delay_ms) * 1000);
}

int fsync(int fd)
{
    delay_flush();
    return (int)syscall(SYS_fsync, fd);
}

int fdatasync(int fd)
{
    delay_flush();
    return (int)syscall(SYS_fdatasync, fd);
}
