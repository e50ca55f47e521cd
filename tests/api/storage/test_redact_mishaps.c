/* test_redact_mishaps.c - redacting and shrinking, with a kill at each change of a file, and beside
 * other processes. */
#include "api/files/saves/file_update.h"
#include "api/files/update/locking.h"
#include "api/internal/front_sharing.h"
#include "api/storage/ledger_shrink.h"
#include "support/lib_world.h"

#include <stdlib.h>

#define SECRET "Zq7xK9mabc123Tv8Bn3c"
#define FIND   "\"$STRATA_FIND_SECRET\" " SECRET

/* Returns the answer, or a negative code. */
static int operate(strata *s, const char *key, const char *text)
{
    strata_op_request request = {.size = sizeof request, .key = key, .command = text};
    strata_op_answer a;
    int code = strata_op_begin(s, &request, &a);
    if (code == STRATA_OK && a.answer == STRATA_OP_RUN)
        code = strata_op_report(s, key, a.token, text, strlen(text), a.executor);
    return code == STRATA_OK ? a.answer : code;
}

static int redact(strata *s, const char *value)
{
    strata_redaction how = {.size = sizeof how, .value = value, .value_size = STRATA_NUL};
    strata_redacted found;
    return strata_redact(s, &how, &found);
}

static int shrink(strata *s)
{
    struct st_shrunk shrunk;
    return st_lib_ledger_shrink(s, UINT64_MAX, false, &shrunk);
}

static int refuse_finding(void *arg, const strata_finding *f)
{
    (void)arg;
    if (f->severity == 2)
        fail_msg("%s", f->what);
    return 0;
}

/* --- kills ------------------------------------------------------------------------------------ */

static char name[32];

static void redact_job(void)
{
    strata *s = world_open(name, NULL);
    ok(s, redact(s, SECRET));
    strata_close(s);
}

static void shrink_job(void)
{
    strata *s = world_open(name, NULL);
    ok(s, shrink(s));
    strata_close(s);
}

/* The first redaction of a copy begins an epoch, and later ones close a segment. */
static void prepare(bool first)
{
    world_init(name);
    strata *s = world_open(name, NULL);
    if (!first)
        assert_int_equal(st_log_allow_snapshots(&s->log), ST_OK);
    world_set(s, "db", "url", "ann:" SECRET);
    world_set(s, "db", "port", "5432");
    expect_code(s, operate(s, "login", SECRET), STRATA_OP_RUN);
    strata_close(s);
    world_clock_ms += 10;
}

static void nothing_is_lost(const char *new_key, bool finished)
{
    strata *s = world_open(name, NULL);
    strata_coordinator ledger;
    world_shows(s, "db", "port", "5432");
    assert_int_equal(strlen(world_get(s, "db", "url")), strlen("ann:" SECRET));
    int answer = operate(s, "login", SECRET);
    assert_true(answer == STRATA_OP_REPLAY || answer == STRATA_OP_PRUNED);
    expect_code(s, operate(s, new_key, "x"), STRATA_OP_RUN);
    world_set(s, "db", new_key, "x");
    ok(s, strata_log_verify(s, &ledger));
    if (finished)
        ok(s, strata_doctor(s, false, refuse_finding, NULL));
    strata_close(s);
}

static void kill_at_each_change(void (*job)(void), bool first)
{
    unsigned strike = 0;
    for (bool killed = true; killed;) {
        snprintf(name, sizeof name, "w%d-%u", first, ++strike);
        prepare(first);
        killed = world_killed(job, strike, 0);
        world_boot += strike % 2;
        nothing_is_lost("before", false);
        job();
        nothing_is_lost("after", true);
    }
    print_message("%u kills\n", strike - 1);
    assert_true(strike > 10);
}

static void test_kills_of_a_redaction(void **state)
{
    (void)state;
    kill_at_each_change(redact_job, true);
    kill_at_each_change(redact_job, false);
    world_run(FIND " w*");
}

static void test_kills_of_a_shrink(void **state)
{
    (void)state;
    kill_at_each_change(shrink_job, false);
    world_run(FIND " w*/.strata/strong");
}

static void erase_job(void)
{
    strata *s = world_open(name, NULL);
    strata_redaction how = {.size = sizeof how, .file = "ann"};
    ok(s, strata_redact(s, &how, &(strata_redacted){0}));
    strata_close(s);
}

static void receive_job(void)
{
    (void)world_merge(name, "orderer");
}

static void save_files(strata *s, const char *word)
{
    world_run("cd %s && mkdir -p ann && echo %s | tee kept.md >ann/id.md && echo " SECRET
              " >>ann/id.md && "
              "printf '\\0%s' | tee kept.png | cat - ann/id.md >ann/scan.pdf",
              name, word, word);
    ok(s, st_track_whole(s, "./"));
    world_clock_ms += 10;
}

/* One version is in a snapshot and an archive, and one in the log. The snapshot also has an overwritten text. */
static void prepare_files(void)
{
    world_init(name);
    strata *s = world_open(name, NULL);
    save_files(s, "first");
    ok(s, st_files_begin(s));
    ok(s, st_files_end(s, st_document_put_aside(s, st_files_entry(s, "ann/id.md"), ST_STR(SECRET),
                                                "a test")));
    world_clock_ms += 10;
    strata_archive_options all = {.size = sizeof all};
    ok(s, strata_archive(s, &all, &(strata_archived){0}));
    save_files(s, "second");
    strata_close(s);
}

