/* test_headless.c - the commands of headless clients, and what their output means. The events have the
 * members that the clients print; tests/runner/clients/real_runs.py checks that against the clients. */
#include "runner/clients/client.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include <cmocka.h>

#define NOW_MS    UINT64_C(1798257471000) /* 2026-12-26T03:57:51Z */
#define MINUTE_MS UINT64_C(60000)

/* In the events, a backtick stands for a double quote. */
static struct headless_result result_of_client(const struct client *started, const char *events,
                                               int exit_status)
{
    struct headless_result r;
    headless_result_begin(&r);
    r.started = started;
    for (const char *p = events; *p != '\0'; p++)
        headless_result_add(&r, (struct st_str){*p == '`' ? "\"" : p, 1}, NOW_MS);
    headless_result_end(&r, exit_status);
    return r;
}

static struct headless_result result_of(const char *events, int exit_status)
{
    return result_of_client(NULL, events, exit_status);
}

static void expect_answer(const char *events, const char *answer)
{
    struct headless_result r = result_of(events, 0);
    assert_true(r.has_answer && !r.failed && r.cause == CAUSE_NONE);
    assert_true(st_str_equal(st_buf_str(&r.answer), st_str_of(answer)));
    headless_result_release(&r);
}

static void expect_limit(const char *events, int exit_status, uint64_t ends_ms)
{
    struct headless_result r = result_of(events, exit_status);
    assert_true(r.failed && r.cause == CAUSE_USAGE_LIMIT);
    assert_int_equal(r.limit_ends_ms, ends_ms);
    headless_result_release(&r);
}

static void expect_failure(const char *events, int exit_status, const char *error)
{
    struct headless_result r = result_of(events, exit_status);
    assert_true(r.failed && r.cause == CAUSE_NONE);
    assert_int_equal(r.limit_ends_ms, 0);
    assert_string_equal(r.error, error);
    headless_result_release(&r);
}

#define CLAUDE_LIMIT(status, at)                                                                   \
    "{`type`:`rate_limit_event`,`rate_limit_info`:{`status`:`" status "`,`resetsAt`:" at "}}\n"
#define CLAUDE_429        "{`type`:`result`,`is_error`:true,`api_error_status`:429,`result`:`x`}\n"
#define CODEX_FAILS(text) "{`type`:`turn.failed`,`error`:{`message`:`" text "`}}\n"
#define CODEX_SAYS(text)                                                                           \
    "{`type`:`item.completed`,`item`:{`type`:`agent_message`,`text`:`" text "`}}\n"
#define GEMINI_SAYS(text)                                                                          \
    "{`type`:`message`,`role`:`assistant`,`delta`:true,`content`:`" text "`}\n"
#define GEMINI_FAILS(text)                                                                         \
    "{`type`:`result`,`status`:`error`,`stats`:{},`error`:{`type`:`Error`,`message`:`" text "`}}"  \
    "\n"
#define COPILOT_FAILS(type)                                                                        \
    "{`type`:`session.error`,`data`:{`errorType`:`" type "`,`message`:`x`}}\n"

static void test_the_answer_is_the_last_message(void **state)
{
    (void)state;
    expect_answer("{`type`:`result`,`is_error`:false,`result`:`first`}\n"
                  "{`type`:`result`,`is_error`:false,`result`:`a\\nb`}",
                  "a\nb");
    expect_answer(CODEX_SAYS("I look") CODEX_SAYS("done"), "done");
    expect_answer(GEMINI_SAYS("I look") "{`type`:`tool_use`,`tool_name`:`ls`}\n" GEMINI_SAYS("do")
                      GEMINI_SAYS("ne"),
                  "done");
    expect_answer("{\n  `response`: `done`,\n  `stats`: {}\n}\n", "done");
    expect_answer("{`type`:`text`,`sessionID`:`s`,`part`:{`text`:`done`}}\n", "done");
    expect_answer("{`type`:`assistant.message`,`data`:{`content`:`done`}}\n"
                  "{`type`:`assistant.message`,`agentId`:`a`,`data`:{`content`:`helper`}}\n",
                  "done");
}

