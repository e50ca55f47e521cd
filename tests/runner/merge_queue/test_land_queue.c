/* test_land_queue.c - stories of the queue: what a look finds and how attempts end, and the orders. */
#include "runner/merge_queue/land_queue.h"

#include "base/util/alloc.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>

#include <cmocka.h>

static const char *const order_words[] = {
    [LAND_QUEUE_READ_TARGET] = "read",
    [LAND_QUEUE_ATTEMPT] = "attempt",
    [LAND_QUEUE_TRACE_ASIDE] = "aside",
    [LAND_QUEUE_TELL_ASIDE] = "tell",
    [LAND_QUEUE_OPEN_CASE] = "open",
    [LAND_QUEUE_CLOSE_CASE] = "close",
    [LAND_QUEUE_END_TURN] = "end turn",
    [LAND_QUEUE_SAY_IDLE] = "idle",
    [LAND_QUEUE_REST] = "rest",
    [LAND_QUEUE_END] = "end",
    [LAND_QUEUE_GIVE_PRECEDENCE] = "lead",
    [LAND_QUEUE_END_PRECEDENCE] = "yield",
};

static const struct land_entry both[] = {{"1", "main", 1, false}, {"2", "main", 1, false}};
static const struct land_entry two_targets[] = {
    {"1", "main", 1, false}, {"2", "main", 1, false}, {"3", "docs", 1, false}};

static struct land_queue queue;
static struct land_entry chosen;
static uint64_t now_ms;
static const char *open_case; /* its target, or NULL */

#define ORDERS(actual, expected) assert_string_equal(actual, expected)

static void begin(bool follows)
{
    land_queue_release(&queue);
    now_ms = 0;
    open_case = NULL;
    queue = land_queue_begin(st_alloc_libc(), follows, 0, now_ms);
}

/* Returns the orders in words, and keeps the case as the workspace would. */
static const char *give(struct land_queue_event event)
{
    struct land_queue_orders orders;
    assert_true(land_queue_next(&queue, &event, now_ms, &orders));
    if (event.kind == LAND_QUEUE_LOOKED && orders.chosen < event.entry_count)
        chosen = event.entries[orders.chosen];

    static char text[200];
    text[0] = '\0';
    for (size_t i = 0; i < orders.count; i++) {
        const struct land_queue_order *order = &orders.list[i];
        char detail[30] = "";
        if (order->kind == LAND_QUEUE_ATTEMPT || order->kind == LAND_QUEUE_READ_TARGET)
            (void)snprintf(detail, sizeof detail, " %s", chosen.task);
        if (order->kind == LAND_QUEUE_REST && order->until_ms != UINT64_MAX)
            (void)snprintf(detail, sizeof detail, " %u ms", (unsigned)(order->until_ms - now_ms));
        if (order->kind == LAND_QUEUE_OPEN_CASE)
            open_case = chosen.target;
        if (order->kind == LAND_QUEUE_CLOSE_CASE)
            open_case = NULL;

        size_t used = strlen(text);
        (void)snprintf(text + used, sizeof text - used, "%s%s%s", i > 0 ? ", " : "",
                       order_words[order->kind], detail);
    }
    return text;
}

static const char *look(const struct land_entry *entries, size_t count)
{
    const char *cases[] = {open_case};
    return give((struct land_queue_event){.kind = LAND_QUEUE_LOOKED,
                                          .entries = entries,
                                          .entry_count = count,
                                          .cases = cases,
                                          .case_count = open_case != NULL});
}

static const char *ends(enum land_outcome outcome)
{
    return give((struct land_queue_event){.kind = LAND_QUEUE_ATTEMPT_ENDED,
                                          .entry = chosen,
                                          .target = {"aaaa", 1},
                                          .outcome = outcome});
}

static const char *target_is(struct land_sighting target)
{
    return give((struct land_queue_event){
        .kind = LAND_QUEUE_TARGET_READ, .entry = chosen, .target = target});
}

static void tasks_are_tried_in_their_order_until_none_is_left(void **unused)
{
    (void)unused;
    begin(false);
    ORDERS(look(both, 2), "attempt 1");
    ORDERS(ends(LAND_AGAIN), "");
    ORDERS(look(both, 2), "attempt 1");
    ORDERS(ends(LAND_DONE), "close");
    ORDERS(look(both + 1, 1), "attempt 2");
    ORDERS(ends(LAND_RETURNED), "close");
    ORDERS(look(NULL, 0), "end turn, end");
}

