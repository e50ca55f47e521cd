/*
 * landing_own_commits.c - the commits that a task's agent has made, and that its hand-in does not bring.
 *
 * Some may be on the target already, and a person may undo those before the lander looks. Others may be
 * left on the task's branch. Either way, the task must not be done by the rest alone.
 */
#include "api/landing/landing_hand_in.h"

#include "base/git/git_branch_names.h"
#include "base/git/git_reflog.h"

#include <stdio.h>

/* Of the target's commits below the work: far more than arrive while an agent works on one task. */
#define COMMITS_SEARCHED "--max-count=500"

static bool has_id(const struct st_buf *ids, struct st_str id)
{
    return ids->n > 0 && id.n > 0 && memmem(ids->p, ids->n, id.p, id.n) != NULL;
}

/* --- on the target ---------------------------------------------------------------------------- */

struct own_search {
    strata *s;
    struct hand_in *work;
    bool is_tree_of_run;
    struct st_buf made;
    struct st_str rest; /* of the lines "TIME COMMIT PARENT...", each before its parents */
};

struct listed_commit {
    uint64_t made_ms;
    struct st_str id, parents;
};

static struct listed_commit take_commit(struct own_search *search)
{
    struct listed_commit c = {.parents = st_take_until(&search->rest, '\n')};
    c.made_ms = st_task_number_in(st_take_until(&c.parents, ' ')) * 1000;
    c.id = st_take_until(&c.parents, ' ');
    return c;
}

/* Any tree but one of `run` may have served other tasks before. Git's times are whole seconds. */
static bool is_own(const struct own_search *search, const struct listed_commit *c)
{
    if (!has_id(&search->made, c->id))
        return false;
    if (search->is_tree_of_run)
        return true;

    char id[ST_OBJECT_ID_SIZE];
    snprintf(id, sizeof id, "%.*s", (int)c->id.n, c->id.p);
    return c->made_ms + 1000 > search->work->created_ms &&
           !st_hand_in_was_for_other(search->s, search->work, id, c->made_ms);
}

/* The newest commit of another author on which `top` and the own commits below it stand, or else the first
 * of the history. "": none. */
static struct st_str find_start(struct own_search *search, const struct listed_commit *top)
{
    ST_AUTO(st_buf_release) struct st_buf parents = st_buf_new();
    st_buf_add_str(&parents, top->parents);

    while (search->rest.n > 0) {
        struct listed_commit c = take_commit(search);
        if (!has_id(&parents, c.id))
            continue;
        if (c.parents.n == 0 || !is_own(search, &c))
            return c.id;

        st_buf_add_char(&parents, ' ');
        st_buf_add_str(&parents, c.parents);
    }
    return ST_STR("");
}

static void add_part(struct hand_in *h, struct st_str from, struct st_str to)
{
    h->has_too_many_parts = h->bases.part_count == ST_CHANGE_PARTS_MAX;
    if (h->has_too_many_parts)
        return;

    strata_span *part = &h->bases.parts[h->bases.part_count++];
    st_take_id(&from, ' ', part->from);
    st_take_id(&to, ' ', part->to);
}

/* In another tree, a person may have made the commits further down. */
static void add_parts(struct own_search *search)
{
    while (search->rest.n > 0) {
        struct listed_commit top = take_commit(search);
        struct st_str start = is_own(search, &top) ? find_start(search, &top) : ST_STR("");
        if (start.n > 0)
            add_part(search->work, start, top.id);
        if (!search->is_tree_of_run)
            return;
    }
}

void st_hand_in_note_parts_on_target(strata *s, struct hand_in *h, const char *fork,
                                     bool is_tree_of_run)
{
    ST_AUTO(st_buf_release) struct st_buf listed = st_buf_new();
    struct own_search search = {
        .s = s, .work = h, .is_tree_of_run = is_tree_of_run, .made = st_buf_new()};

    if (st_git_commits_made_here(&h->tree.git, &search.made) == ST_OK &&
        st_git_read(&h->tree.git, &listed, "rev-list", "--topo-order", "--timestamp", "--parents",
                    COMMITS_SEARCHED, fork, "--")) {
        search.rest = st_buf_str(&listed);
        add_parts(&search);
    } else {
        st_git_no_answer(&h->tree.git, "HEAD");
    }
    st_buf_release(&search.made);
}

/* In a shared worktree, the operator's revert and the agent's fix may have the same files, so no merge tells
 * them apart. Git's message for a revert only leaves the earlier hand-in in force, which the merge judges. */
