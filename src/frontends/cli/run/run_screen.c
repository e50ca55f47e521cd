/*
 * run_screen.c - see run_screen.h.
 *
 * Several processes share the terminal. So the live lines stand below the cursor, and each event
 * erases what is below before it prints itself. Each of them takes one write, so none tears another.
 */
#include "frontends/cli/run/run_screen.h"

#include "actions/output/summaries/report.h"
#include "actions/output/task_output.h"
#include "base/git/git.h"
#include "base/os/file_io.h"
#include "base/os/terminal.h"
#include "base/util/alloc.h"
#include "base/util/text_scan.h"

#include <errno.h>
#include <stdlib.h>
#include <sys/param.h>

#define ERASE_BELOW "\033[J"
#define WRAP_OFF    "\033[?7l"
#define WRAP_ON     "\033[?7h"

#define STANDARD_OUTPUT 1
/* Entries of each list on the last screen. `strata report` shows more. */
#define LISTED_MAX 20
/* Of an event's text. A pipe keeps a write in one piece only up to 4,096 bytes. */
#define TEXT_SIZE_MAX 400

static const struct run_event_words {
    const char *name, *phrase;
} event_words[RUN_EVENT_KINDS] = {
    [RUN_STARTED] = {"started", "started"},
    [RUN_REVIEWING] = {"reviewing", "is being reviewed"},
    [RUN_HANDED_IN] = {"handed_in", "submitted"},
    [RUN_DONE] = {"done", "done"},
    [RUN_CHECKING] = {"checking", "is being checked"},
    [RUN_LANDED] = {"landed", "landed"},
    [RUN_SENT_BACK] = {"sent_back", "sent back"},
    [RUN_RETRY] = {"retry", "gets another attempt"},
    [RUN_FAILED] = {"failed", "failed"},
    [RUN_GIVEN_BACK] = {"given_back", "given back"},
    [RUN_WAITS] = {"waits", "waits"},
    [RUN_PAUSED] = {"paused", "paused"},
    [RUN_RESUMED] = {"resumed", "resumed"},
    [RUN_NOTE] = {"note", "note"},
};

static bool is_live(const struct cli *c)
{
    const char *terminal = getenv("TERM");
    bool is_dumb = terminal != NULL && strcmp(terminal, "dumb") == 0;
    return !c->json && !c->quiet && !is_dumb && st_is_terminal(stdout);
}

/* A screen that is gone must not stop the night, so errors are ignored. */
static void write_at_once(struct cli *c, const struct st_buf *text)
{
    (void)cli_flush(c);
    if (!text->failed)
        (void)st_fd_write(STANDARD_OUTPUT, st_buf_str(text));
}

static const char *or_empty(const char *text)
{
    return text != NULL ? text : "";
}

/* --- events ----------------------------------------------------------------------------------- */

static void add_event_json(struct st_buf *out, const struct run_event *event, const char *text)
{
    json_auto_t *object =
        json_pack("{s:i,s:s,s:o,s:o,s:s,s:s,s:o}", "schema_version", 1, "event",
                  event_words[event->kind].name, "time", out_json_time(out_now_ms()), "task",
                  out_json_task_name(or_empty(event->task)), "agent", or_empty(event->agent),
                  "text", text, "until", out_json_time(event->until_ms));
    char *line = json_dumps(object, JSON_COMPACT | JSON_PRESERVE_ORDER);
    out_need_memory(line != NULL);
    st_buf_add_text(out, line);
    free(line);
}

/* "23:51:32 task 7 started by claude-job-1: the title" */
static void add_event_text(struct st_buf *out, const struct run_event *event, const char *text)
{
    st_buf_printf(out, "%s ", st_local_time(out_now_ms()).text + strlen("2026-11-23 "));
    if (or_empty(event->task)[0] != '\0')
        st_buf_printf(out, "task %s ", out_excerpt(event->task).text);

    /* "waits for its pull request" needs no phrase before it. */
    bool is_sentence = event->kind == RUN_WAITS && strncmp(text, "waits ", strlen("waits ")) == 0;
    if (!is_sentence)
        st_buf_add_text(out, event_words[event->kind].phrase);

    bool names_agent = event->kind == RUN_STARTED || event->kind == RUN_REVIEWING;
    if (names_agent && or_empty(event->agent)[0] != '\0')
        st_buf_printf(out, " by %s", out_excerpt(event->agent).text);
    if (event->until_ms != 0)
        st_buf_printf(out, " until %s", st_local_time(event->until_ms).text);

    struct st_str rest = st_str_of(text);
    if (event->kind == RUN_LANDED && st_object_id_valid(text))
        rest.n = MIN(rest.n, REPORT_COMMIT_SHOWN);
    if (rest.n > 0)
        st_buf_printf(out, "%s%s", is_sentence ? "" : ": ",
                      say_cut(rest.p, rest.n, TEXT_SIZE_MAX).text);
}

