/*
 * land_attempt.c - takes one task through the steps:
 *
 *   1. read the target
 *   2. merge the task's commit with it, in the scratch tree
 *   3. check the result
 *   4. look at the lock, the task and its token again, and record the base and the result
 *   5. move the target, if it is still at the base
 *   6. end the task
 *
 * After a kill, the next attempt starts from the top. If the target has the recorded result, only step
 * 6 is left. So a commit lands once, even if a squash has hidden it.
 */
#include "landing/lander.h"

#include "store/system/trace.h"

struct land_job {
    struct lander *lander;
    struct land_git *git;
    const struct land_scratch *scratch;
    const strata_landing *task;
    struct land_target target;
    struct land_merge merge;
    bool is_recorded; /* the result comes from the task's record, not from a new merge */
};

/* --- the ends --------------------------------------------------------------------------------- */

/* If the task has left the queue meanwhile, the queue simply goes on. */
static enum land_outcome refused(struct land_job *job, int code)
{
    if (code != STRATA_CONFLICT)
        return land_failed(job->lander);

    ST_TRACE("land: task %s no longer waits with this token", job->task->id);
    return LAND_AGAIN;
}

static enum land_outcome end_as_done(struct land_job *job, struct landing_event event)
{
    struct lander *l = job->lander;
    const strata_landing *task = job->task;
    int code =
        strata_landing_end(l->host->s, task->id, task->token, STRATA_LANDED, event.commit, NULL);
    if (code != STRATA_OK)
        return refused(job, code);

    land_point("land:ended");
    ST_TRACE("land: task %s is done: %s", task->id,
             event.kind == LANDING_LANDED ? "landed" : "checked");
    l->done_count++;
    land_report(l, task, event);
    return LAND_ENDED;
}

/* The pins go first: the target has the work now, and after the task's end no lander would look. */
static enum land_outcome end_as_landed(struct land_job *job, const char *result, bool was_there)
{
    const strata_landing *task = job->task;
    land_target_unpin(job->git, job->scratch, &job->target, task->id, task->commit);
    land_point("land:unpinned");

    const char *format = was_there ? "is on" : "landed on";
    const char *text = land_format(job->git, "%s %s as %.12s%s", format, job->target.name, result,
                                   was_there ? " already" : "");
    return end_as_done(
        job, (struct landing_event){.kind = LANDING_LANDED,
                                    .commit = result,
                                    .reason = was_there ? LANDING_WAS_PRESENT : LANDING_NO_REASON,
                                    .explanation = text});
}

/* The pin stays, because the next holder needs the commit. */
static enum land_outcome send_back(struct land_job *job, enum landing_reason reason,
                                   const char *text)
{
    struct lander *l = job->lander;
    const strata_landing *task = job->task;
    if (!land_turn_confirm(l))
        return LAND_AGAIN;
    if (task->commit[0] != '\0')
        land_target_note_pin(job->git, job->scratch, task->id, task->commit);

    int code =
        strata_landing_end(l->host->s, task->id, task->token, STRATA_LANDING_BACK, NULL, text);
    if (code != STRATA_OK)
        return refused(job, code);

    ST_TRACE("land: task %s goes back: %s", task->id, landing_reason_word(reason));
    l->returned_count++;
    land_report(l, task,
                (struct landing_event){.kind = LANDING_RETURNED,
                                       .commit = task->commit,
                                       .reason = reason,
                                       .explanation = text});
    return LAND_ENDED;
}

static enum land_outcome send_back_failed(struct land_job *job, const struct land_checked *run)
{
    const struct land_target *target = job->task->rule.lands ? &job->target : NULL;
    const char *text = land_failure_text(job->lander, job->task, target, &job->merge, run);
    return send_back(
        job, run->verdict == LAND_CHECK_TIMED_OUT ? LANDING_CHECK_TIMEOUT : LANDING_CHECK_FAILED,
        text);
}

static enum land_outcome cannot_check(struct land_job *job, const struct land_checked *run)
{
    if (run->verdict == LAND_CHECK_STOPPED)
        return LAND_AGAIN;

