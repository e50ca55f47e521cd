/* test_removal_judge.c - which removals from tracked files are large. */
#include "api/files/removals/removal_judge.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

#define GROUPS_MAX 4
#define FILES_MAX  100

/* Equal files, and the reason that each of them is to get. */
struct group {
    size_t count;
    struct st_judged_file file;
    const char *reason;
};

#define KEPT(name)    .file = {.path = (name), .fate = ST_FATE_KEPT}
#define NEW(name)     .file = {.path = (name), .fate = ST_FATE_NEW, .is_fresh = true}
#define ON_HOLD(name) .file = {.path = (name), .fate = ST_FATE_ON_HOLD, .is_fresh = true}
#define GONE(name, fresh, count, ...)                                                              \
    .file = {.path = (name),                                                                       \
             .fate = ST_FATE_DELETED,                                                              \
             .is_fresh = (fresh),                                                                  \
             .lines = {.had = (count), .removed = (count), __VA_ARGS__}}
#define MOVED(name, had, lost)         GONE(name, true, had, .missing = (lost))
#define DELETED(name, had)             MOVED(name, had, had)
#define RENAMED(name, had)             GONE(name, true, had, .in_new_files = (had))
#define MOVED_EARLIER(name, had, lost) GONE(name, false, had, .missing = (lost))
#define DELETED_EARLIER(name, had)     MOVED_EARLIER(name, had, had)
/* All lines have one size. The removed ones are from that many saves. */
#define GROWN(name, saves, had, removed, missing, added)                                           \
    .file = {.path = (name),                                                                       \
             .fate = ST_FATE_CUT,                                                                  \
             .is_fresh = true,                                                                     \
             .lines = {had, removed, missing, added, 0, saves, false},                             \
             .size_before = (had),                                                                 \
             .size_after = (had) - (removed) + (added)}
#define SAVED(name, had, removed, missing, added) GROWN(name, 1, had, removed, missing, added)

#define LONG      "many lines in one update"
#define FOLDER    "a whole folder"
#define MOST      "nearly a whole folder"
#define WORKSPACE "the whole workspace"

