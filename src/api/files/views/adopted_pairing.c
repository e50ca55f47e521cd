/* adopted_pairing.c - see adopted_pairing.h. */
#include "api/files/views/adopted_pairing.h"

#include "api/files/list/worktree.h"

/* The scopes from BASE to THEIRS lead from an id to that side's task, from 1, or to SEVERAL_TASKS. */
enum { NUMBER_OF_KEY = SIDES, NEW_NUMBER, WRITTEN_LINE };
#define SEVERAL_TASKS SIZE_MAX
#define NO_SIDE       SIDES

struct pairing {
    struct st_view_call *call;
    const struct st_queue_file *files;
    struct st_paired_task **out;
    struct st_map seen;
};

/* One task in one text. */
struct task_form {
    const struct st_queue_file *file;
    const struct st_file_task *task; /* NULL: the text lacks it */
    struct st_paired_task *out;
    struct st_str line; /* with its key, if another text has that as a mark */
};

bool st_adopted_has_title_only(const struct st_file_task *task)
{
    return task->seq.n == 0 && task->planned->item.key != NULL && task->planned->keyed_by_title;
}

static bool has_line_key(const struct st_file_task *task)
{
    struct st_str key = st_str_of(task->planned->item.key);
    return !task->planned->keyed_by_title && st_text_starts(key, ST_QUEUE_OWN_KEY);
}

/* Returns what follows the key, if the text begins with the one that Strata has given the line. */
static struct st_str skip_line_key(struct st_str text)
{
    if (st_text_starts(text, "[key:" ST_QUEUE_OWN_KEY))
        (void)st_take_until(&text, ' ');
    return text;
}

struct st_str st_adopted_with_mark(struct st_view_call *c, const struct st_queue_file *f,
                                   const struct st_file_task *task, const char *name,
                                   struct st_str value)
{
    struct st_str line = f->lines[task->line].text;
    struct st_str source = task->listed->fields[ST_FIELD_TITLE];
    source = st_take_until(&source, '\n');
    const char *at = source.n > 0 ? memmem(line.p, line.n, source.p, source.n) : NULL;
    if (at == NULL)
        return line;

    size_t start = (size_t)(at - line.p);
    st_buf_reset(&c->text);
    st_buf_printf(&c->text, "%.*s[%s:%.*s] ", (int)start, line.p, name, (int)value.n, value.p);
    st_buf_add_str(&c->text, skip_line_key(st_text_from(line, start)));
    st_view_allocated(c, !c->text.failed);
    return st_view_keep(c, st_buf_str(&c->text));
}

/* --- which task a line shows ------------------------------------------------------------------ */

static void find_ids(struct pairing *p, int side)
{
    const struct st_queue_file *f = &p->files[side];
    const char *name = f->marker_count == 1 ? f->name : "";
    struct st_map title_counts = {0};
    for (size_t i = 0; i < f->task_count; i++) {
        const struct st_file_task *task = &f->tasks[i];
        p->out[side][i] = (struct st_paired_task){.key = ST_STR(""), .line = ST_STR("")};
        p->out[side][i].id = task->planned->item.key != NULL ? task->seq : ST_STR("");
        if (task->seq.n > 0 || task->planned->item.key == NULL)
            continue;

        struct st_str key = st_str_of(task->planned->item.key);
        if (!has_line_key(task)) {
            struct st_str title = st_str_of(task->planned->item.title);
            size_t count = ++*st_map_at(&title_counts, 0, title);
            struct st_line_key derived = st_queue_line_key(name, title, count);
            key = st_view_keep(p->call, st_str_of(derived.text));
        }

        bool can_look_up = p->call->src != NULL && (name[0] != '\0' || has_line_key(task));
        struct st_str entity = can_look_up ? st_queue_keyed(p->call, key) : ST_STR("");
        p->out[side][i].key = key;
        p->out[side][i].id = entity.n > 0 ? st_view_keep(p->call, st_text_from(entity, 1)) : key;
    }
    st_view_allocated(p->call, st_map_release(&title_counts));
}

