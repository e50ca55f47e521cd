/* test_lib_task_ends.c - what becomes of a task while another agent ends, gives back, reopens or
 * cancels it: the two logs of one copy, and reports from another. */
#include "support/lib_world.h"

#include "api/tasks/tasks.h"

#include <signal.h>
#include <stdlib.h>
#include <unistd.h>

static const char *add(strata *s, const char *title, const char *after)
{
    static char names[16][STRATA_TASK_SIZE];
    static unsigned next;
    char *id = names[next++ % 16];
    strata_task_new t = {.size = sizeof t,
                         .title = title,
                         .priority = STRATA_PRIORITY_NONE,
                         .after = &after,
                         .after_count = after != NULL};
    ok(s, strata_task_add(s, &t, 0, id, NULL));
    return id;
}

static strata_task get(strata *s, const char *id)
{
    strata_task t;
    ok(s, strata_task_get(s, id, &t));
    return t;
}

static uint64_t claim(strata *s, const char *id)
{
    strata_task_taken t;
    ok(s, strata_task_claim(s, id, 0, 0, &t));
    return t.token;
}

static strata_task_end end_of(const char *id, uint64_t token, const char *state, const char *text)
{
    return (strata_task_end){.size = sizeof(strata_task_end),
                             .id = id,
                             .token = token,
                             .state = state,
                             .text = text,
                             .text_size = STRATA_NUL};
}

static int finish(strata *s, const char *id, uint64_t token, const char *state, const char *text)
{
    strata_task_end end = end_of(id, token, state, text);
    return strata_task_finish(s, &end, NULL);
}

static int change(strata *s, const char *id, const char *state, const char *agent)
{
    strata_task_change c = {.size = sizeof c,
                            .state = state,
                            .agent = agent,
                            .priority = STRATA_PRIORITY_NONE,
                            .not_before_ms = UINT64_MAX};
    return strata_task_update(s, id, &c, 0);
}

static const strata_task_query for_ann = {.size = sizeof(strata_task_query), .agent = "ann"};

/* --- between the look and the claim ----------------------------------------------------------- */

/* Once, when the next record is about to be written: the entry of a claim. */
static struct {
    const char *id, *state, *agent;
} meanwhile;

static void change_meanwhile(const char *label)
{
    if (strcmp(label, "append.before-write") != 0)
        return;
    world_at_point = NULL;
    strata *s = world_open("a", "boss");
    ok(s, change(s, meanwhile.id, meanwhile.state, meanwhile.agent));
    strata_close(s);
}

static void set_meanwhile(const char *id, const char *state, const char *agent)
{
    meanwhile.id = id;
    meanwhile.state = state;
    meanwhile.agent = agent;
    world_at_point = change_meanwhile;
}

static void not_claimed(const char *name)
{
    strata *s = world_open("a", "look");
    struct st_claim c;
    ok(s, st_claims_look(s, name, &c));
    assert_false(c.held);
    strata_close(s);
}

static void test_a_claim_looks_again(void **state)
{
    (void)state;
    world_init("a");
    strata *s = world_open("a", "ann");
    strata_task_taken t;
    add(s, "one", NULL);
    add(s, "two", "1");
    ok(s, finish(s, "1", 0, "done", NULL));
    set_meanwhile("1", "open", NULL);
    expect_code(s, strata_task_claim(s, "2", 0, 0, &t), STRATA_CONFLICT);
    assert_non_null(strstr(strata_last_error(s)->message, "2 waits for 1 other"));
    assert_int_equal(t.token, 0);
    not_claimed("#2");
    ok(s, change(s, "1", "done", NULL));
    set_meanwhile("2", "cancelled", NULL);
    expect_code(s, strata_task_claim(s, "2", 0, 0, &t), STRATA_CONFLICT);
    assert_non_null(strstr(strata_last_error(s)->message, "2 is cancelled"));
    not_claimed("#2");
    ok(s, change(s, "2", "open", NULL));
    set_meanwhile("2", NULL, "ann@a");
    ok(s, strata_task_claim(s, "2", 0, 0, &t));
    assert_string_equal(t.id, "2");
    assert_int_equal(t.token, 0);
    not_claimed("#2");
    strata_close(s);
}

static void test_next_looks_again(void **state)
{
    (void)state;
    static const struct {
        const char *id, *state, *agent;
    } changes[] = {
        {"1", "open", NULL}, {"2", "cancelled", NULL}, {"2", "later", NULL}, {"2", NULL, "bob"}};
    for (size_t i = 0; i < sizeof changes / sizeof *changes; i++) {
        world_init("a");
        strata *s = world_open("a", "ann");
        strata_task_taken t;
        add(s, "one", NULL);
        add(s, "two", "1");
        add(s, "three", NULL);
        ok(s, finish(s, "1", 0, "done", NULL));
        set_meanwhile(changes[i].id, changes[i].state, changes[i].agent);
        ok(s, strata_task_next(s, &for_ann, 0, 0, 0, NULL, &t));
        assert_string_equal(t.id, "3");
        not_claimed("#2");
        strata_close(s);
        world_run("rm -rf a");
    }
}

