/* description.c - see description.h. */
#include "engine/strong/rules/description.h"

#include "engine/core/state_rows.h"

static struct st_buf *row_key(struct st_rules *l, char kind, struct st_str name)
{
    st_buf_reset(&l->key);
    st_buf_add_char(&l->key, kind);
    st_row_add_name(&l->key, name);
    return &l->key;
}

static enum st_code link_task(struct st_rules *l, struct st_str task, struct st_str key, bool on)
{
    if (task.n == 0)
        return ST_OK;
    st_row_add_name(row_key(l, 'B', task), key);
    return st_kv_mark(l->kv, &l->key, on);
}

enum st_code st_description_read(struct st_rules *l, struct st_str key, struct st_description *out)
{
    struct st_str row;
    *out = (struct st_description){0};
    if (row_key(l, 'A', key)->failed)
        return ST_NO_MEMORY;
    enum st_code code = l->kv->get(l->kv->ctx, st_buf_str(&l->key), &row);
    if (code != ST_OK)
        return code;
    bool valid = st_row_take_bytes(&row, &out->agent) && st_row_take_bytes(&row, &out->task) &&
                 st_row_take_bytes(&row, &out->directory) && st_row_take_bytes(&row, &out->command);
    return valid && row.n == 0 ? ST_OK : ST_DAMAGED;
}

enum st_code st_description_remove(struct st_rules *l, struct st_str key)
{
    struct st_description d;
    enum st_code code = st_description_read(l, key, &d);
    if (code == ST_OK)
        code = link_task(l, d.task, key, false);
    if (code == ST_OK)
        code = st_kv_mark(l->kv, row_key(l, 'A', key), false);
    return code == ST_NOT_FOUND ? ST_OK : code;
}

static enum st_code description_write(struct st_rules *l, const struct st_command *c)
{
    st_buf_reset(&l->value);
    st_row_add_bytes(&l->value, c->agent);
    st_row_add_bytes(&l->value, c->task);
    st_row_add_bytes(&l->value, c->evidence);
    st_row_add_bytes(&l->value, c->result);
    enum st_code code = st_kv_put(l->kv, row_key(l, 'A', c->key), &l->value);
    return code == ST_OK ? link_task(l, c->task, c->key, true) : code;
}

enum st_code st_description_apply(struct st_rules *l, const struct st_command *c,
                                  struct st_ledger_result *out)
{
    struct st_operation o;
    struct st_description before;
    enum st_code code = st_operation_read(l, c->key, &o);
    out->verdict = code == ST_OK ? ST_VERDICT_MISMATCH : ST_VERDICT_REFUSED;
    if (code != ST_OK || memcmp(o.parameters, c->parameters, sizeof o.parameters) != 0)
        return code == ST_NOT_FOUND ? ST_OK : code;
    code = st_description_read(l, c->key, &before);
    out->verdict = code == ST_OK && l->granted == 0 ? ST_VERDICT_SAME : ST_VERDICT_DONE;
    if (out->verdict == ST_VERDICT_SAME)
        return ST_OK;
    if (code == ST_OK)
        code = link_task(l, before.task, c->key, false);
    return code == ST_OK || code == ST_NOT_FOUND ? description_write(l, c) : code;
}

static enum st_code add_key(void *arg, struct st_str key, struct st_str value)
{
    struct st_buf *keys = arg;
    (void)value;
    (void)st_take_until(&key, '\0');
    st_buf_add_str(keys, key);
    return keys->failed ? ST_NO_MEMORY : ST_OK;
}

enum st_code st_description_keys(struct st_rules *l, struct st_str task, struct st_buf *keys)
{
    return st_kv_each(l->kv, row_key(l, 'B', task), add_key, keys);
}