    land_trouble(job->git, "the check cannot run: it %s\n%s", run->how, run->tail);
    return LAND_TROUBLE;
}

static bool has_failed(const struct land_checked *run)
{
    return run->verdict == LAND_CHECK_FAILED || run->verdict == LAND_CHECK_TIMED_OUT;
}

/* --- checking --------------------------------------------------------------------------------- */

struct check_subject {
    const char *commit, *tree, *name;
    bool is_shown; /* the scratch tree has its files already */
    bool afresh;   /* even if the tree has passed before */
};

static struct land_checked check_commit(struct land_job *job, struct check_subject subject)
{
    struct land_git *g = job->git;
    uint64_t rules_mark = tree_rules_mark(&job->lander->rules);
    if (!subject.afresh && land_scratch_has_passed(g, job->scratch, subject.tree, rules_mark)) {
        ST_TRACE("land: the tree %.12s has passed before", subject.tree);
        return (struct land_checked){.verdict = LAND_CHECK_PASSED};
    }
    if (!subject.is_shown && !land_scratch_show(g, job->scratch, subject.commit))
        return (struct land_checked){.verdict = LAND_CHECK_BROKEN,
                                     .how = land_format(g, "has no files: %s", g->trouble),
                                     .tail = ""};

    struct land_checked run =
        land_check_scratch(job->lander, job->task, subject.commit, subject.name);
    if (run.verdict == LAND_CHECK_PASSED)
        land_scratch_note_pass(g, job->scratch, subject.tree, rules_mark);
    return run;
}

/*
 * The result has not passed. That is the task's fault only if the target passes alone. A command may
 * be missing because the task has removed it, or because the machine has lost it since the target
 * last passed. Only a new check of the target tells the two apart.
 */
static enum land_outcome find_the_fault(struct land_job *job, const struct land_checked *run)
{
    struct lander *l = job->lander;
    const struct land_target *target = &job->target;
    bool is_missing = run->verdict == LAND_CHECK_MISSING;
    if (!has_failed(run) && !is_missing)
        return cannot_check(job, run);

    uint64_t check = tree_rules_mark(&l->rules);
    if (strcmp(l->red.text, target->tip.text) == 0 && l->red_check == check) {
        job->git->trouble = NULL;
        return LAND_RED;
    }

    const char *name = land_format(job->git, "%s alone", target->name);
    struct land_checked alone = check_commit(job, (struct check_subject){.commit = target->tip.text,
                                                                         .tree = target->tree.text,
                                                                         .name = name,
                                                                         .afresh = is_missing});
    if (alone.verdict == LAND_CHECK_PASSED) {
        if (alone.how != NULL)
            land_check_recall(l, job->task, run);
        return send_back_failed(job, run);
    }
    if (!has_failed(&alone))
        return cannot_check(job, &alone);

    l->red = target->tip;
    l->red_check = check;
    land_trouble(job->git, "%s itself fails the check at %.12s: it %s\n%s", target->name,
                 target->tip.text, alone.how, alone.tail);
    return LAND_RED;
}

/* --- a task that lands ------------------------------------------------------------------------ */

static enum land_method method_of(const strata_landing_rule *rule)
{
    if (strcmp(rule->method, "merge") == 0)
        return LAND_BY_MERGE;
    return strcmp(rule->method, "squash") == 0 ? LAND_BY_SQUASH : LAND_BY_REBASE;
}

static bool has_record(const strata_landing *task)
{
    return strcmp(task->result_of, task->commit) == 0 && land_is_hash(task->result);
}

/* A result is used again while it fits, so that waiting for a person adds no commits or records. But
 * a record may come from anywhere, so this machine must have made that result from that commit. */
