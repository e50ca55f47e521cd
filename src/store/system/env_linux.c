/* env_linux.c - the operating system as struct st_env: Linux system calls. */
#include "store/system/env.h"

#include "store/system/file_io.h"
#include "store/system/group_access.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <linux/futex.h>
#include <linux/magic.h>
#include <sched.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/random.h>
#include <sys/stat.h>
#include <sys/statfs.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

#define NS_PER_S 1000000000u

#ifndef MADV_POPULATE_WRITE
#define MADV_POPULATE_WRITE 23
#endif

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
    return result((int)TEMP_FAILURE_RETRY(open(path, f, 0666)));
}

void st_file_create(const char *path)
{
    (void)mknod(path, S_IFREG | 0666, 0);
}

static int posix_close(void *ctx, int fd)
{
    (void)ctx;
    return result(close(fd));
}

static ssize_t posix_pread(void *ctx, int fd, void *buf, size_t n, uint64_t offset)
{
    (void)ctx;
    ssize_t r = TEMP_FAILURE_RETRY(pread(fd, buf, n, (off_t)offset));
    return r < 0 ? -errno : r;
}

static ssize_t posix_pwrite(void *ctx, int fd, const void *buf, size_t n, uint64_t offset)
{
    (void)ctx;
    ssize_t r = TEMP_FAILURE_RETRY(pwrite(fd, buf, n, (off_t)offset));
    return r < 0 ? -errno : r;
}

static int posix_fdatasync(void *ctx, int fd)
{
    (void)ctx;
    /* Not repeated after EINTR: a flush that reports an error may have consumed it. */
    return result(fdatasync(fd));
}

static int posix_ftruncate(void *ctx, int fd, uint64_t size)
{
    (void)ctx;
    return result(ftruncate(fd, (off_t)size));
}

static int posix_look(void *ctx, const char *path, struct st_file_info *out)
{
    (void)ctx;
    struct statx sx;
    if (statx(AT_FDCWD, path, 0, STATX_BASIC_STATS | STATX_BTIME, &sx) < 0)
        return -errno;
    *out = (struct st_file_info){
        .size = sx.stx_size,
        .inode = sx.stx_ino,
        .is_directory = S_ISDIR(sx.stx_mode),
        .changed_ns = (uint64_t)sx.stx_ctime.tv_sec * NS_PER_S + sx.stx_ctime.tv_nsec,
    };
    if ((sx.stx_mask & STATX_BTIME) != 0)
        out->birth_ns = (uint64_t)sx.stx_btime.tv_sec * NS_PER_S + sx.stx_btime.tv_nsec;
    return 0;
}

/* Omits the times. If a process asks for them, the next write also stores its time on disk (Linux
 * 6.13, multigrain timestamps). That adds a write to the flush of a segment that has room. */
static int posix_fstat(void *ctx, int fd, struct st_file_info *out)
{
    (void)ctx;
    struct statx sx;
    if (statx(fd, "", AT_EMPTY_PATH, STATX_TYPE | STATX_NLINK | STATX_INO | STATX_SIZE, &sx) < 0)
        return -errno;
    *out = (struct st_file_info){
        .size = sx.stx_size,
        .inode = sx.stx_ino,
        .is_directory = S_ISDIR(sx.stx_mode),
        .unlinked = sx.stx_nlink == 0,
    };
    return 0;
}

static int posix_stat(void *ctx, const char *path, struct st_file_info *out)
{
    int r = posix_look(ctx, path, out);
    if (r < 0)
        return r;
    struct statfs fs;
    if (statfs(path, &fs) < 0)
        return -errno;
    uint32_t id[2];
    _Static_assert(sizeof fs.f_fsid == sizeof id, "fsid is two words");
    memcpy(id, &fs.f_fsid, sizeof id);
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
    return result(renameat2(AT_FDCWD, a, AT_FDCWD, b, RENAME_EXCHANGE));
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
    int r = result(fsync(fd));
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
    struct statfs fs;
    bool in_place =
        fstatfs(fd, &fs) == 0 && (fs.f_type == EXT4_SUPER_MAGIC || fs.f_type == TMPFS_MAGIC);
    return in_place ? 0 : ST_MAP_COPIES;
}

/* Linux before 5.14 cannot tell, and answers EINVAL. */
static int posix_map_prepare(void *ctx, void *p, size_t size)
{
    (void)ctx;
    size_t before = (uintptr_t)p % (size_t)sysconf(_SC_PAGESIZE);
    int r = result(madvise((char *)p - before, before + size, MADV_POPULATE_WRITE));
    return r == -EFAULT ? -ENOSPC : 0;
}

static void posix_unmap(void *ctx, void *p, size_t size)
{
    (void)ctx;
    munmap(p, size);
}

static struct timespec timespec_of(uint64_t ns)
{
    return (struct timespec){.tv_sec = (time_t)(ns / NS_PER_S), .tv_nsec = (long)(ns % NS_PER_S)};
}

static void posix_futex_wait(void *ctx, uint32_t *word, uint32_t expected, uint64_t timeout_ns)
{
    (void)ctx;
    struct timespec t = timespec_of(timeout_ns);
    syscall(SYS_futex, word, FUTEX_WAIT, expected, &t, NULL, 0);
}

static void posix_futex_wake_all(void *ctx, uint32_t *word)
{
    (void)ctx;
    syscall(SYS_futex, word, FUTEX_WAKE, INT_MAX, NULL, NULL, 0);
}

int64_t st_clock_ns(enum st_clock_kind clock)
{
    static const clockid_t ids[] = {CLOCK_REALTIME, CLOCK_BOOTTIME, CLOCK_MONOTONIC};
    struct timespec t;
    clock_gettime(ids[clock], &t);
    return (int64_t)t.tv_sec * NS_PER_S + t.tv_nsec;
}

