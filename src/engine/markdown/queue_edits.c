/* queue_edits.c - turns edited lines of the queue into operations and wishes. See view_queue.c. */
#include "engine/markdown/queue_rows.h"

#include "base/os/file_io.h"
#include "engine/causal/stage.h"
#include "engine/markdown/queue_names.h"

#include <inttypes.h>
#include <stdio.h>

/* --- names ------------------------------------------------------------------------------------ */

static bool exists(struct st_view_call *c, struct st_str number)
{
    struct st_task t;
    return st_queue_is_number(number) &&
           st_task_read(c->src->kv, st_queue_entity(c, number), &c->text, &t) == ST_OK;
}

struct queue_keyed {
    size_t prefix;
    struct st_buf entity;
};

static enum st_code visit_keyed(void *arg, struct st_str key, struct st_str value)
{
    struct queue_keyed *k = arg;
    struct st_task_id id;
    (void)value;
    if (!st_task_id_take(key, k->prefix, &id))
        return ST_DAMAGED;
    st_task_id_add(&k->entity, id);
    return k->entity.failed ? ST_NO_MEMORY : ST_SCAN_STOP;
}

struct st_str st_queue_keyed(struct st_view_call *c, struct st_str key)
{
    const struct st_kv *kv = c->src->kv;
    st_buf_reset(&c->text);
    st_task_key_keyed(&c->text, key);
    struct queue_keyed k = {c->text.n, st_buf_new()};
    if (st_view_allocated(c, !c->text.failed))
        st_view_check(c, kv->scan(kv->ctx, st_buf_str(&c->text), ST_STR(""), visit_keyed, &k));
    struct st_str entity = st_view_keep(c, st_buf_str(&k.entity));
    st_buf_release(&k.entity);

    struct st_task t;
    bool folded = st_task_read(kv, entity, &c->text, &t) == ST_OK && st_task_folded(&t);
    return folded ? st_view_keep(c, t.twin.lead) : entity;
}

/* --- lines of existing tasks ------------------------------------------------------------------ */

/* The edit of one task. */
struct queue_edit {
    struct st_view_call *call;
    const struct st_edit *edit;
    struct st_str entity;
    struct st_task_line before;
    struct st_queue_task now;
    bool loose; /* the line was rewritten: omitted marks keep their values */
    bool is_deleted;
};

static bool ends(struct st_str word)
{
    return st_task_finished(st_task_state_of(word));
}

static void wish(const struct queue_edit *q, enum st_wish_kind kind, struct st_str value)
{
    st_view_wish_add(q->call, (struct st_wish){.kind = kind,
                                               .entity = q->entity,
                                               .value = value,
                                               .line_is_deleted = q->is_deleted});
}

static bool differs(const struct queue_edit *q, struct st_str before, struct st_str after)
{
    return !st_str_equal(before, after) && (after.n > 0 || !q->loose);
}

static void write_field(const struct queue_edit *q, const char *attribute, struct st_str before,
                        struct st_str after)
{
    struct st_view_fact f = st_queue_fact(q->entity, attribute, after);
    struct st_view_fact was = st_queue_fact(q->entity, attribute, before);
    if (differs(q, before, after))
        st_view_register_write(q->call, &f, &was, q->edit);
}

static void remove_link(const struct queue_edit *q, struct st_str link)
{
    struct st_view_fact f = st_queue_fact(q->entity, "depends", link);
    st_view_member_remove(q->call, &f, q->edit);
}

/* An author may write another name for a dependency that the line showed. Then that one stays.
 * Returns whether the name means nothing else. */
static bool keep_fits(const struct queue_edit *q, struct st_str name, struct st_map *wanted)
{
    struct st_str fits = st_queue_fits(q->call, name);
    for (struct st_str rest = fits, id; st_task_line_next(&rest, &id);)
        *st_map_at(wanted, 0, id) = true;
    return st_queue_is_single(fits) && st_queue_lists(q->before.depends, fits);
}

