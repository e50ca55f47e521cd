/*
 * logical_clocks.h - identities and time: writers, dots, version vectors, hybrid logical clocks.
 *
 * writer   one epoch of one replica; the unit that hands out counters. All processes on a
 *          machine write as the same writer; a reboot, a copy or a lost disk page starts a
 *          new epoch, so no counter is ever given out twice.
 * dot      (writer, counter): names one record for ever. Counters start at 1.
 * vector   per writer the highest counter seen; records of a writer are received without
 *          gaps, so one number says it all.
 * fold     a writer with one record, which only names other records. A context that names the fold
 *          contains those records too, and need not list them. A fold names no fold.
 * hlc      hybrid logical clock (Kulkarni et al., "Logical Physical Clocks", 2014): wall
 *          clock milliseconds and a logical counter; stays near the wall clock, and grows
 *          along causality while no clock is far wrong. Used to order what is concurrent for
 *          display, never to decide what supersedes what.
 */
#ifndef ST_CORE_CLOCK_H
#define ST_CORE_CLOCK_H

#include "base/pure/buffer.h"
#include "engine/core/limits.h"

struct st_writer {
    uint64_t replica; /* random, made by init; never 0 */
    uint64_t epoch;   /* ordinal << 48 | 48 random bits: two copies that both notice that
                         they are copies still start different epochs */
};

struct st_dot {
    struct st_writer writer;
    uint64_t counter; /* from 1; 0 means "none" */
};

struct st_hlc {
    uint64_t ms; /* milliseconds since 1970-01-01 UTC; at most 2^53 - 1 */
    uint32_t logical;
};

int st_writer_compare(struct st_writer a, struct st_writer b);
int st_dot_compare(struct st_dot a, struct st_dot b); /* writer, then counter */
/* Inserts d into a sorted list, unless the list has it. The list needs room for one more. Returns
 * the new count. */
size_t st_dots_add(struct st_dot *list, size_t count, struct st_dot d);
int st_hlc_compare(struct st_hlc a, struct st_hlc b);

static inline uint64_t st_epoch_ordinal(uint64_t epoch)
{
    return epoch >> 48;
}

/* The epoch of a fold has this mark and 40 random bits. Its ordinal is 0, which no other has. */
#define ST_FOLD_MARK        (UINT64_C(0xfd) << 40)
#define ST_FOLD_RANDOM_BITS ((UINT64_C(1) << 40) - 1)

static inline bool st_writer_is_fold(struct st_writer w)
{
    return (w.epoch & ~ST_FOLD_RANDOM_BITS) == ST_FOLD_MARK;
}

/* Whether a is later than b. A time far ahead of the wall clock is wrong, and counts as earlier
 * than one that is not. */
bool st_time_is_later(uint64_t a_ms, uint64_t b_ms, uint64_t wall_ms);

/* The next timestamp of a writer whose last one was `last`, when the wall clock says
 * wall_ms. It is greater than `last`, unless that is more than ST_CLOCK_AHEAD_MS_MAX ahead:
 * a clock that was wrong once must not date all later records. */
struct st_hlc st_hlc_tick(struct st_hlc last, uint64_t wall_ms);

/* Returns the later of `last` and `remote`. Ignores a remote time that is more than
 * ST_CLOCK_AHEAD_MS_MAX ahead of wall_ms; its record still keeps that time. */
struct st_hlc st_hlc_observe(struct st_hlc last, struct st_hlc remote, uint64_t wall_ms);

/* A version vector: entries sorted by writer, no duplicates, counters >= 1. */
struct st_vector_entry {
    struct st_writer writer;
    uint64_t counter;
};

struct st_vector {
    struct st_vector_entry *entries;
    size_t count;
    size_t cap;
    const struct st_alloc *alloc; /* borrowed for the life of the vector */
};

void st_vector_init(struct st_vector *v, const struct st_alloc *alloc);
void st_vector_release(struct st_vector *v);
/* 0 when the writer is unknown. */
uint64_t st_vector_get(const struct st_vector *v, struct st_writer w);
/* Raises one entry; never lowers. False when out of memory or over ST_WRITERS_MAX. */
bool st_vector_raise(struct st_vector *v, struct st_writer w, uint64_t counter);
/* Stores the least upper bound in v. Fails like st_vector_raise(), and then leaves v unchanged. */
bool st_vector_join(struct st_vector *v, const struct st_vector *other);
static inline bool st_vector_has(const struct st_vector *v, struct st_dot d)
{
    return d.counter <= st_vector_get(v, d.writer);
}
bool st_vector_names_fold(const struct st_vector *v);
/* A view of up to ST_SEEN_MAX entries of v, from index `first` on. It borrows them. */
struct st_vector st_vector_part(const struct st_vector *v, size_t first);
/* a <= b in every entry. */
bool st_vector_within(const struct st_vector *a, const struct st_vector *b);

#endif
