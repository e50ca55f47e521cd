/*
 * find_workspace.c - finding the state of a directory. In a Git repository it is <common
 * dir>/strata: all work trees of the clone share it, and `git clean` and branch switches leave it
 * alone. Elsewhere it is <dir>/.strata. We read Git's files directly, because starting git would
 * cost more than most commands.
 */
#include "api/handle/handle.h"
#include "api/internal/home_repository.h"
#include "api/internal/ledger_home.h"

#include "base/git/git.h"
#include "base/git/git_layout.h"
#include "base/os/file_mode.h"
#include "base/os/process_sandbox.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <strings.h>

static bool join(char out[ST_PATH_SIZE], const char *a, const char *b)
{
    int n = b[0] == '/' ? snprintf(out, ST_PATH_SIZE, "%s", b)
                        : snprintf(out, ST_PATH_SIZE, "%s/%s", strcmp(a, "/") == 0 ? "" : a, b);
    return n > 0 && n < ST_PATH_SIZE;
}

/* Cuts the last name off a real path. False: it is the root. */
static bool go_up(char *path)
{
    char *slash = strrchr(path, '/');
    if (strcmp(path, "/") == 0 || slash == NULL)
        return false;
    slash[slash == path ? 1 : 0] = '\0';
    return true;
}

/* A bare repository, or somewhere inside a .git directory. */
static bool is_git_dir(const char *dir)
{
    char head[ST_PATH_SIZE], objects[ST_PATH_SIZE];
    return join(head, dir, "HEAD") && join(objects, dir, "objects") && st_is_file(head) &&
           st_is_directory(objects);
}

static bool git_dir_of(const char *dir, char out[ST_PATH_SIZE])
{
    char own[ST_PATH_SIZE];
    if (st_git_own_dir(dir, own))
        return st_git_common_dir(own, out);
    return is_git_dir(dir) && snprintf(out, ST_PATH_SIZE, "%s", dir) < ST_PATH_SIZE;
}

bool st_is_state(const char *dir)
{
    return st_is_file(st_path_in(dir, "identity").text);
}

static bool has_state(const char *dir, char state[ST_PATH_SIZE])
{
    char git[ST_PATH_SIZE];
    return (join(state, dir, ".strata") && st_is_state(state)) ||
           (git_dir_of(dir, git) && join(state, git, "strata") && st_is_state(state));
}

bool st_find_outer(const char *repository, char root[ST_PATH_SIZE], char state[ST_PATH_SIZE])
{
    const char *home = getenv("HOME");
    if (has_state(repository, state))
        return false;
    strcpy(root, repository);
    while (go_up(root))
        if (has_state(root, state))
            return home == NULL || !st_is_same_file(root, home);
    return false;
}

static enum st_code locked_out(const char *state, struct st_fault *fault)
{
    st_fail(fault, ST_NO_WORKSPACE, "cannot look into %s: it is closed to this user", state);
    return st_hint(fault, "to share a workspace, its owner runs `chgrp GROUP . && chmod g+rwxs . "
                          "&& strata doctor --fix` in its directory, with a group that you are in");
}

enum st_code st_find_state(const char *dir, bool for_init, char out[ST_PATH_SIZE],
                           struct st_fault *fault)
{
    char start[ST_PATH_SIZE], at[ST_PATH_SIZE], git[ST_PATH_SIZE];
    bool repository;
    if (!st_real_path(dir, start))
        return st_fail(fault, st_machine_failed(errno) ? ST_IO : ST_INVALID,
                       "cannot open the directory '%s': %s", dir, strerror(errno));
    strcpy(at, start);
    do {
        if (join(out, at, ".strata") && st_is_state(out))
            return ST_OK;
        if (errno == EACCES && (!for_init || strcmp(at, start) == 0))
            return locked_out(out, fault);
        strcpy(out, at); /* the directory may be a state itself */
        if (st_is_state(out))
            return ST_OK;
        repository = git_dir_of(at, git) && join(out, git, "strata");
        if (repository && st_is_state(out))
            return ST_OK;
        if (repository && errno == EACCES)
            return locked_out(out, fault);
    } while (!repository && go_up(at));
    if (repository && (for_init || st_find_outer(at, git, out)))
        return ST_OK;
    if (for_init)
        return join(out, start, ".strata")
                   ? ST_OK
                   : st_fail(fault, ST_LIMIT, "the path of '%s' is too long", dir);
    st_fail(fault, ST_NO_WORKSPACE, "no Strata workspace in %s or above", start);
    if (repository && st_is_file(st_path_in(at, ST_LEDGER_FILE).text))
        return st_hint(
            fault,
            "this project has one on its remote: join it with `strata init`, with `strata share` "
            "to get its shared files too, or in a CI job with `strata init --ephemeral`");
    return st_hint(fault, "run `strata init` in the workspace's directory");
}

