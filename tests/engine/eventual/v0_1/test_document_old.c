/*
 * test_document_old.c - versions of tracked files that 0.1.0 stored, read as edits of lines: the rules of
 * engine/eventual/v0_1/tracked_text_old.c, one test each; frozen examples; random histories.
 */
#include "support/state_world.h"

#include <stdio.h>
#include <string.h>

#include "engine/eventual/v0_1/tracked_text_old_internal.h"

#define FILE_NAME ST_STR("file:M.md")

/* --- writing as 0.1.0 did ----------------------------------------------------------------------- */

static struct st_op text_op(const char *attribute, const char *text)
{
    return (struct st_op){.kind = ST_OP_SET,
                          .entity = FILE_NAME,
                          .attribute = st_str_of(attribute),
                          .value = st_str_of(text),
                          .has_at = true};
}

/* Records are handed on later, so what they name has to stay. */
static const struct st_dot *keep(const struct st_dot *dots, size_t count)
{
    static struct st_dot kept[4096];
    static size_t used;
    if (used + count > sizeof kept / sizeof *kept)
        used = 0;
    if (count > 0)
        memcpy(kept + used, dots, count * sizeof *dots);
    used += count;
    return kept + used - count;
}

/* A version that replaces `count` others. merged: one that it includes except for overlaps, or NULL. */
static struct st_dot write_version(struct replica *p, const char *text, const struct st_dot *dots,
                                   size_t count, const struct st_dot *merged)
{
    const struct st_op ops[] = {at(text_op("text", text), keep(dots, count), count),
                                {.kind = ST_OP_SEEN}};
    struct rec *rec = draft(p, "ann", merged != NULL ? 2 : 1, ops);
    if (merged != NULL) {
        rec->seen[0] = (struct st_vector_entry){merged->writer, merged->counter};
        rec->ops[1].vector = (struct st_vector){rec->seen, 1, 1, NULL};
    }
    assert_int_equal(give(p, rec), ST_OK);
    return rec->r.dot;
}

static struct st_dot first(struct replica *p, const char *text)
{
    return write_version(p, text, NULL, 0, NULL);
}

static struct st_dot next(struct replica *p, const char *text, struct st_dot parent)
{
    return write_version(p, text, &parent, 1, NULL);
}

/* Of two replicas; `a` is that of the lesser writer. */
static struct st_dot merge(struct replica *p, const char *text, struct st_dot a, struct st_dot b)
{
    return write_version(p, text, (const struct st_dot[]){a, b}, 2, NULL);
}

static void exchange(void)
{
    take_in(A, B);
    take_in(B, A);
}

/* --- what came of it ---------------------------------------------------------------------------- */

static void expect_text(struct replica *p, const char *text)
{
    struct st_buf out;
    st_buf_init(&out, &alloc);
    assert_int_equal(st_document_file(&p->m.kv, FILE_NAME, UINT64_MAX, &alloc, &out), ST_OK);
    assert_string_equal(st_buf_text(&out), text);
    st_buf_release(&out);
}

static enum st_code count_row(void *arg, struct st_str key, struct st_str value)
{
    (void)key, (void)value;
    ++*(size_t *)arg;
    return ST_OK;
}

static size_t count_rows(struct replica *p, const char *prefix)
{
    size_t n = 0;
    struct st_str none = {NULL, 0};
    assert_int_equal(p->m.kv.scan(&p->m, st_str_of(prefix), none, count_row, &n), ST_OK);
    return n;
}

/* Rows of old versions are derived from the records alone, and so are cases: all copies have the same. */
static bool is_shared(struct st_str key)
{
    return st_key_visible(key) || key.p[0] == 'p' || key.p[0] == ST_ROW_VERSION;
}

static void expect_alike(struct replica *a, struct replica *b)
{
    assert_true(st_memkv_equal(&a->m, &b->m, is_shared));
}

/* Writers 10, 11, 12 are a, b, c. Found lines are named after their text. */
static void add_run_name(struct st_buf *out, struct st_run_id id)
{
    if (id.dot.writer.replica > 12) {
        st_run_id_add(out, id);
        return;
    }
    st_buf_add_char(out, (char)('a' + id.dot.writer.replica - 10));
    st_buf_add_u64(out, id.dot.counter);
    st_buf_add_char(out, '.');
    st_buf_add_u64(out, id.op);
}