static bool resume_recorded(struct land_job *job)
{
    const strata_landing *task = job->task;
    struct land_git *g = job->git;
    if (!has_record(task) || strcmp(task->base, job->target.tip.text) != 0 ||
        !land_merge_is_noted(g, job->scratch, task->commit, task->result) ||
        land_history_has(g, task->result, task->base) != 1)
        return false;
    if (land_git(g, g->root, "rev-parse", task->result, land_format(g, "%s^{tree}", task->result),
                 NULL) != 0)
        return false;

    job->merge.result = land_git_hash(g, 0);
    job->merge.tree = land_git_hash(g, 1);
    return true;
}

/* A person may have changed the rule while the check ran. */
static bool rule_is_unchanged(struct land_job *job)
{
    struct lander *l = job->lander;
    const strata_landing_rule *used = &job->task->rule;
    ST_AUTO(tree_rules_release) struct tree_rules now = {0};
    return tree_rules_read(l->host->s, job->task->id, l->run_setup, &now) == STRATA_OK &&
           now.rule.known && strcmp(now.rule.target, used->target) == 0 &&
           strcmp(now.rule.check, used->check) == 0 &&
           tree_rules_mark(&now) == tree_rules_mark(&l->rules);
}

static int look_again_and_record(struct land_job *job)
{
    strata *s = job->lander->host->s;
    const strata_landing *task = job->task;
    if (job->is_recorded)
        return strata_landing_verify(s, task->id, task->token);

    land_merge_note(job->scratch, task->commit, job->merge.result.text);
    return strata_landing_record(s, task->id, task->token, job->merge.base, job->merge.result.text);
}

static enum land_outcome move_target(struct land_job *job)
{
    const char *result = job->merge.result.text;
    strata_lander_step(job->lander->host->s, job->task->id, "moving");
    if (!land_turn_confirm(job->lander) || !rule_is_unchanged(job))
        return LAND_AGAIN;

    int code = look_again_and_record(job);
    if (code != STRATA_OK)
        return refused(job, code);
    land_point("land:recorded");

    switch (land_target_move(job->git, job->scratch, &job->target, result)) {
    case LAND_MOVED:
        land_point("land:moved");
        return end_as_landed(job, result, false);
    case LAND_MOVE_OVERTAKEN:
        ST_TRACE("land: the target has moved; task %s starts again", job->task->id);
        return LAND_AGAIN;
    case LAND_MOVE_WAITS:
        return LAND_EDITS;
    case LAND_MOVE_REFUSED:
        return LAND_REFUSED;
    case LAND_MOVE_TROUBLE:
        break;
    }
    return LAND_TROUBLE;
}

static enum land_outcome check_and_move(struct land_job *job)
{
    land_point("land:merged");
    if (job->task->rule.checks) {
        struct check_subject result = {
            .commit = job->merge.result.text,
            .tree = job->merge.tree.text,
            .name = land_format(job->git, "its commit on top of %s", job->target.name),
            .is_shown = !job->is_recorded};
        struct land_checked run = check_commit(job, result);
        if (run.verdict != LAND_CHECK_PASSED)
            return find_the_fault(job, &run);
    }

    land_point("land:checked");
    return move_target(job);
}

static enum land_outcome land(struct land_job *job)
{
    struct land_git *g = job->git;
    const strata_landing *task = job->task;
    if (!land_target_read(g, task->rule.target, &job->target))
        return LAND_TROUBLE;
    land_point("land:read");

    job->merge = (struct land_merge){.method = method_of(&task->rule),
                                     .base = job->target.tip.text,
                                     .base_tree = job->target.tree.text,
                                     .commit = task->commit,
                                     .task = task->id,
                                     .title = task->title,
                                     .template = job->lander->rules.message,
                                     .is_shared = job->target.remote != NULL};
    int has_landed = has_record(task) ? land_history_has(g, job->merge.base, task->result) : 0;
    if (has_landed > 0)
        return end_as_landed(job, task->result, true);
    if (has_landed == 0)
        has_landed = land_merge_find(g, job->scratch, &job->merge);
    if (has_landed != 0)
        return has_landed > 0 ? end_as_landed(job, job->merge.result.text, true) : LAND_TROUBLE;

