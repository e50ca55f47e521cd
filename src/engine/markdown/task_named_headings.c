/*
 * task_named_headings.c - makes tasks of headings such as "Task 2: title". See task_finder.h.
 *
 * It runs after the finder, and only adds to its list. So whatever the finder takes for a task stays
 * one, and a second import finds the tasks that an earlier release made of the same file.
 */
#include "engine/markdown/task_finder.h"

#include "base/util/hash_map.h"

#include <ctype.h>
#include <stdlib.h>

#define LEVEL_MAX 6

enum name_scope { LABELS, TITLES };

struct outer_heading {
    uint32_t level;
    size_t task;         /* in the new list, from 1; 0: it is no named task */
    bool takes_steps;    /* no tasks stand below it, so a heading "Step 1" is a part of its text */
    struct st_str tells; /* its words, or those of an outer one, that name a state or a priority */
};

struct insertion {
    struct st_task_list *list;
    struct st_listed *found; /* the list as the finder left it */
    size_t found_count;
    size_t *numbers;         /* in the new list, for each number in the old one */
    struct st_map elsewhere; /* the names of the tasks that stand below no named heading */
    struct outer_heading open[LEVEL_MAX + 1];
    size_t depth;
};

struct heading_name {
    struct st_str word, label, title; /* "Task", "2", and what follows; all "" if it has none */
};

static struct heading_name name_of(struct st_md *md, const struct st_md_line *l)
{
    if (l->kind != ST_MD_HEADING)
        return (struct heading_name){0};

    struct st_str words = st_md_words(md, l->text);
    while (words.n > 0 && !isalnum((unsigned char)words.p[0]))
        st_take_front(&words, 1);

    struct heading_name name = {.label = st_word_label(words)};
    name.word = st_take_until(&words, ' ');
    (void)st_take_until(&words, ' ');
    name.title = st_text_trim(words, "-: ");

    bool is_named = name.label.n > 0 && st_word_in(name.word, "task,step");
    return is_named ? name : (struct heading_name){0};
}

/* --- a list of the same tasks ----------------------------------------------------------------- */

static void note_names(struct insertion *x, const struct st_listed *task)
{
    struct st_md *md = x->list->md;
    struct st_str title = st_md_words(md, st_task_line_behind_marks(task->fields[ST_FIELD_TITLE]));
    struct st_str key = task->fields[ST_FIELD_KEY];

    *st_map_at(&x->elsewhere, LABELS, st_md_lowered(md, st_word_label(key.n > 0 ? key : title))) =
        1;
    *st_map_at(&x->elsewhere, TITLES, st_md_lowered(md, title)) = 1;
}

static void note_tasks_elsewhere(struct insertion *x, size_t first)
{
    struct st_md *md = x->list->md;
    uint32_t named_level = 0;
    size_t next = 0;
    for (size_t i = first; i < md->count; i++) {
        const struct st_md_line *l = &md->lines[i];
        bool is_task = next < x->found_count && x->found[next].first == i;
        if (l->kind == ST_MD_HEADING && l->level <= named_level)
            named_level = 0;

        if (is_task && named_level == 0 && l->kind != ST_MD_HEADING)
            note_names(x, &x->found[next]);
        if (!is_task && named_level == 0 && name_of(md, l).label.n > 0)
            named_level = l->level;
        next += is_task;
    }
}

/* A plan may list its tasks with boxes, and explain each below a heading. That is one task, not two. */
static bool is_listed_elsewhere(struct insertion *x, struct heading_name name)
{
    struct st_md *md = x->list->md;
    return st_map_get(&x->elsewhere, LABELS, st_md_lowered(md, name.label)) != 0 ||
           (name.title.n > 0 &&
            st_map_get(&x->elsewhere, TITLES, st_md_lowered(md, name.title)) != 0);
}

/* --- the new list ----------------------------------------------------------------------------- */

/* The dependencies may stand in a list below "Depends on:". */
static void read_listed_names(struct st_md *md, struct st_listed *task, size_t label)
{
    for (size_t i = label + 1; i < md->count; i++) {
        const struct st_md_line *l = &md->lines[i];
        bool is_below = l->kind == ST_MD_ITEM && l->depth == md->lines[label].depth + 1;
        if (!is_below || st_form_box(l) != ST_NO_BOX || st_form_has_marks(l))
            break;
        (void)st_listed_set(md, task, ST_FIELD_DEPENDS, l->text);
    }
}

