/* diagnosis.c - the causes that lie in a task itself; see diagnosis.h. */
#include "actions/output/summaries/diagnosis_internal.h"

#include "actions/import_export/beads.h"
#include "actions/output/approvals.h"
#include "actions/output/attempt_files.h"
#include "actions/output/pause_output.h"
#include "actions/output/run_records.h"
#include "actions/output/run_waits.h"
#include "actions/output/summaries/report.h"
#include "actions/output/task_output.h"
#include "actions/pending/cases.h"
#include "api/internal/remote_ledger.h"
#include "api/internal/saved_outcomes.h"
#include "base/git/git_layout.h"
#include "base/os/terminal.h"
#include "base/util/alloc.h"
#include "engine/causal/stage.h"

#include <stdlib.h>

/* Work that was begun without a claim has no lease. So only so long a wait for it raises a question. */
#define BEGUN_PATIENCE_MS (UINT64_C(48) * 60 * 60 * 1000)

#define CAN_WAIT   .needs_you = false
#define NEEDS_YOU  .needs_you = true
#define IS_PENDING .needs_you = true, .has_pending_item = true

const struct task_cause_row task_causes[TASK_CAUSES] = {
    [TASK_FAILED] = {"failed", "Failed earlier", IS_PENDING},
    [TASK_QUESTION] = {"question", "Waiting for your answer", IS_PENDING},
    [TASK_REVIEW] = {"review", "Waiting for a review", IS_PENDING},
    [TASK_GUARDED] = {"guarded", "Waiting for your approval", IS_PENDING},
    [TASK_ON_HOLD] = {"on_hold", "On hold", NEEDS_YOU},
    [TASK_UNDONE] = {"undone", "Undone", NEEDS_YOU},
    [TASK_PAUSED] = {"paused", "Paused", NEEDS_YOU},
    [TASK_OVER_BUDGET] = {"over_budget", "Waiting for a budget", NEEDS_YOU},
    [TASK_MERGE_PAUSED] = {"merge_paused", "Not merged, because the merge queue is paused",
                           IS_PENDING},
    [TASK_RULES_MISSING] = {"rules_missing", "Not merged, because a landing rule is missing here",
                            NEEDS_YOU},
    [TASK_NOT_MERGED] = {"not_merged", "Not merged yet", NEEDS_YOU},
    [TASK_PULL_REQUEST] = {"pull_request", "Waiting for a pull request", NEEDS_YOU},
    [TASK_PULL_REQUEST_ENDED] = {"pull_request_ended", "Pull request ended without a merge",
                                 IS_PENDING},
    [TASK_SILENT_AGENT] = {"silent_agent", "Claimed by a silent agent", IS_PENDING},
    [TASK_CYCLE] = {"cycle", "In a dependency cycle", IS_PENDING},
    [TASK_UNKNOWN_DEPENDENCY] = {"unknown_dependency", "Waiting for an unknown task", IS_PENDING},
    [TASK_NOT_SYNCED] = {"not_synced", "Waiting for another replica", NEEDS_YOU},
    [TASK_EMPTY_GROUP] = {"empty_group", "Groups without open subtasks", NEEDS_YOU},
    [TASK_BLOCKED] = {"blocked", "Blocked by a task that needs you", CAN_WAIT},
    [TASK_RUNNING] = {"running", "In progress", CAN_WAIT},
    [TASK_MERGING] = {"merging", "In the merge queue", CAN_WAIT},
    [TASK_SUBMITTED] = {"submitted", "Submitted to the merge queue", CAN_WAIT},
    [TASK_DEFERRED] = {"deferred", "Starting later", CAN_WAIT},
    [TASK_ASSIGNED] = {"assigned", "Assigned to an agent", CAN_WAIT},
    [TASK_READY] = {"ready", "Ready to start", CAN_WAIT},
    [TASK_WAITING] = {"waiting", "Waiting for other tasks", CAN_WAIT},
    [TASK_NOT_ARRIVED] = {"not_arrived", "Waiting for a task of another replica", CAN_WAIT},
    [TASK_DUPLICATE] = {"duplicate", "Duplicates", CAN_WAIT},
    [TASK_RECURRING] = {"recurring", "Recurring", CAN_WAIT},
    [TASK_NO_WORK] = {"no_work", "Imported records that are not work", CAN_WAIT},
};

