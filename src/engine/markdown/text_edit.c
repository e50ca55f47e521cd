/* text_edit.c - see text_edit.h. */
#include "engine/markdown/text_edit.h"

#include "engine/markdown/outline.h"
#include "engine/merge/code_fences.h"

#include <stdlib.h>

#define XXH_INLINE_ALL
#include <xxhash.h>

/* One of two texts that are compared. */
struct edit_side {
    struct st_str *lines;
    size_t count;
    size_t *other;  /* for each line: its match in the other text, or ST_NO_LINE */
    size_t *within; /* for each line: its index in its code block */
};

static bool split(struct st_str text, struct edit_side *out)
{
    size_t n = 0;
    for (size_t i = 0; i < text.n; i++)
        n += text.p[i] == '\n';
    out->lines = calloc(n + 1, sizeof *out->lines);
    out->other = malloc((n + 1) * sizeof *out->other);
    out->within = calloc(n + 1, sizeof *out->within);
    if (out->lines == NULL || out->other == NULL || out->within == NULL)
        return false;
    struct st_str rest = text, piece;
    for (size_t i = 0, count; (count = st_piece_next(&rest, &piece)) > 0;)
        for (size_t k = 0; k < count; k++)
            out->within[i++] = k;
    /* Where line endings are mixed, \r belongs to the line. */
    for (const char *p = text.p; out->count < n && st_line_next(&text, &piece); p = text.p)
        out->lines[out->count++] = (struct st_str){p, (size_t)(text.p - p) - 1};
    for (size_t i = 0; i <= n; i++)
        out->other[i] = ST_NO_LINE;
    return true;
}

static void release(struct edit_side *s)
{
    free(s->lines);
    free(s->other);
    free(s->within);
}

/* --- where a block begins --------------------------------------------------------------------- */

/* If an added block ends with the same line that precedes it, the block can slide up or down. The
 * best start is a heading, then an empty line, then the lowest position. A start within a code
 * block is the worst. */
static int start_score(const struct edit_side *s, size_t i)
{
    if (s->within[i] > 0)
        return -1;
    return s->lines[i].n == 0 ? 1 : s->lines[i].p[0] == '#' ? 2 : 0;
}

static void swap(struct edit_side *s, size_t i, size_t j)
{
    size_t other = s->other[i];
    s->other[i] = s->other[j];
    s->other[j] = other;
}

/* Whether the matches of lines i and j are adjacent in the other text. i may be SIZE_MAX for the
 * start, and j may be the end. */
static bool is_together(const struct edit_side *s, size_t i, size_t j, size_t other_count)
{
    size_t before = i == SIZE_MAX ? 0 : s->other[i] + 1;
    return before == (j < s->count ? s->other[j] : other_count);
}

/* Slides the added lines `from` to `to`, which replace nothing, to their best start. Returns their
 * new end. */
static size_t slide_block(struct edit_side *s, size_t from, size_t to, size_t other_count)
{
    while (from > 0 && st_str_equal(s->lines[from - 1], s->lines[to - 1]) &&
           s->other[from - 1] != ST_NO_LINE &&
           is_together(s, from > 1 ? from - 2 : SIZE_MAX, from - 1, other_count))
        swap(s, --from, --to);
    size_t best = from, at = from, end = to;
    int score = start_score(s, from);
    while (end < s->count && st_str_equal(s->lines[at], s->lines[end]) &&
           s->other[end] != ST_NO_LINE && is_together(s, end, end + 1, other_count)) {
        at++;
        end++;
        if (start_score(s, at) >= score) {
            best = at;
            score = start_score(s, at);
        }
    }
    for (; from < best; from++, to++)
        swap(s, from, to);
    return to;
}

static void slide(struct edit_side *s, struct edit_side *other)
{
    for (size_t i = 0; i < s->count; i++) {
        size_t end = i;
        while (end < s->count && s->other[end] == ST_NO_LINE)
            end++;
        if (end > i && is_together(s, i - 1, end, other->count))
            end = slide_block(s, i, end, other->count);
        i = end;
    }
    for (size_t i = 0; i < other->count; i++)
        other->other[i] = ST_NO_LINE;
    for (size_t i = 0; i < s->count; i++)
        if (s->other[i] != ST_NO_LINE)
            other->other[s->other[i]] = i;
}

/* Appends one line for each piece. An empty line is named after the next line; otherwise two empty
 * lines would outweigh a heading. */
