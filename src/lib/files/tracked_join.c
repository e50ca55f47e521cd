/*
 * tracked_join.c - joins the texts of copies that began to track a file before they synced.
 *
 * Equal texts have the same lines. Different texts appear one after the other. A copy that sees
 * this records an edit that joins them: common lines appear once, and the others keep their places.
 * If several copies do so at once, their lines get the same names, and appear once.
 */
#include "lib/files/tracked.h"

#include "markdown/line_merge.h"
#include "markdown/text_edit.h"

/* The part of the text that begins with span *i. */
static void add_tree(const struct st_document *d, size_t *i, struct st_buf *out)
{
    for (uint32_t root = d->spans[*i].root; *i < d->span_count && d->spans[*i].root == root; ++*i)
        for (uint32_t k = 0; k < d->spans[*i].count; k++) {
            st_buf_add_str(out, st_run_line(&d->runs[d->spans[*i].run], d->spans[*i].first + k));
            st_buf_add_char(out, '\n');
        }
}

/* The text with each found part merged into the one before it. */
static enum st_code join(const struct st_document *d, struct st_buf *out)
{
    enum st_code code = ST_OK;
    size_t i = 0, overlaps;
    while (code == ST_OK && i < d->span_count) {
        ST_AUTO(st_buf_release) struct st_buf next = st_buf_new();
        ST_AUTO(st_buf_release) struct st_buf common = st_buf_new();
        ST_AUTO(st_buf_release) struct st_buf both = st_buf_new();
        bool found = d->runs[d->spans[i].root].found && out->n > 0;
        add_tree(d, &i, found ? &next : out);
        if (found) {
            code = st_lines_common(st_buf_str(out), st_buf_str(&next), &common);
            if (code == ST_OK)
                code = st_lines_merge(st_buf_str(&common), st_buf_str(out), st_buf_str(&next),
                                      ST_KEEP_BOTH, &both, &overlaps);
            st_buf_reset(out);
            st_buf_add_str(out, st_buf_str(&both));
        }
    }
    return code == ST_OK && out->failed ? ST_NO_MEMORY : code;
}

static bool has_several(const struct st_document *d)
{
    size_t found = 0;
    for (size_t i = 0; i < d->span_count; i++)
        found +=
            (i == 0 || d->spans[i].root != d->spans[i - 1].root) && d->runs[d->spans[i].root].found;
    return found > 1;
}

int st_tracked_join(struct st_tracked *t)
{
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    if (!has_several(&t->text))
        return STRATA_OK;
    enum st_code got = join(&t->text, &text);
    if (got == ST_OK)
        got = st_edit_find(&t->text, st_str_of(t->entity), st_buf_str(&text), true, &t->ops);
    t->failed = got != ST_OK;
    return st_tracked_apply(t);
}
