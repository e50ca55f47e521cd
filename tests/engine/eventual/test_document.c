/*
 * test_document.c - the text of a tracked file: its operations and their limits, cases for a person, places, long
 * texts, earlier texts, the form of a file. All small histories are the work of explore_document.c.
 */
#include "base/util/alloc.h"
#include "engine/eventual/tracked_text_presence.h"
#include "engine/markdown/text_edit.h"
#include "support/state_world.h"

#include <stdio.h>

#define ENTITY ST_STR("file:M.md")

/* Operations of the records, which lend them. */
static struct st_file_ops made[RECORDS_MAX];
static size_t made_count;

static int forget(void **state)
{
    while (made_count > 0)
        st_file_ops_release(&made[--made_count]);
    allocations_left = -1;
    return teardown(state);
}

static struct st_document read_document(struct replica *p, uint64_t edits)
{
    struct st_document d;
    assert_int_equal(st_document_read(&p->m.kv, ENTITY, edits, &alloc, &d), ST_OK);
    return d;
}

static uint64_t count_edits(struct replica *p)
{
    uint64_t edits;
    assert_int_equal(st_document_edits(&p->m.kv, ENTITY, &w.scratch, &edits, NULL), ST_OK);
    return edits;
}

/* An author edits the text as it was after `had` edits. */
static const struct rec *edit_from(struct replica *p, uint64_t had, const char *text, bool found)
{
    struct st_file_ops *ops = &made[made_count++];
    struct st_document base = read_document(p, had);
    struct st_op list[4] = {{0}};
    *ops = (struct st_file_ops){0};
    assert_int_equal(st_edit_find(&base, ENTITY, st_str_of(text), found, ops), ST_OK);
    assert_in_range(ops->count, 1, 4);
    for (size_t i = 0; i < ops->count; i++)
        list[i] = ops->list[i].op;
    st_document_release(&base);
    return write_ops(p, "ann", ops->count, list);
}

static const struct rec *edit(struct replica *p, const char *text)
{
    return edit_from(p, UINT64_MAX, text, false);
}

static void expect_text_at(struct replica *p, uint64_t edits, const char *text)
{
    struct st_buf out;
    st_buf_init(&out, &alloc);
    assert_int_equal(st_document_file(&p->m.kv, ENTITY, edits, &alloc, &out), ST_OK);
    assert_string_equal(st_buf_text(&out), text);
    st_buf_release(&out);
}

static void expect_text(struct replica *p, const char *text)
{
    expect_text_at(p, UINT64_MAX, text);
}

/* --- cases -------------------------------------------------------------------------------------- */

struct cases {
    size_t count, rivals, changed, line_count;
    struct st_lines_id lines[4];
    char name[80];
};

static enum st_code take_case(void *arg, const struct st_case *c)
{
    struct cases *x = arg;
    x->count++;
    x->rivals = c->rival_count;
    x->changed = 0;
    for (size_t i = 0; i < c->rival_count; i++)
        x->changed += c->rivals[i].changed;
    x->line_count = c->line_count;
    for (size_t i = 0; i < c->line_count && i < 4; i++)
        x->lines[i] = c->lines[i];
    (void)snprintf(x->name, sizeof x->name, "%.*s", (int)c->name.n, c->name.p);
    return ST_OK;
}

/* The cases, as their rows have them, too. */
static struct cases read_cases(struct replica *p)
{
    struct cases x = {0};
    size_t rows = 0;
    assert_int_equal(st_document_cases(&p->m.kv, ENTITY, &alloc, take_case, &x), ST_OK);
    for (size_t i = 0; i < p->m.count; i++)
        rows += p->m.rows[i].bytes[0] == 'p';
    assert_int_equal(rows, x.count);
    return x;
}

static void expect_case(struct replica *p, size_t rivals, size_t changed)
{
    struct cases x = read_cases(p);
    assert_int_equal(x.count, rivals > 0);
    assert_int_equal(x.rivals, rivals);
    assert_int_equal(x.changed, changed);
}

