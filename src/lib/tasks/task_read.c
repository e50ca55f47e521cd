/* task_read.c - finding and reading one task, and what it waits for. */
#include "lib/tasks/tasks.h"

#include "core/state_rows.h"
#include "store/log/redaction.h"

#include <inttypes.h>
#include <stdio.h>

/* --- names ------------------------------------------------------------------------------------ */

void st_task_id_text(struct st_task_id id, char out[ST_NUMBERED_SIZE + 1])
{
    snprintf(out, ST_NUMBERED_SIZE + 1, "#%" PRIu64 "%s%.*s", id.number, id.suffix.n > 0 ? "@" : "",
             (int)id.suffix.n, id.suffix.p);
}

const char *st_task_name(strata *s, struct st_str entity)
{
    struct st_task_id id;
    if (!st_task_id_parse(entity, &id))
        return "";
    return st_arena_text(&s->arena, (struct st_str){entity.p + 1, entity.n - 1});
}

struct name_search {
    struct st_task_id wanted;
    size_t count;
    char found[ST_NUMBERED_SIZE + 1];
    char all[256]; /* what fits, for the error */
    bool exact;
};

static enum st_code visit_name(void *arg, struct st_str key, struct st_str value)
{
    struct name_search *n = arg;
    struct st_task_id id;
    (void)value;
    if (!st_task_id_take(key, 2, &id))
        return ST_DAMAGED;
    bool exact = st_str_equal(id.suffix, n->wanted.suffix);
    bool fits = id.suffix.n >= n->wanted.suffix.n &&
                (n->wanted.suffix.n == 0 ||
                 memcmp(id.suffix.p, n->wanted.suffix.p, n->wanted.suffix.n) == 0);
    if (!fits || n->exact)
        return ST_OK;
    n->exact = exact;
    n->count = exact ? 1 : n->count + 1;
    st_task_id_text(id, n->found);
    size_t used = strlen(n->all);
    snprintf(n->all + used, sizeof n->all - used, "%s%s", used > 0 ? ", " : "", n->found + 1);
    return ST_OK;
}

static int name_not_found(strata *s, const char *id, const struct name_search *n)
{
    st_lib_fail(s, ST_NOT_FOUND, "there is no task %.90s", id);
    char hint[300];
    snprintf(hint, sizeof hint, "there is %s, made on another copy", n->all);
    st_lib_hint(s, n->count > 0 ? hint : "`strata list` shows what there is");
    return ST_NOT_FOUND;
}

/* Two copies may each have added a task with one key. Then the key names neither of them. */
static int find_by_key(strata *s, const char *key, char entity[ST_NUMBERED_SIZE + 1])
{
    enum st_code code = st_task_keyed(s, key, entity);
    if (code == ST_NOT_FOUND) {
        st_lib_fail(s, ST_NOT_FOUND, "no task has the key '%.90s'", key);
        st_lib_hint(s, "`strata list` shows what there is");
        return ST_NOT_FOUND;
    }
    if (code != ST_OK)
        return st_lib_index_fault(s, code);

    char other[ST_NUMBERED_SIZE + 1];
    strcpy(other, entity);
    code = st_task_list_next(s, st_task_key_keyed, key, other);
    if (code == ST_NOT_FOUND)
        return STRATA_OK;
    if (code != ST_OK)
        return st_lib_index_fault(s, code);

    st_lib_fail(s, ST_INVALID, "the tasks %s and %s both have the key '%.90s'", entity + 1,
                other + 1, key);
    st_lib_hint(s, "nothing was done; give the number");
    return ST_INVALID;
}

