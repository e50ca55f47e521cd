/*
 * plan_again.c - what becomes of the tasks of an earlier planning.
 *
 * A model words its titles anew each time, so a task that has begun is recognised by its lines. It
 * stays as it is. A task that has not begun is updated if its title comes again. Otherwise the new
 * tasks have its lines, and it is cancelled.
 */
#include "runner/planner/plan.h"

#include "base/os/file_io.h"
#include "engine/causal/stage.h"
#include "engine/markdown/task_planned.h"

#include <stdlib.h>

#define KEY_SIZE_MAX 60

/* --- the lines of a task in the plan ---------------------------------------------------------- */

struct st_str plan_essence(struct st_str line)
{
    line = st_text_trim(line, " \t-*+#");
    bool has_box = line.n >= 3 && line.p[0] == '[' && line.p[2] == ']';
    return has_box ? st_line_trim(st_text_from(line, 3)) : line;
}

/* Maps the essence of each line of the plan to its number, or to SIZE_MAX if it recurs. */
static struct st_map find_places(const struct plan *p)
{
    struct st_map places = {0};
    for (size_t n = 1; n <= p->line_count; n++) {
        struct st_str line = plan_essence(p->lines[n].text);
        size_t *place = st_map_at(&places, 0, line);
        *place = *place == 0 && line.n > 0 ? n : SIZE_MAX;
    }
    return places;
}

/* If the plan has lost most of a task, what is left is a phrase that any task may have, such as
 * "commit". A title counts only if the plan has it, since a model may have worded it. */
static bool is_in_text(const struct st_map *places, const struct plan_earlier *e)
{
    struct st_str title = plan_essence(st_str_of(e->title));
    size_t found_size = st_map_get(places, 0, title) != 0 ? title.n : 0;
    size_t size = found_size;

    for (struct st_str rest = e->text, line; st_line_next(&rest, &line);) {
        line = plan_essence(line);
        size += line.n;
        found_size += st_map_get(places, 0, line) != 0 ? line.n : 0;
    }
    return 2 * found_size > size;
}

/* --- reading ---------------------------------------------------------------------------------- */

/* A task, and the name of its plan. */
struct task_origin {
    const char *id, *name;
};

struct task_origins {
    struct plan *p;
    struct task_origin *list;
    size_t count, cap;
    struct st_map marks; /* by the id of a task: an enum planned_mark */
    struct st_map places;
};

enum planned_mark { MARK_NONE, MARK_PLAIN, MARK_FOR_PERSON };

static int note_use(void *arg, const strata_attribute *a)
{
    *(bool *)arg |= a->entity[0] == '#';
    return 0;
}

int plan_is_used(struct host *h, bool *is_used)
{
    strata_fact_query query = {.size = sizeof query, .attribute = ST_PLANNED_FIELD};
    int code = strata_fact_each(h->s, &query, note_use, is_used);
    return code == STRATA_OK ? 0 : host_fail(h, code);
}

static int take_origin(void *arg, const strata_attribute *a)
{
    struct task_origins *o = arg;
    struct st_str name = st_str_of(a->shown != NULL ? a->shown->value : NULL);
    if (a->entity[0] != '#' || !st_take_text(&name, "from "))
        return 0;

    out_need_memory(st_grow(&o->list, &o->cap, o->count + 1, sizeof *o->list));
    o->list[o->count++] = (struct task_origin){plan_format(o->p, "%s", a->entity + 1),
                                               plan_format(o->p, "%s", name.p)};
    return 0;
}

static int take_mark(void *arg, const strata_attribute *a)
{
    struct task_origins *o = arg;
    if (a->entity[0] != '#' || a->shown == NULL)
        return 0;

    bool is_for_person = st_str_equal(st_str_of(a->shown->value), ST_STR(ST_PLANNED_FOR_PERSON));
    *st_map_at(&o->marks, 0, st_str_of(plan_format(o->p, "%s", a->entity + 1))) =
        is_for_person ? MARK_FOR_PERSON : MARK_PLAIN;
    return 0;
}

static const char *copy_some(struct plan *p, const char *text)
{
    return text[0] != '\0' ? plan_format(p, "%s", text) : NULL;
}

static void copy_task(struct plan *p, struct plan_earlier *e, const strata_task *t)
{
    e->key = plan_format(p, "%s", t->key);
    e->title = plan_format(p, "%s", t->title);
    e->text = st_str_of(plan_format(p, "%.*s", (int)t->data_size, t->data));
    e->agent = copy_some(p, t->agent);
    e->channel = copy_some(p, t->channel);
    e->priority = t->priority;

    e->depends_count = t->depends_count;
    e->depends = plan_take(p, t->depends_count, sizeof *e->depends);
    for (size_t i = 0; i < t->depends_count; i++)
        e->depends[i] = plan_format(p, "%s", t->depends[i]);
}

