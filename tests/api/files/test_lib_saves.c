/* test_lib_saves.c - saves without hooks, kills, and the names that a tracked directory skips. */
#include "support/file_tools.h"

#include "api/files/list/file_list.h"
#include "api/internal/front_files.h"

#include <stdlib.h>
#include <unistd.h>

#define DAY_MS (INT64_C(24) * 3600 * 1000)

/* Both directories have one name, as OpenClaw's have. So have their writers. */
#define A "a/work"
#define B "b/work"

static void receive(const char *to, const char *from)
{
    files_update_by(from);
    world_merge(to, from);
    files_update_by(to);
}

static void share(const char *text)
{
    world_init("box");
    world_init("pi");
    world_run("rm -rf a b && mkdir a b && mv box " A " && mv pi " B);
    file_put_text(world_path(A "/M.md"), text);
    for (int i = 0; i < 2; i++) {
        strata *s = world_open(i == 0 ? A : B, "ann");
        ok(s, strata_track(s, "./"));
        strata_close(s);
    }
    receive(B, A);
}

static size_t listed_count(void)
{
    strata *s = world_open(B, "ann");
    size_t count = world_pending(s, STRATA_PENDING_UNSEEN, NULL);
    strata_close(s);
    return count;
}

static void save_gives(const char *saved, const char *result, size_t listed)
{
    file_put_text(world_path(B "/M.md"), saved);
    files_update_by(B);
    char *text = file_get(world_path(B "/M.md"));
    assert_string_equal(text, result);
    free(text);
    assert_int_equal(listed_count(), listed);
}

static void test_guesses(void **state)
{
    (void)state;
    static const struct {
        const char *arrives, *saved, *result; /* NULL: as saved */
        size_t listed;
    } rows[] = {
        /* Additions stay. */
        {"idle\npaid\n", "idle\ntea\n", "idle\npaid\ntea\n", 1},
        {"idle\npaid\n", "busy\n", "busy\npaid\n", 1},
        {"idle\n- 2026-01-05 10:01 ok\n", "idle\n- 2026-01-05 10:02 hi\n",
         "idle\n- 2026-01-05 10:01 ok\n- 2026-01-05 10:02 hi\n", 1},
        {"idle\n## Invoice 7\npaid\n", "idle\n## Invoice 8\npaid\n",
         "idle\n## Invoice 7\npaid\n## Invoice 8\npaid\n", 1},
        /* Replacements, corrections and plain removals win. */
        {"running\n", "idle\n", NULL, 1},
        {"running\n", "failed\ntea\n", NULL, 1},
        {"idle\n- [ ] pay the invoice\n", "idle\n- [x] pay the invoice\n", NULL, 1},
        {"idle\npaid\n", "idle\n", NULL, 1},
        {"idle\ncall\npaid\n", "idle\ntea\npaid\n", NULL, 1},
        {"idle\n{\npaid\n}\n", "idle\n{\ntea\n}\n", NULL, 1},
        {"idle\n", "busy\n", NULL, 1},
        /* The save shows that its writer has read the new lines. */
        {"idle\npaid\n", "idle\npaid\ntea\n", NULL, 0},
    };
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        share("idle\n");
        world_clock_ms += i == 1 ? DAY_MS : 0; /* so that changing "idle" is no second guess */
        file_put_text(world_path(A "/M.md"), rows[i].arrives);
        receive(B, A);
        free(file_get(world_path(B "/M.md"))); /* only a read leaves anything to guess */
        save_gives(rows[i].saved, rows[i].result != NULL ? rows[i].result : rows[i].saved,
                   rows[i].listed);
    }
}

static void test_rewritten_passages(void **state)
{
    (void)state;
    static const struct {
        const char *arrives, *saved, *result;
    } rows[] = {
        /* An addition goes with its passage, and so does the rest of its save. */
        {"top\n1\n2\nnew\n3\nend\n", "top\nother\nend\n", "top\nother\nend\n"},
        {"top\n1\n2\nnew\n3\nend\nmore\n", "top\nother\nend\n", "top\nother\nend\n"},
        /* Elsewhere it stays. */
        {"top\n1\n2\n3\nend\nmore\n", "top\nother\nend\n", "top\nother\nend\nmore\n"},
    };
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        share("top\n1\n2\n3\nend\n");
        world_clock_ms += DAY_MS;
        file_put_text(world_path(A "/M.md"), rows[i].arrives);
        receive(B, A);
        save_gives(rows[i].saved, rows[i].result, 1 + (i == 1));
    }
}

