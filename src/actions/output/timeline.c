/*
 * timeline.c - merges the log and the ledger, from the newest entry back.
 *
 * Each source is read in windows, so a page costs the same however long the history is. Each keeps
 * its own order, and the time decides between the two.
 *
 * A record of another replica may have arrived long after its time. So its entry waits in a queue
 * until the reading has passed that time.
 *
 * A cursor is "EVENT_POSITION": one place in each source. If entries were waiting at the end of a page,
 * it has the places at which none was, and then "_COUNT": how many entries to skip from there.
 */
#include "actions/output/timeline.h"

#include "actions/output/author_filter.h"
#include "actions/output/escapes_and_times.h"
#include "actions/output/timeline_bookkeeping.h"
#include "actions/output/timeline_entry.h"
#include "api/internal/taking_back.h"
#include "base/util/alloc.h"
#include "base/util/text_scan.h"
#include "engine/strong/rules/glob.h"

#include <inttypes.h>
#include <stdlib.h>
#include <sys/param.h>

/* Places that one read covers: enough for a default page. */
#define WINDOW 256
/* Received entries that wait for their time. All that a new replica has joined would else be read for each page. */
#define WAITING_MAX 2000

enum { RECORDS, LEDGER, SOURCES };

struct cursor {
    uint64_t places[SOURCES];
    uint64_t skipped;
};

struct item {
    json_t *entry; /* JSON null: nothing to tell */
    uint64_t place, time_ms;
    uint64_t arrival_ms; /* 0: a record of another copy, until set_arrivals() */
    bool is_automatic;   /* see out_event_is_automatic() */
    bool is_received;
};

struct source {
    uint64_t floor, unread; /* the places above `floor`, up to `unread`, are still to be read */
    uint64_t later_ms;      /* arrival of the oldest item that was read */
    struct item *items;     /* the newest last */
    size_t count, cap;
};

/* Received entries by their time. The newest is at `first`. */
struct waiting_entries {
    struct item *items;
    size_t first, end, cap;
};

struct event_place {
    uint64_t cursor;
    bool is_own;
};

struct timeline {
    strata *s;
    const struct out_timeline_query *q;
    struct source sources[SOURCES];
    struct waiting_entries waiting;
    struct cursor older; /* where the entries after those that are passed begin */
    uint64_t to_skip;    /* entries that earlier pages had */
    uint64_t oldest_ms;  /* what has arrived before this need not be read */
    struct out_entry_names names;
    struct task_events task;
    bool task_is_automatic;
    char task_id[STRATA_TASK_SIZE]; /* of the query, in its usual spelling */
    json_t *task_keys;              /* its operations, as the names of members */
    struct event_place *places;     /* of its events, the newest first */
    size_t place_count, place_cap;
    char own[80]; /* how the ids of this copy's records begin */
};

static bool is_wanted(const char *value, const char *wanted)
{
    return wanted == NULL || strcmp(value, wanted) == 0;
}

static bool has(const json_t *entry, const char *member, const char *wanted)
{
    return is_wanted(out_json_get(entry, member), wanted);
}

static bool is_within(const char *path, const char *directory)
{
    size_t n = strlen(directory);
    return n == 0 || (strncmp(path, directory, n) == 0 && (path[n] == '\0' || path[n] == '/'));
}

static bool touches(const char *file, const char *wanted)
{
    return file[0] != '\0' && (is_within(file, wanted) || is_within(wanted, file) ||
                               st_glob_match(st_str_of(file), st_str_of(wanted)));
}

/* --- a first selection ------------------------------------------------------------------------ */

/* Putting an event into words costs more than reading it, and a filter rejects most events. So these
 * functions rule out what fits() would reject for certain. */

static bool may_be_by(const struct timeline *t, const strata_event *e)
{
    if (t->q->by == NULL)
        return true;

    struct st_change_origin origin = st_change_origin(e->agent, e->replica, e->id, e->time_ms);
    (void)snprintf(origin.writer, sizeof origin.writer, "%s", st_event_presumed_writer(e));
    return st_author_fits(t->q->by, e->agent, st_git_user_of(&t->names.users, &origin), e->replica);
}

