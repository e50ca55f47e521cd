/*
 * landing_queue_order.c - keeps the lists of landing_queue_order.h as notes of the index (engine/store/index/index_notes.h).
 *
 * The rows, each after ST_NOTES_OF_LANDING; an ID is as in engine/causal/task.h:
 *   'n'                          varints: the entry up to which the lists hold, the length of the queue
 *   'q' priority, u64 time, ID   the queue
 *   't' ID                       the key of that task in the queue
 *   's' ID                       the task has skipped its landing
 *
 * An update reads the history behind that entry, and judges again each task that it can have changed.
 * So it does not matter which program wrote a record, or applied it to the index.
 */
#include "api/landing/landing_queue_order.h"

#include "api/landing/landing_rule_parts.h"
#include "base/os/trace.h"
#include "base/util/hash_map.h"
#include "engine/core/state_rows.h"
#include "engine/store/index/index_notes.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#define PROGRESS ST_NOTES_OF_LANDING "n"
#define QUEUE    ST_NOTES_OF_LANDING "q"
#define PLACES   ST_NOTES_OF_LANDING "t"
#define SKIPPED  ST_NOTES_OF_LANDING "s"

/* Judging a task costs about as much as reading so many entries of the history. */
#define ENTRIES_PER_TASK 8
/* So few entries cost little, even if there are no tasks. */
#define ENTRIES_FEW 256

struct list_progress {
    uint64_t entry; /* 0: there are no lists yet */
    uint64_t queued;
};

/* How far the effect of an operation on a task goes. */
enum list_reach {
    REACH_TASK = 1,   /* the task and its twins */
    REACH_PARTS = 2,  /* also all that is below it */
    REACH_SERIES = 4, /* also its occurrences, with their parts */
};

struct list_update {
    strata *s;
    const struct st_kv *kv;
    struct list_progress progress;
    bool judges_all;
    struct st_arena names;
    struct st_map reaches; /* by entity */
    const char **touched;  /* each entity of that map */
    size_t touched_count, touched_cap;
    struct st_buf key, place;
};

static void update_release(struct list_update *u)
{
    st_arena_reset(&u->names);
    (void)st_map_release(&u->reaches);
    free(u->touched);
    st_buf_release(&u->key);
    st_buf_release(&u->place);
}

/* --- rows ------------------------------------------------------------------------------------- */

static uint64_t last_entry(strata *s)
{
    return st_entry_of_cursor(st_index_base(s->index), st_index_cursor(s->index));
}

static enum st_code progress_read(strata *s, struct list_progress *out)
{
    const struct st_kv *kv = st_index_kv(s->index);
    struct st_str row;
    *out = (struct list_progress){0};

    enum st_code code = kv->get(kv->ctx, ST_STR(PROGRESS), &row);
    if (code != ST_OK)
        return code == ST_NOT_FOUND ? ST_OK : code;

    bool is_whole = st_take_varint(&row, &out->entry) && st_take_varint(&row, &out->queued);
    return is_whole ? ST_OK : ST_DAMAGED;
}

static enum st_code progress_write(struct list_update *u)
{
    st_buf_reset(&u->key);
    st_buf_add_varint(&u->key, last_entry(u->s));
    st_buf_add_varint(&u->key, u->progress.queued);
    if (u->key.failed)
        return ST_NO_MEMORY;
    return u->kv->put(u->kv->ctx, ST_STR(PROGRESS), st_buf_str(&u->key));
}

static void add_id(struct st_buf *out, const char *entity)
{
    struct st_task_id id;
    (void)st_task_id_parse(st_str_of(entity), &id);
    st_row_add_u64(out, id.number);
    st_row_add_name(out, id.suffix);
}

static void add_queue_key(struct st_buf *out, uint8_t priority, uint64_t since_ms,
                          const char *entity)
{
    st_buf_add_text(out, QUEUE);
    st_buf_add_char(out, (char)priority);
    st_row_add_u64(out, since_ms);
    add_id(out, entity);
}

/* Sets u->key. False: out of memory. */
static bool make_key(struct list_update *u, const char *list, const char *entity)
{
    st_buf_reset(&u->key);
    st_buf_add_text(&u->key, list);
    add_id(&u->key, entity);
    return !u->key.failed;
}

/* --- judging one task ------------------------------------------------------------------------- */