static void index_ids(struct pairing *p, struct st_map *map)
{
    for (int side = 0; side < SIDES; side++)
        for (size_t i = 0; i < p->files[side].task_count; i++) {
            size_t *task = st_map_at(map, (size_t)side, p->out[side][i].id);
            *task = *task == 0 ? i + 1 : SEVERAL_TASKS;
        }
}

/* The state may lack the records of a side. If that side has a new number with the title of a base line that
 * it has lost, its replica has recorded that line. */
static void number_recorded_lines(struct pairing *p, int side)
{
    const struct st_queue_file *f = &p->files[side];
    const struct st_queue_file *base = &p->files[BASE];
    struct st_map map = {0};
    index_ids(p, &map);
    for (size_t i = f->task_count; i > 0; i--) {
        const struct st_file_task *task = &f->tasks[i - 1];
        bool is_numbered = task->seq.n > 0 && task->planned->item.key != NULL;
        if (is_numbered && !st_map_get(&map, BASE, task->seq))
            *st_map_at(&map, NEW_NUMBER, st_str_of(task->planned->item.title)) = i;
    }

    for (size_t i = 0; i < base->task_count; i++) {
        struct st_str id = p->out[BASE][i].id;
        if (!st_text_starts(id, ST_QUEUE_OWN_KEY) || st_map_get(&map, (size_t)side, id))
            continue;
        size_t *task = st_map_at(&map, NEW_NUMBER, st_str_of(base->tasks[i].planned->item.title));
        size_t recorded = *task;
        *task = 0;
        *st_map_at(&map, NUMBER_OF_KEY, id) = recorded;
    }

    for (int other = 0; other < SIDES; other++)
        for (size_t i = 0; i < p->files[other].task_count; i++) {
            size_t task = st_map_get(&map, NUMBER_OF_KEY, p->out[other][i].id);
            if (task != 0)
                p->out[other][i].id = f->tasks[task - 1].seq;
        }
    st_view_allocated(p->call, st_map_release(&map));
}

/* False: a text has several lines with this id. */
static bool find_forms(struct pairing *p, struct st_str id, struct task_form forms[SIDES])
{
    bool shows_key = false;
    for (int side = 0; side < SIDES; side++) {
        const struct st_queue_file *f = &p->files[side];
        size_t number = st_map_get(&p->seen, (size_t)side, id);
        forms[side] = (struct task_form){.file = f, .line = ST_STR("")};
        if (number == SEVERAL_TASKS)
            return false;
        if (number == 0)
            continue;
        const struct st_file_task *task = &f->tasks[number - 1];
        forms[side] =
            (struct task_form){f, task, &p->out[side][number - 1], f->lines[task->line].text};
        shows_key |= task->seq.n > 0 || has_line_key(task);
    }

    for (struct task_form *form = forms; shows_key && form < forms + SIDES; form++)
        if (form->task != NULL && form->task->seq.n == 0 && form->task->planned->keyed_by_title)
            form->line =
                st_adopted_with_mark(p->call, form->file, form->task, "key", form->out->key);
    return true;
}

/* --- which line counts ------------------------------------------------------------------------ */

enum progress { OPEN, BEGUN, ENDED };

static enum st_task_state state_of(const struct task_form *form)
{
    return st_task_state_of(st_str_of(form->task->planned->item.state));
}

static enum progress progress_of(const struct task_form *form)
{
    if (st_task_finished(state_of(form)))
        return ENDED;
    const char *box = st_queue_file_box(form->file, form->task);
    return box == NULL || strcmp(box, "open") == 0 ? OPEN : BEGUN;
}

/* Appends what the line says besides its box and its holder. False: it is malformed. */
static bool add_without_progress(struct st_view_call *c, const struct task_form *form,
                                 struct st_buf *out)
{
    struct st_task_line line = {0};
    if (!st_task_line_marks(form->task->listed->fields[ST_FIELD_TITLE], &c->before, &line))
        return false;
    line.box = ST_BOX_OPEN;
    line.claimed = ST_STR("");
    st_task_line_add(out, &line);
    return !out->failed;
}

