/*
 * plan_again.c - what becomes of the tasks of an earlier planning.
 *
 * A model words its titles anew each time, so a task that has begun is recognised by its lines. It
 * stays as it is. A task that has not begun is updated if its title comes again. Otherwise the new
 * tasks have its lines, and it is cancelled.
 */
#include "plan/plan.h"

#include "core/stage.h"
#include "formats/import.h"

#define KEY_SIZE_MAX 60
#define REPLACED     "replaced when its plan was planned again"

/* --- reading ---------------------------------------------------------------------------------- */

static int take_origin(void *arg, const strata_attribute *a)
{
    struct plan *p = arg;
    struct st_str origin = st_str_of(a->shown != NULL ? a->shown->value : NULL);
    bool is_of_plan = st_take_text(&origin, "from ") && st_str_equal(origin, st_str_of(p->name));
    if (a->entity[0] != '#' || !is_of_plan)
        return 0;

    out_need_memory(
        st_grow(&p->earlier, &p->earlier_cap, p->earlier_count + 1, sizeof *p->earlier));
    p->earlier[p->earlier_count++] =
        (struct plan_earlier){.id = plan_format(p, "%s", a->entity + 1)};
    return 0;
}

static void copy_task(struct plan *p, struct plan_earlier *e, const strata_task *t)
{
    enum strata_stage stage = strata_task_stage(t);
    bool in_progress =
        stage == STRATA_STAGE_HELD && st_hold_named(st_str_of(t->state)) == ST_HOLD_IN_PROGRESS;
    bool awaits_start = stage == STRATA_STAGE_WAITING || stage == STRATA_STAGE_DEFERRED ||
                        stage == STRATA_STAGE_READY || stage == STRATA_STAGE_HELD;
    bool was_tried = t->checkpoint_size > 0 || t->retries > 0;

    e->key = plan_format(p, "%s", t->key);
    e->title = plan_format(p, "%s", t->title);
    e->text = st_str_of(plan_format(p, "%.*s", (int)t->data_size, t->data));
    e->hold = stage == STRATA_STAGE_HELD ? plan_format(p, "%s", t->state) : NULL;
    e->has_ended = t->finished;
    e->is_replaced = stage == STRATA_STAGE_CANCELLED && strcmp(t->reason, REPLACED) == 0;
    e->has_begun = !e->is_replaced && (!awaits_start || in_progress || was_tried);
}

int plan_find_earlier(struct host *h, struct plan *p)
{
    strata_fact_query query = {.size = sizeof query, .attribute = "imported"};
    int code = strata_fact_each(h->s, &query, take_origin, p);

    /* A group has no work of its own, and ends with its parts. */
    size_t kept = 0;
    for (size_t i = 0; i < p->earlier_count && code == STRATA_OK; i++) {
        strata_task task;
        code = strata_task_get(h->s, p->earlier[i].id, &task);
        if (code != STRATA_OK || task.group || task.key[0] == '\0')
            continue;

        p->earlier[kept].id = p->earlier[i].id;
        copy_task(p, &p->earlier[kept++], &task);
    }
    p->earlier_count = kept;
    return code == STRATA_OK ? 0 : host_fail(h, code);
}

/* --- the lines of tasks that have begun ------------------------------------------------------- */

/* The scopes of plan.begun_lines. */
enum { SCOPE_TITLES, SCOPE_LINES /* plus the index of an earlier task */ };

/* A line without its marker and its box, which people tick as the work goes on. */
static struct st_str essence(struct st_str line)
{
    line = st_text_trim(line, " \t-*+#");
    bool has_box = line.n >= 3 && line.p[0] == '[' && line.p[2] == ']';
    return has_box ? st_line_trim(st_text_from(line, 3)) : line;
}

bool plan_has_begun_with(const struct plan *p, const struct plan_earlier *task, struct st_str line)
{
    size_t scope = SCOPE_LINES + (size_t)(task - p->earlier);
    return essence(line).n == 0 || st_map_get(&p->begun_lines, scope, essence(line)) != 0;
}

const struct plan_earlier *plan_begun_titled(const struct plan *p, const char *title)
{
    size_t number = st_map_get(&p->begun_lines, SCOPE_TITLES, st_str_of(title));
    return number != 0 ? &p->earlier[number - 1] : NULL;
}

/* `places` maps the essence of each line of the plan to its number, or to SIZE_MAX if it recurs. Only
 * a line that stands once tells a task. If the plan has lost most of a task, what is left is a phrase
 * that any task may have, such as "commit". */
