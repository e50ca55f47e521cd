/*
 * test_reformatted.c - a view is reformatted at random and read back: nothing changes. With one real
 * edit among the changes, the view then shows exactly that edit. 10,000 cases on real workspaces.
 * STRATA_SEED chooses others.
 */
#include "reformat.h"
#include "support/file_tools.h"

#include "base/os/file_replace.h"
#include "base/util/text_encoding.h"

#include <stdlib.h>
#include <unistd.h>

enum { WORKSPACES = 25, CASES = 100, LINES_MAX = 32, LINE_SIZE = 400 };

struct kind {
    const char *view, *subject;
    const char *new_start, *new_end; /* of a new line, around its number */
    size_t fixed;                    /* the begin marker, and the head of a table */
};

struct lines {
    char list[LINES_MAX][LINE_SIZE];
    size_t count;
};

/* Each text has a word such as v0000, which edits change. */
static void add_thing(strata *s, const struct kind *k, unsigned i)
{
    static const char *const words[] = {
        "plain",  "__init__.py", "*.c", "a|b",   "`x[0] \\*`", "C:\\new", "[x]",
        "[y]",    "~/bin",       "a_b", "&amp;", "<b>",        "é→",      "http://example.org/a_b",
        "state:", "1.",          "-",   "+",     "->",         "#7",      "two  spaces",
        "(soon)"};
    char text[LINE_SIZE] = "", name[16], id[STRATA_TASK_SIZE];
    for (unsigned n = 1 + random_below(5), at = random_below(n); n-- > 0;)
        sprintf(text + strlen(text), "%s%s",
                n == at ? "v0000" : words[random_below(sizeof words / sizeof *words)],
                n > 0 ? " " : "");
    snprintf(name, sizeof name, "n_%u", i);
    if (strcmp(k->view, "facts") == 0) {
        ok(s, world_write(s, i % 3 ? STRATA_SET : STRATA_ADD, "api", i % 3 ? name : "tag", text,
                          NULL));
    } else if (strcmp(k->view, "queue") == 0) {
        strata_task_new t = {
            .size = sizeof t, .title = text, .priority = (int)(i % 5), .key = i % 2 ? name : NULL};
        ok(s, strata_task_add(s, &t, 0, id, NULL));
    } else {
        strata *agent = world_open("a", name);
        ok(agent, strata_beat(agent, text));
        strata_close(agent);
    }
}

static void read_view(struct lines *l)
{
    ST_AUTO(st_buf_release) struct st_buf bytes = st_buf_new();
    ST_AUTO(st_buf_release) struct st_buf store = st_buf_new();
    assert_int_equal(
        st_file_get(world_path("a/VIEW.md"), 1 << 20, &bytes, NULL, &(struct st_fault){0}), ST_OK);
    struct st_str text = st_text_decode(st_buf_str(&bytes), &(struct st_text_form){0}, &store),
                  line;
    for (l->count = 0; l->count < LINES_MAX && st_line_next(&text, &line);)
        if (st_line_trim(line).n > 0)
            snprintf(l->list[l->count++], LINE_SIZE, "%.*s", (int)line.n, line.p);
}

static void edit(struct lines *l, const struct kind *k, unsigned number)
{
    size_t items = l->count - k->fixed - 1, at = k->fixed + random_below((unsigned)items);
    char *line = l->list[at], word[16];
    unsigned what = random_below(8);
    if (what == 0 && items > 3) {
        memmove(l->list + at, l->list + at + 1, (--l->count - at) * LINE_SIZE);
    } else if (what == 1 && items < 12) {
        memmove(l->list + at + 1, l->list + at, (l->count++ - at) * LINE_SIZE);
        snprintf(line, LINE_SIZE, "%s%u%s", k->new_start, number, k->new_end);
    } else if (what <= 3 && strcmp(k->view, "queue") == 0) {
        line[3] = line[3] == 'x' ? ' ' : 'x';
    } else {
        snprintf(word, sizeof word, "v%04u", number);
        memcpy(strstr(line, "v0"), word, 5);
    }
}

