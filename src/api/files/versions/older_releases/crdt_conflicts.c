/* crdt_conflicts.c - the conflicts that the line CRDT finds by itself. See repairs.h. */
#include "api/files/versions/older_releases/crdt_conflicts.h"

#include "api/facts/facts.h"
#include "api/files/versions/conflict_items.h"
#include "api/files/versions/save_texts.h"
#include "base/util/hash_map.h"
#include "engine/eventual/tracked_text_side.h"

/* The upper half of the name of such a conflict. */
#define NAME_MARK UINT64_C(0xffffffff00000000)

struct conflict_walk {
    const struct st_tracked *t;
    struct st_conflicts *all;
    struct st_saves *h;
    struct st_file_ops *ends;
    bool has_others;
};

bool st_is_crdt_conflict(struct st_str entity, struct st_str attribute)
{
    return st_entity_kind(entity) == ST_ENTITY_DOCUMENT &&
           st_take_text(&attribute, ST_DOCUMENT_CASE) && attribute.n > 0;
}

bool st_crdt_conflict_id(uint64_t name, uint32_t *id)
{
    *id = (uint32_t)name;
    return (name & NAME_MARK) == NAME_MARK;
}

static uint64_t name_of(const struct conflict_walk *w, const struct st_case *c)
{
    return NAME_MARK | st_conflict_id(st_str_of(w->t->entity), c->name);
}

static struct st_conflict *conflict_of(const struct conflict_walk *w, const struct st_case *c)
{
    uint64_t name = name_of(w, c);
    for (size_t i = 0; i < w->all->count; i++)
        if (w->all->list[i]->name == name)
            return w->all->list[i];
    return NULL;
}

static enum st_code walk(struct conflict_walk *w,
                         enum st_code (*visit)(void *arg, const struct st_case *c))
{
    enum st_code code = st_document_cases(st_index_kv(w->t->s->index), st_str_of(w->t->entity),
                                          st_alloc_libc(), visit, w);
    return code == ST_OK && w->all->failed ? ST_NO_MEMORY : code;
}

static const struct st_document *shown_lines(struct st_saves *h)
{
    st_saves_show(h, ST_ALL_SAVES);
    st_document_sort(&h->lines);
    return &h->lines;
}

/* --- loading ---------------------------------------------------------------------------------- */

static void add_line(struct st_buf *text, struct st_str line)
{
    st_buf_add_str(text, line);
    st_buf_add_char(text, '\n');
}

/* Without blank lines at its ends, as the version of a merge. */
static struct st_str keep_lines(struct st_conflicts *all, struct st_buf *text)
{
    struct st_str whole = st_buf_str(text), lines = st_text_trim(whole, "\n");
    struct st_str copy =
        st_conflicts_copy(all, (struct st_str){lines.p, lines.n > 0 ? lines.n + 1 : 0});
    all->failed = all->failed || text->failed;
    st_buf_release(text);
    return copy;
}

/* NULL: the rival has only removed lines. */
static const struct st_run *run_of(const struct st_document *d, const struct st_rival *rival)
{
    return rival->changed ? st_document_run(d, rival->by) : NULL;
}

/* What is left of the lines that a rival has written. */
static struct st_str lines_of(struct st_conflicts *all, const struct st_run *r)
{
    struct st_buf text = st_buf_new();
    for (uint32_t k = 0; r != NULL && k < r->line_count; k++)
        if (r->states[k] != ST_LINE_GONE)
            add_line(&text, st_run_line(r, k));
    return keep_lines(all, &text);
}

static struct st_str original_of(struct st_conflicts *all, const struct st_document *d,
                                 const struct st_case *c)
{
    struct st_buf text = st_buf_new();
    for (size_t i = 0; i < c->line_count; i++) {
        struct st_lines_id lines = c->lines[i];
        const struct st_run *r = st_document_run(d, lines.run);
        bool repeats = i > 0 && st_run_id_compare(c->lines[i - 1].run, lines.run) == 0 &&
                       c->lines[i - 1].first == lines.first;
        for (uint32_t k = lines.first;
             r != NULL && !repeats && k <= lines.last && k < r->line_count; k++)
            add_line(&text, st_run_line(r, k));
    }
    return keep_lines(all, &text);
}

