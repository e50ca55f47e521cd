/* task_finder.c - see task_finder.h. */
#include "markdown/task_finder.h"

#include <ctype.h>
#include <stdlib.h>

struct st_listed *st_task_list_add(struct st_task_list *list, size_t first)
{
    if (!st_grow(&list->tasks, &list->cap, list->count + 1, sizeof *list->tasks)) {
        list->md->failed = true;
        return NULL;
    }
    list->tasks[list->count] = (struct st_listed){
        .first = first, .title_end = first + 1, .end = first + 1, .notes = st_buf_new()};
    return &list->tasks[list->count++];
}

void st_task_list_release(struct st_task_list *list)
{
    for (size_t i = 0; i < list->count; i++)
        st_buf_release(&list->tasks[i].notes);
    free(list->tasks);
    free((void *)list->left_out);
    *list = (struct st_task_list){0};
}

/* --- where the finder is ---------------------------------------------------------------------- */

struct finder {
    struct st_task_list *list;
    struct st_md *md;
    const struct st_task_view *view;
    size_t open;    /* the innermost task that takes text, from 1; 0: none */
    size_t section; /* the line of the last heading, from 1 */
    struct st_str heading;
    uint32_t heading_level; /* if that heading also counts below deeper ones; otherwise 0 */
    const char *implied;    /* the state of an item without a box; NULL: it is no task */
    bool signs;             /* an item begins with a sign such as ☐, so ✅ is a box too */
    bool records; /* task-master's form: "# Task ID: 1" begins a task, and headings are fields */
};

static struct st_listed *open_task(const struct finder *r)
{
    return r->open != 0 ? &r->list->tasks[r->open - 1] : NULL;
}

static const struct st_md_line *open_line(const struct finder *r)
{
    return r->open != 0 ? &r->md->lines[open_task(r)->first] : NULL;
}

static bool in_item(const struct finder *r)
{
    return r->open != 0 && open_line(r)->kind != ST_MD_HEADING;
}

static size_t indentation(const struct st_md_line *l)
{
    return (size_t)(st_md_trim(l->source).p - l->source.p);
}

/* Ends the tasks that do not contain this line. */
static void close_tasks(struct finder *r, const struct st_md_line *l, bool headings)
{
    /* To Markdown, a line without a bullet contains nothing. Its author indents what belongs to it. */
    bool below_plain_line = in_item(r) && open_line(r)->kind != ST_MD_ITEM;
    if (below_plain_line && !headings && indentation(l) > indentation(open_line(r)))
        return;

    uint32_t depth = l->depth - (l->kind == ST_MD_ITEM);
    while (in_item(r) && l->kind != ST_MD_MORE && (depth == 0 || depth < open_line(r)->depth))
        r->open = open_task(r)->parent;
    while (headings && r->open != 0 && l->level <= open_line(r)->level)
        r->open = open_task(r)->parent;
}

static struct st_listed *begin_task(struct finder *r, size_t first, const char *box)
{
    struct st_listed *task = st_task_list_add(r->list, first);
    if (task != NULL) {
        task->parent = r->open;
        task->section = r->section;
        task->heading = r->heading;
        task->box = box;
        r->open = r->list->count;
    }
    return task;
}

/* Notes keep their blank lines, and their indentation relative to their first line. */
static void add_note(struct finder *r, size_t i)
{
    struct st_listed *task = open_task(r);
    const struct st_md_line *lines = r->md->lines;
    struct st_str text = lines[i].source;
    if (task->notes.n == 0)
        task->notes_first = i;
    else
        st_buf_add_text(&task->notes, lines[i].number > lines[i - 1].number + 1 ? "\n\n" : "\n");
    for (struct st_str first = lines[task->notes_first].source; st_take_text(&first, " ");)
        if (!st_take_text(&text, " "))
            break;
    st_buf_add_str(&task->notes, text);
    r->md->failed = r->md->failed || task->notes.failed;
}

/* --- items ------------------------------------------------------------------------------------ */

static bool has_bracket(struct st_str text)
{
    return st_text_starts(text, "[") || st_text_starts(text, "\\[");
}

static enum st_box_found box_of(const struct st_md_line *l)
{
    struct st_str text = l->text;
    const char *state;
    enum st_box_found found = l->kind <= ST_MD_MORE ? st_word_take_box(&text, &state) : ST_NO_BOX;
    bool bare = found == ST_KNOWN_BOX && l->source.p[0] == '[';
    return l->kind == ST_MD_ITEM || bare ? found : ST_NO_BOX;
}

static bool has_marks(const struct st_md_line *l)
{
    return l->kind <= ST_MD_MORE && st_task_line_begins(l->text);
}

static bool has_title(const struct st_md_line *l)
{
    struct st_str text = l->text;
    const char *state;
    st_word_take_box(&text, &state);
    return st_task_line_behind_marks(text).n > 0;
}

