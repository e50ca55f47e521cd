/*
 * test_lib_queue_prose.c - the prose of an adopted queue merges as a note's does.
 *
 * QUEUE.md and NOTES.md begin with one text. Two replicas make the same random edits to the prose of both,
 * sync at random times, and answer some conflicts. The two files must then have the same text and the same
 * conflicts. SEEDS=N tries more seeds.
 */
#include "support/file_tools.h"

#include "base/util/text_scan.h"

#include <stdlib.h>

#define SEEDS      12
#define STEPS      14
#define LINES_MAX  128
#define STEP_MS    10
#define QUEUE_TAGS "] [seq:"

static const char first_text[] = "# Farm\n\nAsk Ida first.\nLock the gate.\n\n"
                                 "## Barn\n\nThe key is in the shed.\n\n- [ ] feed\n- [ ] water\n\n"
                                 "## Field\n\n- [ ] plough\n\n"
                                 "## Rules\n\n- spend nothing\n- wake nobody\n\n"
                                 "Last updated: 2026-03-27T10:00:00Z\n";
static const char *const replicas[] = {"a", "b"};
static const char *const files[] = {"QUEUE.md", "NOTES.md"};

static const char *path_of(const char *replica, const char *file)
{
    char path[64];
    snprintf(path, sizeof path, "%s/%s", replica, file);
    return world_path(path);
}

/* --- editing ---------------------------------------------------------------------------------- */

enum edit_kind { REWORD, REMOVE, CONTINUE, REPEAT, ADD_PARAGRAPH, ADD_SECTION, STAMP, EDIT_KINDS };

struct edit {
    enum edit_kind kind;
    uint64_t line; /* counts the lines of prose that are no headings, round and round */
    unsigned step;
};

static bool is_prose(struct st_str line)
{
    return line.n > 0 && !st_text_starts(line, "#") && !st_text_starts(line, "- [") &&
           !st_text_starts(line, "<!--") && !st_text_starts(line, "Last updated");
}

static void add_edited(struct st_buf *out, struct st_str line, struct edit edit)
{
    const char *bullet = st_text_starts(line, "- ") ? "- " : "";
    if (edit.kind == REWORD)
        st_buf_printf(out, "%.*s Mind point %u.\n", (int)line.n, line.p, edit.step);
    else if (edit.kind != REMOVE)
        st_buf_add_line(out, line);

    if (edit.kind == CONTINUE)
        st_buf_printf(out, "%sRemark %u of the day.\n", bullet, edit.step);
    if (edit.kind == REPEAT)
        st_buf_printf(out, "%sBe kind.\n", bullet);
    if (edit.kind == ADD_PARAGRAPH)
        st_buf_printf(out, "\nParagraph %u is new.\n", edit.step);
}

static void edit_file(const char *path, struct edit edit)
{
    char *text = file_get(path);
    size_t count = 0, number = 0;
    for (struct st_str rest = st_str_of(text), line; st_line_next(&rest, &line);)
        count += is_prose(line);

    ST_AUTO(st_buf_release) struct st_buf out = st_buf_new();
    for (struct st_str rest = st_str_of(text), line; st_line_next(&rest, &line);) {
        if (edit.kind == STAMP && st_text_starts(line, "Last updated"))
            st_buf_printf(&out, "Last updated: 2026-03-27T11:%02u:00Z\n", edit.step);
        else if (is_prose(line) && number++ == edit.line % count)
            add_edited(&out, line, edit);
        else
            st_buf_add_line(&out, line);
    }
    if (edit.kind == ADD_SECTION)
        st_buf_printf(&out, "\n## Day %u\n\nIt rained %u times.\n", edit.step, edit.step);
    file_put_text(path, st_buf_text(&out));
    free(text);
}

/* --- conflicts -------------------------------------------------------------------------------- */

struct conflicts {
    const char *file;
    char versions[LINES_MAX][512]; /* of each conflict */
    size_t count;
    char first_id[sizeof((strata_pending *)NULL)->id]; /* of the one whose versions sort first */
};

static int note_conflict(void *arg, const strata_pending *pending)
{
    struct conflicts *all = arg;
    if (strstr(pending->entity, all->file) == NULL)
        return 0;

    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    for (size_t i = 0; i < pending->count; i++)
        st_buf_printf(&text, "<%.*s>", (int)pending->items[i].value_size, pending->items[i].value);

    bool is_first = true;
    for (size_t i = 0; i < all->count; i++)
        is_first = is_first && strcmp(st_buf_text(&text), all->versions[i]) < 0;
    if (is_first)
        memcpy(all->first_id, pending->id, sizeof all->first_id);
    snprintf(all->versions[all->count++], sizeof *all->versions, "%s", st_buf_text(&text));
    return 0;
}

static int compare_texts(const void *a, const void *b)
{
    return strcmp(a, b);
}

static void read_conflicts(strata *s, const char *file, struct conflicts *out)
{
    *out = (struct conflicts){.file = file};
    ok(s, strata_pending_each(s, STRATA_PENDING_CONFLICT, 0, note_conflict, out));
    qsort(out->versions, out->count, sizeof *out->versions, compare_texts);
}

