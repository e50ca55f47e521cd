/* queue_rows.c - see queue_rows.h. */
#include "engine/markdown/queue_rows.h"

#include "engine/causal/occurrence.h"
#include "engine/causal/stage.h"
#include "engine/causal/task_fields.h"
#include "engine/markdown/queue_names.h"

#include <stdio.h>
#include <stdlib.h>

/* Lines of unfinished tasks: some hundred pages. `strata list` shows the rest. */
#define OPEN_MAX 10000
/* Lines of finished tasks, those with the highest numbers: as many as a person looks through. */
#define FINISHED_MAX 1000
/* Numbers that are searched for finished tasks. Bounds the cost of a rendering in an old
 * workspace. */
#define FINISHED_NUMBERS 65536

const char st_queue_more_open[] = "_There are more: `strata list`._";
const char st_queue_more_finished[] = "_Older ones: `strata list --all`._";

/* --- one task --------------------------------------------------------------------------------- */

struct queue_reader {
    struct st_view_call *call;
    struct st_rendering *dots;
    struct st_queue_task *task;
};

static struct st_str depends_of(struct st_view_call *c, const struct st_attribute *a)
{
    struct st_task_id id;
    st_buf_reset(&c->text);
    for (size_t i = 0; i < a->count; i++) {
        const struct st_item *item = &a->items[i];
        bool again =
            i > 0 && a->items[i - 1].kind == ST_ITEM_MEMBER && st_item_same(&a->items[i - 1], item);
        struct st_str name = item->value;
        const char *prefix = st_task_id_parse(name, &id) ? "#" : ST_MISSING_LINK;
        if (item->kind != ST_ITEM_MEMBER || again || !st_take_text(&name, prefix))
            continue;
        if (c->text.n > 0)
            st_buf_add_char(&c->text, ',');
        st_buf_add_str(&c->text, name);
    }
    st_view_allocated(c, !c->text.failed);
    return st_view_keep(c, st_buf_str(&c->text));
}

static void add_dots(struct st_rendering *out, const struct st_attribute *a)
{
    bool shown = st_task_field_has(a->attribute, STRATA_FIELD_IN_VIEWS);
    for (size_t i = 0; shown && out != NULL && i < a->count; i++)
        st_rendering_add_dot(out, a->items[i].dot);
}

static enum st_code read_attribute(void *arg, const struct st_attribute *a)
{
    const struct queue_reader *r = arg;
    struct st_queue_task *t = r->task;
    struct st_task_id id;
    add_dots(r->dots, a);
#define IS(text) st_str_equal(a->attribute, ST_STR(text))
    if (IS("depends"))
        t->line.depends = depends_of(r->call, a);
    if (a->shown >= a->count || a->items[a->shown].kind != ST_ITEM_VALUE)
        return ST_OK;
    struct st_str v = a->items[a->shown].value;
    if (IS("title"))
        t->line.title = st_view_keep(r->call, v);
    else if (IS("state") && t->summary.state == ST_TASK_HELD)
        t->line.state = st_view_keep(r->call, v);
    else if (IS("not_before") && t->summary.not_before_ms != 0)
        t->line.not_before = st_view_keep(r->call, v);
    else if (IS("parent") && st_task_id_parse(v, &id))
        t->line.parent = st_view_keep(r->call, (struct st_str){v.p + 1, v.n - 1});
    else if (IS("reported") && !t->finished)
        t->line.state = v.n > 0 && v.p[0] == 'f' ? ST_STR("failed?") : ST_STR("done?");
    else if (IS("unlisted"))
        t->unlisted = true;
    else if (IS("every"))
        t->is_rule = true;
#undef IS
    return ST_OK;
}

struct st_str st_queue_channel(const struct st_view_source *src)
{
    return st_str_of(src->subject[0] != '\0' ? src->subject : ST_CHANNEL_DEFAULT);
}

/* A line shows an end that is only reported with a question mark: "done?". */
static enum st_task_state reported_end(struct st_str word)
{
    if (word.n == 0 || word.p[word.n - 1] != '?')
        return ST_TASK_OPEN;
    return st_task_state_of((struct st_str){word.p, word.n - 1});
}