static void precedence_lasts_from_a_lost_race_until_the_next_verdict(void **unused)
{
    (void)unused;
    const struct land_entry leading[] = {{"1", "main", 2, true}};
    begin(true);
    ORDERS(look(both, 1), "attempt 1");
    ORDERS(give((struct land_queue_event){.kind = LAND_QUEUE_ATTEMPT_ENDED,
                                          .entry = chosen,
                                          .outcome = LAND_RETURNED,
                                          .has_lost_race = true}),
           "lead, close");

    ORDERS(look(leading, 1), "attempt 1");
    ORDERS(ends(LAND_AGAIN), "");
    ORDERS(ends(LAND_TROUBLE), "aside");
    ORDERS(ends(LAND_RED), "yield, aside, tell, open");
    ORDERS(ends(LAND_RETURNED), "yield, close");
    ORDERS(ends(LAND_DONE), "yield, close");
}

static void a_follower_says_once_that_it_is_idle(void **unused)
{
    (void)unused;
    begin(true);
    ORDERS(look(NULL, 0), "end turn, idle, rest");
    ORDERS(look(NULL, 0), "end turn, rest");
}

static void trouble_gets_three_tries_and_then_a_case(void **unused)
{
    (void)unused;
    begin(false);
    for (int tries = 1; tries < 3; tries++) {
        ORDERS(look(both, 2), "attempt 1");
        ORDERS(ends(LAND_TROUBLE), "aside");
        ORDERS(look(both, 2), "end turn, rest 500 ms");
        now_ms += 500;
    }

    ORDERS(look(both, 2), "attempt 1");
    ORDERS(ends(LAND_TROUBLE), "aside, tell, open");
    ORDERS(look(both, 2), "attempt 2");
    ORDERS(ends(LAND_DONE), "");
    ORDERS(look(both, 1), "end turn, end");
}

static void a_busy_target_keeps_its_order_and_lets_other_targets_go_on(void **unused)
{
    (void)unused;
    begin(false);
    ORDERS(look(two_targets, 3), "attempt 1");
    ORDERS(ends(LAND_BUSY), "aside, tell");
    ORDERS(look(two_targets, 3), "attempt 3");
    ORDERS(ends(LAND_DONE), "close");

    now_ms += 200;
    ORDERS(look(two_targets, 2), "attempt 1");
    ORDERS(ends(LAND_BUSY), "");
}

static void a_red_target_has_one_case_and_is_only_watched(void **unused)
{
    (void)unused;
    begin(true);
    ORDERS(look(both, 2), "attempt 1");
    ORDERS(ends(LAND_RED), "aside, tell, open");
    ORDERS(look(both, 2), "attempt 2");
    ORDERS(ends(LAND_RED), "aside, tell");
    ORDERS(look(both, 2), "end turn, idle, rest 1000 ms");

    now_ms += 1000;
    ORDERS(look(both, 2), "read 1");
    ORDERS(target_is((struct land_sighting){"aaaa", 1}), "");
    ORDERS(look(both, 2), "end turn, rest 2000 ms");

    now_ms += 2000;
    ORDERS(look(both, 2), "read 1");
    ORDERS(target_is((struct land_sighting){"bbbb", 1}), "attempt 1");
    ORDERS(ends(LAND_DONE), "close");
    ORDERS(look(both + 1, 1), "attempt 2");
}

static void a_new_check_may_turn_a_red_target_green(void **unused)
{
    (void)unused;
    begin(true);
    ORDERS(look(both, 1), "attempt 1");
    ORDERS(ends(LAND_RED), "aside, tell, open");
    ORDERS(look(both, 1), "end turn, idle, rest 1000 ms");

    now_ms += 1000;
    ORDERS(look(both, 1), "read 1");
    ORDERS(target_is((struct land_sighting){"aaaa", 2}), "attempt 1");
}

