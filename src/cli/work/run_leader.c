/* run_leader.c - see run_leader.h. */
#include "cli/work/run_leader.h"

#include "cli/work/run_brakes.h"
#include "cli/work/run_jobs.h"
#include "cli/work/run_lander.h"
#include "cli/work/run_outlook.h"
#include "cli/work/run_screen.h"
#include "store/system/process_link.h"

#include <errno.h>
#include <signal.h>
#include <stdlib.h>

/* What its own jobs and its lander do, the leader hears at once. For anything else it looks this often. */
#define LOOK_MS 500
/* The outlook reads each open task. Claims and pauses end without a record, so it does not last for ever. */
#define OUTLOOK_MS 10000
/* A review without a verdict uses no attempt of the task. After so many, it is left to a person. */
#define REVIEW_TRIES_MAX 3
/* A release with a new checkpoint uses no attempt. So many in one run are a loop, not progress. */
#define RELEASES_MAX 20
/* Jobs that die so often in a row would die again. */
#define DEATHS_MAX 8

struct run_leader {
    struct cli *c;
    const struct work_settings *settings;
    const char *name, *reviewer;
    struct run_job *jobs; /* --jobs that work, then as many that review */
    size_t job_count;
    struct task_trees trees;
    struct run_brakes brakes;
    struct run_lander lander;
    struct run_screen screen;

    uint64_t attempts, amount;
    json_t *review_tries, *releases; /* by task */
    unsigned deaths;
    int status; /* of the first job that could not go on */
    bool is_ending;

    /* Times are on ST_CLOCK_AWAKE. */
    bool should_ask;   /* something may have become ready since a job last found nothing */
    bool is_last_ask;  /* nothing was under way before the job was asked */
    bool is_exhausted; /* and it found nothing */
    uint64_t looked_ms, worked_ms;
    struct run_outlook outlook;
    uint64_t outlook_ms, outlook_cursor;
};

/* --- signals ---------------------------------------------------------------------------------- */

static volatile sig_atomic_t interrupts;

/* Only a person presses Ctrl-C twice. Whatever sends another signal does not wait for an agent. */
static void on_signal(int number)
{
    interrupts = number == SIGINT && interrupts == 0 ? 1 : 2;
}

/* --- giving orders ---------------------------------------------------------------------------- */

static unsigned count_jobs(const struct run_leader *l, enum run_job_state state)
{
    unsigned count = 0;
    for (size_t i = 0; i < l->job_count; i++)
        count += l->jobs[i].state == state;
    return count;
}

static bool has_no_job_at_work(const struct run_leader *l)
{
    return count_jobs(l, JOB_BUSY) + count_jobs(l, JOB_ASKED) == 0;
}

static void begin_to_end(struct run_leader *l, int status)
{
    l->is_ending = true;
    if (l->status == 0)
        l->status = status;
}

/* NULL: none could be started. */
static struct run_job *idle_job(struct run_leader *l, bool reviews)
{
    struct run_job *first = l->jobs + (reviews ? l->settings->jobs : 0);
    struct run_job *absent = NULL;
    for (struct run_job *job = first; job < first + l->settings->jobs; job++) {
        if (job->state == JOB_IDLE)
            return job;
        if (job->state == JOB_ABSENT && absent == NULL)
            absent = job;
    }

    ST_ASSERT(absent != NULL);
    absent->reviews = reviews;
    if (run_job_start(l->c, absent, l->name))
        return absent;

    begin_to_end(l, cli_error(l->c, STRATA_IO, NULL, "cannot start a job: %s", strerror(errno)));
    return NULL;
}

struct review_search {
    const struct run_leader *l;
    char *task;
};

static int note_review(void *arg, const strata_task *t)
{
    struct review_search *search = arg;
    const struct run_leader *l = search->l;
    if (json_integer_value(json_object_get(l->review_tries, t->id)) >= REVIEW_TRIES_MAX)
        return STRATA_OK;

    /* The agent that handed it in may still be at work in its tree. */
    for (size_t i = 0; i < l->job_count; i++)
        if (l->jobs[i].state == JOB_BUSY && strcmp(l->jobs[i].task, t->id) == 0)
            return STRATA_OK;

    (void)snprintf(search->task, STRATA_TASK_SIZE, "%s", t->id);
    return 1;
}

