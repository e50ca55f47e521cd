/* task_finder.c - see task_finder.h. */
#include "engine/markdown/task_finder.h"

#include <stdlib.h>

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
    size_t last_record;  /* a task, from 1 */
    size_t criteria_end; /* the boxes before this line are acceptance criteria */
    bool boxes;          /* some item has one */
    bool reads_tables;
    bool in_notes; /* a paragraph has begun the current list */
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

/* Ends the tasks that do not contain this line. */
static void close_tasks(struct finder *r, const struct st_md_line *l, bool headings)
{
    /* To Markdown, a line without a bullet contains nothing. Its author indents what belongs to it. */
    bool below_plain_line = in_item(r) && open_line(r)->kind != ST_MD_ITEM;
    if (below_plain_line && !headings && st_form_indentation(l) > st_form_indentation(open_line(r)))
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
    r->list->roles[i] = (struct st_line_role){.task = r->open, .note = true};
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
    return st_text_starts(text, "[") || st_text_starts(text, "\\[") || st_text_starts(text, "`[");
}

/* The index behind the lines that continue this one. */
static size_t wrapped_end(const struct finder *r, size_t first)
{
    const struct st_md_line *lines = r->md->lines;
    struct st_str value;
    size_t i = first + 1;
    for (; i < r->md->count && lines[i].kind == ST_MD_MORE; i++) {
        bool field =
            !st_form_has_marks(&lines[i]) && st_field_first(&lines[i], &value) != ST_FIELD_NONE;
        bool ends = r->view ? field && !r->view->continues(r->view->arg, first, i)
                            : field || st_text_starts(lines[i].text, "</") ||
                                  st_form_is_criteria_label(lines[i].text);
        if (ends || st_form_ends_title(r->md, first, i))
            break;
    }
    return i;
}

/* "- [ ]* title" */
static bool has_star(struct st_str text)
{
    st_take_until(&text, ']');
    return st_text_starts(text, "* ") || st_text_starts(text, "\\* ");
}

/* "- `[x]` = done" explains a box. */
static bool is_legend(const struct st_md_line *l, struct st_str title)
{
    return st_text_starts(title, "= ") ||
           (st_text_starts(l->text, "`[") && st_word_known_state(title) != NULL);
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

    const struct st_md_line *l = &r->md->lines[i];
    if (!r->view && (st_form_is_placeholder(title) || is_legend(l, title))) {
        r->list->left_out[i] = "a placeholder or a legend, not a task";
        return end;
    }

    struct st_listed *task = begin_task(r, i, box);
    if (task != NULL) {
        task->optional =
            !r->view && st_form_box(l) == ST_KNOWN_BOX && has_star(st_text_cut(l->text, 8));
        task->fields[ST_FIELD_TITLE] = title;
        task->title_end = task->end = end;
        for (size_t k = i; k < end; k++)
            r->list->roles[k].task = r->open;
    }
    return end;
}

