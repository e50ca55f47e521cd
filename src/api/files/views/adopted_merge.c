/*
 * adopted_merge.c - prepares three texts of an adopted queue for a merge by lines.
 *
 * Strata writes the marker and the lines of the tasks on both branches, so those would always overlap. But
 * a line that is as Strata wrote it says nothing that the state lacks. So the base and their side get our
 * marker, and our line in place of each such line. What then differs is what their author has written.
 */
#include "api/files/views/adopted_queue.h"

#include "engine/markdown/view_renderings.h"

enum { BASE, OURS, THEIRS, SIDES };

struct queue_sides {
    struct st_queue_file files[SIDES];
    struct st_queue_version written; /* the version that their marker names */
    bool is_known;                   /* this copy has kept that */
};

static void sides_release(struct queue_sides *q)
{
    for (int i = 0; i < SIDES; i++)
        st_queue_file_release(&q->files[i]);
    st_queue_version_release(&q->written);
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

/* If their version is unknown, any of their lines may be old or an edit. A marker without a name says so. */
static void align(const struct queue_sides *q, int side, struct st_buf *out)
{
    const struct st_queue_file *ours = &q->files[OURS];
    const struct st_queue_file *f = &q->files[side];
    for (size_t i = 0; i < f->line_count; i++) {
        if (f->lines[i].part == ST_PART_MARKER) {
            st_queue_marker_add(out, q->is_known ? ours->name : "", ours->version);
        } else {
            st_buf_add_str(out, aligned_line(q, side, &f->lines[i]));
            st_buf_add_char(out, '\n');
        }
    }
}

static bool are_three_versions(const struct queue_sides *q)
{
    for (int i = 0; i < SIDES; i++) {
        const struct st_queue_file *f = &q->files[i];
        if (f->marker_count != 1 || strcmp(f->name, q->files[(i + 1) % SIDES].name) == 0)
            return false;
    }
    return true;
}

enum st_code st_adopted_align(strata *s, struct st_buf texts[3])
{
    if (!st_queue_has_marker(st_buf_str(&texts[OURS])))
        return ST_OK;

    ST_AUTO(sides_release) struct queue_sides q = {0};
    for (int i = 0; i < SIDES; i++)
        if (st_queue_file_read(st_buf_str(&texts[i]), &q.files[i]) != ST_OK)
            return ST_NO_MEMORY;
    if (!are_three_versions(&q))
        return ST_OK;

    q.is_known = s != NULL && find_written(s, &q);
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
