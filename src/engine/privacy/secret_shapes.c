/* secret_shapes.c - see secret_shapes.h. docs/reference/secret-screen.md gives the measured rates. */
#include "engine/privacy/secret_shapes.h"

#include "base/util/text_scan.h"
#include "engine/privacy/file_names.h"
#include "engine/privacy/secret_fields.h"

/* Sizes in characters. Shorter random values are mostly ids. */
#define SECRET_SIZE_MIN   20
#define PASSWORD_SIZE_MIN 10
#define PASSWORD_SIZE_MAX 128
/* After an unknown prefix, or far from its label. The ids of APIs, such as msg_..., have up to 29. */
#define LONG_SIZE_MIN 32
/* Longer ones are mostly pictures and certificates. */
#define KEY_SIZE_MAX 256
/* How many words may stand between a label and its value: "key for the staging server is". */
#define NEAR_DISTANCE_MAX 5
/* The same for a clear label and a long value, as from the head of a table to its first row. */
#define FAR_DISTANCE_MAX 12

#define PICTURE_LINKS                                                                              \
    "*.png?* *.jpg?* *.jpeg?* *.gif?* *.webp?* *.svg?* *.avif?* //lh*.googleusercontent.com/*"

#define PICTURE_PARAMETERS "*?key= *&key= *&amp;key= *?token= *&token= *&amp;token="

#define WORDS(...)     ((const char *const[]){__VA_ARGS__, NULL})
#define PASSWORD_WORDS WORDS("password", "passwd", "pwd", "passphrase", "pgpassword")

static bool has_part(struct st_str text, const char *const *parts)
{
    while (*parts != NULL && st_text_find(text, *parts) == NULL)
        parts++;
    return *parts != NULL;
}

static bool has_prefix(struct st_str text, const char *const *prefixes)
{
    while (*prefixes != NULL && !st_text_starts(text, *prefixes))
        prefixes++;
    return *prefixes != NULL;
}

static bool has_character(struct st_str text, const char *characters)
{
    while (*characters != '\0' && (text.n == 0 || memchr(text.p, *characters, text.n) == NULL))
        characters++;
    return *characters != '\0';
}

/* --- the characters --------------------------------------------------------------------------- */

static bool is_letter(char c)
{
    return st_is_lower(c) || st_is_upper(c);
}

/* Takes the last word off the text, with the gap after it. "getAPIKey2" has "get", "API" and "Key". */
static struct st_str take_last_word(struct st_str *text, struct st_str *gap)
{
    size_t end = text->n;
    while (end > 0 && !is_letter(text->p[end - 1]))
        end--;
    size_t start = end;
    while (start > 0 && st_is_lower(text->p[start - 1]))
        start--;
    size_t capitals_max = start < end ? 1 : end;
    for (; capitals_max > 0 && start > 0 && st_is_upper(text->p[start - 1]); capitals_max--)
        start--;

    *gap = (struct st_str){text->p + end, text->n - end};
    text->n = start;
    return (struct st_str){text->p + start, end - start};
}

/* It has vowels and consonants, no five consonants in a row, no q or z, and a letter that is no hex digit. */
static bool is_pronounceable(struct st_str word)
{
    size_t vowels = 0, consonants_in_row = 0;
    bool is_hex = true;
    for (size_t i = 0; i < word.n && consonants_in_row < 5; i++) {
        char c = (char)(word.p[i] | 0x20);
        bool is_vowel = c == 'a' || c == 'e' || c == 'i' || c == 'o' || c == 'u' || c == 'y';
        vowels += is_vowel;
        consonants_in_row = is_vowel ? 0 : consonants_in_row + 1;
        is_hex &= c <= 'f';
        if (c == 'q' || c == 'z')
            return false;
    }
    return word.n >= 3 && vowels > 0 && vowels < word.n && consonants_in_row < 5 && !is_hex;
}

