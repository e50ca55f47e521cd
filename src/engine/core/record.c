/*
 * record.c - what a valid record is: names, values, and the whole. The encoder's callers check
 * with st_record_check() before; the decoder applies the same rules to each operation, so whatever
 * decodes is valid.
 */
#include "engine/core/record_internal.h"
#include "engine/eventual/tracked_text.h"

const char *const st_op_names[] = {
    [ST_OP_SET] = "set",         [ST_OP_UNSET] = "unset", [ST_OP_ADD] = "add",
    [ST_OP_REMOVE] = "remove",   [ST_OP_COUNT] = "count", [ST_OP_BEAT] = "beat",
    [ST_OP_SEEN] = "seen",       [ST_OP_ACK] = "ack",     [ST_OP_EDIT] = "edit",
    [ST_OP_VERSION] = "version", [ST_OP_SAVE] = "save",
};

enum st_op_kind st_op_kind_of(struct st_str name)
{
    for (size_t kind = ST_OP_SET; kind < sizeof st_op_names / sizeof *st_op_names; kind++)
        if (st_str_equal(name, st_str_of(st_op_names[kind])))
            return (enum st_op_kind)kind;
    return ST_OP_UNKNOWN;
}

/* --- texts ------------------------------------------------------------------------------------ */

/* Whether s is UTF-8 without control characters. `lines` allows tab, newline and return. */
static bool text_valid(struct st_str s, bool lines)
{
    bool ascii = true;

    for (size_t i = 0; i < s.n; i++) {
        uint8_t c = (uint8_t)s.p[i];

        if (c >= 0x20 && c < 0x7f)
            continue;
        if (c < 0x20 && !(lines && (c == '\t' || c == '\n' || c == '\r')))
            return false;
        if (c == 0x7f)
            return false;
        if (c == 0xc2 && i + 1 < s.n && (uint8_t)s.p[i + 1] < 0xa0)
            return false; /* U+0080 to U+009F, or not UTF-8 */
        ascii = ascii && c < 0x80;
    }
    return ascii || st_utf8_valid(s);
}

enum st_code st_name_check(struct st_str name)
{
    if (name.n == 0)
        return ST_INVALID;
    if (name.n > ST_NAME_SIZE_MAX)
        return ST_LIMIT;
    if (name.p[0] == ' ' || name.p[name.n - 1] == ' ' || !text_valid(name, false))
        return ST_INVALID;
    return ST_OK;
}