static void files_are_whole(void)
{
    strata *s = world_open(name, NULL);
    ok(s, strata_files_update(s, STRATA_FILES_ALL, NULL));
    strata_close(s);
    world_run("cd %s && test $(grep -l second kept.md kept.png ann/* | wc -l) = 4", name);
}

static void only_the_history_is_erased(void)
{
    world_run(FIND " %s/.strata && rm -rf new", name);
    world_init("new");
    (void)world_merge("new", name);
    strata *s = world_open("new", NULL);
    ok(s, st_track_whole(s, "./"));
    strata_close(s);
    world_run("test ! -e new/ann && diff -r -x .strata -x ann new %s", name);

    s = world_open(name, NULL);
    ok(s, strata_doctor(s, false, refuse_finding, NULL));
    strata_close(s);
}

static void order_elsewhere(void)
{
    world_run("rm -rf orderer");
    world_init("orderer");
    (void)world_merge("orderer", name);
    strata *s = world_open("orderer", NULL);
    ok(s, strata_redact(s, &(strata_redaction){sizeof(strata_redaction), .file = "ann"},
                        &(strata_redacted){0}));
    strata_close(s);
}

static void kill_erasure_at_each_change(void (*job)(void))
{
    unsigned strike = 0;
    for (bool killed = true; killed;) {
        snprintf(name, sizeof name, "w%d-%u", job == receive_job, ++strike);
        prepare_files();
        if (job == receive_job)
            order_elsewhere();
        killed = world_killed(job, strike, 0);
        world_boot += strike % 2;
        files_are_whole();
        job();
        files_are_whole();
        only_the_history_is_erased();
    }
    print_message("%u kills\n", strike - 1);
    assert_true(strike > 10);
}

static void test_kills_of_an_erasure(void **state)
{
    (void)state;
    kill_erasure_at_each_change(erase_job);
    kill_erasure_at_each_change(receive_job);
}

/* --- other processes -------------------------------------------------------------------------- */

static strata *other;

static void write_late(const char *label)
{
    if (strcmp(label, "redact.segment-read") != 0)
        return;
    world_at_point = NULL;
    world_set(other, "db", "late", "also " SECRET);
}

static void test_a_write_while_a_segment_is_replaced(void **state)
{
    (void)state;
    strcpy(name, "a");
    prepare(false);
    other = world_open(name, "bob");
    world_at_point = write_late;
    redact_job();
    assert_non_null(strstr(world_get(other, "db", "late"), "also [redacted-"));
    world_set(other, "db", "later", "x");
    strata_close(other);
}

#define WORKERS 4
#define ROUNDS  8

static int rewrite_often(strata *s)
{
    int code = STRATA_OK;
    for (int i = 0; code >= 0 && i < ROUNDS; i++) {
        char secret[64];
        snprintf(secret, sizeof secret, "%d" SECRET, i);
        world_set(s, "db", "password", secret);
        code = operate(s, (char[]){'s', (char)('0' + i), '\0'}, secret);
        if (code >= 0)
            code = redact(s, secret);
        if (code >= 0 && i % 2 == 0)
            code = shrink(s);
    }
    world_run("touch ended");
    return code;
}

/* All workers try the same keys. Each effect is a line in a file, and a step of a counter. */
static int work(strata *s)
{
    strata_op step = {.kind = STRATA_COUNT, .entity = "written", .delta = 1};
    int code = STRATA_OK;
    for (int i = 0; code >= 0 && i < 2000 && (i < 10 || !st_exists(world_path("ended"))); i++) {
        char key[16];
        snprintf(key, sizeof key, "k%d", i);
        code = operate(s, key, "x");
        if (code == STRATA_OP_RUN &&
            st_file_print(world_path("effects"), ST_FILE_APPEND, "%s\n", key))
            code = strata_write(s, &step, 1, 0, NULL, NULL);
        world_shows(s, "db", "port", "5432");
        st_sleep_ms(1); /* each operation makes the rewrites longer */
    }
    return code;
}

static int take_part(void *arg, size_t i)
{
    strata *s = world_open(name, NULL);
    int code = i == 0 ? rewrite_often(s) : work(s);
    (void)arg;
    if (code < 0)
        print_error("process %zu: %s\n", i, strata_last_error(s)->message);
    strata_close(s);
    return code < 0;
}

static void test_workers_go_on(void **state)
{
    (void)state;
    strcpy(name, "a");
    world_init(name);
    strata *s = world_open(name, NULL);
    world_set(s, "db", "port", "5432");
    strata_close(s);
    world_be_patient();
    world_processes(WORKERS + 1, take_part, NULL);
    world_run("test -z \"$(sort effects | uniq -d)\" && test $(wc -l <effects) = %lld",
              (long long)world_counted(name));
    world_run(FIND " a");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(test_kills_of_a_redaction, world_setup, world_teardown),
        cmocka_unit_test_setup_teardown(test_kills_of_an_erasure, world_setup, world_teardown),
        cmocka_unit_test_setup_teardown(test_kills_of_a_shrink, world_setup, world_teardown),
        cmocka_unit_test_setup_teardown(test_a_write_while_a_segment_is_replaced, world_setup,
                                        world_teardown),
        cmocka_unit_test_setup_teardown(test_workers_go_on, world_setup, world_teardown),
    };
    cmocka_set_test_filter(getenv("TEST"));
    return cmocka_run_group_tests(tests, NULL, NULL);
}
