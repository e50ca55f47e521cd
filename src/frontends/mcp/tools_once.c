/*
 * tools_once.c - the tools once_begin and once_report, as a map to the steps of an operation.
 *
 * The executor's descriptor stays open in this server from the begin until the report. So if the
 * server dies first, the operation is in doubt at once. For a caller on another machine, it has a term
 * instead.
 */
#include "frontends/mcp/tools.h"

#include "actions/output/evidence.h"
#include "actions/output/once_advice.h"
#include "frontends/mcp/actions.h"

#include <inttypes.h>
#include <string.h>

static const char *const outcomes[] = {"done", "nothing_happened", "unknown", NULL};

const struct mcp_field once_begin_input[] = {
    {"key", .type = MCP_STRING},
    {"what", MCP_STRING, .about = "the action, in the same words each time"},
    {"class", MCP_STRING, .optional = true, .choices = once_classes,
     .about = "naked (default): a retry repeats the effect; keyed: the service drops duplicates; "
              "queryable: it can be asked; idempotent: twice is harmless"},
    {"needs_approval", MCP_BOOLEAN, .optional = true, .about = "an operator must agree"},
    {"budget", MCP_STRING, .optional = true},
    {"amount", MCP_STRING, .optional = true, .about = "the most it costs, as 12.50"},
    {"agent", MCP_STRING, .optional = true, .about = "your name"},
    {0},
};
const struct mcp_field once_begin_output[] = {
    {"answer", .type = MCP_STRING},
    {"go", MCP_BOOLEAN, .about = "do it now"},
    {0},
};
const struct mcp_field once_report_input[] = {
    {"key", .type = MCP_STRING},
    {"outcome", MCP_STRING, .choices = outcomes, .about = "unknown: you cannot tell"},
    {"result", MCP_STRING, .optional = true, .about = "for later callers; or the proof"},
    {"cost", MCP_STRING, .optional = true, .about = "if not the amount"},
    {"agent", MCP_STRING, .optional = true, .about = "your name"},
    {0},
};

/* The action's own error is about options, so the tool checks the form of an amount itself. */
static bool is_amount(const char *text)
{
    uint64_t amount;
    return text != NULL && strata_amount_parse(text, &amount);
}

/* Of the operation that the agent has begun, and not reported. 0: there is none. */
static uint64_t own_token(const struct mcp_call *call, const char *key)
{
    if (mcp_remote_of(call) == NULL)
        return mcp_held(call->context, call->agent, MCP_HOLD_ONCE, key);

    /* A report is still welcome after the term, when the operation is in doubt. */
    strata_operation op;
    if (strata_op_get(call->agent->s, key, &op) != STRATA_OK)
        return 0;
    bool is_open = op.state == STRATA_OP_EXECUTING || op.state == STRATA_OP_IN_DOUBT;
    return is_open && strcmp(op.holder, call->agent->name) == 0 ? op.token : 0;
}

/* --- once_begin ------------------------------------------------------------------------------- */

static void put_advice(FILE *f, const char *key, const strata_op_answer *answer)
{
    struct once_advice advice = once_advice(key, answer);
    const char *verdict = answer->answer == STRATA_OP_APPROVAL ? "Not yet" : "Do not do it";
    (void)fprintf(f, "%s: %s; %s", verdict, advice.state, advice.next);
    if (answer->answer != STRATA_OP_REPLAY || out_result_is_cut(&answer->operation)) {
        (void)fputc('.', f);
        return;
    }

    (void)fputs(":\n", f);
    (void)fwrite(answer->operation.result, 1, answer->operation.result_size, f);
}

static void put_answer(struct mcp_call *call, const char *key, const strata_op_answer *answer)
{
    FILE *f = mcp_say(call);
    bool begun_here = answer->answer == STRATA_OP_BUSY &&
                      strcmp(answer->operation.holder, call->agent->name) == 0;
    if (mcp_remote_of(call) == NULL)
        begun_here = own_token(call, key) != 0;

    if (answer->answer == STRATA_OP_RUN)
        (void)fprintf(f,
                      "Go: do it now, once, then once_report. If you cannot tell whether it "
                      "happened, report unknown. (%s, token %" PRIu64 ")",
                      key, answer->token);
    else if (answer->answer == STRATA_OP_BUSY && begun_here)
        (void)fprintf(f,
                      "Do not do it again: you have begun %s and not reported its outcome. Report "
                      "it: once_report; unknown, if you cannot tell.",
                      key);
    else
        put_advice(f, key, answer);

    if (begun_here && tool_caller_is_nameless(call)) {
        (void)fputc(' ', f);
        tool_offer_name(call);
    }
}

static int refuse_begin(struct mcp_call *call, const struct action_call *begin)
{
    int code = begin->error.code;
    bool same_call_fails = code == STRATA_INVALID || code == STRATA_LIMIT || code == STRATA_DENIED;

    mcp_action_refuse(call, begin);
    if (same_call_fails)
        (void)fputs(". Do not do it before once_begin accepts it.", mcp_say(call));
    else
        (void)fputs(". Do not do it. once_begin with the same key reports its state later.",
                    mcp_say(call));
    return MCP_REFUSED;
}

