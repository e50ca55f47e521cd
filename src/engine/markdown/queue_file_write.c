/*
 * queue_file_write.c - writes an adopted queue with each task as it is now. See queue_file.h.
 *
 * A task stays where it stands, unless the file has a section for its state and it stands in another
 * one. Then it goes to the end of that section, with its notes. So does a task that the file lacks.
 */
#include "engine/causal/task.h"
#include "engine/markdown/queue_file.h"

#include <stdlib.h>

#define STAYS SIZE_MAX

/* A line for a task. The first ones are the tasks of the file. */
struct placed_task {
    struct st_str line; /* as in the queue view; "": the task has none */
    size_t target;      /* the section to which it goes, or STAYS */
    size_t next;        /* the next one with this target, from 1 */
    size_t outdent;     /* how many characters its lines lose at their start */
    size_t indent;      /* how many spaces those get that lack their indentation */
    size_t last_line;   /* of the file that belongs to it */
    bool begins_notes;  /* its line was the last one to be written */
    bool is_unfinished; /* so the tasks that are nested in it go where it goes */
    bool is_removed;    /* an operator has confirmed that its lines go */
};

struct arrivals {
    size_t first, last; /* from 1 */
};

/* st_queue_render_others() looks for SHOWN in scope 0. */
enum scope { SHOWN, HIDDEN, FIRST_SECTION, SECTIONS_WITHIN /* plus the outer section */ };

struct file_writing {
    struct st_view_call call;
    struct st_queue_file *f;
    struct st_rendering *out;
    struct placed_task *tasks;
    size_t count, cap;
    struct arrivals *arrivals; /* for each section */
    size_t *section_at;        /* for each line: the section whose tasks go before it, from 1 */
    size_t usual_section;      /* for open tasks */
    struct st_map seen;
    struct st_buf text;
    bool after_blank, after_task; /* what the last line of the text is */
    bool left_gap;                /* lines were left out since then */
};

/* --- sections --------------------------------------------------------------------------------- */

/* The states of the sections in which a task may stand, the best first. A task that a word holds
 * stands best in the section with that word. */
static const char *sections_for(struct st_str state)
{
    static const char *const choices[][2] = {
        {"open", "open"},
        {"in_progress", "in_progress"},
        {"review", "in_review,in_progress"},
        {"in_review", "in_review,in_progress"},
        {"landing", "in_progress,in_review"},
        {"done", "done"},
        {"cancelled", "cancelled,done"},
        {"failed", "failed,blocked"},
        {"on_hold", "on_hold,deferred,blocked"},
        {"deferred", "deferred,on_hold,blocked"},
    };
    for (size_t i = 0; i < sizeof choices / sizeof *choices; i++)
        if (st_str_equal(state, st_str_of(choices[i][0])))
            return choices[i][1];
    return "blocked,on_hold";
}

bool st_queue_section_fits(struct st_str task_state, const char *section_state)
{
    struct st_str choices = st_str_of(sections_for(task_state));
    return st_str_equal(st_take_until(&choices, ','), st_str_of(section_state));
}

/* A title such as "# TODO" names a state too. It counts only if no section within it does. */
static void note_sections(struct file_writing *w)
{
    const struct st_queue_file *f = w->f;
    for (size_t i = 1; i < f->section_count; i++) {
        const struct st_file_section *section = &f->sections[i];
        if (!section->names_state)
            continue;
        size_t *first = st_map_at(&w->seen, FIRST_SECTION, st_str_of(section->state));
        if (*first == 0 || (*first == section->outer && f->sections[*first].last_task == 0))
            *first = i;
        first = st_map_at(&w->seen, SECTIONS_WITHIN + section->outer, st_str_of(section->state));
        if (*first == 0)
            *first = i;
    }
}

static size_t find_usual_section(const struct file_writing *w)
{
    const struct st_queue_file *f = w->f;
    size_t open = st_map_get(&w->seen, FIRST_SECTION, ST_STR("open"));
    if (open != 0)
        return open;
    for (size_t i = f->section_count; i > 0; i--)
        if (f->sections[i - 1].state == NULL && f->sections[i - 1].last_task != 0)
            return i - 1;
    bool has_title = f->section_count > 1 && f->sections[1].state == NULL;
    return has_title ? 1 : 0;
}

