/*
 * hash_chain.c - positions and the head. The head after an entry is the XXH3-128 of the head before
 * it and of all that the entry says: agent, incarnation, commands. It shows accidents and forks; it
 * does not withstand crafted collisions.
 *
 *   'N'            position head(16)
 *   'N' position   place head(16) seals(1): where the entry of this position lies, the head before
 *                  it, whether it seals the log. Written for every ST_CHAIN_STEP-th entry from the
 *                  first, for seals, and for the entry that continues after a seal or the base.
 *   'N' 'b'        position head(16) of the base (rewrite.h)
 *   'N' 'm' position   the same of a milestone: the first entry, or one with a `generation`
 */
#include "engine/strong/ledger/ledger_internal.h"

#include "engine/strong/ledger/rewrite.h"

#include <inttypes.h>
#include <stdio.h>

#define XXH_INLINE_ALL
#include <xxhash.h>

/* --- rows ------------------------------------------------------------------------------------- */

#define HEAD_ROW_SIZE 24
#define STEP_ROW_SIZE 25

#define HEAD_KEY       ST_STR("N")
#define BASE_KEY       ST_STR("Nb")
#define MILESTONES_KEY ST_STR("Nm")

struct step_row {
    uint64_t place, head[2];
    bool seals;
};

static struct st_str key_of(uint64_t position, char key[9])
{
    key[0] = 'N';
    st_put_u64(key + 1, position);
    return (struct st_str){key, 9};
}

static struct st_chain chain_decode(struct st_str v)
{
    return (struct st_chain){st_get_u64(v.p), {st_get_u64(v.p + 8), st_get_u64(v.p + 16)}};
}

static struct st_str chain_encode(struct st_chain c, char v[HEAD_ROW_SIZE])
{
    st_put_u64(v, c.position);
    st_put_u64(v + 8, c.head[0]);
    st_put_u64(v + 16, c.head[1]);
    return (struct st_str){v, HEAD_ROW_SIZE};
}

static enum st_code step_get(struct st_ledger *s, uint64_t position, struct step_row *out)
{
    const struct st_kv *kv = s->order->kv;
    char key[9];
    struct st_str v;
    enum st_code code = kv->get(kv->ctx, key_of(position, key), &v);
    if (code != ST_OK)
        return code;
    if (v.n != STEP_ROW_SIZE)
        return ST_DAMAGED;
    struct st_chain c = chain_decode(v);
    *out = (struct step_row){c.position, {c.head[0], c.head[1]}, v.p[HEAD_ROW_SIZE] != 0};
    return ST_OK;
}

static enum st_code step_put(struct st_ledger *s, uint64_t position, struct step_row row)
{
    const struct st_kv *kv = s->order->kv;
    char key[9], v[STEP_ROW_SIZE];
    chain_encode((struct st_chain){row.place, {row.head[0], row.head[1]}}, v);
    v[HEAD_ROW_SIZE] = row.seals ? 1 : 0;
    return kv->put(kv->ctx, key_of(position, key), (struct st_str){v, sizeof v});
}

/* Without a row, the position is 0. */
static enum st_code chain_get(struct st_ledger *s, struct st_str key, struct st_chain *out)
{
    const struct st_kv *kv = s->order->kv;
    struct st_str v;
    enum st_code code = kv->get(kv->ctx, key, &v);
    if (code == ST_OK && v.n != HEAD_ROW_SIZE)
        code = ST_DAMAGED;
    *out = code == ST_OK ? chain_decode(v) : (struct st_chain){0};
    return code == ST_NOT_FOUND ? ST_OK : code;
}

void st_chain_text(const struct st_chain *c, char out[ST_HEAD_SIZE])
{
    snprintf(out, ST_HEAD_SIZE, "%016" PRIx64 "%016" PRIx64, c->head[0], c->head[1]);
}

enum st_code st_chain_read(struct st_ledger *s, struct st_chain *out)
{
    return chain_get(s, HEAD_KEY, out);
}

enum st_code st_chain_base(struct st_ledger *s, struct st_chain *out)
{
    return chain_get(s, BASE_KEY, out);
}

struct milestone {
    uint64_t limit;
    struct st_chain last;
};

static enum st_code pass_milestone(void *arg, struct st_str key, struct st_str value)
{
    struct milestone *m = arg;
    (void)key;
    if (value.n != HEAD_ROW_SIZE)
        return ST_DAMAGED;
    if (chain_decode(value).position <= m->limit)
        m->last = chain_decode(value);
    return ST_OK;
}

enum st_code st_chain_milestone(struct st_ledger *s, uint64_t position, struct st_chain *out)
{
    const struct st_kv *kv = s->order->kv;
    struct milestone m = {.limit = position};
    enum st_code code = kv->scan(kv->ctx, MILESTONES_KEY, ST_STR(""), pass_milestone, &m);
    *out = m.last;
    return code;
}

enum st_code st_chain_pack(struct st_ledger *s, struct st_rows_packer *packer)
{
    const struct st_kv *kv = s->order->kv;
    char v[HEAD_ROW_SIZE];
    struct st_chain last;
    enum st_code code = st_chain_read(s, &last);
    if (code == ST_OK)
        code = st_rows_pack(packer, HEAD_KEY, chain_encode(last, v));
    if (code == ST_OK)
        code = st_rows_pack(packer, BASE_KEY, chain_encode(last, v));
    return code == ST_OK ? kv->scan(kv->ctx, MILESTONES_KEY, ST_STR(""), st_rows_pack, packer)
                         : code;
}

