/* env_linux_machine.c - which boot and which disk this is, on Linux. */
#include "store/system/env_linux_machine.h"
#include "store/system/file_io.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/magic.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <sys/statfs.h>
#include <unistd.h>

/* What this time name space adds to CLOCK_BOOTTIME; see time_namespaces(7). */
static int64_t name_space_offset_us(void)
{
    char text[128];
    (void)st_file_head("/proc/self/timens_offsets", text, sizeof text);
    char *at = strstr(text, "boottime");
    if (at == NULL)
        return 0;
    int64_t seconds = strtoll(at + strlen("boottime"), &at, 10);
    return seconds * 1000000 + strtoll(at, NULL, 10) / 1000;
}

uint64_t st_machine_boot_time_us(void *ctx)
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

static int hex_digit(char c)
{
    if (c >= '0' && c <= '9')
        return c - '0';
    return c >= 'a' && c <= 'f' ? c - 'a' + 10 : -1;
}

int st_machine_boot_id(void *ctx, uint8_t out[16])
{
    (void)ctx;
    char text[64];
    ssize_t n = st_file_head("/proc/sys/kernel/random/boot_id", text, sizeof text);
    if (n < 0)
        return -errno;
    size_t digits = 0;
    memset(out, 0, 16);
    for (ssize_t i = 0; i < n && digits < 32; i++) {
        int d = hex_digit(text[i]);
        if (d >= 0) {
            out[digits / 2] = (uint8_t)(out[digits / 2] << 4 | d);
            digits++;
        }
    }
    return digits == 32 ? 0 : -EIO;
}

/* Constant for this process: it ends with the boot, and only its children enter another name
 * space. */
uint64_t st_machine_clock_id(void *ctx)
{
    static uint64_t known;
    uint64_t before = __atomic_load_n(&known, __ATOMIC_RELAXED);
    if (before != 0)
        return before;
    uint8_t boot[16];
    uint64_t half[2] = {0, 0};
    if (st_machine_boot_id(ctx, boot) == 0)
        memcpy(half, boot, sizeof half);
    else
        half[0] = st_machine_boot_time_us(ctx) / 1000000;
    /* time_namespaces(7): CLOCK_BOOTTIME has an offset of its own in each. */
    struct stat st;
    uint64_t name_space = stat("/proc/self/ns/time", &st) == 0 ? st.st_ino : 0;
    uint64_t id = half[0] ^ (half[1] * 0x9e3779b97f4a7c15u) ^ (name_space * 0xff51afd7ed558ccdu);
    id = id != 0 ? id : 1;
    __atomic_store_n(&known, id, __ATOMIC_RELAXED);
    return id;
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

bool st_machine_volume_id(void *ctx, const char *dir, uint64_t *out)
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
