/* group_access.c - see group_access.h. */
#include "base/os/group_access.h"

#include "base/os/os_internal.h"

#include <dirent.h>
#include <fcntl.h>
#include <grp.h>
#include <libgen.h>
#include <limits.h>
#include <pwd.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

struct st_group st_group_of(const char *dir)
{
    struct stat st;
    if (stat(dir, &st) < 0)
        return (struct st_group){0};
    bool shared = (st.st_mode & S_ISGID) != 0 && (st.st_mode & S_IWGRP) != 0;
    return (struct st_group){st.st_gid, shared ? st.st_mode & 075 : 0};
}

struct st_group st_group_around(const char *path)
{
    char copy[PATH_MAX];
    snprintf(copy, sizeof copy, "%s", path);
    return st_group_of(dirname(copy));
}

/* A user's private group has the user's name and no other member. Without names, the numbers decide. */
static bool is_private_group(const struct stat *st)
{
    const struct passwd *user = getpwuid(st->st_uid);
    const struct group *group = getgrgid(st->st_gid);
    if (user == NULL || group == NULL)
        return st->st_gid == st->st_uid;
    for (char **member = group->gr_mem; *member != NULL; member++)
        if (strcmp(*member, user->pw_name) != 0)
            return false;
    return strcmp(group->gr_name, user->pw_name) == 0;
}

struct st_group st_group_of_writers(const char *dir)
{
    struct stat st;
    if (stat(dir, &st) < 0 || (st.st_mode & S_IWGRP) == 0)
        return (struct st_group){0};
    /* Strata sets its ACL together with the setgid bit. So one without that bit is the user's. */
    int fd = open(dir, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    bool has_users_acl = (st.st_mode & S_ISGID) == 0 && st_os_passes_on(fd, 070, false);
    close(fd);
    bool is_shared = has_users_acl || !is_private_group(&st);
    return (struct st_group){st.st_gid, is_shared ? st.st_mode & 075 : 0};
}

/* By name: to open and close a database would release SQLite's locks on it. */
static bool is_open(int at, const char *name, const struct stat *st, struct st_group group,
                    bool fix)
{
    mode_t bits = S_ISDIR(st->st_mode) ? group.bits | S_ISGID : group.bits & 066;
    mode_t needed = bits & ~(mode_t)S_IRWXO;
    if (st->st_gid == group.id && (st->st_mode & needed) == needed)
        return true;
    /* A file with a second name may also lie outside. */
    return fix && (S_ISDIR(st->st_mode) || st->st_nlink == 1) &&
           fchownat(at, name, (uid_t)-1, group.id, AT_SYMLINK_NOFOLLOW) == 0 &&
           fchmodat(at, name, (st->st_mode & 0777) | bits, AT_SYMLINK_NOFOLLOW) == 0;
}

/* Removes the permissions of group and others. A file with a second name may be the user's. */
static void close_to_others(int at, const char *name, const struct stat *st)
{
    if ((st->st_mode & 077) != 0 && (S_ISDIR(st->st_mode) || st->st_nlink == 1))
        (void)fchmodat(at, name, st->st_mode & 0700, AT_SYMLINK_NOFOLLOW);
}

/* Without a group, it closes all to other users, and the count has no meaning. */
static size_t closed_at(int at, const char *name, struct st_group group, bool fix, bool below)
{
    struct stat st;
    if (fstatat(at, name, &st, AT_SYMLINK_NOFOLLOW) < 0 || S_ISLNK(st.st_mode))
        return 0;
    bool is_shared = group.bits != 0;
    if (!is_shared)
        close_to_others(at, name, &st);

    size_t count = is_shared && !is_open(at, name, &st, group, fix);
    if (!S_ISDIR(st.st_mode))
        return count;
    int fd = openat(at, name, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
    if (fd < 0)
        return 1;
    DIR *dir = fdopendir(fd);
    if (dir == NULL) {
        close(fd);
        return 1;
    }
    if (!st_os_passes_on(fd, is_shared ? group.bits | (st.st_mode & 005) : 0, fix))
        count = 1;
    for (const struct dirent *e; below && (e = readdir(dir)) != NULL;)
        if (strcmp(e->d_name, ".") != 0 && strcmp(e->d_name, "..") != 0)
            count += closed_at(fd, e->d_name, group, fix, true);
    closedir(dir);
    return count;
}

size_t st_group_closed(const char *path, struct st_group group, bool fix)
{
    return group.bits != 0 ? closed_at(AT_FDCWD, path, group, fix, true) : 0;
}

void st_group_begin(const char *path, struct st_group group)
{
    if (group.bits != 0)
        (void)closed_at(AT_FDCWD, path, group, true, false);
}

void st_group_restrict(const char *path, struct st_group group)
{
    if (group.bits == 0)
        (void)closed_at(AT_FDCWD, path, group, true, true);
}

void st_group_follow(const char *path)
{
    st_group_begin(path, st_group_around(path));
}