static void a_task_that_fixes_the_target_frees_the_others_at_once(void **unused)
{
    (void)unused;
    begin(false);
    ORDERS(look(both, 2), "attempt 1");
    ORDERS(ends(LAND_RED), "aside, tell, open");
    ORDERS(look(both, 2), "attempt 2");
    ORDERS(ends(LAND_DONE), "close");
    ORDERS(look(both, 1), "attempt 1");
}

static void a_person_who_closes_the_case_gets_a_new_try(void **unused)
{
    (void)unused;
    begin(true);
    ORDERS(look(both, 1), "attempt 1");
    ORDERS(ends(LAND_RED), "aside, tell, open");
    assert_true(land_queue_knows_red(&queue, &(struct land_sighting){"aaaa", 1}));

    open_case = NULL;
    ORDERS(look(both, 1), "attempt 1");
    assert_false(land_queue_knows_red(&queue, &(struct land_sighting){"aaaa", 1}));
}

static void a_new_hand_in_is_a_new_task_and_a_case_without_tasks_is_over(void **unused)
{
    (void)unused;
    begin(false);
    ORDERS(look(both, 1), "attempt 1");
    ORDERS(ends(LAND_EDITS), "aside, tell, open");
    ORDERS(look(&(struct land_entry){"1", "main", 2, false}, 1), "attempt 1");
    ORDERS(ends(LAND_EDITS), "aside, tell, open");
    ORDERS(look(NULL, 0), "close, end turn, end");
}

static void slow_tries_neither_starve_new_work_nor_keep_the_lander_busy(void **unused)
{
    (void)unused;
    begin(true);
    ORDERS(look(both, 2), "attempt 1");
    ORDERS(ends(LAND_EDITS), "aside, tell, open");

    now_ms += 20000;
    ORDERS(look(both, 2), "attempt 2");
    ORDERS(ends(LAND_EDITS), "aside, tell, open");
    ORDERS(look(both, 2), "end turn, idle, rest 1000 ms");

    now_ms += 1000;
    ORDERS(look(both, 2), "attempt 1");
}

static void a_rule_that_this_machine_lacks_opens_no_case(void **unused)
{
    (void)unused;
    begin(false);
    ORDERS(look(both, 1), "attempt 1");
    ORDERS(ends(LAND_UNKNOWN), "aside, tell");
    ORDERS(look(both, 1), "end turn, end");
}

static void a_push_that_passes_ends_the_pause_of_a_task_that_the_remote_held_up(void **unused)
{
    (void)unused;
    const enum land_outcome reasons[] = {LAND_REFUSED, LAND_AWAY};
    for (size_t i = 0; i < sizeof reasons / sizeof *reasons; i++) {
        begin(true);
        ORDERS(look(both, 1), "attempt 1");
        ORDERS(ends(reasons[i]), "aside");
        ORDERS(ends(reasons[i]), "aside");
        ORDERS(ends(reasons[i]), "aside, tell, open");

        ORDERS(look(both, 2), "attempt 2");
        ORDERS(ends(LAND_DONE), "");
        ORDERS(look(both, 1), "attempt 1");
        ORDERS(ends(LAND_DONE), "close");
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_push_that_passes_ends_the_pause_of_a_task_that_the_remote_held_up),
        cmocka_unit_test(tasks_are_tried_in_their_order_until_none_is_left),
        cmocka_unit_test(precedence_lasts_from_a_lost_race_until_the_next_verdict),
        cmocka_unit_test(a_follower_says_once_that_it_is_idle),
        cmocka_unit_test(trouble_gets_three_tries_and_then_a_case),
        cmocka_unit_test(a_busy_target_keeps_its_order_and_lets_other_targets_go_on),
        cmocka_unit_test(a_red_target_has_one_case_and_is_only_watched),
        cmocka_unit_test(a_new_check_may_turn_a_red_target_green),
        cmocka_unit_test(a_task_that_fixes_the_target_frees_the_others_at_once),
        cmocka_unit_test(a_person_who_closes_the_case_gets_a_new_try),
        cmocka_unit_test(a_new_hand_in_is_a_new_task_and_a_case_without_tasks_is_over),
        cmocka_unit_test(slow_tries_neither_starve_new_work_nor_keep_the_lander_busy),
        cmocka_unit_test(a_rule_that_this_machine_lacks_opens_no_case),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
