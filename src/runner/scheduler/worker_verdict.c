/* worker_verdict.c - carries out the orders of the pure verdict (attempt_verdict.h), and gives its reasons words. */
#include "actions/output/commit_message.h"
#include "actions/output/task_past.h"
#include "actions/tasks/partial_work.h"
#include "api/internal/front_files.h"
#include "api/internal/remote_ledger.h"
#include "base/os/utf8_snprintf.h"
#include "base/util/alloc.h"
#include "base/util/text_scan.h"
#include "runner/clients/client.h"
#include "runner/host/retrying.h"
#include "runner/scheduler/preflight.h"
#include "runner/scheduler/worker.h"
#include "runner/worktrees/task_worktree_live.h"

#include <sys/param.h>

#define REASON_SIZE (TREE_ERROR_SIZE + 64)
/* A failure to end a task stops the run. One failed call of Git is no reason for that. */
#define IO_RETRIES_MAX 2

struct concluding {
    struct worker *w;
    struct verdict verdict;
    struct verdict_event answer; /* to the last question */

    enum verdict_reason worded; /* the reason that `reason` is for */
    char reason[REASON_SIZE];
    const char *why_aside;
    struct tree_bypass bypass;
    char bypassed[ST_OBJECT_ID_SIZE]; /* to hand in, because the tree has nothing more; "": none */
    struct live_changes live;
    bool has_no_code;
    /* Of the last call that was to end the task. */
    int code;
    strata_error error;
    unsigned io_retries;
};

void work_show(struct worker *w, enum run_event_kind kind, const char *text)
{
    const struct run_display *display = &w->settings->display;
    struct run_event event = {
        .kind = kind, .task = w->attempt.task.id, .agent = w->agent, .text = text};
    if (w->settings->is_run)
        display->show(display->screen, &event);
}

void work_count(struct worker *w, enum work_outcome outcome)
{
    const struct run_display *display = &w->settings->display;
    w->attempts++;
    display->count(display->screen, w->attempt.task.id, outcome);
}

/* --- words ------------------------------------------------------------------------------------ */

static const char *const fixed_reasons[] = {
    [REASON_NONE] = "",
    [REASON_TIMED_OUT] = "timed out",
    [REASON_CLIENT_FAILED] = "the client reported an error",
    [REASON_UNDECIDED] = "the reviewer neither accepted nor rejected the work",
    [REASON_UNPREPARED] = "its worktree could not be prepared",
    [REASON_UNCOMMITTED] = "its work could not be committed",
    [REASON_UNCHANGED] = "the agent changed nothing, and did not say `strata done --no-code`",
    [REASON_COULD_NOT_START] = "its command could not run",
    [REASON_DISMISSED] = "its worker was stopped",
    [REASON_RECOVERY] = (HOST_RECOVERY_PAUSE),
    [REASON_USAGE_LIMIT] = "the client has reached a usage limit",
    [REASON_NOT_NOW] = "the command said \"not now\"",
    [REASON_SERVICE] = "the model's service is overloaded, or out of reach",
    [REASON_LOGIN] = "the client's login was refused",
    [REASON_CREDIT] = "the client's credit is spent",
    [REASON_DISK] = "the disk is full",
    [REASON_STALE_LOGIN] = "the client's login was renewed outside the sandbox",
    [REASON_SHARE] = "the agent has spent its share of the budget; its work is kept",
};

/* A deletion of a live file does not travel, so another attempt would end in the same way. */
static bool has_only_deleted(const struct concluding *c)
{
    return c->worded == REASON_UNCHANGED && c->live.has_deletions;
}

/* Later calls overwrite the errors that a reason quotes. So it is worded once, when it first comes. */
static void word_reason(struct concluding *c, enum verdict_reason reason)
{
    const struct work_attempt *a = &c->w->attempt;
    if (reason == c->worded)
        return;

    char span[OUT_AGE_SIZE];
    c->worded = reason;
    if (has_only_deleted(c)) {
        st_format_whole(
            c->reason, REASON_SIZE,
            "the agent only deleted shared files that are not committed, and those stay");
        return;
    }

    switch (reason) {
    case REASON_SILENT:
        out_span(c->w->settings->silence_ms, span);
        st_format_whole(c->reason, REASON_SIZE,
                        "the agent showed no activity for %s, and was stopped", span);
        break;
    case REASON_CLIENT_SAID:
        st_format_whole(c->reason, JOB_REASON_SIZE, "%s", a->result.error);
        break;
    case REASON_SIGNAL:
        st_format_whole(c->reason, REASON_SIZE, "ended by signal %d", a->child.process.signal);
        break;
    case REASON_STATUS:
        st_format_whole(c->reason, REASON_SIZE, "exit status %d", a->child.process.status);
        break;
    case REASON_UNPREPARED:
    case REASON_UNCOMMITTED:
        st_format_whole(c->reason, REASON_SIZE, "%s: %s", fixed_reasons[reason],
                        a->tree.caller.error);
        break;
    case REASON_REFUSED:
        st_format_whole(c->reason, REASON_SIZE, "%s", c->error.message);
        break;
    default:
        st_format_whole(c->reason, REASON_SIZE, "%s", fixed_reasons[reason]);
    }
}