static void add_keys(struct st_str text, struct st_buf *out)
{
    struct st_str line;
    for (const char *p = text.p; st_line_next(&text, &line); p = text.p) {
        struct st_str rest = text;
        if (line.n == 0 && st_line_next(&rest, &line)) {
            st_buf_add_char(out, '\1');
            st_buf_add_str(out, line);
        }
        st_buf_add(out, p, (size_t)(text.p - p));
    }
    st_blocks_fold(out);
}

/* Pairs lines, and code blocks that are the same as a whole. */
static enum st_code match_pieces(struct st_str before, struct st_str after, size_t **match)
{
    struct st_buf a = st_buf_new(), b = st_buf_new();
    add_keys(before, &a);
    add_keys(after, &b);
    enum st_code code =
        a.failed || b.failed ? ST_NO_MEMORY : st_lines_match(st_buf_str(&a), st_buf_str(&b), match);
    st_buf_release(&a);
    st_buf_release(&b);
    return code;
}

/* Compares code blocks as a whole, so that no block gets lines of another. A changed block is
 * entirely new. */
static enum st_code compare_pieces(struct st_str before, struct st_str after, struct edit_side *old,
                                   struct edit_side *new)
{
    size_t *match = NULL;
    enum st_code code = split(before, old) && split(after, new)
                            ? match_pieces(before, after, &match)
                            : ST_NO_MEMORY;
    /* Line i is of the old piece a, line j of the new piece b. */
    for (size_t i = 0, j = 0, a = 0, b = 0; code == ST_OK && i < old->count;
         a += old->within[++i] == 0) {
        if (match[a] == ST_NO_LINE)
            continue;
        while (b < match[a])
            b += new->within[++j] == 0;
        old->other[i] = j + old->within[i];
        new->other[j + old->within[i]] = i;
    }
    /* An empty line stays, too, where only what follows it has changed. */
    for (size_t i = 1; code == ST_OK && i < old->count; i++) {
        size_t j = old->other[i - 1] == ST_NO_LINE ? new->count : old->other[i - 1] + 1;
        if (j != new->count && old->lines[i].n + new->lines[j].n == 0 &&
            old->other[i] == ST_NO_LINE &&new->other[j] == ST_NO_LINE) {
            old->other[i] = j;
            new->other[j] = i;
        }
    }
    free(match);
    if (code == ST_OK) {
        slide(new, old);
        slide(old, new);
    }
    return code;
}

/* Whether a code block of the old text is paired with lines of two blocks, by its fences alone, or
 * with a part of one although the new text has it whole. */
static bool tears_block(const struct edit_side *old, const struct edit_side *new,
                        struct st_str after)
{
    for (size_t last = 0; last < old->count; last++) {
        size_t size = old->within[last], first = last - size, paired = 0;
        if (size == 0 || old->within[last + 1] > 0)
            continue;
        size_t a = old->other[first], b = old->other[last];
        if (a != ST_NO_LINE && b != ST_NO_LINE && new->within[b] > 0 && b - new->within[b] != a)
            return true;
        for (size_t i = first; i <= last; i++)
            paired += old->other[i] != ST_NO_LINE;
        if (size > 2 && paired == 2 && a != ST_NO_LINE && b != ST_NO_LINE)
            return true;
        const char *p = old->lines[first].p, *end = old->lines[last].p + old->lines[last].n;
        if (paired > 0 && paired <= size && memmem(after.p, after.n, p, (size_t)(end - p)) != NULL)
            return true;
    }
    return false;
}

static enum st_code compare(struct st_str before, struct st_str after, struct edit_side *old,
                            struct edit_side *new)
{
    size_t *match = NULL;
    if (!split(before, old) || !split(after, new))
        return ST_NO_MEMORY;
    enum st_code code = st_lines_match(before, after, &match);
    for (size_t i = 0; code == ST_OK && i < old->count; i++) {
        old->other[i] = match[i];
        if (match[i] != ST_NO_LINE)
            new->other[match[i]] = i;
    }
    free(match);
    if (code == ST_OK) {
        slide(new, old);
        slide(old, new);
    }
    if (code != ST_OK || !(tears_block(old, new, after) || tears_block(new, old, before)))
        return code;
    release(old);
    release(new);
    *old = *new = (struct edit_side){0};
    return compare_pieces(before, after, old, new);
}

/* --- operations ------------------------------------------------------------------------------- */

struct finding {
    const struct st_document *base;
    struct st_str entity;
    struct st_line_id *ids; /* of the old lines */
    bool found;
    uint64_t finder; /* 0: any copy */
    struct st_file_ops *out;
    struct st_buf place, id, cuts;
};

