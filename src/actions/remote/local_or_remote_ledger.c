/* local_or_remote_ledger.c - locks, operations and their output; see local_or_remote.h. */
#include "actions/remote/local_or_remote.h"

#include "actions/output/once_advice.h"
#include "actions/remote/remote_step.h"
#include "api/internal/once_keys.h"
#include "base/os/env.h"
#include "base/util/alloc.h"
#include "engine/privacy/secret_formats.h"

const strata_error *reach_last_error(strata *s)
{
    return s != NULL ? strata_last_error(s) : step_error();
}

int reach_run_begin(strata *s, uint64_t *run, int *fd)
{
    *run = 0;
    *fd = -1;
    return s != NULL ? strata_run_begin(s, run, fd) : STRATA_OK;
}

/* --- locks ------------------------------------------------------------------------------------ */

static struct remote_request lock_step(const char *action, const char *name, uint64_t token,
                                       uint64_t ttl_ms)
{
    struct remote_request step = step_of(action);
    step_text(&step, "name", name);
    step_duration(&step, "ttl_ms", ttl_ms);
    if (token != 0)
        step_number(&step, "token", token);
    return step;
}

int reach_lock_acquire(strata *s, const char *name, uint64_t ttl_ms, uint64_t wait_ms, uint64_t run,
                       strata_lock *out)
{
    if (s != NULL)
        return strata_lock_acquire(s, name, ttl_ms, wait_ms, run, out);

    struct remote_request step = lock_step("lock acquire", name, 0, ttl_ms);
    step_duration(&step, "wait_ms", wait_ms);
    step.wait_ms = wait_ms;
    uint64_t asked_ms = st_clock_ms(ST_CLOCK_BOOT);
    int code = step_run(&step);
    if (code != STRATA_OK)
        return code;

    *out = (strata_lock){.token = out_json_get_u64(step_result(), "token")};
    struct remote_request renewal = lock_step("lock renew", name, out->token, ttl_ms);
    out->left_ms = step_term_left_ms(ttl_ms, asked_ms, &renewal);
    return STRATA_OK;
}

int reach_lock_renew(strata *s, const char *name, uint64_t token, uint64_t ttl_ms)
{
    if (s != NULL)
        return strata_lock_renew(s, name, token, ttl_ms);

    struct remote_request step = lock_step("lock renew", name, token, ttl_ms);
    step.is_brief = true;
    return step_run(&step);
}

/* If the server does not hear of it, the lock ends with its term. */
int reach_lock_release(strata *s, const char *name, uint64_t token)
{
    if (s != NULL)
        return strata_lock_release(s, name, token);

    struct remote_request step = lock_step("lock release", name, token, 0);
    step.is_brief = true;
    return step_run(&step);
}

int reach_server_fence(const char *name, uint64_t token)
{
    struct remote_request step = lock_step("fence", name, token, 0);
    step.only_reads = true;
    return step_run(&step);
}

/* --- an operation from its JSON --------------------------------------------------------------- */

static int state_named(const char *name)
{
    int state = STRATA_OP_IN_DOUBT;
    while (state > STRATA_OP_UNKNOWN && strcmp(strata_op_state_name(state), name) != 0)
        state--;
    return state;
}

static int class_named(const char *name)
{
    int index = STRATA_IDEMPOTENT;
    while (index > STRATA_NAKED && strcmp(once_classes[index], name) != 0)
        index--;
    return index;
}

static struct st_str result_of(const json_t *operation)
{
    json_t *digits = json_object_get(operation, "result_base64");
    json_auto_t *bytes = json_is_string(digits) ? json_pack("{s:O}", "base64", digits)
                                                : json_incref(json_object_get(operation, "result"));
    struct st_str result;
    return call_wire_read_bytes(bytes, step_memory(), &result) ? result : ST_STR("");
}

static strata_operation operation_of(const json_t *o)
{
    struct st_str result = result_of(o);
    return (strata_operation){
        .key = out_json_get(o, "key"),
        .state = state_named(out_json_get(o, "state")),
        .op_class = class_named(out_json_get(o, "class")),
        .token = out_json_get_u64(o, "token"),
        .attempts = (uint32_t)out_json_get_u64(o, "attempts"),
        .runs = (uint32_t)out_json_get_u64(o, "runs"),
        .holder = out_json_get(o, "holder"),
        .needs_approval = json_is_true(json_object_get(o, "needs_approval")),
        .approved = json_is_true(json_object_get(o, "approved")),
        .alive = json_is_true(json_object_get(o, "alive")),
        .proposed_ms = out_json_get_ms(o, "proposed_at"),
        .started_ms = out_json_get_ms(o, "started_at"),
        .ended_ms = out_json_get_ms(o, "ended_at"),
        .result = result.p,
        .result_size = result.n,
        .evidence = out_json_get(o, "evidence"),
        .person = out_json_get(o, "person"),
    };
}