/* Reviews come first, because other tasks wait for them. */
static void ask_a_job(struct run_leader *l)
{
    struct job_order order = {.is_alone = has_no_job_at_work(l), .amount = l->amount};
    (void)snprintf(order.taker, sizeof order.taker, "%s", l->name);

    strata_task_query query = work_query(l->c, l->reviewer);
    query.flags = STRATA_QUERY_UNPAUSED;
    if (l->settings->reviews)
        (void)strata_review_each(l->c->s, &query, note_review,
                                 &(struct review_search){l, order.task});
    order.reviews = order.task[0] != '\0';

    struct run_job *job = idle_job(l, order.reviews);
    if (job == NULL)
        return;

    memcpy(job->task, order.task, sizeof job->task);
    job->state = JOB_ASKED;
    job->asked_ms = st_clock_ms(ST_CLOCK_AWAKE);
    l->should_ask = false;
    (void)st_link_send(job->link, &order, sizeof order); /* if it has died, its link says so */
}

/* --- hearing reports -------------------------------------------------------------------------- */

static void count_review_try(struct run_leader *l, const char *task)
{
    json_int_t tries = json_integer_value(json_object_get(l->review_tries, task)) + 1;
    out_need_memory(json_object_set_new(l->review_tries, task, json_integer(tries)) == 0);
    if (tries == REVIEW_TRIES_MAX)
        run_announce(l->c, RUN_WAITS, task, "its review is left to a person", 0);
}

static void count_release(struct run_leader *l, const char *task)
{
    json_int_t releases = json_integer_value(json_object_get(l->releases, task)) + 1;
    out_need_memory(json_object_set_new(l->releases, task, json_integer(releases)) == 0);

    /* If a job has taken it again, its next release brings us back here. */
    strata_task t;
    if (releases < RELEASES_MAX || strata_task_get(l->c->s, task, &t) != STRATA_OK ||
        strcmp(t.state, "ready") != 0)
        return;

    const char *reason = cli_format(l->c, "it was given back %d times in one run", (int)releases);
    strata_task_end end = {.size = sizeof end,
                           .id = task,
                           .state = "failed",
                           .text = reason,
                           .text_size = strlen(reason)};
    if (strata_task_finish(l->c->s, &end, NULL) != STRATA_OK)
        return;

    (void)json_object_del(l->releases, task);
    run_announce(l->c, RUN_FAILED, task, reason, 0);
}

static void hear_end(struct run_leader *l, struct run_job *job, const struct job_report *report)
{
    l->should_ask = true;
    l->deaths = 0;
    l->worked_ms = l->lander.news_ms = st_clock_ms(ST_CLOCK_AWAKE);
    if (report->news == JOB_NOT_NOW && !job->reviews)
        l->attempts--;

    if (job->reviews && report->news == JOB_SUCCEEDED)
        (void)json_object_del(l->review_tries, report->task);
    else if (job->reviews && report->news != JOB_NOT_NOW)
        count_review_try(l, report->task);
    run_brakes_job_ended(&l->brakes, report, job->reviews, job->asked_ms);
}

/* Its claim ends with it, and its watchdog ends its command. */
static void hear_death(struct run_leader *l, struct run_job *job)
{
    int status = run_job_finish(job);
    bool has_said_why = job->process.signal == 0 && status != 0;
    l->should_ask = true;
    if (has_said_why)
        begin_to_end(l, status);
    else if (++l->deaths >= DEATHS_MAX)
        begin_to_end(l,
                     cli_error(l->c, STRATA_IO, NULL, "%d jobs in a row were killed", DEATHS_MAX));
    else
        cli_warn(l->c, "%s was killed; another job takes its place", job->name);
}

static void hear(struct run_leader *l, struct run_job *job)
{
    struct job_report report;
    if (!st_link_receive(job->link, &report, sizeof report)) {
        hear_death(l, job);
        return;
    }

    if (report.amount > l->amount)
        l->amount = report.amount;

    if (report.news == JOB_BEGAN) {
        memcpy(job->task, report.task, sizeof job->task);
        job->state = JOB_BUSY;
        l->attempts += !job->reviews;
        l->should_ask = true;
        return;
    }

    bool had_begun = job->state == JOB_BUSY;
    job->state = JOB_IDLE;
    if (report.lost_claim && !job->reviews && l->settings->is_run)
        count_release(l, report.task);

    if (report.news != JOB_NOTHING) {
        hear_end(l, job, &report);
    } else if (job->reviews) {
        count_review_try(l, job->task);
        l->should_ask = true;
    } else {
        l->attempts -= had_begun;
        l->is_exhausted = l->is_last_ask && !had_begun;
    }

    if (report.status != 0) {
        (void)run_job_finish(job);
        begin_to_end(l, report.status);
    }
}

