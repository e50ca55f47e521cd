/* secret_formats.c - see secret_formats.h. */
#include "engine/privacy/secret_formats.h"

#include "base/util/text_scan.h"
#include "engine/privacy/secret_fields.h"
#include "engine/privacy/secret_shapes.h"

/* "-----BEGIN ENCRYPTED PRIVATE ". Characters. */
#define KEY_HEADER_SIZE_MAX 32
/* Headers such as "Proc-Type:" and "Version:" may precede the body of a private key. Bytes. */
#define KEY_HEADERS_SIZE_MAX 512
/* Lines of the body have 64 characters or more, unless someone has wrapped them again. */
#define KEY_LINE_SIZE_MIN 24
/* No token of the tables is shorter, with its prefix. */
#define TOKEN_SIZE_MIN     20
#define URL_LOGIN_SIZE_MAX 256
/* A longer random user name is a token. Sentry's addresses, which are public, have one of this size. */
#define URL_USER_SIZE_MAX 32

/* A token is its prefix, and then letters, digits and the `others`. The first row that fits counts. */
static const struct token_format {
    char prefix[28];
    const char *others;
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

/*
 * Further prefixes, which count only before a random text. A prefix in lower case before a long text in both
 * cases needs no entry: st_value_is_secret() knows that shape.
 */
static const char key_prefixes[][12] = {
    "1//0",    "ABSK",      "AKCp",       "AKID",     "AQ.",      "ATATT",   "ATBB",   "ATCTT",
    "BBDC-",   "CCIPAT_",   "CFPAT-",     "EAA",      "HRKU-",    "LTAI",    "NRAK-",  "PMAK-",
    "am_",     "api_org_",  "bb_live_",   "bkua_",    "brv_",     "dapi",    "dckr_",  "doo_v1_",
    "dor_v1_", "dp.",       "dt0c01.",    "exa_",     "eyJrIjoi", "fal_",    "fc-",    "fw_",
    "glcbt-",  "gldt-",     "gloas-",     "glptt-",   "glrt-",    "glsa_",   "hsk-",   "hvb.",
    "hvs.",    "lsv2_",     "mem0_",      "pat-eu1-", "pat-na1-", "pscale_", "pul-",   "r8_",
    "rk_",     "rubygems_", "sb_secret_", "sbp_",     "sgp_",     "shpat_",  "shpca_", "shppa_",
    "shpss_",  "sk-",       "sk_",        "sl.",      "sntry",    "sq0",     "squ_",   "syt_",
    "tskey-",  "whsec_",    "xkeysib-",   "xoxc-",    "xoxe",     "xoxr-"};

static const struct st_found_secret none = {0};

static struct st_str front(struct st_str text, bool (*is_part)(char))
{
    size_t size = 0;
    while (size < text.n && is_part(text.p[size]))
        size++;
    return (struct st_str){text.p, size};
}

static bool is_base64(char c)
{
    return st_is_alphanumeric(c) || c == '+' || c == '/';
}

static bool is_hex(char c)
{
    return st_is_digit(c) || (c >= 'a' && c <= 'f');
}

/* --- known prefixes --------------------------------------------------------------------------- */

/* A placeholder has its text, but no kind. */
static struct st_found_secret token_at(struct st_str text, const struct token_format *format)
{
    struct st_str body = text;
    if (!st_take_text(&body, format->prefix))
        return none;

    size_t size = 0, end = format->size_max != 0 ? format->size_max + 1 : body.n;
    for (; size < body.n && size < end; size++)
        if (!st_is_alphanumeric(body.p[size]) && strchr(format->others, body.p[size]) == NULL)
            break;
    if (size < format->size_min || (format->size_max != 0 && size > format->size_max))
        return none;

    bool is_placeholder = st_value_is_placeholder((struct st_str){body.p, size});
    return (struct st_found_secret){is_placeholder ? NULL : format->kind,
                                    .text = {text.p, text.n - body.n + size}};
}

/* The number of the bot in Base64, six characters for a time, and a signature. */
static bool is_discord_token(struct st_str value)
{
    struct st_str rest = value;
    struct st_str bot = st_take_until(&rest, '.'), time = st_take_until(&rest, '.');
    return value.p[0] >= 'M' && value.p[0] <= 'O' && bot.n >= 23 && bot.n <= 28 && time.n == 6 &&
           rest.n >= 27;
}

/* These keys have no prefix that would be rare enough by itself. */
static bool has_vendor_mark(struct st_str value)
{
    bool is_of_azure = st_text_find(value, "8Q~") != NULL;
    bool is_of_terraform = st_text_find(value, ".atlasv1.") != NULL;
    bool is_of_airtable = value.n == 82 && st_text_starts(value, "pat") && value.p[17] == '.';
    bool is_of_mailgun = value.n == 36 && st_text_starts(value, "key-") &&
                         front(st_text_from(value, 4), is_hex).n == 32;
    bool is_of_mailchimp = (value.n == 36 || value.n == 37) && front(value, is_hex).n == 32 &&
                           st_text_starts(st_text_from(value, 32), "-us") &&
                           st_is_digit(value.p[35]);
    return is_of_azure || is_of_terraform || is_of_airtable || is_of_mailgun || is_of_mailchimp;
}

/* The kind of secret that the form of a whole value suggests, or NULL. */
static const char *kind_by_form(struct st_str value)
{
    if (st_text_starts(value, "eyJ") && memchr(value.p, '.', value.n) != NULL)
        return "a JSON Web Token";
    if (is_discord_token(value))
        return "a Discord bot token";

    if (has_vendor_mark(value))
        return "an API key";

    /* Among the many lines of an attachment, some begin with a prefix by chance. */
    if ((value.n == 64 || value.n == 76) && front(value, is_base64).n == value.n)
        return NULL;
    for (size_t i = 0; i < sizeof key_prefixes / sizeof *key_prefixes; i++)
        if (value.p[0] == key_prefixes[i][0] && st_text_starts(value, key_prefixes[i]))
            return "an API key";
    return NULL;
}

/* A token of the table may also be a part of a path or a name. */
static struct st_found_secret token_within(struct st_str value)
{
    while (value.n >= TOKEN_SIZE_MIN) {
        struct st_found_secret token = none;
        for (size_t i = 0; i < sizeof token_formats / sizeof *token_formats && token.text.n == 0;
             i++)
            if (memcmp(value.p, token_formats[i].prefix, 2) == 0)
                token = token_at(value, &token_formats[i]);
        if (token.kind != NULL)
            return token;

        size_t size = token.text.n > 0 ? token.text.n : front(value, st_is_alphanumeric).n;
        value = st_text_from(value, size > 0 ? size : 1);
    }
    return none;
}

/* --- one field -------------------------------------------------------------------------------- */

static bool ends_with(struct st_str text, struct st_str end)
{
    return text.n >= end.n && st_str_equal(st_text_from(text, text.n - end.n), end);
}

/* A value is a run of token characters. */
static struct st_found_secret secret_in_value(struct st_str before, struct st_str value)
{
    /* A signed link names the key that has signed it, but does not contain its secret half. */
    if (ends_with(before, ST_STR("Amz-Credential=")) ||
        ends_with(before, ST_STR("AWSAccessKeyId=")))
        return none;

    struct st_found_secret token = token_within(value);
    if (token.kind != NULL)
        return token;

    if (ends_with(value, ST_STR(".")) && !ends_with(value, ST_STR("...")))
        value.n--; /* it ends a sentence */
    const char *kind = value.n >= TOKEN_SIZE_MIN ? kind_by_form(value) : NULL;
    if (kind != NULL && st_value_is_random(value))
        return (struct st_found_secret){kind, .text = value};
    if (st_value_is_secret(before, value))
        return (struct st_found_secret){ST_SECRET_BY_SHAPE, .text = value};
    return none;
}

/* The text begins with "://", which "USER:PASSWORD@" or "TOKEN@" may follow. */
static struct st_found_secret url_password_at(struct st_str text)
{
    struct st_str rest = st_text_cut(st_text_from(text, strlen("://")), URL_LOGIN_SIZE_MAX);
    struct st_str token = front(rest, st_is_alphanumeric), after = st_text_from(rest, token.n);
    bool is_user = st_text_starts(after, "@") || st_text_starts(after, ":x-oauth-basic@");
    if (is_user && token.n > URL_USER_SIZE_MAX && st_value_is_random(token))
        return (struct st_found_secret){"a token in a URL", .text = token};

    struct st_str user = st_take_until(&rest, ':');
    struct st_str after_port = st_text_from(rest, front(rest, st_is_digit).n);
    bool has_port = after_port.n < rest.n && front(after_port, st_is_alphanumeric).n == 0;
    const char *at = st_text_find(rest, "@");
    if (at == NULL || has_port || st_text_find(user, "/") != NULL || st_text_starts(user, "["))
        return none;

    /* The password may contain "@" and "/". The host contains neither. */
    for (const char *p = at; p < rest.p + rest.n && *p != '/'; p++)
        at = *p == '@' ? p : at;
    struct st_str password = {rest.p, (size_t)(at - rest.p)};
    if (st_str_equal(password, user) || !st_url_password_is_real(password))
        return none;
    return (struct st_found_secret){"a password in a URL", .text = password};
}

static struct st_found_secret secret_at(struct st_str before, struct st_str text,
                                        struct st_str value)
{
    if (value.n > 0)
        return secret_in_value(before, value);
    if (st_text_starts(text, "://"))
        return url_password_at(text);
    bool follows_number = before.n > 0 && st_is_digit(before.p[before.n - 1]);
    return follows_number ? token_at(text, &telegram_format) : none;
}

/* The result points into the field. */
static struct st_found_secret secret_in_field(const struct st_field_reader *r)
{
    for (struct st_str text = r->field; text.n >= ST_FIELD_SIZE_MIN;) {
        struct st_str before = st_field_context(r, text.p);
        struct st_str value = front(text, st_is_token_character);
        struct st_found_secret secret = secret_at(before, text, value);
        if (secret.kind != NULL)
            return secret;
        text = st_text_from(text, value.n > 0 ? value.n : 1);
    }

    /* A password may have any punctuation. So it fills the field, or what follows "NAME=" in it. */
    struct st_str password = r->field, rest = r->field;
    for (int tries = 0; tries < 2; tries++, password = rest) {
        if (st_value_is_password(st_field_context(r, password.p), password))
            return (struct st_found_secret){"a password", password, .is_password = true};
        (void)st_take_until(&rest, '=');
    }
    return none;
}

/* --- private keys ----------------------------------------------------------------------------- */

/* If the field ends the first line of a private key, returns the bytes after that line. */
static struct st_str after_key_header(const struct st_field_reader *r)
{
    struct st_str rest = r->field, before = st_field_context(r, r->field.p);
    bool is_header =
        (st_take_text(&rest, "KEY-----") && ends_with(before, ST_STR("PRIVATE "))) ||
        (st_take_text(&rest, "BLOCK-----") && ends_with(before, ST_STR("PRIVATE KEY ")));
    struct st_str near =
        st_text_from(before, before.n > KEY_HEADER_SIZE_MAX ? before.n - KEY_HEADER_SIZE_MAX : 0);
    if (!is_header || st_text_find(near, "-----BEGIN ") == NULL)
        return ST_STR("");

    struct st_str header = st_field_bytes(r, (struct st_str){r->field.p, r->field.n - rest.n});
    return st_text_from(r->source, (size_t)(header.p - r->source.p) + header.n);
}

/* The lines of Base64 that begin soon in these bytes. A header alone is no secret. */
static struct st_str key_body(struct st_str bytes)
{
    struct st_str body = ST_STR("");
    struct st_field_reader r;
    for (st_fields_begin(&r, bytes); st_fields_next(&r);) {
        struct st_str line = front(r.field, is_base64);
        bool is_cut = st_text_starts(st_text_from(r.field, line.n), "...");
        bool is_near = body.n > 0 || r.source.p - bytes.p <= KEY_HEADERS_SIZE_MAX;
        bool is_body = line.n >= KEY_LINE_SIZE_MIN && front(line, is_hex).n < line.n && !is_cut &&
                       is_near && (body.n > 0 || !st_value_is_placeholder(line));
        if (is_body) {
            struct st_str line_bytes = st_field_bytes(&r, line);
            body = body.n > 0 ? st_text_through(body, line_bytes) : line_bytes;
        }
        if (!is_near || (body.n > 0 && !is_body) || st_text_find(r.field, "-----") != NULL)
            break;
    }
    return body;
}

bool st_secret_next(struct st_str *rest, struct st_found_secret *out)
{
    struct st_field_reader r;
    for (st_fields_begin(&r, *rest); st_fields_next(&r);) {
        *out = secret_in_field(&r);
        if (out->kind != NULL)
            out->text = st_field_bytes(&r, out->text);
        else
            *out =
                (struct st_found_secret){"a private key", .text = key_body(after_key_header(&r))};

        if (out->text.n > 0) {
            (void)st_take_front(rest, (size_t)(out->text.p - rest->p) + out->text.n);
            return true;
        }
    }
    return false;
}

bool st_has_secret(struct st_str text)
{
    return st_secret_next(&text, &(struct st_found_secret){0});
}

void st_secrets_mask(char *text, size_t size)
{
    struct st_str rest = {text, size};
    for (struct st_found_secret secret; st_secret_next(&rest, &secret);) {
        char *found = text + (secret.text.p - text);
        for (size_t i = 0; i < secret.text.n; i++)
            if (found[i] != '\0' && found[i] != '\n')
                found[i] = '*';
    }
}
