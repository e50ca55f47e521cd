/*
 * queue_layout_edits.c - turns an edit of an adopted queue into operations on its layout. See
 * queue_layout.h.
 *
 * Three lists of lines count: the *base* that the author saw, the *saved* text, and the *stored* layout.
 * The layout becomes the saved text, except where others have changed it since the base. The outline
 * and the notes are compared separately, so that a task takes its notes along when it moves.
 */
#include "engine/markdown/queue_layout.h"

#include "base/os/file_io.h"
#include "engine/core/own_entities.h"
#include "engine/merge/line_merge.h"

#include <stdlib.h>

enum row_fate {
    ROW_OPEN, /* not decided; a stored line that ends so stays, since the author has not seen it */
    ROW_MATCHED, /* saved and stored at the same place */
    ROW_STAYS,   /* saved and stored, but someone else has moved it */
    ROW_ADDED,
    ROW_GONE, /* stored: the author has removed it. Saved: someone else has. */
};

struct row {
    const struct st_layout_line *line;
    struct st_str key;     /* equal lines have equal keys */
    struct st_str heading; /* the last one above it */
    size_t partner;        /* in the list with which it was last matched, or ST_NO_LINE */
    size_t next_spare;     /* stored: the next unmatched one with its key, from 1 */
    enum row_fate fate;
    bool is_untouched; /* saved: the author has neither written nor moved it */
};

struct rows {
    struct row *list;
    size_t count;
};

enum edit_scope {
    SPARE,       /* by name: the first unmatched stored row, from 1 */
    SEEN,        /* by name: how many rows of the base no stored row has been counted for */
    PLACED_TASK, /* by number: the task gets a new position */
};

struct layout_editing {
    struct st_view_call *call;
    const struct st_queue_layout *layout;
    struct st_layout_edit edit;
    struct rows base, saved, stored;
    struct st_map index;      /* by scope */
    struct st_map attributes; /* those that are in use */
    bool *is_removed;         /* for each line of the layout */
    size_t dropped;
};

/* --- rows ------------------------------------------------------------------------------------- */

static bool is_heading(const struct st_layout_line *line)
{
    return line->kind == ST_LAYOUT_PROSE && st_text_starts(line->text, "#");
}

static struct st_str key_of(struct st_view_call *c, const struct st_layout_line *line)
{
    st_buf_reset(&c->text);
    st_buf_printf(&c->text, "%c%.*s ", (int)line->kind, (int)line->task.n, line->task.p);
    st_buf_add_str(&c->text, line->text);
    st_view_allocated(c, !c->text.failed);
    return st_view_keep(c, st_buf_str(&c->text));
}

static int compare_notes(const void *a, const void *b)
{
    const struct st_layout_line *x = ((const struct row *)a)->line;
    const struct st_layout_line *y = ((const struct row *)b)->line;
    int order = st_str_compare(x->task, y->task);
    return order != 0 ? order : (x > y) - (x < y);
}

/* The notes by task, or all other lines. */
static struct rows rows_of(struct st_view_call *c, const struct st_layout_lines *lines, bool notes)
{
    struct rows rows = {st_arena_take(&c->arena, (lines->count + 1) * sizeof *rows.list), 0};
    if (!st_view_allocated(c, rows.list != NULL) || rows.list == NULL)
        return rows;

    struct st_str heading = ST_STR("");
    for (size_t i = 0; i < lines->count; i++) {
        const struct st_layout_line *line = &lines->list[i];
        bool is_repeat = line->member.n > 0 && line->original != i;
        if (is_repeat || (line->kind == ST_LAYOUT_NOTE) != notes)
            continue;
        rows.list[rows.count++] =
            (struct row){.line = line, .key = key_of(c, line), .heading = heading};
        if (is_heading(line))
            heading = line->text;
    }
    if (notes && rows.count > 1)
        qsort(rows.list, rows.count, sizeof *rows.list, compare_notes);
    return rows;
}

/* --- matching --------------------------------------------------------------------------------- */

static bool is_text(const struct st_layout_line *line)
{
    return line->kind != ST_LAYOUT_TASK && !st_layout_is_blank(line);
}

