/*
 * task.c - names of tasks and messages, and the bytes of their rows (task.h).
 *
 * Values (v: varint, bytes: v length and that many bytes):
 *   summary  byte state, byte priority, v flags, v numbers, bytes texts; see the tables below
 *            if it shares its key, also: byte flags, byte state of the lead, v numbers, bytes lead
 *   totals   v tasks, v unfinished, v ready, v messages, v waiting, v deferred, v failed, v
 *            cancelled
 */
#include "engine/causal/task.h"

#include "engine/causal/task_fields.h"
#include "engine/core/state_internal.h"

#include "base/pure/rfc3339.h"
#include "engine/core/record_internal.h"

/* --- names ------------------------------------------------------------------------------------ */

bool st_task_id_parse(struct st_str entity, struct st_task_id *out)
{
    *out = (struct st_task_id){.suffix = {"", 0}};
    if (!st_take_text(&entity, "#") || !st_take_decimal(&entity, ST_NUMBER_MAX, &out->number) ||
        out->number == 0)
        return false;
    if (!st_take_text(&entity, "@"))
        return entity.n == 0;
    out->suffix = entity;
    return entity.n > 0 && entity.n <= ST_SUFFIX_SIZE_MAX && st_agent_chars(entity);
}

void st_task_id_add(struct st_buf *out, struct st_task_id id)
{
    st_number_name(out, id.number, id.suffix);
}

/* --- times ------------------------------------------------------------------------------------ */

bool st_time_parse(struct st_str text, uint64_t *ms)
{
    struct st_rfc3339 t;
    if (!st_rfc3339_read(text, &t) || !st_rfc3339_is_in_range(&t, 23) || t.date.year < 1970)
        return false;

    bool has_usual_fraction = t.fraction_size == 0 || t.fraction_size == strlen(".123");
    if (t.separator != 'T' || !t.has_seconds || !has_usual_fraction ||
        !st_str_equal(t.zone, ST_STR("Z")))
        return false;
    *ms = (uint64_t)st_rfc3339_ms(&t);
    return true;
}

/* --- keys ------------------------------------------------------------------------------------- */

static void add_id(struct st_buf *out, struct st_task_id id)
{
    st_row_add_u64(out, id.number);
    st_row_add_name(out, id.suffix);
}

void st_task_key(struct st_buf *out, struct st_task_id id)
{
    st_buf_add_text(out, "qt");
    add_id(out, id);
}

void st_task_key_ready(struct st_buf *out, char list, struct st_str channel, struct st_str agent)
{
    st_buf_add_char(out, 'q');
    st_buf_add_char(out, list);
    st_row_add_name(out, channel);
    st_row_add_name(out, agent);
}

void st_task_key_dependents(struct st_buf *out, struct st_str target)
{
    st_buf_add_text(out, "qv");
    st_row_add_name(out, target);
}

void st_task_key_dependent(struct st_buf *out, struct st_str target, struct st_task_id id)
{
    st_task_key_dependents(out, target);
    add_id(out, id);
}

void st_task_key_keyed(struct st_buf *out, struct st_str key)
{
    st_buf_add_text(out, "qk");
    st_row_add_name(out, key);
}

void st_task_key_inbox(struct st_buf *out, struct st_str agent)
{
    st_buf_add_text(out, "qi");
    st_row_add_name(out, agent);
}

void st_task_key_inbox_count(struct st_buf *out, struct st_str agent)
{
    st_buf_add_text(out, "qI");
    st_row_add_name(out, agent);
}

void st_task_key_parts(struct st_buf *out, struct st_str parent)
{
    st_buf_add_text(out, "qp");
    st_row_add_name(out, parent);
}

uint64_t st_task_place(const struct st_task *t, struct st_task_id id)
{
    /* Leave room in front of task 1, and stay below ST_NUMBER_MAX. */
    const uint64_t front = UINT64_C(1) << 20, number_max = UINT64_C(1) << 35;
    if (t->place != 0)
        return t->place;
    return (front + (id.number < number_max ? id.number : number_max)) * ST_PLACE_STEP;
}

/* For the lists whose keys have only the ID. */
static bool is_in_list(char list, const struct st_task *t)
{
    if (list == 's')
        return t->twin.disputed;

    /* An agent may hold a folded task, so its attempt can still run out of time. */
    if (st_task_folded(t))
        return t->state == ST_TASK_OPEN && (list == 'h' || (list == 'c' && t->timed));

    switch (list) {
    case 'o':
        return !st_task_finished(t->state);
    case 'b':
        return t->state == ST_TASK_OPEN && st_task_waits(t) > 0;
    case 'f':
        return t->state == ST_TASK_FAILED;
    case 'a':
        return st_task_in_review(t);
    case 'l':
        return t->is_group && t->limited && !st_task_finished(t->state);
    case 'c':
        return st_task_group_due(t) || (t->timed && t->state == ST_TASK_OPEN);
    default:
        return false;
    }
}

