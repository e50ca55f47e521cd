/* text_edit.c - turns the lines that a comparison leaves unpaired into operations. See text_edit.h. */
#include "engine/markdown/text_edit.h"

#include "base/util/text_scan.h"
#include "engine/markdown/text_compare.h"
#include "engine/merge/code_fences.h"

#include <stdlib.h>

#define XXH_INLINE_ALL
#include <xxhash.h>

/* So much of the end of a text is compared if lines were only appended. Bytes. */
#define LOG_END_SIZE ((size_t)64 * 1024)

struct finding {
    const struct st_document *base;
    struct st_str entity;
    struct st_line_id *ids; /* of the old lines that are compared */
    size_t skipped_count;   /* the lines before those; then ids[-1] is the last of them */
    bool found;
    bool joins_changes; /* see st_edit_find_in_data() */
    uint64_t salt; /* makes the names of found runs unique, without a look at the others; 0: none */
    struct st_file_ops *out;
    struct st_buf place, id, cuts;
};

/* The ids of `count` lines, from line `first` on. */
static struct st_line_id *ids_of(const struct st_document *d, size_t first, size_t count)
{
    struct st_line_id *ids = calloc(count + 1, sizeof *ids);
    size_t n = 0;
    for (size_t i = 0; ids != NULL && i < d->span_count; i++) {
        const struct st_span *span = &d->spans[i];
        size_t skipped = first < span->count ? first : span->count;
        first -= skipped;
        for (uint32_t k = (uint32_t)skipped; k < span->count; k++)
            ids[n++] = (struct st_line_id){d->runs[span->run].id, span->first + k};
    }
    return ids;
}

static bool add(struct finding *f, struct st_op *op)
{
    op->kind = ST_OP_EDIT;
    op->entity = f->entity;
    bool failed = f->place.failed || f->id.failed || f->cuts.failed;
    return !failed && st_file_ops_add(f->out, ST_STR(""), op, NULL, 0);
}

/* Returns f->cuts. Keeps its "~" only if other authors took out lines that this author still
 * had. */
static struct st_str cuts_of(const struct finding *f)
{
    struct st_str whole = st_buf_str(&f->cuts), cuts = whole;
    struct st_lines_id lines;
    uint32_t next;
    while (cuts.n > 0 && st_lines_take(&cuts, &lines)) {
        const struct st_run *r = st_document_run(f->base, lines.run);
        if (st_cuts_have(r->cuts, lines.first, &next) || next <= lines.last)
            return whole;
    }
    return whole.n > 2 ? (struct st_str){whole.p + 2, whole.n - 2} : (struct st_str){NULL, 0};
}

static struct st_writer hash_run(struct st_str place, struct st_str text, uint64_t salt)
{
    XXH64_hash_t seed = XXH3_64bits(place.p, place.n) + salt;
    XXH128_hash_t h = XXH3_128bits_withSeed(text.p, text.n, seed);
    return (struct st_writer){h.high64 | 1, h.low64 | 1};
}

/* A name that follows from the text and its place, and that no run has yet. */
static struct st_run_id name_run(const struct finding *f, struct st_str text)
{
    if (f->salt != 0)
        return (struct st_run_id){.dot = {hash_run(st_buf_str(&f->place), text, f->salt), 1}};

    struct st_run_id id = {.dot.counter = 0};
    do {
        id.dot.writer = hash_run(st_buf_str(&f->place), text, id.dot.counter++);
    } while (st_document_run(f->base, id) != NULL);
    return id;
}

/* How many lines make one run. */
static size_t run_length(const struct st_str *lines, size_t count)
{
    size_t n = 1;
    while (n < count && (size_t)(lines[n].p + lines[n].n - lines[0].p) <= ST_RUN_SIZE)
        n++;
    return n;
}

