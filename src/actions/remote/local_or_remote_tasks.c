/* local_or_remote_tasks.c - the tasks of a worker; see local_or_remote.h. */
#include "actions/remote/local_or_remote.h"

#include "actions/output/task_output.h"
#include "actions/remote/remote_step.h"
#include "api/internal/worker_attempts.h"
#include "base/os/env.h"
#include "engine/causal/stage.h"

static struct remote_request task_step(const char *action, const char *id, uint64_t token)
{
    struct remote_request step = step_of(action);
    step_text(&step, "id", id);
    if (token != 0)
        step_number(&step, "token", token);
    return step;
}

static struct remote_request claim_renewal(const char *id, uint64_t token, uint64_t term_ms)
{
    struct remote_request step = task_step("work renew", id, token);
    step_duration(&step, "term_ms", term_ms);
    return step;
}

void reach_beat(strata *s)
{
    if (s != NULL) {
        (void)strata_beat(s, NULL);
        return;
    }

    struct remote_request step = step_of("beat");
    step.is_brief = true;
    (void)step_run(&step);
}

/* --- taking ----------------------------------------------------------------------------------- */

static void read_taken(const json_t *task, strata_task_taken *out)
{
    const json_t *number = json_object_get(task, "seq");
    if (json_is_integer(number))
        (void)snprintf(out->id, sizeof out->id, "%lld", json_integer_value(number));
    else
        (void)snprintf(out->id, sizeof out->id, "%s", out_json_get(task, "seq"));
    out->token = out_json_get_u64(task, "token");
}

int reach_task_next(strata *s, const strata_task_query *query, uint64_t wait_ms, uint64_t term_ms,
                    uint64_t run, strata_task_taken *out)
{
    if (s != NULL)
        return strata_task_next(s, query, wait_ms, term_ms, run, NULL, out);

    struct remote_request step = step_of("next");
    step_text(&step, "channel", query->channel);
    for (size_t i = 0; i < query->channel_count; i++)
        step_text(&step, "channel", query->channels[i]);
    step_duration(&step, "term_ms", term_ms);
    step_duration(&step, "wait_ms", wait_ms);
    step.wait_ms = wait_ms;

    *out = (strata_task_taken){0};
    uint64_t asked_ms = st_clock_ms(ST_CLOCK_BOOT);
    int code = step_run(&step);
    if (code == STRATA_OK)
        read_taken(step_result(), out);
    if (out->token == 0)
        return code;

    struct remote_request renewal = claim_renewal(out->id, out->token, term_ms);
    out->left_ms = step_term_left_ms(term_ms, asked_ms, &renewal);
    return STRATA_OK;
}

/* --- reading ---------------------------------------------------------------------------------- */

static json_t *read_task(void)
{
    return json_object_get(step_result(), "task");
}

/* Puts the stage where strata_task_stage() looks for it. */
static int attach_stage(strata_task *t)
{
    const char **values = st_arena_take(step_memory(), 3 * sizeof *values);
    if (values == NULL)
        return STRATA_NO_MEMORY;

    struct st_str sent = st_str_of(out_json_get(step_result(), "stage"));
    values[0] = ST_STAGE_VALUE;
    values[1] = strata_stage_word(st_stage_named(sent));
    values[2] = NULL;
    t->depends = values;
    return STRATA_OK;
}

static int read_remotely(const char *id, bool is_brief, strata_task *out)
{
    struct remote_request step = task_step("work read", id, 0);
    step.only_reads = true;
    step.is_brief = is_brief;
    int code = step_run(&step);

    const json_t *task = read_task();
    *out = (strata_task){
        .title = out_json_get(task, "title"),
        .key = out_json_get(task, "key"),
        .state = out_json_get(task, "state"),
        .checkpoint = out_json_get(task, "checkpoint"),
        .checkpoint_size = json_string_length(json_object_get(task, "checkpoint")),
        .in_review = json_is_true(json_object_get(task, "in_review")),
        .finished = json_is_true(json_object_get(step_result(), "finished")),
    };
    return code == STRATA_OK ? attach_stage(out) : code;
}

int reach_task_get(strata *s, const char *id, strata_task *out)
{
    return s != NULL ? strata_task_get(s, id, out) : read_remotely(id, true, out);
}

