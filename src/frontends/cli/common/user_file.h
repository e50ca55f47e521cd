/*
 * user_file.h - small text files that belong to the user and get a block of ours: AGENTS.md,
 * info/attributes. They are read whole, and replaced by a new file beside them, so that no process
 * sees half of one.
 */
#ifndef ST_CLI_USER_FILE_H
#define ST_CLI_USER_FILE_H

#include "frontends/cli/common/cli.h"

/* Such files have a page or two. Bytes. */
#define USER_FILE_SIZE_MAX (1024 * 1024)

/* The text (see cli_format()); "" when there is no file. NULL with errno: it cannot
 * be read; ELOOP: it is a symbolic link; EFBIG: too long; EISDIR: no regular file; EINVAL: it has a
 * NUL, so is no text. */
char *user_file_read(struct cli *c, const char *path);

/* Flushed, with the mode of the file that it replaces. False with errno: that file is as it was. */
[[nodiscard]] bool user_file_replace(const char *path, const char *text);

#endif
