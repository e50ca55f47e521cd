/* test_budgets.c - budgets through the C API: amounts, periods under wrong clocks, and real kills. */
#include "support/lib_world.h"

#include <signal.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <unistd.h>

#define DAY        (UINT64_C(24) * 3600 * 1000)
#define NEW_YEAR   UINT64_C(1830297600000) /* 2028, a Saturday */
#define TEST(name) static void name(__attribute__((unused)) void **state)

static strata *s;
static strata_budget whole; /* without its strings */

static int setup(void **state)
{
    int code = world_setup(state);
    world_init("w");
    s = world_open("w", "ann");
    return code;
}

static int teardown(void **state)
{
    strata_close(s);
    return world_teardown(state);
}

static void set(strata_budget_change x)
{
    x.size = sizeof x;
    x.budget = "ads";
    x.unit = "EUR";
    x.person = "pat";
    ok(s, strata_budget_set(s, &x));
}

static int take_whole(void *out, const strata_budget *b)
{
    *(strata_budget *)out = *b;
    return 1;
}

static uint64_t left(void)
{
    ok(s, strata_budget_each(s, "ads", take_whole, &whole));
    return whole.left;
}

static int spend(const char *key, uint64_t amount)
{
    strata_op_request r = {.size = sizeof r, .key = key, .budget = "ads", .amount = amount};
    strata_op_answer a;
    int code = strata_op_begin(s, &r, &a);
    return code == STRATA_OK ? strata_op_report(s, key, a.token, "", 0, a.executor) : code;
}

TEST(test_amounts_are_exact)
{
    const char *const wrong[] = {"",
                                 "-1",
                                 "1,50",
                                 "1.",
                                 ".5",
                                 "1e3",
                                 "0.0000001",
                                 "1 ",
                                 "1.2.3",
                                 "1000000000000.01",
                                 "18446744073709551617"};
    uint64_t amount, seed = 1;
    for (size_t i = 0; i < sizeof wrong / sizeof *wrong; i++)
        assert_false(strata_amount_parse(wrong[i], &amount));
    assert_true(strata_amount_parse("012.50000000", &amount));
    assert_string_equal(strata_amount_text(amount).text, "12.50");
    assert_string_equal(strata_amount_text(0).text, "0");
    assert_string_equal(strata_amount_text(37500).text, "0.0375");
    assert_string_equal(strata_amount_text(UINT64_MAX).text, "18446744073709.551615");
    for (int i = 0; i < 10000; i++) {
        uint64_t x = (world_random(&seed) >> i % 64) % STRATA_AMOUNT_MAX;
        assert_true(strata_amount_parse(strata_amount_text(x).text, &amount) && amount == x);
    }
}

TEST(test_periods_follow_the_calendar)
{
    const struct {
        int per, before, after;
    } days[] = {{STRATA_PER_DAY, 1, 0},
                {STRATA_PER_WEEK, 5, 2},
                {STRATA_PER_YEAR, 365, 0},
                {STRATA_PER_MONTH, 31, 0}};
    world_fixed_ms = NEW_YEAR - 1;
    for (size_t i = 0; i < sizeof days / sizeof *days; i++) {
        set((strata_budget_change){.amount = 10, .per = days[i].per});
        assert_int_equal(left(), 10);
        assert_int_equal(whole.since_ms, NEW_YEAR - (uint64_t)days[i].before * DAY);
        assert_int_equal(whole.renewed_ms, NEW_YEAR + (uint64_t)days[i].after * DAY);
    }
    ok(s, spend("december", 9));
    expect_code(s, spend("january", 10), STRATA_DENIED);
    assert_non_null(strstr(strata_last_error(s)->message, "renewed on 2028-01-01"));
    world_fixed_ms++;
    ok(s, spend("january", 10));
    world_fixed_ms -= DAY; /* a slow clock finds nothing left of December */
    expect_code(s, spend("late", 1), STRATA_DENIED);
}

