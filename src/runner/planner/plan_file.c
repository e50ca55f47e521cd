/* plan_file.c - the proposal of a sound answer. Its texts are copied from the plan, never from the answer. */
#include "runner/planner/plan.h"

#include "actions/import_export/plan_proposal.h"
#include "engine/markdown/task_words.h"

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

/* Where the first line of a task stands. */
struct task_place {
    json_t *
        headings; /* the common ones above it, which tell an agent which common text is about its task */
    int priority; /* of the nearest heading that names one, as "## P1" does; or STRATA_PRIORITY_NONE */
};

struct heading_above {
    struct st_str common_text; /* empty if it is not common */
    int priority;
};

static struct task_place place_below(const struct heading_above open[HEADING_LEVELS + 1])
{
    struct task_place place = {json_array(), STRATA_PRIORITY_NONE};
    for (size_t level = 1; level <= HEADING_LEVELS; level++) {
        if (open[level].common_text.n > 0)
            place.headings = add_line(place.headings, open[level].common_text);
        if (open[level].priority != STRATA_PRIORITY_NONE)
            place.priority = open[level].priority;
    }
    return place;
}

static void close_headings(struct heading_above open[HEADING_LEVELS + 1], size_t from_level)
{
    for (size_t level = from_level; level <= HEADING_LEVELS; level++)
        open[level] = (struct heading_above){.priority = STRATA_PRIORITY_NONE};
}

/* By the number of the line. */
static struct task_place *find_places(struct plan *p)
{
    struct task_place *places = plan_take(p, p->line_count + 1, sizeof *places);
    struct heading_above open[HEADING_LEVELS + 1];
    close_headings(open, 0);
    struct st_md md = {0};
    st_md_read(&md, p->text, false);
    out_need_memory(!md.failed);

    for (size_t i = 0; i < md.count && md.lines[i].number <= p->line_count; i++) {
        const struct st_md_line *line = &md.lines[i];
        const struct plan_part *owner = p->lines[line->number].owner;
        if (owner == NULL)
            continue;

        if (line->kind == ST_MD_HEADING && line->level <= HEADING_LEVELS) {
            close_headings(open, line->level);
            open[line->level].priority = st_word_heading_priority(line->text);
            if (owner->use == PLAN_COMMON)
                open[line->level].common_text = st_text_cut(line->text, PLAN_WORDS_SIZE_MAX);
        }

        bool begins_task = owner->use == PLAN_IN_TASK && owner->first == line->number;
        if (begins_task && places[line->number].headings == NULL)
            places[line->number] = place_below(open);
    }
    st_md_release(&md);
    return places;
}

/* Takes the headings, which may be NULL. */
static json_t *task_json(struct plan *p, const struct plan_task *task, struct task_place place)
{
    if (place.headings == NULL)
        place = (struct task_place){json_array(), STRATA_PRIORITY_NONE};
    int priority = task->priority != STRATA_PRIORITY_NONE ? task->priority : place.priority;

    json_t *needs = json_array();
    for (size_t i = 0; i < task->need_count; i++)
        needs = out_json_append(needs, json_string(task->needs[i]->key));

    json_t *files = json_array();
    for (size_t i = 0; i < task->file_count; i++)
        files = out_json_append(files, json_string(task->files[i]));

    json_t *person = task->person != NULL ? json_string(task->person) : json_false();
    return json_pack("{s:s,s:s,s:o,s:o,s:s*,s:o*,s:o,s:s,s:o,s:o}", "id", task->key, "title",
                     task->title, "needs", needs, "person", person, "channel", task->channel,
                     "priority", priority != STRATA_PRIORITY_NONE ? json_integer(priority) : NULL,
                     "files", files, "lines", plan_ranges(p, &task->part), "headings",
                     place.headings, "text", text_of(p, &task->part));
}

/* The model did not know of a task that has begun since the prompt, and has given its lines to others. */
static bool has_begun_meanwhile(const struct plan *p, const struct st_import_report *task)
{
    for (size_t i = 0; i < p->earlier_count && task->place == ST_LEFT_FILE; i++)
        if (strcmp(p->earlier[i].id, task->id) == 0)
            return !p->earlier[i].has_begun;
    return false;
}

static json_t *replaced_keys(const struct plan *p)
{
    json_t *keys = json_array();
    for (size_t i = 0; p->outcome != NULL && i < p->outcome->count; i++) {
        const struct st_import_report *task = &p->outcome->tasks[i];
        if (plan_replaces(task) || has_begun_meanwhile(p, task))
            keys = out_json_append(keys, json_string(task->key));
    }
    return keys;
}

json_t *plan_proposal(struct plan *p)
{
    struct task_place *places = find_places(p);
    json_t *tasks = json_array();
    for (size_t i = 0; i < p->task_count; i++) {
        const struct plan_task *task = p->order[i];
        tasks = out_json_append(tasks, task_json(p, task, places[task->part.first]));
    }

    json_t *left_out = json_array();
    for (const struct plan_part *part = p->left_out; part < p->left_out + p->left_out_count; part++)
        if (part->first != 0)
            left_out =
                out_json_append(left_out, json_pack("{s:s,s:s,s:o}", "lines", plan_ranges(p, part),
                                                    "why", part->why, "text", text_of(p, part)));

    json_t *proposal =
        json_pack("{s:i,s:s,s:s*,s:o,s:o,s:o,s:o}", PROPOSAL_MARK, PROPOSAL_VERSION, "plan",
                  p->name, "digest", p->digest, "tasks", tasks, "common", text_of(p, &p->common),
                  "left_out", left_out, "replaces", replaced_keys(p));
    out_need_memory(proposal != NULL);
    return proposal;
}
