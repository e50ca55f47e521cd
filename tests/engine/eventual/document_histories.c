/*
 * document_histories.c - random histories of one tracked file on 3 to 5 copies: edits, appends, removals, changes,
 * exchanges in any order, also between an edit and the moment at which it is taken in.
 *
 *   document_histories [HISTORIES [FIRST SEED]]
 *
 * In the end all copies have the same rows. Each line that was added, and not removed by an author that had it, is in
 * the text exactly once. The lines of every text that was ever shown stand in its order. Between two lines that one
 * author wrote together stands nothing whose author knew neither. Blocks with equal beginnings stay whole. A line
 * that an edit moves is a new line; it is left out where it would be another matter.
 *
 * In some histories all lines are one of three. Then only the copies have to agree, and what a file showed must stay
 * known.
 */
#include "base/util/alloc.h"
#include "engine/markdown/text_edit.h"
#include "support/memkv.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define COPIES_MAX  5
#define LINES_MAX   2000 /* of one history */
#define RECORDS_MAX 1000
#define ENTITY      ST_STR("file:M.md")

#define CHECK(condition, ...)                                                                      \
    do {                                                                                           \
        if (!(condition)) {                                                                        \
            printf("seed %llu: ", (unsigned long long)seed);                                       \
            printf(__VA_ARGS__);                                                                   \
            printf("\n");                                                                          \
            exit(1);                                                                               \
        }                                                                                          \
    } while (0)

static uint64_t seed, random_state;

static uint32_t below(uint32_t n)
{
    ST_ASSERT(n > 0);
    random_state = random_state * UINT64_C(6364136223846793005) + UINT64_C(1442695040888963407);
    return (uint32_t)(random_state >> 33) % n;
}

/* A text of numbered lines. In a history of blocks a line is the whole block. */
struct text {
    int lines[LINES_MAX];
    size_t count;
};

struct record {
    struct st_record r;
    struct st_file_ops ops;
    struct st_op list[64];
    struct st_vector_entry seen[COPIES_MAX];
    struct st_vector_entry context[COPIES_MAX]; /* its own record included */
};

struct copy {
    struct st_memkv m;
    struct st_state s;
    struct st_writer writer;
    struct text file;
    uint64_t shown; /* edits that the file shows */
};

static struct copy copies[COPIES_MAX];
static size_t copy_count;
static struct record *records[RECORDS_MAX];
static size_t record_count;
static bool blocks, alike;

/* What is known of each line. */
static struct {
    size_t added; /* by which record */
    bool removed, moved, common;
} facts[LINES_MAX];
static int next_line;
/* Texts that were shown, and neighbours that were written together. */
static struct text *shown[2 * RECORDS_MAX];
static size_t shown_count;
static int pairs[LINES_MAX * 4][2];
static size_t pair_count;

/* --- texts -------------------------------------------------------------------------------------- */

static void to_bytes(const struct text *t, struct st_buf *out)
{
    char line[64];
    for (size_t i = 0; i < t->count; i++) {
        (void)snprintf(line, sizeof line, blocks ? "\n```\n%d\n```\n" : "line %d\n", t->lines[i]);
        st_buf_add_text(out, line);
    }
}

static void read_copy_at(const struct copy *c, uint64_t edits, struct text *out)
{
    struct st_buf bytes;
    st_buf_init(&bytes, st_alloc_libc());
    CHECK(st_document_file(&c->m.kv, ENTITY, edits, st_alloc_libc(), &bytes) == ST_OK,
          "the text cannot be read");
    out->count = 0;
    struct st_str rest = st_buf_str(&bytes), line;
    for (size_t i = 0; st_line_next(&rest, &line); i++) {
        const char *digits = blocks ? line.p : line.p + 5;
        if (!blocks || i % 4 == 2)
            out->lines[out->count++] = atoi(digits);
        else
            CHECK(line.n == (i % 4 == 0 ? 0 : 3), "a block is broken:\n%.*s", (int)bytes.n,
                  bytes.p);
    }
    st_buf_release(&bytes);
}

static void read_copy(const struct copy *c, struct text *out)
{
    read_copy_at(c, UINT64_MAX, out);
}

