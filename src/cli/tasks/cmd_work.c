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
    uint64_t run;
    int run_fd;
    char checkpoint[64];         /* path of the file */
    struct st_file_stamp stored; /* of that file, when it was stored last */
    strata_task_taken task;
    struct child_term term; /* of the task's claim; an assigned task has no token and no term */
    uint64_t worked, failed;
};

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
    int code = strata_task_checkpoint(w->c->s, w->task.id, w->task.token, text, n, w->term.ms);
    if (w->task.token != 0)
        child_term_renewed(&w->term, code, asked_ms);
    if (code != STRATA_OK && code != STRATA_CONFLICT)
        cli_warn(w->c, "the checkpoint of %s was not kept: %s", w->task.id,
                 strata_last_error(w->c->s)->message);
    w->stored = st_file_stamp_follow(w->checkpoint);
    free(text);
}

/* --- one task --------------------------------------------------------------------------------- */

static void tick(void *arg)
{
    struct worker *w = arg;
    store_checkpoint(w);
    if (w->task.token == 0 || w->term.lost)
        return;
    uint64_t asked_ms = st_clock_ms(ST_CLOCK_BOOT);
    int code = strata_task_renew(w->c->s, w->task.id, w->task.token, w->term.ms);
    child_term_renewed(&w->term, code, asked_ms);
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
    bool accepted, done = child->process.status == 0;
    strata_task_end end = {.size = sizeof(end),
                           .id = w->task.id,
                           .token = w->task.token,
                           .retry_in_ms = cli_ms(w->c, &opt_retry_in, 0),
                           .state = done                             ? "done"
                                    : cli_given(w->c, &opt_retry_in) ? "retry"
                                                                     : "failed"};
    (void)snprintf(reason, sizeof(reason),
                   child->process.signal != 0 ? "ended by signal %d" : "exit status %d",
                   child->process.signal != 0 ? child->process.signal : child->process.status);
    end.text = done ? child->out.p : reason;
    end.text_size = done ? child->out.n : strlen(reason);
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

/* Finishes the task, or gives it back, after its command has ended. */
static int conclude(struct worker *w, struct child *child)
{
    const struct st_process *p = &child->process;
    if (p->error == 0 && !w->term.lost)
        store_checkpoint(w);
    if (p->error == 0 && w->term.lost) {
        cli_warn(w->c, "%s was lost: its claim could not be renewed in time; the command was ended",
                 w->task.id);
        return 0;
    }
    if (p->error == 0 && (end_asked == 0 || p->status == 0))
        return finish(w, child);
    (void)strata_task_release(w->c->s, w->task.id, w->task.token);
    return child_refuse(w->c, p->argv[0], p->error);
}

static int do_task(struct worker *w, const strata_task *t)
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
    struct child child = {
        .process = {.argv = w->c->args, .environment = {environment}, .inherit_fd = w->run_fd},
        .term = w->task.token != 0 ? &w->term : NULL,
        .tick = tick,
        .tick_arg = w,
        .tick_ms = w->term.ms / 5,
        .keep = STRATA_VALUE_SIZE_MAX + 1};
    child_run(w->c, &child);
    if (child.process.forwarded != 0)
        end_asked = child.process.forwarded;
    st_on_end_signals(on_signal);
    status = conclude(w, &child);
    child_release(&child);
    return status;
}

/* --- the loop --------------------------------------------------------------------------------- */

/* STRATA_TIMEOUT: nothing was ready for as long as one is willing to wait. */
static int take(struct worker *w)
{
    strata_task_query query = {
        .size = sizeof query, .channel = cli_value(w->c, &opt_channel), .agent = w->c->agent};
    for (uint64_t left = cli_ms(w->c, &opt_wait, UINT64_MAX);;) {
        uint64_t step = left < WAIT_STEP_MS ? left : WAIT_STEP_MS;
        int code = strata_task_next(w->c->s, &query, step, w->term.ms, w->run, NULL, &w->task);
        w->term = child_term_begin(w->term.ms, w->task.left_ms);
        left -= step;
        if (code != STRATA_TIMEOUT || end_asked != 0 || left == 0)
            return code;
    }
}

static int work(struct worker *w, uint64_t limit)
{
    int status = 0;
    (void)strata_beat(w->c->s, NULL);
    st_on_end_signals(on_signal);
    while (status == 0 && end_asked == 0 && (limit == 0 || w->worked < limit)) {
        strata_task t;
        int code = take(w);
        if (code == STRATA_TIMEOUT)
            break;
        if (code == STRATA_OK)
            code = strata_task_get(w->c->s, w->task.id, &t);
        status = code == STRATA_OK ? do_task(w, &t) : cli_fail(w->c, code);
    }
    if (!w->c->json)
        cli_note(w->c, "%" PRIu64 " tasks, %" PRIu64 " of them failed", w->worked, w->failed);
    return status;
}

static int cmd_work(struct cli *c)
{
    struct worker w = {.c = c, .run_fd = -1, .checkpoint = "/tmp/strata-work-XXXXXX"};
    w.term.ms = cli_ms(c, &opt_term, TERM_MS_DEFAULT);
    if (w.term.ms < 500)
        cli_usage(c, "--term is at least 500ms: a shorter one ends before its renewal");
    uint64_t limit = cli_number(c, "--limit", cli_value(c, &opt_tasks_max), 1000000000);
    child_refuse(c, c->args[0], child_check(c, c->args[0]));
    if (cli_open(c) != 0)
        return c->status;
    if (!st_file_temporary(w.checkpoint))
        return cli_cannot_write(c, w.checkpoint);
    int code = strata_run_begin(c->s, &w.run, &w.run_fd);
    int status =
        code == STRATA_OK || code == STRATA_UNAVAILABLE ? work(&w, limit) : cli_fail(c, code);
    if (w.run_fd >= 0)
        strata_run_end(c->s, w.run, w.run_fd);
    st_file_remove(w.checkpoint);
    return status;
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
