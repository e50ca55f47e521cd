/*
 * test_document_recent.c - a recent text equals the one from all runs, and needs few of them.
 *
 * Meson compiles this with a period of two edits, so that short histories are pruned often. SEED selects one
 * random history, and SEEDS their number.
 */
#include "base/util/alloc.h"
#include "engine/eventual/tracked_text_presence.h"
#include "engine/eventual/tracked_text_recent.h"
#include "engine/markdown/text_edit.h"
#include "engine/merge/line_merge.h"
#include "support/memkv.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include <cmocka.h>

#define ENTITY   ST_STR("file:state.txt")
#define REPLICAS 3
#define RECORDS  4096
#define OPS_MAX  16

struct save {
    struct st_record record;
    struct st_file_ops made;
    struct st_op ops[OPS_MAX + 1];
    struct st_vector_entry seen[REPLICAS];
    uint64_t counters[REPLICAS]; /* that its author had */
};

struct replica {
    struct st_memkv rows;
    struct st_state state;
    uint64_t counters[REPLICAS];
    const struct save *saves[RECORDS]; /* in the order of arrival */
    size_t count;
};

static struct {
    struct replica replicas[REPLICAS];
    struct save saves[RECORDS];
    size_t count;
    uint64_t random;
} world;

static size_t pruned_reads;

static uint32_t below(uint32_t bound)
{
    world.random = world.random * 6364136223846793005u + 1442695040888963407u;
    return (uint32_t)(world.random >> 33) % bound;
}

static int begin_world(void **state)
{
    (void)state;
    world.count = 0;
    for (struct replica *p = world.replicas; p < world.replicas + REPLICAS; p++) {
        *p = (struct replica){0};
        st_memkv_init(&p->rows, st_alloc_libc());
        assert_int_equal(st_state_init(&p->state, &p->rows.kv, st_alloc_libc()), ST_OK);
    }
    return 0;
}

static int end_world(void **state)
{
    (void)state;
    for (size_t i = 0; i < world.count; i++)
        st_file_ops_release(&world.saves[i].made);
    for (struct replica *p = world.replicas; p < world.replicas + REPLICAS; p++) {
        st_state_release(&p->state);
        st_memkv_release(&p->rows);
    }
    return 0;
}

static void apply(struct replica *p, const struct save *save)
{
    struct st_dot dot = save->record.dot;
    if (dot.counter <= p->counters[dot.writer.replica - 1])
        return;
    assert_int_equal(st_state_apply(&p->state, &save->record), ST_OK);
    p->counters[dot.writer.replica - 1] = dot.counter;
    p->saves[p->count++] = save;
}

static void receive(struct replica *to, const struct replica *from)
{
    for (size_t i = 0; i < from->count; i++)
        apply(to, from->saves[i]);
}

static uint64_t count_edits(struct replica *p)
{
    struct st_read_scratch scratch;
    uint64_t edits = 0;
    st_read_scratch_init(&scratch, st_alloc_libc());
    assert_int_equal(st_document_edits(&p->rows.kv, ENTITY, &scratch, &edits, NULL), ST_OK);
    st_read_scratch_release(&scratch);
    return edits;
}

static struct st_document read_all(struct replica *p, uint64_t edits)
{
    struct st_document d;
    assert_int_equal(st_document_read(&p->rows.kv, ENTITY, edits, st_alloc_libc(), &d), ST_OK);
    return d;
}

static struct st_document read_recent(struct replica *p, uint64_t edits)
{
    struct st_document d;
    assert_int_equal(
        st_document_read_recent(&p->rows.kv, ENTITY, edits, edits, st_alloc_libc(), &d), ST_OK);
    return d;
}

