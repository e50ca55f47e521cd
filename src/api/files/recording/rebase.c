/* rebase.c - what a new save means for concurrent edits and open conflicts. See rebase.h. */
#include "api/files/recording/rebase.h"

#include "api/files/recording/gate.h"
#include "api/files/versions/earlier_parent.h"
#include "api/files/versions/file_kind.h"
#include "api/files/versions/merge_sides.h"
#include "api/files/versions/saves.h"

static struct st_author saving_author(const struct st_tracked *t)
{
    const struct st_env *env = t->s->log.env;
    return (struct st_author){st_str_of(t->author), st_log_writer(&t->s->log).replica,
                              env->wall_ms(env->ctx)};
}

struct st_author st_tracked_latest_author(const struct st_tracked *t)
{
    const struct st_run *r = st_document_run(&t->text, t->now.latest.id);
    return (struct st_author){r != NULL ? r->agent : ST_STR(""),
                              t->now.latest.id.dot.writer.replica, t->now.latest.time_ms};
}

/* The base of a save may lack lines that its author has not seen, and then it is no JSON. */
static int read_base(struct st_tracked *t, const struct st_document *base, struct st_buf *base_text,
                     struct st_buf *out)
{
    if (base_text->n > 0)
        st_buf_add_str(out, st_buf_str(base_text));
    else if (!st_tracked_is_rigid(t))
        st_document_text(base, out);
    else
        return st_tracked_file_at(t, base->edits, 0, out);
    return out->failed ? st_lib_no_memory(t->s) : STRATA_OK;
}

int st_tracked_rebase(struct st_tracked *t, enum st_base_knowledge knowledge,
                      struct st_document *base, struct st_buf *base_text, struct st_buf *text)
{
    bool is_current = base->edits >= t->now.edits;
    if (t->now.edits == 0 || (is_current && st_tracked_is_rigid(t)))
        return STRATA_OK;

    ST_AUTO(st_buf_release) struct st_buf old = st_buf_new(), current = st_buf_new();
    st_document_text(&t->text, &current);
    int code = current.failed ? st_lib_no_memory(t->s) : STRATA_OK;
    if (code == STRATA_OK && (knowledge != ST_BASE_UNKNOWN || is_current))
        code = read_base(t, base, base_text, &old);
    if (code != STRATA_OK || (is_current && st_str_equal(st_buf_str(&old), st_buf_str(&current))))
        return code;

    bool is_parent = false;
    bool all_differ = !st_str_equal(st_buf_str(text), st_buf_str(&old)) &&
                      !st_str_equal(st_buf_str(text), st_buf_str(&current)) &&
                      !st_str_equal(st_buf_str(&old), st_buf_str(&current));
    if (knowledge == ST_BASE_EDITED && all_differ)
        code = st_tracked_start_from(t, st_buf_str(&old), base, &is_parent);
    if (code != STRATA_OK || is_parent)
        return code;

    struct st_merge_side list[] = {
        {.author = st_tracked_latest_author(t), .text = st_buf_str(&current)},
        {.author = saving_author(t), .text = st_buf_str(text), .base = st_buf_str(&old)}};
    code = st_tracked_merge_sides(t, list, &t->conflicts, text);
    st_document_release(base);
    if (code == STRATA_OK)
        code = st_tracked_read_at(t, t->now.edits, base);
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

    *author = st_tracked_latest_author(t);
    int code = newest != NULL ? st_lib_begin(t->s) : STRATA_OK;
    if (code != STRATA_OK || newest == NULL)
        return code;

    ST_AUTO(st_saves_release) struct st_saves h = st_saves_begin(t, t->now.edits);
    const struct st_save *save = st_saves_get(&h, st_saves_age_of_edit(&h, newest->edit));
    *author = (struct st_author){newest->agent, save->dot.writer.replica, newest->time.ms};
    return st_lib_end_with(t->s, h.code);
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
        code = st_tracked_merge_sides(t, list, &t->conflicts, text);
    return code;
}

static void report_replaced(struct st_tracked *t, struct st_str lines)
{
    struct st_str line = st_text_cut(st_take_until(&lines, '\n'), 80);
    st_lib_notice(t->s,
                  "%s: the edit replaces this replica's older version in a conflict: \"%.*s\"",
                  t->e->path, (int)line.n, line.p);
}

int st_tracked_follow_conflicts(struct st_tracked *t, struct st_buf *text)
{
    if (t->conflicts.count == 0)
        return STRATA_OK;

    ST_AUTO(st_buf_release) struct st_buf current = st_buf_new(), replaced = st_buf_new();
    st_document_text(&t->text, &current);
    t->conflicts.rules = st_tracked_rules(t);
    st_conflicts_follow(&t->conflicts, saving_author(t), st_buf_str(&current), text, &replaced);
    if (current.failed || text->failed || replaced.failed)
        return st_lib_no_memory(t->s);
    if (replaced.n > 0)
        report_replaced(t, st_buf_str(&replaced));
    return STRATA_OK;
}

int st_tracked_close_removal_conflicts(struct st_tracked *t, uint64_t since_ms)
{
    for (size_t i = 0; i < t->conflicts.count; i++) {
        struct st_conflict *c = t->conflicts.list[i];
        for (const struct st_version *v = c->versions; v < c->versions + c->version_count; v++)
            c->is_closed |= v->answer.n == 0 && v->author.time_ms >= since_ms;
    }
    return st_tracked_apply(t);
}