/* Below such a heading stands prose, in which "ID:" or "Title:" may describe anything. */
static void read_fields(const struct insertion *x, struct st_listed *task)
{
    struct st_md *md = x->list->md;
    for (size_t i = task->first + 1; i < md->count && x->list->roles[i].task == 0; i++) {
        const struct st_md_line *l = &md->lines[i];
        if (l->kind == ST_MD_HEADING)
            break;

        struct st_str value = {0};
        enum st_task_field field = l->depth <= 1 ? st_field_first(l, &value) : ST_FIELD_NONE;
        if (field == ST_FIELD_DEPENDS && value.n == 0)
            read_listed_names(md, task, i);
        else if (field >= ST_FIELD_AGENT && field != ST_FIELD_PARENT)
            (void)st_listed_read_line(md, task, l);
    }
}

/* A check mark stands before the title or behind it. Within its words, it is one of them. */
static bool is_ticked(struct st_md *md, struct st_str heading)
{
    const char *mark = st_text_find(heading, "✅");
    if (mark == NULL)
        return false;

    struct st_str before =
        st_text_trim((struct st_str){heading.p, (size_t)(mark - heading.p)}, " ");
    (void)st_take_until(&before, ' '); /* "Task" */
    (void)st_take_until(&before, ' '); /* its number */
    bool is_first = st_text_trim(before, " -–—:*_").n == 0;

    struct st_str after = st_text_from(heading, (size_t)(mark - heading.p) + strlen("✅"));
    after = st_md_words(md, after);
    while (after.n > 0 && strchr(" -:)]", after.p[0]) != NULL)
        st_take_front(&after, 1);

    bool is_last = after.n == 0 || after.p[0] == '(' || st_word_known_state(after) != NULL;
    return is_first || is_last;
}

static size_t add_named(struct insertion *x, size_t i, const struct outer_heading *outer)
{
    struct st_listed *task = st_task_list_add(x->list, i);
    if (task == NULL)
        return 0;

    struct st_str title = x->list->md->lines[i].text;
    task->by_name = true;
    task->parent = outer->task;
    task->section = i + 1;
    task->heading = outer->tells;
    task->box = is_ticked(x->list->md, title) ? "done" : st_word_known_state(outer->tells);
    task->fields[ST_FIELD_TITLE] = title;
    x->list->left_out[i] = NULL;
    read_fields(x, task);
    return x->list->count;
}

static void read_heading(struct insertion *x, size_t i)
{
    struct st_md *md = x->list->md;
    const struct st_md_line *l = &md->lines[i];
    while (x->depth > 0 && x->open[x->depth].level >= l->level)
        x->depth--;

    const struct outer_heading *outer = &x->open[x->depth];
    struct outer_heading *heading = &x->open[++x->depth];
    *heading = *outer;
    heading->level = l->level;
    if (x->list->roles[i].task != 0)
        return;

    struct heading_name name = name_of(md, l);
    if (name.label.n == 0) {
        struct st_str words = st_md_words(md, l->text);
        bool names_state = st_word_known_state(words) != NULL && !st_word_in(words, "review");
        if (names_state || st_word_priority(words) >= 0)
            heading->tells = words;
    } else if (outer->takes_steps && st_word_in(name.word, "step")) {
        x->list->left_out[i] = NULL;
    } else if (is_listed_elsewhere(x, name)) {
        x->list->left_out[i] = "a list or a table of this file has the task already";
    } else {
        heading->takes_steps = l->level > 1 && st_heading_looks_like_task(md, i);
        heading->task = add_named(x, i, outer);
    }
}

/* Moves a task from the old list to the new one. */
static void add_found(struct insertion *x, size_t index)
{
    struct st_listed *task = st_task_list_add(x->list, x->found[index].first);
    if (task == NULL)
        return;

    size_t named = x->open[x->depth].task;
    size_t parent = x->numbers[x->found[index].parent];
    *task = x->found[index];
    task->parent = named > parent ? named : parent;
    x->found[index] = st_listed_new(task->first);
    x->numbers[index + 1] = x->list->count;
}

void st_task_list_add_named_headings(struct st_task_list *list, size_t first)
{
    struct st_md *md = list->md;
    struct insertion x = {.list = list, .found = list->tasks, .found_count = list->count};
    x.numbers = calloc(list->count + 1, sizeof *x.numbers);
    if (x.numbers == NULL) {
        md->failed = true;
        return;
    }

    note_tasks_elsewhere(&x, first);
    list->tasks = NULL;
    list->count = list->cap = 0;

    size_t next = 0;
    for (size_t i = first; i < md->count && !md->failed; i++) {
        size_t owner = list->roles[i].task;
        if (md->lines[i].kind == ST_MD_HEADING && md->lines[i].depth == 0)
            read_heading(&x, i);

        if (next < x.found_count && x.found[next].first == i)
            add_found(&x, next++);
        else if (owner != 0)
            list->roles[i].task = x.numbers[owner];
    }

    for (size_t i = 0; i < x.found_count; i++)
        st_listed_release(&x.found[i]);
    free(x.found);
    free(x.numbers);
    md->failed = !st_map_release(&x.elsewhere) || md->failed;
}
