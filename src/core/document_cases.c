/*
 * document_cases.c - what two authors changed at the same time, for a person to settle.
 *
 * Where two operations took out the same line, and neither author knew of the other, the run of
 * that line has an 'o' row. The operations are rivals while they leave different texts there: two
 * runs that still have lines, or one such run and a plain removal. Rivals that share a line,
 * directly or through others, are one case. The 'o' row goes when no rivals are left; lines that
 * are gone never come back, so only another removal can make it necessary again.
 */
#include "core/document_internal.h"

#define NONE SIZE_MAX

struct member {
    struct st_rival rival;
    struct st_line_place place; /* of the lines that the rival added */
    size_t size;                /* of their text */
    size_t like;                /* the first member with the same text; may be this one */
    size_t group;               /* another member of the same case, or this one */
};

struct cases {
    const struct st_kv *kv;
    struct st_str entity;
    struct st_buf runs;    /* ids of the runs with an 'o' row */
    struct st_buf settled; /* ids of the runs that no longer need one */
    struct st_buf lines;   /* the disputed lines: struct old */
    struct st_buf rivals;  /* of the current run: struct taker */
    struct st_buf key, row, other, third;
    struct member list[ST_RIVALS_MAX];
    size_t count;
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

static enum st_code collect_run(void *arg, struct st_str key, struct st_str value)
{
    struct cases *x = arg;
    struct st_run_id id;
    (void)value;
    if (!st_run_key_split(key, &id))
        return ST_DAMAGED;
    st_buf_add(&x->runs, &id, sizeof id);
    return x->runs.failed ? ST_NO_MEMORY : ST_OK;
}

static enum st_code read_run(struct cases *x, struct st_run_id id, struct st_buf *row,
                             struct st_run *out, bool *found)
{
    st_buf_reset(&x->key);
    st_run_key(&x->key, ST_ROW_RUN, x->entity, id);
    enum st_code code = st_kv_get(x->kv, &x->key, row, found);
    out->id = id;
    return code != ST_OK || !*found || st_run_decode(st_buf_str(row), out) ? code : ST_DAMAGED;
}

/* --- what an operation left ------------------------------------------------------------------- */

static bool has_lines(const struct st_run *r)
{
    uint32_t line = 0, next;
    while (line < r->line_count && st_cuts_have(r->cuts, line, &next))
        line = next;
    return line < r->line_count;
}

/* Whether two runs are twins (document_twins.c). Their parents must be the same run, or twins
 * too. */
static enum st_code are_twins(struct cases *x, struct st_run_id a, struct st_run_id b, bool *twins)
{
    *twins = true;
    while (*twins && st_run_id_compare(a, b) != 0) {
        struct st_run r, other;
        bool found, other_found = false;
        enum st_code code = read_run(x, a, &x->other, &r, &found);
        if (code == ST_OK)
            code = read_run(x, b, &x->third, &other, &other_found);
        if (code != ST_OK)
            return code;
        *twins = found && other_found && st_dot_compare(a.dot, b.dot) != 0 &&
                 r.place.side == other.place.side && r.place.line.line == other.place.line.line &&
                 st_str_equal(r.text, other.text);
        if (r.place.side == ST_SIDE_START)
            break;
        a = r.place.line.run;
        b = other.place.line.run;
    }
    return ST_OK;
}

static enum st_code find_like(struct cases *x, size_t i)
{
    struct member *m = &x->list[i];
    enum st_code code = ST_OK;
    for (size_t j = 0; code == ST_OK && m->like == i && j < i; j++) {
        const struct member *other = &x->list[j];
        bool same = other->like == j && other->rival.changed == m->rival.changed;
        if (same && m->rival.changed) {
            same = other->size == m->size && other->place.side == m->place.side &&
                   other->place.line.line == m->place.line.line;
            if (same)
                code = are_twins(x, m->rival.by, other->rival.by, &same);
        }
        if (code == ST_OK && same)
            m->like = j;
    }
    return code;
}

/* Finds or adds the member for an operation. *member is NONE if all its lines are gone, or if the
 * list is full. */
static enum st_code member_of(struct cases *x, struct st_run_id by, size_t *member)
{
    struct st_run r;
    bool changed;
    for (*member = 0; *member < x->count; ++*member)
        if (st_run_id_compare(x->list[*member].rival.by, by) == 0)
            return ST_OK;
    *member = NONE;
    enum st_code code = read_run(x, by, &x->other, &r, &changed);
    if (code != ST_OK || (changed && !has_lines(&r)))
        return code;
    if (x->count == ST_RIVALS_MAX) {
        x->full = true;
        return ST_OK;
    }
    size_t i = x->count++;
    x->list[i] = (struct member){.rival = {by, changed}, .like = i, .group = i};
    if (changed) {
        x->list[i].place = r.place;
        x->list[i].size = r.text.n;
    }
    *member = i;
    return find_like(x, i);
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

static enum st_code find_rivals(struct cases *x, struct st_run_id run)
{
    struct st_run r;
    bool found, any = false;
    enum st_code code = read_run(x, run, &x->row, &r, &found);
    st_buf_reset(&x->rivals);
    while (code == ST_OK && found && r.removals.n > 0) {
        struct taker t;
        if (!st_removal_take(&r.removals, &t.removal))
            return ST_DAMAGED;
        code = member_of(x, t.removal.run, &t.member);
        if (code == ST_OK && t.member != NONE)
            st_buf_add(&x->rivals, &t, sizeof t);
    }
    const struct taker *list = (void *)x->rivals.p;
    size_t count = x->rivals.n / sizeof *list;
    for (size_t i = 0; code == ST_OK && i < count; i++)
        for (size_t j = 0; j < i; j++)
            any = add_pair(x, run, &list[i], &list[j]) || any;
    if (!any && !x->full)
        st_buf_add(&x->settled, &run, sizeof run);
    bool failed = x->lines.failed || x->rivals.failed || x->settled.failed;
    return code == ST_OK && failed ? ST_NO_MEMORY : code;
}

/* --- reporting -------------------------------------------------------------------------------- */

/* Lists the rivals of a case, sorted. If several left the same text, only the first is listed. */
static size_t list_rivals(const struct cases *x, size_t group, struct st_rival *out)
{
    size_t likes[ST_RIVALS_MAX], count = 0, kept = 0;
    for (size_t i = 0; i < x->count; i++) {
        const struct member *m = &x->list[i];
        if (group_of(x, i) != group)
            continue;
        size_t at = count++;
        for (; at > 0 && st_run_id_compare(out[at - 1].by, m->rival.by) > 0; at--) {
            out[at] = out[at - 1];
            likes[at] = likes[at - 1];
        }
        out[at] = m->rival;
        likes[at] = m->like;
    }
    for (size_t i = 0; i < count; i++) {
        size_t j = 0;
        while (j < kept && likes[j] != likes[i])
            j++;
        if (j < kept)
            continue;
        likes[kept] = likes[i];
        out[kept++] = out[i];
    }
    return kept;
}

static enum st_code report_case(struct cases *x, size_t group,
                                enum st_code (*visit)(void *arg, const struct st_case *c),
                                void *arg)
{
    struct st_rival rivals[ST_RIVALS_MAX];
    size_t count = list_rivals(x, group, rivals);
    if (count < 2)
        return ST_OK;
    st_buf_reset(&x->row);
    st_buf_reset(&x->key);
    st_buf_add_text(&x->key, ST_DOCUMENT_CASE);
    st_run_id_add(&x->key, rivals[0].by);
    for (size_t i = 0; i < x->lines.n / sizeof(struct old); i++) {
        struct old old;
        memcpy(&old, x->lines.p + i * sizeof old, sizeof old);
        if (group_of(x, old.member) == group)
            st_buf_add(&x->row, &old.lines, sizeof old.lines);
    }
    if (x->key.failed || x->row.failed)
        return ST_NO_MEMORY;
    struct st_case found = {st_buf_str(&x->key), rivals, count, (void *)x->row.p,
                            x->row.n / sizeof(struct st_lines_id)};
    return visit(arg, &found);
}

/* settled: gets the ids of runs whose 'o' row is not needed any more; may be NULL. */
static enum st_code each_case(const struct st_kv *kv, struct st_str entity,
                              const struct st_alloc *alloc, struct st_buf *settled,
                              enum st_code (*visit)(void *arg, const struct st_case *c), void *arg)
{
    struct cases x = {.kv = kv, .entity = entity};
    struct st_buf *const bufs[] = {&x.runs, &x.settled, &x.lines, &x.rivals,
                                   &x.key,  &x.row,     &x.other, &x.third};
    for (size_t i = 0; i < sizeof bufs / sizeof *bufs; i++)
        st_buf_init(bufs[i], alloc);
    st_run_prefix(&x.key, ST_ROW_OVERLAP, entity);
    enum st_code code = st_kv_each(kv, &x.key, collect_run, &x);
    for (size_t i = 0; code == ST_OK && i < x.runs.n; i += sizeof(struct st_run_id)) {
        struct st_run_id run;
        memcpy(&run, x.runs.p + i, sizeof run);
        code = find_rivals(&x, run);
    }
    for (size_t i = 0; code == ST_OK && i < x.count; i++)
        if (group_of(&x, i) == i)
            code = report_case(&x, i, visit, arg);
    if (settled != NULL)
        st_buf_add(settled, x.settled.p, x.settled.n);
    for (size_t i = 0; i < sizeof bufs / sizeof *bufs; i++)
        st_buf_release(bufs[i]);
    return code;
}

enum st_code st_document_cases(const struct st_kv *kv, struct st_str entity,
                               const struct st_alloc *alloc,
                               enum st_code (*visit)(void *arg, const struct st_case *c), void *arg)
{
    return each_case(kv, entity, alloc, NULL, visit, arg);
}

/* --- the 'p' rows ----------------------------------------------------------------------------- */

/* Collects names, each after its length. */
static enum st_code collect_pending(void *arg, struct st_str key, struct st_str value)
{
    struct st_buf *names = arg;
    struct st_str entity, name;
    (void)value;
    if (!st_key_split(key, &entity, &name))
        return ST_DAMAGED;
    st_row_add_bytes(names, name);
    return names->failed ? ST_NO_MEMORY : ST_OK;
}

static enum st_code collect_open(void *arg, const struct st_case *c)
{
    struct st_buf *names = arg;
    st_row_add_bytes(names, c->name);
    return names->failed ? ST_NO_MEMORY : ST_OK;
}

static bool has_name(struct st_str names, struct st_str name)
{
    struct st_str one;
    while (st_row_take_bytes(&names, &one))
        if (st_str_equal(one, name))
            return true;
    return false;
}

/* Puts or deletes the 'p' row of each name that is not in `except`. */
static enum st_code change_rows(const struct st_change *c, struct st_str names,
                                struct st_str except, bool put)
{
    const struct st_kv *kv = c->s->kv;
    struct st_str name;
    enum st_code code = ST_OK;
    while (code == ST_OK && st_row_take_bytes(&names, &name)) {
        if (has_name(except, name))
            continue;
        st_buf_reset(&c->s->key);
        st_key_pending(&c->s->key, c->op->entity, name);
        code = st_kv_mark(kv, &c->s->key, put);
    }
    return code;
}

/* Deletes the 'o' rows of these runs. */
static enum st_code forget(const struct st_change *c, const struct st_buf *settled)
{
    const struct st_kv *kv = c->s->kv;
    enum st_code code = settled->failed ? ST_NO_MEMORY : ST_OK;
#ifdef ST_DEFECT_SETTLED_KEPT
    return code;
#endif
    for (size_t i = 0; code == ST_OK && i < settled->n; i += sizeof(struct st_run_id)) {
        struct st_run_id run;
        memcpy(&run, settled->p + i, sizeof run);
        st_buf_reset(&c->s->key);
        st_run_key(&c->s->key, ST_ROW_OVERLAP, c->op->entity, run);
        code = st_kv_mark(kv, &c->s->key, false);
    }
    return code;
}

enum st_code st_document_follow_cases(const struct st_change *c)
{
    struct st_state *s = c->s;
    st_buf_reset(&s->rows); /* the cases that are open now */
    st_buf_reset(&s->held); /* the cases that were open */
    st_buf_reset(&s->value);
    enum st_code code =
        each_case(s->kv, c->op->entity, s->alloc, &s->value, collect_open, &s->rows);
    if (code == ST_OK)
        code = forget(c, &s->value);
    st_buf_reset(&s->key);
    st_key_pending(&s->key, c->op->entity, ST_STR(ST_DOCUMENT_CASE));
    if (s->key.failed)
        return ST_NO_MEMORY;
    if (code == ST_OK) /* without the byte that ends a name */
        code = s->kv->scan(s->kv->ctx, (struct st_str){s->key.p, s->key.n - 1},
                           (struct st_str){NULL, 0}, collect_pending, &s->held);
    if (code == ST_OK)
        code = change_rows(c, st_buf_str(&s->held), st_buf_str(&s->rows), false);
    if (code == ST_OK)
        code = change_rows(c, st_buf_str(&s->rows), st_buf_str(&s->held), true);
    return code;
}
