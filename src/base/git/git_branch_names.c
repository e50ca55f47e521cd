/* git_branch_names.c - see git_branch_names.h. */
#include "base/git/git_branch_names.h"

#include "base/util/text_scan.h"

#include <stdio.h>
#include <stdlib.h>

#define USUAL_PREFIX "strata/"

static bool is_packed(const char *common, const char *ref)
{
    char line_end[ST_PATH_SIZE + sizeof " \n"];
    (void)snprintf(line_end, sizeof line_end, " %s\n", ref);
    char *packed = st_file_read(st_path_in(common, "packed-refs").text, SIZE_MAX / 2, NULL);
    bool is_found = packed != NULL && strstr(packed, line_end) != NULL;
    free(packed);
    return is_found;
}

/* Git's files answer in the usual case, without a process. */
static bool has_ref(const char *tree, const char *ref)
{
    char own[ST_PATH_SIZE];
    char common[ST_PATH_SIZE];
    if (!st_git_own_dir(tree, own) || !st_git_common_dir(own, common))
        return false;
    if (!st_git_has_reftable(common))
        return st_is_file(st_path_in(common, "%s", ref).text) || is_packed(common, ref);

    struct st_git git;
    struct st_fault fault;
    st_git_init_at(&git, ST_GIT_FOR_LANDING, tree, &fault);
    return st_git_has_commit(&git, ref);
}

const char *st_git_branch_prefix(const char *tree, const char *remote)
{
    struct st_pathname ref = {"refs/heads/strata"};
    if (remote != NULL)
        ref = st_path_in("refs/remotes", "%s/strata", remote);
    return has_ref(tree, ref.text) ? ST_GIT_OTHER_PREFIX : USUAL_PREFIX;
}

/* A task keeps its branch if the user removes the branch `strata`. */
void st_git_task_branch(const char *tree, const char *task, char *out, size_t size)
{
    bool has_other =
        has_ref(tree, st_path_in("refs/heads", ST_GIT_OTHER_PREFIX "task-%s", task).text);
    const char *prefix = has_other ? ST_GIT_OTHER_PREFIX : st_git_branch_prefix(tree, NULL);
    (void)snprintf(out, size, "%stask-%s", prefix, task);
}

bool st_git_take_own_branch(struct st_str *name, const char *kind)
{
    struct st_str rest = *name;
    (void)st_take_text(&rest, "refs/heads/");
    bool has_prefix = st_take_text(&rest, USUAL_PREFIX) || st_take_text(&rest, ST_GIT_OTHER_PREFIX);
    if (!has_prefix || !st_take_text(&rest, kind))
        return false;

    *name = rest;
    return true;
}