static void begin(const char *text)
{
    edit_from(A, UINT64_MAX, text, true);
    take_in(B, A);
    take_in(C, A);
}

static void exchange(void)
{
    for (int round = 0; round < 2; round++) {
        take_in(A, B);
        take_in(B, C);
        take_in(C, A);
    }
    take_in(A, C);
    take_in(B, A);
    expect_same(A, B);
    expect_same(A, C);
}

static void test_two_change_a_line(void **state)
{
    (void)state;
    begin("a\nb\nc\n");
    edit(A, "a\nx\nc\n");
    edit(B, "a\ny\nc\n");
    exchange();
    expect_text(A, "a\ny\nx\nc\n");
    expect_case(C, 2, 2);
    edit(C, "a\ny\nc\n"); /* settles */
    expect_case(C, 0, 0);
    exchange();
    expect_case(A, 0, 0);
}

static void test_one_changes_and_one_removes(void **state)
{
    (void)state;
    begin("a\nb\n");
    edit(A, "a\nx\n");
    edit(B, "a\n");
    exchange();
    expect_text(A, "a\nx\n");
    expect_case(A, 2, 1);
    edit(A, "a\n");
    expect_case(A, 0, 0);
}

static void test_two_remove_a_line(void **state)
{
    (void)state;
    begin("a\nb\n");
    edit(A, "a\n");
    edit(B, "a\n");
    exchange();
    expect_text(A, "a\n");
    expect_case(A, 0, 0);
}

static void test_three_change_a_line(void **state)
{
    (void)state;
    begin("a\n");
    edit(A, "x\n");
    edit(B, "y\n");
    edit(C, "z\n");
    exchange();
    expect_case(A, 3, 3);
    edit(A, "z\ny\n");
    expect_case(A, 2, 2);
    edit(A, "z\n");
    expect_case(A, 0, 0);
}

static void test_the_same_change(void **state)
{
    (void)state;
    begin("a\nb\n");
    edit(A, "a\nx\n");
    edit(B, "a\nx\n");
    exchange();
    expect_text(A, "a\nx\n");
    expect_case(A, 0, 0);
    edit(A, "a\n"); /* takes out both */
    exchange();
    expect_text(C, "a\n");
}

/* If an author knows both changes and takes the old line out again, both stay. */
static void test_a_removal_spares_an_unseen_twin(void **state)
{
    (void)state;
    begin("a\n");
    edit(A, "a\nx\n");
    edit(B, "a\nx\n");
    edit(A, "a\n");
    exchange();
    expect_text(A, "a\nx\n");
}

static uint64_t line_sum(struct replica *p)
{
    struct st_document d = read_document(p, UINT64_MAX);
    uint64_t sum = st_document_line_sum(&d);
    st_document_release(&d);
    return sum;
}

static void test_twins_have_one_sum(void **state)
{
    (void)state;
    begin("a\n");
    edit(A, "a\nx\n");
    edit(B, "a\nx\n");
    exchange();
    assert_int_equal(line_sum(A), line_sum(B));
}

/* The older twin gives the line another id. But that twin is removed, so it brings no new text. */
static void test_a_removed_twin_undoes_no_deletion(void **state)
{
    (void)state;
    begin("a\n");
    edit(A, "a\nx\n");
    edit(A, "a\n");
    edit(B, "a\nx\n");
    struct st_file_presence presence = {.deletion_count = 1, .deletions = {line_sum(B)}};

    exchange();
    assert_int_not_equal(line_sum(B), presence.deletions[0]);

    struct st_document d = read_document(B, UINT64_MAX);
    assert_true(st_document_is_deleted(&d, &presence));
    st_document_release(&d);
}