uint64_t st_clock_ms(enum st_clock_kind clock)
{
#ifdef ST_DEFECT_WRAPPER_CLOCK_STOPS
    clock = clock == ST_CLOCK_BOOT ? ST_CLOCK_AWAKE : clock;
#endif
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
#ifdef ST_DEFECT_CLOCK_STOPS
    return (uint64_t)st_clock_ns(ST_CLOCK_AWAKE);
#endif
    return (uint64_t)st_clock_ns(ST_CLOCK_BOOT);
}

static void posix_sleep_ns(void *ctx, uint64_t ns)
{
    (void)ctx;
    struct timespec t = timespec_of(ns);
    if (ns == 0)
        sched_yield();
    else
        nanosleep(&t, NULL);
}

static int posix_random(void *ctx, void *buf, size_t n)
{
    (void)ctx;
    return getrandom(buf, n, 0) == (ssize_t)n ? 0 : -EIO;
}

static uint32_t posix_process_id(void *ctx)
{
    (void)ctx;
    return (uint32_t)getpid();
}

/* --- which boot and which disk this is -------------------------------------------------------- */

/* Each answer of /proc is read once: a process ends with the boot, and only its children enter
 * another time name space. */

/* What this time name space adds to CLOCK_BOOTTIME; see time_namespaces(7). */
static int64_t name_space_offset_us(void)
{
    static _Thread_local char text[128];
    if (text[0] == '\0')
        (void)st_file_head("/proc/self/timens_offsets", text, sizeof text);
    char *at = strstr(text, "boottime");
    if (at == NULL)
        return 0;
    int64_t seconds = strtoll(at + strlen("boottime"), &at, 10);
    return seconds * 1000000 + strtoll(at, NULL, 10) / 1000;
}

static uint64_t posix_boot_time_us(void *ctx)
{
    (void)ctx;
    /* A pause between the two readings makes their difference larger: the smallest is right. */
    int64_t least = INT64_MAX;
    for (int i = 0; i < 4; i++) {
        int64_t up = st_clock_ns(ST_CLOCK_BOOT) / 1000;
        int64_t at = st_clock_ns(ST_CLOCK_WALL) / 1000 - up;
        least = at < least ? at : least;
    }
    least += name_space_offset_us();
    /* A machine without a battery starts at the same moment of 1970 each time. */
    return least > 1000000 ? (uint64_t)least : 0;
}

static int posix_boot_id(void *ctx, uint8_t out[16])
{
    (void)ctx;
    static _Thread_local char text[64];
    if (text[0] == '\0' && st_file_head("/proc/sys/kernel/random/boot_id", text, sizeof text) < 0)
        return -errno;
    const char *at = text;
    for (int i = 0; i < 16; i++, at += 2) {
        at += strspn(at, "-");
        if (strspn(at, "0123456789abcdef") < 2)
            return -EIO;
        out[i] = (uint8_t)strtoul((char[]){at[0], at[1], '\0'}, NULL, 16);
    }
    return 0;
}

static uint64_t posix_clock_id(void *ctx)
{
    static _Thread_local uint64_t known;
    if (known != 0)
        return known;
    uint64_t half[2] = {0, 0};
    uint8_t boot[16];
    if (posix_boot_id(ctx, boot) == 0)
        memcpy(half, boot, sizeof half);
    else
        half[0] = posix_boot_time_us(ctx) / 1000000;
    /* time_namespaces(7): CLOCK_BOOTTIME has an offset of its own in each. */
    struct stat st;
    uint64_t name_space = stat("/proc/self/ns/time", &st) == 0 ? st.st_ino : 0;
    uint64_t id = half[0] ^ (half[1] * 0x9e3779b97f4a7c15u) ^ (name_space * 0xff51afd7ed558ccdu);
    known = id != 0 ? id : 1;
    return known;
}

/* Both requests are spelled out, because common system headers lack them. */
static void volume_uuid(int fd, bool xfs, uint64_t out[2])
{
    struct {
        uint8_t size, uuid[16];
    } any = {0}; /* FS_IOC_GETFSUUID, since Linux 6.9 */
    struct {
        uint64_t before[8], uuid[2], after[4];
    } geometry = {0}; /* XFS_IOC_FSGEOMETRY_V4 */
    if (xfs && ioctl(fd, _IOR('X', 124, geometry), &geometry) == 0)
        memcpy(out, geometry.uuid, sizeof geometry.uuid);
    else if (ioctl(fd, _IOR(0x15, 0, any), &any) == 0)
        memcpy(out, any.uuid, sizeof any.uuid);
}

static bool posix_volume_id(void *ctx, const char *dir, uint64_t *out)
{
    (void)ctx;
    struct stat st;
    struct statfs fs;
    uint32_t id[2];
    uint64_t uuid[2] = {0, 0};
    int fd = open(dir, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (fd < 0)
        return false;
    if (fstat(fd, &st) == 0 && fstatfs(fd, &fs) == 0) {
        memcpy(id, &fs.f_fsid, sizeof id);
        if (id[0] == st.st_dev && id[1] == 0)
            volume_uuid(fd, fs.f_type == XFS_SUPER_MAGIC, uuid);
    }
    close(fd);
    *out = uuid[0] ^ uuid[1];
    return *out != 0;
}

const struct st_env *st_env_posix(void)
{
    static const struct st_env env = {
        .open = posix_open,
        .close = posix_close,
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
        .map_prepare = posix_map_prepare,
        .unmap = posix_unmap,
        .futex_wait = posix_futex_wait,
        .futex_wake_all = posix_futex_wake_all,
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
