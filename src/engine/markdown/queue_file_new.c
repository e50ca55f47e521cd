/* queue_file_new.c - finds which new lines of an adopted queue are tasks already, and makes the
 * others ready for an import. See queue_file.h. */
#include "engine/markdown/queue_file.h"

#include "base/os/file_io.h"
#include "engine/causal/task.h"
#include "engine/markdown/queue_names.h"

#include <inttypes.h>
#include <stdio.h>

/* A higher number in a line is more likely a date or a time than a place in a queue. */
#define WANTED_NUMBER_MAX 9999999

enum scope {
    SHOWN,       /* the numbers that have a line */
    TITLE_COUNT, /* how many new lines have each title */
    LISTED,      /* from the title of a task in the queue to its line, from 1 */
    PLAN_KEY,    /* from a key in the plan to the file's task, from 1 */
    NEW_TASK,    /* from a key in the plan to the new task, from 1 */
    ABOVE,       /* from a seq or key to the new line above the current one that has it */
    WRITTEN,     /* the same for all lines that the base lacks */
};

/* ABOVE and WRITTEN give a task of the file, from 1, or this. */
#define SEVERAL_LINES SIZE_MAX

struct sorting {
    struct st_view_call *call;
    struct st_queue_file *f;
    struct st_queue_origin origin;
    struct st_rendering queue; /* only if the base is unknown */
    size_t *next_listed;       /* for each of its lines: the next with the same title, from 1 */
    struct st_map seen;
    struct st_new_tasks *out;
};

/* --- tasks that exist ------------------------------------------------------------------------- */

static bool ever_had_title(struct st_view_call *c, struct st_str entity, struct st_str title)
{
    struct st_queue_task task;
    if (entity.n == 0 || !st_queue_task_read(c, entity, NULL, &task))
        return false;
    struct st_view_fact fact = st_queue_fact(entity, "title", title);
    return st_str_equal(task.line.title, title) || st_view_was_written(c, &fact, NULL);
}

static void list_titles(struct sorting *s)
{
    struct st_view_call *c = s->call;
    st_rendering_init(&s->queue);
    st_view_check(c, st_queue_render(c->src, &s->queue));
    s->next_listed = st_arena_take(&c->arena, (s->queue.line_count + 1) * sizeof(size_t));
    if (!st_view_allocated(c, s->next_listed != NULL) || s->next_listed == NULL)
        return;

    for (size_t line = s->queue.line_count; line > 0; line--) {
        struct st_task_line task;
        if (!st_task_line_parse(st_rendering_line(&s->queue, line - 1), &c->before, &task))
            continue;
        size_t *first = st_map_at(&s->seen, LISTED, st_view_keep(c, task.title));
        s->next_listed[line - 1] = *first;
        *first = line;
    }
}

/* A task of the queue that has this title and no line yet; "". */
static struct st_str take_listed(struct sorting *s, struct st_str title)
{
    size_t *first = st_map_at(&s->seen, LISTED, title);
    while (*first != 0) {
        struct st_str number = ST_STR("");
        st_task_line_seq(st_rendering_line(&s->queue, *first - 1), &number);
        *first = s->next_listed[*first - 1];
        if (!st_map_get(&s->seen, SHOWN, number))
            return st_queue_entity(s->call, number);
    }
    return ST_STR("");
}

struct st_line_key st_queue_line_key(const char *version_name, struct st_str title, size_t count)
{
    struct st_line_key key;
    uint64_t parts[] = {st_checksum(version_name, strlen(version_name)),
                        st_checksum(title.p, title.n), count};
    snprintf(key.text, sizeof key.text, ST_QUEUE_OWN_KEY "%016" PRIx64,
             st_checksum(parts, sizeof parts));
    return key;
}

/* A commit may bring a line that its author's replica records too. So the version is the one that the marker
 * names, even if it is unknown here. A merge has replaced the marker, and has put the key into the line. */