/* A formatter may wrap a task before one of its marks. So marks in the next line begin a new task
 * only if they cannot be the rest of this one. */
static bool marks_begin_task(const struct st_md *md, size_t first, size_t i)
{
    const struct st_md_line *l = &md->lines[i];
    struct st_str seq;
    if (!has_marks(l))
        return false;

    bool numbered = st_task_line_seq(l->text, &seq);
    if (numbered && st_task_line_seq(md->lines[first].text, &seq))
        return true;
    if (!has_title(l) || !has_title(&md->lines[i - 1]))
        return false;
    return numbered || indentation(l) <= indentation(&md->lines[first]);
}

/* In a queue of plain lines, each line stands for itself, unless it is indented. */
static bool ends_plain_line(const struct st_md *md, size_t first, size_t i)
{
    const struct st_md_line *l = &md->lines[first];
    return l->kind != ST_MD_ITEM && has_marks(l) && has_title(&md->lines[i - 1]) &&
           !has_marks(&md->lines[i]) && indentation(&md->lines[i]) <= indentation(l);
}

/* The index behind the lines that continue this one. */
static size_t wrapped_end(const struct finder *r, size_t first)
{
    const struct st_md_line *lines = r->md->lines;
    struct st_str value;
    size_t i = first + 1;
    for (; i < r->md->count && lines[i].kind == ST_MD_MORE; i++) {
        bool field = !has_marks(&lines[i]) && st_field_first(&lines[i], &value) != ST_FIELD_NONE;
        bool ends = r->view ? field && !r->view->continues(r->view->arg, first, i)
                            : field || st_text_starts(lines[i].text, "</");
        if (ends || box_of(&lines[i]) != ST_NO_BOX)
            break;
        if (marks_begin_task(r->md, first, i) || ends_plain_line(r->md, first, i))
            break;
    }
    return i;
}

static size_t read_item(struct finder *r, size_t i, const char *box)
{
    size_t end = wrapped_end(r, i);
    struct st_str title = st_md_unwrapped(r->md, i, end);
    while (r->md->lines[i].kind != ST_MD_ITEM && in_item(r))
        r->open = open_task(r)->parent;
    st_word_take_box(&title, &box);
    /* A comment may begin in the title, and end in a later line. */
    const char *comment = r->view ? NULL : st_text_find(title, "<!--");
    if (comment != NULL && st_text_find(title, "-->") == NULL && end < r->md->count &&
        r->md->lines[end].kind == ST_MD_COMMENT)
        title.n = (size_t)(comment - title.p);
    struct st_listed *task = begin_task(r, i, box);
    if (task != NULL) {
        task->fields[ST_FIELD_TITLE] = title;
        task->title_end = task->end = end;
    }
    return end;
}

/* Dependencies may be wrapped, or stand in a list below "Depends on:". Returns the next line. */
static size_t read_more_names(struct finder *r, size_t i, enum st_task_field field, bool listed)
{
    const struct st_md_line *lines = r->md->lines;
    uint32_t depth = lines[i].depth + listed;
    for (i++; i < r->md->count && lines[i].depth == depth; i++) {
        bool more = listed ? lines[i].kind == ST_MD_ITEM && box_of(&lines[i]) == ST_NO_BOX
                           : lines[i].kind == ST_MD_MORE && st_word_label(lines[i].text).n > 0;
        if (!more || has_marks(&lines[i]))
            break;
        if (!st_listed_set(r->md, open_task(r), field, lines[i].text))
            add_note(r, i);
    }
    return i;
}

/* A field stands directly below its task. Deeper in the notes, "ID: 7" means something else. */
static size_t read_below(struct finder *r, size_t i)
{
    struct st_listed *task = open_task(r);
    const struct st_md_line *l = &r->md->lines[i];
    struct st_str value = {0};
    enum st_task_field field = st_field_first(l, &value);
    bool direct = l->depth <= open_line(r)->depth + 1 && r->section <= task->first + 1;
    bool whole = direct && st_listed_read_line(r->md, task, l);
    bool ornament = l->kind == ST_MD_COMMENT ||
                    (l->kind == ST_MD_RULE && l->depth == 0 && l->source.p[0] != '|');
    if (!whole && (r->view || !ornament))
        add_note(r, i);
    if (!direct || field == ST_FIELD_NONE)
        return i + 1;
    return task->end =
               field >= ST_FIELD_DEPENDS ? read_more_names(r, i, field, value.n == 0) : i + 1;
}

/* --- headings --------------------------------------------------------------------------------- */