enum task_cause diagnosis_cause(const json_t *diagnosis)
{
    enum task_cause cause = 0;
    while (cause < TASK_CAUSES &&
           strcmp(task_causes[cause].name, out_json_get(diagnosis, "cause")) != 0)
        cause++;

    ST_ASSERT(cause < TASK_CAUSES);
    return cause;
}

/* --- facts ------------------------------------------------------------------------------------ */

struct task_facts task_facts_of(const strata_task *t)
{
    const strata_recurrence *recurrence = strata_task_recurrence(t);
    struct task_facts facts = {
        .title = out_excerpt(t->title),
        .state = out_excerpt(t->state),
        .reason = out_first_line(t->reason),
        .agent = out_excerpt(t->token != 0 ? t->holder : t->agent),
        .stage = strata_task_stage(t),
        .not_before_ms = t->not_before_ms,
        .is_group = t->group,
        .is_rule = recurrence != NULL && recurrence->is_rule,
        .is_undone =
            strata_task_value(t, "undone")[0] != '\0' && strata_task_value(t, "landed")[0] == '\0',
        .is_reported = strata_task_value(t, "reported")[0] != '\0',
        .has_saved_outcome = st_task_is_reported(t),
        .is_undo = strata_task_value(t, "undoes")[0] != '\0',
    };
    (void)snprintf(facts.id, sizeof facts.id, "%s", t->id);
    (void)snprintf(facts.parent, sizeof facts.parent, "%s", t->parent);
    (void)snprintf(facts.channel, sizeof facts.channel, "%s", t->channel);
    return facts;
}

int task_facts_collect(void *arg, const strata_task *t)
{
    struct task_facts_list *list = arg;
    if (!st_grow(&list->tasks, &list->cap, list->count + 1, sizeof *list->tasks))
        return STRATA_NO_MEMORY;

    list->tasks[list->count++] = task_facts_of(t);
    return STRATA_OK;
}

void task_facts_list_release(struct task_facts_list *list)
{
    free(list->tasks);
    *list = (struct task_facts_list){0};
}

void diagnoser_release(struct diagnoser *d)
{
    free(d->claims.list);
    d->claims = (struct st_known_claims){0};
    json_decrefp(&d->pauses);
    json_decrefp(&d->usage_limits);
    json_decrefp(&d->blockers);
}

/* A worker that stops for its budget notes how much it wanted. */
static bool has_no_room(strata *s, const char *budget)
{
    strata_attribute fact;
    uint64_t wanted = 0;
    if (strata_fact_get(s, ST_BUDGET_WANTED_ENTITY, budget, 0, &fact) == STRATA_OK &&
        fact.shown != NULL)
        (void)strata_amount_parse(fact.shown->value, &wanted);
    return strata_budget_check(s, budget, wanted, NULL) == STRATA_DENIED;
}

int diagnoser_read_workspace(struct diagnoser *d)
{
    if (d->pauses != NULL)
        return STRATA_OK;

    struct run_record run;
    d->has_had_run = run_record_find(d->s, RUN_LATEST, &run);
    d->run_is_active = d->has_had_run && run.ended_ms == 0;
    if (run.ending.budget[0] != '\0' && has_no_room(d->s, run.ending.budget))
        d->empty_budget = out_excerpt(run.ending.budget);
    d->coordinator_is_elsewhere =
        strata_coordinator_here(d->s) == STRATA_UNAVAILABLE && !strata_ledger_is_shared(d->s);

    int code = out_pauses(d->s, &d->pauses);
    return code == STRATA_OK ? run_waits_json(d->s, &d->usage_limits) : code;
}

