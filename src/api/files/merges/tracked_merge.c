/* tracked_merge.c - see tracked_merge.h. */
#include "api/files/merges/tracked_merge.h"

#include "api/files/merges/tracked_repair.h"
#include "api/files/merges/tracked_sides.h"
#include "api/files/tracked/tracked_skipped_names.h"
#include "base/os/trace.h"
#include "engine/markdown/outline.h"
#include "engine/merge/json_parts.h"
#include "engine/merge/json_scan.h"

/* The base of a merge may itself be a merge that no replica has recorded. Below this depth, its lines
 * are taken as they are. A wrong base gives a needless conflict. */
#define BASE_DEPTH_MAX 4

bool st_tracked_is_json(const struct st_tracked *t)
{
    return st_name_has_extension(t->e->path, "json");
}

bool st_tracked_is_prose(const struct st_tracked *t)
{
    return st_name_has_extension(t->e->path, "md markdown mdx txt");
}

/* --- the sides of a version ------------------------------------------------------------------- */

struct save_merge {
    struct st_heads heads;
    struct st_merge_sides sides;
    unsigned depth;
    bool joins;        /* two sides began with different texts */
    bool meets_repair; /* a side was saved without knowing of a repair */
};

static struct st_str merged_text(struct st_saves *h, const bool *version, unsigned depth);

/* The last text of `side` alone that no author typed: a first text, or JSON from a commit. */
static struct st_str found_text(struct st_saves *h, const bool *side, const bool *other)
{
    for (size_t i = h->count; i-- > 0;) {
        if (!side[i] || other[i])
            continue;
        const struct st_save *save = st_saves_get(h, i);
        bool is_found = save->adds_found || (save->adds_standins && h->is_json);
        if (is_found && !save->is_repair)
            return st_saves_text(h, st_saves_version(h, i));
    }
    return ST_STR("");
}

/* Git carries texts without their records. So if one side found a text that the other once had, that
 * text is their base. */
static struct st_str base_of(struct st_saves *h, struct save_merge *m, const bool *a, const bool *b)
{
    bool *common = st_saves_none(h);
    bool are_related = false;
    for (size_t i = 0; i < h->count; i++) {
        common[i] = a[i] && b[i];
        are_related = are_related || common[i];
        if (!common[i] && (a[i] || b[i]) && st_saves_get(h, i)->is_repair)
            m->meets_repair = true;
    }

    if (!are_related || h->is_json) {
        struct st_str of_a = found_text(h, a, b), of_b = found_text(h, b, a);
        bool differ = of_a.n > 0 && of_b.n > 0 && !st_str_equal(of_a, of_b);
        m->joins = m->joins || (differ && !are_related);
        if (of_b.n > 0 && st_saves_had(h, a, b, of_b))
            return of_b;
        if (of_a.n > 0 && st_saves_had(h, b, a, of_a))
            return of_a;
    }
    return are_related ? merged_text(h, common, m->depth + 1) : ST_STR("");
}

/* False after an error. */
static bool read_sides(struct st_saves *h, struct save_merge *m)
{
    m->sides.count = m->heads.count;
    m->sides.list = st_arena_take(&h->arena, m->sides.count * sizeof *m->sides.list);
    if (m->sides.list == NULL) {
        st_saves_check(h, ST_NO_MEMORY);
        return false;
    }

    bool *earlier = st_saves_none(h);
    for (size_t k = 0; k < m->heads.count; k++) {
        const struct st_save *save = st_saves_get(h, m->heads.list[k]);
        const bool *version = st_saves_version(h, m->heads.list[k]);
        struct st_merge_side *side = &m->sides.list[k];
        side->saved = (struct st_candidate){.text = st_saves_text(h, version),
                                            .agent = save->agent,
                                            .replica = save->dot.writer.replica,
                                            .time_ms = save->time.ms};
        side->base = k > 0 ? base_of(h, m, earlier, version) : ST_STR("");
        for (size_t i = 0; i < h->count; i++)
            earlier[i] = earlier[i] || version[i];
    }
    return h->code == ST_OK;
}

/* Whether a repair had seen these heads, and no further author's save. */
static bool repairs(struct st_saves *h, size_t index, const struct st_heads *heads)
{
    const bool *version = st_saves_version(h, index);
    for (size_t k = 0; k < heads->count; k++)
        if (!version[heads->list[k]])
            return false;
    for (size_t i = 0; i < index; i++)
        if (version[i] && !heads->seen[i] && !st_saves_get(h, i)->is_repair)
            return false;
    return true;
}

/* If replicas have merged these heads, the latest result stands. So even two that merge differently
 * do not go on repairing each other's repairs. */