/* The section for a task in this state, if possible beside the section `near`. 0: there is none. */
static size_t find_section(const struct file_writing *w, struct st_str state, size_t near)
{
    size_t within = SECTIONS_WITHIN + w->f->sections[near].outer;
    for (struct st_str choices = st_str_of(sections_for(state)); choices.n > 0;) {
        struct st_str choice = st_take_until(&choices, ',');
        size_t section = near != 0 ? st_map_get(&w->seen, within, choice) : 0;
        if (section == 0)
            section = st_map_get(&w->seen, FIRST_SECTION, choice);
        if (section != 0)
            return section;
    }
    return 0;
}

static size_t target_of(const struct file_writing *w, const struct st_file_task *task,
                        struct st_str state)
{
    const char *here = w->f->sections[task->section].state;
    bool is_open = st_task_state_of(state) == ST_TASK_OPEN;
    size_t outer = task->listed->parent;
    if (outer != 0 && w->tasks[outer - 1].is_unfinished)
        return w->tasks[outer - 1].target;
    if (here == NULL && is_open && !task->stray)
        return STAYS; /* a heading such as "Backend" is the owner's order */

    size_t section = find_section(w, state, task->section);
    if (section != 0) {
        bool fits = st_str_equal(st_str_of(here), st_str_of(w->f->sections[section].state));
        return fits ? STAYS : section;
    }
    bool among_finished = st_task_finished(st_task_state_of(st_str_of(here)));
    bool misplaced = here != NULL && (is_open || among_finished);
    return misplaced && !st_task_finished(st_task_state_of(state)) ? w->usual_section : STAYS;
}

/* --- the tasks -------------------------------------------------------------------------------- */

static struct placed_task *add_placed(struct file_writing *w)
{
    if (!st_view_allocated(&w->call, st_grow(&w->tasks, &w->cap, w->count + 1, sizeof *w->tasks)))
        return NULL;
    w->tasks[w->count] = (struct placed_task){.target = STAYS};
    return &w->tasks[w->count++];
}

static void send(struct file_writing *w, struct placed_task *task, size_t target)
{
    task->target = target;
    if (target == STAYS)
        return;
    struct arrivals *arrivals = &w->arrivals[target];
    size_t number = (size_t)(task - w->tasks) + 1;
    if (arrivals->last != 0)
        w->tasks[arrivals->last - 1].next = number;
    else
        arrivals->first = number;
    arrivals->last = number;
}

bool st_queue_file_add_task(struct st_view_call *c, struct st_str number, struct st_rendering *out,
                            struct st_queue_task *task)
{
    size_t dot_count = out->dot_count;
    bool exists = st_queue_task_read(c, st_queue_entity(c, number), out, task);
    if (!exists || (task->unlisted && task->summary.state == ST_TASK_CANCELLED)) {
        out->dot_count = dot_count;
        return false;
    }

    struct st_task_line *line = &task->line;
    if (st_str_equal(line->key, line->seq) || st_str_equal(line->key, st_word_label(line->title)))
        line->key = ST_STR(""); /* the line says it already */
    st_task_line_add(&out->text, line);
    st_rendering_end_line(out);
    return true;
}

/* Renders a task's line, and returns its state. "": there is no such task. */
static struct st_str render_line(struct file_writing *w, struct st_str number,
                                 struct placed_task *out)
{
    struct st_view_call *c = &w->call;
    struct st_queue_task task;
    if (!st_queue_file_add_task(c, number, w->out, &task)) {
        out->is_removed = task.unlisted;
        return ST_STR("");
    }

    const struct st_task_line *line = &task.line;
    if (st_view_allocated(c, !w->out->failed))
        out->line = st_view_keep(c, st_rendering_line(w->out, w->out->line_count - 1));
    *st_map_at(&w->seen, SHOWN, line->seq) = true;

    out->is_unfinished = !task.finished;
    bool is_claimed = line->claimed.n > 0 && line->state.n == 0;
    return is_claimed ? ST_STR("in_progress") : st_queue_word_of(line, NULL);
}

static size_t indentation(struct st_str line)
{
    size_t size = 0;
    while (size < line.n && (line.p[size] == ' ' || line.p[size] == '\t'))
        size++;
    return size;
}

/* A task stays nested only in a task that goes the same way. */
static size_t outdent_of(const struct file_writing *w, size_t i)
{
    const struct st_file_task *task = &w->f->tasks[i];
    size_t own = indentation(w->f->lines[task->line].text);
    size_t outer = task->listed->parent;
    if (outer == 0)
        return w->tasks[i].target == STAYS ? 0 : own;
    bool together = w->f->tasks[outer - 1].fate != ST_FATE_DOUBLE &&
                    w->tasks[outer - 1].target == w->tasks[i].target;
    return together ? w->tasks[outer - 1].outdent : own;
}

/* If two replicas adopt one file, its tasks are twins. Only the lead has their state, so the line
 * becomes the lead's. */
