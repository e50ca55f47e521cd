/*
 * escapes_and_times.c - times and texts for people and agents, as the program and the MCP server print them.
 * Text from files and arguments is never put out as it is: control characters are spelled out.
 */
#include "actions/output/escapes_and_times.h"
#include "base/os/env.h"
#include "base/pure/date.h"
#include "base/pure/shell_quoting.h"
#include "base/util/text_scan.h"

#include <string.h>
#include <utf8proc.h>

/* --- time ------------------------------------------------------------------------------------- */

uint64_t out_now_ms(void)
{
    return st_clock_ms(ST_CLOCK_WALL);
}

/* Not gmtime(3): it reads the time zone file of the machine first. */
void out_stamp(uint64_t ms, char out[OUT_STAMP_SIZE])
{
    struct st_date date = st_date_of((int64_t)(ms / 86400000));
    uint64_t rest = ms % 86400000;

    if (date.year > 9999) { /* RFC 3339 has four digits; only a broken clock gets here */
        (void)snprintf(out, OUT_STAMP_SIZE, "9999-12-31T23:59:59.999Z");
        return;
    }
    (void)snprintf(out, OUT_STAMP_SIZE, "%04u-%02u-%02uT%02u:%02u:%02u.%03uZ", (unsigned)date.year,
                   (unsigned)date.month, (unsigned)date.day, (unsigned)(rest / 3600000),
                   (unsigned)(rest / 60000 % 60), (unsigned)(rest / 1000 % 60),
                   (unsigned)(rest % 1000));
}

void out_span(uint64_t span_ms, char out[OUT_AGE_SIZE])
{
    uint64_t s = span_ms / 1000;
    unsigned long long n = s;
    const char *unit = "s";

    if (s >= 2 * 86400) {
        n = s / 86400;
        unit = "days";
    } else if (s >= 2 * 3600) {
        n = s / 3600;
        unit = "h";
    } else if (s >= 120) {
        n = s / 60;
        unit = "min";
    }
    (void)snprintf(out, OUT_AGE_SIZE, "%llu %s", n, unit);
}

void out_age(uint64_t now_ms, uint64_t ms, char out[OUT_AGE_SIZE])
{
    char span[OUT_AGE_SIZE];

    if (ms == 0) {
        (void)snprintf(out, OUT_AGE_SIZE, "at an unknown time");
        return;
    }
    if (ms > now_ms + 2000) {
        out_span(ms - now_ms, span);
        (void)snprintf(out, OUT_AGE_SIZE, "%.20s ahead", span);
        return;
    }
    if (ms >= now_ms || now_ms - ms < 1000) {
        (void)snprintf(out, OUT_AGE_SIZE, "just now");
        return;
    }
    out_span(now_ms - ms, span);
    (void)snprintf(out, OUT_AGE_SIZE, "%.20s ago", span);
}

/* --- text for people -------------------------------------------------------------------------- */

size_t out_utf8_size(const unsigned char *p, size_t n)
{
    size_t size = p[0] < 0x80   ? 1
                  : p[0] < 0xc2 ? 0
                  : p[0] < 0xe0 ? 2
                  : p[0] < 0xf0 ? 3
                  : p[0] < 0xf5 ? 4
                                : 0;
    if (size == 0 || size > n)
        return 0;
    for (size_t i = 1; i < size; i++)
        if ((p[i] & 0xc0) != 0x80)
            return 0;
    bool overlong = (p[0] == 0xe0 && p[1] < 0xa0) || (p[0] == 0xf0 && p[1] < 0x90);
    bool outside = (p[0] == 0xed && p[1] > 0x9f) || (p[0] == 0xf4 && p[1] > 0x8f);
    return overlong || outside ? 0 : size;
}

/* The code point of a well-formed character of `size` bytes. */
static uint32_t code_of(const unsigned char *p, size_t size)
{
    uint32_t code = size == 1 ? p[0] : p[0] & (0x7fu >> size);
    for (size_t i = 1; i < size; i++)
        code = code << 6 | (p[i] & 0x3fu);
    return code;
}

