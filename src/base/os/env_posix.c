/* env_posix.c - the real system as struct st_env. What differs between systems: os_internal.h. */
#include "base/os/env.h"

#include "base/os/file_io.h"
#include "base/os/group_access.h"
#include "base/os/hidden_boot.h"
#include "base/os/os_internal.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <sched.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/mman.h>
#include <sys/random.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

static int result(int r)
{
    return r < 0 ? -errno : r;
}

static int posix_open(void *ctx, const char *path, int flags)
{
    (void)ctx;
    int f = O_CLOEXEC | ((flags & ST_OPEN_WRITE) != 0 ? O_RDWR : O_RDONLY);
    if ((flags & ST_OPEN_CREATE) != 0)
        f |= O_CREAT;
    if ((flags & ST_OPEN_EXCLUSIVE) != 0)
        f |= O_EXCL;
    mode_t mode = (flags & ST_OPEN_OWNER_ONLY) != 0 ? 0600 : 0666;
    return result(ST_RETRY(open(path, f, mode)));
}

static int posix_close_file(void *ctx, int fd)
{
    (void)ctx;
    return result(close(fd));
}

static ssize_t posix_pread(void *ctx, int fd, void *buf, size_t n, uint64_t offset)
{
    (void)ctx;
    ssize_t r = ST_RETRY(pread(fd, buf, n, (off_t)offset));
    return r < 0 ? -errno : r;
}

static ssize_t posix_pwrite(void *ctx, int fd, const void *buf, size_t n, uint64_t offset)
{
    (void)ctx;
    ssize_t r = ST_RETRY(pwrite(fd, buf, n, (off_t)offset));
    return r < 0 ? -errno : r;
}

static int posix_fdatasync(void *ctx, int fd)
{
    (void)ctx;
    /* Not repeated after EINTR: a flush that reports an error may have consumed it. */
    return result(st_os_flush(fd, false));
}

static int posix_ftruncate(void *ctx, int fd, uint64_t size)
{
    (void)ctx;
    return result(ftruncate(fd, (off_t)size));
}

static int posix_look(void *ctx, const char *path, struct st_file_info *out)
{
    (void)ctx;
    return result(st_os_look(path, out));
}

static int posix_fstat(void *ctx, int fd, struct st_file_info *out)
{
    (void)ctx;
    return result(st_os_fstat(fd, out));
}

static int posix_stat(void *ctx, const char *path, struct st_file_info *out)
{
    int r = posix_look(ctx, path, out);
    if (r < 0)
        return r;
    uint32_t id[2];
    if (st_os_fs_id(path, id) < 0)
        return -errno;
    out->fs_id = (uint64_t)id[0] << 32 | id[1];
    return 0;
}

static int posix_rename(void *ctx, const char *from, const char *to)
{
    (void)ctx;
    return result(rename(from, to));
}

static int posix_exchange(void *ctx, const char *a, const char *b)
{
    (void)ctx;
    return result(st_os_exchange(a, b));
}

static int posix_unlink(void *ctx, const char *path)
{
    (void)ctx;
    return result(unlink(path));
}

static int posix_mkdir(void *ctx, const char *path)
{
    (void)ctx;
    int r = result(mkdir(path, 0777));
    if (r == 0)
        st_group_follow(path); /* the views of a linked work tree lie outside the state */
    return r;
}

static int posix_rmdir(void *ctx, const char *path)
{
    (void)ctx;
    return result(rmdir(path));
}

static int posix_sync_directory(void *ctx, const char *path)
{
    (void)ctx;
    int fd = open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (fd < 0)
        return -errno;
    int r = result(st_os_flush(fd, true));
    close(fd);
    return r;
}

static int posix_list(void *ctx, const char *path, int (*visit)(void *arg, const char *name),
                      void *arg)
{
    (void)ctx;
    DIR *d = opendir(path);
    if (d == NULL)
        return -errno;
    int r = 0;
    struct dirent *e;
    errno = 0;
    while (r == 0 && (e = readdir(d)) != NULL) {
        if (strcmp(e->d_name, ".") != 0 && strcmp(e->d_name, "..") != 0)
            r = visit(arg, e->d_name);
        errno = 0;
    }
    if (r == 0 && errno != 0)
        r = -errno;
    closedir(d);
    return r;
}

static int posix_lock_try(void *ctx, int fd)
{
    (void)ctx;
    return result(flock(fd, LOCK_EX | LOCK_NB));
}

static int posix_unlock(void *ctx, int fd)
{
    (void)ctx;
    return result(flock(fd, LOCK_UN));
}

static int posix_map(void *ctx, int fd, size_t size, bool writable, void **out)
{
    (void)ctx;
    int protection = writable ? PROT_READ | PROT_WRITE : PROT_READ;
    void *p = mmap(NULL, size, protection, MAP_SHARED, fd, 0);
    if (p == MAP_FAILED)
        return -errno;
    *out = p;
    return st_os_map_kind(fd);
}

static void posix_unmap(void *ctx, void *p, size_t size)
{
    (void)ctx;
    munmap(p, size);
}

static int64_t read_ns(clockid_t clock)
{
    struct timespec t;
    clock_gettime(clock, &t);
    return st_timespec_ns(t);
}

int64_t st_clock_ns(enum st_clock_kind clock)
{
    return read_ns(st_os_clock(clock));
}

uint64_t st_clock_ms(enum st_clock_kind clock)
{
    return (uint64_t)st_clock_ns(clock) / ST_NS_PER_MS;
}