static void write_depends(const struct queue_edit *q, struct st_str before, struct st_str after)
{
    struct st_view_call *c = q->call;
    struct st_map wanted = {0};
    for (struct st_str name; st_task_line_next(&after, &name);) {
        *st_map_at(&wanted, 0, name) = true;
        if (!st_queue_lists(before, name) && !keep_fits(q, name, &wanted))
            wish(q, ST_WISH_DEPEND, name);
    }
    for (struct st_str name; st_task_line_next(&before, &name);) {
        if (st_map_get(&wanted, 0, name))
            continue;
        remove_link(q, st_queue_entity(c, name));
        remove_link(q, st_queue_missing_link(c, name));
    }
    st_view_allocated(c, st_map_release(&wanted));
}

static struct st_str channel_of(const struct st_view_call *c, const struct st_task_line *t)
{
    return t->channel.n > 0 ? t->channel : st_str_of(c->src->subject);
}

static void write_fields(const struct queue_edit *q, const struct st_task_line *after)
{
    const struct st_task_line *before = &q->before;
    struct st_view_call *c = q->call;
    write_field(q, "title", before->title, after->title);
    write_field(q, "agent", before->agent, after->agent);
    if (differs(q, before->channel, after->channel))
        write_field(q, "channel", channel_of(c, before), channel_of(c, after));
    write_field(q, "priority", st_queue_priority(before), st_queue_priority(after));
    write_field(q, "not_before", before->not_before, after->not_before);
    if (after->parent.n == 0 || exists(c, after->parent))
        write_field(q, "parent", st_queue_entity(c, before->parent),
                    st_queue_entity(c, after->parent));
    else
        c->out->unknown += differs(q, before->parent, after->parent);
    if (differs(q, before->depends, after->depends))
        write_depends(q, before->depends, after->depends);
}

/* A change between unfinished states is a plain write of the attribute. A change that ends or
 * reopens a task becomes a wish. There is no wish if the task has changed since its author saw it,
 * or if the edit was applied before. */
static void write_state(const struct queue_edit *q, struct st_str is)
{
    struct st_str was = st_queue_word_of(&q->before, NULL);
    struct st_str now = st_queue_word_of(&q->now.line, NULL);
    struct st_view_fact f = st_queue_fact(q->entity, "state", is);
    bool moved = ends(was) && !st_str_equal(now, was);
    if (st_stage_named(was) == STRATA_STAGE_ASKING && !ends(is))
        q->call->out->unknown += !st_str_equal(was, is); /* only `reply` answers a question */
    else if (!ends(was) && !ends(is))
        write_field(q, "state", was, is);
    else if (!st_str_equal(now, is) && !moved && !st_view_was_written(q->call, &f, q->edit))
        wish(q, ST_WISH_STATE, is);
}

/* Changes the task of a rendered line to match `after`. If that is NULL, the line is missing:
 * cancels the task, or takes it off the list. */
static void apply_changed(struct st_view_call *c, const struct st_edit *e,
                          const struct st_task_line *after)
{
    struct queue_edit q = {.call = c, .edit = e, .is_deleted = after == NULL};
    if (!st_queue_line_parse(e->before, &c->before, &q.before))
        return;
    q.entity = st_queue_entity(c, q.before.seq);
    if (!st_queue_task_read(c, q.entity, NULL, &q.now))
        return;
    bool was_finished = ends(st_queue_word_of(&q.before, NULL)) && q.before.state.n == 0;
    if (after != NULL) {
        write_fields(&q, after);
        write_state(&q, st_queue_word_of(after, &q.before));
    } else if (!was_finished && !q.now.finished) {
        write_state(&q, ST_STR("cancelled"));
        if (e->held.n > 0) /* Strata has put its line back meanwhile */
            write_field(&q, "unlisted", ST_STR(""), ST_STR("yes"));
    } else if (was_finished && q.now.finished && !q.now.unlisted) {
        write_field(&q, "unlisted", ST_STR(""), ST_STR("yes"));
    }
}

/* --- new lines -------------------------------------------------------------------------------- */

