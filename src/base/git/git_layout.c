/* git_layout.c - see git_layout.h. */
#include "base/git/git_layout.h"

#include "base/os/process_sandbox.h"
#include "base/util/alloc.h"

#include <stdio.h>
#include <stdlib.h>

/* For a reference further down in packed-refs, git is faster than we are. Bytes. */
#define PACKED_READ_MAX (256u * 1024)

/* Git's files name a directory either in full, or from the one that they are in. */
static bool resolve(const char *dir, const char *name, char out[ST_PATH_SIZE])
{
    const char *before = name[0] == '/' || strcmp(dir, "/") == 0 ? "" : dir;
    int size = snprintf(out, ST_PATH_SIZE, "%s%s%s", before, name[0] == '/' ? "" : "/", name);
    return size > 0 && size < ST_PATH_SIZE;
}

static bool read_first_line(const char *path, char out[ST_PATH_SIZE])
{
    if (st_file_head(path, out, ST_PATH_SIZE) <= 0)
        return false;

    out[strcspn(out, "\r\n")] = '\0';
    return true;
}

bool st_git_own_dir(const char *tree, char out[ST_PATH_SIZE])
{
    if (!resolve(tree, ".git", out))
        return false;
    if (st_is_directory(out))
        return true;

    char line[ST_PATH_SIZE];
    if (!st_is_file(out) || !read_first_line(out, line))
        return false;

    struct st_str named = st_str_of(line);
    return st_take_text(&named, "gitdir: ") && resolve(tree, named.p, out);
}

struct st_pathname st_git_own_file(const char *tree, const char *name)
{
    char own[ST_PATH_SIZE];
    return st_path_in(st_git_own_dir(tree, own) ? own : "/dev/null", "%s", name);
}

bool st_git_own_file_write(const char *tree, const char *name, struct st_str text)
{
    struct st_pathname file = st_git_own_file(tree, name);
    (void)st_file_remove(file.text);
    return st_file_write(file.text, ST_FILE_NEW, text);
}

/* A sandboxed worktree has a repository of its own, which links to the project's. */
bool st_git_is_connected(const char *tree)
{
    return st_exists(st_git_own_file(tree, st_tree_is_confined(tree) ? "strata/." : "HEAD").text);
}

void st_git_link_worktree(const char *tree, const char *own_dir)
{
    char real[ST_PATH_SIZE];
    if (st_real_path(tree, real) &&
        st_file_print(st_path_in(own_dir, "gitdir").text, ST_FILE_OVERWRITE, "%s/.git\n", real))
        (void)st_file_print(st_path_in(tree, ".git").text, ST_FILE_OVERWRITE, "gitdir: %s\n",
                            own_dir);
}

bool st_git_common_dir(const char *own_dir, char out[ST_PATH_SIZE])
{
    char line[ST_PATH_SIZE];
    char named[ST_PATH_SIZE];
    if (!read_first_line(st_path_in(own_dir, "commondir").text, line))
        return snprintf(out, ST_PATH_SIZE, "%s", own_dir) < ST_PATH_SIZE;
    return resolve(own_dir, line, named) && st_real_path(named, out);
}

static bool take_id(struct st_str text, char id[ST_OBJECT_ID_SIZE])
{
    (void)snprintf(id, ST_OBJECT_ID_SIZE, "%.*s", (int)text.n, text.p);
    return text.n < ST_OBJECT_ID_SIZE && st_object_id_valid(id);
}

/* A line is "ID REFERENCE". The last one that we have read may be cut off. */
static bool read_packed(const char *common_dir, const char *ref, char id[ST_OBJECT_ID_SIZE])
{
    char ending[ST_PATH_SIZE];
    (void)snprintf(ending, sizeof ending, " %s\n", ref);
    char *text = st_file_read(st_path_in(common_dir, "packed-refs").text, PACKED_READ_MAX, NULL);
    const char *end = text != NULL ? strstr(text, ending) : NULL;

    const char *line = end;
    while (line != NULL && line > text && line[-1] != '\n')
        line--;

    bool is_found = line != NULL && take_id((struct st_str){line, (size_t)(end - line)}, id);
    free(text);
    return is_found;
}

bool st_git_read_loose_ref(const char *common_dir, const char *ref, char id[ST_OBJECT_ID_SIZE])
{
    char line[ST_PATH_SIZE];
    if (!read_first_line(st_path_in(common_dir, "%s", ref).text, line))
        return false;

    char found[ST_OBJECT_ID_SIZE] = ""; /* callers store the whole array */
    if (!take_id(st_str_of(line), found))
        return false;
    memcpy(id, found, sizeof found);
    return true;
}

bool st_git_ref_read(const char *common_dir, const char *ref, char id[ST_OBJECT_ID_SIZE])
{
    if (strncmp(ref, "refs/", strlen("refs/")) != 0)
        return take_id(st_str_of(ref), id);

    if (!st_exists(st_path_in(common_dir, "%s", ref).text))
        return read_packed(common_dir, ref, id);
    return st_git_read_loose_ref(common_dir, ref, id);
}

bool st_git_has_reftable(const char *dir)
{
    return st_is_directory(st_path_in(dir, "reftable").text);
}

/* A reftable has these two refs, while MERGE_HEAD is always a file. If Git fails, waiting is safe. */
static bool may_be_picking(const char *own_dir)
{
    struct st_git git;
    struct st_fault fault;
    if (st_git_init(&git, st_alloc_libc(), own_dir, &fault) != ST_OK)
        return true;
    return st_git_has_commit(&git, "CHERRY_PICK_HEAD") || st_git_has_commit(&git, "REVERT_HEAD") ||
           st_git_answered(&git) != ST_OK;
}

bool st_git_is_on_branch(const char *own_dir, const char *branch)
{
    char line[ST_PATH_SIZE];
    if (!st_git_has_reftable(own_dir)) {
        (void)snprintf(line, sizeof line, "ref: %s", branch);
        return st_file_has_line(st_path_in(own_dir, "HEAD").text, line);
    }

    struct st_git git;
    struct st_fault ignored;
    const char *const args[] = {"symbolic-ref", "--quiet", "HEAD", NULL};
    return st_git_init(&git, st_alloc_libc(), own_dir, &ignored) == ST_OK &&
           st_git_line(&git, args, line, sizeof line) == ST_OK && strcmp(line, branch) == 0;
}

bool st_git_is_amid_change(const char *own_dir, const char *branch, bool has_branch)
{
    /* During a rebase, no tree has the branch checked out. But `rebase --abort` would reset it. */
    if (!has_branch)
        return st_file_has_line(st_path_in(own_dir, "rebase-merge/head-name").text, branch) ||
               st_file_has_line(st_path_in(own_dir, "rebase-apply/head-name").text, branch);

    static const char *const signs[] = {"MERGE_HEAD", "CHERRY_PICK_HEAD", "REVERT_HEAD",
                                        "rebase-apply"};
    for (size_t i = 0; i < sizeof signs / sizeof *signs; i++)
        if (st_exists(st_path_in(own_dir, "%s", signs[i]).text))
            return true;
    return st_git_has_reftable(own_dir) && may_be_picking(own_dir);
}