static bool event_may_fit(const struct timeline *t, const strata_event *e)
{
    const struct out_timeline_query *q = t->q;

    /* The search ends where the task was added, so it needs that entry even if another filter rejects it. */
    if (q->task != NULL)
        return task_events_is(e) && strcmp(e->entity + 1, q->task) == 0;
    if (q->key != NULL)
        return false;

    bool is_of_file = strata_entity_kind(e->entity) == STRATA_ENTITY_DOCUMENT;
    if (q->file != NULL && !(is_of_file && touches(strchr(e->entity, ':') + 1, q->file)))
        return false;

    bool wants_tasks = is_wanted("task", q->kind) || is_wanted("message", q->kind);
    if (q->kind != NULL && task_events_is(e) != wants_tasks)
        return false;
    return may_be_by(t, e);
}

static bool command_may_fit(const struct timeline *t, const strata_command *k)
{
    const struct out_timeline_query *q = t->q;
    const char *task = k->key[0] == '#' ? k->key + 1 : k->key;
    if (!is_wanted(task, q->task) && json_object_get(t->task_keys, k->key) == NULL)
        return false;
    if (q->file != NULL && !touches(k->key, q->file))
        return false;
    return is_wanted(k->key, q->key) && is_wanted(out_kind_of_command(k), q->kind);
}

/* --- reading a window ------------------------------------------------------------------------- */

/* Takes the item's entry. */
static int push(struct source *from, struct item item)
{
    if (item.entry == NULL || !st_grow(&from->items, &from->cap, from->count + 1, sizeof item)) {
        json_decref(item.entry);
        return STRATA_NO_MEMORY;
    }
    from->items[from->count++] = item;
    return STRATA_OK;
}

static void pop(struct source *from)
{
    json_decref(from->items[--from->count].entry);
}

static void end_source(struct source *from)
{
    while (from->count > 0)
        pop(from);
    from->unread = from->floor;
}

static bool is_own(const struct timeline *t, const strata_event *e)
{
    return strncmp(e->id, t->own, strlen(t->own)) == 0;
}

static int push_event(struct timeline *t, const strata_event *e, json_t *entry, bool is_automatic)
{
    bool own = is_own(t, e);
    struct item item = {entry, e->cursor, e->time_ms, own ? e->time_ms : 0, is_automatic, !own};
    return push(&t->sources[RECORDS], item);
}

static int end_task(struct timeline *t)
{
    int code = STRATA_OK;
    if (t->task.record[0] != '\0')
        code = push_event(t, &t->task.last, out_entry_of_task(&t->task, &t->names),
                          t->task_is_automatic);

    task_events_end(&t->task);
    t->task_is_automatic = false;
    return code;
}

static int visit_event(void *arg, const strata_event *e)
{
    struct timeline *t = arg;
    int code = task_events_same(&t->task, e) ? STRATA_OK : end_task(t);
    if (code != STRATA_OK)
        return code;
    if (!event_may_fit(t, e))
        return push_event(t, e, json_null(), false);
    if (!task_events_is(e))
        return push_event(t, e, out_entry_of_event(e, &t->names), out_event_is_automatic(e));

    t->task_is_automatic |= out_event_is_automatic(e);
    return task_events_add(&t->task, e) ? STRATA_OK : STRATA_NO_MEMORY;
}

static int note_arrival(void *arg, const strata_event *e)
{
    struct timeline *t = arg;
    if (!is_own(t, e))
        return 0;

    t->sources[RECORDS].later_ms = e->time_ms;
    return 1;
}

/* The history of a task tells where its events are, so the records between them need not be read. But a received
 * event still needs the time of this copy's next record. */
static int skip_to_task(struct timeline *t, struct source *from)
{
    size_t i = 0;
    while (i < t->place_count && t->places[i].cursor > from->unread)
        i++;
    if (i == t->place_count || t->places[i].cursor <= from->floor) {
        from->unread = from->floor;
        return STRATA_OK;
    }

    struct event_place next = t->places[i];
    uint64_t end = from->unread;
    from->unread = next.cursor;
    return next.is_own ? STRATA_OK : st_events_between(t->s, next.cursor, end, note_arrival, t);
}

/* The first item of a window may have begun before it, so it is left to the next window. */
static int read_records(struct timeline *t, struct source *from)
{
    int skipped = t->q->task != NULL ? skip_to_task(t, from) : STRATA_OK;
    if (skipped != STRATA_OK)
        return skipped;

    for (uint64_t window = WINDOW;; window *= 2) {
        uint64_t size = MIN(window, from->unread - from->floor), start = from->unread - size;
        int code = st_events_between(t->s, start, from->unread, visit_event, t);
        if (code == STRATA_OK)
            code = end_task(t);
        if (code != STRATA_OK || start == from->floor || from->count == 0) {
            from->unread = start;
            return code;
        }
        struct item first = from->items[0];
        json_decref(first.entry);
        memmove(from->items, from->items + 1, --from->count * sizeof first);
        from->unread = first.place;
        if (from->count > 0)
            return STRATA_OK;
    }
}