static bool find_recorded(struct st_saves *h, const struct st_heads *heads, struct st_str *text)
{
    ST_AUTO(st_vector_release) struct st_vector moved_on = {.alloc = st_alloc_libc()};
    const struct st_save *latest = NULL;
    size_t first = h->count;
    while (first > 0 && !heads->seen[first - 1])
        first--;

    for (size_t i = first; i < h->count; i++) {
        struct st_writer writer = h->list[i].entry.writer;
        if (st_vector_get(&moved_on, writer) > 0)
            continue;
        const struct st_save *save = st_saves_get(h, i);
        bool is_later = latest == NULL || st_save_is_later(save, latest);
        if (!save->is_repair)
            st_saves_check(h, st_vector_raise(&moved_on, writer, 1) ? ST_OK : ST_NO_MEMORY);
        else if (is_later && !save->is_join && repairs(h, i, heads))
            latest = save;
    }
    if (latest == NULL)
        return false;

    *text = st_saves_text(h, latest->version);
    return !h->is_json || st_json_valid(*text);
}

static struct st_str merge_sides(struct st_saves *h, const struct save_merge *m, bool *overlap)
{
    struct st_buf text;
    if (h->is_json && st_sides_are_json(m->sides))
        text = st_sides_merge_json(m->sides);
    else
        text = st_sides_merge_lines(m->sides, st_tracked_is_prose(h->t), overlap);
    return st_saves_keep(h, &text);
}

/* The text that a replica with this version shows. */
static struct st_str merged_text(struct st_saves *h, const bool *version, unsigned depth)
{
    struct save_merge m = {.heads = st_saves_heads(h, version), .depth = depth};
    struct st_str text;
    bool overlap = false;
    if (m.heads.count <= 1)
        return st_saves_text(h, m.heads.seen);
    if (find_recorded(h, &m.heads, &text))
        return text;

    text = st_saves_text(h, version);
    bool may_be_wrong = h->is_json || (h->code == ST_OK && st_shows_several_trees(&h->text));
    if (may_be_wrong && depth < BASE_DEPTH_MAX && read_sides(h, &m))
        return merge_sides(h, &m, &overlap);
    return text;
}

/* --- saves that have arrived ------------------------------------------------------------------ */

static void list_misplaced(struct st_saves *h, const struct save_merge *m, struct st_str text)
{
    ST_AUTO(st_buf_release) struct st_buf texts = st_buf_new();
    for (size_t i = 0; i < m->sides.count; i++)
        st_buf_add(&texts, &m->sides.list[i].saved.text, sizeof text);
    if (st_saves_check(h, texts.failed ? ST_NO_MEMORY : ST_OK))
        st_saves_check(h, st_merge_items_of_headings(h->t, (void *)texts.p, m->sides.count, text));
}

/* These two return the text that the file is to have in place of `shared`. */
static struct st_str reconcile_json(struct st_saves *h, const struct save_merge *m,
                                    struct st_str shared)
{
    struct st_str text;
    if (!find_recorded(h, &m->heads, &text)) {
        struct st_buf merged = st_sides_merge_json(m->sides);
        text = st_saves_keep(h, &merged);
        st_saves_check(h, st_sides_list_conflicts(h->t, m->sides));
    }
    st_repair_close_cases(h, true);

    bool lines_merged_well =
        m->sides.count > 1 && st_json_valid(shared) && st_json_same(shared, text);
    return lines_merged_well ? shared : text;
}

static struct st_str reconcile_lines(struct st_saves *h, const struct save_merge *m,
                                     struct st_str shared)
{
    struct st_str text = shared, recorded;
    if (m->joins || m->meets_repair) {
        bool overlap = false;
        text = merge_sides(h, m, &overlap);
        /* A conflict between lines ends when one of them is moved. So their order is left alone. */
        bool keeps_order = overlap && !st_shows_several_trees(&h->t->text);
        if (find_recorded(h, &m->heads, &recorded))
            text = recorded;
        else if (keeps_order && st_lines_sum(text) == st_lines_sum(shared))
            text = shared;
        if (!overlap)
            st_repair_close_cases(h, false);
    }
    if (st_tracked_is_prose(h->t))
        list_misplaced(h, m, text);
    return text;
}

static void reconcile(struct st_saves *h)
{
    struct save_merge m = {.heads = st_saves_heads(h, h->all)};
    for (size_t i = 0; i < h->count; i++)
        m.meets_repair = m.meets_repair || !m.heads.seen[i];

    bool is_sequential = m.heads.count == 0 || (m.heads.count == 1 && !m.meets_repair);
    if (is_sequential || !read_sides(h, &m))
        return;

    struct st_str shared = st_saves_text(h, h->all);
    bool is_json = h->is_json && st_sides_are_json(m.sides);
    struct st_str text = is_json ? reconcile_json(h, &m, shared) : reconcile_lines(h, &m, shared);
    bool needs_repair = !st_str_equal(text, shared);
    ST_TRACE("merge: %s has %zu concurrent saves; %s", h->t->e->path, m.heads.count,
             needs_repair ? "recording a repair" : "the shared text is right");
    if (needs_repair)
        st_repair_text(h, text);
}