static void listen(struct run_leader *l, int ms)
{
    int fds[2 * WORK_JOBS_MAX + 1];
    bool readable[2 * WORK_JOBS_MAX + 1];
    for (size_t i = 0; i < l->job_count; i++)
        fds[i] = l->jobs[i].state != JOB_ABSENT ? l->jobs[i].link : -1;
    fds[l->job_count] = run_lander_fd(&l->lander);
    st_links_wait(fds, readable, l->job_count + 1, ms);

    for (size_t i = 0; i < l->job_count; i++) {
        if (readable[i])
            hear(l, &l->jobs[i]);
        if (l->jobs[i].state == JOB_BUSY)
            run_brakes_job_runs(&l->brakes, l->jobs[i].asked_ms);
    }
    run_lander_read(&l->lander);
    l->should_ask |= readable[l->job_count];
}

/* --- the loop --------------------------------------------------------------------------------- */

static void update_outlook(struct run_leader *l)
{
    uint64_t cursor = 0, now_ms = st_clock_ms(ST_CLOCK_AWAKE);
    (void)strata_events_end(l->c->s, &cursor);
    bool is_fresh = l->outlook_ms > l->worked_ms && now_ms - l->outlook_ms < OUTLOOK_MS &&
                    cursor == l->outlook_cursor;
    if (is_fresh)
        return;

    l->outlook = run_outlook_read(l->c, l->name, l->reviewer);
    l->outlook_ms = now_ms;
    l->outlook_cursor = cursor;
}

/* For when no job is at work, and nothing lands. */
static bool is_worth_waiting(struct run_leader *l)
{
    if (l->settings->follows)
        return true;
    if (l->brakes.has_stopped || l->brakes.is_refused)
        return false;

    update_outlook(l);
    if (run_brakes_jobs(&l->brakes) == 0)
        return l->outlook.has_ready || l->outlook.may_get_more;
    if (!l->settings->is_run)
        return st_clock_ms(ST_CLOCK_AWAKE) - l->worked_ms < cli_ms(l->c, &opt_wait, 0);

    /* Whoever pauses a run means to resume it. */
    return l->outlook.may_get_more || (l->brakes.is_paused && l->outlook.has_ready);
}

/* Looks at the workspace, and gives the next order. False: the run is over. */
static bool decide(struct run_leader *l)
{
    l->looked_ms = st_clock_ms(ST_CLOCK_AWAKE);
    bool lands = l->settings->lands && run_lander_look(&l->lander);
    run_brakes_look(
        &l->brakes); /* afterwards, because the lander's last step may release a brake */
    bool is_quiet = has_no_job_at_work(l) && !lands;

    bool is_at_limit = l->settings->limit != 0 && l->attempts >= l->settings->limit;
    if (l->is_ending || is_at_limit) {
        l->should_ask = false;
        return !is_quiet;
    }

    /* The outlook comes before the order. So what becomes ready in between is still found. */
    l->is_last_ask = is_quiet && !is_worth_waiting(l);
    unsigned allowed = run_brakes_jobs(&l->brakes);
    if (count_jobs(l, JOB_BUSY) < allowed)
        ask_a_job(l);
    else
        l->should_ask = false;
    return !l->is_last_ask || allowed > 0;
}