static void test_other_json_is_no_result(void **state)
{
    (void)state;
    struct headless_result r = result_of("{`type`:`result`}\n{`type`:`error`,`error`:429}\n[1]", 0);
    assert_false(r.has_answer || r.failed);
    headless_result_release(&r);
}

#define CLAUDE_BEGINS        "{`type`:`system`,`subtype`:`init`}\n"
#define CLAUDE_NOTICE        "{`type`:`system`,`subtype`:`hook_response`}\n"
#define CLAUDE_ENDS(members) "{`type`:`result`,`is_error`:false" members "}\n"
#define OPENCODE_STEP(part)  "{`type`:`step_finish`,`sessionID`:`s`,`part`:{" part "}}\n"

static bool is_unfinished(const struct client *started, const char *events)
{
    struct headless_result r = result_of_client(started, events, 0);
    headless_result_release(&r);
    return r.failed && strstr(r.error, "before it had finished") != NULL;
}

static void test_events_without_a_result_are_unfinished(void **state)
{
    (void)state;
    assert_true(is_unfinished(&client_claude, CLAUDE_NOTICE));
    assert_true(is_unfinished(&client_claude, CLAUDE_BEGINS "{`type`:`result`,`is_er"));
    assert_true(is_unfinished(&client_claude, CLAUDE_ENDS("") CLAUDE_BEGINS));
    assert_true(is_unfinished(&client_codex, "{`type`:`turn.started`}"));
    assert_true(is_unfinished(&client_gemini, "{`type`:`init`,`session_id`:`s`}"));
    assert_true(is_unfinished(&client_opencode, "{`type`:`step_start`,`sessionID`:`s`,`part`:{}}"));
    assert_true(is_unfinished(&client_copilot, "{`type`:`assistant.turn_start`,`data`:{}}"));
    assert_true(is_unfinished(&client_copilot, "{`type`:`result`,`sessionId`:`s`,`exitCode`:1}"));
}

static void test_a_stop_at_a_tool_call_is_unfinished_also_in_a_script(void **state)
{
    (void)state;
    assert_true(is_unfinished(NULL, CLAUDE_ENDS(",`stop_reason`:`tool_use`") CLAUDE_NOTICE));
    assert_true(is_unfinished(NULL, OPENCODE_STEP("`reason`:`tool-calls`")));
    assert_false(is_unfinished(NULL, CLAUDE_ENDS(",`stop_reason`:`tool_use`") CLAUDE_ENDS("")));
    assert_false(
        is_unfinished(NULL, CLAUDE_ENDS(",`stop_reason`:`tool_use`,`structured_output`:{}")));
}

static void test_other_output_is_not_unfinished(void **state)
{
    (void)state;
    assert_false(is_unfinished(&client_claude, ""));
    assert_false(is_unfinished(&client_claude, "Done.\n{`strata_cost`:1}\n"));
    assert_false(is_unfinished(&client_claude, CODEX_SAYS("quoted")));
    assert_false(is_unfinished(&client_claude, CLAUDE_BEGINS CLAUDE_ENDS("") "{}\n" CLAUDE_NOTICE));
    assert_false(is_unfinished(&client_claude, CLAUDE_BEGINS "{`type`:`result`}"));
    assert_false(is_unfinished(&client_codex, CODEX_SAYS("I look") CODEX_FAILS("its own reason")));
    assert_false(is_unfinished(&client_gemini, "{`response`:`done`,`stats`:{}}"));
    assert_false(is_unfinished(&client_opencode, OPENCODE_STEP("")));
    assert_false(is_unfinished(NULL, CODEX_SAYS("done")));
}

