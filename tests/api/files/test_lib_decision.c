/* test_lib_decision.c - what an update of tracked files means, as tables of facts and orders. */
#include "support/file_tools.h"

#include "api/files/decision/decision.h"

#define NOW_MS    UINT64_C(1800000000000)
#define FILES_MAX 16

/* The file showed edit 5, which is the shared text. */
#define SHOWN(lines)                                                                               \
    .scope = ST_SCOPE_DIRECTORY, .has_shown = true, .shown.edits = 5, .now.edits = 5,              \
    .shown_text = {(lines), sizeof(lines) - 1}
#define SAVED(lines) .disk = ST_DISK_CHANGED, .text = {(lines), sizeof(lines) - 1}
#define EDITED       SHOWN("a\nb\nc\n"), SAVED("a\nb\nd\n")
/* It is new to the list, and other replicas have five edits. */
#define UNLISTED .scope = ST_SCOPE_DIRECTORY, .past = ST_PAST_UNLISTED, .now.edits = 5, SAVED("x\n")
#define NAMESAKE UNLISTED, .shared = ST_SHARED_DELETED
#define DELETED_HERE(minutes)                                                                      \
    NAMESAKE, .has_old_mtime = true, .deleted_here_ms = NOW_MS - UINT64_C(60000) * (minutes)
/* Git has written `lines` over the file's text "a b c". */
#define BY_GIT(how, lines)                                                                         \
    SHOWN("a\nb\nc\n"), .git.step = ST_GIT_##how, .git.text = {(lines), sizeof(lines) - 1},        \
                        .git.own_text = {"a\nb\nc\n", 6}
#define CONFLICT "<<<<<<< HEAD\nb\n=======\nc\n>>>>>>> theirs\n"

#define FROM_SHOWN "record from the shown text (edit 5): it was edited"
#define FROM_GIT   "record from Git's text: it was edited after Git had written it"
#define FROM_NONE  "record from no text: it does not continue the shared text"

struct decision_row {
    struct st_file_facts file;
    const char *order;
};

static void complete(struct st_file_facts *f, size_t index)
{
    f->path = f->path != NULL ? f->path : "notes/M.md";
    f->time_ms = NOW_MS;
    f->content = st_checksum(f->text.p, f->text.n);
    f->shown_content = st_checksum(f->shown_text.p, f->shown_text.n) + index;
}

/* Compares the order for the first file, and returns the lines that it has moved to others. */
static const char *check(struct st_update_facts update, const char *expected)
{
    static char moved[64];
    struct st_file_order orders[FILES_MAX];
    ST_AUTO(st_buf_release) struct st_buf words = st_buf_new();
    update.finder = "ann";
    assert_true(st_update_decide(&update, orders));

    st_file_order_describe(&orders[0], &words);
    assert_string_equal(words.p, expected);
    snprintf(moved, sizeof moved, "%s", orders[0].moved.n > 0 ? orders[0].moved.p : "");
    for (size_t i = 0; i < update.file_count; i++)
        st_file_order_release(&orders[i]);
    return moved;
}

static void check_rows(const struct decision_row *rows, size_t count)
{
    const struct st_directory_facts notes = {"notes/", .file_count = 20};
    for (size_t i = 0; i < count; i++) {
        struct st_file_facts file = rows[i].file;
        complete(&file, 0);
        check((struct st_update_facts){&file, 1, &notes, .directory_count = 1}, rows[i].order);
    }
}

#define CHECK_ROWS(rows) check_rows(rows, sizeof(rows) / sizeof *(rows))

