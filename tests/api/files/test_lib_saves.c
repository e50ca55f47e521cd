/* test_lib_saves.c - saves without hooks, kills, and the names that a tracked directory skips. */
#include "support/file_tools.h"

#include "api/files/decision/nearest_text.h"
#include "api/files/saves/arrivals.h"
#include "api/internal/front_files.h"
#include "base/util/text_scan.h"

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

static int note_item(void *guess, const struct st_problem_file *file)
{
    if (file->problem == ST_PROBLEM_GUESSED)
        *(const char **)guess = file->guess != NULL ? file->guess : "other";
    return 0;
}

/* The cause of the pending item, or "". */
static const char *item(void)
{
    const char *guess = "";
    strata *s = world_open(B, "ann");
    ok(s, st_problem_file_each(s, note_item, &guess));
    strata_close(s);
    return guess;
}

static void accepting_gives(const char *result)
{
    strata *s = world_open(B, "ann");
    ok(s, st_offer_accept(s, "M.md"));
    assert_int_equal(st_offer_accept(s, "M.md"), STRATA_NOT_FOUND);
    strata_close(s);

    receive(A, B);
    char *text = file_get(world_path(A "/M.md"));
    assert_string_equal(text, result);
    free(text);
    assert_string_equal(item(), "");
}

/* A backup reads the file, and a day passes. Neither tells anything about a writer. */
static void arrives(const char *text)
{
    file_put_text(world_path(A "/M.md"), text);
    receive(B, A);
    free(file_get(world_path(B "/M.md")));
    world_clock_ms += DAY_MS;
}

/* test_nearest_text.c has the verdicts about one arrival. */
static void test_guesses(void **state)
{
    (void)state;
    static const struct {
        const char *first, *second; /* the arrivals */
        const char *saved, *result; /* NULL: as saved */
        size_t listed;
        const char *item, *accepted;
    } rows[] = {
        /* The evidence is clear. */
        {"top\nidle\npaid\n", NULL, "top\nidle\ntea\n", "top\nidle\npaid\ntea\n", 1, "merged",
         NULL},
        {"top\nidle\npaid\n", NULL, "top\n", "top\npaid\n", 2, "merged", NULL},
        {"top\nbusy\n", NULL, "tea\ntop\nidle\n", "tea\ntop\nbusy\n", 1, "merged", NULL},
        {"top\nidle\npaid\n", "top\nidle\npaid\nsent\n", "tea\ntop\nidle\n",
         "tea\ntop\nidle\npaid\nsent\n", 1, "merged", NULL},
        {"top\nidle\npaid\n", "top\nidle\npaid\nsent\n", "tea\ntop\nidle\npaid\n",
         "tea\ntop\nidle\npaid\nsent\n", 1, "merged", NULL},
        /* A removal is only offered. */
        {"top\n", NULL, "tea\ntop\nidle\n", NULL, 0, "offer", "tea\ntop\n"},
        {"idle\npaid\n", NULL, "tea\ntop\nidle\n", "tea\ntop\nidle\npaid\n", 1, "offer",
         "tea\nidle\npaid\n"},
        /* It is not clear, and an entry is gone. */
        {"top\nidle\nthe port is 8080\n", NULL, "top\nidle\nthe port is 9090\n", NULL, 2, "offer",
         "top\nidle\nthe port is 8080\nthe port is 9090\n"},
        /* Setting back, consuming and replacing are routine. */
        {"top\nbusy\n", NULL, "top\nidle\n", NULL, 1, "", NULL},
        {"top\nidle\npaid\n", "top\nidle\npaid\nsent\n", "top\nidle\n", NULL, 1, "", NULL},
        {"top\nbusy\n", NULL, "top\nfailed\ntea\n", NULL, 1, "", NULL},
        /* The writer has probably seen the last arrival, and so all. But one line may be chance. */
        {"top\nidle\npaid\n", "top\nidle\npaid\nsent\n", "top\nidle\nsent\ntea\n", NULL, 1, "",
         NULL},
        {"top\nidle\n- [ ] pay the rent\n", NULL, "top\nidle\n- [x] pay the rent\n", NULL, 0, "",
         NULL},
    };
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        share("top\nidle\n");
        arrives(rows[i].first);
        if (rows[i].second != NULL)
            arrives(rows[i].second);
        save_gives(rows[i].saved, rows[i].result != NULL ? rows[i].result : rows[i].saved,
                   rows[i].listed);
        assert_string_equal(item(), rows[i].item);
        if (rows[i].accepted != NULL)
            accepting_gives(rows[i].accepted);
    }
}

