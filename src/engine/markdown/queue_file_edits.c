/*
 * queue_file_edits.c - compares an adopted queue with the version that its author edited. See
 * queue_file.h.
 *
 * The tasks of the file are listed as a block, one line each, and the code of the queue view pairs
 * those lines with the shown ones. What a line cannot say is added afterwards: a changed field below
 * the task, and a move to another section.
 */
#include "engine/causal/task.h"
#include "engine/markdown/queue_file.h"

enum scope { OLD_TEXT, OLD_NESTED, OLD_COPY, OLD_HEADING, HEADING, CHOSEN };

struct file_comparison {
    struct st_queue_file *f;
    struct st_queue_version *base;
    struct st_md *md;
    struct st_map seen; /* by scope */
    size_t ignored;     /* changes of a state that a text without a marker may not make */
};

static bool is_unchanged(const struct st_queue_file *f, const struct st_file_task *task,
                         const struct st_queue_file *base, const struct st_file_task *shown)
{
    return st_str_equal(f->lines[task->line].read->text, base->lines[shown->line].read->text);
}

static bool titles_begin_alike(const struct st_file_task *a, const struct st_file_task *b)
{
    const char *one = a->planned->item.title, *other = b->planned->item.title;
    if (one == NULL || other == NULL)
        return false;
    return st_text_starts(st_str_of(one), other) || st_text_starts(st_str_of(other), one);
}

/* A number alone proves nothing: another plan may have taken the file's place. */
bool st_queue_file_resembles(const struct st_queue_file *f, const struct st_queue_version *v)
{
    struct st_map titles = {0};
    for (size_t i = 0; i < v->file.task_count; i++)
        *st_map_at(&titles, 0, st_str_of(v->file.tasks[i].planned->item.title)) = true;

    size_t alike = 0;
    for (size_t i = 0; i < f->task_count; i++) {
        const struct st_file_task *task = &f->tasks[i];
        const struct st_file_task *shown = st_queue_version_task(v, task->seq);
        if (shown != NULL)
            alike += titles_begin_alike(task, shown);
        else
            alike += st_map_get(&titles, 0, st_str_of(task->planned->item.title));
    }
    return st_map_release(&titles) && alike > 0 && 2 * alike >= v->shown.line_count;
}

static bool is_finished(struct st_str state)
{
    return st_task_finished(st_task_state_of(state));
}

/* --- sections --------------------------------------------------------------------------------- */

enum { WITHOUT_TASKS = 1, WITH_TASKS };

static void note_headings(struct file_comparison *c)
{
    for (size_t i = 0; i < c->f->section_count; i++)
        *st_map_at(&c->seen, HEADING, c->f->sections[i].words) = true;

    for (size_t i = 0; i < c->base->file.section_count; i++) {
        const struct st_file_section *section = &c->base->file.sections[i];
        size_t *use = st_map_at(&c->seen, OLD_HEADING, section->words);
        if (*use != WITH_TASKS)
            *use = section->last_task != 0 ? WITH_TASKS : WITHOUT_TASKS;
    }
}

/* The state of the section to which the author moved the task; NULL if there is none. If a heading
 * is deleted, its tasks come to stand below another one, but nobody has moved them. */
static const char *state_moved_to(const struct file_comparison *c, const struct st_file_task *task,
                                  const struct st_file_task *shown)
{
    const struct st_file_section *from = &c->base->file.sections[shown->section];
    const char *state = c->f->sections[task->section].state;
    bool heading_gone = !st_map_get(&c->seen, HEADING, from->words);

    /* A subtask stands with its task, so that section may say nothing about it. */
    struct st_str was = st_str_of(shown->planned->item.state);
    bool has_own_state =
        st_task_state_of(was) != ST_TASK_OPEN && !st_queue_section_fits(was, from->state);
    bool is_carried = task->listed->parent != 0 && has_own_state;
    if (heading_gone || is_carried || st_str_equal(st_str_of(state), st_str_of(from->state)))
        return NULL;
    return state;
}

/* --- several lines with one number ------------------------------------------------------------ */

static bool has_same_title(const struct file_comparison *c, const struct st_file_task *a,
                           const struct st_file_task *b)
{
    return st_md_same(c->md, st_str_of(a->planned->item.title), st_str_of(b->planned->item.title));
}

/* An author may copy a line to another section, or type a new task with a number that is taken. A
 * merge leaves an older line beside the newer one, so a second line never reopens a task. */
