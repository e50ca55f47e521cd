/* story.c - see story.h. */
#include "story.h"

#include "support/file_tools.h"

#include "api/internal/front_files.h"
#include "base/util/text_scan.h"
#include "engine/entries/table_text.h"

#include <stdlib.h>

#define PARTS_MAX 16
#define STEP_MS   10

static const struct story *story;
static const char *file;
static struct st_arena arena;

/* Both replicas' directories have one name, so their writers have one name too. */
static const char *workspace_of(char replica)
{
    if (replica == 'e')
        return "expected";
    return replica == 'a' ? "a/work" : "b/work";
}

static const char *file_in(const char *replica)
{
    char path[64];
    snprintf(path, sizeof path, "%s/%s", replica, file);
    return world_path(path);
}

static void add_numbered(struct st_buf *out, struct st_str line, unsigned long number)
{
    for (size_t i = 0; i < line.n; i++) {
        if (line.p[i] == '%')
            st_buf_add_u64(out, number);
        else
            st_buf_add_char(out, line.p[i]);
    }
}

/* Lent until the story ends. */
static struct st_str text_of(const char *row)
{
    ST_AUTO(st_buf_release) struct st_buf lines = st_buf_new();
    for (const char *line = row; *line != '\0';) {
        const char *end = line + strcspn(line, "|");
        end += *end == '|';
        char *star;
        unsigned long count = strtoul(line, &star, 10);
        if (*star != '*') {
            st_buf_add(&lines, line, (size_t)(end - line));
            count = 0;
        }

        for (unsigned long number = 1; number <= count; number++) {
            add_numbered(&lines, (struct st_str){star + 1, (size_t)(end - star - 1)}, number);
            if (end[-1] != '|' && number < count)
                st_buf_add_char(&lines, '|');
        }
        line = end;
    }
    return table_text(&arena, st_buf_text(&lines));
}

/* --- what writers and replicas do ------------------------------------------------------------- */

void turn_to(const char *replica, const char *path)
{
    (void)replica;
    file = path;
}

void save(const char *replica, const char *text)
{
    if (strchr(file, '/') != NULL)
        world_run("mkdir -p $(dirname %s/%s)", replica, file);
    file_put_text(file_in(replica), text_of(text).p);
}

void append(const char *replica, const char *lines)
{
    FILE *out = fopen(file_in(replica), "a");
    assert_non_null(out);
    assert_true(fputs(text_of(lines).p, out) >= 0);
    assert_int_equal(fclose(out), 0);
}

void append_command(const char *replica, const char *line)
{
    strata *s = world_open(replica, NULL);
    ok(s, strata_append(s, file, line, strlen(line)));
    files_update(s, 0);
    strata_close(s);
}

void copy_from(const char *replica, const char *other)
{
    world_run("cp %s/%s %s/%s && touch -d '1 minute ago' %s/%s", workspace_of(other[0]), file,
              replica, file, replica, file);
}

void cut_line(const char *replica, const char *text)
{
    file_cut_line(file_in(replica), text);
}

void edit(const char *replica, const char *old_and_new)
{
    char old_text[32], new_text[32];
    assert_int_equal(sscanf(old_and_new, "%31[^/]/%31[^/]", old_text, new_text), 2);
    file_edit(file_in(replica), old_text, new_text);
}

void restamp(const char *replica, const char *text)
{
    struct st_str line = text_of(text);
    size_t label_size = (size_t)(strrchr(line.p, ':') - line.p);
    char *whole = file_get(file_in(replica));
    char *start = memmem(whole, strlen(whole), line.p, label_size);
    assert_non_null(start);

    start[strcspn(start, "\n") + 1] = '\0';
    file_edit(file_in(replica), start, line.p);
    free(whole);
}

void delete_file(const char *replica, const char *unused)
{
    (void)unused;
    assert_int_equal(remove(file_in(replica)), 0);
}

void shell(const char *replica, const char *command)
{
    world_run("cd %s && %s", replica, command);
}

void mark_read(const char *replica, const char *agent)
{
    strata *s = world_open(replica, agent);
    ok(s, strata_file_seen(s, file));
    strata_close(s);
}

void update(const char *replica, const char *agent)
{
    strata *s = world_open(replica, agent);
    files_update(s, 0);
    strata_close(s);
}

void exchange(const char *replica, const char *unused)
{
    (void)unused;
    files_update_by(replica);
    world_merge(replica, "hub");
    files_update_by(replica);
    world_merge("hub", replica);
}

/* Like each command, it first records the saves. */
static strata *open_updated(const char *replica)
{
    strata *s = world_open(replica, NULL);
    files_update(s, 0);
    return s;
}

void archive(const char *replica, const char *unused)
{
    (void)unused;
    strata *s = open_updated(replica);
    strata_archived archived;
    ok(s, strata_archive(s, &(strata_archive_options){.size = sizeof(strata_archive_options)},
                         &archived));
    assert_true(archived.records > 0);
    strata_close(s);
}

struct choice {
    const char *text;
    char id[sizeof((strata_pending *)NULL)->id];
    size_t number; /* 0: no version has the text */
};