/* "<run> <place> <lines>[ -<first>+<count> <by>..]" for each run, with / between its lines and ~ for \\r; of long ones the number. */
static void add_run(struct st_buf *out, const struct st_run *r)
{
    struct st_str removals = r->removals;
    struct st_removal cut;
    add_run_name(out, r->id);
    st_buf_add_char(out, ' ');
    if (r->place.side != ST_SIDE_START) {
        add_run_name(out, r->place.line.run);
        st_buf_add_char(out, ':');
        st_buf_add_u64(out, r->place.line.line);
    }
    st_buf_add_text(out, r->place.side == ST_SIDE_LEFT ? "< " : "> ");
    if (r->text.n > 100)
        st_buf_add_u64(out, r->line_count);
    for (size_t i = 0; i < r->text.n && r->text.n <= 100; i++)
        st_buf_add_char(out, r->text.p[i] == '\n'   ? '/'
                             : r->text.p[i] == '\r' ? '~'
                                                    : r->text.p[i]);
    while (st_removal_take(&removals, &cut)) {
        st_buf_add_text(out, " -");
        st_buf_add_u64(out, cut.first);
        st_buf_add_char(out, '+');
        st_buf_add_u64(out, cut.count);
        st_buf_add_char(out, ' ');
        add_run_name(out, cut.by);
    }
    st_buf_add_char(out, '\n');
}

static void expect_runs(struct replica *p, const char *runs)
{
    struct st_document d;
    struct st_buf out;
    st_buf_init(&out, &alloc);
    assert_int_equal(st_document_read(&p->m.kv, FILE_NAME, UINT64_MAX, &alloc, &d), ST_OK);
    for (size_t i = 0; i < d.run_count; i++)
        add_run(&out, &d.runs[i]);
    assert_string_equal(st_buf_text(&out), runs);
    st_document_release(&d);
    st_buf_release(&out);
}

/* --- the rules ---------------------------------------------------------------------------------- */

static void test_first_version_adds_all(void **state)
{
    (void)state;
    (void)first(A, "# notes\na\n");
    expect_text(A, "# notes\na\n");
    expect_runs(A, "67a6d2ebf5cc049b-0406b14ba5193733-1.1024 > # notes/a\n");
}

static void test_person_changes_lines(void **state)
{
    (void)state;
    struct st_dot one = first(A, "a\nb\nc\nd\n");
    struct st_dot two = next(A, "a\nB\nc\nd\ne\n", one);
    expect_text(A, "a\nB\nc\nd\ne\n");
    (void)next(A, "a\nc\nd\ne\n", two);
    expect_text(A, "a\nc\nd\ne\n");
    assert_int_equal(count_rows(A, "p"), 0);
}

static void test_one_version_is_one_edit(void **state)
{
    (void)state;
    uint64_t edits;
    struct st_dot one = first(A, "a\nb\nc\n");
    (void)next(A, "x\na\nc\ny\n", one);
    assert_int_equal(st_document_edits(&A->m.kv, FILE_NAME, &w.scratch, &edits, NULL), ST_OK);
    assert_int_equal(edits, 2);
}

static void test_parts_are_one_text(void **state)
{
    (void)state;
    struct st_op unset = text_op("text.4", "");
    unset.kind = ST_OP_UNSET;
    (void)WRITE(A, "ann", text_op("text", "a\nb"), text_op("text.2", "c\n"),
                text_op("text.3", "d\n"), unset);
    expect_text(A, "a\nbc\nd\n");
    (void)WRITE(A, "ann", text_op("text.2", "x\n"));
    expect_text(A, "a\nbc\nd\n");
    assert_int_equal(count_rows(A, "f"), 4); /* the text, and an empty row for each further part */
}

static void test_appends_on_two_copies_all_stay(void **state)
{
    (void)state;
    struct st_dot one = first(A, "a\n");
    take_in(B, A);
    struct st_dot a = next(A, "a\nfrom a\n", one), b = next(B, "a\nfrom b\n", one);
    exchange();
    expect_text(A, "a\nfrom a\nfrom b\n");
    expect_alike(A, B);
    (void)merge(A, "a\nfrom b\nfrom a\n", a, b);
    expect_text(A, "a\nfrom a\nfrom b\n");
}

