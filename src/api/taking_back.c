/*
 * taking_back.c - see internal/taking_back.h. docs/internals/going-back.md has the design.
 *
 * One pass over the events since that time finds the *targets*: what the selected changes have written. A fact, a
 * field of a task and a line of a queue's layout are all attributes, so one rule serves them: the earlier value
 * returns, unless somebody else has written since. The undo is such a write, so a second run changes nothing.
 */
#include "api/facts/facts.h"
#include "api/files/commands/file_take_back.h"
#include "api/files/commands/version_list.h"
#include "api/files/recording/appending.h"
#include "api/files/removals/removal_review.h"
#include "api/files/rules/candidates.h"
#include "api/files/update/locking.h"
#include "api/files/views/views.h"
#include "api/internal/saved_outcomes.h"
#include "api/tasks/tasks.h"
#include "engine/entries/entries.h"
#include "engine/eventual/tracked_text_presence.h"
#include "engine/markdown/queue_layout.h"

#include <ctype.h>
#include <limits.h>
#include <stdlib.h>
#include <sys/param.h>

/* The scopes of the map. A target has its index there, plus one. */
enum { OF_TARGET, OF_PLACE, OF_CHANNEL, OF_LAYOUT };

struct target {
    const char *entity, *attribute, *member; /* "": the whole entity, or the whole attribute */
    uint64_t first_ms, last_ms;              /* of the selected writes; 0: there are none */
    uint64_t other_ms;                       /* the latest write of anybody else */
    uint64_t replica;                        /* of the first selected write */
    const char *heading_position; /* of a queue's heading that such a write has removed */

    /* Of a whole task. */
    bool is_added;
    const char *state;        /* that it is to get; NULL: it keeps its own */
    const char *change, *why; /* as in struct st_taken_item */
};

struct undo {
    strata *s;
    struct st_take_back *request;
    struct st_git_users users;
    struct st_map map;
    struct target *targets;
    size_t count, cap;
    struct st_file_ops ops;
    struct st_arena arena;
    bool covers_all; /* tasks and facts, and not only the tasks of the queues */
    bool failed;     /* out of memory */
};

static void undo_release(struct undo *u)
{
    st_git_users_release(&u->users);
    (void)st_map_release(&u->map);
    free(u->targets);
    st_file_ops_release(&u->ops);
    st_arena_reset(&u->arena);
}

static const char *keep(struct undo *u, const char *text)
{
    const char *copy = st_arena_text(&u->arena, st_str_of(text));
    u->failed |= copy == NULL;
    return copy != NULL ? copy : "";
}

static bool has(const struct undo *u, size_t scope, const char *name)
{
    return st_map_get(&u->map, scope, st_str_of(name)) != 0;
}

/* Lent by the arena. */
static struct st_str key_of(struct undo *u, const char *entity, const char *attribute,
                            const char *member)
{
    ST_AUTO(st_buf_release) struct st_buf key = st_buf_new();
    st_buf_printf(&key, "%s\n%s\n%s", entity, attribute, member);
    u->failed |= key.failed;
    return st_str_of(keep(u, st_buf_text(&key)));
}

static struct target *any_target(struct undo *u, const char *entity, const char *attribute,
                                 const char *member)
{
    size_t number = st_map_get(&u->map, OF_TARGET, key_of(u, entity, attribute, member));
    return number != 0 ? &u->targets[number - 1] : NULL;
}

/* NULL: no selected change has written it. */
static struct target *find_target(struct undo *u, const char *entity, const char *attribute,
                                  const char *member)
{
    struct target *t = any_target(u, entity, attribute, member);
    return t != NULL && t->first_ms != 0 ? t : NULL;
}

static bool is_whole(const struct target *t, enum st_entity_kind kind)
{
    return t->first_ms != 0 && t->attribute[0] == '\0' &&
           st_entity_kind(st_str_of(t->entity)) == kind;
}

/* --- the places ------------------------------------------------------------------------------- */

static bool is_in_places(const struct undo *u, const char *path)
{
    for (const struct st_map_entry *e = u->map.list; e < u->map.list + u->map.count; e++)
        if (e->scope == OF_PLACE && st_path_is_at_or_below(path, e->text.p))
            return true;
    return false;
}