static void test_each_client_reports_its_limit(void **state)
{
    (void)state;
    expect_limit(CLAUDE_LIMIT("rejected", "1798264671") CLAUDE_429, 1, NOW_MS + 120 * MINUTE_MS);
    expect_limit(CLAUDE_LIMIT("allowed", "1798264671") CLAUDE_429, 1, 0);
    expect_limit(CODEX_FAILS("You've hit your usage limit. Try again later."), 1, 0);
    expect_limit(CODEX_FAILS("exceeded retry limit, last status: 429 Too Many Requests"), 1, 0);
    expect_limit(GEMINI_FAILS("exhausted"), 173, 0);
    expect_limit(GEMINI_FAILS("Your quota will reset after 1h2m59.5s."), 173,
                 NOW_MS + 63 * MINUTE_MS);
    expect_limit("{`type`:`error`,`sessionID`:`s`,`error`:{`data`:{`statusCode`:429,"
                 "`responseHeaders`:{`retry-after`:`120`}}}}",
                 1, NOW_MS + 2 * MINUTE_MS);
    expect_limit(COPILOT_FAILS("rate_limit") "{`type`:`result`,`sessionId`:`s`,`exitCode`:1}", 1,
                 0);
    expect_limit(COPILOT_FAILS("quota"), 1, 0);
}

static void test_codex_names_a_local_time(void **state)
{
    (void)state;
    const uint64_t minute_ms = NOW_MS - NOW_MS % MINUTE_MS;
    setenv("TZ", "UTC0", 1);
    expect_limit(CODEX_FAILS("You\\u2019ve hit your usage limit. Pay, or try again at 5:57 AM."), 1,
                 minute_ms + 121 * MINUTE_MS);
    expect_limit(CODEX_FAILS("You've hit your usage limit. Try again at 12:56 PM."), 1,
                 minute_ms + 540 * MINUTE_MS);

    setenv("TZ", "EST5", 1); /* it is 22:57 of the day before */
    expect_limit(CODEX_FAILS("You've hit your usage limit. Try again at 11:56 PM."), 1,
                 minute_ms + 60 * MINUTE_MS);
    expect_limit(CODEX_FAILS("You've hit your usage limit. Try again at Dec 26th, 2026 12:56 AM."),
                 1, minute_ms + 120 * MINUTE_MS);
}

static void test_an_absurd_time_is_no_time(void **state)
{
    (void)state;
    expect_limit(CLAUDE_LIMIT("rejected", "5") CLAUDE_429, 1, 0);
    expect_limit(CLAUDE_LIMIT("rejected", "1798264671000") CLAUDE_429, 1, 0);
}

static void test_prose_is_never_a_limit(void **state)
{
    (void)state;
    expect_answer("{`type`:`result`,`is_error`:false,`result`:`You've hit your 5-hour limit`}",
                  "You've hit your 5-hour limit");
    expect_failure("{`type`:`result`,`is_error`:true,`result`:`429 usage limit`}", 1,
                   "429 usage limit");
    expect_failure(CODEX_SAYS("You've hit your usage limit.") CODEX_FAILS("no network"), 1,
                   "no network");
    expect_failure(CODEX_FAILS("bad input: You've hit your usage limit"), 1,
                   "bad input: You've hit your usage limit");
    expect_failure(GEMINI_SAYS("429 quota") GEMINI_FAILS("quota; reset after 2h"), 1,
                   "quota; reset after 2h");
    expect_failure(COPILOT_FAILS("query"), 1, "x");
}

static void test_a_limit_that_the_client_outlived_does_not_count(void **state)
{
    (void)state;
    expect_answer(
        CLAUDE_LIMIT("rejected", "1798264671") "{`type`:`result`,`is_error`:false,`result`:`ok`}",
        "ok");
    expect_answer(COPILOT_FAILS("rate_limit") "{`type`:`result`,`sessionId`:`s`,`exitCode`:0}", "");
}