static void follow_lead(struct file_writing *w, struct st_file_task *task)
{
    struct st_view_call *c = &w->call;
    struct st_task t;
    enum st_code code = st_task_read(c->src->kv, st_queue_entity(c, task->number), &c->text, &t);
    if (code == ST_OK && st_task_folded(&t) && !t.twin.worked)
        task->number = st_md_join(&w->f->plan.md, st_text_from(t.twin.lead, 1), "", ST_STR(""));
    if (st_map_get(&w->seen, SHOWN, task->number))
        task->fate = ST_FATE_DOUBLE;
}

static void place_own_tasks(struct file_writing *w)
{
    for (size_t i = 0; i < w->f->task_count; i++) {
        struct st_file_task *task = &w->f->tasks[i];
        struct placed_task *placed = add_placed(w);
        if (placed == NULL)
            return;
        if (task->fate == ST_FATE_KNOWN)
            follow_lead(w, task);
        if (task->fate == ST_FATE_KNOWN) {
            struct st_str state = render_line(w, task->number, placed);
            if (state.n > 0)
                send(w, placed, target_of(w, task, state));
        }
        placed->outdent = outdent_of(w, i);
    }
    for (size_t i = 0; i < w->f->line_count; i++)
        if (w->f->lines[i].task != 0)
            w->tasks[w->f->lines[i].task - 1].last_line = i;
}

/* A task's line may stand in a comment or in code. If that has no end, it would hide each further
 * line that is added for the task. */
static void note_hidden_lines(struct file_writing *w)
{
    for (size_t i = 0; i < w->f->line_count; i++) {
        const struct st_md_line *line = w->f->lines[i].read;
        struct st_str number;
        bool hides = line != NULL && (line->kind == ST_MD_CODE || line->kind == ST_MD_COMMENT);
        if (hides && st_task_line_seq(line->source, &number))
            *st_map_at(&w->seen, HIDDEN, number) = i + 1;
    }
}

static bool is_hidden(const struct file_writing *w, const struct st_task_line *task)
{
    size_t line = st_map_get(&w->seen, HIDDEN, task->seq);
    if (line == 0)
        return false;
    struct st_str text = w->f->lines[line - 1].text;
    return memmem(text.p, text.n, task->title.p, task->title.n) != NULL;
}

static void place_missing_tasks(struct file_writing *w)
{
    ST_AUTO(st_rendering_release) struct st_rendering queue = {.text = st_buf_new()};
    st_view_check(&w->call, st_queue_render_others(w->call.src, &w->seen, &queue));
    note_hidden_lines(w);

    for (struct st_str rest = st_buf_str(&queue.text), line; st_line_next(&rest, &line);) {
        struct st_str number;
        struct st_task_line task;
        if (!st_task_line_seq(line, &number))
            continue;
        if (!st_task_line_parse(line, &w->call.before, &task) || is_hidden(w, &task))
            continue;
        struct placed_task *placed = add_placed(w);
        if (placed == NULL)
            return;
        size_t section = find_section(w, render_line(w, number, placed), 0);
        send(w, placed, section != 0 ? section : w->usual_section);
    }
}

/* --- the text --------------------------------------------------------------------------------- */

static void end_line(struct file_writing *w, bool blank, bool of_task)
{
    st_buf_add_char(&w->text, '\n');
    w->after_blank = blank;
    w->after_task = of_task && !blank;
    w->left_gap = false;
}

static void add_blank(struct file_writing *w)
{
    if (!w->after_blank)
        end_line(w, true, false);
}

static struct st_str outdented(struct st_str line, size_t outdent)
{
    size_t own = indentation(line);
    return st_text_from(line, outdent < own ? outdent : own);
}

/* The level of a task's heading; 0 if it is no heading. */
static uint32_t level_of(const struct file_writing *w, size_t i)
{
    if (i >= w->f->task_count)
        return 0;
    const struct st_md_line *line = w->f->lines[w->f->tasks[i].line].read;
    return line->kind == ST_MD_HEADING ? line->level : 0;
}

/* A heading must be deeper than its section's, and an item behind a heading would be its part. */
static uint32_t level_in(const struct file_writing *w, size_t i, size_t target)
{
    const struct st_file_section *section = &w->f->sections[target];
    size_t last = section->last_task;
    while (last != 0 && w->f->tasks[last - 1].listed->parent != 0)
        last = w->f->tasks[last - 1].listed->parent;
    uint32_t level = last != 0 ? level_of(w, last - 1) : 0;
    if (level == 0)
        level = level_of(w, i);
    return level == 0 || level > section->level ? level : section->level + 1;
}