static int find_places(struct undo *u)
{
    const char *const *paths = u->request->paths;
    for (size_t i = 0; i == 0 || (paths[0] != NULL && paths[i] != NULL); i++) {
        char where[ST_PATH_SIZE] = "./";
        int code = paths[i] != NULL ? st_files_find_place(u->s, paths[i], where) : STRATA_OK;
        if (code != STRATA_OK)
            return code;

        bool is_missing =
            paths[i] != NULL && st_path_on_disk(u->s->dir, paths[i]) == ST_DISK_NOTHING;
        if (is_missing && !u->request->only_queues && !st_path_has_history(u->s, paths[i]))
            return st_lib_fail(u->s, ST_NOT_FOUND, "no shared file is or was at %s", where);
        *st_map_at(&u->map, OF_PLACE, st_str_of(keep(u, where))) = true;
    }
    u->covers_all = has(u, OF_PLACE, "./") && !u->request->only_queues;

    const struct st_file_list *files = &u->s->files->registry;
    for (const struct st_file_entry *e = files->list; e < files->list + files->count; e++) {
        const struct st_view *view = e->kind == ST_ENTRY_VIEW ? st_view_find(e->view.name) : NULL;
        if ((view != &st_view_queue && view != &st_view_adopted_queue) || !is_in_places(u, e->path))
            continue;

        char layout[ST_LAYOUT_NAME_SIZE];
        st_layout_name(e->path, e->view.subject, layout);
        *st_map_at(&u->map, OF_LAYOUT, st_str_of(keep(u, layout))) = (size_t)(e - files->list) + 1;
        *st_map_at(&u->map, OF_CHANNEL, st_str_of(keep(u, e->view.subject))) = true;
        u->request->has_queue = true;
    }
    return STRATA_OK;
}

/* --- the targets ------------------------------------------------------------------------------ */

struct seen_write {
    const strata_event *event;
    uint64_t replica;
    bool is_selected;
};

static void note_write(struct undo *u, struct seen_write w, const char *entity,
                       const char *attribute, const char *member)
{
    size_t *number = st_map_at(&u->map, OF_TARGET, key_of(u, entity, attribute, member));
    u->failed |= !st_grow(&u->targets, &u->cap, u->count + 1, sizeof *u->targets);
    if (u->failed)
        return;
    if (*number == 0) {
        u->targets[u->count] =
            (struct target){keep(u, entity), keep(u, attribute), .member = keep(u, member)};
        *number = ++u->count;
    }

    struct target *t = &u->targets[*number - 1];
    uint64_t *latest_ms = w.is_selected ? &t->last_ms : &t->other_ms;
    *latest_ms = MAX(*latest_ms, w.event->time_ms);
    if (w.is_selected && (t->first_ms == 0 || w.event->time_ms < t->first_ms)) {
        t->first_ms = w.event->time_ms;
        t->replica = w.replica;
    }
    t->is_added |= w.is_selected && w.event->first && strcmp(w.event->attribute, "title") == 0;
}

static bool belongs_to_state(const char *attribute)
{
    return st_text_lists(ST_STR("state result reason"), ' ', st_str_of(attribute));
}

/* The file had those tasks and lines before this replica adopted it as a queue, so they are no changes. */
static void forget_adoption(struct undo *u, uint64_t replica)
{
    for (struct target *t = u->targets; t < u->targets + u->count; t++) {
        bool is_of_queue = t->entity[0] == '#' || strcmp(t->entity, ST_LAYOUT_ENTITY) == 0;
        if (is_of_queue && t->replica == replica)
            *t = (struct target){t->entity, t->attribute, t->member, .other_ms = t->other_ms};
    }
}

static void note_layout(struct undo *u, struct seen_write w)
{
    const strata_event *e = w.event;
    struct st_str name = st_str_of(e->attribute), member = st_str_of(e->value);
    if (st_map_get(&u->map, OF_LAYOUT, st_take_until(&name, ' ')) == 0)
        return;
    note_write(u, w, e->entity, e->attribute, "");

    (void)st_take_until(&member, ' ');
    struct st_str owner = st_take_until(&member, ' ');
    struct target *line = find_target(u, e->entity, e->attribute, "");
    if (line != NULL && w.is_selected && e->kind == STRATA_REMOVE && st_heading_level(member) > 0)
        line->heading_position = keep(u, e->value);

    /* A note would go with its task. So whoever writes one has changed that task. */
    char task[ST_NUMBERED_SIZE + 2];
    snprintf(task, sizeof task, "#%.*s", (int)owner.n - 1, owner.p + 1);
    if (!w.is_selected && owner.n > 1 && tolower((unsigned char)owner.p[0]) == ST_LAYOUT_NOTE)
        note_write(u, w, task, "", "");
}

