/*
 * adopted_merge.c - prepares three texts of an adopted queue for a merge by lines.
 *
 * Strata writes the marker and the lines of the tasks on both branches, so those would always overlap. But
 * a line that is as Strata wrote it says nothing that the state lacks. So all texts get one marker, and our
 * line in place of each such line. What then differs is what their authors have written.
 *
 * The key of a new task depends on the marker under which its line was written. So where the marker is
 * replaced, the line gets its key as a mark.
 */
#include "api/files/views/adopted_queue.h"

#include "engine/markdown/view_renderings.h"

enum { BASE, OURS, THEIRS, SIDES };

struct queue_marker {
    const char *name; /* "": the lines may be of any version */
    uint64_t version;
};

struct queue_sides {
    struct st_queue_file files[SIDES];
    struct st_queue_version written; /* the version that their marker names */
    bool is_known;                   /* this copy has kept that */
    struct queue_marker marker;      /* of the result */
    bool omits_base_marker;          /* so that the merge keeps that of the one side that has any */
    struct st_map
        recorded; /* from a line of the base without a number to a task with one, from 1 */
};

static void sides_release(struct queue_sides *q)
{
    for (int i = 0; i < SIDES; i++)
        st_queue_file_release(&q->files[i]);
    st_queue_version_release(&q->written);
    (void)st_map_release(&q->recorded);
}

static bool load_written(strata *s, const char *subject, struct queue_sides *q)
{
    char key[ST_BLOCK_KEY_SIZE];
    st_view_key(&st_view_adopted_queue, subject, key);
    st_queue_version_release(&q->written);
    q->written = (struct st_queue_version){0};
    return st_kept_load(s->files->kept, key, q->files[THEIRS].name, &q->written.kept) == ST_OK &&
           st_queue_version_read(&q->written) == ST_OK;
}

static bool find_written(strata *s, struct queue_sides *q)
{
    for (size_t i = 0; i < s->files->registry.count; i++) {
        const struct st_file_entry *e = &s->files->registry.list[i];
        if (e->kind == ST_ENTRY_VIEW && load_written(s, e->subject, q))
            return true;
    }
    return load_written(s, "", q);
}

/* "": the file lacks that task. */
static struct st_str line_of_task(const struct st_queue_file *f, struct st_str seq)
{
    for (size_t i = 0; i < f->task_count && seq.n > 0; i++)
        if (st_str_equal(f->tasks[i].seq, seq))
            return f->lines[f->tasks[i].line].text;
    return ST_STR("");
}

static struct st_str aligned_line(const struct queue_sides *q, int side,
                                  const struct st_file_line *line)
{
    if (line->part != ST_PART_TASK || !q->is_known)
        return line->text;

    struct st_str seq = q->files[side].tasks[line->task - 1].seq;
    struct st_str ours = line_of_task(&q->files[OURS], seq);
    struct st_str theirs = line_of_task(&q->files[THEIRS], seq);
    bool is_as_written = st_str_equal(theirs, line_of_task(&q->written.file, seq));
    return ours.n > 0 && is_as_written ? ours : line->text;
}

/* --- the marker ------------------------------------------------------------------------------- */

static struct queue_marker marker_of(const struct st_queue_file *f)
{
    return (struct queue_marker){f->marker_count == 1 ? f->name : "", f->version};
}

static bool have_same_marker(const struct st_queue_file *a, const struct st_queue_file *b)
{
    return a->marker_count == b->marker_count && a->version == b->version &&
           strcmp(a->name, b->name) == 0;
}

static void choose_marker(strata *s, struct queue_sides *q)
{
    const struct st_queue_file *base = &q->files[BASE];
    const struct st_queue_file *ours = &q->files[OURS];
    const struct st_queue_file *theirs = &q->files[THEIRS];
    if (ours->marker_count == 0 || theirs->marker_count == 0) {
        const struct st_queue_file *marked = ours->marker_count > 0 ? ours : theirs;
        q->marker = marker_of(marked);
        q->omits_base_marker = !have_same_marker(marked, base);
        return;
    }

    q->marker = marker_of(have_same_marker(ours, base) ? theirs : ours);
    if (have_same_marker(ours, base) || have_same_marker(theirs, base) ||
        have_same_marker(ours, theirs))
        return;

    /* If their version is unknown, any of their lines may be old or an edit. */
    q->is_known = s != NULL && marker_of(theirs).name[0] != '\0' && find_written(s, q);
    if (!q->is_known)
        q->marker.name = "";
}