/* An agent that ends a task and takes the next one sees every change since its last call. */
static void test_going_on_sees_what_changed(void **state)
{
    (void)state;
    world_init("a");
    strata *ann = world_open("a", "ann"), *bob = world_open("a", "bob");
    strata_task_taken t, other;
    for (int i = 0; i < 9; i++)
        add(ann, "one of many", NULL);
    ok(ann, strata_task_next(ann, &for_ann, 0, 0, 0, NULL, &t));
    assert_string_equal(t.id, "1");
    char id[STRATA_TASK_SIZE];
    strata_task_end end = end_of(id, 0, "done", NULL);
#define GO_ON(want)                                                                                \
    snprintf(id, sizeof id, "%s", t.id);                                                           \
    end.token = t.token;                                                                           \
    ok(ann, strata_task_next(ann, &for_ann, 0, 0, 0, &end, &t));                                   \
    assert_true(t.ended);                                                                          \
    assert_string_equal(t.id, want)
    GO_ON("2");
    ok(bob, change(bob, "3", "cancelled", NULL));
    GO_ON("4");
    GO_ON("5");
    /* Taken, and given back for later, which only the ledger knows yet. */
    ok(bob, strata_task_claim(bob, "6", 0, 0, &other));
    struct st_claim_end back = {.name = "#6",
                                .token = other.token,
                                .outcome = ST_OUTCOME_RETRY,
                                .result = "4102444800000\nno network",
                                .result_size = 24};
    ok(bob, st_claims_finish(bob, &back));
    GO_ON("7");
    strata_task_new urgent = {.size = sizeof urgent, .title = "urgent", .priority = 0};
    char added[STRATA_TASK_SIZE];
    ok(bob, strata_task_add(bob, &urgent, 0, added, NULL));
    GO_ON("10");
    /* What it has itself was cancelled: an end says so. */
    ok(bob, change(bob, "10", "cancelled", NULL));
    end = end_of("10", t.token, "done", NULL);
    expect_code(ann, strata_task_next(ann, &for_ann, 0, 0, 0, &end, &t), STRATA_CONFLICT);
#undef GO_ON
    for (int i = 1; i <= 7; i++) {
        snprintf(id, sizeof id, "%d", i);
        const char *want = i == 3 ? "cancelled" : i == 6 ? "deferred" : "done";
        assert_string_equal(get(bob, id).state, want);
    }
    strata_close(ann);
    strata_close(bob);
}

/* A cancellation and an end are concurrent: both are kept, and pending. */
static void test_cancelled_and_done_at_once(void **state)
{
    (void)state;
    world_init("a");
    strata *s = world_open("a", "ann");
    add(s, "one", NULL);
    uint64_t token = claim(s, "1");
    set_meanwhile("1", "cancelled", NULL);
    ok(s, finish(s, "1", token, "done", "all of it"));
    strata_task t = get(s, "1");
    assert_true(t.finished && t.pending);
    assert_int_equal(world_pending(s, STRATA_PENDING_CONFLICT, NULL), 1);
    assert_string_equal(get(s, "1").result, "all of it");
    strata_close(s);
}

/* --- given back ------------------------------------------------------------------------------- */

static void test_a_late_retry_changes_nothing(void **state)
{
    (void)state;
    world_init("a");
    strata *ann = world_open("a", "ann"), *bob = world_open("a", "bob");
    add(ann, "flaky", NULL);
    uint64_t old = claim(ann, "1");
    ok(ann, strata_task_release(ann, "1", old));
    uint64_t new = claim(bob, "1");
    strata_task_end late = end_of("1", old, "retry", "too late");
    late.retry_in_ms = 60000;
    expect_code(ann, strata_task_finish(ann, &late, NULL), STRATA_CONFLICT);
    strata_task t = get(bob, "1");
    assert_int_equal(t.retries, 0);
    assert_int_equal(t.not_before_ms, 0);
    assert_string_equal(t.reason, "");
    late.token = new;
    ok(bob, strata_task_finish(bob, &late, NULL));
    t = get(bob, "1");
    assert_int_equal(t.retries, 1);
    assert_string_equal(t.state, "deferred");
    assert_string_equal(t.reason, "too late");
    strata_close(ann);
    strata_close(bob);
}

/* Its writer dies before the channel knows: the task still waits for its time. */
static void test_given_back_and_not_told(void **state)
{
    (void)state;
    world_init("a");
    strata *s = world_open("a", "ann");
    strata_task_taken t;
    add(s, "flaky", NULL);
    uint64_t token = claim(s, "1");
    char text[64];
    snprintf(text, sizeof text, "%llu\nno network", 4102444800000ull); /* 2100 */
    struct st_claim_end end = {.name = "#1",
                               .token = token,
                               .outcome = ST_OUTCOME_RETRY,
                               .result = text,
                               .result_size = strlen(text)};
    ok(s, st_claims_finish(s, &end));
    strata_close(s);
    s = world_open("a", "ann");
    expect_code(s, strata_task_next(s, &for_ann, 0, 0, 0, NULL, &t), STRATA_TIMEOUT);
    strata_task got = get(s, "1");
    assert_string_equal(got.state, "deferred");
    assert_string_equal(got.reason, "no network");
    assert_int_equal(got.retries, 1);
    strata_close(s);
}

