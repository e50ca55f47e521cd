/*
 * leader_limits.c - what keeps a leader from asking jobs: a usage limit, a refused login, spent credit,
 * quick failures, a recovery, or a remote that refuses the push. Pure, as leader.c is.
 *
 * Each "not now" that can pass by itself counts as a usage limit, such as an overloaded service.
 *
 * The end of a usage limit is a fact. So it binds all leaders of that name and account on this copy, and
 * outlasts them. The fact stays until one job, the probe, has got through.
 *
 * `strata pause` is no brake, because the workspace itself gives out no task then. It is only shown.
 */
#include "runner/scheduler/leader_internal.h"

/* A limit may end in a minute or in days. A probe costs nothing, so two in an hour do no harm. */
#define PAUSE_MS_MAX (30ull * 60 * 1000)
#define PAUSE_MS_MIN 100
/* No client has a longer period than a month, so a later end is a misreading. */
#define NAMED_MS_MAX (32ull * 24 * 3600 * 1000)
/* A client at its limit says so at its first request. A probe that lasts this long has got through. */
#define PROBE_MS 60000

/* --- usage limits ----------------------------------------------------------------------------- */

static void begin_limit(struct leader *l, uint64_t ends_ms)
{
    ST_ASSERT(ends_ms != 0);
    l->brakes.limit_ends_ms = ends_ms;
    l->brakes.limit_is_stored = true;
    for (uint32_t i = 0; i < 2 * l->settings.jobs; i++)
        l->jobs[i].knows_limit = false;
}

static void end_limit(struct leader_turn *t)
{
    struct leader_brakes *b = &t->l->brakes;
    ST_ASSERT(b->limit_ends_ms != 0);
    b->limit_ends_ms = 0;
    b->limit_is_stored = false;
    suspects_clear(t->l);

    leader_give(t, (struct leader_order){.kind = LEADER_STORE_LIMIT});
    leader_tell(t, NOTICE_LIMIT_OVER);
}

/* A probe may last, and still end with "not now". So only an attempt with another end breaks the row. */
static void forget_pauses(struct leader_brakes *b)
{
    b->pause_ms = 0;
    b->waits_since_ms = 0;
}

static void tell_limit(struct leader_turn *t, enum leader_notice notice)
{
    uint64_t ends_ms = t->l->brakes.limit_ends_ms;
    leader_give(t, (struct leader_order){.kind = LEADER_TELL, .notice = notice, .ms = ends_ms});
}

static void see_limit(struct leader_turn *t, const struct leader_sight *sight)
{
    const struct leader_brakes *b = &t->l->brakes;

    /* Another leader's probe has got through, or a person knows better. */
    if (sight->has_no_limit && b->limit_is_stored) {
        end_limit(t);
        forget_pauses(&t->l->brakes);
    }
    if (sight->limit_ends_ms <= b->limit_ends_ms)
        return;

    begin_limit(t->l, sight->limit_ends_ms);

    /* If nobody has tried for so long, no run was waiting meanwhile. */
    bool is_stale = sight->limit_ends_ms + PAUSE_MS_MAX < t->now.wall_ms;
    t->l->brakes.waits_since_ms = is_stale ? 0 : sight->waits_since_ms;
    if (sight->limit_ends_ms > t->now.wall_ms)
        tell_limit(t, NOTICE_LIMIT_MET_ELSEWHERE);
}

static uint64_t next_pause_ms(struct leader *l)
{
    uint64_t ms = 2 * l->brakes.pause_ms;
    if (ms > PAUSE_MS_MAX)
        ms = PAUSE_MS_MAX;
    if (ms < l->settings.first_pause_ms)
        ms = l->settings.first_pause_ms;
    if (ms < PAUSE_MS_MIN)
        ms = PAUSE_MS_MIN;

    l->brakes.pause_ms = ms;
    return ms;
}

static bool is_probe(const struct leader *l, const struct leader_job *job)
{
    return l->brakes.limit_ends_ms != 0 && job->knows_limit;
}

static void meet_limit(struct leader_turn *t, const struct leader_job *job, uint64_t until_ms)
{
    struct leader *l = t->l;
    uint64_t now_ms = t->now.wall_ms;
    bool is_named = until_ms > now_ms && until_ms - now_ms < NAMED_MS_MAX;

    /* The jobs that were running meet the same limit. That is no reason for a longer pause. */
    bool is_news = l->brakes.limit_ends_ms == 0 || job->knows_limit;
    bool ends_later = is_named && until_ms > l->brakes.limit_ends_ms;
    if (!is_news && !ends_later)
        return;

    uint64_t ends_ms = is_named ? until_ms : now_ms + next_pause_ms(l);
    begin_limit(l, ends_ms);
    if (is_named)
        l->brakes.waits_since_ms = 0;
    else if (l->brakes.waits_since_ms == 0)
        l->brakes.waits_since_ms = now_ms;

    leader_give(t, (struct leader_order){.kind = LEADER_STORE_LIMIT,
                                         .ms = ends_ms,
                                         .since_ms = l->brakes.waits_since_ms});
    tell_limit(t, NOTICE_LIMIT_MET);
}

/* --- quick failures --------------------------------------------------------------------------- */

static void forget_quick_failures(struct leader_brakes *b)
{
    memset(b->quick_failures, 0, sizeof b->quick_failures);
}

static void refund(struct leader_turn *t, uint32_t task, uint32_t count)
{
    ST_ASSERT(task != 0 && count > 0);
    leader_give(t, (struct leader_order){.kind = LEADER_REFUND, .task = task, .count = count});
}