/* If the task has landed already, the leader has shown that. */
static void show_handed_in(struct worker *w)
{
    strata_task t;
    if (!w->settings->is_run || reach_task_get(w->h->s, w->attempt.task.id, &t) != STRATA_OK)
        return;

    bool is_done = strata_task_stage(&t) == STRATA_STAGE_DONE;
    bool has_landed = is_done && w->attempt.target[0] != '\0' && w->attempt.let_go_ms != 0;
    if (!has_landed)
        work_show(w, is_done ? RUN_DONE : RUN_HANDED_IN, NULL);
}

/* While a reviewer ends, the lander may already send back or fail the work that it has accepted. */
static bool review_has_rejected(struct worker *w)
{
    if (w->h->s == NULL)
        return true;

    ST_AUTO(task_past_release) struct task_past past = {0};
    return task_past_read(w->h->s, w->attempt.task.id, &past) == STRATA_OK &&
           past.last_review_rejected;
}

static void show_reviewed(struct worker *w)
{
    bool is_rejected = review_has_rejected(w);
    strata_task t;
    if (reach_task_get(w->h->s, w->attempt.task.id, &t) != STRATA_OK)
        return;

    enum strata_stage stage = strata_task_stage(&t);
    if (stage == STRATA_STAGE_DONE && w->attempt.target[0] == '\0')
        work_show(w, RUN_DONE, NULL);
    else if (is_rejected && stage == STRATA_STAGE_FAILED)
        work_show(w, RUN_FAILED, "the review rejected its last attempt");
    else if (is_rejected && !t.finished && stage != STRATA_STAGE_LANDING)
        work_show(w, RUN_SENT_BACK, "the review rejected it");
}

static void name_not_now(struct worker *w, enum job_cause cause)
{
    const char *what = "exited with code 75";
    if (cause == CAUSE_USAGE_LIMIT)
        what = "has reached a usage limit";
    if (cause == CAUSE_SERVICE)
        what = "found its service overloaded, or out of reach";

    if (!w->has_named_not_now)
        host_warn(
            w->h,
            "the command of task %s %s; with --not-now, the worker would pause, and use no attempt",
            w->attempt.task.id, what);
    w->has_named_not_now = true;
}

static void show(struct concluding *c, enum verdict_scene scene)
{
    struct worker *w = c->w;
    const char *task = w->attempt.task.id;
    switch (scene) {
    case SCENE_HANDED_IN:
        show_handed_in(w);
        break;
    case SCENE_REVIEWED:
        show_reviewed(w);
        break;
    case SCENE_ASKS:
        work_show(w, RUN_WAITS, "asks an operator");
        break;
    case SCENE_WAS_DENIED:
        work_show(w, RUN_WAITS, "changed nothing, and was denied commands; asks an operator");
        break;
    case SCENE_SET_ASIDE:
        if (!w->settings->is_run)
            host_note(w->h, "%s is not done: it %s", task, c->why_aside);
        work_show(w, RUN_WAITS, c->why_aside);
        break;
    case SCENE_RETRY:
        work_show(w, RUN_RETRY, c->reason);
        break;
    case SCENE_FAILED:
        work_show(w, RUN_FAILED, c->reason);
        break;
    case SCENE_GIVEN_BACK:
        work_show(w, RUN_GIVEN_BACK, c->reason);
        break;
    case SCENE_CALLED_OFF:
        host_warn(w->h, "%s; the command was stopped", w->attempt.why.message);
        break;
    case SCENE_TERM_LOST:
        host_warn(w->h,
                  "%s was lost: its claim could not be renewed in time; the command was ended",
                  task);
        break;
    case SCENE_CONFLICT:
        host_warn(w->h, "%s", c->error.message);
        break;
    case SCENE_NOT_NOW_IGNORED:
        name_not_now(w, c->verdict.command.cause);
        break;
    }
}