static void fill_box(struct st_view_call *c, struct st_queue_task *t, struct st_str entity)
{
    struct st_task_line *l = &t->line;
    const char *holder =
        c->src->holder != NULL && !t->finished ? c->src->holder(c->src->holder_arg, entity) : NULL;
    enum st_task_state reported = reported_end(l->state);
    if (t->summary.state == ST_TASK_DONE || reported == ST_TASK_DONE)
        l->box = ST_BOX_DONE;
    else if (t->summary.state == ST_TASK_FAILED || reported == ST_TASK_FAILED)
        l->box = ST_BOX_FAILED;
    else if (t->summary.state == ST_TASK_CANCELLED)
        l->box = ST_BOX_CANCELLED;
    else if (holder != NULL || t->summary.state == ST_TASK_HELD)
        l->box = ST_BOX_BUSY;
    if (holder != NULL && l->box == ST_BOX_BUSY)
        l->claimed = st_view_keep(c, st_str_of(holder));
    if (st_hold_named(l->state) == ST_HOLD_IN_PROGRESS)
        l->state.n = 0; /* that is what the box says */
}

bool st_queue_task_read(struct st_view_call *c, struct st_str entity, struct st_rendering *dots,
                        struct st_queue_task *out)
{
    struct queue_reader r = {c, dots, out};
    struct st_task *t = &out->summary;
    *out = (struct st_queue_task){.line = {.box = ST_BOX_OPEN, .priority = -1}};
    enum st_code code = st_task_read(c->src->kv, entity, &c->text, t);
    if (code == ST_NOT_FOUND || !st_view_check(c, code) || !t->is_task || t->is_message)
        return false;
    out->finished = st_task_finished(t->state);
    out->line.seq = st_view_keep(c, st_text_from(entity, 1));
    out->line.agent = st_view_keep(c, t->agent);
    if (!st_text_starts(t->key, ST_QUEUE_OWN_KEY) || t->key.n == strlen(ST_QUEUE_OWN_KEY))
        out->line.key = st_view_keep(c, t->key);
    if (!st_str_equal(t->channel, st_queue_channel(c->src)))
        out->line.channel = st_view_keep(c, t->channel);
    if (t->priority != ST_PRIORITY_DEFAULT)
        out->line.priority = t->priority;
    code = st_attribute_each(c->src->kv, entity, ST_STR(""), ST_STR(""), &c->scratch,
                             read_attribute, &r);
    fill_box(c, out, entity);
    return st_view_check(c, code);
}

/* --- choosing the tasks ----------------------------------------------------------------------- */

struct id {
    uint64_t number;
    char entity[ST_NUMBERED_SIZE + 1];
};

struct ids {
    struct st_view_call call;
    struct id *list;
    size_t count, cap;
    struct st_str stop; /* the key at which the last scan stopped; "": it reached the end */
};

static enum st_code ids_add(struct ids *x, struct st_task_id id)
{
    if (!st_grow(&x->list, &x->cap, x->count + 1, sizeof *x->list))
        return ST_NO_MEMORY;
    struct id *one = &x->list[x->count++];
    one->number = id.number;
    snprintf(one->entity, sizeof one->entity, "#%llu%s%.*s", (unsigned long long)id.number,
             id.suffix.n > 0 ? "@" : "", (int)id.suffix.n, id.suffix.p);
    return ST_OK;
}

static bool channel_fits(const struct ids *x, const struct st_task *t)
{
    const char *subject = x->call.src->subject;
    return subject[0] == '\0' || st_str_equal(t->channel, st_str_of(subject));
}

static enum st_code visit_open(void *arg, struct st_str key, struct st_str value)
{
    struct ids *x = arg;
    struct st_task_id id;
    (void)value;
    if (!st_task_id_take(key, 2, &id))
        return ST_DAMAGED;
    enum st_code code = ids_add(x, id);
    if (x->count <= OPEN_MAX)
        return code;
    x->stop = st_view_keep(&x->call, key);
    return ST_SCAN_STOP;
}

/* Drops the tasks of other channels, from index `first` on. */
static void keep_fitting(struct ids *x, size_t first)
{
    struct st_view_call *c = &x->call;
    size_t to = first;
    for (size_t i = first; i < x->count; i++) {
        struct st_task t;
        enum st_code code = st_task_read(c->src->kv, st_str_of(x->list[i].entity), &c->text, &t);
        if (st_view_check(c, code) && channel_fits(x, &t))
            x->list[to++] = x->list[i];
    }
    x->count = to;
}

/* Lists the first OPEN_MAX unfinished tasks by number. Returns whether there are more. */
static bool find_open(struct ids *x)
{
    const struct st_kv *kv = x->call.src->kv;
    for (struct st_str after = ST_STR(""); x->count <= OPEN_MAX; after = x->stop) {
        size_t first = x->count;
        x->stop = ST_STR("");
        st_view_check(&x->call, kv->scan(kv->ctx, ST_STR("qo"), after, visit_open, x));
        if (x->call.src->subject[0] != '\0')
            keep_fitting(x, first);
        if (x->stop.n == 0)
            return false;
    }
    x->count = OPEN_MAX;
    return true;
}

