/*
 * taking_back.c - see internal/taking_back.h. docs/internals/going-back.md has the design.
 *
 * A fact, a field of a task, a file's mode and a line of a queue's layout are all attributes, so one rule serves them:
 * the earlier value returns, unless somebody else has written since. The undo is such a write, so a second run
 * changes nothing. But a value that an undo brings back belongs to its first author again.
 */
#include "api/facts/facts.h"
#include "api/files/commands/file_take_back.h"
#include "api/files/list/entry_state.h"
#include "api/files/recording/appending.h"
#include "api/files/removals/removal_review.h"
#include "api/files/rules/candidates.h"
#include "api/files/update/locking.h"
#include "api/files/views/adopted_layout.h"
#include "api/internal/saved_outcomes.h"
#include "api/taking_back/undo.h"

#include <stdlib.h>
#include <sys/param.h>

static void undo_release(struct st_taking *u)
{
    st_git_users_release(&u->users);
    (void)st_map_release(&u->map);
    free(u->targets);
    st_file_ops_release(&u->ops);
    st_arena_reset(&u->arena);
}

static int read_as_of(struct st_taking *u, const struct st_taken_target *t, uint64_t as_of_ms,
                      strata_attribute *then, strata_attribute *now)
{
    int code = st_lib_begin(u->s);
    if (code != STRATA_OK)
        return code;
    enum st_code got = st_history_as_of(u->s, t->entity, t->attribute, as_of_ms, then);
    if (got == ST_OK)
        got = st_history_as_of(u->s, t->entity, t->attribute, UINT64_MAX, now);
    return st_lib_end_with(u->s, got);
}

int st_target_read(struct st_taking *u, const struct st_taken_target *t, strata_attribute *then,
                   strata_attribute *now)
{
    uint64_t before_ms = MAX(t->first_ms - 1, st_target_is_overwritten(t) ? 0 : t->other_ms);
    return read_as_of(u, t, before_ms, then, now);
}

void st_target_collect(struct st_taking *u, const struct st_taken_target *t, enum st_op_kind kind,
                       const strata_item *item)
{
    struct st_op op = st_task_op(kind, t->entity, t->attribute,
                                 st_str_of(kind != ST_OP_UNSET ? item->value : NULL));
    op.value_kind = kind != ST_OP_UNSET && item->link ? ST_VALUE_LINK : ST_VALUE_TEXT;
    u->failed |= !st_file_ops_add(&u->ops, st_str_of(u->s->agent), &op, NULL, 0);
}

/* Whether the item is a part of the target, and the other attribute lacks it. */
static bool is_missing_in(const strata_attribute *other, const struct st_taken_target *t,
                          const strata_item *item)
{
    for (const strata_item *o = other->items; o < other->items + other->count; o++)
        if (o->kind == item->kind && o->link == item->link && strcmp(o->value, item->value) == 0)
            return false;
    return item->kind != STRATA_ITEM_ABSENT &&
           (t->member[0] == '\0' || strcmp(t->member, item->value) == 0);
}

static int has_value_of(struct st_taking *u, const struct st_taken_target *t, uint64_t time_ms,
                        bool *out)
{
    strata_attribute then, now;
    int code = read_as_of(u, t, time_ms, &then, &now);
    *out = code == STRATA_OK;
    for (size_t i = 0; *out && i < now.count + then.count; i++)
        *out = i < now.count ? !is_missing_in(&then, t, &now.items[i])
                             : !is_missing_in(&now, t, &then.items[i - now.count]);
    return code;
}

/* If an undo has brought the selected value back, the writes since then are no later changes. */
static int forget_undone_writes(struct st_taking *u, struct st_taken_target *t)
{
    if (t->first_ms == 0 || t->attribute[0] == '\0' || t->other_ms == t->other_authored_ms)
        return STRATA_OK;

    uint64_t selected_ms = t->authored_ms != 0 ? t->authored_ms : t->last_ms;
    bool has_later_author = t->other_authored_ms >= selected_ms;
    bool is_selected = !st_target_is_overwritten(t), is_of_other = false;
    int code = is_selected ? STRATA_OK : has_value_of(u, t, selected_ms, &is_selected);
    if (code == STRATA_OK && has_later_author)
        code = has_value_of(u, t, t->other_authored_ms, &is_of_other);
    if (is_selected && !is_of_other)
        t->other_ms = has_later_author ? t->earlier_ms : t->other_authored_ms;
    return code;
}

/* An archived event does not always say that it was the first. So the selected writes have added a task if it had no
 * title before them. */
static int note_addition(struct st_taking *u, struct st_taken_target *task)
{
    const struct st_taken_target *title = st_target_find(u, task->entity, "title", "");
    if (title == NULL || !st_target_is_whole(task, ST_ENTITY_NUMBERED))
        return STRATA_OK;

    strata_attribute then, now;
    int code = read_as_of(u, title, title->first_ms - 1, &then, &now);
    task->is_added = code == STRATA_OK && then.count == 0;
    return code;
}

