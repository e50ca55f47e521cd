/*
 * program-v5.c - uses what version 0.5.0 adds to strata.h. check-api.sh runs it in an empty Git work tree.
 * It never changes: a change that breaks it breaks the programs of users.
 */
#undef NDEBUG
#include <assert.h>
#include <strata.h>
#include <string.h>

#define OK(call)   assert((call) == STRATA_OK)
#define SAME(a, b) assert(strcmp(a, b) == 0)

static_assert(STRATA_FIELD_TEXT == 0 && STRATA_FIELD_NAME == 1 && STRATA_FIELD_AGENT == 2 &&
                  STRATA_FIELD_TASK == 3 && STRATA_FIELD_NUMBER == 4 &&
                  STRATA_FIELD_DURATION == 5 && STRATA_FIELD_TIME == 6 && STRATA_FIELD_FLAG == 7 &&
                  STRATA_FIELD_YES_NO == 8,
              "types of fields");
static_assert(STRATA_FIELD_ON_ADD == 1 && STRATA_FIELD_ON_UPDATE == 2 && STRATA_FIELD_RULE == 4 &&
                  STRATA_FIELD_PLAIN == 8 && STRATA_FIELD_LARGE == 16 && STRATA_FIELD_LIST == 32 &&
                  STRATA_FIELD_INTERNAL == 64 && STRATA_FIELD_IN_VIEWS == 128 &&
                  STRATA_FIELD_ESSENTIAL == 256 && STRATA_FIELD_OF_MESSAGE == 512,
              "flags of fields");
static_assert(sizeof(strata_field_value) == 2 * sizeof(char *), "callers allocate it");

static void use_fields(strata *s)
{
    const strata_task_field *field = strata_task_field_named("attempts");
    assert(field->type == STRATA_FIELD_NUMBER && field->min == 1 && field->max >= 1000000);
    assert(field->help != NULL && field->phrase != NULL && field->phrase_removed != NULL);
    assert(strata_task_field_at(0)->name != NULL);

    char id[STRATA_TASK_SIZE];
    const strata_field_value attempts = {"attempts", "3"};
    strata_task_new added = {
        .size = sizeof added, .title = "t", .values = &attempts, .value_count = 1};
    OK(strata_task_add(s, &added, 0, id, NULL));
    OK(strata_rules_write(s, "build", &attempts, 1));

    strata_task_change change = strata_task_no_change();
    change.state = "done";
    OK(strata_task_update(s, id, &change, 0));

    change = strata_task_no_change();
    change.reopen = true;
    change.comment = "once more";
    change.values = &(strata_field_value){"agent", "bob"};
    change.value_count = 1;
    OK(strata_task_update(s, id, &change, 0));

    strata_task task;
    OK(strata_task_get(s, id, &task));
    SAME(task.state, "ready");
    SAME(task.agent, "bob");
    SAME(strata_task_value(&task, "attempts"), "3");
}

static void use_epochs(strata *s)
{
    strata_epochs epochs;
    bool low = true;
    OK(strata_epochs_fold(s));
    OK(strata_epochs_run_low(s, &low, &epochs));
    SAME(low ? epochs.text : "", "");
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
    use_fields(s);
    use_epochs(s);
    strata_close(s);
    return 0;
}
