/* leader_process.c - the leader's loop: it turns what jobs, the lander and signals do into events. */
#include "runner/scheduler/leader_process.h"

#include "actions/output/range_output.h"
#include "actions/output/remarks.h"
#include "api/internal/landing_exceptions.h"
#include "api/internal/remote_ledger.h"
#include "base/git/git_members.h"
#include "base/os/process_link.h"
#include "runner/clients/client.h"
#include "runner/scheduler/unused_worktrees.h"

#include <signal.h>
#include <stdlib.h>

/* A limit may end in a minute or in days; see leader_limits.c. */
#define FIRST_PAUSE_MS 60000
/* A dependent of the last task starts well within this time. */
#define IDLE_BEFORE_CHECK_MS 3000

static volatile sig_atomic_t interrupts, first_signal;

/* Only a person presses Ctrl-C twice. Whatever sends another signal does not wait for an agent. */
static void on_signal(int number)
{
    if (interrupts == 0)
        first_signal = number;
    interrupts = number == SIGINT && interrupts == 0 ? 1 : 2;
}

static bool is_not_urged_to_end(void *unused)
{
    (void)unused;
    return interrupts < 2;
}

uint32_t leader_task_number(struct leader_process *p, const char *name)
{
    uint32_t number = (uint32_t)json_integer_value(json_object_get(p->task_numbers, name));
    if (number != 0 || name[0] == '\0')
        return number;

    number = p->leader->task_count + 1;
    out_need_memory(json_array_append_new(p->task_names, json_string_nocheck(name)) == 0);
    out_need_memory(json_object_set_new_nocheck(p->task_numbers, name, json_integer(number)) == 0);

    struct leader *grown = realloc(p->leader, leader_size(p->settings->jobs, number));
    out_need_memory(grown != NULL);
    p->leader = grown;
    leader_grow(grown, number);
    return number;
}

const char *leader_task_name(const struct leader_process *p, uint32_t number)
{
    return number == 0 ? "" : json_string_value(json_array_get(p->task_names, number - 1));
}

void leader_hear(struct leader_process *p, struct leader_event event)
{
    struct leader_time now = {.awake_ms = st_clock_ms(ST_CLOCK_AWAKE), .wall_ms = out_now_ms()};
    struct leader_orders orders;
    leader_decide(p->leader, &event, now, &orders);

    for (size_t i = 0; i < orders.count; i++)
        leader_obey(p, &orders.list[i]);
}

/* --- the lander ------------------------------------------------------------------------------- */

/* The lander does not say whether a task that goes back has another attempt. */
static enum run_event_kind kind_of_return(struct leader_process *p, const char *task)
{
    strata_task t;
    bool has_failed = strata_task_get(p->h->s, task, &t) == STRATA_OK && t.finished;
    return has_failed ? RUN_FAILED : RUN_SENT_BACK;
}

static bool is_wait_of_task(enum landing_reason reason)
{
    return reason == LANDING_GUARDED || reason == LANDING_REQUEST_OPEN ||
           reason == LANDING_REQUEST_CLOSED || reason == LANDING_REQUEST_UNCONFIRMED ||
           reason == LANDING_REQUEST_LIMIT;
}

static const char *landed_commits(struct leader_process *p, const struct landing_event *e)
{
    if (!st_target_has_members(e->target))
        return e->commit;

    json_auto_t *parts = remark_repositories(p->h->s, e->task);
    return host_format(p->h, "%s", out_repository_commits(parts).text);
}

/* The screen of `run` has its own words for each kind. `work` passes on those of the lander. */
static void show_landing(struct leader_process *p, const struct landing_event *e)
{
    bool is_run = p->settings->is_run;
    switch (e->kind) {
    case LANDING_CHECKING:
        leader_show(p, RUN_CHECKING, e->task, is_run ? NULL : e->text);
        break;
    case LANDING_LANDED:
        leader_show(p, RUN_LANDED, e->task, is_run ? landed_commits(p, e) : e->text);
        break;
    case LANDING_CHECKED:
        leader_show(p, RUN_DONE, e->task, is_run ? NULL : e->text);
        break;
    case LANDING_RETURNED:
        leader_show(p, kind_of_return(p, e->task), e->task, is_run ? e->explanation : e->text);
        break;
    case LANDING_DELAYED:
        if (is_wait_of_task(e->reason))
            leader_show(p, RUN_WAITS, e->task, is_run ? e->explanation : e->text);
        else
            leader_show(p, RUN_NOTE, e->reason == LANDING_PRECEDENCE ? e->task : NULL, e->text);
        break;
    case LANDING_HALTED:
    case LANDING_TROUBLE:
        leader_show(p, RUN_NOTE, NULL, e->text);
        break;
    case LANDING_NO_EVENT:
    case LANDING_IDLE:
        break;
    }
}

