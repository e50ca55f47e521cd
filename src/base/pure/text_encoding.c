/* text_encoding.c - detects, removes and restores the form in which a text was saved. */
#include "base/pure/text_encoding.h"

/* Western words have at most this many accented letters in a row. Other scripts have more. */
#define ACCENTS_IN_A_ROW_MAX 3

/* --- UTF-8 ------------------------------------------------------------------------------------ */

static size_t utf8_size(uint8_t first)
{
    return first < 0x80 ? 1 : first < 0xe0 ? 2 : first < 0xf0 ? 3 : 4;
}

/* The text must be valid, and not empty. */
static uint32_t take_utf8(struct st_str *s)
{
    struct st_str bytes = st_take_front(s, utf8_size((uint8_t)s->p[0]));
    uint32_t c = (uint8_t)bytes.p[0] & (0xffu >> bytes.n);
    for (size_t i = 1; i < bytes.n; i++)
        c = c << 6 | ((uint8_t)bytes.p[i] & 0x3fu);
    return c;
}

static void add_utf8(struct st_buf *out, uint32_t c)
{
    static const uint8_t first[] = {0, 0xc0, 0xe0, 0xf0};
    unsigned more = c < 0x80 ? 0 : c < 0x800 ? 1 : c < 0x10000 ? 2 : 3;
    st_buf_add_char(out, (char)(first[more] | c >> 6 * more));
    while (more-- > 0)
        st_buf_add_char(out, (char)(0x80 | (c >> 6 * more & 0x3f)));
}

static bool is_ascii(struct st_str s)
{
    for (size_t i = 0; i < s.n; i++)
        if (s.p[i] == '\0' || (uint8_t)s.p[i] >= 0x80)
            return false;
    return true;
}

static bool is_utf8_text(struct st_str s)
{
    return s.n == 0 || (memchr(s.p, '\0', s.n) == NULL && st_utf8_valid(s));
}

/* --- UTF-16 ----------------------------------------------------------------------------------- */

/* 0 at the end of the bytes. */
static uint32_t take_unit(struct st_str *s, enum st_encoding encoding)
{
    if (s->n < 2)
        return 0;
    const uint8_t *p = (const uint8_t *)st_take_front(s, 2).p;
    return (uint32_t)p[encoding == ST_UTF16_LE] << 8 | p[encoding == ST_UTF16_BE];
}

static void add_unit(struct st_buf *out, uint32_t unit, enum st_encoding encoding)
{
    st_buf_add_char(out, (char)(encoding == ST_UTF16_LE ? unit : unit >> 8));
    st_buf_add_char(out, (char)(encoding == ST_UTF16_LE ? unit >> 8 : unit));
}

/* Without a mark, more than half of the characters must be ASCII. */
static bool from_utf16(struct st_str s, enum st_encoding encoding, struct st_buf *out)
{
    struct st_str front = s;
    bool marked = take_unit(&front, encoding) == 0xfeff;
    size_t units = s.n / 2, ascii = 0;
    while (s.n > 0) {
        uint32_t c = take_unit(&s, encoding);
        if (c >= 0xd800 && c < 0xe000) {
            uint32_t low = take_unit(&s, encoding);
            if (c >= 0xdc00 || low < 0xdc00 || low >= 0xe000)
                return false;
            c = 0x10000 + ((c - 0xd800) << 10) + (low - 0xdc00);
        }
        if (c < '\t')
            return false;
        ascii += c < 0x80;
        add_utf8(out, c);
    }
    return marked || ascii > units / 2;
}

/* --- Windows-1252 ----------------------------------------------------------------------------- */

/* 0 if the byte is not assigned. */
static uint32_t windows_character(uint8_t byte)
{
    static const uint16_t from_0x80[32] = {
        0x20ac, 0,      0x201a, 0x0192, 0x201e, 0x2026, 0x2020, 0x2021, 0x02c6, 0x2030, 0x0160,
        0x2039, 0x0152, 0,      0x017d, 0,      0,      0x2018, 0x2019, 0x201c, 0x201d, 0x2022,
        0x2013, 0x2014, 0x02dc, 0x2122, 0x0161, 0x203a, 0x0153, 0,      0x017e, 0x0178};
    return byte >= 0x80 && byte < 0xa0 ? from_0x80[byte - 0x80] : byte;
}

static bool is_small_letter(struct st_str s, size_t at)
{
    return at < s.n && s.p[at] >= 'a' && s.p[at] <= 'z';
}

/* An accent or a sharp s before a closing quotation mark may happen to be valid UTF-8. */
static bool is_end_of_quote(struct st_str sequence)
{
    static const char marks[] = "\x85\x91\x92\x93\x94\xa0\xab\xbb";
    for (size_t i = 1; i < sequence.n; i++)
        if (memchr(marks, sequence.p[i], sizeof marks - 1) == NULL)
            return false;
    return (uint8_t)sequence.p[0] >= 0xc7; /* below it begin the Latin letters of UTF-8 */
}

/* Whether a byte above ASCII suggests another encoding: it begins a character of UTF-8, or it
 * puts a capital or a symbol into a word. */
static bool is_foreign(struct st_str s, size_t at)
{
    static const char capitals[] = "\x8a\x8c\x8e\x9f";
    static const char in_words[] = "\x85\x92\x96\x97\x9a\x9c\x9e\xa0\xad\xb2\xb4\xb7\xd7\xdf";
    uint8_t byte = (uint8_t)s.p[at];
    struct st_str sequence = {s.p + at, utf8_size(byte)};
    if (sequence.n <= s.n - at && st_utf8_valid(sequence) && !is_end_of_quote(sequence))
        return true;
    if (byte >= 0xe0 || at == 0 || !is_small_letter(s, at - 1))
        return false;
    if (is_small_letter(s, at + 1))
        return memchr(in_words, byte, sizeof in_words - 1) == NULL;
    return memchr(capitals, byte, sizeof capitals - 1) != NULL;
}

