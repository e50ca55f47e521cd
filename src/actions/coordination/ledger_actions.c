/* ledger_actions.c - see ledger_actions.h. */
#include "actions/coordination/ledger_actions.h"

#include "actions/dispatch/access_token_scope.h"

#include "actions/output/evidence.h"
#include "api/internal/remote_ledger.h"

#include <inttypes.h>

const struct param param_op_key = {
    .name = "key",
    .placeholder = "KEY",
    .type = PARAM_WORD,
    .traits = PARAM_REQUIRED,
};
const struct param param_op_result = {
    .name = "result",
    .option = "--result",
    .placeholder = "TEXT",
    .help = "the result; accepts `-` and @FILE",
    .type = PARAM_OUTPUT,
    .max = STRATA_RESULT_SIZE_MAX,
};
const struct param param_grant_token = {
    .name = "token",
    .option = "--token",
    .placeholder = "N",
    .help = "the token that the acquiring command printed",
    .type = PARAM_NUMBER,
};
const struct param param_ledger_evidence = {
    .name = "evidence",
    .option = "--evidence",
    .placeholder = "TEXT",
    .help = "how you know",
    .type = PARAM_WORD,
};
const struct param param_ledger_reason = {
    .name = "reason",
    .option = "--reason",
    .placeholder = "TEXT",
    .help = "the reason, for the record",
    .type = PARAM_WORD,
};
const struct param param_renewing = {
    .name = "renewing",
    .option = "--renewing",
    .help = "your program keeps renewing the lease: the default duration is 2m (5m on a Git "
            "remote), and --json has it "
            "as lease_ms",
    .type = PARAM_FLAG,
};

uint64_t ledger_term_ms(const struct action_call *call, const struct param *term, uint64_t usual_ms)
{
    if (action_given(call, &param_renewing))
        usual_ms = st_lease_default_ms(call->s, LEDGER_TERM_MS_RENEWING);
    return action_number(call, term, usual_ms);
}

json_t *ledger_with_term(const struct action_call *call, json_t *answer, uint64_t term_ms)
{
    if (!action_given(call, &param_renewing))
        return answer;
    return out_json_set(answer, "lease_ms", json_integer((json_int_t)term_ms));
}

int ledger_need_token(struct action_call *call, const char *listing)
{
    if (action_given(call, &param_grant_token))
        return STRATA_OK;

    const char *where = "";
    if (listing != NULL)
        where = action_format(call, " (`strata %s` shows it)", listing);
    return action_usage(
        call, "--token N is missing: the fencing token that the acquiring command printed%s",
        where);
}

struct st_str ledger_op_result(struct action_call *call)
{
    struct st_str result = action_value(call, &param_op_result)->text;
    if (result.n >= STRATA_RESULT_SIZE_MAX)
        action_warn(call, "the result is too long: its first %d bytes are kept",
                    STRATA_RESULT_SIZE_MAX);
    return result;
}

int ledger_answer_held(struct action_call *call, const char *member, const char *subject,
                       uint64_t token, bool held)
{
    return action_pack(call, "{s:o,s:I,s:b}", member, out_json_text(subject, strlen(subject)),
                       "token", (json_int_t)token, "held", (int)held);
}

/* --- reading ---------------------------------------------------------------------------------- */

int ledger_accept_known(struct action_call *call)
{
    int code = strata_ledger_catch_up(call->s, false);
    if (code == STRATA_OK)
        return STRATA_OK;

    /* The next call of the library replaces its error, so the call takes the error first. */
    (void)action_fail(call, code);
    strata_coordinator known = {0};
    if (code != STRATA_UNAVAILABLE || strata_coordinator_get(call->s, &known) != STRATA_OK)
        return code;
    if (known.position == 0 && !known.here)
        return code;

    action_note(call, "this is what is known here, up to entry %" PRIu64 "; %s", known.position,
                call->error.message);
    action_show_notes(call);
    call->error = (struct action_error){0};
    return STRATA_OK;
}

/* --- text ------------------------------------------------------------------------------------- */

static uint64_t last_change_ms(const strata_operation *operation)
{
    if (operation->ended_ms != 0)
        return operation->ended_ms;
    return operation->started_ms != 0 ? operation->started_ms : operation->proposed_ms;
}

void ledger_put_operation(FILE *f, const strata_operation *operation)
{
    bool in_doubt = operation->state == STRATA_OP_IN_DOUBT;
    const char *state = in_doubt ? "in doubt" : strata_op_state_name(operation->state);
    say_put(f, "%s: %s", say_name(operation->key).text, state);

    bool proposed = operation->state == STRATA_OP_PROPOSED;
    if (proposed && operation->approved)
        (void)fputs(", approved", f);
    else if (proposed && operation->needs_approval)
        (void)fputs(", waits for approval", f);

    struct st_once_result ran;
    if (out_once_result(operation, &ran) && ran.exit != 0)
        say_put(f, ", but its command failed with exit code %d", ran.exit);

    const char *comma = operation->holder[0] != '\0' ? ", " : "";
    say_put(f, " (%s%s%s)", operation->holder, comma, say_age(last_change_ms(operation)).text);
    if (in_doubt && operation->alive)
        (void)fputs("; one of its processes still runs", f);
    (void)fputc('\n', f);
}

void ledger_put_output(FILE *f, struct st_str text)
{
    while (text.n > 0) {
        struct st_str line = st_take_until(&text, '\n');
        while (line.n > 0) {
            struct st_str column = st_take_until(&line, '\t');
            out_put_text(f, column.p, column.n, 0);
            if (line.n > 0)
                (void)fputc('\t', f);
        }
        (void)fputc('\n', f);
    }
}

int ledger_check_own_run(struct action_call *call, const char *key, uint64_t token)
{
    if (call->caller.secret == NULL)
        return STRATA_OK;

    /* The step itself reports an unknown key or a wrong token. */
    strata_operation operation;
    int code = strata_op_get(call->s, key, &operation);
    if (code != STRATA_OK)
        return code == STRATA_NOT_FOUND ? STRATA_OK : code;
    if (token != 0 && token != operation.token)
        return STRATA_OK;
    return rights_check_holder(call, operation.holder);
}
