/*
 * cmd_work.c - `work -- COMMAND`: a worker loop for commands in any language.
 *
 * Each task is claimed for a short term, which is renewed while the command lives, and with the
 * worker's run file, which the command inherits: when both have died, the task is free at once;
 * when the worker is stopped, as soon as the term has passed. A command whose worker died, or whose
 * term could not be renewed, is ended before the term is (watchdog.h).
 */
#include "cli/base/child.h"
#include "cli/tasks/cmd_task.h"
#include "store/system/file_replace.h"

#include <errno.h>
#include <inttypes.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>

static const struct cli_option opt_tasks_max = {"--limit", 'n', "N", "stop after N tasks", 0};

#define TERM_MS_DEFAULT 30000
/* How long one look for work waits before signals are looked at. */
#define WAIT_STEP_MS 1000

static volatile sig_atomic_t end_asked;

static void on_signal(int number)
{
    end_asked = number;
}

struct worker {
    struct cli *c;
    strata_task_query query;
    uint64_t term_ms, retry_in_ms, wait_ms, limit;
    bool retries, waits_for_ever;
    uint64_t run;
    int run_fd;
    char checkpoint[64];         /* path of the file */
    struct st_file_stamp stored; /* of that file, when it was stored last */
    strata_task_taken task;
    uint64_t until_ms; /* child_term_end() of its last renewal */
    bool lost;
    uint64_t worked, failed;
};

/* The answer to a renewal. One that cannot be made now is tried again, as long as the term lasts.
 */
static void renewed(struct worker *w, int code, uint64_t asked_ms)
{
    if (code == STRATA_OK)
        w->until_ms = child_term_end(asked_ms, w->term_ms);
    w->lost = w->lost || code == STRATA_CONFLICT || st_clock_ms(ST_CLOCK_BOOT) >= w->until_ms;
}

/* --- checkpoints ------------------------------------------------------------------------------ */

/* Stores what the command has written since the last look. */
static void store_checkpoint(struct worker *w)
{
    struct st_file_stamp now = st_file_stamp_follow(w->checkpoint);
    if (now.inode == 0 || (now.size == w->stored.size && now.mtime_ns == w->stored.mtime_ns))
        return;
    size_t n;
    char *text = st_file_read(w->checkpoint, STRATA_VALUE_SIZE_MAX + 1, &n);
    if (text == NULL)
        return;
    uint64_t asked_ms = st_clock_ms(ST_CLOCK_BOOT);
    int code = strata_task_checkpoint(w->c->s, w->task.id, w->task.token, text, n, w->term_ms);
    if (w->task.token != 0) /* an assigned task has no term */
        renewed(w, code, asked_ms);
    if (code != STRATA_OK && code != STRATA_CONFLICT)
        cli_warn(w->c, "the checkpoint of %s was not kept: %s", w->task.id,
                 strata_last_error(w->c->s)->message);
    w->stored = st_file_stamp_follow(w->checkpoint);
    free(text);
}

/* --- one task --------------------------------------------------------------------------------- */

static int tick(void *arg)
{
    struct worker *w = arg;
    store_checkpoint(w);
    if (w->task.token == 0 || w->lost)
        return w->lost;
    uint64_t asked_ms = st_clock_ms(ST_CLOCK_BOOT);
    renewed(w, strata_task_renew(w->c->s, w->task.id, w->task.token, w->term_ms), asked_ms);
    return w->lost;
}

/* The task as JSON, as the command's standard input. */
static int give_input(struct worker *w, const strata_task *t)
{
    json_t *o = task_json(t, true);
    char *text = o != NULL ? json_dumps(o, JSON_COMPACT | JSON_PRESERVE_ORDER) : NULL;
    json_decref(o);
    bool bad = text == NULL || !st_input_replace(text);
    free(text);
    return bad ? cli_error(w->c, STRATA_IO, NULL, "cannot give the task to the command: %s",
                           strerror(errno))
               : 0;
}

