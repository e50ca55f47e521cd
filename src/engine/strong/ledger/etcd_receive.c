/*
 * etcd_receive.c - from etcd into this machine's copy.
 *
 * The cursor counts the entries that it passes, and computes their heads. An entry goes into the log
 * only if the copy ends right before it, with the same head. So any number of processes may receive
 * the same keys, and a process may die at any point.
 */
#include "engine/strong/ledger/etcd_engine.h"

#include "engine/store/index/index_defer.h"

enum st_code st_etcd_guard_check(struct st_etcd *e, struct st_etcd_guard guard)
{
    if (guard.level > ST_LEDGER_LEVEL) {
        if (st_etcd_queue_writable(e))
            e->queue->level = guard.level;
        st_fail(e->fault, ST_VERSION, "the cluster's ledger was made by a newer Strata");
        return st_hint(e->fault, "nothing was recorded; update Strata on this machine");
    }
    if (guard.state == ST_GUARD_OPEN)
        return ST_OK;
    if (guard.state == ST_GUARD_SEALED) {
        st_fail(e->fault, ST_UNAVAILABLE,
                "the cluster has ended, and a single replica is the coordinator again");
        return st_hint(e->fault,
                       "nothing was recorded; `strata coordinator show` names that replica");
    }
    st_fail(e->fault, ST_UNAVAILABLE,
            "the cluster's ledger is stopped: a machine has entries that etcd lacks, so an "
            "operation could run twice");
    return st_hint(e->fault, "nothing was recorded; an operator must run `strata cluster recover` "
                             "on the machine whose ledger has the most entries");
}

/* --- arrival ---------------------------------------------------------------------------------- */

static uint64_t tail_checksum(struct st_etcd *e)
{
    struct st_tail tail;
    return st_log_tail(&e->file->log, &tail) == ST_OK ? tail.checksum : 0;
}

static enum st_code copy_end_read(struct st_etcd *e, struct st_chain *out)
{
    struct st_etcd_cursor stored = st_etcd_cursor(e);
    *out = stored.chain;
    if (stored.tail != 0 && stored.tail == tail_checksum(e))
        return ST_OK;
    enum st_code code = st_index_begin_alone(e->file->index);
    if (code != ST_OK)
        return st_file_index_fault(e->file, code);
    return st_ledger_end_with(st_etcd_ledger(e), st_chain_read(st_etcd_ledger(e), out));
}

enum st_code st_etcd_arrival_begin(struct st_etcd *e, struct st_etcd_arrival *in)
{
    enum st_code code = st_etcd_lock(e);
    if (code == ST_OK)
        code = copy_end_read(e, &in->copy);
    if (code != ST_OK)
        st_etcd_unlock(e);
    return code;
}

/* If this fails, each reader applies the entries for itself. */
static void index_commit(struct st_etcd *e)
{
    if (st_index_begin(e->file->index) == ST_OK)
        st_index_end(e->file->index);
}

enum st_code st_etcd_arrival_end(struct st_etcd *e, enum st_code code)
{
    st_etcd_unlock(e);
    index_commit(e);
    return code;
}

/* Notes a fork if the cursor has reached the end of the copy, and differs from it. */
static bool is_at_end(struct st_etcd_arrival *in)
{
    if (in->cursor.chain.position < in->copy.position)
        return false;
    in->forked = in->forked || !st_chain_equal(&in->cursor.chain, &in->copy);
    return !in->forked;
}

static enum st_code take_entry(struct st_etcd *e, struct st_etcd_arrival *in,
                               const struct st_entry_line *line)
{
    bool is_new = is_at_end(in);
    st_chain_step(&in->cursor.chain, &line->entry);
    struct st_mark mark = {0, in->cursor.chain.position};
    if (is_new) {
        enum st_code code = st_file_write_entry(e->file, &line->entry, &mark);
        if (code != ST_OK)
            return code;
        in->copy = in->cursor.chain;
    }
    if (!in->forked)
        st_etcd_slot_ordered(e, line->ticket, mark);
    return ST_OK;
}

enum st_code st_etcd_arrival_lines(struct st_etcd *e, struct st_etcd_arrival *in,
                                   struct st_str lines, uint64_t last_position)
{
    enum st_code code = ST_OK;
    while (code == ST_OK && lines.n > 0 && in->cursor.chain.position < last_position) {
        struct st_entry_line line;
        code = st_entry_line_take(&lines, &line) ? take_entry(e, in, &line) : st_etcd_garbled(e);
    }
    (void)is_at_end(in);
    return code;
}

static enum st_code take_pair(struct st_etcd *e, struct st_etcd_arrival *in, struct st_etcd_pair p)
{
    struct st_etcd_cursor *c = &in->cursor;
    uint64_t segment, name;
    if (!st_etcd_key_numbers(p.key, &segment, &name))
        return st_etcd_garbled(e);
    if (p.revision < c->revision || (p.revision == c->revision && segment <= c->start.segment))
        return ST_OK;
    if (segment != c->start.segment + (name == 0 && c->revision != 0))
        return st_etcd_garbled(e);
    c->anchor = name;
    c->revision = p.revision;
    if (name == 0) {
        c->start = (struct st_etcd_boundary){segment, c->chain};
        c->batches = c->size = 0;
        bool valid = st_hex_numbers_take(&p.value, &c->guard, sizeof c->guard);
        return valid ? ST_OK : st_etcd_garbled(e);
    }
    c->batches++;
    c->size += p.value.n;
    if (name == c->next_name)
        c->next_name = st_etcd_random(e);
    return st_etcd_arrival_lines(e, in, p.value, UINT64_MAX);
}

