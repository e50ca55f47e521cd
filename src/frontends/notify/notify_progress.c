/*
 * notify_progress.c - what one target gets next, and when.
 *
 * There is no queue. An event is due if it is true now and was not sent, so a case that is settled
 * in the meantime drops out. The target's file of progress has these members:
 *   known                  the ids and aliases of sent events that are still true
 *   recent                 the times of the events of the last hour; a burst counts as one
 *   waiting                how many events were due at the last look
 *   sent_ms, summary_ms    the times of the last success, and of the last summary
 *   tries, tried_ms, error the failures since then
 *   pause_ms               how long the server has asked to wait after the last try
 * The sender stores a try before it makes it. So a crash causes no flood. If the disk refuses
 * the progress, the sender keeps it in memory, and stores it later.
 */
#include "actions/machine/notify_stop.h"
#include "actions/output/escapes_and_times.h"
#include "frontends/notify/notify.h"

#include <stdlib.h>

#define HOUR_MS (3600LL * 1000)
/* The pause after a failure doubles, up to about a quarter of an hour. */
#define PAUSE_MS      2000LL
#define DOUBLINGS_MAX 9

/* Also counts a time ahead of the clock, but not for ever: the clock may have been set back. */
static bool is_recent(json_int_t ms, json_int_t span_ms)
{
    return llabs((json_int_t)out_now_ms() - ms) < span_ms;
}

static void set_number(json_t *object, const char *key, json_int_t value)
{
    (void)json_object_set_new(object, key, json_integer(value));
}

/* The key of a pending item is ID@SINCE. Its time may change, and matters only for a conflict, whose
 * id can come back. Returns a new object that leads from each key, and from each such ID, to the key. */
static json_t *index_of(json_t *known)
{
    json_t *index = json_object();
    for (void *at = json_object_iter(known); at != NULL; at = json_object_iter_next(known, at)) {
        const char *key = json_object_iter_key(at), *since = strrchr(key, '@');
        if (json_object_get(index, key) == NULL)
            index = out_json_set(index, key, json_string(key));

        json_auto_t *id = since != NULL ? json_stringn(key, (size_t)(since - key)) : NULL;
        if (id != NULL && strchr(json_string_value(id), ':') != NULL)
            index = out_json_set(index, json_string_value(id), json_string(key));
    }
    return index;
}

/* Returns whether the name is that of a sent event, and then keeps its key. */
static bool keep_if_sent(const json_t *index, const char *name, json_t *known)
{
    const char *key = json_string_value(json_object_get(index, name));
    if (key != NULL)
        (void)json_object_set(known, key, json_true());
    return key != NULL;
}

/* Returns whether the event was sent, and then adds all its names to `known`. */
static bool recognize(const json_t *index, const char *key, const json_t *event, json_t *known)
{
    const json_t *aliases = json_object_get(event, "aliases");
    bool is_sent =
        keep_if_sent(index, key, known) || keep_if_sent(index, out_json_get(event, "id"), known);
    bool has_sent_alias = false;
    for (size_t i = 0; i < json_array_size(aliases); i++)
        has_sent_alias |= keep_if_sent(index, json_string_value(json_array_get(aliases, i)), known);

    /* The aliases of a failed command are the earlier failures. */
    if (!is_sent && (!has_sent_alias || out_json_has(event, "kind", "command")))
        return false;

    if (!is_sent)
        (void)json_object_set(known, key, json_true());
    for (size_t i = 0; i < json_array_size(aliases); i++)
        (void)json_object_set(known, json_string_value(json_array_get(aliases, i)), json_true());
    return true;
}

/* The stored progress without what no longer counts. Adds the events that are due to `due`. */
static json_t *progress_now(const struct notifier *n, json_t *stored, json_t *events, json_t *due)
{
    const json_t *times = json_object_get(stored, "recent");
    json_auto_t *index = index_of(json_object_get(stored, "known"));
    json_t *known = json_object(), *recent = json_array(), *event;
    const char *key;
    json_object_foreach(events, key, event)
    {
        if (!recognize(index, key, event, known) && !json_is_null(event))
            (void)json_object_set(due, key, event);
    }
    if (n->may_miss_events)
        (void)json_object_update(known, json_object_get(stored, "known"));
    for (size_t i = 0; i < json_array_size(times); i++)
        if (is_recent(json_integer_value(json_array_get(times, i)), HOUR_MS))
            recent = out_json_append(recent, json_incref(json_array_get(times, i)));
    json_t *progress = json_pack("{s:o,s:o}", "known", known, "recent", recent);
    set_number(progress, "waiting", (json_int_t)json_object_size(due));
    (void)json_object_update_missing(progress, stored);
    return progress;
}

static void store(const struct notifier *n, const char *path, json_t *progress)
{
    struct st_fault fault;
    if (notify_write(path, progress, &fault) == ST_OK) {
        (void)json_object_del(n->unsaved, path);
        return;
    }
    if (json_object_size(n->unsaved) == 0)
        (void)fprintf(stderr, "strata: warning: a restart may repeat events: %s\n", fault.message);
    (void)json_object_set(n->unsaved, path, progress);
}

static bool is_pausing(const json_t *progress)
{
    if (is_recent(notify_number(progress, "tried_ms"), notify_number(progress, "pause_ms")))
        return true;

    json_int_t doublings = notify_number(progress, "tries") - 1;
    return doublings >= 0 &&
           is_recent(notify_number(progress, "tried_ms"),
                     PAUSE_MS << (doublings < DOUBLINGS_MAX ? doublings : DOUBLINGS_MAX));
}

