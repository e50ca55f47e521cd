/* test_lib_taking_back.c - taking back one replica's changes: stories, random histories, and kills. */
#include "story.h"

#include "support/file_tools.h"

#include "api/internal/taking_back.h"
#include "base/util/text_scan.h"

#include <stdlib.h>

#define SEEDS        6
#define RANDOM_STEPS 30
#define LINES        18

static int count_change(void *count, const struct st_taken_item *item)
{
    *(size_t *)count += item->change != NULL;
    return STRATA_OK;
}

static struct st_take_back last_undo;

/* Returns how many things have gone back. */
static size_t take_back_as(const char *replica, struct st_take_back request)
{
    size_t count = 0;
    request.paths = (const char *const[]){NULL};
    request.visit = count_change;
    request.arg = &count;
    strata *s = world_open(replica, NULL);
    ok(s, st_take_back(s, &request));
    strata_close(s);
    last_undo = request;
    return count;
}

/* --- stories ---------------------------------------------------------------------------------- */

static void takes_back(const char *replica, const char *by)
{
    assert_true(take_back_as(replica, (struct st_take_back){by, .since_ms = 1}) > 0);
}

static void finds_nothing(const char *replica, const char *by)
{
    assert_int_equal(take_back_as(replica, (struct st_take_back){by, .since_ms = 1}), 0);
}

static void regrets(const char *replica, const char *by)
{
    struct st_take_back undo = last_undo;
    assert_true(take_back_as(replica, (struct st_take_back){by, undo.first_ms,
                                                            .until_ms = undo.last_ms}) > 0);
    last_undo = undo;
}

static uint64_t period_ms;

static void starts_period(const char *, const char *)
{
    period_ms = (uint64_t)world_clock_ms;
}

static void takes_back_period(const char *replica, const char *by)
{
    assert_true(take_back_as(replica, (struct st_take_back){by, .since_ms = period_ms}) > 0);
}

static void is_missing(const char *replica, const char *path)
{
    world_run("test ! -e %s/%s", replica, path);
}