static bool differ_only_in_progress(struct st_view_call *c, const struct task_form forms[SIDES])
{
    ST_AUTO(st_buf_release) struct st_buf ours = st_buf_new();
    ST_AUTO(st_buf_release) struct st_buf theirs = st_buf_new();
    return add_without_progress(c, &forms[OURS], &ours) &&
           add_without_progress(c, &forms[THEIRS], &theirs) &&
           st_str_equal(st_buf_str(&ours), st_buf_str(&theirs));
}

/* A line that is as Strata wrote it says nothing that the state lacks. */
static bool is_theirs_as_written(const struct pairing *p, const struct task_form forms[SIDES])
{
    return forms[OURS].task->seq.n > 0 && forms[THEIRS].task->seq.n > 0 &&
           st_map_get(&p->seen, WRITTEN_LINE, forms[THEIRS].line);
}

/* Whether a line without a number may have been edited since its task was recorded. */
static bool has_news(const struct task_form *early, const struct task_form *recorded,
                     const struct task_form *base)
{
    if (progress_of(early) == ENDED)
        return progress_of(recorded) != ENDED;
    return base->task != NULL && base->task->seq.n == 0 && !st_str_equal(early->line, base->line);
}

/* For a task that both sides have. NO_SIDE: each line says something that the other lacks. */
static int side_of_line(struct pairing *p, const struct task_form forms[SIDES])
{
    const struct task_form *ours = &forms[OURS], *theirs = &forms[THEIRS];
    if (ours->task->seq.n > 0 && theirs->task->seq.n == 0)
        return has_news(theirs, ours, &forms[BASE]) ? NO_SIDE : OURS;
    if (ours->task->seq.n == 0 && theirs->task->seq.n > 0)
        return has_news(ours, theirs, &forms[BASE]) ? NO_SIDE : THEIRS;

    if (st_str_equal(theirs->line, ours->line) || st_str_equal(theirs->line, forms[BASE].line) ||
        is_theirs_as_written(p, forms))
        return OURS;
    if (st_str_equal(ours->line, forms[BASE].line))
        return THEIRS;

    enum progress our_progress = progress_of(ours), their_progress = progress_of(theirs);
    bool both_ended = our_progress == ENDED && their_progress == ENDED;
    if (both_ended || !differ_only_in_progress(p->call, forms))
        return NO_SIDE;
    return their_progress > our_progress ? THEIRS : OURS;
}

/* --- a line that both sides have changed ------------------------------------------------------ */

static bool have_same_progress(const struct task_form *a, const struct task_form *b)
{
    return st_str_equal(st_str_of(a->task->planned->item.state),
                        st_str_of(b->task->planned->item.state)) &&
           progress_of(a) == progress_of(b);
}

/* NO_SIDE: they have ended the task in different ways. */
static int side_of_progress(const struct task_form forms[SIDES])
{
    const struct task_form *ours = &forms[OURS], *theirs = &forms[THEIRS];
    if (have_same_progress(theirs, &forms[BASE]) || have_same_progress(theirs, ours))
        return OURS;
    if (have_same_progress(ours, &forms[BASE]) || progress_of(theirs) > progress_of(ours))
        return THEIRS;
    return progress_of(ours) > progress_of(theirs) ? OURS : NO_SIDE;
}

/* Sets *start to what stands before the marks. False: the line has no number, or says more than its fields. */
static bool read_fields(const struct task_form *form, struct st_buf *store, struct st_str *start,
                        struct st_task_line *out)
{
    if (form->task == NULL || form->task->seq.n == 0)
        return false;

    struct st_str source = form->task->listed->fields[ST_FIELD_TITLE];
    const char *at = memmem(form->line.p, form->line.n, source.p, source.n);
    if (at == NULL || st_text_find(source, "<!--") != NULL)
        return false;

    *start = (struct st_str){form->line.p, (size_t)(at - form->line.p)};
    return st_task_line_marks(source, store, out);
}

