/*
 * histories.c COUNT - runs random histories through the C core, and prints them for compare.ml.
 * The number of a history is its seed. Each line is a word and numbers; a list begins with its length.
 *
 *   history SEED
 *   record DOT TIME SEEN[] OPERATIONS[]     a record is written
 *   receive COPY DOTS[]                     records arrive, in this order
 *   merge COPY OTHER                        the copy takes in all that the other has applied
 *   shows COPY KEY TOTAL PENDING SHOWN[] ITEMS[]
 */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "support/memkv.h"

#define COPIES  4
#define STEPS   48
#define OPS_MAX 3

static const char *const entities[] = {"e", "f"}, *const attributes[] = {"a", "a_at"};
static const char *const counters[][2] = {{"n", "na"}, {"m", "ma"}};

struct entry {
    struct st_record r;
    struct st_op ops[OPS_MAX + 1];
    struct st_dot at[OPS_MAX][2];
    struct st_vector_entry seen[COPIES];
};

static struct entry entries[STEPS];
static size_t entry_count;
static struct st_memkv stores[COPIES];
static struct st_state copies[COPIES];

static void *resize(void *ctx, void *p, size_t size)
{
    (void)ctx;
    if (size > 0)
        return realloc(p, size);
    free(p);
    return NULL;
}

static const struct st_alloc heap = {resize, NULL};

static size_t below(size_t n)
{
    return (size_t)random() % n;
}

static struct st_writer writer_of(size_t copy)
{
    return (struct st_writer){copy + 1, 1};
}

static void print_dot(struct st_dot d)
{
    printf(" %" PRIu64 " %" PRIu64, d.writer.replica - 1, d.counter - 1);
}

/* Most operations concern one attribute, so that they meet. */
static struct st_op random_op(struct st_dot at[2])
{
    size_t entity = below(6) == 0, attribute = below(3) == 0, value = below(3);
    struct st_op op = {.kind = (enum st_op_kind)(ST_OP_SET + below(5)),
                       .entity = st_str_of(entities[entity]),
                       .attribute = st_str_of(attributes[attribute]),
                       .value = {&"012"[value], 1},
                       .delta = (int64_t)below(19) - 9,
                       .at = at};
    if (op.kind == ST_OP_COUNT)
        op.entity = st_str_of(counters[entity][attribute]);
    op.has_at = op.kind != ST_OP_ADD && op.kind != ST_OP_COUNT && below(4) == 0;
    for (size_t n = op.has_at ? below(3) : 0; n > 0; n--)
        op.at_count = st_dots_add(at, op.at_count, entries[below(entry_count)].r.dot);

    printf(" %zu %zu %s %" PRId64 " %d %zu", entity, attribute, st_op_names[op.kind],
           op.kind == ST_OP_COUNT ? op.delta : (int64_t)value, op.has_at, op.at_count);
    for (size_t i = 0; i < op.at_count; i++)
        print_dot(at[i]);
    return op;
}

/* The clocks are wrong, and often equal. A record names only some of what its copy has applied. */
static void write_record(size_t copy)
{
    const struct st_vector *applied = &copies[copy].applied;
    struct entry *e = &entries[entry_count++];
    struct st_vector seen = {.entries = e->seen};
    for (size_t i = 0; i < applied->count; i++)
        if (below(2) == 0)
            e->seen[seen.count++] = applied->entries[i];
    e->ops[0] = (struct st_op){.kind = ST_OP_SEEN, .vector = seen};
    e->r = (struct st_record){.dot = {writer_of(copy), st_vector_get(applied, writer_of(copy)) + 1},
                              .time.ms = below(5),
                              .ops = e->ops,
                              .op_count = 2 + below(OPS_MAX)};

    printf("record");
    print_dot(e->r.dot);
    printf(" %" PRIu64 " %zu", e->r.time.ms, seen.count);
    for (size_t i = 0; i < seen.count; i++)
        printf(" %" PRIu64 " %" PRIu64, e->seen[i].writer.replica - 1, e->seen[i].counter);
    printf(" %zu", e->r.op_count - 1);
    for (size_t i = 1; i < e->r.op_count; i++)
        e->ops[i] = random_op(e->at[i - 1]);
    printf("\n");
    ST_ASSERT(st_state_apply(&copies[copy], &e->r) == ST_OK);
}

