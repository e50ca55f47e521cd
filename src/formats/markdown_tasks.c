/*
 * markdown_tasks.c - imports the tasks that markdown/task_finder.h finds in a plan.
 *
 * A second import finds a task by its key: its id or [key:..], else its [seq:..], else a name such
 * as `PR-12:` before its title, else its title. Labels such as "T001" and "2.1" recur in every plan,
 * so they are no keys. They name a task only within its file.
 */
#include "formats/import.h"

#include "markdown/code_fences.h"
#include "markdown/task_finder.h"
#include "markdown/view_block.h"

#include <ctype.h>
#include <stdlib.h>

/* What the import knows of a listed task. */
struct planned {
    strata_task_item item; /* without a key, the task is left out */
    struct st_str label, depends, parent;
    struct planned *whole; /* the group that it is a part of */
    bool group;
    struct st_buf links; /* of struct strata_task_link */
};

struct plan {
    struct import *im;
    struct st_md md;
    struct st_task_list list;
    struct planned *tasks; /* as in the list */
    struct st_map names;   /* in the scope of a section, or 0 for the file: a task, from 1 */
    struct st_map keys;    /* how often each has occurred, in a key_scope */
};

enum key_scope { KEYS, FORMER_KEYS };

static const char *keep_some(struct import *im, struct st_str s)
{
    return s.n > 0 ? import_keep(im, s) : NULL;
}

static void add_link(struct planned *from, const char *kind, const char *key)
{
    st_buf_add(&from->links, &(struct strata_task_link){kind, key}, sizeof *from->item.links);
}

/* --- names ------------------------------------------------------------------------------------ */

static struct st_str lowered(struct plan *p, struct st_str name)
{
    st_take_text(&name, "#");
    return st_md_lowered(&p->md, name);
}

/* The first task with a name keeps it. */
static void name_task(struct plan *p, size_t i, struct st_str name)
{
    const size_t scopes[] = {0, p->list.tasks[i].section};
    name = name.n > 0 ? lowered(p, name) : name;
    for (size_t k = 0; name.n > 0 && k < 2; k++) {
        size_t *task = st_map_at(&p->names, scopes[k], name);
        *task = *task != 0 ? *task : i + 1;
    }
}

/* "2" for "2.1"; otherwise "". */
static struct st_str outer_label(struct st_str label)
{
    while (label.n > 0 && label.p[--label.n] != '.')
        ;
    return label;
}

/* The task that task i means by this name: one of its own section or table, else any. */
static struct planned *named(struct plan *p, size_t i, struct st_str name)
{
    name = lowered(p, name);
    size_t task = st_map_get(&p->names, p->list.tasks[i].section, name);
    task = task != 0 ? task : st_map_get(&p->names, 0, name);
    ST_ASSERT(p->tasks != NULL);
    return task != 0 ? &p->tasks[task - 1] : NULL;
}

/* The second "tests" is known as "tests #2". */
static const char *unique_key(struct plan *p, enum key_scope scope, struct st_str key)
{
    struct st_buf out = st_buf_new();
    key = st_text_cut(key, STRATA_NAME_SIZE_MAX);
    for (size_t i = 0; i < key.n; i++)
        st_buf_add(&out, iscntrl((unsigned char)key.p[i]) ? " " : &key.p[i], 1);
    key = st_line_trim(st_md_keep(&p->md, &out));
    size_t count = ++*st_map_at(&p->keys, scope, key);
    if (count == 1 || key.n == 0)
        return keep_some(p->im, key);
    key = st_line_trim(st_text_cut(key, 230));
    out = st_buf_new();
    st_buf_printf(&out, "%.*s #%zu", (int)key.n, key.p, count);
    return import_keep(p->im, st_md_keep(&p->md, &out));
}

/* --- tasks ------------------------------------------------------------------------------------ */

/* The number of "3. [ ] title"; otherwise "". */
static struct st_str list_number(const struct st_md_line *l)
{
    return st_word_label((struct st_str){l->source.p, (size_t)(l->text.p - l->source.p)});
}

