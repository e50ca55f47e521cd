/* tasks.c - decides which tasks go back, and which lines of a queue stay for them. */
#include "api/files/views/views.h"
#include "api/internal/saved_outcomes.h"
#include "api/taking_back/undo.h"
#include "engine/entries/entries.h"
#include "engine/markdown/queue_layout.h"

/* A run books each attempt under a key, and that is no effect. */
static int note_key(void *has_key, const strata_operation *operation)
{
    *(bool *)has_key |= !st_text_starts(st_str_of(operation->key), "work-");
    return STRATA_OK;
}

static const char *why_state_stays(struct st_taking *u, const struct st_taken_target *task,
                                   const strata_task *t)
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
static int plan_task(struct st_taking *u, struct st_taken_target *task)
{
    const struct st_taken_target *written = st_target_find(u, task->entity, "state", "");
    strata_attribute then = {0}, now = {0};
    int code = written != NULL ? st_target_read(u, written, &then, &now) : STRATA_OK;
    const char *earlier = then.shown != NULL ? st_taking_keep(u, then.shown->value) : "open";
    bool was_other = strcmp(earlier, now.shown != NULL ? now.shown->value : "open") != 0;
    const char *state = task->is_added ? "cancelled" : earlier;
    strata_task t;
    if (code == STRATA_OK)
        code = strata_task_get(u->s, task->entity + 1, &t);
    if (code != STRATA_OK)
        return code == STRATA_NOT_FOUND ? STRATA_OK : code; /* it is a message */

    /* Strata itself makes the occurrences of a recurring task, and finishes a group. */
    bool is_covered = u->covers_all || st_map_get(&u->map, ST_OF_CHANNEL, ST_STR("")) ||
                      st_map_get(&u->map, ST_OF_CHANNEL, st_str_of(t.channel));
    bool is_automatic = task->is_added ? strata_task_value(&t, "rule")[0] != '\0'
                                       : t.group && st_task_is(&t, ST_TASK_DONE);
    bool differs = task->is_added ? !st_task_is(&t, ST_TASK_CANCELLED) : was_other;
    task->first_ms = is_covered ? task->first_ms : 0;

    /* An end that has not reached the ledger yet is only a report. */
    const struct st_taken_target *report = st_target_find(u, task->entity, "reported", "");
    if (is_covered && report != NULL && !st_target_is_overwritten(report) &&
        st_task_is_reported(&t)) {
        st_target_collect(u, report, ST_OP_UNSET, NULL);
        task->change = "reopened";
    }
    if (!is_covered || is_automatic || !differs)
        return STRATA_OK;

    task->why = why_state_stays(u, task, &t);
    bool has_later_change =
        task->is_added ? task->other_authored_ms != 0 : st_target_is_overwritten(written);
    if (task->why == NULL && has_later_change)
        task->why = "changed";
    task->state = task->why == NULL ? state : NULL;
    return STRATA_OK;
}

static bool will_end(const struct st_taken_target *task)
{
    return task != NULL && task->state != NULL &&
           st_task_finished(st_task_state_of(st_str_of(task->state)));
}

/* Within a read: whether an unfinished task that stays is in this list of the task. */
static bool is_needed(struct st_taking *u, const struct st_taken_target *task,
                      void (*list)(struct st_buf *, struct st_str))
{
    struct st_task other;
    for (char entity[ST_NUMBERED_SIZE + 1] = "";
         st_task_list_next(u->s, list, task->entity, entity) == ST_OK;) {
        const struct st_taken_target *changed = st_target_find(u, entity, "", "");
        const struct st_taken_target *link = st_target_find(u, entity, "depends", task->entity);
        if (link != NULL && !st_target_is_overwritten(link) && changed != NULL &&
            !changed->is_added)
            continue; /* that dependency goes too */

        bool is_open =
            st_task_summary(u->s, entity, &other) != ST_OK || !st_task_finished(other.state);
        bool gets_state = changed != NULL && changed->state != NULL;
        if (gets_state ? !will_end(changed) : is_open)
            return true;
    }
    return false;
}

int st_taking_plan_tasks(struct st_taking *u)
{
    int code = STRATA_OK;
    for (struct st_taken_target *t = u->targets; code == STRATA_OK && t < u->targets + u->count;
         t++)
        if (st_target_is_whole(t, ST_ENTITY_NUMBERED))
            code = plan_task(u, t);
    if (code == STRATA_OK)
        code = st_lib_begin(u->s);
    if (code != STRATA_OK)
        return code;

    /* A task that stays open may need a further one, so this goes on until nothing changes. */
    for (bool has_kept = true; has_kept;) {
        has_kept = false;
        for (struct st_taken_target *t = u->targets; t < u->targets + u->count; t++) {
            if (!will_end(t))
                continue;
            if (!is_needed(u, t, st_task_key_dependents) && !is_needed(u, t, st_task_key_parts))
                continue;
            t->state = NULL;
            t->why = "dependents";
            has_kept = true;
        }
    }
    return st_lib_end_with(u->s, ST_OK);
}