/* The lines of the text in front of a run. Each span has one at least, so the last few spans suffice. */
static struct st_str lines_before(struct st_conflicts *all, const struct st_document *d,
                                  const struct st_run *r)
{
    size_t end = 0;
    while (end < d->span_count && d->runs[d->spans[end].run].first_twin != r->first_twin)
        end++;

    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    for (size_t i = end > ST_BEFORE_LINE_COUNT ? end - ST_BEFORE_LINE_COUNT : 0; i < end; i++)
        for (uint32_t k = 0; k < d->spans[i].count; k++)
            add_line(&text, st_run_line(&d->runs[d->spans[i].run], d->spans[i].first + k));
    all->failed = all->failed || text.failed;
    return st_conflicts_copy(all, st_lines_before(st_buf_str(&text), text.n));
}

/* Only the record has the time of a removal. Found lines name no record. */
static enum st_code read_author(const struct conflict_walk *w, const struct st_rival *rival,
                                const struct st_run *r, struct st_author *out)
{
    if (r != NULL) {
        *out = (struct st_author){st_conflicts_copy(w->all, r->agent),
                                  r->found ? 0 : r->id.dot.writer.replica, r->time.ms};
        return ST_OK;
    }

    struct st_past_op past;
    *out = (struct st_author){.agent = ST_STR(""), .replica = rival->by.dot.writer.replica};
    enum st_code code = st_history_find(w->t->s, st_str_of(w->t->entity), ST_STR(ST_DOCUMENT_TEXT),
                                        rival->by.dot, ST_ANY_OP, &past);
    if (code != ST_OK)
        return code == ST_NOT_FOUND ? ST_OK : code;
    out->agent = st_conflicts_copy(w->all, past.record.agent);
    out->time_ms = past.record.time.ms;
    return ST_OK;
}

static enum st_code load_conflict(void *arg, const struct st_case *c)
{
    const struct conflict_walk *w = arg;
    const struct st_document *d = shown_lines(w->h);
    struct st_conflict loaded = {.kind = ST_CONFLICT_LINES,
                                 .origin = ST_ORIGIN_CRDT,
                                 .name = name_of(w, c),
                                 .original = original_of(w->all, d, c),
                                 .is_in_crdt = true};
    for (size_t i = 0; i < c->rival_count; i++) {
        const struct st_run *r = run_of(d, &c->rivals[i]);
        struct st_version v = {0};
        v.answer = v.shown = lines_of(w->all, r);
        v.is_kept = v.shown.n > 0;
        enum st_code code = read_author(w, &c->rivals[i], r, &v.author);
        if (code != ST_OK)
            return code;
        if (v.is_kept)
            v.before = lines_before(w->all, d, r);
        st_conflict_add_version(&loaded, v);
    }

    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    st_document_text(d, &text);
    w->all->failed |= text.failed;
    st_conflict_find_context(w->all, &loaded, st_buf_str(&text));
    (void)st_conflicts_append(w->all, &loaded);
    return ST_OK;
}

void st_crdt_conflicts_load(struct st_saves *h, struct st_conflicts *all)
{
    if (h->code == ST_OK)
        st_saves_check(h, walk(&(struct conflict_walk){h->t, all, .h = h}, load_conflict));
}

/* --- standing in for new conflicts ------------------------------------------------------------ */

/* The CRDT can only offer lines that the file has, or their removal. */
static bool is_plain(const struct st_conflict *c)
{
    if (c->origin != ST_ORIGIN_MERGE || c->kind != ST_CONFLICT_LINES || c->is_closed)
        return false;
    for (size_t i = 0; i < c->version_count; i++) {
        const struct st_version *v = &c->versions[i];
        if (v->place.n > 0 || !st_str_equal(v->answer, v->shown))
            return false;
    }
    return true;
}

/* Lines that are not blank, in a map with these scopes. */
enum { OLD_LINES, NEW_LINES };