    job->is_recorded = resume_recorded(job);
    if (job->is_recorded)
        return check_and_move(job);
    if (!land_target_fetch(g, &job->target, task->commit))
        return LAND_TROUBLE;

    /* Without the driver, appended lines may conflict. That sends the task back, and loses nothing. */
    if (!job->lander->options->set_up_merge_driver(job->lander->options->arg, g->common))
        ST_TRACE("land: cannot set up the merge driver for appended lines");

    switch (land_merge(g, job->scratch, &job->merge)) {
    case LAND_MERGED:
        return check_and_move(job);
    case LAND_MERGE_NEEDLESS:
        return end_as_landed(job, job->merge.result.text, true);
    case LAND_MERGE_CONFLICT:
        return send_back(job, LANDING_CONFLICT,
                         land_conflict_text(job->lander, task, &job->target, &job->merge));
    case LAND_MERGE_UNRELATED:
        return send_back(job, LANDING_UNRELATED,
                         land_format(g,
                                     "its commit shares no history with %s\nRedo the work on a "
                                     "branch that starts there, and run: strata done %s",
                                     job->target.name, task->id));
    case LAND_MERGE_TROUBLE:
        break;
    }
    return LAND_TROUBLE;
}

/* --- a task that is only checked -------------------------------------------------------------- */

static enum land_outcome only_check(struct land_job *job)
{
    struct land_git *g = job->git;
    const strata_landing *task = job->task;
    struct land_checked run;

    if (task->commit[0] != '\0') {
        if (!land_target_fetch(g, &job->target, task->commit) ||
            land_git(g, g->root, "rev-parse", land_format(g, "%s^{tree}", task->commit), NULL) != 0)
            return LAND_TROUBLE;
        struct land_hash tree = land_git_hash(g, 0);
        run =
            check_commit(job, (struct check_subject){
                                  .commit = task->commit, .tree = tree.text, .name = "its commit"});
    } else if (st_is_directory(task->dir)) {
        run = land_check_in_place(job->lander, task);
    } else {
        land_trouble(g, "task %s has no commit, and its directory is not on this machine",
                     task->id);
        return LAND_TROUBLE;
    }

    if (has_failed(&run))
        return send_back_failed(job, &run);
    if (run.verdict != LAND_CHECK_PASSED)
        return cannot_check(job, &run);

    land_point("land:checked");
    if (!rule_is_unchanged(job))
        return LAND_AGAIN;

    enum land_outcome outcome = end_as_done(
        job, (struct landing_event){.kind = LANDING_CHECKED, .explanation = "passed the check"});
    if (outcome == LAND_ENDED && task->commit[0] != '\0')
        land_target_unpin(g, job->scratch, &job->target, task->id, task->commit);
    return outcome;
}

enum land_outcome land_attempt(struct lander *l, const strata_landing *task)
{
    struct land_job job = {.lander = l, .git = &l->git, .scratch = &l->turn.scratch, .task = task};
    bool has_commit = task->commit[0] != '\0';
    if (!task->rule.lands && !task->rule.checks)
        return end_as_done(&job,
                           (struct landing_event){.kind = LANDING_CHECKED,
                                                  .reason = LANDING_NEEDLESS,
                                                  .explanation = "has nothing to land or check"});

    if (task->rule.lands && !has_commit)
        return send_back(&job, LANDING_UNCOMMITTED,
                         land_format(&l->git,
                                     "it has no commit to land\nCommit the work, and run `strata "
                                     "done %s`. If the task has no code, add --no-code.",
                                     task->id));

    if (has_commit && l->git.common == NULL) {
        land_trouble(&l->git, "%s is not in a Git repository", l->git.root);
        return LAND_TROUBLE;
    }
    if (has_commit && !land_is_hash(task->commit)) {
        land_trouble(&l->git, "task %s names no valid commit", task->id);
        return LAND_TROUBLE;
    }

    strata_lander_step(l->host->s, task->id, "merging");
    return task->rule.lands ? land(&job) : only_check(&job);
}
