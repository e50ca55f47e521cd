/* land_attempt.c - carries out the steps of one attempt (land_steps.h), with Git and the library. */
#include "actions/output/range_output.h"
#include "api/commits/composed.h"
#include "api/internal/merge_queue.h"
#include "runner/merge_queue/land_members.h"
#include "runner/merge_queue/lander.h"
#include "runner/worktrees/failing_target.h"

#include "runner/merge_queue/land_later.h"
#include "runner/merge_queue/land_run_branch.h"

#include "actions/output/attempt_files.h"
#include "actions/output/remarks.h"
#include "api/internal/front_sharing.h"
#include "api/internal/remote_ledger.h"
#include "api/internal/work_elsewhere.h"
#include "base/os/trace.h"

/* Between two tries for a turn, if each is a request to a Git remote. */
#define REMOTE_PAUSE_MS 5000

struct land_job {
    struct lander *lander;
    struct land_git *git;
    const struct land_scratch *scratch;
    const strata_landing *task;
    struct land_target target;
    struct land_sighting sighting; /* of `target` */
    struct land_merge merge;
    bool is_recorded;          /* the result comes from the task's record, not from a new merge */
    const char *landed;        /* the commit of the target that has the work */
    struct land_range change;  /* that the work makes on the target, or has made */
    struct land_hash own_tree; /* of the commit of a task that is only checked */
    struct land_checked checked, alone; /* the result or the work; the target */
    struct land_request request;
    const char *misfit; /* why the work no longer fits the repositories; NULL */
};

static struct land_step_event answer(enum land_answer what)
{
    return (struct land_step_event){.answer = what};
}

static struct land_step_event hindered(enum land_outcome why)
{
    return (struct land_step_event){.answer = LAND_HINDERED, .hindrance = why};
}

/* The answer to a write. If the task has left the queue meanwhile, the queue simply goes on. */
static struct land_step_event refused(struct land_job *job, int code)
{
    if (code != STRATA_CONFLICT)
        return hindered(land_failed(job->lander));

    ST_TRACE("land: task %s is no longer queued with this fencing token", job->task->id);
    return hindered(LAND_AGAIN);
}

/* --- the target and the work ------------------------------------------------------------------ */

static bool has_record(const strata_landing *task)
{
    return strcmp(task->result_of, task->commit) == 0 && st_object_id_valid(task->result);
}

/* Whether another machine has yet to push the commit. One with a result may have landed, and lost its pin. */
static bool awaits_pin(struct land_job *job)
{
    struct land_git *g = job->git;
    const strata_landing *task = job->task;
    bool needs_pin = task->rule.lands && st_object_id_valid(task->commit) && !has_record(task);
    if (!needs_pin || st_task_sender(job->lander->host->s, task->id) != ST_SENDER_PRESENT)
        return false;

    return land_target_read(g, task->rule.target, &job->target) &&
           !land_target_fetch(g, &job->target, task->commit) && g->runner.lacks_remote_ref;
}

static struct land_step_event take_turn(struct land_job *job)
{
    enum land_outcome why = LAND_TROUBLE;
    bool has_turn = land_turn_take(job->lander, job->task->rule.target, &why);
    return has_turn ? answer(LAND_OK) : hindered(why);
}

static struct land_step_event verify(struct land_job *job)
{
    int code = st_landing_verify(job->lander->host->s, job->task->id, job->task->token);
    return code == STRATA_OK ? answer(LAND_OK) : refused(job, code);
}

static struct land_step_event wait_for_other_machine(struct land_job *job)
{
    job->lander->busy_until_ms = st_clock_ms(ST_CLOCK_AWAKE) + REMOTE_PAUSE_MS;
    return hindered(LAND_BUSY);
}

/* On a Git remote, each try is a fetch, and a turn costs two pushes. So two runs do not race for a
 * task. Any fetch may also show that another machine has landed the task. */
static struct land_step_event take_turn_at_remote(struct land_job *job)
{
    struct lander *l = job->lander;
    bool needs_lock = l->turn.target == NULL;
    bool yields_to_sender = needs_lock && l->options->serves_run &&
                            st_task_has_just_arrived(l->host->s, job->task->id) &&
                            !st_work_was_accepted_here(l->host->s, job->task->id);
    if (yields_to_sender || st_clock_ms(ST_CLOCK_AWAKE) < l->busy_until_ms)
        return hindered(LAND_BUSY);
    if (awaits_pin(job))
        return wait_for_other_machine(job);
    if (needs_lock && strata_ledger_catch_up(l->host->s, true) != STRATA_OK)
        return hindered(land_failed(l));

