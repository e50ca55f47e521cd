/*
 * csv_import.c - comma-separated values by RFC 4180 (docs/exchange.md).
 *
 * The first row names the columns: entity, attribute and value, with kind and link if they are
 * wanted, in any order. A field in quotes may hold commas, line ends and doubled quotes. Lines end
 * with LF or CRLF; empty lines are skipped. A row with another number of fields than the header, a
 * quote inside an unquoted field and text after a closing quote are refused: a guess would put a
 * value where it does not belong.
 */
#include "formats/import.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

enum column { ENTITY, ATTRIBUTE, VALUE, KIND, LINK, COLUMNS };

static const char *const column_names[COLUMNS] = {"entity", "attribute", "value", "kind", "link"};

struct csv {
    struct import *im; /* its line is where the row begins */
    struct st_str rest;
    size_t line;                   /* of rest, from 1 */
    struct st_buf text;            /* the row's fields, unquoted, each with a NUL byte after it */
    size_t starts[COLUMNS], count; /* of these fields */
    size_t place[COLUMNS];         /* which field is this column, from 1; 0: none */
    size_t header_count;
};

static void refuse(struct csv *c, size_t line, const char *why)
{
    c->im->line = line;
    import_fail(c->im, STRATA_INVALID, "%s", why);
}

/* Moves the next byte into the field. */
static void take_byte(struct csv *c)
{
    char byte = c->rest.p[0];
    if (byte == '\0')
        refuse(c, c->line, "a NUL byte");
    if (c->text.n >= IMPORT_LINE_SIZE_MAX)
        import_fail(c->im, STRATA_LIMIT, "the row has more than %zu bytes; is a quote missing?",
                    IMPORT_LINE_SIZE_MAX);
    c->line += byte == '\n';
    st_buf_add_char(&c->text, byte);
    c->rest = st_text_from(c->rest, 1);
}

static bool ends_field(struct st_str s)
{
    return s.n == 0 || s.p[0] == ',' || s.p[0] == '\n' || st_text_starts(s, "\r\n");
}

static void read_quoted(struct csv *c)
{
    size_t first = c->line;
    while (c->im->code == STRATA_OK) {
        if (c->rest.n == 0)
            refuse(c, first, "a quoted field begins here and never ends");
        else if (st_take_text(&c->rest, "\"") && !st_text_starts(c->rest, "\""))
            break;
        else
            take_byte(c);
    }
    if (!ends_field(c->rest))
        refuse(c, c->line,
               "text after the closing quote of a field; inside a field, write each quote twice");
}

static void read_plain(struct csv *c)
{
    while (c->im->code == STRATA_OK && !ends_field(c->rest)) {
        if (c->rest.p[0] == '"')
            refuse(c, c->line, "a quote inside a field that does not begin with one");
        if (c->rest.p[0] == '\r')
            refuse(c, c->line, "a carriage return inside an unquoted field");
        take_byte(c);
    }
}

/* Reads the next row into fields. False at the end of the input, or after an error. */
static bool read_row(struct csv *c)
{
    while (st_take_text(&c->rest, "\n") || st_take_text(&c->rest, "\r\n"))
        c->line++;
    if (c->rest.n == 0)
        return false;
    c->im->line = c->line;
    st_buf_reset(&c->text);
    for (c->count = 0; c->count < COLUMNS;) {
        c->starts[c->count++] = c->text.n;
        if (st_take_text(&c->rest, "\""))
            read_quoted(c);
        else
            read_plain(c);
        st_buf_add_char(&c->text, '\0');
        if (!st_take_text(&c->rest, ","))
            return import_allocated(c->im, !c->text.failed) && c->im->code == STRATA_OK;
    }
    import_fail(c->im, STRATA_INVALID, "more than %d fields", COLUMNS);
    return false;
}

static void read_header(struct csv *c)
{
    for (size_t f = 0; f < c->count; f++) {
        const char *name = c->text.p + c->starts[f];
        size_t i = 0;
        while (i < COLUMNS && strcmp(column_names[i], name) != 0)
            i++;
        if (i < COLUMNS && c->place[i] == 0)
            c->place[i] = f + 1;
        else
            import_fail(c->im, STRATA_INVALID,
                        "%s column \"%.100s\" in the header, which has to be "
                        "entity,attribute,value with kind and link if wanted",
                        i == COLUMNS ? "unknown" : "a second", name);
    }
    for (size_t i = ENTITY; i <= VALUE; i++)
        if (c->place[i] == 0)
            import_fail(c->im, STRATA_INVALID, "the header names no column \"%s\"",
                        column_names[i]);
    c->header_count = c->count;
}

static const char *column(const struct csv *c, enum column i)
{
    return c->place[i] != 0 ? c->text.p + c->starts[c->place[i] - 1] : "";
}

static strata_op counter_of(struct csv *c, const strata_op *row)
{
    char *end;
    errno = 0;
    long long total = strtoll(row->value, &end, 10);
    bool begins = row->value[0] == '-' || (row->value[0] >= '0' && row->value[0] <= '9');
    if (!begins || *end != '\0' || errno != 0)
        import_fail(c->im, STRATA_INVALID, "a counter's value has to be a whole number");
    if (row->attribute[0] != '\0' || row->link)
        import_fail(c->im, STRATA_INVALID, "a counter has neither attribute nor link");
    return (strata_op){.kind = STRATA_COUNT, .entity = row->entity, .delta = total};
}

static void read_fact(struct csv *c)
{
    const char *kind = column(c, KIND);
    strata_op op = {.kind = STRATA_SET, .link = column(c, LINK)[0] != '\0'};
    op.entity = column(c, ENTITY);
    op.attribute = column(c, ATTRIBUTE);
    op.value = column(c, op.link ? LINK : VALUE);
    op.value_size = strlen(op.value);
    if (op.link && column(c, VALUE)[0] != '\0')
        import_fail(c->im, STRATA_INVALID, "both a value and a link in one row");
    if (strcmp(kind, "counter") == 0)
        op = counter_of(c, &op);
    else if (strcmp(kind, "member") == 0)
        op.kind = STRATA_ADD;
    else if (kind[0] != '\0' && strcmp(kind, "value") != 0)
        import_fail(c->im, STRATA_INVALID, "the kind is \"value\", \"member\" or \"counter\"");
    import_add(c->im, c->im->line, &op);
}

int import_parse_csv(struct import *im, const char *bytes, size_t n)
{
    struct csv c = {.im = im, .rest = import_text(bytes, n), .line = 1, .text = st_buf_new()};
    while (read_row(&c)) {
        if (c.header_count == 0)
            read_header(&c);
        else if (c.count == c.header_count)
            read_fact(&c);
        else
            import_fail(im, STRATA_INVALID, "the row has %zu fields, the header %zu", c.count,
                        c.header_count);
    }
    st_buf_release(&c.text);
    return im->code;
}
