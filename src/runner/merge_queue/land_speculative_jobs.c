/* land_speculative_jobs.c - see land_speculative_jobs.h. */
#include "runner/merge_queue/lander.h"

#include "base/os/trace.h"
#include "base/util/alloc.h"
#include "runner/merge_queue/land_speculative.h"

#include <stdlib.h>

/* A job gives its check one grace to end, and needs a moment itself. */
#define JOB_GRACE_MS (2ull * ST_COMMAND_GRACE_MS)

struct ahead_entry {
    char task[STRATA_TASK_SIZE];
    uint64_t token;
};

struct ahead_job {
    struct ahead_entry entry;
    unsigned lane; /* the number of its tree */
    struct st_process process;
    struct st_buf printed;
    struct land_hash commit; /* its result */
    uint64_t kill_ms;        /* if it is being stopped */
};

struct land_ahead {
    const struct land_ahead_need *need; /* NULL: paused */

    /* The queue behind the lander's task, as it was at `cursor`. */
    struct ahead_entry entries[LAND_AHEAD_MAX];
    uint64_t works[LAND_AHEAD_MAX];
    size_t entry_count;
    uint64_t cursor;

    struct land_ahead_check checks[LAND_AHEAD_MAX];
    struct ahead_job *jobs[LAND_AHEAD_MAX]; /* one for each check */
    size_t count;
};

static uint64_t number_of(const char *text)
{
    return st_checksum(text, strlen(text));
}

static uint64_t work_of(const strata_landing *task)
{
    return number_of(task->id) ^ task->token;
}

/* --- the queue -------------------------------------------------------------------------------- */

static bool is_set_aside(const struct land_queue *queue, const strata_landing *task)
{
    for (size_t i = 0; i < queue->count; i++)
        if (strcmp(queue->asides[i].task, task->id) == 0 && queue->asides[i].token == task->token)
            return true;
    return false;
}

static int note_entry(void *lander, const strata_landing *task)
{
    struct lander *l = lander;
    struct land_ahead *ahead = l->ahead;
    const strata_landing *current = ahead->need->task;
    bool is_guarded = json_object_get(l->guarded, task->id) != NULL;
    bool is_passed_over = !task->rule.known || is_guarded || is_set_aside(&l->queue, task) ||
                          land_is_held_back(l, task->id);
    if (is_passed_over || strcmp(task->id, current->id) == 0)
        return 0;

    /* For a task of another target, the lander gives up its turn, and with it all checks ahead. */
    if (strcmp(task->rule.target, current->rule.target) != 0)
        return 1;
    if (task->commit[0] == '\0')
        return 0;

    struct ahead_entry *entry = &ahead->entries[ahead->entry_count];
    (void)snprintf(entry->task, sizeof entry->task, "%s", task->id);
    entry->token = task->token;
    ahead->works[ahead->entry_count++] = work_of(task);
    return ahead->entry_count == LAND_AHEAD_MAX;
}

/* A channel may allow fewer checks at once than that of the lander's task. */
static void keep_to_limits(struct lander *l)
{
    struct land_ahead *ahead = l->ahead;
    size_t limits[LAND_AHEAD_MAX] = {0};
    for (size_t i = 0; i < ahead->entry_count; i++) {
        strata_landing_settings settings = {.size = sizeof settings};
        if (strata_landing_settings_get(l->host->s, ahead->entries[i].task, &settings) == STRATA_OK)
            limits[i] = settings.via[0] == '\0' ? (size_t)settings.check_jobs : 0;
    }
    ahead->entry_count = land_ahead_reach(l->rules.check_jobs, limits, ahead->entry_count);
}

/* False: the queue is not known now. */
static bool read_queue(struct lander *l)
{
    struct land_ahead *ahead = l->ahead;
    uint64_t end = 0;
    if (strata_events_end(l->host->s, &end) != STRATA_OK)
        return false;
    if (end == ahead->cursor)
        return true;

    ahead->entry_count = 0;
    bool has_read = strata_landing_each(l->host->s, note_entry, l) >= STRATA_OK;
    keep_to_limits(l);
    ahead->cursor = has_read ? end : 0;
    return has_read;
}

/* --- hearing ---------------------------------------------------------------------------------- */