/* Whether an entry was only a step towards this command of the same request. */
static bool leads_to(const json_t *entry, const strata_command *k)
{
    if (strcmp(k->verdict, "done") != 0)
        return false;
    return (strcmp(k->command, "start") == 0 && has(entry, "action", "proposed")) ||
           (strcmp(k->command, "claim-finish") == 0 && has(entry, "action", "claimed"));
}

static int visit_command(void *arg, const strata_command *k)
{
    struct timeline *t = arg;
    struct source *from = &t->sources[LEDGER];
    while (from->count > 0 && from->items[from->count - 1].place == k->position) {
        const json_t *last = from->items[from->count - 1].entry;
        if (!json_is_null(last) && !leads_to(last, k))
            break;
        pop(from);
    }

    json_t *entry = command_may_fit(t, k) ? out_entry_of_command(k) : json_null();
    return push(from, (struct item){entry, k->position, k->time_ms, k->time_ms, false, false});
}

static int read_ledger(struct timeline *t, struct source *from)
{
    uint64_t size = MIN(WINDOW, from->unread - from->floor);
    from->unread -= size;
    return strata_commands(t->s, from->unread, size, visit_command, t);
}

/* One command with a wrong clock must not hold back its source. Received records arrived with the
 * next record of this copy. */
static void set_arrivals(struct source *from)
{
    uint64_t now_ms = out_now_ms(), earlier_ms = 0;
    for (size_t i = 0; i < from->count; i++) {
        uint64_t *ms = &from->items[i].arrival_ms;
        if (*ms != 0 && *ms <= now_ms)
            *ms = earlier_ms = MAX(*ms, earlier_ms);
    }
    for (size_t i = from->count; i-- > 0;) {
        if (from->items[i].arrival_ms == 0)
            from->items[i].arrival_ms = from->later_ms;
        from->later_ms = from->items[i].arrival_ms;
    }
}

static int refill(struct timeline *t, struct source *from)
{
    int code = STRATA_OK;
    while (code == STRATA_OK && from->count == 0 && from->unread > from->floor) {
        code = from == &t->sources[RECORDS] ? read_records(t, from) : read_ledger(t, from);
        set_arrivals(from);
        if (from->count > 0 && from->items[from->count - 1].arrival_ms < t->oldest_ms)
            end_source(from);
    }
    return code;
}

/* --- merging ---------------------------------------------------------------------------------- */

static bool is_of_task(const struct timeline *t, const json_t *entry)
{
    if (has(entry, "task", t->q->task))
        return true;

    bool asks_for_operations = t->q->kind != NULL || t->q->key != NULL;
    return has(entry, "kind", "operation") &&
           json_object_get(t->task_keys, out_json_get(entry, "key")) != NULL &&
           (asks_for_operations || !out_entry_books_attempt(entry));
}

static bool fits(const struct timeline *t, const struct item *item)
{
    const struct out_timeline_query *q = t->q;
    const json_t *e = item->entry;
    if (json_is_null(e) || (q->hides_internal && out_entry_is_internal(e, item->is_automatic)))
        return false;

    bool is_receipt = has(e, "kind", "copy") && has(e, "action", "updated");
    bool hides_data = q->hides_own_data && !(q->by != NULL && has(e, "queue", "line"));
    if (hides_data && (is_receipt || out_entity_is_own_data(out_json_get(e, "entity"))))
        return false;

    bool is_by_author = out_entry_is_by(t->s, e, q->by);
    return item->time_ms >= q->since_ms && (q->until_ms == 0 || item->time_ms <= q->until_ms) &&
           is_by_author && is_of_task(t, e) && has(e, "key", q->key) && has(e, "kind", q->kind) &&
           (q->file == NULL || touches(out_json_get(e, "file"), q->file));
}

static uint64_t place_of(const struct source *from)
{
    return from->count > 0 ? from->items[from->count - 1].place : from->unread;
}

/* Sets *out to the source with the newest item; NULL: both have ended. */
static int newest_source(struct timeline *t, struct source **out)
{
    *out = NULL;
    for (struct source *from = t->sources; from < t->sources + SOURCES; from++) {
        int code = refill(t, from);
        if (code != STRATA_OK)
            return code;
        if (from->count > 0 && (*out == NULL || from->items[from->count - 1].arrival_ms >
                                                    (*out)->items[(*out)->count - 1].arrival_ms))
            *out = from;
    }
    return STRATA_OK;
}