static const char *line_key(struct sorting *s, const strata_task_item *item)
{
    bool has_key = st_text_starts(st_str_of(item->key), ST_QUEUE_OWN_KEY) &&
                   strlen(item->key) == sizeof(struct st_line_key) - 1;
    if (has_key)
        return item->key;

    const char *version_name = s->f->marker_count == 1 ? s->f->name : s->origin.base_name;
    struct st_str title = st_str_of(item->title);
    size_t count = ++*st_map_at(&s->seen, TITLE_COUNT, title);
    struct st_line_key key = st_queue_line_key(version_name, title, count);
    return st_view_keep(s->call, st_str_of(key.text)).p;
}

/* The key that the author gave the task; NULL. The numbers of an adopted file are keys, as in an
 * import. Later, Strata gives the numbers. */
static const char *own_key(const struct sorting *s, const struct st_file_task *task)
{
    const char *key = task->planned->item.key;
    bool is_seq = st_str_equal(st_str_of(key), task->seq);
    bool is_repeated = strstr(key, " #") != NULL;
    if (task->planned->keyed_by_title || is_repeated || (is_seq && !s->origin.is_adopted_now))
        return NULL;
    return key;
}

/* The entity of the task that has the line's number and title, or "". */
static struct st_str find_numbered(struct st_view_call *c, const struct st_file_task *task)
{
    struct st_str fits = st_queue_fits(c, task->seq);
    for (struct st_str id; st_task_line_next(&fits, &id);) {
        struct st_str entity = st_queue_entity(c, id);
        if (ever_had_title(c, entity, st_str_of(task->planned->item.title)))
            return entity;
    }
    return ST_STR("");
}

/* Returns the entity of the task that a new line is, or "". */
static struct st_str find_existing(struct sorting *s, struct st_new_task *new)
{
    struct st_view_call *c = s->call;
    struct st_str title = st_str_of(new->task->planned->item.title);
    struct st_str entity = st_queue_keyed(c, st_str_of(new->key));
    if (entity.n == 0)
        entity = find_numbered(c, new->task);
    if (entity.n > 0)
        return entity;

    const char *key = own_key(s, new->task);
    entity = key != NULL ? st_queue_keyed(c, st_str_of(key)) : ST_STR("");
    if (ever_had_title(c, entity, title))
        return entity;
    new->key_taken = entity.n > 0;
    if (key != NULL && !new->key_taken)
        new->key = key;

    return take_listed(s, title);
}

/* `echo >>` puts a line below the last heading, which is often "Done". So once the file is adopted,
 * a heading does not finish a line that has marks or an open box. */
static bool is_finished_only_by_place(const struct sorting *s, const struct st_file_task *task)
{
    struct st_str state = st_str_of(task->planned->item.state);
    struct st_str text = s->f->lines[task->line].read->text;
    const char *box = st_queue_file_box(s->f, task);
    bool looks_open = box != NULL ? strcmp(box, "open") == 0 : st_task_line_skip_mark(&text);

    return looks_open && task->listed->fields[ST_FIELD_STATUS].n == 0 &&
           st_task_finished(st_task_state_of(state)) &&
           st_str_equal(state, st_str_of(s->f->sections[task->section].state));
}

/* If a line is moved in two saves, the first cancels its task. So the second reopens it. An older text may have the line only because its author missed the cancellation. */
static bool reopen_if_pasted_back(struct sorting *s, const struct st_file_task *task,
                                  struct st_str entity)
{
    struct st_str state = st_str_of(task->planned->item.state);
    if (state.n == 0 || is_finished_only_by_place(s, task))
        state = ST_STR("open");

    bool is_back = s->origin.is_latest && task->fate == ST_FATE_KNOWN;
    if (!is_back || st_task_state_of(state) == ST_TASK_CANCELLED)
        return false;

    st_view_wish_add(s->call,
                     (struct st_wish){.kind = ST_WISH_STATE, .entity = entity, .value = state});
    return true;
}

/* Nobody knows which state the author was shown. A ticked box is news, though, because an open task
 * was never shown with one. */
