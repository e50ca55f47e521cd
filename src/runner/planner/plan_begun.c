/*
 * plan_begun.c - the lines and the keys of the earlier tasks that are running or done.
 *
 * Such a task takes no new text, so the model has to leave its lines together. The import finds all other earlier
 * tasks by itself, whatever their keys in the proposal are; see engine/merge/task_match.h.
 */
#include "runner/planner/plan.h"

#include "engine/merge/checkboxes.h"

#define KEY_SIZE_MAX 60

/* --- lines ------------------------------------------------------------------------------------ */

/* Maps the essence of each line of the plan to its number, or to SIZE_MAX if it recurs. */
static struct st_map find_places(const struct plan *p)
{
    struct st_map places = {0};
    for (size_t n = 1; n <= p->line_count; n++) {
        struct st_str line = st_line_essence(p->lines[n].text);
        size_t *place = st_map_at(&places, 0, line);
        *place = *place == 0 && line.n > 0 ? n : SIZE_MAX;
    }
    return places;
}

/* The scopes of plan.begun_lines. */
enum { SCOPE_TITLES, SCOPE_LINES /* plus the index of an earlier task */ };

bool plan_has_begun_with(const struct plan *p, const struct plan_earlier *task, struct st_str line)
{
    size_t scope = SCOPE_LINES + (size_t)(task - p->earlier);
    return st_line_essence(line).n == 0 ||
           st_map_get(&p->begun_lines, scope, st_line_essence(line)) != 0;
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
        size_t n = e->is_in_text ? st_map_get(places, 0, st_line_essence(line)) : 0;
        *st_map_at(&p->begun_lines, SCOPE_LINES + index, st_line_essence(line)) = 1;
        if (n != 0 && n != SIZE_MAX)
            p->lines[n].begun = e;
    }
}

static void find_extent(struct plan_earlier *e, const struct st_map *places)
{
    for (struct st_str rest = e->text, line; st_line_next(&rest, &line);) {
        size_t n = st_map_get(places, 0, st_line_essence(line));
        if (n == 0 || n == SIZE_MAX)
            continue;

        e->first_line = e->first_line == 0 || n < e->first_line ? n : e->first_line;
        e->last_line = n > e->last_line ? n : e->last_line;
    }
}

void plan_mark_begun(struct plan *p)
{
    struct st_map places = find_places(p);
    for (size_t i = 0; i < p->earlier_count; i++)
        if (p->earlier[i].has_begun)
            mark_task(p, &places, i);
        else
            find_extent(&p->earlier[i], &places);
    out_need_memory(st_map_release(&places) && !p->begun_lines.failed);
}

/* --- keys ------------------------------------------------------------------------------------- */

/* Its key without the "~2" that an import appends if another plan has that key. */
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
    const char *slug = plan_slug(p, title, KEY_SIZE_MAX, true);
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
    for (size_t i = 0; i < p->earlier_count; i++)
        *st_map_at(&used, 0, own_key(&p->earlier[i])) = 1;

    for (struct plan_task *task = p->tasks; task < p->tasks + p->task_count; task++)
        task->key = task->begun != NULL ? task->begun->key : new_key(p, &used, task->title);
    out_need_memory(st_map_release(&used));
}
