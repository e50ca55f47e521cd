/*
 * etcd_send.c - ordering entries: one process sends those of the whole machine as one batch.
 *
 * Why no entry is ordered twice. A batch goes to the key that the cursor names: its segment and
 * `next_name`. etcd accepts it only while that key is free and that segment is the last one. The
 * cursor names another key only after it has passed this key or the end of the segment. By then, each
 * ordered entry is marked in its slot, and no request for the old key can succeed. So any process may
 * send the waiting entries at any time.
 *
 * An entry with a condition goes alone, with its ticket as the name.
 */
#include "ledger/etcd_engine.h"

/* Room for one entry's text behind the page. A larger entry goes alone. Bytes. */
#define SLOT_TEXT_SIZE 16384u
/* What a record adds to the text of an entry, at most. Bytes. */
#define RECORD_OVERHEAD 512
/* If a sender takes longer, it may be dead or stopped, and another process sends. */
#define SENDER_MS 250
#define SLEEP_MS  50
#define RETRY_MS  20

struct request {
    const struct st_entry *entry;
    uint64_t ticket; /* 0: it has no slot yet */
    bool alone, seals;
    bool offered;               /* its text is behind the page */
    uint64_t sender, sender_ms; /* whose answer it waits for, since when */
};

struct batch {
    struct st_etcd_cursor from;
    uint64_t tickets[ST_ETCD_SLOTS];
    size_t count;
};

/* --- slots; these need the lock --------------------------------------------------------------- */

static uint64_t text_offset(uint64_t ticket)
{
    return sizeof(struct st_etcd_page) + ticket % ST_ETCD_SLOTS * SLOT_TEXT_SIZE;
}

/* Its process has given up, or is in another time name space. */
static bool is_over(const struct st_etcd *e, const struct st_etcd_slot *slot, uint64_t now_ms)
{
    const struct st_env *env = e->file->log.env;
    return slot->clock != env->clock_id(env->ctx) || now_ms > slot->until_ms;
}

/* Prefers a free slot to one that a dead process has left. ST_ETCD_SLOTS: all are in use. */
static size_t slot_find(const struct st_etcd *e)
{
    size_t i = 0;
    while (i < ST_ETCD_SLOTS && st_shared_load(&e->page->slots[i].ticket) != 0)
        i++;
    if (i < ST_ETCD_SLOTS)
        return i;
    for (i = 0; i < ST_ETCD_SLOTS && !is_over(e, &e->page->slots[i], st_etcd_now_ms());)
        i++;
    return i;
}

static void slot_take(struct st_etcd *e, struct request *r)
{
    const struct st_env *env = e->file->log.env;
    size_t i = slot_find(e);
    if (i == ST_ETCD_SLOTS)
        return;
    struct st_etcd_slot *slot = &e->page->slots[i];
    r->ticket = st_etcd_random(e) / ST_ETCD_SLOTS * ST_ETCD_SLOTS + i;
    st_shared_store(&slot->ticket, 0);
    *slot = (struct st_etcd_slot){.clock = env->clock_id(env->ctx), .until_ms = e->until_ms};
    st_shared_store(&slot->ticket, r->ticket);
    st_buf_reset(&e->line);
    st_etcd_entry_add(&e->line, r->ticket, r->entry);
}

/* Lets other processes send the entry. */
static void slot_offer(struct st_etcd *e, struct request *r, struct st_etcd_slot *slot)
{
    r->offered = true;
    if (st_write_all(e->file->log.env, e->page_fd, e->line.p, e->line.n, text_offset(r->ticket)) <
        0)
        return;
    slot->checksum = st_checksum(e->line.p, e->line.n);
    slot->size = e->line.n;
}

static bool slot_text_add(struct st_etcd *e, const struct st_etcd_slot *slot)
{
    const struct st_env *env = e->file->log.env;
    size_t size = slot->size;
    if (size == 0 || size > SLOT_TEXT_SIZE || !st_buf_reserve(&e->value, size))
        return false;
    char *at = e->value.p + e->value.n;
    if (env->pread(env->ctx, e->page_fd, at, size, text_offset(slot->ticket)) != (ssize_t)size ||
        st_checksum(at, size) != slot->checksum)
        return false;
    e->value.n += size;
    return true;
}

/* Puts the request's entry into e->value, and the others that wait. */
static void batch_gather(struct st_etcd *e, const struct request *r, struct batch *b)
{
    uint64_t now = st_etcd_now_ms();
    st_buf_reset(&e->value);
    for (struct st_etcd_slot *s = e->page->slots; s < e->page->slots + ST_ETCD_SLOTS; s++) {
        if (s->ticket == r->ticket)
            st_buf_add_str(&e->value, st_buf_str(&e->line));
        else if (r->alone || s->ticket == 0 || s->state != ST_SLOT_WAITING || is_over(e, s, now) ||
                 e->value.n >= ST_ETCD_VALUE_SIZE || !slot_text_add(e, s))
            continue;
        s->sent++;
        b->tickets[b->count++] = s->ticket;
    }
}