/* --- operations ------------------------------------------------------------------------------- */

static struct remote_request op_step(const char *action, const char *key, uint64_t token)
{
    struct remote_request step = step_of(action);
    step_text(&step, "key", key);
    if (token != 0)
        step_number(&step, "token", token);
    return step;
}

static struct remote_request op_renewal(const char *key, uint64_t token, uint64_t term_ms)
{
    struct remote_request step = op_step("op renew", key, token);
    step_duration(&step, "term_ms", term_ms);
    return step;
}

int reach_op_period_key(strata *s, const char *key, int per, const char *zone, uint64_t age_ms,
                        char out[STRATA_NAME_SIZE_MAX + 1])
{
    if (s != NULL)
        return st_period_key(s, key, per, zone, age_ms, out);

    struct remote_request step = op_step("once period", key, 0);
    step_number(&step, "per", (uint64_t)per);
    step_text(&step, "tz", zone);
    step_duration(&step, "age_ms", age_ms);
    step.only_reads = true; /* at worst, it records a zone */
    int code = step_run(&step);
    (void)snprintf(out, STRATA_NAME_SIZE_MAX + 1, "%s", out_json_get(step_result(), "key"));
    return code;
}

static struct remote_request begin_step(const strata_op_request *request, uint64_t portable)
{
    struct remote_request step = op_step("once begin", request->key, 0);
    step_bytes(&step, "params", (struct st_str){request->parameters, request->parameters_size});
    step_number(&step, "class", (uint64_t)request->op_class);
    step_duration(&step, "valid_for_ms", request->valid_for_ms);
    step_flag(&step, "needs_approval", request->needs_approval);
    step_duration(&step, "term_ms", request->term_ms);
    step_text(&step, "command", request->command);
    step_text(&step, "directory", request->directory);
    if (portable != 0)
        step_number(&step, "portable", portable);
    if (request->budget != NULL) {
        step_text(&step, "budget", request->budget);
        step_number(&step, "millionths", request->amount);
        step_flag(&step, "up_to", request->up_to);
    }
    return step;
}

int reach_op_begin(strata *s, const strata_op_request *request, uint64_t portable,
                   strata_op_answer *answer, uint64_t *left_ms)
{
    *left_ms = request->term_ms;
    if (s != NULL)
        return st_op_begin_portable(s, request, portable, answer);

    struct remote_request step = begin_step(request, portable);
    uint64_t asked_ms = st_clock_ms(ST_CLOCK_BOOT);
    int code = step_run(&step);
    if (code == STRATA_USAGE && portable != 0) { /* a server of 0.12.0 knows no portable form */
        step = begin_step(request, 0);
        code = step_run(&step);
    }
    *answer = (strata_op_answer){
        .answer = (int)out_json_get_u64(step_result(), "answer"),
        .token = out_json_get_u64(step_result(), "token"),
        .executor = -1,
        .operation = operation_of(json_object_get(step_result(), "operation")),
    };
    if (code != STRATA_OK || answer->answer != STRATA_OP_RUN)
        return code;

    /* A renewal ends the loan of the operation's texts. A caller that is to run needs none. */
    answer->operation = (strata_operation){.op_class = answer->operation.op_class};
    struct remote_request renewal = op_renewal(request->key, answer->token, request->term_ms);
    *left_ms = step_term_left_ms(request->term_ms, asked_ms, &renewal);
    return STRATA_OK;
}

enum st_pruned_outcome reach_op_pruned(strata *s, const strata_op_request *request,
                                       uint64_t portable)
{
    if (s != NULL)
        return st_pruned_outcome(s, request, portable);

    uint64_t outcome = out_json_get_u64(step_result(), "pruned");
    return outcome <= ST_PRUNED_MISMATCH ? (enum st_pruned_outcome)outcome : ST_PRUNED_UNKNOWN;
}

int reach_op_renew(strata *s, const char *key, uint64_t token, uint64_t term_ms)
{
    if (s != NULL)
        return strata_op_renew(s, key, token, term_ms);

    struct remote_request step = op_renewal(key, token, term_ms);
    step.is_brief = true;
    return step_run(&step);
}

int reach_op_report(strata *s, const char *key, uint64_t token, struct st_str result, int executor)
{
    if (s != NULL)
        return strata_op_report(s, key, token, result.p, result.n, executor);

    struct remote_request step = op_step("op report", key, token);
    step_bytes(&step, "result", result);
    return step_run(&step);
}

int reach_op_refuse(strata *s, const char *key, uint64_t token, const char *proof, int executor)
{
    if (s != NULL)
        return strata_op_refuse(s, key, token, proof, executor);

    struct remote_request step = op_step("op refuse", key, token);
    step_text(&step, "evidence", proof);
    return step_run(&step);
}

