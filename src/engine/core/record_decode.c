/*
 * record_decode.c - from a line to its record.
 *
 * The line may hold anything. There is no JSON parser here: the line is compared with the one
 * spelling that the encoder gives, from left to right, and refused at the first byte that
 * differs. So a line that decodes is the canonical one, without a look back at the bytes.
 * The content of the fields then passes the checks of record.c.
 *
 * Memory: strings with escapes and the entries of vectors go into scratch->text, which gets room
 * for as many bytes as the line has before anything is put there, and so never moves while a
 * record points into it. That is always enough: an unescaped string is shorter than its source,
 * and k > 0 entries of 24 bytes, 7 for alignment included, are less than the 37 k + 1 bytes
 * that they are written with.
 */
#include "engine/core/record_internal.h"

#define OPS_CAP_MIN 8

/* --- fields ----------------------------------------------------------------------------------- */

static bool take_hex64(struct st_str *s, uint64_t *value)
{
    return s->n >= 16 && st_parse_hex64(st_take_front(s, 16).p, value);
}

static bool take_counter(struct st_str *s, uint64_t *counter)
{
    return st_take_decimal(s, ST_U53_MAX, counter) && *counter > 0;
}

static bool take_delta(struct st_str *s, int64_t *delta)
{
    bool negative = st_take_text(s, "-");
    uint64_t amount;

    if (!st_take_decimal(s, ST_U53_MAX, &amount) || (negative && amount == 0))
        return false;
    *delta = negative ? -(int64_t)amount : (int64_t)amount;
    return true;
}

bool st_take_dot(struct st_str *s, struct st_dot *d)
{
    return take_hex64(s, &d->writer.replica) && st_take_text(s, "-") &&
           take_hex64(s, &d->writer.epoch) && st_take_text(s, "-") &&
           take_counter(s, &d->counter) && st_writer_valid(d->writer);
}

bool st_dot_parse(struct st_str text, struct st_dot *out)
{
    return st_take_dot(&text, out) && text.n == 0;
}

static bool take_quoted_dot(struct st_str *s, struct st_dot *d)
{
    return st_take_text(s, "\"") && st_take_dot(s, d) && st_take_text(s, "\"");
}

/* Does not check UTF-8. Other escapes than these stand for control characters that no field of a
 * record may hold. */
static bool take_string(struct st_str *s, struct st_buf *text, struct st_str *out)
{
    static const char letters[] = "ntr\"\\", meanings[] = "\n\t\r\"\\";
    size_t start = text->n;

    if (!st_take_text(s, "\""))
        return false;
    *out = st_take_front(s, st_json_plain(s->p, s->n));
    if (st_take_text(s, "\""))
        return true;
    st_buf_add_str(text, *out);
    while (st_take_text(s, "\\") && s->n > 0) {
        const char *letter = memchr(letters, *st_take_front(s, 1).p, sizeof letters - 1);
        if (letter == NULL)
            return false;
        st_buf_add_char(text, meanings[letter - letters]);
        st_buf_add_str(text, st_take_front(s, st_json_plain(s->p, s->n)));
    }
    *out = (struct st_str){text->p + start, text->n - start};
    return st_take_text(s, "\"");
}

static bool take_field(struct st_str *s, const char *key, struct st_buf *text, struct st_str *out)
{
    return st_take_text(s, key) && take_string(s, text, out);
}

/* A field that the encoder leaves out if it is empty. */
static bool take_optional(struct st_str *s, const char *key, struct st_buf *text,
                          struct st_str *out)
{
    return !st_take_text(s, key) || (take_string(s, text, out) && out->n > 0);
}

/* Aligns the end of the buffer, and returns it. */
static void *begin_array(struct st_buf *text)
{
    st_buf_advance(text, (8 - text->n % 8) % 8);
    return text->p + text->n;
}

/* Starts after the brace. The vector is a view of `text`: cap stays 0. */
static bool take_vector(struct st_str *s, struct st_buf *text, struct st_vector *v)
{
    for (v->entries = begin_array(text); !st_take_text(s, "}"); v->count++) {
        struct st_vector_entry e;

        if (!st_take_text(s, v->count > 0 ? ",\"" : "\"") || !take_hex64(s, &e.writer.replica) ||
            !take_hex64(s, &e.writer.epoch) || !st_take_text(s, "\":") ||
            !take_counter(s, &e.counter))
            return false;
        st_buf_add(text, &e, sizeof e);
    }
    return true;
}

/* --- operations ------------------------------------------------------------------------------- */

/* Starts after the bracket. */
static bool take_at(struct st_str *s, struct st_buf *text, struct st_op *op)
{
    op->has_at = true;
    for (op->at = begin_array(text); !st_take_text(s, "]"); op->at_count++) {
        struct st_dot d;

        if ((op->at_count > 0 && !st_take_text(s, ",")) || !take_quoted_dot(s, &d))
            return false;
        st_buf_add(text, &d, sizeof d);
    }
    return true;
}

