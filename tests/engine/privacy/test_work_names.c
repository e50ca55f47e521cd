/* test_work_names.c - what the paths of a task's files say. */
#include "engine/privacy/work_names.h"

#include "base/util/text_scan.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>

#include <cmocka.h>

static void expect(bool (*judge)(const char *path), bool wanted, const char *paths)
{
    for (struct st_str rest = st_str_of(paths); rest.n > 0;) {
        char path[100];
        struct st_str word = st_take_until(&rest, ' ');
        (void)snprintf(path, sizeof path, "%.*s", (int)word.n, word.p);
        if (judge(path) != wanted)
            fail_msg("%s is judged wrongly", path);
    }
}

static void test_credentials(void **state)
{
    (void)state;
    expect(st_path_is_credential_file, true,
           ".env api/.env.local prod.env .netrc .aws/credentials id_rsa credentials.json a.p12");
    expect(
        st_path_is_credential_file, false,
        ".env.example .env.dist id_rsa.pub ca.pem secrets.py docs/secrets.md tokens.json env.js");
}

static void test_output(void **state)
{
    (void)state;
    expect(
        st_path_is_output, true,
        "dist/ web/node_modules/a.js build/src/a.c .next/a.js src/generated/a.ts env/bin/a.py a.o");
    expect(st_path_is_output, false, "lib/ web/lib/a.js src/build/a.py builders/a.py build.js");
    expect(st_path_is_output, true, "site/ docs/site/ playwright-report/ storybook-static/a.js");
    expect(st_path_is_output, false, "site/lib/ site/lib/a.js website/");
}

static void test_private_lines(void **state)
{
    (void)state;
    static const struct {
        const char *path, *line;
        bool is_private;
    } rows[] = {
        {".env", "DB_PASSWORD=correcthorse9", true},
        {".env", "export apiKey = 'correcthorse9'", true},
        {".env", "DB=postgres://ann:horse@db/shop", true},
        {"database.yml", "  password: correcthorse9", true},
        {"database.yml", "  password: Y29ycmVjdA==", true},
        {"local.json", "{\"secret\":\"correcthorse9\"}", true},
        {".npmrc", "//host/:_authToken=correcthorse9", true},
        {"master.key",
         "0123456789abcdef"
         "0123456789abcdef",
         true},
        {"sums.txt",
         "0123456789abcdef"
         "0123456789abcdef",
         false},
        {".env", "DB_PASSWORD=sunshine", true},
        {".env", "DB_PASSWORD=Dev!Horse", true},
        {".env", "DB_PASSWORD=admin8472", true},
        {".env", "DB_PASSWORD=13123121", true},
        {".env", "SECRET_KEY_BASE=correcthorse", true},
        {".env", "CACHE_PASSWORD=correcthorse", true},
        {".env", "SMTP_PASSWORD=abcd efgh ijkl mnop", true},
        {".env", "# old password: correcthorse", true},
        {".env", "TOKEN_URL=https://app:horse@host/token", true},
        {".env", "SECRET_URL=https://host/k7Qx2Lm9Zp4Rw8Vt", true},
        {".env", "AUTH_TOKEN_URL=https://auth.shop.com/oauth2/token", false},
        {".env", "CACHE_KEY_PREFIX=shop_staging", false},
        {".env", "TOKEN_EXPIRES_IN=15minutes", false},
        {".env", "POSTGRES_PASSWORD=postgres", false},
        {".env", "DB_PASSWORD=secret # for Docker", false},
        {".env", "DB_PASSWORD=\"password123\"", false},
        {".env", "JWT_SECRET=dev-secret-change-me", false},
        {".env", "API_KEY=<your-api-key>", false},
        {".env", "DB=postgres://shop:shop@localhost:5432/shop", false},
        {".env", "DB=mysql://root:password@localhost/shop", false},
        {".env", "# The API key: ask Ann for one", false},
        {".env", "# Get a key at https://shop.com/keys", false},
        {".env", "DB_PASSWORD=", false},
        {".env", "DB_PASSWORD=${OTHER}", false},
        {".env", "KEYCLOAK_URL=http://localhost:8080", false},
        {"database.yml", "  needs_password: false", false},
        {"database.yml", "  adapter: postgresql", false},
    };
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++)
        if (st_line_is_private(rows[i].path, st_str_of(rows[i].line)) != rows[i].is_private)
            fail_msg("%s is judged wrongly", rows[i].line);
}

static void test_files_with_credentials(void **state)
{
    (void)state;
    static const struct {
        const char *path, *text;
        bool has_credentials;
    } rows[] = {
        {".envrc", "use nix\nexport DB_PASSWORD=correcthorse9\n", true},
        {".envrc.local", "export DB_PASSWORD=correcthorse9", true},
        {"local.yml", "db:\n  password: correcthorse9\n", true},
        {"env.sh", "export DB_PASSWORD=correcthorse9", true},
        {".secrets", "PGPASS=correcthorse9", true},
        {"secrets.sh", "PGPASS=correcthorse9", true},
        {"terraform.tfvars", "db = \"correcthorse9\"", true},
        {".vault_pass", "correcthorse9", true},
        {"token", "0123456789abcdef", true},
        {"passwords.md", "correcthorse9", true},
        {".envrc", "use nix\n", false},
        {".envrc.example", "export DB_PASSWORD=correcthorse9", false},
        {"env.sh", "export PORT=8080", false},
        {"check-secrets.sh", "gitleaks detect", false},
        {"test.sh", "PGPASSWORD=postgres make test", false},
        {"Makefile", "DB_PASSWORD ?= postgres", false},
        {"docker-compose.auth.yml", "  POSTGRES_PASSWORD: postgres", false},
        {"package.json", "  \"jsonwebtoken\": \"^9.0.0\"", false},
        {"CLAUDE.md", "Set DB_PASSWORD=postgres first.", false},
        {"first-pass.md", "Notes", false},
        {"ca.pem", "", false},
    };
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++)
        if (st_file_has_credentials(rows[i].path, st_str_of(rows[i].text)) !=
            rows[i].has_credentials)
            fail_msg("%s with `%s` is judged wrongly", rows[i].path, rows[i].text);
}

static void test_links(void **state)
{
    (void)state;
    assert_true(st_link_leads_out("a", ST_STR("/usr/lib")));
    assert_true(st_link_leads_out("a", ST_STR("../b")));
    assert_true(st_link_leads_out("a/b", ST_STR("./c/../../../d")));
    assert_false(st_link_leads_out("a/b", ST_STR("../c")));
    assert_false(st_link_leads_out("a", ST_STR("..b")));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_credentials),   cmocka_unit_test(test_output),
        cmocka_unit_test(test_private_lines), cmocka_unit_test(test_files_with_credentials),
        cmocka_unit_test(test_links),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