/* Returns the side whose box and holder *line has. NO_SIDE: the changes overlap. */
static int merge_fields(struct st_view_call *c, const struct task_form forms[SIDES],
                        struct st_str *line)
{
    ST_AUTO(st_buf_release)
    struct st_buf base = st_buf_new(), ours = st_buf_new(), theirs = st_buf_new();
    struct st_buf *stores[SIDES] = {&base, &ours, &theirs};
    struct st_str starts[SIDES];
    struct st_task_line fields[SIDES];
    for (int i = 0; i < SIDES; i++)
        if (!read_fields(&forms[i], stores[i], &starts[i], &fields[i]))
            return NO_SIDE;

    int side = side_of_progress(forms);
    if (side == NO_SIDE)
        return NO_SIDE;
    for (int i = 0; i < SIDES; i++)
        fields[i].claimed = fields[side].claimed;
    if (!st_task_line_merge(fields[BASE], fields[THEIRS], &fields[OURS]))
        return NO_SIDE;

    st_buf_reset(&c->after);
    st_task_line_add(&c->after, &fields[OURS]);
    st_buf_reset(&c->text);
    st_buf_add_str(&c->text, starts[side]);
    st_buf_add_str(&c->text, st_text_from(st_buf_str(&c->after), strlen("- [ ] ")));
    st_view_allocated(c, !c->after.failed && !c->text.failed);
    *line = st_view_keep(c, st_buf_str(&c->text));
    return side;
}

/* --- where it stands -------------------------------------------------------------------------- */

static bool have_same_place(const struct task_form *a, const struct task_form *b)
{
    return a->task != NULL && b->task != NULL &&
           st_str_equal(st_str_of(a->file->sections[a->task->section].state),
                        st_str_of(b->file->sections[b->task->section].state));
}

/* Appends the lines of the task after its first, or only its notes. False: it cannot be taken out of its text alone. */
static bool add_further_lines(const struct task_form *form, bool only_notes, struct st_buf *out)
{
    const struct st_queue_file *f = form->file;
    size_t number = (size_t)(form->task - f->tasks) + 1;
    bool is_last = number == f->task_count;
    size_t end = is_last ? f->line_count : f->tasks[number].line;
    for (size_t i = form->task->line + 1; i < end; i++)
        if (f->lines[i].task == number && (!only_notes || f->lines[i].part == ST_PART_NOTE))
            st_buf_add_line(out, f->lines[i].text);

    bool has_subtask = !is_last && f->tasks[number].listed->parent == number;
    return f->lines[form->task->line].read->kind == ST_MD_ITEM && !has_subtask && !out->failed;
}

static bool is_same_text(const char *a, const char *b)
{
    return st_str_equal(st_str_of(a), st_str_of(b));
}

static bool is_claimed(const struct task_form *form)
{
    return st_text_find(form->line, "[claimed:") != NULL;
}

/* Strata writes a task in its own form, and below the heading of its state. So lines that differ may say the same. */
static bool have_same_fields(const struct task_form *a, const struct task_form *b)
{
    const strata_task_item *x = &a->task->planned->item, *y = &b->task->planned->item;
    bool has_same_state = state_of(a) == state_of(b);
    bool has_same_takers = is_same_text(x->agent, y->agent) &&
                           is_same_text(x->channel, y->channel) && is_claimed(a) == is_claimed(b);
    bool has_same_turn = x->priority == y->priority && x->link_count == y->link_count &&
                         is_same_text(x->not_before, y->not_before);
    return is_same_text(x->title, y->title) && has_same_state && has_same_takers && has_same_turn;
}

/* Whether nothing is lost, and nothing gets another parent, if one form gives way to the other. */
static bool can_leave_out(const struct task_form *a, const struct task_form *b)
{
    ST_AUTO(st_buf_release) struct st_buf lines_a = st_buf_new();
    ST_AUTO(st_buf_release) struct st_buf lines_b = st_buf_new();
    bool only_notes = have_same_fields(a, b);
    return add_further_lines(a, only_notes, &lines_a) &&
           add_further_lines(b, only_notes, &lines_b) &&
           st_str_equal(st_buf_str(&lines_a), st_buf_str(&lines_b));
}