static size_t note_lines(struct st_map *lines, size_t scope, struct st_str text)
{
    size_t count = 0;
    for (struct st_str line; st_line_next(&text, &line);) {
        *st_map_at(lines, scope, line) = 1;
        count += line.n > 0;
    }
    return count;
}

/* Returns their number, or 0 unless the map has them all. */
static size_t count_known(const struct st_map *lines, size_t scope, struct st_str text)
{
    size_t count = 0;
    for (struct st_str line; st_line_next(&text, &line);) {
        if (line.n > 0 && st_map_get(lines, scope, line) == 0)
            return 0;
        count += line.n > 0;
    }
    return count;
}

/* The number of the conflict's new lines, if it is plain and the CRDT's has all its lines. Else 0. */
static size_t count_within(const struct st_conflict *c, const struct st_map *lines)
{
    if (!is_plain(c) || count_known(lines, OLD_LINES, c->original) == 0)
        return 0;

    size_t count = 0;
    for (size_t i = 0; i < c->version_count; i++) {
        size_t known_count = count_known(lines, NEW_LINES, c->versions[i].shown);
        if (known_count == 0 && c->versions[i].is_kept)
            return 0;
        count += known_count;
    }
    return count;
}

/* Whether the CRDT's conflict has just the lines of some new ones, which this then closes. An answer restores
 * all that the other rivals took out, so they must have taken out no further lines. */
static bool stands_in(const struct conflict_walk *w, const struct st_case *c)
{
    const struct st_document *d = shown_lines(w->h);
    struct st_map lines = {0};
    size_t own_count = 0, count = 0, original_count = 0;
    (void)note_lines(&lines, OLD_LINES, original_of(w->all, d, c));
    for (size_t i = 0; i < c->rival_count; i++)
        own_count += note_lines(&lines, NEW_LINES, lines_of(w->all, run_of(d, &c->rivals[i])));

    for (size_t i = 0; i < w->all->count; i++) {
        size_t within_count = count_within(w->all->list[i], &lines);
        count += within_count;
        original_count += within_count > 0 ? st_line_count(w->all->list[i]->original) : 0;
    }
    bool is_same = own_count > 0 && count == own_count && st_case_cut_count(d, c) <= original_count;
    for (size_t i = 0; is_same && i < w->all->count; i++)
        if (count_within(w->all->list[i], &lines) > 0)
            w->all->list[i]->is_closed = true;
    w->all->failed = !st_map_release(&lines) || w->all->failed;
    return is_same;
}

static enum st_code reopen_if_standing_in(void *arg, const struct st_case *c)
{
    const struct conflict_walk *w = arg;
    const struct st_conflict *loaded = conflict_of(w, c);
    bool is_open = loaded != NULL && !loaded->is_closed;
    return !is_open && stands_in(w, c) ? load_conflict(arg, c) : ST_OK;
}

void st_crdt_conflicts_stand_in(struct st_saves *h, struct st_conflicts *all)
{
    if (h->code == ST_OK)
        st_saves_check(h, walk(&(struct conflict_walk){h->t, all, .h = h}, reopen_if_standing_in));
}

/* --- ending ----------------------------------------------------------------------------------- */

static enum st_code find_conflict(void *arg, const struct st_case *c)
{
    struct conflict_walk *w = arg;
    struct st_conflict *open = conflict_of(w, c);
    if (open != NULL)
        open->is_in_crdt = true;
    w->has_others |= open == NULL;
    return ST_OK;
}

enum st_code st_crdt_conflicts_find(struct st_tracked *t, bool *has_others)
{
    struct conflict_walk w = {t, .all = &t->conflicts};
    enum st_code code = walk(&w, find_conflict);
    *has_others = w.has_others;
    return code;
}

/* A second removal, by an author who has seen both sides, ends such a conflict. */
static enum st_code end_conflict(void *arg, const struct st_case *c)
{
    const struct conflict_walk *w = arg;
    const struct st_conflict *open = conflict_of(w, c);
    if (open != NULL && open->is_in_crdt)
        return ST_OK;

