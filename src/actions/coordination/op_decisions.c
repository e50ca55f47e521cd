/* op_decisions.c - what only a person decides about a once-only operation. */
#include "actions/coordination/ledger_actions.h"

#include "actions/output/evidence.h"
#include "actions/pending/cases.h"
#include "base/util/alloc.h"

/* In the order of the outcomes of strata_op_settle(). */
static const struct param param_outcome = {
    .name = "outcome",
    .option = "--outcome",
    .placeholder = "committed|failed|retry",
    .help = "committed: it happened; failed: it did not; retry: it did not, and should run again",
    .type = PARAM_CHOICE,
};
static const struct param param_failed_key = {
    .name = "key",
    .placeholder = "KEY",
    .type = PARAM_WORD,
};
static const struct param param_all_failures = {
    .name = "all",
    .option = "--all",
    .help = "accept all failures",
    .type = PARAM_FLAG,
};
static const struct param param_shown_case = {
    .name = "case",
    .option = "--case",
    .placeholder = "ID",
    .type = PARAM_WORD,
    .traits = PARAM_GLOBAL,
};

/* --- settle, approve, reject, again ----------------------------------------------------------- */

/* The end of a sentence. "": the command is not recorded. */
static const char *last_call_of(struct action_call *call, const char *key)
{
    const strata_op_description *asked;
    if (strata_op_describe(call->s, key, &asked) != STRATA_OK || asked->command[0] == '\0')
        return "";
    return action_format(call, "; %s last called it with `%s`", out_holder(asked->agent),
                         out_excerpt(asked->command).text);
}

/* Strata starts no operation by itself. So this says who has to do what. NULL: it has happened, or never will. */
static json_t *next_step(const strata_operation *operation, const char *last_call)
{
    if (operation->state == STRATA_OP_PROPOSED)
        return out_json_line("it has not run yet: the next caller of the key runs it%s", last_call);
    if (operation->state != STRATA_OP_FAILED)
        return NULL;

    ST_AUTO(st_buf_release) struct st_buf key = {.alloc = st_alloc_libc()};
    out_add_shell_word(&key, operation->key);
    out_need_memory(!key.failed);
    return out_json_line(
        "no caller runs it again until you run `strata op again %s --reason TEXT`%s", key.p,
        last_call);
}

/* `code` is that of the decision. */
static int answer_decided(struct action_call *call, int code)
{
    if (code != STRATA_OK)
        return code;

    const char *key = action_text(call, &param_op_key);
    const char *last_call = last_call_of(call, key);
    strata_operation *operation = action_memory(call, sizeof *operation);
    if (strata_op_get(call->s, key, operation) != STRATA_OK)
        return action_fail_after_write(call);

    call->shown = operation;
    json_t *next = next_step(operation, last_call);
    json_t *result = out_json_operation(operation);
    if (next != NULL)
        result = out_json_set(result, "next", next);
    return action_result(call, result);
}

static void decided_text(struct action_call *call, FILE *f)
{
    const strata_operation *operation = call->shown;
    if (!call->caller.quiet)
        ledger_put_operation(f, operation);
    if (json_object_get(call->result, "next") != NULL)
        action_note(call, "%s", out_json_get(call->result, "next"));
}

static int op_settle(struct action_call *call)
{
    if (!action_given(call, &param_outcome))
        return action_usage(call, "--outcome is committed (it happened), failed (it did not) or "
                                  "retry (it did not, and should run again)");

    const char *evidence = action_text(call, &param_ledger_evidence);
    if (evidence == NULL)
        return action_usage(call, LEDGER_EVIDENCE_MISSING);

    int outcome = (int)action_number(call, &param_outcome, 0);
    struct st_str result = ledger_op_result(call);
    int code = strata_op_settle(call->s, action_text(call, &param_op_key), outcome,
                                action_need_person(call), evidence, result.p, result.n);
    return answer_decided(call, code);
}

static int op_approve(struct action_call *call)
{
    const char *reason = action_text(call, &param_ledger_reason);
    int code = strata_op_decide(call->s, action_text(call, &param_op_key), true,
                                action_need_person(call), reason != NULL ? reason : "");
    return answer_decided(call, code);
}