static void hear_lander(void *process, const struct landing_event *e)
{
    struct leader_process *p = process;
    show_landing(p, e);
    if (e->kind == LANDING_LANDED) {
        p->is_checked_afresh = false;
        p->has_sought_fix = false;
    }

    p->has_worked |=
        e->kind == LANDING_LANDED || e->kind == LANDING_CHECKED || e->kind == LANDING_RETURNED;
    if (e->reason != LANDING_PRECEDENCE)
        p->lander_is_idle = e->kind == LANDING_IDLE;

    struct leader_event news = {.kind = LEADER_LANDER_SAID,
                                .landing = e->kind,
                                .task = leader_task_number(p, e->task),
                                .has_conflict = e->reason == LANDING_CONFLICT};
    if (news.has_conflict)
        news.attempts = leader_task_read(p, news.task).attempts;
    leader_hear(p, news);
}

/* --- the loop --------------------------------------------------------------------------------- */

/* With a Git remote, the last look is seconds old, and a task's record comes after its entry. A task goes
 * from a claim to an awaited record to the log, so reading in that order misses none. */
static bool is_too_early_to_end(struct leader_process *p)
{
    strata *s = p->h->s;
    bool would_end = p->report.outcome.news == JOB_NOTHING && p->leader->is_last_ask;
    if (!would_end || !p->settings->is_run || !st_lib_carries_records(s) ||
        strata_ledger_catch_up(s, true) != STRATA_OK)
        return false;

    struct leader_outlook outlook = leader_outlook_read(p->h, p->settings, p->name, p->reviewer);
    if (outlook_may_get_more(&outlook) || st_task_outcome_is_awaited(s))
        return true;

    uint64_t cursor;
    return strata_events_end(s, &cursor) == STRATA_OK && cursor != p->look_cursor;
}

static void hear_job(struct leader_process *p, uint32_t index)
{
    struct run_job *job = &p->jobs[index];
    if (!st_link_receive(job->link, &p->report, sizeof p->report)) {
        int status = run_job_finish(job);
        bool was_killed = job->process.signal != 0;
        leader_hear(p, (struct leader_event){.kind = LEADER_JOB_DIED,
                                             .job = index,
                                             .status = was_killed ? 0 : status});
        return;
    }

    enum job_news progress = job->reviews ? JOB_SUCCEEDED : JOB_BEGAN;
    p->has_worked |= p->report.outcome.news == progress;
    if (p->report.status != 0 && p->first_failure.text[0] == '\0')
        p->first_failure = p->report.failure;

    uint32_t task = leader_task_number(p, p->report.task);
    leader_hear(p, (struct leader_event){.kind = LEADER_JOB_REPORTED,
                                         .job = index,
                                         .task = task,
                                         .outcome = p->report.outcome,
                                         .amount = p->report.amount,
                                         .is_outdated = is_too_early_to_end(p),
                                         .status = p->report.status});

    /* The task may have ended without landing, or have landed while the job had its worktree locked. */
    if (task != 0 && p->leader->settings.has_trees)
        leader_tidy(p, leader_task_name(p, task));
}

static void listen(struct leader_process *p, int ms)
{
    int fds[2 * WORK_JOBS_MAX + 2];
    bool readable[2 * WORK_JOBS_MAX + 2];
    uint32_t job_count = 2 * p->settings->jobs;
    for (uint32_t i = 0; i < job_count; i++)
        fds[i] = p->jobs[i].runs ? p->jobs[i].link : -1;
    fds[job_count] = run_lander_fd(&p->lander);
    fds[job_count + 1] = run_lander_fd(&p->tidier);
    st_links_wait(fds, readable, job_count + 2, ms);

    for (uint32_t i = 0; i < job_count; i++)
        if (readable[i])
            hear_job(p, i);

    if (run_lander_read(&p->lander))
        leader_hear(p, (struct leader_event){.kind = LEADER_LANDER_ENDED});
}

