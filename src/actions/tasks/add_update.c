/* add_update.c - the actions that write the fields of a task: add and update. */
#include "actions/tasks/field_params.h"
#include "actions/tasks/job_limits.h"
#include "actions/tasks/task_answers.h"
#include "api/internal/file_history.h"
#include "base/util/text_scan.h"

#include "actions/output/job_instructions.h"
#include "actions/output/recurring_output.h"
#include "engine/causal/task.h"

static const struct param param_new_title = {
    .name = "title",
    .placeholder = "TITLE",
    .type = PARAM_TEXT,
    .traits = PARAM_REQUIRED,
};
static const struct param param_title = {
    .name = "title",
    .option = "--title",
    .placeholder = "TEXT",
    .help = "the new title",
    .type = PARAM_TEXT,
};
static const struct param param_depends = {
    .name = "after",
    .option = "--after",
    .placeholder = "N",
    .help = "wait until task N is done; for several, write 141,142 or repeat the option",
    .type = PARAM_WORD,
    .traits = PARAM_LIST | PARAM_NAMES_TASK,
};
static const struct param param_priority = {
    .name = "priority",
    .option = "--priority",
    .letter = 'p',
    .placeholder = "0|1|2|3|4",
    .help = "0 is the most urgent; default: 2",
    .type = PARAM_PRIORITY,
    .max = ST_PRIORITY_MAX,
};
static const struct param param_not_before = {
    .name = "not_before",
    .option = "--not-before",
    .placeholder = "T",
    .help = "not ready before T: 2026-11-23T10:00:00Z, or a delay such as 2h",
    .type = PARAM_FUTURE,
};
static const struct param param_task_data = {
    .name = "data",
    .option = "--data",
    .placeholder = "TEXT",
    .help = "attached data; accepts `-` and @FILE",
    .type = PARAM_TEXT,
};
static const struct param param_task_key = {
    .name = "key",
    .option = "--key",
    .letter = 'k',
    .placeholder = "KEY",
    .help = "your own name for the task; a second add with this key prints the first task's number",
    .type = PARAM_WORD,
    .traits = PARAM_NAMES_TASK_KEY,
};
static const struct param param_state = {
    .name = "state",
    .option = "--state",
    .placeholder = "STATE",
    .help = "open, done, failed or cancelled; another word, such as blocked, puts the task on "
            "hold, so that no agent gets it",
    .type = PARAM_WORD,
};
static const struct param param_reopen = {
    .name = "reopen",
    .option = "--reopen",
    .help = "reopen a finished task",
    .type = PARAM_FLAG,
};
static const struct param param_group = {
    .name = "group",
    .option = "--group",
    .help = "a group: no agent gets it, and it is done when its subtasks are",
    .type = PARAM_FLAG,
};
static const struct param param_no_group = {
    .name = "no_group",
    .option = "--no-group",
    .help = "make a group an ordinary task again",
    .type = PARAM_FLAG,
};
static const struct param param_start_now = {
    .name = "start_now",
    .option = "--start-now",
    .help = "start an occurrence of this recurring task now; prints its name",
    .type = PARAM_FLAG,
};

/* With most commands, `--agent` names the caller. So whoever gives it here may not know that it
 * has assigned the task. */
static void note_assignment(struct action_call *call, const char *id)
{
    const char *agent = action_text(call, &param_task_for_agent);
    if (agent == NULL || agent[0] == '\0' || action_given(call, &param_task_for))
        return;

    action_note(call,
                "%s is assigned to %s: after `%s`, --agent means --for; to give your own name, put "
                "--agent before the command",
                id, say_shown(agent).text, call->action->name);
}

/* --- add -------------------------------------------------------------------------------------- */

struct awaited_ids {
    const char *ids[STRATA_AFTER_MAX];
    size_t count;
};

static int add_dependency(struct action_call *call, struct awaited_ids *after, const char *id)
{
    if (after->count < STRATA_AFTER_MAX) {
        after->ids[after->count++] = id;
        return STRATA_OK;
    }

    action_refuse(call, STRATA_LIMIT, "nothing was recorded; `strata dep add` adds more",
                  "%s names more than %d tasks", action_label(call, &param_depends),
                  STRATA_AFTER_MAX);
    return action_recommend(call, "dep add");
}

/* "141,142" */
static int add_typed_dependencies(struct action_call *call, struct awaited_ids *after,
                                  const char *typed)
{
    char *rest = action_format(call, "%s", typed);
    int code = STRATA_OK;
    while (rest != NULL && code == STRATA_OK) {
        const char *id = strsep(&rest, ", ");
        if (id[0] != '\0')
            code = add_dependency(call, after, id);
    }
    return code;
}