/* NULL: the job has not printed that line. */
static json_t *line_of(const struct ahead_job *job, size_t index)
{
    struct st_str rest = st_buf_str(&job->printed);
    struct st_str line = st_take_until(&rest, '\n');
    for (size_t i = 0; i < index; i++)
        line = st_take_until(&rest, '\n');
    return line.n > 0 ? json_loadb(line.p, line.n, 0, NULL) : NULL;
}

static uint64_t rules_of(const json_t *result)
{
    return (uint64_t)json_integer_value(json_object_get(result, "rules"));
}

static void hear_result(struct land_ahead_check *check, struct ahead_job *job)
{
    json_auto_t *result = line_of(job, 0);
    if (!st_object_id_valid(out_json_get(result, "commit")))
        return;

    (void)snprintf(job->commit.text, sizeof job->commit.text, "%s", out_json_get(result, "commit"));
    check->result = number_of(out_json_get(result, "tree"));
    check->rules = rules_of(result);
    check->state = LAND_AHEAD_CHECKING;
}

static void hear_end(struct lander *l, struct land_ahead_check *check, const struct ahead_job *job)
{
    json_auto_t *result = line_of(job, 0);
    json_auto_t *end = line_of(job, 1);
    const char *tree = out_json_get(result, "tree");
    bool has_passed = json_is_true(json_object_get(end, "passed")) && st_object_id_valid(tree);
    if (has_passed)
        land_scratch_note_pass(&l->git, &l->turn.scratch, tree, rules_of(result));

    ST_TRACE("land: the speculative check for task %s has %s", job->entry.task,
             has_passed ? "passed" : "not passed");

    /* One that was stopped says nothing about its work. So it gets a place in no chain. */
    if (check->state == LAND_AHEAD_STOPPING)
        check->work = 0;
    check->state = has_passed ? LAND_AHEAD_PASSED : LAND_AHEAD_FAILED;
}

static void hear(struct lander *l, struct land_ahead_check *check, struct ahead_job *job)
{
    st_process_step(&job->process, 0);
    bool has_ended = st_process_ended(&job->process);
    if (has_ended)
        st_process_finish(&job->process);

    if (check->state == LAND_AHEAD_MERGING)
        hear_result(check, job);
    if (has_ended)
        hear_end(l, check, job);
    else if (check->state == LAND_AHEAD_STOPPING && st_clock_ms(ST_CLOCK_AWAKE) > job->kill_ms)
        st_process_stop(&job->process, true);
}

/* --- starting and stopping -------------------------------------------------------------------- */

static bool is_lane_used(const struct land_ahead *ahead, unsigned lane)
{
    for (size_t i = 0; i < ahead->count; i++)
        if (land_ahead_runs(&ahead->checks[i]) && ahead->jobs[i]->lane == lane)
            return true;
    return false;
}

static const char *base_commit(const struct land_ahead *ahead, const struct land_ahead_start *start)
{
    if (start->on == LAND_ON_CHECK)
        return ahead->jobs[start->check]->commit.text;
    return start->on == LAND_ON_RESULT ? ahead->need->commit : ahead->need->target->tip.text;
}

static bool start_process(struct lander *l, struct ahead_job *job, const char *base)
{
    const struct land_target *target = l->ahead->need->target;
    json_auto_t *order = json_pack("{s:s,s:I,s:i,s:s,s:s*,s:s*}", "task", job->entry.task, "token",
                                   (json_int_t)job->entry.token, "lane", (int)job->lane, "base",
                                   base, "ref", target->ref, "remote", target->remote);
    char *text = json_dumps(order, JSON_COMPACT);
    if (text == NULL)
        return false;

    const char *argv[LANDING_WORDS_MAX + 1] = {NULL};
    l->options->command_ahead(l->options->arg, text, argv);

    /* With the run's descriptor, no other lander gets the turn while this check lives. */
    job->process = (struct st_process){.kind = ST_PROCESS_DETACHED,
                                       .argv = argv,
                                       .inherit_fd = l->run_fd,
                                       .take = st_process_take_output,
                                       .arg = &job->printed};
    bool has_started = st_process_start(&job->process);
    job->process.argv = NULL;
    free(text);
    return has_started;
}