bool st_hand_in_adds_own_commit(strata *s, struct hand_in *h, const char *earlier)
{
    ST_AUTO(st_buf_release) struct st_buf listed = st_buf_new();
    struct own_search search = {.s = s, .work = h, .made = st_buf_new()};
    if (st_git_commits_made_here(&h->tree.git, &search.made) == ST_OK &&
        st_git_read(&h->tree.git, &listed, "rev-list", "--timestamp", "--no-merges",
                    "--invert-grep", "--grep=^This reverts commit ", COMMITS_SEARCHED, h->tree.head,
                    "--not", earlier, "--"))
        search.rest = st_buf_str(&listed);
    else
        st_git_no_answer(&h->tree.git, earlier, "HEAD");

    bool has_own = false;
    while (search.rest.n > 0 && !has_own) {
        struct listed_commit c = take_commit(&search);
        has_own = is_own(&search, &c);
    }
    st_buf_release(&search.made);
    return has_own;
}

/* --- on a person's branch --------------------------------------------------------------------- */

/* A person's `main` is often ahead of `origin/main`. */
static bool is_unpushed_on_target(struct hand_in *h)
{
    return h->place.remote[0] != '\0' &&
           st_git_is_ancestor(&h->tree.git, h->tree.head, h->place.branch);
}

static bool is_older_than_task(struct hand_in *h)
{
    const char *const args[] = {"rev-list", "-1", "--timestamp", h->tree.head, "--", NULL};
    char line[2 * ST_OBJECT_ID_SIZE];
    if (st_git_line(&h->tree.git, args, line, sizeof line) != ST_OK)
        return st_git_no_answer(&h->tree.git, NULL);

    struct own_search search = {.rest = st_str_of(line)};
    return take_commit(&search).made_ms + 1000 <= h->created_ms;
}

bool st_hand_in_is_borrowed(struct hand_in *h)
{
    ST_AUTO(st_buf_release) struct st_buf made = st_buf_new();
    bool has_reflog = st_exists(st_path_in(h->tree.git.dir, "logs/HEAD").text) ||
                      st_git_ask(&h->tree.git, NULL, "reflog", "exists", "HEAD");
    if (!has_reflog || st_git_commits_made_here(&h->tree.git, &made) != ST_OK ||
        has_id(&made, st_str_of(h->tree.head)))
        return false;

    /* An agent may have merged its work there. */
    struct st_str target = st_str_of(h->place.branch + strlen("refs/heads/"));
    bool is_on_that_branch = st_str_equal(target, st_str_of(h->tree.branch));
    return is_older_than_task(h) || (!is_on_that_branch && is_unpushed_on_target(h));
}

/* --- on the task's branch --------------------------------------------------------------------- */

/* A commit of which the work has a copy does not count, as after a rebase on another branch. */
static bool branch_has_more(struct hand_in *h, const char *branch)
{
    struct st_pathname ref = st_path_in("refs/heads", "%s", branch);
    char range[ST_OBJECT_ID_SIZE + sizeof "..." + sizeof ref.text];
    snprintf(range, sizeof range, "%s...%s", h->tree.head, ref.text);

    ST_AUTO(st_buf_release) struct st_buf left = st_buf_new();
    ST_AUTO(st_buf_release) struct st_buf made = st_buf_new();
    if (!st_git_read(&h->tree.git, &left, "rev-list", "--right-only", "--cherry-pick",
                     "--no-merges", range, "--not", h->place.ref, "--") ||
        st_git_commits_made_here(&h->tree.git, &made) != ST_OK)
        return st_git_no_answer(&h->tree.git, ref.text, h->place.ref, "HEAD");

    for (struct st_str rest = st_buf_str(&left); rest.n > 0;)
        if (has_id(&made, st_take_until(&rest, '\n')))
            return true;
    return false;
}

int st_hand_in_refuse_work_on_branch(strata *s, struct hand_in *h)
{
    char branch[STRATA_TASK_SIZE + 16];
    st_git_task_branch(h->tree.root, h->entity + 1, branch, sizeof branch);
    if (strcmp(h->tree.branch, branch) == 0 || !branch_has_more(h, branch))
        return STRATA_OK;

    st_lib_fail(s, ST_CONFLICT, "not accepted: the branch %s has commits that this worktree lacks",
                branch);
    return st_lib_hint_format(s,
                              "nothing was recorded. Run `git merge %s`, and try again. If the "
                              "task does not need them, submit the rest with --commit HEAD",
                              branch);
}