static bool is_listed(const struct st_queue_task *t)
{
    return t->summary.state != ST_TASK_CANCELLED && !(t->finished && t->unlisted);
}

/* A new line has the key or number of an existing task: puts that task back on the list. */
static void apply_again(struct st_view_call *c, const struct st_task_line *after,
                        struct st_str entity)
{
    struct queue_edit q = {.call = c, .entity = entity};
    struct st_rendering shown;
    st_rendering_init(&shown);
    bool found = st_queue_task_read(c, entity, &shown, &q.now);
    q.edit = &(struct st_edit){.dots = shown.dots, .dot_count = shown.dot_count};
    q.before = q.now.line;
    if (found && is_listed(&q.now)) {
        c->out->unknown += !st_str_equal(q.before.title, after->title);
    } else if (found) {
        if (q.now.unlisted)
            write_field(&q, "unlisted", ST_STR("yes"), ST_STR(""));
        q.loose = true;
        write_fields(&q, after);
        struct st_str was = st_queue_word_of(&q.before, NULL), is = st_queue_word_of(after, NULL);
        if (!st_str_equal(was, is))
            wish(&q, ST_WISH_STATE, ST_STR("open"));
        if (!st_str_equal(was, is) && st_task_state_of(is) != ST_TASK_OPEN)
            wish(&q, ST_WISH_STATE, is);
    }
    st_rendering_release(&shown);
}

#define SAME_LINE_MAX 1000 /* how often one line may be added after its task left the list */

/* Makes the key of a new line from its text, the rendering that it was added to, the number of
 * equal lines before it, and how often it was added. Returns whether its task is on the list
 * already. That happens if a process died before it wrote the file, or if an editor saved an old
 * text again. */
static bool line_key(struct st_view_call *c, const struct st_edits *edits, struct st_str line,
                     size_t equal_count, char key[32])
{
    for (uint64_t i = 0; i < SAME_LINE_MAX; i++) {
        uint64_t parts[] = {st_checksum(c->src->subject, strlen(c->src->subject)),
                            st_checksum(edits->base, strlen(edits->base)),
                            st_checksum(line.p, line.n), equal_count, i};
        snprintf(key, 32, ST_QUEUE_OWN_KEY "%016" PRIx64, st_checksum(parts, sizeof parts));
        struct st_str entity = st_queue_keyed(c, st_str_of(key));
        if (entity.n == 0)
            return false;
        struct st_queue_task t;
        if (st_queue_task_read(c, entity, NULL, &t) &&
            (edits->base_known ? is_listed(&t) : !t.finished))
            break;
    }
    return true;
}

/* A line that was cut comes back with the number and the title of its cancelled task. */
static bool is_pasted_back(struct st_view_call *c, const struct st_task_line *t)
{
    struct st_queue_task task;
    if (t->seq.n == 0 || !st_queue_task_read(c, st_queue_entity(c, t->seq), NULL, &task))
        return false;
    return task.summary.state == ST_TASK_CANCELLED && st_str_equal(task.line.title, t->title);
}

/* Handles a line that belongs to no rendered line. `t` is what it says. */
static void apply_added(struct st_view_call *c, const struct st_edits *edits,
                        const struct st_edit *e, size_t equal_count, const struct st_task_line *t,
                        struct st_map *wishes)
{
    if (edits->base_known && is_pasted_back(c, t)) {
        apply_again(c, t, st_queue_entity(c, t->seq));
        c->out->unknown += e->notes.n > 0;
        return;
    }