/* Appends what stands before the box: the item's own bullet, if it has one. */
static void add_bullet(struct file_writing *w, size_t i)
{
    const struct st_md_line *line = NULL;
    if (i < w->f->task_count)
        line = w->f->lines[w->f->tasks[i].line].read;
    if (line == NULL || line->kind != ST_MD_ITEM) {
        st_buf_add_text(&w->text, "- ");
        return;
    }
    struct st_str bullet = {line->source.p, (size_t)(line->text.p - line->source.p)};
    bullet = outdented(bullet, w->tasks[i].outdent);
    st_buf_add_str(&w->text, bullet);
    if (bullet.n > 0 && bullet.p[bullet.n - 1] != ' ' && bullet.p[bullet.n - 1] != '\t')
        st_buf_add_char(&w->text, ' ');
}

/* The line has no room for comments, or for the other cells of a row. They go below it. */
static void add_rest_of_line(struct file_writing *w, size_t i, size_t indent)
{
    const struct st_file_task *task = &w->f->tasks[i];
    struct st_str rest = task->listed->fields[ST_FIELD_TITLE], part, content;
    while (st_md_take_comment(&rest, &part, &content))
        st_buf_printf(&w->text, "\n%*s%.*s", (int)indent, "", (int)part.n, part.p);

    if (w->f->lines[task->line].read->kind != ST_MD_ROW)
        return;
    for (rest = st_buf_str(&task->listed->notes); st_line_next(&rest, &part);)
        st_buf_printf(&w->text, "\n%*s- %.*s", (int)indent, "", (int)part.n, part.p);
}

static void add_task_line(struct file_writing *w, size_t i, uint32_t level)
{
    struct placed_task *task = &w->tasks[i];
    size_t start = w->text.n;
    if (level > 0)
        st_buf_printf(&w->text, "%.*s ", (int)level, "######");
    else
        add_bullet(w, i);
    size_t indent = level > 0 ? 0 : w->text.n - start;

    st_buf_add_str(&w->text, st_text_from(task->line, strlen("- ")));
    if (i < w->f->task_count)
        add_rest_of_line(w, i, indent);
    end_line(w, false, true);
    task->begins_notes = level == 0;
}

/* Only a status has tied this line to its numbered entry, and that goes into the box. */
static void add_missing_indentation(struct file_writing *w, const struct st_file_line *line)
{
    struct placed_task *task = &w->tasks[line->task - 1];
    const struct st_md_line *entry = w->f->lines[w->f->tasks[line->task - 1].line].read;
    size_t needed = (size_t)(entry->text.p - entry->source.p);
    if (indentation(line->text) + task->indent < needed)
        task->indent = needed - indentation(line->text);
    st_buf_printf(&w->text, "%*s", (int)task->indent, "");
}

/* If a field stood between a title and a paragraph, the paragraph must not join the title now. */
static void add_note(struct file_writing *w, const struct st_file_line *line)
{
    struct placed_task *task = &w->tasks[line->task - 1];
    bool gets_indented = line->read != NULL && line->read->lacks_indentation;
    bool is_paragraph = line->read != NULL && (line->read->kind == ST_MD_MORE ||
                                               (gets_indented && line->read->kind == ST_MD_TEXT));
    struct st_str value;
    if (task->begins_notes && is_paragraph && st_field_first(line->read, &value) == ST_FIELD_NONE)
        add_blank(w);
    task->begins_notes = false;

    if (gets_indented)
        add_missing_indentation(w, line);
    st_buf_add_str(&w->text, outdented(line->text, task->outdent));
    end_line(w, line->read == NULL, true);
}

static void add_arrivals(struct file_writing *w, size_t section)
{
    for (size_t next = w->arrivals[section].first; next != 0; next = w->tasks[next - 1].next) {
        size_t i = next - 1;
        uint32_t level = level_in(w, i, section);
        if (level > 0 || !w->after_task)
            add_blank(w);
        add_task_line(w, i, level);
        if (i >= w->f->task_count)
            continue;

        for (size_t at = w->f->tasks[i].line; at <= w->tasks[i].last_line; at++)
            if (w->f->lines[at].task == next && w->f->lines[at].part == ST_PART_NOTE)
                add_note(w, &w->f->lines[at]);
    }
}

