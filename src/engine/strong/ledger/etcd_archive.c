/*
 * etcd_archive.c - archives, which replace old segments in etcd.
 *
 * A machine writes them from its own copy, so moving in, recovery, upkeep and redaction are the same
 * steps: put the archives, then move the floor and remove what it has passed in one transaction. Each
 * step requires that no other machine has moved the floor meanwhile.
 */
#include "engine/strong/ledger/etcd_engine.h"

#include "engine/store/archive/gzip.h"
#include "engine/strong/ledger/file_engine_replace.h"

/* The rows of a base (rewrite.h) lie in the archives from this number on, up to an empty one. */
#define BASE_NUMBER (UINT64_C(1) << 63)

struct archiving {
    struct st_etcd *e;
    struct st_etcd_floor floor; /* the new one */
    uint64_t floor_revision;    /* of the old one */
    struct st_chain done;
    uint64_t base_number; /* of the next archive with rows */
};

static enum st_code gzip(struct st_etcd *e, bool expand, struct st_str text, struct st_buf *out)
{
    return st_gzip_pipe(&e->file->log, expand, text, out) == ST_OK ? ST_OK
                                                                   : st_file_log_fault(e->file);
}

/* --- writing ---------------------------------------------------------------------------------- */

/* Begins a transaction that puts a key. */
static struct st_buf *put_begin(struct archiving *a, const char *key, const struct st_buf *value)
{
    struct st_buf *b = st_etcd_body(&a->e->client);
    st_http_add(b, "{'compare':[{'target':2,'key':%k,'mod_revision':%u}],",
                st_etcd_key(a->e->settings.cluster, "floor").text, a->floor_revision);
    st_http_add(b, "'success':[{'request_put':{'key':%k,'value':%v}}", key, st_buf_str(value));
    b->failed |= value->failed;
    return b;
}

static enum st_code put_end(struct st_etcd *e)
{
    st_http_add(&e->client.body, "]}");
    enum st_code code = st_etcd_ask(e, "/v3/kv/txn");
    if (code == ST_OK && !e->client.reply.succeeded)
        return st_fail(e->fault, ST_CONFLICT, "another machine is archiving the ledger; try again");
    return code;
}

/* Puts e->value, and empties it. */
static enum st_code archive_put(struct archiving *a, uint64_t number)
{
    struct st_etcd *e = a->e;
    ST_AUTO(st_buf_release) struct st_buf packed = {.alloc = e->value.alloc};
    enum st_code code = e->value.failed ? st_fail(e->fault, ST_NO_MEMORY, "out of memory")
                                        : gzip(e, false, st_buf_str(&e->value), &packed);
    st_buf_reset(&e->value);
    if (code != ST_OK)
        return code;
    put_begin(a, st_etcd_key_of(e->settings.cluster, 'a', a->floor.edition, number).text, &packed);
    return put_end(e);
}

static enum st_code put_rows(void *arg, const struct st_entry *rows)
{
    struct archiving *a = arg;
    st_entry_line_add(&a->e->value, 0, rows);
    return archive_put(a, a->base_number++);
}

/* Begins a new edition if that is wanted, or if the copy has dropped entries beyond the floor. */
static enum st_code edition_choose(struct archiving *a, uint64_t new_edition, bool anew)
{
    struct st_ledger *ledger = st_etcd_ledger(a->e);
    struct st_chain base;
    enum st_code code = st_ledger_peek(ledger);
    if (code != ST_OK)
        return code;
    code = st_chain_base(ledger, &base);
    if (code == ST_OK && base.position > a->floor.at.chain.position)
        code = st_fail(a->e->fault, ST_CONFLICT,
                       "this replica has dropped entries of the ledger that this archive needs; "
                       "try again later");
    if (code != ST_OK || (!anew && base.position <= a->done.position))
        return st_ledger_end_with(ledger, code);
    a->floor.edition = new_edition;
    a->floor.base = base.position;
    a->done = base;
    st_buf_reset(&a->e->value);
    if (base.position > 0 && (code = st_base_each(ledger, put_rows, a)) == ST_OK)
        code = archive_put(a, a->base_number);
    return st_ledger_end_with(ledger, code);
}