struct shape {
    size_t size; /* letters and digits */
    size_t letters;
    size_t word_letters; /* in pronounceable words */
    size_t slashes;
    size_t changes;     /* between a letter and a digit, or from lower to upper case */
    size_t longest_run; /* of letters and digits */
    bool is_mixed_case;
};

static struct shape shape_of(struct st_str value)
{
    struct shape shape = {0};
    bool has_lower = false, has_upper = false;
    for (size_t i = 0, run = 0; i < value.n; i++) {
        char c = value.p[i];
        run = st_is_alphanumeric(c) ? run + 1 : 0;
        shape.size += run > 0;
        shape.letters += is_letter(c);
        shape.slashes += c == '/';
        shape.longest_run = run > shape.longest_run ? run : shape.longest_run;
        shape.changes += run > 1 && (st_is_digit(c) != st_is_digit(value.p[i - 1]) ||
                                     (st_is_upper(c) && st_is_lower(value.p[i - 1])));
        has_lower |= st_is_lower(c);
        has_upper |= st_is_upper(c);
    }
    shape.is_mixed_case = has_lower && has_upper;

    for (struct st_str gap; value.n > 0;) {
        struct st_str word = take_last_word(&value, &gap);
        bool is_stray_capitals = has_lower && word.n > 0 && st_is_upper(word.p[word.n - 1]);
        shape.word_letters += is_pronounceable(word) && !is_stray_capitals ? word.n : 0;
    }
    return shape;
}

/* An identifier has a word for each change. Random text has a change about every second character. */
static bool is_plain_words(struct shape shape)
{
    return 3 * shape.word_letters > 2 * shape.letters && shape.word_letters > 4 * shape.changes;
}

/* The last three are from the manuals of jwt.io, of HTTP's basic authentication, and of Stripe. */
static bool is_marked_as_example(struct st_str value)
{
    return has_part(value,
                    WORDS("xxxxx", "XXXXX", "...", "your", "Your", "YOUR", "example", "Example",
                          "EXAMPLE", "SflKxwRJSMeKKF2QT4", "cGFzc3dvcmQ", "4eC39HqLyjWDarjt"));
}

/* People who make up a value count. */
static bool is_typed(struct st_str value)
{
    return has_part(value, WORDS("123456", "abcdef", "ABCDEF", "abc123", "ABC123"));
}

bool st_value_is_placeholder(struct st_str value)
{
    /* Much of a run of random letters can be pronounced by chance, and all of a short one, as in AWS's keys. */
    struct shape shape = shape_of(value);
    bool may_be_chance = shape.longest_run == value.n &&
                         (value.n < SECRET_SIZE_MIN || 8 * shape.word_letters < 7 * shape.letters);
    return (is_plain_words(shape) && !may_be_chance) || is_marked_as_example(value);
}

static bool is_random(struct st_str value, struct shape shape)
{
    bool changes_often = shape.changes >= 3 && 8 * shape.changes >= shape.size;
    bool has_many_words =
        2 * shape.word_letters > shape.size && shape.word_letters > 3 * shape.changes;
    return changes_often && shape.longest_run >= 8 && !has_many_words &&
           !is_marked_as_example(value) && !is_typed(value);
}

bool st_value_is_random(struct st_str value)
{
    return is_random(value, shape_of(value));
}

/* A commit hash, a SHA-256 or a UUID, perhaps after a name: "deploy-HASH". Some keys look so too. */
static bool ends_with_digest(struct st_str value)
{
    size_t digits = 0;
    for (; digits < value.n; digits++) {
        char c = (char)(value.p[value.n - 1 - digits] | 0x20);
        if (!st_is_digit(c) && (c < 'a' || c > 'f'))
            break;
    }
    bool is_uuid = digits == 12 && value.n >= 36 && value.p[value.n - 28] == '-';
    return is_uuid || digits == 40 || digits == 64;
}

