/*
 * op_steps.c - a once-only operation step by step, for callers that make the call themselves:
 * begin, start, renew, and one of report, refuse and abandon. Also `op prune`.
 *
 * The ledger must learn when a caller has died. A script exits between the steps, so it gets a term
 * and starts the operation in a step of its own. A front end that lives as long as the operation
 * holds a descriptor instead (caller.executor), and `op begin` starts the operation at once. If its
 * caller is on another machine, a descriptor here would prove nothing, so it gets -1 and a term.
 */
#include "actions/coordination/ledger_actions.h"
#include "actions/coordination/parse_amounts.h"

#include "actions/dispatch/parse_times.h"
#include "actions/output/evidence.h"
#include "actions/output/once_advice.h"
#include "api/internal/once_keys.h"
#include "base/os/file_io.h"

#include <inttypes.h>

/* The ledger keeps only a hash of the parameters, so they may be much longer than a value. */
#define PARAMETERS_SIZE_MAX ((uint64_t)1024 * 1024)

static const struct param param_new_key = {
    .name = "key",
    .option = "--key",
    .letter = 'k',
    .placeholder = "KEY",
    .help = "the name of the action that must not happen twice",
    .type = PARAM_WORD,
};
static const struct param param_once_per = {
    .name = "per",
    .option = "--per",
    .placeholder = "PERIOD",
    .help = "once in each hour, day, week, month, or duration such as 15m; prints the period's key "
            "after the token",
    .type = PARAM_WORD,
};
static const struct param param_period_zone = {
    .name = "tz",
    .option = "--tz",
    .placeholder = "ZONE",
    .help = "with --per: the time zone; default: that of the key's first use",
    .type = PARAM_WORD,
};
/* In the order of STRATA_NAKED and the classes after it. */
static const struct param param_class = {
    .name = "class",
    .option = "--class",
    .placeholder = "naked|keyed|queryable|idempotent",
    .help = "naked (default): a retry repeats the effect; keyed: the service drops duplicates; "
            "queryable: the outcome can be looked up; idempotent: a retry is harmless",
    .type = PARAM_CHOICE,
};
static const struct param param_valid_for = {
    .name = "valid_for_ms",
    .option = "--valid-for",
    .placeholder = "DURATION",
    .help = "with --class keyed: how long the service remembers the key",
    .type = PARAM_DURATION,
};
static const struct param param_needs_approval = {
    .name = "needs_approval",
    .option = "--needs-approval",
    .help = "require an operator's approval first",
    .type = PARAM_FLAG,
};
static const struct param param_parameters = {
    .name = "params",
    .option = "--params",
    .placeholder = "TEXT",
    .help = "the parameters of the action; the same key with other parameters is refused; accepts "
            "`-` and @FILE",
    .type = PARAM_TEXT,
    .max = PARAMETERS_SIZE_MAX,
};
static const struct param param_op_term = {
    .name = "term_ms",
    .option = "--term",
    .placeholder = "DURATION",
    .help = "the time within which you report or renew; default: 1h",
    .type = PARAM_DURATION,
    .min = 1,
};
static const struct param param_private = {
    .name = "private",
    .option = "--private",
    .help = "record only a hash of the action, for example if it contains a secret",
    .type = PARAM_FLAG,
};
static const struct param param_op_retry = {
    .name = "retry",
    .option = "--retry",
    .help = "begin a new run if the last one ended with `op refuse`",
    .type = PARAM_FLAG,
};
/* With these three, the operation is a spend. On the command line, `strata spend` does that. */
static const struct param param_spend_budget = {
    .name = "budget",
    .option = "--budget",
    .placeholder = "BUDGET",
    .help = "set --amount aside in this budget",
    .type = PARAM_WORD,
    .traits = PARAM_HIDDEN,
};
static const struct param param_spend_amount = {
    .name = "amount",
    .option = "--amount",
    .placeholder = "AMOUNT",
    .help = "what the call costs",
    .type = PARAM_WORD,
    .traits = PARAM_HIDDEN,
};
static const struct param param_spend_up_to = {
    .name = "up_to",
    .option = "--up-to",
    .help = "the amount is the most that it can cost; settle the real cost afterwards",
    .type = PARAM_FLAG,
    .traits = PARAM_HIDDEN,
};
static const struct param param_older_than = {
    .name = "older_than_ms",
    .option = "--older-than",
    .placeholder = "DURATION",
    .help = "only operations that ended more than this long ago",
    .type = PARAM_DURATION,
};