static const struct row {
    const char *name;
    struct group groups[GROUPS_MAX];
} rows[] = {
    {"a long file is emptied", {{1, SAVED("M", 20, 20, 20, 0), LONG}}},
    {"a short file is emptied", {{1, SAVED("M", 19, 19, 19, 0)}}},
    {"a template replaces a long file", {{1, SAVED("M", 40, 39, 39, 8), LONG}}},
    {"half of a long file goes", {{1, SAVED("M", 40, 20, 20, 0)}}},
    {"more than half goes", {{1, SAVED("M", 40, 21, 21, 0), LONG}}},
    {"a status page is rewritten", {{1, SAVED("M", 40, 40, 40, 20)}}},
    {"a long memory gets a long template", {{1, SAVED("M", 61, 61, 61, 30), LONG}}},
    {"the template has longer lines",
     {{1, .file = {"M", ST_FATE_CUT, true, {61, 61, 61, .added = 16}, 600, .size_after = 900},
       LONG}}},
    {"a memory of many saves is replaced", {{1, GROWN("M", 5, 40, 36, 36, 50), LONG}}},
    {"a memory of many saves is revised", {{1, GROWN("M", 5, 40, 35, 35, 50)}}},
    {"a page of few saves is rewritten", {{1, GROWN("M", 4, 40, 40, 40, 50)}}},
    {"a state file of many saves is rewritten", {{1, GROWN("s.json", 9, 40, 40, 40, 40)}}},
    {"a state file shrinks", {{1, SAVED("s.json", 40, 36, 36, 0)}}},
    {"a state file is emptied", {{1, SAVED("s.json", 40, 40, 40, 1), LONG}}},
    {"a dated note is emptied", {{1, SAVED("2026-01-01", 40, 40, 40, 0), LONG}}},
    {"a log is rotated", {{1, SAVED("log", 40, 40, 0, 1)}, {1, NEW("log-1")}}},
    {"a long file is deleted", {{1, DELETED("M", 20), LONG}, {1, KEPT("x")}}},
    {"a long file is renamed and edited", {{1, MOVED("M", 40, 20)}}},
    {"a long file was deleted earlier", {{1, DELETED_EARLIER("M", 40)}, {1, DELETED("d/x", 1)}}},

    {"s3-runbook.md is deleted", {{1, DELETED("s3-runbook.md", 40), LONG}}},
    {"k8s/upgrade.md is deleted", {{1, DELETED("k8s/upgrade.md", 40), LONG}}},
    {"rfc2012.md is deleted", {{1, DELETED("rfc2012.md", 40), LONG}}},
    {"cve-2024-1234.md is deleted", {{1, DELETED("cve-2024-1234.md", 40), LONG}}},
    {"order-920260101.md is deleted", {{1, DELETED("order-920260101.md", 40), LONG}}},
    {"2026-01-05/runbook.md is deleted", {{1, DELETED("2026-01-05/runbook.md", 40), LONG}}},
    {"d/2026-01-05-trip.md is deleted", {{1, DELETED("d/2026-01-05-trip.md", 40)}}},
    {"log_20260105T10.md is deleted", {{1, DELETED("log_20260105T10.md", 40)}}},
    {"2026-01.md is deleted", {{1, DELETED("2026-01.md", 40)}}},
    {"2026-W02.md is deleted", {{1, DELETED("2026-W02.md", 40)}}},
    {"2026/01/05.md is deleted", {{1, DELETED("2026/01/05.md", 40)}}},
    {"05.01.2026.md is deleted", {{1, DELETED("05.01.2026.md", 40)}}},

    {"short notes are emptied", {{8, SAVED("d/x", 15, 15, 15, 0), LONG}, {12, KEPT("d/y")}}},
    {"deleted and emptied lines add up",
     {{1, DELETED("x", 10), LONG},
      {1, SAVED("y", 10, 10, 10, 0), LONG},
      {1, SAVED("z", 9, 2, 2, 0)}}},
    {"they stay below the sum", {{1, DELETED("x", 10)}, {1, SAVED("y", 9, 9, 9, 0)}}},
    {"moved lines do not add up", {{2, MOVED("x", 15, 9)}, {5, RENAMED("y", 15)}, {1, KEPT("z")}}},
    {"earlier deletions do not add up", {{1, DELETED_EARLIER("x", 15)}, {1, DELETED("y", 15)}}},
    {"dated notes do not add up", {{1, DELETED("2026-01-05.md", 15)}, {1, DELETED("y", 15)}}},
    {"small cuts do not add up", {{30, SAVED("x", 15, 3, 3, 0)}}},

    {"a folder moves after two deletions",
     {{2, DELETED_EARLIER("d/x", 2)}, {3, RENAMED("d/y", 2)}, {3, NEW("e/y")}, {1, KEPT("x")}}},
    {"one more file goes in that move",
     {{2, DELETED_EARLIER("d/x", 2)},
      {3, RENAMED("d/y", 2)},
      {1, DELETED("d/z", 2)},
      {1, KEPT("x")}}},
    {"an empty file is the last to go",
     {{2, DELETED_EARLIER("d/x", 2), FOLDER}, {1, DELETED("d/y", 0), FOLDER}, {1, KEPT("x")}}},
    {"a folder is removed", {{2, DELETED("d/x", 1), FOLDER}, {9, KEPT("x")}}},
    {"its only file is deleted", {{1, DELETED("d/x", 5)}, {1, KEPT("x")}}},
    {"a file stays in it", {{9, DELETED("d/x", 2)}, {1, KEPT("d/e/x")}}},
    {"a file stays in a folder of a similar name",
     {{2, DELETED("d/x", 1), FOLDER}, {1, KEPT("dd/x")}}},
    {"only an inner folder goes",
     {{2, DELETED("d/e/x", 1), FOLDER}, {1, DELETED("d/x", 1)}, {1, KEPT("d/y")}}},
    {"a new note comes in its place",
     {{2, DELETED("d/x", 1), FOLDER}, {1, NEW("d/y")}, {1, KEPT("x")}}},
    {"today's note is written again",
     {{6, DELETED("d/x", 2), FOLDER}, {1, SAVED("d/y", 2, 1, 1, 1), FOLDER}, {9, KEPT("x")}}},
    {"a note is corrected meanwhile",
     {{3, DELETED("x", 2), WORKSPACE}, {1, SAVED("y", 4, 1, 1, 1)}}},
    {"a note loses lines meanwhile",
     {{3, DELETED("x", 2), WORKSPACE}, {1, SAVED("y", 9, 4, 4, 1), WORKSPACE}}},
    {"it is written again with all its lines",
     {{2, DELETED("d/x", 2), FOLDER}, {1, SAVED("d/y", 1, 0, 0, 1)}, {9, KEPT("x")}}},
    {"as many files are saved as deleted", {{2, DELETED("d/x", 2)}, {2, SAVED("d/y", 2, 1, 1, 1)}}},
    {"one of its files is renamed",
     {{2, DELETED("d/x", 1), FOLDER}, {1, RENAMED("d/y", 3)}, {1, NEW("d/z")}, {1, KEPT("x")}}},
    {"one was renamed earlier",
     {{2, DELETED("d/x", 1), FOLDER}, {1, MOVED_EARLIER("d/y", 3, 0)}, {1, KEPT("x")}}},
    {"one has an old duplicate",
     {{2, DELETED("d/x", 1), FOLDER}, {1, MOVED("d/y", 3, 0), FOLDER}, {1, KEPT("x")}}},
    {"its files are emptied", {{2, SAVED("d/x", 3, 3, 3, 0), FOLDER}, {1, KEPT("x")}}},
    {"its files were empty", {{5, DELETED("d/x", 0)}, {1, KEPT("x")}}},
    {"it is moved", {{30, MOVED("d/x", 50, 0)}, {30, NEW("archive/x")}}},
    {"its notes share a template with others", {{2, MOVED("d/x", 5, 1), FOLDER}, {1, KEPT("x")}}},
    {"it is moved in part",
     {{2, DELETED("d/x", 1), FOLDER}, {3, MOVED("d/y", 5, 0), FOLDER}, {1, KEPT("x")}}},
    {"it goes in two steps",
     {{1, DELETED_EARLIER("d/x", 1), FOLDER}, {1, DELETED("d/y", 1), FOLDER}, {1, KEPT("x")}}},
    {"it went earlier", {{2, DELETED_EARLIER("d/x", 1)}, {1, DELETED("y", 1)}, {1, KEPT("x")}}},
    {"one deletion precedes a hold", {{1, DELETED_EARLIER("d/x", 1)}, {12, ON_HOLD("d/y")}}},
    {"its rest is on hold",
     {{2, DELETED_EARLIER("d/x", 1), FOLDER}, {12, ON_HOLD("d/y")}, {20, KEPT("x")}}},
    {"nearly all of it goes", {{10, DELETED("d/x", 1), MOST}, {2, KEPT("d/y")}, {9, KEPT("x")}}},
    {"its old notes are pruned",
     {{40, DELETED("d/2026-01-01", 50)}, {10, KEPT("d/y")}, {40, KEPT("x")}}},

    {"most of the workspace goes",
     {{10, DELETED("x", 1), "most of the workspace"}, {9, KEPT("y")}}},
    {"half of the workspace goes", {{10, DELETED("x", 1)}, {10, KEPT("y")}}},
    {"a workspace of three files is wiped", {{3, DELETED("x", 1), WORKSPACE}}},
    {"one of two files is wiped", {{2, DELETED("x", 1)}}},
};