    struct land_step_event event = verify(job);
    if (event.answer != LAND_OK)
        return event;

    event = take_turn(job);
    if (event.answer == LAND_OK)
        return verify(job);
    return event.hindrance == LAND_BUSY ? wait_for_other_machine(job) : event;
}

static bool begin_with_commit(struct land_job *job)
{
    struct land_git *g = job->git;
    const strata_landing *task = job->task;
    bool has_commit = task->commit[0] != '\0';
    if (has_commit && g->common == NULL)
        return land_trouble(g, "%s is not in a Git repository", g->root);
    if (has_commit && !st_object_id_valid(task->commit))
        return land_trouble(g, "task %s names no valid commit", task->id);

    st_lander_step(job->lander->host->s, task->id, "merging");
    return true;
}

struct land_sighting land_sighting_of(const struct lander *l, const struct land_target *target)
{
    struct land_sighting sighting = {.rules_mark = tree_rules_mark(&l->rules)};
    (void)snprintf(sighting.commit, sizeof sighting.commit, "%s", target->tip.text);
    return sighting;
}

static struct land_step_event read_target(struct land_job *job)
{
    if (!begin_with_commit(job))
        return hindered(LAND_TROUBLE);

    enum land_moved finished = LAND_MOVED;
    if (st_target_has_members(job->task->rule.target))
        finished = land_members_finish(job->lander->host, job->git, job->scratch);
    if (finished == LAND_MOVE_OVERTAKEN)
        return hindered(LAND_AGAIN);
    if (finished != LAND_MOVED ||
        !land_night_read(job->lander, job->task->rule.target, &job->target))
        return hindered(LAND_TROUBLE);
    land_point("land:read");

    job->sighting = land_sighting_of(job->lander, &job->target);
    return answer(land_queue_knows_red(&job->lander->queue, &job->sighting) ? LAND_KNOWN_RED
                                                                            : LAND_OK);
}

static enum land_method method_of(const strata_landing_rule *rule)
{
    if (strcmp(rule->method, "merge") == 0)
        return LAND_BY_MERGE;
    return strcmp(rule->method, "squash") == 0 ? LAND_BY_SQUASH : LAND_BY_REBASE;
}

/* A result is used again while it fits, so that waiting for a person adds no commits or records. But
 * a record may come from anywhere, so this machine must have made that result from that commit. */
static bool resume_recorded(struct land_job *job)
{
    const strata_landing *task = job->task;
    struct land_git *g = job->git;
    if (!has_record(task) || strcmp(task->base, job->target.tip.text) != 0 ||
        !land_merge_is_noted(g, job->scratch, task->commit, task->result) ||
        !st_git_is_ancestor(land_root(g), task->base, task->result))
        return false;
    (void)snprintf(job->merge.result.text, sizeof job->merge.result.text, "%s", task->result);
    return land_tree_of(g, task->result, &job->merge.tree);
}

/* "" if the task lacks it. */
static const char *attribute_of(struct lander *l, const strata_landing *task, const char *name)
{
    strata_attribute fact;
    const char *entity = land_format(&l->git, "#%s", task->id);
    bool has_it =
        strata_fact_get(l->host->s, entity, name, 0, &fact) == STRATA_OK && fact.shown != NULL;
    return land_format(&l->git, "%s", has_it ? fact.shown->value : "");
}

struct land_merge land_merge_of(struct lander *l, const strata_landing *task,
                                const struct land_target *target)
{
    struct st_bases *bases = st_arena_take(&l->git.texts, sizeof *bases);
    out_need_memory(bases != NULL);
    st_bases_read(st_str_of(attribute_of(l, task, ST_LANDING_BASES)), bases);

    return (struct land_merge){
        .s = l->host->s,
        .method = l->rules.merges_source ? LAND_BY_MERGE : method_of(&task->rule),
        .source = l->rules.merges_source ? l->rules.from : NULL,
        .base = target->tip.text,
        .base_tree = target->tree.text,
        .commit = task->commit,
        .ref = target->ref,
        .bases = bases,
        .as_one = strcmp(attribute_of(l, task, ST_LANDING_AS_ONE), task->commit) == 0,
        .task = task->id,
        .title = task->title,
        .template = l->rules.message,
        .message = land_message_of(l, task),
        .earlier_base = task->base,
        .earlier_result = has_record(task) ? "" : task->result,
        .is_shared = target->remote != NULL};
}