static enum st_code add_entry(void *arg, uint64_t position, const struct st_entry *entry)
{
    struct archiving *a = arg;
    st_entry_line_add(&a->e->value, 0, entry);
    st_chain_step(&a->done, entry);
    bool enough = position == a->floor.at.chain.position || a->e->value.n >= ST_ETCD_VALUE_SIZE;
    return enough ? ST_SCAN_STOP : ST_OK;
}

static enum st_code entries_put(struct archiving *a)
{
    struct st_etcd *e = a->e;
    struct st_ledger *ledger = st_etcd_ledger(e);
    uint64_t after = a->done.position;
    st_buf_reset(&e->value);
    st_hex_numbers_add(&e->value, &a->done, sizeof a->done);
    enum st_code code = st_ledger_peek(ledger);
    if (code == ST_OK)
        code = st_ledger_end_with(ledger, st_chain_each(ledger, after, add_entry, a));
    if (code != ST_OK)
        return code;
    bool last = a->done.position == after || a->done.position == a->floor.at.chain.position;
    if (last && memcmp(&a->done, &a->floor.at.chain, sizeof a->done) != 0)
        return st_fail(e->fault, ST_DAMAGED,
                       "this machine's copy of the ledger differs from etcd's");
    return archive_put(a, a->done.position);
}

static void add_removal(struct st_etcd *e, char kind, uint64_t first, uint64_t end)
{
    st_http_add(&e->client.body, ",{'request_delete_range':{'key':%k,'range_end':%k}}",
                st_etcd_key_of(e->settings.cluster, kind, first, 0).text,
                st_etcd_key_of(e->settings.cluster, kind, end, 0).text);
}

static enum st_code floor_put(struct archiving *a, bool opens)
{
    struct st_etcd *e = a->e;
    st_buf_reset(&e->value);
    st_hex_numbers_add(&e->value, &a->floor, sizeof a->floor);
    if (!opens)
        st_buf_add_str(&e->value, st_buf_str(&e->tickets));
    struct st_buf *b = put_begin(a, st_etcd_key(e->settings.cluster, "floor").text, &e->value);
    add_removal(e, 'e', 0, a->floor.at.segment);
    add_removal(e, 'a', 0, a->floor.edition);
    add_removal(e, 'a', a->floor.edition + 1, UINT64_MAX);
    if (opens) {
        st_http_add(b, ",");
        st_etcd_add_guard(e, a->floor.at.segment, (struct st_etcd_guard){.level = a->floor.level});
    }
    return put_end(e);
}

static enum st_code archive(struct st_etcd *e, struct st_etcd_boundary to, uint64_t new_edition,
                            bool anew)
{
    struct archiving a = {.e = e, .base_number = BASE_NUMBER};
    uint64_t barrier;
    enum st_code code = st_etcd_floor_read(e, &a.floor, &a.floor_revision, &barrier);
    if (code != ST_OK || a.floor.edition == new_edition ||
        (!anew && a.floor.at.segment >= to.segment))
        return code;
    bool opens = st_etcd_generation(to.segment) > st_etcd_generation(a.floor.at.segment);
    bool changed = to.segment < a.floor.at.segment || (opens && !e->moves);
    if (!changed && !opens)
        code = st_etcd_tickets_extend(e, a.floor.at.segment, to.segment, barrier);
    if (changed || st_etcd_overtaken(e))
        return st_fail(e->fault, ST_CONFLICT, "the ledger in etcd has changed; try again");
    if (code != ST_OK)
        return code;
    a.done = a.floor.at.chain;
    a.floor.at = to;
    a.floor.level = opens ? st_engine_level_needed(e->file) : st_etcd_cursor(e).guard.level;
    code = edition_choose(&a, new_edition, anew || opens);
    while (code == ST_OK && a.done.position < to.chain.position)
        code = entries_put(&a);
    return code == ST_OK ? floor_put(&a, opens) : code;
}