static bool is_same(const struct text *a, const struct text *b)
{
    return a->count == b->count && memcmp(a->lines, b->lines, a->count * sizeof *a->lines) == 0;
}

static bool has(const struct text *t, int line)
{
    for (size_t i = 0; i < t->count; i++)
        if (t->lines[i] == line)
            return true;
    return false;
}

/* --- records ------------------------------------------------------------------------------------ */

static enum st_code give(struct copy *c, const struct record *r)
{
    return st_state_apply(&c->s, &r->r);
}

/* The edit as one record, with what this copy has taken in since its last. */
static size_t write_record(struct copy *c, struct st_file_ops ops)
{
    struct record *r = calloc(1, sizeof *r);
    const struct st_writer_state *w = st_state_writer(&c->s, c->writer);
    const struct st_vector *applied = &c->s.applied;
    CHECK(record_count < RECORDS_MAX && ops.count < 63, "too much for the test");
    records[record_count++] = r;
    r->ops = ops;
    for (size_t i = 0; i < applied->count; i++)
        r->seen[i] = r->context[i] = applied->entries[i];
    r->list[0] = (struct st_op){.kind = ST_OP_SEEN,
                                .vector = {r->seen, applied->count, applied->count, NULL}};
    for (size_t i = 0; i < ops.count; i++)
        r->list[i + 1] = ops.list[i].op;
    r->r = (struct st_record){
        .dot = {c->writer, w != NULL ? w->counter + 1 : 1},
        .previous = w != NULL ? w->checksum : 0,
        .time = {record_count, 0},
        .ops = r->list,
        .op_count = ops.count + 1,
        .checksum = record_count,
    };
    enum st_code code = give(c, r);
    CHECK(code == ST_OK, "an edit is refused: %d", code);
    return record_count;
}

static void take(struct copy *c, const struct copy *from, uint32_t percent)
{
    static struct text before, after;
    read_copy_at(c, c->shown, &before);
    for (size_t i = 0; i < record_count; i++)
        if (st_vector_has(&from->s.applied, records[i]->r.dot) && below(100) < percent)
            (void)give(c, records[i]); /* refused before its causes */
    read_copy_at(c, c->shown, &after);
    CHECK(is_same(&before, &after), "what the file shows is not known any more");
}

/* --- editing ------------------------------------------------------------------------------------ */

static void show(struct copy *c)
{
    struct st_read_scratch scratch;
    st_read_scratch_init(&scratch, st_alloc_libc());
    read_copy(c, &c->file);
    CHECK(st_document_edits(&c->m.kv, ENTITY, &scratch, &c->shown, NULL) == ST_OK, "no edits");
    st_read_scratch_release(&scratch);
    shown[shown_count] = malloc(sizeof **shown);
    *shown[shown_count++] = c->file;
}

/* What every command does first: the edit becomes a record, the file shows the text. */
static void look(struct copy *c, bool first)
{
    struct st_document base;
    struct st_file_ops ops = {0};
    struct st_buf now;
    static struct text before;
    st_buf_init(&now, st_alloc_libc());
    to_bytes(&c->file, &now);
    CHECK(st_document_read(&c->m.kv, ENTITY, c->shown, st_alloc_libc(), &base) == ST_OK, "no base");
    CHECK(st_edit_find(&base, ENTITY, st_buf_str(&now), first, &ops) == ST_OK, "no edit");
    before.count = 0;
    for (size_t i = 0; i < base.span_count; i++)
        for (uint32_t k = 0; k < base.spans[i].count; k++) {
            struct st_str line =
                st_run_line(&base.runs[base.spans[i].run], base.spans[i].first + k);
            if (line.n > 0 && line.p[0] != '`')
                before.lines[before.count++] = atoi(blocks ? line.p : line.p + 5);
        }
    if (ops.count > 0) {
        size_t record = write_record(c, ops);
        for (size_t i = 0; i < before.count; i++)
            facts[before.lines[i]].removed |= !has(&c->file, before.lines[i]);
        for (size_t i = 0; i < c->file.count; i++) {
            int line = c->file.lines[i];
            bool new = !has(&before, line);
            if (new &&facts[line].added == 0)
                facts[line].added = record;
            if (i > 0 && new) {
                pairs[pair_count][0] = c->file.lines[i - 1];
                pairs[pair_count++][1] = line;
            }
            /* In another order than before: moved. */
            for (size_t j = 0; !new &&j < i; j++)
                for (size_t k = 0, later = 0; k < before.count; k++) {
                    later |= before.lines[k] == line;
                    if (later && before.lines[k] == c->file.lines[j])
                        facts[line].moved = facts[c->file.lines[j]].moved = true;
                }
        }
        shown[shown_count] = malloc(sizeof **shown);
        *shown[shown_count++] = c->file;
    }
    st_document_release(&base);
    st_buf_release(&now);
    show(c);
}

