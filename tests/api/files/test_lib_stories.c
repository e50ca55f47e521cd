/*
 * test_lib_stories.c - saves and merges of one tracked file over several rounds, as a table.
 *
 * The replicas `a` and `b` exchange their records through a third one, as they would through a
 * remote. No Git runs, so a story takes milliseconds. table_text.h explains how texts are written.
 */
#include "support/file_tools.h"

#include "base/util/text_scan.h"
#include "engine/entries/table_text.h"

#include <stdlib.h>

#define STEPS_MAX 24
#define PARTS_MAX 16

/* A step is one call of `run` for each of its replicas, in their order. */
struct step {
    void (*run)(const char *replica, const char *text);
    const char *replicas;
    const char *text;
};

/* Both replicas begin with the file's first text. */
struct story {
    const char *name;
    const char *file;
    const char *first_text;
    struct step steps[STEPS_MAX];
};

static const struct story *story;
static struct st_arena arena;

/* Both directories have one name, so their writers have one name too. */
static const char *workspace_of(char replica)
{
    return replica == 'a' ? "a/work" : "b/work";
}

static const char *file_in(const char *replica)
{
    char path[64];
    snprintf(path, sizeof path, "%s/%s", replica, story->file);
    return world_path(path);
}

/* --- what writers and replicas do ------------------------------------------------------------- */

static void save(const char *replica, const char *text)
{
    file_put_text(file_in(replica), table_text(&arena, text).p);
}

static void edit(const char *replica, const char *old_and_new)
{
    char old_text[32], new_text[32];
    assert_int_equal(sscanf(old_and_new, "%31[^/]/%31[^/]", old_text, new_text), 2);
    file_edit(file_in(replica), old_text, new_text);
}

/* Replaces the first line that starts as the text does, up to its last colon. */
static void restamp(const char *replica, const char *text)
{
    struct st_str line = table_text(&arena, text);
    size_t label_size = (size_t)(strrchr(line.p, ':') - line.p);
    char *whole = file_get(file_in(replica));
    char *start = memmem(whole, strlen(whole), line.p, label_size);
    assert_non_null(start);

    start[strcspn(start, "\n") + 1] = '\0';
    file_edit(file_in(replica), start, line.p);
    free(whole);
}

static void delete_file(const char *replica, const char *unused)
{
    (void)unused;
    assert_int_equal(remove(file_in(replica)), 0);
}

static void mark_read(const char *replica, const char *agent)
{
    strata *s = world_open(replica, agent);
    ok(s, strata_file_seen(s, story->file));
    strata_close(s);
}

static void update(const char *replica, const char *agent)
{
    strata *s = world_open(replica, agent);
    files_update(s, 0);
    strata_close(s);
}

static void exchange(const char *replica, const char *unused)
{
    (void)unused;
    files_update_by(replica);
    world_merge(replica, "hub");
    files_update_by(replica);
    world_merge("hub", replica);
}

/* --- what must hold --------------------------------------------------------------------------- */

/* Texts in the table's notation. */
struct parts {
    char list[PARTS_MAX][128];
    size_t count;
};

static void parts_add(struct parts *parts, struct st_str text)
{
    ST_AUTO(st_buf_release) struct st_buf written = st_buf_new();
    table_add(&written, text);
    assert_true(parts->count < PARTS_MAX);
    snprintf(parts->list[parts->count++], sizeof parts->list[0], "%s", st_buf_text(&written));
}

static int compare_parts(const void *one, const void *other)
{
    return strcmp(one, other);
}

/* Compares them sorted, since no story depends on which save is the later one. */
static void parts_are(struct parts *parts, const char *separator, const char *expected)
{
    ST_AUTO(st_buf_release) struct st_buf joined = st_buf_new();
    qsort(parts->list, parts->count, sizeof parts->list[0], compare_parts);
    for (size_t i = 0; i < parts->count; i++) {
        st_buf_add_text(&joined, i > 0 ? separator : "");
        st_buf_add_text(&joined, parts->list[i]);
    }
    assert_string_equal(st_buf_text(&joined), expected);
}

