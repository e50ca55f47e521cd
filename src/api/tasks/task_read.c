/*
 * task_read.c - reading the fields of one task, and what it waits for.
 *
 * Callers allocate strata_task, so it cannot grow. The values that it has no member for follow the
 * last entry of `depends`: a name, its text, the next name, and finally NULL. If `depends` is NULL,
 * there are none. In place of a text, RECURRENCE has a pointer to a strata_recurrence. A task that is
 * neither open nor finished has ST_STAGE_VALUE.
 */
#include "api/internal/attention.h"
#include "api/tasks/task_duplicates.h"
#include "engine/causal/occurrence.h"

#include <stdio.h>

#define RECURRENCE "(recurrence)"

enum st_code st_task_summary(strata *s, const char *entity, struct st_task *out)
{
    ST_AUTO(st_buf_release) struct st_buf key = {.alloc = st_alloc_libc()};
    return st_task_read(st_index_kv(s->index), st_str_of(entity), &key, out);
}

enum st_code st_task_shown(strata *s, const char *entity, const char *attribute, struct st_str *out,
                           struct st_attribute *a)
{
    *out = ST_STR("");
    enum st_code code = st_attribute_read(st_index_kv(s->index), st_str_of(entity),
                                          st_str_of(attribute), &s->read, a);
    if (code == ST_OK && a->shown < a->count && a->items[a->shown].kind == ST_ITEM_VALUE)
        *out = a->items[a->shown].value;
    return code;
}

uint64_t st_task_number_in(struct st_str v)
{
    uint64_t n = 0;
    for (size_t i = 0; i < v.n && v.p[i] >= '0' && v.p[i] <= '9' && i < 16; i++)
        n = n * 10 + (uint64_t)(v.p[i] - '0');
    return n;
}

enum st_code st_task_shown_number(strata *s, const char *entity, const char *attribute,
                                  uint64_t *out, struct st_dot *dot)
{
    struct st_str v;
    struct st_attribute a;
    enum st_code code = st_task_shown(s, entity, attribute, &v, &a);
    *out = st_task_number_in(v);
    if (dot != NULL)
        *dot = code == ST_OK && v.n > 0 ? a.items[a.shown].dot : (struct st_dot){.counter = 0};
    return code;
}

enum st_code st_task_beside_state(strata *s, const char *entity, const char *attribute,
                                  struct st_item *out)
{
    *out = (struct st_item){.value = ST_STR("")};

    struct st_attribute a;
    struct st_str value;
    enum st_code code = st_task_shown(s, entity, "state", &value, &a);
    if (code != ST_OK || value.n == 0)
        return code;

    const struct st_item *state = &a.items[a.shown];
    for (size_t i = 0; i < a.count; i++)
        if (a.items[i].kind == ST_ITEM_VALUE && st_task_state_better(&a.items[i], state))
            state = &a.items[i];
    struct st_dot written = state->dot;

    code = st_task_shown(s, entity, attribute, &value, &a);
    for (size_t i = 0; code == ST_OK && i < a.count; i++)
        if (a.items[i].kind == ST_ITEM_VALUE && st_dot_compare(a.items[i].dot, written) == 0)
            *out = a.items[i];
    return code;
}

/* --- the whole task --------------------------------------------------------------------------- */

struct filling {
    strata *s;
    strata_task *out;
    const char **extras; /* names and texts in turn; room for all fields */
    size_t extra_count;
    struct st_dot state_dot, landing_dot; /* see landing_state.h */
    bool has_schedule, recurs, failed;
};

static const char *text_of(struct filling *f, struct st_str value)
{
    const char *text = st_arena_text(&f->s->arena, value);
    f->failed = f->failed || text == NULL;
    return text != NULL ? text : "";
}

