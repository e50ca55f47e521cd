/* test_unit_text.c - the units for systemd and launchd, and reading their commands back. */
#include "support/file_tools.h"

#include "actions/machine/unit_text.h"
#include "base/util/text_scan.h"

#define ODD_PATH "/home/ann/50% of \"$x\" \\ <a&b>\n\" "

static const enum unit_format formats[] = {UNIT_FORMAT_SYSTEMD, UNIT_FORMAT_LAUNCHD};

static struct st_buf text_of(enum unit_format format, const char *dir)
{
    const struct unit_variable variables[] = {{"PATH", "/bin:/a&b"}, {0}};
    struct unit_description unit = {.title = "Sync",
                                    .name = "strata-sync-1",
                                    .variables = variables,
                                    .argv =
                                        (const char *[]){"/opt/strata", "sync", "--dir", dir, NULL},
                                    .restart_s = 30,
                                    .needed_file = dir,
                                    .log_file = "/log"};
    struct st_buf text = st_buf_new();
    unit_text_write(format, &unit, &text);
    return text;
}

static void assert_command(enum unit_format format, struct st_str text, struct st_str expected)
{
    ST_AUTO(st_buf_release) struct st_buf words = st_buf_new();
    unit_text_read_command(format, text, &words);
    assert_int_equal(words.n, expected.n);
    assert_memory_equal(words.p, expected.p, expected.n);
}

static void test_command_comes_back(void **state)
{
    (void)state;
    for (size_t i = 0; i < 2; i++) {
        ST_AUTO(st_buf_release) struct st_buf text = text_of(formats[i], ODD_PATH);
        assert_command(formats[i], st_buf_str(&text),
                       ST_STR("/opt/strata\0sync\0--dir\0" ODD_PATH "\0"));
    }
}

static void test_units_of_earlier_releases(void **state)
{
    (void)state;
    assert_command(UNIT_FORMAT_SYSTEMD,
                   ST_STR("[Service]\nExecStart=\"/usr/bin/env\" \"PATH=/bin\" \"/s\" \"sync\" \n"
                          "Restart=on-failure\n"),
                   ST_STR("/s\0sync\0"));
    assert_command(UNIT_FORMAT_LAUNCHD,
                   ST_STR("<key>ProgramArguments</key><array>\n  <string>/usr/bin/env</string>\n"
                          "  <string>PATH=/bin</string>\n  <string>/s</string>\n"
                          "  <string>sync</string>\n</array>\n"),
                   ST_STR("/s\0sync\0"));
}

/* A power cut or an editor may leave any start of a unit. */
static void test_each_start_of_a_unit_can_be_read(void **state)
{
    (void)state;
    for (size_t i = 0; i < 2; i++) {
        ST_AUTO(st_buf_release) struct st_buf text = text_of(formats[i], ODD_PATH);
        for (size_t size = 0; size <= text.n; size++) {
            ST_AUTO(st_buf_release) struct st_buf words = st_buf_new();
            unit_text_read_command(formats[i], (struct st_str){text.p, size}, &words);
            assert_true(words.n == 0 || (words.p[0] == '/' && words.p[words.n - 1] == '\0'));
        }
    }
}

static void test_systemd_names_the_program_and_needs_the_state(void **state)
{
    (void)state;
    ST_AUTO(st_buf_release) struct st_buf text = text_of(UNIT_FORMAT_SYSTEMD, "/w");
    assert_non_null(strstr(text.p, "\nSyslogIdentifier=strata\n"));
    assert_non_null(strstr(text.p, "\nExecCondition=\"/bin/sh\" \"-c\" \"test -e \\\"$$0\\\" && "
                                   "test -x \\\"$$1\\\"\" \"/w\" \"/opt/strata\" \n"));
}

static void test_launchd_starts_the_program_itself_also_without_a_desktop(void **state)
{
    (void)state;
    ST_AUTO(st_buf_release) struct st_buf text = text_of(UNIT_FORMAT_LAUNCHD, "/w");
    assert_non_null(strstr(text.p, "<array>\n  <string>/opt/strata</string>\n"));
    assert_non_null(strstr(text.p, "<key>EnvironmentVariables</key><dict>\n"
                                   "<key>PATH</key><string>/bin:/a&amp;b</string>\n</dict>"));
    assert_non_null(strstr(text.p, "<string>Background</string>"));
    assert_non_null(strstr(text.p, "<key>KeepAlive</key><dict><key>PathState</key>"
                                   "<dict><key>/w</key><true/></dict></dict>"));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_command_comes_back),
        cmocka_unit_test(test_units_of_earlier_releases),
        cmocka_unit_test(test_each_start_of_a_unit_can_be_read),
        cmocka_unit_test(test_systemd_names_the_program_and_needs_the_state),
        cmocka_unit_test(test_launchd_starts_the_program_itself_also_without_a_desktop),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
