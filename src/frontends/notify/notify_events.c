/* notify_events.c - finds the events that each target wants. */
#include "actions/output/escapes_and_times.h"
#include "actions/output/summaries/report.h"
#include "actions/pending/cases.h"
#include "api/internal/replica_states.h"
#include "base/os/disk_space.h"
#include "base/util/text_scan.h"
#include "frontends/notify/notify.h"

/* Entries of each list in the report of a run. */
#define REPORT_LISTED_MAX 20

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

#define ANSWER_THERE "To answer, run `strata pending` in the shared folder there"

static json_t *title_of_hold(const struct st_held_file *file)
{
    if (file->has_secret)
        return out_json_line("%s: may have a secret on %s, so it is not shared. " ANSWER_THERE,
                             file->path, file->replica);
    const char *verb = strstr(file->reason, "not received") != NULL ? "lacks" : "holds back";
    return out_json_line("%s %s changes, such as %s (%s). " ANSWER_THERE, file->replica, verb,
                         file->path, file->reason);
}

/* Only the replica that holds a file has the pending item, and that one may have no target. Each secret needs
 * its own answer. Other files that were held at the same time, such as those of a deleted folder, share one event. */
static void add_if_held(void *events, const struct st_held_file *file)
{
    json_t *id = json_sprintf("held:%s:%s:%llx", file->replica, file->has_secret ? file->path : "",
                              (unsigned long long)file->since_ms);
    json_auto_t *event = notify_event("held", file->path, title_of_hold(file));
    event = out_json_set(event, "id", id);
    (void)add_event(events, out_json_get(event, "id"), event);
}

/* A cycle is listed only while all work stands still, but its ID finds it at any time. So one that was
 * announced stays known until it is broken. */
static void keep_cycles(const struct notifier *n, strata *s, const json_t *target, json_t *events)
{
    json_auto_t *progress =
        notify_read(notify_file(&n->link, notify_number(target, "id"), "progress").text);
    json_t *known = json_object_get(progress, "known");
    for (void *at = json_object_iter(known); at != NULL; at = json_object_iter_next(known, at)) {
        const char *key = json_object_iter_key(at), *since = strrchr(key, '@');
        if (!st_text_starts(st_str_of(key), "cycle:") || since == NULL ||
            json_object_get(events, key) != NULL)
            continue;

        char id[STRATA_NAME_SIZE_MAX];
        (void)snprintf(id, sizeof id, "%.*s", (int)(since - key), key);
        json_auto_t *open = NULL;
        (void)cases_list(
            s, &(struct case_query){.kinds = 1U << CASE_CYCLE, .id = id, .brief = true}, &open);
        if (notify_number(open, "total") > 0)
            (void)add_event(events, key, json_null());
    }
}

/* Sets the target's member "events". */
static int select_events(const struct notifier *n, strata *s, json_t *target, const json_t *cases)
{
    const json_t *on = json_object_get(target, "on");
    json_t *events = json_object();
    unsigned kinds = 0, named_kinds = 0;
    int code = json_object_set_new(target, "events", events) == 0 ? STRATA_OK : STRATA_NO_MEMORY;
    for (size_t i = 0; code == STRATA_OK && i < json_array_size(on); i++) {
        const char *word = json_string_value(json_array_get(on, i));
        kinds |= notify_kinds(word);
        if (!st_str_equal(st_str_of(word), ST_STR(NOTIFY_NEEDS_YOU)))
            named_kinds |= notify_kinds(word);
        if (notify_task(word) != NULL)
            code = add_if_done(s, word, events);
        else if (st_str_equal(st_str_of(word), ST_STR(NOTIFY_RUN)))
            code = add_if_run_ended(s, events);
        if (n->may_miss_events)
            code = STRATA_OK;
    }
    for (size_t i = 0; code == STRATA_OK && i < json_array_size(cases); i++) {
        json_t *one = json_array_get(cases, i);
        unsigned kind = notify_kinds(out_json_get(one, "kind"));
        if ((kinds & kind) == 0)
            continue;

        bool can_wait = json_object_get(one, "can_wait") != NULL && (named_kinds & kind) == 0;
        /* A new conflict may have the id of an earlier one. */
        json_auto_t *id =
            json_sprintf("%s@%s", out_json_get(one, "id"), out_json_get(one, "since"));
        (void)json_object_set_new(one, "command", notify_command(n, out_json_get(one, "id")));
        code = add_event(events, json_string_value(id), can_wait ? json_null() : one);
    }
    keep_cycles(n, s, target, events);

    /* A damaged log is a pending item, so it must not fail the search here. */
    if (code == STRATA_OK && (kinds & 1U << CASE_FILE) != 0)
        (void)st_held_elsewhere_each(s, add_if_held, events);
    return code;
}

/* Listing tasks may need a write. If the disk refuses that, the stops still tell of the cause. */
static int list_cases(struct notifier *n, strata *s, json_t **out)
{
    struct case_query query = {.brief = true, .with_aliases = true};
    int code = cases_list(s, &query, out);
    n->may_miss_events =
        code == STRATA_NO_SPACE || st_disk_has_at_most(n->state_dir, ST_DISK_RECOVERED);
    query.kinds = 1U << CASE_STORAGE;
    return code != STRATA_OK && n->may_miss_events ? cases_list(s, &query, out) : code;
}

/* Opens the workspace each time, and so follows a restore. */
bool notify_find_events(struct notifier *n, const json_t *targets)
{
    static int last_code;
    strata_options options = {
        .size = sizeof options, .state_dir = n->state_dir, .program = "strata notify"};
    strata_error error;
    strata *s = NULL;
    json_auto_t *waiting = NULL;
    int code = strata_open(n->tree, &options, &s, &error);
    if (code == STRATA_OK) {
        (void)snprintf(n->machine, sizeof n->machine, "%s", st_replica_own_name(s));
        code = list_cases(n, s, &waiting);
        for (size_t i = 0; code == STRATA_OK && i < json_array_size(targets); i++)
            code =
                select_events(n, s, json_array_get(targets, i), json_object_get(waiting, "cases"));
        error = *strata_last_error(s);
        strata_close(s);
    }
    if (code != STRATA_OK && code != last_code)
        (void)fprintf(stderr, "strata: warning: cannot look for events: %s\n", error.message);
    last_code = code;
    return code == STRATA_OK;
}