static void fill_depends(struct filling *f, const struct st_attribute *a)
{
    const char **list = st_arena_take(&f->s->arena, (a->count + 1) * sizeof *list);
    size_t n = 0;
    f->failed = f->failed || list == NULL;
    for (size_t i = 0; i < a->count && !f->failed; i++) {
        const struct st_item *item = &a->items[i];
        bool again =
            i > 0 && a->items[i - 1].kind == ST_ITEM_MEMBER && st_item_same(&a->items[i - 1], item);
        if (item->kind != ST_ITEM_MEMBER || item->value_kind != ST_VALUE_LINK || again)
            continue;
        if (st_str_equal(item->value, ST_STR(ST_SCHEDULE_ENTITY))) {
            f->out->waits--; /* it only keeps a rule from being claimed: occurrence.h */
            continue;
        }
        list[n++] = text_of(f, item->value.n > 0 && item->value.p[0] == '#'
                                   ? (struct st_str){item->value.p + 1, item->value.n - 1}
                                   : item->value);
    }
    if (list != NULL)
        list[n] = NULL;
    f->out->depends = list;
    f->out->depends_count = n;
}

/* A finished state wins over the others; see engine/causal/task.h. */
static size_t shown_state(const struct st_attribute *a)
{
    size_t best = a->shown;
    for (size_t i = 0; i < a->count; i++)
        if (a->items[i].kind == ST_ITEM_VALUE &&
            (best >= a->count || st_task_state_better(&a->items[i], &a->items[best])))
            best = i;
    return best;
}

static const char *name_of_task(struct filling *f, struct st_str entity)
{
    const char *name = st_task_name(f->s, entity);
    f->failed = f->failed || name == NULL;
    return name != NULL ? name : "";
}

static void add_extra(struct filling *f, const strata_task_field *field, struct st_str value)
{
    if ((field->flags & (STRATA_FIELD_INTERNAL | STRATA_FIELD_LIST)) != 0)
        return;

    bool is_task = field->type == STRATA_FIELD_TASK;
    f->extras[f->extra_count++] = field->name;
    f->extras[f->extra_count++] = is_task ? name_of_task(f, value) : text_of(f, value);
}

static void fill_value(struct filling *f, enum st_field_id field, const struct st_item *item)
{
    strata_task *t = f->out;
    struct st_str value = item->value;
    switch (field) {
    case ST_TASK_FIELD_TITLE:
        t->title = text_of(f, value);
        t->created_ms = item->time.ms;
        t->author = text_of(f, item->agent);
        break;
    case ST_TASK_FIELD_STATE:
        t->state = text_of(f, value);
        f->state_dot = item->dot;
        break;
    case ST_TASK_FIELD_PARENT:
        t->parent = name_of_task(f, value);
        break;
    case ST_TASK_FIELD_RESULT:
        t->result = text_of(f, value);
        t->result_size = value.n;
        break;
    case ST_TASK_FIELD_REASON:
        t->reason = text_of(f, value);
        break;
    case ST_TASK_FIELD_BEADS:
        t->imported = text_of(f, value);
        t->imported_size = value.n;
        break;
    case ST_TASK_FIELD_DATA:
        t->data = text_of(f, value);
        t->data_size = value.n;
        break;
    case ST_TASK_FIELD_CHECKPOINT:
        t->checkpoint = text_of(f, value);
        t->checkpoint_size = value.n;
        break;
    case ST_TASK_FIELD_CHANNEL:
    case ST_TASK_FIELD_AGENT:
    case ST_TASK_FIELD_KEY:
    case ST_TASK_FIELD_PRIORITY:
        break; /* the summary has them */
    case ST_TASK_FIELD_EVERY:
    case ST_TASK_FIELD_RULE:
        f->recurs = true;
        f->has_schedule = f->has_schedule || field == ST_TASK_FIELD_EVERY;
        add_extra(f, &st_task_fields[field], value);
        break;
    case ST_TASK_FIELD_RETRIES:
        t->retries = st_task_number_in(value);
        add_extra(f, &st_task_fields[field], value);
        break;
    default:
        add_extra(f, &st_task_fields[field], value);
    }
}

static enum st_code fill_attribute(void *arg, const struct st_attribute *a)
{
    struct filling *f = arg;
    f->out->pending = f->out->pending || a->pending;

    enum st_field_id field = st_task_field_of(a->attribute);
    size_t shown = field == ST_TASK_FIELD_STATE ? shown_state(a) : a->shown;
    bool has_value = shown < a->count && a->items[shown].kind == ST_ITEM_VALUE;
    if (has_value && st_str_equal(a->attribute, ST_STR("landing")))
        f->landing_dot = a->items[shown].dot;