/* --- one batch -------------------------------------------------------------------------------- */

/* One transaction orders the batch, and returns all that this machine lacks. */
static void batch_encode(struct st_etcd *e, const struct request *r, const struct st_etcd_cursor *c)
{
    struct st_buf *b = st_etcd_body(&e->client);
    uint64_t cluster = e->settings.cluster, segment = c->start.segment;
    uint64_t name = r->alone ? r->ticket : c->next_name;
#ifdef ST_DEFECT_ETCD_RESENT_RENAMED
    name = st_etcd_random(e);
#endif
    struct st_etcd_key key = st_etcd_key_of(cluster, 'e', segment, name);
    struct st_etcd_key first = st_etcd_key_of(cluster, 'e', segment, 0);
    struct st_etcd_key end = st_etcd_key_of(cluster, 'e', segment + 2, 0);
    st_wire_add(b, "{'compare':[{'key':%k},", key.text);
    st_etcd_add_fence(e, c);
    if (r->entry->after != NULL)
        st_wire_add(b, ",{'target':2,'result':'LESS','key':%k,'range_end':%k,'mod_revision':%u}",
                    first.text, end.text, c->revision + 1);
    if (r->entry->if_gone != 0)
        st_wire_add(b, ",{'key':%k}", st_etcd_machine_key(cluster, r->entry->if_gone).text);
    st_wire_add(b, "],'success':[{'request_put':{'key':%k,'value':%v}}", key.text,
                st_buf_str(&e->value));
    if (r->seals || c->batches + 1 >= ST_ETCD_SEGMENT_BATCHES ||
        c->size + e->value.n >= ST_ETCD_SEGMENT_SIZE) {
        struct st_etcd_guard next = {c->guard.level, r->seals ? ST_GUARD_SEALED : ST_GUARD_OPEN};
        st_wire_add(b, ",");
        st_etcd_add_guard(e, segment + 1, next);
    }
    st_wire_add(b, ",{'request_range':{'key':%k,'range_end':%k,'min_mod_revision':%u}}]}",
                first.text, end.text, c->revision + 1);
    b->failed |= e->value.failed;
}

/* The request brought no entries. If it is `settled`, it will never order the batch. */
static enum st_code batch_failed(struct st_etcd *e, const struct batch *b, bool settled)
{
    enum st_code code = st_etcd_lock(e);
    if (code != ST_OK)
        return code;
    for (size_t i = 0; settled && i < b->count; i++) {
        struct st_etcd_slot *slot = st_etcd_slot(e, b->tickets[i]);
        if (slot != NULL)
            slot->sent--;
    }
    e->page->behind = true;
    st_etcd_unlock(e);
    return ST_OK;
}

/* etcd may apply the very request that fills it, and still report the error. */
static enum st_code batch_overflowed(struct st_etcd *e, const struct batch *b)
{
    bool settled = !e->client.pending;
    enum st_code code = st_etcd_receive(e, ST_ETCD_READ_SURE);
    if (code == ST_OK)
        code = batch_failed(e, b, settled);
    return code == ST_OK ? st_etcd_full(e) : code;
}

static enum st_code machine_check_gone(struct st_etcd *e, uint64_t machine)
{
    enum st_code code =
        st_etcd_glance(e, st_etcd_machine_key(e->settings.cluster, machine).text, "");
    if (code == ST_OK && e->client.reply.count > 0)
        return st_fail(e->fault, ST_CONFLICT, "the other machine is not gone");
    return code;
}

static enum st_code batch_send(struct st_etcd *e, const struct request *r, const struct batch *b)
{
    struct st_etcd_client *c = &e->client;
    batch_encode(e, r, &b->from);
    st_point(&e->file->log, "etcd.gathered");
    enum st_etcd_outcome outcome =
        st_etcd_post(c, "/v3/kv/txn", ST_ETCD_REPEAT | ST_ETCD_LEADER, e->until_ms);
    st_point(&e->file->log, "etcd.sent");
    if (outcome == ST_ETCD_FULL)
        return batch_overflowed(e, b);
    bool answered = outcome == ST_ETCD_ANSWERED && st_wire_decode(st_buf_str(&c->text), &c->reply);
    if (answered)
        st_etcd_reached(e);
    if (answered && c->reply.succeeded) {
        if (e->page->full && st_etcd_page_writable(e))
            e->page->full = false;
        return st_etcd_receive_reply(e, &b->from);
    }
    enum st_code code =
        batch_failed(e, b, !c->pending && (answered || outcome == ST_ETCD_UNREACHED));
    if (code == ST_OK && answered)
        code = st_etcd_receive(e, ST_ETCD_READ_MEMBER);
    else
        st_sleep_ms(RETRY_MS);
    bool gone_fails = code == ST_OK && answered && r->entry->if_gone != 0;
    return gone_fails ? machine_check_gone(e, r->entry->if_gone) : code;
}