/* Lists the unmatched rows, each with the count of the matched rows above it. So two rows can match
 * only between the same matches. `indexes` gets the row of each line. */
static void list_unmatched(const struct rows *rows, bool only_text, struct st_buf *out,
                           size_t *indexes)
{
    size_t matched = 0, count = 0;
    for (size_t i = 0; i < rows->count; i++) {
        const struct row *row = &rows->list[i];
        if (row->partner != ST_NO_LINE) {
            matched++;
        } else if (!only_text || is_text(row->line)) {
            st_buf_add_u64(out, matched);
            st_buf_add_line(out, row->key);
            indexes[count++] = i;
        }
    }
    indexes[count] = ST_NO_LINE;
}

static void match_more(struct st_view_call *c, struct rows *a, struct rows *b, bool only_text)
{
    ST_AUTO(st_buf_release) struct st_buf a_text = st_buf_new();
    ST_AUTO(st_buf_release) struct st_buf b_text = st_buf_new();
    size_t *a_rows = st_arena_take(&c->arena, (a->count + 1) * sizeof *a_rows);
    size_t *b_rows = st_arena_take(&c->arena, (b->count + 1) * sizeof *b_rows);
    if (a_rows == NULL || b_rows == NULL) {
        st_view_allocated(c, false);
        return;
    }
    list_unmatched(a, only_text, &a_text, a_rows);
    list_unmatched(b, only_text, &b_text, b_rows);

    size_t *match = NULL;
    if (st_view_allocated(c, !a_text.failed && !b_text.failed))
        st_view_check(c, st_lines_match(st_buf_str(&a_text), st_buf_str(&b_text), &match));
    for (size_t i = 0; c->code == ST_OK && match != NULL && a_rows[i] != ST_NO_LINE; i++) {
        if (match[i] == ST_NO_LINE)
            continue;
        a->list[a_rows[i]].partner = b_rows[match[i]];
        b->list[b_rows[match[i]]].partner = a_rows[i];
    }
    free(match);
}

/* Tasks move from heading to heading. The fewest edits might move a heading instead, and if two
 * replicas did that, its tasks would part. So text is matched first. */
static void match_rows(struct st_view_call *c, struct rows *a, struct rows *b)
{
    for (size_t i = 0; i < a->count; i++)
        a->list[i].partner = ST_NO_LINE;
    for (size_t i = 0; i < b->count; i++)
        b->list[i].partner = ST_NO_LINE;
    match_more(c, a, b, true);
    match_more(c, a, b, false);
}

/* --- deciding --------------------------------------------------------------------------------- */

/* A task is the same with another bullet. */
static struct st_str name_of(const struct row *row)
{
    return row->line->kind == ST_LAYOUT_TASK ? row->line->task : row->key;
}

static bool only_adds(const struct layout_editing *e)
{
    return e->edit.base == NULL && !e->edit.replaces_all;
}

static void match_all(struct layout_editing *e)
{
    match_rows(e->call, &e->base, &e->saved);
    for (size_t i = 0; i < e->saved.count; i++)
        e->saved.list[i].is_untouched = only_adds(e) || e->saved.list[i].partner != ST_NO_LINE;

    match_rows(e->call, &e->stored, &e->saved);
    for (size_t number = e->stored.count; number > 0; number--) {
        struct row *row = &e->stored.list[number - 1];
        if (row->partner != ST_NO_LINE) {
            row->fate = e->saved.list[row->partner].fate = ROW_MATCHED;
            continue;
        }
        size_t *first = st_map_at(&e->index, SPARE, name_of(row));
        row->next_spare = *first;
        *first = number;
    }
}

/* For a saved line that the layout does not have at this place. */
static enum row_fate fate_of_unmatched(struct layout_editing *e, const struct row *row)
{
    if (!row->is_untouched)
        return ROW_ADDED;

    size_t *first = st_map_at(&e->index, SPARE, name_of(row));
    if (*first == 0) {
        bool is_owners_text = is_text(row->line) && row->line->kind != ST_LAYOUT_VIEW;
        bool was_removed = is_owners_text && st_layout_was_removed(e->layout, row->line->text);
        return was_removed ? ROW_GONE : ROW_ADDED;
    }

