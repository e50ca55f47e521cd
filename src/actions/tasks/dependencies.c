/* dependencies.c - the actions dep add and dep remove. */
#include "actions/tasks/task_answers.h"

enum dependency_kind { KIND_BLOCKS, KIND_PARENT };

static const struct param param_other = {
    .name = "on",
    .placeholder = "M",
    .type = PARAM_TASK,
    .traits = PARAM_REQUIRED,
};
static const struct param param_kind = {
    .name = "kind",
    .option = "--kind",
    .placeholder = "blocks|parent",
    .help = "blocks (default): N waits for M; parent: N is a subtask of M",
    .type = PARAM_CHOICE,
};

static bool is_about_parent(const struct action_call *call)
{
    return action_number(call, &param_kind, KIND_BLOCKS) == KIND_PARENT;
}

static int set_parent(struct action_call *call, const char *parent, const char *said)
{
    strata_task_change change = strata_task_no_change();
    change.parent = parent;

    const char *id = action_text(call, &param_task);
    int code = strata_task_update(call->s, id, &change, action_write_flags(call));
    return task_answer_changed(call, code, said);
}

static int remove_parent(struct action_call *call)
{
    const char *parent = action_text(call, &param_other);
    strata_task t;
    int code = strata_task_get(call->s, action_text(call, &param_task), &t);
    if (code != STRATA_OK)
        return code;
    if (strcmp(t.parent, parent) != 0)
        return action_refuse(call, STRATA_NOT_FOUND, NULL, "%s is not a subtask of %s", t.id,
                             parent);

    return set_parent(call, "", action_format(call, "is no longer a subtask of %s", parent));
}

/* The change is recorded even if its effects cannot be read. Then the answer leaves them out. */
static void read_effects(struct action_call *call, const char *id)
{
    strata_task_details details = {.size = sizeof details};
    if (strata_task_describe(call->s, id, STRATA_DETAILS_EFFECTS, &details) == STRATA_OK)
        task_answer_of(call)->details = details;
}

static int change_dependency(struct action_call *call, bool remove)
{
    const char *id = action_text(call, &param_task);
    const char *other = action_text(call, &param_other);
    bool changed = false;
    int code = strata_task_depend(call->s, id, other, remove, &changed);
    if (code != STRATA_OK)
        return code;
    if (call->out == NULL)
        return action_pack(call, "{s:o,s:o,s:b}", "seq", out_json_task_name(id), "on",
                           out_json_task_name(other), "changed", changed);

    const char *verb = remove ? "no longer waits for" : "waits for";
    const char *remark = changed ? "" : " (as before)";
    task_answer_of(call)->said = action_format(call, "%s %s%s", verb, other, remark);
    if (remove && changed)
        read_effects(call, id);
    return STRATA_OK;
}

static int dep_add(struct action_call *call)
{
    if (!is_about_parent(call))
        return change_dependency(call, false);

    const char *parent = action_text(call, &param_other);
    return set_parent(call, parent, action_format(call, "is a subtask of %s", parent));
}

static int dep_remove(struct action_call *call)
{
    return is_about_parent(call) ? remove_parent(call) : change_dependency(call, true);
}

static void dep_text(struct action_call *call, FILE *f)
{
    if (is_about_parent(call)) {
        task_changed_text(call, f);
        return;
    }

    const struct task_answer *answer = call->shown;
    action_say_done(call, NULL, "%s %s", action_text(call, &param_task), answer->said);

    const strata_task_details *details = &answer->details;
    bool was_read = details->size != 0;
    if (was_read && strata_task_stage(&details->task) == STRATA_STAGE_READY)
        action_say_done(call, NULL, "%s is ready now", details->task.id);
    else if (details->effect_count > 0)
        action_say_done(call, NULL, "%s", out_effects(details).text);
}

const struct action dependency_actions[] = {
    {
        .name = "dep add",
        .params = {&param_task, &param_other, &param_kind},
        .offered = TO_CLI | TO_PAGE | TO_HTTP,
        .needs = RIGHT_TASKS,
        .run = dep_add,
        .text = dep_text,
        .summary = "make task N wait for task M",
        .details =
            "If M already waits for N, Strata refuses and prints the cycle. With --kind parent, "
            "N becomes a subtask of M.",
        .examples = {{"strata dep add 143 141", "143 is not ready before 141 is done"}},
    },
    {
        .name = "dep remove",
        .params = {&param_task, &param_other, &param_kind},
        .offered = TO_CLI | TO_PAGE | TO_HTTP,
        .needs = RIGHT_TASKS,
        .run = dep_remove,
        .text = dep_text,
        .summary = "stop task N from waiting for task M",
        .examples = {{"strata dep remove 143 141", "143 no longer waits for 141"}},
    },
    {0},
};
