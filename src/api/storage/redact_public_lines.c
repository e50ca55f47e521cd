/*
 * redact_public_lines.c - finds the lines of a file of secrets that are no secrets.
 *
 * An order removes its lines from all texts for good, also from the key that replaces the leaked one.
 * But a secret that stays is worse. So a line is public only if its form shows that.
 */
#include "api/storage/redact_secret.h"

#include "base/pure/base64.h"
#include "base/util/text_scan.h"

#include <strings.h>

static bool ends_with(struct st_str text, const char *end)
{
    size_t size = strlen(end);
    return text.n >= size && memcmp(text.p + text.n - size, end, size) == 0;
}

/* --- settings --------------------------------------------------------------------------------- */

/* As in the credentials of cloud services and clusters, and in the headers of keys. */
static bool is_public_setting(struct st_str name, struct st_str value)
{
    /* clang-format off */
    static const char *const names[] = {
        "type", "kind", "apiVersion", "version", "region", "output", "host", "hostname", "port",
        "server", "namespace", "project_id", "auth_uri", "token_uri", "universe_domain",
        "auth_provider_x509_cert_url", "Proc-Type", "Comment", "NODE_ENV", "LOG_LEVEL", NULL};
    /* clang-format on */
    static const char *const values[] = {"", "{", "[", "|", "true", "false", "null", NULL};
    bool has_login = memchr(value.p, '@', value.n) != NULL && st_text_find(value, "://") != NULL;
    return st_text_is_one_of(value, values) || (st_text_is_one_of(name, names) && !has_login);
}

static bool is_name(struct st_str word)
{
    for (size_t i = 0; i < word.n; i++) {
        char c = word.p[i];
        bool is_letter = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
        if (!is_letter && strchr("0123456789_-.", c) == NULL)
            return false;
    }
    return word.n > 0;
}

static bool is_structure(struct st_str line)
{
    bool is_section = st_text_starts(line, "[profile ") || st_str_equal(line, ST_STR("[default]"));
    if (is_section || st_text_trim(line, "{}[](),;-=#*` \t").n == 0)
        return true;

    size_t size = 0;
    while (size < line.n && line.p[size] != ':' && line.p[size] != '=')
        size++;
    if (size == line.n)
        return false;

    struct st_str name = st_text_trim((struct st_str){line.p, size}, "\" \t");
    struct st_str value = st_text_trim(st_text_from(line, size + 1), "\"', \t");
    bool may_be_base64 = line.p[size] == '=' && value.n == 0; /* with its padding */
    return is_name(name) && !may_be_base64 && is_public_setting(name, value);
}

/* --- keys ------------------------------------------------------------------------------------- */

static bool is_armor(struct st_str line, const char *word)
{
    struct st_str inside = st_text_trim(line, "- ");
    bool has_dashes = st_text_starts(line, "----") && ends_with(line, "----");
    bool is_one_label = st_text_find(inside, "--") == NULL; /* and not a whole key on one line */
    return has_dashes && is_one_label && st_text_starts(inside, word);
}

static void begin_block(struct st_key_reader *r, struct st_str line)
{
    bool is_published =
        st_text_find(line, "CERTIFICATE") != NULL || st_text_find(line, "PUBLIC KEY") != NULL;
    r->digits = 0;
    r->block = ST_BLOCK_SECRET;
    if (st_text_find(line, "OPENSSH PRIVATE KEY") != NULL)
        r->block = ST_BLOCK_OPENSSH;
    else if (st_text_find(line, "PARAMETERS") != NULL || (is_published && r->has_private_block))
        r->block = ST_BLOCK_PUBLIC;
}

/* Such a key begins with the names of its format and algorithm. It ends with its comment, which is
 * plain text such as ann@desk, and with the padding 1, 2, 3. */
static bool is_openssh_frame(struct st_str line, size_t digits_before)
{
    ST_AUTO(st_buf_release) struct st_buf bytes = st_buf_new();
    const size_t line_size = 70;
    if (digits_before == 0)
        return st_text_starts(line, "b3BlbnNzaC1rZXktdjE") && line.n <= line_size;

    size_t rest_of_group = (4 - digits_before % 4) % 4;
    if (line.n <= rest_of_group)
        return false;

    struct st_str whole_groups = st_text_from(line, rest_of_group);
    (void)st_take_base64(&whole_groups, &bytes);
    for (size_t i = 0; i < bytes.n; i++)
        if ((unsigned char)bytes.p[i] > '~')
            return false;
    return bytes.n > 0 && whole_groups.n == 0;
}

struct st_key_reader st_key_reader_begin(struct st_str value)
{
    return (struct st_key_reader){.has_private_block = st_text_find(value, "PRIVATE KEY") != NULL};
}

bool st_line_is_public(struct st_key_reader *r, struct st_str line)
{
    if (is_armor(line, "BEGIN ")) {
        begin_block(r, line);
        return true;
    }
    if (is_armor(line, "END ")) {
        r->block = ST_BLOCK_NONE;
        return true;
    }

    size_t digits_before = r->digits;
    r->digits += line.n;
    if (r->block == ST_BLOCK_OPENSSH)
        return is_openssh_frame(line, digits_before);
    return r->block == ST_BLOCK_PUBLIC || is_structure(line);
}