static void test_settled_by_the_old_line(void **state)
{
    (void)state;
    struct st_buf cuts;
    begin("a\n");
    edit(A, "x\n");
    edit(B, "y\n");
    exchange();
    struct cases x = read_cases(A);
    assert_int_equal(x.line_count, 1);
    st_buf_init(&cuts, &alloc);
    st_lines_add(&cuts, x.lines[0]);
    WRITE(A, "ann",
          (struct st_op){.kind = ST_OP_EDIT, .entity = ENTITY, .cuts = st_buf_str(&cuts)});
    expect_case(A, 0, 0);
    exchange();
    expect_case(B, 0, 0);
    expect_text(B, "y\nx\n");
    st_buf_release(&cuts);
}

/* Two agents of one copy: the second had the text of before. */
static void test_a_change_of_an_older_text(void **state)
{
    (void)state;
    begin("a\nb\n");
    uint64_t had = count_edits(A);
    edit(A, "a\nx\n");
    edit_from(A, had, "a\ny\n", false);
    expect_text(A, "a\ny\nx\n");
    expect_case(A, 2, 2);
    exchange();
    expect_case(B, 2, 2);
}

/* Several copies find the same change in a commit; another author makes another one. */
static void test_a_change_that_was_found(void **state)
{
    (void)state;
    begin("a\nb\n");
    edit_from(A, UINT64_MAX, "a\nx\n", true);
    edit_from(B, UINT64_MAX, "a\nx\n", true);
    edit(C, "a\ny\n");
    exchange();
    expect_case(A, 2, 2);
    edit(A, "a\ny\n");
    expect_case(A, 0, 0);
}

/* Two copies track different texts, each on its own, and have both then. What joins them may be written on both. */
static void test_tracked_apart_and_joined(void **state)
{
    (void)state;
    edit_from(A, UINT64_MAX, "a\nb\nc\n", true);
    edit_from(B, UINT64_MAX, "a\nx\nc\n", true);
    exchange();
    expect_text(A, "a\nx\nc\na\nb\nc\n");
    edit_from(A, UINT64_MAX, "a\nb\nx\nc\n", true);
    edit_from(B, UINT64_MAX, "a\nb\nx\nc\n", true);
    exchange();
    expect_text(A, "a\nb\nx\nc\n");
    expect_case(A, 0, 0);
}

static void test_settled_cases_leave_room(void **state)
{
    (void)state;
    char text[40];
    begin("a\n");
    for (int i = 0; i < ST_RIVALS_MAX; i++) {
        uint64_t had = count_edits(A);
        w.count = 8; /* their room is used again: they are handed to no other copy */
        A->count = 0;
        (void)snprintf(text, sizeof text, "x%d\n", i);
        edit(A, text);
        (void)snprintf(text, sizeof text, "y%d\n", i);
        edit_from(A, had, text, false);
        expect_case(A, 2, 2);
        edit(A, text);
        expect_case(A, 0, 0);
        while (made_count > 1)
            st_file_ops_release(&made[--made_count]);
    }
    for (size_t i = 0; i < A->m.count; i++)
        assert_int_not_equal(A->m.rows[i].bytes[0], 'o');
}

/* --- places, long texts, earlier texts ---------------------------------------------------------- */

static void expect_place(const struct st_document *d, const struct st_line_id *before,
                         const struct st_line_id *after, enum st_side side,
                         const struct st_line_id *at)
{
    struct st_line_place place = st_document_place(d, before, after);
    assert_int_equal(place.side, side);
    if (at != NULL) {
        assert_int_equal(st_run_id_compare(place.line.run, at->run), 0);
        assert_int_equal(place.line.line, at->line);
    }
}

static void test_places(void **state)
{
    (void)state;
    struct st_document d = read_document(A, UINT64_MAX);
    expect_place(&d, NULL, NULL, ST_SIDE_START, NULL);
    st_document_release(&d);
    struct st_line_id first = {{edit(A, "a\nb\n")->r.dot, 0}, 0}, second = {first.run, 1};
    struct st_line_id front = {{edit(A, "x\na\nb\n")->r.dot, 0}, 0};
    d = read_document(A, UINT64_MAX);
    expect_place(&d, NULL, &front, ST_SIDE_LEFT, &front);
    expect_place(&d, &front, &first, ST_SIDE_RIGHT, &front);
    expect_place(&d, &first, &second, ST_SIDE_LEFT, &second);
    expect_place(&d, &second, NULL, ST_SIDE_RIGHT, &second);
    st_document_release(&d);
}

