/* land_cherry_picks.c - see land_cherry_picks.h. */
#include "runner/merge_queue/land_cherry_picks.h"

#include "base/util/text_scan.h"

/* Each line has a line break before it and behind it. */
static const char *identities_of(struct land_git *g, const char *tip, const char *below,
                                 const char *also_below)
{
    if (!st_git_do(land_root(g), "log", "--no-show-signature", ("--format=" ST_GIT_IDENTITY_FORMAT),
                   tip, "--not", below, also_below, "--"))
        land_no_answer(g);
    return land_format(g, "\n%s", g->out.p);
}

/* A pick keeps the author, the time and the subject. Another task that makes the same change does not. */
static bool has_picks(struct land_git *g, const struct land_merge *m)
{
    const char *of_task = identities_of(g, m->commit, m->base, m->work.start);
    const char *of_base = identities_of(g, m->base, m->commit, m->commit);

    for (struct st_str rest = st_str_of(of_task + 1); rest.n > 0;) {
        struct st_str line = st_take_until(&rest, '\n');
        if (strstr(of_base, land_format(g, "\n%.*s\n", (int)line.n, line.p)) != NULL)
            return true;
    }
    return false;
}

/* Git's likeness ignores white space and overlooks a revert, so it only names the candidates. */
static bool is_built_on(struct land_git *g, const struct land_merge *m, struct st_delta commit)
{
    ST_AUTO(st_buf_release) struct st_buf alike = st_buf_new();
    if (st_git_alike_commits(land_root(g), m->base, commit.result, &alike) != ST_OK)
        return st_git_no_answer(land_root(g), NULL);

    bool is_alike = strstr(st_buf_text(&alike), commit.result) != NULL;
    return is_alike && st_git_contains(land_root(g), commit, m->base);
}

bool land_apply_around_picks(struct land_git *g, const char *tree, struct land_merge *m,
                             bool has_conflict)
{
    bool is_line = !m->work.has_merges && !m->work.has_root && !m->as_one;
    bool is_needed = is_line && (has_conflict || (m->work.count > 1 && has_picks(g, m)));
    if (!is_needed)
        return false;

    if (!st_git_do(land_root(g), "rev-list", "--reverse", "--parents", m->commit, "--not", m->base,
                   m->work.start, "--"))
        return land_no_answer(g);

    struct land_hash files;
    (void)snprintf(files.text, sizeof files.text, "%s", m->base_tree);
    bool skips = false;
    for (struct st_str rest = st_str_of(land_format(g, "%s", g->out.p)); rest.n > 0;) {
        strata_span own;
        st_take_id(&rest, ' ', own.to);
        st_take_id(&rest, '\n', own.from);

        struct land_hash next;
        struct st_delta commit = {own.from, own.to};
        enum st_applied applied =
            st_git_apply(land_git_in(g, tree), commit, files.text, next.text, NULL);
        if (applied == ST_APPLIED_SAME || applied == ST_APPLIED_TREE)
            files = next;
        else if (is_built_on(g, m, commit))
            skips = true;
        else
            return false;
    }

    m->tree = files;
    m->skips_picks = skips;
    return true;
}

bool land_skip_squashed(struct land_git *g, struct land_merge *m)
{
    bool is_series = m->work.count > 1 && !m->work.has_merges && m->work.start[0] != '\0';
    struct st_delta work = {m->work.start, m->commit};
    if (!is_series || !st_git_contains(land_root(g), work, m->base))
        return false;

    (void)snprintf(m->tree.text, sizeof m->tree.text, "%s", m->base_tree);
    return true;
}

bool land_was_copied(struct land_git *g, const struct land_merge *m)
{
    bool has_one_start = m->work.start[0] != '\0' && m->work.left_out_count == 0;
    if (!has_one_start || strcmp(m->work.start, m->base) == 0)
        return false;
    return st_git_once_contained(land_root(g), (struct st_delta){m->work.start, m->commit},
                                 m->base);
}