/* --- new lines -------------------------------------------------------------------------------- */

enum { BASE_LINE, NUMBER_HERE, LOST_NUMBER, TITLE_COUNT, BASE_NUMBER, LINE_HERE, NEW_NUMBER };

static bool has_title_only(const struct st_file_task *task)
{
    return task->seq.n == 0 && task->planned->item.key != NULL && task->planned->keyed_by_title;
}

/* Notes what tells an old line of `f` from a new one: the base has it, or has it with a number. */
static void note_old_lines(const struct st_queue_file *base, const struct st_queue_file *f,
                           struct st_map *seen)
{
    for (size_t i = 0; i < base->line_count; i++)
        *st_map_at(seen, BASE_LINE, base->lines[i].text) = true;
    for (size_t i = 0; i < f->task_count; i++)
        *st_map_at(seen, NUMBER_HERE, f->tasks[i].seq) = true;

    for (size_t i = 0; i < base->task_count; i++) {
        const struct st_file_task *t = &base->tasks[i];
        bool is_numbered = t->seq.n > 0 && t->planned->item.key != NULL;
        if (is_numbered && !st_map_get(seen, NUMBER_HERE, t->seq))
            *st_map_at(seen, LOST_NUMBER, st_str_of(t->planned->item.title)) = true;
    }
}

/* Appends a line that has only a title, with its key if it is new. */
static void add_with_key(const struct st_queue_file *f, const struct st_file_task *task,
                         struct st_map *seen, struct st_buf *out)
{
    struct st_str line = f->lines[task->line].text;
    struct st_str title = st_str_of(task->planned->item.title);
    struct st_line_key key =
        st_queue_line_key(f->name, title, ++*st_map_at(seen, TITLE_COUNT, title));

    struct st_str source = task->listed->fields[ST_FIELD_TITLE];
    source = st_take_until(&source, '\n');
    const char *at = source.n > 0 ? memmem(line.p, line.n, source.p, source.n) : NULL;
    bool is_old = st_map_get(seen, BASE_LINE, line) || st_map_get(seen, LOST_NUMBER, title);
    size_t start = 0;
    if (at != NULL && !is_old) {
        start = (size_t)(at - line.p);
        st_buf_printf(out, "%.*s[key:%s] ", (int)start, line.p, key.text);
    }
    st_buf_add_str(out, st_text_from(line, start));
}

/* Finds the lines of the base that had no number yet, and that this side's replica has recorded since. */
static bool find_recorded(struct queue_sides *q, int side)
{
    const struct st_queue_file *base = &q->files[BASE];
    const struct st_queue_file *f = &q->files[side];
    struct st_map seen = {0};
    for (size_t i = 0; i < base->task_count; i++)
        *st_map_at(&seen, BASE_NUMBER, base->tasks[i].seq) = true;

    for (size_t i = 0; i < f->task_count; i++) {
        const struct st_file_task *t = &f->tasks[i];
        *st_map_at(&seen, LINE_HERE, f->lines[t->line].text) = true;
        if (t->seq.n > 0 && t->planned->item.key != NULL && !st_map_get(&seen, BASE_NUMBER, t->seq))
            *st_map_at(&seen, NEW_NUMBER, st_str_of(t->planned->item.title)) = i + 1;
    }

    for (size_t i = 0; i < base->task_count; i++) {
        const struct st_file_task *t = &base->tasks[i];
        struct st_str line = base->lines[t->line].text;
        if (t->seq.n == 0 && t->planned->item.key != NULL && !st_map_get(&seen, LINE_HERE, line))
            *st_map_at(&q->recorded, (size_t)side, line) =
                st_map_get(&seen, NEW_NUMBER, st_str_of(t->planned->item.title));
    }
    return st_map_release(&seen) && !q->recorded.failed;
}