/* The replica `a` is named "box", and `b` is named "pi". */
/* clang-format off */
static const struct story stories[] = {
    {"the first texts of a replica are no changes", "a.md", "- one", {
        {finds_nothing, "a", "box"}, {text_is, "a", "- one"}}},
    {"a machine takes back its own changes once", "a.md", "- one", {
        {append, "a", "- bad"}, {takes_back, "a", "box"}, {finds_nothing, "a", "box"}, {text_is, "a", "- one"}}},
    {"two machines at once", "a.md", "- one|- two|- three", {
        {save, "b", "- one|- three|- bad"}, IN("new.md"), {save, "b", "- junk"}, IN("a.md"), SYNCS("ba"),
        {append, "a", "- good"}, SYNCS("ab"), {takes_back, "ab", "pi"}, SYNCS("aba"),
        {text_is, "ab", "- one|- two|- three|- good"}, {is_missing, "ab", "new.md"},
        {finds_nothing, "ab", "pi"}, {nothing_is_pending, "ab", NULL}}},
    {"two machines restore a deleted file at once", "a.md", "- one", {
        IN("b.md"), {save, "a", "---|name: b|---||- two"}, SYNCS("ab"), {delete_file, "b", NULL}, SYNCS("ba"),
        {takes_back, "ab", "pi"}, SYNCS("aba"), {finds_nothing, "ab", "pi"},
        {text_is, "ab", "---|name: b|---||- two"}, {nothing_is_pending, "ab", NULL}}},
    {"a value that had lost a conflict returns", "a.json", "{'port':1,'n':1}", {
        {save, "a", "{'port':2,'n':1}"}, UPDATES("a"), {save, "b", "{'port':9,'n':9}"}, SYNCS("bab"),
        {text_is, "b", "{'port':9,'n':9}"}, {takes_back, "b", "pi"}, SYNCS("ba"),
        {text_is, "ab", "{'port':2,'n':1}"}, {nothing_is_pending, "ab", NULL}}},
    {"an undo is undone, and made again", "a.md", "- one|- two", {
        {save, "b", "- one|- bad"}, IN("new.json"), {save, "b", "{}"}, IN("a.md"), SYNCS("ba"),
        {takes_back, "a", "pi"}, {append, "a", "- good"}, UPDATES("a"),
        {regrets, "a", "box"}, {text_is, "a", "- one|- bad|- good"},
        {takes_back, "a", "pi"}, {text_is, "a", "- one|- two|- good"}, {is_missing, "a", "new.json"}}},
    {"the undo of a deletion is undone, and made again", "a.md", "- one", {
        {delete_file, "b", NULL}, SYNCS("ba"), {takes_back, "a", "pi"}, {regrets, "a", "box"}, SYNCS("ab"),
        {is_missing, "ab", "a.md"}, {takes_back, "b", "pi"}, SYNCS("ba"), {text_is, "ab", "- one"},
        {finds_nothing, "ab", "pi"}, {nothing_is_pending, "ab", NULL}}},
    {"two machines undo the undo of a deletion", "a.md", "- one", {
        {delete_file, "b", NULL}, SYNCS("ba"), {takes_back, "a", "pi"}, SYNCS("ab"), {regrets, "ab", "box"}, SYNCS("aba"),
        {is_missing, "ab", "a.md"}, {takes_back, "a", "pi"}, {text_is, "a", "- one"}}},
    {"the undo of an empty file's deletion is undone, and made again", "a.md", "- one", {
        {shell, "a", "touch b.md"}, SYNCS("ab"), {shell, "b", "rm b.md"}, SYNCS("ba"), {takes_back, "a", "pi"},
        {regrets, "a", "box"}, {is_missing, "a", "b.md"}, {takes_back, "a", "pi"}, SYNCS("ab"),
        {shell, "ab", "test -f b.md && test ! -s b.md"}, IN("b.md"), {save, "b", "- two"}, SYNCS("ba"),
        {text_is, "a", "- two"}, {nothing_is_pending, "ab", NULL}}},
    {"two machines make an undone undo again", "a.md", "- one", {
        IN("new.json"), {save, "b", "{}"}, SYNCS("ba"), {takes_back, "a", "pi"}, {regrets, "a", "box"}, SYNCS("ab"),
        {takes_back, "ab", "pi"}, SYNCS("aba"), {finds_nothing, "ab", "pi"}, {is_missing, "ab", "new.json"}}},
    {"two authors in turn, and the first again", "a.md", "- on Monday|- tea", {
        {save, "b", "- on Doomsday|- tea|- bad"}, SYNCS("ba"), {save, "a", "- on Doomsday at 9|- tea"},
        {finds_nothing, "a", "pi"}, {takes_back, "a", "box"}, {takes_back, "a", "pi"}, {text_is, "a", "- on Monday|- tea"}}},
    {"the second undo brings back nothing of the first author", "a.md", "- on Monday|- tea", {
        {save, "b", "- on Doomsday|- tea|- bad"}, SYNCS("ba"), {starts_period, "a", NULL},
        {edit, "a", "Doomsday/Doomsday at 9"}, SYNCS("ab"), {append, "b", "- worse"}, {takes_back, "b", "pi"},
        {takes_back_period, "b", "box"}, {text_is, "b", "- on Monday|- tea"}}},
    {"an undo that began before the author's change still holds", "a.md", "- one|- two", {
        {append, "a", "- junk"}, SYNCS("ab"), {starts_period, "a", NULL}, {edit, "b", "one/bad"}, SYNCS("ba"),
        {append, "a", "- more junk"}, {takes_back, "a", "box"}, {takes_back_period, "a", "pi"}, {text_is, "a", "- one|- two"}}},
    {"a restored file that somebody has deleted again stays away", "a.md", "- one", {
        {delete_file, "b", NULL}, SYNCS("ba"), {takes_back, "a", "pi"}, {delete_file, "a", NULL},
        {finds_nothing, "a", "pi"}, {is_missing, "a", "a.md"}}},
    {"a second run takes what has arrived since", "a.md", "- one", {
        {append, "b", "- bad"}, SYNCS("ba"), {append, "b", "- worse"}, UPDATES("b"), {takes_back, "a", "pi"},
        SYNCS("aba"), {takes_back, "a", "pi"}, {text_is, "a", "- one"}, {nothing_is_pending, "a", NULL}}},
    {"line endings", "a.md", "- one", {
        {shell, "b", "printf -- '- one\\r\\n- bad\\r\\n' >a.md"}, SYNCS("ba"), {takes_back, "a", "pi"},
        {text_is, "a", "- one"}}},
    {"an archive has the changes", "a.md", "- one", {
        {append, "b", "- bad"}, SYNCS("ba"), {append, "a", "- good"}, SYNCS("aba"), {archive, "a", NULL},
        {takes_back, "a", "pi"}, {text_is, "a", "- one|- good"}}},
};
/* clang-format on */

/* --- random histories ------------------------------------------------------------------------- */

static const char *const replicas[] = {"bad", "box", "pi"};
#define REPLICAS (sizeof replicas / sizeof *replicas)

static const char *path_in(const char *replica, const char *file)
{
    char path[64];
    snprintf(path, sizeof path, "%s/%s", replica, file);
    return world_path(path);
}

