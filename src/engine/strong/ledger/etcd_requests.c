/* etcd_requests.c - how long the engine waits for etcd, and the requests that its parts share. */
#include "engine/strong/ledger/etcd_engine.h"

/* Enough for a round trip to a distant member; little for a person who waits for a list. */
#define BRIEF_MS 400
/* After a failed wait, the machine counts as cut off for this long, unless an answer comes. */
#define CUT_OFF_MS 15000

void st_etcd_allow(struct st_etcd *e, enum st_etcd_wait wait)
{
    e->wait = wait == ST_ETCD_WAIT_USUAL && st_etcd_cut_off(e) ? ST_ETCD_WAIT_BRIEF : wait;
    e->since_ms = st_etcd_now_ms();
    /* A caller that does not want to wait for a task still wants its answer. */
    uint64_t wait_ms = st_file_request_ms(e->file);
    wait_ms = wait_ms > ST_ETCD_PATIENCE_MS ? wait_ms : ST_ETCD_PATIENCE_MS;
    e->until_ms = e->since_ms + (e->wait == ST_ETCD_WAIT_BRIEF ? BRIEF_MS : wait_ms);
}

bool st_etcd_cut_off(const struct st_etcd *e)
{
    uint64_t since = st_shared_load(&st_etcd_queue(e)->cut_off_ms);
    return since != 0 && st_etcd_now_ms() - since < CUT_OFF_MS;
}

void st_etcd_reached(struct st_etcd *e)
{
    const struct st_etcd_queue *queue = st_etcd_queue(e);
    if ((queue->cut_off_ms != 0 || queue->slow_ms != 0) && st_etcd_queue_writable(e))
        e->queue->cut_off_ms = e->queue->slow_ms = 0;
}

enum st_code st_etcd_unreachable(struct st_etcd *e)
{
    uint64_t now = st_etcd_now_ms();
    if (now - e->since_ms >= ST_ETCD_PATIENCE_MS && st_etcd_queue_writable(e))
        st_shared_store(&e->queue->cut_off_ms, now);
    st_fail(e->fault, ST_UNAVAILABLE, "this machine cannot reach a quorum of its cluster (%s)",
            e->client.why[0] != '\0' ? e->client.why : "etcd does not answer");
    return st_hint(e->fault,
                   "nothing was recorded; facts, tasks and messages still work; try again "
                   "later, or see `strata cluster status`");
}

enum st_code st_etcd_full(struct st_etcd *e)
{
    if (st_etcd_queue_writable(e))
        e->queue->full = true;
    st_fail(e->fault, ST_NO_SPACE, "the ledger is full: etcd has reached its quota");
    return st_hint(e->fault, "nothing was recorded; `strata cluster status` says how to make room");
}

enum st_code st_etcd_garbled(struct st_etcd *e)
{
    st_fail(e->fault, ST_DAMAGED, "the ledger in etcd is damaged");
    return st_hint(e->fault, "an operator must run `strata cluster recover` on the machine whose "
                             "ledger has the most entries");
}

static enum st_code ask(struct st_etcd *e, const char *path, unsigned how)
{
    struct st_etcd_client *c = &e->client;
    if (e->wait == ST_ETCD_WAIT_PATIENT)
        st_etcd_allow(e, e->wait);
    for (int tries = 1;; tries++) {
        enum st_etcd_outcome outcome = st_etcd_post(c, path, how, e->until_ms);
        st_point(&e->file->log, "etcd.asked");
        if (outcome == ST_ETCD_ANSWERED && st_http_decode(st_buf_str(&c->text), &c->reply))
            return ST_OK;
        if (outcome == ST_ETCD_FULL)
            return st_etcd_full(e);
        e->compacted = outcome == ST_ETCD_REJECTED && strstr(c->why, "has been compacted") != NULL;
        if (e->compacted)
            return st_fail(e->fault, ST_UNAVAILABLE, "%s", c->why);
        uint64_t now = st_etcd_now_ms();
        bool brief = e->wait == ST_ETCD_WAIT_BRIEF;
        if (now >= e->until_ms || now - e->since_ms >= ST_ETCD_PATIENCE_MS || (brief && tries == 2))
            return st_etcd_unreachable(e);
        if (!brief)
            st_sleep_ms(ST_ETCD_RETRY_MS);
    }
}

