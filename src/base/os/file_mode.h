/* file_mode.h - the mode, time and link count of a user's file. No function follows a symbolic link at the end. */
#ifndef ST_FILE_MODE_H
#define ST_FILE_MODE_H

#include <stdbool.h>
#include <stdint.h>

/* Whether it is a regular file with its owner's bit, which is also what Git looks at. */
bool st_file_has_executable_bit(const char *path);
/* Lets those execute a regular file who may read it, or nobody. Some file systems ignore this. */
void st_file_set_executable_bit(const char *path, bool is_executable);

/* Whether the file or directory exists, and only its owner may read it. */
bool st_file_is_owner_only(const char *path);
/* Removes the permissions of group and others. Some file systems ignore this. */
void st_file_make_owner_only(const char *path);

/* Some file systems ignore this. */
void st_file_set_mtime(const char *path, int64_t time_ns);
/* Whether it is a regular file with another hard link. */
bool st_file_has_other_names(const char *path);

#endif
