/*
 * tracked_commit_lines.c - lines that came in a commit, before their records.
 *
 * This copy records such lines itself, as stand-ins: their author may have no Strata. When the
 * originals come, it removes its stand-ins with an ordinary edit. An original came here later than
 * its stand-in, and is older: so neither author knew of the other. Only the younger of two gives
 * way, so two copies never remove both.
 *
 * Texts are compared by pieces: a line that is not empty, or a whole code block. In doubt a piece
 * stays twice.
 */
#include "api/files/merges/tracked_merge.h"

#include "engine/merge/code_fences.h"

#include <stdlib.h>

struct text_piece {
    const struct st_run *run;
    struct st_str text;
    uint32_t first, count; /* of the lines of the run */
    bool paired;
};

/* All pieces that the file ever had, sorted by text, then by arrival. */
struct pieces {
    struct text_piece *list;
    size_t count;
};

static int compare_pieces(const void *a, const void *b)
{
    const struct text_piece *x = a, *y = b;
    int order = st_str_compare(x->text, y->text);
    if (order == 0)
        order = (x->run->edit > y->run->edit) - (x->run->edit < y->run->edit);
    return order != 0 ? order : (x->first > y->first) - (x->first < y->first);
}

static struct pieces pieces_of(const struct st_document *d)
{
    struct pieces all = {calloc(d->line_count + 1, sizeof *all.list), 0};
    for (size_t i = 0; all.list != NULL && i < d->run_count; i++) {
        struct text_piece p = {.run = &d->runs[i]};
        struct st_str rest = p.run->text;
        for (; (p.count = st_piece_next(&rest, &p.text)) > 0; p.first += p.count)
            if (p.count > 1 || (p.text.n > 0 && !st_is_fence(p.text)))
                all.list[all.count++] = p;
    }
    if (all.list != NULL)
        qsort(all.list, all.count, sizeof *all.list, compare_pieces);
    return all;
}

/* How many of its lines were gone before that edit. */
static uint32_t gone_before(const struct text_piece *p, uint64_t edit)
{
    uint32_t count = 0;
    for (uint32_t k = 0; k < p->count; k++) {
        uint64_t end = st_run_line_end(p->run, p->first + k);
        count += end != 0 && end < edit;
    }
    return count;
}

/* Whether b contains the first remaining piece of a, or a removed piece before that. */
static bool has_head(const struct st_run *a, const struct st_run *b)
{
    struct st_str rest = a->text, head, other;
    for (uint32_t line = 0, count; (count = st_piece_next(&rest, &head)) > 0; line += count) {
        if (head.n == 0)
            continue;
        for (struct st_str text = b->text; st_piece_next(&text, &other) > 0;)
            if (st_str_equal(head, other))
                return true;
        if (a->states[line] != ST_LINE_GONE)
            break;
    }
    return false;
}

/* Two sections with different headings may have a line in common: that makes no original. */
static bool is_original(const struct st_run *r, const struct st_run *standin)
{
    return st_hlc_compare(r->time, standin->time) < 0 &&
           r->id.dot.writer.replica != standin->id.dot.writer.replica &&
           (has_head(r, standin) || has_head(standin, r));
}

/* Whether an author has written into a code block. */
static bool is_written_into(const struct st_document *d, const struct text_piece *p)
{
    for (size_t i = 0; p->count > 1 && i < d->run_count; i++) {
        const struct st_line_place *at = &d->runs[i].place;
        uint32_t before = at->line.line + (at->side == ST_SIDE_RIGHT);
        if (d->runs[i].parent == p->run->first_twin && before > p->first &&
            before < p->first + p->count)
            return true;
    }
    return false;
}

/* Removes a piece, with the empty lines in front of it, and with those that end its run. */
static void take_out(struct st_tracked *t, const struct text_piece *p)
{
    struct st_lines_id lines = {p->run->id, p->first, p->run->line_count - 1};
    ST_AUTO(st_buf_release) struct st_buf cuts = st_buf_new();
    while (lines.first > 0 && st_run_line(p->run, lines.first - 1).n == 0)
        lines.first--;
    for (uint32_t k = p->first + p->count; k <= lines.last; k++)
        if (st_run_line(p->run, k).n > 0)
            lines.last = p->first + p->count - 1;
    st_lines_add(&cuts, lines);
    st_tracked_add(t, (struct st_op){.kind = ST_OP_EDIT, .cuts = st_buf_str(&cuts)}, &cuts);
}

/* Once, when the original is new to the file. */
static void report_block(struct st_tracked *t, const struct text_piece *original)
{
    struct st_shown shown;
    struct st_str line = st_run_line(original->run, original->first + 1);
    if (!st_tracked_base(t, &shown) || shown.edits < original->run->edit)
        st_lib_notice(t->s,
                      "%s: the code block with \"%.*s\" was changed before its records came, and "
                      "may be there twice; check it",
                      t->e->path, line.n < 80 ? (int)line.n : 80, line.p);
}

/* A time in the future does not tell which of two is older. */
static bool is_standin(const struct st_tracked *t, const struct st_run *r)
{
    const struct st_env *env = t->s->log.env;
    return r->found && r->id.dot.writer.replica == st_log_writer(&t->s->log).replica &&
           r->time.ms <= env->wall_ms(env->ctx);
}

/* A repair leaves one of two equal pieces. If that is the stand-in, it has to stay. */
static bool is_merged_away(struct st_tracked *t, const struct text_piece *original)
{
    uint64_t end = st_run_line_end(original->run, original->first);
    return end != 0 && st_tracked_is_repair(t, end);
}

/* Pairs stand-ins and originals among pieces with the same text. */
static void pair(struct st_tracked *t, struct text_piece *same, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        size_t k = is_standin(t, same[i].run) ? i + 1 : count;
        while (k < count && (same[k].paired || !is_original(same[k].run, same[i].run)))
            k++;
        if (k < count) {
            /* An author who removed the only such piece meant the original. */
            bool removed = k == 1 && gone_before(&same[i], same[k].run->edit) == same[i].count;
            same[k].paired = true;
            const struct text_piece *p = &same[removed ? k : i];
            uint32_t gone = gone_before(p, UINT64_MAX);
            if (gone == p->count || (!removed && is_merged_away(t, &same[k])))
                continue;
            if (gone > 0 || is_written_into(&t->text, p))
                report_block(t, &same[k]);
            else
                take_out(t, p);
        } else if (!same[i].paired && gone_before(&same[i], UINT64_MAX) > 0) {
            break; /* what follows may be this piece, moved: other copies rely on it */
        }
    }
}

int st_tracked_drop_standins(struct st_tracked *t)
{
    /* Equal lines of JSON or code say nothing. Their merge finds equal changes by itself. */
    if (st_tracked_is_rigid(t))
        return STRATA_OK;

    bool any = false;
    for (size_t i = 0; !any && i < t->text.run_count; i++)
        any = is_standin(t, &t->text.runs[i]);
    if (!any)
        return STRATA_OK;

    int code = st_tracked_read_history(t);
    if (code != STRATA_OK)
        return code;
    struct pieces all = pieces_of(&t->text);
    if (all.list == NULL)
        return st_lib_no_memory(t->s);
    for (size_t i = 0, end = 0; i < all.count; i = end) {
        while (end < all.count && st_str_equal(all.list[i].text, all.list[end].text))
            end++;
        pair(t, all.list + i, end - i);
    }
    free(all.list);
    return st_tracked_apply(t);
}