/* u->key is the task's row in PLACES. */
static enum st_code leave_queue(struct list_update *u, struct st_str place)
{
    ST_AUTO(st_buf_release) struct st_buf copy = st_buf_new();
    st_buf_add_str(&copy, place);
    if (copy.failed)
        return ST_NO_MEMORY;

    u->progress.queued--;
    enum st_code code = u->kv->del(u->kv->ctx, st_buf_str(&copy));
    return code == ST_OK ? u->kv->del(u->kv->ctx, st_buf_str(&u->key)) : code;
}

static enum st_code enter_queue(struct list_update *u)
{
    u->progress.queued++;
    enum st_code code = u->kv->put(u->kv->ctx, st_buf_str(&u->place), ST_STR(""));
    if (code != ST_OK)
        return code;
    return u->kv->put(u->kv->ctx, st_buf_str(&u->key), st_buf_str(&u->place));
}

/* Sets u->place to the key that the task should have in the queue; empty: none. */
static enum st_code find_place(struct list_update *u, const char *entity)
{
    st_buf_reset(&u->place);

    struct st_task t;
    enum st_code code = st_task_summary(u->s, entity, &t);
    if (code != ST_OK || !st_task_counts(&t))
        return code == ST_NOT_FOUND ? ST_OK : code;

    struct st_item marker;
    code = st_landing_marker(u->s, entity, &t, &marker);
    if (code != ST_OK)
        return code == ST_NOT_FOUND ? ST_OK : code;

    add_queue_key(&u->place, t.priority, marker.time.ms, entity);
    return u->place.failed ? ST_NO_MEMORY : ST_OK;
}

static enum st_code judge_place(struct list_update *u, const char *entity)
{
    enum st_code code = find_place(u, entity);
    if (code != ST_OK)
        return code;
    if (!make_key(u, PLACES, entity))
        return ST_NO_MEMORY;

    struct st_str before;
    code = u->kv->get(u->kv->ctx, st_buf_str(&u->key), &before);
    if (code == ST_OK && st_str_equal(before, st_buf_str(&u->place)))
        return ST_OK;

    if (code == ST_OK)
        code = leave_queue(u, before);
    else if (code == ST_NOT_FOUND)
        code = ST_OK;
    return code == ST_OK && u->place.n > 0 ? enter_queue(u) : code;
}

static enum st_code judge_skipping(struct list_update *u, const char *entity)
{
    uint64_t done_ms;
    enum st_code code = st_landing_find_skipped(u->s, entity, &done_ms);
    if (code != ST_OK && code != ST_NOT_FOUND)
        return code;
    if (!make_key(u, SKIPPED, entity))
        return ST_NO_MEMORY;

    if (done_ms == 0)
        return u->kv->del(u->kv->ctx, st_buf_str(&u->key));
    return u->kv->put(u->kv->ctx, st_buf_str(&u->key), ST_STR(""));
}

static enum st_code judge(struct list_update *u, const char *entity)
{
    enum st_code code = judge_place(u, entity);
    if (code == ST_OK)
        code = judge_skipping(u, entity);
    return code == ST_OK ? st_index_notes_spill(u->s->index) : code;
}

/* Judges the tasks in some rows of engine/causal/task.h; see st_task_list_next(). */
static enum st_code judge_listed(struct list_update *u,
                                 void (*list)(struct st_buf *, struct st_str), const char *name)
{
    char entity[ST_NUMBERED_SIZE + 1] = "";
    enum st_code code = st_task_list_next(u->s, list, name, entity);
    while (code == ST_OK) {
        code = judge(u, entity);
        if (code == ST_OK)
            code = st_task_list_next(u->s, list, name, entity);
    }
    return code == ST_NOT_FOUND ? ST_OK : code;
}

/* --- which tasks the history has touched ------------------------------------------------------ */

/* Each entity is listed once for each reach, so a cycle of parents ends. */
static enum st_code touch(struct list_update *u, struct st_str entity, enum list_reach reach)
{
    size_t known = st_map_get(&u->reaches, 0, entity);
    if ((known & reach) == reach)
        return ST_OK;

    const char *name = st_arena_text(&u->names, entity);
    size_t count = u->touched_count + 1;
    if (name == NULL || !st_grow(&u->touched, &u->touched_cap, count, sizeof *u->touched))
        return ST_NO_MEMORY;