/* Such merges were made in 0.1.0. */
static void test_merge_loses_and_doubles_nothing(void **state)
{
    (void)state;
    struct st_dot one = first(A, "a\n");
    take_in(B, A);
    struct st_dot a = next(A, "a\na1\na2\n", one), b = next(B, "a\nb1\nb2\n", one);
    exchange();
    struct st_dot bad = merge(A, "a\na1\na2\na1\nb2\n", a, b);
    expect_text(A, "a\na1\na2\nb1\nb2\n");
    /* A person goes on with that text. */
    struct st_dot more = next(A, "a\na1\na2\na1\nb2\nc\n", bad);
    expect_text(A, "a\na1\na2\nb1\nb2\nc\n");
    /* Of a doubled line, one remains. */
    more = next(A, "a\na1\na2\nb2\nc\n", more);
    expect_text(A, "a\na1\na2\nb1\nb2\nc\n");
    (void)next(A, "a\na2\nb2\nc\n", more);
    expect_text(A, "a\na2\nb1\nb2\nc\n");
}

/* It lost lines that both had, where those stood at different places. */
static void test_merge_takes_nothing_out(void **state)
{
    (void)state;
    struct st_dot one = first(A, "a\nb\nc\n");
    take_in(B, A);
    struct st_dot a = next(A, "a\nb\nc\nd\n", one), b = next(B, "x\na\nb\nc\n", one);
    exchange();
    (void)merge(A, "x\na\nc\nd\n", a, b);
    expect_text(A, "x\na\nb\nc\nd\n");
    (void)write_version(A, "x\na\nc\nd\n", &a, 1, &b);
    expect_text(A, "x\na\nb\nc\nd\n");
}

/* A person changed an old text; the program merged that with a later one, and overlaps remained. */
static void test_person_removes_beside_an_overlap(void **state)
{
    (void)state;
    struct st_dot one = first(A, "a\nb\nc\nd\n");
    struct st_dot two = next(A, "a\nb\nC\nd\ne\n", one);
    (void)write_version(A, "b\nnew\nd\ne\n", &one, 1, &two);
    expect_text(A, "b\nnew\nC\nd\ne\n");
}

static void test_overlap_is_pending_until_settled(void **state)
{
    (void)state;
    struct st_dot one = first(A, "a\nport 1\nc\n");
    take_in(B, A);
    struct st_dot a = next(A, "a\nport 2\nc\n", one), b = next(B, "a\nport 3\nc\nd\n", one);
    exchange();
    expect_text(A, "a\nport 3\nport 2\nc\nd\n");
    assert_int_equal(count_rows(A, "p"), 1);
    /* The program merged what it could. */
    a = write_version(A, "a\nport 2\nc\nd\n", &a, 1, &b);
    expect_text(A, "a\nport 3\nport 2\nc\nd\n");
    assert_int_equal(count_rows(A, "p"), 1);
    /* A person chose one. */
    (void)merge(A, "a\nport 2\nc\nd\n", a, b);
    expect_text(A, "a\nport 2\nc\nd\n");
    assert_int_equal(count_rows(A, "p"), 0);
    take_in(B, A);
    assert_int_equal(count_rows(B, "p"), 0);
    expect_text(B, "a\nport 2\nc\nd\n");
}

static void test_person_settles_with_another_text(void **state)
{
    (void)state;
    struct st_dot one = first(A, "a\nport 1\n");
    take_in(B, A);
    struct st_dot a = next(A, "a\nport 2\n", one), b = next(B, "a\nport 3\n", one);
    exchange();
    (void)merge(B, "a\nport 4\n", a, b);
    expect_text(B, "a\nport 4\n");
    assert_int_equal(count_rows(B, "p"), 0);
}

