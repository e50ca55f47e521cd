/* task_plan.c - see task_plan.h. */
#include "engine/markdown/task_plan.h"

#include "engine/causal/stage.h"
#include "engine/core/own_entities.h"

#include <ctype.h>
#include <stdlib.h>

/* More than any label such as "2.1" takes. Bytes. */
#define LABEL_SIZE_MAX 64

/* NULL for a queue, which reports such a name once it has asked the workspace. */
static const char *unknown_dependency(const struct st_plan *p)
{
    if (p->is_queue)
        return NULL;
    return "a dependency names no task of this file; unless it is a key in the workspace, the task "
           "is put on hold";
}

enum key_scope { KEYS, FORMER_KEYS };

static const char *keep(struct st_plan *p, struct st_str s)
{
    return st_md_join(&p->md, s, "", ST_STR("")).p;
}

static const char *keep_some(struct st_plan *p, struct st_str s)
{
    return s.n > 0 ? keep(p, s) : NULL;
}

static void add_link(struct st_planned *from, const char *kind, const char *key)
{
    st_buf_add(&from->links, &(struct strata_task_link){kind, key}, sizeof *from->item.links);
}

/* --- names ------------------------------------------------------------------------------------ */

static struct st_str lowered(struct st_plan *p, struct st_str name)
{
    st_take_text(&name, "#");
    return st_md_lowered(&p->md, name);
}

/* The first task with a name keeps it. */
static void name_task(struct st_plan *p, size_t i, struct st_str name)
{
    const size_t scopes[] = {0, p->list.tasks[i].section};
    name = name.n > 0 ? lowered(p, name) : name;
    for (size_t k = 0; name.n > 0 && k < 2; k++) {
        size_t *task = st_map_at(&p->names, scopes[k], name);
        *task = *task != 0 ? *task : i + 1;
    }
}

struct st_str st_plan_outer_label(struct st_str label)
{
    while (label.n > 0 && label.p[--label.n] != '.')
        ;
    return label;
}

/* The task that task i means by this name: one of its own section or table, else any. */
static struct st_planned *named(struct st_plan *p, size_t i, struct st_str name)
{
    name = lowered(p, name);
    size_t task = st_map_get(&p->names, p->list.tasks[i].section, name);
    task = task != 0 ? task : st_map_get(&p->names, 0, name);
    ST_ASSERT(p->tasks != NULL);
    return task != 0 ? &p->tasks[task - 1] : NULL;
}

/* The second "tests" is known as "tests #2". */
static const char *unique_key(struct st_plan *p, enum key_scope scope, struct st_str key)
{
    struct st_buf out = st_buf_new();
    key = st_text_cut(key, STRATA_NAME_SIZE_MAX);
    for (size_t i = 0; i < key.n; i++)
        st_buf_add(&out, iscntrl((unsigned char)key.p[i]) ? " " : &key.p[i], 1);
    key = st_line_trim(st_md_keep(&p->md, &out));
    size_t count = ++*st_map_at(&p->keys, scope, key);
    if (count == 1 || key.n == 0)
        return keep_some(p, key);
    key = st_line_trim(st_text_cut(key, 230));
    out = st_buf_new();
    st_buf_printf(&out, "%.*s #%zu", (int)key.n, key.p, count);
    return keep(p, st_md_keep(&p->md, &out));
}

/* --- tasks ------------------------------------------------------------------------------------ */

static struct st_str state_of(struct st_plan *p, size_t i, const struct st_task_line *line)
{
    const struct st_listed *t = &p->list.tasks[i];
    const struct st_md_line *l = &p->md.lines[t->first];
    struct st_str title = line->title, number = st_take_until(&title, ' ');
    bool numbered =
        st_plan_list_number(p, i).n > 0 ||
        (st_text_trim(number, "0123456789.").n == 0 && st_text_find(number, ".") != NULL);
    /* In a numbered plan, [-] marks the step that is under way. */
    if (numbered && st_text_starts(st_text_trim(l->text, "\\"), "[-]"))
        return ST_STR("in_progress");
    if (st_task_line_ending(line) != NULL)
        return st_str_of(st_task_line_ending(line));

    /* A doubt counts only if nothing else settles or holds the task. */
    bool in_doubt = t->doubt.n > 0 && st_hold_named(line->state) == ST_HOLD_PLAIN;
    if (!in_doubt && (line->state.n > 0 || line->box == ST_BOX_BUSY))
        return line->state.n > 0 ? line->state : ST_STR("in_progress");
    if (st_text_starts(line->title, "~~") && line->title.p[line->title.n - 1] == '~')
        return ST_STR("cancelled");
    struct st_str section = st_word_state(&p->md, t->heading);
    /* "Dropped frames" and "Review checklist" name no state. */
    bool counts = st_word_in(section, "in_progress,blocked,on_hold,deferred") ||
                  st_word_in(st_str_of(st_word_known_state(t->heading)), "in_review,cancelled");
    return counts && t->fields[ST_FIELD_STATUS].n == 0 ? section : line->state;
}

