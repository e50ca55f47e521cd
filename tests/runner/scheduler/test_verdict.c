/* test_verdict.c - stories of attempts: events in, orders out. */
#include "runner/scheduler/attempt_verdict.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>

#include <cmocka.h>

static struct verdict v;
static uint64_t now_ms;

static const struct verdict_attempt of_run = {.has_claim = true,
                                              .has_tree = true,
                                              .retries = true,
                                              .has_leader = true,
                                              .gives_brief = true,
                                              .knows_not_now = true};
static const struct verdict_attempt of_work = {.has_claim = true};

static void begin(struct verdict_attempt attempt)
{
    v = (struct verdict){.attempt = attempt};
    now_ms = 0;
}

static const char *word_of(const struct verdict_order *order)
{
    static const char *const words[] = {[VERDICT_STORE_CHECKPOINT] = "checkpoint",
                                        [VERDICT_KEEP_LAST_WORDS] = "last words",
                                        [VERDICT_LOOK_AT_TARGET] = "target?",
                                        [VERDICT_OPEN_BYPASS] = "case",
                                        [VERDICT_GIVE_BACK] = "give back",
                                        [VERDICT_READ_STANDING] = "standing?",
                                        [VERDICT_SET_ASIDE] = "aside?",
                                        [VERDICT_COMMIT] = "commit",
                                        [VERDICT_HAND_IN] = "hand in",
                                        [VERDICT_ASK_PERSON] = "ask",
                                        [VERDICT_FAIL] = "fail",
                                        [VERDICT_END] = "end"};
    return order->is_fatal ? "exit" : words[order->kind];
}

/* What is only shown or counted is left out. */
static const char *orders_after(struct verdict_event event)
{
    static char text[200];
    struct verdict_orders orders = verdict_decide(&v, &event, now_ms);

    text[0] = '\0';
    for (size_t i = 0; i < orders.count; i++) {
        const char *word = word_of(&orders.list[i]);
        size_t size = strlen(text);
        if (word != NULL)
            (void)snprintf(text + size, sizeof text - size, "%s%s", size > 0 ? ", " : "", word);
    }
    return text;
}

#define STEP(expected, ...)                                                                        \
    assert_string_equal(orders_after((struct verdict_event){.kind = __VA_ARGS__}), expected)

static void exits_with(int status)
{
    STEP("checkpoint, standing?", VERDICT_COMMAND_ENDED, .command = {.status = status});
}

static void succeeds_until_commit(void)
{
    begin(of_run);
    exits_with(0);
    STEP("aside?", VERDICT_STANDING);
    STEP("commit", VERDICT_ASIDE);
}

static void work_is_committed_and_then_handed_in(void **state)
{
    (void)state;
    succeeds_until_commit();
    STEP("hand in", VERDICT_COMMITTED, .has_changes = true);
    STEP("end", VERDICT_FINISHED);
    assert_int_equal(v.outcome.news, JOB_SUCCEEDED);
}

static void an_agent_that_changes_nothing_has_failed_quickly(void **state)
{
    (void)state;
    succeeds_until_commit();
    STEP("fail", VERDICT_COMMITTED);
    STEP("end", VERDICT_FINISHED, .gets_retry = true);
    assert_int_equal(v.reason, REASON_UNCHANGED);
    assert_int_equal(v.outcome.news, JOB_FAILED);
    assert_true(v.outcome.was_quick);
}

static void a_denied_agent_that_changes_nothing_waits_for_a_person(void **state)
{
    (void)state;
    begin(of_run);
    STEP("checkpoint, standing?", VERDICT_COMMAND_ENDED, .command = {.was_denied = true});
    STEP("aside?", VERDICT_STANDING);
    STEP("commit", VERDICT_ASIDE);
    struct verdict committing = v;
    STEP("ask", VERDICT_COMMITTED);
    struct verdict asking = v;
    STEP("end", VERDICT_FINISHED);
    assert_int_equal(v.outcome.news, JOB_SUCCEEDED);

    v = asking;
    STEP("fail", VERDICT_FINISHED, .answer = VERDICT_BROKEN);

    v = committing;
    STEP("hand in", VERDICT_COMMITTED, .has_changes = true);

    v = committing;
    STEP("give back, end", VERDICT_COMMITTED, .disk_was_full = true);
}