    if (field == ST_TASK_FIELD_DEPENDS)
        fill_depends(f, a);
    else if (field != ST_TASK_FIELDS_MAX && has_value)
        fill_value(f, field, &a->items[shown]);

    return f->failed ? ST_NO_MEMORY : ST_OK;
}

static enum st_code add_recurrence(struct filling *f)
{
    const strata_recurrence *recurrence = NULL;
    enum st_code code = f->s->task_hooks->read_recurrence(f->s, f->out, &recurrence);
    if (code == ST_OK) {
        f->extras[f->extra_count++] = RECURRENCE;
        f->extras[f->extra_count++] = (const char *)recurrence;
    }
    return code == ST_NOT_FOUND ? ST_OK : code;
}

/* An open task shows the word of its stage. A held one shows the stored word, which may be that of
 * another stage. So it needs its stage beside that. */
static void fill_stage(struct filling *f, const struct st_task *t)
{
    const struct st_env *env = f->s->log.env;
    struct st_stage_facts facts = {
        .claimed = f->out->token != 0,
        .now_ms = t->state == ST_TASK_OPEN ? env->wall_ms(env->ctx) : 0,
        .word = st_str_of(f->out->state),
        .marked_landing =
            f->landing_dot.counter != 0 && st_dot_compare(f->landing_dot, f->state_dot) == 0,
        .has_schedule = f->has_schedule,
    };
    const char *word = st_stages[st_stage_of(t, &facts)].word;

    if (t->state == ST_TASK_OPEN) {
        f->out->state = word;
    } else if (t->state == ST_TASK_HELD) {
        f->extras[f->extra_count++] = ST_STAGE_VALUE;
        f->extras[f->extra_count++] = word;
    }
}

/* Puts the extra values behind the dependencies; see the head of this file. */
static void attach_extras(struct filling *f)
{
    strata_task *t = f->out;
    size_t count = t->depends_count + f->extra_count;
    const char **list = st_arena_take(&f->s->arena, (count + 1) * sizeof *list);
    if (list == NULL) {
        f->failed = true;
        return;
    }

    if (t->depends_count > 0)
        memcpy(list, t->depends, t->depends_count * sizeof *list);
    memcpy(list + t->depends_count, f->extras, f->extra_count * sizeof *list);
    list[count] = NULL;
    t->depends = list;
}

static const char *extra_or_null(const strata_task *t, const char *name)
{
    if (t->depends == NULL)
        return NULL;

    for (const char *const *pair = t->depends + t->depends_count; pair[0] != NULL; pair += 2)
        if (strcmp(pair[0], name) == 0)
            return pair[1];
    return NULL;
}

static const char *extra_value(const strata_task *t, const char *name)
{
    const char *value = extra_or_null(t, name);
    return value != NULL ? value : "";
}

const strata_recurrence *strata_task_recurrence(const strata_task *t)
{
    const void *recurrence = extra_or_null(t, RECURRENCE);
    return recurrence;
}

enum strata_stage strata_task_stage(const strata_task *t)
{
    const char *beside_word = extra_or_null(t, ST_STAGE_VALUE);
    return st_stage_named(st_str_of(beside_word != NULL ? beside_word : t->state));
}

const char *strata_stage_word(enum strata_stage stage)
{
    return (unsigned)stage < ST_STAGES ? st_stages[stage].word : NULL;
}

bool strata_task_is_landing(const strata_task *t)
{
    return strata_task_stage(t) == STRATA_STAGE_LANDING;
}