static int compare_lines(const void *a, const void *b)
{
    return strcmp(a, b);
}

/* Drops what Strata chooses: the order, ids, times, and the number of a task that a line added. */
static void reduce(struct lines *l)
{
    for (size_t i = 0; i < l->count; i++) {
        char *line = l->list[i], *end = strstr(line, line[0] == '-' ? " (since" : "<!--");
        char *added = line[0] == '-' && line[4] == ']' ? strstr(line, "added") : NULL;
        if (end != NULL)
            *end = '\0';
        line[st_line_trim(st_str_of(line)).n] = '\0';
        if (added != NULL)
            memmove(line + 6, added, strlen(added) + 1);
    }
    qsort(l->list, l->count, LINE_SIZE, compare_lines);
}

static void one_case(strata *s, const struct kind *k, unsigned number)
{
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    ST_AUTO(st_buf_release) struct st_buf saved = st_buf_new();
    static struct lines wanted, got;
    bool edited = random_below(2);
    read_view(&wanted);
    if (edited)
        edit(&wanted, k, number);
    for (size_t i = 0; i < wanted.count; i++)
        st_buf_printf(&text, "%s\n", wanted.list[i]);
    reformat(st_buf_str(&text), &saved);
    file_put(world_path("a/VIEW.md"), saved.p, saved.n);
    bool right = (files_update(s, STRATA_FILES_ALL) > 0) == edited;
    right = world_notices(s, "VIEW.md") == edited && right;
    read_view(&got);
    reduce(&wanted);
    reduce(&got);
    for (size_t i = 0; right && i < wanted.count; i++)
        right = got.count == wanted.count && strcmp(got.list[i], wanted.list[i]) == 0;
    if (right)
        return;
    fprintf(stderr, "meant:\n%s\nsaved:\n", text.p);
    fwrite(saved.p, 1, saved.n, stderr);
    for (size_t i = 0; i < got.count; i++)
        fprintf(stderr, "\ngot: %s", got.list[i]);
    fail_msg("case %u of this workspace", number);
}

static void run(const struct kind *k)
{
    const char *seed = getenv("STRATA_SEED");
    reformat_seed = seed != NULL ? strtoull(seed, NULL, 10) : 1;
    for (unsigned w = 0; w < WORKSPACES; w++) {
        strata_view_options o = {
            .size = sizeof o, .name = k->view, .subject = k->subject, .path = "VIEW.md"};
        world_init("a");
        strata *s = world_open("a", "ann");
        for (unsigned i = 0; i < 8; i++)
            add_thing(s, k, i);
        ok(s, strata_view_add(s, &o, &(strata_view){0}));
        for (unsigned number = 1; number <= CASES; number++)
            one_case(s, k, number);
        assert_int_equal(world_pending(s, STRATA_PENDING_CONFLICT, NULL), 0);
        strata_close(s);
        world_run("rm -rf a");
    }
}

static void test_facts(void **state)
{
    (void)state;
    run(&(struct kind){"facts", NULL, "| db | added", " | v0000[1] |", 3});
}

static void test_page(void **state)
{
    (void)state;
    run(&(struct kind){"facts", "api", "| added", " | v0000*.c |", 3});
}

static void test_queue(void **state)
{
    (void)state;
    run(&(struct kind){"queue", NULL, "- [ ] added", "v0000[1]", 1});
}

static void test_board(void **state)
{
    (void)state;
    run(&(struct kind){"heartbeat", NULL, "- [agent:added", "] v0000[1]", 1});
}

int main(void)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, world_setup, world_teardown)
    const struct CMUnitTest tests[] = {TEST(test_facts), TEST(test_page), TEST(test_queue),
                                       TEST(test_board)};
    /* The test is not about the disk, which would take most of its time. */
    if (access("/dev/shm", W_OK) == 0)
        setenv("TMPDIR", "/dev/shm", 1);
    return cmocka_run_group_tests_name("reformatted views", tests, NULL, NULL);
}
