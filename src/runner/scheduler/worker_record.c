/* worker_record.c - see worker_record.h. */
#include "runner/scheduler/worker.h"

#include "base/util/text_scan.h"
#include "runner/clients/client.h"

#include <sys/param.h>

/* Enough for a summary. The transcript has the whole answer. Bytes. */
#define LAST_WORDS_SIZE_MAX 2000

static void set(const struct worker *w, const char *name, const char *value)
{
    attempt_set(&w->attempt.record.place, name, st_str_of(value));
}

static void set_time(const struct worker *w, const char *name)
{
    char stamp[OUT_STAMP_SIZE];
    out_stamp(out_now_ms(), stamp);
    set(w, name, stamp);
}

/* `work` may run thousands of small jobs. Their last output is all there is, unless a check replaces it. */
static bool is_worth_keeping(const struct worker *w)
{
    const struct work_attempt *a = &w->attempt;
    bool is_of_agent = w->settings->is_run || w->settings->gives_brief;
    return w->h->s != NULL && (is_of_agent || a->target[0] != '\0' || a->check != NULL);
}

void work_record_begin(struct worker *w, const char *dir)
{
    struct work_record *r = &w->attempt.record;
    if (!is_worth_keeping(w))
        return;

    r->is_open = true;
    r->place = attempt_begin(w->h->s, w->attempt.task.id, &r->running_fd);
    r->steps = attempt_stream_open(&r->place, "steps", 0);
    r->raw = attempt_stream_open(&r->place, "raw", 0);
    transcript_begin(&r->transcript, &r->steps, w->settings->client);
    attempt_stream_add(&r->steps, STEP_BRIEF, r->brief);
    attempt_stream_write(&r->steps);

    if (w->attempt.is_review)
        set(w, "review", "yes");
    set_time(w, "began");
    set(w, "job", w->agent);

    char real[ST_PATH_SIZE];
    if (st_real_path(dir != NULL ? dir : ".", real))
        set(w, "directory", real);
    if (w->attempt.tree.is_locked)
        set(w, "tree", w->attempt.tree.path.text);
}

/* --- while the command runs ------------------------------------------------------------------- */

static void set_resume_command(const struct worker *w)
{
    const struct transcript *t = &w->attempt.record.transcript;
    char command[2 * COST_ID_SIZE];
    (void)snprintf(command, sizeof command, "%s%s", t->client->resume, t->conversation);
    set(w, "resume", command);
}

void work_record_add(struct worker *w, int stream, struct st_str bytes)
{
    struct work_record *r = &w->attempt.record;
    if (!r->is_open)
        return;

    bool had_conversation = r->transcript.conversation[0] != '\0';
    transcript_add(&r->transcript, stream, bytes);
    attempt_stream_add(&r->raw, STEP_OUTPUT, bytes);
    attempt_stream_write(&r->steps);
    attempt_stream_write(&r->raw);
    attempt_set_doing(r->running_fd, r->transcript.doing);

    /* An attempt that is killed is the one that a person most wants to resume. */
    if (!had_conversation && r->transcript.conversation[0] != '\0')
        set_resume_command(w);
}

/* --- the end ---------------------------------------------------------------------------------- */

static int set_unit(void *worker, const strata_budget *budget)
{
    set(worker, "unit", budget->unit);
    return 1;
}

static void set_cost(struct worker *w, uint64_t budget_cost)
{
    static const char *const units[COST_MEASURES] = {
        [COST_DOLLARS] = "USD", [COST_TOKENS] = "tokens", [COST_REQUESTS] = "requests"};

    if (w->budget.name != NULL && budget_cost != STRATA_AMOUNT_NONE) {
        (void)strata_budget_each(w->h->s, w->budget.name, set_unit, w);
        set(w, "cost", strata_amount_text(budget_cost).text);
        return;
    }

    /* The measures are in the order of how much they tell. */
    for (enum cost_measure m = COST_DOLLARS; m < COST_MEASURES; m++) {
        uint64_t amount = agent_costs_sum(&w->budget.costs, m);
        if (amount > 0) {
            set(w, "unit", units[m]);
            set(w, "cost", strata_amount_text(amount).text);
            return;
        }
    }
}

static struct st_str last_words_of(const struct work_attempt *a)
{
    if (a->result.answer.n > 0)
        return st_text_cut(st_buf_str(&a->result.answer), LAST_WORDS_SIZE_MAX);
    return st_str_of(a->record.transcript.last_line);
}

void work_record_command_end(struct worker *w, uint64_t cost)
{
    struct work_record *r = &w->attempt.record;
    if (!r->is_open)
        return;

    transcript_end(&r->transcript);
    attempt_stream_write(&r->steps);
    set_cost(w, cost);
    attempt_set(&r->place, "last_words", last_words_of(&w->attempt));
    if (r->transcript.conversation[0] != '\0')
        set_resume_command(w);
}

static const char *outcome_of_review(struct worker *w)
{
    strata_task t;
    if (strata_task_get(w->h->s, w->attempt.task.id, &t) != STRATA_OK)
        return "called_off";

    enum strata_stage stage = strata_task_stage(&t);
    return stage == STRATA_STAGE_DONE || stage == STRATA_STAGE_LANDING ? "accepted" : "rejected";
}

void work_record_scene(struct worker *w, enum verdict_scene scene)
{
    struct work_record *r = &w->attempt.record;
    if (!r->is_open)
        return;

    if (scene == SCENE_REVIEWED)
        r->success = outcome_of_review(w);
    else if (scene == SCENE_HANDED_IN)
        r->success = "handed_in";
    else if (scene == SCENE_ASKS)
        r->success = "asks";
    else if (scene == SCENE_SET_ASIDE)
        r->success = "waits";
}

static const char *outcome_of(const struct work_attempt *a)
{
    if (a->record.success != NULL)
        return a->record.success;
    if (a->report.outcome.news == JOB_FAILED)
        return "failed";
    return a->report.outcome.news == JOB_NOT_NOW ? "not_now" : "called_off";
}

void work_record_end(struct worker *w)
{
    struct work_record *r = &w->attempt.record;
    if (!r->is_open)
        return;

    attempt_stream_close(&r->steps);
    attempt_stream_close(&r->raw);

    const char *outcome = outcome_of(&w->attempt);
    bool has_timed_out = w->attempt.stop == WORK_CALLED_OFF && work_has_timed_out(w);
    if (strcmp(outcome, "failed") != 0 && strcmp(outcome, "handed_in") != 0 && !has_timed_out)
        set(w, "free", "yes");
    if (r->success == NULL)
        set(w, "reason", w->attempt.report.reason);
    set(w, "outcome", outcome);
    set_time(w, "ended");

    attempt_end(&r->place, &r->running_fd);
    r->is_open = false;
}