/* The end is recorded also if the next task needs no claim; a refused end takes nothing. */
static void test_the_end_comes_before_the_next(void **state)
{
    (void)state;
    world_init("a");
    strata *s = world_open("a", "ann");
    strata_task_taken t;
    add(s, "one", NULL);
    add(s, "two", NULL);
    uint64_t token = claim(s, "2");
    strata_task_end end = end_of("2", token + 9, "done", NULL);
    expect_code(s, strata_task_next(s, &for_ann, 0, 0, 0, &end, &t), STRATA_CONFLICT);
    assert_false(t.ended);
    not_claimed("#1");
    ok(s, change(s, "1", NULL, "ann@a"));
    end.token = token;
    ok(s, strata_task_next(s, &for_ann, 0, 0, 0, &end, &t));
    assert_string_equal(t.id, "1");
    assert_string_equal(get(s, "2").state, "done");
    strata_close(s);
}

static void test_next_gives_back(void **state)
{
    (void)state;
    world_init("a");
    strata *s = world_open("a", "ann");
    strata_task_taken t;
    add(s, "flaky", NULL);
    add(s, "other", NULL);
    ok(s, strata_task_next(s, &for_ann, 0, 0, 0, NULL, &t));
    strata_task_end end = end_of("1", t.token, "retry", "no network");
    end.retry_in_ms = 60000;
    ok(s, strata_task_next(s, &for_ann, 0, 0, 0, &end, &t));
    assert_string_equal(t.id, "2");
    strata_task got = get(s, "1");
    assert_string_equal(got.state, "deferred");
    assert_int_equal(got.retries, 1);
    ok(s, finish(s, "2", t.token, "done", NULL));
    for (int i = 1; i < STRATA_TASK_RETRIES; i++) {
        world_clock_ms += 61000;
        ok(s, strata_task_next(s, &for_ann, 0, 0, 0, NULL, &t));
        assert_string_equal(t.id, "1");
        end.token = t.token;
        expect_code(s, strata_task_next(s, &for_ann, 0, 0, 0, &end, &t), STRATA_TIMEOUT);
    }
    got = get(s, "1");
    assert_string_equal(got.state, "failed");
    assert_string_equal(got.reason, "no network");
    strata_close(s);
}

/* --next ends whatever can be ended without it. */
/* Ann ends "1" with her next one, which she is at for long; bob waits for what that has made ready. */
static int end_or_wait(void *arg, size_t i)
{
    (void)arg;
    strata *s = world_open("a", i == 0 ? "ann" : "bob");
    strata_task_taken t;
    strata_task_query q = {.size = sizeof q, .channel = i == 0 ? "hers" : "his"};
    if (i == 0) {
        ok(s, strata_task_next(s, &q, 0, 0, 0, NULL, &t));
        strata_task_end end = end_of("1", t.token, "done", NULL);
        usleep(300000); /* bob finds nothing meanwhile */
        ok(s, strata_task_next(s, &q, 0, 0, 0, &end, &t));
        assert_true(t.ended && strcmp(t.id, "2") == 0);
        _exit(0); /* without closing the handle, like an agent that is still at work */
    }
    ok(s, strata_task_next(s, &q, 10000, 0, 0, NULL, &t));
    assert_string_equal(t.id, "3");
    strata_close(s);
    return 0;
}

static void test_who_waits_sees_an_end_that_was_not_told(void **state)
{
    (void)state;
    static const struct {
        const char *title, *channel, *after;
    } tasks[] = {{"first", "hers", NULL}, {"long", "hers", NULL}, {"then", "his", "1"}};
    world_init("a");
    strata *s = world_open("a", "boss");
    for (size_t i = 0; i < sizeof tasks / sizeof *tasks; i++) {
        strata_task_new n = {.size = sizeof n,
                             .title = tasks[i].title,
                             .channel = tasks[i].channel,
                             .priority = STRATA_PRIORITY_NONE,
                             .after = &tasks[i].after,
                             .after_count = tasks[i].after != NULL};
        char id[STRATA_TASK_SIZE];
        ok(s, strata_task_add(s, &n, 0, id, NULL));
    }
    strata_close(s);
    world_processes(2, end_or_wait, NULL);
}

static void test_next_ends_what_is_not_claimed(void **state)
{
    (void)state;
    world_init("a");
    strata *s = world_open("a", "ann");
    strata_task_taken t;
    add(s, "unassigned", NULL);
    strata_task_new n = {
        .size = sizeof n, .title = "mine", .agent = "ann@a", .priority = STRATA_PRIORITY_NONE};
    char id[STRATA_TASK_SIZE];
    ok(s, strata_task_add(s, &n, 0, id, NULL));
    add(s, "next", "1");
    strata_task_end end = end_of("2", 0, "done", "by hand");
    ok(s, strata_task_next(s, &for_ann, 0, 0, 0, &end, &t));
    assert_string_equal(t.id, "1");
    ok(s, strata_task_release(s, "1", t.token));
    end = end_of("1", 0, "done", "by hand");
    ok(s, strata_task_next(s, &for_ann, 0, 0, 0, &end, &t));
    assert_string_equal(t.id, "3");
    assert_string_equal(get(s, "1").result, "by hand");
    assert_string_equal(get(s, "2").state, "done");
    strata_close(s);
}

