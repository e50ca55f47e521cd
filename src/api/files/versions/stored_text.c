/* stored_text.c - see stored_text.h. */
#include "api/files/versions/stored_text.h"

#include "base/os/file_io.h"
#include "base/util/text_scan.h"
#include "engine/core/limits.h"
#include "engine/entries/entries.h"
#include "engine/eventual/binary_parts.h"
#include "engine/privacy/file_verdict.h"

#include <inttypes.h>

#define MARK        "\xef\xb7\x90"
#define ESCAPE_SIZE (sizeof MARK "00" - 1)

static const char hex_digits[] = "0123456789abcdef";

/* --- escapes ---------------------------------------------------------------------------------- */

/* Without branches, so that the compiler can test a whole block at once. */
static bool is_plain_ascii(unsigned char c)
{
    return ((unsigned char)(c - ' ') < 0x7f - ' ') | (c == '\n') | (c == '\t') | (c == '\r');
}

size_t st_bytes_plain_ascii(struct st_str bytes)
{
    enum { BLOCK_SIZE = 32 };
    size_t end = 0;
    for (; end + BLOCK_SIZE <= bytes.n; end += BLOCK_SIZE) {
        unsigned char plain_count = 0;
        for (size_t i = 0; i < BLOCK_SIZE; i++)
            plain_count += is_plain_ascii((unsigned char)bytes.p[end + i]);
        if (plain_count < BLOCK_SIZE)
            break;
    }
    while (end < bytes.n && is_plain_ascii((unsigned char)bytes.p[end]))
        end++;
    return end;
}

/* The size of the first characters. 0: the first byte needs an escape. */
static size_t plain_size(struct st_str bytes)
{
    unsigned char first = (unsigned char)bytes.p[0];
    if (first < 0x80)
        return st_bytes_plain_ascii(bytes);

    size_t size = 2 + (size_t)(first >= 0xe0) + (size_t)(first >= 0xf0);
    if (size > bytes.n || !st_utf8_valid((struct st_str){bytes.p, size}))
        return 0;
    bool is_control = first == 0xc2 && (unsigned char)bytes.p[1] < 0xa0;
    return is_control || st_text_starts(bytes, MARK) ? 0 : size;
}

/* Takes the bytes before the first one that needs an escape. */
static struct st_str take_plain(struct st_str *bytes)
{
    size_t end = 0;
    for (size_t size = 1; size > 0 && end < bytes->n; end += size)
        size = plain_size((struct st_str){bytes->p + end, bytes->n - end});
    return st_take_front(bytes, end);
}

bool st_bytes_need_escapes(struct st_str bytes)
{
    (void)take_plain(&bytes);
    return bytes.n > 0;
}

void st_bytes_escape(struct st_str bytes, struct st_buf *out)
{
    st_buf_add_str(out, take_plain(&bytes));
    while (bytes.n > 0) {
        unsigned char byte = (unsigned char)st_take_front(&bytes, 1).p[0];
        st_buf_add_text(out, MARK);
        st_buf_add_char(out, hex_digits[byte >> 4]);
        st_buf_add_char(out, hex_digits[byte & 15]);
        st_buf_add_str(out, take_plain(&bytes));
    }
}

bool st_stored_has_escapes(struct st_str text)
{
    return st_text_find(text, MARK) != NULL;
}

static bool take_byte(struct st_str *text, char *byte)
{
    if (text->n < 2 || text->p[0] == '\0' || text->p[1] == '\0')
        return false;
    const char *high = strchr(hex_digits, text->p[0]);
    const char *low = strchr(hex_digits, text->p[1]);
    if (high == NULL || low == NULL)
        return false;

    *byte = (char)((high - hex_digits) << 4 | (low - hex_digits));
    (void)st_take_front(text, 2);
    return true;
}

void st_bytes_unescape(struct st_str text, struct st_buf *out)
{
    while (text.n > 0) {
        const char *mark = st_text_find(text, MARK);
        st_buf_add_str(out, st_take_front(&text, mark != NULL ? (size_t)(mark - text.p) : text.n));
        if (!st_take_text(&text, MARK))
            break;

        char byte;
        if (take_byte(&text, &byte))
            st_buf_add_char(out, byte);
        else
            st_buf_add_text(out, MARK);
    }
}

static size_t escaped_size(struct st_str bytes)
{
    size_t size = take_plain(&bytes).n;
    while (bytes.n > 0) {
        (void)st_take_front(&bytes, 1);
        size += ESCAPE_SIZE + take_plain(&bytes).n;
    }
    return size;
}