/* The author had `base`. Clocks are up to `skew_ms` wrong. */
static void save_text(struct replica *p, const struct st_document *base, struct st_str text,
                      bool is_found, uint32_t skew_ms)
{
    assert_true(world.count < RECORDS);
    struct save *save = &world.saves[world.count++];
    size_t own = (size_t)(p - world.replicas);
    *save = (struct save){0};
    assert_int_equal(st_edit_find(base, ENTITY, text, is_found, &save->made), ST_OK);
    assert_in_range(save->made.count, 0, OPS_MAX);
    if (save->made.count == 0)
        return;

    size_t seen_count = 0;
    for (size_t i = 0; i < REPLICAS; i++)
        if (i != own && p->counters[i] > 0)
            save->seen[seen_count++] = (struct st_vector_entry){{i + 1, 1}, p->counters[i]};
    save->ops[0] =
        (struct st_op){.kind = ST_OP_SEEN,
                       .vector = {.entries = save->seen, .count = seen_count, .cap = seen_count}};
    for (size_t i = 0; i < save->made.count; i++)
        save->ops[i + 1] = save->made.list[i].op;

    uint64_t counter = p->counters[own] + 1;
    memcpy(save->counters, p->counters, sizeof save->counters);
    save->record = (struct st_record){.dot = {{own + 1, 1}, counter},
                                      .previous = counter - 1,
                                      .checksum = counter,
                                      .time = {1000 + world.count + below(skew_ms + 1), 0},
                                      .agent = ST_STR("ann"),
                                      .ops = save->ops,
                                      .op_count = save->made.count + 1};
    apply(p, save);
}

static void rewrite(struct replica *p, const char *text)
{
    struct st_document base = read_recent(p, UINT64_MAX);
    save_text(p, &base, st_str_of(text), false, 0);
    st_document_release(&base);
}

/* --- the same text ---------------------------------------------------------------------------- */

/* All that an author or a merge can learn of the text: its lines, their twins and trees, and the places
 * between them. */
static struct st_buf describe(const struct st_document *d)
{
    struct st_buf out = st_buf_new();
    struct st_line_id before;
    bool is_first = true;
    for (const struct st_span *span = d->spans; span < d->spans + d->span_count; span++) {
        for (uint32_t k = span->first; k < span->first + span->count; k++) {
            struct st_line_id line = {d->runs[span->run].id, k};
            st_line_place_add(&out, st_document_place(d, is_first ? NULL : &before, &line));
            st_document_twins(d, &(struct st_lines_id){line.run, k, k}, &out);
            st_buf_add_text(&out, " in ");
            st_run_id_add(&out, d->runs[span->root].id);
            st_buf_add_char(&out, '\n');
            before = line;
            is_first = false;
        }
    }
    st_buf_add_hex64(&out, st_document_line_sum(d));
    st_document_text(d, &out);
    return out;
}

static void expect_same_text(struct replica *p, uint64_t edits)
{
    struct st_document all = read_all(p, edits), recent = read_recent(p, edits);
    struct st_buf expected = describe(&all), got = describe(&recent);
    assert_string_equal(st_buf_text(&got), st_buf_text(&expected));
    assert_true(recent.horizon <= edits);
    pruned_reads += recent.run_count < all.run_count;
    st_buf_release(&expected);
    st_buf_release(&got);
    st_document_release(&all);
    st_document_release(&recent);
}

static void expect_full_edit_has_seen_all(struct replica *p)
{
    struct st_document d = read_recent(p, UINT64_MAX);
    size_t index = 0;
    for (uint64_t edits = 0; d.full_edit > 0 && edits < d.full_edit; index++)
        edits += p->saves[index]->made.count;

    for (size_t i = 0; i + 1 < index; i++) {
        struct st_dot dot = p->saves[i]->record.dot;
        assert_true(dot.counter <= p->saves[index - 1]->counters[dot.writer.replica - 1]);
    }
    st_document_release(&d);
}

/* With few different lines, the same ones often come at the same place. */
static void change_at_random(struct replica *p, uint32_t kinds)
{
    uint64_t edits = count_edits(p);
    uint64_t had = below(12) == 0 ? below((uint32_t)edits + 1) : edits;
    struct st_document base = read_all(p, had);
    struct st_buf old = st_buf_new(), text = st_buf_new();
    st_document_text(&base, &old);

    struct st_str rest = st_buf_str(&old), line;
    uint32_t line_count = (uint32_t)st_line_count(rest);
    uint32_t at = below(line_count + 1), removed = below(line_count > 4 ? 4 : 2);
    for (uint32_t i = 0; i <= line_count; i++) {
        for (uint32_t n = i == at ? below(3) : 0; n > 0; n--)
            st_buf_printf(&text, "line %u\n", below(kinds));
        if (st_line_next(&rest, &line) && (i < at || i >= at + removed))
            st_buf_printf(&text, "%.*s\n", (int)line.n, line.p);
    }

    save_text(p, &base, st_buf_str(&text), below(10) == 0, 20);
    st_document_release(&base);
    st_buf_release(&old);
    st_buf_release(&text);
}

