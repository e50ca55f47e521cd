/* land_run_branch.c - see land_run_branch.h. */
#include "runner/merge_queue/land_run_branch.h"

#include "base/os/trace.h"

/* --- the branch ------------------------------------------------------------------------------- */

bool land_night_ensure(struct lander *l, struct st_git_night *night)
{
    enum st_code code =
        st_git_night_find(land_root(&l->git), l->rules.rule.target, l->rules.from, night);
    if (code == ST_OK)
        code = st_git_night_ensure(land_root(&l->git), night);

    if (night->notice[0] != '\0')
        host_warn(l->host, "%s", night->notice);
    return code == ST_OK || land_git_failed(&l->git);
}

bool land_night_read(struct lander *l, const char *name, struct land_target *out)
{
    struct land_git *g = &l->git;
    if (land_target_read(g, name, out))
        return true;
    if (l->rules.from[0] == '\0' || g->remote_is_away)
        return false;

    struct st_git_night night;
    return land_night_ensure(l, &night) && land_target_read(g, name, out);
}

void land_night_keep(struct lander *l)
{
    struct st_git_night night;
    if (l->rules.from[0] != '\0' && !land_night_ensure(l, &night))
        ST_TRACE("land: cannot note the tip of the run's branch: %s", l->git.trouble);
}

/* --- merging ---------------------------------------------------------------------------------- */

static enum land_merged merge_commit(struct land_git *g, const char *tree, struct land_merge *m,
                                     const char *commit)
{
    if (!st_git_do(land_git_in(g, tree), "merge", "--quiet", "--ff", "--no-edit", "--no-stat",
                   "--no-autostash", "-m", m->title, commit))
        return land_merge_why_not(g, tree, m);
    if (!st_git_do(land_git_in(g, tree), "rev-parse", "HEAD", "HEAD^{tree}"))
        return LAND_MERGE_TROUBLE;

    m->result = land_git_hash(g, 0);
    m->tree = land_git_hash(g, 1);
    return LAND_MERGED;
}

static bool make_stand_in(struct land_git *g, const char *tip, const char *source,
                          struct land_hash *out)
{
    return st_git_night_stand_in(land_root(g), tip, source, out->text) == ST_OK ||
           land_git_failed(g);
}

enum land_merged land_night_merge_source(struct land_git *g, const struct land_scratch *scratch,
                                         struct land_merge *m, const char *source)
{
    if (!make_stand_in(g, m->base, source, &m->stand_in))
        return LAND_MERGE_TROUBLE;
    return merge_commit(g, scratch->tree.text, m, m->stand_in.text);
}

/* The newest commit of the source that `commit` has. */
static bool find_source_in(struct land_git *g, const char *from, const char *commit,
                           struct land_hash *out)
{
    struct st_git_target source;
    if (st_git_target_find(land_root(g), from, &source) != ST_OK)
        return land_git_failed(g);
    if (!st_git_do(land_root(g), "merge-base", commit, source.ref))
        return false;

    *out = land_git_hash(g, 0);
    return true;
}

/* The source may have moved on meanwhile. If the work had to have all of it, a busy source would keep it
 * from ever landing. But work that has nothing of it, as after a rebase, still needs the merge. */
enum land_merged land_night_merge_task(struct land_git *g, const struct land_scratch *scratch,
                                       struct land_merge *m)
{
    struct land_target source;
    struct land_hash merged;
    if (!land_target_read(g, m->source, &source) ||
        !find_source_in(g, m->source, m->commit, &merged) ||
        !land_scratch_show(g, scratch, m->base))
        return LAND_MERGE_TROUBLE;
    if (m->work.stands_on_former)
        return LAND_MERGE_REMOVED;

    enum land_merged outcome = merge_commit(g, scratch->tree.text, m, m->commit);
    bool brings_source = !st_git_is_ancestor(land_root(g), merged.text, m->base);
    bool lacks_source = !st_git_is_ancestor(land_root(g), source.tip.text, m->base);
    if (outcome == LAND_MERGED && lacks_source && !brings_source)
        outcome = land_night_merge_source(g, scratch, m, source.tip.text);

    bool is_needless = outcome == LAND_MERGED && strcmp(m->result.text, m->base) == 0;
    return is_needless ? LAND_MERGE_NEEDLESS : outcome;
}

/* --- what is the task's own ------------------------------------------------------------------- */

/* Makes the merge that no agent has touched, with the source's side of each conflict. Where Git cannot take
 * a side, as for a deleted file, it leaves the one that has the file. */
static bool merge_blindly(struct land_git *g, const char *tree, const char *stand_in,
                          struct land_hash *out)
{
    bool is_clean = st_git_do(land_git_in(g, tree), "merge", "--quiet", "--no-ff", "--no-commit",
                              "--no-autostash", "--strategy-option=theirs", stand_in);
    bool has_merged = is_clean || g->runner.status == 1;
    if (!has_merged || !st_git_do(land_git_in(g, tree), "add", "--update") ||
        !st_git_do(land_git_in(g, tree), "commit", "--quiet", "--allow-empty", "--no-gpg-sign",
                   "-m", "The merge alone"))
        return false;
    return land_resolve(g, tree, "HEAD", out);
}

bool land_night_own_change(struct lander *l, struct land_range *change)
{
    if (!l->rules.merges_source || change->from == NULL)
        return true;

    struct land_git *g = &l->git;
    const struct land_scratch *scratch = &l->turn.scratch;
    struct land_hash source;
    struct land_hash stand_in;
    struct land_hash blind;
    if (!find_source_in(g, l->rules.from, change->to, &source) ||
        !make_stand_in(g, change->from, source.text, &stand_in) ||
        !land_scratch_show(g, scratch, change->from) ||
        !merge_blindly(g, scratch->tree.text, stand_in.text, &blind))
        return false;

    change->from = land_format(g, "%s", blind.text);
    return land_scratch_show(g, scratch, change->to);
}