static void insert(struct text *t, size_t at, const int *lines, size_t count)
{
    memmove(t->lines + at + count, t->lines + at, (t->count - at) * sizeof *t->lines);
    memcpy(t->lines + at, lines, count * sizeof *lines);
    t->count += count;
}

static void insert_new(struct text *t, size_t at, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        int line = alike ? 1 + (int)below(3) : ++next_line;
        insert(t, at + i, &line, 1);
    }
}

static void erase(struct text *t, size_t at, size_t count)
{
    if (count > t->count - at)
        count = t->count - at;
    memmove(t->lines + at, t->lines + at + count, (t->count - at - count) * sizeof *t->lines);
    t->count -= count;
}

static void edit(struct copy *c)
{
    struct text *t = &c->file;
    uint32_t what = below(100);
    size_t at = below((uint32_t)t->count + 1), some = below(2) ? 1 : 1 + below(4);
    /* A change beside a removal leaves half a block, which is pending. So blocks are only added. */
    if (blocks) {
        insert_new(t, below(2) ? at : t->count, some);
    } else if (what < 40) {
        insert_new(t, t->count, some);
    } else if (what < 65) {
        insert_new(t, at, some);
    } else if (what < 80) {
        erase(t, at, some);
    } else if (what < 95) {
        erase(t, at, 1 + below(2));
        insert_new(t, at, 1 + below(2));
    } else if (what < 98 && t->count > 0) {
        int line = t->lines[at %= t->count];
        erase(t, at, 1);
        insert(t, below((uint32_t)t->count + 1), &line, 1);
    } else {
        for (size_t i = t->count; i > 0; i--)
            if (below(5) == 0)
                erase(t, i - 1, 1);
        insert_new(t, t->count, 1);
    }
}

/* --- a history ---------------------------------------------------------------------------------- */

static void begin(void)
{
    copy_count = 3 + below(3);
    blocks = below(4) == 0;
    alike = !blocks && below(4) == 0;
    next_line = alike ? 3 : 0;
    memset(facts, 0, sizeof facts);
    for (size_t i = 0; i < copy_count; i++) {
        copies[i] = (struct copy){.writer = {10 + i, 1}};
        st_memkv_init(&copies[i].m, st_alloc_libc());
        CHECK(st_state_init(&copies[i].s, &copies[i].m.kv, st_alloc_libc()) == ST_OK, "no state");
    }
    insert_new(&copies[0].file, 0, below(7));
    struct text first = copies[0].file;
    for (size_t i = 0; i < first.count; i++)
        facts[first.lines[i]].common = true;
    look(&copies[0], true);
    for (size_t i = 1; i < copy_count; i++) {
        bool apart = below(2) != 0; /* the same file, tracked on its own */
        if (apart)
            copies[i].file = first;
        else
            take(&copies[i], &copies[0], 100);
        if (apart)
            look(&copies[i], true);
        else
            show(&copies[i]);
    }
}

static void run(void)
{
    for (uint32_t steps = 5 + below(56); steps > 0; steps--) {
        size_t i = below((uint32_t)copy_count), j = below((uint32_t)copy_count - 1);
        struct copy *c = &copies[i], *other = &copies[j + (j >= i)];
        uint32_t what = below(100);
        if (what < 60) {
            edit(c);
            if (what >= 45)
                take(c, other, below(101));
            look(c, false);
        } else {
            take(c, other, below(3) ? 100 : below(101));
            if (below(10) < 7)
                look(c, false);
        }
    }
    for (size_t i = 0; i < copy_count; i++)
        look(&copies[i], false);
    for (int round = 0; round < 2; round++)
        for (size_t i = 0; i < copy_count; i++)
            for (size_t j = 0; j < copy_count; j++)
                take(&copies[i], &copies[j], 100);
}