static void text_is(const char *replica, const char *text)
{
    char *whole = file_get(file_in(replica));
    assert_string_equal(whole, table_text(&arena, text).p);
    free(whole);
}

static void text_has(const char *replica, const char *lines)
{
    file_must_have(file_in(replica), table_text(&arena, lines).p);
}

static void sorted_lines_are(const char *replica, const char *lines)
{
    struct parts parts = {0};
    char *whole = file_get(file_in(replica));
    for (const char *line = whole; *line != '\0';) {
        size_t size = strcspn(line, "\n");
        parts_add(&parts, (struct st_str){line, size});
        line += size + (line[size] == '\n');
    }
    free(whole);
    parts_are(&parts, "|", lines);
}

/* A conflict offers all its items. A listed save has only one text that was lost. */
static int add_values(void *parts, const strata_pending *pending)
{
    size_t count = pending->kind == STRATA_PENDING_CONFLICT ? pending->count : 1;
    for (size_t i = 0; i < count; i++)
        parts_add(parts, (struct st_str){pending->items[i].value, pending->items[i].value_size});
    return 0;
}

static void pending_values_are(const char *replica, int kind, const char *values)
{
    struct parts parts = {0};
    strata *s = world_open(replica, NULL);
    files_update(s, 0);
    ok(s, strata_pending_each(s, kind, 0, add_values, &parts));
    strata_close(s);
    parts_are(&parts, " / ", values);
}

static void versions_are(const char *replica, const char *versions)
{
    pending_values_are(replica, STRATA_PENDING_CONFLICT, versions);
}

static void listed_is(const char *replica, const char *lost)
{
    pending_values_are(replica, STRATA_PENDING_UNSEEN, lost);
}

/* --- the stories ------------------------------------------------------------------------------ */

/* clang-format off */
#define SYNCS(replicas)  {exchange, (replicas), NULL}
#define UPDATES(replica) {update, (replica), NULL}

#define BEAT_ROUND(time)                                                                           \
    {restamp, "a", "Last check: " time " on a"},                                                   \
    {restamp, "b", "Last check: " time " on b"},                                                   \
    SYNCS("aba"),                                                                                  \
    {sorted_lines_are, "a", "|# Beat|- inbox|Last check: " time " on a|Last check: " time " on b"}, \
    {versions_are, "a", "Last check: " time " on a / Last check: " time " on b"}

#define MAIL(last) "{'job':'mail','last':'" last "'}"
#define MAIL_ROUND(number)                                                                         \
    {restamp, "a", MAIL(number "a")}, UPDATES("a"),                                                \
    {restamp, "b", MAIL(number "b")}, UPDATES("b"),                                                \
    SYNCS("aba")

#define DONE_1 "{'id': 1, 'status': 'done at 9'}"
#define OPEN(id) "{'id': " id ", 'status': 'open'}"