static void stop(struct leader_turn *t)
{
    struct leader_brakes *b = &t->l->brakes;
    ST_ASSERT(!b->has_stopped);
    b->has_stopped = true;
    leader_give(t, (struct leader_order){.kind = LEADER_STOP});

    for (size_t i = 0; i < LEADER_QUICK_TASKS_MAX; i++)
        refund(t, b->quick_failures[i].task, b->quick_failures[i].count);
    forget_quick_failures(b);
}

static void count_quick_failure(struct leader_turn *t, uint32_t task)
{
    struct leader_brakes *b = &t->l->brakes;
    if (b->has_stopped) {
        refund(t, task, 1);
        return;
    }

    /* A full list is emptied at once, so there is a free place. */
    const size_t last = LEADER_QUICK_TASKS_MAX - 1;
    ST_ASSERT(b->quick_failures[last].task == 0);
    size_t i = 0;
    while (i < last && b->quick_failures[i].task != 0 && b->quick_failures[i].task != task)
        i++;

    b->quick_failures[i].task = task;
    b->quick_failures[i].count++;
    if (i == last)
        stop(t);
}

/* --- what only a person can mend -------------------------------------------------------------- */

static bool needs_person(enum job_cause cause)
{
    return cause == CAUSE_LOGIN || cause == CAUSE_CREDIT;
}

/* An attempt may make steps and be refused each time. So only a success ends a doubt. */
static void note_login(struct leader_brakes *b, const struct job_outcome *outcome)
{
    if (outcome->news == JOB_SUCCEEDED || (outcome->has_stepped && b->login == LOGIN_UNTRIED))
        b->login = LOGIN_WORKS;
}

/* A service may refuse a good login for a moment, and then does so for all running jobs. So a login that
 * has worked gets one pause, and the probe decides. */
static bool retries_login(struct leader *l, const struct leader_job *job)
{
    struct leader_brakes *b = &l->brakes;
    bool awaits_probe = b->login == LOGIN_IN_DOUBT && b->limit_ends_ms != 0 && !job->knows_limit;
    if (b->has_stopped || (b->login != LOGIN_WORKS && !awaits_probe))
        return false;

    b->login = LOGIN_IN_DOUBT;
    return true;
}

/* The other jobs that were running meet the same cause, and open no further case. */
static void stop_for(struct leader_turn *t, enum job_cause cause)
{
    ST_ASSERT(needs_person(cause));
    if (t->l->brakes.has_stopped)
        return;

    t->l->brakes.has_stopped = true;
    leader_give(t, (struct leader_order){.kind = LEADER_STOP, .cause = cause});
}

/* --- all of them ------------------------------------------------------------------------------ */

static void see_pauses(struct leader_turn *t, const struct leader_sight *sight)
{
    struct leader_brakes *b = &t->l->brakes;
    if (sight->is_paused && !b->is_paused)
        leader_tell(t, NOTICE_PAUSED);
    if ((b->is_paused && !sight->is_paused) || (b->has_stopped && !sight->is_stopped))
        leader_tell(t, NOTICE_PAUSE_OVER);

    b->is_paused = sight->is_paused;
    b->has_stopped = sight->is_stopped && t->l->settings.knows_not_now;
}

void brakes_see(struct leader_turn *t, const struct leader_sight *sight)
{
    struct leader_brakes *b = &t->l->brakes;
    if (!sight->pauses_are_unread)
        see_pauses(t, sight);

    if (sight->awaits_recovery != b->awaits_recovery)
        leader_tell(t, sight->awaits_recovery ? NOTICE_RECOVERY : NOTICE_RECOVERY_OVER);
    b->awaits_recovery = sight->awaits_recovery;

    bool is_refused = t->l->settings.lands && sight->push_is_refused;
    if (is_refused != b->is_refused)
        leader_tell(t, is_refused ? NOTICE_PUSH_REFUSED : NOTICE_REFUSAL_OVER);
    b->is_refused = is_refused;

    if (t->l->settings.knows_not_now)
        see_limit(t, sight);
}

uint32_t brakes_allowed_jobs(const struct leader_turn *t)
{
    const struct leader_brakes *b = &t->l->brakes;
    if (b->has_stopped || b->is_refused || b->awaits_recovery || t->now.wall_ms < b->limit_ends_ms)
        return 0;

    bool needs_probe = b->limit_ends_ms != 0;
    return needs_probe ? 1 : t->l->settings.jobs;
}

void brakes_job_runs(struct leader_turn *t, const struct leader_job *job)
{
    ST_ASSERT(job->state == JOB_BUSY);
    if (is_probe(t->l, job) && t->now.awake_ms - job->asked_ms >= PROBE_MS)
        end_limit(t);
}

void brakes_job_ended(struct leader_turn *t, const struct leader_event *report)
{
    struct leader *l = t->l;
    ST_ASSERT(report->job < 2 * l->settings.jobs);
    const struct leader_job *job = &l->jobs[report->job];
    const struct job_outcome *outcome = &report->outcome;
    if (!l->settings.knows_not_now || outcome->news == JOB_CALLED_OFF ||
        outcome->cause == CAUSE_STALE_LOGIN)
        return;

    note_login(&l->brakes, outcome);
    bool is_retried = outcome->cause == CAUSE_LOGIN && retries_login(l, job);
    if (outcome->news == JOB_NOT_NOW && (is_retried || !needs_person(outcome->cause))) {
        meet_limit(t, job, outcome->until_ms);
        return;
    }

    if (is_probe(l, job))
        end_limit(t);
    if (l->brakes.limit_ends_ms == 0)
        forget_pauses(&l->brakes);
    if (outcome->news == JOB_NOT_NOW) {
        stop_for(t, outcome->cause);
        return;
    }

    bool reviews = report->job >= l->settings.jobs;
    if (outcome->news != JOB_FAILED || !outcome->was_quick)
        forget_quick_failures(&l->brakes);
    else if (!reviews)
        count_quick_failure(t, report->task);
}