static void lead(struct run_leader *l)
{
    while (interrupts < 2 && !l->is_exhausted) {
        if (interrupts == 1 && !l->is_ending) {
            begin_to_end(l, 0);
            l->should_ask = true;
            run_announce(l->c, RUN_NOTE, NULL,
                         "the running jobs finish; a second Ctrl-C gives their tasks back", 0);
        }

        bool is_asking = count_jobs(l, JOB_ASKED) > 0;
        bool is_due = l->should_ask || st_clock_ms(ST_CLOCK_AWAKE) - l->looked_ms >= LOOK_MS;
        if (!is_asking && is_due && !decide(l))
            return;

        if (l->settings->is_run)
            run_screen_draw(l->c, &l->screen);

        /* Removing a tree takes a while, so it waits until the jobs have their orders. */
        bool has_tidied = count_jobs(l, JOB_ASKED) == 0 && run_lander_tidy(&l->lander);
        listen(l, has_tidied ? 0 : LOOK_MS);
    }
}

static void end_all(struct run_leader *l)
{
    for (size_t i = 0; i < l->job_count; i++)
        run_job_dismiss(&l->jobs[i]);
    run_lander_stop(&l->lander);
    for (size_t i = 0; i < l->job_count; i++)
        (void)run_job_finish(&l->jobs[i]);

    run_lander_note_trees(&l->lander);
    while (run_lander_tidy(&l->lander))
        continue;
}

/* --- beginning and ending --------------------------------------------------------------------- */

/* That of --agent, or else that of the program: claude, or solve for ./solve.sh. */
static const char *name_of(struct cli *c, const struct work_settings *settings)
{
    bool is_given = c->named_by == CLI_NAMED_BY_OPTION || c->named_by == CLI_NAMED_BY_VARIABLE;
    if (is_given || !settings->is_run)
        return c->agent;

    const char *slash = strrchr(settings->program, '/');
    const char *base = slash != NULL ? slash + 1 : settings->program;
    size_t size = strspn(base, "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789_-");
    bool is_fit = size > 0 && size <= STRATA_AGENT_SIZE_MAX && base[0] != '-';
    return is_fit ? cli_format(c, "%.*s", (int)size, base) : "agent";
}

static int note_target(void *found, const char *channel, const char *task,
                       const strata_landing_rule *rule)
{
    (void)channel;
    (void)task;
    *(bool *)found |= rule->lands;
    return STRATA_OK;
}

static void say_if_shared(struct run_leader *l)
{
    bool has_target = false;
    (void)strata_landing_rule_each(l->c->s, note_target, &has_target);
    if (has_target || !l->settings->has_trees)
        return;

    bool in_git = st_exists(st_path_in(l->trees.root, ".git").text);
    cli_note(l->c, "all jobs share this directory%s; a work tree for each task needs %s",
             l->settings->setup != NULL ? ", and --setup does not run" : "",
             in_git ? "a rule for landing: strata rules --land BRANCH"
                    : "Git, and a rule for landing");
}

static int exit_status(struct run_leader *l)
{
    if (!l->settings->is_run)
        return l->status;
    if (run_all_is_done(l->c))
        return 0;
    if (l->status != 0)
        return l->status;
    return interrupts > 0 ? strata_code_exit(STRATA_INTERRUPTED) : 1;
}

int run_lead(struct cli *c, const struct work_settings *settings)
{
    struct run_leader l = {.c = c,
                           .settings = settings,
                           .name = name_of(c, settings),
                           .job_count = 2 * (size_t)settings->jobs,
                           .brakes = {.c = c, .settings = settings},
                           .lander = {.c = c, .setup = settings->setup},
                           .review_tries = json_object(),
                           .releases = json_object(),
                           .should_ask = true,
                           .worked_ms = st_clock_ms(ST_CLOCK_AWAKE)};
    l.reviewer = cli_format(c, "%.40s-reviewer", l.name);
    l.jobs = calloc(l.job_count, sizeof *l.jobs);
    out_need_memory(l.jobs != NULL);
    if (settings->has_trees && task_trees_find(cli_host(c), &l.trees))
        l.lander.trees = &l.trees;

    st_on_end_signals_but_nohup(on_signal);
    say_if_shared(&l);
    if (settings->is_run)
        run_screen_begin(c, &l.screen);
    run_brakes_begin(&l.brakes, l.name);
    run_lander_note_trees(&l.lander);

    lead(&l);
    end_all(&l);
    if (settings->is_run)
        run_screen_end(c, &l.screen);
    run_lander_name_kept_trees(&l.lander);

    run_lander_release(&l.lander);
    run_brakes_release(&l.brakes);
    json_decref(l.review_tries);
    json_decref(l.releases);
    free(l.jobs);
    return exit_status(&l);
}
