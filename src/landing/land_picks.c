/* land_picks.c - see land_picks.h. */
#include "landing/land_picks.h"

#include "markdown/text_scan.h"

static const char *take_commit(struct land_git *g, struct st_str *commits)
{
    struct st_str line = st_take_until(commits, '\n');
    return land_format(g, "%.*s", (int)line.n, line.p);
}

/* A merge compares bytes. So a commit has a change if that applies to it, and changes nothing. */
static bool has_change_of(struct land_git *g, const struct land_scratch *scratch, const char *pick,
                          const char *own)
{
    const char *tree = scratch->tree.text;
    return land_scratch_show(g, scratch, pick) &&
           land_git(g, tree, "cherry-pick", "--no-commit", own, NULL) == 0 &&
           land_git(g, tree, "diff", "--cached", "--quiet", NULL) == 0;
}

static bool base_still_has(struct land_git *g, const struct land_scratch *scratch,
                           const struct land_merge *m, const char *pick)
{
    enum land_merged found = land_merge_confirm(g, scratch, m, NULL, pick);
    return found == LAND_MERGE_NEEDLESS || found == LAND_MERGE_EMPTY;
}

/* Picks usually keep their order, so the next search begins at the pick that this one has found. If they
 * do not, the agent gets the conflict, and nothing is lost. */
static bool find_pick(struct land_git *g, const struct land_scratch *scratch,
                      const struct land_merge *m, const char *own, struct st_str *candidates)
{
    for (struct st_str rest = *candidates; rest.n > 0;) {
        *candidates = rest;
        const char *pick = take_commit(g, &rest);
        if (has_change_of(g, scratch, pick, own) && base_still_has(g, scratch, m, pick))
            return true;
    }
    return false;
}

bool land_picks_are_proven(struct land_git *g, const struct land_scratch *scratch,
                           const struct land_merge *m)
{
    struct st_git git = land_git_runner(g);
    ST_AUTO(st_buf_release) struct st_buf of_task = st_buf_new();
    if (st_git_alike_commits(&git, m->base, m->commit, &of_task) != ST_OK || of_task.n == 0)
        return false;

    ST_AUTO(st_buf_release) struct st_buf of_base = st_buf_new();
    if (st_git_alike_commits(&git, m->commit, m->base, &of_base) != ST_OK)
        return false;

    struct st_str candidates = st_buf_str(&of_base);
    for (struct st_str rest = st_buf_str(&of_task); rest.n > 0;)
        if (!find_pick(g, scratch, m, take_commit(g, &rest), &candidates))
            return false;
    return true;
}