static bool take_value(struct st_str *s, struct st_buf *text, struct st_op *op)
{
    if (st_take_text(s, ",\"v\":"))
        return take_string(s, text, &op->value);
    op->value_kind = ST_VALUE_LINK;
    return take_field(s, ",\"l\":", text, &op->value);
}

static bool take_attribute_op(struct st_str *s, struct st_buf *text, struct st_op *op)
{
    if (!take_field(s, ",\"e\":", text, &op->entity) ||
        !take_field(s, ",\"a\":", text, &op->attribute))
        return false;
    if (op->kind != ST_OP_UNSET && !take_value(s, text, op))
        return false;
    if (st_take_text(s, ",\"at\":[") && !take_at(s, text, op))
        return false;
    if ((op->kind == ST_OP_SET || op->kind == ST_OP_UNSET) && st_take_text(s, ",\"read\":"))
        return take_quoted_dot(s, &op->dot);
    return true;
}

static bool take_edit(struct st_str *s, struct st_buf *text, struct st_op *op)
{
    if (!take_field(s, ",\"e\":", text, &op->entity) ||
        !take_optional(s, ",\"at\":", text, &op->place))
        return false;
    if (op->place.n > 0 && (!take_optional(s, ",\"id\":", text, &op->found) ||
                            !take_field(s, ",\"v\":", text, &op->value)))
        return false;
    return take_optional(s, ",\"cut\":", text, &op->cuts) &&
           (!st_take_text(s, ",\"unseen\":") || take_quoted_dot(s, &op->dot));
}

/* A later format does not decode, and so stops this release. */
static bool take_version(struct st_str *s, struct st_buf *text, struct st_op *op)
{
    if (!take_field(s, ",\"v\":", text, &op->value))
        return false;
    if (!st_take_text(s, ",\"format\":"))
        return true;

    uint64_t number = 0;
    if (!st_take_decimal(s, UINT32_MAX, &number) || !st_format_is_written(number))
        return false;
    op->format = (uint32_t)number;
    return true;
}

/* Starts after the name of the operation. */
static bool take_fields(struct st_str *s, struct st_buf *text, struct st_op *op)
{
    switch (op->kind) {
    case ST_OP_SET:
    case ST_OP_UNSET:
    case ST_OP_ADD:
    case ST_OP_REMOVE:
        return take_attribute_op(s, text, op);
    case ST_OP_COUNT:
        return take_field(s, ",\"n\":", text, &op->entity) && st_take_text(s, ",\"d\":") &&
               take_delta(s, &op->delta);
    case ST_OP_BEAT:
        return take_field(s, ",\"s\":", text, &op->value);
    case ST_OP_SEEN:
        return st_take_text(s, ",\"v\":{") && take_vector(s, text, &op->vector);
    case ST_OP_ACK:
        return st_take_text(s, ",\"d\":") && take_quoted_dot(s, &op->dot);
    case ST_OP_VERSION:
        return take_version(s, text, op);
    case ST_OP_EDIT:
        return take_edit(s, text, op);
    case ST_OP_SAVE:
        return st_take_text(s, ",\"at\":[") && take_at(s, text, op) &&
               take_field(s, ",\"v\":", text, &op->value);
    case ST_OP_UNKNOWN:
        break;
    }
    return false;
}

static enum st_code take_op(struct st_str *s, struct st_buf *text, struct st_op *op)
{
    struct st_str start = *s;
    const char *what;

    if (st_take_text(s, "{\"op\":\""))
        op->kind = st_op_kind_of(st_take_until(s, '"'));
    if (op->kind != ST_OP_UNKNOWN)
        return take_fields(s, text, op) && st_take_text(s, "}") ? st_op_check(op, &what)
                                                                : ST_DAMAGED;
    *s = start;
    if (!st_take_unknown_op(s))
        return ST_DAMAGED;
    op->raw = (struct st_str){start.p, start.n - s->n};
    return ST_OK;
}

static enum st_code take_ops(struct st_str *s, struct st_record_scratch *scratch,
                             struct st_record *out)
{
    (void)st_buf_reserve(&scratch->ops, OPS_CAP_MIN * sizeof *out->ops);
    do {
        struct st_op op = {0};

        if (out->op_count++ == ST_RECORD_OPS_MAX)
            return ST_LIMIT;
        enum st_code code = take_op(s, &scratch->text, &op);
        if (code != ST_OK)
            return code;
        st_buf_add(&scratch->ops, &op, sizeof op);
    } while (st_take_text(s, ","));
    if (scratch->ops.failed)
        return ST_NO_MEMORY;
    out->ops = (void *)scratch->ops.p;
    if (!st_take_text(s, "]"))
        return ST_DAMAGED;
    while (out->rewritten && st_take_text(s, " "))
        out->padding++;
    return s->n == 0 ? ST_OK : ST_DAMAGED;
}