/* A stored key may have only the first line of a wrapped title. It stays valid. */
static struct st_str title_key(struct st_plan *p, const struct st_listed *t, struct st_str title)
{
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    struct st_str first = p->md.lines[t->first].text;
    struct st_task_line line;
    const char *box;
    bool wrapped = t->title_end > t->first + 1 && st_word_take_box(&first, &box) == ST_KNOWN_BOX &&
                   st_task_line_marks(st_md_typed(&p->md, first), &text, &line) && line.title.n > 0;
    return wrapped ? st_md_join(&p->md, line.title, "", ST_STR("")) : title;
}

/* A key stored before 0.3.0 has the escapes and comments of its source. `key` may be "". */
static void link_former_key(struct st_plan *p, size_t i, struct st_str key)
{
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    const struct st_listed *t = &p->list.tasks[i];
    struct st_str source = p->md.lines[t->first].text;
    struct st_task_line line;
    const char *box;
    if (st_word_take_box(&source, &box) != ST_KNOWN_BOX)
        source = t->fields[ST_FIELD_TITLE];
    if (key.n == 0 && st_task_line_marks(source, &text, &line))
        key = line.title;
    const char *former = unique_key(p, FORMER_KEYS, t->key_cell.n > 0 ? t->key_cell : key);
    if (former != NULL && strcmp(former, p->tasks[i].item.key) != 0)
        add_link(&p->tasks[i], STRATA_LINK_FORMER_KEY, former);
}

/* "JOB-7 — title" */
static bool begins_with_id(struct st_str words)
{
    struct st_str label = st_word_label(words);
    if (label.n == 0 || label.p != words.p || !isupper((unsigned char)label.p[0]))
        return false;

    struct st_str rest = st_text_from(words, label.n);
    bool set_off = st_text_starts(rest, ":") || st_text_starts(rest, " — ") ||
                   st_text_starts(rest, " – ") || st_text_starts(rest, " - ");
    return set_off && st_text_find(label, "-") != NULL;
}

/* Gives the task its key and its names. In task-master's files, subtask 1 of task 2 is 2.1. */
static void identify(struct st_plan *p, size_t i, const struct st_task_line *line)
{
    const struct st_listed *t = &p->list.tasks[i];
    struct st_planned *task = &p->tasks[i];
    struct st_str words = st_md_words(&p->md, line->title);
    struct st_str key = line->key.n > 0 ? line->key : line->seq;
    key = key.n > 0 ? key : st_task_line_name(line->title);

    /* One title such as "T1 line is down" makes no plan of Spec Kit. */
    bool is_step = st_listed_is_step(t) && (t->phase != 0 || p->step_count > 1);
    bool by_label = key.n == 0 && (is_step || begins_with_id(words));
    if (by_label)
        key = st_word_label(words);

    task->keyed_by_title = key.n == 0;
    task->item.key = unique_key(p, KEYS, key.n > 0 ? key : title_key(p, t, line->title));
    if (task->item.key == NULL)
        return;

    *st_map_at(&p->by_key, 0, st_str_of(task->item.key)) = i + 1;
    task->repeats_id = key.n > 0 && st_map_get(&p->keys, KEYS, key) > 1;

    /* If such a task was stored before 0.5.0, its key is its title. */
    link_former_key(p, i, by_label ? title_key(p, t, line->title) : key);
    task->label = key.n > 0 ? lowered(p, key) : st_word_label(words);
    if (task->label.n == 0)
        task->label = st_plan_list_number(p, i);
    if (t->parent != 0 && key.n == 0 && task->label.n > 0 && p->tasks[t->parent - 1].label.n > 0 &&
        p->list.tasks[t->parent - 1].parent == 0 && st_text_trim(task->label, "0123456789").n == 0)
        task->label = st_md_join(&p->md, p->tasks[t->parent - 1].label, ".", task->label);
    if (t->by_name && t->parent == 0 && st_map_get(&p->names, 0, lowered(p, task->label)) != 0)
        task->repeats_id = true;
    name_task(p, i, task->label);
    name_task(p, i, line->seq);
    name_task(p, i, words);
    if (p->is_queue)
        st_plan_note_numbers(p, i, line, words);
}