/* --- long thoughts, late words ---------------------------------------------------------------- */

/* An hour of renewals: no other agent can have it, until the process is gone. */
static void test_an_hour_of_thought(void **state)
{
    (void)state;
    world_init("a");
    strata *ann = world_open("a", "ann"), *bob = world_open("a", "bob");
    strata_task_taken t, other;
    uint64_t run;
    int fd;
    add(ann, "think", NULL);
    ok(ann, strata_run_begin(ann, &run, &fd));
    ok(ann, strata_task_claim(ann, "1", 600000, run, &t));
    for (int i = 0; i < 6; i++) {
        world_term_ms += 590000; /* the machine may be slow, too */
        expect_code(bob, strata_task_claim(bob, "1", 600000, 0, &other), STRATA_TIMEOUT);
        ok(ann, strata_task_renew(ann, "1", t.token, 600000));
        ok(ann, strata_task_renew(ann, "#1", t.token, 600000));
    }
    ok(ann, strata_task_checkpoint(ann, "1", t.token, "thought", STRATA_NUL, 600000));
    strata_run_end(ann, run, fd); /* as if it had died */
    ok(bob, strata_task_claim(bob, "1", 600000, 0, &other));
    assert_true(other.token > t.token);
    assert_string_equal(get(bob, "1").checkpoint, "thought");
    expect_code(ann, strata_task_renew(ann, "1", t.token, 600000), STRATA_CONFLICT);
    expect_code(ann, finish(ann, "1", t.token, "done", "late"), STRATA_CONFLICT);
    strata_close(ann);
    strata_close(bob);
}

/* Of two starts of one agent the earlier one's late words change nothing of the later one's. */
static void test_a_dead_namesake(void **state)
{
    (void)state;
    world_init("a");
    strata *s[] = {world_open_life("a", "ann", 1), world_open_life("a", "ann", 2)};
    add(s[0], "one", NULL);
    uint64_t old = claim(s[0], "1");
    ok(s[0], strata_task_release(s[0], "1", old));
    uint64_t new = claim(s[1], "1");
    strata_task_taken t;
    strata_task_end end = end_of("1", old, "retry", "late");
    for (int i = 0; i < 2; i++) {
        end.token = i == 0 ? old : 0; /* with its token, and by its name alone */
        expect_code(s[0], strata_task_finish(s[0], &end, NULL), STRATA_CONFLICT);
        expect_code(s[0], strata_task_next(s[0], &for_ann, 0, 0, 0, &end, &t), STRATA_CONFLICT);
        expect_code(s[0], strata_task_checkpoint(s[0], "1", end.token, "late", 4, 0),
                    STRATA_CONFLICT);
        expect_code(s[0], strata_task_release(s[0], "1", end.token), STRATA_CONFLICT);
    }
    strata_task got = get(s[1], "1");
    assert_int_equal(got.token, new);
    assert_int_equal(got.checkpoint_size, 0);
    assert_int_equal(got.retries, 0);
    ok(s[1], finish(s[1], "1", 0, "done", "good"));
    strata_close(s[0]);
    strata_close(s[1]);
}

/* --- killed in between ------------------------------------------------------------------------ */

static void checkpoint_and_end(void)
{
    strata *s = world_open("a", "ann");
    strata_task_taken t;
    ok(s, strata_task_claim(s, "1", 0, 0, &t));
    ok(s, strata_task_checkpoint(s, "1", t.token, "half", 4, 0));
    strata_task_end end = end_of("1", t.token, "done", "all");
    ok(s, strata_task_next(s, &for_ann, 0, 0, 0, &end, &t));
    FILE *f = fopen(world_path("answered"), "w");
    assert_non_null(f);
    fclose(f);
    strata_close(s);
}

/* At every change to the file system: what the ledger has, the channel has after the next open, and
 * nothing else; an end that was answered is there. */
static void test_killed_at_every_change(void **state)
{
    (void)state;
    bool killed = true;
    for (uint64_t strike = 1; killed; strike++) {
        world_init("a");
        strata *s = world_open("a", "boss");
        add(s, "one", NULL);
        add(s, "two", "1");
        strata_close(s);
        killed = world_killed(checkpoint_and_end, strike, 0);
        bool answered = access(world_path("answered"), F_OK) == 0;
        s = world_open("a", "bob");
        strata_task t = get(s, "1");
        bool done = strcmp(t.state, "done") == 0, half = t.checkpoint_size > 0;
        assert_true(!done || (half && strcmp(t.result, "all") == 0));
        assert_true(done || (!answered && t.result_size == 0));
        struct st_claim c;
        const char *name = "#1";
        ok(s, st_claims_look(s, name, &c));
        assert_true((c.outcome == ST_CLAIM_DONE) == done);
        bool waiting = strcmp(get(s, "2").state, "waiting") == 0;
        assert_true(waiting == !done);
        strata_close(s);
        world_run("rm -rf a answered");
    }
}