static void add_to_diff(struct st_buf *diff, const struct st_taken_target *t, char sign,
                        const char *value)
{
    bool is_layout = strcmp(t->entity, ST_LAYOUT_ENTITY) == 0;
    struct st_str rest = st_str_of(is_layout ? st_layout_words_of(value) : value);
    for (struct st_str line; diff != NULL && st_line_next(&rest, &line);) {
        st_buf_add_char(diff, sign);
        if (!is_layout)
            st_buf_printf(diff, "%s %s: ", t->entity, t->attribute);
        st_buf_add_line(diff, line);
    }
}

int st_take_back_attribute(struct st_taking *u, const struct st_taken_target *t,
                           struct st_taken_item *out)
{
    strata_attribute then, now;
    int code = st_target_read(u, t, &then, &now);
    for (size_t i = 0; code == STRATA_OK && i < now.count + then.count; i++) {
        bool goes = i < now.count;
        const strata_item *item = goes ? &now.items[i] : &then.items[i - now.count];
        if (!is_missing_in(goes ? &then : &now, t, item))
            continue;

        if (st_target_is_overwritten(t)) {
            out->why = "changed";
            break;
        }
        out->change = "reverted";
        add_to_diff(u->request->diff, t, goes ? '+' : '-', item->value);
        if (item->kind == STRATA_ITEM_MEMBER)
            st_target_collect(u, t, goes ? ST_OP_REMOVE : ST_OP_ADD, item);
        else if (!goes || then.shown == NULL)
            st_target_collect(u, t, goes ? ST_OP_UNSET : ST_OP_SET, item);
    }
    return code;
}

static const char *path_of(const struct st_taken_target *file)
{
    return file->entity + strlen(ST_DOCUMENT_PREFIX);
}

/* If the author has also saved the file, the executable bit belongs to that text, which may be its first. */
static bool goes_back_alone(struct st_taking *u, const struct st_taken_target *t)
{
    bool is_question = strstr(t->attribute, STRATA_MISSING_MARK) != NULL;
    bool is_lone_mode = !u->request->only_queues && st_target_find(u, t->entity, "", "") == NULL;
    bool is_covered = st_taking_covers(u, path_of(t)) && st_files_entry(u->s, path_of(t)) != NULL;
    return is_covered && (is_question || is_lone_mode);
}

static int take_back_value(struct st_taking *u, const struct st_taken_target *t)
{
    enum st_entity_kind kind = st_entity_kind(st_str_of(t->entity));
    if (kind == ST_ENTITY_NUMBERED)
        return st_take_back_field(u, t);

    bool is_layout = strcmp(t->entity, ST_LAYOUT_ENTITY) == 0;
    if (is_layout && st_is_place_of_kept_task(u, t->attribute))
        return STRATA_OK;

    struct st_taken_item item = {is_layout ? ST_TAKEN_QUEUE_LINE : ST_TAKEN_FACT, t->entity,
                                 .detail = t->attribute};
    if (kind == ST_ENTITY_DOCUMENT)
        item = (struct st_taken_item){ST_TAKEN_FILE, .name = path_of(t)};
    if (kind == ST_ENTITY_DOCUMENT && !goes_back_alone(u, t))
        return STRATA_OK;

    int code = st_take_back_attribute(u, t, &item);
    bool is_news = item.change != NULL || (item.why != NULL && !is_layout);
    return code == STRATA_OK && is_news ? u->request->visit(u->request->arg, &item) : code;
}

/* Collects the lines of this layout. NULL: all other attributes. */
static int take_back_values(struct st_taking *u, const char *layout)
{
    int code = STRATA_OK;
    for (struct st_taken_target *t = u->targets; code == STRATA_OK && t < u->targets + u->count;
         t++) {
        bool is_line = strcmp(t->entity, ST_LAYOUT_ENTITY) == 0;
        bool is_of_layout =
            is_line && layout != NULL && st_text_starts(st_str_of(t->attribute), layout);
        bool is_due = layout != NULL ? is_of_layout : !is_line;
        if (is_due && t->attribute[0] != '\0' && t->first_ms != 0)
            code = take_back_value(u, t);
    }
    return code;
}

static int write_collected(struct st_taking *u, const struct st_file_entry *queue)
{
    ST_AUTO(st_file_ops_release) struct st_file_ops ops = u->ops;
    u->ops = (struct st_file_ops){0};
    if (u->failed || u->map.failed)
        return st_lib_no_memory(u->s);
    if (ops.count == 0 || u->request->is_dry_run)
        return STRATA_OK;
    return queue != NULL ? st_adopted_layout_write(u->s, queue, &ops)
                         : st_files_write_undo(u->s, &ops);
}

