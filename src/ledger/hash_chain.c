/*
 * hash_chain.c - positions and the head. The head after an entry is the XXH3-128 of the head before
 * it and of all that the entry says: agent, incarnation, commands. It shows accidents and forks; it
 * does not withstand crafted collisions.
 *
 *   'N'            position head(16)
 *   'N' position   place head(16) seals(1): where the entry of this position lies, the head before
 *                  it, whether it seals the log. Written for every ST_CHAIN_STEP-th entry from the
 *                  first, for seals, and for the entry that continues after a seal.
 */
#include "ledger/ledger_internal.h"

#define XXH_INLINE_ALL
#include <xxhash.h>

/* --- rows ------------------------------------------------------------------------------------- */

#define HEAD_ROW_SIZE 24
#define STEP_ROW_SIZE 25

/* Position 0 names the row of the head, whose `number` is the last position. */
struct chain_row {
    uint64_t number, head[2];
    bool seals;
};

static struct st_str key_of(uint64_t position, char key[9])
{
    key[0] = 'N';
    st_put_u64(key + 1, position);
    return (struct st_str){key, position != 0 ? 9 : 1};
}

static enum st_code row_get(struct st_ledger *s, uint64_t position, struct chain_row *out)
{
    const struct st_kv *kv = s->order->kv;
    char key[9];
    struct st_str v;
    enum st_code code = kv->get(kv->ctx, key_of(position, key), &v);
    if (code != ST_OK)
        return code;
    if (v.n != (position != 0 ? STEP_ROW_SIZE : HEAD_ROW_SIZE))
        return ST_DAMAGED;
    *out = (struct chain_row){st_get_u64(v.p),
                              {st_get_u64(v.p + 8), st_get_u64(v.p + 16)},
                              position != 0 && v.p[24] != 0};
    return ST_OK;
}

static enum st_code row_put(struct st_ledger *s, uint64_t position, struct chain_row row)
{
    const struct st_kv *kv = s->order->kv;
    char key[9], v[STEP_ROW_SIZE];
    st_put_u64(v, row.number);
    st_put_u64(v + 8, row.head[0]);
    st_put_u64(v + 16, row.head[1]);
    v[24] = row.seals ? 1 : 0;
    return kv->put(kv->ctx, key_of(position, key),
                   (struct st_str){v, position != 0 ? STEP_ROW_SIZE : HEAD_ROW_SIZE});
}

enum st_code st_chain_read(struct st_ledger *s, struct st_chain *out)
{
    struct chain_row row = {0};
    enum st_code code = row_get(s, 0, &row);
    *out = (struct st_chain){row.number, {row.head[0], row.head[1]}};
    return code == ST_NOT_FOUND ? ST_OK : code;
}

/* --- adding ----------------------------------------------------------------------------------- */

static void hash_string(XXH3_state_t *h, struct st_str s)
{
    uint64_t n = s.n;
    XXH3_128bits_update(h, &n, sizeof n);
    XXH3_128bits_update(h, s.p, s.n);
}

static void chain(struct st_chain *c, const struct st_entry *e)
{
    XXH3_state_t h;
    XXH3_128bits_reset(&h);
    XXH3_128bits_update(&h, c->head, sizeof c->head);
    hash_string(&h, e->agent);
    XXH3_128bits_update(&h, &e->incarnation, sizeof e->incarnation);
    for (size_t i = 0; i < e->count; i++)
        hash_string(&h, e->commands[i]);
    XXH128_hash_t digest = XXH3_128bits_digest(&h);
    c->head[0] = digest.high64;
    c->head[1] = digest.low64;
    c->position++;
}

enum st_code st_chain_add(struct st_ledger *s, struct st_chain *c, const struct st_entry *e,
                          bool seals, bool goes_on)
{
    struct chain_row step = {e->place, {c->head[0], c->head[1]}, seals};
    chain(c, e);
    enum st_code code =
        row_put(s, 0, (struct chain_row){c->position, {c->head[0], c->head[1]}, false});
    if (code == ST_OK && (seals || goes_on || c->position % ST_CHAIN_STEP == 1))
        code = row_put(s, c->position, step);
    return code;
}

/* --- walking ---------------------------------------------------------------------------------- */

struct walk {
    struct st_ledger *s;
    struct st_chain at; /* the entry visited last */
    uint64_t after, end;
    bool sealed; /* that entry sealed the ledger */
    enum st_code (*visit)(void *arg, uint64_t position, const struct st_entry *e);
    void *arg;
};

static enum st_code walk_entry(void *arg, const struct st_entry *e)
{
    struct walk *w = arg;
    struct chain_row step;
    if (w->at.position == w->end)
        return ST_SCAN_STOP;
    chain(&w->at, e);
    enum st_code code = ST_OK;
    if (w->at.position > w->after && w->visit != NULL)
        code = w->visit(w->arg, w->at.position, e);
    static const char mark[] = "{\"op\":\"seal\"";
    for (size_t i = 0; i < e->count && code == ST_OK; i++)
        if (e->commands[i].n >= sizeof mark - 1 &&
            memcmp(e->commands[i].p, mark, sizeof mark - 1) == 0 &&
            row_get(w->s, w->at.position, &step) == ST_OK)
            w->sealed = step.seals;
    if (code == ST_SCAN_STOP)
        w->end = w->at.position;
    return w->sealed && code == ST_OK ? ST_SCAN_STOP : code;
}

/* Starts at the last row at or before position `after` + 1. */
static enum st_code walk(struct walk *w)
{
    struct st_order *o = w->s->order;
    struct chain_row step;
    uint64_t first = w->after / ST_CHAIN_STEP * ST_CHAIN_STEP + 1;
    enum st_code code = ST_OK;
    while (code == ST_OK && w->at.position < w->end) {
        code = row_get(w->s, first, &step);
        if (code != ST_OK)
            return code == ST_NOT_FOUND ? ST_DAMAGED : code;
        w->at = (struct st_chain){first - 1, {step.head[0], step.head[1]}};
        w->sealed = false;
        code = o->engine->each(o, step.number, walk_entry, w);
        if (code == ST_OK && !w->sealed && w->at.position < w->end)
            return st_fail(w->s->fault, ST_DAMAGED, "the ledger ends at entry %llu of %llu",
                           (unsigned long long)w->at.position, (unsigned long long)w->end);
        first = w->at.position + 1; /* behind a seal */
    }
    return code;
}

enum st_code st_chain_at(struct st_ledger *s, uint64_t position, struct st_chain *out)
{
    struct walk w = {.s = s, .after = position > 0 ? position - 1 : 0, .end = position};
    struct st_chain last;
    enum st_code code = st_chain_read(s, &last);
    if (code == ST_OK && position > last.position)
        return ST_NOT_FOUND;
    if (code == ST_OK && position == last.position)
        w.at = last;
    else if (code == ST_OK && position > 0)
        code = walk(&w);
    *out = w.at;
    return code;
}

enum st_code st_chain_each(struct st_ledger *s, uint64_t after,
                           enum st_code (*visit)(void *arg, uint64_t position,
                                                 const struct st_entry *e),
                           void *arg)
{
    struct st_chain last;
    enum st_code code = st_chain_read(s, &last);
    if (code != ST_OK || after >= last.position)
        return code;
    struct walk w = {.s = s, .after = after, .end = last.position, .visit = visit, .arg = arg};
    return walk(&w);
}