/* --- ending the task -------------------------------------------------------------------------- */

/* The library records the commit of its handle's directory. So the end needs a handle in the tree. */
static int finish_in_tree(struct worker *w, const strata_task_end *end, strata_error *why)
{
    strata_options options = w->h->open_options;
    options.state_dir = strata_state_dir(w->h->s);
    strata *s;
    int code = strata_open(w->attempt.tree.path.text, &options, &s, why);
    if (code != STRATA_OK)
        return code;

    st_grants_carry_files(s);
    st_lib_wait_is_for_work(s);
    code = strata_task_finish(s, end, NULL);
    *why = *strata_last_error(s);
    for (struct st_str notice; (notice = st_str_of(strata_next_notice(s))).n > 0;)
        if (st_take_text(&notice, ST_WARNING_LEAD))
            w->h->tell(w->h, true, notice.p);
    strata_close(s);
    return code;
}

static int finish_here(struct worker *w, const strata_task_end *end, strata_error *why)
{
    int code = reach_task_finish(w->h->s, end);
    *why = *reach_last_error(w->h->s);
    return code;
}

static enum verdict_answer answer_to(int code)
{
    if (code == STRATA_OK)
        return VERDICT_ACCEPTED;
    if (code == STRATA_CONFLICT)
        return VERDICT_CONFLICT;
    return code == STRATA_DENIED || code == STRATA_INVALID ? VERDICT_REFUSED : VERDICT_BROKEN;
}

/* The error may be of another handle, or of Git. So host_try_again() cannot tell that room was lacking. */
static bool should_finish_again(struct concluding *c, uint64_t since_ms)
{
    struct worker *w = c->w;
    if (c->code == STRATA_OK || c->code == STRATA_CONFLICT)
        return false;

    bool may_be_of_disk = c->code == STRATA_IO || c->code == STRATA_NO_SPACE;
    w->attempt.saw_full_disk = c->code == STRATA_NO_SPACE;
    if (may_be_of_disk && w->h->s != NULL && work_lacked_room(w, c->error.message))
        return work_wait_for_room(w);
    if (c->code == STRATA_IO && c->io_retries < IO_RETRIES_MAX) {
        c->io_retries++;
        return true;
    }
    return host_try_again(w->h, c->code, since_ms, HOST_PATIENCE_MS);
}

static void finish(struct concluding *c, const char *state, struct st_str text, bool has_commit)
{
    struct worker *w = c->w;
    const char *revision = c->bypassed[0] != '\0' ? c->bypassed : "HEAD";
    strata_task_end end = {.size = sizeof end,
                           .id = w->attempt.task.id,
                           .token = w->attempt.task.token,
                           .state = state,
                           .text = text.p,
                           .text_size = text.n,
                           .retry_in_ms = w->settings->retry_in_ms,
                           .no_code = has_commit && c->has_no_code,
                           .commit = has_commit && !c->has_no_code ? revision : NULL};
    uint64_t since_ms = st_clock_ms(ST_CLOCK_AWAKE);
    do
        c->code = has_commit ? finish_in_tree(w, &end, &c->error) : finish_here(w, &end, &c->error);
    while (should_finish_again(c, since_ms));

    w->h->show_notices(w->h);
    c->answer = (struct verdict_event){.kind = VERDICT_FINISHED, .answer = answer_to(c->code)};
}

/* After a failed attempt, the rules of the task decide whether it gets another one. */
static void fail(struct concluding *c)
{
    const struct work_attempt *a = &c->w->attempt;
    finish(c, a->retries && !has_only_deleted(c) ? "retry" : "failed", st_str_of(c->reason), false);

    strata_task t;
    c->answer.gets_retry =
        a->retries && reach_task_get(c->w->h->s, a->task.id, &t) == STRATA_OK && !t.finished;
}

static struct st_str answer_of(const struct worker *w)
{
    const struct work_attempt *a = &w->attempt;
    bool is_of_client = w->settings->gives_brief && a->result.has_answer;
    struct st_str answer = st_buf_str(is_of_client ? &a->result.answer : &a->child.out);
    while (answer.n > 0 && answer.p[answer.n - 1] == '\n')
        answer.n--;
    return answer;
}