void st_task_key_listed(struct st_buf *out, char list, const struct st_task *t,
                        struct st_task_id id)
{
    bool task = t->is_task && !t->is_message;
    if ((task && is_in_list(list, t)) || (list == 'w' && t->reported)) {
        st_buf_add_char(out, 'q');
        st_buf_add_char(out, list);
    } else if (list == (st_task_not_before(t) == 0 ? 'r' : 'D') && st_task_ready(t)) {
        st_task_key_ready(out, list, t->channel, t->agent);
        st_buf_add_char(out, (char)t->priority);
        st_row_add_u64(out, st_task_place(t, id));
        if (list == 'D')
            st_row_add_u64(out, st_task_not_before(t));
    } else if (list == 'd' && st_task_ready(t) && st_task_not_before(t) != 0) {
        st_buf_add_text(out, "qd");
        st_row_add_u64(out, st_task_not_before(t));
    } else if (list == 'k' && t->is_task && t->key.n > 0) {
        st_task_key_keyed(out, t->key);
    } else if (list == 'p' && t->parent.n > 0) {
        st_task_key_parts(out, t->parent);
    } else if (list == 'i' && st_task_in_inbox(t)) {
        st_task_key_inbox(out, t->to);
    } else {
        return;
    }
    add_id(out, id);
}

bool st_task_id_take(struct st_str key, size_t at, struct st_task_id *out)
{
    struct st_str rest = {key.p + at, key.n - at};
    return at <= key.n && st_row_take_u64(&rest, &out->number) &&
           st_row_take_name(&rest, &out->suffix) && rest.n == 0;
}

bool st_task_ready_split(struct st_str key, struct st_task_ready_key *out)
{
    bool deferred = st_take_text(&key, "qD");
    out->not_before_ms = 0;
    if (!(deferred || st_take_text(&key, "qr")) || !st_row_take_name(&key, &out->channel) ||
        !st_row_take_name(&key, &out->agent) || key.n == 0)
        return false;
    out->priority = (uint8_t)st_take_front(&key, 1).p[0];
    return st_row_take_u64(&key, &out->place) &&
           (!deferred || st_row_take_u64(&key, &out->not_before_ms)) &&
           st_task_id_take(key, 0, &out->id);
}

bool st_task_deferred_split(struct st_str key, uint64_t *not_before_ms, struct st_task_id *id)
{
    return st_take_text(&key, "qd") && st_row_take_u64(&key, not_before_ms) &&
           st_task_id_take(key, 0, id);
}

/* --- values ----------------------------------------------------------------------------------- */

/* The fields of a summary, in the order of their bits and bytes. */
#define FLAGS(t)                                                                                   \
    {                                                                                              \
        &(t)->is_task, &(t)->is_message, &(t)->acknowledged, &(t)->reported, &(t)->is_group,       \
            &(t)->complete, &(t)->limited, &(t)->timed, &(t)->submitted, &(t)->says_review,        \
            &(t)->held_up                                                                          \
    }
#define NUMBERS(t)                                                                                 \
    {                                                                                              \
        &(t)->waits, &(t)->parts, &(t)->open_parts, &(t)->place, &(t)->not_before_ms,              \
            &(t)->groups_not_before_ms                                                             \
    }
#define TEXTS(t)                                                                                   \
    {                                                                                              \
        &(t)->channel, &(t)->agent, &(t)->key, &(t)->to, &(t)->parent                              \
    }

enum { TWIN_DISPUTED = 1, TWIN_WORKED = 2, TWIN_ASIDE = 4, TWIN_FLAGS = 7 };

static void twin_encode(struct st_buf *out, const struct st_twin_summary *t)
{
    int flags = t->disputed * TWIN_DISPUTED | t->worked * TWIN_WORKED | t->aside * TWIN_ASIDE;
    st_buf_add_char(out, (char)flags);
    st_buf_add_char(out, (char)t->lead_state);
    st_buf_add_varint(out, t->waits);
    st_buf_add_varint(out, t->parts);
    st_buf_add_varint(out, t->open_parts);
    st_row_add_bytes(out, t->lead);
}

