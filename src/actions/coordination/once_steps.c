/*
 * once_steps.c - what `strata once` and `strata spend` on another machine need beside the steps of
 * op_steps.c. Their command runs there, and nothing here runs or reads what they name.
 *
 * Only actions/remote/local_or_remote_ledger.c calls these. So numbers are those of strata.h.
 */
#include "actions/coordination/once_steps.h"

#include "actions/coordination/ledger_actions.h"
#include "actions/output/evidence.h"
#include "api/internal/once_keys.h"

/* More than a system allows for the arguments of a command, so nothing is ever cut. */
#define COMMAND_SIZE_MAX ((uint64_t)16 * 1024 * 1024)

static const struct param param_once_arguments = {
    .name = "params", .placeholder = "PARAMS", .type = PARAM_OUTPUT, .max = COMMAND_SIZE_MAX};
static const struct param param_once_portable = {
    .name = "portable", .placeholder = "PORTABLE", .type = PARAM_NUMBER};
static const struct param param_once_command = {
    .name = "command", .placeholder = "COMMAND", .type = PARAM_WORD};
static const struct param param_once_directory = {
    .name = "directory", .placeholder = "DIRECTORY", .type = PARAM_WORD};
static const struct param param_once_class = {
    .name = "class", .placeholder = "CLASS", .type = PARAM_NUMBER, .max = STRATA_IDEMPOTENT};
static const struct param param_once_valid_for = {
    .name = "valid_for_ms", .placeholder = "--valid-for", .type = PARAM_DURATION};
static const struct param param_once_approval = {
    .name = "needs_approval", .placeholder = "--needs-approval", .type = PARAM_FLAG};
static const struct param param_once_term = {.name = "term_ms",
                                             .placeholder = "--term",
                                             .type = PARAM_DURATION,
                                             .min = 1,
                                             .traits = PARAM_REQUIRED};
static const struct param param_once_budget = {
    .name = "budget", .placeholder = "BUDGET", .type = PARAM_WORD};
static const struct param param_once_amount = {
    .name = "millionths", .placeholder = "AMOUNT", .type = PARAM_NUMBER, .max = STRATA_AMOUNT_MAX};
static const struct param param_once_up_to = {
    .name = "up_to", .placeholder = "--up-to", .type = PARAM_FLAG};
static const struct param param_once_period = {
    .name = "per",
    .placeholder = "--per",
    .type = PARAM_NUMBER,
    .max = STRATA_ONCE_PER_SECONDS(STRATA_ONCE_PERIOD_S_MAX)};
static const struct param param_once_age = {
    .name = "age_ms", .placeholder = "AGE", .type = PARAM_DURATION};
static const struct param param_once_part = {
    .name = "part", .placeholder = "PART", .type = PARAM_NUMBER, .max = ST_ONCE_PARTS_MAX};
static const struct param param_once_zone = {
    .name = "tz", .placeholder = "--tz", .type = PARAM_WORD};

const struct param param_kept_output = {
    .name = "output", .placeholder = "OUTPUT", .type = PARAM_OUTPUT, .max = STRATA_OUTPUT_SIZE_MAX};
const struct param param_kept_success = {
    .name = "succeeded", .placeholder = "SUCCEEDED", .type = PARAM_FLAG};

int once_answer_nothing(struct action_call *call, int code)
{
    return code == STRATA_OK ? action_result(call, json_object()) : code;
}

int once_keep_output(struct action_call *call, int kind, const char *name)
{
    struct st_str output = action_value(call, &param_kept_output)->text;
    strata_output_writer *writer = strata_output_begin(call->s, kind, name);
    strata_output_add(writer, output.p, output.n);
    strata_output_end(writer, action_given(call, &param_kept_success));
    return once_answer_nothing(call, STRATA_OK);
}

static const char *key_of(const struct action_call *call)
{
    return action_text(call, &param_op_key);
}

static int once_period(struct action_call *call)
{
    char key[STRATA_NAME_SIZE_MAX + 1];
    int per = (int)action_number(call, &param_once_period, STRATA_ONCE_PER_HOUR);
    int code = st_period_key(call->s, key_of(call), per, action_text(call, &param_once_zone),
                             action_number(call, &param_once_age, 0), key);
    if (code != STRATA_OK)
        return code;
    return action_pack(call, "{s:o}", "key", out_json_text(key, strlen(key)));
}

/* Unlike `op begin`, this takes the parameters as bytes. So a key means the same command here and
 * for a local `once`. */
static int once_begin(struct action_call *call)
{
    struct st_str parameters = action_value(call, &param_once_arguments)->text;
    const char *command = action_text(call, &param_once_command);
    strata_op_request request = {
        .size = sizeof request,
        .key = key_of(call),
        .parameters = parameters.p,
        .parameters_size = parameters.n,
        .op_class = (int)action_number(call, &param_once_class, STRATA_NAKED),
        .valid_for_ms = action_number(call, &param_once_valid_for, 0),
        .needs_approval = action_given(call, &param_once_approval),
        .term_ms = action_number(call, &param_once_term, 0),
        .command = command != NULL ? command : "",
        .directory = action_text(call, &param_once_directory),
        .task = call->caller.task,
        .budget = action_text(call, &param_once_budget),
        .amount = action_number(call, &param_once_amount, 0),
        .up_to = action_given(call, &param_once_up_to),
    };

    strata_op_answer answer;
    uint64_t portable = action_number(call, &param_once_portable, 0);
    int code = st_op_begin_portable(call->s, &request, portable, &answer);
    if (code != STRATA_OK)
        return code;

    json_t *pruned = NULL;
    if (answer.answer == STRATA_OP_PRUNED)
        pruned = json_integer(st_pruned_outcome(call->s, &request, portable));

    bool is_known = answer.operation.state != STRATA_OP_UNKNOWN;
    json_t *operation = is_known ? out_json_operation(&answer.operation) : json_null();
    return action_pack(call, "{s:i,s:I,s:o,s:o*}", "answer", answer.answer, "token",
                       (json_int_t)answer.token, "operation", operation, "pruned", pruned);
}