static void judge_row(void **state)
{
    const struct row *row = *state;
    struct st_judged_file files[FILES_MAX];
    const char *reasons[FILES_MAX];
    size_t count = 0;
    for (const struct group *group = row->groups; group < row->groups + GROUPS_MAX; group++) {
        for (size_t i = 0; i < group->count; i++) {
            files[count] = group->file;
            reasons[count++] = group->reason;
        }
    }

    assert_true(st_removals_judge(files, count));
    for (size_t i = 0; i < count; i++)
        assert_string_equal(files[i].reason != NULL ? files[i].reason : "none",
                            reasons[i] != NULL ? reasons[i] : "none");
}

static void test_a_report_needs_nearly_all_lines_back(void **state)
{
    (void)state;
    assert_true(st_loss_is_repaired((struct st_line_loss){40, 4, .missing = 4}));
    assert_false(st_loss_is_repaired((struct st_line_loss){40, 5, .missing = 5}));
    assert_true(st_loss_is_moved((struct st_line_loss){40, 30, .missing = 5}));
    assert_false(st_loss_is_moved((struct st_line_loss){40, 30, .missing = 6}));
}

int main(void)
{
    enum { ROW_COUNT = sizeof rows / sizeof *rows };
    struct CMUnitTest tests[ROW_COUNT + 1] = {
        cmocka_unit_test(test_a_report_needs_nearly_all_lines_back)};
    for (size_t i = 0; i < ROW_COUNT; i++)
        tests[i + 1] = (struct CMUnitTest){
            .name = rows[i].name, .test_func = judge_row, .initial_state = (void *)&rows[i]};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
