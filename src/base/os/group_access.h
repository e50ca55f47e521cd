/*
 * group_access.h - files that the users of one group share.
 *
 * Each directory of a shared state has the setgid bit and a default ACL (acl(5)). The kernel then
 * gives every new file the group and its permissions, whatever the umask is, in the step that
 * creates it. So the code that creates files knows nothing of groups, and a killed process leaves
 * no file that locks out the others.
 *
 * A state without a group is its owner's alone. Its directory has the mode 0700, which protects all
 * below it, and the same kind of ACL gives new files the mode 0600.
 *
 * `bits` are the permissions of group and others, as a directory has them: 070, 075, 050.
 */
#ifndef ST_GROUP_ACCESS_H
#define ST_GROUP_ACCESS_H

#include <stdbool.h>
#include <stddef.h>
#include <sys/types.h>

struct st_group {
    gid_t id;
    mode_t bits; /* 0: not shared */
};

/* A directory is shared if it has the setgid bit and its group may write. */
struct st_group st_group_of(const char *dir);
/* The same of the directory that holds `path`. */
struct st_group st_group_around(const char *path);
/* The group that may write to `dir`, with or without the setgid bit, unless it is the owner's private group and no ACL names others. */
struct st_group st_group_of_writers(const char *dir);

/* Counts the files and directories at and below `path` that are closed to the group, or whose new
 * files would be. With `fix` it first opens those that it may. It follows no symbolic link. */
size_t st_group_closed(const char *path, struct st_group group, bool fix);
/* Opens a new file or directory to the group, but nothing that lies in it. */
void st_group_begin(const char *path, struct st_group group);
/* The same, if the directory that holds it is shared. */
void st_group_follow(const char *path);
/* If there is no group, closes all at and below `path` to other users, as far as it may. */
void st_group_restrict(const char *path, struct st_group group);

#endif
