/* text_edit_known.c - finds the lines of a text that are newer than its base, but recorded already. See text_edit.h. */
#include "engine/markdown/text_edit.h"

#include "base/util/hash_map.h"
#include "base/util/text_scan.h"
#include "engine/markdown/outline.h"
#include "engine/markdown/text_compare.h"
#include "engine/merge/code_fences.h"

#include <stdlib.h>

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

/* Counts how many more of each line the text has than the base. */
static void count_surplus(const struct st_document *base, struct st_str text, struct st_map *out)
{
    for (struct st_str line; st_line_next(&text, &line);)
        ++*st_map_at(out, 0, line);

    for (const struct st_span *span = base->spans; span < base->spans + base->span_count; span++)
        for (uint32_t k = span->first; k < span->first + span->count; k++) {
            struct st_str line = st_run_line(&base->runs[span->run], k);
            if (st_map_get(out, 0, line) > 0)
                --*st_map_at(out, 0, line);
        }
}

/* A later edit may have removed a line of the base and written it again, as a move does. If the base got
 * that line too, the text would seem to remove one of two. */
static bool take_surplus(struct st_map *surplus, struct st_str line)
{
    if (st_map_get(surplus, 0, line) == 0)
        return st_line_trim(line).n == 0;
    --*st_map_at(surplus, 0, line);
    return true;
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
    struct st_map surplus = {0};
    count_surplus(base, text, &surplus);
    for (size_t i = 0; code == ST_OK && i < now->span_count; i++) {
        const struct st_span *span = &now->spans[i];
        const struct st_run *r = &now->runs[span->run];
        for (uint32_t k = span->first; k < span->first + span->count; k++, n++) {
            bool is_later = r->edit > base->edits && match[n] != ST_NO_LINE;
            has[r->states + k - all] = is_later && take_surplus(&surplus, st_run_line(r, k));
        }
    }
    if (!st_map_release(&surplus))
        code = ST_NO_MEMORY;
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
static void leave_out(struct st_compared *text, const struct st_outline *pieces,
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
static bool is_moved(const struct st_compared *old, struct st_str piece)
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
                                    const struct st_compared *old, struct st_compared *new)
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
    struct st_compared old = {0}, new = {0};
    struct st_buf lines = st_buf_new();
    st_document_text(base, &lines);
    enum st_code code = lines.failed
                            ? ST_NO_MEMORY
                            : st_compare_pieces(st_buf_str(&lines), st_buf_str(text), &old, &new);
    if (code == ST_OK && base->run_count > 0)
        code = leave_out_later(base, st_buf_str(text), &old, &new);
    size_t kept = 0;
    for (size_t i = 0; code == ST_OK && i < new.count; i++)
        if (new.other[i] != LEFT_OUT) {
            size_t size = new.lines[i].n + 1;
            memmove(text->p + kept, new.lines[i].p, size);
            kept += size;
        }
    st_buf_truncate(text, kept);
    st_compared_release(&old);
    st_compared_release(&new);
    st_buf_release(&lines);
    return code;
}