static void mark_task(struct plan *p, const struct st_map *places, size_t index)
{
    const struct plan_earlier *e = &p->earlier[index];
    struct st_str text = st_str_of(plan_format(p, "%s\n%s", e->text.p, e->title));
    *st_map_at(&p->begun_lines, SCOPE_TITLES, st_str_of(e->title)) = index + 1;

    struct st_str line;
    size_t size = 0;
    size_t found_size = 0;
    for (struct st_str rest = text; st_line_next(&rest, &line);) {
        bool is_found = st_map_get(places, 0, essence(line)) != 0;
        bool is_title = rest.n == 0;
        size += is_found || !is_title ? essence(line).n : 0;
        found_size += is_found ? essence(line).n : 0;
        *st_map_at(&p->begun_lines, SCOPE_LINES + index, essence(line)) = 1;
        p->work++;
    }

    for (struct st_str rest = text; 2 * found_size > size && st_line_next(&rest, &line);) {
        size_t n = st_map_get(places, 0, essence(line));
        if (n != 0 && n != SIZE_MAX)
            p->lines[n].begun = e;
    }
}

void plan_mark_begun(struct plan *p)
{
    struct st_map places = {0};
    for (size_t n = 1; n <= p->line_count; n++) {
        struct st_str line = essence(p->lines[n].text);
        size_t *place = st_map_at(&places, 0, line);
        *place = *place == 0 && line.n > 0 ? n : SIZE_MAX;
    }

    for (size_t i = 0; i < p->earlier_count; i++)
        if (p->earlier[i].has_begun)
            mark_task(p, &places, i);
    out_need_memory(st_map_release(&places) && !p->begun_lines.failed);
}

/* --- keys ------------------------------------------------------------------------------------- */

/* If another plan has a key, the import appends "~2" to it. */
static struct st_str own_key(const struct plan_earlier *e)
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
        *st_map_at(&used, 0, own_key(&p->earlier[i])) = 1;
        if (!p->earlier[i].has_begun)
            *st_map_at(&by_title, 0, st_str_of(p->earlier[i].title)) = i + 1;
    }

    for (struct plan_task *task = p->tasks; task < p->tasks + p->task_count; task++) {
        size_t number = st_map_get(&by_title, 0, st_str_of(task->title));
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

/* --- around the import of a proposal ---------------------------------------------------------- */

bool plan_replaces(const struct plan_earlier *task)
{
    return !task->is_wanted && !task->has_begun && !task->is_replaced;
}

/* The new tasks have the lines of those that they replace, so that work would be done twice. */
static int check_replaced(struct host *h, const struct plan *p, struct st_str keys)
{
    struct st_map replaced = {0};
    for (struct st_str key; st_line_next(&keys, &key);)
        *st_map_at(&replaced, 0, key) = 1;

    const struct plan_earlier *begun = NULL;
    for (size_t i = 0; i < p->earlier_count; i++)
        if (p->earlier[i].has_begun && st_map_get(&replaced, 0, st_str_of(p->earlier[i].key)) != 0)
            begun = &p->earlier[i];
    out_need_memory(st_map_release(&replaced));

    if (begun == NULL)
        return 0;
    return host_error(h, STRATA_CONFLICT,
                      "nothing was added; plan again, perhaps after `strata pause`",
                      "#%s has begun meanwhile, and the proposal would replace it", begun->id);
}

int plan_before_import(struct host *h, struct plan *p, struct import *im, bool dry_run)
{
    int status = check_replaced(h, p, im->replaces);
    if (status != 0)
        return status;

    struct st_map items = {0};
    for (size_t i = 0; i < im->task_count; i++)
        *st_map_at(&items, 0, st_str_of(im->tasks[i].key)) = i + 1;

    int code = STRATA_OK;
    for (size_t i = 0; i < p->earlier_count && code == STRATA_OK; i++) {
        struct plan_earlier *e = &p->earlier[i];
        size_t number = st_map_get(&items, 0, st_str_of(e->key));
        if (number == 0)
            number = st_map_get(&items, 0, own_key(e));
        e->is_wanted = number != 0;

        /* Only a person ends a hold. */
        if (e->is_wanted && e->hold != NULL)
            im->tasks[number - 1].state = e->hold;
        if (e->is_wanted && e->is_replaced && !dry_run)
            code = strata_task_reopen(h->s, e->id, "its plan has it again");
    }

    out_need_memory(st_map_release(&items));
    return code == STRATA_OK ? 0 : host_fail(h, code);
}

int plan_after_import(struct host *h, struct plan *p, bool dry_run)
{
    strata_task_change cancel = strata_task_no_change();
    cancel.state = "cancelled";
    cancel.reason = REPLACED;

    for (size_t i = 0; i < p->earlier_count; i++) {
        const struct plan_earlier *e = &p->earlier[i];
        if (!plan_replaces(e))
            continue;

        int code = dry_run ? STRATA_OK : strata_task_update(h->s, e->id, &cancel, 0);
        if (code != STRATA_OK)
            return host_fail(h, code);
        host_note(h, "#%s %s cancelled, since the proposal replaces it: %s", e->id,
                  dry_run ? "would be" : "is", out_excerpt(e->title).text);
    }
    return 0;
}
