/*
 * program-v6.c - uses what version 0.6.0 adds to strata.h. check-api.sh runs it in an empty Git work tree.
 * It never changes: a change that breaks it breaks the programs of users.
 */
#undef NDEBUG
#include <assert.h>
#include <stdio.h>
#include <strata.h>
#include <string.h>

#define OK(call)   assert((call) == STRATA_OK)
#define SAME(a, b) assert(strcmp(a, b) == 0)
#define COMMIT     "0123456789012345678901234567890123456789"

static_assert(STRATA_BYPASS_UNCHECKED == 0 && STRATA_BYPASS_PASSES == 1 &&
                  STRATA_BYPASS_FAILS == 2 && STRATA_BYPASS_NO_CHECK == 3,
              "checks of a bypass");
static_assert(STRATA_STAGE_WAITING == 0 && STRATA_STAGE_DEFERRED == 1 && STRATA_STAGE_READY == 2 &&
                  STRATA_STAGE_CLAIMED == 3 && STRATA_STAGE_DUPLICATE == 4 &&
                  STRATA_STAGE_HELD == 5 && STRATA_STAGE_ASKING == 6 &&
                  STRATA_STAGE_RECURRING == 7 && STRATA_STAGE_REVIEW == 8 &&
                  STRATA_STAGE_LANDING == 9 && STRATA_STAGE_DONE == 10 &&
                  STRATA_STAGE_FAILED == 11 && STRATA_STAGE_CANCELLED == 12 &&
                  STRATA_STAGE_UNKNOWN == 13,
              "stages");

static enum strata_stage stage_of(strata *s, const char *id)
{
    strata_task task;
    OK(strata_task_get(s, id, &task));
    return strata_task_stage(&task);
}

static void use_stages(strata *s)
{
    char id[STRATA_TASK_SIZE];
    strata_task_new added = {.size = sizeof added, .title = "t"};
    OK(strata_task_add(s, &added, 0, id, NULL));
    SAME(strata_stage_word(stage_of(s, id)), "ready");

    strata_task_change change = strata_task_no_change();
    change.state = "deferred";
    OK(strata_task_update(s, id, &change, 0));
    assert(stage_of(s, id) == STRATA_STAGE_HELD);
}

static int count_setup(void *count, const char *channel, const char *task,
                       const strata_landing_settings *settings)
{
    SAME(channel, "");
    SAME(task, "");
    SAME(settings->setup, "npm ci");
    ++*(int *)count;
    return 0;
}

static void use_settings(strata *s)
{
    strata_landing_change change = {.size = sizeof change,
                                    .check = "npm test",
                                    .setup = "npm ci",
                                    .setup_when = "package-lock.json",
                                    .folder = "web",
                                    .message = "feat: {title}"};
    OK(strata_landing_rule_set(s, &change));

    strata_landing_settings settings = {.size = sizeof settings};
    OK(strata_landing_settings_get(s, NULL, &settings));
    SAME(settings.rule.check, "npm test");
    SAME(settings.setup_when, "package-lock.json");
    SAME(settings.folder, "web");
    SAME(settings.message, "feat: {title}");

    /* A program that was compiled for 0.6.0 has its own data behind `open_requests`. */
    strata_landing_settings room[2] = {
        {.size = offsetof(strata_landing_settings, open_requests) + sizeof(uint64_t)}};
    char *behind = (char *)room + room->size;
    strcpy(behind, "untouched");
    OK(strata_landing_settings_get(s, NULL, room));
    SAME(room->folder, "web");
    SAME(behind, "untouched");

    int count = 0;
    OK(strata_landing_settings_each(s, count_setup, &count));
    assert(count == 1);
}

static void use_checked_end(strata *s)
{
    char id[STRATA_TASK_SIZE];
    strata_task_new added = {.size = sizeof added, .title = "checked"};
    OK(strata_task_add(s, &added, 0, id, NULL));
    assert(strata_landing_end_checked(s, id, 1, NULL, NULL) == STRATA_CONFLICT);
    OK(strata_landing_note_move(s, id));

    SAME(STRATA_LANDING_BASES, "work_bases");
    SAME(STRATA_LANDING_AS_ONE, "as_one");
}

