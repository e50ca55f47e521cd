/* diagnosis_landing.c - why submitted work has not landed; see diagnosis.h. */
#include "actions/output/summaries/diagnosis_internal.h"

#include "actions/output/landing_output.h"

static json_t *of_unserved_queue(const struct diagnoser *d, const struct task_facts *t,
                                 json_t *progress)
{
    if (d->run_is_active)
        return diagnosis_new(t, TASK_MERGING, json_string("the run is about to merge it"));

    json_t *why = json_incref(progress);
    if (t->is_undo) {
        json_decref(why);
        why = json_string("the revert has not landed, so the code is still on the target branch");
    }

    /* Agents that submit work by themselves can also land it. After a run or an undo, only an operator is left. */
    bool needs_you = d->has_had_run || t->is_undo;
    json_t *diagnosis = diagnosis_new(t, needs_you ? TASK_NOT_MERGED : TASK_SUBMITTED, why);
    DIAGNOSIS_ADD_STEP(diagnosis, "check and merge it", "land");
    return diagnosis;
}

static json_t *why_guarded(strata *s, const char *id)
{
    json_auto_t *guarded = NULL;
    (void)out_landing_guarded(s, &guarded);
    return out_json_line("it changes guarded files: %s", out_json_get(guarded, id));
}

static json_t *of_obstacle(const struct diagnoser *d, const struct task_facts *t,
                           enum landing_obstacle obstacle, json_t *progress)
{
    json_t *diagnosis = NULL;
    switch (obstacle) {
    case LANDING_OBSTACLE_NONE:
        return diagnosis_new(t, TASK_MERGING, json_incref(progress));
    case LANDING_OBSTACLE_NO_PROCESS:
        return of_unserved_queue(d, t, progress);
    case LANDING_OBSTACLE_GUARD:
        diagnosis = diagnosis_new(t, TASK_GUARDED, why_guarded(d->s, t->id));
        DIAGNOSIS_ADD_STEP(diagnosis, "allow what `strata pending` shows", "accept", t->id,
                           "--guarded");
        DIAGNOSIS_ADD_STEP(diagnosis, "send it back", "reject", t->id, "--guarded", "--reason",
                           "TEXT");
        break;
    case LANDING_OBSTACLE_REQUEST:
        diagnosis = diagnosis_new(t, TASK_PULL_REQUEST, json_incref(progress));
        DIAGNOSIS_ADD_STEP(diagnosis, "after you have merged a pull request", "land");
        break;
    case LANDING_OBSTACLE_REQUEST_ENDED:
        diagnosis = diagnosis_new(t, TASK_PULL_REQUEST_ENDED, json_incref(progress));
        DIAGNOSIS_ADD_STEP(diagnosis, "open a new pull request", "landing", "add", t->id);
        diagnosis_add_cancel_step(diagnosis, t);
        break;
    case LANDING_OBSTACLE_RULE:
        diagnosis = diagnosis_new(t, TASK_RULES_MISSING, json_incref(progress));
        DIAGNOSIS_ADD_STEP(diagnosis, "see what is missing", "rules");
        break;
    case LANDING_OBSTACLE_PAUSE:
        diagnosis = diagnosis_new(t, TASK_MERGE_PAUSED, json_incref(progress));
        DIAGNOSIS_ADD_STEP(diagnosis, "see the cause, and how to retry", "pending");
        break;
    }
    return diagnosis;
}

int diagnose_landing(struct diagnoser *d, const struct task_facts *t, json_t **out)
{
    enum landing_obstacle obstacle;
    json_auto_t *progress = NULL;
    int code = out_landing_obstacle(d->s, t->id, &obstacle, &progress);
    if (code != STRATA_OK)
        return code;

    bool is_local_obstacle =
        obstacle == LANDING_OBSTACLE_NO_PROCESS || obstacle == LANDING_OBSTACLE_RULE;
    if (is_local_obstacle && d->coordinator_is_elsewhere) {
        *out = diagnosis_new(t, TASK_NOT_SYNCED, json_string("the coordinator has to merge it"));
        DIAGNOSIS_ADD_STEP(*out, "sync, before and after `strata land` there", "sync");
        return STRATA_OK;
    }

    *out = of_obstacle(d, t, obstacle, progress);
    return STRATA_OK;
}