/* --- power ------------------------------------------------------------------------------------ */

static void answered(const char *what)
{
    FILE *f = fopen(world_path("answered"), "a");
    assert_non_null(f);
    fprintf(f, "%s\n", what);
    fclose(f);
}

static bool was_answered(const char *what)
{
    char line[32];
    bool was = false;
    FILE *f = fopen(world_path("answered"), "r");
    while (f != NULL && !was && fgets(line, sizeof line, f) != NULL)
        was = strncmp(line, what, strlen(what)) == 0;
    if (f != NULL)
        fclose(f);
    return was;
}

static void day_of_work(void)
{
    strata *s = world_open("a", "ann");
    strata_task_taken t;
    char id[STRATA_TASK_SIZE];
    add(s, "after it", "1");
    answered("add");
    ok(s, strata_task_next(s, &for_ann, 0, 0, 0, NULL, &t));
    answered("took");
    ok(s, strata_task_checkpoint(s, "1", t.token, "half", 4, 0));
    answered("checkpoint");
    strata_task_end end = end_of("1", t.token, "done", "all");
    ok(s, strata_task_next(s, &for_ann, 0, 0, 0, &end, &t));
    answered("done");
    ok(s, strata_message_send(s, "bob", "look at 1", 9, true, id));
    answered("message");
    strata_close(s);
}

static int count_message(void *arg, const strata_message *m)
{
    (void)m;
    ++*(int *)arg;
    return 0;
}

/* Power fails at a change to the file system, and what was not flushed is gone: what was answered
 * is there, in the facts too, and the index that stayed, or that is built anew, agrees with it. */
static void test_power_fails(void **state)
{
    (void)state;
    bool killed = true;
    for (uint64_t strike = 1; killed; strike += 2) {
        world_init("a");
        strata *s = world_open("a", "boss");
        add(s, "one", NULL);
        strata_close(s);
        world_power_watch("a");
        killed = world_killed(day_of_work, strike, 0);
        world_power_fail("a", strike / 2 % 2 == 0);
        s = world_open("a", "bob");
        strata_task t = get(s, "1");
        if (was_answered("done")) {
            assert_string_equal(t.state, "done");
            assert_string_equal(t.result, "all");
        }
        if (was_answered("checkpoint"))
            assert_string_equal(t.checkpoint, "half");
        if (was_answered("took") && strcmp(t.state, "done") != 0)
            assert_string_equal(t.holder, "ann");
        if (was_answered("add"))
            assert_string_equal(get(s, "2").title, "after it");
        int messages = 0;
        ok(s, strata_message_each(s, "bob", 0, count_message, &messages));
        assert_true(messages == 1 || !was_answered("message"));
        strata_close(s);
        world_run("rm -rf a answered disk");
    }
    assert_true(was_answered("message") || !killed);
}

/* --- reports from another copy ---------------------------------------------------------------- */

/* a has the role, and ten tasks; b knows them. */
static void two_copies(void)
{
    world_init("a");
    world_init("b");
    strata *a = world_open("a", "ann");
    for (int i = 0; i < 10; i++)
        add(a, "task", NULL);
    strata_close(a);
    world_merge("b", "a");
}

static void report(const char *id, uint64_t token, const char *state, const char *text,
                   uint64_t retry_in_ms)
{
    strata *b = world_open("b", "bob");
    bool accepted;
    strata_task_end end = end_of(id, token, state, text);
    end.retry_in_ms = retry_in_ms;
    ok(b, strata_task_finish(b, &end, &accepted));
    assert_false(accepted);
    strata_close(b);
}

/* The deciding process died between the ledger and the record. */
static void test_what_was_accepted_is_not_refused(void **state)
{
    (void)state;
    two_copies();
    report("1", 0, "done", "from b", 0);
    report("2", 0, "done", "from b", 0);
    world_merge("a", "b");
    strata *a = world_open("a", "ann");
    struct st_claim_end end = {
        .name = "#1", .outcome = ST_OUTCOME_COMMITTED, .result = "from b", .result_size = 6};
    ok(a, st_claims_finish(a, &end));
    end.name = "#2";
    end.result = "by ann";
    ok(a, st_claims_finish(a, &end));
    strata_close(a);
    a = world_open("a", "cid");
    assert_string_equal(get(a, "1").result, "from b");
    assert_string_equal(get(a, "2").result, "by ann");
    world_shows(a, "#1", "reported", "");
    world_shows(a, "#1", "refused", "");
    world_shows(a, "#2", "reported", "");
    assert_non_null(strstr(world_get(a, "#2", "refused"), "claimed meanwhile"));
    strata_close(a);
}

static char decided[8];

static void decide_it(void)
{
    strata *a = world_open("a", "cid");
    (void)get(a, decided);
    strata_close(a);
}