static const char *too_long(struct st_plan *p)
{
    struct st_buf why = st_buf_new();
    st_buf_printf(&why, "more than %d bytes of one task", STRATA_VALUE_SIZE_MAX);
    return st_md_keep(&p->md, &why).p;
}

static void refuse(struct st_plan *p, size_t i, int error, const char *why)
{
    p->tasks[i].error = error;
    p->list.left_out[p->list.tasks[i].first] = why;
}

static void read_task(struct st_plan *p, size_t i)
{
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    const struct st_listed *t = &p->list.tasks[i];
    struct st_task_line line;
    if (!st_task_line_marks(st_md_typed(&p->md, t->fields[ST_FIELD_TITLE]), &text, &line)) {
        p->md.failed = p->md.failed || text.failed;
        refuse(p, i, STRATA_INVALID, ST_MARK_INVALID);
        return;
    }
    if (t->notes.n > STRATA_VALUE_SIZE_MAX || line.title.n > STRATA_VALUE_SIZE_MAX) {
        refuse(p, i, STRATA_LIMIT, too_long(p));
        return;
    }

    line.title = st_md_trim(line.title); /* no-break spaces between the marks */
    int marked = line.priority;          /* a mark overrules a remark such as "(minor)" */
    st_listed_fill(&p->md, t, &line);
    line.priority = marked >= 0 ? marked : line.priority;
    if (line.priority < 0)
        line.priority = st_word_heading_priority(t->heading);
    p->tasks[i] = (struct st_planned){
        .item = {.title = keep(p, line.title),
                 .state = keep_some(p, state_of(p, i, &line)),
                 .agent = keep_some(p, line.agent),
                 .channel = keep_some(p, line.channel),
                 .not_before = keep_some(p, line.not_before),
                 .priority = line.priority >= 0 ? line.priority : STRATA_PRIORITY_NONE},
        .depends = st_str_of(keep_some(p, line.depends)),
        .parent = st_str_of(keep_some(p, line.parent)),
        .links = st_buf_new(),
        .has_seq = line.seq.n > 0,
    };

    struct st_str state = st_str_of(p->tasks[i].item.state);
    p->tasks[i].held_in_doubt = t->doubt.n > 0 && st_hold_named(state) == ST_HOLD_PLAIN;
    p->tasks[i].optional = t->optional;
    if (line.title.n > 0)
        identify(p, i, &line);
    if (p->tasks[i].item.key == NULL)
        p->list.left_out[t->first] = "a task without a title";
}

/* --- links ------------------------------------------------------------------------------------ */

/* A group waits for its parts. So a part that waited for its group would never start. And a range
 * such as T1-T9 may include the task itself. */
void st_plan_add_dependency(struct st_planned *from, struct st_planned *on)
{
    if (from == on || from->whole == on || on->whole == from)
        return;

    if (on->last_waiter != from)
        add_link(from, "depends", on->item.key);
    on->last_waiter = from;
    on->awaited = true;
}

/* Among the subtasks of 2, "1" means 2.1 if that comes earlier. But a list that writes "2.1" in
 * its titles also does so in its dependencies. */
static struct st_planned *earlier_sibling(struct st_plan *p, size_t i, struct st_str name)
{
    struct st_str outer = st_plan_outer_label(st_text_cut(p->tasks[i].label, LABEL_SIZE_MAX));
    if (outer.n == 0)
        return NULL;

    /* This runs for each dependency, and the title may list thousands. So it reads only the start. */
    const struct st_listed *t = &p->list.tasks[i];
    struct st_str start = st_text_cut(t->fields[ST_FIELD_TITLE], LABEL_SIZE_MAX);
    bool in_full =
        p->md.lines[t->first].kind == ST_MD_ITEM && st_plan_outer_label(st_word_label(start)).n > 0;
    struct st_planned *sibling = in_full ? NULL : named(p, i, st_md_join(&p->md, outer, ".", name));
    return sibling != NULL && sibling < &p->tasks[i] ? sibling : NULL;
}

/* The plan knows only the first line with a number, and not the numbers that lines were written with.
 * A part that names its group needs no link at all. */
static bool is_left_to_queue(const struct st_planned *from, const struct st_planned *other,
                             struct st_str name)
{
    if (other == NULL)
        return true;

    bool is_number = st_text_trim(name, "0123456789").n == 0;
    bool is_own_group = from->whole == other || other->whole == from;
    return is_number && other->has_seq && !is_own_group;
}

enum names_in { IN_TAG, IN_DEPENDS_FIELD, IN_BLOCKS_FIELD };

