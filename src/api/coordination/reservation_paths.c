/* reservation_paths.c - turns a path, as a user gives it, into a path or pattern of the work tree. */
#include "api/handle/handle.h"

#include <errno.h>
#include <stdio.h>

/* If the path's first directory exists only at the root, the path counts from there. */
static const char *start_of(const char *tree, const char *dir, const char *given)
{
    int first = (int)strcspn(given, "/");
    bool from_root = given[first] == '/' &&
                     !st_exists(st_path_in(dir, "%.*s", first, given).text) &&
                     st_is_directory(st_path_in(tree, "%.*s", first, given).text);
    return from_root ? tree : dir;
}

/* Resolves the longest part of an absolute path that exists. Returns the rest, or NULL with errno. */
static const char *split_existing(char *path, char real[ST_PATH_SIZE])
{
    for (size_t n = strlen(path); n > 0; n--) {
        char end = path[n];
        if (end != '/' && end != '\0')
            continue;
        path[n] = '\0';
        bool found = st_real_path(path, real);
        path[n] = end;
        if (found)
            return path + n + (end == '/');
        if (st_machine_failed(errno))
            return NULL;
    }
    strcpy(real, "/");
    return path + 1;
}

/* The part of a path below the root, or NULL. */
static const char *below(const char *root, const char *path)
{
    size_t n = strcmp(root, "/") == 0 ? 0 : strlen(root);
    if (strncmp(path, root, n) != 0 || (path[n] != '/' && path[n] != '\0'))
        return NULL;
    return path + n + (path[n] == '/');
}

int strata_reserve_resolve(strata *s, const char *dir, const char *given, bool pattern,
                           char out[STRATA_PATH_SIZE])
{
    ST_ENTER(s);
    char tree[ST_PATH_SIZE], here[ST_PATH_SIZE], real[ST_PATH_SIZE];
    if (!st_real_path(dir != NULL ? dir : ".", here) || !strata_work_tree(here, tree))
        return st_lib_fail(s, ST_NOT_FOUND, "the current directory no longer exists");
    if (given[0] == '\0')
        return st_lib_fail(s, ST_INVALID, "the path is empty");
    struct st_pathname full =
        st_path_in(given[0] == '/' ? "" : start_of(tree, here, given), "%s", given);
    const char *rest = split_existing(full.text, real);
    if (rest == NULL)
        return st_lib_fail_system(s, -errno, "look up", given);
    const char *existing = below(tree, real);
    if (existing == NULL)
        return st_lib_fail(s, ST_INVALID, "'%.200s' is outside the worktree %.200s", given, tree);

    ST_AUTO(st_buf_release) struct st_buf path = st_buf_new();
    for (const char *p = existing; *p != '\0';
         p++) /* a real name, such as app/[id], is no pattern */
        st_buf_printf(&path, "%s%c", pattern && strchr("*?[{}\\", *p) != NULL ? "\\" : "", *p);
    if (path.n > 0 && (rest[0] != '\0' || st_is_directory(real)))
        st_buf_add_char(&path, '/');
    st_buf_add_text(&path, rest);
    if (path.n == 0 || path.p[path.n - 1] == '/')
        st_buf_add_text(&path, pattern ? "**" : "");
    if (path.failed)
        return st_lib_no_memory(s);
    if (snprintf(out, STRATA_PATH_SIZE, "%s", st_buf_text(&path)) >= STRATA_PATH_SIZE)
        return st_lib_fail(s, ST_LIMIT, "the path '%.80s' is too long", given);
    return STRATA_OK;
}