/* At one more change of the disk each time, until the decision is through. */
static void test_killed_while_deciding(void **state)
{
    (void)state;
    bool killed = true;
    two_copies();
    for (unsigned strike = 1; killed; strike++) {
        char entity[9];
        assert_true(strike <= 10);
        snprintf(decided, sizeof decided, "%u", strike);
        snprintf(entity, sizeof entity, "#%u", strike);
        report(decided, 0, "done", "from b", 0);
        world_merge("a", "b");
        killed = world_killed(decide_it, strike, 0);
        strata *a = world_open("a", "ann");
        assert_string_equal(get(a, decided).state, "done");
        world_shows(a, entity, "result", "from b");
        world_shows(a, entity, "reported", "");
        world_shows(a, entity, "refused", "");
        strata_close(a);
    }
}

static int look_at_one(void *arg, size_t i)
{
    (void)arg;
    char id[8];
    snprintf(id, sizeof id, "%zu", i % 10 + 1);
    strata *a = world_open("a", "cid");
    bool done = strcmp(get(a, id).state, "done") == 0;
    strata_close(a);
    return !done;
}

static void test_many_decide_at_once(void **state)
{
    (void)state;
    two_copies();
    for (int i = 1; i <= 10; i++) {
        char id[8];
        snprintf(id, sizeof id, "%d", i);
        report(id, 0, "done", "from b", 0);
    }
    world_merge("a", "b");
    world_processes(16, look_at_one, NULL);
    strata *a = world_open("a", "cid");
    for (int i = 1; i <= 10; i++) {
        char entity[8];
        snprintf(entity, sizeof entity, "#%d", i);
        world_shows(a, entity, "refused", "");
        world_shows(a, entity, "reported", "");
        world_shows(a, entity, "result", "from b");
    }
    strata_close(a);
}

/* Called before and after each search for ends that are to be copied, counted from 1. */
static void (*at_search)(strata *s, unsigned nth);
static unsigned searches;

int __real_st_claims_uncopied(strata *s, st_kept_visit *visit, void *arg);
int __wrap_st_claims_uncopied(strata *s, st_kept_visit *visit, void *arg);

int __wrap_st_claims_uncopied(strata *s, st_kept_visit *visit, void *arg)
{
    if (at_search != NULL)
        at_search(s, ++searches);
    int code = __real_st_claims_uncopied(s, visit, arg);
    if (at_search != NULL)
        at_search(s, ++searches);
    return code;
}

/* Has decided, and does not come to copy the end. */
static void die_decided(strata *s, unsigned nth)
{
    (void)nth;
    if (strcmp(world_get(s, "#1", "reported"), "") == 0)
        raise(SIGKILL);
}

static void decide_and_die(void)
{
    at_search = die_decided;
    decide_it();
}

static unsigned decide_at;

static void decide_meanwhile(strata *s, unsigned nth)
{
    (void)s;
    if (nth != decide_at)
        return;
    at_search = NULL;
    assert_true(world_killed(decide_and_die, 0, 0));
}

/* Another process decides about the report while this one settles: before or after each of its steps. */
static void test_decided_while_settling(void **state)
{
    (void)state;
    bool came = true;
    for (decide_at = 1; came; decide_at++) {
        two_copies();
        report("1", 0, "done", "from b", 0);
        world_merge("a", "b");
        strcpy(decided, "1");
        strata *a = world_open("a", "ann");
        searches = 0;
        at_search = decide_meanwhile;
        strata_task t = get(a, "1");
        came = at_search == NULL;
        at_search = NULL;
        assert_string_equal(t.state, "done");
        world_shows(a, "#1", "result", "from b");
        world_shows(a, "#1", "reported", "");
        world_shows(a, "#1", "refused", "");
        strata_close(a);
        world_run("rm -rf a b");
    }
    assert_true(decide_at > 4);
}

static void test_a_retry_from_afar(void **state)
{
    (void)state;
    two_copies();
    strata *a = world_open("a", "bob");
    uint64_t token = claim(a, "1");
    strata_close(a);
    report("1", token, "retry", "no network", 60000);
    strata *b = world_open("b", "bob");
    assert_string_not_equal(get(b, "1").state, "failed");
    strata_close(b);
    world_merge("a", "b");
    a = world_open("a", "ann");
    strata_task t = get(a, "1");
    assert_string_equal(t.state, "deferred");
    assert_string_equal(t.reason, "no network");
    assert_int_equal(t.retries, 1);
    world_shows(a, "#1", "reported", "");
    world_shows(a, "#1", "refused", "");
    strata_close(a);
}

/* A copy that does not decide refuses nothing either, whatever it knows of claims. */
static void test_only_who_decides_refuses(void **state)
{
    (void)state;
    two_copies();
    strata *a = world_open("a", "ann");
    uint64_t token = claim(a, "1");
    ok(a, strata_task_release(a, "1", token));
    strata_close(a);
    world_merge("b", "a");
    report("1", 0, "done", "from b", 0);
    strata *b = world_open("b", "bob");
    (void)get(b, "1");
    assert_string_not_equal(world_get(b, "#1", "reported"), "");
    world_shows(b, "#1", "refused", "");
    strata_close(b);
}

static int report_again(strata *b, const char *id, uint64_t token, const char *state,
                        const char *text)
{
    bool accepted;
    strata_task_end end = end_of(id, token, state, text);
    return strata_task_finish(b, &end, &accepted);
}