static void print_event(struct cli *c, const struct run_event *event)
{
    bool live = is_live(c);
    bool is_in_live_lines = event->kind == RUN_STARTED || event->kind == RUN_REVIEWING ||
                            event->kind == RUN_HANDED_IN || event->kind == RUN_CHECKING;
    if ((live && is_in_live_lines) || (c->quiet && !c->json))
        return;

    char text[TEXT_SIZE_MAX];
    (void)out_clean(or_empty(event->text), text, sizeof text);

    ST_AUTO(st_buf_release) struct st_buf line = {.alloc = st_alloc_libc()};
    if (live)
        st_buf_add_text(&line, "\r" ERASE_BELOW);
    if (c->json)
        add_event_json(&line, event, text);
    else
        add_event_text(&line, event, text);
    st_buf_add_char(&line, '\n');
    write_at_once(c, &line);
}

static void note_event(struct cli *c, const struct run_event *event)
{
    char until[OUT_STAMP_SIZE] = "";
    if (event->until_ms != 0)
        out_stamp(event->until_ms, until);

    if (event->text != NULL)
        cli_note(c, "%s%s%s", event->text, event->until_ms != 0 ? "; paused until " : "", until);
}

static void show(void *arg, const struct run_event *event)
{
    struct run_screen *screen = arg;
    if (cli_is(screen->c, "run"))
        print_event(screen->c, event);
    else
        note_event(screen->c, event);
    (void)cli_flush(screen->c);
}

/* --- the leader's screen ---------------------------------------------------------------------- */

static void warn_of_no_record(struct cli *c)
{
    cli_warn(c, "`strata report` and notifications will not know this run: %s", strerror(errno));
}

static void begin(void *arg)
{
    struct run_screen *screen = arg;
    struct cli *c = screen->c;
    if (!cli_is(c, "run"))
        return;

    screen->live = is_live(c);
    if (!run_recorder_begin(c->s, &screen->recorder))
        warn_of_no_record(c);
    if (screen->live)
        run_live_begin(c->s, screen);
}

static void draw(void *arg)
{
    struct run_screen *screen = arg;
    struct cli *c = screen->c;
    if (cli_is(c, "run"))
        run_recorder_heartbeat(&screen->recorder);
    if (!screen->live)
        return;

    size_t rows, columns;
    st_terminal_size(&rows, &columns);

    /* The first line stays empty: a warning or the echo of a key may be printed there. */
    ST_AUTO(st_buf_release) struct st_buf frame = {.alloc = st_alloc_libc()};
    st_buf_add_text(&frame, "\r" ERASE_BELOW WRAP_OFF "\n");
    size_t count = 1 + run_live_lines(c->s, screen, MAX(rows, 3) - 2, &frame);
    st_buf_printf(&frame, WRAP_ON "\033[%zuA", count);
    write_at_once(c, &frame);
}

static void end(void *arg, const struct run_ending *ending)
{
    struct run_screen *screen = arg;
    struct cli *c = screen->c;
    if (!cli_is(c, "run"))
        return;

    json_decref(screen->costs_before);
    screen->costs_before = NULL;
    if (screen->live)
        cli_draw(stdout, "\r" ERASE_BELOW);

    if (!run_recorder_end(c->s, &screen->recorder, ending))
        warn_of_no_record(c);

    json_auto_t *report = NULL;
    struct report_period period = report_period_of(&screen->recorder.record);
    if (report_make(c->s, period, c->json ? 0 : LISTED_MAX, &report) != STRATA_OK) {
        cli_warn(c, "cannot make the report: %s", strata_last_error(c->s)->message);
        return;
    }

    if (c->json) {
        (void)cli_json(c, json_incref(report));
    } else if (!c->quiet) {
        (void)putchar('\n');
        report_put(stdout, report);
    }

    struct run_record earlier;
    if (ending->is_idle && !c->json && run_record_find(c->s, RUN_LATEST_WORKED, &earlier))
        cli_note(c, "`strata report` shows the previous run");
}

/* --- a worker's part -------------------------------------------------------------------------- */

static void count_attempt(void *arg, const char *task, enum work_outcome outcome)
{
    struct run_screen *screen = arg;
    work_summary_add(&screen->summary, task, outcome);
}

static void flush(void *arg)
{
    struct run_screen *screen = arg;
    (void)cli_flush(screen->c);
}

static void sum_up(void *arg)
{
    struct run_screen *screen = arg;
    if (!cli_is(screen->c, "run"))
        work_summary_print(&screen->summary, screen->c);
    work_summary_release(&screen->summary);
}

struct run_display run_display_on(struct run_screen *screen)
{
    return (struct run_display){.screen = screen,
                                .show = show,
                                .begin = begin,
                                .draw = draw,
                                .end = end,
                                .count = count_attempt,
                                .flush = flush,
                                .sum_up = sum_up};
}
