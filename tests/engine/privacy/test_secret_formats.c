/*
 * test_secret_formats.c - what the screen takes for a secret, and what it lets pass.
 *
 * The keys are put together at run time, so that no scanner takes this file for a leak. In a row, <a36> stands for
 * 36 made-up characters of the alphabet "a", and the secret that must be found stands between [[ and ]].
 */
#include "base/util/text_scan.h"
#include "engine/privacy/secret_formats.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>

#include <cmocka.h>

#define COUNT(rows) (sizeof(rows) / sizeof *(rows))
#define UUID        "<h8>-<h4>-4<h3>-a<h3>-<h12>"
#define BEGIN(kind) "-----BEGIN " kind "-----"
#define END(kind)   "-----END " kind "-----"

static const char key[] = "an API key", labelled[] = "a key, token or password",
                  in_url[] = "a password in a URL", github[] = "a GitHub token",
                  private_key[] = "a private key", jwt[] = "a JSON Web Token";

static const struct {
    const char *text, *kind;
} secrets[] = {
    /* known prefixes */
    {"[[ghp_<a36>]]", github},
    {"KEY=[[sk-ant-api03-<a93>AA]]", "an Anthropic key"},
    {"use [[sk-<a48>]].", key},
    {"id [[AKIA<U16>]]", "an AWS access key"},
    {"[[AKIA<015>7]]", "an AWS access key"},
    {"[[AKIA"
     "ROBUTANEKILOMESA]]",
     "an AWS access key"},
    {"[[ghp_<036>]]", github},
    {"[[hf_"
     "RobutaneKilomesaWidapoTunefaXKCDPV]]",
     "a Hugging Face token"},
    {"https://api.telegram.org/bot123456789[[:AA<a33>]]/getMe", "a Telegram bot token"},
    {"https://[[hooks.slack.com/services/T<U10>/B<U10>/<a24>]]", "a Slack webhook"},
    {"https://x-access-token@host/a/[[ghs_<a36>]]/b", github},
    {"_[[ghp_<a36>]]_", github},
    {"use [[AQ.Ab8RN6<a44>]].", key},
    {"use [[1//0g<a98>]]", key},
    {"use [[sk-cp-<a119>]]", key},
    {"use [[sk-kimi-<a64>]]", key},
    {"use [[sk-sp-<h32>]]", key},
    {"use [[ABSK<b128>]]", key},
    {"use [[sk_<h48>]]", key},
    {"use [[fc-<h32>]]", key},
    {"use [[sbp_<h40>]]", key},
    {"use [[<a3>8Q~<a34>]]", key},
    {"use [[key-<h32>]]", key},
    {"use [[<h32>-us14]]", key},
    {"use [[MT<a24>.G<a5>.<a38>]]", "a Discord bot token"},
    /* a known format counts after a harmless word, and only a picture's own link is harmless */
    {"doc_token: [[ghp_<a36>]]", github},
    {"![](https://example.org/a.png?token=[[ghp_<a36>]])", github},
    {"![](https://example.org/a.png?key=[[acme_live_<a32>]])", labelled},
    {"![](https://example.org/a.png?api_key=[[<a32>]])", labelled},
    {"[report](https://example.org/report?token=[[<a32>]])", labelled},
    {"[![build](a.svg)](https://example.org/run?token=[[<a32>]])", labelled},
    /* shapes */
    {"use [[nvapi-<a64>]]", labelled},
    {"use [[acme_live_<a32>]]", labelled},
    {"[[eyJ0eXAi<a28>.eyJ<a30>.<a43>]]", jwt},
    {"[[eyJraWQi<a28>.eyJ<a30>]].", jwt},
    {"postgresql://app:[[<a20>]]@db.example.invalid/shop", in_url},
    {"redis://:[[hunter2]]@cache:6379", in_url},
    {"[db](mysql://ann:[[<a6>/#@<a4>]]@db/x), ann@db", in_url},
    {"amqp://ann:[[<a6>%40%2C<a6>]]@mq", in_url},
    /* a word beside the value */
    {"aws_secret_access_key = [[<a20>/<a9>+<a9>]]", labelled},
    {"export DD_API_KEY='[[<h32>]]'\r\n", labelled},
    {"{\"clientSecret\":\"[[<a32>]]\"}", labelled},
    {"SECRET_KEY_BASE=[[<h128>]]", labelled},
    {"API_KEY_PROD=[[<h40>]]", labelled},
    {"HEROKU_KEY=[[" UUID "]]", labelled},
    {"gateway:\n  token:\n    [[<h48>]]\n", labelled},
    {"- name: MAIL_TOKEN\n  value: [[<a24>]]", labelled},
    {"- **Brave key:** `[[BSA<a28>]]`", labelled},
    {"The key for the staging server is [[<a32>]].", labelled},
    {"## API key\r\n\r\n```\r\n[[<a32>]]\r\n```", labelled},
    {"see the page\ntoken: [[<a32>]]", labelled},
    {"| token | [[<h40>]] |", labelled},
    {"curl -H 'Authorization: Bearer [[<h64>]]'", labelled},
    {"curl -H 'Cookie: theme=dark; session=[[<a32>]]'", labelled},
    {"Set-Cookie: sessionid=[[<h32>]]; Path=/", labelled},
    {"Authorization: Basic [[<a30>]]==", labelled},
    {"https://host/v1?q=rain&key=[[<h32>]]&days=3", labelled},
    {"<password>[[<a20>]]</password>", labelled},
    {"wifi password: [[k7#<a4>!<a4>]]", "a password"},
    {"PGPASSWORD=[[<a12>]] psql", "a password"},
    {"curl -u ann@example.invalid:[[<h40>]] https://host", labelled},
    {"https://[[<h40>]]@github.com/a/b", "a token in a URL"},
    {"SECRET_KEY = '[[django-insecure-<a6>!<a6>&(<a8>@*<a9>=<a8>^<a6>]]'", "a password"},
    /* a word shortly before the value */
    {"const apiKey: string = \"[[<a32>]]\";", labelled},
    {"| Service | API key | Owner |\n|---|---|---|\n| Maps | [[<h32>]] | Ann |", labelled},
    {"name,api_key,url,notes,created_at,expires_at\r\nmaps,[[<a32>]],", labelled},
    {"## Grafana token\n[[<a32>]]", labelled},
    {"## API keys\n- Maps: [[<a24>]]", labelled},
    {"* **API Key** (production, read-only): `[[<a32>]]`", labelled},
    {"api_key: >-\n  [[<a32>]]", labelled},
    {"token: [[<a32>]]\nproject: <a32>", labelled},
    /* escapes */
    {"{\"log\": \"one\\n[[ghp_<a36>]]\\n\"}", github},
    {"\"{\\\"token\\\": \\\"[[<a12>\\/<a20>]]\\\"}\"", labelled},
    {"\"postgres:\\/\\/app:[[<a20>]]@db\"", in_url},
    {"\"token\\u003d[[<a32>]]\"", labelled},
    {"\033[1;32m[[ghp_<a36>]]\033[0m", github},
    {"?token%3D[[ghp_<a36>]]", github},
    {"\xe5\xaf\x86\xe9\x92\xa5[[ghp_<a36>]]\xe3\x80\x82", github},
    /* private keys */
    {BEGIN("OPENSSH PRIVATE KEY") "\r\n[[<b70>\r\n<b70>]]\r\n" END("OPENSSH PRIVATE KEY"),
     private_key},
    {BEGIN("PGP PRIVATE KEY BLOCK") "\nVersion: GnuPG v2\n\n[[<b64>]]\n", private_key},
    {BEGIN("RSA PRIVATE KEY") "\nDEK-Info: AES-128-CBC,<h32>\n\n[[<b64>]]\n", private_key},
    {"{\"k\": \"" BEGIN("PRIVATE KEY") "\\n[[<b64>\\n<b64>]]\\n" END("PRIVATE KEY") "\"}",
     private_key},
    {BEGIN("PRIVATE KEY") "[[<b128>]]" END("PRIVATE KEY"), private_key},
    {"[[PuTTY-User-Key-File-<01>]]: ssh-rsa", private_key},
};