/* --- the work tree ---------------------------------------------------------------------------- */

/* Equal paths need no system call. */
static bool is_same(const char *a, const char *b)
{
    return strcmp(a, b) == 0 || st_is_same_file(a, b);
}

/* If `state` is the usual state of the work tree `at`: where that tree's list of files is. `git`
 * is the tree's own Git directory, or NULL. */
static bool usual_home(const char *at, const char *git, const char *state, char home[ST_PATH_SIZE])
{
    char common[ST_PATH_SIZE];
    if (is_same(st_path_in(at, ".strata").text, state))
        return join(home, state, "views");
    if (git == NULL || !st_git_common_dir(git, common) ||
        !is_same(st_path_in(common, "strata").text, state))
        return false;

    bool is_main_tree = is_same(git, common) && !st_tree_is_confined(at);
    return is_main_tree ? join(home, state, "views") : join(home, git, "strata-views");
}

/* The same for a state elsewhere: one list for each directory that uses it. */
static bool other_home(const char *at, const char *state, char home[ST_PATH_SIZE])
{
    return snprintf(home, ST_PATH_SIZE, "%s/views/tree-%016llx", state,
                    (unsigned long long)st_checksum(at, strlen(at))) < ST_PATH_SIZE;
}

bool st_find_tree(const char *dir, const char *state, char root[ST_PATH_SIZE],
                  char home[ST_PATH_SIZE])
{
    char git[ST_PATH_SIZE], outer[ST_PATH_SIZE];
    bool found;
    strcpy(root, dir);
    do {
        bool tree = st_git_own_dir(root, git);
        if (!tree && is_git_dir(root))
            return false;
        if (usual_home(root, tree ? git : NULL, state, home))
            return true;
        bool nested = tree && st_find_outer(root, outer, home) && is_same(home, state);
        found = (tree && !nested) || (other_home(root, state, home) && st_is_directory(home));
    } while (!found && go_up(root));
    if (!found)
        strcpy(root, dir);
    /* A state that is not the usual one of any directory above. Inside a state there is no tree. */
    return !st_is_state(root) && other_home(root, state, home);
}

bool st_find_git_file(const char *root, const char *name, char out[ST_PATH_SIZE])
{
    char own[ST_PATH_SIZE];
    return st_git_own_dir(root, own) && join(out, own, name);
}

bool st_find_exclude(const char *root, char out[ST_PATH_SIZE])
{
    char own[ST_PATH_SIZE], common[ST_PATH_SIZE], info[ST_PATH_SIZE];
    if (!st_git_own_dir(root, own) || !st_git_common_dir(own, common) ||
        !join(info, common, "info") || !join(out, info, "exclude"))
        return false;
    return st_is_directory(info) || st_env_posix()->mkdir(NULL, info) == 0;
}

bool st_find_repository(const char *dir, char out[ST_PATH_SIZE])
{
    char at[ST_PATH_SIZE];
    if (!st_real_path(dir, at))
        return false;
    while (!git_dir_of(at, out))
        if (!go_up(at))
            return false;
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
    char parent[ST_PATH_SIZE], value[32];
    struct st_git git;
    struct st_fault ignored;
    struct st_group writers = st_group_of_writers(state), around = st_group_around(state);
    if (writers.bits != 0)
        return writers;

    if (!st_real_path(state, parent))
        snprintf(parent, sizeof parent, "%s", state);
    if (parent[0] == '/' && go_up(parent) && is_git_dir(parent)) {
        /* Users share the folder that they work in, and a .git that is there already inherits nothing. */
        struct st_group folder = st_group_around(parent);
        bool has_own_group = around.bits != 0 && st_group_of_writers(parent).bits != 0;
        if (folder.bits != 0 && !has_own_group && strcmp(strrchr(parent, '/'), "/.git") == 0)
            around = folder;
        if (st_git_init(&git, st_alloc_libc(), parent, &ignored) == ST_OK &&
            st_git_line(&git, args, value, sizeof value) == ST_OK)
            around.bits = shared_bits(value);
    }
    return around.bits != 0 ? around : st_group_of(state);
}

void st_repository_restrict(const char *root)
{
    struct st_pathname git_dir = st_path_in(root, ".git");
    if (st_find_group(st_path_in(git_dir.text, "strata").text).bits == 0)
        st_file_make_owner_only(git_dir.text);
}
