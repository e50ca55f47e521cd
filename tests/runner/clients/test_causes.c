/* test_causes.c - why a client has failed. Each file of causes/ has the events with which a real client
 * has ended, when mock_model.py had that trouble. With "refused", nothing listened; with "nologin", the
 * client had no key. real_runs.py runs the clients themselves. */
#include "base/os/file_replace.h"
#include "runner/clients/client.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include <cmocka.h>

#define FIXTURE_SIZE_MAX 100000

static const char *fixtures;

static enum job_cause cause_of(const char *events, int exit_status)
{
    struct headless_result r;
    headless_result_begin(&r);
    headless_result_add(&r, st_str_of(events), 0);
    headless_result_end(&r, exit_status);
    headless_result_release(&r);
    assert_true(r.failed);
    return r.cause;
}

/* A file has a line "# TROUBLE EXIT_STATUS" before the events of each run. */
static void expect_cause(const char *client, const char *trouble, enum job_cause expected)
{
    char *text = st_file_read(st_path_in(fixtures, "%s.txt", client).text, FIXTURE_SIZE_MAX, NULL);
    assert_non_null(text);
    char heading[80];
    (void)snprintf(heading, sizeof heading, "\n# %s ", trouble);
    char *events = strstr(text, heading);
    assert_non_null(events);

    int exit_status = (int)strtol(events + strlen(heading), &events, 10);
    char *next = strstr(events, "\n# ");
    if (next != NULL)
        *next = '\0';

    enum job_cause cause = cause_of(events, exit_status);
    free(text);
    if (cause != expected)
        fail_msg("%s, %s: cause %d, not %d", client, trouble, cause, expected);
}

static void expect_of_all(const char *trouble, enum job_cause expected)
{
    for (const struct client *const *client = clients; *client != NULL; client++)
        if ((*client)->add_options != NULL)
            expect_cause((*client)->name, trouble, expected);
}

static void test_a_service_that_is_overloaded_broken_or_out_of_reach(void **state)
{
    (void)state;
    expect_of_all("overload", CAUSE_SERVICE);
    expect_of_all("fault", CAUSE_SERVICE);
    expect_cause("codex", "gateway", CAUSE_SERVICE);
    expect_cause("gemini", "gateway", CAUSE_SERVICE);

    expect_cause("claude", "hang-up", CAUSE_SERVICE);
    expect_cause("codex", "hang-up", CAUSE_SERVICE);
    expect_cause("copilot", "hang-up", CAUSE_SERVICE);
    expect_cause("gemini", "hang-up", CAUSE_SERVICE);

    /* If nothing listens, Codex does not end: it waits for the network. */
    expect_cause("claude", "refused", CAUSE_SERVICE);
    expect_cause("opencode", "refused", CAUSE_SERVICE);
    expect_cause("copilot", "refused", CAUSE_SERVICE);
    expect_cause("gemini", "refused", CAUSE_SERVICE);
}

static void test_a_login_that_is_refused_or_missing(void **state)
{
    (void)state;
    expect_of_all("login", CAUSE_LOGIN);
    expect_of_all("forbidden", CAUSE_LOGIN);
    expect_cause("claude", "nologin", CAUSE_LOGIN);
    expect_cause("codex", "nologin", CAUSE_LOGIN);
}

static void test_a_credit_that_is_spent(void **state)
{
    (void)state;
    expect_of_all("credit", CAUSE_CREDIT);
    expect_of_all("cap", CAUSE_CREDIT);
}

static void test_a_bad_request_is_the_tasks_own_fault(void **state)
{
    (void)state;
    expect_of_all("request", CAUSE_NONE);
}