static struct land_step_event event_of_merge(enum land_merged merged)
{
    switch (merged) {
    case LAND_MERGED:
        land_point("land:merged");
        return answer(LAND_OK);
    case LAND_MERGE_NEEDLESS:
        return answer(LAND_PRESENT);
    case LAND_MERGE_EMPTY:
        return answer(LAND_EMPTY);
    case LAND_MERGE_REMOVED:
        return answer(LAND_REMOVED);
    case LAND_MERGE_CONFLICT:
        return answer(LAND_CONFLICT);
    case LAND_MERGE_UNRELATED:
        return answer(LAND_UNRELATED);
    case LAND_MERGE_TROUBLE:
        break;
    }
    return hindered(LAND_TROUBLE);
}

static struct land_step_event find_work(struct land_job *job)
{
    struct land_git *g = job->git;
    const strata_landing *task = job->task;
    job->merge = land_merge_of(job->lander, task, &job->target);
    job->landed = job->merge.result.text;

    const char *from = NULL;
    bool has_landed =
        has_record(task) && st_git_is_ancestor(land_root(g), task->result, job->merge.base);
    if (has_landed) {
        job->landed = task->result;
        from = st_object_id_valid(task->base) ? task->base : NULL;
    }
    if (has_landed || land_merge_find(g, &job->merge))
        return event_of_merge(land_confirm_beneath_tasks(g, &job->merge, from, job->landed));

    job->is_recorded = !job->request.is_needed && resume_recorded(job);
    if (!job->is_recorded)
        return answer(LAND_ABSENT);

    land_point("land:merged");
    return answer(LAND_RECORD_FITS);
}

static struct land_step_event without_commit(struct land_job *job)
{
    enum st_sender sender = st_task_sender(job->lander->host->s, job->task->id);
    if (!job->git->runner.lacks_remote_ref || sender == ST_SENDER_HERE)
        return hindered(LAND_TROUBLE);
    return sender == ST_SENDER_GONE ? answer(LAND_LOST) : wait_for_other_machine(job);
}

static struct land_step_event merge(struct land_job *job)
{
    struct land_git *g = job->git;
    const struct landing_options *options = job->lander->options;
    if (!land_target_fetch(g, &job->target, job->task->commit))
        return without_commit(job);

    enum st_code fit = st_composed_check_work(land_root(g), job->task->commit, job->target.name);
    if (fit == ST_CONFLICT || fit == ST_NOT_FOUND) {
        job->misfit = land_format(g, "%s", g->fault.message);
        return answer(LAND_UNRELATED);
    }
    if (fit != ST_OK) {
        land_git_failed(g);
        return hindered(LAND_TROUBLE);
    }

    /* Without the driver, appended lines may conflict. That sends the task back, and loses nothing. */
    if (!options->set_up_merge_driver(options->arg, g->common))
        ST_TRACE("land: cannot set up the merge driver for appended lines");

    if (job->request.is_needed)
        return event_of_merge(land_request_merge(&job->request));
    return event_of_merge(land_merge(g, job->scratch, &job->merge));
}

/* Each way to a check, and to the target, begins with one of these answers. */
static struct land_step_event unless_guarded(struct land_job *job, struct land_step_event found)
{
    if (found.answer == LAND_PRESENT)
        job->change = land_range_of_present(job->git, job->task, job->merge.bases, job->landed);
    else if (found.answer == LAND_OK || found.answer == LAND_RECORD_FITS)
        job->change = (struct land_range){job->target.tip.text, job->merge.result.text};
    else
        return found;

    if (!land_git_answered(job->git) || !land_night_own_change(job->lander, &job->change))
        return hindered(LAND_TROUBLE);

    enum land_outcome why;
    bool passes = land_guards_judge(job->lander, job->task, job->merge.bases, job->change, &why);
    return passes ? found : hindered(why);
}

