/*
 * csv_import.c - a table of facts, as spreadsheets and people save it (docs/import-export.md).
 *
 * The header is the first line that names the columns entity, attribute and value. It also shows
 * the separator. Fields follow RFC 4180. If a row lacks one of these columns, or has text outside
 * the header's columns, it is refused: a guess would put a value where it does not belong.
 */
#include "formats/import.h"

#include "formats/csv_formula.h"

#include <strings.h>

/* A title and the details of an export take a few lines. */
#define LINES_ABOVE_HEADER_MAX 50

enum column { ENTITY, ATTRIBUTE, VALUE, KIND, LINK, COLUMNS };

static const char *const column_names[COLUMNS] = {"entity", "attribute", "value", "kind", "link"};

struct csv {
    struct import *im; /* its line is where the row begins */
    struct st_str rest;
    size_t line; /* of rest, from 1 */
    char separator;
    size_t place[COLUMNS]; /* which field is this column, from 1; 0: none */
    size_t width;          /* of the header, up to its last name */
    bool padded;           /* the header has spaces after its separators */
    struct st_buf named;   /* for each field of the header, whether it has a name */
    struct st_buf text;    /* the row's fields, unquoted, each with a NUL byte after it */
};

/* A part of csv.text. */
struct cell {
    size_t start, size;
    bool quoted;
};

/* --- fields ----------------------------------------------------------------------------------- */

static void refuse(struct csv *c, size_t line, const char *why)
{
    c->im->line = line;
    import_fail(c->im, STRATA_INVALID, "%s", why);
}

/* Moves the next byte into the field. */
static void take_byte(struct csv *c)
{
    char byte = *st_take_front(&c->rest, 1).p;
    if (byte == '\0')
        refuse(c, c->line, IMPORT_NOT_TEXT);
    c->line += byte == '\n';
    if (c->text.n < IMPORT_LINE_SIZE_MAX)
        st_buf_add_char(&c->text, byte);
    else
        import_fail(c->im, STRATA_LIMIT, "the row has more than %zu bytes; is a quote missing?",
                    IMPORT_LINE_SIZE_MAX);
}

static bool ends_field(const struct csv *c)
{
    struct st_str s = c->rest;
    return s.n == 0 || s.p[0] == c->separator || s.p[0] == '\n' || s.p[0] == '\r';
}

static struct st_str after_spaces(struct st_str s)
{
    while (st_take_text(&s, " "))
        continue;
    return s;
}

static void read_quoted(struct csv *c)
{
    size_t first = c->line;
    while (!st_take_text(&c->rest, "\"") || st_text_starts(c->rest, "\"")) {
        if (c->rest.n == 0) {
            refuse(c, first, "a quoted field begins here and never ends");
            return;
        }
        take_byte(c);
    }
    c->rest = after_spaces(c->rest);
    if (!ends_field(c))
        refuse(c, c->line,
               "text after the closing quote of a field; inside a field, write each quote twice");
}

/* Returns whether the row has a further field. */
static bool read_field(struct csv *c, struct cell *out)
{
    struct st_str inside = after_spaces(c->rest);
    *out = (struct cell){.start = c->text.n, .quoted = st_take_text(&inside, "\"")};
    if (out->quoted) {
        c->rest = inside;
        read_quoted(c);
    }
    while (!ends_field(c))
        take_byte(c);
    out->size = c->text.n - out->start;
    st_buf_add_char(&c->text, '\0');
    const char *end = c->rest.n > 0 ? st_take_front(&c->rest, 1).p : "";
    c->line += *end == '\n';
    return import_allocated(c->im, !c->text.failed) && *end == c->separator;
}

static const char *text_of(struct csv *c, struct cell cell, bool trim)
{
    if (cell.size == 0 || c->text.failed)
        return "";
    struct st_str s = {c->text.p + cell.start, cell.size};
    s = trim ? st_line_trim(s) : s;
    if (s.n == 0)
        return "";
    c->text.p[s.p - c->text.p + (ptrdiff_t)s.n] = '\0';
    return s.p;
}

static bool is_padded(const struct csv *c, struct cell cell)
{
    return cell.size > 0 && !cell.quoted && !c->text.failed && c->text.p[cell.start] == ' ';
}

/* --- the header ------------------------------------------------------------------------------- */

