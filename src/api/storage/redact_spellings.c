/*
 * redact_spellings.c - a text as the usual programs quote it.
 *
 * An order has only hashes, so no copy can unquote a text and compare it. Instead, the order has one
 * pattern for each spelling. Most secrets have no character that needs quoting, and so only one.
 */
#include "api/storage/redact_secret.h"

#include "api/files/versions/stored_text.h"
#include "base/util/text_encoding.h"
#include "base/util/text_scan.h"

enum quoting { PLAIN, JSON, BACKSLASHES, SINGLE_QUOTES, PERCENT };

struct style {
    enum quoting quoting;
    /* JSON: those that become \u00XX. BACKSLASHES: those that get one. PERCENT: those that stay.
     * SINGLE_QUOTES: what stands for a single quote. */
    const char *characters;
    bool ascii, upper_case, slash; /* JSON: \uXXXX for all beyond ASCII; its digits; \/ */
};

static const struct style styles[] = {
    {PLAIN, .characters = ""},
    {JSON, .characters = ""},                                /* JavaScript, jq */
    {JSON, "", .ascii = true},                               /* Python */
    {JSON, "", .ascii = true, .slash = true},                /* PHP */
    {JSON, "", .slash = true},                               /* Swift */
    {JSON, .characters = "<>&"},                             /* Go, Rails */
    {JSON, .characters = "<>&='"},                           /* Gson */
    {JSON, "<>&'+`\"", .ascii = true, .upper_case = true},   /* .NET */
    {SINGLE_QUOTES, .characters = "'\\''"},                  /* set -x, Git */
    {SINGLE_QUOTES, .characters = "'\"'\"'"},                /* Python's shlex */
    {SINGLE_QUOTES, .characters = "''"},                     /* PowerShell, YAML, SQL */
    {BACKSLASHES, .characters = " !\"$&'()*,;<>?[\\]^`{|}"}, /* printf %q of Bash */
    {BACKSLASHES, .characters = " \"#$&'()*;<>?[\\]^`{|}~"}, /* and of Zsh */
    {BACKSLASHES, .characters = "\"$\\`"},                   /* double quotes, export -p */
    {BACKSLASHES, .characters = "'\\"},                      /* $'...', Python's repr */
    {PERCENT, .characters = "-._~"},                         /* in a URL */
    {PERCENT, .characters = "-._~!*'()"},                    /* the same by JavaScript */
};
#define STYLE_COUNT (sizeof styles / sizeof *styles)

static bool is_among(uint32_t character, const char *characters)
{
    return character > 0 && character < 0x80 && strchr(characters, (int)character) != NULL;
}

/* Takes the bytes of one character off valid UTF-8. */
static struct st_str take_character(struct st_str *text, uint32_t *character)
{
    size_t size = 1;
    while (size < text->n && ((unsigned char)text->p[size] & 0xc0) == 0x80)
        size++;

    struct st_str bytes = st_take_front(text, size);
    *character = (unsigned char)bytes.p[0];
    if (size > 1)
        *character &= 0xffu >> (size + 1);
    for (size_t i = 1; i < size; i++)
        *character = *character << 6 | ((unsigned char)bytes.p[i] & 0x3fu);
    return bytes;
}

static void add_utf16_unit(const struct style *style, uint32_t unit, struct st_buf *out)
{
    st_buf_printf(out, style->upper_case ? "\\u%04X" : "\\u%04x", (unsigned)unit);
}

static void add_json(const struct style *style, uint32_t character, struct st_str bytes,
                     struct st_buf *out)
{
    bool by_number = is_among(character, style->characters) || (style->ascii && character >= 0x80);
    if (by_number && character > 0xffff) {
        add_utf16_unit(style, 0xd800 + ((character - 0x10000) >> 10), out);
        add_utf16_unit(style, 0xdc00 + (character & 0x3ff), out);
    } else if (by_number) {
        add_utf16_unit(style, character, out);
    } else if (character == '\t') {
        st_buf_add_text(out, "\\t");
    } else {
        if (is_among(character, style->slash ? "\"\\/" : "\"\\"))
            st_buf_add_char(out, '\\');
        st_buf_add_str(out, bytes);
    }
}

static bool is_alphanumeric(uint32_t c)
{
    return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
}

static void add_spelled(const struct style *style, struct st_str text, struct st_buf *out)
{
    while (text.n > 0) {
        uint32_t character;
        struct st_str bytes = take_character(&text, &character);
        bool is_listed = is_among(character, style->characters);

        if (style->quoting == JSON) {
            add_json(style, character, bytes, out);
        } else if (style->quoting == SINGLE_QUOTES && character == '\'') {
            st_buf_add_text(out, style->characters);
        } else if (style->quoting == PERCENT && !is_listed && !is_alphanumeric(character)) {
            for (size_t i = 0; i < bytes.n; i++)
                st_buf_printf(out, "%%%02X", (unsigned char)bytes.p[i]);
        } else {
            if (style->quoting == BACKSLASHES && is_listed)
                st_buf_add_char(out, '\\');
            st_buf_add_str(out, bytes);
        }
    }
}

/* Agents' clients log commands and output as plain JSON, and Strata keeps a command line in single
 * quotes. So these are what may come around another spelling. */
static void add_nested(struct st_str inner, struct st_buf *out)
{
    static const struct style outer[] = {{JSON, .characters = ""},
                                         {JSON, "", .ascii = true},
                                         {SINGLE_QUOTES, .characters = "'\\''"}};
    for (size_t i = 0; i < sizeof outer / sizeof *outer; i++) {
        add_spelled(&outer[i], inner, out);
        st_buf_add_char(out, '\0');
    }
}

/* A search skips NULs (engine/store/log/redaction.c), so it finds ASCII in UTF-16 anyway. Other characters have
 * other bytes there, and records store some of these as escapes. */
static void add_utf16(struct st_str text, const char *encoding, struct st_buf *out)
{
    ST_AUTO(st_buf_release) struct st_buf wide = st_buf_new(), stored = st_buf_new();
    st_text_encode(text, &(struct st_text_form){.encoding = encoding, .open_end = true}, &wide);
    for (struct st_str rest = st_buf_str(&wide); rest.n > 0;) {
        struct st_str bytes = st_take_until(&rest, '\0');
        st_buf_add_str(out, bytes);
        st_bytes_escape(bytes, &stored);
    }
    st_buf_add_char(out, '\0');
    st_buf_add_str(out, st_buf_str(&stored));
    st_buf_add_char(out, '\0');
    out->failed |= wide.failed || stored.failed;
}

void st_spellings_add(struct st_str text, bool nested, struct st_buf *out)
{
    ST_AUTO(st_buf_release) struct st_buf spelled = st_buf_new();
    for (size_t i = 0; i < STYLE_COUNT; i++) {
        st_buf_reset(&spelled);
        add_spelled(&styles[i], text, &spelled);
        out->failed |= spelled.failed;

        st_buf_add_str(out, st_buf_str(&spelled));
        st_buf_add_char(out, '\0');
        bool is_plain_json = i == 1; /* as in the arguments of curl, also for a long value */
        if (nested || is_plain_json)
            add_nested(st_buf_str(&spelled), out);
    }
    if (st_bytes_plain_ascii(text) < text.n) {
        add_utf16(text, "UTF-16LE", out);
        add_utf16(text, "UTF-16BE", out);
    }
}
