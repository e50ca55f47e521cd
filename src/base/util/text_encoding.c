/* text_encoding.c - see text_encoding.h. */
#include "base/util/text_encoding.h"

#include "base/util/text_scan.h"

#include <errno.h>
#include <iconv.h>

/* Appends the converted text, up to its first wrong character. Returns whether that is all of it. */
static bool convert(struct st_str text, const char *from, const char *to, struct st_buf *out)
{
    iconv_t converter = iconv_open(to, from);
    if (converter == (iconv_t)-1)
        return false;

    char *rest = (char *)text.p;
    bool goes_on = true;
    while (goes_on && text.n > 0) {
        char piece[4096], *end = piece;
        size_t room = sizeof piece;
        goes_on = iconv(converter, &rest, &text.n, &end, &room) != (size_t)-1 || errno == E2BIG;
        st_buf_add(out, piece, (size_t)(end - piece));
    }
    iconv_close(converter);
    return text.n == 0;
}

/* --- reading ---------------------------------------------------------------------------------- */

/* The mark of UTF-32LE begins like that of UTF-16LE, so it comes first. */
static const char *encoding_by_mark(struct st_str bytes)
{
    static const struct {
        struct st_str mark;
        const char *encoding;
    } marks[] = {{{"\xff\xfe\0\0", 4}, "UTF-32LE"},
                 {{"\0\0\xfe\xff", 4}, "UTF-32BE"},
                 {{"\xff\xfe", 2}, "UTF-16LE"},
                 {{"\xfe\xff", 2}, "UTF-16BE"}};

    for (size_t i = 0; i < sizeof marks / sizeof *marks; i++)
        if (st_text_has_prefix(bytes, marks[i].mark))
            return marks[i].encoding;
    return NULL;
}

static bool has(struct st_str s, char c)
{
    return s.n > 0 && memchr(s.p, c, s.n) != NULL;
}

static bool is_utf8_text(struct st_str s)
{
    return !has(s, '\0') && st_utf8_valid(s);
}

/* If all lines are good, a conversion has stopped at the end of the text, so that line is the bad one. */
static size_t first_bad_line(struct st_str text)
{
    char ending = has(text, '\n') ? '\n' : '\r';
    size_t line = 1;
    while (has(text, ending) && is_utf8_text(st_take_until(&text, ending)))
        line++;
    return line;
}

static bool has_line_that_needs_utf8(struct st_str text)
{
    char ending = has(text, '\n') ? '\n' : '\r';
    while (text.n > 0) {
        struct st_str line = st_take_until(&text, ending);
        bool is_ascii = true;
        for (size_t i = 0; i < line.n; i++)
            is_ascii &= (uint8_t)line.p[i] < 0x80;
        if (!is_ascii && is_utf8_text(line))
            return true;
    }
    return false;
}

/*
 * The size of what a shell's `>>` has put behind a text in UTF-16, where it would pass for CJK letters.
 * It has no NUL, and ends with the byte LF. So does a last word without a line ending, in two cases.
 * In UTF-16LE it is Gurmukhi or Gujarati, where every other byte is LF. In UTF-16BE it may be CJK,
 * whose bytes are hardly ever UTF-8 with a space.
 */
static size_t appended_size(struct st_str bytes)
{
    size_t start = bytes.n;
    while (start >= 4 && bytes.p[start - 1] != '\0' && bytes.p[start - 2] != '\0')
        start -= 2;

    struct st_str tail = st_text_from(bytes, start);
    bool is_big_endian = bytes.p[0] != '\xff';
    bool may_be_cjk = is_big_endian && !(st_utf8_valid(tail) && has(tail, ' '));
    if (bytes.p[bytes.n - 1] != '\n' || may_be_cjk)
        return 0;

    for (struct st_str rest = tail; rest.n > 0;)
        if (st_take_until(&rest, '\n').n >= 4)
            return tail.n;
    return 0;
}

