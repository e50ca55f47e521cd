/*
 * hook_once.c - before a call of a listed tool: begins its operation, or refuses the call.
 *
 * Agents obey these texts. Each one first says that this call was not made, and none suggests
 * another way to the same effect.
 */
#include "cli/agents/tool_keys.h"

#include "output/prime.h"
#include "store/system/trace.h"

/* Of an earlier answer, as the model reads it. Bytes. */
#define ANSWER_SHOWN_MAX 2000
/* Of a person's reason or an error. Bytes. */
#define REASON_SHOWN_MAX 400

#define NO_OTHER_WAY "Do not call it again, with these or other words, and do not use another way. "
#define GO_ON        "Go on with the rest of your work.\n"

struct listed_call {
    struct hook *h;
    strata_once_tool rule;
    struct tool_keys keys;
    bool is_variant;
    const char *key;
    strata_op_answer answer;
};

/* --- refusing --------------------------------------------------------------------------------- */

static void begin_refusal(struct hook *h)
{
    h->verdict = HOOK_REFUSES;
    (void)fprintf(h->say, "Strata: this call of %s was NOT made. ", out_excerpt(h->tool_name).text);
}

void hook_once_fail(struct hook *h, const char *why)
{
    begin_refusal(h);
    (void)fputs("A person has ruled that this tool must not run twice, and Strata cannot check "
                "that now: ",
                h->say);
    out_put_quoted(h->say, why, REASON_SHOWN_MAX);
    (void)fputs(". Do not use another way. Try the same call later; if it still fails, tell a "
                "person.\n",
                h->say);
}

static void say_repeat(FILE *f, const strata_operation *o)
{
    char stamp[OUT_STAMP_SIZE];
    out_stamp(o->started_ms != 0 ? o->started_ms : o->ended_ms, stamp);
    (void)fprintf(f, "It is ALREADY DONE: the same call ran at %s (%s)", stamp,
                  out_holder(o->holder));

    if (o->result_size > 0) {
        (void)fputs(", and answered ", f);
        out_put_quoted(f, o->result, ANSWER_SHOWN_MAX);
    } else if (o->evidence[0] != '\0') {
        (void)fputs(", and a person has confirmed it: ", f);
        out_put_quoted(f, o->evidence, REASON_SHOWN_MAX);
    }
    (void)fputs(". This is no error: treat the step as done. " NO_OTHER_WAY GO_ON, f);
}

static void say_approval(FILE *f, const struct listed_call *call)
{
    if (!call->is_variant) {
        (void)fputs("It needs a person's approval, and a person has been asked. After the "
                    "approval, the call passes if you make it with exactly the same arguments. Do "
                    "not use another way. Until then, go on with other work.\n",
                    f);
        return;
    }

    (void)fprintf(f, "An earlier call had the same %s, but other arguments",
                  out_excerpt(call->rule.key_from).text);

    strata_operation first;
    bool known = strata_op_get(call->h->c->s, call->keys.first, &first) == STRATA_OK;
    if (known && first.state == STRATA_OP_COMMITTED) {
        char stamp[OUT_STAMP_SIZE];
        out_stamp(first.started_ms, stamp);
        (void)fprintf(f, "; it ran at %s, and answered ", stamp);
        out_put_quoted(f, first.result, ANSWER_SHOWN_MAX);
    } else if (known) {
        (void)fprintf(f, "; its state is %s", strata_op_state_name(first.state));
    }

    (void)fputs(". So this may be a repeat in other words, or a second call that is wanted. A "
                "person has been asked. If they approve it, it passes with exactly these "
                "arguments. Do not reword it, do not use another way, and do not report it as "
                "made. " GO_ON,
                f);
}

static void refuse(struct listed_call *call)
{
    FILE *f = call->h->say;
    const strata_operation *o = &call->answer.operation;
    begin_refusal(call->h);

    switch (call->answer.answer) {
    case STRATA_OP_REPLAY:
        say_repeat(f, o);
        break;
    case STRATA_OP_APPROVAL:
        say_approval(f, call);
        break;
    case STRATA_OP_BUSY:
        (void)fprintf(f,
                      "The same call was begun by %s, and has not reported its result. If no "
                      "report comes, a person is asked. " NO_OTHER_WAY GO_ON,
                      out_holder(o->holder));
        break;
    case STRATA_OP_DOUBT:
        (void)fputs("The same call was begun before, and it is unknown whether it had its effect. "
                    "A person has been asked. Do not report it as done. " NO_OTHER_WAY GO_ON,
                    f);
        break;
    case STRATA_OP_ENDED:
        (void)fputs("It has not had its effect, and a person has decided against it: ", f);
        out_put_quoted(f, o->evidence, REASON_SHOWN_MAX);
        (void)fputs(". " NO_OTHER_WAY GO_ON, f);
        break;
    default:
        (void)fputs(
            "Such a call was made before, but its result is no longer kept. " NO_OTHER_WAY GO_ON,
            f);
    }
}

