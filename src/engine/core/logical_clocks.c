/*
 * logical_clocks.c - comparing writers and dots, the hybrid logical clock, version vectors.
 *
 * A vector's entries are strictly ascending by writer; every function here keeps that and may
 * rely on it. A vector with cap 0 but entries is a view of memory with another owner (the
 * vectors of a decoded record are): it can be read and released, not raised by a new writer.
 */
#include "engine/core/logical_clocks.h"

int st_writer_compare(struct st_writer a, struct st_writer b)
{
    if (a.replica != b.replica)
        return a.replica < b.replica ? -1 : 1;
    return (a.epoch > b.epoch) - (a.epoch < b.epoch);
}

int st_dot_compare(struct st_dot a, struct st_dot b)
{
    int order = st_writer_compare(a.writer, b.writer);

    return order != 0 ? order : (a.counter > b.counter) - (a.counter < b.counter);
}

size_t st_dots_add(struct st_dot *list, size_t count, struct st_dot d)
{
    size_t at = count;
    while (at > 0 && st_dot_compare(list[at - 1], d) > 0)
        at--;
    if (at > 0 && st_dot_compare(list[at - 1], d) == 0)
        return count;
    memmove(&list[at + 1], &list[at], (count - at) * sizeof *list);
    list[at] = d;
    return count + 1;
}

int st_hlc_compare(struct st_hlc a, struct st_hlc b)
{
    if (a.ms != b.ms)
        return a.ms < b.ms ? -1 : 1;
    return (a.logical > b.logical) - (a.logical < b.logical);
}

static bool is_far_ahead(uint64_t ms, uint64_t wall_ms)
{
    return ms > wall_ms && ms - wall_ms > ST_CLOCK_AHEAD_MS_MAX;
}

bool st_time_is_later(uint64_t a_ms, uint64_t b_ms, uint64_t wall_ms)
{
    return is_far_ahead(a_ms, wall_ms) == is_far_ahead(b_ms, wall_ms) ? a_ms > b_ms : a_ms < b_ms;
}

struct st_hlc st_hlc_tick(struct st_hlc last, uint64_t wall_ms)
{
    if (wall_ms > last.ms || (is_far_ahead(last.ms, wall_ms) && wall_ms >= ST_CLOCK_MS_MIN))
        return (struct st_hlc){wall_ms, 0};
    /* On overflow, borrow a millisecond: the order matters, and the wall clock will catch up. */
    if (last.logical == UINT32_MAX) {
        ST_ASSERT(last.ms != UINT64_MAX);
        return (struct st_hlc){last.ms + 1, 0};
    }
    return (struct st_hlc){last.ms, last.logical + 1};
}

struct st_hlc st_hlc_observe(struct st_hlc last, struct st_hlc remote, uint64_t wall_ms)
{
    if (is_far_ahead(remote.ms, wall_ms))
        return last;
    return st_hlc_compare(remote, last) > 0 ? remote : last;
}

void st_vector_init(struct st_vector *v, const struct st_alloc *alloc)
{
    *v = (struct st_vector){.alloc = alloc};
}

void st_vector_release(struct st_vector *v)
{
    if (v->cap > 0)
        st_alloc_free(v->alloc, v->entries);
    st_vector_init(v, v->alloc);
}

/* Index of the first entry that is not before w. */
static size_t vector_position(const struct st_vector *v, struct st_writer w)
{
    size_t low = 0, high = v->count;

    while (low < high) {
        size_t middle = low + (high - low) / 2;

        if (st_writer_compare(v->entries[middle].writer, w) < 0)
            low = middle + 1;
        else
            high = middle;
    }
    return low;
}

uint64_t st_vector_get(const struct st_vector *v, struct st_writer w)
{
    size_t i = vector_position(v, w);

    if (i == v->count || st_writer_compare(v->entries[i].writer, w) != 0)
        return 0;
    return v->entries[i].counter;
}

/* Makes room for `count` entries in all. */
static bool vector_reserve(struct st_vector *v, size_t count)
{
    if (count > ST_WRITERS_MAX)
        return false;
    ST_ASSERT(v->cap > 0 || v->count == 0);
    void *entries = st_alloc_grow(v->alloc, v->entries, &v->cap, count, sizeof *v->entries);
    if (entries != NULL)
        v->entries = entries;
    return entries != NULL;
}

bool st_vector_raise(struct st_vector *v, struct st_writer w, uint64_t counter)
{
    size_t i = vector_position(v, w);

    if (counter == 0)
        return true;
    if (i < v->count && st_writer_compare(v->entries[i].writer, w) == 0) {
        if (v->entries[i].counter < counter)
            v->entries[i].counter = counter;
        return true;
    }
    if (!vector_reserve(v, v->count + 1))
        return false;
    memmove(v->entries + i + 1, v->entries + i, (v->count - i) * sizeof(*v->entries));
    v->entries[i] = (struct st_vector_entry){w, counter};
    v->count++;
    return true;
}

bool st_vector_join(struct st_vector *v, const struct st_vector *other)
{
    size_t missing = 0;

    /* Makes room first, so that a failure leaves v unchanged. */
    for (size_t i = 0; i < other->count; i++)
        missing += st_vector_get(v, other->entries[i].writer) == 0;
    if (missing > 0 && !vector_reserve(v, v->count + missing))
        return false;

    /* Merges from the back, so that each entry moves once. */
    size_t ours = v->count, free_end = v->count + missing;
    v->count = free_end;
    for (size_t i = other->count; i-- > 0;) {
        struct st_vector_entry e = other->entries[i];
        while (ours > 0 && st_writer_compare(v->entries[ours - 1].writer, e.writer) > 0)
            v->entries[--free_end] = v->entries[--ours];

        bool in_both = ours > 0 && st_writer_compare(v->entries[ours - 1].writer, e.writer) == 0;
        ours -= in_both;
        if (in_both && v->entries[ours].counter > e.counter)
            e = v->entries[ours];
        v->entries[--free_end] = e;
    }
    return true;
}

bool st_vector_names_fold(const struct st_vector *v)
{
    for (size_t i = 0; i < v->count; i++)
        if (st_writer_is_fold(v->entries[i].writer))
            return true;
    return false;
}

struct st_vector st_vector_part(const struct st_vector *v, size_t first)
{
    size_t left = v->count - first;
    return (struct st_vector){.entries = v->entries + first,
                              .count = left < ST_SEEN_MAX ? left : ST_SEEN_MAX};
}

bool st_vector_within(const struct st_vector *a, const struct st_vector *b)
{
    for (size_t i = 0; i < a->count; i++)
        if (a->entries[i].counter > st_vector_get(b, a->entries[i].writer))
            return false;
    return true;
}
