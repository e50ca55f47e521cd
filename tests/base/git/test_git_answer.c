/* test_git_answer.c - what the words of Git and of hosts mean. */
#include "base/git/git_answer.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdint.h>

#include <cmocka.h>

#define REJECTED(why) "To host\n!\t1234:refs/strata/ledger\t[remote rejected] (" why ")\nDone\n"
#define DECLINED      REJECTED("pre-receive hook declined")
#define SENT          "Enumerating objects: 3, done.\nWriting objects: 100% (3/3), done.\n"
#define STATUS(code)                                                                               \
    "fatal: unable to access 'https://host/': The requested URL returned error: " code "\n"
#define RPC(code)                                                                                  \
    SENT "error: RPC failed; HTTP " code " curl 22\nfatal: the remote end hung up unexpectedly\n"
#define SSH(words)                                                                                 \
    words "\nfatal: Could not read from remote repository.\n\nPlease make sure you have the "      \
          "correct access rights\nand the repository exists.\n"

static void test_answers(void **state)
{
    static const struct {
        enum st_git_answer answer;
        const char *report, *errors;
    } rows[] = {
        {ST_GIT_UNCLEAR, "", ""},
        {ST_GIT_UNCLEAR, "", RPC("500") "Everything up-to-date\n"},
        {ST_GIT_UNCLEAR, "", SENT SSH("Permission denied")},
        {ST_GIT_UNCLEAR, "", SENT "remote: notifying the chat: HTTP 403, rate limit\n"},
        {ST_GIT_UNCLEAR, "!\t1:refs/x\t[remote failure] (remote failed to report status)\n", SENT},
        {ST_GIT_UNCLEAR, "", "fatal: bad object refs/strata-ledger/made\n"},
        {ST_GIT_CUT_OFF, "", RPC("504") "remote: try again later\n"},
        {ST_GIT_CUT_OFF, "", SENT "error: RPC failed; curl 56 Recv failure\n"},

        {ST_GIT_UNREACHED, "", "fatal: unable to access 'https://host/': Could not resolve host\n"},
        {ST_GIT_UNREACHED, "",
         "fatal: unable to access 'https://host/': CONNECT tunnel failed, response 403\n"},
        {ST_GIT_UNREACHED, "", STATUS("503")},
        {ST_GIT_UNREACHED, "", SSH("ssh: connect to host host port 22: Permission denied")},
        {ST_GIT_UNREACHED, "", SSH("fatal: '/denied' does not appear to be a git repository")},
        {ST_GIT_UNREACHED, "", SSH("Connection closed by host port 22")},

        {ST_GIT_BUSY, "", STATUS("429")},
        {ST_GIT_BUSY, "", RPC("429")},
        {ST_GIT_BUSY, "", "remote: You have exceeded a secondary Rate Limit.\n" STATUS("403")},
        {ST_GIT_BUSY, "", SSH("ERROR: access denied: too many requests")},
        {ST_GIT_BUSY, REJECTED("Internal Server Error"), SENT},
        {ST_GIT_BUSY, REJECTED("missing necessary objects"), SENT},
        {ST_GIT_BUSY, DECLINED, "remote: Internal API unreachable\n"},

        {ST_GIT_BUSY, REJECTED("Unable to determine this due to timeout"), SENT},
        {ST_GIT_BUSY, DECLINED, "remote: GitLab: Push operation timed out\n"},
        {ST_GIT_BUSY, "", STATUS("504")},
        {ST_GIT_UNREACHED, "", SSH("ssh: connect to host host port 22: Connection timed out")},

        {ST_GIT_LOST_RACE, "!\t1:refs/x\t[rejected] (stale info)\n", ""},
        {ST_GIT_LOST_RACE, REJECTED("cannot lock ref 'refs/x': is at 1 but expected 2"), SENT},
        {ST_GIT_LOST_RACE, REJECTED("failed to update ref"), SENT},
        {ST_GIT_LOST_RACE, REJECTED("incorrect old value provided"), SENT},
        {ST_GIT_LOST_RACE, REJECTED("TF401028: another client has updated it"), SENT},
        {ST_GIT_LOST_RACE, DECLINED, "remote: TF401028: another client has updated it\n"},

        {ST_GIT_NO_LOGIN, "", "fatal: Authentication failed for 'https://host/'\n"},
        {ST_GIT_NO_LOGIN, "",
         "fatal: could not read Username for 'https://host': terminal prompts disabled\n"},
        {ST_GIT_NO_LOGIN, "", RPC("401")},
        {ST_GIT_NO_LOGIN, "", SSH("git@host: Permission denied (publickey).")},
        {ST_GIT_NO_LOGIN, "", SSH("@ " ST_SSH_KEY_CHANGED "! @\r\nHost key verification failed.")},
        {ST_GIT_UNREACHED, "", SSH("@ " ST_SSH_KEY_CHANGED "! @\r\nConnection closed by host")},

        {ST_GIT_FORBIDDEN, "", STATUS("403")},
        {ST_GIT_FORBIDDEN, "", RPC("403")},
        {ST_GIT_FORBIDDEN, "", SSH("ERROR: Permission to a/b.git denied to eve.")},
        {ST_GIT_FORBIDDEN, "", SSH("ERROR: This key is marked as read only.")},
        {ST_GIT_FORBIDDEN, "", SSH("ERROR: Repository not found.")},
        {ST_GIT_FORBIDDEN, "",
         "remote: Repository not found.\nfatal: repository 'https://host/a/' not found\n"},
        {ST_GIT_FORBIDDEN, "", SSH("remote: You are not allowed to push code.")},
        {ST_GIT_FORBIDDEN, "",
         "fatal: remote error: access denied or repository not exported: /a\n"},
        {ST_GIT_FORBIDDEN, REJECTED("TF401027: you need the permission to contribute"), SENT},
        {ST_GIT_FORBIDDEN, REJECTED("deny updating a hidden ref"), SENT},
        {ST_GIT_FORBIDDEN, REJECTED("unpacker error"),
         "remote: error: insufficient permission for adding an object\n"},

        {ST_GIT_DECLINED, DECLINED, SENT},
        {ST_GIT_DECLINED, DECLINED,
         "remote: this secret already exists; remove it, and try again\n"},
        {ST_GIT_DECLINED, REJECTED("VS403702: this author is not allowed"), SENT},

        {ST_GIT_TOO_LARGE, "", RPC("413")},
        {ST_GIT_TOO_LARGE, REJECTED("unpacker error"),
         "remote: fatal: pack exceeds maximum allowed size\n"},

        {ST_GIT_NO_SPACE, DECLINED, "remote: Forgejo: Quota exceeded\n"},
        {ST_GIT_NO_SPACE, "", "remote: quota exceeded\n" RPC("413")},
        {ST_GIT_NO_SPACE, "", SSH("Forgejo: Quota exceeded")},
        {ST_GIT_NO_SPACE, "", "remote: Repository is above its size quota.\n" STATUS("403")},
        {ST_GIT_NO_SPACE, DECLINED,
         "remote: GitLab: this repository has exceeded its size limit\n"},
        {ST_GIT_NO_SPACE, DECLINED, "remote: Your push would cause it to exceed the size limit\n"},
        {ST_GIT_NO_SPACE, DECLINED, "remote: it would exceed the namespace storage limit\n"},
        {ST_GIT_NO_SPACE, DECLINED, "remote: it would exceed the allocated storage\n"},
        {ST_GIT_NO_SPACE, DECLINED, "remote: Repository is over the size limit (4 GB)\n"},
        {ST_GIT_NO_SPACE, DECLINED, "remote: Gitea: repository size limit exceeded\n"},
        {ST_GIT_NO_SPACE, REJECTED("unpacker error"), "remote: fatal: No space left on device\n"},
        {ST_GIT_NO_SPACE, REJECTED("unpacker error"), "remote: write error. Out of diskspace\n"},
        {ST_GIT_UNCLEAR, "", "fatal: write error: No space left on device\n"},
        {ST_GIT_BUSY, DECLINED, "remote: rate limit: quota exceeded\n"},
        {ST_GIT_LOST_RACE, REJECTED("failed to update ref"), "remote: near the storage limit\n"},
    };
    (void)state;
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        enum st_git_answer answer = st_git_answer_of(rows[i].report, rows[i].errors);
        if (answer != rows[i].answer)
            fail_msg("%d, not %d: %s%s", answer, rows[i].answer, rows[i].report, rows[i].errors);
    }
}

