/* snapshot_drops.c - see snapshot_drops.h. */
#include "engine/core/snapshot_drops.h"

#include "base/pure/base64.h"
#include "engine/eventual/merge_items.h"

/* The bytes whose base64 fills one edit. */
#define PIECE_SIZE ((size_t)ST_EDIT_SIZE_MAX / 4 * 3)

const struct st_drop *st_drops_of_entity(const struct st_drops *drops, struct st_str entity)
{
    size_t low = 0, high = drops->count;
    while (low < high) {
        size_t middle = low + (high - low) / 2;
        int order = st_str_compare(drops->list[middle].entity, entity);
        if (order == 0)
            return &drops->list[middle];
        if (order < 0)
            low = middle + 1;
        else
            high = middle;
    }
    return NULL;
}

const struct st_drop *st_drops_find(const struct st_drops *drops, const struct st_record *r,
                                    size_t index)
{
    const struct st_op *op = &r->ops[index];
    if (op->kind == ST_OP_SAVE)
        while (op > r->ops && op->kind != ST_OP_EDIT)
            op--;

    const struct st_drop *drop = drops != NULL ? st_drops_of_entity(drops, op->entity) : NULL;
    if (drop == NULL || drop->last.dot.counter == 0)
        return drop;

    bool is_of_text =
        op->kind == ST_OP_EDIT || st_document_is_old(op) || st_op_quotes_file(&r->ops[index]);
    return is_of_text && st_vector_has(&drop->records, r->dot) ? drop : NULL;
}

/* --- conflicts -------------------------------------------------------------------------------- */

/* A settlement is a single line, and quotes nothing. */
bool st_op_quotes_file(const struct st_op *op)
{
    bool is_of_item = op->kind == ST_OP_SET && st_has_item_prefix(op->attribute);
    return is_of_item && op->value.n > 0 && memchr(op->value.p, '\n', op->value.n) != NULL;
}

static bool checkpoint_has_line(const struct st_drop *drop, struct st_str line)
{
    for (struct st_str rest = st_buf_str(&drop->streams[ST_STREAM_TEXT]); rest.n > 0;)
        if (st_str_equal(st_take_until(&rest, '\n'), line))
            return true;
    return false;
}

struct st_str st_drop_trim_outcome(struct st_work *w, const struct st_drop *drop,
                                   struct st_str value)
{
    if (!st_take_text(&value, ST_ITEM_OUTCOME))
        return value;

    struct st_buf kept = {.alloc = &w->alloc};
    st_buf_add_text(&kept, ST_ITEM_OUTCOME);
    while (value.n > 0) {
        struct st_str line = st_take_until(&value, '\n'), quoted = line;
        bool is_quote = st_take_text(&quoted, "+ ") || st_take_text(&quoted, "^ ") ||
                        st_take_text(&quoted, "@ ");
        if (is_quote && !checkpoint_has_line(drop, quoted))
            continue;

        st_buf_add_str(&kept, line);
        if (value.n > 0)
            st_buf_add_char(&kept, '\n');
    }
    return st_buf_str(&kept);
}

/* --- pieces ----------------------------------------------------------------------------------- */

/* Lent by the work. */
static struct st_str name_piece(struct st_work *w, uint64_t stream, uint64_t number)
{
    struct st_buf name = {.alloc = &w->alloc};
    st_buf_add_text(&name, ST_CUT_CHECKPOINT);
    st_buf_add_u64(&name, stream);
    st_buf_add_char(&name, ' ');
    st_buf_add_u64(&name, number);
    return st_buf_str(&name);
}

/* A redaction looks for its value within one piece, so a piece has whole lines. */
static struct st_str take_text_piece(struct st_str *text)
{
    struct st_str piece = st_take_until(text, '\n');
    for (struct st_str rest = *text; rest.n > 0; *text = rest) {
        size_t size = piece.n + 1 + st_take_until(&rest, '\n').n;
        if (size > PIECE_SIZE)
            break;
        piece.n = size;
    }
    return piece;
}

static struct st_str take_binary_piece(struct st_str *bytes, struct st_buf *digits)
{
    st_buf_reset(digits);
    st_buf_add_base64(digits, st_take_front(bytes, bytes->n < PIECE_SIZE ? bytes->n : PIECE_SIZE));
    return st_buf_str(digits);
}

void st_drop_each_piece(struct st_work *w, const struct st_drop *drop, st_piece_visit *visit,
                        void *arg)
{
    ST_AUTO(st_buf_release) struct st_buf digits = {.alloc = &w->alloc};
    struct st_op op = {ST_OP_EDIT, .entity = drop->entity, .place = ST_STR(">")};
    st_work_note(w, drop->streams[ST_STREAM_WRITERS].n <= PIECE_SIZE ? ST_OK : ST_LIMIT);
    for (unsigned stream = 0; stream < ST_STREAMS; stream++) {
        struct st_str rest = st_buf_str(&drop->streams[stream]);
        for (uint64_t number = stream == ST_STREAM_WRITERS ? drop->edits : 0; rest.n > 0;
             number++) {
            op.value = stream == ST_STREAM_TEXT ? take_text_piece(&rest)
                                                : take_binary_piece(&rest, &digits);
            op.cuts = name_piece(w, stream, number);
            visit(arg, drop->last.dot, op);
        }
    }
}

/* --- merging ---------------------------------------------------------------------------------- */

/* Leaves the row's key in the work. */
static uint64_t load_count(struct st_work *w, struct st_str entity, struct st_writer writer)
{
    st_key_begin(st_work_key(w), 'K', entity);
    st_row_add_writer(&w->key, writer);
    return st_work_get(w, &w->row) ? st_get_u64(w->row.p) : 0;
}

static void store_count(struct st_work *w, uint64_t count)
{
    st_row_add_u64(st_work_value(w), count);
    st_work_put(w);
}

/* Each replica has the first so many edits of a writer. So the counts tell which of them are new. */
static uint64_t count_new_edits(struct st_work *w, struct st_op piece)
{
    ST_AUTO(st_buf_release) struct st_buf bytes = {.alloc = &w->alloc};
    st_work_expect(w, st_take_base64(&piece.value, &bytes));

    uint64_t new_count = 0, edits;
    struct st_dot last;
    for (struct st_str rest = st_buf_str(&bytes);
         st_checkpoint_take_writer(&rest, &last, &edits);) {
        uint64_t known = load_count(w, piece.entity, last.writer);
        if (edits <= known)
            continue;
        new_count += edits - known;
        store_count(w, edits);
    }
    return new_count;
}

struct st_op st_drops_recount(struct st_work *w, struct st_writer writer, struct st_op op)
{
    uint64_t stream, number;
    if (st_piece_name_parse(&op, &stream, &number)) {
        if (stream == ST_STREAM_WRITERS)
            op.cuts = name_piece(w, stream, count_new_edits(w, op));
        return op;
    }

    bool is_edit = op.kind == ST_OP_EDIT || st_document_is_text(op.entity, op.attribute);
    if (is_edit && !st_edit_is_checkpoint(&op))
        store_count(w, load_count(w, op.entity, writer) + 1);
    return op;
}
