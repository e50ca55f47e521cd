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

/* A version begins with the lines of its tasks, and an empty line ends those. */
static void list_tasks(const struct st_rendering *version, struct st_map *numbers)
{
    struct st_str number;
    for (size_t i = 0; i < version->line_count && st_rendering_line(version, i).n > 0; i++)
        if (st_task_line_seq(st_rendering_line(version, i), &number))
            *st_map_at(numbers, 0, number) = true;
}

/* Appends the numbers of the tasks with a hidden edit, with commas between them. */
static int find_hidden_edits(struct st_queue_update *u, const struct st_queue_file *shown,
                             struct st_buf *out)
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

    for (const struct st_file_task *t = shown->tasks; t < shown->tasks + shown->task_count; t++) {
        bool leaves = t->fate == ST_FATE_KNOWN && !st_map_get(&staying, 0, t->number);
        if (leaves && hides_own_edit(&search, t->number))
            st_buf_printf(out, "%s%.*s", out->n > 0 ? ", " : "", (int)t->number.n, t->number.p);
    }

    st_vector_release(&search.context);
    st_view_allocated(&search.call, st_map_release(&staying) && !out->failed);
    return st_lib_end_with(u->s, st_view_call_end(&search.call));
}

int st_adopted_report_hidden_edit(struct st_queue_update *u, const struct st_queue_file *shown,
                                  struct st_str text)
{
    ST_AUTO(st_buf_release) struct st_buf numbers = st_buf_new();
    int code = find_hidden_edits(u, shown, &numbers);
    if (code != STRATA_OK || numbers.n == 0)
        return code;

    char why[384];
    struct st_str named = st_text_cut(st_buf_str(&numbers), 100);
    snprintf(why, sizeof why,
             "another replica has removed or cancelled tasks (%.*s) before it had your edit of "
             "them; `strata show TASK` has the edit, and `strata reopen TASK` brings a task back",
             (int)named.n, named.p);
    return st_adopted_hold(u->s, u->e, text, why);
}