/* --- begin ------------------------------------------------------------------------------------ */

/* For each answer of the ledger: its name in JSON, and the exit status. */
static const struct {
    const char *name;
    int status;
} answers[] = {
    [STRATA_OP_RUN] = {"run", 0},           [STRATA_OP_REPLAY] = {"replay", 8},
    [STRATA_OP_BUSY] = {"in_progress", 5},  [STRATA_OP_DOUBT] = {"in_doubt", 7},
    [STRATA_OP_MISMATCH] = {"mismatch", 3}, [STRATA_OP_APPROVAL] = {"approval", 4},
    [STRATA_OP_ENDED] = {"ended", 9},       [STRATA_OP_PRUNED] = {"pruned", 9},
};

static const char *caller_directory(struct action_call *call)
{
    char path[STRATA_PATH_SIZE];
    if (call->caller.runs_in == NULL || !st_real_path(call->caller.runs_in, path))
        return NULL;
    return action_format(call, "%s", path);
}

static int read_spend(struct action_call *call, strata_op_request *request)
{
    request->budget = action_text(call, &param_spend_budget);
    request->up_to = action_given(call, &param_spend_up_to);

    bool spends = request->budget != NULL;
    if (spends != action_given(call, &param_spend_amount))
        return action_usage(call, "--budget and --amount must be given together");
    if (!spends && request->up_to)
        return action_usage(call, "%s needs a budget", action_label(call, &param_spend_up_to));

    return spends ? ledger_read_amount(call, &param_spend_amount, &request->amount) : STRATA_OK;
}

static int read_request(struct action_call *call, strata_op_request *request)
{
    const char *parameters = action_text(call, &param_parameters);
    if (parameters == NULL)
        parameters = "";

    *request = (strata_op_request){
        .size = sizeof *request,
        .key = action_text(call, &param_new_key),
        .parameters = parameters,
        .parameters_size = strlen(parameters),
        .op_class = (int)action_number(call, &param_class, STRATA_NAKED),
        .valid_for_ms = action_number(call, &param_valid_for, 0),
        .needs_approval = action_given(call, &param_needs_approval),
        .command = action_given(call, &param_private) ? "" : parameters,
        .directory = caller_directory(call),
        .task = call->caller.task,
    };

    request->only_grant = call->caller.executor == NULL;
    if (request->only_grant || call->caller.secret != NULL)
        request->term_ms = ledger_term_ms(call, &param_op_term, LEDGER_TERM_MS_DEFAULT);

    if (request->key == NULL)
        return action_usage(
            call,
            "--key KEY is required: the idempotency key of the action that must not happen twice");
    if (action_given(call, &param_valid_for) && request->op_class != STRATA_KEYED)
        return action_usage(call, "--valid-for needs --class keyed");
    return read_spend(call, request);
}

static int add_period(struct action_call *call, strata_op_request *request)
{
    const char *zone = action_text(call, &param_period_zone);
    if (!action_given(call, &param_once_per))
        return zone == NULL ? STRATA_OK : action_usage(call, "--tz needs --per");

    int per;
    const char *period = action_text(call, &param_once_per);
    if (!typed_period_read(period, &per))
        return action_usage(call, TYPED_PERIOD_WRONG, say_shown(period).text);

    char *key = action_memory(call, STRATA_NAME_SIZE_MAX + 1);
    int code = strata_op_period_key(call->s, request->key, per, zone, key);
    request->key = key;
    return code;
}