/* A table whose rows all become items needs its head no more. */
static bool is_spent_head(const struct file_writing *w, size_t at)
{
    const struct st_file_line *lines = w->f->lines;
    if (at > 0 && lines[at].read != NULL && lines[at].read->kind == ST_MD_RULE)
        at--;
    if (lines[at].read == NULL || lines[at].read->kind != ST_MD_HEAD)
        return false;

    size_t row = at + 2;
    for (; row < w->f->line_count && lines[row].read != NULL; row++) {
        if (lines[row].read->kind != ST_MD_ROW)
            break;
        if (lines[row].part != ST_PART_TASK || w->tasks[lines[row].task - 1].line.n == 0)
            return false;
    }
    return row > at + 2;
}

static void add_as_it_is(struct file_writing *w, const struct st_file_line *line)
{
    bool blank = st_line_trim(line->text).n == 0;
    if (blank && w->after_blank && w->left_gap)
        return;
    st_buf_add_str(&w->text, line->text);
    end_line(w, blank, line->task != 0);
}

static void add_line(struct file_writing *w, size_t at)
{
    const struct st_file_line *line = &w->f->lines[at];
    if (line->task == 0) {
        if (is_spent_head(w, at))
            w->left_gap = true;
        else
            add_as_it_is(w, line);
        return;
    }

    const struct placed_task *task = &w->tasks[line->task - 1];
    bool is_double = w->f->tasks[line->task - 1].fate == ST_FATE_DOUBLE;
    bool is_left_out = is_double ? line->part != ST_PART_NOTE : task->is_removed;
    if (task->line.n == 0 && !is_left_out)
        add_as_it_is(w, line);
    else if (is_left_out || task->target != STAYS || line->part == ST_PART_TAKEN)
        w->left_gap = true;
    else if (line->part == ST_PART_TASK)
        add_task_line(w, line->task - 1, level_of(w, line->task - 1));
    else
        add_note(w, line);
}

/* The line before which the marker goes: behind front matter or a title, unless there is one. */
static size_t marker_place(const struct st_queue_file *f)
{
    for (size_t i = 0; i < f->line_count; i++)
        if (f->lines[i].part == ST_PART_MARKER)
            return i;
    if (f->line_count == 0 || f->lines[0].part != ST_PART_PROSE)
        return 0;
    if (st_text_starts(f->lines[0].text, "# "))
        return 1;

    for (size_t i = 1; i < f->line_count && st_str_equal(f->lines[0].text, ST_STR("---")); i++)
        if (st_str_equal(f->lines[i].text, ST_STR("---")))
            return i + 1;
    return 0;
}

static void write_text(struct file_writing *w, uint64_t version)
{
    const struct st_queue_file *f = w->f;
    size_t marker_at = marker_place(f);
    for (size_t i = 0; i < f->section_count; i++)
        if (w->arrivals[i].first != 0)
            w->section_at[f->sections[i].insert_at] = i + 1;

    w->after_blank = true;
    for (size_t at = 0; at <= f->line_count; at++) {
        if (at == marker_at) {
            st_queue_marker_add(&w->text, "", version);
            w->after_blank = w->after_task = false;
        }
        if (w->section_at[at] != 0)
            add_arrivals(w, w->section_at[at] - 1);
        if (at < f->line_count && f->lines[at].part != ST_PART_MARKER)
            add_line(w, at);
    }
}

enum st_code st_queue_file_write(const struct st_view_source *src, struct st_queue_file *f,
                                 uint64_t version, bool all, struct st_rendering *out,
                                 struct st_str *text)
{
    struct file_writing w = {.call = st_view_call_begin(src, NULL), .f = f, .out = out};
    w.text = st_buf_new();
    w.arrivals = calloc(f->section_count + 1, sizeof *w.arrivals);
    w.section_at = calloc(f->line_count + 1, sizeof *w.section_at);
    st_rendering_release(out);
    st_rendering_init(out);

    if (st_view_allocated(&w.call, w.arrivals != NULL && w.section_at != NULL)) {
        note_sections(&w);
        w.usual_section = find_usual_section(&w);
        place_own_tasks(&w);
    }
    if (w.call.code == ST_OK && all)
        place_missing_tasks(&w);
    if (w.call.code == ST_OK)
        write_text(&w, version);

    st_rendering_add_line(out, ST_STR(""));
    size_t start = out->text.n;
    for (struct st_str rest = st_buf_str(&w.text), line; st_line_next(&rest, &line);)
        st_rendering_add_line(out, line);
    *text = st_text_from(st_buf_str(&out->text), start);

    st_view_allocated(&w.call, st_map_release(&w.seen) && !w.text.failed && !out->failed);
    st_buf_release(&w.text);
    free(w.tasks);
    free(w.arrivals);
    free(w.section_at);
    return st_view_call_end(&w.call);
}
