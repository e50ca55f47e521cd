/* tools_once.c - the tools once_begin and once_report. */
#include "mcp/tools.h"

#include "output/once_advice.h"

#include <inttypes.h>
#include <string.h>

static const char *const outcomes[] = {"done", "nothing_happened", "unknown", NULL};

const struct mcp_field once_begin_input[] = {
    {"key", .type = MCP_STRING},
    {"what", MCP_STRING,
     .about = "the action, in the same words each time: the same key with others is refused"},
    {"class", MCP_STRING, .optional = true, .choices = once_classes,
     .about = "naked (default): a repeat is a second effect; keyed: the service drops repeats; "
              "queryable: it can be asked; idempotent: twice is harmless"},
    {"needs_approval", MCP_BOOLEAN, .optional = true, .about = "a person has to say yes first"},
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

static int class_of(const char *name)
{
    for (int i = 0; name != NULL && once_classes[i] != NULL; i++)
        if (strcmp(once_classes[i], name) == 0)
            return i;
    return STRATA_NAKED;
}

static void put_answer(FILE *f, const char *key, const strata_op_answer *x, bool own)
{
    if (x->answer == STRATA_OP_RUN) {
        (void)fprintf(f,
                      "Go: do it now, once, then once_report. If you cannot tell whether it "
                      "happened, report unknown. (%s, token %" PRIu64 ")",
                      key, x->token);
    } else if (x->answer == STRATA_OP_BUSY && own) {
        (void)fprintf(f,
                      "Do not do it again: you have begun %s and not reported its outcome. Report "
                      "it: once_report; unknown, if you cannot tell.",
                      key);
    } else {
        struct once_advice advice = once_advice(key, x);
        (void)fprintf(f, "%s: %s; %s%s",
                      x->answer == STRATA_OP_APPROVAL ? "Not yet" : "Do not do it", advice.state,
                      advice.next, x->answer == STRATA_OP_REPLAY ? ":\n" : ".");
    }
    if (x->answer == STRATA_OP_REPLAY)
        (void)fwrite(x->operation.result, 1, x->operation.result_size, f);
}

/* The executor's descriptor stays open here until the report: if this server dies first, the
 * operation is in doubt at once. */
int tool_once_begin(struct mcp_call *call)
{
    const char *key = mcp_text(call, "key"), *what = mcp_text(call, "what");
    strata_op_answer answer;
    struct mcp_agent *a = call->agent;
    if (!mcp_can_hold(call->context))
        return mcp_refuse(call,
                          "once_begin: %d things are held already; report some first. Nothing was "
                          "recorded.",
                          MCP_HELD_MAX);
    strata_op_request request = {
        .size = sizeof request,
        .key = key,
        .parameters = what,
        .parameters_size = strlen(what),
        .command = what,
        .op_class = class_of(mcp_text(call, "class")),
        .needs_approval = json_is_true(mcp_argument(call, "needs_approval")),
        .budget = mcp_text(call, "budget"),
    };
    const char *amount = mcp_text(call, "amount");
    if (request.budget != NULL ? !strata_amount_parse(amount, &request.amount) : amount != NULL)
        return mcp_refuse(call, "once_begin: give budget and amount together, the amount like "
                                "12.50. Nothing was recorded.");
    int code = strata_op_begin(a->s, &request, &answer);
    if (code != STRATA_OK) {
        mcp_call_error(call, strata_last_error(a->s));
        (void)fputs(code == STRATA_INVALID || code == STRATA_LIMIT || code == STRATA_DENIED
                        ? ". Do not do it before once_begin accepts it."
                        : ". Do not do it. once_begin with the same key reports its state later.",
                    mcp_say(call));
        return MCP_REFUSED;
    }
    bool go = answer.answer == STRATA_OP_RUN;
    if (go)
        mcp_hold(call->context, a, MCP_HOLD_ONCE, key, answer.token, answer.executor);
    put_answer(mcp_say(call), key, &answer,
               !go && mcp_held(call->context, a, MCP_HOLD_ONCE, key) != 0);
    call->structured = json_pack("{s:b}", "go", go);
    return MCP_DONE;
}

static bool record_cost(struct mcp_call *call, const char *key)
{
    const char *text = mcp_text(call, "cost");
    uint64_t cost;
    if (text == NULL)
        return true;
    if (!strata_amount_parse(text, &cost))
        (void)fputs("once_report: write the cost like 12.50", mcp_say(call));
    else if (strata_spend_settle(call->agent->s, key, cost, NULL) != STRATA_OK)
        mcp_call_error(call, strata_last_error(call->agent->s));
    else
        return true;
    (void)fputs(". Do not do it again, only once_report.", mcp_say(call));
    return false;
}

int tool_once_report(struct mcp_call *call)
{
    const char *key = mcp_text(call, "key"), *outcome = mcp_text(call, "outcome");
    const json_t *result = mcp_argument(call, "result");
    bool cut = json_string_length(result) > STRATA_RESULT_SIZE_MAX;
    struct mcp_agent *a = call->agent;
    uint64_t token = mcp_held(call->context, a, MCP_HOLD_ONCE, key);
    if (token == 0)
        return mcp_refuse(
            call,
            "once_report: %s was not begun here by you, or is reported already. once_begin "
            "with the same key reports its state.",
            key);
    if (strcmp(outcome, "nothing_happened") == 0 && json_string_length(result) == 0)
        return mcp_refuse(
            call, "once_report: say in result how you know that nothing happened. Nothing was "
                  "recorded; if you do not know, report unknown.");
    if (!record_cost(call, key))
        return MCP_REFUSED;
    int fd = mcp_take_fd(call->context, a, MCP_HOLD_ONCE, key), code;
    if (strcmp(outcome, "done") == 0)
        code = strata_op_report(a->s, key, token, json_string_value(result),
                                cut ? STRATA_RESULT_SIZE_MAX : json_string_length(result), fd);
    else if (strcmp(outcome, "unknown") == 0)
        code = strata_op_abandon(a->s, key, token, fd);
    else
        code = strata_op_refuse(a->s, key, token, json_string_value(result), fd);
    if (code != STRATA_OK)
        mcp_call_error(call, strata_last_error(a->s));
    if (code != STRATA_OK && code != STRATA_CONFLICT) {
        mcp_hold(call->context, a, MCP_HOLD_ONCE, key, token, fd);
        (void)fprintf(mcp_say(call),
                      ". It is still yours to report: do not do it again, only once_report.");
        return MCP_REFUSED;
    }
    mcp_let_go(call->context, a, MCP_HOLD_ONCE, key);
    if (code != STRATA_OK)
        return MCP_REFUSED;
    (void)fprintf(mcp_say(call),
                  strcmp(outcome, "done") == 0      ? "%s is done; later callers get the result."
                  : strcmp(outcome, "unknown") == 0 ? "%s is in doubt. Do not retry unless "
                                                      "once_begin with the same key says so; else "
                                                      "a person decides. Go on with other work."
                                                    : "%s: it is recorded that nothing happened.",
                  key);
    if (cut && strcmp(outcome, "done") == 0)
        (void)fprintf(mcp_say(call), " Only the first %d bytes of it are kept.",
                      STRATA_RESULT_SIZE_MAX);
    return MCP_DONE;
}