    *st_map_at(&u->reaches, 0, st_str_of(name)) = known | reach;
    u->touched[u->touched_count++] = name;
    return u->reaches.failed ? ST_NO_MEMORY : ST_OK;
}

/* The attribute is a halt, or the part of a rule with its scope (landing_rule_parts.h). */
static enum st_code note_rule(struct list_update *u, struct st_str attribute)
{
    struct st_str scope = attribute;
    struct st_str part = st_take_until(&scope, ' ');
    bool binds = st_str_equal(part, st_str_of(st_landing_part_names[ST_LAND_TARGET])) ||
                 st_str_equal(part, st_str_of(st_landing_part_names[ST_LAND_CHECK]));
    if (!binds)
        return ST_OK;

    struct st_task_id id;
    if (st_task_id_parse(scope, &id))
        return touch(u, scope, REACH_PARTS | REACH_SERIES);

    u->judges_all = true;
    return ST_OK;
}

static enum st_code note_operation(struct list_update *u, const struct st_op *op, bool is_first)
{
    if (st_str_equal(op->entity, ST_STR(ST_LANDING_ENTITY)))
        return note_rule(u, op->attribute);

    struct st_task_id id;
    if (!st_task_id_parse(op->entity, &id))
        return ST_OK;

    /* Nothing says any more which tasks were its twins under the earlier key. */
    enum st_field_id field = st_task_field_of(op->attribute);
    if (field == ST_TASK_FIELD_KEY && !is_first)
        u->judges_all = true;

    bool moves_parts = field == ST_TASK_FIELD_PARENT || field == ST_TASK_FIELD_GROUP;
    return touch(u, op->entity, moves_parts ? REACH_PARTS : REACH_TASK);
}

static enum st_code read_history(struct list_update *u)
{
    struct st_index *index = u->s->index;
    uint64_t last = last_entry(u->s);
    enum st_code code = ST_OK;

    for (uint64_t n = u->progress.entry + 1; n <= last && code == ST_OK && !u->judges_all; n++) {
        struct st_index_entry entry;
        struct st_record record;
        bool is_read = st_index_entry(index, n, &entry) == ST_OK &&
                       st_index_record(index, &entry, &record) == ST_OK;

        if (is_read)
            code = note_operation(u, &record.ops[entry.op], entry.previous == 0);
        else
            u->judges_all = true; /* the rows of the tasks can tell without the log */
    }
    return code;
}

/* --- which further tasks that concerns -------------------------------------------------------- */

/* A task that is folded into a twin is not in the queue. */
static enum st_code judge_with_twins(struct list_update *u, const char *entity)
{
    struct st_task t;
    enum st_code code = st_task_summary(u->s, entity, &t);
    if (code != ST_OK)
        return code == ST_NOT_FOUND ? ST_OK : code;

    char key[ST_NAME_SIZE_MAX + 1];
    snprintf(key, sizeof key, "%.*s", (int)t.key.n, t.key.p);

    bool may_have_twins = key[0] != '\0' && (t.twin.shares_key || !t.is_task);
    code = judge(u, entity);
    return code == ST_OK && may_have_twins ? judge_listed(u, st_task_key_keyed, key) : code;
}

static enum st_code touch_parts(struct list_update *u, const char *group)
{
    char part[ST_NUMBERED_SIZE + 1] = "";
    enum st_code code = st_task_list_next(u->s, st_task_key_parts, group, part);
    while (code == ST_OK) {
        code = touch(u, st_str_of(part), REACH_PARTS);
        if (code == ST_OK)
            code = st_task_list_next(u->s, st_task_key_parts, group, part);
    }
    return code == ST_NOT_FOUND ? ST_OK : code;
}

/* An occurrence has the number of the task that recurs, and a suffix. */
static enum st_code touch_series(struct list_update *u, const char *entity)
{
    struct st_task_id source, id;
    (void)st_task_id_parse(st_str_of(entity), &source);

    char other[ST_NUMBERED_SIZE + 1];
    st_task_id_text((struct st_task_id){source.number, ST_STR("")}, other);

    enum st_code code = st_task_list_next(u->s, st_buf_add_str, "qt", other);
    while (code == ST_OK && st_task_id_parse(st_str_of(other), &id) && id.number == source.number) {
        code = touch(u, st_str_of(other), REACH_PARTS);
        if (code == ST_OK)
            code = st_task_list_next(u->s, st_buf_add_str, "qt", other);
    }
    return code == ST_NOT_FOUND ? ST_OK : code;
}

