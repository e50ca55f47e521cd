/* snapshot_world.c - see snapshot_world.h. */
#include "snapshot_world.h"

#include "base/util/alloc.h"
#include "engine/core/state_rows.h"
#include "support/memkv.h"
#include "support/spec.h"

#include <stdio.h>
#include <stdlib.h>

struct world world;
uint64_t world_merges;

static struct written {
    struct st_buf line;
    struct st_record_scratch scratch;
    struct st_record record;
} records[RECORDS_MAX];
static char texts[64 << 20], story[1 << 20];

#define TELL(...) (world.story_size += (size_t)sprintf(story + world.story_size, __VA_ARGS__))
#define MUST(condition)                                                                            \
    ((condition)                                                                                   \
         ? (void)0                                                                                 \
         : (printf("%.*sMISMATCH: %s\n", (int)world.story_size, story, #condition), exit(1)))

static struct st_writer writer_of(size_t copy)
{
    return (struct st_writer){copy + 1, UINT64_C(1) << 48};
}

const struct st_record *world_record(size_t copy, size_t index)
{
    return &records[world.copies[copy].order[index]].record;
}

static bool learn(struct copy *c, size_t number)
{
    struct st_dot dot = records[number].record.dot;
    if (dot.counter <= c->has[dot.writer.replica - 1])
        return false;
    c->has[dot.writer.replica - 1] = dot.counter;
    c->order[c->count++] = (uint16_t)number;
    return true;
}

/* A record's counter serves as its checksum. */
void world_write(size_t copy, const char *agent, const struct st_op *ops, size_t count)
{
    MUST(world.record_count < RECORDS_MAX);
    struct written *w = &records[world.record_count];
    uint64_t last = world.copies[copy].has[copy];
    struct st_record r = {{writer_of(copy), last + 1},
                          last,
                          {1000 + world.record_count - 3 * copy, 0},
                          .agent = st_str_of(agent),
                          .ops = (struct st_op *)ops,
                          .op_count = count};
    w->line.alloc = w->scratch.ops.alloc = w->scratch.text.alloc = st_alloc_libc();
    st_buf_reset(&w->line);
    st_record_encode(&r, &w->line);
    st_record_seal(&w->line, last + 1);
    TELL("%.*s", (int)w->line.n, w->line.p);
    MUST(st_record_decode(st_buf_str(&w->line), &w->scratch, &w->record) == ST_OK);
    (void)learn(&world.copies[copy], world.record_count++);
}

/* --- states ----------------------------------------------------------------------------------- */

struct state {
    struct copy *copy;
    size_t count; /* of its records */
    struct st_memkv rows;
    struct st_state state;
    struct st_snapshot_parser parser;
};

static void state_release(struct state *s)
{
    st_snapshot_parser_release(&s->parser);
    st_state_release(&s->state);
    st_memkv_release(&s->rows);
}

/* Without a visitor, reads only the head. */
static void parse(const struct copy *c, struct st_snapshot_parser *p, st_snapshot_visit *visit,
                  void *arg)
{
    st_snapshot_parser_init(p, st_alloc_libc());
    struct st_str rest = {texts + c->snapshot_at, c->snapshot_size};
    while (rest.n > 0 && (visit != NULL || !st_snapshot_has_head(p))) {
        struct st_str line = st_take_until(&rest, '\n');
        line.n++;
        MUST(st_snapshot_parse(p, line) == ST_OK && p->ended == (rest.n == 0));
        if (p->kind != ST_SNAPSHOT_FRAME)
            MUST(visit != NULL && visit(arg, p->kind, &p->record) == ST_OK);
    }
}

static enum st_code each_line(void *copy, st_snapshot_visit *visit, void *arg)
{
    struct st_snapshot_parser p;
    parse(copy, &p, visit, arg);
    st_snapshot_parser_release(&p);
    return ST_OK;
}

/* The snapshot, and the contexts that the segments give. */
static void each_covered(struct copy *c, st_snapshot_visit *visit, void *arg)
{
    (void)each_line(c, visit, arg);
    for (size_t i = 0; i < c->cut; i++) {
        const struct st_record *r = &records[c->order[i]].record;
        MUST(r->ops[0].kind != ST_OP_SEEN || visit(arg, ST_SNAPSHOT_CONTEXT, r) == ST_OK);
    }
}

static enum st_code apply_line(void *state, enum st_snapshot_line kind, const struct st_record *r)
{
    return st_snapshot_apply(state, kind, r);
}

static void state_make(struct state *s, struct copy *c, size_t count)
{
    *s = (struct state){.copy = c, .count = count};
    st_memkv_init(&s->rows, st_alloc_libc());
    parse(c, &s->parser, NULL, NULL);
    MUST(st_state_init(&s->state, &s->rows.kv, st_alloc_libc()) == ST_OK);
    MUST(st_snapshot_apply_head(&s->state, &s->parser.head) == ST_OK);
    each_covered(c, apply_line, &s->state);
    for (size_t i = c->cut; i < count; i++)
        MUST(st_state_apply(&s->state, &records[c->order[i]].record) == ST_OK);
}

/* --- archiving and merging -------------------------------------------------------------------- */

static enum st_code each_applied(void *state, st_snapshot_visit *visit, void *arg)
{
    struct state *s = state;
    each_covered(s->copy, visit, arg);
    for (size_t i = s->copy->cut; i < s->count; i++) {
        struct st_record r = records[s->copy->order[i]].record;
        r.previous = i + 1;
        MUST(visit(arg, ST_SNAPSHOT_RECORD, &r) == ST_OK);
    }
    return ST_OK;
}

static enum st_code put_line(void *arg, struct st_buf *line)
{
    (void)arg;
    st_record_seal(line, 0);
    MUST(world.text_size + line->n <= sizeof texts);
    memcpy(texts + world.text_size, line->p, line->n);
    world.text_size += line->n;
    return ST_OK;
}

static void renew(struct copy *c, size_t cut, struct copy *other)
{
    ST_AUTO(state_release) struct state s = {0};
    struct st_snapshot_parser theirs;
    size_t start = world.text_size;
    state_make(&s, c, cut);
    struct st_snapshot_job job = {
        &s.state, {each_applied, &s}, s.parser.head.events + cut, .put = put_line};
    if (other != NULL) {
        parse(other, &theirs, NULL, NULL);
        job.other = &theirs.head;
        job.theirs = (struct st_snapshot_source){each_line, other};
    }
    MUST(st_snapshot_write(&job) == ST_OK);
    if (other != NULL)
        st_snapshot_parser_release(&theirs);
    c->snapshot_at = start;
    c->snapshot_size = world.text_size - start;
}

void world_archive(size_t copy, size_t young)
{
    struct copy *c = &world.copies[copy];
    if (c->cut + young >= c->count)
        return;
    TELL("%zu archives all but %zu\n", copy + 1, young);
    renew(c, c->count - young, NULL);
    c->cut = c->count - young;
}

void world_receive(size_t to, size_t from)
{
    struct copy *c = &world.copies[to], *other = &world.copies[from];
    struct st_vector_entry entries[COPIES];
    struct st_op seen = {ST_OP_SEEN, .vector.entries = entries};
    size_t before = c->count;
    TELL("%zu receives from %zu\n", to + 1, from + 1);
    for (size_t i = 0; i < other->cut; i++)
        (void)learn(c, other->order[i]);
    if (c->count > before) {
        renew(c, before, other);
        c->cut = c->count;
        c->merged = true;
        world_merges++;
    }
    for (size_t i = other->cut; i < other->count; i++)
        (void)learn(c, other->order[i]);
    for (size_t i = 0; i < COPIES; i++)
        if (i != to && c->has[i] > 0)
            entries[seen.vector.count++] = (struct st_vector_entry){writer_of(i), c->has[i]};
    if (c->count > before)
        world_write(to, "", &seen, 1);
}

/* --- checks ----------------------------------------------------------------------------------- */

static void check_attribute(const struct spec *spec, const struct st_kv *kv)
{
    static struct spec_attribute should;
    struct st_read_scratch scratch;
    struct st_attribute is;
    st_read_scratch_init(&scratch, st_alloc_libc());
    spec_attribute(spec, ST_STR("x"), ST_STR("a"), &should);
    MUST(st_attribute_read(kv, ST_STR("x"), ST_STR("a"), &scratch, &is) == ST_OK);
    MUST(is.count == should.count && is.shown == should.shown);
    MUST(is.pending == should.pending && is.present == should.present);
    for (size_t i = 0; i < is.count; i++)
        MUST(st_item_same(&is.items[i], &should.items[i]) && is.items[i].op == should.items[i].op &&
             st_dot_compare(is.items[i].dot, should.items[i].dot) == 0);
    st_read_scratch_release(&scratch);
}

static void check_specification(size_t copy, const struct st_kv *kv)
{
    static struct spec spec;
    const struct st_record *list[SPEC_RECORDS_MAX];
    size_t count = world.copies[copy].count, ops = 0;
    int64_t is = 0, should = 0;
    bool exists;
    for (size_t i = 0; i < count && i < SPEC_RECORDS_MAX; i++)
        ops += (list[i] = world_record(copy, i))->op_count;
    if (count > SPEC_RECORDS_MAX || ops > SPEC_OPS_MAX)
        return;
    spec_init(&spec, list, count);
    check_attribute(&spec, kv);
    MUST(st_counter_read(kv, ST_STR("n"), &is, &exists) == ST_OK);
    MUST(exists == spec_counter(&spec, ST_STR("n"), &should) && is == should);
}

/* Not the summaries of tasks: a dead operation may have made an empty one. */
static bool is_shared(struct st_str key)
{
    return strchr("fcbslop", key.p[0]) != NULL ||
           (key.p[0] == 'q' && strchr("tn", key.p[1]) == NULL);
}

static bool is_unseen(struct st_str key)
{
    return key.p[0] == 'u';
}

void world_check(size_t copy)
{
    ST_AUTO(state_release) struct state is = {0}, should = {0};
    struct copy *c = &world.copies[copy], plain = *c;
    plain.cut = plain.snapshot_size = 0;
    state_make(&is, c, c->count);
    state_make(&should, &plain, c->count);
    check_specification(copy, &is.rows.kv);
    MUST(st_memkv_equal(&is.rows, &should.rows, is_shared));
    /* Unseen overwrites depend on the order of arrival, and a received snapshot had another one. */
    MUST(c->merged || st_memkv_equal(&is.rows, &should.rows, is_unseen));
}