/* --- building a diagnosis --------------------------------------------------------------------- */

json_t *diagnosis_new(const struct task_facts *t, enum task_cause cause, json_t *why)
{
    const struct task_cause_row *row = &task_causes[cause];
    json_t *diagnosis =
        json_pack("{s:o,s:s,s:s,s:s,s:b,s:o,s:[]}", "seq", out_json_task_name(t->id), "title",
                  t->title.text, "state", t->state.text, "cause", row->name, "needs_you",
                  row->needs_you, "why", why, "steps");
    out_need_memory(diagnosis != NULL);
    return diagnosis;
}

void diagnosis_add_step_words(json_t *diagnosis, const char *label, const char *const *words)
{
    json_t *argv = json_array();
    for (; *words != NULL; words++)
        argv = out_json_append(argv, json_string(*words));

    json_t *step = json_pack("{s:o,s:o,s:o}", "label", out_json_line("%s", label), "command",
                             case_command_json(argv), "argv", argv);
    out_need_memory(json_array_append_new(json_object_get(diagnosis, "steps"), step) == 0);
}

/* "WHY", or "WHY (REASON)". A reason may be older than the state, so it is only quoted. */
static json_t *with_reason(const char *why, const struct task_facts *t)
{
    if (t->reason.text[0] == '\0')
        return out_json_line("%s", why);
    return out_json_line("%s (%s)", why, t->reason.text);
}

void diagnosis_add_cancel_step(json_t *diagnosis, const struct task_facts *t)
{
    DIAGNOSIS_ADD_STEP(
        diagnosis, t->is_undo ? "keep the code" : "cancel it, so that later tasks start without it",
        "cancel", t->id);
}

/* --- failed, or on hold ----------------------------------------------------------------------- */

static void add_step_by_hand(strata *s, json_t *diagnosis, const struct task_facts *t)
{
    json_auto_t *attempts = attempts_of_task(s, t->id);
    const char *worktree = out_json_get(attempt_last_work(attempts), "tree");

    char label[ST_PATH_SIZE + 64] = "or do it yourself, commit, and submit it";
    if (worktree[0] != '\0' && st_git_is_connected(worktree))
        (void)snprintf(label, sizeof label, "or fix it in %s, commit, and submit it from there",
                       worktree);
    DIAGNOSIS_ADD_STEP(diagnosis, label, "done", t->id, "--reopen");
}

static json_t *of_failed(strata *s, const struct task_facts *t)
{
    const char *reason = t->reason.text[0] != '\0' ? t->reason.text : "no reason was given";
    json_t *diagnosis = diagnosis_new(t, TASK_FAILED, json_string(reason));
    DIAGNOSIS_ADD_STEP(diagnosis, "try again", "reopen", t->id);
    if (!t->is_group) {
        DIAGNOSIS_ADD_STEP(diagnosis, "or with a hint for the agent", "reopen", t->id, "--reason",
                           "TEXT");
        add_step_by_hand(s, diagnosis, t);
    }
    diagnosis_add_cancel_step(diagnosis, t);
    return diagnosis;
}

bool task_facts_is_no_work(const struct task_facts *t)
{
    return t->stage == STRATA_STAGE_HELD && beads_is_kind_of_record(t->state.text);
}

static int find_old_event(void *is_found, const strata_event *e)
{
    return *(bool *)is_found = e->time_ms + BEGUN_PATIENCE_MS <= out_now_ms();
}

static int find_old_dependent(void *is_found, int steps, const strata_task *t)
{
    bool waits = steps > 0 && !t->group && strata_task_stage(t) == STRATA_STAGE_WAITING;
    return *(bool *)is_found = waits && t->created_ms + BEGUN_PATIENCE_MS <= out_now_ms();
}