/* Each try takes another event, so that one which the target refuses does not block the rest. */
static const char *choose(json_t *due, const json_t *progress)
{
    void *at = json_object_iter(due);
    for (size_t i = (size_t)notify_number(progress, "tries") % json_object_size(due); i > 0; i--)
        at = json_object_iter_next(due, at);
    return json_object_iter_key(at);
}

/* The events for one message: the chosen one, or its whole burst. One new folder can put more files on
 * hold than the hour has room for, and those must not delay a later conflict. */
static json_t *batch_of(json_t *due, const char *chosen, size_t room)
{
    const char *kind = out_json_get(json_object_get(due, chosen), "kind");
    json_auto_t *alike = json_object();
    for (void *at = json_object_iter(due); at != NULL; at = json_object_iter_next(due, at))
        if (strcmp(out_json_get(json_object_iter_value(at), "kind"), kind) == 0)
            (void)json_object_set(alike, json_object_iter_key(at), json_object_iter_value(at));

    bool is_about_file = strcmp(kind, "file") == 0 || strcmp(kind, "held") == 0;
    if (is_about_file && json_object_size(alike) > room)
        return json_incref(alike);
    return json_pack("{s:O}", chosen, json_object_get(due, chosen));
}

/* The batch's only event, or a summary. */
static json_t *event_of(const struct notifier *n, json_t *batch, bool full)
{
    size_t count = json_object_size(batch);
    json_t *first = json_object_iter_value(json_object_iter(batch));
    if (count == 1 && !full) {
        json_t *event = json_deep_copy(first);
        (void)json_object_del(event, "aliases");
        return event;
    }

    const char *what = "files need you";
    if (full)
        what = count == 1 ? "more event" : "more events";
    json_t *title =
        json_sprintf("%zu %s%s. The first: %s", count, what,
                     full ? ", beyond the limit for this hour; see `strata pending`" : "",
                     out_json_get(first, "title"));
    json_t *event =
        out_json_set(notify_event("summary", "", title), "command", notify_command(n, NULL));
    return out_json_set(event, "count", json_integer((json_int_t)count));
}

static void note_success(json_t *progress, json_t *batch, bool full)
{
    json_int_t now_ms = (json_int_t)out_now_ms();
    for (void *at = json_object_iter(batch); at != NULL; at = json_object_iter_next(batch, at))
        (void)json_object_set(json_object_get(progress, "known"), json_object_iter_key(at),
                              json_true());
    if (!full)
        (void)json_array_append_new(json_object_get(progress, "recent"), json_integer(now_ms));
    else
        set_number(progress, "summary_ms", now_ms);
    set_number(progress, "waiting",
               notify_number(progress, "waiting") - (json_int_t)json_object_size(batch));
    set_number(progress, "sent_ms", now_ms);
    set_number(progress, "tries", 0);
}

static void note_failure(const struct notifier *n, json_int_t target, json_t *progress,
                         const struct notify_error *error)
{
    if (error->is_gone)
        st_file_create(notify_stop_file(&n->link, target).text);

    bool stopped = notify_is_stopped(&n->link, target);
    /* After a test has succeeded, there is no reason to pause. */
    if (stopped)
        set_number(progress, "tries", 0);

    (void)fprintf(stderr, "strata: warning: target %lld %s; see `strata notify list`\n",
                  (long long)target, stopped ? "is gone, and gets no more events" : "failed");
}

bool notify_advance(const struct notifier *n, const json_t *target, json_t *events)
{
    struct st_pathname file = notify_file(&n->link, notify_number(target, "id"), "progress");
    json_t *unsaved = json_object_get(n->unsaved, file.text);
    json_auto_t *stored = unsaved != NULL ? json_incref(unsaved) : notify_read(file.text);
    json_auto_t *due = json_object();
    json_auto_t *progress = progress_now(n, stored, events, due);
    size_t per_hour = (size_t)notify_number(target, "per_hour");
    size_t used = json_array_size(json_object_get(progress, "recent"));
    bool full = used >= per_hour;
    bool stopped = notify_is_stopped(&n->link, notify_number(target, "id"));
    if (json_object_size(due) == 0 || stopped || is_pausing(progress) ||
        (full && is_recent(notify_number(progress, "summary_ms"), HOUR_MS))) {
        if (unsaved != NULL || !json_equal(stored, progress))
            store(n, file.text, progress);
        return false;
    }
    json_auto_t *batch =
        full ? json_incref(due) : batch_of(due, choose(due, progress), per_hour - used);
    json_auto_t *event = event_of(n, batch, full);
    struct notify_error error = {0};
    set_number(progress, "tries", notify_number(progress, "tries") + 1);
    set_number(progress, "tried_ms", (json_int_t)out_now_ms());
    store(n, file.text, progress);
    bool sent = notify_send(n, target, event, &error);
    if (sent)
        note_success(progress, batch, full);
    else
        note_failure(n, notify_number(target, "id"), progress, &error);
    set_number(progress, "pause_ms", error.pause_ms);
    set_number(progress, "tried_ms", (json_int_t)out_now_ms());
    (void)json_object_set_new(progress, "error", out_json_line("%s", sent ? "" : error.text));
    store(n, file.text, progress);
    return sent;
}
