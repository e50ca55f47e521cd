/*
 * timeline.c - merges the log and the ledger, from the newest entry back.
 *
 * Each source is read in windows, so a page costs the same however long the history is. Each keeps
 * its own order, and the time decides between the two. A record of another copy stands where it
 * arrived. A cursor is "EVENT_POSITION": one place in each source.
 */
#include "actions/output/timeline.h"

#include "actions/output/escapes_and_times.h"
#include "actions/output/timeline_bookkeeping.h"
#include "actions/output/timeline_entry.h"
#include "api/internal/file_history.h"
#include "base/util/alloc.h"
#include "engine/strong/rules/glob.h"

#include <inttypes.h>
#include <stdlib.h>
#include <sys/param.h>

/* Places that one read covers: enough for a default page. */
#define WINDOW 256

enum { RECORDS, LEDGER, SOURCES };

struct item {
    json_t *entry; /* JSON null: nothing to tell */
    uint64_t place, time_ms;
    uint64_t arrival_ms; /* 0: a record of another copy, until set_arrivals() */
    bool is_automatic;   /* see out_event_is_automatic() */
};

struct source {
    uint64_t floor, unread; /* the places above `floor`, up to `unread`, are still to be read */
    uint64_t later_ms;      /* arrival of the oldest item that was read */
    struct item *items;     /* the newest last */
    size_t count, cap;
};

struct event_place {
    uint64_t cursor;
    bool is_own;
};

struct timeline {
    strata *s;
    const struct out_timeline_query *q;
    struct source sources[SOURCES];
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
    const char *by = t->q->by;
    if (is_wanted(e->agent, by))
        return true;

    struct st_change_origin origin = st_change_origin(e->agent, e->replica, e->id, e->time_ms);
    (void)snprintf(origin.writer, sizeof origin.writer, "%s", st_event_presumed_writer(e));
    const char *user = st_git_user_of(&t->names.users, &origin);
    return user != NULL && strcmp(user, by) == 0;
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

    /* What happens by itself has no agent in its entry. */
    bool fits_agent = is_wanted(k->agent, q->by) || is_wanted(k->person, q->by) || q->by[0] == '\0';
    return fits_agent && is_wanted(k->key, q->key) && is_wanted(out_kind_of_command(k), q->kind);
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
    return push(&t->sources[RECORDS],
                (struct item){entry, e->cursor, e->time_ms, own ? e->time_ms : 0, is_automatic});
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
    return push(from, (struct item){entry, k->position, k->time_ms, k->time_ms, false});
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
        if (from->count > 0 && from->items[from->count - 1].arrival_ms < t->q->since_ms)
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

    bool is_by_author = has(e, "agent", q->by) || (q->by[0] != '\0' && has(e, "author", q->by));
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

/* Collects a page, the newest entry first. A cursor cannot point into a place, so the entries of
 * one place stay on one page. */
static int collect(struct timeline *t, json_t *page, bool *more)
{
    const struct out_timeline_query *q = t->q;
    for (;;) {
        struct source *from;
        int code = newest_source(t, &from);
        if (code != STRATA_OK || from == NULL)
            return code;
        *more = q->limit != 0 && json_array_size(page) >= q->limit;
        if (*more)
            return STRATA_OK;
        bool at_origin = false;
        for (uint64_t place = place_of(from); from->count > 0 && place_of(from) == place;
             pop(from)) {
            const struct item *item = &from->items[from->count - 1];
            if (fits(t, item) && json_array_append(page, item->entry) != 0)
                return STRATA_NO_MEMORY;
            at_origin = q->task != NULL && has(item->entry, "task", q->task) &&
                        has(item->entry, "action", "added");
        }
        if (at_origin)
            return STRATA_OK;
    }
}

/* --- a page ----------------------------------------------------------------------------------- */

static bool parse_cursor(const char *text, uint64_t places[SOURCES])
{
    for (int i = 0; text != NULL && i < SOURCES; i++) {
        size_t digits = strspn(text, "0123456789");
        if (digits == 0 || text[digits] != (i == RECORDS ? '_' : '\0'))
            return false;
        places[i] = strtoull(text, NULL, 10);
        text += digits + 1;
    }
    return true;
}

bool out_timeline_is_cursor(const char *text)
{
    uint64_t places[SOURCES];
    return text != NULL && parse_cursor(text, places);
}

static json_t *cursor_of(const struct timeline *t)
{
    return json_sprintf("%" PRIu64 "_%" PRIu64, place_of(&t->sources[RECORDS]),
                        place_of(&t->sources[LEDGER]));
}

static int begin(struct timeline *t)
{
    uint64_t before[SOURCES] = {UINT64_MAX, UINT64_MAX}, after[SOURCES] = {0}, end[SOURCES] = {0};
    strata_coordinator ledger = {0};
    if (!parse_cursor(t->q->before, before) || !parse_cursor(t->q->after, after))
        return STRATA_USAGE;
    int code = strata_coordinator_get(t->s, &ledger);
    uint64_t dropped = 0;
    if (code == STRATA_OK)
        code = strata_commands_dropped(t->s, &dropped);
    after[LEDGER] = MAX(after[LEDGER], dropped);
    if (code == STRATA_OK || code == STRATA_UNAVAILABLE) /* a copy without a ledger */
        code = strata_events_end(t->s, &end[RECORDS]);
    end[LEDGER] = ledger.position;
    for (int i = 0; i < SOURCES; i++)
        t->sources[i] = (struct source){after[i], MIN(before[i], end[i]), .later_ms = UINT64_MAX};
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
    struct timeline t = {.s = s, .q = &q};
    (void)snprintf(t.own, sizeof t.own, "%s", st_own_replica_id(s));
    bool more = false;
    int code = q.task != NULL ? find_task(&t, &q.task) : STRATA_OK;
    if (code == STRATA_OK)
        code = begin(&t);
    if (code == STRATA_OK)
        code = st_git_users_read(s, &t.names.users);
    t.names.has_peers = st_workspace_has_peers(s);
    json_auto_t *page = json_array(), *next = cursor_of(&t);
    if (code == STRATA_OK)
        code = collect(&t, page, &more);
    *out = code != STRATA_OK ? NULL
                             : json_pack("{s:o,s:b,s:o,s:O}", "entries", reversed(page), "more",
                                         more, "older", cursor_of(&t), "next", next);
    json_decref(t.task_keys);
    free(t.places);
    st_git_users_release(&t.names.users);
    task_events_end(&t.task);
    for (int i = 0; i < SOURCES; i++) {
        end_source(&t.sources[i]);
        free(t.sources[i].items);
    }
    return code == STRATA_OK && *out == NULL ? STRATA_NO_MEMORY : code;
}