    /* Strata moves lines only to other headings. The author has seen such a move, so it is recorded. */
    struct row *spare = &e->stored.list[*first - 1];
    *first = spare->next_spare;
    if (!only_adds(e) && !st_str_equal(spare->heading, row->heading))
        return ROW_ADDED;
    spare->fate = ROW_STAYS;
    return ROW_STAYS;
}

/* Whether one of the nearest lines that are not blank has this fate. The rows from `first` to `end` are
 * blank. */
static bool borders_on(const struct rows *rows, size_t first, size_t end, enum row_fate fate)
{
    return (first > 0 && rows->list[first - 1].fate == fate) ||
           (end < rows->count && rows->list[end].fate == fate);
}

static size_t end_of_blanks(const struct rows *rows, size_t first)
{
    size_t end = first;
    while (end < rows->count && st_layout_is_blank(rows->list[end].line))
        end++;
    return end;
}

/* Blank lines cannot be told apart, so they go with their neighbours. */
static void decide_saved_blanks(struct layout_editing *e)
{
    for (size_t first = 0, end; first < e->saved.count; first = end + 1) {
        end = end_of_blanks(&e->saved, first);
        bool is_wanted = !only_adds(e) && !borders_on(&e->saved, first, end, ROW_GONE);
        is_wanted = is_wanted || borders_on(&e->saved, first, end, ROW_ADDED);
        is_wanted = is_wanted || e->stored.count == 0;
        for (struct row *row = &e->saved.list[first]; row < &e->saved.list[end]; row++)
            if (row->fate == ROW_OPEN)
                row->fate = is_wanted || !row->is_untouched ? ROW_ADDED : ROW_GONE;
    }
}

static void decide_saved(struct layout_editing *e)
{
    for (size_t i = 0; i < e->saved.count; i++) {
        struct row *row = &e->saved.list[i];
        if (row->fate != ROW_OPEN || st_layout_is_blank(row->line))
            continue;
        row->fate = fate_of_unmatched(e, row);
        e->dropped += row->fate == ROW_GONE;
        if (row->fate == ROW_ADDED && row->line->kind == ST_LAYOUT_TASK)
            *st_map_at(&e->index, PLACED_TASK, row->line->task) = true;
    }
    decide_saved_blanks(e);
}

/* Whether the base has this line more often than the stored lines that were counted so far. */
static bool take_seen(struct layout_editing *e, const struct row *row)
{
    size_t *count = st_map_at(&e->index, SEEN, name_of(row));
    bool is_seen = *count > 0;
    *count -= is_seen;
    return is_seen;
}

static void decide_stored_blanks(struct layout_editing *e)
{
    for (size_t first = 0, end; first < e->stored.count; first = end + 1) {
        end = end_of_blanks(&e->stored, first);
        if (borders_on(&e->stored, first, end, ROW_OPEN))
            continue;
        for (struct row *row = &e->stored.list[first]; row < &e->stored.list[end]; row++)
            if (row->fate == ROW_OPEN)
                row->fate = ROW_GONE;
    }
}

static void decide_stored(struct layout_editing *e)
{
    for (size_t i = 0; i < e->base.count; i++)
        ++*st_map_at(&e->index, SEEN, name_of(&e->base.list[i]));
    for (size_t i = 0; i < e->stored.count; i++)
        if (e->stored.list[i].fate != ROW_OPEN)
            take_seen(e, &e->stored.list[i]);

    for (size_t i = 0; i < e->stored.count; i++) {
        struct row *row = &e->stored.list[i];
        if (row->fate != ROW_OPEN || st_layout_is_blank(row->line))
            continue;
        bool has_new_place = st_map_get(&e->index, PLACED_TASK, name_of(row)) != 0;
        if (e->edit.replaces_all || has_new_place || take_seen(e, row) || row->line->is_hidden)
            row->fate = ROW_GONE;
    }
    if (!only_adds(e))
        decide_stored_blanks(e);
}