static enum st_code add_run(struct finding *f, const struct st_str *lines, size_t count,
                            struct st_line_place *place, bool first)
{
    struct st_op op = {.value = st_text_through(lines[0], lines[count - 1])};
    if (op.value.n > ST_EDIT_SIZE_MAX)
        return ST_LIMIT;
    st_buf_reset(&f->place);
    st_line_place_add(&f->place, *place);
    op.place = st_buf_str(&f->place);
    if (first)
        op.cuts = cuts_of(f);
    if (f->found) {
        struct st_run_id id = name_run(f, op.value);
        st_buf_reset(&f->id);
        st_run_id_add(&f->id, id);
        op.found = st_buf_str(&f->id);
        *place = (struct st_line_place){ST_SIDE_RIGHT, {id, (uint32_t)count - 1}};
    }
    return add(f, &op) ? ST_OK : ST_NO_MEMORY;
}

/* Adds lines in runs. The first run also takes out f->cuts. Found runs have names, and each hangs
 * on the one before. Other runs all hang at the same place, where the run that is added first
 * stands next to the line. */
static enum st_code add_lines(struct finding *f, const struct st_str *lines, size_t count,
                              struct st_line_place place)
{
    size_t *ends = malloc(count * sizeof *ends), runs = 0;
    enum st_code code = ends != NULL ? ST_OK : ST_NO_MEMORY;
    bool back = !f->found && place.side == ST_SIDE_LEFT;
    for (size_t i = 0; code == ST_OK && i < count; ends[runs++] = i)
        i += run_length(lines + i, count - i);
    for (size_t k = 0; code == ST_OK && k < runs; k++) {
        size_t number = back ? runs - 1 - k : k;
        size_t from = number > 0 ? ends[number - 1] : 0;
        code = add_run(f, lines + from, ends[number] - from, &place, from == 0);
    }
    free(ends);
    return code;
}

/* Whether the lines take several runs, and the file once had one of those there. */
static bool repeats_run(const struct st_document *d, const struct st_str *lines, size_t count,
                        struct st_line_place place)
{
    const struct st_run *at = st_document_run(d, place.line.run);
    uint32_t parent = at != NULL ? at->first_twin : ST_NO_RUN;
    for (size_t i = 0, n; i < count && (n = run_length(lines + i, count - i)) < count; i += n) {
        struct st_str text = st_text_through(lines[i], lines[i + n - 1]);
        for (size_t k = 0; k < d->run_count; k++)
            if (d->runs[k].parent == parent && st_str_equal(d->runs[k].text, text))
                return true;
    }
    return false;
}

/* Runs at one place are ordered by their age, and a run has the age of its oldest twin. So a part that repeats a
 * removed run would come too early. Named runs hang on each other instead. */
static enum st_code add_lines_in_order(struct finding *f, const struct st_str *lines, size_t count,
                                       struct st_line_place place)
{
    bool needs_names = !f->found && repeats_run(f->base, lines, count, place);
    if (!needs_names)
        return add_lines(f, lines, count, place);

    f->found = true;
    f->salt = f->base->edits;
    enum st_code code = add_lines(f, lines, count, place);
    f->found = false;
    return code;
}

/* Lists the old lines `from` to `to`, and their twins, in f->cuts. */
static enum st_code cut_lines(struct finding *f, size_t from, size_t to)
{
    st_buf_reset(&f->cuts);
    st_buf_add_char(&f->cuts, '~');
    for (size_t i = from; i < to; i++) {
        struct st_lines_id lines = {f->ids[i].run, f->ids[i].line, f->ids[i].line};
        while (i + 1 < to && st_run_id_compare(f->ids[i + 1].run, lines.run) == 0 &&
               f->ids[i + 1].line == lines.last + 1) {
            lines.last++;
            i++;
        }
        st_document_twins(f->base, &lines, &f->cuts);
        if (f->cuts.n < ST_VALUE_SIZE_MAX)
            continue;
        struct st_op op = {.cuts = cuts_of(f)};
        if (!add(f, &op))
            return ST_NO_MEMORY;
        st_buf_reset(&f->cuts);
        st_buf_add_char(&f->cuts, '~');
    }
    return ST_OK;
}