static void start_check(struct lander *l, const struct land_ahead_start *start)
{
    struct land_ahead *ahead = l->ahead;
    struct ahead_job *job = malloc(sizeof *job);
    if (job == NULL)
        return;

    *job = (struct ahead_job){
        .entry = ahead->entries[start->entry], .lane = 1, .printed = {.alloc = st_alloc_libc()}};
    while (is_lane_used(ahead, job->lane))
        job->lane++;

    ST_TRACE("land: checks task %s speculatively, in worktree %u", job->entry.task, job->lane);
    bool has_started = start_process(l, job, base_commit(ahead, start));
    ahead->jobs[ahead->count] = job;
    ahead->checks[ahead->count++] =
        (struct land_ahead_check){.work = ahead->works[start->entry],
                                  .base = start->base,
                                  .state = has_started ? LAND_AHEAD_MERGING : LAND_AHEAD_FAILED};
}

static void stop_check(struct land_ahead_check *check, struct ahead_job *job)
{
    if (check->state == LAND_AHEAD_STOPPING)
        return;

    ST_TRACE("land: stops the speculative check for task %s", job->entry.task);
    st_process_stop(&job->process, false);
    job->kill_ms = st_clock_ms(ST_CLOCK_AWAKE) + JOB_GRACE_MS;
    check->state = LAND_AHEAD_STOPPING;
}

static void free_job(struct ahead_job *job)
{
    st_buf_release(&job->printed);
    free(job);
}

/* The last check takes the place of this one. */
static void drop_check(struct land_ahead *ahead, size_t index)
{
    if (land_ahead_runs(&ahead->checks[index])) {
        stop_check(&ahead->checks[index], ahead->jobs[index]);
        return;
    }

    free_job(ahead->jobs[index]);
    ahead->count--;
    ahead->checks[index] = ahead->checks[ahead->count];
    ahead->jobs[index] = ahead->jobs[ahead->count];
}

/* --- for the lander --------------------------------------------------------------------------- */

void land_ahead_resume(struct lander *l, const struct land_ahead_need *need)
{
    /* Pull requests do not build on each other, so no result that is made ahead would be used. */
    bool is_wanted = l->rules.check_jobs > 1 && l->git.common != NULL && l->rules.via[0] == '\0';
    if (l->ahead == NULL && is_wanted)
        l->ahead = calloc(1, sizeof *l->ahead);
    if (l->ahead == NULL)
        return;

    l->ahead->need = need;
    l->ahead->cursor = 0;
}

static struct land_ahead_plan decide(const struct lander *l)
{
    const struct land_ahead *ahead = l->ahead;
    const struct land_ahead_need *need = ahead->need;
    return land_ahead_decide(&(struct land_ahead_view){.jobs = l->rules.check_jobs,
                                                       .stacks = need->task->rule.lands,
                                                       .work = work_of(need->task),
                                                       .target = number_of(need->target->tree.text),
                                                       .result = number_of(need->tree),
                                                       .rules = tree_rules_mark(&l->rules),
                                                       .queue = ahead->works,
                                                       .queue_count = ahead->entry_count,
                                                       .checks = ahead->checks,
                                                       .check_count = ahead->count});
}

bool land_ahead_step(struct lander *l)
{
    struct land_ahead *ahead = l->ahead;
    if (ahead == NULL || ahead->need == NULL)
        return false;

    for (size_t i = 0; i < ahead->count; i++)
        if (land_ahead_runs(&ahead->checks[i]))
            hear(l, &ahead->checks[i], ahead->jobs[i]);

    bool knows_queue = read_queue(l);
    struct land_ahead_plan plan = decide(l);
    if (!knows_queue)
        return plan.lander_waits;

    size_t planned_count = ahead->count;
    if (plan.starts)
        start_check(l, &plan.start);
    for (size_t i = planned_count; i-- > 0;)
        if (plan.drops[i])
            drop_check(ahead, i);
    return plan.lander_waits;
}

void land_ahead_pause(struct lander *l)
{
    if (l->ahead != NULL)
        l->ahead->need = NULL;
}

void land_ahead_end(struct lander *l)
{
    struct land_ahead *ahead = l->ahead;
    if (ahead == NULL)
        return;

    for (size_t i = 0; i < ahead->count; i++)
        if (land_ahead_runs(&ahead->checks[i]))
            stop_check(&ahead->checks[i], ahead->jobs[i]);

    for (size_t i = 0; i < ahead->count; i++) {
        if (land_ahead_runs(&ahead->checks[i])) {
            st_process_end(&ahead->jobs[i]->process, JOB_GRACE_MS);
            hear_end(l, &ahead->checks[i], ahead->jobs[i]);
        }
        free_job(ahead->jobs[i]);
    }

    free(ahead);
    l->ahead = NULL;
}
