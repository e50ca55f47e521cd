/* secret_fields.c - see secret_fields.h. */
#include "engine/privacy/secret_fields.h"

/* Beyond this size, any punctuation ends a field. So the cut of a minified line splits no token. Characters. */
#define FIELD_SIZE_USUAL 1024
/* Stands for bytes that are no character of their own. */
#define NOTHING '\0'

/* In UTF-16 and UTF-32 of either byte order, one to three NULs lie between two ASCII characters. */
static size_t padding_size(struct st_str bytes)
{
    size_t size = 0;
    while (size < 3 && size < bytes.n && bytes.p[size] == '\0')
        size++;
    return size + 1 >= bytes.n || bytes.p[size + 1] == '\0' ? size : 0;
}

/* Takes one character of any width. Returns a blank for all that is not ASCII, and at the end. */
static char take_unit(struct st_str *rest)
{
    (void)st_take_front(rest, padding_size(*rest));
    if (rest->n == 0)
        return ' ';

    const char *p = st_take_front(rest, 1).p;
    bool ends_foreign_unit = rest->n >= 4 && p[1] != '\0' && p[2] == '\0' && p[4] == '\0';
    if (p[0] == '\0' || (unsigned char)p[0] > '~' || ends_foreign_unit)
        return ' ';
    return p[0];
}

/* Takes two hex digits if they spell an ASCII character. Otherwise, it returns NOTHING. */
static char take_hex(struct st_str *rest)
{
    struct st_str after = *rest;
    char high = take_unit(&after), low = (char)(take_unit(&after) | 0x20);
    bool is_letter = low >= 'a' && low <= 'f';
    if (high < '0' || high > '7' || !(is_letter || st_is_digit(low)))
        return NOTHING;
    *rest = after;
    return (char)((high - '0') * 16 + (is_letter ? low - 'a' + 10 : low - '0'));
}

/* What follows a backslash. Before punctuation, the backslash is dropped: "\/" is a slash. */
static char take_escape(struct st_str *rest)
{
    struct st_str after = *rest;
    char c = take_unit(&after);
    if (!st_is_alphanumeric(c))
        return NOTHING;

    if (c == 'u' && take_unit(&after) == '0' && take_unit(&after) == '0') {
        *rest = after;
        return take_hex(rest);
    }
    if (c != 'n' && c != 'r' && c != 't')
        return ' ';
    *rest = after;
    return c == 'n' ? '\n' : ' ';
}

/* What follows ESC, such as "[1;32m". */
static void take_colour(struct st_str *rest)
{
    struct st_str after = *rest;
    char c = take_unit(&after);
    if (c != '[')
        return;
    while (c == '[' || c == ';' || st_is_digit(c))
        c = take_unit(&after);
    *rest = after;
}

static char take_encoded(struct st_str *rest)
{
    size_t padding = padding_size(*rest);
    if (padding > 0) {
        (void)st_take_front(rest, padding);
        return NOTHING;
    }

    char c = take_unit(rest);
    if (c == '\\')
        c = take_escape(rest);
    else if (c == '%') {
        char escaped = take_hex(rest);
        if (escaped != NOTHING)
            c = escaped;
    }
    if (c == '\033')
        take_colour(rest);
    return c;
}

/* Each byte of a shared folder passes here, so the usual case takes a few instructions. */
static inline char take_character(struct st_str *rest)
{
    const char *p = rest->p;
    unsigned char c = (unsigned char)p[0];
    if (rest->n < 3 || p[2] == '\0' || c < ' ' || c > '~' || c == '\\' || c == '%')
        return take_encoded(rest);
    *rest = (struct st_str){p + 1, rest->n - 1};
    return (char)c;
}

static inline bool ends_field(char c, size_t field_size)
{
    bool is_blank_or_quote = c <= ' ' || c == '"' || c == '\'' || c == '`';
    return is_blank_or_quote || (field_size >= FIELD_SIZE_USUAL && !st_is_token_character(c));
}

void st_fields_begin(struct st_field_reader *r, struct st_str bytes)
{
    r->rest = bytes;
    r->is_cut = false;
    r->size = 0;
}

bool st_fields_next(struct st_field_reader *r)
{
    while (r->is_cut && r->rest.n > 0) {
        char c = take_character(&r->rest);
        r->is_cut = c == NOTHING || st_is_token_character(c);
    }

    while (r->rest.n > 0) {
        if (r->size > ST_FIELD_SIZE_MAX) {
            memcpy(r->decoded, r->decoded + r->size - ST_FIELD_CONTEXT_SIZE, ST_FIELD_CONTEXT_SIZE);
            r->size = ST_FIELD_CONTEXT_SIZE;
        }

        struct st_str rest = r->source = r->rest;
        char *field = r->decoded + r->size, end = ' ';
        size_t size = 0;
        while (rest.n > 0 && size < ST_FIELD_SIZE_MAX) {
            char c = take_character(&rest);
            if (c == NOTHING)
                continue;
            if (ends_field(c, size)) {
                end = c;
                break;
            }
            field[size++] = c;
        }

        field[size] = end;
        r->size += size + 1;
        r->rest = rest;
        r->is_cut = size == ST_FIELD_SIZE_MAX;
        r->field = (struct st_str){field, size};
        if (size >= ST_FIELD_SIZE_MIN)
            return true;
    }
    return false;
}

struct st_str st_field_context(const struct st_field_reader *r, const char *place)
{
    size_t size = (size_t)(place - r->decoded);
    size = size < ST_FIELD_CONTEXT_SIZE ? size : ST_FIELD_CONTEXT_SIZE;
    return (struct st_str){place - size, size};
}

struct st_str st_field_bytes(const struct st_field_reader *r, struct st_str part)
{
    struct st_str rest = r->source;
    const char *start = rest.p;
    for (const char *place = r->field.p; place < part.p + part.n;) {
        if (place == part.p)
            start = rest.p;
        place += take_character(&rest) != NOTHING;
    }
    return (struct st_str){start, (size_t)(rest.p - start)};
}
