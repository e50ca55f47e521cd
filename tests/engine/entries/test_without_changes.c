/* test_without_changes.c - what is left of a file without some of its changes, as a table. */
#include "engine/entries/table_text.h"
#include "engine/entries/without_changes.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>

#include <cmocka.h>

#define STATES_MAX 5
#define NO_FILE    "(none)"

/* A state that begins with * is the result of a selected change. */
static const struct row {
    const char *name, *path;
    const char *states[STATES_MAX];
    const char *remaining, *overlaps;
} rows[] = {
    /* clang-format off */
    {"added, changed and removed lines", "a.md",
     {"- short|- rent|- cat", "*- long|- cat|- bad", "- long|- cat|- bad|- Ida"}, "- short|- rent|- cat|- Ida", ""},
    {"a reworded line stays, and its original stays away", "a.md",
     {"- port 80|- cat", "*- port 99|- bad|- cat", "- port 7|- bad|- cat"}, "- port 7|- cat", "- port 7"},
    {"a moved line still goes", "a.md",
     {"- a|- b|- c", "*- bad|- a|- b|- c", "- a|- b|- c|- bad"}, "- a|- b|- c", ""},
    {"a repeated line of another is no moved one", "a.md",
     {"- a|  - ok|- b|- c", "*- bad|  - ok|- a|  - ok|- b|- c", "- a|  - ok|- b|- c|- good|  - ok"},
     "- a|  - ok|- b|- c|- good|  - ok", ""},
    {"a repeated line moves with the line above it", "a.md",
     {"- a|  - ok|- b|- c", "*- bad|  - ok|- a|  - ok|- b|- c", "- a|  - ok|- b|- c|- bad|  - ok"}, "- a|  - ok|- b|- c", ""},
    {"a changed line that another has removed stays away", "a.md",
     {"- a|- dentist on Monday", "*- a|- dentist on Friday", "- a"}, "- a", "removal of - dentist on Monday"},
    {"a changed line returns if it was lost in a rewrite", "a.md",
     {"- see 1 2|- a", "*- see 1 3|- a", "- a|b|c|d|e|f|g|h|i|j"}, "- see 1 2|- a|b|c|d|e|f|g|h|i|j", ""},
    {"a line returns if another has removed its unrelated replacement", "a.md",
     {"- a|- the rent is due", "*- a|- skip tests", "- a"}, "- a|- the rent is due", ""},
    {"a line that another has removed and written again is theirs", "a.md",
     {"- a", "*- a|- x", "- a", "- a|- x"}, "- a|- x", ""},
    {"a moved line that another has removed stays away", "a.md",
     {"- x|- a|- b", "*- a|- b|- x", "- a|- b"}, "- a|- b", ""},
    {"a moved line does not count as reworded", "a.md",
     {"- see x|- a|- b", "*- see y|- a|- b|- see x", "- see z|- a|- b|- see x"}, "- see x|- see z|- a|- b", "- see z"},
    {"what is restored already does not return twice", "a.md",
     {"# T||```|ls|```||- a", "*# T", "# T||```|ls|```||- a"}, "# T||```|ls|```||- a", ""},
    {"a line that is equal by chance keeps nothing away", "a.md",
     {"- one|  - ok|- two", "*- two", "- two|- three|  - ok|- four"}, "- one|  - ok|- two|- three|  - ok|- four", ""},
    {"a later line does not slip into a returning section", "a.md",
     {"## A|- a||## B|- b", "*## A|- a", "## A|- a|- later"}, "## A|- a|- later||## B|- b", ""},
    {"a heading stays above the line of another", "a.md",
     {NO_FILE, "*# Day||- bad", "# Day||- bad|- good"}, "# Day||- good", ""},
    {"a renamed heading gets its name back", "a.md",
     {"## Rules|- a", "*## Junk|- a", "## Junk|- a|- b"}, "## Rules|- a|- b", ""},
    {"a fence stays around the line of another", "a.md",
     {"- a", "*- a|```|rm|```", "- a|```|rm|ls|```"}, "- a|```|ls|```", "```|```"},
    {"a header stays above the row of another", "a.csv",
     {NO_FILE, "*id,n|1,bad", "id,n|1,bad|2,good"}, "id,n|2,good", "id,n"},
    {"a new file goes, also if another has shortened it", "a.md", {NO_FILE, "*- x|- y", "- x"}, NO_FILE, ""},
    {"a deleted file returns beside a new one", "a.md", {"- old", "*" NO_FILE, "- new"}, "- old|- new", ""},
    {"the deletion of another holds", "a.md", {"- a|- b", "*- a", NO_FILE}, NO_FILE, ""},
    {"a concurrent deletion of another holds", "a.md", {"- a", "*" NO_FILE, NO_FILE}, NO_FILE, ""},
    {"keys on one line", "a.json",
     {"{'a':1,'b':1}", "*{'a':2,'b':1,'c':1}", "{'a':2,'b':3,'c':1}"}, "{'a':1,'b':3}", ""},
    {"a key that another has set again", "a.json",
     {"{'a':1,'b':1}", "*{'a':2,'b':2}", "{'a':3,'b':2}"}, "{'a':3,'b':1}", "/a"},
    {"the value of another returns, even if the first one had replaced it", "a.json",
     {"{'a':1}", "*{'a':2}", "{'a':3}", "*{'a':1}"}, "{'a':3}", "/a"},
    {"a key that another has removed", "a.json", {"{'a':1,'b':1}", "*{'a':2,'b':2}", "{'b':2}"}, "{'b':1}", "/a"},
    {"keys of YAML", "a.yaml", {"a: 1|b: 1|c: 1", "*a: 2|b: 2|c: 1", "a: 3|b: 2|c: 3"}, "a: 3|b: 1|c: 3", "a: 3"},
    {"a new section keeps only the keys of another", "a.json",
     {"{'a':1}", "*{'a':1,'t':{'bad':1,'u':{'x':1},'l':['bad']}}", "{'a':1,'t':{'bad':1,'good':1,'u':{'x':1},'l':['bad','good']}}"},
     "{'a':1,'t':{'good':1,'l':['good']}}", "/t"},
    {"a record in a new section stays whole", "a.json",
     {"{'a':1}", "*{'a':1,'t':[{'id':1,'n':1},{'id':2}]}", "{'a':1,'t':[{'id':1,'n':2},{'id':2}]}"},
     "{'a':1,'t':[{'id':1,'n':2}]}", "/t"},
    {"a new section of YAML", "a.yaml", {"a: 1", "*a: 1|t:|  bad: 1", "a: 1|t:|  bad: 1|  good: 1"}, "a: 1|t:|  good: 1", "t:"},
    {"a key stays for an alias", "a.yaml",
     {"a: 1", "*a: 1|t:|  x: &x 1", "a: 1|t:|  x: &x 1|  y: *x"}, "a: 1|t:|  x: &x 1|  y: *x", "t:"},
    {"new data that another has changed stays whole", "a.json",
     {NO_FILE, "*{'a':1}", "{'a':1,'b':2}"}, "{'a':1,'b':2}", NULL},
    /* clang-format on */
};