size_t st_bytes_long_line(struct st_str bytes)
{
    const size_t size_max = (size_t)ST_EDIT_SIZE_MAX;
    for (size_t number = 1; bytes.n > 0; number++) {
        struct st_str line = st_take_until(&bytes, '\n');
        if (line.n > size_max / ESCAPE_SIZE && escaped_size(line) > size_max)
            return number;
    }
    return 0;
}

/* --- pointers --------------------------------------------------------------------------------- */

bool st_name_is_json(const char *path)
{
    return st_format_of(path) == ST_FORMAT_JSON;
}

bool st_bytes_need_pointer(const char *path, struct st_str file)
{
    if (file.n == 0 || st_name_is_prose(path))
        return st_name_is_json(path) && st_bytes_long_line(file) != 0;
    return memchr(file.p, '\0', file.n) != NULL || st_bytes_long_line(file) != 0;
}

unsigned st_bytes_facts(const char *path, struct st_str file, bool is_whole)
{
    bool has_nul = file.n > 0 && memchr(file.p, '\0', file.n) != NULL;
    bool has_pointer = is_whole && st_bytes_need_pointer(path, file);
    unsigned facts = has_nul ? ST_HAS_NUL : 0;
    if (has_nul && st_str_equal(st_str_of(file.p), ST_STR("SQLite format 3")))
        facts |= ST_IS_SQLITE;
    if ((has_nul || has_pointer) && file.n > ST_BINARY_SIZE_MAX)
        facts |= ST_IS_TOO_LARGE;
    if (!has_pointer && st_bytes_long_line(file) != 0)
        facts |= ST_HAS_LONG_LINE;
    return facts;
}

void st_stored_text_of(const char *path, struct st_str file, struct st_buf *out)
{
    if (st_bytes_need_pointer(path, file))
        st_buf_printf(out, ST_POINTER_START "%zu bytes, checksum %016" PRIx64 "\n", file.n,
                      st_checksum(file.p, file.n));
    else
        st_bytes_escape(file, out);
}

bool st_pointer_parse_line(struct st_str text, struct st_pointer *out)
{
    return st_take_text(&text, ST_POINTER_START) &&
           st_take_decimal(&text, ST_BINARY_SIZE_MAX, &out->size) &&
           st_take_text(&text, " bytes, checksum ") && text.n == 16 &&
           st_parse_hex64(text.p, &out->checksum);
}

bool st_pointer_parse(struct st_str text, struct st_pointer *out)
{
    return text.n > 0 && st_pointer_parse_line((struct st_str){text.p, text.n - 1}, out);
}

bool st_stored_has_pointer(struct st_str text)
{
    return st_text_find(text, ST_POINTER_START) != NULL;
}

struct st_str st_stored_for_reader(struct st_str text)
{
    return st_text_starts(text, ST_POINTER_START) ? st_text_from(text, strlen(MARK)) : text;
}

bool st_stored_is_binary(struct st_str text)
{
    return st_stored_has_pointer(text) || st_text_find(text, MARK "00") != NULL;
}

size_t st_stored_zero_count(struct st_str text)
{
    const size_t run_min = 4; /* ASCII in UTF-32 has three */
    size_t count = st_stored_has_pointer(text);
    struct st_str rest = text;
    for (const char *at = st_text_find(rest, MARK "00"); at != NULL;
         at = st_text_find(rest, MARK "00")) {
        size_t run = 0;
        rest = st_text_from(rest, (size_t)(at - rest.p));
        while (st_take_text(&rest, MARK "00"))
            run++;

        bool is_whole_text = run * ESCAPE_SIZE + strlen("\n") >= text.n;
        if (run >= run_min || is_whole_text)
            count += run;
    }
    return count;
}

bool st_stored_is_code(const char *path, bool is_whole, struct st_str text)
{
    bool is_script = st_text_starts(text, "#!") && !st_name_is_prose(path);
    bool has_name_of_code = st_name_is_code(path, is_whole) && !st_name_is_json(path);
    return has_name_of_code || is_script || st_text_starts(text, ST_POINTER_START);
}

enum st_merge_unit st_stored_merge_unit(const char *path, bool is_whole,
                                        const struct st_str texts[ST_TEXT_COUNT])
{
    if (st_stored_is_binary(texts[ST_A]) || st_stored_is_binary(texts[ST_B]))
        return ST_MERGE_WHOLE;
    bool is_code = st_stored_is_code(path, is_whole, texts[ST_A]) ||
                   st_stored_is_code(path, is_whole, texts[ST_B]);
    return is_code ? ST_MERGE_CLEAN_HUNKS : ST_MERGE_ENTRIES;
}