static void test_own_save_in_between(void **state)
{
    (void)state;
    share("top\nidle\n");
    arrives("top\nidle\npaid\n");
    save_gives("top\nidle\npaid\ntea\n", "top\nidle\npaid\ntea\n", 0);
    save_gives("top\nidle\npaid\njam\n", "top\nidle\npaid\njam\n", 0);

    /* Another writer of this machine still has the first text. */
    share("top\nidle\n");
    arrives("top\nidle\npaid\n");
    save_gives("top\nidle\npaid\ntea\n", "top\nidle\npaid\ntea\n", 0);
    save_gives("rum\ntop\nidle\n", "rum\ntop\nidle\npaid\ntea\n", 1);
}

static void test_only_recent_texts_count(void **state)
{
    (void)state;
    for (int count = ST_CHANGES_MAX; count <= ST_CHANGES_MAX + 1; count++) {
        char text[512] = "top\nidle\n";
        share(text);
        for (int i = 0; i < count; i++) {
            snprintf(text + strlen(text), sizeof text - strlen(text), "%d is new\n", i);
            arrives(text);
        }
        file_put_text(world_path(B "/M.md"), "tea\ntop\nidle\n");
        files_update_by(B);
        assert_int_equal(file_has(world_path(B "/M.md"), "\n0 is new"), count == ST_CHANGES_MAX);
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

/* --- lines that the rule lets go -------------------------------------------------------------- */

static int add_lost_text(void *lost, const strata_pending *pending)
{
    st_buf_add(lost, pending->items[0].value, pending->items[0].value_size);
    return 0;
}

static bool is_listed(const char *line)
{
    ST_AUTO(st_buf_release) struct st_buf lost = st_buf_new();
    strata *s = world_open(B, "ann");
    ok(s, strata_pending_each(s, STRATA_PENDING_UNSEEN, 0, add_lost_text, &lost));
    strata_close(s);
    return strstr(st_buf_text(&lost), line) != NULL;
}

static void saves(const char *text)
{
    file_put_text(world_path(B "/M.md"), text);
    files_update_by(B);
}

static void test_dropped_lines_are_listed(void **state)
{
    (void)state;
    static const struct {
        const char *first, *second, *saved, *lost;
    } rows[] = {
        /* The save seems to correct the line, or to have half of the change. */
        {"top\nidle\nthe job has run on pi\n", NULL, "top\nidle\nthe job has run on box\n",
         "on pi"},
        {"top\nidle\nall is well\npaid\n", NULL, "top\nidle\nall is well\ntea\n", "paid"},
        {"new\ntop\nidle\npaid\n", NULL, "new\ntop\nidle\ntea\n", "paid"},
        {"top\nidle\n- Phone: 555 0100\n", NULL, "top\nidle\n- Phone: 555 0199\n", "0100"},
        {"top\nidle\n- [x] pay\n", NULL, "top\nidle\n- [ ] pay\n", "[x] pay"},
        /* What it seems to have of a later change proves nothing about an earlier one. */
        {"top\nidle\npaid\n", "top\nidle\npaid\nthe job has run on pi\n",
         "top\nidle\nthe job has run on box\n", "paid"},
        {"top\nidle\npaid\n", "top\nidle\npaid\n## Monday\n", "top\nidle\n## Monday\ntea\n",
         "paid"},
    };
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        share("top\nidle\n");
        arrives(rows[i].first);
        if (rows[i].second != NULL)
            arrives(rows[i].second);
        saves(rows[i].saved);
        assert_true(is_listed(rows[i].lost));
    }
}

static void test_line_of_an_old_arrival_is_listed(void **state)
{
    (void)state;
    char text[512] = "top\nidle\npaid\n";
    share("top\nidle\n");
    arrives(text);
    for (int i = 0; i < 2 * ST_CHANGES_MAX; i++) {
        snprintf(text + strlen(text), sizeof text - strlen(text), "%d is mine\n", i);
        saves(text);
    }
    saves("top\nidle\ntea\n");
    assert_true(is_listed("paid"));
}

static void test_many_later_lines_prove_a_read(void **state)
{
    (void)state;
    for (int count = ST_ROUTINE_LINES_MAX; count <= ST_ROUTINE_LINES_MAX + 1; count++) {
        char text[512] = "paid\ntop\nidle\n";
        share("top\nidle\n");
        arrives(text);
        for (int i = 1; i < count; i++) /* all "ok" count as one more line */
            snprintf(text + strlen(text), sizeof text - strlen(text), "job %d\nok\n", i);
        arrives(text);
        saves(text + strlen("paid\n"));
        assert_int_equal(is_listed("paid"), count == ST_ROUTINE_LINES_MAX);
    }
}

static void test_line_beside_a_conflict_is_listed(void **state)
{
    (void)state;
    share("on Monday\ntop\nidle\n");
    saves("on Friday\ntop\nidle\n");
    arrives("on Tuesday\ntop\nidle\npaid\n");
    saves("on Friday\ntop\nidle\ntea\n");
    assert_true(is_listed("paid"));
}

/* The writer keeps its text in memory, so its own earlier line does not show that it has seen the merge. */
static void test_line_of_a_missed_merge_is_listed(void **state)
{
    (void)state;
    share("top\nidle\n");
    arrives("top\nidle\nthe job has run on pi\n");
    saves("tea\ntop\nidle\n");
    saves("tea\ntop\nidle\nthe job has run on box\n");
    assert_true(is_listed("on pi"));
}

/* The writer adds to the text in its memory, so each save lacks the arrived line. */
static void test_writer_that_never_reads_again(void **state)
{
    (void)state;
    static const char *const entries[] = {"tea", "jam", "rice", "soap", "milk", "figs", "oil"};
    char text[512] = "top\nidle\n";
    share(text);
    arrives("top\nidle\npaid\n");
    for (size_t i = 0; i < 3 * ST_CHANGES_MAX; i++) {
        snprintf(text + strlen(text), sizeof text - strlen(text), "%s %zu\n", entries[i % 7], i);
        saves(text);
        file_must_have(world_path(B "/M.md"), "paid\n");
    }
}

/* --- new notes and offers --------------------------------------------------------------------- */

#define SENTENCE                                                                                   \
    "Ida and her brother have run the bakery by the old harbour since they came back.\n"
#define LONG_TEXT SENTENCE SENTENCE SENTENCE SENTENCE SENTENCE SENTENCE SENTENCE SENTENCE

static void test_new_notes(void **state)
{
    (void)state;
    static const struct {
        const char *first, *grown, *saved;
        const char *item, *offered;
    } rows[] = {
        {"# Ida\n- no nuts\n- likes tea\n", NULL, "# Ida\n- has a dog\n", "offer",
         "- no nuts\n- likes tea\n"},
        {"# Ida\n- no nuts\n", NULL, "# Ida Lund\n- has a dog\n", "offer", "- no nuts\n"},
        {"type: person\n## To do\n- [ ] say hello\n- [ ] ask for the address\n## Facts\n- no "
         "nuts\n",
         NULL,
         "type: person\n## To do\n- [ ] say hello\n- [ ] ask for the address\n## Facts\n- has a "
         "dog\n",
         "offer", "- no nuts\n"},
        {"# Ida\n- met at work\n- no nuts\n", "# Ida\n- met at work\n- no nuts\n- likes tea\n",
         "# Ida\n- met at work\n- has a dog\n", "offer", "- no nuts\n"},
        {"# Ida\n- Fact: no nuts\n", NULL, "# Ida\n- Fact: has a dog\n", "offer", "no nuts"},
        {"a person\n- Fact: no nuts\n- Fact: no fish\n", NULL, "a person\n- Fact: has a dog\n",
         "offer", "no nuts"},
        {"# Ida\n## Facts\n- no nuts\n## Pets\n", NULL, "# Ida\n## Facts\n## Pets\n", "offer",
         "no nuts"},
        {"# Ida\n- no nuts\n", "# Ida\n- no nuts\n- likes tea\n",
         "# Ida\n- has a dog\n- likes tea\n", "offer", "no nuts"},
        /* These are edits. */
        {"- no nuts\n- likes tea\n#people\n", NULL, "- no nuts\n#people\n", "", NULL},
        {LONG_TEXT "- no nuts\n", NULL, LONG_TEXT "- has a dog\n", "", NULL},
        {"# Ida\n- no nuts\n", NULL, "# Ida\n- no nuts\n- has a dog\n", "", NULL},
        {"# Ida\n- no nuts\n- likes tea\n", NULL, "# Ida\n- no nuts\n", "", NULL},
        {"# Ida\n- comes on Monday\n", NULL, "# Ida\n- comes on Friday\n", "", NULL},
        {"a person\nStatus: invited\n", NULL, "a person\nStatus: has declined twice\n", "", NULL},
    };
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        share(rows[i].first);
        if (rows[i].grown != NULL) {
            file_put_text(world_path(A "/M.md"), rows[i].grown);
            receive(B, A);
        }
        saves(rows[i].saved);
        assert_string_equal(item(), rows[i].item);
        if (rows[i].offered == NULL)
            continue;

        strata *s = world_open(B, "ann");
        ok(s, st_offer_accept(s, "M.md"));
        strata_close(s);
        file_must_have(world_path(B "/M.md"), rows[i].offered);
        assert_int_equal(file_has(world_path(B "/M.md"), "has a dog"),
                         strstr(rows[i].saved, "has a dog") != NULL);
        assert_int_equal(file_has(world_path(B "/M.md"), "likes tea"),
                         i == 0 || rows[i].grown != NULL);
    }
}