/* Ends a read, and writes what it has collected. */
static int end_with_repair(struct st_tracked *t, enum st_code got)
{
    if (got != ST_OK)
        st_file_ops_release(&t->ops);
    for (size_t i = 0; i < t->ops.count; i++)
        t->ops.list[i].agent = ST_STR(ST_REPAIR_AGENT);

    int code = st_lib_end_with(t->s, got == ST_VERSION ? ST_OK : got);
    return code == STRATA_OK ? st_tracked_apply(t) : code;
}

int st_tracked_reconcile(struct st_tracked *t)
{
    if (t->now.edits < 2 || st_tracked_is_current(t))
        return STRATA_OK;
    int code = st_lib_begin(t->s);
    if (code != STRATA_OK)
        return code;

    ST_AUTO(st_saves_release) struct st_saves h = {.t = t, .is_json = st_tracked_is_json(t)};
    st_saves_read(&h, false);
    if (h.count > 1)
        reconcile(&h);
    return end_with_repair(t, h.code);
}

/* --- a save from an older text ---------------------------------------------------------------- */

static struct st_candidate current_side(struct st_tracked *t, struct st_str text)
{
    const struct st_run *r = st_document_run(&t->text, t->now.latest.id);
    return (struct st_candidate){.text = text,
                                 .agent = r != NULL ? r->agent : ST_STR(""),
                                 .replica = t->now.latest.id.dot.writer.replica,
                                 .time_ms = t->now.latest.time_ms};
}

static struct st_candidate saved_side(struct st_tracked *t, struct st_str text)
{
    const struct st_env *env = t->s->log.env;
    return (struct st_candidate){.text = text,
                                 .agent = st_str_of(t->author),
                                 .replica = st_log_writer(&t->s->log).replica,
                                 .time_ms = env->wall_ms(env->ctx)};
}

static int rebase_json(struct st_tracked *t, uint64_t edits, struct st_buf *base,
                       struct st_merge_sides sides, struct st_buf *out)
{
    int code = base->n == 0 ? st_tracked_file_at(t, edits, 0, base) : STRATA_OK;
    if (code == STRATA_OK)
        code = st_lib_begin(t->s);
    if (code != STRATA_OK)
        return code;

    sides.list[1].base = st_buf_str(base);
    *out = st_sides_merge_json(sides);
    return st_lib_end_with(t->s, st_sides_list_conflicts(t, sides));
}

int st_tracked_rebase(struct st_tracked *t, bool known, struct st_document *base,
                      struct st_buf *json_base, struct st_buf *text)
{
    if (base->edits >= t->now.edits || (known && !st_tracked_is_json(t)))
        return STRATA_OK;

    ST_AUTO(st_buf_release) struct st_buf current = st_buf_new(), merged = st_buf_new();
    st_document_text(&t->text, &current);
    if (current.failed)
        return st_lib_no_memory(t->s);

    struct st_merge_side list[] = {{.saved = current_side(t, st_buf_str(&current))},
                                   {.saved = saved_side(t, st_buf_str(text))}};
    struct st_merge_sides sides = {list, 2};
    int code = STRATA_OK;
    if (st_tracked_is_json(t) && st_sides_are_json(sides))
        code = rebase_json(t, base->edits, json_base, sides, &merged);
    else if (!known)
        (void)st_outline_merge(ST_STR(""), st_buf_str(text), st_buf_str(&current),
                               st_tracked_is_prose(t), &merged);
    else
        return STRATA_OK;

    st_buf_reset(text);
    st_buf_add_str(text, st_buf_str(&merged));
    st_document_release(base);
    if (code == STRATA_OK && (merged.failed || text->failed))
        code = st_lib_no_memory(t->s);
    if (code == STRATA_OK)
        code = st_tracked_read_at(t, t->now.edits, base);
    if (code != STRATA_OK)
        st_file_ops_release(&t->ops);
    return code;
}

int st_tracked_list_misplaced(struct st_tracked *t, uint64_t edits, struct st_str saved)
{
    if (!st_tracked_is_prose(t) || edits == t->now.edits)
        return STRATA_OK;

    ST_AUTO(st_buf_release) struct st_buf before = st_buf_new(), after = st_buf_new();
    st_document_text(&t->text, &after);
    int code = after.failed ? st_lib_no_memory(t->s) : st_tracked_file_at(t, edits, 0, &before);
    if (code == STRATA_OK)
        code = st_lib_begin(t->s);
    if (code != STRATA_OK)
        return code;

    const struct st_str sides[] = {st_buf_str(&before), saved};
    return end_with_repair(t, st_merge_items_of_headings(t, sides, 2, st_buf_str(&after)));
}