static void copy_stage(struct plan *p, struct plan_earlier *e, const strata_task *t)
{
    enum strata_stage stage = strata_task_stage(t);
    bool is_held = stage == STRATA_STAGE_HELD;
    bool in_progress = is_held && st_hold_named(st_str_of(t->state)) == ST_HOLD_IN_PROGRESS;
    bool awaits_start = stage == STRATA_STAGE_WAITING || stage == STRATA_STAGE_DEFERRED ||
                        stage == STRATA_STAGE_READY || (is_held && !in_progress);
    bool was_tried = t->checkpoint_size > 0 || t->retries > 0;

    e->hold = is_held ? plan_format(p, "%s", t->state) : NULL;
    e->reason = is_held ? copy_some(p, t->reason) : NULL;
    e->has_ended = t->finished;
    e->is_cancelled = stage == STRATA_STAGE_CANCELLED;
    e->is_replaced = e->is_cancelled && strcmp(t->reason, PLAN_REPLACED) == 0;
    e->has_begun = !e->is_replaced && (!awaits_start || was_tried);
    e->is_running = !t->finished && !awaits_start && stage != STRATA_STAGE_ASKING;
}

/* Replaces p->earlier with the tasks of this plan. Returns a code of the library. */
static int read_plan(strata *s, struct task_origins *o, const char *name)
{
    struct plan *p = o->p;
    p->earlier_count = 0;
    for (size_t i = 0; i < o->count; i++) {
        if (strcmp(o->list[i].name, name) != 0)
            continue;

        strata_task task;
        int code = strata_task_get(s, o->list[i].id, &task);
        if (code != STRATA_OK)
            return code;

        /* A group has no work of its own, and ends with its parts. */
        if (task.group || task.key[0] == '\0')
            continue;

        struct plan_earlier e = {.id = o->list[i].id};
        size_t mark = st_map_get(&o->marks, 0, st_str_of(e.id));
        copy_task(p, &e, &task);
        copy_stage(p, &e, &task);
        e.is_planned = mark != MARK_NONE;
        e.was_freed = mark == MARK_FOR_PERSON && e.hold == NULL && !e.has_ended;
        e.is_in_text = is_in_text(&o->places, &e);

        out_need_memory(
            st_grow(&p->earlier, &p->earlier_cap, p->earlier_count + 1, sizeof *p->earlier));
        p->earlier[p->earlier_count++] = e;
    }
    return STRATA_OK;
}

static const char *path_of(struct plan *p, const char *name, const char *tree)
{
    return name[0] == '/' ? name : plan_format(p, "%s/%s", tree, name);
}

/* If the file cannot be read, the plan stays without a text. */
static void read_file(struct plan *p, const char *path)
{
    size_t size = 0;
    char *bytes = st_is_file(path) ? st_file_read(path, PLAN_SIZE_MAX + 1, &size) : NULL;
    if (bytes != NULL && plan_read_text(p, (struct st_str){bytes, size}) != NULL)
        p->line_count = 0;
    free(bytes);
}

/* A name such as "github:ann/shop" is no path. */
static bool is_gone(struct plan *p, const char *name, const char *tree)
{
    return strchr(name, ':') == NULL && !st_exists(path_of(p, name, tree));
}

static bool has_most_tasks(const struct plan *p)
{
    size_t count = 0;
    size_t found_count = 0;
    for (const struct plan_earlier *e = p->earlier; e < p->earlier + p->earlier_count; e++) {
        count += !e->is_replaced;
        found_count += !e->is_replaced && e->is_in_text;
    }
    return 2 * found_count > count;
}

static int read_moved_plan(strata *s, struct task_origins *o, const char *tree)
{
    struct plan *p = o->p;
    struct st_map seen = {0};
    int code = STRATA_OK;
    for (size_t i = 0; i < o->count && code == STRATA_OK && p->former_name == NULL; i++) {
        const char *name = o->list[i].name;
        size_t *times_seen = st_map_at(&seen, 0, st_str_of(name));
        (*times_seen)++;
        if (*times_seen > 1 || !is_gone(p, name, tree))
            continue;

        code = read_plan(s, o, name);
        if (p->earlier_count > 0 && has_most_tasks(p))
            p->former_name = name;
        else
            p->earlier_count = 0;
    }
    out_need_memory(st_map_release(&seen));
    return code;
}

int plan_find_earlier(struct host *h, struct plan *p)
{
    char tree[STRATA_PATH_SIZE] = ".";
    (void)strata_work_tree(h->dir, tree);
    if (p->line_count == 0)
        read_file(p, path_of(p, p->name, tree));

    struct task_origins o = {.p = p, .places = find_places(p)};
    strata_fact_query origins = {.size = sizeof origins, .attribute = "imported"};
    strata_fact_query marks = {.size = sizeof marks, .attribute = ST_PLANNED_FIELD};
    int code = strata_fact_each(h->s, &origins, take_origin, &o);
    if (code == STRATA_OK)
        code = strata_fact_each(h->s, &marks, take_mark, &o);
    if (code == STRATA_OK)
        code = read_plan(h->s, &o, p->name);
    if (code == STRATA_OK && p->earlier_count == 0 && p->line_count > 0)
        code = read_moved_plan(h->s, &o, tree);

    free(o.list);
    out_need_memory(st_map_release(&o.marks) && st_map_release(&o.places));
    return code == STRATA_OK ? 0 : host_fail(h, code);
}

