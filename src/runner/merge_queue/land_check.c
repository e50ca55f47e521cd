/* land_check.c - runs the check or its set-up, with a time limit, and says what its end means. */
#include "api/internal/merge_queue.h"
#include "runner/merge_queue/lander.h"

#include "actions/output/attempt_files.h"
#include "base/os/trace.h"
#include "base/util/output_ends.h"
#include "base/util/text_scan.h"
#include "runner/host/retrying.h"

/* How soon the lander notices that the task has left the queue. */
#define LOOK_MS 1000
/* How soon it hears of a check ahead, and of work that is handed in. */
#define TICK_MS 40
/* If a tick comes this much later, the machine has slept, or all its processes have stood still. */
#define STANDSTILL_MS 5000
/* The clock that counts sleep tells of a shorter one too. */
#define SLEEP_MS 500
/* What an agent gets of the output. `strata output` has more. */
#define TAIL_LINES_MAX 40
#define TAIL_SIZE_MAX  4000

/* Exit statuses: EX_TEMPFAIL of sysexits.h, and those of the shell. */
enum { NOT_NOW = 75, NOT_EXECUTABLE = 126, NOT_FOUND = 127, SIGNALLED = 128 };

struct running_check {
    struct land_watch watch;
    struct child child;
    struct attempt_stream kept; /* with the attempt that has handed the work in */
    uint64_t boot_ms, awake_ms; /* at the last tick */
    uint64_t spent_ms;          /* without the time of sleep */
    struct st_buf printed;
    bool is_late;
    enum land_upset upset;
};

bool land_goes_on(struct land_watch *watch)
{
    struct lander *l = watch->lander;
    land_turn_keep(l);
    if (host_end_asked != 0 || st_process_was_asked_to_end() || l->turn.term.lost)
        return false;

    uint64_t now_ms = st_clock_ms(ST_CLOCK_BOOT);
    if (now_ms - watch->looked_ms < LOOK_MS)
        return true;

    watch->looked_ms = now_ms;
    return st_landing_verify(l->host->s, watch->task->id, watch->task->token) != STRATA_CONFLICT;
}

/* The time limit is the check's own, so sleep does not count. But sleep breaks connections, and the
 * check's inner limits. So it upsets the run all the same. */
static void count_time(struct running_check *check)
{
    uint64_t passed_ms = st_clock_ms(ST_CLOCK_BOOT) - check->boot_ms;
    uint64_t awake_ms = st_clock_ms(ST_CLOCK_AWAKE) - check->awake_ms;
    check->boot_ms += passed_ms;
    check->awake_ms += awake_ms;

    if (passed_ms >= STANDSTILL_MS || passed_ms >= awake_ms + SLEEP_MS)
        check->upset = LAND_SLEPT;
    else
        check->spent_ms += passed_ms;
}

static void tick(void *arg)
{
    struct running_check *check = arg;
    struct lander *l = check->watch.lander;
    count_time(check);
    if (land_lacks_room(l))
        check->upset = LAND_DISK_WAS_FULL;

    bool goes_on = land_goes_on(&check->watch);
    check->is_late = goes_on && check->spent_ms >= check->watch.task->rule.check_timeout_ms;
    check->child.stop = !goes_on || check->is_late;
    if (goes_on)
        (void)land_ahead_step(l);
}

static void keep_with_attempt(void *arg, int stream, struct st_str bytes)
{
    struct running_check *check = arg;
    (void)stream;
    st_output_ends_keep(&check->printed, bytes);
    attempt_stream_add(&check->kept, STEP_CHECK, bytes);
    attempt_stream_write(&check->kept);
}

/* The first and the last lines, as valid text. */
static const char *output_ends(struct lander *l, struct st_str printed)
{
    ST_AUTO(st_buf_release) struct st_buf ends = st_buf_new();
    st_output_ends_add(&ends, printed, TAIL_LINES_MAX, TAIL_SIZE_MAX);

    const char *tail = "";
    for (struct st_str rest = st_buf_str(&ends); rest.n > 0;) {
        struct st_str line = st_take_until(&rest, '\n');
        tail = land_format(&l->git, "%s  %s\n", tail, say_cut(line.p, line.n, SAY_CUT_MAX).text);
    }
    return tail;
}

/* A crash is the fault of the code. These signals come from a person, or from a machine that is short
 * of memory. The shell reports the signal of its child as a status. */
static bool was_killed(int status)
{
    int number = status - SIGNALLED;
    return number == SIGKILL || number == SIGTERM || number == SIGINT || number == SIGHUP;
}