/* One byte more than a result holds, so that the library says that it has cut it. */
static struct st_str result_of(const struct worker *w)
{
    struct st_str answer = answer_of(w);
    return (struct st_str){answer.p, MIN(answer.n, STRATA_VALUE_SIZE_MAX + 1)};
}

static int store_rest(struct worker *w, struct st_str missing)
{
    const struct work_attempt *a = &w->attempt;
    if (w->h->s != NULL)
        return partial_work_record(w->h->s, a->task.id, a->began_wall_ms, missing);

    uint64_t elapsed_ms = st_clock_ms(ST_CLOCK_AWAKE) - a->began_ms;
    return reach_task_tell_partial(a->task.id, a->task.token, elapsed_ms, missing);
}

/* Only an agent with a prompt was told how to report partial work. Sets c->code. */
static bool record_rest(struct concluding *c)
{
    struct worker *w = c->w;
    struct st_str missing = st_text_cut(partial_work_find(answer_of(w)), STRATA_VALUE_SIZE_MAX);
    if (!w->settings->gives_brief || missing.n == 0)
        return true;

    uint64_t since_ms = st_clock_ms(ST_CLOCK_AWAKE);
    do
        c->code = store_rest(w, missing);
    while (host_try_again(w->h, c->code, since_ms, HOST_PATIENCE_MS));

    c->error = *reach_last_error(w->h->s);
    return c->code == STRATA_OK;
}

static void hand_in(struct concluding *c)
{
    if (record_rest(c))
        finish(c, "done", result_of(c->w), c->w->attempt.tree.is_locked);
    else
        c->answer = (struct verdict_event){.kind = VERDICT_FINISHED, .answer = answer_to(c->code)};
}

/* A job that has claimed a dependent waits for the words, so the rest comes first. */
static void keep_last_words(struct concluding *c)
{
    struct worker *w = c->w;
    if (!record_rest(c))
        host_warn(c->w->h, "task %s is only partly finished, but its dependents may start: %s",
                  c->w->attempt.task.id, c->error.message);
    work_last_words_keep(w, result_of(w));
}

/* The agent's work is paid for. So a full disk only delays its commit. */
static bool commit_when_there_is_room(struct worker *w, const char *message, bool *changed)
{
    struct work_attempt *a = &w->attempt;
    bool lands_by_rebase = strcmp(a->rules.rule.method, "rebase") == 0;
    bool was_full_before = a->saw_full_disk;
    a->saw_full_disk = false;
    while (!tree_git_conclude(&a->tree.caller,
                              task_tree_commit(&a->tree, message, lands_by_rebase, changed)))
        if (!work_should_repeat_step(w))
            return false;

    /* On a full disk, an agent may have been unable to change anything. */
    a->saw_full_disk |= was_full_before;
    return true;
}

/* If a revert conflicts, an agent makes it. Its commit gives the operator's reason all the same. */
static void write_message(struct worker *w, struct st_buf *message)
{
    const struct work_attempt *a = &w->attempt;
    struct commit_parts parts = {.task = a->task.id, .title = a->title, .summary = result_of(w)};
    if (w->settings->client != NULL)
        parts.client = st_str_of(w->settings->client->name);

    const char *template = a->rules.message;
    const char *entity = host_format(w->h, "#%s", a->task.id);
    strata_attribute reason;
    if (strata_fact_get(w->h->s, entity, "undo_reason", 0, &reason) == STRATA_OK &&
        reason.shown != NULL) {
        parts.summary = st_str_of(reason.shown->value);
        if (!commit_message_is_whole(template))
            template = host_format(w->h, "%s\n\n{{summary}}",
                                   template[0] != '\0' ? template : "{{title}}");
    }
    commit_message_fill(template, &parts, message);
}

static void commit(struct concluding *c)
{
    struct work_attempt *a = &c->w->attempt;
    ST_AUTO(st_buf_release) struct st_buf message = {.alloc = st_alloc_libc()};
    write_message(c->w, &message);
    out_need_memory(!message.failed);

    bool changed = true;
    bool is_committed = commit_when_there_is_room(c->w, message.p, &changed);
    c->answer = (struct verdict_event){
        .kind = is_committed ? VERDICT_COMMITTED : VERDICT_TREE_FAILED, .has_changes = changed};
    c->answer.has_bypassed = !changed && work_bypassed_commit(c->w, c->bypassed);

    /* An edit of a live file is work that needs no commit. But an agent that was denied commands may only have
     * noted that. */
    bool has_commit = changed || c->answer.has_bypassed;
    c->has_no_code = !has_commit && c->live.has_edits && a->result.denials.count == 0;
    c->answer.has_changes |= c->has_no_code;

    /* A person may have taken a part of that work off again. Only the tree's commit shows that. */
    struct st_git_work work;
    if (c->answer.has_bypassed && task_tree_find_work(&a->tree, &work) && work.left_out_count > 0)
        c->bypassed[0] = '\0';
}