static void offer(size_t copy, const struct st_record *r)
{
    enum st_code code = st_state_apply(&copies[copy], r);
    ST_ASSERT(code == ST_OK || code == ST_EXISTS || code == ST_UNAVAILABLE);
}

static void receive_some(size_t copy)
{
    const struct st_record *arrived[2 * STEPS];
    size_t count = below(2 * entry_count + 1);
    printf("receive %zu %zu", copy, count);
    for (size_t i = 0; i < count; i++) {
        arrived[i] = &entries[below(entry_count)].r;
        print_dot(arrived[i]->dot);
    }
    printf("\n");
    for (size_t i = 0; i < count * entry_count; i++)
        offer(copy, arrived[i % count]);
}

/* The core gets the records, and the model gets a snapshot in their place. */
static void merge(size_t copy, size_t other)
{
    printf("merge %zu %zu\n", copy, other);
    for (size_t i = 0; i < entry_count; i++)
        if (st_vector_has(&copies[other].applied, entries[i].r.dot))
            offer(copy, &entries[i].r);
}

static void print_items(const struct st_item *items, size_t from, size_t count)
{
    static const char *const made_by[] = {
        [ST_ITEM_VALUE] = "set", [ST_ITEM_ABSENT] = "unset", [ST_ITEM_MEMBER] = "add"};
    printf(" %zu", count);
    for (size_t i = from; i < from + count; i++) {
        print_dot(items[i].dot);
        printf(" %" PRIu32 " %s %c", items[i].op - 1, made_by[items[i].kind],
               items[i].value.n > 0 ? items[i].value.p[0] : '0');
    }
}

static void show(size_t copy, size_t entity, size_t attribute)
{
    const struct st_kv *kv = &stores[copy].kv;
    struct st_read_scratch scratch;
    struct st_attribute a;
    int64_t total;
    bool exists;
    st_read_scratch_init(&scratch, &heap);
    ST_ASSERT(st_counter_read(kv, st_str_of(counters[entity][attribute]), &total, &exists) ==
              ST_OK);
    ST_ASSERT(st_attribute_read(kv, st_str_of(entities[entity]), st_str_of(attributes[attribute]),
                                &scratch, &a) == ST_OK);
    printf("shows %zu %zu %zu %" PRId64 " %d", copy, entity, attribute, total, a.pending);
    print_items(a.items, a.shown, a.shown < a.count);
    print_items(a.items, 0, a.count);
    printf("\n");
    st_read_scratch_release(&scratch);
}

static void run_history(unsigned seed)
{
    printf("history %u\n", seed);
    srandom(seed);
    entry_count = 0;
    for (size_t i = 0; i < COPIES; i++) {
        st_memkv_init(&stores[i], &heap);
        ST_ASSERT(st_state_init(&copies[i], &stores[i].kv, &heap) == ST_OK);
    }
    for (size_t steps = 1 + below(STEPS); steps > 0; steps--) {
        size_t copy = below(COPIES), kind = below(5);
        if (kind == 0)
            merge(copy, below(COPIES));
        else if (kind == 1)
            receive_some(copy);
        else
            write_record(copy);
        for (size_t key = 0; key < 4; key++)
            show(copy, key / 2, key % 2);
    }
    for (size_t i = 0; i < COPIES; i++) {
        st_state_release(&copies[i]);
        st_memkv_release(&stores[i]);
    }
}

int main(int argc, char **argv)
{
    unsigned long count = argc > 1 ? strtoul(argv[1], NULL, 10) : 1;
    for (unsigned seed = 1; seed <= count; seed++)
        run_history(seed);
    printf("end\n");
    return 0;
}
