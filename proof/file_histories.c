/*
 * file_histories.c COUNT - runs random histories of a tracked directory through the C code, and prints
 * them for compare_files.ml. The number of a history is its seed. A list begins with its length.
 *
 *   history SEED
 *   read REPLICA FILE                       its author reads the file, and works from that text
 *   record DOT TIME SEEN[] FILE OPERATIONS[]
 *   saved LINES[]                           the text that the author of that record wanted
 *   receive REPLICA DOTS[]                  records arrive, in this order
 *   shows REPLICA FILE CREATED DELETED LINES[] IDS[]
 */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "api/files/recording/presence_write.h"
#include "api/files/versions/collecting.h"
#include "api/files/versions/presence.h"
#include "base/util/alloc.h"
#include "engine/markdown/text_edit.h"
#include "support/memkv.h"

#define REPLICAS 3
#define FILES    2
#define STEPS    48
#define OPS_MAX  64
#define EPOCH    1

struct entry {
    struct st_record r;
    struct st_op ops[OPS_MAX];
    struct st_vector_entry seen[REPLICAS];
    struct st_file_ops made; /* lends the strings of the operations */
};

static struct entry entries[STEPS];
static size_t entry_count;
static struct st_memkv stores[REPLICAS];
static struct st_state replicas[REPLICAS];
static uint64_t edits_read[REPLICAS][FILES];

static size_t below(size_t n)
{
    return (size_t)random() % n;
}

/* --- printing --------------------------------------------------------------------------------- */

static void print_dot(struct st_dot d)
{
    printf(" %" PRIu64 " %" PRIu64, d.writer.replica - 1, d.counter - 1);
}

/* OCaml's numbers have 63 bits with the sign, so a hash loses its last two. */
static void print_hash(struct st_writer hash)
{
    printf(" %" PRIu64 " %" PRIu64, hash.replica >> 2, hash.epoch >> 2);
}

static void print_line_id(struct st_run_id run, uint32_t line)
{
    if (run.dot.writer.epoch == EPOCH) {
        printf(" written");
        print_dot(run.dot);
        printf(" %" PRIu32, run.op);
    } else {
        printf(" found");
        print_hash(run.dot.writer);
    }
    printf(" %" PRIu32, line);
}

/* Each line is one digit. */
static void print_lines(struct st_str text)
{
    printf(" %zu", (text.n + 1) / 2);
    for (size_t i = 0; i < text.n; i += 2)
        printf(" %c", text.p[i]);
}

static void print_cuts(struct st_str cuts)
{
    struct st_lines_id lines;
    size_t count = 0;
    for (struct st_str rest = cuts; rest.n > 0 && st_lines_take(&rest, &lines);)
        count += lines.last - lines.first + 1;

    printf(" %zu", count);
    while (cuts.n > 0 && st_lines_take(&cuts, &lines))
        for (uint32_t line = lines.first; line <= lines.last; line++)
            print_line_id(lines.run, line);
}

static void print_edit(const struct st_op *op, size_t slot)
{
    static const char *const sides[] = {
        [ST_SIDE_START] = "start", [ST_SIDE_LEFT] = "before", [ST_SIDE_RIGHT] = "after"};
    printf(" %zu", slot);
    print_cuts(op->cuts);

    struct st_run_id name;
    bool is_found = op->found.n > 0 && st_run_id_parse(op->found, &name);
    printf(" %d", is_found);
    if (is_found)
        print_hash(name.dot.writer);

    struct st_line_place place = {.side = ST_SIDE_START};
    ST_ASSERT(op->place.n == 0 || st_line_place_parse(op->place, &place));
    printf(" %s", sides[place.side]);
    if (place.side != ST_SIDE_START)
        print_line_id(place.line.run, place.line.line);
    print_lines(op->value);
}

static void print_record(const struct st_record *r, size_t file)
{
    const struct st_vector *seen = &r->ops[0].vector;
    printf("record");
    print_dot(r->dot);
    printf(" %" PRIu64 " %zu", r->time.ms, seen->count);
    for (size_t i = 0; i < seen->count; i++)
        printf(" %" PRIu64 " %" PRIu64, seen->entries[i].writer.replica - 1,
               seen->entries[i].counter);

    printf(" %zu %zu", file, r->op_count - 1);
    for (size_t i = 1; i < r->op_count; i++) {
        const struct st_op *op = &r->ops[i];
        printf(" %s", st_op_names[op->kind]);
        if (op->kind == ST_OP_EDIT)
            print_edit(op, i);
        else if (op->kind != ST_OP_UNSET)
            printf(" %.*s", (int)op->value.n, op->value.p);
    }
    printf("\n");
}