/* Old lines i to i_end became new lines j to j_end. */
static enum st_code change(struct finding *f, const struct st_compared *old,
                           const struct st_compared *new, size_t i, size_t i_end, size_t j,
                           size_t j_end)
{
    enum st_code code = cut_lines(f, i, i_end);
    if (code != ST_OK)
        return code;
    bool is_at_start = i == 0 && f->skipped_count == 0;
    if (j < j_end)
        return add_lines_in_order(f, new->lines + j, j_end - j,
                                  st_document_place(f->base, is_at_start ? NULL : f->ids + i - 1,
                                                    i < old->count ? &f->ids[i] : NULL));
    struct st_op op = {.cuts = cuts_of(f)};
    return op.cuts.n == 0 || add(f, &op) ? ST_OK : ST_NO_MEMORY;
}

static enum st_code find_changes(struct finding *f, const struct st_compared *old,
                                 const struct st_compared *new)
{
    size_t i = 0, j = 0;
    enum st_code code = ST_OK;
    while (code == ST_OK && (i < old->count || j < new->count)) {
        size_t i_end = i, j_end = j;
        while (i_end < old->count && old->other[i_end] == ST_NO_LINE)
            i_end++;
        while (j_end < new->count &&new->other[j_end] == ST_NO_LINE)
            j_end++;
        if (i_end > i || j_end > j)
            code = change(f, old, new, i, i_end, j, j_end);
        i = i_end + 1;
        j = j_end + 1;
    }
    return code;
}

/* A log only grows, and lines far above its end have no bearing on where the new ones go. So this takes those off
 * both texts, but no part of a code block. Returns their number. */
static size_t skip_start_of_log(struct st_str *before, struct st_str *after)
{
    bool has_only_grown = st_str_equal(st_text_cut(*after, before->n), *before);
    size_t skipped_count = 0;
    while (has_only_grown && before->n > LOG_END_SIZE) {
        struct st_str rest = *after, piece;
        uint32_t count = st_piece_next(&rest, &piece);
        size_t size = after->n - rest.n;
        if (size > before->n - LOG_END_SIZE)
            break;

        st_take_front(before, size);
        *after = rest;
        skipped_count += count;
    }
    return skipped_count;
}

static enum st_code find(struct finding f, struct st_str text)
{
    const struct st_document *base = f.base;
    struct st_compared old = {0}, new = {0};
    struct st_buf before = st_buf_new();
    f.place = f.id = f.cuts = st_buf_new();
    st_document_text(base, &before);
    struct st_str old_text = st_buf_str(&before);
    f.skipped_count = skip_start_of_log(&old_text, &text);
    enum st_code code = before.failed ? ST_NO_MEMORY : st_compare_lines(old_text, text, &old, &new);

    size_t extra = f.skipped_count > 0 ? 1 : 0;
    struct st_line_id *ids = NULL;
    if (code == ST_OK && (ids = ids_of(base, f.skipped_count - extra, old.count + extra)) == NULL)
        code = ST_NO_MEMORY;
    if (code == ST_OK) {
        f.ids = ids + extra;
        st_compared_keep_entries_whole(&old, &new);
        if (f.joins_changes)
            st_compared_join_changes(&old, &new, ST_RUN_SIZE / 2);
        code = find_changes(&f, &old, &new);
    }
    free(ids);
    st_compared_release(&old);
    st_compared_release(&new);
    st_buf_release(&before);
    st_buf_release(&f.place);
    st_buf_release(&f.id);
    st_buf_release(&f.cuts);
    return code;
}

enum st_code st_edit_find(const struct st_document *base, struct st_str entity, struct st_str text,
                          bool found, struct st_file_ops *out)
{
    return find((struct finding){.base = base, .entity = entity, .found = found, .out = out}, text);
}

enum st_code st_edit_find_in_data(const struct st_document *base, struct st_str entity,
                                  struct st_str text, struct st_file_ops *out)
{
    return find((struct finding){base, entity, .joins_changes = true, .out = out}, text);
}

enum st_code st_edit_find_for_merge(const struct st_document *base, struct st_str entity,
                                    struct st_str text, uint64_t merge, struct st_file_ops *out)
{
    return find((struct finding){base, entity, .found = true, .salt = merge | 1, .out = out}, text);
}
