/* file_flush.c - see file_flush.h. */
#include "base/os/file_flush.h"

#include "base/os/os_internal.h"

#include <fcntl.h>
#include <stdio.h>

/* A worktree and the folders that it links to lie on a few file systems. */
#define FILE_SYSTEMS_MAX 8

struct flush {
    bool is_together, has_failed;
    struct st_pathname folder; /* of the previous path */
    size_t count;
    dev_t devices[FILE_SYSTEMS_MAX];
    int fds[FILE_SYSTEMS_MAX]; /* one open file on each device */
};

/* Leaves the wait to st_os_flush_file_system(), for which it takes the first descriptor of each device. */
static void flush_later(struct flush *flush, int *fd)
{
    struct stat info;
    if (fstat(*fd, &info) < 0)
        return;

    st_os_flush_prepare(*fd);
    for (size_t i = 0; i < flush->count; i++)
        if (flush->devices[i] == info.st_dev)
            return;

    flush->devices[flush->count] = info.st_dev;
    flush->fds[flush->count++] = *fd;
    *fd = -1;
}

/* False: nothing has that name. */
static bool flush_one(struct flush *flush, const char *path)
{
    ST_AUTO(st_fd_close) int fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK | O_NOCTTY);
    if (fd < 0 && (errno == ENOENT || errno == ENOTDIR))
        return false;

    if (fd < 0)
        flush->has_failed = true;
    else if (flush->is_together && flush->count < FILE_SYSTEMS_MAX)
        flush_later(flush, &fd);
    else
        flush->has_failed |= st_os_flush(fd, true) < 0;
    return true;
}

/* A removed file may have gone with its folders. Then the first folder that is left records that. */
static void flush_name(struct flush *flush, struct st_pathname path)
{
    if (!st_path_cut_name(path.text) || strcmp(path.text, flush->folder.text) == 0)
        return;

    flush->folder = path;
    while (!flush_one(flush, path.text) && st_path_cut_name(path.text))
        continue;
}

bool st_paths_flush(struct st_str paths)
{
    size_t count = 0;
    for (struct st_str rest = paths; rest.n > 0; count++)
        (void)st_take_until(&rest, '\0');

    struct flush flush = {.is_together = count >= ST_FLUSH_TOGETHER_MIN};
    while (paths.n > 0) {
        struct st_pathname path;
        (void)snprintf(path.text, sizeof path.text, "%s", st_take_until(&paths, '\0').p);
        (void)flush_one(&flush, path.text);
        flush_name(&flush, path);
    }

    for (size_t i = 0; i < flush.count; i++) {
        flush.has_failed |= st_os_flush_file_system(flush.fds[i]) < 0;
        st_fd_close(&flush.fds[i]);
    }
    return !flush.has_failed;
}