static int note_event(void *arg, const strata_event *e)
{
    struct undo *u = arg;
    struct st_change_origin origin = st_change_origin(e->agent, e->replica, e->id, e->time_ms);
    strcpy(origin.writer, st_event_presumed_writer(e));
    struct seen_write w = {e, origin.replica_id,
                           st_take_back_selects(u->request, &u->users, &origin)};

    struct st_str entity = st_str_of(e->entity);
    enum st_entity_kind kind = st_entity_kind(entity);
    bool is_file = kind == ST_ENTITY_DOCUMENT && !st_entity_is_file_data(e->entity);
    bool is_write = e->kind >= STRATA_SET && e->kind <= STRATA_REMOVE && !e->repeats;
    bool is_of_task = is_write && kind == ST_ENTITY_NUMBERED;
    bool is_editable =
        st_task_field_has(st_str_of(e->attribute), STRATA_FIELD_ON_UPDATE | STRATA_FIELD_LIST);
    bool is_report = e->kind == STRATA_SET && strcmp(e->attribute, "reported") == 0;
    bool is_field = is_of_task && (is_editable || is_report || belongs_to_state(e->attribute));
    bool is_comment = is_of_task && strcmp(e->attribute, "comment") == 0;
    bool is_fact = is_write && kind == ST_ENTITY_FACT && st_own_entity(entity) == NULL;
    bool is_mode = is_file && strcmp(e->attribute, ST_DOCUMENT_MODE) == 0;

    if ((is_file && !is_mode) || is_field || is_comment)
        note_write(u, w, e->entity, "", "");
    if (is_field || is_mode || (is_fact && u->covers_all))
        note_write(u, w, e->entity, e->attribute, e->kind >= STRATA_ADD ? e->value : "");
    if (is_write && strcmp(e->entity, ST_LAYOUT_ENTITY) == 0)
        note_layout(u, w);
    if (is_file && w.is_selected && e->kind == STRATA_ADD &&
        strcmp(e->value, ST_PRESENCE_VIEW) == 0)
        forget_adoption(u, w.replica);
    return u->failed ? STRATA_NO_MEMORY : STRATA_OK;
}

struct own_times {
    const strata *s;
    uint64_t first_ms, last_ms;
};

static int note_own_time(void *arg, const strata_event *e)
{
    struct own_times *times = arg;
    if (st_text_starts(st_str_of(e->id), st_own_replica_id(times->s))) {
        times->first_ms = times->first_ms != 0 ? times->first_ms : e->time_ms;
        times->last_ms = e->time_ms;
    }
    return STRATA_OK;
}

/* What arrived before a record of this replica is older than that. So the search goes back to such a record. */
static int find_targets(struct undo *u, uint64_t end)
{
    int code = st_git_users_read(u->s, &u->users);
    uint64_t after = end;
    for (uint64_t size = 64; code == STRATA_OK && after > 0; size += size / 4) {
        struct own_times times = {.s = u->s};
        uint64_t last = after;
        after -= MIN(after, size);
        code = st_events_between(u->s, after, last, note_own_time, &times);
        if (times.first_ms != 0 && times.first_ms < u->request->since_ms)
            break;
    }
    return code == STRATA_OK ? st_events_between(u->s, after, end, note_event, u) : code;
}

/* --- attributes ------------------------------------------------------------------------------- */

static bool is_overwritten(const struct target *t)
{
    return t->other_ms >= t->last_ms;
}