/* --- records ---------------------------------------------------------------------------------- */

bool st_record_decode_seal(struct st_str line, uint64_t *checksum)
{
    if (line.n < ST_SEAL_SIZE || line.n > ST_LINE_SIZE_MAX)
        return false;
    st_take_front(&line, line.n - ST_SEAL_SIZE);
    return st_take_text(&line, ",\"x\":\"") && take_hex64(&line, checksum) &&
           st_take_text(&line, "\"}\n");
}

static bool take_opening(struct st_str *s, uint64_t *stands_for)
{
    if (!st_take_text(s, "{\"for\":\""))
        return st_take_text(s, "{");
    return take_hex64(s, stands_for) && *stands_for != 0 && st_take_text(s, "\",");
}

/* The record's place in its chain. */
static bool take_links(struct st_str *s, struct st_record *out)
{
    struct st_dot *dot = &out->dot;

    out->rewritten = st_take_text(s, "{\"was\":\"");
    if (out->rewritten)
        return take_hex64(s, &out->stands_for) && take_hex64(s, &dot->writer.replica) &&
               take_hex64(s, &dot->writer.epoch) && take_hex64(s, &out->previous) &&
               st_take_text(s, "-") && take_counter(s, &dot->counter);
    return take_opening(s, &out->stands_for) && st_take_text(s, "\"r\":\"") &&
           take_hex64(s, &dot->writer.replica) && st_take_text(s, "\",\"e\":\"") &&
           take_hex64(s, &dot->writer.epoch) && st_take_text(s, "\",\"c\":") &&
           take_counter(s, &dot->counter) && st_take_text(s, ",\"p\":\"") &&
           take_hex64(s, &out->previous);
}

/* Takes the fixed fields off both ends of a line. */
static enum st_code take_head(struct st_str *s, struct st_record *out)
{
    uint64_t logical;

    *out = (struct st_record){0};
    if (!st_record_decode_seal(*s, &out->checksum))
        return s->n > ST_LINE_SIZE_MAX ? ST_LIMIT : ST_DAMAGED;
    s->n -= ST_SEAL_SIZE;
    if (!take_links(s, out) || !st_take_text(s, "\",\"t\":[") ||
        !st_take_decimal(s, ST_U53_MAX, &out->time.ms) || !st_take_text(s, ",") ||
        !st_take_decimal(s, UINT32_MAX, &logical) || !st_take_text(s, "]"))
        return ST_DAMAGED;
    out->time.logical = (uint32_t)logical;
    if (st_take_text(s, ",\"n\":") &&
        (!st_take_decimal(s, ST_NUMBER_MAX, &out->number) || out->number == 0))
        return ST_DAMAGED;
    return st_writer_valid(out->dot.writer) ? ST_OK : ST_DAMAGED;
}

enum st_code st_record_decode_head(struct st_str line, struct st_record *out)
{
    return take_head(&line, out);
}

static enum st_code take_author(struct st_str *s, struct st_buf *text, struct st_record *out)
{
    if (!take_optional(s, ",\"a\":", text, &out->agent))
        return ST_DAMAGED;
    if (st_take_text(s, ",\"i\":\"") &&
        !(take_hex64(s, &out->incarnation) && out->incarnation != 0 && st_take_text(s, "\"")))
        return ST_DAMAGED;
    if (st_writer_is_fold(out->dot.writer) && !st_take_text(s, ",\"fold\":true"))
        return ST_DAMAGED;
    return out->agent.n > 0 ? st_agent_check(out->agent) : ST_OK;
}

enum st_code st_record_decode(struct st_str line, struct st_record_scratch *scratch,
                              struct st_record *out)
{
    struct st_str rest = line;
    enum st_code code = take_head(&rest, out);

    st_buf_reset(&scratch->ops);
    st_buf_reset(&scratch->text);
    if (code == ST_OK && !st_buf_reserve(&scratch->text, line.n))
        return ST_NO_MEMORY;
    if (code == ST_OK)
        code = take_author(&rest, &scratch->text, out);
    if (code == ST_OK)
        code = st_take_text(&rest, ",\"o\":[") ? take_ops(&rest, scratch, out) : ST_DAMAGED;
    ST_ASSERT(scratch->text.n <= line.n); /* so the text has not moved */
    return code == ST_INVALID ? ST_DAMAGED : code;
}

/* Every operation begins with a brace, and few other things do. */
bool st_record_may_see(struct st_str line)
{
    while (line.n > 0) {
        st_take_until(&line, '{');
        if (st_take_text(&line, "\"op\":\"seen\","))
            return true;
    }
    return false;
}

void st_record_scratch_init(struct st_record_scratch *s, const struct st_alloc *alloc)
{
    st_buf_init(&s->ops, alloc);
    st_buf_init(&s->text, alloc);
}

void st_record_scratch_release(struct st_record_scratch *s)
{
    st_buf_release(&s->ops);
    st_buf_release(&s->text);
}