int tool_once_begin(struct mcp_call *call)
{
    if (!mcp_can_hold(call->context))
        return mcp_refuse(call,
                          "once_begin: this session already has %d open operations or "
                          "reservations; report some first. Nothing was recorded.",
                          MCP_HELD_MAX);

    const char *budget = mcp_text(call, "budget");
    const char *amount = mcp_text(call, "amount");
    bool spends = budget != NULL || amount != NULL;
    if (spends && (budget == NULL || !is_amount(amount)))
        return mcp_refuse(call, "once_begin: give budget and amount together, the amount like "
                                "12.50. Nothing was recorded.");

    int executor = -1;
    ST_AUTO(action_release) struct action_call begin;
    mcp_action_begin(call, "op begin", &begin);
    begin.caller.executor = &executor;
    mcp_pass(call, "key", &begin, "key");
    mcp_pass(call, "what", &begin, "params");
    mcp_pass(call, "class", &begin, "class");
    mcp_pass(call, "needs_approval", &begin, "needs_approval");
    mcp_pass(call, "budget", &begin, "budget");
    mcp_pass(call, "amount", &begin, "amount");
    if (action_run(&begin) != STRATA_OK)
        return refuse_begin(call, &begin);

    const char *key = mcp_text(call, "key");
    const strata_op_answer *answer = begin.shown;
    bool go = answer->answer == STRATA_OP_RUN;
    if (go)
        mcp_hold(call->context, call->agent, MCP_HOLD_ONCE, key, answer->token, executor);

    put_answer(call, key, answer);
    call->structured = json_pack("{s:b}", "go", go);
    return MCP_DONE;
}

/* --- once_report ------------------------------------------------------------------------------ */

/* For each outcome: its action, and what the answer says after the key. */
static const struct once_ending {
    const char *outcome, *action, *words;
} endings[] = {
    {"done", "op report", " is done; later callers get the result."},
    {"nothing_happened", "op refuse", ": it is recorded that nothing happened."},
    {"unknown", "op abandon",
     " is in doubt. Do not retry unless once_begin with the same key says so; else an operator "
     "decides. Go on with other work."},
};

/* The schema has checked the outcome, so it is one of the table. */
static const struct once_ending *ending_of(const char *outcome)
{
    size_t i = 0;
    while (strcmp(endings[i].outcome, outcome) != 0) {
        i++;
        ST_ASSERT(i < sizeof endings / sizeof endings[0]);
    }
    return &endings[i];
}

/* The tool's answer does not use the action's result. So a write counts, even if the read after it
 * has failed. Returns MCP_DONE or MCP_REFUSED. */
static int record(struct mcp_call *call, struct action_call *action)
{
    (void)action_run(action);
    return action->wrote ? MCP_DONE : mcp_action_refuse(call, action);
}

static int record_cost(struct mcp_call *call)
{
    if (!is_amount(mcp_text(call, "cost")))
        return mcp_refuse(call, "once_report: write the cost like 12.50");

    ST_AUTO(action_release) struct action_call settle;
    mcp_action_begin(call, "spend settle", &settle);
    mcp_pass(call, "key", &settle, "key");
    mcp_pass(call, "cost", &settle, "cost");
    return record(call, &settle);
}

static int record_end(struct mcp_call *call, const char *action, uint64_t token)
{
    const char *key = mcp_text(call, "key");
    int executor = mcp_take_fd(call->context, call->agent, MCP_HOLD_ONCE, key);
    json_auto_t *held_token = json_integer((json_int_t)token);

    ST_AUTO(action_release) struct action_call end;
    mcp_action_begin(call, action, &end);
    end.caller.executor = &executor;
    mcp_pass(call, "key", &end, "key");
    mcp_pass(call, "result", &end, "result");
    mcp_pass(call, "result", &end, "evidence");
    action_give_json(&end, "token", held_token);
    int status = record(call, &end);

    bool still_runs = executor >= 0;
    if (still_runs) {
        mcp_hold(call->context, call->agent, MCP_HOLD_ONCE, key, token, executor);
        (void)fputs(". It is still yours to report: do not do it again, only once_report.",
                    mcp_say(call));
    } else {
        mcp_let_go(call->context, call->agent, MCP_HOLD_ONCE, key);
    }
    return status;
}

int tool_once_report(struct mcp_call *call)
{
    const char *key = mcp_text(call, "key");
    uint64_t token = own_token(call, key);
    if (token == 0)
        return mcp_refuse(call,
                          "once_report: %s was not begun here by you, or is reported already. "
                          "once_begin with the same key reports its state.",
                          key);

    const char *outcome = mcp_text(call, "outcome");
    size_t result_size = json_string_length(mcp_argument(call, "result"));
    if (strcmp(outcome, "nothing_happened") == 0 && result_size == 0)
        return mcp_refuse(call, "once_report: say in result how you know that nothing happened. "
                                "Nothing was recorded; if you do not know, report unknown.");

    if (mcp_text(call, "cost") != NULL && record_cost(call) != MCP_DONE) {
        (void)fputs(". Do not do it again, only once_report.", mcp_say(call));
        return MCP_REFUSED;
    }

    const struct once_ending *ending = ending_of(outcome);
    if (record_end(call, ending->action, token) != MCP_DONE)
        return MCP_REFUSED;

    (void)fprintf(mcp_say(call), "%s%s", key, ending->words);
    if (strcmp(outcome, "done") == 0 && result_size >= STRATA_RESULT_SIZE_MAX)
        (void)fprintf(mcp_say(call), " Only the first %d bytes of it are kept.",
                      STRATA_RESULT_SIZE_MAX);
    return MCP_DONE;
}