TEST(test_a_clock_that_jumps_opens_no_period)
{
    world_fixed_ms = NEW_YEAR;
    set((strata_budget_change){.amount = 10, .per = STRATA_PER_MONTH});
    ok(s, spend("a", 10));
    world_fixed_ms += 40 * DAY;
    expect_code(s, spend("b", 10), STRATA_DENIED);
    world_term_ms += 40 * DAY;
    ok(s, spend("b", 10));
    world_fixed_ms += 40 * DAY;
    ok(s, strata_budget_confirm(s, "ads", 0, "pat"));
    ok(s, spend("c", 10));
}

TEST(test_a_person_turns_the_time_back)
{
    world_fixed_ms = NEW_YEAR;
    set((strata_budget_change){.amount = 10, .per = STRATA_PER_MONTH});
    ok(s, spend("a", 3));
    world_fixed_ms += 3650 * DAY;
    world_time_space++; /* after a restart, nothing shows that the clock is wrong */
    ok(s, spend("b", 4));
    world_fixed_ms = NEW_YEAR;
    assert_int_equal(left(), 6);
    set((strata_budget_change){.amount = 10, .resets_time = true});
    assert_int_equal(left(), 3);
}

TEST(test_a_budget_has_32_limits)
{
    char name[16];
    strata_budget_change x = {.size = sizeof x, .budget = "ads", .agents = name, .amount = 1};
    set((strata_budget_change){.amount = 10});
    for (int i = 1; i <= 32; i++) {
        snprintf(name, sizeof name, "a%d", i);
        expect_code(s, strata_budget_set(s, &x), i < 32 ? STRATA_OK : STRATA_LIMIT);
    }
}

/* Runs between the check of a spend and its entry, when it makes its run file. */
static void (*rival)(void);
int real_st_ledger_run_begin(void *ledger, uint64_t *run,
                             int *fd) __asm__("__real_st_ledger_run_begin");
int wrap_st_ledger_run_begin(void *ledger, uint64_t *run,
                             int *fd) __asm__("__wrap_st_ledger_run_begin");
int wrap_st_ledger_run_begin(void *ledger, uint64_t *run, int *fd)
{
    void (*once)(void) = rival;
    rival = NULL;
    if (once != NULL)
        once();
    return real_st_ledger_run_begin(ledger, run, fd);
}

static void bob_spends(void)
{
    strata *ann = s;
    s = world_open("w", "bob");
    ok(s, spend("bobs", 10 * STRATA_AMOUNT_ONE));
    strata_close(s);
    s = ann;
}

TEST(test_two_agents_want_the_last_ten_euros)
{
    set((strata_budget_change){.amount = 12 * STRATA_AMOUNT_ONE, .per = STRATA_PER_YEAR});
    rival = bob_spends;
    expect_code(s, spend("anns", 10 * STRATA_AMOUNT_ONE), STRATA_DENIED);
    assert_non_null(
        strstr(strata_last_error(s)->message, "has 2 of 12 EUR left, not 10; it is renewed on"));
    set((strata_budget_change){.amount = 20 * STRATA_AMOUNT_ONE});
    ok(s, spend("anns", 10 * STRATA_AMOUNT_ONE));
}

/* --- kills ------------------------------------------------------------------------------------ */

#define PROCESSES 32
#define KEYS      400
#define TRIES     6
#define LIMIT     (200 * STRATA_AMOUNT_ONE)
#define STEPS     5

/* The bank. Strata never sees it. */
static struct bank {
    _Atomic uint64_t paid[KEYS], killed_at[STEPS], struck, denied;
} * bank;
static uint64_t seed;

static void step(unsigned which)
{
    if (world_random(&seed) % 16 != 0)
        return;
    bank->killed_at[which]++;
    raise(SIGKILL);
}

static uint64_t paid_in_all(void)
{
    uint64_t sum = 0;
    for (size_t k = 0; k < KEYS; k++)
        sum += bank->paid[k];
    return sum;
}