enum st_code st_etcd_ask(struct st_etcd *e, const char *path)
{
    return ask(e, path, ST_ETCD_REPEAT | ST_ETCD_LEADER);
}

bool st_etcd_overtaken(struct st_etcd *e)
{
    bool compacted = e->compacted;
    e->compacted = false;
    return compacted;
}

enum st_code st_etcd_glance(struct st_etcd *e, const char *key, const char *end)
{
    st_http_add(st_etcd_body(&e->client), "{'key':%k,'range_end':%k,'serializable':true}", key,
                end);
    return ask(e, "/v3/kv/range", ST_ETCD_REPEAT);
}

/* Some versions of etcd answer a linearizable read with old data after a pause. The removal of a key
 * goes through the majority's log, even if there is no such key, and even over the quota. */
enum st_code st_etcd_barrier(struct st_etcd *e, uint64_t *revision)
{
    st_http_add(st_etcd_body(&e->client), "{'key':%k}",
                st_etcd_key(e->settings.cluster, "barrier").text);
    enum st_code code = st_etcd_ask(e, "/v3/kv/deleterange");
    *revision = e->client.reply.revision;
    if (code == ST_OK)
        st_etcd_reached(e);
    return code;
}

enum st_code st_etcd_floor_read(struct st_etcd *e, struct st_etcd_floor *out, uint64_t *changed,
                                uint64_t *barrier)
{
    const struct st_etcd_reply *reply = &e->client.reply;
    *out = (struct st_etcd_floor){0};
    *changed = 0;
    st_buf_reset(&e->tickets);
    enum st_code code;
    do {
        code = st_etcd_barrier(e, barrier);
        if (code != ST_OK)
            return code;
        st_http_add(st_etcd_body(&e->client), "{'key':%k,'revision':%u,'serializable':true}",
                    st_etcd_key(e->settings.cluster, "floor").text, *barrier);
        code = st_etcd_ask(e, "/v3/kv/range");
    } while (st_etcd_overtaken(e));
    if (code != ST_OK || reply->count == 0)
        return code;
    *changed = reply->pairs[0].revision;
    if (!st_hex_numbers_take(&reply->pairs[0].value, out, sizeof *out))
        return st_etcd_garbled(e);
    st_buf_add_str(&e->tickets, reply->pairs[0].value);
    if (e->tickets.failed)
        return st_fail(e->fault, ST_NO_MEMORY, "out of memory");
    return st_etcd_guard_check(e, (struct st_etcd_guard){out->level, ST_GUARD_OPEN});
}

/* A comparison without a target holds if the key does not exist. */
void st_etcd_add_fence(struct st_etcd *e, const struct st_etcd_cursor *c)
{
    struct st_buf *b = &e->client.body;
    uint64_t cluster = e->settings.cluster, segment = c->start.segment;
    st_http_add(b, "{'target':2,'key':%k,'mod_revision':%u}",
                st_etcd_key_of(cluster, 'e', segment, c->anchor).text, c->revision);
    st_http_add(b, ",{'key':%k}", st_etcd_key_of(cluster, 'e', segment + 1, 0).text);
}

void st_etcd_add_guard(struct st_etcd *e, uint64_t segment, struct st_etcd_guard guard)
{
    ST_AUTO(st_buf_release) struct st_buf value = {.alloc = e->file->log.alloc};
    st_hex_numbers_add(&value, &guard, sizeof guard);
    st_http_add(&e->client.body, "{'request_put':{'key':%k,'value':%v}}",
                st_etcd_key_of(e->settings.cluster, 'e', segment, 0).text, st_buf_str(&value));
    e->client.body.failed |= value.failed;
}

enum st_code st_etcd_segment_end(struct st_etcd *e, const struct st_etcd_cursor *c,
                                 struct st_etcd_guard next)
{
    struct st_buf *b = st_etcd_body(&e->client);
    next.level = next.level > c->guard.level ? next.level : c->guard.level;
    st_http_add(b, "{'compare':[");
    st_etcd_add_fence(e, c);
    st_http_add(b, "],'success':[");
    st_etcd_add_guard(e, c->start.segment + 1, next);
    st_http_add(b, "]}");
    return st_etcd_ask(e, "/v3/kv/txn");
}
