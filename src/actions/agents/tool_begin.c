/*
 * tool_begin.c - before a call of a listed tool: begins its operation, or refuses the call.
 *
 * Agents obey these texts. The hook first says that this call was not made, and none of them
 * suggests another way to the same effect.
 */
#include "actions/agents/tool_keys.h"
#include "actions/agents/tool_notes.h"
#include "api/internal/remote_ledger.h"
#include "base/os/trace.h"
#include "engine/core/once_tool_mark.h"

#include <stdlib.h>

/* Of an earlier answer, as the model reads it. Bytes. */
#define ANSWER_SHOWN_MAX 2000
/* Of a person's reason. Bytes. */
#define REASON_SHOWN_MAX 400

#define NO_OTHER_WAY "Do not call it again, with these or other words, and do not use another way. "
#define GO_ON        "Go on with the rest of your work.\n"

/* More than a hook reads. */
#define ARGUMENTS_SIZE_MAX ((uint64_t)16 * 1024 * 1024)

static const struct param param_tool_arguments = {.name = "arguments",
                                                  .placeholder = "ARGUMENTS",
                                                  .type = PARAM_TEXT,
                                                  .max = ARGUMENTS_SIZE_MAX,
                                                  .traits = PARAM_REQUIRED};
static const struct param param_tool_parent = {
    .name = "parent", .placeholder = "PARENT", .type = PARAM_WORD};
static const struct param param_tool_occasion = {
    .name = "occasion", .placeholder = "OCCASION", .type = PARAM_WORD};
static const struct param param_tool_directory = {
    .name = "directory", .placeholder = "DIRECTORY", .type = PARAM_WORD};
/* These two are only noted, for the hook that later looks whether the client has denied the call. */
static const struct param param_tool_call_id = {
    .name = "call", .placeholder = "CALL", .type = PARAM_WORD};
static const struct param param_tool_transcript = {
    .name = "transcript", .placeholder = "TRANSCRIPT", .type = PARAM_WORD};

struct listed_call {
    struct action_call *hook;
    struct tool_use use;
    strata_once_tool rule;
    struct tool_keys keys;
    bool is_variant;
    const char *key;
    strata_op_answer answer;
};

/* --- refusing --------------------------------------------------------------------------------- */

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
        (void)fputs(", and an operator has confirmed it: ", f);
        out_put_quoted(f, o->evidence, REASON_SHOWN_MAX);
    }
    (void)fputs(". This is no error: treat the step as done. " NO_OTHER_WAY GO_ON, f);
}

/* Without --key-from, all arguments form the key. So a variant differs only in letter case. */
static const char *shared_with_first(const struct listed_call *call)
{
    return call->rule.key_from[0] != '\0' ? call->rule.key_from : "words";
}

static void say_approval(FILE *f, const struct listed_call *call)
{
    if (!call->is_variant) {
        (void)fputs("It needs an operator's approval, and an operator has been asked. After the "
                    "approval, the call passes if you make it with exactly the same arguments. Do "
                    "not use another way. Until then, go on with other work.\n",
                    f);
        return;
    }

    (void)fprintf(f, "An earlier call had the same %s, but other arguments or letter case",
                  out_excerpt(shared_with_first(call)).text);

    strata_operation first;
    bool known = strata_op_get(call->hook->s, call->keys.first, &first) == STRATA_OK;
    if (known && first.state == STRATA_OP_COMMITTED) {
        char stamp[OUT_STAMP_SIZE];
        out_stamp(first.started_ms, stamp);
        (void)fprintf(f, "; it ran at %s, and answered ", stamp);
        out_put_quoted(f, first.result, ANSWER_SHOWN_MAX);
    } else if (known) {
        (void)fprintf(f, "; its state is %s", strata_op_state_name(first.state));
    }

    (void)fputs(
        ". So this may be the same call reworded, or a second call that is wanted. An operator has "
        "been asked. If they approve it, it passes with exactly these arguments. Do not reword it, "
        "do not use another way, and do not report it as made. " GO_ON,
        f);
}

static void say_refusal(FILE *f, const struct listed_call *call)
{
    const strata_operation *o = &call->answer.operation;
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
                      "report comes, an operator is asked. " NO_OTHER_WAY GO_ON,
                      out_holder(o->holder));
        break;
    case STRATA_OP_DOUBT:
        (void)fputs("The same call was begun before, and it is unknown whether it had its effect. "
                    "An operator has been asked. Do not report it as done. " NO_OTHER_WAY GO_ON,
                    f);
        break;
    case STRATA_OP_ENDED:
        (void)fputs("It did not take effect, and an operator has rejected it: ", f);
        out_put_quoted(f, o->evidence, REASON_SHOWN_MAX);
        (void)fputs(". " NO_OTHER_WAY GO_ON, f);
        break;
    default:
        (void)fputs(
            "Such a call was made before, but its result is no longer kept. " NO_OTHER_WAY GO_ON,
            f);
    }
}

static int refuse(const struct listed_call *call)
{
    char *text = NULL;
    size_t size = 0;
    FILE *f = open_memstream(&text, &size);
    out_need_memory(f != NULL);
    say_refusal(f, call);
    out_need_memory(fclose(f) == 0);

    int code =
        action_pack(call->hook, "{s:b,s:o}", "passes", false, "refusal", out_json_text(text, size));
    free(text);
    return code;
}