static enum st_code visit_any(void *arg, struct st_str key, struct st_str value)
{
    (void)key;
    (void)value;
    *(bool *)arg = true;
    return ST_SCAN_STOP;
}

/* Visits the summaries of the tasks and messages after this number. */
static void scan_after(struct st_view_call *c, uint64_t number,
                       enum st_code (*visit)(void *arg, struct st_str key, struct st_str value),
                       void *arg)
{
    const struct st_kv *kv = c->src->kv;
    st_buf_reset(&c->text);
    st_task_key(&c->text, (struct st_task_id){number, {"", 0}});
    if (st_view_allocated(c, !c->text.failed))
        st_view_check(c, kv->scan(kv->ctx, ST_STR("qt"), st_buf_str(&c->text), visit, arg));
}

/* The lowest number that no task comes after. */
static uint64_t find_top(struct st_view_call *c)
{
    uint64_t low = 0, high = ST_NUMBER_MAX;
    while (high - low > 1) {
        uint64_t middle = low + (high - low) / 2;
        bool any = false;
        scan_after(c, middle, visit_any, &any);
        low = any ? middle : low;
        high = any ? high : middle;
    }
    return high;
}

static enum st_code visit_finished(void *arg, struct st_str key, struct st_str value)
{
    struct ids *x = arg;
    struct st_task_id id;
    struct st_task t;
    if (!st_task_id_take(key, 2, &id) || st_task_decode(value, &t) != ST_OK)
        return ST_DAMAGED;
    bool shown = st_task_counts(&t) && (t.state == ST_TASK_DONE || t.state == ST_TASK_FAILED) &&
                 channel_fits(x, &t);

    /* The line of a rule tells how its last occurrence has ended. */
    return shown && !st_is_occurrence(id) ? ids_add(x, id) : ST_OK;
}

/* Lists the last tasks that are done or failed. Searches a growing range below the highest
 * number. Returns whether there may be more. */
static bool find_finished(struct ids *x)
{
    uint64_t top = find_top(&x->call);
    size_t first = x->count;
    for (uint64_t window = 2 * FINISHED_MAX;; window *= 4) {
        x->count = first;
        scan_after(&x->call, top > window ? top - window : 0, visit_finished, x);
        if (x->count - first > FINISHED_MAX)
            break;
        if (top <= window || window >= FINISHED_NUMBERS)
            return top > window;
    }
    memmove(x->list + first, x->list + x->count - FINISHED_MAX, FINISHED_MAX * sizeof *x->list);
    x->count = first + FINISHED_MAX;
    return true;
}

static int compare_ids(const void *a, const void *b)
{
    const struct id *x = a, *y = b;
    if (x->number != y->number)
        return x->number < y->number ? -1 : 1;
    return strcmp(x->entity, y->entity);
}

/* --- rendering -------------------------------------------------------------------------------- */

static void render_one(struct st_view_call *c, struct st_str entity, struct st_rendering *out)
{
    struct st_queue_task t;
    size_t dot_count = out->dot_count;
    if (!st_queue_task_read(c, entity, out, &t) || (t.finished && t.unlisted)) {
        out->dot_count = dot_count;
        return;
    }

    if (t.is_rule && c->src->times != NULL)
        t.line.recurs = st_str_of(c->src->times(c->src->holder_arg, entity));
    st_task_line_add(&out->text, &t.line);
    st_rendering_end_line(out);
}

enum st_code st_queue_render_others(const struct st_view_source *src, const struct st_map *shown,
                                    struct st_rendering *out)
{
    struct ids x = {.call = st_view_call_begin(src, NULL)};
    bool more_open = find_open(&x);
    if (find_finished(&x))
        st_rendering_add_line(out, st_str_of(st_queue_more_finished));
    if (x.count > 1)
        qsort(x.list, x.count, sizeof *x.list, compare_ids);
    for (size_t i = 0; x.call.code == ST_OK && i < x.count; i++) {
        struct st_str entity = st_str_of(x.list[i].entity);
        if (st_map_get(shown, 0, st_text_from(entity, 1)) == 0)
            render_one(&x.call, entity, out);
    }
    if (more_open)
        st_rendering_add_line(out, st_str_of(st_queue_more_open));
    free(x.list);
    st_view_allocated(&x.call, !out->failed);
    return st_view_call_end(&x.call);
}

enum st_code st_queue_render(const struct st_view_source *src, struct st_rendering *out)
{
    return st_queue_render_others(src, &(struct st_map){0}, out);
}