static void test_first_text_of_one_line(void **state)
{
    (void)state;
    static const struct {
        const char *saved;
        size_t listed;
    } rows[] = {
        {"{\"agent\": \"moss\", \"beat\": 2}\n", 0},
        {"{\"agent\": \"fern\", \"status\": \"new\"}\n", 1},
    };
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        share("{\"agent\": \"moss\", \"beat\": 1}\n");
        save_gives(rows[i].saved, rows[i].saved, rows[i].listed);
    }
}

static void test_conflict_settled_by_hand(void **state)
{
    (void)state;
    share("# Todo\n- report\n  - due\n- call\n# Done\n- milk\n");
    file_put_text(world_path(B "/M.md"), "# Todo\n- call\n# Done\n- milk\n- report\n  - due\n");
    files_update_by(B);
    file_put_text(world_path(A "/M.md"),
                  "# Todo\n- report\n  - due\n  - approved\n- call\n# Done\n- milk\n");
    receive(B, A);

    const char *settled = "# Todo\n- call\n# Done\n- milk\n- report\n  - due\n  - approved\n";
    save_gives(settled, settled, 1);
}

static void test_recent_counts_from_the_arrival(void **state)
{
    (void)state;
    share("idle\n");
    file_put_text(world_path(A "/M.md"), "idle\npaid\n");
    files_update_by(A);
    world_clock_ms += DAY_MS;
    receive(B, A);
    save_gives("idle\ntea\n", "idle\npaid\ntea\n", 1);

    /* The writer may still lack the line that was kept, so its removal is listed too. */
    world_clock_ms += 2 * (int64_t)ST_RECENT_MS;
    save_gives("idle\ncoffee\n", "idle\ncoffee\n", 2);
}

static void arrives_a_day_before(const char *text)
{
    file_put_text(world_path(A "/M.md"), text);
    receive(B, A);
    free(file_get(world_path(B "/M.md"))); /* as a backup does */
    world_clock_ms += DAY_MS;
}

static void test_late_saves(void **state)
{
    (void)state;
    static const struct {
        const char *first, *second; /* the arrivals */
        const char *saved;
        size_t listed;
    } rows[] = {
        /* The save may be the older text with a new line. */
        {"idle\npaid\n", NULL, "idle\ntea\n", 1},
        {"idle\npaid\n", "idle\npaid\nsent\n", "idle\npaid\ntea\n", 1},
        {"idle\npaid\nsent\nread\n", "idle\npaid\nsent\nread\nfiled\n", "idle\ntea\n", 1},
        {"idle\n## Monday\npaid\n", NULL, "idle\n## Monday\ntea\n", 1},
        {"idle\n- [ ] Call Dentist\n", NULL, "idle\n- [ ] Call Bob\n", 1},
        {"idle\n## Tax\nopen\nann\n", NULL, "idle\n## Milk\nopen\nann\n", 1},
        {"idle\ndue\n", "idle\npaid\n", "idle\ntea\n", 1},
        {"busy\npaid\n", NULL, "idle\ntea\n", 1},
        {"idle\nTODO: rent\n", "idle\nTODO: rent\nTODO: visa\n", "idle\nTODO: rent\nTODO: milk\n",
         1},
        /* Its writer has read the last arrival. */
        {"idle\npaid\n", "idle\npaid\nsent\n", "idle\nsent\ntea\n", 0},
        {"idle\n- [ ] pay the invoice\n", NULL, "idle\n- [x] pay the invoice\n", 0},
        {"idle\npaid\n", NULL, "paid\nidle\ntea\n", 0},
        /* Removing a line and replacing a status are routine. */
        {"idle\npaid\n", NULL, "idle\n", 0},
        {"idle\nowner: ann\n", NULL, "idle\nowner: christopher\n", 0},
        {"running\n", NULL, "failed\n", 0},
        {"north\nsouth\n", "red\ngreen\nblue\n", "one\ntwo\n", 0},
    };
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        share("idle\n");
        world_clock_ms += DAY_MS;
        arrives_a_day_before(rows[i].first);
        if (rows[i].second != NULL)
            arrives_a_day_before(rows[i].second);
        save_gives(rows[i].saved, rows[i].saved, rows[i].listed);
    }
}

static void test_late_and_recent_arrival(void **state)
{
    (void)state;
    share("idle\n");
    arrives_a_day_before("idle\npaid\n");
    file_put_text(world_path(A "/M.md"), "idle\npaid\nsent\n");
    receive(B, A);

    /* One item is about the kept line, and one about the lost line. */
    save_gives("tea\nidle\n", "tea\nidle\nsent\n", 2);
}

static void update_b(void)
{
    files_update_by(B);
}

