/* git_markers.c - see git_markers.h. */
#include "api/commits/git_markers.h"

#include "base/util/text_scan.h"

#include <string.h>

static enum st_code refuse_in_file(struct st_git *g, const char *commit, const char *target,
                                   const char *path)
{
    ST_AUTO(st_buf_release) struct st_buf patch = st_buf_new();
    if (!st_git_read(g, &patch, "--literal-pathspecs", "diff-tree", "--patch", "--unified=0",
                     target, commit, "--", path))
        return ST_IO;
    if (patch.n == 0 || strstr(patch.p, "\n+<<<<<<< ") == NULL)
        return ST_OK;

    return st_fail(g->fault, ST_CONFLICT,
                   "%.80s still has conflict markers. Resolve the conflict, commit, and try again",
                   path);
}

enum st_code st_git_refuse_markers(struct st_git *g, const char *commit, const char *target)
{
    /* The index remembers the paths of a conflict, also after they were staged and committed. */
    ST_AUTO(st_buf_release) struct st_buf entries = st_buf_new();
    if (!st_git_read(g, &entries, "ls-files", "-z", "--resolve-undo"))
        return ST_IO;

    /* Each side has an entry: "MODE OBJECT STAGE", a tab and the path. */
    enum st_code code = ST_OK;
    const char *previous = "";
    for (struct st_str rest = st_buf_str(&entries); rest.n > 0 && code == ST_OK;) {
        struct st_str entry = st_take_until(&rest, '\0');
        (void)st_take_until(&entry, '\t');

        if (strcmp(entry.p, previous) != 0)
            code = refuse_in_file(g, commit, target, entry.p);
        previous = entry.p;
    }
    return code;
}
