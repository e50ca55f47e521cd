/* events.c - all operations, in the order in which this copy applied them. */
#include "api/facts/archived_history.h"

#include "api/handle/ephemeral_writing.h"
#include "api/internal/attention.h"
#include "api/internal/file_history.h"
#include "api/internal/remote_ledger.h"
#include "engine/eventual/save_header.h"

#include <sys/param.h>

/* The search for the other copies of an outcome ends after so many of earlier outcomes. */
#define OLDER_COPIES_MAX 8

/* A record that copies an outcome from the ledger also repeats the last checkpoint and state. */
static enum st_code note_repeat(strata *s, const struct st_index_entry *entry, strata_event *e)
{
    struct st_past_op before;
    if (e->first || e->kind != STRATA_SET ||
        strata_entity_kind(e->entity) != STRATA_ENTITY_NUMBERED ||
        (strcmp(e->attribute, "state") != 0 && strcmp(e->attribute, "checkpoint") != 0))
        return ST_OK;
    enum st_code code = st_history_read(s, entry->previous, &before);
    e->repeats |= code == ST_OK && before.entry.writer.replica == entry->writer.replica &&
                  st_str_equal(before.record.ops[before.entry.op].value, st_str_of(e->value));
    return code;
}

/* The position in the ledger that a record copies (api/tasks/task_ledger_to_log.c); 0: none. */
static uint64_t copied_position(const struct st_record *r)
{
    bool is_copy = st_str_equal(r->ops[0].attribute, ST_STR("copied")) &&
                   st_entity_kind(r->ops[0].entity) == ST_ENTITY_NUMBERED;
    struct st_str value = r->ops[0].value;
    uint64_t position;
    return is_copy && st_take_digits(&value, UINT64_MAX / 10, &position) ? position : 0;
}

static void name_origin(strata *s, const struct st_record *copy, strata_event *e)
{
    struct st_str machine = copy->ops[0].value;
    (void)st_take_until(&machine, ' ');
    const char *name = machine.n > 0 ? st_arena_text(&s->arena, machine) : NULL;
    e->replica = name != NULL ? name : st_lib_author_name(s, copy);
}

/* Reads the next copy of that position up to a time, going back from past->entry.previous. */
static bool next_copy(strata *s, uint64_t position, uint64_t to_ms, struct st_past_op *past)
{
    /* Copies of one position arrive close together, but an older one may come between them. */
    for (int older = 0; older < OLDER_COPIES_MAX;
         older += copied_position(&past->record) < position) {
        if (st_history_between(s, past->entry.previous, 0, to_ms, past) != ST_OK ||
            past->number == 0)
            return false;
        if (copied_position(&past->record) == position)
            return true;
    }
    return false;
}

/* Of the copies of one outcome, only the first to arrive is news. A copy by 0.9.0 does not name its
 * origin, so the earliest one tells that. */
static void merge_copies(strata *s, const struct st_past_op *past, strata_event *e)
{
    uint64_t position = copied_position(&past->record);
    if (position == 0)
        return;

    name_origin(s, &past->record, e);
    struct st_past_op other;
    if (past->number == 0 || st_history_read(s, past->number - past->entry.op, &other) != ST_OK)
        return;
    e->repeats = next_copy(s, position, UINT64_MAX, &other);

    if (st_history_newest(s, st_str_of(e->entity), ST_STR("copied"), &other.entry.previous) !=
        ST_OK)
        return;
    for (uint64_t ms = e->time_ms; next_copy(s, position, ms - 1, &other);
         ms = other.record.time.ms)
        name_origin(s, &other.record, e);
}

/* Reads the operation after *cursor. ST_NOT_FOUND: it has moved the cursor over a gap instead. */
static enum st_code read_next(strata *s, uint64_t *cursor, struct st_past_op *past)
{
    struct st_index_base base = st_index_base(s->index);
    return *cursor < base.events ? st_archived_next(s, cursor, past)
                                 : st_history_read(s, st_entry_of_cursor(base, *cursor + 1), past);
}