/* A path, a file's name, a checksum, a public key, or the address of an Ethereum token. */
static bool is_public(struct st_str value, struct shape shape)
{
    bool is_base64 =
        shape.is_mixed_case && !has_character(value, ".-") && 12 * shape.slashes <= value.n;
    if (shape.slashes > 0 && !is_base64)
        return true;

    struct st_str name = value, gap;
    struct st_str last = take_last_word(&name, &gap);
    bool has_extension =
        last.n >= 2 && last.n <= 4 && gap.n <= 1 && name.n > 0 && name.p[name.n - 1] == '.';
    return has_extension || (value.n == 42 && st_text_starts(value, "0x")) ||
           has_prefix(value, WORDS("sha1-", "sha256-", "sha384-", "sha512-", "pk_", "pk-", "pub",
                                   "phc_", "age1", "AAAAB3Nza", "AAAAC3Nza", "AAAAE2Vj"));
}

/* As most services now issue them: lower-case words, and then a long random text in both cases. */
static bool is_prefixed_token(struct st_str value)
{
    size_t prefix_size = 0;
    for (size_t i = 0; i < value.n && st_is_lower(value.p[0]); i++) {
        char c = value.p[i];
        if (i >= 2 && (c == '_' || c == '-'))
            prefix_size = i + 1;
        else if (!st_is_lower(c) && !st_is_digit(c))
            break;
    }
    struct st_str body = st_text_from(value, prefix_size);
    if (prefix_size == 0 || body.n < LONG_SIZE_MIN)
        return false;

    struct shape shape = shape_of(body);
    return shape.is_mixed_case && 2 * shape.longest_run >= LONG_SIZE_MIN &&
           4 * shape.changes >= shape.size;
}

/* --- the words before a value ----------------------------------------------------------------- */

enum label {
    LABEL_NONE,
    LABEL_VAGUE, /* it often stands before a digest that is no secret: "tests pass: HASH" */
    LABEL_CLEAR,
};

static enum label label_of(struct st_str before, struct st_str word)
{
    if (st_text_is_one_of(word, PASSWORD_WORDS))
        return LABEL_CLEAR;
    if (st_text_is_one_of(word, WORDS("secret", "secrets", "credential", "credentials", "bearer",
                                      "authorization", "apikey", "apitoken", "authtoken",
                                      "accesstoken", "accesskey", "secretkey", "appsecret")))
        return LABEL_CLEAR;
    if (st_text_is_one_of(word, WORDS("pass", "auth", "pat", "cookie")))
        return st_is_upper(word.p[1]) ? LABEL_CLEAR : LABEL_VAGUE;

    bool is_token = st_text_is_one_of(word, WORDS("token", "tokens"));
    if (!is_token && !st_text_is_one_of(word, WORDS("key", "keys")))
        return LABEL_NONE;

    struct st_str gap, kind = take_last_word(&before, &gap);
    if (st_text_trim(gap, " _-").n > 0)
        kind.n = 0; /* that word is of another phrase */
    if (st_text_is_one_of(kind,
                          WORDS("public", "pub", "publishable", "site", "host", "ssh", "gpg", "pgp",
                                "cache", "restore", "idempotency", "once", "dedup", "dedupe", "op",
                                "primary", "foreign", "partition", "sort", "row", "object", "file",
                                "item", "page", "next", "sync", "continuation", "pagination",
                                "fencing", "lock", "doc", "docx", "document", "folder", "sheet",
                                "spreadsheet", "obj", "parent")))
        return LABEL_NONE;

    /* A wiki's pages have such ids. But a node's key is a secret, and so is a variable such as NODE_TOKEN. */
    if (is_token && !st_is_upper(word.p[1]) && st_text_is_one_of(kind, WORDS("node", "wiki")))
        return LABEL_NONE;

    bool is_of_variable = st_is_upper(word.p[1]) && st_str_equal(gap, ST_STR("_"));
    bool is_of_login = st_text_is_one_of(kind, WORDS("api", "secret", "private", "access", "auth",
                                                     "app", "admin", "master", "encryption"));
    return is_token || is_of_variable || is_of_login ? LABEL_CLEAR : LABEL_VAGUE;
}

