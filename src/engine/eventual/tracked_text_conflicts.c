/*
 * tracked_text_conflicts.c - what two authors changed at the same time, for a person to settle.
 *
 * Where two operations took out the same line, and neither author knew of the other, the run of
 * that line has an 'o' row. The operations are rivals while they leave different texts there: two
 * runs that still have lines, or one such run and a plain removal. Rivals that share a line,
 * directly or through others, are one case. The 'o' row goes when no rivals are left; lines that
 * are gone never come back, so only another removal can make it necessary again.
 */
#include "engine/eventual/tracked_text_internal.h"

#define NONE SIZE_MAX

struct member {
    struct st_rival rival;
    struct st_line_place place; /* of the lines that the rival added */
    size_t size;                /* of their text */
    size_t like;                /* the first member with the same text; may be this one */
    size_t group;               /* another member of the same case, or this one */
};

struct cases {
    struct st_work w;
    struct st_str entity;
    struct st_buf lines;  /* the disputed lines: struct old */
    struct st_buf rivals; /* of the current run: struct taker */
    struct st_buf row, other_row;
    struct member list[ST_RIVALS_MAX];
    struct st_rival reported[ST_RIVALS_MAX];
    size_t count; /* of the list */
    bool full;
};

struct old {
    struct st_lines_id lines;
    size_t member;
};

struct taker {
    struct st_removal removal;
    size_t member;
};

/* --- what an operation left ------------------------------------------------------------------- */

static bool has_lines(const struct st_run *r)
{
    uint32_t line = 0, next;
    while (line < r->line_count && st_cuts_have(r->cuts, line, &next))
        line = next;
    return line < r->line_count;
}

/* Whether two runs are twins (tracked_text_duplicates.c). Their parents must be the same run, or twins
 * too. */
static bool are_twins(struct cases *x, struct st_run_id a, struct st_run_id b)
{
    while (st_run_id_compare(a, b) != 0) {
        struct st_run r, other;
        if (!st_run_load(&x->w, x->entity, a, &x->row, &r) ||
            !st_run_load(&x->w, x->entity, b, &x->other_row, &other))
            return false;
        if (st_dot_compare(a.dot, b.dot) == 0 || r.place.side != other.place.side ||
            r.place.line.line != other.place.line.line || !st_str_equal(r.text, other.text))
            return false;
        if (r.place.side == ST_SIDE_START)
            break;
        a = r.place.line.run;
        b = other.place.line.run;
    }
    return true;
}

static bool left_same_text(struct cases *x, const struct member *a, const struct member *b)
{
    if (!a->rival.changed || !b->rival.changed)
        return a->rival.changed == b->rival.changed;
    return a->size == b->size && a->place.side == b->place.side &&
           a->place.line.line == b->place.line.line && are_twins(x, a->rival.by, b->rival.by);
}

/* Finds or adds the member for an operation. Returns NONE if all its lines are gone, or if the
 * list is full. */
static size_t member_of(struct cases *x, struct st_run_id by)
{
    struct st_run r = {0};
    for (size_t i = 0; i < x->count; i++)
        if (st_run_id_compare(x->list[i].rival.by, by) == 0)
            return i;
    bool changed = st_run_load(&x->w, x->entity, by, &x->row, &r);
    if (changed && !has_lines(&r))
        return NONE;
    if (x->count == ST_RIVALS_MAX) {
        x->full = true;
        return NONE;
    }
    size_t i = x->count++;
    x->list[i] = (struct member){{by, changed}, r.place, r.text.n, .like = i, .group = i};
    for (size_t j = 0; x->list[i].like == i && j < i; j++)
        if (x->list[j].like == j && left_same_text(x, &x->list[i], &x->list[j]))
            x->list[i].like = j;
    return i;
}

/* --- operations that took out the same line --------------------------------------------------- */

static size_t group_of(const struct cases *x, size_t i)
{
    while (x->list[i].group != i)
        i = x->list[i].group;
    return i;
}

/* If the two are rivals, puts them into one case and returns true. */
static bool add_pair(struct cases *x, struct st_run_id run, const struct taker *a,
                     const struct taker *b)
{
    const struct st_removal *p = &a->removal, *q = &b->removal;
    uint32_t from = p->first > q->first ? p->first : q->first;
    uint32_t p_end = p->first + p->count, q_end = q->first + q->count;
    uint32_t end = p_end < q_end ? p_end : q_end;
    if (from >= end || x->list[a->member].like == x->list[b->member].like)
        return false;
    size_t i = group_of(x, a->member), j = group_of(x, b->member);
    x->list[i > j ? i : j].group = i > j ? j : i;
    struct old old = {{run, from, end - 1}, i};
    st_buf_add(&x->lines, &old, sizeof old);
    return true;
}