int st_take_back_task(struct st_taking *u, struct st_taken_target *task)
{
    struct st_taken_item item = {ST_TAKEN_TASK, task->entity + 1, .change = task->change,
                                 .why = task->why,
                                 .is_presumed = task->is_by_agent && u->request->has_queue};
    if (task->state != NULL) {
        struct st_taken_target state = {task->entity, .attribute = "state"};
        st_target_collect(u, &state, ST_OP_SET, &(strata_item){.value = task->state});
        bool reopens = st_task_state_of(st_str_of(task->state)) == ST_TASK_OPEN;
        item.change = task->is_added ? "cancelled" : reopens ? "reopened" : "reverted";
    }
    if (item.change == NULL && item.why == NULL)
        return STRATA_OK;

    strata_task t;
    int code = strata_task_get(u->s, item.name, &t);
    item.detail = code == STRATA_OK ? t.title : "";
    return code == STRATA_OK ? u->request->visit(u->request->arg, &item) : code;
}

int st_take_back_field(struct st_taking *u, const struct st_taken_target *t)
{
    struct st_taken_target *task = st_target_find(u, t->entity, "", "");
    bool is_planned = st_text_lists(ST_STR("state reported"), ' ', st_str_of(t->attribute));
    if (task == NULL || task->is_added || is_planned)
        return STRATA_OK;
    if (st_belongs_to_state(t->attribute) && task->state == NULL)
        return STRATA_OK;

    struct st_taken_item item = {.change = task->change, .why = task->why};
    int code = st_take_back_attribute(u, t, &item);
    task->change = item.change;
    task->why = task->why != NULL ? task->why : item.why;
    return code;
}

bool st_is_place_of_kept_task(struct st_taking *u, const char *attribute)
{
    char entity[ST_NUMBERED_SIZE + 2];
    const char *id = strstr(attribute, " task ");
    snprintf(entity, sizeof entity, "#%s", id != NULL ? id + strlen(" task ") : "");
    const struct st_taken_target *task = st_target_find(u, entity, "", "");
    return task != NULL && task->state == NULL && task->why != NULL;
}

/* A member begins with its position, so it sorts as that does. */
static bool has_returning_heading(const struct st_taking *u, struct st_str low, struct st_str high)
{
    for (const struct st_taken_target *t = u->targets; t < u->targets + u->count; t++) {
        struct st_str position = st_str_of(t->heading_position);
        if (st_str_compare(low, position) < 0 && st_str_compare(position, high) < 0)
            return true;
    }
    return false;
}

/* The position of the first line in this heading's section that somebody else has written since. Empty: there is none. */
static struct st_str find_later_line(struct st_taking *u, const struct st_layout_line *heading,
                                     const struct st_layout_line *end, uint64_t since_ms)
{
    for (const struct st_layout_line *line = heading + 1; line < end; line++) {
        unsigned level = line->kind == ST_LAYOUT_PROSE ? st_heading_level(line->text) : 0;
        if (level > 0 && level <= st_heading_level(heading->text))
            break;
        const struct st_taken_target *t =
            st_target_of_anybody(u, ST_LAYOUT_ENTITY, line->attribute.p, "");
        if (t != NULL && t->other_ms >= since_ms && st_target_is_overwritten(t) &&
            !st_layout_is_blank(line))
            return line->position;
    }
    return ST_STR("");
}

/* A heading stays above the line of another, with the blank lines around it, unless an earlier one returns there. */
static void keep_heading(struct st_taking *u, const struct st_layout_lines *lines, size_t index)
{
    const struct st_layout_line *heading = &lines->list[index], *above = heading - (index > 0);
    const struct st_taken_target *t = st_target_find(u, ST_LAYOUT_ENTITY, heading->attribute.p, "");
    if (t == NULL || heading->kind != ST_LAYOUT_PROSE || st_heading_level(heading->text) == 0)
        return;
    struct st_str later = find_later_line(u, heading, lines->list + lines->count, t->first_ms);
    if (later.n == 0 || has_returning_heading(u, above->position, later))
        return;

    for (const struct st_layout_line *line = above; line <= heading + 1; line++) {
        struct st_taken_target *kept = st_target_find(u, ST_LAYOUT_ENTITY, line->attribute.p, "");
        if (kept != NULL && (line == heading || st_layout_is_blank(line)))
            kept->first_ms = 0;
    }
}

int st_taking_keep_headings(struct st_taking *u, const struct st_file_entry *queue)
{
    int code = st_lib_begin(u->s);
    if (code != STRATA_OK)
        return code;

    struct st_view_source source = st_view_source(u->s, queue->view.subject);
    struct st_view_call call = st_view_call_begin(&source, NULL);
    ST_AUTO(st_layout_release) struct st_queue_layout layout;
    st_layout_load(&call, queue->path, 0, &layout);
    for (size_t i = 0; i < layout.lines.count; i++)
        keep_heading(u, &layout.lines, i);
    return st_lib_end_with(u->s, st_view_call_end(&call));
}