static struct land_step_event fetch_work(struct land_job *job)
{
    struct land_git *g = job->git;
    const strata_landing *task = job->task;
    if (!begin_with_commit(job))
        return hindered(LAND_TROUBLE);

    if (task->commit[0] == '\0') {
        if (st_is_directory(task->dir))
            return answer(LAND_OK);
        land_trouble(g, "task %s has no commit, and its directory is not on this machine",
                     task->id);
        return hindered(LAND_TROUBLE);
    }

    if (!land_target_fetch(g, &job->target, task->commit) ||
        !land_tree_of(g, task->commit, &job->own_tree))
        return hindered(LAND_TROUBLE);
    return answer(LAND_OK);
}

/* --- checking --------------------------------------------------------------------------------- */

static struct land_checked check_commit(struct land_job *job, struct land_subject subject)
{
    return land_verdict_on(job->lander, job->task, &job->target, subject);
}

/* The text is what a case says, if the attempt ends here without a verdict on the task. */
static struct land_step_event check_ended(struct land_job *job, const struct land_checked *run)
{
    if (run->verdict == LAND_CHECK_MISSING || run->verdict == LAND_CHECK_BROKEN)
        land_trouble(job->git, "the check cannot run: it %s\n%s", run->how, run->tail);
    return (struct land_step_event){.answer = LAND_CHECK_ENDED, .verdict = run->verdict};
}

static struct land_step_event check_result(struct land_job *job)
{
    struct land_subject result = {
        .commit = job->merge.result.text,
        .tree = job->merge.tree.text,
        .name = land_format(job->git, "its commit on top of %s", job->target.name),
        .is_shown = !job->is_recorded};
    job->checked = check_commit(job, result);
    return check_ended(job, &job->checked);
}

static struct land_step_event check_target(struct land_job *job, bool afresh)
{
    /* Files that have passed once may fail now, as after an update of a tool. */
    const struct land_target *target = &job->target;
    bool has_failed_since =
        failing_target_output(job->lander->host, &job->lander->rules, target->tip.text) != NULL;
    struct land_subject alone = {.commit = target->tip.text,
                                 .tree = target->tree.text,
                                 .name = land_format(job->git, "%s alone", target->name),
                                 .is_target = true,
                                 .afresh = afresh || has_failed_since};
    job->alone = check_commit(job, alone);

    const struct land_checked *run = &job->alone;
    bool fails = run->verdict == LAND_CHECK_FAILED || run->verdict == LAND_CHECK_TIMED_OUT;
    failing_target_note(job->lander->host, &job->lander->rules, target->tip.text,
                        fails ? run->tail : NULL);
    if (fails)
        land_trouble(job->git, "%s itself fails the check at %.12s: it %s\n%s", target->name,
                     target->tip.text, run->how, run->tail);
    return check_ended(job, run);
}

/* The check of the target says nothing about a part that later tasks have removed; see land_later.h. */
static struct land_step_event unless_unchecked(struct land_job *job, struct land_step_event found)
{
    const struct land_merge *m = &job->merge;
    if (found.answer != LAND_PRESENT || m->whole.text[0] == '\0' || !job->task->rule.checks)
        return found;

    struct land_subject whole = {
        .commit = m->whole.text,
        .tree = m->whole_tree.text,
        .name = land_format(job->git, "%s without the later tasks", job->target.name)};
    struct land_checked run = check_commit(job, whole);
    switch (check_ended(job, &run).verdict) {
    case LAND_CHECK_PASSED:
        return found;
    case LAND_CHECK_STOPPED:
        return hindered(LAND_AGAIN);
    case LAND_CHECK_BROKEN:
        return hindered(LAND_TROUBLE);
    default:
        return answer(LAND_REMOVED);
    }
}

static struct land_step_event check_work(struct land_job *job)
{
    const strata_landing *task = job->task;
    struct land_subject own = {
        .commit = task->commit, .tree = job->own_tree.text, .name = "its commit"};
    job->checked = check_commit(job, own);
    return check_ended(job, &job->checked);
}

/* --- moving the target ------------------------------------------------------------------------ */