/* Lends the attribute as it was before the selected writes, and as it is. */
static int read_values(struct undo *u, const struct target *t, strata_attribute *then,
                       strata_attribute *now)
{
    uint64_t before_ms = MAX(t->first_ms - 1, is_overwritten(t) ? 0 : t->other_ms);
    int code = st_lib_begin(u->s);
    if (code != STRATA_OK)
        return code;
    enum st_code got = st_history_as_of(u->s, t->entity, t->attribute, before_ms, then);
    if (got == ST_OK)
        got = st_history_as_of(u->s, t->entity, t->attribute, UINT64_MAX, now);
    return st_lib_end_with(u->s, got);
}

static void collect(struct undo *u, const struct target *t, enum st_op_kind kind,
                    const strata_item *item)
{
    struct st_op op = st_task_op(kind, t->entity, t->attribute,
                                 st_str_of(kind != ST_OP_UNSET ? item->value : NULL));
    op.value_kind = kind != ST_OP_UNSET && item->link ? ST_VALUE_LINK : ST_VALUE_TEXT;
    u->failed |= !st_file_ops_add(&u->ops, st_str_of(u->s->agent), &op, NULL, 0);
}

/* Whether the item is a part of the target, and the other attribute lacks it. */
static bool is_missing_in(const strata_attribute *other, const struct target *t,
                          const strata_item *item)
{
    for (const strata_item *o = other->items; o < other->items + other->count; o++)
        if (o->kind == item->kind && o->link == item->link && strcmp(o->value, item->value) == 0)
            return false;
    return item->kind != STRATA_ITEM_ABSENT &&
           (t->member[0] == '\0' || strcmp(t->member, item->value) == 0);
}

/* Sets out->change if it has collected the earlier value, or out->why if a later one stays. */
static int take_back_attribute(struct undo *u, const struct target *t, struct st_taken_item *out)
{
    strata_attribute then, now;
    int code = read_values(u, t, &then, &now);
    for (size_t i = 0; code == STRATA_OK && i < now.count + then.count; i++) {
        bool goes = i < now.count;
        const strata_item *item = goes ? &now.items[i] : &then.items[i - now.count];
        if (!is_missing_in(goes ? &then : &now, t, item))
            continue;

        if (is_overwritten(t)) {
            out->why = "changed";
            break;
        }
        out->change = "reverted";
        if (item->kind == STRATA_ITEM_MEMBER)
            collect(u, t, goes ? ST_OP_REMOVE : ST_OP_ADD, item);
        else if (!goes || then.shown == NULL)
            collect(u, t, goes ? ST_OP_UNSET : ST_OP_SET, item);
    }
    return code;
}

/* --- tasks ------------------------------------------------------------------------------------ */

/* A run books each attempt under a key, and that is no effect. */
static int note_key(void *has_key, const strata_operation *operation)
{
    *(bool *)has_key |= !st_text_starts(st_str_of(operation->key), "work-");
    return STRATA_OK;
}

static const char *why_state_stays(struct undo *u, const struct target *task, const strata_task *t)
{
    if (strata_task_value(t, "landed")[0] != '\0' || strata_task_is_landing(t))
        return "landed";
    if (t->holder != NULL && t->holder[0] != '\0')
        return "claimed";

    bool has_key = false;
    if (st_task_is(t, ST_TASK_DONE))
        (void)strata_op_each_of_task(u->s, task->entity + 1, note_key, &has_key);
    return has_key ? "key" : NULL;
}

/* Decides which state the task gets, or why it keeps its own. */
static int plan_task(struct undo *u, struct target *task)
{
    const struct target *written = find_target(u, task->entity, "state", "");
    strata_attribute then = {0}, now = {0};
    int code = written != NULL ? read_values(u, written, &then, &now) : STRATA_OK;
    const char *earlier = then.shown != NULL ? keep(u, then.shown->value) : "open";
    bool was_other = strcmp(earlier, now.shown != NULL ? now.shown->value : "open") != 0;
    const char *state = task->is_added ? "cancelled" : earlier;
    strata_task t;
    if (code == STRATA_OK)
        code = strata_task_get(u->s, task->entity + 1, &t);
    if (code != STRATA_OK)
        return code == STRATA_NOT_FOUND ? STRATA_OK : code; /* it is a message */

    /* Strata itself makes the occurrences of a recurring task, and finishes a group. */
    bool is_covered = u->covers_all || has(u, OF_CHANNEL, "") || has(u, OF_CHANNEL, t.channel);
    bool is_automatic = task->is_added ? strata_task_value(&t, "rule")[0] != '\0'
                                       : t.group && st_task_is(&t, ST_TASK_DONE);
    bool differs = task->is_added ? !st_task_is(&t, ST_TASK_CANCELLED) : was_other;
    task->first_ms = is_covered ? task->first_ms : 0;

    /* An end that has not reached the ledger yet is only a report. */
    const struct target *report = find_target(u, task->entity, "reported", "");
    if (is_covered && report != NULL && !is_overwritten(report) && st_task_is_reported(&t)) {
        collect(u, report, ST_OP_UNSET, NULL);
        task->change = "reopened";
    }
    if (!is_covered || is_automatic || !differs)
        return STRATA_OK;

    task->why = why_state_stays(u, task, &t);
    if (task->why == NULL && (task->is_added ? task->other_ms != 0 : is_overwritten(written)))
        task->why = "changed";
    task->state = task->why == NULL ? state : NULL;
    return STRATA_OK;
}