/* Returns whether all the names are in this file. Others may be keys in the workspace. */
static bool link_names(struct st_plan *p, size_t i, struct st_str names, enum names_in place)
{
    bool all = true, blocks = place == IN_BLOCKS_FIELD;
    for (struct st_str name; st_task_line_next(&names, &name);) {
        struct st_planned *other = earlier_sibling(p, i, name);
        struct st_plan_entry entry = {0};
        if (other == NULL && place != IN_TAG)
            entry = st_plan_entry(p, i, name);
        if (entry.unclear.n > 0)
            name = entry.unclear;
        if (other == NULL)
            other = entry.task != NULL ? entry.task : named(p, i, name);

        all = all && other != NULL;
        bool may_be_left = p->is_queue && !blocks && entry.task == NULL;
        if (may_be_left && is_left_to_queue(&p->tasks[i], other, name)) {
            add_link(&p->tasks[i], ST_LINK_UNCLEAR,
                     keep(p, st_text_cut(name, STRATA_NAME_SIZE_MAX)));
            continue;
        }

        if (other != NULL && blocks)
            st_plan_add_dependency(other, &p->tasks[i]);
        else if (other != NULL)
            st_plan_add_dependency(&p->tasks[i], other);
        else if (!blocks)
            add_link(&p->tasks[i], "depends", keep(p, st_text_cut(name, STRATA_NAME_SIZE_MAX)));
    }
    return all;
}

/* "Requires: a fast disk" may name no task at all, so the notes keep what is not found. */
static void keep_in_notes(struct st_listed *t, const char *name, struct st_str text)
{
    bool noted = t->notes.n > 0 && memmem(t->notes.p, t->notes.n, text.p, text.n) != NULL;
    if (!noted && t->notes.n + text.n + 16 < STRATA_VALUE_SIZE_MAX)
        st_buf_printf(&t->notes, "%s%s: %.*s", t->notes.n > 0 ? "\n" : "", name, (int)text.n,
                      text.p);
}

static void link_field(struct st_plan *p, size_t i, enum st_task_field field)
{
    struct st_listed *t = &p->list.tasks[i];
    struct st_str text = t->fields[field];
    bool blocks = field == ST_FIELD_BLOCKS, whole = true;
    for (struct st_str rest = text, name; whole && st_task_line_next(&rest, &name);)
        whole = named(p, i, name) != NULL;
    if (link_names(p, i, whole ? text : st_word_names(&p->md, text),
                   blocks ? IN_BLOCKS_FIELD : IN_DEPENDS_FIELD))
        return;
    p->list.left_out[t->end - 1] =
        blocks ? "`Blocks` names no task of this file" : unknown_dependency(p);
    keep_in_notes(t, blocks ? "Blocks" : "Depends on", text);
}

static struct st_planned *parent_of(struct st_plan *p, size_t i)
{
    const struct st_planned *task = &p->tasks[i];
    size_t around = p->list.tasks[i].parent;
    struct st_plan_entry entry = st_plan_entry(p, i, p->list.tasks[i].fields[ST_FIELD_PARENT]);
    if (entry.task != NULL || entry.unclear.n > 0)
        return entry.task;
    if (task->parent.n > 0)
        return named(p, i, task->parent);
    return around != 0 ? &p->tasks[around - 1] : named(p, i, st_plan_outer_label(task->label));
}

/* A group is under way if its parts are. */
void st_plan_make_part(struct st_planned *task, struct st_planned *group)
{
    task->whole = group;
    if (!group->group)
        add_link(group, STRATA_LINK_GROUP, group->item.key);
    group->group = true;
    if (st_hold_named(st_str_of(group->item.state)) == ST_HOLD_IN_PROGRESS)
        group->item.state = NULL;
}

/* A step with numbered parts consists of them, so it is a group. */
static void link_parent(struct st_plan *p, size_t i)
{
    struct st_planned *task = &p->tasks[i];
    struct st_planned *parent = parent_of(p, i);
    task->item.parent = parent != NULL && parent != task ? parent->item.key : task->parent.p;
    if (p->is_queue && parent == NULL && p->list.tasks[i].fields[ST_FIELD_PARENT].n > 0)
        keep_in_notes(&p->list.tasks[i], "Parent", task->parent);
    if (st_plan_entry(p, i, p->list.tasks[i].fields[ST_FIELD_PARENT]).unclear.n > 0)
        task->item.parent = NULL;
    if (parent != NULL && parent != task && parent->item.key != NULL)
        task->outer = parent;
    if (parent == NULL || parent->label.n == 0 ||
        !st_str_equal(parent->label, st_plan_outer_label(task->label)))
        return;
    if (task->optional && !parent->optional)
        return;

    st_plan_make_part(task, parent);
}