static void set_aside(struct concluding *c)
{
    struct worker *w = c->w;
    const strata_task_taken *task = &w->attempt.task;
    uint64_t since_ms = st_clock_ms(ST_CLOCK_AWAKE);
    int code;
    do
        code = reach_task_set_aside(w->h->s, task->id, task->token, &c->why_aside);
    while (host_try_again(w->h, code, since_ms, HOST_PATIENCE_MS));

    c->answer = (struct verdict_event){.kind = VERDICT_ASIDE, .is_set_aside = c->why_aside != NULL};
}

/* --- the verdict ------------------------------------------------------------------------------ */

static void store_checkpoint(struct worker *w)
{
    while (!w->attempt.term.lost && !work_store_checkpoint(w) &&
           host_try_again(w->h, STRATA_NO_SPACE, 0, 0))
        continue;
}

static void fill_report(const struct concluding *c)
{
    struct work_attempt *a = &c->w->attempt;
    a->report.outcome = c->verdict.outcome;
    a->report.outcome.has_stepped = a->result.has_stepped;
    out_clean(c->reason, a->report.reason, sizeof a->report.reason);
    if (a->report.outcome.news == JOB_NOT_NOW && a->report.outcome.cause != CAUSE_DISK)
        out_clean(a->result.error, a->report.client_words, sizeof a->report.client_words);
}

static void obey(struct concluding *c, const struct verdict_order *order)
{
    struct worker *w = c->w;
    word_reason(c, order->reason);
    switch (order->kind) {
    case VERDICT_LOOK_AT_TARGET:
        c->answer = (struct verdict_event){.kind = VERDICT_TARGET_SEEN};
        c->answer.has_bypassed = work_find_bypass(w, &c->bypass);
        break;
    case VERDICT_OPEN_BYPASS:
        work_open_bypass(w, &c->bypass);
        break;
    case VERDICT_STORE_CHECKPOINT:
        store_checkpoint(w);
        break;
    case VERDICT_KEEP_LAST_WORDS:
        keep_last_words(c);
        break;
    case VERDICT_GIVE_BACK:
        work_give_back(w, c->reason);
        break;
    case VERDICT_SHOW:
        work_record_scene(w, order->scene);
        show(c, order->scene);
        break;
    case VERDICT_COUNT:
        work_count(w, order->count);
        break;
    case VERDICT_READ_STANDING:
        c->answer = (struct verdict_event){.kind = VERDICT_STANDING, .standing = work_standing(w)};
        c->answer.awaits_recovery = host_awaits_recovery(w->h);
        break;
    case VERDICT_SET_ASIDE:
        set_aside(c);
        break;
    case VERDICT_COMMIT:
        commit(c);
        break;
    case VERDICT_HAND_IN:
        hand_in(c);
        break;
    case VERDICT_ASK_PERSON:
        c->answer = (struct verdict_event){.kind = VERDICT_FINISHED,
                                           .answer = answer_to(work_denials_ask(w))};
        break;
    case VERDICT_FAIL:
        fail(c);
        break;
    case VERDICT_END:
        fill_report(c);
        break;
    }
}

static int say_why_not_going_on(const struct concluding *c)
{
    struct host *h = c->w->h;
    if (c->verdict.outcome.news == JOB_NOT_NOW)
        return host_error(h, STRATA_DENIED,
                          "its task has used no attempt; fix the cause, and start the worker again",
                          "the worker stops, because %s: %s", c->reason,
                          c->w->attempt.report.client_words);
    if (c->verdict.reason != REASON_COULD_NOT_START)
        return host_fail_with(h, c->code, &c->error);

    const struct st_process *p = &c->w->attempt.child.process;
    int code = st_machine_failed(p->error) ? STRATA_IO : STRATA_USAGE;
    return host_error(h, code, NULL, "cannot run %s: %s", p->argv[0], strerror(p->error));
}