    char key[32];
    struct st_wish w = {
        .kind = ST_WISH_ADD, .value = st_queue_word_of(t, NULL), .line = *t, .data = e->notes};
    bool invented = t->seq.n > 0 && c->src->founding && memchr(t->seq.p, '@', t->seq.n) == NULL;
    if (t->seq.n > 0 && (!invented || exists(c, t->seq))) {
        c->out->unknown++;
        return;
    }
    struct st_str entity = t->key.n > 0 ? st_queue_keyed(c, t->key) : ST_STR("");
    if (entity.n > 0) {
        if (edits->base_known) /* without the rendering, existing tasks stay unchanged */
            apply_again(c, t, entity);
        c->out->unknown += e->notes.n > 0;
        return;
    }
    if (t->key.n == 0) {
        bool there = line_key(c, edits, e->after, equal_count, key);
        if (there && t->seq.n == 0)
            return;
        w.line.key = st_str_of(key);
        if (there)
            w.entity = w.line.key; /* other lines may refer to its seq */
    }
    w.line.channel = channel_of(c, t);
    size_t outer = st_map_get(wishes, e->outer, ST_STR(""));
    if (outer != 0 && t->parent.n == 0)
        w.line.parent = c->out->wishes[outer - 1].line.key;
    st_view_wish_add(c, w);
    *st_map_at(wishes, e->place, ST_STR("")) = c->out->wish_count;
}

/* Whether a new line has the number of other work. A line that is saved again has a task already. */
static bool has_taken_number(struct st_view_call *c, const struct st_task_line *t)
{
    if (!exists(c, t->seq))
        return false;

    for (struct st_str fits = st_queue_fits(c, t->seq), id; st_task_line_next(&fits, &id);) {
        struct st_queue_task task;
        bool is_read = st_queue_task_read(c, st_queue_entity(c, id), NULL, &task);
        if (is_read && st_str_equal(task.line.title, t->title))
            return false;
    }
    return true;
}

/* The second line with one number is no edit, so this reads the whole block. */
static void find_taken_numbers(struct st_view_call *c, const struct st_edits *edits,
                               struct st_map *taken)
{
    struct st_map paired = {0};
    for (size_t i = 0; i < edits->count; i++)
        if (edits->list[i].kind == ST_EDIT_KEPT || edits->list[i].kind == ST_EDIT_CHANGED)
            *st_map_at(&paired, 0, edits->list[i].after) = true;

    for (struct st_str rest = st_buf_str(&edits->lines), line; st_line_next(&rest, &line);) {
        struct st_task_line t;
        bool is_new = !st_map_get(&paired, 0, line) && st_queue_line_parse(line, &c->after, &t);
        if (is_new && has_taken_number(c, &t))
            *st_map_at(taken, 0, st_view_keep(c, t.seq)) = true;
    }
    st_view_allocated(c, st_map_release(&paired));
}

/* A line with a taken number is refused. Its dependant would wait for the wrong task, so that is refused too. */
static bool depends_on_taken(const struct st_task_line *t, const struct st_map *taken)
{
    for (struct st_str names = t->depends, name; st_task_line_next(&names, &name);)
        if (st_map_get(taken, 0, name))
            return true;
    return false;
}

enum st_code st_queue_apply(const struct st_view_source *src, const struct st_edits *edits,
                            struct st_file_ops *out)
{
    struct st_view_call c = st_view_call_begin(src, out);
    struct st_map counts = {0}, wishes = {0}; /* by the place of a new task: its wish, from 1 */
    struct st_map taken = {0};
    find_taken_numbers(&c, edits, &taken);

    struct st_task_line t;
    for (size_t i = 0; c.code == ST_OK && i < edits->count; i++) {
        const struct st_edit *e = &edits->list[i];
        bool is_new = e->kind == ST_EDIT_ADDED && st_queue_line_parse(e->after, &c.after, &t);
        if (e->kind == ST_EDIT_REMOVED)
            apply_changed(&c, e, NULL);
        else if (e->kind == ST_EDIT_CHANGED && st_queue_line_parse(e->after, &c.after, &t))
            apply_changed(&c, e, &t);
        else if (is_new && depends_on_taken(&t, &taken))
            out->unknown++;
        else if (is_new)
            apply_added(&c, edits, e, (*st_map_at(&counts, 0, e->after))++, &t, &wishes);
    }
    st_view_allocated(&c, st_map_release(&taken));
    st_view_allocated(&c, st_map_release(&counts));
    st_view_allocated(&c, st_map_release(&wishes));
    return st_view_call_end(&c);
}