static void test_tracked_apart_shows_lines_once(void **state)
{
    (void)state;
    struct st_dot a = first(A, "a\nb\nc\n"), b = first(B, "a\nb\nc\n");
    exchange();
    expect_text(A, "a\nb\nc\n");
    struct st_dot more = next(B, "a\nb\nc\nfrom b\n", b);
    take_in(A, B);
    expect_text(A, "a\nb\nc\nfrom b\n");
    /* Equal versions are named together by a person's change. */
    (void)merge(A, "a\nc\n", a, b);
    expect_text(A, "a\nc\nfrom b\n");
    (void)more;
}

/* A copy with 0.1.0 goes on with its own text, whatever edits it has taken in. */
static void test_old_versions_beside_edits(void **state)
{
    (void)state;
    struct st_dot one = first(A, "a\nb\nc\n");
    take_in(B, A);
    struct st_document d;
    struct st_buf place, cuts;
    st_buf_init(&place, &alloc);
    st_buf_init(&cuts, &alloc);
    assert_int_equal(st_document_read(&B->m.kv, FILE_NAME, UINT64_MAX, &alloc, &d), ST_OK);
    st_line_place_add(&place, (struct st_line_place){ST_SIDE_LEFT, {d.runs[0].id, 1}});
    st_lines_add(&cuts, (struct st_lines_id){d.runs[0].id, 1, 1});
    (void)WRITE(B, "bob",
                {.kind = ST_OP_EDIT,
                 .entity = FILE_NAME,
                 .value = ST_STR("new b"),
                 .place = st_buf_str(&place),
                 .cuts = st_buf_str(&cuts)});
    expect_text(B, "a\nnew b\nc\n");
    take_in(A, B);
    struct st_dot two = next(A, "a\nb\nc\nd\n", one);
    expect_text(A, "a\nnew b\nc\nd\n");
    assert_int_equal(count_rows(A, "p"), 0);
    /* It changes the same line, which it still shows: for a person to settle. */
    (void)next(A, "a\nold b\nc\nd\n", two);
    expect_text(A, "a\nold b\nnew b\nc\nd\n");
    assert_int_equal(count_rows(A, "p"), 1);
    take_in(B, A);
    expect_alike(A, B);
    st_document_release(&d);
    st_buf_release(&place);
    st_buf_release(&cuts);
}

static void test_without_at_all_is_replaced(void **state)
{
    (void)state;
    struct st_op op = text_op("text", "x\nb\n");
    op.has_at = false;
    (void)first(A, "a\nb\n");
    (void)first(B, "c\n");
    (void)WRITE(A, "ann", op);
    expect_text(A, "x\nb\n");
    take_in(A, B); /* not known when that was written */
    expect_text(A, "c\nx\nb\n");
}

static void test_unset_takes_out_all(void **state)
{
    (void)state;
    struct st_dot one = first(A, "a\nb\n"), two = first(A, "c\n");
    struct st_op op = text_op("text", "");
    op.kind = ST_OP_UNSET;
    struct st_dot gone = WRITE(A, "ann", at(op, &one, 1))->r.dot;
    expect_text(A, "c\n");
    (void)next(A, "d\n", gone);
    expect_text(A, "c\nd\n");
    op.has_at = false;
    (void)WRITE(A, "ann", op);
    expect_text(A, "");
    (void)two;
}

static void test_unknown_parent_is_none(void **state)
{
    (void)state;
    struct st_dot b = first(B, "a\n");
    (void)next(A, "a\n", b); /* says that it replaces what A did not have */
    deliver(B, A);
    deliver(A, B);
    expect_text(A, "a\n"); /* twins */
    expect_alike(A, B);
}

static void test_memory_runs_out(void **state)
{
    enum st_code code = ST_NO_MEMORY;
    for (int n = 0; code != ST_OK; n++) {
        (void)teardown(state);
        (void)setup(state);
        struct st_dot one = first(A, "a\nb\nc\n");
        take_in(B, A);
        struct st_dot two = next(A, "a\nb\nd\n", one), other = next(B, "x\nb\nc\ny\n", one);
        exchange();
        const struct st_dot dots[] = {two, other};
        struct st_op op = at(text_op("text", "x\nnew\nb\nb"), dots, 2);
        struct rec *rec = draft(A, "ann", 1, &op);
        allocations_left = n;
        code = give(A, rec);
        allocations_left = -1;
        assert_true(code == ST_OK || code == ST_NO_MEMORY);
        assert_true(code == ST_OK || n < 1000);
    }
    expect_text(A, "x\nnew\nb\nb");
}

