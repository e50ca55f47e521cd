/* worktree_paths.c - work trees: their roots, and what a path is called from there. */
#include "api/handle/handle.h"

#include <stdio.h>
#include <string.h>

static bool is_root(const char *dir, size_t n)
{
    static const char *const marks[] = {".git", ".strata"};
    char probe[STRATA_PATH_SIZE + 16];
    bool found = false;
    for (int i = 0; i < 2 && !found; i++) {
        (void)snprintf(probe, sizeof probe, "%.*s/%s", (int)n, dir, marks[i]);
        found = st_exists(probe);
    }
    return found;
}

bool strata_work_tree(const char *dir, char tree[STRATA_PATH_SIZE])
{
    if (!st_real_path(dir != NULL ? dir : ".", tree))
        return false;
    for (size_t n = strlen(tree); n > 0; n--) {
        bool whole = tree[n] == '\0' || tree[n] == '/';
        if (whole && is_root(tree, n)) {
            char outer[ST_PATH_SIZE], state[ST_PATH_SIZE];
            tree[n] = '\0';
            if (st_find_outer(tree, outer, state))
                strcpy(tree, outer);
            break;
        }
    }
    return true;
}

bool strata_work_tree_of(const char *file, char tree[STRATA_PATH_SIZE], char path[STRATA_PATH_SIZE])
{
    char dir[STRATA_PATH_SIZE], real[STRATA_PATH_SIZE];
    size_t n = strlen(file);
    bool found;
    if (n >= sizeof dir)
        return false;
    memcpy(dir, file, n + 1);
    /* Find the nearest directory above the file that exists. */
    do {
        n -= n > 0;
        while (n > 0 && dir[n - 1] != '/')
            n--;
        dir[n] = '\0';
        found = st_real_path(n > 0 ? dir : ".", real);
    } while (!found && n > 0);
    if (!found || !strata_work_tree(real, tree))
        return false;
    const char *below = real + strlen(tree);
    below += *below == '/';
    int size =
        snprintf(path, STRATA_PATH_SIZE, "%s%s%s", below, *below != '\0' ? "/" : "", file + n);
    return size > 0 && size < STRATA_PATH_SIZE;
}