static bool will_end(const struct target *task)
{
    return task != NULL && task->state != NULL &&
           st_task_finished(st_task_state_of(st_str_of(task->state)));
}

/* Within a read: whether an unfinished task that stays is in this list of the task. */
static bool is_needed(struct undo *u, const struct target *task,
                      void (*list)(struct st_buf *, struct st_str))
{
    struct st_task other;
    for (char entity[ST_NUMBERED_SIZE + 1] = "";
         st_task_list_next(u->s, list, task->entity, entity) == ST_OK;) {
        const struct target *changed = find_target(u, entity, "", "");
        const struct target *link = find_target(u, entity, "depends", task->entity);
        if (link != NULL && !is_overwritten(link) && changed != NULL && !changed->is_added)
            continue; /* that dependency goes too */

        bool is_open =
            st_task_summary(u->s, entity, &other) != ST_OK || !st_task_finished(other.state);
        if (changed != NULL && changed->state != NULL ? !will_end(changed) : is_open)
            return true;
    }
    return false;
}

/* A task that stays open may need a further one, so this goes on until nothing changes. */
static int keep_needed_tasks(struct undo *u)
{
    int code = st_lib_begin(u->s);
    if (code != STRATA_OK)
        return code;

    for (bool has_kept = true; has_kept;) {
        has_kept = false;
        for (struct target *t = u->targets; t < u->targets + u->count; t++) {
            if (!will_end(t) ||
                !(is_needed(u, t, st_task_key_dependents) || is_needed(u, t, st_task_key_parts)))
                continue;
            t->state = NULL;
            t->why = "dependents";
            has_kept = true;
        }
    }
    return st_lib_end_with(u->s, ST_OK);
}

static int report_task(struct undo *u, struct target *task)
{
    struct st_taken_item item = {ST_TAKEN_TASK, task->entity + 1, .change = task->change,
                                 .why = task->why};
    if (task->state != NULL) {
        collect(u, &(struct target){.entity = task->entity, .attribute = "state"}, ST_OP_SET,
                &(strata_item){.value = task->state});
        item.change = st_task_state_of(st_str_of(task->state)) == ST_TASK_OPEN ? "reopened"
                      : task->is_added                                         ? "cancelled"
                                                                               : "reverted";
    }
    if (item.change == NULL && item.why == NULL)
        return STRATA_OK;

    strata_task t;
    int code = strata_task_get(u->s, item.name, &t);
    item.detail = code == STRATA_OK ? t.title : "";
    return code == STRATA_OK ? u->request->visit(u->request->arg, &item) : code;
}

/* --- all of it -------------------------------------------------------------------------------- */

static int take_back_field(struct undo *u, const struct target *t)
{
    struct target *task = find_target(u, t->entity, "", "");
    bool is_planned = st_text_lists(ST_STR("state reported"), ' ', st_str_of(t->attribute));
    if (task == NULL || task->is_added || is_planned ||
        (belongs_to_state(t->attribute) && task->state == NULL))
        return STRATA_OK;

    struct st_taken_item item = {.change = task->change, .why = task->why};
    int code = take_back_attribute(u, t, &item);
    task->change = item.change;
    task->why = task->why != NULL ? task->why : item.why;
    return code;
}