    ST_AUTO(st_buf_release) struct st_buf cuts = st_buf_new();
    for (size_t i = 0; i < c->line_count; i++) {
        st_lines_add(&cuts, c->lines[i]);
        if (cuts.n < ST_VALUE_SIZE_MAX && i + 1 < c->line_count)
            continue;

        struct st_op op = {ST_OP_EDIT, .entity = st_str_of(w->t->entity),
                           .cuts = st_buf_str(&cuts)};
        if (cuts.failed || !st_file_ops_add(w->ends, st_str_of(w->t->author), &op, NULL, 0))
            return ST_NO_MEMORY;
        st_buf_reset(&cuts);
    }
    return ST_OK;
}

/* If further saves have arrived, a conflict may be about a line that this save still has. The next one ends those. */
enum st_code st_crdt_conflicts_end(struct st_tracked *t)
{
    uint64_t edits = 0;
    enum st_code code = st_document_edits(st_index_kv(t->s->index), st_str_of(t->entity),
                                          &t->s->read, &edits, NULL);
    if (code != ST_OK || edits != t->merge.edits)
        return code;
    return walk(&(struct conflict_walk){t, &t->conflicts, .ends = &t->ops}, end_conflict);
}

/* --- for an operator -------------------------------------------------------------------------- */

/* What one rival made of the lines. */
static enum st_code read_side(strata *s, struct st_str entity, const struct st_case *c, size_t i,
                              struct st_buf *out)
{
    bool restored;
    ST_AUTO(st_document_release) struct st_document d = {0};
    enum st_code code =
        st_document_read(st_index_kv(s->index), entity, UINT64_MAX, st_alloc_libc(), &d);
    if (code == ST_OK)
        st_case_side(&d, c, i, out, &restored);
    return code == ST_OK && out->failed ? ST_NO_MEMORY : code;
}

static enum st_code fill_item(strata *s, struct st_str entity, const struct st_case *c, size_t i,
                              strata_item *out)
{
    const struct st_rival *rival = &c->rivals[i];
    struct st_buf text = st_buf_new();
    *out = (strata_item){.agent = "",
                         .replica = st_lib_replica_name(s, rival->by.dot.writer.replica),
                         .shown = rival->changed};
    st_id_format(rival->by.dot, rival->by.op, out->id);
    enum st_code code = read_side(s, entity, c, i, &text);
    out->kind = text.n > 0 ? STRATA_ITEM_VALUE : STRATA_ITEM_ABSENT;
    code = st_lib_lend(s, code, &text, &out->value, &out->value_size);
    /* Only the record has the author and time of a removal. Found lines name no record. */
    struct st_past_op past;
    if (code == ST_OK)
        code =
            st_history_find(s, entity, ST_STR(ST_DOCUMENT_TEXT), rival->by.dot, ST_ANY_OP, &past);
    if (code != ST_OK)
        return code == ST_NOT_FOUND ? ST_OK : code;
    out->time_ms = past.record.time.ms;
    out->agent = st_arena_text(&s->arena, past.record.agent);
    return out->agent != NULL ? ST_OK : ST_NO_MEMORY;
}

struct presenting {
    strata *s;
    struct st_str attribute;
    strata_pending *p;
};

static enum st_code present_conflict(void *arg, const struct st_case *c)
{
    const struct presenting *x = arg;
    if (!st_str_equal(c->name, x->attribute))
        return ST_OK;

    strata_item *list = st_arena_take(&x->s->arena, c->rival_count * sizeof *list);
    enum st_code code = list != NULL ? ST_OK : ST_NO_MEMORY;
    for (size_t i = 0; code == ST_OK && i < c->rival_count; i++)
        code = fill_item(x->s, st_str_of(x->p->entity), c, i, &list[i]);
    x->p->items = list;
    x->p->count = c->rival_count;
    return code;
}

enum st_code st_crdt_conflict_present(strata *s, struct st_str attribute, strata_pending *p)
{
    return st_document_cases(st_index_kv(s->index), st_str_of(p->entity), st_alloc_libc(),
                             present_conflict, &(struct presenting){s, attribute, p});
}
