/* trial_command.c - runs a person's command in a trial, with a time limit and signs of progress. */
#include "runner/scheduler/trial.h"

#include "base/os/process.h"
#include "base/util/alloc.h"
#include "base/util/output_ends.h"
#include "base/util/text_scan.h"

#include <errno.h>
#include <signal.h>

#define LOOK_MS        100
#define TAIL_LINES_MAX 20
#define TAIL_SIZE_MAX  16000
/* Before a run, a command is named only if the person would begin to wonder. */
#define WONDER_MS 2000

static volatile sig_atomic_t is_interrupted;

static void on_signal(int number)
{
    (void)number;
    is_interrupted = 1;
}

void trial_signals_catch(void)
{
    st_on_end_signals_but_nohup(on_signal);
}

void trial_signals_release(void)
{
    st_on_end_signals_but_nohup(SIG_DFL);
}

bool trial_is_interrupted(void)
{
    return is_interrupted != 0;
}

static void keep_end(void *arg, int stream, struct st_str bytes)
{
    (void)stream;
    st_output_ends_keep(arg, bytes);
}

const char *trial_last_lines(struct trial *t, struct st_str output)
{
    ST_AUTO(st_buf_release) struct st_buf ends = st_buf_new();
    st_output_ends_add(&ends, output, TAIL_LINES_MAX, TAIL_SIZE_MAX);

    const char *tail = "";
    for (struct st_str rest = st_buf_str(&ends); rest.n > 0;) {
        struct st_str line = st_take_until(&rest, '\n');
        tail = host_format(t->h, "%s%s\n", tail, say_cut(line.p, line.n, SAY_CUT_MAX).text);
    }
    return tail;
}

/* False: its time is over, or a signal has come. */
static bool await_end(struct trial *t, const struct trial_command *command, struct st_process *p)
{
    uint64_t since_ms = st_clock_ms(ST_CLOCK_AWAKE);
    uint64_t name_after_ms = t->is_asked_for ? 0 : WONDER_MS;
    bool will_name = t->names_commands;

    do {
        uint64_t spent_ms = st_clock_ms(ST_CLOCK_AWAKE) - since_ms;
        if (will_name && spent_ms >= name_after_ms) {
            host_note(t->h, "trying %s in a fresh worktree: %s", command->name, command->line);
            will_name = false;
        }
        if (trial_is_interrupted() || spent_ms >= command->timeout_ms)
            return false;

        st_process_step(p, LOOK_MS);
    } while (!st_process_ended(p));
    return true;
}

/* st_process_stop() would spare a group whose shell has ended, such as a server of the tests. So the
 * watchdog ends it: it asks first, and kills after its grace. */
static void end_group(struct st_process *p, struct st_watchdog *watchdog)
{
    uint64_t since_ms = st_clock_ms(ST_CLOCK_BOOT);
    st_watchdog_extend(watchdog, since_ms);

    while (!st_process_ended(p) || st_process_group_lives(p)) {
        if (st_clock_ms(ST_CLOCK_BOOT) - since_ms >= 2 * watchdog->grace_ms)
            break;

        st_process_step(p, 0);
        st_sleep_ms(LOOK_MS / 10);
    }
    st_watchdog_end(watchdog);
}

static void warn_of_daemon(struct trial *t)
{
    struct trial_point point = {.name = "setup",
                                .result = TRIAL_WARNING,
                                .text =
                                    "the setup leaves a daemon running, which Strata does not stop",
                                .remedy = "if it serves your project's code, start it in the "
                                          "check, or later checks may test old code"};
    trial_tell(t, point);
}

struct trial_point trial_command_run(struct trial *t, const struct trial_command *command)
{
    struct host *h = t->h;
    const char *subject = host_format(h, "%s `%s`", command->name, command->line);
    struct trial_point point = {.result = TRIAL_FAILED};

    /* One stream keeps the order of the lines. */
    const char *const argv[] = {"/bin/sh", "-c",
                                host_format(h, "exec </dev/null 2>&1; %s", command->line), NULL};
    ST_AUTO(st_buf_release) struct st_buf output = {.alloc = st_alloc_libc()};
    uint64_t mark = st_mark_new();
    struct st_process p = {.kind = ST_PROCESS_DETACHED,
                           .argv = argv,
                           .environment = {command->environment},
                           .dir = command->dir,
                           .mark = mark,
                           .take = keep_end,
                           .arg = &output};
    uint64_t since_ms = st_clock_ms(ST_CLOCK_AWAKE);
    if (!st_process_start(&p)) {
        point.text = host_format(h, "%s could not start: %s", subject, strerror(errno));
        return point;
    }

    if (command->is_setup)
        p.mark = 0;

    /* If we are killed, the system ends only the shell. The watchdog ends what that has started. */
    struct st_watchdog watchdog = {
        .until_ms = INT64_MAX, .grace_ms = ST_COMMAND_GRACE_MS, .mark = p.mark};
    bool is_watched = st_watchdog_start(&watchdog, p.id);

    bool has_ended = await_end(t, command, &p);
    point.is_timed = true;
    point.duration_ms = st_clock_ms(ST_CLOCK_AWAKE) - since_ms;

    if (is_watched)
        end_group(&p, &watchdog);
    st_process_stop(&p, true);
    st_process_finish(&p);
    if (command->is_setup && !t->rule->parts.confines && st_marked_live(mark))
        warn_of_daemon(t);

    uint64_t shown_ms = has_ended ? point.duration_ms : command->timeout_ms;
    const char *span =
        shown_ms < 1000 ? "less than 1 s" : host_format(h, "%s", say_span(shown_ms).text);
    if (has_ended && p.status == 0) {
        point.result = TRIAL_OK;
        point.text = host_format(h, "%s passes in %s", subject, span);
        return point;
    }

    point.output = trial_last_lines(t, st_buf_str(&output));
    point.text = has_ended
                     ? host_format(h, "%s fails on %s in a fresh worktree: exit code %d after %s",
                                   subject, t->rule->parts.rule.target, p.status, span)
                     : host_format(h, "%s did not end within %s", subject, span);
    return point;
}
