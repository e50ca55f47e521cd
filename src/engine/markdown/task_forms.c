/* task_forms.c - what a line looks like: a task, a placeholder, a label of acceptance criteria, or
 * the start of a record. See task_finder.h. */
#include "engine/markdown/task_finder.h"

#include <ctype.h>

/* A longer line is a sentence, not a label or a placeholder of a few words. Bytes. */
#define LABEL_SIZE_MAX 60

/* --- lines ------------------------------------------------------------------------------------ */

size_t st_form_indentation(const struct st_md_line *l)
{
    return (size_t)(st_md_trim(l->source).p - l->source.p);
}

enum st_box_found st_form_box(const struct st_md_line *l)
{
    struct st_str text = l->text;
    const char *state;
    enum st_box_found found = l->kind <= ST_MD_MORE ? st_word_take_box(&text, &state) : ST_NO_BOX;
    bool bare = found == ST_KNOWN_BOX && l->source.p[0] == '[';
    return l->kind == ST_MD_ITEM || bare ? found : ST_NO_BOX;
}

bool st_form_is_bold_line(const struct st_md_line *l)
{
    struct st_str inner = st_text_trim(l->text, "*: ");
    return l->kind == ST_MD_TEXT && l->depth == 0 && st_text_starts(l->text, "**") &&
           st_text_find(inner, "*") == NULL;
}

bool st_form_has_marks(const struct st_md_line *l)
{
    return l->kind <= ST_MD_MORE && st_task_line_begins(l->text);
}

bool st_form_has_title(const struct st_md_line *l)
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
    if (!st_form_has_marks(l))
        return false;

    bool numbered = st_task_line_seq(l->text, &seq);
    if (numbered && st_task_line_seq(md->lines[first].text, &seq))
        return true;
    if (!st_form_has_title(l) || !st_form_has_title(&md->lines[i - 1]))
        return false;
    return numbered || st_form_indentation(l) <= st_form_indentation(&md->lines[first]);
}

/* In a queue of plain lines, each line stands for itself, unless it is indented. */
static bool ends_plain_line(const struct st_md *md, size_t first, size_t i)
{
    const struct st_md_line *l = &md->lines[first];
    return l->kind != ST_MD_ITEM && st_form_has_marks(l) && st_form_has_title(&md->lines[i - 1]) &&
           !st_form_has_marks(&md->lines[i]) &&
           st_form_indentation(&md->lines[i]) <= st_form_indentation(l);
}

bool st_form_ends_title(const struct st_md *md, size_t first, size_t i)
{
    return st_form_box(&md->lines[i]) != ST_NO_BOX || marks_begin_task(md, first, i) ||
           ends_plain_line(md, first, i);
}

/* "**[ ] title**", "1.1 [x] title", "☐ title". */
static bool has_stray_box(struct st_str text)
{
    const char *state;
    text = st_text_trim(text, "*_-0123456789. ");
    return st_word_take_box(&text, &state) == ST_KNOWN_BOX;
}

const char *st_form_reason(const struct st_md_line *l)
{
    struct st_str text = l->text;
    const char *state;
    bool has_box = st_md_take_marker(&text) && st_word_take_box(&text, &state) == ST_KNOWN_BOX;
    if (l->kind == ST_MD_INDENTED && (has_box || st_task_line_begins(text)))
        return "its indentation makes it code; indent it by less than four spaces";
    if (l->kind <= ST_MD_MORE && st_text_starts(text, "|"))
        return "a table needs a line such as |---|---| below its head";
    if (l->depth > 0 && l->kind <= ST_MD_MORE && st_field_first(l, &text) == ST_FIELD_NONE)
        return ST_WHY_LIST;
    if (l->kind <= ST_MD_MORE && has_stray_box(l->text))
        return "a checkbox outside a list; a task begins with `- [ ]`";
    return NULL;
}

/* --- placeholders ----------------------------------------------------------------------------- */

static bool is_enclosed(struct st_str text, char open, char close)
{
    return text.n >= 2 && text.p[0] == open && memchr(text.p, close, text.n) == text.p + text.n - 1;
}

static bool has_word(struct st_str text, const char *words)
{
    while (text.n > 0)
        if (st_word_in(st_take_until(&text, ' '), words))
            return true;
    return false;
}

/* "None yet" and "No open tasks", but not "No retries for uploads". */
static bool says_nothing_is_here(struct st_str text)
{
    static const char fillers[] =
        "task,tasks,item,items,job,jobs,work,blockers,entries,open,active,pending,completed,"
        "blocked,ready,queued,new,more,current,currently,yet,here,now,right,for,at,the,moment,"
        "in,progress,to,do,so,far,is,today,queue";
    struct st_str first = st_take_until(&text, ' ');
    if (!st_word_in(first, "none,nothing,no,empty,n/a,tbd,placeholder"))
        return false;

    while (text.n > 0)
        if (!st_word_in(st_take_until(&text, ' '), fillers))
            return false;
    return true;
}