static const char *const harmless[] = {
    /* placeholders */
    "ghp_<a8>",
    "ghp_<x36>",
    "ANTHROPIC_API_KEY=sk-ant-api03-<x32>",
    "TAVILY_API_KEY=tvly-dev-<x32>",
    "SLACK_BOT_TOKEN=xoxb-your-slack-bot-token-here",
    "xoxb-paste-the-bot-token-from-slack",
    "ghp_ReplaceThisWithPersonalAccessToken",
    "An id looks like AKIAIOSFODNN7EXAMPLE.",
    "api_key: 1234567890abcdef1234567890abcdef",
    "Bearer eyJhbGciOi<a30>...",
    ("text.startswith(\"" BEGIN("PRIVATE KEY") "\") since <h40>"),
    (BEGIN("RSA PRIVATE KEY") "\nMIIE<a30>...\n" END("RSA PRIVATE KEY") "\n<b64>"),
    "postgres://user:password@localhost:5432/db",
    "postgres://app:${DB_PASSWORD}@db redis://:$PW2@cache https://ann:<password>@host",
    "mysql://root:mypassword1@db amqp://guest1:guest1@mq https://ann:********@host",
    "Log in with the password \"P@ssw0rd123\"",
    /* look-alikes */
    "https://<h32>@o1.ingest.sentry.io/2",
    "The key point is that we met on Monday in room <a32>",
    "task-<a24> AKIA<U17>",
    "sk-learn-is-a-library-for-machine-learning-in-python",
    "https://host:8443/users/@ann1 http://[::1]:80/a@b1 ssh://git@host:22/a1@b",
    "https://bucket/a.png?X-Amz-Credential=AKIA<U16>%2F20260101&X-Amz-Signature=<h64>",
    /* digests and ids */
    "Fixed the token refresh in <h40>.",
    "Rotate the token (<h40>)",
    "<h40> Renew the token\n<h40> Add a test",
    "All tests pass: <h40>",
    "Fix auth: <h40>",
    ("created a token for user " UUID),
    ("{\"key\": \"" UUID "\"}"),
    "key_id=<a24> tokenHash: <a43> secret_name=<a24>",
    "{\"token\": null, \"request\": \"<a24>\"}",
    "{\"keys\": {\n\"<h32>\": 1}}",
    "auth ok tokens=512 trace=<h32>",
    "toolu_01<a22> msg_01<a22> chatcmpl-<a29> resp_<h48>",
    "https://docs.google.com/document/d/1<a43>/edit",
    "token: 0x<h40>",
    /* keys that are no secrets */
    "cache key: <h32>",
    "key: linux-node-<h64>",
    "Idempotency-Key: <a32>",
    "strata once --key deploy-<h40> -- ./deploy",
    "\"nextPageToken\": \"<a48>\"",
    "PublicKey = <b43>=",
    "deploy key: ssh-ed25519 AAAAC3Nza<b59> ann@desk",
    "The key fingerprint is SHA256:<b43>",
    "STRIPE_KEY=pk_live_<a99>",
    (BEGIN("PUBLIC KEY") "\n<b64>\n" END("PUBLIC KEY")),
    /* paths, variables, code and counts */
    "key: /etc/ssl/private/<h32>",
    "key: uploads/2026/<a24>.png",
    "PWD=/tmp/tmp.<a10>",
    "token: ${{ secrets.DEPLOY_TOKEN_2026_V2 }}",
    "apiKey: process.env.OPENAI_API_KEY_V2",
    "secret = base64UrlEncodedSha256Hmac(key)",
    "password = get_password_from_s3v2()",
    "max_tokens: 128000, total tokens: 12345678901234567890123",
    "token model: claude-3-5-sonnet-20241022",
    /* ids that are called tokens */
    "the report has doc_token: <a27>",
    "{\"folderToken\": \"<a27>\"}",
    "spreadsheet_token=<a27>",
    "node_token: <a27>",
    "wiki_token: <a27>",
    "Token mint: <a44>",
    "the token mint is <a44>",
    /* links to pictures */
    "![](https://lh7-rt.googleusercontent.com/docsz/<a70>?key=<a22>)",
    ("https://files.example.org/o/chart.png?alt=media&token=" UUID),
    "<img src=\"https://example.org/a.JPG?w=2&amp;token=<a32>\">",
    "https://example.org/a.webp?refresh_token=<h8>&signature=<a27>",
    "![a chart](https://example.org/render/7?token=<a32>)",
    /* lock files and pictures */
    "\"js-tokens\": {\"integrity\": \"sha512-<b86>==\"}",
    "github.com/a/token v1.2.0 h1:<b43>=",
    "name = \"secret\"\nchecksum = \"<h64>\"",
    "![key](data:image/png;base64,<b20000>)",
    "<b73>Key\r\n<b76>\r\nABSK<b72>\r\n",
};