/* --- beginning -------------------------------------------------------------------------------- */

/* What a person reads in the case. */
static const char *description_of(const struct listed_call *call)
{
    struct action_call *hook = call->hook;
    const char *text = action_format(hook, "%s %s", call->use.name, call->keys.arguments);
    if (!call->is_variant)
        return text;

    const strata_op_description *first;
    bool known = strata_op_describe(hook->s, call->keys.first, &first) == STRATA_OK;
    return action_format(hook, "[a second call with the same %s] %s\nThe first call, %s: %s",
                         shared_with_first(call), text, call->keys.first,
                         known ? first->command : "");
}

/* A wrong guess costs no safety: a late report still ends the doubt. */
static bool caller_is_gone(strata *s, const strata_operation *o)
{
    if (o->state != STRATA_OP_EXECUTING || o->holder[0] == '\0' ||
        st_operation_is_elsewhere(s, o->key))
        return false;
    return strata_agent_presence(s, o->holder).state == STRATA_PRESENCE_ENDED;
}

static int begin_operation(struct listed_call *call, bool is_variant)
{
    strata *s = call->hook->s;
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
        .directory = action_text(call->hook, &param_tool_directory),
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
    else if (call->answer.answer == STRATA_OP_BUSY && caller_is_gone(s, o))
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
    const char *doubt;
    int code = tool_keys_find_doubt(call->hook, &call->use, &doubt);
    if (code != STRATA_OK)
        return code;
    if (doubt != NULL)
        call->keys.first = doubt;
    else if (call->keys.variant_waits)
        return begin_operation(call, true);

    code = begin_operation(call, false);
    while (code == STRATA_OK && call->answer.answer == STRATA_OP_PRUNED && call->keys.is_filtered) {
        tool_keys_skip(call->hook, &call->keys);
        code = begin_operation(call, false);
    }

    if (code == STRATA_OK && call->answer.answer == STRATA_OP_MISMATCH)
        code = begin_operation(call, true);
    return code;
}

static int let_pass(struct action_call *hook)
{
    return action_pack(hook, "{s:b}", "passes", true);
}

static int note_and_pass(const struct listed_call *call)
{
    struct action_call *hook = call->hook;
    json_auto_t *note =
        json_pack("{s:s,s:I,s:s*,s:s*}", "key", call->key, "token", (json_int_t)call->answer.token,
                  "call", action_text(hook, &param_tool_call_id), "transcript",
                  action_text(hook, &param_tool_transcript));
    if (tool_note_write(hook, note))
        return let_pass(hook);

    const char *why = "its note could not be written";
    const char *proof = action_format(hook, TOOL_CALL_NOT_MADE ": %s", why);
    (void)strata_op_refuse(hook->s, call->key, call->answer.token, proof, -1);
    hook->wrote = true;
    return action_refuse(hook, STRATA_IO, NULL, "%s", why);
}

static int read_use(struct action_call *hook, struct tool_use *use)
{
    *use = (struct tool_use){
        .name = action_text(hook, &param_hook_tool),
        .arguments = action_text(hook, &param_tool_arguments),
        .parent = action_text(hook, &param_tool_parent),
        .occasion = action_text(hook, &param_tool_occasion),
    };
    json_auto_t *arguments = json_loads(use->arguments, JSON_DECODE_ANY, NULL);
    if (use->name == NULL || arguments == NULL)
        return action_usage(hook, "a tool call needs a tool name and JSON arguments");
    return STRATA_OK;
}

static int hook_begin(struct action_call *hook)
{
    struct listed_call call = {.hook = hook};
    int code = read_use(hook, &call.use);
    if (code == STRATA_OK)
        code = strata_once_tool_find(hook->s, call.use.name, &call.rule);
    if (code == STRATA_NOT_FOUND)
        return let_pass(hook); /* the rule was just lifted */
    if (code != STRATA_OK)
        return code;

    struct st_str names = st_str_of(call.rule.key_from);
    bool only_with_key = st_take_only_with_key(&names);
    call.rule.key_from = action_format(hook, "%.*s", (int)names.n, names.p);

    /* This needs no ledger, so such a call also passes where the coordinator is out of reach. */
    if (only_with_key && tool_use_lacks_key(&call.use, &call.rule)) {
        ST_TRACE("hook: the call of %s lacks a key argument, and is not guarded", call.use.name);
        return let_pass(hook);
    }

    code = strata_ledger_catch_up(hook->s, true);
    if (code == STRATA_OK)
        code = tool_keys_find(hook, &call.use, &call.rule, &call.keys);
    if (code == STRATA_OK)
        code = begin_call(&call);
    if (code != STRATA_OK)
        return code;

    ST_TRACE("hook: the call of %s is the operation %s", call.use.name, call.key);
    return call.answer.answer == STRATA_OP_RUN ? note_and_pass(&call) : refuse(&call);
}

const struct action tool_begin_actions[] = {
    {
        .name = "hook begin",
        .params = {&param_hook_session, &param_tool_arguments, &param_hook_tool, &param_hook_note,
                   &param_tool_parent, &param_tool_occasion, &param_tool_directory,
                   &param_tool_call_id, &param_tool_transcript},
        .offered = TO_HTTP,
        .run = hook_begin,
        .summary = "begin the operation of a call of a listed tool, or refuse the call",
    },
    {0},
};
