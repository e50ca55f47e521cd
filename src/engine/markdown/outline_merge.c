/*
 * outline_merge.c - merges texts by their pieces: see outline.h.
 *
 * One side, the leader, gives the order. What only the follower has waits behind the shared piece
 * before it, until the leader has no more pieces that would become its children.
 */
#include "engine/markdown/outline.h"

#include "base/util/hash_map.h"

#include <stdlib.h>

struct keyed_outline {
    struct st_outline pieces;
    uint64_t (*keys)[2]; /* for each piece: a hash like its id, and how many before it have that */
    struct st_map numbers; /* from a key to the index of its piece, plus one */
};

static struct st_str key_of(const struct keyed_outline *o, size_t index)
{
    return (struct st_str){(const char *)o->keys[index], sizeof o->keys[index]};
}

/* False: out of memory. */
static bool add_keys(struct keyed_outline *o)
{
    size_t cap = 0;
    if (o->pieces.list == NULL || !st_grow(&o->keys, &cap, o->pieces.count + 1, sizeof *o->keys))
        return false;

    struct st_map counts = {0};
    for (size_t i = 0; i < o->pieces.count; i++) {
        const struct st_outline_piece *p = &o->pieces.list[i];
        uint64_t head_count = p->head != NULL ? o->keys[p->head - o->pieces.list][1] : 0;
        o->keys[i][0] = p->id + head_count;
        o->keys[i][1] = (*st_map_at(&counts, (size_t)o->keys[i][0], p->text))++;
        *st_map_at(&o->numbers, 0, key_of(o, i)) = i + 1;
    }
    return st_map_release(&counts) && !o->numbers.failed;
}

static bool compare(struct keyed_outline *base, struct keyed_outline *a, struct keyed_outline *b)
{
    struct st_outline *const all[] = {&base->pieces, &a->pieces, &b->pieces};
    return st_outline_align(all, 3) && add_keys(base) && add_keys(a) && add_keys(b);
}

static void release(struct keyed_outline *o)
{
    st_outline_release(&o->pieces);
    free(o->keys);
    (void)st_map_release(&o->numbers);
}

static const struct st_outline_piece *find(const struct keyed_outline *o, struct st_str key)
{
    size_t number = st_map_get(&o->numbers, 0, key);
    return number > 0 ? &o->pieces.list[number - 1] : NULL;
}

struct outline_merge {
    const struct keyed_outline *base, *leader, *follower;
    size_t *waiting; /* the next piece of each run that only the follower has */
    size_t waiting_count;
    struct st_buf *out;
};

/* A piece that the base has was removed by the leader, so it is skipped. */
static void wait_from(struct outline_merge *m, size_t index)
{
    for (; index < m->follower->pieces.count; index++) {
        struct st_str key = key_of(m->follower, index);
        if (find(m->leader, key) != NULL)
            return;
        if (find(m->base, key) == NULL) {
            m->waiting[m->waiting_count++] = index;
            return;
        }
    }
}

/* A piece would become the head of one with a greater rank. So the greatest rank goes first. */
static void add_waiting(struct outline_merge *m, size_t rank_min)
{
    const struct st_outline_piece *list = m->follower->pieces.list;
    ST_ASSERT(list != NULL);
    while (m->waiting_count > 0) {
        size_t best = 0;
        for (size_t i = 1; i < m->waiting_count; i++)
            if (list[m->waiting[i]].rank >= list[m->waiting[best]].rank)
                best = i;

        size_t index = m->waiting[best];
        if (list[index].rank < rank_min)
            return;
        st_buf_add_str(m->out, list[index].source);
        m->waiting[best] = m->waiting[--m->waiting_count];
        wait_from(m, index + 1);
    }
}