/* Each alphabet alternates between letters and digits, so even a short value looks random. */
static void add_made_up(struct st_buf *text, char kind, size_t size)
{
    const char *alphabet = "q7Zk2Wm9Tb4Xc8Rv5Nd3Hj6Lp";
    if (kind == 'h')
        alphabet = "3f9a1c7e5b0d8";
    else if (kind == 'U')
        alphabet = "Q7ZK2WM4TB5XC";
    else if (kind == 'b')
        alphabet = "q7Zk2Wm9Tb4+Xc8Rv5Nd3/Hj6Lp";
    else if (kind != 'a')
        alphabet = kind == 'x' ? "x" : "0";
    for (size_t i = 0; i < size; i++)
        st_buf_add_char(text, alphabet[i % strlen(alphabet)]);
}

struct sample {
    struct st_buf text;
    size_t start, end; /* of the secret */
};

static struct sample sample_of(const char *row)
{
    struct sample sample = {.text = st_buf_new()};
    for (struct st_str rest = st_str_of(row); rest.n > 0;) {
        struct st_str after = st_text_from(rest, rest.n > 2 ? 2 : 0);
        uint64_t size;
        if (rest.p[0] == '<' && st_take_digits(&after, 100000, &size) &&
            st_take_text(&after, ">")) {
            add_made_up(&sample.text, rest.p[1], size);
            rest = after;
        } else if (st_take_text(&rest, "[["))
            sample.start = sample.text.n;
        else if (st_take_text(&rest, "]]"))
            sample.end = sample.text.n;
        else
            st_buf_add_str(&sample.text, st_take_front(&rest, 1));
    }
    return sample;
}