static struct st_str state_of(struct plan *p, size_t i, const struct st_task_line *line)
{
    const struct st_listed *t = &p->list.tasks[i];
    const struct st_md_line *l = &p->md.lines[t->first];
    struct st_str title = line->title, number = st_take_until(&title, ' ');
    bool numbered = list_number(l).n > 0 || (st_text_trim(number, "0123456789.").n == 0 &&
                                             st_text_find(number, ".") != NULL);
    /* In a numbered plan, [-] marks the step that is under way. */
    if (numbered && st_text_starts(st_text_trim(l->text, "\\"), "[-]"))
        return ST_STR("in_progress");
    if (st_task_line_ending(line) != NULL)
        return st_str_of(st_task_line_ending(line));
    if (line->state.n > 0 || line->box == ST_BOX_BUSY)
        return line->state.n > 0 ? line->state : ST_STR("in_progress");
    if (st_text_starts(line->title, "~~") && line->title.p[line->title.n - 1] == '~')
        return ST_STR("cancelled");
    struct st_str section = st_word_state(&p->md, t->heading);
    /* "Dropped frames" and "Review checklist" name no state. */
    bool counts = st_word_in(section, "in_progress,blocked,on_hold,deferred") ||
                  st_word_in(st_str_of(st_word_known_state(t->heading)), "in_review,cancelled");
    return counts && t->fields[ST_FIELD_STATUS].n == 0 ? section : ST_STR("");
}

/* Earlier versions read only the first line of a wrapped title. Their keys stay valid. */
static struct st_str title_key(struct plan *p, const struct st_listed *t, struct st_str title)
{
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    struct st_str first = p->md.lines[t->first].text;
    struct st_task_line line;
    const char *box;
    bool wrapped = t->title_end > t->first + 1 && st_word_take_box(&first, &box) == ST_KNOWN_BOX &&
                   st_task_line_marks(st_md_typed(&p->md, first), &text, &line) && line.title.n > 0;
    return wrapped ? st_md_join(&p->md, line.title, "", ST_STR("")) : title;
}

/* Before version 0.3.0, a key kept the escapes and comments of its source. `key` may be "". */
static void link_former_key(struct plan *p, size_t i, struct st_str key)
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

/* Gives the task its key and its names. In task-master's files, subtask 1 of task 2 is 2.1. */
static void identify(struct plan *p, size_t i, const struct st_task_line *line)
{
    const struct st_listed *t = &p->list.tasks[i];
    struct planned *task = &p->tasks[i];
    struct st_str words = st_md_words(&p->md, line->title);
    struct st_str key = line->key.n > 0 ? line->key : line->seq;
    key = key.n > 0 ? key : st_task_line_name(line->title);
    task->item.key = unique_key(p, KEYS, key.n > 0 ? key : title_key(p, t, line->title));
    if (task->item.key == NULL)
        return;
    link_former_key(p, i, key);
    task->label = key.n > 0 ? lowered(p, key) : st_word_label(words);
    if (task->label.n == 0)
        task->label = list_number(&p->md.lines[t->first]);
    if (t->parent != 0 && key.n == 0 && task->label.n > 0 && p->tasks[t->parent - 1].label.n > 0 &&
        p->list.tasks[t->parent - 1].parent == 0 && st_text_trim(task->label, "0123456789").n == 0)
        task->label = st_md_join(&p->md, p->tasks[t->parent - 1].label, ".", task->label);
    name_task(p, i, task->label);
    name_task(p, i, line->seq);
    name_task(p, i, words);
}

static void read_task(struct plan *p, size_t i)
{
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    const struct st_listed *t = &p->list.tasks[i];
    struct import *im = p->im;
    struct st_task_line line;
    im->line = p->md.lines[t->first].number;
    if (!st_task_line_marks(st_md_typed(&p->md, t->fields[ST_FIELD_TITLE]), &text, &line))
        import_fail(im, STRATA_INVALID, ST_MARK_INVALID);
    if (t->notes.n > STRATA_VALUE_SIZE_MAX || line.title.n > STRATA_VALUE_SIZE_MAX)
        import_fail(im, STRATA_LIMIT, "more than %d bytes of one task", STRATA_VALUE_SIZE_MAX);
    int marked = line.priority; /* a mark overrules a remark such as "(minor)" */
    st_listed_fill(&p->md, t, &line);
    line.priority = marked >= 0 ? marked : line.priority;
    struct st_str label = st_word_label(t->heading); /* "## P1" is a priority, "## 1" is none */
    if (line.priority < 0 && (label.n == 0 || !isdigit((unsigned char)label.p[0])))
        line.priority = st_word_priority(t->heading);
    p->tasks[i] = (struct planned){
        .item = {.title = import_keep(im, line.title),
                 .state = keep_some(im, state_of(p, i, &line)),
                 .agent = keep_some(im, line.agent),
                 .channel = keep_some(im, line.channel),
                 .not_before = keep_some(im, line.not_before),
                 .priority = line.priority >= 0 ? line.priority : STRATA_PRIORITY_NONE},
        .depends = st_str_of(keep_some(im, line.depends)),
        .parent = st_str_of(keep_some(im, line.parent)),
        .links = st_buf_new(),
    };
    if (line.title.n > 0)
        identify(p, i, &line);
    if (p->tasks[i].item.key == NULL)
        p->list.left_out[t->first] = "a task without a title";
}