/* Dependencies may be wrapped, or stand in a list below "Depends on:". Returns the next line. */
static size_t read_more_names(struct finder *r, size_t i, enum st_task_field field, bool listed)
{
    const struct st_md_line *lines = r->md->lines;
    uint32_t depth = lines[i].depth + listed;
    for (i++; i < r->md->count && lines[i].depth == depth; i++) {
        bool more = listed ? lines[i].kind == ST_MD_ITEM && st_form_box(&lines[i]) == ST_NO_BOX
                           : lines[i].kind == ST_MD_MORE && st_word_label(lines[i].text).n > 0;
        if (!more || st_form_has_marks(&lines[i]))
            break;

        r->list->roles[i].task = r->open;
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
    if (direct && task->fields[ST_FIELD_STATUS].n > 0 && st_field_has_status(l))
        task->has_further_status = true;

    bool whole = direct && st_listed_read_line(r->md, task, l);
    bool ornament = l->kind == ST_MD_COMMENT ||
                    (l->kind == ST_MD_RULE && l->depth == 0 && l->source.p[0] != '|');
    if (whole)
        r->list->roles[i].task = r->open;
    else if (r->view || !ornament)
        add_note(r, i);
    if (!direct || field == ST_FIELD_NONE)
        return i + 1;
    return task->end =
               field >= ST_FIELD_DEPENDS ? read_more_names(r, i, field, value.n == 0) : i + 1;
}

static size_t read_record(struct finder *r, size_t i, struct st_record_form form)
{
    struct st_md_line first = r->md->lines[i];
    const char *box = r->implied;
    st_word_take_box(&first.text, &box);
    if (box == NULL && !form.has_status) {
        for (size_t k = i; k < form.end; k++)
            r->list->left_out[k] = "a record is a task only with `Status: todo`, or below a "
                                   "heading such as `Ready`";
        return form.end;
    }

    while (in_item(r))
        r->open = open_task(r)->parent;
    struct st_listed *task = begin_task(r, i, box);
    if (task == NULL)
        return form.end;

    r->last_record = r->open;
    if (!st_listed_read_line(r->md, task, &first))
        add_note(r, i);
    for (i++; i < form.end;)
        i = read_below(r, i);
    return i;
}

/* --- headings --------------------------------------------------------------------------------- */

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
    bool is_first = r->section == 0 && r->list->count == 0;
    bool by_status = st_heading_has_own_status(r->md, i, is_first);
    bool is_task = record || box != NULL || st_task_line_begins(title) || by_status;
    r->records = r->records || record;
    if (!is_task && r->records && r->open != 0)
        return read_below(r, i);
    close_tasks(r, l, true);
    struct st_listed *task = is_task ? begin_task(r, i, box) : NULL;
    if (task != NULL)
        st_listed_set(r->md, task, record ? ST_FIELD_KEY : ST_FIELD_TITLE, record ? key : title);
    else if (r->open != 0)
        add_note(r, i);
    else if (st_heading_looks_like_task(r->md, i))
        r->list->left_out[i] =
            "a heading is a task only with a checkbox, or with `Status: todo` below it";
    begin_section(r, i, is_task ? ST_STR("") : st_text_cut(st_md_words(r->md, title), 80));
    return i + 1;
}

/* --- lines ------------------------------------------------------------------------------------ */

/* Whether a box in this line would make no task. The boxes right below "## PR-7: title" are a
 * checklist of that task. And a sign is often only an ornament. */
static bool is_plain_text(const struct finder *r, const struct st_md_line *l)
{
    const struct st_listed *task = open_task(r);
    struct st_str title = l->text;
    const char *state;
    st_word_take_box(&title, &state);
    if (r->view || st_task_line_begins(title))
        return false;
    if (!has_bracket(l->text) && !r->signs)
        return true;
    if (task == NULL || r->section != task->first + 1)
        return false;

    struct st_str heading = st_task_line_behind_marks(task->fields[ST_FIELD_TITLE]);
    return r->records || st_task_line_name(heading).n > 0;
}

static void note_kinds_of_boxes(struct finder *r)
{
    for (size_t i = 0; i < r->md->count; i++) {
        struct st_str text = r->md->lines[i].text;
        const char *state;
        bool is_bracket = has_bracket(text);
        if (r->md->lines[i].kind != ST_MD_ITEM || st_word_take_box(&text, &state) != ST_KNOWN_BOX)
            continue;
        r->signs |= !is_bracket && st_word_is_to_do(st_str_of(state));
        r->boxes |= is_bracket || r->signs;
    }
}

/* A paragraph that only introduces its section ends without a colon, and a blank line parts it from the tasks. */
static void follow_paragraphs(struct finder *r, size_t i)
{
    const struct st_md_line *l = &r->md->lines[i];
    if (l->kind == ST_MD_HEADING || (l->depth == 1 && st_form_box(l) == ST_KNOWN_BOX))
        r->in_notes = false;
    if (!r->boxes || l->depth > 0 || l->kind > ST_MD_MORE || i + 1 == r->md->count)
        return;

    struct st_str text = st_text_trim(l->text, "*_ ");
    bool follows_task =
        r->list->count > 0 && r->list->tasks[r->list->count - 1].first >= r->section;
    bool ends_with_colon = text.n > 0 && text.p[text.n - 1] == ':';
    r->in_notes = follows_task || ends_with_colon || l[1].number == l->number + 1;
}

/* A line with marks or a name of its own is a task wherever it stands. */
static bool is_criterion(const struct finder *r, size_t i)
{
    struct st_listed line = {.fields[ST_FIELD_TITLE] = r->md->lines[i].text};
    struct st_str *title = &line.fields[ST_FIELD_TITLE];
    const char *state;
    if (i >= r->criteria_end || r->md->lines[i].kind > ST_MD_MORE)
        return false;

    bool has_box = st_word_take_box(title, &state) == ST_KNOWN_BOX;
    return has_box && !st_task_line_begins(*title) && !st_listed_is_step(&line);
}