static const struct story stories[] = {
    {"a status line has one version of each replica at most",
     "beat.md", "# Beat|Last check: never||- inbox", {
        BEAT_ROUND("10.01"),
        BEAT_ROUND("10.02"),
        BEAT_ROUND("10.03"),
    }},
    {"a conflict stays open while each replica syncs once after its save",
     "beat.md", "# H|Last check: never", {
        {restamp, "a", "Last check: 1 on a"}, UPDATES("a"),
        {restamp, "b", "Last check: 1 on b"}, UPDATES("b"),
        SYNCS("ab"),
        {restamp, "a", "Last check: 2 on a"}, UPDATES("a"),
        {restamp, "b", "Last check: 2 on b"}, UPDATES("b"),
        SYNCS("abab"),
        {versions_are, "a", "Last check: 2 on a / Last check: 2 on b"},
    }},
    {"a conflict lists the edited version only",
     "beat.md", "- at 0", {
        {save, "a", "- at 1"},
        {save, "b", "- at 2"}, SYNCS("abab"),
        {edit, "a", "at 1/at 3"}, UPDATES("a"),
        {edit, "a", "at 3/at 4"},
        {versions_are, "a", "- at 2 / - at 4"},
    }},
    {"rows that both replicas update in each round do not pile up",
     "jobs.jsonl", MAIL("0") "|{'job':'cal'}", {
        MAIL_ROUND("1"),
        MAIL_ROUND("2"),
        MAIL_ROUND("3"),
        {sorted_lines_are, "a", "{'job':'cal'}|" MAIL("3a") "|" MAIL("3b")},
    }},
    {"a row that has just arrived is corrected under its id, and kept beside another id",
     "log.jsonl", "", {
        {save, "a", OPEN("1")}, SYNCS("ab"),
        {save, "b", DONE_1}, SYNCS("ba"),
        {text_is, "a", DONE_1},
        {save, "a", DONE_1 "|" OPEN("2")}, SYNCS("ab"),
        {save, "b", DONE_1 "|" OPEN("21")}, SYNCS("b"),
        {text_is, "b", DONE_1 "|" OPEN("2") "|" OPEN("21")},
    }},
    {"two rewrites of one entry each stay whole",
     "M.md", "idle|8080", {
        {save, "a", "## old||text|paid"}, SYNCS("ab"),
        {save, "b", "## b||of b"},
        {save, "a", "## a||of a|paid"}, SYNCS("ab"),
        {text_has, "b", "## a||of a|paid"},
        {text_has, "b", "## b||of b"},
    }},
    {"a save from an older text is not listed for a line that has only moved",
     "n.md", "- one|- two|- three", {
        {mark_read, "a", "ann"},
        {save, "b", "- three|- one|- two"}, SYNCS("ba"),
        {save, "a", "- zero|- one|- two|- three"},
        {update, "a", "ann"},
        {sorted_lines_are, "a", "- one|- three|- two|- zero"},
        {listed_is, "a", ""},
    }},
    {"two replicas that create a deleted file anew keep what they removed from it since",
     "M.md", "# Memory|- port: 80|- tea", {
        {delete_file, "a", NULL}, SYNCS("ab"),
        {save, "a", "- of a|- draft of a"},
        {save, "b", "- of b"},
        UPDATES("a"),
        {save, "a", "- of a"}, SYNCS("aba"),
        {sorted_lines_are, "a", "- of a|- of b"},
    }},
    {"a file that is overwritten unread is listed",
     "M.md", "# Memory|- port: 80|- tea", {
        {save, "b", "# Memory|- mine"},
        {listed_is, "b", "- port: 80|- tea"},
    }},
};
/* clang-format on */

static void share_first_text(void)
{
    world_init("hub");
    world_init("box");
    world_init("pi");
    world_run("mkdir a b && mv box a/work && mv pi b/work");
    save(workspace_of('a'), story->first_text);
    for (const char *name = "ab"; *name != '\0'; name++) {
        strata *s = world_open(workspace_of(*name), NULL);
        ok(s, strata_track(s, "./"));
        strata_close(s);
    }

    files_update_by(workspace_of('a'));
    world_merge("hub", workspace_of('a'));
    exchange(workspace_of('b'), NULL);
}

static int begin_story(void **state)
{
    story = *state;
    return world_setup(state);
}

static void play_story(void **state)
{
    (void)state;
    share_first_text();
    for (size_t i = 0; i < STEPS_MAX && story->steps[i].run != NULL; i++) {
        const struct step *step = &story->steps[i];
        for (const char *name = step->replicas; *name != '\0'; name++)
            step->run(workspace_of(*name), step->text);
    }
    st_arena_reset(&arena);
}

int main(void)
{
    enum { STORY_COUNT = sizeof stories / sizeof *stories };
    struct CMUnitTest tests[STORY_COUNT];
    for (size_t i = 0; i < STORY_COUNT; i++)
        tests[i] = (struct CMUnitTest){.name = stories[i].name,
                                       .test_func = play_story,
                                       .setup_func = begin_story,
                                       .teardown_func = world_teardown,
                                       .initial_state = (void *)&stories[i]};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
