/* line_joins.c - releases up to 0.6.0 join several first texts of a file by their lines. See repairs.h. */
#include "api/files/versions/older_releases/line_joins.h"

#include "api/files/versions/save_sets.h"
#include "api/files/versions/save_texts.h"
#include "base/util/hash_map.h"

static void cut(struct st_saves *h, struct st_buf *cuts, struct st_file_ops *out)
{
    struct st_op op = {ST_OP_EDIT, .entity = st_str_of(h->t->entity), .cuts = st_buf_str(cuts)};
    if (cuts->failed || (cuts->n > 0 && !st_file_ops_add(out, ST_STR(""), &op, NULL, 0)))
        st_saves_check(h, ST_NO_MEMORY);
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
    const struct st_document *d = &h->lines;
    struct st_map wanted = {0};
    while (text.n > 0)
        *st_map_at(&wanted, 0, st_take_until(&text, '\n')) = 1;

    uint32_t best = d->spans[0].root;
    int64_t best_score = INT64_MIN;
    for (size_t i = 0; i < d->span_count;) {
        uint32_t root = d->spans[i].root;
        int64_t score = score_tree(d, &i, &wanted);
        if (score > best_score) {
            best = root;
            best_score = score;
        }
    }
    st_saves_check(h, st_map_release(&wanted) ? ST_OK : ST_NO_MEMORY);
    return best;
}

static void cut_other_trees(struct st_saves *h, uint32_t root, struct st_file_ops *out)
{
    ST_AUTO(st_buf_release) struct st_buf cuts = st_buf_new();
    struct st_document *d = &h->lines;
    size_t kept = 0;
    for (size_t i = 0; i < d->span_count; i++) {
        struct st_span span = d->spans[i];
        struct st_lines_id lines = {d->runs[span.run].id, span.first, span.first + span.count - 1};
        if (span.root == root)
            d->spans[kept++] = span;
        else
            st_document_twins(d, &lines, &cuts);
        if (cuts.n >= ST_VALUE_SIZE_MAX)
            cut(h, &cuts, out);
    }
    d->span_count = kept;
    cut(h, &cuts, out);
}

void st_older_keep_one_first_text(struct st_saves *h, struct st_str text, struct st_file_ops *out)
{
    const struct st_document *d = &h->lines;
    if (d->span_count > 0 && d->spans[0].root != d->spans[d->span_count - 1].root)
        cut_other_trees(h, most_similar_tree(h, text), out);
}

/* --- joins ------------------------------------------------------------------------------------ */

static size_t count_first_texts(const struct st_document *d)
{
    size_t count = 0;
    for (size_t i = 0; i < d->run_count; i++)
        count += d->runs[i].found && d->runs[i].parent == ST_NO_RUN;
    return count;
}

static bool has_all_lines(struct st_saves *h, struct st_str text, struct st_str wanted)
{
    struct st_map lines = {0};
    struct st_str line;
    bool has_all = true;
    while (st_line_next(&text, &line))
        *st_map_at(&lines, 0, line) = 1;
    while (has_all && st_line_next(&wanted, &line))
        has_all = st_map_get(&lines, 0, line) > 0;
    st_saves_check(h, st_map_release(&lines) ? ST_OK : ST_NO_MEMORY);
    return has_all;
}

/* Whether two heads have no save in common, and nothing has merged them. */
static bool awaits_join(struct st_saves *h, struct st_save_set set)
{
    struct st_save_list tips = st_saves_tips(h, set);
    if (tips.count < 2)
        return false;

    struct st_save_set first = st_saves_ancestry(h, tips.list[0]->age);
    struct st_save_set last = st_saves_ancestry(h, tips.list[tips.count - 1]->age);
    return st_set_is_empty(st_saves_common(h, first, last));
}

/* A join removes lines from several first texts, but only those that stay elsewhere. */
bool st_older_save_is_join(struct st_saves *h, const struct st_save *save)
{
    bool is_by_author = save->has_header || save->adds_written || save->adds_standins;
    if (is_by_author || save->count == 0 || save->edits_before < 2 ||
        count_first_texts(st_saves_load_lines(h, h->edits)) < 2)
        return false;

    struct st_save_set earlier = st_saves_ancestors(h, save->age);
    if (!awaits_join(h, earlier))
        return false;

    struct st_str before = st_saves_lines(h, earlier);
    struct st_str after = st_saves_lines(h, st_saves_ancestry(h, save->age));
    return has_all_lines(h, after, before) && has_all_lines(h, before, after);
}