/* Reports the end. What the command printed is the result. */
static int finish(struct worker *w, struct child *child)
{
    char reason[64];
    bool accepted, done = child->status == 0;
    strata_task_end end = {.size = sizeof(end),
                           .id = w->task.id,
                           .token = w->task.token,
                           .retry_in_ms = w->retry_in_ms,
                           .state = done         ? "done"
                                    : w->retries ? "retry"
                                                 : "failed"};
    (void)snprintf(reason, sizeof(reason),
                   child->signal != 0 ? "ended by signal %d" : "exit status %d",
                   child->signal != 0 ? child->signal : child->status);
    end.text = done ? child->out : reason;
    end.text_size = done ? child->out_size : strlen(reason);
    while (done && end.text_size > 0 && end.text[end.text_size - 1] == '\n')
        end.text_size--;
    int code = strata_task_finish(w->c->s, &end, &accepted);
    cli_notices(w->c);
    w->worked++;
    w->failed += !done;
    if (code == STRATA_CONFLICT) {
        cli_warn(w->c, "%s", strata_last_error(w->c->s)->message);
        return 0;
    }
    return code == STRATA_OK ? 0 : cli_fail(w->c, code);
}

static int run_command(struct worker *w, const strata_task *t, struct child *child)
{
    char id[128], title[4200], fence[64], file[96];
    (void)snprintf(id, sizeof(id), "STRATA_TASK=%s", t->id);
    (void)snprintf(title, sizeof(title), "STRATA_TASK_TITLE=%.4096s", t->title);
    (void)snprintf(fence, sizeof(fence), "STRATA_FENCE=%" PRIu64, w->task.token);
    (void)snprintf(file, sizeof(file), "STRATA_CHECKPOINT=%s", w->checkpoint);
    const char *const environment[] = {id, title, fence, file, NULL};
    (void)st_file_write(w->checkpoint, ST_FILE_OVERWRITE,
                        (struct st_str){t->checkpoint, t->checkpoint_size});
    w->stored = st_file_stamp_follow(w->checkpoint);
    int status = give_input(w, t);
    if (status != 0)
        return status;
    child->environment = environment;
    bool ran = child_run(child);
    child->environment = NULL;
    int error = ran ? child->error : errno;
    if (child->output_error != 0)
        w->c->output_error = child->output_error;
    if (child->forwarded != 0)
        end_asked = child->forwarded;
    st_on_end_signals(on_signal);
    if (ran && child->started)
        return 0;
    (void)strata_task_release(w->c->s, w->task.id, w->task.token);
    return cli_error(w->c, STRATA_USAGE, NULL, "cannot run %s: %s", child->argv[0],
                     strerror(error));
}

static int do_task(struct worker *w)
{
    strata_task t;
    struct child child = {.argv = w->c->args,
                          .inherit_fd = w->run_fd,
                          .until_ms = w->task.token != 0 ? &w->until_ms : NULL,
                          .term_ms = w->term_ms,
                          .tick = tick,
                          .tick_arg = w,
                          .tick_ms = w->term_ms / 5,
                          .keep = STRATA_VALUE_SIZE_MAX + 1};
    w->lost = false;
    int code = strata_task_get(w->c->s, w->task.id, &t);
    if (code != STRATA_OK)
        return cli_fail(w->c, code);
    int status = run_command(w, &t, &child);
    w->lost = w->lost || st_clock_ms(ST_CLOCK_BOOT) >= w->until_ms;
    if (status == 0 && !w->lost)
        store_checkpoint(w);
    if (status == 0 && w->lost)
        cli_warn(w->c, "%s was lost: its claim could not be renewed in time; the command was ended",
                 w->task.id);
    else if (status == 0 && end_asked != 0 && child.status != 0)
        (void)strata_task_release(w->c->s, w->task.id, w->task.token);
    else if (status == 0)
        status = finish(w, &child);
    child_release(&child);
    return status;
}

/* --- the loop --------------------------------------------------------------------------------- */

/* STRATA_TIMEOUT: nothing was ready for as long as one is willing to wait. */
static int take(struct worker *w)
{
    for (uint64_t waited = 0;;) {
        uint64_t left = w->waits_for_ever ? WAIT_STEP_MS : w->wait_ms - waited;
        uint64_t step = left < WAIT_STEP_MS ? left : WAIT_STEP_MS;
        int code = strata_task_next(w->c->s, &w->query, step, w->term_ms, w->run, NULL, &w->task);
        w->until_ms =
            w->task.token != 0
                ? child_term_end(st_clock_ms(ST_CLOCK_BOOT) + w->task.left_ms - w->term_ms,
                                 w->term_ms)
                : UINT64_MAX; /* an assigned task has no term */
        waited += step;
        if (code != STRATA_TIMEOUT || end_asked != 0 ||
            (!w->waits_for_ever && waited >= w->wait_ms))
            return code;
    }
}