/* Copies the item. Of two with the same time, the one that arrived later stays the newer. */
static int wait_for_time(struct waiting_entries *waiting, struct item item)
{
    if (!st_grow(&waiting->items, &waiting->cap, waiting->end + 1, sizeof item))
        return STRATA_NO_MEMORY;

    size_t at = waiting->end++;
    for (; at > waiting->first && waiting->items[at - 1].time_ms < item.time_ms; at--)
        waiting->items[at] = waiting->items[at - 1];
    waiting->items[at] = item;
    json_incref(item.entry);
    return STRATA_OK;
}

/* Whether the newest waiting entry is newer than all that `from` and the other source still have. */
static bool is_due(const struct waiting_entries *waiting, const struct source *from)
{
    if (waiting->first == waiting->end)
        return false;
    if (from == NULL || waiting->end - waiting->first >= WAITING_MAX)
        return true;

    const struct item *next = &from->items[from->count - 1];
    return !next->is_received && waiting->items[waiting->first].time_ms >= next->arrival_ms;
}

static int pass_entry(struct timeline *t, json_t *page, json_t *entry)
{
    t->older.skipped++;
    if (t->to_skip > 0) {
        t->to_skip--;
        return STRATA_OK;
    }
    return json_array_append(page, entry) == 0 ? STRATA_OK : STRATA_NO_MEMORY;
}

static int pass_waiting(struct timeline *t, json_t *page)
{
    json_auto_t *entry = t->waiting.items[t->waiting.first++].entry;
    return pass_entry(t, page, entry);
}

/* A task has no entry before it was added. But a shared ledger may have one before that record arrived. */
static void end_at_origin(struct timeline *t, struct item origin)
{
    end_source(&t->sources[RECORDS]);
    if (origin.is_received)
        t->oldest_ms = MAX(t->oldest_ms, origin.time_ms);
    else
        end_source(&t->sources[LEDGER]);
}

/* A cursor cannot point into a place, so this takes all of its items. */
static int pass_place(struct timeline *t, json_t *page, struct source *from)
{
    int code = STRATA_OK;
    struct item origin = {0};
    for (uint64_t place = place_of(from); from->count > 0 && place_of(from) == place; pop(from)) {
        const struct item *item = &from->items[from->count - 1];
        if (code == STRATA_OK && fits(t, item))
            code = item->is_received ? wait_for_time(&t->waiting, *item)
                                     : pass_entry(t, page, item->entry);
        if (t->q->task != NULL && has(item->entry, "task", t->q->task) &&
            has(item->entry, "action", "added"))
            origin = *item;
    }
    if (origin.place != 0)
        end_at_origin(t, origin);
    return code;
}

static struct cursor cursor_at_sources(const struct timeline *t)
{
    return (struct cursor){
        .places = {place_of(&t->sources[RECORDS]), place_of(&t->sources[LEDGER])}};
}

/* Collects a page, the newest entry first. */
static int collect(struct timeline *t, json_t *page, bool *more)
{
    for (;;) {
        struct source *from;
        int code = newest_source(t, &from);
        if (code != STRATA_OK)
            return code;

        bool none_waits = t->waiting.first == t->waiting.end;
        if (none_waits)
            t->older = cursor_at_sources(t);
        if (none_waits && from == NULL)
            return STRATA_OK;

        *more = t->q->limit != 0 && json_array_size(page) >= t->q->limit;
        if (*more)
            return STRATA_OK;

        code = is_due(&t->waiting, from) ? pass_waiting(t, page) : pass_place(t, page, from);
        if (code != STRATA_OK)
            return code;
    }
}

/* --- a page ----------------------------------------------------------------------------------- */

/* NULL leaves *out as it is. */
static bool parse_cursor(const char *text, struct cursor *out)
{
    if (text == NULL)
        return true;

    struct st_str rest = st_str_of(text);
    if (!st_take_decimal(&rest, UINT64_MAX, &out->places[RECORDS]) || !st_take_text(&rest, "_") ||
        !st_take_decimal(&rest, UINT64_MAX, &out->places[LEDGER]))
        return false;
    if (st_take_text(&rest, "_") && !st_take_decimal(&rest, UINT64_MAX, &out->skipped))
        return false;
    return rest.n == 0;
}

bool out_timeline_is_cursor(const char *text)
{
    return text != NULL && parse_cursor(text, &(struct cursor){0});
}

