/* plan_file.c - the proposal of a sound answer. Its texts are copied from the plan, never from the answer. */
#include "runner/planner/plan.h"

#include "actions/import_export/plan_proposal.h"
#include "engine/markdown/markdown.h"

#define HEADING_LEVELS 6

static json_t *add_line(json_t *list, struct st_str line)
{
    return out_json_append(list, out_json_text(line.p, line.n));
}

/* Blank lines within a range stay as they are. One empty line stands for a gap between two ranges. */
static json_t *text_of(struct plan *p, const struct plan_part *part)
{
    json_t *list = json_array();
    for (size_t n = part->first; n != 0; n = p->lines[n].next_of_part) {
        size_t next = p->lines[n].next_of_part;
        list = add_line(list, p->lines[n].text);
        p->work++;

        if (next == p->lines[n + 1].next_filled) {
            for (size_t blank = n + 1; blank < next; blank++)
                list = add_line(list, p->lines[blank].text);
        } else if (next != 0) {
            list = add_line(list, ST_STR(""));
        }
    }
    return list;
}

/* For the first line of each task, the common headings above it. They tell an agent which part of the
 * common text is about its task. */
static json_t **find_headings(struct plan *p)
{
    json_t **above = plan_take(p, p->line_count + 1, sizeof(json_t *));
    struct st_str open[HEADING_LEVELS + 1] = {{0}};
    struct st_md md = {0};
    st_md_read(&md, p->text, false);
    out_need_memory(!md.failed);

    for (size_t i = 0; i < md.count && md.lines[i].number <= p->line_count; i++) {
        const struct st_md_line *line = &md.lines[i];
        const struct plan_part *owner = p->lines[line->number].owner;
        if (owner == NULL)
            continue;

        bool is_heading = line->kind == ST_MD_HEADING && line->level <= HEADING_LEVELS;
        for (size_t level = line->level; is_heading && level <= HEADING_LEVELS; level++)
            open[level].n = 0;
        if (is_heading && owner->use == PLAN_COMMON)
            open[line->level] = st_text_cut(line->text, PLAN_WORDS_SIZE_MAX);

        json_t **list = &above[line->number];
        if (owner->use != PLAN_IN_TASK || owner->first != line->number || *list != NULL)
            continue;

        *list = json_array();
        for (size_t level = 1; level <= HEADING_LEVELS; level++)
            if (open[level].n > 0)
                *list = add_line(*list, open[level]);
    }
    st_md_release(&md);
    return above;
}

/* Takes `headings`, which may be NULL. */
static json_t *task_json(struct plan *p, const struct plan_task *task, json_t *headings)
{
    json_t *needs = json_array();
    for (size_t i = 0; i < task->need_count; i++)
        needs = out_json_append(needs, json_string(task->needs[i]->key));

    json_t *files = json_array();
    for (size_t i = 0; i < task->file_count; i++)
        files = out_json_append(files, json_string(task->files[i]));

    json_t *person = task->person != NULL ? json_string(task->person) : json_false();
    return json_pack("{s:s,s:s,s:o,s:o,s:o,s:s,s:o,s:o}", "id", task->key, "title", task->title,
                     "needs", needs, "person", person, "files", files, "lines",
                     plan_ranges(p, &task->part), "headings",
                     headings != NULL ? headings : json_array(), "text", text_of(p, &task->part));
}

json_t *plan_proposal(struct plan *p)
{
    json_t **headings = find_headings(p);
    json_t *tasks = json_array();
    for (size_t i = 0; i < p->task_count; i++) {
        const struct plan_task *task = p->order[i];
        tasks = out_json_append(tasks, task_json(p, task, headings[task->part.first]));
    }

    json_t *left_out = json_array();
    for (const struct plan_part *part = p->left_out; part < p->left_out + p->left_out_count; part++)
        if (part->first != 0)
            left_out =
                out_json_append(left_out, json_pack("{s:s,s:s,s:o}", "lines", plan_ranges(p, part),
                                                    "why", part->why, "text", text_of(p, part)));

    json_t *replaces = json_array();
    for (size_t i = 0; i < p->earlier_count; i++)
        if (plan_replaces(&p->earlier[i]))
            replaces = out_json_append(replaces, json_string(p->earlier[i].key));

    json_t *proposal = json_pack("{s:i,s:s,s:o,s:o,s:o,s:o}", PROPOSAL_MARK, PROPOSAL_VERSION,
                                 "plan", p->name, "tasks", tasks, "common", text_of(p, &p->common),
                                 "left_out", left_out, "replaces", replaces);
    out_need_memory(proposal != NULL);
    return proposal;
}