/* clang-format off */
static void test_saves(void **state)
{
    (void)state;
    static const struct st_nearest older = {.nearness = ST_NEAR_OLDER};
    static const struct decision_row rows[] = {
        {{SHOWN("a\n")},                                       "show: it is unchanged"},
        {{EDITED, .nearest = {&older, .edits = 3}},            "record from the nearest text (edit 3): it is nearest to a text before an arrival"},
        {{EDITED, .nearest = {&older, .edits = 3}, .is_of_other_epoch = true}, "record from a restored text (edit 5): it was edited"},
        {{EDITED},                                             FROM_SHOWN},
        {{SAVED("a\n"), .shared = ST_SHARED_NONE},             "record from no text: it is new"},
        {{EDITED, .request = ST_REQUEST_TAKE},                 "record from the current text (edit 5): the operator wants it shared"},
        {{EDITED, .is_of_other_epoch = true},                  "record from a restored text (edit 5): it was edited"},
        {{SHOWN("a\n"), .disk = ST_DISK_UNFINISHED, .request = ST_REQUEST_RESTORE}, "leave: it is still being written"},
        /* Two replicas that track the directory create it at once. */
        {{UNLISTED},                                           FROM_NONE},
        {{UNLISTED, .earlier_edits = 2},                       "record from an earlier text (edit 2): it is an earlier shared text"},
        /* It was missing here in between. */
        {{EDITED, .past = ST_PAST_MISSING},                    FROM_SHOWN},
        {{SHOWN("a\nb\n"), SAVED("x\n"), .past = ST_PAST_MISSING}, FROM_NONE},
    };
    CHECK_ROWS(rows);
}

#define ZERO  "\xef\xb7\x90" "00"
#define ZEROS ZERO ZERO ZERO ZERO
#define CRASH "show: a crash is no edit"

static void test_crashes(void **state)
{
    (void)state;
    static const struct decision_row rows[] = {
        {{SHOWN("a\n"), SAVED(""), .precedes_boot = true},              CRASH},
        {{SHOWN("a\n"), SAVED("a\n" ZEROS), .precedes_boot = true},     CRASH},
        {{.scope = ST_SCOPE_DIRECTORY, .past = ST_PAST_UNLISTED, .now.edits = 5, SAVED("a\n" ZEROS), .precedes_boot = true}, CRASH},
        {{SHOWN("a\n"), SAVED("")},                                     FROM_SHOWN},
        {{EDITED, .precedes_boot = true},                               FROM_SHOWN},
        {{SHOWN("a\n" ZEROS), SAVED("b\n" ZEROS), .precedes_boot = true}, FROM_SHOWN},
    };
    CHECK_ROWS(rows);
}

static void test_open_files(void **state)
{
    (void)state;
    static const struct {
        const char *path, *last_save, *bytes;
        int64_t unchanged_minutes;
        const char *saved; /* NULL: it waits */
    } rows[] = {
        {"a.md",    "1\n",  "1\n2\n3",  0,  "1\n2\n"},
        {"a.md",    "1\n",  "1\n2\n3",  10, "1\n2\n"},
        {"a.md",    "1",    "12",       0,  "1"},
        {"a.md",    "1\n",  "",         9,  NULL},
        {"a.md",    "1\n",  "2\n3",     9,  NULL},
        {"a.md",    "1\n",  "2\n3",     10, "2\n3"},
        {"a.md",    "",     "1\n",      0,  NULL},
        {"a.jsonl", "",     "1\n2",     0,  "1\n"},
        {"a.jsonl", "1\n",  "2\n3",     0,  NULL},
        {"a.jsonl", "1\n",  "2\n3",     10, "2\n"},
        {"a.json",  "[\n",  "[\n1,\n",  0,  NULL},
        {"a.json",  "[\n",  "[\n1]",    10, "[\n1]"},
        {"a.json",  "[]",   "[]",       0,  "[]"},
    };
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        size_t size = strlen(rows[i].last_save);
        struct st_open_file_facts file = {rows[i].path, st_str_of(rows[i].bytes), .was_empty = size == 0};
        file.kept_size = strncmp(rows[i].bytes, rows[i].last_save, size) == 0 ? size : 0;
        file.unchanged_ns = rows[i].unchanged_minutes * 60 * 1000000000;

        struct st_str saved;
        assert_int_equal(st_decide_saved_part(&file, &saved), rows[i].saved != NULL);
        assert_true(rows[i].saved == NULL || st_str_equal(saved, st_str_of(rows[i].saved)));
    }

    struct st_open_file_facts of_job = {"a.md", ST_STR("2\n3"), .is_last_chance = true};
    struct st_str saved;
    assert_true(st_decide_saved_part(&of_job, &saved) && st_str_equal(saved, ST_STR("2\n")));
    of_job.path = "a.json";
    assert_false(st_decide_saved_part(&of_job, &saved));
    of_job.bytes = ST_STR("[2]\n");
    assert_true(st_decide_saved_part(&of_job, &saved));
    of_job.path = "a.sh";
    assert_false(st_decide_saved_part(&of_job, &saved));
}