enum st_code st_etcd_archive(struct st_etcd *e, struct st_etcd_boundary to, bool anew)
{
    uint64_t edition = st_etcd_random(e);
    enum st_code code = archive(e, to, edition, anew);
    /* A repeated request conflicts with its own first copy. */
    return code == ST_CONFLICT ? archive(e, to, edition, anew) : code;
}

/* --- reading ---------------------------------------------------------------------------------- */

/* Lends the first archive whose key has this number or a higher one. */
static enum st_code archive_get(struct st_etcd *e, uint64_t edition, uint64_t number,
                                uint64_t revision, struct st_str *out)
{
    st_http_add(st_etcd_body(&e->client),
                "{'key':%k,'range_end':%k,'limit':1,'revision':%u,'serializable':true}",
                st_etcd_key_of(e->settings.cluster, 'a', edition, number).text,
                st_etcd_key_of(e->settings.cluster, 'a', edition + 1, 0).text, revision);
    enum st_code code = st_etcd_ask(e, "/v3/kv/range");
    if (code != ST_OK || e->client.reply.count == 0)
        return code != ST_OK ? code : st_etcd_garbled(e);
    code = gzip(e, true, e->client.reply.pairs[0].value, &e->value);
    *out = st_buf_str(&e->value);
    return code;
}

struct base_source {
    struct st_etcd *e;
    const struct st_etcd_floor *floor;
    uint64_t revision;
    bool passed;
};

/* ST_EXISTS: another process has brought the copy up to the base. */
static enum st_code base_pass(void *arg, st_entry_visit *add, void *add_arg)
{
    struct base_source *s = arg;
    struct st_chain copy;
    enum st_code code = st_chain_read(st_etcd_ledger(s->e), &copy);
    if (code == ST_OK && copy.position >= s->floor->base)
        return ST_EXISTS;
    for (uint64_t number = BASE_NUMBER; code == ST_OK && !s->passed; number++) {
        struct st_str text = {0};
        struct st_entry_line rows;
        code = archive_get(s->e, s->floor->edition, number, s->revision, &text);
        s->passed = text.n == 0;
        if (code == ST_OK && !s->passed)
            code = st_entry_line_take(&text, &rows) ? add(add_arg, &rows.entry)
                                                    : st_etcd_garbled(s->e);
    }
    return code;
}

/* Replaces the copy, whose next entry etcd no longer has. */
static enum st_code base_receive(struct base_source *s, struct st_chain *copy)
{
    struct st_order *o = &s->e->file->order;
    uint64_t generation;
    bool held = s->e->file->log.locked[ST_LOCK_RECEIVE];
    enum st_code code = held ? ST_OK : o->engine->hold(o);
    if (code == ST_OK)
        code = st_file_replace(o, base_pass, s);
    if (!held)
        o->engine->release(o);
    return code == ST_OK || code == ST_EXISTS ? st_etcd_copy_read(s->e, copy, &generation) : code;
}

enum st_code st_etcd_archives_receive(struct st_etcd *e, const struct st_etcd_floor *floor,
                                      uint64_t revision, struct st_etcd_arrival *in)
{
    struct st_chain *chain = &in->cursor.chain;
    enum st_code code = ST_OK;
    if (!in->forked && in->copy.position < floor->base)
        code = base_receive(&(struct base_source){e, floor, revision, false}, &in->copy);
    while (code == ST_OK && !in->forked && in->copy.position < floor->at.chain.position) {
        uint64_t before = in->copy.position;
        struct st_str lines = {0};
        code = archive_get(e, floor->edition, before + 1, revision, &lines);
        if (code == ST_OK &&
            (!st_hex_numbers_take(&lines, chain, sizeof *chain) || chain->position > before))
            code = st_etcd_garbled(e);
        if (code == ST_OK)
            code = st_etcd_arrival_begin(e, in);
        if (code == ST_OK)
            code = st_etcd_arrival_end(
                e, st_etcd_arrival_lines(e, in, lines, floor->at.chain.position));
        if (code == ST_OK && chain->position <= before)
            code = st_etcd_garbled(e);
    }
    return code;
}
