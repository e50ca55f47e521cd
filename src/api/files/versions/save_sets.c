/* save_sets.c - sets of saves: the ancestors of a save, and the heads of a set. See saves.h. */
#include "api/files/versions/save_sets.h"

#include "api/facts/facts.h"
#include "api/files/versions/heads_merge.h"
#include "api/files/versions/older_releases/derived_parents.h"
#include "api/files/versions/older_releases/line_joins.h"
#include "api/files/versions/readable_saves.h"

#include <stdlib.h>
#include <sys/param.h>

/* --- sets ------------------------------------------------------------------------------------- */

/* The flags of a set begin with true and end with false. So equal sets have equal fields. */
struct st_save_set st_saves_set(struct st_saves *h, size_t first, struct st_buf *flags)
{
    struct st_str has = st_saves_keep(h, flags);
    for (; has.n > 0 && !has.p[0]; first++)
        st_take_front(&has, 1);
    while (has.n > 0 && has.p[has.n - 1])
        has.n--;

    if (!st_saves_reach(h, first))
        return ST_NO_SAVES;
    return (struct st_save_set){first, first + has.n, (const bool *)has.p};
}

bool st_set_has(struct st_save_set set, size_t age)
{
    return age >= set.end || (age >= set.first && set.has[age - set.first]);
}

bool st_set_is_empty(struct st_save_set set)
{
    return set.first == SIZE_MAX;
}

bool st_sets_equal(struct st_save_set a, struct st_save_set b)
{
    if (a.first != b.first || a.end != b.end)
        return false;
    return b.first == b.end || memcmp(a.has, b.has, b.end - b.first) == 0;
}

struct st_save_set st_saves_union(struct st_saves *h, struct st_save_set a, struct st_save_set b)
{
    struct st_buf flags = st_buf_new();
    size_t first = MIN(a.first, b.first);
    for (size_t age = first; age < MIN(a.end, b.end); age++)
        st_buf_add_char(&flags, (char)(st_set_has(a, age) || st_set_has(b, age)));
    return st_saves_set(h, first, &flags);
}

struct st_save_set st_saves_common(struct st_saves *h, struct st_save_set a, struct st_save_set b)
{
    struct st_buf flags = st_buf_new();
    size_t first = MAX(a.first, b.first);
    for (size_t age = first; age < MAX(a.end, b.end); age++)
        st_buf_add_char(&flags, (char)(st_set_has(a, age) && st_set_has(b, age)));
    return st_saves_set(h, first, &flags);
}

uint64_t st_saves_count_edits(struct st_saves *h, struct st_save_set set)
{
    uint64_t count = st_saves_reach(h, set.end) ? h->list[set.end]->edits : 0;
    for (size_t age = set.first; age < set.end && st_saves_reach(h, age); age++)
        if (st_set_has(set, age))
            count += h->list[age]->edits - h->list[age]->edits_before;
    return count;
}

/* An older save may arrive after a newer one, so each is looked at. */
static struct st_save_set saves_until(struct st_saves *h, uint64_t time_ms)
{
    ST_AUTO(st_buf_release) struct st_buf flags = st_buf_new();
    for (size_t age = 0; st_saves_reach(h, age); age++)
        st_buf_add_char(&flags, (char)(st_saves_get(h, age)->time.ms <= time_ms));
    return st_saves_set(h, 0, &flags);
}

/* Concurrent saves may be left while their base is dropped. Their merge then differs from what the file showed. */
static bool is_earlier_merge_without_base(struct st_saves *h, struct st_save_set set)
{
    if (h->resets.count == 0 || st_sets_equal(set, ST_ALL_SAVES))
        return false;

    (void)st_saves_merge(h, set, NULL);
    return h->lacks_base;
}

struct st_save_set st_saves_as_of(struct st_saves *h, uint64_t time_ms)
{
    struct st_save_set set = saves_until(h, time_ms);
    bool is_dropped = st_resets_lack_time(&h->resets, time_ms) ||
                      st_save_lacks_text(st_saves_get(h, set.first)) ||
                      !st_sets_equal(st_saves_readable(h, set), set) ||
                      is_earlier_merge_without_base(h, set);
    if (is_dropped)
        st_saves_check(h, st_history_refuse_dropped(h->t->s, h->t->entity));
    return set;
}

/* --- lists ------------------------------------------------------------------------------------ */

static void list_add(struct st_buf *list, const struct st_save *save)
{
    st_buf_add(list, &save, sizeof(const struct st_save *));
}

static int compare_times(const void *a, const void *b)
{
    const struct st_save *const *x = a, *const *y = b;
    return st_save_is_later(*x, *y) - st_save_is_later(*y, *x);
}

static struct st_save_list list_end(struct st_saves *h, struct st_buf *list)
{
    struct st_str kept = st_saves_keep(h, list);
    struct st_save_list saves = {(void *)kept.p, kept.n / sizeof(const struct st_save *)};
    qsort(saves.list, saves.count, sizeof(const struct st_save *), compare_times);
    return saves;
}

struct st_save_list st_saves_beyond(struct st_saves *h, struct st_save_set set,
                                    struct st_save_set other)
{
    struct st_buf list = st_buf_new();
    for (size_t age = set.first; age < other.end && st_saves_reach(h, age); age++)
        if (st_set_has(set, age) && !st_set_has(other, age))
            list_add(&list, st_saves_get(h, age));
    return list_end(h, &list);
}

/* --- ancestors -------------------------------------------------------------------------------- */

/* A parent arrives before its child. So one pass from the new saves to the old ones meets all ancestors. */
struct ancestor_walk {
    struct st_buf awaited;      /* the dots of the parents that it has not met yet */
    struct st_save_set derived; /* the ancestry of the saves that name no parents */
};

