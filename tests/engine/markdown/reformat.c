/* reformat.c - see reformat.h. It uses none of the code that reads views. */
#include "reformat.h"

#include "support/lib_world.h"

#include <ctype.h>

uint64_t reformat_seed;

unsigned random_below(unsigned n)
{
    return (unsigned)(world_random(&reformat_seed) >> 33) % n;
}

#define ONE_OF(...)                                                                                \
    ((const char *[]){                                                                             \
        __VA_ARGS__})[random_below(sizeof((const char *[]){__VA_ARGS__}) / sizeof(char *))]

enum {
    ESCAPES = 1,
    EMPHASIS = 2,
    SPACES = 4,
    WRAPS = 8,
    NO_IDS = 16,
    ID_CELLS = 32,
    NO_OUTER_PIPES = 64,
    CAPITALS = 128,
    BLANK_LINES = 256,
    SIGNS = 512,
    INDENTED = 1024,
    ALL = 2048,
};

struct style {
    unsigned changes, order;
    const char *marker, *rule;
};

static void add_text(struct st_buf *out, struct st_str text, unsigned changes)
{
    for (bool code = false; text.n > 0;) {
        if (!code && (changes & EMPHASIS) && st_take_text(&text, "__")) {
            st_buf_add_text(out, "**");
            continue;
        }
        if ((changes & SIGNS) && st_take_text(&text, "é")) {
            st_buf_add_text(out, "e\xcc\x81");
            continue;
        }
        char c = *st_take_front(&text, 1).p, next = text.n > 0 ? text.p[0] : ' ';
        code ^= c == '`';
        if (c == '\\' && ispunct((unsigned char)next)) {
            st_buf_add_char(out, c);
            c = *st_take_front(&text, 1).p;
        } else if (!code && (changes & ESCAPES) &&
                   (strchr("[]~\\", c) || (c == '*' && next == '.'))) {
            st_buf_add_char(out, '\\');
        } else if (c == ' ' && (changes & WRAPS) && isalpha((unsigned char)next) &&
                   random_below(3) == 0) {
            st_buf_add_text(out, "\n      ");
        } else if (c == ' ' && (changes & SPACES) && random_below(4) == 0) {
            st_buf_add_char(out, ' ');
        }
        st_buf_add_char(out, c);
    }
}

static void add_row(struct st_buf *out, struct st_str row, size_t number, const struct style *s)
{
    struct st_str cells[3];
    size_t count = 0;
    bool outer = !(s->changes & NO_OUTER_PIPES);
    st_take_text(&row, "|");
    for (const char *end;
         count < 3 && (end = st_text_find(row, number == 1 ? "-|" : " |")) != NULL;) {
        cells[count++] = st_line_trim(st_take_front(&row, (size_t)(end - row.p)));
        st_take_front(&row, 2);
    }
    for (size_t i = 0; i < count; i++) {
        size_t column = ((s->order < 3 ? i : count - i) + s->order) % count;
        outer = outer || (i == 0 && column == count - 1); /* "+ x" would begin a list */
        st_buf_add_text(out, i > 0 || outer ? ONE_OF("| ", "|", "|   ", "|\t") : "");
        size_t start = out->n;
        add_text(out, number == 1 ? st_str_of(s->rule) : cells[column],
                 s->changes & ~(unsigned)WRAPS);
        if (number == 0 && (s->changes & CAPITALS))
            out->p[start] = (char)toupper(out->p[start]);
        st_buf_add_text(out, ONE_OF(" ", "      "));
    }
    st_buf_add_text(out, outer ? "|" : "");
    if (row.n > 0 && !(s->changes & NO_IDS))
        st_buf_printf(out, "%.*s%s", (int)row.n, row.p, s->changes & ID_CELLS ? " |" : "");
}

static void add_item(struct st_buf *out, struct st_str item, const struct style *s)
{
    st_buf_add_text(out, s->marker);
    if ((s->changes & SIGNS) && st_take_text(&item, "[ ]"))
        st_buf_add_text(out, ONE_OF("[]", "[  ]", "[\xc2\xa0]", "[todo]", "☐"));
    else if ((s->changes & SIGNS) && st_take_text(&item, "[x]"))
        st_buf_add_text(out, ONE_OF("[X]", "[ x ]", "[✓]", "[✔️]", "[DONE]"));
    add_text(out, item, s->changes);
    st_buf_add_text(out, s->changes & BLANK_LINES ? "\n" : "");
}

static void save(struct st_str text, struct st_buf *out)
{
    enum { UTF8, UTF8_MARK, LITTLE, BIG } encoding = random_below(2) ? UTF8 : random_below(4);
    st_buf_add_text(out, (const char *[]){"", "\xef\xbb\xbf", "\xff\xfe", "\xfe\xff"}[encoding]);
    if (encoding <= UTF8_MARK)
        st_buf_add_str(out, text);
    for (size_t i = 0; encoding >= LITTLE && i < text.n;) {
        unsigned c = (unsigned char)text.p[i++], more = c >= 0xe0 ? 2 : c >= 0xc0;
        for (c &= more > 0 ? 0x3fu >> more : 0x7f; more > 0; more--)
            c = c << 6 | (text.p[i++] & 0x3f);
        st_buf_add_char(out, (char)(encoding == BIG ? c >> 8 : c));
        st_buf_add_char(out, (char)(encoding == BIG ? c : c >> 8));
    }
}

void reformat(struct st_str file, struct st_buf *out)
{
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    ST_AUTO(st_buf_release) struct st_buf ended = st_buf_new();
    struct style s = {.changes = random_below(ALL)};
    struct st_str line;
    s.order = random_below(6);
    s.marker = ONE_OF("- ", "* ", "+ ", "1. ", "7) ", "-   ", "-\t");
    s.rule = ONE_OF("---", ":--", "-----:", ":-:");
    for (size_t rows = 0; st_line_next(&file, &line);) {
        st_buf_add_text(&text, s.changes & INDENTED ? "  " : "");
        if (st_text_starts(line, "|"))
            add_row(&text, line, rows++, &s);
        else if (st_take_text(&line, "- "))
            add_item(&text, line, &s);
        else
            st_buf_printf(&text, s.changes & BLANK_LINES ? "\n%.*s\n" : "%.*s", (int)line.n,
                          line.p);
        st_buf_add_text(&text, s.changes & SPACES ? "  \n" : "\n");
    }
    const char *ending = ONE_OF("\n", "\n", "\r\n", "\r");
    for (struct st_str rest = st_buf_str(&text); st_line_next(&rest, &line);) {
        st_buf_add_str(&ended, line);
        st_buf_add_text(&ended, rest.n > 0 || random_below(2) ? ending : "");
    }
    save(st_buf_str(&ended), out);
}