static int rank(const struct file_comparison *c, const struct st_file_task *task,
                const struct st_file_task *shown)
{
    if (st_map_get(&c->seen, OLD_COPY, c->f->lines[task->line].text))
        return -1;
    if (!has_same_title(c, task, shown))
        return 0;
    bool unchanged =
        is_unchanged(c->f, task, &c->base->file, shown) && state_moved_to(c, task, shown) == NULL;
    if (is_finished(st_str_of(shown->planned->item.state)))
        return unchanged ? 2 : 1;
    return unchanged ? 1 : 2;
}

static void choose_lines(struct file_comparison *c)
{
    const struct st_queue_file *base = &c->base->file;
    for (size_t i = 0; i < base->task_count; i++)
        if (base->tasks[i].fate != ST_FATE_KNOWN)
            *st_map_at(&c->seen, OLD_COPY, base->lines[base->tasks[i].line].text) = true;

    for (size_t i = 0; i < c->f->task_count; i++) {
        const struct st_file_task *task = &c->f->tasks[i];
        const struct st_file_task *shown = st_queue_version_task(c->base, task->seq);
        if (shown == NULL)
            continue;
        size_t *chosen = st_map_at(&c->seen, CHOSEN, task->seq);
        if (*chosen == 0 || rank(c, task, shown) > rank(c, &c->f->tasks[*chosen - 1], shown))
            *chosen = i + 1;
    }
}

/* The author of a text without a marker may never have seen the task with this number. If its open line
 * renamed a task that has begun or ended, that work would count for the line. */
static bool is_other_work(const struct file_comparison *c, const struct st_file_task *task)
{
    const struct st_file_task *shown = st_queue_version_task(c->base, task->seq);
    if (c->f->marker_count > 0 || shown == NULL || task->planned->item.key == NULL)
        return false;

    bool is_open = st_task_state_of(st_str_of(task->planned->item.state)) == ST_TASK_OPEN;
    bool was_open = st_task_state_of(st_str_of(shown->planned->item.state)) == ST_TASK_OPEN;
    return is_open && !was_open && !titles_begin_alike(task, shown) &&
           !has_same_title(c, task, shown);
}

/* False if the line is not the task of its number. Then this sets the task's fate. */
static bool is_chosen(struct file_comparison *c, size_t i)
{
    struct st_file_task *task = &c->f->tasks[i];
    if (is_other_work(c, task)) {
        task->fate = ST_FATE_NEW;
        return false;
    }

    size_t chosen = st_map_get(&c->seen, CHOSEN, task->seq);
    if (chosen == 0 || chosen == i + 1)
        return true;

    /* An author who has copied a line may delete either one next, so both stay. */
    if (has_same_title(c, task, &c->f->tasks[chosen - 1]))
        task->fate = c->f->is_typed ? ST_FATE_TEXT : ST_FATE_DOUBLE;
    else if (task->planned->item.key != NULL)
        task->fate = ST_FATE_NEW;
    return false;
}

/* --- the block -------------------------------------------------------------------------------- */

/* The file keeps comments as notes, so they are no part of an edit. */
static void add_without_comments(struct st_buf *out, struct st_str text)
{
    struct st_str rest = text, comment, content;
    while (st_md_take_comment(&rest, &comment, &content)) {
        st_buf_add(out, text.p, (size_t)(comment.p - text.p));
        text = rest;
    }
    st_buf_add_str(out, text);
}

/* Line i + 1 of the block is task i. A line that says what it said before is given as it was
 * rendered, because Markdown trims some characters off a heading. */
static void list_as_block(struct file_comparison *c, struct st_buf *block)
{
    struct st_map rendered = {0};
    const struct st_rendering *shown = &c->base->shown;
    for (size_t i = 0; i < shown->line_count; i++) {
        struct st_str number;
        if (st_task_line_seq(st_rendering_line(shown, i), &number))
            *st_map_at(&rendered, 0, number) = i + 1;
    }

    for (size_t i = 0; i < c->f->task_count; i++) {
        const struct st_file_task *task = &c->f->tasks[i];
        const struct st_file_task *before = st_queue_version_task(c->base, task->seq);
        size_t line = st_map_get(&rendered, 0, task->seq);
        bool is_one_line = task->listed->title_end == task->listed->first + 1;
        if (!is_chosen(c, i)) {
            /* Its line stays empty. */
        } else if (line != 0 && is_one_line && is_unchanged(c->f, task, &c->base->file, before)) {
            st_buf_add_str(block, st_rendering_line(shown, line - 1));
        } else {
            const char *state = st_queue_file_box(c->f, task);
            struct st_task_line box = {0};
            st_task_line_set_state(&box, st_str_of(state != NULL ? state : "open"));
            st_buf_printf(block, "- [%c] ", box.box);
            add_without_comments(block, task->listed->fields[ST_FIELD_TITLE]);
        }
        st_buf_add_char(block, '\n');
    }
    block->failed |= !st_map_release(&rendered);
}

