/*
 * task_numbers.c - which entry of a queue a field such as "Depends on: 5" means. See task_plan.h.
 *
 *   5. [ ] [seq:3] Harvest
 *
 * This line has two numbers. Tags are Strata's notation, so they use the 3. Fields are the author's, so they use
 * the 5, as the file shows it now. That is the same before and after Strata has added its tags.
 */
#include "engine/markdown/task_plan.h"

/* The scopes of p->numbers. Each gives a task, from 1, or SEVERAL. */
enum { BY_SEQ, IN_FILE, IN_LIST /* plus the list */ };
#define SEVERAL SIZE_MAX

static bool is_number(struct st_str name)
{
    return name.n > 0 && st_text_trim(name, "0123456789").n == 0;
}

/* The tasks of one section are a list, and so are the subtasks of one task. */
static size_t list_of(const struct st_plan *p, size_t i)
{
    const struct st_listed *t = &p->list.tasks[i];
    ST_ASSERT(t->parent <= i);
    return IN_LIST + (t->parent != 0 ? p->md.count + t->parent : t->section);
}

static void note_number(struct st_plan *p, size_t scope, struct st_str number, size_t i)
{
    size_t *task = st_map_at(&p->numbers, scope, number);
    *task = *task == 0 || *task == i + 1 ? i + 1 : SEVERAL;
}

static void note_entry(struct st_plan *p, size_t i, struct st_str number)
{
    if (!is_number(number))
        return;

    p->tasks[i].is_numbered = true;
    note_number(p, list_of(p, i), number, i);
    if (p->list.tasks[i].parent == 0)
        note_number(p, IN_FILE, number, i);
}

struct st_str st_plan_list_number(const struct st_plan *p, size_t i)
{
    const struct st_md_line *l = &p->md.lines[p->list.tasks[i].first];
    return st_word_label((struct st_str){l->source.p, (size_t)(l->text.p - l->source.p)});
}

/* The task before task i in its list; or NULL. */
static const struct st_planned *entry_before(const struct st_plan *p, size_t i)
{
    size_t before = i;
    while (before != 0 && p->list.tasks[before - 1].parent > p->list.tasks[i].parent)
        before = p->list.tasks[before - 1].parent;
    return before != 0 && list_of(p, before - 1) == list_of(p, i) ? &p->tasks[before - 1] : NULL;
}

/* In "1. 1. 1.", the author leaves the counting to Markdown. */
static struct st_str shown_number(struct st_plan *p, size_t i)
{
    struct st_str written = st_plan_list_number(p, i);
    if (!st_str_equal(written, ST_STR("1")))
        return written;

    const struct st_planned *before = entry_before(p, i);
    p->tasks[i].count_of_ones = before != NULL ? before->count_of_ones + 1 : 1;

    struct st_buf counted = st_buf_new();
    st_buf_printf(&counted, "%zu", p->tasks[i].count_of_ones);
    return st_md_keep(&p->md, &counted);
}

void st_plan_note_numbers(struct st_plan *p, size_t i, const struct st_task_line *line,
                          struct st_str words)
{
    if (line->seq.n > 0)
        note_number(p, BY_SEQ, st_md_lowered(&p->md, line->seq), i);

    /* A number that the author has given as an id counts more than a place in a list. */
    if (is_number(line->key))
        return;

    note_entry(p, i, st_word_label(words));
    note_entry(p, i, shown_number(p, i));
}

/* The nearest list that has the number decides. A subtask can mean only an earlier one of its own list. */
static size_t find_entry(const struct st_plan *p, size_t i, struct st_str number)
{
    for (size_t at = i + 1; at != 0; at = p->list.tasks[at - 1].parent) {
        size_t entry = st_map_get(&p->numbers, list_of(p, at - 1), number);
        bool is_subtask = p->list.tasks[at - 1].parent != 0;
        bool is_meant = entry == SEVERAL || (is_subtask ? entry < at : entry != i + 1);
        if (entry != 0 && is_meant)
            return entry;
    }

    size_t entry = st_map_get(&p->numbers, IN_FILE, number);
    return entry != i + 1 ? entry : 0;
}

struct st_plan_entry st_plan_entry(struct st_plan *p, size_t i, struct st_str name)
{
    st_take_text(&name, "#");
    size_t entry = find_entry(p, i, name);
    if (entry == 0)
        return (struct st_plan_entry){0};

    /* An author who does not count up to the task's own line may as well count as Strata does. */
    size_t by_seq = st_map_get(&p->numbers, BY_SEQ, name);
    bool counts_itself = p->tasks[i].is_numbered && p->tasks[i].count_of_ones <= 1;
    bool may_mean_seq = !counts_itself && by_seq != 0 && by_seq != entry;
    if (entry == SEVERAL || may_mean_seq)
        return (struct st_plan_entry){.unclear = st_md_join(&p->md, ST_STR("entry"), " ", name)};

    ST_ASSERT(entry != i + 1 && p->tasks[entry - 1].item.key != NULL);
    return (struct st_plan_entry){.task = &p->tasks[entry - 1]};
}