static void hear_of_tree(void *process, const char *name, bool has_directory)
{
    struct leader_process *p = process;
    uint32_t task = leader_task_number(p, name);
    leader_hear(p, (struct leader_event){
                       .kind = LEADER_TREE_FOUND, .task = task, .has_directory = has_directory});
}

static bool has_job_in(const struct leader_process *p, enum leader_job_state state)
{
    for (uint32_t i = 0; i < 2 * p->settings->jobs; i++)
        if (p->leader->jobs[i].state == state)
            return true;
    return false;
}

/* A run with --follow may never end, so it checks whenever it has nothing else to do. */
static void check_afresh_if_idle(struct leader_process *p)
{
    uint64_t now_ms = st_clock_ms(ST_CLOCK_AWAKE);
    if (has_job_in(p, JOB_BUSY) || (p->lander.runs && !p->lander_is_idle))
        p->busy_ms = now_ms;
    if (now_ms - p->busy_ms < IDLE_BEFORE_CHECK_MS || has_job_in(p, JOB_ASKED))
        return;

    if (leader_failed_branch_has_moved(p, is_not_urged_to_end) || !p->is_checked_afresh)
        leader_check_afresh(p, is_not_urged_to_end);
    p->is_checked_afresh = true;
}

/* While a failure stands, each build is cold. So a run that has more to do looks for a pass at its start,
 * and after each landing. */
static void check_afresh_if_failed(struct leader_process *p)
{
    json_auto_t *failures = json_object();
    (void)remarks_find_fresh_failures(p->h->s, NULL, failures);
    if (json_object_size(failures) > 0 && run_may_get_work(p->h, p->settings))
        leader_check_afresh(p, is_not_urged_to_end);
    p->has_sought_fix = true;
}

static void lead(struct leader_process *p)
{
    const struct run_display *display = &p->settings->display;
    check_afresh_if_failed(p);
    leader_hear(p, (struct leader_event){.kind = LEADER_BEGIN});

    while (p->next.kind != LEADER_EXIT) {
        if (p->next.kind == LEADER_LIST_TREES) {
            spare_trees_list(&p->trees, hear_of_tree, p);
        } else {
            leader_tidy_step(p);
            if (p->settings->follows && interrupts == 0)
                check_afresh_if_idle(p);
            display->draw(display->screen);
            listen(p, (int)p->next.ms);
        }

        if (!p->has_sought_fix && interrupts == 0)
            check_afresh_if_failed(p);

        int count = interrupts;
        if (count > p->leader->interrupts)
            leader_hear(p,
                        (struct leader_event){.kind = LEADER_INTERRUPTED, .is_urgent = count > 1});
        leader_hear(p, (struct leader_event){.kind = LEADER_TURN});
    }
}

/* --- beginning and ending --------------------------------------------------------------------- */

static int note_target(void *found, const char *channel, const char *task,
                       const strata_landing_rule *rule)
{
    (void)channel;
    (void)task;
    *(bool *)found |= rule->lands;
    return STRATA_OK;
}

static void say_if_shared(struct leader_process *p)
{
    bool has_target = false;
    (void)strata_landing_rule_each(p->h->s, note_target, &has_target);
    if (has_target || !p->settings->has_trees)
        return;

    bool in_git = st_exists(st_path_in(p->trees.root, ".git").text);
    host_note(p->h, "all jobs share this directory%s; a worktree for each task needs %s",
              p->settings->setup != NULL ? ", and --setup does not run" : "",
              in_git ? "a landing rule: strata rules --land BRANCH" : "Git, and a landing rule");
}

static int note_bypass(void *found, const struct st_landing_bypass *bypass)
{
    (void)bypass;
    *(bool *)found = true;
    return STRATA_OK;
}

static bool has_bypass(struct host *h)
{
    bool is_found = false;
    return st_landing_bypass_each(h->s, note_bypass, &is_found) != STRATA_OK || is_found;
}

static int exit_status(const struct leader_process *p)
{
    int status = p->leader->status;
    if (status == LEADER_STATUS_DEATHS)
        status = p->status_of_deaths;

    if (!p->settings->is_run)
        return status;
    if (run_all_is_done(p->h, p->settings) && !has_bypass(p->h))
        return 0;
    if (status != 0)
        return status;
    return interrupts > 0 ? strata_code_exit(STRATA_INTERRUPTED) : 1;
}