struct begun_operation {
    strata_op_answer answer; /* first, because MCP reads only this */
    const char *key;         /* with its period */
};

static int begin_or_retry(struct action_call *call, const strata_op_request *request,
                          strata_op_answer *answer)
{
    int code = strata_op_begin(call->s, request, answer);
    bool has_ended = code == STRATA_OK && answer->answer == STRATA_OP_ENDED;
    if (!has_ended || !action_given(call, &param_op_retry))
        return code;

    /* After a conflict, either no retry is allowed or another caller was faster. The second answer tells which. */
    code = strata_op_retry(call->s, request->key);
    if (code != STRATA_OK && code != STRATA_CONFLICT)
        return code;

    call->wrote = code == STRATA_OK;
    return strata_op_begin(call->s, request, answer);
}

/* `shown` is a struct begun_operation. */
static int op_begin(struct action_call *call)
{
    strata_op_request request;
    int code = read_request(call, &request);
    if (code != STRATA_OK)
        return code;

    struct begun_operation *begun = action_memory(call, sizeof *begun);
    strata_op_answer *answer = &begun->answer;
    code = add_period(call, &request);
    begun->key = request.key;
    if (code == STRATA_OK)
        code = begin_or_retry(call, &request, answer);
    if (code == STRATA_UNAVAILABLE && action_given(call, &param_once_per))
        st_period_note_missed(call->s, request.key);
    if (code != STRATA_OK)
        return code;

    if (call->caller.executor != NULL)
        *call->caller.executor = answer->executor;
    call->shown = begun;
    call->status = answers[answer->answer].status;

    bool is_known = answer->operation.state != STRATA_OP_UNKNOWN;
    json_t *operation = is_known ? out_json_operation(&answer->operation) : json_null();

    /* A program would take the beginning of a result for all of it. So this is like a pruned one. */
    if (answer->answer == STRATA_OP_REPLAY && out_result_is_cut(&answer->operation)) {
        call->status = answers[STRATA_OP_PRUNED].status;
        operation = out_json_set(operation, "result", json_null());
        operation = out_json_set(operation, "result_base64", json_null());
    }
    json_t *result = json_pack("{s:s,s:I,s:o}", "answer", answers[answer->answer].name, "token",
                               (json_int_t)answer->token, "operation", operation);
    if (answer->answer == STRATA_OP_RUN)
        result = ledger_with_term(call, result, request.term_ms);
    return action_result(call, result);
}

static void op_begin_text(struct action_call *call, FILE *f)
{
    const struct begun_operation *begun = call->shown;
    const strata_op_answer *answer = &begun->answer;
    if (answer->answer == STRATA_OP_RUN && action_given(call, &param_once_per)) {
        say_line(f, "%" PRIu64 " %s", answer->token, begun->key);
        return;
    }
    if (answer->answer == STRATA_OP_RUN) {
        say_line(f, "%" PRIu64, answer->token);
        return;
    }

    struct once_advice advice = once_advice(begun->key, answer);
    action_warn(call, "%s; %s", advice.state, advice.next);
    action_show_notes(call);
    if (answer->answer == STRATA_OP_REPLAY && !out_result_is_cut(&answer->operation))
        (void)fwrite(answer->operation.result, 1, answer->operation.result_size, f);
}

/* --- the steps that need the token ------------------------------------------------------------ */

/* What names one run of an operation. */
struct op_step {
    const char *key;
    uint64_t token;
    int executor; /* -1: the run has a term instead */
};

static int read_step(struct action_call *call, struct op_step *step)
{
    *step = (struct op_step){
        .key = action_text(call, &param_op_key),
        .token = action_number(call, &param_grant_token, 0),
        .executor = call->caller.executor != NULL ? *call->caller.executor : -1,
    };
    int code = ledger_need_token(call, NULL);
    return code == STRATA_OK ? ledger_check_own_run(call, step->key, step->token) : code;
}