static bool was_text(const struct st_queue_file *base, const struct st_file_line *line)
{
    if (line->part != ST_PART_TASK)
        return true;
    const struct st_file_task *task = &base->tasks[line->task - 1];
    return line->read->kind == ST_MD_ITEM && task->seq.n == 0 &&
           st_queue_file_box(base, task) == NULL;
}

/* Lists what may mention a missing task. Also notes what was no task in the base. */
static void list_other_text(struct file_comparison *c, struct st_buf *outside)
{
    const struct st_queue_file *base = &c->base->file;
    for (size_t i = 0; i < base->line_count; i++) {
        const struct st_file_line *line = &base->lines[i];
        if (!was_text(base, line))
            continue;

        *st_map_at(&c->seen, OLD_TEXT, st_line_trim(line->text)) = true;
        if (line->read != NULL && line->read->depth > 1)
            *st_map_at(&c->seen, OLD_NESTED, st_line_trim(line->text)) = true;
    }

    for (size_t i = 0; i < c->f->line_count; i++) {
        const struct st_file_line *line = &c->f->lines[i];
        bool is_text = line->part == ST_PART_PROSE || line->part == ST_PART_NOTE;
        if (is_text && !st_map_get(&c->seen, OLD_TEXT, st_line_trim(line->text)))
            st_buf_add_str(outside, line->text);
        st_buf_add_char(outside, '\n');
    }
}

/* --- what the block does not say -------------------------------------------------------------- */

static void set_state(struct st_task_line *line, struct st_str state)
{
    line->state = ST_STR("");
    st_task_line_set_state(line, state);
    if (line->box == ST_BOX_BUSY)
        line->state = state; /* a mere box would keep the word that holds the task */
}

/* A remark in the title or in the notes stays in the file. So it counts only when it changes. */
static struct st_listed changed_fields(const struct st_listed *now, const struct st_listed *before)
{
    struct st_listed changed = {0};
    for (enum st_task_field field = ST_FIELD_STATUS; field < ST_FIELD_COUNT; field++)
        if (!st_str_equal(now->fields[field], before->fields[field]))
            changed.fields[field] = now->fields[field];
    return changed;
}

/* What a tag calls the task that a field of `task` names. "": it is a new line, which has no such name yet. */
static struct st_str name_in_tag(struct file_comparison *c, const struct st_file_task *task,
                                 struct st_str name)
{
    struct st_plan *plan = &c->f->plan;
    struct st_plan_entry entry = st_plan_entry(plan, (size_t)(task - c->f->tasks), name);
    if (entry.task != NULL)
        return c->f->tasks[entry.task - plan->tasks].number;
    return entry.unclear.n > 0 ? entry.unclear : name;
}

static void apply_depends(struct file_comparison *c, struct st_file_task *task, struct st_str field,
                          struct st_task_line *line)
{
    struct st_buf depends = st_buf_new();
    st_buf_add_str(&depends, line->depends);
    for (struct st_str names = st_word_names(c->md, field), name;
         st_task_line_next(&names, &name);) {
        name = name_in_tag(c, task, name);
        task->awaits_new_entry |= name.n == 0;
        if (name.n > 0)
            st_buf_printf(&depends, ",%.*s", (int)name.n, name.p);
    }
    line->depends = st_md_keep(c->md, &depends);
}

/* Whether the task's field or remark has a name for the dependency that its tag calls `id`. */
static bool is_remarked(struct file_comparison *c, const struct st_listed *task, struct st_str id)
{
    const struct st_file_task *other = st_queue_version_task(c->base, id);
    struct st_str title = other != NULL ? st_str_of(other->planned->item.title) : id;
    struct st_str names = st_word_names(c->md, task->fields[ST_FIELD_DEPENDS]);
    return st_queue_lists(names, id) || st_queue_lists(names, title) ||
           st_queue_lists(names, st_word_label(title));
}

/* Strata has made a tag of a remark such as "(needs: a key)", so the two end together. */
static void end_remarked_depends(struct file_comparison *c, const struct st_listed *now,
                                 const struct st_listed *before, struct st_task_line *line)
{
    bool is_same = st_str_equal(now->fields[ST_FIELD_DEPENDS], before->fields[ST_FIELD_DEPENDS]);
    bool may_be_of_heading = before->shared_depends != NULL;
    if (is_same || may_be_of_heading || c->f->marker_count == 0)
        return;

    struct st_buf depends = st_buf_new();
    for (struct st_str rest = line->depends, id; st_task_line_next(&rest, &id);)
        if (!is_remarked(c, before, id) || is_remarked(c, now, id))
            st_buf_printf(&depends, "%s%.*s", depends.n > 0 ? "," : "", (int)id.n, id.p);
    line->depends = st_md_keep(c->md, &depends);
}