static void test_no_edits(void **state)
{
    (void)state;
    static const struct decision_row rows[] = {
        {{SHOWN("a\n"), SAVED(CONFLICT)},                      "hold: it has new conflict markers"},
        {{SHOWN("```\na\n```\n"), SAVED("```\n" CONFLICT "```\n")}, "hold: it has new conflict markers"},
        {{SHOWN("a\n"), SAVED("a\n```\n" CONFLICT "```\n")},   FROM_SHOWN},
        {{SHOWN(CONFLICT), SAVED(CONFLICT "more\n")},          FROM_SHOWN},
        {{SHOWN("a\n"), SAVED("<<<<<<< is a marker\n")},       FROM_SHOWN},
        {{SHOWN("a\n"), SAVED(CONFLICT), .request = ST_REQUEST_RECORD}, FROM_SHOWN},
        {{SHOWN("a\n"), SAVED(CONFLICT), .request = ST_REQUEST_RESTORE}, "show: the operator wants the shared text"},

        {{EDITED, .earlier_edits = 2, .has_old_mtime = true},  "hold: an earlier text is back with its old time"},
        {{EDITED, .earlier_edits = 2},                         FROM_SHOWN},
        {{EDITED, .has_old_mtime = true},                      FROM_SHOWN},
        {{EDITED, .was_saved = true, .has_old_mtime = true},   "show: its records are here already"},

        {{SHOWN("a\n"), .hold = ST_PROBLEM_OLD_TEXT, .earlier_edits = 2}, "leave: it is on hold"},
        {{SHOWN("a\n"), .hold = ST_PROBLEM_OLD_TEXT, .earlier_edits = 5}, "show: it is unchanged"},
        {{SHOWN("a\n"), .hold = ST_PROBLEM_HELD, .earlier_edits = 5},     "leave: it is on hold"},
    };
    CHECK_ROWS(rows);
}