static void link_dependencies(struct st_plan *p, size_t i)
{
    if (!link_names(p, i, p->tasks[i].depends, IN_TAG))
        p->list.left_out[p->list.tasks[i].first] = unknown_dependency(p);
    link_field(p, i, ST_FIELD_DEPENDS);
    link_field(p, i, ST_FIELD_BLOCKS);
}

/* --- the plan --------------------------------------------------------------------------------- */

/* A group waits for all its parts. So an optional step leaves its group, and its data names that. */
static void mark_optional(struct st_plan *p, size_t i)
{
    struct st_planned *task = &p->tasks[i];
    struct st_buf *notes = &p->list.tasks[i].notes;
    const struct st_planned *parent = parent_of(p, i);
    if (parent != NULL && parent->group && task->whole == NULL)
        task->item.parent = NULL;

    struct st_str outer = parent != NULL ? parent->label : ST_STR("");
    if (notes->n + outer.n + sizeof "\n\nOptional part of step ." > STRATA_VALUE_SIZE_MAX)
        return;

    st_buf_add_text(notes, notes->n > 0 ? "\n\n" : "");
    if (outer.n > 0)
        st_buf_printf(notes, "Optional part of step %.*s.", (int)outer.n, outer.p);
    else
        st_buf_add_text(notes, "Optional step.");
}

/* A heading may hold many tasks, and gets one reason. */
static void explain_doubt(struct st_plan *p, size_t i, size_t *explained)
{
    const struct st_listed *t = &p->list.tasks[i];
    if (*explained == t->doubt_line)
        return;

    struct st_buf why = st_buf_new();
    bool own_line = t->doubt_line == t->first;
    st_buf_printf(&why, "`%.*s` may mean that work must wait, so %s on hold", (int)t->doubt.n,
                  t->doubt.p, own_line ? "the task is" : "the tasks below are");
    st_buf_add_text(&why, "; [state:open] in the line of a task overrules this");
    p->list.left_out[t->doubt_line] = st_md_keep(&p->md, &why).p;
    *explained = t->doubt_line;
}

static void finish_items(struct st_plan *p)
{
    size_t explained = SIZE_MAX;
    for (size_t i = 0; i < p->list.count; i++) {
        struct st_planned *task = &p->tasks[i];
        const struct st_buf *notes = &p->list.tasks[i].notes;
        if (task->item.key == NULL)
            continue;

        if (task->optional)
            mark_optional(p, i);
        if (task->held_in_doubt)
            explain_doubt(p, i, &explained);

        task->item.links = (const void *)task->links.p;
        task->item.link_count = task->links.n / sizeof *task->item.links;
        task->item.data = keep_some(p, st_buf_str(notes));
        task->item.data_size = notes->n;
        p->md.failed = p->md.failed || task->links.failed || notes->failed;
    }
}

static void visit_keyed(struct st_plan *p, void (*visit)(struct st_plan *p, size_t i))
{
    for (size_t i = 0; !p->md.failed && i < p->list.count; i++)
        if (p->tasks[i].item.key != NULL)
            visit(p, i);
}

void st_plan_read(struct st_plan *p)
{
    if (p->is_imported)
        st_task_list_read_whole(&p->list, &p->md);
    else
        st_task_list_read(&p->list, &p->md, NULL);

    p->tasks = calloc(p->list.count + 1, sizeof *p->tasks);
    if (p->tasks == NULL || p->md.failed) {
        p->md.failed = true;
        return;
    }

    for (size_t i = 0; i < p->list.count; i++)
        p->step_count += st_listed_is_step(&p->list.tasks[i]);
    for (size_t i = 0; !p->md.failed && i < p->list.count; i++)
        read_task(p, i);

    visit_keyed(p, link_parent);
    st_plan_settle_headings(p);
    visit_keyed(p, link_dependencies);
    if (!p->md.failed)
        st_plan_link_order(p);
    if (!p->md.failed)
        finish_items(p);
    p->md.failed =
        p->md.failed || p->names.failed || p->keys.failed || p->by_key.failed || p->numbers.failed;
}

void st_plan_release(struct st_plan *p)
{
    for (size_t i = 0; p->tasks != NULL && i < p->list.count; i++)
        free(p->tasks[i].links.p);
    free(p->tasks);
    st_map_release(&p->names);
    st_map_release(&p->keys);
    st_map_release(&p->by_key);
    st_map_release(&p->numbers);
    st_task_list_release(&p->list);
    st_md_release(&p->md);
    *p = (struct st_plan){0};
}
