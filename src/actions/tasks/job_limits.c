/* job_limits.c - see job_limits.h. */
#include "actions/tasks/job_limits.h"

#include "actions/output/job_instructions.h"
#include "actions/output/remarks.h"
#include "actions/tasks/partial_work.h"
#include "actions/tasks/task_params.h"
#include "api/internal/held_tasks.h"
#include "engine/causal/task.h"
#include "engine/core/stored_phrases.h"

bool job_is_caller(const struct action_call *call)
{
    struct st_job_note job;
    return job_of_caller(call->s, call->caller.agent, &job);
}

/* To say how to end would make an agent repeat a step that it has taken. */
static const char *what_to_do(struct action_call *call, const struct st_job_note *job)
{
    strata_task t;
    bool is_known = strata_task_get(call->s, job->task, &t) == STRATA_OK;
    bool has_let_go = is_known && !job->reviews && t.token == 0 && t.agent[0] == '\0';
    bool has_decided = is_known && job->reviews && !t.in_review;
    if (has_let_go || has_decided)
        return JOB_NOW_END;
    return action_format(call, "%s", job_how_to_end(job, call->caller.interface).text);
}

static int refuse(struct action_call *call, const struct st_job_note *job)
{
    return action_refuse(call, STRATA_DENIED, what_to_do(call, job),
                         "nothing was done: you were started only to %s task %s",
                         job->reviews ? "review" : "work on", job->task);
}

int job_refuse_taking(struct action_call *call)
{
    struct st_job_note job;
    return job_of_caller(call->s, call->caller.agent, &job) ? refuse(call, &job) : STRATA_OK;
}

static bool names_own_task(struct action_call *call, const struct st_job_note *job)
{
    const char *id = action_text(call, &param_task);
    if (strcmp(id, job->task) == 0)
        return true;

    strata_task t;
    return strata_task_get(call->s, id, &t) == STRATA_OK && strcmp(t.id, job->task) == 0;
}

int job_run_step(struct action_call *call, enum job_step step, int (*run)(struct action_call *call))
{
    struct st_job_note job;
    if (!job_of_caller(call->s, call->caller.agent, &job))
        return run(call);

    bool has_role = job.reviews == (step == JOB_STEP_OF_REVIEWER);
    if (!has_role || !names_own_task(call, &job))
        return refuse(call, &job);

    int code = run(call);
    if (code != STRATA_DENIED && code != STRATA_CONFLICT && code != STRATA_INVALID)
        return code;

    /* The library's hints are for agents that claim and commit by themselves. */
    code = action_fail(call, code);
    (void)snprintf(call->error.hint, sizeof call->error.hint, "%s", what_to_do(call, &job));
    call->error.action = NULL;
    call->error.details = NULL;
    return code;
}

int job_record_partial(struct action_call *call, struct st_str result)
{
    struct st_job_note job;
    if (!job_of_caller(call->s, call->caller.agent, &job))
        return STRATA_OK;
    return partial_work_record(call->s, job.task, job.began_ms, result);
}

static bool names_channel(const strata_task_new *task)
{
    for (size_t i = 0; i < task->value_count; i++)
        if (strcmp(task->values[i].name, "channel") == 0)
            return true;
    return task->channel != NULL;
}

int job_add_task(struct action_call *call, const strata_task_new *task, char id[STRATA_TASK_SIZE],
                 bool *existed)
{
    struct st_job_note job;
    unsigned flags = action_write_flags(call);
    if (!job_of_caller(call->s, call->caller.agent, &job))
        return strata_task_add(call->s, task, flags, id, existed);

    /* The channel has the project's rules. */
    strata_task_new added = *task;
    strata_task own;
    int code = strata_task_get(call->s, job.task, &own);
    if (code != STRATA_OK)
        return code;
    if (!names_channel(task) && strcmp(own.channel, ST_CHANNEL_DEFAULT) != 0)
        added.channel = action_format(call, "%s", own.channel);

    bool is_held = job_additions_are_held(call->s, call->caller.agent);
    code =
        st_task_add_asking(call->s, &added, flags, is_held ? ST_PHRASE_ADDED : NULL, id, existed);
    if (code != STRATA_OK || *existed)
        return code;

    remark_write(call->s, id, REMARK_ADDED, action_format(call, ST_PHRASE_ADDED_BY "%s", job.task));
    if (is_held)
        action_note(call, "task %s starts only after an operator has approved it", id);
    return STRATA_OK;
}
