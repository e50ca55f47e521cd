/* test_git_ssh.c - which of the user's settings allow SSH multiplexing, and where its sockets may lie. */
#include "base/git/git_address.h"
#include "base/git/git_ssh_settings.h"
#include "base/os/this_process.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdint.h>
#include <stdlib.h>
#include <unistd.h>

#include <cmocka.h>

static void test_only_openssh_gets_our_options(void **state)
{
    static const struct {
        const char *command, *variant;
        enum st_ssh_program program;
    } rows[] = {
        {"ssh", "", ST_SSH_OPENSSH},
        {" ssh -i ~/.ssh/strata", "auto", ST_SSH_OPENSSH},
        {"/usr/bin/ssh -p 2", "", ST_SSH_OPENSSH},
        {"'/opt/my tools/ssh' -4", "", ST_SSH_OPENSSH},
        {"\"$HOME/bin/ssh\"", "", ST_SSH_OPENSSH},
        {"my-wrapper", "ssh", ST_SSH_OPENSSH},
        {"my-wrapper", "", ST_SSH_UNKNOWN},
        {"ssh", "simple", ST_SSH_OTHER},
        {"ssh.exe", "", ST_SSH_UNKNOWN},
        {"tailscale ssh", "", ST_SSH_UNKNOWN},
        {"plink -i /keys/ssh", "", ST_SSH_OTHER},
        {"TortoisePlink.exe", "", ST_SSH_OTHER},
        {"", "", ST_SSH_UNKNOWN},
    };
    (void)state;
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++)
        if (st_ssh_program_of(st_str_of(rows[i].command), st_str_of(rows[i].variant)) !=
            rows[i].program)
            fail_msg("%s, with the variant '%s'", rows[i].command, rows[i].variant);
}

static void test_an_explicit_no_counts_in_each_spelling(void **state)
{
    static const char *const forbidding[] = {"ControlPath none", "Host a\r\n\tcontrolmaster=No\r\n",
                                             "CONTROLPATH = \"none\" # slow\n",
                                             "ControlMaster false"};
    static const char *const allowing[] = {"", "ControlPath", "# ControlMaster no\n",
                                           "ControlPersist no",
                                           "ControlMaster auto\nControlPath none-%C\n"};
    (void)state;
    for (size_t i = 0; i < sizeof forbidding / sizeof *forbidding; i++)
        assert_true(st_ssh_config_forbids_multiplexing(st_str_of(forbidding[i])));
    for (size_t i = 0; i < sizeof allowing / sizeof *allowing; i++)
        assert_false(st_ssh_config_forbids_multiplexing(st_str_of(allowing[i])));
}

static void test_an_address_gives_its_host_and_port(void **state)
{
    static const char *const rows[][3] = {{"box:shop", "box", ""},
                                          {"git@box:a/shop@2", "git@box", ""},
                                          {"ssh://git@box:2222/shop", "git@box", "2222"},
                                          {"git+ssh://[::1]:2/shop", "::1", "2"}};
    struct st_git_ssh_host host;
    (void)state;
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        assert_true(st_git_address_ssh_host(rows[i][0], &host));
        assert_string_equal(host.destination, rows[i][1]);
        assert_string_equal(host.port, rows[i][2]);
    }
    assert_false(st_git_address_ssh_host("https://box/shop", &host));
    assert_false(st_git_address_ssh_host("gcrypt::git@box:shop", &host));
}

static void test_a_folder_that_others_can_enter_is_refused(void **state)
{
    char top[] = "/tmp/strata-private-XXXXXX";
    (void)state;
    assert_non_null(mkdtemp(top));
    struct st_pathname folder = st_path_in(top, "sockets");
    assert_true(st_private_directory_make(folder.text));

    struct st_pathname alias = st_path_in(top, "link");
    assert_true(st_link_make(alias.text, folder.text));
    assert_false(st_private_directory_make(alias.text));

    assert_true(st_file_set_mode(folder.text, 0710));
    assert_false(st_private_directory_make(folder.text));

    /* Only root can give it away. */
    assert_true(st_file_set_mode(folder.text, 0700));
    if (chown(folder.text, geteuid() + 1, getegid()) == 0)
        assert_false(st_private_directory_make(folder.text));
    st_tree_remove(top);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_only_openssh_gets_our_options),
        cmocka_unit_test(test_an_explicit_no_counts_in_each_spelling),
        cmocka_unit_test(test_an_address_gives_its_host_and_port),
        cmocka_unit_test(test_a_folder_that_others_can_enter_is_refused),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
