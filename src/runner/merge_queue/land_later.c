/* land_later.c - see land_later.h. */
#include "runner/merge_queue/land_later.h"

#include "api/commits/git_span.h"
#include "api/internal/merge_queue.h"
#include "base/util/text_scan.h"

static bool lists(const char *commits, const char *commit)
{
    return st_object_id_valid(commit) && strstr(commits, commit) != NULL;
}

struct value_search {
    const char *own_task;
    struct st_buf lines;
};

static int add_value(void *arg, const strata_attribute *a)
{
    struct value_search *search = arg;
    if (a->shown != NULL && a->entity[0] == '#' && strcmp(a->entity + 1, search->own_task) != 0)
        st_buf_printf(&search->lines, "%s\n", a->shown->value);
    return 0;
}

/* A line for each other task that has the attribute. */
static struct st_str values_of_others(struct land_git *g, const struct land_merge *m,
                                      const char *attribute)
{
    struct value_search search = {m->task, {.alloc = g->out.alloc}};
    strata_fact_query query = {.size = sizeof query, .attribute = attribute};
    if (strata_fact_each(m->s, &query, add_value, &search) != STRATA_OK)
        st_fail(&g->runner.unanswered, ST_IO, "%s", strata_last_error(m->s)->message);
    out_need_memory(!search.lines.failed);

    const char *lines = land_format(g, "%s", search.lines.n > 0 ? search.lines.p : "");
    st_buf_release(&search.lines);
    return st_str_of(lines);
}

/* --- later changes ---------------------------------------------------------------------------- */

struct later_search {
    struct land_git *git;
    const char *work;
    const char *later; /* the commits of the base that the work lacks, the newest first */
    struct st_buf of_tasks;
};

static void add_span(struct later_search *search, const char *from, const char *to)
{
    struct land_git *g = search->git;
    if (!st_object_id_valid(from) || !lists(search->later, to))
        return;

    if (st_git_do(land_root(g), "rev-list", "--no-merges", to, "--not", from, search->work, "--"))
        st_buf_add_str(&search->of_tasks, st_buf_str(&g->out));
    else
        st_git_no_answer(land_root(g), from);
}

static void add_landings(struct later_search *search, struct st_str steps)
{
    while (steps.n > 0) {
        struct st_land_step step = st_land_step_read(st_take_until(&steps, '\n'));
        add_span(search, step.move.from, step.move.to);
    }
}

static void add_parts(struct later_search *search, struct st_str lines)
{
    while (lines.n > 0) {
        struct st_bases bases;
        st_bases_read(st_take_until(&lines, '\n'), &bases);
        for (size_t i = 0; i < bases.part_count; i++)
            add_span(search, bases.parts[i].from, bases.parts[i].to);
    }
}

/* Whether the commit takes back one of the changes "TO FROM", and does nothing else. Such a revert may be a
 * person's although it lies between the commits of a task, if both have used one worktree. */
static bool is_revert(struct land_git *g, strata_span commit, struct st_str changes)
{
    st_git_span_count(land_root(g), &commit);
    while (changes.n > 0) {
        strata_span back = st_spans_take(&changes);
        st_git_span_count(land_root(g), &back);
        bool has_same_size = back.files == commit.files && back.added == commit.added &&
                             back.removed == commit.removed;
        bool is_uncounted = back.files == 0 || commit.files == 0;
        if ((has_same_size || is_uncounted) &&
            st_git_makes_change(land_root(g), (struct st_delta){commit.from, commit.to},
                                (struct st_delta){back.from, back.to}, ST_IN_ALL_FILES))
            return true;
    }
    return false;
}

/* Gives the files of the base without the later commits of tasks. False: it has none, or
 * they cannot be told from what people have changed. */
static bool take_back_tasks(struct land_git *g, const struct land_merge *m, const char *from,
                            const char *work, struct land_hash *files)
{
    const char *start = from != NULL ? from : land_format(g, "%s^", work);
    if (!st_git_do(land_root(g), "rev-list", "--parents", "--no-merges", work, "--not", start,
                   "--"))
        return land_no_answer(g);
    const char *whole = from != NULL ? land_format(g, "%s %s\n", work, from) : "";
    struct st_str changes = st_str_of(land_format(g, "%s%s", whole, g->out.p));

    if (!st_git_do(land_root(g), "rev-list", "--topo-order", m->base, "--not", work, "--"))
        return land_no_answer(g);

    struct later_search search = {g, work, land_format(g, "%s", g->out.p), {.alloc = g->out.alloc}};
    add_landings(&search, values_of_others(g, m, ST_CHANGE_STEP));
    add_parts(&search, values_of_others(g, m, ST_LANDING_BASES));
    out_need_memory(!search.of_tasks.failed);

    (void)snprintf(files->text, sizeof files->text, "%s", m->base_tree);
    bool is_taken_back = search.of_tasks.n > 0;
    for (struct st_str rest = st_str_of(search.later); rest.n > 0 && is_taken_back;) {
        strata_span commit = {0};
        st_take_id(&rest, '\n', commit.to);
        bool is_of_task =
            lists(st_buf_text(&search.of_tasks), commit.to) &&
            st_git_resolve(land_root(g), land_format(g, "%s^", commit.to), commit.from);
        if (!is_of_task || is_revert(g, commit, changes))
            continue;

        struct st_delta backwards = {commit.to, commit.from};
        enum st_applied applied =
            st_git_try(land_root(g), backwards, files->text, files->text, NULL);
        is_taken_back = applied == ST_APPLIED_SAME || applied == ST_APPLIED_TREE;
    }
    st_buf_release(&search.of_tasks);
    return is_taken_back;
}

enum land_merged land_confirm_beneath_tasks(struct land_git *g, struct land_merge *m,
                                            const char *from, const char *to)
{
    enum land_merged found = land_merge_confirm(g, m->base, from, to);
    if (found != LAND_MERGE_REMOVED || !take_back_tasks(g, m, from, to, &m->whole_tree))
        return found;

    if (!st_git_draft(land_root(g), m->whole_tree.text, m->base, NULL, m->whole.text))
        return LAND_MERGE_TROUBLE;
    return land_merge_confirm(g, m->whole.text, from, to);
}

/* --- work that another task has brought ------------------------------------------------------- */

const char *land_find_carrier(struct land_git *g, const struct land_merge *m)
{
    if (!st_git_do(land_root(g), "rev-list", m->base, "--not", m->commit, "--")) {
        land_no_answer(g);
        return NULL;
    }
    const char *later = land_format(g, "%s", g->out.p);

    for (struct st_str steps = values_of_others(g, m, ST_CHANGE_STEP); steps.n > 0;) {
        struct st_land_step step = st_land_step_read(st_take_until(&steps, '\n'));
        const char *base = step.move.from;
        const char *result = step.move.to;
        const char *commit = step.commit;

        bool has_carried = st_object_id_valid(base) && st_object_id_valid(commit) &&
                           lists(later, result) &&
                           st_git_is_ancestor(land_root(g), m->commit, commit) &&
                           st_git_has_commit(land_root(g), base);
        struct land_merge probe = *m;
        if (has_carried && land_is_present(g, land_confirm_beneath_tasks(g, &probe, base, result)))
            return land_format(g, "%s", result);
    }
    return NULL;
}