static struct st_line_id *ids_of(const struct st_document *d, size_t count)
{
    struct st_line_id *ids = calloc(count + 1, sizeof *ids);
    size_t n = 0;
    for (size_t i = 0; ids != NULL && i < d->span_count; i++)
        for (uint32_t k = 0; k < d->spans[i].count; k++)
            ids[n++] = (struct st_line_id){d->runs[d->spans[i].run].id, d->spans[i].first + k};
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

/* A name that follows from the text and its place, and that no run has yet. */
static struct st_run_id name_run(const struct finding *f, struct st_str text)
{
    struct st_run_id id = {.dot.counter = 0};
    XXH64_hash_t place = XXH3_64bits(f->place.p, f->place.n);
    do {
        XXH128_hash_t h = XXH3_128bits_withSeed(text.p, text.n, place + id.dot.counter);
        id.dot.writer = (struct st_writer){f->finder != 0 ? f->finder : h.high64 | 1, h.low64 | 1};
        id.dot.counter++;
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
    struct st_op op = {
        .value = {lines[0].p, (size_t)(lines[count - 1].p + lines[count - 1].n - lines[0].p)}};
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
        size_t number = back ? runs - 1 - k : k, from = number > 0 ? ends[number - 1] : 0;
        code = add_run(f, lines + from, ends[number] - from, &place, from == 0);
    }
    free(ends);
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
static enum st_code change(struct finding *f, const struct edit_side *old,
                           const struct edit_side *new, size_t i, size_t i_end, size_t j,
                           size_t j_end)
{
    enum st_code code = cut_lines(f, i, i_end);
    if (code != ST_OK)
        return code;
    if (j < j_end)
        return add_lines(f, new->lines + j, j_end - j,
                         st_document_place(f->base, i > 0 ? &f->ids[i - 1] : NULL,
                                           i < old->count ? &f->ids[i] : NULL));
    struct st_op op = {.cuts = cuts_of(f)};
    return op.cuts.n == 0 || add(f, &op) ? ST_OK : ST_NO_MEMORY;
}

static enum st_code find_changes(struct finding *f, const struct edit_side *old,
                                 const struct edit_side *new)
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

/* An author who removes the older of two equal lines means the other to stay. If that is a
 * stand-in, its finder may take it out at the same time (api/files/tracked_commit_lines.c): so it
 * is written anew. */
static void renew_standins(const struct finding *f, struct edit_side *old, struct edit_side *new)
{
    for (size_t i = 0; i < old->count; i++) {
        if (old->other[i] != ST_NO_LINE || old->lines[i].n == 0 || st_is_fence(old->lines[i]))
            continue;
        const struct st_run *gone = st_document_run(f->base, f->ids[i].run);
        for (size_t s = 0, k = 0; s < f->base->span_count; k += f->base->spans[s++].count) {
            const struct st_run *r = &f->base->runs[f->base->spans[s].run];
            if (!r->found || r->parent == ST_NO_RUN || st_hlc_compare(gone->time, r->time) >= 0)
                continue;
            for (size_t j = k; j < k + f->base->spans[s].count; j++)
                if (old->other[j] != ST_NO_LINE && st_str_equal(old->lines[i], old->lines[j])) {
                    new->other[old->other[j]] = ST_NO_LINE;
                    old->other[j] = ST_NO_LINE;
                }
        }
    }
}

static bool is_among_changes(const struct edit_side *s, size_t i)
{
    return i > 0 && i + 1 < s->count && s->other[i - 1] == ST_NO_LINE &&
           s->other[i + 1] == ST_NO_LINE;
}

/* An empty line that stays within a rewritten entry would cut it into two runs, and another author's
 * entry could come between them. So it is written anew. */
static void renew_empty_lines(struct edit_side *old, struct edit_side *new)
{
    for (size_t i = 0; i < old->count; i++) {
        size_t j = old->other[i];
        if (j != ST_NO_LINE && old->lines[i].n == 0 && is_among_changes(old, i) &&
            is_among_changes(new, j))
            old->other[i] = new->other[j] = ST_NO_LINE;
    }
}

static bool is_heading(const struct edit_side *s, size_t i)
{
    return s->within[i] == 0 && st_text_starts(s->lines[i], "#");
}

/* A section with a new heading and mostly new lines is a new entry. What it has in common with the
 * old one must not go if another author removes that, so all of it is written anew. */
static void renew_sections(struct edit_side *old, struct edit_side *new)
{
    for (size_t first = 0, end; first < new->count; first = end) {
        size_t kept = 0, written = 0;
        bool replaces = false;
        for (end = first; end < new->count && (end == first || !is_heading(new, end)); end++) {
            size_t i = new->other[end];
            if (new->lines[end].n == 0)
                continue;
            if (i != ST_NO_LINE && kept == 0)
                replaces = i > 0 && old->other[i - 1] == ST_NO_LINE;
            kept += i != ST_NO_LINE;
            written += i == ST_NO_LINE;
        }

        bool has_new_heading = is_heading(new, first) && new->other[first] == ST_NO_LINE;
        if (!has_new_heading || !replaces || kept >= written)
            continue;
        for (size_t j = first; kept > 0; j++) {
            if (new->other[j] == ST_NO_LINE)
                continue;
            kept -= new->lines[j].n > 0;
            old->other[new->other[j]] = ST_NO_LINE;
            new->other[j] = ST_NO_LINE;
        }
    }
}

static enum st_code find(struct finding f, struct st_str text)
{
    const struct st_document *base = f.base;
    struct edit_side old = {0}, new = {0};
    struct st_buf before = st_buf_new();
    f.place = f.id = f.cuts = st_buf_new();
    st_document_text(base, &before);
    enum st_code code =
        before.failed ? ST_NO_MEMORY : compare(st_buf_str(&before), text, &old, &new);
    if (code == ST_OK && (f.ids = ids_of(base, old.count)) == NULL)
        code = ST_NO_MEMORY;
    if (code == ST_OK) {
        renew_standins(&f, &old, &new);
        renew_empty_lines(&old, &new);
        renew_sections(&old, &new);
        code = find_changes(&f, &old, &new);
    }
    free(f.ids);
    release(&old);
    release(&new);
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

enum st_code st_edit_find_standins(const struct st_document *base, struct st_str entity,
                                   struct st_str text, uint64_t finder, struct st_file_ops *out)
{
    struct finding f = {base, entity, .found = true, .finder = finder, .out = out};
    return find(f, text);
}

/* --- later lines that the author already had -------------------------------------------------- */

/* Marks the lines of a later run as part of the base. True if any line was marked. */
static bool show_run(struct st_run *to, const struct st_run *now, const unsigned char *has,
                     bool whole)
{
    bool any = false;
    for (uint32_t k = 0; k < now->line_count; k++)
        if (whole && now->states[k] == ST_LINE_SHOWN && has[k] == 0)
            return false;
    for (uint32_t k = 0; k < now->line_count; k++)
        if (to->states[k] == ST_LINE_GONE && has[k] != 0) {
            to->states[k] = ST_LINE_SHOWN;
            any = true;
        }
    return any;
}

enum st_code st_edit_complete(struct st_document *base, const struct st_document *now,
                              struct st_str text, bool whole)
{
    struct st_buf lines = st_buf_new();
    size_t *match = NULL, n = 0;
    bool any = false;
    if (base->edits >= now->edits)
        return ST_OK;
    st_document_text(now, &lines);
    enum st_code code =
        lines.failed ? ST_NO_MEMORY : st_lines_match(st_buf_str(&lines), text, &match);
    /* `has` says for each line of each run whether the text has it. The states of all runs form one
     * array. */
    const unsigned char *all = now->run_count > 0 ? now->runs[0].states : NULL;
    unsigned char *has = calloc(now->line_count + 1, 1);
    if (has == NULL)
        code = ST_NO_MEMORY;
    for (size_t i = 0; code == ST_OK && i < now->span_count; i++) {
        const struct st_span *span = &now->spans[i];
        const struct st_run *r = &now->runs[span->run];
        for (uint32_t k = 0; k < span->count; k++)
            has[r->states + span->first + k - all] = match[n++] != ST_NO_LINE;
    }
    for (size_t i = 0; code == ST_OK && i < now->run_count; i++) {
        const struct st_run *r = &now->runs[i];
        struct st_run *to = (struct st_run *)st_document_run(base, r->id);
        if (to != NULL && to->edit > base->edits)
            any = show_run(to, r, has + (r->states - all), whole) || any;
    }
    if (code == ST_OK && any)
        st_document_order(base);
    free(has);
    free(match);
    st_buf_release(&lines);
    return code;
}

/* --- known lines at another place ------------------------------------------------------------- */

/* The value of `other` for a new line that is not an edit. */
#define LEFT_OUT (ST_NO_LINE - 1)

static struct st_str head_of(const struct st_outline_piece *p)
{
    return p->head != NULL ? p->head->text : ST_STR("");
}

/* Marks the first new piece with the text and the head of `known`, and the new empty lines in front
 * of it. Two entries may have a line in common, so its text alone proves nothing. */
static void leave_out(struct edit_side *text, const struct st_outline *pieces,
                      const struct st_outline_piece *known)
{
    for (size_t i = 0; i < pieces->count; i++) {
        const struct st_outline_piece *p = &pieces->list[i];
        size_t at = p->line;
        if (text->other[at] != ST_NO_LINE || !st_str_equal(p->text, known->text))
            continue;
        if (!st_str_equal(head_of(p), head_of(known)))
            continue;
        for (size_t k = st_line_count(p->text); k-- > 0;)
            text->other[at + k] = LEFT_OUT;
        while (at-- > 0 && text->lines[at].n == 0 && text->other[at] == ST_NO_LINE)
            text->other[at] = LEFT_OUT;
        return;
    }
}

/* Whether the comparison takes out a piece with this text: then the new text has moved it, and must
 * keep it. */
static bool is_moved(const struct edit_side *old, struct st_str piece)
{
    for (size_t i = 0; i < old->count; i++) {
        struct st_str last = old->lines[old->count - 1], there;
        struct st_str rest = {old->lines[i].p, (size_t)(last.p + last.n - old->lines[i].p)};
        if (old->other[i] == ST_NO_LINE && st_piece_next(&rest, &there) > 0 &&
            st_str_equal(there, piece))
            return true;
    }
    return false;
}

/* Appends the base with all later lines. Appends a flag for each line: whether the base lacks it. */
static void add_with_later(struct st_document *base, struct st_buf *lines, struct st_buf *lacks)
{
    ST_AUTO(st_buf_release) struct st_buf states = st_buf_new();
    unsigned char *all = base->runs[0].states;
    st_buf_add(&states, all, base->line_count);
    lines->failed = states.failed;
    if (states.p == NULL)
        return;

    for (size_t i = 0; i < base->run_count; i++)
        if (base->runs[i].edit > base->edits)
            memset(base->runs[i].states, ST_LINE_SHOWN, base->runs[i].line_count);
    st_document_order(base);
    st_document_text(base, lines);

    memcpy(all, states.p, states.n);
    for (size_t i = 0; i < base->span_count; i++) {
        const struct st_span *span = &base->spans[i];
        for (uint32_t k = span->first; k < span->first + span->count; k++)
            st_buf_add_char(lacks, (char)(base->runs[span->run].states[k] == ST_LINE_GONE));
    }
    st_document_order(base);
}

static enum st_code leave_out_later(struct st_document *base, struct st_str text,
                                    const struct edit_side *old, struct edit_side *new)
{
    ST_AUTO(st_buf_release) struct st_buf lines = st_buf_new(), lacks = st_buf_new();
    add_with_later(base, &lines, &lacks);
    ST_AUTO(st_outline_release) struct st_outline known = st_outline_of(st_buf_str(&lines), true);
    ST_AUTO(st_outline_release) struct st_outline pieces = st_outline_of(text, true);
    if (lines.failed || lacks.failed || known.list == NULL || pieces.list == NULL)
        return ST_NO_MEMORY;

    for (size_t i = 0; i < known.count; i++) {
        const struct st_outline_piece *p = &known.list[i];
        if (lacks.p[p->line] && !is_moved(old, p->text))
            leave_out(new, &pieces, p);
    }
    return ST_OK;
}

enum st_code st_edit_leave_out(struct st_document *base, struct st_buf *text)
{
    struct edit_side old = {0}, new = {0};
    struct st_buf lines = st_buf_new();
    st_document_text(base, &lines);
    enum st_code code = lines.failed
                            ? ST_NO_MEMORY
                            : compare_pieces(st_buf_str(&lines), st_buf_str(text), &old, &new);
    if (code == ST_OK && base->run_count > 0)
        code = leave_out_later(base, st_buf_str(text), &old, &new);
    text->n = 0;
    for (size_t i = 0; code == ST_OK && i < new.count; i++)
        if (new.other[i] != LEFT_OUT) {
            size_t size = new.lines[i].n + 1;
            memmove(text->p + text->n, new.lines[i].p, size);
            text->n += size;
        }
    release(&old);
    release(&new);
    st_buf_release(&lines);
    return code;
}