/* Returns the index of the next line to read. */
static size_t read_line(struct finder *r, size_t i)
{
    const struct st_md_line *l = &r->md->lines[i];
    close_tasks(r, l, false);
    follow_paragraphs(r, i);
    bool is_text = l->kind <= ST_MD_HEADING;
    if (!r->view && is_text && i >= r->criteria_end && st_form_is_criteria_label(l->text) &&
        st_form_box(l) == ST_NO_BOX)
        r->criteria_end = st_form_criteria_end(r->md, i);

    if (is_criterion(r, i)) {
        if (r->open != 0)
            add_note(r, i);
        else
            r->list->left_out[i] = ST_WHY_CRITERIA;
        return i + 1;
    }

    /* Below a task, such fields are its own. */
    bool below_task = r->open != 0 && r->open != r->last_record;
    struct st_record_form form = {0};
    if (!r->view && !below_task)
        form = st_form_record(r->md, i);
    if (form.end != 0)
        return read_record(r, i, form);

    enum st_box_found box = is_plain_text(r, l) ? ST_NO_BOX : st_form_box(l);
    bool plan = !r->view && !in_item(r);
    if (box == ST_KNOWN_BOX)
        return read_item(r, i, NULL);
    if (st_form_has_marks(l) &&
        (st_form_has_title(l) || !in_item(r) || st_text_find(l->text, "[seq:") != NULL))
        return read_item(r, i, r->implied);
    if (l->is_entry && !r->records)
        return read_item(r, i, NULL);
    if (plan && l->kind == ST_MD_HEADING)
        return read_heading(r, i);
    if (plan && l->kind == ST_MD_HEAD && r->reads_tables && !r->records &&
        (r->open == 0 || !st_heading_is_table_of_fields(r->md, i)))
        return st_task_table_read(r->list, i);
    if (box == ST_UNKNOWN_BOX)
        r->list->left_out[i] = "an unknown kind of checkbox";
    if (r->open != 0 && (!r->view || box == ST_NO_BOX))
        return read_below(r, i);
    if (box == ST_UNKNOWN_BOX)
        return i + 1;
    /* Below "## To do" or "## Done", an item needs no box. */
    bool is_outer_item = l->kind == ST_MD_ITEM && l->depth == 1 && !r->in_notes;
    if (is_outer_item && r->implied != NULL && !st_word_is_none(l->text))
        return read_item(r, i, r->implied);
    r->list->left_out[i] = r->view ? "expected `- [ ] title`" : st_form_reason(l);
    return i + 1;
}

/* The index behind the front matter: the settings between two "---" at the start of a file. */
static size_t front_matter_end(const struct st_md *md)
{
    for (size_t i = 1; i < md->count && st_str_equal(md->lines[0].source, ST_STR("---")); i++) {
        if (st_form_box(&md->lines[i]) != ST_NO_BOX || md->lines[i].source.p[0] == '#')
            break;
        if (st_str_equal(md->lines[i].source, ST_STR("---")))
            return i + 1;
    }
    return 0;
}

/* Returns the index of the first line that it has read. */
static size_t find_tasks(struct st_task_list *list, struct st_md *md,
                         const struct st_task_view *view, bool is_imported)
{
    struct finder r = {.list = list, .md = md, .view = view};
    note_kinds_of_boxes(&r);
    r.reads_tables = is_imported || !r.boxes; /* a queue would rewrite a table that only reports */
    *list = (struct st_task_list){.md = md};
    list->left_out = (const char **)calloc(md->count + 1, sizeof *list->left_out);
    list->roles = calloc(md->count + 1, sizeof *list->roles);
    md->failed = md->failed || list->left_out == NULL || list->roles == NULL;

    if (view == NULL)
        st_entries_find(md);

    size_t first = view ? 0 : front_matter_end(md);
    for (size_t i = first; !md->failed && i < md->count;)
        i = read_line(&r, i);
    return first;
}

void st_task_list_find(struct st_task_list *list, struct st_md *md)
{
    (void)find_tasks(list, md, NULL, false);
}

void st_task_list_read_whole(struct st_task_list *list, struct st_md *md)
{
    size_t first = find_tasks(list, md, NULL, true);
    if (!md->failed)
        st_task_list_add_named_headings(list, first);
    if (!md->failed)
        st_task_list_read_sections(list, first);
    if (!md->failed)
        st_task_list_share_text(list, first);
}

void st_task_list_read(struct st_task_list *list, struct st_md *md, const struct st_task_view *view)
{
    size_t first = find_tasks(list, md, view, false);
    if (!view && !md->failed)
        st_task_list_read_sections(list, first);
}