static void a_failure_after_a_minute_is_not_quick(void **state)
{
    (void)state;
    begin(of_work);
    now_ms = VERDICT_QUICK_MS;
    exits_with(1);
    STEP("fail", VERDICT_STANDING);
    STEP("end", VERDICT_FINISHED);
    assert_int_equal(v.reason, REASON_STATUS);
    assert_false(v.outcome.was_quick);
}

static void refused_work_fails_only_while_the_claim_lasts(void **state)
{
    (void)state;
    succeeds_until_commit();
    STEP("hand in", VERDICT_COMMITTED, .has_changes = true);
    STEP("standing?", VERDICT_FINISHED, .answer = VERDICT_CONFLICT);
    struct verdict refused = v;
    STEP("fail", VERDICT_STANDING, .standing = WORK_CLAIMED);

    v = refused;
    STEP("end", VERDICT_STANDING, .standing = WORK_TAKEN_AWAY);
    assert_int_equal(v.outcome.news, JOB_CALLED_OFF);
}

static void the_release_of_an_agent_that_ends_at_once_is_reported(void **state)
{
    (void)state;
    begin(of_run);
    exits_with(0);
    STEP("aside?", VERDICT_STANDING, .standing = WORK_TAKEN_AWAY);
    STEP("commit", VERDICT_ASIDE);
    STEP("fail", VERDICT_COMMITTED);
    STEP("end", VERDICT_FINISHED, .answer = VERDICT_CONFLICT);
    assert_int_equal(v.outcome.news, JOB_CALLED_OFF);
    assert_true(v.outcome.lost_claim);
}

static void an_agent_that_has_handed_in_or_asked_may_exit_as_it_likes(void **state)
{
    (void)state;
    const enum claim_standing standings[] = {WORK_HANDED_IN, WORK_ASKS};
    for (size_t i = 0; i < 2; i++) {
        begin(of_run);
        exits_with(1);
        STEP("end", VERDICT_STANDING, .standing = standings[i]);
        assert_int_equal(v.outcome.news, JOB_SUCCEEDED);
    }
}

static void a_task_that_was_held_meanwhile_is_not_done(void **state)
{
    (void)state;
    begin(of_run);
    exits_with(0);
    STEP("aside?", VERDICT_STANDING);
    STEP("end", VERDICT_ASIDE, .is_set_aside = true);
}

static void a_dismissed_agent_is_not_done_although_it_exits_with_0(void **state)
{
    (void)state;
    begin(of_run);
    exits_with(0);
    STEP("give back, end", VERDICT_STANDING, .stop = WORK_DISMISSED);

    /* A plain command means what it says. */
    begin(of_work);
    exits_with(0);
    STEP("aside?", VERDICT_STANDING, .got_signal = true);
    STEP("hand in", VERDICT_ASIDE, .got_signal = true);
}

static void a_usage_limit_uses_no_attempt_if_the_worker_knows_of_such(void **state)
{
    (void)state;
    begin(of_run);
    STEP("checkpoint, standing?", VERDICT_COMMAND_ENDED,
         .command = {.status = 1, .cause = CAUSE_USAGE_LIMIT, .limit_ends_ms = 5000});
    STEP("give back, end", VERDICT_STANDING);
    assert_int_equal(v.outcome.news, JOB_NOT_NOW);
    assert_int_equal(v.outcome.until_ms, 5000);

    begin(of_work);
    exits_with(VERDICT_STATUS_NOT_NOW);
    STEP("fail", VERDICT_STANDING);
}

