/*
 * task_texts.c - gives each line of a plan to a task, or to the text that all tasks have in common.
 * See task_finder.h.
 *
 * What follows a task belongs to it, indented or not, up to the next task or the next heading that is
 * not below it. But a paragraph at the margin ends the last item of a section. No heading is below
 * an item of a list, and no text follows a row of a table.
 * Only comments, rules and the heads of tables of tasks go nowhere.
 */
#include "engine/markdown/task_finder.h"

#include "strata.h"

#define LEVEL_MAX 6
/* Each task gets a copy of the headings above it. A longer one is also common text. Bytes. */
#define HEADING_SIZE_MAX 300
/* The import may add a line or two to the notes of a task. Bytes. */
#define NOTES_SIZE_MAX (STRATA_VALUE_SIZE_MAX - 1024)

struct open_heading {
    size_t line;
    size_t task;    /* that it is or lies in, from 1; 0: none */
    bool has_tasks; /* so their briefs name it */
    bool in_common;
};

struct sharing {
    struct st_task_list *list;
    struct st_md *md;
    struct st_buf common;
    struct open_heading open[LEVEL_MAX + 1]; /* the first is the file */
    size_t depth;
    struct st_str path; /* the texts of `open`; NULL: not joined yet */
    size_t item;        /* the task in a list that takes what follows, from 1; 0: none */
    bool in_list;       /* its list has not ended */
    size_t next;        /* the index of the next task */
    size_t full;        /* the task that has no room for more */
};

/* --- lines ------------------------------------------------------------------------------------ */

static bool is_code(const struct st_md_line *l)
{
    return l->kind == ST_MD_CODE || l->kind == ST_MD_INDENTED;
}

/* Between backquotes, a comment is an example. */
static struct st_str without_comments(struct st_md *md, size_t i)
{
    const struct st_md_line *l = &md->lines[i];
    struct st_str rest = l->source;
    bool is_comment = l->kind == ST_MD_COMMENT;
    if (!is_comment &&
        (is_code(l) || st_text_find(rest, "<!--") == NULL || st_text_find(rest, "`") != NULL))
        return rest;

    if (is_comment) {
        const char *end = st_text_find(rest, "-->");
        rest = st_text_from(rest, end != NULL ? (size_t)(end - rest.p) + 3 : rest.n);
    }

    struct st_buf out = st_buf_new();
    struct st_str comment, content;
    for (const char *from = rest.p; st_md_take_comment(&rest, &comment, &content); from = rest.p)
        st_buf_add(&out, from, (size_t)(comment.p - from));

    const char *open = st_text_find(rest, "<!--");
    if (open != NULL && i + 1 < md->count && md->lines[i + 1].kind == ST_MD_COMMENT)
        rest.n = (size_t)(open - rest.p);
    st_buf_add_str(&out, rest);
    return st_md_keep(md, &out);
}

/* Code keeps all its blank lines. Elsewhere, one stands for several. */
static void add_line(struct st_buf *out, const struct st_md *md, size_t i, struct st_str text)
{
    const struct st_md_line *lines = md->lines;
    size_t breaks = i > 0 ? lines[i].number - lines[i - 1].number : 1;
    if (breaks > 2 && !(is_code(&lines[i]) && is_code(&lines[i - 1])))
        breaks = 2;

    for (size_t k = 0; out->n > 0 && k < breaks; k++)
        st_buf_add_char(out, '\n');
    st_buf_add_str(out, text);
}

/* --- the common text -------------------------------------------------------------------------- */

static void add_open_headings(struct sharing *x)
{
    for (struct open_heading *h = &x->open[1]; h <= &x->open[x->depth]; h++) {
        if (!h->in_common)
            add_line(&x->common, x->md, h->line, without_comments(x->md, h->line));
        h->in_common = true;
    }
}

static void add_common(struct sharing *x, size_t i, struct st_str text)
{
    add_open_headings(x);
    add_line(&x->common, x->md, i, text);
}