int st_number_find(strata *s, const char *id, char entity[ST_NUMBERED_SIZE + 1])
{
    struct name_search n = {.count = 0};
    char text[ST_NUMBERED_SIZE + 1];
    if (id == NULL)
        id = "";
    if (st_text_starts(st_str_of(id), "key:"))
        return find_by_key(s, id + strlen("key:"), entity);

    int size = snprintf(text, sizeof text, "#%s", id[0] == '#' ? id + 1 : id);
    if (size < 2 || (size_t)size >= sizeof text || !st_task_id_parse(st_str_of(text), &n.wanted)) {
        st_lib_fail(s, ST_INVALID, "'%.90s' is not the name of a task", id);
        st_lib_hint(s, "give a number, as 143 or 143@pi, or a key, as key:PR-7");
        return ST_INVALID;
    }
    ST_AUTO(st_buf_release) struct st_buf key = {.alloc = st_alloc_libc()};
    st_task_key(&key, (struct st_task_id){.number = n.wanted.number, .suffix = {"", 0}});
    const struct st_kv *kv = st_index_kv(s->index);
    enum st_code code = key.failed ? ST_NO_MEMORY
                                   : kv->scan(kv->ctx, (struct st_str){key.p, key.n - 1},
                                              ST_STR(""), visit_name, &n);
    if (code != ST_OK)
        return st_lib_index_fault(s, code);
    if (n.count == 0 || (n.wanted.suffix.n == 0 && !n.exact))
        return name_not_found(s, id, &n);
    if (n.count > 1) {
        st_lib_fail(s, ST_INVALID, "%.90s can be %s", id, n.all);
        st_lib_hint(s, "nothing was done; give the whole name");
        return ST_INVALID;
    }
    strcpy(entity, n.found);
    return STRATA_OK;
}

int st_task_find(strata *s, const char *id, char entity[ST_NUMBERED_SIZE + 1])
{
    struct st_task t;
    int code = st_number_find(s, id, entity);
    if (code == STRATA_OK)
        code = st_task_code(s, st_task_summary(s, entity, &t));
    if (code != STRATA_OK || !t.is_message)
        return code;
    st_lib_fail(s, ST_NOT_FOUND, "%s is a message, not a task", entity + 1);
    st_lib_hint(s, "`strata inbox` shows your messages, `strata list` the tasks");
    return ST_NOT_FOUND;
}

struct next_id {
    size_t prefix;
    char *entity;
};

static enum st_code visit_next(void *arg, struct st_str key, struct st_str value)
{
    const struct next_id *n = arg;
    struct st_task_id id;
    (void)value;
    if (!st_task_id_take(key, n->prefix, &id))
        return ST_DAMAGED;
    st_task_id_text(id, n->entity);
    return ST_SCAN_STOP;
}

enum st_code st_task_list_next(strata *s, void (*list)(struct st_buf *, struct st_str),
                               const char *name, char entity[ST_NUMBERED_SIZE + 1])
{
    ST_AUTO(st_buf_release) struct st_buf key = {.alloc = st_alloc_libc()};
    const struct st_kv *kv = st_index_kv(s->index);
    struct st_task_id id;
    list(&key, st_str_of(name));
    struct next_id n = {key.n, entity};
    if (st_task_id_parse(st_str_of(entity), &id)) {
        st_row_add_u64(&key, id.number);
        st_row_add_name(&key, id.suffix);
    }
    if (key.failed)
        return ST_NO_MEMORY;
    entity[0] = '\0';
    enum st_code code =
        kv->scan(kv->ctx, (struct st_str){key.p, n.prefix}, st_buf_str(&key), visit_next, &n);
    return code == ST_OK && entity[0] == '\0' ? ST_NOT_FOUND : code;
}

/* A redaction changes the stored key, but the same `add` must still find its task. */
static enum st_code find_by_redacted_key(strata *s, const char *key,
                                         char entity[ST_NUMBERED_SIZE + 1])
{
    ST_AUTO(st_redactions_release) struct st_redactions set = st_redactions_load(&s->log);
    char stored[ST_NAME_SIZE_MAX + 1];
    (void)snprintf(stored, sizeof stored, "%s", key);
    if (st_redact_bytes(&set, stored, strlen(stored)) > 0)
        return st_task_list_next(s, st_task_key_keyed, stored, entity);
    return set.failed ? ST_NO_MEMORY : ST_NOT_FOUND;
}

enum st_code st_task_keyed(strata *s, const char *key, char entity[ST_NUMBERED_SIZE + 1])
{
    entity[0] = '\0';
    enum st_code code = st_task_list_next(s, st_task_key_keyed, key, entity);
    return code == ST_NOT_FOUND ? find_by_redacted_key(s, key, entity) : code;
}

/* --- reading ---------------------------------------------------------------------------------- */

enum st_code st_task_summary(strata *s, const char *entity, struct st_task *out)
{
    ST_AUTO(st_buf_release) struct st_buf key = {.alloc = st_alloc_libc()};
    return st_task_read(st_index_kv(s->index), st_str_of(entity), &key, out);
}

struct filling {
    strata *s;
    strata_task *out;
    bool failed;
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
        list[n++] = text_of(f, item->value.n > 0 && item->value.p[0] == '#'
                                   ? (struct st_str){item->value.p + 1, item->value.n - 1}
                                   : item->value);
    }
    f->out->depends = list;
    f->out->depends_count = n;
}