/* The words, each with a newline before and behind it. */
static const char *command_of(struct headless_request request)
{
    static char text[8192];
    static const char *const none[] = {NULL};
    request.directory = "/tree";
    request.state_dir = "/state";
    request.arguments = request.arguments != NULL ? request.arguments : none;

    struct headless_command command = headless_command_make(&request);
    size_t size = (size_t)snprintf(text, sizeof text, "\n");
    for (char **word = command.argv; *word != NULL; word++)
        size += (size_t)snprintf(text + size, sizeof text - size, "%s\n", *word);
    headless_command_release(&command);
    return text;
}

static void test_no_command_allows_everything(void **state)
{
    (void)state;
    static const char *const too_wide[] = {
        "danger",      "bypass",     "yolo",         "allow-all",     "trust",        "(strata:",
        "(strata)",    "(git:",      "(git)",        "git push",      "strata once",  "strata lock",
        "strata work", "strata run", "strata rules", "strata resume", "strata accept"};
    for (const struct client *const *client = clients; *client != NULL; client++) {
        if ((*client)->add_options == NULL)
            continue;

        const char *command =
            command_of((struct headless_request){.client = *client, .check = "make"});
        for (size_t i = 0; i < sizeof too_wide / sizeof *too_wide; i++)
            assert_null(strstr(command, too_wide[i]));
    }
}

static void test_a_check_allows_only_itself(void **state)
{
    (void)state;
    struct headless_request request = {.client = &client_claude, .check = "make && make test"};
    assert_non_null(
        strstr(command_of(request), "=Bash(make:*)\n--allowedTools=Bash(make test:*)\n"));

    request.setup = "npm ci && pip install '.[a && b]'";
    assert_non_null(
        strstr(command_of(request), "(npm ci)\n--allowedTools=Bash(pip install '.[a && b]')\n"));
    request.check = "make | sh";
    assert_non_null(strstr(command_of(request), "(make | sh)\n"));

    request.check = "(cd lib && make test) && (cd api && npm test)";
    assert_non_null(strstr(command_of(request), "(cd api:*)\n--allowedTools=Bash(npm test:*)\n"));
    request.check = "(cd lib && a),Bash(rm)";
    assert_null(strstr(command_of(request), "(rm"));

    request.check = "echo 'a && rm b'";
    assert_null(strstr(command_of(request), "(rm b"));
    request.check = "pytest *";
    assert_null(strstr(command_of(request), "pytest"));
    request.check = "a),Bash(rm";
    assert_null(strstr(command_of(request), "(rm"));
}

static void test_a_rule_for_a_whole_program_is_only_for_build_tools(void **state)
{
    (void)state;
    const char *command = command_of(
        (struct headless_request){.client = &client_copilot, .check = "make test && sh check"});
    assert_non_null(strstr(command, "=shell(make)\n"));
    assert_null(strstr(command, "shell(sh"));
}

static void test_denials_of_calls_name_their_commands(void **state)
{
    (void)state;
    static const char *const outputs[] = {
        "{\"type\":\"tool_use\",\"tool_name\":\"sh\",\"tool_id\":\"1\",\"parameters\":{\"command\":"
        "\"lint a\"}}\n"
        "{\"type\":\"tool_use\",\"tool_name\":\"sh\",\"tool_id\":\"2\",\"parameters\":{\"command\":"
        "\"ls\"}}\n"
        "{\"type\":\"tool_result\",\"tool_id\":\"2\",\"error\":{\"type\":\"other\"}}\n"
        "{\"type\":\"tool_result\",\"tool_id\":\"1\",\"error\":{\"type\":\"policy_violation\"}}\n",

        "{\"type\":\"tool.execution_start\",\"data\":{\"toolName\":\"bash\",\"toolCallId\":\"1\","
        "\"arguments\":{\"command\":\"lint a\"}}}\n"
        "{\"type\":\"tool.execution_complete\",\"data\":{\"toolCallId\":\"1\",\"error\":{\"code\":"
        "\"denied\"}}}\n"};
    for (size_t i = 0; i < sizeof outputs / sizeof *outputs; i++) {
        struct headless_result r;
        headless_result_begin(&r);
        headless_result_add(&r, st_str_of(outputs[i]), 0);
        headless_result_end(&r, 0);
        assert_int_equal(r.denials.count, 1);
        assert_string_equal(r.denials.commands[0], "lint a");
        headless_result_release(&r);
    }
}

