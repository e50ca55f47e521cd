/* adopted_hidden_edits.c - see adopted_hidden_edits.h. */
#include "api/files/views/adopted_hidden_edits.h"

#include "api/files/views/adopted_replay.h"
#include "api/files/views/views.h"
#include "engine/store/log/log_epoch_folding.h"

#include <stdio.h>

struct hidden_edit_search {
    struct st_log *log;
    struct st_view_call call;
    struct st_dot removal;    /* the last one whose context was read */
    struct st_vector context; /* what its replica had seen by then */
};

/* The record that has given the attribute its value. With `value`, only that value counts. Counter 0: none. */
static struct st_dot writer_of(struct st_view_call *c, struct st_str entity, const char *attribute,
                               const char *value)
{
    struct st_attribute a;
    enum st_code code =
        st_attribute_read(c->src->kv, entity, st_str_of(attribute), &c->scratch, &a);
    if (!st_view_check(c, code) || !a.present || a.shown == a.count)
        return (struct st_dot){0};

    const struct st_item *item = &a.items[a.shown];
    bool fits = value == NULL || st_str_equal(item->value, st_str_of(value));
    return fits ? item->dot : (struct st_dot){0};
}

static bool is_own(const struct hidden_edit_search *search, struct st_dot record)
{
    return record.counter > 0 && record.writer.replica == search->log->identity.replica;
}

/* One save may delete many lines. A writer's context only grows, so that of an earlier removal mostly answers. */
static bool has_seen(struct hidden_edit_search *search, struct st_dot removal, struct st_dot edit)
{
    bool follows_last = st_writer_compare(removal.writer, search->removal.writer) == 0 &&
                        removal.counter >= search->removal.counter;
    if (follows_last && st_vector_has(&search->context, edit))
        return true;

    search->removal = removal;
    search->context.count = 0;

    /* A removal that is archived has no context any more, and is too old for a question. */
    bool is_known = st_folds_context_of_record(search->log, removal, &search->context) == ST_OK;
    return !is_known || st_vector_has(&search->context, edit);
}

static bool hides_own_edit(struct hidden_edit_search *search, struct st_str number)
{
    struct st_view_call *c = &search->call;
    struct st_str entity = st_queue_entity(c, number);
    struct st_dot removal = writer_of(c, entity, "state", "cancelled");
    if (removal.counter == 0)
        removal = writer_of(c, entity, "unlisted", "yes");
    if (removal.counter == 0 || is_own(search, removal))
        return false;

    const struct st_dot edits[] = {writer_of(c, entity, "title", NULL),
                                   writer_of(c, entity, "data", NULL)};
    for (size_t i = 0; i < sizeof edits / sizeof *edits; i++)
        if (is_own(search, edits[i]) && !has_seen(search, removal, edits[i]))
            return true;
    return false;
}

/* This replica may have an edit that its author has not seen, because the editor had an older version open. */
static bool has_changed_since_base(const struct st_queue_update *u, struct st_str number)
{
    if (u->base == NULL || u->base == &u->latest)
        return false;

    const struct st_file_task *seen = st_queue_version_task(u->base, number);
    const struct st_file_task *now = st_queue_version_task(&u->latest, number);
    if (seen == NULL || now == NULL)
        return false;

    struct st_str title = st_str_of(now->planned->item.title);
    struct st_str notes = st_buf_str(&now->listed->notes);
    return !st_str_equal(title, st_str_of(seen->planned->item.title)) ||
           !st_str_equal(notes, st_buf_str(&seen->listed->notes));
}

/* A version begins with the lines of its tasks, and an empty line ends those. */
static void list_tasks(const struct st_rendering *version, struct st_map *numbers)
{
    struct st_str number;
    for (size_t i = 0; i < version->line_count && st_rendering_line(version, i).n > 0; i++)
        if (st_task_line_seq(st_rendering_line(version, i), &number))
            *st_map_at(numbers, 0, number) = true;
}

/* Appends the numbers of the tasks with a hidden edit, with commas between them. */
static int find_hidden_edits(struct st_queue_update *u, struct st_buf *out)
{
    int code = st_lib_begin(u->s);
    if (code != STRATA_OK)
        return code;

    struct st_view_source source = st_view_source(u->s, u->e->view.subject);
    struct hidden_edit_search search = {.log = &u->s->log,
                                        .call = st_view_call_begin(&source, NULL),
                                        .context.alloc = u->s->log.alloc};
    struct st_map staying = {0};
    list_tasks(u->next->version, &staying);

    const struct st_queue_file *shown = &u->latest.file;
    for (size_t i = 0; i < shown->task_count; i++) {
        struct st_str number = shown->tasks[i].seq;
        bool leaves = number.n > 0 && !st_map_get(&staying, 0, number);
        if (leaves && (has_changed_since_base(u, number) || hides_own_edit(&search, number)))
            st_buf_printf(out, "%s%.*s", out->n > 0 ? ", " : "", (int)number.n, number.p);
    }

    st_vector_release(&search.context);
    st_view_allocated(&search.call, st_map_release(&staying) && !out->failed);
    return st_lib_end_with(u->s, st_view_call_end(&search.call));
}

int st_adopted_report_hidden_edits(struct st_queue_update *u)
{
    ST_AUTO(st_buf_release) struct st_buf numbers = st_buf_new();
    int code = find_hidden_edits(u, &numbers);
    if (code != STRATA_OK || numbers.n == 0)
        return code;

    char why[384];
    struct st_str named = st_text_cut(st_buf_str(&numbers), 100);
    snprintf(why, sizeof why,
             "tasks (%.*s) were deleted by an author who had not seen their latest edit; to keep "
             "one, paste its lines back from the saved text",
             (int)named.n, named.p);
    return st_adopted_hold(u->s, u->e, u->latest.text, why);
}