/* The update records an edit, deletes a file and creates one. Then the writer takes its edit back. */
static void test_killed_at_each_step(void **state)
{
    (void)state;
    bool died = true;
    for (uint64_t strike = 1; died; strike++) {
        share("idle\n");
        file_put_text(world_path(A "/old.md"), "moved\n");
        receive(B, A);
        world_run("mv " A "/old.md " A "/new.md");
        files_update_by(A);
        world_merge(B, A);
        file_put_text(world_path(B "/M.md"), "idle\nmistake\n");
        died = world_killed(update_b, strike, 0);

        file_put_text(world_path(B "/M.md"), "idle\n");
        receive(A, B);
        assert_true(!file_has(world_path(B "/M.md"), "mistake") || listed_count() > 0);
        assert_int_equal(access(world_path(B "/old.md"), F_OK), -1);
        file_must_have(world_path(B "/new.md"), "moved\n");
        world_run("diff -r -x .strata " A " " B);
    }
}

static int note_guess(void *is_reported, const struct st_problem_file *file)
{
    *(bool *)is_reported |= file->problem == ST_PROBLEM_GUESSED;
    return 0;
}

/* The update writes a received line, and the writer removes it. If Strata keeps the line, it must ask. */
static void test_removal_after_a_killed_arrival(void **state)
{
    (void)state;
    bool died = true;
    for (uint64_t strike = 1; died; strike++) {
        share("idle\n");
        file_put_text(world_path(A "/M.md"), "idle\npaid\n");
        files_update_by(A);
        world_merge(B, A);
        died = world_killed(update_b, strike, 0);

        bool has_arrived = file_has(world_path(B "/M.md"), "paid");
        file_put_text(world_path(B "/M.md"), has_arrived ? "idle\n" : "idle\ntea\n");
        receive(A, B);
        world_run("diff -r -x .strata " A " " B);

        bool is_reported = false;
        strata *s = world_open(B, "ann");
        ok(s, st_problem_file_each(s, note_guess, &is_reported));
        strata_close(s);

        bool is_kept = file_has(world_path(B "/M.md"), "paid");
        if (has_arrived)
            assert_int_equal(is_kept, is_reported);
        else
            assert_true(is_kept);
    }
}

static void saves_at_the_last_moment(const char *from)
{
    if (strstr(from, "/M.md") != NULL)
        file_put_text(from, "idle\nlate\n");
}

static void test_saved_while_it_is_deleted(void **state)
{
    (void)state;
    share("idle\n");
    world_run("rm " A "/M.md");
    world_before_rename = saves_at_the_last_moment;
    receive(B, A);
    world_before_rename = NULL;
    receive(A, B);
    file_must_have(world_path(A "/M.md"), "idle\nlate\n");
    world_run("diff -r -x .strata " A " " B);
}

/* Changes bytes of the list and of the marks at random. The update may fail, but must not crash. */
static void test_damaged_lists_and_marks(void **state)
{
    (void)state;
    share("idle\n");
    strata *s = world_open(B, "ann");
    ok(s, strata_file_seen(s, "M.md"));
    strata_close(s);

    char marks[64];
    snprintf(marks, sizeof marks, "views/marks/%016llx",
             (unsigned long long)st_checksum("M.md", 4));
    const char *names[] = {"views/tracked", marks};
    char *texts[] = {file_get(world_file(B, names[0])), file_get(world_file(B, names[1]))};
    static const char bytes[] = "\t\n -@,:/909wpf\xff";
    uint64_t seed = 7;
    for (int round = 0; round < 400; round++) {
        char *place = texts[round % 2] + world_random(&seed) % strlen(texts[round % 2]),
             was = *place;
        *place = bytes[world_random(&seed) % (sizeof bytes - 1)];
        for (int i = 0; i < 2; i++)
            file_put_text(world_file(B, names[i]), texts[i]);
        *place = was;

        file_put_text(world_path(B "/M.md"), "idle\ntea\n");
        s = world_open(B, "ann");
        (void)strata_files_update(s, 0, NULL);
        strata_close(s);
        file_must_have(world_path(B "/M.md"), "tea\n");
    }
    free(texts[0]);
    free(texts[1]);
}

int main(void)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, world_setup, world_teardown)
    const struct CMUnitTest tests[] = {
        TEST(test_guesses),
        TEST(test_rewritten_passages),
        TEST(test_first_text_of_one_line),
        TEST(test_conflict_settled_by_hand),
        TEST(test_recent_counts_from_the_arrival),
        TEST(test_late_saves),
        TEST(test_late_and_recent_arrival),
        TEST(test_killed_at_each_step),
        TEST(test_removal_after_a_killed_arrival),
        TEST(test_saved_while_it_is_deleted),
        TEST(test_damaged_lists_and_marks),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