static void take_as_known(struct sorting *s, struct st_file_task *task, struct st_str entity)
{
    struct st_str number = st_text_from(entity, 1);
    size_t *shown = st_map_at(&s->seen, SHOWN, number);
    task->number = number;
    task->fate = *shown ? ST_FATE_DOUBLE : ST_FATE_KNOWN;
    *shown = true;

    struct st_queue_task now;
    if (!st_queue_task_read(s->call, entity, NULL, &now))
        return;
    if (now.summary.state == ST_TASK_CANCELLED && reopen_if_pasted_back(s, task, entity))
        return;

    struct st_str said = st_str_of(task->planned->item.state);
    struct st_view_fact done = st_queue_fact(entity, "state", ST_STR("done"));
    bool ticked = st_task_state_of(said) == ST_TASK_DONE && !now.finished;
    if (ticked && !st_view_was_written(s->call, &done, NULL))
        st_view_wish_add(s->call,
                         (struct st_wish){.kind = ST_WISH_STATE, .entity = entity, .value = said});
    else if (st_task_state_of(said) != now.summary.state)
        s->out->differing++;
}

/* Whether the line was rendered on another copy, whose records have not arrived. */
static bool is_awaited(const struct sorting *s, const struct st_file_task *task)
{
    bool is_foreign = st_text_find(task->seq, "@") != NULL || !s->call->src->founding;
    return s->origin.may_be_ahead && task->seq.n > 0 && is_foreign;
}

static void sort_line(struct sorting *s, struct st_file_task *task)
{
    const strata_task_item *item = &task->planned->item;
    struct st_new_task new = {.task = task};

    /* Of an unknown version, all lines seem new. Only those that were new to the author count for keys. */
    bool is_from_elsewhere = s->origin.base_name[0] == '\0' && s->f->marker_count > 0;
    struct st_str entity = is_from_elsewhere ? find_numbered(s->call, task) : ST_STR("");
    if (entity.n == 0) {
        new.key = line_key(s, item);
        entity = find_existing(s, &new);
    }
    if (entity.n > 0) {
        take_as_known(s, task, entity);
        return;
    }
    if (is_awaited(s, task)) {
        task->fate = ST_FATE_TEXT;
        s->out->awaited++;
        return;
    }

    struct st_str seq = task->seq;
    if (!st_take_digits(&seq, WANTED_NUMBER_MAX, &new.wanted) || seq.n > 0)
        new.wanted = 0;
    s->out->list[s->out->count++] = new;
    *st_map_at(&s->seen, NEW_TASK, st_str_of(item->key)) = s->out->count;
}

/* --- items ------------------------------------------------------------------------------------ */

/* Turns a key of the plan into what the import wants: a key, or the entity of an existing task. */
static const char *link_target(struct sorting *s, const char *plan_key)
{
    struct st_view_call *c = s->call;
    struct st_str name = st_str_of(plan_key);
    size_t new = st_map_get(&s->seen, NEW_TASK, name);
    if (new != 0)
        return s->out->list[new - 1].key;

    size_t task = st_map_get(&s->seen, PLAN_KEY, name);
    if (task != 0)
        name = s->f->tasks[task - 1].number;
    return st_queue_is_number(name) ? st_queue_entity(c, name).p : plan_key;
}

static void note_line(struct sorting *s, enum scope scope, struct st_str name, size_t task)
{
    size_t *line = st_map_at(&s->seen, scope, name);
    *line = *line == 0 || *line == task + 1 ? task + 1 : SEVERAL_LINES;
}

static void note_names(struct sorting *s, enum scope scope, const struct st_file_task *task)
{
    size_t index = (size_t)(task - s->f->tasks);
    note_line(s, scope, task->seq, index);
    note_line(s, scope, st_str_of(task->planned->item.key), index);
}

/* What a name may mean, as link_target() gives it. */
struct meaning {
    const char *target; /* NULL: nothing yet */
    bool is_ambiguous;
};

static void may_mean(struct meaning *m, const char *target)
{
    if (m->target != NULL && strcmp(m->target, target) != 0)
        m->is_ambiguous = true;
    m->target = target;
}