/* A second report would silently replace the first: it is refused, unless it
 * is of a later claim. */
static void test_one_report_of_a_claim(void **state)
{
    (void)state;
    two_copies();
    report("1", 0, "done", "from b", 0);
    strata *b = world_open("b", "bob");
    expect_code(b, report_again(b, "1", 0, "failed", "no, it has not"), STRATA_CONFLICT);
    assert_non_null(strstr(strata_last_error(b)->message, "1 is reported as done already by bob"));
    uint64_t records = world_records("b", NULL);
    ok(b, report_again(b, "1", 0, "done", "from b")); /* the same is kept once */
    assert_true(world_records("b", NULL) == records);
    ok(b, report_again(b, "2", 3, "done", "of a claim that has lapsed"));
    expect_code(b, report_again(b, "2", 0, "done", "unclaimed"), STRATA_CONFLICT);
    ok(b, report_again(b, "2", 7, "failed", "of the next one"));
    strata_close(b);
    world_merge("a", "b");
    strata *a = world_open("a", "ann");
    assert_string_equal(get(a, "1").state, "done");
    assert_string_equal(get(a, "1").result, "from b");
    world_shows(a, "#1", "refused", "");
    strata_close(a);
}

/* The same with the next one taken in the same step. */
static void test_no_second_report_with_the_next(void **state)
{
    (void)state;
    two_copies();
    report("1", 5, "done", "from b", 0);
    strata *b = world_open("b", "bob");
    strata_task_taken taken;
    strata_task_query q = {.size = sizeof q, .agent = "bob"};
    strata_task_end end = end_of("1", 5, "failed", "no, it has not");
    expect_code(b, strata_task_next(b, &q, 0, 0, 0, &end, &taken), STRATA_CONFLICT);
    assert_non_null(strstr(strata_last_error(b)->message, "reported as done already"));
    strata_close(b);
}

/* `claim` would be no advice there. */
static void test_a_checkpoint_where_nobody_claims(void **state)
{
    (void)state;
    two_copies();
    strata *b = world_open("b", "bob");
    expect_code(b, strata_task_checkpoint(b, "1", 0, "half", 4, 0), STRATA_UNAVAILABLE);
    assert_null(strstr(strata_last_error(b)->hint, "strata claim"));
    assert_non_null(strstr(strata_last_error(b)->hint, "strata coordinator show"));
    strata_close(b);
    strata *a = world_open("a", "ann");
    expect_code(a, strata_task_checkpoint(a, "1", 0, "half", 4, 0), STRATA_CONFLICT);
    assert_non_null(strstr(strata_last_error(a)->hint, "strata claim"));
    strata_close(a);
}

/* What a forced move has lost may have been copied: what the new one decides is later than that. */
static void test_after_a_forced_move(void **state)
{
    (void)state;
    two_copies();
    strata *a = world_open("a", "ann");
    for (int i = 0; i < 3; i++) {
        strata_task_end end = end_of("1", claim(a, "1"), "retry", "lost");
        ok(a, strata_task_finish(a, &end, NULL));
    }
    strata_close(a);
    /* The records travel, the ledger does not. */
    world_run("cp -r b/.strata/strong kept && true");
    world_merge("b", "a");
    world_run("rm -rf b/.strata/strong && mv kept b/.strata/strong");
    strata *b = world_open("b", "bob");
    ok(b, strata_coordinator_force(b, "operator", "a is gone"));
    assert_int_equal(get(b, "1").retries, 3);
    ok(b, finish(b, "1", claim(b, "1"), "done", "after the move"));
    assert_string_equal(get(b, "1").state, "done");
    strata_close(b);
}

/* --- signs of life ------------------------------------------------------------------------------ */

static int age_of_ann(void *arg, const strata_agent *a)
{
    if (strcmp(a->agent, "ann") == 0)
        *(uint64_t *)arg = a->age_ms;
    return 0;
}

/* A claim says when its agent was at work last; after a restart of the machine only when it was made. */
static void test_a_claim_of_another_boot_is_no_sign_of_life(void **state)
{
    (void)state;
    world_init("a");
    strata *s = world_open("a", "ann");
    (void)claim(s, add(s, "build", NULL));
    strata_close(s);
    for (int i = 0; i < 3; i++) {
        uint64_t age = 0;
        s = world_open("a", "bob");
        ok(s, strata_agent_each(s, age_of_ann, &age));
        assert_in_range(age, (uint64_t)i * 600000, (uint64_t)i * 600000 + 60000);
        strata_close(s);
        world_boot++;
        world_time_space++;
        world_clock_ms += 600000;
    }
}

/* --- what a command printed --------------------------------------------------------------------- */