/* Whether a terminal would act on the character: a control, a separator of lines, or one with
 * Unicode's property Bidi_Control, which reorders what follows. */
static bool steers(uint32_t code)
{
    bool control = code < 0x20 || (code >= 0x7f && code < 0xa0);
    bool separator = code == 0x2028 || code == 0x2029;
    bool direction_mark = code == 0x061c || code == 0x200e || code == 0x200f;
    bool direction_range = (code >= 0x202a && code <= 0x202e) || (code >= 0x2066 && code <= 0x2069);
    return control || separator || direction_mark || direction_range;
}

/* A record has this mark before the description of a binary file, and before the two hex digits of a byte that
 * is no text (stored_text.h). */
#define STORED_MARK "\xef\xb7\x90"
#define BINARY_FILE "binary file, "

bool out_is_binary_file(struct st_str text)
{
    return st_text_starts(text, STORED_MARK BINARY_FILE);
}

size_t out_spell(const char *text, size_t n, char out[OUT_SPELLED_SIZE], size_t *size)
{
    const unsigned char *p = (const unsigned char *)text;
    size_t used = out_utf8_size(p, n);
    uint32_t code = used > 0 ? code_of(p, used) : p[0];

    if (used > 0 && !steers(code)) {
        memcpy(out, text, used);
        *size = used;
        return used;
    }

    int length;
    if (code == '\n')
        length = snprintf(out, OUT_SPELLED_SIZE, "\\n");
    else if (code == '\t')
        length = snprintf(out, OUT_SPELLED_SIZE, "\\t");
    else if (code == '\r')
        length = snprintf(out, OUT_SPELLED_SIZE, "\\r");
    else if (used > 1)
        length = snprintf(out, OUT_SPELLED_SIZE, "\\u%04x", (unsigned)(code & 0xffff));
    else
        length = snprintf(out, OUT_SPELLED_SIZE, "\\x%02x", p[0]);

    *size = (size_t)length;
    return used > 0 ? used : 1;
}

/* As out_spell(), but for a text that may have marks. */
static size_t spell_stored(const char *text, size_t n, char out[OUT_SPELLED_SIZE], size_t *size)
{
    struct st_str rest = {text, n};
    if (!st_take_text(&rest, STORED_MARK))
        return out_spell(text, n, out, size);

    const char *spelled = st_text_starts(rest, BINARY_FILE) ? "" : "\\x";
    *size = (size_t)snprintf(out, OUT_SPELLED_SIZE, "%s", spelled);
    return n - rest.n;
}

void out_put_text(FILE *f, const char *text, size_t n, size_t max)
{
    size_t i = 0;
    while (i < n && (max == 0 || i < max)) {
        char out[OUT_SPELLED_SIZE];
        size_t size;
        i += spell_stored(text + i, n - i, out, &size);
        (void)fwrite(out, 1, size, f);
    }
    if (i < n)
        (void)fprintf(f, "... [%zu bytes more]", n - i);
}

void out_put_with_tabs(FILE *f, struct st_str text)
{
    while (text.n > 0) {
        size_t before = text.n;
        struct st_str column = st_take_until(&text, '\t');
        out_put_text(f, column.p, column.n, 0);
        if (column.n < before)
            (void)fputc('\t', f);
    }
}

int out_width(const char *text)
{
    int width = 0;
    while (*text != '\0') {
        utf8proc_int32_t code;
        utf8proc_ssize_t size = utf8proc_iterate((const utf8proc_uint8_t *)text, -1, &code);
        width += size > 0 ? utf8proc_charwidth(code) : 1;
        text += size > 0 ? size : 1;
    }
    return width;
}

