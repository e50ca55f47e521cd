/* git_changes.c - see git_changes.h. */
#include "base/git/git_changes.h"

#include "base/git/git_members.h"
#include "base/util/text_scan.h"

#include <stdio.h>

/* An entry is a letter for the index, one for the work tree, a space and the path. */
#define PATH_OFFSET 3

/* `pathspecs` are literal if they are the query's paths. */
static enum st_code read_status(struct st_git *g, const struct st_git_changes_query *query,
                                const char *const *pathspecs, size_t count, struct st_buf *out)
{
    ST_ASSERT(count <= ST_GIT_CHANGES_PATHS_MAX);
    bool has_paths = query->paths != NULL;
    const char *ignored = query->with_ignored ? "--ignored=matching" : "--ignored=no";
    const char *args[ST_GIT_CHANGES_PATHS_MAX + 12] = {
        "--no-optional-locks",
        has_paths ? "--literal-pathspecs" : "--no-literal-pathspecs",
        "status",
        "--porcelain",
        "-z",
        "--no-renames",
        query->whole_folders ? "--untracked-files=normal" : "--untracked-files=all",
        has_paths ? "--ignore-submodules" : "--ignore-submodules=dirty",
        has_paths ? "--ignored" : ignored,
        "--"};
    for (size_t i = 0; i < count; i++)
        args[10 + i] = pathspecs[i];
    return st_git_must(g, &(struct st_git_call){.args = args, .dir = query->dir, .out = out});
}

static enum st_code read_member(struct st_git *g, struct st_git_changes_query query,
                                const char *name, struct st_buf *out)
{
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    struct st_git inner = st_git_like(g, st_path_in(query.dir, "%s", name).text);
    query.dir = NULL;
    enum st_code code = read_status(&inner, &query, NULL, 0, &text);
    for (struct st_str rest = st_buf_str(&text); code == ST_OK && rest.n > PATH_OFFSET;) {
        const char *entry = st_take_until(&rest, '\0').p;
        st_buf_printf(out, "%.*s%s/%s%c", PATH_OFFSET, entry, name, entry + PATH_OFFSET, '\0');
    }
    return code == ST_OK && out->failed ? st_fail(g->fault, ST_NO_MEMORY, "out of memory") : code;
}

/* Only a member's own repository knows what it ignores, and what is staged there. */
static enum st_code read_worktree(struct st_git *g, struct st_git_changes_query query,
                                  struct st_buf *out)
{
    struct st_members members;
    char excluded[ST_MEMBERS_MAX][STRATA_NAME_SIZE_MAX + 16];
    const char *pathspecs[ST_MEMBERS_MAX];
    query.dir = query.dir != NULL ? query.dir : g->cwd;
    if (!st_members_of_worktree(query.dir, &members))
        return read_status(g, &query, NULL, 0, out);

    for (size_t i = 0; i < members.count; i++) {
        (void)snprintf(excluded[i], sizeof excluded[i], ":!%s", members.list[i].name);
        pathspecs[i] = excluded[i];
    }

    enum st_code code = read_status(g, &query, pathspecs, members.count, out);
    ST_EACH_MEMBER (m, &members)
        if (code == ST_OK)
            code = read_member(g, query, m->name, out);
    return code;
}

enum st_code st_git_changes_read(struct st_git *g, const struct st_git_changes_query *query,
                                 struct st_git_changes *out)
{
    *out = (struct st_git_changes){.text = st_buf_new(), .keeps_litter = query->paths != NULL};
    enum st_code code = query->paths != NULL
                            ? read_status(g, query, query->paths, query->path_count, &out->text)
                            : read_worktree(g, *query, &out->text);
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
