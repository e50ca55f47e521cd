/*
 * program-v6.c - uses what version 0.6.0 adds to strata.h. check-api.sh runs it in an empty Git work tree.
 * It never changes: a change that breaks it breaks the programs of users.
 */
#undef NDEBUG
#include <assert.h>
#include <strata.h>
#include <string.h>

#define OK(call)   assert((call) == STRATA_OK)
#define SAME(a, b) assert(strcmp(a, b) == 0)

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

static void use_waiver(strata *s)
{
    char id[STRATA_TASK_SIZE];
    strata_task_new added = {.size = sizeof added, .title = "moved main"};
    OK(strata_task_add(s, &added, 0, id, NULL));
    assert(strata_landing_waive(s, id) == STRATA_CONFLICT);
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
}

static void use_person(strata *s)
{
    strata_op op = {
        .kind = STRATA_SET, .entity = "api", .attribute = "port", .value = "1", .value_size = 1};
    OK(strata_person_check(s, &op));
    assert(!strata_person_asks(s, true));
    assert(strata_person_asks(s, false));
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
    use_waiver(s);
    use_readers(s);
    use_person(s);
    strata_close(s);
    return 0;
}