/* The list grows meanwhile. */
static enum st_code judge_touched(struct list_update *u)
{
    enum st_code code = ST_OK;
    for (size_t i = 0; i < u->touched_count && code == ST_OK; i++) {
        const char *entity = u->touched[i];
        size_t reach = st_map_get(&u->reaches, 0, st_str_of(entity));

        code = judge_with_twins(u, entity);
        if (code == ST_OK && (reach & REACH_PARTS) != 0)
            code = touch_parts(u, entity);
        if (code == ST_OK && (reach & REACH_SERIES) != 0)
            code = touch_series(u, entity);
    }
    return code;
}

/* --- an update -------------------------------------------------------------------------------- */

static enum st_code update_lists(void *handle)
{
    strata *s = handle;
    ST_AUTO(update_release)
    struct list_update u = {
        .s = s, .kv = st_index_kv(s->index), .key = st_buf_new(), .place = st_buf_new()};

    enum st_code code = progress_read(s, &u.progress);
    if (code != ST_OK || u.progress.entry == last_entry(s))
        return code;

    struct st_task_totals totals;
    code = st_task_totals_read(u.kv, &totals);
    if (code != ST_OK)
        return code;

    uint64_t news = last_entry(s) - u.progress.entry;
    u.judges_all = u.progress.entry == 0 || news > ENTRIES_FEW + ENTRIES_PER_TASK * totals.tasks;
    code = read_history(&u);
    if (code != ST_OK)
        return code;

    ST_TRACE("landing: the lists lack %" PRIu64 " entries; judging %s", news,
             u.judges_all ? "all tasks" : "the tasks that these concern");
    code = u.judges_all ? judge_listed(&u, st_buf_add_str, "qt") : judge_touched(&u);
    return code == ST_OK ? progress_write(&u) : code;
}

static enum st_code read_current(strata *s, struct list_progress *progress)
{
    enum st_code code = progress_read(s, progress);
    if (code != ST_OK || progress->entry == last_entry(s))
        return code;

    code = st_index_notes_update(s->index, update_lists, s);
    return code == ST_OK ? progress_read(s, progress) : code;
}

int st_landing_lists_begin(strata *s, uint64_t *queued)
{
    int result = st_lib_begin(s);
    if (result != STRATA_OK)
        return result;

    struct list_progress progress = {0};
    enum st_code code = st_landing_is_used(s) ? read_current(s, &progress) : ST_OK;
    if (code != ST_OK)
        return st_lib_end_with(s, code);

    if (queued != NULL)
        *queued = progress.queued;
    return STRATA_OK;
}

/* --- reading the lists ------------------------------------------------------------------------ */

static enum st_code take_place(void *cursor, struct st_str key, struct st_str value)
{
    struct st_landing_cursor *at = cursor;
    struct st_task_id id;
    unsigned priority;
    (void)value;

    bool is_whole = st_take_text(&key, QUEUE) &&
                    st_row_take_byte(&key, ST_PRIORITY_MAX, &priority) &&
                    st_row_take_u64(&key, &at->since_ms) && st_task_id_take(key, 0, &id);
    if (!is_whole)
        return ST_DAMAGED;

    at->priority = (uint8_t)priority;
    st_task_id_text(id, at->entity);
    return ST_SCAN_STOP;
}

enum st_code st_landing_next_queued(strata *s, struct st_landing_cursor *at)
{
    ST_AUTO(st_buf_release) struct st_buf after = st_buf_new();
    if (at->entity[0] != '\0')
        add_queue_key(&after, at->priority, at->since_ms, at->entity);
    if (after.failed)
        return ST_NO_MEMORY;

    const struct st_kv *kv = st_index_kv(s->index);
    at->entity[0] = '\0';
    enum st_code code = kv->scan(kv->ctx, ST_STR(QUEUE), st_buf_str(&after), take_place, at);
    return code == ST_OK && at->entity[0] == '\0' ? ST_NOT_FOUND : code;
}

enum st_code st_landing_next_skipped(strata *s, char entity[ST_NUMBERED_SIZE + 1])
{
    return st_task_list_next(s, st_buf_add_str, SKIPPED, entity);
}