/* The brief of a later attempt advises these. Codex and opencode get no list of commands. */
static void test_each_list_of_commands_lets_an_agent_look_at_its_tree(void **state)
{
    (void)state;
    const struct client *const with_list[] = {&client_claude, &client_gemini, &client_copilot,
                                              NULL};
    for (const struct client *const *client = with_list; *client != NULL; client++) {
        const char *command = command_of((struct headless_request){.client = *client});
        assert_non_null(strstr(command, "(git status"));
        assert_non_null(strstr(command, "(git log"));
    }
}

static void test_git_is_allowed_in_each_member(void **state)
{
    (void)state;
    struct headless_request request = {.client = &client_claude, .target = "main"};
    assert_null(strstr(command_of(request), "git -C"));

    request.target = "lib:main,a)b:main,api:main";
    assert_non_null(strstr(command_of(request), "Bash(git -C lib status:*)"));
    assert_non_null(strstr(command_of(request), "Bash(git -C api commit:*)"));
    assert_null(strstr(command_of(request), "a)b"));

    request.review = true;
    assert_non_null(strstr(command_of(request), "Bash(git -C api diff:*)"));
    assert_null(strstr(command_of(request), "git -C api commit"));
}

static void test_a_reviewer_may_judge_but_not_edit(void **state)
{
    (void)state;
    const char *command =
        command_of((struct headless_request){.client = &client_claude, .review = true});
    assert_non_null(strstr(command, "strata accept"));
    assert_null(strstr(command, "acceptEdits"));
    assert_null(strstr(command, "git commit"));
}

static void test_the_persons_option_is_the_only_one(void **state)
{
    (void)state;
    const char *const arguments[] = {"--sandbox=read-only", "-m", "small", NULL};
    struct headless_request request = {.client = &client_codex, .arguments = arguments};
    assert_string_equal(command_of(request),
                        "\ncodex\nexec\n--json\n--skip-git-repo-check\n--add-dir\n"
                        "/state\n--sandbox=read-only\n-m\nsmall\n");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_the_answer_is_the_last_message),
        cmocka_unit_test(test_other_json_is_no_result),
        cmocka_unit_test(test_events_without_a_result_are_unfinished),
        cmocka_unit_test(test_a_stop_at_a_tool_call_is_unfinished_also_in_a_script),
        cmocka_unit_test(test_other_output_is_not_unfinished),
        cmocka_unit_test(test_each_client_reports_its_limit),
        cmocka_unit_test(test_codex_names_a_local_time),
        cmocka_unit_test(test_an_absurd_time_is_no_time),
        cmocka_unit_test(test_prose_is_never_a_limit),
        cmocka_unit_test(test_a_limit_that_the_client_outlived_does_not_count),
        cmocka_unit_test(test_no_command_allows_everything),
        cmocka_unit_test(test_a_check_allows_only_itself),
        cmocka_unit_test(test_a_rule_for_a_whole_program_is_only_for_build_tools),
        cmocka_unit_test(test_denials_of_calls_name_their_commands),
        cmocka_unit_test(test_each_list_of_commands_lets_an_agent_look_at_its_tree),
        cmocka_unit_test(test_git_is_allowed_in_each_member),
        cmocka_unit_test(test_a_reviewer_may_judge_but_not_edit),
        cmocka_unit_test(test_the_persons_option_is_the_only_one),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
