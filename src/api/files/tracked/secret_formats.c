/* secret_formats.c - see secret_formats.h. */
#include "api/files/tracked/secret_formats.h"

#include "base/util/text_scan.h"

#include <ctype.h>

/* The longest PEM block: a key of 16,384 bits has 13 KB. Bytes. */
#define KEY_SIZE_MAX ((size_t)16 * 1024)
/* Of the first line of such a block. Bytes. */
#define KEY_HEAD_SIZE_MAX 64
/* No token of the table is shorter, with its prefix. */
#define TOKEN_SIZE_MIN 20

/* A token is its prefix, and then letters, digits and the `others`. The first row that fits counts. */
static const struct token_format {
    const char *prefix, *others;
    size_t size_min, size_max; /* after the prefix; 0: no limit */
    const char *kind;
} token_formats[] = {
    {"ghp_", "", 30, 0, "a GitHub token"},
    {"gho_", "", 30, 0, "a GitHub token"},
    {"ghu_", "", 30, 0, "a GitHub token"},
    {"ghs_", "", 30, 0, "a GitHub token"},
    {"ghr_", "", 30, 0, "a GitHub token"},
    {"github_pat_", "_", 40, 0, "a GitHub token"},
    {"glpat-", "_-", 20, 0, "a GitLab token"},
    {"sk-ant-", "_-", 24, 0, "an Anthropic key"},
    {"sk-proj-", "_-", 24, 0, "an OpenAI key"},
    {"sk-svcacct-", "_-", 24, 0, "an OpenAI key"},
    {"sk-admin-", "_-", 24, 0, "an OpenAI key"},
    {"sk-or-v1-", "", 32, 0, "an OpenRouter key"},
    {"sk-", "", 32, 0, "an API key"},
    {"gsk_", "", 40, 0, "a Groq key"},
    {"xai-", "", 40, 0, "an xAI key"},
    {"pplx-", "", 40, 0, "a Perplexity key"},
    {"tvly-", "-", 30, 0, "a Tavily key"},
    {"hf_", "", 30, 0, "a Hugging Face token"},
    {"AKIA", "", 16, 16, "an AWS access key"},
    {"ASIA", "", 16, 16, "an AWS access key"},
    {"AIza", "_-", 35, 35, "a Google API key"},
    {"GOCSPX-", "_-", 24, 0, "a Google client secret"},
    {"ya29.", "_-", 40, 0, "a Google access token"},
    {"xoxb-", "-", 20, 0, "a Slack token"},
    {"xoxp-", "-", 20, 0, "a Slack token"},
    {"xoxa-", "-", 20, 0, "a Slack token"},
    {"xoxs-", "-", 20, 0, "a Slack token"},
    {"xapp-1-", "-", 20, 0, "a Slack token"},
    {"hooks.slack.com/services/T", "/", 36, 0, "a Slack webhook"},
    {"discord.com/api/webhooks/", "/_-", 70, 0, "a Discord webhook"},
    {"sk_live_", "", 20, 0, "a Stripe key"},
    {"rk_live_", "", 20, 0, "a Stripe key"},
    {"SG.", "._-", 66, 67, "a SendGrid key"},
    {"npm_", "", 36, 0, "an npm token"},
    {"pypi-AgE", "_-", 40, 0, "a PyPI token"},
    {"ntn_", "", 40, 0, "a Notion token"},
    {"dop_v1_", "", 64, 0, "a DigitalOcean token"},
    {"eyJhbGciOi", "._-", 60, 0, "a JSON Web Token"},
    {"AGE-SECRET-KEY-1", "", 58, 0, "a private key"},
    {"PuTTY-User-Key-File-", "", 1, 0, "a private key"},
};

/* It follows the number of the bot. */
static const struct token_format telegram_format = {":AA", "_-", 32, 34, "a Telegram bot token"};

static bool is_letter_or_digit(char c)
{
    return isdigit((unsigned char)c) || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
}

/* A word also begins after "\n" in a JSON string, "%3D" in a URL, and a colour code. */
static bool begins_word(struct st_str text, size_t at)
{
    const char *p = text.p + at;
    if (at == 0 || !is_letter_or_digit(p[-1]))
        return true;
    if (at < 3)
        return false;
    bool ends_colour = p[-1] == 'm' && (isdigit((unsigned char)p[-2]) || p[-2] == '[');
    return p[-2] == '\\' || p[-3] == '%' || ends_colour;
}

/* Returns the size of the token at the start of the text, or 0. */
static size_t token_size(struct st_str text, const struct token_format *format)
{
    struct st_str body = text;
    if (text.p[0] != format->prefix[0] || !st_take_text(&body, format->prefix))
        return 0;
    ST_ASSERT(text.n - body.n + format->size_min >= TOKEN_SIZE_MIN);

    size_t size = 0, end = format->size_max != 0 ? format->size_max + 1 : body.n;
    for (; size < body.n && size < end; size++) {
        char c = body.p[size];
        if (!is_letter_or_digit(c) && (c == '\0' || strchr(format->others, c) == NULL))
            break;
    }

    bool fits = size >= format->size_min && (format->size_max == 0 || size <= format->size_max);
    bool is_placeholder = st_text_trim((struct st_str){body.p, size}, "xX._-").n == 0;
    return fits && !is_placeholder ? text.n - body.n + size : 0;
}