/* Lines of 1000 bytes. */
static void add_long(struct st_buf *out, char c, int count)
{
    for (int i = 0; i < count; i++) {
        for (int k = 0; k < 998; k++)
            st_buf_add_char(out, c);
        st_buf_add_char(out, (char)('a' + i));
        st_buf_add_char(out, '\n');
    }
}

static void long_text(bool found)
{
    struct st_buf text;
    st_buf_init(&text, &alloc);
    edit_from(A, UINT64_MAX, "one\ntwo\n", found);
    add_long(&text, 'x', 20); /* at the left of a line */
    st_buf_add_text(&text, "one\ntwo\n");
    edit_from(A, UINT64_MAX, text.p, found);
    assert_int_equal(made[made_count - 1].count, 3);
    expect_text(A, text.p);
    add_long(&text, 'y', 20); /* at the right */
    edit_from(A, UINT64_MAX, text.p, found);
    assert_int_equal(made[made_count - 1].count, 3);
    expect_text(A, text.p);
    take_in(B, A);
    expect_text(B, text.p);
    st_buf_release(&text);
}

static void test_long_texts(void **state)
{
    (void)state;
    long_text(false);
}

static void test_long_texts_that_were_found(void **state)
{
    (void)state;
    long_text(true);
}

/* All parts of a long text are alike. Two authors write it. */
static void test_equal_parts(void **state)
{
    (void)state;
    struct st_buf text;
    st_buf_init(&text, &alloc);
    for (int i = 0; i < 4 * ST_RUN_SIZE / 2 - 2; i++)
        st_buf_add_text(&text, "z\n");
    edit(A, text.p);
    assert_in_range(made[made_count - 1].count, 3, 4);
    edit(B, text.p);
    exchange();
    expect_text(A, text.p);
    st_buf_release(&text);
}

static void test_earlier_texts(void **state)
{
    (void)state;
    static const char *const texts[] = {"", "a\nb\n", "a\n", "a\nc\n", "x\na\nc\n", "", "b\n"};
    size_t count = sizeof texts / sizeof *texts;
    for (size_t i = 1; i < count; i++)
        edit(A, texts[i]);
    assert_int_equal(count_edits(A), count - 1);
    for (size_t i = 0; i < count; i++)
        expect_text_at(A, i, texts[i]);
}

/* --- operations --------------------------------------------------------------------------------- */

#define HEAD                                                                                       \
    "{\"r\":\"00000000000000aa\",\"e\":\"0001000000000001\",\"c\":7,"                              \
    "\"p\":\"00000000000000bb\",\"t\":[1795472400123,3],\"o\":[{\"op\":\"edit\","
#define TAIL   "}],\"x\":\"00000000000000cc\"}\n"
#define RUN    "00000000000000aa-0001000000000001-6"
#define FILE_M "\"e\":\"file:M.md\""

/* What is accepted is written again byte for byte. */
static enum st_code decode(const char *line)
{
    struct st_record_scratch scratch;
    struct st_record r;
    struct st_buf again;
    st_record_scratch_init(&scratch, &alloc);
    st_buf_init(&again, &alloc);
    enum st_code code = st_record_decode(st_str_of(line), &scratch, &r);
    if (code == ST_OK) {
        st_record_encode(&r, &again);
        st_record_seal(&again, r.checksum);
        assert_true(st_str_equal(st_buf_str(&again), st_str_of(line)));
    }
    st_buf_release(&again);
    st_record_scratch_release(&scratch);
    return code;
}