static bool is_long_awaited(strata *s, const struct task_facts *t)
{
    char entity[STRATA_TASK_SIZE + 1];
    bool is_old = false, is_awaited = false;
    (void)snprintf(entity, sizeof entity, "#%s", t->id);
    (void)strata_history(s, entity, "state", 1, find_old_event, &is_old);
    if (is_old)
        (void)strata_task_chain(s, t->id, find_old_dependent, &is_awaited);
    return is_awaited;
}

static json_t *of_held(strata *s, const struct task_facts *t)
{
    if (t->is_undone) {
        json_t *diagnosis = diagnosis_new(
            t, TASK_UNDONE, json_string("it was undone, and the tasks after it wait for it"));
        DIAGNOSIS_ADD_STEP(diagnosis, "have it done again", "reopen", t->id);
        DIAGNOSIS_ADD_STEP(diagnosis, "go on without it", "cancel", t->id);
        return diagnosis;
    }

    json_t *diagnosis = NULL;
    bool is_begun = st_hold_named(st_str_of(t->state.text)) == ST_HOLD_IN_PROGRESS;
    const char *why = is_begun ? "another task has waited for it for two days" : "it is on hold";
    if (task_facts_is_no_work(t))
        diagnosis = diagnosis_new(t, TASK_NO_WORK, with_reason("it is a record, and not work", t));
    else if (is_begun && !is_long_awaited(s, t))
        diagnosis = diagnosis_new(t, TASK_RUNNING, with_reason("somebody has begun it", t));
    else
        diagnosis = diagnosis_new(t, TASK_ON_HOLD, with_reason(why, t));
    DIAGNOSIS_ADD_STEP(diagnosis, "let agents take it", "update", t->id, "--state", "open");
    if (!t->is_group)
        DIAGNOSIS_ADD_STEP(diagnosis, "if you have done it, and it has no code", "done", t->id,
                           "--no-code");
    diagnosis_add_cancel_step(diagnosis, t);
    return diagnosis;
}

/* --- questions and reviews -------------------------------------------------------------------- */

struct question_search {
    const char *task;
    struct out_excerpt text;
    bool is_for_approval, is_of_fresh_check;
};

static int find_question(void *arg, const strata_question *q)
{
    struct question_search *search = arg;
    if (strcmp(q->task, search->task) != 0)
        return 0;

    search->text = report_summary_of(st_str_of(q->text));
    search->is_for_approval = question_is_for_approval(q->text);
    search->is_of_fresh_check = question_is_of_fresh_check(q->text);
    return 1;
}

static int of_asking(strata *s, const struct task_facts *t, json_t **out)
{
    struct question_search search = {.task = t->id};
    int code = strata_question_each(s, find_question, &search);
    if (code != STRATA_OK)
        return code;

    const char *opening = search.is_of_fresh_check ? "" : "an agent asks: ";
    *out = diagnosis_new(t, TASK_QUESTION, out_json_line("%s%s", opening, search.text.text));
    if (search.is_for_approval)
        DIAGNOSIS_ADD_STEP(*out, "approve it", "reply", t->id, "--text", "yes");
    else
        DIAGNOSIS_ADD_STEP(*out, "answer", "reply", t->id, "--text", "TEXT");
    diagnosis_add_cancel_step(*out, t);
    return STRATA_OK;
}

static int of_review(strata *s, const struct task_facts *t, json_t **out)
{
    strata_task_details details = {.size = sizeof details};
    int code = strata_task_describe(s, t->id, 0, &details);
    if (code != STRATA_OK)
        return code;

    if (details.reviewer[0] != '\0') {
        *out = diagnosis_new(t, TASK_RUNNING, out_json_line("%s reviews it", details.reviewer));
        return STRATA_OK;
    }

    json_auto_t *attempts = attempts_of_task(s, t->id);
    const json_t *last = json_array_get(attempts, json_array_size(attempts) - 1);
    bool was_tried = json_is_true(json_object_get(last, "review"));
    *out = diagnosis_new(t, TASK_REVIEW,
                         json_string(was_tried ? "the reviewing agent gave no verdict"
                                               : "nobody has reviewed its work yet"));
    DIAGNOSIS_ADD_STEP(*out, "accept the work", "accept", t->id);
    DIAGNOSIS_ADD_STEP(*out, "send it back", "reject", t->id, "--reason", "TEXT");
    return STRATA_OK;
}