static void test_only_the_clients_own_last_error_counts(void **state)
{
    (void)state;
    assert_int_equal(cause_of("{\"type\":\"result\",\"is_error\":true,"
                              "\"result\":\"Your credit balance is too low; 529 Overloaded\"}",
                              1),
                     CAUSE_NONE);
    assert_int_equal(
        cause_of("{\"type\":\"assistant\",\"message\":{},\"session_id\":\"s\",\"error\":\"server_"
                 "error\"}\n"
                 "{\"type\":\"assistant\",\"message\":{},\"session_id\":\"s\"}\n"
                 "{\"type\":\"result\",\"is_error\":true,\"subtype\":\"error_max_turns\"}",
                 1),
        CAUSE_NONE);
}

static uint64_t tokens_of(const char *events, bool *is_estimate)
{
    struct agent_costs costs;
    agent_costs_begin(&costs);
    agent_costs_add(&costs, st_str_of(events));
    agent_costs_end(&costs);
    *is_estimate = costs.is_estimate;
    return agent_costs_sum(&costs, COST_TOKENS) / STRATA_AMOUNT_ONE;
}

#define CODEX_STEP        "{\"type\":\"item.completed\",\"item\":{\"type\":\"command_execution\"}}\n"
#define CODEX_ENDS        "{\"type\":\"turn.completed\",\"usage\":{\"input_tokens\":7}}\n"
#define CODEX_FAILS(text) "{\"type\":\"turn.failed\",\"error\":{\"message\":\"" text "\"}}\n"
#define CODEX_LIMIT       CODEX_FAILS("You've hit your usage limit.")

static void test_only_steps_without_a_cost_are_estimated(void **state)
{
    (void)state;
    bool is_estimate;
    assert_int_equal(tokens_of(CODEX_STEP CODEX_STEP CODEX_LIMIT, &is_estimate), 20007);
    assert_true(is_estimate);

    assert_int_equal(tokens_of(CODEX_LIMIT, &is_estimate), 0);
    assert_false(is_estimate);
    assert_int_equal(tokens_of(CODEX_STEP CODEX_ENDS CODEX_LIMIT, &is_estimate), 7);
    assert_false(is_estimate);
}

static void test_a_client_that_tries_again_by_itself(void **unused)
{
    (void)unused;
    static const char *const clients_events[][2] = {
        {"{\"type\":\"system\",\"subtype\":\"api_retry\",\"retry_delay_ms\":1,\"error_status\":529}"
         "\n",
         "{\"type\":\"assistant\",\"message\":{},\"session_id\":\"s\"}\n"},
        {"{\"type\":\"error\",\"message\":\"Reconnecting... waiting for network\"}\n",
         "{\"type\":\"item.completed\",\"item\":{\"type\":\"reasoning\"}}\n"}};

    for (size_t i = 0; i < sizeof clients_events / sizeof *clients_events; i++) {
        struct st_str retry = st_str_of(clients_events[i][0]);
        struct headless_result r;
        headless_result_begin(&r);
        headless_result_add(&r, retry, 1);
        assert_int_equal(r.retrying, CAUSE_SERVICE);
        assert_false(r.cannot_begin);
        headless_result_add(&r, retry, 1 + HEADLESS_BEGIN_MS_MAX);
        assert_true(r.cannot_begin);

        headless_result_add(&r, st_str_of(clients_events[i][1]), 2 + HEADLESS_BEGIN_MS_MAX);
        assert_int_equal(r.retrying, CAUSE_NONE);
        headless_result_add(&r, retry, 3 + HEADLESS_BEGIN_MS_MAX);
        assert_false(r.cannot_begin);

        headless_result_end(&r, 0);
        headless_result_release(&r);
    }
}

int main(int argc, char **argv)
{
    if (argc != 2)
        return 2;

    fixtures = argv[1];
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_client_that_tries_again_by_itself),
        cmocka_unit_test(test_a_service_that_is_overloaded_broken_or_out_of_reach),
        cmocka_unit_test(test_a_login_that_is_refused_or_missing),
        cmocka_unit_test(test_a_credit_that_is_spent),
        cmocka_unit_test(test_a_bad_request_is_the_tasks_own_fault),
        cmocka_unit_test(test_only_the_clients_own_last_error_counts),
        cmocka_unit_test(test_only_steps_without_a_cost_are_estimated),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