static void test_any_output_ends_a_task(void **state)
{
    (void)state;
    static const struct {
        const char *printed;
        size_t size;
        const char *kept;
    } cases[] = {
        {"caf\xc3\xa9\tis\r\nup", 12, "caf\xc3\xa9\tis\r\nup"},
        {"a.txt\0b.txt\0", 12, "a.txt\\x00b.txt\\x00"},
        {"a\x7f\x1b[32mb", 8, "a\\x7f\\x1b[32mb"},
        {"a\xc2\x85z", 4, "a\\xc2\\x85z"},
        {"caf\xe9", 4, "caf\\xe9"},
        {"half\xe2\x82", 6, "half\\xe2\\x82"},
    };
    world_init("a");
    strata *s = world_open("a", "ann");
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        const char *id = add(s, "print", NULL);
        strata_task_end end = end_of(id, claim(s, id), "done", cases[i].printed);
        end.text_size = cases[i].size;
        ok(s, strata_task_finish(s, &end, NULL));
        ok(s, strata_task_finish(s,
                                 &(strata_task_end){.size = sizeof end,
                                                    .id = id,
                                                    .state = "done",
                                                    .text = cases[i].printed,
                                                    .text_size = cases[i].size},
                                 NULL)); /* the same again */
        assert_string_equal(get(s, id).state, "done");
        assert_string_equal(get(s, id).result, cases[i].kept);
        assert_int_equal(strata_next_notice(s) == NULL, i == 0);
        while (strata_next_notice(s) != NULL)
            ;
    }
    strata_close(s);
}

/* The disk is full when what the ledger has accepted is to be told in the task's channel. */
static void nothing(void)
{
}

static unsigned writes;

static void full_at_the_second(const char *label)
{
    if (strcmp(label, "append.before-write") == 0 && ++writes == 2)
        world_at_full_disk = nothing;
}

static void test_accepted_and_not_told_is_no_failure(void **state)
{
    (void)state;
    world_init("a");
    strata *s = world_open("a", "ann");
    const char *id = add(s, "print", NULL);
    uint64_t token = claim(s, id);
    world_at_point = full_at_the_second;
    writes = 0;
    ok(s, strata_task_checkpoint(s, id, token, "half", 4, 0));
    assert_true(writes >= 2);
    assert_string_equal(get(s, id).checkpoint, "half");
    writes = 0;
    ok(s, finish(s, id, token, "done", "it is up"));
    assert_true(writes >= 2);
    world_at_point = NULL;
    assert_string_equal(get(s, id).result, "it is up");
    strata_close(s);
}

/* Of a long one the beginning is kept, with whole characters. */
static void test_a_long_output_ends_a_task(void **state)
{
    (void)state;
    static char text[200000];
    static const char *const states[] = {"done", "failed", "retry"};
    world_init("a");
    strata *s = world_open("a", "ann");
    for (size_t i = 0; i + 1 < sizeof text; i += 2) {
        text[i] = '\xc3';
        text[i + 1] = '\xa9';
    }
    for (size_t size = 65531; size < sizeof text; size += 1 + size / 2)
        for (int i = 0; i < 3; i++) {
            strata_task_taken next;
            strata_task_end end = end_of(add(s, "print", NULL), 0, states[i], text);
            end.text_size = size;
            end.token = claim(s, end.id);
            if (i == 0)
                ok(s, strata_task_finish(s, &end, NULL));
            else
                (void)strata_task_next(s, &for_ann, 0, 0, 0, &end, &next);
            strata_task t = get(s, end.id);
            const char *kept = i == 0 ? t.result : t.reason;
            assert_true(strlen(kept) > 65000 && strlen(kept) <= 65536);
            assert_memory_equal(kept, text, 65000);
            assert_non_null(strstr(kept, size == 65531 && i < 2 ? "\\xc3" : "\n[cut here"));
            if (i == 2 && next.token != 0)
                ok(s, strata_task_release(s, next.id, next.token));
        }
    strata_close(s);
}

int main(void)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, world_setup, world_teardown)
    const struct CMUnitTest tests[] = {
        TEST(test_a_claim_looks_again),
        TEST(test_next_looks_again),
        TEST(test_going_on_sees_what_changed),
        TEST(test_cancelled_and_done_at_once),
        TEST(test_a_late_retry_changes_nothing),
        TEST(test_given_back_and_not_told),
        TEST(test_the_end_comes_before_the_next),
        TEST(test_next_gives_back),
        TEST(test_who_waits_sees_an_end_that_was_not_told),
        TEST(test_next_ends_what_is_not_claimed),
        TEST(test_an_hour_of_thought),
        TEST(test_a_dead_namesake),
        TEST(test_killed_at_every_change),
        TEST(test_power_fails),
        TEST(test_what_was_accepted_is_not_refused),
        TEST(test_killed_while_deciding),
        TEST(test_many_decide_at_once),
        TEST(test_decided_while_settling),
        TEST(test_a_retry_from_afar),
        TEST(test_only_who_decides_refuses),
        TEST(test_one_report_of_a_claim),
        TEST(test_no_second_report_with_the_next),
        TEST(test_a_checkpoint_where_nobody_claims),
        TEST(test_after_a_forced_move),
        TEST(test_a_claim_of_another_boot_is_no_sign_of_life),
        TEST(test_any_output_ends_a_task),
        TEST(test_a_long_output_ends_a_task),
        TEST(test_accepted_and_not_told_is_no_failure),
    };
    return cmocka_run_group_tests_name("lib task ends", tests, NULL, NULL);
}