/* --- reading ---------------------------------------------------------------------------------- */

/* As st_tracked_read(), but from a store in memory, and with the text after so many edits. */
static struct st_tracked read_file(size_t replica, size_t file, uint64_t edits)
{
    struct st_tracked t = {.author = "", .file = st_buf_new()};
    snprintf(t.entity, sizeof t.entity, ST_DOCUMENT_PREFIX "%zu.md", file);

    const struct st_kv *kv = &stores[replica].kv;
    struct st_str entity = st_str_of(t.entity);
    struct st_read_scratch scratch;
    st_read_scratch_init(&scratch, st_alloc_libc());
    ST_ASSERT(st_document_edits(kv, entity, &scratch, &t.now.edits, NULL) == ST_OK);
    ST_ASSERT(st_file_presence_read(kv, entity, &scratch, &t.presence) == ST_OK);
    ST_ASSERT(st_document_read(kv, entity, edits, st_alloc_libc(), &t.text) == ST_OK);
    st_read_scratch_release(&scratch);

    t.is_deleted = st_document_is_deleted(&t.text, &t.presence);
    st_document_text(&t.text, &t.file);
    return t;
}

static void author_reads(size_t replica, size_t file)
{
    ST_AUTO(st_tracked_end) struct st_tracked t = read_file(replica, file, UINT64_MAX);
    edits_read[replica][file] = t.now.edits;
    printf("read %zu %zu\n", replica, file);
}

static void show(size_t replica, size_t file)
{
    ST_AUTO(st_tracked_end) struct st_tracked t = read_file(replica, file, UINT64_MAX);
    printf("shows %zu %zu %d %d", replica, file, st_tracked_was_created(&t),
           st_tracked_is_deleted(&t));
    print_lines(st_buf_str(&t.file));

    printf(" %zu", t.file.n / 2);
    for (size_t i = 0; i < t.text.span_count; i++) {
        const struct st_span *span = &t.text.spans[i];
        for (uint32_t k = 0; k < span->count; k++)
            print_line_id(t.text.runs[span->run].oldest->id, span->first + k);
    }
    printf("\n");
}

/* --- what authors do: each collects operations, and leaves the wanted text in t->file ----------- */

/* There are few different lines, so that authors often write the same. */
static void add_random_lines(struct st_buf *text)
{
    for (size_t n = 1 + below(1 + below(3)); n > 0; n--)
        st_buf_printf(text, "%zu\n", below(1 + below(4)));
}

static void change_lines(struct st_buf *text)
{
    struct st_buf changed = st_buf_new();
    size_t count = text->n / 2;
    for (size_t i = 0; i <= count; i++) {
        if (below(count + 1) == 0)
            add_random_lines(&changed);
        if (i < count && below(5) != 0)
            st_buf_add(&changed, text->p + 2 * i, 2);
    }
    st_buf_release(text);
    *text = changed;
}

static void save(struct st_tracked *t)
{
    change_lines(&t->file);

    bool is_found = below(t->now.edits == 0 ? 2 : 5) == 0;
    struct st_str text = st_str_of(st_buf_text(&t->file));
    ST_ASSERT(st_edit_find(&t->text, st_str_of(t->entity), text, is_found, &t->ops) == ST_OK);
    if (t->ops.count > 0)
        st_tracked_undo_deletions(t);
}

/* A long text is added as several runs at one place, which may be equal. */
static void append_equal_runs(struct st_tracked *t)
{
    ST_AUTO(st_buf_release) struct st_buf place = st_buf_new();
    st_line_place_add(&place, st_tracked_last(t));

    struct st_op op = {.kind = ST_OP_EDIT, .place = st_buf_str(&place), .value = ST_STR("0")};
    for (size_t n = 1 + below(3); n > 0; n--) {
        st_tracked_add(t, op, &place);
        st_buf_add_text(&t->file, "0\n");
    }
}