/* Returns whether the row names the three columns that a fact needs. */
static bool read_header(struct csv *c)
{
    bool more = true;
    for (size_t field = 1; more; field++) {
        struct cell cell;
        more = read_field(c, &cell);
        c->padded |= field > 1 && is_padded(c, cell);
        const char *name = text_of(c, cell, true);
        size_t i = 0;
        while (i < COLUMNS && strcasecmp(column_names[i], name) != 0)
            i++;
        st_buf_add_char(&c->named, name[0] != '\0');
        if (name[0] == '\0')
            continue;
        c->width = field;
        if (i == COLUMNS)
            import_note(c->im, "the column \"%.100s\" is left out", name);
        else if (c->place[i] != 0)
            import_fail(c->im, STRATA_INVALID, "the header has a second column \"%s\"", name);
        else
            c->place[i] = field;
    }
    return c->place[ENTITY] != 0 && c->place[ATTRIBUTE] != 0 && c->place[VALUE] != 0;
}

static bool is_header(struct st_str line, char separator)
{
    ST_AUTO(import_release) struct import trial = {.count = 0};
    struct csv c = {.im = &trial,
                    .rest = line,
                    .separator = separator,
                    .named = st_buf_new(),
                    .text = st_buf_new()};
    bool is = !st_text_starts(line, "{") && !st_text_starts(line, "[") && read_header(&c);
    st_buf_release(&c.named);
    st_buf_release(&c.text);
    return is;
}

/* Moves to the header, and sets the separator. */
static bool find_header(struct csv *c)
{
    char separators[] = ",;\t\0"; /* with room for the one that `sep=` names */
    struct st_str rest = c->rest, line;
    for (size_t above = 0; above <= LINES_ABOVE_HEADER_MAX && st_line_next(&rest, &line);) {
        for (const char *s = separators; *s != '\0'; s++) {
            c->separator = *s;
            if (is_header(line, *s))
                return true;
        }
        line = st_text_trim(line, "\"");
        if (line.n > 4 && strncasecmp(line.p, "sep=", 4) == 0) {
            separators[3] = line.p[4];
        } else if (st_text_trim(line, " \t,;\"").n > 0) {
            import_unread(c->im, c->line, c->line, "it is above the header");
            above++;
        }
        c->rest = rest;
        c->line++;
    }
    return false;
}

bool import_has_csv_header(struct st_str text)
{
    ST_AUTO(import_release) struct import trial = {.count = 0};
    return find_header(&(struct csv){.im = &trial, .rest = text});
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
        row[i] = csv_unguarded(text_of(c, cells[i], i != VALUE || padded));
        header = header && (c->place[i] == 0 || import_is_word(row[i], column_names[i]));
    }
    if (header)
        import_unread(c->im, c->im->line, c->im->line, "it repeats the header");
    else
        add_fact(c->im, row);
}

static void read_row(struct csv *c)
{
    struct cell cells[COLUMNS] = {{0}}, cell;
    size_t count = 0, filled = 0; /* the last field that has text */
    c->im->line = c->line;
    st_buf_reset(&c->text);
    st_take_text(&c->rest, "\xef\xbb\xbf"); /* where `cat` has joined two files */
    for (bool more = true; more;) {
        more = read_field(c, &cell);
        count++;
        if (st_line_trim(st_str_of(text_of(c, cell, false))).n > 0)
            filled = count;
        if (filled == count && count < c->width && count <= c->named.n && !c->named.p[count - 1])
            import_note(c->im, "column %zu has no name, and is left out", count);
        for (size_t i = 0; i < COLUMNS; i++)
            if (c->place[i] == count)
                cells[i] = cell;
    }
    if (filled == 0)
        return;
    if (filled > c->width)
        import_fail(c->im, STRATA_INVALID,
                    "the row has %zu fields, the header %zu; if a value has the separator in it, "
                    "put the value in double quotes",
                    filled, c->width);
    else if (count < c->place[ENTITY] || count < c->place[ATTRIBUTE] || count < c->place[VALUE])
        import_fail(c->im, STRATA_INVALID, "the row has %zu fields, the header %zu", count,
                    c->width);
    else if (count < c->width)
        import_note(c->im, "a row is shorter than the header; its last columns count as empty");
    add_row(c, cells);
}

int import_parse_csv(struct import *im, const char *text, size_t n)
{
    struct csv c = {
        .im = im, .rest = {text, n}, .line = 1, .named = st_buf_new(), .text = st_buf_new()};
    if (!find_header(&c)) {
        if (im->unread_count > 0)
            refuse(&c, im->unread[0].from,
                   "a table of facts needs a header with the columns entity, attribute and value");
        return im->code;
    }
    im->line = c.line;
    (void)read_header(&c);
    while (im->code == STRATA_OK && c.rest.n > 0) {
        size_t first = c.line;
        read_row(&c);
        import_record_end(im, first, c.line - (c.rest.p[-1] == '\n'));
    }
    st_buf_release(&c.named);
    st_buf_release(&c.text);
    return im->code;
}