static void test_old_note_may_be_replaced(void **state)
{
    (void)state;
    share("# Ida\n- no nuts\n");
    world_clock_ms += 2 * DAY_MS;
    saves("# Ida\n- has a dog\n");
    assert_string_equal(item(), "");
    assert_true(is_listed("no nuts"));
}

static void test_offer_grows_with_each_arrival(void **state)
{
    (void)state;
    static const char *const lines[] = {"paid", "sent", "read", "done"};
    share("top\nidle\n");
    for (size_t i = 0; i < 4; i++) {
        receive(A, B);
        world_run("echo %s >>" A "/M.md", lines[i]);
        receive(B, A);
        saves("tea\ntop\nidle\n");
    }

    strata *s = world_open(B, "ann");
    ok(s, st_offer_accept(s, "M.md"));
    strata_close(s);
    for (size_t i = 0; i < 4; i++)
        file_must_have(world_path(B "/M.md"), lines[i]);
}

static void test_template_is_saved_over_a_daily_note(void **state)
{
    (void)state;
    share("top\n");
    file_put_text(world_path(A "/2027-01-02.md"), "# Day\n## Tasks\n- rent\n## Notes\n");
    receive(B, A);
    file_put_text(world_path(B "/2027-01-02.md"), "# Day\n## Tasks\n## Notes\n- rain\n");
    files_update_by(B);

    char *text = file_get(world_path(B "/2027-01-02.md"));
    assert_string_equal(text, "# Day\n## Tasks\n- rent\n## Notes\n- rain\n");
    free(text);
}

