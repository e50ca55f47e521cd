/* queue_names.c - see queue_names.h. */
#include "engine/markdown/queue_names.h"

#include "engine/causal/occurrence.h"
#include "engine/core/state_rows.h"
#include "engine/markdown/queue_rows.h"

static struct st_str kept(struct st_view_call *c, const struct st_buf *text)
{
    st_view_allocated(c, !text->failed);
    return st_view_keep(c, st_buf_str(text));
}

struct st_str st_unclear_entry(struct st_view_call *c, struct st_unclear u)
{
    st_buf_reset(&c->text);
    st_buf_add_str(&c->text, u.task);
    st_buf_add_char(&c->text, ' ');
    st_buf_add_str(&c->text, u.fits);
    st_buf_add_char(&c->text, ' ');
    st_buf_add_str(&c->text, u.name);
    return kept(c, &c->text);
}

struct st_str st_queue_missing_link(struct st_view_call *c, struct st_str name)
{
    st_buf_reset(&c->text);
    st_buf_add_text(&c->text, ST_MISSING_LINK);
    st_buf_add_str(&c->text, st_line_trim(st_text_cut(name, ST_MISSING_NAME_SIZE_MAX)));
    return kept(c, &c->text);
}

/* --- candidates: lists that may have messages, twins and ids twice ---------------------------- */

struct id_scan {
    size_t id_at;
    struct st_buf *out;
    bool skips_occurrences; /* they share the number of their rule */
};

static enum st_code add_scanned(void *arg, struct st_str key, struct st_str value)
{
    const struct id_scan *scan = arg;
    struct st_task_id id;
    (void)value;
    if (!st_task_id_take(key, scan->id_at, &id))
        return ST_DAMAGED;
    if (scan->skips_occurrences && st_is_occurrence(id))
        return ST_OK;

    st_task_id_add(scan->out, id);
    st_buf_add_char(scan->out, ',');
    return ST_OK;
}

static void add_keyed(struct st_view_call *c, struct st_str key, struct st_buf *out)
{
    st_buf_reset(&c->text);
    st_task_key_keyed(&c->text, key);
    struct id_scan scan = {c->text.n, out, .skips_occurrences = false};
    st_view_check(c, st_kv_each(c->src->kv, &c->text, add_scanned, &scan));
}

/* "142" and "142@pi" are short for "142@pi-3f9a2c" too. */
static void add_numbered(struct st_view_call *c, struct st_str name, struct st_buf *out)
{
    struct st_task_id id;
    if (!st_task_id_parse(st_queue_entity(c, name), &id))
        return;

    st_buf_reset(&c->text);
    st_task_key(&c->text, id);
    if (!st_view_allocated(c, !c->text.failed))
        return;

    /* Without its NUL, the key begins all ids that may be meant. */
    st_buf_truncate(&c->text, c->text.n - 1);
    struct id_scan scan = {strlen("qt"), out, .skips_occurrences = id.suffix.n == 0};
    st_view_check(c, st_kv_each(c->src->kv, &c->text, add_scanned, &scan));
}

static struct st_attribute attribute_of(struct st_view_call *c, struct st_str entity,
                                        struct st_str name)
{
    struct st_attribute a;
    bool is_read = st_view_check(c, st_attribute_read(c->src->kv, entity, name, &c->scratch, &a));
    return is_read ? a : (struct st_attribute){.count = 0};
}

static void add_candidate(struct st_buf *out, struct st_str id)
{
    st_buf_add_str(out, id);
    st_buf_add_char(out, ',');
}

/* All but the tasks that have a bare number only because Strata has counted up to it. */
static void add_named(struct st_view_call *c, struct st_str name, struct st_buf *out)
{
    add_keyed(c, name, out);
    if (st_take_text(&name, "key:"))
        add_keyed(c, name, out);

    struct st_task_id id;
    if (!st_task_id_parse(st_queue_entity(c, name), &id))
        return;
    if (id.suffix.n > 0)
        add_numbered(c, name, out);

    struct st_attribute written = attribute_of(c, ST_STR(ST_LINES_ENTITY), name);
    for (size_t i = 0; i < written.count; i++)
        if (written.items[i].kind == ST_ITEM_MEMBER)
            add_candidate(out, written.items[i].value);
}

/* --- fits ------------------------------------------------------------------------------------- */

/* "": it is no task. */
static struct st_str lead_of(struct st_view_call *c, struct st_str id)
{
    struct st_task t;
    enum st_code code = st_task_read(c->src->kv, st_queue_entity(c, id), &c->text, &t);
    if (code == ST_NOT_FOUND || !st_view_check(c, code) || !t.is_task || t.is_message)
        return ST_STR("");
    return st_task_folded(&t) ? st_view_keep(c, st_text_from(t.twin.lead, 1)) : id;
}

static struct st_str distinct_tasks(struct st_view_call *c, const struct st_buf *candidates,
                                    struct st_str except)
{
    ST_AUTO(st_buf_release) struct st_buf fits = st_buf_new();
    st_view_allocated(c, !candidates->failed);
    for (struct st_str rest = st_buf_str(candidates), id; st_task_line_next(&rest, &id);) {
        struct st_str lead = lead_of(c, id);
        if (lead.n == 0 || st_str_equal(lead, except) || st_queue_lists(st_buf_str(&fits), lead))
            continue;
        if (fits.n > 0)
            st_buf_add_char(&fits, ',');
        st_buf_add_str(&fits, lead);
    }
    return kept(c, &fits);
}

struct st_str st_queue_fits(struct st_view_call *c, struct st_str name)
{
    ST_AUTO(st_buf_release) struct st_buf candidates = st_buf_new();
    add_numbered(c, name, &candidates);
    add_named(c, name, &candidates);
    return distinct_tasks(c, &candidates, ST_STR(""));
}

/* No author knows which task Strata will count next. So a later one has the number by chance. */
static void add_numbered_before(struct st_view_call *c, struct st_str name, struct st_hlc time,
                                struct st_buf *out)
{
    ST_AUTO(st_buf_release) struct st_buf numbered = st_buf_new();
    add_numbered(c, name, &numbered);
    for (struct st_str rest = kept(c, &numbered), id; st_task_line_next(&rest, &id);) {
        struct st_attribute title = attribute_of(c, st_queue_entity(c, id), ST_STR("title"));
        if (title.present && st_hlc_compare(title.items[0].time, time) < 0)
            add_candidate(out, id);
    }
}

struct st_str st_queue_fits_later(struct st_view_call *c, struct st_unclear u,
                                  struct st_hlc written)
{
    ST_AUTO(st_buf_release) struct st_buf candidates = st_buf_new();
    add_candidate(&candidates, u.fits);
    if (u.fits.n == 0)
        add_numbered_before(c, u.name, written, &candidates);
    add_named(c, u.name, &candidates);
    return distinct_tasks(c, &candidates, lead_of(c, u.task));
}