static void mark(struct st_tracked *t, enum st_op_kind kind, const char *member)
{
    struct st_op op = {
        .kind = kind, .attribute = ST_STR(ST_DOCUMENT_PRESENCE), .value = st_str_of(member)};
    st_tracked_add(t, op, &t->file);
}

static void act(struct st_tracked *t)
{
    size_t kind = below(16);
    if (kind == 0)
        st_tracked_create(t);
    else if (kind == 1)
        mark(t, t->presence.is_view ? ST_OP_REMOVE : ST_OP_ADD, ST_PRESENCE_VIEW);
    else if (kind < 4)
        append_equal_runs(t);
    else if (kind < 7)
        st_tracked_collect_deletion(t, &t->text);
    else
        save(t);
}

/* --- histories -------------------------------------------------------------------------------- */

/* Takes the operations. The clocks are wrong, and often equal. */
static const struct st_record *make_record(size_t replica, struct st_file_ops *ops)
{
    struct entry *e = &entries[entry_count++];
    e->made = *ops;
    *ops = (struct st_file_ops){0};

    const struct st_vector *applied = &replicas[replica].applied;
    for (size_t i = 0; i < applied->count; i++)
        e->seen[i] = applied->entries[i];
    e->ops[0] =
        (struct st_op){.kind = ST_OP_SEEN, .vector = {.entries = e->seen, .count = applied->count}};

    ST_ASSERT(e->made.count < OPS_MAX);
    for (size_t i = 0; i < e->made.count; i++)
        e->ops[i + 1] = e->made.list[i].op;

    struct st_writer writer = {replica + 1, EPOCH};
    e->r = (struct st_record){.dot = {writer, st_vector_get(applied, writer) + 1},
                              .time.ms = below(5),
                              .ops = e->ops,
                              .op_count = e->made.count + 1};
    return &e->r;
}

/* Most records concern one file, so that they meet. Some authors work from an older text. */
static void write_record(size_t replica)
{
    size_t file = below(5) == 0;
    if (below(4) != 0)
        author_reads(replica, file);

    uint64_t edits = edits_read[replica][file];
    ST_AUTO(st_tracked_end) struct st_tracked t = read_file(replica, file, edits);
    act(&t);

    const struct st_record *r = make_record(replica, &t.ops);
    print_record(r, file);
    printf("saved");
    print_lines(st_buf_str(&t.file));
    printf("\n");
    ST_ASSERT(st_state_apply(&replicas[replica], r) == ST_OK);
}

static void receive_some(size_t replica)
{
    const struct st_record *arrived[4 * STEPS];
    size_t count = below(4 * entry_count + 1);
    printf("receive %zu %zu", replica, count);
    for (size_t i = 0; i < count; i++) {
        arrived[i] = &entries[below(entry_count)].r;
        print_dot(arrived[i]->dot);
    }
    printf("\n");

    for (bool has_applied = true; has_applied;) {
        has_applied = false;
        for (size_t i = 0; i < count; i++) {
            enum st_code code = st_state_apply(&replicas[replica], arrived[i]);
            ST_ASSERT(code == ST_OK || code == ST_EXISTS || code == ST_UNAVAILABLE);
            has_applied |= code == ST_OK;
        }
    }
}

static void run_history(unsigned seed)
{
    printf("history %u\n", seed);
    srandom(seed);
    memset(edits_read, 0, sizeof edits_read);
    for (size_t i = 0; i < REPLICAS; i++) {
        st_memkv_init(&stores[i], st_alloc_libc());
        ST_ASSERT(st_state_init(&replicas[i], &stores[i].kv, st_alloc_libc()) == ST_OK);
    }

    for (size_t steps = 1 + below(STEPS); steps > 0; steps--) {
        size_t replica = below(REPLICAS);
        if (below(5) < 2)
            receive_some(replica);
        else
            write_record(replica);
        for (size_t file = 0; file < FILES; file++)
            show(replica, file);
    }

    for (size_t i = 0; i < REPLICAS; i++) {
        st_state_release(&replicas[i]);
        st_memkv_release(&stores[i]);
    }
    while (entry_count > 0)
        st_file_ops_release(&entries[--entry_count].made);
}

int main(int argc, char **argv)
{
    unsigned long count = argc > 1 ? strtoul(argv[1], NULL, 10) : 1;
    for (unsigned seed = 1; seed <= count; seed++)
        run_history(seed);
    printf("end\n");
    return 0;
}