/* --- frozen examples ---------------------------------------------------------------------------- */

/* What stands here can never change: copies that read a version in another way would have other texts. */

static void test_frozen_changes(void **state)
{
    (void)state;
    struct st_dot one = first(A, "# notes\n\n- a\n- b\n- a\n\n## x\n- c\n- d\n\n## y\n- e\n- f\n");
    struct st_dot two = next(A,
                             "# notes\n\n- a\n- B\n- a\n- a\n\n## z\n- g\n\n## y\n- f\n- e\n\n"
                             "## x\n- c\n",
                             one);
    expect_text(A, "# notes\n\n- a\n- B\n- a\n- a\n\n## z\n- g\n\n## y\n- f\n- e\n\n## x\n- c\n");
    (void)next(A, "- e\n\n- a\n## x\n\n- a\n", two);
    expect_text(A, "- e\n\n- a\n## x\n\n- a\n");
    expect_runs(A,
                "a2.1024 2c37f133bf8a0d1b-8fc3c7d01d9d23cb-1.1024:3< - B/- a -0+2 a3.1024\n"
                "a2.1025 2c37f133bf8a0d1b-8fc3c7d01d9d23cb-1.1024:6< ## z/- g -0+2 a3.1024\n"
                "a2.1027 2c37f133bf8a0d1b-8fc3c7d01d9d23cb-1.1024:12> - e//## x/- c -3+1 a3.1026\n"
                "a3.1025 a2.1027:2< - a\n"
                "a3.1026 a2.1027:3< /- a\n"
                "2c37f133bf8a0d1b-8fc3c7d01d9d23cb-1.1024 > # notes//- a/- b/- a//## x/- c/- d//## "
                "y/- e/- f -3+1 a2.1024 -6+3 a2.1025 -11+1 a2.1026 -0+3 a3.1024 -4+2 a3.1024 -9+2 "
                "a3.1024 -12+1 a3.1024\n");
}

static void test_frozen_merge(void **state)
{
    (void)state;
    struct st_dot one = first(A, "a\n\nb\n\nc\n");
    take_in(B, A);
    struct st_dot a = next(A, "a\n\nA\n\nb\n\nc\n\nx\n", one);
    struct st_dot b = next(B, "a\n\nB\n\nb\n\nc\n\nx\n", one);
    exchange();
    a = merge(A, "a\n\nA\n\nB\n\nb\n\nx\n\nx\n", a, b);
    (void)merge(A, "a\n\nnew\n\nb\n", a, b);
    expect_runs(A,
                "a2.1024 d6fd97a9fb1f8d6d-b44d9820197ce0b7-1.1024:2< A/ -0+2 a5.1024\n"
                "a2.1025 d6fd97a9fb1f8d6d-b44d9820197ce0b7-1.1024:4> /x -0+2 a5.1025\n"
                "a5.1024 a2.1024:0< new\n"
                "b2.1024 d6fd97a9fb1f8d6d-b44d9820197ce0b7-1.1024:2< B/ -0+1 a5.1024\n"
                "b2.1025 d6fd97a9fb1f8d6d-b44d9820197ce0b7-1.1024:4> /x -1+1 a5.1025 -0+1 a5.1026\n"
                "d6fd97a9fb1f8d6d-b44d9820197ce0b7-1.1024 > a//b//c -3+1 a5.1025 -4+1 a5.1026\n");
}