static void apply_fields(struct file_comparison *c, struct st_file_task *task,
                         const struct st_listed *changed, struct st_task_line *line)
{
    struct st_task_line filled = *line;
    st_listed_fill(c->md, changed, &filled);
    line->agent = filled.agent;
    line->parent = filled.parent;
    line->priority = filled.priority;
    if (changed->fields[ST_FIELD_DEPENDS].n > 0)
        apply_depends(c, task, changed->fields[ST_FIELD_DEPENDS], line);
    if (changed->fields[ST_FIELD_PARENT].n > 0) {
        /* A name that fits no task is reported. */
        struct st_str parent = name_in_tag(c, task, filled.parent);
        line->parent = parent.n > 0 ? parent : ST_STR("a new entry");
    }
}

/* A changed box says most, then a changed status, then a move, and then a new "Blocked: ...". */
static void apply_state(struct file_comparison *c, const struct st_file_task *task,
                        struct st_str status, const struct st_task_line *before,
                        struct st_task_line *line)
{
    const struct st_file_task *shown = st_queue_version_task(c->base, task->number);
    const char *moved_to = state_moved_to(c, task, shown);
    struct st_str was = st_queue_word_of(before, NULL);
    bool box_changed = line->box != before->box || !st_str_equal(line->state, before->state);
    bool gets_blocked = st_word_in(task->listed->doubt, "blocked") && shown->listed->doubt.n == 0;
    if (!box_changed && status.n > 0)
        set_state(line, st_word_state(c->md, status));
    else if (!box_changed && moved_to != NULL && !st_queue_section_fits(was, moved_to))
        set_state(line, st_str_of(moved_to));
    else if (!box_changed && line->box == ST_BOX_OPEN && gets_blocked)
        set_state(line, ST_STR("held"));

    struct st_str is = st_queue_word_of(line, before);
    bool reopens = is_finished(was) && !is_finished(is);
    bool ends_hold = !st_str_equal(was, is) && st_task_state_of(is) == ST_TASK_OPEN;
    if ((reopens || ends_hold) && c->f->marker_count == 0) {
        /* A line without a box may give its state in a field. If that agrees, nothing is lost. */
        struct st_str said = st_str_of(task->planned->item.state);
        c->ignored += st_task_state_of(said) != st_task_state_of(was);
        line->box = before->box;
        line->state = before->state;
    }
}

static void complete_edit(struct file_comparison *c, struct st_edit *edit, struct st_md *store)
{
    ST_AUTO(st_buf_release) struct st_buf before_text = st_buf_new();
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    struct st_file_task *task = &c->f->tasks[edit->number - 1];
    struct st_task_line before, line;
    task->fate = ST_FATE_KNOWN;
    if (!st_task_line_parse(edit->before, &before_text, &before) ||
        !st_task_line_parse(edit->after, &text, &line))
        return;

    /* An author who writes a line without its box leaves the state as it was. */
    if (st_queue_file_box(c->f, task) == NULL) {
        line.box = before.box;
        line.state = line.state.n > 0 || task->seq.n > 0 ? line.state : before.state;
    }

    const struct st_listed *shown = st_queue_version_task(c->base, task->number)->listed;
    struct st_listed changed = changed_fields(task->listed, shown);
    end_remarked_depends(c, task->listed, shown, &line);
    apply_fields(c, task, &changed, &line);
    apply_state(c, task, changed.fields[ST_FIELD_STATUS], &before, &line);

    struct st_buf after = st_buf_new();
    st_task_line_add(&after, &line);
    edit->after = st_md_keep(store, &after);
    edit->kind = st_str_equal(edit->before, edit->after) ? ST_EDIT_KEPT : ST_EDIT_CHANGED;
}

/* When a task's line is deleted, the items of its notes may look like tasks. They stay text. But
 * a numbered line of the file becomes a task when it gets a status. */
static void mark_new(struct file_comparison *c, struct st_file_task *task)
{
    struct st_str text = st_line_trim(c->f->lines[task->line].text);
    bool is_bare = task->seq.n == 0 && st_queue_file_box(c->f, task) == NULL;
    enum scope old = c->f->lines[task->line].read->is_entry ? OLD_NESTED : OLD_TEXT;
    if (task->planned->item.key == NULL || (is_bare && st_map_get(&c->seen, old, text)))
        return;
    task->fate = ST_FATE_NEW;
    struct st_str heading = c->f->sections[task->section].words;
    task->stray = st_map_get(&c->seen, OLD_HEADING, heading) == WITHOUT_TASKS;
}