static int conclude(struct worker *w, struct verdict_event first)
{
    const struct work_attempt *a = &w->attempt;
    struct concluding c = {.w = w, .answer = first};
    c.verdict.attempt = (struct verdict_attempt){.began_ms = a->began_ms,
                                                 .is_review = a->is_review,
                                                 .has_claim = a->task.token != 0,
                                                 .has_tree = a->tree.is_locked,
                                                 .watches_target = a->tree.is_locked,
                                                 .retries = a->retries,
                                                 .has_leader = w->link >= 0,
                                                 .gives_brief = w->settings->gives_brief,
                                                 .knows_not_now = w->settings->knows_not_now};

    if (a->tree.is_locked)
        c.live = task_tree_sync_live_files(&w->attempt.tree);

    struct verdict_orders orders;
    do {
        c.answer.stop = a->stop;
        c.answer.term_is_lost = a->term.lost;
        c.answer.disk_was_full = a->saw_full_disk;
        c.answer.got_signal = host_end_asked != 0;
        orders = verdict_decide(&c.verdict, &c.answer, st_clock_ms(ST_CLOCK_AWAKE));

        for (size_t i = 0; i < orders.count; i++)
            obey(&c, &orders.list[i]);
    } while (c.verdict.phase != VERDICT_IS_OVER);

    if (w->h->s != NULL && !a->is_review)
        partial_work_remark(w->h->s, a->task.id, answer_of(w));
    if (a->tree.is_locked && !a->is_review && host_end_asked == 0) {
        task_tree_name_setup_output(&w->attempt.tree);
        if (c.verdict.reason != REASON_REFUSED)
            task_tree_name_ignored_sources(&w->attempt.tree,
                                           c.verdict.outcome.news == JOB_SUCCEEDED);
    }
    work_record_end(w);
    tree_bypass_release(&c.bypass);
    return orders.list[orders.count - 1].is_fatal ? say_why_not_going_on(&c) : 0;
}

/* A client that is ended amid its own retries has no chance to report their cause. */
static enum job_cause cause_of(const struct work_attempt *a)
{
    bool was_ended = a->child.timed_out || a->stop == WORK_SILENT;
    return was_ended && a->result.cause == CAUSE_NONE ? a->result.retrying : a->result.cause;
}

static struct verdict_command command_of(const struct work_attempt *a)
{
    return (struct verdict_command){.status = a->child.process.status,
                                    .signal = a->child.process.signal,
                                    .could_not_start = a->child.process.error != 0,
                                    .timed_out = a->child.timed_out,
                                    .client_failed = a->result.failed,
                                    .client_said_why = a->result.error[0] != '\0',
                                    .was_denied = a->result.denials.count > 0,
                                    .cause = cause_of(a),
                                    .limit_ends_ms = a->result.limit_ends_ms};
}

bool work_is_not_now(const struct worker *w)
{
    struct verdict_command command = command_of(&w->attempt);
    return verdict_is_not_now(&command);
}

int work_conclude(struct worker *w)
{
    work_look_at_disk(w);
    work_denials_tell(w);
    struct verdict_command command = command_of(&w->attempt);
    command.has_used_share = w->budget.stopped_cost > 0;
    return conclude(w, (struct verdict_event){.kind = VERDICT_COMMAND_ENDED, .command = command});
}

/* A task or its rule may have come after the preflight. No attempt could mend that, so none is used. */
static const char *missing_target(struct worker *w)
{
    struct work_attempt *a = &w->attempt;
    if (a->stop != WORK_NOT_STOPPED || a->term.lost)
        return NULL;

    struct own_tree t = {.s = w->h->s, .trees = &w->trees, .target = a->target, .rules = &a->rules};
    const char *why = run_target_exists(&t, false) ? NULL : run_why_no_target(w->h, &t);
    tree_caller_release(&t.caller);
    return why;
}

int work_conclude_unprepared(struct worker *w)
{
    w->attempt.begins_again = work_should_repeat_step(w);
    if (w->attempt.begins_again)
        return 0;

    const char *lack = missing_target(w);
    if (lack != NULL) {
        work_give_back(w, lack);
        return host_error(w->h, STRATA_INVALID, RUN_NO_TARGET_HINT, "%s", lack);
    }

    work_record_begin(w, NULL);
    return conclude(w, (struct verdict_event){.kind = VERDICT_TREE_FAILED});
}