const char *strata_task_value(const strata_task *t, const char *name)
{
    static const char *const priorities[ST_PRIORITY_MAX + 1] = {"0", "1", "2", "3", "4"};
    switch (st_task_field_of(st_str_of(name))) {
    case ST_TASK_FIELDS_MAX:
        return NULL;
    case ST_TASK_FIELD_TITLE:
        return t->title;
    case ST_TASK_FIELD_STATE:
        return t->state;
    case ST_TASK_FIELD_CHANNEL:
        return t->channel;
    case ST_TASK_FIELD_AGENT:
        return t->agent;
    case ST_TASK_FIELD_KEY:
        return t->key;
    case ST_TASK_FIELD_PRIORITY:
        return priorities[t->priority];
    case ST_TASK_FIELD_PARENT:
        return t->parent;
    case ST_TASK_FIELD_RESULT:
        return t->result;
    case ST_TASK_FIELD_REASON:
        return t->reason;
    case ST_TASK_FIELD_BEADS:
        return t->imported;
    case ST_TASK_FIELD_DATA:
        return t->data;
    case ST_TASK_FIELD_CHECKPOINT:
        return t->checkpoint;
    default:
        return extra_value(t, name);
    }
}

const char *st_task_state_word(const struct st_task *t, bool claimed, uint64_t now_ms)
{
    struct st_stage_facts facts = {.claimed = claimed, .now_ms = now_ms};
    return t->state != ST_TASK_HELD ? st_stages[st_stage_of(t, &facts)].word : NULL;
}

enum st_code st_task_fill(strata *s, struct st_str entity, strata_task *out)
{
    const char *extras[2 * ST_TASK_FIELDS_MAX];
    struct filling f = {.s = s, .out = out, .extras = extras};
    struct st_task t;
    ST_AUTO(st_buf_release) struct st_buf key = {.alloc = st_alloc_libc()};
    *out = (strata_task){.title = "",
                         .state = "",
                         .parent = "",
                         .result = "",
                         .reason = "",
                         .author = "",
                         .data = "",
                         .checkpoint = "",
                         .channel = "",
                         .agent = "",
                         .key = "",
                         .imported = "",
                         .holder = ""};
    out->id = st_task_name(s, entity);
    if (out->id == NULL)
        return ST_NO_MEMORY;
    enum st_code code = st_task_read(st_index_kv(s->index), entity, &key, &t);
    if (code == ST_OK) {
        out->channel = text_of(&f, t.channel);
        out->agent = text_of(&f, t.agent);
        out->key = text_of(&f, t.key);
        if (st_task_folded(&t))
            add_extra(&f, &st_task_fields[st_task_field_of(ST_STR("same_as"))], t.twin.lead);
        out->priority = t.priority;
        out->not_before_ms = t.not_before_ms;
        out->waits = st_task_waits(&t);
        out->group = t.is_group;
        out->in_review = st_task_in_review(&t);
        out->finished = st_task_finished(t.state);
        const struct st_held_one *held = st_task_holder(s, entity);
        if (held != NULL) {
            out->holder = held->holder;
            out->token = held->token;
            out->left_ms = held->left_ms;
        }
        code = st_attribute_each(st_index_kv(s->index), entity, ST_STR(""), ST_STR(""), &s->read,
                                 fill_attribute, &f);
    }
    if (code == ST_OK && !f.failed)
        code = st_twins_fill(s, entity, &t, out);
    if (code == ST_OK && f.recurs)
        code = add_recurrence(&f);
    if (code == ST_OK)
        fill_stage(&f, &t);
    if (code == ST_OK && f.extra_count > 0)
        attach_extras(&f);
    return code == ST_OK && f.failed ? ST_NO_MEMORY : code;
}

int st_task_begin(strata *s)
{
    int code = st_task_settle(s);
    if (code == STRATA_OK)
        code = st_task_held(s);
    return code == STRATA_OK ? st_lib_begin(s) : code;
}

int st_task_look(strata *s, const char *id, char entity[ST_NUMBERED_SIZE + 1], strata_task *out)
{
    int code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;
    code = st_task_find(s, id, entity);
    if (code == STRATA_OK)
        code = st_task_code(s, st_task_fill(s, st_str_of(entity), out));
    st_lib_end(s);
    return code;
}

int strata_task_get(strata *s, const char *id, strata_task *out)
{
    ST_ENTER(s);
    char entity[ST_NUMBERED_SIZE + 1];
    int code = st_task_settle(s);
    if (code == STRATA_OK)
        code = st_task_held(s);
    return code == STRATA_OK ? st_task_look(s, id, entity, out) : code;
}

