/* etcd_batch.c - the transaction that orders a batch, and what follows from its reply. */
#include "engine/strong/ledger/etcd_batch.h"

static void batch_encode(struct st_etcd *e, const struct st_etcd_request *r,
                         struct st_etcd_batch *batch)
{
    const struct st_etcd_cursor *c = &batch->from;
    struct st_buf *b = st_etcd_body(&e->client);
    uint64_t cluster = e->settings.cluster, segment = c->start.segment;
    uint64_t name = r->alone ? r->ticket : c->next_name;
    struct st_etcd_key key = batch->key = st_etcd_key_of(cluster, 'e', segment, name);
    struct st_etcd_key first = st_etcd_key_of(cluster, 'e', segment, 0);
    struct st_etcd_key end = st_etcd_key_of(cluster, 'e', segment + 2, 0);
    st_http_add(b, "{'compare':[{'key':%k},", key.text);
    st_etcd_add_fence(e, c);
    if (r->entry->after != NULL)
        st_http_add(b, ",{'target':2,'result':'LESS','key':%k,'range_end':%k,'mod_revision':%u}",
                    first.text, end.text, c->revision + 1);
    if (r->entry->if_gone != 0)
        st_http_add(b, ",{'key':%k}", st_etcd_machine_key(cluster, r->entry->if_gone).text);
    st_http_add(b, "],'success':[{'request_put':{'key':%k,'value':%v}}", key.text,
                st_buf_str(&e->value));
    batch->reads = !e->queue->quiet;
    if (r->seals || c->batches + 1 >= ST_ETCD_SEGMENT_BATCHES ||
        c->size + e->value.n >= ST_ETCD_SEGMENT_SIZE) {
        struct st_etcd_guard next = {c->guard.level, r->seals ? ST_GUARD_SEALED : ST_GUARD_OPEN};
        st_http_add(b, ",");
        st_etcd_add_guard(e, segment + 1, next);
        batch->reads = true;
    }
    if (batch->reads)
        st_http_add(b, ",{'request_range':{'key':%k,'range_end':%k,'min_mod_revision':%u}}",
                    first.text, end.text, c->revision + 1);
    st_http_add(b, "]}");
    b->failed |= e->value.failed;
}

/* Whether the cursor has passed the last place where a request could order the batch. */
static bool batch_is_past(const struct st_etcd *e, const struct st_etcd_request *r,
                          const struct st_etcd_batch *b)
{
    struct st_etcd_cursor now = st_etcd_cursor(e);
    return now.search == b->from.search &&
           (now.start.segment > b->from.start.segment ||
            (r->entry->after != NULL && now.revision > b->from.revision));
}

/* Whether a search may have settled the batch's request already: see st_etcd_tickets_settle(). */
static bool batch_was_searched(const struct st_etcd *e, const struct st_etcd_batch *b)
{
    struct st_etcd_cursor now = st_etcd_cursor(e);
    return now.search != b->from.search && now.start.segment != b->from.start.segment;
}

/* The request brought no entries. If it is `settled`, it will never order the batch. */
static enum st_code batch_failed(struct st_etcd *e, const struct st_etcd_batch *b, bool settled)
{
    enum st_code code = st_etcd_lock(e);
    if (code != ST_OK)
        return code;
    settled = settled && !batch_was_searched(e, b);
    for (size_t i = 0; settled && i < b->count; i++) {
        struct st_etcd_slot *slot = st_etcd_slot(e, b->tickets[i]);
        if (slot != NULL)
            slot->sent--;
    }
    e->queue->behind = true;
    st_etcd_unlock(e);
    return ST_OK;
}

/* etcd may apply the very request that fills it, and still report the error. */
static enum st_code batch_overflowed(struct st_etcd *e, const struct st_etcd_batch *b)
{
    bool settled = !e->client.pending;
    enum st_code code = st_etcd_receive(e, ST_ETCD_READ_SURE);
    if (code == ST_OK)
        code = batch_failed(e, b, settled);
    return code == ST_OK ? st_etcd_full(e) : code;
}

/* If the batch got the very next revision, this machine lacks nothing else. */
static enum st_code batch_ordered(struct st_etcd *e, const struct st_etcd_batch *b)
{
    struct st_etcd_reply *reply = &e->client.reply;
    bool next = reply->revision == b->from.revision + 1;
    if (st_etcd_queue_writable(e)) {
        e->queue->full = false;
        e->queue->quiet = next;
        e->queue->crowd = st_slots_waiting(e);
    }
    if (b->reads)
        return st_etcd_receive_pairs(e, &b->from, reply->pairs, reply->count);
    if (!next)
        return st_etcd_receive(e, ST_ETCD_READ_MEMBER);
    struct st_etcd_pair own = {st_str_of(b->key.text), st_buf_str(&e->value), reply->revision};
    return st_etcd_receive_pairs(e, &b->from, &own, 1);
}

static enum st_code machine_check_gone(struct st_etcd *e, uint64_t machine)
{
    enum st_code code =
        st_etcd_glance(e, st_etcd_machine_key(e->settings.cluster, machine).text, "");
    if (code == ST_OK && e->client.reply.count > 0)
        return st_fail(e->fault, ST_CONFLICT,
                       "the other machine is not gone: it is still connected to the cluster");
    return code;
}

enum st_code st_batch_send(struct st_etcd *e, const struct st_etcd_request *r,
                           struct st_etcd_batch *b)
{
    struct st_etcd_client *c = &e->client;
    batch_encode(e, r, b);
    st_point(&e->file->log, "etcd.gathered");
    enum st_etcd_outcome outcome =
        st_etcd_post(c, "/v3/kv/txn", ST_ETCD_REPEAT | ST_ETCD_LEADER, e->until_ms);
    st_point(&e->file->log, "etcd.sent");
    if (outcome == ST_ETCD_FULL)
        return batch_overflowed(e, b);
    bool answered = outcome == ST_ETCD_ANSWERED && st_http_decode(st_buf_str(&c->text), &c->reply);
    if (answered)
        st_etcd_reached(e);
    if (answered && c->reply.succeeded)
        return batch_ordered(e, b);
    bool settled = !c->pending && (answered || outcome == ST_ETCD_UNREACHED);
    enum st_code code = batch_failed(e, b, settled);
    if (code == ST_OK && answered)
        code = st_etcd_receive(e, ST_ETCD_READ_MEMBER);
    else
        st_sleep_ms(ST_ETCD_RETRY_MS);
    /* A slow request was repeated. Without this, its refusal would be an unknown outcome. */
    if (!settled && batch_is_past(e, r, b) && batch_failed(e, b, true) != ST_OK)
        return e->fault->code;
    bool gone_fails = code == ST_OK && answered && r->entry->if_gone != 0;
    return gone_fails ? machine_check_gone(e, r->entry->if_gone) : code;
}