static void test_operations(void **state)
{
    (void)state;
    static const char *const good[] = {
        HEAD FILE_M ",\"at\":\">\",\"v\":\"\"" TAIL,
        HEAD FILE_M ",\"at\":\"" RUN ":0<\",\"v\":\"a\\nb\"" TAIL,
        HEAD FILE_M ",\"at\":\"" RUN ".2:10>\",\"id\":\"" RUN "\",\"v\":\"a\"" TAIL,
        HEAD FILE_M ",\"cut\":\"" RUN ":0 " RUN ".1:2-3\"" TAIL,
        HEAD FILE_M ",\"at\":\">\",\"v\":\"a\",\"cut\":\"~ " RUN ":0\"" TAIL,
    };
    static const char *const bad[] = {
        HEAD FILE_M TAIL,                                                 /* nothing */
        HEAD "\"e\":\"M.md\",\"at\":\">\",\"v\":\"a\"" TAIL,              /* no file */
        HEAD FILE_M ",\"at\":\">\"" TAIL,                                 /* no lines */
        HEAD FILE_M ",\"v\":\"a\"" TAIL,                                  /* no place */
        HEAD FILE_M ",\"at\":\"\",\"v\":\"\",\"cut\":\"" RUN ":0\"" TAIL, /* empty fields */
        HEAD FILE_M ",\"at\":\">\",\"id\":\"\",\"v\":\"a\"" TAIL,
        HEAD FILE_M ",\"at\":\">\",\"v\":\"a\",\"cut\":\"\"" TAIL,
        HEAD FILE_M ",\"at\":\"<\",\"v\":\"a\"" TAIL, /* places */
        HEAD FILE_M ",\"at\":\"" RUN ">\",\"v\":\"a\"" TAIL,
        HEAD FILE_M ",\"at\":\"" RUN ":0\",\"v\":\"a\"" TAIL,
        HEAD FILE_M ",\"at\":\"" RUN ":00>\",\"v\":\"a\"" TAIL,
        HEAD FILE_M ",\"at\":\"" RUN ".0:1>\",\"v\":\"a\"" TAIL,
        HEAD FILE_M ",\"at\":\"" RUN ":4294967296>\",\"v\":\"a\"" TAIL,
        HEAD FILE_M ",\"at\":\">\",\"id\":\"" RUN ":0\",\"v\":\"a\"" TAIL, /* names */
        HEAD FILE_M ",\"cut\":\"" RUN "\"" TAIL,                           /* lines */
        HEAD FILE_M ",\"cut\":\"" RUN ":3-3\"" TAIL,
        HEAD FILE_M ",\"cut\":\"" RUN ":3-2\"" TAIL,
        HEAD FILE_M ",\"cut\":\"" RUN ":3 \"" TAIL,
        HEAD FILE_M ",\"cut\":\" " RUN ":3\"" TAIL,
        HEAD FILE_M ",\"cut\":\"" RUN ":3  " RUN ":4\"" TAIL,
        HEAD FILE_M ",\"cut\":\"~ \"" TAIL,
        HEAD FILE_M ",\"cut\":\"~ ~ " RUN ":3\"" TAIL,
        HEAD FILE_M ",\"cut\":\"" RUN ":3 ~ " RUN ":4\"" TAIL,
        HEAD FILE_M ",\"cut\":\"" RUN ":3\",\"at\":\">\",\"v\":\"a\"" TAIL, /* order */
    };
    for (size_t i = 0; i < sizeof good / sizeof *good; i++)
        if (decode(good[i]) != ST_OK)
            fail_msg("refused: %s", good[i]);
    for (size_t i = 0; i < sizeof bad / sizeof *bad; i++)
        if (decode(bad[i]) != ST_DAMAGED && decode(bad[i]) != ST_INVALID)
            fail_msg("accepted: %s", bad[i]);
}

/* Appends the line until the text has that size, in edits that edit() can hold. */
static void grow_to(struct st_buf *text, size_t size, const char *line)
{
    while (text->n < size) {
        for (size_t end = text->n + (size_t)2 * ST_RUN_SIZE; text->n < end;)
            st_buf_add_str(text, st_str_of(line));
        edit(A, st_buf_text(text));
    }
}

