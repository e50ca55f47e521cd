/* task_doubles.c - finds the new tasks that may be old work in other words. See task_match.h. */
#include "engine/merge/task_match.h"

#include "base/util/hash_map.h"
#include "engine/merge/checkboxes.h"
#include "engine/merge/wording.h"

#include <stdlib.h>

/* A new task whose work no old task has for certain. */
struct newcomer {
    size_t index;
    struct st_word_set title, all;
};

struct double_search {
    struct st_match_lists lists;
    struct newcomer *newcomers;
    size_t newcomer_count;
    size_t pair_count; /* that were compared */
    struct st_map homes;
    st_match_visitor *visit;
    void *arg;
};

static struct newcomer words_of(const struct st_match_task *t, size_t index)
{
    return (struct newcomer){index, st_word_set_of(t->title, ST_STR("")),
                             st_word_set_of(t->title, t->text)};
}

static bool share_most(const struct st_word_set *a, const struct st_word_set *b)
{
    return 4 * st_word_set_shared(a, b) > a->count + b->count;
}

static bool are_alike(const struct newcomer *a, const struct newcomer *b)
{
    return share_most(&a->title, &b->title) || share_most(&a->all, &b->all);
}

static bool keeps_wording(struct st_match_lists lists, const struct st_match_task *old,
                          const struct st_match_task *new)
{
    bool keeps_title = lists.by_model || st_title_wording(new->title) == old->base_title_wording;
    return keeps_title && st_text_wording(new->text) == old->base_text_wording;
}

/* A key or a number may have given it a task that stood for other work. */
static bool is_newcomer(struct st_match_lists lists, const struct st_match_task *new)
{
    if (new->partner == 0)
        return true;

    const struct st_match_task *old = &lists.old[new->partner - 1];
    return !keeps_wording(lists, old, new) && !st_titles_resemble(old->title, new->title);
}

/* Returns whether it has found any. */
static bool visit_alike(struct double_search *x, size_t index)
{
    const struct st_match_task *old = &x->lists.old[index];
    x->pair_count += x->newcomer_count;
    if (x->pair_count > ST_MATCH_PAIRS_MAX)
        return false;

    bool has_found = false;
    struct newcomer words = words_of(old, index);
    for (const struct newcomer *n = x->newcomers; n < x->newcomers + x->newcomer_count; n++) {
        size_t partner = x->lists.new[n->index].partner;
        bool is_candidate = partner == 0 || (partner != index + 1 && !old->has_left);
        if (is_candidate && are_alike(&words, n)) {
            x->visit(x->arg, index, n->index);
            has_found = true;
        }
    }
    return has_found;
}

/* Of renumbered steps with the same words, only their order tells which is which. */
static void visit_twins(struct double_search *x, size_t index)
{
    const struct st_match_task *old = &x->lists.old[index];
    x->pair_count += x->newcomer_count;
    for (size_t i = 0; i < x->newcomer_count && x->pair_count <= ST_MATCH_PAIRS_MAX; i++) {
        const struct st_match_task *new = &x->lists.new[x->newcomers[i].index];
        if (keeps_wording(x->lists, old, new) && st_str_equal(old->home, new->home))
            x->visit(x->arg, index, x->newcomers[i].index);
    }
}

/* If its home is gone too, any new task may stand in its place. */
static void visit_place(struct double_search *x, size_t index)
{
    struct st_str home = x->lists.old[index].home;
    size_t *seen = st_map_at(&x->homes, 1, home);
    if ((*seen)++ > 0)
        return;

    bool has_home = st_map_get(&x->homes, 0, home) != 0;
    for (size_t i = 0; i < x->newcomer_count; i++)
        if (!has_home || st_str_equal(x->lists.new[x->newcomers[i].index].home, home))
            x->visit(x->arg, index, x->newcomers[i].index);
}

static void follow_held(struct double_search *x, size_t index)
{
    const struct st_match_task *old = &x->lists.old[index];
    if (old->partner == 0) {
        if (!visit_alike(x, index) && !old->has_left && !old->has_heirs)
            visit_place(x, index);
        return;
    }

    const struct st_match_task *new = &x->lists.new[old->partner - 1];
    if (!keeps_wording(x->lists, old, new))
        (void)visit_alike(x, index);
    else if (!x->lists.by_model && st_hash_but_ticks(new->title) != old->base_title)
        visit_twins(x, index);
}

bool st_tasks_find_doubles(struct st_match_lists lists, st_match_visitor *visit, void *arg)
{
    struct double_search x = {.lists = lists, .visit = visit, .arg = arg};
    x.newcomers = calloc(lists.new_count + 1, sizeof *x.newcomers);
    if (x.newcomers == NULL)
        return false;

    for (size_t i = 0; i < lists.new_count; i++) {
        *st_map_at(&x.homes, 0, lists.new[i].home) = 1;
        if (!lists.new[i].is_done && is_newcomer(lists, &lists.new[i]))
            x.newcomers[x.newcomer_count++] = words_of(&lists.new[i], i);
    }

    /* Holds come first, since the number of comparisons is limited. */
    for (size_t i = 0; i < lists.old_count; i++)
        if (lists.old[i].is_held)
            follow_held(&x, i);
    for (size_t i = 0; i < lists.old_count; i++)
        if (lists.old[i].is_frozen && lists.old[i].partner == 0)
            (void)visit_alike(&x, i);

    free(x.newcomers);
    return st_map_release(&x.homes);
}
