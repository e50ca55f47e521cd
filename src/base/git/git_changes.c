/* git_changes.c - see git_changes.h. */
#include "base/git/git_changes.h"

#include "base/util/text_scan.h"

/* An entry is a letter for the index, one for the work tree, a space and the path. */
#define PATH_OFFSET 3

enum st_code st_git_changes_read(struct st_git *g, const struct st_git_changes_query *query,
                                 struct st_git_changes *out)
{
    ST_ASSERT(query->path_count <= ST_GIT_CHANGES_PATHS_MAX);
    bool has_paths = query->paths != NULL;
    const char *ignored = query->with_ignored ? "--ignored=matching" : "--ignored=no";
    const char *args[ST_GIT_CHANGES_PATHS_MAX + 12] = {
        "--no-optional-locks",
        "--literal-pathspecs",
        "status",
        "--porcelain",
        "-z",
        "--no-renames",
        query->whole_folders ? "--untracked-files=normal" : "--untracked-files=all",
        has_paths ? "--ignore-submodules" : "--ignore-submodules=dirty",
        has_paths ? "--ignored" : ignored,
        "--"};
    for (size_t i = 0; has_paths && i < query->path_count; i++)
        args[10 + i] = query->paths[i];

    *out = (struct st_git_changes){.text = st_buf_new(), .keeps_litter = has_paths};
    struct st_git_call call = {.args = args, .dir = query->dir, .out = &out->text};
    enum st_code code = st_git_must(g, &call);
    if (code == ST_OK)
        out->rest = st_buf_str(&out->text);
    return code;
}

/* A Mac leaves these in every folder that a person looks at. */
static bool is_litter(const struct st_git_change *change)
{
    const char *slash = strrchr(change->path, '/');
    const char *name = slash != NULL ? slash + 1 : change->path;
    return change->staged == '?' && (strcmp(name, ".DS_Store") == 0 || strncmp(name, "._", 2) == 0);
}

bool st_git_changes_next(struct st_git_changes *changes, struct st_git_change *out)
{
    while (changes->rest.n > 0) {
        struct st_str entry = st_take_until(&changes->rest, '\0');
        if (entry.n <= PATH_OFFSET)
            continue;

        *out = (struct st_git_change){entry.p[0], entry.p[1], entry.p + PATH_OFFSET};
        if (changes->keeps_litter || !is_litter(out))
            return true;
    }
    return false;
}

void st_git_changes_release(struct st_git_changes *changes)
{
    if (changes->text.alloc != NULL)
        st_buf_release(&changes->text);
}

bool st_git_change_is_conflict(const struct st_git_change *change)
{
    bool both_sides_did =
        change->staged == change->unstaged && strchr("AD", change->staged) != NULL;
    return change->staged == 'U' || change->unstaged == 'U' || both_sides_did;
}