/* A tool gives an array, and a key in it may contain a comma. So only typed words are split. */
static int read_dependencies(struct action_call *call, struct awaited_ids *after)
{
    int code = STRATA_OK;
    after->count = 0;
    for (const char *const *word = action_list(call, &param_depends);
         *word != NULL && code == STRATA_OK; word++) {
        if (call->caller.interface == OUT_TOOLS)
            code = add_dependency(call, after, *word);
        else
            code = add_typed_dependencies(call, after, *word);
    }
    return code;
}

static bool sets_times(const struct field_values *values)
{
    for (size_t i = 0; i < values->count; i++)
        if (strcmp(values->items[i].name, "every") == 0)
            return values->items[i].text[0] != '\0';
    return false;
}

static void note_next_times(struct action_call *call, const strata_task *t)
{
    struct out_sentence times = out_next_times(t);
    if (times.text[0] != '\0')
        action_note(call, "next times: %s", times.text);
}

static int answer_new_rule(struct action_call *call, const char *id, bool existed)
{
    strata_task t;
    call->wrote = true;
    if (strata_recurring_get(call->s, id, &t) != STRATA_OK)
        return action_fail_after_write(call);

    if (existed)
        action_note(call, "a task with the key %s already exists, and keeps its own schedule",
                    action_text(call, &param_task_key));
    note_next_times(call, &t);
    if (call->out != NULL)
        return STRATA_OK;
    return action_pack(call, "{s:o,s:b,s:o}", "seq", out_json_task_name(id), "existed", existed,
                       "recurring", out_json_recurrence(&t, false));
}

/* `git add FILE` is a habit. The task stays, since a title may well be a file's name. */
static void note_file_as_title(struct action_call *call, const char *id)
{
    const char *title = action_text(call, &param_new_title);
    if (title == NULL || call->caller.secret != NULL ||
        st_path_on_disk(call->caller.dir, title) == ST_DISK_NOTHING)
        return;

    ST_AUTO(st_buf_release) struct st_buf word = st_buf_new();
    out_add_shell_word(&word, title);
    action_note(call,
                "this added a task; to share %s, run `strata track %s` and `strata cancel %s`",
                title, st_buf_text(&word), id);
}

static int add(struct action_call *call)
{
    struct awaited_ids after;
    struct field_values values;
    int code = read_dependencies(call, &after);
    if (code == STRATA_OK)
        code = field_values_read(call, STRATA_FIELD_ON_ADD, &values);
    if (code != STRATA_OK)
        return code;

    strata_task_new task = {
        .size = sizeof task,
        .agent = task_assignee(call),
        .priority = STRATA_PRIORITY_NONE,
        .after = after.ids,
        .after_count = after.count,
        .values = values.items,
        .value_count = values.count,
    };
    char *id = action_memory(call, STRATA_TASK_SIZE);
    bool existed = false;
    code = job_add_task(call, &task, id, &existed);
    if (code != STRATA_OK)
        return code;

    call->shown = id;
    if (!existed)
        note_assignment(call, id);
    if (sets_times(&values))
        return answer_new_rule(call, id, existed);
    if (call->out == NULL)
        return action_pack(call, "{s:o,s:b}", "seq", out_json_task_name(id), "existed", existed);

    if (existed)
        action_note(call, "a task with the key %s already exists",
                    action_text(call, &param_task_key));
    else
        note_file_as_title(call, id);
    return STRATA_OK;
}

static void add_text(struct action_call *call, FILE *f)
{
    const char *id = call->shown;
    (void)fputs(id, f);
    (void)fputc('\n', f);
}

/* --- update ----------------------------------------------------------------------------------- */

/* Any unknown state holds a task. Whoever gives one of these words means something else. */
static const struct {
    const char *word, *action, *option;
} mistaken_states[] = {
    {"closed", "done", ""},
    {"complete", "done", ""},
    {"completed", "done", ""},
    {"finished", "done", ""},
    {"resolved", "done", ""},
    {"started", "claim", ""},
    {"claimed", "claim", ""},
    {"in_progress", "claim", ""},
    {"in-progress", "claim", ""},
    {"ready", "update", " --state open"},
    {"todo", "update", " --state open"},
};

