/* git_alike.c - the commits that Git takes for picked; see git_work.h. */
#include "api/commits/git_work.h"

#include "api/commits/git_target.h"
#include "base/util/text_scan.h"

#include <stdio.h>

enum st_code st_git_alike_commits(struct st_git *g, const char *upstream, const char *head,
                                  struct st_buf *out)
{
    char range[2 * ST_GIT_REF_SIZE + 3];
    (void)snprintf(range, sizeof range, "%s...%s", upstream, head);

    /* Unlike `git cherry`, this makes no patch if one side has no commits of its own. */
    ST_AUTO(st_buf_release) struct st_buf marked = st_buf_new();
    if (!st_git_read(g, &marked, "rev-list", "--cherry", "--topo-order", "--reverse", range, "--"))
        return g->fault->code;

    for (struct st_str rest = st_buf_str(&marked); rest.n > 0;) {
        struct st_str line = st_take_until(&rest, '\n');
        if (st_take_text(&line, "="))
            st_buf_printf(out, "%.*s\n", (int)line.n, line.p);
    }
    return out->failed ? st_fail(g->fault, ST_NO_MEMORY, "out of memory") : ST_OK;
}