static void fails_for(struct verdict_attempt attempt, enum job_cause cause)
{
    begin(attempt);
    now_ms = 10 * VERDICT_QUICK_MS;
    STEP("checkpoint, standing?", VERDICT_COMMAND_ENDED,
         .command = {.status = 1, .client_failed = true, .cause = cause});
}

static void no_cause_uses_an_attempt_however_long_the_client_took(void **state)
{
    (void)state;
    for (enum job_cause cause = CAUSE_USAGE_LIMIT; cause <= CAUSE_DISK; cause++) {
        fails_for(of_run, cause);
        STEP("give back, end", VERDICT_STANDING);
        assert_int_equal(v.outcome.news, JOB_NOT_NOW);
        assert_int_equal(v.outcome.cause, cause);
    }
}

static void a_plain_worker_exits_for_a_cause_that_needs_a_person(void **state)
{
    (void)state;
    fails_for(of_work, CAUSE_LOGIN);
    STEP("give back, exit", VERDICT_STANDING);
    fails_for(of_work, CAUSE_CREDIT);
    STEP("give back, exit", VERDICT_STANDING);

    /* It cannot pause, so to give this one back would start the client again at once. */
    fails_for(of_work, CAUSE_SERVICE);
    STEP("fail", VERDICT_STANDING);
}

static void a_full_disk_excuses_a_failure_of_any_step(void **state)
{
    (void)state;
    begin(of_run);
    STEP("give back, end", VERDICT_TREE_FAILED, .disk_was_full = true);
    assert_int_equal(v.outcome.news, JOB_NOT_NOW);
    assert_int_equal(v.outcome.cause, CAUSE_DISK);

    begin(of_work);
    exits_with(1);
    STEP("give back, end", VERDICT_STANDING, .disk_was_full = true);

    succeeds_until_commit();
    STEP("give back, end", VERDICT_COMMITTED, .disk_was_full = true);
}

static void work_that_has_outlasted_a_full_disk_is_handed_in(void **state)
{
    (void)state;
    succeeds_until_commit();
    STEP("hand in", VERDICT_COMMITTED, .has_changes = true, .disk_was_full = true);
}

static void the_last_words_of_an_agent_that_ran_done_are_kept_unless_it_was_cut_off(void **state)
{
    (void)state;
    begin(of_run);
    exits_with(0);
    struct verdict ended = v;
    STEP("last words, end", VERDICT_STANDING, .standing = WORK_HANDED_IN);

    v = ended;
    STEP("end", VERDICT_STANDING, .standing = WORK_HANDED_IN, .stop = WORK_DISMISSED);
}

static void a_failure_during_a_recovery_uses_no_attempt(void **state)
{
    (void)state;
    begin(of_work);
    exits_with(1);
    STEP("give back, end", VERDICT_STANDING, .awaits_recovery = true);
}

static void a_review_without_a_decision_is_given_back(void **state)
{
    (void)state;
    begin(of_run);
    v.attempt.is_review = true;
    exits_with(0);
    STEP("give back, end", VERDICT_STANDING);
    assert_int_equal(v.outcome.news, JOB_FAILED);
}

static void a_claim_that_is_lost_during_the_commit_is_left_alone(void **state)
{
    (void)state;
    succeeds_until_commit();
    STEP("end", VERDICT_TREE_FAILED, .term_is_lost = true);
    assert_true(v.outcome.lost_claim);
}

static void a_tree_that_cannot_be_prepared_uses_an_attempt(void **state)
{
    (void)state;
    begin(of_run);
    STEP("fail", VERDICT_TREE_FAILED);
    STEP("exit", VERDICT_FINISHED, .answer = VERDICT_BROKEN);
}

static void a_command_that_cannot_start_ends_the_worker(void **state)
{
    (void)state;
    begin(of_run);
    STEP("give back, exit", VERDICT_COMMAND_ENDED, .command = {.could_not_start = true});
}

static void ends_while_watched(struct verdict_attempt attempt, struct verdict_command command,
                               enum work_stop stop)
{
    attempt.watches_target = true;
    begin(attempt);
    STEP("target?", VERDICT_COMMAND_ENDED, .command = command, .stop = stop);
}

