/*
 * find_workspace.c - finding the state of a directory. In a Git repository it is <common
 * dir>/strata: all work trees of the clone share it, and `git clean` and branch switches leave it
 * alone. Elsewhere it is <dir>/.strata. We read Git's files directly, because starting git would
 * cost more than most commands.
 */
#include "lib/base/handle.h"

#include "sync/git.h"

#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <strings.h>

static bool join(char out[ST_PATH_SIZE], const char *a, const char *b)
{
    int n = b[0] == '/' ? snprintf(out, ST_PATH_SIZE, "%s", b)
                        : snprintf(out, ST_PATH_SIZE, "%s/%s", strcmp(a, "/") == 0 ? "" : a, b);
    return n > 0 && n < ST_PATH_SIZE;
}

/* The first line of a small file without its newline. */
static bool read_line(const char *path, char out[ST_PATH_SIZE])
{
    if (st_file_head(path, out, ST_PATH_SIZE) <= 0)
        return false;
    out[strcspn(out, "\r\n")] = '\0';
    return true;
}

/* gitrepository-layout(5): a work tree's .git file names its git directory, and the file
 * commondir there names the one that all work trees share. */
static bool common_dir(const char *git_dir, char out[ST_PATH_SIZE])
{
    char path[ST_PATH_SIZE], line[ST_PATH_SIZE], joined[ST_PATH_SIZE];
    if (!join(path, git_dir, "commondir"))
        return false;
    if (!read_line(path, line))
        return snprintf(out, ST_PATH_SIZE, "%s", git_dir) < ST_PATH_SIZE;
    return join(joined, git_dir, line) && st_real_path(joined, out);
}

/* A bare repository, or somewhere inside a .git directory. */
static bool is_git_dir(const char *dir)
{
    char head[ST_PATH_SIZE], objects[ST_PATH_SIZE];
    return join(head, dir, "HEAD") && join(objects, dir, "objects") && st_is_file(head) &&
           st_is_directory(objects);
}

/* The git directory of the work tree `dir` itself, before its common directory is looked up. */
static bool own_git_dir(const char *dir, char out[ST_PATH_SIZE])
{
    static const char prefix[] = "gitdir: ";
    char path[ST_PATH_SIZE], line[ST_PATH_SIZE];
    if (!join(path, dir, ".git"))
        return false;
    if (st_is_directory(path))
        return snprintf(out, ST_PATH_SIZE, "%s", path) < ST_PATH_SIZE;
    return st_is_file(path) && read_line(path, line) &&
           strncmp(line, prefix, sizeof prefix - 1) == 0 &&
           join(out, dir, line + sizeof prefix - 1);
}

static bool git_dir_of(const char *dir, char out[ST_PATH_SIZE])
{
    char own[ST_PATH_SIZE];
    if (own_git_dir(dir, own))
        return common_dir(own, out);
    return is_git_dir(dir) && snprintf(out, ST_PATH_SIZE, "%s", dir) < ST_PATH_SIZE;
}

static bool has_state(const char *state)
{
    char path[ST_PATH_SIZE];
    return join(path, state, "identity") && st_is_file(path);
}

/* Looks in one directory. *candidate: where the state would be, if this is a repository. */
static bool look_in(const char *dir, char candidate[ST_PATH_SIZE], bool *repository)
{
    char git[ST_PATH_SIZE];
    *repository = false;
    if (join(candidate, dir, ".strata") && has_state(candidate))
        return true;
    /* The directory is a state directory itself. */
    if (has_state(dir) && snprintf(candidate, ST_PATH_SIZE, "%s", dir) < ST_PATH_SIZE)
        return true;
    *repository = git_dir_of(dir, git) && join(candidate, git, "strata");
    return *repository && has_state(candidate);
}

enum st_code st_find_state(const char *dir, bool for_init, char out[ST_PATH_SIZE],
                           struct st_fault *fault)
{
    char at[PATH_MAX], candidate[ST_PATH_SIZE];
    if (!st_real_path(dir, at))
        return st_fail(fault, ST_INVALID, "cannot open the directory '%s': %s", dir,
                       strerror(errno));
    char start[PATH_MAX];
    strcpy(start, at);
    for (;;) {
        bool repository;
        bool found = look_in(at, candidate, &repository);
        if (found || (repository && for_init)) {
            strcpy(out, candidate);
            return ST_OK;
        }
        char *slash = strrchr(at, '/');
        if (repository || strcmp(at, "/") == 0 || slash == NULL)
            break;
        slash[slash == at ? 1 : 0] = '\0';
    }
    if (for_init)
        return join(out, start, ".strata")
                   ? ST_OK
                   : st_fail(fault, ST_LIMIT, "the path of '%s' is too long", dir);
    st_fail(fault, ST_NO_WORKSPACE, "no Strata workspace in %s or above", start);
    return st_hint(fault, "run `strata init` in the workspace's directory");
}