static json_t *cursor_json(struct cursor at)
{
    if (at.skipped == 0)
        return json_sprintf("%" PRIu64 "_%" PRIu64, at.places[RECORDS], at.places[LEDGER]);
    return json_sprintf("%" PRIu64 "_%" PRIu64 "_%" PRIu64, at.places[RECORDS], at.places[LEDGER],
                        at.skipped);
}

static int begin(struct timeline *t)
{
    struct cursor before = {.places = {UINT64_MAX, UINT64_MAX}}, after = {0};
    uint64_t end[SOURCES] = {0};
    strata_coordinator ledger = {0};
    if (!parse_cursor(t->q->before, &before) || !parse_cursor(t->q->after, &after))
        return STRATA_USAGE;
    int code = strata_coordinator_get(t->s, &ledger);
    uint64_t dropped = 0;
    if (code == STRATA_OK)
        code = strata_commands_dropped(t->s, &dropped);
    after.places[LEDGER] = MAX(after.places[LEDGER], dropped);
    if (code == STRATA_OK || code == STRATA_UNAVAILABLE) /* a copy without a ledger */
        code = strata_events_end(t->s, &end[RECORDS]);
    end[LEDGER] = ledger.position;
    for (int i = 0; i < SOURCES; i++)
        t->sources[i] =
            (struct source){after.places[i], MIN(before.places[i], end[i]), .later_ms = UINT64_MAX};
    t->to_skip = before.skipped;
    return code;
}

static int note_key(void *keys, const strata_operation *o)
{
    return json_object_set_new(keys, o->key, json_true()) == 0 ? STRATA_OK : STRATA_NO_MEMORY;
}

static int note_place(void *arg, const strata_event *e)
{
    struct timeline *t = arg;
    if (!st_grow(&t->places, &t->place_cap, t->place_count + 1, sizeof *t->places))
        return STRATA_NO_MEMORY;
    t->places[t->place_count++] = (struct event_place){e->cursor, is_own(t, e)};
    return STRATA_OK;
}

static int find_task(struct timeline *t, const char **id)
{
    strata_task task;
    int code = strata_task_get(t->s, *id, &task);
    if (code != STRATA_OK)
        return code;
    (void)snprintf(t->task_id, sizeof t->task_id, "%s", task.id);
    *id = t->task_id;

    char entity[STRATA_TASK_SIZE + 1];
    (void)snprintf(entity, sizeof entity, "#%s", t->task_id);
    code = strata_history(t->s, entity, NULL, 0, note_place, t);
    if (code != STRATA_OK)
        return code;

    t->task_keys = json_object();
    code = strata_op_each_of_task(t->s, *id, note_key, t->task_keys);
    return code == STRATA_UNAVAILABLE ? STRATA_OK : code;
}

static json_t *reversed(const json_t *list)
{
    json_t *out = json_array();
    for (size_t i = json_array_size(list); i-- > 0;)
        out = out_json_append(out, json_incref(json_array_get(list, i)));
    return out;
}

int out_timeline(strata *s, const struct out_timeline_query *query, json_t **out)
{
    struct out_timeline_query q = *query;
    struct timeline t = {.s = s, .q = &q, .oldest_ms = q.since_ms};
    (void)snprintf(t.own, sizeof t.own, "%s", st_own_replica_id(s));
    bool more = false;
    int code = q.task != NULL ? find_task(&t, &q.task) : STRATA_OK;
    if (code == STRATA_OK)
        code = begin(&t);
    if (code == STRATA_OK)
        code = st_git_users_read(s, &t.names.users);
    t.names.has_peers = st_workspace_has_peers(s);
    json_auto_t *page = json_array(), *next = cursor_json(cursor_at_sources(&t));
    if (code == STRATA_OK)
        code = collect(&t, page, &more);
    *out = code != STRATA_OK ? NULL
                             : json_pack("{s:o,s:b,s:o,s:O}", "entries", reversed(page), "more",
                                         more, "older", cursor_json(t.older), "next", next);
    json_decref(t.task_keys);
    free(t.places);
    for (size_t i = t.waiting.first; i < t.waiting.end; i++)
        json_decref(t.waiting.items[i].entry);
    free(t.waiting.items);
    st_git_users_release(&t.names.users);
    task_events_end(&t.task);
    for (int i = 0; i < SOURCES; i++) {
        end_source(&t.sources[i]);
        free(t.sources[i].items);
    }
    return code == STRATA_OK && *out == NULL ? STRATA_NO_MEMORY : code;
}
