/*
 * record_encode.c - from a record to its line, the one spelling that the decoder takes.
 */
#include "engine/core/record_internal.h"

static void add_escape(struct st_buf *out, uint8_t c)
{
    static const char letters[] = "\bb\ff\nn\rr\tt\"\"\\\\";
    char hex[] = "\\u0000";
    size_t i;

    for (i = 0; i < sizeof(letters) - 1; i += 2) {
        if ((uint8_t)letters[i] == c) {
            st_buf_add_char(out, '\\');
            st_buf_add_char(out, letters[i + 1]);
            return;
        }
    }
    hex[4] = (char)('0' + (c >> 4));
    hex[5] = "0123456789abcdef"[c & 15];
    st_buf_add(out, hex, sizeof(hex) - 1);
}

void st_json_add_string(struct st_buf *out, struct st_str s)
{
    size_t i = 0;

    st_buf_add_char(out, '"');
    while (i < s.n) {
        size_t run = st_json_plain(s.p + i, s.n - i);

        st_buf_add(out, s.p + i, run);
        i += run;
        if (i < s.n)
            add_escape(out, (uint8_t)s.p[i++]);
    }
    st_buf_add_char(out, '"');
}

void st_dot_add(struct st_buf *out, struct st_dot d)
{
    st_buf_add_hex64(out, d.writer.replica);
    st_buf_add_char(out, '-');
    st_buf_add_hex64(out, d.writer.epoch);
    st_buf_add_char(out, '-');
    st_buf_add_u64(out, d.counter);
}

static void add_vector(struct st_buf *out, const struct st_vector *v)
{
    size_t i;

    st_buf_add_char(out, '{');
    for (i = 0; i < v->count; i++) {
        if (i > 0)
            st_buf_add_char(out, ',');
        st_buf_add_char(out, '"');
        st_buf_add_hex64(out, v->entries[i].writer.replica);
        st_buf_add_hex64(out, v->entries[i].writer.epoch);
        st_buf_add_text(out, "\":");
        st_buf_add_u64(out, v->entries[i].counter);
    }
    st_buf_add_char(out, '}');
}

static void add_at(struct st_buf *out, const struct st_op *op)
{
    if (!op->has_at)
        return;
    st_buf_add_text(out, ",\"at\":[");
    for (size_t i = 0; i < op->at_count; i++) {
        st_buf_add_text(out, i > 0 ? ",\"" : "\"");
        st_dot_add(out, op->at[i]);
        st_buf_add_char(out, '"');
    }
    st_buf_add_char(out, ']');
}

static void add_read(struct st_buf *out, const struct st_op *op)
{
    if (op->dot.counter == 0)
        return;
    st_buf_add_text(out, op->kind == ST_OP_EDIT ? ",\"unseen\":\"" : ",\"read\":\"");
    st_dot_add(out, op->dot);
    st_buf_add_char(out, '"');
}

static void add_field(struct st_buf *out, const char *name, struct st_str value)
{
    st_buf_add_text(out, name);
    st_json_add_string(out, value);
}

/* set, unset, add, remove */
static void add_attribute_op(struct st_buf *out, const struct st_op *op)
{
    add_field(out, ",\"e\":", op->entity);
    add_field(out, ",\"a\":", op->attribute);
    if (op->kind != ST_OP_UNSET)
        add_field(out, op->value_kind == ST_VALUE_LINK ? ",\"l\":" : ",\"v\":", op->value);
    if (op->kind != ST_OP_ADD)
        add_at(out, op);
    if (op->kind == ST_OP_SET || op->kind == ST_OP_UNSET)
        add_read(out, op);
}

static void add_edit(struct st_buf *out, const struct st_op *op)
{
    if (op->place.n > 0) {
        add_field(out, ",\"at\":", op->place);
        if (op->found.n > 0)
            add_field(out, ",\"id\":", op->found);
        add_field(out, ",\"v\":", op->value);
    }
    if (op->cuts.n > 0)
        add_field(out, ",\"cut\":", op->cuts);
    add_read(out, op);
}