static void answer_first_conflict(const char *replica, size_t version)
{
    strata *s = world_open(replica, NULL);
    for (size_t i = 0; i < 2; i++) {
        static struct conflicts all;
        read_conflicts(s, files[i], &all);
        strata_resolution answer = {
            .size = sizeof answer, .take = STRATA_TAKE_NUMBER, .number = version};
        if (all.count > 0)
            (void)strata_resolve(s, all.first_id, &answer, NULL); /* both may refuse */
    }
    strata_close(s);
}

/* --- comparing -------------------------------------------------------------------------------- */

/* The text without what Strata adds to a queue, and then the versions of its conflicts. */
static size_t describe(const char *replica, const char *file, struct st_buf *out)
{
    char *text = file_get(path_of(replica, file));
    for (struct st_str rest = st_str_of(text), line; st_line_next(&rest, &line);) {
        const char *tags = st_text_find(line, QUEUE_TAGS);
        if (tags != NULL)
            st_buf_printf(out, "- [ %.*s\n", (int)(line.p + line.n - strchr(tags + 1, ']')),
                          strchr(tags + 1, ']'));
        else if (!st_text_starts(line, "<!--"))
            st_buf_add_line(out, line);
    }
    free(text);

    static struct conflicts all;
    strata *s = world_open(replica, NULL);
    read_conflicts(s, file, &all);
    strata_close(s);
    for (size_t i = 0; i < all.count; i++)
        st_buf_printf(out, "conflict: %s\n", all.versions[i]);
    return all.count;
}

static size_t conflicts_seen;

static void must_agree(const char *replica, uint64_t seed, unsigned step)
{
    ST_AUTO(st_buf_release) struct st_buf queue = st_buf_new(), note = st_buf_new();
    conflicts_seen += describe(replica, "QUEUE.md", &queue);
    describe(replica, "NOTES.md", &note);
    if (!st_str_equal(st_buf_str(&queue), st_buf_str(&note))) {
        fprintf(stderr, "the queue:\n%s\nthe note:\n%s", st_buf_text(&queue), st_buf_text(&note));
        fail_msg("seed %u, step %u: they differ on %s", (unsigned)seed, step, replica);
    }
}

/* --- playing ---------------------------------------------------------------------------------- */

static void receive(const char *to, const char *from)
{
    world_merge(to, from);
    files_update_by(to);
}

static void begin(void)
{
    for (size_t i = 0; i < 2; i++) {
        world_init(replicas[i]);
        if (i > 0)
            world_merge("b", "a");
        file_put_text(path_of(replicas[i], "QUEUE.md"), first_text);
        file_put_text(path_of(replicas[i], "NOTES.md"), first_text);

        strata *s = world_open(replicas[i], NULL);
        strata_view_options options = {.size = sizeof options, .name = "queue"};
        ok(s, strata_view_adopt(s, &options, &(strata_adoption){.size = sizeof(strata_adoption)}));
        ok(s, strata_track(s, "NOTES.md"));
        files_update(s, 0);
        strata_close(s);
    }
    receive("a", "b");
}

static void test_same_text_and_conflicts(void **state)
{
    uint64_t seed = (uintptr_t)*state, random = seed * 0x9e3779b97f4a7c15;
    begin();
    for (unsigned step = 1; step <= STEPS; step++) {
        world_clock_ms += STEP_MS;
        size_t own = world_random(&random) % 2;
        uint64_t action = world_random(&random) % 10;
        struct edit edit = {.step = step};
        edit.kind = (enum edit_kind)(world_random(&random) % EDIT_KINDS);
        edit.line = world_random(&random) % 3 * 2; /* few lines, so that edits meet */

        if (action < 2)
            receive(replicas[own], replicas[1 - own]);
        else if (action == 2)
            answer_first_conflict(replicas[own], 1 + step % 2);
        for (size_t i = 0; action > 2 && i < 2; i++)
            edit_file(path_of(replicas[own], files[i]), edit);
        files_update_by(replicas[own]);
        must_agree(replicas[own], seed, step);
    }

    receive("a", "b");
    receive("b", "a");
    must_agree("a", seed, STEPS + 1);
    must_agree("b", seed, STEPS + 1);
}

static void test_some_edits_have_met(void **state)
{
    (void)state;
    assert_true(conflicts_seen > 0);
}

static int begin_seed(void **state)
{
    void *unused = NULL;
    (void)state;
    return world_setup(&unused);
}

int main(void)
{
    size_t count = getenv("SEEDS") != NULL ? strtoul(getenv("SEEDS"), NULL, 10) : SEEDS;
    struct CMUnitTest *tests = calloc(count + 1, sizeof *tests);
    for (size_t i = 0; i < count; i++)
        tests[i] = (struct CMUnitTest){"test_same_text_and_conflicts", test_same_text_and_conflicts,
                                       begin_seed, world_teardown, (void *)(i + 1)};
    tests[count] = (struct CMUnitTest)cmocka_unit_test(test_some_edits_have_met);

    int failed = _cmocka_run_group_tests("queue-prose", tests, count + 1, NULL, NULL);
    free(tests);
    return failed != 0;
}
