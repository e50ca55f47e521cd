/* test_rewrite.c - a rewritten ledger decides as one that was never rewritten.
 * STRATA_SEEDS=N tries more histories, and STRATA_KEYS=1000000 measures a million keys. */
#include "api/coordination/ledger_access.h"
#include "api/storage/ledger_shrink.h"
#include "engine/strong/ledger/file_engine.h"
#include "engine/strong/ledger/ledger_internal.h"
#include "engine/strong/ledger/rewrite.h"
#include "support/lib_world.h"

#include <inttypes.h>
#include <signal.h>
#include <stdlib.h>

#define SECRET "Zq7xK9mWp2Lr"
#define KEYS   12

#define fine(ledger, call)                                                                         \
    do {                                                                                           \
        if ((call) != ST_OK)                                                                       \
            fail_msg("%s: %s", #call, st_ledger_fault(ledger)->message);                           \
    } while (0)

static uint64_t setting(const char *name, uint64_t usual)
{
    const char *text = getenv(name);
    return text != NULL ? strtoull(text, NULL, 10) : usual;
}

static strata *with_ledger(const char *name)
{
    strata *s = world_open(name, "ann");
    ok(s, st_lib_ledger_open(s));
    return s;
}

static strata *fresh(const char *name)
{
    world_run("rm -rf %s", name);
    world_init(name);
    return with_ledger(name);
}

static uint64_t shrink(strata *s, uint64_t before_ms)
{
    struct st_ledger *scratch;
    uint64_t count;
    assert_int_equal(
        st_ledger_open(&scratch, s->log.env, s->log.alloc, s->log.dir, true, "t", 0, &s->log.fault),
        ST_OK);
    fine(s->ledger, st_ledger_shrink(s->ledger, scratch, before_ms, &count));
    st_ledger_close(scratch);
    return count;
}

static size_t redact(strata *s)
{
    ST_AUTO(st_redactions_release) struct st_redactions set = st_redactions_new(1);
    ST_AUTO(st_buf_release) struct st_buf pattern = st_buf_new();
    struct st_ledger_redacted found;
    st_pattern_write(1, ST_STR(SECRET), &pattern);
    st_redactions_add(&set, st_buf_str(&pattern));
    fine(s->ledger, st_ledger_redact(s->ledger, &set, true, &found));
    return found.markers;
}

static struct st_ledger_result order(strata *s, struct st_command c)
{
    struct st_ledger_result result;
    fine(s->ledger,
         st_ledger_order(s->ledger, (struct st_entry){.agent = ST_STR("ann")}, &c, 1, &result));
    return result;
}

/* --- comparing -------------------------------------------------------------------------------- */

/* A marker counts as the secret. */
static enum st_code add_row(void *arg, struct st_str key, struct st_str value)
{
    struct st_buf *all = arg;
    st_row_add_bytes(all, key);
    st_row_add_bytes(all, value);
    for (char *at; (at = memmem(all->p + all->n - value.n, value.n, "[x-", 3)) != NULL;)
        memcpy(at, SECRET, sizeof SECRET - 1);
    return ST_OK;
}

static struct st_buf rows_of(strata *s)
{
    struct st_buf all = st_buf_new();
    struct st_ledger_head head;
    fine(s->ledger, st_ledger_head(s->ledger, &head));
    st_buf_printf(&all, "%" PRIu64 " %s", head.position, head.head);
    fine(s->ledger, st_ledger_begin(s->ledger));
    const struct st_kv *kv = st_ledger_rules(s->ledger)->kv;
    for (char kind = 'A'; kind <= (char)'Z'; kind++)
        if (kind != 'N' && kind != 'R')
            fine(s->ledger,
                 kv->scan(kv->ctx, (struct st_str){&kind, 1}, ST_STR(""), add_row, &all));
    st_ledger_end(s->ledger);
    return all;
}

static void same_rows(strata *a, strata *b)
{
    ST_AUTO(st_buf_release) struct st_buf x = rows_of(a), y = rows_of(b);
    assert_true(st_str_equal(st_buf_str(&x), st_buf_str(&y)));
}

/* --- random histories ------------------------------------------------------------------------- */

static struct st_command operation_step(const struct st_operation *o, uint64_t roll)
{
    struct st_str text = ST_STR("it is " SECRET), person = ST_STR("eve");
    switch (o->state) {
    case ST_OPERATION_NONE:
        return (struct st_command){.kind = ST_CMD_PROPOSE};
    case ST_OPERATION_PROPOSED:
        return roll == 0 ? (struct st_command){ST_CMD_DESCRIBE, .result = text, .task = ST_STR("1")}
                         : (struct st_command){.kind = ST_CMD_GRANT};
    case ST_OPERATION_GRANTED:
        return (struct st_command){ST_CMD_START, .token = o->token};
    case ST_OPERATION_EXECUTING:
        return (struct st_command){ST_CMD_REPORT, .token = o->token, .result = text};
    case ST_OPERATION_IN_DOUBT:
        return (struct st_command){ST_CMD_SETTLE, .token = o->token, .person = person,
                                   .evidence = text, .quiescent = true};
    default:
        return roll == 0 ? (struct st_command){ST_CMD_PRUNE, .limit_ms = world_fixed_ms}
                         : (struct st_command){ST_CMD_AGAIN, .person = person, .evidence = text};
    }
}

static struct st_command claim_step(const struct st_lease *claim, uint64_t roll)
{
    if (claim->held)
        return (struct st_command){roll == 0 ? ST_CMD_CLAIM_FINISH : ST_CMD_CLAIM_CHECKPOINT,
                                   .token = claim->token, .result = ST_STR(SECRET)};
    return roll == 0 ? (struct st_command){ST_CMD_CLAIM_REOPEN, .token = claim->token}
                     : (struct st_command){ST_CMD_LEASE_ACQUIRE, .lease = ST_LEASE_CLAIM};
}

static struct st_command random_command(strata *s, uint64_t *x, char key[8])
{
    struct st_rules *rules = st_ledger_rules(s->ledger);
    struct st_operation o;
    struct st_lease claim = {0};
    struct st_head head;
    uint64_t kind = world_random(x) % 60, roll = world_random(x) % 3;
    snprintf(key, 8, "#%u", (unsigned)(world_random(x) % KEYS) + 1);
    fine(s->ledger, st_ledger_begin(s->ledger));
    fine(s->ledger, st_head_read(rules, &head));
    (void)st_operation_read(rules, st_str_of(key), &o);
    (void)st_lease_read(rules, ST_LEASE_CLAIM, st_str_of(key), &claim);
    st_ledger_end(s->ledger);
    if (kind == 0)
        return (struct st_command){ST_CMD_SEAL, .successor = ST_STR("x:1"),
                                   .evidence = ST_STR(SECRET)};
    if (head.sealed && kind < 15)
        return (struct st_command){ST_CMD_GENERATION,
                                   .successor = ST_STR("x:1"),
                                   .generation = head.generation + 1,
                                   .position = head.position,
                                   .forced = roll == 0,
                                   .person = ST_STR("eve")};
    struct st_command c = kind < 15 ? claim_step(&claim, roll) : operation_step(&o, roll);
    c.key = st_str_of(key);
    return c;
}

static void follow(strata *s, strata *other)
{
    uint64_t count;
    fine(s->ledger, st_ledger_follow(s->ledger, other->ledger, &count));
    same_rows(s, other);
}

static void try_history(uint64_t seed)
{
    strata *plain = fresh("plain"), *rewritten = fresh("rewritten"), *follower = fresh("follower");
    uint64_t x = seed * UINT64_C(0x9e3779b97f4a7c15), dropped = 0, markers = 0;
    strata_coordinator verified;
    print_message("seed %" PRIu64 "\n", seed);
    fine(follower->ledger, st_ledger_resign(follower->ledger, 1));
    for (int step = 1; step <= 400; step++) {
        char key[8];
        world_fixed_ms++;
        struct st_command c = random_command(plain, &x, key);
        struct st_ledger_result a = order(plain, c), b = order(rewritten, c);
        assert_true(a.verdict == b.verdict && a.token == b.token && a.state == b.state);
        if (step % 20 != 0)
            continue;
        strata *which = world_random(&x) % 4 == 0 ? follower : rewritten;
        if (step % 60 == 0)
            markers += redact(which);
        else
            dropped += shrink(which, world_fixed_ms + 1 - world_random(&x) % 8 * 20);
        same_rows(plain, rewritten);
        if (world_random(&x) % 4 == 0)
            follow(follower, world_random(&x) % 4 == 0 ? plain : rewritten);
    }
    assert_true(dropped > 0 && markers > 0);
    ok(rewritten, strata_log_verify(rewritten, &verified));
    strata_close(plain);
    strata_close(rewritten);
    strata_close(follower);
}

static void test_random_histories(void **state)
{
    (void)state;
    world_fixed_ms = ST_CLOCK_MS_MIN;
    for (uint64_t seed = 1; seed <= setting("STRATA_SEEDS", 3); seed++)
        try_history(seed);
}

/* --- other processes -------------------------------------------------------------------------- */

static strata *other;

static void propose_late(const char *label)
{
    if (strcmp(label, "rewrite.written") != 0)
        return;
    world_at_point = NULL;
    order(other, (struct st_command){ST_CMD_PROPOSE, .key = ST_STR("late")});
}

static void test_entries_and_answers_in_flight(void **state)
{
    strata *s = fresh("a");
    struct st_str command = ST_STR("{\"op\":\"grant\",\"k\":\"early\"}");
    struct st_ledger_result result;
    struct st_mark mark;
    strata_operation late;
    (void)state;
    other = with_ledger("a");
    struct st_order *o = other->ledger->order;
    order(s, (struct st_command){ST_CMD_PROPOSE, .key = ST_STR("early")});
    fine(other->ledger,
         o->engine->append(o, &(struct st_entry){.commands = &command, .count = 1}, &mark));
    world_at_point = propose_late;
    assert_int_equal(shrink(s, UINT64_MAX), 2);
    fine(other->ledger, o->engine->answer(o, mark, &result, 1));
    assert_int_equal(result.state, ST_OPERATION_GRANTED);
    ok(s, strata_op_get(s, "late", &late));
    strata_close(other);
    strata_close(s);
}

static void propose_many(strata *s, int round, int count)
{
    for (int i = 0; i < count; i++) {
        char key[32];
        snprintf(key, sizeof key, "k%d-%d", round, i);
        order(s, (struct st_command){.kind = ST_CMD_PROPOSE, .key = st_str_of(key)});
    }
}

static void shrink_often(strata *s, int rounds, int entries)
{
    static int round;
    for (int i = 0; i < rounds; i++) {
        propose_many(s, round++, entries);
        assert_true(shrink(s, UINT64_MAX) > 0);
    }
}

static const struct st_order_engine *real_engine;
static int entries_between_rewrites;

/* Stands still before the answer, and again before the wait that follows it. */
static enum st_code answer_late(struct st_order *o, struct st_mark mark,
                                struct st_ledger_result *results, size_t count)
{
    o->engine = real_engine;
    shrink_often(other, 3, entries_between_rewrites);
    enum st_code code = o->engine->answer(o, mark, results, count);
    shrink_often(other, 2, 1);
    return code;
}

static enum st_code grant_late(strata *s, const char *key, struct st_ledger_result *result)
{
    struct st_command grant = {.kind = ST_CMD_GRANT, .key = st_str_of(key)};
    order(s, (struct st_command){.kind = ST_CMD_PROPOSE, .key = grant.key});

    real_engine = s->ledger->order->engine;
    struct st_order_engine slow = *real_engine;
    slow.answer = answer_late;
    s->ledger->order->engine = &slow;
    return st_ledger_order(s->ledger, (struct st_entry){.agent = ST_STR("ann")}, &grant, 1, result);
}

static void test_a_process_that_stands_still_during_several_rewrites(void **state)
{
    strata *s = fresh("a");
    struct st_ledger_result result;
    (void)state;
    other = with_ledger("a");

    entries_between_rewrites = 1;
    fine(s->ledger, grant_late(s, "near", &result));
    assert_int_equal(result.verdict, ST_VERDICT_DONE);
    assert_int_equal(result.state, ST_OPERATION_GRANTED);

    /* The results of old entries do not pile up. */
    entries_between_rewrites = 180;
    assert_int_equal(grant_late(s, "far", &result), ST_OUTCOME_UNKNOWN);
    assert_non_null(strstr(st_ledger_fault(s->ledger)->message, "was rewritten"));
    strata_close(other);
    strata_close(s);
}

static void die_after_the_switch(const char *label)
{
    if (strcmp(label, "rewrite.stored") == 0)
        (void)raise(SIGKILL);
}

static void shrink_and_die(void)
{
    world_at_point = die_after_the_switch;
    shrink(with_ledger("a"), UINT64_MAX);
}

/* The etcd engine reads under the append lock, where it cannot rebuild the index. */
static void test_a_read_before_the_index_is_rebuilt(void **state)
{
    strata *s = fresh("a");
    struct st_operation o;
    (void)state;
    order(s, (struct st_command){ST_CMD_PROPOSE, .key = ST_STR("k")});
    strata_close(s);
    assert_true(world_killed(shrink_and_die, 0, 0));
    s = with_ledger("a");
    assert_int_equal(st_index_begin_alone(st_file_of(s->ledger->order)->index), ST_OK);
    assert_int_equal(st_operation_read(st_ledger_rules(s->ledger), ST_STR("k"), &o), ST_OK);
    st_ledger_end(s->ledger);
    strata_close(s);
}

static void test_a_fork_before_the_base_is_found(void **state)
{
    strata *old = fresh("old"), *new = fresh("new");
    struct st_command c = {ST_CMD_PROPOSE, .key = ST_STR("k")};
    enum st_lineage lineage;
    (void)state;
    order(old, c);
    fine(new->ledger, st_ledger_resign(new->ledger, 1));
    follow(new, old);
    fine(new->ledger, st_ledger_force(new->ledger, "eve", "gone"));
    order(new, c);
    shrink(new, UINT64_MAX);
    fine(old->ledger, st_ledger_compare(old->ledger, new->ledger, &lineage));
    assert_int_equal(lineage, ST_LINEAGE_BEHIND);
    order(old, c);
    fine(old->ledger, st_ledger_compare(old->ledger, new->ledger, &lineage));
    assert_int_equal(lineage, ST_LINEAGE_FORKED);
    strata_close(old);
    strata_close(new);
}

/* --- size ------------------------------------------------------------------------------------- */

/* One entry for each operation, without a flush. Its token is its number. */
static void run_operation(strata *s, uint64_t number)
{
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    static const char result[200];
    struct st_command steps[] = {
        {.kind = ST_CMD_PROPOSE},
        {.kind = ST_CMD_GRANT},
        {.kind = ST_CMD_START},
        {ST_CMD_REPORT, .token = number, .result = {result, sizeof result}}};
    struct st_order *o = s->ledger->order;
    struct st_str raw[4];
    struct st_mark mark;
    char key[32];
    snprintf(key, sizeof key, "invoice-%07" PRIu64, number);
    assert_true(st_buf_reserve(&text, 1024));
    for (size_t i = 0; i < 4; i++) {
        size_t start = text.n;
        steps[i].key = st_str_of(key);
        steps[i].time_ms = world_fixed_ms;
        assert_int_equal(st_command_encode(&steps[i], &text), ST_OK);
        raw[i] = (struct st_str){text.p + start, text.n - start};
    }
    fine(s->ledger, o->engine->append(o, &(struct st_entry){.commands = raw, .count = 4}, &mark));
}

static uint64_t bytes_after_shrink(strata *s, uint64_t before_ms)
{
    struct st_shrunk shrunk;
    ok(s, st_lib_ledger_shrink(s, before_ms, false, &shrunk));
    return st_tree_measure(world_file("a", "strong"), 3).size;
}

static void test_keys_are_cheap(void **state)
{
    uint64_t keys = setting("STRATA_KEYS", 5000);
    strata *s = fresh("a");
    (void)state;
    world_fixed_ms = ST_CLOCK_MS_MIN;
    for (uint64_t i = 1; i <= keys + 1; i++) {
        world_fixed_ms += i > keys;
        run_operation(s, i);
    }
    /* The prunes come after a recent entry, so they stay until the next shrink. */
    uint64_t first = bytes_after_shrink(s, world_fixed_ms);
    uint64_t second = bytes_after_shrink(s, ++world_fixed_ms);
    print_message("%" PRIu64 " keys: %" PRIu64 " bytes, then %" PRIu64 "\n", keys, first, second);
    assert_true(first < 300 * keys && second < 150 * keys);
    struct st_command again = {ST_CMD_PROPOSE, .key = ST_STR("invoice-0000077")};
    assert_int_equal(order(s, again).verdict, ST_VERDICT_PRUNED);
    strata_close(s);
}

static int count_done_prunes(void *count, const strata_command *c)
{
    *(int *)count += strcmp(c->command, "prune") == 0 && strcmp(c->verdict, "done") == 0;
    return 0;
}

static void test_a_prune_after_the_base_is_listed_as_done(void **state)
{
    strata *s = fresh("w");
    int count = 0;
    (void)state;
    world_fixed_ms = s->log.env->wall_ms(s->log.env->ctx);
    order(s, (struct st_command){ST_CMD_PROPOSE, .key = ST_STR("old")});
    order(s, (struct st_command){ST_CMD_EXPIRE, .key = ST_STR("old")});
    world_fixed_ms += 1000;
    order(s, (struct st_command){ST_CMD_PROPOSE, .key = ST_STR("new")});
    order(s, (struct st_command){ST_CMD_PRUNE, .key = ST_STR("old"), .limit_ms = world_fixed_ms});
    assert_true(shrink(s, world_fixed_ms) >= 2);
    ok(s, strata_commands(s, 0, 0, count_done_prunes, &count));
    assert_int_equal(count, 1);
    strata_close(s);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(test_random_histories, world_setup, world_teardown),
        cmocka_unit_test_setup_teardown(test_entries_and_answers_in_flight, world_setup,
                                        world_teardown),
        cmocka_unit_test_setup_teardown(test_a_process_that_stands_still_during_several_rewrites,
                                        world_setup, world_teardown),
        cmocka_unit_test_setup_teardown(test_a_fork_before_the_base_is_found, world_setup,
                                        world_teardown),
        cmocka_unit_test_setup_teardown(test_a_read_before_the_index_is_rebuilt, world_setup,
                                        world_teardown),
        cmocka_unit_test_setup_teardown(test_a_prune_after_the_base_is_listed_as_done, world_setup,
                                        world_teardown),
        cmocka_unit_test_setup_teardown(test_keys_are_cheap, world_setup, world_teardown),
    };
    cmocka_set_test_filter(getenv("TEST"));
    return cmocka_run_group_tests(tests, NULL, NULL);
}
