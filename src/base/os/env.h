/*
 * env.h - the operating system: files, locks, shared memory, clocks, random numbers.
 *
 * Only this folder calls the system, and only the files in os_internal.h know which one;
 * tests/project/system_calls.py checks both. The logs go through this table, so that a simulator (sim/) can
 * stand behind it, interleave processes, lose unflushed pages and fail any call. What needs no
 * simulation is a plain function: see file_io.h, process.h and this_process.h.
 *
 * Functions return 0 or a count on success and a negative errno value on failure.
 */
#ifndef ST_ENV_H
#define ST_ENV_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

#define ST_NS_PER_MS 1000000ull

enum {
    ST_OPEN_READ = 0,
    ST_OPEN_WRITE = 1,      /* read and write */
    ST_OPEN_CREATE = 2,     /* create when missing (with WRITE) */
    ST_OPEN_EXCLUSIVE = 4,  /* with CREATE: fail with -EEXIST when present */
    ST_OPEN_OWNER_ONLY = 8, /* with CREATE: the mode is 0600 */
};

/* From map(): the file system may copy on write, so that a store may need room on the disk. */
#define ST_MAP_COPIES 1

struct st_file_info {
    uint64_t size; /* bytes */
    uint64_t inode;
    uint64_t birth_ns; /* birth time, ns since 1970; 0 where the file system keeps none */
    uint64_t fs_id;    /* of the file system */
    bool is_directory;
    bool unlinked; /* fstat only: no name leads to this file any more */
    /* look only: when its bytes or names last changed, ns since 1970, in ticks of some ms; 0: not
     * known */
    uint64_t changed_ns;
};

struct st_env {
    /* Files are opened close-on-exec. Returns a descriptor >= 0. */
    int (*open)(void *ctx, const char *path, int flags);
    int (*close)(void *ctx, int fd);
    ssize_t (*pread)(void *ctx, int fd, void *buf, size_t n, uint64_t offset);
    ssize_t (*pwrite)(void *ctx, int fd, const void *buf, size_t n, uint64_t offset);
    int (*fdatasync)(void *ctx, int fd);
    int (*ftruncate)(void *ctx, int fd, uint64_t size);
    int (*fstat)(void *ctx, int fd, struct st_file_info *out);
    int (*stat)(void *ctx, const char *path, struct st_file_info *out);
    /* stat without fs_id, which is cheaper. */
    int (*look)(void *ctx, const char *path, struct st_file_info *out);
    int (*rename)(void *ctx, const char *from, const char *to); /* replaces `to` */
    /* Swaps two names atomically. -EINVAL, -ENOSYS: not on this file system. */
    int (*exchange)(void *ctx, const char *a, const char *b);
    int (*unlink)(void *ctx, const char *path);
    int (*mkdir)(void *ctx, const char *path); /* -EEXIST when present */
    int (*rmdir)(void *ctx, const char *path); /* if it is empty */
    /* Makes creations, renames and removals in this directory durable. */
    int (*sync_directory)(void *ctx, const char *path);
    /* Calls visit for each entry except "." and "..", in no order, until it returns non-zero;
     * that is then the result. */
    int (*list)(void *ctx, const char *path, int (*visit)(void *arg, const char *name), void *arg);

    /* Exclusive lock on an open file; goes away when the process dies. -EWOULDBLOCK: taken. */
    int (*lock_try)(void *ctx, int fd);
    int (*unlock)(void *ctx, int fd);

    /* Shared memory over the first `size` bytes of a file; coherent between processes. 0 or
     * ST_MAP_COPIES. */
    int (*map)(void *ctx, int fd, size_t size, bool writable, void **out);
    /* Only after ST_MAP_COPIES: gets the room for a store into these bytes. -ENOSPC: it would raise
     * SIGBUS. */
    int (*map_prepare)(void *ctx, void *p, size_t size);
    void (*unmap)(void *ctx, void *p, size_t size);
    /* Sleeps while *word == expected, at most timeout_ns. Spurious returns are fine. */
    void (*futex_wait)(void *ctx, uint32_t *word, uint32_t expected, uint64_t timeout_ns);
    void (*futex_wake_all)(void *ctx, uint32_t *word);

    uint64_t (*wall_ms)(void *ctx);                /* CLOCK_REALTIME */
    uint64_t (*boot_ns)(void *ctx);                /* CLOCK_BOOTTIME: counts suspend */
    void (*sleep_ns)(void *ctx, uint64_t ns);      /* 0: gives way to others */
    int (*random)(void *ctx, void *buf, size_t n); /* at most 256 bytes */
    /* Identifies the clock of boot_ns. Differs after a boot, and between time name spaces. */
    uint64_t (*clock_id)(void *ctx);
    int (*boot_id)(void *ctx, uint8_t out[16]); /* another value after every boot */
    /* When the kernel started, on the wall clock: the same in all its containers, until the clock
     * is set. 0: not known. */
    uint64_t (*boot_time_us)(void *ctx);
    /* Where fs_id is only a device number, which depends on the order of disks: a number from the
     * UUID of the file system. False on all other file systems. */
    bool (*volume_id)(void *ctx, const char *dir, uint64_t *out);
    uint32_t (*process_id)(void *ctx); /* for messages, and to know a forked child */

    /* Labelled point in a protocol; tests kill or stop the process here. NULL in production. */
    void (*point)(void *ctx, const char *label);
    void *ctx;
};

/* The real one. Static, never freed. */
const struct st_env *st_env_posix(void);

/* The real clocks, for file times, child processes and output. Records and terms use the table. */
enum st_clock_kind {
    ST_CLOCK_WALL,  /* since 1970 */
    ST_CLOCK_BOOT,  /* counts suspend */
    ST_CLOCK_AWAKE, /* stops during suspend */
};
int64_t st_clock_ns(enum st_clock_kind clock);
uint64_t st_clock_ms(enum st_clock_kind clock);
void st_sleep_ms(uint64_t ms);

#endif
