/*
 * fuzz_segment_draft.c - edits a segment, as the input says: two bytes of offset, how many bytes to
 * remove, and one to insert. The repair has an unbroken chain and every untouched line. With the
 * original as a source, a second repair gives the original.
 */
#include "base/util/text_scan.h"
#include "engine/store/log/segment_draft.h"

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t n);

#define RECORDS 6

static const struct st_writer writer = {7, UINT64_C(1) << 48 | 7};

static uint64_t make_segment(struct st_buf *out)
{
    struct st_op op = {.kind = ST_OP_SET,
                       .entity = ST_STR("db"),
                       .attribute = ST_STR("at"),
                       .value = ST_STR("oslo")};
    struct st_record r = {.dot.writer = writer, .ops = &op, .op_count = 1};
    for (r.dot.counter = 1; r.dot.counter <= RECORDS; r.dot.counter++) {
        size_t start = out->n;
        st_record_encode(&r, out);
        r.previous = st_checksum(out->p + start, out->n - start);
        st_record_seal(out, r.previous);
    }
    return r.previous;
}

static void edit(struct st_buf *text, const uint8_t how[4])
{
    struct st_buf out = st_buf_new();
    struct st_str rest = st_buf_str(text);
    st_buf_add_str(&out, st_take_front(&rest, (size_t)(how[0] << 8 | how[1]) % rest.n));
    st_take_front(&rest, how[2] < rest.n ? how[2] : rest.n);
    st_buf_add_char(&out, (char)how[3]);
    st_buf_add_str(&out, rest);
    st_buf_release(text);
    *text = out;
}

static bool repair(struct st_str file, struct st_str source, uint64_t last, struct st_buf *out)
{
    struct st_replacements known = {.count = 0};
    st_replacements_learn(&known, ST_STR("in oslo"), ST_STR("in o"));
    struct st_segment_draft d = {.replacements = &known,
                                 .found = {.writer = writer, .first = 1},
                                 .last = RECORDS,
                                 .after = last};
    st_segment_draft_read(&d, file);
    st_segment_draft_offer(&d, source);
    st_segment_draft_write(&d, out);
    st_segment_draft_release(&d);
    ST_ASSERT(d.code == ST_OK);
    return d.found.repairable;
}

static void check_chain(struct st_str text, uint64_t last)
{
    uint64_t previous = 0;
    struct st_record r;
    for (struct st_str line; st_line_next(&text, &line);) {
        line.n++;
        ST_ASSERT(st_line_is_sealed(line) && st_record_decode_head(line, &r) == ST_OK);
        ST_ASSERT(r.previous == previous);
        previous = r.stands_for != 0 ? r.stands_for : r.checksum;
    }
    ST_ASSERT(previous == last);
}

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t n)
{
    ST_AUTO(st_buf_release) struct st_buf original = st_buf_new(), file = st_buf_new();
    ST_AUTO(st_buf_release) struct st_buf first = st_buf_new(), second = st_buf_new();
    uint64_t last = make_segment(&original);
    make_segment(&file);
    for (size_t i = 0; i + 4 <= n && i < 64; i += 4)
        edit(&file, bytes + i);
    if (repair(st_buf_str(&file), ST_STR(""), last, &first))
        check_chain(st_buf_str(&first), last);
    for (struct st_str rest = st_buf_str(&file); rest.n > 0;) {
        struct st_str line = st_take_until(&rest, '\n');
        line.n = (size_t)(rest.p - line.p);
        ST_ASSERT(!st_line_is_sealed(line) || memmem(first.p, first.n, line.p, line.n) != NULL);
    }
    ST_ASSERT(repair(st_buf_str(&first), st_buf_str(&original), last, &second));
    ST_ASSERT(st_str_equal(st_buf_str(&second), st_buf_str(&original)));
    return 0;
}