static int take_back_tasks_and_facts(struct st_taking *u)
{
    int code = st_taking_plan_tasks(u);
    if (code == STRATA_OK)
        code = take_back_values(u, NULL);
    for (size_t i = 0; code == STRATA_OK && i < u->count; i++)
        if (st_target_is_whole(&u->targets[i], ST_ENTITY_NUMBERED))
            code = st_take_back_task(u, &u->targets[i]);
    return code == STRATA_OK ? write_collected(u, NULL) : code;
}

static int take_back_layout(struct st_taking *u, const struct st_map_entry *layout)
{
    const struct st_file_entry *queue = &u->s->files->registry.list[layout->value - 1];
    int code = st_taking_keep_headings(u, queue);
    if (code == STRATA_OK)
        code = take_back_values(u, layout->text.p);
    return code == STRATA_OK ? write_collected(u, queue) : code;
}

static int take_back_files(struct st_taking *u)
{
    /* An archive may be moved away, or lack dropped versions. Then only the files know of their changes. */
    bool is_archived = u->request->since_ms <= st_index_base(u->s->index).until_ms;
    int code = is_archived ? st_shared_file_each(u->s, NULL, st_taking_add_file, u) : STRATA_OK;
    if (code != STRATA_OK)
        return code;

    ST_AUTO(st_path_candidates_release) struct st_path_candidates files = {0};
    for (const struct st_taken_target *t = u->targets; t < u->targets + u->count; t++)
        if (st_target_is_whole(t, ST_ENTITY_DOCUMENT) && st_taking_covers(u, path_of(t)))
            st_path_candidates_add(&files,
                                   (struct st_path_candidate){path_of(t), .is_received = true});

    code = st_path_candidates_judge(u->s, &files);
    for (size_t i = 0; code == STRATA_OK && i < files.count; i++) {
        const struct st_path_candidate *file = &files.list[i];
        struct st_taken_item untracked = {.name = file->path, .why = "untracked"};
        if (st_path_candidate_is_tracked(u->s, file))
            code = st_file_take_back(u->s, u->request, &u->users, file->path);
        else if (st_files_entry(u->s, file->path) == NULL)
            code = u->request->visit(u->request->arg, &untracked);
    }
    return code;
}

/* A change that is on hold has no record, so it may be that of any author. */
static int list_files_on_hold(struct st_taking *u)
{
    int code = STRATA_OK;
    const struct st_file_list *files = &u->s->files->registry;
    for (size_t i = 0; code == STRATA_OK && i < files->count; i++) {
        struct st_taken_item item = {ST_TAKEN_ON_HOLD, .name = files->list[i].path};
        if (st_entry_why_held_back(&files->list[i]) != NULL && st_taking_covers(u, item.name))
            code = u->request->visit(u->request->arg, &item);
    }
    return code;
}

static int take_back(struct st_taking *u, uint64_t *end)
{
    int code = st_taking_find_places(u);
    if (code == STRATA_OK)
        code = strata_events_end(u->s, end);
    if (code != STRATA_OK || (u->request->only_queues && !u->request->has_queue))
        return code;

    st_removals_are_ordered(u->s);
    code = st_taking_find_targets(u, *end);
    for (size_t i = 0; code == STRATA_OK && i < u->count; i++)
        code = forget_undone_writes(u, &u->targets[i]);
    for (size_t i = 0; code == STRATA_OK && i < u->count; i++)
        code = note_addition(u, &u->targets[i]);
    if (code == STRATA_OK)
        code = take_back_tasks_and_facts(u);
    for (size_t i = 0; code == STRATA_OK && i < u->map.count; i++)
        if (u->map.list[i].scope == ST_OF_LAYOUT)
            code = take_back_layout(u, &u->map.list[i]);
    if (code != STRATA_OK || u->request->only_queues)
        return code;
    code = take_back_files(u);
    return code == STRATA_OK ? list_files_on_hold(u) : code;
}

int st_take_back(strata *s, struct st_take_back *request)
{
    ST_ENTER(s);
    int code = strata_files_update(s, 0, NULL); /* an unrecorded save belongs in the history */
    if (code == STRATA_OK)
        code = st_files_begin(s);
    if (code != STRATA_OK)
        return code;

    ST_AUTO(undo_release) struct st_taking u = {s, .request = request};
    struct st_own_times times = {.s = s};
    uint64_t end = 0;
    code = st_files_end(s, take_back(&u, &end));
    if (code == STRATA_OK)
        code = st_events_between(s, end, UINT64_MAX, st_own_times_note, &times);
    request->agent = s->agent[0] != '\0' ? s->agent : s->files->agent;
    request->first_ms = times.first_ms;
    request->last_ms = times.last_ms;
    return code == STRATA_OK && times.first_ms != 0 ? strata_files_update(s, 0, NULL) : code;
}