static void may_mean_line(struct sorting *s, struct meaning *m, size_t line)
{
    if (line == SEVERAL_LINES)
        *m = (struct meaning){"", .is_ambiguous = true};
    else if (line != 0)
        may_mean(m, link_target(s, s->f->tasks[line - 1].planned->item.key));
}

/* A name means what its author saw. So the nearest place that has it decides: the lines that were just
 * written above it, then the rest of the saved text, then the workspace. */
static struct meaning meaning_of(struct sorting *s, const struct st_file_task *task,
                                 struct st_str name)
{
    struct meaning m = {NULL, false};
    may_mean_line(s, &m, st_map_get(&s->seen, ABOVE, name));
    if (m.target != NULL)
        return m;

    struct meaning in_workspace = {NULL, false};
    for (struct st_str fits = st_queue_fits(s->call, name), id; st_task_line_next(&fits, &id);) {
        const char *entity = st_queue_entity(s->call, id).p;
        may_mean(&in_workspace, entity);
        if (st_map_get(&s->seen, SHOWN, id))
            may_mean(&m, entity);
    }

    size_t written = st_map_get(&s->seen, WRITTEN, name);
    bool is_own_line = written == (size_t)(task - s->f->tasks) + 1;
    if (!is_own_line)
        may_mean_line(s, &m, written);
    return m.target != NULL ? m : in_workspace;
}

static struct strata_task_link resolve(struct sorting *s, const struct st_file_task *task,
                                       struct strata_task_link link)
{
    if (strcmp(link.kind, ST_LINK_UNCLEAR) != 0)
        return (struct strata_task_link){link.kind, link_target(s, link.key)};

    struct meaning m = meaning_of(s, task, st_str_of(link.key));
    bool is_clear = m.target != NULL && !m.is_ambiguous;
    return is_clear ? (struct strata_task_link){"depends", m.target} : link;
}

static void fill_links(struct sorting *s, const struct st_file_task *task, strata_task_item *item)
{
    const struct strata_task_link *planned = item->links;
    size_t planned_count = item->link_count;
    struct strata_task_link *links =
        st_arena_take(&s->call->arena, (planned_count + 1) * sizeof *links);
    item->links = links;
    item->link_count = 0;
    if (!st_view_allocated(s->call, links != NULL) || links == NULL)
        return;

    for (size_t i = 0; i < planned_count; i++)
        if (strcmp(planned[i].kind, STRATA_LINK_FORMER_KEY) != 0)
            links[item->link_count++] = resolve(s, task, planned[i]);

    bool key_says_seq = st_str_equal(st_str_of(item->key), task->seq);
    if (st_queue_is_number(task->seq) && !key_says_seq) {
        const char *number = st_view_keep(s->call, task->seq).p;
        links[item->link_count++] = (struct strata_task_link){ST_LINK_WRITTEN_AS, number};
    }
    if (item->parent != NULL)
        item->parent = link_target(s, item->parent);
}

static void fill_item(struct sorting *s, const struct st_new_task *new, strata_task_item *item)
{
    *item = new->task->planned->item;
    item->key = new->key;
    if (item->channel == NULL && s->call->src->subject[0] != '\0')
        item->channel = s->call->src->subject;
    if (!s->origin.is_adopted_now && is_finished_only_by_place(s, new->task))
        item->state = NULL;
    fill_links(s, new->task, item);
    note_names(s, ABOVE, new->task);
}

/* --- fields of tasks that exist --------------------------------------------------------------- */

/* With no dots, the write replaces nothing. So another value becomes a conflict. */
static void add_new_value(struct st_view_call *c, struct st_str entity, const char *attribute,
                          struct st_str value)
{
    struct st_view_fact fact = st_queue_fact(entity, attribute, value);
    if (value.n > 0)
        st_view_register_write(c, &fact, &fact, &(struct st_edit){0});
}

static void add_new_dependency(struct st_view_call *c, struct st_str entity,
                               struct strata_task_link link)
{
    struct st_str name = st_str_of(link.key);
    bool is_unclear = strcmp(link.kind, ST_LINK_UNCLEAR) == 0;
    if (!is_unclear && strcmp(link.kind, "depends") != 0)
        return;