/* `code` is that of the step. People get no text, so the operation is read only for JSON. */
static int answer_step(struct action_call *call, const struct op_step *step, int code)
{
    if (code != STRATA_OK)
        return code;

    call->wrote = true;
    if (call->out != NULL)
        return STRATA_OK;

    strata_operation operation;
    if (strata_op_get(call->s, step->key, &operation) != STRATA_OK)
        return action_fail_after_write(call);
    return action_result(call, out_json_operation(&operation));
}

/* The same for a step that ends the run. Once the ledger has answered, with yes or no, the library
 * has closed the descriptor. After any other error, the caller keeps it and can try again. */
static int answer_last_step(struct action_call *call, const struct op_step *step, int code)
{
    bool ledger_answered = code == STRATA_OK || code == STRATA_CONFLICT;
    if (ledger_answered && call->caller.executor != NULL)
        *call->caller.executor = -1;
    return answer_step(call, step, code);
}

static int op_start(struct action_call *call)
{
    struct op_step step;
    int code = read_step(call, &step);
    if (code != STRATA_OK)
        return code;

    code = strata_op_start(call->s, step.key, step.token);
    return answer_step(call, &step, code);
}

static int op_renew(struct action_call *call)
{
    struct op_step step;
    int code = read_step(call, &step);
    if (code != STRATA_OK)
        return code;

    uint64_t term_ms = action_number(call, &param_op_term, LEDGER_TERM_MS_DEFAULT);
    code = strata_op_renew(call->s, step.key, step.token, term_ms);
    return answer_step(call, &step, code);
}

static int op_report(struct action_call *call)
{
    struct op_step step;
    int code = read_step(call, &step);
    if (code != STRATA_OK)
        return code;

    struct st_str result = ledger_op_result(call);
    code = strata_op_report(call->s, step.key, step.token, result.p, result.n, step.executor);
    return answer_last_step(call, &step, code);
}

static int op_refuse(struct action_call *call)
{
    const char *evidence = action_text(call, &param_ledger_evidence);
    if (evidence == NULL)
        return action_usage(call,
                            "--evidence TEXT is required: say how you know that nothing happened");

    struct op_step step;
    int code = read_step(call, &step);
    if (code != STRATA_OK)
        return code;

    code = strata_op_refuse(call->s, step.key, step.token, evidence, step.executor);
    return answer_last_step(call, &step, code);
}

static int op_abandon(struct action_call *call)
{
    struct op_step step;
    int code = read_step(call, &step);
    if (code != STRATA_OK)
        return code;

    code = strata_op_abandon(call->s, step.key, step.token, step.executor);
    return answer_last_step(call, &step, code);
}

/* --- prune ------------------------------------------------------------------------------------ */

static int op_prune(struct action_call *call)
{
    if (!action_given(call, &param_older_than))
        return action_usage(call, "--older-than DURATION is required; newer results are kept");

    uint64_t count;
    int code = strata_op_prune(call->s, action_number(call, &param_older_than, 0), &count);
    if (code != STRATA_OK)
        return code;
    return action_pack(call, "{s:I}", "pruned", (json_int_t)count);
}

static void op_prune_text(struct action_call *call, FILE *f)
{
    (void)f;
    action_say_done(call, NULL, "%lld results forgotten; their keys stay known",
                    json_integer_value(json_object_get(call->result, "pruned")));
}

