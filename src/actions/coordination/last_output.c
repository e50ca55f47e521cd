/* last_output.c - what the command of a task or of an operation printed last. */
#include "actions/coordination/ledger_actions.h"

#include "actions/coordination/kept_attempts.h"
#include "actions/output/evidence.h"

#include <inttypes.h>

static const struct param param_worked_task = {
    .name = "task",
    .placeholder = "TASK",
    .type = PARAM_TASK,
};

/* JSON has only valid text, but a file or a pipe gets the bytes as they were. So each form has a
 * read of its own. */
static int answer_output(struct action_call *call, int kind, const char *name)
{
    if (call->out == NULL) {
        (void)action_result(call, json_object());
        return out_add_output(call->s, kind, name, call->result);
    }

    strata_output output;
    int code = strata_output_read(call->s, kind, name, &output);
    if (code != STRATA_OK)
        return code;

    const char *wrapper = kind == STRATA_OUTPUT_TASK ? "work" : "once";
    if (output.total == 0)
        action_note(call,
                    "this replica has no output of %s; it keeps only the output of what `strata "
                    "%s` runs here",
                    name, wrapper);
    else if (output.total > output.size)
        action_note(call, "these are the last %zu of %" PRIu64 " bytes", output.size, output.total);
    action_show_notes(call);

    if (call->caller.at_terminal)
        ledger_put_output(call->out, (struct st_str){output.text, output.size});
    else
        (void)fwrite(output.text, 1, output.size, call->out);
    return STRATA_OK;
}

static int task_output(struct action_call *call)
{
    const char *name = action_text(call, &param_worked_task);
    bool lists = action_given(call, &param_attempt_list);
    if (name == NULL && lists)
        return kept_attempts_list(call, NULL);
    if (name == NULL)
        return action_refuse(call, STRATA_USAGE, "see: strata help output", "output needs TASK");

    strata_task task;
    int code = strata_task_get(call->s, name, &task);
    if (code != STRATA_OK)
        return code;

    const char *id = action_format(call, "%s", task.id);
    if (lists)
        return kept_attempts_list(call, id);
    if (kept_attempt_is_wanted(call))
        return kept_attempt_answer(call, id);
    return answer_output(call, STRATA_OUTPUT_TASK, id);
}

static int op_output(struct action_call *call)
{
    const char *key = action_text(call, &param_op_key);
    strata_operation operation;
    int code = strata_op_get(call->s, key, &operation);
    if (code != STRATA_OK)
        return code;
    return answer_output(call, STRATA_OUTPUT_OPERATION, key);
}

#define DETAILS                                                                                    \
    "Prints the last 64 KB of standard output and standard error, together. This works while the " \
    "command runs, and after a failure, a timeout or a kill. The output stays on the replica "     \
    "where "                                                                                       \
    "the command ran. On a terminal, Strata spells out control characters."

const struct action last_output_actions[] = {
    {
        .name = "output",
        .params = {&param_worked_task, &param_attempt_list, &param_attempt, &param_attempt_raw,
                   &param_attempt_check, &param_attempt_from},
        .offered = TO_CLI | TO_PAGE,
        .reads = true,
        .run = task_output,
        .summary = "show a task's last output, or an attempt's transcript",
        .details = DETAILS
        "\n\nWith --attempt, it prints the prompt, what the agent said and ran, the "
        "output of the check, and the command that resumes the conversation. Of a long "
        "transcript, the first 4 MB and at least the last 4 MB are kept. Attempts stay on "
        "the machine where they ran, for 30 days and up to 1 GB in all.",
        .examples = {{"strata output 12 | tail", "why did it fail?"},
                     {"strata output 12 --attempts", "why did it take three?"},
                     {"strata output 12 --attempt 1", "what did the first agent do?"}},
    },
    {
        .name = "op output",
        .params = {&param_op_key},
        .offered = TO_CLI | TO_PAGE,
        .reads = true,
        .run = op_output,
        .summary = "show what an operation printed last",
        .details = DETAILS,
        .examples = {{"strata op output deploy-42", "how far did it get?"}},
    },
    {0},
};