static void add_all(struct outline_merge *m)
{
    wait_from(m, 0);
    for (size_t i = 0; i < m->leader->pieces.count; i++) {
        const struct st_outline_piece *p = &m->leader->pieces.list[i];
        const struct st_outline_piece *old = find(m->base, key_of(m->leader, i));
        const struct st_outline_piece *shared = find(m->follower, key_of(m->leader, i));
        if (shared != NULL) {
            bool is_as_before = old != NULL && st_str_equal(old->source, p->source);
            add_waiting(m, p->rank);
            st_buf_add_str(m->out, is_as_before ? shared->source : p->source);
            wait_from(m, (size_t)(shared - m->follower->pieces.list) + 1);
        } else if (old == NULL) {
            add_waiting(m, p->rank + 1);
            st_buf_add_str(m->out, p->source);
        }
    }
    add_waiting(m, 0);
    st_buf_add_str(m->out, m->leader->pieces.end);
}

static bool is_reordered(const struct keyed_outline *base, const struct keyed_outline *side)
{
    const struct st_outline_piece *previous = base->pieces.list;
    for (size_t i = 0; i < side->pieces.count; i++) {
        const struct st_outline_piece *old = find(base, key_of(side, i));
        if (old == NULL)
            continue;
        if (old < previous)
            return true;
        previous = old;
    }
    return false;
}

bool st_outline_merge(struct st_str base, struct st_str a, struct st_str b, bool is_prose,
                      struct st_buf *out)
{
    if (st_str_equal(base, a) || st_str_equal(base, b)) {
        st_buf_add_str(out, st_str_equal(base, a) ? b : a);
        return false;
    }

    ST_AUTO(release) struct keyed_outline old = {.pieces = st_outline_of(base, is_prose)};
    ST_AUTO(release) struct keyed_outline one = {.pieces = st_outline_of(a, is_prose)};
    ST_AUTO(release) struct keyed_outline two = {.pieces = st_outline_of(b, is_prose)};
    struct outline_merge m = {.base = &old, .leader = &one, .follower = &two, .out = out};
    if (compare(&old, &one, &two))
        m.waiting = calloc(one.pieces.count + 1, sizeof *m.waiting);
    if (m.waiting == NULL) {
        out->failed = true;
        return false;
    }
    if (is_reordered(&old, &two)) {
        m.leader = &two;
        m.follower = &one;
    }
    add_all(&m);
    free(m.waiting);

    for (size_t i = 0; i < old.pieces.count; i++)
        if (find(&one, key_of(&old, i)) == NULL && find(&two, key_of(&old, i)) == NULL)
            return true;
    return false;
}

/* Counts the pieces of a side by their text: in scope 0 all, in scope 1 those that no other text has. */
static void count_texts(const struct keyed_outline *side, const struct keyed_outline *base,
                        const struct keyed_outline *other, struct st_map *counts)
{
    for (size_t i = 0; i < side->pieces.count; i++) {
        struct st_str text = side->pieces.list[i].text, key = key_of(side, i);
        ++*st_map_at(counts, 0, text);
        if (find(base, key) == NULL && find(other, key) == NULL)
            ++*st_map_at(counts, 1, text);
    }
}

bool st_outline_add_alike(struct st_str base, struct st_str a, struct st_str b)
{
    ST_AUTO(release) struct keyed_outline old = {.pieces = st_outline_of(base, true)};
    ST_AUTO(release) struct keyed_outline one = {.pieces = st_outline_of(a, true)};
    ST_AUTO(release) struct keyed_outline two = {.pieces = st_outline_of(b, true)};
    if (!compare(&old, &one, &two))
        return false;

    struct st_map in_old = {0}, in_one = {0}, in_two = {0};
    count_texts(&old, &old, &old, &in_old);
    count_texts(&one, &old, &two, &in_one);
    count_texts(&two, &old, &one, &in_two);

    bool alike = false;
    for (size_t i = 0; !alike && i < one.pieces.count; i++) {
        struct st_str text = one.pieces.list[i].text;
        size_t before = st_map_get(&in_old, 0, text);
        bool both_add =
            st_map_get(&in_one, 0, text) > before && st_map_get(&in_two, 0, text) > before;
        alike = both_add && st_map_get(&in_one, 1, text) > 0 && st_map_get(&in_two, 1, text) > 0;
    }
    (void)st_map_release(&in_old);
    (void)st_map_release(&in_one);
    (void)st_map_release(&in_two);
    return alike;
}
