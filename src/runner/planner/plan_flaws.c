/* plan_flaws.c - finds what is legal in an answer, but looks like a mistake. A checklist that holds for all
 * tasks belongs among the common lines, for example, so only the user can tell. */
#include "runner/planner/plan.h"

#include "engine/markdown/markdown.h"
#include "engine/merge/checkboxes.h"

static void add_flaw(struct plan *p, enum plan_flaw_kind kind, size_t line)
{
    p->flaws[p->flaw_count++] = (struct plan_flaw){kind, line};
}

static const struct plan_part *owner_of(const struct plan *p, const struct st_md_line *line)
{
    return line->number <= p->line_count ? p->lines[line->number].owner : NULL;
}

static bool is_in_task(const struct plan *p, const struct st_md_line *line)
{
    return owner_of(p, line) != NULL && owner_of(p, line)->use == PLAN_IN_TASK;
}

/* A heading such as "Task 2: Migration", with only common text below it. Sections of one level do not overlap,
 * so each line is visited at most once for each level. */
static bool is_unassigned_task(struct plan *p, const struct st_md *md, size_t index)
{
    const struct st_md_line *heading = &md->lines[index];
    const char *title = plan_format(p, "%.*s", (int)heading->text.n, heading->text.p);
    if (owner_of(p, heading)->use != PLAN_COMMON || plan_unnumbered(title) == title)
        return false;

    for (const struct st_md_line *line = heading + 1; line < md->lines + md->count; line++) {
        if (line->kind == ST_MD_HEADING && line->level <= heading->level)
            break;
        if (owner_of(p, line) != NULL && owner_of(p, line)->use != PLAN_COMMON)
            return false;
    }
    return true;
}

static void check_line(struct plan *p, const struct st_md *md, size_t index)
{
    const struct st_md_line *line = &md->lines[index];
    const struct st_md_line *next = index + 1 < md->count ? line + 1 : NULL;
    bool is_heading = line->kind == ST_MD_HEADING;
    bool is_text = line->kind != ST_MD_CODE && line->kind != ST_MD_COMMENT;
    bool ends_part = next != NULL && owner_of(p, next) != owner_of(p, line);

    bool has_task = p->lines[line->number].begun != NULL;
    bool is_open_box = is_text && !has_task && st_line_checkbox(line->source) == ST_CHECKBOX_OPEN;
    if ((is_open_box && !is_in_task(p, line)) || (is_heading && is_unassigned_task(p, md, index)))
        add_flaw(p, PLAN_OPEN_WORK, line->number);
    else if (ends_part && line->kind == ST_MD_CODE && next->kind == ST_MD_CODE &&
             next->number == line->number + 1)
        add_flaw(p, PLAN_CUT_CODE, line->number);
    else if (ends_part && is_heading && is_in_task(p, line) && is_in_task(p, next) &&
             next->kind != ST_MD_HEADING)
        add_flaw(p, PLAN_STRAY_HEADING, line->number);
}

void plan_find_flaws(struct plan *p)
{
    struct st_md md = {0};
    st_md_read(&md, p->text, false);
    out_need_memory(!md.failed);

    p->flaws = plan_take(p, md.count, sizeof *p->flaws);
    p->flaw_count = 0;
    for (size_t i = 0; i < md.count; i++)
        if (owner_of(p, &md.lines[i]) != NULL)
            check_line(p, &md, i);
    st_md_release(&md);
}
