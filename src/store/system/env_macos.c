/*
 * env_macos.c - the calls that only macOS has. See os_internal.h.
 *
 * This file has never run. So each call cites the words of Apple's manual or headers that it relies on.
 */
#ifdef __APPLE__
#include "store/system/os_internal.h"
#include "store/system/this_process.h"

#include <fcntl.h>
#include <mach-o/dyld.h>
#include <sys/attr.h>
#include <sys/mount.h>
#include <sys/sysctl.h>
#include <unistd.h>

/* --- files ------------------------------------------------------------------------------------ */

/* fsync(2) leaves the data in the drive's cache. fcntl(2), F_FULLFSYNC: "Does the same thing as
 * fsync(2) then asks the drive to flush all buffered data to the permanent storage device". Some file
 * systems lack it. After any other error, a second flush could hide the loss. */
int st_os_flush(int fd, bool all)
{
    (void)all;
    if (fcntl(fd, F_FULLFSYNC) != -1)
        return 0;
    return errno == ENOTSUP || errno == ENOTTY || errno == EINVAL ? fsync(fd) : -1;
}

/* rename(2), RENAME_SWAP: "On file systems that support it [...], it will cause the source and target
 * to be atomically swapped." */
int st_os_exchange(const char *a, const char *b)
{
    int r = renamex_np(a, b, RENAME_SWAP);
    if (r < 0 && errno == ENOTSUP)
        errno = EINVAL;
    return r;
}

/* <sys/stat.h>, st_birthtimespec: "time of file creation(birth)". */
static int describe(const struct stat *st, struct st_file_info *out)
{
    *out = (struct st_file_info){
        .size = (uint64_t)st->st_size,
        .inode = st->st_ino,
        .is_directory = S_ISDIR(st->st_mode),
        .unlinked = st->st_nlink == 0,
        .changed_ns = (uint64_t)st_timespec_ns(st->st_ctim),
        .birth_ns = (uint64_t)st_timespec_ns(st->st_birthtimespec),
    };
    return 0;
}

int st_os_look(const char *path, struct st_file_info *out)
{
    struct stat st;
    return stat(path, &st) < 0 ? -1 : describe(&st, out);
}

int st_os_fstat(int fd, struct st_file_info *out)
{
    struct stat st;
    return fstat(fd, &st) < 0 ? -1 : describe(&st, out);
}

/* There are no POSIX ACLs, so the umask decides. */
bool st_os_passes_on(int fd, mode_t bits, bool fix)
{
    (void)fd, (void)bits, (void)fix;
    return false;
}

/* --- file systems ----------------------------------------------------------------------------- */

/* <sys/mount.h>, f_fsid: "file system id". It may change at a restart; then the UUID decides. */
int st_os_fs_id(const char *path, uint32_t out[2])
{
    struct statfs fs;
    if (statfs(path, &fs) < 0)
        return -1;
    memcpy(out, &fs.f_fsid, 2 * sizeof *out);
    return 0;
}

/* getattrlist(2), ATTR_VOL_UUID: "A uuid_t containing the file system UUID". */
void st_os_volume_uuid(const char *dir, uint64_t out[2])
{
    struct statfs fs;
    struct attrlist wanted = {.bitmapcount = ATTR_BIT_MAP_COUNT,
                              .volattr = ATTR_VOL_INFO | ATTR_VOL_UUID};
    struct {
        uint32_t size;
        uint8_t uuid[16];
    } got = {0};
    if (statfs(dir, &fs) == 0 && getattrlist(fs.f_mntonname, &wanted, &got, sizeof got, 0) == 0)
        memcpy(out, got.uuid, sizeof got.uuid);
}

/* <sys/mount.h>, MNT_LOCAL: "filesystem is stored locally". */
enum st_mount st_os_mount(const char *dir, char *name, size_t size)
{
    struct statfs fs;
    if (statfs(dir, &fs) < 0)
        return ST_MOUNT_FIT;
    snprintf(name, size, "%s", fs.f_fstypename);
    if (strcasestr(name, "fuse") != NULL || strcasestr(name, "virtio") != NULL)
        return ST_MOUNT_UNSURE;
    return (fs.f_flags & MNT_LOCAL) != 0 ? ST_MOUNT_FIT : ST_MOUNT_UNFIT;
}

/* --- clocks, the boot and this process -------------------------------------------------------- */

/* clock_gettime(3): unlike on Linux, CLOCK_MONOTONIC "will continue to increment while the system is
 * asleep". CLOCK_UPTIME_RAW "does not increment while the system is asleep". */
clockid_t st_os_clock(enum st_clock_kind clock)
{
    static const clockid_t ids[] = {CLOCK_REALTIME, CLOCK_MONOTONIC, CLOCK_UPTIME_RAW};
    return ids[clock];
}

/* All processes have the same clocks. */
uint64_t st_os_clock_space(void)
{
    return 0;
}

int64_t st_os_clock_offset_us(void)
{
    return 0;
}

/* The source is Apple's kernel, not its manual. bsd/kern/kern_sysctl.c declares a read-only string:
 * "SYSCTL_STRING(_kern, OID_AUTO, bootsessionuuid, CTLFLAG_RD". If a sandbox denies it, the time of
 * the boot serves, as on Linux without /proc. */
int st_os_boot_uuid(char *text, size_t size)
{
    return sysctlbyname("kern.bootsessionuuid", text, &size, NULL, 0);
}

void st_os_process_name(const char *name)
{
    (void)name;
}

/* dyld(3): "_NSGetExecutablePath() copies the path of the main executable into the buffer buf." */
bool st_program_path(char out[ST_PATH_SIZE])
{
    char given[ST_PATH_SIZE];
    uint32_t size = sizeof given;
    return _NSGetExecutablePath(given, &size) == 0 && st_real_path(given, out);
}

#endif