/* A person may have changed the rule while the check ran. */
static bool rule_is_unchanged(struct land_job *job)
{
    struct lander *l = job->lander;
    const strata_landing_rule *used = &job->task->rule;
    ST_AUTO(tree_rules_release) struct tree_rules now = {0};
    return tree_rules_read(l->host->s, job->task->id, l->run_setup, &now) == STRATA_OK &&
           now.rule.known && strcmp(now.rule.target, used->target) == 0 &&
           strcmp(now.rule.check, used->check) == 0 && strcmp(now.guard, l->rules.guard) == 0 &&
           strcmp(now.guard_existing, l->rules.guard_existing) == 0 &&
           strcmp(now.via, l->rules.via) == 0 && now.auto_merge == l->rules.auto_merge &&
           tree_rules_mark(&now) == tree_rules_mark(&l->rules);
}

static struct land_step_event look_again(struct land_job *job)
{
    land_point("land:checked");
    if (job->task->rule.lands) {
        st_lander_step(job->lander->host->s, job->task->id, "moving");
        if (!land_turn_confirm(job->lander))
            return hindered(LAND_AGAIN);
    }
    return rule_is_unchanged(job) ? answer(LAND_OK) : hindered(LAND_AGAIN);
}

static int verify_or_record(struct land_job *job)
{
    strata *s = job->lander->host->s;
    const strata_landing *task = job->task;
    if (job->is_recorded)
        return st_landing_verify(s, task->id, task->token);

    return st_landing_record(s, task->id, task->token, job->merge.base, job->merge.result.text);
}

static struct land_step_event record(struct land_job *job)
{
    bool is_ready = job->is_recorded || (land_sign(job->git, &job->merge, NULL) &&
                                         land_merge_note(job->git, job->scratch, job->task->commit,
                                                         job->merge.result.text));
    if (!is_ready)
        return hindered(LAND_TROUBLE);

    int code = verify_or_record(job);

    /* If this machine dies after the move, only that record tells the others that the work has landed. */
    if (code == STRATA_OK)
        code = st_remote_ledger_send(job->lander->host->s);
    if (code != STRATA_OK)
        return refused(job, code);
    land_point("land:recorded");
    return answer(LAND_OK);
}

/* Nobody pulls in a shared folder, and other machines get only what it has. */
static void update_shared_folder(struct land_job *job)
{
    struct host *host = job->lander->host;
    bool is_shared = st_exists(st_path_in(strata_state_dir(host->s), ST_SHARE_FILE).text);
    if (!is_shared || job->target.remote == NULL ||
        land_target_follow(host->s, job->git, job->scratch, &job->target, job->merge.result.text))
        return;

    remark_write(host->s, job->task->id, "unpulled",
                 land_format(job->git, "reaches the shared folder only after `git pull`: %s",
                             job->git->trouble));
}

static enum land_moved move_branches(struct land_job *job)
{
    const char *result = job->merge.result.text;
    job->target.work_dir = job->task->dir;
    if (!st_target_has_members(job->target.name))
        return land_target_move(job->git, job->scratch, &job->target, result);
    return land_members_move(job->lander->host, job->git, job->scratch, &job->target, job->task->id,
                             result);
}

static struct land_step_event move_target(struct land_job *job)
{
    switch (move_branches(job)) {
    case LAND_MOVED:
        land_point("land:moved");
        update_shared_folder(job);
        return answer(LAND_OK);
    case LAND_MOVE_OVERTAKEN:
        ST_TRACE("land: the target branch has moved; task %s starts again", job->task->id);
        return hindered(LAND_AGAIN);
    case LAND_MOVE_WAITS:
        return hindered(LAND_EDITS);
    case LAND_MOVE_REFUSED:
        return hindered(LAND_REFUSED);
    case LAND_MOVE_TROUBLE:
        break;
    }
    return hindered(LAND_TROUBLE);
}

static struct land_step_event unpin(struct land_job *job)
{
    const strata_landing *task = job->task;
    land_night_keep(job->lander);
    land_target_unpin(job->git, job->scratch, &job->target, task->id, task->commit);
    if (task->rule.lands)
        land_point("land:unpinned");
    return answer(LAND_OK);
}

/* --- the ends --------------------------------------------------------------------------------- */