/* Only the end of a long text is compared. The lines that it skips must keep their numbers. */
static void test_lines_appended_to_a_long_text(void **state)
{
    (void)state;
    struct st_buf text;
    st_buf_init(&text, &alloc);
    st_buf_add_str(&text, ST_STR("# Log\n```\nclosed\n```\n"));
    grow_to(&text, 100000, "## one more entry, like all those before it\n");
    st_buf_add_str(&text, ST_STR("```\n"));
    grow_to(&text, 200000, "- a line of a code block that is still open\n");

    const char *const additions[] = {"- new\n", "```\n", "\n## Next\n"};
    for (size_t i = 0; i < sizeof additions / sizeof *additions; i++) {
        st_buf_add_str(&text, st_str_of(additions[i]));
        edit(A, st_buf_text(&text));
        expect_text(A, st_buf_text(&text));
        const struct st_file_ops *ops = &made[made_count - 1];
        assert_int_equal(ops->count, 1);
        assert_int_equal(ops->list[0].op.cuts.n, 0);
        assert_int_equal(ops->list[0].op.value.n + 1, strlen(additions[i]));
    }
    st_buf_release(&text);
}

static void test_limits(void **state)
{
    (void)state;
    struct st_document base = read_document(A, UINT64_MAX);
    struct st_file_ops ops = {0};
    char *text = malloc(ST_EDIT_SIZE_MAX + 2);
    memset(text, 'x', ST_EDIT_SIZE_MAX + 1);
    text[ST_EDIT_SIZE_MAX] = '\n';
    assert_int_equal(
        st_edit_find(&base, ENTITY, (struct st_str){text, ST_EDIT_SIZE_MAX + 1}, false, &ops),
        ST_OK);
    assert_int_equal(ops.count, 1);
    assert_int_equal(st_edit_text_check(ops.list[0].op.value), ST_OK);
    st_file_ops_release(&ops);
    text[ST_EDIT_SIZE_MAX] = 'x';
    text[ST_EDIT_SIZE_MAX + 1] = '\n';
    struct st_str longer = {text, ST_EDIT_SIZE_MAX + 2};
    assert_int_equal(st_edit_find(&base, ENTITY, longer, false, &ops), ST_LIMIT);
    assert_int_equal(st_edit_text_check((struct st_str){text, ST_EDIT_SIZE_MAX + 1}), ST_LIMIT);
    st_file_ops_release(&ops);
    st_document_release(&base);
    free(text);
}

/* A place that no author can have named: of the same record, or of nothing. The lines are at the beginning. */
static void test_places_that_are_not_there(void **state)
{
    (void)state;
    struct st_buf place;
    struct st_line_place at = {ST_SIDE_RIGHT, {{{A->writer, 1}, 1}, 0}};
    st_buf_init(&place, &alloc);
    st_line_place_add(&place, at);
    struct st_op op = {.kind = ST_OP_EDIT, .entity = ENTITY, .place = st_buf_str(&place)};
    struct st_op first = op, itself = op;
    first.value = ST_STR("first");
    itself.value = ST_STR("itself");
    WRITE(A, "ann", first, itself);
    deliver(B, A);
    expect_text(A, "first\nitself\n");
    expect_text(B, "first\nitself\n");
    st_buf_release(&place);
}