void st_sleep_ms(uint64_t ms)
{
    nanosleep(&(struct timespec){(time_t)(ms / 1000), (long)(ms % 1000) * 1000000}, NULL);
}

static uint64_t posix_wall_ms(void *ctx)
{
    (void)ctx;
    return st_clock_ms(ST_CLOCK_WALL);
}

static uint64_t posix_boot_ns(void *ctx)
{
    (void)ctx;
    return (uint64_t)st_clock_ns(ST_CLOCK_BOOT);
}

static void posix_sleep_ns(void *ctx, uint64_t ns)
{
    (void)ctx;
    struct timespec t = st_timespec_of(ns);
    if (ns == 0)
        sched_yield();
    else
        nanosleep(&t, NULL);
}

static int posix_random(void *ctx, void *buf, size_t n)
{
    (void)ctx;
    return result(getentropy(buf, n));
}

static uint32_t posix_process_id(void *ctx)
{
    (void)ctx;
    return (uint32_t)getpid();
}

/* --- which boot and which disk this is -------------------------------------------------------- */

/* Each answer is read once: a process ends with the boot, and only its children enter
 * another time name space. */

int64_t st_clock_start_us(clockid_t clock)
{
    /* A pause between the two readings makes their difference larger: the smallest is right. */
    int64_t least = INT64_MAX;
    for (int i = 0; i < 4; i++) {
        int64_t up = read_ns(clock) / 1000;
        int64_t at = st_clock_ns(ST_CLOCK_WALL) / 1000 - up;
        least = at < least ? at : least;
    }
    return least;
}

static uint64_t posix_boot_time_us(void *ctx)
{
    (void)ctx;
    int64_t at = st_os_boot_time_us();
    /* A machine without a battery starts at the same moment of 1970 each time. */
    return at > 1000000 ? (uint64_t)at : 0;
}

static int posix_boot_id(void *ctx, uint8_t out[16])
{
    (void)ctx;
    static _Thread_local char text[64];
    if (text[0] == '\0' && st_os_boot_uuid(text, sizeof text) < 0)
        return -errno;
    const char *at = text;
    for (int i = 0; i < 16; i++, at += 2) {
        at += strspn(at, "-");
        if (strspn(at, "0123456789abcdefABCDEF") < 2)
            return -EIO;
        out[i] = (uint8_t)strtoul((char[]){at[0], at[1], '\0'}, NULL, 16);
    }
    return 0;
}

static uint64_t fold_boot_id(const uint8_t boot_id[16])
{
    uint64_t half[2];
    memcpy(half, boot_id, sizeof half);
    return half[0] ^ (half[1] * 0x9e3779b97f4a7c15u);
}

/* The folded id of st_hidden_boot_learn(), for all threads. 0: none yet. */
static uint64_t learnt_boot;

void st_hidden_boot_learn(const uint8_t boot_id[16])
{
    uint64_t none = 0;
    (void)__atomic_compare_exchange_n(&learnt_boot, &none, fold_boot_id(boot_id), false,
                                      __ATOMIC_RELAXED, __ATOMIC_RELAXED);
}

static uint64_t posix_clock_id(void *ctx)
{
    static _Thread_local uint64_t known;
    if (known != 0)
        return known;

    uint8_t boot_id[16];
    uint64_t boot = posix_boot_id(ctx, boot_id) == 0
                        ? fold_boot_id(boot_id)
                        : __atomic_load_n(&learnt_boot, __ATOMIC_RELAXED);
    bool may_be_learnt = boot == 0;
    if (may_be_learnt)
        boot = posix_boot_time_us(ctx) / 1000000;

    uint64_t id = boot ^ (st_os_clock_space() * 0xff51afd7ed558ccdu);
    if (id == 0)
        id = 1;
    if (!may_be_learnt)
        known = id;
    return id;
}

static bool posix_volume_id(void *ctx, const char *dir, uint64_t *out)
{
    (void)ctx;
    uint64_t uuid[2] = {0, 0};
    st_os_volume_uuid(dir, uuid);
    *out = uuid[0] ^ uuid[1];
    return *out != 0;
}

const struct st_env *st_env_posix(void)
{
    static const struct st_env env = {
        .open = posix_open,
        .close = posix_close_file,
        .pread = posix_pread,
        .pwrite = posix_pwrite,
        .fdatasync = posix_fdatasync,
        .ftruncate = posix_ftruncate,
        .fstat = posix_fstat,
        .stat = posix_stat,
        .look = posix_look,
        .rename = posix_rename,
        .exchange = posix_exchange,
        .unlink = posix_unlink,
        .mkdir = posix_mkdir,
        .rmdir = posix_rmdir,
        .sync_directory = posix_sync_directory,
        .list = posix_list,
        .lock_try = posix_lock_try,
        .unlock = posix_unlock,
        .map = posix_map,
        .map_prepare = st_os_map_prepare,
        .unmap = posix_unmap,
        .futex_wait = st_os_futex_wait,
        .futex_wake_all = st_os_futex_wake_all,
        .wall_ms = posix_wall_ms,
        .boot_ns = posix_boot_ns,
        .sleep_ns = posix_sleep_ns,
        .random = posix_random,
        .clock_id = posix_clock_id,
        .boot_id = posix_boot_id,
        .boot_time_us = posix_boot_time_us,
        .volume_id = posix_volume_id,
        .process_id = posix_process_id,
    };
    return &env;
}
