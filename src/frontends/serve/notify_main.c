/* notify_main.c - the sender's process: finds the events that each target wants. */
#include "actions/machine/notify_stop.h"
#include "actions/output/escapes_and_times.h"
#include "actions/output/summaries/report.h"
#include "actions/pending/cases.h"
#include "base/os/process.h"
#include "base/os/this_process.h"
#include "frontends/serve/notify.h"

#include <signal.h>
#include <stdlib.h>

#define SENDER "--notify"

/* The sender polls, because an agent's silence or death writes nothing. After a look it rests this
 * many times as long, within these bounds. */
#define REST_FACTOR  100
#define REST_MS_MIN  1000
#define REST_MS_MAX  15000
#define REST_STEP_MS 250

/* Entries of each list in the report of a run. */
#define REPORT_LISTED_MAX 20

static volatile sig_atomic_t ending;

/* The sender finishes its event first. Otherwise the next sender would repeat it. */
static void end_soon(int number)
{
    ending = number;
}

/* --- events ----------------------------------------------------------------------------------- */

static int add_event(json_t *events, const char *id, json_t *event)
{
    return json_object_set(events, id, event) == 0 ? STRATA_OK : STRATA_NO_MEMORY;
}

static int add_if_done(strata *s, const char *word, json_t *events)
{
    strata_task t;
    int code = strata_task_get(s, notify_task(word), &t);
    if (code != STRATA_OK || strata_task_stage(&t) != STRATA_STAGE_DONE)
        return code == STRATA_NOT_FOUND ? STRATA_OK : code;
    json_auto_t *event = notify_event(
        "done", t.id, out_json_line("task %s is done: %s", t.id, out_excerpt(t.title).text));
    event = out_json_set(event, "id", json_string(word));
    return add_event(events, word, event);
}

static int make_run_event(strata *s, struct report_period period, json_t **out)
{
    json_auto_t *report = NULL;
    int code = report_make(s, period, REPORT_LISTED_MAX, &report);
    if (code != STRATA_OK)
        return code;

    report_remove_quotes(report);
    json_t *title = out_json_line("a run has ended after %s: %s",
                                  report_span(period.until_ms - period.since_ms).text,
                                  out_json_get(report, "summary"));
    json_t *id = json_sprintf(NOTIFY_RUN ":%llx", (unsigned long long)period.until_ms);
    json_t *event = out_json_set(notify_event(NOTIFY_RUN, "", title), "id", id);
    *out = out_json_set(event, "report", json_incref(report));
    return *out != NULL ? STRATA_OK : STRATA_NO_MEMORY;
}

/* A report reads its whole period. So the sender makes it once, and not at each look. */
static int add_if_run_ended(strata *s, json_t *events)
{
    static json_t *event;
    static uint64_t event_until_ms;
    struct run_record run;
    if (!run_record_find(s, RUN_LAST_ENDED, &run))
        return STRATA_OK;

    struct report_period period = report_period_of(&run);
    if (period.until_ms != event_until_ms) {
        json_t *made;
        int code = make_run_event(s, period, &made);
        if (code != STRATA_OK)
            return code;

        json_decref(event);
        event = made;
        event_until_ms = period.until_ms;
    }
    return add_event(events, out_json_get(event, "id"), event);
}

/* Sets the target's member "events". */
static int select_events(strata *s, json_t *target, const json_t *cases)
{
    const json_t *on = json_object_get(target, "on");
    json_t *events = json_object();
    unsigned kinds = 0;
    int code = json_object_set_new(target, "events", events) == 0 ? STRATA_OK : STRATA_NO_MEMORY;
    for (size_t i = 0; code == STRATA_OK && i < json_array_size(on); i++) {
        const char *word = json_string_value(json_array_get(on, i));
        kinds |= notify_kinds(word);
        if (notify_task(word) != NULL)
            code = add_if_done(s, word, events);
        else if (st_str_equal(st_str_of(word), ST_STR(NOTIFY_RUN)))
            code = add_if_run_ended(s, events);
    }
    for (size_t i = 0; code == STRATA_OK && i < json_array_size(cases); i++) {
        json_t *one = json_array_get(cases, i);
        if ((kinds & notify_kinds(out_json_get(one, "kind"))) == 0)
            continue;
        /* A new conflict may have the id of an earlier one. */
        json_auto_t *id =
            json_sprintf("%s@%s", out_json_get(one, "id"), out_json_get(one, "since"));
        code = add_event(events, json_string_value(id), one);
    }
    return code;
}

