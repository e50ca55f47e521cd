/* landing_bases.c - on which commits of the target a task's work stands; see landing_hand_in.h. */
#include "api/landing/landing_hand_in.h"

#include "api/commits/git_harm.h"
#include "api/commits/git_stale.h"

/* The query borrows from the state. */
static struct st_git_work_query query_of(const struct hand_in *h, const struct st_tree_state *state)
{
    return (struct st_git_work_query){.common_dir = h->tree.common,
                                      .commit = h->tree.head,
                                      .tip = h->place.ref,
                                      .ref = h->place.ref,
                                      .bases = st_tree_state_text(state, ST_TREE_BASES).p};
}

/* An agent that names its commit means it. If it has mended the harm, only the sum of its commits may land. */
int st_hand_in_refuse_stale_files(strata *s, struct hand_in *h, bool is_named)
{
    ST_AUTO(st_tree_state_release) struct st_tree_state state = st_hand_in_tree_state(h);
    struct st_git_work_query query = query_of(h, &state);
    struct st_git_stale stale;
    st_git_stale_find(&h->tree.git, &query, h->was_handed_in, &stale);

    h->as_one = stale.is_mended;
    if (is_named || (stale.from[0] == '\0' && stale.withdrawn[0] == '\0'))
        return STRATA_OK;

    if (stale.from[0] == '\0')
        st_lib_fail(
            s, ST_CONFLICT,
            "not accepted: a resolved conflict brings back lines that were removed or taken "
            "off %.60s; `git show %.12s` has them. Remove them, and commit",
            h->target, stale.withdrawn);
    else
        st_lib_fail(s, ST_CONFLICT,
                    "not accepted: after a `git reset`, this work undoes what has changed on %.60s "
                    "meanwhile. Run `git diff --binary %.12s %.12s | git apply --3way`, and commit",
                    h->target, stale.from, stale.to);
    return st_lib_hint_format(s,
                              "nothing was recorded. If the task is to undo that, run "
                              "`strata done %s --commit %.12s`",
                              h->entity + 1, h->tree.head);
}

/* The lander may be on another machine, which has not seen the target as this one has. And a person who
 * removes a secret may also empty the reflog. So the task records where its own work begins. */
void st_hand_in_find_bases(strata *s, struct hand_in *h)
{
    struct st_git_tree *t = &h->tree;
    ST_AUTO(st_tree_state_release) struct st_tree_state state = st_hand_in_tree_state(h);
    struct st_git_work_query query = query_of(h, &state);
    struct st_git_work work;
    bool is_found = st_git_work_find(&t->git, &query, &work) == ST_OK;
    const char *fork = work.fork;
    bool stands_on_first_base = strncmp(query.bases, fork, strlen(fork)) == 0;

    h->bases = (struct st_bases){0};
    memcpy(h->bases.fork, fork, sizeof work.fork);
    memcpy(h->bases.left_out, work.left_out, sizeof work.left_out);
    h->bases.left_out_count = is_found ? work.left_out_count : 0;
    bool may_have_several = !is_found || work.count > 1;
    h->as_one |= may_have_several && state.parts[ST_TREE_AS_ONE].is_set;

    /* The agent may have removed a secret again, and the sum of its commits then lacks it. */
    if (may_have_several && !h->as_one)
        h->as_one = !st_git_is_harmless(&t->git, t->head, h->place.ref);

    bool is_of_run = st_hand_in_is_own_tree_of_run(h);
    bool may_have_parts = is_of_run ? !stands_on_first_base : strcmp(fork, t->head) == 0;
    if (may_have_parts && fork[0] != '\0')
        st_hand_in_note_parts_on_target(s, h, fork, is_of_run);
    st_bases_write(&h->bases, h->bases_text);
}