/* Leaves the task out of all other texts, so that the merge sees an addition. */
static void keep_only(struct task_form forms[SIDES], int kept)
{
    for (int side = 0; side < SIDES; side++)
        if (side != kept && forms[side].task != NULL && !can_leave_out(&forms[side], &forms[kept]))
            return;
    for (int side = 0; side < SIDES; side++)
        if (side != kept && forms[side].task != NULL)
            forms[side].out->is_left_out = true;
}

/* NO_SIDE: nobody has moved it to the section of another state. */
static int side_of_place(const struct pairing *p, const struct task_form forms[SIDES],
                         int line_side)
{
    bool ours_stays = have_same_place(&forms[OURS], &forms[BASE]);
    bool theirs_stays = have_same_place(&forms[THEIRS], &forms[BASE]);
    if (ours_stays && theirs_stays)
        return NO_SIDE;
    if (theirs_stays || is_theirs_as_written(p, forms))
        return OURS;
    return ours_stays ? THEIRS : line_side;
}

/* --- one task --------------------------------------------------------------------------------- */

/* If one side has deleted the task and the other has not touched it, no text needs it. */
static void settle_deleted(struct task_form *base, struct task_form *left)
{
    if (base->task == NULL || left->task == NULL)
        return;

    bool was_recorded = base->task->seq.n == 0 && left->task->seq.n > 0;
    bool has_same_line = st_str_equal(base->line, left->line);
    bool was_reopened =
        has_same_line && state_of(left) == ST_TASK_OPEN; /* by its box, below any heading */
    bool says_same = was_reopened || have_same_fields(base, left);
    bool is_untouched = was_recorded || says_same || has_same_line;
    if (!is_untouched)
        return;

    base->out->line = left->out->line = left->line;
    if ((says_same || have_same_place(base, left)) && can_leave_out(base, left))
        base->out->is_left_out = left->out->is_left_out = true;
}

static void settle(struct pairing *p, struct st_str id)
{
    struct task_form forms[SIDES];
    if (id.n == 0 || !find_forms(p, id, forms))
        return;
    if (forms[OURS].task == NULL || forms[THEIRS].task == NULL) {
        settle_deleted(&forms[BASE], &forms[forms[OURS].task != NULL ? OURS : THEIRS]);
        return;
    }

    struct st_str line = ST_STR("");
    int line_side = side_of_line(p, forms);
    if (line_side != NO_SIDE)
        line = forms[line_side].line;
    else
        line_side = merge_fields(p->call, forms, &line);

    for (int side = 0; side < SIDES; side++)
        if (forms[side].task != NULL)
            forms[side].out->line = line_side != NO_SIDE ? line : forms[side].line;
    if (line_side == NO_SIDE)
        return;

    int place_side = side_of_place(p, forms, line_side);
    if (place_side != NO_SIDE)
        keep_only(forms, place_side);
}

void st_adopted_pair(struct st_view_call *c, const struct st_queue_file files[SIDES],
                     const struct st_queue_file *written, struct st_paired_task *out[SIDES])
{
    struct pairing p = {.call = c, .files = files, .out = out};
    for (int side = 0; side < SIDES; side++) {
        size_t count = files[side].task_count + 1;
        out[side] = st_arena_take(&c->arena, count * sizeof *out[side]);
        if (out[side] == NULL) {
            st_view_allocated(c, false);
            return;
        }
        find_ids(&p, side);
    }
    number_recorded_lines(&p, OURS);
    number_recorded_lines(&p, THEIRS);

    index_ids(&p, &p.seen);
    for (size_t i = 0; written != NULL && i < written->task_count; i++)
        *st_map_at(&p.seen, WRITTEN_LINE, written->lines[written->tasks[i].line].text) = true;

    for (int side = OURS; side < SIDES; side++)
        for (size_t i = 0; c->code == ST_OK && i < files[side].task_count; i++)
            if (side == OURS || !st_map_get(&p.seen, OURS, p.out[side][i].id))
                settle(&p, p.out[side][i].id);
    st_view_allocated(c, st_map_release(&p.seen));
}