static enum st_code event_of(strata *s, const struct st_past_op *past, bool merges_copies,
                             strata_event *e)
{
    st_arena_reset(&s->arena);
    enum st_code code = st_history_event(s, past, e);
    if (code == ST_OK && merges_copies)
        merge_copies(s, past, e);
    return code == ST_OK && past->number > 0 ? note_repeat(s, &past->entry, e) : code;
}

struct visited_event {
    strata_event event; /* comes first, so that a pointer to it leads here */
    struct st_save_header save;
    bool is_undo;
};

bool st_event_is_undo(const strata_event *e)
{
    return ((const struct visited_event *)e)->is_undo;
}

const char *st_event_presumed_writer(const strata_event *e)
{
    return ((const struct visited_event *)e)->save.presumed_writer;
}

/* The details of a save have cursors, but are no events. So they count for `last`, but not for `limit`. */
static int visit_events(strata *s, uint64_t *next, uint64_t last, size_t limit, bool merges_copies,
                        int (*visit)(void *arg, const strata_event *e), void *arg)
{
    int code = st_lib_begin(s), result = 0;
    if (code != STRATA_OK)
        return code;

    uint64_t end = MIN(last, st_index_cursor(s->index)), uncounted = *next;
    enum st_code got = *next < st_index_base(s->index).events ? st_archived_begin(s) : ST_OK;
    while (got == ST_OK && result == 0 && *next < end &&
           (limit == 0 || *next - uncounted < limit)) {
        struct st_past_op past;
        struct visited_event e = {0};
        got = read_next(s, next, &past);
        if (got != ST_OK) {
            got = got == ST_NOT_FOUND ? ST_OK : got;
            continue;
        }

        bool is_event = !st_op_is_save_detail(&past.record, past.entry.op);
        size_t following = past.entry.op + 1;
        bool precedes_header =
            following < past.record.op_count && past.record.ops[following].kind == ST_OP_SAVE;
        struct st_save_header header;
        (void)st_save_header_read(&past.record, &header);
        e.is_undo = (header.flags & ST_SAVE_UNDO) != 0;
        if (past.record.ops[past.entry.op].kind == ST_OP_EDIT)
            e.save = header;
        if (is_event)
            got = event_of(s, &past, merges_copies, &e.event);
        if (got != ST_OK)
            break;

        *next += 1U + precedes_header;
        uncounted += (unsigned)!is_event + precedes_header;
        if (is_event)
            result = visit(arg, &e.event);
    }
    return st_lib_end_visit(s, got, result);
}

int strata_events(strata *s, uint64_t after, size_t limit, uint64_t *next,
                  int (*visit)(void *arg, const strata_event *e), void *arg)
{
    ST_ENTER(s);
    *next = after;
    return visit_events(s, next, UINT64_MAX, limit, false, visit, arg);
}

/* This is for people, so it merges the copies of an outcome. */
int st_events_between(strata *s, uint64_t after, uint64_t last,
                      int (*visit)(void *arg, const strata_event *e), void *arg)
{
    ST_ENTER(s);
    return visit_events(s, &after, last, 0, true, visit, arg);
}

int st_recent_history(strata *s, const char *entity, const char *attribute,
                      int (*visit)(void *arg, const strata_event *e), void *arg)
{
    ST_ENTER(s);
    int code = st_lib_begin(s), result = 0;
    if (code != STRATA_OK)
        return code;

    struct st_past_op past;
    enum st_code got =
        st_history_newest(s, st_str_of(entity), st_str_of(attribute), &past.entry.previous);
    while (got == ST_OK && result == 0 && past.entry.previous != 0) {
        strata_event e;
        got = st_history_read(s, past.entry.previous, &past);
        if (got == ST_OK)
            got = st_history_event(s, &past, &e);
        if (got == ST_OK)
            result = visit(arg, &e);
    }
    return st_lib_end_visit(s, got, result);
}

int strata_events_end(strata *s, uint64_t *cursor)
{
    ST_ENTER(s);
    struct st_index_totals totals;
    int code = st_lib_totals(s, &totals);
    if (code == STRATA_OK)
        *cursor = st_cursor_of_entry(totals.base, totals.entries);
    return code;
}

const char *st_own_replica_id(const strata *s)
{
    return s->replica_id;
}
