/*
 * folding_disk.c - a FUSE file system that treats names as APFS does by default.
 *
 *   folding_disk BACKING_FOLDER MOUNT_POINT
 *
 * Names that differ only in case or in Unicode normalisation find the same file. A listing has the spelling that
 * created the file. SIGTERM unmounts it. folding_disk.bash builds and starts it.
 */
#define _GNU_SOURCE
#define FUSE_USE_VERSION 31

#include <dirent.h>
#include <errno.h>
#include <fuse.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <utf8proc.h>

struct name {
    char text[PATH_MAX];
};

/* --- names ------------------------------------------------------------------------------------ */

static struct name key_of(const char *name)
{
    struct name key;
    uint8_t *folded = NULL;
    (void)utf8proc_map((const uint8_t *)name, 0, &folded,
                       UTF8PROC_NULLTERM | UTF8PROC_DECOMPOSE | UTF8PROC_CASEFOLD);
    snprintf(key.text, sizeof key.text, "%s", folded != NULL ? (char *)folded : name);
    free(folded);
    return key;
}

static struct name joined(struct name folder, const char *name)
{
    size_t size = strlen(folder.text);
    snprintf(folder.text + size, sizeof folder.text - size, "/%s", name);
    return folder;
}

/* A name that the folder lacks keeps its spelling. */
static struct name look_up(struct name folder, const char *name)
{
    struct name found = joined(folder, name);
    struct stat status;
    DIR *listing = lstat(found.text, &status) != 0 ? opendir(folder.text) : NULL;
    if (listing == NULL)
        return found;

    struct name key = key_of(name);
    for (struct dirent *entry = readdir(listing); entry != NULL; entry = readdir(listing))
        if (strcmp(key_of(entry->d_name).text, key.text) == 0)
            found = joined(folder, entry->d_name);
    closedir(listing);
    return found;
}

static struct name backing_folder;

static struct name stored(const char *path)
{
    struct name found = backing_folder, parts = joined((struct name){""}, path);
    for (char *part = strtok(parts.text, "/"); part != NULL; part = strtok(NULL, "/"))
        found = look_up(found, part);
    return found;
}

/* --- operations ------------------------------------------------------------------------------- */

static int answer(ssize_t result)
{
    return result < 0 ? -errno : (int)result;
}

static int on_getattr(const char *path, struct stat *out, struct fuse_file_info *file)
{
    return answer(file != NULL ? fstat((int)file->fh, out) : lstat(stored(path).text, out));
}

static int on_readdir(const char *path, void *out, fuse_fill_dir_t fill, off_t offset,
                      struct fuse_file_info *file, enum fuse_readdir_flags flags)
{
    DIR *listing = opendir(stored(path).text);
    if (listing == NULL)
        return -errno;

    for (struct dirent *entry = readdir(listing); entry != NULL; entry = readdir(listing)) {
        struct stat status = {.st_ino = entry->d_ino, .st_mode = DTTOIF(entry->d_type)};
        fill(out, entry->d_name, &status, 0, 0);
    }
    return answer(closedir(listing));
}

static int on_create(const char *path, mode_t mode, struct fuse_file_info *file)
{
    int fd = open(stored(path).text, file->flags, mode);
    file->fh = (uint64_t)fd;
    return fd < 0 ? -errno : 0;
}

static int on_open(const char *path, struct fuse_file_info *file)
{
    return on_create(path, 0, file);
}

static int on_read(const char *path, char *out, size_t size, off_t at, struct fuse_file_info *file)
{
    return answer(pread((int)file->fh, out, size, at));
}

static int on_write(const char *path, const char *bytes, size_t size, off_t at,
                    struct fuse_file_info *file)
{
    return answer(pwrite((int)file->fh, bytes, size, at));
}

static int on_release(const char *path, struct fuse_file_info *file)
{
    return answer(close((int)file->fh));
}

static int on_truncate(const char *path, off_t size, struct fuse_file_info *file)
{
    return answer(file != NULL ? ftruncate((int)file->fh, size)
                               : truncate(stored(path).text, size));
}

static int on_chmod(const char *path, mode_t mode, struct fuse_file_info *file)
{
    return answer(chmod(stored(path).text, mode));
}

static int on_utimens(const char *path, const struct timespec times[2], struct fuse_file_info *file)
{
    return answer(utimensat(AT_FDCWD, stored(path).text, times, AT_SYMLINK_NOFOLLOW));
}

static int on_rename(const char *from, const char *to, unsigned flags)
{
    struct name source = stored(from), target = stored(to);
    bool changes_spelling = strcmp(source.text, target.text) == 0;
    if (changes_spelling) {
        *strrchr(target.text, '/') = '\0';
        target = joined(target, strrchr(to, '/') + 1);
    }
    return answer(renameat2(AT_FDCWD, source.text, AT_FDCWD, target.text, flags));
}

static int on_link(const char *from, const char *to)
{
    return answer(link(stored(from).text, stored(to).text));
}

static int on_symlink(const char *target, const char *path)
{
    return answer(symlink(target, stored(path).text));
}

static int on_readlink(const char *path, char *out, size_t room)
{
    ssize_t size = readlink(stored(path).text, out, room - 1);
    if (size < 0)
        return -errno;
    out[size] = '\0';
    return 0;
}

static int on_unlink(const char *path)
{
    return answer(unlink(stored(path).text));
}

static int on_mkdir(const char *path, mode_t mode)
{
    return answer(mkdir(stored(path).text, mode));
}

static int on_rmdir(const char *path)
{
    return answer(rmdir(stored(path).text));
}

/* The kernel takes each spelling for another file, so it must cache nothing. */
static void *on_init(struct fuse_conn_info *connection, struct fuse_config *config)
{
    config->entry_timeout = 0;
    config->negative_timeout = 0;
    config->attr_timeout = 0;
    config->use_ino = true;
    config->hard_remove = true;
    return NULL;
}

static const struct fuse_operations operations = {
    .getattr = on_getattr,
    .readdir = on_readdir,
    .create = on_create,
    .open = on_open,
    .read = on_read,
    .write = on_write,
    .release = on_release,
    .truncate = on_truncate,
    .chmod = on_chmod,
    .utimens = on_utimens,
    .rename = on_rename,
    .link = on_link,
    .symlink = on_symlink,
    .readlink = on_readlink,
    .unlink = on_unlink,
    .mkdir = on_mkdir,
    .rmdir = on_rmdir,
    .init = on_init,
};

int main(int argc, char **argv)
{
    if (argc != 3 || realpath(argv[1], backing_folder.text) == NULL) {
        fputs("usage: folding_disk BACKING_FOLDER MOUNT_POINT\n", stderr);
        return 2;
    }

    umask(0);
    char *in_foreground_with_one_thread[] = {argv[0], "-f", "-s", argv[2], NULL};
    return fuse_main(4, in_foreground_with_one_thread, &operations, NULL);
}