/* --- one entry -------------------------------------------------------------------------------- */

/* Needs no lock. */
static bool sender_is_busy(const struct st_etcd *e, struct request *r)
{
    uint64_t sender = st_shared_load(&e->page->sender), now = st_etcd_now_ms();
    if (sender != r->sender)
        r->sender_ms = now;
    r->sender = sender;
    return !r->alone && sender != 0 && now - r->sender_ms < SENDER_MS;
}

enum step { STEP_WAIT, STEP_RECEIVE, STEP_SEND, STEP_CONFLICT };

/* Needs the lock. */
static enum step step_choose(struct st_etcd *e, struct request *r, struct batch *b)
{
    if (r->ticket == 0)
        slot_take(e, r);
    struct st_etcd_slot *slot = st_etcd_slot(e, r->ticket);
    if (slot == NULL || slot->state != ST_SLOT_WAITING)
        return STEP_WAIT;
    if (sender_is_busy(e, r)) {
        if (!r->offered)
            slot_offer(e, r, slot);
        return STEP_WAIT;
    }
    if (!r->alone)
        st_shared_store(&e->page->sender, r->ticket);
    b->from = st_etcd_cursor(e);
    b->count = 0;
    if (b->from.search == 0 || e->page->behind || st_etcd_guard_check(e, b->from.guard) != ST_OK)
        return STEP_RECEIVE;
    if (r->entry->after != NULL && st_file_check_tail(e->file, *r->entry->after) != ST_OK)
        return STEP_CONFLICT;
    batch_gather(e, r, b);
    return STEP_SEND;
}

static void clear_if_equal(uint64_t *shared, uint64_t value)
{
    __atomic_compare_exchange_n(shared, &value, 0, false, __ATOMIC_SEQ_CST, __ATOMIC_SEQ_CST);
}

/* Needs no lock. */
static uint32_t state_of(struct st_etcd *e, const struct request *r)
{
    if (r->ticket == 0)
        return ST_SLOT_WAITING;
    const struct st_etcd_slot *slot = e->page != NULL ? st_etcd_slot(e, r->ticket) : NULL;
    return slot != NULL ? st_shared_load(&slot->state) : ST_SLOT_LOST;
}

static void await_sender(struct st_etcd *e, struct request *r)
{
    const struct st_env *env = e->file->log.env;
    if (r->ticket == 0)
        st_sleep_ms(RETRY_MS);
    for (;;) {
        uint32_t wake = st_shared_load(&e->page->wake);
        if (r->ticket == 0 || state_of(e, r) != ST_SLOT_WAITING || !sender_is_busy(e, r) ||
            st_etcd_now_ms() >= e->until_ms)
            return;
        env->futex_wait(env->ctx, &e->page->wake, wake, SLEEP_MS * ST_NS_PER_MS);
    }
}

static enum st_code step(struct st_etcd *e, struct request *r)
{
    struct batch b;
    enum st_code code = st_etcd_lock(e);
    if (code != ST_OK)
        return code;
    enum step next = step_choose(e, r, &b);
    st_etcd_unlock(e);
    if (next == STEP_CONFLICT)
        return e->fault->code;
    if (next == STEP_WAIT) {
        st_point(&e->file->log, "etcd.waits");
        await_sender(e, r);
        return ST_OK;
    }
    code = next == STEP_SEND ? batch_send(e, r, &b) : st_etcd_receive(e, ST_ETCD_READ_LEADER);
    if (st_etcd_page_writable(e))
        clear_if_equal(&e->page->sender, r->ticket);
    st_etcd_wake(e);
    return code;
}

/* Frees the slot, and returns its last content. While the entry waits, this needs the lock. */
static struct st_etcd_slot slot_free(struct st_etcd *e, const struct request *r)
{
    static const char zeros[SLOT_TEXT_SIZE];
    const struct st_etcd_slot lost = {.state = ST_SLOT_LOST};
    struct st_etcd_slot *slot = e->page != NULL ? st_etcd_slot(e, r->ticket) : NULL;
    if (slot == NULL)
        return lost;
    struct st_etcd_slot last = *slot;
    __atomic_thread_fence(__ATOMIC_SEQ_CST);
    if (st_etcd_slot(e, r->ticket) == NULL)
        return lost;
    if (r->offered) /* a result may be a secret */
        st_write_all(e->file->log.env, e->page_fd, zeros, e->line.n, text_offset(r->ticket));
    if (st_etcd_page_writable(e))
        clear_if_equal(&slot->ticket, r->ticket);
    return last;
}