/* After a label or before a value, such a word says that the value is something else. Go's checksums follow "h1". */
static bool names_other_thing(struct st_str word)
{
    return st_text_is_one_of(word, WORDS("id", "ids", "uuid", "sid", "name", "file", "path", "url",
                                         "hash", "sha", "md", "h", "digest", "checksum",
                                         "fingerprint", "commit", "version", "address", "request",
                                         "session", "image", "public", "ssh", "mint", "contract"));
}

/* Whether the punctuation between a word and a value shows that the word does not name the value. */
static bool separates(struct st_str gap, const char *separators)
{
    const char *line_end = st_text_find(gap, "\n");
    if (line_end == NULL || has_character(gap, separators))
        return has_character(gap, separators);

    struct st_str rest_of_line =
        st_text_trim((struct st_str){gap.p, (size_t)(line_end - gap.p)}, " \r*\"'");
    return !st_str_equal(rest_of_line, ST_STR(":")) && !st_text_starts(gap, " =");
}

/* Takes the last run of token characters off the text, with the gap after it. */
static struct st_str take_last_run(struct st_str *text)
{
    while (text->n > 0 && !st_is_token_character(text->p[text->n - 1]))
        text->n--;
    size_t end = text->n;
    while (text->n > 0 && st_is_token_character(text->p[text->n - 1]))
        text->n--;
    return (struct st_str){text->p + text->n, end - text->n};
}

/* "curl -u NAME:" */
static bool ends_with_login(struct st_str before)
{
    if (before.n == 0 || before.p[before.n - 1] != ':')
        return false;
    while (before.n > 0 && before.p[before.n - 1] > ' ')
        before.n--;
    struct st_str option = take_last_run(&before);
    return st_str_equal(option, ST_STR("-u")) || st_str_equal(option, ST_STR("--user"));
}

/* "Cookie: theme=dark; session=" */
static bool ends_with_session_cookie(struct st_str before)
{
    struct st_str line = st_take_last(&before, '\n');
    return st_name_is_one_of(line, "*cookie:*sess*= *cookie:*sid=");
}

/* "https://host/chart.png?token=": each reader of the page gets such a link, and it opens only that picture. */
static bool is_in_picture_link(struct st_str before)
{
    struct st_str line = st_take_last(&before, '\n');
    struct st_str link = st_take_last(&line, ':');
    if (!st_text_starts(link, "//") || has_character(link, " \"')>,|"))
        return false;
    if (st_name_is_one_of(link, PICTURE_LINKS))
        return true;

    /* Markdown has "![TEXT](LINK)". */
    struct st_str text = st_take_last(&line, '[');
    return st_name_is_one_of(text, "*](http *](https") && st_name_is_one_of(line, "*!") &&
           !has_character(text, ")");
}

/* Whether a clear label names the value directly: "token is ", "API_KEY_PROD=". */
static bool is_named(struct st_str before)
{
    if (ends_with_login(before) || ends_with_session_cookie(before))
        return true;

    struct st_str gap, word = take_last_word(&before, &gap);
    if (separates(gap, "{};(,@#"))
        return false;
    if (st_text_is_one_of(word, WORDS("is", "to", "value", "basic", "bot")))
        word = take_last_word(&before, &gap);

    while (label_of(before, word) == LABEL_NONE) {
        if (names_other_thing(word))
            return false;
        word = take_last_word(&before, &gap);
        bool is_same_variable =
            st_str_equal(gap, ST_STR("_")) && word.n > 0 && st_is_upper(word.p[word.n - 1]);
        if (!is_same_variable)
            return false;
    }
    return label_of(before, word) == LABEL_CLEAR;
}

/* The text after the last random value. A label before that value is taken, and one within it is chance. */
static struct st_str after_last_value(struct st_str text)
{
    for (struct st_str rest = text; rest.n > 0;) {
        struct st_str run = take_last_run(&rest);
        if (run.n >= SECRET_SIZE_MIN && st_value_is_random(run))
            return st_text_from(text, rest.n + run.n);
    }
    return text;
}