/* --- operations ------------------------------------------------------------------------------- */

static void add_op(struct st_view_call *c, enum st_op_kind kind, struct st_str attribute,
                   struct st_str member)
{
    struct st_op op = {
        .kind = kind, .entity = ST_STR(ST_LAYOUT_ENTITY), .attribute = attribute, .value = member};
    if (st_view_check(c, st_value_check(member)))
        st_view_allocated(c, st_file_ops_add(c->out, ST_STR(""), &op, NULL, 0));
}

static void remove_lines(struct layout_editing *e, bool notes)
{
    const struct st_layout_lines *lines = &e->layout->lines;
    for (size_t i = 0; i < e->stored.count; i++)
        e->is_removed[e->stored.list[i].line - lines->list] = e->stored.list[i].fate == ROW_GONE;

    for (size_t i = 0; i < lines->count; i++) {
        const struct st_layout_line *line = &lines->list[i];
        if ((line->kind == ST_LAYOUT_NOTE) != notes)
            continue;
        if (e->is_removed[line->original])
            add_op(e->call, ST_OP_REMOVE, line->attribute, line->member);
        else
            *st_map_at(&e->attributes, 0, line->attribute) = true;
    }
}

static uint64_t hash_with(uint64_t hash, struct st_str text)
{
    uint64_t parts[] = {hash, st_checksum(text.p, text.n)};
    return st_checksum(parts, sizeof parts);
}

/* Twins differ in the suffixes of their numbers. */
static uint64_t hash_with_row(uint64_t hash, const struct row *row)
{
    struct st_str number = row->line->task;
    return hash_with(hash_with(hash, st_take_until(&number, '@')), row->line->text);
}

static bool continues_paragraph(const struct row *row)
{
    const struct st_layout_line *above = row[-1].line, *line = row->line;
    return is_text(above) && is_text(line) && !is_heading(above) && !is_heading(line) &&
           st_str_equal(above->task, line->task);
}

/* Two replicas mean the same line only if they have added the same paragraph below the same heading,
 * or to the same task. A blank line is known by its neighbours, and a heading by itself. */
static uint64_t context_of(const struct rows *rows, size_t first, size_t end)
{
    const struct row *row = &rows->list[first];
    bool is_subheading = st_text_starts(row->line->text, "###");
    bool is_section = is_heading(row->line) && !is_subheading;
    uint64_t hash =
        hash_with(hash_with(0, row->line->task), is_section ? ST_STR("") : row->heading);
    if (st_layout_is_blank(row->line)) {
        first -= first > 0;
        end += end < rows->count;
    }
    for (size_t i = first; i < end; i++)
        hash = hash_with_row(hash, &rows->list[i]);
    return hash;
}

static struct st_str free_attribute(struct layout_editing *e, const struct st_layout_line *line,
                                    uint64_t context)
{
    struct st_str attribute = st_layout_attribute(e->call, e->layout, line, context);
    size_t *uses = st_map_at(&e->attributes, 0, attribute);
    if (line->kind == ST_LAYOUT_TASK || (*uses)++ == 0)
        return attribute;

    for (context += *uses - 1; e->call->code == ST_OK && !e->attributes.failed; context++) {
        attribute = st_layout_attribute(e->call, e->layout, line, context);
        if ((*st_map_at(&e->attributes, 0, attribute))++ == 0)
            break;
    }
    return attribute;
}

/* The notes of each task are ordered by themselves. */
static bool is_same_list(const struct st_layout_line *a, const struct st_layout_line *b)
{
    return a->kind != ST_LAYOUT_NOTE || st_str_equal(a->task, b->task);
}

/* The position of a stored row, if that exists and bounds the positions of `line`. */
static struct st_str bound_of(const struct layout_editing *e, size_t index,
                              const struct st_layout_line *line)
{
    if (index == ST_NO_LINE)
        return ST_STR("");
    const struct st_layout_line *stored = e->stored.list[index].line;
    return is_same_list(line, stored) ? stored->position : ST_STR("");
}

/* Others may have continued a list or paragraph after this stored row. They were first, so new lines follow
 * theirs. Returns the last such row. */
