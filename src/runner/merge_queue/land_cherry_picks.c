/* land_cherry_picks.c - see land_cherry_picks.h. */
#include "runner/merge_queue/land_cherry_picks.h"

#include "base/util/text_scan.h"

static const char *take_commit(struct land_git *g, struct st_str *commits)
{
    struct st_str line = st_take_until(commits, '\n');
    return land_format(g, "%.*s", (int)line.n, line.p);
}

enum change_fit { CHANGE_IS_THERE, CHANGE_IS_LACKING, CHANGE_CONFLICTS };

/* A merge compares bytes. So a commit has the change of `own` if that applies to it, and does nothing. */
static enum change_fit fit_on(struct land_git *g, const struct land_scratch *scratch,
                              const char *commit, const char *own)
{
    const char *tree = scratch->tree.text;
    struct land_merge probe = {0};
    bool is_shown = land_scratch_show(g, scratch, commit) || land_no_answer(g);
    bool applies = is_shown && st_git_do(land_git_in(g, tree), "cherry-pick", "--no-commit", own);
    if (!applies && land_merge_why_not(g, tree, &probe) != LAND_MERGE_CONFLICT)
        land_no_answer(g);

    if (!st_git_ask(land_git_in(g, tree), NULL, "diff", "--cached", "--quiet", "--diff-filter=u"))
        return CHANGE_IS_LACKING;
    return applies ? CHANGE_IS_THERE : CHANGE_CONFLICTS;
}

/* The commits of the base since the pick that change one of its files, the newest first. NULL: Git has
 * failed. */
static const char *later_commits(struct land_git *g, const struct land_merge *m, const char *pick)
{
    if (!st_git_do(land_root(g), "diff-tree", "-r", "--name-only", "--no-commit-id", pick))
        return NULL;

    /* Git does not read the names that it has had to quote. Then all commits count. */
    bool names_files = g->out.n > 0 && strchr(g->out.p, '"') == NULL;
    const char *input =
        land_format(g, "%s\n^%s\n--\n%s", m->base, pick, names_files ? g->out.p : "");
    const char *const args[] = {"--literal-pathspecs", "rev-list", "--first-parent", "--stdin",
                                NULL};
    struct st_git_call call = {.args = args, .input = st_str_of(input)};
    if (!st_git_do_call(land_root(g), call))
        return NULL;
    return land_format(g, "%s", st_buf_text(&g->out));
}

/* A conflict does not tell whether later work stands on the pick, or on its revert. The last commit without
 * a conflict does. */
static bool was_there_until_conflict(struct land_git *g, const struct land_scratch *scratch,
                                     const struct land_merge *m, const char *pick)
{
    const char *later = later_commits(g, m, pick);
    if (later == NULL)
        return land_no_answer(g);

    enum change_fit fit = CHANGE_CONFLICTS;
    for (struct st_str rest = st_str_of(later); rest.n > 0 && fit == CHANGE_CONFLICTS;)
        fit = fit_on(g, scratch, take_commit(g, &rest), pick);
    return fit != CHANGE_IS_LACKING;
}

static bool base_still_has(struct land_git *g, const struct land_scratch *scratch,
                           const struct land_merge *m, const char *pick)
{
    enum land_merged found = land_merge_confirm(g, scratch, m, NULL, pick);
    if (found == LAND_MERGE_EMPTY)
        return true;
    return land_is_present(g, found) && was_there_until_conflict(g, scratch, m, pick);
}

/* Picks usually keep their order, so the next search begins at the pick that this one has found. If they
 * do not, the agent gets the conflict, and nothing is lost. */
static bool find_pick(struct land_git *g, const struct land_scratch *scratch,
                      const struct land_merge *m, const char *own, struct st_str *candidates)
{
    for (struct st_str rest = *candidates; rest.n > 0;) {
        *candidates = rest;
        const char *pick = take_commit(g, &rest);
        bool is_pick = fit_on(g, scratch, pick, own) == CHANGE_IS_THERE;
        if (is_pick && base_still_has(g, scratch, m, pick))
            return true;
    }
    return false;
}

bool land_picks_are_proven(struct land_git *g, const struct land_scratch *scratch,
                           const struct land_merge *m)
{
    ST_AUTO(st_buf_release) struct st_buf of_task = st_buf_new();
    if (st_git_alike_commits(land_root(g), m->base, m->commit, &of_task) != ST_OK)
        return st_git_no_answer(land_root(g), NULL);
    if (of_task.n == 0)
        return false;

    ST_AUTO(st_buf_release) struct st_buf of_base = st_buf_new();
    if (st_git_alike_commits(land_root(g), m->commit, m->base, &of_base) != ST_OK)
        return st_git_no_answer(land_root(g), NULL);

    struct st_str candidates = st_buf_str(&of_base);
    for (struct st_str rest = st_buf_str(&of_task); rest.n > 0;)
        if (!find_pick(g, scratch, m, take_commit(g, &rest), &candidates))
            return false;
    return true;
}

/* Each line has a line break before it and behind it. */
static const char *identities_of(struct land_git *g, const char *tip, const char *below,
                                 const char *also_below)
{
    if (!st_git_do(land_root(g), "log", "--no-show-signature", ("--format=" ST_GIT_IDENTITY_FORMAT),
                   tip, "--not", below, also_below, "--"))
        land_no_answer(g);
    return land_format(g, "\n%s", g->out.p);
}

bool land_picks_exist(struct land_git *g, const struct land_merge *m)
{
    const char *start = m->work.left_out_count > 0 ? m->work.left_out[0] : m->base;
    const char *of_task = identities_of(g, m->commit, m->base, start);
    const char *of_base = identities_of(g, m->base, m->commit, m->commit);

    for (struct st_str rest = st_str_of(of_task + 1); rest.n > 0;) {
        struct st_str line = st_take_until(&rest, '\n');
        if (strstr(of_base, land_format(g, "\n%.*s\n", (int)line.n, line.p)) != NULL)
            return true;
    }
    return false;
}