bool st_agent_chars(struct st_str s)
{
    for (size_t i = 0; i < s.n; i++) {
        char c = s.p[i];
        if (!((c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
              c == '.' || c == '_' || c == '-'))
            return false;
    }
    return true;
}

enum st_entity_kind st_entity_kind(struct st_str entity)
{
    if (entity.n >= 2 && entity.p[0] == '#' && entity.p[1] >= '0' && entity.p[1] <= '9')
        return ST_ENTITY_NUMBERED;
    return st_take_text(&entity, ST_DOCUMENT_PREFIX) ? ST_ENTITY_DOCUMENT : ST_ENTITY_FACT;
}

enum st_code st_agent_check(struct st_str name)
{
    if (name.n > ST_AGENT_SIZE_MAX)
        return ST_LIMIT;
    if (name.n == 0 || name.p[0] == '.' || name.p[0] == '-')
        return ST_INVALID;
    return st_agent_chars(name) ? ST_OK : ST_INVALID;
}

enum st_code st_value_check(struct st_str value)
{
    if (value.n > ST_VALUE_SIZE_MAX)
        return ST_LIMIT;
    return text_valid(value, true) ? ST_OK : ST_INVALID;
}

enum st_code st_edit_text_check(struct st_str text)
{
    if (text.n > ST_EDIT_SIZE_MAX)
        return ST_LIMIT;
    return text_valid(text, true) ? ST_OK : ST_INVALID;
}

enum st_code st_status_check(struct st_str status)
{
    if (status.n > ST_STATUS_SIZE_MAX)
        return ST_LIMIT;
    return text_valid(status, false) ? ST_OK : ST_INVALID;
}

/* --- records ---------------------------------------------------------------------------------- */

static enum st_code blame(enum st_code code, const char *field, const char **what)
{
    if (code != ST_OK)
        *what = field;
    return code;
}

static bool dot_valid(struct st_dot d)
{
    return st_writer_valid(d.writer) && d.counter >= 1 && d.counter <= ST_U53_MAX;
}

static enum st_code vector_check(const struct st_vector *v)
{
    size_t i;

    if (v->count > ST_SEEN_MAX)
        return ST_LIMIT;
    for (i = 0; i < v->count; i++) {
        const struct st_vector_entry *e = &v->entries[i];

        if (!dot_valid((struct st_dot){e->writer, e->counter}))
            return ST_INVALID;
        if (i > 0 && st_writer_compare(e[-1].writer, e->writer) >= 0)
            return ST_INVALID;
    }
    return ST_OK;
}

static enum st_code dots_check(const struct st_dot *dots, size_t count)
{
    if (count > ST_AT_MAX)
        return ST_LIMIT;
    for (size_t i = 0; i < count; i++)
        if (!dot_valid(dots[i]) || (i > 0 && st_dot_compare(dots[i - 1], dots[i]) >= 0))
            return ST_INVALID;
    return ST_OK;
}

/* set, unset, add, remove */
static enum st_code attribute_op_check(const struct st_op *op, const char **what)
{
    enum st_code code = blame(st_name_check(op->entity), "entity", what);

    if (code == ST_OK)
        code = blame(st_name_check(op->attribute), "attribute", what);
    if (code == ST_OK && op->kind != ST_OP_UNSET) {
        if (op->value_kind == ST_VALUE_TEXT && op->new_value == 0)
            code = blame(st_value_check(op->value), "value", what);
        else if (op->value_kind == ST_VALUE_TEXT || op->value_kind == ST_VALUE_LINK)
            code = blame(st_name_check(op->value), "link", what);
        else
            code = blame(ST_INVALID, "kind of value", what);
    }
    if (code == ST_OK && op->has_at) {
        if (op->kind == ST_OP_ADD)
            return blame(ST_INVALID, "context of an add", what);
        code = blame(dots_check(op->at, op->at_count), "context", what);
    }
    if (code == ST_OK && (op->kind == ST_OP_SET || op->kind == ST_OP_UNSET) &&
        op->dot.counter != 0 && !dot_valid(op->dot))
        return blame(ST_INVALID, "write that was read", what);
    return code;
}

enum st_code st_op_check(const struct st_op *op, const char **what)
{
    struct st_str raw = op->raw;

    switch (op->kind) {
    case ST_OP_SET:
    case ST_OP_UNSET:
    case ST_OP_ADD:
    case ST_OP_REMOVE:
        return attribute_op_check(op, what);
    case ST_OP_COUNT:
        if (op->delta > (int64_t)ST_U53_MAX || op->delta < -(int64_t)ST_U53_MAX)
            return blame(ST_LIMIT, "amount", what);
        return blame(st_name_check(op->entity), "name of the counter", what);
    case ST_OP_BEAT:
        return blame(st_status_check(op->value), "status", what);
    case ST_OP_SEEN:
        return blame(vector_check(&op->vector), "seen", what);
    case ST_OP_ACK:
        return blame(dot_valid(op->dot) ? ST_OK : ST_INVALID, "acknowledged write", what);
    case ST_OP_VERSION:
        if (op->format != 0 && !st_format_is_written(op->format))
            return blame(ST_INVALID, "format number", what);
        return blame(st_agent_check(op->value), "version", what);
    case ST_OP_EDIT:
        return st_edit_check(op, what);
    case ST_OP_SAVE:
        if (!op->has_at || dots_check(op->at, op->at_count) != ST_OK)
            return blame(ST_INVALID, "parents of a save", what);
        return blame(st_status_check(op->value), "header of a save", what);
    case ST_OP_UNKNOWN:
        return blame(st_take_unknown_op(&raw) && raw.n == 0 ? ST_OK : ST_INVALID, "operation",
                     what);
    default:
        return blame(ST_INVALID, "kind of operation", what);
    }
}

enum st_code st_record_check(const struct st_record *r, const char **what)
{
    *what = "";
    if (!st_writer_valid(r->dot.writer))
        return blame(ST_INVALID, "writer", what);
    if (!dot_valid(r->dot))
        return blame(ST_LIMIT, "counter", what);
    if (r->time.ms > ST_U53_MAX)
        return blame(ST_LIMIT, "time", what);
    if (r->number > ST_NUMBER_MAX)
        return blame(ST_LIMIT, "number", what);
    if (r->op_count == 0)
        return blame(ST_INVALID, "number of operations", what);
    if (r->op_count > ST_RECORD_OPS_MAX)
        return blame(ST_LIMIT, "number of operations", what);

    enum st_code code = r->agent.n > 0 ? blame(st_agent_check(r->agent), "agent", what) : ST_OK;
    for (size_t i = 0; code == ST_OK && i < r->op_count; i++)
        code = st_op_check(&r->ops[i], what);
    return code;
}