static bool twin_take(struct st_str *row, struct st_twin_summary *out)
{
    unsigned flags, state;
    if (!st_row_take_byte(row, TWIN_FLAGS, &flags) ||
        !st_row_take_byte(row, ST_TASK_CANCELLED, &state))
        return false;

    *out = (struct st_twin_summary){
        .shares_key = true,
        .disputed = (flags & TWIN_DISPUTED) != 0,
        .worked = (flags & TWIN_WORKED) != 0,
        .aside = (flags & TWIN_ASIDE) != 0,
        .lead_state = (enum st_task_state)state,
    };
    return st_take_varint(row, &out->waits) && st_take_varint(row, &out->parts) &&
           st_take_varint(row, &out->open_parts) && st_row_take_bytes(row, &out->lead);
}

void st_task_encode(struct st_buf *out, const struct st_task *t)
{
    const bool *flags[] = FLAGS(t);
    const uint64_t *numbers[] = NUMBERS(t);
    const struct st_str *texts[] = TEXTS(t);
    uint64_t bits = 0;
    for (size_t i = 0; i < sizeof flags / sizeof flags[0]; i++)
        bits |= (uint64_t)*flags[i] << i;
    st_buf_add_char(out, (char)t->state);
    st_buf_add_char(out, (char)t->priority);
    st_buf_add_varint(out, bits);
    for (size_t i = 0; i < sizeof numbers / sizeof numbers[0]; i++)
        st_buf_add_varint(out, *numbers[i]);
    for (size_t i = 0; i < sizeof texts / sizeof texts[0]; i++)
        st_row_add_bytes(out, *texts[i]);
    if (t->twin.shares_key)
        twin_encode(out, &t->twin);
}

enum st_code st_task_decode(struct st_str row, struct st_task *out)
{
    bool *flags[] = FLAGS(out);
    uint64_t *numbers[] = NUMBERS(out), bits = 0;
    struct st_str *texts[] = TEXTS(out);
    unsigned state, priority;
    if (!st_row_take_byte(&row, ST_TASK_CANCELLED, &state) ||
        !st_row_take_byte(&row, ST_PRIORITY_MAX, &priority))
        return ST_DAMAGED;
    *out = (struct st_task){.state = (enum st_task_state)state, .priority = (uint8_t)priority};
    bool valid = st_take_varint(&row, &bits);
    for (size_t i = 0; i < sizeof flags / sizeof flags[0]; i++)
        *flags[i] = (bits >> i & 1) != 0;
    for (size_t i = 0; valid && i < sizeof numbers / sizeof numbers[0]; i++)
        valid = st_take_varint(&row, numbers[i]);
    for (size_t i = 0; valid && i < sizeof texts / sizeof texts[0]; i++)
        valid = st_row_take_bytes(&row, texts[i]);
    if (valid && row.n > 0)
        valid = twin_take(&row, &out->twin);
    return valid && row.n == 0 ? ST_OK : ST_DAMAGED;
}

void st_task_totals_encode(struct st_buf *out, const struct st_task_totals *t)
{
    st_buf_add_varint(out, t->tasks);
    st_buf_add_varint(out, t->unfinished);
    st_buf_add_varint(out, t->ready);
    st_buf_add_varint(out, t->messages);
    st_buf_add_varint(out, t->waiting);
    st_buf_add_varint(out, t->deferred);
    st_buf_add_varint(out, t->failed);
    st_buf_add_varint(out, t->cancelled);
}

enum st_code st_task_totals_read(const struct st_kv *kv, struct st_task_totals *out)
{
    struct st_str row;
    *out = (struct st_task_totals){0};
    enum st_code code = kv->get(kv->ctx, ST_STR("qn"), &row);
    if (code == ST_NOT_FOUND)
        return ST_OK;
    if (code != ST_OK)
        return code;
    return st_take_varint(&row, &out->tasks) && st_take_varint(&row, &out->unfinished) &&
                   st_take_varint(&row, &out->ready) && st_take_varint(&row, &out->messages) &&
                   st_take_varint(&row, &out->waiting) && st_take_varint(&row, &out->deferred) &&
                   st_take_varint(&row, &out->failed) && st_take_varint(&row, &out->cancelled)
               ? ST_OK
               : ST_DAMAGED;
}

enum st_code st_task_read(const struct st_kv *kv, struct st_str entity, struct st_buf *scratch,
                          struct st_task *out)
{
    struct st_task_id id;
    struct st_str row;
    *out = (struct st_task){.priority = ST_PRIORITY_DEFAULT};
    if (!st_task_id_parse(entity, &id))
        return ST_NOT_FOUND;
    st_buf_reset(scratch);
    st_task_key(scratch, id);
    if (scratch->failed)
        return ST_NO_MEMORY;
    enum st_code code = kv->get(kv->ctx, st_buf_str(scratch), &row);
    return code == ST_OK ? st_task_decode(row, out) : code;
}

bool st_task_attribute_is_internal(const char *attribute)
{
    return st_task_field_has(st_str_of(attribute), STRATA_FIELD_INTERNAL);
}