/* In UTF-8, and in UTF-16 and UTF-32 of both byte orders. `kind` is NULL for a harmless text. */
static void check_row(const char *row, const char *kind)
{
    static const size_t layouts[][2] = {{1, 0}, {2, 0}, {2, 1}, {4, 0}, {4, 3}};
    struct sample sample = sample_of(row);
    for (size_t k = 0; k < COUNT(layouts); k++) {
        size_t width = layouts[k][0], shift = layouts[k][1];
        char *bytes = calloc(sample.text.n, width);
        assert_non_null(bytes);
        for (size_t at = 0; at < sample.text.n; at++)
            bytes[at * width + shift] = sample.text.p[at];

        struct st_str rest = {bytes, sample.text.n * width};
        struct st_found_secret found;
        bool is_found = st_secret_next(&rest, &found);
        if (strcmp(is_found ? found.kind : "", kind != NULL ? kind : "") != 0)
            fail_msg("layout %zu of %s has %s", k, row, is_found ? found.kind : "no secret");

        bool is_exact = !is_found || (found.text.p == bytes + sample.start * width + shift &&
                                      found.text.n == (sample.end - sample.start - 1) * width + 1);
        if (!is_exact || (is_found && st_secret_next(&rest, &found)))
            fail_msg("layout %zu of %s has another value", k, row);
        free(bytes);
    }
    st_buf_release(&sample.text);
}

static void test_secrets(void **state)
{
    (void)state;
    for (size_t i = 0; i < COUNT(secrets); i++)
        check_row(secrets[i].text, secrets[i].kind);
}

static void test_harmless_texts(void **state)
{
    (void)state;
    for (size_t i = 0; i < COUNT(harmless); i++)
        check_row(harmless[i], NULL);
}

static size_t count_secrets(struct st_str text)
{
    size_t count = 0;
    for (struct st_found_secret found; st_secret_next(&text, &found);)
        count++;
    return count;
}

/* The reader cuts long fields and moves its window. Neither may lose a secret, wherever that stands. */
static void test_each_place_in_a_long_text(void **state)
{
    (void)state;
    static const char *const fillings[] = {"word ", "1,22,"};
    struct sample sample = sample_of(",token=<a32>,ghp_<a36>,");
    for (size_t k = 0; k < COUNT(fillings); k++) {
        ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
        for (size_t size = 0; size < 9000; size += strlen(fillings[k])) {
            st_buf_truncate(&text, size);
            st_buf_add_text(&text, fillings[k]);
            st_buf_add_str(&text, st_buf_str(&sample.text));
            assert_int_equal(count_secrets(st_buf_str(&text)), 2);
        }
    }
    st_buf_release(&sample.text);
}

static void test_neighbours_in_binary_files(void **state)
{
    (void)state;
    struct sample token = sample_of("ghp_<a36>");
    ST_AUTO(st_buf_release) struct st_buf strings = st_buf_new(), wide = st_buf_new();
    st_buf_add(&strings, "HOME=/root", sizeof "HOME=/root");
    st_buf_add_str(&strings, st_buf_str(&token.text));
    assert_int_equal(count_secrets(st_buf_str(&strings)), 1);

    st_buf_add_text(&wide,
                    "\x3a\x4e"); /* a Chinese character in UTF-16, which ends with the byte "N" */
    for (size_t i = 0; i < token.text.n; i++)
        st_buf_add(&wide, (char[]){token.text.p[i], '\0'}, 2);
    assert_int_equal(count_secrets(st_buf_str(&wide)), 1);
    st_buf_release(&token.text);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_secrets),
        cmocka_unit_test(test_harmless_texts),
        cmocka_unit_test(test_each_place_in_a_long_text),
        cmocka_unit_test(test_neighbours_in_binary_files),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