/* --- links ------------------------------------------------------------------------------------ */

/* A group waits for its parts. So a part that waited for its group would never start. And a range
 * such as T1-T9 may include the task itself. */
static void add_dependency(struct planned *from, const struct planned *on)
{
    if (from != on && from->whole != on && on->whole != from)
        add_link(from, "depends", on->item.key);
}

/* Among the subtasks of 2, "1" means 2.1 if that comes earlier. But a list that writes "2.1" in
 * its titles also does so in its dependencies. */
static struct planned *dependency(struct plan *p, size_t i, struct st_str name)
{
    struct st_str outer = outer_label(p->tasks[i].label);
    const struct st_listed *t = &p->list.tasks[i];
    bool in_full = p->md.lines[t->first].kind == ST_MD_ITEM &&
                   outer_label(st_word_label(t->fields[ST_FIELD_TITLE])).n > 0;
    struct planned *sibling =
        outer.n > 0 && !in_full ? named(p, i, st_md_join(&p->md, outer, ".", name)) : NULL;
    return sibling != NULL && sibling < &p->tasks[i] ? sibling : named(p, i, name);
}

/* Returns whether all the names are in this file. Others may be keys in the workspace. */
static bool link_names(struct plan *p, size_t i, struct st_str names, bool blocks)
{
    bool all = true;
    for (struct st_str name; st_task_line_next(&names, &name);) {
        struct planned *other = dependency(p, i, name);
        all = all && other != NULL;
        if (other != NULL)
            add_dependency(blocks ? other : &p->tasks[i], blocks ? &p->tasks[i] : other);
        else if (!blocks)
            add_link(&p->tasks[i], "depends",
                     import_keep(p->im, st_text_cut(name, STRATA_NAME_SIZE_MAX)));
    }
    return all;
}

/* "Requires: a fast disk" may name no task at all, so the notes keep what is not found. */
static void link_field(struct plan *p, size_t i, enum st_task_field field)
{
    struct st_listed *t = &p->list.tasks[i];
    struct st_str text = t->fields[field];
    bool blocks = field == ST_FIELD_BLOCKS, whole = true;
    for (struct st_str rest = text, name; whole && st_task_line_next(&rest, &name);)
        whole = named(p, i, name) != NULL;
    if (link_names(p, i, whole ? text : st_word_names(&p->md, text), blocks))
        return;
    p->list.left_out[t->end - 1] = "a dependency names no task of this file; Strata looks for that "
                                   "key in the workspace";
    bool noted = t->notes.n > 0 && memmem(t->notes.p, t->notes.n, text.p, text.n) != NULL;
    if (!noted && t->notes.n + text.n + 16 < STRATA_VALUE_SIZE_MAX)
        st_buf_printf(&t->notes, "%s%s: %.*s", t->notes.n > 0 ? "\n" : "",
                      blocks ? "Blocks" : "Depends on", (int)text.n, text.p);
}

/* A step with numbered parts consists of them, so it is a group. It is under way if they are. */
static void link_parent(struct plan *p, size_t i)
{
    struct planned *task = &p->tasks[i];
    size_t around = p->list.tasks[i].parent;
    struct st_str name = task->parent.n > 0 ? task->parent : outer_label(task->label);
    struct planned *parent =
        around != 0 && task->parent.n == 0 ? &p->tasks[around - 1] : named(p, i, name);
    task->item.parent = parent != NULL && parent != task ? parent->item.key : task->parent.p;
    if (parent == NULL || parent->label.n == 0 ||
        !st_str_equal(parent->label, outer_label(task->label)))
        return;
    task->whole = parent;
    if (!parent->group)
        add_link(parent, STRATA_LINK_GROUP, parent->item.key);
    parent->group = true;
    if (st_word_in(st_str_of(parent->item.state), "in_progress"))
        parent->item.state = NULL;
}

static void link_dependencies(struct plan *p, size_t i)
{
    link_names(p, i, p->tasks[i].depends, false);
    link_field(p, i, ST_FIELD_DEPENDS);
    link_field(p, i, ST_FIELD_BLOCKS);
}

static void add_task(struct plan *p, size_t i)
{
    struct planned *task = &p->tasks[i];
    const struct st_listed *t = &p->list.tasks[i];
    void *links = st_arena_take(&p->im->texts, task->links.n + 1);
    p->im->line = p->md.lines[t->first].number;
    if (!import_allocated(p->im, links != NULL && !task->links.failed && !t->notes.failed))
        return;
    if (links != NULL && task->links.n > 0)
        task->item.links = memcpy(links, task->links.p, task->links.n);
    task->item.link_count = task->links.n / sizeof *task->item.links;
    task->item.data = keep_some(p->im, st_buf_str(&t->notes));
    task->item.data_size = t->notes.n;
    import_add_task(p->im, &task->item);
}