/* `expected` has the history without the replica "bad". Each line belongs to one replica, and a fixed one follows it. */
static void share_files(void)
{
    ST_AUTO(st_buf_release) struct st_buf note = st_buf_new(), data = st_buf_new();
    for (int i = 0; i < LINES; i++) {
        st_buf_printf(&note, "- line %d: \n- fixed %d\n", i, i);
        st_buf_printf(&data, "%s\n  \"line %d\": \"\",\n  \"fixed %d\": 0", i > 0 ? "," : "{", i,
                      i);
    }
    st_buf_add_text(&data, "\n}\n");

    world_run("mkdir expected");
    world_init("hub");
    for (size_t i = 0; i < REPLICAS; i++)
        world_init(replicas[i]);
    file_put_text(path_in("expected", "a.md"), note.p);
    file_put_text(path_in("expected", "a.json"), data.p);
    world_run("cp expected/* bad");

    for (size_t i = 0; i < REPLICAS; i++) {
        world_merge(replicas[i], "hub");
        strata *s = world_open(replicas[i], NULL);
        ok(s, strata_track(s, "./"));
        strata_close(s);
        exchange(replicas[i], NULL);
    }
}

static void change_line(const char *folder, int line, unsigned kind, int step)
{
    bool is_data = kind % 2 == 0;
    const char *path = path_in(folder, is_data ? "a.json" : "a.md");
    char start[32], changed[96];
    snprintf(start, sizeof start, is_data ? "\"line %d\": \"" : "- line %d: ", line);
    if (!file_has(path, start))
        return;

    if (kind < 4)
        snprintf(changed, sizeof changed, "%s%d ", start, step);
    else
        snprintf(changed, sizeof changed, is_data ? "\"new %d\": 1,\n  %s" : "- new %d\n%s", step,
                 start);
    if (kind < 6)
        file_edit(path, start, changed);
    else
        file_cut_line(path, start);
}

static void exchange_all(void)
{
    for (size_t i = 0; i < 2 * REPLICAS; i++)
        exchange(replicas[i % REPLICAS], NULL);
}

static void play_history(uint64_t seed)
{
    share_files();
    uint64_t x = seed;
    for (int step = 0; step < RANDOM_STEPS; step++) {
        int line = (int)(world_random(&x) % LINES);
        const char *author = replicas[(size_t)line % REPLICAS];
        unsigned kind = (unsigned)(world_random(&x) % 8);
        world_clock_ms += 10;
        change_line(author, line, kind, step);
        if (author != replicas[0])
            change_line("expected", line, kind, step);

        files_update_by(author);
        if (world_random(&x) % 3 == 0)
            exchange(replicas[world_random(&x) % REPLICAS], NULL);
    }
    exchange_all();
    world_clock_ms += 10;
}

static void all_are_as_expected(void)
{
    exchange_all();
    for (size_t i = 0; i < REPLICAS; i++) {
        world_run("diff expected/a.md %s/a.md && diff expected/a.json %s/a.json", replicas[i],
                  replicas[i]);
        finds_nothing(replicas[i], "bad");
        nothing_is_pending(replicas[i], NULL);
    }
}

static void test_the_undo_gives_the_history_without_that_author(void **state)
{
    const char *given = getenv("SEED");
    uint64_t first = given != NULL ? strtoull(given, NULL, 10) : 1;
    for (uint64_t seed = first; seed < first + SEEDS; seed++) {
        print_message("SEED=%llu\n", (unsigned long long)seed);
        assert_int_equal(world_setup(state), 0);
        play_history(seed);
        takes_back(replicas[seed % REPLICAS], "bad");
        if (seed % 2 == 0)
            takes_back(replicas[(seed + 1) % REPLICAS], "bad");
        all_are_as_expected();
        assert_int_equal(world_teardown(state), 0);
    }
}

static void take_back_on_box(void)
{
    (void)take_back_as("box", (struct st_take_back){"bad", .since_ms = 1});
}

static void test_a_killed_undo_is_completed_by_the_next(void **state)
{
    uint64_t strike = 0;
    for (bool is_killed = true; is_killed;) {
        assert_int_equal(world_setup(state), 0);
        share_files();
        for (int line = 0; line < 8; line++)
            change_line("bad", line, (unsigned)line, line);
        exchange("bad", NULL);
        exchange("box", NULL);

        is_killed = world_killed(take_back_on_box, ++strike, 0);
        take_back_on_box();
        world_run("diff expected/a.md box/a.md && diff expected/a.json box/a.json");
        nothing_is_pending("box", NULL);
        assert_int_equal(world_teardown(state), 0);
    }
    assert_true(strike > 3);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_the_undo_gives_the_history_without_that_author),
        cmocka_unit_test(test_a_killed_undo_is_completed_by_the_next),
    };
    int failed = stories_play(stories, sizeof stories / sizeof *stories);
    return cmocka_run_group_tests(tests, NULL, NULL) + failed > 0;
}