/* "Add new tasks here" */
static bool invites_tasks(struct st_str text)
{
    struct st_str rest = text;
    if (!st_word_in(st_take_until(&rest, ' '), "add,put,list,move,your,tasks"))
        return false;
    return has_word(text, "task,tasks,items,jobs") && text.n > 4 &&
           st_word_in(st_text_from(text, text.n - 4), "here");
}

bool st_form_is_placeholder(struct st_str title)
{
    struct st_str text = st_text_trim(title, "*_. ");
    if (is_enclosed(text, '(', ')') || (title.n > 0 && text.n == 0) || st_word_in(text, "…,—,–,-"))
        return true;
    if (text.n > LABEL_SIZE_MAX || st_task_line_begins(text))
        return false;

    bool is_variable = st_text_starts(text, "{{") && text.p[text.n - 1] == '}' &&
                       st_text_find(text, "}} ") == NULL;
    bool is_slot = is_enclosed(text, '[', ']') ||
                   (is_enclosed(text, '<', '>') && st_text_find(text, ":") == NULL);
    return is_variable || is_slot || says_nothing_is_here(text) || invites_tasks(text);
}

/* --- acceptance criteria ---------------------------------------------------------------------- */

bool st_form_is_criteria_label(struct st_str text)
{
    static const char labels[] =
        "acceptance,acceptance criteria,acceptance checklist,ac,criteria,done criteria,"
        "success criteria,exit criteria,completion criteria,test criteria,"
        "independent test criteria,definition of done,dod,done when,done if,complete when";
    if (text.n > LABEL_SIZE_MAX)
        return false;

    while (text.n > 0 && !isalpha((unsigned char)text.p[0]))
        st_take_front(&text, 1);
    text = st_text_trim(text, "*_: ");

    bool has_remark = text.n > 0 && text.p[text.n - 1] == ')';
    if (has_remark)
        text = st_text_trim(st_take_until(&text, '('), "*_: ");
    return st_word_in(text, labels);
}

size_t st_form_criteria_end(const struct st_md *md, size_t label)
{
    const struct st_md_line *lines = md->lines;
    bool at_margin = lines[label].kind != ST_MD_ITEM && st_form_indentation(&lines[label]) == 0;
    size_t i = label + 1;
    for (; i < md->count && lines[i].kind != ST_MD_HEADING; i++) {
        bool after_gap = i > label + 1 && lines[i].number > lines[i - 1].number + 1;
        bool belongs = lines[i].depth > lines[label].depth;
        if (lines[label].kind == ST_MD_HEADING)
            belongs = true;
        else if (at_margin)
            belongs = lines[i].depth > 0 && !after_gap;
        if (!belongs)
            break;
    }
    return i;
}

/* --- records ---------------------------------------------------------------------------------- */

static enum st_task_field field_behind_box(const struct st_md_line *l)
{
    struct st_md_line bare = *l;
    struct st_str value;
    const char *state;
    if (l->kind > ST_MD_MORE)
        return ST_FIELD_NONE;

    st_word_take_box(&bare.text, &state);
    return st_task_line_begins(bare.text) ? ST_FIELD_NONE : st_field_first(&bare, &value);
}

/* The fields of a record may be items of one list: "- ID: 7", "- Title: sweep". */
static bool continues_record(const struct st_md_line *first, const struct st_md_line *l)
{
    if (l->kind == ST_MD_MORE || l->depth > first->depth)
        return l->kind <= ST_MD_MORE;

    bool is_sibling = l->kind == ST_MD_ITEM && l->depth == first->depth;
    bool has_name = st_text_find(st_text_cut(l->text, LABEL_SIZE_MAX / 2), ":") != NULL;
    return is_sibling && has_name && !st_text_starts(l->text, "[");
}

struct st_record_form st_form_record(const struct st_md *md, size_t first)
{
    const struct st_md_line *lines = md->lines;
    enum st_task_field opening = field_behind_box(&lines[first]);
    if (opening != ST_FIELD_KEY && opening != ST_FIELD_TITLE)
        return (struct st_record_form){0};

    struct st_record_form form = {.end = first + 1};
    bool is_whole = false;
    bool is_flat = first + 1 < md->count && lines[first + 1].kind == ST_MD_ITEM &&
                   lines[first + 1].depth == lines[first].depth;
    for (; form.end < md->count; form.end++) {
        const struct st_md_line *l = &lines[form.end];
        enum st_task_field field = field_behind_box(l);
        bool next_item = !is_flat && l->kind == ST_MD_ITEM && l->depth <= lines[first].depth;
        bool has_box = l->kind == ST_MD_ITEM && st_text_starts(l->text, "[");
        if (field == opening || next_item || has_box || !continues_record(&lines[first], l))
            break;

        is_whole = is_whole || field == ST_FIELD_KEY || field == ST_FIELD_TITLE;
        form.has_status = form.has_status || st_field_has_status(l);
    }
    return is_whole ? form : (struct st_record_form){0};
}
