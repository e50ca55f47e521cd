/* unseen_losses.c - tells lost updates from ordinary edits in `pending --unseen`, by the rule that the
 * save has used for its note (saves/doubted.c). */
#include "api/facts/facts.h"
#include "api/files/conflicts/pending_conflicts.h"
#include "api/files/decision/corrections.h"
#include "api/internal/attention.h"
#include "base/util/hash_map.h"
#include "engine/eventual/tracked_text.h"

#include <stdlib.h>

/* A busy folder collects entries without end, and judging one reads its save. So only recent saves count. */
#define JUDGED_MS (7 * 24 * 3600 * 1000ULL)
/* More machines rarely write one line concurrently. */
#define VERSIONS_MAX 4

struct unseen_walk {
    strata *s;
    uint64_t now_ms;
    struct st_buf key, value; /* of the present row */
    struct st_map shapes;     /* of the files, by entity */
};

enum { UNKNOWN_SHAPE, ONE_LINE, OTHER_SHAPE };

/* While its only line is in conflict, a file shows each version. Its pending item tells of that. */
static bool shows_only_versions(strata *s, const char *entity, const struct st_document *d)
{
    for (size_t i = 0; i < d->span_count; i++)
        if (d->spans[i].count > 1 || i == VERSIONS_MAX)
            return false;

    ST_AUTO(st_conflict_keys_release) struct st_conflict_keys keys = {0};
    (void)st_conflict_keys_read(s, &keys);
    struct st_str of, attribute;
    for (size_t i = 0; i < keys.count; i++)
        if (st_key_split(keys.list[i], &of, &attribute) && st_str_equal(of, st_str_of(entity)))
            return true;
    return false;
}

static bool has_one_line(struct unseen_walk *w, const char *entity)
{
    size_t *shape = st_map_at(&w->shapes, 0, st_str_of(entity));
    if (*shape == UNKNOWN_SHAPE) {
        ST_AUTO(st_document_release) struct st_document d = {0};
        (void)st_document_read_recent(st_index_kv(w->s->index), st_str_of(entity), UINT64_MAX,
                                      UINT64_MAX, st_alloc_libc(), &d);
        bool is_single = d.span_count == 1 && d.spans[0].count == 1;
        *shape = is_single || shows_only_versions(w->s, entity, &d) ? ONE_LINE : OTHER_SHAPE;
    }
    return *shape == ONE_LINE;
}

static bool find_save(strata *s, const struct st_unseen_row *row, struct st_past_op *out)
{
    enum st_code code = st_history_newest(s, row->entity, row->attribute, &out->entry.previous);
    while (code == ST_OK) {
        code = st_history_between(s, out->entry.previous, row->time.ms, row->time.ms, out);
        if (code != ST_OK || out->number == 0)
            break;
        if (st_dot_compare(out->record.dot, row->dot) == 0)
            return true;
    }
    return false;
}

static bool is_loss(struct unseen_walk *w, const struct st_unseen_row *row)
{
    const char *entity = st_arena_text(&w->s->arena, row->entity);
    if (entity == NULL || !st_document_is_text(row->entity, row->attribute))
        return true;

    struct st_added_lines added = {.is_only_line = row->lost_count == 1 && has_one_line(w, entity)};
    struct st_past_op save;
    if (!find_save(w->s, row, &save))
        return true;

    bool is_lost = false;
    for (const struct st_op *op = save.record.ops; op < save.record.ops + save.record.op_count;
         op++)
        if (op->kind == ST_OP_EDIT && st_str_equal(op->entity, row->entity))
            is_lost |= !st_added_lines_extend(&added, op->value);
    for (struct st_str rest = row->lost_value; !is_lost && rest.n > 0;)
        is_lost = st_line_is_lost(st_format_of(entity), st_take_until(&rest, '\n'), &added);
    free(added.list);
    return is_lost;
}

static enum st_code copy_row(void *arg, struct st_str key, struct st_str value)
{
    struct unseen_walk *w = arg;
    struct st_unseen_row row;
    enum st_code code = st_unseen_decode(key, value, &row);
    if (code != ST_OK)
        return code;
    if (st_document_is_text(row.entity, row.attribute) && row.time.ms + JUDGED_MS < w->now_ms)
        return ST_OK;

    st_buf_add_str(&w->key, key);
    st_buf_add_str(&w->value, value);
    return w->key.failed || w->value.failed ? ST_NO_MEMORY : ST_SCAN_STOP;
}

/* Each row gets its own scan, because nothing else can be read during one. ST_NOT_FOUND: none is left. */
static enum st_code next_unseen(struct unseen_walk *w, struct st_unseen_row *out)
{
    const struct st_kv *kv = st_index_kv(w->s->index);
    ST_AUTO(st_buf_release) struct st_buf after = w->key;
    w->key = st_buf_new();
    w->value.n = 0;
    enum st_code code = kv->scan(kv->ctx, ST_STR("u"), st_buf_str(&after), copy_row, w);
    if (code != ST_OK && code != ST_SCAN_STOP)
        return code;
    return w->key.n > 0 ? st_unseen_decode(st_buf_str(&w->key), st_buf_str(&w->value), out)
                        : ST_NOT_FOUND;
}

int st_unseen_count_losses(strata *s, uint64_t *count)
{
    ST_ENTER(s);
    *count = 0;
    int code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;

    struct unseen_walk w = {.s = s,
                            .now_ms = s->log.env->wall_ms(s->log.env->ctx),
                            .key = st_buf_new(),
                            .value = st_buf_new()};
    struct st_unseen_row row;
    enum st_code got = next_unseen(&w, &row);
    for (; got == ST_OK; got = next_unseen(&w, &row))
        *count += is_loss(&w, &row);

    st_buf_release(&w.key);
    st_buf_release(&w.value);
    (void)st_map_release(&w.shapes);
    return st_lib_end_with(s, got == ST_NOT_FOUND ? ST_OK : got);
}