/* If the server does not hear of it, the end of the term has the same effect. */
int reach_op_abandon(strata *s, const char *key, uint64_t token, int executor)
{
    if (s != NULL)
        return strata_op_abandon(s, key, token, executor);

    struct remote_request step = op_step("op abandon", key, token);
    step.is_brief = true;
    return step_run(&step);
}

int reach_op_retry(strata *s, const char *key)
{
    if (s != NULL)
        return strata_op_retry(s, key);

    struct remote_request step = op_step("once retry", key, 0);
    return step_run(&step);
}

int reach_op_checked(strata *s, const char *key, const char *evidence, struct st_str result)
{
    if (s != NULL)
        return strata_op_checked(s, key, evidence, result.p, result.n);

    struct remote_request step = op_step("once checked", key, 0);
    step_text(&step, "evidence", evidence);
    step_bytes(&step, "result", result);
    return step_run(&step);
}

int reach_op_get(strata *s, const char *key, strata_operation *out)
{
    if (s != NULL)
        return strata_op_get(s, key, out);

    struct remote_request step = op_step("op show", key, 0);
    step.only_reads = true;
    int code = step_run(&step);
    *out = operation_of(step_result());
    return code;
}

int reach_output_part_put(strata *s, const char *key, uint64_t token, uint64_t number,
                          struct st_str part)
{
    if (s != NULL)
        return st_output_part_gather(s, token, number, part);

    struct remote_request step = op_step("once put-part", key, token);
    step_number(&step, "part", number);
    step_bytes(&step, "result", part);
    return step_run(&step);
}

int reach_output_part_get(strata *s, uint64_t token, uint64_t number, struct st_str *out)
{
    if (s != NULL)
        return st_output_part_get(s, token, number, out);

    struct remote_request step = step_of("once get-part");
    step_number(&step, "token", token);
    step_number(&step, "part", number);
    step.only_reads = true;
    int code = step_run(&step);
    *out = result_of(step_result());
    return code;
}

/* --- spends ----------------------------------------------------------------------------------- */

int reach_spend_make_unknown(strata *s, const char *key)
{
    if (s != NULL)
        return strata_spend_settle(s, key, STRATA_AMOUNT_NONE, NULL);

    struct remote_request step = op_step("once unsettle", key, 0);
    return step_run(&step);
}

int reach_spend_get(strata *s, const char *key, strata_spend_visit *visit, void *arg)
{
    if (s != NULL)
        return strata_spend_get(s, key, visit, arg);

    struct remote_request step = op_step("once cost", key, 0);
    step.only_reads = true;
    step.is_brief = true;
    int code = step_run(&step);
    if (code != STRATA_OK)
        return code;

    const strata_spend spend = {
        .key = key,
        .state = (int)out_json_get_u64(step_result(), "state"),
        .unit = out_json_get(step_result(), "unit"),
        .set_aside = out_json_get_u64(step_result(), "millionths"),
    };
    return visit(arg, &spend);
}

/* --- output ----------------------------------------------------------------------------------- */

struct reach_output reach_output_begin(strata *s, int kind, const char *name)
{
    struct reach_output output = {.kind = kind, .name = name};
    if (s != NULL)
        output.writer = strata_output_begin(s, kind, name);
    else
        output.tail.alloc = st_alloc_libc();
    return output;
}

static struct st_str kept_end(const struct st_buf *tail)
{
    struct st_str all = st_buf_str(tail);
    if (all.n > STRATA_OUTPUT_SIZE_MAX)
        (void)st_take_front(&all, all.n - STRATA_OUTPUT_SIZE_MAX);
    return all;
}

void reach_output_add(struct reach_output *output, struct st_str bytes)
{
    if (output == NULL)
        return;

    strata_output_add(output->writer, bytes.p, bytes.n);
    struct st_buf *tail = &output->tail;
    if (tail->alloc == NULL)
        return;

    st_buf_add_str(tail, bytes);
    if (tail->n > (size_t)2 * STRATA_OUTPUT_SIZE_MAX)
        st_buf_drop_front(tail, tail->n - kept_end(tail).n);
}

void reach_output_end(struct reach_output *output, bool succeeded)
{
    strata_output_end(output->writer, succeeded);
    if (output->tail.n == 0)
        return;

    st_secrets_mask(output->tail.p, output->tail.n);
    bool is_of_task = output->kind == STRATA_OUTPUT_TASK;
    struct remote_request step = step_of(is_of_task ? "work output" : "once output");
    step_text(&step, is_of_task ? "id" : "key", output->name);
    step_bytes(&step, "output", kept_end(&output->tail));
    step_flag(&step, "succeeded", succeeded);
    step.is_brief = true;
    (void)step_run(&step);
    st_buf_release(&output->tail);
}
