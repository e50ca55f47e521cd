/* task_headings.c - whether a heading is a task, judged by the lines below it. See task_finder.h. */
#include "engine/markdown/task_finder.h"

#include <ctype.h>

/* Whether a status stands below the heading, and belongs to no box or entry. */
static bool has_status(const struct st_md *md, size_t heading)
{
    bool in_box = false;
    for (size_t i = heading + 1; i < md->count && md->lines[i].kind != ST_MD_HEADING; i++) {
        const struct st_md_line *l = &md->lines[i];
        if (l->depth == (l->kind == ST_MD_ITEM))
            in_box = st_form_box(l) != ST_NO_BOX || l->is_entry;
        in_box = in_box || st_form_has_marks(l);
        if (!in_box && l->depth <= 1 && st_field_has_status(l))
            return true;
    }
    return false;
}

/* "## Ready" is no task, even if its entries have a status. Nor is a heading above several records. */
static bool is_list_heading(const struct st_md *md, size_t heading)
{
    struct st_str text = md->lines[heading].text;
    bool names_state = st_word_known_state(text) != NULL && !st_word_has_remark(text) &&
                       !st_word_in(text, "review");
    size_t records = 0;
    for (size_t i = heading + 1; i < md->count && md->lines[i].kind != ST_MD_HEADING;) {
        size_t end = st_form_record(md, i).end;
        records += end != 0;
        i = end != 0 ? end : i + 1;
    }
    return names_state || records > 1 || (records == 1 && st_word_in(text, "tasks,queue"));
}

bool st_heading_is_table_of_fields(const struct st_md *md, size_t head)
{
    for (size_t i = head + 2; i < md->count && md->lines[i].kind == ST_MD_ROW; i++)
        if (st_field_has_status(&md->lines[i]))
            return true;
    return false;
}

static bool begins_tasks(const struct st_md *md, size_t i)
{
    const struct st_md_line *l = &md->lines[i];
    if (l->kind == ST_MD_HEADING)
        return has_status(md, i);
    if (l->kind == ST_MD_HEAD)
        return !st_heading_is_table_of_fields(md, i);
    return l->is_entry || st_form_box(l) == ST_KNOWN_BOX || st_form_has_marks(l);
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

bool st_heading_is_named_like_a_task(const struct st_md *md, size_t heading)
{
    struct st_str title = md->lines[heading].text;
    struct st_str label = st_word_label(title);
    return label.n > 0 && !isdigit((unsigned char)title.p[0]) &&
           !st_word_in(label, "p0,p1,p2,p3,p4");
}

/* The first heading is the title of the document if all tasks follow it, and none of them is its equal. */
static bool is_document_title(const struct st_md *md, size_t heading)
{
    const struct st_md_line *lines = md->lines;
    bool tasks = false;
    if (lines[heading].level > 1 && st_task_line_name(lines[heading].text).n > 0)
        return false;
    for (size_t i = heading + 1; i < md->count; i++) {
        bool task = begins_tasks(md, i);
        if (task && lines[i].kind == ST_MD_HEADING && lines[i].level <= lines[heading].level)
            return false;
        tasks = tasks || task;
    }
    return tasks;
}

bool st_heading_has_own_status(const struct st_md *md, size_t heading, bool is_first)
{
    if (!has_status(md, heading) || is_list_heading(md, heading))
        return false;
    return !is_first || !is_document_title(md, heading);
}

bool st_heading_looks_like_task(const struct st_md *md, size_t heading)
{
    return st_heading_is_named_like_a_task(md, heading) && !has_tasks(md, heading);
}