static struct leader *new_leader(const struct work_settings *settings, bool has_trees)
{
    struct leader_settings own = {
        .jobs = settings->jobs,
        .limit = settings->limit,
        .wait_ms = settings->wait_ms,
        .first_pause_ms = settings->retries ? settings->retry_in_ms : FIRST_PAUSE_MS,
        .is_run = settings->is_run,
        .follows = settings->follows,
        .has_trees = has_trees,
        .knows_not_now = settings->knows_not_now,
        .lands = settings->lands,
        .reviews = settings->reviews,
    };

    struct leader *leader = malloc(leader_size(own.jobs, 0));
    out_need_memory(leader != NULL);
    leader_init(leader, &own, 0);
    return leader;
}

/* Other machines get this name. So it has only a few bits of the checksum, which covers secrets. */
static const char *limit_attribute_of(struct host *h, const struct work_settings *settings,
                                      const char *name)
{
    uint64_t account = client_account(settings->client, settings->arguments);
    if (account != 0)
        name = host_format(h, "%s/%06x", name, (unsigned)(account & 0xffffff));

    strata_status status;
    bool is_known = strata_status_get(h->s, &status) == STRATA_OK;
    return host_format(h, "%s@%s", name, is_known ? status.name : "here");
}

/* The inhibitor lasts until `cat` has read all its input, so it ends with this process, even after a kill. */
static bool keep_awake(struct st_process *shell)
{
    static const char script[] =
        "exec 3<&0 >/dev/null 2>&1\n"
        "{ systemd-inhibit --what=idle:sleep --who=Strata --why='Agents are working' cat ||\n"
        "  caffeinate -i cat; } <&3 &";
    static const char *const argv[] = {"/bin/sh", "-c", script, NULL};
    *shell = (struct st_process){
        .kind = ST_PROCESS_DETACHED, .argv = argv, .dir = "/", .keep_input = true};
    if (!st_process_start(shell))
        return false;

    (void)st_process_await(shell, &(struct st_process_deadline){.clock = ST_CLOCK_AWAKE});
    return true;
}

int run_lead(struct host *h, const struct work_settings *settings, const char *name)
{
    struct leader_process p = {.h = h,
                               .settings = settings,
                               .name = name,
                               .reviewer = host_format(h, "%.40s-reviewer", name),
                               .limit_attribute = limit_attribute_of(h, settings, name),
                               .task_names = json_array(),
                               .task_numbers = json_object(),
                               .untidy = json_object(),
                               .busy_ms = st_clock_ms(ST_CLOCK_AWAKE),
                               .jobs = calloc(2 * (size_t)settings->jobs, sizeof *p.jobs),
                               .lander = {.hear = hear_lander, .arg = &p}};
    out_need_memory(p.jobs != NULL);
    ST_ASSERT(p.jobs != NULL);

    bool has_trees = settings->has_trees && task_trees_find(h, &p.trees);
    p.spare = (struct spare_trees){h,
                                   &p.trees,
                                   settings->setup,
                                   is_not_urged_to_end,
                                   st_clock_ms(ST_CLOCK_WALL),
                                   settings->jobs};
    p.leader = new_leader(settings, has_trees);

    st_on_end_signals_but_nohup(on_signal);
    say_if_shared(&p);
    settings->display.begin(settings->display.screen);

    struct st_process inhibitor;
    bool is_kept_awake = settings->is_run && keep_awake(&inhibitor);
    lead(&p);
    leader_check_afresh(&p, is_not_urged_to_end);
    if (is_kept_awake)
        st_process_finish(&inhibitor);

    if (interrupts < 2 && st_remote_ledger_send(h->s) != STRATA_OK)
        host_warn(h, "other machines lack the last records until `strata sync`: %s",
                  strata_last_error(h->s)->message);

    struct run_ending ending = leader_ending(&p, first_signal);
    settings->display.end(settings->display.screen, &ending);
    if (has_trees)
        spare_trees_name_kept(&p.spare);

    int status = exit_status(&p);
    if (status == 0 && p.has_failed_afresh)
        status = 1;

    json_decref(p.task_names);
    json_decref(p.task_numbers);
    json_decref(p.untidy);
    free(p.leader);
    free(p.jobs);
    return status;
}