static int once_retry(struct action_call *call)
{
    return once_answer_nothing(call, strata_op_retry(call->s, key_of(call)));
}

/* A check ends a doubt without a person. So a secret may do that only for a run of its own agents. */
static int once_checked(struct action_call *call)
{
    const char *evidence = action_text(call, &param_ledger_evidence);
    if (evidence == NULL)
        return action_usage(call, LEDGER_EVIDENCE_MISSING);

    struct st_str result = ledger_op_result(call);
    int code = ledger_check_own_run(call, key_of(call), 0);
    if (code == STRATA_OK)
        code = strata_op_checked(call->s, key_of(call), evidence, result.p, result.n);
    return once_answer_nothing(call, code);
}

static int once_unsettle(struct action_call *call)
{
    int code = ledger_check_own_run(call, key_of(call), 0);
    if (code == STRATA_OK)
        code = strata_spend_settle(call->s, key_of(call), STRATA_AMOUNT_NONE, NULL);
    return once_answer_nothing(call, code);
}

static int answer_cost(void *call, const strata_spend *spend)
{
    return action_pack(call, "{s:i,s:s,s:I}", "state", spend->state, "unit", spend->unit,
                       "millionths", (json_int_t)spend->set_aside);
}

static int once_cost(struct action_call *call)
{
    return strata_spend_get(call->s, key_of(call), answer_cost, call);
}

static int once_output(struct action_call *call)
{
    strata_operation operation;
    int code = strata_op_get(call->s, key_of(call), &operation);
    if (code == STRATA_OK)
        code = ledger_check_own_run(call, key_of(call), 0);
    return code == STRATA_OK ? once_keep_output(call, STRATA_OUTPUT_OPERATION, key_of(call)) : code;
}

static int once_put_part(struct action_call *call)
{
    strata_operation operation;
    int code = ledger_check_own_run(call, key_of(call), 0);
    if (code == STRATA_OK)
        code = strata_op_get(call->s, key_of(call), &operation);
    if (code != STRATA_OK)
        return code;
    if (operation.token != action_number(call, &param_grant_token, 0))
        return action_refuse(call, STRATA_CONFLICT, NULL, "the fencing token is stale");

    code = st_output_part_put(call->s, operation.token, action_number(call, &param_once_part, 0),
                              action_value(call, &param_op_result)->text);
    return once_answer_nothing(call, code);
}

static int once_get_part(struct action_call *call)
{
    struct st_str part;
    int code = st_output_part_get(call->s, action_number(call, &param_grant_token, 0),
                                  action_number(call, &param_once_part, 0), &part);
    if (code != STRATA_OK)
        return code;
    return action_pack(call, "{s:o}", "result_base64", out_json_base64(part.p, part.n));
}

const struct action once_step_actions[] = {
    {
        .name = "once period",
        .params = {&param_op_key, &param_once_period, &param_once_zone, &param_once_age},
        .offered = TO_HTTP,
        .run = once_period,
        .summary = "add the current period to a key",
    },
    {
        .name = "once begin",
        .params = {&param_op_key, &param_once_term, &param_once_arguments, &param_once_command,
                   &param_once_directory, &param_once_class, &param_once_valid_for,
                   &param_once_approval, &param_once_budget, &param_once_amount, &param_once_up_to,
                   &param_once_portable},
        .offered = TO_HTTP,
        .run = once_begin,
        .summary = "ask for the right to run a command once, and record its start",
    },
    {
        .name = "once retry",
        .params = {&param_op_key},
        .offered = TO_HTTP,
        .run = once_retry,
        .summary = "allow a new run, after one in which nothing happened",
    },
    {
        .name = "once checked",
        .params = {&param_op_key, &param_ledger_evidence, &param_op_result},
        .offered = TO_HTTP,
        .collects = true,
        .run = once_checked,
        .summary = "record that the check of a queryable operation has found its effect",
    },
    {
        .name = "once unsettle",
        .params = {&param_op_key},
        .offered = TO_HTTP,
        .run = once_unsettle,
        .summary = "record that the cost of a spend is unknown",
    },
    {
        .name = "once cost",
        .params = {&param_op_key},
        .offered = TO_HTTP,
        .reads = true,
        .run = once_cost,
        .summary = "tell what a spend has set aside",
    },
    {
        .name = "once output",
        .params = {&param_op_key, &param_kept_output, &param_kept_success},
        .offered = TO_HTTP,
        .run = once_output,
        .summary = "keep what the command of an operation printed last",
    },
    {
        .name = "once put-part",
        .params = {&param_op_key, &param_grant_token, &param_once_part, &param_op_result},
        .offered = TO_HTTP,
        .run = once_put_part,
        .summary = "save a part of a long output",
    },
    {
        .name = "once get-part",
        .params = {&param_grant_token, &param_once_part},
        .offered = TO_HTTP,
        .reads = true,
        .run = once_get_part,
        .summary = "read a part of a long output",
    },
    {0},
};
