/* parcel_join.c - see parcel_join.h. */
#include "engine/store/log/parcel_join.h"

#include "base/util/text_scan.h"
#include "engine/store/log/parcel_internal.h"

#include <stdlib.h>

/* A receiver holds a joined parcel in memory twice. Bytes. */
#define JOINED_SIZE_MAX (16 * ST_PARCEL_SIZE)

struct st_joined_run {
    struct st_writer writer;
    struct st_tail tail; /* counter 0: it has no record yet */
    struct st_buf lines;
};

void st_parcel_join_release(struct st_parcel_join *join)
{
    for (size_t i = 0; i < join->count; i++)
        st_buf_release(&join->runs[i].lines);
    free(join->runs);
    *join = (struct st_parcel_join){0};
}

/* Adds an empty run if the writer has none. NULL: out of memory. */
static struct st_joined_run *run_of(struct st_parcel_join *join, struct st_writer w)
{
    size_t low = 0, high = join->count;
    while (low < high) {
        size_t middle = low + (high - low) / 2;
        int order = st_writer_compare(join->runs[middle].writer, w);
        if (order == 0)
            return &join->runs[middle];
        if (order < 0)
            low = middle + 1;
        else
            high = middle;
    }

    if (!st_grow(&join->runs, &join->cap, join->count + 1, sizeof *join->runs))
        return NULL;
    memmove(&join->runs[low + 1], &join->runs[low], (join->count - low) * sizeof *join->runs);
    join->runs[low] = (struct st_joined_run){.writer = w, .lines = st_buf_new()};
    join->count++;
    return &join->runs[low];
}

static bool continues(const struct st_joined_run *run, const struct st_walk *walk)
{
    const struct st_tail *last = &run->tail, *next = &walk->tail;
    if (last->counter == 0)
        return true;

    bool has_its_segment = next->segment == last->segment || next->segment == next->counter;
    return has_its_segment && next->counter == last->counter + 1 &&
           walk->record.previous == last->checksum;
}

/* The walk verifies the order within the parcel, so only each writer's first record is compared. */
static bool fits(struct st_parcel_join *join, struct st_log *log, struct st_str parcel)
{
    struct st_writer previous = {0};
    struct st_walk walk;
    bool is_fitting = true;
    st_walk_open(&walk, log, log->dir, (struct st_dot){st_log_writer(log), 1});
    while (is_fitting && st_parcel_next(&walk, &parcel, ST_DECODE_HEAD)) {
        if (st_writer_compare(walk.reader.writer, previous) == 0)
            continue;

        previous = walk.reader.writer;
        const struct st_joined_run *run = run_of(join, previous);
        is_fitting = run != NULL && continues(run, &walk);
    }
    return st_walk_close(&walk, ST_OK) == ST_OK && is_fitting;
}

bool st_parcel_join_add(struct st_parcel_join *join, struct st_log *log, struct st_str parcel)
{
    if (join->size + parcel.n > JOINED_SIZE_MAX || !fits(join, log, parcel))
        return false;

    struct st_walk walk;
    join->size += parcel.n;
    st_walk_open(&walk, log, log->dir, (struct st_dot){st_log_writer(log), 1});
    while (st_parcel_next(&walk, &parcel, ST_DECODE_HEAD)) {
        struct st_joined_run *run = run_of(join, walk.reader.writer);
        ST_ASSERT(run != NULL); /* fits() has made it */
        if (run->tail.segment != walk.tail.segment) {
            st_buf_add_u64(&run->lines, walk.tail.segment);
            st_buf_add_char(&run->lines, '\n');
        }
        st_buf_add_str(&run->lines, walk.line);
        run->tail = walk.tail;
    }
    (void)st_walk_close(&walk, ST_OK);
    return true;
}

void st_parcel_join_take(struct st_parcel_join *join, struct st_buf *out)
{
    for (size_t i = 0; i < join->count; i++) {
        st_buf_add_str(out, st_buf_str(&join->runs[i].lines));
        out->failed |= join->runs[i].lines.failed;
    }
    st_parcel_join_release(join);
}