static bool from_windows(struct st_str s, struct st_buf *out)
{
    for (size_t i = 0, accents = 0; i < s.n; i++) {
        uint8_t byte = (uint8_t)s.p[i];
        uint32_t c = windows_character(byte);
        accents = byte > 0xa0 && byte != 0xab && byte != 0xbb ? accents + 1 : 0;
        if (c < '\t' || accents > ACCENTS_IN_A_ROW_MAX || (byte >= 0x80 && is_foreign(s, i)))
            return false;
        add_utf8(out, c);
    }
    return true;
}

/* 0 if the encoding lacks the character. */
static uint8_t windows_byte(uint32_t c)
{
    if (c < 0x80 || (c >= 0xa0 && c <= 0xff))
        return (uint8_t)c;
    for (uint8_t byte = 0x80; byte < 0xa0; byte++)
        if (windows_character(byte) == c)
            return byte;
    return 0;
}

/* --- reading ---------------------------------------------------------------------------------- */

static struct st_str transcode(struct st_str bytes, struct st_text_form *form, struct st_buf *store)
{
    if (is_utf8_text(bytes))
        return bytes;
    for (enum st_encoding e = ST_UTF16_LE; e <= ST_WINDOWS_1252; e++) {
        st_buf_truncate(store, 0);
        if (e == ST_WINDOWS_1252 ? from_windows(bytes, store) : from_utf16(bytes, e, store)) {
            form->encoding = e;
            return st_buf_str(store);
        }
    }
    struct st_str rest = bytes;
    for (form->bad_line = 1; is_utf8_text(st_take_until(&rest, '\n'));)
        form->bad_line++;
    return bytes;
}

static bool has(struct st_str s, char c)
{
    return s.n > 0 && memchr(s.p, c, s.n) != NULL;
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
    return lines == 0 ? ST_ENDING_CR : 2 * crlf >= lines ? ST_ENDING_CRLF : ST_ENDING_LF;
}

struct st_str st_text_to_utf8(struct st_str bytes, struct st_text_form *form, struct st_buf *store)
{
    *form = (struct st_text_form){.encoding = ST_UTF8};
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

bool st_text_decode_sides(const struct st_str bytes[3], struct st_buf stores[3],
                          struct st_str texts[3], struct st_text_form *result)
{
    struct st_text_form forms[3];
    bool unknown = false, failed = false;
    for (int i = 0; i < 3; i++) {
        texts[i] = st_text_to_utf8(bytes[i], &forms[i], &stores[i]);
        unknown = unknown || forms[i].bad_line != 0;
    }
    for (int i = 0; i < 3; i++) {
        /* If one side has an unknown encoding, the others only look like Windows-1252. */
        if (unknown && forms[i].encoding == ST_WINDOWS_1252) {
            forms[i].encoding = ST_UTF8;
            texts[i] = bytes[i];
        }
        texts[i] = end_with_lf(texts[i], &forms[i], &stores[i]);
        failed = failed || stores[i].failed;
    }
    *result = forms[bytes[1].n > 0 ? 1 : 2];
    /* ASCII does not say which encoding the file is meant to have. */
    if (forms[2].encoding == ST_WINDOWS_1252 && is_ascii(bytes[1]))
        result->encoding = ST_WINDOWS_1252;
    return !failed;
}

/* --- writing ---------------------------------------------------------------------------------- */

static void add_encoded(struct st_buf *out, struct st_str s, enum st_encoding encoding)
{
    if (encoding == ST_UTF8)
        st_buf_add_str(out, s);
    while (encoding != ST_UTF8 && s.n > 0) {
        uint32_t c = take_utf8(&s);
        if (encoding == ST_WINDOWS_1252) {
            st_buf_add_char(out, (char)windows_byte(c));
        } else if (c < 0x10000) {
            add_unit(out, c, encoding);
        } else {
            add_unit(out, 0xd800 + ((c - 0x10000) >> 10), encoding);
            add_unit(out, 0xdc00 + (c & 0x3ff), encoding);
        }
    }
}

static void add_lines(struct st_buf *out, struct st_str text, const struct st_text_form *form)
{
    static const char endings[][3] = {"\n", "\r\n", "\r"};
    if (form->mark)
        add_encoded(out, ST_STR(ST_UTF8_MARK), form->encoding);
    while (text.n > 0) {
        struct st_str line = st_take_until(&text, '\n');
        add_encoded(out, line, form->encoding);
        if (text.n > 0 || !form->open_end || line.n == 0)
            add_encoded(out, st_str_of(endings[form->ending]), form->encoding);
    }
}

/* Whether a reader would find the encoding again. Windows-1252 without accents is UTF-8. */
static bool reads_back(const struct st_buf *out, size_t from, enum st_encoding encoding)
{
    if (out->n == from)
        return true;
    struct st_str bytes = {out->p + from, out->n - from};
    struct st_text_form found = {.encoding = ST_UTF8};
    struct st_buf nowhere = {.failed = true};
    (void)transcode(bytes, &found, &nowhere);
    return found.encoding == encoding || is_ascii(bytes);
}

void st_text_encode(struct st_str text, const struct st_text_form *form, struct st_buf *out)
{
    size_t from = out->n;
    if (form->encoding == ST_UTF8 || st_utf8_valid(text)) {
        add_lines(out, text, form);
        if (form->encoding == ST_UTF8 || reads_back(out, from, form->encoding))
            return;
    }
    st_buf_truncate(out, from);
    add_lines(out, text, &(struct st_text_form){ST_UTF8, form->ending, true, form->open_end, 0});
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