static void test_offer_outlasts_many_saves(void **state)
{
    (void)state;
    share("top\nidle\n");
    arrives("top\nidle\npaid\n");
    saves("tea\ntop\nidle\n");
    saves("tea\ntop\nidle\n");
    assert_string_equal(item(), "offer");

    strata *s = world_open(B, "ann");
    for (int i = 0; i < 70; i++)
        ok(s, strata_append(s, "M.md", "more", 4));
    ok(s, st_offer_accept(s, "M.md"));
    strata_close(s);
    file_must_have(world_path(B "/M.md"), "paid\n");
}

/* --- saves during an arrival ------------------------------------------------------------------ */

static const char *const *coming_saves;
static size_t exchange_count;

static void save_next(void)
{
    if (*coming_saves != NULL)
        file_put_text(world_path(B "/M.md"), *coming_saves++);
}

/* The journal gets its name after the flush of the new text. */
static void saves_during_flush(const char *from)
{
    if (strstr(from, "/writing") != NULL)
        save_next();
}

static void counts_exchange(const char *path)
{
    (void)path;
    exchange_count++;
}

static void saves_before_exchange(const char *path)
{
    (void)path;
    save_next();
}

static void overtake_arrival(const char *const *texts)
{
    coming_saves = texts;
    arrives("paid\ntop\nidle\n");
    world_before_rename = NULL;
    world_before_exchange = NULL;
}