/* The line of a task is named "QUEUE task ID". If the task stays as it is, so does its place. */
static bool is_place_of_kept_task(struct undo *u, const char *attribute)
{
    char entity[ST_NUMBERED_SIZE + 2];
    const char *id = strstr(attribute, " task ");
    snprintf(entity, sizeof entity, "#%s", id != NULL ? id + strlen(" task ") : "");
    const struct target *task = find_target(u, entity, "", "");
    return task != NULL && task->state == NULL && task->why != NULL;
}

/* A member begins with its position, so it sorts as that does. */
static bool has_returning_heading(const struct undo *u, struct st_str low, struct st_str high)
{
    for (const struct target *t = u->targets; t < u->targets + u->count; t++) {
        struct st_str position = st_str_of(t->heading_position);
        if (st_str_compare(low, position) < 0 && st_str_compare(position, high) < 0)
            return true;
    }
    return false;
}

/* A heading stays above the line of another, with the blank lines around it, unless an earlier one returns there. */
static void keep_headings(struct undo *u, const struct st_layout_lines *lines)
{
    unsigned depth = 0; /* only a heading of a lower level is above that line */
    struct st_str below = ST_STR("");
    for (size_t i = lines->count; i-- > 0;) {
        const struct st_layout_line *line = &lines->list[i];
        unsigned level = line->kind == ST_LAYOUT_PROSE ? st_heading_level(line->text) : 0;
        const struct target *t = any_target(u, ST_LAYOUT_ENTITY, line->attribute.p, "");
        bool is_of_other = t != NULL && t->other_ms >= MAX(t->last_ms, u->request->since_ms);
        bool is_frame = level > 0 && level < depth;
        if (is_frame)
            depth = level;
        if (is_of_other && !st_layout_is_blank(line)) {
            depth = MAX(depth, level > 0 ? level : UINT_MAX);
            below = line->position;
        }

        size_t above = i > 0 ? i - 1 : 0;
        if (!is_frame || has_returning_heading(u, lines->list[above].position, below))
            continue;
        for (size_t k = above; k <= i + 1; k++) {
            struct target *kept = find_target(u, ST_LAYOUT_ENTITY, lines->list[k].attribute.p, "");
            if (kept != NULL && (k == i || st_layout_is_blank(&lines->list[k])))
                kept->first_ms = 0;
        }
    }
}

static int keep_frames(struct undo *u, const struct st_file_entry *queue)
{
    int code = st_lib_begin(u->s);
    if (code != STRATA_OK)
        return code;

    struct st_view_source source = st_view_source(u->s, queue->view.subject);
    struct st_view_call call = st_view_call_begin(&source, NULL);
    ST_AUTO(st_layout_release) struct st_queue_layout layout;
    st_layout_load(&call, queue->path, 0, &layout);
    keep_headings(u, &layout.lines);
    return st_lib_end_with(u->s, st_view_call_end(&call));
}

/* If the author has also saved the file, the bit belongs to that text, which may be its first. */
static bool is_lone_mode(struct undo *u, const struct target *t, const char *path)
{
    bool is_covered = !u->request->only_queues && is_in_places(u, path);
    return is_covered && st_files_entry(u->s, path) != NULL &&
           find_target(u, t->entity, "", "") == NULL;
}

static int take_back_value(struct undo *u, const struct target *t)
{
    enum st_entity_kind kind = st_entity_kind(st_str_of(t->entity));
    if (kind == ST_ENTITY_NUMBERED)
        return take_back_field(u, t);

    bool is_layout = strcmp(t->entity, ST_LAYOUT_ENTITY) == 0;
    if (is_layout && is_place_of_kept_task(u, t->attribute))
        return STRATA_OK;

    struct st_taken_item item = {is_layout ? ST_TAKEN_QUEUE_LINE : ST_TAKEN_FACT, t->entity,
                                 .detail = t->attribute};
    if (kind == ST_ENTITY_DOCUMENT)
        item =
            (struct st_taken_item){ST_TAKEN_FILE, .name = t->entity + strlen(ST_DOCUMENT_PREFIX)};
    if (kind == ST_ENTITY_DOCUMENT && !is_lone_mode(u, t, item.name))
        return STRATA_OK;

    int code = take_back_attribute(u, t, &item);
    bool is_news = item.change != NULL || (item.why != NULL && !is_layout);
    return code == STRATA_OK && is_news ? u->request->visit(u->request->arg, &item) : code;
}