static int choose_version(void *arg, const strata_pending *pending)
{
    struct choice *choice = arg;
    for (size_t i = 0; i < pending->count && choice->number == 0; i++) {
        const strata_item *item = &pending->items[i];
        if (item->value_size > 0 &&
            memmem(item->value, item->value_size, choice->text, strlen(choice->text)) != NULL) {
            memcpy(choice->id, pending->id, sizeof choice->id);
            choice->number = i + 1;
        }
    }
    return 0;
}

void take(const char *replica, const char *text)
{
    struct choice choice = {.text = text};
    strata *s = open_updated(replica);
    ok(s, strata_pending_each(s, STRATA_PENDING_CONFLICT, 0, choose_version, &choice));
    assert_int_not_equal(choice.number, 0);

    strata_resolution answer = {
        .size = sizeof answer, .take = STRATA_TAKE_NUMBER, .number = choice.number};
    ok(s, strata_resolve(s, choice.id, &answer, NULL));
    files_update(s, 0);
    strata_close(s);
}

static int note_first_key(void *key, const struct st_removed_file *removed)
{
    if (((struct st_buf *)key)->n == 0)
        st_buf_add_text(key, removed->key);
    return 0;
}

void restore(const char *replica, const char *if_any)
{
    ST_AUTO(st_buf_release) struct st_buf key = st_buf_new();
    strata *s = open_updated(replica);
    ok(s, st_removed_file_each(s, false, note_first_key, &key));
    assert_true(key.n > 0 || if_any != NULL);

    if (key.n > 0) {
        size_t count;
        ok(s, st_removal_answer(s, st_buf_text(&key), true, &count));
        assert_int_not_equal(count, 0);
        files_update(s, 0);
    }
    strata_close(s);
}

void remember(const char *replica, const char *unused)
{
    (void)unused;
    world_run("mkdir expected && cp -r %s/* expected", replica);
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

void text_is(const char *replica, const char *text)
{
    char *whole = file_get(file_in(replica));
    assert_string_equal(whole, text_of(text).p);
    free(whole);
}

void text_has(const char *replica, const char *lines)
{
    file_must_have(file_in(replica), text_of(lines).p);
}

void sorted_lines_are(const char *replica, const char *lines)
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
    strata *s = open_updated(replica);
    ok(s, strata_pending_each(s, kind, 0, add_values, &parts));
    strata_close(s);
    parts_are(&parts, " / ", values);
}

void versions_are(const char *replica, const char *versions)
{
    pending_values_are(replica, STRATA_PENDING_CONFLICT, versions);
}

void listed_is(const char *replica, const char *lost)
{
    pending_values_are(replica, STRATA_PENDING_UNSEEN, lost);
}

void files_are_expected(const char *replica, const char *unused)
{
    (void)unused;
    world_run("diff -r -x .strata expected %s", replica);
}

static int note_problem(void *paths, const struct st_problem_file *problem)
{
    st_buf_add_text(paths, problem->path);
    return 0;
}

void nothing_is_pending(const char *replica, const char *unused)
{
    (void)unused;
    versions_are(replica, "");

    ST_AUTO(st_buf_release) struct st_buf found = st_buf_new();
    strata *s = open_updated(replica);
    ok(s, st_removed_file_each(s, false, note_first_key, &found));
    ok(s, st_problem_file_each(s, note_problem, &found));
    strata_close(s);
    assert_string_equal(st_buf_text(&found), "");
}

/* --- playing ---------------------------------------------------------------------------------- */

static void share_first_text(void)
{
    world_init("hub");
    world_init("box");
    world_init("pi");
    world_run("mkdir a b && mv box a/work && mv pi b/work");
    save(workspace_of('a'), story->first_text);
    for (const char *name = "ab"; *name != '\0'; name++) {
        if (*name == 'b') /* as `share` does, it receives first */
            world_merge(workspace_of('b'), "hub");
        strata *s = world_open(workspace_of(*name), NULL);
        ok(s, strata_track(s, "./"));
        strata_close(s);
        files_update_by(workspace_of(*name));
        world_merge("hub", workspace_of(*name));
    }
}

static int begin_story(void **state)
{
    story = *state;
    file = story->file;
    return world_setup(state);
}

static void play_story(void **state)
{
    (void)state;
    share_first_text();
    for (size_t i = 0; i < STEPS_MAX && story->steps[i].run != NULL; i++) {
        const struct step *step = &story->steps[i];
        for (const char *name = step->replicas; *name != '\0'; name++) {
            world_clock_ms += STEP_MS;
            step->run(workspace_of(*name), step->text);
        }
    }
    st_arena_reset(&arena);
}

int stories_play(const struct story *stories, size_t count)
{
    struct CMUnitTest *tests = calloc(count, sizeof *tests);
    assert_non_null(tests);
    for (size_t i = 0; i < count; i++)
        tests[i] = (struct CMUnitTest){.name = stories[i].name,
                                       .test_func = play_story,
                                       .setup_func = begin_story,
                                       .teardown_func = world_teardown,
                                       .initial_state = (void *)&stories[i]};

    int failed = _cmocka_run_group_tests("stories", tests, count, NULL, NULL);
    free(tests);
    return failed > 0;
}
