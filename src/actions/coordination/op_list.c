/* op_list.c - the actions that read once-only operations: `op list` and `op show`. */
#include "actions/coordination/ledger_actions.h"

#include "actions/output/evidence.h"
#include "api/internal/remote_ledger.h"

#include <inttypes.h>

/* Lines of output in `op show`: with the rest, they fit a screen. */
#define LINES_SHOWN 15

static const struct param param_after_key = {
    .name = "after",
    .option = "--after",
    .placeholder = "KEY",
    .help = "continue after this key",
    .type = PARAM_WORD,
};
/* In the order of STRATA_OP_PROPOSED and the states after it. */
static const struct param param_op_state = {
    .name = "state",
    .option = "--state",
    .placeholder = "proposed|granted|executing|committed|failed|expired|in_doubt",
    .help = "only operations in this state",
    .type = PARAM_CHOICE,
};
static const struct param param_of_task = {
    .name = "task",
    .option = "--task",
    .placeholder = "TASK",
    .help = "only the operations of this task",
    .type = PARAM_TASK,
    .traits = PARAM_NAMES_TASK,
};

/* --- op list ---------------------------------------------------------------------------------- */

/* STRATA_OP_UNKNOWN: any state. */
static int wanted_state(const struct action_call *call)
{
    if (!action_given(call, &param_op_state))
        return STRATA_OP_UNKNOWN;
    return STRATA_OP_PROPOSED + (int)action_number(call, &param_op_state, 0);
}

static int visit_operation(void *arg, const strata_operation *operation)
{
    struct action_call *call = arg;
    if (!action_list_next(call))
        return 1;
    if (call->out == NULL)
        return action_list_append(call, out_json_operation(operation));

    ledger_put_operation(call->out, operation);
    return 0;
}

/* The library does not filter the operations of a task, so this visitor does. */
static int visit_if_wanted(void *arg, const strata_operation *operation)
{
    struct action_call *call = arg;
    int state = wanted_state(call);
    const char *after = action_text(call, &param_after_key);

    bool state_fits = state == STRATA_OP_UNKNOWN || operation->state == state;
    bool key_fits = after == NULL || strcmp(operation->key, after) > 0;
    return state_fits && key_fits ? visit_operation(call, operation) : 0;
}

static int visit_operations(struct action_call *call)
{
    if (!action_given(call, &param_of_task))
        return strata_op_each(call->s, wanted_state(call), action_text(call, &param_after_key), 0,
                              visit_operation, call);

    strata_task task;
    int code = strata_task_get(call->s, action_text(call, &param_of_task), &task);
    if (code != STRATA_OK)
        return code;

    const char *id = action_format(call, "%s", task.id);
    return strata_op_each_of_task(call->s, id, visit_if_wanted, call);
}

static int op_list(struct action_call *call)
{
    int code = ledger_accept_known(call);
    if (code == STRATA_OK)
        code = visit_operations(call);

    /* A visitor must not call the library, so the descriptions come afterwards. */
    for (size_t i = 0; code == STRATA_OK && i < json_array_size(call->result); i++)
        code = out_add_description(call->s, json_array_get(call->result, i));

    if (call->more)
        action_note(call, "there are more: raise --limit, or give the last key to --after");
    return action_listed(call, code, NULL, "no operations");
}

/* --- op show ---------------------------------------------------------------------------------- */

static int op_show(struct action_call *call)
{
    const char *key = action_text(call, &param_op_key);
    json_auto_t *details = json_pack("{s:o}", "key", out_json_text(key, strlen(key)));
    (void)st_remote_ledger_refresh(call->s); /* ledger_accept_known() reports a failure */
    int code = out_add_description(call->s, details);
    if (code == STRATA_OK)
        code = out_add_output(call->s, STRATA_OUTPUT_OPERATION, key, details);
    if (code == STRATA_OK)
        code = ledger_accept_known(call);

    /* The texts of the operation are lent until the next call of the library, so it is read last. */
    strata_operation *operation = action_memory(call, sizeof *operation);
    if (code == STRATA_OK)
        code = strata_op_get(call->s, key, operation);
    if (code != STRATA_OK)
        return code;

    call->shown = operation;
    (void)action_result(call, out_json_operation(operation));
    return json_object_update(call->result, details) == 0 ? STRATA_OK : STRATA_NO_MEMORY;
}

static void put_member(FILE *f, const json_t *object, const char *member, const char *label)
{
    const json_t *text = json_object_get(object, member);
    if (json_string_length(text) > 0)
        say_line(f, "%s: %s", label, json_string_value(text));
}

static void put_last_lines(FILE *f, const json_t *output)
{
    const char *text = json_string_value(output);
    size_t size = json_string_length(output);
    if (size == 0)
        return;

    size_t start = size;
    for (int newlines = 0; start > 0; start--) {
        if (text[start - 1] == '\n')
            newlines++;
        if (newlines > LINES_SHOWN)
            break;
    }

    say_line(f, "its last output%s:", start > 0 ? " (`strata op output` has more)" : "");
    ledger_put_output(f, (struct st_str){text + start, size - start});
}

static void op_show_text(struct action_call *call, FILE *f)
{
    const strata_operation *operation = call->shown;
    ledger_put_operation(f, operation);
    put_member(f, call->result, "command", "command");
    put_member(f, call->result, "directory", "directory");
    put_member(f, call->result, "task", "task");
    put_member(f, call->result, "asked_by", "asked by");
    struct say_words job = out_job_words(call->result);
    if (job.text[0] != '\0')
        say_line(f, "CI job: %s; its log has the output", job.text);
    say_line(f, "class %s, token %" PRIu64 ", attempts %u, runs %u",
             out_json_get(call->result, "class"), operation->token, operation->attempts,
             operation->runs);

    if (operation->evidence[0] != '\0') {
        const char *colon = operation->person[0] != '\0' ? ": " : "";
        say_line(f, "%s%s%s", operation->person, colon, operation->evidence);
    }

    if (out_result_is_cut(operation))
        say_line(f, OUT_RESULT_CUT ":");
    struct st_once_result ran;
    if (out_once_result(operation, &ran)) {
        ledger_put_output(f, ran.out);
        ledger_put_output(f, ran.err);
    } else if (operation->result_size > 0) {
        ledger_put_output(f, (struct st_str){operation->result, operation->result_size});
    } else {
        put_last_lines(f, json_object_get(call->result, "output"));
    }
    if (out_result_is_cut(operation) && job.text[0] != '\0')
        say_line(f, "[cut here; the log of %s has the end]", out_json_get(call->result, "job"));
}

const struct action op_list_actions[] = {
    {
        .name = "op list",
        .params = {&param_limit, &param_after_key, &param_op_state, &param_of_task},
        .offered = TO_CLI | TO_PAGE | TO_HTTP,
        .reads = true,
        .run = op_list,
        .summary = "list the once-only operations",
        .examples = {{"strata op list --state in_doubt", "what waits for an operator"}},
    },
    {
        .name = "op show",
        .params = {&param_op_key},
        .offered = TO_CLI | TO_PAGE | TO_HTTP,
        .reads = true,
        .run = op_show,
        .text = op_show_text,
        .summary = "show one operation, with its command and result",
        .examples = {{"strata op show deploy-42 --json",
                      "for scripts: data.state, data.token, data.attempts, data.result"}},
    },
    {0},
};