/* A finished state wins over the others; see core/task.h. */
static size_t shown_state(const struct st_attribute *a)
{
    size_t best = a->shown;
    for (size_t i = 0; i < a->count; i++)
        if (a->items[i].kind == ST_ITEM_VALUE &&
            (best >= a->count || st_task_state_better(&a->items[i], &a->items[best])))
            best = i;
    return best;
}

static enum st_code fill_attribute(void *arg, const struct st_attribute *a)
{
    struct filling *f = arg;
    strata_task *t = f->out;
    struct st_str name = a->attribute;
    t->pending = t->pending || a->pending;
#define IS(text) st_str_equal(name, ST_STR(text))
    if (IS("depends")) {
        fill_depends(f, a);
        return f->failed ? ST_NO_MEMORY : ST_OK;
    }
    size_t shown = IS("state") ? shown_state(a) : a->shown;
    if (shown >= a->count || a->items[shown].kind != ST_ITEM_VALUE)
        return ST_OK;
    struct st_str v = a->items[shown].value;
    if (IS("title")) {
        t->title = text_of(f, v);
        t->created_ms = a->items[shown].time.ms;
        t->author = text_of(f, a->items[shown].agent);
    } else if (IS("state")) {
        t->state = text_of(f, v);
    } else if (IS("parent")) {
        t->parent = st_task_name(f->s, v);
        f->failed = f->failed || t->parent == NULL;
    } else if (IS("result")) {
        t->result = text_of(f, v);
        t->result_size = v.n;
    } else if (IS("reason")) {
        t->reason = text_of(f, v);
    } else if (IS("retries")) {
        for (size_t i = 0; i < v.n && i < 9 && v.p[i] >= '0' && v.p[i] <= '9'; i++)
            t->retries = t->retries * 10 + (uint64_t)(v.p[i] - '0');
    } else if (IS("beads")) {
        t->imported = text_of(f, v);
        t->imported_size = v.n;
    } else if (IS("data")) {
        t->data = text_of(f, v);
        t->data_size = v.n;
    } else if (IS("checkpoint")) {
        t->checkpoint = text_of(f, v);
        t->checkpoint_size = v.n;
    }
#undef IS
    return f->failed ? ST_NO_MEMORY : ST_OK;
}

const char *st_task_state_word(const struct st_task *t, bool claimed, uint64_t now_ms)
{
    static const char *const words[] = {
        [ST_TASK_DONE] = "done", [ST_TASK_FAILED] = "failed", [ST_TASK_CANCELLED] = "cancelled"};
    if (t->state != ST_TASK_OPEN)
        return words[t->state];
    if (claimed)
        return "claimed";
    if (st_task_waits(t) > 0)
        return "waiting";
    return st_task_not_before(t) > now_ms ? "deferred" : "ready";
}

enum st_code st_task_fill(strata *s, struct st_str entity, strata_task *out)
{
    struct filling f = {.s = s, .out = out};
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
    if (code == ST_OK && t.state == ST_TASK_OPEN)
        out->state = st_task_state_word(&t, out->token != 0, s->log.env->wall_ms(s->log.env->ctx));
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
    char entity[ST_NUMBERED_SIZE + 1];
    int code = st_task_settle(s);
    if (code == STRATA_OK)
        code = st_task_held(s);
    return code == STRATA_OK ? st_task_look(s, id, entity, out) : code;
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
        on.state = "unknown";
    } else if (got != ST_OK || strcmp(on.state, "done") == 0 ||
               strcmp(on.state, "cancelled") == 0) {
        return st_task_code(w->s, got);
    }
    int code = w->visit(w->arg, &on);
    return code == STRATA_OK ? --w->left == 0 : code;
}

static int visit_awaited(struct awaited *w, const char *entity)
{
    char other[ST_NUMBERED_SIZE + 1];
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

int strata_task_waits_for(strata *s, const char *id, size_t limit,
                          int (*visit)(void *arg, const strata_task *t), void *arg)
{
    char entity[ST_NUMBERED_SIZE + 1];
    struct awaited w = {s, limit != 0 ? limit : SIZE_MAX, visit, arg};
    int code = st_task_begin(s);
    if (code != STRATA_OK)
        return code;
    code = st_task_find(s, id, entity);
    if (code == STRATA_OK)
        code = visit_awaited(&w, entity);
    st_lib_end(s);
    return code < 0 ? code : STRATA_OK;
}
