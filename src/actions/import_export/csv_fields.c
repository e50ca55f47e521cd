/* csv_fields.c - see csv_fields.h. */
#include "actions/import_export/csv_fields.h"

#include <strings.h>

/* A title and the details of an export take a few lines. */
#define LINES_ABOVE_HEADER_MAX 50

static void refuse(struct csv_fields *c, size_t line, const char *why)
{
    c->im->line = line;
    import_fail(c->im, STRATA_INVALID, "%s", why);
}

/* Moves the next byte into the field. */
static void take_byte(struct csv_fields *c)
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

static bool ends_field(const struct csv_fields *c)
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

static void read_quoted(struct csv_fields *c)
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

bool csv_read_field(struct csv_fields *c, struct cell *out)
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

const char *csv_text(struct csv_fields *c, struct cell cell, bool trim)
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

static bool try_header(struct st_str line, char separator, bool (*is_header)(struct csv_fields *))
{
    ST_AUTO(import_release) struct import trial = {.count = 0};
    struct csv_fields c = {
        .im = &trial, .rest = line, .separator = separator, .text = st_buf_new()};
    bool is = !st_text_starts(line, "{") && !st_text_starts(line, "[") && is_header(&c);
    st_buf_release(&c.text);
    return is;
}

bool csv_find_header(struct csv_fields *c, bool (*is_header)(struct csv_fields *line))
{
    char separators[] = ",;\t\0"; /* with room for the one that `sep=` names */
    struct st_str rest = c->rest, line;
    for (size_t above = 0; above <= LINES_ABOVE_HEADER_MAX && st_line_next(&rest, &line);) {
        for (const char *s = separators; *s != '\0'; s++) {
            c->separator = *s;
            if (try_header(line, *s, is_header))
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