/* "": no side has recorded that line. Otherwise all texts get the recorded form, or an overlap would keep
 * both. */
static struct st_str recorded_line(const struct queue_sides *q, struct st_str line)
{
    for (int side = OURS; side < SIDES; side++) {
        const struct st_queue_file *f = &q->files[side];
        size_t task = st_map_get(&q->recorded, (size_t)side, line);
        if (task != 0)
            return f->lines[f->tasks[task - 1].line].text;
    }
    return ST_STR("");
}

/* --- the texts -------------------------------------------------------------------------------- */

static void align(const struct queue_sides *q, int side, struct st_buf *out)
{
    const struct st_queue_file *f = &q->files[side];
    const char *name = marker_of(f).name;
    bool needs_keys = side != BASE && name[0] != '\0' && strcmp(name, q->marker.name) != 0;
    bool needs_marker = side != BASE || !q->omits_base_marker;
    struct st_map seen = {0};
    if (needs_keys)
        note_old_lines(&q->files[BASE], f, &seen);

    for (size_t i = 0; i < f->line_count; i++) {
        const struct st_file_line *line = &f->lines[i];
        if (line->part == ST_PART_MARKER) {
            if (needs_marker)
                st_queue_marker_add(out, q->marker.name, q->marker.version);
            needs_marker = false;
            continue;
        }

        bool is_task = line->part == ST_PART_TASK;
        struct st_str recorded = is_task ? recorded_line(q, line->text) : ST_STR("");
        if (recorded.n > 0)
            st_buf_add_str(out, recorded);
        else if (needs_keys && is_task && has_title_only(&f->tasks[line->task - 1]))
            add_with_key(f, &f->tasks[line->task - 1], &seen, out);
        else
            st_buf_add_str(out, aligned_line(q, side, line));
        st_buf_add_char(out, '\n');
    }
    out->failed |= !st_map_release(&seen);
}

enum st_code st_adopted_align(strata *s, struct st_buf texts[3])
{
    if (!st_queue_has_marker(st_buf_str(&texts[OURS])) &&
        !st_queue_has_marker(st_buf_str(&texts[THEIRS])))
        return ST_OK;

    ST_AUTO(sides_release) struct queue_sides q = {0};
    for (int i = 0; i < SIDES; i++)
        if (st_queue_file_read(st_buf_str(&texts[i]), &q.files[i]) != ST_OK)
            return ST_NO_MEMORY;
    if (q.files[OURS].marker_count + q.files[THEIRS].marker_count == 0)
        return ST_OK;

    if (!find_recorded(&q, OURS) || !find_recorded(&q, THEIRS))
        return ST_NO_MEMORY;

    choose_marker(s, &q);
    struct st_buf aligned[SIDES];
    for (int i = 0; i < SIDES; i++) {
        aligned[i] = st_buf_new();
        align(&q, i, &aligned[i]);
    }

    /* The files borrow the old texts, so those go only now. */
    bool failed = false;
    for (int i = 0; i < SIDES; i++) {
        st_buf_release(&texts[i]);
        texts[i] = aligned[i];
        failed |= texts[i].failed;
    }
    return failed ? ST_NO_MEMORY : ST_OK;
}

enum st_code st_adopted_keep_one_marker(struct st_buf *merged)
{
    if (!st_queue_has_marker(st_buf_str(merged)))
        return ST_OK;

    ST_AUTO(st_queue_file_release) struct st_queue_file f = {0};
    if (st_queue_file_read(st_buf_str(merged), &f) != ST_OK)
        return ST_NO_MEMORY;
    if (f.marker_count < 2)
        return ST_OK;

    struct st_buf out = st_buf_new();
    size_t markers = 0;
    for (size_t i = 0; i < f.line_count; i++) {
        const struct st_file_line *line = &f.lines[i];
        if (line->part == ST_PART_MARKER && ++markers > 1)
            continue;
        st_buf_add_str(&out, line->text);
        st_buf_add_char(&out, '\n');
    }
    st_buf_release(merged);
    *merged = out;
    return out.failed ? ST_NO_MEMORY : ST_OK;
}