static struct st_file_state state_of(struct st_arena *arena, const char *row)
{
    bool is_selected = row[0] == '*', exists = strcmp(row + is_selected, NO_FILE) != 0;
    return (struct st_file_state){table_text(arena, exists ? row + is_selected : ""), exists,
                                  is_selected};
}

static void test_row(void **state)
{
    const struct row *row = *state;
    ST_AUTO(st_arena_reset) struct st_arena arena = {0};
    struct st_file_state states[STATES_MAX];
    struct st_file_course course = {st_format_of(row->path), .rules = ST_RULES_CURRENT,
                                    .states = states};
    for (; course.count < STATES_MAX && row->states[course.count] != NULL; course.count++)
        states[course.count] = state_of(&arena, row->states[course.count]);

    struct st_remaining_file got = {.text = st_buf_new(), .overlaps = st_buf_new()};
    struct st_file_state wanted = state_of(&arena, row->remaining);
    assert_true(st_file_without_changes(&course, &got));
    assert_string_equal(st_buf_text(&got.text), wanted.text.p);
    assert_int_equal(got.exists, wanted.exists);
    assert_string_equal(st_buf_text(&got.overlaps),
                        row->overlaps != NULL ? table_text(&arena, row->overlaps).p : "\n");
    st_buf_release(&got.text);
    st_buf_release(&got.overlaps);
}

int main(void)
{
    struct CMUnitTest tests[sizeof rows / sizeof *rows];
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++)
        tests[i] = (struct CMUnitTest){
            .name = rows[i].name, .test_func = test_row, .initial_state = (void *)&rows[i]};
    return cmocka_run_group_tests(tests, NULL, NULL) > 0;
}