static void text_is(const char *wanted)
{
    char *text = file_get(world_path(B "/M.md"));
    assert_string_equal(text, wanted);
    free(text);
}

static void test_arrival_waits_for_a_busy_writer(void **state)
{
    (void)state;
    static const char *const texts[] = {"top\nidle\n1\n",
                                        "top\nidle\n2\n",
                                        "top\nidle\n",
                                        "top\nidle\n4\n",
                                        "top\nidle\n5\n",
                                        "top\nidle\n6\n",
                                        "top\nidle\n7\n",
                                        "top\nidle\n8\n",
                                        "top\nidle\n9\n",
                                        "top\nidle\n10\n",
                                        NULL};
    share("top\nidle\n");
    exchange_count = 0;
    world_before_rename = saves_during_flush;
    world_before_exchange = counts_exchange;
    coming_saves = texts;
    arrives("paid\ntop\nidle\n");
    while (*coming_saves != NULL)
        files_update_by(B);

    text_is("paid\ntop\nidle\n10\n");
    assert_int_equal(exchange_count, 1);
    assert_string_equal(item(), "");
    assert_int_equal(listed_count(), 0);
}

/* The writer goes on from the text that has hidden its save, or from that save; during the update, or after it. */
static void test_hidden_save_is_not_removed(void **state)
{
    (void)state;
    static const char *const next_saves[] = {"paid\ntop\nidle\njam\n", "top\nidle\ntea\njam\n"};
    for (int i = 0; i < 4; i++) {
        const char *next = next_saves[i % 2];
        bool is_during_update = i < 2;
        share("top\nidle\n");
        world_before_exchange = saves_before_exchange;
        overtake_arrival(
            (const char *[]){"top\nidle\ntea\n", is_during_update ? next : NULL, NULL});
        if (!is_during_update)
            saves(next);
        text_is("paid\ntop\nidle\ntea\njam\n");
    }
}

/* --- kills and damage ------------------------------------------------------------------------- */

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

        bool is_reported = item()[0] != '\0';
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
        TEST(test_own_save_in_between),
        TEST(test_only_recent_texts_count),
        TEST(test_conflict_settled_by_hand),
        TEST(test_dropped_lines_are_listed),
        TEST(test_line_of_an_old_arrival_is_listed),
        TEST(test_many_later_lines_prove_a_read),
        TEST(test_line_beside_a_conflict_is_listed),
        TEST(test_line_of_a_missed_merge_is_listed),
        TEST(test_new_notes),
        TEST(test_old_note_may_be_replaced),
        TEST(test_writer_that_never_reads_again),
        TEST(test_offer_grows_with_each_arrival),
        TEST(test_template_is_saved_over_a_daily_note),
        TEST(test_offer_outlasts_many_saves),
        TEST(test_arrival_waits_for_a_busy_writer),
        TEST(test_hidden_save_is_not_removed),
        TEST(test_killed_at_each_step),
        TEST(test_removal_after_a_killed_arrival),
        TEST(test_saved_while_it_is_deleted),
        TEST(test_damaged_lists_and_marks),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