static struct land_checked verdict_of(struct lander *l, const struct running_check *check)
{
    const struct child *child = &check->child;
    struct land_git *g = &l->git;
    const struct st_process *p = &child->process;
    bool is_called_off = child->stop && !check->is_late;
    if (is_called_off || l->turn.term.lost || host_end_asked != 0)
        return (struct land_checked){.verdict = LAND_CHECK_STOPPED, .how = "was stopped"};
    if (p->error != 0)
        return (struct land_checked){.verdict = LAND_CHECK_BROKEN,
                                     .how =
                                         land_format(g, "could not start: %s", strerror(p->error))};

    uint64_t timeout_ms = check->watch.task->rule.check_timeout_ms;
    if (check->is_late)
        return (struct land_checked){
            .verdict = LAND_CHECK_TIMED_OUT,
            .how = land_format(g, "did not end within %s", say_span(timeout_ms).text)};

    struct land_checked run = {.verdict = LAND_CHECK_FAILED,
                               .how = land_format(g, "exited with code %d", p->status)};
    if (p->status == 0)
        run.verdict = LAND_CHECK_PASSED;
    else if (p->status == NOT_EXECUTABLE || p->status == NOT_FOUND)
        run.verdict = LAND_CHECK_MISSING;
    else if (p->status == NOT_NOW || was_killed(p->status))
        run.verdict = LAND_CHECK_BROKEN;
    return run;
}

struct land_checked land_command_run(struct lander *l, const strata_landing *task,
                                     const struct land_command *command)
{
    struct land_git *g = &l->git;
    strata *s = l->host->s;
    struct reach_output output = reach_output_begin(s, STRATA_OUTPUT_TASK, task->id);
    const char *heading = land_format(g, "--- the %s of %s\n", command->name, command->subject);
    reach_output_add(&output, st_str_of(heading));

    /* One stream keeps the order of the lines. */
    const char *script = land_format(g, "exec </dev/null 2>&1; %s", command->script);
    const char *const argv[] = {"/bin/sh", "-c", script, NULL};
    struct running_check check = {.watch = {.lander = l, .task = task},
                                  .printed = st_buf_new(),
                                  .boot_ms = st_clock_ms(ST_CLOCK_BOOT),
                                  .awake_ms = st_clock_ms(ST_CLOCK_AWAKE)};
    check.child = (struct child){
        .process = {.argv = argv,
                    .environment = {st_git_foreign_variables, command->environment->list},
                    .dir = command->dir,
                    .mark = command->is_setup ? 0 : st_mark_new(),
                    .inherit_fd = l->run_fd},
        .term = &l->turn.term,
        .tick = tick,
        .see = keep_with_attempt,
        .tick_arg = &check,
        .tick_ms = TICK_MS,
        .failure_stops = true,
        .success_stops = true,
        .silent = true,
        .keep = 1,
        .output = &output,
    };

    struct attempt_place attempt = attempt_handed_in(s, task->id);
    check.kept = attempt_stream_open(&attempt, "steps", ATTEMPT_CHECK_PART);
    attempt_stream_add(&check.kept, STEP_CHECK, st_str_of(heading));
    child_run(l->host, &check.child);
    attempt_stream_close(&check.kept);
    if (check.child.process.forwarded != 0)
        host_end_asked = check.child.process.forwarded;
    host_watch_signals();

    /* No ticks come while a command is being stopped, so that gap is no sleep. */
    if (!check.child.stop)
        count_time(&check);

    struct land_checked run = verdict_of(l, &check);
    run.upset = check.upset;
    run.tail = run.verdict == LAND_CHECK_PASSED ? "" : output_ends(l, st_buf_str(&check.printed));
    st_buf_release(&check.printed);
    reach_output_end(&output, run.verdict == LAND_CHECK_PASSED);
    child_release(&check.child);

    ST_TRACE("land: a %s for task %s %s", command->name, task->id, run.how);
    return run;
}

void land_check_recall(struct lander *l, const strata_landing *task, const struct land_checked *run)
{
    const char *text = land_format(
        &l->git, "--- %s passes the check without this change. With task %s, the check %s:\n%s",
        task->rule.target, task->id, run->how, run->tail);
    strata_output_writer *output = strata_output_begin(l->host->s, STRATA_OUTPUT_TASK, task->id);
    strata_output_add(output, text, strlen(text));
    strata_output_end(output, false);
}