static void mark_missing(struct st_queue_version *base, struct st_str line)
{
    struct st_str number = ST_STR("");
    st_task_line_seq(line, &number);
    const struct st_file_task *task = st_queue_version_task(base, number);
    base->file.lines[task->line].is_missing = true;
    for (size_t i = task->section; i != 0; i = base->file.sections[i].outer)
        base->file.lines[base->file.sections[i].line].is_missing = true;
}

/* The edits keep only what concerns the shown tasks. */
static void sort_edits(struct file_comparison *c, struct st_edits *edits)
{
    /* A field may name a later line, so all lines get their numbers first. */
    for (const struct st_edit *edit = edits->list; edit < edits->list + edits->count; edit++)
        if (edit->kind != ST_EDIT_ADDED && edit->number != 0)
            st_task_line_seq(edit->before, &c->f->tasks[edit->number - 1].number);

    size_t count = 0;
    edits->changes = 0;
    for (size_t i = 0; i < edits->count; i++) {
        struct st_edit edit = edits->list[i];
        if (edit.kind == ST_EDIT_ADDED) {
            mark_new(c, &c->f->tasks[edit.number - 1]);
            continue;
        }
        if (edit.number != 0)
            complete_edit(c, &edit, &edits->md);
        if (edit.held.n > 0)
            mark_missing(c->base, edit.before);
        edits->changes += edit.kind != ST_EDIT_KEPT;
        edits->list[count++] = edit;
    }
    edits->count = count;
    edits->unknown = c->ignored;

    for (size_t i = 0; i < edits->below_count && i < ST_EDITS_NAMED_MAX; i++)
        edits->unread[i].line = (uint32_t)c->f->tasks[edits->unread[i].line - 1].line + 1;
}

enum st_code st_queue_file_compare(struct st_queue_file *f, struct st_queue_version *base,
                                   struct st_edits *out)
{
    struct file_comparison c = {.f = f, .base = base, .md = &f->plan.md};
    struct st_buf block = st_buf_new(), outside = st_buf_new();
    note_headings(&c);
    choose_lines(&c);
    list_as_block(&c, &block);
    list_other_text(&c, &outside);
    /* An unchanged block would give no edits at all, but a line may have moved. */
    st_buf_add_text(&block, " \n");

    struct st_view_text in = {.subject = "",
                              .inside = st_md_keep(c.md, &block),
                              .outside = st_md_keep(c.md, &outside),
                              .shown = &base->shown,
                              .exact = true,
                              .unmarked = f->marker_count == 0};
    enum st_code code = st_edits_find(&st_view_queue, &in, out);
    if (code == ST_OK)
        sort_edits(&c, out);

    bool whole = st_map_release(&c.seen) && !c.md->failed && !out->md.failed;
    return whole ? code : ST_NO_MEMORY;
}

/* --- notes ------------------------------------------------------------------------------------ */

static void write_data(struct st_view_call *c, struct st_str number, struct st_str notes)
{
    struct st_op op = {.kind = notes.n > 0 ? ST_OP_SET : ST_OP_UNSET,
                       .entity = st_queue_entity(c, number),
                       .attribute = ST_STR("data"),
                       .value = notes};
    struct st_attribute now;
    if (!st_view_check(c,
                       st_attribute_read(c->src->kv, op.entity, op.attribute, &c->scratch, &now)))
        return;

    struct st_str stored = now.present ? now.items[now.shown].value : ST_STR("");
    if (!st_str_equal(stored, notes) && st_value_check(notes) == ST_OK)
        st_view_allocated(c, st_file_ops_add(c->out, ST_STR(""), &op, NULL, 0));
}

void st_queue_file_note_edits(struct st_view_call *c, struct st_queue_file *f,
                              const struct st_queue_version *base)
{
    for (size_t i = 0; i < f->task_count; i++) {
        const struct st_file_task *task = &f->tasks[i];
        const struct st_file_task *shown = st_queue_version_task(base, task->number);
        if (task->fate != ST_FATE_KNOWN || shown == NULL)
            continue;
        struct st_str notes = st_buf_str(&task->listed->notes);
        struct st_str before = st_buf_str(&shown->listed->notes);
        if (!st_str_equal(notes, before) && !st_md_same(&f->plan.md, notes, before))
            write_data(c, task->number, notes);
    }
}