static struct st_dot find_previous_part(struct st_saves *h, const struct st_save *part)
{
    for (size_t age = part->age + 1; st_saves_reach(h, age); age++) {
        const struct st_save *save = st_saves_get(h, age);
        if (st_writer_compare(save->dot.writer, part->dot.writer) == 0 &&
            st_str_equal(save->agent, part->agent))
            return save->dot;
    }
    return (struct st_dot){0};
}

static void await_parents(struct st_saves *h, struct ancestor_walk *walk,
                          const struct st_save *save)
{
    const struct st_save_header *header = &save->header;
    if (!save->has_header || save->checkpoint != NULL) {
        walk->derived = st_saves_union(h, walk->derived, st_saves_ancestry(h, save->age));
    } else if ((header->flags & ST_SAVE_CONTINUES) != 0) {
        struct st_dot previous = find_previous_part(h, save);
        st_buf_add(&walk->awaited, &previous, sizeof previous);
    } else {
        st_buf_add(&walk->awaited, header->parents, header->parent_count * sizeof(struct st_dot));
    }
}

static bool take_awaited(struct ancestor_walk *walk, struct st_dot dot)
{
    struct st_dot *dots = (void *)walk->awaited.p;
    size_t count = walk->awaited.n / sizeof dot, left = 0;
    for (size_t i = 0; i < count; i++)
        if (st_dot_compare(dots[i], dot) != 0)
            dots[left++] = dots[i];
    st_buf_truncate(&walk->awaited, left * sizeof dot);
    return left < count;
}

/* The header tells how many edits the ancestors have. Once the walk has passed so many other edits that no more
 * than those are left, all older saves are ancestors. */
static struct st_save_set follow_parents(struct st_saves *h, const struct st_save *save)
{
    struct ancestor_walk walk = {st_buf_new(), ST_NO_SAVES};
    struct st_buf flags = st_buf_new();
    st_buf_add_char(&flags, true);
    await_parents(h, &walk, save);

    uint64_t possible_edits = save->edits_before;
    for (size_t age = save->age + 1; possible_edits > save->header.edits_before; age++) {
        if (age >= walk.derived.end || !st_saves_reach(h, age))
            break;

        const struct st_save *older = st_saves_get(h, age);
        bool is_parent = take_awaited(&walk, older->dot);
        bool is_ancestor = is_parent || st_set_has(walk.derived, age);
        st_buf_add_char(&flags, (char)is_ancestor);
        if (is_parent)
            await_parents(h, &walk, older);

        /* Some of the saves that a checkpoint replaces may be ancestors, so the count tells nothing any more. */
        if (!is_ancestor && older->checkpoint != NULL)
            possible_edits = UINT64_MAX;
        else if (!is_ancestor)
            possible_edits -= older->edits - older->edits_before;
    }
    flags.failed |= walk.awaited.failed;
    st_buf_release(&walk.awaited);
    return st_saves_set(h, save->age, &flags);
}

/* A replica that receives a checkpoint keeps its own older saves. */
static struct st_save_set find_replaced(struct st_saves *h, const struct st_save *checkpoint)
{
    ST_AUTO(st_vector_release)
    struct st_vector records = {.alloc = st_alloc_libc()}, edits = records;
    if (checkpoint->edits_before > 0)
        st_saves_read_replaced(h, checkpoint, &records, &edits);

    struct st_buf flags = st_buf_new();
    st_buf_add_char(&flags, true);
    for (size_t age = checkpoint->age + 1; st_saves_reach(h, age); age++)
        st_buf_add_char(&flags, (char)st_vector_has(&records, st_saves_get(h, age)->dot));
    return st_saves_set(h, checkpoint->age, &flags);
}

static struct st_save_set find_ancestry(struct st_saves *h, const struct st_save *save)
{
    if (save->checkpoint != NULL)
        return find_replaced(h, save);
    return save->has_header ? follow_parents(h, save) : st_older_ancestry(h, save);
}

struct st_save_set st_saves_ancestry(struct st_saves *h, size_t age)
{
    if (!st_saves_get(h, age)->is_loaded)
        return ST_NO_SAVES;

    struct st_save *save = h->list[age];
    if (!save->has_ancestry)
        save->ancestry = find_ancestry(h, save);
    save->has_ancestry = true;
    return save->ancestry;
}

struct st_save_set st_saves_ancestors(struct st_saves *h, size_t age)
{
    struct st_save_set older = {age + 1, age + 1, NULL};
    return st_saves_common(h, st_saves_ancestry(h, age), older);
}

/* --- heads ------------------------------------------------------------------------------------ */

static struct st_save_list find_childless(struct st_saves *h, struct st_save_set set,
                                          bool skips_repairs)
{
    struct st_buf list = st_buf_new();
    struct st_save_set seen = ST_NO_SAVES;
    for (size_t age = set.first; age < seen.end && st_saves_reach(h, age); age++) {
        if (!st_set_has(set, age) || st_set_has(seen, age))
            continue;

        const struct st_save *save = st_saves_get(h, age);
        if (skips_repairs && (save->is_repair || st_older_save_is_join(h, save)))
            continue;
        if (!skips_repairs || !st_save_lacks_text(save))
            list_add(&list, save);
        seen = st_saves_union(h, seen, st_saves_ancestry(h, age));
    }
    return list_end(h, &list);
}

struct st_save_list st_saves_tips(struct st_saves *h, struct st_save_set set)
{
    return find_childless(h, set, false);
}

struct st_save_list st_saves_heads(struct st_saves *h, struct st_save_set set)
{
    return find_childless(h, set, true);
}