static struct landing_event event_of_end(struct land_job *job, enum landing_reason reason)
{
    struct landing_event event = {.kind = LANDING_CHECKED, .reason = reason};
    if (!job->task->rule.lands) {
        event.explanation =
            reason == LANDING_NEEDLESS ? "has nothing to land or check" : "passed the check";
        return event;
    }

    const char *name = job->target.name;
    event.kind = LANDING_LANDED;
    event.commit = job->landed;
    json_auto_t *parts = NULL;
    if (st_target_has_members(name))
        parts = remark_repositories(job->lander->host->s, job->task->id);

    if (parts != NULL)
        event.explanation =
            land_format(job->git, "landed as %s", out_repository_commits(parts).text);
    else if (reason == LANDING_WAS_PRESENT)
        event.explanation = land_format(job->git, "is on %s as %.12s already", name, job->landed);
    else
        event.explanation = land_format(job->git, "landed on %s as %.12s", name, job->landed);
    return event;
}

/* NULL: there was no check, or it ran on files that are not committed. */
static const char *checked_commit(const struct land_job *job, enum landing_reason reason)
{
    const strata_landing *task = job->task;
    if (!task->rule.checks || task->commit[0] == '\0')
        return NULL;
    if (!task->rule.lands)
        return task->commit;
    return reason == LANDING_WAS_PRESENT ? job->target.tip.text : job->merge.result.text;
}

/* Whoever has cancelled or reopened the task believes that its code has stayed off the target. If it
 * is done, another lander has only been faster. */
static void tell_of_late_leaving(struct land_job *job)
{
    struct host *host = job->lander->host;
    strata_task now;
    if (strata_task_get(host->s, job->task->id, &now) == STRATA_OK &&
        strata_task_stage(&now) == STRATA_STAGE_DONE)
        return;

    (void)st_landing_note_move(host->s, job->task->id);
    const char *text =
        land_format(job->git, "has left the queue too late: its code is on %s, as %.12s",
                    job->target.name, job->landed);
    remark_write(host->s, job->task->id, "late", text);
    host_warn(host, "task %s %s", job->task->id, text);
}

static struct land_step_event end_task(struct land_job *job, enum landing_reason reason)
{
    struct lander *l = job->lander;
    const strata_landing *task = job->task;
    if (task->rule.lands)
        land_remark(l, task, job->change);

    land_request_end(&job->request);

    struct landing_event event = event_of_end(job, reason);
    struct attempt_place attempt = attempt_handed_in(l->host->s, task->id);
    int code = st_landing_end_checked(l->host->s, task->id, task->token, event.commit,
                                      checked_commit(job, reason));
    bool has_moved = task->rule.lands && reason != LANDING_WAS_PRESENT;
    if (code == STRATA_CONFLICT && has_moved)
        tell_of_late_leaving(job);
    if (code != STRATA_OK)
        return refused(job, code);

    if (task->rule.lands)
        attempt_set_landing(&attempt, "landed", "", true);
    land_point("land:ended");
    ST_TRACE("land: task %s is done: %s", task->id, task->rule.lands ? "landed" : "checked");
    l->done_count++;
    land_report(l, task, event);
    return answer(LAND_OK);
}

static struct land_advice advice_for(struct land_job *job, enum landing_reason reason)
{
    const strata_landing *task = job->task;
    if (job->misfit != NULL)
        return (struct land_advice){job->misfit, ""};
    if (reason == LANDING_CHANGES_WANTED)
        return land_changes_text(job->lander, &job->request);
    if (reason == LANDING_CONFLICT)
        return land_conflict_text(job->lander, task, &job->target, &job->merge);
    if (reason == LANDING_CHECK_FAILED || reason == LANDING_CHECK_TIMEOUT)
        return land_failure_text(job->lander, task, task->rule.lands ? &job->target : NULL,
                                 &job->merge, &job->checked);
    return (struct land_advice){land_refusal_text(job->lander, task, reason), ""};
}

static struct land_step_event send_back(struct land_job *job, enum landing_reason reason)
{
    struct lander *l = job->lander;
    const strata_landing *task = job->task;
    bool has_run_on_target = job->alone.how != NULL;
    if (has_run_on_target)
        land_check_recall(l, task, &job->checked);

