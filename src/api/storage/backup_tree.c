/* backup_tree.c - walks, copies, sums and flushes the files of a backup. */
#include "api/storage/backup_internal.h"

#include <errno.h>
#include <libgen.h>
#include <stdio.h>

/* The checksum of a file depends on it, so it must never change. */
#define BLOCK_SIZE ((size_t)64 * 1024)

struct tree_walk {
    const char *dir;
    size_t root_size;
    st_tree_visit *visit;
    void *arg;
    struct st_fault *fault;
    enum st_code code;
};

static enum st_code walk_dir(struct tree_walk w, const char *dir);

static int walk_entry(void *arg, const char *name)
{
    struct tree_walk *w = arg;
    struct st_pathname path = st_path_in(w->dir, "%s", name);
    bool directory = st_is_directory(path.text);
    if (directory || st_is_file(path.text) || st_is_link(path.text))
        w->code = w->visit(w->arg, path.text, path.text + w->root_size + 1, directory);
    if (w->code == ST_OK && directory)
        w->code = walk_dir(*w, path.text);
    if (w->code == ST_SCAN_STOP)
        w->code = ST_OK;
    return w->code != ST_OK;
}

static enum st_code walk_dir(struct tree_walk w, const char *dir)
{
    const struct st_env *env = st_env_posix();
    w.dir = dir;
    int r = env->list(env->ctx, dir, walk_entry, &w);
    return r < 0 && r != -ENOENT ? st_fail_system(w.fault, r, "cannot list %s", dir) : w.code;
}

enum st_code st_tree_walk(const char *root, st_tree_visit *visit, void *arg, struct st_fault *fault)
{
    return walk_dir((struct tree_walk){root, strlen(root), visit, arg, fault, ST_OK}, root);
}

static void close_if_open(const int *fd)
{
    const struct st_env *env = st_env_posix();
    if (*fd >= 0)
        env->close(env->ctx, *fd);
}

enum st_code st_copy_start(const char *from, const char *to, uint64_t size, struct st_fault *fault)
{
    const struct st_env *env = st_env_posix();
    char block[BLOCK_SIZE];
    ST_AUTO(close_if_open) int in = env->open(env->ctx, from, ST_OPEN_READ);
    if (in < 0)
        return in == -ENOENT ? ST_OK : st_fail_system(fault, in, "cannot read %s", from);
    ST_AUTO(close_if_open) int out = env->open(env->ctx, to, ST_OPEN_WRITE | ST_OPEN_CREATE);
    int r = out;
    ssize_t n = 1;
    for (uint64_t at = 0; r >= 0 && n > 0; at += (uint64_t)n) {
        n = env->pread(env->ctx, in, block, size - at < BLOCK_SIZE ? size - at : BLOCK_SIZE, at);
        if (n < 0)
            return st_fail_system(fault, (int)n, "cannot read %s", from);
        r = st_write_all(env, out, block, (size_t)n, at);
    }
    return r < 0 ? st_fail_system(fault, r, "cannot write %s", to) : ST_OK;
}

struct tree_checksum {
    uint64_t *sum;
    struct st_fault *fault;
};

/* Each block is hashed together with the hash so far. */
static enum st_code sum_file(void *arg, const char *path, const char *name, bool directory)
{
    const struct tree_checksum *k = arg;
    const struct st_env *env = st_env_posix();
    char block[8 + BLOCK_SIZE];
    if (st_is_link(path))
        return st_fail(k->fault, ST_DAMAGED, "%s is a symbolic link", name);
    if (directory)
        return ST_OK;
    ST_AUTO(close_if_open) int fd = env->open(env->ctx, path, ST_OPEN_READ);
    uint64_t hash = st_checksum(name, strlen(name)), at = 0;
    ssize_t n = fd;
    while (fd >= 0 && (n = env->pread(env->ctx, fd, block + 8, BLOCK_SIZE, at)) > 0) {
        st_put_u64(block, hash);
        hash = st_checksum(block, 8 + (size_t)n);
        at += (uint64_t)n;
    }
    *k->sum += hash;
    return n < 0 ? st_fail_system(k->fault, (int)n, "cannot read %s", path) : ST_OK;
}

enum st_code st_tree_checksum(const char *root, uint64_t *sum, struct st_fault *fault)
{
    if (st_is_link(root))
        return st_fail(fault, ST_DAMAGED, "its state is a symbolic link");
    return st_tree_walk(root, sum_file, &(struct tree_checksum){sum, fault}, fault);
}

enum st_code st_path_flush(const char *path, struct st_fault *fault)
{
    const struct st_env *env = st_env_posix();
    ST_AUTO(close_if_open) int fd = env->open(env->ctx, path, ST_OPEN_READ);
    int r = fd;
    if (st_is_directory(path))
        r = env->sync_directory(env->ctx, path);
    else if (fd >= 0)
        r = env->fdatasync(env->ctx, fd);
    return r < 0 ? st_fail_system(fault, r, "cannot flush %s", path) : ST_OK;
}

static enum st_code flush_entry(void *fault, const char *path, const char *name, bool directory)
{
    (void)name, (void)directory;
    return st_path_flush(path, fault);
}

enum st_code st_tree_flush(const char *root, struct st_fault *fault)
{
    enum st_code code = st_tree_walk(root, flush_entry, fault, fault);
    return code == ST_OK ? st_path_flush(root, fault) : code;
}

bool st_parent_path(const char *path, char out[ST_PATH_SIZE])
{
    struct st_pathname copy;
    (void)snprintf(copy.text, sizeof copy.text, "%s", path);
    return st_real_path(dirname(copy.text), out);
}

enum st_code st_rename_durably(const char *from, const char *to, struct st_fault *fault)
{
    const struct st_env *env = st_env_posix();
    char parent[ST_PATH_SIZE];
    int r = st_parent_path(to, parent) ? env->rename(env->ctx, from, to) : -errno;
    return r < 0 ? st_fail_system(fault, r, "cannot move %s to %s", from, to)
                 : st_path_flush(parent, fault);
}

enum st_code st_rename_new(const char *from, const char *to, struct st_fault *fault)
{
    char parent[ST_PATH_SIZE];
    if (st_parent_path(to, parent) && st_file_link(from, to)) {
        (void)st_file_remove(from);
        return st_path_flush(parent, fault);
    }

    /* FAT and some shares have no links. There, an empty file takes the name first. */
    if (errno != EEXIST && st_file_write(to, ST_FILE_NEW, ST_STR("")))
        return st_rename_durably(from, to, fault);
    if (errno == EEXIST)
        return st_fail(fault, ST_EXISTS, "%s exists", to);
    return st_fail_system(fault, -errno, "cannot create %s", to);
}