/* Opens the workspace each time, and so follows a restore. */
static bool find_events(const struct notifier *n, const json_t *targets)
{
    static int last_code;
    strata_options options = {
        .size = sizeof options, .state_dir = n->state_dir, .program = "strata serve"};
    strata_error error;
    strata *s = NULL;
    json_auto_t *waiting = NULL;
    int code = strata_open(n->tree, &options, &s, &error);
    if (code == STRATA_OK) {
        code = cases_list(s, &(struct case_query){.brief = true}, &waiting);
        for (size_t i = 0; code == STRATA_OK && i < json_array_size(targets); i++)
            code = select_events(s, json_array_get(targets, i), json_object_get(waiting, "cases"));
        error = *strata_last_error(s);
        strata_close(s);
    }
    if (code != STRATA_OK && code != last_code)
        (void)fprintf(stderr, "strata: warning: cannot look for events: %s\n", error.message);
    last_code = code;
    return code == STRATA_OK;
}

/* --- the process ------------------------------------------------------------------------------ */

/* Sends at most one event to each target, and rests. False: there are no targets. */
static bool send_round(const struct notifier *n)
{
    uint64_t start_ms = st_clock_ms(ST_CLOCK_AWAKE);
    json_auto_t *targets = notify_targets(&n->link);
    if (json_array_size(targets) == 0)
        return false;
    bool found = find_events(n, targets);
    uint64_t rest_ms = (st_clock_ms(ST_CLOCK_AWAKE) - start_ms) * REST_FACTOR;
    for (size_t i = 0; found && !ending && i < json_array_size(targets); i++) {
        const json_t *target = json_array_get(targets, i);
        if (notify_advance(n, target, json_object_get(target, "events")))
            rest_ms = 0; /* more may wait */
    }
    for (uint64_t ms = 0; !ending && ms < REST_MS_MAX && (ms < REST_MS_MIN || ms < rest_ms);
         ms += REST_STEP_MS)
        st_sleep_ms(REST_STEP_MS);
    return true;
}

static bool send_all(const struct notifier *n)
{
    bool locked = st_file_lock(notify_path(&n->link, "sender").text) >= 0;
    st_on_end_signals(end_soon);
    while (locked && !ending && send_round(n))
        continue;
    return locked;
}

static bool send_test(const struct notifier *n, const char *number)
{
    struct notify_error error = {.text = "it was removed"};
    json_int_t id = strtoll(number, NULL, 10);
    json_auto_t *target = notify_read(notify_file(&n->link, id, "target").text);
    json_auto_t *event = notify_event("test", "", json_string("this is a test of `strata notify`"));
    bool sent = target != NULL && notify_send(n, target, event, &error);
    if (sent) {
        (void)st_file_remove(notify_stop_file(&n->link, id).text);
    } else {
        char line[sizeof error.text]; /* it quotes the server */
        out_clean(error.text, line, sizeof line);
        (void)fputs(line, stderr);
    }
    return sent;
}

bool notify_main(int argc, char **argv, int *status)
{
    bool test = argc == 5 && strcmp(argv[1], NOTIFY_TEST) == 0;
    if (!test && (argc != 4 || strcmp(argv[1], SENDER) != 0))
        return false;
    struct notifier n = {.tree = argv[2], .state_dir = argv[3]};
    (void)page_link_read(n.state_dir, &n.link);
    st_end_on_closed_pipe(false);
    *status = n.link.dir.text[0] != '\0' && (test ? send_test(&n, argv[4]) : send_all(&n)) ? 0 : 1;
    return true;
}

void notify_step(const char *program, const char *tree, const char *state_dir,
                 const struct page_link *link)
{
    static struct st_process sender;
    static bool started;
    if (started && !st_process_ended(&sender))
        return;
    if (started)
        st_process_finish(&sender);
    json_auto_t *targets = notify_targets(link);
    const char *const argv[] = {program, SENDER, tree, state_dir, NULL};
    sender = (struct st_process){.kind = ST_PROCESS_DETACHED, .argv = argv};
    started = json_array_size(targets) > 0 && st_process_start(&sender);
    sender.argv = NULL;
}