int reach_task_describe(strata *s, const char *id, unsigned flags, strata_task_details *out)
{
    if (s != NULL)
        return strata_task_describe(s, id, flags, out);

    int code = read_remotely(id, false, &out->task);
    const json_t *rules = json_object_get(read_task(), "rules");
    out->rules.timeout_ms = out_json_get_u64(rules, "timeout_ms");
    out->rules.attempts = out_json_get_u64(rules, "attempts");
    out->commit = out_json_get(read_task(), "commit");
    return code;
}

json_t *reach_task_json(strata *s, const strata_task_details *details)
{
    return s != NULL ? out_json_task_details(details) : json_incref(read_task());
}

const char *reach_task_last_result(strata *s, const strata_task_details *details)
{
    if (s == NULL) {
        const json_t *recurring = json_object_get(read_task(), "recurring");
        return out_json_get(json_object_get(recurring, "previous"), "result");
    }

    const strata_recurrence *recurrence = strata_task_recurrence(&details->task);
    return recurrence != NULL ? recurrence->previous_result : "";
}

int reach_brief_write(strata *s, const struct brief_request *request, struct st_buf *out)
{
    if (s != NULL)
        return brief_write(s, request, out);

    struct remote_request step = task_step("work brief", request->task, 0);
    step_text(&step, "template", request->template);
    step.only_reads = true;
    int code = step_run(&step);

    struct st_str brief;
    if (call_wire_read_bytes(json_object_get(step_result(), "brief"), step_memory(), &brief))
        st_buf_add_str(out, brief);
    return code;
}

/* --- while the command runs ------------------------------------------------------------------- */

int reach_task_check(strata *s, const char *id, uint64_t token)
{
    if (s != NULL)
        return strata_task_check(s, id, token);

    struct remote_request step = task_step("work check", id, token);
    step.only_reads = true;
    step.is_brief = true;
    return step_run(&step);
}

int reach_task_renew(strata *s, const char *id, uint64_t token, uint64_t term_ms)
{
    if (s != NULL)
        return strata_task_renew(s, id, token, term_ms);

    struct remote_request step = claim_renewal(id, token, term_ms);
    step.is_brief = true;
    return step_run(&step);
}

/* A server renews the claim for the term that it has, which is the same. */
int reach_task_checkpoint(strata *s, const char *id, uint64_t token, struct st_str text,
                          uint64_t term_ms)
{
    if (s != NULL)
        return strata_task_checkpoint(s, id, token, text.p, text.n, term_ms);

    struct remote_request step = task_step("checkpoint", id, token);
    step_bytes(&step, "data", text);
    step.is_brief = true;
    return step_run(&step);
}

int reach_task_limit_attempts(strata *s, const char *id, uint64_t attempts)
{
    if (s != NULL) {
        strata_task_change change = strata_task_no_change();
        change.rules.attempts = attempts;
        return strata_task_update(s, id, &change, STRATA_NO_FLUSH);
    }

    struct remote_request step = task_step("update", id, 0);
    step_number(&step, "attempts", attempts);
    return step_run(&step);
}

/* --- ending ----------------------------------------------------------------------------------- */

int reach_task_not_now(strata *s, const char *id, uint64_t token, const char *why)
{
    if (s != NULL)
        return strata_task_not_now(s, id, token, why);

    struct remote_request step = task_step("work return", id, token);
    step_text(&step, "why", why);
    return step_run(&step);
}

int reach_task_set_aside(strata *s, const char *id, uint64_t token, const char **why)
{
    if (s != NULL)
        return st_task_set_aside(s, id, token, why);

    struct remote_request step = task_step("work aside", id, token);
    int code = step_run(&step);
    *why = json_string_value(json_object_get(step_result(), "why"));
    return code;
}

int reach_task_tell_partial(const char *id, uint64_t token, uint64_t elapsed_ms,
                            struct st_str message)
{
    struct remote_request step = task_step("work partial", id, token);
    step_bytes(&step, "text", message);
    step_duration(&step, "elapsed_ms", elapsed_ms);
    return step_run(&step);
}

int reach_task_finish(strata *s, const strata_task_end *end)
{
    if (s != NULL)
        return strata_task_finish(s, end, NULL);

    struct remote_request step = task_step("work end", end->id, end->token);
    step_text(&step, "state", end->state);
    step_bytes(&step, "text", (struct st_str){end->text, end->text_size});
    step_duration(&step, "retry_in_ms", end->retry_in_ms);
    return step_run(&step);
}