static void test_quotations(void **state)
{
    static const struct {
        const char *report, *errors, *quotation;
    } rows[] = {
        {DECLINED,
         SENT "remote: ------\nremote:    a   secret:\033 see https://host/help    \r\nremote: \n"
              "error: failed to push some refs to 'host'\n",
         "[remote rejected] (pre-receive hook declined); it says: a secret: see https://host/help"},
        {"", SSH("ERROR: Permission denied to eve."), "ERROR: Permission denied to eve."},
        {"", "remote: Ask Ann.\n" RPC("403"), "Ask Ann.; error: RPC failed; HTTP 403 curl 22"},
        {"", "", ""},
    };
    char out[100];
    (void)state;
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        st_git_quote_host(rows[i].report, rows[i].errors, out, sizeof out);
        assert_string_equal(out, rows[i].quotation);
    }

    st_git_quote_host("", "remote: ab\xc3\xa4\n", out, 4);
    assert_string_equal(out, "ab");
}

static void test_amounts(void **state)
{
    static const struct {
        const char *errors, *amount;
    } rows[] = {
        {"Writing objects:  9% (1/11)\rWriting objects:  45% (5/11), 3.20 MiB | 1.00 KiB/s\r",
         "3.20 MiB"},
        {"Receiving objects: 100% (9/9), 512 bytes | 2.00 KiB/s, done.\n", "512 bytes"},
        {"Writing objects: 100% (11/11), done.\n", ""},
        {"remote: Writing objects:  45% (5/11), 3.20 MiB | 1.00 KiB/s\r", ""},
        {"", ""},
    };
    (void)state;
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        struct st_str amount = st_git_amount_moved(st_str_of(rows[i].errors));
        assert_true(st_str_equal(amount, st_str_of(rows[i].amount)));
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_answers),
        cmocka_unit_test(test_quotations),
        cmocka_unit_test(test_amounts),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