/* --- what has to hold --------------------------------------------------------------------------- */

static void each_line_once(const struct text *text)
{
    size_t count[LINES_MAX] = {0};
    for (size_t i = 0; i < text->count; i++)
        count[text->lines[i]]++;
    for (int line = 1; line <= next_line; line++) {
        size_t should = facts[line].added != 0 && !facts[line].removed;
        if (!facts[line].moved)
            CHECK(count[line] == should, "line %d is there %zu times", line, count[line]);
        else
            CHECK(count[line] >= should, "line %d, which was moved, is gone", line);
    }
}

static void place_lines(const struct text *text, size_t place[LINES_MAX])
{
    memset(place, 0, LINES_MAX * sizeof *place);
    for (size_t i = 0; i < text->count; i++)
        place[text->lines[i]] = facts[text->lines[i]].moved ? 0 : i + 1;
}

static bool knew(size_t record, size_t other)
{
    const struct record *r = records[record - 1];
    for (size_t i = 0; i < COPIES_MAX; i++)
        if (st_writer_compare(r->context[i].writer, records[other - 1]->r.dot.writer) == 0)
            return records[other - 1]->r.dot.counter <= r->context[i].counter;
    return false;
}

static void in_order(const struct text *text)
{
    size_t place[LINES_MAX];
    place_lines(text, place);
    for (size_t i = 0; i < shown_count; i++)
        for (size_t k = 0, last = 0; k < shown[i]->count; k++) {
            size_t now = place[shown[i]->lines[k]];
            CHECK(now == 0 || now > last, "line %d left its place", shown[i]->lines[k]);
            last = now != 0 ? now : last;
        }
    for (size_t i = 0; i < pair_count; i++) {
        int a = pairs[i][0], b = pairs[i][1];
        for (size_t k = place[a]; place[a] != 0 && place[b] != 0 && k + 1 < place[b]; k++) {
            int between = text->lines[k];
            size_t by = facts[between].added;
            CHECK(facts[a].common || facts[between].moved || by == facts[a].added ||
                      by == facts[b].added || knew(by, facts[a].added) || knew(by, facts[b].added),
                  "line %d stands between %d and %d", between, a, b);
        }
    }
}

/* What people have to settle is the same everywhere, too. */
static bool is_shared(struct st_str key)
{
    return st_key_visible(key) || key.p[0] == 'p';
}

static void judge(void)
{
    static struct text text, other;
    read_copy(&copies[0], &text);
    for (size_t i = 1; i < copy_count; i++) {
        read_copy(&copies[i], &other);
        CHECK(is_same(&other, &text), "copies have different texts");
        CHECK(st_memkv_equal(&copies[0].m, &copies[i].m, is_shared), "copies have different rows");
    }
    if (alike)
        return;
    each_line_once(&text);
    in_order(&text);
}

static void end(void)
{
    for (size_t i = 0; i < copy_count; i++) {
        st_state_release(&copies[i].s);
        st_memkv_release(&copies[i].m);
    }
    for (size_t i = 0; i < record_count; i++) {
        st_file_ops_release(&records[i]->ops);
        free(records[i]);
    }
    for (size_t i = 0; i < shown_count; i++)
        free(shown[i]);
    record_count = shown_count = pair_count = 0;
}

int main(int argc, char **argv)
{
    uint64_t count = argc > 1 ? strtoull(argv[1], NULL, 10) : 10000;
    uint64_t first = argc > 2 ? strtoull(argv[2], NULL, 10) : 1, lines = 0;
    for (seed = first; seed < first + count; seed++) {
        random_state = seed * UINT64_C(0x9e3779b97f4a7c15) + 1;
        (void)below(2);
        begin();
        run();
        judge();
        lines += (uint64_t)next_line;
        end();
    }
    printf("%llu histories, %llu lines: all copies alike, each line once\n",
           (unsigned long long)count, (unsigned long long)lines);
    return 0;
}