/* The less a value looks like a key, the closer its label must be. */
static int distance_max_of(struct st_str value, struct shape shape)
{
    if (value.n > KEY_SIZE_MAX)
        return 0;
    if (value.n >= LONG_SIZE_MIN)
        return FAR_DISTANCE_MAX;
    bool may_be_identifier = 5 * shape.changes < shape.size;
    return may_be_identifier ? 1 : NEAR_DISTANCE_MAX;
}

/* Whether a label stands shortly before a value, in whatever syntax. */
static bool is_near_label(struct st_str before, int distance_max)
{
    struct st_str next = ST_STR("");
    before = after_last_value(before);
    for (int distance = 0; distance <= distance_max && before.n > 0; distance++) {
        struct st_str gap, word = take_last_word(&before, &gap);
        if (distance == 0 && names_other_thing(word))
            return false;

        enum label label = label_of(before, word);
        bool is_in_reach =
            label == LABEL_CLEAR || (label == LABEL_VAGUE && distance <= NEAR_DISTANCE_MAX);
        bool is_qualified = st_text_trim(gap, " _-").n == 0 && names_other_thing(next);
        next = word;
        if (!is_in_reach || is_qualified)
            continue;

        /* "tokens=512", "keys: {" and "KEY-----" are about something else. */
        bool is_count = has_character(gap, "=:") && has_character(gap, "0123456789");
        bool is_map = label == LABEL_VAGUE && has_character(gap, "{");
        return !is_count && !is_map && !st_text_starts(gap, "-----");
    }
    return false;
}

bool st_value_is_secret(struct st_str before, struct st_str value)
{
    if (value.n < SECRET_SIZE_MIN)
        return false;

    struct shape shape = shape_of(value);
    if (!is_random(value, shape) || is_public(value, shape))
        return false;
    if (is_prefixed_token(value))
        return true;

    if (is_named(before))
        return !st_name_is_one_of(before, PICTURE_PARAMETERS) || !is_in_picture_link(before);
    return !ends_with_digest(value) && is_near_label(before, distance_max_of(value, shape)) &&
           !is_in_picture_link(before);
}

static bool follows_password_word(struct st_str before)
{
    struct st_str gap, word = take_last_word(&before, &gap);
    if (st_text_is_one_of(word, WORDS("is")))
        word = take_last_word(&before, &gap);
    bool is_heading = has_part(gap, WORDS("\n\n", "\n\r\n"));
    return st_text_is_one_of(word, PASSWORD_WORDS) && (is_heading || !separates(gap, "{};"));
}

bool st_value_is_password(struct st_str before, struct st_str value)
{
    if (value.n < PASSWORD_SIZE_MIN || value.n > PASSWORD_SIZE_MAX)
        return false;

    /* Some keys have punctuation too, such as Django's. Code and URLs have other punctuation. */
    bool is_key = value.n >= LONG_SIZE_MIN && has_character(value, "!#%^*@") &&
                  !has_character(value, "./") && is_named(before);
    if (!is_key && !follows_password_word(before))
        return false;

    struct shape shape = shape_of(value);
    bool has_words = is_key ? is_plain_words(shape) : shape.word_letters > 2 * shape.changes;
    return shape.changes >= 3 && !has_words && !is_typed(value) &&
           !has_part(value, WORDS("ssw0rd", "P4ss")) && st_url_password_is_real(value);
}

bool st_url_password_is_real(struct st_str password)
{
    bool is_reference = password.n > 0 && has_character((struct st_str){password.p, 1}, "$%{<[(/~");
    if (password.n < 6 || is_reference || has_part(password, WORDS("${", "{{", "***")))
        return false;

    struct shape shape = shape_of(password);
    bool says_so = has_part(password, WORDS("pass", "Pass", "PASS", "secret", "Secret", "test"));
    bool is_words = is_plain_words(shape) && (shape.changes == 0 || says_so);
    return !is_words && !is_marked_as_example(password) && !is_typed(password);
}