/* Ends a request whose last step gave `code`. */
static enum st_code finish(struct st_etcd *e, const struct request *r, enum st_code code,
                           struct st_mark *mark)
{
    struct st_fault why = *e->fault;
    bool locked = state_of(e, r) == ST_SLOT_WAITING && st_etcd_lock(e) == ST_OK;
    struct st_etcd_slot last = slot_free(e, r);
    st_etcd_unlock(e);
    *mark = last.mark;
    if (last.state == ST_SLOT_ORDERED)
        return ST_OK;
    *e->fault = why;
    if (last.state == ST_SLOT_WAITING && last.sent == 0 && (locked || !r->offered))
        return code;
    st_fail(e->fault, ST_OUTCOME_UNKNOWN, "the cluster may have recorded this, but %s",
            code != ST_OK ? why.message : "its answer was lost");
    return st_hint(e->fault,
                   "it may have taken effect: look at `strata log --ops` before you repeat it");
}

static bool was_sent(struct st_etcd *e, const struct request *r)
{
    const struct st_etcd_slot *slot = e->page != NULL ? st_etcd_slot(e, r->ticket) : NULL;
    return slot != NULL && slot->sent > 0;
}

/* An entry that a log refuses would stop every machine. */
static enum st_code entry_check(struct st_etcd *e, const struct st_entry *entry)
{
    st_buf_reset(&e->line);
    st_etcd_entry_add(&e->line, 0, entry);
    if (e->line.failed)
        return st_fail(e->fault, ST_NO_MEMORY, "out of memory; nothing was recorded");
    if (e->line.n > ST_LINE_SIZE_MAX - RECORD_OVERHEAD)
        return st_fail(e->fault, ST_LIMIT,
                       "nothing was recorded: the size of the record is over its limit");
    if (entry->agent.n > 0 && st_agent_check(entry->agent) != ST_OK)
        return st_fail(e->fault, ST_INVALID, "nothing was recorded: the agent is not valid");
    return ST_OK;
}

/* A machine that was cut off reads first: if that fails, the outcome is known. */
static enum st_code probe(struct st_etcd *e)
{
    st_etcd_allow(e, ST_ETCD_WAIT_USUAL);
    if (e->wait != ST_ETCD_WAIT_BRIEF && st_etcd_cursor(e).search != 0)
        return ST_OK;
    enum st_code code = st_etcd_receive(e, ST_ETCD_READ_LEADER);
    st_etcd_allow(e, ST_ETCD_WAIT_USUAL);
    return code;
}

enum st_code st_etcd_append(struct st_etcd *e, const struct st_entry *entry, struct st_mark *mark)
{
    struct st_str last = entry->commands[entry->count - 1];
    struct request r = {.entry = entry, .seals = st_take_text(&last, "{\"op\":\"seal\"")};
    enum st_code code = entry_check(e, entry);
    if (code == ST_OK)
        code = probe(e);
    r.alone = r.seals || entry->after != NULL || entry->if_gone != 0 || e->line.n > SLOT_TEXT_SIZE;
    while (code == ST_OK && state_of(e, &r) == ST_SLOT_WAITING) {
        bool late = st_etcd_now_ms() >= e->until_ms;
        code = late ? st_etcd_unreachable(e) : step(e, &r);
        /* An unknown outcome is costly, so an entry that was sent waits for all of its time. */
        if (!late && code == ST_UNAVAILABLE && st_etcd_cut_off(e) && was_sent(e, &r)) {
            st_sleep_ms(SLEEP_MS);
            code = ST_OK;
        }
    }
    return r.ticket != 0 ? finish(e, &r, code, mark) : code;
}

enum st_code st_etcd_turn(struct st_etcd *e, struct st_etcd_guard next)
{
    for (bool ended = false;;) {
        enum st_code code = st_etcd_receive(e, ST_ETCD_READ_SURE);
        if (code != ST_OK || ended)
            return code;
        struct st_etcd_cursor c = st_etcd_cursor(e);
        code = c.search != 0 ? st_etcd_segment_end(e, &c, next) : ST_OK;
        if (code != ST_OK)
            return code;
        /* If another request ended the segment first, that may do as well. */
        ended = c.search != 0 && (e->client.reply.succeeded ||
                                  (next.state == ST_GUARD_OPEN && next.level <= c.guard.level));
    }
}