/* A heading without tasks or text below it may still say something. */
static void close_headings(struct sharing *x, uint32_t level)
{
    for (; x->depth > 0 && x->md->lines[x->open[x->depth].line].level >= level; x->depth--) {
        const struct open_heading *h = &x->open[x->depth];
        bool is_named = h->has_tasks && x->md->lines[h->line].text.n <= HEADING_SIZE_MAX;
        if (h->task == 0 && !is_named)
            add_open_headings(x);
    }
    x->path = (struct st_str){0};
    x->item = 0;
}

static void open_heading(struct sharing *x, size_t i, size_t task)
{
    size_t outer = x->open[x->depth].task;
    x->open[++x->depth] = (struct open_heading){.line = i, .task = task != 0 ? task : outer};
    x->path = (struct st_str){0};
}

/* --- the texts of tasks ----------------------------------------------------------------------- */

static struct st_str heading_path(struct sharing *x)
{
    if (x->path.p != NULL)
        return x->path;

    struct st_buf path = st_buf_new();
    for (struct open_heading *h = &x->open[1]; h <= &x->open[x->depth]; h++) {
        struct st_str text = st_md_typed(x->md, x->md->lines[h->line].text);
        st_buf_add_text(&path, path.n > 0 ? "\n" : "");
        st_buf_add_str(&path, st_text_cut(text, HEADING_SIZE_MAX));
        h->has_tasks = true;
    }
    x->path = st_md_keep(x->md, &path);
    return x->path;
}

static const struct st_md_line *line_of(const struct sharing *x, size_t task)
{
    return &x->md->lines[x->list->tasks[task - 1].first];
}

static bool is_item(const struct sharing *x, size_t task)
{
    return task != 0 && line_of(x, task)->kind != ST_MD_HEADING;
}

static void begin_task(struct sharing *x, size_t number)
{
    struct st_listed *task = &x->list->tasks[number - 1];
    const struct st_md_line *l = line_of(x, number);
    bool is_row = st_text_starts(l->text, "|") || l->kind == ST_MD_ROW;
    if (l->kind == ST_MD_HEADING)
        close_headings(x, l->level);

    task->headings = heading_path(x);
    if (!is_row)
        st_buf_reset(&task->notes);

    /* Text at the margin follows a nested task and the outer one alike. The nested one sees both. */
    if (l->kind == ST_MD_HEADING)
        open_heading(x, task->first, number);
    else if (!is_item(x, task->parent))
        x->item = is_row ? 0 : number;
    x->in_list = true;
    x->next = number;
}

/* The finder has its notes by their indentation. They lose that of the first one. */
static struct st_str unindented(const struct sharing *x, const struct st_listed *task,
                                struct st_str text)
{
    struct st_str first = x->md->lines[task->notes_first].source;
    while (st_take_text(&first, " ") && st_take_text(&text, " "))
        ;
    return text;
}

/* Within the text of a task, these are ordinary prose. But an item without a box among the items with
 * one may be a task that lacks it, and any table may be one of tasks. */
static bool needs_no_report(const struct sharing *x, const char *why)
{
    if (strcmp(why, ST_WHY_LIST) == 0)
        return x->item == 0 || !x->in_list;
    return strcmp(why, ST_WHY_CRITERIA) == 0;
}

static void add_to_task(struct sharing *x, size_t number, size_t i, struct st_str text)
{
    struct st_listed *task = &x->list->tasks[number - 1];
    bool was_found = x->list->roles[i].task == number;
    bool fits = x->full != number && task->notes.n + text.n <= NOTES_SIZE_MAX;
    if (!was_found && !fits) {
        if (x->full != number && is_item(x, number))
            add_common(x, task->first, line_of(x, number)->source);
        x->full = number;
        add_common(x, i, text);
        return;
    }

    if (task->notes.n == 0)
        task->notes_first = i;
    add_line(&task->notes, x->md, i, was_found ? unindented(x, task, text) : text);
    x->md->failed = x->md->failed || task->notes.failed;

    const char **why = &x->list->left_out[i];
    if (*why != NULL && needs_no_report(x, *why))
        *why = NULL;
}