/* --- adding ----------------------------------------------------------------------------------- */

static void hash_string(XXH3_state_t *h, struct st_str s)
{
    uint64_t n = s.n;
    XXH3_128bits_update(h, &n, sizeof n);
    XXH3_128bits_update(h, s.p, s.n);
}

void st_chain_step(struct st_chain *c, const struct st_entry *e)
{
    XXH3_state_t h;
    XXH3_128bits_reset(&h);
    XXH3_128bits_update(&h, c->head, sizeof c->head);
    hash_string(&h, e->agent);
    XXH3_128bits_update(&h, &e->incarnation, sizeof e->incarnation);
    for (size_t i = 0; i < e->count; i++)
        hash_string(&h, st_entry_command(e, i));
    XXH128_hash_t digest = XXH3_128bits_digest(&h);
    st_entry_correction(e, c->head);
    c->head[0] ^= digest.high64;
    c->head[1] ^= digest.low64;
    c->position++;
}

bool st_entry_has_command(const struct st_entry *e, const char *opening)
{
    for (size_t i = 0; i < e->count; i++) {
        struct st_str command = st_entry_command(e, i);
        if (st_take_text(&command, opening))
            return true;
    }
    return false;
}

enum st_code st_chain_add(struct st_ledger *s, struct st_chain *c, const struct st_entry *e,
                          bool seals, bool goes_on)
{
    const struct st_kv *kv = s->order->kv;
    struct step_row step = {e->place, {c->head[0], c->head[1]}, seals};
    struct st_chain base;
    char milestone[10] = "Nm", v[HEAD_ROW_SIZE];
    st_chain_step(c, e);
    st_put_u64(milestone + 2, c->position);
    enum st_code code = st_chain_base(s, &base);
    if (code == ST_OK)
        code = kv->put(kv->ctx, HEAD_KEY, chain_encode(*c, v));
    if (code == ST_OK && (c->position == 1 || st_entry_has_command(e, "{\"op\":\"generation\"")))
        code = kv->put(kv->ctx, (struct st_str){milestone, sizeof milestone}, chain_encode(*c, v));
    if (code == ST_OK &&
        (seals || goes_on || c->position % ST_CHAIN_STEP == 1 || c->position == base.position + 1))
        code = step_put(s, c->position, step);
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
    struct step_row step;
    if (w->at.position == w->end)
        return ST_SCAN_STOP;
    if (st_entry_is_rows(e))
        return ST_OK;
    st_chain_step(&w->at, e);
    enum st_code code = ST_OK;
    if (w->at.position > w->after && w->visit != NULL)
        code = w->visit(w->arg, w->at.position, e);
    if (code == ST_OK && st_entry_has_command(e, "{\"op\":\"seal\"") &&
        step_get(w->s, w->at.position, &step) == ST_OK)
        w->sealed = step.seals;
    if (code == ST_SCAN_STOP)
        w->end = w->at.position;
    return w->sealed && code == ST_OK ? ST_SCAN_STOP : code;
}

/* Starts at the last row at or before position `after` + 1. */
static enum st_code walk(struct walk *w)
{
    struct st_order *o = w->s->order;
    struct step_row step;
    uint64_t first = w->after / ST_CHAIN_STEP * ST_CHAIN_STEP + 1;
    enum st_code code = st_chain_base(w->s, &w->at);
    /* The head of the base itself is known. */
    if (code == ST_OK && (w->visit != NULL ? w->after : w->end) < w->at.position)
        return st_fail(w->s->fault, ST_NOT_FOUND,
                       "the ledger's entries up to %llu were dropped (deleted as old history), so "
                       "they cannot be read",
                       (unsigned long long)w->at.position);
    if (first <= w->at.position)
        first = w->at.position + 1;
    while (code == ST_OK && w->at.position < w->end) {
        code = step_get(w->s, first, &step);
        if (code != ST_OK)
            return code == ST_NOT_FOUND ? ST_DAMAGED : code;
        w->at = (struct st_chain){first - 1, {step.head[0], step.head[1]}};
        w->sealed = false;
        code = o->engine->each(o, step.place, walk_entry, w);
        if (code == ST_OK && !w->sealed && w->at.position < w->end)
            return st_fail(w->s->fault, ST_DAMAGED,
                           "the ledger ends at entry %llu of %llu, so its last entries are "
                           "missing; run `strata doctor`",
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

struct answer {
    struct st_ledger_result *results;
    size_t count;
    uint64_t position;
};

static enum st_code copy_results(void *arg, uint64_t position, const struct st_entry *entry)
{
    struct answer *a = arg;
    if (position == a->position && entry->results != NULL && entry->count == a->count) {
        memcpy(a->results, entry->results, a->count * sizeof *a->results);
        a->count = 0;
    }
    return ST_SCAN_STOP;
}

enum st_code st_chain_results(struct st_ledger *s, uint64_t position,
                              struct st_ledger_result *results, size_t count)
{
    struct answer a = {results, count, position};
    enum st_code code = st_ledger_peek(s);
    if (code != ST_OK)
        return code;
    code = st_chain_each(s, position - 1, copy_results, &a);
    return st_ledger_end_with(s, code == ST_OK && a.count != 0 ? ST_DAMAGED : code);
}