/* Whether a status stands below the heading, and belongs to no box. */
static bool has_status(const struct st_md *md, size_t heading)
{
    bool in_box = false;
    for (size_t i = heading + 1; i < md->count && md->lines[i].kind != ST_MD_HEADING; i++) {
        const struct st_md_line *l = &md->lines[i];
        if (l->depth == (l->kind == ST_MD_ITEM))
            in_box = box_of(l) != ST_NO_BOX;
        in_box = in_box || has_marks(l);
        if (!in_box && l->depth <= 1 && st_field_has_status(l))
            return true;
    }
    return false;
}

/* Whether the table with this head lists the fields of one task. */
static bool is_table_of_fields(const struct st_md *md, size_t head)
{
    for (size_t i = head + 2; i < md->count && md->lines[i].kind == ST_MD_ROW; i++)
        if (st_field_has_status(&md->lines[i]))
            return true;
    return false;
}

static bool begins_tasks(const struct st_md *md, size_t i)
{
    const struct st_md_line *l = &md->lines[i];
    return l->kind == ST_MD_HEADING ? has_status(md, i)
           : l->kind == ST_MD_HEAD  ? !is_table_of_fields(md, i)
                                    : box_of(l) == ST_KNOWN_BOX || has_marks(l);
}

static bool has_tasks(const struct st_md *md, size_t heading)
{
    for (size_t i = heading + 1; i < md->count; i++) {
        if (md->lines[i].kind == ST_MD_HEADING && md->lines[i].level <= md->lines[heading].level)
            break;
        if (begins_tasks(md, i))
            return true;
    }
    return false;
}

/* "Task 3: title" and "T-12 title", but not "3. Scope" or "P1". */
static bool is_named_like_a_task(struct st_str title)
{
    struct st_str label = st_word_label(title);
    return label.n > 0 && !isdigit((unsigned char)title.p[0]) &&
           !st_word_in(label, "p0,p1,p2,p3,p4");
}

/* The first heading is the title of the document if all tasks follow it, and none of them is its equal. */
static bool is_document_title(const struct finder *r, size_t heading)
{
    const struct st_md_line *lines = r->md->lines;
    bool tasks = false;
    if (r->section != 0 || r->list->count > 0 ||
        (lines[heading].level > 1 && st_task_line_name(lines[heading].text).n > 0))
        return false;
    for (size_t i = heading + 1; i < r->md->count; i++) {
        bool task = begins_tasks(r->md, i);
        if (task && lines[i].kind == ST_MD_HEADING && lines[i].level <= lines[heading].level)
            return false;
        tasks = tasks || task;
    }
    return tasks;
}

/* "[x] title", or task-master's "title [done]". NULL if there is no box. */
static const char *take_heading_box(const struct finder *r, struct st_str *title)
{
    const char *state = NULL;
    size_t at = title->n;
    if (has_bracket(*title))
        st_word_take_box(title, &state);
    while (r->records && state == NULL && at > 0 && title->p[--at] != '[')
        ;
    struct st_str box = st_text_from(*title, state == NULL ? at : title->n);
    if (at > 0 && st_word_take_box(&box, &state) == ST_KNOWN_BOX && box.n == 0)
        title->n = at;
    return state;
}

/* "## Blocked" and "## P1" also count for the sections within. "## Review" is mostly a report. */
static void begin_section(struct finder *r, size_t i, struct st_str words)
{
    uint32_t level = r->md->lines[i].level;
    words = st_word_in(words, "review") ? ST_STR("") : words;
    r->section = i + 1;
    r->implied = st_word_known_state(words);
    bool tells = r->implied != NULL || st_word_priority(words) >= 0;
    if (tells || r->heading_level == 0 || level <= r->heading_level) {
        r->heading = words;
        r->heading_level = tells ? level : 0;
    }
}

static size_t read_heading(struct finder *r, size_t i)
{
    const struct st_md_line *l = &r->md->lines[i];
    struct st_str title = l->text, key = {0};
    bool record = st_field_first(l, &key) == ST_FIELD_KEY;
    const char *box = take_heading_box(r, &title);
    bool is_task = record || box != NULL || st_task_line_begins(title) ||
                   (has_status(r->md, i) && !is_document_title(r, i));
    r->records = r->records || record;
    if (!is_task && r->records && r->open != 0)
        return read_below(r, i);
    close_tasks(r, l, true);
    struct st_listed *task = is_task ? begin_task(r, i, box) : NULL;
    if (task != NULL)
        st_listed_set(r->md, task, record ? ST_FIELD_KEY : ST_FIELD_TITLE, record ? key : title);
    else if (r->open != 0)
        add_note(r, i);
    else if (is_named_like_a_task(title) && !has_tasks(r->md, i))
        r->list->left_out[i] =
            "a heading is a task only with a box, or with `Status: todo` below it";
    begin_section(r, i, is_task ? ST_STR("") : st_text_cut(st_md_words(r->md, title), 80));
    return i + 1;
}

/* --- lines ------------------------------------------------------------------------------------ */

