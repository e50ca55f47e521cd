/* leader_reports.c - what a leader makes of the news of its jobs and its lander. Pure, as leader.c is. */
#include "runner/scheduler/leader_internal.h"

/* --- the jobs --------------------------------------------------------------------------------- */

static void count_review_try(struct leader_turn *t, uint32_t task)
{
    struct leader_task *row = leader_task_row(t->l, task);
    if (row->review_tries == LEADER_REVIEW_TRIES_MAX)
        return;

    row->review_tries++;
    if (row->review_tries < LEADER_REVIEW_TRIES_MAX)
        return;

    leader_give(
        t, (struct leader_order){.kind = LEADER_TELL, .notice = NOTICE_REVIEW_LEFT, .task = task});
}

/* If another job has taken the task again, the order does nothing. Its next release then repeats it. */
static void count_release(struct leader_turn *t, uint32_t task)
{
    struct leader_task *row = leader_task_row(t->l, task);
    row->releases++;
    if (row->releases < LEADER_RELEASES_MAX)
        return;

    leader_give(
        t, (struct leader_order){.kind = LEADER_FAIL_TASK, .task = task, .count = row->releases});
}

static void hear_end(struct leader_turn *t, const struct leader_event *report, bool reviews)
{
    struct leader *l = t->l;
    enum job_news news = report->outcome.news;
    l->should_ask = true;
    l->has_outlook = false;
    l->deaths = 0;
    l->worked_ms = t->now.awake_ms;
    l->lander.news_ms = t->now.awake_ms;

    if (!reviews && report->outcome.lost_claim && l->settings.is_run)
        count_release(t, report->task);
    if (!reviews && news == JOB_NOT_NOW)
        l->attempts--;

    if (reviews && news == JOB_SUCCEEDED)
        leader_task_row(l, report->task)->review_tries = 0;
    else if (reviews && news != JOB_NOT_NOW)
        count_review_try(t, report->task);

    if (!reviews)
        suspects_job_ended(t, report);
    brakes_job_ended(t, report);
}

void leader_hear_report(struct leader_turn *t, const struct leader_event *report)
{
    struct leader *l = t->l;
    struct leader_job *job = &l->jobs[report->job];
    bool reviews = report->job >= l->settings.jobs;
    bool had_begun = job->state == JOB_BUSY;
    ST_ASSERT(had_begun || job->state == JOB_ASKED);
    if (report->amount > l->amount)
        l->amount = report->amount;

    if (report->outcome.news == JOB_BEGAN) {
        ST_ASSERT(!had_begun && report->task != 0);
        job->task = report->task;
        job->state = JOB_BUSY;
        l->attempts += !reviews;
        l->should_ask = true;
        return;
    }

    if (report->outcome.news != JOB_NOTHING) {
        ST_ASSERT(had_begun && report->task == job->task);
        hear_end(t, report, reviews);
    } else if (reviews && report->outcome.awaits_budget) {
        precedence_lapse(t, job->task);
    } else if (reviews) {
        count_review_try(t, job->task);
        l->should_ask = true;
    } else {
        l->attempts -= had_begun;
        l->has_outlook &= !report->is_outdated;
        l->is_exhausted = l->is_last_ask && !had_begun && job->task == 0 && !report->is_outdated;
        l->should_ask |= !had_begun && job->task != 0;
        precedence_lapse(t, job->task);
    }

    memset(job, 0, sizeof *job);
    if (report->status == 0) {
        job->state = JOB_IDLE;
        return;
    }

    leader_give(t, (struct leader_order){.kind = LEADER_REAP_JOB, .job = report->job});
    leader_begin_to_end(l, report->status);
}

/* Its claim ends with it, and its watchdog ends its command. */
void leader_hear_death(struct leader_turn *t, const struct leader_event *death)
{
    struct leader *l = t->l;
    struct leader_job *job = &l->jobs[death->job];
    ST_ASSERT(job->state != JOB_ABSENT);
    memset(job, 0, sizeof *job);
    l->should_ask = true;
    if (death->status != 0) {
        leader_begin_to_end(l, death->status);
        return;
    }

    l->deaths++;
    if (l->deaths >= LEADER_DEATHS_MAX) {
        leader_tell(t, NOTICE_TOO_MANY_DEATHS);
        leader_begin_to_end(l, LEADER_STATUS_DEATHS);
        return;
    }

    leader_give(t, (struct leader_order){
                       .kind = LEADER_TELL, .notice = NOTICE_JOB_KILLED, .job = death->job});
}

/* --- the lander ------------------------------------------------------------------------------- */

void leader_hear_lander(struct leader_turn *t, const struct leader_event *news)
{
    struct leader *l = t->l;
    l->should_ask = true;
    l->lander.is_busy = news->landing == LANDING_CHECKING;
    l->lander.news_ms = t->now.awake_ms;

    bool is_done = news->landing == LANDING_LANDED || news->landing == LANDING_CHECKED;
    if (is_done && news->task != 0)
        leader_note_spare_tree(l, news->task);
    if (news->has_conflict && l->settings.is_run)
        precedence_begin(l, news);
    if (!is_done && news->landing != LANDING_RETURNED)
        return;

    /* That may have made a task ready. So a job that has just found nothing is no reason to end. */
    l->is_last_ask = false;
    l->is_exhausted = false;
    l->lander.deaths = 0;
    l->lander.awaits_remote = false;
}

void leader_hear_landers_end(struct leader *l)
{
    ST_ASSERT(l->lander.runs);
    l->should_ask = true;
    l->lander.runs = false;
    l->lander.is_busy = false;
    l->lander.deaths++;
}