/* --- the work tree ---------------------------------------------------------------------------- */

/* If `state` is the usual state of the work tree `at`: where that tree's list of files is. */
static bool usual_home(const char *at, const char *state, char home[ST_PATH_SIZE])
{
    char path[ST_PATH_SIZE], own[ST_PATH_SIZE], common[ST_PATH_SIZE], theirs[ST_PATH_SIZE];
    if (join(path, at, ".strata") && st_is_same_file(path, state))
        return join(home, state, "views");
    if (!own_git_dir(at, own) || !common_dir(own, common) || !join(theirs, common, "strata") ||
        !st_is_same_file(theirs, state))
        return false;
    return st_is_same_file(own, common) ? join(home, state, "views")
                                        : join(home, own, "strata-views");
}

/* The same for a state elsewhere: one list for each directory that uses it. */
static bool other_home(const char *at, const char *state, char home[ST_PATH_SIZE])
{
    return snprintf(home, ST_PATH_SIZE, "%s/views/tree-%016llx", state,
                    (unsigned long long)st_checksum(at, strlen(at))) < ST_PATH_SIZE;
}

enum st_code st_find_tree(const char *dir, const char *state, char root[ST_PATH_SIZE],
                          char home[ST_PATH_SIZE])
{
    char at[PATH_MAX], git[ST_PATH_SIZE];
    if (!st_real_path(dir, at))
        return ST_NOT_FOUND;
    for (;;) {
        bool tree = own_git_dir(at, git);
        if (!tree && is_git_dir(at))
            return ST_NOT_FOUND;
        if (usual_home(at, state, home))
            return snprintf(root, ST_PATH_SIZE, "%s", at) < ST_PATH_SIZE ? ST_OK : ST_LIMIT;
        if (tree || (other_home(at, state, home) && st_is_directory(home)))
            break;
        char *slash = strrchr(at, '/');
        if (slash == NULL || strcmp(at, "/") == 0) {
            if (!st_real_path(dir, at))
                return ST_NOT_FOUND;
            break;
        }
        slash[slash == at ? 1 : 0] = '\0';
    }
    /* A state that is not the usual one of any directory above. Inside a state there is no tree. */
    if (has_state(at) || !other_home(at, state, home))
        return ST_NOT_FOUND;
    return snprintf(root, ST_PATH_SIZE, "%s", at) < ST_PATH_SIZE ? ST_OK : ST_LIMIT;
}

bool st_find_index(const char *root, char out[ST_PATH_SIZE])
{
    char own[ST_PATH_SIZE];
    return own_git_dir(root, own) && join(out, own, "index");
}

bool st_find_exclude(const char *root, char out[ST_PATH_SIZE])
{
    char own[ST_PATH_SIZE], common[ST_PATH_SIZE], info[ST_PATH_SIZE];
    if (!own_git_dir(root, own) || !common_dir(own, common) || !join(info, common, "info") ||
        !join(out, info, "exclude"))
        return false;
    return st_is_directory(info) || st_env_posix()->mkdir(NULL, info) == 0;
}

bool st_find_repository(const char *dir, char out[ST_PATH_SIZE])
{
    char at[PATH_MAX];
    if (!st_real_path(dir, at))
        return false;
    while (!git_dir_of(at, out)) {
        char *slash = strrchr(at, '/');
        if (strcmp(at, "/") == 0 || slash == NULL)
            return false;
        slash[slash == at ? 1 : 0] = '\0';
    }
    return true;
}

/* --- the group -------------------------------------------------------------------------------- */

/* A value of core.sharedRepository, git-config(1). */
static mode_t shared_bits(const char *value)
{
    static const struct {
        const char *word;
        mode_t bits;
    } words[] = {{"group", 070}, {"true", 070},  {"yes", 070},       {"on", 070}, {"1", 070},
                 {"all", 075},   {"world", 075}, {"everybody", 075}, {"2", 075}};
    for (size_t i = 0; i < sizeof words / sizeof words[0]; i++)
        if (strcasecmp(value, words[i].word) == 0)
            return words[i].bits;
    mode_t bits = (mode_t)strtoul(value, NULL, 8) & 066;
    return bits | (bits & 044) >> 2;
}

struct st_group st_find_group(const char *state)
{
    static const char *const args[] = {"config", "core.sharedRepository", NULL};
    char up[ST_PATH_SIZE], parent[PATH_MAX], value[32];
    struct st_git git;
    struct st_fault ignored;
    struct st_group own = st_group_of(state), around = st_group_around(state);
    if (join(up, state, "..") && st_real_path(up, parent) && is_git_dir(parent) &&
        st_git_init(&git, st_alloc_libc(), parent, &ignored) == ST_OK &&
        st_git_line(&git, args, value, sizeof value) == ST_OK)
        around.bits = shared_bits(value);
    return own.bits != 0 ? own : around;
}
