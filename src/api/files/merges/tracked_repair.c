/* tracked_repair.c - see tracked_repair.h. */
#include "api/files/merges/tracked_repair.h"

#include "base/util/hash_map.h"
#include "engine/markdown/text_edit.h"

static void cut(struct st_saves *h, struct st_buf *cuts)
{
    if (cuts->n > 0 || cuts->failed)
        st_tracked_add(h->t, (struct st_op){.kind = ST_OP_EDIT, .cuts = st_buf_str(cuts)}, cuts);
    st_buf_reset(cuts);
}

/* Counts the wanted lines of the tree that begins with span *i, less its other lines. */
static int64_t score_tree(const struct st_document *d, size_t *i, const struct st_map *wanted)
{
    int64_t score = 0;
    for (uint32_t root = d->spans[*i].root; *i < d->span_count && d->spans[*i].root == root; ++*i) {
        const struct st_span *span = &d->spans[*i];
        for (uint32_t k = 0; k < span->count; k++) {
            struct st_str line = st_run_line(&d->runs[span->run], span->first + k);
            score += st_map_get(wanted, 0, line) > 0 ? 1 : -1;
        }
    }
    return score;
}

static uint32_t most_similar_tree(struct st_saves *h, struct st_str text)
{
    const struct st_document *d = &h->text;
    struct st_map wanted = {0};
    while (text.n > 0)
        *st_map_at(&wanted, 0, st_take_until(&text, '\n')) = 1;

    uint32_t best = d->spans[0].root;
    int64_t best_score = INT64_MIN;
    for (size_t i = 0; i < d->span_count;) {
        uint32_t root = d->spans[i].root;
        int64_t score = score_tree(d, &i, &wanted);
        bool is_older = st_hlc_compare(d->runs[root].time, d->runs[best].time) < 0;
        if (score > best_score || (score == best_score && is_older)) {
            best = root;
            best_score = score;
        }
    }
    st_saves_check(h, st_map_release(&wanted) ? ST_OK : ST_NO_MEMORY);
    return best;
}

static void cut_other_trees(struct st_saves *h, uint32_t root)
{
    ST_AUTO(st_buf_release) struct st_buf cuts = st_buf_new();
    struct st_document *d = &h->text;
    size_t kept = 0;
    for (size_t i = 0; i < d->span_count; i++) {
        struct st_span span = d->spans[i];
        struct st_lines_id lines = {d->runs[span.run].id, span.first, span.first + span.count - 1};
        if (span.root == root)
            d->spans[kept++] = span;
        else
            st_document_twins(d, &lines, &cuts);
        if (cuts.n >= ST_VALUE_SIZE_MAX)
            cut(h, &cuts);
    }
    d->span_count = kept;
    cut(h, &cuts);
}

/* The name of a new run has to be that of no earlier one, and a recent text does not show all. */
static void check_names(struct st_saves *h)
{
    struct st_tracked *t = h->t;
    for (size_t i = 0; h->text.horizon > 0 && i < t->ops.count; i++) {
        struct st_run_id id;
        bool is_taken = false;
        if (st_run_id_parse(t->ops.list[i].op.found, &id))
            st_saves_check(h, st_document_has_run(st_index_kv(t->s->index), st_str_of(t->entity),
                                                  id, st_alloc_libc(), &is_taken));
        if (is_taken)
            st_saves_check(h, ST_SAVES_TOO_FEW);
    }
}

void st_repair_text(struct st_saves *h, struct st_str text)
{
    (void)st_saves_text(h, h->all);
    if (h->code != ST_OK)
        return;
    if (st_shows_several_trees(&h->text))
        cut_other_trees(h, most_similar_tree(h, text));
    st_saves_check(h, st_edit_find(&h->text, st_str_of(h->t->entity), text, true, &h->t->ops));
    check_names(h);
}