static void test_frozen_long_text(void **state)
{
    (void)state;
    static char text[2][40000];
    size_t n = 0;
    for (int i = 0; i < 600; i++)
        n += (size_t)snprintf(text[0] + n, 50, "- line %d of a text that is long\n", i);
    memcpy(text[1], "a\n", 2);
    memcpy(text[1] + 2, text[0], n);
    memcpy(text[1] + 2 + n, "b\n", 3);
    struct st_dot one = first(A, text[0]), two = first(B, "a\nb\n");
    exchange();
    (void)next(A, "", one);
    (void)next(B, text[1], two);
    take_in(A, B);
    expect_text(A, text[1]);
    expect_runs(A, "b3.1024 3c515e8101a46e6f-6ce5b38e18a98991-1.1024:1< 116\n"
                   "b3.1025 3c515e8101a46e6f-6ce5b38e18a98991-1.1024:1< 240\n"
                   "b3.1026 3c515e8101a46e6f-6ce5b38e18a98991-1.1024:1< 244\n"
                   "3c515e8101a46e6f-6ce5b38e18a98991-1.1024 > a/b\n"
                   "4778629d25a822eb-8cba7728f2b878f7-1.1024 "
                   "61d92647d45869f1-b20f73effa2bf8cd-1.1024:243> 240 -0+240 a3.1024\n"
                   "61d92647d45869f1-b20f73effa2bf8cd-1.1024 > 244 -0+244 a3.1024\n"
                   "778e46d7780f0d69-9da0dc6af2993a03-1.1024 "
                   "4778629d25a822eb-8cba7728f2b878f7-1.1024:239> 116 -0+116 a3.1024\n");
}

static void test_frozen_form(void **state)
{
    (void)state;
    struct st_dot one = first(A, "\xef\xbb\xbf"
                                 "a\r\nb\r\n");
    expect_text(A, "\xef\xbb\xbf"
                   "a\r\nb\r\n");
    struct st_dot two = next(A, "a\nb\nc", one);
    expect_text(A, "a\nb\nc");
    (void)next(A, "a\nb\r\nc\n", two);
    expect_text(A, "a\nb\r\nc\n");
    expect_runs(A, "a2.1024 3c515e8101a46e6f-6ce5b38e18a98991-1.1024:1> c\n"
                   "a3.1024 3c515e8101a46e6f-6ce5b38e18a98991-1.1024:1< b~\n"
                   "3c515e8101a46e6f-6ce5b38e18a98991-1.1024 > a/b -1+1 a3.1024\n");
}

/* --- random histories ---------------------------------------------------------------------------- */

static uint64_t random_state;

static uint32_t below(uint32_t n)
{
    random_state = random_state * UINT64_C(6364136223846793005) + UINT64_C(1442695040888963407);
    return (uint32_t)(random_state >> 33) % n;
}

/* Texts of records stay until the next history. */
static char texts[RECORDS_MAX][400];
static size_t text_count;

/* Lines of both texts in turns, with some left out and some added; many are equal. */
static const char *mix_texts(const char *a, const char *b)
{
    char *out = texts[text_count++];
    size_t n = 0;
    while (*a != '\0' || *b != '\0' || below(3) == 0) {
        const char **from = below(4) == 0 ? &b : &a, *line = *from;
        const char *end = strchr(line, '\n');
        if (n > sizeof texts[0] - 20)
            break;
        if (below(8) == 0)
            n += (size_t)snprintf(out + n, 20, "%.*s\n", (int)below(3), &"xyz"[below(3)]);
        if (end == NULL)
            continue;
        if (below(10) != 0) {
            memcpy(out + n, line, (size_t)(end - line) + 1);
            n += (size_t)(end - line) + 1;
        }
        *from = end + 1;
    }
    out[n] = '\0';
    return out;
}

static bool has_text(const struct rec *rec, const char **text)
{
    const struct st_op *op = &rec->r.ops[0];
    *text = op->value.p;
    return op->kind == ST_OP_SET && st_str_equal(op->attribute, ST_STR("text"));
}

/* Any version that the replica has; NULL: there is none. */
static const struct rec *any_version(const struct replica *p, const char **text)
{
    *text = "";
    for (size_t i = 0; i < 10 && p->count > 0; i++) {
        const struct rec *rec = p->log[p->count - 1 - below((uint32_t)p->count)];
        if (has_text(rec, text))
            return rec;
    }
    *text = "";
    return NULL;
}

