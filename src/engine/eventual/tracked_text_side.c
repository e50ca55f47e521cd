/*
 * tracked_text_side.c - one author's version of lines that several authors changed at the same time:
 * that part of the text as if only this author had changed it.
 */
#include "engine/eventual/tracked_text_side.h"

#include "engine/eventual/tracked_text_internal.h"

static bool is_by(const struct st_removal *removal, const struct st_rival *rival)
{
    return st_run_id_compare(rival->changed ? removal->run : removal->by, rival->by) == 0;
}

/* What took a line out: nothing, the chosen rival, another rival, or an operation outside the
 * case. */
enum taken { TAKEN_NOT, TAKEN_CHOSEN, TAKEN_OTHER, TAKEN_ELSEWHERE };

static enum taken taken_by(const struct st_run *r, uint32_t line, const struct st_case *c,
                           size_t chosen)
{
    struct st_str removals = r->removals;
    struct st_removal removal;
    enum taken taken = TAKEN_NOT;
    while (st_removal_take(&removals, &removal)) {
        size_t i = 0;
        if (line < removal.first || line - removal.first >= removal.count)
            continue;
        while (i < c->rival_count && !is_by(&removal, &c->rivals[i]))
            i++;
        if (i == c->rival_count)
            return TAKEN_ELSEWHERE;
        if (taken != TAKEN_CHOSEN)
            taken = i == chosen ? TAKEN_CHOSEN : TAKEN_OTHER;
    }
    return taken;
}

/* Returns the rival that added the run, or NULL. */
static const struct st_rival *rival_of(const struct st_case *c, const struct st_run *r)
{
    for (size_t i = 0; i < c->rival_count; i++)
        if (c->rivals[i].changed && st_run_id_compare(c->rivals[i].by, r->id) == 0)
            return &c->rivals[i];
    return NULL;
}

void st_case_side(struct st_document *d, const struct st_case *c, size_t chosen, struct st_buf *out,
                  bool *restored)
{
    *restored = false;
    for (size_t i = 0; i < d->run_count; i++) {
        struct st_run *r = &d->runs[i];
        const struct st_rival *rival = rival_of(c, r);
        for (uint32_t k = 0; k < r->line_count; k++) {
            if (r->states[k] != ST_LINE_GONE) {
                if (rival != &c->rivals[chosen])
                    r->states[k] = ST_LINE_GONE;
            } else if (r->removals.n > 0 && taken_by(r, k, c, chosen) == TAKEN_OTHER) {
                r->states[k] = ST_LINE_SHOWN;
                *restored = true;
            }
        }
    }
    st_document_order(d);
    st_document_text(d, out);
    if (out->n > 0)
        st_buf_truncate(out, out->n - 1);
}

size_t st_case_cut_count(const struct st_document *d, const struct st_case *c)
{
    size_t count = 0;
    for (size_t i = 0; i < d->run_count; i++) {
        const struct st_run *r = &d->runs[i];
        for (uint32_t k = 0; r->removals.n > 0 && k < r->line_count; k++)
            if (r->states[k] == ST_LINE_GONE && taken_by(r, k, c, SIZE_MAX) == TAKEN_OTHER)
                count += st_run_line(r, k).n > 0;
    }
    return count;
}
