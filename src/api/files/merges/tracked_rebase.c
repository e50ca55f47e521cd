/* tracked_rebase.c - what a new save means for concurrent edits and open conflicts. See tracked_merge.h. */
#include "api/files/merges/tracked_merge.h"

#include "api/files/merges/tracked_saves.h"
#include "api/files/merges/tracked_sides.h"

static struct st_author saving_author(const struct st_tracked *t)
{
    const struct st_env *env = t->s->log.env;
    return (struct st_author){st_str_of(t->author), st_log_writer(&t->s->log).replica,
                              env->wall_ms(env->ctx)};
}

static struct st_author latest_author(const struct st_tracked *t)
{
    const struct st_run *r = st_document_run(&t->text, t->now.latest.id);
    return (struct st_author){r != NULL ? r->agent : ST_STR(""),
                              t->now.latest.id.dot.writer.replica, t->now.latest.time_ms};
}

/* The base of a save may lack lines that its author has not seen, and then it is no JSON. */
static int read_base(struct st_tracked *t, const struct st_document *base, struct st_buf *json_base,
                     struct st_buf *out)
{
    if (!st_tracked_is_rigid(t))
        st_document_text(base, out);
    else if (json_base->n > 0)
        st_buf_add_str(out, st_buf_str(json_base));
    else
        return st_tracked_file_at(t, base->edits, 0, out);
    return out->failed ? st_lib_no_memory(t->s) : STRATA_OK;
}

int st_tracked_rebase(struct st_tracked *t, bool known, struct st_document *base,
                      struct st_buf *json_base, struct st_buf *text)
{
    bool is_current = base->edits >= t->now.edits;
    if (t->now.edits == 0 || (is_current && st_tracked_is_rigid(t)))
        return STRATA_OK;

    ST_AUTO(st_buf_release) struct st_buf old = st_buf_new(), current = st_buf_new();
    st_document_text(&t->text, &current);
    int code = current.failed ? st_lib_no_memory(t->s) : STRATA_OK;
    if (code == STRATA_OK && (known || is_current))
        code = read_base(t, base, json_base, &old);
    if (code != STRATA_OK || (is_current && st_str_equal(st_buf_str(&old), st_buf_str(&current))))
        return code;

    struct st_merge_side list[] = {
        {.author = latest_author(t), .text = st_buf_str(&current)},
        {.author = saving_author(t), .text = st_buf_str(text), .base = st_buf_str(&old)}};
    code = st_sides_merge_unrecorded(t, list, text);
    st_document_release(base);
    if (code == STRATA_OK)
        code = st_tracked_read_at(t, t->now.edits, base);
    if (code != STRATA_OK)
        st_file_ops_release(&t->ops);
    return code;
}

/* The author of the newest line. The latest edit may only have withdrawn the joining replica's text. */
static int find_last_writer(struct st_tracked *t, struct st_author *author)
{
    const struct st_run *newest = NULL;
    for (size_t i = 0; i < t->text.span_count; i++) {
        const struct st_run *r = &t->text.runs[t->text.spans[i].run];
        if (newest == NULL || r->edit > newest->edit)
            newest = r;
    }

    *author = latest_author(t);
    int code = newest != NULL ? st_lib_begin(t->s) : STRATA_OK;
    if (code != STRATA_OK || newest == NULL)
        return code;

    ST_AUTO(st_saves_release) struct st_saves h = {.t = t};
    st_saves_read(&h, true);
    size_t index = 0;
    while (index < h.count && h.list[index].edits < newest->edit)
        index++;
    if (index < h.count)
        *author =
            (struct st_author){newest->agent, h.list[index].entry.writer.replica, newest->time.ms};
    return st_lib_end_with(t->s, h.code == ST_VERSION ? ST_OK : h.code);
}

int st_tracked_merge_joining(struct st_tracked *t, struct st_str base, struct st_buf *text)
{
    ST_AUTO(st_buf_release) struct st_buf current = st_buf_new();
    st_document_text(&t->text, &current);
    struct st_merge_side list[] = {
        {.text = st_buf_str(&current)},
        {.author = saving_author(t), .text = st_buf_str(text), .base = base}};
    int code = current.failed || text->failed ? st_lib_no_memory(t->s)
                                              : find_last_writer(t, &list[0].author);
    if (code == STRATA_OK)
        code = st_sides_merge_unrecorded(t, list, text);
    if (code != STRATA_OK)
        st_file_ops_release(&t->ops);
    return code;
}

static void report_replaced(struct st_tracked *t, struct st_str lines)
{
    struct st_str line = st_text_cut(st_take_until(&lines, '\n'), 80);
    st_lib_notice(t->s,
                  "%s: the edit replaces this replica's older version in a conflict: \"%.*s\"",
                  t->e->path, (int)line.n, line.p);
}

/* A conflict that the save has just opened knows its text already. */
static void skip_collected(const struct st_tracked *t, struct st_conflicts *all)
{
    size_t count = 0;
    for (size_t i = 0; i < all->count; i++) {
        ST_AUTO(st_buf_release) struct st_buf name = st_buf_new();
        st_item_add_attribute(all->list[i], &name);
        bool is_collected = false;
        for (size_t k = 0; k < t->ops.count; k++)
            is_collected =
                is_collected || st_str_equal(t->ops.list[k].op.attribute, st_buf_str(&name));
        if (!is_collected)
            all->list[count++] = all->list[i];
    }
    all->count = count;
}

int st_tracked_follow_conflicts(struct st_tracked *t, struct st_buf *text)
{
    int code = t->now.edits > 0 ? st_lib_begin(t->s) : STRATA_OK;
    if (code != STRATA_OK || t->now.edits == 0)
        return code;

    ST_AUTO(st_conflicts_release) struct st_conflicts all = {0};
    ST_AUTO(st_buf_release) struct st_buf current = st_buf_new(), replaced = st_buf_new();
    enum st_code got = st_conflicts_load(t, &all);
    skip_collected(t, &all);
    if (got == ST_OK && all.count > 0) {
        st_document_text(&t->text, &current);
        st_conflicts_follow(&all, saving_author(t), st_buf_str(&current), text, &replaced);
        bool failed = current.failed || text->failed || replaced.failed;
        got = failed ? ST_NO_MEMORY : st_conflicts_store(t, &all);
    }

    code = st_lib_end_with(t->s, got);
    if (code != STRATA_OK)
        st_file_ops_release(&t->ops);
    else if (replaced.n > 0)
        report_replaced(t, st_buf_str(&replaced));
    return code;
}

int st_tracked_close_removal_conflicts(struct st_tracked *t, uint64_t since_ms)
{
    int code = st_lib_begin(t->s);
    if (code != STRATA_OK)
        return code;

    ST_AUTO(st_conflicts_release) struct st_conflicts all = {0};
    enum st_code got = st_conflicts_load(t, &all);
    for (size_t i = 0; i < all.count; i++) {
        struct st_conflict *c = all.list[i];
        for (const struct st_version *v = c->versions; v < c->versions + c->version_count; v++)
            if (v->answer.n == 0 && v->author.time_ms >= since_ms)
                c->is_closed = c->is_taken_over = true;
    }
    code = st_lib_end_with(t->s, got == ST_OK ? st_conflicts_store(t, &all) : got);
    return code == STRATA_OK && t->ops.count > 0 ? st_tracked_apply(t) : code;
}