static void write_any_version(struct replica *p)
{
    const char *a, *b;
    struct st_dot dots[2];
    const struct rec *one = any_version(p, &a), *two = any_version(p, &b);
    size_t count = 0;
    if (one != NULL && below(10) != 0)
        dots[count++] = one->r.dot;
    if (two != NULL && two != one && below(2) == 0)
        dots[count++] = two->r.dot;
    if (count == 2 && st_dot_compare(dots[0], dots[1]) > 0) {
        dots[0] = two->r.dot;
        dots[1] = one->r.dot;
    }
    const char *text = below(5) == 0 ? a : mix_texts(a, count == 2 ? b : "");
    bool merged = count == 2 && below(2) == 0;
    (void)write_version(p, text, dots, merged ? 1 : count, merged ? &dots[1] : NULL);
}

/* An edit of this version: the last line goes, and another one comes. */
static void write_edit(struct replica *p)
{
    struct st_document d;
    struct st_buf place, cuts;
    char *kept = texts[text_count++];
    assert_int_equal(st_document_read(&p->m.kv, FILE_NAME, UINT64_MAX, &alloc, &d), ST_OK);
    if (d.span_count > 0) {
        const struct st_span *last = &d.spans[d.span_count - 1];
        struct st_line_id line = {d.runs[last->run].id, last->first + last->count - 1};
        st_buf_init(&place, &alloc);
        st_buf_init(&cuts, &alloc);
        st_line_place_add(&place, st_document_place(&d, &line, NULL));
        st_lines_add(&cuts, (struct st_lines_id){line.run, line.line, line.line});
        memcpy(kept, place.p, place.n);
        memcpy(kept + place.n, cuts.p, cuts.n);
        (void)WRITE(p, "bob",
                    {.kind = ST_OP_EDIT,
                     .entity = FILE_NAME,
                     .value = ST_STR("x"),
                     .place = {kept, place.n},
                     .cuts = {kept + place.n, cuts.n}});
        st_buf_release(&place);
        st_buf_release(&cuts);
    }
    st_document_release(&d);
}

static void write_other(struct replica *p)
{
    struct st_op op = text_op("text", "x\ny\n");
    op.has_at = false;
    if (below(2) == 0)
        op.kind = ST_OP_UNSET;
    (void)WRITE(p, "ann", op);
}

static void run_history(void)
{
    text_count = 0;
    for (uint32_t steps = 10 + below(35); steps > 0; steps--) {
        struct replica *p = &w.replicas[below(REPLICAS_MAX)];
        uint32_t what = below(20);
        if (what < 12)
            write_any_version(p);
        else if (what < 14)
            write_edit(p);
        else if (what == 14)
            write_other(p);
        else
            take_in(p, &w.replicas[below(REPLICAS_MAX)]);
    }
    for (int round = 0; round < 3; round++)
        for (int i = 0; i < 9; i++)
            deliver(&w.replicas[i / 3], &w.replicas[i % 3]);
}

static void test_any_order_gives_the_same_rows(void **state)
{
    for (uint64_t seed = 1; seed <= 3000; seed++) {
        random_state = seed * UINT64_C(0x9e3779b97f4a7c15);
        run_history();
        if (!st_memkv_equal(&A->m, &B->m, is_shared) || !st_memkv_equal(&A->m, &C->m, is_shared))
            fail_msg("seed %d: copies have different rows", (int)seed);
        (void)teardown(state);
        (void)setup(state);
    }
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, setup, teardown)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(test_first_version_adds_all),
        TEST(test_person_changes_lines),
        TEST(test_one_version_is_one_edit),
        TEST(test_parts_are_one_text),
        TEST(test_appends_on_two_copies_all_stay),
        TEST(test_merge_loses_and_doubles_nothing),
        TEST(test_merge_takes_nothing_out),
        TEST(test_person_removes_beside_an_overlap),
        TEST(test_overlap_is_pending_until_settled),
        TEST(test_person_settles_with_another_text),
        TEST(test_tracked_apart_shows_lines_once),
        TEST(test_old_versions_beside_edits),
        TEST(test_without_at_all_is_replaced),
        TEST(test_unset_takes_out_all),
        TEST(test_unknown_parent_is_none),
        TEST(test_memory_runs_out),
        TEST(test_frozen_changes),
        TEST(test_frozen_merge),
        TEST(test_frozen_long_text),
        TEST(test_frozen_form),
        TEST(test_any_order_gives_the_same_rows),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