static size_t skip_unseen(const struct rows *stored, size_t index)
{
    for (; index + 1 < stored->count; index++) {
        const struct row *next = &stored->list[index + 1];
        bool ends_block = st_layout_is_blank(next->line) || is_heading(next->line);
        if (next->fate != ROW_OPEN || ends_block || !is_same_list(next->line, next[-1].line))
            break;
    }
    return index;
}

/* The saved rows from `first` to `end` lie between two matched ones. */
static void add_run(struct layout_editing *e, size_t first, size_t end, const uint64_t *contexts)
{
    ST_AUTO(st_buf_release) struct st_buf position = st_buf_new();
    uint64_t run_hash = 0;
    for (size_t i = first; i < end; i++)
        run_hash = hash_with_row(run_hash, &e->saved.list[i]);

    size_t above =
        first > 0 ? skip_unseen(&e->stored, e->saved.list[first - 1].partner) : ST_NO_LINE;
    size_t below = end < e->saved.count ? e->saved.list[end].partner : ST_NO_LINE;
    for (size_t i = first; i < end && e->call->code == ST_OK; i++) {
        if (e->saved.list[i].fate != ROW_ADDED)
            continue;
        struct st_layout_line line = *e->saved.list[i].line;
        struct st_str low = bound_of(e, above, &line);
        st_buf_reset(&position);
        st_layout_position(low, bound_of(e, below, &line), run_hash, i - first, &position);
        line.position = st_buf_str(&position);

        struct st_str attribute = free_attribute(e, &line, contexts[i]);
        if (st_view_allocated(e->call, !position.failed))
            add_op(e->call, ST_OP_ADD, attribute, st_layout_member(e->call, &line));
    }
}

static void add_lines(struct layout_editing *e)
{
    const struct rows *saved = &e->saved;
    uint64_t *contexts = st_arena_take(&e->call->arena, (saved->count + 1) * sizeof *contexts);
    if (!st_view_allocated(e->call, contexts != NULL) || contexts == NULL)
        return;

    for (size_t first = 0, end = 0; first < saved->count; first = end) {
        end++;
        while (end < saved->count && continues_paragraph(&saved->list[end]))
            end++;
        uint64_t context = context_of(saved, first, end);
        for (size_t i = first; i < end; i++)
            contexts[i] = context;
    }

    for (size_t first = 0, end; first < saved->count; first = end + 1) {
        end = first;
        while (end < saved->count && saved->list[end].fate != ROW_MATCHED)
            end++;
        add_run(e, first, end, contexts);
    }
}

static void record_rows(struct layout_editing *e, const struct st_layout_lines *base,
                        const struct st_layout_lines *saved, bool notes)
{
    e->base = rows_of(e->call, base, notes);
    e->saved = rows_of(e->call, saved, notes);
    e->stored = rows_of(e->call, &e->layout->lines, notes);
    match_all(e);
    if (e->call->code != ST_OK)
        return;

    decide_saved(e);
    decide_stored(e);
    remove_lines(e, notes);
    add_lines(e);
}

size_t st_layout_record(struct st_view_call *c, const struct st_queue_layout *layout,
                        struct st_layout_edit edit)
{
    ST_AUTO(st_layout_lines_release) struct st_layout_lines base = {0};
    ST_AUTO(st_layout_lines_release) struct st_layout_lines saved = {0};
    if (edit.base != NULL)
        st_layout_lines_of(c, edit.base, &base);
    st_layout_lines_of(c, edit.saved, &saved);

    struct layout_editing e = {.call = c, .layout = layout, .edit = edit};
    e.is_removed = calloc(layout->lines.count + 1, sizeof *e.is_removed);
    st_view_allocated(c, e.is_removed != NULL);
    if (e.is_removed != NULL) {
        record_rows(&e, &base, &saved, false);
        record_rows(&e, &base, &saved, true);
    }

    st_view_allocated(c, st_map_release(&e.index));
    st_view_allocated(c, st_map_release(&e.attributes));
    free(e.is_removed);
    return e.dropped;
}