/* Whether a box in this line would make no task. The boxes right below "## PR-7: title" are a
 * checklist of that task. And a sign is often only an ornament. */
static bool is_plain_text(const struct finder *r, const struct st_md_line *l)
{
    const struct st_listed *task = open_task(r);
    if (r->view)
        return false;
    if (!has_bracket(l->text) && !r->signs)
        return true;
    return task != NULL && r->section == task->first + 1 &&
           (r->records || st_task_line_name(task->fields[ST_FIELD_TITLE]).n > 0);
}

static bool uses_signs(const struct st_md *md)
{
    for (size_t i = 0; i < md->count; i++) {
        struct st_str text = md->lines[i].text;
        const char *state;
        if (md->lines[i].kind == ST_MD_ITEM && !has_bracket(text) &&
            st_word_take_box(&text, &state) == ST_KNOWN_BOX &&
            st_word_in(st_str_of(state), "open,in_progress"))
            return true;
    }
    return false;
}

/* "**[ ] title**", "1.1 [x] title", "☐ title". */
static bool has_stray_box(struct st_str text)
{
    const char *state;
    text = st_text_trim(text, "*_-0123456789. ");
    return st_word_take_box(&text, &state) == ST_KNOWN_BOX;
}

/* Why a line of a plan that belongs to no task is reported. NULL: it does not look like a task. */
static const char *reason_for(const struct st_md_line *l)
{
    struct st_str text = l->text;
    const char *state;
    bool has_box = st_md_take_marker(&text) && st_word_take_box(&text, &state) == ST_KNOWN_BOX;
    if (l->kind == ST_MD_INDENTED && (has_box || st_task_line_begins(text)))
        return "its indentation makes it code; indent it by less than four spaces";
    if (l->kind <= ST_MD_MORE && st_text_starts(text, "|"))
        return "a table needs a line such as |---|---| below its head";
    if (l->depth > 0 && l->kind <= ST_MD_MORE && st_field_first(l, &text) == ST_FIELD_NONE)
        return "a list without boxes; a task begins with `- [ ]`";
    if (l->kind <= ST_MD_MORE && has_stray_box(l->text))
        return "a box outside a list; a task begins with `- [ ]`";
    return NULL;
}

/* Returns the index of the next line to read. */
static size_t read_line(struct finder *r, size_t i)
{
    const struct st_md_line *l = &r->md->lines[i];
    close_tasks(r, l, false);
    enum st_box_found box = is_plain_text(r, l) ? ST_NO_BOX : box_of(l);
    bool plan = !r->view && !in_item(r);
    if (box == ST_KNOWN_BOX)
        return read_item(r, i, NULL);
    if (has_marks(l) && (has_title(l) || !in_item(r) || st_text_find(l->text, "[seq:") != NULL))
        return read_item(r, i, r->implied);
    if (plan && l->kind == ST_MD_HEADING)
        return read_heading(r, i);
    if (plan && l->kind == ST_MD_HEAD && !r->records &&
        (r->open == 0 || !is_table_of_fields(r->md, i)))
        return st_task_table_read(r->list, i);
    if (box == ST_UNKNOWN_BOX)
        r->list->left_out[i] = "a box that is not known";
    if (r->open != 0 && (!r->view || box == ST_NO_BOX))
        return read_below(r, i);
    if (box == ST_UNKNOWN_BOX)
        return i + 1;
    /* Below "## To do" or "## Done", an item needs no box. */
    if (l->kind == ST_MD_ITEM && l->depth == 1 && r->implied != NULL && !st_word_is_none(l->text))
        return read_item(r, i, r->implied);
    r->list->left_out[i] = r->view ? "expected `- [ ] title`" : reason_for(l);
    return i + 1;
}

/* The index behind the front matter: the settings between two "---" at the start of a file. */
static size_t front_matter_end(const struct st_md *md)
{
    for (size_t i = 1; i < md->count && st_str_equal(md->lines[0].source, ST_STR("---")); i++) {
        if (box_of(&md->lines[i]) != ST_NO_BOX || md->lines[i].source.p[0] == '#')
            break;
        if (st_str_equal(md->lines[i].source, ST_STR("---")))
            return i + 1;
    }
    return 0;
}

void st_task_list_read(struct st_task_list *list, struct st_md *md, const struct st_task_view *view)
{
    struct finder r = {.list = list, .md = md, .view = view, .signs = uses_signs(md)};
    *list = (struct st_task_list){.md = md};
    list->left_out = (const char **)calloc(md->count + 1, sizeof *list->left_out);
    md->failed = md->failed || list->left_out == NULL;
    for (size_t i = view ? 0 : front_matter_end(md); !md->failed && i < md->count;)
        i = read_line(&r, i);
    for (size_t i = 0; !view && i < list->count; i++)
        st_listed_read_title(md, &list->tasks[i]);
}
