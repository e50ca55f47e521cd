/*
 * fuzz_edit.c - any bytes as edits of a tracked file on two copies, which take in each other's at any moment.
 *
 * An edit names places and lines of runs that its copy has, but any line of them, gone or never there, and any text.
 * In the end both copies have the same rows and the same text, every earlier text can be read, and a file that shows
 * the text is no edit. The bytes are also parsed as what an operation says of places and lines.
 */
#include "base/util/alloc.h"
#include "engine/markdown/text_edit.h"
#include "support/memkv.h"

#include <stdlib.h>

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t n);

#define ENTITY      ST_STR("file:M.md")
#define RECORDS_MAX 60

struct record {
    struct st_record r;
    struct st_op ops[2]; /* what the copy has, the edit */
    struct st_vector_entry seen[2];
    struct st_buf place, cuts, text;
};

struct copy {
    struct st_memkv m;
    struct st_state s;
};

struct input {
    const uint8_t *p, *end;
};

static struct copy copies[2];
static struct record records[RECORDS_MAX];
static size_t record_count;

static void check(bool holds)
{
    if (!holds)
        abort();
}

static unsigned take(struct input *in, unsigned below)
{
    return in->p < in->end ? *in->p++ % below : 0;
}

static void parse(struct st_str text)
{
    const char *what;
    struct st_op op = {.kind = ST_OP_EDIT, .entity = ENTITY};
    op.cuts = text;
    (void)st_edit_check(&op, &what);
    op.place = text;
    (void)st_edit_check(&op, &what);
    op.place = ST_STR(">");
    op.found = text;
    (void)st_edit_check(&op, &what);
}

/* A run that the copy has; false: that one it has not. */
static bool take_run(struct input *in, const struct copy *c, struct st_run_id *out)
{
    unsigned i = take(in, RECORDS_MAX);
    if (i >= record_count || !st_vector_has(&c->s.applied, records[i].r.dot))
        return false;
    *out = (struct st_run_id){records[i].r.dot, 1};
    return true;
}

static void fill(struct input *in, const struct copy *c, struct record *r)
{
    struct st_op *op = &r->ops[1];
    struct st_line_place place = {.side = (enum st_side)take(in, 3)};
    bool adds = place.side == ST_SIDE_START || take_run(in, c, &place.line.run);
    unsigned cuts = take(in, 3);
    if (adds) {
        place.line.line = place.side != ST_SIDE_START ? take(in, 4) : 0;
        st_line_place_add(&r->place, place);
        for (unsigned lines = take(in, 4), i = 0; i <= lines; i++) {
            if (i > 0)
                st_buf_add_char(&r->text, '\n');
            st_buf_add_char(&r->text, (char)('a' + take(in, 3)));
        }
    }
    if (take(in, 2) != 0 && cuts > 0)
        st_buf_add_char(&r->cuts, '~');
    for (; cuts > 0; cuts--) {
        struct st_lines_id lines = {.first = take(in, 4)};
        lines.last = lines.first + take(in, 3);
        if (take_run(in, c, &lines.run))
            st_lines_add(&r->cuts, lines);
    }
    if (r->cuts.n == 1)
        st_buf_reset(&r->cuts);
    op->place = st_buf_str(&r->place);
    op->value = st_buf_str(&r->text);
    op->cuts = st_buf_str(&r->cuts);
}

static void write_record(struct input *in, unsigned copy)
{
    struct copy *c = &copies[copy];
    struct record *r = &records[record_count];
    const struct st_vector *applied = &c->s.applied;
    const struct st_writer_state *w = st_state_writer(&c->s, (struct st_writer){1 + copy, 1});
    const char *what;
    *r = (struct record){.ops = {{.kind = ST_OP_SEEN}, {.kind = ST_OP_EDIT, .entity = ENTITY}}};
    st_buf_init(&r->place, st_alloc_libc());
    st_buf_init(&r->cuts, st_alloc_libc());
    st_buf_init(&r->text, st_alloc_libc());
    record_count++;
    for (size_t i = 0; i < applied->count; i++)
        r->seen[i] = applied->entries[i];
    r->ops[0].vector = (struct st_vector){r->seen, applied->count, applied->count, NULL};
    r->r = (struct st_record){.dot = {{1 + copy, 1}, w != NULL ? w->counter + 1 : 1},
                              .previous = w != NULL ? w->checksum : 0,
                              .time = {take(in, 8), 0},
                              .ops = r->ops,
                              .op_count = 2,
                              .checksum = record_count};
    fill(in, c, r);
    if (st_edit_check(&r->ops[1], &what) != ST_OK)
        r->r.op_count = 1;
    check(st_state_apply(&c->s, &r->r) == ST_OK);
}

static void take_in(struct copy *c)
{
    for (size_t i = 0; i < record_count; i++) {
        enum st_code code = st_state_apply(&c->s, &records[i].r);
        check(code == ST_OK || code == ST_EXISTS);
    }
}

static bool is_shared(struct st_str key)
{
    return st_key_visible(key) || key.p[0] == 'p';
}

static void judge(void)
{
    struct st_buf texts[2];
    struct st_read_scratch scratch;
    uint64_t edits;
    check(st_memkv_equal(&copies[0].m, &copies[1].m, is_shared));
    st_read_scratch_init(&scratch, st_alloc_libc());
    for (int i = 0; i < 2; i++) {
        const struct st_kv *kv = &copies[i].m.kv;
        struct st_document d;
        struct st_file_ops ops = {0};
        st_buf_init(&texts[i], st_alloc_libc());
        check(st_document_edits(kv, ENTITY, &scratch, &edits, NULL) == ST_OK);
        for (uint64_t k = 0; k <= edits; k++) {
            st_buf_reset(&texts[i]);
            check(st_document_read(kv, ENTITY, k, st_alloc_libc(), &d) == ST_OK);
            st_document_text(&d, &texts[i]);
            if (k == edits)
                check(st_edit_find(&d, ENTITY, st_buf_str(&texts[i]), false, &ops) == ST_OK);
            st_document_release(&d);
        }
        check(ops.count == 0);
    }
    check(st_str_equal(st_buf_str(&texts[0]), st_buf_str(&texts[1])));
    st_buf_release(&texts[0]);
    st_buf_release(&texts[1]);
    st_read_scratch_release(&scratch);
}

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t n)
{
    struct input in = {bytes, bytes + n};
    parse((struct st_str){(const char *)bytes, n});
    for (int i = 0; i < 2; i++) {
        st_memkv_init(&copies[i].m, st_alloc_libc());
        check(st_state_init(&copies[i].s, &copies[i].m.kv, st_alloc_libc()) == ST_OK);
    }
    while (in.p < in.end && record_count < RECORDS_MAX) {
        unsigned what = take(&in, 8);
        if (what < 2)
            take_in(&copies[what]);
        else
            write_record(&in, what % 2);
    }
    take_in(&copies[0]);
    take_in(&copies[1]);
    judge();
    for (int i = 0; i < 2; i++) {
        st_state_release(&copies[i].s);
        st_memkv_release(&copies[i].m);
    }
    for (; record_count > 0; record_count--) {
        st_buf_release(&records[record_count - 1].place);
        st_buf_release(&records[record_count - 1].cuts);
        st_buf_release(&records[record_count - 1].text);
    }
    return 0;
}