static int check_state(struct action_call *call)
{
    const char *state = action_text(call, &param_state);
    if (state == NULL)
        return STRATA_OK;

    for (size_t i = 0; i < sizeof mistaken_states / sizeof mistaken_states[0]; i++)
        if (strcmp(state, mistaken_states[i].word) == 0)
            return action_usage(call,
                                "--state %s would put the task on hold, so no agent would get it; "
                                "use: strata %s %s%s",
                                state, mistaken_states[i].action, action_text(call, &param_task),
                                mistaken_states[i].option);

    if (action_given(call, &param_reopen))
        return action_usage(call, "give either --reopen or --state");

    const char *meant = task_state_near(state);
    if (meant != NULL)
        action_warn(call, "`%s` is a custom state, which puts the task on hold; did you mean `%s`?",
                    say_shown(state).text, meant);
    return STRATA_OK;
}

static int start_now(struct action_call *call, const struct field_values *values)
{
    if (values->count > 0 || task_assignee(call) != NULL || action_given(call, &param_reopen))
        return action_usage(
            call,
            "--start-now cannot be combined with other changes; update the recurring task first");

    char *id = action_memory(call, STRATA_TASK_SIZE);
    bool existed = false;
    int code = strata_recurring_start(call->s, action_text(call, &param_task), id, &existed);
    if (code == STRATA_OK)
        code = task_describe_written(call, id, 0);
    if (code != STRATA_OK)
        return code;

    if (existed)
        action_note(call, "%s is not finished yet, so no other occurrence was started", id);
    if (call->out != NULL)
        return STRATA_OK;
    return action_result(call, out_json_task_changed(&task_answer_of(call)->details));
}

static int update(struct action_call *call)
{
    struct field_values values;
    int code = check_state(call);
    if (code == STRATA_OK)
        code = field_values_read(call, STRATA_FIELD_ON_UPDATE, &values);
    if (code != STRATA_OK)
        return code;

    bool starts_tasks = sets_times(&values) || action_given(call, &param_start_now);
    if (starts_tasks && job_additions_are_held(call->s, call->caller.agent))
        return action_refuse(call, STRATA_DENIED, "nothing was changed; add a task instead",
                             "under --hold-added, only an operator can start recurring tasks");
    if (action_given(call, &param_start_now))
        return start_now(call, &values);

    strata_task_change change = strata_task_no_change();
    change.agent = task_assignee(call);
    change.values = values.items;
    change.value_count = values.count;
    change.reopen = action_given(call, &param_reopen);
    change.unfinished = true;
    change.by_person = call->caller.person != NULL;

    const char *id = action_text(call, &param_task);
    code = strata_task_update(call->s, id, &change, action_write_flags(call));
    if (code == STRATA_OK)
        note_assignment(call, id);

    code = task_answer_changed(call, code, NULL);
    if (code == STRATA_OK)
        note_next_times(call, &task_answer_of(call)->details.task);
    return code;
}

const struct action add_update_actions[] = {
    {
        .name = "add",
        .params = {&param_new_title, &param_depends, &param_task_channel, &param_task_for_agent,
                   &param_priority, &param_not_before, &param_task_parent, &param_task_data,
                   &param_task_key, &param_task_for, &param_group},
        .more_params = field_params_of_add,
        .offered = TO_CLI | TO_MCP | TO_PAGE | TO_HTTP,
        .needs = RIGHT_TASKS,
        .run = add,
        .text = add_text,
        .summary = "add a task; prints its number",
        .details = "A task's number never changes. On every replica except the first, the number "
                   "ends with the replica's name: 143@pi-3f9a2c. If only one task matches, "
                   "143@pi is enough. With --every, the task is a rule: for each of its times, "
                   "agents get one occurrence of it.",
        .examples = {{"strata add \"build frontend\"", "143"},
                     {"strata add \"deploy\" --after 143 --for ann --review",
                      "ready for ann when 143 is done"},
                     {"strata add \"login\" --group --at-once 2", "add its subtasks with --parent"},
                     {"strata add \"brief\" --every \"0 7 * * *\" --late 2h",
                      "one task each morning"}},
    },
    {
        .name = "update",
        .params = {&param_task, &param_task_channel, &param_task_for_agent, &param_priority,
                   &param_not_before, &param_task_parent, &param_task_data, &param_state,
                   &param_title, &param_reopen, &param_task_for, &param_group, &param_no_group,
                   &param_start_now},
        .more_params = field_params_of_update,
        .offered = TO_CLI | TO_PAGE | TO_HTTP,
        .needs = RIGHT_TASKS,
        .who = WHO_DEPENDS,
        .run = update,
        .text = task_changed_text,
        .summary = "change a task",
        .details = "An empty text removes a value: --for \"\". 0 removes a rule. "
                   "--state paused pauses a recurring task, and --state open resumes it.",
        .examples = {{"strata update 143 --priority 0", "make it most urgent"},
                     {"strata update 143 --state blocked", "put it on hold until --state open"},
                     {"strata update 143 --reopen", "it was not done after all"}},
    },
    {0},
};