static int op_reject(struct action_call *call)
{
    const char *reason = action_text(call, &param_ledger_reason);
    if (reason == NULL)
        return action_usage(call, "--reason TEXT is missing");

    int code = strata_op_decide(call->s, action_text(call, &param_op_key), false,
                                action_need_person(call), reason);
    return answer_decided(call, code);
}

static int op_again(struct action_call *call)
{
    const char *reason = action_text(call, &param_ledger_reason);
    if (reason == NULL)
        return action_usage(call, "--reason TEXT is missing");

    int code = strata_op_again(call->s, action_text(call, &param_op_key), action_need_person(call),
                               reason);
    return answer_decided(call, code);
}

/* --- accept ----------------------------------------------------------------------------------- */

/* If the person answers a case, a failure that came after the case was shown is not part of it. */
static uint64_t latest_seen_ms(const struct action_call *call)
{
    const char *id = action_text(call, &param_shown_case);
    enum case_kind kind;
    char subject[STRATA_NAME_SIZE_MAX + 1];
    uint64_t since_ms;
    if (id != NULL && case_id_split(id, &kind, subject, &since_ms))
        return since_ms;
    return UINT64_MAX;
}

/* There may be more failures than one record holds. So each gets its own, and one flush follows. */
static int accept_failures(struct action_call *call, json_t *failures, size_t *count)
{
    const char *key = action_text(call, &param_failed_key);
    const char *person = action_need_person(call);
    uint64_t seen_ms = latest_seen_ms(call);

    const char *id;
    const json_t *failure;
    json_object_foreach(failures, id, failure)
    {
        bool named = key == NULL || strcmp(key, out_json_get(failure, "key")) == 0;
        bool seen = (uint64_t)json_integer_value(json_object_get(failure, "ended_ms")) <= seen_ms;
        if (!named || !seen)
            continue;

        strata_op accepted = {STRATA_SET, ST_ACCEPTED_FAILURES_ENTITY, id, person,
                              .value_size = STRATA_NUL};
        int code = strata_write(call->s, &accepted, 1, STRATA_NO_FLUSH, NULL, NULL);
        if (code != STRATA_OK)
            return code;
        ++*count;
    }
    return strata_flush(call->s);
}

/* The operation stays as it is. A fact keeps its failure out of `pending`. */
static int op_accept(struct action_call *call)
{
    const char *key = action_text(call, &param_failed_key);
    if ((key != NULL) == action_given(call, &param_all_failures))
        return action_usage(call, "give either a key or --all");

    json_auto_t *failures = NULL;
    int code = cases_failed_commands(call->s, &failures);
    if (code != STRATA_OK)
        return code;

    size_t count = 0;
    code = accept_failures(call, failures, &count);
    if (code != STRATA_OK)
        return action_fail_midway(call, code, count);

    if (key != NULL && count == 0) {
        action_refuse(call, STRATA_NOT_FOUND, "see: strata pending",
                      "%s has no pending failure to accept", say_shown(key).text);
        return action_recommend(call, "pending");
    }
    return action_pack(call, "{s:I}", "count", (json_int_t)count);
}

static void op_accept_text(struct action_call *call, FILE *f)
{
    (void)f;
    uint64_t count = (uint64_t)json_integer_value(json_object_get(call->result, "count"));
    action_say_done(call, action_format(call, "%llu", (unsigned long long)count),
                    "accepted %s; nothing runs again",
                    say_count(count, "failure", "failures").text);
}