const char *out_clean(const char *text, char *out, size_t size)
{
    size_t n = strlen(text), used = 0;
    for (size_t i = 0; i < n;) {
        char c[OUT_SPELLED_SIZE];
        size_t length;
        i += spell_stored(text + i, n - i, c, &length);
        if (used + length + sizeof("...") > size) {
            (void)snprintf(out + used, size - used, "...");
            return out;
        }
        memcpy(out + used, c, length);
        used += length;
    }
    out[used] = '\0';
    return out;
}

struct out_excerpt out_excerpt(const char *text)
{
    struct out_excerpt excerpt;
    out_clean(text, excerpt.text, sizeof excerpt.text);
    return excerpt;
}

struct out_excerpt out_first_line(const char *text)
{
    char line[2 * sizeof(struct out_excerpt)];
    (void)snprintf(line, sizeof line, "%.*s", (int)strcspn(text, "\n"), text);
    return out_excerpt(line);
}

struct out_excerpt out_author_on(const char *author, const char *replica)
{
    if (replica[0] == '\0' || strcmp(author, replica) == 0)
        return out_excerpt(out_holder(author));

    char both[sizeof(struct out_excerpt)];
    (void)snprintf(both, sizeof both, "%s on %s", out_holder(author), replica);
    return out_excerpt(both);
}

void out_add_shell_word(struct st_buf *out, const char *word)
{
    st_buf_add_shell_word(out, word);
}

void out_put_name(FILE *f, const char *name)
{
    bool quote = strpbrk(name, " \"'`=()[]{}<>|;&$#*?!\\~") != NULL;
    if (!quote) {
        out_put_text(f, name, strlen(name), 0);
        return;
    }
    (void)fputc('"', f);
    for (const char *p = name; *p != '\0';) {
        size_t plain = strcspn(p, "\"\\");
        out_put_text(f, p, plain, 0);
        p += plain;
        if (*p != '\0')
            (void)fprintf(f, "\\%c", *p++);
    }
    (void)fputc('"', f);
}

void out_put_origin(FILE *f, uint64_t now_ms, const char *agent, const char *replica, uint64_t ms,
                    bool where)
{
    char age[OUT_AGE_SIZE];
    out_age(now_ms, ms, age);
    const char *who = agent[0] != '\0' ? agent : "unnamed";
    (void)fprintf(f, "%s, %s", out_author_on(who, where ? replica : "").text, age);
}

/* A listing is for skimming; `fact get` and --json have the whole value. */
#define LISTED_VALUE_MAX 500

static void put_item(FILE *f, uint64_t now_ms, const strata_attribute *a, const strata_item *item)
{
    out_put_name(f, a->entity);
    (void)fputc(' ', f);
    out_put_name(f, a->attribute);
    if (item->kind == STRATA_ITEM_ABSENT) {
        (void)fputs(" has no value", f);
    } else {
        (void)fputs(item->kind == STRATA_ITEM_MEMBER ? " has " : " = ", f);
        if (item->link)
            (void)fputs("-> ", f);
        out_put_text(f, item->value, item->value_size, LISTED_VALUE_MAX);
    }
    (void)fputs(" (", f);
    out_put_origin(f, now_ms, item->agent, item->replica, item->time_ms, false);
    (void)fputc(')', f);
}

void out_put_attribute(FILE *f, uint64_t now_ms, const strata_attribute *a)
{
    size_t rivals = 0;
    for (size_t i = 0; i < a->count; i++)
        rivals += a->items[i].kind != STRATA_ITEM_MEMBER;
    for (size_t i = 0; i < a->count; i++) {
        const strata_item *item = &a->items[i];
        if (item->kind != STRATA_ITEM_MEMBER && !item->shown && item != a->shown)
            continue;
        put_item(f, now_ms, a, item);
        if (a->pending && item->kind != STRATA_ITEM_MEMBER)
            (void)fprintf(f, " [pending: %zu answers, see strata pending]", rivals);
        (void)fputc('\n', f);
    }
}
