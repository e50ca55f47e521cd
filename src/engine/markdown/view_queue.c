/*
 * view_queue.c - tasks, one line each (task_line.h), by number; with a subject those of one
 * channel.
 *
 *   - [ ] [seq:142] [depends:141] [agent:code-intel] build frontend
 *
 * There is a line for every task that is not finished, and for the last of those that are done or
 * failed; what is cancelled has none. An edit is
 *   a box, a word       what became of the task, as `strata done`, `fail`, `cancel`, `update` would
 *   a title, a mark     the attribute, superseding what the line showed
 *   a new line          a new task; its seq, if it has one, is what other new lines call it
 *   a missing line      the task is cancelled; one that is finished leaves the list (`unlisted`)
 * A line without a seq stands for a missing line with the same title or key. So an author who
 * rewrites the list loses no task. Marks that such a line omits keep their values.
 */
#include "engine/core/own_entities.h"
#include "engine/eventual/tracked_text_presence.h"
#include "engine/markdown/queue_rows.h"
#include "engine/markdown/view_reading.h"

#include <stdio.h>

bool st_queue_is_number(struct st_str name)
{
    char entity[ST_NUMBERED_SIZE + 1];
    struct st_task_id id;
    return name.n < ST_NUMBERED_SIZE &&
           snprintf(entity, sizeof entity, "#%.*s", (int)name.n, name.p) > 0 &&
           st_task_id_parse(st_str_of(entity), &id);
}

static bool identify(struct st_str line, struct st_str *id)
{
    return st_task_line_seq(line, id) && st_queue_is_number(*id);
}

static bool name_or_none(struct st_str name)
{
    return name.n == 0 || st_name_check(name) == ST_OK;
}

bool st_queue_line_check(struct st_task_line *t)
{
    uint64_t ms;
    if (t->seq.n > 1)
        st_take_text(&t->seq, "#");
    struct st_str list = t->depends, name;
    bool valid = t->title.n > 0 && st_value_check(t->title) == ST_OK && name_or_none(t->key) &&
                 name_or_none(t->agent) && name_or_none(t->channel) && name_or_none(t->parent) &&
                 name_or_none(t->state) &&
                 (t->not_before.n == 0 || st_time_parse(t->not_before, &ms));
    while (valid && st_task_line_next(&list, &name))
        valid = st_name_check(name) == ST_OK;
    return valid && (t->seq.n == 0 || st_queue_is_number(t->seq));
}

bool st_queue_line_parse(struct st_str line, struct st_buf *text, struct st_task_line *out)
{
    return st_task_line_parse(line, text, out) && st_queue_line_check(out);
}

static enum st_line_class classify(struct st_str line)
{
    struct st_buf text = st_buf_new();
    struct st_task_line t;
    if (st_str_equal(line, st_str_of(st_queue_more_open)) ||
        st_str_equal(line, st_str_of(st_queue_more_finished)))
        return ST_LINE_FIXED;
    bool good = st_queue_line_parse(line, &text, &t);
    bool known = good && t.seq.n > 0;
    st_buf_release(&text);
    return known ? ST_LINE_ITEM : good ? ST_LINE_NEW : ST_LINE_OTHER;
}

struct st_str st_queue_entity(struct st_view_call *c, struct st_str number)
{
    st_buf_reset(&c->text);
    if (number.n > 0)
        st_buf_printf(&c->text, "#%.*s", (int)number.n, number.p);
    st_view_allocated(c, !c->text.failed);
    return st_view_keep(c, st_buf_str(&c->text));
}

bool st_queue_lists(struct st_str list, struct st_str wanted)
{
    struct st_str name;
    while (st_task_line_next(&list, &name))
        if (st_str_equal(name, wanted))
            return true;
    return false;
}

struct st_view_fact st_queue_fact(struct st_str entity, const char *attribute, struct st_str value)
{
    struct st_view_fact f = {entity, st_str_of(attribute), value, ST_ITEM_ABSENT, false};
    if (value.n > 0) {
        f.kind = strcmp(attribute, "depends") == 0 ? ST_ITEM_MEMBER : ST_ITEM_VALUE;
        f.link = f.kind == ST_ITEM_MEMBER || strcmp(attribute, "parent") == 0;
    }
    return f;
}

struct st_str st_queue_word_of(const struct st_task_line *t, const struct st_task_line *before)
{
    if (st_task_line_ending(t) != NULL)
        return st_str_of(st_task_line_ending(t));
    if (t->box != ST_BOX_BUSY) {
        bool new_mark =
            t->state.n > 0 && (before == NULL || !st_str_equal(before->state, t->state));
        return new_mark ? t->state : ST_STR("open");
    }
    if (t->state.n > 0)
        return t->state;
    if (before != NULL && before->box == ST_BOX_BUSY)
        return st_queue_word_of(before, NULL);
    return t->claimed.n > 0 ? ST_STR("open") : ST_STR("in_progress");
}

struct st_str st_queue_priority(const struct st_task_line *t)
{
    static const char digits[] = "01234";
    return t->priority < 0 ? ST_STR("") : (struct st_str){&digits[t->priority], 1};
}

static bool shows(const struct st_op *op)
{
    return op->kind != ST_OP_COUNT && st_entity_kind(op->entity) == ST_ENTITY_NUMBERED;
}

static bool adopted_shows(const struct st_op *op)
{
    return shows(op) || st_str_equal(op->entity, ST_STR(ST_LAYOUT_ENTITY)) ||
           st_text_starts(op->entity, ST_QUEUE_PROSE_PREFIX);
}

const struct st_view st_view_queue = {
    .name = "queue",
    .file = "QUEUE.md",
    .takes_subject = true,
    .names_are_ids = true,
    .shows_claims = true,
    .things = {"task", "tasks"},
    .syntax = &st_queue_syntax,
    .render = st_queue_render,
    .shows = shows,
    .identify = identify,
    .classify = classify,
    .apply = st_queue_apply,
    .knows = st_queue_knows,
};

const struct st_view st_view_adopted_queue = {
    .name = "adopted-queue",
    .shows_claims = true,
    .things = {"task", "tasks"},
    .shows = adopted_shows,
    .apply = st_queue_apply,
};