    const char *text = land_text_with_branch(&job->request, advice_for(job, reason));
    if (!land_turn_confirm(l))
        return hindered(LAND_AGAIN);
    if (task->commit[0] != '\0')
        land_target_note_pin(job->git, job->scratch, task->id, task->commit);

    bool conflicts_with_target = reason == LANDING_CONFLICT && !job->request.has_others;
    bool has_lost_race = conflicts_with_target && land_note_lost_race(l, task, &job->merge);
    if (!land_git_answered(job->git))
        return hindered(LAND_TROUBLE);

    bool uses_attempt = !has_lost_race && reason != LANDING_LOST;
    struct attempt_place attempt = attempt_handed_in(l->host->s, task->id);
    int code = st_landing_send_back(l->host->s, task->id, task->token, uses_attempt, text);
    if (code != STRATA_OK)
        return refused(job, code);

    attempt_set_landing(&attempt, "sent_back", text, uses_attempt);
    ST_TRACE("land: task %s goes back: %s", task->id, landing_reason_word(reason));
    l->returned_count++;
    l->lost_count += has_lost_race;
    land_report(l, task,
                (struct landing_event){.kind = LANDING_RETURNED,
                                       .commit = task->commit,
                                       .reason = reason,
                                       .explanation = text});
    return answer(LAND_OK);
}

static struct land_step_event obey(struct land_job *job, struct land_order order)
{
    switch (order.step) {
    case LAND_TAKE_TURN:
        return st_lib_is_slow(job->lander->host->s) ? take_turn_at_remote(job) : take_turn(job);
    case LAND_READ_TARGET:
        return read_target(job);
    case LAND_FIND_WORK:
        return unless_guarded(job, find_work(job));
    case LAND_MERGE:
        return unless_unchecked(job, unless_guarded(job, merge(job)));
    case LAND_CHECK_RESULT:
        return check_result(job);
    case LAND_CHECK_TARGET:
        return check_target(job, order.afresh);
    case LAND_FETCH_WORK:
        return fetch_work(job);
    case LAND_CHECK_WORK:
        return check_work(job);
    case LAND_LOOK_AGAIN:
        return look_again(job);
    case LAND_RECORD:
        return record(job);
    case LAND_MOVE:
        return move_target(job);
    case LAND_UNPIN:
        return unpin(job);
    case LAND_END_TASK:
        return end_task(job, order.reason);
    case LAND_SEND_BACK:
        return send_back(job, order.reason);
    default:
        return land_request_obey(&job->request, order);
    }
}

/* An unanswered question reads as "no", so whatever the step has concluded is void. */
static struct land_step_event unless_unanswered(struct land_job *job, struct land_step_event event)
{
    if (land_git_answered(job->git))
        return event;

    job->git->remote_is_away = false;
    return hindered(LAND_TROUBLE);
}

/* Git without room fails in many ways, and a merge driver that cannot write even looks like a conflict. */
static struct land_step_event obey_with_room(struct land_job *job, struct land_order order)
{
    struct land_step_event event = unless_unanswered(job, obey(job, order));
    bool is_trouble = event.answer == LAND_HINDERED && event.hindrance == LAND_TROUBLE;
    bool may_lack_room = is_trouble || event.answer == LAND_CONFLICT;
    if (!may_lack_room || !land_lacks_room(job->lander))
        return event;

    (void)land_wait_for_room(job->lander, job->task);
    return hindered(LAND_AGAIN);
}

enum land_outcome land_attempt(struct lander *l, const strata_landing *task,
                               struct land_sighting *target)
{
    struct land_job job = {.lander = l, .git = &l->git, .scratch = &l->turn.scratch, .task = task};
    job.request = (struct land_request){.lander = l,
                                        .task = task,
                                        .target = &job.target,
                                        .merge = &job.merge,
                                        .is_needed = task->rule.lands && l->rules.via[0] != '\0'};
    struct land_plan plan = {.is_rule_known = task->rule.known,
                             .lands = task->rule.lands,
                             .checks = task->rule.checks,
                             .has_commit = task->commit[0] != '\0',
                             .needs_request = job.request.is_needed};

    struct land_steps steps;
    struct land_order order = land_steps_begin(&steps, plan);
    while (order.step != LAND_FINISH)
        order = land_steps_next(&steps, obey_with_room(&job, order));

    *target = job.sighting;
    return order.outcome;
}