/* --- claimed, or free to start ---------------------------------------------------------------- */

/* The silence of an agent here says nothing about its namesake on another machine. */
static bool is_claimed_elsewhere(strata *s, const struct task_facts *t)
{
    strata_task task;
    return st_names_are_local(s) && strata_task_get(s, t->id, &task) == STRATA_OK &&
           !st_task_is_claimed_by(s, &task, task.holder);
}

static json_t *of_claimed(strata *s, const struct task_facts *t)
{
    strata_presence presence = strata_agent_presence(s, t->agent.text);
    const char *agent = out_holder(t->agent.text);
    bool is_gone =
        presence.state == STRATA_PRESENCE_SILENT || presence.state == STRATA_PRESENCE_ENDED;
    if (!is_gone || is_claimed_elsewhere(s, t))
        return diagnosis_new(t, TASK_RUNNING, out_json_line("%s works on it", agent));

    json_t *why = out_json_line("%s has claimed it: %s", agent, presence.text);
    json_t *diagnosis = diagnosis_new(t, TASK_SILENT_AGENT, why);
    DIAGNOSIS_ADD_STEP(diagnosis, "end that claim", "release", t->id, "--force");
    return diagnosis;
}

static json_t *of_deferred(const struct task_facts *t)
{
    char why[64];
    (void)snprintf(why, sizeof why, "not before %s", st_local_time(t->not_before_ms).text);

    json_t *diagnosis = diagnosis_new(t, TASK_DEFERRED, with_reason(why, t));
    DIAGNOSIS_ADD_STEP(diagnosis, "let it start now", "update", t->id, "--not-before", "0s");
    return diagnosis;
}

/* NULL: no pause covers the task. */
static json_t *of_paused(const struct diagnoser *d, const struct task_facts *t)
{
    for (size_t i = 0; i < json_array_size(d->pauses); i++) {
        const json_t *pause = json_array_get(d->pauses, i);
        const char *channel = out_json_get(pause, "channel");
        if (channel[0] != '\0' && strcmp(channel, t->channel) != 0)
            continue;

        bool ends_by_itself = out_json_get(pause, "until")[0] != '\0';
        json_t *diagnosis = diagnosis_new(t, ends_by_itself ? TASK_DEFERRED : TASK_PAUSED,
                                          json_string(out_pause_text(pause).text));
        if (channel[0] != '\0')
            DIAGNOSIS_ADD_STEP(diagnosis, "end the pause", "resume", "--channel", channel);
        else
            DIAGNOSIS_ADD_STEP(diagnosis, "end the pause", "resume");
        return diagnosis;
    }
    return NULL;
}