static void test_git(void **state)
{
    (void)state;
    static const struct decision_row rows[] = {
        {{EDITED, .git.is_unmerged = true},                    "hold: it has an unresolved merge conflict"},
        {{SHOWN("a\n"), SAVED(CONFLICT), .git.is_unmerged = true}, "hold: it has new conflict markers"},
        {{BY_GIT(BACK, "a\n"), SAVED("a\n"), .git.is_unedited = true},    "hold: Git has put back another text"},
        {{BY_GIT(FORWARD, "a\n"), SAVED("a\n"), .git.is_unedited = true}, "show: the records have all that Git has brought"},
        {{EDITED, .git.has_acted = true, .was_saved = true},              "show: its records are here already"},
        /* Whichever rule takes a committed text for Git's, the file is listed. */
        {{BY_GIT(FORWARD, "a\n"), SAVED("a\n"), .git.is_unedited = true, .is_unrecorded_commit = true},
                                                                          "show: a text that was committed here was replaced"},
        {{EDITED, .git.has_acted = true, .was_saved = true, .is_unrecorded_commit = true},
                                                                          "show: a text that was committed here was replaced"},
        {{NAMESAKE, .git = {ST_GIT_FORWARD, .is_unedited = true}, .is_unrecorded_commit = true},
                                                                          "hold: it was committed here, but is deleted"},
        {{EDITED, .is_unrecorded_commit = true},                          FROM_SHOWN},
        /* A pull ends a hold, but not the question whose text the file had. */
        {{BY_GIT(FORWARD, "a\n"), SAVED("a\n"), .git.is_unedited = true, .git.is_pulled = true, .may_be_edited_here = true},
                                                                          "show: a pull has replaced a text that may be your edit"},
        {{BY_GIT(FORWARD, "a\n"), SAVED("a\n"), .git.is_unedited = true, .may_be_edited_here = true},
                                                                          "show: the records have all that Git has brought"},
        {{SHOWN("a\n"), .disk = ST_DISK_VANISHED, .git = {.may_have_removed = true, .is_in_doubt = true}},
                                                                          "ask: that may be your change or Git's"},
        /* After a stash, and after its pop. */
        {{BY_GIT(BACK, "a\n"), SAVED("a\nx\n")},                          FROM_GIT},
        {{BY_GIT(BACK, "a\n"), SAVED("a\nb\nx\n")},                       FROM_GIT},
        {{BY_GIT(BACK, "a\n"), SAVED("a\nb\nc\nx\n")},                    FROM_SHOWN},
        /* After a pull: an edit, a removal, a correction, and a save by a writer who may not have read it. */
        {{BY_GIT(FORWARD, "a\nb\nc\nd\n"), SAVED("a\nc\nd\n")},           FROM_GIT},
        {{BY_GIT(FORWARD, "a\nb\nc\nd\n"), SAVED("a\nb\nc\n")},           FROM_GIT},
        {{BY_GIT(FORWARD, "a\nb\nc\nd: 1\n"), SAVED("a\nb\nc\nd: 2\n")},  FROM_GIT},
        {{BY_GIT(FORWARD, "a\nb\nc\nd\n"), SAVED("a\nb\nc\nx\n")},        FROM_SHOWN},
        /* Without a witness, only the saved text tells. */
        {{BY_GIT(MAYBE_FORWARD, "a\nb\nc\nd\n"), SAVED("a\nb\n")},        FROM_SHOWN},
        {{BY_GIT(MAYBE_FORWARD, "a\nb\nc\nd\n"), SAVED("a\nb\nd\n")},     FROM_GIT},
        {{BY_GIT(MAYBE_BACK, "a\n"), SAVED("a\nb\nx\n")},                 FROM_SHOWN},
        {{BY_GIT(MAYBE_BACK, "a\n"), SAVED("a\nx\n")},                    FROM_GIT},
        {{BY_GIT(BACK, "a\n"), SAVED("a\n"), .request = ST_REQUEST_TAKE}, "record from the current text (edit 5): the operator wants it shared"},
    };
    CHECK_ROWS(rows);
}

static void test_joins(void **state)
{
    (void)state;
    static const struct decision_row rows[] = {
        {{UNLISTED, .join.is_joining = true, .earlier_edits = 2},      "show: it is an earlier shared text"},
        {{UNLISTED, .join = {true, .is_committed = true}},             "give way: it is as committed, and has no new line"},
        {{UNLISTED, .join = {true, .is_committed = true, .has_unknown_lines = true}},
                                                                       "offer: it is as committed, with lines that were never shared"},
        {{UNLISTED, .join = {true, .has_unknown_lines = true}},        "combine: it had a text of its own before `track`"},
        {{UNLISTED, .join = {true, .head_text = {"x\n", 2}}},          "combine: it is an edit of a committed text that was shared"},
        {{UNLISTED, .join = {true, .head_text = {"y\n", 2}}},          "combine: it had a text of its own before `track`"},
        {{UNLISTED, .join = {true, .is_committed = true, .is_recent_commit = true}}, "offer: it was committed since, and may remove lines"},
        /* `track` ran before the first sync. */
        {{SHOWN("x\n"), .join = {true, .recorded_edits = 1}},          "combine: it had a text of its own before `track`"},
    };
    CHECK_ROWS(rows);
}