/* --- beginning -------------------------------------------------------------------------------- */

/* What a person reads in the case. */
static const char *description_of(const struct listed_call *call)
{
    struct cli *c = call->h->c;
    const char *text = cli_format(c, "%s %s", call->h->tool_name, call->keys.arguments);
    if (!call->is_variant)
        return text;

    const strata_op_description *first;
    bool known = strata_op_describe(c->s, call->keys.first, &first) == STRATA_OK;
    return cli_format(c, "[a second call with the same %s] %s\nThe first call, %s: %s",
                      call->rule.key_from, text, call->keys.first, known ? first->command : "");
}

static int begin_operation(struct listed_call *call, bool is_variant)
{
    strata *s = call->h->c->s;
    call->is_variant = is_variant;
    call->key = is_variant ? call->keys.variant : call->keys.first;

    strata_op_request request = {
        .size = sizeof request,
        .key = call->key,
        .parameters = call->keys.arguments,
        .parameters_size = strlen(call->keys.arguments),
        .needs_approval = is_variant || call->rule.needs_approval,
        .term_ms = call->rule.report_ms,
        .command = description_of(call),
        .directory = hook_text(call->h->input, "cwd"),
        .task = call->keys.task,
    };
    int code = strata_op_begin(s, &request, &call->answer);
    if (code != STRATA_OK)
        return code;

    /* Two earlier calls must not be waited for: one that was denied, and one of a dead agent. */
    const strata_operation *o = &call->answer.operation;
    uint64_t token = o->token;
    if (call->answer.answer == STRATA_OP_ENDED && tool_call_was_not_made(o))
        code = strata_op_retry(s, call->key);
    else if (call->answer.answer == STRATA_OP_BUSY && hook_once_caller_is_gone(call->h, o))
        code = strata_op_abandon(s, call->key, token, -1);
    else
        return STRATA_OK;

    /* After a conflict, another process was faster. */
    if (code != STRATA_OK && code != STRATA_CONFLICT)
        return code;
    return strata_op_begin(s, &request, &call->answer);
}

static int begin_call(struct listed_call *call)
{
    if (call->keys.variant_waits)
        return begin_operation(call, true);

    int code = begin_operation(call, false);
    while (code == STRATA_OK && call->answer.answer == STRATA_OP_PRUNED && call->keys.is_filtered) {
        tool_keys_skip(call->h, &call->keys);
        code = begin_operation(call, false);
    }

    if (code == STRATA_OK && call->answer.answer == STRATA_OP_MISMATCH)
        code = begin_operation(call, true);
    return code;
}

void hook_once_begin(struct hook *h)
{
    struct cli *c = h->c;
    struct listed_call call = {.h = h};
    int code = strata_once_tool_find(c->s, h->tool_name, &call.rule);
    if (code == STRATA_NOT_FOUND)
        return; /* the rule was just lifted */

    if (code == STRATA_OK) {
        call.rule.key_from = cli_format(c, "%s", call.rule.key_from);
        hook_once_close_denied(h);
        code = strata_ledger_catch_up(c->s, true);
    }
    if (code == STRATA_OK)
        code = tool_keys_find(h, &call.rule, &call.keys);
    if (code == STRATA_OK)
        code = begin_call(&call);
    if (code != STRATA_OK) {
        hook_once_fail(h, strata_last_error(c->s)->message);
        return;
    }

    ST_TRACE("hook: the call of %s is the operation %s", h->tool_name, call.key);
    if (call.answer.answer != STRATA_OP_RUN) {
        refuse(&call);
    } else if (!hook_once_remember(h, call.key, call.answer.token)) {
        const char *why = "its note could not be written";
        const char *proof = cli_format(c, TOOL_CALL_NOT_MADE ": %s", why);
        (void)strata_op_refuse(c->s, call.key, call.answer.token, proof, -1);
        hook_once_fail(h, why);
    }
}