const struct action op_decision_actions[] = {
    {
        .name = "op settle",
        .params = {&param_op_key, &param_outcome, &param_ledger_evidence, &param_op_result,
                   &param_by},
        .offered = TO_CLI | TO_PAGE,
        .who = WHO_PEOPLE,
        .run = op_settle,
        .text = decided_text,
        .summary = "record the outcome of an operation in doubt (operators only)",
        .details = "Strata refuses while a process of the operation still runs. It also refuses "
                   "without a terminal, or if the environment shows that an agent is calling. This "
                   "prevents mistakes; it is not a security barrier.",
        .examples =
            {{"strata op settle mail-7 --outcome committed --evidence \"it is in the outbox\"",
              "it happened"},
             {"strata op settle mail-7 --outcome retry --evidence \"the outbox is empty\"",
              "it did not; the next caller runs it"}},
    },
    {
        .name = "op approve",
        .params = {&param_op_key, &param_ledger_reason, &param_by},
        .offered = TO_CLI | TO_PAGE,
        .who = WHO_PEOPLE,
        .run = op_approve,
        .text = decided_text,
        .summary = "approve an operation (operators only)",
        .examples = {{"strata op approve pay-9", "the next caller runs it"}},
    },
    {
        .name = "op reject",
        .params = {&param_op_key, &param_ledger_reason, &param_by},
        .offered = TO_CLI | TO_PAGE,
        .who = WHO_PEOPLE,
        .run = op_reject,
        .text = decided_text,
        .summary = "reject an operation (operators only)",
        .examples = {{"strata op reject pay-9 --reason \"wrong account\"", "it is never run"}},
    },
    {
        .name = "op again",
        .params = {&param_op_key, &param_ledger_reason, &param_by},
        .offered = TO_CLI | TO_PAGE,
        .who = WHO_PEOPLE,
        .listed_by = "op list",
        .run = op_again,
        .text = decided_text,
        .summary = "let an ended operation run once more (operators only)",
        .examples = {{"strata op again deploy-42 --reason \"rolled back by hand\"",
                      "the next caller runs it"}},
    },
    {
        .name = "op accept",
        .params = {&param_failed_key, &param_all_failures, &param_by, &param_shown_case},
        .offered = TO_CLI | TO_PAGE,
        .who = WHO_PEOPLE,
        .run = op_accept,
        .text = op_accept_text,
        .summary = "take a failed command off the pending list (operators only)",
        .details = "The operation stays as it is: its callers still get the failure, and `strata "
                   "op again` can still let it run once more. If that run fails too, it is pending "
                   "again.",
        .examples = {{"strata op accept mail-7", "this failure"},
                     {"strata op accept --all", "all of them"}},
    },
    {0},
};

/* --- machine-off ------------------------------------------------------------------------------ */

static int op_machine_off(struct action_call *call)
{
    const char *evidence = action_text(call, &param_ledger_evidence);
    if (evidence == NULL)
        return action_usage(call, LEDGER_EVIDENCE_MISSING);

    const char *key = action_text(call, &param_op_key);
    int code = strata_op_machine_off(call->s, key, action_need_person(call), evidence);
    if (code != STRATA_OK)
        return code;

    json_t *result = out_with_job(json_pack("{s:s}", "key", key), st_operation_job(call->s, key));
    struct say_words job = out_job_words(result);
    if (job.text[0] != '\0')
        action_note(call, "unless it pushes again, this CI job counts as gone: %s", job.text);

    strata_operation now;
    if (strata_op_get(call->s, key, &now) == STRATA_OK && now.state == STRATA_OP_PROPOSED)
        action_note(call, "%s had not started: the next caller of the key runs it", key);
    else
        action_note(call, "%s can now be settled: strata op settle", key);
    return action_result(call, result);
}

/* The help lists this with the commands for several machines, so it has a table of its own. */
const struct action op_machine_actions[] = {
    {
        .name = "op machine-off",
        .params = {&param_op_key, &param_ledger_evidence, &param_by},
        .offered = TO_CLI,
        .who = WHO_PEOPLE,
        .run = op_machine_off,
        .summary = "state that an operation's machine is off (operators only)",
        .details = "If a cluster loses a machine, its operations are in doubt. They may still run "
                   "there, so Strata refuses to settle them as failed or for a retry. This command "
                   "ends that refusal. A machine that only sleeps is not off: its command goes on "
                   "when it wakes.\n\n"
                   "For an operation of a CI job (`init --ephemeral`), it works at once. So check "
                   "first that the job has ended. It fetches, and shows when the job last pushed. "
                   "If the job pushes again, `op settle` is refused again.",
        .examples = {{"strata op machine-off mail-7 --evidence \"its power supply is dead\"",
                      "then settle it"}},
    },
    {0},
};