static void test_namesakes(void **state)
{
    (void)state;
    static const struct decision_row rows[] = {
        {{NAMESAKE},                                           "create: it only has the name of a deleted file"},
        {{NAMESAKE, .earlier_edits = 5},                       "create: it only has the name of a deleted file"},
        {{NAMESAKE, .earlier_edits = 5, .has_old_mtime = true}, "hold: a deleted file is back with its old time"},
        {{NAMESAKE, .earlier_edits = 5, .join.is_joining = true}, "show: it is an earlier text of a deleted file"},
        {{NAMESAKE, .join = {true, .is_committed = true}},     "hold: it is a committed text of a deleted file"},
        {{NAMESAKE, .join = {true, .shared_text_wins = true}}, "hold: another replica has deleted a file of that name"},
        {{NAMESAKE, .earlier_edits = 5, .git = {ST_GIT_BACK, .is_unedited = true}}, "hold: Git has put back a deleted file"},
        {{NAMESAKE, .earlier_edits = 5, .git = {ST_GIT_FORWARD, .is_unedited = true}},
                                                               "show: the records have all that Git has brought"},
        /* This replica has deleted it so many minutes ago. */
        {{DELETED_HERE(59), .earlier_edits = 5},               "create: it only has the name of a deleted file"},
        {{DELETED_HERE(61), .earlier_edits = 5},               "hold: a deleted file is back with its old time"},
        {{DELETED_HERE(1), .earlier_edits = 4},                "hold: a deleted file is back with its old time"},
        /* This replica had not heard of the deletion. */
        {{EDITED, .shared = ST_SHARED_DELETED},                FROM_SHOWN},
    };
    CHECK_ROWS(rows);
}

static void test_missing_files(void **state)
{
    (void)state;
    static const struct decision_row rows[] = {
        {{SHOWN("a\n"), .disk = ST_DISK_VANISHED},             "delete: it has left a tracked directory"},
        {{SHOWN("a\n"), .disk = ST_DISK_VANISHED, .git.is_sparse = true}, "ask: Git's sparse checkout leaves them out"},
        {{SHOWN("a\n"), .disk = ST_DISK_VANISHED, .shared = ST_SHARED_DELETED}, "forget: no replica has it"},
        {{SHOWN("a\n"), .disk = ST_DISK_MISSING, .request = ST_REQUEST_RESTORE}, "show: the operator wants it back"},
        {{.scope = ST_SCOPE_PATTERN, .disk = ST_DISK_MISSING, .past = ST_PAST_UNLISTED}, "show: it is new here"},
        {{.scope = ST_SCOPE_DIRECTORY, .disk = ST_DISK_MISSING, .git.was_deleted = true}, "ask: another replica has only their committed text"},
        {{.scope = ST_SCOPE_PATTERN, .disk = ST_DISK_MISSING, .has_shown = true}, "leave: it is missing only here"},
    };
    CHECK_ROWS(rows);
}