static int count_bypass(void *count, const strata_landing_bypass *bypass)
{
    SAME(bypass->target, "main");
    assert(bypass->check == STRATA_BYPASS_FAILS);
    ++*(int *)count;
    return 0;
}

static void use_bypasses(strata *s)
{
    char id[STRATA_TASK_SIZE];
    strata_task_new added = {.size = sizeof added, .title = "moved main"};
    OK(strata_task_add(s, &added, 0, id, NULL));
    assert(strata_landing_waive(s, id) == STRATA_CONFLICT);

    strata_landing_bypass bypass = {.size = sizeof bypass,
                                    .task = id,
                                    .agent = "bob",
                                    .target = "main",
                                    .commits = COMMIT " a subject\n",
                                    .commit = COMMIT,
                                    .check = STRATA_BYPASS_FAILS};
    OK(strata_landing_bypass_open(s, &bypass));

    int count = 0;
    OK(strata_landing_bypass_each(s, count_bypass, &count));
    assert(count == 1);

    bool was_open = false;
    OK(strata_landing_bypass_close(s, id, &was_open));
    assert(was_open);
}

static int count_file(void *count, const strata_uncommitted *file)
{
    SAME(file->path, "new");
    assert(!file->is_staged && !file->is_in_conflict && !file->is_recorded);
    ++*(int *)count;
    return 0;
}

static void use_readers(strata *s)
{
    uint64_t landing = 1;
    OK(strata_landing_count(s, &landing));
    assert(landing == 0);

    const char *end;
    bool is_group = true;
    OK(strata_task_end_get(s, "1", &end, &is_group));
    SAME(end, "");
    assert(!is_group);

    FILE *file = fopen("new", "w");
    assert(file != NULL && fclose(file) == 0);
    int count = 0;
    OK(strata_uncommitted_each(s, count_file, &count));
    assert(count == 1);
}

static void use_person(strata *s)
{
    strata_op op = {
        .kind = STRATA_SET, .entity = "api", .attribute = "port", .value = "1", .value_size = 1};
    OK(strata_person_check(s, &op));
    assert(!strata_person_asks(s, true));
    assert(strata_person_asks(s, false));
}

static int read_halt(void *read, const strata_landing_halt *halt)
{
    SAME(halt->target, "origin/main");
    strata_landing_halt *flags = read;
    flags->push_refused = halt->push_refused;
    flags->fetch_failed = halt->fetch_failed;
    return 0;
}

static void use_halt(strata *s, bool push_refused, bool fetch_failed)
{
    strata_landing_halt halt = {.size = sizeof halt,
                                .target = "origin/main",
                                .kind = STRATA_HOLD_CANNOT,
                                .text = "Git fails",
                                .push_refused = push_refused,
                                .fetch_failed = fetch_failed};
    OK(strata_landing_hold(s, &halt));

    strata_landing_halt read = {.push_refused = !push_refused, .fetch_failed = !fetch_failed};
    OK(strata_landing_hold_each(s, read_halt, &read));
    assert(read.push_refused == push_refused && read.fetch_failed == fetch_failed);
    OK(strata_landing_resume(s, "origin/main"));
}

int main(void)
{
    strata *s;
    strata_error error;
    strata_init_result made;
    OK(strata_init(".", &(strata_init_options){.size = sizeof(strata_init_options)}, &made,
                   &error));
    OK(strata_open(".", &(strata_options){.size = sizeof(strata_options), .agent = "ann"}, &s,
                   &error));
    use_stages(s);
    use_settings(s);
    use_checked_end(s);
    use_bypasses(s);
    use_readers(s);
    use_person(s);
    use_halt(s, true, false);
    use_halt(s, false, true);
    use_halt(s, false, false);
    strata_close(s);
    return 0;
}
