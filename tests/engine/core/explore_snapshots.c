/*
 * explore_snapshots.c - merges of copies that archive: all small histories, and long random ones.
 *
 *   explore_snapshots [DEPTH [RANDOM_HISTORIES]]
 */
#include "base/util/alloc.h"
#include "engine/eventual/tracked_text.h"
#include "snapshot_world.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#define FACT(k, v)                                                                                 \
    {                                                                                              \
        (k), .entity = {"x", 1}, .attribute = {"a", 1}, .value = {(v), 1 }                         \
    }

static const struct st_op writes[] = {
    FACT(ST_OP_SET, "v"),
    FACT(ST_OP_ADD, "m"),
    FACT(ST_OP_UNSET, "-"),
    FACT(ST_OP_REMOVE, "m"),
    {ST_OP_COUNT, .entity = {"n", 1}, .delta = 1},
    {ST_OP_BEAT, .value = {"s", 1}},
};
#define WRITES (sizeof writes / sizeof *writes)

static uint64_t histories;

/* --- all small histories ---------------------------------------------------------------------- */

static void write_one(size_t copy, size_t which)
{
    struct st_op op = writes[which];
    if (op.kind == ST_OP_SET && copy > 0)
        op.value = ST_STR("w");
    world_write(copy, "ann", &op, 1);
}

/* Two copies meet. The second has archived just before, or not. */
static void meet(void)
{
    const struct world before = world;
    for (int archives = 0; archives < 2; archives++, histories++, world = before) {
        if (archives)
            world_archive(1, 0);
        for (size_t to = 2; to-- > 0;) {
            world_receive(to, 1 - to);
            world_check(to);
        }
    }
}

/* In each step, one of two copies writes, archives all, archives all but a record, or receives. */
static void any_steps(int depth)
{
    const struct world before = world;
    world_archive(0, 0);
    meet();
    for (size_t step = 0; depth > 0 && step < 2 * (WRITES + 3); step++) {
        size_t copy = step % 2, move = step / 2;
        world = before;
        if (move < WRITES)
            write_one(copy, move);
        else if (move == WRITES)
            world_receive(copy, 1 - copy);
        else
            world_archive(copy, move - WRITES - 1);
        if (world.record_count + world.text_size > before.record_count + before.text_size)
            any_steps(depth - 1);
    }
    world = before;
}

/* The first copy makes a snapshot after each write. The second is away, and writes once. */
static void away_for(int snapshots)
{
    const struct world before = world;
    for (size_t i = 0; i < WRITES; i++, world = before) {
        write_one(1, i);
        meet();
    }
    for (size_t i = 0; snapshots > 0 && i < WRITES - 1; i++, world = before) {
        write_one(0, i);
        world_archive(0, 0);
        away_for(snapshots - 1);
    }
}

/* --- random histories ------------------------------------------------------------------------- */

static uint64_t seed;

static size_t below(size_t n)
{
    seed = seed * 6364136223846793005u + 1442695040888963407u;
    return (size_t)(seed >> 33) % n;
}

#define ONE_OF(...)                                                                                \
    st_str_of(((const char *[]){                                                                   \
        __VA_ARGS__})[below(sizeof((const char *[]){__VA_ARGS__}) / sizeof(char *))])

static const struct st_record *known_record(size_t copy)
{
    return world_record(copy, below(world.copies[copy].count));
}

static struct st_op random_op(size_t copy)
{
    struct st_op op = writes[below(WRITES)];
    const struct st_dot *dot = &known_record(copy)->dot;
    op.value = ONE_OF("done", "open", "#1", "#2", "#3");
    op.delta = below(9) > 0 ? (int64_t)below(5) - 2 : STRATA_DELTA_MAX;
    op.dot = below(2) == 0 ? *dot : op.dot;
    op.has_at = below(5) == 0;
    op.at = dot;
    op.at_count = 1;
    if (op.attribute.n > 0 && below(2) == 0) {
        op.entity = ONE_OF("#1", "#2", "#3");
        op.attribute = ONE_OF("title", "state", "depends", "parent", "group");
        op.value_kind = op.attribute.p[0] == 'd' ? ST_VALUE_LINK : ST_VALUE_TEXT;
    }
    return below(10) > 0 ? op : (struct st_op){ST_OP_ACK, .dot = *dot};
}

static void random_edit(size_t copy)
{
    ST_AUTO(st_buf_release) struct st_buf place = {.alloc = st_alloc_libc()}, cuts = place;
    const struct st_record *r = known_record(copy);
    for (int tries = 0; tries < 20 && r->ops[0].kind != ST_OP_EDIT; tries++)
        r = known_record(copy);
    bool found = r->ops[0].kind == ST_OP_EDIT;
    st_line_place_add(
        &place, (struct st_line_place){found ? ST_SIDE_LEFT : ST_SIDE_START, {{r->dot, 0}, 0}});
    struct st_op op = {ST_OP_EDIT, .entity = ST_STR("file:f"), .value = ONE_OF("a", "b", "c\nd"),
                       .place = st_buf_str(&place)};
    if (found && below(3) > 0) {
        st_lines_add(&cuts, (struct st_lines_id){{r->dot, 0}, 0, 0});
        op.cuts = st_buf_str(&cuts);
        op.dot = below(2) == 0 ? r->dot : op.dot;
    }
    world_write(copy, ONE_OF("ann", "bob").p, &op, 1);
}

/* The last copy is away for most of the time. */
static void random_step(void)
{
    struct st_op ops[OPS_MAX];
    size_t copy = below(COPIES), from = below(COPIES), move = below(12);
    for (size_t i = 0; i < OPS_MAX; i++)
        ops[i] = random_op(copy);
    if (move < 6)
        world_write(copy, ONE_OF("ann", "bob").p, ops, 1 + below(OPS_MAX));
    else if (move < 7)
        random_edit(copy);
    else if (move < 9)
        world_archive(copy, below(4));
    else if ((copy < COPIES - 1 && from < COPIES - 1) || below(20) == 0)
        world_receive(copy, from);
    if (move >= 7)
        world_check(copy);
}

static void begin(void)
{
    world = (struct world){0};
    world_write(0, "ann", (struct st_op[]){writes[0], writes[1], writes[4]}, 3);
    for (size_t copy = 1; copy < COPIES; copy++)
        world_receive(copy, 0);
}

int main(int argc, char **argv)
{
    int depth = argc > 1 ? atoi(argv[1]) : 3, count = argc > 2 ? atoi(argv[2]) : 100;
    for (int i = 0; i < count; i++) {
        seed = (uint64_t)i;
        begin();
        for (int steps = i % 10 == 0 ? RECORDS_MAX - 4 * COPIES : 30; steps > 0; steps--)
            random_step();
        for (size_t k = 0; k < 2 * COPIES; k++) {
            world_receive((k + 1) % COPIES, k % COPIES);
            world_check((k + 1) % COPIES);
        }
    }
    begin();
    any_steps(depth);
    away_for(depth + 1);
    printf("%" PRIu64 " small and %d random histories, with %" PRIu64 " merges of snapshots\n",
           histories, count, world_merges);
    return world_merges == 0;
}