static void add_op(struct st_buf *out, const struct st_op *op)
{
    if (op->kind != ST_OP_UNKNOWN)
        add_field(out, "{\"op\":", st_str_of(st_op_names[op->kind]));
    switch (op->kind) {
    case ST_OP_SET:
    case ST_OP_UNSET:
    case ST_OP_ADD:
    case ST_OP_REMOVE:
        add_attribute_op(out, op);
        break;
    case ST_OP_COUNT:
        add_field(out, ",\"n\":", op->entity);
        st_buf_add_text(out, ",\"d\":");
        st_buf_add_i64(out, op->delta);
        break;
    case ST_OP_BEAT:
        add_field(out, ",\"s\":", op->value);
        break;
    case ST_OP_SEEN:
        st_buf_add_text(out, ",\"v\":");
        add_vector(out, &op->vector);
        break;
    case ST_OP_ACK:
        st_buf_add_text(out, ",\"d\":\"");
        st_dot_add(out, op->dot);
        st_buf_add_char(out, '"');
        break;
    case ST_OP_VERSION:
        add_field(out, ",\"v\":", op->value);
        if (op->format != 0) {
            st_buf_add_text(out, ",\"format\":");
            st_buf_add_u64(out, op->format);
        }
        break;
    case ST_OP_EDIT:
        add_field(out, ",\"e\":", op->entity);
        add_edit(out, op);
        break;
    case ST_OP_SAVE:
        add_at(out, op);
        add_field(out, ",\"v\":", op->value);
        break;
    case ST_OP_UNKNOWN:
        st_buf_add_str(out, op->raw); /* with its braces */
        return;
    }
    st_buf_add_char(out, '}');
}

static void add_rewritten_links(struct st_buf *out, const struct st_record *r)
{
    st_buf_add_text(out, "{\"was\":\"");
    st_buf_add_hex64(out, r->stands_for);
    st_buf_add_hex64(out, r->dot.writer.replica);
    st_buf_add_hex64(out, r->dot.writer.epoch);
    st_buf_add_hex64(out, r->previous);
    st_buf_add_char(out, '-');
    st_buf_add_u64(out, r->dot.counter);
}

static void add_links(struct st_buf *out, const struct st_record *r)
{
    st_buf_add_char(out, '{');
    if (r->stands_for != 0) {
        st_buf_add_text(out, "\"for\":\"");
        st_buf_add_hex64(out, r->stands_for);
        st_buf_add_text(out, "\",");
    }
    st_buf_add_text(out, "\"r\":\"");
    st_buf_add_hex64(out, r->dot.writer.replica);
    st_buf_add_text(out, "\",\"e\":\"");
    st_buf_add_hex64(out, r->dot.writer.epoch);
    st_buf_add_text(out, "\",\"c\":");
    st_buf_add_u64(out, r->dot.counter);
    st_buf_add_text(out, ",\"p\":\"");
    st_buf_add_hex64(out, r->previous);
}

/* The fields before the agent. They depend on the position of the record. */
static void add_head(struct st_buf *out, const struct st_record *r)
{
    if (r->rewritten)
        add_rewritten_links(out, r);
    else
        add_links(out, r);
    st_buf_add_text(out, "\",\"t\":[");
    st_buf_add_u64(out, r->time.ms);
    st_buf_add_char(out, ',');
    st_buf_add_u64(out, r->time.logical);
    st_buf_add_char(out, ']');
    if (r->number != 0) {
        st_buf_add_text(out, ",\"n\":");
        st_buf_add_u64(out, r->number);
    }
}

void st_record_encode(const struct st_record *r, struct st_buf *out)
{
    add_head(out, r);
    if (r->agent.n > 0)
        add_field(out, ",\"a\":", r->agent);
    if (r->incarnation != 0) {
        st_buf_add_text(out, ",\"i\":\"");
        st_buf_add_hex64(out, r->incarnation);
        st_buf_add_char(out, '"');
    }
    if (st_writer_is_fold(r->dot.writer))
        st_buf_add_text(out, ",\"fold\":true");
    st_buf_add_text(out, ",\"o\":[");
    for (size_t i = 0; i < r->op_count; i++) {
        if (i > 0)
            st_buf_add_char(out, ',');
        add_op(out, &r->ops[i]);
    }
    st_buf_add_char(out, ']');
    for (uint32_t i = 0; r->rewritten && i < r->padding; i++)
        st_buf_add_char(out, ' ');
}

void st_number_name(struct st_buf *out, uint64_t number, struct st_str suffix)
{
    st_buf_add_char(out, '#');
    st_buf_add_u64(out, number);
    if (suffix.n > 0) {
        st_buf_add_char(out, '@');
        st_buf_add_str(out, suffix);
    }
}

void st_record_seal(struct st_buf *out, uint64_t checksum)
{
    st_buf_add_text(out, ",\"x\":\"");
    st_buf_add_hex64(out, checksum);
    st_buf_add_text(out, "\"}\n");
}