static int take_back_values(struct undo *u)
{
    int code = STRATA_OK;
    struct target *end = u->targets + u->count;
    for (struct target *t = u->targets; code == STRATA_OK && t < end; t++)
        if (is_whole(t, ST_ENTITY_NUMBERED))
            code = plan_task(u, t);
    if (code == STRATA_OK)
        code = keep_needed_tasks(u);
    for (size_t i = 0; code == STRATA_OK && i < u->map.count; i++)
        if (u->map.list[i].scope == OF_LAYOUT)
            code = keep_frames(u, &u->s->files->registry.list[u->map.list[i].value - 1]);
    for (struct target *t = u->targets; code == STRATA_OK && t < end; t++)
        if (t->attribute[0] != '\0' && t->first_ms != 0)
            code = take_back_value(u, t);
    for (struct target *t = u->targets; code == STRATA_OK && t < end; t++)
        if (is_whole(t, ST_ENTITY_NUMBERED))
            code = report_task(u, t);

    if (code == STRATA_OK && (u->failed || u->map.failed))
        return st_lib_no_memory(u->s);
    bool writes = code == STRATA_OK && u->ops.count > 0 && !u->request->is_dry_run;
    return writes ? st_files_write(u->s, &u->ops) : code;
}

static int add_changed_file(void *arg, const struct st_shared_file *file)
{
    struct undo *u = arg;
    char entity[ST_NAME_SIZE_MAX + 1];
    snprintf(entity, sizeof entity, ST_DOCUMENT_PREFIX "%s", file->path);
    strata_event change = {.time_ms = file->changed_ms, .attribute = ""};
    if (file->changed_ms >= u->request->since_ms)
        note_write(u, (struct seen_write){&change, .is_selected = true}, entity, "", "");
    return u->failed ? STRATA_NO_MEMORY : STRATA_OK;
}

static int take_back_files(struct undo *u)
{
    /* An archive may be moved away, or lack dropped versions. Then only the files know of their changes. */
    bool is_archived = u->request->since_ms <= st_index_base(u->s->index).until_ms;
    int code = is_archived ? st_shared_file_each(u->s, NULL, add_changed_file, u) : STRATA_OK;
    if (code != STRATA_OK)
        return code;

    ST_AUTO(st_path_candidates_release) struct st_path_candidates files = {0};
    for (const struct target *t = u->targets; t < u->targets + u->count; t++)
        if (is_whole(t, ST_ENTITY_DOCUMENT) && is_in_places(u, strchr(t->entity, ':') + 1))
            st_path_candidates_add(&files, (struct st_path_candidate){strchr(t->entity, ':') + 1,
                                                                      .is_received = true});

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

static int take_back(struct undo *u, uint64_t *end)
{
    int code = find_places(u);
    if (code == STRATA_OK)
        code = strata_events_end(u->s, end);
    if (code != STRATA_OK || (u->request->only_queues && !u->request->has_queue))
        return code;

    st_removals_are_ordered(u->s);
    code = find_targets(u, *end);
    if (code == STRATA_OK)
        code = take_back_values(u);
    return code == STRATA_OK && !u->request->only_queues ? take_back_files(u) : code;
}

int st_take_back(strata *s, struct st_take_back *request)
{
    ST_ENTER(s);
    int code = strata_files_update(s, 0, NULL); /* an unrecorded save belongs in the history */
    if (code == STRATA_OK)
        code = st_files_begin(s);
    if (code != STRATA_OK)
        return code;

    ST_AUTO(undo_release) struct undo u = {s, .request = request};
    struct own_times times = {.s = s};
    uint64_t end = 0;
    code = st_files_end(s, take_back(&u, &end));
    if (code == STRATA_OK)
        code = st_events_between(s, end, UINT64_MAX, note_own_time, &times);
    request->agent = s->agent[0] != '\0' ? s->agent : s->files->agent;
    request->first_ms = times.first_ms;
    request->last_ms = times.last_ms;
    return code == STRATA_OK && times.first_ms != 0 ? strata_files_update(s, 0, NULL) : code;
}