/* --- all lines -------------------------------------------------------------------------------- */

static bool begins_task(const struct sharing *x, size_t i)
{
    size_t number = i < x->md->count ? x->list->roles[i].task : 0;
    return number != 0 && x->list->tasks[number - 1].first == i;
}

/* The head of a table of tasks only names their fields. */
static bool is_ornament(const struct sharing *x, size_t i)
{
    const struct st_md_line *l = &x->md->lines[i];
    bool is_in_table = l->kind == ST_MD_HEAD ||
                       (l->kind == ST_MD_RULE && i > 0 && x->md->lines[i - 1].kind == ST_MD_HEAD);
    if (is_in_table)
        return x->list->roles[i].task == 0 && x->list->left_out[i] == NULL;
    return l->kind == ST_MD_RULE && l->depth == 0 && l->source.p[0] != '|';
}

/* Between two items, text at the margin mostly describes the first. Acceptance criteria do so anywhere. */
static bool closes_list(const struct sharing *x, const struct st_md_line *l)
{
    if (x->item == 0 || l->kind != ST_MD_TEXT || l->depth > 0)
        return false;

    const struct st_listed *tasks = x->list->tasks;
    bool has_next_item = x->next < x->list->count && is_item(x, x->next + 1) &&
                         tasks[x->next].section == tasks[x->item - 1].section;
    bool is_in_list = line_of(x, x->item)->kind == ST_MD_ITEM;
    return is_in_list && !has_next_item && !st_form_is_criteria_label(l->text);
}

static void share_line(struct sharing *x, size_t i)
{
    const struct st_md_line *l = &x->md->lines[i];
    struct st_line_role *role = &x->list->roles[i];
    bool is_field = role->task != 0 && !role->note;
    if (is_field || is_ornament(x, i))
        return;

    /* In task-master's files, headings are the fields of a task. */
    bool is_in_task =
        is_item(x, role->task) || (role->task != 0 && l->level <= line_of(x, role->task)->level);
    if (l->kind == ST_MD_HEADING && !is_in_task) {
        close_headings(x, l->level);
        open_heading(x, i, 0);
        role->as_text = true;
        if (x->open[x->depth].task == 0)
            return;
    }

    /* A line in bold right above a list is the heading of that list. */
    if ((st_form_is_bold_line(l) && begins_task(x, i + 1)) || closes_list(x, l))
        x->item = 0;
    x->in_list = x->in_list && l->depth > 0;

    struct st_str text = without_comments(x->md, i);
    if (st_md_trim(text).n == 0)
        return;

    size_t owner = is_item(x, role->task) ? role->task : x->item;
    if (owner == 0)
        owner = role->task != 0 ? role->task : x->open[x->depth].task;

    role->as_text = true;
    if (owner != 0)
        add_to_task(x, owner, i, text);
    else
        add_common(x, i, text);
}

/* Cursor keeps the steps of a plan there. */
static void share_front_matter(struct sharing *x, size_t end)
{
    bool in_todos = false;
    for (size_t i = 0; i < end; i++) {
        struct st_str source = x->md->lines[i].source;
        bool is_nested = st_text_starts(source, " ") || st_text_starts(source, "- ");
        if (!is_nested)
            in_todos = st_word_in(st_line_trim(source), "todos:,tasks:,steps:");
        if (in_todos)
            x->list->left_out[i] =
                "the todos of front matter; `strata plan CLIENT FILE` reads them";

        x->list->roles[i].as_text = true;
        add_common(x, i, source);
    }
}

void st_task_list_share_text(struct st_task_list *list, size_t first)
{
    struct sharing x = {.list = list, .md = list->md, .common = st_buf_new()};
    share_front_matter(&x, first);

    for (size_t i = first; i < x.md->count && !x.md->failed; i++) {
        if (begins_task(&x, i))
            begin_task(&x, list->roles[i].task);
        else
            share_line(&x, i);
    }

    close_headings(&x, 0);
    list->common = st_md_keep(x.md, &x.common);
}