static json_t *of_ready(const struct diagnoser *d, const struct task_facts *t)
{
    json_t *diagnosis = of_paused(d, t);
    if (diagnosis != NULL)
        return diagnosis;

    if (t->agent.text[0] != '\0') {
        diagnosis =
            diagnosis_new(t, TASK_ASSIGNED, out_json_line("only %s may take it", t->agent.text));
        DIAGNOSIS_ADD_STEP(diagnosis, "let any agent take it", "assign", t->id, "");
        return diagnosis;
    }

    if (d->coordinator_is_elsewhere) {
        diagnosis =
            diagnosis_new(t, TASK_READY, json_string("only agents on the coordinator can take it"));
        DIAGNOSIS_ADD_STEP(diagnosis, "see on which replica to start them", "coordinator", "show");
        return diagnosis;
    }

    const char *budget = d->empty_budget.text;
    if (budget[0] != '\0') {
        diagnosis = diagnosis_new(t, TASK_OVER_BUDGET,
                                  out_json_line("the budget %s has no room for it", budget));
        DIAGNOSIS_ADD_STEP(diagnosis, "set a higher limit for the next run", "budget", "set",
                           budget, "AMOUNT");
        return diagnosis;
    }

    const json_t *usage_limit = json_array_get(d->usage_limits, 0);
    if (usage_limit != NULL) {
        diagnosis =
            diagnosis_new(t, TASK_DEFERRED,
                          out_json_line("runs wait until %s (%s)",
                                        st_local_time(out_json_get_ms(usage_limit, "until")).text,
                                        out_json_get(usage_limit, "reason")));
        DIAGNOSIS_ADD_STEP(diagnosis, "end that wait now", "resume");
        return diagnosis;
    }

    diagnosis = diagnosis_new(t, TASK_READY, with_reason("no agent works on it", t));
    if (!d->run_is_active)
        DIAGNOSIS_ADD_STEP(diagnosis, "start agents, with your usual options", "run", "CLIENT");
    return diagnosis;
}

/* --- the whole -------------------------------------------------------------------------------- */

int diagnose_own_cause(struct diagnoser *d, const struct task_facts *t, json_t **out)
{
    *out = NULL;
    int code = diagnoser_read_workspace(d);
    if (code != STRATA_OK)
        return code;

    if (t->is_reported && d->coordinator_is_elsewhere) {
        *out = diagnosis_new(t, TASK_NOT_SYNCED,
                             json_string("the coordinator has yet to accept its result"));
        DIAGNOSIS_ADD_STEP(*out, "sync here and there, and here again", "sync");
        return STRATA_OK;
    }

    bool is_claimed = t->stage == STRATA_STAGE_CLAIMED;
    bool is_open = is_claimed || t->stage == STRATA_STAGE_READY;
    if (t->has_saved_outcome && is_open && st_lib_is_slow(d->s)) {
        *out = diagnosis_new(t, is_claimed ? TASK_RUNNING : TASK_READY,
                             json_string("its outcome is saved, and waits for the remote"));
        DIAGNOSIS_ADD_STEP(*out, "send it when the remote is back", "sync");
        return STRATA_OK;
    }

    switch (t->stage) {
    case STRATA_STAGE_ASKING:
        return of_asking(d->s, t, out);
    case STRATA_STAGE_REVIEW:
        return of_review(d->s, t, out);
    case STRATA_STAGE_LANDING:
        return diagnose_landing(d, t, out);
    case STRATA_STAGE_FAILED:
        *out = of_failed(d->s, t);
        break;
    case STRATA_STAGE_HELD:
    case STRATA_STAGE_RECURRING:
        *out = t->is_rule
                   ? diagnosis_new(t, TASK_RECURRING, json_string("agents work on its occurrences"))
                   : of_held(d->s, t);
        break;
    case STRATA_STAGE_CLAIMED:
        *out = of_claimed(d->s, t);
        break;
    case STRATA_STAGE_DEFERRED:
        *out = of_deferred(t);
        break;
    case STRATA_STAGE_READY:
        *out = of_ready(d, t);
        break;
    case STRATA_STAGE_DUPLICATE:
        *out =
            diagnosis_new(t, TASK_DUPLICATE, json_string("a task with the same key stands for it"));
        break;
    case STRATA_STAGE_WAITING:
    case STRATA_STAGE_UNKNOWN:
    case STRATA_STAGE_DONE:
    case STRATA_STAGE_CANCELLED:
        break;
    }
    return STRATA_OK;
}

int task_diagnose(struct diagnoser *d, const struct task_facts *t, json_t **out)
{
    if (t->stage == STRATA_STAGE_WAITING)
        return diagnose_waiting(d, t, out);
    return diagnose_own_cause(d, t, out);
}
