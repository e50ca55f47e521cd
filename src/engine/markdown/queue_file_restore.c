/*
 * queue_file_restore.c - puts back the lines that an author with an older version has not seen. See
 * queue_file.h.
 *
 * An editor saves its whole text, and so overwrites what others have added since it read the file.
 * Tasks move between sections, which a comparison of texts would take for new lines. So counts
 * decide which lines are new, and the comparison only finds their places. No line is ever removed.
 */
#include "engine/markdown/queue_file.h"

#include "engine/merge/line_merge.h"

#include <stdlib.h>

enum side { BASE, LATEST, EDITED };

/* A task is known by its number, and another line by its text. */
static struct st_str identity(const struct st_queue_file *f, size_t at)
{
    const struct st_file_line *line = &f->lines[at];
    if (line->part == ST_PART_MARKER || line->part == ST_PART_FOREIGN)
        return ST_STR("<!-- strata");
    struct st_str seq = line->part == ST_PART_TASK ? f->tasks[line->task - 1].seq : ST_STR("");
    if (seq.n > 0)
        return (struct st_str){seq.p - 1, seq.n + 2}; /* with the colon and the bracket */
    return st_line_trim(line->text);
}

static void count_lines(const struct st_queue_file *f, enum side side, struct st_map *counts,
                        struct st_buf *identities)
{
    for (size_t i = 0; i < f->line_count; i++) {
        size_t first = f->lines[i].task != 0 ? f->tasks[f->lines[i].task - 1].line : i;
        if (side != BASE || !f->lines[first].is_missing)
            ++*st_map_at(counts, side, identity(f, i));
        if (identities == NULL)
            continue;
        st_buf_add_line(identities, identity(f, i));
    }
}

/* Whether the latest version has this line more often than the base and the edited text have. If
 * so, counts it as put back. */
static bool take_unseen(struct st_map *counts, struct st_str line)
{
    size_t latest = st_map_get(counts, LATEST, line);
    size_t *base = st_map_at(counts, BASE, line);
    size_t edited = st_map_get(counts, EDITED, line);
    if (edited > *base)
        *base = edited;
    if (line.n == 0 || latest <= *base)
        return false;
    ++*base;
    return true;
}

static bool is_lost_blank(const struct st_queue_file *latest, const size_t *match, size_t at)
{
    return at < latest->line_count && match[at] == ST_NO_LINE && identity(latest, at).n == 0;
}

/* A task's notes follow it, so the next unseen line must not come between them. */
static size_t add_own_lines(const struct st_queue_file *f, size_t from, size_t to, bool with_notes,
                            struct st_buf *out)
{
    for (; from < f->line_count; from++) {
        if (from >= to && !(with_notes && f->lines[from].part == ST_PART_NOTE))
            break;
        st_buf_add_line(out, f->lines[from].text);
    }
    return from;
}

static size_t weave(const struct st_queue_file *f, const struct st_queue_file *latest,
                    const size_t *match, struct st_map *counts, struct st_buf *out)
{
    size_t written = 0, blank_written = SIZE_MAX, count = 0;
    for (size_t i = 0; i < latest->line_count; i++) {
        const struct st_file_line *line = &latest->lines[i];
        if (match[i] != ST_NO_LINE) {
            written = add_own_lines(f, written, match[i] + 1, false, out);
            continue;
        }
        bool is_owners = line->part != ST_PART_MARKER && line->part != ST_PART_FOREIGN;
        if (!is_owners || !take_unseen(counts, identity(latest, i)))
            continue;

        written = add_own_lines(f, written, written, line->part != ST_PART_NOTE, out);
        if (i > 0 && blank_written != i - 1 && is_lost_blank(latest, match, i - 1))
            st_buf_add_line(out, ST_STR(""));
        st_buf_add_line(out, line->text);
        if (is_lost_blank(latest, match, i + 1)) {
            st_buf_add_line(out, ST_STR(""));
            blank_written = i + 1;
        }
        count += line->part != ST_PART_TASK;
    }
    add_own_lines(f, written, f->line_count, false, out);
    return count;
}

enum st_code st_queue_file_restore(const struct st_queue_file *f, const struct st_queue_file *base,
                                   const struct st_queue_file *latest, struct st_buf *out,
                                   size_t *count)
{
    ST_AUTO(st_buf_release) struct st_buf latest_lines = st_buf_new();
    ST_AUTO(st_buf_release) struct st_buf edited_lines = st_buf_new();
    struct st_map counts = {0};
    size_t *match = NULL;
    count_lines(base, BASE, &counts, NULL);
    count_lines(latest, LATEST, &counts, &latest_lines);
    count_lines(f, EDITED, &counts, &edited_lines);

    enum st_code code = ST_NO_MEMORY;
    if (!latest_lines.failed && !edited_lines.failed)
        code = st_lines_match(st_buf_str(&latest_lines), st_buf_str(&edited_lines), &match);
    if (code == ST_OK)
        *count = weave(f, latest, match, &counts, out);

    free(match);
    return st_map_release(&counts) && !out->failed ? code : ST_NO_MEMORY;
}