/* Returns whether the run still needs its 'o' row. */
static bool find_rivals(struct cases *x, struct st_run_id run)
{
    struct st_run r;
    struct taker t;
    bool found = st_run_load(&x->w, x->entity, run, &x->w.row, &r), any = false;
    st_buf_reset(&x->rivals);
    while (found && r.removals.n > 0 &&
           st_work_expect(&x->w, st_removal_take(&r.removals, &t.removal))) {
        t.member = member_of(x, t.removal.run);
        if (t.member == NONE)
            continue;
        const struct taker *earlier = (void *)x->rivals.p;
        for (size_t i = 0; i < x->rivals.n / sizeof t; i++)
            any = add_pair(x, run, &t, &earlier[i]) || any;
        st_buf_add(&x->rivals, &t, sizeof t);
    }
    return any || x->full;
}

/* Needs a work that has begun. `tidy` deletes the 'o' rows that are not needed any more. */
static void find_cases(struct cases *x, bool tidy)
{
    struct st_work *w = &x->w;
    struct st_run_id run;
    x->lines = x->rivals = x->row = x->other_row = (struct st_buf){.alloc = &w->alloc};
    st_key_begin(st_work_key(w), ST_ROW_OVERLAP, x->entity);
    struct st_str rows = st_work_list(w), key, value;
    while (st_row_list_take(&rows, &key, &value) &&
           st_work_expect(w, st_run_key_split(key, &run))) {
        if (find_rivals(x, run) || !tidy)
            continue;
        st_buf_add_str(st_work_key(w), key);
        st_work_mark(w, false);
    }
}

/* --- reporting -------------------------------------------------------------------------------- */

/* Lists the rivals of a case, sorted. If several left the same text, only the first is listed. */
static size_t list_rivals(const struct cases *x, size_t group, struct st_rival *out)
{
    const struct st_rival *firsts[ST_RIVALS_MAX] = {0}; /* for each text */
    size_t count = 0;
    for (size_t i = 0; i < x->count; i++) {
        const struct member *m = &x->list[i];
        if (group_of(x, i) == group &&
            (firsts[m->like] == NULL || st_run_id_compare(m->rival.by, firsts[m->like]->by) < 0))
            firsts[m->like] = &m->rival;
    }
    for (size_t i = 0; i < x->count; i++) {
        if (firsts[i] == NULL)
            continue;
        size_t at = count++;
        for (; at > 0 && st_run_id_compare(out[at - 1].by, firsts[i]->by) > 0; at--)
            out[at] = out[at - 1];
        out[at] = *firsts[i];
    }
    return count;
}

/* False unless this member is the first of an open case. The case is lent. */
static bool case_of(struct cases *x, size_t group, struct st_case *out)
{
    struct st_buf name = {.alloc = &x->w.alloc}, lines = {.alloc = &x->w.alloc};
    const struct old *old = (void *)x->lines.p;
    size_t count = group_of(x, group) == group ? list_rivals(x, group, x->reported) : 0;
    if (count < 2)
        return false;
    st_buf_add_text(&name, ST_DOCUMENT_CASE);
    st_run_id_add(&name, x->reported[0].by);
    for (size_t i = 0; i < x->lines.n / sizeof *old; i++)
        if (group_of(x, old[i].member) == group)
            st_buf_add(&lines, &old[i].lines, sizeof old->lines);
    *out = (struct st_case){st_buf_str(&name), x->reported, count, (void *)lines.p,
                            lines.n / sizeof old->lines};
    return x->w.code == ST_OK;
}

enum st_code st_document_cases(const struct st_kv *kv, struct st_str entity,
                               const struct st_alloc *alloc,
                               enum st_code (*visit)(void *arg, const struct st_case *c), void *arg)
{
    struct cases x = {.entity = entity};
    struct st_case open;
    st_work_begin(&x.w, kv, alloc);
    find_cases(&x, false);
    for (size_t i = 0; i < x.count; i++)
        if (case_of(&x, i, &open))
            st_work_note(&x.w, visit(arg, &open));
    return st_work_end(&x.w);
}

void st_document_follow_cases(const struct st_change *c)
{
    struct cases x = {.entity = c->op->entity};
    struct st_case open;
    st_work_begin(&x.w, c->w->kv, c->w->heap);
    st_work_note(&x.w, c->w->code);
    find_cases(&x, true);
    st_key_begin(st_work_key(&x.w), 'p', x.entity);
    st_buf_add_text(&x.w.key, ST_DOCUMENT_CASE);
    st_work_delete_all(&x.w);
    for (size_t i = 0; i < x.count; i++) {
        if (!case_of(&x, i, &open))
            continue;
        st_key_pending(st_work_key(&x.w), x.entity, open.name);
        st_work_mark(&x.w, true);
    }
    st_work_note(c->w, st_work_end(&x.w));
}