/* --- the lines of tasks that have begun ------------------------------------------------------- */

/* The scopes of plan.begun_lines. */
enum { SCOPE_TITLES, SCOPE_LINES /* plus the index of an earlier task */ };

bool plan_has_begun_with(const struct plan *p, const struct plan_earlier *task, struct st_str line)
{
    size_t scope = SCOPE_LINES + (size_t)(task - p->earlier);
    return plan_essence(line).n == 0 || st_map_get(&p->begun_lines, scope, plan_essence(line)) != 0;
}

const struct plan_earlier *plan_begun_titled(const struct plan *p, const char *title)
{
    size_t number = st_map_get(&p->begun_lines, SCOPE_TITLES, st_str_of(title));
    return number != 0 ? &p->earlier[number - 1] : NULL;
}

/* Version 0.6.0 and `import` keep "Task 2:" in a title. Such a task is also found without its number. */
static void index_title(struct st_map *titles, const char *title, size_t index)
{
    size_t *unnumbered = st_map_at(titles, SCOPE_TITLES, st_str_of(plan_unnumbered(title)));
    if (*unnumbered == 0)
        *unnumbered = index + 1;
    *st_map_at(titles, SCOPE_TITLES, st_str_of(title)) = index + 1;
}

/* Only a line that stands once in the plan tells a task. */
static void mark_task(struct plan *p, const struct st_map *places, size_t index)
{
    const struct plan_earlier *e = &p->earlier[index];
    struct st_str text = st_str_of(plan_format(p, "%s\n%s", e->text.p, e->title));
    index_title(&p->begun_lines, e->title, index);

    for (struct st_str line; st_line_next(&text, &line); p->work++) {
        size_t n = e->is_in_text ? st_map_get(places, 0, plan_essence(line)) : 0;
        *st_map_at(&p->begun_lines, SCOPE_LINES + index, plan_essence(line)) = 1;
        if (n != 0 && n != SIZE_MAX)
            p->lines[n].begun = e;
    }
}

void plan_mark_begun(struct plan *p)
{
    struct st_map places = find_places(p);
    for (size_t i = 0; i < p->earlier_count; i++)
        if (p->earlier[i].has_begun)
            mark_task(p, &places, i);
    out_need_memory(st_map_release(&places) && !p->begun_lines.failed);
}

/* --- keys ------------------------------------------------------------------------------------- */

struct st_str plan_own_key(const struct plan_earlier *e)
{
    struct st_str key = st_str_of(e->key);
    const char *tilde = strrchr(e->key, '~');
    if (tilde != NULL && tilde[1 + strspn(tilde + 1, "0123456789")] == '\0')
        key.n = (size_t)(tilde - e->key);
    return key;
}

/* `used` has for each key how many tasks have wanted it. */
static const char *new_key(struct plan *p, struct st_map *used, const char *title)
{
    const char *slug = plan_slug(p, title, KEY_SIZE_MAX);
    const char *key = slug;
    struct st_str stem = {slug, strlen(slug)};
    while (st_map_get(used, 0, st_str_of(key)) != 0) {
        size_t number = ++*st_map_at(used, 0, stem);
        key = plan_format(p, "%s-%zu", slug, number);
    }

    *st_map_at(used, 0, st_str_of(key)) = 1;
    return key;
}

void plan_choose_keys(struct plan *p)
{
    struct st_map used = {0};
    struct st_map by_title = {0};
    for (size_t i = 0; i < p->earlier_count; i++) {
        *st_map_at(&used, 0, plan_own_key(&p->earlier[i])) = 1;
        if (!p->earlier[i].has_begun)
            index_title(&by_title, p->earlier[i].title, i);
    }

    for (struct plan_task *task = p->tasks; task < p->tasks + p->task_count; task++) {
        size_t number = st_map_get(&by_title, SCOPE_TITLES, st_str_of(task->title));
        if (number != 0 && p->earlier[number - 1].is_wanted)
            number = 0;
        if (task->begun != NULL)
            number = (size_t)(task->begun - p->earlier) + 1;

        if (number != 0) {
            p->earlier[number - 1].is_wanted = true;
            task->key = p->earlier[number - 1].key;
        } else {
            task->key = new_key(p, &used, task->title);
        }
    }
    out_need_memory(st_map_release(&used) && st_map_release(&by_title));
}

bool plan_replaces(const struct plan_earlier *task)
{
    return !task->is_wanted && !task->has_begun && !task->is_replaced;
}