enum st_code st_etcd_arrival_pairs(struct st_etcd *e, struct st_etcd_arrival *in,
                                   const struct st_etcd_pair *pairs, size_t count)
{
    enum st_code code = ST_OK;
    for (size_t i = 0; code == ST_OK && i < count; i++) {
        if (in->cursor.guard.level > ST_LEDGER_LEVEL)
            break;
        code = take_pair(e, in, pairs[i]);
    }
    in->cursor.tail = is_at_end(in) ? tail_checksum(e) : 0;
    return code;
}

/* --- reading on ------------------------------------------------------------------------------- */

enum st_code st_etcd_receive_pairs(struct st_etcd *e, const struct st_etcd_cursor *from,
                                   const struct st_etcd_pair *pairs, size_t count)
{
    struct st_etcd_arrival in = {0};
    enum st_code code = st_etcd_arrival_begin(e, &in);
    if (code != ST_OK)
        return code;
    in.cursor = st_etcd_cursor(e);
    if (in.cursor.search != from->search)
        return st_etcd_arrival_end(e, ST_OK);
    code = st_etcd_arrival_pairs(e, &in, pairs, count);
    st_point(&e->file->log, "etcd.received");
    if (code == ST_OK)
        st_etcd_cursor_store(e, in.forked ? &(struct st_etcd_cursor){0} : &in.cursor);
    e->queue->behind = code != ST_OK;
    st_etcd_unlock(e);
    /* The term of another machine's entry counts from the commit, so that one must not wait. */
    bool own = count == 1 && in.cursor.anchor == from->next_name;
    if (!own || !st_index_defer(e->file->index))
        index_commit(e);
    return code;
}

enum st_code st_etcd_segments_ask(struct st_etcd *e, const struct st_etcd_cursor *c,
                                  enum st_etcd_read how, uint64_t revision)
{
    struct st_buf *b = st_etcd_body(&e->client);
    uint64_t cluster = e->settings.cluster, segment = c->start.segment;
    st_http_add(b, "{'key':%k,'range_end':%k,'min_mod_revision':%u,'revision':%u",
                st_etcd_key_of(cluster, 'e', segment, 0).text,
                st_etcd_key_of(cluster, 'e', segment + ST_ETCD_READ_SEGMENTS, 0).text, c->revision,
                revision);
    st_http_add(b, how == ST_ETCD_READ_LEADER ? "}" : ",'serializable':true}");
    enum st_code code = st_etcd_ask(e, "/v3/kv/range");
    if (code == ST_OK && how == ST_ETCD_READ_LEADER)
        st_etcd_reached(e);
    return code;
}

bool st_etcd_has_anchor(const struct st_etcd_reply *reply, const struct st_etcd_cursor *c)
{
    uint64_t segment, name;
    return reply->count > 0 && reply->pairs[0].revision == c->revision &&
           st_etcd_key_numbers(reply->pairs[0].key, &segment, &name) &&
           segment == c->start.segment && name == c->anchor;
}

static enum st_code cursor_forget(struct st_etcd *e, const struct st_etcd_cursor *c)
{
    enum st_code code = st_etcd_lock(e);
    if (code != ST_OK)
        return code;
    struct st_etcd_cursor now = st_etcd_cursor(e);
    /* Meanwhile, another process may have read on to an anchor that is still there. */
    if (now.search == c->search && now.revision == c->revision && now.anchor == c->anchor)
        st_etcd_cursor_store(e, &(struct st_etcd_cursor){.start = c->start, .chain = c->chain});
    st_etcd_unlock(e);
    return ST_OK;
}

/* Receives one reply. Sets *done if that was all. */
static enum st_code read_on(struct st_etcd *e, struct st_etcd_cursor c, enum st_etcd_read *how,
                            bool *done)
{
    const struct st_etcd_reply *reply = &e->client.reply;
    uint64_t revision = 0;
    enum st_code code = *how == ST_ETCD_READ_SURE ? st_etcd_barrier(e, &revision) : ST_OK;
    if (code == ST_OK)
        code = st_etcd_segments_ask(e, &c, *how, revision);
    if (code != ST_OK)
        return code;
    if (!st_etcd_has_anchor(reply, &c)) {
        bool sure = *how == ST_ETCD_READ_SURE; /* else the member may only lag */
        *how = ST_ETCD_READ_SURE;
        return sure ? cursor_forget(e, &c) : ST_OK;
    }
    if (reply->count > 1 || st_etcd_queue(e)->behind || c.tail != tail_checksum(e)) {
        code = st_etcd_receive_pairs(e, &c, reply->pairs, reply->count);
        st_etcd_wake(e);
    }
    struct st_etcd_cursor now = st_etcd_cursor(e);
    *done =
        now.search == c.search && now.start.segment < c.start.segment + ST_ETCD_READ_SEGMENTS - 1;
    return code;
}

enum st_code st_etcd_receive(struct st_etcd *e, enum st_etcd_read how)
{
    enum st_code code = ST_OK;
    for (bool done = false; code == ST_OK && !done;) {
        struct st_etcd_cursor c = st_etcd_cursor(e);
        code = c.search == 0 ? st_etcd_search(e) : read_on(e, c, &how, &done);
        code = st_etcd_overtaken(e) ? ST_OK : code;
    }
    return code == ST_OK ? st_etcd_guard_check(e, st_etcd_cursor(e).guard) : code;
}