static void work_that_the_agent_has_put_on_the_target_is_handed_in(void **state)
{
    (void)state;
    ends_while_watched(of_run, (struct verdict_command){0}, WORK_NOT_STOPPED);
    STEP("case, checkpoint, standing?", VERDICT_TARGET_SEEN, .has_bypassed = true);
    STEP("aside?", VERDICT_STANDING);
    STEP("commit", VERDICT_ASIDE);
    STEP("hand in", VERDICT_COMMITTED, .has_bypassed = true);
    STEP("end", VERDICT_FINISHED);
    assert_int_equal(v.outcome.news, JOB_SUCCEEDED);
}

static void a_bypass_opens_its_case_however_the_command_has_ended(void **state)
{
    (void)state;
    ends_while_watched(of_run, (struct verdict_command){.signal = 15}, WORK_CALLED_OFF);
    STEP("case, end", VERDICT_TARGET_SEEN, .has_bypassed = true, .stop = WORK_CALLED_OFF);

    ends_while_watched(of_run, (struct verdict_command){.cause = CAUSE_USAGE_LIMIT},
                       WORK_NOT_STOPPED);
    STEP("case, checkpoint, standing?", VERDICT_TARGET_SEEN, .has_bypassed = true);
    STEP("give back, end", VERDICT_STANDING);

    struct verdict_attempt review = of_run;
    review.is_review = true;
    ends_while_watched(review, (struct verdict_command){0}, WORK_NOT_STOPPED);
    STEP("case, standing?", VERDICT_TARGET_SEEN, .has_bypassed = true, .term_is_lost = true);
}

static void a_target_that_others_have_moved_opens_no_case(void **state)
{
    (void)state;
    ends_while_watched(of_run, (struct verdict_command){0}, WORK_NOT_STOPPED);
    STEP("checkpoint, standing?", VERDICT_TARGET_SEEN);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(work_is_committed_and_then_handed_in),
        cmocka_unit_test(an_agent_that_changes_nothing_has_failed_quickly),
        cmocka_unit_test(a_denied_agent_that_changes_nothing_waits_for_a_person),
        cmocka_unit_test(a_failure_after_a_minute_is_not_quick),
        cmocka_unit_test(refused_work_fails_only_while_the_claim_lasts),
        cmocka_unit_test(the_release_of_an_agent_that_ends_at_once_is_reported),
        cmocka_unit_test(an_agent_that_has_handed_in_or_asked_may_exit_as_it_likes),
        cmocka_unit_test(a_task_that_was_held_meanwhile_is_not_done),
        cmocka_unit_test(a_dismissed_agent_is_not_done_although_it_exits_with_0),
        cmocka_unit_test(a_usage_limit_uses_no_attempt_if_the_worker_knows_of_such),
        cmocka_unit_test(no_cause_uses_an_attempt_however_long_the_client_took),
        cmocka_unit_test(a_plain_worker_exits_for_a_cause_that_needs_a_person),
        cmocka_unit_test(a_full_disk_excuses_a_failure_of_any_step),
        cmocka_unit_test(work_that_has_outlasted_a_full_disk_is_handed_in),
        cmocka_unit_test(the_last_words_of_an_agent_that_ran_done_are_kept_unless_it_was_cut_off),
        cmocka_unit_test(a_failure_during_a_recovery_uses_no_attempt),
        cmocka_unit_test(a_review_without_a_decision_is_given_back),
        cmocka_unit_test(a_claim_that_is_lost_during_the_commit_is_left_alone),
        cmocka_unit_test(a_tree_that_cannot_be_prepared_uses_an_attempt),
        cmocka_unit_test(a_command_that_cannot_start_ends_the_worker),
        cmocka_unit_test(work_that_the_agent_has_put_on_the_target_is_handed_in),
        cmocka_unit_test(a_bypass_opens_its_case_however_the_command_has_ended),
        cmocka_unit_test(a_target_that_others_have_moved_opens_no_case),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
