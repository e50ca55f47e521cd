/*
 * adopted_merge.c - prepares three texts of an adopted queue for a merge by lines.
 *
 * Strata writes the marker and the lines of the tasks on both branches, so those would always overlap. But
 * a line that is as Strata wrote it says nothing that the state lacks. So all texts get one marker, and one
 * line for each task (adopted_pairing.h). What then differs is what their authors have written.
 *
 * The key of a new task depends on the marker under which its line was written. So where the marker is
 * replaced, the line gets its key as a mark.
 */
#include "api/files/views/adopted_merge.h"

#include "api/files/views/adopted_pairing.h"
#include "api/files/views/views.h"
#include "engine/markdown/view_renderings.h"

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
    struct st_view_call call;
    struct st_paired_task *paired[SIDES];
};

static void sides_release(struct queue_sides *q)
{
    for (int i = 0; i < SIDES; i++)
        st_queue_file_release(&q->files[i]);
    st_queue_version_release(&q->written);
    (void)st_view_call_end(&q->call);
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
        if (e->kind == ST_ENTRY_VIEW && load_written(s, e->view.subject, q))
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

/* For a task that is not paired, because a text has it twice. */
static struct st_str aligned_line(const struct queue_sides *q, struct st_str seq,
                                  struct st_str line)
{
    if (!q->is_known)
        return line;

    struct st_str ours = line_of_task(&q->files[OURS], seq);
    struct st_str theirs = line_of_task(&q->files[THEIRS], seq);
    bool is_as_written = st_str_equal(theirs, line_of_task(&q->written.file, seq));
    return ours.n > 0 && is_as_written ? ours : line;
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

enum { BASE_LINE, NUMBER_HERE, LOST_NUMBER };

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

static bool is_new_line(const struct st_queue_file *f, const struct st_file_task *task,
                        const struct st_map *seen)
{
    return st_adopted_has_title_only(task) &&
           !st_map_get(seen, BASE_LINE, f->lines[task->line].text) &&
           !st_map_get(seen, LOST_NUMBER, st_str_of(task->planned->item.title));
}

/* --- the texts -------------------------------------------------------------------------------- */

/* Without the state, a line and its number are paired only by their title. */
static enum st_code pair_tasks(strata *s, struct queue_sides *q)
{
    bool has_state = s != NULL && st_lib_begin(s) == STRATA_OK;
    struct st_view_source source = has_state ? st_view_source(s, "") : (struct st_view_source){0};
    q->call.src = has_state ? &source : NULL;
    st_adopted_pair(&q->call, q->files, q->is_known ? &q->written.file : NULL, q->paired);
    q->call.src = NULL;
    if (has_state)
        st_lib_end(s);
    return q->call.code;
}

static void align(struct queue_sides *q, int side, struct st_buf *out)
{
    const struct st_queue_file *f = &q->files[side];
    const char *name = marker_of(f).name;
    bool precedes_adoption = f->marker_count == 0 && q->files[BASE].marker_count == 0;
    bool has_keys = name[0] != '\0' || precedes_adoption;
    bool needs_keys = side != BASE && has_keys && strcmp(name, q->marker.name) != 0;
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

        struct st_str text = line->text;
        if (line->task != 0 && q->paired[side][line->task - 1].is_left_out)
            continue;
        if (line->part == ST_PART_TASK) {
            const struct st_file_task *task = &f->tasks[line->task - 1];
            const struct st_paired_task *paired = &q->paired[side][line->task - 1];
            if (paired->line.n > 0)
                text = paired->line;
            else if (needs_keys && is_new_line(f, task, &seen))
                text = st_adopted_with_mark(&q->call, f, task, "key", paired->key);
            else
                text = aligned_line(q, task->seq, text);
        }
        st_buf_add_line(out, text);
    }
    out->failed |= !st_map_release(&seen) || q->call.code != ST_OK;
}

static enum st_code read_sides(struct queue_sides *q, const struct st_buf texts[SIDES])
{
    for (int i = 0; i < SIDES; i++)
        if (st_queue_file_read(st_buf_str(&texts[i]), &q->files[i]) != ST_OK)
            return ST_NO_MEMORY;
    return ST_OK;
}

enum st_code st_adopted_align(strata *s, struct st_buf texts[3])
{
    if (!st_queue_has_marker(st_buf_str(&texts[OURS])) &&
        !st_queue_has_marker(st_buf_str(&texts[THEIRS])))
        return ST_OK;

    ST_AUTO(sides_release) struct queue_sides q = {.call = st_view_call_begin(NULL, NULL)};
    if (read_sides(&q, texts) != ST_OK)
        return ST_NO_MEMORY;
    if (q.files[OURS].marker_count + q.files[THEIRS].marker_count == 0)
        return ST_OK;

    choose_marker(s, &q);
    enum st_code code = pair_tasks(s, &q);
    if (code != ST_OK)
        return code;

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
        st_buf_add_line(&out, line->text);
    }
    st_buf_release(merged);
    *merged = out;
    return out.failed ? ST_NO_MEMORY : ST_OK;
}

/* --- lines whose author has not seen their numbers -------------------------------------------- */

/* The number that a task of this text has got since; "": none, or the text shows it. */
static struct st_str unseen_number(const struct queue_sides *q, int side, size_t task)
{
    struct st_str id = q->paired[side][task].id;
    bool is_unseen = q->files[side].tasks[task].seq.n == 0 && !st_text_starts(id, ST_QUEUE_OWN_KEY);
    return is_unseen ? id : ST_STR("");
}

/* `ids` has the ids of each side in that scope. With `omits_removed`, the lines that get a number are left out
 * if the edited text lacks them. */
static void add_numbered(struct queue_sides *q, int side, const struct st_map *ids,
                         bool omits_removed, struct st_buf *out)
{
    const struct st_queue_file *f = &q->files[side];
    for (size_t i = 0; i < f->line_count; i++) {
        const struct st_file_line *line = &f->lines[i];
        struct st_str number =
            line->task != 0 ? unseen_number(q, side, line->task - 1) : ST_STR("");
        bool gets_number = number.n > 0 && st_map_get(ids, BASE, number);
        if (gets_number && omits_removed && !st_map_get(ids, THEIRS, number))
            continue;

        struct st_str text = line->text;
        if (gets_number && line->part == ST_PART_TASK)
            text = st_adopted_with_mark(&q->call, f, &f->tasks[line->task - 1], "seq", number);
        st_buf_add_line(out, text);
    }
}

enum st_code st_adopted_number_edit(strata *s, const struct st_buf texts[3],
                                    struct st_buf stages[ST_EDIT_STAGES])
{
    ST_AUTO(sides_release) struct queue_sides q = {.call = st_view_call_begin(NULL, NULL)};
    enum st_code code = read_sides(&q, texts);
    if (code == ST_OK)
        code = pair_tasks(s, &q);
    if (code != ST_OK)
        return code;

    struct st_map ids = {0};
    for (int side = 0; side < SIDES; side++)
        for (size_t i = 0; i < q.files[side].task_count; i++)
            *st_map_at(&ids, (size_t)side, q.paired[side][i].id) = true;

    add_numbered(&q, BASE, &ids, false, &stages[ST_STAGE_BASE]);
    add_numbered(&q, BASE, &ids, true, &stages[ST_STAGE_REMOVALS]);
    add_numbered(&q, THEIRS, &ids, false, &stages[ST_STAGE_EDITED]);

    bool failed = !st_map_release(&ids);
    for (int i = 0; i < ST_EDIT_STAGES; i++)
        failed |= stages[i].failed;
    return failed ? ST_NO_MEMORY : q.call.code;
}