    struct st_str target = is_unclear ? st_queue_missing_link(c, name) : name;
    struct st_view_fact fact = st_queue_fact(entity, "depends", target);
    st_take_text(&name, "#");
    if (!st_view_was_written(c, &fact, NULL))
        st_view_wish_add(c,
                         (struct st_wish){.kind = ST_WISH_DEPEND, .entity = entity, .value = name});
}

/* The adoption rewrites the fields of a line, also if the workspace has its task already. So the task gets each
 * value that it never had. One that it had once shows only that the file is older. */
static void add_new_fields(struct sorting *s, const struct st_file_task *task)
{
    struct st_view_call *c = s->call;
    const strata_task_item *item = &task->planned->item;
    struct st_str entity = st_queue_entity(c, task->number);
    add_new_value(c, entity, "agent", st_str_of(item->agent));
    add_new_value(c, entity, "channel", st_str_of(item->channel));
    add_new_value(c, entity, "not_before", st_str_of(item->not_before));
    if (item->priority != STRATA_PRIORITY_NONE && item->priority != ST_PRIORITY_DEFAULT) {
        struct st_task_line line = {.priority = item->priority};
        add_new_value(c, entity, "priority", st_queue_priority(&line));
    }

    for (size_t i = 0; i < item->link_count; i++)
        add_new_dependency(c, entity, resolve(s, task, item->links[i]));
}

/* st_queue_file_compare() has left these out, because a new line gets its key only here. */
static void add_new_entries(struct sorting *s, const struct st_file_task *task)
{
    const strata_task_item *item = &task->planned->item;
    for (size_t i = 0; i < item->link_count; i++)
        if (strcmp(item->links[i].kind, "depends") == 0)
            add_new_dependency(s->call, st_queue_entity(s->call, task->number),
                               resolve(s, task, item->links[i]));
}

void st_queue_file_new_tasks(struct st_view_call *c, struct st_queue_file *f,
                             struct st_queue_origin origin, struct st_new_tasks *out)
{
    struct sorting s = {c, f, origin, .out = out};
    *out = (struct st_new_tasks){
        .list = st_arena_take(&c->arena, (f->task_count + 1) * sizeof *out->list),
        .items = st_arena_take(&c->arena, (f->task_count + 1) * sizeof *out->items),
    };
    if (out->list == NULL || out->items == NULL) {
        st_view_allocated(c, false);
        return;
    }

    if (origin.base_name[0] == '\0')
        list_titles(&s);
    for (size_t i = 0; i < f->task_count; i++) {
        *st_map_at(&s.seen, PLAN_KEY, st_str_of(f->tasks[i].planned->item.key)) = i + 1;
        if (f->tasks[i].fate == ST_FATE_KNOWN)
            *st_map_at(&s.seen, SHOWN, f->tasks[i].number) = true;
        else if (f->tasks[i].fate == ST_FATE_NEW)
            note_names(&s, WRITTEN, &f->tasks[i]);
    }

    for (size_t i = 0; c->code == ST_OK && i < f->task_count; i++)
        if (f->tasks[i].fate == ST_FATE_NEW)
            sort_line(&s, &f->tasks[i]);
    for (size_t i = 0; c->code == ST_OK && i < out->count; i++)
        fill_item(&s, &out->list[i], &out->items[i]);
    for (size_t i = 0; c->code == ST_OK && i < f->task_count; i++)
        if (f->tasks[i].awaits_new_entry)
            add_new_entries(&s, &f->tasks[i]);

    /* A file with a marker shows what some replica has recorded. */
    bool is_own_text = origin.is_adopted_now && f->marker_count == 0;
    for (size_t i = 0; c->code == ST_OK && is_own_text && i < f->task_count; i++)
        if (f->tasks[i].fate == ST_FATE_KNOWN || f->tasks[i].fate == ST_FATE_DOUBLE)
            add_new_fields(&s, &f->tasks[i]);

    st_view_allocated(c, st_map_release(&s.seen));
    st_rendering_release(&s.queue);
}
