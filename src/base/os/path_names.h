/*
 * path_names.h - whether two paths name the same file, which need not exist.
 *
 * macOS, and its files in a container, take `é` as one character or as two for the same name. Most
 * of their file systems also ignore case. `root` is an existing directory, such as the work tree:
 * its file system decides. The paths are compared as text, so resolve links first.
 */
#ifndef ST_PATH_NAMES_H
#define ST_PATH_NAMES_H

#include "base/os/file_io.h"

/* Asks the system only if the two differ in nothing but case and composition. */
bool st_path_same(const char *root, const char *a, const char *b);
/* Whether `path` is the file or folder `name`, or is below it. A final slash makes no difference; "./" covers all. */
bool st_path_covers(const char *root, const char *name, const char *path);
bool st_ignores_case(const char *dir);
/* Equal for all paths that are the same on any file system. */
uint32_t st_path_hash(const char *path);
/* One spelling for all paths that are the same: composed, and in lower case if the file system ignores
 * case. Elsewhere, and if it is not UTF-8, `path` itself. It suits glob patterns too. */
struct st_pathname st_path_key(const char *root, const char *path);
/* `path` below `root` with `é` as one character, if that spelling finds the file too. Git does the
 * same on macOS, so that copies on Linux agree on the name. */
struct st_pathname st_path_composed(const char *root, const char *path);

enum st_spelling {
    ST_SPELLING_COMPOSED,
    ST_SPELLING_DECOMPOSED,
    ST_SPELLING_LOWER_CASE,
    ST_SPELLINGS
};

bool st_path_is_ascii(const char *path);
/* `path` in that spelling, if the file system takes it for the same. An ASCII path stays as it is. */
struct st_pathname st_path_spelled(const char *root, const char *path, enum st_spelling spelling);

#endif