/* --- the file --------------------------------------------------------------------------------- */

/* Reports adjacent lines with one reason together. */
static void report_left_out(struct plan *p)
{
    const struct st_md_line *lines = p->md.lines;
    for (size_t i = 0, end; i < p->md.count; i = end) {
        const char *why = p->list.left_out[i];
        for (end = i + 1; why != NULL && end < p->md.count && p->list.left_out[end] == why;)
            end++;
        if (st_block_mark(lines[i].source, NULL, NULL) == ST_MARK_BEGIN)
            why = "a view of Strata: its lines are tasks already";
        if (i == 0 && p->list.count == 0 && lines[i].kind == ST_MD_CODE)
            why = "a block of code begins here; if it holds the plan, remove its fences";
        if (why != NULL)
            import_unread(p->im, lines[i].number, lines[end - 1].number, "%s", why);
    }
}

/* A comment or a code block without an end hides the rest of the file. */
static void find_open_end(struct plan *p)
{
    const struct st_md_line *lines = p->md.lines;
    for (size_t i = p->md.count; i-- > 0;) {
        bool open = lines[i].kind == ST_MD_COMMENT
                        ? st_text_find(lines[i].text, "-->") == NULL
                        : lines[i].kind == ST_MD_CODE && !st_is_fence(lines[i].text);
        if (!open)
            break;
        p->list.left_out[i] = "a comment or a block of code has no end";
    }
}

static void read_plan(struct plan *p)
{
    for (size_t i = 0; p->im->code == STRATA_OK && i < p->list.count; i++)
        read_task(p, i);
    for (size_t i = 0; p->im->code == STRATA_OK && i < p->list.count; i++)
        if (p->tasks[i].item.key != NULL)
            link_parent(p, i);
    for (size_t i = 0; p->im->code == STRATA_OK && i < p->list.count; i++)
        if (p->tasks[i].item.key != NULL)
            link_dependencies(p, i);
    for (size_t i = 0; i < p->list.count; i++) {
        if (p->im->code == STRATA_OK && p->tasks[i].item.key != NULL)
            add_task(p, i);
        free(p->tasks[i].links.p);
    }
    find_open_end(p);
    report_left_out(p);
}

/* Text from a terminal has colour codes and other control characters. A task cannot hold them. */
static void drop_controls(struct import *im, struct st_buf *text)
{
    size_t size = 0;
    for (struct st_str rest = st_buf_str(text); rest.n > 0;) {
        if (st_take_text(&rest, "\033[") || st_take_text(&rest, "\033(")) {
            while (rest.n > 0 && rest.p[0] >= '0' && rest.p[0] <= '?')
                st_take_front(&rest, 1);
            st_take_front(&rest, rest.n > 0 && rest.p[0] >= '@' && rest.p[0] <= '~');
            continue;
        }
        char c = *st_take_front(&rest, 1).p;
        if (((unsigned char)c >= ' ' && c != 0x7f) || c == '\n' || c == '\r' || c == '\t')
            text->p[size++] = c;
    }
    if (size < text->n)
        import_note(im, "its colour codes and control characters were left out");
    text->n = size;
}

int import_parse_queue(struct import *im, const char *bytes, size_t n)
{
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    struct plan p = {.im = im};
    const char *nul = n > 0 ? memchr(bytes, '\0', n) : NULL;
    im->line = nul != NULL ? st_line_count((struct st_str){bytes, (size_t)(nul - bytes) + 1}) : 1;
    if (nul != NULL)
        return import_fail(im, STRATA_INVALID, "a NUL byte; expected Markdown in UTF-8 or UTF-16");
    st_blocks_outside((struct st_str){bytes, n}, &text);
    drop_controls(im, &text);
    /* If the first line is indented, the whole plan is, and it is no code. */
    struct st_str start = st_text_trim(st_buf_str(&text), "\n");
    st_md_read(&p.md, st_buf_str(&text),
               !st_text_starts(start, " ") && !st_text_starts(start, "\t"));
    st_task_list_read(&p.list, &p.md, NULL);
    p.tasks = calloc(p.list.count + 1, sizeof *p.tasks);
    if (p.tasks != NULL && !p.md.failed)
        read_plan(&p);
    import_allocated(im, p.tasks != NULL && !p.md.failed && !text.failed);
    import_allocated(im, st_map_release(&p.names));
    import_allocated(im, st_map_release(&p.keys));
    free(p.tasks);
    st_task_list_release(&p.list);
    st_md_release(&p.md);
    return im->code;
}