static void test_marks(void **state)
{
    (void)state;
#define MARK(k, name, read, ...) {{(k), name, .time_ms = NOW_MS}, true, .shown.edits = (read), __VA_ARGS__}
    static const struct st_mark_facts
        written[] = {MARK(ST_MARK_READ, "bob", 3), MARK(ST_MARK_WHOLE, "bob", 5)},
        patched[] = {MARK(ST_MARK_PATCH, "bob", 4, .distance = 9)},
        own[]     = {MARK(ST_MARK_SEEN, "ann", 3, .distance = 9)},
        used[]    = {MARK(ST_MARK_USED, "ann", 3)},
        others[]  = {MARK(ST_MARK_SEEN, "bob", 2, .distance = 4), MARK(ST_MARK_SEEN, "cid", 3, .distance = 1)};
#define WITH(list) .marks = (list), .mark_count = sizeof(list) / sizeof *(list), .shown_distance = 2
    static const struct decision_row rows[] = {
        {{EDITED, WITH(written)}, "record from a marked text (edit 3): a hook saw what its writer read"},
        {{EDITED, WITH(patched)}, "record from a marked text (edit 5): a hook announced a patch"},
        {{EDITED, WITH(own)},     "record from a marked text (edit 3): its writer marked a read"},
        {{EDITED, WITH(others)},  "record from a marked text (edit 3): the save is closest to a marked read"},
        {{EDITED, WITH(used)},    FROM_SHOWN},
    };
    CHECK_ROWS(rows);
}

/* The first file is judged while others vanish from its directory of 19. */
static void test_mass_deletions(void **state)
{
    (void)state;
    static const char anew[] = "hold: it was written anew while most files are missing";
    static const struct {
        struct st_file_facts file;
        size_t vanished;
        bool awaits_answer;
        const char *order;
    } rows[] = {
        {{SHOWN("a\n"), .disk = ST_DISK_VANISHED},                  8,  false, "delete: it has left a tracked directory"},
        {{SHOWN("a\n"), .disk = ST_DISK_VANISHED},                  9,  false, "ask: that is over half of its files"},
        {{SHOWN("# M\na\n"), SAVED("# M\nblank\n")},                10, false, anew},
        {{SHOWN("# M\na\n"), SAVED("# M\nblank\n")},                9,  false, FROM_SHOWN},
        {{EDITED},                                                  10, false, FROM_SHOWN},
        {{EDITED, .past = ST_PAST_MISSING},                         0,  true,  anew},
        {{SHOWN("a\n"), SAVED("a\nb\n"), .past = ST_PAST_MISSING},  0,  true,  FROM_SHOWN},
        {{SHOWN("a\n"), SAVED("x\n"), .hold = ST_PROBLEM_REWRITTEN}, 0, true,  anew},
        {{SHOWN("a\n"), SAVED("x\n"), .hold = ST_PROBLEM_REWRITTEN}, 0, false, FROM_NONE},
        {{SHOWN("a\n"), SAVED("x\n")},                              0,  true,  FROM_SHOWN},
    };
    /* clang-format on */
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        const struct st_directory_facts notes = {"notes/", 19, rows[i].awaits_answer};
        struct st_file_facts files[FILES_MAX] = {rows[i].file};
        for (size_t k = 1; k <= rows[i].vanished; k++)
            files[k] = (struct st_file_facts){SHOWN("day\n"), .disk = ST_DISK_VANISHED};
        for (size_t k = 0; k <= rows[i].vanished; k++)
            complete(&files[k], k);
        check((struct st_update_facts){files, rows[i].vanished + 1, &notes, .directory_count = 1},
              rows[i].order);
    }
}

static void test_moves(void **state)
{
    (void)state;
    struct st_file_facts rotation[] = {{SHOWN("1\n2\n3\n"), SAVED("4\n")},
                                       {SHOWN("1\n"), SAVED("1\n2\n")}};
    complete(&rotation[0], 0);
    complete(&rotation[1], 0);
    assert_string_equal(check((struct st_update_facts){rotation, .file_count = 2}, FROM_SHOWN),
                        "2\n");

    /* A renamed file keeps its time, and may get a name that it had before. */
    struct st_file_facts renaming[] = {{NAMESAKE, .earlier_edits = 5, .has_old_mtime = true},
                                       {SHOWN("x\n"), .disk = ST_DISK_VANISHED}};
    complete(&renaming[0], 0);
    complete(&renaming[1], 0);
    check((struct st_update_facts){renaming, .file_count = 2},
          "create: it only has the name of a deleted file");
}