static void play_history(uint64_t seed)
{
    static const uint32_t kinds[] = {2, 4, 1000}, pauses[] = {2, 5, 40};
    world.random = seed;
    for (int step = 0; step < 300; step++) {
        struct replica *p = &world.replicas[below(REPLICAS)];
        if (below(pauses[seed / 3 % 3]) == 0)
            receive(p, &world.replicas[below(REPLICAS)]);
        else
            change_at_random(p, kinds[seed % 3]);

        uint64_t edits = count_edits(p);
        expect_same_text(p, edits);
        expect_same_text(p, edits - below((uint32_t)(edits < 12 ? edits : 12) + 1));
        expect_full_edit_has_seen_all(p);
    }
}

static void test_random_histories(void **state)
{
    const char *one = getenv("SEED"), *count = getenv("SEEDS");
    uint64_t first = one != NULL ? strtoull(one, NULL, 10) : 1;
    uint64_t last = count != NULL ? strtoull(count, NULL, 10) : 36;
    for (uint64_t seed = first; seed <= (one != NULL ? first : last); seed++) {
        print_message("\rSEED=%llu ", (unsigned long long)seed);
        begin_world(state);
        play_history(seed);
        end_world(state);
    }
    assert_true(pruned_reads > 100);
}

/* --- few runs --------------------------------------------------------------------------------- */

static void rewrite_state(struct replica *p, int number)
{
    char text[80];
    (void)snprintf(text, sizeof text, "{\n\"time\": %d,\n\"name\": 1,\n%s\"count\": %d\n}\n",
                   number, number % 40 < 3 ? "\"error\": 1,\n" : "", number / 7);
    rewrite(p, text);
}

static void expect_few_runs(struct replica *p)
{
    struct st_document d = read_recent(p, UINT64_MAX);
    assert_in_range(d.run_count, 1, 40);
    assert_true(d.full_edit > d.horizon);
    st_document_release(&d);
    expect_same_text(p, UINT64_MAX);
}

static void test_a_rewritten_file_needs_few_runs(void **state)
{
    (void)state;
    struct replica *a = &world.replicas[0], *b = &world.replicas[1];
    for (int i = 0; i < 2000; i++) {
        rewrite_state(a, i);
        if (i > 100)
            expect_few_runs(a);
    }
    receive(b, a);
    expect_few_runs(b);
}

static void test_a_late_edit_costs_only_until_the_next_pruning(void **state)
{
    (void)state;
    struct replica *a = &world.replicas[0], *away = &world.replicas[1];
    for (int i = 0; i < 500; i++) {
        rewrite_state(a, i);
        if (i == 50)
            receive(away, a);
    }
    rewrite(away, "{\n\"time\": -1,\n\"name\": 1,\n\"count\": 7\n}\n");
    receive(a, away);
    expect_same_text(a, UINT64_MAX);

    for (int i = 500; i < 530; i++)
        rewrite_state(a, i);
    expect_few_runs(a);
}

/* Such a release changes the other rows, and leaves these as they were. */
static void test_an_older_release_applies_edits(void **state)
{
    (void)state;
    struct replica *a = &world.replicas[0];
    struct st_buf key = st_buf_new(), row = st_buf_new();
    bool is_found = false;
    for (int i = 0; i < 100; i++)
        rewrite_state(a, i);
    st_key_begin(&key, ST_ROW_RECENT, ENTITY);
    assert_int_equal(st_kv_get(&a->rows.kv, &key, &row, &is_found), ST_OK);
    assert_true(is_found);

    rewrite_state(a, 100);
    assert_int_equal(st_kv_put(&a->rows.kv, &key, &row), ST_OK);
    expect_same_text(a, UINT64_MAX);

    rewrite_state(a, 101);
    struct st_document d = read_recent(a, UINT64_MAX);
    assert_in_range(d.run_count, 1, 40);
    expect_same_text(a, UINT64_MAX);
    st_document_release(&d);
    st_buf_release(&key);
    st_buf_release(&row);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_random_histories),
        cmocka_unit_test_setup_teardown(test_a_rewritten_file_needs_few_runs, begin_world,
                                        end_world),
        cmocka_unit_test_setup_teardown(test_a_late_edit_costs_only_until_the_next_pruning,
                                        begin_world, end_world),
        cmocka_unit_test_setup_teardown(test_an_older_release_applies_edits, begin_world,
                                        end_world),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