static int work(struct worker *w)
{
    int status = 0;
    while (status == 0 && end_asked == 0 && (w->limit == 0 || w->worked < w->limit)) {
        int code = take(w);
        if (code == STRATA_TIMEOUT)
            break;
        if (code != STRATA_OK)
            return cli_fail(w->c, code);
        status = do_task(w);
    }
    return status;
}

static int read_options(struct cli *c, struct worker *w)
{
    w->term_ms = cli_ms(c, &opt_term, TERM_MS_DEFAULT);
    w->retry_in_ms = cli_ms(c, &opt_retry_in, 0);
    w->wait_ms = cli_ms(c, &opt_wait, 0);
    w->waits_for_ever = !cli_given(c, &opt_wait);
    w->retries = cli_given(c, &opt_retry_in);
    if (w->term_ms < 500)
        return cli_usage(c, "--term is at least 500ms: a shorter one ends before its renewal");
    if (cli_given(c, &opt_tasks_max))
        return cli_number(c, "--limit", cli_value(c, &opt_tasks_max), 1000000000, &w->limit);
    return 0;
}

static int cmd_work(struct cli *c)
{
    struct worker w = {.c = c, .run_fd = -1, .checkpoint = "/tmp/strata-work-XXXXXX"};
    int status = read_options(c, &w);
    int error = status == 0 ? child_check(c->args[0]) : 0;
    if (error != 0)
        status = cli_error(c, STRATA_USAGE, NULL, "cannot run %s: %s", c->args[0], strerror(error));
    if (status == 0)
        status = cli_open(c);
    bool created = status == 0 && st_file_temporary(w.checkpoint);
    if (status == 0 && !created)
        status = cli_error(c, STRATA_IO, NULL, "%s: %s", w.checkpoint, strerror(errno));
    if (status == 0) {
        int code = strata_run_begin(c->s, &w.run, &w.run_fd);
        status = code == STRATA_OK || code == STRATA_UNAVAILABLE ? 0 : cli_fail(c, code);
    }
    if (status == 0) {
        w.query = (strata_task_query){
            .size = sizeof(w.query), .channel = cli_value(c, &opt_channel), .agent = c->agent};
        (void)strata_beat(c->s, NULL);
        st_on_end_signals(on_signal);
        status = work(&w);
        if (!c->quiet && !c->json)
            cli_note(c, "%" PRIu64 " tasks, %" PRIu64 " of them failed", w.worked, w.failed);
    }
    if (w.run_fd >= 0)
        strata_run_end(c->s, w.run, w.run_fd);
    if (created)
        st_file_remove(w.checkpoint);
    return child_wrapped(status);
}

/* clang-format off */
const struct cli_command cli_work_commands[] = {
    {"work", "-- COMMAND [ARGUMENT ...]", 1, 4096,
     {&opt_channel, &opt_retry_in, &opt_term, &opt_tasks_max},
     "take tasks, and run a command for each",
     "The command gets the task as JSON on standard input. Its environment has STRATA_TASK, "
     "STRATA_TASK_TITLE and STRATA_FENCE (the claim's token). STRATA_CHECKPOINT names a file with "
     "the last checkpoint. What the command writes there becomes the new checkpoint.\n\n"
     "If the command exits with 0, the task is done, and the output is its result. Any other "
     "status fails the task or, with --retry-in, gives it back.\n\n"
     "The worker renews the claim while the command runs, and the claim ends with the worker. If "
     "a renewal comes too late, the command is stopped. On SIGTERM, the worker forwards the "
     "signal and gives the task back.\n\n"
     "With --wait, the worker exits when no task was ready for that long. Otherwise it keeps "
     "running.",
     {{"strata work --agent coder -- ./solve.sh", "keep running"},
      {"strata work --wait 0s -- ./solve.sh", "exit when no task is ready"}},
     cmd_work, CLI_WRAPS | CLI_AGENT},
    {0},
};
/* clang-format on */
