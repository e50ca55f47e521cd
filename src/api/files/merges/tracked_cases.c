/* tracked_cases.c - the line CRDT's own conflicts, among those of a file. See tracked_items.h. */
#include "api/files/merges/tracked_items.h"

#include "api/facts/facts.h"
#include "base/util/hash_map.h"
#include "engine/eventual/tracked_text_side.h"

#include <stdio.h>

struct case_walk {
    struct st_tracked *t;
    struct st_conflicts *all;
};

static enum st_code walk_cases(struct st_tracked *t, struct st_conflicts *all,
                               enum st_code (*visit)(void *arg, const struct st_case *c))
{
    enum st_code code = st_document_cases(st_index_kv(t->s->index), st_str_of(t->entity),
                                          st_alloc_libc(), visit, &(struct case_walk){t, all});
    return code == ST_OK && all->failed ? ST_NO_MEMORY : code;
}

uint64_t st_case_name(struct st_str attribute)
{
    return st_hash_text(attribute);
}

static struct st_conflict *conflict_of(const struct st_conflicts *all, const struct st_case *c)
{
    for (size_t i = 0; i < all->count; i++)
        if (all->list[i]->origin == ST_ORIGIN_CRDT && all->list[i]->name == st_case_name(c->name))
            return all->list[i];
    return NULL;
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
static enum st_code read_author(const struct case_walk *w, const struct st_rival *rival,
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

static enum st_code load_case(void *arg, const struct st_case *c)
{
    const struct case_walk *w = arg;
    const struct st_document *d = &w->t->text;
    struct st_conflict loaded = {.kind = ST_CONFLICT_LINES,
                                 .origin = ST_ORIGIN_CRDT,
                                 .name = st_case_name(c->name),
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
    (void)st_conflicts_append(w->all, &loaded);
    return ST_OK;
}

enum st_code st_cases_load(struct st_tracked *t, struct st_conflicts *all)
{
    return walk_cases(t, all, load_case);
}

static enum st_code recheck_case(void *arg, const struct st_case *c)
{
    const struct case_walk *w = arg;
    struct st_conflict *loaded = conflict_of(w->all, c);
    if (loaded != NULL)
        loaded->is_in_crdt = true;
    return ST_OK;
}

enum st_code st_cases_recheck(struct st_tracked *t, struct st_conflicts *all)
{
    for (size_t i = 0; i < all->count; i++)
        all->list[i]->is_in_crdt = false;
    enum st_code code = walk_cases(t, all, recheck_case);
    for (size_t i = 0; i < all->count; i++) {
        struct st_conflict *c = all->list[i];
        c->is_changed = c->is_changed || (c->origin == ST_ORIGIN_CRDT && !c->is_in_crdt);
    }
    return code;
}

/* --- ending ----------------------------------------------------------------------------------- */

/* A second removal, by an author who has seen both sides, ends a case. */
static void end_case(struct st_tracked *t, const struct st_case *c)
{
    ST_AUTO(st_buf_release) struct st_buf cuts = st_buf_new();
    for (size_t i = 0; i < c->line_count; i++) {
        st_lines_add(&cuts, c->lines[i]);
        if (cuts.n < ST_VALUE_SIZE_MAX && i + 1 < c->line_count)
            continue;
        st_tracked_add(t, (struct st_op){.kind = ST_OP_EDIT, .cuts = st_buf_str(&cuts)}, &cuts);
        st_buf_reset(&cuts);
    }
}

static enum st_code hand_over_case(void *arg, const struct st_case *c)
{
    const struct case_walk *w = arg;
    struct st_conflict *loaded = conflict_of(w->all, c);
    bool becomes_item = loaded != NULL && loaded->is_changed && !loaded->is_closed;
    if (becomes_item || (loaded != NULL && loaded->is_taken_over)) {
        loaded->is_in_crdt = false;
        end_case(w->t, c);
    }
    return ST_OK;
}

enum st_code st_cases_hand_over(struct st_tracked *t, struct st_conflicts *all)
{
    for (size_t i = 0; i < all->count; i++)
        if (all->list[i]->origin == ST_ORIGIN_CRDT)
            return walk_cases(t, all, hand_over_case);
    return ST_OK;
}

/* --- standing in for new conflicts ------------------------------------------------------------ */

/* The CRDT can only offer lines that the file has, or their removal. */
static bool is_plain(const struct st_conflict *c)
{
    if (c->origin != ST_ORIGIN_MERGE || c->kind != ST_CONFLICT_LINES || c->is_closed ||
        c->is_in_crdt)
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

/* The number of the conflict's new lines, if it is plain and the case has all its lines. Else 0. */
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

/* Whether the case has just the lines of some new conflicts. Then it stands in for those. If its rivals
 * took out more than those are about, its answers would bring that back. */
static bool stands_in(const struct case_walk *w, const struct st_case *c)
{
    const struct st_document *d = &w->t->text;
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
            w->all->list[i]->is_in_crdt = true;
    w->all->failed = !st_map_release(&lines) || w->all->failed;
    return is_same;
}

static enum st_code adopt_case(void *arg, const struct st_case *c)
{
    const struct case_walk *w = arg;
    struct st_conflict *loaded = conflict_of(w->all, c);
    if (loaded != NULL && !loaded->is_closed)
        return ST_OK;

    if (loaded != NULL)
        loaded->is_taken_over = false;
    if (!stands_in(w, c))
        end_case(w->t, c);
    return ST_OK;
}

enum st_code st_cases_adopt(struct st_tracked *t, struct st_conflicts *all)
{
    return walk_cases(t, all, adopt_case);
}

/* --- for an operator -------------------------------------------------------------------------- */

enum st_code st_case_background(strata *s, struct st_str entity, struct st_str attribute,
                                struct st_conflict_background *out)
{
    ST_AUTO(st_tracked_end) struct st_tracked t = {.s = s, .file = st_buf_new()};
    ST_AUTO(st_conflicts_release) struct st_conflicts all = {0};
    snprintf(t.entity, sizeof t.entity, "%.*s", (int)entity.n, entity.p);
    enum st_code code =
        st_document_read(st_index_kv(s->index), entity, UINT64_MAX, st_alloc_libc(), &t.text);
    if (code == ST_OK)
        code = st_cases_load(&t, &all);

    struct st_conflict *c = conflict_of(&all, &(struct st_case){.name = attribute});
    if (code != ST_OK || c == NULL)
        return code;
    st_document_text(&t.text, &t.file);
    all.format = st_format_of(t.entity);
    st_conflict_find_context(&all, c, st_buf_str(&t.file));
    return all.failed || t.file.failed ? ST_NO_MEMORY : st_conflict_lend_background(s, c, out);
}
