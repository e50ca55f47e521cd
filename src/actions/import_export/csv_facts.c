/*
 * csv_facts.c - a table of facts, as spreadsheets and people save it
 * (docs/reference/import-export.md).
 *
 * The header is the first line that names the columns entity, attribute and value. It also shows
 * the separator. Fields follow RFC 4180. If a row lacks one of these columns, or has text outside
 * the header's columns, it is refused: a guess would put a value where it does not belong.
 */
#include "actions/import_export/import.h"

#include "actions/import_export/csv_fields.h"
#include "actions/import_export/csv_formula.h"
#include "base/pure/utf8_mark.h"

#include <strings.h>

enum column { ENTITY, ATTRIBUTE, VALUE, KIND, LINK, COLUMNS };

static const char *const column_names[COLUMNS] = {"entity", "attribute", "value", "kind", "link"};

struct csv {
    struct csv_fields f;
    size_t place[COLUMNS]; /* which field is this column, from 1; 0: none */
    size_t width;          /* of the header, up to its last name */
    bool padded;           /* the header has spaces after its separators */
    struct st_buf named;   /* for each field of the header, whether it has a name */
};

static bool is_padded(const struct csv *c, struct cell cell)
{
    return cell.size > 0 && !cell.quoted && !c->f.text.failed && c->f.text.p[cell.start] == ' ';
}

/* --- the header ------------------------------------------------------------------------------- */

/* Returns whether the row names the three columns that a fact needs. */
static bool read_header(struct csv *c)
{
    bool more = true;
    for (size_t field = 1; more; field++) {
        struct cell cell;
        more = csv_read_field(&c->f, &cell);
        c->padded |= field > 1 && is_padded(c, cell);
        const char *name = csv_text(&c->f, cell, true);
        size_t i = 0;
        while (i < COLUMNS && strcasecmp(column_names[i], name) != 0)
            i++;
        st_buf_add_char(&c->named, name[0] != '\0');
        if (name[0] == '\0')
            continue;
        c->width = field;
        if (i == COLUMNS)
            import_note(c->f.im, "the column \"%.100s\" is left out", name);
        else if (c->place[i] != 0)
            import_fail(c->f.im, STRATA_INVALID, "the header has a second column \"%s\"", name);
        else
            c->place[i] = field;
    }
    return c->place[ENTITY] != 0 && c->place[ATTRIBUTE] != 0 && c->place[VALUE] != 0;
}

static bool names_facts(struct csv_fields *line)
{
    struct csv c = {.f = *line, .named = st_buf_new()};
    bool is = read_header(&c);
    *line = c.f;
    st_buf_release(&c.named);
    return is;
}

bool import_has_csv_header(struct st_str text)
{
    ST_AUTO(import_release) struct import trial = {.count = 0};
    return csv_find_header(&(struct csv_fields){.im = &trial, .rest = text}, names_facts);
}

/* --- rows ------------------------------------------------------------------------------------- */

static strata_op counter_of(struct import *im, const strata_op *row)
{
    strata_op op = {.kind = STRATA_COUNT, .entity = row->entity};
    if (!import_whole_number(row->value, &op.delta))
        import_fail(im, STRATA_INVALID,
                    "a counter's value has to be a whole number such as 1200, not \"%.40s\"",
                    row->value);
    if (row->attribute[0] != '\0' || row->link)
        import_fail(im, STRATA_INVALID, "a counter has neither attribute nor link");
    return op;
}

static void add_fact(struct import *im, const char *const row[COLUMNS])
{
    strata_op op = {.kind = STRATA_SET, .entity = row[ENTITY], .attribute = row[ATTRIBUTE]};
    op.link = row[LINK][0] != '\0';
    op.value = row[op.link ? LINK : VALUE];
    op.value_size = strlen(op.value);
    if (op.link && row[VALUE][0] != '\0')
        import_fail(im, STRATA_INVALID, "both a value and a link in one row");
    if (import_is_word(row[KIND], "counter"))
        op = counter_of(im, &op);
    else if (import_is_word(row[KIND], "member"))
        op.kind = STRATA_ADD;
    else if (row[KIND][0] != '\0' && !import_is_word(row[KIND], "value"))
        import_fail(im, STRATA_INVALID,
                    "the kind is \"value\", \"member\" or \"counter\", not \"%.40s\"", row[KIND]);
    import_add(im, im->line, &op);
}

static void add_row(struct csv *c, const struct cell cells[COLUMNS])
{
    const char *row[COLUMNS];
    bool header = true;
    /* Spaces around a value belong to it, unless the names have them too. */
    bool padded = !cells[VALUE].quoted && (c->padded || is_padded(c, cells[ATTRIBUTE]));
    for (size_t i = 0; i < COLUMNS; i++) {
        row[i] = csv_unguarded(csv_text(&c->f, cells[i], i != VALUE || padded));
        header = header && (c->place[i] == 0 || import_is_word(row[i], column_names[i]));
    }
    if (header)
        import_unread(c->f.im, c->f.im->line, c->f.im->line, "it repeats the header");
    else
        add_fact(c->f.im, row);
}

static void read_row(struct csv *c)
{
    struct cell cells[COLUMNS] = {{0}}, cell;
    size_t count = 0, filled = 0; /* the last field that has text */
    c->f.im->line = c->f.line;
    st_buf_reset(&c->f.text);
    st_take_text(&c->f.rest, ST_UTF8_MARK); /* where `cat` has joined two files */
    for (bool more = true; more;) {
        more = csv_read_field(&c->f, &cell);
        count++;
        if (st_line_trim(st_str_of(csv_text(&c->f, cell, false))).n > 0)
            filled = count;
        if (filled == count && count < c->width && count <= c->named.n && !c->named.p[count - 1])
            import_note(c->f.im, "column %zu has no name, and is left out", count);
        for (size_t i = 0; i < COLUMNS; i++)
            if (c->place[i] == count)
                cells[i] = cell;
    }
    if (filled == 0)
        return;
    if (filled > c->width)
        import_fail(c->f.im, STRATA_INVALID,
                    "the row has %zu fields, the header %zu; if a value has the separator in it, "
                    "put the value in double quotes",
                    filled, c->width);
    else if (count < c->place[ENTITY] || count < c->place[ATTRIBUTE] || count < c->place[VALUE])
        import_fail(c->f.im, STRATA_INVALID, "the row has %zu fields, the header %zu", count,
                    c->width);
    else if (count < c->width)
        import_note(c->f.im, "a row is shorter than the header; its last columns count as empty");
    add_row(c, cells);
}

int import_parse_csv(struct import *im, const char *text, size_t n)
{
    struct csv c = {.f = {.im = im, .rest = {text, n}, .line = 1, .text = st_buf_new()},
                    .named = st_buf_new()};
    if (!csv_find_header(&c.f, names_facts)) {
        im->line = im->unread[0].from;
        if (im->unread_count > 0)
            import_fail(im, STRATA_INVALID,
                        "a table of facts needs a header with the columns entity, attribute and "
                        "value; a table of tasks, with Title or Summary and one such as Status");
        return im->code;
    }
    im->line = c.f.line;
    (void)read_header(&c);
    while (im->code == STRATA_OK && c.f.rest.n > 0) {
        size_t first = c.f.line;
        read_row(&c);
        import_record_end(im, first, c.f.line - (c.f.rest.p[-1] == '\n'));
    }
    st_buf_release(&c.named);
    st_buf_release(&c.f.text);
    return im->code;
}