/* Wherever memory runs out, it is said; what was taken is given back (sanitizers, valgrind). */
static void test_out_of_memory(void **state)
{
    (void)state;
    int n = 0;
    begin("a\nb\nc\n");
    edit(A, "x\nb\nc\n");
    edit(B, "y\nb\n");
    deliver(A, B);
    for (enum st_code code = ST_NO_MEMORY; code != ST_OK; n++) {
        struct st_memkv m;
        struct st_state s;
        st_memkv_init(&m, &alloc);
        allocations_left = n;
        code = st_state_init(&s, &m.kv, &alloc);
        for (size_t i = 0; code == ST_OK && i < A->count; i++)
            code = st_state_apply(&s, &A->log[i]->r);
        st_state_release(&s);
        allocations_left = -1;
        st_memkv_release(&m);
        assert_true(code == ST_OK || code == ST_NO_MEMORY);
    }
    assert_true(n > 20);
    n = 0;
    for (enum st_code code = ST_NO_MEMORY; code != ST_OK; n++) {
        struct st_buf out;
        struct cases x = {0};
        st_buf_init(&out, &alloc);
        allocations_left = n;
        code = st_document_file(&A->m.kv, ENTITY, UINT64_MAX, &alloc, &out);
        if (code == ST_OK)
            code = st_document_cases(&A->m.kv, ENTITY, &alloc, take_case, &x);
        allocations_left = -1;
        st_buf_release(&out);
        assert_true(code == ST_OK || code == ST_NO_MEMORY);
        assert_int_equal(x.count, code == ST_OK);
    }
    assert_true(n > 8);
}

/* --- form --------------------------------------------------------------------------------------- */

static void test_forms(void **state)
{
    (void)state;
    static const struct {
        const char *file, *lines, *form;
    } list[] = {
        {"", "", ""},
        {"a\nb\n", "a\nb\n", ""},
        {"a\nb", "a\nb\n", "open"},
        {"a\r\nb\r\n", "a\nb\n", "crlf"},
        {"a\r\nb", "a\nb\n", "crlf open"},
        {"a\r\nb\n", "a\r\nb\n", ""}, /* mixed: \r is of the line */
        {"\xef\xbb\xbf", "", "bom"},
        {"\xef\xbb\xbf"
         "a\r\n",
         "a\n", "bom crlf"},
        {"\xef\xbb\xbf"
         "a",
         "a\n", "bom open"},
        {"\n", "\n", ""},
        {"a\r", "a\r\n", "open"},
        {"a\r\nb\r", "a\nb\r\n", "crlf open"},
    };
    for (size_t i = 0; i < sizeof list / sizeof *list; i++) {
        struct st_buf lines, form, file;
        st_buf_init(&lines, &alloc);
        st_buf_init(&form, &alloc);
        st_buf_init(&file, &alloc);
        unsigned bits = st_form_take_off(st_str_of(list[i].file), &lines);
        st_form_write(bits, &form);
        assert_true(st_str_equal(st_buf_str(&lines), st_str_of(list[i].lines)));
        assert_true(st_str_equal(st_buf_str(&form), st_str_of(list[i].form)));
        assert_int_equal(st_form_read(st_buf_str(&form)), bits);
        st_form_put_on(st_buf_str(&lines), bits, &file);
        assert_true(st_str_equal(st_buf_str(&file), st_str_of(list[i].file)));
        st_buf_release(&lines);
        st_buf_release(&form);
        st_buf_release(&file);
    }
}

int main(void)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, setup, forget)
    const struct CMUnitTest tests[] = {
        TEST(test_two_change_a_line),
        TEST(test_one_changes_and_one_removes),
        TEST(test_two_remove_a_line),
        TEST(test_three_change_a_line),
        TEST(test_the_same_change),
        TEST(test_a_removal_spares_an_unseen_twin),
        TEST(test_twins_have_one_sum),
        TEST(test_a_removed_twin_undoes_no_deletion),
        TEST(test_settled_by_the_old_line),
        TEST(test_a_change_of_an_older_text),
        TEST(test_a_change_that_was_found),
        TEST(test_tracked_apart_and_joined),
        TEST(test_settled_cases_leave_room),
        TEST(test_places),
        TEST(test_long_texts),
        TEST(test_long_texts_that_were_found),
        TEST(test_equal_parts),
        TEST(test_earlier_texts),
        TEST(test_operations),
        TEST(test_lines_appended_to_a_long_text),
        TEST(test_limits),
        TEST(test_places_that_are_not_there),
        TEST(test_out_of_memory),
        TEST(test_forms),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
