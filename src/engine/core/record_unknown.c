/*
 * record_unknown.c - operations of a newer version: kept and passed on, so they have to be safe
 * for every reader of the line.
 *
 * Such an operation is a JSON object (RFC 8259) without white space outside of strings, nested at
 * most ST_JSON_DEPTH_MAX deep, UTF-8, whose first key is "op" with a name that needs no escape
 * and that this version does not know. What could mean one thing to us and another to a JSON
 * reader is refused: "op" a second time, escapes in the keys beside it, U+0000, halves of
 * surrogate pairs, integers beyond +-(2^53 - 1), numbers that are infinite as a double.
 */
#include "engine/core/record_internal.h"

/* With an exponent of two digits, a number this long is still far from the largest double. */
#define REAL_SIZE_MAX 64

/* Four hex digits of either case. */
static bool scan_unit(struct st_str *s, unsigned *unit)
{
    if (s->n < 4)
        return false;
    *unit = 0;
    for (int i = 0; i < 4; i++) {
        char c = *st_take_front(s, 1).p;
        char low = (char)(c | 0x20);

        if (c >= '0' && c <= '9')
            *unit = *unit << 4 | (unsigned)(c - '0');
        else if (low >= 'a' && low <= 'f')
            *unit = *unit << 4 | (unsigned)(low - 'a' + 10);
        else
            return false;
    }
    return true;
}

/* Starts after the backslash. */
static bool scan_escape(struct st_str *s)
{
    static const char letters[] = "\"\\/bfnrt";
    unsigned unit;

    if (!st_take_text(s, "u"))
        return s->n > 0 && memchr(letters, *st_take_front(s, 1).p, sizeof letters - 1) != NULL;
    if (!scan_unit(s, &unit) || unit == 0)
        return false;
    if (unit < 0xd800 || unit > 0xdfff)
        return true;
    return unit <= 0xdbff && st_take_text(s, "\\u") && scan_unit(s, &unit) && unit >= 0xdc00 &&
           unit <= 0xdfff;
}

/* Does not check UTF-8: st_take_unknown_op() does that for the whole operation. */
static bool scan_string(struct st_str *s)
{
    if (!st_take_text(s, "\""))
        return false;
    for (;;) {
        st_take_front(s, st_json_plain(s->p, s->n));
        if (st_take_text(s, "\""))
            return true;
        if (!st_take_text(s, "\\") || !scan_escape(s))
            return false;
    }
}

/* Returns all digits at the front, however many there are. */
static struct st_str scan_digits(struct st_str *s)
{
    size_t n = 0;

    while (n < s->n && s->p[n] >= '0' && s->p[n] <= '9')
        n++;
    return st_take_front(s, n);
}

static bool scan_number(struct st_str *s)
{
    const char *start = s->p;
    uint64_t value;

    (void)st_take_text(s, "-");
    struct st_str whole = scan_digits(s);
    if (whole.n == 0 || (whole.p[0] == '0' && whole.n > 1))
        return false;
    if (st_take_text(s, ".") && scan_digits(s).n == 0)
        return false;
    if (st_take_text(s, "e") || st_take_text(s, "E")) {
        if (!st_take_text(s, "+"))
            (void)st_take_text(s, "-");
        if (!st_take_digits(s, 99, &value))
            return false;
    }
    bool real = s->p > whole.p + whole.n;
    return real ? s->p - start <= REAL_SIZE_MAX : st_take_digits(&whole, ST_U53_MAX, &value);
}

static bool scan_value(struct st_str *s, unsigned depth);

/* Starts after the bracket or brace that opens an array or an object. */
static bool scan_list(struct st_str *s, bool keys, unsigned depth)
{
    const char *close = keys ? "}" : "]";

    if (depth > ST_JSON_DEPTH_MAX)
        return false;
    if (st_take_text(s, close))
        return true;
    do {
        if (keys && !(scan_string(s) && st_take_text(s, ":")))
            return false;
        if (!scan_value(s, depth))
            return false;
    } while (st_take_text(s, ","));
    return st_take_text(s, close);
}

/* `depth`: how many lists are open around the value. */
static bool scan_value(struct st_str *s, unsigned depth)
{
    if (s->n > 0 && s->p[0] == '"')
        return scan_string(s);
    if (st_take_text(s, "{"))
        return scan_list(s, true, depth + 1);
    if (st_take_text(s, "["))
        return scan_list(s, false, depth + 1);
    return st_take_text(s, "true") || st_take_text(s, "false") || st_take_text(s, "null") ||
           scan_number(s);
}

bool st_take_unknown_op(struct st_str *s)
{
    struct st_str start = *s;

    if (!st_take_text(s, "{\"op\":\""))
        return false;
    struct st_str name = st_take_front(s, st_json_plain(s->p, s->n));
    if (st_name_check(name) != ST_OK || st_op_kind_of(name) != ST_OP_UNKNOWN ||
        !st_take_text(s, "\""))
        return false;
    while (st_take_text(s, ",\"")) {
        struct st_str key = st_take_front(s, st_json_plain(s->p, s->n));
        if (st_str_equal(key, ST_STR("op")) || !st_take_text(s, "\":") || !scan_value(s, 1))
            return false;
    }
    return st_take_text(s, "}") && st_utf8_valid((struct st_str){start.p, start.n - s->n});
}
