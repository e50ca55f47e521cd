/* test_landing_events.c - a run reads what its lander has written. */
#include "runner/merge_queue/landing_events.h"

#include <jansson.h>
#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

static void every_kind_and_reason_comes_back(void **unused)
{
    (void)unused;
    struct landing_event event = {.task = "7", .text = "goes back: why", .explanation = "why"};
    for (event.kind = LANDING_CHECKING; event.kind <= LANDING_IDLE; event.kind++) {
        for (event.reason = LANDING_NO_REASON; event.reason <= LANDING_RULE_UNKNOWN;
             event.reason++) {
            json_auto_t *json = landing_event_to_json(&event, true);
            struct landing_event read = landing_event_from_json(json);

            assert_int_equal(read.kind, event.kind);
            assert_int_equal(read.reason, event.reason);
            assert_string_equal(read.task, "7");
            assert_string_equal(read.commit, "");
            assert_string_equal(read.explanation, "why");
        }
    }
}

static void only_a_run_gets_the_explanation(void **unused)
{
    (void)unused;
    struct landing_event event = {
        .kind = LANDING_RETURNED, .text = "goes back: why", .explanation = "why"};
    json_auto_t *json = landing_event_to_json(&event, false);
    assert_null(json_object_get(json, "explanation"));
}

static void a_line_that_is_no_json_is_no_event(void **unused)
{
    (void)unused;
    assert_int_equal(landing_event_from_json(NULL).kind, LANDING_NO_EVENT);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(every_kind_and_reason_comes_back),
        cmocka_unit_test(only_a_run_gets_the_explanation),
        cmocka_unit_test(a_line_that_is_no_json_is_no_event),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