/* The same for a PEM block. Without its last line, the first one counts alone. */
static size_t key_size(struct st_str text)
{
    if (!st_text_starts(text, "-----BEGIN "))
        return 0;

    struct st_str start = st_text_cut(text, KEY_HEAD_SIZE_MAX);
    struct st_str head = st_take_until(&start, '\n');
    if (st_text_find(head, "PRIVATE KEY-----") == NULL &&
        st_text_find(head, "PRIVATE KEY BLOCK-----") == NULL)
        return 0;

    const char *end = st_text_find(st_text_cut(text, KEY_SIZE_MAX), "-----END ");
    return end != NULL ? (size_t)(end - text.p) : head.n;
}

/* Without a secret at this place, the text is empty. */
static struct st_found_secret secret_at(struct st_str all, size_t at)
{
    struct st_str text = {all.p + at, all.n - at};
    if (text.p[0] == '-')
        return (struct st_found_secret){"a private key", {text.p, key_size(text)}};
    if (text.p[0] == ':' && at > 0 && isdigit((unsigned char)text.p[-1]))
        return (struct st_found_secret){telegram_format.kind,
                                        {text.p, token_size(text, &telegram_format)}};
    if (!is_letter_or_digit(text.p[0]) || !begins_word(all, at))
        return (struct st_found_secret){0};
    if (text.n < TOKEN_SIZE_MIN || memchr(text.p, ' ', TOKEN_SIZE_MIN) != NULL)
        return (struct st_found_secret){0};

    for (size_t i = 0; i < sizeof token_formats / sizeof *token_formats; i++) {
        size_t size = token_size(text, &token_formats[i]);
        if (size > 0)
            return (struct st_found_secret){token_formats[i].kind, {text.p, size}};
    }
    return (struct st_found_secret){0};
}

/* --- UTF-16 and UTF-32 ------------------------------------------------------------------------ */

/* Enough to recognize each format. Characters. */
#define WIDE_GLANCE 128
/* What begins_word() looks at. Characters. */
#define WIDE_BEFORE 3

/* In either byte order, NULs lie between the ASCII characters of such a text. */
static bool has_nuls_before(struct st_str all, size_t at, size_t width)
{
    for (size_t i = 1; i < width && i <= at; i++)
        if (all.p[at - i] != '\0')
            return false;
    return true;
}

/* Copies WIDE_BEFORE characters before `at`, and up to `count` from there on. */
static struct st_str narrow(struct st_str all, size_t at, size_t width, size_t count, char *out)
{
    for (size_t i = 1; i <= WIDE_BEFORE; i++) {
        bool is_ascii = at >= i * width && has_nuls_before(all, at - i * width, width) &&
                        has_nuls_before(all, at - (i - 1) * width, width);
        out[WIDE_BEFORE - i] = ' ';
        if (is_ascii)
            out[WIDE_BEFORE - i] = all.p[at - i * width];
    }

    size_t size = WIDE_BEFORE;
    for (size_t next = at; next < all.n && size < WIDE_BEFORE + count; next += width) {
        if (next > at && !has_nuls_before(all, next, width))
            break;
        out[size++] = all.p[next];
    }
    return (struct st_str){out, size};
}

static struct st_found_secret wide_secret_at(struct st_str all, size_t at)
{
    const char *p = all.p + at;
    bool may_begin = is_letter_or_digit(p[0]) || p[0] == '-' || p[0] == ':';
    if (!may_begin || at + 2 >= all.n)
        return (struct st_found_secret){0};

    char text[WIDE_BEFORE + KEY_SIZE_MAX];
    size_t width = p[2] == '\0' ? 4 : 2;
    bool is_within_word =
        is_letter_or_digit(p[0]) && !begins_word(narrow(all, at, width, 1, text), WIDE_BEFORE);
    if (is_within_word ||
        secret_at(narrow(all, at, width, WIDE_GLANCE, text), WIDE_BEFORE).text.n == 0)
        return (struct st_found_secret){0};

    struct st_found_secret secret =
        secret_at(narrow(all, at, width, KEY_SIZE_MAX, text), WIDE_BEFORE);
    secret.text = (struct st_str){p, secret.text.n > 0 ? (secret.text.n - 1) * width + 1 : 0};
    return secret;
}

bool st_secret_next(struct st_str *rest, struct st_found_secret *out)
{
    for (size_t at = 0; at < rest->n; at++) {
        bool may_be_wide = at + 1 < rest->n && rest->p[at + 1] == '\0';
        *out = may_be_wide ? wide_secret_at(*rest, at) : secret_at(*rest, at);
        if (out->text.n == 0)
            continue;
        (void)st_take_front(rest, at + out->text.n);
        return true;
    }
    return false;
}
