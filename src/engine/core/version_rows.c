/* version_rows.c - see version_rows.h. */
#include "engine/core/version_rows.h"

#include "engine/core/state_internal.h"

#define PLACE_SIZE 16 /* epoch, counter */

void st_version_apply(const struct st_change *c)
{
    struct st_work *w = c->w;
    st_buf_add_char(st_work_key(w), 'v');
    st_row_add_u64(&w->key, c->r->dot.writer.replica);
    st_row_add_u64(st_work_value(w), c->r->dot.writer.epoch);
    st_row_add_u64(&w->value, c->r->dot.counter);
    st_buf_add_str(&w->value, c->op->value);
    bool found = st_work_get(w, &w->row) && w->row.n >= PLACE_SIZE;
    if (!found || memcmp(w->row.p, w->value.p, PLACE_SIZE) <= 0)
        st_work_put(w);
}

enum st_code st_version_read(const struct st_kv *kv, uint64_t replica, struct st_str *version)
{
    char key[9] = {'v'};
    st_put_u64(key + 1, replica);
    enum st_code code = kv->get(kv->ctx, (struct st_str){key, sizeof key}, version);
    if (code == ST_NOT_FOUND) {
        *version = ST_STR(ST_VERSION_FIRST);
        return ST_OK;
    }
    if (code == ST_OK && version->n <= PLACE_SIZE)
        return ST_DAMAGED;
    if (code == ST_OK)
        *version = (struct st_str){version->p + PLACE_SIZE, version->n - PLACE_SIZE};
    return code;
}

/* Takes a number, and the period after it, off the front of the text. */
static uint64_t take_number(struct st_str *s)
{
    uint64_t n;
    (void)st_take_digits(s, UINT32_MAX, &n);
    if (!st_take_text(s, "."))
        s->n = 0;
    return n;
}

bool st_version_is_older(struct st_str a, struct st_str b)
{
    while (a.n > 0 || b.n > 0) {
        uint64_t x = take_number(&a), y = take_number(&b);
        if (x != y)
            return x < y;
    }
    return false;
}