const struct action op_step_actions[] = {
    {
        .name = "op begin",
        .params = {&param_new_key, &param_once_per, &param_period_zone, &param_class,
                   &param_valid_for, &param_needs_approval, &param_parameters, &param_op_term,
                   &param_renewing, &param_op_retry, &param_private, &param_spend_budget,
                   &param_spend_amount, &param_spend_up_to},
        .offered = TO_CLI | TO_MCP | TO_HTTP,
        .run = op_begin,
        .text = op_begin_text,
        .summary = "ask for the right to make a call that must not happen twice",
        .details =
            "For programs that make the call themselves. `op begin` prints a token. Run `op "
            "start` just before the call. Then run `op report` with the result, or `op refuse` "
            "if you are certain that nothing happened, or `op abandon` if you cannot tell.\n\n"
            "With --per, Strata adds the period to the key, and prints that key after the token. "
            "The other steps need it, because the period may end meanwhile.\n\n"
            "Report before the lease expires; `op renew` extends it. If it expires first, a "
            "started operation is in doubt, and an unstarted one is free again.\n\n"
            "Exit code: 0 proceed, the token is printed; 3 the key stands for another action; 4 "
            "an operator has to approve it; 5 another process is running it; 7 in doubt; 8 "
            "already done, the result is printed; 9 it ended without effect, or its result was "
            "pruned or too long to save.",
        .examples = {{"token=$(strata op begin --key mail-7 --params @mail.txt)", "ask first"},
                     {"strata op start mail-7 --token $token && ./send",
                      "record the start, then call"},
                     {"strata op report mail-7 --token $token --result @answer.txt",
                      "it happened"}},
    },
    {
        .name = "op start",
        .params = {&param_op_key, &param_grant_token},
        .offered = TO_CLI | TO_HTTP,
        .run = op_start,
        .summary = "record that the call starts now",
        .details = "Once the command has answered, the start is on disk. Strata accepts it only "
                   "once. Make the call only if the exit code is 0.",
        .examples = {{"strata op start mail-7 --token $token", "just before the call"}},
    },
    {
        .name = "op renew",
        .params = {&param_op_key, &param_grant_token, &param_op_term},
        .offered = TO_CLI | TO_HTTP,
        .run = op_renew,
        .summary = "renew the lease of an operation",
        .details = "Without --term, the new lease lasts an hour, whatever the old one did. If the "
                   "operation is no longer yours, the exit code is 3.",
        .examples = {{"strata op renew mail-7 --token $token --term 10m", "ten more minutes"}},
    },
    {
        .name = "op report",
        .params = {&param_op_key, &param_op_result, &param_grant_token},
        .offered = TO_CLI | TO_MCP | TO_HTTP,
        .run = op_report,
        .summary = "record that the call happened, with its result",
        .details =
            "Every later caller of the key gets this result. Keep it below 131,072 bytes: "
            "of a longer one, later callers get nothing (exit code 9, and result_cut in --json).",
        .examples = {{"strata op report mail-7 --token $token --result @answer.txt",
                      "it happened"}},
    },
    {
        .name = "op refuse",
        .params = {&param_op_key, &param_ledger_evidence, &param_grant_token},
        .offered = TO_CLI | TO_MCP | TO_HTTP,
        .run = op_refuse,
        .summary = "record that nothing happened: the call was refused, or never made",
        .details = "After this, `op begin --retry` can begin a new run with the same key.",
        .examples = {{"strata op refuse mail-7 --token $token --evidence \"550 no such user\"",
                      "with the proof"}},
    },
    {
        .name = "op abandon",
        .params = {&param_op_key, &param_grant_token},
        .offered = TO_CLI | TO_MCP | TO_HTTP,
        .run = op_abandon,
        .summary = "record that the outcome of the call is unknown",
        .details = "Ends the lease now. A started operation is then in doubt, and appears in "
                   "`strata pending`. An unstarted one is free again.",
        .examples = {{"strata op abandon mail-7 --token $token", "the call timed out"}},
    },
    {
        .name = "op prune",
        .params = {&param_older_than},
        .offered = TO_CLI,
        .run = op_prune,
        .text = op_prune_text,
        .summary = "forget the results of operations that ended long ago",
        .details = "The keys stay known. A later caller learns that the result was pruned, and the "
                   "operation does not run again. Operations in doubt are not pruned.",
        .examples = {{"strata op prune --older-than 90d", "results of the last 90 days stay"}},
    },
    {0},
};