/* The first file is judged while another one is back from a backup. */
static void test_beside_a_backup(void **state)
{
    (void)state;
    static const char held[] = "hold: it lacks lines, and others are back from a backup";
    static const struct decision_row rows[] = {
        {{SHOWN("newer\n"), .disk = ST_DISK_VANISHED}, "ask: other files are back from a backup"},
        {{SHOWN("a\nb\n"), SAVED("a\n"), .has_old_mtime = true}, held},
        {{SHOWN("a\nb\n"), SAVED("a\nedited since\n")}, held},
        {{SHOWN("a\n"), SAVED("a\nb\n"), .has_old_mtime = true}, FROM_SHOWN},
    };
    const struct st_directory_facts notes = {"notes/", .file_count = 20};
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        struct st_file_facts files[] = {rows[i].file,
                                        {EDITED, .earlier_edits = 2, .has_old_mtime = true}};
        complete(&files[0], 0);
        complete(&files[1], 0);
        check((struct st_update_facts){files, 2, &notes, .directory_count = 1}, rows[i].order);
    }
}

static void test_under_a_lock(void **state)
{
    (void)state;
    static const char deleted[] = "delete: the holder of a lock or key has removed it";
    static const char restored[] = "hold: an earlier text is back with its old time";
    /* clang-format off */
    static const struct {
        struct st_file_facts file;
        uint64_t meant_ms;
        bool has_files_left;
        const char *order;
    } rows[] = {
        {{EDITED, .earlier_edits = 2, .has_old_mtime = true},      NOW_MS - 1,    true,  FROM_SHOWN},
        {{EDITED, .earlier_edits = 2, .has_old_mtime = true},      NOW_MS + 1000, true,  restored},
        {{SHOWN("# M\na\n"), SAVED("# M\nblank\n")},               NOW_MS - 1,    true,  FROM_SHOWN},
        {{SHOWN("a\n"), .disk = ST_DISK_VANISHED},                 NOW_MS - 1,    true,  deleted},
        {{SHOWN("a\n"), .disk = ST_DISK_VANISHED, .held_move = "x"}, NOW_MS - 1,  true,  deleted},
        {{SHOWN("a\n"), .disk = ST_DISK_VANISHED},                 NOW_MS - 1,    false, "ask: that is over half of its files"},
        {{SHOWN("a\n"), SAVED(CONFLICT)},                          NOW_MS - 1,    true,  "hold: it has new conflict markers"},
        {{BY_GIT(BACK, "a\n"), SAVED("a\n"), .git.is_unedited = true}, NOW_MS - 1, true, "hold: Git has put back another text"},
    };
    /* clang-format on */
    const struct st_directory_facts notes = {"notes/", .file_count = 13};
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        struct st_file_facts files[12] = {rows[i].file};
        for (size_t k = 1; k < 12; k++)
            files[k] = (struct st_file_facts){SHOWN("mail\n"), .disk = ST_DISK_VANISHED};
        for (size_t k = 0; k < 12; k++)
            complete(&files[k], k);
        check((struct st_update_facts){files, 12, &notes, .directory_count = 1,
                                       .meant_ms = rows[i].meant_ms,
                                       .has_files_left = rows[i].has_files_left},
              rows[i].order);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_saves),           cmocka_unit_test(test_crashes),
        cmocka_unit_test(test_no_edits),        cmocka_unit_test(test_git),
        cmocka_unit_test(test_joins),           cmocka_unit_test(test_namesakes),
        cmocka_unit_test(test_missing_files),   cmocka_unit_test(test_marks),
        cmocka_unit_test(test_mass_deletions),  cmocka_unit_test(test_moves),
        cmocka_unit_test(test_beside_a_backup), cmocka_unit_test(test_open_files),
        cmocka_unit_test(test_under_a_lock),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