int strata_task_end_get(strata *s, const char *id, const char **end, bool *is_group)
{
    ST_ENTER(s);
    int code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;

    char entity[ST_NUMBERED_SIZE + 1];
    struct st_task t = {.state = ST_TASK_OPEN};
    code = st_task_find(s, id, entity);
    if (code == STRATA_OK)
        code = st_task_code(s, st_task_summary(s, entity, &t));

    *end = st_task_finished(t.state) ? st_task_state_word(&t, false, 0) : "";
    *is_group = t.is_group;
    st_lib_end(s);
    return code;
}

/* --- what a task waits for -------------------------------------------------------------------- */

struct awaited {
    strata *s;
    size_t left;
    int (*visit)(void *arg, const strata_task *t);
    void *arg;
};

/* A positive code means "enough". */
static int visit_unsettled(struct awaited *w, const char *entity)
{
    strata_task on;
    enum st_code got = st_task_fill(w->s, st_str_of(entity), &on);
    if (got == ST_NOT_FOUND) {
        on.id = entity + 1;
        on.state = st_stages[STRATA_STAGE_UNKNOWN].word;
    } else if (got != ST_OK || st_task_is(&on, ST_TASK_DONE) ||
               st_task_is(&on, ST_TASK_CANCELLED)) {
        return st_task_code(w->s, got);
    }
    int code = w->visit(w->arg, &on);
    return code == STRATA_OK ? --w->left == 0 : code;
}

static int visit_awaited(struct awaited *w, const char *entity)
{
    char other[ST_NAME_SIZE_MAX + 1]; /* a missing dependency has any name */
    struct st_groups groups = {.count = 0};
    struct st_task group;
    strata_task t;
    int code = st_task_code(w->s, st_task_fill(w->s, st_str_of(entity), &t));
    for (size_t i = 0; code == STRATA_OK && i < t.depends_count; i++) {
        snprintf(other, sizeof other, "#%s", t.depends[i]);
        code = visit_unsettled(w, other);
    }
    if (code == STRATA_OK)
        code = st_task_code(w->s, st_task_groups(w->s, entity, &groups));
    for (size_t i = 0; code == STRATA_OK && i < groups.count; i++)
        if (st_task_summary(w->s, groups.entities[i], &group) == ST_OK &&
            st_task_holds_up_parts(&group))
            code = visit_unsettled(w, groups.entities[i]);
    for (other[0] = '\0'; code == STRATA_OK && t.group;) {
        enum st_code got = st_task_list_next(w->s, st_task_key_parts, entity, other);
        if (got == ST_NOT_FOUND)
            break;
        code = got == ST_OK ? visit_unsettled(w, other) : st_task_code(w->s, got);
    }
    return code;
}

/* Ends the read of the index. */
static int finish_waits_for(struct awaited w, const char *id)
{
    char entity[ST_NUMBERED_SIZE + 1];
    int code = st_task_find(w.s, id, entity);
    if (code == STRATA_OK)
        code = visit_awaited(&w, entity);
    st_lib_end(w.s);
    return code < 0 ? code : STRATA_OK;
}

int strata_task_waits_for(strata *s, const char *id, size_t limit,
                          int (*visit)(void *arg, const strata_task *t), void *arg)
{
    ST_ENTER(s);
    struct awaited w = {s, limit != 0 ? limit : SIZE_MAX, visit, arg};
    int code = st_task_begin(s);
    return code == STRATA_OK ? finish_waits_for(w, id) : code;
}

static void swap_claims(strata *s, struct st_known_claims *claims)
{
    struct st_known_claims other = {s->held.list, s->held.count, claims->are_read};
    s->held.list = claims->list;
    s->held.count = claims->count;
    *claims = other;
}

int st_task_waits_for_among(strata *s, struct st_known_claims *claims, const char *id,
                            int (*visit)(void *arg, const strata_task *t), void *arg)
{
    ST_ENTER(s);
    swap_claims(s, claims);
    int code = claims->are_read ? st_lib_begin(s) : st_task_begin(s);
    if (code == STRATA_OK) {
        claims->are_read = true;
        code = finish_waits_for((struct awaited){s, SIZE_MAX, visit, arg}, id);
    }
    swap_claims(s, claims);
    return code;
}