static struct st_str transcode(struct st_str bytes, struct st_text_form *form, struct st_buf *store)
{
    const char *encoding = encoding_by_mark(bytes);
    struct st_str own = {bytes.p, bytes.n - (encoding != NULL ? appended_size(bytes) : 0)};
    bool is_whole = encoding == NULL || convert(own, encoding, "UTF-8", store);
    struct st_str text = encoding == NULL ? bytes : st_buf_str(store);
    if (!is_whole || own.n < bytes.n || !is_utf8_text(text)) {
        form->bad_line = first_bad_line(text);
        form->is_mixed = encoding != NULL || st_text_starts(text, ST_UTF8_MARK) ||
                         has_line_that_needs_utf8(text);
        return bytes;
    }

    form->encoding = encoding;
    return text;
}

static enum st_line_ending usual_ending(struct st_str s)
{
    size_t lines = 0, crlf = 0;
    if (!has(s, '\r'))
        return ST_ENDING_LF;
    for (size_t i = 0; i < s.n; i++) {
        lines += s.p[i] == '\n';
        crlf += s.p[i] == '\n' && i > 0 && s.p[i - 1] == '\r';
    }
    if (lines == 0)
        return ST_ENDING_CR;
    return 2 * crlf >= lines ? ST_ENDING_CRLF : ST_ENDING_LF;
}

struct st_str st_text_to_utf8(struct st_str bytes, struct st_text_form *form, struct st_buf *store)
{
    *form = (struct st_text_form){0};
    st_buf_reset(store);
    struct st_str text = transcode(bytes, form, store);
    form->mark = st_take_text(&text, ST_UTF8_MARK);
    form->ending = usual_ending(text);
    char last = form->ending == ST_ENDING_CR ? '\r' : '\n';
    form->open_end = text.n > 0 && text.p[text.n - 1] != last;
    return text;
}

static struct st_str end_with_lf(struct st_str text, const struct st_text_form *form,
                                 struct st_buf *store)
{
    if (!form->open_end && !has(text, '\r'))
        return text;
    /* The text may lie in the store, so the result replaces the store only at the end. */
    struct st_buf lines = {.alloc = store->alloc, .failed = store->failed};
    for (size_t i = 0; i < text.n; i++) {
        if (text.p[i] == '\r' && form->ending == ST_ENDING_CR)
            st_buf_add_char(&lines, '\n');
        else if (text.p[i] != '\r' || i + 1 == text.n || text.p[i + 1] != '\n')
            st_buf_add_char(&lines, text.p[i]);
    }
    if (form->open_end)
        st_buf_add_char(&lines, '\n');
    st_buf_release(store);
    *store = lines;
    return st_buf_str(store);
}

struct st_str st_text_decode(struct st_str bytes, struct st_text_form *form, struct st_buf *store)
{
    return end_with_lf(st_text_to_utf8(bytes, form, store), form, store);
}

const char *st_text_problem(const struct st_text_form *form)
{
    return form->is_mixed ? "is not text in the encoding of the other lines; retype only that "
                            "line, and do not convert the whole file"
                          : ST_TEXT_UNREADABLE;
}

/* --- writing ---------------------------------------------------------------------------------- */

static void add_lines(struct st_buf *out, struct st_str text, const struct st_text_form *form)
{
    static const char endings[][3] = {"\n", "\r\n", "\r"};
    if (form->mark)
        st_buf_add_text(out, ST_UTF8_MARK);
    while (text.n > 0) {
        struct st_str line = st_take_until(&text, '\n');
        st_buf_add_str(out, line);
        if (text.n > 0 || !form->open_end || line.n == 0)
            st_buf_add_text(out, endings[form->ending]);
    }
}

void st_text_encode(struct st_str text, const struct st_text_form *form, struct st_buf *out)
{
    if (form->encoding == NULL) {
        add_lines(out, text, form);
        return;
    }

    struct st_buf lines = {.alloc = out->alloc};
    add_lines(&lines, text, form);
    if (lines.failed || !convert(st_buf_str(&lines), "UTF-8", form->encoding, out))
        out->failed = true;
    st_buf_release(&lines);
}

struct st_str st_line_trimmed(struct st_str line)
{
    st_take_text(&line, ST_UTF8_MARK);
    while (line.n > 0 && (uint8_t)line.p[line.n - 1] <= ' ')
        line.n--;
    while (line.n > 0 && (uint8_t)line.p[0] <= ' ')
        st_take_front(&line, 1);
    return line;
}