static void spend_at_random(void)
{
    char key[16];
    uint64_t k = world_random(&seed) % KEYS;
    strata_op_request r = {.size = sizeof r,
                           .key = key,
                           .budget = "ads",
                           .amount = 1 + k * 24989,
                           .up_to = k % 3 == 0,
                           .only_grant = k % 2 == 0};
    strata_op_answer a;
    snprintf(key, sizeof key, "%d", (int)k);
    s = world_open("w", "ann");
    int code = strata_op_begin(s, &r, &a);
    bank->denied += code == STRATA_DENIED;
    if (code != STRATA_OK || a.answer != STRATA_OP_RUN)
        return;
    step(0);
    if (r.only_grant && strata_op_start(s, key, a.token) != STRATA_OK)
        return;
    step(1);
    if (world_random(&seed) % 5 == 0) {
        (void)strata_op_refuse(s, key, a.token, "declined", a.executor);
        (void)strata_op_retry(s, key);
        return;
    }
    uint64_t cost = r.up_to ? 1 + world_random(&seed) % r.amount : r.amount;
    if (atomic_fetch_add(&bank->paid[k], cost) != 0)
        _exit(1);
    step(2);
    (void)strata_op_report(s, key, a.token, "", 0, a.executor);
    step(3);
    (void)strata_spend_settle(s, key, cost, NULL);
    step(4);
}

/* Every third process also dies within a call, at one of its changes to a file. */
static int keep_spending(void *round, size_t process)
{
    for (uint64_t i = 0; i < TRIES; i++) {
        seed = ((*(uint64_t *)round * PROCESSES + process) * TRIES + i + 1) *
               UINT64_C(0x9e3779b97f4a7c15);
        uint64_t strike = world_random(&seed) % 3 == 0 ? 1 + world_random(&seed) % 16 : 0;
        bank->struck += world_killed(spend_at_random, strike, 0);
    }
    return 0;
}

/* A person with the bank's statement. */
static void settle_all(void)
{
    char key[16];
    strata_operation o;
    (void)strata_budget_check(s, "ads", 0, NULL); /* returns what was granted, but never started */
    for (int k = 0; k < KEYS; k++) {
        snprintf(key, sizeof key, "%d", k);
        if (strata_op_get(s, key, &o) == STRATA_OK && o.state == STRATA_OP_IN_DOUBT)
            ok(s, strata_op_settle(
                      s, key, bank->paid[k] > 0 ? STRATA_SETTLE_COMMITTED : STRATA_SETTLE_RETRY,
                      "pat", "the bank", NULL, 0));
        if (bank->paid[k] > 0 && k % 3 == 0)
            ok(s, strata_spend_settle(s, key, bank->paid[k], NULL));
    }
}

static int add_spent(void *sum, const strata_spend *x)
{
    *(uint64_t *)sum += x->spent;
    return 0;
}

TEST(test_32_processes_spend_under_kills)
{
    uint64_t at_steps = 0;
    world_be_patient();
    bank = mmap(NULL, sizeof *bank, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    for (uint64_t round = 1; round <= 4; round++) {
        uint64_t lines = 0;
        set((strata_budget_change){.amount = round * LIMIT});
        strata_close(s);
        world_processes(PROCESSES, keep_spending, &round);
        s = world_open("w", "ann");
        assert_true(paid_in_all() + left() <= round * LIMIT);
        settle_all();
        assert_int_equal(left(), round * LIMIT - paid_in_all());
        assert_int_equal(whole.set_aside, 0);
        ok(s, strata_spend_each(s, "ads", add_spent, &lines));
        assert_int_equal(lines, paid_in_all());
    }
    for (size_t i = 0; i < STEPS; i++) {
        assert_true(bank->killed_at[i] > 0);
        at_steps += bank->killed_at[i];
    }
    assert_true(bank->denied > 0 && bank->struck > at_steps);
    print_message("%d kills, %d refusals, %s paid\n", (int)bank->struck, (int)bank->denied,
                  strata_amount_text(paid_in_all()).text);
}

int main(void)
{
#define T(name) cmocka_unit_test_setup_teardown(name, setup, teardown)
    const struct CMUnitTest tests[] = {
        T(test_amounts_are_exact),
        T(test_periods_follow_the_calendar),
        T(test_a_clock_that_jumps_opens_no_period),
        T(test_a_person_turns_the_time_back),
        T(test_a_budget_has_32_limits),
        T(test_two_agents_want_the_last_ten_euros),
        T(test_32_processes_spend_under_kills),
    };
    cmocka_set_test_filter(getenv("TEST"));
    return cmocka_run_group_tests(tests, NULL, NULL);
}
